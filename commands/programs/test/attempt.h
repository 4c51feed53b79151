/* From a plan to its record, which is all that a result, --resume and a shard know of it.
 *
 * A record is the answer of a run (commands/programs/trial/trial.h) without story and files, and with these members:
 *
 *     name, description, queues   of a standard failure; `queues` is classic or quorum if both are tried
 *     reduced                     of some runs that did not hold: the answer of the simplest plan with the same key,
 *                                 its `faults`, `queues`, `apart`, `second_run`, and perhaps its outcome `with_quorum`
 *
 * Later releases merge these records, so their members keep their meanings. */
#ifndef CRASHQ_TEST_ATTEMPT_H
#define CRASHQ_TEST_ATTEMPT_H

#include "commands/programs/test/plan.h"

/* Whether a run with this outcome and key needs the member `reduced`. */
typedef bool attempt_is_new(void *context, struct json_object *answer);

/* NULL: see rig_run(). Any thread may call it. */
struct json_object *attempt_perform(struct rig *rig, const struct traits *traits, struct plan plan,
                                    attempt_is_new *is_new, void *context);

#endif
