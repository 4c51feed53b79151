/* Runs the standard failures for each cell of the table of designs that has no counterexample. A search has only a few
 * messages, and cannot inject every fault, so a run with the scenario's load can show a harm that the search has not
 * found. */
#include "analysis/text/data_files.h"
#include "commands/lab/check/design_table.h"
#include "commands/study/experiment/experiment.h"
#include "sim/scenario/load.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/zones.h"

#define SEEDS_MAX 10
#define EVENTS_ENOUGH 5000000 /* no new seed starts once all runs together have this many events */

/* One standard failure in one design. */
struct failure_case {
    struct design_column *column;
    const struct scenario *point;
};

struct simulations {
    GArray *cases; /* struct failure_case */
    uint64_t events;
};

struct failure_run {
    uint64_t events;
    uint32_t faults;
    bool harmed[HARM_ROWS];
};

static void *failure_perform(void *context, const struct task *task)
{
    const struct simulations *simulations = context;
    const struct scenario *point = g_array_index(simulations->cases, struct failure_case, task->part).point;
    struct world_shape *shape = shape_new(point, SHAPE_RUN);
    struct sample sample = {0};
    struct run_result *result = sample_run(&sample, shape, shape->goals, task->seed, G_MAXUINT64);
    struct failure_run *run = g_new0(struct failure_run, 1);
    run->events = result->totals.events;
    run->faults = sample.most[SAMPLED_FAULTS];
    for (guint row = 0; row < HARM_ROWS; row++)
        run->harmed[row] = result_value(result, harm_rows[row].measure) > 0;
    run_result_free(result);
    shape_free(shape);
    return run;
}

static void harm_clear(void *harm)
{
    g_free(((struct simulated_harm *)harm)->failure);
}

/* The searches of the table never crash a client, because their scenarios list no faults. */
static bool crashes_client(const struct scenario *point, const struct scenario_fault *fault)
{
    return (fault_effects(fault) & FAULT_CRASHES) != 0 && fault_hits_any_client(point, fault);
}

/* A cell keeps the first seed of each failure. */
static void harm_note(struct design_cell *cell, const struct scenario *point, uint64_t seed, uint32_t faults)
{
    if (cell->simulated == NULL) {
        cell->simulated = g_array_new(FALSE, FALSE, sizeof(struct simulated_harm));
        g_array_set_clear_func(cell->simulated, harm_clear);
    }
    for (guint i = 0; i < cell->simulated->len; i++)
        if (g_str_equal(g_array_index(cell->simulated, struct simulated_harm, i).failure, point_fault_set(point)))
            return;
    struct simulated_harm harm = {.failure = g_strdup(point_fault_set(point)), .seed = seed, .faults = faults};
    for (uint32_t i = 0; i < point->fault_count; i++)
        harm.beyond_checker |= lacks_stand_in(&point->faults[i]) || crashes_client(point, &point->faults[i]);
    g_array_append_val(cell->simulated, harm);
}

static bool failure_accept(void *context, const struct task *task, void *record)
{
    struct simulations *simulations = context;
    const struct failure_case *failure = &g_array_index(simulations->cases, struct failure_case, task->part);
    g_autofree struct failure_run *run = record;
    simulations->events += run->events;
    for (guint row = 0; row < HARM_ROWS; row++)
        if (run->harmed[row] && cell_needs_simulation(&failure->column->cells[row]))
            harm_note(&failure->column->cells[row], failure->point, task->seed, run->faults);
    return true;
}

static void cases_add(GArray *cases, struct design_column *column, const GPtrArray *swept)
{
    bool is_open = false;
    for (guint row = 0; row < HARM_ROWS; row++)
        is_open |= cell_needs_simulation(&column->cells[row]);
    for (guint i = 1; is_open && i < swept->len; i++) {
        const struct scenario *variant = swept->pdata[i];
        for (uint32_t at = 0; g_str_equal(variant->variant, column->scenario->variant) && at < variant->point_count;
             at++)
            g_array_append_val(cases, ((struct failure_case){column, variant->points[at]}));
    }
}

/* The designs, each with a point for each standard failure. NULL: the problems were printed. */
static GPtrArray *swept_load(const struct scenario *base)
{
    g_autofree char *standard = shipped_path(SHIPPED_FAULTS), *text = scenario_source(base, base->seed);
    if (standard == NULL)
        return NULL;
    const struct scenario_selection selection = {.variants = true, .faults = FAULT_SETS_STANDARD, .standard = standard};
    g_autoptr(GPtrArray) problems = NULL;
    GPtrArray *swept = scenario_load_selected_text(base->file, text, NULL, selection, &problems);
    for (guint i = 0; swept == NULL && i < problems->len; i++) /* its lines are in no file of the user */
        cli_say(stderr, "crashq: %s\n", ((const struct scenario_problem *)problems->pdata[i])->message);
    return swept;
}

void designs_simulate(struct design_table *table, const struct search_wishes *wishes)
{
    g_autoptr(GPtrArray) swept = swept_load(table->base);
    g_autoptr(GArray) cases = g_array_new(FALSE, FALSE, sizeof(struct failure_case));
    for (guint i = 0; swept != NULL && i < table->column_count; i++)
        cases_add(cases, &table->columns[i], swept);
    struct simulations simulations = {.cases = cases};
    struct runner runner = runner_new(wishes->jobs, wishes->quiet);
    uint64_t events_enough = EVENTS_ENOUGH;
    for (guint i = 0; i < table->column_count; i++)
        if (table->columns[i].scenario->added_model != NULL)
            events_enough = EVENTS_ENOUGH / PROGRAM_DIVISOR;
    runner.expected = RUNNER_ENDLESS;
    while (cases->len > 0 && table->seeds < SEEDS_MAX && simulations.events < events_enough) {
        const struct work work = {.context = &simulations,
                                  .tasks = cases->len,
                                  .seed = table->base->seed + table->seeds,
                                  .parts = cases->len,
                                  .perform = failure_perform,
                                  .accept = failure_accept,
                                  .free = g_free};
        if (runner_run(&runner, &work) < cases->len)
            break;
        table->seeds++;
    }
    progress_end(&runner.progress);
}
