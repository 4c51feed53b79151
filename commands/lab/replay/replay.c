/* The core of `crashq replay`: repeats a reproducer, and compares the outcome with the stored one. A reproducer
 * (repro.yaml) has a scenario, and either a seed or the model checker's list of actions.
 *
 * The release that wrote a reproducer repeats it event by event. Another release may simulate differently, so there
 * only the failure counts, and a list of actions that no longer leads to it is replaced by a new search. If it gives
 * the same events, the run is reproduced, even if that release evaluates them differently. */
#include "commands/lab/replay/replay.h"

#include <string.h>

#include "analysis/result/result.h"
#include "analysis/story/story.h"
#include "analysis/text/assertion.h"
#include "commands/cli/cli.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/spellings/formats.h"

static const char *breached_name(struct property_set breached)
{
    return properties_any(breached) ? property_name(properties_first(breached)) : NULL;
}

static struct property_set effects_breached(const struct world_effects *effects)
{
    struct property_set breached = {0};
    for (uint32_t i = 0; i < effects->observation_count; i++)
        properties_join(&breached, effects->verdicts[i].breached);
    return breached;
}

static struct property_set effects_violated(const struct world_effects *effects)
{
    struct property_set violated = {0};
    for (uint32_t i = 0; i < effects->observation_count; i++)
        properties_join(&violated, effects->verdicts[i].violated);
    return violated;
}

/* Keeps the first violation of each property; without one, its first breach. */
static void mismatches_note(struct mismatch *by_property, const struct world_effects *effects)
{
    for (uint32_t i = 0; i < effects->observation_count; i++)
        for (uint64_t nth = 0; nth < effects->verdicts[i].mismatch_count; nth++) {
            const struct mismatch *mismatch = &effects->verdicts[i].mismatches[nth];
            struct mismatch *kept = &by_property[mismatch->property];
            if (kept->kind == MISMATCH_NONE || mismatch->violated > kept->violated)
                *kept = *mismatch;
        }
}

/* Chooses the property to report: the recorded one if it was broken again, otherwise a promised one, otherwise any. */
static struct property_set breached_choose(const struct replay *replay, struct property_set breached,
                                           struct property_set promised)
{
    struct property_set recorded = properties_and(breached, properties_named(replay->recorded->property));
    if (properties_any(recorded))
        return recorded;
    return properties_any(properties_and(breached, promised)) ? properties_and(breached, promised) : breached;
}

static gboolean actions_have_fault(const struct action *actions, guint count)
{
    for (guint i = 0; i < count; i++)
        if (actions[i].kind == ACTION_CRASH || actions[i].kind == ACTION_BREAK || actions[i].kind == ACTION_GIVE_UP ||
            actions[i].kind == ACTION_SUSPECT || actions[i].kind == ACTION_HANG_UP ||
            actions[i].kind == ACTION_HAND_OVER || actions[i].kind == ACTION_DISK_ERROR ||
            actions[i].kind == ACTION_PROMOTE || actions[i].cut != 0)
            return TRUE;
    return FALSE;
}

struct playing {
    struct replay *replay;
    struct property_set breached, promised; /* a property counts as promised if it was so when it broke */
    struct mismatch mismatches[PROPERTY_FATES_END];
};

/* After the actions comes the quiet state, in which liveness properties are broken. */
static void action_note(void *context, G_GNUC_UNUSED int64_t number, G_GNUC_UNUSED const struct action *action,
                        const struct world *world, const struct world_effects *effects)
{
    struct playing *playing = context;
    struct replay *replay = playing->replay;
    const char *chosen = breached_name(breached_choose(replay, playing->breached, playing->promised));
    if (replay->steps < replay->texts->len)
        replay->broke[replay->steps++] = breached_name(effects_breached(effects));
    else if (g_strcmp0(replay->recorded->property, chosen) == 0 || world_has_suspicion(world))
        return;
    properties_join(&playing->breached, effects_breached(effects));
    properties_join(&playing->promised, effects_violated(effects));
    mismatches_note(playing->mismatches, effects);
}

/* An action of another release can make a choice that its step no longer offers, which also fails a CHECK. */
static void failure_note(struct replay *replay, const char *failure)
{
    bool own = !repro_is_foreign(replay->recorded) || replay->outdated != NULL;
    if (own && stopped_by_assertion(failure)) {
        replay->bug = g_strdup(failure);
        replay->property = "check";
        replay->violated = true;
    } else if (replay->steps < replay->texts->len) {
        replay->stopped = g_strdup_printf("%s: '%s'", failure, (const char *)replay->texts->pdata[replay->steps]);
    } else {
        replay->stopped = g_strdup(failure);
    }
}

static void replay_actions(struct replay *replay, const struct trace_source *source)
{
    struct playing playing = {.replay = replay, .promised = properties_expected(replay->scenario)};
    struct repetition repetition = {.applied = action_note, .context = &playing};
    if (!actions_have_fault(source->actions, source->action_count))
        properties_join(&playing.promised, properties_without_faults(replay->scenario));
    g_autofree char *failure = repetition_run(&repetition, source);
    g_strlcpy(replay->fingerprint, repetition.fingerprint, sizeof replay->fingerprint);
    if (failure != NULL) {
        failure_note(replay, failure);
        return;
    }
    struct property_set chosen = breached_choose(replay, playing.breached, playing.promised);
    replay->property = breached_name(chosen);
    replay->violated = properties_any(properties_and(chosen, playing.promised));
    if (!properties_any(chosen))
        return;
    replay->expected = mismatch_expected(source->shape, &playing.mismatches[properties_first(chosen)]);
    replay->seen = mismatch_seen(source->shape, &playing.mismatches[properties_first(chosen)]);
}

/* False: a name is unknown, and the replay has stopped. */
static bool actions_parse(struct replay *replay, const struct world_shape *shape)
{
    for (guint i = 0; i < replay->texts->len; i++) {
        const char *text = replay->texts->pdata[i];
        size_t at = 0;
        if (!action_parse(shape, text, &replay->actions[i], &at)) {
            replay->stopped = g_strdup_printf("action %u is unknown: '%s'", i + 1, text);
            return false;
        }
    }
    return true;
}

static void replay_texts(struct replay *replay, struct world_shape *shape, const struct world_snapshot *start,
                         const GPtrArray *texts)
{
    replay->texts = texts;
    replay->actions = g_new0(struct action, texts->len + 1);
    replay->broke = g_new0(const char *, texts->len);
    if (actions_parse(replay, shape))
        replay_actions(replay, &(struct trace_source){.shape = shape,
                                                      .actions = replay->actions,
                                                      .action_count = texts->len,
                                                      .property = replay->recorded->property,
                                                      .start = start});
}

static int replay_search(struct replay *replay, struct world_shape *shape, const struct world_snapshot *start,
                         gboolean quiet)
{
    struct replay again = {.recorded = replay->recorded,
                           .scenario = replay->scenario,
                           .outdated = g_strdup(replay->stopped != NULL ? replay->stopped : "they end differently"),
                           .search = search_again(shape, start, replay->recorded->property, quiet)};
    replay_clear(replay);
    *replay = again;
    if (cli_interrupted()) {
        cli_say(stderr, "crashq: the search for new actions was interrupted\n");
        return EXIT_INTERRUPTED;
    }
    if (replay->search.actions != NULL)
        replay_texts(replay, shape, start, replay->search.actions);
    return EXIT_HELD;
}

static int replay_in_shape(struct replay *replay, struct world_shape *shape, gboolean quiet)
{
    bool foreign = repro_is_foreign(replay->recorded);
    g_autofree struct action *valid = foreign ? NULL : repro_actions(replay->recorded, shape);
    struct world_snapshot *start = NULL;
    if ((!foreign && valid == NULL) || !check_start(shape->scenario, &start, NULL))
        return EXIT_USAGE;
    replay_texts(replay, shape, start, replay->recorded->actions);
    bool search = foreign && !replay_same(replay) && shape_can_be_checked(shape);
    int status = search ? replay_search(replay, shape, start, quiet) : EXIT_HELD;
    if (start != NULL)
        world_snapshot_free(start);
    return status;
}

static bool expectation_is_recorded(const struct repro *recorded, const char *text)
{
    return format_expectation_is(recorded->expectation, recorded->format, text);
}

/* A reproducer names only the first failure of each kind. In another release, a new one can come before it. */
static void recorded_prefer(struct replay *replay, const struct experiment *experiment, const struct run_result *result)
{
    struct property_set violated = run_violated(experiment, result);
    replay->property =
        breached_name(breached_choose(replay, properties_or(violated, run_findings(experiment, result)), violated));
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *one = &g_array_index(experiment->expectations, struct expectation_result, i);
        if (one->verdict != OUTCOME_FAILED || !expectation_is_recorded(replay->recorded, one->expectation->text))
            continue;
        g_free(replay->expectation);
        replay->expectation = g_strdup(one->expectation->text);
    }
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
    replay->violated =
        properties_any(run_violated(experiment, result)) || replay->expectation != NULL || result->broken;
    replay->steps = result->totals.events;
    /* A broken run stops again, and a real one with a `failure` has reached its end. */
    replay->stopped = result->broken || scenario_is_real(scenario) ? NULL : g_strdup(result->failure);
    replay->experiment = experiment;
    if (repro_is_foreign(replay->recorded) || replay_has_other_broker(replay))
        recorded_prefer(replay, experiment, result);
    return EXIT_HELD;
}

int replay_run(struct replay *replay, const struct repro *repro, const struct scenario *scenario, gboolean quiet)
{
    *replay = (struct replay){.recorded = repro, .scenario = scenario};
    repro_dropped_keys_say(repro);
    if (repro->scheduler == REPRO_TIMED)
        return replay_timed(replay, scenario, quiet);
    struct world_shape *shape = shape_new(scenario, SHAPE_CHECK);
    int status = replay_in_shape(replay, shape, quiet);
    shape_free(shape);
    return status;
}

void replay_clear(struct replay *replay)
{
    g_free(replay->expectation);
    g_free(replay->stopped);
    g_free(replay->bug);
    g_clear_pointer(&replay->experiment, experiment_free);
    g_free(replay->actions);
    g_free(replay->broke);
    g_free(replay->outdated);
    g_free(replay->expected);
    g_free(replay->seen);
    if (replay->search.actions != NULL)
        g_ptr_array_unref(replay->search.actions);
}

static bool repro_failed(const struct repro *repro)
{
    return repro->property != NULL || repro->expectation != NULL;
}

bool replay_same(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    bool may_add = repro_is_foreign(recorded) && repro_failed(recorded); /* releases differ in their properties */
    return replay->stopped == NULL &&
           (property_name_covers(recorded->property, replay->property) || (may_add && recorded->property == NULL)) &&
           (expectation_is_recorded(recorded, replay->expectation) || (may_add && recorded->expectation == NULL));
}

bool replay_identical(const struct replay *replay)
{
    return replay->outdated == NULL && strcmp(replay->recorded->fingerprint, replay->fingerprint) == 0;
}

bool replay_has_other_broker(const struct replay *replay)
{
    g_autofree char *broker = real_identity(replay->scenario), *build = real_build_identity(replay->scenario);
    const char *recorded = replay->recorded->broker; /* earlier releases stored no hash */
    return g_strcmp0(broker, recorded) != 0 && g_strcmp0(build, recorded) != 0;
}

static bool replay_repeats_other_release(const struct replay *replay)
{
    return repro_is_foreign(replay->recorded) && replay->experiment != NULL && replay->stopped == NULL &&
           replay_identical(replay) && !replay_has_other_broker(replay);
}

bool replay_reproduced(const struct replay *replay)
{
    return replay_same(replay) || replay_repeats_other_release(replay);
}

bool replay_changed(const struct replay *replay)
{
    return repro_is_foreign(replay->recorded) && !(replay_identical(replay) && replay_reproduced(replay));
}
