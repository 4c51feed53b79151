/* Computes the default memory limit of the model checker from the free memory of the machine or the container. */
#include <string.h>

#include "commands/lab/replay/replay.h"

/* The number after `name` in a text such as "MemAvailable:  24000000 kB"; G_MAXUINT64: there is none. */
static guint64 number_after(const char *file, const char *name)
{
    g_autofree char *text = NULL;
    if (!g_file_get_contents(file, &text, NULL, NULL))
        return G_MAXUINT64;
    const char *at = strstr(text, name);
    at = at != NULL ? at + strlen(name) : "";
    while (g_ascii_isspace(*at))
        at++;
    return g_ascii_isdigit(*at) ? g_ascii_strtoull(at, NULL, 10) : G_MAXUINT64;
}

/* Three quarters of the free memory of the machine, or of the container if it has less. */
guint64 check_memory_default(void)
{
    guint64 machine = number_after("/proc/meminfo", "MemAvailable:");
    guint64 most = number_after("/sys/fs/cgroup/memory.max", ""),
            used = number_after("/sys/fs/cgroup/memory.current", "");
    guint64 bytes = machine < G_MAXUINT64 / 1024 ? machine * 1024 : G_MAXUINT64;
    if (most != G_MAXUINT64 && used != G_MAXUINT64 && most > used)
        bytes = MIN(bytes, most - used);
    return bytes == G_MAXUINT64 ? 0 : bytes / 4 * 3;
}
