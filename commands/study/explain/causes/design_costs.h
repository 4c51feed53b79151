/* Tests whether a setting that a design cannot do without causes its bad result. An active queue with several workers
 * needs a shared `dedupe` store, which the user has often not chosen, and so would not suspect. */
#ifndef CRASHQ_EXPLAIN_DESIGN_COSTS_H
#define CRASHQ_EXPLAIN_DESIGN_COSTS_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct experiment;
struct json;

enum { DESIGN_COSTS = 2 };

struct design_cost {
    bool proven; /* by a rerun of this seed; otherwise, the other members are 0 */
    guint64 seed;
    int64_t setting_ns, tried_ns;
    double with, without; /* the measure in the run, and in the rerun */
};

/* For each setting and variant, reruns at most one run. The trials of the experiments must have begun. */
void experiments_find_design_costs(const GPtrArray *experiments);
/* Writes the member `design_costs`, if a rerun has proven any. */
void design_costs_json(struct json *json, const struct experiment *experiment);

#endif
