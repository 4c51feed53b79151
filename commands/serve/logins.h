/* The users and virtual hosts with which `crashq serve` starts: from its options, and from the variables of RabbitMQ's
 * container image. */
#ifndef CRASHQ_SERVE_LOGINS_H
#define CRASHQ_SERVE_LOGINS_H

#include "commands/amqp/door.h"

struct login_options {
    const char **users, **hosts;
};

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTIONS_LOGINS(member)                                                                                         \
    {"user", "NAME:PASSWORD", "add a user with all permissions; repeatable. NAME alone takes CRASHQ_PASSWORD", \
     REPEATED(option_append, member.users)},                                                                           \
    {"vhost", "NAME", "add a virtual host; repeatable. The first one has the queues of the scenario",                  \
     REPEATED(option_append, member.hosts)}
// NOLINTEND(bugprone-macro-parentheses)
/* clang-format on */

struct logins {
    struct accounts *accounts;
    char **hosts;          /* the first one is that of the URLs */
    char *user, *password; /* of the URLs */
    const char *printed;   /* in place of the password */
};

/* `public_address`: other machines can reach it; or NULL. Returns NULL after it has printed an error. */
struct logins *logins_new(const struct login_options *options, const char *public_address);
void logins_free(struct logins *logins);

/* USER:PASSWORD. If the URL is `printed`, it has no real password but "guest". The caller frees it. */
char *logins_in_url(const struct logins *logins, bool printed);

#endif
