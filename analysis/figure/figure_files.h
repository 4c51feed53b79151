/* From a script to the files of a figure. gnuplot does not notice a full disk, so it draws into a pipe, and crashq
 * writes the files. */
#ifndef CRASHQ_FIGURE_FILES_H
#define CRASHQ_FIGURE_FILES_H

#include <glib.h>
#include <stdbool.h>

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

#endif
