/* Reads and builds AMQP field tables, such as queue arguments and message headers, for `crashq serve`. New texts and
 * tables are allocated in the caller's pool. */
#ifndef CRASHQ_AMQP_FIELDS_H
#define CRASHQ_AMQP_FIELDS_H

#include "real/programs/amqp/encoding/codec.h"

bool bytes_spell(amqp_bytes_t bytes, const char *text);

/* The first one with this name, or NULL. The next three functions accept NULL. */
const amqp_field_value_t *field_named(const amqp_table_t *table, const char *name);
bool field_is_integer(const amqp_field_value_t *value, int64_t *ret_number);
bool field_spells(const amqp_field_value_t *value, const char *text);
bool field_is_true(const amqp_field_value_t *value);
/* Whether it can name an exchange or be a routing key. */
bool field_is_name(const amqp_field_value_t *value);

/* As RabbitMQ writes them in errors. */
const char *field_type_name(const amqp_field_value_t *value);
const char *field_shown(amqp_pool_t *pool, const amqp_field_value_t *value);

/* The value refers to `text`. */
amqp_field_value_t field_of_text(const char *text);
amqp_field_value_t field_of_integer(int64_t number);
amqp_field_value_t field_of_bool(bool truth);

/* A copy of a table that outlives the pool, and that table again. `kept` can be NULL for an empty one. */
GBytes *fields_keep(amqp_pool_t *pool, amqp_table_t table);
amqp_table_t fields_kept(amqp_pool_t *pool, GBytes *kept);

/* Both leave the old entries of the table unchanged. */
void field_put(amqp_pool_t *pool, amqp_table_t *table, const char *name, amqp_field_value_t value);
void field_remove(amqp_pool_t *pool, amqp_table_t *table, const char *name);

#endif
