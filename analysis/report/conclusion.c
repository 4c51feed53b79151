#include "analysis/report/conclusion.h"

#include <math.h>

#include "analysis/report/bounds.h"
#include "analysis/result/door.h"

/* Less is better in each of them, and in the outage. */
#define OUTAGE_RANKED "The longest outage of publishing"
static const char *const ranked[][2] = {{"latency.confirm.p50", "The median confirm latency"},
                                        {"latency.completion.p99", "The p99 of the completion latency"}};

/* An entry is a variant of a comparison, or a point of a sweep. */
static struct interval entry_interval(struct json_object *entry, const char *path)
{
    return field_interval(field(entry, "measures"), path);
}

static char *entry_words(struct json_object *entry, const char *path)
{
    return value_words(measure_unit_at(path), entry_interval(entry, path).centre);
}

static char *entry_name(struct json_object *entry)
{
    return (char *)field_text(entry, field(entry, "name") != NULL ? "name" : "variant");
}

static bool entry_is_decided(struct json_object *entry)
{
    return field_is(entry, "verdict", "held") || field_is(entry, "verdict", "violated");
}

static bool entry_is_ranked(struct json_object *entry, const char *path)
{
    return entry_is_decided(entry) && !isnan(entry_interval(entry, path).centre);
}

/* Runs with little chance in them have intervals so narrow that a trifle would separate them. */
static bool is_clearly_above(struct interval upper, struct interval lower)
{
    return upper.low > lower.high && upper.centre > 1.02 * lower.centre;
}

static void names_say(GPtrArray *sentences, const char *before, const GPtrArray *names, const char *after)
{
    g_autofree char *list = list_words(names);
    if (names->len > 0)
        g_ptr_array_add(sentences, g_strconcat(before, list, after, NULL));
}

struct ranking {
    struct json_object *lowest, *highest; /* NULL: no entry has a value */
    GPtrArray *rivals;                    /* names of the others that are not clearly above the lowest */
    guint count;
};

/* Ranks every `step`-th entry of a list, from `first` on. */
static struct ranking entries_rank(struct json_object *list, guint first, guint step, const char *path)
{
    struct ranking ranking = {.rivals = g_ptr_array_new()};
    struct json_object *entry;
    for (guint i = first; (entry = field_item(list, "", i)) != NULL; i += step) {
        double value = entry_interval(entry, path).centre;
        if (!entry_is_ranked(entry, path))
            continue;
        if (ranking.count == 0 || value < entry_interval(ranking.lowest, path).centre)
            ranking.lowest = entry;
        if (ranking.count++ == 0 || value > entry_interval(ranking.highest, path).centre)
            ranking.highest = entry;
    }
    for (guint i = first; (entry = field_item(list, "", i)) != NULL; i += step)
        if (entry != ranking.lowest && entry_is_ranked(entry, path) &&
            !is_clearly_above(entry_interval(entry, path), entry_interval(ranking.lowest, path)))
            g_ptr_array_add(ranking.rivals, entry_name(entry));
    return ranking;
}

/* ---- comparisons ---- */

static void variants_verdicts(GPtrArray *sentences, struct json_object *variants)
{
    g_autoptr(GPtrArray) failed = g_ptr_array_new(), open = g_ptr_array_new();
    struct json_object *variant;
    for (guint i = 0; (variant = field_item(variants, "", i)) != NULL; i++)
        if (!field_is(variant, "verdict", "held"))
            g_ptr_array_add(entry_is_decided(variant) ? failed : open, entry_name(variant));
    names_say(sentences, "An expectation or a promised property failed with ", failed, ".");
    names_say(sentences, "Not fully tested, and therefore not ranked: ", open, ".");
}

static void variants_losses(GPtrArray *sentences, struct json_object *variants)
{
    g_autoptr(GPtrArray) lossy = g_ptr_array_new_with_free_func(g_free), safe = g_ptr_array_new();
    g_autoptr(GPtrArray) missing = g_ptr_array_new_with_free_func(g_free);
    struct json_object *variant;
    g_autoptr(GPtrArray) bounded = g_ptr_array_new();
    for (guint i = 0; (variant = field_item(variants, "", i)) != NULL; i++) {
        struct json_object *runs = field(variant, "runs_with.messages.lost");
        g_autofree char *lost = entry_words(variant, "messages.lost"), *gone = entry_words(variant, "messages.missing");
        if (field_number(runs, "hits") > 0) {
            g_ptr_array_add(lossy, g_strdup_printf("%s (in %s of %s runs, %s per run)", entry_name(variant),
                                                   field_text(runs, "hits"), field_text(runs, "runs"), lost));
        } else if (entry_is_ranked(variant, "messages.lost")) {
            g_ptr_array_add(safe, entry_name(variant));
            g_ptr_array_add(bounded, variant);
            if (entry_interval(variant, "messages.missing").centre > 0)
                g_ptr_array_add(missing, g_strdup_printf("%s (%s per run)", entry_name(variant), gone));
        }
    }
    g_autofree char *bound = bound_sentence_of_all(bounded, "a loss"), *limit = g_strconcat(". ", bound, NULL);
    names_say(sentences, "Confirmed messages were lost with ", lossy, ".");
    names_say(sentences, "No run lost a confirmed message with ", safe, limit);
    names_say(sentences, "Some messages still never reached a consumer with ", missing, ".");
}

static void variants_rank(GPtrArray *sentences, struct json_object *variants, const char *path, const char *subject)
{
    struct ranking ranking = entries_rank(variants, 0, 1, path);
    g_autoptr(GPtrArray) rivals = ranking.rivals;
    if (ranking.count < 2)
        return;
    g_autofree char *low = entry_words(ranking.lowest, path), *high = entry_words(ranking.highest, path);
    g_autofree char *others = list_words(rivals);
    GString *text = g_string_new(subject);
    if (g_str_equal(low, high)) {
        g_string_append_printf(text, " is %s with %u of %u variants.", low, ranking.count, field_count(variants, ""));
    } else if (rivals->len + 1 == ranking.count) {
        g_string_append_printf(text, " lies between %s and %s; %s.", low, high,
                               isnan(entry_interval(ranking.lowest, path).high) ? "a ranking needs more runs"
                                                                                : "no variant is clearly lowest");
    } else if (rivals->len == 0) {
        g_string_append_printf(text, " is lowest with %s (%s), and reaches %s with %s.", entry_name(ranking.lowest),
                               low, high, entry_name(ranking.highest));
    } else {
        g_string_append_printf(text, " is %s with %s, and not clearly higher with %s. It reaches %s with %s.", low,
                               entry_name(ranking.lowest), others, high, entry_name(ranking.highest));
    }
    g_ptr_array_add(sentences, g_string_free(text, FALSE));
}

GPtrArray *conclusion_of_comparison(struct json_object *result)
{
    GPtrArray *sentences = g_ptr_array_new_with_free_func(g_free);
    struct json_object *variants = field(result, "variants");
    variants_verdicts(sentences, variants);
    variants_losses(sentences, variants);
    variants_rank(sentences, variants, outage_path(result, false), OUTAGE_RANKED);
    for (size_t i = 0; i < G_N_ELEMENTS(ranked); i++)
        variants_rank(sentences, variants, ranked[i][0], ranked[i][1]);
    return sentences;
}

/* ---- sweeps: the points of each variant follow each other, with the same settings in the same order ---- */

GPtrArray *sweep_variant_names(struct json_object *result)
{
    GPtrArray *names = g_ptr_array_new();
    struct json_object *point;
    for (guint i = 0; (point = field_item(result, "points", i)) != NULL; i++)
        if (names->len == 0 || !g_str_equal(names->pdata[names->len - 1], entry_name(point)))
            g_ptr_array_add(names, entry_name(point));
    return names;
}

char *sweep_setting(struct json_object *point, const char *except)
{
    GString *text = g_string_new(NULL);
    g_autoptr(GPtrArray) paths = field_keys(point, "values");
    for (guint i = 0; i < paths->len; i++)
        if (g_strcmp0(paths->pdata[i], except) != 0)
            g_string_append_printf(text, "%s%s = %s", text->len > 0 ? ", " : "", (const char *)paths->pdata[i],
                                   field_text(field(point, "values"), paths->pdata[i]));
    return g_string_free(text, FALSE);
}

struct grid {
    struct json_object *points;
    const GPtrArray *variants;
    guint settings;
};

static void points_verdicts(GPtrArray *sentences, const struct grid *grid)
{
    guint failed = 0, open = 0, count = field_count(grid->points, "");
    for (guint i = 0; i < count; i++) {
        failed += field_is(field_item(grid->points, "", i), "verdict", "violated");
        open += !entry_is_decided(field_item(grid->points, "", i));
    }
    if (failed > 0)
        g_ptr_array_add(sentences, g_strdup_printf("An expectation or a promised property failed in %u of %u "
                                                   "combinations.",
                                                   failed, count));
    if (open > 0)
        g_ptr_array_add(sentences, g_strdup_printf("Not fully tested, and therefore not ranked: %u of %u combinations.",
                                                   open, count));
}

static void points_losses(GPtrArray *sentences, const struct grid *grid)
{
    g_autoptr(GPtrArray) lossy = g_ptr_array_new_with_free_func(g_free), safe = g_ptr_array_new();
    g_autoptr(GPtrArray) missing = g_ptr_array_new(), bounded = g_ptr_array_new();
    for (guint variant = 0; variant < grid->variants->len; variant++) {
        char *name = grid->variants->len > 1 ? grid->variants->pdata[variant] : "this scenario";
        guint hits = 0, tested = 0, incomplete = 0;
        double most = 0;
        for (guint i = 0; i < grid->settings; i++) {
            struct json_object *point = field_item(grid->points, "", variant * grid->settings + i);
            most = fmax(most, entry_interval(point, "messages.lost").centre);
            hits += entry_interval(point, "messages.lost").centre > 0;
            incomplete += entry_interval(point, "messages.missing").centre > 0;
            tested += entry_is_ranked(point, "messages.lost");
        }
        g_autofree char *lost = value_words(MEASURE_COUNT, most);
        if (hits > 0)
            g_ptr_array_add(lossy, g_strdup_printf("%s (in %u of %u settings, up to %s per run on average)", name, hits,
                                                   grid->settings, lost));
        else if (tested == grid->settings)
            g_ptr_array_add(safe, name);
        for (guint i = 0; hits == 0 && tested == grid->settings && i < grid->settings; i++)
            g_ptr_array_add(bounded, field_item(grid->points, "", variant * grid->settings + i));
        if (hits == 0 && incomplete > 0)
            g_ptr_array_add(missing, name);
    }
    g_autofree char *bound = bound_sentence_of_all(bounded, "a loss");
    g_autofree char *limit = g_strconcat(". ", bound, NULL);
    names_say(sentences, "Confirmed messages were lost with ", lossy, ".");
    names_say(sentences, "No run lost a confirmed message with ", safe, limit);
    names_say(sentences, "Some messages still never reached a consumer with ", missing, ".");
}

static void winners_append(GString *text, const struct grid *grid, const char *path)
{
    g_autofree guint *wins = g_new0(guint, grid->variants->len);
    g_autoptr(GPtrArray) winners = g_ptr_array_new_with_free_func(g_free);
    for (guint setting = 0; setting < grid->settings; setting++) {
        struct ranking ranking = entries_rank(grid->points, setting, grid->settings, path);
        for (guint i = 0; i < grid->variants->len && ranking.count > 1 && ranking.rivals->len == 0; i++)
            wins[i] += g_str_equal(grid->variants->pdata[i], entry_name(ranking.lowest)) ? 1 : 0;
        g_ptr_array_unref(ranking.rivals);
    }
    for (guint i = 0; i < grid->variants->len; i++)
        if (wins[i] > 0)
            g_ptr_array_add(winners, g_strdup_printf("with %s in %u", (const char *)grid->variants->pdata[i], wins[i]));
    g_autofree char *list = list_words(winners);
    if (winners->len > 0)
        g_string_append_printf(text, " It is clearly lowest %s of the %u settings.", list, grid->settings);
    else
        g_string_append(text, " These runs show no variant that is clearly lowest.");
}

/* The mean range of a measure while only this parameter varies. A range within overlapping intervals counts as 0. */
static double parameter_effect(const struct grid *grid, const char *parameter, const char *path)
{
    g_autoptr(GHashTable) lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) ranges = g_ptr_array_new_with_free_func(g_free);
    struct json_object *point;
    for (guint i = 0; (point = field_item(grid->points, "", i)) != NULL; i++) {
        if (!entry_is_ranked(point, path))
            continue;
        g_autofree char *setting = sweep_setting(point, parameter);
        g_autofree char *key = g_strconcat(entry_name(point), "\n", setting, NULL);
        struct interval value = entry_interval(point, path), *ends = g_hash_table_lookup(lines, key);
        if (ends == NULL) {
            ends = g_new(struct interval, 2);
            ends[0] = ends[1] = value;
            g_hash_table_insert(lines, g_steal_pointer(&key), ends);
            g_ptr_array_add(ranges, ends);
        }
        ends[0] = value.centre < ends[0].centre ? value : ends[0];
        ends[1] = value.centre > ends[1].centre ? value : ends[1];
    }
    double sum = 0;
    guint clear = 0;
    for (guint i = 0; i < ranges->len; i++) {
        const struct interval *ends = ranges->pdata[i];
        clear += is_clearly_above(ends[1], ends[0]);
        sum += is_clearly_above(ends[1], ends[0]) ? ends[1].centre - ends[0].centre : 0;
    }
    return 4 * clear > ranges->len ? sum / ranges->len : 0; /* a few of many lines are apart by chance */
}

/* Names a parameter only if it has twice the effect of each other one. */
static void strongest_append(GString *text, const struct grid *grid, const char *path)
{
    g_autoptr(GPtrArray) parameters = field_keys(field_item(grid->points, "", 0), "values");
    const char *strongest = NULL;
    double most = 0, second = 0;
    for (guint i = 0; i < parameters->len && parameters->len > 1; i++) {
        double effect = parameter_effect(grid, parameters->pdata[i], path);
        second = fmax(second, fmin(effect, most));
        strongest = effect > most ? parameters->pdata[i] : strongest;
        most = fmax(most, effect);
    }
    if (strongest != NULL && most > 2 * second)
        g_string_append_printf(text, " Of the varied parameters, %s changes it most.", strongest);
}

static void points_rank(GPtrArray *sentences, const struct grid *grid, const char *path, const char *subject)
{
    struct ranking ranking = entries_rank(grid->points, 0, 1, path);
    g_ptr_array_unref(ranking.rivals);
    if (ranking.count == 0)
        return;
    g_autofree char *low = entry_words(ranking.lowest, path), *high = entry_words(ranking.highest, path);
    g_autofree char *best = sweep_setting(ranking.lowest, NULL), *worst = sweep_setting(ranking.highest, NULL);
    GString *text = g_string_new(subject);
    if (g_str_equal(low, high)) {
        g_string_append_printf(text, " is %s in %u of %u combinations.", low, ranking.count,
                               field_count(grid->points, ""));
    } else if (grid->variants->len > 1) {
        g_string_append_printf(text, " lies between %s and %s.", low, high);
        winners_append(text, grid, path);
    } else {
        g_string_append_printf(text, " lies between %s (%s) and %s (%s).", low, best, high, worst);
    }
    if (!g_str_equal(low, high))
        strongest_append(text, grid, path);
    g_ptr_array_add(sentences, g_string_free(text, FALSE));
}

GPtrArray *conclusion_of_sweep(struct json_object *result)
{
    GPtrArray *sentences = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) variants = sweep_variant_names(result);
    struct grid grid = {field(result, "points"), variants, field_count(result, "points") / MAX(variants->len, 1)};
    points_verdicts(sentences, &grid);
    points_losses(sentences, &grid);
    points_rank(sentences, &grid, outage_path(result, false), OUTAGE_RANKED);
    for (size_t i = 0; i < G_N_ELEMENTS(ranked); i++)
        points_rank(sentences, &grid, ranked[i][0], ranked[i][1]);
    return sentences;
}

/* ---- evidence ---- */

static char *evidence_owner(struct json_object *entry)
{
    g_autofree char *setting = sweep_setting(entry, NULL);
    return *setting != '\0' ? g_strdup_printf("%s (%s)", entry_name(entry), setting) : g_strdup(entry_name(entry));
}

GPtrArray *conclusion_evidence(struct json_object *entries)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) told = g_hash_table_new(g_str_hash, g_str_equal);
    guint count = field_count(entries, ""), stated = 0;
    for (guint i = 0; i < count; i++)
        stated += !field_is(field_item(entries, "", i), "evidence", "");
    for (guint i = 0; i < count; i++) {
        char *text = (char *)field_text(field_item(entries, "", i), "evidence");
        g_autoptr(GPtrArray) owners = g_ptr_array_new_with_free_func(g_free);
        if (*text == '\0' || !g_hash_table_add(told, text))
            continue;
        for (guint other = i; other < count; other++)
            if (field_is(field_item(entries, "", other), "evidence", text))
                g_ptr_array_add(owners, evidence_owner(field_item(entries, "", other)));
        g_autofree char *list = list_words(owners);
        g_ptr_array_add(lines, owners->len == stated ? g_strdup(text) : g_strdup_printf("%s: %s", list, text));
    }
    return lines;
}
