/* Reports and plots must cope with an extreme or unknown value in any row of the scorecard.
 *
 * Each case runs a small scenario, and then replaces one row at a time, in the parsed result.json and in the values of
 * runs.csv. To save time, such a result stays in memory, and the kinds of plots take turns. Finally, all rows are
 * replaced at once, or removed, and that result is read from its files and plotted in every way. FULL_SIZE=1 does this
 * for each row. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* cmocka.h requires the headers above */
#include <cmocka.h>
#include <glib/gstdio.h>
#include <json-c/json.h>
#include <math.h>
#include <string.h>

#include "analysis/engine/engine.h"
#include "analysis/figure/figure.h"
#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/data_files.h"
#include "commands/cli/cli.h"

#define SCENARIO                                                                                                       \
    "duration: 5s\n"                                                                                                   \
    "warm-up: 100ms\n"                                                                                                 \
    "cluster: {nodes: 3}\n"                                                                                            \
    "queues: {jobs: {replication: quorum}}\n"                                                                          \
    "producers: {p: {queue: jobs, rate: 5/s}}\n"                                                                       \
    "consumers: {c: {queue: jobs}}\n"
#define FAULT "faults: [{at: 1s, kill: leader of jobs, restart: 500ms}]\n"
#define DEPENDENCY "dependencies: {db: {service: 1ms}}\n" /* adds the rows of failing work */
#define DEADLINE "expect: {on-time: 50% within 1s}\n"     /* adds the rows of jobs on time */
#define VARIANTS "variants: {first: {}, second: {}, third: {}}\n"

enum { RUNS = 2, CHANGED_VARIANT = 1, ALL_ROWS = SCORE_ROWS };
enum extreme { ZERO, LARGEST, UNKNOWN, UNMEASURED, EXTREMES };
static const char *const extreme_names[EXTREMES] = {"0", "the largest value", "unknown", "not measured"};

struct sample {
    char *directory, *result_directory;
    GStrv plot_kinds;
    struct results *results;
    char *runs_header; /* of runs.csv */
};

struct change {
    guint row; /* or ALL_ROWS */
    enum extreme extreme;
    bool in_all_variants;
};

/* Replaces data_files.c, which looks next to the program. Tests start in the root of the source tree. */
char *shipped_path(const char *name)
{
    return g_canonicalize_filename(name, NULL);
}

static bool is_full_size(void)
{
    return g_getenv("FULL_SIZE") != NULL;
}

/* ---- the sample ---- */

static int sample_new(void **state)
{
    struct sample *sample = *state = g_new0(struct sample, 1);
    sample->directory = g_dir_make_tmp(NULL, NULL);
    sample->result_directory = g_build_filename(sample->directory, "result", NULL);
    return 0;
}

static void files_remove(const char *path)
{
    g_autoptr(GDir) directory = g_dir_open(path, 0, NULL);
    for (const char *name; directory != NULL && (name = g_dir_read_name(directory)) != NULL;) {
        g_autofree char *inner = g_build_filename(path, name, NULL);
        files_remove(inner);
    }
    g_remove(path);
}

static int sample_free(void **state)
{
    struct sample *sample = *state;
    files_remove(sample->directory);
    results_free(sample->results);
    g_strfreev(sample->plot_kinds);
    g_free(sample->runs_header);
    g_free(sample->result_directory);
    g_free(sample->directory);
    g_free(sample);
    return 0;
}

static void sample_run(struct sample *sample, const char *scenario, const char *command, const char *options)
{
    g_autofree char *file = g_build_filename(sample->directory, "scenario.yaml", NULL);
    assert_true(g_file_set_contents(file, scenario, -1, NULL));
    g_autofree char *line =
        g_strdup_printf("'%s' --out '%s' --runs %d --jobs 1 --quiet %s", file, sample->result_directory, RUNS, options);
    g_auto(GStrv) words = NULL;
    int count;
    assert_true(g_shell_parse_argv(line, &count, &words, NULL));
    assert_int_equal(command_perform(command_find(command), count, words), EXIT_HELD);

    g_autofree char *runs_file = g_build_filename(sample->result_directory, "runs.csv", NULL), *runs = NULL;
    assert_true(g_file_get_contents(runs_file, &runs, NULL, NULL));
    sample->runs_header = g_strndup(runs, strcspn(runs, "\n") + 1);
}

static void sample_read(struct sample *sample)
{
    g_autoptr(GPtrArray) directories = g_ptr_array_new();
    g_ptr_array_add(directories, sample->result_directory);
    int status;
    results_free(sample->results);
    sample->results = results_read(directories, NULL, &status);
    assert_non_null(sample->results);
}

static const char *results_json(const struct results *results)
{
    return json_object_to_json_string_ext(results->trees->pdata[0], JSON_C_TO_STRING_PLAIN);
}

static char *sample_runs_csv(const struct sample *sample)
{
    GString *csv = g_string_new(sample->runs_header);
    for (guint i = 0; i < sample->results->variants->len; i++) {
        const struct result_variant *variant = variant_at(sample->results, i);
        g_autofree char *name = variant->numbers != NULL ? g_strjoinv(",", variant->numbers) : g_strdup(variant->name);
        GHashTableIter measures;
        gpointer path, list;
        for (g_hash_table_iter_init(&measures, variant->measures); g_hash_table_iter_next(&measures, &path, &list);) {
            const GArray *runs = list;
            for (guint at = 0; at < runs->len; at++) {
                struct run_value run = g_array_index(runs, struct run_value, at);
                g_string_append_printf(csv, "%s,%u,%s,%.9g\n", name, (guint)run.seed, (const char *)path, run.value);
            }
        }
    }
    return g_string_free(csv, FALSE);
}

static void file_replace(const char *directory, const char *name, const char *text)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    g_remove(path); /* GLib waits for the disk if the file exists */
    assert_true(g_file_set_contents(path, text, -1, NULL));
}

static void sample_write(const struct sample *sample, const char *json, const char *runs_csv)
{
    file_replace(sample->result_directory, "result.json", json);
    file_replace(sample->result_directory, "runs.csv", runs_csv);
}

/* ---- replacing a row ---- */

static struct measure extreme_measure(enum measure_unit unit, enum extreme extreme)
{
    bool is_share = unit == MEASURE_SHARE;
    if (extreme == LARGEST)
        return (struct measure){.value = is_share ? 1 : STORED_NUMBER_MAX};
    if (extreme == UNKNOWN)
        return (struct measure){.range = {.censored = 1, .at_least = 0, .at_most = is_share ? 1 : INFINITY}};
    return (struct measure){.value = extreme == ZERO ? 0 : NAN};
}

/* NAN removes the measure. */
static void runs_set(struct result_variant *variant, const char *path, double value)
{
    g_hash_table_remove(variant->measures, path);
    for (guint64 seed = 1; seed <= RUNS && isfinite(value); seed++)
        result_value_add(variant, path, seed, value);
}

static void runs_replace(struct result_variant *variant, const char *path, struct measure measure)
{
    g_autofree char *at_least = g_strdup_printf("bounded.%s.at_least", path);
    g_autofree char *at_most = g_strdup_printf("bounded.%s.at_most", path);
    runs_set(variant, path, measure.value);
    runs_set(variant, at_least, measure.range.censored != 0 ? measure.range.at_least : NAN);
    runs_set(variant, at_most, measure.range.censored != 0 ? measure.range.at_most : NAN);
}

/* A scorecard as result.json stores it, with the same extreme in every row. */
static struct json_object *extreme_scorecard(enum extreme extreme)
{
    struct scorecard card = {.runs = RUNS};
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        struct measure measure = extreme_measure(score_rows[row].unit, extreme);
        const double values[RUNS] = {measure.value, measure.value};
        const struct value_range ranges[RUNS] = {measure.range, measure.range};
        card.scores[row] = score_of_runs(row, values, ranges, extreme == UNMEASURED ? 0 : RUNS);
    }
    g_autofree char *text = scorecard_text(&card);
    g_autoptr(json_object) parsed = json_tokener_parse(text);
    return json_object_get(field(parsed, "scorecard"));
}

static void member_set(struct json_object *object, const char *key, struct json_object *value)
{
    if (value == NULL)
        json_object_object_del(object, key);
    else
        json_object_object_add(object, key, json_object_get(value));
}

/* A cell of a table of failures has its own copy of some rows. */
static void cell_replace(struct json_object *result, guint point, enum score_id row, struct json_object *score)
{
    struct fault_matrix matrix = fault_matrix_read(result);
    for (guint i = 0; i < matrix.sets * matrix.variants; i++) {
        struct json_object *cell = matrix_cell(&matrix, i / matrix.variants, i % matrix.variants);
        struct json_object *copy = field(cell, score_rows[row].key);
        if (copy == NULL || field_number(cell, "point") != point)
            continue;
        member_set(copy, "estimate", score);
        if (score != NULL)
            json_object_object_add(score, "count", json_object_new_int(RUNS));
        member_set(copy, "blamed", field(score, "value"));
        member_set(copy, "hits", field(score, "hits"));
    }
}

static void row_replace(struct results *results, guint variant, enum score_id row, enum extreme extreme,
                        struct json_object *scorecard)
{
    struct json_object *result = results->trees->pdata[0], *score = field(scorecard, score_rows[row].key);
    struct json_object *entry =
        result_kind(result) == RESULT_RUN ? result : field_item(result, result_entries_key(result), variant);
    member_set(field(entry, "scorecard"), score_rows[row].key, score);
    if (field_member(field(entry, "measures"), score_rows[row].path) != NULL)
        member_set(field(entry, "measures"), score_rows[row].path, score);
    cell_replace(result, variant, row, score);
    runs_replace(results->variants->pdata[variant], score_rows[row].path,
                 extreme_measure(score_rows[row].unit, extreme));
}

static void change_apply(struct results *results, struct change change)
{
    g_autoptr(json_object) scorecard = extreme_scorecard(change.extreme);
    for (guint variant = 0; variant < results->variants->len; variant++)
        for (enum score_id row = 0; row < SCORE_ROWS; row++)
            if ((change.in_all_variants || variant == CHANGED_VARIANT) && (change.row == ALL_ROWS || change.row == row))
                row_replace(results, variant, row, change.extreme, scorecard);
}

/* ---- assertions ---- */

static void expect(bool holds, struct change change, const char *problem, const char *text)
{
    if (!holds)
        fail_msg("'%s' is %s for %s: %s:\n%s", change.row == ALL_ROWS ? "every row" : score_rows[change.row].key,
                 extreme_names[change.extreme], change.in_all_variants ? "all variants" : "one variant", problem, text);
}

static bool has_word(const char *text, const char *word)
{
    for (const char *at = text; (at = strstr(at, word)) != NULL; at++)
        if ((at == text || !g_ascii_isalpha(at[-1])) && !g_ascii_isalpha(at[strlen(word)]))
            return true;
    return false;
}

static void numbers_check(struct change change, const char *text)
{
    expect(!has_word(text, "nan") && !has_word(text, "inf"), change, "a number is not finite", text);
    expect(strstr(text, "(null)") == NULL, change, "a text is missing", text);
}

/* An empty list of names leaves a space at the start, before another space, or before punctuation. */
static void sentence_check(struct change change, const char *sentence)
{
    static const char *const gaps[] = {"  ", " ,", " .", " :", " )", "()"};
    numbers_check(change, sentence);
    if (strstr(sentence, "unknown") != NULL || strstr(sentence, "not measured") != NULL)
        expect(!g_regex_match_simple("(to|from|of|for|lost|finished) (unknown|not measured)", sentence, 0, 0), change,
               "an unknown value is used as an amount", sentence);
    expect(*sentence != ' ', change, "the subject is missing", sentence);
    for (size_t i = 0; i < G_N_ELEMENTS(gaps); i++)
        expect(strstr(sentence, gaps[i]) == NULL, change, "a word is missing", sentence);
}

/* The variants of the comparison are equal, so the changed one is the only one that can stand out. It has
 * a dependency, so the availability of work is shown as delivery availability. */
static void comparison_check(struct change change, const char *summary)
{
    bool is_availability = change.row == SCORE_PUBLISH_AVAILABILITY || change.row == SCORE_WORK_AVAILABILITY;
    if (is_availability && change.extreme == ZERO && !change.in_all_variants)
        expect(g_regex_match_simple("Second had a \\w+ availability of 0 %", summary, 0, 0), change,
               "the variant is not named", summary);
    if (change.row == SCORE_PUBLISH_AVAILABILITY && change.extreme == ZERO && change.in_all_variants)
        expect(strstr(summary, "All variants had a publishing availability of 0 %") != NULL, change,
               "the shared outage is not reported", summary);
    if (change.extreme == UNKNOWN || change.extreme == UNMEASURED)
        expect(g_str_has_prefix(summary, "The variants show no clear difference") && strstr(summary, " had ") == NULL,
               change, "a claim rests on an unknown value", summary);
}

static void report_check(const struct sample *sample, struct change change, struct report *report)
{
    g_auto(GStrv) sentences = report_statements(report, false);
    for (char **sentence = sentences; *sentence != NULL; sentence++)
        sentence_check(change, *sentence);
    g_autofree char *summary = g_strjoinv(" ", sentences);
    expect(*summary != '\0', change, "the summary is empty", "");
    if (sample->results->comparisons->len > 0)
        comparison_check(change, summary);

    g_autoptr(GPtrArray) reports = g_ptr_array_new();
    g_ptr_array_add(reports, report);
    for (const struct page_format *format = page_formats; format->name != NULL; format++) {
        g_autoptr(GString) text = g_string_new(NULL);
        expect(format->write(text, reports) && text->len > 0, change, "a format was not written", format->name);
        numbers_check(change, text->str);
    }
}

/* As `crashq plot --data` does it, up to the call of gnuplot. With a `page`, as for a plot in that report. */
static void plot_check(const struct results *results, struct change change, const struct figure_kind *kind,
                       const struct report *page)
{
    g_autoptr(GString) script = g_string_new(NULL), table = g_string_new(NULL), caption = g_string_new(NULL);
    g_autoptr(GString) refusal = g_string_new(NULL);
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) plotted = g_ptr_array_new_with_free_func(g_free);
    struct drawing drawing = {
        .script = script, .table = table, .caption = caption, .notes = notes, .plotted = plotted, .refusal = refusal};
    if (kind->draw(&drawing, results) != EXIT_HELD) {
        expect(change.extreme == UNMEASURED, change, "a plot was rejected", kind->name);
        return;
    }
    caveats_note(&drawing, results);
    g_autofree char *finding = caption_finding(&drawing, kind, results, page);
    if (page == NULL)
        figure_table_complete(&drawing, kind, results);
    if (finding != NULL)
        sentence_check(change, finding);
    for (guint i = 0; i < notes->len; i++)
        sentence_check(change, notes->pdata[i]);
    numbers_check(change, caption->str);
    numbers_check(change, script->str);
    expect(!has_word(table->str, "nan"), change, "the data contain nan", table->str);
}

static void change_check(const struct sample *sample, struct change change, bool from_files)
{
    const char *json = results_json(sample->results);
    struct page_wishes wishes = {.verbose = change.in_all_variants};
    if (from_files) {
        g_autofree char *runs_csv = sample_runs_csv(sample);
        sample_write(sample, json, runs_csv);
    }
    int status;
    struct report *report =
        from_files ? report_read(sample->result_directory, wishes, &status) : report_of_json(json, wishes);
    expect(report != NULL, change, "the result was rejected", "");
    report_check(sample, change, report);
    guint kinds = g_strv_length(sample->plot_kinds);
    guint turn = (change.row + change.extreme + UNMEASURED * change.in_all_variants) % kinds;
    for (guint i = 0; i < kinds; i++)
        if (from_files || i == turn)
            plot_check(sample->results, change, figure_kind_find(sample->plot_kinds[i]), from_files ? NULL : report);
    report_free(report);
}

static void extremes_check(struct sample *sample, guint first_row, const char *plot_kinds)
{
    sample->plot_kinds = g_strsplit(plot_kinds, " ", -1);
    sample_read(sample);
    g_autofree char *json = g_strdup(results_json(sample->results)), *runs_csv = sample_runs_csv(sample);
    for (guint row = first_row; row <= ALL_ROWS; row++) {
        bool from_files = row == ALL_ROWS || is_full_size();
        /* One variant comes first, because its changes leave the others intact. */
        for (int all = sample->results->variants->len == 1; all <= 1; all++)
            for (enum extreme extreme = 0; extreme < (from_files ? EXTREMES : UNMEASURED); extreme++) {
                struct change change = {row, extreme, all};
                change_apply(sample->results, change);
                change_check(sample, change, from_files);
            }
        sample_write(sample, json, runs_csv);
        sample_read(sample);
    }
}

/* ---- cases ---- */

static void a_run_is_shown_with_any_extreme(void **state)
{
    sample_run(*state, SCENARIO FAULT, "run", "");
    extremes_check(*state, 0, "tradeoff seeds failover availability latency cdf timeline jobs");
}

static void a_comparison_is_shown_with_any_extreme(void **state)
{
    sample_run(*state, SCENARIO FAULT DEPENDENCY VARIANTS, "compare", "--set consumers.c.calls=db");
    extremes_check(*state, 0, "tradeoff compare seeds failover availability latency cdf timeline jobs");
}

static void a_sweep_is_shown_with_any_extreme(void **state)
{
    sample_run(*state, SCENARIO FAULT DEADLINE, "compare", "--vary consumers.c.prefetch=10,20,30");
    extremes_check(*state, 0, "sweep tradeoff compare seeds latency cdf jobs");
}

static void a_sweep_of_two_keys_is_shown_with_any_extreme(void **state)
{
    sample_run(*state, SCENARIO FAULT, "compare",
               "--vary queues.jobs.fsync=each,never --vary consumers.c.prefetch=10,20");
    extremes_check(*state, is_full_size() ? 0 : ALL_ROWS, "sweep map");
}

static void a_table_of_failures_is_shown_with_any_extreme(void **state)
{
    sample_run(*state, SCENARIO, "compare", "--replication passive-async,quorum --faults process-dies");
    extremes_check(*state, 0, "waits matrix tradeoff");
}

int main(void)
{
    engine_init();
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_run_is_shown_with_any_extreme, sample_new, sample_free),
        cmocka_unit_test_setup_teardown(a_comparison_is_shown_with_any_extreme, sample_new, sample_free),
        cmocka_unit_test_setup_teardown(a_sweep_is_shown_with_any_extreme, sample_new, sample_free),
        cmocka_unit_test_setup_teardown(a_sweep_of_two_keys_is_shown_with_any_extreme, sample_new, sample_free),
        cmocka_unit_test_setup_teardown(a_table_of_failures_is_shown_with_any_extreme, sample_new, sample_free),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
