#include "commands/supervisor/isolation.h"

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
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define MEMORY "/dev/shm"
#define TEMPORARY MEMORY "/tmp" /* the same name in each run, because a program may hash it */
#define DEPTH_MAX 64            /* directories that are open at once */

static bool file_write(const char *path, const char *text)
{
    int file = open(path, O_WRONLY | O_CLOEXEC);
    bool written = file >= 0 && write(file, text, strlen(text)) == (ssize_t)strlen(text);
    if (file >= 0)
        close(file);
    return written;
}

/* A user namespace gives the right to create the others. The user keeps its id, so a command loses this right when it
 * starts. A process that has the right already stays where it is. */
static bool rights_gain(void)
{
    g_autofree char *users = g_strdup_printf("%u %u 1", geteuid(), geteuid());
    g_autofree char *groups = g_strdup_printf("%u %u 1", getegid(), getegid());
    if (unshare(CLONE_NEWUTS) == 0)
        return true;
    return unshare(CLONE_NEWUSER) == 0 && file_write("/proc/self/setgroups", "deny") &&
           file_write("/proc/self/uid_map", users) && file_write("/proc/self/gid_map", groups);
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
    return up;
}

/* A JVM ignores TMPDIR, and keeps a file with the name of its process id in /tmp. Parallel runs have the same ids. */
static void java_files_hide(void)
{
    g_autofree char *path = g_strconcat("/tmp/hsperfdata_", g_get_user_name(), NULL),
                    *java = g_find_program_in_path("java");
    struct stat status;
    if (java != NULL || g_getenv("JAVA_HOME") != NULL)
        mkdir(path, 0755);
    if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid())
        mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, "mode=755");
}

static bool mounts_renew(void)
{
    return mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0 &&
           mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) == 0 &&
           mount("tmpfs", MEMORY, "tmpfs", MS_NOSUID | MS_NODEV, NULL) == 0 && mkdir(TEMPORARY, 0) == 0 &&
           chmod(TEMPORARY, S_ISVTX | ACCESSPERMS) == 0;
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
static void processes_enter(void)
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
    if (!mounts_renew())
        _exit(errno);
}

/* A process cannot leave a namespace, and some machines refuse only the later steps. So a child tries them all. */
static int refusal_find(bool shares_network)
{
    pid_t id = fork();
    if (id != 0)
        return id < 0 ? errno : exit_status_await(id);
    if (!rights_gain() || (!shares_network && !network_enter()))
        _exit(errno);
    processes_enter();
    _exit(0);
}

bool isolation_enter(struct isolation *ret_isolation, bool shares_network)
{
    struct isolation isolation = {.refusal = refusal_find(shares_network)};
    isolation.own_processes = isolation.refusal == 0;
    isolation.own_network = isolation.own_processes && !shares_network;
    if ((isolation.own_processes && !rights_gain()) || (isolation.own_network && !network_enter()))
        return false;
    isolation.temporary = isolation.own_processes ? g_strdup(TEMPORARY) : g_dir_make_tmp(NULL, NULL);
    *ret_isolation = isolation;
    return isolation.temporary != NULL;
}

pid_t isolation_fork(const struct isolation *isolation)
{
    pid_t id = fork();
    if (id == 0 && isolation != NULL && isolation->own_processes) {
        processes_enter();
        java_files_hide();
    }
    return id;
}

static int entry_remove(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    remove(path);
    return 0;
}

void isolation_end(struct isolation *isolation)
{
    if (isolation->temporary != NULL && !isolation->own_processes)
        nftw(isolation->temporary, entry_remove, DEPTH_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
    g_clear_pointer(&isolation->temporary, g_free);
}
