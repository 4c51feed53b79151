#include "commands/monitor/metric.h"

#include <math.h>
#include <string.h>

#define GLOBAL "rabbitmq_global_messages_"

const struct metric_row metric_rows[METRICS] = {
    [METRIC_UP] = {"up", METRIC_GAUGE, "1 if the node answered"},
    [METRIC_IDENTITY] = {"rabbitmq_identity_info", METRIC_GAUGE, "Names of the node and its cluster"},
    [METRIC_UNREACHABLE] = {"rabbitmq_unreachable_cluster_peers_count", METRIC_GAUGE,
                            "Other nodes without a connection to this one"},
    [METRIC_MEMORY_ALARM] = {"rabbitmq_alarms_memory_used_watermark", METRIC_GAUGE, "1 during a memory alarm"},
    [METRIC_DISK_ALARM] = {"rabbitmq_alarms_free_disk_space_watermark", METRIC_GAUGE, "1 during a disk alarm"},
    [METRIC_CONNECTIONS] = {"rabbitmq_connections", METRIC_GAUGE, "Open connections of clients"},
    [METRIC_OPENED] = {"rabbitmq_connections_opened_total", METRIC_COUNTER, "Accepted connections of clients"},
    [METRIC_CLOSED] = {"rabbitmq_connections_closed_total", METRIC_COUNTER, "Ended connections of clients"},
    [METRIC_UNCONFIRMED] = {"rabbitmq_channel_messages_unconfirmed", METRIC_GAUGE, "Publishes that wait for a confirm"},
    [METRIC_RECEIVED] = {GLOBAL "received_total", METRIC_COUNTER, "Publishes"},
    [METRIC_RECEIVED_CONFIRM] = {GLOBAL "received_confirm_total", METRIC_COUNTER, "Publishes that asked for a confirm"},
    [METRIC_CONFIRMED] = {GLOBAL "confirmed_total", METRIC_COUNTER, "Confirmed publishes"},
    [METRIC_NACKED] = {"crashq_messages_nacked_total", METRIC_COUNTER, "Publishes with a negative confirm"},
    [METRIC_RETURNED] = {GLOBAL "unroutable_returned_total", METRIC_COUNTER, "Mandatory publishes without a queue"},
    [METRIC_DELIVERED] = {GLOBAL "delivered_total", METRIC_COUNTER, "Deliveries"},
    [METRIC_REDELIVERED] = {GLOBAL "redelivered_total", METRIC_COUNTER, "Deliveries with the flag redelivered"},
    [METRIC_ACKNOWLEDGED] = {GLOBAL "acknowledged_total", METRIC_COUNTER, "Deliveries that consumers acknowledged"},
    [METRIC_DEAD_EXPIRED] = {GLOBAL "dead_lettered_expired_total", METRIC_COUNTER, "Messages removed by a TTL"},
    [METRIC_DEAD_MAXLEN] = {GLOBAL "dead_lettered_maxlen_total", METRIC_COUNTER, "Messages removed by a length limit"},
    [METRIC_DEAD_REJECTED] = {GLOBAL "dead_lettered_rejected_total", METRIC_COUNTER,
                              "Messages rejected without requeue"},
    [METRIC_DEAD_LIMIT] = {GLOBAL "dead_lettered_delivery_limit_total", METRIC_COUNTER,
                           "Messages removed by a delivery limit"},
    [METRIC_LATENCY] = {"crashq_confirm_latency_seconds", METRIC_HISTOGRAM,
                        "Time from the arrival of a publish at the node until its confirm"},
    [METRIC_LEADER] = {"crashq_queue_leader", METRIC_GAUGE, "1 if this node serves the queue"},
    [METRIC_MESSAGES] = {"rabbitmq_queue_messages", METRIC_GAUGE, "Ready and unacknowledged messages"},
    [METRIC_READY] = {"rabbitmq_queue_messages_ready", METRIC_GAUGE, "Messages that wait for a consumer"},
    [METRIC_UNACKED] = {"rabbitmq_queue_messages_unacked", METRIC_GAUGE, "Messages that consumers hold"},
    [METRIC_CONSUMERS] = {"rabbitmq_queue_consumers", METRIC_GAUGE, "Consumers of the queue"},
};

static const double bounds_s[METRIC_BUCKETS] = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, INFINITY};

void metric_observe(double histogram[METRIC_VALUES_MAX], double seconds)
{
    for (guint i = 0; i < METRIC_BUCKETS; i++)
        histogram[i] += seconds <= bounds_s[i];
    histogram[METRIC_COUNT_AT]++;
    histogram[METRIC_SUM_AT] += seconds;
}

guint metric_width(enum metric metric)
{
    return metric_rows[metric].type == METRIC_HISTOGRAM ? METRIC_VALUES_MAX : 1;
}

void metric_put_label(GString *labels, const char *name, const char *value)
{
    g_autofree char *valid = g_utf8_validate(value, -1, NULL) ? g_strdup(value) : g_strescape(value, NULL);
    g_string_append_printf(labels, "%s%s=\"", labels->len > 0 ? "," : "", name);
    for (const char *at = valid; *at != '\0'; at++) {
        if (strchr("\\\"\n", *at) != NULL)
            g_string_append_c(labels, '\\');
        g_string_append_len(labels, *at == '\n' ? "n" : at, 1);
    }
    g_string_append_c(labels, '"');
}

void metric_put_head(GString *text, enum metric metric, bool open_metrics)
{
    static const char *const types[] = {"gauge", "counter", "histogram"};
    const struct metric_row *row = &metric_rows[metric];
    int length = (int)(strlen(row->name) - (open_metrics && row->type == METRIC_COUNTER ? strlen("_total") : 0));
    g_string_append_printf(text, "# TYPE %.*s %s\n# HELP %.*s %s\n", length, row->name, types[row->type], length,
                           row->name, row->help);
}

void metric_put_number(GString *text, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append(text, g_ascii_formatd(digits, sizeof digits, number == floor(number) ? "%.0f" : "%.12g", number));
}

/* OpenMetrics asks for "1.0" instead of "1". */
static void put_bound(GString *text, double bound_s)
{
    g_string_append(text, "le=\"");
    if (!isinf(bound_s))
        metric_put_number(text, bound_s);
    g_string_append(text, isinf(bound_s) ? "+Inf\"" : bound_s == floor(bound_s) ? ".0\"" : "\"");
}

void metric_put_series(GString *text, enum metric metric, const char *labels, guint index)
{
    bool histogram = metric_rows[metric].type == METRIC_HISTOGRAM, bucket = histogram && index < METRIC_BUCKETS;
    g_string_append(text, metric_rows[metric].name);
    if (histogram)
        g_string_append(text, bucket ? "_bucket" : index == METRIC_COUNT_AT ? "_count" : "_sum");
    if (labels[0] == '\0' && !bucket)
        return;
    g_string_append_printf(text, "{%s%s", labels, bucket && labels[0] != '\0' ? "," : "");
    if (bucket)
        put_bound(text, bounds_s[index]);
    g_string_append_c(text, '}');
}

void metric_put_lines(GString *text, enum metric metric, const char *labels, const double *values, const char *end)
{
    for (guint i = 0; i < metric_width(metric); i++) {
        metric_put_series(text, metric, labels, i);
        g_string_append_c(text, ' ');
        metric_put_number(text, values[i]);
        g_string_append(text, end);
    }
}
