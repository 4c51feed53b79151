/* Formats the build ID of the running program. Partial results (shards, and the journal for --resume) store it to
 * identify the build that made their runs. */
#include "commands/cli/cli.h"

#include "models/base/host/host_system.h"

char *build_id(void)
{
    struct system_build_id id = system_build_id();
    GString *text = g_string_new(id.size == 0 ? "unknown" : "");
    for (size_t i = 0; i < id.size; i++)
        g_string_append_printf(text, "%02x", id.bytes[i]);
    return g_string_free(text, FALSE);
}
