/* Parses a NATS server's configuration into a tree for `crashq import`, as conf/lex.go and conf/parse.go of nats-server
 * 2.14.5 do. The syntax is a superset of JSON: keys need neither quotes nor a colon, and a new line also ends a value.
 *
 * A key that is set again loses its first value, even a whole block. `$NAME` is the value of that key in an enclosing
 * block, and otherwise a variable of the server's environment, which stays in the tree as it is. An included file is
 * parsed alone, and its keys join the block that names it. crashq looks for it only among the files of the import. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/yaml/paste_repair.h"

#define BLANKS " \t"
#define SPACES " \t\n\v\f"

/* Those of YAML. An include is a level, and its values are copies. */
enum { DEPTH_MAX = 24, VALUES_MAX = 4000000, COPIES_MAX = 500000, INCLUDES_MAX = 1000 };

/* The counts and the failure of a file, together with those of its included files. */
struct reading {
    struct import *import;
    guint values, copies, includes;
    bool failed;
};

struct parser {
    struct reading *reading;
    const char *at;
    const char *counted; /* the lines and columns before it are in `place` */
    struct place place;
};

struct scope {
    struct tree_node *map;
    const struct scope *outer;
};

static struct tree_node *value_new(struct parser *parser, const struct scope *scope, guint depth);
static void file_parse(struct reading *reading, const struct document *document, struct tree_node *map, guint depth);

static struct place place_of(struct parser *parser)
{
    for (; parser->counted < parser->at; parser->counted++) {
        parser->place.line += *parser->counted == '\n';
        parser->place.column = *parser->counted == '\n' ? 1 : parser->place.column + 1;
    }
    return parser->place;
}

/* Only the first mistake counts, because the rest of the file depends on it. */
static void refuse_at(struct parser *parser, struct place at, const char *message)
{
    if (!parser->reading->failed)
        problem_add(&parser->reading->import->problems, at, "%s", message);
    parser->reading->failed = true;
}

static void refuse(struct parser *parser, const char *message)
{
    refuse_at(parser, place_of(parser), message);
}

/* Skips these characters, and comments up to the end of their line. */
static void skip(struct parser *parser, const char *characters)
{
    for (parser->at += strspn(parser->at, characters); *parser->at == '#' || strncmp(parser->at, "//", 2) == 0;) {
        parser->at += strcspn(parser->at, "\n");
        parser->at += strspn(parser->at, characters);
    }
}

/* ---- texts ---- */

static void escape_add(struct parser *parser, GString *text)
{
    static const char letters[] = "tnr\"\\", meanings[] = "\t\n\r\"\\";
    const char *at = parser->at + 1, *letter = *at != '\0' ? strchr(letters, *at) : NULL;
    if (*at == 'x' && g_ascii_isxdigit(at[1]) && g_ascii_isxdigit(at[2])) {
        int byte = 16 * g_ascii_xdigit_value(at[1]) + g_ascii_xdigit_value(at[2]);
        g_string_append_c(text, (char)(byte > 0 && byte <= G_MAXINT8 ? byte : '?'));
        parser->at = at + 3;
    } else if (letter != NULL) {
        g_string_append_c(text, meanings[letter - letters]);
        parser->at = at + 1;
    } else {
        refuse(parser, "NATS has only the escapes \\t, \\n, \\r, \\\", \\\\ and \\xXX: put the text in single quotes");
    }
}

/* A text in quotes, or up to one of `ends`. */
static char *text_new(struct parser *parser, const char *ends)
{
    struct place start = place_of(parser);
    const char *quote = *parser->at == '"' ? "\"" : *parser->at == '\'' ? "'" : "";
    parser->at += strlen(quote);
    GString *text = g_string_new(NULL);
    while (!parser->reading->failed && strchr(*quote != '\0' ? quote : ends, *parser->at) == NULL) {
        if (*parser->at == '\\' && *quote != '\'')
            escape_add(parser, text);
        else
            g_string_append_c(text, *parser->at++);
    }
    if (*quote != '\0' && *parser->at == *quote)
        parser->at++;
    else if (*quote != '\0')
        refuse_at(parser, start, "this quote is never closed");
    return g_string_free(text, FALSE);
}

/* k, m, g and so on are powers of 1,000, and kb, ki and kib are powers of 1,024. So `2m` is no duration, but two
 * million. NULL: it is no such number. */
static char *digits_new(const char *word)
{
    static const char prefixes[] = "kmgtpe";
    char *unit;
    gint64 number = g_ascii_strtoll(word, &unit, 10);
    if (unit == word || *unit == '\0' || !text_matches(unit, "(?i)\\A[kmgtpe]i?b?\\z"))
        return NULL;
    guint64 size = number < 0 ? -(guint64)number : (guint64)number;
    for (const char *prefix = prefixes; prefix <= strchr(prefixes, g_ascii_tolower(*unit)); prefix++)
        size = product_of(size, unit[1] != '\0' ? 1024 : 1000);
    return g_strdup_printf("%s%" G_GUINT64_FORMAT, number < 0 ? "-" : "", size);
}

/* After a sign or a point, the server expects the rest of a number, an address or a date. */
static bool is_broken_number(const char *word)
{
    char mark = word[strspn(word, G_CSET_DIGITS)];
    return (mark == '.' || mark == '-') &&
           !text_matches(word, "\\A(-?\\d+(\\.\\d+(\\.[\\d.:-]*)?)?|-\\d+(?i:[kmgtpe]).*|\\d{4}-[\\dT:-]+Z)\\z");
}

static void copies_count(struct parser *parser, const struct tree_node *node, guint depth)
{
    if (++parser->reading->copies > COPIES_MAX || depth > DEPTH_MAX)
        refuse(parser, "the variables give more than 500000 values or 24 levels: remove some");
    for (guint i = 0; item_at(node, i) != NULL && !parser->reading->failed; i++)
        copies_count(parser, item_at(node, i), depth + 1);
    parser->reading->copies += node->kind == TREE_TEXT ? (guint)(strlen(node->text) / 64) : 0;
}

static struct tree_node *word_new(struct parser *parser, const struct scope *scope, guint depth)
{
    struct place at = place_of(parser);
    bool quoted = *parser->at == '"' || *parser->at == '\'';
    g_autofree char *word = text_new(parser, SPACES ";,]}"), *digits = quoted ? NULL : digits_new(word);
    if (!quoted && *word == '\0')
        refuse(parser, "expected a value");
    if (!quoted && digits == NULL && is_broken_number(word))
        import_unread(
            parser->reading->import, at,
            "NATS does not start with a text that begins like a number, such as 1.5s or ./data: put it in quotes");
    for (; !quoted && *word == '$' && scope != NULL; scope = scope->outer) {
        const struct tree_node *value = tree_get(scope->map, word + 1);
        if (value == NULL)
            continue;
        g_autofree char *variable = g_strdup_printf("%u:%s", value->at.line, word + 1);
        put_text(collection_in(parser->reading->import->deployment, "variables", TREE_MAP), variable, "true");
        copies_count(parser, value, depth);
        if (!parser->reading->failed)
            return tree_copy(value);
    }
    struct tree_node *node = tree_text(digits != NULL ? digits : word, at);
    node->quoted = quoted || tree_null(node);
    return node;
}

/* A text of several lines ends at a line that has only a closing parenthesis. */
static struct tree_node *lines_new(struct parser *parser)
{
    struct tree_node *node = tree_text("...", place_of(parser));
    const char *end = parser->at;
    while ((end = strstr(end + 1, "\n)")) != NULL && strchr("\n", end[2]) == NULL)
        continue;
    if (end == NULL)
        refuse(parser, "this text in parentheses is never closed");
    else
        parser->at = end + 2;
    return node;
}

/* ---- blocks and lists ---- */

static void separator_take(struct parser *parser, const char *separators, char closing)
{
    skip(parser, BLANKS);
    if (*parser->at != '\0' && strchr(separators, *parser->at) != NULL)
        parser->at++;
    else if (*parser->at != '\0' && *parser->at != closing)
        refuse(parser, "expected a new line or a comma after the value: a text with blanks needs quotes");
}

static void entry_put(struct parser *parser, struct tree_node *map, const char *key, struct tree_node *value)
{
    if (tree_get(map, key) != NULL && text_matches(key, "(?i)\\A(jetstream|cluster|store_dir|sync(_interval)?)\\z"))
        problem_note(&parser->reading->import->problems, value->at, true,
                     "'%s' is set again, so the server forgets all of its first value", key);
    tree_put(map, key, value);
}

static void include_parse(struct parser *parser, struct tree_node *map, guint depth)
{
    struct import *import = parser->reading->import;
    struct place at = place_of(parser);
    g_autofree char *path = text_new(parser, SPACES ";}"), *name = g_path_get_basename(path);
    const struct document *document = import_document(import, name);
    if (document == NULL) {
        notes_add(import->gaps, at, "an included file is not read, so add it to the command", "file", name, NULL);
    } else if (depth >= DEPTH_MAX / 2 || ++parser->reading->includes > INCLUDES_MAX) {
        refuse_at(parser, at, "the includes have more than 12 levels or 1000 files: a file cannot include itself");
    } else {
        struct tree_node *included = tree_collection(TREE_MAP, at);
        file_parse(parser->reading, document, included, depth + 1);
        copies_count(parser, included, depth);
        for (guint i = 0; item_at(included, i) != NULL && !parser->reading->failed; i += 2)
            entry_put(parser, map, item_at(included, i)->text, tree_copy(item_at(included, i + 1)));
        tree_free(included);
    }
}

static void entry_parse(struct parser *parser, const struct scope *scope, guint depth)
{
    bool quoted = *parser->at == '"' || *parser->at == '\'';
    g_autofree char *key = text_new(parser, SPACES ":=");
    if (!quoted && (*key == '\0' || strpbrk(key, "{}[],") != NULL))
        refuse(parser, "expected a key, and then a blank, ':' or '='");
    parser->at += strspn(parser->at, SPACES);
    if (!quoted && g_ascii_strcasecmp(key, "include") == 0 && strchr(":=", *parser->at) == NULL) {
        include_parse(parser, scope->map, depth);
        return;
    }
    parser->at += *parser->at == ':' || *parser->at == '=';
    parser->at += strspn(parser->at, scope->outer != NULL ? SPACES : BLANKS);
    entry_put(parser, scope->map, key, value_new(parser, scope, depth));
}

/* Reads up to the end of the file, or behind the closing brace. */
static void entries_parse(struct parser *parser, const struct scope *scope, bool braced, guint depth)
{
    struct place start = place_of(parser);
    parser->at += braced;
    for (skip(parser, SPACES); !parser->reading->failed && strchr("}", *parser->at) == NULL; skip(parser, SPACES)) {
        entry_parse(parser, scope, depth);
        separator_take(parser, "\n,;", '}');
    }
    if (braced && *parser->at == '}')
        parser->at++;
    else if (braced)
        refuse_at(parser, start, "this '{' is never closed");
}

static void items_parse(struct parser *parser, struct tree_node *list, const struct scope *scope, guint depth)
{
    parser->at++;
    for (skip(parser, SPACES); !parser->reading->failed && strchr("]", *parser->at) == NULL; skip(parser, SPACES)) {
        g_ptr_array_add(list->items, value_new(parser, scope, depth));
        separator_take(parser, "\n,", ']');
    }
    if (*parser->at == ']')
        parser->at++;
    else
        refuse_at(parser, list->at, "this '[' is never closed");
}

static struct tree_node *value_new(struct parser *parser, const struct scope *scope, guint depth)
{
    parser->reading->values += 2; /* with its key */
    if (parser->reading->values > VALUES_MAX || depth >= DEPTH_MAX)
        refuse(parser, "the file has more than 4000000 values or 24 levels: remove some");
    if (*parser->at == '(')
        return lines_new(parser);
    if (*parser->at != '{' && *parser->at != '[')
        return word_new(parser, scope, depth);
    struct tree_node *node = tree_collection(*parser->at == '{' ? TREE_MAP : TREE_LIST, place_of(parser));
    if (node->kind == TREE_MAP)
        entries_parse(parser, &(struct scope){node, scope}, true, depth + 1);
    else
        items_parse(parser, node, scope, depth + 1);
    return node;
}

/* The whole file can stand in braces. The server also accepts a closing one too many behind a value. */
static void file_parse(struct reading *reading, const struct document *document, struct tree_node *map, guint depth)
{
    g_autofree char *repaired = pasted_repaired(document->text, strlen(document->text), &(struct place){0});
    const char *text = repaired != NULL ? repaired : document->text;
    struct parser parser = {reading, text, text, document_place(document, 1)};
    for (skip(&parser, SPACES); !reading->failed && *parser.at != '\0'; skip(&parser, SPACES "}"))
        entries_parse(&parser, &(struct scope){map, NULL}, *parser.at == '{', depth);
}

struct tree_node *nats_tree_read(struct import *import, const struct document *document)
{
    struct reading reading = {.import = import};
    struct tree_node *root = tree_collection(TREE_MAP, document_place(document, 1));
    file_parse(&reading, document, root, 0);
    if (reading.failed)
        g_clear_pointer(&root, tree_free);
    return root;
}

bool nats_includes(const struct document *document, const struct document *other)
{
    g_autofree char *name = g_path_get_basename(other->name), *escaped = g_regex_escape_string(name, -1);
    g_autofree char *pattern =
        g_strconcat("^[^#\\n]*?\\b(?i:include)[ \\t]+[\"']?([^\\s\"']*/)?", escaped, "([\\s\"';}]|$)", NULL);
    return document != other && document_matches(document, pattern);
}
