/* Encodes and decodes frames (packets), methods and properties (AMQP 0-9-1, 4.2) for `crashq serve`, with the codec of
 * librabbitmq. That codec follows nested tables to any depth, so it gets only bytes that were checked here. */
#ifndef CRASHQ_AMQP_CODEC_H
#define CRASHQ_AMQP_CODEC_H

#include <glib.h>
#include <stdbool.h>

#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#else
#include <amqp.h>
#endif

#define PACKET_HEAD_BYTES 7U
#define PACKET_EXTRA_BYTES 8U  /* the head and the end octet */
#define CONTENT_HEAD_BYTES 12U /* of a content header, before its properties */

/* A frame of AMQP. In this folder, "frame" means one of the core. */
struct packet {
    uint8_t type;
    uint16_t channel;
    amqp_bytes_t bytes;
};

/* A number of `count` bytes in network order. */
uint64_t codec_number(const void *bytes, size_t count);
/* Reads the PACKET_HEAD_BYTES at `head`. The caller checks that the rest is there. */
struct packet codec_packet(uint8_t *head);

/* `layout` describes the arguments up to the last name or table: a digit for so many bytes, `n` for a short string in
 * UTF-8 without NUL, `s` for any short string, `t` for a table. The result lies in the pool and refers to `arguments`.
 * NULL: they are malformed. */
void *codec_read_method(amqp_pool_t *pool, amqp_method_number_t id, const char *layout, amqp_bytes_t arguments);
/* Absent properties have no defined value, except for `headers`, which is empty then. */
amqp_basic_properties_t *codec_read_properties(amqp_pool_t *pool, amqp_bytes_t bytes);
/* The fields of a table without its length, as in AMQPLAIN. */
bool codec_read_fields(amqp_pool_t *pool, amqp_bytes_t bytes, amqp_table_t *ret_table);

void codec_write_packet(GByteArray *out, struct packet packet);
/* The method must fit into the smallest frame. */
void codec_write_method(GByteArray *out, uint16_t channel, amqp_method_number_t id, void *method);
void codec_write_content(GByteArray *out, uint16_t channel, amqp_bytes_t properties, amqp_bytes_t body,
                         uint32_t frame_bytes);
/* The results lie in the pool. */
amqp_bytes_t codec_properties_bytes(amqp_pool_t *pool, amqp_basic_properties_t *properties);
amqp_bytes_t codec_value_bytes(amqp_pool_t *pool, const amqp_field_value_t *value);

/* Never NULL. */
void *codec_allocate(amqp_pool_t *pool, size_t bytes);
char *codec_text(amqp_pool_t *pool, amqp_bytes_t bytes);
char *codec_printf(amqp_pool_t *pool, const char *format, ...) G_GNUC_PRINTF(2, 3);

#endif
