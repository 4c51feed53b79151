/* Isolates the program under test in unprivileged Linux namespaces. A run gets its own network, process ids and
 * temporary directory. */
#include "real/supervisor/sandbox/isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glib.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "real/supervisor/sandbox/mounts.h"

#define DEPTH_MAX 64                        /* directories that are open at once */
#define BUFFER_BYTES "4096 4194304 4194304" /* least, first and most: the kernel would adapt it by real time */

bool isolation_write(const char *path, const char *text)
{
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (file < 0)
        return false;
    bool written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
    return close(file) == 0 && written;
}

bool isolation_own(uid_t user, gid_t group, bool as_root)
{
    g_autofree char *users = g_strdup_printf("%u %u 1", as_root ? 0 : user, user);
    g_autofree char *groups = g_strdup_printf("%u %u 1", as_root ? 0 : group, group);
    return isolation_write("/proc/self/setgroups", "deny") && isolation_write("/proc/self/uid_map", users) &&
           isolation_write("/proc/self/gid_map", groups);
}

/* A user namespace gives the right to create the others. The user keeps its id, so a command loses this right when it
 * starts. A process that has the right already stays where it is. */
static bool rights_gain(void)
{
    uid_t user = geteuid();
    gid_t group = getegid();
    return unshare(CLONE_NEWUTS) == 0 || (unshare(CLONE_NEWUSER) == 0 && isolation_own(user, group, false));
}

/* With AI_ADDRCONFIG, getaddrinfo() resolves no IPv4 name unless the machine has an address besides 127.0.0.1. */
static bool network_enter(void)
{
    struct ifreq device = {.ifr_name = "lo", .ifr_flags = IFF_UP}, alias = {.ifr_name = "lo:1"};
    struct sockaddr_in second = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1)};
    memcpy(&alias.ifr_addr, &second, sizeof second);
    int control = unshare(CLONE_NEWNET) == 0 ? socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
    bool up = control >= 0 && ioctl(control, SIOCSIFFLAGS, &device) == 0 && ioctl(control, SIOCSIFADDR, &alias) == 0;
    if (control >= 0)
        close(control);
    if (up) { /* real time must not decide when bytes leave */
        isolation_write("/proc/sys/net/ipv4/tcp_congestion_control", ISOLATION_CONGESTION);
        isolation_write("/proc/sys/net/ipv4/tcp_slow_start_after_idle", "0");
        isolation_write("/proc/sys/net/ipv4/tcp_rmem", BUFFER_BYTES);
        isolation_write("/proc/sys/net/ipv4/tcp_wmem", BUFFER_BYTES);
    }
    return up;
}

static int exit_status_await(pid_t id)
{
    int status = 0;
    while (waitpid(id, &status, 0) < 0 && errno == EINTR)
        continue;
    return WIFEXITED(status) ? WEXITSTATUS(status) : EINTR;
}

/* Only a child can enter a PID namespace. So this returns in a child, and the caller waits for it and exits with its
 * status. That of a failure is an errno. */
static void processes_enter(bool discards_writes)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    pid_t first = unshare(CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWIPC) == 0 ? fork() : -1;
    if (first < 0)
        _exit(errno);
    if (first > 0) {
        sigset_t all;
        sigfillset(&all);
        sigprocmask(SIG_BLOCK, &all, NULL);
        closefrom(STDERR_FILENO + 1);
        _exit(exit_status_await(first));
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (!mounts_renew(discards_writes))
        _exit(errno);
}

/* A process cannot leave a namespace, and some machines refuse only the later steps. So a child tries them all. */
static int refusal_find(bool shares_network, bool discards_writes)
{
    pid_t id = fork();
    if (id != 0)
        return id < 0 ? errno : exit_status_await(id);
    if (!rights_gain() || (!shares_network && !network_enter()))
        _exit(errno);
    processes_enter(discards_writes);
    _exit(0);
}

bool isolation_enter(struct isolation *ret_isolation, bool shares_network)
{
    struct isolation isolation = {.discards_writes = ret_isolation->discards_writes};
    isolation.own_files = isolation.discards_writes && refusal_find(shares_network, true) == 0;
    isolation.refusal = isolation.own_files ? 0 : refusal_find(shares_network, false);
    isolation.own_processes = isolation.refusal == 0;
    isolation.own_network = isolation.own_processes && !shares_network;
    if ((isolation.own_processes && !rights_gain()) || (isolation.own_network && !network_enter()))
        return false;
    isolation.temporary = isolation.own_processes ? g_strdup(MOUNTS_TEMPORARY) : g_dir_make_tmp(NULL, NULL);
    *ret_isolation = isolation;
    return isolation.temporary != NULL;
}

pid_t isolation_fork(const struct isolation *isolation)
{
    pid_t id = fork();
    if (id == 0 && isolation != NULL && isolation->own_processes)
        processes_enter(isolation->own_files);
    return id;
}

static int entry_remove(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    remove(path);
    return 0;
}

void isolation_remove(const char *directory, bool crosses_mounts)
{
    nftw(directory, entry_remove, DEPTH_MAX, FTW_DEPTH | FTW_PHYS | (crosses_mounts ? 0 : FTW_MOUNT));
}

void isolation_end(struct isolation *isolation)
{
    if (isolation->temporary != NULL && !isolation->own_processes)
        isolation_remove(isolation->temporary, false);
    g_clear_pointer(&isolation->temporary, g_free);
}
