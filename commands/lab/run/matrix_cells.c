/* See matrix_cells.h. */
#include "commands/lab/run/matrix_cells.h"

#include <math.h>

#include "analysis/text/score_rows.h"
#include "sim/scenario/variants/fault_sets.h"

const struct tree_node *unsupported_designs(const struct tree_node *source)
{
    return tree_get(tree_get(source, "generated"), "unsupported");
}

/* ---- the values ---- */

struct measure run_score(const struct cell *cell, const struct run_result *run, enum score_id row)
{
    return measures_get(run->measures, score_path(&cell->card, 1, row));
}

static struct measure run_measure(const struct cell *cell, const struct run_result *run, enum matrix_measure id)
{
    if (id == MATRIX_AVAILABILITY)
        return measure_less((struct measure){.value = 1}, run_score(cell, run, matrix_score_row(&cell->card, id)));
    struct measure measure = measures_get(run->measures, matrix_rows[id].path);
    struct measure work = measures_get(run->measures, score_rows[SCORE_WORK_STOP].path);
    if (id == MATRIX_DELIVERY_STOP && !isnan(work.value))
        return work;
    if (id == MATRIX_LATE)
        return measure_less((struct measure){.value = 1}, measure);
    if (id == MATRIX_FSYNCS)
        return (struct measure){.value = measure.value / fmax(result_value(run, "messages.attempted"), 1)};
    return measure;
}

static char *untested_reason(const struct experiment *experiment)
{
    struct injected_faults injected = injected_of(experiment);
    guint64 missed = injected.runs - injected.counted;
    injected_clear(&injected);
    if (missed == 0 && !experiment_met_no_job(experiment))
        return NULL;
    g_autoptr(GArray) judged = experiment_judgements(experiment);
    return judgements_untested(judged) != NULL
               ? g_strdup(judgements_untested(judged))
               : g_strdup_printf("a fault had no effect in %" G_GUINT64_FORMAT " of the runs", missed);
}

void cell_fill(struct cell *cell, const struct experiment *experiment)
{
    cell->experiment = experiment;
    cell->untested = untested_reason(experiment);
    cell->card = experiment_scorecard(experiment);
    scorecard_until_success(&cell->card);
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++) {
        cell->values[id] = g_array_new(FALSE, FALSE, sizeof(struct measure));
        for (guint i = 0; i < experiment->results->len; i++) {
            struct measure value = run_measure(cell, experiment->results->pdata[i], id);
            g_array_append_val(cell->values[id], value);
        }
    }
}

void cell_clear(struct cell *cell)
{
    g_free(cell->untested);
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++)
        g_clear_pointer(&cell->values[id], g_array_unref);
}

const char *set_name(const struct cells *cells, guint set)
{
    return ((const struct tree_node *)tree_entry(cells->source, "vary", 0)->items->pdata[set])->text;
}

struct cell *cell_at(const struct cells *cells, guint set, guint variant)
{
    return &cells->all[set * cells->variants + variant];
}

/* The designs that cannot run at all are the last columns. */
static struct cells cells_fill(const struct sweep *sweep)
{
    const struct tree_node *source = sweep->base->source, *unsupported = unsupported_designs(source);
    guint sets = tree_entry(source, "vary", 0)->items->len, running = sweep->variants->len;
    struct cells cells = {.source = source, .sets = sets, .variants = running + tree_count(unsupported), .calm = sets};
    cells.all = g_new0(struct cell, (gsize)sets * cells.variants);
    for (guint variant = 0, point = 0; variant < cells.variants; variant++)
        for (guint set = 0; set < sets; set++) {
            const struct scenario *scenario = variant < running ? sweep->variants->pdata[variant] : NULL;
            struct cell *cell = cell_at(&cells, set, variant);
            cell->variant =
                scenario != NULL ? scenario_variant(scenario) : tree_name_at(unsupported, variant - running);
            const struct tree_node *obstacle = scenario != NULL ? tree_get(scenario->skipped, set_name(&cells, set))
                                                                : tree_get(unsupported, cell->variant);
            cell->point = point;
            if (obstacle != NULL)
                cell->untested = g_strdup(obstacle->kind == TREE_TEXT ? obstacle->text : "");
            else
                cell_fill(cell, sweep->experiments->pdata[point++]);
            if (g_str_equal(set_name(&cells, set), FAULT_SET_NONE))
                cells.calm = set;
        }
    return cells;
}

void cells_clear(struct cells *cells)
{
    for (guint i = 0; i < cells->sets * cells->variants; i++)
        cell_clear(&cells->all[i]);
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++)
        g_free(cells->p_values[id]);
    g_free(cells->all);
}

/* ---- the comparisons ---- */

struct interval cell_interval(const struct cell *cell, const struct cell *other, enum matrix_measure id,
                              double *ret_p_value)
{
    g_assert(cell->values[id] != NULL);
    g_autoptr(GArray) known = g_array_new(FALSE, FALSE, sizeof(struct measure));
    for (guint i = 0; i < cell->values[id]->len; i++) {
        struct measure value = g_array_index(cell->values[id], struct measure, i);
        if (other != NULL)
            value = measure_less(value, g_array_index(other->values[id], struct measure, i));
        if (!isnan(value.value))
            g_array_append_val(known, value);
    }
    return comparison_interval_within(matrix_rows[id].path, known, ret_p_value);
}

const struct run_result *cell_typical_run(const struct cell *cell, enum matrix_measure id)
{
    double mean = cell_interval(cell, NULL, id, NULL).centre;
    const struct measure *values = (const struct measure *)(void *)cell->values[id]->data;
    guint nearest = 0;
    for (guint i = 1; i < cell->values[id]->len; i++)
        if (fabs(values[i].value - mean) < fabs(values[nearest].value - mean))
            nearest = i;
    return cell->experiment->results->pdata[nearest];
}

double calm_amount(const struct cells *cells, guint variant, enum matrix_measure id)
{
    const struct cell *calm = cells->calm < cells->sets ? cell_at(cells, cells->calm, variant) : NULL;
    return calm != NULL && calm->experiment != NULL ? fmax(cell_interval(calm, NULL, id, NULL).centre, 0) : 0;
}

double blamed_amount(const struct cells *cells, guint set, guint variant, enum matrix_measure id)
{
    const struct cell *cell = cell_at(cells, set, variant);
    const struct cell *calm = cells->calm < cells->sets ? cell_at(cells, cells->calm, variant) : cell;
    double amount = cell_interval(cell, NULL, id, NULL).centre;
    double usual = calm != cell ? calm_amount(cells, variant, id) : 0;
    if (matrix_rows[id].unit == MEASURE_COUNT && usual > 0) /* the rows can differ in length */
        usual *= estimate_interval(cell->experiment, "messages.attempted").centre /
                 estimate_interval(calm->experiment, "messages.attempted").centre;
    if (id == MATRIX_LOST || id >= MATRIX_IMPACTS || !(usual > 0))
        return amount;
    if (!(cell_interval(cell, calm, id, NULL).low > 0) && amount < MATRIX_MATERIAL * usual)
        return 0;
    return matrix_rows[id].unit == MEASURE_SECONDS ? amount : fmax(amount - usual, 0);
}

/* Costs are compared only without faults. */
static bool pair_is_ranked(const struct cells *cells, guint set, const struct cell *cell, const struct cell *other,
                           enum matrix_measure id)
{
    bool is_impact = id < MATRIX_IMPACTS || id == MATRIX_AVAILABILITY || id == MATRIX_SLOWEST || id >= MATRIX_WAIT;
    return cell->untested == NULL && other->untested == NULL && (is_impact || set == cells->calm);
}

/* Tests each pair in each row, and corrects for their number. */
static double *p_values_find(const struct cells *cells, enum matrix_measure id)
{
    guint count = cells->sets * cells->variants * cells->variants;
    double *p_values = g_new(double, count), *next = p_values;
    for (guint set = 0; set < cells->sets; set++)
        for (guint one = 0; one < cells->variants; one++)
            for (guint two = 0; two < cells->variants; two++, next++) {
                const struct cell *cell = cell_at(cells, set, one), *other = cell_at(cells, set, two);
                if (!pair_is_ranked(cells, set, cell, other, id) || !(cell_interval(cell, other, id, next).centre > 0))
                    *next = NAN;
            }
    statistics_holm(p_values, count);
    return p_values;
}

struct cells cells_of(const struct sweep *sweep)
{
    struct cells cells = cells_fill(sweep);
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++)
        cells.p_values[id] = p_values_find(&cells, id);
    return cells;
}

bool is_significantly_worse(const struct cells *cells, const struct cell *cell, guint other, enum matrix_measure id)
{
    return cells->p_values[id][(gsize)(cell - cells->all) * cells->variants + other] < 1 - REPORT_CONFIDENCE;
}
