/* Encodes and decodes AMQP 0-9-1 frames with librabbitmq, for `crashq serve`. A packet is one such frame. */
#include "real/programs/amqp/encoding/codec.h"

#include <string.h>

#include "models/base/check.h"
#include "real/programs/amqp/limits.h"

uint64_t codec_number(const void *bytes, size_t count)
{
    uint64_t number = 0;
    for (size_t i = 0; i < count; i++)
        number = number << 8 | ((const uint8_t *)bytes)[i];
    return number;
}

static void number_put(uint8_t *bytes, size_t count, uint64_t number)
{
    for (; count > 0; number >>= 8)
        bytes[--count] = (uint8_t)number;
}

struct packet codec_packet(uint8_t *head)
{
    return (struct packet){.type = head[0],
                           .channel = (uint16_t)codec_number(head + 1, 2),
                           .bytes = {codec_number(head + 3, 4), head + PACKET_HEAD_BYTES}};
}

void *codec_allocate(amqp_pool_t *pool, size_t bytes)
{
    void *memory = amqp_pool_alloc(pool, MAX(bytes, 1));
    CHECK(memory != NULL);
    return memory;
}

char *codec_text(amqp_pool_t *pool, amqp_bytes_t bytes)
{
    char *text = codec_allocate(pool, bytes.len + 1);
    if (bytes.len > 0)
        memcpy(text, bytes.bytes, bytes.len);
    text[bytes.len] = '\0';
    return text;
}

char *codec_printf(amqp_pool_t *pool, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return codec_text(pool, amqp_cstring_bytes(text));
}

/* ---- the check: each function removes its part from `rest` ---- */

static bool skip(amqp_bytes_t *rest, size_t count)
{
    if (count > rest->len)
        return false;
    *rest = (amqp_bytes_t){rest->len - count, (uint8_t *)rest->bytes + count};
    return true;
}

static bool skip_counted(amqp_bytes_t *rest, size_t length_bytes, amqp_bytes_t *ret_inside)
{
    const void *length = rest->bytes;
    if (!skip(rest, length_bytes))
        return false;
    *ret_inside = (amqp_bytes_t){codec_number(length, length_bytes), rest->bytes};
    return skip(rest, ret_inside->len);
}

static bool skip_value(amqp_bytes_t *rest, uint8_t kind, int depth)
{
    static const char kinds[] = "VtbBsuIifDlLdT", sizes[] = "01112244458888";
    const char *fixed = memchr(kinds, kind, sizeof kinds - 1);
    amqp_bytes_t inside, name;
    if (fixed != NULL)
        return skip(rest, (size_t)(sizes[fixed - kinds] - '0'));
    if (!skip_counted(rest, 4, &inside))
        return false;
    if (kind != AMQP_FIELD_KIND_TABLE && kind != AMQP_FIELD_KIND_ARRAY)
        return kind == AMQP_FIELD_KIND_UTF8 || kind == AMQP_FIELD_KIND_BYTES;
    if (depth == TABLE_DEPTH_MAX)
        return false;
    while (inside.len > 0) {
        if (kind == AMQP_FIELD_KIND_TABLE && !skip_counted(&inside, 1, &name))
            return false;
        const uint8_t *inner = inside.bytes;
        if (!skip(&inside, 1) || !skip_value(&inside, *inner, depth + 1))
            return false;
    }
    return true;
}

static bool skip_argument(amqp_bytes_t *rest, char kind)
{
    amqp_bytes_t text;
    if (g_ascii_isdigit(kind))
        return skip(rest, (size_t)(kind - '0'));
    if (kind == 't')
        return skip_value(rest, AMQP_FIELD_KIND_TABLE, 0);
    return skip_counted(rest, 1, &text) && (kind == 's' || g_utf8_validate_len(text.bytes, text.len, NULL));
}

/* ---- reading ---- */

void *codec_read_method(amqp_pool_t *pool, amqp_method_number_t id, const char *layout, amqp_bytes_t arguments)
{
    void *method;
    for (amqp_bytes_t rest = arguments; *layout != '\0'; layout++)
        if (!skip_argument(&rest, *layout))
            return NULL;
    return amqp_decode_method(id, pool, arguments, &method) == 0 ? method : NULL;
}

amqp_basic_properties_t *codec_read_properties(amqp_pool_t *pool, amqp_bytes_t bytes)
{
    amqp_bytes_t rest = bytes;
    if (!skip(&rest, 2))
        return NULL;
    uint16_t flags = (uint16_t)codec_number(bytes.bytes, 2);
    for (const char *layout = "sst11ssss8ssss"; *layout != '\0'; layout++, flags = (uint16_t)(flags << 1))
        if ((flags & AMQP_BASIC_CONTENT_TYPE_FLAG) && !skip_argument(&rest, *layout))
            return NULL;
    void *decoded;
    if (flags != 0 || rest.len > 0 || amqp_decode_properties(AMQP_BASIC_CLASS, pool, bytes, &decoded) != 0)
        return NULL;
    amqp_basic_properties_t *properties = decoded;
    if (!(properties->_flags & AMQP_BASIC_HEADERS_FLAG))
        properties->headers = amqp_empty_table;
    return properties;
}

bool codec_read_fields(amqp_pool_t *pool, amqp_bytes_t bytes, amqp_table_t *ret_table)
{
    uint8_t *copy = codec_allocate(pool, 4 + bytes.len);
    amqp_bytes_t table = {4 + bytes.len, copy}, rest = table;
    size_t offset = 0;
    number_put(copy, 4, bytes.len);
    if (bytes.len > 0)
        memcpy(copy + 4, bytes.bytes, bytes.len);
    return skip_argument(&rest, 't') && amqp_decode_table(table, pool, ret_table, &offset) == 0;
}

/* ---- writing ---- */

/* Returns the room for the bytes of the packet. */
static uint8_t *packet_append(GByteArray *out, uint8_t type, uint16_t channel, size_t count)
{
    guint start = out->len;
    uint8_t *head = g_byte_array_set_size(out, (guint)(start + count + PACKET_EXTRA_BYTES))->data + start;
    head[0] = type;
    number_put(head + 1, 2, channel);
    number_put(head + 3, 4, count);
    head[PACKET_HEAD_BYTES + count] = AMQP_FRAME_END;
    return head + PACKET_HEAD_BYTES;
}

void codec_write_packet(GByteArray *out, struct packet packet)
{
    uint8_t *room = packet_append(out, packet.type, packet.channel, packet.bytes.len);
    if (packet.bytes.len > 0)
        memcpy(room, packet.bytes.bytes, packet.bytes.len);
}

void codec_write_method(GByteArray *out, uint16_t channel, amqp_method_number_t id, void *method)
{
    uint8_t bytes[FRAME_BYTES_MIN - PACKET_EXTRA_BYTES];
    number_put(bytes, 4, id);
    int count = amqp_encode_method(id, method, (amqp_bytes_t){sizeof bytes - 4, bytes + 4});
    CHECK(count >= 0);
    codec_write_packet(out, (struct packet){AMQP_FRAME_METHOD, channel, {4 + (size_t)count, bytes}});
}

void codec_write_content(GByteArray *out, uint16_t channel, amqp_bytes_t properties, amqp_bytes_t body,
                         uint32_t frame_bytes)
{
    uint8_t *header = packet_append(out, AMQP_FRAME_HEADER, channel, CONTENT_HEAD_BYTES + properties.len);
    number_put(header, 4, AMQP_BASIC_CLASS << 16);
    number_put(header + 4, 8, body.len);
    memcpy(header + CONTENT_HEAD_BYTES, properties.bytes, properties.len);
    while (body.len > 0) {
        amqp_bytes_t part = {MIN(body.len, frame_bytes - PACKET_EXTRA_BYTES), body.bytes};
        codec_write_packet(out, (struct packet){AMQP_FRAME_BODY, channel, part});
        skip(&body, part.len);
    }
}

/* The codec does not tell the size in advance. */
amqp_bytes_t codec_properties_bytes(amqp_pool_t *pool, amqp_basic_properties_t *properties)
{
    for (size_t room = 1024;; room *= 4) {
        CHECK(room <= PAYLOAD_BYTES_MAX);
        void *bytes = codec_allocate(pool, room);
        int count = amqp_encode_properties(AMQP_BASIC_CLASS, properties, (amqp_bytes_t){room, bytes});
        if (count >= 0)
            return (amqp_bytes_t){(size_t)count, bytes};
    }
}

amqp_bytes_t codec_value_bytes(amqp_pool_t *pool, const amqp_field_value_t *value)
{
    amqp_table_entry_t entry = {amqp_cstring_bytes(""), *value};
    return codec_properties_bytes(
        pool, &(amqp_basic_properties_t){._flags = AMQP_BASIC_HEADERS_FLAG, .headers = {1, &entry}});
}
