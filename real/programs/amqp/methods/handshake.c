/* Opens and closes client connections in the AMQP server of `crashq serve`: protocol header, login, negotiation of
 * limits, and close. These methods, the AMQP class `connection`, use channel 0. */
#include <string.h>

#include "real/programs/amqp/admin.h"
#include "real/programs/amqp/encoding/protocol_names.h"
#include "real/programs/amqp/internal.h"
#include "sim/scenario/version.h"

static amqp_table_t server_properties(amqp_pool_t *pool, const char *version)
{
    static const char *const names[] = {
        "publisher_confirms",           "exchange_exchange_bindings", "basic.nack",
        "consumer_cancel_notify",       "connection.blocked",         "consumer_priorities",
        "authentication_failure_close", "per_consumer_qos",           "direct_reply_to"};
    amqp_table_t capabilities = {0}, properties = {0};
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++)
        field_put(pool, &capabilities, names[i], field_of_bool(true));
    field_put(pool, &properties, "capabilities", (amqp_field_value_t){AMQP_FIELD_KIND_TABLE, {.table = capabilities}});
    /* Clients such as Celery choose their behaviour by these two, and must behave as they do in production. */
    field_put(pool, &properties, "product", field_of_text("RabbitMQ"));
    field_put(pool, &properties, "version", field_of_text(version));
    field_put(pool, &properties, "cluster_name", field_of_text("crashq"));
    field_put(pool, &properties, "platform", field_of_text("crashq " CRASHQ_VERSION));
    field_put(pool, &properties, "information", field_of_text("This is crashq, a test broker that imitates RabbitMQ."));
    return properties;
}

/* The first 8 bytes of a client tell some other protocols. That of NATS waits for the server. */
static const char *other_protocol(const uint8_t *bytes)
{
    if (memcmp(bytes, "AMQP", 4) == 0 && memcmp(bytes + 5, "\1\0", 3) == 0)
        return PROTOCOL_AMQP_1;
    if (bytes[0] == 0x10 && memmem(bytes + 2, 6, "MQ", 2) != NULL)
        return PROTOCOL_MQTT;
    if (memcmp(bytes, "CONNECT", 7) == 0 ? bytes[7] != ' ' : memcmp(bytes, "STOMP", 5) == 0)
        return PROTOCOL_STOMP;
    if (bytes[0] == '*' && g_ascii_isdigit(bytes[1]))
        return PROTOCOL_REDIS;
    if (memcmp(bytes, "\0", 2) == 0 && memcmp(bytes + 4, "\0\x12", 3) == 0) /* a length, and ApiVersions */
        return PROTOCOL_KAFKA;
    return NULL;
}

static void protocol_reject(struct link *link, const char *protocol)
{
    g_autofree char *reason = protocol != NULL ? g_strdup_printf("the client speaks %s, and not AMQP 0-9-1", protocol)
                                               : g_strdup("the client does not speak AMQP 0-9-1 without TLS");
    if (protocol != NULL && link->gateway->hooks.recognised != NULL)
        link->gateway->hooks.recognised(link->gateway->host, protocol);
    link_hang_up(link, LINK_REFUSED, g_intern_string(reason));
}

size_t handshake_begin(struct link *link, const uint8_t *bytes, size_t count)
{
    static const uint8_t header[] = {'A', 'M', 'Q', 'P', 0, 0, 9, 1}, of_0_9[] = {'A', 'M', 'Q', 'P', 1, 1, 0, 9};
    if (count < sizeof header)
        return 0;
    if (memcmp(bytes, header, sizeof header) != 0 && memcmp(bytes, of_0_9, sizeof of_0_9) != 0) {
        g_byte_array_append(link->output.bytes, header, sizeof header);
        protocol_reject(link, other_protocol(bytes));
        return count;
    }
    recycle_amqp_pool(&link->gateway->pool);
    reply(link_channel(link, 0), AMQP_CONNECTION_START_METHOD,
          &(amqp_connection_start_t){0, 9, server_properties(&link->gateway->pool, link->gateway->dialect.version),
                                     amqp_cstring_bytes("PLAIN AMQPLAIN"), amqp_cstring_bytes("en_US")});
    link->phase = AWAITS_START_OK;
    return sizeof header;
}

struct credentials {
    const char *user; /* NULL: the response is malformed */
    amqp_bytes_t password;
};

/* RFC 4616: an identity, the user and the password, with a NUL between them. */
static struct credentials plain_read(amqp_bytes_t response)
{
    char *start = response.bytes, *end = start + response.len;
    char *user = memchr(start, '\0', response.len);
    char *password = user == NULL ? NULL : memchr(user + 1, '\0', (size_t)(end - user - 1));
    if (password == NULL)
        return (struct credentials){0};
    return (struct credentials){user + 1, {(size_t)(end - password - 1), password + 1}};
}

static struct credentials amqplain_read(amqp_pool_t *pool, amqp_bytes_t response)
{
    amqp_table_t fields;
    if (!codec_read_fields(pool, response, &fields))
        return (struct credentials){0};
    const amqp_field_value_t *user = field_named(&fields, "LOGIN"), *password = field_named(&fields, "PASSWORD");
    if (user == NULL || !field_is_name(user) || password == NULL || password->kind != AMQP_FIELD_KIND_UTF8)
        return (struct credentials){0};
    return (struct credentials){field_shown(pool, user), password->value.bytes};
}

static bool stranger_admit(struct accounts *accounts, const char *name)
{
    return accounts_user(accounts, name) != NULL ||
           (accounts_name_is_valid(name) &&
            accounts_put_user(accounts, name, &(struct password_hash){.algorithm = G_CHECKSUM_SHA256},
                              (const char *[]){NULL}) != NULL);
}

static bool link_logs_in(struct link *link, struct credentials given)
{
    struct gateway *gateway = link->gateway;
    if (accounts_log_in(gateway->accounts, given.user, given.password) != NULL ||
        (gateway->accounts->admits_all && stranger_admit(gateway->accounts, given.user)))
        link->user = g_strdup(given.user);
    else if (accounts_user(gateway->accounts, given.user) != NULL)
        note_once(gateway, link, "the password of the user '%s' is wrong. To change it, add --user %s:PASSWORD",
                  given.user, given.user);
    else
        note_once(gateway, link, "there is no user '%.255s'. To permit this login, add --user %.255s:PASSWORD",
                  given.user, given.user);
    return link->user != NULL;
}

static bool client_can(const amqp_connection_start_ok_t *start, const char *capability)
{
    const amqp_field_value_t *all = field_named(&start->client_properties, "capabilities");
    return all != NULL && all->kind == AMQP_FIELD_KIND_TABLE &&
           field_is_true(field_named(&all->value.table, capability));
}

void on_connection_start_ok(struct channel *channel, const void *arguments)
{
    const amqp_connection_start_ok_t *start = arguments;
    struct link *link = channel->link;
    const amqp_field_value_t *name = field_named(&start->client_properties, "connection_name");
    bool plain = bytes_spell(start->mechanism, "PLAIN");
    struct credentials given = plain ? plain_read(start->response) : amqplain_read(pool_of(channel), start->response);
    if (!plain && !bytes_spell(start->mechanism, "AMQPLAIN")) {
        link_hang_up(link, LINK_REFUSED, "the client logs in with neither PLAIN nor AMQPLAIN");
    } else if (given.user == NULL) { /* RabbitMQ also stays silent for some seconds */
        note_once(link->gateway, link, "closed a connection: its login has no user and password");
        link->awaits_close_ok = true;
        link_leave(link, LINK_REFUSED);
    } else if (link_logs_in(link, given)) {
        link->name = name != NULL && field_is_name(name) ? g_strdup(field_shown(pool_of(channel), name)) : NULL;
        link->mechanism = plain ? "PLAIN" : "AMQPLAIN";
        link->properties = fields_keep(pool_of(channel), start->client_properties);
        if (g_bytes_get_size(link->properties) > PROPERTIES_BYTES_MAX)
            g_clear_pointer(&link->properties, g_bytes_unref);
        link->hears_cancels = client_can(start, "consumer_cancel_notify");
        link->hears_blocks = client_can(start, "connection.blocked");
        link->phase = AWAITS_TUNE_OK;
        reply(channel, AMQP_CONNECTION_TUNE_METHOD,
              &(amqp_connection_tune_t){CHANNELS_MAX, FRAME_BYTES_MAX, link->gateway->dialect.heartbeat_s});
    } else if (client_can(start, "authentication_failure_close")) {
        channel->pending.method = 0;
        refuse(channel, AMQP_ACCESS_REFUSED,
               "Login was refused using authentication mechanism %s. For details see the broker logfile.",
               plain ? "PLAIN" : "AMQPLAIN");
    } else {
        link_hang_up(link, LINK_REFUSED, "the user or the password is wrong");
    }
}

static bool limit_agrees(struct channel *channel, const char *name, uint32_t value, uint32_t least, uint32_t most)
{
    if (value == 0 || value > most)
        return refuse(channel, AMQP_NOT_ALLOWED, "negotiated %s = %u%s is higher than the maximum allowed value (%u)",
                      name, value, value == 0 ? " (no limit)" : "", most);
    return value >= least ||
           refuse(channel, AMQP_NOT_ALLOWED, "negotiated %s = %u is lower than the minimum allowed value (%u)", name,
                  value, least);
}

void on_connection_tune_ok(struct channel *channel, const void *arguments)
{
    const amqp_connection_tune_ok_t *tune = arguments;
    struct link *link = channel->link;
    if (!limit_agrees(channel, "frame_max", tune->frame_max, link->gateway->dialect.frame_bytes_min, FRAME_BYTES_MAX) ||
        !limit_agrees(channel, "channel_max", tune->channel_max, 1, CHANNELS_MAX))
        return;
    link->frame_bytes = tune->frame_max;
    link->channels_max = tune->channel_max;
    link->heartbeat_ns = tune->heartbeat * SECOND_NS;
    link->phase = AWAITS_OPEN;
}

static void host_provide(const struct link *link, const char *name)
{
    struct gateway *gateway = link->gateway;
    struct user *user = accounts_user(gateway->accounts, link->user);
    if (!accounts_name_is_valid(name))
        return;
    bool exists = directory_host(&gateway->directory, name) != NULL || gateway_add_host(gateway, name) != NULL;
    if (exists && user != NULL && user_permission(user, name) == NULL)
        accounts_permit(gateway->accounts, user, name, NULL);
}

/* NULL: it has refused the command. */
static struct virtual_host *host_entered(struct channel *channel, const char *name)
{
    struct link *link = channel->link;
    if (link->gateway->accounts->admits_all)
        host_provide(link, name);
    struct virtual_host *host = directory_host(directory_of(channel), name);
    if (host == NULL) {
        refuse(channel, AMQP_NOT_ALLOWED, "vhost %s not found", name);
        if (*name == '\0')
            note_once(link->gateway, link, "the client names no virtual host. End its URL with /%%2F for '/'");
        else
            note_once(link->gateway, link, "there is no virtual host '%s'. To create it, add --vhost %s", name, name);
    } else if (user_permission(accounts_user(link->gateway->accounts, link->user), name) == NULL) {
        refuse(channel, AMQP_NOT_ALLOWED, "access to vhost '%s' refused for user '%s'", name, link->user);
        note_once(link->gateway, link, "to permit this, give the user '%s' permissions for '%s' in the definitions",
                  link->user, name);
        return NULL;
    }
    return host;
}

void on_connection_open(struct channel *channel, const void *arguments)
{
    const amqp_connection_open_t *open = arguments;
    struct link *link = channel->link;
    struct virtual_host *host = host_entered(channel, codec_text(pool_of(channel), open->virtual_host));
    if (host == NULL)
        return;
    link->host = g_rc_box_acquire(host);
    link->opened_s = link->gateway->wall_s;
    link->phase = LINK_RUNS;
    link->due_ns = 0;
    link->gateway->hooks.opened(link->gateway->host, link->socket, link->name);
    reply(channel, AMQP_CONNECTION_OPEN_OK_METHOD, &(amqp_connection_open_ok_t){amqp_cstring_bytes("")});
}

void on_connection_close(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    link_leave(channel->link, LINK_CLOSED);
}

void on_connection_update_secret(struct channel *channel)
{
    uint8_t answer[] = {0, AMQP_CONNECTION_CLASS, 0, 71};
    note_once(gateway_of(channel), channel->link, "connection.update-secret has no effect in crashq");
    codec_write_packet(channel->link->output.bytes, (struct packet){AMQP_FRAME_METHOD, 0, {sizeof answer, answer}});
}

void handshake_force_close(struct link *link)
{
    link_channel(link, 0)->pending.method = 0;
    if (link->phase >= LINK_RUNS)
        refuse(link_channel(link, 0), AMQP_CONNECTION_FORCED, "%s", link->forced);
    else
        link_hang_up(link, LINK_REFUSED, link->forced);
}
