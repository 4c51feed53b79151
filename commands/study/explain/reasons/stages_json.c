/* Finds the first stage that repeated work, and a stage whose backlog grew while it waited to publish. */
#include "commands/study/explain/reasons/stages_json.h"

#include "analysis/measures/thresholds.h"
#include "analysis/result/json.h"
#include "commands/study/explain/explain.h"

static double queue_mean(const struct experiment *experiment, uint32_t queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", experiment->scenario->queues[queue].name);
    g_autofree char *path = g_strconcat(subject, ".", measure, NULL);
    return estimate_interval(experiment, path).centre;
}

static bool queue_repeats(const struct experiment *experiment, uint32_t queue)
{
    return queue_mean(experiment, queue, "messages.duplicated") > 0;
}

static bool repeats_come_from_upstream(const struct experiment *experiment, uint32_t queue)
{
    const struct scenario *scenario = experiment->scenario;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->stage != 0 && scenario_producer_enters(producer, queue) &&
            queue_repeats(experiment, scenario->consumers[producer->stage - 1].queue))
            return true;
    }
    return false;
}

/* The measures are per queue, so a stage is named only if no other group could be meant. */
static void repeating_stage_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    const char *first = NULL;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        uint32_t queue = scenario->consumers[i].queue;
        if (!queue_repeats(experiment, queue) || repeats_come_from_upstream(experiment, queue))
            continue;
        if (first != NULL)
            return;
        first = scenario->consumers[i].name;
    }
    if (first != NULL)
        json_string(json, "repeating_stage", first);
}

/* NULL: publishing took little of the stage's time. */
static const char *stage_obstacle(const struct experiment *experiment, const struct scenario_consumer *stage)
{
    const struct scenario *scenario = experiment->scenario;
    const struct scenario_producer *publisher = &scenario->producers[stage->publisher - 1];
    if (estimate_interval(experiment, "alarms.blocked").centre > 0)
        return "alarm";
    if (publisher->queue >= scenario->queue_count || !publisher->confirms)
        return NULL;
    if (queue_mean(experiment, publisher->queue, "messages.overflowed") > 0)
        return "full-queue";
    bool mostly_late = queue_mean(experiment, stage->queue, "outage.delivery.late") >
                       queue_mean(experiment, stage->queue, "outage.delivery.stopped");
    bool noticeable = 4 * stage_confirm_ns(scenario, stage) > job_mean_ns(scenario, stage);
    return mostly_late && noticeable ? "confirms" : NULL;
}

static void waiting_stage_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    double longest_s = estimate_interval(experiment, "outage.processing").centre;
    for (uint32_t i = scenario->consumer_count; i-- > 0;) {
        const struct scenario_consumer *stage = &scenario->consumers[i];
        bool suffers = queue_mean(experiment, stage->queue, "outage.processing") > longest_s / 2;
        const char *obstacle = suffers && stage->publisher != 0 ? stage_obstacle(experiment, stage) : NULL;
        if (obstacle == NULL)
            continue;
        json_open(json, "waiting_stage", '{');
        json_string(json, "name", stage->name);
        json_string(json, "for", obstacle);
        json_close(json, '}');
        return;
    }
}

void stage_reasons_json(struct json *json, const struct experiment *experiment)
{
    if (!experiment->scenario->has_pipelines)
        return;
    repeating_stage_json(json, experiment);
    waiting_stage_json(json, experiment);
}
