/* Compares the two columns of a gate's table, row by row: their verdicts, and their impacts (baseline_impacts.c). A
 * problem that the baseline has too is no regression, so a file always passes against itself. */
#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/text/measure_traits.h"
#include "commands/lab/run/baseline.h"

#define COST_RATIO_LEAST 1.1

/* False: a version could not run, or the failure missed it. */
static bool row_cells(const struct sweep *sweep, const struct fault_matrix *matrix, guint set,
                      const struct experiment *ret_cells[VERSIONS])
{
    for (enum version_id version = 0; version < VERSIONS; version++) {
        if (matrix_untested(matrix, set, version) != NULL)
            return false;
        ret_cells[version] = sweep->experiments->pdata[(guint)field_number(matrix_cell(matrix, set, version), "point")];
    }
    return true;
}

/* If the baseline's settings allow a loss too, then chance decides which version shows a rare one. */
static bool losses_are_luck(const struct fault_matrix *matrix, guint set)
{
    double runs_with_loss = field_number(matrix_value(matrix, set, CURRENT, MATRIX_LOST), "hits");
    return field(matrix_cell(matrix, set, BASELINE), "risk") != NULL &&
           matrix_untested(matrix, set, BASELINE) == NULL && 2 * runs_with_loss < matrix_runs(matrix, set, CURRENT);
}

static bool is_about_losses(struct json_object *expectation)
{
    return measure_is(field_text(expectation, "measure"), "messages.lost|lost_total|forgotten");
}

/* Whether the current cell passes all other expectations. */
static bool differs_by_luck(const struct fault_matrix *matrix, guint set)
{
    struct json_object *cell = matrix_cell(matrix, set, CURRENT), *expectation;
    bool loses = false, other = false;
    for (guint i = 0; (expectation = field_item(cell, "expectations", i)) != NULL; i++)
        if (!field_is(expectation, "held", "true"))
            *(is_about_losses(expectation) ? &loses : &other) = true;
    return loses && !other && losses_are_luck(matrix, set);
}

static bool baseline_fails(const struct fault_matrix *matrix, guint set, const char *expectation)
{
    struct json_object *failure;
    for (guint i = 0; (failure = matrix_failure(matrix, set, BASELINE, i)) != NULL; i++)
        if (field_is(failure, "text", expectation))
            return true;
    return false;
}

static bool fails_anew(const struct fault_matrix *matrix, guint set)
{
    if (matrix_outcome(matrix, set, CURRENT) != OUTCOME_FAILED)
        return false;
    bool anew = matrix_outcome(matrix, set, BASELINE) != OUTCOME_FAILED && !differs_by_luck(matrix, set);
    struct json_object *failure;
    for (guint i = 0; (failure = matrix_failure(matrix, set, CURRENT, i)) != NULL; i++)
        anew |= !baseline_fails(matrix, set, field_text(failure, "text")) &&
                !(is_about_losses(failure) && losses_are_luck(matrix, set));
    return anew;
}

/* NULL: the cell has a verdict. */
static char *undecided_reason(const struct fault_matrix *matrix, guint set, enum version_id version)
{
    if (matrix_untested(matrix, set, version) != NULL)
        return g_strdup(matrix_untested(matrix, set, version));
    bool is_unsure = matrix_outcome(matrix, set, version) == OUTCOME_UNTESTED;
    return is_unsure ? verdict_reason(matrix_point(matrix, set, version)) : NULL;
}

/* A row cannot be ranked if its failure hit only one version. This can hide a regression only if the failure missed the
 * current version. */
static void verdicts_compare(struct gate *gate, const struct fault_matrix *matrix, guint set, const char *name)
{
    g_autofree char *before = undecided_reason(matrix, set, BASELINE), *now = undecided_reason(matrix, set, CURRENT);
    if (fails_anew(matrix, set))
        finding_add(gate, "failed", OUTCOME_FAILED, name, verdict_reason(matrix_point(matrix, set, CURRENT)));
    else if (matrix_outcome(matrix, set, CURRENT) != matrix_outcome(matrix, set, BASELINE) &&
             differs_by_luck(matrix, set))
        finding_add(gate, "luck", OUTCOME_HELD, name, verdict_reason(matrix_point(matrix, set, CURRENT)));
    else if (matrix_outcome(matrix, set, CURRENT) == OUTCOME_FAILED)
        finding_add(gate, gate->alteration != NULL ? "shared" : "known", OUTCOME_HELD, name,
                    verdict_reason(matrix_point(matrix, set, CURRENT)));
    else if (now != NULL && before == NULL)
        finding_add(gate, "unsure", OUTCOME_UNTESTED, name, g_steal_pointer(&now));
    else if (now != NULL && matrix_untested(matrix, set, CURRENT) == NULL)
        finding_add(gate, "undecided", OUTCOME_HELD, name, g_steal_pointer(&now));
}

static void impacts_compare(struct gate *gate, const struct experiment *const *cells, const char *name)
{
    struct row_changes worse = row_changes_find(cells, CURRENT), better = row_changes_find(cells, BASELINE);
    if (worse.clear != NULL)
        finding_add(gate, "worse", OUTCOME_FAILED, name, g_steal_pointer(&worse.clear));
    else if (worse.small != NULL)
        finding_add(gate, "slightly-worse", OUTCOME_HELD, name, g_steal_pointer(&worse.small));
    char **gain = better.clear != NULL ? &better.clear : &better.small;
    if (*gain != NULL && !worse.drops_work)
        finding_add(gate, "better", OUTCOME_HELD, name, g_steal_pointer(gain));
    g_free(worse.small);
    g_free(better.small);
    g_free(better.clear);
}

static void row_compare(struct gate *gate, const struct sweep *sweep, const struct fault_matrix *matrix, guint set)
{
    const char *name = field_text(matrix_set(matrix, set), "name");
    const struct experiment *cells[VERSIONS];
    bool is_tested = row_cells(sweep, matrix, set, cells);
    guint losses = is_tested ? runs_with_harm(cells, CURRENT, "messages.lost_total") : 0;
    if (losses > 0 && runs_with_harm(cells, BASELINE, "messages.lost_total") == 0 && !losses_are_luck(matrix, set))
        finding_add(gate, "loss", OUTCOME_FAILED, name,
                    g_strdup_printf("messages were lost in %u of %u runs, and none before", losses,
                                    cells[CURRENT]->results->len));
    verdicts_compare(gate, matrix, set, name);
    if (is_tested)
        impacts_compare(gate, cells, name);
}

/* A job fails by chance, whatever the row is, so all rows count together. */
static void first_drop_find(struct gate *gate, const struct sweep *sweep, const struct fault_matrix *matrix)
{
    guint runs[VERSIONS] = {0}, first = 0;
    for (guint set = matrix->sets; set-- > 0;) {
        const struct experiment *cells[VERSIONS];
        if (!row_cells(sweep, matrix, set, cells))
            continue;
        guint own = runs_with_harm(cells, CURRENT, "messages.dropped");
        runs[BASELINE] += runs_with_harm(cells, BASELINE, "messages.dropped");
        runs[CURRENT] += own;
        first = own > 0 ? set : first;
    }
    if (runs[CURRENT] > 0 && runs[BASELINE] == 0)
        finding_add(gate, "drop", OUTCOME_FAILED, field_text(matrix_set(matrix, first), "name"),
                    g_strdup_printf("workers gave up jobs in %u run%s of the table, and in none before", runs[CURRENT],
                                    plural_ending(runs[CURRENT])));
}

static void latency_compare(struct gate *gate, const struct fault_matrix *matrix, enum matrix_measure id)
{
    struct interval before = matrix_estimate(matrix, matrix->calm, BASELINE, id);
    struct interval now = matrix_estimate(matrix, matrix->calm, CURRENT, id);
    bool slower = now.low > before.high && now.centre > COST_RATIO_LEAST * before.centre;
    bool faster = before.low > now.high && before.centre > COST_RATIO_LEAST * now.centre;
    g_autofree char *from = matrix_value_words(matrix, matrix->calm, BASELINE, id);
    g_autofree char *to = matrix_value_words(matrix, matrix->calm, CURRENT, id);
    if (slower || faster)
        finding_add(gate, slower ? "slower" : "faster", OUTCOME_HELD,
                    field_text(matrix_set(matrix, matrix->calm), "name"),
                    g_strdup_printf("%s %s -> %s", matrix_rows[id].words, from, to));
}

void cells_compare(struct gate *gate, const struct sweep *sweep)
{
    g_autofree char *table = sweep_json(sweep, EXIT_HELD), *problem = NULL;
    g_autoptr(json_object) result = stored_json_parse(table, &problem);
    const struct fault_matrix matrix = fault_matrix_read(result);
    if (gate->alteration == NULL && field(result, "generated.time_unit_alone." VARIANT_BASELINE) != NULL)
        gate->alteration = "longer failures than it would meet alone";
    for (guint set = 0; set < matrix.sets; set++)
        row_compare(gate, sweep, &matrix, set);
    first_drop_find(gate, sweep, &matrix);
    latency_compare(gate, &matrix, MATRIX_CONFIRM);
    latency_compare(gate, &matrix, MATRIX_END_TO_END);
}
