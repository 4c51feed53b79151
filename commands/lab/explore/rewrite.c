/* Updates the YAML text of a scenario after `crashq explore` has edited its parsed tree (edit.c), so that the user's
 * comments and layout stay.
 *
 * It walks the old tree, the wanted one and libyaml's document side by side, and copies the text between the places
 * that differ. A mapping or a list in brackets is written anew if its entries change. In a block, whole lines come and
 * go. YAML has more forms than this handles, so the result counts only if it reads back as the wanted tree. */
#include "commands/lab/explore/internal.h"

#include <string.h>
#include <yaml.h>

#include "sim/scenario/spellings/letter_case.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct rewriting {
    yaml_document_t document;
    const char *text; /* ends with a newline */
    size_t characters;
    const char *copied; /* `out` covers the text before it */
    GString *out;
};

static const struct tree_node *item_at(const struct tree_node *node, guint index)
{
    return node->items->pdata[index];
}

/* The order of keys does not count. */
static bool trees_equal(const struct tree_node *a, const struct tree_node *b)
{
    if (a == NULL || b == NULL || a->kind != b->kind)
        return false;
    if (a->kind == TREE_TEXT)
        return g_str_equal(a->text, b->text);
    bool equal = a->items->len == b->items->len;
    for (guint i = 0; equal && i < a->items->len; i += a->kind == TREE_MAP ? 2 : 1)
        equal = a->kind == TREE_MAP ? trees_equal(item_at(a, i + 1), tree_get(b, item_at(a, i)->text))
                                    : trees_equal(item_at(a, i), item_at(b, i));
    return equal;
}

/* ---- places in the text ---- */

static const char *text_at(const struct rewriting *rewriting, yaml_mark_t mark)
{
    return g_utf8_offset_to_pointer(rewriting->text, (glong)MIN(mark.index, rewriting->characters));
}

/* Counts as the items of a tree do: in a mapping, keys and values alternate. */
static const yaml_node_t *child_of(struct rewriting *rewriting, const yaml_node_t *node, guint index)
{
    if (node->type == YAML_SEQUENCE_NODE)
        return yaml_document_get_node(&rewriting->document, node->data.sequence.items.start[index]);
    const yaml_node_pair_t *pair = &node->data.mapping.pairs.start[index / 2];
    return yaml_document_get_node(&rewriting->document, index % 2 == 0 ? pair->key : pair->value);
}

static bool is_block(const yaml_node_t *node)
{
    return (node->type == YAML_MAPPING_NODE && node->data.mapping.style == YAML_BLOCK_MAPPING_STYLE) ||
           (node->type == YAML_SEQUENCE_NODE && node->data.sequence.style == YAML_BLOCK_SEQUENCE_STYLE);
}

/* libyaml ends a block at the next token, which lies behind the comments that follow it. */
static const char *end_of(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *tree)
{
    if (!is_block(node))
        return text_at(rewriting, node->end_mark);
    guint last = tree->items->len - 1;
    return end_of(rewriting, child_of(rewriting, node, last), item_at(tree, last));
}

static const char *line_start(const struct rewriting *rewriting, const char *at)
{
    while (at > rewriting->text && at[-1] != '\n')
        at--;
    return at;
}

static const char *line_after(const struct rewriting *rewriting, const char *end)
{
    return end == line_start(rewriting, end) ? end : strchr(end, '\n') + 1;
}

/* ---- changes ---- */

/* An alias has the place of its anchor, which is already copied. The final comparison finds the missed change. */
static void splice(struct rewriting *rewriting, const char *from, const char *to, const char *text)
{
    if (from < rewriting->copied || to < from)
        return;
    g_string_append_len(rewriting->out, rewriting->copied, from - rewriting->copied);
    g_string_append(rewriting->out, text);
    rewriting->copied = to;
}

/* Adds lines at the end of a block, with its indent. */
static void lines_append(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old,
                         const char *text)
{
    const char *start = line_start(rewriting, text_at(rewriting, child_of(rewriting, node, 0)->start_mark));
    const char *end = line_after(rewriting, end_of(rewriting, node, old));
    size_t indent = old->kind == TREE_MAP ? child_of(rewriting, node, 0)->start_mark.column : strspn(start, " ");
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    for (char **line = lines; *line != NULL && **line != '\0'; line++) {
        g_autofree char *indented = g_strdup_printf("%*s%s\n", (int)indent, "", *line);
        splice(rewriting, end, end, indented);
    }
}

/* Removes the lines of the items from `first` to `last`. A key behind the dash of a list leaves the dash. */
static void lines_remove(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old, guint first,
                         guint last)
{
    const char *begin = text_at(rewriting, child_of(rewriting, node, first)->start_mark);
    const char *start = line_start(rewriting, begin);
    const char *end = line_after(rewriting, end_of(rewriting, child_of(rewriting, node, last), item_at(old, last)));
    if (old->kind == TREE_MAP && start + strspn(start, " ") < begin)
        splice(rewriting, begin, end + strspn(end, " "), "");
    else
        splice(rewriting, start, end, "");
}

static void node_rewrite(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old,
                         const struct tree_node *wanted);

static void map_rewrite(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old,
                        const struct tree_node *wanted)
{
    struct tree_node *added = tree_copy(wanted);
    for (guint i = 0; i < old->items->len; i += 2) {
        const struct tree_node *value = tree_get(wanted, item_at(old, i)->text);
        if (value != NULL)
            node_rewrite(rewriting, child_of(rewriting, node, i + 1), item_at(old, i + 1), value);
        else
            lines_remove(rewriting, node, old, i, i + 1);
        tree_remove(added, item_at(old, i)->text);
    }
    g_autofree char *lines = added->items->len > 0 ? tree_yaml_short(added) : NULL;
    if (lines != NULL)
        lines_append(rewriting, node, old, lines);
    tree_free(added);
}

/* A list that shrinks has lost the items that differ. A list that grows has its new items at the end. */
static void list_rewrite(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old,
                         const struct tree_node *wanted)
{
    guint next = 0;
    for (guint i = 0; i < old->items->len; i++) {
        bool surplus = old->items->len - i > wanted->items->len - next;
        if (surplus && (next == wanted->items->len || !trees_equal(item_at(old, i), item_at(wanted, next))))
            lines_remove(rewriting, node, old, i, i);
        else
            node_rewrite(rewriting, child_of(rewriting, node, i), item_at(old, i), item_at(wanted, next++));
    }
    for (; next < wanted->items->len; next++) {
        g_autofree char *item = tree_inline(item_at(wanted, next));
        g_autofree char *line = g_strconcat("- ", item, NULL);
        lines_append(rewriting, node, old, line);
    }
}

static bool entries_agree(const struct tree_node *old, const struct tree_node *wanted)
{
    bool agree = old->items->len == wanted->items->len;
    for (guint i = 0; agree && old->kind == TREE_MAP && i < old->items->len; i += 2)
        agree = tree_get(wanted, item_at(old, i)->text) != NULL;
    return agree;
}

static void node_rewrite(struct rewriting *rewriting, const yaml_node_t *node, const struct tree_node *old,
                         const struct tree_node *wanted)
{
    if (trees_equal(old, wanted))
        return;
    bool alike = old->kind == wanted->kind && old->kind != TREE_TEXT && wanted->items->len > 0;
    if (alike && (is_block(node) || entries_agree(old, wanted))) {
        (old->kind == TREE_MAP ? map_rewrite : list_rewrite)(rewriting, node, old, wanted);
        return;
    }
    const char *from = text_at(rewriting, node->start_mark), *to = end_of(rewriting, node, old);
    if (*from == '&') /* the anchor stays for its aliases */
        from = MIN(to, from + strcspn(from, " \n") + 1);
    g_autofree char *value = tree_inline(wanted);
    g_autofree char *text = g_strconcat(from == to ? " " : "", value, to > from && to[-1] == '\n' ? "\n" : "", NULL);
    splice(rewriting, from, to, text);
}

char *yaml_rewritten(const char *text, const struct tree_node *old, const struct tree_node *wanted)
{
    g_autofree char *whole = g_strconcat(text, g_str_has_suffix(text, "\n") ? "" : "\n", NULL);
    g_autoptr(GString) out = g_string_new(NULL);
    struct rewriting rewriting = {
        .text = whole, .characters = (size_t)g_utf8_strlen(whole, -1), .copied = whole, .out = out};
    yaml_parser_t parser;
    yaml_parser_initialize(&parser);
    yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&parser, (const unsigned char *)whole, strlen(whole));
    if (yaml_parser_load(&parser, &rewriting.document)) {
        node_rewrite(&rewriting, yaml_document_get_root_node(&rewriting.document), old, wanted);
        g_string_append(out, rewriting.copied);
        yaml_document_delete(&rewriting.document);
    }
    yaml_parser_delete(&parser);
    struct tree_node *read = yaml_map_read(out->str, NULL);
    bool faithful = trees_equal(read, wanted);
    tree_free(read);
    return faithful ? g_strdup(out->str) : tree_yaml_short(wanted);
}

struct tree_node *yaml_map_read(const char *text, char **ret_problem)
{
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *tree = tree_read(text, strlen(text), (struct place){0, 1, 1}, &problems);
    if (tree != NULL)
        case_fold_scenario(tree, &problems);
    if (problems_any(&problems) || (tree != NULL && tree->kind != TREE_MAP))
        g_clear_pointer(&tree, tree_free);
    if (tree == NULL && ret_problem != NULL)
        *ret_problem = g_strdup("the text is not valid YAML: correct it first");
    problems_clear(&problems);
    return tree;
}
