/* The tracer's side of news.h. */
#include <signal.h>
#include <sys/socket.h>

#include "real/supervisor/tree.h"

#define ARGUMENT_BYTES_MAX 4096

void news_add(const struct tree *tree, const struct thread *thread, struct news news, const void *bytes)
{
    if (tree->options->heard == NULL)
        return;
    news.time_ns = tree->now_ns;
    news.process = thread != NULL ? thread->process->id : 0;
    news.thread = thread != NULL ? thread->id : 0;
    news.host = thread != NULL ? thread->process->host : HOST_HUB;
    g_byte_array_append(tree->news, (const guint8 *)&news, sizeof news);
    if (news.bytes > 0)
        g_byte_array_append(tree->news, bytes, news.bytes);
}

void news_add_program(const struct tree *tree, const struct thread *thread)
{
    if (tree->options->heard == NULL)
        return;
    char arguments[ARGUMENT_BYTES_MAX] = "";
    uint32_t count = sizeof arguments - 1;
    thread_file_read(thread->id, "cmdline", arguments, sizeof arguments);
    while (count > 0 && arguments[count - 1] == '\0')
        count--;
    news_add(tree, thread, (struct news){.kind = NEWS_EXECUTED, .bytes = count + 1}, arguments);
}

void news_add_signal(const struct tree *tree, const struct thread *thread)
{
    if (thread->signal == SIGTERM || thread->signal == SIGINT || thread->signal == SIGHUP)
        news_add(tree, thread, (struct news){.kind = NEWS_SIGNALLED}, NULL);
}

void news_send(const struct tree *tree)
{
    for (guint at = 0; at < tree->news->len; at += NEWS_PACKET_BYTES)
        send(tree->socket, tree->news->data + at, MIN(tree->news->len - at, NEWS_PACKET_BYTES), MSG_NOSIGNAL);
    g_byte_array_set_size(tree->news, 0);
}
