/* A run whose trace is written to memory. */
#ifndef CRASHQ_TESTS_RECORDED_TRACE_H
#define CRASHQ_TESTS_RECORDED_TRACE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/story/story.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/load.h"

/* Messages reach the followers every 100 ms, so the crash of a leader loses the newest ones. */
static const char late_copies[] =
    "name: late copies\n"
    "duration: 2s\n"
    "cluster: {nodes: 3}\n"
    "queues: {orders: {replication: passive, confirm-after: primary, ship: {every: 100ms}}}\n"
    "producers: {web: {queue: orders, every: 10ms, messages: 150}}\n"
    "consumers: {worker: {queue: orders, service: 30ms, prefetch: 1}}\n"
    "faults: [{name: crash, at: uniform(500ms..1s), kill: leader of orders, restart: 200ms}]\n";

static inline struct scenario *scenario_of(const char *text)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("test.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(scenario);
    return scenario;
}

/* The output; free it with g_free(). */
static inline char *trace_written(const struct scenario *scenario, guint64 seed, const struct trace_filter *filter,
                                  enum trace_format format)
{
    char *buffer;
    size_t length;
    FILE *to = open_memstream(&buffer, &length);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct trace_output *output = trace_output_new(to, shape, format, false);
    assert_null(trace_play(&(struct trace_source){.shape = shape, .seed = seed}, filter,
                           &(struct trace_listener){
                               .event = trace_output_event, .transfer = trace_output_transfer, .context = output}));
    assert_true(trace_output_end(output));
    shape_free(shape);
    fclose(to);
    char *text = g_strndup(buffer, length);
    free(buffer);
    return text;
}

#endif
