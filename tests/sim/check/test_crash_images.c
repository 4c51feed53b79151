/* All crash images of the smallest case, counted by hand: one message arrives at a node that may lose power.
 *
 * The step has four outputs: it appends the record, notifies the monitor, requests an fsync, and reports the length of
 * the queue. test_naive.c checks the same for complete worlds. */
#include "sim/check/check.h"
#include "tests/sim/check/state_list.h"
#include "tests/sim/world/worlds.h"
#include "tests/support/assert_properties.h"

#define STEP "deliver web.1 -> n1"
#define OUTPUTS 4u

/* The message is about to arrive. Only its arrival and the power loss can happen to the node. */
static int setup(void **state)
{
    struct small_world *small = small_world_new();
    small->small.scenario.consumer_count = 0;
    small_scenario_bound(&small->small, (struct scenario_check){.messages = 1, .power_offs = 1, .restarts = 1});
    small_world_begin(small, SHAPE_CHECK);
    happens(small, "boot n1");
    while (may_happen(small, "continue n1"))
        happens(small, "continue n1");
    happens(small, "boot web.1");
    happens(small, "timer web.1 arrival");
    happens(small, "accept web.1 -> n1");
    happens(small, "established web.1 -> n1");
    *state = small;
    return 0;
}

static int teardown(void **state)
{
    small_world_free(*state);
    return 0;
}

static void visit_images(struct small_world *small, void (*visit)(struct small_world *small, void *context),
                         void *context)
{
    static const char *const images[] = {" power", " power torn short", " power torn zeroed", " power kept 1"};
    struct world_snapshot *before = world_snapshot(small->world);
    for (uint32_t cut = 1; cut < OUTPUTS; cut++)
        for (unsigned i = 0; i < sizeof images / sizeof images[0]; i++) {
            char name[ACTION_TEXT_MAX] = STEP " cut 0";
            name[strlen(name) - 1] = (char)('0' + cut);
            strcat(name, images[i]);
            world_restore(small->world, before);
            happens(small, name);
            visit(small, context);
        }
    world_restore(small->world, before);
    world_snapshot_free(before);
}

struct seen {
    struct digest states[64];
    uint32_t count, all;
};

static void note_state(struct small_world *small, void *context)
{
    struct seen *seen = context;
    struct digest fingerprint = world_fingerprint(small->world);
    seen->all++;
    for (uint32_t i = 0; i < seen->count; i++)
        if (digest_equal(seen->states[i], fingerprint))
            return;
    seen->states[seen->count++] = fingerprint;
}

/* Nothing, half, a zeroed half or all of the record survives. The monitor removes a record that did not survive, the
 * fsync ends with the node, and the length of the queue is not part of the state. */
static void twelve_crashes_in_the_step_lead_to_four_states(void **state)
{
    struct small_world *small = *state;
    struct seen seen = {.count = 0};
    visit_images(small, note_state, &seen);
    assert_int_equal(seen.all, (OUTPUTS - 1) * 4);
    assert_int_equal(seen.count, 4);
    happens(small, STEP);
    assert_int_equal(small->effects->outputs, OUTPUTS);
}

static void the_checker_visits_every_one_of_them(void **state)
{
    struct small_world *small = *state;
    struct seen seen = {.count = 0};
    struct state_list list;
    visit_images(small, note_state, &seen);
    struct check_result result = state_list_make(&list, small->shape);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    for (uint32_t i = 0; i < seen.count; i++)
        assert_true(state_list_has(&list, seen.states[i]));
    free(list.states);
    check_result_clear(&result);
}

/* The record is appended at 0 and has 64 bytes. Checks the end of the log that a boot accepts, and whether the message
 * is in the queue. */
static void recover(struct small_world *small, void *context)
{
    uint32_t *whole = context;
    small->exercised = PROPERTIES_NONE;
    happens(small, "restart n1");
    while (may_happen(small, "continue n1"))
        happens(small, "continue n1");
    uint64_t ready = world_queue(small->world, 0, 0).ready;
    assert_true(ready <= 1);
    *whole += (uint32_t)ready;
    settles(small);
    world_judge_quiet(small->world, &small->effects);
    small_world_note(small);
    assert_no_properties(small->breached);
    struct property_set tested = PROPERTIES(PROPERTY_RECOVERY, PROPERTY_DURABILITY);
    assert_no_properties(properties_without(tested, small->exercised));
    assert_int_equal(small->counted[OBSERVE_ANSWERED], 1);
    small->counted[OBSERVE_ANSWERED] = 0;
}

static void recovery_holds_after_every_one_of_them(void **state)
{
    uint32_t whole = 0;
    visit_images(*state, recover, &whole);
    assert_int_equal(whole, OUTPUTS - 1);
}

int main(void)
{
#define IN_A_WORLD(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        IN_A_WORLD(twelve_crashes_in_the_step_lead_to_four_states),
        IN_A_WORLD(the_checker_visits_every_one_of_them),
        IN_A_WORLD(recovery_holds_after_every_one_of_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
