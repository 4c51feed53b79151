/* Each measure has one row of traits, and the name of its owner does not change them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <glib.h>

#include "analysis/text/measure_traits.h"
#include "sim/scenario/measure.h"

/* Adds each path that starts with `start` and continues with one alternative of each part. */
static void parts_expand(GPtrArray *paths, const char *start, char **parts, const char *name)
{
    if (*parts == NULL) {
        g_ptr_array_add(paths, g_strdup(start));
        return;
    }
    g_auto(GStrv) words = g_strsplit(*parts, "|", -1);
    for (char **word = words; *word != NULL; word++) {
        (*word)[strcspn(*word, "[")] = '\0';
        const char *part = g_str_equal(*word, "*") ? name : *word;
        g_autofree char *longer = g_strconcat(start, *start != '\0' ? "." : "", part, NULL);
        parts_expand(paths, longer, parts + 1, name);
    }
}

/* The paths of all measures, if each queue, client group and dependency has this name. */
static GPtrArray *all_paths(const char *name)
{
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *queue = g_strconcat("queues.", name, NULL);
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++) {
        g_auto(GStrv) parts = g_strsplit(row->pattern, ".", -1);
        parts_expand(paths, "", parts, name);
        if (measure_is_of_queues(row))
            parts_expand(paths, queue, parts, name);
    }
    return paths;
}

static void each_measure_has_exactly_one_row(void **state)
{
    (void)state;
    g_autoptr(GPtrArray) paths = all_paths("orders");
    int wrong = 0;
    for (guint i = 0; i < paths->len; i++) {
        int rows = 0;
        for (const struct measure_trait_row *row = measure_trait_rows; row->pattern != NULL; row++) {
            if (!measure_is(paths->pdata[i], row->pattern))
                continue;
            rows++;
            assert_int_equal(measure_traits(paths->pdata[i]), row->traits);
        }
        if (rows != 1)
            print_error("%s has %d rows in analysis/text/measure_traits.c\n", (char *)paths->pdata[i], rows);
        wrong += rows != 1;
    }
    assert_int_equal(wrong, 0);
}

/* A wildcard would give a new measure the traits of its neighbours without a decision. */
static void each_row_spells_out_measures_that_exist(void **state)
{
    (void)state;
    g_autoptr(GPtrArray) paths = all_paths("orders");
    for (const struct measure_trait_row *row = measure_trait_rows; row->pattern != NULL; row++) {
        assert_null(strchr(measure_own_name(row->pattern), '*'));
        g_auto(GStrv) parts = g_strsplit(row->pattern, ".", -1);
        g_autoptr(GPtrArray) spelled = g_ptr_array_new_with_free_func(g_free);
        parts_expand(spelled, "", parts, "orders");
        for (guint i = 0; i < spelled->len; i++) {
            g_autofree char *of_queue = g_strconcat("queues.orders.", spelled->pdata[i], NULL);
            if (!g_ptr_array_find_with_equal_func(paths, spelled->pdata[i], g_str_equal, NULL) &&
                !g_ptr_array_find_with_equal_func(paths, of_queue, g_str_equal, NULL))
                fail_msg("there is no measure %s", (char *)spelled->pdata[i]);
        }
    }
}

static void a_name_changes_no_traits(void **state)
{
    (void)state;
    const char *names[] = {"high-availability", "outage-alerts",       "missing-items", "publish", "jobs",
                           "latency",           "\"a.messages.lost\"", "\"my orders\""};
    g_autoptr(GPtrArray) plain = all_paths("orders");
    for (size_t name = 0; name < G_N_ELEMENTS(names); name++) {
        g_autoptr(GPtrArray) renamed = all_paths(names[name]);
        for (guint i = 0; i < plain->len; i++)
            assert_int_equal(measure_traits(renamed->pdata[i]), measure_traits(plain->pdata[i]));
    }
}

static void an_overload_threatens_delivery_but_not_publishing_or_losses(void **state)
{
    (void)state;
    assert_true(measure_has("queues.q.jobs.on_time", TRAIT_NEEDS_CAPACITY));
    assert_true(measure_has("producers.web.latency.completion.p99", TRAIT_NEEDS_CAPACITY));
    assert_true(measure_has("outage.processing", TRAIT_NEEDS_CAPACITY));
    g_autoptr(GPtrArray) paths = all_paths("orders");
    for (guint i = 0; i < paths->len; i++)
        if ((measure_traits(paths->pdata[i]) & (TRAIT_PUBLISHING | TRAIT_LOSS)) != 0)
            assert_false(measure_has(paths->pdata[i], TRAIT_NEEDS_CAPACITY));
}

static void a_lost_connection_is_no_lost_message(void **state)
{
    (void)state;
    assert_false(measure_has("availability.delivery.connections_lost", TRAIT_LOSS));
    assert_true(measure_has("messages.dead_letters_lost", TRAIT_LOSS));
}

static void unknown_paths_have_no_traits(void **state)
{
    (void)state;
    const char *paths[] = {NULL, "", "harm", "queues", "queues.", "queues.\"open", "messages", "messages.lost.more"};
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++)
        assert_int_equal(measure_traits(paths[i]), NO_TRAITS);
}

static void patterns_match_whole_parts(void **state)
{
    (void)state;
    assert_true(path_matches("messages.lost_total", "jobs.* messages.lost|lost_total"));
    assert_false(path_matches("messages.lost_total", "messages.lost"));
    assert_false(path_matches("messages.lost", "messages.lost_total"));
    assert_false(path_matches("latency.confirm.p99", "latency.*"));
    assert_true(path_matches("latency.confirm.p99", "latency.**"));
    assert_true(path_matches("faults", "faults.**"));
    assert_true(path_list_matches("duration+cluster.client_detector.timeout", DETECTOR_KEYS));
}

static void only_a_wildcard_matches_a_name(void **state)
{
    (void)state;
    assert_true(path_matches("queues.\"a.b\".fsync", "queues.*.fsync"));
    assert_false(path_matches("queues.publish.fsync", "*.publish.**"));
    assert_false(path_list_matches("queues.\"a+cluster.detector.b\".fsync", DETECTOR_KEYS));
    g_autofree char *unnamed = path_without_name("queues.\"a.max-b\".fsync");
    assert_string_equal(unnamed, "queues.NAME.fsync");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_measure_has_exactly_one_row),
        cmocka_unit_test(each_row_spells_out_measures_that_exist),
        cmocka_unit_test(a_name_changes_no_traits),
        cmocka_unit_test(an_overload_threatens_delivery_but_not_publishing_or_losses),
        cmocka_unit_test(a_lost_connection_is_no_lost_message),
        cmocka_unit_test(unknown_paths_have_no_traits),
        cmocka_unit_test(patterns_match_whole_parts),
        cmocka_unit_test(only_a_wildcard_matches_a_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
