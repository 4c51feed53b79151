/* Creates the initial users and virtual hosts of `crashq serve` from its options, from the variables of RabbitMQ's
 * container image, and from exported definitions. */
#include "real/programs/serve/serve.h"

#include <string.h>
#include <unistd.h>

#include "models/base/check.h"
#include "real/programs/management/management.h"

#define GUEST "guest"
#define HIDDEN "PASSWORD"
#define OWN_PASSWORD "CRASHQ_PASSWORD"
#define IMAGE_USER "RABBITMQ_DEFAULT_USER"
#define IMAGE_PASSWORD "RABBITMQ_DEFAULT_PASS"
#define IMAGE_HOST "RABBITMQ_DEFAULT_VHOST"

static const char *variable(const char *name)
{
    const char *value = g_getenv(name);
    return value != NULL && *value != '\0' ? value : NULL;
}

static bool host_add(struct logins *logins, const char *name)
{
    if (!accounts_name_is_valid(name)) {
        cli_say(stderr,
                "crashq: the name of a virtual host has 1 to 255 bytes of UTF-8: check --vhost and " IMAGE_HOST "\n");
        return false;
    }
    if (g_strv_contains((const char *const *)logins->hosts, name))
        return true;
    if (g_strv_length(logins->hosts) < VIRTUAL_HOSTS_MAX)
        return option_append(NULL, name, &logins->hosts);
    cli_say(stderr, "crashq: there is room for %d virtual hosts: remove some\n", VIRTUAL_HOSTS_MAX);
    return false;
}

static void url_user_set(struct logins *logins, const char *name, const char *password, const char *printed)
{
    g_free(logins->user);
    g_free(logins->password);
    logins->user = g_strdup(name);
    logins->password = g_strdup(password);
    logins->printed = g_str_equal(password, GUEST) ? GUEST : printed;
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
    if (logins->user == NULL || g_str_equal(logins->user, name))
        url_user_set(logins, name, password, printed);
    return flaw == NULL;
}

static bool option_user_add(struct logins *logins, const char *text)
{
    const char *colon = strchr(text, ':');
    g_autofree char *name = g_strndup(text, strcspn(text, ":"));
    return colon != NULL ? user_add(logins, name, colon + 1, HIDDEN)
                         : user_add(logins, name, variable(OWN_PASSWORD), "$" OWN_PASSWORD);
}

/* As in RabbitMQ, the variables and the users of definitions replace `guest`, and other machines cannot use it with its
 * usual password. */
static bool default_user_add(struct logins *logins, const struct login_options *options, bool defined, bool is_public)
{
    const char *name = variable(IMAGE_USER), *own = variable(OWN_PASSWORD);
    const char *password = own != NULL ? own : variable(IMAGE_PASSWORD);
    if (name == NULL && password == NULL && (defined || (is_public && options->users[0] != NULL)))
        return true;
    return user_add(logins, name != NULL ? name : GUEST, password != NULL ? password : GUEST,
                    own != NULL ? "$" OWN_PASSWORD : "$" IMAGE_PASSWORD);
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

/* ---- definitions ---- */

static bool entry_refuse(const struct definitions *definitions, const struct tree_node *entry, const char *flaw)
{
    struct place at = entry->at;
    const char *file = imported_place(definitions->gathered, &at);
    cli_say(stderr, "%s:%u:%u: %s\n", file, at.line, at.column, flaw);
    return false;
}

/* The virtual host of the first queue or exchange comes first. */
static bool defined_hosts_add(struct logins *logins, const struct definitions *definitions)
{
    static const char *const places[][2] = {
        {"queues", "vhost"}, {"exchanges", "vhost"}, {"permissions", "vhost"}, {"vhosts", "name"}};
    const struct tree_node *entry;
    for (size_t place = 0; place < G_N_ELEMENTS(places); place++)
        for (guint i = 0; (entry = entry_at(definitions->root, places[place][0], i)) != NULL; i++) {
            const char *name = text_of(entry, places[place][1], NULL);
            if (name != NULL && !accounts_name_is_valid(name))
                return entry_refuse(definitions, entry, "the name of a virtual host has 1 to 255 bytes of UTF-8");
            if (name != NULL && !host_add(logins, name))
                return false;
        }
    return true;
}

static bool defined_users_add(struct logins *logins, const struct definitions *definitions)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(definitions->root, "users", i)) != NULL; i++) {
        const char *flaw = entry_put_user(logins->accounts, text_of(entry, "name", ""), entry);
        if (flaw != NULL)
            return entry_refuse(definitions, entry, flaw);
    }
    return true;
}

static bool defined_permissions_add(struct logins *logins, const struct definitions *definitions)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(definitions->root, "permissions", i)) != NULL; i++) {
        struct user *user = accounts_user(logins->accounts, text_of(entry, "user", ""));
        const char *flaw =
            user == NULL
                ? "the 'user' of this permission does not exist: add it to 'users', or with --user"
                : entry_put_permission(logins->accounts, user, text_of(entry, "vhost", logins->hosts[0]), entry);
        if (flaw != NULL)
            return entry_refuse(definitions, entry, flaw);
    }
    return true;
}

/* The URLs get the first user that may enter their virtual host, if possible one whose password is known. */
static bool defined_user_choose(struct logins *logins, struct login_wishes wishes)
{
    const struct tree_node *entry;
    const char *first = NULL;
    for (guint i = 0; (entry = entry_at(wishes.definitions->root, "users", i)) != NULL; i++) {
        const char *name = text_of(entry, "name", ""), *password = text_of(entry, "password", GUEST);
        if (user_permission(accounts_user(logins->accounts, name), logins->hosts[0]) == NULL)
            continue;
        first = first != NULL ? first : name;
        if (accounts_log_in(logins->accounts, name, amqp_cstring_bytes(password)) != NULL) {
            url_user_set(logins, name, password, HIDDEN);
            return true;
        }
    }
    if (!wishes.for_command) {
        url_user_set(logins, first != NULL ? first : "USER", "", HIDDEN);
        return true;
    }
    guchar bytes[16];
    int failed = getentropy(bytes, sizeof bytes);
    CHECK(failed == 0);
    g_autofree char *password = g_compute_checksum_for_data(G_CHECKSUM_SHA256, bytes, sizeof bytes);
    return user_add(logins, "crashq-command", password, HIDDEN);
}

/* ---- all of them ---- */

static bool hosts_fill(struct logins *logins, const struct login_options *options,
                       const struct definitions *definitions)
{
    const char *of_image = variable(IMAGE_HOST);
    bool valid = true;
    for (const char **host = options->hosts; valid && *host != NULL; host++)
        valid = host_add(logins, *host);
    valid = valid && (of_image == NULL || host_add(logins, of_image)) &&
            (definitions == NULL || defined_hosts_add(logins, definitions));
    bool replaced = of_image != NULL || (definitions != NULL && entry_at(definitions->root, "vhosts", 0) != NULL);
    return valid && ((replaced && logins->hosts[0] != NULL) || host_add(logins, "/"));
}

static bool users_fill(struct logins *logins, const struct login_options *options, struct login_wishes wishes)
{
    const struct definitions *definitions = wishes.definitions;
    bool valid = definitions == NULL || defined_users_add(logins, definitions);
    bool defined = g_tree_nnodes(logins->accounts->users) > 0;
    valid = valid && default_user_add(logins, options, defined, wishes.public_address != NULL);
    for (const char **user = options->users; valid && *user != NULL; user++) {
        if (user == options->users)
            g_clear_pointer(&logins->user, g_free);
        valid = option_user_add(logins, *user);
    }
    return valid && (definitions == NULL || defined_permissions_add(logins, definitions)) &&
           (logins->user != NULL || defined_user_choose(logins, wishes));
}

struct logins *logins_new(const struct login_options *options, struct login_wishes wishes)
{
    struct logins *logins = g_new(struct logins, 1);
    *logins = (struct logins){.accounts = accounts_new(), .hosts = g_new0(char *, 1)};
    if (!hosts_fill(logins, options, wishes.definitions) || !users_fill(logins, options, wishes) ||
        (wishes.public_address != NULL && !passwords_are_own(logins, wishes.public_address)))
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
