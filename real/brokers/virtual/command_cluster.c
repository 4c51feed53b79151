/* The hidden command `crashq cluster` runs a real broker in virtual time, with two helper processes. Their
 * parameters (the run spec) are in shared memory (the log).
 *
 * The reaper enters namespaces and turns the clock of the supervisor. Its command is the driver, which runs the stages
 * of driver.c. The driver is a new program with a fixed environment, so nothing of the caller can change a run. Both
 * get their run spec from the log, which is descriptor 3 of the reaper. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "commands/cli/cli.h"
#include "real/brokers/virtual/internal.h"
#include "real/supervisor/supervisor.h"
#include "sim/scenario/load.h"

#define REAPER_FILES SANDBOX_HOME "/keeper" /* its descriptors: the tracer passes none on */
#define SERVER_PLACE SANDBOX_HOME "/broker" /* see struct live_broker */
#define DATE_S 1893456000                   /* 2030-01-01 */
#define OPEN_FILES 4096                     /* the hard limit of Linux, unless a system raises it */
#define STACK_BYTES ((rlim_t)8 << 20)

struct cluster_options {
    GPtrArray *words;
    bool drives;
};

/* The caller has read the recipe, so it has no problem. */
static const struct live_broker *run_spec_broker(const struct live_run_spec *spec)
{
    g_autoptr(GPtrArray) problems = NULL;
    if (spec->recipe[0] == '\0')
        return live_broker_named(spec->broker);
    return broker_of_recipe(broker_recipe_read(spec->broker, spec->recipe, strlen(spec->recipe), &problems),
                            spec->broker);
}

/* ---- the driver ---- */

/* NULL: the run has failed. The calls of a client library can depend on the layout of the heap, so the path of the
 * scenario stays out of it. Only recordings need its directory, and the loader tells if they are missing. */
static const struct world_shape *shape_read(struct live_log *log)
{
    const char *text = live_log_scenario(log);
    char directory[sizeof log->spec.file];
    g_strlcpy(directory, log->spec.file, sizeof directory);
    G_GNUC_UNUSED int entered = chdir(dirname(directory));
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("run.yaml", text, strlen(text), NULL, &problems);
    if (scenario != NULL)
        return shape_new(scenario, SHAPE_RUN);
    const struct scenario_problem *first = problems->pdata[0];
    live_fail(log, "the scenario cannot be read inside the run: %s", first->message);
    return NULL;
}

static void driver_run(struct live_log *log)
{
    struct live_run_spec *spec = &log->spec;
    struct live_program program =
        spec->has_program ? live_program_read(live_log_scenario(log)) : (struct live_program){0};
    const struct world_shape *shape =
        spec->has_program ? live_program_shape(spec->file, program.scenarios[0]) : shape_read(log);
    if (shape == NULL || chdir(SANDBOX_HOME) != 0)
        return;
    const struct live_broker *broker = run_spec_broker(spec);
    static char place[] = SERVER_PLACE;
    struct live_plan plan = {.shape = shape,
                             .broker = broker,
                             .installation = {.server = broker->movable ? place : spec->server,
                                              .version = spec->version,
                                              .runtime = spec->runtime},
                             .seed = spec->seed,
                             .delays = true,
                             .resets = true,
                             .is_virtual = true,
                             .program = spec->has_program ? &program : NULL};
    if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){OPEN_FILES, OPEN_FILES}) != 0)
        live_inconclusive(
            log, "the nodes or their disks may have run out of file descriptors: raise 'ulimit -Hn' to %d", OPEN_FILES);
    live_run(&plan, log);
}

/* ---- the reaper ---- */

/* A server sees the same path wherever it is installed. */
static bool server_place(int server)
{
    g_autofree char *path = g_strdup_printf("/proc/self/fd/%d", server);
    bool is_folder = g_file_test(path, G_FILE_TEST_IS_DIR);
    return (is_folder ? mkdir(SERVER_PLACE, 0700) : mknod(SERVER_PLACE, S_IFREG, 0)) == 0 &&
           mount(path, SERVER_PLACE, NULL, MS_BIND | MS_REC, NULL) == 0;
}

/* The files of the run are in memory, so they end with its last process. A program keeps the caller's directory. */
static bool home_create(struct live_log *log)
{
    if (unshare(CLONE_NEWNS) != 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0)
        return false;
    const struct live_broker *built_in = live_broker_named(log->spec.broker);
    int server = built_in != NULL && built_in->movable ? open(log->spec.server, O_PATH | O_CLOEXEC) : -1;
    return mount("tmpfs", SANDBOX_HOME, "tmpfs", MS_NOSUID | MS_NODEV, "size=" G_STRINGIFY(LIVE_DISK_GIB) "g") == 0 &&
           (log->spec.has_program || log->spec.has_command || chdir(SANDBOX_HOME) == 0) &&
           mkdir(REAPER_FILES, 0700) == 0 && mount("/proc/self/fd", REAPER_FILES, NULL, MS_BIND, NULL) == 0 &&
           (server < 0 || server_place(server)) && mkdir(SANDBOX_SCRATCH, 0700) == 0 &&
           sethostname("localhost", strlen("localhost")) == 0;
}

static bool reaper_isolate(struct live_log *log, struct isolation *isolation)
{
    g_autofree char *obstacle = supervisor_obstacle();
    if (obstacle != NULL)
        return live_fail(log, "%s, so a broker cannot run in virtual time here. 'crashq live' runs it in real time. %s",
                         obstacle, supervisor_remedy());
    if (!sandbox_own(log, CLONE_NEWUTS))
        return false;
    if (!home_create(log))
        return sandbox_forbidden(log, "mount in a namespace");
    bool entered = isolation_enter(isolation, false);
    if (entered && isolation->own_network) {
        log->keeps_writes = isolation->discards_writes && !isolation->own_files;
        g_strlcpy(log->temporary, isolation->temporary, sizeof log->temporary);
        return true;
    }
    if (entered) {
        errno = isolation->refusal;
        isolation_end(isolation);
    }
    return sandbox_forbidden(log, "create namespaces");
}

static void limit_note(void *context, const char *reason)
{
    struct live_log *log = context;
    if (log->limit[0] == '\0')
        g_strlcpy(log->limit, reason, sizeof log->limit);
    live_inconclusive(log, "the run may not be reproducible: its clock fell back to real time, because %s", reason);
}

/* The caller reads the events of the program while the run goes on. */
static void tracer_event_keep(void *context, const struct tracer_event *event, const char *bytes)
{
    struct live_log *log = context;
    size_t at = log->event_bytes, count = sizeof *event + event->bytes;
    if (event->kind < TRACER_EVENT_TRAFFIC && event->kind != TRACER_EVENT_OUTPUT &&
        event->host != log->spec.program_host)
        return;
    log->event_overflow |= count > sizeof log->tracer_events - at;
    if (log->event_overflow)
        return;
    memcpy(log->tracer_events + at, event, sizeof *event);
    memcpy(log->tracer_events + at + sizeof *event, bytes, event->bytes);
    log->event_bytes = at + count;
}

/* Nodes fail in many ways on a full disk, and none of them is a finding about the scenario. */
static bool disk_has_room(struct live_log *log)
{
    struct statvfs disk;
    if (statvfs(SANDBOX_HOME, &disk) != 0 || disk.f_bavail > disk.f_blocks / 20)
        return true;
    log->stage = MIN(log->stage, STAGE_COUNT_REST);
    log->failure[0] = '\0';
    log->culprit = 0;
    return live_fail(log, "the nodes have filled their %d GiB of disk: lower the rates, the sizes or the duration",
                     LIVE_DISK_GIB);
}

static void driver_supervise(struct live_log *log, const struct isolation *isolation, int64_t prepared_ns)
{
    g_auto(GStrv) command = g_strsplit("/proc/self/exe cluster --drive", " ", -1);
    /* The allocator of GLib before 2.76 reads the clock at moments that depend on all texts, such as paths. */
    g_auto(GStrv) environment = g_strsplit("PATH=/usr/bin:/bin TZ=UTC G_SLICE=always-malloc", " ", -1);
    struct supervisor *supervisor = supervisor_new(&(struct supervisor_options){
        .command = command,
        .environment = environment,
        .isolation = isolation,
        .seed = log->spec.seed,
        .date_s = DATE_S,
        .aside = true,
        .alone = true,
        .prepared_ns = prepared_ns,
        .limited = limit_note,
        .heard = log->spec.has_program ? tracer_event_keep : NULL,
        .context = log,
        .ledger = log->spec.has_program ? LIVE_LEDGER : NULL,
    });
    int error = supervisor == NULL ? errno : supervisor_start(supervisor);
    if (error != 0)
        live_fail(log,
                  "cannot start the supervisor or its network: %s. It needs netlink sockets, socket filters and a "
                  "writable /proc/sys/net in its own namespace",
                  g_strerror(error));
    if (supervisor == NULL)
        return;
    const struct supervisor_state *state = supervisor_state(supervisor);
    for (int64_t booted_ns = 0; disk_has_room(log) && error == 0 && !state->exited && !state->lost;) {
        supervisor_wait(supervisor, state->now_ns + NS_PER_S);
        booted_ns = log->stage < STAGE_LOAD ? state->now_ns : booted_ns;
        log->reached_ns = state->now_ns - booted_ns;
    }
    if (state->lost)
        live_fail(log, "the supervisor has died");
    else if (state->status != 0)
        live_fail(log, "the driver has ended with status %d", state->status);
    supervisor_free(supervisor);
}

/* The kernel derives the layout of memory from the limit of the stack. */
static void reaper_run(struct live_log *log)
{
    struct isolation isolation = {.discards_writes = log->spec.discards_writes};
    struct rlimit stack;
    int64_t prepared_ns = supervisor_file_date_ns();
    umask(022);
    if (log->spec.has_program) /* its output reaches the caller as events */
        dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO);
    if (getrlimit(RLIMIT_STACK, &stack) == 0)
        setrlimit(RLIMIT_STACK, &(struct rlimit){MIN(STACK_BYTES, stack.rlim_max), stack.rlim_max});
    if (!reaper_isolate(log, &isolation))
        return;
    if (!log->spec.probes)
        driver_supervise(log, &isolation, prepared_ns);
    isolation_end(&isolation);
    sandbox_linger(STDIN_FILENO);
}

static int cluster_main(const void *given)
{
    const struct cluster_options *options = given;
    int file = options->drives ? open(REAPER_FILES "/3", O_RDWR | O_CLOEXEC) : 3;
    struct live_log *log = live_log_map(file);
    if (log == NULL) {
        cli_say(stderr, "crashq: only crashq starts this command. Use 'crashq run --broker'\n");
        return EXIT_USAGE;
    }
    if (options->drives)
        close(file);
    (options->drives ? driver_run : reaper_run)(log);
    _exit(EXIT_HELD); /* the tracer ends the other processes */
}

#define OPTIONS struct cluster_options
static const struct option_row rows[] = {
    {ARGUMENTS("", words)},
    {"drive", NULL, "be the driver", FLAG(drives)},
};

const struct command command_cluster = {
    .name = "cluster",
    .about = "Makes one run of a real broker in virtual time. Its input and output can change in any release.",
    OPTION_TABLE(rows),
    .run = cluster_main,
};
