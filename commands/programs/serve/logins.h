/* The users and virtual hosts with which `crashq serve` starts: from its options, from the variables of RabbitMQ's
 * container image, and from definitions. */
#ifndef CRASHQ_SERVE_LOGINS_H
#define CRASHQ_SERVE_LOGINS_H

#include "commands/programs/amqp/door.h"
#include "commands/programs/serve/definitions.h"

struct login_options {
    const char **users, **hosts, **definitions;
};

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTIONS_LOGINS(member)                                                                                         \
    {"definitions", "FILE", "start with the users, queues and exchanges of this file of RabbitMQ; repeatable",         \
     REPEATED(option_append, member.definitions)},                                                                     \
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

struct login_wishes {
    const struct definitions *definitions; /* or NULL */
    const char *public_address;            /* other machines can reach it; or NULL */
    bool for_command;                      /* the URLs need a password, even if the definitions have only hashes */
};

/* NULL: an error was printed. */
struct logins *logins_new(const struct login_options *options, struct login_wishes wishes);
void logins_free(struct logins *logins);

/* USER:PASSWORD. If the URL is `printed`, it has no real password but "guest". The caller frees it. */
char *logins_in_url(const struct logins *logins, bool printed);

#endif
