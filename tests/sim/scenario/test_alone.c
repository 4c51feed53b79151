/* The scenario language with the tables of another caller. The Makefile links this test with every file of
 * sim/scenario and with no folder above it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/tables.h"

static const struct key flood_keys[] = {{IN_FAULT, "flood", KEY_OWN, .line = "water enters"}, {.name = NULL}};
static const struct fault_kind flood = {.keys = flood_keys, .targets = FAULT_NODES, .ends_with = "for"};
static const struct fault_kind *const faults[] = {&flood, NULL};
static const struct measure_row measures[] = {{.pattern = "water.buckets", .unit = MEASURE_COUNT}, {.pattern = NULL}};
static const struct event_row events[] = {{.name = "rained", .triggers = FAULT_NODES},
                                          {.name = "thawed", .triggers = FAULT_NODES}};
static const struct model models[] = {{.name = "broker"}};

static struct scenario *load_with(const char *lines)
{
    g_autofree char *text =
        g_strconcat("duration: 1s\nqueues: {q: {}}\nproducers: {p: {queue: q, rate: 10/s}}\n", lines, NULL);
    g_autoptr(GPtrArray) problems = NULL;
    return scenario_load_bytes("alone.yaml", text, strlen(text), NULL, &problems);
}

static void a_scenario_uses_the_words_of_the_caller(void **state)
{
    (void)state;
    struct scenario *scenario =
        load_with("faults: [{when: {event: thawed}, flood: n1, for: 1ms}]\nexpect: {water.buckets: 3}\n");
    assert_non_null(scenario);
    assert_ptr_equal(scenario->faults[0].kind, &flood);
    scenario_free(scenario);
}

static void the_words_of_the_simulator_are_unknown(void **state)
{
    (void)state;
    assert_null(load_with("faults: [{when: {event: thawed}, pause: n1, for: 1ms}]\n"));
    assert_null(load_with("faults: [{when: {event: appended}, flood: n1, for: 1ms}]\n"));
    assert_null(load_with("expect: {messages.lost: 3}\n"));
}

int main(void)
{
    scenario_tables = (struct scenario_tables){
        .faults = faults,
        .measures = measures,
        .events = events,
        .event_count = G_N_ELEMENTS(events),
    };
    scenario_tables_set_models(models, G_N_ELEMENTS(models));
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_scenario_uses_the_words_of_the_caller),
        cmocka_unit_test(the_words_of_the_simulator_are_unknown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
