/* Mistakes in the files of a broker: settings that do not have the effect for which they were written. No simulation is
 * needed to find them. */
#ifndef CRASHQ_AUDIT_MISTAKES_H
#define CRASHQ_AUDIT_MISTAKES_H

#include "commands/brokers/import/door.h"

/* The worst comes first. */
enum mistake_kind { MISTAKE_DEAD_END, MISTAKE_BINDING, MISTAKE_IGNORED, MISTAKE_DROPPED };

struct mistake {
    enum mistake_kind kind;
    char *identity; /* the same in each audit that finds this mistake */
    uint32_t queue; /* of a dead end: in the scenario */
    char *place;    /* "FILE:LINE", or NULL */
    char *text, *remedy;
};

const char *mistake_kind_name(enum mistake_kind kind);

/* Returns struct mistake, the worst first. `imported` is NULL for a scenario of the user. */
GPtrArray *mistakes_find(const struct scenario *scenario, const struct imported *imported);

/* Whether this version of RabbitMQ refuses a policy with this key. */
bool policy_key_is_refused(const struct profile *profile, const char *key);
/* Whether RabbitMQ refuses to declare a queue of this type with this argument. */
bool argument_is_refused(const char *type, const char *key);

/* ---- for the files that find them ---- */

struct inspection {
    const struct scenario *scenario;
    const struct imported *imported;
    struct rulebook *book;
    GPtrArray *mistakes;
    GHashTable *identities;
};

/* `entry` is the place in the definitions, and has the virtual host. `subject` and `detail` complete the identity.
 * Takes ownership of `text` and `remedy`. NULL: this mistake is known already. */
struct mistake *mistake_add(struct inspection *inspection, enum mistake_kind kind, const struct tree_node *entry,
                            const char *subject, const char *detail, char *text, char *remedy);
/* mistakes_routes.c: dead letters and bindings of the definitions. */
void routes_inspect(struct inspection *inspection);

#endif
