/* See corrections.h. */
#include "sim/scenario/corrections.h"

#include <glib.h>

unsigned simulator_revision_of(const char *version)
{
    static const guint64 first_minor[] = {[REVISION_0_8] = 8, [REVISION_0_9] = 9};
    G_STATIC_ASSERT(G_N_ELEMENTS(first_minor) == REVISION_NEWEST + 1);
    if (version == NULL)
        return REVISION_0_1;
    guint64 minor = g_str_has_prefix(version, "0.") ? g_ascii_strtoull(version + 2, NULL, 10) : G_MAXUINT64;
    unsigned revision = REVISION_NEWEST;
    while (revision > REVISION_0_1 && minor < first_minor[revision])
        revision--;
    return revision;
}
