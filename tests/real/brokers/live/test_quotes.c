/* The lines of real nodes that a story quotes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "analysis/story/story.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

#define BEGAN REAL_LOG_BEGAN "2026-01-01 23:59:58.500000\n"

/* The quotes of one node from 1 s to 100 s, each as "MILLISECONDS TEXT" and a newline. The caller frees the text. */
static char *quoted(const char *log)
{
    static const char text[] = "queues: {q: {}}\nproducers: {p: {queue: q, rate: 1/s}}";
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("quotes.yaml", text, strlen(text), NULL, &problems);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct real_history *history = real_history_new(g_array_new(FALSE, FALSE, sizeof(struct event)));
    g_ptr_array_add(history->logs, g_strdup(log));
    g_autoptr(GArray) quotes = real_history_quotes(history, shape, NS_PER_S, 100 * NS_PER_S);
    GString *lines = g_string_new(NULL);
    for (guint i = 0; i < quotes->len; i++) {
        const struct quote *quote = &g_array_index(quotes, struct quote, i);
        g_string_append_printf(lines, "%d %s\n", (int)(quote->time_ns / NS_PER_MS), quote->text);
    }
    real_history_free(history);
    shape_free(shape);
    scenario_free(scenario);
    return g_string_free(lines, FALSE);
}

static void the_dates_of_all_three_brokers_become_times_of_the_run(G_GNUC_UNUSED void **state)
{
    g_autofree char *lines = quoted(BEGAN "[12] 2026/01/02 00:00:00.250000 [INF] new stream leader\n"
                                          "[2026-01-02 00:00:01,007] INFO Truncating to offset 20\n"
                                          "2026-01-02 00:00:02.5+00:00 [warning] <0.1.0> a warning\n");
    assert_string_equal(lines, "1750 [INF] new stream leader\n"
                               "2507 INFO Truncating to offset 20\n"
                               "4000 [warning] <0.1.0> a warning\n");
}

static void ordinary_repeated_undated_and_early_lines_are_left_out(G_GNUC_UNUSED void **state)
{
    g_autofree char *lines = quoted(BEGAN "2026-01-01 23:59:59 leader at the start\n"
                                          "2026-01-02 00:00:01 Listening on 4222\n"
                                          "    at a.leader.Of(Java)\n"
                                          "2026-13-45 00:00:01 leader of no date\n"
                                          "2026-01-02 00:00:02 leader in term 2\n"
                                          "2026-01-02 00:00:03 leader in term 30\n");
    assert_string_equal(lines, "3500 leader in term 2\n");
}

static void a_late_truncation_displaces_early_elections(G_GNUC_UNUSED void **state)
{
    g_autoptr(GString) log = g_string_new(BEGAN);
    for (int name = 'a'; name <= 'z'; name++)
        g_string_append_printf(log, "2026-01-02 00:00:01 leader %c\n", name);
    g_autofree char *lines = quoted(g_string_append(log, "2026-01-02 00:00:50 truncated \033[2J\n")->str);
    assert_non_null(strstr(lines, "leader k\n51500 truncated"));
    assert_null(strchr(lines, '\033'));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_dates_of_all_three_brokers_become_times_of_the_run),
        cmocka_unit_test(ordinary_repeated_undated_and_early_lines_are_left_out),
        cmocka_unit_test(a_late_truncation_displaces_early_elections),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
