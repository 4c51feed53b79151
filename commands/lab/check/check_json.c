/* The result.json of a check. */
#include "analysis/measures/measures.h"
#include "analysis/result/json.h"
#include "commands/lab/check/door.h"
#include "commands/lab/replay/door.h"

static bool group_may_skip(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; scenario->queues[queue].is_log && i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].member.resets_to_latest)
            return true;
    return false;
}

/* Whether a loss in its queue would be a violation. */
static bool is_promised(const struct checked *checked, const struct scenario_expectation *expectation)
{
    for (uint32_t queue = 0; queue < checked->scenario->queue_count; queue++) {
        g_autofree char *subject = measures_subject("queues", checked->scenario->queues[queue].name);
        g_autofree char *prefix = g_strconcat(subject, ".messages.", NULL);
        const struct oracle_queue *judged = &checked->shape->oracle_queue[queue];
        if (g_str_has_prefix(expectation->path, prefix))
            return properties_has(judged->promised, PROPERTY_DURABILITY) && !judged->risks_early &&
                   !group_may_skip(checked->scenario, queue);
    }
    return false;
}

/* A node has one file for all its queues, unlike Kafka. */
static bool fsyncs_hide_loss(const struct scenario *scenario)
{
    bool differ = false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        differ |= scenario->queues[queue].fsync != scenario->queues[0].fsync;
    return differ && scenario->has_logs && scenario->check.power_offs > 0;
}

/* The search keeps only its first loss, so it does not know which queues can have one. */
static char *loss_undecided(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    const char *doubt = fsyncs_hide_loss(scenario) ? "the fsyncs of one queue also save another" : NULL;
    for (uint32_t i = 0; i < checked->result.trace_count; i++)
        doubt = checked->result.traces[i].property == PROPERTY_DURABILITY ? "a message can be lost" : doubt;
    for (uint32_t i = 0; doubt != NULL && i < scenario->expectation_count; i++)
        if (expectation_forbids_loss(&scenario->expectations[i]) && !is_promised(checked, &scenario->expectations[i]))
            return g_strdup_printf("%s, so '%s' needs a check of each queue alone", doubt,
                                   scenario->expectations[i].text);
    return NULL;
}

/* A scenario without a crash cannot test recovery, so a property needs a test only if the scenario lists it by name
 * or expects it. */
static char *checked_vacuous(const struct checked *checked)
{
    const struct scenario_check *asked = &checked->scenario->check;
    const struct check_result *result = &checked->result;
    if (result->verdict == CHECK_VIOLATION)
        return NULL;
    if (result->verdict == CHECK_TRUNCATED && result->round_count == 0)
        return g_strdup_printf("no round was finished (reason: %s)", result->truncated_by);
    struct property_set wanted =
        properties_equal(asked->properties, PROPERTIES_ALL) ? PROPERTIES_NONE : asked->properties;
    if (properties_has(wanted, PROPERTY_DETECTION)) /* a test of the whole is enough */
        properties_drop(&wanted, PROPERTIES_OF_TIMING);
    for (uint32_t i = 0; asked->messages > 0 && i < checked->scenario->expectation_count; i++)
        if (expectation_is_checked(checked->scenario, &checked->scenario->expectations[i]))
            properties_join(&wanted, properties_and(asked->properties, checked->expected));
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (properties_has(wanted, property) && result->exercised[property] == 0)
            return g_strdup_printf("no step of the search could have broken '%s' (%s)", property_name(property),
                                   property_description(property));
    return loss_undecided(checked);
}

GArray *checked_judgements(const struct checked *checked)
{
    GArray *list = judgements_begin(checked_vacuous(checked));
    if (checked->result.verdict == CHECK_VIOLATION)
        judgement_add(list, OUTCOME_FAILED, NULL, NULL);
    return list;
}

static void json_bound(struct json *json, const char *name, uint32_t bound)
{
    if (bound == CHECK_UNLIMITED)
        json_string(json, name, "any");
    else if (bound == CHECK_IN_ROUNDS)
        json_string(json, name, "in rounds");
    else
        json_unsigned(json, name, bound);
}

static void json_bounds(struct json *json, const struct scenario_check *bounds)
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
    json_bound(json, "disconnects", bounds->disconnects);
    json_bound(json, "suspicions", bounds->suspicions);
    json_bound(json, "restarts", bounds->restarts);
    json_bound(json, "timeouts", bounds->timeouts);
    json_bound(json, "reconnects", bounds->reconnects);
    json_bound(json, "ticks", bounds->ticks);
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
        json_string(json, NULL, scenario->faults[i].name);
    json_close(json, ']');
}

static void json_expectations_left_out(struct json *json, const struct scenario *scenario)
{
    json_open(json, "expectations_left_out", '[');
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (!expectation_is_checked(scenario, &scenario->expectations[i]))
            json_string(json, NULL, scenario->expectations[i].text);
        else if (scenario->has_logs) /* see expectation_log_losses() */
            json_string(json, NULL, "lost = 0 for messages that a log has delivered or expired");
    json_close(json, ']');
}

static void json_check_properties(struct json *json, const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    json_open(json, "properties", '[');
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        json_open(json, NULL, '{');
        json_string(json, "name", property_name((enum property)property));
        json_bool(json, "promised", properties_has(checked->shape->promised, property));
        json_unsigned(json, "steps", result->exercised[property]);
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
    json_string(json, "fingerprint", fingerprint);
    json_texts(json, "actions", actions);
    if (failed) {
        json_open(json, "failed_check", '{');
        json_string(json, "fact", trace->fact);
        json_string(json, "file", trace->file);
        json_number(json, "line", trace->line);
        json_close(json, '}');
    }
    if (trace->differs != 0)
        json_unsigned(json, "replay_differs_at", trace->differs);
    if (!checked->running)
        counterexample_json(json, "story", checked->shape, checked->start, trace);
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
    if (result->trace_count == 0)
        json_string(json, "trace", NULL);
    else
        json_trace(json, "trace", checked,
                   &result->traces[result->verdict == CHECK_VIOLATION ? result->trace_count - 1 : 0]);
}

char *checked_json(const struct checked *checked, gboolean wall)
{
    const struct check_result *result = &checked->result;
    g_autoptr(GArray) judged = checked_judgements(checked);
    struct json json = json_result(checked->scenario->name);
    json_string(&json, "verdict", judgements_rank(judged)->verdict);
    json_bool(&json, "complete", result->verdict == CHECK_COMPLETE);
    json_string(&json, "vacuous", judgements_untested(judged));
    json_string(&json, "truncated_by", result->truncated_by);
    json_bounds(&json, &checked->scenario->check);
    json_fault_kinds(&json, checked);
    json_faults_left_out(&json, checked->scenario);
    json_expectations_left_out(&json, checked->scenario);
    json_rounds(&json, result);
    json_unsigned(&json, "states", result->states);
    json_unsigned(&json, "transitions", result->transitions);
    json_unsigned(&json, "depth", result->depth);
    json_unsigned(&json, "largest_level", result->largest_level);
    json_number(&json, "omission_probability", result->omission_probability);
    json_check_properties(&json, checked);
    json_traces(&json, checked);
    if (wall) {
        json_open(&json, "time", '{');
        json_number(&json, "wall", checked->seconds);
        json_number(&json, "transitions_per_second", (double)result->transitions / checked->seconds);
        json_unsigned(&json, "bytes", result->bytes);
        json_close(&json, '}');
    }
    return json_finish(&json);
}
