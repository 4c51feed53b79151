/* Lists the name and the measure of each row of the scorecard: the table of loss, availability and latency in reports.
 * docs/reference/measures.md defines the rows. */
#include "analysis/text/score_rows.h"

const struct score_row score_rows[SCORE_ROWS] = {
    {"lost", "lost", "messages.lost_total", MEASURE_COUNT, SHOWN_ALWAYS, false},
    {"lost_by_rule", "lost to a TTL or limit", "messages.lost_by_rule", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"dropped", "dropped by a consumer", "messages.dropped", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"duplicated", "duplicated", "messages.duplicated", MEASURE_COUNT, SHOWN_ALWAYS, false},
    {"failed_publishes", "failed publishes", "messages.failed", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"unfinished", "unfinished", "messages.pending", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"publish_availability", "availability, publishing", "availability.publish.uptime", MEASURE_SHARE, SHOWN_ALWAYS,
     true},
    {"delivery_availability", "availability, delivery", "availability.delivery.uptime", MEASURE_SHARE, SHOWN_ALWAYS,
     true},
    {"publish_outage", "longest outage, publishing", "outage.publish.longest", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"delivery_outage", "longest outage, delivery", "outage.processing", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"confirm_median", "confirm, median", "latency.confirm.p50", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"confirm_p99", "confirm, p99", "latency.confirm.p99", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"end_to_end_median", "end to end, median", "latency.completion.p50", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"end_to_end_p99", "end to end, p99", "latency.completion.p99", MEASURE_SECONDS, SHOWN_ALWAYS, false},
    {"throughput", "throughput, messages/s", "throughput.consumed", MEASURE_NUMBER, SHOWN_ALWAYS, true},
    {"frames_per_message", "frames per message", "cost.frames_per_message", MEASURE_NUMBER, SHOWN_IN_COMPARISONS,
     false},
    {"offered", "offered, messages/s", "throughput.offered", MEASURE_NUMBER, SHOWN_AS_WHOLE, true},
    {"messages", "messages", "messages.attempted", MEASURE_COUNT, SHOWN_AS_WHOLE, true},
    {"publish_stop", "longest stop, publishing", "outage.publish.stopped", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"delivery_stop", "longest stop, delivery", "outage.delivery.stopped", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"publish_late", "running late, publishing", "outage.publish.late", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"delivery_late", "running late, delivery", "outage.delivery.late", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"backlog", "peak backlog", "messages.backlog", MEASURE_COUNT, SHOWN_IF_LARGE, false},
    {"cross_zone_bytes_per_message", "cross-zone bytes per message", "cost.cross_zone_bytes_per_message",
     MEASURE_NUMBER, SHOWN_IF_ANY, false},
    {"on_time", "on time", ON_TIME_PATH, MEASURE_SHARE, SHOWN_IF_MEASURED, true},
    {"deadline", "deadline", "jobs.deadline", MEASURE_SECONDS, SHOWN_IF_MEASURED, false},
    {"jobs", "jobs", "jobs.count", MEASURE_COUNT, SHOWN_AS_WHOLE, true},
    {"success_median", "until success, median", "jobs.time_to_success.p50", MEASURE_SECONDS, SHOWN_AS_WHOLE, false},
    {"success_p99", "until success, p99", "jobs.time_to_success.p99", MEASURE_SECONDS, SHOWN_AS_WHOLE, false},
    {"success_max", "end to end, slowest", "jobs.time_to_success.max", MEASURE_SECONDS, SHOWN_IF_MEASURED, false},
    {"outage_deadline", "normal queueing, up to", "outage.deadline", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"reordered", "reordered", "messages.reordered", MEASURE_COUNT, SHOWN_IF_DIFFERENT, false},
    {"divergent", "missing from a replica", "system.divergent_messages", MEASURE_COUNT, SHOWN_IF_DIFFERENT, false},
    {"bytes_per_message", "bytes per message", "cost.bytes_per_message", MEASURE_NUMBER, SHOWN_IF_DIFFERENT, false},
    {"work_availability", "availability, work", "availability.work.uptime", MEASURE_SHARE, SHOWN_AS_WHOLE, true},
    {"work_outage", "longest outage, work", "outage.work.longest", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"work_stop", "longest stop, work", "outage.work.stopped", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"work_late", "running late, work", "outage.work.late", MEASURE_SECONDS, SHOWN_AS_PART, false},
    {"forgotten", "forgotten", "messages.forgotten", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"unmirrored", "not mirrored", "messages.unmirrored", MEASURE_COUNT, SHOWN_IF_ANY, false},
    {"rpo", "recovery point (RPO)", "rpo", MEASURE_SECONDS, SHOWN_IF_ANY, false},
};

enum score_id score_printed_at(size_t position)
{
    static const enum score_id order[SCORE_ROWS] = {SCORE_LOST,
                                                    SCORE_LOST_BY_RULE,
                                                    SCORE_FORGOTTEN,
                                                    SCORE_UNMIRRORED,
                                                    SCORE_RPO,
                                                    SCORE_DROPPED,
                                                    SCORE_DUPLICATED,
                                                    SCORE_REORDERED,
                                                    SCORE_DIVERGENT,
                                                    SCORE_FAILED,
                                                    SCORE_UNFINISHED,
                                                    SCORE_ON_TIME,
                                                    SCORE_DEADLINE,
                                                    SCORE_PUBLISH_AVAILABILITY,
                                                    SCORE_DELIVERY_AVAILABILITY,
                                                    SCORE_PUBLISH_OUTAGE,
                                                    SCORE_PUBLISH_STOP,
                                                    SCORE_PUBLISH_LATE,
                                                    SCORE_DELIVERY_OUTAGE,
                                                    SCORE_DELIVERY_STOP,
                                                    SCORE_DELIVERY_LATE,
                                                    SCORE_OUTAGE_DEADLINE,
                                                    SCORE_CONFIRM_MEDIAN,
                                                    SCORE_CONFIRM_P99,
                                                    SCORE_END_TO_END_MEDIAN,
                                                    SCORE_END_TO_END_P99,
                                                    SCORE_SLOWEST,
                                                    SCORE_THROUGHPUT,
                                                    SCORE_FRAMES,
                                                    SCORE_BYTES,
                                                    SCORE_BACKLOG,
                                                    SCORE_CROSS_ZONE,
                                                    SCORE_OFFERED,
                                                    SCORE_MESSAGES,
                                                    SCORE_JOBS,
                                                    SCORE_SUCCESS_MEDIAN,
                                                    SCORE_SUCCESS_P99,
                                                    SCORE_WORK_AVAILABILITY,
                                                    SCORE_WORK_OUTAGE,
                                                    SCORE_WORK_STOP,
                                                    SCORE_WORK_LATE};
    return order[position];
}

enum score_id score_with_failures(enum score_id row)
{
    switch (row) {
    case SCORE_DELIVERY_AVAILABILITY:
        return SCORE_WORK_AVAILABILITY;
    case SCORE_DELIVERY_OUTAGE:
        return SCORE_WORK_OUTAGE;
    case SCORE_DELIVERY_STOP:
        return SCORE_WORK_STOP;
    case SCORE_DELIVERY_LATE:
        return SCORE_WORK_LATE;
    default:
        return row;
    }
}

const struct score_row *score_row_at(const char *path)
{
    for (const struct score_row *row = score_rows; row < score_rows + SCORE_ROWS; row++)
        if (strcmp(row->path, path) == 0)
            return row;
    return NULL;
}
