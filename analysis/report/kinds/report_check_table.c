/* Builds the report of `crashq check --replication`: the fewest faults that harm a message in each design. */
#include <math.h>

#include <json-c/json.h>

#include "analysis/report/sections.h"

static const struct table_row {
    const char *key, *title;
    const char *verb; /* of the harm, in a sentence about a simulation */
    enum grid_tone tone;
} rows[] = {
    {"lost", "lose a message", "loses", TONE_LOSS},
    {"duplicated", "duplicate one", "duplicates", TONE_RISK},
    {"without-dedupe", "... without dedupe", "duplicates", TONE_RISK},
    {"reordered", "reorder one", "reorders", TONE_RISK},
};

/* A design without dedupe has one search for both rows of duplicates. */
static struct json_object *cell_of(struct json_object *design, const struct table_row *row)
{
    return field(design, field(design, row->key) != NULL ? row->key : "duplicated");
}

static bool row_exists(struct json_object *result, const struct table_row *row)
{
    struct json_object *design;
    for (guint i = 0; (design = field_item(result, "designs", i)) != NULL; i++)
        if (field(design, row->key) != NULL)
            return true;
    return false;
}

/* The most faults with which the rounds have found no such harm. */
static double faults_covered(struct json_object *cell)
{
    return field_number(field_item(cell, "covered", field_count(cell, "covered") - 1), "faults");
}

/* "1 kill", "2 to 3" or "none up to 2". A star refers to a sentence about a simulation. */
static char *cell_words(struct json_object *cell)
{
    if (field_is(cell, "outcome", "none"))
        return g_strdup_printf("none up to %.0f%s", faults_covered(cell),
                               field_count(cell, "simulated") > 0 ? "*" : "");
    if (!field_is(cell, "outcome", "found"))
        return g_strdup(field_is(cell, "outcome", "bug") ? "another failure" : "not tested");
    double count = field_number(cell, "fault_count") + field_number(cell, "early_timeouts");
    GString *text = g_string_new(NULL);
    if (field_is(cell, "by_walk", "true") && count > faults_covered(cell) + 1)
        g_string_append_printf(text, "%.0f to ", faults_covered(cell) + 1);
    g_string_append_printf(text, "%.0f", count);
    if (count == 1 && field_count(cell, "faults") == 1)
        g_string_append_printf(text, " %s", field_text(field_item(cell, "faults", 0), "kind"));
    return g_string_free(text, FALSE);
}

static enum grid_tone cell_tone_of(struct json_object *cell, const struct table_row *row)
{
    if (field(cell, "counterexample") != NULL)
        return row->tone;
    return field_is(cell, "outcome", "none") && field_count(cell, "simulated") == 0 ? TONE_GOOD : TONE_UNCOUNTED;
}

/* ---- the simulations ---- */

enum relation { CONTRADICTS, HAS_MORE_FAULTS, IS_BEYOND_CHECKER, RELATIONS };

static enum relation harm_relation(struct json_object *cell, struct json_object *harm)
{
    if (field_is(harm, "beyond_checker", "true"))
        return IS_BEYOND_CHECKER;
    return field_number(harm, "faults") > faults_covered(cell) ? HAS_MORE_FAULTS : CONTRADICTS;
}

/* One sentence, about the failures that put the cell most in doubt. */
static void simulated_harms_add(struct report *report, struct json_object *design, const struct table_row *row)
{
    static const char *const reasons[RELATIONS] = {
        [CONTRADICTS] = "That contradicts the table: it needs more messages or clients, or another order of events.",
        [HAS_MORE_FAULTS] = "That takes more faults than the search covered.",
        [IS_BEYOND_CHECKER] = "The search has no such fault.",
    };
    struct json_object *cell = field(design, row->key), *harm;
    for (enum relation relation = 0; relation < RELATIONS; relation++) {
        g_autoptr(GPtrArray) failures = g_ptr_array_new();
        for (guint i = 0; (harm = field_item(cell, "simulated", i)) != NULL; i++)
            if (harm_relation(cell, harm) == relation)
                g_ptr_array_add(failures, field_is(harm, "failure", "none") ? "a run without faults"
                                                                            : (char *)field_text(harm, "failure"));
        g_autofree char *list = list_words(failures);
        if (failures->len == 0)
            continue;
        report_labelled(report, BLOCK_ANSWER, "simulated", "* %s %s messages in %s. %s", field_text(design, "name"),
                        row->verb, list, reasons[relation]);
        return;
    }
}

/* ---- the counterexamples ---- */

/* Returns the heading of its section; NULL: the report has none, because it has no folder to read. */
static const struct page_block *counterexample_section_add(const struct subject *subject, struct json_object *design,
                                                           const struct table_row *row)
{
    const char *folder = field_text(field(design, row->key), "counterexample");
    if (*folder == '\0' || subject->directory == NULL)
        return NULL;
    struct subject inner = subject_inside(subject, folder);
    guint first = subject->report->blocks->len;
    if (inner.result != NULL)
        check_story_add(&inner);
    subject_close(&inner);
    if (first == subject->report->blocks->len)
        return NULL;
    struct page_block *heading = subject->report->blocks->pdata[first];
    g_free(heading->text);
    heading->text = g_strdup_printf("How %s %s a message%s", field_text(design, "name"), row->verb,
                                    g_str_equal(row->key, "without-dedupe") ? " without dedupe" : "");
    heading->page_only = true;
    report_add(subject->report, BLOCK_CODE, "crashq trace %s", folder);
    return heading;
}

static void losses_say(struct report *report, struct json_object *result)
{
    g_autoptr(GPtrArray) designs = g_ptr_array_new();
    struct json_object *design;
    for (guint i = 0; (design = field_item(result, "designs", i)) != NULL; i++)
        if (field_is(design, "lost.outcome", "found"))
            g_ptr_array_add(designs, (char *)field_text(design, "name"));
    g_autofree char *list = list_words(designs);
    if (designs->len > 0)
        report_harm(report, SEVERITY_LOST, "A message can be lost with %s.", list);
}

static void row_add(const struct subject *subject, struct page_table *table, const struct table_row *row)
{
    struct json_object *design;
    cell_add(table, row->title);
    for (guint i = 0; (design = field_item(subject->result, "designs", i)) != NULL; i++) {
        struct json_object *cell = cell_of(design, row);
        cell_take(table, cell_words(cell));
        cell_tone(table, cell_tone_of(cell, row));
        cell_link_to(table, counterexample_section_add(subject, design, row));
        simulated_harms_add(subject->report, design, row);
    }
}

/* ---- the bounds ---- */

static GPtrArray *cells_list(struct json_object *result)
{
    GPtrArray *cells = g_ptr_array_new();
    struct json_object *design;
    for (const struct table_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++)
        for (guint i = 0; (design = field_item(result, "designs", i)) != NULL; i++)
            if (field(design, row->key) != NULL)
                g_ptr_array_add(cells, field(design, row->key));
    return cells;
}

/* The least that any cell has covered in its search with this index. */
static void covered_append(GString *text, const GPtrArray *cells, guint search)
{
    double messages = NAN, reorderings = NAN;
    for (guint i = 0; i < cells->len; i++) {
        struct json_object *covered = field_item(cells->pdata[i], "covered", search);
        messages = fmin(messages, field_number(covered, "messages"));
        reorderings = fmin(reorderings, field_number(covered, "reorderings"));
    }
    if (isnan(messages))
        return;
    g_string_append_printf(text, "%s at least %.0f message%s", search == 0 ? "one fault with" : "; more faults with",
                           messages, plural_ending(messages));
    if (reorderings > 0)
        g_string_append_printf(text, " and %.0f action%s out of order", reorderings, plural_ending(reorderings));
    else
        g_string_append(text, reorderings == 0 ? " in the usual order" : " in any order");
}

static void bounds_add(const struct subject *subject, const GPtrArray *cells)
{
    g_autoptr(GString) text = g_string_new(NULL);
    double walks = 0, seeds = field_number(subject->result, "seeds");
    for (guint i = 0; i < cells->len; i++)
        walks = fmax(walks, field_number(cells->pdata[i], "walks"));
    covered_append(text, cells, 0);
    covered_append(text, cells, 1);
    if (walks > 0)
        g_string_append_printf(text, "; then up to %.0f random walks", walks);
    if (seeds > 0)
        g_string_append_printf(text, ", and the standard failures with %.0f seed%s", seeds, plural_ending(seeds));
    if (text->len > 0)
        report_labelled(subject->report, BLOCK_ANSWER, "bounds", "%s", text->str);
}

void report_of_check_table(struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *item;
    for (guint i = 0; (item = field_item(subject->result, "reasons", i)) != NULL; i++)
        report_labelled(report, BLOCK_TEXT, "verdict", "%s", field_text(item, ""));
    losses_say(report, subject->result);
    struct page_table *table =
        report_table(report, "The fewest faults of nodes and connections that harm a message.", "k:faults needed to");
    for (guint i = 0; (item = field_item(subject->result, "designs", i)) != NULL; i++)
        column_add(table, 'k', field_text(item, "name"));
    for (const struct table_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++)
        if (row_exists(subject->result, row))
            row_add(subject, table, row);
    g_autoptr(GPtrArray) cells = cells_list(subject->result);
    bounds_add(subject, cells);
    for (guint i = 0; i < cells->len; i++)
        if (field(cells->pdata[i], "counterexample") != NULL)
            next_command_add(subject, "trace", field_text(cells->pdata[i], "counterexample"), "");
}
