/* crashq plot: draws results with gnuplot. The program provides the data and their ranges, a template in plots/ the
 * appearance. */
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/door.h"
#include "commands/cli/door.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/text_file.h"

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
static int figure_write(const struct drawing *drawing, const struct figure_kind *kind, const struct options *options)
{
    const char *file = options->figure, *format = figure_format(file);
    g_autofree char *stem = g_strndup(file, (gsize)(strrchr(file, '.') - file));
    g_autofree char *table = g_strconcat(stem, ".csv", NULL), *gp = g_strconcat(stem, ".gp", NULL);
    if (options->data && figure_file_is_of_result(table)) {
        cli_say(stderr, "crashq: --data would replace %s, a file of a result. Choose another name with -o\n", table);
        return EXIT_USAGE;
    }
    signal(SIGXFSZ, SIG_IGN); /* a limit of the file size is an error like a full disk */
    g_autofree char *script = figure_script_whole(drawing, kind, format, file);
    g_autofree char *piped = script != NULL ? figure_script_whole(drawing, kind, format, GNUPLOT_OUTPUT) : NULL;
    g_autoptr(GString) figure = piped != NULL ? gnuplot_draw(piped) : NULL;
    if (figure == NULL)
        return EXIT_IO;
    const struct figure_file files[] = {{file, figure->str, figure->len},
                                        {table, drawing->table->str, drawing->table->len},
                                        {gp, script, strlen(script)}};
    size_t count = options->data ? G_N_ELEMENTS(files) : 1;
    if (!figure_files_write(files, count))
        return EXIT_IO;
    for (size_t i = 0; i < count && !options->quiet; i++)
        cli_say(stdout, "written  %s\n", files[i].path);
    return EXIT_HELD;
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
        cli_say(stderr, "crashq: unknown kind of figure '%s', did you mean '%s'?\n", kind, nearest.best);
    else
        cli_say(stderr, "crashq: unknown kind of figure '%s'. Kinds: %s\n", kind, known->str);
}

static gboolean plot_arguments_valid(const struct options *options)
{
    if (options->files->len == 0)
        fprintf(stderr, "crashq: plot needs a results directory. Try: crashq plot out/latest -o figure.svg\n");
    else if (options->kind != NULL && figure_kind_find(options->kind) == NULL)
        kind_unknown(options->kind);
    else if (options->figure == NULL || figure_format(options->figure) == NULL)
        fprintf(stderr, "crashq: plot needs -o FILE.svg, -o FILE.png or -o FILE.pdf\n");
    else
        return figure_directory_exists(options->figure);
    return FALSE;
}

/* Splits at the commas outside of quoted names. */
static GStrv measures_split(const char *written)
{
    g_autofree char *lines = g_strdup(written);
    bool quoted = false;
    for (char *at = lines; *at != '\0'; at++) {
        quoted ^= *at == '"';
        if (*at == ',' && !quoted)
            *at = '\n';
    }
    return g_strsplit(lines, "\n", -1);
}

/* The full paths of the measures. NULL: one does not exist; an error was printed. */
static GStrv measures_parse(const char *written)
{
    g_auto(GStrv) paths = measures_split(written);
    for (guint i = 0; paths[i] != NULL; i++) {
        const struct measure_row *row;
        g_autofree char *problem = NULL;
        char *full = measure_find(paths[i], &row, &problem);
        if (full == NULL) {
            cli_say(stderr, "crashq: --measure: %s\n", problem);
            return NULL;
        }
        g_free(paths[i]);
        paths[i] = full;
    }
    return g_steal_pointer(&paths);
}

/* Applies --where. False: an error was printed. */
static bool sweep_options_apply(struct results *results, const struct figure_kind *kind, const struct options *options)
{
    bool arranged = options->along != NULL || options->panels != NULL || options->against != NULL;
    if ((arranged || options->wheres->len > 0) && (results->varied == NULL || results->directories->len > 1)) {
        fprintf(stderr, "crashq: --where, --along, --panels and --against need the result of one sweep. Choose the "
                        "variants of a comparison with --only\n");
        return false;
    }
    bool panelled = kind->draw == figure_sweep || kind->draw == figure_compare;
    if ((arranged && !panelled) || (options->against != NULL && kind->draw != figure_compare)) {
        fprintf(stderr, "crashq: --along and --panels need --kind sweep or compare; --against needs --kind compare\n");
        return false;
    }
    for (guint i = 0; i < options->wheres->len; i++)
        if (!results_keep_where(results, options->wheres->pdata[i]))
            return false;
    return true;
}

static int results_draw(struct drawing *drawing, struct results *results, const struct options *options)
{
    const char *name = options->kind == NULL && options->against != NULL ? "compare" : options->kind;
    const struct figure_kind *kind = name != NULL ? figure_kind_find(name) : figure_kind_fitting(results);
    if (!sweep_options_apply(results, kind, options))
        return EXIT_USAGE;
    if (kind->runs && results->varied != NULL) {
        cli_say(stderr,
                "crashq: a figure of the kind %s shows single runs, and a sweep does not keep them. Try --kind sweep\n",
                kind->name);
        return EXIT_USAGE;
    }
    int status = kind->draw(drawing, results);
    if (status == EXIT_HELD)
        status = figure_write(drawing, kind, options);
    for (guint i = 0; i < options->wheres->len; i++)
        g_string_append_printf(drawing->caption, " Only %s.", (const char *)options->wheres->pdata[i]);
    g_autofree char *caption = text_escaped(drawing->caption->str, "");
    if (status == EXIT_HELD && !options->quiet && drawing->caption->len > 0)
        printf("caption  %s\n", caption);
    return status;
}

static int plot_results(const struct options *options)
{
    enum { PX_PER_INCH = 96 };
    int status = EXIT_USAGE;
    struct drawing drawing = {.size = {options->width_in * PX_PER_INCH, options->font_in * PX_PER_INCH},
                              .along = options->along,
                              .panels = options->panels,
                              .against = options->against};
    if (options->measure != NULL && (drawing.measures = measures_parse(options->measure)) == NULL)
        return EXIT_USAGE;
    struct results *results = results_read(options->files, options->only, &status);
    drawing.script = g_string_new(NULL);
    drawing.table = g_string_new(NULL);
    drawing.caption = g_string_new(NULL);
    if (results != NULL)
        status = results_draw(&drawing, results, options);
    results_free(results);
    g_string_free(drawing.script, TRUE);
    g_string_free(drawing.table, TRUE);
    g_string_free(drawing.caption, TRUE);
    g_strfreev(drawing.measures);
    return status;
}

int command_plot(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "plot", argc, argv))
        return EXIT_USAGE;
    int status = plot_arguments_valid(&options) ? plot_results(&options) : EXIT_USAGE;
    options_clear(&options);
    return status;
}
