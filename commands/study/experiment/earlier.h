/* Recognises the finished `run` or `compare` of another release. Its stamp cannot serve: the first releases wrote none,
 * and each new key changes the digest of a scenario. So this program loads the scenarios that the result has stored. */
#ifndef CRASHQ_EXPERIMENT_EARLIER_H
#define CRASHQ_EXPERIMENT_EARLIER_H

#include <glib.h>
#include <stdbool.h>

#include "sim/scenario/scenario.h"

/* Whether the directory holds such a result of these scenarios, with at most `runs` seeds from `seed` on. If the
 * scenarios are the points of a sweep, `swept` has its source; otherwise it is NULL. */
bool earlier_is_covered(const char *directory, const GPtrArray *scenarios, const struct scenario *swept, guint64 seed,
                        guint64 runs);

#endif
