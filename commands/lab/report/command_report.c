/* crashq report: turns results into a page, a comment for a pull request, tables for a paper, or tests for CI. */

#include "analysis/figure/figure.h"
#include "analysis/measures/censoring/censored_text.h"
#include "analysis/report/report.h"
#include "analysis/text/range_notation.h"
#include "analysis/text/score_rows.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/lab/report/report.h"

struct report_options {
    GPtrArray *files;
    const char *output, *as, *measure;
    bool quiet, verbose;
};

/* NULL: an error was printed. */
static const struct page_format *format_choose(const char *as, const char *file)
{
    g_autoptr(GString) names = g_string_new(NULL), files = g_string_new(NULL);
    for (const struct page_format *format = page_formats; format->name != NULL; format++) {
        if (as != NULL ? g_str_equal(as, format->name) : file != NULL && g_str_has_suffix(file, format->ending))
            return format;
        const char *between = format == page_formats ? "" : format[1].name != NULL ? ", " : " or ";
        g_string_append_printf(names, "%s%s", between, format->name);
        g_string_append_printf(files, "-o FILE%s, ", format->ending);
    }
    if (as != NULL)
        cli_say(stderr, "crashq: --as takes %s, not '%s'\n", names->str, as);
    else if (file != NULL && g_str_has_suffix(file, ".pdf"))
        cli_say(stderr, "crashq: report does not write PDF. Write HTML, and print it from a browser\n");
    else
        cli_say(stderr, "crashq: report needs %sor --as %s\n", files->str, names->str);
    return NULL;
}

/* False: an error was printed. */
static bool output_is_usable(const char *file)
{
    if (!figure_file_is_of_result(file))
        return figure_directory_exists(file);
    cli_say(stderr, "crashq: the report would replace %s, which is part of a result. Choose another name with -o\n",
            file);
    return false;
}

/* Results of the same scenario are told apart by the names under which they were given. */
static void titles_distinguish(const GPtrArray *reports, const GPtrArray *directories)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) repeated = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < reports->len; i++) {
        const struct report *report = reports->pdata[i];
        if (!g_hash_table_add(seen, g_strdup(report->title)))
            g_hash_table_add(repeated, g_strdup(report->title));
    }
    for (guint i = 0; i < reports->len; i++) {
        struct report *report = reports->pdata[i];
        if (!g_hash_table_contains(repeated, report->title))
            continue;
        g_autofree char *title = report->title;
        report->title = g_strdup_printf("%s: %s", title, (const char *)directories->pdata[i]);
    }
}

static gboolean name_replace(const GMatchInfo *match, GString *text, gpointer drawing)
{
    g_autofree char *name = g_match_info_fetch(match, 0);
    g_string_append(text, figure_label(drawing, name));
    return FALSE;
}

/* Finds the faults that a sentence names, as in "during crash (kill n1)" or "the fault 'crash'". NULL: no labels. */
static GRegex *names_regex(const struct figure_texts *texts)
{
    g_autoptr(GString) names = g_string_new(NULL);
    g_autoptr(GList) keys = g_list_sort(g_hash_table_get_keys(texts->labels), (GCompareFunc)g_strcmp0);
    for (const GList *key = keys; key != NULL; key = key->next) {
        g_autofree char *escaped = g_regex_escape_string(key->data, -1);
        g_string_append_printf(names, "%s%s", names->len > 0 ? "|" : "", escaped);
    }
    g_autofree char *pattern = g_strdup_printf("(?<![^ ])(?:%s)(?= \\()|(?<=')(?:%s)(?=')", names->str, names->str);
    return names->len > 0 ? g_regex_new(pattern, G_REGEX_RAW, 0, NULL) : NULL;
}

/* The head of a column of settings gets words, as an axis does. */
static char *cell_labelled(struct drawing *drawing, const GRegex *names, const struct page_table *table, guint index)
{
    const char *cell = table->cells->pdata[index];
    bool is_text_head = index < table->aligns->len && table->aligns->str[index] != 'n';
    bool setting = is_text_head && table->details == NULL && strchr(cell, '.') != NULL;
    g_autoptr(GPtrArray) head = g_ptr_array_new();
    for (guint i = 0; setting && i < table->aligns->len; i++)
        g_ptr_array_add(head, table->cells->pdata[i]);
    g_ptr_array_add(head, NULL);
    if (setting)
        return setting_words(drawing, (const char *const *)head->pdata, index);
    for (const struct score_row *row = score_rows; table->scorecards != NULL && row < score_rows + SCORE_ROWS; row++)
        if (g_str_equal(cell, row->name) && figure_label(drawing, row->path) != row->path)
            return g_strdup(figure_label(drawing, row->path));
    char *phrase = figure_phrase(drawing, cell);
    if (names == NULL || !g_str_equal(phrase, cell))
        return phrase;
    g_free(phrase);
    return g_regex_replace_eval(names, cell, -1, 0, 0, name_replace, drawing, NULL);
}

/* The caller frees it. */
static char *caption_labelled(const struct drawing *drawing, const char *caption)
{
    const char *columns = strstr(caption, COLUMN_FOR_EACH);
    if (columns != NULL) {
        const char *rest = columns + strlen(COLUMN_FOR_EACH);
        g_autofree char *path = g_strndup(rest, strlen(rest) - 1);
        g_autofree char *words = setting_words(drawing, (const char *[]){path, NULL}, 0);
        return g_strdup_printf("%.*s%s.", (int)(rest - caption), caption, words);
    }
    if (!g_str_has_prefix(caption, DIFFERENCES_TO))
        return g_strdup(caption);
    g_autofree char *rest = figure_phrase(drawing, caption + strlen(DIFFERENCES_TO));
    return g_strconcat(DIFFERENCES_TO, rest, NULL);
}

static bool table_has_bound(const struct page_table *table)
{
    for (gsize i = table->aligns->len; i < table->cells->len; i++)
        if ((table->aligns->str[i % table->aligns->len] == 'n' || table->scorecards != NULL) &&
            (strstr(table->cells->pdata[i], RANGE_AT_LEAST " ") != NULL ||
             strstr(table->cells->pdata[i], RANGE_AT_MOST " ") != NULL))
            return true;
    return false;
}

/* A result stores one cause of bounds for each variant or point. The caller frees the text. */
static char *bounds_words(const struct drawing *drawing, const GPtrArray *entries, const GPtrArray *variants)
{
    GString *text = g_string_new("At least, at most: a bound, because " BOUND_CAUSES ".");
    for (guint i = 0; i < entries->len; i++)
        if (field(entries->pdata[i], "cut.why") != NULL && field(entries->pdata[i], "variant") == NULL)
            g_string_append_printf(text, " With %s, %s.", figure_label(drawing, variants->pdata[i]),
                                   field_text(entries->pdata[i], "cut.why"));
    g_string_replace(text, CENSORED_IN_SEED, ", for example" CENSORED_IN_SEED,
                     0); /* the stored seed is one of perhaps many */
    return g_string_free(text, FALSE);
}

/* Adds a text to the note of the table at this index, unless the note explains bounds. */
static void bounds_note_add(struct report *report, guint table, const char *text)
{
    struct page_block *next = table + 1 < report->blocks->len ? report->blocks->pdata[table + 1] : NULL;
    if (next == NULL || next->kind != BLOCK_NOTE) {
        report_add(report, BLOCK_NOTE, "%s", text);
        g_ptr_array_insert(report->blocks, (gint)table + 1,
                           g_ptr_array_steal_index(report->blocks, report->blocks->len - 1));
    } else if (!next->explains_bounds) {
        g_autofree char *own = next->text;
        next->text = g_strconcat(own, " ", text, NULL);
    }
}

/* Cells and captions that name a variant, a fault or a measure get the label that the scenario has for it. A table of
 * variants tells if their faults differ, because it is printed without the conclusion. */
static void tables_label(struct report *report, const char *directory)
{
    int status;
    struct drawing drawing = {.texts = figure_texts_new()};
    figure_texts_read(drawing.texts, directory);
    g_autoptr(GRegex) names = names_regex(drawing.texts);
    g_autoptr(json_object) result =
        directory_has(directory, "result.json") ? stored_json_tree(directory, &status) : NULL;
    bool sweep = result_kind(result) == RESULT_SWEEP;
    struct json_object *entry;
    g_autoptr(GPtrArray) entries = g_ptr_array_new(), variants = g_ptr_array_new();
    while ((entry = field_item(result, sweep ? "points" : "variants", entries->len)) != NULL) {
        g_ptr_array_add(entries, entry);
        g_ptr_array_add(variants, (gpointer)field_text(entry, sweep ? "variant" : "name"));
    }
    g_autofree char *faults = report->matrix == NULL ? faults_difference(&drawing, entries, variants) : NULL;
    g_autofree char *bounds = bounds_words(&drawing, entries, variants);
    for (guint i = 0; i < report->blocks->len; i++) {
        struct page_block *block = report->blocks->pdata[i];
        if (block->kind != BLOCK_TABLE)
            continue;
        GPtrArray *cells = g_ptr_array_new_with_free_func(g_free);
        bool warns = false;
        for (guint cell = 0; cell < block->table.cells->len; cell++) {
            g_ptr_array_add(cells, cell_labelled(&drawing, names, &block->table, cell));
            warns = warns || (faults != NULL && g_ptr_array_find_with_equal_func(
                                                    variants, block->table.cells->pdata[cell], g_str_equal, NULL));
        }
        g_ptr_array_unref(block->table.cells);
        block->table.cells = cells;
        g_autofree char *plain = table_caption(block), *caption = caption_labelled(&drawing, plain);
        g_free(block->text);
        block->text = g_strconcat(caption, warns ? " " : NULL, faults, NULL);
        if (table_has_bound(&block->table))
            bounds_note_add(report, i, bounds);
    }
    figure_texts_free(drawing.texts);
}

static int reports_read(GPtrArray *reports, const struct report_options *options, const struct page_format *format)
{
    const GPtrArray *directories = options->files;
    bool whole = options->measure == NULL;
    g_autofree char *gnuplot = gnuplot_find("svg");
    struct page_wishes wishes = {.stories = format->stories && whole,
                                 .slider = format->pictures && whole,
                                 .figures = format->pictures && whole && gnuplot != NULL,
                                 .verbose = options->verbose,
                                 .replayer = &replayer};
    for (guint i = 0; i < directories->len; i++) {
        int status;
        struct report *report = report_read(directories->pdata[i], wishes, &status);
        if (report != NULL)
            g_ptr_array_add(reports, report);
        if (report == NULL || cli_interrupted())
            return cli_interrupted() ? EXIT_INTERRUPTED : status;
        if (!whole && (status = report_keep_measures(report, directories->pdata[i], options->measure)) != EXIT_HELD)
            return status;
        if (format->scores && report_scorecards(report) == NULL && report->estimates == NULL &&
            report->matrix == NULL) {
            cli_say(stderr,
                    "crashq: %s has no scorecard for a CSV file. Runs, comparisons and sweeps have one, and so does "
                    "the winner of 'tune --vary'. Read the numbers from its result.json instead\n",
                    (const char *)directories->pdata[i]);
            return EXIT_USAGE;
        }
        if (format->labels)
            tables_label(report, directories->pdata[i]);
    }
    if (format->pictures && whole && gnuplot == NULL)
        cli_say(stderr, "crashq: the report has no plots, because gnuplot is missing: apt-get install gnuplot-nox\n");
    titles_distinguish(reports, directories);
    return EXIT_HELD;
}

static int report_write(const struct report_options *options)
{
    const char *file = g_strcmp0(options->output, "-") != 0 ? options->output : NULL;
    const struct page_format *format = format_choose(options->as == NULL && file == NULL ? "text" : options->as, file);
    if (format == NULL || (file != NULL && !output_is_usable(file)))
        return EXIT_USAGE;
    if (format->scores && options->measure != NULL) {
        cli_say(stderr, "crashq: a CSV report has the scorecard, so leave out --measure. runs.csv has all measures\n");
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) reports = g_ptr_array_new_with_free_func(report_free);
    g_autoptr(GString) text = g_string_new(NULL);
    int status = reports_read(reports, options, format);
    if (status != EXIT_HELD)
        return status;
    if (file == NULL && format->write == page_text) { /* perhaps for a terminal */
        while (reports->len > 0) {
            report_print(g_ptr_array_steal_index(reports, 0));
            cli_print(reports->len > 0 ? "\n" : "");
        }
        return EXIT_HELD;
    }
    if (!format->write(text, reports))
        return EXIT_IO;
    if (file == NULL)
        cli_print(text->str);
    else if (!figure_files_write(&(struct figure_file){file, text->str, text->len}, 1))
        return EXIT_IO;
    else if (!options->quiet)
        cli_print_line("written  %s", file);
    return EXIT_HELD;
}

static int report_main(const void *parsed)
{
    const struct report_options *options = parsed;
    int status = EXIT_USAGE;
    if (options->files->len == 0)
        cli_say(stderr, "crashq: report needs a results directory. Try: crashq report out/latest -o report.html\n");
    else
        status = report_write(options);
    return status;
}

static const char *format_name_at(size_t index)
{
    return page_formats[index].name;
}

static const char about[] =
    "Writes a report from results saved by any command or release. It contains the conclusion, plots, tables,\n"
    "outages and their causes, the first lost message's history, and the command that reproduces the result.\n"
    "\n"
    "HTML is a single file that works offline, with an animation for single runs; print it to get a PDF. Use\n"
    "Markdown for pull requests, LaTeX for tables in a paper, CSV for the scorecard, and JUnit XML for CI.\n"
    "\n"
    "Exits with 0 if the report was written, regardless of the verdicts.";

#define OPTIONS struct report_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT...", files)},
    {"output", "FILE", "FILE.html, FILE.md, FILE.xml, FILE.tex, FILE.csv or FILE.txt (default: standard output)",
     STRING(output), .letter = 'o'},
    {"as", "FORMAT", "html, markdown, junit, latex, csv or text (default: from the file extension, or text)",
     STRING(as), .word_at = format_name_at},
    {"measure", "PATH,...", "write the conclusion and only one table: these measures, or 'scorecard'", STRING(measure)},
    {"quiet", NULL, "do not print the name of the written file", FLAG(quiet)},
    {"verbose", NULL, "include the details in text output; other formats always include them", FLAG(verbose)},
    OPTION_NO_RERUNS("skip the search for the cause of a variant's loss"),
    OPTION_MODEL,
};

const struct command command_report = {
    .name = "report",
    .line = "write a report as HTML, Markdown, LaTeX, CSV or JUnit XML",
    .about = about,
    OPTION_TABLE(rows),
    .run = report_main,
};
