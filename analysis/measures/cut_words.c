/* Says why a measure was cut short, and how to measure it whole. */
#include <string.h>

#include "analysis/measures/expect.h"
#include "analysis/measures/measures_parts.h"

enum {
    LONGER = 10,
    LONGER_LEAST_S = 300
}; /* no default timeout of a broker or client delays its recovery for longer */

/* "the queue orders" for the first queue in which this cut the measure short. The caller frees it. */
static char *queue_words(const struct scenario *scenario, const struct measures *run, const char *path, unsigned cut)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
        g_autofree char *scope = g_strconcat(subject, ".", NULL), *own = g_strconcat(scope, path, NULL);
        if (g_str_has_prefix(path, scope) || (measures_get(run, own).range.cut & cut) != 0)
            return g_strconcat("the queue ", scenario->queues[queue].name, NULL);
    }
    return g_strdup("the cluster");
}

/* The name of the only fault that lasted until the drain. The caller frees it. */
static char *repair_words(const struct scenario *scenario, const GArray *spans)
{
    const char *name = NULL;
    guint count = 0;
    for (guint i = 0; spans != NULL && i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->end_ns >= scenario->duration_ns && count++ == 0)
            name = scenario->faults[span->fault].name;
    }
    return count == 1 ? g_strdup_printf("the drain ended the fault '%s' before ", name)
                      : g_strdup("the drain ended the faults before ");
}

char *cut_reason(const struct scenario *scenario, const struct measures *run, const char *path)
{
    g_autofree char *repair = repair_words(scenario, run->fault_spans);
    const struct {
        enum cut cut;
        const char *before, *after;
    } rows[] = {{CUT_BY_REPAIR, repair, " had recovered"},
                {CUT_BY_DOWNTIME, "", " was still down when the run ended"},
                {CUT_BY_LOOP, "a group was still repeating the same messages of ", " when the run ended"},
                {CUT_BY_RUN_END, "the run ended while ", " still kept clients waiting"},
                {CUT_BY_LOAD_END, "no client saw that ", " works again"},
                {CUT_BY_LOSS, "some messages of ", " never arrived"}};
    unsigned cut = measures_get(run, path).range.cut;
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        if ((cut & rows[i].cut) == 0)
            continue;
        g_autofree char *queue = queue_words(scenario, run, path, rows[i].cut);
        return g_strconcat(rows[i].before, queue, rows[i].after, NULL);
    }
    return NULL;
}

static bool all_faults_repeat(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (!scenario->faults[i].recurring)
            return false;
    return true;
}

static bool load_follows_duration(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].messages == 0)
            return true;
    return false;
}

static char *longer_words(const char *key, int64_t length_ns)
{
    return g_strdup_printf("--set %s=%.0fs", key, ceil(fmax(LONGER * seconds(length_ns), LONGER_LEAST_S)));
}

char *reason_of_run(const char *reason, uint64_t seed, size_t runs)
{
    return runs > 1 ? g_strdup_printf("%s in seed %" G_GUINT64_FORMAT, reason, seed) : g_strdup(reason);
}

char *cut_remedy(const struct scenario *scenario, const struct measures *run, const char *path)
{
    unsigned cut = measures_get(run, path).range.cut;
    if (scenario->guest != NULL || (cut & CUT_BY_LOOP) != 0)
        return NULL;
    if ((cut & CUT_BY_REPAIR) != 0 && all_faults_repeat(scenario))
        return g_strdup("--set drain.heal=none");
    if ((cut & CUT_BY_REPAIR) != 0 || ((cut & CUT_BY_LOAD_END) != 0 && load_follows_duration(scenario)) ||
        cut == CUT_BY_DOWNTIME)
        return longer_words("duration", scenario->duration_ns);
    return (cut & CUT_BY_RUN_END) != 0 ? longer_words("drain.for", scenario->drain_ns) : NULL;
}
