/* Declares the central state of the tracer, the process that runs a program under ptrace in virtual time: the program's
 * processes and threads (the tree), and the reason for which each thread waits.
 *
 * A seccomp filter stops a thread at each system call that reads the clock, draws random bytes or can wait (calls.c).
 * The thread waits in one of two ways:
 *
 *   parked   It stays stopped before its call. The tracer tests the call's condition, such as a readable descriptor,
 *            and releases it when the call will return at once or its virtual deadline has come.
 *   asleep   The kernel performs a call whose condition the tracer cannot test, such as wait4() or a long write(). The
 *            thread stops again when the call returns. A wake-up is visible in /proc before the waker's call returns,
 *            so threads_settle() can wait for all its effects.
 *
 * So the state of the tree at each decision does not depend on the kernel's scheduler. */
#ifndef CRASHQ_SUPERVISOR_TREE_H
#define CRASHQ_SUPERVISOR_TREE_H

#include <poll.h>
#include <sys/stat.h>

#include "models/base/draw.h"
#include "models/base/units.h"
#include "models/contract/node_clock.h"
#include "real/supervisor/hosts.h"
#include "real/supervisor/registers.h"
#include "real/supervisor/tracer.h"

#define UNKNOWN_CALL "waits in the system call %ld, which has no virtual time"
#define CALL_NS NS_PER_US /* the virtual duration of most calls */
#define CALL_END_SIGNAL (SIGTRAP | 0x80)
#define HOST_ANY UINT32_MAX
#define SIGNAL_BIT(number) (UINT64_C(1) << ((number) - 1))

struct tree;
struct thread;
struct wire_end;

enum thread_state {
    THREAD_READY, /* stopped */
    THREAD_RUNNING,
    THREAD_PARKED,
    THREAD_ASLEEP,
    THREAD_FREE,    /* it spins, or sleeps in an unknown call: a limit */
    THREAD_VFORKED, /* stopped until its child executes a program or ends */
    THREAD_DYING,
    THREAD_ZOMBIE, /* the first thread of a process is reported only after all others */
    THREAD_GONE,
};

enum wake { WAKE_NOT, WAKE_READY, WAKE_EXPIRED, WAKE_SIGNAL, WAKE_STOP /* by a signal that only stops the process */ };

/* Of a parked or sleeping thread. */
struct wait {
    int64_t until_ns;
    enum { TIMED_BY_TRACER, TIMED_BY_SPAN, TIMED_BY_DATE } timed; /* the last two follow the clock of the host */
    struct pollfd *files;                                         /* the tracer's copies of the descriptors */
    uint32_t file_count;
    int poller;                /* the epoll set that has some of them, or 0 */
    bool shared;               /* it has all */
    bool dozes;                /* see sleep_park() */
    bool is_polled, has_input; /* at the last poll */
    uint32_t polls;
    uint64_t futex, ticket; /* its address, or 0; a lower ticket has waited longer */
    uint32_t futex_value;
    bool futex_shared, woken;
    bool masks;              /* the call replaces the blocked signals with `mask` */
    uint64_t mask, accepted; /* `accepted` signals end the call even if they are blocked */
    bool for_child;          /* only a signal or the end of a process can end its sleep */
    bool may_print;          /* the call writes to a pipe, which can be the output of the command */
    /* It is `woken` when this end is flushed (unsent.c); or NULL. */
    const struct wire_end *lingers_at;
    /* One of these is called before the thread continues. Unless `release` answers, the kernel performs the call.
     * `returned` can park the thread after its call. */
    void (*release)(struct tree *tree, struct thread *thread, enum wake wake);
    void (*returned)(struct tree *tree, struct thread *thread, long result);
    /* Called when the thread has fallen asleep. True: the clock must have the real pace. */
    bool (*is_real)(struct tree *tree, const struct thread *thread);
    gint64 real_until_us; /* when the kernel's own timeout ends that sleep; 0: never */
};

struct process {
    pid_t id;
    int handle; /* a pidfd */
    uint32_t threads;
    uint32_t host; /* whose clock and faults it has */
    uint32_t part; /* of a process set; 0: none */
    bool is_main;  /* ... its first process */
    bool is_old;   /* ... a rollout has replaced its pod */
    bool paused;
    int fatal_signal;         /* for which init_fault_follow() has killed it, or 0 */
    bool traps_close;         /* it has installed the filter of unsent.c */
    pid_t writer;             /* the last thread that wrote to a socket */
    int64_t stalled_until_ns; /* one of its threads waits for a disk */
    uint64_t read_signals;    /* through a signalfd */
    int64_t used_ns;          /* of processor time, at the last sample */
    uint64_t shortcuts;       /* the address of their pages, or 0 */
};

/* Of a program that has not attached the clock yet: the addresses of its vDSO, of the entry for it in the auxiliary
 * vector, and of its first instruction. */
struct loading {
    uint64_t base, entry, start;
};

/* A call that its thread will repeat after a stop. The two pointers identify it. */
struct suspended {
    uint64_t code, stack;
    int64_t until_ns;
};

struct thread {
    pid_t id;
    struct process *process;
    uint32_t host;   /* of its new sockets and children */
    uint32_t founds; /* its children are the main processes of this part; 0: they join its own part */
    enum thread_state state;
    int stop;   /* the status of a stop that is not served yet, or 0 */
    int signal; /* to deliver when it continues */
    pid_t vforked;
    struct call call;
    struct wait wait;
    struct loading loading;
    struct suspended suspended;
    uint32_t idle_calls, free_calls; /* in a row; see calls.c */
    gint64 idled_us;
    bool has_spun;
    bool signalled; /* a signal may have come since it has stopped */
};

/* See cpu_budget.c. */
struct cpu_budget {
    gint64 sampled_us;
    int64_t sampled_ns, tracer_ns, debt_ns;
    int64_t resume_ns; /* no thread continues before this time */
};

struct tree_host {
    bool off;
    struct node_clock clock; /* it counts from the time 0 */
    int64_t jump_ns;
    int64_t computed_ns; /* the virtual time that its threads have taken */
    int64_t quota_ns;    /* see host_quota_set() */
    struct disk *disk;   /* or NULL */
    struct watch *watch; /* or NULL; see traffic.c */
};

struct holder {
    const struct process *process; /* NULL: there is none */
    int descriptor;
};

struct tree {
    const struct supervisor_options *options;
    int socket, poller;
    int outputs[2]; /* the pipes behind standard output and standard error of the program */
    struct tracer_report report;
    GByteArray *tracer_events;
    size_t excerpt_bytes; /* so far */
    int64_t now_ns, computed_ns;
    int64_t real_date_ns;   /* of the start, or of the caller's preparations */
    GHashTable *file_dates; /* see disk_views.c */
    pid_t command;
    int64_t hold_ns;    /* see supervisor_hold() */
    uint32_t frozen;    /* the parts that stay paused */
    GPtrArray *threads; /* the oldest first */
    struct stream order, entropy;
    uint64_t tickets, timer_files; /* given so far */
    uint64_t changes;              /* grows with each action that can make a descriptor ready */
    uint64_t polled_changes;       /* its value at the last waits_poll() */
    bool signalled;                /* a signal may be pending for a parked thread */
    bool killed;                   /* a stopped thread may be dying */
    bool stirred;                  /* a shared futex may have been woken */
    bool restless;                 /* a thread may be asleep or free */
    bool prunable;                 /* a thread is gone */
    bool foreign;                  /* a program for another processor has run */
    struct cpu_budget effort;
    struct tree_host hosts[HOST_HUB + 1];
    struct vdso *vdso;           /* NULL: each reading of the clock is a system call */
    struct shortcuts *shortcuts; /* or NULL */
    GArray *polled;              /* struct pollfd, for waits_poll() */
    GArray *timers;
    struct connections *connections;
    struct links *links; /* or NULL; see links.h */
};

/* ---- tracer.c ---- */

/* Copies the program's output to that of the tracer. Returns whether there was any. `writer` can be NULL. */
bool tree_output_forward(const struct tree *tree, const struct thread *writer);
void tree_limit(struct tree *tree, enum limit limit, const struct thread *thread, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/* ---- tracer_event.c ---- */

/* Sets the time, and the members that name the thread, which can be NULL. */
void tracer_event_add(const struct tree *tree, const struct thread *thread, struct tracer_event event,
                      const void *bytes);
/* The thread has executed a program; it gets `thread->signal`. */
void tracer_event_add_program(const struct tree *tree, const struct thread *thread);
void tracer_event_add_signal(const struct tree *tree, const struct thread *thread);
void tracer_events_send(const struct tree *tree);

/* ---- threads.c ---- */

struct thread *thread_add(struct tree *tree, pid_t id);
struct thread *thread_find(const struct tree *tree, pid_t id);
/* Continues a stopped thread, and returns when it has stopped again, sleeps, is free or has ended. */
void thread_continue(struct tree *tree, struct thread *thread);
/* Returns when the thread, which is asleep or free, has stopped or ended. */
void thread_interrupt(struct tree *tree, struct thread *thread);
/* Returns when all dying threads are gone, and all woken ones have stopped. */
void threads_settle(struct tree *tree);
/* Both concern the present processes of a host, or all with HOST_ANY. */
void processes_signal(struct tree *tree, uint32_t host, int number);
void processes_pause(struct tree *tree, uint32_t host, bool paused);
void parts_signal(struct tree *tree, uint32_t host, struct process_set_signal signal);
void parts_hold(struct tree *tree, int64_t time_ns);
struct process_set_state parts_state(const struct tree *tree);
/* Frees the threads that are gone. */
void threads_prune(struct tree *tree);

/* The text of /proc/ID/NAME; empty if the thread is gone. */
void thread_file_read(pid_t id, const char *name, char *ret_text, size_t bytes);
/* The number after a key in the text of /proc/ID/status. */
uint64_t status_number(const char *text, const char *key, guint base);
/* A copy of a descriptor, which the caller closes; -1: it is not open. `ret_status` can be NULL. */
int descriptor_copy(const struct process *process, uint64_t descriptor, struct stat *ret_status);
/* Searches all processes for a descriptor of the file. `suits` can be NULL. */
struct holder descriptor_find(const struct tree *tree, const struct stat *file,
                              bool (*suits)(struct holder holder, const void *context), const void *context);

/* ---- cpu_budget.c ---- */

/* After each step of a thread. */
void cpu_budget_count(struct tree *tree, const struct thread *last);
/* Moves the clock by the virtual time of a thread's calls, times the slowdown of its host. */
void cpu_budget_spend(struct tree *tree, const struct thread *thread, int64_t took_ns);
int64_t cpu_budget_slowdown(const struct tree *tree, const struct thread *thread);

/* ---- schedule.c ---- */

/* Runs threads until all wait or the caller needs a turn, and completes the report. A tree that is alone also jumps,
 * but not beyond `until_ns`. */
void tree_run(struct tree *tree, int64_t until_ns);

/* ---- calls.c ---- */

/* The effect of a call on its thread. */
enum step {
    STEP_WORKS,  /* it continues */
    STEP_FREE,   /* the same, and the call takes no time: the number of such calls may vary between runs */
    STEP_IDLES,  /* it continues, and has only looked for events */
    STEP_YIELDS, /* the same, but another thread should run first */
    STEP_PARKS,
};

/* Installs the filter in the calling process. */
bool calls_trap(bool alone);
/* Serves `thread->call`. Returns whether the thread's turn goes on. */
bool call_begin(struct tree *tree, struct thread *thread);
enum step call_answer(const struct thread *thread, long result, enum step step);

#endif
