/* Sends replies and errors to the clients of the AMQP server of `crashq serve`, and warnings (notes) to its user.
 * Errors have the codes and texts of RabbitMQ 4.2. */
#include "real/programs/amqp/internal.h"

#include <inttypes.h>
#include <string.h>

#define NOTES_MAX 1000

static bool link_speaks(struct link *link)
{
    if (link->abandoned)
        return false;
    link->has_spoken = true;
    return link->phase < LINK_LEAVES || (link->phase == LINK_LEAVES && link->end != LINK_REFUSED);
}

void reply(struct channel *channel, amqp_method_number_t id, void *method)
{
    if (link_speaks(channel->link))
        codec_write_method(channel->link->output.bytes, channel->number, id, method);
}

void reply_content(struct channel *channel, amqp_bytes_t properties, amqp_bytes_t body)
{
    struct link *link = channel->link;
    if (link_speaks(link))
        codec_write_content(link->output.bytes, channel->number, properties, body, link->frame_bytes);
}

/* ---- notes ---- */

static void note(const struct gateway *gateway, const struct link *link, const char *text)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    g_autoptr(GString) line = g_string_new(NULL);
    for (const char *at = valid; *at != '\0'; at = g_utf8_next_char(at))
        g_string_append_unichar(line, g_unichar_isprint(g_utf8_get_char(at)) ? g_utf8_get_char(at) : '?');
    gateway->hooks.note(gateway->host, link == NULL ? NULL : link->socket, line->str);
}

void note_once(struct gateway *gateway, const struct link *link, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (g_hash_table_size(gateway->noted) == NOTES_MAX)
        g_hash_table_remove_all(gateway->noted);
    if (g_hash_table_add(gateway->noted, text))
        note(gateway, link, text);
}

void note_unused(struct channel *channel, const char *subject, const amqp_table_t *arguments, const char *used)
{
    for (int i = 0; i < arguments->num_entries; i++)
        if (used == NULL || !bytes_spell(arguments->entries[i].key, used))
            note_once(gateway_of(channel), channel->link, "the argument '%s' of %s has no effect in crashq",
                      codec_text(pool_of(channel), arguments->entries[i].key), subject);
}

/* ---- errors ---- */

/* A short string of whole characters. */
static char *error_text(uint16_t code, const char *reason)
{
    g_autofree char *whole = g_strdup_printf("%s - %s", amqp_constant_name(code) + strlen("AMQP_"), reason);
    char *text = g_utf8_make_valid(whole, -1);
    if (strlen(text) > UINT8_MAX)
        memcpy(g_utf8_prev_char(text + UINT8_MAX - 2), "...", sizeof "...");
    return text;
}

bool refuse(struct channel *channel, uint16_t code, const char *format, ...)
{
    struct link *link = channel->link;
    bool whole = channel->number == 0 || amqp_constant_is_hard_error(code);
    if (link->abandoned)
        channel->phase = CHANNEL_FAILED;
    if (link->abandoned || link->end == LINK_REFUSED || (!whole && channel->phase != CHANNEL_RUNS))
        return false;
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *reason = g_strdup_vprintf(format, arguments), *text = error_text(code, reason);
    va_end(arguments);
    if (link->phase == LINK_OPERATES) {
        channel->phase = CHANNEL_FAILED;
        channel->error = code;
        g_free(channel->error_text);
        channel->error_text = g_steal_pointer(&reason);
        return false;
    }
    note(link->gateway, link,
         codec_printf(pool_of(channel), "closed a %s: %u %s", whole ? "connection" : "channel", code, text));
    if (link->gateway->hooks.refused != NULL)
        link->gateway->hooks.refused(link->gateway->host, link->socket, whole ? 0 : channel->number, code,
                                     channel->pending.method);
    if (whole) {
        amqp_method_number_t method = channel->pending.method;
        reply(link_channel(link, 0), AMQP_CONNECTION_CLOSE_METHOD,
              &(amqp_connection_close_t){code, amqp_cstring_bytes(text), (uint16_t)(method >> 16), (uint16_t)method});
        link->awaits_close_ok = true;
        link_leave(link, LINK_REFUSED);
    } else {
        channel->error = code;
        channel->error_text = g_steal_pointer(&text);
        channel_shut(channel);
    }
    return false;
}

bool refuse_missing(struct channel *channel, const char *name, bool is_exchange)
{
    const struct gateway *gateway = gateway_of(channel);
    if (gateway->hooks.missed != NULL)
        gateway->hooks.missed(gateway->host, host_of(channel)->name, name, is_exchange);
    return refuse(channel, AMQP_NOT_FOUND, is_exchange ? "no " THE_EXCHANGE : "no " THE_QUEUE, name,
                  host_of(channel)->name);
}

bool refuse_for_room(struct channel *channel)
{
    return refuse(channel, AMQP_RESOURCE_ERROR, "crashq has no room for more queues, exchanges or bindings");
}

bool refuse_deprecated(struct channel *channel, const char *feature)
{
    return refuse(channel, AMQP_INTERNAL_ERROR,
                  "Feature `%s` is deprecated.\nBy default, this feature is not permitted anymore.\nThe feature will "
                  "be removed from a future major RabbitMQ version, regardless of the configuration; actual version "
                  "to be determined.\nTo continue using this feature when it is not permitted by default, set the "
                  "following parameter in your configuration",
                  feature);
}

static const char *value_described(amqp_pool_t *pool, const amqp_field_value_t *value, bool with_type)
{
    if (value == NULL)
        return "none";
    if (with_type)
        return codec_printf(pool, "the value '%s' of type '%s'", field_shown(pool, value), field_type_name(value));
    return codec_printf(pool, "'%s'", field_shown(pool, value));
}

bool demand_same(struct channel *channel, const char *subject, const char *name, const amqp_field_value_t *received,
                 const amqp_field_value_t *current)
{
    const char *given = value_described(pool_of(channel), received, current == NULL);
    const char *old = value_described(pool_of(channel), current, received == NULL);
    int64_t number;
    return (strcmp(given, old) == 0 && field_is_integer(received, &number) == field_is_integer(current, &number)) ||
           refuse(channel, AMQP_PRECONDITION_FAILED, "inequivalent arg '%s' for %s: received %s but current is %s",
                  name, subject, given, old);
}

bool demand_same_flag(struct channel *channel, const char *subject, const char *name, bool received, bool current)
{
    amqp_field_value_t given = field_of_bool(received), old = field_of_bool(current);
    return demand_same(channel, subject, name, &given, &old);
}

/* ---- names ---- */

char *name_declared(const struct channel *channel, amqp_bytes_t name)
{
    char *text = codec_text(pool_of(channel), name), *end = text;
    for (const char *at = text; *at != '\0'; at++)
        if (*at != '\n' && *at != '\r')
            *end++ = *at;
    *end = '\0';
    return text;
}

char *name_invented(const struct channel *channel, const char *prefix)
{
    return codec_printf(pool_of(channel), "%s%" PRIu64, prefix, ++gateway_of(channel)->names);
}
