#include "commands/serve/child.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define GRACE_US (5 * G_TIME_SPAN_SECOND)
#define POLL_US (5 * G_TIME_SPAN_MILLISECOND)

struct start {
    bool grouped, aside;
};

static void child_prepare(gpointer context)
{
    const struct start *start = context;
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (start->grouped)
        setpgid(0, 0);
    if (start->aside)
        dup2(STDERR_FILENO, STDOUT_FILENO);
}

static void child_ended(GPid id, int status, gpointer context)
{
    (void)id;
    struct child *child = context;
    child->ended = true;
    child->status = (uint32_t)(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

bool child_start(struct child *child, char **command, char **environment, bool aside, GError **error)
{
    struct start start = {.grouped = !isatty(STDIN_FILENO), .aside = aside};
    GSpawnFlags flags = G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD | G_SPAWN_CHILD_INHERITS_STDIN;
    if (!g_spawn_async(NULL, command, environment, flags, child_prepare, &start, &child->id, error))
        return false;
    child->grouped = start.grouped;
    g_child_watch_add(child->id, child_ended, child);
    return true;
}

static void child_signal(const struct child *child, int number)
{
    if (child->id != 0 && (child->grouped || !child->ended))
        kill(child->grouped ? -child->id : child->id, number);
}

void child_dismiss(const struct child *child)
{
    child_signal(child, SIGTERM);
}

void child_finish(struct child *child)
{
    gint64 until_us = g_get_monotonic_time() + GRACE_US;
    while (child->id != 0 && !child->ended && g_get_monotonic_time() < until_us)
        if (!g_main_context_iteration(NULL, FALSE))
            g_usleep(POLL_US);
    child_signal(child, SIGKILL);
    while (child->id != 0 && !child->ended)
        g_main_context_iteration(NULL, TRUE);
}
