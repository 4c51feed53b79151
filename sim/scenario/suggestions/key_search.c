/* See key_search.h. */
#include "sim/scenario/suggestions/key_search.h"

#include <string.h>

#include "sim/scenario/suggestions/key_examples.h"
#include "sim/scenario/suggestions/key_names.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/suggestions/word_search.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/path_patterns.h"

#define WEIGHT_BASIC 1.3
#define WEIGHT_NESTED 0.9 /* the example of its parent usually shows it */
#define WEIGHT_MEASURE 0.7
#define WEIGHT_RARE 0.45
#define WEIGHT_NEAR 1.9 /* in or below the mapping that has the unknown key */

/* ---- keys and faults ---- */

static double key_weight(const struct key *key, enum key_place asked)
{
    /* These sections rank lower: their keys resemble common ones, as `check.kills` does, or few commands read them. */
    static const bool rare[KEY_PLACES] = {[IN_CHECK] = true,  [IN_SIZES] = true,  [IN_PROGRAM] = true,
                                          [IN_ROLE] = true,   [IN_BROKER] = true, [IN_WEIGHTS] = true,
                                          [IN_FIGURES] = true};
    const struct key *parent = key_parent(key);
    bool is_action = key->place == IN_FAULT && !parent;
    double weight = key->tier == TIER_BASIC || is_action ? WEIGHT_BASIC : 1;
    if (key->tier == TIER_PROFILED || rare[key->place] || rare[key->inner])
        weight = WEIGHT_RARE;
    if (parent)
        weight *= WEIGHT_NESTED;
    return key->place == asked || key_top(key)->place == asked ? weight * WEIGHT_NEAR : weight;
}

static void keys_add(GArray *entries, enum key_place place, enum key_place asked)
{
    g_autoptr(GPtrArray) here = keys_at(place);
    for (guint i = 0; i < here->len; i++) {
        const struct key *key = here->pdata[i];
        /* The other names of a nested key, such as `timeout`, mean something else outside its parent. */
        const char *other_names = key->place == asked || !key_parent(key) ? key_other_names(key) : NULL;
        struct search_entry entry = {g_strdup(key->name),
                                     g_strdup(other_names),
                                     g_strjoin(" ", key->line, key->words, NULL),
                                     g_strdup(key_place_name(key->place)),
                                     key_weight(key, asked),
                                     .subject = key};
        g_array_append_val(entries, entry);
    }
}

static struct key_hit hit_of_key(const struct key *key)
{
    const struct key *parent = key_parent(key);
    char *name = parent ? g_strconcat(parent->name, ".", key->name, NULL) : g_strdup(key->name);
    char *heading = g_strdup_printf(key->fallback ? "%s: %s (default %s)" : "%s: %s", name, key->line, key->fallback);
    return (struct key_hit){key, name, heading, .lines = key_example(key)};
}

/* ---- measures ---- */

static void measure_add(GArray *entries, char *name, const char *description, double weight)
{
    struct search_entry entry = {name, g_strdup(measure_other_names(name)), .description = g_strdup(description),
                                 .weight = weight};
    g_array_append_val(entries, entry);
}

/* The path of a row that has most of the user's words. The caller frees it. */
static char *path_choose(const struct measure_row *row, const char *words)
{
    g_auto(GStrv) parts = g_strsplit(row->pattern, ".", -1);
    GString *path = g_string_new(NULL);
    for (guint i = 0; parts[i]; i++) {
        g_auto(GStrv) names = g_strsplit_set(parts[i], "|[]", -1);
        g_autoptr(GArray) choices = search_entries_new();
        for (guint at = 0; names[1] && names[at]; at++)
            measure_add(choices, g_strdup(names[at]), "", 1);
        search_rank(choices, words);
        const char *name = g_strv_contains((const char *const *)names, "p99") ? "p99" : names[0];
        if (choices->len > 0 && *words)
            name = g_array_index(choices, struct search_entry, 0).name;
        g_string_append_printf(path, "%s%s", i > 0 ? "." : "", name);
    }
    return g_string_free(path, FALSE);
}

/* NULL: the caller's tables lack this measure. */
static const struct measure_row *row_of(const char *name)
{
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL, *path = measure_find(name, &row, &problem);
    return path != NULL ? row : NULL;
}

/* A measure that has a short name appears only under that name. */
static void measures_add(GArray *entries, const char *words)
{
    g_autoptr(GHashTable) shortened = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (const struct measure_short *row = measure_shorts; row->name; row++) {
        const char *rest = g_str_has_suffix(row->name, ".") ? "p99" : "";
        g_autofree char *name = g_strconcat(row->name, rest, NULL);
        const struct measure_row *measure = row_of(name);
        if (measure != NULL)
            measure_add(entries, g_steal_pointer(&name), row->line ? row->line : measure->line, WEIGHT_BASIC);
        g_hash_table_add(shortened, g_strconcat(row->path, rest, NULL));
    }
    for (const struct measure_row *row = scenario_tables.measures; row->pattern; row++) {
        g_autofree char *path = path_choose(row, words);
        bool can_expect = row->get && !path_matches(path, "partitions.**");
        if (can_expect && !g_hash_table_contains(shortened, path))
            measure_add(entries, g_steal_pointer(&path), row->line, WEIGHT_MEASURE);
    }
}

static struct key_hit hit_of_measure(const struct search_entry *entry)
{
    static const char *const lists[] = {[MEASURE_ONE] = "", [MEASURE_EACH] = "all ", [MEASURE_ENTRIES] = "count "};
    static const char *const owners[][2] = {{"queues.*", "queues.orders"},
                                            {"producers.*", "producers.web"},
                                            {"consumers.*", "consumers.worker"},
                                            {"dependencies.*", "dependencies.db"}};
    g_autoptr(GString) name = g_string_new(entry->name);
    for (size_t i = 0; i < G_N_ELEMENTS(owners); i++)
        g_string_replace(name, owners[i][0], owners[i][1], 1);
    const struct measure_row *row = row_of(name->str);
    bool at_least = row->bare == BARE_AT_LEAST;
    const char *limit = row->unit == MEASURE_SECONDS ? "5s" : "10";
    if (row->unit == MEASURE_COUNT && row->bare == BARE_EXACTLY)
        limit = "0";
    if (row->unit == MEASURE_SHARE)
        limit = at_least ? "99%" : "1%";
    char *lines = g_strdup_printf(
        PASTE("under expect", "%s%s: %s %s%s") "%s", lists[measure_list(row)], name->str,
        at_least ? "at least" : "at most", limit, g_str_has_suffix(row->pattern, ON_TIME_PATH) ? " within 10s" : "",
        path_matches(name->str, "dependencies.**") ? PASTE_DATABASE PASTE("in a consumer", "calls: db") : "");
    return (struct key_hit){NULL, g_strdup(name->str), g_strdup_printf("%s: %s", name->str, entry->description),
                            .lines = lines};
}

/* ---- the search ---- */

static void hit_free(gpointer data)
{
    struct key_hit *hit = data;
    g_free(hit->name);
    g_free(hit->heading);
    g_free(hit->lines);
    g_free(hit);
}

static gboolean lines_equal(gconstpointer left, gconstpointer right)
{
    return g_str_equal(((const struct key_hit *)left)->lines, ((const struct key_hit *)right)->lines);
}

GPtrArray *key_search(const char *words, enum key_place place, guint most)
{
    g_autoptr(GArray) entries = search_entries_new();
    for (enum key_place each = 0; place != IN_EXPECT && each < KEY_PLACES; each++)
        keys_add(entries, each, place);
    if (place == IN_EXPECT || place == KEY_PLACES)
        measures_add(entries, words);
    search_rank(entries, words);
    GPtrArray *hits = g_ptr_array_new_with_free_func(hit_free);
    for (guint i = 0; i < entries->len && hits->len < most; i++) {
        const struct search_entry *entry = &g_array_index(entries, struct search_entry, i);
        struct key_hit *hit = g_new(struct key_hit, 1);
        *hit = entry->subject ? hit_of_key(entry->subject) : hit_of_measure(entry);
        hit->has_all_words = entry->has_all;
        if (hit->lines && !g_ptr_array_find_with_equal_func(hits, hit, lines_equal, NULL))
            g_ptr_array_add(hits, hit);
        else
            hit_free(hit);
    }
    return hits;
}

char *key_hits_text(const GPtrArray *hits)
{
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < hits->len; i++) {
        const struct key_hit *hit = hits->pdata[i];
        g_string_append_printf(text, "  %s\n%s", hit->heading, hit->lines);
    }
    return g_string_free(text, FALSE);
}
