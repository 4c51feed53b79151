/* Builds the report of `crashq compare`, which runs several configurations (variants) of a scenario. Its tables have a
 * column for each variant and a row for each measure. `subject` holds the result and the report. */
#include "analysis/figure/figure.h"
#include "analysis/report/internal.h"
#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/result/scorecard/scorecard.h"

enum { COLUMNS_MAX = 5, STORIES_MAX = 3 };

static const char *name_at(const struct subject *subject, guint index)
{
    return field_text(field_item(subject->result, "variants", index), "name");
}

static char *value_cell(const struct subject *subject, guint variant, const char *path)
{
    return interval_words(
        path, field_interval(field(field_item(subject->result, "variants", variant), "measures"), path), false);
}

static char *difference_cell(const struct subject *subject, guint variant, const char *path)
{
    struct scorecard first = scorecard_read(field_item(subject->result, "variants", 0));
    struct scorecard own = scorecard_read(field_item(subject->result, "variants", variant));
    if (deadlines_distort(&first, &own, path))
        return g_strdup("deadlines differ");
    struct json_object *row;
    guint index = 0;
    while ((row = field_item(subject->result, "differences", index)) != NULL &&
           !(field_is(row, "measure", path) && field_is(row, "variant", name_at(subject, variant))))
        index++;
    g_autofree char *words = interval_words(path, field_interval(row, "difference"), true);
    int value = (int)strcspn(words, "\n");
    return g_strdup_printf("%.*s%s%s", value, words, field_is(row, "real", "true") ? " *" : "", words + value);
}

/* A column for each variant from `first` on, in as many tables as a printed page needs. */
static void tables_add(const struct subject *subject, const GPtrArray *paths, guint first, const char *caption,
                       char *(*cell)(const struct subject *subject, guint variant, const char *path))
{
    for (guint count = field_count(subject->result, "variants"), end; first < count; first = end) {
        guint tables = 1 + (count - first - 1) / COLUMNS_MAX;
        end = first + 1 + (count - first - 1) / tables;
        struct page_table *table = report_table(subject->report, caption, "k:measure");
        for (guint variant = first; variant < end; variant++)
            column_add(table, 'n', name_at(subject, variant));
        for (guint i = 0; i < paths->len; i++) {
            cell_take(table, measure_name(paths->pdata[i]));
            for (guint variant = first; variant < end; variant++)
                cell_take(table, cell(subject, variant, paths->pdata[i]));
        }
    }
}

static void measures_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *measures = field(field_item(result, "variants", 0), "measures");
    g_autoptr(GPtrArray) paths = field_keys(measures, "");
    g_autofree char *values = intervals_caption("The compared measures", measures);
    g_autofree char *differences =
        g_strdup_printf("%s%s, seed by seed. * marks p < 0.05 after Holm's correction for %s differences.",
                        DIFFERENCES_TO, name_at(subject, 0), field_text(result, "differences_tested"));
    report_add(subject->report, BLOCK_SECTION, "Measures");
    tables_add(subject, paths, 0, values, value_cell);
    intervals_note_add(subject);
    tables_add(subject, paths, 1, differences, difference_cell);
    if (field(result, "runs_for_medians") != NULL)
        report_add(subject->report, BLOCK_TEXT,
                   "With %s differences, a difference of medians needs at least %s runs to be significant.",
                   field_text(result, "differences_tested"), field_text(result, "runs_for_medians"));
    report_add(subject->report, BLOCK_NOTE, "The tests are Student's t test for means, and the sign test for medians.");
    definitions_add(subject, paths);
}

static void shares_add(const struct subject *subject)
{
    g_autoptr(GPtrArray) paths = field_keys(field_item(subject->result, "variants", 0), "runs_with");
    struct page_table *table = report_table(subject->report, "Runs with harm, and its chance with 95 % confidence.",
                                            "k:runs with|k:variant|n:runs|t:chance|t:queues");
    struct json_object *variant;
    for (guint i = 0; i < paths->len; i++)
        for (guint at = 0; (variant = field_item(subject->result, "variants", at)) != NULL; at++) {
            struct json_object *share = field(field(variant, "runs_with"), paths->pdata[i]);
            g_autoptr(GPtrArray) queues = g_ptr_array_new();
            if (!(field_number(share, "runs") > 0))
                continue;
            for (guint queue = 0; queue < field_count(share, "queues"); queue++)
                g_ptr_array_add(queues, (gpointer)field_text(field_item(share, "queues", queue), ""));
            cell_take(table, measure_name(paths->pdata[i]));
            cell_add(table, field_text(variant, "name"));
            cell_take(table, g_strdup_printf("%s of %s", field_text(share, "hits"), field_text(share, "runs")));
            cell_take(table, bound_cell(variant, share));
            cell_take(table, list_words(queues));
            row_mark(table, field_number(share, "hits") > 0);
        }
    report_add(subject->report, BLOCK_NOTE, "The intervals of the chances are exact (Clopper-Pearson).");
}

static void figures_add(const struct subject *subject)
{
    report_add(subject->report, BLOCK_SECTION, "Figures");
    figure_add(subject, (struct figure_wish){.kind = "tradeoff", .lead = "The main rows of the scorecard."});
    figure_add(subject, (struct figure_wish){.kind = "latency", .lead = "Latency by percentile."});
    if (variants_all_have(subject->results, "jobs.typical.working"))
        figure_add(subject, (struct figure_wish){.kind = "jobs", .lead = ""});
    figure_add(subject, (struct figure_wish){.kind = "compare", .lead = "Each variant against the first."});
    seeds_figure_add(subject);
}

static void verdict_fill(const struct subject *subject, struct page_table *table, struct json_object *variant)
{
    enum outcome_kind outcome = result_outcome(variant);
    g_autofree char *reason = entry_reason(variant);
    cell_add(table, field_text(variant, "name"));
    cell_add(table, outcome != OUTCOME_HELD || *reason != '\0' ? outcome_rows[outcome].shown : "none");
    cell_add(table, reason);
    row_mark(table, outcome != OUTCOME_HELD);
    report_case(subject->report, outcome, reason, "variant %s", field_text(variant, "name"));
}

/* The folder of a variant keeps its outages and one of its runs. */
static void variants_add(const struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *variant;
    report_add(report, BLOCK_SECTION, "Verdicts and outages");
    shares_add(subject);
    struct page_table *verdicts = report_table(report, "Verdicts.", "k:variant|k:verdict|t:reason");
    bool played = false; /* the first variant that lost a message has the player */
    struct page_table *outages =
        report_table(report, "The longest outages that each variant has stored.", "k:variant|" OUTAGE_COLUMNS);
    for (guint i = 0, stories = 0; (variant = field_item(subject->result, "variants", i)) != NULL; i++) {
        verdict_fill(subject, verdicts, variant);
        if (subject->directory == NULL)
            continue;
        struct subject run = subject_inside(subject, name_at(subject, i));
        g_autofree char *of = g_strconcat(" with ", name_at(subject, i), NULL);
        outages_fill(outages, run.result, name_at(subject, i));
        if (i == 0)
            outages_note_add(&run);
        guint blocks = report->blocks->len;
        run.wishes.slider = subject->wishes.slider && !played && field_number(run.result, "messages.lost") > 0;
        played |= run.wishes.slider;
        if ((stories < STORIES_MAX || run.wishes.slider) && subject->wishes.replayer != NULL)
            subject->wishes.replayer->run(&run, of);
        stories += report->blocks->len > blocks;
        subject_close(&run);
    }
}

static GString *comparison_command(const struct subject *subject)
{
    g_autoptr(GString) names = g_string_new(NULL), replays = g_string_new(NULL);
    for (guint i = 0; i < field_count(subject->result, "variants"); i++) {
        g_string_append_printf(names, "%s%s", i > 0 ? "," : "", name_at(subject, i));
        command_add(g_string_append(replays, i > 0 ? "\ncrashq replay" : "crashq replay"), "", name_at(subject, i));
    }
    return subject->source != NULL ? command_begin(subject, "compare", names->str) : g_steal_pointer(&replays);
}

/* The folder of a variant keeps the run that shows its failure. */
static void next_add(const struct subject *subject, const GPtrArray *variants)
{
    g_autoptr(GPtrArray) failed = entries_with_outcome(variants, OUTCOME_FAILED);
    if (failed->len > 0)
        next_command_add(subject, "replay", entry_name(failed->pdata[0]), "");
}

void report_of_comparison(struct subject *subject)
{
    g_autoptr(GPtrArray) variants = entries_of(field(subject->result, "variants"));
    entries_conclude(subject->report, field(subject->result, "variants"));
    seeds_origin_add(subject, "seed");
    entries_notes_add(subject, variants);
    entries_scorecard_add(subject, field(subject->result, "variants"));
    if (subject->wishes.figures)
        figures_add(subject);
    guint details = subject->report->blocks->len;
    measures_add(subject);
    variants_add(subject);
    report_details_from(subject->report, details);
    next_add(subject, variants);
    repeat_add(subject, comparison_command(subject));
}
