/* Runs the main process of a Kubernetes role as process 1 of its own PID namespace, so the kernel decides which signals
 * it gets, and ends its other processes with it. The rest of this file undoes the ways in which ptrace changes that. */
#include <fcntl.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include "models/base/check.h"
#include "real/supervisor/handlers.h"

bool container_begin(const struct scenario_role *role)
{
    return !manager_runs_as_init(role) || unshare(CLONE_NEWPID) == 0;
}

void container_end(const struct scenario_role *role)
{
    if (!manager_runs_as_init(role))
        return;
    int own = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
    CHECK(setns(own, CLONE_NEWPID) == 0);
    close(own);
}

static bool host_name_set(const char *name)
{
    g_autofree char *hosts = NULL;
    g_file_get_contents("/etc/hosts", &hosts, NULL, NULL);
    g_autofree char *extended = g_strdup_printf("%s\n127.0.0.1 %s\n", hosts != NULL ? hosts : "", name);
    file_cover("/etc/hosts", extended);
    return unshare(CLONE_NEWUTS) == 0 && sethostname(name, strlen(name)) == 0;
}

bool container_enter(const struct scenario_role *role, uint32_t part, uint32_t pod)
{
    if (!manager_runs_as_init(role))
        return true;
    g_autofree char *name = manager_host_name(role, part, pod);
    return unshare(CLONE_NEWNS) == 0 && proc_remount() && (name == NULL || host_name_set(name));
}

/* ---- in the tracer ---- */

pid_t status_inner_id(const char *status, const char *key)
{
    char *rest = strstr(status, key);
    pid_t id = 0;
    for (rest = rest != NULL ? rest + strlen(key) : NULL; rest != NULL && *rest == '\t';)
        id = (pid_t)g_ascii_strtoll(rest, &rest, 10);
    return id;
}

pid_t thread_outer_id(const struct tree *tree, const struct process *process, pid_t inner_id)
{
    char status[4096];
    for (guint i = 0; i < tree->threads->len; i++) {
        const struct thread *thread = tree->threads->pdata[i];
        if (thread->process != process)
            continue;
        thread_file_read(thread->id, "status", status, sizeof status);
        if (status_inner_id(status, "\nNSpid:") == inner_id)
            return thread->id;
    }
    return inner_id;
}

/* A CPU fault ends process 1 unless that is traced, in which case it would repeat the instruction for ever. */
void init_fault_follow(struct tree *tree, const struct thread *thread)
{
    char status[4096];
    siginfo_t cause;
    if (!thread->process->is_main || ptrace(PTRACE_GETSIGINFO, thread->id, NULL, &cause) != 0 || cause.si_code <= 0)
        return;
    thread_file_read(thread->id, "status", status, sizeof status);
    if (status_inner_id(status, "\nNStgid:") != 1 ||
        (status_number(status, "\nSigCgt:", 16) & SIGNAL_BIT(thread->signal)) != 0)
        return;
    thread->process->fatal_signal = thread->signal;
    tree->killed = kill(thread->process->id, SIGKILL) == 0;
}
