/* Sums up each variant of a table of failures: its loss, availability, latency and cost. */
#include <math.h>

#include "analysis/report/matrix/report_matrix.h"
#include "analysis/text/loss_gaps.h"

#define SECONDS_PER_DAY 86400

struct overview {
    const struct fault_matrix *matrix;
    struct page_table *table;
    const char *topic; /* for the next row; "": it continues the topic above */
};

/* Adds a row, and takes its cells (char*). A row without `always` is left out if each cell is "none" or "–". */
static void row_add(struct overview *overview, const char *name, GPtrArray *cells, bool always)
{
    g_autoptr(GPtrArray) own = cells;
    g_ptr_array_set_free_func(own, g_free);
    for (guint i = 0; i < own->len; i++)
        always |= !g_str_equal(own->pdata[i], "none") && !g_str_equal(own->pdata[i], "–");
    if (!always)
        return;
    cell_add(overview->table, overview->topic);
    cell_add(overview->table, name);
    for (guint i = 0; i < own->len; i++)
        cell_add(overview->table, own->pdata[i]);
    overview->topic = "";
}

/* ---- counts of failures ---- */

typedef bool cell_test(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure);

static bool occurs(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    return matrix_estimate(matrix, set, variant, measure).centre > 0;
}

static bool only_forgets(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    return matrix_reading(matrix, set, variant).measure == measure;
}

/* No setting outlasts the loss of all disks. There, only the runs show whether a design refills them in time. */
static bool may_lose(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure)
{
    const char *risk = field_text_or_null(matrix_cell(matrix, set, variant), "risk");
    return (risk != NULL && loss_gap_named(risk) != GAP_WIPED) ||
           measure_is_loss(matrix_reading(matrix, set, variant).measure);
}

static bool passes(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure)
{
    return matrix_outcome(matrix, set, variant) == OUTCOME_HELD;
}

static void count_row_add(struct overview *overview, const char *name, cell_test *test, enum matrix_measure measure,
                          bool always)
{
    const struct fault_matrix *matrix = overview->matrix;
    GPtrArray *cells = g_ptr_array_new();
    for (guint variant = 0; variant < matrix->variants; variant++) {
        guint counted = 0, hits = 0;
        for (guint set = 0; set < matrix->sets; set++) {
            bool is_failure = set != matrix->calm, hit = is_failure && test(matrix, set, variant, measure);
            counted += hit || (is_failure && matrix_untested(matrix, set, variant) == NULL);
            hits += hit;
        }
        if (test == occurs && occurs(matrix, matrix->calm, variant, measure))
            g_ptr_array_add(cells, g_strdup("always"));
        else if (hits > 0)
            g_ptr_array_add(cells, g_strdup_printf("%u of %u", hits, counted));
        else
            g_ptr_array_add(cells, g_strdup(counted > 0 ? "none" : "–"));
    }
    row_add(overview, name, cells, always);
}

static void rpo_add(struct overview *overview)
{
    GPtrArray *cells = g_ptr_array_new();
    for (guint variant = 0; variant < overview->matrix->variants; variant++) {
        double most_s = 0;
        for (guint set = 0; set < overview->matrix->sets; set++)
            most_s =
                fmax(most_s, scorecard_stored(matrix_point(overview->matrix, set, variant)).scores[SCORE_RPO].worst);
        g_autofree char *seconds = matrix_seconds_words(most_s);
        g_ptr_array_add(cells, most_s > 0 ? g_strconcat(seconds, " s", NULL) : g_strdup("–"));
    }
    row_add(overview, "worst RPO of a failover", cells, false);
}

static void loss_add(struct overview *overview)
{
    overview->topic = "Loss";
    count_row_add(overview, "failures that lost messages", occurs, MATRIX_LOST, true);
    count_row_add(overview, "erased processed ones", occurs, MATRIX_ERASED, false);
    count_row_add(overview, "forgot ones that workers had", only_forgets, MATRIX_FORGOTTEN, false);
    if (matrix_has_waits(overview->matrix))
        count_row_add(overview, "can lose them, by the settings", may_lose, MATRIX_LOST, true);
    rpo_add(overview);
    count_row_add(overview, "duplicated them", occurs, MATRIX_DUPLICATED, true);
    count_row_add(overview, "reordered them", occurs, MATRIX_REORDERED, false);
    count_row_add(overview, "dropped them", occurs, MATRIX_DROPPED, false);
    count_row_add(overview, "left them unfinished", occurs, MATRIX_UNFINISHED, false);
    count_row_add(overview, "made publishes fail", occurs, MATRIX_FAILED, false);
}

/* ---- availability ---- */

static char *stop_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct interval stop = matrix_estimate(matrix, set, variant, MATRIX_ANY_STOP);
    struct json_object *value = matrix_value(matrix, set, variant, MATRIX_ANY_STOP);
    if (isnan(stop.centre) || matrix_untested(matrix, set, variant) != NULL)
        return g_strdup("–");
    if (stop.centre == 0)
        return g_strdup("none");
    g_autofree char *least = matrix_seconds_words(value != NULL ? field_number(value, "least") : stop.centre);
    g_autofree char *most = matrix_seconds_words(value != NULL ? field_number(value, "most") : stop.centre);
    if (estimate_is_bound(stop))
        return g_strdup_printf("≥ %s s", least);
    return g_str_equal(least, most) ? g_strdup_printf("%s s", most) : g_strdup_printf("%s-%s s", least, most);
}

/* A percentage of a run would depend on its length, so this one is for a stated rate of failures. */
static char *uptime_words(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct interval stop = matrix_estimate(matrix, set, variant, MATRIX_ANY_STOP);
    if (isnan(stop.centre) || matrix_untested(matrix, set, variant) != NULL)
        return g_strdup("–");
    g_autofree char *share = rounded_words(MEASURE_SHARE, fmax(1 - stop.centre / SECONDS_PER_DAY, 0));
    return g_strconcat(estimate_is_bound(stop) ? "≤ " : "", share, NULL);
}

static void availability_add(struct overview *overview)
{
    const struct fault_matrix *matrix = overview->matrix;
    guint set = matrix_main_set(matrix);
    if (set == matrix->sets)
        return;
    GPtrArray *stops = g_ptr_array_new(), *uptimes = g_ptr_array_new();
    for (guint variant = 0; variant < matrix->variants; variant++) {
        g_ptr_array_add(stops, stop_words(matrix, set, variant));
        g_ptr_array_add(uptimes, uptime_words(matrix, set, variant));
    }
    g_autofree char *clause = matrix_set_clause(matrix, set), *name = g_strconcat("stop ", clause, NULL);
    overview->topic = "Availability";
    row_add(overview, name, stops, true);
    row_add(overview, "if only that happens, once a day", uptimes, false);
}

/* ---- latency and cost, without faults ---- */

static char *number_words(double number)
{
    return isnan(number) ? g_strdup("–") : rounded_words(MEASURE_NUMBER, number);
}

static char *pair_words(double one, double other)
{
    g_autofree char *first = number_words(one), *second = number_words(other);
    return isnan(one) ? g_steal_pointer(&first) : g_strconcat(first, " / ", second, NULL);
}

static double calm_score(const struct fault_matrix *matrix, guint variant, enum score_id row)
{
    struct scorecard card = scorecard_stored(matrix_point(matrix, matrix->calm, variant));
    scorecard_until_success(&card);
    return card.scores[row].value.centre;
}

static void latency_add(struct overview *overview, const char *name, enum score_id median, enum score_id p99)
{
    const struct fault_matrix *matrix = overview->matrix;
    double longest_s = 0;
    for (guint variant = 0; variant < matrix->variants; variant++)
        longest_s = fmax(longest_s, calm_score(matrix, variant, median));
    double factor = longest_s < 1 ? 1000 : 1;
    GPtrArray *cells = g_ptr_array_new();
    for (guint variant = 0; variant < matrix->variants; variant++)
        g_ptr_array_add(
            cells, pair_words(factor * calm_score(matrix, variant, median), factor * calm_score(matrix, variant, p99)));
    g_autofree char *label = g_strdup_printf("%s: median / p99, %s", name, factor > 1 ? "ms" : "s");
    row_add(overview, label, cells, false);
}

static void cost_add(struct overview *overview)
{
    const struct fault_matrix *matrix = overview->matrix;
    GPtrArray *costs = g_ptr_array_new(), *crossings = g_ptr_array_new();
    for (guint variant = 0; variant < matrix->variants; variant++) {
        double crossing_bytes = calm_score(matrix, variant, SCORE_CROSS_ZONE);
        g_ptr_array_add(costs, pair_words(matrix_estimate(matrix, matrix->calm, variant, MATRIX_BYTES).centre,
                                          matrix_estimate(matrix, matrix->calm, variant, MATRIX_FSYNCS).centre));
        g_ptr_array_add(crossings, number_words(crossing_bytes > 0 ? crossing_bytes : NAN));
    }
    overview->topic = "Cost";
    row_add(overview, "bytes / fsyncs per message", costs, false);
    row_add(overview, "bytes between zones", crossings, false);
}

void matrix_overview_add(struct report *report, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) setup = field_texts(matrix->result, "shared_setup");
    g_autofree char *list = list_words(setup), *designs = matrix_designs_words(matrix);
    g_autofree char *caption = g_strconcat("Loss and availability under failures, and latency and cost without one.",
                                           *designs != '\0' ? " " : "", designs, NULL);
    struct overview overview = {matrix, matrix_table_add(report, matrix, caption, (const char *[]){"", list, NULL}),
                                ""};
    if (matrix_has_expectations(matrix)) {
        overview.topic = "Verdict";
        count_row_add(&overview, "failures that pass", passes, MATRIX_LOST, true);
    }
    loss_add(&overview);
    availability_add(&overview);
    overview.topic = "Latency";
    latency_add(&overview, "confirm", SCORE_CONFIRM_MEDIAN, SCORE_CONFIRM_P99);
    latency_add(&overview, "end to end", SCORE_END_TO_END_MEDIAN, SCORE_END_TO_END_P99);
    cost_add(&overview);
}
