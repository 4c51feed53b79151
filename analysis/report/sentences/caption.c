/* The finding in a caption is one of the summary's sentences. It is chosen again from the variants and measures in the
 * plot, so the reader can check it there. A measure that the summary says nothing about gets its range. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/report/sentences/claim_text.h"

/* Empty unless they belong to one comparison or sweep. The caller frees the array. */
static GPtrArray *plotted_entries(const struct results *results)
{
    GPtrArray *entries = g_ptr_array_new();
    g_autoptr(GPtrArray) stored = entries_of(field(results->trees->pdata[0], "variants"));
    for (guint i = 0; i < results->variants->len && results->directories->len == 1; i++) {
        const struct result_variant *variant = variant_at(results, i);
        if (results->varied != NULL)
            g_ptr_array_add(entries, variant_entry(variant));
        for (guint at = 0; at < stored->len; at++)
            if (field_is(stored->pdata[at], "name", variant->name))
                g_ptr_array_add(entries, stored->pdata[at]);
    }
    return entries;
}

/* Keeps the first claim about each of these measures, and removes the measure from the list. */
static void claims_keep(GArray *claims, const struct grid *grid, GPtrArray *paths)
{
    for (guint i = 0, at; i < claims->len;) {
        const struct claim *claim = &g_array_index(claims, struct claim, i);
        if (claim->kind != CLAIM_NO_EFFECT &&
            g_ptr_array_find_with_equal_func(paths, score_path(grid->cards, grid->count, claim->finding.row),
                                             g_str_equal, &at)) {
            g_ptr_array_remove_index(paths, at);
            i++;
        } else {
            g_array_remove_index(claims, i);
        }
    }
}

/* Searches as if only these measures existed. Counts stay, because a loss can disqualify a lead in another row. */
static GArray *claims_about(struct grid grid, GPtrArray *paths)
{
    g_autofree struct scorecard *cards = g_memdup2(grid.cards, grid.count * sizeof *cards);
    struct scorecard unmeasured = scorecard_read(NULL);
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        bool qualifies =
            row == SCORE_DEADLINE || row == SCORE_OUTAGE_DEADLINE || row == SCORE_SLOWEST || row == SCORE_DELIVERY_LATE;
        bool stays = score_rows[row].unit == MEASURE_COUNT || qualifies ||
                     g_ptr_array_find_with_equal_func(paths, score_path(cards, grid.count, row), g_str_equal, NULL);
        for (guint i = 0; i < grid.count && !stays; i++)
            cards[i].scores[row] = unmeasured.scores[row];
    }
    grid.cards = cards;
    GArray *claims = claims_find(&grid);
    claims_keep(claims, &grid, paths);
    return claims;
}

/* The sentences name variants and settings as the legend and the axes do. `in_page` omits the summary's claims. */
static void plotted_claims_add(struct report *report, const struct drawing *drawing, const struct results *results,
                               GPtrArray *paths, bool in_page)
{
    g_autoptr(GPtrArray) entries = plotted_entries(results);
    if (entries->len < 2)
        return;
    struct compared_entries compared = compared_entries_read(entries);
    if (in_page)
        g_array_set_size(compared.claims, MIN(compared.claims->len, SENTENCES_MAX));
    claims_keep(compared.claims, &compared.grid, paths);
    if (in_page || compared.claims->len == 0) {
        g_array_unref(compared.claims);
        compared.claims = claims_about(compared.grid, paths);
    }
    for (guint axis = 1; results->varied != NULL && results->varied[axis] != NULL && axis < compared.keys->len;
         axis++) {
        g_free(compared.keys->pdata[axis]);
        compared.keys->pdata[axis] = setting_name(drawing, entries->pdata[0], results->varied[axis]);
    }
    for (guint i = 0; i < entries->len; i++)
        compared.grid.values[i * compared.grid.axes] = figure_label(drawing, grid_value(&compared.grid, i, 0));
    claims_add(report, &compared, compared.claims->len);
    compared_entries_clear(&compared);
}

/* " for async" or " at nodes = 3". Empty if several settings vary, because the two ends may differ in all of them. */
static char *end_name(const struct drawing *drawing, const struct results *results, const struct result_variant *end)
{
    guint varying = 0, parameter = 0;
    for (guint i = 0; end->texts != NULL && results->varied != NULL && results->varied[i] != NULL; i++) {
        g_autoptr(GPtrArray) values = parameter_values(results, i);
        varying += values->len > 1;
        parameter = values->len > 1 ? i : parameter;
    }
    if (varying > 1)
        return g_strdup("");
    return g_strconcat(parameter > 0 ? " at " : " for ", figure_label(drawing, end->label), NULL);
}

static void range_add(struct report *report, const struct drawing *drawing, const struct results *results,
                      const char *path)
{
    const struct result_variant *lowest = NULL, *highest = NULL;
    struct interval low = {.centre = INFINITY}, high = {.centre = -INFINITY};
    enum measure_unit unit = measure_unit_at(path);
    bool falls = false; /* a sweep is read in the order of its values */
    for (guint i = 0; i < results->variants->len; i++) {
        struct interval value = result_interval(variant_at(results, i), path);
        if (estimate_is_unknown(unit, value))
            return;
        if (value.centre < low.centre) {
            lowest = variant_at(results, i);
            low = value;
            falls = results->varied != NULL;
        }
        if (value.centre > high.centre) {
            highest = variant_at(results, i);
            high = value;
            falls = false;
        }
    }
    if (lowest == NULL || highest == NULL || deadlines_distort_any(results, path))
        return;
    g_autofree char *noun = score_row_at(path) != NULL ? measure_noun(path) : measure_words(drawing, path);
    g_autofree char *from = estimate_cell(NULL, unit, low), *to = estimate_cell(NULL, unit, high);
    g_autofree char *from_name = end_name(drawing, results, lowest), *to_name = end_name(drawing, results, highest);
    noun[0] = g_ascii_toupper(noun[0]);
    if (!g_str_equal(from, to) && falls && *from_name != '\0')
        report_add(report, BLOCK_ANSWER, "%s ranged from %s%s to %s%s.", noun, to, to_name, from, from_name);
    else if (!g_str_equal(from, to))
        report_add(report, BLOCK_ANSWER, "%s ranged from %s%s to %s%s.", noun, from, from_name, to, to_name);
    else
        report_add(report, BLOCK_ANSWER, "%s came to %s%s.", noun, from,
                   results->variants->len > 1 && variants_all_have(results, path) ? " in every case" : "");
}

/* True for the default plot of one run, a tuning or a yearly estimate. */
static bool shows_whole_result(const struct figure_kind *kind, const struct results *results)
{
    struct json_object *result = results->trees->pdata[0];
    return (kind->draw == figure_timeline || kind->draw == figure_tune || kind->draw == figure_nines ||
            kind->draw == figure_waits) &&
           kind == figure_kind_fitting(results) && results->trees->len == 1 && results->only == NULL &&
           field(result, "verdict") != NULL && field(result, "program") == NULL;
}

static char *summary_finding(const struct results *results)
{
    struct report *report = report_read(results->directories->pdata[0], (struct page_wishes){0}, &(int){0});
    g_auto(GStrv) statements = report != NULL ? report_statements(report, false) : NULL;
    g_clear_pointer(&report, report_free);
    return statements != NULL ? g_strdup(statements[0]) : NULL;
}

static bool page_has(const struct report *page, const char *text)
{
    for (guint i = 0; page != NULL && i < page->blocks->len; i++) {
        const struct page_block *block = page->blocks->pdata[i];
        if ((block->kind == BLOCK_ANSWER || block->kind == BLOCK_FIGURE) && strstr(block->text, text) != NULL)
            return true;
    }
    return false;
}

/* A plot of one run or of pooled messages shows other values than the sentence has. */
static const char *scope_words(const struct figure_kind *kind, const struct results *results)
{
    bool pooled = kind->draw == figure_latency || kind->draw == figure_cdf;
    return results_seeds(results) <= 1 ? ""
           : pooled                    ? " (medians over the runs)"
           : kind->runs                ? " (over all runs)"
                                       : "";
}

char *caption_finding(const struct drawing *drawing, const struct figure_kind *kind, const struct results *results,
                      const struct report *page)
{
    if (kind->draw == figure_matrix) /* it shows the same result as the default plot */
        kind = figure_kind_find("waits");
    if (drawing->measures == NULL && shows_whole_result(kind, results))
        return page == NULL ? summary_finding(results) : NULL;
    if (kind->runs && (results->variants->len < 2 || kind->draw == figure_live))
        return NULL;
    struct report *report = report_new();
    g_autoptr(GPtrArray) paths = g_ptr_array_new();
    if (kind->runs) { /* it draws the outages of one run for each variant */
        for (enum score_id row = SCORE_PUBLISH_OUTAGE; row <= SCORE_DELIVERY_OUTAGE; row++)
            g_ptr_array_add(paths, (char *)figure_measure(results, score_rows[row].path));
    } else {
        g_ptr_array_extend(paths, drawing->plotted, NULL, NULL);
    }
    plotted_claims_add(report, drawing, results, paths, page != NULL);
    for (guint i = 0; i < paths->len; i++)
        range_add(report, drawing, results, paths->pdata[i]);
    char *finding = NULL;
    for (guint i = 0; i < report->blocks->len && finding == NULL; i++) {
        char *clause = ((const struct page_block *)report->blocks->pdata[i])->text;
        clause[strlen(clause) - 1] = '\0'; /* its full stop */
        finding = page_has(page, clause) ? NULL : g_strconcat(clause, scope_words(kind, results), ".", NULL);
    }
    report_free(report);
    return finding;
}
