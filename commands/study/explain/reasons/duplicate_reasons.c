/* See duplicate_reasons.h. */
#include "commands/study/explain/reasons/duplicate_reasons.h"

#include "analysis/result/json.h"
#include "commands/study/explain/reasons/queue_run.h"
#include "models/base/units.h"

/* Whether there are duplicates, and all are in active queues whose consumers recognise none. With `privately`,
 * there are several workers, and each recognises only the messages that it has processed itself. */
static bool duplicates_are_copies(const struct experiment *experiment, bool privately)
{
    bool found = false;
    for (guint i = 0; i < experiment->results->len; i++) {
        struct queue_run of = {experiment->scenario, experiment->results->pdata[i], 0};
        for (; of.queue < of.scenario->queue_count && result_value(of.run, "messages.duplicated") > 0; of.queue++) {
            if (!(queue_run_value(&of, "messages.duplicated") > 0))
                continue;
            struct client_counts clients = queue_run_clients(&of);
            bool fits = privately ? clients.private_workers > 1 && clients.rejecting == 0 : clients.deduplicating == 0;
            if (!queue_writes_all(&of.scenario->queues[of.queue]) || !fits)
                return false;
            found = true;
        }
    }
    return found;
}

/* ---- messages that were sent again ---- */

/* Whether the only faults crashed members of groups that commit automatically, and nothing else repeats a message. */
static bool offsets_were_uncommitted(const struct queue_run *of)
{
    const struct scenario *scenario = of->scenario;
    bool fits = scenario->has_logs && scenario->fault_count > 0 && scenario->guest == NULL &&
                !scenario->has_pipelines && queue_run_is_simulated(of) &&
                result_value(of->run, "availability.publish.connections_lost") == 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fits &= (fault_effects(&scenario->faults[i]) & FAULT_CRASHES) != 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        fits &= scenario->queues[consumer->queue].is_log && !consumer->member.commits_manually &&
                consumer->reject_ppm == 0 && consumer->poison_every == 0;
    }
    return fits && queue_run_injections(of).count == 0;
}

/* NULL: workers also repeat messages by themselves. */
static const char *failover_reason(const struct queue_run *of)
{
    const struct scenario *scenario = of->scenario;
    if (result_value(of->run, "jobs.failed_attempts") > 0 || result_value(of->run, "messages.timed_out") > 0)
        return NULL;
    bool all_logs = true;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        all_logs &= scenario->queues[queue].is_log;
    return !all_logs ? "unmirrored-progress" : scenario->standby.offsets_ns > 0 ? "old-offsets" : "mirrored-commit";
}

/* What can have repeated the messages of a run. NULL: it is not known. */
static const char *repetition_reason(const struct queue_run *of)
{
    const struct scenario *scenario = of->scenario;
    if (result_value(of->run, "sites.failovers") > 0)
        return failover_reason(of);
    if (offsets_were_uncommitted(of))
        return "uncommitted";
    bool known = scenario->queue_count == 1 && !scenario->has_logs && scenario->guest == NULL &&
                 !scenario->has_shared_stores && queue_run_is_simulated(of) &&
                 scenario->queues[0].replication != REPLICATION_ACTIVE &&
                 !(result_value(of->run, "sites.switchovers") > 0);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        known &= scenario->consumers[i].reject_ppm == 0 && scenario->consumers[i].poison_every == 0;
    if (!known || result_value(of->run, "messages.timed_out") > 0)
        return NULL;
    struct injections injections = queue_run_injections(of);
    bool producers = result_value(of->run, "availability.publish.connections_lost") > 0;
    bool consumers = result_value(of->run, "availability.delivery.connections_lost") > 0;
    if (queue_run_value(of, "leader_changes") > 0) {
        guint faults = of->run->measures->fault_spans->len;
        bool alive = faults == 0 ||
                     (faults == 1 && injections.count > 0 && injections.damaged == 0 &&
                      result_value(of->run, "detector.detections") + result_value(of->run, "detector.mistakes") > 0);
        return alive && injections.crashed == 0 ? "deposed" : NULL;
    }
    bool restarted = injections.crashed != 0 && result_value(of->run, "availability.service.up") < 1;
    if (producers == consumers || restarted || of->run->measures->fault_spans->len > 1)
        return NULL;
    bool overdue = scenario->producer_count == 1 && scenario->producers[0].retry_timeout_ns > 0 &&
                   result_value(of->run, "latency.confirm.max") >= in_seconds(scenario->producers[0].retry_timeout_ns);
    return consumers ? "redelivered" : overdue ? "retry-timeout" : "resent";
}

/* Writes the reason if each run with duplicates has it. */
static void duplicates_json(struct json *json, const struct experiment *experiment)
{
    const char *reason = NULL;
    for (guint i = 0; i < experiment->results->len; i++) {
        struct queue_run of = {experiment->scenario, experiment->results->pdata[i], 0};
        if (!(result_value(of.run, "messages.duplicated") > 0))
            continue;
        const char *own = properties_any(run_violated(experiment, of.run)) ? NULL : repetition_reason(&of);
        if (own == NULL || (reason != NULL && !g_str_equal(own, reason)))
            return;
        reason = own;
    }
    if (reason != NULL)
        json_string(json, "duplicates", reason);
}

void duplicate_reasons_json(struct json *json, const struct experiment *experiment)
{
    if (duplicates_are_copies(experiment, false))
        json_string(json, "duplicates", "no-dedupe");
    else if (duplicates_are_copies(experiment, true))
        json_string(json, "duplicates", "private-dedupe");
    else
        duplicates_json(json, experiment);
}
