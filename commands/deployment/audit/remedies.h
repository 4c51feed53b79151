/* A remedy is a configuration change that `crashq audit` tries against a risk, such as more replicas against lost
 * messages. Its price is its drawback. */
#ifndef CRASHQ_AUDIT_REMEDIES_H
#define CRASHQ_AUDIT_REMEDIES_H

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/harm.h"
#include "sim/scenario/profiles/setting_names.h"

enum { REMEDIES_MAX = 48 };
typedef guint64 remedy_set; /* bits: rows of remedies[] */

struct remedy_target {
    const struct scenario *scenario;
    const struct tree_node *tree;
    uint32_t queue;
};

/* The order of the steps of a plan. */
enum standing { STANDING_LAST_RESORT = -1, STANDING_USUAL, STANDING_RECOMMENDED /* by the makers of the brokers */ };

struct remedy {
    const char *name;
    const char *advice;
    const char *price;       /* that it always has. plan_text.c adds those that depend on the input */
    unsigned harms, natures; /* bits of enum harm and enum failure_nature: when it is tried */
    const char *setting;     /* "KEY=VALUE" for each of the subjects that lack it; one of these functions finds them */
    bool (*cluster_lacks)(const struct remedy_target *target);
    bool (*queue_lacks)(const struct remedy_target *target);
    bool (*client_lacks)(const struct scenario_access *access);
    bool (*producer_lacks)(const struct scenario_producer *producer);
    bool (*consumer_lacks)(const struct scenario_consumer *consumer);
    void (*sets_add)(const struct remedy_target *target, GPtrArray *sets); /* instead of `setting`, for a queue */
    bool slows;                                                            /* it makes confirms slower */
    bool in_code; /* the code of a client can do it, if the client has no such setting */
    enum standing standing;
};

/* The largest change comes first. Ends with a NULL name. */
extern const struct remedy remedies[];

static inline remedy_set remedy_bit(unsigned remedy)
{
    return (remedy_set)1 << remedy;
}

static inline bool remedy_is_in(remedy_set set, unsigned remedy)
{
    return (set >> remedy & 1) != 0;
}

/* The row of a remedy that exists. */
unsigned remedy_named(const char *name);
/* `names` are separated by spaces. */
remedy_set remedies_named(const char *names);
/* Those that could reduce this harm in this failure. */
remedy_set remedies_against(enum harm harm, const struct audit_failure *failure);

/* Adds the arguments of --set that give a queue this remedy, unless it has it or cannot have it. With a profile, it
 * cannot have a remedy with a change that the real broker or client lacks. So no plan simulates such a change. */
void remedy_sets(const struct remedy *remedy, const struct remedy_target *target, GPtrArray *sets);
/* The broker's own setting for one of these arguments. False: it has none. */
bool remedy_setting_find(const struct scenario *scenario, const char *set, struct real_setting *ret_setting);
/* The same as a line, which the caller frees; or NULL. */
char *remedy_setting_text(const struct scenario *scenario, const char *set);

#endif
