/* Changes the tree of the file before any value is read: applies `--set PATH=VALUE`, and expands the paths in a
 * variant. New values therefore pass the same checks as those of the file.
 *
 * Problems of `--set` show their column in the argument.
 *
 * A path follows the table of keys, so a misspelt key is reported here. A named entry must exist, unless the value
 * defines the whole entry. Missing mappings in between, such as `producers.web.retry`, are created. After `expect.`,
 * the rest of the path is the path of a measure. */
#include <string.h>

#include "sim/scenario/designs.h"
#include "sim/scenario/keys/detector_list.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/spellings/letter_case.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/sections/load_zones.h"
#include "sim/scenario/suggestions/key_advice.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/tables.h"

struct walk {
    struct problems *problems;
    struct place start; /* of the path */
    const char *path;
    const GArray *parts;
    guint next;                   /* the next part to resolve */
    const struct tree_node *file; /* the tree that defines the names in an overlay; NULL: the changed tree does */
    bool replaces;                /* replace existing values only; for overlays, whose other keys come from the file */
    struct tree_node *value;      /* to be stored; NULL afterwards */
    struct tree_node *holder;     /* of a --set: the scenario or variant that the walk is in; otherwise NULL */
    const char *entry;            /* the name of the last entry that it entered, such as a queue */
};

static struct place place_at(const struct walk *walk, uint32_t offset)
{
    struct place at = walk->start;
    at.column += offset;
    return at;
}

static const struct path_part *part(const struct walk *walk)
{
    return path_at(walk->parts, walk->next);
}

static bool is_last(const struct walk *walk)
{
    return walk->next + 1 == walk->parts->len;
}

static void put(struct walk *walk, struct tree_node *map, const char *key)
{
    if (walk->replaces && !tree_get(map, key))
        return;
    tree_put(map, key, g_steal_pointer(&walk->value));
}

/* The mapping below a key. If it is missing, it is created, or NULL is returned if `replaces` is set. */
static struct tree_node *mapping_under(const struct walk *walk, struct tree_node *map, const char *key)
{
    struct tree_node *inner = tree_get(map, key);
    if (walk->replaces && (!inner || inner->kind != TREE_MAP))
        return NULL;
    if (!inner || inner->kind != TREE_MAP) {
        inner = tree_collection(TREE_MAP, place_at(walk, part(walk)->offset));
        tree_put(map, key, inner);
    }
    return inner;
}

static void no_such(const struct walk *walk, const char *kind, const char *best)
{
    g_autofree char *shown = problem_shown(part(walk)->text);
    struct place at = place_at(walk, part(walk)->offset);
    if (best)
        problem_add(walk->problems, at, "there is no '%s' in %s, did you mean '%s'?", shown, kind, best);
    else
        problem_add(walk->problems, at, "there is no '%s' in %s", shown, kind);
    if (best)
        problem_edit(walk->problems, at, part(walk)->text, best);
}

static void walk_keys(struct walk *walk, enum key_place place, struct tree_node *map);

/* Resolves the name of an entry, as in queues.NAME. */
static void walk_named(struct walk *walk, const struct key *key, struct tree_node *map)
{
    const struct tree_node *names =
        walk->file && !tree_spelled(map, part(walk)->text) ? tree_get(walk->file, key->name) : map;
    bool named = names && names->kind == TREE_MAP;
    const char *name = named ? tree_spelled(names, part(walk)->text) : NULL;
    if (is_last(walk)) {
        put(walk, map, name ? name : part(walk)->text);
        return;
    }
    if (name) {
        struct tree_node *entry = mapping_under(walk, map, name);
        walk->next++;
        walk->entry = name;
        if (walk->holder && key->inner == IN_SCENARIO)
            walk->holder = entry;
        if (entry)
            walk_keys(walk, key->inner, entry);
        return;
    }
    struct nearest nearest = {.text = part(walk)->text};
    for (guint i = 0; named && i < names->items->len; i += 2)
        nearest_offer(&nearest, ((const struct tree_node *)g_ptr_array_index(names->items, i))->text);
    no_such(walk, key->name, nearest.best);
}

/* Stores a condition: after `expect.`, the rest of the path is the path of a measure. */
static void walk_expect(struct walk *walk, struct tree_node *map)
{
    const char *measure = g_utf8_offset_to_pointer(walk->path, part(walk)->offset);
    if (g_str_has_prefix(measure, EXPECT_HARM_KEY ".")) {
        if (walk->replaces && !tree_get(map, EXPECT_HARM_KEY))
            return;
        walk->replaces = false; /* the `harm` of an overlay replaces that of the file, so the key is added to it */
        map = mapping_under(walk, map, EXPECT_HARM_KEY);
        measure += strlen(EXPECT_HARM_KEY ".");
    }
    const char *name = tree_spelled(map, measure);
    put(walk, map, name ? name : measure);
}

/* Whether a fault has this name. A fault without a `name` is named after its action and position, as in kill1. */
static bool fault_is(const struct tree_node *fault, guint number, const char *name)
{
    const struct tree_node *given = tree_get(fault, "name");
    if (given)
        return given->kind == TREE_TEXT && path_names_equal(given->text, name);
    if (format_fault_is(fault, number, name))
        return true;
    for (size_t i = 0; scenario_tables.faults[i]; i++) {
        const char *action = scenario_tables.faults[i]->keys[0].name;
        g_autofree char *made = g_strdup_printf("%s%u", action, number);
        if (tree_get(fault, action))
            return path_names_equal(made, name);
    }
    return false;
}

static void walk_faults(struct walk *walk, struct tree_node *list)
{
    guint number = 0;
    for (guint i = 0; list && list->kind == TREE_LIST && i < list->items->len; i++) {
        struct tree_node *fault = g_ptr_array_index(list->items, i);
        number += !fault_is_ending(fault);
        if (fault->kind != TREE_MAP || !fault_is(fault, number, part(walk)->text))
            continue;
        if (is_last(walk)) {
            tree_free(fault);
            g_ptr_array_index(list->items, i) = g_steal_pointer(&walk->value);
            return;
        }
        walk->next++;
        walk_keys(walk, IN_FAULT, fault);
        return;
    }
    /* A new fault must have the name that it gets at the end of the list, so that a typo adds none. */
    if (number > 0 && is_last(walk) && walk->value->kind == TREE_MAP &&
        fault_is(walk->value, number + 1, part(walk)->text))
        g_ptr_array_add(list->items, g_steal_pointer(&walk->value));
    else
        no_such(walk, "faults", NULL);
}

/* cluster.detector.poll, cluster.detector.2.timeout. Without a list in this tree, the position stays a key until the
 * mapping is laid over one. */
static void walk_detectors(struct walk *walk, const struct key *key, struct tree_node *map)
{
    struct tree_node *list = tree_get(map, key->name);
    bool listed = list && list->kind == TREE_LIST;
    struct tree_node *entry = listed ? NULL : mapping_under(walk, map, key->name);
    walk->next++;
    const char *name = part(walk)->text;
    bool numbered = detector_list_position(name) > 0;
    if (numbered && is_last(walk)) {
        problem_add(walk->problems, place_at(walk, part(walk)->offset),
                    "name a key of this detector, or replace the whole list");
        return;
    }
    if (listed)
        entry = detector_list_entry(list, name);
    else if (entry && numbered)
        entry = mapping_under(walk, entry, name);
    if (listed && !entry)
        no_such(walk, "cluster.detector", NULL);
    walk->next += numbered;
    if (entry)
        walk_keys(walk, IN_DETECTOR, entry);
}

bool zone_latencies_open(enum key_place place, const char *name, struct tree_node *map)
{
    if (place != IN_NETWORK || !g_str_equal(name, "between-zones"))
        return false;
    const struct tree_node *single = tree_get(map, name);
    if (single && single->kind == TREE_TEXT) {
        struct tree_node *pairs = tree_collection(TREE_MAP, single->at);
        tree_put(pairs, ZONES_DEFAULT_KEY, tree_take(map, name));
        tree_put(map, name, pairs);
    }
    return true;
}

static void walk_into(struct walk *walk, const struct key *key, struct tree_node *map)
{
    if (key->inner == IN_DETECTOR) {
        walk_detectors(walk, key, map);
        return;
    }
    if (key->shape == KEY_LIST && key->inner != IN_FAULT) {
        walk->next++;
        problem_add(walk->problems, place_at(walk, part(walk)->offset),
                    "the entries of '%s' have no names: replace the whole list", key->name);
        return;
    }
    if (key->shape == KEY_LIST) {
        const struct tree_node *list = walk->file ? tree_get(walk->file, key->name) : NULL;
        if (list && !tree_get(map, key->name)) /* an overlay replaces the whole list */
            tree_put(map, key->name, tree_copy(list));
        walk->next++;
        walk_faults(walk, tree_get(map, key->name));
        return;
    }
    if (zone_latencies_open(key->place, key->name, map) ||
        (key->place == IN_FIGURES && g_str_equal(key->name, "labels")) ||
        (key->place == IN_SCENARIO && g_str_equal(key->name, "model-settings")) ||
        (key->place == IN_PROGRAM && g_str_equal(key->name, "ledger"))) {
        struct tree_node *labels = mapping_under(walk, map, key->name);
        walk->next++;
        if (labels) /* the name of a label can be a path itself */
            put(walk, labels,
                is_last(walk) ? part(walk)->text : g_utf8_offset_to_pointer(walk->path, part(walk)->offset));
        return;
    }
    if (key->inner == IN_SCENARIO && key->shape != KEY_NAMED) {
        walk->next++;
        if (key->place == IN_PRODUCER && g_str_equal(key->name, "headers")) {
            problem_add(walk->problems, place_at(walk, part(walk)->offset),
                        "replace all headers at once: write headers={kind: mail}");
            return;
        }
        problem_add(walk->problems, place_at(walk, part(walk)->offset), "'%s' is a single value without keys",
                    key->name);
        return;
    }
    struct tree_node *inner = mapping_under(walk, map, key->name);
    walk->next++;
    if (!inner)
        return;
    if (!walk->file && g_str_equal(key->name, "variants"))
        walk->file = map;
    if (key->inner == IN_EXPECT)
        walk_expect(walk, inner);
    else if (key->shape == KEY_NAMED)
        walk_named(walk, key, inner);
    else
        walk_keys(walk, key->inner, inner);
}

/* A design consists of several keys, so a --set of `replication` replaces them all. */
static void design_put(struct walk *walk, struct tree_node *queue)
{
    if (walk->replaces && !tree_get(queue, "replication"))
        design_impose(queue, walk->value);
    else
        design_switch(walk->holder, walk->entry, g_steal_pointer(&walk->value), walk->problems);
}

static void walk_keys(struct walk *walk, enum key_place place, struct tree_node *map)
{
    const struct key *key = key_find_loosely(place, part(walk)->text);
    struct place at = place_at(walk, part(walk)->offset);
    const char *renamed = is_last(walk) ? format_key(place, map, part(walk)->text) : NULL;
    if (renamed) {
        put(walk, map, renamed);
    } else if (place == IN_FAULT && is_last(walk) && spelling_adopt(map, part(walk)->text, walk->replaces)) {
        put(walk, map, part(walk)->text);
    } else if (!key) {
        const char *rest = g_utf8_offset_to_pointer(walk->path, part(walk)->offset); /* such as min.insync.replicas */
        bool whole = other_key_advice(place, rest) || other_key_renamed(place, rest);
        unknown_name_report(walk->problems, at, place, whole ? rest : part(walk)->text);
    } else if (is_last(walk) && walk->holder && key == key_find(IN_QUEUE, "replication")) {
        design_put(walk, map);
    } else if (is_last(walk)) {
        if (!walk->file && !walk->replaces)
            alternatives_remove(place, map, key->name);
        put(walk, map, key->name);
    } else {
        walk_into(walk, key, map);
    }
}

/* Finds the '=' after the path, but not one in a quoted name. */
static const char *equals_find(const char *text)
{
    bool quoted = false;
    for (; *text; text++) {
        if (*text == '"')
            quoted = !quoted;
        if (*text == '=' && !quoted)
            return text;
    }
    return NULL;
}

/* Splits a path. The text after `expect.` stays in one part, because the path of a measure has its own syntax, as in
 * `all failover.recovery`. */
static GArray *parts_split(const char *path, uint32_t *ret_offset, char **ret_problem)
{
    static const char expect[] = "expect.";
    struct path_part measure = {.offset = sizeof expect - 1};
    bool one = g_str_has_prefix(path, expect) && path[measure.offset] != '\0';
    GArray *parts = path_split(one ? "expect" : path, ret_offset, ret_problem);
    if (!one)
        return parts;
    measure.text = g_strdup(path + measure.offset);
    g_array_append_val(parts, measure);
    return parts;
}

/* Lists the paths of "PATH+PATH=VALUE" and finds the place of the value. Returns NULL after a problem. */
static GArray *path_read(const char *text, uint32_t source, char **ret_path, struct place *ret_value,
                         struct problems *problems)
{
    struct place start = {source, 1, 1};
    const char *equals = g_utf8_validate(text, -1, NULL) ? equals_find(text) : NULL;
    if (!equals) {
        problem_add(problems, start,
                    g_utf8_validate(text, -1, NULL) ? "expected PATH=VALUE, but there is no '='" : "not a text");
        return NULL;
    }
    *ret_path = g_strndup(text, (size_t)(equals - text));
    case_fold_setting(*ret_path, NULL, NULL);
    *ret_value = (struct place){source, 1, (uint32_t)g_utf8_pointer_to_offset(text, equals) + 2};
    g_autoptr(GArray) paths = path_list_split(*ret_path);
    for (guint i = 0; i < paths->len; i++) {
        g_autofree char *problem = NULL;
        uint32_t offset;
        g_autoptr(GArray) parts = parts_split(path_at(paths, i)->text, &offset, &problem);
        if (!parts) {
            problem_add(problems, (struct place){source, 1, path_at(paths, i)->offset + offset + 1}, "%s", problem);
            return NULL;
        }
    }
    return g_steal_pointer(&paths);
}

/* Stores the value at the path, or frees it. */
static void walk_path(struct walk walk, struct tree_node *root)
{
    g_autofree char *problem = NULL;
    uint32_t offset;
    g_autoptr(GArray) parts = parts_split(walk.path, &offset, &problem);
    walk.parts = parts;
    if (parts)
        walk_keys(&walk, IN_SCENARIO, root);
    else
        problem_add(walk.problems, place_at(&walk, offset), "%s", problem);
    tree_free(walk.value);
}

/* `how` has the first settings of the walk. */
static void lay(struct tree_node *root, const char *text, uint32_t source, struct walk how)
{
    struct problems *problems = how.problems;
    g_autofree char *path = NULL;
    struct place value_start;
    g_autoptr(GArray) paths = path_read(text, source, &path, &value_start, problems);
    if (!paths)
        return;
    const char *written = text + strlen(path) + 1;
    struct tree_node *value = tree_read(written, strlen(written), value_start, problems);
    if (!value && !problems_any(problems))
        problem_add(problems, value_start, "there is no value after '='");
    if (!value)
        return;
    case_fold_setting(path, value, problems);
    for (guint i = 0; i < paths->len; i++) {
        struct walk walk = {.problems = problems,
                            .start = {source, 1, path_at(paths, i)->offset + 1},
                            .path = path_at(paths, i)->text,
                            .value = tree_copy(value),
                            .file = how.file,
                            .replaces = how.replaces,
                            .holder = root};
        walk_path(walk, root);
    }
    tree_free(value);
}

static void paths_remove(GArray *paths, const GArray *unwanted)
{
    for (guint i = 0; i < unwanted->len; i++)
        for (guint at = paths->len; at-- > 0;)
            if (paths_equal(path_at(paths, at)->text, path_at(unwanted, i)->text))
                g_array_remove_index(paths, at);
}

/* The command line overrides the file, so its paths leave the axes of `vary` that have them. An axis with exactly these
 * paths is left to the caller: returns its key, or NULL. */
static const char *varied_override(struct tree_node *vary, const char *list)
{
    g_autoptr(GArray) given = path_list_split(list);
    const char *same = NULL;
    for (guint i = vary && vary->kind == TREE_MAP ? vary->items->len : 0; i > 0; i -= 2) {
        const struct tree_node *key = g_ptr_array_index(vary->items, i - 2);
        g_autoptr(GArray) paths = path_list_split(key->text);
        guint before = paths->len;
        paths_remove(paths, given);
        g_autofree char *rest = path_list_join(paths);
        if (paths->len == 0 && before == given->len)
            same = key->text;
        else if (paths->len == 0)
            tree_remove(vary, key->text);
        else if (paths->len < before && !tree_get(vary, rest)) /* vary.c reports a path that is listed twice */
            tree_rename(vary, key->text, rest);
    }
    return same;
}

static void axis_override(struct tree_node *root, const char *text)
{
    const char *equals = equals_find(text);
    g_autofree char *path = equals ? g_strndup(text, (size_t)(equals - text)) : g_strdup("");
    if (g_utf8_validate(path, -1, NULL))
        case_fold_setting(path, NULL, NULL);
    struct tree_node *vary = tree_get(root, "vary");
    const char *varied = varied_override(vary, path);
    if (varied) /* it now has only this value */
        tree_remove(vary, varied);
}

void set_lay(struct tree_node *root, const char *text, uint32_t source, struct problems *problems)
{
    lay(root, text, source, (struct walk){.problems = problems});
    axis_override(root, text);
}

bool set_lay_in_variants(struct tree_node *root, const char *only, const char *text, uint32_t source,
                         struct problems *problems)
{
    const char *equals = equals_find(text);
    if (!equals || strpbrk(equals, "{:") || !g_regex_match_simple("^(?!variants|name|seed)", text, G_REGEX_RAW, 0))
        return false;
    const struct tree_node *variants = tree_get(root, "variants");
    g_auto(GStrv) names = only ? g_strsplit_set(only, ", ", -1) : NULL;
    bool laid = false;
    for (guint i = 0; i < tree_count(variants); i++) {
        struct tree_node *overlay = tree_value_at(variants, i);
        if (overlay->kind != TREE_MAP || (names && !g_strv_contains((const char **)names, tree_name_at(variants, i))))
            continue;
        overlay_expand(overlay, root, problems);
        lay(overlay, text, source, (struct walk){.problems = problems, .file = root});
        laid = true;
    }
    axis_override(root, text);
    return laid;
}

void vary_lay(struct tree_node *root, const char *text, uint32_t source, struct problems *problems)
{
    g_autofree char *path = NULL;
    struct place value_start;
    g_autoptr(GArray) paths = path_read(text, source, &path, &value_start, problems);
    if (!paths)
        return;
    g_autofree char *list = g_strdup_printf("[%s]", text + strlen(path) + 1);
    value_start.column--; /* of the bracket */
    struct tree_node *values = tree_read(list, strlen(list), value_start, problems), *vary = tree_get(root, "vary");
    if (!values)
        return;
    case_fold_setting(path, values, problems);
    if (!vary)
        tree_put(root, "vary", vary = tree_collection(TREE_MAP, (struct place){source, 1, 1}));
    const char *varied = varied_override(vary, path);
    if (vary->kind != TREE_MAP) {
        tree_free(values); /* vary.c reports the wrong type */
        return;
    }
    tree_put(vary, varied ? varied : path, values);
    if (!varied)
        ((struct tree_node *)g_ptr_array_index(vary->items, vary->items->len - 2))->at = (struct place){source, 1, 1};
}

void set_lay_over(struct tree_node *overlay, const char *text, uint32_t source)
{
    struct problems ignored; /* because set_lay() reported them */
    problems_init(&ignored, "");
    lay(overlay, text, source, (struct walk){.problems = &ignored, .replaces = true});
    problems_clear(&ignored);
}

void overlay_expand(struct tree_node *overlay, const struct tree_node *file, struct problems *problems)
{
    for (guint i = 0; i < overlay->items->len;) {
        const struct tree_node *name = g_ptr_array_index(overlay->items, i);
        if (!strchr(name->text, '.')) {
            i += 2;
            continue;
        }
        struct walk walk = {.problems = problems, .start = name->at, .file = file};
        g_autofree char *path = g_strdup(name->text);
        walk.path = path;
        walk.value = tree_take(overlay, path);
        walk_path(walk, overlay);
    }
    spellings_rename(overlay, problems);
}

bool paths_equal(const char *one, const char *other)
{
    uint32_t offset;
    g_autofree char *problem = NULL, *another = NULL;
    g_autoptr(GArray) a = path_split(one, &offset, &problem), b = path_split(other, &offset, &another);
    bool equal = a && b && a->len == b->len;
    for (guint i = 0; equal && i < a->len; i++)
        equal = path_names_equal(spelled_path_part(a, i), spelled_path_part(b, i));
    return equal;
}
