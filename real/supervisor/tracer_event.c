/* Collects events of traced processes, such as exec or a signal, in the tracer (the ptrace process). It sends them
 * to the crashq process that started the tracer. */
#include <signal.h>
#include <sys/socket.h>

#include "real/supervisor/tree.h"

#define ARGUMENT_BYTES_MAX 4096

void tracer_event_add(const struct tree *tree, const struct thread *thread, struct tracer_event event,
                      const void *bytes)
{
    if (tree->options->heard == NULL)
        return;
    event.time_ns = tree->now_ns;
    event.process = thread != NULL ? thread->process->id : 0;
    event.thread = thread != NULL ? thread->id : 0;
    event.host = thread != NULL ? thread->process->host : HOST_HUB;
    event.part = thread != NULL ? (uint16_t)thread->process->part : 0;
    event.is_main = thread != NULL && thread->process->is_main;
    g_byte_array_append(tree->tracer_events, (const guint8 *)&event, sizeof event);
    if (event.bytes > 0)
        g_byte_array_append(tree->tracer_events, bytes, event.bytes);
}

void tracer_event_add_program(const struct tree *tree, const struct thread *thread)
{
    if (tree->options->heard == NULL)
        return;
    char arguments[ARGUMENT_BYTES_MAX] = "";
    uint32_t count = sizeof arguments - 1;
    thread_file_read(thread->id, "cmdline", arguments, sizeof arguments);
    while (count > 0 && arguments[count - 1] == '\0')
        count--;
    tracer_event_add(tree, thread, (struct tracer_event){.kind = TRACER_EVENT_EXECUTED, .bytes = count + 1}, arguments);
}

void tracer_event_add_signal(const struct tree *tree, const struct thread *thread)
{
    if (thread->signal == SIGTERM || thread->signal == SIGINT || thread->signal == SIGHUP)
        tracer_event_add(tree, thread, (struct tracer_event){.kind = TRACER_EVENT_SIGNALLED}, NULL);
}

void tracer_events_send(const struct tree *tree)
{
    for (guint at = 0; at < tree->tracer_events->len; at += TRACER_EVENT_PACKET_BYTES)
        send(tree->socket, tree->tracer_events->data + at,
             MIN(tree->tracer_events->len - at, TRACER_EVENT_PACKET_BYTES), MSG_NOSIGNAL);
    g_byte_array_set_size(tree->tracer_events, 0);
}
