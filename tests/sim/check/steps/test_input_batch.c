/* Bundles of inputs. test_naive.c shows that a search with them finds the states of one without them.
 *
 * A list is written with one letter for each input: a and f are an append and an fsync of the disk, t is a trim, p a
 * push to a connection, and o an observation. Brackets enclose a bundle. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "sim/check/steps/input_batch.h"
#include "tests/support/small_scenario.h"

#define INPUTS_MAX 64

static uint32_t part_of(const struct world_shape *shape, char letter)
{
    if (letter == 'o')
        return shape_part_monitor(shape);
    return letter == 'p' ? shape_part_connection(shape, 0) : shape_part_disk(shape, 0);
}

/* `value` is its place in the list. */
static struct known_input input_of(struct catalogue *catalogue, const char *letters, uint32_t at)
{
    static const uint8_t kinds['z'] = {['a'] = PART_DISK_APPEND,
                                       ['f'] = PART_DISK_FSYNC,
                                       ['t'] = PART_DISK_TRIM,
                                       ['p'] = PART_CONNECTION_PUSH,
                                       ['o'] = PART_MONITOR_OBSERVE};
    struct part_input input;
    memset(&input, 0, sizeof input);
    input.part = part_of(catalogue->shape, letters[at]);
    input.kind = kinds[(uint8_t)letters[at]];
    input.value = at;
    return (struct known_input){.part = input.part, .input = catalogue_input(catalogue, &input)};
}

/* Also checks that the inputs of a bundle belong to its part and have kept their order. */
static char *write_letters(const struct catalogue *catalogue, struct known_input known, const char *letters, char *to)
{
    const struct bundle *bundle = bundle_at(catalogue, known.input);
    uint64_t least = 0;
    if (bundle != NULL)
        *to++ = '[';
    for (uint32_t i = 0; i < (bundle != NULL ? bundle->count : 1U); i++) {
        const struct part_input *input =
            catalogue_input_at(catalogue, bundle != NULL ? bundle->inputs[i] : known.input);
        assert_int_equal(input->part, known.part);
        assert_true(input->value >= least);
        least = input->value + 1;
        *to++ = letters[input->value];
    }
    if (bundle != NULL)
        *to++ = ']';
    return to;
}

static void assert_bundled(const char *letters, const char *expected)
{
    struct small_scenario small;
    small_scenario_init(&small);
    struct world_shape *shape = shape_new(&small.scenario, SHAPE_CHECK);
    struct memory memory = {0};
    struct catalogue catalogue;
    catalogue_init(&catalogue, shape, &memory);
    struct known_input inputs[INPUTS_MAX];
    uint32_t count = 0;
    for (; letters[count] != '\0'; count++)
        inputs[count] = input_of(&catalogue, letters, count);
    count = bundles_make(&catalogue, inputs, count);
    char text[2 * INPUTS_MAX] = {0}, *to = text;
    for (uint32_t i = 0; i < count; i++)
        to = write_letters(&catalogue, inputs[i], letters, to);
    catalogue_clear(&catalogue);
    memory_settle(&memory);
    shape_free(shape);
    assert_string_equal(text, expected);
}

static void the_inputs_of_a_part_become_a_bundle_and_the_monitor_comes_last(void **state)
{
    (void)state;
    assert_bundled("oapoafp", "[aaf][pp][oo]");
}

static void a_single_input_stays_as_it_is(void **state)
{
    (void)state;
    assert_bundled("", "");
    assert_bundled("apo", "apo");
}

static void no_input_passes_one_that_can_have_effects(void **state)
{
    (void)state;
    assert_bundled("oaotoatto", "a[oo]taotto");
    assert_bundled("toot", "t[oo]t");
}

static void a_long_row_becomes_several_bundles(void **state)
{
    (void)state;
    assert_bundled("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaf", "[aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa][af]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_inputs_of_a_part_become_a_bundle_and_the_monitor_comes_last),
        cmocka_unit_test(a_single_input_stays_as_it_is),
        cmocka_unit_test(no_input_passes_one_that_can_have_effects),
        cmocka_unit_test(a_long_row_becomes_several_bundles),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
