/* Defines the Prometheus metrics of a simulated node, and writes their text format. A metric that RabbitMQ also has
 * keeps its name. */
#include "commands/deployment/monitor/metric.h"

#include <math.h>
#include <string.h>

#define GLOBAL "rabbitmq_global_messages_"

static const double bounds_s[METRIC_VALUES_MAX - 2] = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, INFINITY};
/* Those of rabbit_msg_size_metrics.erl in RabbitMQ 4.2.5. */
static const double bounds_bytes[] = {1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 5e7, 1e8, INFINITY};

#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* only histograms have bounds */
const struct metric_row metric_rows[METRICS] = {
    [METRIC_UP] = {"up", METRIC_GAUGE, "1 if the node answered"},
    [METRIC_IDENTITY] = {"rabbitmq_identity_info", METRIC_GAUGE, "Names of the node and its cluster"},
    [METRIC_BUILD] = {"rabbitmq_build_info", METRIC_GAUGE, "The version whose source the profile follows"},
    [METRIC_UPTIME] = {"rabbitmq_erlang_uptime_seconds", METRIC_GAUGE, "Time since the start of the process"},
    [METRIC_UNREACHABLE] = {"rabbitmq_unreachable_cluster_peers_count", METRIC_GAUGE,
                            "Other nodes without a connection to this one"},
    [METRIC_PEER_STATE] = {"erlang_vm_dist_node_state", METRIC_GAUGE,
                           "3 for each other node with a connection to this one"},
    [METRIC_MEMORY_ALARM] = {"rabbitmq_alarms_memory_used_watermark", METRIC_GAUGE, "1 during a memory alarm"},
    [METRIC_DISK_ALARM] = {"rabbitmq_alarms_free_disk_space_watermark", METRIC_GAUGE, "1 during a disk alarm"},
    [METRIC_MEMORY_LIMIT] = {"rabbitmq_resident_memory_limit_bytes", METRIC_GAUGE, "More memory raises an alarm"},
    [METRIC_MEMORY_USED] = {"rabbitmq_process_resident_memory_bytes", METRIC_GAUGE, "Memory of the messages"},
    [METRIC_DISK_LIMIT] = {"rabbitmq_disk_space_available_limit_bytes", METRIC_GAUGE,
                           "Less free disk space raises an alarm"},
    [METRIC_DISK_AVAILABLE] = {"rabbitmq_disk_space_available_bytes", METRIC_GAUGE,
                               "Disk space that the messages leave free"},
    [METRIC_CONNECTIONS] = {"rabbitmq_connections", METRIC_GAUGE, "Open connections of clients"},
    [METRIC_OPENED] = {"rabbitmq_connections_opened_total", METRIC_COUNTER, "Accepted connections of clients"},
    [METRIC_CLOSED] = {"rabbitmq_connections_closed_total", METRIC_COUNTER, "Ended connections of clients"},
    [METRIC_CHANNELS] = {"rabbitmq_channels", METRIC_GAUGE, "Open channels"},
    [METRIC_CHANNELS_OPENED] = {"rabbitmq_channels_opened_total", METRIC_COUNTER, "Opened channels"},
    [METRIC_CHANNELS_CLOSED] = {"rabbitmq_channels_closed_total", METRIC_COUNTER, "Ended channels"},
    [METRIC_PUBLISHERS] = {"rabbitmq_global_publishers", METRIC_GAUGE, "Open channels that have published"},
    [METRIC_GLOBAL_CONSUMERS] = {"rabbitmq_global_consumers", METRIC_GAUGE, "Consumers on the channels of this node"},
    [METRIC_NODE_CONSUMERS] = {"rabbitmq_consumers", METRIC_GAUGE, "Consumers on the channels of this node"},
    [METRIC_UNCONFIRMED] = {"rabbitmq_channel_messages_unconfirmed", METRIC_GAUGE, "Publishes that wait for a confirm"},
    [METRIC_RECEIVED] = {GLOBAL "received_total", METRIC_COUNTER, "Publishes"},
    [METRIC_RECEIVED_CONFIRM] = {GLOBAL "received_confirm_total", METRIC_COUNTER, "Publishes that asked for a confirm"},
    [METRIC_ROUTED] = {GLOBAL "routed_total", METRIC_COUNTER, "Publishes, once for each of their queues"},
    [METRIC_CONFIRMED] = {GLOBAL "confirmed_total", METRIC_COUNTER, "Confirmed publishes"},
    [METRIC_NACKED] = {"crashq_messages_nacked_total", METRIC_COUNTER, "Publishes with a negative confirm"},
    [METRIC_DROPPED] = {GLOBAL "unroutable_dropped_total", METRIC_COUNTER,
                        "Publishes without a queue that are not mandatory"},
    [METRIC_RETURNED] = {GLOBAL "unroutable_returned_total", METRIC_COUNTER, "Mandatory publishes without a queue"},
    [METRIC_CHANNEL_DROPPED] = {"rabbitmq_channel_messages_unroutable_dropped_total", METRIC_COUNTER,
                                "Publishes without a queue that are not mandatory"},
    [METRIC_CHANNEL_RETURNED] = {"rabbitmq_channel_messages_unroutable_returned_total", METRIC_COUNTER,
                                 "Mandatory publishes without a queue"},
    [METRIC_DELIVERED] = {GLOBAL "delivered_total", METRIC_COUNTER, "Deliveries"},
    [METRIC_CONSUME_MANUAL] = {GLOBAL "delivered_consume_manual_ack_total", METRIC_COUNTER,
                               "Deliveries to consumers that acknowledge"},
    [METRIC_CONSUME_AUTO] = {GLOBAL "delivered_consume_auto_ack_total", METRIC_COUNTER,
                             "Deliveries to consumers that do not acknowledge"},
    [METRIC_GET_MANUAL] = {GLOBAL "delivered_get_manual_ack_total", METRIC_COUNTER,
                           "Answers to basic.get that need an acknowledgement"},
    [METRIC_GET_AUTO] = {GLOBAL "delivered_get_auto_ack_total", METRIC_COUNTER,
                         "Answers to basic.get that need no acknowledgement"},
    [METRIC_GET_EMPTY] = {GLOBAL "get_empty_total", METRIC_COUNTER, "Answers to basic.get without a message"},
    [METRIC_REDELIVERED] = {GLOBAL "redelivered_total", METRIC_COUNTER, "Deliveries with the flag redelivered"},
    [METRIC_ACKNOWLEDGED] = {GLOBAL "acknowledged_total", METRIC_COUNTER, "Deliveries that consumers acknowledged"},
    [METRIC_DEAD_EXPIRED] = {GLOBAL "dead_lettered_expired_total", METRIC_COUNTER, "Messages removed by a TTL"},
    [METRIC_DEAD_MAXLEN] = {GLOBAL "dead_lettered_maxlen_total", METRIC_COUNTER, "Messages removed by a length limit"},
    [METRIC_DEAD_REJECTED] = {GLOBAL "dead_lettered_rejected_total", METRIC_COUNTER,
                              "Messages rejected without requeue"},
    [METRIC_DEAD_LIMIT] = {GLOBAL "dead_lettered_delivery_limit_total", METRIC_COUNTER,
                           "Messages removed by a delivery limit"},
    [METRIC_SIZE] = {"rabbitmq_message_size_bytes", METRIC_HISTOGRAM, "Sizes of published messages", bounds_bytes,
                     G_N_ELEMENTS(bounds_bytes)},
    [METRIC_LATENCY] = {"crashq_confirm_latency_seconds", METRIC_HISTOGRAM,
                        "Time from the arrival of a publish at the node until its confirm", bounds_s,
                        G_N_ELEMENTS(bounds_s)},
    [METRIC_QUEUES] = {"rabbitmq_queues", METRIC_GAUGE, "Queues that this node serves"},
    [METRIC_LEADER] = {"crashq_queue_leader", METRIC_GAUGE, "1 if this node serves the queue"},
    [METRIC_MESSAGES] = {"rabbitmq_queue_messages", METRIC_GAUGE, "Ready and unacknowledged messages"},
    [METRIC_READY] = {"rabbitmq_queue_messages_ready", METRIC_GAUGE, "Messages that wait for a consumer"},
    [METRIC_UNACKED] = {"rabbitmq_queue_messages_unacked", METRIC_GAUGE, "Messages that consumers hold"},
    [METRIC_CONSUMERS] = {"rabbitmq_queue_consumers", METRIC_GAUGE, "Consumers of the queue"},
    [METRIC_DETAILED_MESSAGES] = {"rabbitmq_detailed_queue_messages", METRIC_GAUGE,
                                  "Ready and unacknowledged messages"},
    [METRIC_DETAILED_READY] = {"rabbitmq_detailed_queue_messages_ready", METRIC_GAUGE,
                               "Messages that wait for a consumer"},
    [METRIC_DETAILED_UNACKED] = {"rabbitmq_detailed_queue_messages_unacked", METRIC_GAUGE,
                                 "Messages that consumers hold"},
    [METRIC_DETAILED_CONSUMERS] = {"rabbitmq_detailed_queue_consumers", METRIC_GAUGE, "Consumers of the queue"},
};

void metric_observe(enum metric metric, double histogram[METRIC_VALUES_MAX], double value)
{
    const struct metric_row *row = &metric_rows[metric];
    for (guint i = 0; i < row->buckets; i++)
        histogram[i] += value <= row->bounds[i];
    histogram[row->buckets]++;
    histogram[row->buckets + 1] += value;
}

guint metric_width(enum metric metric)
{
    return metric_rows[metric].type == METRIC_HISTOGRAM ? metric_rows[metric].buckets + 2 : 1;
}

bool metric_exists(const char *name)
{
    for (const struct metric_row *row = metric_rows; row < metric_rows + METRICS; row++) {
        // NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): GLib's macro tests for NULL
        const char *rest = g_str_has_prefix(name, row->name) ? name + strlen(row->name) : NULL;
        if (rest != NULL && (row->type == METRIC_HISTOGRAM
                                 ? g_strv_contains((const char *const[]){"_bucket", "_count", "_sum", NULL}, rest)
                                 : *rest == '\0'))
            return true;
    }
    return false;
}

void metric_put_scalar(GString *text, const char *scalar)
{
    g_string_append_c(text, '"');
    for (const char *at = scalar; *at != '\0'; at = g_utf8_next_char(at)) {
        if (g_ascii_isprint(*at))
            g_string_append_printf(text, *at == '"' || *at == '\\' ? "\\%c" : "%c", *at);
        else
            g_string_append_printf(text, "\\U%08X", g_utf8_get_char(at));
    }
    g_string_append_c(text, '"');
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

/* OpenMetrics asks for "1.0" instead of "1", and for "1e+06". */
static void put_bound(GString *text, double bound)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_ascii_formatd(digits, sizeof digits, bound == floor(bound) && bound < 1e6 ? "%.1f" : "%g", bound);
    g_string_append_printf(text, "le=\"%s\"", isinf(bound) ? "+Inf" : digits);
}

void metric_put_series(GString *text, enum metric metric, const char *labels, guint index)
{
    const struct metric_row *row = &metric_rows[metric];
    bool histogram = row->type == METRIC_HISTOGRAM, bucket = index < row->buckets;
    g_string_append(text, metric_rows[metric].name);
    if (histogram)
        g_string_append(text, bucket ? "_bucket" : index == row->buckets ? "_count" : "_sum");
    if (labels[0] == '\0' && !bucket)
        return;
    g_string_append_printf(text, "{%s%s", labels, bucket && labels[0] != '\0' ? "," : "");
    if (bucket)
        put_bound(text, row->bounds[index]);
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
