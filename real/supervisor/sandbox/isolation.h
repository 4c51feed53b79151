/* Isolates a program or broker under test (the command) in unprivileged Linux namespaces, for a run in virtual time.
 * The calling process moves into a network with only a loopback device, so its ports and those of the command meet no
 * others. The command also gets its own process ids, System V objects and /dev/shm. If the machine permits overlays,
 * its changes directly in /tmp are private, too. Regular files that the caller has open at isolation_fork() always stay
 * shared. Runs in parallel need a process each. */
#ifndef CRASHQ_SUPERVISOR_ISOLATION_H
#define CRASHQ_SUPERVISOR_ISOLATION_H

#include <stdbool.h>
#include <sys/types.h>

#define ISOLATION_CONGESTION "reno" /* each kernel has this congestion control, and it needs no timer for pacing */

#define ISOLATION_REMEDY                                                                                               \
    "An administrator can allow user namespaces with 'sysctl user.max_user_namespaces=10000', plus "                   \
    "kernel.unprivileged_userns_clone=1 on Debian or kernel.apparmor_restrict_unprivileged_userns=0 on Ubuntu. "       \
    "A container must permit unshare, setns and mount"

struct isolation {
    bool own_processes, own_network;
    int refusal;     /* the errno with which the machine has refused namespaces, or 0 */
    char *temporary; /* an empty directory for the command. With `own_processes`, only the command sees it */
    /* The only input; set it before isolation_enter(). All that the command changes in or below /tmp and the working
     * directory is private, and ends with the run. */
    bool discards_writes;
    bool own_files; /* that has worked */
};

/* The process must have one thread. It stays in the new network until it calls this again. If the machine forbids
 * namespaces, only the directory is new. False: see errno. */
bool isolation_enter(struct isolation *ret_isolation, bool shares_network);
/* Like fork(). With `own_processes`, the child is the first process of its namespace. It dies with the calling thread,
 * and the kernel then kills all its descendants. `isolation` can be NULL. */
pid_t isolation_fork(const struct isolation *isolation);
/* Removes the directory. */
void isolation_end(struct isolation *isolation);

/* Makes the caller the owner of the user namespace that it has just created. The ids are those that it had before.
 * False: see errno. */
bool isolation_own(uid_t user, gid_t group, bool as_root);
/* Writes a setting of the kernel, or a file that only its owner can read. False: see errno. */
bool isolation_write(const char *path, const char *text);
/* Removes as much of a directory as it can, and follows no link. */
void isolation_remove(const char *directory, bool crosses_mounts);

#endif
