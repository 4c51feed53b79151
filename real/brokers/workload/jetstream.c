/* Words the operations of a workload as requests to NATS JetStream. The client and the script for a maintainer send the
 * same ones. */
#include "real/brokers/workload/internal.h"

static int64_t or_unlimited(uint32_t limit)
{
    return limit != 0 ? (int64_t)limit : -1;
}

static void config_append(GString *body, const struct stream_operation *operation,
                          const struct jetstream_stream *stream)
{
    const struct stream_limits *limits = &operation->limits;
    g_string_append_printf(body,
                           "{\"name\": \"" JETSTREAM_NAME "\", \"subjects\": [\"" JETSTREAM_NAME ".*\"], "
                           "\"max_msgs\": %" G_GINT64_FORMAT ", \"max_bytes\": %" G_GINT64_FORMAT
                           ", \"max_msgs_per_subject\": %" G_GINT64_FORMAT,
                           operation->stream, operation->stream, or_unlimited(limits->messages),
                           or_unlimited(limits->bytes), or_unlimited(limits->history));
    if (stream->is_queue)
        g_string_append(body, ", \"retention\": \"workqueue\"");
    if (stream->tag != NULL)
        g_string_append_printf(body, ", \"num_replicas\": %u, \"placement\": {\"tags\": [\"%s\"]}",
                               limits->replicas != 0 ? limits->replicas : stream->replicas, stream->tag);
    g_string_append_c(body, '}');
}

/* The sequence of a purge is the first one that stays. */
static void purge_append(GString *body, const struct stream_operation *operation)
{
    g_string_append_printf(body, "{\"seq\": %" G_GUINT64_FORMAT ", \"keep\": %u",
                           operation->sequence != 0 ? operation->sequence + 1 : 0, operation->keep);
    if (operation->subject != 0)
        g_string_append_printf(body, ", \"filter\": \"" JETSTREAM_NAME ".%u\"", operation->stream, operation->subject);
    g_string_append_c(body, '}');
}

struct jetstream_request jetstream_request_of(const struct stream_operation *operation,
                                              const struct jetstream_stream *stream)
{
    static const char *const verbs[VERBS] = {
        [VERB_CREATE] = "STREAM.CREATE",     [VERB_CREATE_QUEUE] = "STREAM.CREATE", [VERB_UPDATE] = "STREAM.UPDATE",
        [VERB_DELETE] = "STREAM.MSG.DELETE", [VERB_ERASE] = "STREAM.MSG.DELETE",    [VERB_PURGE] = "STREAM.PURGE",
        [VERB_GET] = "STREAM.MSG.GET",       [VERB_READ] = "STREAM.INFO",           [VERB_FETCH] = "CONSUMER.MSG.NEXT"};
    struct jetstream_request request = {0};
    g_autoptr(GString) body = g_string_new(NULL);
    enum stream_verb kind = operation->kind;
    if (operation_publishes(operation))
        g_snprintf(request.subject, sizeof request.subject, JETSTREAM_NAME ".%u", operation->stream,
                   operation->subject);
    else if (verbs[kind] != NULL)
        g_snprintf(request.subject, sizeof request.subject, "$JS.API.%s." JETSTREAM_NAME "%s", verbs[kind],
                   operation->stream, kind == VERB_FETCH ? "." JETSTREAM_CONSUMER : "");
    if (operation_creates(operation) || kind == VERB_UPDATE)
        config_append(body, operation, stream);
    else if (kind == VERB_PURGE)
        purge_append(body, operation);
    else if (kind == VERB_DELETE || kind == VERB_ERASE)
        g_string_printf(body, "{\"seq\": %" G_GUINT64_FORMAT ", \"no_erase\": %s}", operation->sequence,
                        kind == VERB_DELETE ? "true" : "false");
    else if (kind == VERB_GET)
        g_string_printf(body, "{\"last_by_subj\": \"" JETSTREAM_NAME ".%u\"}", operation->stream, operation->subject);
    else if (kind == VERB_READ)
        g_string_assign(body, "{\"deleted_details\": true}");
    else if (kind == VERB_FETCH)
        g_string_assign(body, "{\"batch\": 1, \"no_wait\": true}");
    else if (kind == VERB_ACK || kind == VERB_NAK)
        g_string_assign(body, kind == VERB_ACK ? "+ACK" : "-NAK");
    g_strlcpy(request.body, body->str, sizeof request.body);
    return request;
}

struct jetstream_request jetstream_consumer_request(uint32_t stream)
{
    struct jetstream_request request;
    g_snprintf(request.subject, sizeof request.subject,
               "$JS.API.CONSUMER.DURABLE.CREATE." JETSTREAM_NAME "." JETSTREAM_CONSUMER, stream);
    g_snprintf(request.body, sizeof request.body,
               "{\"stream_name\": \"" JETSTREAM_NAME "\", \"config\": {\"durable_name\": \"" JETSTREAM_CONSUMER
               "\", \"ack_policy\": \"explicit\", \"ack_wait\": 2000000000}}",
               stream);
    return request;
}
