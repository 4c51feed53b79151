/* Finds and runs gnuplot. It does not notice a full disk, so it always draws into a pipe. */
#include "analysis/figure/figure.h"

#include "analysis/launch/launch.h"
#include "analysis/text/say.h"
#include "models/base/host/host_system.h"

/* The archive from `make dist` bundles a gnuplot that writes only SVG. */
static char *bundled_gnuplot(void)
{
    g_autofree char *directory = g_path_get_dirname(system_program());
    g_autofree char *path = g_build_filename(directory, "../libexec/crashq/gnuplot", NULL);
    return g_path_is_absolute(path) ? g_find_program_in_path(path) : NULL;
}

char *gnuplot_find(const char *format)
{
    char *bundled = g_str_equal(format, "svg") ? bundled_gnuplot() : NULL;
    return bundled != NULL ? bundled : g_find_program_in_path("gnuplot");
}

static void gnuplot_report_missing(void)
{
    g_autofree char *bundled = bundled_gnuplot();
    cli_say(stderr, "crashq: %s: apt-get install gnuplot-nox, or get it from conda-forge\n",
            bundled != NULL ? "the bundled gnuplot writes only SVG. Choose a name that ends in .svg, or install gnuplot"
                            : "plot needs gnuplot. Install it");
}

/* Warnings of gnuplot are shown only if it fails. */
GString *gnuplot_draw(const char *script, const char *format)
{
    g_autofree char *program = gnuplot_find(format);
    if (program == NULL) {
        gnuplot_report_missing();
        return NULL;
    }
    g_autoptr(GString) figure = g_string_new(NULL), messages = g_string_new(NULL);
    g_autoptr(GError) error = NULL;
    /* Given a file name, gnuplot stops at the first error. Without one it reads on, but it still exits with 1. */
    const char *file = g_file_test("/dev/stdin", G_FILE_TEST_EXISTS) ? "/dev/stdin" : NULL;
    struct launch launch = {.words = (const char *[]){program, file, NULL}, .input = script};
    if (launch_run(&launch, figure, messages, &error) == 0 && figure->len > 0)
        return g_steal_pointer(&figure);
    cli_say(stderr, "crashq: gnuplot failed: %s\n",
            error != NULL       ? error->message
            : messages->len > 0 ? g_strstrip(g_strdelimit(messages->str, "\n", ' '))
                                : "it produced no complete plot");
    return NULL;
}
