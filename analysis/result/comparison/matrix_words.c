/* Gives the rows and cells of a matrix (matrix.h) their texts and colours. */
#include <math.h>

#include "analysis/result/comparison/matrix.h"
#include "sim/scenario/designs.h"

#define TITLE_PREFIX "when " /* of a description that names its row */

const char *const matrix_shade_words[SHADES] = {
    [SHADE_NORMAL] = "as without a failure",
    [SHADE_UNDER_1S] = "under 1 s",
    [SHADE_UNDER_10S] = "under 10 s",
    [SHADE_UNDER_1MIN] = "under 1 min",
    [SHADE_LONGER] = "longer",
    [SHADE_HARM] = "lost or failed messages",
    [SHADE_UNSURE] = "undecided",
    [SHADE_PASS] = "PASS",
    [SHADE_FAIL] = "FAIL",
};

static enum matrix_shade impact_shade(struct cell_reading reading)
{
    static const double limits_s[] = {[SHADE_UNDER_1S] = 1, [SHADE_UNDER_10S] = 10, [SHADE_UNDER_1MIN] = 60};
    if (!reading_is_time(reading))
        return SHADE_HARM;
    if (!reading.is_worse)
        return isnan(reading.value.centre) ? SHADE_UNSURE : SHADE_NORMAL;
    enum matrix_shade shade = SHADE_UNDER_1S;
    while (shade < SHADE_LONGER && reading.value.centre >= limits_s[shade])
        shade++;
    return shade;
}

enum matrix_shade matrix_cell_shade(const struct fault_matrix *matrix, guint set, guint variant)
{
    enum outcome_kind outcome = matrix_outcome(matrix, set, variant);
    enum matrix_shade impact = impact_shade(matrix_reading(matrix, set, variant));
    if (outcome >= OUTCOME_FAILED)
        return SHADE_FAIL;
    if (outcome != OUTCOME_HELD)
        return impact == SHADE_HARM ? SHADE_HARM : SHADE_UNSURE;
    return matrix_has_verdict(matrix, set, variant) ? SHADE_PASS : impact;
}

static const char *description_of(const struct fault_matrix *matrix, guint set)
{
    return field_text(matrix_set(matrix, set), "description");
}

const char *matrix_set_title(const struct fault_matrix *matrix, guint set)
{
    if (set == matrix->calm)
        return "no failure";
    if (!g_str_has_prefix(description_of(matrix, set), TITLE_PREFIX))
        return matrix_set_name(matrix, set);
    const char *title = description_of(matrix, set) + strlen(TITLE_PREFIX);
    return g_str_has_prefix(title, "the ") ? title + strlen("the ") : title;
}

char *matrix_set_clause(const struct fault_matrix *matrix, guint set)
{
    if (set == matrix->calm)
        return g_strdup("without a failure");
    if (g_str_has_prefix(description_of(matrix, set), TITLE_PREFIX))
        return g_strdup(description_of(matrix, set));
    return g_strconcat("with ", matrix_set_name(matrix, set), NULL);
}

char *matrix_set_words(const struct fault_matrix *matrix, guint set)
{
    const char *description = description_of(matrix, set);
    const char *remark = g_str_has_prefix(description, TITLE_PREFIX) ? matrix_set_name(matrix, set) : description;
    return g_strconcat(matrix_set_title(matrix, set), *remark != '\0' ? "\n" : "", remark, NULL);
}

char *matrix_variant_remark(const struct fault_matrix *matrix, guint variant)
{
    const char *profile = matrix_unsupported_by(matrix, variant);
    return profile != NULL ? g_strconcat("not in ", profile, NULL) : g_strdup("");
}

char *matrix_lacking_words(const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    const char *profile = NULL;
    for (guint variant = 0; variant < matrix->variants; variant++) {
        if (matrix_unsupported_by(matrix, variant) == NULL)
            continue;
        profile = matrix_unsupported_by(matrix, variant);
        g_ptr_array_add(names, (char *)matrix_variant(matrix, variant));
    }
    if (profile == NULL)
        return NULL;
    g_autofree char *list = list_words(names);
    return g_strdup_printf("%s do%s not exist in %s", list, names->len == 1 ? "es" : "", profile);
}

/* ---- numbers ---- */

/* Formats the bound that proves an impact: the upper bound of a share, and the lower bound of anything else. */
static char *bound_words(struct json_object *point, enum measure_unit unit, struct value_range range)
{
    bool has_low = range.at_least > 0, has_high = range.at_most < (unit == MEASURE_SHARE ? 1 : INFINITY);
    bool is_upper = has_high && (unit == MEASURE_SHARE || !has_low);
    if (!is_upper && !has_low)
        return g_strdup("?");
    g_autofree char *amount = entry_amount_words(point, unit, is_upper ? range.at_most : range.at_least);
    return g_strconcat(is_upper ? "≤ " : "≥ ", amount, NULL);
}

char *matrix_number_words(struct json_object *point, enum measure_unit unit, struct interval value)
{
    if (!isfinite(value.centre))
        return g_strdup("?");
    if (estimate_is_bound(value))
        return bound_words(point, unit, value.range);
    return entry_amount_words(point, unit, value.centre);
}

char *matrix_seconds_words(double seconds)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    const char *format = "%.0f";
    if (seconds > 0 && seconds < 9.95)
        format = seconds < 0.095 ? "%.1g" : "%.1f";
    return g_strdup(g_ascii_formatd(digits, sizeof digits, format, seconds > 0 ? fmax(seconds, 0.0001) : 0));
}

char *matrix_reading_words(struct cell_reading reading)
{
    static const char *const words[MATRIX_MEASURES] = {
        [MATRIX_LOST] = "lost ",       [MATRIX_ERASED] = "erased ", [MATRIX_FORGOTTEN] = "forgot ",
        [MATRIX_DROPPED] = "dropped ", [MATRIX_FAILED] = "failed ", [MATRIX_UNFINISHED] = "unfinished ",
        [MATRIX_ANY_STOP] = "stop ",   [MATRIX_WAIT] = ""};
    if (!isfinite(reading.value.centre))
        return g_strdup("?");
    if (!reading_is_time(reading))
        return g_strdup_printf("%s%.0f", words[reading.measure], reading.value.centre);
    g_autofree char *seconds = matrix_seconds_words(reading.value.centre);
    return g_strconcat(words[reading.measure], estimate_is_bound(reading.value) ? "≥ " : "", seconds, NULL);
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

/* "max-outage 43 s > 15 s". The text of an expectation begins with its measure, as the user named it. */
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
    g_autofree char *got = matrix_number_words(point, unit, actual);
    g_autofree char *wanted = value_words_precise(unit, limit);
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
    struct cell_reading reading = matrix_reading(matrix, set, variant);
    if (matrix_untested(matrix, set, variant) != NULL && !reading.is_worse)
        return g_steal_pointer(&verdict);
    g_autofree char *number = matrix_reading_words(reading);
    return g_strconcat(number, *verdict != '\0' ? "\n" : "", verdict, NULL);
}

char *matrix_prediction_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *prediction = field(matrix_cell(matrix, set, variant), "prediction");
    if (prediction == NULL)
        return g_strdup("");
    struct cell_reading reading = {MATRIX_LOST, field_interval(prediction, "lost.estimate"), false};
    reading.value.centre = ceil(reading.value.centre);
    const char *wait = matrix_has_waits(matrix) ? "wait.estimate" : "slowest.estimate";
    if (!(reading.value.centre > 0))
        reading = (struct cell_reading){MATRIX_WAIT, field_interval(prediction, wait), false};
    g_autofree char *number = matrix_reading_words(reading);
    return g_strconcat(field_is(prediction, "agrees", "false") ? MATRIX_DIFFERS " " : "", number, NULL);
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

const char *matrix_wait_title(const struct fault_matrix *matrix)
{
    return matrix_has_waits(matrix) ? "Longest wait: stop and backlog" : "Slowest job, with its work";
}

char *matrix_legend(const struct fault_matrix *matrix)
{
    static const char *const meanings[MATRIX_MEASURES] = {
        [MATRIX_ANY_STOP] =
            "stop: the service stopped for so long, although the usual waits behind other jobs are longer.",
        [MATRIX_FORGOTTEN] = "forgot: the broker lost confirmed messages, but workers happened to have them.",
        [MATRIX_ERASED] = "erased: the log lost records that had been processed.",
        [MATRIX_DROPPED] = "dropped: jobs that a worker gave up.",
        [MATRIX_FAILED] = "failed: publishes that were rejected or never answered.",
        [MATRIX_UNFINISHED] = "unfinished: messages that still waited at the end of the run."};
    g_autoptr(GPtrArray) lines = g_ptr_array_new();
    for (guint cell = 0; cell < matrix->sets * matrix->variants; cell++) {
        const char *meaning =
            meanings[matrix_reading(matrix, cell / matrix->variants, cell % matrix->variants).measure];
        if (meaning != NULL && !g_ptr_array_find(lines, meaning, NULL))
            g_ptr_array_add(lines, (char *)meaning);
    }
    if (field_number(matrix->result, "matrix.agreement.share") < 1)
        g_ptr_array_add(lines, MATRIX_DIFFERS ": the real broker differs by more than a factor of 2, or lost messages "
                                              "where the simulator lost none.");
    g_ptr_array_add(lines, NULL);
    return g_strjoinv("\n", (char **)lines->pdata);
}

char *matrix_designs_words(const struct fault_matrix *matrix)
{
    static const char *const meanings[DESIGNS] = {
        [DESIGN_ACTIVE] = "clients use all replicas at once, and its \"leader\" is just one of them",
        [DESIGN_PASSIVE_ASYNC] = "a leader confirms a message, and then copies it",
        [DESIGN_PASSIVE_SYNC] = "a leader confirms a message when all followers have it",
        [DESIGN_QUORUM] = "a leader confirms a message when a majority has it",
        [DESIGN_NONE] = "one node has the queue",
        [DESIGN_FALLBACK] = "each message is on one node, and producers move to the next when theirs fails"};
    GString *text = g_string_new(NULL);
    for (enum design design = 0; design < DESIGNS; design++)
        if (field_member(field(matrix->result, "generated.designs"), design_names[design]) != NULL)
            g_string_append_printf(text, "%s%s: %s.", text->len > 0 ? " " : "", design_names[design], meanings[design]);
    return g_string_free(text, FALSE);
}
