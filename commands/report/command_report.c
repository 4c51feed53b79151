/* crashq report: turns results into one page, a comment for a pull request, or test results for CI. */

#include "analysis/figure/door.h"
#include "analysis/report/door.h"
#include "commands/cli/door.h"
#include "commands/report/door.h"

enum report_format { REPORT_HTML, REPORT_MARKDOWN, REPORT_JUNIT, REPORT_FORMATS };

static const struct {
    const char *name, *ending;
} formats[REPORT_FORMATS] = {{"html", ".html"}, {"markdown", ".md"}, {"junit", ".xml"}};

/* REPORT_FORMATS: an error was printed. */
static enum report_format format_choose(const struct options *options)
{
    for (enum report_format format = 0; format < REPORT_FORMATS; format++)
        if (options->as != NULL ? g_str_equal(options->as, formats[format].name)
                                : options->figure != NULL && g_str_has_suffix(options->figure, formats[format].ending))
            return format;
    if (options->as != NULL)
        cli_say(stderr, "crashq: --as takes html, markdown or junit, not '%s'\n", options->as);
    else
        cli_say(stderr,
                "crashq: report needs -o FILE.html, -o FILE.md, -o FILE.xml, or --as html, markdown or junit\n");
    return REPORT_FORMATS;
}

/* False: an error was printed. */
static bool output_is_usable(const char *file)
{
    if (!figure_file_is_of_result(file))
        return figure_directory_exists(file);
    cli_say(stderr, "crashq: the report would replace %s, a file of a result. Choose another name with -o\n", file);
    return false;
}

/* Results of the same scenario are told apart by the names under which they were given. */
static void titles_distinguish(const GPtrArray *chapters, const GPtrArray *directories)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) repeated = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < chapters->len; i++) {
        const struct chapter *chapter = chapters->pdata[i];
        if (!g_hash_table_add(seen, g_strdup(chapter->title)))
            g_hash_table_add(repeated, g_strdup(chapter->title));
    }
    for (guint i = 0; i < chapters->len; i++) {
        struct chapter *chapter = chapters->pdata[i];
        if (!g_hash_table_contains(repeated, chapter->title))
            continue;
        g_autofree char *title = chapter->title;
        chapter->title = g_strdup_printf("%s: %s", title, (const char *)directories->pdata[i]);
    }
}

static int chapters_read(GPtrArray *chapters, const GPtrArray *directories, enum report_format format)
{
    g_autofree char *gnuplot = g_find_program_in_path("gnuplot");
    bool html = format == REPORT_HTML;
    struct page_wishes wishes = {
        .stories = format != REPORT_JUNIT, .slider = html, .figures = html && gnuplot != NULL, .retell = &reteller};
    for (guint i = 0; i < directories->len; i++) {
        int status;
        struct chapter *chapter = chapter_read(directories->pdata[i], wishes, &status);
        if (chapter != NULL)
            g_ptr_array_add(chapters, chapter);
        if (chapter == NULL || cli_interrupted())
            return cli_interrupted() ? EXIT_INTERRUPTED : status;
    }
    if (html && gnuplot == NULL)
        cli_say(stderr, "crashq: the report has no figures, because gnuplot is missing: apt-get install gnuplot-nox\n");
    titles_distinguish(chapters, directories);
    return EXIT_HELD;
}

/* False: an error was printed. */
static bool text_write(GString *text, const GPtrArray *chapters, enum report_format format)
{
    if (format != REPORT_HTML) {
        (format == REPORT_MARKDOWN ? page_markdown : page_junit)(text, chapters);
        return true;
    }
    g_autofree char *style = figure_template("report/report.css");
    g_autofree char *script = style != NULL ? figure_template("report/report.js") : NULL;
    if (script != NULL)
        page_html(text, chapters, style, script);
    return script != NULL;
}

static int report_write(const struct options *options)
{
    const char *file = g_strcmp0(options->figure, "-") != 0 ? options->figure : NULL;
    enum report_format format = format_choose(options);
    if (format == REPORT_FORMATS || (file != NULL && !output_is_usable(file)))
        return EXIT_USAGE;
    g_autoptr(GPtrArray) chapters = g_ptr_array_new_with_free_func(chapter_free);
    g_autoptr(GString) text = g_string_new(NULL);
    int status = chapters_read(chapters, options->files, format);
    if (status != EXIT_HELD)
        return status;
    if (!text_write(text, chapters, format))
        return EXIT_IO;
    if (file == NULL)
        fputs(text->str, stdout);
    else if (!figure_files_write(&(struct figure_file){file, text->str, text->len}, 1))
        return EXIT_IO;
    else if (!options->quiet)
        cli_say(stdout, "written  %s\n", file);
    return EXIT_HELD;
}

int command_report(int argc, char **argv)
{
    struct options options;
    int status = EXIT_USAGE;
    if (!options_parse(&options, "report", argc, argv))
        return EXIT_USAGE;
    if (options.files->len == 0)
        cli_say(stderr, "crashq: report needs a results directory. Try: crashq report out/latest -o report.html\n");
    else
        status = report_write(&options);
    options_clear(&options);
    return status;
}
