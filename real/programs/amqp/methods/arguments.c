/* Applies the arguments of queue.declare, such as x-message-ttl, in the AMQP server of `crashq serve`, and compares
 * them when a queue is declared again. Each argument takes effect, is refused, or is reported to the user. */
#include <inttypes.h>
#include <string.h>

#include "real/programs/amqp/internal.h"

enum argument {
    EXPIRES,
    MESSAGE_TTL,
    DEAD_EXCHANGE,
    DEAD_KEY,
    DEAD_STRATEGY,
    MAX_LENGTH,
    MAX_BYTES,
    MAX_PRIORITY,
    OVERFLOWS,
    SINGLE_ACTIVE,
    QUEUE_TYPE,
    GROUP_SIZE,
    DELIVERY_LIMIT,
    CONSUMER_TIMEOUT,
    LEADER_LOCATOR,
    WITHOUT_EFFECT, /* from here on */
};

enum { CLASSIC = 1, QUORUM = 2, BOTH = CLASSIC | QUORUM };
enum form { INTEGER, NATURAL, POSITIVE, NAME, CHOICE, TRUTH };

static const struct row {
    const char *name;
    unsigned types; /* of the queues that accept it */
    enum form form;
    int64_t most;      /* 0: any */
    const char *error; /* above `most`, or for another choice */
    const char *choices[3];
} rows[] = {
    [EXPIRES] = {"x-expires", BOTH, POSITIVE, EXPIRY_MS_MAX, .error = "value_too_large"},
    [MESSAGE_TTL] = {"x-message-ttl", BOTH, NATURAL, EXPIRY_MS_MAX, .error = "value_too_large"},
    [DEAD_EXCHANGE] = {"x-dead-letter-exchange", BOTH, .form = NAME},
    [DEAD_KEY] = {"x-dead-letter-routing-key", BOTH, .form = NAME},
    [DEAD_STRATEGY] =
        {"x-dead-letter-strategy", QUORUM, CHOICE, 0, "invalid_dlx_strategy", {"at-most-once", "at-least-once"}},
    [MAX_LENGTH] = {"x-max-length", BOTH, .form = NATURAL},
    [MAX_BYTES] = {"x-max-length-bytes", BOTH, .form = NATURAL},
    [MAX_PRIORITY] = {"x-max-priority", CLASSIC, NATURAL, UINT8_MAX, .error = "max_value_exceeded"},
    [OVERFLOWS] =
        {"x-overflow", BOTH, CHOICE, 0, "invalid_overflow", {"drop-head", "reject-publish", "reject-publish-dlx"}},
    [SINGLE_ACTIVE] = {"x-single-active-consumer", BOTH, .form = TRUTH},
    [QUEUE_TYPE] = {"x-queue-type", BOTH, .form = NAME},
    [GROUP_SIZE] = {"x-quorum-initial-group-size", QUORUM, .form = POSITIVE},
    [DELIVERY_LIMIT] = {"x-delivery-limit", QUORUM, .form = INTEGER},
    [CONSUMER_TIMEOUT] = {"x-consumer-timeout", BOTH, POSITIVE, EXPIRY_MS_MAX, .error = "value_too_large"},
    [LEADER_LOCATOR] = {"x-queue-leader-locator", BOTH, .form = NAME},
    [WITHOUT_EFFECT] = {"x-queue-master-locator", CLASSIC, .form = NAME},
    {"x-queue-mode", CLASSIC, .form = NAME},
    {"x-queue-version", CLASSIC, .form = NATURAL},
    {"x-max-in-memory-length", QUORUM, .form = NATURAL},
    {"x-max-in-memory-bytes", QUORUM, .form = NATURAL},
    {.name = "x-max-age"},
    {.name = "x-stream-max-segment-size-bytes"},
    {.name = "x-initial-cluster-size"},
};
#define ROWS G_N_ELEMENTS(rows)

/* Returns the flaw of the value, or NULL. The number of a choice is its index. */
static const char *value_read(amqp_pool_t *pool, const struct row *row, const amqp_field_value_t *value,
                              int64_t *ret_number)
{
    if (row->form <= POSITIVE) {
        if (!field_is_integer(value, ret_number))
            return codec_printf(pool, "\"expected integer, got %s\"", field_type_name(value));
        if (row->form != INTEGER && *ret_number < (row->form == POSITIVE))
            return codec_printf(pool, "{value_%s,%" PRId64 "}", *ret_number < 0 ? "negative" : "zero", *ret_number);
        bool too_large = row->most != 0 && *ret_number > row->most;
        return too_large ? codec_printf(pool, "{%s,%" PRId64 "}", row->error, *ret_number) : NULL;
    }
    if (value->kind != (row->form == TRUTH ? AMQP_FIELD_KIND_BOOLEAN : AMQP_FIELD_KIND_UTF8))
        return codec_printf(pool, "{unacceptable_type,%s}", field_type_name(value));
    if (row->form == NAME)
        return field_is_name(value) ? NULL : "\"expected at most 255 bytes of UTF-8\"";
    for (size_t i = 0; i < G_N_ELEMENTS(row->choices) && row->choices[i] != NULL; i++) {
        *ret_number = (int64_t)i;
        if (field_spells(value, row->choices[i]))
            return NULL;
    }
    return row->error;
}

static bool refuse_value(struct channel *channel, const struct named_queue *queue, size_t argument, const char *flaw)
{
    return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid arg '%s' for " THE_QUEUE ": %s", rows[argument].name,
                  queue->target.name, host_of(channel)->name, flaw);
}

static bool argument_apply(struct channel *channel, struct named_queue *queue, size_t argument,
                           const amqp_field_value_t *value)
{
    struct queue_rules *rules = &queue->wish.config.rules;
    int64_t number = 0;
    const char *flaw = value_read(pool_of(channel), &rows[argument], value, &number);
    if (flaw != NULL)
        return refuse_value(channel, queue, argument, flaw);
    switch (argument) {
    case EXPIRES:
        queue->expires_ns = number * MILLISECOND_NS;
        break;
    case MESSAGE_TTL:
        rules->has_ttl = 1;
        rules->ttl_ns = number * MILLISECOND_NS;
        break;
    case DEAD_EXCHANGE:
        queue->dead_exchange = codec_text(pool_of(channel), value->value.bytes);
        rules->dead_letters = MAX(rules->dead_letters, DEAD_LETTERS_AT_MOST_ONCE);
        break;
    case DEAD_KEY:
        queue->dead_key = codec_text(pool_of(channel), value->value.bytes);
        return queue->dead_exchange != NULL || refuse_value(channel, queue, argument, "routing_key_but_no_dlx_defined");
    case DEAD_STRATEGY:
        rules->dead_letters = queue->dead_exchange == NULL ? 0 : (uint8_t)(DEAD_LETTERS_AT_MOST_ONCE + number);
        break;
    case MAX_LENGTH:
        rules->has_max_length = 1;
        rules->max_length = (uint64_t)number;
        break;
    case MAX_BYTES:
        rules->has_max_bytes = 1;
        rules->max_bytes = (uint64_t)number;
        break;
    case MAX_PRIORITY:
        rules->max_priority = (uint8_t)number;
        break;
    case OVERFLOWS:
        rules->overflow = (uint8_t)number;
        break;
    case SINGLE_ACTIVE:
        rules->single_active = field_is_true(value);
        break;
    case GROUP_SIZE:
        queue->wish.replicas = (uint16_t)MIN(MIN(number, REPLICAS_MAX), gateway_of(channel)->scenario->node_count);
        break;
    case DELIVERY_LIMIT:
        if (number == 0 || number > DELIVERY_LIMIT_MAX)
            return refuse(channel, AMQP_NOT_IMPLEMENTED, "crashq takes an x-delivery-limit from 1 to %d, or -1",
                          DELIVERY_LIMIT_MAX);
        if (number < 0)
            note_once(gateway_of(channel), channel->link,
                      "without a delivery limit, RabbitMQ puts requeued messages at the back, but crashq at the front");
        queue->wish.config.delivery_limit = (uint16_t)MAX(number, 0);
        break;
    case CONSUMER_TIMEOUT:
        rules->consumer_timeout_ns = number * MILLISECOND_NS;
        break;
    default:
        break;
    }
    return true;
}

static void unused_note(struct channel *channel, const amqp_table_t *arguments)
{
    amqp_table_t unused = *arguments;
    for (size_t i = 0; i < WITHOUT_EFFECT; i++)
        if (i != LEADER_LOCATOR || field_spells(field_named(arguments, rows[i].name), "client-local"))
            field_remove(pool_of(channel), &unused, rows[i].name);
    note_unused(channel, "a queue", &unused, NULL);
}

/* ---- a new queue ---- */

static bool type_apply(struct channel *channel, struct named_queue *queue, const amqp_field_value_t *type)
{
    const struct gateway *gateway = gateway_of(channel);
    struct queue_config *config = &queue->wish.config;
    queue->wish.quorum = field_spells(type, "quorum");
    if (field_spells(type, "stream"))
        return refuse(channel, AMQP_NOT_IMPLEMENTED, "crashq has no streams");
    if (type != NULL && !queue->wish.quorum && !field_spells(type, "classic"))
        return refuse_value(
            channel, queue, QUEUE_TYPE,
            codec_printf(pool_of(channel), "\"unsupported queue type '%s'\"", field_shown(pool_of(channel), type)));
    config->delivery_limit = queue->wish.quorum ? 20 : 0;
    config->rules = (struct queue_rules){.consumer_timeout_ns = 1800 * SECOND_NS,
                                         .consumer_tick_ns = 60 * SECOND_NS,
                                         .counted_requeues = COUNTS_ALL,
                                         .fair_priorities = queue->wish.quorum};
    if (gateway->hooks.queue_defaults != NULL)
        gateway->hooks.queue_defaults(gateway->host, &queue->wish);
    return true;
}

/* RabbitMQ only logs these two changes (rabbit_quorum_queue.erl: overflow, dlh). */
static bool quorum_complete(struct channel *channel, struct named_queue *queue, const amqp_table_t *arguments)
{
    struct queue_rules *rules = &queue->wish.config.rules;
    const char *property = queue->auto_delete     ? "auto-delete"
                           : queue->owner != NULL ? "exclusive-owner"
                                                  : "non-durable";
    if (queue->auto_delete || !queue->wish.config.durable)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid property '%s' for " THE_QUEUE, property,
                      queue->target.name, host_of(channel)->name);
    if (rules->overflow == OVERFLOW_REJECT_DEAD_LETTER) {
        rules->overflow = OVERFLOW_DROP_HEAD;
        note_once(gateway_of(channel), channel->link,
                  "a quorum queue with x-overflow 'reject-publish-dlx' uses 'drop-head', as in RabbitMQ");
    }
    if (field_spells(field_named(arguments, rows[DEAD_STRATEGY].name), "at-least-once") &&
        (rules->overflow == OVERFLOW_DROP_HEAD || queue->dead_exchange == NULL)) {
        rules->dead_letters = MIN(rules->dead_letters, DEAD_LETTERS_AT_MOST_ONCE);
        note_once(gateway_of(channel), channel->link,
                  "'at-least-once' has no effect without x-dead-letter-exchange and x-overflow 'reject-publish', as in "
                  "RabbitMQ");
    }
    return true;
}

static bool row_fits(size_t argument, const struct named_queue *queue)
{
    return rows[argument].types & (queue->wish.quorum ? QUORUM : CLASSIC);
}

bool arguments_apply(struct channel *channel, struct named_queue *pattern, const amqp_table_t *arguments)
{
    const amqp_field_value_t *exchange = field_named(arguments, rows[DEAD_EXCHANGE].name);
    if (exchange != NULL && exchange->kind != AMQP_FIELD_KIND_UTF8)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid type '%s' for arg '%s' in " THE_QUEUE,
                      field_type_name(exchange), rows[DEAD_EXCHANGE].name, pattern->target.name,
                      host_of(channel)->name);
    if (!type_apply(channel, pattern, field_named(arguments, rows[QUEUE_TYPE].name)))
        return false;
    for (size_t i = 0; i < ROWS; i++) {
        const amqp_field_value_t *value = field_named(arguments, rows[i].name);
        if (value != NULL && row_fits(i, pattern) && !argument_apply(channel, pattern, i, value))
            return false;
    }
    for (size_t i = 0; i < ROWS; i++)
        if (field_named(arguments, rows[i].name) != NULL && !row_fits(i, pattern))
            return refuse(channel, AMQP_PRECONDITION_FAILED,
                          "invalid arg '%s' for " THE_QUEUE " of queue type rabbit_%s_queue", rows[i].name,
                          pattern->target.name, host_of(channel)->name, pattern->wish.quorum ? "quorum" : "classic");
    if (gateway_of(channel)->dialect.denies_deprecated && field_named(arguments, rows[WITHOUT_EFFECT].name) != NULL)
        return refuse_deprecated(channel, "queue_master_locator");
    unused_note(channel, arguments);
    return !pattern->wish.quorum || quorum_complete(channel, pattern, arguments);
}

/* ---- a queue that exists ---- */

static amqp_table_t known_of(amqp_pool_t *pool, const amqp_table_t *arguments)
{
    amqp_table_t known = {0};
    field_put(pool, &known, rows[QUEUE_TYPE].name, field_of_text("classic"));
    for (size_t i = 0; i < ROWS; i++)
        if (field_named(arguments, rows[i].name) != NULL)
            field_put(pool, &known, rows[i].name, *field_named(arguments, rows[i].name));
    return known;
}

GBytes *arguments_kept(amqp_pool_t *pool, const amqp_table_t *arguments)
{
    return fields_keep(pool, known_of(pool, arguments));
}

static bool rules_are_equal(const struct named_queue *a, const struct named_queue *b)
{
    return memcmp(&a->wish.config.rules, &b->wish.config.rules, sizeof a->wish.config.rules) == 0 &&
           a->wish.config.delivery_limit == b->wish.config.delivery_limit && a->wish.replicas == b->wish.replicas &&
           a->expires_ns == b->expires_ns && g_strcmp0(a->dead_exchange, b->dead_exchange) == 0 &&
           g_strcmp0(a->dead_key, b->dead_key) == 0;
}

static bool scenario_agrees(struct channel *channel, const struct named_queue *queue, const amqp_table_t *arguments)
{
    for (size_t i = 0; i < WITHOUT_EFFECT; i++) {
        const amqp_field_value_t *value = field_named(arguments, rows[i].name);
        struct named_queue wanted = *queue;
        if (value == NULL)
            continue;
        if (!argument_apply(channel, &wanted, i, value))
            return false;
        if (!rules_are_equal(&wanted, queue) ||
            (i == QUEUE_TYPE && !field_spells(value, queue->wish.quorum ? "quorum" : "classic")))
            return refuse(channel, AMQP_PRECONDITION_FAILED,
                          "inequivalent arg '%s' for " THE_QUEUE ": received '%s' but the scenario differs. Change the "
                          "queue there, or remove it from the scenario",
                          rows[i].name, queue->target.name, host_of(channel)->name,
                          field_shown(pool_of(channel), value));
    }
    return true;
}

/* The row that is compared in this turn. A quorum queue of RabbitMQ has an order of its own (capabilities/0). */
static size_t row_in_turn(const struct named_queue *queue, size_t turn)
{
    static const uint8_t of_quorum[] = {DEAD_EXCHANGE, DEAD_KEY,       DEAD_STRATEGY, EXPIRES,       MAX_LENGTH,
                                        MAX_BYTES,     MAX_PRIORITY,   OVERFLOWS,     SINGLE_ACTIVE, QUEUE_TYPE,
                                        GROUP_SIZE,    DELIVERY_LIMIT, MESSAGE_TTL};
    static_assert(sizeof of_quorum == CONSUMER_TIMEOUT, "the same rows");
    return queue->wish.quorum && turn < sizeof of_quorum ? of_quorum[turn] : turn;
}

bool arguments_agree(struct channel *channel, const struct named_queue *queue, const amqp_table_t *arguments)
{
    unused_note(channel, arguments);
    if (queue->arguments == NULL)
        return scenario_agrees(channel, queue, arguments);
    amqp_pool_t *pool = pool_of(channel);
    const char *subject = codec_printf(pool, THE_QUEUE, queue->target.name, host_of(channel)->name);
    amqp_table_t received = known_of(pool, arguments), current = fields_kept(pool, queue->arguments);
    for (size_t turn = 0; turn < ROWS; turn++) {
        size_t i = row_in_turn(queue, turn);
        const amqp_field_value_t *value = field_named(&received, rows[i].name),
                                 *old = field_named(&current, rows[i].name);
        bool compared = row_fits(i, queue) && i != CONSUMER_TIMEOUT;
        if (compared && !demand_same(channel, subject, rows[i].name, value, old))
            return false;
        if (!compared && value != NULL &&
            (old == NULL || strcmp(field_shown(pool, value), field_shown(pool, old)) != 0))
            note_once(gateway_of(channel), channel->link,
                      "the argument '%s' has no effect on a queue that exists, as in RabbitMQ", rows[i].name);
    }
    return true;
}
