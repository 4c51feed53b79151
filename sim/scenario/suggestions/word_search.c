/* See word_search.h. A rare word counts more than a common one, and a word in a name more than one in a description.
 * Several words also count as a phrase. */
#include "sim/scenario/suggestions/word_search.h"

#include <stdbool.h>
#include <string.h>

#define SEPARATORS " -_."
#define SHARE_OF_BEST 0.25 /* a hit has at least this share of the best score */
enum { WORDS_MAX = 12, STEM_MIN_BYTES = 3, COMMON_COUNT = 20 /* a word in this many entries counts half */ };
enum { IN_DESCRIPTION = 2, IN_NAME = 3, IS_NAME = 5 };

/* An ending comes before any shorter ending that it ends with. */
static const char *const endings[] = {"ations", "ation", "ions", "ion", "ates", "ated", "ate",
                                      "ency",   "ence",  "ent",  "ing", "ies",  "ied",  "ers",
                                      "er",     "ed",    "es",   "s",   "e",    "y",    NULL};
/* Stop words, which say little in a question or in the name of a setting such as `linger.ms`. */
static const char *const fillers[] = {"a", "the", "of", "to", "how", "x", "ms", "enable", NULL};

/* The letters and digits of `text` in lower case, without an ending. The caller frees it. */
static char *stem_of(const char *text)
{
    GString *stem = g_string_new(NULL);
    for (; *text; text++)
        if (!strchr(SEPARATORS "/", *text))
            g_string_append_c(stem, g_ascii_tolower(*text));
    for (const char *const *ending = endings; *ending && !g_str_has_suffix(stem->str, "ss"); ending++)
        if (g_str_has_suffix(stem->str, *ending) && stem->len >= strlen(*ending) + STEM_MIN_BYTES)
            return g_string_free(g_string_truncate(stem, stem->len - strlen(*ending)), FALSE);
    return g_string_free(stem, FALSE);
}

/* If `text` begins with a word that has this stem, returns the end of that word. */
static const char *word_end(const char *text, const char *stem)
{
    for (const char *letter = stem; *letter; letter++, text++) {
        if (letter > stem && *text && strchr(SEPARATORS "/", *text))
            text++;
        if (g_ascii_tolower(*text) != *letter)
            return NULL;
    }
    for (const char *const *ending = endings; *ending && strlen(stem) >= STEM_MIN_BYTES; ending++)
        if (g_str_has_prefix(text, *ending) && !g_ascii_isalnum(text[strlen(*ending)]))
            return text + strlen(*ending);
    return g_ascii_isalnum(*text) ? NULL : text;
}

/* `whole`: the word must be all of the text, or of a part between two '|'. */
static bool text_has(const char *text, const char *stem, bool whole)
{
    for (const char *at = text; at && *at && *stem; at++) {
        bool begins = at == text || (whole ? at[-1] == '|' : !g_ascii_isalnum(at[-1]));
        const char *end = begins ? word_end(at, stem) : NULL;
        if (end && (!whole || !*end || *end == '|'))
            return true;
    }
    return false;
}

static int entry_match(const struct search_entry *entry, const char *stem)
{
    if (text_has(entry->name, stem, false))
        return IN_NAME;
    return text_has(entry->description, stem, false) || text_has(entry->other_names, stem, false) ? IN_DESCRIPTION : 0;
}

struct query {
    GPtrArray *stems;
    double rarity[WORDS_MAX], rarity_sum;
    char *phrase;
};

static void query_add(struct query *query, const GArray *entries, const char *word)
{
    char *stem = stem_of(word);
    guint count = 0;
    for (guint i = 0; i < entries->len; i++)
        count += entry_match(&g_array_index(entries, struct search_entry, i), stem) > 0;
    query->rarity[query->stems->len] = (double)COMMON_COUNT / (COMMON_COUNT + count);
    query->rarity_sum += query->rarity[query->stems->len];
    g_ptr_array_add(query->stems, stem);
}

static void entry_score(struct search_entry *entry, const struct query *query)
{
    double matches = 0, found = 0;
    entry->has_all = true;
    for (guint i = 0; i < query->stems->len; i++) {
        int match = entry_match(entry, query->stems->pdata[i]);
        matches += match * query->rarity[i] / query->rarity_sum;
        if (match > 0 || text_has(entry->context, query->stems->pdata[i], false))
            found += query->rarity[i] / query->rarity_sum;
        else
            entry->has_all = false;
    }
    int phrase = entry_match(entry, query->phrase);
    if (text_has(entry->other_names, query->phrase, true))
        phrase = IN_NAME;
    if (text_has(entry->name, query->phrase, true))
        phrase = IS_NAME;
    entry->has_all |= phrase > 0;
    entry->score = entry->weight * (matches * found + phrase);
}

static int scores_compare(const void *left, const void *right)
{
    const struct search_entry *a = left, *b = right;
    return (a->score < b->score) - (a->score > b->score);
}

void search_rank(GArray *entries, const char *words)
{
    g_auto(GStrv) each = g_strsplit_set(words, SEPARATORS, -1);
    g_autoptr(GPtrArray) stems = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *phrase = stem_of(words);
    struct query query = {.stems = stems, .phrase = phrase};
    for (char **word = each; *word && stems->len < WORDS_MAX; word++)
        if (**word && !(each[1] && g_strv_contains(fillers, *word)))
            query_add(&query, entries, *word);
    double best = 0;
    for (guint i = 0; i < entries->len; i++) {
        struct search_entry *entry = &g_array_index(entries, struct search_entry, i);
        entry_score(entry, &query);
        best = MAX(best, entry->score);
    }
    if (*words == '\0')
        return;
    g_array_sort(entries, scores_compare);
    guint kept = 0;
    while (kept < entries->len && g_array_index(entries, struct search_entry, kept).score > best * SHARE_OF_BEST)
        kept++;
    g_array_set_size(entries, kept);
}

static void entry_clear(gpointer data)
{
    struct search_entry *entry = data;
    g_free(entry->name);
    g_free(entry->other_names);
    g_free(entry->description);
    g_free(entry->context);
}

GArray *search_entries_new(void)
{
    GArray *entries = g_array_new(FALSE, FALSE, sizeof(struct search_entry));
    g_array_set_clear_func(entries, entry_clear);
    return entries;
}
