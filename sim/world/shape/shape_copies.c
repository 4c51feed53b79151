/* Estimates how many copies of messages a simulation can hold at most, including those that producers send again. This
 * bound sizes the memory of the simulated nodes. */
#include "sim/world/shape/shape_copies.h"

#include "models/base/units.h"
#include "sim/world/shape/shape_rules.h"
#include "sim/world/shape/shape_topics.h"

#define RUN_COPIES 16 /* of each message in a queue of a node: after a time-out, a producer sends it again */

#define STORM_FAULTS 64     /* from this number on, a message can be sent again more often than RUN_COPIES */
#define STORM_COPIES 16384u /* the least room in such a run */

static bool has_storm(const struct scenario *scenario)
{
    int64_t faults = 0;
    for (uint32_t i = 0; i < scenario->fault_count && faults < STORM_FAULTS; i++)
        if (scenario->faults[i].recurring)
            faults += scenario->duration_ns / ns_later(variate_mean(&scenario->faults[i].at), 1);
    return faults >= STORM_FAULTS;
}

/* Then a slow consumer can get the same messages again and again, beyond its prefetch. */
static bool has_timeouts(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        int64_t timeout_ns = scenario->queues[scenario->consumers[i].queue].rules.consumer_timeout_ns;
        if (timeout_ns != 0 && timeout_ns < ns_later(scenario->duration_ns, scenario->drain_ns))
            return true;
    }
    return false;
}

uint64_t shape_run_copies(const struct scenario *scenario)
{
    uint64_t copies = RUN_COPIES;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->messages == 0 || producer->messages > UINT32_MAX)
            return UINT64_MAX;
        copies += RUN_COPIES * producer->messages * producer->count * (1 + producer->further_count);
    }
    if (copies < STORM_COPIES && has_storm(scenario))
        copies = STORM_COPIES;
    if (dead_letters_multiply(scenario) || has_timeouts(scenario))
        return UINT64_MAX;
    return (scenario->turn_count > 0 ? 4 * copies : copies) + shape_notes_max(scenario, copies);
}
