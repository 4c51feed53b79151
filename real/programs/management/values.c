/* Builds JSON values, and converts between JSON and AMQP field tables, for the RabbitMQ management API of
 * `crashq serve`. */
#include <math.h>
#include <string.h>

#include "real/programs/management/call.h"

enum { VALUES_MAX = 1000, DEPTH_MAX = 16 };

static json_object *json_of_bytes(amqp_bytes_t bytes)
{
    g_autofree char *valid = g_utf8_make_valid(bytes.len > 0 ? bytes.bytes : "", (gssize)bytes.len);
    return json_object_new_string(valid);
}

json_object *json_of_text(const char *text)
{
    return text == NULL ? NULL : json_of_bytes(amqp_cstring_bytes(text));
}

void put_json(json_object *object, const char *key, json_object *value)
{
    json_object_object_add(object, key, value);
}

void put_string(json_object *object, const char *key, const char *text)
{
    put_json(object, key, json_of_text(text));
}

void put_number(json_object *object, const char *key, uint64_t number)
{
    put_json(object, key, json_object_new_uint64(number));
}

void put_flag(json_object *object, const char *key, bool flag)
{
    put_json(object, key, json_object_new_boolean(flag));
}

json_object *item_new(json_object *list)
{
    json_object *item = json_object_new_object();
    json_object_array_add(list, item);
    return item;
}

json_object *member_new(json_object *object, const char *key)
{
    json_object *member = json_object_new_object();
    put_json(object, key, member);
    return member;
}

/* ---- from AMQP ---- */

static json_object *json_of_real(double number)
{
    return isfinite(number) ? json_object_new_double(number) : NULL;
}

static json_object *json_of_field(const amqp_field_value_t *field)
{
    int64_t number;
    if (field_is_integer(field, &number))
        return json_object_new_int64(number);
    switch (field->kind) {
    case AMQP_FIELD_KIND_BOOLEAN:
        return json_object_new_boolean(field->value.boolean != 0);
    case AMQP_FIELD_KIND_TIMESTAMP:
        return json_object_new_uint64(field->value.u64);
    case AMQP_FIELD_KIND_F32:
        return json_of_real(field->value.f32);
    case AMQP_FIELD_KIND_F64:
        return json_of_real(field->value.f64);
    case AMQP_FIELD_KIND_DECIMAL:
        return json_of_real(field->value.decimal.value / pow(10, field->value.decimal.decimals));
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES:
        return json_of_bytes(field->value.bytes);
    case AMQP_FIELD_KIND_TABLE:
        return json_of_fields(field->value.table);
    case AMQP_FIELD_KIND_ARRAY: {
        json_object *list = json_object_new_array();
        for (int i = 0; i < field->value.array.num_entries; i++)
            json_object_array_add(list, json_of_field(&field->value.array.entries[i]));
        return list;
    }
    default:
        return NULL;
    }
}

json_object *json_of_fields(amqp_table_t table)
{
    json_object *object = json_object_new_object();
    for (const amqp_table_entry_t *entry = table.entries; table.num_entries-- > 0; entry++) {
        g_autofree char *key = g_utf8_make_valid(entry->key.len > 0 ? entry->key.bytes : "", (gssize)entry->key.len);
        put_json(object, key, json_of_field(&entry->value));
    }
    return object;
}

/* ---- to AMQP ---- */

struct conversion {
    amqp_pool_t *pool;
    guint values;
};

static amqp_field_value_t field_of_scalar(const struct tree_node *node)
{
    gint64 number;
    char *end;
    double real = g_ascii_strtod(node->text, &end);
    if (node->quoted)
        return field_of_text(node->text);
    if (tree_null(node))
        return (amqp_field_value_t){.kind = AMQP_FIELD_KIND_VOID};
    if (g_str_equal(node->text, "true") || g_str_equal(node->text, "false"))
        return field_of_bool(*node->text == 't');
    if (g_ascii_string_to_signed(node->text, 10, G_MININT64, G_MAXINT64, &number, NULL))
        return field_of_integer(number);
    return *end == '\0' ? (amqp_field_value_t){AMQP_FIELD_KIND_F64, {.f64 = real}} : field_of_text(node->text);
}

static bool field_of_tree(struct conversion *conversion, const struct tree_node *node, guint depth,
                          amqp_field_value_t *ret_field)
{
    if (++conversion->values > VALUES_MAX + 1 || depth > DEPTH_MAX)
        return false;
    if (node->kind == TREE_TEXT) {
        *ret_field = field_of_scalar(node);
        return g_utf8_validate(node->text, -1, NULL);
    }
    guint count = node->kind == TREE_MAP ? node->items->len / 2 : node->items->len;
    if (count > VALUES_MAX)
        return false;
    if (node->kind == TREE_LIST) {
        amqp_field_value_t *items = codec_allocate(conversion->pool, count * sizeof *items);
        *ret_field = (amqp_field_value_t){AMQP_FIELD_KIND_ARRAY, {.array = {(int)count, items}}};
        for (guint i = 0; i < count; i++)
            if (!field_of_tree(conversion, node->items->pdata[i], depth + 1, &items[i]))
                return false;
        return true;
    }
    amqp_table_entry_t *entries = codec_allocate(conversion->pool, count * sizeof *entries);
    *ret_field = (amqp_field_value_t){AMQP_FIELD_KIND_TABLE, {.table = {(int)count, entries}}};
    for (size_t i = 0; i < count; i++) {
        entries[i].key = amqp_cstring_bytes(((const struct tree_node *)node->items->pdata[2 * i])->text);
        if (entries[i].key.len > UINT8_MAX ||
            !field_of_tree(conversion, node->items->pdata[2 * i + 1], depth + 1, &entries[i].value))
            return false;
    }
    return true;
}

bool fields_of_tree(amqp_pool_t *pool, const struct tree_node *map, amqp_table_t *ret_table)
{
    amqp_field_value_t field;
    if (!field_of_tree(&(struct conversion){.pool = pool}, map, 0, &field))
        return false;
    *ret_table = field.value.table;
    return true;
}
