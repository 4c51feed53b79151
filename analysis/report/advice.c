/* Writes the recommendation in the report of a comparison or a parameter sweep: the best configuration (entry), its
 * advantage and its drawbacks (the price). Only entries that passed and met the same faults compete.
 *
 * An aim is a criterion, such as few losses or short outages. The aims eliminate entries, the worst harm first, in
 * rounds that accept ever smaller differences. So a tiny gain in a worse harm does not outweigh a long outage. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/report/internal.h"

enum { RUNS_FOR_INTERVALS = 6 /* of a median */ };

static const double margins[] = {2, MUCH_MORE, 1};

static bool aim_is_grave(const struct aim *aim)
{
    return aim->first->severity >= SEVERITY_UNFINISHED;
}

/* One run in which messages went astray proves that they can, so such harm needs no interval. */
static bool is_worse(const struct aim *aim, struct interval one, struct interval other, double margin)
{
    if (aim_is_grave(aim) && one.centre > 0 && other.centre == 0 && !other.range.censored)
        return true;
    if (aim->first->severity == SEVERITY_NONE && margin > MUCH_MORE)
        return false; /* a latency waits for the harms that differ much */
    return is_clearly_above(one, other) && (aim_is_grave(aim) || one.centre > margin * other.centre);
}

static struct interval *aim_values(const struct aim *aim, const GPtrArray *entries)
{
    struct interval *values = g_new(struct interval, entries->len + 1);
    for (guint i = 0; i < entries->len; i++)
        values[i] = aim_value(aim, entries->pdata[i]);
    return values;
}

/* Removes the entries that another one beats. False: lesser aims must not decide between the rest, because the runs
 * leave open whether one of them has much more of this harm. */
static bool pool_narrow(GPtrArray *pool, const struct aim *aim, double margin)
{
    g_autofree struct interval *values = aim_values(aim, pool);
    guint count = pool->len;
    double least = INFINITY, most = 0;
    bool censored = false;
    for (guint i = count; i-- > 0;) {
        guint better = 0;
        while (better < count && !is_worse(aim, values[i], values[better], margin))
            better++;
        if (better < count) {
            g_ptr_array_remove_index(pool, i);
            continue;
        }
        least = fmin(least, values[i].centre);
        most = fmax(most, values[i].centre);
        censored = censored || values[i].range.censored;
    }
    return !censored && !(aim_is_grave(aim) && most > MUCH_MORE * least);
}

static GPtrArray *choice_find(const GPtrArray *entries, const GArray *aims)
{
    GPtrArray *pool = entries_with_outcome(entries, OUTCOME_HELD);
    for (size_t round = 0; round < G_N_ELEMENTS(margins); round++)
        for (guint i = 0; i < aims->len; i++)
            if (!pool_narrow(pool, &g_array_index(aims, struct aim, i), margins[round]))
                return pool;
    return pool;
}

/* A list of gains or of costs. */
struct contrasts {
    const GPtrArray *all, *chosen;
    GPtrArray *words, *traits;
    struct json_object *rival; /* of the last one */
};

static struct contrasts contrasts_begin(const GPtrArray *all, const GPtrArray *chosen)
{
    return (struct contrasts){all, chosen, g_ptr_array_new_with_free_func(g_free), g_ptr_array_new(), NULL};
}

/* "fewer lost messages (0, against 8.667 with async)". It names one of several chosen entries, and the rival,
 * unless that has been named and no other is possible. */
static void contrast_add(struct contrasts *list, const char *comparative, const struct harm_kind *trait,
                         struct json_object *own, struct json_object *rival)
{
    if (g_ptr_array_find(list->traits, trait, NULL))
        return;
    g_autofree char *amount = trait_words(trait, own), *other = trait_words(trait, rival);
    g_autofree char *name = list->chosen->len > 1 ? entry_words(list->all, own) : NULL;
    g_autofree char *rival_name = list->all != NULL ? entry_words(list->all, rival) : g_strdup("the present settings");
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%s %s (%s", comparative, trait->noun, amount);
    g_autofree char *best = trait_words(trait, trait_extreme(trait, list->chosen, -1));
    if (name != NULL && !g_str_equal(best, amount))
        g_string_append_printf(text, " with %s", name);
    bool known = rival == list->rival && (list->all == NULL || list->all->len <= list->chosen->len + 1);
    g_string_append_printf(text, known ? ", against %s)" : ", against %s with %s)", other, rival_name);
    g_ptr_array_add(list->words, g_string_free(text, FALSE));
    g_ptr_array_add(list->traits, (gpointer)trait);
    list->rival = rival;
}

static char *contrasts_end(struct contrasts *list)
{
    g_autoptr(GPtrArray) words = list->words;
    g_ptr_array_unref(list->traits);
    return names_words(words, G_MAXUINT);
}

/* Removes the rivals that are worse than each chosen entry, and returns the best of them. NULL: there is none. */
static struct json_object *rivals_beat(GPtrArray *rivals, const GPtrArray *chosen, const struct aim *aim, double margin)
{
    g_autofree struct interval *own = aim_values(aim, chosen);
    struct json_object *nearest = NULL;
    for (guint i = rivals->len; i-- > 0;) {
        struct interval value = aim_value(aim, rivals->pdata[i]);
        guint beaten = 0;
        while (beaten < chosen->len && is_worse(aim, value, own[beaten], margin))
            beaten++;
        if (beaten < chosen->len)
            continue;
        if (nearest == NULL || value.centre <= aim_value(aim, nearest).centre)
            nearest = rivals->pdata[i];
        g_ptr_array_remove_index(rivals, i);
    }
    return nearest;
}

/* One gain for each aim that rules out a rival. "": there is none. */
static char *gain_words(const GPtrArray *all, const GPtrArray *chosen, const GPtrArray *peers, const GArray *aims)
{
    g_autoptr(GPtrArray) rivals = g_ptr_array_copy((GPtrArray *)peers, NULL, NULL);
    struct contrasts gains = contrasts_begin(all, chosen);
    g_autofree struct json_object **nearest = g_new0(struct json_object *, aims->len);
    for (size_t round = 0; round < G_N_ELEMENTS(margins); round++)
        for (guint i = 0; i < aims->len; i++) {
            struct json_object *rival =
                rivals_beat(rivals, chosen, &g_array_index(aims, struct aim, i), margins[round]);
            nearest[i] = rival != NULL ? rival : nearest[i];
        }
    for (guint i = 0; i < aims->len; i++) {
        const struct aim *aim = &g_array_index(aims, struct aim, i);
        struct json_object *own = nearest[i] != NULL ? aim_worst(aim, chosen) : NULL;
        if (own != NULL)
            contrast_add(&gains, aim->of_time ? "a shorter" : "fewer", aim_gap(aim, nearest[i], own), own, nearest[i]);
    }
    return contrasts_end(&gains);
}

/* Bounds can hide that an entry with a lower value is the worst. */
static struct json_object *costliest(const struct harm_kind *trait, const GPtrArray *chosen)
{
    for (guint i = 0; i < chosen->len; i++)
        if (is_open(trait_value(trait, chosen->pdata[i])))
            return chosen->pdata[i];
    return trait_extreme(trait, chosen, +1);
}

/* A lower bound below the value of a rival says nothing about which of them is better. */
static void unknown_cost_add(struct contrasts *costs, const struct harm_kind *trait, struct json_object *own,
                             bool of_time)
{
    if (g_ptr_array_find(costs->traits, trait, NULL))
        return;
    g_ptr_array_add(costs->traits, (gpointer)trait);
    g_autofree char *amount = trait_words(trait, own);
    const char *why = field(own, "cut.why") != NULL ? field_text(own, "cut.why") : "the run cut it short";
    g_ptr_array_add(costs->words, g_strdup_printf("an unknown %s%s (%s, because %s)", of_time ? "" : "number of ",
                                                  trait->noun, amount, why));
}

static double losses_sum(struct json_object *entry)
{
    double sum = 0;
    for (const struct harm_kind *kind = harm_kinds; kind->severity == SEVERITY_LOST; kind++)
        sum += kind->repeats ? 0 : fmax(trait_value(kind, entry).centre, 0);
    return sum;
}

/* Whether the rival has fewer unfinished messages only because it has lost them. */
static bool losses_explain(const struct harm_kind *trait, struct json_object *own, struct json_object *rival)
{
    double saved = losses_sum(rival) - losses_sum(own);
    return trait->severity == SEVERITY_UNFINISHED && saved > 0 &&
           trait_value(trait, own).centre - trait_value(trait, rival).centre <= MUCH_MORE * saved;
}

/* A cost is "perhaps" one if the intervals overlap, or if a bound leaves it open. */
static void cost_add(struct contrasts *costs, const GPtrArray *rivals, const struct harm_kind *trait, bool of_time)
{
    g_autoptr(GPtrArray) others = g_ptr_array_copy((GPtrArray *)rivals, NULL, NULL);
    struct json_object *own = costliest(trait, costs->chosen);
    for (guint i = 0; i < costs->chosen->len; i++)
        g_ptr_array_remove(others, costs->chosen->pdata[i]);
    for (guint i = others->len; i-- > 0;)
        if (losses_explain(trait, own, others->pdata[i]))
            g_ptr_array_remove_index(others, i);
    struct json_object *rival = trait_extreme(trait, others, -1);
    struct interval value = trait_value(trait, own), least = trait_value(trait, rival);
    bool higher = is_clearly_above(value, least) || value.centre > MUCH_MORE * least.centre;
    bool doubtful = !higher || value.low <= least.high || is_open(least);
    g_autofree char *comparative = g_strconcat(doubtful ? "perhaps " : "", of_time ? "a longer" : "more", NULL);
    if (higher)
        contrast_add(costs, comparative, trait, own, rival);
    else if (is_open(value) && rival != NULL)
        unknown_cost_add(costs, trait, own, of_time);
}

char *price_words(const GPtrArray *all, const GPtrArray *chosen, const GPtrArray *rivals)
{
    g_autoptr(GArray) aims = aims_new();
    struct contrasts costs = contrasts_begin(all, chosen);
    for (guint i = 0; i < aims->len; i++) {
        const struct aim *aim = &g_array_index(aims, struct aim, i);
        for (const struct harm_kind *trait = aim->first; trait < aim->end; trait++)
            cost_add(&costs, rivals, trait, aim->of_time);
    }
    return contrasts_end(&costs);
}

static GPtrArray *entries_with_faults_of(const GPtrArray *entries, struct json_object *entry)
{
    GPtrArray *peers = g_ptr_array_new();
    g_autoptr(GPtrArray) parameters = entries_parameters(entries);
    for (guint i = 0; i < entries->len; i++) {
        bool same = faults_are_alike(entry, entries->pdata[i]);
        for (guint at = 0; same && at < parameters->len; at++) { /* a fault is no setting to choose */
            const char *path = parameters->pdata[at];
            same = !g_str_has_prefix(path, "faults") ||
                   g_str_equal(entry_value(entries->pdata[i], path), entry_value(entry, path));
        }
        if (same)
            g_ptr_array_add(peers, entries->pdata[i]);
    }
    return peers;
}

/* A milder fault would make unsafe settings look best. So the choice is among the entries with the faults that did the
 * worst harm. NULL: no two entries have the same faults. */
static GPtrArray *peers_find(const GPtrArray *entries, const GArray *aims)
{
    g_autoptr(GPtrArray) rest = g_ptr_array_copy((GPtrArray *)entries, NULL, NULL);
    while (rest->len > 1) {
        struct json_object *worst = NULL;
        for (guint i = 0; i < aims->len && worst == NULL; i++) {
            const struct aim *aim = &g_array_index(aims, struct aim, i);
            worst = aim_value(aim, aim_worst(aim, rest)).centre > 0 ? aim_worst(aim, rest) : NULL;
        }
        g_autoptr(GPtrArray) peers = entries_with_faults_of(rest, worst != NULL ? worst : rest->pdata[0]);
        if (peers->len > 1)
            return g_steal_pointer(&peers);
        g_ptr_array_remove(rest, peers->pdata[0]);
    }
    return NULL;
}

static void choice_add(struct report *report, const GPtrArray *entries, const GPtrArray *peers, const GArray *aims)
{
    g_autoptr(GPtrArray) chosen = choice_find(peers, aims), decided = entries_with_outcome(peers, OUTCOME_FAILED);
    if (chosen->len == 0)
        return;
    if (!entries_form_grid(chosen)) /* such a set has no name */
        g_ptr_array_set_size(chosen, 1);
    g_autofree char *names = entries_words(entries, chosen, "or"), *gains = gain_words(entries, chosen, peers, aims);
    g_autofree char *among = entries_words(entries, peers, "and");
    bool of_all = peers->len == entries->len;
    if (*gains == '\0' && decided->len == 0) {
        report_add(report, BLOCK_ANSWER, "These runs show no %s that is clearly better than another%s%s.",
                   entries_noun(entries), of_all ? "" : " with the same faults",
                   field_number(peers->pdata[0], "struck.of_runs") < RUNS_FOR_INTERVALS ? "; raise --runs" : "");
        return;
    }
    g_ptr_array_extend_and_steal(decided, entries_with_outcome(peers, OUTCOME_HELD));
    g_autofree char *price = price_words(entries, chosen, decided);
    g_autofree char *verb = of_all ? g_strdup("Choose") : g_strdup_printf("With the faults of %s, choose", among);
    report_add(report, BLOCK_ANSWER, "%s %s, %s%s.", verb, names, *gains != '\0' ? "for " : "which held", gains);
    report_add(report, BLOCK_ANSWER, "%s%s.", *price != '\0' ? "The price is " : "These runs show no price for it",
               price);
}

void advice_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GArray) aims = aims_new();
    g_autoptr(GPtrArray) peers = peers_find(entries, aims);
    if (peers != NULL)
        choice_add(report, entries, peers, aims);
    else if (entries->len > 1)
        report_add(report, BLOCK_ANSWER, "Each %s meets other faults, so they offer no choice.", entries_noun(entries));
}
