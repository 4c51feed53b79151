/* Handles queue.declare, purge and delete in the AMQP server of `crashq serve`. It also removes exclusive, auto-delete
 * and expired queues: they are first marked (doomed), and later deleted (buried). */
#include "real/programs/amqp/internal.h"

const char *queues_name(struct channel *channel, amqp_bytes_t name)
{
    if (name.len == 0 && channel->last_queue == NULL)
        refuse(channel, AMQP_NOT_FOUND, "no previously declared queue");
    return name.len == 0 ? channel->last_queue : name_declared(channel, name);
}

static bool refuse_locked(struct channel *channel, const struct named_queue *queue)
{
    return refuse(channel, AMQP_RESOURCE_LOCKED,
                  "cannot obtain exclusive access to locked " THE_QUEUE ". It could be originally declared on another "
                  "connection or the exclusive property value does not match that of the original declaration.",
                  queue->target.name, host_of(channel)->name);
}

bool queues_may_use(struct channel *channel, const struct named_queue *queue)
{
    return queue->owner == NULL || queue->owner == channel->link || refuse_locked(channel, queue);
}

struct named_queue *queues_find(struct channel *channel, amqp_bytes_t name)
{
    const char *text = queues_name(channel, name);
    if (text == NULL || !access_queue(channel, RIGHT_READ, text))
        return NULL;
    struct named_queue *queue = directory_queue(host_of(channel), text);
    if (queue == NULL)
        refuse_missing(channel, text, false);
    return queue != NULL && queues_may_use(channel, queue) ? queue : NULL;
}

bool queues_answered(struct channel *channel, const struct frame *answer)
{
    const char *name = channel->pending.name;
    const struct named_queue *queue = directory_queue(host_of(channel), name);
    if (!(answer->flags & FRAME_NEGATIVE))
        return true;
    if (queue == NULL)
        return refuse_missing(channel, name, false);
    if (queue->wish.quorum || queue->wish.config.replication != REPLICATION_NONE)
        return refuse(channel, AMQP_NOT_FOUND, "failed to perform operation on " THE_QUEUE " due to timeout", name,
                      host_of(channel)->name);
    return refuse(channel, AMQP_NOT_FOUND, "home node '%s' of durable " THE_QUEUE " is down or inaccessible",
                  gateway_of(channel)->scenario->nodes[queue->wish.node].name, name, host_of(channel)->name);
}

/* ---- the end of a queue ---- */

static void queue_delete(struct gateway *gateway, struct named_queue *queue)
{
    readers_lose_queue(queue);
    payloads_forget_queue(&gateway->payloads, (uint16_t)queue->target.number);
    directory_delete_queue(&gateway->directory, queue);
}

void queues_doom(struct gateway *gateway, const struct named_queue *queue)
{
    g_queue_push_tail(&gateway->doomed, GUINT_TO_POINTER(queue->target.number));
}

void queues_bury(struct gateway *gateway)
{
    while (gateway->doomed.length > 0) {
        uint32_t number = GPOINTER_TO_UINT(g_queue_pop_head(&gateway->doomed));
        if (directory_queue_at(&gateway->directory, number) != NULL)
            queue_delete(gateway, directory_queue_at(&gateway->directory, number));
    }
}

void queues_disown(struct link *link)
{
    const struct directory *directory = &link->gateway->directory;
    for (guint i = 0; link->owns_queues && i < directory->numbered->len; i++) {
        struct named_queue *queue = directory_queue_at(directory, i);
        if (queue != NULL && queue->owner == link) {
            queue->owner = NULL;
            queues_doom(link->gateway, queue);
        }
    }
    link->owns_queues = false;
}

void queues_lose_node(struct gateway *gateway, uint16_t node)
{
    for (GList *at = gateway->links.head; at != NULL; at = at->next)
        if (((struct link *)at->data)->orphaned)
            readers_lose_node(at->data);
    for (guint i = 0; i < gateway->directory.numbered->len; i++) {
        const struct named_queue *queue = directory_queue_at(&gateway->directory, i);
        if (queue != NULL && !queue->target.of_scenario && !queue->wish.config.durable && queue->wish.node == node)
            queues_doom(gateway, queue);
    }
}

/* The time begins in the next run, because the gateway knows no time between runs. */
void queues_use(struct gateway *gateway, struct named_queue *queue)
{
    queue->due_ns = 0;
    if (queue->expires_ns != 0)
        gateway->queues_due_ns = 0;
}

void queues_expire(struct gateway *gateway)
{
    gateway->queues_due_ns = INT64_MAX;
    for (guint i = 0; i < gateway->directory.numbered->len; i++) {
        struct named_queue *queue = directory_queue_at(&gateway->directory, i);
        if (queue == NULL || queue->expires_ns == 0 || queue->consumers.length > 0)
            continue;
        if (queue->due_ns == 0)
            queue->due_ns = gateway->now_ns + queue->expires_ns;
        if (queue->due_ns <= gateway->now_ns)
            queues_doom(gateway, queue);
        else
            gateway->queues_due_ns = MIN(gateway->queues_due_ns, queue->due_ns);
    }
}

/* ---- queue.declare ---- */

struct named_queue *queues_create(struct channel *channel, const char *name, const amqp_queue_declare_t *declare)
{
    struct named_queue pattern = {.target = {.host = host_of(channel), .name = (char *)name},
                                  .wish = {.node = channel->link->node,
                                           .exclusive = declare->exclusive,
                                           .config.durable = declare->durable && !declare->exclusive},
                                  .auto_delete = declare->auto_delete,
                                  .owner = declare->exclusive ? channel->link : NULL};
    if (!arguments_apply(channel, &pattern, &declare->arguments))
        return NULL;
    struct named_queue *queue = directory_add_queue(directory_of(channel), &pattern);
    if (queue == NULL) {
        refuse_for_room(channel);
        return NULL;
    }
    queue->arguments = arguments_kept(pool_of(channel), &declare->arguments);
    channel->link->owns_queues |= declare->exclusive != 0;
    return queue;
}

static bool queue_is_equivalent(struct channel *channel, const struct named_queue *queue,
                                const amqp_queue_declare_t *declare)
{
    const char *subject = codec_printf(pool_of(channel), THE_QUEUE, queue->target.name, host_of(channel)->name);
    if (queue->owner != (declare->exclusive ? channel->link : NULL))
        return refuse_locked(channel, queue);
    return demand_same_flag(channel, subject, "durable", declare->durable && !declare->exclusive,
                            queue->wish.config.durable) &&
           demand_same_flag(channel, subject, "auto_delete", declare->auto_delete, queue->auto_delete) &&
           arguments_agree(channel, queue, &declare->arguments);
}

static bool queue_may_begin(struct channel *channel, const char *name, const amqp_queue_declare_t *declare)
{
    const amqp_field_value_t *letters = field_named(&declare->arguments, "x-dead-letter-exchange");
    if (letters != NULL && field_is_name(letters) &&
        (!access_queue(channel, RIGHT_READ, name) ||
         !access_exchange(channel, RIGHT_WRITE, field_shown(pool_of(channel), letters))))
        return false;
    return declare->durable || declare->exclusive || !gateway_of(channel)->dialect.denies_deprecated ||
           refuse_deprecated(channel, "transient_nonexcl_queues");
}

static struct named_queue *queue_declared(struct channel *channel, const char *name,
                                          const amqp_queue_declare_t *declare)
{
    struct named_queue *queue = directory_queue(host_of(channel), name);
    bool of_replies = g_str_has_prefix(name, REPLY_QUEUE);
    const char *final_name = *name == '\0' && !declare->passive ? name_invented(channel, "amq.gen-") : name;
    if ((declare->passive || of_replies) && queue == NULL)
        refuse_missing(channel, name, false);
    else if (declare->passive || of_replies)
        return of_replies || queues_may_use(channel, queue) ? queue : NULL;
    else if (g_str_has_prefix(name, "amq."))
        refuse(channel, AMQP_ACCESS_REFUSED, "queue name '%s' contains reserved prefix 'amq.*'", name);
    else if (!access_queue(channel, RIGHT_CONFIGURE, final_name))
        return NULL;
    else if (queue != NULL)
        return queue_is_equivalent(channel, queue, declare) ? queue : NULL;
    else if (*name == '\0' && field_spells(field_named(&declare->arguments, "x-queue-type"), "quorum"))
        refuse(channel, AMQP_PRECONDITION_FAILED, "Cannot declare a server-named queue for type rabbit_quorum_queue");
    else if (queue_may_begin(channel, final_name, declare))
        return queues_create(channel, final_name, declare);
    return NULL;
}

amqp_table_t queues_typed_arguments(amqp_pool_t *pool, const struct virtual_host *host,
                                    const amqp_queue_declare_t *declare)
{
    amqp_table_t arguments = declare->arguments;
    if (host->quorum_by_default && declare->durable && !declare->exclusive && !declare->auto_delete &&
        field_named(&arguments, "x-queue-type") == NULL)
        field_put(pool, &arguments, "x-queue-type", field_of_text("quorum"));
    return arguments;
}

struct named_queue *queues_declare(struct channel *channel, amqp_queue_declare_t declare)
{
    declare.arguments = queues_typed_arguments(pool_of(channel), host_of(channel), &declare);
    return queue_declared(channel, name_declared(channel, declare.queue), &declare);
}

static void declare_done(struct channel *channel, const struct frame *answer)
{
    if (queues_answered(channel, answer) && !channel->pending.nowait)
        reply(
            channel, AMQP_QUEUE_DECLARE_OK_METHOD,
            &(amqp_queue_declare_ok_t){amqp_cstring_bytes(channel->last_queue), answer->count, (uint32_t)answer->tag});
}

void on_queue_declare(struct channel *channel, const void *arguments)
{
    const amqp_queue_declare_t *declare = arguments;
    if (bytes_spell(declare->queue, REPLY_QUEUE)) {
        if (!declare->nowait)
            reply(channel, AMQP_QUEUE_DECLARE_OK_METHOD, &(amqp_queue_declare_ok_t){declare->queue, 0, 1});
        return;
    }
    struct named_queue *queue = queues_declare(channel, *declare);
    if (queue == NULL)
        return;
    queues_use(gateway_of(channel), queue);
    g_free(channel->last_queue);
    channel->last_queue = g_strdup(queue->target.name);
    channel->pending.nowait = declare->nowait;
    channel_ask_queue(channel, queue, (struct frame){.kind = FRAME_COUNT}, declare_done);
}

/* ---- queue.purge and queue.delete ---- */

static void purge_done(struct channel *channel, const struct frame *answer)
{
    if (queues_answered(channel, answer) && !channel->pending.nowait)
        reply(channel, AMQP_QUEUE_PURGE_OK_METHOD, &(amqp_queue_purge_ok_t){answer->count});
}

void on_queue_purge(struct channel *channel, const void *arguments)
{
    const amqp_queue_purge_t *purge = arguments;
    const struct named_queue *queue = queues_find(channel, purge->queue);
    channel->pending.nowait = purge->nowait;
    if (queue != NULL)
        channel_ask_queue(channel, queue, (struct frame){.kind = FRAME_PURGE}, purge_done);
}

static bool queue_may_go(struct channel *channel, const struct named_queue *queue, const struct frame *count)
{
    if (!queues_may_use(channel, queue) || !queues_answered(channel, count))
        return false;
    if (channel->pending.if_empty && count->count > 0)
        return refuse(channel, AMQP_PRECONDITION_FAILED, THE_QUEUE " not empty", queue->target.name,
                      host_of(channel)->name);
    return !channel->pending.if_unused || count->tag == 0 ||
           refuse(channel, AMQP_PRECONDITION_FAILED, THE_QUEUE " in use", queue->target.name, host_of(channel)->name);
}

static void delete_counted(struct channel *channel, const struct frame *answer)
{
    struct named_queue *queue = directory_queue(host_of(channel), channel->pending.name);
    if (queue != NULL && !queue_may_go(channel, queue, answer))
        return;
    if (queue != NULL)
        queue_delete(gateway_of(channel), queue);
    if (!channel->pending.nowait)
        reply(channel, AMQP_QUEUE_DELETE_OK_METHOD, &(amqp_queue_delete_ok_t){answer->count});
}

void on_queue_delete(struct channel *channel, const void *arguments)
{
    const amqp_queue_delete_t *deletion = arguments;
    const char *name = queues_name(channel, deletion->queue);
    if (name == NULL || !access_queue(channel, RIGHT_CONFIGURE, name))
        return;
    const struct named_queue *queue = directory_queue(host_of(channel), name);
    channel->pending.nowait = deletion->nowait;
    channel->pending.if_unused = deletion->if_unused;
    channel->pending.if_empty = deletion->if_empty;
    if (queue != NULL && queue->wish.quorum && (deletion->if_unused || deletion->if_empty))
        refuse(channel, AMQP_NOT_IMPLEMENTED,
               "cannot delete " THE_QUEUE
               ". queue.delete operations with %s flag set are not supported by quorum queues",
               name, host_of(channel)->name, deletion->if_unused ? "if-unused" : "if-empty");
    else if (queue != NULL)
        channel_ask_queue(channel, queue, (struct frame){.kind = FRAME_COUNT}, delete_counted);
    else if (!deletion->nowait)
        reply(channel, AMQP_QUEUE_DELETE_OK_METHOD, &(amqp_queue_delete_ok_t){0});
}
