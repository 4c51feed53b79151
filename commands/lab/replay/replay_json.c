/* Decides the verdict of `crashq replay`, which repeats a stored run, and writes the stored and the new outcome as
 * JSON. A fingerprint is a hash that shows whether both runs were identical. */
#include "analysis/report/report.h"
#include "analysis/result/json.h"
#include "analysis/story/story.h"
#include "analysis/text/assertion.h"
#include "commands/cli/cli.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/units.h"
#include "sim/scenario/tables.h"

static GArray *replay_judgements(const struct replay *replay)
{
    GArray *list = replay->experiment != NULL ? experiment_judgements(replay->experiment) : judgements_begin(NULL);
    if (!replay_has_other_broker(replay) &&
        (!replay_reproduced(replay) || !(replay_identical(replay) || replay_changed(replay))))
        judgement_add(list, OUTCOME_UNTESTED, NULL, NULL);
    if (replay->violated)
        judgement_add(list, replay->bug != NULL && !stopped_by_model(replay->bug) ? OUTCOME_BUG : OUTCOME_FAILED, NULL,
                      NULL);
    return list;
}

/* A result can fail in its mean, or lack a test in another seed. And it can have tested what one seed cannot. */
static enum outcome_kind replay_outcome(const struct replay *replay)
{
    g_autoptr(GArray) judged = replay_judgements(replay);
    enum outcome_kind own = judgements_rank(judged)->outcome;
    if (replay_has_other_broker(replay) || !replay_identical(replay) || !replay_same(replay) ||
        (repro_is_foreign(replay->recorded) && !replay->of_several))
        return own;
    bool completes = replay->of_several && own == OUTCOME_UNTESTED && replay->original == OUTCOME_HELD;
    return completes ? OUTCOME_HELD : outcome_worst(own, replay->original);
}

const struct outcome_row *replay_rank(const struct replay *replay)
{
    return &outcome_rows[replay_outcome(replay)];
}

static void json_outcome(struct json *json, const char *key, const char *property, const char *expectation,
                         const char *fingerprint, guint64 steps)
{
    json_open(json, key, '{');
    json_string(json, "property", property);
    json_string(json, "expectation", expectation);
    json_string(json, "fingerprint", fingerprint);
    json_unsigned(json, "steps", steps);
    json_close(json, '}');
}

/* The hashes appear only if the versions are equal. */
static void json_brokers(struct json *json, const struct replay *replay)
{
    const char *recorded = replay->recorded->broker != NULL ? replay->recorded->broker : "the simulator";
    const char *hash = strstr(recorded, " (SHA-256 ");
    g_autofree char *before = hash != NULL ? g_strndup(recorded, (gsize)(hash - recorded)) : g_strdup(recorded);
    g_autofree char *version = real_identity(replay->scenario), *build = real_build_identity(replay->scenario);
    bool is_rebuilt = g_strcmp0(before, version) == 0;
    const char *now = is_rebuilt ? build : version;
    json_open(json, "other_broker", '{');
    json_string(json, "recorded", is_rebuilt ? recorded : before);
    json_string(json, "replayed", now != NULL ? now : "the simulator");
    json_close(json, '}');
}

static void json_search(struct json *json, const struct replay *replay)
{
    if (replay->outdated == NULL) {
        json_string(json, "search", NULL);
        return;
    }
    json_open(json, "search", '{');
    json_string(json, "reason", replay->outdated);
    json_unsigned(json, "states", replay->search.states);
    json_string(json, "stopped_by", replay->search.stopped_by);
    json_open(json, "actions", '[');
    for (guint i = 0; i < replay->steps; i++)
        json_string(json, NULL, replay->texts->pdata[i]);
    json_close(json, ']');
    json_close(json, '}');
}

static void json_actions(struct json *json, const struct replay *replay)
{
    json_string(json, "expected", replay->expected);
    json_string(json, "seen", replay->seen);
    json_open(json, "actions", '[');
    for (guint i = 0; i < replay->steps; i++) {
        json_open(json, NULL, '{');
        json_string(json, "action", replay->texts->pdata[i]);
        json_string(json, "breaks", replay->broke[i]);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_run(struct json *json, const struct experiment *experiment)
{
    const struct run_result *result = experiment->results->pdata[0];
    const struct scenario *scenario = experiment->scenario;
    json_unsigned(json, "seed", result->seed);
    json_open(json, "breaches", '[');
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        const struct breach *first = run_breach(result, property);
        if (first->time_ns == NS_NEVER)
            continue;
        g_autofree char *subject = violation_subject(experiment->shape, &first->message);
        g_autofree char *message =
            first->message.sequence != 0 ? message_name(experiment->shape, &first->message) : NULL;
        uint16_t queue = first->message.route;
        json_open(json, NULL, '{');
        json_string(json, "property", property_name((enum property)property));
        json_decimal(json, "time", first->time_ns, 9);
        json_string(json, "subject", subject);
        json_bool(json, "violation", first->violations > 0);
        json_string(json, "message", message);
        json_string(json, "queue", queue < scenario->queue_count ? scenario->queues[queue].name : NULL);
        mismatch_json(json, experiment->shape, &first->mismatch);
        json_close(json, '}');
    }
    json_close(json, ']');
    if (scenario_is_real(scenario)) {
        engine_json(json, experiment->shape, false);
    } else if (result->failure != NULL) {
        json_open(json, "ended_early", '{');
        json_decimal(json, "time", result->totals.simulated_ns, 9);
        json_string(json, "reason", result->failure);
        json_close(json, '}');
    }
    experiment_scorecard_json(json, experiment);
    harm_json(json, experiment);
    failures_json(json, experiment);
    if (result->program_verdict != NULL)
        guest_judge.json(json, result->program_verdict);
}

char *replay_json(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    g_autoptr(GArray) judged = replay_judgements(replay);
    bool untested = replay_rank(replay)->outcome == OUTCOME_UNTESTED;
    bool inherits = replay_rank(replay) != judgements_rank(judged);
    struct json json = json_result(RESULT_REPLAY, replay->scenario->name);
    json_string(&json, "verdict", replay_rank(replay)->verdict);
    json_string(&json, "vacuous", untested ? judgements_untested(judged) : NULL);
    json_string(&json, "original_verdict", inherits ? replay_rank(replay)->verdict : NULL);
    json_string(&json, "current_verdict", replay_rank(replay)->verdict); /* a released field */
    json_string(&json, "stored_verdict",
                replay->original != OUTCOME_SKIPPED ? outcome_rows[replay->original].verdict : NULL);
    json_string(&json, "reproducer", recorded->file);
    json_string(&json, "scheduler", recorded->scheduler == REPRO_TIMED ? "timed" : "listed");
    json_bool(&json, "reproduced", replay_reproduced(replay));
    json_bool(&json, "identical", replay_identical(replay));
    json_bool(&json, "violated", replay->violated);
    json_outcome(&json, "recorded", recorded->property, recorded->expectation, recorded->fingerprint, recorded->step);
    json_outcome(&json, "replayed", replay->property, replay->expectation, replay->fingerprint, replay->steps);
    json_string(&json, "stopped", replay->bug != NULL ? replay->bug : replay->stopped);
    json_open(&json, "written_by", '{');
    json_string(&json, "version", recorded->version);
    json_unsigned(&json, "format", recorded->format);
    json_close(&json, '}');
    json_bool(&json, "changed", replay_changed(replay));
    if (replay_has_other_broker(replay))
        json_brokers(&json, replay);
    json_search(&json, replay);
    if (replay->experiment != NULL)
        json_run(&json, replay->experiment);
    else
        json_actions(&json, replay);
    return json_finish(&json);
}

void replay_change_say(const struct replay *replay)
{
    if (!repro_is_foreign(replay->recorded) || (replay_identical(replay) && replay_same(replay)))
        return;
    g_autofree char *json = replay_json(replay);
    struct report *report = report_of_json(json, (struct page_wishes){0});
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER && block->severity == SEVERITY_NONE)
            cli_say(stderr, "crashq: %s\n", block->text);
    }
    report_free(report);
}

void new_run_say(const struct repro *repro, bool is_text)
{
    g_autofree char *name = g_path_get_basename(repro->file), *directory = g_path_get_dirname(repro->file);
    g_autofree char *options = scenario_tables_model_options();
    g_autofree char *path = g_build_filename(*directory == '-' ? "." : "", directory, NULL);
    bool has_result = g_str_equal(name, "repro.yaml") && directory_has(directory, "result.json");
    g_autoptr(GString) command = g_string_new("crashq report");
    command_add(command, "", has_result ? path : "RESULT");
    g_autofree char *line = g_strconcat(
        "This is a new run, with different events. For the stored numbers, use: ", command->str, options, NULL);
    if (is_text)
        cli_print_line("%s", line);
    else
        cli_say(stderr, "crashq: %s\n", line);
}
