/* From a script to the files of a figure. gnuplot does not notice a full disk, so it draws into a pipe, and crashq
 * writes the files. */
#ifndef CRASHQ_FIGURE_FILES_H
#define CRASHQ_FIGURE_FILES_H

#include <glib.h>
#include <stdbool.h>

#include "analysis/figure/figure.h"

#define GNUPLOT_OUTPUT "/dev/stdout"

/* Runs a script that draws to GNUPLOT_OUTPUT. The caller frees the figure. NULL: an error was printed. */
GString *gnuplot_draw(const char *script);

struct figure_file {
    const char *path;
    const char *bytes;
    size_t size;
};
/* Replaces no file before all of them are on the disk. False: an error was printed. */
bool figure_files_write(const struct figure_file *files, size_t count);

/* Whether the file belongs to a result, as the timeline.csv beside a figure timeline.svg does. */
bool figure_file_is_of_result(const char *path);
/* False: the directory of the file does not exist; an error was printed. */
bool figure_directory_exists(const char *file);

/* The text of a file in plots/. The caller frees it. NULL: an error was printed. */
char *figure_template(const char *name);
/* The same for the complete gnuplot script: variables and data, the common style, and the file of the kind. */
char *figure_script_whole(const struct drawing *drawing, const struct figure_kind *kind, const char *format,
                          const char *file);

#endif
