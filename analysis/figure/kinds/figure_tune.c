/* Writes the gnuplot data with which `crashq plot` shows a result of `crashq tune`, the search for the best settings.
 * The figure has the optimised measure of each tried combination of settings (candidate), in the order of their
 * rank. Below it, rows of the scorecard compare the winner with the present settings. */
#include <math.h>

#include "analysis/figure/main_measures.h"
#include "analysis/figure/run_dots.h"
#include "sim/scenario/load.h"

enum { CANDIDATES_MAX = 20 };

struct ranking {
    struct drawing *drawing;
    GPtrArray *rows, *remarks, *outcomes;
    struct axis axis;
    guint styles[2 + CANDIDATES_MAX]; /* by row: 1 + the index of its outcome */
};

static void rank_add(struct ranking *ranking, const char *name, const char *outcome, struct interval interval)
{
    struct drawing *drawing = ranking->drawing;
    bool measured = !isnan(interval.centre);
    const char *shown = g_str_equal(outcome, "untested") ? "not judged" : outcome;
    interval = interval_possible(ranking->axis.unit, interval);
    g_ptr_array_add(ranking->rows, g_strdup(name));
    g_ptr_array_add(ranking->remarks, measured ? g_strdup("") : g_strconcat(shown, ", no value", NULL));
    table_text(drawing, name);
    table_text(drawing, outcome);
    table_position(drawing, ranking->rows->len);
    ranking->styles[ranking->rows->len - 1] = measured ? text_index(ranking->outcomes, shown) + 1 : 0;
    table_position(drawing, ranking->styles[ranking->rows->len - 1]);
    table_interval(drawing, &interval);
    table_row_end(drawing);
    axis_interval(&ranking->axis, &interval);
}

static char *candidate_name(struct json_object *candidate, const GPtrArray *keys)
{
    GString *name = g_string_new(NULL);
    for (guint i = 0; i < keys->len; i++)
        g_string_append_printf(name, "%s%s", i > 0 ? ", " : "", field_text(field(candidate, "values"), keys->pdata[i]));
    return g_string_free(name, FALSE);
}

struct candidate_runs {
    struct json_object *list;
    const char *names[4];                        /* of the measure and its bounds; ends with NULL */
    struct result_variant shown[CANDIDATES_MAX]; /* only their measures are set */
};

static bool row_has_values(const struct csv_row *row, struct json_object *values)
{
    for (guint i = 0; i < row->names->len; i++) {
        const char *value = field_text_or_null(values, row->names->pdata[i]);
        if (value != NULL && !vary_number_is_of(row->fields->pdata[i], value))
            return false;
    }
    return values != NULL;
}

static const char *candidate_run_read(void *context, const struct csv_row *row)
{
    struct candidate_runs *runs = context;
    bool wanted = g_strv_contains(runs->names, row->texts[RUNS_MEASURE]) && !isnan(row->numbers[RUNS_VALUE]);
    for (guint i = 0; wanted && i < CANDIDATES_MAX; i++)
        if (row_has_values(row, field(field_item(runs->list, "", i), "values")))
            result_value_add(&runs->shown[i], row->texts[RUNS_MEASURE],
                             g_ascii_strtoull(row->texts[RUNS_SEED], NULL, 10), row->numbers[RUNS_VALUE]);
    return NULL;
}

/* runs.csv has the runs of the search, but not the final test in the first `tested` rows. */
static int candidate_dots_write(struct ranking *ranking, const struct results *results, const char *path, guint tested)
{
    struct json_object *result = results->trees->pdata[0];
    const char *directory = results->directories->pdata[0];
    g_autofree char *file = g_build_filename(directory, runs_layout.file, NULL);
    g_autofree char *low = g_strconcat("bounded.", path, ".at_least", NULL);
    g_autofree char *high = g_strconcat("bounded.", path, ".at_most", NULL);
    struct candidate_runs runs = {.list = field(result, "candidates"), .names = {path, low, high, NULL}};
    for (guint i = 0; i < CANDIDATES_MAX; i++)
        runs.shown[i].measures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    int status = EXIT_HELD;
    if (g_file_test(file, G_FILE_TEST_EXISTS))
        status = stored_csv_read(directory, stored_json_format(result), &runs_layout, candidate_run_read, &runs);
    struct run_dots dots = run_dots_begin(CANDIDATES_MAX);
    dots.block = "runs";
    for (guint i = 0; i < CANDIDATES_MAX; i++) {
        g_autofree char *position = g_strdup_printf("%u %u", tested + i + 1, ranking->styles[tested + i]);
        run_dots_add(&dots, position, &runs.shown[i], path, &ranking->axis);
        g_hash_table_unref(runs.shown[i].measures);
    }
    run_dots_end(&dots, ranking->drawing);
    return status;
}

void settings_heading_write(struct drawing *drawing, const GPtrArray *keys)
{
    g_autofree const char **paths = g_new0(const char *, keys->len + 1);
    g_autoptr(GString) heading = g_string_new(NULL);
    for (guint i = 0; i < keys->len; i++)
        paths[i] = keys->pdata[i];
    for (guint i = 0; i < keys->len; i++) {
        g_autofree char *words = setting_words(drawing, paths, i);
        g_string_append_printf(heading, "%s%s", i > 0 ? ", " : "", words);
    }
    script_take(drawing->script, "heading", axis_label(drawing, 'y', heading->str, ""));
}

static void winner_write(struct drawing *drawing, struct json_object *result, const char *tuned, GArray *limits)
{
    struct json_object *winner = field(result, "winner");
    const struct scorecard cards[] = {scorecard_read(winner), scorecard_read(field(winner, "present"))};
    g_autoptr(GPtrArray) named = answer_paths(cards, G_N_ELEMENTS(cards), result, limits), paths = g_ptr_array_new();
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) scores = g_array_new(FALSE, FALSE, sizeof(struct score));
    text_index(names, "winner");
    text_index(names, "current settings");
    for (guint i = 0; i < named->len; i++) {
        const struct score_row *row = score_row_at(named->pdata[i]);
        if (row == NULL || g_str_equal(row->path, tuned) || isnan(cards->scores[row - score_rows].value.centre))
            continue;
        g_ptr_array_add(paths, named->pdata[i]);
        for (size_t card = 0; card < G_N_ELEMENTS(cards); card++)
            g_array_append_val(scores, cards[card].scores[row - score_rows]);
    }
    if (paths->len > 0)
        score_panels_write(drawing, names, paths, &g_array_index(scores, struct score, 0), limits, NULL);
    else
        g_string_append(drawing->script, "panels = 0\n");
}

int figure_tune(struct drawing *drawing, const struct results *results)
{
    struct json_object *result = results->trees->pdata[0], *winner = field(result, "winner");
    const char *path = field_text_or_null(result, "tune.measure");
    if (field(result, "choice") != NULL) {
        figure_refuse(drawing, "'tune --faults' skips runs, so it has no plot: use 'compare' with the same options");
        return EXIT_USAGE;
    }
    if (path == NULL || results->trees->len > 1 || drawing->measures != NULL) {
        figure_refuse(drawing, "the 'tune' plot shows one result of 'crashq tune', and only its measure");
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) keys = field_keys(field_item(result, "candidates", 0), "values");
    g_autoptr(GPtrArray) rows = g_ptr_array_new_with_free_func(g_free),
                         remarks = g_ptr_array_new_with_free_func(g_free),
                         outcomes = g_ptr_array_new_with_free_func(g_free);
    struct ranking ranking = {drawing, rows, remarks, outcomes, .axis = {.unit = measure_unit_at(path), .ticks = 5}};
    guint count = field_count(result, "candidates");
    table_begin(drawing, "candidates", "candidate,outcome,value,low,high");
    if (winner != NULL) {
        rank_add(&ranking, "winner", "on fresh seeds", field_interval(winner, "confirmed"));
        rank_add(&ranking, "current settings", "on fresh seeds", field_interval(winner, "before"));
        g_free(rows->pdata[0]); /* the legend calls the same candidate the winner */
        rows->pdata[0] = candidate_name(winner, keys);
    }
    guint tested = rows->len;
    bool dropped = false;
    for (guint i = 0; i < MIN(count, CANDIDATES_MAX); i++) {
        struct json_object *candidate = field_item(result, "candidates", i);
        g_autofree char *name = candidate_name(candidate, keys);
        rank_add(&ranking, name, field_text(candidate, "outcome"), field_interval(candidate, "interval"));
        dropped = dropped || field_is(candidate, "outcome", "dropped");
    }
    table_end(drawing);
    if (!ranking.axis.values) {
        figure_refuse(drawing, "no candidate has a value of %s", path);
        return EXIT_USAGE;
    }
    int status = candidate_dots_write(&ranking, results, path, tested);
    script_names(drawing, "row", rows);
    script_names(drawing, "remark", remarks);
    script_names(drawing, "entry", outcomes);
    settings_heading_write(drawing, keys);
    g_autoptr(GArray) limits = limits_read(results);
    limits_draw(drawing, limits, 0, path, &ranking.axis);
    winner_write(drawing, result, path, limits);
    limits_note(drawing, limits);
    script_take(drawing->script, "x_text", measure_title(drawing, 'x', path, &ranking.axis));
    g_string_append_printf(drawing->script, "tested = %u\ntuned_axis = ", tested);
    script_axis(drawing->script, 'x', &ranking.axis);
    if (count > CANDIDATES_MAX)
        figure_note(drawing, "The plot shows the first %d of %u candidates.", CANDIDATES_MAX, count);
    figure_method(drawing, "Candidates on the search seeds, best first; %s is better.",
                  field_is(result, "tune.goal", "maximize") ? "more" : "less");
    figure_method(drawing, "Means (medians for percentiles) of %s runs%s, with 95 %% intervals.",
                  field_text(result, "runs"), dropped ? ", or fewer for dropped candidates" : "");
    return status;
}
