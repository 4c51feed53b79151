#include "analysis/result/stored_json.h"

#include <math.h>
#include <string.h>

#include <json-c/json.h>

#include "analysis/measures/measures.h"
#include "analysis/result/stored.h"
#include "analysis/text/say.h"

static char *member_path(const char *path, const char *key)
{
    if (g_str_equal(path, "queues") || g_str_equal(path, "consumers"))
        return measures_subject(path, key);
    return g_strconcat(path, *path != '\0' ? "." : "", key, NULL);
}

/* json-c limits the depth. */
static void values_add(GHashTable *values, const char *path, struct json_object *value)
{
    if (json_object_is_type(value, json_type_object)) {
        for (struct lh_entry *member = json_object_get_object(value)->head; member != NULL; member = member->next) {
            g_autofree char *inner = member_path(path, lh_entry_k(member));
            values_add(values, inner, lh_entry_v(member));
        }
    } else if (json_object_is_type(value, json_type_array)) {
        for (size_t i = 0; i < json_object_array_length(value); i++) {
            g_autofree char *inner = g_strdup_printf("%s.%zu", path, i);
            values_add(values, inner, json_object_array_get_idx(value, i));
        }
    } else if (value != NULL) {
        g_hash_table_insert(values, g_strdup(path), g_strdup(json_object_get_string(value)));
    }
}

static size_t line_at(const char *text, size_t offset)
{
    size_t line = 1;
    for (size_t i = 0; i < offset && text[i] != '\0'; i++)
        line += text[i] == '\n';
    return line;
}

GHashTable *stored_json_parse(const char *text, char **ret_problem)
{
    struct json_tokener *tokener = json_tokener_new();
    struct json_object *root = json_tokener_parse_ex(tokener, text, -1);
    enum json_tokener_error error = json_tokener_get_error(tokener);
    size_t end = json_tokener_get_parse_end(tokener);
    GHashTable *values = NULL;
    if (error != json_tokener_success || end < strlen(text)) {
        const char *reason = error != json_tokener_success ? json_tokener_error_desc(error) : "text after the end";
        *ret_problem = g_strdup_printf("line %zu is not JSON: %s", line_at(text, end), reason);
    } else {
        values = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
        values_add(values, "", root);
    }
    json_object_put(root);
    json_tokener_free(tokener);
    return values;
}

guint64 stored_json_format(GHashTable *values)
{
    const char *text = json_value_at(values, "schema");
    guint64 format = CRASHQ_FORMAT;
    return text == NULL || g_ascii_string_to_unsigned(text, 10, 1, G_MAXUINT64, &format, NULL) ? format : 0;
}

static int values_check(const char *path, GHashTable *values)
{
    guint64 format = stored_json_format(values);
    g_autofree char *too_new = stored_too_new(json_value_at(values, "crashq"), format);
    if (too_new != NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, too_new);
        return EXIT_USAGE;
    }
    if (format == 0)
        return stored_refuse(path, "'schema' is not the number of a format");
    return json_value_at(values, "scenario") != NULL ? EXIT_HELD : stored_refuse(path, "there is no field 'scenario'");
}

/* `ret_tree` can be NULL. */
static GHashTable *values_read(const char *directory, struct json_object **ret_tree, int *ret_status)
{
    g_autofree char *path = g_build_filename(directory, "result.json", NULL);
    g_autofree char *text = stored_read(path, ret_status);
    g_autofree char *problem = NULL;
    if (text == NULL)
        return NULL;
    g_autoptr(GHashTable) values = stored_json_parse(text, &problem);
    *ret_status = values != NULL ? values_check(path, values) : stored_refuse(path, "%s", problem);
    if (*ret_status == EXIT_HELD && ret_tree != NULL)
        *ret_tree = json_tokener_parse(text);
    return *ret_status == EXIT_HELD ? g_steal_pointer(&values) : NULL;
}

GHashTable *stored_json_read(const char *directory, int *ret_status)
{
    return values_read(directory, NULL, ret_status);
}

struct json_object *stored_json_tree(const char *directory, int *ret_status)
{
    struct json_object *tree = NULL;
    GHashTable *values = values_read(directory, &tree, ret_status);
    g_clear_pointer(&values, g_hash_table_unref);
    return tree;
}

const char *json_value_at(GHashTable *values, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *path = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return g_hash_table_lookup(values, path);
}

double json_number_at(GHashTable *values, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *path = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    const char *text = g_hash_table_lookup(values, path);
    char *end;
    double number = text == NULL ? NAN : g_ascii_strtod(text, &end);
    return text == NULL || end == text || *end != '\0' || fabs(number) > STORED_NUMBER_MAX ? NAN : number;
}
