/* The main loop of the tracer: the process that starts a program under ptrace and seccomp, to run it in virtual
 * time. It executes the requests (orders) of supervisor.c, and answers each with a report. */
#include "real/supervisor/tracer.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

#define TRACING                                                                                                        \
    (PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC |     \
     PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL)
#define OUTPUT_BYTES 65536

/* The state that the command inherits, and that the tracer changes for itself. */
struct heritage {
    sigset_t blocked;
    struct rlimit files;
    int outputs[2];
};

/* ---- whether it can work ---- */

static const char *self_confine(bool alone)
{
    if (personality(ADDR_NO_RANDOMIZE) < 0)
        return "personality()";
    if (!machine_counter_forbid())
        return "PR_SET_TSC";
    return calls_trap(alone) ? NULL : "a seccomp filter";
}

static const char *tracing_refused(pid_t id)
{
    char byte = 0;
    if (ptrace(PTRACE_SEIZE, id, NULL, (long)TRACING) != 0)
        return "ptrace";
    if (!memory_read(id, (uintptr_t)&byte, &byte, sizeof byte))
        return "process_vm_readv()";
    if (!memory_write(id, (uintptr_t)&byte, &byte, sizeof byte))
        return "process_vm_writev()";
    struct process process = {.handle = (int)syscall(SYS_pidfd_open, id, 0)};
    if (process.handle < 0)
        return "pidfd_open()";
    return descriptor_copy(&process, STDERR_FILENO, NULL) < 0 && errno != EBADF ? "pidfd_getfd() of Linux 5.6" : NULL;
}

struct trial {
    const char *refused;
    int error;
};

/* The calls of a confined process fail without a tracer, so this one confines itself last. */
static G_NORETURN void trial_run(struct trial *trial)
{
    char self[32] = "";
    pid_t id = fork();
    if (id == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        for (;;)
            pause();
    }
    *trial = (struct trial){.refused = id < 0 ? "fork()" : tracing_refused(id)};
    trial->error = errno;
    if (id > 0 && kill(id, SIGKILL) == 0)
        waitpid(id, NULL, __WALL);
    if (trial->refused == NULL && readlink("/proc/self", self, sizeof self - 1) < 0)
        *trial = (struct trial){"/proc", errno};
    if (trial->refused == NULL && (trial->refused = self_confine(false)) != NULL)
        trial->error = errno;
    syscall(SYS_exit_group, 0);
    abort();
}

char *supervisor_obstacle(void)
{
    if (!MACHINE_SUPPORTED)
        return g_strdup("virtual time needs an x86-64 processor");
    struct trial *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        return g_strdup(g_strerror(errno));
    *shared = (struct trial){"ptrace", EPERM}; /* a filter may kill the caller */
    pid_t id = fork();
    if (id == 0)
        trial_run(shared);
    if (id < 0)
        *shared = (struct trial){"fork()", errno};
    else
        TEMP_FAILURE_RETRY(waitpid(id, NULL, 0));
    struct trial trial = *shared;
    munmap(shared, sizeof *shared);
    return trial.refused == NULL
               ? NULL
               : g_strdup_printf("this machine does not allow %s (%s)", trial.refused, g_strerror(trial.error));
}

const char *supervisor_remedy(void)
{
    if (!MACHINE_SUPPORTED)
        return "For virtual time, use an x86-64 machine";
    return "For virtual time, use Linux 5.6 or later with kernel.yama.ptrace_scope at most 1. In a container, turn off "
           "the seccomp profile";
}

/* ---- services for the other files ---- */

bool tree_output_forward(const struct tree *tree, const struct thread *writer)
{
    char bytes[OUTPUT_BYTES];
    bool any = false;
    for (int i = 0; i < 2; i++) {
        struct pollfd to = {.fd = i == 0 && !tree->options->aside ? STDOUT_FILENO : STDERR_FILENO, .events = POLLOUT};
        ssize_t count = read(tree->outputs[i], bytes, sizeof bytes);
        any |= count > 0;
        if (count > 0)
            tracer_event_add(
                tree, writer,
                (struct tracer_event){.kind = TRACER_EVENT_OUTPUT, .value = 1U + (uint32_t)i, .bytes = (uint32_t)count},
                bytes);
        for (ssize_t done = 0; done < count;) {
            ssize_t written = write(to.fd, bytes + done, (size_t)(count - done));
            if (written < 0 && (errno != EAGAIN || poll(&to, 1, -1) < 0))
                break;
            done += MAX(written, 0);
        }
    }
    return any;
}

/* A child that a free thread has just started is not known yet, but it stops. */
static G_NORETURN void tree_end(struct tree *tree)
{
    int status = 0;
    processes_signal(tree, HOST_ANY, SIGKILL);
    for (pid_t id; (id = waitpid(-1, &status, __WALL)) > 0;)
        if (WIFSTOPPED(status))
            kill(id, SIGKILL);
    tree_output_forward(tree, NULL);
    _exit(EXIT_SUCCESS);
}

void tree_limit(struct tree *tree, enum limit limit, const struct thread *thread, const char *format, ...)
{
    char name[32], *reason = tree->report.reasons[limit];
    if (*reason != '\0')
        return;
    thread_file_read(thread->process->id, "comm", name, sizeof name);
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *symptom = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_snprintf(reason, REASON_BYTES, "'%s' %s", g_strchomp(name), symptom);
    for (char *at = reason; *at != '\0'; at++)
        *at = g_ascii_isprint(*at) ? *at : '?';
}

/* ---- orders ---- */

/* Input and output are the same kind of file in each run, because runtimes treat each kind differently. */
static G_NORETURN void command_become(const struct tree *tree, const struct heritage *heritage,
                                      const struct order *order, int gate, int *ret_error)
{
    uint32_t part = (uint32_t)order->value;
    char byte, **words = process_set_words(tree->options->command, part);
    const struct scenario_role *role = process_set_role(tree->options->program, part);
    char **environment = manager_environment(role, part, order->pod, tree->options->environment);
    manager_signals_prepare(role);
    setsid();
    sigprocmask(SIG_SETMASK, &heritage->blocked, NULL);
    setrlimit(RLIMIT_NOFILE, &heritage->files);
    dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    dup2(heritage->outputs[0], STDOUT_FILENO);
    dup2(heritage->outputs[1], STDERR_FILENO);
    if (read(gate, &byte, sizeof byte) > 0 && container_enter(role, part, order->pod) &&
        (!tree->options->alone || disk_calls_trap()) && self_confine(tree->options->alone) == NULL)
        execvpe(words[0], words, environment);
    *ret_error = errno;
    syscall(SYS_exit_group, 127);
    abort();
}

/* The gate keeps the child waiting until it is traced, and closes when the child executes the command or ends. */
static int command_start(struct tree *tree, const struct heritage *heritage, const struct order *order)
{
    uint32_t part = (uint32_t)order->value;
    if (tree->options->alone && tree->options->isolation->own_network && !links_need(tree))
        return errno; /* network faults would have no effect */
    int gate[2], *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, gate) != 0)
        return errno;
    const struct scenario_role *role = process_set_role(tree->options->program, part);
    pid_t id = container_begin(role) ? fork() : -1;
    if (id == 0) {
        close(gate[0]);
        command_become(tree, heritage, order, gate[1], shared);
    }
    int error = id < 0 || ptrace(PTRACE_SEIZE, id, NULL, (long)TRACING) != 0 ? errno : 0;
    container_end(role);
    close(gate[1]);
    char byte = 0;
    if (error == 0 && write(gate[0], &byte, sizeof byte) > 0 && read(gate[0], &byte, sizeof byte) <= 0) {
        tree->command = id;
        tree->report.state.exited = false;
        tree->frozen &= ~(1U << part);
        processes_pause(tree, HOST_ANY, false);
        struct thread *thread = thread_add(tree, id);
        thread->process->part = part;
        thread->process->is_main = true;
        thread_interrupt(tree, thread);
        error = *shared;
    }
    close(gate[0]);
    munmap(shared, sizeof *shared);
    return error;
}

static void order_obey(struct tree *tree, const struct heritage *heritage, const struct order *order)
{
    tree->report.due_ns = tree->now_ns = order->now_ns;
    tree->changes++;
    if (!tree->options->alone)
        parts_hold(tree, order->hold_ns);
    if (order->kind == ORDER_START)
        tree->report.error = command_start(tree, heritage, order);
    else if (order->kind == ORDER_SIGNAL)
        parts_signal(tree, HOST_ANY, order->signal);
    else if (order->kind == ORDER_PEER)
        connections_set_peer(tree->connections, order->port, (enum tcp_peer)order->value);
    else
        tree_run(tree, order->until_ns);
    threads_prune(tree);
    tree->report.state.now_ns = tree->now_ns;
    tree->report.state.populated = tree->threads->len > 0;
    tree->report.state.process_set = parts_state(tree);
}

/* ---- life ---- */

/* The caller's ports must close when the caller closes them. */
static void descriptors_close(struct tree *tree)
{
    DIR *open = opendir("/proc/self/fd");
    for (const struct dirent *entry; open != NULL && (entry = readdir(open)) != NULL;) {
        int file = (int)g_ascii_strtoll(entry->d_name, NULL, 10);
        if (file <= STDERR_FILENO || file == tree->socket || file == tree->poller || file == dirfd(open))
            continue;
        connections_admit(tree->connections, file);
        close(file);
    }
    if (open != NULL)
        closedir(open);
}

int64_t supervisor_file_date_ns(void)
{
    struct timespec date;
    clock_gettime(CLOCK_REALTIME_COARSE, &date);
    return date.tv_sec * NS_PER_S + date.tv_nsec;
}

void tracer_run(const struct supervisor_options *options, int socket, int poller)
{
    struct tree tree = {.options = options,
                        .socket = socket,
                        .poller = poller,
                        .hold_ns = NS_NEVER,
                        .real_date_ns = options->prepared_ns != 0 ? options->prepared_ns : supervisor_file_date_ns(),
                        .file_dates = g_hash_table_new(g_int64_hash, g_int64_equal),
                        .threads = g_ptr_array_new(),
                        .tracer_events = g_byte_array_new(),
                        .polled = g_array_new(FALSE, FALSE, sizeof(struct pollfd)),
                        .timers = timers_new(),
                        .connections = connections_new()};
    struct heritage heritage;
    sigset_t all;
    vdso_create(&tree);
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &heritage.blocked);
    sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* the program then dies, too: PTRACE_O_EXITKILL */
    prctl(PR_SET_NAME, SUPERVISOR_PROCESS_NAME);
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    getrlimit(RLIMIT_NOFILE, &heritage.files);
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){heritage.files.rlim_max, heritage.files.rlim_max});
    descriptors_close(&tree);
    processors_show(&tree);
    for (int i = 0, ends[2]; i < 2; i++) {
        if (pipe2(ends, O_CLOEXEC) != 0 || fcntl(ends[0], F_SETFL, O_NONBLOCK) != 0)
            _exit(EXIT_FAILURE);
        tree.outputs[i] = ends[0];
        heritage.outputs[i] = ends[1];
    }
    stream_seed(&tree.order, options->seed, DRAW_PICK, 0);
    stream_seed(&tree.entropy, options->seed, DRAW_BODY, 0);
    for (struct order order; recv(socket, &order, sizeof order, 0) > 0;) {
        order_obey(&tree, &heritage, &order);
        tree.report.event_bytes = tree.tracer_events->len;
        send(socket, &tree.report, sizeof tree.report, MSG_NOSIGNAL);
        tracer_events_send(&tree);
    }
    tree_end(&tree);
}
