/* Infers from the clients' event log the measures that a simulated node reports, but a real broker does not. evaluate.c
 * adds them to the results of `crashq live`. A measure gets a value only if the log proves it. */
#include "real/brokers/cluster/internal.h"

#include <math.h>

enum { LOOP_DELIVERIES = 3 }; /* of a record, without a commit */

/* NAN: the measure has no value. */
static void measure_put(struct measures *measures, const char *path, double value)
{
    const struct measure *found = measures_find(measures, path);
    CHECK(found != NULL);
    struct measure *all = (struct measure *)(void *)measures->list->data, *measure = &all[found - all];
    measure->unit = isnan(value) ? MEASURE_NULL : measure->unit_of_row;
    measure->value = isnan(value) ? 0 : value;
}

static void queue_measure_put(struct measures *measures, const struct scenario_queue *queue, const char *name,
                              double value)
{
    g_autofree char *subject = measures_subject("queues", queue->name), *path = g_strconcat(subject, ".", name, NULL);
    measure_put(measures, path, value);
}

static void measure_forget(struct measures *measures, const struct scenario_queue *queue, const char *name)
{
    queue_measure_put(measures, queue, name, NAN);
    measure_put(measures, name, NAN);
}

/* The witness sees no removal of a dead letter from a queue without rules. */
void derived_observe(struct derived_queue *queues, const struct scenario *scenario, const struct observation *seen)
{
    uint32_t queue = seen->message.route;
    if (message_deaths(&seen->message) == 0 || queue >= scenario->queue_count ||
        live_is_witnessed(&scenario->queues[queue]))
        return;
    bool negative = seen->kind == OBSERVE_ACKED && (seen->flags & FRAME_NEGATIVE) != 0;
    bool returns = seen->kind == OBSERVE_DELIVERED && (seen->flags & FRAME_REDELIVERED) != 0;
    queues[queue].rejections_unknown |= negative && (seen->flags & FRAME_REQUEUE) == 0;
    queues[queue].exhaustion_unknown |= returns && scenario->queues[queue].delivery_limit > 0;
}

void derived_record_close(struct derived_queue *queue, const struct tally_copy *copy)
{
    bool found = copy->kept || copy->passed;
    queue->was_read |= found;
    queue->absent += copy->confirmed && copy->processed > 0 && !found;
    queue->may_loop |= !copy->passed && copy->delivered >= LOOP_DELIVERIES;
}

/* The end of a run reads a log only if a record is open. A line of broker.config can shorten the retention, whose
 * removals look like erasures. */
static double erased_of(const struct scenario *scenario, const struct derived_queue *queue, bool shaken)
{
    if (queue->absent == 0 || !shaken)
        return 0;
    return queue->was_read && scenario->broker.config == NULL ? (double)queue->absent : NAN;
}

static void queues_put(struct measures *measures, const struct scenario *scenario, const struct derived_queue *queues,
                       bool shaken)
{
    double erased = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        if (queue->is_log) {
            erased += erased_of(scenario, &queues[i], shaken);
            queue_measure_put(measures, queue, "messages.erased", erased_of(scenario, &queues[i], shaken));
            measure_put(measures, "messages.erased", erased);
        }
        if (queues[i].rejections_unknown)
            measure_forget(measures, queue, "messages.removed.rejected");
        if (queues[i].exhaustion_unknown)
            measure_forget(measures, queue, "messages.exhausted");
        if (queues[i].may_loop) {
            measure_forget(measures, queue, "messages.stuck");
            measure_put(measures, "system.stuck_max", NAN);
        }
    }
}

void derived_put(struct measures *measures, const struct scenario *scenario, const struct live_log *log,
                 const struct derived_queue *queues, bool nodes_hit)
{
    bool shaken = nodes_hit || log->death.node != 0;
    if (!log->uncounted)
        queues_put(measures, scenario, queues, shaken);
    if (!shaken && !scenario->has_alarms)
        measure_put(measures, "system.downtime", 0);
}
