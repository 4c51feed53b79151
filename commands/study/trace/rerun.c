/* Loads a stored run and simulates it again, to pass its events to traces, reports and metrics. A result stores no
 * events, only a reproducer: the file repro.yaml with the scenario and the seed. */
#include "commands/study/trace/trace.h"

#include "analysis/text/real_support.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

/* Only the program can repeat its run with a real broker. No file has its command line, which can hold a password. */
static int finding_refuse(const char *directory)
{
    int status = EXIT_HELD;
    g_autofree char *command = finding_command(directory, &status);
    if (command == NULL)
        return status;
    cli_say(stderr,
            "crashq: %s is a finding from a real broker. Its faults are already reduced, and 'crashq trace' shows its "
            "events. Your program's command line is not stored. To rerun it, put that in place of COMMAND:\n",
            directory);
    cli_say(stderr, "  %s\n", command);
    return EXIT_USAGE;
}

int stored_run_change(struct stored_run *run, const char *path, const char *const *sets)
{
    int status = EXIT_USAGE;
    *run = (struct stored_run){0};
    if (real_finding_is(path))
        return finding_command != NULL ? finding_refuse(path) : real_support_report_missing(path);
    run->repro = repro_load(path, &status);
    if (run->repro == NULL)
        return status;
    if (run->repro->served && &guest_judge == NULL)
        return real_support_report_missing(path);
    bool changes = sets != NULL && *sets != NULL;
    if (changes && (run->repro->served || run->repro->scheduler != REPRO_TIMED)) {
        cli_say(stderr, "crashq: only the simulator can repeat a result of 'crashq %s': remove --broker\n",
                run->repro->served ? "serve" : "check");
        return EXIT_USAGE;
    }
    run->repro->sets = changes ? sets : NULL;
    run->scenario = repro_scenario(run->repro);
    if (run->scenario == NULL)
        return EXIT_USAGE;
    if (changes && tree_get(tree_get(run->scenario->tree, "broker"), "name") == NULL) {
        cli_say(stderr, "crashq: this result is simulated, so --%s needs --broker nats, kafka or rabbitmq\n",
                g_str_has_prefix(*sets, SET_WORKLOAD) ? "workload" : "broker-dir");
        return EXIT_USAGE;
    }
    return EXIT_HELD;
}

int stored_run_open(struct stored_run *run, const char *path)
{
    return stored_run_change(run, path, NULL);
}

int stored_run_recall(struct stored_run *run)
{
    int status = EXIT_HELD;
    g_autofree char *directory = g_path_get_dirname(run->repro->file);
    if (scenario_is_real(run->scenario))
        run->history = real_history_read(directory, stored_run_source(run).shape, &status);
    return status;
}

struct trace_source stored_run_source(struct stored_run *run)
{
    if (run->shape == NULL)
        run->shape = shape_new(run->scenario, run->repro->scheduler == REPRO_LISTED ? SHAPE_CHECK : SHAPE_RUN);
    return (struct trace_source){.shape = run->shape,
                                 .seed = run->repro->seed,
                                 .recorded = run->history != NULL ? run->history->events : NULL,
                                 .history = run->history};
}

void stored_run_close(struct stored_run *run)
{
    g_clear_pointer(&run->history, real_history_free);
    g_clear_pointer(&run->shape, shape_free);
    g_clear_pointer(&run->scenario, scenario_free);
    g_clear_pointer(&run->repro, repro_free);
}

static void history_report(void *context, const struct history_event *event)
{
    const struct repetition *repetition = context;
    if (repetition->recorder != NULL)
        recorder_sink(repetition->recorder, event);
    if (repetition->story != NULL)
        story_recorded(repetition->story, event);
    if (repetition->recorded != NULL)
        repetition->recorded(repetition->context, event);
}

static void action_report(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                          const struct world_effects *effects)
{
    const struct repetition *repetition = context;
    if (repetition->transfers != NULL)
        transfers_applied(repetition->transfers, time_ns, action, world, effects);
    if (repetition->story != NULL)
        story_applied(repetition->story, time_ns, action, world, effects);
    if (repetition->applied != NULL)
        repetition->applied(repetition->context, time_ns, action, world, effects);
}

static char *simulation_repeat(struct repetition *repetition, struct simulator *sim)
{
    bool pauses = repetition->paused != NULL;
    repetition->sim = sim;
    do {
        repetition->status = simulator_run(sim, pauses ? repetition->until_ns : NS_NEVER, repetition->events_max);
        repetition->now_ns = simulator_now(sim);
        repetition->totals = *simulator_totals(sim);
    } while (pauses && repetition->paused(repetition->context, repetition) && repetition->status == SIMULATOR_RUNNING);
    digest_text(repetition->totals.fingerprint, repetition->fingerprint);
    return run_stopped(sim);
}

/* A counterexample whose last action breaks nothing ends in a quiet state, in which a liveness property is broken. */
static char *actions_repeat(struct repetition *repetition, const struct trace_source *source, struct world *world)
{
    const struct world_effects *effects = NULL;
    repetition->now_ns = source->action_count;
    for (guint i = 0; i < source->action_count; i++) {
        if (i + 1 == source->action_count && shape_can_be_checked(source->shape)) /* an assertion can fail in it */
            digest_text(world_fingerprint(world), repetition->fingerprint);
        char *failure = counterexample_step_apply(world, &source->actions[i], i + 1, &effects);
        if (failure != NULL)
            return failure;
        action_report(repetition, i + 1, &source->actions[i], world, effects);
    }
    if (shape_can_be_checked(source->shape)) /* a larger world has no fingerprint */
        digest_text(world_fingerprint(world), repetition->fingerprint);
    if (effects != NULL && counterexample_step_breaks(source->shape, effects, source->property))
        return NULL;
    char *failure = counterexample_step_apply(world, NULL, source->action_count, &effects);
    if (failure == NULL)
        action_report(repetition, source->action_count, &(struct action){0}, world, effects);
    return failure;
}

char *repetition_run(struct repetition *repetition, const struct trace_source *source)
{
    CHECK(!scenario_is_real(source->shape->scenario));
    bool hears_actions = repetition->transfer != NULL || repetition->story != NULL || repetition->applied != NULL;
    struct simulator_options options = {.seed = source->seed,
                                        .sink = history_report,
                                        .sink_context = repetition,
                                        .applied = hears_actions ? action_report : NULL,
                                        .applied_context = repetition};
    struct simulator *sim = source->actions == NULL ? simulator_new(source->shape, &options) : NULL;
    struct world *world = sim == NULL ? world_new(source->shape) : NULL;
    if (world != NULL && source->start != NULL)
        world_restore(world, source->start);
    if (repetition->transfer != NULL)
        repetition->transfers = transfers_new(sim != NULL ? simulator_world(sim) : world, repetition->followed,
                                              repetition->transfer, repetition->context);
    char *failure = sim != NULL ? simulation_repeat(repetition, sim) : actions_repeat(repetition, source, world);
    if (repetition->transfers != NULL)
        transfers_end(g_steal_pointer(&repetition->transfers), repetition->now_ns);
    g_clear_pointer(&sim, simulator_free);
    g_clear_pointer(&world, world_free);
    return failure;
}
