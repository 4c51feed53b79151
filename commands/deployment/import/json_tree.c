/* Parses JSON into a tree that keeps the position (place) of each value, so that the messages of `crashq import` can
 * point into the file. json-c parses the text, but keeps no places and silently drops the first of two equal keys. A
 * survey before it therefore lists where each key and value begins, and finds duplicates. json-c keeps the order of the
 * text, so a walk through its result meets these places one after the other. */
#include "commands/deployment/import/import.h"

#include <json-c/json.h>
#include <string.h>

#include "sim/scenario/yaml/paste_repair.h"

enum { DEPTH_MAX = 32, VALUES_MAX = 6000000, OBJECTS_MAX = 1000000 /* json-c needs about 1 KB for each */ };

#define BLANKS " \t\r\n"

struct survey {
    struct problems *problems;
    GArray *places; /* struct place */
    guint taken, objects;
    GPtrArray *open; /* for each open object and array: the set of its keys */
};

static const struct place start = {.line = 1, .column = 1};

static struct place place_after(struct place at, const char *text, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        at.line += text[i] == '\n';
        at.column = text[i] == '\n' ? 1 : at.column + ((text[i] & 0xc0) != 0x80);
    }
    return at;
}

/* 0: no comment begins here. */
static size_t comment_length(const char *text)
{
    if (text[0] == '#' || (text[0] == '/' && text[1] == '/'))
        return strcspn(text, "\r\n");
    if (text[0] != '/' || text[1] != '*')
        return 0;
    const char *end = strstr(text + 2, "*/");
    return end ? (size_t)(end - text) + 2 : strlen(text);
}

static size_t token_length(const char *text)
{
    size_t length = 1;
    if (*text != '"' && *text != '\'')
        return MAX(length, strcspn(text, BLANKS "{}[],:/#"));
    while (text[length] && text[length] != *text)
        length += text[length] == '\\' && text[length + 1] ? 2 : 1;
    return length + (text[length] != '\0');
}

static void token_survey(struct survey *survey, const char *token, size_t length, struct place at)
{
    GPtrArray *open = survey->open;
    if (strchr("}]", *token) && open->len > 0)
        g_ptr_array_remove_index(open, open->len - 1);
    if (strchr(BLANKS "}],:", *token))
        return;
    g_array_append_val(survey->places, at);
    survey->objects += *token == '{';
    if (strchr("{[", *token))
        g_ptr_array_add(open, g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL));
    bool is_key = *token == '"' && open->len > 0 && token[length + strspn(token + length, BLANKS)] == ':';
    if (is_key && !g_hash_table_add(open->pdata[open->len - 1], g_strndup(token, length))) {
        g_autofree char *key = g_strndup(token + 1, length - 2), *shown = problem_shown(key);
        problem_add(survey->problems, at, "duplicate key '%s': remove one of them", shown);
    }
    if (open->len >= DEPTH_MAX)
        problem_add(survey->problems, at, "too many nested levels");
    if (survey->places->len > VALUES_MAX || survey->objects > OBJECTS_MAX)
        problem_add(survey->problems, at, "the file has more than %d values or %d objects: export one virtual host",
                    VALUES_MAX, OBJECTS_MAX);
}

/* Also overwrites comments with spaces, because json-c does not know those of YAML. */
static void text_survey(struct survey *survey, char *text)
{
    for (struct place at = start; *text && !problems_any(survey->problems);) {
        size_t comment = comment_length(text), length = comment > 0 ? comment : token_length(text);
        if (comment == 0)
            token_survey(survey, text, length, at);
        at = place_after(at, text, length);
        memset(text, ' ', comment);
        text += length;
    }
}

static struct place place_take(struct survey *survey)
{
    guint index = survey->taken++;
    return index < survey->places->len ? g_array_index(survey->places, struct place, index) : start;
}

static struct tree_node *string_convert(json_object *string, struct place at)
{
    const char *part = json_object_get_string(string), *end = part + json_object_get_string_len(string);
    g_autoptr(GString) text = g_string_new(part);
    for (part += strlen(part); part < end; part += strlen(part)) {
        g_string_append(text, JSON_TREE_ZERO);
        g_string_append(text, ++part);
    }
    struct tree_node *node = tree_text(text->str, at);
    node->quoted = true;
    return node;
}

static struct tree_node *value_convert(struct survey *survey, json_object *value)
{
    struct place at = place_take(survey);
    if (json_object_is_type(value, json_type_string))
        return string_convert(value, at);
    if (json_object_is_type(value, json_type_array)) {
        struct tree_node *list = tree_collection(TREE_LIST, at);
        for (size_t i = 0; i < json_object_array_length(value); i++)
            g_ptr_array_add(list->items, value_convert(survey, json_object_array_get_idx(value, i)));
        return list;
    }
    if (!json_object_is_type(value, json_type_object))
        return tree_text(json_object_to_json_string(value), at);
    struct tree_node *map = tree_collection(TREE_MAP, at);
    struct json_object_iterator member = json_object_iter_begin(value), end = json_object_iter_end(value);
    for (; !json_object_iter_equal(&member, &end); json_object_iter_next(&member)) {
        g_ptr_array_add(map->items, tree_text(json_object_iter_peek_name(&member), place_take(survey)));
        g_ptr_array_add(map->items, value_convert(survey, json_object_iter_peek_value(&member)));
    }
    return map;
}

/* `bare` is `text` without its comments. */
static json_object *text_parse(const char *text, const char *bare, gsize length, struct problems *problems)
{
    json_tokener *tokener = json_tokener_new_ex(DEPTH_MAX);
    json_object *root = json_tokener_parse_ex(tokener, bare, (int)length + 1);
    enum json_tokener_error error = json_tokener_get_error(tokener);
    size_t end = MIN(json_tokener_get_parse_end(tokener), length);
    json_tokener_free(tokener);
    if (error == json_tokener_success && end == length)
        return root;
    struct place at = place_after(start, text, end);
    if (strstr(text, "\n```"))
        problem_add(problems, at, PASTED_FENCE_PROBLEM);
    else if (error == json_tokener_success)
        problem_add(problems, at, "text follows the end of the JSON: a file can contain only one export");
    else if (strspn(bare, BLANKS) == length)
        problem_add(problems, start, "the file is empty");
    else if (end == length)
        problem_add(problems, at, "invalid JSON: the file ends too early. Export or copy it again");
    else
        problem_add(problems, at, "invalid JSON: %s", json_tokener_error_desc(error));
    return root;
}

struct tree_node *json_tree_read(const char *text, gsize length, struct problems *problems)
{
    const char *invalid;
    if (!g_utf8_validate_len(text, length, &invalid)) {
        problem_add(problems, place_after(start, text, (size_t)(invalid - text)), "this is not a text file in UTF-8");
        return NULL;
    }
    g_autofree char *bare = g_strdup(text);
    g_autoptr(GArray) places = g_array_new(FALSE, FALSE, sizeof(struct place));
    g_autoptr(GPtrArray) open = g_ptr_array_new_with_free_func((GDestroyNotify)g_hash_table_unref);
    struct survey survey = {.problems = problems, .places = places, .open = open};
    text_survey(&survey, bare);
    json_object *json = problems_any(problems) ? NULL : text_parse(text, bare, length, problems);
    struct tree_node *root = problems_any(problems) ? NULL : value_convert(&survey, json);
    json_object_put(json);
    if (root && survey.taken != places->len) {
        problem_add(problems, start, "an object has the same key twice: remove one of them");
        g_clear_pointer(&root, tree_free);
    }
    return root;
}
