/* The answer of a comparison or a sweep in a few sentences, from its result.json alone.
 *
 * A variant is called the lowest only if its interval lies below those of all others, and their values are over
 * 2 % higher. Variants without a verdict, whose fault may never have struck, are named and not ranked. */
#include "analysis/report/door.h"

#include <math.h>

#include "analysis/report/private.h"

/* All are times, and less is better. */
static const struct ranked_measure {
    const char *path, *subject;
} ranked[] = {{"outage.publish.longest", "The longest outage of publishing"},
              {"outage.delivery.longest", "The longest outage of delivery"},
              {"latency.confirm.p50", "The median confirm latency"},
              {"latency.completion.p99", "The p99 of the completion latency"}};

static char *entry_words(struct json_object *entry, const char *path)
{
    return value_words(MEASURE_SECONDS, entry_interval(entry, path).centre);
}

static bool entry_is_ranked(struct json_object *entry, const char *path)
{
    return entry_is_decided(entry) && !isnan(entry_interval(entry, path).centre);
}

static void names_say(struct chapter *chapter, enum severity severity, const char *before, const GPtrArray *names,
                      const char *after)
{
    g_autofree char *list = list_words(names);
    if (names->len > 0)
        chapter_harm(chapter, severity, "%s %s%s", before, list, after);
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

static enum severity ranking_severity(const struct ranking *ranking, const char *path)
{
    const struct harm_kind *harm = harm_kind_at(path);
    return harm != NULL && entry_interval(ranking->highest, path).centre > 0 ? harm->severity : SEVERITY_NONE;
}

/* The range of a measure as a share of its highest value; below 0 if nothing is ranked. */
static double measure_spread(struct json_object *entries, const char *path)
{
    struct ranking ranking = entries_rank(entries, 0, 1, path);
    g_ptr_array_unref(ranking.rivals);
    double high = entry_interval(ranking.highest, path).centre;
    return ranking.count == 0 ? -1 : high > 0 ? 1 - entry_interval(ranking.lowest, path).centre / high : 0;
}

static gint wider_first(gconstpointer a, gconstpointer b, gpointer entries)
{
    double one = measure_spread(entries, ((const struct ranked_measure *)a)->path);
    double other = measure_spread(entries, ((const struct ranked_measure *)b)->path);
    return one > other ? -1 : one < other;
}

/* struct ranked_measure: those that differ most come first. */
static GArray *ranked_ordered(struct json_object *entries)
{
    GArray *order = g_array_new(FALSE, FALSE, sizeof *ranked);
    g_array_sort_with_data(g_array_append_vals(order, ranked, G_N_ELEMENTS(ranked)), wider_first, entries);
    return order;
}

/* The rankings tell the outages of the entries that have a verdict. */
static bool harm_is_told(struct json_object *entry, const struct harm_kind *kind)
{
    bool has_ranking = false;
    for (size_t i = 0; i < G_N_ELEMENTS(ranked); i++)
        has_ranking = has_ranking || g_str_equal(ranked[i].path, kind->path);
    return entry_harm(entry, kind).centre > 0 && (!has_ranking || !entry_is_decided(entry));
}

/* Earlier releases did not store why messages were missing. */
static bool has_unexplained_missing(struct json_object *entry)
{
    return field(entry, "harm") == NULL && entry_interval(entry, "messages.lost").centre == 0 &&
           entry_interval(entry, "messages.missing").centre > 0;
}

/* ---- comparisons ---- */

static void variants_verdicts(struct chapter *chapter, struct json_object *variants)
{
    g_autoptr(GPtrArray) failed = g_ptr_array_new(), open = g_ptr_array_new();
    struct json_object *variant;
    for (guint i = 0; (variant = field_item(variants, "", i)) != NULL; i++)
        if (result_outcome(variant) != OUTCOME_HELD)
            g_ptr_array_add(entry_is_decided(variant) ? failed : open, entry_name(variant));
    names_say(chapter, SEVERITY_NONE, "An expectation or a promised property failed with", failed, ".");
    names_say(chapter, SEVERITY_NONE, "Not fully tested, and therefore not ranked:", open, ".");
}

static gint more_harm_first(gconstpointer a, gconstpointer b, gpointer kind)
{
    double one = entry_harm(*(struct json_object *const *)a, kind).centre;
    double other = entry_harm(*(struct json_object *const *)b, kind).centre;
    return one > other ? -1 : one < other;
}

/* Harm that is alike in all variants decides nothing. It follows the harm that differs, unless it is the worst. */
static void variants_harm(struct chapter *chapter, struct json_object *variants, const struct harm_kind *kind)
{
    g_autoptr(GPtrArray) harmed = g_ptr_array_new(), names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(variants, ""); i++)
        if (harm_is_told(field_item(variants, "", i), kind))
            g_ptr_array_add(harmed, field_item(variants, "", i));
    g_ptr_array_sort_with_data(harmed, more_harm_first, (gpointer)(guintptr)kind);
    g_autoptr(GHashTable) amounts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < harmed->len; i++) {
        char *amount = entry_harm_words(harmed->pdata[i], kind);
        g_ptr_array_add(names, g_strdup_printf("%s (%s)", entry_name(harmed->pdata[i]), amount));
        g_hash_table_add(amounts, amount);
    }
    if (harmed->len < field_count(variants, "") || g_hash_table_size(amounts) != 1) {
        g_autofree char *before = g_strconcat(kind->sentence, " with", NULL);
        names_say(chapter, kind->severity, before, names, ".");
        return;
    }
    g_autofree char *amount = entry_harm_words(harmed->pdata[0], kind);
    chapter_harm(chapter, chapter_severity(chapter) > kind->severity ? SEVERITY_NONE : kind->severity,
                 "%s with each variant (%s).", kind->sentence, amount);
}

static void variants_harms(struct chapter *chapter, struct json_object *variants)
{
    g_autoptr(GPtrArray) missing = g_ptr_array_new_with_free_func(g_free);
    struct json_object *variant;
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        variants_harm(chapter, variants, &harm_kinds[kind]);
    for (guint i = 0; (variant = field_item(variants, "", i)) != NULL; i++) {
        g_autofree char *gone = value_words(MEASURE_COUNT, entry_interval(variant, "messages.missing").centre);
        if (has_unexplained_missing(variant))
            g_ptr_array_add(missing, g_strdup_printf("%s (%s per run)", entry_name(variant), gone));
    }
    names_say(chapter, SEVERITY_UNFINISHED, "Some messages never reached a consumer with", missing, ".");
}

static bool entry_is_lossless(struct json_object *entry)
{
    return entry_is_decided(entry) && entry_interval(entry, "messages.lost").centre == 0 && !entry_has_loss(entry);
}

static void lossless_say(struct chapter *chapter, const GPtrArray *names, GPtrArray *entries)
{
    bool expired = false;
    for (guint i = 0; i < entries->len; i++)
        expired = expired || entry_harm(entries->pdata[i], harm_kind_named("expired")).centre > 0;
    g_autofree char *bound = bound_sentence_of_all(entries, "a loss");
    g_autofree char *limit = g_strconcat(expired ? ", apart from those that expired. " : ". ", bound, NULL);
    names_say(chapter, SEVERITY_NONE, "No run lost a confirmed message with", names, limit);
}

static void variants_without_loss(struct chapter *chapter, struct json_object *variants)
{
    g_autoptr(GPtrArray) safe = g_ptr_array_new(), bounded = g_ptr_array_new();
    struct json_object *variant;
    for (guint i = 0; (variant = field_item(variants, "", i)) != NULL; i++) {
        if (!entry_is_lossless(variant))
            continue;
        g_ptr_array_add(safe, entry_name(variant));
        g_ptr_array_add(bounded, variant);
    }
    lossless_say(chapter, safe, bounded);
}

/* Only if it is true of each entry with this outage. */
static void slow_service_append(GString *text, struct json_object *entries, const struct harm_kind *kind)
{
    struct json_object *entry, *slowest = NULL;
    double most = 0;
    for (guint i = 0; kind != NULL && (entry = field_item(entries, "", i)) != NULL; i++) {
        double wait = field_number(field(field(entry, "harm"), kind->key), "slow_service");
        if (entry_harm(entry, kind).centre > 0 && isnan(wait))
            return;
        slowest = wait > most ? entry : slowest;
        most = fmax(most, wait);
    }
    g_autofree char *slow = entry_slow_service(slowest, kind);
    if (slow != NULL)
        g_string_append_printf(text, " %s", slow);
}

static void variants_rank(struct chapter *chapter, struct json_object *variants, const char *path, const char *subject)
{
    struct ranking ranking = entries_rank(variants, 0, 1, path);
    g_autoptr(GPtrArray) rivals = ranking.rivals;
    enum severity severity = ranking_severity(&ranking, path);
    if (ranking.count < 2 && severity == SEVERITY_NONE)
        return;
    g_autofree char *low = entry_words(ranking.lowest, path), *high = entry_words(ranking.highest, path);
    g_autofree char *others = list_words(rivals);
    g_autoptr(GString) text = g_string_new(subject);
    if (ranking.count == 1) {
        g_string_append_printf(text, " is %s with %s, the only variant that can be ranked.", low,
                               entry_name(ranking.lowest));
    } else if (g_str_equal(low, high)) {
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
    slow_service_append(text, variants, harm_kind_at(path));
    chapter_harm(chapter, severity, "%s", text->str);
}

void conclusion_of_comparison(struct chapter *chapter, struct json_object *result)
{
    struct json_object *variants = field(result, "variants");
    g_autoptr(GArray) order = ranked_ordered(variants);
    variants_verdicts(chapter, variants);
    variants_harms(chapter, variants);
    for (guint i = 0; i < order->len; i++) {
        const struct ranked_measure *measure = &g_array_index(order, struct ranked_measure, i);
        variants_rank(chapter, variants, measure->path, measure->subject);
    }
    advice_add(chapter, variants);
    variants_without_loss(chapter, variants);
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

static void points_verdicts(struct chapter *chapter, const struct grid *grid)
{
    guint failed = 0, open = 0, count = field_count(grid->points, "");
    for (guint i = 0; i < count; i++) {
        failed += result_outcome(field_item(grid->points, "", i)) == OUTCOME_FAILED;
        open += !entry_is_decided(field_item(grid->points, "", i));
    }
    if (failed > 0)
        chapter_add(chapter, BLOCK_ANSWER, "An expectation or a promised property failed in %u of %u combinations.",
                    failed, count);
    if (open > 0)
        chapter_add(chapter, BLOCK_ANSWER, "Not fully tested, and therefore not ranked: %u of %u combinations.", open,
                    count);
}

static struct json_object *grid_point(const struct grid *grid, guint variant, guint setting)
{
    return field_item(grid->points, "", variant * grid->settings + setting);
}

static char *grid_name(const struct grid *grid, guint variant)
{
    return grid->variants->len > 1 ? grid->variants->pdata[variant] : "this scenario";
}

static void points_harm(struct chapter *chapter, const struct grid *grid, const struct harm_kind *kind)
{
    g_autoptr(GPtrArray) harmed = g_ptr_array_new_with_free_func(g_free);
    for (guint variant = 0; variant < grid->variants->len; variant++) {
        guint hits = 0;
        double most = 0;
        for (guint i = 0; i < grid->settings; i++)
            if (harm_is_told(grid_point(grid, variant, i), kind)) {
                most = fmax(most, entry_harm(grid_point(grid, variant, i), kind).centre);
                hits++;
            }
        g_autofree char *amount = harm_amount_words(kind, most);
        if (hits > 0)
            g_ptr_array_add(harmed, g_strdup_printf("%s (in %u of %u settings, up to %s per run on average)",
                                                    grid_name(grid, variant), hits, grid->settings, amount));
    }
    g_autofree char *before = g_strconcat(kind->sentence, " with", NULL);
    names_say(chapter, kind->severity, before, harmed, ".");
}

static void points_without_loss(struct chapter *chapter, const struct grid *grid)
{
    g_autoptr(GPtrArray) safe = g_ptr_array_new(), missing = g_ptr_array_new(), bounded = g_ptr_array_new();
    for (guint variant = 0; variant < grid->variants->len; variant++) {
        bool lossless = true, incomplete = false;
        for (guint i = 0; i < grid->settings; i++) {
            struct json_object *point = grid_point(grid, variant, i);
            lossless = lossless && entry_is_lossless(point);
            incomplete = incomplete || has_unexplained_missing(point);
        }
        if (lossless)
            g_ptr_array_add(safe, grid_name(grid, variant));
        for (guint i = 0; lossless && i < grid->settings; i++)
            g_ptr_array_add(bounded, grid_point(grid, variant, i));
        if (incomplete)
            g_ptr_array_add(missing, grid_name(grid, variant));
    }
    lossless_say(chapter, safe, bounded);
    names_say(chapter, SEVERITY_UNFINISHED, "Some messages never reached a consumer with", missing, ".");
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

static void points_rank(struct chapter *chapter, const struct grid *grid, const char *path, const char *subject)
{
    struct ranking ranking = entries_rank(grid->points, 0, 1, path);
    g_ptr_array_unref(ranking.rivals);
    if (ranking.count == 0)
        return;
    g_autofree char *low = entry_words(ranking.lowest, path), *high = entry_words(ranking.highest, path);
    g_autofree char *best = sweep_setting(ranking.lowest, NULL), *worst = sweep_setting(ranking.highest, NULL);
    g_autoptr(GString) text = g_string_new(subject);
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
    slow_service_append(text, grid->points, harm_kind_at(path));
    chapter_harm(chapter, ranking_severity(&ranking, path), "%s", text->str);
}

void conclusion_of_sweep(struct chapter *chapter, struct json_object *result)
{
    g_autoptr(GPtrArray) variants = sweep_variant_names(result);
    struct grid grid = {field(result, "points"), variants, field_count(result, "points") / MAX(variants->len, 1)};
    g_autoptr(GArray) order = ranked_ordered(grid.points);
    points_verdicts(chapter, &grid);
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        points_harm(chapter, &grid, &harm_kinds[kind]);
    for (guint i = 0; i < order->len; i++) {
        const struct ranked_measure *measure = &g_array_index(order, struct ranked_measure, i);
        points_rank(chapter, &grid, measure->path, measure->subject);
    }
    points_without_loss(chapter, &grid);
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

static bool entry_doubts(struct json_object *entry, const char *text)
{
    for (guint i = 0; i < field_count(entry, "doubts"); i++)
        if (field_is(field_item(entry, "doubts", i), "", text))
            return true;
    return false;
}

GPtrArray *conclusion_doubts(struct json_object *entries)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) told = g_hash_table_new(g_str_hash, g_str_equal);
    guint count = field_count(entries, "");
    for (guint i = 0; i < count; i++)
        for (guint n = 0; n < field_count(field_item(entries, "", i), "doubts"); n++) {
            char *text = (char *)field_text(field_item(field_item(entries, "", i), "doubts", n), "");
            g_autoptr(GPtrArray) owners = g_ptr_array_new_with_free_func(g_free);
            if (!g_hash_table_add(told, text))
                continue;
            for (guint other = i; other < count; other++)
                if (entry_doubts(field_item(entries, "", other), text))
                    g_ptr_array_add(owners, evidence_owner(field_item(entries, "", other)));
            g_autofree char *list = list_words(owners);
            g_ptr_array_add(lines, owners->len == count ? g_strdup(text)
                                                        : g_strdup_printf("%s This concerns %s.", text, list));
        }
    return lines;
}
