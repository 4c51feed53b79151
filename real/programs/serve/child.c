/* Starts, signals, restarts and ends the user's command (the child) and its descendants for `crashq serve`. Their
 * parent is a helper process (keeper.c), or in virtual time the supervisor that controls their clock. */
#include "real/programs/serve/internal.h"

#include <errno.h>
#include <glib-unix.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "commands/cli/cli.h"
#include "models/base/units.h"

#define GRACE_NS (5 * NS_PER_S) /* at the end of the run */
#define STATUS_NOT_STARTED 127  /* as in a shell */

static void child_end(struct child *child, int status)
{
    if (!child->ended)
        child->status = (uint32_t)status;
    child->ended = true;
}

/* Returns the value of an answer, or -1 after other events. The command dies with its keeper. A signal may have reached
 * both crashq and the keeper, and must count once. */
static int child_hear(struct child *child, int flags)
{
    struct keeper_packet packet = {KEEPER_DONE, 0};
    ssize_t count = recv(child->socket, &packet, sizeof packet, flags);
    if (count < 0 && (errno == EAGAIN || errno == EINTR))
        return -1;
    if (count <= 0) {
        g_clear_handle_id(&child->watch, g_source_remove);
        child_end(child, 128 + SIGKILL);
    } else if (packet.event == KEEPER_EXITED && !child->struck) {
        child_end(child, packet.value);
    } else if (packet.event == KEEPER_SIGNALLED && !cli_interrupted()) {
        raise(packet.value);
    }
    child->gone |= packet.event == KEEPER_EMPTY;
    return packet.event == KEEPER_DONE ? packet.value : -1;
}

static gboolean child_readable(int socket, GIOCondition condition, gpointer child)
{
    (void)socket, (void)condition;
    child_hear(child, MSG_DONTWAIT);
    return G_SOURCE_CONTINUE;
}

bool child_wait(struct child *child, int64_t until_ns)
{
    const struct supervisor_state *state = supervisor_state(child->supervisor);
    supervisor_wait(child->supervisor, until_ns);
    if (state->lost && !child->gone)
        cli_say(stderr, "crashq: the process that supervises the command has died\n");
    if (state->exited && !child->struck)
        child_end(child, state->status);
    child->gone = !state->populated;
    return !state->lost;
}

/* Returns the value of the answer. */
static int child_order(struct child *child, int order)
{
    if (child->supervisor != NULL && order == KEEPER_START)
        return supervisor_start(child->supervisor);
    if (child->supervisor != NULL)
        supervisor_signal(child->supervisor, order);
    if (child->watch == 0)
        return 0;
    send(child->socket, &order, sizeof order, MSG_NOSIGNAL);
    int answer = -1;
    while (answer < 0)
        answer = child_hear(child, 0);
    return answer;
}

/* False: see errno. */
static bool parent_start(struct child *child, const struct server_options *options, char **environment)
{
    struct virtual_run *run = options->virtual_run;
    g_auto(GStrv) own = g_strdupv(environment);
    if (run != NULL) {
        own = g_environ_setenv(own, "TMPDIR", run->isolation.temporary, TRUE);
        own = g_environ_setenv(own, "PYTHONUNBUFFERED", "1", FALSE); /* its output is a pipe, and has a time */
    }
    g_auto(GStrv) words = command_joined(options->command);
    if (run != NULL && run->supervised)
        return (child->supervisor = virtual_run_supervise(run, words, own, options->json)) != NULL;
    struct keeper_command command = {words, own, options->json, run != NULL ? &run->isolation : NULL};
    pid_t keeper = keeper_start(&command, &child->socket);
    if (keeper > 0) {
        child->keeper = keeper;
        child->watch = g_unix_fd_add(child->socket, G_IO_IN, child_readable, child);
    }
    return keeper > 0;
}

bool child_start(struct child *child, const struct server_options *options, char **environment, GError **error)
{
    char **command = options->command;
    int number = parent_start(child, options, environment) ? child_order(child, KEEPER_START) : errno;
    if (number != 0)
        g_set_error(error, G_SPAWN_ERROR, G_SPAWN_ERROR_FAILED, "%s: %s", command[0], g_strerror(number));
    return number == 0;
}

/* If the command has ended by itself just before, the keeper says so before it answers. */
void child_signal(struct child *child, int number)
{
    child_order(child, number);
    child->struck |= number == SIGTERM || number == SIGKILL;
}

void child_restart(struct child *child)
{
    if (!child->gone || child->ended)
        return;
    child->gone = child->struck = false;
    int number = child_order(child, KEEPER_START);
    if (number == 0)
        return;
    cli_say(stderr, "crashq: cannot start the command again: %s\n", g_strerror(number));
    child_end(child, STATUS_NOT_STARTED);
}

void child_dismiss(struct child *child)
{
    if (!child->struck)
        child_signal(child, SIGTERM);
}

static void supervised_finish(struct child *child)
{
    const struct supervisor_state *state = supervisor_state(child->supervisor);
    for (int64_t until_ns = state->now_ns + GRACE_NS; state->populated && !state->exited && state->now_ns < until_ns;)
        supervisor_wait(child->supervisor, until_ns);
    g_clear_pointer(&child->supervisor, supervisor_free);
}

void child_finish(struct child *child)
{
    if (child->supervisor != NULL)
        supervised_finish(child);
    if (child->keeper == 0)
        return;
    g_clear_handle_id(&child->watch, g_source_remove);
    close(child->socket);
    while (waitpid(child->keeper, NULL, 0) < 0 && errno == EINTR)
        continue;
}
