/* See key_advice.h. */
#include "sim/scenario/suggestions/key_advice.h"

#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/suggestions/key_examples.h"
#include "sim/scenario/suggestions/key_names.h"
#include "sim/scenario/suggestions/key_search.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

static bool duration_under(const struct tree_node *map, const char *key, int64_t *ret_ns)
{
    g_autofree char *problem = value_duration(stored_tree_text(map, key), ret_ns);
    return !problem;
}

/* Jitter can be a range or a standard deviation, so the user has to choose. The edit offers the range. */
static void jitter_report(struct problems *problems, const struct tree_node *map, const struct tree_node *name,
                          const char *key)
{
    int64_t mean_ns, jitter_ns;
    if (!duration_under(map, key, &mean_ns) || !duration_under(map, "jitter", &jitter_ns) || jitter_ns > mean_ns) {
        problem_add(problems, name->at, "unknown key 'jitter': give '%s' a distribution, such as uniform(3ms..7ms)",
                    key);
        return;
    }
    g_autofree char *least = duration_text(mean_ns - jitter_ns), *most = duration_text(mean_ns + jitter_ns);
    g_autofree char *range = g_strdup_printf("uniform(%s..%s)", least, most);
    problem_add(problems, name->at, "unknown key 'jitter': give '%s' a distribution, such as '%s: %s'", key, key,
                range);
    problem_edit(problems, tree_get(map, key)->at, NULL, range);
    problem_edit(problems, name->at, NULL, "");
}

/* Returns false if there is no advice for this fault in particular. */
static bool fault_key_report(struct problems *problems, const struct tree_node *fault, const struct tree_node *key)
{
    static const char *const ends[] = {"heal", "heal-after", "recover", "recover-after", "resume", "end", NULL};
    const struct fault_kind *kind = spelled_fault_kind(fault);
    const char *name = key->text, *length = fault_length_key(kind), *meant = NULL;
    g_autofree char *hint = NULL;
    int64_t start_ns, value_ns;
    if (kind && kind->impairs && g_strv_contains((const char *[]){"slow", "on", "link", "nodes", NULL}, name)) {
        hint = g_strdup_printf("for the target of '%s', write 'of'", kind->keys[0].name);
        meant = "of";
    } else if (!g_strv_contains(ends, name)) {
        return false;
    } else if (!kind && !g_str_equal(name, "heal")) {
        hint = g_strdup("to end an earlier fault, write 'heal'");
        meant = "heal";
    } else if (!length) {
        hint = g_strdup("to end earlier faults, add an entry with only a time, such as {at: 20s, heal: all}");
    } else if (duration_under(fault, "at", &start_ns) && duration_under(fault, name, &value_ns) &&
               value_ns <= start_ns) {
        hint = g_strdup_printf("for the length of the fault, write '%s'", length);
        meant = length;
    } else {
        hint = g_strdup_printf("write '%s' for the length of the fault, or 'until' for the time of its end", length);
    }
    problem_add(problems, key->at, "unknown key '%s': %s", name, hint);
    if (meant)
        problem_edit(problems, key->at, name, meant);
    return true;
}

/* Keys whose value moves into another key. `match` is a regular expression for "key: value", and its group is the value
 * to keep. `offset` converts a count, such as retries to attempts. */
static const struct rewrite {
    enum key_place place;
    const char *match;
    const char *parent; /* the key of the mapping that gets the new entry; NULL: the entry stays where it is */
    const char *before; /* the new entry, up to that value */
    int offset;
} rewrites[] = {
    {IN_QUEUE, "max-(?:deliver|receive-count): ([1-9][0-9]{0,5})", NULL, "delivery-limit: ", -1},
    {IN_QUEUE, "storage: memory()", NULL, "durable: false", 0},
    {IN_PRODUCER, "(?:max-)?retries: ([0-9]{1,6})", "retry", "attempts: ", 1},
    {IN_PRODUCER, "timeout: (.+)", "retry", "timeout: ", 0},
    {IN_CONSUMER, "(?:failure|error)-rate: (.+%)", "reject", "probability: ", 0},
    {IN_FAULT, "(?:wipe|wipe-disk|lose-disk): true()", NULL, "disk: wipe", 0},
};

/* The new entry for a key of `map`, or NULL. The caller frees it. */
static char *entry_rewritten(const struct rewrite *row, const struct tree_node *map, const char *name)
{
    g_autofree char *entry = g_strconcat(name, ": ", stored_tree_text(map, name), NULL);
    g_autofree char *pattern = g_strconcat("^", row->match, "$", NULL);
    g_auto(GStrv) parts = g_regex_split_simple(pattern, entry, G_REGEX_RAW, 0);
    if (!parts[0] || !parts[1])
        return NULL;
    if (row->offset == 0)
        return g_strconcat(row->before, parts[1], NULL);
    return g_strdup_printf("%s%d", row->before, (int)g_ascii_strtoll(parts[1], NULL, 10) + row->offset);
}

/* Of several keys that move into a new mapping, the first one creates it. The others follow in the next round. */
static void entry_edit(struct problems *problems, const struct rewrite *row, const struct tree_node *map,
                       const struct tree_node *name)
{
    g_autofree char *entry = entry_rewritten(row, map, name->text);
    const struct tree_node *parent = entry && row->parent ? tree_get(map, row->parent) : NULL;
    if (entry && !row->parent) {
        problem_edit(problems, name->at, NULL, entry);
    } else if (tree_count(parent) > 0) {
        problem_edit(problems, name->at, NULL, "");
        problem_insert(problems, parent, entry);
    } else if (entry && !parent) {
        for (const struct rewrite *earlier = rewrites; earlier < row; earlier++)
            for (guint i = 0; g_strcmp0(earlier->parent, row->parent) == 0 && i < tree_count(map); i++) {
                g_autofree char *creates = entry_rewritten(earlier, map, tree_name_at(map, i));
                if (creates)
                    return;
            }
        g_autofree char *nested = g_strdup_printf("%s: {%s}", row->parent, entry);
        problem_edit(problems, name->at, NULL, nested);
    }
}

/* `backoff: exponential, initial: 100ms` becomes `backoff: 100ms..5s`, with the default's upper end. */
static void backoff_edit(struct problems *problems, enum key_place place, const struct tree_node *retry)
{
    const struct key *key = key_find(place, "backoff");
    if (!key || !g_str_equal(stored_tree_text(retry, "backoff"), "exponential"))
        return;
    g_autofree char *range = g_strconcat(stored_tree_text(retry, "initial"), strstr(key->fallback, ".."), NULL);
    problem_edit(problems, tree_get(retry, "backoff")->at, NULL, range);
    problem_edit(problems, tree_key(retry, "initial")->at, NULL, "");
}

/* A producer's `start` and `stop` become the steps of a rate curve. */
static void period_edit(struct problems *problems, const struct tree_node *producer)
{
    const char *rate = stored_tree_text(producer, "rate");
    int64_t start_ns, stop_ns;
    if (!*rate || !duration_under(producer, "start", &start_ns) || !duration_under(producer, "stop", &stop_ns) ||
        start_ns < NS_PER_MS || stop_ns <= start_ns)
        return;
    g_autofree char *before = duration_text(start_ns - NS_PER_MS), *last = duration_text(stop_ns - NS_PER_MS);
    g_autofree char *curve =
        g_strdup_printf("{%s: 0/s, %s: %s, %s: %s, %s: 0/s}", before, stored_tree_text(producer, "start"), rate, last,
                        rate, stored_tree_text(producer, "stop"));
    problem_edit(problems, tree_get(producer, "rate")->at, NULL, curve);
    problem_edit(problems, tree_key(producer, "start")->at, NULL, "");
    problem_edit(problems, tree_key(producer, "stop")->at, NULL, "");
}

/* `replication: passive, mode: async` becomes `replication: passive-async`. */
static void mode_edit(struct problems *problems, const struct tree_node *queue, const struct tree_node *name)
{
    g_autofree char *design =
        g_strconcat(stored_tree_text(queue, "replication"), "-", stored_tree_text(queue, "mode"), NULL);
    if (!g_str_equal(design, "passive-sync") && !g_str_equal(design, "passive-async"))
        return;
    problem_edit(problems, tree_get(queue, "replication")->at, NULL, design);
    problem_edit(problems, name->at, NULL, "");
}

static void hits_show(struct problems *problems, const char *words, enum key_place place, guint most)
{
    g_autoptr(GPtrArray) hits = key_search(words, place, most);
    problem_help(problems, key_hits_text(hits));
}

void unknown_name_report(struct problems *problems, struct place at, enum key_place place, const char *name)
{
    g_autofree char *shown = problem_shown(name), *hint = key_hint(place, name);
    problem_add(problems, at, "unknown key '%s'%s", shown, hint);
    const char *meant = key_meant(place, name), *spelled = other_key_renamed(place, name) ? NULL : meant;
    if (meant)
        problem_edit(problems, at, name, meant);
    if (!other_key_advice(place, name))
        hits_show(problems, spelled ? spelled : name, place, spelled ? 1 : HITS_IN_ERROR);
}

void unknown_key_report(struct problems *problems, enum key_place place, const struct tree_node *map,
                        const struct tree_node *name)
{
    if (g_str_equal(name->text, "jitter") && (place == IN_NETWORK || (place == IN_FAULT && tree_get(map, "delay")))) {
        jitter_report(problems, map, name, place == IN_NETWORK ? "latency" : "delay");
        return;
    }
    if (place == IN_PRODUCER && g_str_equal(name->text, "queues") && tree_get(map, "queues")->kind == TREE_LIST) {
        problem_add(problems, name->at, "unknown key 'queues': a producer has one 'queue' or one 'exchange'");
        fanout_advise(problems, tree_get(map, "queues"));
        return;
    }
    if (place == IN_FAULT && fault_key_report(problems, map, name))
        return;
    unknown_name_report(problems, name->at, place, name->text);
    for (const struct rewrite *row = rewrites; row < rewrites + G_N_ELEMENTS(rewrites); row++)
        if (row->place == place)
            entry_edit(problems, row, map, name);
    if (g_str_equal(name->text, "initial"))
        backoff_edit(problems, place, map);
    if (place == IN_PRODUCER && g_str_equal(name->text, "stop"))
        period_edit(problems, map);
    if (place == IN_QUEUE && g_str_equal(name->text, "mode") && !problems->variant)
        mode_edit(problems, map, name);
}

void fanout_advise(struct problems *problems, const struct tree_node *queues)
{
    if (queues->kind != TREE_LIST)
        return;
    GString *help = g_string_new("  a fanout exchange copies each message to several queues\n" PASTE_EXCHANGE);
    g_autoptr(GString) bindings = g_string_new(NULL);
    for (guint i = 0; i < queues->items->len; i++) {
        g_autofree char *queue = tree_inline(queues->items->pdata[i]);
        g_string_append_printf(bindings, "%s{exchange: events, queue: %s}", i > 0 ? ", " : "", queue);
    }
    g_string_append_printf(help, PASTE("at the top level", "bindings: [%s]"), bindings->str);
    g_string_append(help, PASTE("in the producer, instead of this key", "exchange: events"));
    problem_help(problems, g_string_free(help, FALSE));
}

void outage_advise(struct problems *problems)
{
    g_autofree char *lines = key_example(key_find(IN_CONSUMER, "calls"));
    problem_help(problems,
                 g_strconcat("  to make jobs fail for a while, let them call one of the 'dependencies', and kill it\n",
                             lines, NULL));
}

void unit_edit(struct problems *problems, const struct tree_node *value, const char *unit)
{
    const char *first = value->text + strcspn(value->text, G_CSET_DIGITS);
    size_t length = strspn(first, G_CSET_DIGITS);
    if (first[length] == '.' && g_ascii_isdigit(first[length + 1]))
        length += 1 + strspn(first + length + 1, G_CSET_DIGITS);
    g_autofree char *number = g_strndup(first, length), *with_unit = g_strconcat(number, unit, NULL);
    bool is_bare = length > 0 && strchr(" .", first[length]);
    bool is_percentage = *number != '0' && g_ascii_strtod(number, NULL) <= 100; /* 0.1 can mean 10% or 0.1% */
    if (is_bare && (is_percentage || !g_str_equal(unit, "%")))
        problem_edit(problems, value->at, number, with_unit);
}

void word_edit(struct problems *problems, const char *key, const struct tree_node *value, const char *words)
{
    g_auto(GStrv) all = g_strsplit(words, "|", -1);
    struct nearest nearest = {.text = value->text};
    for (char **word = all; *word; word++)
        nearest_offer(&nearest, *word);
    if (other_value_renamed(key, value->text))
        problem_edit(problems, value->at, value->text, other_value_renamed(key, value->text));
    else if (nearest.best && !nearest.tied)
        problem_edit(problems, value->at, value->text, nearest.best);
}

/* A variant that only sets `confirm-after` must not change the replication of the others. */
void majority_edit(struct problems *problems, const struct tree_node *queue)
{
    const char *after = stored_tree_text(queue, "confirm-after");
    if (!g_str_equal(after, "majority") && !g_str_equal(after, "quorum"))
        return;
    struct place at = tree_key(queue, "confirm-after")->at, replication = tree_get(queue, "replication")->at;
    bool inherited = problems->variant && replication.line != at.line;
    problem_edit(problems, at, NULL, inherited ? "replication: quorum" : "");
    if (!inherited)
        problem_edit(problems, replication, "passive", "quorum");
}

void misses_edit(struct problems *problems, const struct tree_node *detector)
{
    int64_t interval_ns, timeout_ns;
    if (tree_get(detector, "misses") || !duration_under(detector, "interval", &interval_ns) ||
        !duration_under(detector, "timeout", &timeout_ns) || interval_ns == 0)
        return;
    g_autofree char *checks = g_strdup_printf("%s, misses: %" G_GINT64_FORMAT, stored_tree_text(detector, "interval"),
                                              timeout_ns / interval_ns);
    problem_edit(problems, tree_get(detector, "timeout")->at, NULL, checks);
}

static void percentile_edit(struct problems *problems, const struct tree_node *name, const struct tree_node *condition)
{
    bool nested = g_str_equal(name->text, "latency") && tree_count(condition) == 1;
    const char *percentile = nested ? tree_name_at(condition, 0) : name->text;
    percentile += g_str_has_prefix(percentile, "latency.") ? strlen("latency.") : 0;
    bool of_latency = nested || percentile != name->text;
    if (g_str_equal(name->text, "max-latency"))
        percentile = "max";
    else if (!g_regex_match_simple(of_latency ? "^(p[0-9]|mean$|max$)" : "^p[0-9]", percentile, G_REGEX_RAW, 0))
        return;
    g_autofree char *limit = tree_inline(nested ? tree_value_at(condition, 0) : condition);
    g_autofree char *entry = g_strdup_printf("completion.%s: %s", percentile, limit);
    problem_edit(problems, name->at, NULL, entry);
    if (nested)
        problem_edit(problems, tree_key(condition, tree_name_at(condition, 0))->at, NULL, "");
}

void measure_advise(struct problems *problems, const struct tree_node *name, const char *written,
                    const struct tree_node *condition)
{
    g_autofree char *old = NULL, *meant = measure_meant(written, &old);
    if (meant)
        problem_edit(problems, name->at, old, meant);
    percentile_edit(problems, name, condition);
    hits_show(problems, written, IN_EXPECT, HITS_IN_ERROR);
}
