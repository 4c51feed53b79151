/* Writes the summary sentences (answers) of a report about effects other than losses and outages, such as "3 publishes
 * were rejected". A table gives the words for each measure. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/report.h"

struct effect {
    const char *count;         /* a measure of the run, or only of each queue if it has no dot */
    const char *one, *several; /* follow the count */
    const char *time, *lead;   /* a measure in seconds and the words before it, or NULL */
    const char *of_logs;       /* follows the words if the scenario has a log */
    enum severity severity;    /* unless the count is a harm itself */
    bool is_maximum;           /* `time` is the longest of several, even in one run */
};

#define WAS(noun, rest) .one = noun " was " rest, .several = noun "s were " rest
#define RETRIED                                                                                                        \
    " got a retriable error, as when too few replicas are in sync. That is no rejection: the producer sends again "    \
    "until its 'deadline', and then gives up"

static const struct effect effects[] = {
    {"messages.rejected", .one = "publish was rejected", .several = "publishes were rejected"},
    {"retriable_errors", .one = "attempt to publish" RETRIED, .several = "attempts to publish" RETRIED},
    {"messages.duplicated", WAS("duplicate", "processed")},
    {"availability.publish.connections_lost", .one = "connection of a producer was lost",
     .several = "connections of producers were lost"},
    {"availability.delivery.connections_lost", .one = "connection of a consumer was lost",
     .several = "connections of consumers were lost"},
    {"messages.stuck", WAS("message", "stuck at a consumer"), "system.stuck_max", ", for", .is_maximum = true},
    {"looping", .one = "partition was read again and again to the end, because its group could not commit",
     .several = "partitions were read again and again to the end, because their groups could not commit",
     .severity = SEVERITY_STUCK},
    {"system.forced_stops", .one = "graceful stop was not complete after 10 s, so the process was killed",
     .several = "graceful stops were not complete after 10 s, so the processes were killed"},
    {"messages.removed.ttl", WAS("message", "removed by a TTL"), .of_logs = " or by 'retention.time'"},
    {"messages.removed.max_length", WAS("message", "dropped by a length limit"), .of_logs = " or by 'retention.size'"},
    {"messages.overflowed", WAS("message", "refused by a full queue")},
    {"messages.removed.rejected", WAS("message", "rejected by a consumer without requeue")},
    {"messages.removed.purged", WAS("message", "purged")},
    {"messages.dead_lettered", WAS("message", "dead-lettered")},
    {"messages.dead_letters_received", WAS("dead letter", "received")},
    {"messages.removed.cycle", WAS("dead letter", "dropped to end a cycle")},
    {"messages.dead_letters_lost", WAS("dead letter", "lost")},
    {"messages.dead_letters_kept", WAS("dead letter", "still waiting at the end")},
    {"messages.timed_out", WAS("message", "held beyond the consumer timeout")},
    {"active_changes", WAS("active consumer", "replaced by another one")},
    {"consumers_cancelled", WAS("consumer", "cancelled by the broker")},
    {"poll_timeouts", .one = "poll took longer than 'poll-timeout', so its member left the group",
     .several = "polls took longer than 'poll-timeout', so their members left the group"},
    {"rebalances", .one = "rebalance of a group took place", .several = "rebalances of groups took place"},
    {"offset_resets", .one = "time, a member missed its offset and moved to another one",
     .several = "times, a member missed its offset and moved to another one"},
    {"uncoordinated", .one = "group had no coordinator at the end, so it could neither commit nor rebalance",
     .several = "groups had no coordinator at the end, so they could neither commit nor rebalance"},
    {"alarms.memory", WAS("memory alarm", "raised"), "alarms.blocked", "; alarms blocked publishers for"},
    {"alarms.disk", WAS("disk alarm", "raised"), "alarms.blocked", "; alarms blocked publishers for"},
    {"disks.errors", .one = "write or fsync failed", .several = "writes or fsyncs failed"},
    {"disks.damaged", WAS("damaged log", "found and discarded")},
    {"disks.unread", .one = "node never read the damage of its log, so its reaction was not tested",
     .several = "nodes never read the damage of their logs, so their reaction was not tested"},
    {"disks.repairs", WAS("replica", "repaired"), "disks.repair_time", ", in", .is_maximum = true},
    {"disks.reported_losses", .one = "queue reported that it may have lost confirmed messages",
     .several = "queues reported that they may have lost confirmed messages"},
    {"availability.fall_back.count", WAS("fall-back", "made to asynchronous confirms"),
     "availability.fall_back.at_risk", "; confirmed messages were at risk for"},
};

static double queues_sum(struct json_object *result, const GPtrArray *queues, const char *measure)
{
    double sum = 0;
    for (guint i = 0; i < queues->len; i++)
        sum += summary_of_queue(result, queues->pdata[i], measure).sum;
    return sum;
}

static bool all_were_processed(struct json_object *result)
{
    static const char *const others[] = {"messages.missing", "messages.unprocessed", "messages.dead_lettered"};
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++)
        if (summary_over(result, others[i]).sum > 0)
            return false;
    return true;
}

static void effect_add(const struct subject *subject, const GPtrArray *queues, const struct effect *effect)
{
    struct json_object *result = subject->result;
    struct over_runs over = summary_over(result, effect->count);
    bool of_queues = strchr(effect->count, '.') == NULL;
    double sum = of_queues ? queues_sum(result, queues, effect->count) : over.sum;
    g_autoptr(GString) text = g_string_new(NULL);
    if (!(sum > 0))
        return;
    if (over.runs == 1 || of_queues)
        g_string_printf(text, "%s%.0f %s", over.runs > 1 ? TOGETHER : "", sum,
                        sum == 1 ? effect->one : effect->several);
    else
        g_string_printf(text, "In %.0f of %.0f runs, %s", over.hits, over.runs, effect->several);
    if (effect->of_logs != NULL && field(result, "summary.settings.logs") != NULL)
        g_string_append(text, effect->of_logs);
    queues_append(text, result, effect->count);
    if (over.runs > 1 && !of_queues)
        over_runs_append(g_string_append(text, ": "), &over, MEASURE_COUNT);
    if (effect->time != NULL) {
        struct over_runs length = summary_over(result, effect->time);
        g_autofree char *time = range_words(MEASURE_SECONDS, length.most, length.range);
        bool up_to = (effect->is_maximum || over.runs > 1) && length.range.censored == 0;
        g_string_append_printf(text, "%s%s %s", effect->lead, up_to ? " up to" : "", time);
    }
    /* A publish, or a connection of its producer, counts for each queue that it feeds. */
    bool of_producers = g_str_equal(effect->count, "messages.rejected") || strstr(effect->count, ".publish.") != NULL;
    bool repeats = of_producers && field_is(result, "summary.settings.fans_out", "true");
    const struct harm_kind *harm = harm_kind_at(effect->count);
    g_string_append(text, repeats ? ", counted once for each queue." : ".");
    if (effect->of_logs != NULL && field(result, "summary.settings.logs") != NULL && all_were_processed(result))
        g_string_append(text, " That is no harm, because each message was delivered.");
    if (harm != NULL)
        largest_cause_append(text, result, harm->key);
    if (harm == harm_kind_named("dead_letters_lost"))
        g_string_append(text, " Unless it was processed, such a message also counts as lost. A crash can lose a dead "
                              "letter, and so can a next queue that is full, unavailable or not bound.");
    report_harm(subject->report, harm != NULL ? harm->severity : effect->severity, "%s", text->str);
}

static void priorities_add(const struct subject *subject, const char *queue)
{
    struct over_runs high = summary_of_queue(subject->result, queue, "wait_high_priority");
    struct over_runs low = summary_of_queue(subject->result, queue, "wait_low_priority");
    g_autofree char *shortest = value_words(MEASURE_SECONDS, high.sum / high.measured);
    g_autofree char *longest = value_words(MEASURE_SECONDS, low.sum / low.measured);
    if (high.measured > 0 && low.measured > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "In %s, messages of the highest priority waited %s on average, and those of the lowest %s.", queue,
                   shortest, longest);
}

static void backlog_add(const struct subject *subject, struct json_object *backlog, bool named)
{
    double gone = field_number(backlog, "gone");
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "A backlog of up to %.0f messages%s%s began at " MOMENT, field_number(backlog, "length"),
                    named ? " in " : "", named ? field_text(backlog, "queue") : "", field_number(backlog, "since"));
    if (isnan(gone))
        g_string_append(text, " and was not gone at the end");
    else
        g_string_append_printf(text, " and was gone at " MOMENT "%s", gone,
                               gone > field_number(subject->result, "time.load") ? ", after the load phase" : "");
    if (summary_runs(subject->result) > 1)
        g_string_append_printf(text, " (seed %s, the latest)", field_text(backlog, "seed"));
    report_add(subject->report, BLOCK_ANSWER, "%s.", text->str);
}

void effect_answers_add(const struct subject *subject)
{
    g_autoptr(GPtrArray) queues = field_keys(subject->result, "queues");
    struct over_runs fall_backs = summary_over(subject->result, "availability.fall_back.count");
    for (size_t i = 0; i < G_N_ELEMENTS(effects); i++)
        effect_add(subject, queues, &effects[i]);
    if (fall_backs.measured > 0 && fall_backs.hits == 0)
        report_add(subject->report, BLOCK_ANSWER, "No leader fell back to asynchronous confirms.");
    for (guint i = 0; i < queues->len; i++)
        priorities_add(subject, queues->pdata[i]);
    if (field(subject->result, "summary.backlog") != NULL)
        backlog_add(subject, field(subject->result, "summary.backlog"), queues->len > 1);
}
