/* Tests whether a plan (moves.h) that has fixed a failure also holds beyond it: with less margin and more load, with
 * longer faults, and with faults that outlast each timeout that it raises. */
#ifndef CRASHQ_EXPLAIN_FIX_STRESS_H
#define CRASHQ_EXPLAIN_FIX_STRESS_H

#include "commands/study/explain/fixes/moves.h"
#include "commands/study/explain/trials/trials.h"

enum { LONGER = 2 /* times as long, for the run and for its faults */, STRESS_SEEDS_MAX = 3 };

enum plan_outcome { PLAN_HOLDS, PLAN_REFUTED, PLAN_UNDECIDED /* the budget or an interrupt came first */ };

/* `first` is a run of the experiment that has failed. The margin and the timeouts are tested on so many
 * seeds from its own on. */
enum plan_outcome plan_stress(struct trials *trials, const struct experiment *experiment,
                              const struct run_result *first, const GPtrArray *plan, guint seeds);
int64_t longer_run_ns(const struct scenario *scenario);

#endif
