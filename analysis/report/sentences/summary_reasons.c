/* See summary_reasons.h. */
#include "analysis/report/sentences/summary_reasons.h"

#include "analysis/report/report.h"
#include "analysis/report/scorecard_table.h"
#include "analysis/report/sentences/dependency_words.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/report/sentences/reasons.h"
#include "sim/scenario/yaml/path_patterns.h"

/* Events that bear on a topic. A sentence states only that they occurred. */
static const struct circumstance {
    unsigned topics; /* bit per enum topic_id */
    const char *measure, *sentence;
} circumstances[] = {
    {1 << LOST, "messages.skipped", "A group skipped messages that were still in the log."},
    {1 << FAILED | 1 << PUBLISHING, "messages.overflowed", "A full queue rejected publishes."},
    {1 << FAILED | 1 << PUBLISHING, "messages.returned", "The broker returned messages that reached no queue."},
    {1 << FAILED | 1 << PUBLISHING, "alarms.blocked", "A memory or disk alarm blocked the producers."},
    {1 << UNFINISHED | 1 << DUPLICATED | 1 << DELIVERY, "poll_timeouts",
     "A consumer exceeded its 'poll-timeout', so it left its group."},
    {1 << UNFINISHED | 1 << DUPLICATED | 1 << DELIVERY, "uncoordinated",
     "A group had no coordinator at the end, so it could neither commit nor rebalance."},
    {1 << UNFINISHED | 1 << DUPLICATED, "messages.timed_out", "A consumer held a message beyond 'consumer-timeout'."},
    {1 << UNFINISHED, "messages.dead_letters_kept", "Dead letters were still waiting in a queue."},
    {1 << UNFINISHED, "messages.abandoned", "The consumers that should take them were away when the run ended."},
};

/* Without a fault, the search for a cause can only blame the speed of consumers that repeat their work. */
bool comes_with_requeues(const struct answer *answer, enum topic_id id)
{
    return (id == UNFINISHED || id == DUPLICATED || id == DELIVERY) &&
           field_number(answer->result, "summary.first_run.fault_count") == 0 &&
           field_is(answer->result, "summary.settings.requeues", "true");
}

/* Whether most of the outage came after first deliveries. The proof of causes does not see that part. */
bool lies_behind_delivery(const struct answer *answer, enum topic_id id)
{
    return id == DELIVERY && outages_are_exact(answer->result) &&
           !(summary_over(answer->result, "outage.delivery.longest").most > answer->scores[id].worst / 2);
}

static char *circumstance_words(struct json_object *result, enum topic_id id)
{
    g_autoptr(GPtrArray) queues = field_keys(result, "queues");
    for (const struct circumstance *one = circumstances; one < circumstances + G_N_ELEMENTS(circumstances); one++) {
        if ((one->topics >> id & 1) == 0)
            continue;
        double hits = summary_over(result, one->measure).hits;
        for (guint i = 0; i < queues->len; i++)
            hits += summary_of_queue(result, queues->pdata[i], one->measure).hits;
        if (hits > 0)
            return g_strdup(one->sentence);
    }
    return NULL;
}

static char *buffer_reason_words(struct json_object *result, double outage)
{
    if (summary_over(result, "outage.consumer_wait").most > outage / 2)
        return g_strdup("messages waited in the buffer of a consumer that a fault had frozen or slowed");
    bool letters = summary_over(result, "outage.dead_letter_wait").most > outage / 2 ||
                   field(result, "bounded.outage.dead_letter_wait") != NULL;
    if (letters)
        return g_strdup("dead letters waited for a consumer of their next queue");
    bool piled_up =
        outage_was_slow(result, SCORE_DELIVERY_OUTAGE) && summary_over(result, "messages.lost_total").hits == 0;
    return piled_up ? g_strdup("messages piled up in a consumer's buffer") : NULL;
}

static char *overload_words(const struct answer *answer)
{
    struct json_object *reasons = field(entry_summary(answer->result), "reasons");
    if (field_is(reasons, "overload", "redeliveries"))
        return g_strdup("redeliveries after 'consumer-timeout' kept the consumers overloaded");
    bool is_said = field(reasons, "overloaded") != NULL && field(reasons, "capacity.round_trip") == NULL;
    if (field(reasons, "capacity") == NULL || is_said)
        return overloaded_group_words(answer->result);
    g_autofree char *rates =
        rate_words(field_number(reasons, "capacity.rate"), answer->card.scores[SCORE_OFFERED].value.centre, "messages");
    return g_strdup_printf("%sthe consumers can process only %s",
                           field(reasons, "capacity.round_trip") != NULL ? "with this 'prefetch', " : "", rates);
}

static char *stage_words(struct json_object *result, enum topic_id id)
{
    struct json_object *reasons = field(entry_summary(result), "reasons"), *waiting = field(reasons, "waiting_stage");
    if (id == DUPLICATED && field(reasons, "repeating_stage") != NULL && field(reasons, "duplicates") == NULL)
        return g_strdup_printf("the first stage to repeat work was '%s'", field_text(reasons, "repeating_stage"));
    if (waiting == NULL || (id != DELIVERY && id != UNFINISHED && id != FAILED))
        return NULL;
    const char *stage = field_text(waiting, "name");
    if (field_is(waiting, "for", "alarm"))
        return g_strdup_printf("a memory or disk alarm kept stage '%s' from publishing its results", stage);
    if (field_is(waiting, "for", "full-queue"))
        return g_strdup_printf("stage '%s' had to wait because its next queue was full", stage);
    return id == FAILED ? NULL : g_strdup_printf("each '%s' worker also waits for the confirm of every result", stage);
}

/* Whether jobs were retried after failed attempts, which can explain most duplicates. A timeout, a failed call and
 * `job-retry` make none. */
bool duplicates_are_retries(struct json_object *result)
{
    return field(result, "summary.settings.attempts_fail") == NULL &&
           summary_over(result, "jobs.slowest.retrying").hits > 0 &&
           summary_over(result, "jobs.failed_attempts").sum > summary_over(result, "messages.duplicated").sum / 2;
}

static char *retry_words(struct json_object *result)
{
    bool all = summary_over(result, "jobs.failed_attempts").sum == summary_over(result, "messages.duplicated").sum &&
               summary_over(result, "jobs.succeeded").sum == summary_over(result, "jobs.count").sum;
    return g_strdup(all ? "all of them were retries of failed attempts"
                        : "retries of failed attempts count as duplicates");
}

char *summary_reason_words(const struct answer *answer, enum topic_id id)
{
    if (id == DUPLICATED && duplicates_are_retries(answer->result) && !comes_with_requeues(answer, id))
        return retry_words(answer->result);
    char *failing = id == DELIVERY || id == DROPPED ? failing_work_words(answer->result) : NULL;
    if (failing != NULL)
        return failing;
    if (id == DELIVERY && field(entry_summary(answer->result), "reasons.worked_during_stop") != NULL)
        return g_strdup("the consumers kept working while they received no messages");
    g_autofree char *bottleneck = bottleneck_words(answer->result);
    if ((id == UNFINISHED || id == DELIVERY) && bottleneck != NULL)
        return NULL; /* run_answers_add() names it */
    char *stage = stage_words(answer->result, id);
    if (stage != NULL)
        return stage;
    if (comes_with_requeues(answer, id) && field_is(entry_summary(answer->result), "reasons.requeues", "poison"))
        return g_strdup("poison messages fail on every delivery, and without a 'delivery-limit' they hold the workers "
                        "forever");
    if (comes_with_requeues(answer, id)) {
        char *event = circumstance_words(answer->result, id);
        return event != NULL ? event : g_strdup("messages that a consumer fails to process are requeued");
    }
    char *overload = id == UNFINISHED || id == DELIVERY ? overload_words(answer) : NULL;
    if (overload != NULL)
        return overload;
    if (lies_behind_delivery(answer, id))
        return buffer_reason_words(answer->result, answer->scores[id].worst);
    g_autofree char *parts = id == PUBLISHING ? failover_parts_words(answer->result) : NULL;
    if (parts != NULL && answer->scores[id].hits == answer->card.runs)
        return g_strconcat(answer->card.runs > 1 ? "on average, it took " : "it took ", parts, NULL);
    char *reason = id == LOST         ? loss_reason_words(answer->result)
                   : id == DUPLICATED ? duplicate_reason_words(answer->result)
                   : id == PUBLISHING ? publishing_reason_words(answer->result)
                                      : NULL;
    return reason != NULL ? reason : circumstance_words(answer->result, id);
}

/* A search that has tried changes without finding a fix has refuted the remedy, too. */
char *summary_remedy_words(struct json_object *result)
{
    if (field_number(entry_summary(result), "fix_search.tried") > 0)
        return NULL;
    g_autoptr(GPtrArray) settings = field_texts(entry_summary(result), "reasons.remedies");
    g_autoptr(GPtrArray) quoted = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < settings->len; i++)
        g_ptr_array_add(quoted, g_strdup_printf("'%s'", (const char *)settings->pdata[i]));
    g_autofree char *list = names_words(quoted, G_MAXUINT);
    return quoted->len > 0 ? g_strconcat("the usual fix, which was not tested here, is ", list, NULL) : NULL;
}

/* A shorter timeout can cause false alarms, so this gives no value, and names the harm that its trial added. */
char *summary_timeout_words(struct json_object *result, enum topic_id id)
{
    struct json_object *timeout = field(result, "summary.proof.timeout");
    bool of_delivery = field_is(timeout, "of", "delivery");
    if (timeout == NULL || !(id == PUBLISHING || (id == DELIVERY && of_delivery)))
        return NULL;
    /* The proof shortens the key in all groups of clients, and stores the path of the first one. */
    const char *path = field_text(timeout, "key");
    g_autofree char *key =
        path_matches(path, "producers|consumers.*.*.**")
            ? g_strdup_printf("'%s' on the %.*s", path + path_owner_length(path), (int)strcspn(path, "."), path)
            : g_strdup_printf("'%s'", path);
    g_autofree char *change = field_is(timeout, "value", "never")
                                  ? g_strconcat("setting ", key, NULL)
                                  : g_strdup_printf("lowering %s (%s)", key, field_text(timeout, "value"));
    return g_strdup_printf("%s shortens the %s outage%s%s", change, of_delivery ? "delivery" : "publishing",
                           field(timeout, "adds") != NULL ? ", but has a side effect: " : "",
                           field_text(timeout, "adds"));
}
