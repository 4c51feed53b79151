/* An audit.
 *
 * It begins with the mistakes in the files of the broker (mistakes.c). Equal queues then form kinds (kinds.h). A setup
 * is the scenario with one queue of each kind and a light, steady load (load.c). A trial runs one failure (failures.c)
 * against one setup. It has a case for each node that the failure can hit, with and without a backlog, and each case
 * is an ordinary scenario. Its result is a cell for each queue, with the worst figures of all cases and seeds. The
 * trials of all failures form a table (table.h), whose harmful figures can be risks (findings.h).
 *
 * A search (search.c) chooses remedies (remedies.h) for these risks. The plan (plan.h) applies them to the user's own
 * files, and has a table of its own. A gate (gate.c) turns the risks into an exit status. */
#ifndef CRASHQ_AUDIT_AUDIT_H
#define CRASHQ_AUDIT_AUDIT_H

#include "real/brokers/audit/batch.h"
#include "real/brokers/import/door.h"

struct gate;
struct notices;

/* All members must outlive the audit. */
struct audit_input {
    const struct scenario *scenario;
    const struct tree_node *tree; /* of `scenario` */
    /* The files of a broker, from which the scenario comes; or both NULL. */
    const struct import_request *files;
    const struct imported *imported;
    const struct gate *gate; /* or NULL */
    struct notices *notices; /* or NULL */
    bool no_plan;
};

/* Returns NULL after it has printed a problem. */
struct audit *audit_new(const struct audit_input *input, const struct request *request);
void audit_free(struct audit *audit);

/* Calls batches_begin() with the cases of the tables. The runs for the plan depend on their results. */
int audit_begin(struct audit *audit, struct batches *batches, char **words, const char *directory);
/* False: it was interrupted before the table was complete. */
bool audit_run(struct audit *audit);
/* The exit status. Risks change it only through a gate. */
int audit_status(const struct audit *audit);

/* The text of result.json, which the caller frees. Without `twins`, it lacks the cells and risks of the queues that
 * another one stands for, which a chapter does not read. */
char *audit_json(const struct audit *audit, bool twins);
/* False: an error was printed. */
bool audit_write(const struct audit *audit, const char *json, const char *directory);

#endif
