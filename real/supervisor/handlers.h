/* Declares the handlers with which the tracer (the ptrace process) emulates system calls in virtual time, and their
 * helpers. The table in calls.c selects a handler, which finds its arguments in `thread->call`. A request_handler
 * executes a request to control a simulated machine (hosts.h). */
#ifndef CRASHQ_SUPERVISOR_HANDLERS_H
#define CRASHQ_SUPERVISOR_HANDLERS_H

#include <time.h>

#include "real/supervisor/network/addresses.h"
#include "real/supervisor/tree.h"

typedef enum step handler(struct tree *tree, struct thread *thread);
/* Performs an order of hosts.h. Returns its answer, or a negative errno. */
typedef long request_handler(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values);

/* ---- host_requests.c ---- */

handler call_order;

/* ---- clocks.c ---- */

handler call_clock_gettime, call_gettimeofday, call_time, call_sysinfo, call_times, call_getrusage, call_getrandom;
request_handler on_host_clock_set;

/* The clock as the processes of a host see it now. */
int64_t clock_read_ns(const struct tree *tree, uint32_t host, clockid_t clock);
/* The virtual time at which a clock of the host shows a value; less than now if it has passed that. */
int64_t clock_due_ns(const struct tree *tree, uint32_t host, clockid_t clock, int64_t reading_ns);
bool clock_has_date(clockid_t clock);
/* The value of a clock at the virtual time 0. */
int64_t clock_origin_ns(const struct tree *tree, clockid_t clock);
/* Whether it measures time, and not the use of a processor. */
bool clock_is_wall(clockid_t clock);
/* A struct timespec with NS_PER_UNIT 1, or a struct timeval with 1000. Reading returns -1 for an invalid one. */
int64_t span_read(const struct thread *thread, uint64_t address, int64_t ns_per_unit);
bool span_write(const struct thread *thread, uint64_t address, int64_t ns_per_unit, int64_t span_ns);
/* Returns the result of a call that reads random bytes. */
long random_write(struct tree *tree, const struct thread *thread, uint64_t address, uint64_t count);
/* Prepares a program that has just been loaded. */
void program_prepare(struct tree *tree, struct thread *thread);

/* ---- vdso.c ---- */

#define VDSO_CALLS_MAX 200 /* between two stops: readings of the clock, and as many shortcuts */

handler call_shmat;

/* Sets the vDSO and the shortcuts of the tree, if this machine permits them. */
void vdso_create(struct tree *tree);
/* For a program that has just been loaded; see struct loading. `own_start` is that of the program without its
 * loader. */
void vdso_offer(const struct tree *tree, struct thread *thread, struct loading loading, uint64_t own_start);
/* Before a thread continues: it may read the clock without a stop until that time. */
void vdso_lend(const struct tree *tree, const struct thread *thread, int64_t until_ns);
/* After it: returns the time that its readings and shortcuts took. */
int64_t vdso_reclaim(const struct tree *tree, struct thread *thread);

/* ---- shortcuts.c ---- */

#define SHORTCUTS_BYTES 32768
#define SHORTCUT_MARK                                                                                                  \
    0x63726173 /* in the upper half of a descriptor, which the kernel ignores: the call does not stop */

struct shortcuts *shortcuts_new(char *pages);
/* The thread has stopped at a call that needs no stop. The second one is for a transfer with this file. */
void shortcut_offer(const struct tree *tree, const struct thread *thread);
void shortcut_offer_file(const struct tree *tree, const struct thread *thread, const struct stat *status);
/* The next transfer with this file must stop. */
void shortcuts_forget_file(const struct tree *tree, dev_t device, ino_t inode);
/* Before a thread continues: it may take so many shortcuts. */
void shortcuts_lend(const struct tree *tree, const struct thread *thread, int64_t calls);
/* After it: performs its wake-ups, and returns the number of its shortcuts. */
int64_t shortcuts_reclaim(const struct tree *tree, struct thread *thread);

/* ---- processors.c ---- */

handler call_getaffinity, call_setaffinity, call_getcpu;

/* Covers the files that show the processors, the memory and the load, if the tracer has its own mounts. */
void processors_show(const struct tree *tree);
/* Replaces the text of a file in this mount namespace. */
void file_cover(const char *path, const char *text);
/* Mounts the /proc of the caller's PID namespace, with the same covers. False: see errno. */
bool proc_remount(void);

/* ---- containers.c ---- */

/* The id in the innermost PID namespace, from the line with this key in the text of /proc/ID/status. */
pid_t status_inner_id(const char *status, const char *key);
/* The tracer's id for a thread that its process knows by this one. */
pid_t thread_outer_id(const struct tree *tree, const struct process *process, pid_t inner_id);
/* Before the thread gets `thread->signal`, which is one of a CPU fault. */
void init_fault_follow(struct tree *tree, const struct thread *thread);

/* ---- excerpts.c: call these just before the kernel performs the thread's transfer ---- */

void excerpt_write(struct tree *tree, const struct thread *thread, int copy, const struct stat *status);
void excerpt_read(struct tree *tree, const struct thread *thread, int copy);
/* Serves read() of a regular file with the size 0, which may be one of /proc. */
enum step empty_file_read(struct tree *tree, const struct thread *thread, int copy);

/* ---- waits.c ---- */

handler call_nanosleep, call_clock_nanosleep, call_futex, call_poll, call_ppoll, call_select, call_pselect,
    call_epoll_wait, call_epoll_pwait, call_epoll_pwait2, call_pause, call_sigsuspend, call_sigtimedwait, call_signalfd;

/* The virtual time of an absolute deadline in the thread's memory, for its wait; -1: it is invalid. */
int64_t wait_deadline_ns(const struct tree *tree, struct thread *thread, uint64_t address, clockid_t clock);
/* Returns how many threads it has woken: the longest waiters. -1 stands for all. */
long futex_wake(const struct tree *tree, const struct thread *waker, uint64_t address, long most);
/* Takes the copy of a descriptor. */
void wait_add_file(struct wait *wait, int copy, short events);
/* Adds its descriptors to an epoll set, until wait_clear(). False: the set cannot take them. */
bool wait_share(struct wait *wait, int poller);
void wait_clear(struct wait *wait);
/* Notes whether a parked thread has input; the second one does so for all. */
void wait_poll(const struct tree *tree, struct thread *thread);
void waits_poll(struct tree *tree);
/* After one of these, and without regard to signals. */
enum wake wait_test(const struct tree *tree, const struct thread *thread);
/* Whether a pending signal ends the wait of a parked thread. */
enum wake wait_test_signals(const struct thread *thread);
/* The thread has begun a wait whose end the tracer has chosen, as for a disk. */
void dozes_end(const struct tree *tree, const struct thread *thread);
/* After WAKE_STOP. True: the thread will repeat its call when its process continues. */
bool wait_suspend(struct thread *thread);

/* ---- sleeps.c ---- */

handler call_flock, call_fcntl, call_semtimedop, call_message_queue;
/* For a futex or a message queue with an absolute deadline. */
enum step call_sleeps_until(struct tree *tree, struct thread *thread, clockid_t clock);
/* For a call that waits for another thread, and has no deadline. */
handler call_sleeps;
/* For a call with a timeout in real time. */
handler call_times_out;

/* ---- transfers.c ---- */

handler call_read, call_write, call_splice;

/* ---- disk_calls.c and disks.c ---- */

/* For a call that the table in calls.c lacks, and for a write to a descriptor that may be a regular file. */
handler disk_call_begin, call_file_write;
request_handler on_host_disk_set, on_host_disk_sync, on_host_disk_slow, on_host_disk_watch;

/* Installs their filter in the calling process. */
bool disk_calls_trap(void);
void disk_lose_power(const struct tree *tree, struct disk *disk);

/* ---- disk_views.c ---- */

handler call_stat;

/* The program is about to write this file. */
void file_date_renew(const struct tree *tree, const struct stat *status);

/* ---- timers.c ---- */

handler call_alarm, call_setitimer, call_getitimer, call_timer_create, call_timer_settime, call_timer_gettime,
    call_timer_getoverrun, call_timer_delete, call_timerfd_create, call_timerfd_settime, call_timerfd_gettime;

GArray *timers_new(void);
/* Fires the timers that are due. Returns the time of the next one. */
int64_t timers_fire(struct tree *tree);
/* The process has ended; or it `executes` a program, which keeps its alarm and its descriptors. */
void timers_forget(struct tree *tree, const struct process *process, bool executes);

/* ---- links.c ---- */

handler call_getpeername;
request_handler on_host_lane_set, on_host_reset;

/* ---- traffic.c ---- */

struct wire;

request_handler on_host_watch, on_host_forward, on_host_report;

/* Replaces a translated address if host_forward() has named its port. */
void traffic_forward(const struct tree *tree, uint32_t host, union address *to);
void traffic_dialled(struct tree *tree, const struct thread *thread, int copy, const union address *to);
/* The handshake between the caller and the server has ended. */
void traffic_answered(struct tree *tree, const struct wire_end *ends, bool opened);
/* After each advance of the wire. */
void traffic_follow(struct tree *tree, struct wire *wire);
/* Before a write to a regular file or a pipe. */
void traffic_wrote(struct tree *tree, const struct thread *thread, bool to_file);

/* ---- unsent.c ---- */

handler call_ioctl, call_close;
/* For a setsockopt() of SO_LINGER. */
handler call_set_linger;

/* After each advance of its wire: ends the wait of a close(). */
void lingering_follow(const struct tree *tree, struct wire_end *end);

/* ---- connections.c ---- */

handler call_connect, call_bind, call_listen, call_getsockopt, call_setsockopt;

struct connections *connections_new(void);
/* A server at the address of this socket, if it is one, is not outside. */
void connections_admit(struct connections *connections, int socket);
void connections_set_peer(struct connections *connections, uint16_t port, enum tcp_peer peer);
/* Performs the retransmissions, probes and timeouts that are due. Returns the time of the next one. */
int64_t connections_advance(struct tree *tree);
void connections_forget(struct tree *tree, const struct process *process);
/* A thread reads or `writes` the socket in its first argument. Returns the errno with which that fails, or 0. */
int connection_use(struct tree *tree, const struct thread *thread, int copy, bool writes);
/* Turns off the timers of the kernel that delay bytes. */
void delays_remove(int socket);
/* Whether the kernel has answered the SYN that the socket has just sent. */
bool handshake_has_ended(int socket);
/* Whether it names the Unix socket of a server outside. A network namespace does not hide these. */
bool socket_file_is_outside(const struct tree *tree, const struct thread *thread, const union address *address);
/* Returns when the kernel has sent all bytes for which the receiver has room. */
void connection_flush(int copy);
/* The deadline that SO_RCVTIMEO or SO_SNDTIMEO gives to a call. */
int64_t socket_deadline_ns(const struct tree *tree, int copy, int option);

#endif
