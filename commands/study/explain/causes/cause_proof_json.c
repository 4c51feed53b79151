/* Writes `summary.proof` of result.json: the faults that caused each loss or outage, as cause_proof.c found them. An
 * occurrence is one injection of a fault, and a span is a period in which it was active. */
#include <math.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/workers/job_measures.h"
#include "analysis/result/json.h"
#include "analysis/text/severity.h"
#include "commands/cli/cli.h"
#include "commands/study/explain/causes/cause_proof.h"
#include "commands/study/explain/explain.h"
#include "sim/scenario/logs.h"

/* Whether the span hit each of `count` consecutive actors and nothing else; with `links`, each link between them. */
static bool span_hits_all(const struct fault_span *span, uint32_t first, uint32_t count, bool links)
{
    for (uint32_t i = 0; i < MIN(span->target_count, SPAN_TARGETS); i++) {
        struct fault_target target = span->targets[i];
        if ((target.actor != target.other) != links || MIN(target.actor, target.other) < first ||
            MAX(target.actor, target.other) >= first + count)
            return false;
    }
    return span->target_count > 1 && span->target_count == (links ? count * (count - 1) / 2 : count);
}

/* A group name such as "worker" or "mailer" serves as the noun. */
static char *clients_words(const char *all, const char *group, const char *role)
{
    return g_str_has_suffix(group, "er") ? g_strdup_printf("%s %ss", all, group)
                                         : g_strdup_printf("%s '%s' %s", all, group, role);
}

/* Such as "all 10 workers". NULL: the targets are not a whole group. */
static char *target_group_words(const struct scenario *scenario, const struct fault_span *span)
{
    g_autofree char *all = span->target_count == 2 ? g_strdup("both") : g_strdup_printf("all %u", span->target_count);
    uint32_t first = scenario->node_count;
    if (span_hits_all(span, 0, scenario->node_count, false))
        return g_strconcat(all, " nodes", NULL);
    if (span_hits_all(span, 0, scenario->node_count, true) && !scenario->faults[span->fault].one_way)
        return g_strdup("all links between nodes");
    for (uint32_t i = 0; i < scenario->producer_count; first += producer_clients(&scenario->producers[i++])) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!span_hits_all(span, first, producer_clients(producer), false))
            continue;
        if (producer->lanes == 0)
            return clients_words(all, producer->name, "producers");
        /* The user does not know that it has a client for each partition. */
        return producer->count == 1 ? g_strconcat(producer->name, ".1", NULL)
                                    : clients_words("all", producer->name, "producers");
    }
    for (uint32_t i = 0; i < scenario->consumer_count; first += scenario->consumers[i++].count)
        if (span_hits_all(span, first, scenario->consumers[i].count, false))
            return clients_words(all, scenario->consumers[i].name, "consumers");
    return NULL;
}

/* An occurrence with several spans is named without targets. */
static void occurrence_json(struct json *json, const char *key, const struct experiment *experiment, guint index)
{
    const struct occurrence *occurrence =
        &g_array_index(explanation_of(experiment)->proof->occurrences, struct occurrence, index);
    const GArray *spans = explanation_of(experiment)->proof->run->measures->fault_spans;
    const struct fault_span *only = NULL;
    guint count = 0;
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->fault == occurrence->fault && span->begin_ns >= occurrence->begin_ns &&
            span->end_ns <= occurrence->end_ns)
            only = count++ == 0 ? span : NULL;
    }
    json_open(json, key, '{');
    json_string(json, "name", experiment->scenario->faults[occurrence->fault].name);
    fault_members_json(json, experiment, occurrence->fault, only);
    g_autofree char *group = only != NULL ? target_group_words(experiment->scenario, only) : NULL;
    if (group != NULL)
        json_string(json, "target_group", group);
    json_number(json, "start", in_seconds(occurrence->begin_ns));
    if (occurrence->end_ns != NS_NEVER)
        json_number(json, "end", in_seconds(occurrence->end_ns));
    json_close(json, '}');
}

static void finding_json(struct json *json, const struct experiment *experiment, const struct harm *harm)
{
    static const char *const resources[RESOURCES] = {"consumers", "cpu", "disk", "network"};
    if (harm->finding != FINDING_OBSERVED)
        json_number(json, "remaining", harm_is_period(harm) ? in_seconds(harm->remaining) : (double)harm->remaining);
    json_open(json, "faults", '[');
    for (guint i = 0; i < harm->faults->len; i++)
        occurrence_json(json, NULL, experiment, g_array_index(harm->faults, guint, i));
    json_close(json, ']');
    if (harm->aggravating != 0) {
        occurrence_json(json, "aggravating", experiment, harm->aggravating - 1);
        json_number(json, "milder", harm_is_period(harm) ? in_seconds(harm->milder) : (double)harm->milder);
    }
    json_open(json, "too_slow", '[');
    for (uint32_t resource = 0; resource < RESOURCES; resource++)
        if ((harm->resources >> resource & 1) != 0)
            json_string(json, NULL, resources[resource]);
    json_close(json, ']');
    json_number(json, "busy", harm->busy);
    if (harm->limit != NULL)
        json_string(json, "limit", harm->limit);
}

static void loss_event_json(struct json *json, const struct experiment *experiment, const struct loss_event *loss)
{
    if (loss->kind == LOSS_UNKNOWN || loss->time_ns == NS_NEVER)
        return;
    g_autofree char *message = report_message(experiment, &loss->message);
    json_open(json, "loss_event", '{');
    json_string(json, "kind", loss_kinds[loss->kind].key);
    json_string(json, "message", message);
    json_number(json, "at", in_seconds(loss->time_ns));
    json_close(json, '}');
}

/* The record of an unserved job ends with its publish, so only the scorecard knows what became of its message. */
static const char *fate_key(const struct run_result *run, enum lateness fate)
{
    static const char *const keys[LATENESSES] = {"slow", "lost", "dropped", "unpublished", "unserved"};
    bool any_lost = result_value(run, "messages.lost_total") > 0, any_left = result_value(run, "messages.pending") > 0;
    if (fate != LATE_UNSERVED || any_lost == any_left)
        return keys[fate];
    return any_lost ? "lost" : "unfinished";
}

/* A job of another producer blocks the late ones if it kept a worker of their queue for longer than their deadline. */
static void late_json(struct json *json, const struct scenario *scenario, const struct proof *proof,
                      const struct harm *harm)
{
    const struct late_job *late = measures_late_job(proof->run->measures, harm->path);
    const struct scenario_producer *own = &scenario->producers[late->job.source],
                                   *longest = &scenario->producers[late->longest_source];
    g_auto(GStrv) states = g_strsplit(JOB_STATE_NAMES, "|", -1);
    enum job_state state = 0;
    for (enum job_state other = 0; other < JOB_STATES; other++)
        state = late->all.spent_ns[other] > late->all.spent_ns[state] ? other : state;
    json_string(json, "measure", harm->path);
    guint groups = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        groups += scenario->producers[i].stage == 0;
    if (groups > 1)
        json_string(json, "producer", own->name);
    json_number(json, "late", harm->whole);
    json_string(json, "fate", fate_key(proof->run, (enum lateness)harm->row));
    if (harm->row != LATE_SLOW)
        return;
    json_string(json, "state", states[state]);
    bool waited = state == JOB_QUEUED || state == JOB_BUFFERED;
    if (!waited || longest == own || longest->queue != own->queue || late->longest_work_ns <= late->deadline_ns)
        return;
    json_open(json, "long_job", '{');
    json_string(json, "producer", longest->name);
    json_number(json, "work", in_seconds(late->longest_work_ns));
    json_close(json, '}');
}

void proof_json(struct json *json, const struct experiment *experiment)
{
    static const char *const kinds[] = {
        [HARM_LOSS] = "loss", [HARM_PUBLISH] = "publish", [HARM_DELIVERY] = "delivery", [HARM_LATE] = "late"};
    static const char *const findings[] = {[FINDING_UNPROVED] = "unproved",       [FINDING_NO_FAULT] = "no-fault",
                                           [FINDING_NEEDED] = "needed",           [FINDING_EACH] = "each",
                                           [FINDING_HELPED] = "each-with-others", [FINDING_PARTS] = "parts",
                                           [FINDING_OBSERVED] = "observed"};
    const struct proof *proof = explanation_of(experiment)->proof;
    if (proof == NULL)
        return;
    json_open(json, "proof", '{');
    json_unsigned(json, "seed", proof->run->seed);
    json_unsigned(json, "repetitions", proof->repetitions);
    json_unsigned(json, "events", proof->events);
    if (experiment->explanation->proof->cut_short)
        json_bool(json, "cut_short", true);
    if (cli_interrupted() && proof->harms->len > 0)
        json_bool(json, "interrupted", true);
    timeout_json(json, experiment->scenario, proof->timeout);
    loss_event_json(json, experiment, &proof->loss);
    json_open(json, "harms", '[');
    for (guint i = 0; i < proof->harms->len; i++) {
        const struct harm *harm = &g_array_index(proof->harms, struct harm, i);
        json_open(json, NULL, '{');
        json_string(json, "of", harm->kind == HARM_MESSAGES ? harm_kinds[harm->row].key : kinds[harm->kind]);
        if (harm->kind == HARM_LATE) {
            late_json(json, experiment->scenario, proof, harm);
        } else if (harm->kind != HARM_MESSAGES) {
            json_string(json, "queue", experiment->scenario->queues[harm->queue].name);
            json_number(json, "start", in_seconds(harm->start_ns));
            json_number(json, "end", in_seconds(harm->end_ns));
        }
        json_number(json, "amount", harm_is_period(harm) ? in_seconds(harm->amount) : (double)harm->amount);
        json_unsigned(json, "suspects", harm->suspects);
        json_string(json, "finding", findings[harm->finding]);
        if (harm->finding != FINDING_UNPROVED)
            finding_json(json, experiment, harm);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_close(json, '}');
}
