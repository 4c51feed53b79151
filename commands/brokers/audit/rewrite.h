/* Gives the queues of RabbitMQ's or LavinMQ's definitions their remedies, and keeps all their other settings. */
#ifndef CRASHQ_AUDIT_REWRITE_H
#define CRASHQ_AUDIT_REWRITE_H

#include "commands/brokers/audit/remedies.h"
#include "commands/brokers/import/door.h"

/* One change of the definitions for one queue, such as "remove x-max-length (argument of the queue)". */
struct rewrite_line {
    unsigned remedy;
    char *text;
    bool declares; /* it changes the declaration */
};

struct rewritten_queue {
    const struct imported_queue *origin;
    GArray *lines; /* struct rewrite_line */
    bool anew;     /* its declaration has changed */
};

struct rewrite {
    /* Only the sections that a plan can change or depends on: no users, and no parameters but operator policies. */
    struct tree_node *before, *after;
    remedy_set remedies; /* those that belong into the definitions of this broker */
    struct rewritten_queue *queues;
    uint32_t queue_count;
    GPtrArray *corrections; /* char*: settings that are removed because the broker refuses them */
    GPtrArray *cleared;     /* the entries of `before` whose policies `after` lacks */
};

/* `imported` can be NULL. */
bool rewrite_is_possible(const struct scenario *scenario, const struct imported *imported);
/* By queue: the remedies that its definitions do not permit, or that would only hide a mistake. The caller frees it. */
remedy_set *rewrite_bars(const struct scenario *scenario, const struct imported *imported, const GPtrArray *mistakes);

/* `wanted` is by queue of the imported scenario. `imported` must outlive the result. */
struct rewrite *rewrite_new(const struct scenario *scenario, const struct imported *imported, const remedy_set *wanted);
void rewrite_free(struct rewrite *rewrite);

#endif
