/* Gives measures such as "messages.lost" their readable names and definitions for reports and figures. It also joins
 * names into lists such as "a, b and c". */
#include "analysis/text/measure_names.h"

#include "sim/scenario/yaml/path_patterns.h"

static const struct {
    const char *path, *name, *definition; /* NULL: that of the table of measures */
} known[] = {
    {"messages.acknowledged", NULL, "confirmed to their producer"},
    {"messages.unanswered", NULL, "neither confirmed nor rejected"},
    {"messages.delivered", NULL, "delivered to a consumer at least once"},
    {"messages.consumed", NULL, "processed completely"},
    {"messages.kept", NULL, "confirmed, not delivered, and still in a queue at the end"},
    {"messages.kept_unconfirmed", NULL, "sent without a confirm, not delivered, and still in a queue at the end"},
    {"messages.recovered", NULL, "delivered, although their producer got no confirm"},
    {"messages.reordered", NULL, "delivered after a later message of the same producer"},
    {"messages.reordered_completion", NULL, "processed after a later message of the same producer"},
    {"messages.lost", "lost between confirm and delivery",
     "confirmed, never delivered, not expired, and no longer in a queue"},
    {"messages.lost_total", "lost messages", "accepted, or sent without a confirm; never processed, and in no queue"},
    {"messages.lost_by_rule", "lost to a TTL or limit", "lost, because a queue policy removed them"},
    {"messages.dropped", "dropped messages", "rejected for good by a consumer"},
    {"messages.pending", "unfinished messages", "still waiting or in progress at the end"},
    {"messages.failed", "failed publishes", NULL},
    {"availability.publish.uptime", "availability of publishing", NULL},
    {"availability.delivery.uptime", "availability of delivery", NULL},
    {"messages.expired", "expired messages", "confirmed, never delivered, and removed for good by a queue policy"},
    {"messages.dead_lettered", "dead-lettered messages", NULL},
    {"messages.dead_letters_kept", "waiting dead letters", "dead letters that are still in a queue at the end"},
    {"messages.dead_letters_lost", "lost dead letters", "dead letters that vanished on their way or in a later queue"},
    {"messages.erased", "erased messages", "confirmed and processed, and then lost by their log"},
    {"messages.stuck", "stuck messages", NULL},
    {"messages.unprocessed", "unprocessed messages", "delivered, not processed, and no longer in a queue"},
    {"messages.overflowed", "refused by a full queue", NULL},
    {"messages.timed_out", "consumer timeouts", NULL},
    {"alarms.blocked", "time of alarms", NULL},
    {"availability.fall_back.count", "fall-backs", NULL},
    {"availability.fall_back.at_risk", "time at risk", "time from a fall-back until followers had caught up"},
    {"messages.missing", "missing messages", "attempted and never delivered, with or without a confirm"},
    {"messages.duplicated", "messages processed twice", "processed again by a consumer"},
    {"messages.unanswered", "messages without an answer", NULL},
    {"messages.rejected", "rejected messages", "refused by the broker"},
    {"availability.publish.requests", "publishes confirmed in time", "share confirmed within measures.deadline"},
    {"availability.delivery.requests", "messages delivered in time", "share delivered within measures.deadline"},
    {"outage.publish.longest", "longest publishing outage", "longest time in which a queue kept producers waiting"},
    {"outage.delivery.longest", "longest delivery outage", "longest time in which a queue kept consumers waiting"},
    {"outage.publish.total", "total publishing outage", NULL},
    {"outage.processing", "longest delivery outage", NULL},
    {"outage.work.longest", "longest delivery outage", NULL},
    {"availability.work.uptime", "availability of delivery", NULL},
    {"availability.work.requests", "jobs not given up", NULL},
    {"outage.delivery.total", "total delivery outage", NULL},
    {"outage.publish.longest_delay", "longest delay of a confirm", "longest wait while later publishes were confirmed"},
    {"outage.delivery.longest_delay", "longest delay of a delivery",
     "longest wait while later messages were delivered"},
    {"system.stuck_max", "longest wait at a frozen consumer", NULL},
    {"outage.consumer_wait", "longest wait at a frozen or slowed consumer", NULL},
    {"outage.dead_letter_wait", "longest wait of a dead letter", NULL},
    {"system.downtime", "longest unnoticed downtime", "longest time without service that no outage shows"},
    {"availability.publish.max_outage", "longest failed period of publishing",
     "longest series of windows in which a queue confirmed too few publishes within measures.deadline"},
    {"availability.delivery.max_outage", "longest failed period of delivery",
     "longest series of windows in which a queue delivered too few messages within measures.deadline"},
    {"availability.publish.max_gap", "longest gap between confirms", "longest time between two confirms of one queue"},
    {"availability.delivery.max_gap", "longest gap between deliveries",
     "longest time between two first deliveries of one queue"},
    {"availability.publish.connections_lost", "connections lost by producers", NULL},
    {"availability.delivery.connections_lost", "connections lost by consumers", NULL},
    {"jobs.on_time", "jobs on time", NULL},
    {"messages.redelivered", "redeliveries", NULL},
    {"messages.resent", "resent publishes", NULL},
    {"messages.split_brain", "confirmed by an old leader", NULL},
    {"messages.unmirrored", "unmirrored messages", "confirmed, but missing from the promoted site"},
    {"rpo", "recovery point (RPO)", NULL},
    {"outage.drain_time", "time to clear a backlog", NULL},
    {"two_primaries", "two leaders at once", NULL},
    {"cost.cross_zone_bytes_per_message", "cross-zone bytes per message",
     "bytes sent between zones, divided by the attempted messages"},
    {"cost.frames_per_message", "frames per message", "network frames, divided by the attempted messages"},
    {"cost.bytes_per_message", "bytes per message", "network bytes, divided by the attempted messages"},
    {"system.divergent_messages", "missing from a replica", "messages that only some active replicas ever had"},
    {"cost.heartbeat_share", "share of frames that are heartbeats", NULL},
    {"outage.overall.longest", "longest outage", NULL},
    {"outage.overall.stopped", "longest stop of publishing or delivery", NULL},
    {"availability.overall.uptime", "availability", NULL},
    {"system.longest_stop", "longest stop", NULL},
    {"system.longest_wait", "longest wait", NULL},
    {"longest_failover.detected", "time from the fault to its detection", NULL},
    {"longest_failover.elected", "time from the fault to a new leader", NULL},
    {"longest_failover.first_confirm", "time from the fault to the first confirm", NULL},
    {"longest_failover.recovery", "time from the fault to full replication", NULL},
    {"detector.mistakes", "false suspicions", "peers suspected without a fault"},
    {"detector.detection_time.mean", "mean detection time", NULL},
};

static const struct measure_row *row_at(const char *path)
{
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL, *full = measure_find(path, &row, &problem);
    return full != NULL ? row : NULL;
}

enum measure_unit measure_unit_at(const char *path)
{
    const struct measure_row *row = row_at(path);
    return row != NULL ? row->unit : MEASURE_NUMBER;
}

char *measure_name(const char *path)
{
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++)
        if (known[i].name != NULL && g_str_equal(known[i].path, path))
            return g_strdup(known[i].name);
    g_auto(GStrv) parts = g_strsplit(path, ".", -1);
    guint count = g_strv_length(parts);
    if (count < 2 || count > 3 || !g_str_equal(parts[0], "latency"))
        return g_strdup(path);
    g_strdelimit(parts[1], "_", ' ');
    if (count == 2)
        return g_strdup_printf("%s latency", parts[1]);
    return g_strdup_printf("%s latency, %s", parts[1], g_str_equal(parts[2], "p50") ? "median" : parts[2]);
}

char *measure_definition(const char *path)
{
    static const char *const latencies[][2] = {{"latency.confirm.*", "its confirm"},
                                               {"latency.delivery.*", "its first delivery"},
                                               {"latency.completion.*", "the end of its processing"}};
    const struct measure_row *row = row_at(path);
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++)
        if (known[i].definition != NULL && g_str_equal(known[i].path, path))
            return g_strdup(known[i].definition);
    for (size_t i = 0; i < G_N_ELEMENTS(latencies); i++)
        if (path_matches(path, latencies[i][0]) && measure_unit_at(path) == MEASURE_SECONDS)
            return g_strconcat("time from the moment at which a message was due until ", latencies[i][1], NULL);
    return g_strdup(row != NULL ? row->line : "a measure that this release does not know");
}

char *interval_words(const char *path, struct interval interval, bool difference)
{
    return interval_cell(measure_unit_at(path), interval, difference);
}

char *list_words(const GPtrArray *names)
{
    return names_words(names, 8);
}

char *names_words(const GPtrArray *names, guint most)
{
    GString *text = g_string_new(NULL);
    guint shown = names->len > most ? most - 1 : names->len;
    for (guint i = 0; i < shown; i++)
        g_string_append_printf(text, "%s%s",
                               i == 0                ? ""
                               : i + 1 == names->len ? " and "
                                                     : ", ",
                               (const char *)names->pdata[i]);
    if (shown < names->len)
        g_string_append_printf(text, " and %u more", names->len - shown);
    return g_string_free(text, FALSE);
}

char *longer_run_words(const char *options)
{
    return options != NULL ? g_strconcat(". To measure for longer, add ", options, NULL) : g_strdup("");
}
