/* An audit.
 *
 * A setup is the user's scenario with a light, steady load (load.c) and a set of remedies (remedies.c). A trial runs
 * one failure (failures.c) against one setup. It has a case for each node that the failure can hit, with and without a
 * backlog, and each case is an ordinary scenario. Its result is a cell for each queue, with the worst figures of all
 * cases and seeds (trial.c). A harmful figure of the setup without remedies is a risk, and further trials search for
 * its remedy (audit.c). */
#ifndef CRASHQ_AUDIT_AUDIT_H
#define CRASHQ_AUDIT_AUDIT_H

#include "commands/audit/runner.h"

/* `tree` is that of `scenario`. The `notes` of an import (struct scenario_problem, or NULL) are repeated in the
 * results. Returns NULL after it has printed a problem. */
struct audit *audit_new(const struct scenario *scenario, const struct tree_node *tree, const GPtrArray *notes,
                        const struct request *request);
void audit_free(struct audit *audit);

/* False: it was interrupted before the table was complete. */
bool audit_run(struct audit *audit, struct runner *runner);
/* The exit status. Risks are findings, so they do not change it. */
int audit_status(const struct audit *audit);

/* The text of result.json, which the caller frees. */
char *audit_json(const struct audit *audit);
/* False: an error was printed. */
bool audit_write(const struct audit *audit, const char *json, const char *directory);

#endif
