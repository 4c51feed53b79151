/* See visibility.h. */
#include "analysis/measures/visibility.h"

#include "analysis/measures/recorder.h"

static bool row_is_among(const struct measure_row *row, const char *const *beginnings)
{
    while (*beginnings != NULL && !g_str_has_prefix(row->pattern, *beginnings))
        beginnings++;
    return *beginnings != NULL;
}

/* With a real broker, a measure has a value only if it is listed here. Clients can observe the measures in the first
 * list. The second list also needs the messages that are left in the queues at the end.
 * real/brokers/cluster/derived_measures.c infers some more measures. */
bool measure_is_visible(const struct measure_row *row, enum recorder_view view)
{
    static const char *const of_clients[] = {"messages.attempted",
                                             "messages.acknowledged",
                                             "messages.returned",
                                             "messages.failed",
                                             "messages.delivered",
                                             "messages.missing",
                                             "messages.recovered",
                                             "messages.duplicated",
                                             "messages.reordered",
                                             "messages.unexpected",
                                             "messages.at_risk",
                                             "messages.unroutable",
                                             "error_rate.",
                                             "availability.publish",
                                             "latency.",
                                             "throughput.",
                                             "jobs.count",
                                             "jobs.on_time",
                                             "jobs.deadline",
                                             "jobs.late",
                                             "jobs.load",
                                             "jobs.overload",
                                             "jobs.time_to_success",
                                             "queues.*.jobs.",
                                             "producers.*.jobs.",
                                             "consumers.",
                                             "system.length_mean",
                                             "system.little_error",
                                             "time.",
                                             "queues.*.wait_",
                                             "outage.publish",
                                             "outage.min_length",
                                             "outage.deadline",
                                             "outage.processing",
                                             "outage.overall.",
                                             "availability.overall.",
                                             "system.longest_",
                                             NULL};
    static const char *const of_rest[] = {"messages.lost",
                                          "messages.kept",
                                          "messages.dropped",
                                          "messages.unprocessed",
                                          "messages.exhausted",
                                          "messages.expired",
                                          "messages.discarded",
                                          "messages.dead_lettered",
                                          "messages.dead_letters_kept",
                                          "messages.removed",
                                          "messages.skipped",
                                          "messages.abandoned",
                                          "messages.in_progress",
                                          "messages.stuck",
                                          "system.stuck_max",
                                          "outage.consumer_wait",
                                          "outage.work",
                                          "outage.doubtful",
                                          "availability.doubtful",
                                          "availability.work.requests",
                                          NULL};
    return view == VIEW_ALL || row_is_among(row, of_clients) || (view != VIEW_CLIENTS && row_is_among(row, of_rest));
}

bool measure_is_unreported(const struct measure_row *row, const struct recorder *recorder)
{
    static const char *const of_lengths[] = {"messages.backlog",
                                             "queues.*.length_",
                                             "queues.*.in_system_",
                                             "queues.*.unacked_",
                                             "queues.*.backlog_",
                                             "outage.drain_time",
                                             NULL};
    if (recorder->scenario->model == MODEL_BROKER || !row_is_among(row, of_lengths))
        return false;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++)
        if (recorder->queues[queue].reported)
            return false;
    return true;
}

bool measure_needs_simulator(const char *path)
{
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL, *found = measure_find(path, &row, &problem);
    return found != NULL && row != NULL && !measure_is_visible(row, VIEW_CLIENTS_AND_REST);
}
