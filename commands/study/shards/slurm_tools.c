/* Calls sbatch, squeue and scancel of the Slurm batch system and parses their output, for the option `--on slurm`. */
#include "commands/study/shards/slurm_tools.h"

#include <unistd.h>

#include "analysis/launch/launch.h"

const char *slurm_tool_missing(void)
{
    static const char *const tools[] = {"sbatch", "squeue", "scancel"};
    for (size_t i = 0; i < G_N_ELEMENTS(tools); i++) {
        g_autofree char *path = g_find_program_in_path(tools[i]);
        if (path == NULL)
            return tools[i];
    }
    return NULL;
}

/* The user's defaults for squeue and scancel could hide our jobs, and sbatch must return at once. */
static char **environment_new(void)
{
    char **environment = g_get_environ();
    g_auto(GStrv) names = g_listenv();
    for (char **name = names; *name != NULL; name++)
        if (g_str_has_prefix(*name, "SQUEUE_") || g_str_has_prefix(*name, "SCANCEL_") ||
            g_str_equal(*name, "SBATCH_WAIT"))
            environment = g_environ_unsetenv(environment, *name);
    const char *clusters = g_getenv("SBATCH_CLUSTERS");
    return clusters != NULL ? g_environ_setenv(environment, "SLURM_CLUSTERS", clusters, TRUE) : environment;
}

/* Ctrl-C must not end a tool halfway, least of all scancel. */
static void terminal_leave(G_GNUC_UNUSED void *context)
{
    setpgid(0, 0);
}

/* Returns the standard output, or NULL. */
static char *tool_call(const char *const *words, GError **error)
{
    g_auto(GStrv) environment = environment_new();
    g_autoptr(GString) output = g_string_new(NULL), complaint = g_string_new(NULL);
    struct launch launch = {.words = words, .environment = environment, .prepare = terminal_leave};
    int status = launch_run(&launch, output, complaint, error);
    if (status > 0)
        g_set_error(error, G_SPAWN_ERROR, G_SPAWN_ERROR_FAILED, "%s failed: %s", words[0],
                    g_strdelimit(g_strstrip(complaint->str), "\n", ' '));
    return status == 0 ? g_strdup(output->str) : NULL;
}

char *slurm_submit(const char *name, const char *directory, const char *tasks, guint cores, GError **error)
{
    g_autoptr(GString) log = g_string_new(directory);
    g_string_replace(log, "%", "%%", 0);
    g_string_append(log, "/%a.log");
    g_autofree char *script = g_build_filename(directory, SLURM_SCRIPT_FILE, NULL);
    g_autofree char *cpus = g_strdup_printf("--cpus-per-task=%u", cores);
    const char *const words[] = {"sbatch",  "--parsable", "--job-name",         name,   "--array",  tasks,
                                 "--chdir", directory,    "--ntasks=1",         cpus,   "--output", log->str,
                                 "--error", log->str,     "--open-mode=append", script, NULL};
    char *job = tool_call(words, error);
    return job != NULL ? g_strdelimit(job, ";\n", '\0') : NULL;
}

GArray *slurm_tasks_parse(const char *text)
{
    GArray *tasks = g_array_new(FALSE, FALSE, sizeof(struct slurm_task));
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) words = g_strsplit(*line, " ", 3);
        guint64 number;
        if (g_strv_length(words) < 3 || !g_ascii_string_to_unsigned(words[0], 10, 1, G_MAXUINT, &number, NULL))
            continue;
        struct slurm_task task = {.number = (guint)number, .pending = g_str_equal(words[1], "PENDING")};
        g_strlcpy(task.reason, g_strcanon(words[2], G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS " ,:_-", '?'),
                  sizeof task.reason);
        g_array_append_val(tasks, task);
    }
    return tasks;
}

GArray *slurm_tasks(const char *name, GError **error)
{
    g_autofree char *user = g_strdup_printf("--user=%u", getuid()), *named = g_strconcat("--name=", name, NULL);
    const char *const words[] = {"squeue", named, user, "--all", "--array", "--noheader", "--format=%K %T %r", NULL};
    g_autofree char *text = tool_call(words, error);
    return text != NULL ? slurm_tasks_parse(text) : NULL;
}

gboolean slurm_cancel(const char *name, GError **error)
{
    g_autofree char *user = g_strdup_printf("--user=%u", getuid()), *named = g_strconcat("--name=", name, NULL);
    const char *const words[] = {"scancel", named, user, NULL};
    g_autofree char *text = tool_call(words, error);
    return text != NULL;
}
