/* Measures with a single value, for tests. The path is "x" unless the test gives another one. */
#ifndef CRASHQ_TESTS_ONE_MEASURE_H
#define CRASHQ_TESTS_ONE_MEASURE_H

#include <math.h>

#include "analysis/measures/measures.h"

static inline void one_measure_clear(void *measure)
{
    g_free(((struct measure *)measure)->path);
}

static inline void one_list_clear(void *entries)
{
    g_free(((struct measure_entries *)entries)->path);
    g_array_unref(((struct measure_entries *)entries)->values);
}

/* NAN: not measured. Free it with measures_free(). */
static inline struct measures *run_that_measured(const char *path, double number)
{
    struct measures *measures = g_new0(struct measures, 1);
    measures->list = g_array_new(FALSE, TRUE, sizeof(struct measure));
    g_array_set_clear_func(measures->list, one_measure_clear);
    measures->lists = g_array_new(FALSE, TRUE, sizeof(struct measure_entries));
    g_array_set_clear_func(measures->lists, one_list_clear);
    measures->by_path = g_hash_table_new(g_str_hash, g_str_equal);
    measures->witnesses = g_hash_table_new(g_str_hash, g_str_equal);
    measures->outages = g_array_new(FALSE, TRUE, sizeof(struct outages));
    measures->failovers = g_array_new(FALSE, TRUE, sizeof(struct failover));
    struct measure measure = {.unit = isnan(number) ? MEASURE_NULL : MEASURE_NUMBER, .value = number};
    measure.path = g_strdup(path);
    g_array_append_val(measures->list, measure);
    g_hash_table_insert(measures->by_path, measure.path, GUINT_TO_POINTER(1));
    return measures;
}

static inline struct measures *run_with(double number)
{
    return run_that_measured("x", number);
}

/* Adds a list of measured values. INFINITY: did not happen. */
static inline void run_add_list(struct measures *run, const char *path, const double *values, size_t count)
{
    struct measure_entries entries = {.path = g_strdup(path), .values = g_array_new(FALSE, FALSE, sizeof(double))};
    if (count > 0)
        g_array_append_vals(entries.values, values, (guint)count);
    g_array_append_val(run->lists, entries);
}

#endif
