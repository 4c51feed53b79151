/* Reads mappings of a scenario into structs. Each row of the table of keys describes a field: its value comes from the
 * file, or is the default, and must lie within the bounds of the row. Keys without a row are reported here, so the
 * load_* files meet only known keys. */
#include <string.h>

#include "models/base/check.h"
#include "sim/scenario/csv/column.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/load_model_program.h"
#include "sim/scenario/suggestions/key_advice.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/distribution.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/value.h"

bool bind_is_map(struct loading *loading, const struct tree_node *node, const char *name)
{
    if (node->kind == TREE_MAP)
        return true;
    if (tree_null(node))
        problem_add(&loading->problems, node->at, "'%s' has no value: write {} to use all defaults", name);
    else
        problem_add(&loading->problems, node->at, "'%s' needs keys and values, such as %s", name,
                    g_str_equal(name, "dedupe") ? "{} or {shared: true}"
                    : g_str_equal(name, "when") ? "{event: processed}"
                                                : "{key: value}");
    return false;
}

const char *bind_text(struct loading *loading, const struct tree_node *node, const char *name)
{
    if (node->kind == TREE_TEXT && !tree_null(node) && (!node->block || g_str_equal(name, "description")))
        return node->text;
    g_autofree char *shown = problem_shown(name);
    if (node->kind != TREE_TEXT)
        problem_add(&loading->problems, node->at, "'%s' takes a single value, not a %s", shown,
                    node->kind == TREE_MAP ? "mapping" : "list");
    else if (tree_null(node) && node->commented)
        problem_add(&loading->problems, node->at,
                    "'%s' has no value, because '#' starts a comment in YAML: put \"#\" in quotes", shown);
    else if (tree_null(node))
        problem_add(&loading->problems, node->at, "'%s' has no value", shown);
    else
        problem_add(
            &loading->problems, node->at,
            "'>' and '|' start a multi-line text in YAML, which only 'description' accepts: write \"> 1\" in quotes, "
            "or 'more than 1'");
    return NULL;
}

/* ---- unknown keys ---- */

bool bind_has_unknown(enum key_place place, const struct tree_node *map)
{
    for (guint i = 0; map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i);
        if (!key_find(place, name->text))
            return true;
    }
    return false;
}

static void names_check(struct loading *loading, enum key_place place, const struct tree_node *map)
{
    for (guint i = 0; i < map->items->len && !problems_full(&loading->problems); i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i);
        if (!key_find(place, name->text))
            unknown_key_report(&loading->problems, place, map, name);
    }
}

/* ---- distributions, which may name a file ---- */

static struct scenario_table *table_find(struct scenario *scenario, const char *file)
{
    for (uint32_t i = 0; i < scenario->table_count; i++)
        if (g_str_equal(scenario->tables[i].file, file))
            return &scenario->tables[i];
    return NULL;
}

char *bind_columns(struct loading *loading, const char *file, enum column_kind kind, struct columns *ret)
{
    char *problem = columns_read(loading->directory, file, kind, ret);
    if (!problem && ret->note) {
        problem_note(&loading->problems, (struct place){0}, true, "%s", ret->note);
        g_clear_pointer(&ret->note, g_free);
    }
    return problem;
}

static char *table_read(struct loading *loading, const char *file, struct variate *variate)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_table *table = table_find(scenario, file);
    if (!table) {
        struct columns columns;
        char *problem = bind_columns(loading, file, COLUMN_DURATIONS, &columns);
        if (problem)
            return problem;
        g_free(columns.sizes);
        columns_sort(&columns);
        scenario->tables = g_renew(struct scenario_table, scenario->tables, scenario->table_count + 1);
        table = &scenario->tables[scenario->table_count++];
        *table = (struct scenario_table){.file = g_strdup(file), .values_ns = columns.times_ns, .count = columns.count};
    }
    variate->table = table->values_ns;
    variate->count = table->count;
    return NULL;
}

static char *distribution_bind(struct loading *loading, const char *text, struct variate *ret)
{
    g_autofree char *file = NULL;
    char *problem = distribution_read(text, ret, &file);
    return problem || !file ? problem : table_read(loading, file, ret);
}

static bool report(struct loading *loading, struct place at, char *problem)
{
    if (problem)
        problem_take(&loading->problems, at, problem);
    return problem == NULL;
}

bool bind_distribution_text(struct loading *loading, const char *text, struct place at, struct variate *ret)
{
    return report(loading, at, distribution_bind(loading, text, ret));
}

bool bind_distribution(struct loading *loading, const struct tree_node *node, const char *name, struct variate *ret)
{
    const char *text = bind_text(loading, node, name);
    return text && bind_distribution_text(loading, text, node->at, ret);
}

bool bind_duration(struct loading *loading, const struct tree_node *node, const char *name, int64_t *ret_ns)
{
    const char *text = bind_text(loading, node, name);
    return text && report(loading, node->at, value_duration(text, ret_ns));
}

/* ---- numbers within bounds ---- */

static char *bound_text(const struct key *key, uint64_t bound)
{
    switch (key->shape) {
    case KEY_DURATION:
        return duration_text((int64_t)bound);
    case KEY_SHARE:
        return share_text((uint32_t)bound);
    case KEY_NUMBER:
        return decimal_text(bound, 6);
    case KEY_SIZE:
        return size_text(bound);
    default:
        return g_strdup_printf("%" G_GUINT64_FORMAT, bound);
    }
}

/* The words that a number may be replaced by: ", or any". */
static char *words_text(const struct key *key)
{
    g_autofree char *all = g_strjoin("|", key->zero ? key->zero : key->words, key->zero ? key->words : NULL, NULL);
    g_auto(GStrv) words = g_strsplit(all, "|", -1);
    g_autofree char *others = g_strjoinv(", or ", words);
    return g_strdup_printf("%s%s", *others ? ", or " : "", others);
}

static char *bounds_check(const struct key *key, uint64_t value)
{
    uint64_t max = key->max > 0 ? key->max : key->bytes == 4 ? UINT32_MAX : UINT64_MAX;
    if (value >= key->min && value <= max)
        return NULL;
    g_autofree char *bound = bound_text(key, value < key->min ? key->min : max);
    g_autofree char *words = words_text(key);
    return g_strdup_printf("'%s' must be %s %s%s", key->name, value < key->min ? "at least" : "at most", bound, words);
}

static char *number_read(const struct key *key, const char *text, uint64_t *ret)
{
    uint32_t ppm;
    int64_t ns;
    char *problem;
    switch (key->shape) {
    case KEY_SHARE:
        problem = value_share(text, &ppm);
        *ret = problem ? 0 : ppm;
        return problem;
    case KEY_DURATION:
        problem = value_duration(text, &ns);
        *ret = problem ? 0 : (uint64_t)ns;
        return problem;
    case KEY_NUMBER:
        problem = value_number(text, &ns);
        *ret = problem ? 0 : (uint64_t)ns;
        return problem;
    case KEY_SIZE:
        return value_size(text, ret);
    default:
        return value_count(text, ret);
    }
}

static void number_store(const struct key *key, uint64_t value, void *field)
{
    uint32_t narrow = (uint32_t)value;
    CHECK(key->bytes == 4 || key->bytes == 8);
    memcpy(field, key->bytes == 4 ? (void *)&narrow : (void *)&value, key->bytes);
}

/* Reads a word that stands for 0 or for one of the highest values. */
static bool number_word(const struct key *key, const char *text, uint64_t *ret)
{
    *ret = 0;
    if (key->zero && g_str_equal(text, key->zero))
        return true;
    if (!key->words || !strstr(key->words, text))
        return false;
    g_auto(GStrv) words = g_strsplit(key->words, "|", -1);
    for (guint i = 0; words[i]; i++)
        if (g_str_equal(text, words[i])) {
            *ret = (key->bytes == 4 ? UINT32_MAX : UINT64_MAX) - i;
            return true;
        }
    return false;
}

static char *number_bind(const struct key *key, const char *text, void *field)
{
    uint64_t value;
    char *problem = NULL;
    if (!number_word(key, text, &value)) {
        g_autofree char *unread = number_read(key, text, &value), *words = unread ? words_text(key) : NULL;
        problem = unread ? g_strconcat(unread, words, NULL) : bounds_check(key, value);
    }
    if (!problem)
        number_store(key, value, field);
    return problem;
}

static char *range_bind(const struct key *key, const char *text, int64_t *field)
{
    const char *dots = strstr(text, "..");
    g_autofree char *first = dots ? g_strndup(text, (size_t)(dots - text)) : g_strdup(text);
    int64_t least, greatest;
    char *problem = value_duration(g_strstrip(first), &least);
    greatest = least;
    if (!problem && dots)
        problem = value_duration(dots + 2, &greatest);
    if (!problem && (least < (int64_t)key->min || greatest < least))
        problem = g_strdup_printf("'%s' needs two durations%s, the shorter one first, such as %s", key->name,
                                  key->min > 0 ? " above 0" : "", key->min > 0 ? key->fallback : "1s..2s");
    if (!problem) {
        field[0] = least;
        field[1] = greatest;
    }
    return problem;
}

static char *change_bind(struct loading *loading, const char *text, struct scenario_change *ret)
{
    ret->given = true;
    ret->adds = text[0] == '+';
    return distribution_bind(loading, text + ret->adds, &ret->by);
}

static char *offset_bind(const struct key *key, const char *text, int64_t *ret_ns)
{
    int64_t ns = 0;
    char *problem = value_duration(text + (text[0] == '+' || text[0] == '-'), &ns);
    g_autofree char *bound = duration_text((int64_t)key->max);
    if (!problem && (uint64_t)ns > key->max)
        problem = g_strdup_printf("'%s' must be between -%s and +%s", key->name, bound, bound);
    if (!problem)
        *ret_ns = text[0] == '-' ? -ns : ns;
    return problem;
}

static char *field_read(struct loading *loading, const struct key *key, const char *text, void *field)
{
    char *problem;
    uint8_t index;
    switch (key->shape) {
    case KEY_TEXT:
        g_free(*(char **)field);
        *(char **)field = g_strdup(text);
        return NULL;
    case KEY_BOOL:
        return value_bool(text, field);
    case KEY_WORD:
        problem = value_word(text, key->words, &index);
        if (!problem && key->bytes > 0)
            memcpy(field, &index, sizeof index);
        if (problem && key->words == scenario_tables.model_words)
            return model_advise(problem, text);
        return other_value_advise(problem, key->name, text);
    case KEY_BANDWIDTH:
        return value_bandwidth(text, field);
    case KEY_RANGE:
        return range_bind(key, text, field);
    case KEY_DISTRIBUTION:
        if (g_strcmp0(text, key->zero) != 0)
            return distribution_bind(loading, text, field);
        *(struct variate *)field = variate_constant(0);
        return NULL;
    case KEY_RATE:
        return value_rate(text, field);
    case KEY_CHANGE:
        return change_bind(loading, text, field);
    case KEY_OFFSET:
        return offset_bind(key, text, field);
    default:
        return number_bind(key, text, field);
    }
}

void bind_field(struct loading *loading, const struct key *key, const struct tree_node *node, void *field)
{
    const char *text = node ? bind_text(loading, node, key->name) : NULL;
    char *problem = text ? field_read(loading, key, text, field) : NULL;
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    if (node && node->kind == TREE_MAP && key->place == IN_REJECT)
        outage_advise(&loading->problems);
    if (problem && key->shape == KEY_SHARE && g_str_equal(key->name, "jitter"))
        problem_edit(&loading->problems, node->at, "true", "50%"); /* most libraries only switch it on */
    if (problem && (key->shape == KEY_RATE || key->shape == KEY_SHARE))
        unit_edit(&loading->problems, node, key->shape == KEY_RATE ? "/s" : "%");
    if (problem && key->shape == KEY_WORD)
        word_edit(&loading->problems, key->name, node, key->words);
    if ((!text || problem) && key->fallback) /* use the default, so that later checks can find more problems */
        CHECK(field_read(loading, key, key->fallback, field) == NULL);
}

void bind_fields(struct loading *loading, enum key_place place, const struct tree_node *map, void *into)
{
    if (map && map->kind != TREE_MAP)
        map = NULL;
    if (map)
        names_check(loading, place, map);
    for (const struct key *key = keys_of(place); key->name; key++) {
        if (key->place != place || key->shape == KEY_OWN)
            continue;
        const struct tree_node *node = map ? tree_get(map, key->name) : NULL;
        if (key->inner == IN_DETECTOR && node && node->kind == TREE_LIST)
            node = NULL; /* load_cluster.c reads it */
        if (key->shape == KEY_MAP && node && node->kind == TREE_TEXT && !tree_null(node) && key->inner != IN_DEDUPE) {
            g_autofree char *named = keys_named(key->inner);
            problem_add(&loading->problems, node->at, "'%s' needs keys and values%s", key->name, named);
            node = NULL;
        }
        if ((key->shape == KEY_MAP || key->shape == KEY_NAMED) && node && !bind_is_map(loading, node, key->name))
            node = NULL;
        if (key->shape == KEY_MAP)
            bind_fields(loading, key->inner, node, (char *)into + key->offset);
        else if (key->shape != KEY_NAMED && key->shape != KEY_LIST)
            bind_field(loading, key, node, (char *)into + key->offset);
    }
}

/* ---- names ---- */

enum { ACTOR_NAME_MAX_BYTES = 40 };

bool bind_name_check(struct loading *loading, struct place at, const char *kind, const char *name)
{
    g_autofree char *shown = problem_shown(name);
    size_t allowed = strspn(name, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-");
    if (g_ascii_isalpha(name[0]) && name[allowed] == '\0' && allowed <= ACTOR_NAME_MAX_BYTES)
        return true;
    problem_add(&loading->problems, at,
                "invalid name '%s' for a %s: use up to %d letters, digits, '_' and '-', starting with a letter", shown,
                kind, ACTOR_NAME_MAX_BYTES);
    return false;
}

void bind_actor_name(struct loading *loading, struct place at, const char *kind, const char *name)
{
    bind_name_check(loading, at, kind, name);
    g_autofree char *shown = problem_shown(name);
    const char *bearer = g_hash_table_lookup(loading->actors, name);
    if (bearer)
        problem_add(&loading->problems, at, "a %s already has the name '%s'", bearer, shown);
    else
        g_hash_table_insert(loading->actors, g_strdup(name), (char *)(uintptr_t)kind);
}
