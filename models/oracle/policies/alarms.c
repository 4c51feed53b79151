/* Checks the property `alarm`, for RabbitMQ's memory and disk alarms. A node must have an alarm exactly while its
 * messages exceed a limit or a fault forces one, and the nodes that reach it must learn of the alarm. Such a node
 * accepts no publish until the alarm is over.
 *
 * While a node knows of an alarm, producers may wait. */
#include "models/oracle/rules.h"

static const struct message of_nodes = {.route = UINT16_MAX};

static uint8_t alarms_due(const struct judgement *judgement, const struct rules_node *node)
{
    const struct alarm_limits *limits = &judgement->circumstances->broker->alarms;
    bool memory = limits->memory_bytes != 0 && node->memory_bytes > limits->memory_bytes;
    bool disk = limits->disk_bytes != 0 && node->disk_bytes > limits->disk_bytes;
    return (uint8_t)(node->forced | (memory ? ALARM_MEMORY : 0) | (disk ? ALARM_DISK : 0));
}

static void node_compare(const struct judgement *judgement, struct rules_node *node)
{
    if (node->own == alarms_due(judgement, node))
        node->wrong_ns = 0;
    else if (node->wrong_ns == 0)
        node->wrong_ns = node_now_ns(judgement, judgement->seen->actor);
}

static void copy_weigh(const struct judgement *judgement, bool added)
{
    const struct observation *seen = judgement->seen;
    const struct queue_config *queue = &judgement->circumstances->broker->queue[seen->queue];
    struct rules_node *node = rules_node(judgement->oracle, seen->actor);
    bool stored = queue->durable && (seen->message.flags & MESSAGE_PERSISTENT);
    uint64_t memory_bytes = queue->rules.memory_bytes != 0 ? queue->rules.memory_bytes : seen->message.size_bytes;
    uint64_t disk_bytes = stored ? (uint64_t)seen->message.size_bytes + RECORD_MESSAGE_BYTES : 0;
    node->memory_bytes += added ? memory_bytes : 0 - memory_bytes;
    node->disk_bytes += added ? disk_bytes : 0 - disk_bytes;
    node_compare(judgement, node);
}

/* ---- publishers ----
 *
 * rules.barred maps a producer to the first new message that it has sent to a node with an alarm. */

static void producer_free(struct oracle *oracle, uint32_t client)
{
    omap_remove(&oracle->arena, &rules_state(oracle)->barred, client);
}

static void producers_free(struct oracle *oracle, uint32_t node)
{
    for (uint32_t client = 0; client < oracle->clients; client++)
        if (link_view(oracle, client_view(oracle, client), 0)->slot / 2U == node)
            producer_free(oracle, client);
}

static void producer_sent(const struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct rules *rules = rules_state(oracle);
    uint32_t client = view_number(oracle, observer_view(judgement));
    if (observer_view(judgement)->config.links == 1 && (rules->alarmed >> connected_node(seen) & 1) &&
        seen->message.sequence > audit_client(oracle, client)->producer.sent &&
        omap_get(&oracle->arena, &rules->barred, client) == 0)
        oracle->full |= !omap_put(&oracle->arena, &rules->barred, client, (uint32_t)seen->message.sequence);
}

static void publish_entered(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct message *message = &judgement->seen->message;
    uint32_t first = omap_get(&oracle->arena, &rules_state(oracle)->barred, message->producer - oracle->config.nodes);
    if (first != 0 && message->sequence < ONE_DEATH)
        rules_judge(judgement, PROPERTY_ALARM, message->sequence < first, MISMATCH(ALARM_IGNORED, 0));
}

/* ---- alarms ---- */

/* Only a check of the limits must be right at once. A fault that ends leaves the result of the last one. */
static void alarms_changed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct rules_node *node = rules_node(judgement->oracle, seen->actor);
    struct observed_alarms alarms = alarms_decode(seen);
    uint64_t due = alarms_due(judgement, node);
    judge_exercise(judgement, PROPERTY_ALARM);
    if ((alarms.own & ~(due | node->own)) != 0 || (node->forced & ~alarms.own) != 0 ||
        (alarms.own & ~alarms.cluster) != 0)
        judge_breach(judgement, PROPERTY_ALARM, &of_nodes,
                     (alarms.own & ~alarms.cluster) != 0
                         ? MISMATCH(ALARMS_UNKNOWN, seen->actor, alarms.own, alarms.cluster)
                         : MISMATCH(ALARMS, seen->actor, due, alarms.own));
    rules_mark(judgement, MARK_ALARM_SPREADS, alarms.cluster != alarms.own);
    rules_mark(judgement, MARK_ALARM_ENDS, node->own != 0 && alarms.own == 0);
    node->own = (uint8_t)alarms.own;
    node->known = (uint8_t)alarms.cluster;
    node_compare(judgement, node);
    for (uint32_t other = 0; other < judgement->oracle->config.nodes; other++)
        rules_node(judgement->oracle, other)->overdue = 0;
    if (node->known == 0)
        producers_free(judgement->oracle, seen->actor);
}

static void alarms_review(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    int64_t check_ns = judgement->circumstances->broker->alarms.check_ns + ROUNDING_NS;
    uint64_t nodes = review_is_calm(judgement) ? review_decode(judgement->seen).working : 0;
    uint32_t all = 0;
    for (uint32_t number = 0; number < oracle->config.nodes; number++)
        all |= nodes >> number & 1 ? rules_node(oracle, number)->own : 0;
    for (uint32_t number = 0; number < oracle->config.nodes; number++) {
        struct rules_node *node = rules_node(oracle, number);
        bool works = nodes >> number & 1;
        if (!works && node->wrong_ns != 0)
            node->wrong_ns = node_now_ns(judgement, number);
        bool late = works && node->wrong_ns != 0 &&
                    node->wrong_ns + check_ns < node_time_ns(judgement, number, rules_state(oracle)->calm_ns) &&
                    !(judgement->seen->flags & REVIEW_LAST);
        if (rules_overdue(judgement, &node->overdue, works && node->known != all) || late)
            judge_breach(judgement, PROPERTY_ALARM, &of_nodes,
                         late ? MISMATCH(ALARMS, number, alarms_due(judgement, node), node->own)
                              : MISMATCH(ALARMS_UNKNOWN, number, all, node->known));
    }
}

static void actor_crashed(const struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    uint32_t actor = judgement->seen->actor;
    if (actor < oracle->config.nodes)
        *rules_node(oracle, actor) = (struct rules_node){0};
    else
        producer_free(oracle, actor - oracle->config.nodes);
}

static void alarms_judge(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    switch (seen->kind) {
    case OBSERVE_APPENDED:
        publish_entered(judgement);
        copy_weigh(judgement, true);
        break;
    case OBSERVE_RECOVERED:
    case OBSERVE_SETTLED:
    case OBSERVE_DROPPED:
    case OBSERVE_DISCARDED:
    case OBSERVE_EXHAUSTED:
        copy_weigh(judgement, seen->kind == OBSERVE_RECOVERED);
        break;
    case OBSERVE_SENT:
        producer_sent(judgement);
        break;
    case OBSERVE_LOST:
        producer_free(oracle, seen->actor - oracle->config.nodes);
        break;
    case OBSERVE_ALARM:
        alarms_changed(judgement);
        break;
    case OBSERVE_WIRE:
        if (wire_event_is(seen, WIRE_ALARM)) {
            rules_node(oracle, seen->actor)->forced = wire_forced_alarms_decode(seen);
            node_compare(judgement, rules_node(oracle, seen->actor));
        }
        break;
    case OBSERVE_CRASHED:
        actor_crashed(judgement);
        break;
    case OBSERVE_REVIEW:
        alarms_review(judgement);
        break;
    default:
        break;
    }
}

void alarms_step(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct rules *rules = rules_state(oracle);
    if (properties_has(oracle->config.promised, PROPERTY_ALARM))
        alarms_judge(judgement);
    if (oracle->config.reviews && rules->alarmed != 0)
        oracle->excuses |= REVIEW_PRODUCERS;
    if (seen->kind == OBSERVE_ALARM && alarms_decode(seen).cluster != 0)
        rules->alarmed |= node_bit(seen->actor);
    else if (seen->kind == OBSERVE_ALARM || (seen->kind == OBSERVE_CRASHED && seen->actor < oracle->config.nodes))
        rules->alarmed &= ~node_bit(seen->actor);
}

bool alarms_block(const struct oracle *oracle)
{
    return oracle->rules_table != 0 && rules_state(oracle)->alarmed != 0;
}
