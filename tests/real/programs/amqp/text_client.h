/* A client for tests. Its commands arrive together when it next listens, and it hears the replies as text. */
#ifndef CRASHQ_TESTS_TEXT_CLIENT_H
#define CRASHQ_TESTS_TEXT_CLIENT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/real/programs/amqp/fixture.h"

static struct fixture *fixture;
static int me;      /* the socket that speaks and listens */
static uint16_t on; /* its channel */
static amqp_pool_t pool;
static amqp_bytes_t last_properties;

#define B(text) amqp_cstring_bytes(text)
#define TABLE(...)                                                                                                     \
    (amqp_table_t)                                                                                                     \
    {                                                                                                                  \
        G_N_ELEMENTS(((amqp_table_entry_t[]){__VA_ARGS__})), (amqp_table_entry_t[])                                    \
        {                                                                                                              \
            __VA_ARGS__                                                                                                \
        }                                                                                                              \
    }
#define TEXT(name, text) {B(name), field_of_text(text)}
#define NUMBER(name, number) {B(name), field_of_integer(number)}
#define SAY(NAME, name, ...) fixture_method(fixture, me, on, AMQP_##NAME##_METHOD, &(amqp_##name##_t){__VA_ARGS__})
#define DECLARE(name, ...) SAY(QUEUE_DECLARE, queue_declare, .queue = B(name), .nowait = 1, __VA_ARGS__)
#define COUNT(name) SAY(QUEUE_DECLARE, queue_declare, .queue = B(name), .passive = 1)
#define CONSUME(name, ...) SAY(BASIC_CONSUME, basic_consume, .queue = B(name), .consumer_tag = B("c"), __VA_ARGS__)
#define GET(name) SAY(BASIC_GET, basic_get, .queue = B(name))
#define TALK(test) cmocka_unit_test_setup_teardown(test, talk_begin, talk_end)
/* `*` stands for any text. */
#define assert_hears(pattern) assert_like(heard(), pattern, __FILE__, __LINE__)
#define assert_noted(pattern) assert_like(fixture->notes->str, pattern, __FILE__, __LINE__)

static inline int talk_begin(void **state G_GNUC_UNUSED)
{
    init_amqp_pool(&pool, 4096);
    fixture = fixture_new(1 << 18);
    fixture_log_in(fixture, 0, 0);
    fixture_log_in(fixture, 1, 0);
    me = 0;
    on = 1;
    return 0;
}

static inline int talk_end(void **state G_GNUC_UNUSED)
{
    fixture_free(fixture);
    empty_amqp_pool(&pool);
    return 0;
}

static inline void publish_bytes(const char *exchange, const char *key, amqp_bytes_t properties, amqp_bytes_t body)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    SAY(BASIC_PUBLISH, basic_publish, .exchange = B(exchange), .routing_key = B(key), .mandatory = 1);
    codec_write_content(bytes, on, properties, body, FRAME_BYTES_MAX);
    fixture_write(fixture, me, bytes->data, bytes->len);
}

static inline void publish(const char *queue, const char *body)
{
    publish_bytes("", queue, (amqp_bytes_t){2, "\0"}, B(body));
}

static inline void method_tell(GString *text, amqp_bytes_t bytes)
{
    amqp_method_number_t id = (amqp_method_number_t)codec_number(bytes.bytes, 4);
    const void *method = codec_read_method(&pool, id, "", (amqp_bytes_t){bytes.len - 4, (char *)bytes.bytes + 4});
    const amqp_channel_close_t *close = method;
    const amqp_queue_declare_ok_t *declared = method;
    const char *name = amqp_method_name(id) + strlen("AMQP_");
    g_autofree char *lower = g_ascii_strdown(name, (gssize)(strlen(name) - strlen("_METHOD")));
    g_string_append_printf(text, "%s%s", text->len > 0 ? "; " : "", lower);
    if (id == AMQP_CHANNEL_CLOSE_METHOD || id == AMQP_CONNECTION_CLOSE_METHOD)
        g_string_append_printf(text, " %u %s", close->reply_code, codec_text(&pool, close->reply_text));
    else if (id == AMQP_QUEUE_DECLARE_OK_METHOD)
        g_string_append_printf(text, " %u %u", declared->message_count, declared->consumer_count);
    else if (id == AMQP_BASIC_ACK_METHOD || id == AMQP_BASIC_NACK_METHOD)
        g_string_append_printf(text, " %u", (unsigned)*(const uint64_t *)method);
}

static inline const char *heard(void)
{
    GByteArray *bytes = fixture->sockets[me].heard;
    g_autoptr(GString) text = g_string_new(NULL);
    fixture_settle(fixture);
    for (size_t at = 0; at < bytes->len;) {
        struct packet packet = codec_packet(bytes->data + at);
        at += packet.bytes.len + PACKET_EXTRA_BYTES;
        if (packet.type == AMQP_FRAME_METHOD)
            method_tell(text, packet.bytes);
        else if (packet.type == AMQP_FRAME_HEADER)
            last_properties = (amqp_bytes_t){packet.bytes.len - CONTENT_HEAD_BYTES,
                                             codec_text(&pool, packet.bytes) + CONTENT_HEAD_BYTES};
        else if (packet.type == AMQP_FRAME_BODY)
            g_string_append_printf(text, " %.*s", (int)MIN(packet.bytes.len, 20), (char *)packet.bytes.bytes);
        else
            g_string_append(text, "^");
    }
    g_byte_array_set_size(bytes, 0);
    return codec_text(&pool, B(text->str));
}

static inline void assert_like(const char *text, const char *pattern, const char *file, int line)
{
    if (!g_pattern_match_simple(pattern, text))
        fail_msg("%s:%d: \"%.600s\" is not like \"%s\"", file, line, text, pattern);
}

static inline void reopen(void)
{
    SAY(CHANNEL_CLOSE_OK, channel_close_ok, 0);
    SAY(CHANNEL_OPEN, channel_open, B(""));
    assert_hears("channel_open_ok");
}

#endif
