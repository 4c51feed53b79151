/* The programs of subjects.h that use sockets. */
#ifndef CRASHQ_TESTS_SOCKET_SUBJECTS_H
#define CRASHQ_TESTS_SOCKET_SUBJECTS_H

#include "tests/real/supervisor/subject_tools.h"

static struct sockaddr_in loopback(uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int listener_open(uint16_t *ret_port)
{
    struct sockaddr_in address = loopback(0);
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    MUST(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 8) == 0);
    MUST(getsockname(listener, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0);
    *ret_port = ntohs(address.sin_port);
    return listener;
}

static int port_connect(int client, uint16_t port)
{
    struct sockaddr_in address = loopback(port);
    return connect(client, (struct sockaddr *)&address, sizeof address);
}

static int host_connect(int client)
{
    g_autofree char *text = NULL;
    MUST(g_file_get_contents(notes, &text, NULL, NULL));
    return port_connect(client, (uint16_t)g_ascii_strtoull(text, NULL, 10));
}

static void option_put(int socket, int level, int name, int value)
{
    MUST(setsockopt(socket, level, name, &value, sizeof value) == 0);
}

static void subject_socket_timeouts(void)
{
    static char bytes[1 << 20];
    int ends[2];
    MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 1000}, sizeof(struct timeval));
    setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_sec = 2000}, sizeof(struct timeval));
    FAILS(recv(ends[0], bytes, 1, 0), EAGAIN);
    FAILS(recv(ends[0], bytes, 2, MSG_WAITALL), EAGAIN);
    TOOK(2000);
    ssize_t count = 0;
    option_put(ends[0], SOL_SOCKET, SO_SNDBUF, 1 << 16);
    MUST((count = send(ends[0], bytes, sizeof bytes, 0)) > 0 && count < (ssize_t)sizeof bytes);
    FAILS(send(ends[0], bytes, sizeof bytes, 0), EAGAIN);
    TOOK(4000);
}

/* After some exchanges, the kernel delays its ACKs, and the congestion window holds back a burst of small writes. */
static void subject_small_writes(void)
{
    uint16_t port = 0;
    int listener = listener_open(&port), ends[2] = {socket(AF_INET, SOCK_STREAM, 0)};
    MUST(port_connect(ends[0], port) == 0 && (ends[1] = accept(listener, NULL, NULL)) >= 0);
    for (int round = 0; round < 12; round++) {
        char bytes[40];
        int from = ends[round % 2], to = ends[1 - round % 2], count = round < 10 ? 2 : 40;
        option_put(from, IPPROTO_TCP, TCP_NODELAY, 0);
        for (int i = 0; i < count; i++)
            MUST(write(from, "x", 1) == 1);
        MUST(recv(to, bytes, sizeof bytes, MSG_DONTWAIT) == count);
    }
}

/* A receiver that does not read delays each ACK, and then admits only another kilobyte. */
static void subject_full_window(void)
{
    enum { WRITES = 10000, BYTES = 200 };
    static char bytes[1 << 16];
    uint16_t port = 0;
    int listener = listener_open(&port), from = socket(AF_INET, SOCK_STREAM, 0), to = -1;
    MUST(port_connect(from, port) == 0 && (to = accept(listener, NULL, NULL)) >= 0);
    MUST(getsockopt(from, IPPROTO_TCP, TCP_CONGESTION, bytes, &(socklen_t){16}) == 0 && g_str_equal(bytes, "reno"));
    ssize_t unread = 0;
    for (ssize_t i = 0, count; i < WRITES && (count = send(from, bytes, BYTES, MSG_DONTWAIT)) > 0; i++)
        unread += count;
    MUST(sleep(5) == 0);
    for (ssize_t count; unread > 0; unread -= count)
        MUST((count = recv(to, bytes, sizeof bytes, MSG_DONTWAIT)) > 0);
}

static void subject_connects_in_vain(void)
{
    FAILS(host_connect(socket(AF_INET, SOCK_STREAM, 0)), ETIMEDOUT);
    TOOK(131);
    int client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), error = 0;
    option_put(client, IPPROTO_TCP, TCP_USER_TIMEOUT, 9000);
    FAILS(host_connect(client), EINPROGRESS);
    MUST(poll(&(struct pollfd){.fd = client, .events = POLLOUT}, 1, -1) == 1);
    MUST(getsockopt(client, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) == 0 && error == ETIMEDOUT);
    TOOK(9);
    option_put(client = socket(AF_INET, SOCK_STREAM, 0), IPPROTO_TCP, TCP_SYNCNT, 2);
    FAILS(host_connect(client), ETIMEDOUT);
    TOOK(7); /* Linux gave up after 7.1 s */
}

static void subject_connects_late(void)
{
    MUST(host_connect(socket(AF_INET, SOCK_STREAM, 0)) == 0);
    TOOK(19);
}

static int keepalive_connect(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    option_put(client, SOL_SOCKET, SO_KEEPALIVE, 1);
    option_put(client, IPPROTO_TCP, TCP_KEEPIDLE, 60);
    option_put(client, IPPROTO_TCP, TCP_KEEPINTVL, 10);
    option_put(client, IPPROTO_TCP, TCP_KEEPCNT, 3);
    MUST(host_connect(client) == 0);
    return client;
}

/* The host falls silent at 100 s, between the probes at 60 s and 120 s. */
static void subject_keepalive(void)
{
    FAILS(read(keepalive_connect(), &(char){0}, 1), ETIMEDOUT);
    TOOK(150);
}

static void subject_keepalive_reset(void)
{
    FAILS(read(keepalive_connect(), &(char){0}, 1), ECONNRESET);
    TOOK(120);
}

static void subject_keepalive_moved(void)
{
    int client = keepalive_connect(), moved = dup(client);
    close(client);
    if (fork() != 0)
        _exit(close(moved) == 0 && wait(&client) > 0 ? WEXITSTATUS(client) : 1);
    MUST(poll(&(struct pollfd){.fd = moved, .events = POLLIN}, 1, 1000000) == 1);
    TOOK(150);
}

static void subject_binds_again(void)
{
    uint16_t port = 0;
    close(listener_open(&port));
    struct sockaddr_in address = loopback(port);
    for (int round = 0; round < 2; round++) {
        int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
        MUST(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 1) == 0);
        FAILS(bind(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *)&address, sizeof address), EADDRINUSE);
        MUST(port_connect(client, port) == 0 && close(accept(listener, NULL, NULL)) == 0);
        MUST(close(client) == 0 && close(listener) == 0 && sleep(100) == 0);
    }
}

static struct sockaddr_un local_address(const char *folder, const char *name)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    g_snprintf(address.sun_path, sizeof address.sun_path, "%s/%s", folder, name);
    return address;
}

static int local_listen(struct sockaddr_un address)
{
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    MUST(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 8) == 0);
    return listener;
}

static int local_connect(struct sockaddr_un address)
{
    return connect(socket(AF_UNIX, SOCK_STREAM, 0), (struct sockaddr *)&address, sizeof address);
}

static void subject_local_servers(void)
{
    g_autofree char *folder = g_path_get_dirname(notes);
    MUST(chdir(folder) == 0 && local_listen(local_address(".", "inside")) >= 0);
    MUST(local_connect(local_address(folder, "inside")) == 0 && unlink("inside") == 0);
    FAILS(local_connect(local_address(folder, "outside")), ECONNREFUSED);
}

static int datagram_bind(struct sockaddr_un address)
{
    int server = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    MUST(bind(server, (struct sockaddr *)&address, sizeof address) == 0);
    return server;
}

static void subject_local_datagrams(void)
{
    g_autofree char *folder = g_path_get_dirname(notes);
    struct sockaddr_un inside = local_address(folder, "inside"), outside = local_address(folder, "outside");
    int client = socket(AF_UNIX, SOCK_DGRAM, 0), server = datagram_bind(inside);
    struct mmsghdr messages[] = {{.msg_hdr = {.msg_name = &inside, .msg_namelen = sizeof inside}},
                                 {.msg_hdr = {.msg_name = &outside, .msg_namelen = sizeof outside}}};
    MUST(sendto(client, "x", 1, 0, (struct sockaddr *)&inside, sizeof inside) == 1 && read(server, &(char){0}, 1) == 1);
    MUST(sendmmsg(client, messages, 1, 0) == 1);
    FAILS(sendto(client, "x", 1, 0, (struct sockaddr *)&outside, sizeof outside), ECONNREFUSED);
    FAILS(sendmsg(client, &messages[1].msg_hdr, 0), ECONNREFUSED);
    FAILS(sendmmsg(client, messages, 2, 0), ECONNREFUSED);
    FAILS(connect(client, (struct sockaddr *)&outside, sizeof outside), ECONNREFUSED);
    MUST(connect(client, (struct sockaddr *)&inside, sizeof inside) == 0 && unlink(inside.sun_path) == 0);
}

static void subject_user_timeout(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    option_put(client, IPPROTO_TCP, TCP_USER_TIMEOUT, 7000);
    MUST(host_connect(client) == 0 && write(client, "x", 1) == 1 && sleep(110) == 0 && write(client, "x", 1) == 1);
    FAILS(read(client, &(char){0}, 1), ETIMEDOUT);
    TOOK(117);
}

#endif
