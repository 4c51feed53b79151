/* Assembles the gnuplot script of a figure from the templates in plots/, and writes the output files, for
 * `crashq plot` and for reports. */
#include "analysis/figure/figure.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "analysis/measures/messages/latency_bins.h"
#include "analysis/text/data_files.h"
#include "analysis/text/say.h"
#include "sim/scenario/yaml/text_file.h"

#define BAND_NOTE "The true curve lies within the shaded band"

/* errno tells the reason of a failure. */
static bool write_all(int to, const char *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t written = write(to, bytes + done, size - done);
        if (written < 0 && errno != EINTR)
            return false;
        done += (size_t)MAX(written, 0);
    }
    return true;
}

static bool write_failed(const char *path, int reason)
{
    cli_say(stderr, "crashq: cannot write %s: %s\n", path, g_strerror(reason));
    return false;
}

/* Writes the file under a temporary name, which it adds to `unfinished`. */
static bool file_prepare(const struct figure_file *file, GPtrArray *unfinished)
{
    if (g_file_test(file->path, G_FILE_TEST_IS_DIR))
        return write_failed(file->path, EISDIR);
    g_autofree char *path = g_strdup_printf("%s.%d.new", file->path, (int)getpid());
    int to = open(path, O_WRONLY | O_CREAT | O_EXCL, 0666);
    if (to < 0)
        return write_failed(file->path, errno);
    g_ptr_array_add(unfinished, g_steal_pointer(&path));
    int reason = write_all(to, file->bytes, file->size) && fsync(to) == 0 ? 0 : errno;
    if (close(to) != 0 && reason == 0)
        reason = errno;
    return reason == 0 || write_failed(file->path, reason);
}

bool figure_files_write(const struct figure_file *files, size_t count)
{
    g_autoptr(GPtrArray) unfinished = g_ptr_array_new_with_free_func(g_free);
    bool good = true;
    for (size_t i = 0; i < count && good; i++)
        good = file_prepare(&files[i], unfinished);
    for (guint i = 0; i < unfinished->len; i++) {
        if (good && rename(unfinished->pdata[i], files[i].path) != 0)
            good = write_failed(files[i].path, errno);
        if (!good)
            unlink(unfinished->pdata[i]);
    }
    return good;
}

char *figure_template(const char *name)
{
    g_autofree char *relative = g_build_filename("plots", name, NULL), *path = shipped_path(relative);
    g_autoptr(GError) error = NULL;
    char *text = NULL;
    if (path != NULL && !g_file_get_contents(path, &text, NULL, &error))
        cli_say(stderr, "crashq: %s\n", error->message);
    return text;
}

/* If the notes go to the caption, the picture still explains its arrows, lest a bound pass for a value. */
static void marks_notes_write(const struct drawing *drawing, GString *script)
{
    const char *arrows = !drawing->dotted   ? "An arrow marks a bound"
                         : drawing->bounded ? "Dotted lines and arrows mark lower bounds"
                                            : "Dotted lines mark lower bounds";
    struct drawing notes = {.script = script, .notes = drawing->notes, .notes_moved = drawing->notes_moved};
    if (drawing->nested)
        figure_note(&notes, "Nested marks are at almost the same place.");
    if (drawing->bounded || drawing->dotted)
        figure_note(&notes, "%s: " BOUND_CAUSES ".", arrows);
    if (drawing->banded)
        figure_note(&notes, BAND_NOTE ", because some runs have only bounds: " BOUND_CAUSES ".");
    if (drawing->bare)
        figure_note(&notes, "Some values have too few runs for an interval.");
    if (!notes.notes_moved)
        return;
    notes = (struct drawing){.script = script};
    if (*figure_label(drawing, NOTES_LABEL) != '\0')
        figure_note(&notes, "%s", figure_label(drawing, NOTES_LABEL));
    if (drawing->bounded || drawing->dotted)
        figure_note(&notes, "%s.", arrows);
    if (drawing->banded)
        figure_note(&notes, BAND_NOTE ".");
}

char *figure_script_whole(const struct drawing *drawing, const struct figure_kind *kind, const char *format,
                          const char *file)
{
    g_autofree char *name = g_strconcat(drawing->layout != NULL ? drawing->layout : kind->name, ".gp", NULL);
    g_autofree char *style = figure_template("style.gp"), *template = style != NULL ? figure_template(name) : NULL;
    if (template == NULL)
        return NULL;
    GString *script = g_string_new("figure = ");
    /* For gnuplot, "|name" is a command and "~/name" is in the home directory. */
    g_autofree char *output = g_strconcat(file[0] == '|' || file[0] == '~' ? "./" : "", file, NULL);
    script_quote(script, output);
    g_string_append_printf(script, "\nkind = \"%s\"\nwidth = ", format);
    script_number(script, drawing->size.width_px);
    g_string_append(script, "\nem = ");
    script_number(script, drawing->size.font_px);
    g_string_append_printf(script, "\n%s\n", style);
    script_glyphs(script);
    g_string_append(script, drawing->script->str);
    if (drawing->texts != NULL && drawing->texts->title != NULL)
        script_string(g_string_append(script, "title = "), drawing->texts->title);
    marks_notes_write(drawing, script);
    g_string_append_printf(script, "\n%s", template);
    return g_string_free(script, FALSE);
}

bool figure_file_is_of_result(const char *path)
{
    g_autofree char *directory = g_path_get_dirname(path), *name = g_path_get_basename(path);
    static const char *const files[] = {"timeline.csv",        "faults.csv",        "runs.csv",      "result.json",
                                        "scenario.yaml",       "repro.yaml",        "measured.json", HISTOGRAMS_FILE,
                                        TYPICAL_TIMELINE_FILE, TYPICAL_FAULTS_FILE, WAITS_FILE,      NULL};
    return g_strv_contains(files, name) && directory_has(directory, "result.json");
}

bool figure_directory_exists(const char *file)
{
    g_autofree char *directory = g_path_get_dirname(file);
    if (g_file_test(directory, G_FILE_TEST_IS_DIR))
        return true;
    g_autofree char *quoted = text_shell_quoted(directory);
    cli_say(stderr, "crashq: the directory %s does not exist. Create it: mkdir -p %s\n", directory, quoted);
    return false;
}
