/* Reads application.yml and application.properties for `crashq import`, and resolves each property as Spring Boot 4.1.1
 * does. spring.c applies the properties to the clients.
 *
 * Each document of a file is a layer of properties, which can belong to some profiles only. The deployment keeps the
 * list `spring` of all layers, each with its `file`, the `profile` in the name of that file, and its `properties`. A
 * later layer wins, .properties wins over YAML, and the file of a profile wins over both. Of two such files, that
 * of the later active profile wins. */
#include <string.h>

#include "commands/deployment/import/internal.h"

#define SECTION(name) "(?i)(^[ \\t]*(spring\\.)?|[{,] *)\"?" name "\"?[.:]"
#define OF_BROKERS "^spring\\.(kafka|rabbitmq)\\."

/* No property that matters has a longer name. The others are limits of placeholders in one value. */
enum { NAME_MAX_BYTES = 256, DEPTH_MAX = 24, PLACEHOLDERS_MAX = 1000, VALUE_MAX_BYTES = 1 << 16 };

/* ---- layers ---- */

/* Relaxed binding: case, dashes and underscores do not count. The keys of a map, such as Kafka's own properties, stay
 * as they are, and can stand in brackets. */
static char *name_new(const char *written)
{
    GString *name = g_string_new(NULL);
    bool relaxed = true;
    for (const char *at = written; *at != '\0'; at++) {
        if (*at == '[' || *at == '.') {
            relaxed = relaxed && !g_str_has_suffix(name->str, ".properties");
            if (name->len > 0 && name->str[name->len - 1] != '.')
                g_string_append_c(name, '.');
        } else if (*at != ']' && !(relaxed && (*at == '-' || *at == '_'))) {
            g_string_append_c(name, relaxed ? g_ascii_tolower(*at) : *at);
        }
    }
    return g_string_free(name, FALSE);
}

/* A list of texts is the same as one text with commas. Notes show the `spellings` of the names. */
static void properties_flatten(struct tree_node *properties, struct tree_node *spellings, const struct tree_node *node,
                               const char *path)
{
    g_autofree char *name = name_new(path);
    g_autoptr(GString) text = g_string_new(text_at(node, "", ""));
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        g_string_append_printf(text, "%s%s", i > 0 ? "," : "", text_at(item_at(node, i), "", ""));
    if (g_str_has_suffix(path, "]") && text_matches(name, "\\Aspring\\.(profiles|config)\\..*\\.[0-9]+\\z")) {
        *strrchr(name, '.') = '\0'; /* an item of a list, as in active[1] */
        const char *earlier = text_of(properties, name, "");
        if (*earlier != '\0' && strlen(earlier) <= VALUE_MAX_BYTES)
            g_string_prepend(g_string_prepend_c(text, ','), earlier);
    }
    if (node->kind != TREE_MAP) {
        put_text_at(properties, name, g_strstrip(text->str), node->at);
        put_text(spellings, name, path + (*path == '.'));
    }
    for (guint i = 0; node->kind == TREE_MAP && i < node->items->len; i += 2) {
        g_autofree char *inner = g_strconcat(path, ".", item_at(node, i)->text, NULL);
        if (strlen(inner) <= NAME_MAX_BYTES)
            properties_flatten(properties, spellings, item_at(node, i + 1), inner);
    }
}

static void layer_add(struct import *import, const struct document *document, const struct tree_node *root, bool yaml)
{
    struct tree_node *layer = tree_collection(TREE_MAP, root->at);
    g_autofree char *file = g_path_get_basename(document->name);
    const char *profile = g_str_has_prefix(file, "application-") ? file + strlen("application-") : "";
    g_autofree char *own =
        g_strndup(profile, strrchr(profile, '.') ? (gsize)(strrchr(profile, '.') - profile) : strlen(profile));
    put_count(layer, "file", document->lines_before);
    put_text(layer, "profile", own);
    if (yaml)
        put_text(layer, "yaml", "true");
    properties_flatten(collection_in(layer, "properties", TREE_MAP),
                       collection_in(import->deployment, "spellings", TREE_MAP), root, "");
    g_ptr_array_add(collection_in(import->deployment, "spring", TREE_LIST)->items, layer);
}

/* A line `#---` begins the next document. */
static void properties_file_read(struct import *import, const struct document *document)
{
    enum { LINES_MAX = 2000000 }; /* the keys and values of YAML */
    if (document->lines > LINES_MAX) {
        problem_add(&import->problems, document_place(document, 1), "the file has more than %d lines: remove some",
                    LINES_MAX);
        return;
    }
    g_auto(GStrv) texts = g_regex_split_simple("^[#!]---[ \\t]*$", document->text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
    struct place at = document_place(document, 1);
    for (char **text = texts; *text != NULL; text++) {
        struct tree_node *root = tree_collection(TREE_MAP, at);
        properties_read(root, *text, at, true);
        layer_add(import, document, root, false);
        tree_free(root);
        for (const char *line = *text; (line = strchr(line, '\n')) != NULL; line++)
            at.line++;
    }
}

/* Maven replaces @NAME@ when it builds the application. Until then, the file is no valid YAML. */
static void yaml_file_read(struct import *import, const struct document *document)
{
    g_autoptr(GRegex) filtered = g_regex_new("(?<=[\\s\"'])@([\\w.-]+)@", G_REGEX_RAW, 0, NULL);
    g_autofree char *text = g_regex_replace(filtered, document->text, -1, 0, "${\\1}", 0, NULL);
    struct document *built = NULL;
    if (text != NULL && !g_str_equal(text, document->text))
        document = built =
            document_new(&(struct import_file){document->name, text, strlen(text)}, document->lines_before);
    if (problems_any(&document->problems) && document_matches(document, "^[ \\t]*[^\\s#]"))
        document_problems_copy(document, &import->problems);
    for (guint i = 0; i < document->roots->len; i++)
        layer_add(import, document, document->roots->pdata[i], true);
    g_clear_pointer(&built, document_free);
}

/* Even an empty file chooses its profile. */
static void spring_read(struct import *import, const struct document *document)
{
    struct tree_node *empty = tree_collection(TREE_MAP, document_place(document, 1));
    layer_add(import, document, empty, true);
    tree_free(empty);
    if (g_str_has_suffix(document->name, ".properties") ||
        (!text_matches(document->name, "\\.ya?ml\\z") && document_matches(document, "^[ \\t]*[\\w.\\[\\]-]+[ \\t]*=")))
        properties_file_read(import, document);
    else
        yaml_file_read(import, document);
}

/* A file can have only what its profile changes, or only the choice of the profile. Then it fits any broker. */
static unsigned spring_recognize(const struct document *document)
{
    static const char signs[] = "(?i)^[\"']?spring[\"']?[ \\t]*:|^[ \\t]*spring\\.[\\w.\\[\\]-]+[ \\t]*[=:]";
    bool has_name = text_matches(document->name, "(\\A|/)application(-[\\w-]+)?\\.(ya?ml|properties)\\z");
    if (!document->is_text || document_matches(document, "^apiVersion:|\\A#!/") ||
        !(has_name || document_matches(document, signs)))
        return 0;
    unsigned brokers = document_matches(document, SECTION("kafka")) ? BROKER_KAFKA : 0;
    brokers |= document_matches(document, SECTION("rabbit-?mq")) ? BROKERS_OF_AMQP : 0;
    return brokers != 0 ? brokers : BROKERS_ALL;
}

const struct import_format format_spring = {
    .name = "spring",
    .title = "Spring's application.yml and .properties",
    .recognize = spring_recognize,
    .read = spring_read,
};

/* ---- placeholders ---- */

struct resolution {
    const struct tree_node *properties;
    enum spring_source source;
    guint placeholders;
};

/* The first of these characters outside of inner braces, or the end. */
static const char *outer_find(const char *text, const char *end, char wanted)
{
    for (int depth = 0; text < end && (depth > 0 || *text != wanted); text++)
        depth += (*text == '{') - (*text == '}');
    return text;
}

/* ${NAME} and ${NAME:DEFAULT}. crashq does not look at its own environment. */
static void resolve(struct resolution *resolution, GString *result, const char *text, const char *end, guint depth)
{
    if (end - text > VALUE_MAX_BYTES)
        resolution->source = SPRING_UNKNOWN;
    while (text < end && resolution->source != SPRING_UNKNOWN) {
        const char *closing = strncmp(text, "${", 2) == 0 ? outer_find(text + 2, end, '}') : NULL;
        if (closing == NULL) {
            g_string_append_c(result, *text++);
            continue;
        }
        const char *colon = outer_find(text + 2, closing, ':');
        g_autofree char *written = g_strndup(text + 2, (gsize)(colon - text - 2)), *name = name_new(written);
        const char *value = text_of(resolution->properties, name, NULL);
        if (closing == end || (value == NULL && colon == closing) || depth >= DEPTH_MAX ||
            ++resolution->placeholders > PLACEHOLDERS_MAX || result->len > VALUE_MAX_BYTES) {
            resolution->source = SPRING_UNKNOWN;
        } else if (value != NULL) {
            resolve(resolution, result, value, value + strlen(value), depth + 1);
        } else {
            resolution->source = SPRING_DEFAULT;
            resolve(resolution, result, colon + 1, closing, depth + 1);
        }
        text = closing + 1;
    }
}

char *spring_resolved(const struct tree_node *properties, const char *text, enum spring_source *ret_source)
{
    struct resolution resolution = {properties, text_matches(text, "\\A@.*@\\z") ? SPRING_UNKNOWN : SPRING_WRITTEN, 0};
    GString *result = g_string_new(NULL);
    resolve(&resolution, result, text, text + strlen(text), 0);
    *ret_source = resolution.source;
    return g_strstrip(
        g_string_free(g_string_truncate(result, resolution.source == SPRING_UNKNOWN ? 0 : result->len), FALSE));
}

/* ---- profiles ---- */

/* The profiles of a document. Spring Boot before 2.4 has the shorter name. NULL: it counts for all. */
static const char *condition_of(const struct tree_node *layer)
{
    const struct tree_node *properties = map_at(layer, "properties");
    return text_of(properties, "spring.config.activate.onprofile", text_of(properties, "spring.profiles", NULL));
}

/* `!`, `&`, `|` and commas. Parentheses make a name that is never active. */
static bool condition_holds(const char *condition, GHashTable *active)
{
    g_auto(GStrv) alternatives = g_strsplit_set(condition, ",|", -1);
    bool any = false;
    for (char **alternative = alternatives; strchr(condition, '(') == NULL && *alternative != NULL; alternative++) {
        g_auto(GStrv) names = g_strsplit(*alternative, "&", -1);
        bool all = names[0] != NULL;
        for (char **name = names; *name != NULL; name++) {
            bool negated = *g_strstrip(*name) == '!';
            all = all && g_hash_table_contains(active, g_strchug(*name + negated)) != negated;
        }
        any |= all;
    }
    return any;
}

/* `active` maps each profile to its position, from 1 on. The members of its group follow it. */
static void profiles_add(GHashTable *active, const struct tree_node *properties, const char *list, guint depth)
{
    enum spring_source source;
    g_autofree char *resolved = spring_resolved(properties, list, &source);
    g_auto(GStrv) names = g_strsplit(resolved, ",", PLACEHOLDERS_MAX);
    for (char **name = names; *name != NULL && depth < DEPTH_MAX; name++) {
        g_autofree char *written = g_strconcat("spring.profiles.group.", g_strstrip(*name), NULL);
        g_autofree char *group = name_new(written);
        if (**name == '\0' || g_hash_table_contains(active, *name))
            continue;
        g_hash_table_insert(active, g_strdup(*name), GUINT_TO_POINTER(g_hash_table_size(active) + 1));
        profiles_add(active, properties, text_of(properties, group, ""), depth + 1);
    }
}

static bool layer_counts(const struct tree_node *layer, GHashTable *active)
{
    const char *condition = condition_of(layer), *profile = text_of(layer, "profile", "");
    if (active == NULL)
        return condition == NULL && *profile == '\0';
    return (*profile == '\0' || g_hash_table_contains(active, profile)) &&
           (condition == NULL || condition_holds(condition, active)) &&
           text_of(map_at(layer, "properties"), "spring.config.activate.oncloudplatform", NULL) == NULL;
}

static guint layer_rank(const struct tree_node *layer, GHashTable *active)
{
    guint position = active != NULL ? GPOINTER_TO_UINT(g_hash_table_lookup(active, text_of(layer, "profile", ""))) : 0;
    return 2 * position + (has_any(layer, "yaml") ? 0 : 1);
}

static int layers_compare(const void *left, const void *right, void *active)
{
    return (int)layer_rank(left, active) - (int)layer_rank(right, active);
}

/* The layers that count, the weakest first. Without `active`, those that count in all profiles. */
static GList *layers_ordered(const struct tree_node *layers, GHashTable *active)
{
    GList *list = NULL;
    for (guint i = layers->items->len; i-- > 0;)
        if (layer_counts(item_at(layers, i), active))
            list = g_list_prepend(list, layers->items->pdata[i]);
    return g_list_sort_with_data(list, layers_compare, active);
}

static struct tree_node *merged_new(const struct tree_node *layers, GHashTable *active)
{
    struct tree_node *merged = tree_collection(TREE_MAP, NOWHERE);
    g_autoptr(GList) ordered = layers_ordered(layers, active);
    for (const GList *layer = ordered; layer != NULL; layer = layer->next) {
        const struct tree_node *own = map_at(layer->data, "properties");
        for (guint key = 0; item_at(own, key) != NULL; key += 2)
            tree_put(merged, item_at(own, key)->text, tree_copy(item_at(own, key + 1)));
    }
    return merged;
}

/* The included profiles of all layers come before those of `list`. */
static void profiles_set(GHashTable *active, const struct tree_node *layers, const struct tree_node *base,
                         const char *list)
{
    g_autoptr(GList) ordered = layers_ordered(layers, NULL);
    g_hash_table_remove_all(active);
    for (const GList *layer = g_list_last(ordered); layer != NULL; layer = layer->prev)
        profiles_add(active, base, text_of(map_at(layer->data, "properties"), "spring.profiles.include", ""), 0);
    profiles_add(active, base, list, 0);
    if (g_hash_table_size(active) == 0)
        profiles_add(active, base, text_of(base, "spring.profiles.default", "default"), 0);
}

/* A profile's file in the command overrides spring.profiles.active. Returns whether there is one. */
static bool profiles_choose(GHashTable *active, const struct tree_node *layers, const struct tree_node *base)
{
    const char *first = NULL;
    bool chosen = false;
    profiles_set(active, layers, base, text_of(base, "spring.profiles.active", ""));
    for (guint i = 0; item_at(layers, i) != NULL; i++) {
        const char *profile = text_of(item_at(layers, i), "profile", "");
        first = first == NULL && *profile != '\0' ? profile : first;
        chosen |= g_hash_table_contains(active, profile);
    }
    if (first != NULL && !chosen)
        profiles_set(active, layers, base, first);
    return first != NULL;
}

static bool has_settings(const struct tree_node *layer)
{
    const struct tree_node *properties = map_at(layer, "properties");
    for (guint i = 0; item_at(properties, i) != NULL; i += 2)
        if (g_str_has_prefix(item_at(properties, i)->text, "spring.") &&
            text_matches(item_at(properties, i)->text, OF_BROKERS) &&
            !text_matches(item_at(properties, i)->text, SPRING_ACCESS))
            return true;
    return false;
}

/* A profile cannot choose profiles: 3.5.16 refuses that, or takes `active` even from an inactive document (measured).
 * `spring.profiles` is right for an older Spring Boot. */
static void misplaced_note(struct import *import, const struct tree_node *layer)
{
    static const char *const names[] = {"spring.profiles", "spring.profiles.active", "spring.profiles.include",
                                        "spring.profiles.default"};
    for (size_t i = 0; !layer_counts(layer, NULL) && i < G_N_ELEMENTS(names); i++) {
        const struct tree_node *value = entry_member(map_at(layer, "properties"), names[i]);
        if (value != NULL)
            notes_add(i == 0 ? import->notes : import->gaps, value->at,
                      "in the settings of a profile, Spring Boot 3 misreads it or does not start", "setting", names[i],
                      NULL);
    }
}

/* The environment of the application often chooses another profile than its files. */
static void layers_note(struct import *import, const struct tree_node *layers, GHashTable *active, bool chosen)
{
    g_autoptr(GHashTable) files = g_hash_table_new(g_str_hash, g_str_equal); /* by profile */
    for (guint i = 0; item_at(layers, i) != NULL; i++) {
        const struct tree_node *layer = item_at(layers, i);
        const char *profile = text_of(layer, "profile", ""), *condition = condition_of(layer);
        const char *file = text_of(layer, "file", ""), *other = g_hash_table_lookup(files, profile);
        if (*profile == '\0' || g_hash_table_contains(active, profile))
            misplaced_note(import, layer);
        if (!has_settings(layer))
            continue;
        bool is_settled = chosen && *profile == '\0' && condition != NULL && strchr(condition, '(') == NULL;
        if (!layer_counts(layer, active))
            notes_add(is_settled ? import->notes : import->gaps, layer->at,
                      "its settings are left out; a file application-NAME.yml chooses a profile", "profile",
                      condition != NULL ? condition : profile, NULL);
        else if (other != NULL && !g_str_equal(other, file))
            import_unread(import, layer->at, "the Spring files are merged, as if they belonged to one application");
        else
            g_hash_table_insert(files, (char *)profile, (char *)file);
    }
}

struct tree_node *spring_properties_new(struct import *import)
{
    const struct tree_node *layers = list_at(import->deployment, "spring");
    g_autoptr(GHashTable) active = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct tree_node *base = merged_new(layers, NULL);
    bool chosen = profiles_choose(active, layers, base);
    const struct tree_node *named = entry_member(base, "spring.profiles.active");
    bool has_documents = false;
    for (guint i = 0; item_at(layers, i) != NULL; i++)
        has_documents |= condition_of(item_at(layers, i)) != NULL;
    if (named != NULL && *named->text != '\0' && !chosen && !has_documents)
        import_unread(import, named->at, "a Spring profile is active: add its file, application-NAME.yml");
    layers_note(import, layers, active, chosen);
    tree_free(base);
    return merged_new(layers, active);
}
