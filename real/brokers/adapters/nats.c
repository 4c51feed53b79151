/* Defines the adapter through which `crashq live` uses a real NATS JetStream, with libnats. Queue number 1 is the
 * stream q1 in files, with one durable consumer that the scenario's consumers share. A publish is a request to the
 * stream: its answer is the confirm, and an error or "no responders" is a rejection. The library neither reconnects nor
 * reads by itself, because the client does both. */
#include <signal.h>

#include "models/base/bits.h"
#include "real/brokers/adapters/internal.h"
#include "real/brokers/adapters/nats_admin.h"
#include "real/brokers/adapters/nats_pull.h"
#include "real/brokers/cluster/cluster.h"
#include "sim/scenario/consumer_type.h"

#define CONSUMER "workers"
#define SUBJECT_BYTES 96
#define ADMIN_PATIENCE_MS 2000
#define LEADER_PATIENCE_MS 500 /* only a leader answers */
#define STREAM_REPLICAS_MAX 5U /* of a stream */
#define SPENT_MAX 256
#define PULL_REQUESTS_MAX 65535 /* 2.9.10 allocates a slot for each (consumer.go: newWaitQueue) */

G_DEFINE_AUTOPTR_CLEANUP_FUNC(natsStatistics, natsStatistics_Destroy)

/* ---- the API of JetStream ---- */

/* `kind` is STREAM or CONSUMER. */
static bool admin_ask(struct admin *admin, const char *kind, const char *verb, uint32_t queue, const char *request)
{
    g_autofree char *subject = g_strdup_printf("$JS.API.%s.%s.q%u%s", kind, verb, queue + 1,
                                               g_str_equal(kind, "CONSUMER") ? "." CONSUMER : "");
    return admin_request(admin, subject, request);
}

static uint32_t admin_leader(struct admin *admin, const char *kind, uint32_t queue)
{
    admin_ask(admin, kind, "INFO", queue, "");
    return admin_node(admin, "/cluster/leader");
}

static uint32_t nats_leader(const struct cluster *cluster, uint32_t node, uint32_t queue)
{
    struct admin admin = admin_open(cluster, node, LEADER_PATIENCE_MS);
    uint32_t leader = admin_leader(&admin, "STREAM", queue);
    g_free(admin_close(&admin));
    return leader;
}

/* Without a stream, the program uses only subjects, whose messages nothing counts. */
static bool nats_census(const struct cluster *cluster, uint32_t node, struct live_census *ret_census)
{
    struct admin admin = admin_open(cluster, node, LEADER_PATIENCE_MS);
    struct live_census census = {.leader = LIVE_NO_NODE};
    bool answered = admin_request(&admin, "$JS.API.STREAM.LIST", "");
    for (int64_t i = 0, most = -1; i < admin_number(&admin, "/total"); i++) {
        g_autofree char *last = g_strdup_printf("/streams/%" G_GINT64_FORMAT "/state/last_seq", i);
        g_autofree char *leader = g_strdup_printf("/streams/%" G_GINT64_FORMAT "/cluster/leader", i);
        int64_t messages = admin_number(&admin, last);
        census = (struct live_census){messages > most ? admin_node(&admin, leader) : census.leader, true,
                                      census.messages + (uint64_t)messages};
        most = MAX(most, messages);
    }
    g_free(admin_close(&admin));
    if (answered)
        *ret_census = census;
    return answered;
}

static char **nats_variables(const struct cluster *cluster)
{
    return broker_url_variables(cluster, "NATS_URL", "NATS_URLS", "nats://", "");
}

static bool admin_is_current(struct admin *admin, const char *kind, uint32_t queue, uint32_t followers)
{
    admin_ask(admin, kind, "INFO", queue, "");
    for (uint32_t i = 0; i < followers; i++) {
        g_autofree char *pointer = g_strdup_printf("/cluster/replicas/%u/current", i);
        if (!json_object_get_boolean(admin_value(admin, pointer)))
            return false;
    }
    return true;
}

static bool nats_in_sync(const struct cluster *cluster, uint32_t leader, uint32_t queue)
{
    uint32_t followers = bits_count(cluster->scenario->queues[queue].replicas) - 1;
    struct admin admin = admin_open(cluster, leader, LEADER_PATIENCE_MS);
    bool current =
        admin_is_current(&admin, "STREAM", queue, followers) && admin_is_current(&admin, "CONSUMER", queue, followers);
    g_free(admin_close(&admin));
    return current;
}

/* All consumers of a queue have the same `ack` (support.c). */
static const char *queue_ack_policy(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].auto_ack)
            return "none";
    return "explicit";
}

/* A second CREATE would make the cluster assign the stream or consumer again, which a user's cluster seldom does. */
static void admin_create(struct admin *admin, const char *kind, const char *verb, uint32_t queue, const char *request)
{
    admin_ask(admin, kind, "INFO", queue, "");
    int64_t error = admin_number(admin, "/error/err_code");
    if (error != JSStreamNotFoundErr && error != JSConsumerNotFoundErr)
        return;
    g_clear_pointer(&admin->problem, g_free);
    admin_ask(admin, kind, verb, queue, request);
}

static void queue_declare(struct admin *admin, const struct scenario *scenario, uint32_t index)
{
    const struct scenario_queue *queue = &scenario->queues[index];
    g_autofree char *stream = g_strdup_printf(
        "{\"name\": \"q%u\", \"storage\": \"%s\", \"num_replicas\": %u, \"placement\": {\"tags\": [\"q%u\"]}}",
        index + 1, queue->in_memory ? "memory" : "file", live_is_active(scenario) ? 1 : bits_count(queue->replicas),
        index + 1);
    g_autofree char *type =
        queue->consumer_type != CONSUMER_PUSH
            ? g_strdup_printf("\"max_waiting\": %d", PULL_REQUESTS_MAX)
            : g_strdup_printf("\"deliver_subject\": \"deliver.q%u\", \"deliver_group\": \"" CONSUMER "\"", index + 1);
    uint64_t prefetch = queue_prefetch_sum(scenario, index);
    g_autofree char *consumer = g_strdup_printf(
        "{\"stream_name\": \"q%u\", \"config\": {\"durable_name\": \"" CONSUMER "\", \"ack_policy\": \"%s\", "
        "%s, \"max_deliver\": %d, \"max_ack_pending\": %" G_GINT64_FORMAT ", \"ack_wait\": %" G_GINT64_FORMAT "}}",
        index + 1, queue_ack_policy(scenario, index), type,
        queue->delivery_limit > 0 ? (int)queue->delivery_limit + 1 : -1,
        prefetch == UINT64_MAX ? -1 : (int64_t)prefetch, queue->rules.consumer_timeout_ns);
    admin_create(admin, "STREAM", "CREATE", index, stream);
    admin_create(admin, "CONSUMER", "DURABLE.CREATE", index, consumer);
}

/* A leader cannot be chosen, only asked to step down. A stream and its consumer have one each. */
static bool leaders_place(struct admin *admin, const struct scenario *scenario)
{
    bool placed = true;
    for (uint32_t i = 0; i < 2 * scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i / 2];
        const char *kind = i % 2 == 0 ? "STREAM" : "CONSUMER";
        if (bits_count(queue->replicas) == 1 || admin_leader(admin, kind, i / 2) == queue->first)
            continue;
        placed = false;
        admin_ask(admin, kind, "LEADER.STEPDOWN", i / 2, "");
    }
    return placed;
}

/* A restarted server applies the last entry of the cluster's own log only when it hears from a leader. So an unused
 * stream comes last, or the last consumer would start late, unlike in a cluster that has run for a while. */
static char *node_declare(const struct cluster *cluster, uint32_t node)
{
    const struct scenario *scenario = cluster->scenario;
    g_autofree char *unused = g_strdup_printf("{\"name\": \"q%u\"}", scenario->queue_count + 1);
    struct admin admin = admin_open(cluster, node, ADMIN_PATIENCE_MS);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        queue_declare(&admin, scenario, queue);
    if (scenario->node_count > 1 && !live_is_active(scenario))
        admin_create(&admin, "STREAM", "CREATE", scenario->queue_count, unused);
    if (!live_is_active(scenario) && !leaders_place(&admin, scenario) && admin.problem == NULL)
        admin.problem = g_strdup("the leaders are not on their first nodes");
    return admin_close(&admin);
}

/* A new cluster refuses streams for some seconds, which a program need not expect. */
static char *stream_try(const struct cluster *cluster)
{
    struct admin admin = admin_open(cluster, 0, ADMIN_PATIENCE_MS);
    g_autofree char *stream = g_strdup_printf("{\"name\": \"q1\", \"num_replicas\": %u}",
                                              MIN(cluster->scenario->node_count, STREAM_REPLICAS_MAX));
    admin_ask(&admin, "STREAM", "CREATE", 0, stream);
    admin_ask(&admin, "STREAM", "DELETE", 0, "");
    return admin_close(&admin);
}

static char *nats_declare(const struct cluster *cluster)
{
    if (cluster->plan->program != NULL)
        return stream_try(cluster);
    uint32_t nodes = live_is_active(cluster->scenario) ? cluster->scenario->node_count : 1;
    char *problem = NULL;
    for (uint32_t node = 0; node < nodes && problem == NULL; node++)
        problem = node_declare(cluster, node);
    return problem;
}

/* Bit per node to ask about a queue: in a cluster any one, otherwise each replica that still has its stream. */
static node_set nodes_to_ask(const struct cluster *cluster, uint32_t queue)
{
    uint32_t node = 0;
    while (node + 1 < cluster->scenario->node_count && !cluster->members[node].serves)
        node++;
    return live_is_active(cluster->scenario) ? cluster->scenario->queues[queue].replicas & ~cluster->wiped
                                             : node_bit(node);
}

static bool node_redelivers(const struct cluster *cluster, uint32_t node, uint32_t queue)
{
    struct admin admin = admin_open(cluster, node, LEADER_PATIENCE_MS);
    bool more = !admin_ask(&admin, "CONSUMER", "INFO", queue, "") || admin_number(&admin, "/num_ack_pending") > 0 ||
                admin_number(&admin, "/num_pending") > 0;
    g_free(admin_close(&admin));
    return more;
}

static bool nats_redelivers(const struct cluster *cluster, uint32_t queue)
{
    for (node_set nodes = nodes_to_ask(cluster, queue); nodes != 0; nodes &= nodes - 1)
        if (node_redelivers(cluster, nodes_first(nodes), queue))
            return true;
    return false;
}

/* The stream keeps all messages, but its consumer will never return to those below its floor. */
static char *node_list(const struct cluster *cluster, uint32_t node, uint32_t queue)
{
    struct admin admin = admin_open(cluster, node, ADMIN_PATIENCE_MS);
    admin_ask(&admin, "CONSUMER", "INFO", queue, "");
    int64_t sequence = admin_number(&admin, "/ack_floor/stream_seq") + 1;
    admin_ask(&admin, "STREAM", "INFO", queue, "");
    for (int64_t last = admin_number(&admin, "/state/last_seq"); sequence <= last; sequence++) {
        g_autofree char *request = g_strdup_printf("{\"seq\": %" G_GINT64_FORMAT "}", sequence);
        if (!admin_ask(&admin, "STREAM", "MSG.GET", queue, request) &&
            admin_number(&admin, "/error/err_code") == JSNoMessageFoundErr)
            g_clear_pointer(&admin.problem, g_free);
        const char *data = json_object_get_string(admin_value(&admin, "/message/data"));
        if (data == NULL)
            continue;
        gsize bytes;
        g_autofree void *body = g_base64_decode(data, &bytes);
        struct message message = live_body_read(body, bytes, queue);
        if (message.sequence == 0)
            cluster_damaged(cluster, body, bytes, queue);
        cluster_kept(cluster, &message);
    }
    return admin_close(&admin);
}

static char *nats_list(const struct cluster *cluster, uint32_t queue)
{
    char *problem = NULL;
    for (node_set nodes = nodes_to_ask(cluster, queue); nodes != 0 && problem == NULL; nodes &= nodes - 1)
        problem = node_list(cluster, nodes_first(nodes), queue);
    return problem;
}

static void copy_note(void *context, const struct nats_stored *stored)
{
    live_replica_add(context, stored->sequence, stored->body, stored->bytes);
}

/* Only a leader answers. Without damage, the messages that the consumer has passed are not worth their requests. */
static char *nats_replica_read(const struct cluster *cluster, uint32_t queue, uint32_t node,
                               struct live_replica *replica)
{
    g_autofree char *stream =
        replica->stream != 0 ? g_strdup_printf(JETSTREAM_NAME, replica->stream) : g_strdup_printf("q%u", queue + 1);
    struct admin admin = admin_open(cluster, node, ADMIN_PATIENCE_MS);
    if (replica->from == 0) {
        bool skips =
            replica->stream == 0 && cluster->met_damage == 0 && admin_ask(&admin, "CONSUMER", "INFO", queue, "");
        replica->from = 1 + (skips ? (uint64_t)admin_number(&admin, "/ack_floor/stream_seq") : 0);
    }
    if (admin_lead(&admin, stream, node))
        admin_scan(&admin, stream, replica->from, copy_note, replica);
    return admin_close(&admin);
}

/* ---- sessions ---- */

struct link {
    struct session session;
    natsConnection *connection;
    natsSubscription *subscription; /* to the confirms, or to the deliveries */
    natsInbox *inbox;
    GAsyncQueue *confirms; /* natsMsg*, from a thread of the library */
    uint64_t confirmed;    /* number of those taken from it */
    GQueue held;           /* char*: the subjects for the acks of the last deliveries, the oldest first */
    uint64_t delivered;    /* the tag of the last one */
    GPtrArray *spent;      /* natsMsg* */
    struct pull pull;
    bool pulls, holds;
};

static void message_destroy(void *message)
{
    natsMsg_Destroy(message);
}

/* natsMsg_Destroy() wakes a thread of the library, so messages are destroyed in batches. */
static void link_discard(struct link *link, natsMsg *message)
{
    g_ptr_array_add(link->spent, message);
    if (link->spent->len == SPENT_MAX)
        g_ptr_array_set_size(link->spent, 0);
}

static natsStatus loop_attach(void **ret_data, void *link, G_GNUC_UNUSED natsConnection *connection, natsSock socket)
{
    *ret_data = link;
    ((struct link *)link)->session.socket = socket;
    return NATS_OK;
}

/* The client always watches the socket, and asks the library whether it has more to write. */
static natsStatus loop_watch(G_GNUC_UNUSED void *link, G_GNUC_UNUSED bool wanted)
{
    return NATS_OK;
}

static natsStatus loop_detach(G_GNUC_UNUSED void *link)
{
    return NATS_OK;
}

static void nats_close(struct session *session)
{
    struct link *link = (struct link *)session;
    natsConnection_Close(link->connection);
#if NATS_VERSION_NUMBER >= 0x030902 /* from this version on, the library leaves the socket to the event loop */
    natsConnection_ProcessCloseEvent(&session->socket);
#endif
    natsSubscription_Destroy(link->subscription);
    natsConnection_Destroy(link->connection);
    natsInbox_Destroy(link->inbox);
    g_clear_pointer(&link->confirms, g_async_queue_unref);
    g_queue_clear_full(&link->held, g_free);
    g_ptr_array_unref(link->spent);
    g_free(link);
}

static bool link_flush(struct link *link)
{
    if (!link->holds && natsConnection_Buffered(link->connection) > 0)
        natsConnection_ProcessWriteEvent(link->connection);
    link->session.unsent = natsConnection_Buffered(link->connection) > 0;
    return natsConnection_Status(link->connection) == NATS_CONN_STATUS_CONNECTED;
}

static void nats_hold(struct session *session, bool holds)
{
    ((struct link *)session)->holds = holds;
    link_flush((struct link *)session);
}

static void confirm_arrived(G_GNUC_UNUSED natsConnection *connection, G_GNUC_UNUSED natsSubscription *subscription,
                            natsMsg *message, void *confirms)
{
    g_async_queue_push(confirms, message);
}

static void confirms_release(void *confirms)
{
    g_async_queue_unref(confirms);
}

/* With a callback, because natsSubscription_NextMsg() does not tell which request had no responders. */
static bool confirms_subscribe(struct link *link)
{
    natsInbox_Create(&link->inbox);
    link->confirms = g_async_queue_new();
    g_autofree char *subject = g_strconcat(link->inbox, ".*", NULL);
    return natsConnection_Subscribe(&link->subscription, link->connection, subject, confirm_arrived, link->confirms) ==
               NATS_OK &&
           natsSubscription_SetOnCompleteCB(link->subscription, confirms_release, g_async_queue_ref(link->confirms)) ==
               NATS_OK;
}

static struct session *nats_open(const struct session *wanted, uint32_t node, int64_t timeout_ns)
{
    struct link *link = g_new0(struct link, 1);
    link->session = *wanted;
    link->session.socket = -1;
    link->spent = g_ptr_array_new_with_free_func(message_destroy);
    g_autoptr(natsOptions) options = nats_options_new(wanted->cluster, node, timeout_ns / NS_PER_MS);
    natsOptions_SetPingInterval(options, live_heartbeat_s(wanted->cluster->scenario) * 1000);
    natsOptions_SetEventLoop(options, link, loop_attach, loop_watch, loop_watch, loop_detach);
    if (natsConnection_Connect(&link->connection, options) == NATS_OK &&
        (wanted->producer == NULL || confirms_subscribe(link)) && link_flush(link))
        return &link->session;
    nats_close(&link->session);
    return NULL;
}

static natsStatus link_publish(const struct link *link, const struct frame *frame)
{
    char subject[SUBJECT_BYTES], reply[SUBJECT_BYTES];
    size_t bytes;
    g_autofree void *body = live_body(&frame->message, &bytes);
    g_snprintf(subject, sizeof subject, "q%u", link->session.producer->queue + 1);
    if (frame->tag == 0)
        return natsConnection_Publish(link->connection, subject, body, (int)bytes);
    g_snprintf(reply, sizeof reply, "%s.%" G_GUINT64_FORMAT, link->inbox, frame->tag);
    return natsConnection_PublishRequest(link->connection, subject, reply, body, (int)bytes);
}

/* A consumer settles its messages in their order. */
static natsStatus link_settle(struct link *link, uint64_t tag, uint8_t flags)
{
    const char *word = (flags & FRAME_NEGATIVE) == 0 ? "+ACK" : (flags & FRAME_REQUEUE) != 0 ? "-NAK" : "+TERM";
    natsStatus status = NATS_OK;
    while (status == NATS_OK && link->delivered - link->held.length < tag) {
        g_autofree char *subject = g_queue_pop_head(&link->held);
        status = natsConnection_PublishString(link->connection, subject, word);
    }
    return status;
}

static natsStatus link_pull(struct link *link)
{
    if (!link->pulls)
        return NATS_OK;
    const struct scenario_consumer *consumer = link->session.consumer;
    g_autofree char *request = pull_request(&link->pull, consumer->auto_ack ? 0 : consumer->prefetch, link->held.length,
                                            live_now_ns(link->session.cluster->log));
    char subject[SUBJECT_BYTES];
    g_snprintf(subject, sizeof subject, "$JS.API.CONSUMER.MSG.NEXT.q%u." CONSUMER, consumer->queue + 1);
    return request != NULL ? natsConnection_PublishRequestString(link->connection, subject, link->inbox, request)
                           : NATS_OK;
}

static natsStatus link_consume(struct link *link, uint32_t queue)
{
    link->pulls = link->session.cluster->scenario->queues[queue].consumer_type != CONSUMER_PUSH;
    if (link->pulls) {
        natsInbox_Create(&link->inbox);
        return natsConnection_SubscribeSync(&link->subscription, link->connection, link->inbox);
    }
    g_autofree char *subject = g_strdup_printf("deliver.q%u", queue + 1);
    return natsConnection_QueueSubscribeSync(&link->subscription, link->connection, subject, CONSUMER);
}

static bool nats_send(struct session *session, const struct frame *frame)
{
    struct link *link = (struct link *)session;
    natsStatus status = frame->kind == FRAME_PUBLISH   ? link_publish(link, frame)
                        : frame->kind == FRAME_CONSUME ? link_consume(link, frame->queue)
                                                       : link_settle(link, frame->tag, frame->flags);
    if (status == NATS_MAX_PAYLOAD)
        live_fail(session->cluster->log,
                  "libnats rejects a message from producer '%s': \"%s\". The server permits %" G_GINT64_FORMAT
                  " bytes. Lower 'size', or raise max_payload in broker.config",
                  session->producer->name, natsStatus_GetText(status), natsConnection_GetMaxPayload(link->connection));
    return status == NATS_OK && link_pull(link) == NATS_OK && link_flush(link);
}

static struct frame confirm_read(const natsMsg *message)
{
    bool stored = natsMsg_GetDataLength(message) > 0 && strstr(natsMsg_GetData(message), "\"error\"") == NULL;
    return (struct frame){.kind = FRAME_CONFIRM,
                          .flags = stored ? 0 : FRAME_NEGATIVE,
                          .tag = g_ascii_strtoull(strrchr(natsMsg_GetSubject(message), '.') + 1, NULL, 10)};
}

/* The subject for the ack has the number of the delivery behind the name of the consumer. */
static struct frame delivery_read(struct link *link, const natsMsg *message)
{
    uint32_t queue = link->session.consumer->queue;
    if (!link->session.consumer->auto_ack)
        g_queue_push_tail(&link->held, g_strdup(natsMsg_GetReply(message)));
    return (struct frame){
        .kind = FRAME_DELIVER,
        .queue = (uint16_t)queue,
        .tag = ++link->delivered,
        .flags = strstr(natsMsg_GetReply(message), "." CONSUMER ".1.") == NULL ? FRAME_REDELIVERED : 0,
        .message = live_body_read(natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message), queue)};
}

/* Waits for the callback of each message that was read. */
static void confirms_take(struct link *link, GArray *frames)
{
    g_autoptr(natsStatistics) statistics = NULL;
    uint64_t count = 0;
    natsStatistics_Create(&statistics);
    natsConnection_GetStats(link->connection, statistics);
    natsStatistics_GetCounts(statistics, &count, NULL, NULL, NULL, NULL);
    for (; link->confirmed < count; link->confirmed++) {
        natsMsg *message = g_async_queue_timeout_pop(link->confirms, G_TIME_SPAN_SECOND);
        if (message == NULL)
            return;
        struct frame frame = confirm_read(message);
        g_array_append_val(frames, frame);
        link_discard(link, message);
    }
}

/* A message without a reply subject is a status. A new leader has none of the requests (checkPendingRequests). */
static uint64_t requested_messages_ended(natsMsg *message)
{
    const char *value = NULL;
    if (natsMsg_GetReply(message) != NULL)
        return 1;
    if (natsMsgHeader_Get(message, "Nats-Pending-Messages", &value) == NATS_OK)
        return g_ascii_strtoull(value, NULL, 10);
    natsMsgHeader_Get(message, "Description", &value);
    return g_strcmp0(value, "Leadership Change") == 0 ? UINT64_MAX : 0;
}

static void deliveries_take(struct link *link, GArray *frames)
{
    int count = 0;
    natsSubscription_GetPending(link->subscription, &count, NULL);
    for (; count > 0; count--) {
        g_autoptr(natsMsg) message = NULL;
        if (natsSubscription_NextMsg(&message, link->subscription, 0) != NATS_OK)
            continue;
        pull_answered(&link->pull, requested_messages_ended(message));
        if (natsMsg_GetReply(message) == NULL)
            continue;
        struct frame frame = delivery_read(link, message);
        g_array_append_val(frames, frame);
        link_discard(link, g_steal_pointer(&message));
    }
}

static bool nats_poll(struct session *session, GArray *frames)
{
    struct link *link = (struct link *)session;
    natsConnection_ProcessReadEvent(link->connection);
    (session->consumer != NULL ? deliveries_take : confirms_take)(link, frames);
    return link_pull(link) == NATS_OK && link_flush(link);
}

const struct live_broker live_nats = {
    .name = "nats",
    .title = "NATS",
    .remedy = "Install Debian's package nats-server, or without root and service:\n"
              "  apt-get download nats-server && dpkg-deb -x nats-server_*.deb ~/nats\n"
              "and add --broker-dir ~/nats",
    .notes = (const char *const[]){"consumers.*.double-ack", "each ack is sent once", "producers.*.persistent",
                                   "all messages are stored", "producers.*.mandatory",
                                   "a message without a stream is rejected", NULL},
    .applied = (const char *const[]){"queues.*.consumer-type", NULL},
    .ignored =
        (const char *const[]){"cluster.detector", LIVE_OF_BROKER, "cluster.partition-handling", LIVE_OF_BROKER, NULL},
    .reserved =
        (const char *const[]){"server_name|server_tags|listen|host|port|routes|store_?dir|store|include", NULL,
                              "jetstream\\s*[:= ]\\s*\"?[a-z]+", "a block such as 'jetstream {max_file: 1G}'", NULL},
    .reserved_virtual = (const char *const[]){"([^#]*\\s)?sync(_interval)?", "'fsync' of the queues", NULL},
    .ports = (const uint16_t[]){NATS_PORT, 0},
    .port = NATS_PORT,
    .stop_signal = SIGINT,
    .movable = true,
    .size_max_bytes = 1 << 20,
    .unpromised = {[PROPERTY_FIFO] = true,
                   [PROPERTY_PREFETCH] = true,
                   [PROPERTY_REDELIVERED] = true,
                   [PROPERTY_ONE_ANSWER] = true},
    .find = nats_find,
    .settings_check = nats_settings_check,
    .start = nats_start,
    .variables = nats_variables,
    .census = nats_census,
    .declare = nats_declare,
    .list = nats_list,
    .replica_read = nats_replica_read,
    .absent = "stream not found",
    .leader = nats_leader,
    .in_sync = nats_in_sync,
    .redelivers = nats_redelivers,
    .workload_run = nats_workload_run,
    .open = nats_open,
    .send = nats_send,
    .hold = nats_hold,
    .poll = nats_poll,
    .close = nats_close,
};
