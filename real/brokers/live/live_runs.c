/* Runs a scenario several times on a real broker for `crashq live`. It collects the results as the simulator does
 * (struct experiment). */

#include "analysis/result/result.h"
#include "analysis/story/story.h"
#include "analysis/text/shipped.h"
#include "commands/study/folder/folder.h"
#include "real/brokers/live/internal.h"
#include "real/brokers/live/recipe.h"
#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/text_file.h"

const struct live_broker *live_broker_named(const char *name)
{
    const struct live_broker *const *broker = live_brokers;
    while (*broker != NULL && g_strcmp0((*broker)->name, name) != 0)
        broker++;
    return *broker;
}

/* NULL: an error was printed. */
static const struct live_broker *recipe_open(const char *name, int *ret_status)
{
    g_autofree char *shipped = g_strdup_printf(SHIPPED_RECIPE, name);
    g_autofree char *file = broker_is_shipped(name) ? shipped_path(shipped) : g_strdup(name);
    g_autoptr(GError) error = NULL;
    g_autoptr(GPtrArray) problems = NULL;
    gsize length = 0;
    *ret_status = EXIT_IO;
    if (file == NULL)
        return NULL;
    if (g_file_test(file, G_FILE_TEST_EXISTS) && !g_file_test(file, G_FILE_TEST_IS_REGULAR)) {
        cli_say(stderr, "%s: a recipe must be a regular file, because each run reads it\n", file);
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *text = text_file_read(file, &length, &error);
    if (text == NULL) {
        cli_say(stderr, "%s: %s\n", file, error->message);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return NULL;
    }
    struct broker_recipe *recipe = broker_recipe_read(file, text, length, &problems);
    cli_problems_print(problems);
    *ret_status = recipe != NULL ? EXIT_HELD : EXIT_USAGE;
    return recipe != NULL ? broker_of_recipe(recipe, name) : NULL;
}

const struct live_broker *live_broker_open(const char *name, int *ret_status)
{
    static GMutex mutex;
    static GHashTable *known;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&mutex);
    known = known != NULL ? known : g_hash_table_new(g_str_hash, g_str_equal);
    const struct live_broker *broker =
        broker_is_built_in(name) ? live_broker_named(name) : g_hash_table_lookup(known, name);
    *ret_status = EXIT_HELD;
    if (broker == NULL && (broker = recipe_open(name, ret_status)) != NULL)
        g_hash_table_insert(known, (char *)broker->name, (void *)broker);
    return broker;
}

bool live_installation_find(const struct live_broker *broker, const char *directory, struct installation *installation)
{
    if (broker->recipe != NULL ? broker_recipe_find(broker, directory, installation)
                               : broker->find(directory, installation))
        return true;
    if (directory != NULL && !g_file_test(directory, G_FILE_TEST_IS_DIR))
        cli_say(stderr, "crashq: there is no folder %s. Correct the path, or install %s there. ", directory,
                broker->title);
    else
        cli_say(stderr, "crashq: found no %s %s %s. ", broker->title, directory != NULL ? "below" : "on",
                directory != NULL ? directory : "PATH");
    g_auto(GStrv) lines = g_strsplit(broker->remedy, "\n", -1);
    for (char **line = lines; *line != NULL; line++)
        cli_say(stderr, "%s\n", *line);
    return false;
}

static void result_free(void *result)
{
    run_result_free(result);
}

void live_runs_init(struct live_runs *runs, const struct scenario *scenario)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    *runs = (struct live_runs){.plan.shape = shape,
                               .experiment = g_new(struct experiment, 1),
                               .machines = g_array_new(FALSE, FALSE, sizeof(struct live_machine)),
                               .recordings = recordings_new(),
                               .files = result_files_new()};
    *runs->experiment = (struct experiment){
        .scenario = scenario, .shape = shape, .results = g_ptr_array_new_with_free_func(result_free)};
}

void live_runs_use(struct live_runs *runs, struct scenario *scenario)
{
    shape_free(runs->experiment->shape);
    runs->experiment->scenario = runs->replaced = scenario;
    runs->plan.shape = runs->experiment->shape = shape_new(scenario, SHAPE_RUN);
}

void live_runs_clear(struct live_runs *runs)
{
    installation_clear(&runs->plan.installation);
    experiment_free(runs->experiment);
    g_clear_pointer(&runs->notes, g_ptr_array_unref);
    g_array_unref(runs->machines);
    g_array_unref(runs->files);
    g_ptr_array_unref(runs->recordings);
    scenario_free(runs->replaced);
}

static void breaches_note(const struct live_plan *plan, const struct live_log *log, const GArray *events,
                          struct run_result *result)
{
    g_autofree bool *exposed = exposure_find(plan->shape, log);
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        if (event->kind != EVENT_LOST && event->kind != EVENT_BROKEN)
            continue;
        enum property property = event->kind == EVENT_LOST ? PROPERTY_DURABILITY : (enum property)event->value;
        struct breach *first = run_breach_entry(result, property);
        bool violated = live_is_promised(plan->shape, plan->broker->unpromised, event->queue, property) &&
                        !(event->kind == EVENT_LOST && exposed[event->queue]);
        if (first->time_ns == NS_NEVER || (violated && first->violations == 0)) {
            *first = (struct breach){.time_ns = event->time_ns, .message = event->message};
            first->message.route = event->queue;
        }
        first->violations += violated;
    }
}

/* Why the result is incomplete, or NULL. The caller frees it. */
static char *run_doubt(const struct live_log *log, uint64_t undecided)
{
    if (log->doubt[0] != '\0')
        return g_utf8_make_valid(log->doubt, -1);
    if (undecided == 0)
        return NULL;
    return g_strdup_printf("it is unknown whether the broker has lost %" G_GUINT64_FORMAT " missing message%s, because "
                           "deliveries that no consumer read also count for 'delivery-limit'. Repeat the run with a "
                           "higher limit",
                           undecided, undecided == 1 ? "" : "s");
}

struct run_result *live_result(const struct live_plan *plan, const struct live_log *log)
{
    struct live_judgement judgement = live_judge(plan->shape, log, plan->broker->unpromised);
    struct run_result *result = g_new(struct run_result, 1);
    struct history_event event;
    *result = (struct run_result){.seed = plan->seed,
                                  .measures = judgement.measures,
                                  .totals = judgement.totals,
                                  .faults = g_new0(struct fault_outcome, plan->shape->scenario->fault_count + 1),
                                  .failure = run_doubt(log, judgement.undecided),
                                  .latencies = judgement.latencies,
                                  .history = real_history_new(judgement.events)};
    for (uint64_t i = 0; i < live_log_count(log); i++)
        if (live_log_at(log, i, &event))
            fault_outcomes_note(result->faults, &event);
    breaches_note(plan, log, judgement.events, result);
    return result;
}

void live_runs_keep(struct live_runs *runs, const struct live_plan *plan, const struct live_log *log)
{
    struct run_result *result = live_result(plan, log);
    g_ptr_array_add(runs->experiment->results, result);
    g_array_append_val(runs->machines, log->machine);
    result_files_add(runs->files, g_strdup_printf(LIVE_RUN_DIRECTORY "/" LIVE_HISTORY_FILE, plan->seed),
                     live_history_text(plan->shape, result->history->events));
    g_clear_pointer(&result->history, real_history_free);
}

char *live_stage_text(const struct scenario *scenario, const struct live_log *log)
{
    static const char *const stages[] = {"starting the nodes",
                                         "declaring the queues",
                                         "load and faults",
                                         "draining",
                                         "reading the messages that the queues have kept",
                                         "stopping"};
    int stage = log->stage;
    if (stage == STAGE_LOAD)
        return g_strdup_printf("%s, %.0f of %.0f s", stages[stage], (double)live_progress_ns(log) / 1e9,
                               (double)scenario->duration_ns / 1e9);
    if (stage == STAGE_DRAIN)
        return g_strdup_printf("%s, at most %.0f s", stages[stage], (double)scenario->drain_ns / 1e9);
    return g_strdup(stages[stage]);
}

struct watch {
    struct progress *progress;
    const struct experiment *experiment;
};

static bool run_goes_on(void *context, const struct live_log *log)
{
    const struct watch *watch = context;
    g_autofree char *stage = live_stage_text(watch->experiment->scenario, log);
    g_autofree char *text = g_strdup_printf("run %u of %" G_GUINT64_FORMAT ": %s", watch->experiment->results->len + 1,
                                            watch->experiment->asked, stage);
    progress_show(watch->progress, 0, 0, text);
    return !cli_interrupted();
}

static bool run_perform(struct live_runs *runs, struct progress *progress)
{
    struct live_plan plan = runs->plan;
    plan.seed += runs->experiment->results->len;
    struct live_outcome outcome = live_perform(&plan, run_goes_on, &(struct watch){progress, runs->experiment});
    for (uint32_t actor = 0; actor < plan.shape->actor_count; actor++) {
        g_autofree char *name = g_uri_escape_string(plan.shape->actors[actor].name, NULL, TRUE);
        if (outcome.outputs[actor] != NULL)
            result_files_add(runs->files, g_strdup_printf(LIVE_RUN_DIRECTORY "/%s.log", plan.seed, name),
                             g_steal_pointer(&outcome.outputs[actor]));
    }
    progress_end(progress);
    bool done = outcome.problem == NULL;
    if (done)
        live_runs_keep(runs, &plan, outcome.log);
    else
        cli_say(stderr, "crashq: the run of seed %" G_GUINT64_FORMAT " has no result: %s\n", plan.seed,
                outcome.problem);
    live_outcome_clear(&outcome);
    return done;
}

/* A promise that clients cannot observe does not make the result vacuous. They always observe durability. */
void live_runs_judge(struct live_runs *runs)
{
    struct experiment *experiment = runs->experiment;
    struct property_set untested = {0};
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
            if (result->totals.exercised[property] == 0)
                properties_add(&untested, property);
    }
    properties_drop(&untested, PROPERTIES(PROPERTY_DURABILITY, PROPERTY_NO_PHANTOM));
    runs->promised = experiment->shape->promised;
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        if (runs->plan.broker->unpromised[property])
            properties_remove(&runs->promised, property);
    experiment->shape->promised = properties_without(runs->promised, untested);
    experiment_judge(experiment);
}

bool live_runs_perform(struct live_runs *runs, const struct request *request)
{
    struct progress progress;
    bool done = true;
    runs->experiment->asked = request->seeds.runs;
    progress_begin(&progress, request->output.quiet);
    while (done && runs->experiment->results->len < request->seeds.runs)
        done = run_perform(runs, &progress);
    if (runs->experiment->results->len > 0)
        live_runs_judge(runs);
    return done;
}
