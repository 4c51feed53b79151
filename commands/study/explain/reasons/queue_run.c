/* See queue_run.h. */
#include "commands/study/explain/reasons/queue_run.h"

#include <math.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/text/severity.h"

double queue_run_value(const void *source, const char *measure)
{
    const struct queue_run *of = source;
    g_autofree char *path = queue_measure_path(of->scenario, of->queue, measure);
    return result_value(of->run, path);
}

double queue_run_harm(const struct queue_run *of, const char *key)
{
    return fmax(0, harm_amount(harm_kind_named(key), queue_run_value, of));
}

struct client_counts queue_run_clients(const struct queue_run *of)
{
    struct client_counts clients = {0};
    for (uint32_t i = 0; i < of->scenario->producer_count; i++) {
        const struct scenario_producer *producer = &of->scenario->producers[i];
        if (!scenario_producer_enters(producer, of->queue))
            continue;
        clients.unconfirmed += !producer->confirms;
        clients.transient += !producer->persistent;
        clients.with_acks += producer->acks != ACKS_AUTO;
    }
    for (uint32_t i = 0; i < of->scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &of->scenario->consumers[i];
        if (consumer->queue != of->queue)
            continue;
        clients.auto_acking += consumer->auto_ack;
        clients.acking_first += consumer->acks_first;
        clients.acking += !consumer->auto_ack && !consumer->acks_first;
        clients.private_workers += consumer->store.shared ? 0 : consumer->count;
        clients.rejecting += consumer->reject_ppm > 0;
        clients.deduplicating += consumer->dedupe_window > 0;
    }
    return clients;
}

struct injections queue_run_injections(const struct queue_run *of)
{
    const GArray *spans = of->run->measures->fault_spans;
    struct injections injections = {0};
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        const struct scenario_fault *fault = &of->scenario->faults[span->fault];
        for (uint32_t at = 0; at < MIN(span->target_count, SPAN_TARGETS); at++) {
            if (span->targets[at].actor >= of->scenario->node_count)
                continue;
            node_set replica = node_bit(span->targets[at].actor) & of->scenario->queues[of->queue].replicas;
            injections.count++;
            injections.crashed |= (fault_effects(fault) & FAULT_CRASHES) != 0 ? replica : 0;
            injections.powerless |= (fault_effects(fault) & FAULT_LOSES_POWER) != 0 ? replica : 0;
            injections.wiped |= fault_wipes(fault, of->run->seed, span->begin_ns) ? replica : 0;
            injections.damaged |= fault->kind->disk != FAULT_SPARES_DISK ? replica : 0;
        }
    }
    return injections;
}

bool queue_run_is_simulated(const struct queue_run *of)
{
    return !scenario_is_real(of->scenario) && !isnan(result_value(of->run, "cost.fsyncs"));
}
