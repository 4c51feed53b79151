/* The description of every kind of fault is complete, so that no scenario meets a missing part of it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static void every_kind_has_what_its_scope_needs(void **state)
{
    (void)state;
    for (size_t i = 0; fault_kinds[i] != NULL; i++) {
        const struct fault_kind *kind = fault_kinds[i];
        print_message("%s\n", kind->keys[0].name);
        if (kind->part != NULL) {
            assert_int_equal(kind->keys[0].shape, KEY_MAP);
            continue;
        }
        assert_int_equal(kind->scope == FAULT_OF_ACTORS || kind->scope == FAULT_OF_BORDER, kind->targets != 0);
        assert_int_equal(kind->scope == FAULT_OF_ACTORS,
                         kind->begin != NULL || kind->slows != FAULT_SLOWS_NOTHING || kind->clock != FAULT_CLOCK_RIGHT);
        assert_int_equal(kind->begin != NULL && kind->ends_with != NULL, kind->end != NULL);
        assert_int_equal(kind->scope != FAULT_OF_ACTORS, kind->change_lane != NULL);
    }
}

static void every_key_has_a_line_and_a_field_in_the_fault(void **state)
{
    (void)state;
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        for (const struct key *key = fault_kinds[i]->keys; key->name != NULL; key++) {
            bool action = key == fault_kinds[i]->keys, random = fault_kinds[i]->part != NULL;
            assert_non_null(key->line);
            assert_int_equal(action || !random, key->place == IN_FAULT);
            if (fault_kinds[i]->impairs) { /* the action has the amount, and `of` has the targets */
                assert_int_equal(action, key->bytes > 0);
                continue;
            }
            bool of_real_broker = key->shape == KEY_OWN && key->not_drawn != NULL; /* real/ reads it from the file */
            assert_int_equal((action || of_real_broker) && !random, key->shape == KEY_OWN && key->place == IN_FAULT);
            assert_int_equal(action || key->shape == KEY_MAP || key->shape == KEY_OWN, key->bytes == 0);
            assert_true(key->offset + key->bytes <= sizeof(struct scenario_fault));
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_kind_has_what_its_scope_needs),
        cmocka_unit_test(every_key_has_a_line_and_a_field_in_the_fault),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
