/* Writes an experiment as result.json, and as the other files of its folder. An experiment is all runs of one scenario,
 * one for each seed, with the outcomes of the scenario's expectations. */
#include "analysis/story/story.h"
#include "analysis/text/assertion.h"
#include "commands/study/experiment/experiment.h"

#include <math.h>

#include "analysis/measures/workers/job_measures.h"
#include "analysis/result/json.h"
#include "analysis/text/severity.h"
#include "models/base/units.h"

/* Where to look for the cause: the seed, the time and the message. */
static void json_witness(struct json *json, const struct experiment *experiment,
                         const struct expectation_result *result)
{
    const struct witness *witness = report_witness(experiment, result);
    if (result->verdict == OUTCOME_FAILED && result->expectation->over == EXPECT_EVERY_RUN && !result->pooled)
        json_unsigned(json, "seed", result->seed);
    json_number(json, "at", witness == NULL ? NAN : (double)witness->time_ns / (double)NS_PER_S);
    json_open(json, "messages", '[');
    g_autofree char *message = witness == NULL ? NULL : report_message(experiment, &witness->message);
    if (message != NULL)
        json_string(json, NULL, message);
    json_close(json, ']');
    if (witness == NULL)
        return;
    const struct run_result *first = experiment->results->pdata[0];
    const struct run_result *run = experiment->results->pdata[result->seed - first->seed];
    const struct late_job *late = measures_late_job(run->measures, result->expectation->path);
    if (late != NULL && late->slower_queue != NO_OTHER_BRANCH)
        json_string(json, "slowest_branch", experiment->scenario->queues[late->slower_queue].name);
}

/* NAN: the condition is no comparison with one number. */
static double limit_of(const struct expectation_result *result)
{
    const struct scenario_expectation *expectation = result->expectation;
    bool is_range = expectation->condition == CONDITION_BETWEEN || expectation->condition == CONDITION_NEAR;
    bool is_any = expectation->condition == CONDITION_AT_LEAST && expectation->low == 0;
    return is_range || is_any || expectation->list == EXPECT_HARM ? NAN : result->low;
}

void expectations_json(struct json *json, const struct experiment *experiment)
{
    json_open(json, "expectations", '[');
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        json_open(json, NULL, '{');
        json_string(json, "text", result->expectation->text);
        json_string(json, "measure", result->measure);
        json_number(json, "limit", limit_of(result));
        json_bool(json, "held", result->verdict == OUTCOME_HELD);
        json_bool(json, "tested", result->verdict != OUTCOME_UNTESTED);
        json_number(json, "actual", result->value);
        json_range(json, "bounds", result->range);
        json_string(json, "got", result->actual);
        if (result->failed_runs > 0)
            json_unsigned(json, "failed_runs", result->failed_runs);
        if (result->evidence_runs > 0)
            json_unsigned(json, "evidence_runs", result->evidence_runs);
        if (result->gap != NULL)
            json_string(json, "why", result->gap);
        if (result->verdict != OUTCOME_HELD)
            json_string(json, "advice", result->advice != NULL && *result->advice != '\0' ? result->advice + 2 : NULL);
        if (result->expectation->over == EXPECT_MEAN || result->pooled)
            json_number(json, "half_width", result->half_width);
        if (result->min_length_s > 0)
            json_number(json, "min_length", result->min_length_s);
        if (result->deadline_s > 0)
            json_number(json, "deadline", result->deadline_s);
        json_witness(json, experiment, result);
        json_close(json, '}');
    }
    json_close(json, ']');
}

struct broken { /* a property over all runs */
    guint64 breaches;
    guint runs;                     /* runs with a breach */
    const struct run_result *first; /* of these */
};

static struct property_set violated_properties(const struct experiment *experiment)
{
    struct property_set violated = {0};
    for (guint i = 0; i < experiment->results->len; i++)
        properties_join(&violated, run_violated(experiment, experiment->results->pdata[i]));
    return violated;
}

/* If a promise is broken, the breaches in queues without this promise do not count. */
static struct broken broken_in(const struct experiment *experiment, enum property property)
{
    struct broken broken = {0};
    bool violated = properties_has(violated_properties(experiment), property);
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (!properties_has(violated ? run_violated(experiment, result) : run_findings(experiment, result), property))
            continue;
        broken.breaches +=
            violated ? violation_first(experiment, result, property).violations : result->totals.breaches[property];
        broken.first = broken.runs++ == 0 ? result : broken.first;
    }
    return broken;
}

/* The one of these properties that broke first. The others may be its consequences. */
static enum property violated_first(const struct experiment *experiment, struct property_set violated)
{
    const struct run_result *result = experiment->results->pdata[0];
    for (guint i = 1; !properties_any(properties_and(run_violated(experiment, result), violated)); i++)
        result = experiment->results->pdata[i];
    struct property_set timed = properties_and(result->totals.violated, violated);
    return properties_any(timed) ? properties_first(timed) : PROPERTY_DURABILITY;
}

static void broken_json(struct json *json, const struct experiment *experiment, enum property property, bool violation)
{
    struct broken broken = broken_in(experiment, property);
    if (broken.runs == 0)
        return;
    struct breach breach = violation_first(experiment, broken.first, property);
    const struct message *about = &breach.message;
    const struct world_shape *shape = experiment->shape;
    bool of_client = about->producer >= shape->node_count && about->producer < shape->actor_count;
    g_autofree char *message = of_client ? report_message(experiment, about) : NULL;
    json_open(json, NULL, '{');
    json_string(json, "property", property_name(property));
    json_bool(json, "violation", violation);
    json_unsigned(json, "in_runs", broken.runs);
    json_unsigned(json, "breaches", broken.breaches);
    json_unsigned(json, "seed", broken.first->seed);
    json_number(json, "at", breach.time_ns == NS_NEVER ? NAN : (double)breach.time_ns / (double)NS_PER_S);
    json_string(json, "message", message);
    if (of_client && message == NULL)
        json_string(json, shape->actors[about->producer].kind == CLIENT_PRODUCER ? "producer" : "consumer",
                    shape->actors[about->producer].name);
    json_string(json, "queue",
                about->route < shape->scenario->queue_count ? shape->scenario->queues[about->route].name : NULL);
    const struct real_finding *found = broken.first->history != NULL ? &broken.first->history->finding : NULL;
    if (found != NULL && found->seen[0] != '\0' && found->property == property) {
        json_string(json, "expected", found->expected);
        json_string(json, "seen", found->seen);
        json_string(json, "known", broken.first->history->known);
        json_string(json, "draft", broken.first->history->draft);
    } else {
        mismatch_json(json, shape, &breach.mismatch);
    }
    json_close(json, '}');
}

static void history_json(struct json *json, const struct real_history *history)
{
    if (history->death != NULL)
        json_string(json, "node_ended", history->death);
    if (history->was_slowed)
        json_bool(json, "node_slowed", true);
    if (history->excused != NULL) {
        g_auto(GStrv) names = g_strsplit(history->excused, ",", -1);
        json_open(json, "known_defects", '[');
        for (char **name = names; *name != NULL; name++) {
            json_open(json, NULL, '{');
            json_string(json, "name", *name);
            json_close(json, '}');
        }
        json_close(json, ']');
    }
    if (history->operations == NULL)
        return;
    json_unsigned(json, "workload_operations", history->operations->items->len);
    json_open(json, "workload_unanswered", '{');
    json_unsigned(json, "count", history->unanswered);
    json_string(json, "first", history->first_unanswered);
    json_close(json, '}');
}

static void model_assertion_json(struct json *json, const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (!stopped_by_model(result->failure))
            continue;
        json_open(json, "model_assertion", '{');
        json_string(json, "text", result->failure);
        json_unsigned(json, "seed", result->seed);
        json_close(json, '}');
        return;
    }
}

/* Violations come first, in the order in which they happened, and then the findings. */
void failures_json(struct json *json, const struct experiment *experiment)
{
    struct property_set violated = violated_properties(experiment), found = {0};
    expectations_json(json, experiment);
    model_assertion_json(json, experiment);
    json_open(json, "broken", '[');
    for (struct property_set left = violated; properties_any(left);) {
        enum property property = violated_first(experiment, left);
        broken_json(json, experiment, property, true);
        properties_remove(&left, property);
    }
    for (guint i = 0; i < experiment->results->len; i++)
        properties_join(&found, run_findings(experiment, experiment->results->pdata[i]));
    for (struct property_set left = properties_without(found, violated); properties_any(left);)
        broken_json(json, experiment, properties_take(&left), false);
    json_close(json, ']');
}

/* The entry of a property includes those that it covers, and describes the first violation or breach among them. */
static void json_property(struct json *json, const struct experiment *experiment, const struct run_result *result,
                          enum property property)
{
    struct property_set covered = property_covers(property);
    struct property_set violated = properties_and(covered, run_violated(experiment, result));
    enum property told = property;
    guint64 breaches = 0;
    for (struct property_set left = covered; properties_any(left);) {
        enum property part = properties_take(&left);
        breaches += result->totals.breaches[part];
        if (run_breach(result, part)->time_ns < run_breach(result, told)->time_ns)
            told = part;
    }
    told = properties_any(violated) ? properties_first(violated) : told;
    int64_t first_ns = run_breach(result, told)->time_ns;
    uint32_t queue = violation_first(experiment, result, told).message.route;
    bool named = (properties_any(violated) || first_ns != NS_NEVER) && queue < experiment->scenario->queue_count;
    json_open(json, NULL, '{');
    json_string(json, "name", property_name(property));
    json_bool(json, "promised", properties_any(properties_and(experiment->shape->promised, covered)));
    json_unsigned(json, "steps", result->totals.exercised[property]);
    json_unsigned(json, "breaches", breaches);
    json_number(json, "first", first_ns == NS_NEVER ? NAN : (double)first_ns / (double)NS_PER_S);
    json_bool(json, "violated", properties_any(violated));
    json_string(json, "queue", named ? experiment->scenario->queues[queue].name : NULL);
    json_close(json, '}');
}

static void json_properties(struct json *json, const struct experiment *experiment, const struct run_result *result)
{
    json_open(json, "properties", '[');
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        json_property(json, experiment, result, property);
    json_close(json, ']');
}

/* For each harm of the rank of lost messages, the first message that counts for it in this run. */
static void first_lost_json(struct json *json, const struct experiment *experiment, const struct measures *measures)
{
    json_open(json, "first_lost", '{');
    for (size_t i = 0; measures->witnesses != NULL && harm_kinds[i].severity == SEVERITY_LOST; i++) {
        g_autofree char *path = g_strconcat("messages.", harm_kinds[i].key, NULL);
        const struct witness *witness = measures_witness(measures, path);
        g_autofree char *message = witness == NULL ? NULL : report_message(experiment, &witness->message);
        if (message != NULL)
            json_string(json, harm_kinds[i].key, message);
    }
    json_close(json, '}');
}

/* A reader compares the files with these numbers. */
static void rows_json(struct json *json, const struct measures *measures)
{
    json_open(json, "rows", '{');
    json_number(json, "timeline", measures->timeline != NULL ? (double)measures->timeline->len : NAN);
    json_unsigned(json, "faults", measures->fault_spans->len);
    json_close(json, '}');
}

char *report_json(const struct experiment *experiment, const struct run_result *result, gboolean wall)
{
    struct json json = json_result(RESULT_RUN, experiment->scenario->name);
    char fingerprint[33];
    g_autoptr(GArray) judged = experiment_judgements(experiment);
    const struct outcome_row *rank = judgements_rank(judged);
    digest_text(result->totals.fingerprint, fingerprint);
    json_unsigned(&json, "seed", result->seed);
    json_string(&json, "fingerprint", fingerprint);
    json_string(&json, "verdict", rank->verdict);
    engine_json(&json, experiment->shape, true);
    caveats_json(&json, experiment);
    json_string(&json, "vacuous", rank->outcome == OUTCOME_UNTESTED ? judgements_untested(judged) : NULL);
    json_string(&json, "untested", rank->outcome != OUTCOME_UNTESTED ? judgements_untested(judged) : NULL);
    json_string(&json, "stopped", result->history == NULL ? result->failure : NULL);
    if (result->history != NULL)
        history_json(&json, result->history);
    json_unsigned(&json, "runs", experiment->results->len);
    json_unsigned(&json, "asked", experiment->asked); /* larger than the number of runs if interrupted */
    if (result->program_verdict != NULL)
        guest_judge.json(&json, result->program_verdict);
    experiment_scorecard_json(&json, experiment);
    failures_json(&json, experiment);
    json_properties(&json, experiment, result);
    estimate_json_all(&json, experiment);
    json_measures(&json, result->measures, wall ? (double)result->wall_us / 1e6 : NAN);
    first_lost_json(&json, experiment, result->measures);
    idle_json(&json, experiment);
    experiment_injected_json(&json, experiment);
    rows_json(&json, result->measures);
    summary_json(&json, experiment);
    return json_finish(&json);
}
