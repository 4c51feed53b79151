/* Finds the client process (the peer) behind a TCP connection, so that sockets.c can tell the processes of the program
 * under test apart. The kernel names the inode of the client's socket, and /proc the process that has it open. Only
 * descendants of crashq are examined. */
#include "real/programs/serve/internal.h"

#include <glib.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define RECENT_MAX 16 /* processes that are tried before all others */
#define ANCESTORS_MAX 64
#define MISSES_MAX 100 /* in a row; then the clients are elsewhere, and the search stops */

struct peer {
    long id;
    int32_t inner_id;
    long descriptor; /* of its last connection */
};

struct peers {
    int diagnosis;                  /* -1: the kernel has none */
    struct peer recent[RECENT_MAX]; /* the latest first; id 0: none */
    uint32_t misses;
};

struct peers *peers_new(void)
{
    struct peers *peers = g_new0(struct peers, 1);
    peers->diagnosis = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    return peers;
}

void peers_free(struct peers *peers)
{
    if (peers->diagnosis >= 0)
        close(peers->diagnosis);
    g_free(peers);
}

/* ---- the inode: sock_diag(7) ---- */

union endpoint {
    struct sockaddr any;
    struct sockaddr_in four;
    struct sockaddr_in6 six;
};

static void endpoint_copy(const union endpoint *from, __be16 *ret_port, __be32 ret_address[4])
{
    bool is_six = from->any.sa_family == AF_INET6;
    *ret_port = is_six ? from->six.sin6_port : from->four.sin_port;
    if (is_six)
        memcpy(ret_address, &from->six.sin6_addr, sizeof from->six.sin6_addr);
    else
        ret_address[0] = from->four.sin_addr.s_addr;
}

/* 0: the client is not on this machine, or has closed its socket. */
static uint32_t inode_find(const struct peers *peers, int descriptor)
{
    union endpoint client = {0}, server = {0};
    if (getpeername(descriptor, &client.any, &(socklen_t){sizeof client}) != 0 ||
        getsockname(descriptor, &server.any, &(socklen_t){sizeof server}) != 0)
        return 0;
    struct {
        struct nlmsghdr head;
        struct inet_diag_req_v2 body;
    } request = {.head = {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
                 .body = {.sdiag_family = (uint8_t)client.any.sa_family,
                          .sdiag_protocol = IPPROTO_TCP,
                          .idiag_states = UINT32_MAX,
                          .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
    struct {
        struct nlmsghdr head;
        struct inet_diag_msg body;
    } answer;
    endpoint_copy(&client, &request.body.id.idiag_sport, request.body.id.idiag_src);
    endpoint_copy(&server, &request.body.id.idiag_dport, request.body.id.idiag_dst);
    if (send(peers->diagnosis, &request, sizeof request, 0) < 0 ||
        recv(peers->diagnosis, &answer, sizeof answer, MSG_DONTWAIT) != (ssize_t)sizeof answer)
        return 0;
    return answer.head.nlmsg_type == SOCK_DIAG_BY_FAMILY ? answer.body.idiag_inode : 0;
}

/* ---- its process ---- */

static bool descriptor_is(long id, long descriptor, const char *link)
{
    char path[64], target[64];
    g_snprintf(path, sizeof path, "/proc/%ld/fd/%ld", id, descriptor);
    ssize_t length = readlink(path, target, sizeof target);
    return length == (ssize_t)strlen(link) && memcmp(target, link, (size_t)length) == 0;
}

/* A new connection mostly has the descriptor of the last one, or the next. */
static bool peer_holds(struct peer *peer, const char *link)
{
    for (long descriptor = peer->descriptor; descriptor <= peer->descriptor + 3; descriptor++) {
        if (descriptor_is(peer->id, descriptor, link)) {
            peer->descriptor = descriptor;
            return true;
        }
    }
    g_autofree char *path = g_strdup_printf("/proc/%ld/fd", peer->id);
    g_autoptr(GDir) folder = g_dir_open(path, 0, NULL);
    for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
        if (descriptor_is(peer->id, strtol(name, NULL, 10), link)) {
            peer->descriptor = strtol(name, NULL, 10);
            return true;
        }
    }
    return false;
}

/* The name of the command, in parentheses, can have any characters. A state and the parent follow it. */
static long parent_of(long id)
{
    g_autofree char *path = g_strdup_printf("/proc/%ld/stat", id), *text = NULL;
    const char *end = g_file_get_contents(path, &text, NULL, NULL) ? strrchr(text, ')') : NULL;
    return end != NULL && strlen(end) > strlen(") S ") ? strtol(end + strlen(") S "), NULL, 10) : 0;
}

static bool is_descendant(long id)
{
    for (int level = 0; level < ANCESTORS_MAX && id > 1; level++) {
        id = parent_of(id);
        if (id == getpid())
            return true;
    }
    return false;
}

static bool is_supervisor(long id)
{
    g_autofree char *path = g_strdup_printf("/proc/%ld/comm", id), *name = NULL;
    return g_file_get_contents(path, &name, NULL, NULL) && g_str_equal(name, SUPERVISOR_PROCESS_NAME "\n");
}

/* Its id in the PID namespace of the run, which is the next one below that of crashq. */
static int32_t inner_id_of(long id)
{
    g_autofree char *path = g_strdup_printf("/proc/%ld/status", id), *text = NULL;
    char *ids = g_file_get_contents(path, &text, NULL, NULL) ? strstr(text, "\nNSpid:") : NULL;
    if (ids != NULL)
        strtol(ids + strlen("\nNSpid:"), &ids, 10);
    return (int32_t)(ids != NULL && *ids == '\t' ? strtol(ids, NULL, 10) : id);
}

static bool descendants_search(const char *link, struct peer *ret_peer)
{
    g_autoptr(GDir) folder = g_dir_open("/proc", 0, NULL);
    for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
        *ret_peer = (struct peer){.id = strtol(name, NULL, 10)};
        if (is_descendant(ret_peer->id) && !is_supervisor(ret_peer->id) && peer_holds(ret_peer, link))
            return true;
    }
    return false;
}

int32_t peers_process(struct peers *peers, int descriptor)
{
    uint32_t inode = peers->misses < MISSES_MAX ? inode_find(peers, descriptor) : 0;
    if (inode == 0)
        return 0;
    g_autofree char *link = g_strdup_printf("socket:[%u]", inode);
    size_t at = 0;
    while (at < RECENT_MAX && (peers->recent[at].id == 0 || !peer_holds(&peers->recent[at], link)))
        at++;
    struct peer peer = peers->recent[MIN(at, RECENT_MAX - 1)];
    if (at == RECENT_MAX && !descendants_search(link, &peer)) {
        peers->misses++;
        return 0;
    }
    peers->misses = 0;
    memmove(peers->recent + 1, peers->recent, MIN(at, RECENT_MAX - 1) * sizeof peer);
    peer.inner_id = peer.inner_id != 0 ? peer.inner_id : inner_id_of(peer.id);
    peers->recent[0] = peer;
    return peer.inner_id;
}
