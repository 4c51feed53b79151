/* Sums up a matrix with a sentence on what each variant gains and costs. Every loss is reported. Any other claim needs
 * a significant difference, which the result lists as `worse_than`, and no claim compares a cell that its faults have
 * missed. If a large difference is not significant, a last sentence says that the runs are too few. */
#include <math.h>

#include "analysis/report/matrix/report_matrix.h"

static guint failure_count(const struct fault_matrix *matrix)
{
    return matrix->sets - (matrix->calm < matrix->sets);
}

static bool is_tested_failure(const struct fault_matrix *matrix, guint set, guint variant)
{
    return set != matrix->calm && matrix_untested(matrix, set, variant) == NULL;
}

static bool is_worse(const struct fault_matrix *matrix, guint set, guint variant, guint other,
                     enum matrix_measure measure)
{
    g_autoptr(GPtrArray) better = field_texts(matrix_value(matrix, set, variant, measure), "worse_than");
    return g_ptr_array_find_with_equal_func(better, matrix_variant(matrix, other), g_str_equal, NULL);
}

static bool is_behind(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    return field_count(matrix_value(matrix, set, variant, measure), "worse_than") > 0;
}

static double impact_of(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    double value = matrix_estimate(matrix, set, variant, measure).centre;
    return measure == MATRIX_AVAILABILITY ? 1 - value : value;
}

/* Whether it has the best mean or nearly so, and is significantly better than at least half of the others. */
static bool is_ahead(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    const double near = 1.05;
    guint beaten = 0;
    for (guint other = 0; other < matrix->variants; other++) {
        if (impact_of(matrix, set, variant, measure) >
            near * impact_of(matrix, set, other, measure) + matrix_rows[measure].minor)
            return false;
        beaten += is_worse(matrix, set, other, variant, measure);
    }
    return beaten > 0 && 2 * beaten >= matrix->variants - 1;
}

static bool loses(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    return matrix_estimate(matrix, set, variant, measure).centre > 0;
}

struct tally { /* of the failures in which a variant meets a condition */
    guint count;
    guint worst_set; /* among them */
    double worst;    /* its mean */
};

typedef bool cell_condition(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure);

static struct tally tally_of(const struct fault_matrix *matrix, guint variant, enum matrix_measure measure,
                             cell_condition *condition)
{
    struct tally tally = {.worst = NAN};
    for (guint set = 0; set < matrix->sets; set++) {
        if (set == matrix->calm || !condition(matrix, set, variant, measure))
            continue;
        if (tally.count++ == 0 ||
            impact_of(matrix, set, variant, measure) > impact_of(matrix, tally.worst_set, variant, measure)) {
            tally.worst_set = set;
            tally.worst = matrix_estimate(matrix, set, variant, measure).centre;
        }
    }
    return tally;
}

/* ---- one variant ---- */

struct balance {
    const struct fault_matrix *matrix;
    guint variant;
    GPtrArray *gains, *costs; /* clauses */
};

/* With expectations, the first question is whether a variant meets them. */
static void verdicts_weigh(struct balance *balance)
{
    guint passed = 0, failed = 0, judged = 0;
    for (guint set = 0; set < balance->matrix->sets; set++) {
        enum matrix_shade shade = matrix_cell_shade(balance->matrix, set, balance->variant);
        judged += matrix_has_verdict(balance->matrix, set, balance->variant);
        passed += shade == SHADE_PASS;
        failed += shade == SHADE_FAIL;
    }
    if (failed > 0)
        g_ptr_array_add(balance->costs, g_strdup_printf("failed %u cell%s", failed, plural_ending(failed)));
    else if (passed > 0 && passed == judged)
        g_ptr_array_add(balance->gains, g_strdup("met every expectation"));
}

static void loss_weigh(struct balance *balance)
{
    const struct fault_matrix *matrix = balance->matrix;
    struct tally lost = tally_of(matrix, balance->variant, MATRIX_LOST, loses);
    bool when_calm = loses(matrix, matrix->calm, balance->variant, MATRIX_LOST);
    guint tested = 0, forgot = 0, failures = failure_count(matrix);
    for (guint set = 0; set < matrix->sets; set++) {
        tested += is_tested_failure(matrix, set, balance->variant);
        forgot += loses(matrix, set, balance->variant, MATRIX_FORGOTTEN) ||
                  loses(matrix, set, balance->variant, MATRIX_ERASED);
    }
    g_autofree char *most = rounded_words(MEASURE_COUNT, lost.worst);
    if (when_calm)
        g_ptr_array_add(balance->costs, g_strdup("lost messages even without a fault"));
    else if (lost.count > 0)
        g_ptr_array_add(balance->costs,
                        g_strdup_printf("lost messages in %u of %u failure%s (%s with %s)", lost.count, failures,
                                        plural_ending(failures), most, matrix_set_name(matrix, lost.worst_set)));
    else if (forgot > 0)
        g_ptr_array_add(balance->costs,
                        g_strdup_printf("forgot confirmed messages in %u failure%s, although workers had them", forgot,
                                        plural_ending(forgot)));
    else if (tested == failures)
        g_ptr_array_add(balance->gains, g_strdup("lost nothing"));
    else if (tested > 0)
        g_ptr_array_add(balance->gains,
                        g_strdup_printf("lost nothing in the %u tested failure%s", tested, plural_ending(tested)));
}

/* Adds a cost if the variant was worse than another one. Returns whether it did. */
static bool drawback_weigh(struct balance *balance, enum matrix_measure measure, const char *verb)
{
    struct tally behind = tally_of(balance->matrix, balance->variant, measure, is_behind);
    g_autofree char *worst = rounded_words(matrix_rows[measure].unit, behind.worst);
    if (is_behind(balance->matrix, balance->matrix->calm, balance->variant, measure))
        g_ptr_array_add(balance->costs, g_strconcat(verb, " even without a fault", NULL));
    else if (behind.count > 0)
        g_ptr_array_add(balance->costs, g_strdup_printf("%s in %u failure%s (%s with %s)", verb, behind.count,
                                                        plural_ending(behind.count), worst,
                                                        matrix_set_name(balance->matrix, behind.worst_set)));
    else
        return false;
    return true;
}

/* Downtime, stops and slow jobs have the same cause, so the first one that differs speaks for all. */
static void availability_weigh(struct balance *balance)
{
    guint ahead = tally_of(balance->matrix, balance->variant, MATRIX_AVAILABILITY, is_ahead).count;
    if (ahead > 0)
        g_ptr_array_add(balance->gains,
                        g_strdup_printf("had the best availability in %u failure%s", ahead, plural_ending(ahead)));
    if (drawback_weigh(balance, MATRIX_AVAILABILITY, "was less available") || ahead > 0 ||
        drawback_weigh(balance, MATRIX_STOP, "stopped longer"))
        return;
    drawback_weigh(balance, MATRIX_SLOWEST, "had slower jobs");
}

static void costs_weigh(struct balance *balance)
{
    static const char *const verbs[MATRIX_COSTS_END] = {[MATRIX_CONFIRM] = "confirmed more slowly",
                                                        [MATRIX_END_TO_END] = "took longer from end to end",
                                                        [MATRIX_BYTES] = "sent more bytes"};
    const struct fault_matrix *matrix = balance->matrix;
    if (is_ahead(matrix, matrix->calm, balance->variant, MATRIX_CONFIRM))
        g_ptr_array_add(balance->gains, g_strdup("confirmed fastest"));
    for (enum matrix_measure cost = MATRIX_IMPACTS; cost < MATRIX_COSTS_END; cost++)
        if (verbs[cost] != NULL && is_behind(matrix, matrix->calm, balance->variant, cost))
            g_ptr_array_add(balance->costs, g_strdup(verbs[cost]));
}

/* "lost nothing, but confirmed more slowly". The text is empty if nothing is known about the variant. */
static char *balance_words(const struct fault_matrix *matrix, guint variant)
{
    enum { COSTS_MAX = 3 };
    g_autoptr(GPtrArray) gains = g_ptr_array_new_with_free_func(g_free), costs = g_ptr_array_new_with_free_func(g_free);
    struct balance balance = {.matrix = matrix, .variant = variant, .gains = gains, .costs = costs};
    if (matrix_unsupported_by(matrix, variant) != NULL)
        g_ptr_array_add(costs, g_strconcat("does not exist in ", matrix_unsupported_by(matrix, variant), NULL));
    verdicts_weigh(&balance);
    loss_weigh(&balance);
    availability_weigh(&balance);
    drawback_weigh(&balance, MATRIX_DUPLICATED, "had more duplicates");
    costs_weigh(&balance);
    g_ptr_array_set_size(costs, (gint)MIN(costs->len, COSTS_MAX));
    g_autofree char *good = names_words(gains, G_MAXUINT), *bad = names_words(costs, G_MAXUINT);
    return g_strconcat(good, gains->len > 0 && costs->len > 0 ? ", but " : "", bad, NULL);
}

/* ---- differences that the runs cannot decide ---- */

/* Whether a variant looks worse than another in this row, although no test shows that it is worse than any. */
static bool row_is_undecided(const struct fault_matrix *matrix, guint set, enum matrix_measure measure)
{
    for (guint i = 0; i < matrix->variants * matrix->variants; i++) {
        guint one = i / matrix->variants, other = i % matrix->variants;
        if (!is_tested_failure(matrix, set, one) || !is_tested_failure(matrix, set, other))
            continue;
        double impact = impact_of(matrix, set, one, measure);
        if (impact >= matrix_rows[measure].minor && impact > MATRIX_MATERIAL * impact_of(matrix, set, other, measure) &&
            matrix_value(matrix, set, one, measure) != NULL && !is_behind(matrix, set, one, measure))
            return true;
    }
    return false;
}

/* A variant that has lost significantly more in one row needs no further proof in the others. */
static bool loss_is_undecided(const struct fault_matrix *matrix)
{
    bool differs = false, significant = false;
    for (guint set = 0; set < matrix->sets; set++)
        differs |= row_is_undecided(matrix, set, MATRIX_LOST);
    for (guint variant = 0; variant < matrix->variants; variant++)
        significant |= tally_of(matrix, variant, MATRIX_LOST, is_behind).count > 0;
    return differs && !significant;
}

static void undecided_add(struct report *report, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new_with_free_func(g_free);
    guint rows = 0;
    for (guint set = 0; set < matrix->sets; set++)
        rows += row_is_undecided(matrix, set, MATRIX_AVAILABILITY);
    if (loss_is_undecided(matrix))
        g_ptr_array_add(open, g_strdup("the losses"));
    if (rows > 0)
        g_ptr_array_add(open, g_strdup_printf("the availability in %u failure%s", rows, plural_ending(rows)));
    g_autofree char *list = list_words(open);
    if (open->len > 0)
        report_add(report, BLOCK_ANSWER, "The runs are too few to rank %s: raise --runs.", list);
}

static guint rows_with_loss(const struct fault_matrix *matrix, guint variant)
{
    return tally_of(matrix, variant, MATRIX_LOST, loses).count + loses(matrix, matrix->calm, variant, MATRIX_LOST);
}

static gint most_losses_first(gconstpointer a, gconstpointer b, gpointer matrix)
{
    return (gint)rows_with_loss(matrix, *(const guint *)b) - (gint)rows_with_loss(matrix, *(const guint *)a);
}

/* Variants with the same gains and costs share a sentence. */
void matrix_summary_add(struct report *report, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) balances = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) order = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint variant = 0; variant < matrix->variants; variant++) {
        char *own = balance_words(matrix, variant);
        if (*own != '\0' && !g_ptr_array_find_with_equal_func(balances, own, g_str_equal, NULL))
            g_array_append_val(order, variant);
        g_ptr_array_add(balances, own);
    }
    g_array_sort_with_data(order, most_losses_first, (gpointer)matrix);
    for (guint i = 0; i < order->len; i++) {
        guint variant = g_array_index(order, guint, i);
        g_autoptr(GPtrArray) names = g_ptr_array_new();
        for (guint other = variant; other < matrix->variants; other++)
            if (g_str_equal(balances->pdata[other], balances->pdata[variant]))
                g_ptr_array_add(names, (gpointer)matrix_variant(matrix, other));
        g_autofree char *list = names_words(names, G_MAXUINT);
        *list = g_ascii_toupper(*list);
        report_harm(report, rows_with_loss(matrix, variant) > 0 ? SEVERITY_LOST : SEVERITY_NONE, "%s %s.", list,
                    (const char *)balances->pdata[variant]);
    }
    undecided_add(report, matrix);
}
