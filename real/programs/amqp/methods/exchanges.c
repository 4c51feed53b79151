/* Handles exchange.declare and delete, and the binding and unbinding of exchanges and queues, in the AMQP server of
 * `crashq serve`. */
#include "real/programs/amqp/internal.h"

#define ALTERNATE "alternate-exchange"

const char *const exchange_type_names[EXCHANGE_HEADERS + 1] = {[EXCHANGE_DIRECT] = "direct",
                                                               [EXCHANGE_FANOUT] = "fanout",
                                                               [EXCHANGE_TOPIC] = "topic",
                                                               [EXCHANGE_HEADERS] = "headers"};

static bool is_not_default(struct channel *channel, const char *name)
{
    return *name != '\0' || refuse(channel, AMQP_ACCESS_REFUSED, "operation not permitted on the default exchange");
}

/* A scenario does not say whether an exchange is durable, and acts like a policy for its alternate. */
static bool exchange_is_equivalent(struct channel *channel, const struct named_exchange *exchange,
                                   const struct named_exchange *wanted, const amqp_field_value_t *alternate)
{
    const char *subject = codec_printf(pool_of(channel), THE_EXCHANGE, exchange->target.name, host_of(channel)->name);
    amqp_field_value_t type = field_of_text(exchange_type_names[wanted->type]),
                       old_type = field_of_text(exchange_type_names[exchange->type]);
    amqp_field_value_t old_alternate = field_of_text(exchange->alternate != NULL ? exchange->alternate : "");
    bool of_scenario = exchange->target.of_scenario;
    return demand_same(channel, subject, "type", &type, &old_type) &&
           (of_scenario || demand_same_flag(channel, subject, "durable", wanted->durable, exchange->durable)) &&
           demand_same_flag(channel, subject, "auto_delete", wanted->auto_delete, exchange->auto_delete) &&
           demand_same_flag(channel, subject, "internal", wanted->internal, exchange->internal) &&
           ((of_scenario && alternate == NULL) ||
            demand_same(channel, subject, ALTERNATE, alternate, exchange->alternate != NULL ? &old_alternate : NULL));
}

static bool exchange_declare(struct channel *channel, const amqp_exchange_declare_t *declare)
{
    char *name = name_declared(channel, declare->exchange);
    const struct named_exchange *exchange = directory_exchange(host_of(channel), name);
    const amqp_field_value_t *alternate = field_named(&declare->arguments, ALTERNATE);
    struct named_exchange wanted = {.target = {.host = host_of(channel), .name = name},
                                    .durable = declare->durable,
                                    .auto_delete = declare->auto_delete,
                                    .internal = declare->internal};
    if (declare->passive)
        return exchange != NULL ? is_not_default(channel, name) : refuse_missing(channel, name, true);
    while (!bytes_spell(declare->type, exchange_type_names[wanted.type]))
        if (++wanted.type == G_N_ELEMENTS(exchange_type_names))
            return refuse(channel, gateway_of(channel)->dialect.unknown_type_error, "unknown exchange type '%s'",
                          codec_text(pool_of(channel), declare->type));
    if (!is_not_default(channel, name) || !access_exchange(channel, RIGHT_CONFIGURE, name))
        return false;
    note_unused(channel, "an exchange", &declare->arguments, ALTERNATE);
    if (exchange != NULL)
        return exchange_is_equivalent(channel, exchange, &wanted, alternate);
    if (g_str_has_prefix(name, "amq."))
        return refuse(channel, AMQP_ACCESS_REFUSED, "exchange name '%s' contains reserved prefix 'amq.*'", name);
    if (alternate != NULL && !field_is_name(alternate))
        return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid type '%s' for arg '" ALTERNATE "' in " THE_EXCHANGE,
                      field_type_name(alternate), name, host_of(channel)->name);
    wanted.alternate = alternate == NULL ? NULL : codec_text(pool_of(channel), alternate->value.bytes);
    if (wanted.alternate != NULL &&
        (!access_exchange(channel, RIGHT_READ, name) || !access_exchange(channel, RIGHT_WRITE, wanted.alternate)))
        return false;
    return directory_add_exchange(directory_of(channel), &wanted) != NULL || refuse_for_room(channel);
}

void on_exchange_declare(struct channel *channel, const void *arguments)
{
    const amqp_exchange_declare_t *declare = arguments;
    if (exchange_declare(channel, declare) && !declare->nowait)
        reply(channel, AMQP_EXCHANGE_DECLARE_OK_METHOD, NULL);
}

static bool exchange_delete(struct channel *channel, const char *name, bool if_unused)
{
    struct named_exchange *exchange = directory_exchange(host_of(channel), name);
    if (g_str_has_prefix(name, "amq."))
        return refuse(channel, AMQP_ACCESS_REFUSED, "deletion of system " THE_EXCHANGE " not allowed", name,
                      host_of(channel)->name);
    if (!access_exchange(channel, RIGHT_CONFIGURE, name))
        return false;
    if (exchange != NULL && if_unused && exchange->leaving.length > 0)
        return refuse(channel, AMQP_PRECONDITION_FAILED, THE_EXCHANGE " in use", name, host_of(channel)->name);
    if (exchange != NULL)
        directory_delete_exchange(directory_of(channel), exchange);
    return true;
}

void on_exchange_delete(struct channel *channel, const void *arguments)
{
    const amqp_exchange_delete_t *deletion = arguments;
    const char *name = name_declared(channel, deletion->exchange);
    if (is_not_default(channel, name) && exchange_delete(channel, name, deletion->if_unused) && !deletion->nowait)
        reply(channel, AMQP_EXCHANGE_DELETE_OK_METHOD, NULL);
}

/* ---- bindings ---- */

struct binding_wish {
    amqp_bytes_t from, to, key;
    amqp_table_t arguments;
    bool to_exchange, removes;
};

static bool binding_is_valid(struct channel *channel, const struct named_exchange *from, const amqp_table_t *arguments)
{
    if (arguments->num_entries > ROUTING_FIELDS_MAX)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "crashq takes at most %d arguments in a binding",
                      ROUTING_FIELDS_MAX);
    if (from->type != EXCHANGE_HEADERS)
        note_unused(channel, "a binding to an exchange that is not of type 'headers'", arguments, NULL);
    return from->type != EXCHANGE_HEADERS || directory_match(arguments) >= 0 ||
           refuse(channel, AMQP_PRECONDITION_FAILED,
                  "Invalid x-match field value <<\"%s\">>; expected all, any, all-with-x, or any-with-x",
                  field_shown(pool_of(channel), field_named(arguments, "x-match")));
}

/* It is no error to remove a binding that does not exist. */
static bool binding_change(struct channel *channel, struct binding_wish wish)
{
    struct directory *directory = directory_of(channel);
    const char *source = name_declared(channel, wish.from);
    const char *name = wish.to_exchange ? name_declared(channel, wish.to) : queues_name(channel, wish.to);
    if (name == NULL || !is_not_default(channel, source) || (wish.to_exchange && !is_not_default(channel, name)))
        return false;
    if (!(wish.to_exchange ? access_exchange : access_queue)(channel, RIGHT_WRITE, name) ||
        !access_exchange(channel, RIGHT_READ, source))
        return false;
    if (wish.to.len == 0 && wish.key.len == 0)
        wish.key = amqp_cstring_bytes(name);
    struct named_exchange *from = directory_exchange(host_of(channel), source);
    struct named_queue *queue = wish.to_exchange ? NULL : directory_queue(host_of(channel), name);
    struct target *to =
        wish.to_exchange ? (struct target *)directory_exchange(host_of(channel), name) : (struct target *)queue;
    if (wish.removes &&
        (from == NULL || to == NULL || !directory_binds(directory, from, to, wish.key, &wish.arguments)))
        return true;
    if (from == NULL)
        return refuse_missing(channel, source, true);
    if (to == NULL)
        return refuse_missing(channel, name, wish.to_exchange);
    if ((!wish.removes && !binding_is_valid(channel, from, &wish.arguments)) ||
        (queue != NULL && !queues_may_use(channel, queue)))
        return false;
    if (wish.removes)
        directory_unbind(directory, from, to, wish.key, &wish.arguments);
    return wish.removes || directory_bind(directory, from, to, wish.key, &wish.arguments) || refuse_for_room(channel);
}

void on_exchange_bind(struct channel *channel, const void *arguments)
{
    const amqp_exchange_bind_t *bind = arguments;
    struct binding_wish wish = {bind->source, bind->destination, bind->routing_key, bind->arguments,
                                .to_exchange = true};
    if (binding_change(channel, wish) && !bind->nowait)
        reply(channel, AMQP_EXCHANGE_BIND_OK_METHOD, NULL);
}

void on_exchange_unbind(struct channel *channel, const void *arguments)
{
    const amqp_exchange_unbind_t *unbind = arguments;
    struct binding_wish wish = {unbind->source,    unbind->destination, unbind->routing_key,
                                unbind->arguments, .to_exchange = true, .removes = true};
    if (binding_change(channel, wish) && !unbind->nowait)
        reply(channel, AMQP_EXCHANGE_UNBIND_OK_METHOD, NULL);
}

void on_queue_bind(struct channel *channel, const void *arguments)
{
    const amqp_queue_bind_t *bind = arguments;
    struct binding_wish wish = {bind->exchange, bind->queue, bind->routing_key, .arguments = bind->arguments};
    if (binding_change(channel, wish) && !bind->nowait)
        reply(channel, AMQP_QUEUE_BIND_OK_METHOD, NULL);
}

void on_queue_unbind(struct channel *channel, const void *arguments)
{
    const amqp_queue_unbind_t *unbind = arguments;
    struct binding_wish wish = {unbind->exchange, unbind->queue, unbind->routing_key, unbind->arguments,
                                .removes = true};
    if (binding_change(channel, wish))
        reply(channel, AMQP_QUEUE_UNBIND_OK_METHOD, NULL);
}
