/* Result folders: any files give figures and reports, or an error. The input has result.json, runs.csv, timeline.csv
 * and faults.csv, separated by form feeds. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <gsl/gsl_errno.h>

#include "analysis/figure/figure.h"
#include "analysis/report/report.h"
#include "models/base/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char *const names[] = {"result.json", "runs.csv", "timeline.csv", "faults.csv"};

static void files_write(const char *directory, const char *bytes, size_t size)
{
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        g_autofree char *path = g_build_filename(directory, names[i], NULL);
        const char *end = memchr(bytes, '\f', size);
        size_t length = end != NULL ? (size_t)(end - bytes) : size;
        if (length > 0)
            CHECK(g_file_set_contents_full(path, bytes, (gssize)length, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
        bytes += length + (end != NULL);
        size -= length + (end != NULL);
    }
}

static void files_remove(const char *directory)
{
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        g_autofree char *path = g_build_filename(directory, names[i], NULL);
        unlink(path);
    }
    rmdir(directory);
}

/* No name reaches gnuplot as a command or a macro. */
static void figure_try(const struct figure_kind *kind, const struct results *results)
{
    g_autoptr(GString) script = g_string_new(NULL);
    g_autoptr(GString) table = g_string_new(NULL);
    g_autoptr(GString) caption = g_string_new(NULL);
    struct drawing drawing = {.script = script, .table = table, .caption = caption};
    if (kind->draw(&drawing, results) == EXIT_HELD)
        CHECK(strpbrk(script->str, "`@\033") == NULL && g_utf8_validate(script->str, -1, NULL));
}

/* No text becomes markup. */
static void report_try(const char *directory)
{
    int status;
    struct report *report = report_read(directory, (struct page_wishes){.stories = true, .slider = true}, &status);
    CHECK((report != NULL) == (status == EXIT_HELD));
    if (report == NULL)
        return;
    g_autoptr(GPtrArray) reports = g_ptr_array_new_with_free_func(report_free);
    g_autoptr(GString) text = g_string_new(NULL);
    g_ptr_array_add(reports, report);
    bool has_templates = page_html(text, reports);
    CHECK(has_templates);
    page_junit(text, reports);
    CHECK(strstr(text->str, "<x") == NULL);
    page_latex(text, reports);
    page_markdown(text, reports);
    page_text(text, reports);
    CHECK(strchr(text->str, '\033') == NULL && g_utf8_validate(text->str, -1, NULL));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    g_autoptr(GPtrArray) directories = g_ptr_array_new();
    int status;
    CHECK(directory != NULL);
    gsl_set_error_handler_off();
    g_ptr_array_add(directories, directory);
    files_write(directory, (const char *)data, size);
    struct results *results = results_read(directories, NULL, &status);
    CHECK((results != NULL) == (status == EXIT_HELD));
    for (const struct figure_kind *kind = figure_kinds; results != NULL && kind->name != NULL; kind++)
        if (!kind->runs || results->varied == NULL)
            figure_try(kind, results);
    results_free(results);
    report_try(directory);
    files_remove(directory);
    return 0;
}
