/* Runs the user's command as the workload of a scenario, in a process of the hub. The command is generator, client and
 * checker in one, and its exit status is the verdict.
 *
 * The end of its standard input tells it that the faults are over. Unlike a signal, that reaches it through any shell.
 * A success before that moment has not seen all faults, so it is no verdict. */
#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/launch/launch.h"
#include "real/brokers/cluster/internal.h"
#include "sim/scenario/yaml/text_file.h"

enum { SHELL_CANNOT_EXECUTE = 126, SHELL_CANNOT_FIND, SHELL_SIGNALS, LINE_CHARACTERS = 160 };

/* More of the caller's environment would make a seed depend on it. */
static char **environment_new(const struct cluster *cluster)
{
    const struct live_log *log = cluster->log;
    char **environment = cluster->plan->broker->variables(cluster);
    const char *const pairs[][2] = {{"PATH", log->spec.path},
                                    {"HOME", log->spec.home},
                                    {"TMPDIR", log->temporary},
                                    {"TZ", "UTC"},
                                    {"PYTHONUNBUFFERED", "1"}};
    for (size_t i = 0; i < G_N_ELEMENTS(pairs); i++)
        environment = g_environ_setenv(environment, pairs[i][0], pairs[i][1], TRUE);
    return environment;
}

/* The driver's later children inherit its end of the input, so a pipe would never end. */
void workload_command_start(struct cluster *cluster, const char *line)
{
    g_auto(GStrv) environment = environment_new(cluster);
    g_autoptr(GError) error = NULL;
    int input[2], output = open(WORKLOAD_OUTPUT, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (output < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, input) != 0) {
        live_fail(cluster->log, "cannot start the workload: %s", g_strerror(errno));
        return;
    }
    struct launch launch = {.words = (const char *[]){"/bin/sh", "-c", line, NULL},
                            .directory = cluster->log->spec.directory,
                            .environment = environment,
                            .prepare = program_group_found};
    cluster->workload = launch_start(&launch, (int[]){input[1], output, output, -1}, &error);
    cluster->workload_input = input[0];
    close(input[1]);
    close(output);
    if (error != NULL)
        live_fail(cluster->log, "cannot start the workload: %s", error->message);
}

/* The caller frees it. */
static char *last_line(void)
{
    g_autofree char *bytes = NULL;
    gsize count = 0;
    g_file_get_contents(WORKLOAD_OUTPUT, &bytes, &count, NULL);
    g_autofree char *output = g_strchomp(g_utf8_make_valid(bytes != NULL ? bytes : "", (gssize)count));
    const char *line = strrchr(output, '\n') != NULL ? strrchr(output, '\n') + 1 : output;
    g_autofree char *head = g_utf8_substring(line, 0, MIN(g_utf8_strlen(line, -1), LINE_CHARACTERS));
    return *head != '\0' ? text_escaped(g_strchug(head), "") : g_strdup("it has written nothing");
}

static bool fault_was_injected(const struct live_log *log)
{
    struct history_event event;
    for (uint64_t i = 0; i < live_log_count(log); i++)
        if (live_log_at(log, i, &event) && event.kind == HISTORY_FAULT_BEGINS)
            return true;
    return false;
}

/* SIGKILL can come from the machine's lack of memory. */
void workload_command_ended(struct cluster *cluster, int wait_status)
{
    struct live_log *log = cluster->log;
    int status = WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : SHELL_SIGNALS + WTERMSIG(wait_status);
    g_autofree char *line = last_line();
    struct real_finding finding = {.property = PROPERTY_STATE_MACHINE,
                                   .violated = true,
                                   .time_ns = live_now_ns(log),
                                   .detail = "command",
                                   .expected = "the command of the workload ends with status 0"};
    g_snprintf(finding.seen, sizeof finding.seen, "status %d: %s", status, line);
    const char *valid_end = NULL;
    g_utf8_validate(finding.seen, -1, &valid_end);
    finding.seen[valid_end - finding.seen] = '\0';
    kill(-cluster->workload, SIGKILL);
    cluster->workload = 0;
    if (status == SHELL_CANNOT_EXECUTE || status == SHELL_CANNOT_FIND)
        live_fail(log, "cannot start the workload: %s", line);
    else if (status == SHELL_SIGNALS + SIGKILL)
        live_inconclusive(log, "the workload has no verdict, because SIGKILL has ended its command");
    else if (status != 0 && cluster->scenario->fault_count > 0 && !fault_was_injected(log)) /* mostly a mistake in it */
        live_fail(log,
                  "the workload has ended before the first fault, with status %d: %s. Fix its command, or run a "
                  "scenario without faults to get a finding",
                  status, line);
    else if (status != 0)
        inspect_found(log, &finding);
    else if (!log->workload.closes)
        live_inconclusive(
            log, "the workload has no verdict, because its command has ended before the run. Let it work until "
                 "its standard input ends");
}

void workload_command_finish(struct cluster *cluster, bool nodes_serve)
{
    struct live_log *log = cluster->log;
    log->workload.closes = nodes_serve;
    if (nodes_serve)
        shutdown(cluster->workload_input, SHUT_WR);
    for (int64_t since_ns = live_clock_ns(); nodes_serve && cluster->workload > 0 && !log->finding.violated;)
        if (!cluster_has_patience(cluster, since_ns))
            break;
    if (cluster->workload <= 0)
        return;
    kill(-cluster->workload, SIGKILL);
    cluster->workload = 0;
    if (log->finding.violated)
        return;
    if (nodes_serve)
        live_inconclusive(
            log,
            "the workload has no verdict, because its command still runs %d s after the end of its standard "
            "input. Let it end then",
            CLUSTER_PATIENCE_S);
    else
        live_inconclusive(log, "the workload has no verdict, because a node did not start again");
}
