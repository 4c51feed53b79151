/* Loads scenarios from a string and returns the scenario or its problems. */
#ifndef CRASHQ_TESTS_LOADED_H
#define CRASHQ_TESTS_LOADED_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <string.h>

#include "sim/scenario/load.h"

#define SMALLEST "queues: {orders: {}}\nproducers: {web: {queue: orders, rate: 200/s}}\n"

/* One line for each problem: "line:column: message". Problems of --set begin with the name of the file. */
static inline char *problems_text(const GPtrArray *problems)
{
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < problems->len; i++) {
        const struct scenario_problem *problem = g_ptr_array_index(problems, i);
        bool set = strcmp(problem->file, "--set") == 0;
        g_string_append_printf(text, "%s%u:%u: %s\n", set ? "--set:" : "", problem->line, problem->column,
                               problem->message);
    }
    return g_string_free(text, FALSE);
}

static inline struct scenario *loaded_with(const char *text, const char *const *sets)
{
    GPtrArray *problems;
    struct scenario *scenario =
        scenario_load_bytes("tests/sim/scenario/a-test.yaml", text, strlen(text), sets, &problems);
    if (!scenario) {
        char *messages = problems_text(problems);
        print_error("%s", messages);
        g_free(messages);
    }
    g_ptr_array_unref(problems);
    assert_non_null(scenario);
    return scenario;
}

static inline struct scenario *loaded(const char *text)
{
    return loaded_with(text, NULL);
}

static inline void assert_problems_with(const char *text, const char *const *sets, const char *expected)
{
    GPtrArray *problems;
    struct scenario *scenario =
        scenario_load_bytes("tests/sim/scenario/a-test.yaml", text, strlen(text), sets, &problems);
    char *messages = problems_text(problems);
    assert_string_equal(messages, expected);
    assert_null(scenario);
    g_free(messages);
    g_ptr_array_unref(problems);
}

static inline void assert_problems(const char *text, const char *expected)
{
    assert_problems_with(text, NULL, expected);
}

#endif
