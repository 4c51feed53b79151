/* The records that a partition has lost after their processing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/measures/messages/erased_records.h"

/* A leader begins at `first`, and its records up to `end` are confirmed and processed. */
static void lead(struct erasures *erasures, uint64_t term, uint64_t last_term, uint64_t first, uint64_t end)
{
    erasures_branch(erasures, term, last_term, first);
    for (uint64_t offset = first; offset < end; offset++)
        erasures_finish(erasures, erasures_newest(erasures), offset);
}

static void a_leader_with_all_records_erases_none(void **state)
{
    (void)state;
    struct erasures erasures = {0};
    lead(&erasures, 1, 0, 0, 10);
    lead(&erasures, 2, 1, 10, 10);
    lead(&erasures, 3, 1, 10, 20);
    assert_int_equal(erasures_count(&erasures), 0);
    erasures_clear(&erasures);
}

static void a_shorter_log_erases_the_records_of_all_later_terms(void **state)
{
    (void)state;
    struct erasures erasures = {0};
    lead(&erasures, 1, 0, 0, 10);
    lead(&erasures, 2, 1, 10, 20);
    lead(&erasures, 3, 1, 7, 30);
    assert_int_equal(erasures_count(&erasures), 3 + 10);
    erasures_clear(&erasures);
}

static void a_former_leader_brings_its_records_back_and_erases_those_of_its_successor(void **state)
{
    (void)state;
    struct erasures erasures = {0};
    lead(&erasures, 1, 0, 0, 10);
    lead(&erasures, 2, 1, 4, 9);
    assert_int_equal(erasures_count(&erasures), 6);
    lead(&erasures, 3, 1, 10, 12);
    assert_int_equal(erasures_count(&erasures), 5);
    erasures_clear(&erasures);
}

static void records_that_retention_has_removed_are_not_erased(void **state)
{
    (void)state;
    struct erasures erasures = {0};
    lead(&erasures, 1, 0, 0, 10);
    lead(&erasures, 2, 1, 10, 20);
    erasures_trim(&erasures, 15);
    lead(&erasures, 3, 0, 0, 1);
    assert_int_equal(erasures_count(&erasures), 5);
    erasures_clear(&erasures);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leader_with_all_records_erases_none),
        cmocka_unit_test(a_shorter_log_erases_the_records_of_all_later_terms),
        cmocka_unit_test(a_former_leader_brings_its_records_back_and_erases_those_of_its_successor),
        cmocka_unit_test(records_that_retention_has_removed_are_not_erased),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
