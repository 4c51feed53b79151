/* Decides whether experiments on real brokers (recordings) cover a scenario, so that a report can say how reliable its
 * prediction is. A case is one queue with its clients, cluster and faults, and a fact is one of its settings (facts.h).
 *
 * A case lies within the recordings if
 *
 * - a recorded case with its replication has the same faults, in the same order and on the same roles,
 * - the keys of its faults, and the places of its clients, lie within those of these cases, and
 * - each other fact lies within the cases that have its replication and a fault of this kind, for each of its kinds.
 *
 * A difference between a recording and its prediction casts doubt on each case with the same mechanism, unless a
 * recording without that difference is nearer to the case, and further from it in no fact. The mechanism is the same if
 * the case has each fault of the recording, and for a difference in delivery also its overloaded consumers. */
#include "sim/scenario/profiles/recordings.h"

#include <math.h>
#include <string.h>

#include "sim/scenario/profiles/situations.h"
#include "sim/scenario/yaml/distribution.h"
#include "sim/scenario/yaml/value.h"

const struct recorded_case recorded_cases[] = {
#include "sim/scenario/profiles/recorded_cases.inc"
    {0},
};

/* ---- values ---- */

enum { QUANTITY_ENDS = 2 };

struct quantity {
    char unit;                /* 0: the text is a word */
    double at[QUANTITY_ENDS]; /* the ends of a range; the median and the tail of a distribution */
};

static bool read_well(char *problem)
{
    bool well = problem == NULL;
    g_free(problem);
    return well;
}

static struct quantity quantity_of(const char *text)
{
    uint64_t amount;
    uint32_t share_ppm;
    int64_t low, high;
    struct variate variate;
    g_autofree char *file = NULL;
    g_auto(GStrv) ends = g_strsplit(text, "..", 2);
    if (text[0] == '\0')
        return (struct quantity){0};
    if (read_well(value_count(text, &amount)))
        return (struct quantity){'n', {(double)amount, (double)amount}};
    if (read_well(distribution_read(text, &variate, &file)) && file == NULL)
        return (struct quantity){'s', {(double)variate_typical_ns(&variate), (double)variate_long_ns(&variate)}};
    if (ends[1] != NULL && read_well(value_duration(ends[0], &low)) && read_well(value_duration(ends[1], &high)))
        return (struct quantity){'s', {(double)low, (double)high}};
    if (read_well(value_size(text, &amount)) || read_well(value_bandwidth(text, &amount)))
        return (struct quantity){'B', {(double)amount, (double)amount}};
    if (read_well(value_share(text, &share_ppm)))
        return (struct quantity){'%', {share_ppm, share_ppm}};
    if (read_well(value_rate(text, &low)))
        return (struct quantity){'/', {(double)low, (double)low}};
    return (struct quantity){0};
}

/* Appends the values (char*) that a recorded case has for the name of a fact. */
static void values_add(GPtrArray *values, const struct recorded_case *recorded, const struct fact *fact)
{
    g_autofree char *start = g_strconcat("\n", fact->name, "=", NULL);
    const char *at = strstr(recorded->facts, start);
    const char *absent = g_str_has_prefix(fact->name, FACT_OF_PRODUCERS)   ? "\n" FACT_PRODUCER_COUNT "=0"
                         : g_str_has_prefix(fact->name, FACT_OF_CONSUMERS) ? "\n" FACT_CONSUMER_COUNT "=0"
                                                                           : NULL;
    if (at == NULL && fact->usual != NULL && (absent == NULL || strstr(recorded->facts, absent) == NULL))
        g_ptr_array_add(values, g_strdup(fact->usual));
    for (; at != NULL; at = strstr(at, start)) {
        at += strlen(start);
        g_ptr_array_add(values, g_strndup(at, strcspn(at, "\n")));
    }
}

static bool fact_is_within(const struct fact *fact, const GPtrArray *cases)
{
    g_autoptr(GPtrArray) values = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0, compared = 0; i < cases->len; i++)
        for (values_add(values, cases->pdata[i], fact); compared < values->len; compared++)
            if (g_str_equal(values->pdata[compared], fact->value))
                return true;
    struct quantity own = quantity_of(fact->value);
    unsigned all = (1U << QUANTITY_ENDS) - 1, lower = fact->match == FACT_AT_MOST ? all : 0, higher = 0;
    for (guint i = 0; own.unit != 0 && fact->match != FACT_EQUAL && i < values->len; i++) {
        struct quantity other = quantity_of(values->pdata[i]);
        for (unsigned end = 0; other.unit == own.unit && end < QUANTITY_ENDS; end++) {
            lower |= (unsigned)(other.at[end] <= own.at[end]) << end;
            higher |= (unsigned)(other.at[end] >= own.at[end]) << end;
        }
    }
    return lower == all && higher == all;
}

/* 1: the case covers this value. Otherwise the factor to its nearest value, or INFINITY. */
static double fact_distance(const struct fact *fact, const struct recorded_case *recorded)
{
    g_autoptr(GPtrArray) values = g_ptr_array_new_with_free_func(g_free);
    values_add(values, recorded, fact);
    if (g_ptr_array_find_with_equal_func(values, fact->value, g_str_equal, NULL))
        return 1;
    struct quantity own = quantity_of(fact->value);
    double nearest = INFINITY;
    for (guint i = 0; own.unit != 0 && i < values->len; i++) {
        struct quantity other = quantity_of(values->pdata[i]);
        double factor = (1 + MAX(own.at[1], other.at[1])) / (1 + MIN(own.at[1], other.at[1]));
        if (other.unit == own.unit)
            nearest = MIN(nearest, fact->match == FACT_AT_MOST && own.at[1] <= other.at[1] ? 1 : factor);
    }
    return nearest;
}

/* ---- faults ---- */

/* Whether the faults of a case have these words, followed by one of the characters `next` or by the end. */
static bool faults_have(const char *faults, const char *words, const char *next)
{
    for (const char *at = strstr(faults, words); at != NULL; at = strstr(at + 1, words))
        if ((at == faults || at[-1] == ' ') && strchr(next, at[strlen(words)]) != NULL)
            return true;
    return false;
}

/* Those with this replication, and with these words among their faults; NULL: with any faults. */
static GPtrArray *cases_with(const GPtrArray *cases, const char *replication, const char *action)
{
    GPtrArray *found = g_ptr_array_new();
    for (guint i = 0; i < cases->len; i++) {
        const struct recorded_case *recorded = cases->pdata[i];
        if (g_str_equal(recorded->replication, replication) &&
            (action == NULL || faults_have(recorded->faults, action, " ")))
            g_ptr_array_add(found, cases->pdata[i]);
    }
    return found;
}

/* ---- the values outside ---- */

/* Takes the text. */
static void text_add(GPtrArray *texts, char *text)
{
    if (g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL))
        g_free(text);
    else
        g_ptr_array_add(texts, text);
}

/* Of a client library that is outside, the defaults are not named one by one. They follow the fact `client`. */
static void outside_add(struct coverage *coverage, const struct facts *facts, const GPtrArray *cases, bool of_faults)
{
    const char *foreign = NULL;
    for (guint i = 0; cases->len > 0 && i < facts->list->len; i++) {
        const struct fact *fact = &g_array_index(facts->list, struct fact, i);
        bool library = g_str_has_suffix(fact->name, ".*.client");
        bool follows = !library && !fact->written && foreign != NULL && g_str_has_prefix(fact->name, foreign);
        bool of_fault = g_str_has_prefix(fact->name, FACT_OF_FAULTS) || g_str_has_suffix(fact->name, ".*.connect");
        if (of_fault != of_faults || follows || fact_is_within(fact, cases))
            continue;
        if (library)
            foreign = g_str_has_prefix(fact->name, FACT_OF_PRODUCERS) ? FACT_OF_PRODUCERS : FACT_OF_CONSUMERS;
        text_add(fact->written ? coverage->outside : coverage->unset,
                 g_strdup_printf("%s: %s", library ? "client" : fact->name, fact->value));
    }
}

/* ---- doubts ---- */

static bool case_differs_in(const struct recorded_case *recorded, const char *figure)
{
    for (const struct recorded_difference *difference = recorded->differences; difference->figure != NULL; difference++)
        if (g_str_equal(difference->figure, figure))
            return true;
    return false;
}

/* The facts of a queue compared with the recorded cases with its replication. */
struct comparing {
    const struct facts *facts;
    const GPtrArray *cases;
    double *distances; /* by case and fact; 0: not computed yet */
};

static double distance_at(const struct comparing *comparing, guint recorded, guint fact)
{
    const GArray *list = comparing->facts->list;
    double *distance = &comparing->distances[(size_t)recorded * list->len + fact];
    if (*distance == 0)
        *distance = fact_distance(&g_array_index(list, struct fact, fact), comparing->cases->pdata[recorded]);
    return *distance;
}

/* Whether the case `one` is nearer than `other` in its faults or in a fact, and further in no fact. */
static bool case_is_nearer(const struct comparing *comparing, guint one, guint other)
{
    const char *faults = ((const struct recorded_case *)comparing->cases->pdata[one])->faults;
    bool nearer = !g_str_equal(faults, ((const struct recorded_case *)comparing->cases->pdata[other])->faults);
    if (nearer && !g_str_equal(faults, comparing->facts->faults))
        return false;
    for (guint i = 0; i < comparing->facts->list->len; i++) {
        double of_one = distance_at(comparing, one, i), of_other = distance_at(comparing, other, i);
        if (of_one > of_other)
            return false;
        nearer |= of_one < of_other;
    }
    return nearer;
}

static bool caveat_is_refuted(const struct comparing *comparing, guint recorded, const char *figure)
{
    for (guint i = 0; i < comparing->cases->len; i++)
        if (!case_differs_in(comparing->cases->pdata[i], figure) && case_is_nearer(comparing, i, recorded))
            return true;
    return false;
}

static bool fault_is(const struct fact_fault *fault, const char *faults)
{
    return faults_have(faults, fault->words, ",") || (fault->akin != NULL && faults_have(faults, fault->akin, ","));
}

/* Faults of the clients of other queues, and those that the recording only counts, are not compared. */
static bool faults_are_shared(const struct recorded_case *recorded, const struct facts *facts)
{
    g_auto(GStrv) faults = g_strsplit(recorded->faults, ", ", -1);
    for (char **words = faults; *words != NULL; words++) {
        bool shared = strstr(*words, FACTS_TARGET FACTS_OTHER_CLIENT) != NULL || g_str_has_suffix(*words, FACTS_MORE);
        for (guint i = 0; i < facts->each_fault->len; i++)
            shared = shared || fault_is(&g_array_index(facts->each_fault, struct fact_fault, i), *words);
        if (!shared)
            return false;
    }
    return true;
}

/* Behind overloaded consumers, it is the length of the wait that makes an outage of delivery. */
static bool only_recording_is_overloaded(const struct recorded_case *recorded, const struct facts *facts)
{
    for (guint i = 0; i < facts->list->len; i++) {
        const struct fact *fact = &g_array_index(facts->list, struct fact, i);
        if (g_str_equal(fact->name, FACT_BACKLOG) && g_str_equal(fact->value, "0"))
            return strstr(recorded->facts, "\n" FACT_BACKLOG "=0") == NULL;
    }
    return false;
}

/* `recorded`: the position of doubt.recorded among the cases. */
static void caveats_add(struct coverage *coverage, const struct comparing *comparing, guint recorded,
                        struct recorded_caveat caveat)
{
    bool spares_delivery = only_recording_is_overloaded(caveat.recorded, comparing->facts);
    for (caveat.difference = caveat.recorded->differences; caveat.difference->figure != NULL; caveat.difference++)
        if (!(spares_delivery && caveat.difference->is_delivery_outage) &&
            !caveat_is_refuted(comparing, recorded, caveat.difference->figure))
            g_array_append_val(coverage->caveats, caveat);
}

/* ---- the coverage ---- */

void coverage_init(struct coverage *coverage)
{
    *coverage = (struct coverage){.alike = g_ptr_array_new(),
                                  .outside = g_ptr_array_new_with_free_func(g_free),
                                  .unset = g_ptr_array_new_with_free_func(g_free),
                                  .caveats = g_array_new(FALSE, FALSE, sizeof(struct recorded_caveat))};
}

void coverage_add(struct coverage *coverage, const GPtrArray *cases, const struct facts *facts, uint32_t queue)
{
    g_autoptr(GPtrArray) kin = cases_with(cases, facts->replication, NULL), alike = g_ptr_array_new();
    g_autofree double *distances = g_new0(double, (size_t)kin->len * facts->list->len);
    const struct comparing comparing = {facts, kin, distances};
    for (guint i = 0; i < kin->len; i++) {
        const struct recorded_case *recorded = kin->pdata[i];
        if (g_str_equal(recorded->faults, facts->faults))
            g_ptr_array_add(alike, kin->pdata[i]);
        if (g_str_equal(recorded->faults, facts->faults) && !g_ptr_array_find(coverage->alike, recorded, NULL))
            g_ptr_array_add(coverage->alike, kin->pdata[i]);
        if (g_str_equal(recorded->faults, FACTS_NO_FAULT))
            caveats_add(coverage, &comparing, i, (struct recorded_caveat){recorded, NULL, queue, UINT32_MAX});
        bool same_faults = recorded->differences[0].figure != NULL && faults_are_shared(recorded, facts);
        for (guint n = 0; same_faults && n < facts->each_fault->len; n++) {
            const struct fact_fault *fault = &g_array_index(facts->each_fault, struct fact_fault, n);
            if (fault_is(fault, recorded->faults))
                caveats_add(coverage, &comparing, i, (struct recorded_caveat){recorded, NULL, queue, fault->entry});
        }
    }
    if (kin->len == 0)
        text_add(coverage->outside, g_strdup_printf("replication: %s", facts->replication));
    else if (alike->len == 0)
        text_add(coverage->outside, g_strdup_printf("'%s' with replication: %s", facts->faults, facts->replication));
    outside_add(coverage, facts, alike->len > 0 ? alike : kin, true);
    outside_add(coverage, facts, kin, false);
    for (guint n = 0; n < facts->each_fault->len; n++) {
        const char *action = g_array_index(facts->each_fault, struct fact_fault, n).action;
        g_autoptr(GPtrArray) same_action = cases_with(kin, facts->replication, action);
        outside_add(coverage, facts, same_action, false);
    }
}

void coverage_clear(struct coverage *coverage)
{
    g_ptr_array_unref(coverage->alike);
    g_ptr_array_unref(coverage->outside);
    g_ptr_array_unref(coverage->unset);
    g_array_unref(coverage->caveats);
}
