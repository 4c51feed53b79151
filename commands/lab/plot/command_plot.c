/* crashq plot: draws results with gnuplot. The program provides the data and their ranges, a template in plots/ the
 * appearance. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/report/report.h"
#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/text/measure_traits.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/value.h"

#define LATENCY_PATHS "latency.** jobs.time_to_success|stage_time.*"

struct plot_options {
    GPtrArray *files;
    const char *kind, *output, *measure, *only, *along, *panels, *against;
    const char *title, *x_label, *y_label;
    const char **wheres, **labels;
    double width_in, font_in, window_s; /* 0: not given */
    bool data, quiet;
};

/* The format of a figure, from the name of its file. NULL: none. */
static const char *figure_format(const char *file)
{
    static const char *const formats[] = {"svg", "png", "pdf"};
    const char *dot = strrchr(file, '.');
    for (size_t i = 0; dot != NULL && i < G_N_ELEMENTS(formats); i++)
        if (strcmp(dot + 1, formats[i]) == 0)
            return formats[i];
    return NULL;
}

/* With --data, FILE.csv gets the numbers, and FILE.gp a script that draws the figure without crashq. */
static int figure_write(const struct drawing *drawing, const struct figure_kind *kind,
                        const struct plot_options *options, const char *file)
{
    const char *format = figure_format(file);
    g_autofree char *stem = g_strndup(file, (gsize)(strrchr(file, '.') - file));
    g_autofree char *table = g_strconcat(stem, ".csv", NULL), *gp = g_strconcat(stem, ".gp", NULL);
    if (options->data && figure_file_is_of_result(table)) {
        cli_say(stderr, "crashq: --data would replace %s, which is part of a result. Choose another name with -o\n",
                table);
        return EXIT_USAGE;
    }
    signal(SIGXFSZ, SIG_IGN); /* a limit of the file size is an error like a full disk */
    g_autofree char *script = figure_script_whole(drawing, kind, format, file);
    g_autofree char *piped = script != NULL ? figure_script_whole(drawing, kind, format, GNUPLOT_OUTPUT) : NULL;
    g_autoptr(GString) figure = piped != NULL ? gnuplot_draw(piped, format) : NULL;
    if (figure == NULL)
        return EXIT_IO;
    const struct figure_file files[] = {{file, figure->str, figure->len},
                                        {table, drawing->table->str, drawing->table->len},
                                        {gp, script, strlen(script)}};
    size_t count = options->data ? G_N_ELEMENTS(files) : 1;
    if (!figure_files_write(files, count))
        return EXIT_IO;
    if (options->quiet)
        return EXIT_HELD;
    struct report *report = report_new();
    for (size_t i = 0; i < count; i++)
        report_labelled(report, BLOCK_CODE, "written", "%s", files[i].path);
    g_autoptr(GString) caption = g_string_new(drawing->caption->str);
    for (guint i = 0; drawing->notes_moved && i < drawing->notes->len; i++)
        g_string_append_printf(caption, " %s", (const char *)drawing->notes->pdata[i]);
    if (caption->len > 0)
        report_labelled(report, BLOCK_CODE, "caption", "%s", caption->str);
    if (!drawing->notes_moved && g_str_equal(format, "pdf") && strstr(script, "\nnote = (") != NULL)
        report_labelled(report, BLOCK_CODE, "note", "--label %s= moves the grey notes to the caption", NOTES_LABEL);
    report_print(report);
    return EXIT_HELD;
}

/* Without -o: creates an empty NAME-KIND.svg, or NAME-KIND-2.svg and so on, so that no file is replaced, not even by
 * two commands at once. NULL: an error was printed. */
static char *output_reserve(const struct figure_kind *kind, const struct results *results)
{
    enum { NAME_BYTES_MAX = 60 };
    g_autofree char *name = g_strndup(field_text(results->trees->pdata[0], "scenario"), NAME_BYTES_MAX);
    g_strcanon(name, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_", '-');
    const char *begin = name + strspn(name, "-");
    for (guint number = 1;; number++) {
        g_autofree char *ending = number > 1 ? g_strdup_printf("-%u", number) : g_strdup("");
        g_autofree char *stem = g_strconcat(begin, *begin != '\0' ? "-" : "", kind->name, ending, NULL);
        g_autofree char *file = g_strconcat(stem, ".svg", NULL), *table = g_strconcat(stem, ".csv", NULL),
                        *script = g_strconcat(stem, ".gp", NULL);
        if (g_file_test(table, G_FILE_TEST_EXISTS) || g_file_test(script, G_FILE_TEST_EXISTS)) /* for --data */
            continue;
        FILE *created = fopen(file, "wx");
        if (created != NULL) {
            fclose(created);
            return g_steal_pointer(&file);
        }
        if (errno != EEXIST) {
            cli_say(stderr, "crashq: cannot write %s: %s. Choose another place with -o\n", file, g_strerror(errno));
            return NULL;
        }
    }
}

static int figure_store(const struct drawing *drawing, const struct figure_kind *kind, const struct results *results,
                        const struct plot_options *options)
{
    if (options->output != NULL)
        return figure_write(drawing, kind, options, options->output);
    g_autofree char *file = output_reserve(kind, results);
    int status = file != NULL ? figure_write(drawing, kind, options, file) : EXIT_IO;
    if (file != NULL && status != EXIT_HELD)
        remove(file);
    return status;
}

static void kind_unknown(const char *kind)
{
    struct nearest nearest = {.text = kind};
    g_autoptr(GString) known = g_string_new(NULL);
    for (size_t i = 0; figure_kinds[i].name != NULL; i++) {
        nearest_offer(&nearest, figure_kinds[i].name);
        g_string_append_printf(known, "%s%s", i == 0 ? "" : ", ", figure_kinds[i].name);
    }
    if (nearest.best != NULL)
        cli_say(stderr, "crashq: unknown kind of plot '%s', did you mean '%s'?\n", kind, nearest.best);
    else
        cli_say(stderr, "crashq: unknown kind of plot '%s'. Kinds: %s\n", kind, known->str);
}

static const char *label_malformed(const char *const *labels)
{
    while (*labels != NULL && **labels != '=' && strchr(*labels, '=') != NULL)
        labels++;
    return *labels;
}

static gboolean plot_arguments_valid(const struct plot_options *options)
{
    if (options->files->len == 0)
        cli_say(stderr, "crashq: plot needs a results directory. Try: crashq plot out/latest\n");
    else if (options->kind != NULL && figure_kind_find(options->kind) == NULL)
        kind_unknown(options->kind);
    else if (options->output != NULL && figure_format(options->output) == NULL)
        cli_say(stderr, "crashq: plot needs -o FILE.svg, -o FILE.png or -o FILE.pdf\n");
    else if (label_malformed(options->labels) != NULL)
        cli_say(stderr, "crashq: --label takes NAME=TEXT, such as 'async=Asynchronous replication', not '%s'\n",
                label_malformed(options->labels));
    else
        return options->output == NULL || figure_directory_exists(options->output);
    return FALSE;
}

/* The name in --where fault=NAME. NULL: none. */
static const char *fault_chosen(const struct figure_kind *kind, const struct plot_options *options)
{
    const char *where = kind->draw == figure_failover ? options->wheres[0] : NULL;
    return where != NULL && g_str_has_prefix(where, "fault=") ? where + strlen("fault=") : NULL;
}

/* Applies --where. False: an error was printed. */
static bool sweep_options_apply(struct results *results, const struct figure_kind *kind,
                                const struct plot_options *options)
{
    bool arranged = options->along != NULL || options->panels != NULL;
    const char *const *wheres = options->wheres + (fault_chosen(kind, options) != NULL);
    if ((arranged || wheres[0] != NULL) && !results_are_sweeps(results)) {
        cli_say(stderr, "crashq: --where, --along and --panels need the results of sweeps. Choose the "
                        "variants of a comparison with --only\n");
        return false;
    }
    bool panelled = kind->draw == figure_sweep || kind->draw == figure_compare;
    if ((arranged && !panelled) || (options->against != NULL && kind->draw != figure_compare)) {
        cli_say(stderr, "crashq: --along and --panels need --kind sweep or compare; --against needs --kind compare\n");
        return false;
    }
    if (options->window_s > 0 && kind->draw != figure_timeline) {
        cli_say(stderr, "crashq: --window needs --kind timeline\n");
        return false;
    }
    for (guint i = 0; wheres[i] != NULL; i++)
        if (!results_keep_where(results, wheres[i]))
            return false;
    return true;
}

/* The command line comes before the scenarios, and its last label of a name before the earlier ones. */
static struct figure_texts *texts_gather(const struct plot_options *options)
{
    struct figure_texts *texts = figure_texts_new();
    texts->title = g_strdup(options->title);
    texts->axes[0] = g_strdup(options->x_label);
    texts->axes[1] = g_strdup(options->y_label);
    for (guint i = g_strv_length((GStrv)(guintptr)options->labels); i-- > 0;) {
        g_auto(GStrv) sides = g_strsplit(options->labels[i], "=", 2);
        figure_label_add(texts, sides[0], sides[1]);
    }
    for (guint i = 0; i < options->files->len; i++)
        figure_texts_read(texts, options->files->pdata[i]);
    return texts;
}

/* An unknown name is only a warning, so that one list of labels serves all kinds. False: an error was printed. */
static bool texts_check(const struct figure_texts *texts, const struct plot_options *options)
{
    g_autofree char *shown = names_words(texts->shown, 20);
    for (guint i = 0; options->labels[i] != NULL; i++) {
        g_autofree char *name = g_strndup(options->labels[i], strcspn(options->labels[i], "="));
        if (!figure_label_is_known(texts, name))
            cli_say(stderr, "crashq: warning: --label: this plot does not show '%s'. It shows: %s\n", name, shown);
    }
    bool x_unused = options->x_label != NULL && !texts->labelled[0];
    if (!x_unused && (options->y_label == NULL || texts->labelled[1]))
        return true;
    cli_say(stderr, "crashq: --%c-label: this plot has no single label for this axis. Use --label NAME=TEXT for: %s\n",
            x_unused ? 'x' : 'y', shown);
    return false;
}

/* A plot without a report also needs the setup, which is one sentence if the caption has room for it. */
static void caption_complete(struct drawing *drawing, const struct figure_kind *kind, const struct results *results,
                             const struct plot_options *options)
{
    g_autofree char *chosen = g_strjoinv("; ", (GStrv)(guintptr)options->wheres);
    if (*chosen != '\0')
        figure_method(drawing, "Only %s.", chosen);
    g_autoptr(GString) setup = g_string_new(NULL);
    g_autofree char *shared = results->directories->len == 1 ? shared_setup_words(results->trees->pdata[0]) : NULL;
    g_string_replace(g_string_append(setup, shared != NULL ? shared : ""), ". Setup:", "; setup:", 1);
    if (setup->len > 0 && drawing->methods < METHODS_MAX)
        figure_method(drawing, "%s", setup->str);
    g_autofree char *finding = caption_finding(drawing, kind, results, NULL);
    if (finding != NULL)
        g_string_prepend(g_string_prepend_c(drawing->caption, ' '), finding);
}

/* Only a latency has a distribution over messages. */
static bool measures_are_latencies(GStrv paths)
{
    while (paths != NULL && *paths != NULL && path_matches(measure_own_name(*paths), LATENCY_PATHS))
        paths++;
    return paths == NULL || *paths == NULL;
}

static const struct figure_kind *kind_choose(const struct drawing *drawing, const struct results *results,
                                             const struct plot_options *options)
{
    if (options->kind == NULL)
        return options->against != NULL ? figure_kind_find("compare") : figure_kind_fitting(results);
    bool over_seeds = g_str_equal(options->kind, "cdf") && !measures_are_latencies(drawing->measures);
    return figure_kind_find(over_seeds ? "seed-cdf" : options->kind);
}

static int results_draw(struct drawing *drawing, struct results *results, const struct plot_options *options)
{
    const struct figure_kind *kind = kind_choose(drawing, results, options);
    if (!sweep_options_apply(results, kind, options))
        return EXIT_USAGE;
    for (guint i = 0; kind->draw != figure_tune && kind->draw != figure_tornado && i < results->trees->len; i++)
        if (result_kind(results->trees->pdata[i]) == RESULT_TUNING) {
            cli_say(stderr, "crashq: a result of 'crashq tune' keeps no runs. Try --kind %s\n",
                    field(results->trees->pdata[i], "survey") != NULL ? "tornado" : "tune");
            return EXIT_USAGE;
        }
    for (guint i = 0; kind->draw != figure_nines && i < results->trees->len; i++)
        if (result_kind(results->trees->pdata[i]) == RESULT_HORIZON) {
            cli_say(stderr, "crashq: a result with a 'horizon' keeps no runs. Try --kind nines\n");
            return EXIT_USAGE;
        }
    if (kind->runs && results->varied != NULL) {
        cli_say(stderr, "crashq: the '%s' plot shows single runs, and a sweep does not keep them. Try --kind sweep%s\n",
                kind->name, kind->draw == figure_failover ? " --measure failover" : "");
        return EXIT_USAGE;
    }
    for (guint i = 0; !g_str_equal(kind->name, "live") && i < results->trees->len; i++)
        if (field_is(results->trees->pdata[i], "verdict", LIVE_NOT_JUDGED)) {
            cli_say(stderr, "crashq: a result of 'crashq live --against' has no runs. Try --kind live\n");
            return EXIT_USAGE;
        }
    drawing->fault = fault_chosen(kind, options);
    int status = kind->draw(drawing, results);
    caveats_note(drawing, results);
    if (status == EXIT_HELD && !texts_check(drawing->texts, options))
        return EXIT_USAGE;
    if (status != EXIT_HELD)
        return status;
    injected_note(drawing, results);
    caption_complete(drawing, kind, results, options);
    if (options->data)
        figure_table_complete(drawing, kind, results);
    return figure_store(drawing, kind, results, options);
}

static int plot_results(const struct plot_options *options)
{
    enum { PX_PER_INCH = 96 };
    int status = EXIT_USAGE;
    struct drawing drawing = {.size = {options->width_in * PX_PER_INCH, options->font_in * PX_PER_INCH},
                              .along = options->along,
                              .panels = options->panels,
                              .against = options->against,
                              .window_s = options->window_s};
    if (options->measure != NULL && (drawing.measures = figure_measures_parse(options->measure, false)) == NULL)
        return EXIT_USAGE;
    struct results *results = results_read(options->files, options->only, &status);
    if (options->measure != NULL && results != NULL) {
        g_strfreev(drawing.measures);
        drawing.measures = figure_measures_of(options->measure, results);
    }
    drawing.texts = texts_gather(options);
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) plotted = g_ptr_array_new_with_free_func(g_free);
    drawing.plotted = plotted;
    drawing.notes = notes;
    drawing.notes_moved = g_hash_table_contains(drawing.texts->labels, NOTES_LABEL);
    drawing.script = g_string_new(NULL);
    drawing.table = g_string_new(NULL);
    drawing.caption = g_string_new(NULL);
    if (results != NULL)
        status = results_draw(&drawing, results, options);
    results_free(results);
    figure_texts_free(drawing.texts);
    g_string_free(drawing.script, TRUE);
    g_string_free(drawing.table, TRUE);
    g_string_free(drawing.caption, TRUE);
    g_strfreev(drawing.measures);
    return status;
}

static int plot_main(const void *parsed)
{
    const struct plot_options *options = parsed;
    return plot_arguments_valid(options) ? plot_results(options) : EXIT_USAGE;
}

static bool length_parse(const char *option, const char *text, void *inches)
{
    static const struct {
        const char *name;
        double per_inch, least, most;
    } units[] = {{"mm", 25.4, 1, 1000}, {"cm", 2.54, 0.1, 100}, {"in", 1, 0.04, 40}, {"pt", 72, 3, 2880}};
    char *end;
    double length = g_ascii_strtod(text, &end);
    for (size_t i = 0; i < G_N_ELEMENTS(units); i++)
        if (end != text && strcmp(end, units[i].name) == 0 && length >= units[i].least && length <= units[i].most) {
            *(double *)inches = length / units[i].per_inch;
            return true;
        }
    cli_say(stderr, "crashq: --%s takes a length such as 88mm, 3.5in or 8pt, not '%s'\n", option, text);
    return false;
}

static bool window_parse(const char *option, const char *text, void *seconds)
{
    int64_t window_ns = 0;
    g_autofree char *problem = value_duration(text, &window_ns);
    *(double *)seconds = (double)window_ns / NS_PER_S;
    if (problem != NULL || window_ns <= 0)
        cli_say(stderr, "crashq: --%s takes a duration such as 10s or 5min, not '%s'\n", option, text);
    return problem == NULL && window_ns > 0;
}

static const char *kind_at(size_t index)
{
    return figure_kinds[index].name;
}

static const char about[] =
    "Plots one or more results from 'crashq run', 'compare' or 'tune'. Requires gnuplot.\n"
    "\n"
    "By default, a single run is shown as a timeline, and a comparison by its loss, availability and latency. Plots\n"
    "also show the measures that the summary highlights, with a line for each expectation. 'crashq list plots'\n"
    "describes every kind, and plots/README.md has examples. The files in plots/ define the colours and layouts.\n"
    "\n"
    "--measure takes any measure, and 'failover' for the phases of a failover. '--kind cdf --measure\n"
    "failover.elected' plots the election time over the seeds. Sweeps of the same keys share one plot.\n"
    "\n"
    "A trade-off plot has a panel per measure and a row per variant. If --measure starts with a latency or a cost\n"
    "and no markers overlap, the other measures are plotted against it instead.\n"
    "\n"
    "The default size, 88 mm with 8 pt text, fits one column of a two-column paper. '--label notes=' moves the grey\n"
    "notes into the caption. You can also set the title and labels under 'figures' in the scenario.";

#define OPTIONS struct plot_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT...", files)},
    {"output", "FILE", "FILE.svg, FILE.png or FILE.pdf (default: a new file, NAME-KIND.svg)", STRING(output),
     .letter = 'o'},
    {"kind", "KIND", "the kind of plot; see 'crashq list plots' (default: depends on the result)", STRING(kind),
     .word_at = kind_at},
    {"measure", "PATH,...", "plot these measures; see 'crashq list measures'", STRING(measure)},
    {"only", "NAME,NAME,...", "plot only these variants", STRING(only)},
    {"where", "PATH=VALUE,...",
     "plot only the sweep points with these values, or failovers with fault=NAME; repeatable",
     REPEATED(option_append, wheres)},
    {"along", "PATH", "the varied key for the x axis (default: the key with the most values)", STRING(along)},
    {"panels", "PATH,...", "one panel per value of these varied keys; the other keys become lines", STRING(panels)},
    {"against", "PATH=VALUE", "plot paired differences from this variant or sweep value", STRING(against)},
    {"window", "DURATION", "the length of a timeline's windows (default: depends on the load)",
     PARSED(window_parse, double, window_s)},
    {"title", "TEXT", "add a title", STRING(title)},
    {"x-label", "TEXT", "label the horizontal axis; a unit, as in 'Wait (ms)', rescales it", STRING(x_label)},
    {"y-label", "TEXT", "label the vertical axis in the same way", STRING(y_label)},
    {"label", "NAME=TEXT", "show this text for a variant, fault, measure or varied key; can be repeated",
     REPEATED(option_append, labels)},
    {"width", "LENGTH", "the plot's width, such as 88mm or 3.5in", PARSED(length_parse, double, width_in)},
    {"font", "LENGTH", "the font size, such as 8pt, independent of the width", PARSED(length_parse, double, font_in)},
    {"data", NULL, "also write the numbers to FILE.csv, and the gnuplot script to FILE.gp", FLAG(data)},
    {"quiet", NULL, "do not print the file names or the caption", FLAG(quiet)},
    OPTION_MODEL,
};

const struct command command_plot = {
    .name = "plot",
    .line = "plot saved results as SVG, PNG or PDF",
    .about = about,
    OPTION_TABLE(rows),
    .run = plot_main,
};
