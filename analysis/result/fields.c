/* Reads the tree of a result.json. Every function accepts NULL and values of another type, because releases differ in
 * their fields. A path is a key, or keys separated by dots; "" is the value itself. Results belong to the tree. */
#include "analysis/result/result.h"

#include <math.h>
#include <string.h>

#include <json-c/json.h>

struct json_object *field(struct json_object *object, const char *path)
{
    struct json_object *found = object;
    while (*path != '\0' && !json_object_object_get_ex(object, path, &found)) {
        const char *dot = strchr(path, '.');
        g_autofree char *key = dot != NULL ? g_strndup(path, (gsize)(dot - path)) : NULL;
        if (key == NULL || !json_object_object_get_ex(object, key, &object))
            return NULL;
        path = dot + 1;
    }
    return found;
}

const char *field_text_or_null(struct json_object *object, const char *path)
{
    struct json_object *value = field(object, path);
    bool nested = json_object_is_type(value, json_type_object) || json_object_is_type(value, json_type_array);
    return value == NULL || nested ? NULL : json_object_get_string(value);
}

struct json_object *field_member(struct json_object *object, const char *key)
{
    return json_object_is_type(object, json_type_object) ? json_object_object_get(object, key) : NULL;
}

enum field_type field_type(struct json_object *value)
{
    static const enum field_type types[] = {[json_type_null] = FIELD_NULL,     [json_type_boolean] = FIELD_BOOL,
                                            [json_type_double] = FIELD_NUMBER, [json_type_int] = FIELD_NUMBER,
                                            [json_type_object] = FIELD_OBJECT, [json_type_array] = FIELD_LIST,
                                            [json_type_string] = FIELD_TEXT};
    return types[json_object_get_type(value)];
}

const char *field_text(struct json_object *object, const char *path)
{
    const char *text = field_text_or_null(object, path);
    return text != NULL ? text : "";
}

bool field_is(struct json_object *object, const char *path, const char *text)
{
    return strcmp(field_text(object, path), text) == 0;
}

double field_number(struct json_object *object, const char *path)
{
    struct json_object *value = field(object, path);
    if (!json_object_is_type(value, json_type_int) && !json_object_is_type(value, json_type_double))
        return NAN;
    double number = json_object_get_double(value);
    return fabs(number) <= STORED_NUMBER_MAX ? number : NAN;
}

bool field_whole(struct json_object *object, const char *path, guint64 least, guint64 most, guint64 *ret_number)
{
    return g_ascii_string_to_unsigned(field_text(object, path), 10, least, most, ret_number, NULL);
}

struct value_range field_range(struct json_object *bounds)
{
    return (struct value_range){bounds != NULL, fmax(field_number(bounds, "at_least"), -INFINITY),
                                fmin(field_number(bounds, "at_most"), INFINITY)};
}

/* A harm, and each estimate of format 1, has only a mean and the half-width of its interval. */
struct interval field_interval(struct json_object *object, const char *path)
{
    struct json_object *stored = field(object, path), *bounds = field(stored, "bounds");
    double mean = field_number(stored, "mean"), half_width = field_number(stored, "half_width");
    struct interval interval = {.centre = mean, .low = mean - half_width, .high = mean + half_width};
    if (field(stored, "statistic") != NULL)
        interval = (struct interval){.centre = field_number(stored, "value"),
                                     .low = field_number(stored, "low"),
                                     .high = field_number(stored, "high"),
                                     .of_median = field_is(stored, "statistic", "median")};
    if (bounds == NULL)
        return interval;
    interval.measured.centre = interval.centre;
    interval.measured.low = interval.low;
    interval.measured.high = interval.high;
    struct value_range range = interval.range = field_range(bounds);
    if (isfinite(range.at_least) || isfinite(range.at_most))
        interval.centre = isfinite(range.at_least) ? range.at_least : range.at_most;
    interval.low = isfinite(range.at_least) ? field_number(bounds, "low") : -INFINITY;
    interval.high = isfinite(range.at_most) ? field_number(bounds, "high") : INFINITY;
    if (isnan(interval.low) != isnan(interval.high)) { /* JSON has no infinity; with too few runs, both are missing */
        interval.low = fmax(interval.low, -INFINITY);
        interval.high = fmin(interval.high, INFINITY);
    }
    return interval;
}

guint field_count(struct json_object *object, const char *path)
{
    struct json_object *list = field(object, path);
    return json_object_is_type(list, json_type_array) ? (guint)json_object_array_length(list) : 0;
}

struct json_object *field_item(struct json_object *object, const char *path, guint index)
{
    return index < field_count(object, path) ? json_object_array_get_idx(field(object, path), index) : NULL;
}

GPtrArray *field_keys(struct json_object *object, const char *path)
{
    GPtrArray *keys = g_ptr_array_new();
    struct lh_table *members = json_object_get_object(field(object, path));
    for (struct lh_entry *member = members != NULL ? members->head : NULL; member != NULL; member = member->next)
        g_ptr_array_add(keys, lh_entry_k(member));
    return keys;
}

GPtrArray *field_texts(struct json_object *object, const char *path)
{
    GPtrArray *texts = g_ptr_array_new();
    for (guint i = 0; i < field_count(object, path); i++)
        g_ptr_array_add(texts, (char *)field_text(field_item(object, path, i), ""));
    return texts;
}
