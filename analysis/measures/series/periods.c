/* Joins, searches and shortens lists of periods, such as the outages of a queue. */
#include "analysis/measures/series/periods.h"

GArray *periods_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(struct outage));
}

void periods_append(GArray *periods, int64_t start_ns, int64_t end_ns)
{
    g_array_append_vals(periods, &(struct outage){.start_ns = start_ns, .end_ns = end_ns}, 1);
}

void periods_bridge(GArray *united, const GArray *parts, int64_t gap_ns)
{
    g_autoptr(GArray) gaps = periods_new();
    for (guint i = 0; i < parts->len; i++) {
        struct time_span part = periods_at(parts, i);
        guint whole = periods_first_after(united, part.start_ns);
        if (whole > 0 && part.start_ns - periods_at(united, whole - 1).end_ns < gap_ns)
            periods_append(gaps, periods_at(united, whole - 1).end_ns, part.start_ns);
        if (whole + 1 < united->len && periods_at(united, whole + 1).start_ns - part.end_ns < gap_ns)
            periods_append(gaps, part.end_ns, periods_at(united, whole + 1).start_ns);
    }
    periods_unite(g_array_append_vals(united, gaps->data, gaps->len));
}

void periods_add(GArray *united, int64_t start_ns, int64_t end_ns)
{
    struct outage joined = {.start_ns = start_ns, .end_ns = end_ns, .cause = "none"};
    guint after = united->len;
    while (after > 0 && periods_at(united, after - 1).start_ns > end_ns)
        after--;
    guint first = after;
    for (; first > 0 && periods_at(united, first - 1).end_ns >= start_ns; first--) {
        joined.start_ns = MIN(joined.start_ns, periods_at(united, first - 1).start_ns);
        joined.end_ns = MAX(joined.end_ns, periods_at(united, first - 1).end_ns);
    }
    if (first == after)
        g_array_insert_val(united, first, joined);
    else
        g_array_index(united, struct outage, first) = joined;
    if (after > first + 1)
        g_array_remove_range(united, first + 1, after - first - 1);
}

static gint earlier_end_first(gconstpointer a, gconstpointer b)
{
    const struct outage *one = a, *other = b;
    return one->end_ns < other->end_ns ? -1 : one->end_ns > other->end_ns;
}

int64_t periods_unite(GArray *periods)
{
    if (periods->len == 0)
        return 0;
    g_autoptr(GArray) parts = g_array_copy(periods);
    int64_t total_ns = 0;
    g_array_sort(parts, earlier_end_first);
    g_array_set_size(periods, 0);
    for (guint i = 0; i < parts->len; i++)
        periods_add(periods, periods_at(parts, i).start_ns, periods_at(parts, i).end_ns);
    for (guint i = 0; i < parts->len; i++) {
        const struct outage *part = &g_array_index(parts, struct outage, i);
        guint whole = part->censored != 0 ? periods_first_after(periods, part->start_ns) : periods->len;
        if (whole < periods->len)
            g_array_index(periods, struct outage, whole).censored |= part->censored;
    }
    for (guint i = 0; i < periods->len; i++)
        total_ns += span_ns(periods_at(periods, i));
    return total_ns;
}

guint periods_first_after(const GArray *united, int64_t time_ns)
{
    guint first = 0;
    for (guint last = united->len; first < last;) {
        guint middle = first + (last - first) / 2;
        if (periods_at(united, middle).end_ns <= time_ns)
            first = middle + 1;
        else
            last = middle;
    }
    return first;
}

int64_t periods_outside_ns(const GArray *united, struct time_span span)
{
    int64_t length_ns = span_ns(span);
    for (guint i = periods_first_after(united, span.start_ns);
         i < united->len && periods_at(united, i).start_ns < span.end_ns; i++)
        length_ns -= span_ns(span_overlap(periods_at(united, i), span));
    return length_ns;
}

static gint longer_first(gconstpointer a, gconstpointer b)
{
    const struct outage *one = a, *other = b;
    int64_t more_ns = (one->end_ns - one->start_ns) - (other->end_ns - other->start_ns);
    return more_ns > 0 ? -1 : more_ns < 0;
}

void periods_keep_longest(GArray **periods, guint count)
{
    if ((*periods)->len <= count)
        return;
    g_autoptr(GArray) all = *periods;
    g_array_sort(all, longer_first);
    *periods = g_array_append_vals(periods_new(), all->data, count);
    g_array_sort(*periods, earlier_end_first);
}
