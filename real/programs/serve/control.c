/* Carries the requests of `crashq fault` to a running `crashq serve`, over a Unix socket in Linux's abstract namespace
 * that is named after the user and the first AMQP port. Such a socket has no permissions, so each side asks the kernel
 * for the other's user. A request is one packet with a text. The answer is one packet with an exit status as its first
 * byte, and a line. */
#include "real/programs/serve/serve.h"

#include <errno.h>
#include <glib-unix.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#define CALLERS_MAX 64 /* that have not sent their request yet; the next one replaces the oldest */
#define ANSWER_S 60

struct caller {
    struct control_port *control;
    int socket;
    guint watch; /* 0: there is no caller */
};

struct control_port {
    int listener;
    guint watch, calls;
    control_answer answer;
    void *context;
    struct caller callers[CALLERS_MAX];
};

static socklen_t address_of(uint16_t port, struct sockaddr_un *ret_address)
{
    *ret_address = (struct sockaddr_un){.sun_family = AF_UNIX};
    int length = g_snprintf(ret_address->sun_path + 1, sizeof ret_address->sun_path - 1, "crashq-serve/%u/%u",
                            (unsigned)geteuid(), port);
    return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length);
}

static bool peer_is_same_user(int socket)
{
    struct ucred peer;
    socklen_t bytes = sizeof peer;
    return getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &bytes) == 0 && peer.uid == geteuid();
}

/* ---- the server ---- */

static void caller_close(struct caller *caller)
{
    if (caller->watch == 0)
        return;
    g_clear_handle_id(&caller->watch, g_source_remove);
    close(caller->socket);
}

static gboolean caller_answer(int socket, GIOCondition condition, gpointer context)
{
    (void)condition;
    struct caller *caller = context;
    char request[CONTROL_TEXT_MAX + 1] = "";
    ssize_t count = recv(socket, request, CONTROL_TEXT_MAX, MSG_TRUNC);
    if (count > 0 && count <= CONTROL_TEXT_MAX) {
        g_autoptr(GString) line = g_string_new(NULL);
        g_string_prepend_c(line, (char)caller->control->answer(caller->control->context, request, line));
        send(socket, line->str, MIN(line->len, CONTROL_TEXT_MAX), MSG_NOSIGNAL);
    }
    caller_close(caller);
    return G_SOURCE_CONTINUE;
}

static gboolean control_accept(int listener, GIOCondition condition, gpointer context)
{
    (void)condition;
    struct control_port *control = context;
    int socket = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (socket >= 0 && peer_is_same_user(socket)) {
        struct caller *caller = &control->callers[control->calls++ % CALLERS_MAX];
        caller_close(caller);
        *caller = (struct caller){.control = control, .socket = socket};
        caller->watch = g_unix_fd_add(socket, G_IO_IN, caller_answer, caller);
    } else if (socket >= 0) {
        close(socket);
    }
    return G_SOURCE_CONTINUE;
}

struct control_port *control_open(uint16_t port, control_answer answer, void *context)
{
    struct sockaddr_un address;
    socklen_t bytes = address_of(port, &address);
    int listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (listener < 0)
        return NULL;
    if (bind(listener, (struct sockaddr *)&address, bytes) != 0 || listen(listener, CALLERS_MAX) != 0) {
        int error = errno;
        close(listener);
        errno = error;
        return NULL;
    }
    struct control_port *control = g_new(struct control_port, 1);
    *control = (struct control_port){.listener = listener, .answer = answer, .context = context};
    control->watch = g_unix_fd_add(listener, G_IO_IN, control_accept, control);
    return control;
}

void control_close(struct control_port *control)
{
    for (size_t i = 0; i < CALLERS_MAX; i++)
        caller_close(&control->callers[i]);
    g_source_remove(control->watch);
    close(control->listener);
    g_free(control);
}

/* ---- the client ---- */

static int server_ask(int server, uint16_t port, const char *request, GString *ret_line)
{
    struct sockaddr_un address;
    socklen_t bytes = address_of(port, &address);
    char answer[CONTROL_TEXT_MAX + 1] = "";
    setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = ANSWER_S}, sizeof(struct timeval));
    if (connect(server, (struct sockaddr *)&address, bytes) != 0 || !peer_is_same_user(server)) {
        g_string_printf(ret_line, "this user runs no 'crashq serve' with the first port %u: start it, or give --port",
                        port);
        return EXIT_IO;
    }
    if (send(server, request, strlen(request), MSG_NOSIGNAL) < 0 || recv(server, answer, CONTROL_TEXT_MAX, 0) < 1) {
        g_string_printf(ret_line, "'crashq serve' on port %u did not answer", port);
        return EXIT_IO;
    }
    g_string_assign(ret_line, answer + 1);
    return (unsigned char)answer[0];
}

int control_ask(uint16_t port, const char *request, GString *ret_line)
{
    int server = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    if (server < 0) {
        g_string_printf(ret_line, "cannot open a socket: %s", g_strerror(errno));
        return EXIT_IO;
    }
    int status = server_ask(server, port, request, ret_line);
    close(server);
    return status;
}
