/* crashq replay: repeats the run or the trace of a reproducer, and reports whether the result is the same. */
#include <stdio.h>
#include <string.h>

#include "analysis/json.h"
#include "models/base/units.h"
#include "sim/program/checked.h"
#include "sim/program/experiment.h"
#include "sim/program/repro.h"
#include "sim/scenario/load.h"

struct replay { /* the result of the repetition */
    const struct repro *recorded;
    const char *property; /* the broken property; NULL: none */
    char *expectation;    /* TIMED: the failed expectation; NULL: none */
    char fingerprint[33];
    guint64 steps;
    gboolean violated;  /* the broken property was promised or expected; otherwise it is a finding */
    char *stopped;      /* why the repetition stopped early; NULL: it did not */
    char *first;        /* TIMED: time and message of the first breach of each property */
    const char **broke; /* LISTED: for each action, the property that it broke, or NULL */
};

/* ---- repeating ---- */

static const char *breached_name(guint32 breached)
{
    return breached == 0 ? NULL : property_name((enum property)__builtin_ctz(breached));
}

static guint32 effects_breached(const struct world_effects *effects)
{
    guint32 breached = 0;
    for (uint32_t i = 0; i < effects->observation_count; i++)
        breached |= effects->verdicts[i].breached;
    return breached;
}

static guint32 effects_violated(const struct world_effects *effects)
{
    guint32 violated = 0;
    for (uint32_t i = 0; i < effects->observation_count; i++)
        violated |= effects->verdicts[i].violated;
    return violated;
}

/* Chooses the property to report: the recorded one if it was broken again, otherwise a promised one, otherwise any. */
static guint32 breached_choose(const struct replay *replay, guint32 breached, guint32 promised)
{
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (g_strcmp0(replay->recorded->property, property_name((enum property)property)) == 0 &&
            (breached >> property & 1) != 0)
            return UINT32_C(1) << property;
    return (breached & promised) != 0 ? breached & promised : breached;
}

static gboolean actions_have_fault(const struct action *actions, guint count)
{
    for (guint i = 0; i < count; i++)
        if (actions[i].kind == ACTION_CRASH || actions[i].kind == ACTION_BREAK || actions[i].kind == ACTION_GIVE_UP ||
            actions[i].kind == ACTION_HAND_OVER || actions[i].cut != 0)
            return TRUE;
    return FALSE;
}

static void replay_actions(struct replay *replay, struct world *world, const struct action *actions)
{
    guint32 breached = 0;
    /* The loop below adds the properties that were promised when they were broken. */
    const struct scenario *scenario = world_shape(world)->scenario;
    guint32 promised = properties_expected(scenario);
    if (!actions_have_fault(actions, replay->recorded->actions->len))
        promised |= properties_without_faults(scenario);
    const struct world_effects *effects;
    for (guint i = 0; i < replay->recorded->actions->len; i++) {
        gboolean enabled = world_is_enabled(world, &actions[i]);
        if (!enabled || !world_apply(world, &actions[i], 0, NULL, NULL, &effects)) {
            replay->stopped = g_strdup_printf("action %u is impossible: '%s' %s", i + 1,
                                              (const char *)replay->recorded->actions->pdata[i],
                                              enabled ? "exceeds a limit of the simulator" : "is not pending");
            return;
        }
        breached |= effects_breached(effects);
        promised |= effects_violated(effects);
        replay->broke[i] = breached_name(effects_breached(effects));
        replay->steps++;
    }
    digest_text(world_fingerprint(world), replay->fingerprint);
    guint32 chosen = breached_choose(replay, breached, promised);
    if (g_strcmp0(replay->recorded->property, breached_name(chosen)) != 0) {
        world_judge_quiet(world, &effects); /* liveness properties are broken in the quiet state at the end */
        promised |= effects_violated(effects);
        chosen = breached_choose(replay, breached | effects_breached(effects), promised);
    }
    replay->property = breached_name(chosen);
    replay->violated = (chosen & promised) != 0;
}

static int replay_listed(struct replay *replay, const struct scenario *scenario)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_CHECK);
    g_autofree struct action *actions = repro_actions(replay->recorded, shape);
    struct world_snapshot *start = NULL;
    bool started = actions != NULL && check_start(scenario, &start);
    if (started) {
        struct world *world = world_new(shape);
        if (start != NULL)
            world_restore(world, start);
        replay->broke = g_new0(const char *, replay->recorded->actions->len);
        replay_actions(replay, world, actions);
        world_free(world);
    }
    if (start != NULL)
        world_snapshot_free(start);
    shape_free(shape);
    return started ? EXIT_HELD : EXIT_USAGE;
}

static int replay_timed(struct replay *replay, const struct scenario *scenario, gboolean quiet)
{
    struct experiment *experiment = experiment_run(scenario, replay->recorded->seed, 1, 1, quiet);
    if (experiment == NULL)
        return EXIT_INTERRUPTED;
    const struct run_result *result = experiment->results->pdata[0];
    digest_text(result->totals.fingerprint, replay->fingerprint);
    replay->property = run_broken_property(experiment, result);
    replay->expectation = g_strdup(run_failed_expectation(experiment, result));
    replay->violated = run_violated(experiment, result) != 0 || replay->expectation != NULL || result->broken;
    replay->steps = result->totals.events;
    replay->stopped = result->broken ? NULL : g_strdup(result->failure); /* a broken run stops again */
    replay->first = report_breaches(experiment, result);
    experiment_free(experiment);
    return EXIT_HELD;
}

/* ---- reporting ---- */

/* Such as "durability broken, expectation 'lost = 0' failed", or "nothing broken". */
static char *violation_text(const char *property, const char *expectation)
{
    if (property == NULL && expectation == NULL)
        return g_strdup("nothing broken");
    if (expectation == NULL)
        return g_strdup_printf("%s broken", property);
    return g_strdup_printf("%s%sexpectation '%s' failed", property != NULL ? property : "",
                           property != NULL ? " broken, " : "", expectation);
}

static gboolean replay_same(const struct replay *replay)
{
    return replay->stopped == NULL && g_strcmp0(replay->recorded->property, replay->property) == 0 &&
           g_strcmp0(replay->recorded->expectation, replay->expectation) == 0;
}

static gboolean replay_identical(const struct replay *replay)
{
    return strcmp(replay->recorded->fingerprint, replay->fingerprint) == 0;
}

static int replay_status(const struct replay *replay)
{
    if (replay->violated)
        return EXIT_VIOLATED;
    return replay_same(replay) && replay_identical(replay) ? EXIT_HELD : EXIT_VACUOUS;
}

static void replay_print(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    g_autofree char *before = violation_text(recorded->property, recorded->expectation);
    g_autofree char *now = violation_text(replay->property, replay->expectation);
    for (guint i = 0; recorded->scheduler == REPRO_LISTED && i < replay->steps; i++)
        printf("  %3u  %s%s%s\n", i + 1, (const char *)recorded->actions->pdata[i],
               replay->broke[i] != NULL ? "   <- breaks " : "", replay->broke[i] != NULL ? replay->broke[i] : "");
    if (recorded->scheduler == REPRO_TIMED)
        printf("seed %" G_GUINT64_FORMAT ", %" G_GUINT64_FORMAT " events (recorded: %" G_GUINT64_FORMAT ")\n%s",
               recorded->seed, replay->steps, recorded->step, replay->first);
    if (replay->stopped != NULL)
        printf("NOT reproduced: before: %s; now: %s\n", before, replay->stopped);
    else if (!replay_same(replay))
        printf("NOT reproduced: before: %s; now: %s\n", before, now);
    else if (!replay_identical(replay))
        printf("%s again, but the events differ: fingerprint %s before, %s now (different version of crashq?)\n", now,
               recorded->fingerprint, replay->fingerprint);
    else
        printf("reproduced: %s%s, with identical events (fingerprint %s)\n", now,
               replay->property != NULL && !replay->violated ? " (a finding, because it is not promised)" : "",
               replay->fingerprint);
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

static void replay_json(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "reproducer", recorded->file);
    json_string(&json, "scheduler", recorded->scheduler == REPRO_TIMED ? "timed" : "listed");
    json_bool(&json, "reproduced", replay_same(replay));
    json_bool(&json, "identical", replay_identical(replay));
    json_bool(&json, "violated", replay->violated);
    json_outcome(&json, "recorded", recorded->property, recorded->expectation, recorded->fingerprint, recorded->step);
    json_outcome(&json, "replayed", replay->property, replay->expectation, replay->fingerprint, replay->steps);
    json_string(&json, "stopped", replay->stopped);
    json_close(&json, '}');
    fputs(json.text->str, stdout);
    g_string_free(json.text, TRUE);
}

static int replay_file(const char *file, const struct options *options)
{
    int status;
    struct repro *repro = repro_load(file, &status);
    if (repro == NULL)
        return status;
    struct replay replay = {.recorded = repro};
    struct scenario *scenario = repro_scenario(repro);
    status = scenario == NULL                   ? EXIT_USAGE
             : repro->scheduler == REPRO_LISTED ? replay_listed(&replay, scenario)
                                                : replay_timed(&replay, scenario, options->quiet);
    if (status == EXIT_HELD) {
        status = replay_status(&replay);
        if (options->json)
            replay_json(&replay);
        else
            replay_print(&replay);
    }
    g_free(replay.expectation);
    g_free(replay.stopped);
    g_free(replay.first);
    g_free(replay.broke);
    if (scenario != NULL)
        scenario_free(scenario);
    repro_free(repro);
    return status;
}

int command_replay(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "replay", argc, argv))
        return EXIT_USAGE;
    int status = EXIT_HELD;
    if (options.files->len == 0) {
        fprintf(stderr, "crashq: replay needs a results directory or its repro.yaml. Try: crashq replay out/latest\n");
        status = EXIT_USAGE;
    }
    for (guint i = 0; i < options.files->len && !cli_interrupted(); i++)
        status = exit_worst(status, replay_file(options.files->pdata[i], &options));
    options_clear(&options);
    return status;
}
