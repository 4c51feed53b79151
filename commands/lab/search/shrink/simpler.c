/* Simpler values for the keys of a scenario, with which a failing run is reduced. */
#include "commands/lab/search/internal.h"

#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

static void values_add(GPtrArray *values, char *value, const char *current)
{
    if (g_str_equal(value, current))
        g_free(value);
    else
        g_ptr_array_add(values, value);
}

static void durations_add(GPtrArray *values, const char *key, const char *text, int64_t ns)
{
    static const char *const timing[] = {"duration", "at", "for", "restart", NULL};
    static const int64_t seconds[] = {1, 2, 3, 5, 10, 15, 20, 30, 60};
    static const int64_t units[] = {NS_PER_S, 100 * NS_PER_MS, 10 * NS_PER_MS, NS_PER_MS, 100 * NS_PER_US, NS_PER_US};
    for (size_t i = 0; g_strv_contains(timing, key) && i < G_N_ELEMENTS(seconds); i++)
        if (seconds[i] * NS_PER_S < ns)
            values_add(values, duration_text(seconds[i] * NS_PER_S), text);
    for (size_t i = 0; i < G_N_ELEMENTS(units); i++)
        if (ns > units[i] && ns % units[i] != 0) {
            values_add(values, duration_text(ns / units[i] * units[i]), text);
            values_add(values, duration_text((ns / units[i] + 1) * units[i]), text);
        }
}

GPtrArray *values_simpler(const char *key, const char *text)
{
    static const guint64 digits[] = {1, 2, 3, 5};
    GPtrArray *values = g_ptr_array_new_with_free_func(g_free);
    guint64 count = 0;
    int64_t ns = 0, interval_ns = 0;
    g_autofree char *no_count = value_count(text, &count), *no_rate = value_rate(text, &interval_ns),
                    *no_duration = value_duration(text, &ns);
    for (guint64 power = 1; no_count == NULL && power < count; power *= 10)
        for (size_t i = 0; i < G_N_ELEMENTS(digits) && digits[i] * power < count; i++)
            g_ptr_array_add(values, g_strdup_printf("%" G_GUINT64_FORMAT, digits[i] * power));
    for (int64_t rate = 1; no_rate == NULL && NS_PER_S / rate > interval_ns; rate *= 10)
        g_ptr_array_add(values, g_strdup_printf("%" G_GINT64_FORMAT "/s", rate));
    if (no_duration == NULL && no_count != NULL)
        durations_add(values, key, text, ns);
    return values;
}
