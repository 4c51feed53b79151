/* Compares the results of two checks. */
#ifndef CRASHQ_TESTS_SAME_RESULT_H
#define CRASHQ_TESTS_SAME_RESULT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "sim/check/check.h"

static inline void assert_traces_equal(const struct check_trace *one, const struct check_trace *other)
{
    assert_int_equal(one->property, other->property);
    assert_true(properties_equal(one->broken, other->broken));
    assert_int_equal(one->stops, other->stops);
    assert_int_equal(one->length, other->length);
    assert_int_equal(one->settled, other->settled);
    assert_memory_equal(one->actions, other->actions, one->length * sizeof *one->actions);
    assert_memory_equal(one->fingerprints, other->fingerprints, one->length * sizeof *one->fingerprints);
}

static inline void assert_results_equal(const struct check_result *one, const struct check_result *other)
{
    assert_int_equal(one->verdict, other->verdict);
    assert_int_equal(one->truncated_by == NULL, other->truncated_by == NULL);
    if (one->truncated_by != NULL)
        assert_string_equal(one->truncated_by, other->truncated_by);
    assert_int_equal(one->states, other->states);
    assert_int_equal(one->transitions, other->transitions);
    assert_int_equal(one->depth, other->depth);
    assert_true(properties_equal(one->found, other->found));
    assert_memory_equal(one->exercised, other->exercised, sizeof one->exercised);
    assert_int_equal(one->round_count, other->round_count);
    for (uint32_t i = 0; i < one->round_count; i++) {
        assert_int_equal(one->rounds[i].faults, other->rounds[i].faults);
        assert_int_equal(one->rounds[i].reorderings, other->rounds[i].reorderings);
        assert_int_equal(one->rounds[i].slow_disks, other->rounds[i].slow_disks);
        assert_int_equal(one->rounds[i].states, other->rounds[i].states);
        assert_int_equal(one->rounds[i].transitions, other->rounds[i].transitions);
    }
    assert_int_equal(one->trace_count, other->trace_count);
    for (uint32_t i = 0; i < one->trace_count; i++)
        assert_traces_equal(&one->traces[i], &other->traces[i]);
}

#endif
