/* Reads and builds AMQP field tables, such as queue arguments and message headers, for `crashq serve`. */
#include "real/programs/amqp/encoding/fields.h"

#include <inttypes.h>
#include <string.h>

bool bytes_spell(amqp_bytes_t bytes, const char *text)
{
    return bytes.len == strlen(text) && (bytes.len == 0 || memcmp(bytes.bytes, text, bytes.len) == 0);
}

const amqp_field_value_t *field_named(const amqp_table_t *table, const char *name)
{
    for (int i = 0; i < table->num_entries; i++)
        if (bytes_spell(table->entries[i].key, name))
            return &table->entries[i].value;
    return NULL;
}

bool field_is_integer(const amqp_field_value_t *value, int64_t *ret_number)
{
    switch (value == NULL ? AMQP_FIELD_KIND_VOID : value->kind) {
    case AMQP_FIELD_KIND_I8:
        *ret_number = (int64_t)value->value.i8;
        return true;
    case AMQP_FIELD_KIND_U8:
        *ret_number = value->value.u8;
        return true;
    case AMQP_FIELD_KIND_I16:
        *ret_number = value->value.i16;
        return true;
    case AMQP_FIELD_KIND_U16:
        *ret_number = value->value.u16;
        return true;
    case AMQP_FIELD_KIND_I32:
        *ret_number = value->value.i32;
        return true;
    case AMQP_FIELD_KIND_U32:
        *ret_number = value->value.u32;
        return true;
    case AMQP_FIELD_KIND_I64:
    case AMQP_FIELD_KIND_U64: /* RabbitMQ reads both with a sign */
        *ret_number = value->value.i64;
        return true;
    default:
        return false;
    }
}

bool field_spells(const amqp_field_value_t *value, const char *text)
{
    return value != NULL && value->kind == AMQP_FIELD_KIND_UTF8 && bytes_spell(value->value.bytes, text);
}

bool field_is_true(const amqp_field_value_t *value)
{
    return value != NULL && value->kind == AMQP_FIELD_KIND_BOOLEAN && value->value.boolean;
}

bool field_is_name(const amqp_field_value_t *value)
{
    return value->kind == AMQP_FIELD_KIND_UTF8 && value->value.bytes.len <= UINT8_MAX &&
           g_utf8_validate_len(value->value.bytes.bytes, value->value.bytes.len, NULL);
}

const char *field_type_name(const amqp_field_value_t *value)
{
    static const char *const names[] = {
        ['t'] = "bool",      ['b'] = "byte",        ['B'] = "unsignedbyte", ['s'] = "short", ['u'] = "unsignedshort",
        ['I'] = "signedint", ['i'] = "unsignedint", ['l'] = "long",         ['L'] = "long",  ['f'] = "float",
        ['d'] = "double",    ['D'] = "decimal",     ['S'] = "longstr",      ['A'] = "array", ['T'] = "timestamp",
        ['F'] = "table",     ['V'] = "void",        ['x'] = "binary"};
    return names[value->kind];
}

const char *field_shown(amqp_pool_t *pool, const amqp_field_value_t *value)
{
    int64_t number;
    if (field_is_integer(value, &number))
        return codec_printf(pool, "%" PRId64, number);
    if (value->kind == AMQP_FIELD_KIND_BOOLEAN)
        return value->value.boolean ? "true" : "false";
    if (value->kind == AMQP_FIELD_KIND_UTF8 || value->kind == AMQP_FIELD_KIND_BYTES)
        return codec_text(pool, value->value.bytes);
    return value->kind == AMQP_FIELD_KIND_VOID ? "undefined" : field_type_name(value);
}

amqp_field_value_t field_of_text(const char *text)
{
    return (amqp_field_value_t){AMQP_FIELD_KIND_UTF8, {.bytes = amqp_cstring_bytes(text)}};
}

amqp_field_value_t field_of_integer(int64_t number)
{
    return (amqp_field_value_t){AMQP_FIELD_KIND_I64, {.i64 = number}};
}

amqp_field_value_t field_of_bool(bool truth)
{
    return (amqp_field_value_t){AMQP_FIELD_KIND_BOOLEAN, {.boolean = truth}};
}

GBytes *fields_keep(amqp_pool_t *pool, amqp_table_t table)
{
    amqp_bytes_t bytes =
        codec_properties_bytes(pool, &(amqp_basic_properties_t){._flags = AMQP_BASIC_HEADERS_FLAG, .headers = table});
    return g_bytes_new(bytes.bytes, bytes.len);
}

amqp_table_t fields_kept(amqp_pool_t *pool, GBytes *kept)
{
    if (kept == NULL)
        return amqp_empty_table;
    amqp_bytes_t bytes = {g_bytes_get_size(kept), (void *)g_bytes_get_data(kept, NULL)};
    return codec_read_properties(pool, bytes)->headers;
}

/* The copy has room for one more entry. */
void field_remove(amqp_pool_t *pool, amqp_table_t *table, const char *name)
{
    amqp_table_t copy = {0, codec_allocate(pool, ((size_t)table->num_entries + 1) * sizeof *copy.entries)};
    for (int i = 0; i < table->num_entries; i++)
        if (!bytes_spell(table->entries[i].key, name))
            copy.entries[copy.num_entries++] = table->entries[i];
    *table = copy;
}

void field_put(amqp_pool_t *pool, amqp_table_t *table, const char *name, amqp_field_value_t value)
{
    field_remove(pool, table, name);
    table->entries[table->num_entries++] = (amqp_table_entry_t){amqp_cstring_bytes(name), value};
}
