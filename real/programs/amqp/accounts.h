/* Stores the users and permissions of the AMQP server of `crashq serve`, like RabbitMQ's internal database. A password
 * is kept only as a salted hash. Virtual hosts appear here by their names; the directory has their queues and
 * exchanges. */
#ifndef CRASHQ_AMQP_ACCOUNTS_H
#define CRASHQ_AMQP_ACCOUNTS_H

#include "real/programs/amqp/encoding/codec.h"

#define SALT_BYTES 4

enum right { RIGHT_CONFIGURE, RIGHT_WRITE, RIGHT_READ, RIGHTS };
extern const char *const right_names[RIGHTS];

/* Of one user in one virtual host. A right covers the names that its regular expression matches. */
struct permission {
    char *patterns[RIGHTS];
    GRegex *compiled[RIGHTS]; /* NULL: every name */
};

/* The salt, and then the digest of salt and password. */
struct password_hash {
    GChecksumType algorithm;
    size_t count; /* 0: no password is right */
    uint8_t bytes[SALT_BYTES + 64];
};

struct user {
    char *name;
    char **tags;
    struct password_hash hash;
    GTree *permissions; /* name of a virtual host -> struct permission */
};

struct accounts {
    GTree *users; /* by name */
    uint32_t permissions;
    uint64_t revision; /* rises when a permission is added or removed */
    bool admits_all;   /* any login passes, and creates the user, virtual host and permission that it lacks */
};

struct accounts *accounts_new(void);
void accounts_free(struct accounts *accounts);

/* Whether a user or a virtual host can have it: 1 to 255 bytes of UTF-8. */
bool accounts_name_is_valid(const char *name);

struct password_hash password_hash_of(const char *password);
/* Reads the `password_hash` and `hashing_algorithm` of RabbitMQ's definitions. Returns NULL, or a constant text that
 * tells the flaw. */
const char *password_hash_read(const char *base64, const char *algorithm, struct password_hash *ret_hash);
const char *password_hash_algorithm(const struct password_hash *hash);
bool password_hash_matches(const struct password_hash *hash, amqp_bytes_t password);

/* NULL: there is none. */
struct user *accounts_user(const struct accounts *accounts, const char *name);
/* The same, but also NULL if the password is wrong. */
const struct user *accounts_log_in(const struct accounts *accounts, const char *name, amqp_bytes_t password);
/* Adds a user, or changes one and keeps its permissions. NULL: there is no room. */
struct user *accounts_put_user(struct accounts *accounts, const char *name, const struct password_hash *hash,
                               const char *const *tags);
void accounts_delete_user(struct accounts *accounts, const char *name);
bool user_has_tag(const struct user *user, const char *tag);

/* `patterns` can be NULL for all rights. Returns NULL, or a constant text that tells why nothing has changed. */
const char *accounts_permit(struct accounts *accounts, struct user *user, const char *host,
                            const char *const *patterns);
/* `user` can be NULL for all users. */
void accounts_forbid(struct accounts *accounts, struct user *user, const char *host);
/* NULL: the user, who can be NULL, may not enter this virtual host. */
const struct permission *user_permission(const struct user *user, const char *host);
bool permission_covers(const struct permission *permission, enum right right, const char *name);

#endif
