/* Reads and compares the criteria by which the report of a comparison or a parameter sweep rates its configurations
 * (entries). A trait is one stored measure or one kind of harm, such as lost messages. An aim is a latency or a group
 * of harms that the recommendation (advice.c) minimises. */
#include <math.h>

#include "analysis/report/internal.h"

/* They decide only between entries with equal harm. */
static const struct harm_kind latencies[] = {
    {.noun = "median confirm latency", .path = "latency.confirm.p50"},
    {.noun = "p99 of the completion latency", .path = "latency.completion.p99"}};

struct interval trait_value(const struct harm_kind *trait, struct json_object *entry)
{
    return trait->key != NULL ? entry_harm(entry, trait) : field_interval(field(entry, "measures"), trait->path);
}

char *trait_words(const struct harm_kind *trait, struct json_object *entry)
{
    struct interval value = trait_value(trait, entry);
    if (value.of_median && isinf(value.high) && isfinite(value.range.at_most)) /* a figure has an arrow here */
        return interval_phrase(measure_unit_at(trait->path), value, false);
    return range_words(measure_unit_at(trait->path), value.centre, value.range);
}

bool is_open(struct interval value)
{
    return value.range.censored && value.range.at_most > MUCH_MORE * value.range.at_least;
}

char *trait_name(const struct harm_kind *trait)
{
    return trait->noun != NULL ? g_strdup(trait->noun) : measure_name(trait->path);
}

struct json_object *trait_extreme(const struct harm_kind *trait, const GPtrArray *entries, int sign)
{
    struct json_object *extreme = NULL;
    double most = -INFINITY;
    for (guint i = 0; i < entries->len; i++) {
        double value = sign * trait_value(trait, entries->pdata[i]).centre;
        extreme = value > most ? entries->pdata[i] : extreme;
        most = fmax(most, value);
    }
    return extreme;
}

/* Shares near 100 % differ by what they lack. */
static bool values_differ(struct interval low, struct interval high, bool share)
{
    double smaller = share ? fmin(low.centre, 1 - high.centre) : low.centre, gap = high.centre - low.centre;
    bool overlap = high.low <= low.high && smaller > 0;
    return gap > (overlap ? MUCH_MORE - 1 : 0.02) * smaller;
}

bool trait_differs(const struct harm_kind *trait, const GPtrArray *entries)
{
    struct interval least = trait_value(trait, trait_extreme(trait, entries, -1));
    bool share = measure_unit_at(trait->path) == MEASURE_SHARE;
    bool harm = trait->key != NULL || harm_kind_at(trait->path) != NULL;
    for (guint i = 0; i < entries->len && !isnan(least.centre); i++) {
        struct interval value = trait_value(trait, entries->pdata[i]);
        if (isnan(value.centre) || (harm && is_open(value)) || values_differ(least, value, share))
            return true;
    }
    return false;
}

GArray *traits_of(const GPtrArray *entries)
{
    GArray *traits = g_array_new(FALSE, FALSE, sizeof(struct harm_kind));
    g_autoptr(GPtrArray) paths = field_keys(entries->len > 0 ? entries->pdata[0] : NULL, "measures");
    guint after_harms = 0;
    for (guint i = 0; i < paths->len; i++) {
        g_array_append_vals(traits, &(struct harm_kind){.path = paths->pdata[i]}, 1);
        after_harms = g_str_equal(paths->pdata[i], harm_kinds->path) ? traits->len : after_harms;
    }
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        bool stored =
            harm_kind_at(kind->path) == kind && g_ptr_array_find_with_equal_func(paths, kind->path, g_str_equal, NULL);
        if (!stored && trait_value(kind, trait_extreme(kind, entries, +1)).centre > 0)
            g_array_insert_vals(traits, after_harms++, kind, 1);
    }
    return traits;
}

GArray *aims_new(void)
{
    GArray *aims = g_array_new(FALSE, FALSE, sizeof(struct aim));
    struct aim *last = NULL;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        bool of_time = harm_is_time(kind);
        if (last == NULL || last->first->severity != kind->severity || last->of_time != of_time) {
            g_array_append_vals(aims, &(struct aim){.first = kind, .of_time = of_time}, 1);
            last = &g_array_index(aims, struct aim, aims->len - 1);
        }
        last->end = kind + 1;
    }
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (harm_is_time(kind))
            g_array_append_vals(aims, &(struct aim){kind, kind + 1, .of_time = true, .is_part = true}, 1);
    for (size_t i = 0; i < G_N_ELEMENTS(latencies); i++)
        g_array_append_vals(aims, &(struct aim){&latencies[i], &latencies[i + 1], .of_time = true}, 1);
    return aims;
}

struct interval aim_value(const struct aim *aim, struct json_object *entry)
{
    struct interval whole = {.centre = NAN, .low = NAN, .high = NAN};
    for (const struct harm_kind *trait = aim->first; trait < aim->end; trait++) {
        struct interval part = trait_value(trait, entry);
        bool overlaps = aim->of_time || trait->repeats;
        part.range.censored = is_open(part);
        if (isnan(whole.centre) || (whole.centre == 0 && !whole.range.censored && !isnan(part.centre))) {
            whole = part;
        } else if (part.centre > 0 || part.range.censored) {
            whole.centre = overlaps ? fmax(whole.centre, part.centre) : whole.centre + part.centre;
            whole.low = overlaps ? fmax(whole.low, part.low) : whole.low + part.low;
            whole.high = overlaps ? fmax(whole.high, part.high) : whole.high + part.high;
            whole.range.censored |= part.range.censored;
        }
    }
    return whole;
}

const struct harm_kind *aim_gap(const struct aim *aim, struct json_object *worse, struct json_object *better)
{
    const struct harm_kind *widest = aim->first;
    double most = 0;
    for (const struct harm_kind *trait = aim->first; trait < aim->end; trait++) {
        double gap = trait_value(trait, worse).centre - fmax(0, trait_value(trait, better).centre);
        widest = gap > most ? trait : widest;
        most = fmax(most, gap);
    }
    return widest;
}

struct json_object *aim_worst(const struct aim *aim, const GPtrArray *entries)
{
    struct json_object *worst = NULL;
    double most = -1;
    for (guint i = 0; i < entries->len; i++) {
        double value = aim_value(aim, entries->pdata[i]).centre;
        worst = value > most ? entries->pdata[i] : worst;
        most = fmax(most, value);
    }
    return worst;
}
