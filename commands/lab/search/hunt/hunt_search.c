/* The main loop of `crashq hunt`: runs many random seeds in parallel, and records the cause of each failure. With
 * --swarm, each seed generates (draws) its own scenario. Seeds run in rounds, and the coverage points (marks) of
 * earlier rounds steer the next one (coverage_guide.h). */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "analysis/result/result.h"
#include "analysis/text/assertion.h"
#include "commands/cli/cli.h"
#include "commands/lab/search/hunt/hunt.h"
#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/branches.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/host/host_guard.h"
#include "models/base/units.h"

#define WRITE_EVERY_US (30 * G_USEC_PER_SEC)
#define STEP_LIMIT_NS (5 * NS_PER_S) /* a slice of a drawn run takes milliseconds */
#define WHOLE_DRAIN_ONE_IN 8         /* of the drawn runs also simulate an idle drain, for bugs of the detectors */

struct outcome {
    char *cause; /* "": the seed did not fail; NULL: it did not run */
    char *risk;  /* see risk_word(); NULL: no scenario was drawn */
    struct mark_set marks;
    guint64 events, fingerprint;
    char *injected; /* see injected_word(); NULL: no scenario was drawn */
    bool counts;    /* for the bound */
    bool tests;     /* all promises and expectations; a drawn scenario: a fault occurred, or it lists none */
    gboolean named; /* a property or an expectation failed */
    struct hunt_checks checks;
    struct branching branching;    /* its marks are among `marks` */
    char *known, *draft, *excused; /* as in struct real_history */
};

struct search {
    struct hunt *hunt;
    struct guide guide; /* when the current round began */
    bool found;         /* a seed has ended the search */
};

/* ---- one seed ---- */

static char *untested_reason(const struct world_shape *shape, const struct run_result *result)
{
    const struct experiment experiment = {.scenario = shape->scenario, .shape = (struct world_shape *)(guintptr)shape};
    return run_untested(&experiment, result);
}

/* A run cannot continue after a node has failed, so a known node failure is excused here. So is a node that
 * refuses damaged files: that is no bug, but would leave most long hunts without a verdict. */
static void outcome_label(struct outcome *outcome, const struct scenario *scenario, const struct real_history *history,
                          const struct failure *failure)
{
    const char *ending = !outcome->named && history->refuses_damage ? "refused-damage" : failure->known;
    if (ending != NULL && scenario_accepts_known(scenario)) {
        outcome->excused = g_strjoin(",", ending, history->excused, NULL);
        outcome->cause[0] = '\0';
        outcome->named = FALSE;
        return;
    }
    outcome->excused = g_strdup(history->excused);
    outcome->known = g_strdup(failure->known);
    if (g_strcmp0(failure->property, property_name(history->finding.property)) == 0)
        outcome->draft = g_strdup(history->draft);
}

/* A real run that has a doubt still counts its failures, because a measure that it could not take fails nothing. */
static struct outcome outcome_of_real_run(const struct world_shape *shape, guint64 seed, bool drawn)
{
    struct run_result *result = real_run(shape, seed, REAL_MAY_CUT);
    if (result == NULL)
        return (struct outcome){0};
    struct failure failure = {0};
    g_autofree char *untested = untested_reason(shape, result), *injected = injected_word(shape->scenario, result);
    struct outcome outcome = {.events = result->totals.events,
                              .risk = risk_word(shape, result),
                              .injected = g_strdup(!drawn                          ? injected
                                                   : strchr(injected, '1') != NULL ? "1"
                                                                                   : "0"),
                              .tests = untested == NULL && result->failure == NULL,
                              .named = failure_find(shape, result, FALSE, &failure)};
    outcome.counts = outcome.tests && strchr(outcome.injected, '0') == NULL;
    bool open = result->failure != NULL || properties_any(result->totals.pending);
    bool has_workload = result->history->operations != NULL || real_workload_command(shape->scenario) != NULL;
    bool mixes_faults = drawn && failure.known == NULL && (shape->node_count > 1 || !has_workload);
    if (has_workload && result->history->finding.violated) /* the run ended at once, with its load unfinished */
        outcome.risk[0] = '\0';
    bool sizes_vary = has_workload && g_strcmp0(shape->scenario->broker.name, "nats") == 0; /* one node or three */
    g_autofree char *cause = outcome.named && mixes_faults ? shrink_generated_cause(&failure) : NULL;
    if (outcome.named)
        outcome.cause =
            mixes_faults ? g_strconcat(cause, sizes_vary ? HUNT_IN_CLUSTER : "", NULL) : failure_text(&failure);
    else if (result->history->refuses_damage)
        outcome.cause = g_strdup(HUNT_REFUSED);
    else
        outcome.cause = g_strdup(result->history->death != NULL ? HUNT_NODE_ENDED : open ? HUNT_NO_VERDICT : "");
    outcome_label(&outcome, shape->scenario, result->history, &failure);
    failure_clear(&failure);
    run_result_free(result);
    return outcome;
}

static struct outcome outcome_of_rounds(const struct hunt *hunt, guint64 seed)
{
    struct scenario *scenario = rounds_generate(hunt->shape->scenario, hunt->rounds, seed);
    if (scenario == NULL)
        return (struct outcome){.cause = g_strdup(HUNT_NOT_DRAWN)};
    struct world_shape *shape = failure_shape(scenario);
    struct outcome outcome = outcome_of_real_run(shape, seed, true);
    shape_unref(shape);
    return outcome;
}

/* Other seeds can test an expectation that one seed leaves untested, but they cannot undo its narrow escape. */
static bool escaped_loss(const struct scenario *scenario, const struct run_result *result)
{
    if (!(measures_get(result->measures, "messages.forgotten").value > 0))
        return false;
    g_autoptr(GArray) judged = expect_judge(scenario, (const struct measures *[]){result->measures}, &result->seed, 1);
    for (guint i = 0; i < judged->len; i++)
        if (g_array_index(judged, struct expectation_result, i).by_luck)
            return true;
    return false;
}

/* Frees the result. */
static struct outcome outcome_of_result(const struct world_shape *shape, struct run_result *result, gboolean drawn)
{
    struct failure failure = {0};
    struct outcome outcome = {
        .marks = result->totals.marks, .events = result->totals.events, .fingerprint = result->totals.fingerprint.low};
    outcome.risk = risk_word(shape, result);
    outcome.injected = injected_word(shape->scenario, result);
    g_autofree char *untested = drawn ? NULL : untested_reason(shape, result);
    outcome.tests =
        drawn ? strchr(outcome.injected, '1') != NULL || shape->scenario->fault_count == 0 : untested == NULL;
    outcome.counts =
        run_counts(shape->scenario, result) && (untested == NULL || run_decides_expectations(shape->scenario, result));
    gboolean limit = result->failure != NULL && !result->broken;
    gboolean failed = failure_find(shape, result, FALSE, &failure);
    /* A run that ends early has undelivered messages. Only a violation that the oracle saw counts then. */
    if (limit && (!drawn || !properties_any(result->totals.violated) || failure.property == NULL)) {
        outcome.cause = g_strdup(HUNT_LIMIT);
    } else if (!failed && !drawn && escaped_loss(shape->scenario, result)) {
        outcome.cause = g_strdup(HUNT_FORGOTTEN);
    } else {
        outcome.cause = !failed ? g_strdup("") : drawn ? shrink_generated_cause(&failure) : failure_text(&failure);
        outcome.named = failed && (failure.check == NULL || stopped_by_model(failure.check));
    }
    failure_clear(&failure);
    run_result_free(result);
    return outcome;
}

static struct outcome outcome_of_run(const struct world_shape *shape, guint64 seed, gboolean drawn)
{
    guint64 events_max = drawn ? swarm_events_max(shape->scenario) : G_MAXUINT64;
    return outcome_of_result(shape, run_one_bounded(shape, seed, events_max), drawn);
}

static void outcome_clear(struct outcome *outcome)
{
    g_clear_pointer(&outcome->cause, g_free);
    g_clear_pointer(&outcome->risk, g_free);
    g_clear_pointer(&outcome->injected, g_free);
    g_clear_pointer(&outcome->known, g_free);
    g_clear_pointer(&outcome->draft, g_free);
    g_clear_pointer(&outcome->excused, g_free);
}

/* A run that has ended early can only hold: the whole run decides about a failure. */
static struct outcome outcome_without_branches(const struct world_shape *shape, guint64 seed, struct step_sorts *sorts)
{
    const struct scenario *scenario = shape->scenario;
    bool idle_ends = scenario->expectation_count == 0 && seed % WHOLE_DRAIN_ONE_IN != 1;
    struct run_result *result = run_one_searched(shape, seed, swarm_events_max(scenario), idle_ends, sorts);
    bool early = result->failure == NULL && result->totals.simulated_ns < scenario->duration_ns + scenario->drain_ns;
    struct outcome outcome = outcome_of_result(shape, result, TRUE);
    if (!early || outcome.cause[0] == '\0')
        return outcome;
    outcome_clear(&outcome);
    return outcome_of_run(shape, seed, TRUE);
}

/* Gives the outcome of a seed the cause of a future that fails. */
static bool branch_fails(void *context, const struct scenario *scenario)
{
    struct outcome *outcome = context;
    struct world_shape *shape = failure_shape(scenario);
    struct outcome future = outcome_of_run(shape, scenario->seed, TRUE);
    bool fails = future.cause[0] != '\0' && hunt_cause_outcome(future.cause) == OUTCOME_FAILED;
    if (fails) {
        g_free(outcome->cause);
        outcome->cause = g_steal_pointer(&future.cause);
        outcome->named = future.named;
    }
    outcome_clear(&future);
    shape_free(shape);
    return fails;
}

static void outcome_add_branches(struct outcome *outcome, const struct swarm *swarm, const struct world_shape *trunk,
                                 const struct step_sorts *sorts)
{
    struct branches *branches = branches_generate(swarm, trunk, sorts);
    if (branches != NULL)
        outcome->branching = branches_try(branches, branch_fails, outcome);
    marks_join(&outcome->marks.of_steps, outcome->branching.marks.of_steps);
    marks_join(&outcome->marks.of_rules, outcome->branching.marks.of_rules);
    branches_free(branches);
}

/* A check that Ctrl-C has stopped says nothing, so its seed counts as not run. */
static void outcome_add_check(struct outcome *outcome, const struct swarm *swarm, guint64 seed)
{
    struct scenario *scenario = swarm_generate_check(swarm, seed);
    struct small_check *check = scenario != NULL ? small_check_run(scenario, SMALL_CHECK_STATES_MAX) : NULL;
    outcome->checks.skipped = check == NULL;
    if (check != NULL) {
        const struct check_result *result = &check->checked.result;
        outcome->checks.seeds = 1;
        outcome->checks.states = result->states;
        outcome->checks.with_a_round = result->round_count > 0 || result->verdict == CHECK_COMPLETE;
    }
    if (check != NULL && check->cause != NULL) {
        g_free(outcome->cause);
        outcome->cause = g_strdup(check->cause);
        outcome->named = small_check_trace(check)->property != PROPERTY_COUNT || small_check_trace(check)->of_model;
    }
    if (check != NULL && check->interrupted)
        outcome_clear(outcome);
    small_check_free(check);
    scenario_free(scenario);
}

/* The second run counts as the only future of its seed. */
static struct outcome outcome_of_file(const struct world_shape *shape, guint64 seed)
{
    struct outcome outcome = outcome_of_run(shape, seed, FALSE);
    struct scenario *stressed = outcome.cause[0] == '\0' ? stress_generate(shape->scenario, seed) : NULL;
    if (stressed != NULL)
        outcome.branching = (struct branching){.futures = 1, .failed = branch_fails(&outcome, stressed)};
    scenario_free(stressed);
    return outcome;
}

static struct outcome outcome_of_seed(const struct search *search, guint64 seed)
{
    const struct hunt *hunt = search->hunt;
    if (hunt_is_real(hunt))
        return hunt->rounds > 0 ? outcome_of_rounds(hunt, seed) : outcome_of_real_run(hunt->shape, seed, false);
    if (hunt->swarm == NULL)
        return outcome_of_file(hunt->shape, seed);
    struct recipe recipe = guide_recipe(&search->guide, seed);
    struct scenario *scenario = swarm_generate_bare(hunt->swarm, &recipe);
    if (scenario == NULL)
        return (struct outcome){.cause = g_strdup(HUNT_NOT_DRAWN)};
    struct world_shape *shape = failure_shape(scenario);
    struct watchdog watchdog = watchdog_begin(STEP_LIMIT_NS);
    bool may_branch = swarm_generates_faults(hunt->swarm) && search->guide.runs >= GUIDE_ROUND_SEEDS;
    g_autofree struct step_sorts *sorts = may_branch ? g_new0(struct step_sorts, 1) : NULL;
    struct outcome outcome = outcome_without_branches(shape, seed, sorts);
    if (may_branch && outcome.cause[0] == '\0' && guide_branches(&search->guide, seed, outcome.marks))
        outcome_add_branches(&outcome, hunt->swarm, shape, sorts);
    shape_free(shape);
    scenario_free(scenario);
    if (outcome.cause[0] == '\0' && hunt->check_every != 0 && seed % hunt->check_every == 0)
        outcome_add_check(&outcome, hunt->swarm, seed);
    watchdog_end(&watchdog);
    return outcome;
}

static void *outcome_perform(void *search, const struct task *task)
{
    struct outcome outcome = outcome_of_seed(search, task->seed);
    return outcome.cause != NULL ? g_memdup2(&outcome, sizeof outcome) : NULL;
}

static void outcome_free(void *outcome)
{
    outcome_clear(outcome);
    g_free(outcome);
}

/* After an endless step, each further seed could take seconds. */
static bool outcome_ends_search(const struct hunt *hunt, const struct outcome *outcome)
{
    return (hunt->first && outcome->named) || (outcome->cause != NULL && cause_is_endless(outcome->cause));
}

/* A record of the journal is "MARKS EVENTS FAULTS FLAGS RISK CAUSE". MARKS has the first word of each source of marks,
 * the fingerprint, and their further words, with commas between them.
 * After a check, EVENTS has a comma and its states. After branches, it ends with ";FUTURES;THEIR EVENTS;FAILED".
 * After a real broker's finding, CAUSE is followed by `known`, `draft` and `excused`, each after a tab. */
static char *outcome_write(G_GNUC_UNUSED void *search, G_GNUC_UNUSED const struct task *task, const void *finished)
{
    const struct outcome *outcome = finished;
    GString *record = g_string_new(NULL);
    const struct mark_set *marks = &outcome->marks;
    g_string_printf(record, "%" PRIx64 ",%" PRIx64 ",%" PRIx64, marks->of_steps.words[0], marks->of_rules.words[0],
                    outcome->fingerprint);
    for (guint i = 1; i < MARK_WORDS; i++)
        g_string_append_printf(record, ",%" PRIx64 ",%" PRIx64, marks->of_steps.words[i], marks->of_rules.words[i]);
    g_string_append_printf(record, " %" PRIu64, outcome->events);
    if (outcome->checks.seeds > 0)
        g_string_append_printf(record, ",%" PRIu64, outcome->checks.states);
    if (outcome->branching.futures > 0)
        g_string_append_printf(record, ";%" PRIu64 ";%" PRIu64 ";%u", outcome->branching.futures,
                               outcome->branching.events, outcome->branching.failed);
    g_string_append_printf(record, " %s %s%s%s%s%s %s %s", outcome->injected != NULL ? outcome->injected : "",
                           outcome->named ? "n" : "", outcome->counts ? "c" : "", outcome->tests ? "t" : "",
                           outcome->checks.with_a_round ? "r" : "", outcome->checks.skipped ? "s" : "",
                           outcome->risk != NULL ? outcome->risk : "", outcome->cause);
    const char *const labels[] = {outcome->known, outcome->draft, outcome->excused};
    bool has_labels = outcome->known != NULL || outcome->draft != NULL || outcome->excused != NULL;
    for (size_t i = 0; has_labels && i < G_N_ELEMENTS(labels); i++)
        g_string_append_printf(record, "\t%s", labels[i] != NULL ? labels[i] : "");
    return g_string_free(record, FALSE);
}

/* One of the numbers between commas; 0: there are fewer. */
static guint64 number_at(const char *word, guint index, guint base)
{
    g_auto(GStrv) numbers = g_strsplit(word, ",", -1);
    return index < g_strv_length(numbers) ? g_ascii_strtoull(numbers[index], NULL, base) : 0;
}

static struct mark_set marks_read(const char *word)
{
    struct mark_set marks;
    for (guint i = 0; i < MARK_WORDS; i++) {
        guint index = i == 0 ? 0 : 2 * i + 1;
        marks.of_steps.words[i] = number_at(word, index, 16);
        marks.of_rules.words[i] = number_at(word, index + 1, 16);
    }
    return marks;
}

static struct hunt_checks checks_read(const char *events, const char *flags)
{
    return (struct hunt_checks){.seeds = strchr(events, ',') != NULL,
                                .states = number_at(events, 1, 10),
                                .with_a_round = strchr(flags, 'r') != NULL,
                                .skipped = strchr(flags, 's') != NULL};
}

static struct branching branching_read(const char *events)
{
    g_auto(GStrv) numbers = g_strsplit(events, ";", -1);
    if (g_strv_length(numbers) != 4)
        return (struct branching){0};
    return (struct branching){.futures = g_ascii_strtoull(numbers[1], NULL, 10),
                              .events = g_ascii_strtoull(numbers[2], NULL, 10),
                              .failed = (guint)g_ascii_strtoull(numbers[3], NULL, 10)};
}

static void *outcome_read(G_GNUC_UNUSED void *search, G_GNUC_UNUSED const struct task *task, const char *text)
{
    g_auto(GStrv) words = g_strsplit(text, " ", 6);
    if (g_strv_length(words) != 6)
        return NULL;
    struct outcome outcome = {.marks = marks_read(words[0]),
                              .fingerprint = number_at(words[0], 2, 16),
                              .events = g_ascii_strtoull(words[1], NULL, 10),
                              .injected = g_strdup(words[2]),
                              .counts = strchr(words[3], 'c') != NULL,
                              .tests = strchr(words[3], 't') != NULL,
                              .named = strchr(words[3], 'n') != NULL,
                              .checks = checks_read(words[1], words[3]),
                              .branching = branching_read(words[1]),
                              .risk = g_strdup(words[4]),
                              .cause = g_strdup(words[5])};
    char **const labels[] = {&outcome.known, &outcome.draft, &outcome.excused};
    g_auto(GStrv) parts = g_strsplit(words[5], "\t", -1);
    if (g_strv_length(parts) == 1 + G_N_ELEMENTS(labels)) {
        outcome.cause[strlen(parts[0])] = '\0';
        for (size_t i = 0; i < G_N_ELEMENTS(labels); i++)
            *labels[i] = *parts[i + 1] != '\0' ? g_strdup(parts[i + 1]) : NULL;
    }
    return g_memdup2(&outcome, sizeof outcome);
}

/* ---- rounds ---- */

static char *search_progress(void *search, G_GNUC_UNUSED guint64 done, guint64 whole)
{
    const struct hunt *hunt = ((const struct search *)search)->hunt;
    g_autofree char *of =
        whole != RUNNER_ENDLESS ? g_strdup_printf(" of %" G_GUINT64_FORMAT, hunt->request->seeds.runs) : g_strdup("");
    return real_progress(g_strdup_printf("%" G_GUINT64_FORMAT "%s seeds, %" G_GUINT64_FORMAT " failed, causes: %u",
                                         hunt->runs, of, hunt_failures(hunt), hunt->groups->len));
}

static void outcome_count(struct hunt *hunt, const struct outcome *outcome)
{
    guint64 seed = hunt->from + hunt->runs++;
    struct group one = {.cause = outcome->cause, .seeds = 1, .first = seed, .future = outcome->branching.failed};
    if (hunt->swarm != NULL)
        one.recipe = guide_recipe(&hunt->guide, seed);
    one.known = outcome->known;
    one.draft = outcome->draft;
    if (outcome->cause[0] != '\0')
        hunt_group_add(hunt->groups, &one);
    g_auto(GStrv) excused = g_strsplit(outcome->excused != NULL ? outcome->excused : "", ",", -1);
    for (char **name = excused; *name != NULL; name++)
        if (!g_strv_contains((const char *const *)name + 1, *name))
            hunt_group_add(hunt->excused, &(struct group){.cause = *name, .seeds = 1, .first = seed});
    risk_add(hunt->risk, outcome->risk != NULL ? outcome->risk : "");
    injected_add(&hunt->injected, outcome->injected != NULL ? outcome->injected : "", outcome->counts);
    hunt->testing += outcome->tests;
    hunt->fingerprint = digest_u64(hunt->fingerprint, outcome->fingerprint);
    hunt->checks.seeds += outcome->checks.seeds;
    hunt->checks.states += outcome->checks.states;
    hunt->checks.with_a_round += outcome->checks.with_a_round;
    hunt->checks.skipped += outcome->checks.skipped;
    hunt->branches.seeds += outcome->branching.futures > 0;
    hunt->branches.futures += outcome->branching.futures;
    hunt->branches.events += outcome->branching.events;
    guide_learn(&hunt->guide, &one.recipe, outcome->marks, outcome->events);
}

/* Sets `untested`. The journal holds no reasons, so this repeats the first seed. */
static void untested_find(struct hunt *hunt)
{
    if (hunt->testing > 0 || hunt->runs == 0 || hunt_generates(hunt) || hunt_failures(hunt) > 0 ||
        (hunt_is_real(hunt) && cli_interrupted()))
        return;
    struct run_result *result = run_one_bounded(hunt->shape, hunt->from, G_MAXUINT64);
    hunt->untested = untested_reason(hunt->shape, result);
    run_result_free(result);
}

static bool outcome_accept(void *context, G_GNUC_UNUSED const struct task *task, void *outcome)
{
    struct search *search = context;
    outcome_count(search->hunt, outcome);
    search->found = outcome_ends_search(search->hunt, outcome);
    outcome_free(outcome);
    return !search->found;
}

/* The seeds up to the end of the guide's round, or up to `wanted` in all. */
static struct work round_begin(struct search *search, guint64 wanted)
{
    const struct hunt *hunt = search->hunt;
    search->guide = hunt->guide;
    return (struct work){.context = search,
                         .tasks = MIN(GUIDE_ROUND_SEEDS - hunt->runs % GUIDE_ROUND_SEEDS, wanted - hunt->runs),
                         .seed = hunt->from + hunt->runs,
                         .perform = outcome_perform,
                         .write = outcome_write,
                         .read = outcome_read,
                         .accept = outcome_accept,
                         .progress = search_progress,
                         .free = outcome_free,
                         .cuts = hunt_is_real(hunt)};
}

/* ---- shards ---- */

/* The seeds that are left. */
static struct study hunt_study(const struct hunt *hunt)
{
    return (struct study){.command = "hunt",
                          .request = hunt->request,
                          .base = hunt->swarm == NULL ? hunt->shape->scenario : NULL,
                          .identity = hunt->digest,
                          .seed = hunt->from + hunt->runs,
                          .seeds = MAX(hunt->request->seeds.runs, hunt->runs) - hunt->runs,
                          .parts = 1,
                          .words = hunt->words,
                          .options = hunt->options};
}

int hunt_shard(struct hunt *hunt)
{
    struct study study = hunt_study(hunt);
    struct search search = {.hunt = hunt};
    return runner_shard(&study, hunt->directory, hunt->request->jobs, round_begin(&search, study.seeds));
}

/* ---- the search ---- */

/* False: an error was printed. */
static bool search_save(struct hunt *hunt)
{
    hunt_mismatches_find(hunt);
    return hunt_write(hunt);
}

/* After a kill, --resume must not find the state of an earlier hunt. But a refused merge leaves that hunt whole. */
static int search_begin(struct hunt *hunt, struct runner *runner)
{
    const struct request *request = hunt->request;
    struct study study = hunt_study(hunt);
    g_autofree char *identity = g_strdup_printf("hunt %s %" G_GUINT64_FORMAT, hunt->digest, hunt->from);
    int status = runner_open(runner, hunt->directory, identity, &request->output);
    if (status == EXIT_HELD && !request->shards.slurm)
        status = runner_gather(runner, &study, hunt->directory);
    if (status != EXIT_HELD)
        return status;
    if (!request->output.resume)
        hunt_forget(hunt);
    if (!search_save(hunt))
        return EXIT_IO;
    return request->shards.slurm ? runner_gather(runner, &study, hunt->directory) : EXIT_HELD;
}

static bool has_fixed_length(const struct hunt *hunt)
{
    return hunt->request->seeds.runs_given || hunt->for_ns > 0 || hunt->request->shards.slurm;
}

bool hunt_ends_early(const struct hunt *hunt)
{
    if (has_fixed_length(hunt) || hunt->runs < HUNT_ALIKE_SEEDS || hunt->runs >= hunt->request->seeds.runs ||
        hunt->groups->len != 1)
        return false;
    const struct group *group = &g_array_index(hunt->groups, struct group, 0);
    return group->seeds == hunt->runs && hunt_cause_outcome(group->cause) == OUTCOME_FAILED;
}

/* The first seed always runs, so no hunt is empty. False: an error was printed. */
static bool rounds_run(struct hunt *hunt, guint64 wanted, struct runner *runner)
{
    struct search search = {.hunt = hunt};
    gint64 written_us = g_get_monotonic_time();
    runner->expected = wanted == RUNNER_ENDLESS ? wanted : MAX(wanted, hunt->runs) - hunt->runs;
    while (hunt->runs < wanted && !hunt_ends_early(hunt)) {
        bool may_end_early = !has_fixed_length(hunt) && hunt->runs < HUNT_ALIKE_SEEDS;
        struct work round = round_begin(&search, may_end_early ? MIN(wanted, HUNT_ALIKE_SEEDS) : wanted);
        round.certain = runner->done == 0;
        if (runner_run(runner, &round) < round.tasks || search.found)
            break;
        if (!hunt->request->shards.slurm && g_get_monotonic_time() - written_us >= WRITE_EVERY_US) {
            if (!search_save(hunt))
                return false;
            written_us = g_get_monotonic_time();
        }
    }
    return true;
}

int hunt_search(struct hunt *hunt)
{
    const struct request *request = hunt->request;
    guint64 wanted = hunt->for_ns > 0 && !request->seeds.runs_given ? RUNNER_ENDLESS : request->seeds.runs;
    struct runner runner = runner_new(request->jobs, request->output.quiet);
    runner.deadline_us = hunt->for_ns > 0 ? g_get_monotonic_time() + hunt->for_ns / NS_PER_US : 0;
    hunt->unfinished = true;
    int status = search_begin(hunt, &runner);
    if (status != EXIT_HELD) {
        runner_close(&runner, false);
        return status;
    }
    bool good = rounds_run(hunt, wanted, &runner);
    progress_end(&runner.progress);
    untested_find(hunt);
    bool shards_stay = request->shards.slurm && hunt->runs < wanted; /* they begin after the stored state */
    hunt->unfinished = shards_stay || (cli_interrupted() && hunt->runs < wanted);
    good = good && (shards_stay || search_save(hunt));
    runner_close(&runner, good && !shards_stay && !cli_interrupted());
    return good ? EXIT_HELD : EXIT_IO;
}
