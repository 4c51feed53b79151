/* Starts and ends the worker processes that answer the requests of the page of `crashq explore`. The server has one
 * thread, so it can fork. A worker leads a process group, which the server ends as a whole. The job is over when the
 * last process of the group has closed the pipe of the answer. */
#include "commands/lab/explore/internal.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <glib-unix.h>

#include "analysis/launch/launch.h"
#include "analysis/text/say.h"
#include "commands/study/folder/folder.h"
#include "commands/study/runner/runner.h"
#include "models/base/host/host_system.h"

enum { JOBS_MAX = 16, CHUNK_BYTES = 1 << 16 };

struct job {
    GPtrArray *jobs;
    struct evhttp_request *request;
    const struct page_task *task;
    char *folder;
    pid_t worker;
    struct event *output, *tick;
    int elapsed_s;
    bool late;
};

static G_NORETURN void worker_live(const struct job *job, struct desk *desk, int output)
{
    struct evbuffer *body = evhttp_request_get_input_buffer(job->request);
    system_end_with_parent();
    setpgid(0, 0);
    if (dup2(output, WORKER_OUTPUT) < 0 || evbuffer_add(body, "", 1) != 0)
        _exit(EXIT_IO);
    system_close_from(WORKER_OUTPUT + 1);
    work_perform(desk, job->task, job->folder, (const char *)evbuffer_pullup(body, -1));
    _exit(EXIT_HELD);
}

int job_command(const struct page_work *work, char **words)
{
    pid_t child = fork();
    if (child == 0) {
        system_end_with_parent();
        if (runner_observer == NULL)
            close(WORKER_OUTPUT); /* so that the server notices when the worker exits */
        _exit(command_redirected(work, words));
    }
    int status = child > 0 ? launch_wait(child) : -1;
    return status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* The newline before it ends a line that the worker has only begun. */
static void job_fail(const struct job *job)
{
    struct evbuffer *line = evbuffer_new();
    evbuffer_add_printf(line, "\n{\"failure\": {\"text\": \"");
    if (job->late)
        evbuffer_add_printf(line, "This took more than %d s, which is too long for a page.", job->task->patience_s);
    else
        evbuffer_add_printf(line, "The process of this run ended unexpectedly.");
    evbuffer_add_printf(line, " Download the scenario, and use the command at the end of the page.\"}}\n");
    evhttp_send_reply_chunk(job->request, line);
    evbuffer_free(line);
}

static void job_end(struct job *job)
{
    struct evhttp_connection *connection = evhttp_request_get_connection(job->request);
    kill(-job->worker, SIGKILL); /* outside Linux, its children outlive it */
    if (launch_wait(job->worker) != 0)
        job_fail(job);
    if (connection != NULL)
        evhttp_connection_set_closecb(connection, NULL, NULL);
    evhttp_send_reply_end(job->request); /* also frees a request that has lost its connection */
    int output = event_get_fd(job->output);
    event_free(job->output);
    event_free(job->tick);
    close(output);
    result_remove_tree(job->folder);
    g_ptr_array_remove(job->jobs, job);
    g_free(job->folder);
    g_free(job);
}

static void job_read(evutil_socket_t output, G_GNUC_UNUSED short kinds, void *context)
{
    struct job *job = context;
    char bytes[CHUNK_BYTES];
    ssize_t count = TEMP_FAILURE_RETRY(read(output, bytes, sizeof bytes));
    if (count <= 0) {
        job_end(job);
        return;
    }
    struct evbuffer *chunk = evbuffer_new();
    evbuffer_add(chunk, bytes, (size_t)count);
    evhttp_send_reply_chunk(job->request, chunk);
    evbuffer_free(chunk);
}

/* Does not reap the worker, so its process group's id cannot be reused yet. */
static bool worker_has_exited(pid_t worker)
{
    siginfo_t status = {0};
    return waitid(P_PID, (id_t)worker, &status, WEXITED | WNOHANG | WNOWAIT) == 0 && status.si_pid == worker;
}

/* A child can outlive a crashed worker and keep the pipe open: always outside Linux, and on Linux if the worker died
 * before the child called system_end_with_parent(). */
static void job_tick(G_GNUC_UNUSED evutil_socket_t none, G_GNUC_UNUSED short kinds, void *context)
{
    struct job *job = context;
    job->late = ++job->elapsed_s >= job->task->patience_s;
    if (job->late || worker_has_exited(job->worker))
        kill(-job->worker, SIGKILL);
}

static void job_cancel(G_GNUC_UNUSED struct evhttp_connection *connection, void *context)
{
    kill(-((const struct job *)context)->worker, SIGKILL);
}

static void job_watch(struct job *job, int output)
{
    struct evhttp_connection *connection = evhttp_request_get_connection(job->request);
    struct event_base *base = evhttp_connection_get_base(connection);
    job->output = event_new(base, output, EV_READ | EV_PERSIST, job_read, job);
    job->tick = event_new(base, -1, EV_PERSIST, job_tick, job);
    event_add(job->output, NULL);
    event_add(job->tick, &(struct timeval){.tv_sec = 1});
    evhttp_add_header(evhttp_request_get_output_headers(job->request), "Content-Type", "application/x-ndjson");
    evhttp_send_reply_start(job->request, HTTP_OK, "OK");
    evhttp_connection_set_closecb(connection, job_cancel, job);
    bufferevent_enable(evhttp_connection_get_bufferevent(connection), EV_READ); /* only a read notices a close */
}

bool job_start(GPtrArray *jobs, struct desk *desk, const struct page_task *task, struct evhttp_request *request)
{
    g_autofree char *name = g_uuid_string_random(), *folder = g_build_filename(desk->folder, name, NULL);
    int ends[2];
    if (jobs->len >= JOBS_MAX || !g_unix_open_pipe(ends, FD_CLOEXEC, NULL))
        return false;
    struct job job = {.jobs = jobs, .request = request, .task = task, .folder = folder};
    job.worker = mkdir(folder, S_IRWXU) == 0 ? fork() : -1;
    if (job.worker == 0)
        worker_live(&job, desk, ends[1]);
    close(ends[1]);
    if (job.worker < 0) {
        close(ends[0]);
        rmdir(folder);
        return false;
    }
    setpgid(job.worker, job.worker); /* a cancellation can come before the worker's own call */
    job.folder = g_steal_pointer(&folder);
    g_ptr_array_add(jobs, g_memdup2(&job, sizeof job));
    job_watch(jobs->pdata[jobs->len - 1], ends[0]);
    return true;
}

void jobs_end(GPtrArray *jobs)
{
    while (jobs->len > 0) {
        job_cancel(NULL, jobs->pdata[0]);
        job_end(jobs->pdata[0]);
    }
}
