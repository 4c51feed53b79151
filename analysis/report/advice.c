/* Which variant of a comparison to choose for which aim.
 *
 * An aim gives advice only if the interval of some variant lies clearly above that of the best one. The choice is among
 * the variants that held. The first such aim is the worst harm, so later advice says if it brings that harm back. */
#include <math.h>

#include "analysis/report/door.h"
#include "analysis/report/private.h"

struct aim {
    const struct harm_kind *harm; /* NULL: fast confirms */
    GPtrArray *best;              /* struct json_object */
};

static bool is_part(const struct harm_kind *harm)
{
    return harm != NULL && harm != harm_kinds &&
           (harm->severity == SEVERITY_LOST || harm == harm_kind_named("kept_unconfirmed"));
}

/* All kinds of losses are one aim, and so are all messages that stay in a queue. Otherwise a producer without confirms
 * would have the fewest. The parts follow their aim in the table. */
static struct interval aim_value(const struct harm_kind *harm, struct json_object *variant)
{
    if (harm == NULL)
        return entry_interval(variant, "latency.confirm.p50");
    struct interval sum = entry_harm(variant, harm);
    for (const struct harm_kind *kind = harm + 1; kind < harm_kinds + HARM_KINDS && is_part(kind); kind++) {
        struct interval more = entry_harm(variant, kind);
        if (more.centre > 0 && isnan(sum.centre))
            sum = (struct interval){0};
        if (more.centre > 0) {
            sum.centre += more.centre;
            sum.low += more.low;
            sum.high += more.high;
        }
    }
    return sum;
}

/* The variants that held and are not clearly worse than the best of them. If the best one never had the harm, the
 * others must not have had it either. NULL: no variant is clearly worse. */
static GPtrArray *best_find(const GPtrArray *variants, const struct harm_kind *harm)
{
    struct interval lowest = {.centre = INFINITY, .low = NAN, .high = NAN};
    g_autoptr(GPtrArray) best = g_ptr_array_new();
    bool apart = false;
    for (guint i = 0; i < variants->len; i++)
        if (result_outcome(variants->pdata[i]) == OUTCOME_HELD &&
            aim_value(harm, variants->pdata[i]).centre < lowest.centre)
            lowest = aim_value(harm, variants->pdata[i]);
    for (guint i = 0; i < variants->len; i++) {
        struct interval value = aim_value(harm, variants->pdata[i]);
        bool worse = is_clearly_above(value, lowest);
        apart = apart || worse;
        if (result_outcome(variants->pdata[i]) == OUTCOME_HELD && !worse && !isnan(value.centre) &&
            (lowest.centre > 0 || value.centre == 0))
            g_ptr_array_add(best, variants->pdata[i]);
    }
    return apart ? g_steal_pointer(&best) : NULL;
}

/* "a, b or c", of those that are also in `among` unless it is NULL. */
static char *choice_words(const GPtrArray *variants, GPtrArray *among)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < variants->len; i++)
        if (among == NULL || g_ptr_array_find(among, variants->pdata[i], NULL))
            g_ptr_array_add(names, entry_name(variants->pdata[i]));
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < names->len; i++)
        g_string_append(g_string_append(text, i == 0 ? "" : i + 1 < names->len ? ", " : " or "), names->pdata[i]);
    return g_string_free(text, FALSE);
}

static char *aim_words(const struct harm_kind *harm)
{
    if (harm == NULL)
        return g_strdup("the fastest confirms");
    return g_strconcat(harm->severity == SEVERITY_UNAVAILABLE ? "the shortest " : "the fewest ", harm->noun, NULL);
}

/* The variants that held and never lost a message. */
static GPtrArray *lossless_of(const GPtrArray *variants)
{
    GPtrArray *lossless = g_ptr_array_new();
    for (guint i = 0; i < variants->len; i++)
        if (result_outcome(variants->pdata[i]) == OUTCOME_HELD &&
            !(aim_value(harm_kinds, variants->pdata[i]).centre > 0))
            g_ptr_array_add(lossless, variants->pdata[i]);
    return lossless;
}

/* What follows "choose". `first` is the first aim that gave advice. */
static char *advice_words(const struct aim *aim, const struct aim *first)
{
    g_autofree char *both = choice_words(aim->best, first->best), *alone = choice_words(aim->best, NULL);
    if (*both != '\0')
        return g_steal_pointer(&both);
    g_autoptr(GPtrArray) next = best_find(first->best, aim->harm);
    g_autofree char *instead = next != NULL ? choice_words(next, NULL) : NULL;
    return g_strdup_printf("%s, at the cost of %s %s%s%s", alone,
                           first->harm->severity == SEVERITY_UNAVAILABLE ? "a longer" : "more", first->harm->noun,
                           instead != NULL ? "; without that cost, choose " : "", instead != NULL ? instead : "");
}

/* Aims with the same advice share a sentence. */
static void sentences_add(struct chapter *chapter, const GPtrArray *aims, GPtrArray *advice)
{
    for (guint i = 0, earliest; i < advice->len; i++) {
        g_autoptr(GPtrArray) same = g_ptr_array_new();
        for (guint other = i; other < advice->len; other++)
            if (g_str_equal(advice->pdata[other], advice->pdata[i]))
                g_ptr_array_add(same, aims->pdata[other]);
        g_autofree char *list = list_words(same);
        if (g_ptr_array_find_with_equal_func(advice, advice->pdata[i], g_str_equal, &earliest) && earliest == i)
            chapter_add(chapter, BLOCK_ANSWER, "For %s, choose %s.", list, (const char *)advice->pdata[i]);
    }
}

void advice_add(struct chapter *chapter, struct json_object *list)
{
    g_autoptr(GPtrArray) variants = g_ptr_array_new();
    g_autoptr(GPtrArray) aims = g_ptr_array_new_with_free_func(g_free), advice = g_ptr_array_new_with_free_func(g_free);
    struct aim first = {0};
    for (guint i = 0; i < field_count(list, ""); i++)
        if (entry_is_decided(field_item(list, "", i)))
            g_ptr_array_add(variants, field_item(list, "", i));
    g_autoptr(GPtrArray) lossless = lossless_of(variants);
    for (size_t i = 0; i <= HARM_KINDS; i++) {
        const struct harm_kind *harm = i < HARM_KINDS ? &harm_kinds[i] : NULL;
        g_autoptr(GPtrArray) best = is_part(harm) ? NULL : best_find(variants, harm);
        if (best == NULL || harm == harm_kind_named("downtime")) /* the others may have it as an outage */
            continue;
        g_autoptr(GPtrArray) safe = lossless_of(best);
        if (first.best == NULL && lossless->len > 0 && safe->len < best->len) /* a rare loss is a cost, too */
            first = (struct aim){harm_kinds, g_ptr_array_ref(lossless)};
        if (first.best == NULL)
            first = (struct aim){harm, g_ptr_array_ref(best)};
        g_ptr_array_add(aims, aim_words(harm));
        g_ptr_array_add(advice, advice_words(&(struct aim){harm, best}, &first));
    }
    sentences_add(chapter, aims, advice);
    g_clear_pointer(&first.best, g_ptr_array_unref);
}
