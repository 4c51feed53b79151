/* Writes the result.json of `crashq check`, the model checker: the limits (bounds) of the search, its counts and its
 * counterexamples. */
#include "analysis/result/json.h"
#include "analysis/text/judgement.h"
#include "commands/lab/check/check.h"
#include "commands/lab/replay/replay.h"
#include "sim/scenario/yaml/tree.h"

void json_bound(struct json *json, const char *name, uint32_t bound)
{
    if (bound == CHECK_UNLIMITED)
        json_string(json, name, "any");
    else if (bound == CHECK_IN_ROUNDS)
        json_string(json, name, "in rounds");
    else
        json_unsigned(json, name, bound);
}

static void json_bounds(struct json *json, const struct scenario_check *bounds, uint32_t elections)
{
    json_open(json, "bounds", '{');
    json_unsigned(json, "messages", bounds->messages);
    json_bound(json, "clients", bounds->clients);
    json_bound(json, "kills", bounds->kills);
    json_bound(json, "power_offs", bounds->power_offs);
    json_bound(json, "crashes", bounds->kills); /* the names of format 1 */
    json_bound(json, "power_losses", bounds->power_offs);
    json_bound(json, "stops", bounds->stops);
    if (bounds->disk_errors > 0)
        json_bound(json, "disk_errors", bounds->disk_errors);
    if (bounds->corruptions > 0)
        json_bound(json, "corruptions", bounds->corruptions);
    if (bounds->promotions > 0)
        json_bound(json, "promotions", bounds->promotions);
    json_bound(json, "disconnects", bounds->disconnects);
    json_bound(json, "suspicions", bounds->suspicions);
    json_bound(json, "restarts", bounds->restarts);
    json_bound(json, "timeouts", bounds->timeouts);
    json_bound(json, "reconnects", bounds->reconnects);
    json_bound(json, "ticks", bounds->ticks);
    if (elections != 0)
        json_bound(json, "elections", elections);
    json_bound(json, "faults", bounds->faults);
    json_bound(json, "reorderings", bounds->reorderings);
    if (bounds->from == CHECK_FROM_RUN)
        json_number(json, "from", (double)bounds->from_ns / 1e9);
    else
        json_string(json, "from", bounds->from == CHECK_FROM_SETTLED ? "settled" : "boot");
    json_close(json, '}');
}

static void json_round(struct json *json, const char *name, const struct check_round *round)
{
    json_open(json, name, '{');
    json_bound(json, "faults", round->faults < CHECK_IN_ROUNDS ? round->faults : CHECK_UNLIMITED);
    json_bound(json, "reorderings", round->reorderings);
    json_bool(json, "slow_disks", round->slow_disks);
    json_bool(json, "reduced", round->reduced);
    json_unsigned(json, "states", round->states);
    json_unsigned(json, "transitions", round->transitions);
    json_close(json, '}');
}

/* The search ends in the middle of a round if it finds a violation or reaches a limit. */
static void json_rounds(struct json *json, const struct check_result *result)
{
    json_open(json, "covered", '[');
    for (uint32_t i = 0; i < result->round_count; i++)
        json_round(json, NULL, &result->rounds[i]);
    json_close(json, ']');
    if (result->verdict == CHECK_VIOLATION || result->truncated_by != NULL)
        json_round(json, "unfinished", &result->unfinished);
}

static void json_fault_kinds(struct json *json, const struct checked *checked)
{
    const struct scenario_check *bounds = &checked->scenario->check;
    const char *const names[] = {"kill", "power-off", "stop", "disconnect", "suspicion", "disk-error"};
    bool peers = checked->shape->pair_count > 0;
    const uint32_t limits[] = {bounds->kills,
                               bounds->power_offs,
                               peers ? bounds->stops : 0,
                               bounds->disconnects,
                               peers ? bounds->suspicions : 0,
                               bounds->disk_errors};
    json_open(json, "fault_kinds", '[');
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++)
        if (limits[i] > 0)
            json_string(json, NULL, names[i]);
    json_close(json, ']');
}

static void json_faults_left_out(struct json *json, const struct scenario *scenario)
{
    json_open(json, "faults_left_out", '[');
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (!fault_precedes_check(scenario, &scenario->faults[i]))
            json_string(json, NULL, scenario->faults[i].name);
    json_close(json, ']');
}

static void json_expectations_left_out(struct json *json, const struct scenario *scenario)
{
    json_open(json, "expectations_left_out", '[');
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (scenario->expectations[i].fate == 0)
            json_string(json, NULL, scenario->expectations[i].text);
    json_close(json, ']');
}

/* The expectations that a check can test, and the properties that the scenario names. */
static void json_asked(struct json *json, const struct scenario *scenario)
{
    json_open(json, "asked", '[');
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (scenario->expectations[i].fate != 0)
            json_string(json, NULL, scenario->expectations[i].text);
    for (struct property_set named = scenario_named_properties(scenario); properties_any(named);)
        json_string(json, NULL, property_name(properties_take(&named)));
    json_close(json, ']');
}

static void json_check_properties(struct json *json, const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    json_open(json, "properties", '[');
    for (uint32_t property = 0; property < PROPERTY_FATES_END; property++) {
        if (property == PROPERTY_COUNT ||
            (property > PROPERTY_COUNT && !(checked->shape->goals.fates & fate_bit(property))))
            continue;
        json_open(json, NULL, '{');
        json_string(json, "name", property_name((enum property)property));
        json_bool(json, "promised", properties_has(checked->shape->promised, property));
        json_unsigned(json, "steps", properties_has(PROPERTIES_OF_JOBS, property) ? 0 : result->exercised[property]);
        json_bool(json, "broken", properties_has(result->found, property));
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_trace(struct json *json, const char *name, const struct checked *checked,
                       const struct check_trace *trace)
{
    g_autoptr(GPtrArray) actions = trace_texts(checked->shape, trace);
    bool failed = trace->property == PROPERTY_COUNT;
    char fingerprint[33];
    digest_text(trace->fingerprints[trace->length - 1], fingerprint);
    json_open(json, name, '{');
    json_string(json, "property", trace_name(trace));
    json_bool(json, "violation", trace->stops);
    json_bool(json, "promised", !failed && properties_has(checked->shape->promised, trace->property));
    json_bool(json, "expected", !failed && properties_has(checked->expected, trace->property));
    json_string(json, "expectation", failed ? NULL : expectation_failed_by(checked->scenario, trace->property));
    json_string(json, "fingerprint", fingerprint);
    json_texts(json, "actions", actions);
    if (failed) {
        json_open(json, "failed_check", '{');
        json_string(json, "fact", trace->fact);
        json_string(json, "file", trace->file);
        json_number(json, "line", trace->line);
        json_bool(json, "of_model", trace->of_model);
        json_close(json, '}');
    }
    if (trace->differs != 0)
        json_unsigned(json, "replay_differs_at", trace->differs);
    if (trace->walk != 0) {
        json_unsigned(json, "walk", trace->walk);
        json_unsigned(json, "early_timeouts", trace->early_timeouts);
    }
    trace_faults_json(json, checked->shape, trace);
    if (!checked->running) {
        key_actions_json(json, checked, trace);
        counterexample_json(json, "story", checked->shape, checked->start, trace);
    }
    json_close(json, '}');
}

/* "trace" is the one of repro.yaml. */
static void json_traces(struct json *json, const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    json_open(json, "traces", '[');
    for (uint32_t i = 0; i < result->trace_count; i++)
        json_trace(json, NULL, checked, &result->traces[i]);
    json_close(json, ']');
    if (result->trace_count == 0 || checked->sample.failed != NULL)
        json_string(json, "trace", NULL);
    else
        json_trace(json, "trace", checked,
                   &result->traces[result->verdict == CHECK_VIOLATION ? result->trace_count - 1 : 0]);
}

static void json_sample(struct json *json, const struct sample *sample)
{
    json_open(json, "sample", '{');
    json_unsigned(json, "runs", sample->runs);
    json_string(json, "failed", sample->failed);
    if (sample->failed != NULL)
        json_unsigned(json, "seed", sample->seed);
    json_close(json, '}');
}

/* Which messages the search has shown to be safe within its bounds; NULL: none, or it has not tested that. */
static const char *safe_messages(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    struct property_set tested = properties_without(shape_checked_properties(checked->shape), result->found);
    if (result->verdict == CHECK_VIOLATION || !properties_has(tested, PROPERTY_DURABILITY) ||
        result->exercised[PROPERTY_DURABILITY] == 0 || checked->sample.failed != NULL)
        return NULL;
    bool all = properties_has(tested, PROPERTY_NONE_LOST) && result->exercised[PROPERTY_NONE_LOST] > 0;
    for (uint32_t queue = 0; queue < checked->scenario->queue_count; queue++)
        all = all && (checked->shape->oracle_queue[queue].fates & fate_bit(PROPERTY_NONE_LOST)) != 0;
    return all ? "all" : "confirmed";
}

char *checked_json(const struct checked *checked, gboolean wall)
{
    const struct check_result *result = &checked->result;
    g_autoptr(GArray) judged = checked_judgements(checked);
    struct json json = json_result(RESULT_CHECK, checked->scenario->name);
    json_string(&json, "verdict", judgements_rank(judged)->verdict);
    json_bool(&json, "complete", result->verdict == CHECK_COMPLETE);
    json_string(&json, "vacuous", judgements_untested(judged));
    json_string(&json, "truncated_by", result->truncated_by);
    if (checked->is_one_queue)
        json_string(&json, "queue_alone", tree_name_at(tree_get(checked->scenario->tree, "queues"), 0));
    json_bounds(&json, &checked->scenario->check, result->elections);
    json_fault_kinds(&json, checked);
    json_faults_left_out(&json, checked->scenario);
    json_expectations_left_out(&json, checked->scenario);
    json_asked(&json, checked->scenario);
    json_string(&json, "safe_messages", safe_messages(checked));
    json_rounds(&json, result);
    json_unsigned(&json, "states", result->states);
    json_unsigned(&json, "transitions", result->transitions);
    json_unsigned(&json, "depth", result->depth);
    json_unsigned(&json, "largest_level", result->largest_level);
    json_number(&json, "omission_probability", result->omission_probability);
    json_unsigned(&json, "walks", result->walks);
    json_check_properties(&json, checked);
    json_traces(&json, checked);
    if (checked->sample.taken)
        json_sample(&json, &checked->sample);
    if (wall) {
        json_open(&json, "time", '{');
        json_number(&json, "wall", checked->seconds);
        json_number(&json, "transitions_per_second", (double)result->transitions / checked->seconds);
        json_unsigned(&json, "bytes", result->bytes);
        json_close(&json, '}');
    }
    return json_finish(&json);
}
