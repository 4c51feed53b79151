/* Gives the cells of a matrix (matrix.h) their texts and colours, and writes the lines below it. Four variants must fit
 * 120 columns, so a number has no space before its unit. */
#include <math.h>

#include "analysis/result/comparison/matrix.h"

const char *const matrix_shade_words[SHADES] = {
    [SHADE_FULL] = "100 % available",
    [SHADE_UNDER_100] = "under 100 %",
    [SHADE_UNDER_99] = "under 99 %",
    [SHADE_UNDER_90] = "under 90 %",
    [SHADE_UNDER_50] = "under 50 %",
    [SHADE_LOSS] = "lost messages",
    [SHADE_UNSURE] = "undecided",
    [SHADE_PASS] = "PASS",
    [SHADE_FAIL] = "FAIL",
};

static enum matrix_shade impact_shade(const struct fault_matrix *matrix, guint set, guint variant)
{
    static const double floors[] = {
        [SHADE_FULL] = 1, [SHADE_UNDER_100] = 0.99, [SHADE_UNDER_99] = 0.9, [SHADE_UNDER_90] = 0.5};
    if (matrix_estimate(matrix, set, variant, MATRIX_LOST).centre > 0)
        return SHADE_LOSS;
    double availability = matrix_estimate(matrix, set, variant, MATRIX_AVAILABILITY).centre;
    if (isnan(availability))
        return SHADE_UNSURE;
    enum matrix_shade shade = SHADE_FULL;
    while (shade < SHADE_UNDER_50 && availability < floors[shade])
        shade++;
    return shade;
}

enum matrix_shade matrix_cell_shade(const struct fault_matrix *matrix, guint set, guint variant)
{
    enum outcome_kind outcome = matrix_outcome(matrix, set, variant);
    enum matrix_shade impact = impact_shade(matrix, set, variant);
    if (outcome >= OUTCOME_FAILED)
        return SHADE_FAIL;
    if (outcome != OUTCOME_HELD)
        return impact == SHADE_LOSS ? SHADE_LOSS : SHADE_UNSURE;
    return matrix_has_verdict(matrix, set, variant) ? SHADE_PASS : impact;
}

char *matrix_set_words(const struct fault_matrix *matrix, guint set)
{
    struct json_object *own = matrix_set(matrix, set);
    const char *description = field_text(own, "description");
    return g_strconcat(matrix_set_name(matrix, set), field_is(own, "stalls", "true") ? "*" : "",
                       matrix_row_is_long(matrix, set) ? "+" : "", *description != '\0' ? "\n" : "", description, NULL);
}

char *matrix_variant_remark(const struct fault_matrix *matrix, guint variant)
{
    const char *profile = matrix_unsupported_by(matrix, variant);
    return profile != NULL ? g_strconcat("not in ", profile, NULL) : g_strdup("");
}

/* ---- numbers ---- */

/* Frees `words`. */
static char *unspaced(const char *sign, char *words)
{
    g_autofree char *taken = words;
    GString *text = g_string_new(sign);
    g_string_replace(g_string_append(text, taken), " ", "", 0);
    return g_string_free(text, FALSE);
}

/* Formats the bound that proves an impact: the upper bound of a share, and the lower bound of anything else. */
static char *bound_words(struct json_object *point, enum measure_unit unit, struct value_range range)
{
    bool has_low = range.at_least > 0, has_high = range.at_most < (unit == MEASURE_SHARE ? 1 : INFINITY);
    if (has_high && (unit == MEASURE_SHARE || !has_low))
        return unspaced("≤", entry_amount_words(point, unit, range.at_most));
    return has_low ? unspaced("≥", entry_amount_words(point, unit, range.at_least)) : g_strdup("?");
}

char *matrix_number_words(struct json_object *point, enum measure_unit unit, struct interval value)
{
    if (!isfinite(value.centre))
        return g_strdup("?");
    if (estimate_is_bound(value))
        return bound_words(point, unit, value.range);
    if (unit == MEASURE_COUNT && value.centre == 0)
        return g_strdup("-");
    return unspaced("", entry_amount_words(point, unit, value.centre));
}

char *matrix_value_words(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    struct interval value = matrix_estimate(matrix, set, variant, measure);
    if (isnan(value.centre))
        return g_strdup("–");
    g_autofree char *words = rounded_words(matrix_rows[measure].unit, value.centre);
    return g_strconcat(range_high(value.centre, value.range) > value.centre ? "≥ " : "", words, NULL);
}

/* ---- cells ---- */

/* "max-outage 43s > 15s". The text of an expectation begins with its measure, as the user named it. */
static char *failure_words(struct json_object *point, struct json_object *expectation)
{
    const char *written = field_text(expectation, "text");
    enum measure_unit unit = measure_unit_at(field_text(expectation, "measure"));
    double limit = field_number(expectation, "limit");
    struct interval actual = {.centre = field_number(expectation, "actual"),
                              .low = NAN,
                              .high = NAN,
                              .range = field_range(field(expectation, "bounds"))};
    if (!(fabs(actual.centre - limit) > 0)) /* a range, a list of impacts, or a strict limit that was reached */
        return g_strdup_printf("%s, got %s", written, field_text(expectation, "got"));
    g_autofree char *got = actual.centre == 0 ? g_strdup("0") : matrix_number_words(point, unit, actual);
    g_autofree char *wanted = unspaced("", value_words_precise(unit, limit));
    bool counts_erased = g_str_equal(field_text(expectation, "measure"), "messages.lost") &&
                         field_number(point, "harm.erased.hits") > 0; /* unlike the cell's number */
    return g_strdup_printf("%.*s%s %s %c %s", (int)strcspn(written, " :"), written, counts_erased ? "+erased" : "", got,
                           actual.centre > limit ? '>' : '<', wanted);
}

static char *failures_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *point = matrix_point(matrix, set, variant), *item;
    GString *text = g_string_new(outcome_rows[OUTCOME_FAILED].shown);
    guint count = 0;
    for (guint i = 0; (item = field_item(point, "broken", i)) != NULL; i++)
        if (field_is(item, "violation", "true"))
            g_string_append_printf(text, "%s %s violated", count++ > 0 ? "," : "", field_text(item, "property"));
    for (guint i = 0; (item = matrix_failure(matrix, set, variant, i)) != NULL; i++) {
        g_autofree char *words = failure_words(point, item);
        g_string_append_printf(text, "%s %s", count++ > 0 ? "," : "", words);
    }
    return g_string_free(text, FALSE);
}

char *matrix_verdict_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    enum outcome_kind outcome = matrix_outcome(matrix, set, variant);
    if (matrix_point(matrix, set, variant) == NULL)
        return g_strdup("cannot run");
    if (outcome >= OUTCOME_FAILED)
        return failures_words(matrix, set, variant);
    if (matrix_untested(matrix, set, variant) != NULL)
        return g_strdup("not tested");
    return g_strdup(matrix_has_verdict(matrix, set, variant) ? outcome_rows[outcome].shown : "");
}

char *matrix_cell_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    g_autofree char *verdict = matrix_verdict_words(matrix, set, variant);
    enum matrix_shade impact = impact_shade(matrix, set, variant);
    if (matrix_untested(matrix, set, variant) != NULL && (impact == SHADE_FULL || impact == SHADE_UNSURE))
        return g_steal_pointer(&verdict);
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < MATRIX_SHOWN; i++) {
        g_autofree char *number =
            matrix_number_words(matrix_point(matrix, set, variant), matrix_rows[matrix_shown[i]].unit,
                                matrix_estimate(matrix, set, variant, matrix_shown[i]));
        g_string_append_printf(text, "%s%s", i > 0 ? MATRIX_JOINT : "", number);
    }
    if (*verdict != '\0')
        g_string_append_printf(text, "\n%s", verdict);
    if (matrix_runs(matrix, set, variant) < field_number(matrix->result, "runs"))
        g_string_append_printf(text, "%s(%.0f runs)", *verdict != '\0' ? " " : "\n", matrix_runs(matrix, set, variant));
    return g_string_free(text, FALSE);
}

char *matrix_prediction_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < MATRIX_SHOWN && field(matrix_cell(matrix, set, variant), "prediction") != NULL; i++) {
        struct json_object *predicted = matrix_prediction(matrix, set, variant, matrix_shown[i]);
        g_autofree char *number =
            matrix_number_words(matrix_point(matrix, set, variant), matrix_rows[matrix_shown[i]].unit,
                                field_interval(predicted, "estimate"));
        g_string_append_printf(text, "%s%s%s", i > 0 ? MATRIX_JOINT : "",
                               field_is(predicted, "agrees", "false") ? MATRIX_DIFFERS : "", number);
    }
    return g_string_free(text, FALSE);
}

/* ---- the lines below the table ---- */

char *matrix_runs_words(const struct fault_matrix *matrix)
{
    double most = field_number(matrix->result, "runs"), fewest = most;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++)
            fewest = fmin(fewest, matrix_runs(matrix, set, variant));
    return fewest < most ? g_strdup_printf("%.0f to %.0f runs", fewest, most)
                         : g_strdup_printf("%.0f run%s", most, plural_ending(most));
}

char *matrix_agreement_words(const struct fault_matrix *matrix)
{
    struct json_object *agreement = field(matrix->result, "matrix.agreement");
    double compared = field_number(agreement, "compared"), agreeing = field_number(agreement, "agreeing");
    return compared > 0 ? g_strdup_printf("The simulator agrees in %.0f of %.0f tested cell%s (%.0f %%).", agreeing,
                                          compared, plural_ending(compared), 100 * agreeing / compared)
                        : NULL;
}

#define DIFFERS_LEGEND                                                                                                 \
    "\n" MATRIX_DIFFERS                                                                                                \
    ": the real broker differs by more than a factor of 2, or lost messages where the simulator lost none."

char *matrix_legend(const struct fault_matrix *matrix)
{
    double runs = field_number(matrix->result, "runs");
    g_autofree char *count = matrix_runs_words(matrix);
    bool stalls = false, of_one_run = false;
    for (guint set = 0; set < matrix->sets; set++) {
        stalls |= field_is(matrix_set(matrix, set), "stalls", "true");
        for (guint variant = 0; variant < matrix->variants; variant++)
            of_one_run |= field(matrix_failure(matrix, set, variant, 0), "seed") != NULL;
    }
    return g_strdup_printf("Means of %s%s. avail: worse of publishing and delivery. slowest: slowest job.%s%s", count,
                           of_one_run && runs > 1 ? "; a FAIL shows one" : "", stalls ? " *With a backlog." : "",
                           field_number(matrix->result, "matrix.agreement.share") < 1 ? DIFFERS_LEGEND : "");
}

static double amount_of(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    return fmax(matrix_estimate(matrix, set, variant, measure).centre, 0);
}

static bool variants_differ(const struct fault_matrix *matrix, enum matrix_measure measure)
{
    for (guint set = 0; set < matrix->sets; set++) {
        double lowest = INFINITY, highest = 0;
        guint ran = 0;
        for (guint variant = 0; variant < matrix->variants; variant++) {
            if (matrix_point(matrix, set, variant) == NULL)
                continue;
            ran++;
            lowest = fmin(lowest, amount_of(matrix, set, variant, measure));
            highest = fmax(highest, amount_of(matrix, set, variant, measure));
        }
        lowest = ran > 1 ? lowest : 0;
        if (highest > MATRIX_MATERIAL * lowest && highest - lowest >= matrix_rows[measure].minor)
            return true;
    }
    return false;
}

/* "active 538, quorum 100", or "" if no variant has the impact. */
static char *peaks_words(const struct fault_matrix *matrix, enum matrix_measure measure)
{
    GString *text = g_string_new(NULL);
    for (guint variant = 0; variant < matrix->variants; variant++) {
        double peak = 0;
        for (guint set = 0; set < matrix->sets; set++)
            peak = fmax(peak, amount_of(matrix, set, variant, measure));
        g_autofree char *amount = rounded_words(MEASURE_COUNT, peak);
        if (peak > 0)
            g_string_append_printf(text, "%s%s %s", text->len > 0 ? ", " : "", matrix_variant(matrix, variant), amount);
    }
    return g_string_free(text, FALSE);
}

/* A message that the broker forgot, dropped or never finished matters even if all variants share it. */
char *matrix_further_words(const struct fault_matrix *matrix)
{
    enum { ALWAYS_SHOWN = 4 };
    static const enum matrix_measure further[] = {MATRIX_FORGOTTEN,  MATRIX_ERASED, MATRIX_DROPPED,
                                                  MATRIX_UNFINISHED, MATRIX_FAILED, MATRIX_REORDERED,
                                                  MATRIX_DIVERGENT};
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(further); i++) {
        g_autofree char *peaks = peaks_words(matrix, further[i]);
        if (*peaks != '\0' && (i < ALWAYS_SHOWN || variants_differ(matrix, further[i])))
            g_string_append_printf(text, "%s%s: %s", text->len > 0 ? "; " : "At worst, ", matrix_rows[further[i]].words,
                                   peaks);
    }
    return g_string_free(g_string_append(text, text->len > 0 ? "." : ""), FALSE);
}
