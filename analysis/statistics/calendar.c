/* Lays out the faults that repeat on a fixed schedule, such as a weekly restart, for the estimate of long-term
 * availability (the scenario key `horizon`). Occurrences of different schedules that can overlap form one window.
 *
 * The estimate simulates only episodes: the times from a failure until the system has recovered (episodes.h). Whether
 * two schedules overlap is no matter of chance, so an episode contains a whole window, and no two windows overlap.
 * Random failures hit a window as often as if it began at a random time, so a window can be drawn like one of them. */
#include "analysis/statistics/episodes.h"

#include <math.h>

#include "models/base/units.h"

static guint source_turns(const struct failure_source *source)
{
    return source->in_turn ? (guint)__builtin_popcountll(source->units) : 1;
}

double source_length_s(const struct failure_source *source, int64_t repair_ns)
{
    return source_turns(source) * ((double)repair_ns / NS_PER_S + source->turn_gap_s) - source->turn_gap_s;
}

static int appointments_compare(const void *a, const void *b)
{
    const struct appointment *x = a, *y = b;
    return (x->at_s > y->at_s) - (x->at_s < y->at_s);
}

static bool appointment_is_met(const struct failure_source *sources, const struct appointment *first,
                               const struct appointment *next, double settle_s)
{
    for (const struct appointment *earlier = first; earlier < next; earlier++) {
        const struct failure_source *source = &sources[earlier->source];
        double longest_s = source_length_s(source, variate_at(&source->repair, ONE_IN_A_MILLION));
        if (earlier->source != next->source && next->at_s < earlier->at_s + longest_s + settle_s)
            return true;
    }
    return false;
}

/* Returns the time that the windows take, or NAN if one has too many failures. */
static double windows_find(struct failure_source *sources, const GArray *calendar, double settle_s)
{
    double busy_s = 0;
    for (guint done = 0; done < calendar->len;) {
        struct window window = {.first = &g_array_index(calendar, struct appointment, done)};
        double end_s = 0;
        guint failures = 0;
        do {
            const struct appointment *next = &window.first[window.count++];
            const struct failure_source *source = &sources[next->source];
            end_s = fmax(end_s, next->at_s + source_length_s(source, variate_mean(&source->repair)));
            failures += source_turns(source);
            if (failures > WINDOW_FAILURES_MAX)
                return NAN;
        } while (++done < calendar->len &&
                 appointment_is_met(sources, window.first, window.first + window.count, settle_s));
        g_array_append_val(sources[window.first->source].windows, window);
        busy_s += end_s - window.first->at_s + settle_s;
    }
    return busy_s;
}

GArray *calendar_new(struct failure_source *sources, guint count, double settle_s, double horizon_s)
{
    g_autoptr(GArray) calendar = g_array_new(FALSE, FALSE, sizeof(struct appointment));
    for (guint i = 0; i < count; i++) {
        if (sources[i].times > APPOINTMENTS_MAX - calendar->len)
            return NULL;
        if (sources[i].times > 0)
            sources[i].windows = g_array_new(FALSE, FALSE, sizeof(struct window));
        for (guint time = 1; time <= sources[i].times; time++)
            g_array_append_vals(calendar, &(struct appointment){i, sources[i].from_s + time * sources[i].every_s}, 1);
    }
    g_array_sort(calendar, appointments_compare);
    double free_s = horizon_s - windows_find(sources, calendar, settle_s);
    if (isnan(free_s))
        return NULL;
    for (struct failure_source *source = sources; source < sources + count; source++)
        if (source->windows != NULL)
            source->mtbf_s = source->windows->len > 0 ? fmax(free_s, FLT_MIN) / source->windows->len : INFINITY;
    return g_steal_pointer(&calendar);
}
