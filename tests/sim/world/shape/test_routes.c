/* The routes of the broker core lead to the queues that the scenario expects. Both are computed independently, so this
 * compares them for random exchanges, bindings and keys. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "sim/scenario/load.h"
#include "sim/world/shape/shape.h"

enum { EXCHANGES = 4, QUEUES = 6, BINDINGS = 14, PRODUCERS = 20 };

struct drawing {
    uint64_t seed, drawn;
    GString *text;
};

static uint32_t draw_up_to(struct drawing *drawing, uint32_t limit)
{
    return (uint32_t)(draw_keyed(drawing->seed, DRAW_PICK, 0, drawing->drawn++) >> 32) % limit;
}

static void put_key(struct drawing *drawing, const char *const *words, uint32_t count)
{
    g_string_append(drawing->text, "routing-key: \"");
    for (uint32_t i = draw_up_to(drawing, 5); i > 0; i--)
        g_string_append_printf(drawing->text, "%s%s", words[draw_up_to(drawing, count)], i > 1 ? "." : "");
    g_string_append(drawing->text, "\"");
}

/* An alternate exchange is declared after the exchange that uses it, so there is no cycle. */
static void put_exchanges(struct drawing *drawing)
{
    static const char *const types[] = {"direct", "fanout", "topic", "topic"};
    g_string_append(drawing->text, "exchanges:\n");
    for (uint32_t i = 0; i < EXCHANGES; i++) {
        g_string_append_printf(drawing->text, "  x%u: {type: %s", i, types[draw_up_to(drawing, 4)]);
        if (i + 1 < EXCHANGES && draw_up_to(drawing, 2) == 0)
            g_string_append_printf(drawing->text, ", alternate: x%u", i + 1 + draw_up_to(drawing, EXCHANGES - i - 1));
        g_string_append(drawing->text, "}\n");
    }
}

static void put_bindings(struct drawing *drawing)
{
    static const char *const words[] = {"a", "b", "", "*", "#"};
    g_string_append(drawing->text, "bindings:\n");
    for (uint32_t i = 0; i < BINDINGS; i++) {
        g_string_append_printf(drawing->text, "  - {exchange: x%u, ", draw_up_to(drawing, EXCHANGES));
        if (draw_up_to(drawing, 4) == 0)
            g_string_append_printf(drawing->text, "to-exchange: x%u, ", draw_up_to(drawing, EXCHANGES));
        else
            g_string_append_printf(drawing->text, "queue: q%u, ", draw_up_to(drawing, QUEUES));
        put_key(drawing, words, 5);
        g_string_append(drawing->text, "}\n");
    }
}

static struct scenario *scenario_draw(uint64_t seed)
{
    static const char *const words[] = {"a", "b", "c", "", "*"};
    struct drawing drawing = {.seed = seed,
                              .text = g_string_new("queues: {q0: {}, q1: {}, q2: {}, q3: {}, q4: {}, "
                                                   "q5: {}}\n")};
    put_exchanges(&drawing);
    put_bindings(&drawing);
    g_string_append(drawing.text, "producers:\n");
    for (uint32_t i = 0; i < PRODUCERS; i++) {
        g_string_append_printf(drawing.text, "  p%u: {rate: 1/s, exchange: x%u, ", i, draw_up_to(&drawing, EXCHANGES));
        put_key(&drawing, words, 5);
        g_string_append(drawing.text, "}\n");
    }
    GPtrArray *problems;
    struct scenario *scenario =
        scenario_load_bytes("drawn.yaml", drawing.text->str, drawing.text->len, NULL, &problems);
    if (scenario == NULL)
        print_error("%s", drawing.text->str);
    assert_non_null(scenario);
    g_ptr_array_unref(problems);
    g_string_free(drawing.text, TRUE);
    return scenario;
}

/* The queues of a route, and whether they are those of the producer. */
static void assert_route(const struct world_shape *shape, const struct scenario_producer *producer, uint16_t route)
{
    const struct broker_config *broker = &shape->broker[0];
    if (producer->queue == SCENARIO_UNROUTABLE) {
        assert_true(route >= broker->queues + broker->routes);
        return;
    }
    if (producer->further_count == 0) {
        assert_int_equal(route, producer->queue);
        return;
    }
    assert_in_range(route, broker->queues, broker->queues + broker->routes - 1);
    const struct route_config *to = &broker->route[route - broker->queues];
    assert_int_equal(to->count, 1 + producer->further_count);
    assert_int_equal(broker->queue_number[to->first], producer->queue);
    for (uint32_t i = 1; i < to->count; i++)
        assert_int_equal(broker->queue_number[to->first + i], producer->further[i - 1]);
}

static void the_core_finds_the_queues_that_the_scenario_expects(void **state)
{
    (void)state;
    uint32_t several = 0, none = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct scenario *scenario = scenario_draw(seed);
        struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
        for (uint32_t i = 0; i < PRODUCERS; i++) {
            assert_route(shape, &scenario->producers[i], shape->client[i].queue);
            several += scenario->producers[i].further_count > 0;
            none += scenario->producers[i].queue == SCENARIO_UNROUTABLE;
        }
        shape_free(shape);
        scenario_free(scenario);
    }
    assert_true(several > 1000 && none > 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_core_finds_the_queues_that_the_scenario_expects),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
