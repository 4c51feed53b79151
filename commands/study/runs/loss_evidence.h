/* Keeps `lost: 0` from passing by luck. It passes if the settings guarantee it under the scenario's faults. Otherwise
 * each queue without that guarantee needs EVIDENCE_RUNS runs in which a fault met its messages.
 *
 * Queue policies such as a TTL are no matter of luck: they remove what waits too long, which one run shows as well as
 * any other measure. */
#ifndef CRASHQ_STUDY_LOSS_EVIDENCE_H
#define CRASHQ_STUDY_LOSS_EVIDENCE_H

#include <glib.h>
#include <stdint.h>

struct experiment;
struct measures;
struct world_shape;

enum { EVIDENCE_RUNS = 10 };

/* Whether some fault of the scenario can lose a message of this queue. */
bool queue_is_exposed(const struct world_shape *shape, uint32_t queue);
/* Whether such a fault met a message of the queue in this run. */
bool run_meets_messages(const struct world_shape *shape, const struct measures *run, uint32_t queue);

/* Makes the experiment's passed limits of no loss UNSURE if they lack evidence, and marks those that rest on it. */
void loss_evidence_judge(struct experiment *experiment);
/* For a hunt, which only counts: `met` has the runs that met each queue. Returns why an expectation of the scenario is
 * untested, or NULL. The caller frees it. */
char *loss_evidence_lack(const struct world_shape *shape, const guint64 *met, guint64 runs);

#endif
