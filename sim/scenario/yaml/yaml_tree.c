/* Builds a tree from the events of libyaml, within limits.
 *
 * Dangerous or confusing input is rejected here: binary data, tabs, deep nesting, too many values, tags, merge keys,
 * duplicate keys and a second document. An alias copies the value of its anchor, and every copy counts towards
 * COPIES_MAX. Ten levels of ten aliases each therefore stop at COPIES_MAX values instead of ten billion.
 *
 * Common mistakes are recognised by the byte at which the scanner stopped, and have their own messages. All others get
 * the message of libyaml, such as "did not find expected alphabetic or numeric character".
 *
 * libyaml counts lines, columns and indices in characters, from 0. */
#include "sim/scenario/yaml/yaml_tree.h"

#include <string.h>

#include <yaml.h>

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/paste_repair.h"

enum { FOREIGN_DEPTH_MAX = 64 };
enum { DEPTH_MAX = 24, VALUES_MAX = 4000000, COPIES_MAX = 500000, ANCHORS_MAX_COUNT = 1000 };

struct reader {
    yaml_parser_t parser;
    const char *bytes;
    gsize length;
    struct place origin, end; /* places of the first character and after the last one */
    struct problems *problems;
    GHashTable *anchors; /* name -> copy of the value */
    const char *cursor;  /* position of text_at(), which starts from here because marks mostly ascend */
    size_t cursor_index;
    unsigned nodes, copies;
    bool failed; /* the text cannot be read */
    GPtrArray *documents; /* of a file of another program; NULL: it is a scenario */
};

static struct place place_of(const struct reader *reader, yaml_mark_t mark)
{
    struct place at = reader->origin;
    at.column = (uint32_t)mark.column + (mark.line == 0 ? at.column : 1);
    at.line += (uint32_t)mark.line;
    return at;
}

static void *fail(struct reader *reader, struct place at, const char *message)
{
    if (!reader->failed)
        problem_add(reader->problems, at, "%s", message);
    reader->failed = true;
    return NULL;
}

/* ---- encoding ---- */

static bool printable(gunichar c)
{
    return c == '\n' || c == '\r' || (c >= 0x20 && c < 0x7f) ||
           (c >= 0xa0 && c < 0xd800 && c != 0x2028 && c != 0x2029) || (c >= 0xe000 && c < 0xfffe) || c >= 0x10000;
}

static bool bytes_check(struct reader *reader)
{
    struct place at = reader->origin;
    const char *end = reader->bytes + reader->length;
    for (const char *c = reader->bytes; c < end;) {
        gunichar code = g_utf8_get_char_validated(c, end - c);
        if (*c == '\t' && !reader->documents)
            return fail(reader, at, "YAML does not allow tabs here: use spaces"), false;
        if ((code == (gunichar)-1 || code == (gunichar)-2) && *c != '\0')
            return fail(reader, at, NOT_UTF8_PROBLEM), false;
        if (*c == '\0' || (!printable(code) && code != '\t'))
            return fail(reader, at, "this is not a text file in UTF-8"), false;
        at.column++;
        if (code == '\n') {
            at.line++;
            at.column = 1;
        }
        c = g_utf8_next_char(c);
    }
    reader->end = at;
    return true;
}

/* ---- syntax errors ---- */

/* The text from a mark on. The mark can be at its end, which must not be read. */
static const char *text_at(struct reader *reader, yaml_mark_t mark)
{
    if (mark.index < reader->cursor_index) {
        reader->cursor = reader->bytes;
        reader->cursor_index = 0;
    }
    const char *end = reader->bytes + reader->length;
    for (; reader->cursor_index < mark.index && reader->cursor < end; reader->cursor_index++)
        reader->cursor = g_utf8_next_char(reader->cursor);
    return reader->cursor;
}

static const char *trap(struct reader *reader)
{
    const yaml_parser_t *parser = &reader->parser;
    const char *context = parser->context ? parser->context : "";
    const char *at = text_at(reader, parser->problem_mark);
    char stopped = at < reader->bytes + reader->length ? *at : '\0';
    if (g_strstr_len(reader->bytes, (gssize)reader->length, "\n```"))
        return PASTED_FENCE_PROBLEM;
    if (stopped == '\t')
        return "YAML does not allow tabs here: use spaces";
    if (strstr(context, "an alias"))
        return "an unquoted '*' starts an alias in YAML: write \"*\" in quotes";
    if (strstr(context, "an anchor"))
        return "an unquoted '&' starts an anchor in YAML: put the value in quotes";
    if (strstr(context, "block scalar"))
        return "an unquoted '>' or '|' starts a multi-line text in YAML: write \"> 1\" in quotes, or 'more than 1'";
    if (strstr(context, "a tag") || strstr(context, "directive"))
        return "an unquoted '!' or '%' starts a tag or a directive in YAML: put the value in quotes";
    if (parser->problem && strstr(parser->problem, "cannot start any token")) {
        if (stopped == '>' || stopped == '|')
            return "a value cannot start with an unquoted '>' or '|' here: write \"> 1\" in quotes, or 'more than 1'";
        return "a value cannot start with this character: put it in quotes";
    }
    if (parser->problem && strstr(parser->problem, "mapping values are not allowed"))
        return "unexpected ':': put text that contains ': ' in quotes, and each key on its own line";
    return NULL;
}

static void *syntax_problem(struct reader *reader)
{
    const yaml_parser_t *parser = &reader->parser;
    struct place at = place_of(reader, parser->problem_mark);
    if (text_at(reader, parser->problem_mark) == reader->bytes + reader->length)
        at = reader->end; /* libyaml counts a final newline that the text may not have */
    const char *known = trap(reader);
    if (known)
        return fail(reader, at, known);
    g_autofree char *message = g_strdup_printf("invalid YAML: %s%s%s", parser->context ? parser->context : "",
                                               parser->context ? ", " : "", parser->problem ? parser->problem : "?");
    return fail(reader, at, message);
}

static bool next(struct reader *reader, yaml_event_t *event)
{
    if (reader->failed)
        return false;
    if (yaml_parser_parse(&reader->parser, event))
        return true;
    syntax_problem(reader);
    return false;
}

/* ---- nodes ---- */

static void node_free(void *data)
{
    tree_free(data);
}

static bool node_counts(struct reader *reader, struct place at)
{
    if (++reader->nodes > VALUES_MAX)
        fail(reader, at, "too many values: a file can have at most 4,000,000 keys and values");
    return !reader->failed;
}

static struct tree_node *node_copy(struct reader *reader, const struct tree_node *node, struct place at)
{
    reader->copies += 1 + (unsigned)(node->text ? strlen(node->text) / 256 : 0); /* long texts need memory, too */
    if (reader->copies > COPIES_MAX)
        return fail(reader, at, "too many values (each use of an alias counts)");
    if (!node_counts(reader, at))
        return NULL;
    if (node->kind == TREE_TEXT) {
        struct tree_node *text = tree_text(node->text, node->at);
        text->quoted = node->quoted;
        text->block = node->block;
        return text;
    }
    struct tree_node *copy = tree_collection(node->kind, node->at);
    for (guint i = 0; i < node->items->len && !reader->failed; i++) {
        struct tree_node *item = node_copy(reader, g_ptr_array_index(node->items, i), at);
        if (item)
            g_ptr_array_add(copy->items, item);
    }
    return copy;
}

/* Stores a copy of the value of an anchor, because the original can be freed after a problem. */
static void anchor_put(struct reader *reader, const yaml_char_t *name, const struct tree_node *node)
{
    if (!name || reader->failed)
        return;
    if (g_hash_table_size(reader->anchors) >= ANCHORS_MAX_COUNT) {
        fail(reader, node->at, "too many anchors");
        return;
    }
    struct tree_node *copy = node_copy(reader, node, node->at);
    if (copy)
        g_hash_table_replace(reader->anchors, g_strdup((const char *)name), copy);
}

static struct tree_node *alias_read(struct reader *reader, const yaml_event_t *event)
{
    struct place at = place_of(reader, event->start_mark);
    const char *name = (const char *)event->data.alias.anchor;
    const struct tree_node *named = g_hash_table_lookup(reader->anchors, name);
    if (named)
        return node_copy(reader, named, at);
    g_autofree char *shown = problem_shown(reader->documents ? "..." : name);
    g_autofree char *message =
        g_strdup_printf("there is no anchor for the alias *%s: put text that starts with '*' in quotes", shown);
    return fail(reader, at, message);
}

static struct tree_node *text_read(struct reader *reader, const yaml_event_t *event)
{
    struct place at = place_of(reader, event->start_mark);
    const char *value = (const char *)event->data.scalar.value;
    struct tree_node *node = tree_text(value, at);
    yaml_scalar_style_t style = event->data.scalar.style;
    node->quoted = style == YAML_SINGLE_QUOTED_SCALAR_STYLE || style == YAML_DOUBLE_QUOTED_SCALAR_STYLE;
    node->block = style == YAML_FOLDED_SCALAR_STYLE || style == YAML_LITERAL_SCALAR_STYLE;
    if (event->data.scalar.length == 0 && event->data.scalar.plain_implicit) {
        const char *rest = text_at(reader, event->end_mark), *end = reader->bytes + reader->length;
        while (rest < end && *rest == ' ')
            rest++;
        node->commented = rest < end && *rest == '#';
    }
    if (style == YAML_PLAIN_SCALAR_STYLE && *value && pasted_is_typographic(g_utf8_get_char(value)))
        problem_note(reader->problems, at, true,
                     "the typographic character U+%04X is a part of this text: remove it, or use straight quotes",
                     g_utf8_get_char(value));
    if (event->data.scalar.tag && !reader->documents)
        problem_add(reader->problems, at, "tags (!) are not supported: write only the value");
    if (strlen(value) != event->data.scalar.length)
        problem_add(reader->problems, at, "text must not contain a zero byte");
    return node;
}

static struct tree_node *node_read(struct reader *reader, yaml_event_t *event, unsigned depth);

static void item_read(struct reader *reader, struct tree_node *list, yaml_event_t *event, unsigned depth)
{
    struct tree_node *item = node_read(reader, event, depth);
    if (item)
        g_ptr_array_add(list->items, item);
}

/* Completes the last value of `map`, so that it is not a second problem. */
static void distribution_rejoin(struct reader *reader, const struct tree_node *map, const struct tree_node *rest)
{
    struct tree_node *value = tree_count(map) > 0 ? tree_value_at(map, tree_count(map) - 1) : NULL;
    if (!value || !value->text || !strchr(value->text, '(') || strchr(value->text, ')'))
        return;
    g_autofree char *start = value->text;
    const char *between = g_str_has_prefix(start, "uniform") ? ".." : g_str_has_prefix(start, "normal") ? " sd " : " ";
    value->text = g_strconcat(start, between, rest->text, NULL);
    problem_edit(reader->problems, value->at, NULL, value->text);
}

/* Whether a key is valid. Reports the problem otherwise. */
static bool key_check(struct reader *reader, const struct tree_node *map, const struct tree_node *key,
                      GHashTable *lines)
{
    if (key->kind != TREE_TEXT) {
        problem_add(reader->problems, key->at, "a key must be text, not a %s",
                    key->kind == TREE_MAP ? "mapping" : "list");
        return false;
    }
    g_autofree char *shown = problem_shown(key->text);
    if (!key->quoted && g_str_equal(key->text, "<<")) {
        problem_add(reader->problems, key->at,
                    "merge keys (<<) are not supported: use 'variants:', or repeat the keys");
        return false;
    }
    size_t length = strlen(key->text);
    if (!key->quoted && length > 0 && key->text[length - 1] == ')' && !strchr(key->text, '(')) {
        problem_add(reader->problems, key->at,
                    "'%s' is not a key: YAML split a distribution at its comma. Write it without the comma",
                    shown);
        distribution_rejoin(reader, map, key);
        return false;
    }
    void *line;
    if (g_hash_table_lookup_extended(lines, key->text, NULL, &line)) {
        problem_add(reader->problems, key->at, "duplicate key '%s': the first one is in line %u", shown,
                    GPOINTER_TO_UINT(line));
        return false;
    }
    g_hash_table_insert(lines, key->text, GUINT_TO_POINTER(key->at.line));
    return true;
}

/* Copies the keys that `map` lacks from a mapping, or from a list of them. */
static void merge_apply(struct tree_node *map, const struct tree_node *merged)
{
    for (guint i = 0; merged->kind == TREE_LIST && i < merged->items->len; i++)
        merge_apply(map, merged->items->pdata[i]);
    for (guint i = 0; merged->kind == TREE_MAP && i < merged->items->len; i += 2) {
        const struct tree_node *key = merged->items->pdata[i];
        if (!tree_get(map, key->text))
            tree_put(map, key->text, tree_copy(merged->items->pdata[i + 1]));
    }
}

static void entry_read(struct reader *reader, struct tree_node *map, GHashTable *lines, yaml_event_t *event,
                       unsigned depth)
{
    struct tree_node *key = node_read(reader, event, depth);
    yaml_event_t value_event;
    if (!key || !next(reader, &value_event)) {
        tree_free(key);
        return;
    }
    struct tree_node *value = node_read(reader, &value_event, depth);
    yaml_event_delete(&value_event);
    bool foreign = value && reader->documents && key->kind == TREE_TEXT;
    if (foreign && !key->quoted && g_str_equal(key->text, "<<")) {
        merge_apply(map, value);
    } else if (foreign && tree_get(map, key->text)) {
        tree_put(map, key->text, g_steal_pointer(&value));
    } else if (foreign || (value && key_check(reader, map, key, lines))) {
        g_ptr_array_add(map->items, key);
        g_ptr_array_add(map->items, value);
        return;
    }
    tree_free(key);
    tree_free(value);
}

static struct tree_node *collection_read(struct reader *reader, const yaml_event_t *start, unsigned depth)
{
    bool is_map = start->type == YAML_MAPPING_START_EVENT;
    struct place at = place_of(reader, start->start_mark);
    if (depth >= (reader->documents ? FOREIGN_DEPTH_MAX : DEPTH_MAX))
        return fail(reader, at, "too many nested levels");
    if (!reader->documents && (is_map ? start->data.mapping_start.tag : start->data.sequence_start.tag))
        problem_add(reader->problems, at, "tags (!) are not supported: write only the value");
    struct tree_node *node = tree_collection(is_map ? TREE_MAP : TREE_LIST, at);
    g_autoptr(GHashTable) lines = g_hash_table_new(g_str_hash, g_str_equal); /* key -> line; borrowed from the node */
    yaml_event_t event;
    while (next(reader, &event)) {
        bool ends = event.type == YAML_MAPPING_END_EVENT || event.type == YAML_SEQUENCE_END_EVENT;
        if (!ends && is_map)
            entry_read(reader, node, lines, &event, depth + 1);
        else if (!ends)
            item_read(reader, node, &event, depth + 1);
        yaml_event_delete(&event);
        if (ends)
            break;
    }
    return node;
}

static struct tree_node *node_read(struct reader *reader, yaml_event_t *event, unsigned depth)
{
    if (!node_counts(reader, place_of(reader, event->start_mark)))
        return NULL;
    struct tree_node *node;
    switch (event->type) {
    case YAML_ALIAS_EVENT:
        return alias_read(reader, event);
    case YAML_SCALAR_EVENT:
        node = text_read(reader, event);
        anchor_put(reader, event->data.scalar.anchor, node);
        return node;
    case YAML_SEQUENCE_START_EVENT:
    case YAML_MAPPING_START_EVENT:
        node = collection_read(reader, event, depth);
        if (node)
            anchor_put(reader,
                       event->type == YAML_MAPPING_START_EVENT ? event->data.mapping_start.anchor
                                                               : event->data.sequence_start.anchor,
                       node);
        return node;
    default:
        return fail(reader, place_of(reader, event->start_mark), "invalid YAML: expected a value");
    }
}

/* Reads the only document of a scenario, or collects all documents. */
static struct tree_node *document_read(struct reader *reader)
{
    struct tree_node *root = NULL;
    yaml_event_t event;
    bool goes_on = true;
    while (goes_on && next(reader, &event)) {
        if (event.type == YAML_DOCUMENT_START_EVENT && root)
            fail(reader, place_of(reader, event.start_mark),
                 "a second document ('---'): a file can contain only one scenario");
        else if (event.type == YAML_DOCUMENT_START_EVENT && event.data.document_start.version_directive &&
                 !reader->documents)
            problem_add(reader->problems, place_of(reader, event.start_mark), "directives (%%) are not supported");
        else if (event.type == YAML_STREAM_END_EVENT)
            goes_on = false;
        else if (event.type != YAML_STREAM_START_EVENT && event.type != YAML_DOCUMENT_START_EVENT &&
                 event.type != YAML_DOCUMENT_END_EVENT)
            root = node_read(reader, &event, 0);
        if (root && reader->documents)
            g_ptr_array_add(reader->documents, g_steal_pointer(&root));
        yaml_event_delete(&event);
    }
    return root;
}

static struct tree_node *stream_read(const char *bytes, gsize length, struct place origin, GPtrArray *documents,
                                     struct problems *problems)
{
    struct reader reader = {.bytes = bytes, .length = length, .origin = origin, .problems = problems, .cursor = bytes,
                            .documents = documents};
    if (!bytes_check(&reader))
        return NULL;
    if (!yaml_parser_initialize(&reader.parser))
        return fail(&reader, origin, "not enough memory to read this file");
    yaml_parser_set_encoding(&reader.parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)bytes, length);
    reader.anchors = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, node_free);
    struct tree_node *root = document_read(&reader);
    g_hash_table_unref(reader.anchors);
    yaml_parser_delete(&reader.parser);
    if (reader.failed) {
        tree_free(root);
        return NULL;
    }
    return root;
}

struct tree_node *tree_read(const char *bytes, gsize length, struct place origin, struct problems *problems)
{
    return stream_read(bytes, length, origin, NULL, problems);
}

void tree_read_documents(const char *text, GPtrArray *documents, struct problems *problems)
{
    stream_read(text, strlen(text), (struct place){.line = 1, .column = 1}, documents, problems);
}
