/* Supplies the labels of figures, and estimates their printed width. Each text of a legend, a row or an axis passes
 * figure_label(), so one table lets users of `crashq plot` replace any of them: by the name of a configuration
 * (variant) or a fault, by the path of a measure or a setting, or by the words that crashq would show. */
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/say.h"
#include "analysis/text/score_rows.h"
#include "analysis/text/severity.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"

/* ---- the texts of the user ---- */

struct figure_texts *figure_texts_new(void)
{
    struct figure_texts *texts = g_new0(struct figure_texts, 1);
    texts->labels = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    texts->faults = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    texts->shown = g_ptr_array_new_with_free_func(g_free);
    texts->variants = g_ptr_array_new_with_free_func(g_free);
    return texts;
}

void figure_texts_free(struct figure_texts *texts)
{
    if (texts == NULL)
        return;
    g_free(texts->title);
    g_free(texts->axes[0]);
    g_free(texts->axes[1]);
    g_hash_table_unref(texts->labels);
    g_hash_table_unref(texts->faults);
    g_ptr_array_unref(texts->shown);
    g_ptr_array_unref(texts->variants);
    g_free(texts);
}

/* NULL: there is no such measure. The caller frees it. */
static char *measure_full_path(const char *name)
{
    g_autofree char *problem = NULL;
    return figure_measure_find(name, false, &problem);
}

static void label_put(struct figure_texts *texts, const char *name, const char *text)
{
    if (!g_hash_table_contains(texts->labels, name))
        g_hash_table_insert(texts->labels, g_strdup(name), g_strdup(text));
}

void figure_label_add(struct figure_texts *texts, const char *name, const char *text)
{
    g_autofree char *path = measure_full_path(name), *words = path != NULL ? measure_name(path) : NULL;
    label_put(texts, name, text);
    if (words != NULL)
        label_put(texts, words, text);
}

void figure_texts_read(struct figure_texts *texts, const char *directory)
{
    struct tree_node *scenario = stored_tree_load(directory, "scenario.yaml");
    if (scenario == NULL)
        scenario = stored_tree_load(directory, "repro.yaml");
    const struct tree_node *figures = stored_tree_member(scenario, "figures");
    const struct tree_node *labels = stored_tree_member(figures, "labels");
    const struct {
        const char *key;
        char **text;
    } rows[] = {{"title", &texts->title}, {"x-label", &texts->axes[0]}, {"y-label", &texts->axes[1]}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (*rows[i].text == NULL && stored_tree_member(figures, rows[i].key) != NULL)
            *rows[i].text = g_strdup(stored_tree_text(figures, rows[i].key));
    for (guint i = 0; labels != NULL && labels->kind == TREE_MAP && i < labels->items->len; i += 2) {
        const char *name = ((const struct tree_node *)labels->items->pdata[i])->text;
        figure_label_add(texts, name, stored_tree_text(labels, name));
    }
    const struct tree_node *variants = stored_tree_member(scenario, "variants");
    for (guint i = 0; variants != NULL && variants->kind == TREE_MAP && i < variants->items->len; i += 2)
        text_index(texts->variants, ((const struct tree_node *)variants->items->pdata[i])->text);
    g_clear_pointer(&scenario, tree_free);
}

bool figure_label_is_known(const struct figure_texts *texts, const char *name)
{
    g_autofree char *path = measure_full_path(name);
    return path != NULL || g_str_equal(name, NOTES_LABEL) ||
           g_ptr_array_find_with_equal_func(texts->shown, name, g_str_equal, NULL);
}

/* NULL: there is no label for it. */
static const char *label_find(const struct drawing *drawing, const char *name)
{
    if (drawing->texts == NULL || *name == '\0')
        return NULL;
    text_index(drawing->texts->shown, name);
    const char *label = g_hash_table_lookup(drawing->texts->labels, name);
    return label != NULL || drawing->texts->faults == NULL ? label : g_hash_table_lookup(drawing->texts->faults, name);
}

const char *figure_label(const struct drawing *drawing, const char *name)
{
    const char *label = label_find(drawing, name);
    return label != NULL ? label : name;
}

char *figure_phrase(const struct drawing *drawing, const char *phrase)
{
    const char *label = label_find(drawing, phrase);
    if (label != NULL || !g_utf8_validate(phrase, -1, NULL))
        return g_strdup(label != NULL ? label : phrase);
    g_auto(GStrv) parts = g_regex_split_simple("(, |: | = | \\+ )", phrase, 0, 0);
    GString *text = g_string_new(NULL);
    for (guint i = 0; parts[i] != NULL; i++) {
        const char *part = i % 2 == 0 ? figure_label(drawing, parts[i]) : parts[i];
        size_t digits = part == parts[i] ? strspn(part, G_CSET_DIGITS ".") : 0;
        bool spaced = digits > 0 && g_strv_contains((const char *[]){"ns", "us", "ms", "s", "h", NULL}, part + digits);
        g_string_append_printf(text, "%.*s%s%s", (int)digits, part, spaced ? " " : "",
                               spaced && part[digits] == 'u' ? "µs" : part + digits);
    }
    return g_string_free(text, FALSE);
}

/* ---- words for paths ---- */

/* The first rule that matches rewrites a path, in which NAME stands for a name. The dots, dashes and underscores
 * that remain become spaces. */
struct wording {
    const char *pattern, *words;
};

static const struct wording measure_wordings[] = {
    {"^messages\\.removed\\.(.+)", "messages removed (\\1)"},
    {"^messages\\.(in_progress|at_risk)", "messages \\1"},
    {"^messages\\.(dead_letters_.+)", "\\1"},
    {"^messages\\.(.+)", "\\1 messages"},
    {"^throughput\\.(.+)", "\\1 messages per second"},
    {"^error_rate\\.(.+)", "\\1 error rate"},
    {"^outage\\.(.+)\\.count", "number of \\1 outages"},
    {"^outage\\.(.+)\\.(.+)", "\\2 of \\1"},
    {"^availability\\.(publish|delivery)\\.(.+)", "\\1 availability, \\2"},
    {"^availability\\.service\\.up", "time with a leader"},
    {"^(?:system\\.)?length_(mean|max)", "\\1 queue length"},
    {"^(?:system\\.|cost\\.)?([a-z_]+)_(mean|max|min)$", "\\2 \\1"},
    {"^(?:system|cost|program)\\.(.+)", "\\1"},
    {NULL, NULL},
};

static const struct wording setting_wordings[] = {
    {"^queues\\.NAME\\.ship\\.every$", "interval of replication"},
    {"^queues\\.NAME\\.ship\\.delay$", "delay of replication"},
    {"^queues\\.NAME\\.max-length$", "maximum queue length"},
    {"^queues\\.NAME\\.ttl$", "time to live"},
    {"^(producers|consumers)\\.NAME\\.count$", "number of \\1"},
    {"^producers\\.NAME\\.rate$", "publish rate"},
    {"^producers\\.NAME\\.every$", "time between messages"},
    {"^producers\\.NAME\\.size$", "message size"},
    {"^consumers\\.NAME\\.service$", "service time"},
    {"^faults\\.NAME\\.at$", "time of the fault"},
    {"^faults\\.NAME\\.for$", "duration of the fault"},
    {"^faults\\.NAME\\.restart$", "time until the restart"},
    {"^cluster\\.nodes$", "number of nodes"},
    {"^drain\\.for$", "duration of the drain"},
    {"^(?:queues|producers|consumers|faults|exchanges)\\.NAME\\.(.+)", "\\1"},
    {"^cluster\\.(.+)", "\\1"},
    {NULL, NULL},
};

static char *path_words(const char *path, const struct wording *wordings)
{
    char *words = NULL;
    g_autofree char *unnamed = path_without_name(path);
    for (const struct wording *rule = wordings; rule->pattern != NULL && words == NULL; rule++) {
        g_autoptr(GRegex) regex = g_regex_new(rule->pattern, G_REGEX_RAW, 0, NULL);
        if (g_regex_match(regex, unnamed, 0, NULL))
            words = g_regex_replace(regex, unnamed, -1, 0, rule->words, 0, NULL);
    }
    return g_strdelimit(words != NULL ? words : g_strdup(path), "._-", ' ');
}

/* The NAME of queues.NAME.REST and its like. NULL: the path names nothing. The caller frees it. */
static char *owner_name(const char *path)
{
    size_t length = path_owner_length(path);
    if (length == 0)
        return NULL;
    const char *name = path + strcspn(path, ".") + 1, *end = path + length - 1;
    size_t quote = *name == '"';
    return g_strndup(name + quote, (size_t)(end - name) - 2 * quote);
}

/* The name in the scorecard, with the noun that an axis needs. The caller frees it. */
static char *row_words(const struct score_row *row)
{
    bool adjective = row->shown != SHOWN_AS_WHOLE && row->unit == MEASURE_COUNT && strchr(row->name, ' ') == NULL;
    return g_strconcat(row->name,
                       path_matches(row->path, "latency.**") ? " latency"
                       : adjective                           ? " messages"
                                                             : "",
                       NULL);
}

char *measure_words(const struct drawing *drawing, const char *path)
{
    g_autofree char *name = measure_name(path);
    g_autofree char *subject = owner_name(path);
    if (g_strcmp0(figure_label(drawing, name), name) != 0)
        return g_strdup(figure_label(drawing, name));
    const struct harm_kind *harm = harm_kind_at(path);
    g_autofree char *own = NULL;
    if (subject != NULL)
        own = measure_words(drawing, measure_own_name(path));
    else if (score_row_at(path) != NULL)
        own = row_words(score_row_at(path));
    else if (g_str_equal(name, path) && strchr(path, ' ') == NULL)
        own = path_words(path, measure_wordings);
    else /* an axis needs the word "messages", which a row of a table leaves out */
        own = g_strdup(harm != NULL && g_str_has_suffix(harm->noun, name) ? harm->noun : name);
    g_autoptr(GString) words = g_string_new(own);
    g_string_replace(words, "p999", "p99.9", 0);
    if (drawing->measures == NULL) /* by default, work measures are labelled as delivery, as in the scorecard */
        g_string_replace(words, ", work", ", delivery", 1);
    if (subject != NULL)
        g_string_append_printf(words, ": %s", subject);
    return figure_phrase(drawing, words->str);
}

/* "detector timeout and client detector timeout", for an axis that sets several keys. */
static char *joined_setting_words(const struct drawing *drawing, const GArray *joined)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < joined->len; i++) {
        g_autofree char *words = setting_words(drawing, (const char *[]){path_at(joined, i)->text, NULL}, 0);
        text_index(names, words);
    }
    return list_words(names);
}

char *setting_words(const struct drawing *drawing, const char *const *paths, guint index)
{
    const char *path = paths[index], *label = label_find(drawing, path);
    for (const char *dot = strchr(path, '.'); dot != NULL && label == NULL; dot = strchr(dot + 1, '.'))
        label = label_find(drawing, dot + 1);
    if (label != NULL)
        return g_strdup(label);
    g_autoptr(GArray) joined = path_list_split(path);
    if (joined->len > 1)
        return joined_setting_words(drawing, joined);
    g_auto(GStrv) zones = g_regex_split_simple("^network\\.between.zones(?:\\.\"(.*)\")?.*", path, G_REGEX_RAW, 0);
    if (g_strv_length(zones) > 1)
        return g_strconcat(*zones[1] != '\0' ? zones[1] : "cross-zone", " latency", NULL);
    g_autofree char *words = path_words(path, setting_wordings);
    g_autofree char *subject = owner_name(path);
    for (guint i = 0; subject != NULL && paths[i] != NULL; i++) {
        g_autofree char *other = path_words(paths[i], setting_wordings);
        if (i != index && g_str_equal(words, other))
            return g_strdup_printf("%s of %s", words, subject);
    }
    return g_strdup(figure_label(drawing, words));
}

/* ---- widths ---- */

/* Upper bounds for DejaVu Sans, in units of the size of the text. Other characters count as 1. */
static const struct {
    const char *letters;
    double ems;
} glyphs[] = {{" .,:;'|ijlIJ/", 0.33},    {"ftr()[]-!", 0.41},
              {"cszkvxy_?*\"", 0.59},     {"abdeghnopqu0123456789EFLPSTYµ$", 0.64},
              {"ABCDGHKNOQRUVXZ&", 0.78}, {"wM=+<>#~^≥", 0.86}};

double text_ems(const char *text)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    double ems = 0;
    for (const char *at = valid; *at != '\0'; at = g_utf8_next_char(at)) {
        size_t row = 0;
        while (row < G_N_ELEMENTS(glyphs) && g_utf8_strchr(glyphs[row].letters, -1, g_utf8_get_char(at)) == NULL)
            row++;
        ems += row < G_N_ELEMENTS(glyphs) ? glyphs[row].ems : 1;
    }
    return ems;
}

void script_glyphs(GString *script)
{
    g_string_append(script, "glyph(letter) = ");
    for (size_t i = 0; i < G_N_ELEMENTS(glyphs); i++) {
        script_quote(g_string_append(script, "strstrt("), glyphs[i].letters);
        script_number(g_string_append(script, ", letter) > 0 ? "), glyphs[i].ems);
        g_string_append(script, ": ");
    }
    g_string_append(script, "1.0\n");
}
