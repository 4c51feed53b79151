/* Stores the users, password hashes and permissions of the AMQP server of `crashq serve`. */
#include "real/programs/amqp/accounts.h"

#include <string.h>
#include <sys/random.h>

#include "models/base/check.h"
#include "real/programs/amqp/limits.h"

#define ALL_NAMES ".*"

const char *const right_names[RIGHTS] = {"configure", "write", "read"};

static const char *const algorithms[] = {[G_CHECKSUM_MD5] = "rabbit_password_hashing_md5",
                                         [G_CHECKSUM_SHA256] = "rabbit_password_hashing_sha256",
                                         [G_CHECKSUM_SHA512] = "rabbit_password_hashing_sha512"};

/* ---- passwords ---- */

/* Completes a hash that has its algorithm and its salt. */
static void hash_compute(struct password_hash *hash, amqp_bytes_t password)
{
    g_autoptr(GChecksum) checksum = g_checksum_new(hash->algorithm);
    gsize count = sizeof hash->bytes - SALT_BYTES;
    g_checksum_update(checksum, hash->bytes, SALT_BYTES);
    if (password.len > 0)
        g_checksum_update(checksum, password.bytes, (gssize)password.len);
    g_checksum_get_digest(checksum, hash->bytes + SALT_BYTES, &count);
    hash->count = SALT_BYTES + count;
}

struct password_hash password_hash_of(const char *password)
{
    struct password_hash hash = {.algorithm = G_CHECKSUM_SHA256};
    int failed = getentropy(hash.bytes, SALT_BYTES);
    CHECK(failed == 0);
    hash_compute(&hash, amqp_cstring_bytes(password));
    return hash;
}

const char *password_hash_read(const char *base64, const char *algorithm, struct password_hash *ret_hash)
{
    struct password_hash hash = {0};
    while (g_strcmp0(algorithms[hash.algorithm], algorithm) != 0)
        if (++hash.algorithm == G_N_ELEMENTS(algorithms))
            return "'hashing_algorithm' must be rabbit_password_hashing_sha256, ..._sha512 or ..._md5";
    if (*base64 != '\0') {
        size_t length = strspn(base64, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "+/=");
        bool readable = base64[length] == '\0' && length <= 2 * sizeof hash.bytes;
        g_autofree uint8_t *bytes = readable ? g_base64_decode(base64, &hash.count) : NULL;
        if (bytes == NULL || hash.count != SALT_BYTES + (size_t)g_checksum_type_get_length(hash.algorithm))
            return "'password_hash' must be the Base64 of 4 bytes of salt and a digest of its 'hashing_algorithm'. "
                   "'rabbitmqctl hash_password' makes one";
        memcpy(hash.bytes, bytes, hash.count);
    }
    *ret_hash = hash;
    return NULL;
}

const char *password_hash_algorithm(const struct password_hash *hash)
{
    return algorithms[hash->algorithm];
}

/* Its time does not tell how many bytes are right. */
bool password_hash_matches(const struct password_hash *hash, amqp_bytes_t password)
{
    struct password_hash given = *hash;
    hash_compute(&given, password);
    size_t difference = given.count ^ hash->count;
    for (size_t i = 0; i < given.count; i++)
        difference |= given.bytes[i] ^ hash->bytes[i];
    return difference == 0 && password.len > 0;
}

/* ---- users ---- */

static int name_compare(const void *one, const void *other, void *context G_GNUC_UNUSED)
{
    return strcmp(one, other);
}

static void permission_free(void *entry)
{
    struct permission *permission = entry;
    for (enum right right = 0; right < RIGHTS; right++) {
        g_free(permission->patterns[right]);
        g_clear_pointer(&permission->compiled[right], g_regex_unref);
    }
    g_free(permission);
}

static void user_free(void *entry)
{
    struct user *user = entry;
    g_tree_unref(user->permissions);
    g_strfreev(user->tags);
    g_free(user->name);
    g_free(user);
}

struct accounts *accounts_new(void)
{
    struct accounts *accounts = g_new(struct accounts, 1);
    *accounts = (struct accounts){.users = g_tree_new_full(name_compare, NULL, NULL, user_free), .revision = 1};
    return accounts;
}

void accounts_free(struct accounts *accounts)
{
    g_tree_unref(accounts->users);
    g_free(accounts);
}

bool accounts_name_is_valid(const char *name)
{
    return *name != '\0' && strlen(name) <= UINT8_MAX && g_utf8_validate(name, -1, NULL);
}

struct user *accounts_user(const struct accounts *accounts, const char *name)
{
    return g_tree_lookup(accounts->users, name);
}

const struct user *accounts_log_in(const struct accounts *accounts, const char *name, amqp_bytes_t password)
{
    const struct user *user = accounts_user(accounts, name);
    return user != NULL && password_hash_matches(&user->hash, password) ? user : NULL;
}

struct user *accounts_put_user(struct accounts *accounts, const char *name, const struct password_hash *hash,
                               const char *const *tags)
{
    CHECK(accounts_name_is_valid(name));
    struct user *user = accounts_user(accounts, name);
    if (user == NULL && g_tree_nnodes(accounts->users) == USERS_MAX)
        return NULL;
    if (user == NULL) {
        user = g_new(struct user, 1);
        *user = (struct user){.name = g_strdup(name),
                              .permissions = g_tree_new_full(name_compare, NULL, g_free, permission_free)};
        g_tree_insert(accounts->users, user->name, user);
    }
    char **old = user->tags;
    user->tags = g_strdupv((char **)tags);
    user->hash = *hash;
    g_strfreev(old);
    return user;
}

void accounts_delete_user(struct accounts *accounts, const char *name)
{
    accounts->permissions -= (uint32_t)g_tree_nnodes(accounts_user(accounts, name)->permissions);
    accounts->revision++;
    g_tree_remove(accounts->users, name);
}

bool user_has_tag(const struct user *user, const char *tag)
{
    return user != NULL && g_strv_contains((const char *const *)user->tags, tag);
}

/* ---- permissions ---- */

/* An empty pattern covers no name (check_resource_access in rabbit_auth_backend_internal.erl). */
static bool pattern_compile(struct permission *permission, enum right right, const char *pattern)
{
    permission->patterns[right] = g_strdup(pattern);
    if (g_str_equal(pattern, ALL_NAMES))
        return true;
    if (strlen(pattern) <= PATTERN_BYTES_MAX && g_utf8_validate(pattern, -1, NULL))
        permission->compiled[right] = g_regex_new(*pattern == '\0' ? "^$" : pattern, G_REGEX_RAW, 0, NULL);
    return permission->compiled[right] != NULL;
}

const char *accounts_permit(struct accounts *accounts, struct user *user, const char *host, const char *const *patterns)
{
    bool is_new = user_permission(user, host) == NULL;
    if (is_new && accounts->permissions == PERMISSIONS_MAX)
        return "crashq has room for " G_STRINGIFY(PERMISSIONS_MAX) " permissions";
    struct permission *permission = g_new0(struct permission, 1);
    for (enum right right = 0; right < RIGHTS; right++) {
        if (pattern_compile(permission, right, patterns == NULL ? ALL_NAMES : patterns[right]))
            continue;
        permission_free(permission);
        return "'configure', 'write' and 'read' must be regular expressions of at most " G_STRINGIFY(
            PATTERN_BYTES_MAX) " bytes";
    }
    g_tree_insert(user->permissions, g_strdup(host), permission);
    accounts->permissions += is_new;
    accounts->revision++;
    return NULL;
}

void accounts_forbid(struct accounts *accounts, struct user *user, const char *host)
{
    for (GTreeNode *node = g_tree_node_first(accounts->users); node != NULL; node = g_tree_node_next(node)) {
        struct user *each = g_tree_node_value(node);
        if ((user == NULL || user == each) && g_tree_remove(each->permissions, host))
            accounts->permissions--;
    }
    accounts->revision++;
}

const struct permission *user_permission(const struct user *user, const char *host)
{
    return user == NULL ? NULL : g_tree_lookup(user->permissions, host);
}

bool permission_covers(const struct permission *permission, enum right right, const char *name)
{
    if (permission == NULL)
        return false;
    return permission->compiled[right] == NULL || g_regex_match(permission->compiled[right], name, 0, NULL);
}
