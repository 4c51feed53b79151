#include "commands/serve/logins.h"

#include <string.h>

#include "commands/cli/door.h"

#define GUEST "guest"
#define OWN_PASSWORD "CRASHQ_PASSWORD"
#define IMAGE_USER "RABBITMQ_DEFAULT_USER"
#define IMAGE_PASSWORD "RABBITMQ_DEFAULT_PASS"
#define IMAGE_HOST "RABBITMQ_DEFAULT_VHOST"

static const char *variable(const char *name, const char *otherwise)
{
    const char *value = g_getenv(name);
    return value != NULL && *value != '\0' ? value : otherwise;
}

static bool host_add(struct logins *logins, const char *name)
{
    if (!accounts_name_is_valid(name)) {
        cli_say(stderr,
                "crashq: the name of a virtual host has 1 to 255 bytes of UTF-8: check --vhost and " IMAGE_HOST "\n");
        return false;
    }
    return g_strv_contains((const char *const *)logins->hosts, name) || option_append(NULL, name, &logins->hosts);
}

/* Errors repeat no text of the user, which may contain a password. */
static bool user_add(struct logins *logins, const char *name, const char *password, const char *printed)
{
    if (!accounts_name_is_valid(name) || password == NULL || *password == '\0') {
        cli_say(stderr,
                "crashq: a user needs a name of 1 to 255 bytes of UTF-8, and a password. Try: --user app:secret\n");
        return false;
    }
    struct password_hash hash = password_hash_of(password);
    struct user *user = accounts_put_user(logins->accounts, name, &hash, (const char *[]){"administrator", NULL});
    const char *flaw = user == NULL ? "there are too many users" : NULL;
    for (char **host = logins->hosts; *host != NULL && flaw == NULL; host++)
        flaw = accounts_permit(logins->accounts, user, *host, NULL);
    if (flaw != NULL)
        cli_say(stderr, "crashq: %s: use fewer --user or --vhost\n", flaw);
    if (logins->user == NULL || g_str_equal(logins->user, name)) {
        g_free(logins->user);
        g_free(logins->password);
        logins->user = g_strdup(name);
        logins->password = g_strdup(password);
        logins->printed = g_str_equal(password, GUEST) ? GUEST : printed;
    }
    return flaw == NULL;
}

static bool option_user_add(struct logins *logins, const char *text)
{
    const char *colon = strchr(text, ':');
    g_autofree char *name = g_strndup(text, strcspn(text, ":"));
    return colon != NULL ? user_add(logins, name, colon + 1, "PASSWORD")
                         : user_add(logins, name, variable(OWN_PASSWORD, NULL), "$" OWN_PASSWORD);
}

/* As in RabbitMQ, the variables replace `guest`, and other machines cannot use it with its usual password. */
static bool default_user_add(struct logins *logins, bool is_public)
{
    const char *name = variable(IMAGE_USER, GUEST), *own = variable(OWN_PASSWORD, NULL);
    const char *password = own != NULL ? own : variable(IMAGE_PASSWORD, GUEST);
    bool superfluous = is_public && g_str_equal(password, GUEST) && g_tree_nnodes(logins->accounts->users) > 0;
    return superfluous || accounts_user(logins->accounts, name) != NULL ||
           user_add(logins, name, password, own != NULL ? "$" OWN_PASSWORD : "$" IMAGE_PASSWORD);
}

static bool passwords_are_own(const struct logins *logins, const char *address)
{
    for (GTreeNode *node = g_tree_node_first(logins->accounts->users); node != NULL; node = g_tree_node_next(node)) {
        const struct user *user = g_tree_node_value(node);
        if (!password_hash_matches(&user->hash, amqp_cstring_bytes(GUEST)))
            continue;
        if (g_strcmp0(logins->user, user->name) == 0 && g_tree_nnodes(logins->accounts->users) == 1)
            cli_say(stderr, "crashq: other machines can reach %s: set " OWN_PASSWORD " to your own password\n",
                    address);
        else
            cli_say(stderr, "crashq: other machines can reach %s: give the user '%s' your own password with --user\n",
                    address, user->name);
        return false;
    }
    return true;
}

static bool logins_fill(struct logins *logins, const struct login_options *options, const char *public_address)
{
    bool valid = true;
    for (const char **host = options->hosts; valid && *host != NULL; host++)
        valid = host_add(logins, *host);
    valid = valid && host_add(logins, variable(IMAGE_HOST, "/"));
    for (const char **user = options->users; valid && *user != NULL; user++)
        valid = option_user_add(logins, *user);
    return valid && default_user_add(logins, public_address != NULL) &&
           (public_address == NULL || passwords_are_own(logins, public_address));
}

struct logins *logins_new(const struct login_options *options, const char *public_address)
{
    struct logins *logins = g_new(struct logins, 1);
    *logins = (struct logins){.accounts = accounts_new(), .hosts = g_new0(char *, 1)};
    if (!logins_fill(logins, options, public_address))
        g_clear_pointer(&logins, logins_free);
    return logins;
}

void logins_free(struct logins *logins)
{
    accounts_free(logins->accounts);
    g_strfreev(logins->hosts);
    g_free(logins->user);
    g_free(logins->password);
    g_free(logins);
}

char *logins_in_url(const struct logins *logins, bool printed)
{
    g_autofree char *user = g_uri_escape_string(logins->user, NULL, FALSE);
    g_autofree char *password = g_uri_escape_string(logins->password, NULL, FALSE);
    return g_strconcat(user, ":", printed ? logins->printed : password, NULL);
}
