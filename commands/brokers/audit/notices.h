/* Would an alert report each failure? The cases without a backlog run again, for as long before and after the failure
 * as the user's rules need, and promtool evaluates the rules on their metrics.
 *
 * A short failure can fall between two scrapes. So a failure is reported only if an alert fires for each of its nodes,
 * and for each of three timings of the scrapes. A rule with an obstacle (alert_rules.h) counts neither way: it makes
 * the verdict on a failure that the others miss "unknown". */
#ifndef CRASHQ_AUDIT_NOTICES_H
#define CRASHQ_AUDIT_NOTICES_H

#include "analysis/result/json.h"
#include "commands/brokers/audit/table.h"
#include "commands/brokers/import/door.h"
#include "commands/brokers/monitor/door.h"

struct notices_options {
    const char **files, **labels; /* of --rules and --label; both end with NULL */
    gint64 every_ns;              /* 0: not given */
};

struct notices;

/* Reads and checks the rules. *ret_notices is NULL if there are none. Returns the exit status, after it has printed an
 * error. The options must outlive the notices. */
int notices_open(const struct notices_options *options, struct notices **ret_notices);
/* All of the following functions accept NULL. */
void notices_free(struct notices *notices);

/* Queues that a rule tells apart have different marks, and so are of different kinds. `imported` can be NULL. */
guint64 notices_mark(const struct notices *notices, const struct imported *imported, const char *queue);
/* The table and `imported` must outlive the last call of notices_json(). */
void notices_run(struct notices *notices, const struct table *table, const struct imported *imported,
                 const struct request *request);
/* Not EXIT_HELD if promtool or a run has failed. Missed failures do not change it. */
int notices_status(const struct notices *notices);
/* The member `alerts` of result.json. */
void notices_json(struct json *json, const struct notices *notices);

#endif
