/* Collects the standstills of a queue, and cuts them to its outages. outage_phases.h has a diagram. */
#include "analysis/measures/outages/outage_phases.h"

#include "analysis/measures/series/timeline.h"

/* A slow service pauses between any two answers. So besides its longest stop, an outage lists only those that last
 * this many times the minimum length. */
enum { LISTED_LENGTHS = 10 };

/* Each waiting message reports the same standstills again, at most two of them. */
enum { RECENT = 2 };

void stops_add(struct stops *stops, struct time_span standstill)
{
    if (stops->list == NULL)
        stops->list = periods_new();
    for (guint i = stops->list->len; i > 0 && i + RECENT > stops->list->len; i--) {
        struct outage *known = &g_array_index(stops->list, struct outage, i - 1);
        if (known->start_ns == standstill.start_ns) {
            known->end_ns = MAX(known->end_ns, standstill.end_ns);
            return;
        }
    }
    if (stops->list->len == 4 * OUTAGES_LISTED)
        periods_keep_longest(&stops->list, 2 * OUTAGES_LISTED);
    periods_append(stops->list, standstill.start_ns, standstill.end_ns);
}

/* A message that is in transit when a fault begins was still moving until then. */
static int64_t stop_start_ns(struct time_span stop, const GArray *faults, int64_t transit_ns)
{
    guint first = 0;
    for (guint last = faults->len; first < last;) {
        guint middle = first + (last - first) / 2;
        if (g_array_index(faults, struct fault_span, middle).begin_ns < stop.start_ns - transit_ns)
            first = middle + 1;
        else
            last = middle;
    }
    int64_t fault_ns = first < faults->len ? g_array_index(faults, struct fault_span, first).begin_ns : NS_NEVER;
    return fault_ns < MIN(stop.start_ns + transit_ns, stop.end_ns) ? MAX(fault_ns, stop.start_ns) : stop.start_ns;
}

void stops_settle(struct stops *stops, const GArray *outages, const GArray *faults, const struct thresholds *thresholds)
{
    g_autoptr(GArray) standstills = g_steal_pointer(&stops->list);
    if (outages->len == 0)
        return;
    g_autofree struct time_span *longest = g_new0(struct time_span, outages->len);
    stops->list = periods_new();
    for (guint i = 0; standstills != NULL && i < standstills->len; i++) {
        struct time_span still = periods_at(standstills, i);
        for (guint at = periods_first_after(outages, still.start_ns);
             at < outages->len && periods_at(outages, at).start_ns < still.end_ns; at++) {
            struct time_span stop = span_overlap(still, periods_at(outages, at));
            stop.start_ns = stop_start_ns(stop, faults, thresholds->transit_ns);
            if (span_ns(stop) > span_ns(longest[at]))
                longest[at] = stop;
            if (span_ns(stop) / LISTED_LENGTHS >= thresholds->min_length_ns)
                periods_append(stops->list, stop.start_ns, stop.end_ns);
            stops->last_end_ns = MAX(stops->last_end_ns, stop.end_ns);
        }
    }
    struct time_span worst = {0};
    for (guint at = 0; at < outages->len; at++) {
        if (span_ns(longest[at]) > 0)
            periods_append(stops->list, longest[at].start_ns, longest[at].end_ns);
        stops->longest_ns = MAX(stops->longest_ns, span_ns(longest[at]));
        if (span_ns(periods_at(outages, at)) > span_ns(worst))
            worst = periods_at(outages, at);
    }
    periods_unite(stops->list);
    stops->outage = worst;
    stops->late_ns = periods_outside_ns(stops->list, worst);
}

void stops_merge(struct stops *all, const struct stops *own)
{
    if (own->list == NULL)
        return;
    all->list = g_array_append_vals(all->list != NULL ? all->list : periods_new(), own->list->data, own->list->len);
    all->longest_ns = MAX(all->longest_ns, own->longest_ns);
    all->last_end_ns = MAX(all->last_end_ns, own->last_end_ns);
    if (span_ns(own->outage) > span_ns(all->outage)) {
        all->outage = own->outage;
        all->late_ns = own->late_ns;
    }
}
