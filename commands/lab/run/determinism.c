/* Two child processes write their events (time, action, fingerprint so far) to pipes. The parent reads both pipes in
 * parallel and compares the events. */
#include "commands/lab/run/internal.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <glib-unix.h>

#include "analysis/launch/launch.h"
#include "analysis/report/report.h"
#include "commands/cli/cli.h"
#include "commands/study/trace/trace.h"
#include "models/base/host/host_system.h"
#include "sim/scenario/load.h"

struct streamed_event {
    int64_t time_ns;
    struct action action;
    struct digest fingerprint; /* of all events so far */
};

static void stream_applied(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *seen)
{
    (void)world, (void)seen;
    const struct repetition *repetition = context;
    struct streamed_event event = {
        .time_ns = time_ns, .action = *action, .fingerprint = simulator_totals(repetition->sim)->fingerprint};
    if (fwrite(&event, sizeof event, 1, stdout) != 1)
        _exit(EXIT_IO);
}

static int stream_file(const char *file, const struct request *request)
{
    int status;
    struct scenario *scenario = cli_load_scalable(file, &request->input, &status);
    if (scenario == NULL)
        return status;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct repetition repetition = {.applied = stream_applied, .context = &repetition};
    g_free(repetition_run(&repetition, &(struct trace_source){shape, .seed = request->seeds.seed}));
    shape_free(shape);
    scenario_free(scenario);
    return EXIT_HELD;
}

static int stream_main(const void *parsed)
{
    const struct request *request = parsed;
    return request->input.files->len == 1 ? stream_file(request->input.files->pdata[0], request) : EXIT_USAGE;
}

static FILE *stream_open(const char *file, const struct input_options *input, guint64 seed, GPid *ret_child)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    int ends[2];
    if (!g_unix_open_pipe(ends, FD_CLOEXEC, NULL))
        return NULL;
    g_ptr_array_add(words, g_strdup(system_program()));
    g_ptr_array_add(words, g_strdup("stream-events"));
    g_ptr_array_add(words, g_strdup_printf("--seed=%" G_GUINT64_FORMAT, seed));
    if (input->only != NULL)
        g_ptr_array_add(words, g_strdup_printf("--only=%s", input->only));
    for (const char **set = input->sets; *set != NULL; set++)
        g_ptr_array_add(words, g_strdup_printf("--set=%s", *set));
    g_ptr_array_add(words, g_strdup("--"));
    g_ptr_array_add(words, g_strdup(file));
    g_ptr_array_add(words, NULL);
    *ret_child = launch_start(&(struct launch){.words = (const char *const *)words->pdata},
                              (int[]){-1, ends[1], -1, -1}, NULL);
    close(ends[1]);
    if (*ret_child != 0)
        return fdopen(ends[0], "rb");
    close(ends[0]);
    return NULL;
}

/* Reads both streams to their ends. Returns the number of equal events. If *ret_differ, a and b are the first events
 * that differ. */
static guint64 streams_compare(FILE *const streams[2], struct streamed_event events[2], gboolean *ret_differ)
{
    for (guint64 equal = 0;; equal++) {
        size_t got[2];
        for (int i = 0; i < 2; i++) {
            memset(&events[i], 0, sizeof events[i]);
            got[i] = fread(&events[i], sizeof events[i], 1, streams[i]);
        }
        *ret_differ = got[0] != got[1] || memcmp(&events[0], &events[1], sizeof events[0]) != 0;
        if (*ret_differ || got[0] == 0)
            return equal;
    }
}

/* Each real run has its own processes anyway. */
static int real_verify(const struct scenario *scenario, guint64 seed)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    process_catch_interrupts();
    struct run_result *one = real_run(shape, seed, REAL_MAY_CUT | REAL_FRESH);
    struct run_result *other = one != NULL ? real_run(shape, seed, REAL_MAY_CUT | REAL_FRESH) : NULL;
    bool same = other != NULL && digest_equal(one->totals.fingerprint, other->totals.fingerprint);
    if (other != NULL)
        cli_print_line("%s: %s, seed %" G_GUINT64_FORMAT ": %" G_GUINT64_FORMAT " events %s in two clusters",
                       same ? "deterministic" : "NOT deterministic", scenario->name, seed, one->totals.events,
                       same ? "are equal" : "differ");
    int status = other == NULL ? EXIT_INTERRUPTED : same ? EXIT_HELD : EXIT_INTERNAL;
    run_result_free(one);
    run_result_free(other);
    shape_free(shape);
    return status;
}

int determinism_verify(const struct scenario *scenario, const char *file, const struct input_options *input,
                       guint64 seed)
{
    if (scenario_is_real(scenario))
        return real_verify(scenario, seed);
    FILE *streams[2];
    GPid children[2];
    for (int i = 0; i < 2; i++) {
        streams[i] = stream_open(file, input, seed, &children[i]);
        if (streams[i] == NULL) {
            cli_say(stderr, "crashq: cannot start another process of crashq\n");
            return EXIT_IO;
        }
    }
    struct streamed_event events[2];
    gboolean differ;
    guint64 equal = streams_compare(streams, events, &differ);
    gboolean failed = FALSE;
    for (int i = 0; i < 2; i++) {
        fclose(streams[i]);
        failed |= launch_wait(children[i]) != 0 && !differ;
    }
    if (failed || (equal == 0 && !differ)) {
        cli_say(stderr, "crashq: a process ended before its run was finished\n");
        return EXIT_INTERNAL;
    }
    if (!differ) {
        cli_print_line("deterministic: %s, seed %" G_GUINT64_FORMAT ": %" G_GUINT64_FORMAT
                       " events are equal in two processes",
                       scenario->name, seed, equal);
        return EXIT_HELD;
    }
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct report *report = report_new();
    report_add(report, BLOCK_ANSWER, "NOT deterministic: event %" G_GUINT64_FORMAT " differs.", equal + 1);
    struct page_table *table = report_table(report, "", "n:process|n:time in ns|t:action");
    for (int i = 0; i < 2; i++) {
        char text[ACTION_TEXT_MAX];
        action_text(shape, &events[i].action, text);
        cell_add(table, i == 0 ? "1" : "2");
        cell_take(table, g_strdup_printf("%" G_GINT64_FORMAT, events[i].time_ns));
        cell_add(table, text);
    }
    report_print(report);
    shape_free(shape);
    return EXIT_INTERNAL;
}

#define OPTIONS struct request
static const struct option_row rows[] = {
    {ARGUMENTS("FILE", input.files)},
    OPTION_SEED(seeds),
    OPTIONS_INPUT(input),
};

const struct command command_stream = {
    .name = "stream-events",
    .about = "Writes the events that --verify-determinism compares.",
    OPTION_TABLE(rows),
    .run = stream_main,
};
