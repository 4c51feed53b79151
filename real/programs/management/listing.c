/* Sorts the lists that the RabbitMQ management API of `crashq serve` returns, and applies the query parameters for
 * pages, names and columns. */
#include <string.h>

#include "real/programs/management/call.h"

enum { PAGE_SIZE_USUAL = 100, PAGE_SIZE_MAX = 500, COLUMNS_MAX = 100 };

static const char *member_text(json_object *object, const char *key)
{
    const char *text = json_object_get_string(json_object_object_get(object, key));
    return text != NULL ? text : "";
}

static int item_compare(const void *one, const void *other)
{
    static const char *const keys[] = {"vhost",          "name",         "source", "destination",
                                       "properties_key", "consumer_tag", "user"};
    int order = 0;
    for (size_t i = 0; order == 0 && i < G_N_ELEMENTS(keys); i++)
        order = strcmp(member_text(*(json_object *const *)one, keys[i]),
                       member_text(*(json_object *const *)other, keys[i]));
    return order;
}

/* A column such as "queue.name" keeps all of "queue". Returns a new reference. */
static json_object *columns_keep(json_object *item, char **columns)
{
    if (columns == NULL)
        return json_object_get(item);
    json_object *kept = json_object_new_object(), *value;
    for (; *columns != NULL; columns++) {
        g_autofree char *key = g_strndup(*columns, strcspn(*columns, "."));
        if (json_object_object_get_ex(item, key, &value))
            put_json(kept, key, json_object_get(value));
    }
    return kept;
}

static bool parameter_read(const struct call *call, const char *name, guint64 most, guint64 *number)
{
    const char *text = g_hash_table_lookup(call->query, name);
    return text == NULL || g_ascii_string_to_unsigned(text, 10, 1, most, number, NULL);
}

static enum status page_cut(struct call *call, char **columns)
{
    const char *name = g_hash_table_lookup(call->query, "name");
    guint64 page = 1, size = PAGE_SIZE_USUAL, matches = 0, total = json_object_array_length(call->json);
    g_autofree char *pattern = g_utf8_make_valid(name != NULL ? name : "", -1);
    g_autofree char *literal = g_regex_escape_string(pattern, -1);
    g_autoptr(GRegex) filter = g_regex_new(call_asks(call, "use_regex") ? pattern : literal, G_REGEX_CASELESS, 0, NULL);
    if (filter == NULL || !parameter_read(call, "page", G_MAXUINT32, &page) ||
        !parameter_read(call, "page_size", PAGE_SIZE_MAX, &size))
        return call_fail(call, STATUS_BAD_REQUEST, "'page', 'page_size' (at most %d) or 'name' is invalid",
                         PAGE_SIZE_MAX);
    json_object *reply = json_object_new_object(), *items = json_object_new_array();
    for (size_t i = 0; i < total; i++) {
        json_object *item = json_object_array_get_idx(call->json, i);
        if (g_regex_match(filter, member_text(item, "name"), 0, NULL) && matches++ / size + 1 == page)
            json_object_array_add(items, columns_keep(item, columns));
    }
    put_number(reply, "filtered_count", matches);
    put_number(reply, "item_count", json_object_array_length(items));
    put_json(reply, "items", items);
    put_number(reply, "page", page);
    put_number(reply, "page_count", (matches + size - 1) / size);
    put_number(reply, "page_size", size);
    put_number(reply, "total_count", total);
    call_ok(call, reply);
    if (page == 1 || json_object_array_length(items) > 0)
        return STATUS_OK;
    call_fail(call, STATUS_BAD_REQUEST, "Page out of range, page: %u page size: %u, len: %u", (guint)page, (guint)size,
              (guint)matches);
    put_string(call->json, "error", "page_out_of_range");
    return STATUS_BAD_REQUEST;
}

enum status listing_shape(struct call *call)
{
    const char *wanted = g_hash_table_lookup(call->query, "columns");
    g_auto(GStrv) columns = wanted != NULL ? g_strsplit(wanted, ",", COLUMNS_MAX) : NULL;
    if (!json_object_is_type(call->json, json_type_array))
        return call_ok(call, columns_keep(call->json, columns));
    json_object_array_sort(call->json, item_compare);
    if (g_hash_table_contains(call->query, "page"))
        return page_cut(call, columns);
    json_object *list = json_object_new_array();
    for (size_t i = 0; i < json_object_array_length(call->json); i++)
        json_object_array_add(list, columns_keep(json_object_array_get_idx(call->json, i), columns));
    return call_ok(call, list);
}
