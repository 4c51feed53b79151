/* Finds the timeout that made the longest outage of a run long. */
#ifndef CRASHQ_EXPLAIN_TIMEOUTS_H
#define CRASHQ_EXPLAIN_TIMEOUTS_H

#include "commands/study/explain/trials/trials.h"

#define TIMEOUT_LONG_NS (5 * NS_PER_S) /* a shorter outage is not worth a trial */

enum { OF_PUBLISHING = 1, OF_DELIVERY = 2, OF_BOTH_SIDES = 3 };

/* Examines the longest outage of these sides. The measures of the run must not be compact. With a `faster` run of the
 * same scenario, a shorter timeout must close two thirds of the gap between their outages. NULL: the outage is short,
 * or no timeout shortens it. */
struct timeout_proof *timeout_prove(struct trials *trials, const struct run_result *run,
                                    const struct run_result *faster, unsigned sides);
void timeout_proof_free(struct timeout_proof *proof);
/* Writes the member `timeout`, unless the proof is NULL. */
void timeout_json(struct json *json, const struct scenario *scenario, const struct timeout_proof *proof);

#endif
