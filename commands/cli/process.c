/* Prepares the crashq process for signals, closed standard streams, and the resource limits that batch systems set.
 * Long commands poll cli_interrupted() to stop cleanly after Ctrl-C or an error of the system. */
#include "commands/cli/cli.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "models/base/host.h"
#include "models/base/host/host_guard.h"
#include "models/base/host/host_system.h"

#define ECHO_US (100 * G_TIME_SPAN_MILLISECOND)
#define LIMIT_BYTES_PER_HEAP (512u << 20)
#define HEAPS_MAX 1024u

/* Unlike SIG_IGN, a handler is not inherited by gnuplot and other children. */
static void signal_catch(int number, void (*handler)(int))
{
    sigaction(number, &(struct sigaction){.sa_handler = handler, .sa_flags = SA_RESTART}, NULL);
}

static void signal_obey(int number)
{
    signal_catch(number, SIG_DFL);
    raise(number);
}

static void on_failed_write(G_GNUC_UNUSED int number)
{
}

/* ---- interrupts ---- */

static _Atomic gint64 interrupted_us; /* the time of the first interrupt; 0: there was none */
static atomic_bool abandoned;

gboolean cli_interrupted(void)
{
    return interrupted_us != 0 || abandoned;
}

gboolean cli_abandon(void)
{
    return interrupted_us == 0 && !atomic_exchange(&abandoned, true);
}

gboolean cli_abandoned(void)
{
    return abandoned;
}

/* One request can arrive twice: timeout(1) signals its child and then the process group, and both a closing terminal
 * and its shell send SIGHUP. */
static void on_interrupt(int number)
{
    gint64 first_us = 0, now_us = g_get_monotonic_time();
    if (atomic_compare_exchange_strong(&interrupted_us, &first_us, now_us))
        return;
    if (number != SIGHUP && now_us - first_us > ECHO_US)
        _exit(EXIT_INTERRUPTED);
}

void process_catch_interrupts(void)
{
    signal_catch(SIGINT, on_interrupt);
    signal_catch(SIGTERM, on_interrupt);
    struct sigaction inherited;
    if (sigaction(SIGHUP, NULL, &inherited) == 0 && inherited.sa_handler != SIG_IGN) /* nohup(1) ignores it */
        signal_catch(SIGHUP, on_interrupt);
}

/* ---- streams ---- */

gboolean process_reader_left(void)
{
    int error = errno;
    struct pollfd output = {.fd = STDOUT_FILENO};
    gboolean left = poll(&output, 1, 0) == 1 && (output.revents & (POLLERR | POLLHUP)) != 0;
    errno = error;
    return left;
}

static void on_failed_print(int number)
{
    if (process_reader_left())
        signal_obey(number);
}

/* Otherwise a result file would get the number of a closed stream, and with it the text for that stream. The stand-in
 * is open in the wrong direction, so its use still fails. */
static void streams_occupy(void)
{
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
        if (fcntl(stream, F_GETFD) < 0)
            open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

/* ---- limits ---- */

static void on_glib_error(const char *domain, GLogLevelFlags level, const char *message, void *context)
{
    if (message == NULL || strstr(message, "failed to allocate") != NULL)
        host_out_of_memory();
    g_log_default_handler(domain, level, message, context);
}

/* GLib aborts without a call of its log handler if it has no memory for the message either. */
static void on_abort(int number)
{
    if (errno == ENOMEM)
        host_out_of_memory();
    signal_obey(number);
}

/* `run` keeps a lock and a journal open for each of its scenarios. */
static void open_files_allow(void)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0)
        return;
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
}

void process_prepare(gboolean only_prints)
{
    streams_occupy();
    system_program(); /* resolves the path before any change of directory */
    signal_catch(SIGPIPE, only_prints ? on_failed_print : on_failed_write);
    signal_catch(SIGXFSZ, on_failed_write);
    signal_catch(SIGABRT, on_abort);
    guard_catch_crashes();
    g_log_set_handler("GLib", G_LOG_LEVEL_ERROR | G_LOG_FLAG_FATAL, on_glib_error, NULL);
    if (host_limit_bytes() != HOST_UNLIMITED)
        system_limit_heaps((int)CLAMP(host_limit_bytes() / LIMIT_BYTES_PER_HEAP, 1, HEAPS_MAX));
    open_files_allow();
}
