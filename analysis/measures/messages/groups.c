/* Keeps the tallies of producer groups and partitions. Each producer record points to at most one of each. */
#include "analysis/measures/messages/groups.h"

#include "analysis/measures/censoring.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/recorder_copy.h"
#include "analysis/text/measure_traits.h"

size_t group_prefix_length(const char *path)
{
    return path_matches(path, "producers.**") ? path_owner_length(path) : 0;
}

static void groups_plan(struct groups *plan, const struct scenario *scenario)
{
    bool expected = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const char *path = scenario->expectations[i].path;
        expected |= group_prefix_length(path) > 0;
        plan->detailed |= group_prefix_length(path) > 0 && measure_has(path, TRAIT_LATENCY);
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        plan->producers += scenario->producers[i].stage == 0;
    if (!expected && (plan->producers < 2 || plan->producers > GROUPS_MEASURED_MAX))
        plan->producers = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        plan->partitions += queue_partitions(&scenario->queues[i]) > 1 ? queue_partitions(&scenario->queues[i]) : 0;
    if (plan->partitions > GROUPS_MEASURED_MAX)
        plan->partitions = 0;
}

static uint32_t tally_count(const struct groups *groups)
{
    return groups != NULL ? groups->producers + groups->partitions : 0;
}

void groups_begin(struct recorder *recorder)
{
    const struct scenario *scenario = recorder->scenario;
    struct groups plan = {0};
    groups_plan(&plan, scenario);
    if (tally_count(&plan) == 0 || scenario->guest != NULL)
        return;
    struct groups *groups = recorder->groups = g_malloc0(sizeof plan + tally_count(&plan) * sizeof(struct group_tally));
    *groups = plan;
    for (uint32_t queue = 0, next = plan.producers; next < tally_count(groups); queue++)
        for (uint32_t i = 0, count = queue_partitions(&scenario->queues[queue]); count > 1 && i < count; i++)
            groups->tallies[next++] = (struct group_tally){.queue = queue, .partition = i};
    for (uint32_t i = 0; i < recorder->records; i++) {
        struct producer_record *record = &recorder->producers[i];
        if (record->scenario == NULL)
            continue;
        if (record->scenario < scenario->producers + plan.producers)
            record->tallies[record->tally_count++] = (uint32_t)(record->scenario - scenario->producers);
        for (uint32_t at = plan.producers; at < tally_count(groups); at++)
            if (scenario_partition(scenario, groups->tallies[at].queue, groups->tallies[at].partition) ==
                record->partition)
                record->tallies[record->tally_count++] = at;
    }
}

struct groups *groups_copy(const struct groups *groups)
{
    struct groups *copy = g_memdup2(groups, sizeof *groups + tally_count(groups) * sizeof(struct group_tally));
    for (uint32_t i = 0; i < tally_count(copy); i++)
        for (int kind = 0; kind <= LATENCY_COMPLETION; kind++)
            copy->tallies[i].latency[kind].measured = histogram_copy(groups->tallies[i].latency[kind].measured);
    return copy;
}

size_t groups_bytes(const struct groups *groups)
{
    size_t bytes = tally_count(groups) * sizeof(struct group_tally);
    for (uint32_t i = 0; i < tally_count(groups); i++)
        for (int kind = 0; kind <= LATENCY_COMPLETION; kind++)
            bytes += histogram_bytes(groups->tallies[i].latency[kind].measured);
    return bytes;
}

void groups_free(struct groups *groups)
{
    for (uint32_t i = 0; i < tally_count(groups); i++)
        for (int kind = 0; kind <= LATENCY_COMPLETION; kind++) {
            histogram_free(groups->tallies[i].latency[kind].measured);
            histogram_free(groups->tallies[i].latency[kind].waiting);
            histogram_free(groups->tallies[i].latency[kind].exact);
        }
    g_free(groups);
}

char *groups_partition_name(const struct recorder *recorder, uint32_t index)
{
    const struct group_tally *tally = &recorder->groups->tallies[recorder->groups->producers + index];
    return g_strdup_printf("%s-%u", recorder->scenario->queues[tally->queue].name, tally->partition);
}

/* ---- recording ---- */

struct group_tally *groups_producer_tally(const struct recorder *recorder, uint32_t group)
{
    return recorder->groups != NULL && group < recorder->groups->producers ? &recorder->groups->tallies[group] : NULL;
}

void groups_count(const struct recorder *recorder, const struct producer_record *record, enum group_count count)
{
    for (uint32_t i = 0; record != NULL && i < record->tally_count; i++)
        if (count != GROUP_DUPLICATED || !tally_is_end_to_end(recorder, record->tallies[i]))
            recorder->groups->tallies[record->tallies[i]].counts[count]++;
}

void groups_anonymous_duplicate(const struct recorder *recorder, uint32_t partition)
{
    const struct producer_record *last = NULL;
    for (uint32_t i = 0; recorder->groups != NULL && i < recorder->producing; i++) {
        const struct producer_record *record = &recorder->producers[i];
        if (record->partition != partition || (last != NULL && last->scenario == record->scenario))
            continue;
        for (uint32_t at = 0; at < record->tally_count; at++)
            if (record->tallies[at] < recorder->groups->producers ? recorder->pipeline == NULL : last == NULL)
                recorder->groups->tallies[record->tallies[at]].counts[GROUP_DUPLICATED]++;
        last = record;
    }
}

void groups_repair(struct groups *groups)
{
    for (uint32_t i = 0; i < tally_count(groups); i++)
        for (int kind = 0; kind <= LATENCY_COMPLETION; kind++)
            groups->tallies[i].latency[kind].exact = histogram_copy(groups->tallies[i].latency[kind].measured);
}

void groups_message_open(const struct recorder *recorder, const struct producer_record *record,
                         const struct ledger_entry *entry, bool goes_on)
{
    static const uint32_t arrived[] = {LEDGER_ACKNOWLEDGED | LEDGER_NO_CONFIRM, LEDGER_DELIVERED, LEDGER_COMPLETED};
    bool unanswered = (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_REJECTED)) == 0 &&
                      entry->waits_since_ns[SIDE_PUBLISH] != NS_NEVER;
    int last_kind = recorder_counts(recorder, entry->intended_ns) ? LATENCY_COMPLETION : LATENCY_CONFIRM;
    for (uint32_t i = 0; i < record->tally_count && recorder_counts_publish(recorder, entry->intended_ns); i++)
        for (int kind = 0; kind <= last_kind; kind++) {
            struct group_latency *latency = &recorder->groups->tallies[record->tallies[i]].latency[kind];
            if ((entry->flags & arrived[kind]) != 0)
                continue;
            if (unanswered || (goes_on && kind != LATENCY_CONFIRM))
                groups_sample_add(&latency->waiting, MAX(0, recorder->end_ns - entry->intended_ns));
            else
                latency->gone++;
        }
}

void groups_close(const struct recorder *recorder)
{
    for (uint32_t index = 0; recorder->groups != NULL && index < recorder->records; index++) {
        const struct producer_record *record = &recorder->producers[index];
        const struct censoring *queue = record->traffic->censoring;
        for (uint32_t i = 0; i < record->tally_count; i++) {
            struct group_tally *tally = &recorder->groups->tallies[record->tallies[i]];
            tally->counts[GROUP_ATTEMPTED] += record->ledger != NULL ? ledger_attempted(record->ledger) : 0;
            for (int kind = 0; kind <= LATENCY_COMPLETION; kind++)
                tally->latency[kind].censored |=
                    (queue->latency[kind].censored & CENSORED_BY_REPAIR) | (queue->pause & CENSORED_BY_PAUSE);
        }
    }
}

/* ---- measures ---- */

double measured_group_count(const struct measured_run *run)
{
    return (double)run->tally->counts[run->name];
}

/* Translates GROUP_STATISTICS to the numbers that latency_value() takes. */
static double statistic(const struct measured_run *run, struct histogram *histogram, uint64_t lacking)
{
    static const uint32_t names[] = {0, 3, 5, 6, 7, 9};
    return latency_value(histogram, names[run->name], lacking);
}

double measured_group_confirm(const struct measured_run *run)
{
    return statistic(run, run->tally->latency[LATENCY_CONFIRM].measured, 0);
}

double measured_group_delivery(const struct measured_run *run)
{
    if (run->name == 0)
        return ratio(run->tally->waited_ns / NS_PER_S, run->tally->waits);
    return statistic(run, run->tally->latency[LATENCY_DELIVERY].measured, 0);
}

double measured_group_completion(const struct measured_run *run)
{
    return statistic(run, run->tally->latency[LATENCY_COMPLETION].measured, 0);
}

/* At best, the waiting messages arrive as the run ends. At worst, no message without an exact latency ever arrives. */
static struct value_range latency_range(const struct measured_run *run, enum latency_kind kind, double value)
{
    const struct group_latency *latency = &run->tally->latency[kind];
    unsigned censored =
        latency->censored | (latency->waiting ? CENSORED_BY_RUN_END : 0) | (latency->gone > 0 ? CENSORED_BY_LOSS : 0);
    if (censored == 0)
        return (struct value_range){0};
    double low = value;
    if (latency->waiting != NULL && latency->measured == NULL) { /* only the mean wait is known */
        double open = (double)histogram_count(latency->waiting);
        low += (statistic(run, latency->waiting, 0) - value) * open / (open + run->tally->waits);
    } else if (latency->waiting != NULL) {
        struct histogram *best = histogram_copy(latency->waiting);
        histogram_merge(best, latency->measured);
        low = statistic(run, best, 0);
        histogram_free(best);
    }
    struct histogram *exact = censored & CENSORED_BY_REPAIR ? latency->exact : latency->measured;
    uint64_t all = histogram_count(latency->measured) + histogram_count(latency->waiting) + latency->gone;
    bool unbounded = (censored & CENSORED_BY_PAUSE) != 0 || exact == NULL;
    double high = unbounded ? INFINITY : statistic(run, exact, all - histogram_count(exact));
    return (struct value_range){low == value && high == value ? 0 : censored, low, high};
}

struct value_range group_confirm_range(const struct measured_run *run, double value)
{
    return latency_range(run, LATENCY_CONFIRM, value);
}

struct value_range group_delivery_range(const struct measured_run *run, double value)
{
    return latency_range(run, LATENCY_DELIVERY, value);
}

struct value_range group_completion_range(const struct measured_run *run, double value)
{
    return latency_range(run, LATENCY_COMPLETION, value);
}
