/* Starts child processes such as gnuplot, waits for them, and captures their output (launch.h). */
#include "analysis/launch/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <glib-unix.h>

#include "models/base/host/host_system.h"

pid_t launch_start(const struct launch *launch, const int files[LAUNCH_FILES], GError **error)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new();
    g_ptr_array_add(words, (char *)(launch->file != NULL ? launch->file : launch->words[0]));
    for (const char *const *word = launch->words; *word != NULL; word++)
        g_ptr_array_add(words, (char *)*word);
    g_ptr_array_add(words, NULL);
    signal(SIGCHLD, SIG_DFL); /* if our parent has left it ignored, the kernel discards the status of each child */
    GPid child = 0;
    bool started = g_spawn_async_with_pipes_and_fds(
        launch->directory, (const char *const *)words->pdata, (const char *const *)launch->environment,
        G_SPAWN_DO_NOT_REAP_CHILD | G_SPAWN_FILE_AND_ARGV_ZERO | G_SPAWN_SEARCH_PATH, launch->prepare, launch->context,
        files[0], files[1], files[2], &files[3], &(int){3}, files[3] >= 0 ? 1 : 0, &child, NULL, NULL, NULL, error);
    return started ? child : 0;
}

int launch_wait(pid_t child)
{
    int status = -1;
    TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
    return status;
}

/* A file in memory takes any number of bytes, so the child can block only on the one pipe that we read. Returns -1
 * after a failure; see errno. */
static int memory_file(const char *text)
{
    int file = system_scratch_file();
    for (size_t done = 0, size = strlen(text); file >= 0 && done < size;) {
        ssize_t written = pwrite(file, text + done, size - done, (off_t)done);
        if (written < 0) {
            close(file);
            return -1;
        }
        done += (size_t)written;
    }
    return file;
}

/* Returns whether it has reached the end of the file before this time. */
static bool file_read(int file, GString *text, gint64 until_us)
{
    char bytes[BUFSIZ];
    for (gint64 left_ms; (left_ms = (until_us - g_get_monotonic_time()) / G_TIME_SPAN_MILLISECOND) >= 0;) {
        if (poll(&(struct pollfd){.fd = file, .events = POLLIN}, 1, (int)MIN(left_ms + 1, G_MAXINT)) <= 0)
            continue;
        ssize_t count = TEMP_FAILURE_RETRY(read(file, bytes, sizeof bytes));
        if (count <= 0)
            return count == 0;
        g_string_append_len(text, bytes, count);
    }
    return false;
}

int launch_run(const struct launch *launch, GString *output, GString *messages, GError **error)
{
    gint64 patience_us = launch->patience_ms * G_TIME_SPAN_MILLISECOND;
    int in = memory_file(launch->input != NULL ? launch->input : ""), out[2] = {-1, -1}, err = -1;
    pid_t child = 0;
    if (in >= 0 && g_unix_open_pipe(out, FD_CLOEXEC, NULL) && (messages == NULL || (err = memory_file("")) >= 0))
        child = launch_start(launch, (int[]){in, out[1], messages != NULL ? err : out[1], -1}, error);
    else
        g_set_error(error, G_SPAWN_ERROR, G_SPAWN_ERROR_FAILED, "cannot prepare the input and output of %s: %s",
                    launch->words[0], g_strerror(errno));
    close(in);
    close(out[1]);
    if (child != 0 && !file_read(out[0], output, patience_us > 0 ? g_get_monotonic_time() + patience_us : G_MAXINT64))
        kill(child, SIGKILL);
    int status = child != 0 ? launch_wait(child) : -1;
    if (err >= 0 && lseek(err, 0, SEEK_SET) == 0)
        file_read(err, messages, G_MAXINT64);
    close(out[0]);
    close(err);
    return status;
}
