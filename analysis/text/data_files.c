/* Finds the data files that ship with crashq, such as example scenarios, relative to the running executable. */
#include "analysis/text/data_files.h"

#include <stdio.h>

#include <glib.h>

#include "analysis/text/say.h"
#include "models/base/host/host_system.h"

char *shipped_path(const char *name)
{
    /* Seen from ./crashq, PREFIX/bin/crashq and build/MODE/crashq. In this order, ~/.local/bin/crashq does not take
     * the user's ~/scenarios for its own. */
    static const char *const roots[] = {".", "../share/crashq", "../.."};
    g_autofree char *directory = g_path_get_dirname(system_program());
    for (size_t i = 0; i < G_N_ELEMENTS(roots); i++) {
        g_autofree char *path = g_build_filename(directory, roots[i], name, NULL);
        if (g_file_test(path, G_FILE_TEST_EXISTS))
            return g_canonicalize_filename(path, NULL);
    }
    cli_say(stderr,
            "crashq: %s is missing in %s and in ../share/crashq. A copy of the program cannot find its data: use a "
            "symbolic link instead, or 'make install'\n",
            name, directory);
    return NULL;
}
