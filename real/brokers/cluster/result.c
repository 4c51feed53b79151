/* Turns a run's event log into a struct run_result, or into a progress message. */
#include "real/brokers/cluster/internal.h"

static void breaches_note(const struct live_plan *plan, const struct live_log *log, const GArray *events,
                          struct run_result *result)
{
    g_autofree bool *exposed = exposure_find(plan->shape, log);
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        if (event->kind != EVENT_LOST && event->kind != EVENT_BROKEN)
            continue;
        enum property property = event->kind == EVENT_LOST ? PROPERTY_DURABILITY : (enum property)event->value;
        struct breach *first = run_breach_entry(result, property);
        bool violated = live_is_promised(plan->shape, plan->broker->unpromised, event->queue, property) &&
                        !(event->kind == EVENT_LOST && exposed[event->queue]);
        if (first->time_ns == NS_NEVER || (violated && first->violations == 0)) {
            *first = (struct breach){.time_ns = event->time_ns, .message = event->message};
            first->message.route = event->queue;
        }
        first->violations += violated;
    }
}

/* Why the result is incomplete, or NULL. The caller frees it. */
static char *inconclusive_reason(const struct live_log *log, uint64_t undecided)
{
    if (log->inconclusive[0] != '\0')
        return g_utf8_make_valid(log->inconclusive, -1);
    if (undecided == 0)
        return NULL;
    return g_strdup_printf("it is unknown whether the broker has lost %" G_GUINT64_FORMAT " missing message%s, because "
                           "deliveries that no consumer read also count for 'delivery-limit'. Repeat the run with a "
                           "higher limit",
                           undecided, undecided == 1 ? "" : "s");
}

struct run_result *live_result(const struct live_plan *plan, const struct live_log *log)
{
    struct live_judgement judgement = live_judge(plan->shape, log, plan->broker->unpromised);
    struct run_result *result = g_new(struct run_result, 1);
    struct history_event event;
    *result = (struct run_result){.seed = plan->seed,
                                  .measures = judgement.measures,
                                  .totals = judgement.totals,
                                  .faults = g_new0(struct fault_outcome, plan->shape->scenario->fault_count + 1),
                                  .failure = inconclusive_reason(log, judgement.undecided),
                                  .latencies = judgement.latencies,
                                  .history = real_history_new(judgement.events)};
    for (uint64_t i = 0; i < live_log_count(log); i++)
        if (live_log_at(log, i, &event))
            fault_outcomes_note(result->faults, &event);
    breaches_note(plan, log, judgement.events, result);
    return result;
}

char *live_stage_text(const struct scenario *scenario, const struct live_log *log)
{
    static const char *const stages[] = {"starting the nodes",
                                         "declaring the queues",
                                         "load and faults",
                                         "draining",
                                         "reading the messages that the queues have kept",
                                         "stopping"};
    int stage = log->stage;
    if (stage == STAGE_LOAD)
        return g_strdup_printf("%s, %.0f of %.0f s", stages[stage], (double)live_progress_ns(log) / 1e9,
                               (double)scenario->duration_ns / 1e9);
    if (stage == STAGE_DRAIN)
        return g_strdup_printf("%s, at most %.0f s", stages[stage], (double)scenario->drain_ns / 1e9);
    return g_strdup(stages[stage]);
}
