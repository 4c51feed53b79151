/* Calls sbatch, squeue and scancel. All jobs of one study have the same name, so these functions also reach the jobs of
 * a crashq that was killed. An error has the text that the tool printed. */
#ifndef CRASHQ_SHARDS_SLURM_TOOLS_H
#define CRASHQ_SHARDS_SLURM_TOOLS_H

#include <glib.h>

#define SLURM_SCRIPT_FILE "job.sh"

struct slurm_task {
    guint number; /* in its array */
    gboolean pending;
    char reason[48]; /* why it is pending, such as "Resources" */
};

/* The first tool that is not on PATH, or NULL. */
const char *slurm_tool_missing(void);
/* Submits the script in the absolute `directory` as an array with these tasks, such as "1-3,7". Each task runs in that
 * directory, and appends its output to NUMBER.log. Returns the ID of the job; free it with g_free(). */
char *slurm_submit(const char *name, const char *directory, const char *tasks, guint cores, GError **error);
/* Each struct slurm_task that has not ended. Free it with g_array_unref(). */
GArray *slurm_tasks(const char *name, GError **error);
/* The same from the output of squeue. Lines of another form are left out. */
GArray *slurm_tasks_parse(const char *text);
gboolean slurm_cancel(const char *name, GError **error);

#endif
