/* Drives the estimate of long-term availability for a scenario with `horizon`. It simulates sampled failure sequences
 * (episodes) of each configuration in the thread pool, chooses the winner for `tune`, and stores the result.
 *
 * In the journal for --resume, a task's `part` is the configuration, and its `seed` counts the episodes. The first
 * --runs episodes of each configuration are known in advance, so --shard can divide them among machines. */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/json.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loss_chance.h"
#include "sim/scenario/yaml/path.h"

struct estimating {
    const struct horizon_study *study;
    GPtrArray *scenarios;
    struct period *periods; /* by scenario */
    guint64 seed;
    guint first, limit; /* episodes of each */
    double precision;
    guint current;
    const char *directory;
};

/* ---- the work for the runner ---- */

static void task_locate(void *estimating, struct task *task)
{
    task->part = ((const struct estimating *)estimating)->current;
}

static void *task_perform(void *context, const struct task *task)
{
    const struct estimating *estimating = context;
    const struct period *period = &estimating->periods[task->part];
    struct pick pick = g_array_index(period->picks, struct pick, task->seed - estimating->seed);
    struct episode episode;
    struct script script;
    struct episode_cost cost = period_run(period, pick, &episode, &script);
    return cli_interrupted() ? NULL : g_memdup2(&cost, sizeof cost);
}

static char *task_write(G_GNUC_UNUSED void *estimating, G_GNUC_UNUSED const struct task *task, const void *record)
{
    const struct episode_cost *cost = record;
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    GString *text = g_string_new(NULL);
    for (guint row = 0; row < TALLIES; row++)
        g_string_append_printf(text, "%s ", g_ascii_dtostr(digits, sizeof digits, cost->of[row]));
    g_string_append_printf(text, "%u %u", cost->flaw, cost->safety);
    return g_string_free(text, FALSE);
}

static void *task_read(G_GNUC_UNUSED void *estimating, G_GNUC_UNUSED const struct task *task, const char *text)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    guint64 flaw, safety;
    if (g_strv_length(words) != TALLIES + 2 ||
        !g_ascii_string_to_unsigned(words[TALLIES], 10, 0, FLAWS - 1, &flaw, NULL) ||
        !g_ascii_string_to_unsigned(words[TALLIES + 1], 10, 0, SAFE_AS_PROMISED, &safety, NULL))
        return NULL;
    struct episode_cost cost = {.flaw = (enum episode_flaw)flaw, .safety = (enum safety)safety};
    for (guint row = 0; row < TALLIES; row++) {
        cost.of[row] = g_ascii_strtod(words[row], NULL);
        if (!(cost.of[row] >= 0 && cost.of[row] < STORED_NUMBER_MAX))
            return NULL;
    }
    return g_memdup2(&cost, sizeof cost);
}

static bool task_accept(void *estimating, const struct task *task, void *cost)
{
    struct period *period = &((struct estimating *)estimating)->periods[task->part];
    period_accept(period, cost);
    g_free(cost);
    return period->flaw == FLAW_NONE;
}

/* Outages are simulated up to the longest limit within reach. Without one, the messages take the time. */
static const char *costly_key(const struct design *design)
{
    struct backlog_limit longest = {"rate", design->model.settle_s};
    for (guint i = 0; i < design->limits->len; i++) {
        struct backlog_limit limit = g_array_index(design->limits, struct backlog_limit, i);
        if (limit.after_s > longest.after_s && limit.after_s * design->rate <= OUTAGE_MESSAGES_MAX)
            longest = limit;
    }
    return longest.key;
}

static char *tasks_progress(void *context, guint64 done, guint64 whole)
{
    const struct estimating *estimating = context;
    const struct period *period = &estimating->periods[estimating->current];
    g_autofree char *hint = g_strdup_printf("faster with a lower '%s'", costly_key(&period->design));
    if (estimating->study->resume->runner.progress.terminal) /* the bar leaves no more room */
        return g_steal_pointer(&hint);
    return g_strdup_printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " planned episodes (%s)", done, whole, hint);
}

static struct work episodes_work(struct estimating *estimating)
{
    return (struct work){.context = estimating,
                         .perform = task_perform,
                         .write = task_write,
                         .read = task_read,
                         .accept = task_accept,
                         .progress = tasks_progress,
                         .free = g_free,
                         .cuts = true};
}

static char *period_shortcut(G_GNUC_UNUSED void *context, G_GNUC_UNUSED double seconds)
{
    return g_strdup("raise --precision");
}

/* False: interrupted. */
static bool period_estimate(struct estimating *estimating, struct period *period)
{
    period_open(period, estimating->seed, estimating->first);
    while (period->done < period->picks->len && period->flaw == FLAW_NONE) {
        struct work work = episodes_work(estimating);
        work.locate = task_locate;
        work.shortcut = period_shortcut;
        work.seed = estimating->seed + period->done;
        work.tasks = period->picks->len - period->done;
        struct runner *runner = &estimating->study->resume->runner;
        guint64 later = estimating->scenarios->len - estimating->current - 1;
        runner->expected = runner->done + work.tasks + later * estimating->first;
        runner_run(runner, &work);
        if (cli_interrupted())
            return false;
        period_plan(period, estimating->precision, estimating->limit);
    }
    return true;
}

/* ---- the choice of `tune` ---- */

/* An axis such as `a.b+c.d` varies several keys together. */
static bool axis_varies(const char *axis, const char *path)
{
    g_autoptr(GArray) paths = path_list_split(axis);
    bool varies = g_str_equal(axis, path);
    for (guint i = 0; i < paths->len; i++)
        varies |= path_names_equal(path_at(paths, i)->text, path);
    return varies;
}

/* NAN: the goal is no varied path with numbers. */
static double goal_setting(const struct horizon_goal *goal, const struct scenario *point)
{
    for (uint32_t i = 0; goal->written != NULL && i < point->varied_count; i++) {
        char *end;
        double number = g_ascii_strtod(point->varied[i].number, &end);
        if (axis_varies(point->varied[i].path, goal->written) && *end == '\0')
            return number;
    }
    return goal->written == NULL ? (double)point->node_count : NAN;
}

static enum period_id goal_row(const struct horizon_goal *goal)
{
    if (path_names_equal(goal->written, EXPECT_LOSS_CHANCE_KEY))
        return PERIOD_LOSS;
    const struct measure_row *row;
    g_autofree char *problem = NULL, *path = measure_find(goal->written, &row, &problem);
    g_autofree char *of_short = path != NULL ? measure_spelled_out(goal->written, false) : NULL;
    return period_row_of(path, of_short != NULL);
}

/* Lower is better. NAN: unknown. */
static double goal_cost(const struct horizon_goal *goal, const struct period *period)
{
    double value = goal_setting(goal, period->design.scenario);
    if (isnan(value) && period->flaw == FLAW_NONE)
        value = period_rank(period, goal_row(goal));
    return goal->maximize ? -value : value;
}

static bool is_better(const struct horizon_goal *goal, const struct period *one, const struct period *other)
{
    if (goal_cost(goal, one) != goal_cost(goal, other))
        return goal_cost(goal, one) < goal_cost(goal, other);
    return period_total(one, PERIOD_AVAILABILITY).value > period_total(other, PERIOD_AVAILABILITY).value;
}

/* Returns the outcome of the search. */
static enum outcome_kind winner_json(struct json *json, const struct estimating *estimating)
{
    const struct horizon_goal *goal = estimating->study->goal;
    const struct period *periods = estimating->periods, *winner = NULL;
    guint undecided = 0;
    for (guint i = 0; i < estimating->scenarios->len; i++)
        if (goal->refusals[i] == NULL && period_outcome(&periods[i]) == OUTCOME_HELD &&
            (winner == NULL || is_better(goal, &periods[i], winner)))
            winner = &periods[i];
    for (guint i = 0; i < estimating->scenarios->len; i++)
        undecided += goal->refusals[i] == NULL && period_outcome(&periods[i]) == OUTCOME_UNTESTED &&
                     (winner == NULL || goal_cost(goal, &periods[i]) < goal_cost(goal, winner));
    json_string(json, "goal", goal->written);
    json_bool(json, "maximize", goal->maximize);
    json_unsigned(json, "undecided", undecided);
    if (winner != NULL)
        json_unsigned(json, "winner", (guint64)(winner - periods));
    return winner != NULL ? OUTCOME_HELD : undecided > 0 ? OUTCOME_UNTESTED : OUTCOME_FAILED;
}

/* ---- the command ---- */

/* Returns the worst outcome. Only one pool exists at a time. */
static enum outcome_kind estimates_json(struct json *json, struct estimating *estimating, struct example_files examples)
{
    enum outcome_kind outcome = OUTCOME_HELD;
    json_open(json, "estimates", '[');
    for (guint i = 0; i < estimating->scenarios->len; i++) {
        struct period *period = &estimating->periods[estimating->current = i];
        if (!period_estimate(estimating, period))
            break;
        g_autofree char *prefix = period->design.scenario->varied_count > 0
                                      ? g_strdup_printf("point%u.", i + 1)
                                      : g_strconcat(scenario_variant(period->design.scenario), ".", NULL);
        examples.prefix = estimating->scenarios->len > 1 ? prefix : "";
        json_open(json, NULL, '{');
        period_json(json, period, &examples);
        if (estimating->study->goal != NULL)
            json_string(json, "excluded", estimating->study->goal->refusals[i]);
        json_close(json, '}');
        g_clear_pointer(&period->pool, episode_pool_free);
        outcome = outcome_worst(outcome, period_outcome(period));
    }
    json_close(json, ']');
    return outcome;
}

static int result_store(const struct estimating *estimating, char *json, GArray *files, GPtrArray *recordings)
{
    const struct resume *resume = estimating->study->resume;
    const struct output_options *output = &estimating->study->request->output;
    recordings_take(recordings, resume->base, resume->base->source);
    result_files_add(files, g_strdup("result.json"), json);
    result_files_add(files, g_strdup("scenario.yaml"), scenario_source(resume->base, estimating->seed));
    result_files_add(files, g_strdup(resume_stamp(resume).name), g_strdup(resume_stamp(resume).text));
    if (output->json)
        cli_print(json);
    else
        report_print(
            report_of_json(json, (struct page_wishes){.verbose = output->verbose, .directory = estimating->directory}));
    if (!result_write(output, estimating->directory, (void *)files->data, files->len, recordings))
        return EXIT_IO;
    if (!output->json)
        cli_print_line("written  %s", estimating->directory);
    return EXIT_HELD;
}

/* Silent until each stratum has a variance. */
static void provisional_report(const struct period *period)
{
    for (guint i = 0; i < period->sample_count; i++)
        if (period->flaw != FLAW_NONE || period->samples[i].tallies[0].picks < MIN(2, period->samples[i].planned))
            return;
    struct total total = period_total(period, PERIOD_AVAILABILITY);
    g_autofree char *name = configuration_name(period->design.scenario);
    g_autofree char *value = value_words_precise(MEASURE_SHARE, total.value);
    g_autofree char *low = value_words_precise(MEASURE_SHARE, total.low);
    g_autofree char *high = value_words_precise(MEASURE_SHARE, total.high);
    if (total.value < 1)
        cli_say(stderr, "          %s: provisional availability %s (%s to %s), no verdict\n", name, value, low, high);
}

static void interrupt_report(const struct estimating *estimating)
{
    cli_say(stderr, "crashq: interrupted in estimate %u of %u, after %u of its episodes: no result is written\n",
            estimating->current + 1, estimating->scenarios->len, estimating->periods[estimating->current].done);
    for (const struct period *period = estimating->periods; period < estimating->periods + estimating->current;
         period++) {
        g_autofree char *name = configuration_name(period->design.scenario);
        g_autofree char *share =
            period->flaw != FLAW_NONE
                ? g_strdup("unknown")
                : value_words_precise(MEASURE_SHARE, period_total(period, PERIOD_AVAILABILITY).value);
        bool judged = period->design.scenario->expectation_count > 0;
        cli_say(stderr, "  %-6s  %s: availability %s\n", judged ? outcome_rows[period_outcome(period)].shown : "", name,
                share);
    }
    provisional_report(&estimating->periods[estimating->current]);
}

static int estimates_finish(struct estimating *estimating)
{
    const struct horizon_study *study = estimating->study;
    g_autoptr(GArray) files = result_files_new();
    g_autoptr(GPtrArray) recordings = resume_recordings(study->resume->base);
    struct json json = json_result(RESULT_HORIZON, study->resume->base->name);
    json_string(&json, "command", study->command);
    json_string(&json, "only", study->request->input.only);
    json_unsigned(&json, "seed", estimating->seed);
    json_unsigned(&json, "first_episodes", estimating->first);
    json_unsigned(&json, "limit", estimating->limit);
    json_number(&json, "wanted_precision", estimating->precision);
    enum outcome_kind outcome = estimates_json(&json, estimating, (struct example_files){files, recordings, NULL});
    progress_end(&study->resume->runner.progress);
    study->resume->runner.expected = 0;
    if (cli_interrupted()) {
        g_free(json_finish(&json));
        interrupt_report(estimating);
        return EXIT_INTERRUPTED;
    }
    if (study->goal != NULL && outcome != OUTCOME_BUG)
        outcome = winner_json(&json, estimating);
    json_string(&json, "verdict", outcome_rows[outcome].verdict);
    return exit_worst(outcome_rows[outcome].status, result_store(estimating, json_finish(&json), files, recordings));
}

static int estimates_run(struct estimating *estimating)
{
    const struct horizon_goal *goal = estimating->study->goal;
    struct resume *resume = estimating->study->resume;
    struct request request = *estimating->study->request;
    request.seeds.runs = estimating->first;
    g_autofree char *aim = goal != NULL && goal->written != NULL
                               ? g_strconcat(goal->maximize ? "--maximize=" : "--minimize=", goal->written, NULL)
                               : NULL;
    const struct study study = {.command = estimating->study->command,
                                .request = &request,
                                .base = resume->base,
                                .seed = estimating->seed,
                                .seeds = estimating->first,
                                .parts = estimating->scenarios->len,
                                .words = aim != NULL ? (char *[]){aim, NULL} : NULL};
    for (guint i = 0; request.shards.number > 0 && i < study.parts; i++)
        period_open(&estimating->periods[i], estimating->seed, estimating->first);
    /* These two options decide which episode has which number. */
    g_autofree char *plan =
        g_strdup_printf("%s %u %.0f", study.command, estimating->first, estimating->precision * 1e6);
    const char *command = resume->command;
    struct work known = episodes_work(estimating);
    resume->command = plan;
    int status = resume_begin(resume, estimating->scenarios, resume->base, study, &known, estimating->directory);
    resume->command = command;
    return status == EXIT_HELD && request.shards.number == 0 ? estimates_finish(estimating) : status;
}

/* False: errors were printed. */
static bool estimates_possible(const struct estimating *estimating)
{
    const struct horizon_goal *goal = estimating->study->goal;
    g_autoptr(GPtrArray) problems = horizon_problems(estimating->scenarios, estimating->study->request->input.sets);
    bool all = true, timed = true;
    for (guint i = 0; i < estimating->scenarios->len; i++) {
        const struct scenario *scenario = estimating->scenarios->pdata[i];
        all &= horizon_is_asked(scenario);
        timed &= scenario->on_time_ns != 0;
    }
    cli_problems_print(problems);
    if (!all)
        cli_say(stderr, "crashq: only some variants have a 'horizon': give it to all, or choose with --only\n");
    else if (goal != NULL && isnan(goal_setting(goal, estimating->scenarios->pdata[0])) &&
             goal_row(goal) == PERIOD_ROWS)
        cli_say(stderr,
                "crashq: '%s' is not a valid goal for a 'horizon': name a varied path with numbers, such as "
                "cluster.nodes, or availability, loss-chance, lost or duplicated\n",
                goal->written);
    else if (goal != NULL && goal->written != NULL && goal_row(goal) == PERIOD_ON_TIME && !timed)
        cli_say(stderr, "crashq: the goal '%s' needs a deadline: expect for example 'on-time: 99%% within 30s'\n",
                goal->written);
    else
        return problems->len == 0;
    return false;
}

int horizon_run(const struct horizon_study *study, const char *directory)
{
    const struct seed_options *seeds = &study->request->seeds;
    g_autoptr(GPtrArray) scenarios = g_ptr_array_new();
    for (guint i = 0; i < study->variants->len; i++) {
        struct scenario *variant = study->variants->pdata[i];
        for (uint32_t point = 0; point < MAX(1, variant->point_count); point++)
            g_ptr_array_add(scenarios, variant->point_count > 0 ? variant->points[point] : variant);
    }
    struct estimating estimating = {.study = study,
                                    .scenarios = scenarios,
                                    .seed = request_seed(study->request, study->resume->base),
                                    .first = seeds->runs_given ? (guint)seeds->runs : FIRST_EPISODES,
                                    .precision = seeds->precision > 0 ? seeds->precision : PRECISION_USUAL,
                                    .directory = directory};
    estimating.limit = LIMIT_FACTOR * estimating.first;
    if (!estimates_possible(&estimating))
        return EXIT_USAGE;
    if (study->goal != NULL && !isnan(goal_setting(study->goal, scenarios->pdata[0])))
        estimating.precision = PRECISION_ROUGH;
    estimating.periods = g_new0(struct period, scenarios->len);
    for (guint i = 0; i < scenarios->len; i++)
        estimating.periods[i].design = design_of(scenarios->pdata[i]);
    int status = estimates_run(&estimating);
    for (guint i = 0; i < scenarios->len; i++)
        period_clear(&estimating.periods[i]);
    g_free(estimating.periods);
    return status;
}
