/* Decodes an input file of `crashq import` and parses it once as JSON or YAML. The readers of all formats share the
 * result. */
#include "commands/deployment/import/document.h"

#include <string.h>

#include "commands/deployment/import/import.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { SEARCHED_MAX_BYTES = 1 << 20 };

static const struct place start = {.line = 1, .column = 1};

/* ---- parsing ---- */

static void root_free(void *root)
{
    tree_free(root);
}

static const char *comments_skip(const char *text)
{
    for (;;) {
        text += strspn(text, " \t\r\n");
        const char *end = g_str_has_prefix(text, "/*") ? strstr(text + 2, "*/") : NULL;
        if (end != NULL)
            text = end + 2;
        else if (*text == '#' || g_str_has_prefix(text, "//") || g_str_has_prefix(text, "```"))
            text += strcspn(text, "\r\n");
        else
            return text;
    }
}

/* Earlier releases accepted definitions in the braces of YAML, whose keys have no quotes. */
static void json_parse(struct document *document, const char *text, gsize length)
{
    struct problems *problems = &document->problems;
    struct place first;
    struct tree_node *root = json_tree_read(text, length, problems);
    g_autofree char *repaired = root == NULL ? pasted_repaired(text, length, &first) : NULL;
    if (root == NULL && document_matches(document, "^[ {]*queues:|, queues: \\[")) {
        problems_forget(problems);
        root = tree_read(text, length, start, problems);
    } else if (repaired != NULL) {
        problems_forget(problems);
        problem_note(problems, first, true, PASTED_NOTE);
        root = json_tree_read(repaired, strlen(repaired), problems);
    }
    if (root != NULL)
        g_ptr_array_add(document->roots, root);
}

/* A repair that breaks the file has changed a quote inside a value. */
static void yaml_parse(struct document *document)
{
    struct place first;
    g_autofree char *repaired = pasted_repaired(document->text, strlen(document->text), &first);
    if (repaired != NULL) {
        tree_read_documents(repaired, document->roots, &document->problems);
        if (!problems_any(&document->problems))
            return;
        g_ptr_array_set_size(document->roots, 0);
        problems_forget(&document->problems);
    }
    tree_read_documents(document->text, document->roots, &document->problems);
}

static void places_shift(struct tree_node *node, uint32_t lines)
{
    node->at.line += lines;
    for (guint i = 0; node->items != NULL && i < node->items->len; i++)
        places_shift(node->items->pdata[i], lines);
}

/* Comments can have any encoding. Returns the number of lines. */
static uint32_t text_keep(struct document *document, const char *decoded)
{
    uint32_t lines = 1;
    char *to = document->text = g_utf8_make_valid(decoded, -1);
    for (const char *from = to; *from != '\0'; from++) {
        if (from[0] == '\r' && from[1] == '\n')
            continue;
        *to = (char)(*from == '\r' ? '\n' : *from);
        lines += *to++ == '\n';
    }
    *to = '\0';
    return lines;
}

struct document *document_new(const struct import_file *file, uint32_t lines_before)
{
    struct document *document = g_new(struct document, 1);
    *document = (struct document){
        .name = file->name, .lines_before = lines_before, .roots = g_ptr_array_new_with_free_func(root_free)};
    problems_init(&document->problems, file->name);
    g_autoptr(GError) error = NULL;
    gsize length = 0;
    g_autofree char *text = text_decode(file->bytes, file->length, &length, &error);
    if (text != NULL)
        pasted_fence_blank(text);
    document->lines = text_keep(document, text != NULL ? text : "");
    document->is_text = text != NULL;
    document->is_json = !document->is_text || strchr("{[", *comments_skip(document->text)) != NULL;
    if (text == NULL)
        problem_add(&document->problems, start, "%s", error->message);
    else if (document->is_json)
        json_parse(document, text, length);
    else
        yaml_parse(document);
    for (guint i = document->roots->len; i-- > 0;) {
        struct tree_node *root = document->roots->pdata[i];
        if (root->kind == TREE_TEXT || problems_any(&document->problems))
            g_ptr_array_remove_index(document->roots, i);
        else if (lines_before > 0)
            places_shift(root, lines_before);
    }
    return document;
}

void document_free(struct document *document)
{
    problems_clear(&document->problems);
    g_ptr_array_unref(document->roots);
    g_free(document->text);
    g_free(document);
}

const struct tree_node *document_root(const struct document *document)
{
    return document->roots->len == 1 ? document->roots->pdata[0] : NULL;
}

struct place document_place(const struct document *document, uint32_t line)
{
    return (struct place){.line = document->lines_before + CLAMP(line, 1, document->lines), .column = 1};
}

bool document_matches(const struct document *document, const char *pattern)
{
    g_autofree char *beginning = g_strndup(document->text, strnlen(document->text, SEARCHED_MAX_BYTES));
    return text_matches(beginning, pattern);
}

void document_problems_copy(const struct document *document, struct problems *problems)
{
    struct problems own = document->problems;
    g_autoptr(GPtrArray) list = problems_any(&own) ? problems_list(&own) : problems_notes(&own);
    for (guint i = 0; i < list->len; i++) {
        const struct scenario_problem *problem = list->pdata[i];
        struct place at = {.line = document_place(document, problem->line).line, .column = problem->column};
        if (problem->is_note)
            problem_note(problems, at, true, "%s", problem->message);
        else
            problem_add(problems, at, "%s", problem->message);
    }
}

/* ---- walking ---- */

const struct tree_node *node_at(const struct tree_node *node, const char *path)
{
    while (node != NULL && *path != '\0') {
        size_t length = strcspn(path, ".");
        g_autofree char *key = g_strndup(path, length);
        node = tree_get(node, key);
        path += length + (path[length] == '.');
    }
    return node != NULL && !tree_null(node) ? node : NULL;
}

const struct tree_node *map_at(const struct tree_node *node, const char *path)
{
    node = node_at(node, path);
    return node != NULL && node->kind == TREE_MAP ? node : NULL;
}

const struct tree_node *list_at(const struct tree_node *node, const char *path)
{
    node = node_at(node, path);
    return node != NULL && node->kind == TREE_LIST ? node : NULL;
}

const char *text_at(const struct tree_node *node, const char *path, const char *otherwise)
{
    node = node_at(node, path);
    return node != NULL && node->kind == TREE_TEXT ? node->text : otherwise;
}

bool has_any(const struct tree_node *node, const char *paths)
{
    g_auto(GStrv) each = g_strsplit(paths, "|", -1);
    for (char **path = each; *path != NULL; path++)
        if (node_at(node, *path) != NULL)
            return true;
    return false;
}

const struct tree_node *item_at(const struct tree_node *node, guint index)
{
    return node != NULL && node->items != NULL && index < node->items->len ? node->items->pdata[index] : NULL;
}

bool text_matches(const char *text, const char *pattern)
{
    return g_regex_match_simple(pattern, text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
}
