/* Draws the limits under a scenario's `expect`, such as `max-outage: 2s`, into the figures of its result. Each becomes
 * a labelled line in the panel of its measure. */
#include <math.h>

#include "analysis/figure/main_measures.h"
#include "analysis/text/measure_traits.h"
#include "sim/scenario/yaml/path_patterns.h"

enum { LIMITS_MAX = 64 }; /* as the arrays in plots/style.gp */

static void limit_clear(void *data)
{
    struct limit *limit = data;
    g_free(limit->path);
    g_ptr_array_unref(limit->variants);
}

/* The limits of one expectation share their list of variants. */
static void limit_add(GArray *limits, struct json_object *expectation, const char *path, const char *variant)
{
    struct limit limit = {.text = field_text(expectation, "text"), .value = field_number(expectation, "limit")};
    for (guint i = 0; i < limits->len; i++) {
        const struct limit *known = &g_array_index(limits, struct limit, i);
        if (!g_str_equal(known->text, limit.text))
            continue;
        limit.variants = known->variants;
        text_index(limit.variants, variant);
        if (g_str_equal(known->path, path))
            return;
    }
    if (limits->len == LIMITS_MAX)
        return;
    limit.path = g_strdup(path);
    limit.value = fabs(limit.value) <= STORED_NUMBER_MAX ? limit.value : NAN;
    limit.variants = limit.variants != NULL ? g_ptr_array_ref(limit.variants) : g_ptr_array_new_with_free_func(g_free);
    text_index(limit.variants, variant);
    g_array_append_val(limits, limit);
}

static bool names_delivery(const char *text)
{
    g_autofree char *written = g_strndup(text, written_measure_length(text));
    const char *condition = text + strlen(written);
    if (measure_is(written, EXPECT_HARM_KEY " " EXPECT_NARROW_HARM_KEY))
        return strstr(condition, "delivery-outage") != NULL || strstr(condition, "delivery_outage") != NULL;
    return measure_is(written, "outage|availability.delivery.** outage.processing");
}

/* Whether the entry has an expectation that names the outages or the availability of delivery. */
static bool delivery_is_named(struct json_object *entry)
{
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(entry, "expectations", i)) != NULL; i++)
        if (names_delivery(field_text(expectation, "text")))
            return true;
    return false;
}

/* Two short names limit both sides, but the result stores only the measure that decided. */
static void sides_add(GArray *limits, struct json_object *entry, struct json_object *expectation, const char *variant)
{
    static const struct {
        const char *pattern;
        enum score_id publish; /* the row of delivery follows it */
    } names[] = {{"^availability (?:>|at least|more|above|= 100)", SCORE_PUBLISH_AVAILABILITY},
                 {"^max.outage (?:<|at most|less|below|= 0s?$)", SCORE_PUBLISH_OUTAGE}};
    const char *text = field_text(expectation, "text"), *own = measure_own_name(text);
    for (size_t i = 0; i < G_N_ELEMENTS(names) && !isnan(field_number(expectation, "limit")); i++) {
        bool is_short_name = g_regex_match_simple(names[i].pattern, own, G_REGEX_RAW, 0);
        for (guint side = 0; is_short_name && side < (delivery_is_named(entry) ? 1U : 2U); side++) {
            g_autofree char *path =
                g_strdup_printf("%.*s%s", (int)(own - text), text, score_rows[names[i].publish + side].path);
            limit_add(limits, expectation, path, variant);
        }
    }
}

static void entry_read(GArray *limits, struct json_object *entry, const char *variant)
{
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(entry, "expectations", i)) != NULL; i++) {
        sides_add(limits, entry, expectation, variant);
        const char *path = field_text(expectation, "measure");
        bool of_each_failover =
            path_matches(path, "failover.*") && g_str_has_prefix(field_text(expectation, "text"), "all ");
        g_autofree char *plotted = g_strconcat(of_each_failover ? "longest_" : "", path, NULL);
        limit_add(limits, expectation, plotted, variant);
    }
}

struct json_object *variant_entry(const struct result_variant *variant)
{
    return variant->point != NULL ? variant->point : variant->result;
}

GArray *limits_read(const struct results *results)
{
    GArray *limits = g_array_new(FALSE, FALSE, sizeof(struct limit));
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    g_array_set_clear_func(limits, limit_clear);
    if (results->variants->len == 0) /* a tuning */
        entry_read(limits, field(results->trees->pdata[0], "tune"), "");
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = variant_at(results, i);
        const char *name = variant->texts != NULL ? variant->texts[0] : variant->label;
        text_index(names, name);
        entry_read(limits, variant_entry(variant), name);
    }
    for (guint i = 0; i < limits->len; i++)
        if (g_array_index(limits, struct limit, i).variants->len >= names->len)
            g_ptr_array_set_size(g_array_index(limits, struct limit, i).variants, 0);
    return limits;
}

const struct limit *limit_take(GArray *limits, const char *path)
{
    for (guint i = 0; i < limits->len; i++) {
        struct limit *limit = &g_array_index(limits, struct limit, i);
        if (!limit->drawn && !isnan(limit->value) && g_str_equal(limit->path, path)) {
            limit->drawn = true;
            return limit;
        }
    }
    return NULL;
}

/* `text` is the expectation, or its end. */
static char *condition_words(const struct drawing *drawing, const struct limit *limit, const char *text)
{
    g_autofree char *variants = figure_list(drawing, limit->variants);
    return g_strconcat(figure_label(drawing, text), limit->variants->len > 0 ? " for " : "", variants, NULL);
}

/* The panel names the measure, so a plain comparison needs no name. A panel of latencies can have all percentiles. */
char *limit_words(const struct drawing *drawing, const struct limit *limit)
{
    g_auto(GStrv) parts = g_regex_split_simple("^\\S+(?:\\.(?=p[0-9]+ )| = )|^\\S+ (?=[<>]|at )",
                                               measure_own_name(limit->text), G_REGEX_RAW, 0);
    g_autofree char *condition = condition_words(drawing, limit, g_strv_length(parts) == 2 ? parts[1] : limit->text);
    return g_strconcat(figure_label(drawing, "expected"), ": ", condition, NULL);
}

/* A reader can tell two dashed lines apart, but not one for each variant. */
static bool limits_crowd(const GArray *limits, const char *path)
{
    guint lines = 0;
    for (guint i = 0; i < limits->len; i++) {
        const struct limit *limit = &g_array_index(limits, struct limit, i);
        lines += !isnan(limit->value) && g_str_equal(limit->path, path);
    }
    return lines > 2;
}

bool limits_draw(struct drawing *drawing, GArray *limits, guint panel, const char *path, struct axis *axis)
{
    bool any = false, crowded = limits_crowd(limits, path), omitted = false;
    for (const struct limit *limit; (limit = limit_take(limits, path)) != NULL;) {
        if (crowded && limit->variants->len > 0) {
            omitted = true;
            continue;
        }
        any = true;
        axis_value(axis, limit->value);
        g_string_append_printf(drawing->script, "limits = limits + 1; limit_panel[limits] = %u; ", panel);
        script_number(g_string_append(drawing->script, "limit_at[limits] = "), limit->value);
        script_take(g_string_append(drawing->script, "; "), "limit_text[limits]", limit_words(drawing, limit));
    }
    if (omitted) {
        g_autofree char *words = measure_words(drawing, path);
        figure_note(drawing, "The variants' own limits are not drawn for %s.", words);
    }
    return any;
}

void limits_note(struct drawing *drawing, const GArray *limits)
{
    g_autoptr(GPtrArray) conditions = g_ptr_array_new_with_free_func(g_free);
    const struct limit *all = (const void *)limits->data;
    for (guint i = 0; i < limits->len; i++) {
        bool drawn = false; /* on either side */
        for (guint other = 0; other < limits->len; other++)
            drawn = drawn || (all[other].drawn && g_str_equal(all[other].text, all[i].text));
        g_autofree char *condition = condition_words(drawing, &all[i], all[i].text);
        if (!drawn)
            text_index(conditions, condition);
    }
    g_autofree char *list = list_words(conditions);
    if (conditions->len > 0 && drawing->measures == NULL)
        figure_note(drawing, "Expected: %s.", list);
}
