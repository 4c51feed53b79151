/* Recognises a backlog whose cause the run itself shows, so that a long run needs no rerun to explain it.
 *
 * A fault is the cause of a backlog if it is the only suspect and hit all consumers of the queue, if delivery stopped
 * for just that long, and if the consumers then caught up. The load must be steady, because otherwise a peak could have
 * caused the outage too. */
#include "analysis/measures/series/timeline.h"
#include "commands/study/explain/causes/cause_proof.h"

/* Consumers that need longer to catch up are so busy that they can also fall behind by chance. */
enum { CATCH_UP_PER_STOP_MAX = 3 };

static bool load_is_steady(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->curve != NULL || producer->arrivals == ARRIVALS_TRACE || producer->messages > 0)
            return false;
    }
    return !scenario->has_autoscaling;
}

static bool hits_all_consumers(const struct scenario *scenario, const struct scenario_fault *fault, uint32_t queue)
{
    bool all =
        fault->kind->scope == FAULT_OF_ACTORS && fault->target.kind == SELECT_CONSUMER && fault->target.member == 0;
    for (uint32_t group = 0; all && group < scenario->consumer_count; group++)
        all = (scenario->consumers[group].queue == queue) == (group == fault->target.client);
    return all;
}

static bool is_stop_and_catch_up(const struct harm *outage, const struct occurrence *suspect, const GArray *stops)
{
    int64_t during_ns = 0, afterwards_ns = 0;
    for (guint i = 0; i < stops->len; i++) {
        const struct outage *stop = &g_array_index(stops, struct outage, i);
        int64_t start_ns = MAX(stop->start_ns, outage->start_ns), end_ns = MIN(stop->end_ns, outage->end_ns);
        during_ns += MAX(MIN(end_ns, suspect->end_ns) - start_ns, 0);
        afterwards_ns += MAX(end_ns - MAX(start_ns, suspect->end_ns), 0);
    }
    return afterwards_ns < during_ns / 10 && outage->amount - during_ns <= CATCH_UP_PER_STOP_MAX * during_ns;
}

bool harm_cause_is_observed(const struct harm *harm, const struct scenario *scenario, const struct proof *proof)
{
    if (harm->kind != HARM_DELIVERY || harm->suspects != 1 || harm->end_ns >= scenario->duration_ns)
        return false;
    const struct occurrence *suspect = &g_array_index(proof->occurrences, struct occurrence, 0);
    bool began_earlier = suspect->begin_ns - harm->start_ns > harm->amount / 100;
    return !began_earlier && load_is_steady(scenario) &&
           hits_all_consumers(scenario, &scenario->faults[suspect->fault], harm->queue) &&
           is_stop_and_catch_up(harm, suspect, measures_stops(proof->run->measures, harm->queue, true));
}
