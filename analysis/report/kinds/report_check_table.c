/* Builds the report of `crashq check --replication`: whether each design can harm a message, and with which fault. */
#include <math.h>

#include <json-c/json.h>

#include "analysis/report/sections.h"

static const struct table_row {
    const char *key, *title;
    const char *verb; /* of the harm, in the heading of a counterexample */
    enum grid_tone tone;
} rows[] = {
    {"lost", "can lose a message", "loses", TONE_LOSS},
    {"duplicated", "can duplicate one", "duplicates", TONE_RISK},
    {"without-dedupe", "... without dedupe", "duplicates", TONE_RISK},
    {"reordered", "can reorder one", "reorders", TONE_RISK},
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

/* A search has only a few messages and clients, so a simulation can show a harm that it lacks. Both are proof. */
static bool is_possible(struct json_object *cell)
{
    return field_is(cell, "outcome", "found") || field_count(cell, "simulated") > 0;
}

static const char *answer_words(struct json_object *cell)
{
    if (is_possible(cell))
        return "yes";
    if (field_is(cell, "outcome", "none"))
        return "no";
    return field_is(cell, "outcome", "bug") ? "another failure" : "not tested";
}

/* The standard failure with the fewest faults. NULL: the harm needs no fault. */
static const char *simulated_failure(struct json_object *cell)
{
    struct json_object *fewest = field_item(cell, "simulated", 0), *harm;
    for (guint i = 1; (harm = field_item(cell, "simulated", i)) != NULL; i++)
        if (field_number(harm, "faults") < field_number(fewest, "faults"))
            fewest = harm;
    return field_is(fewest, "failure", "none") ? NULL : field_text(fewest, "failure");
}

/* "1 kill", "2 kills", "kill + disconnect" or "no fault". */
static char *counterexample_faults(struct json_object *cell)
{
    double count = field_number(cell, "fault_count");
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < field_count(cell, "faults"); i++)
        g_string_append_printf(text, "%s%s", i > 0 ? " + " : "", field_text(field_item(cell, "faults", i), "kind"));
    if (field_count(cell, "faults") == 1) {
        g_autofree char *number = g_strdup_printf("%.0f ", count);
        g_string_append(g_string_prepend(text, number), plural_ending(count));
    }
    if (field_number(cell, "early_timeouts") > 0)
        g_string_append(text, text->len > 0 ? " + timeout" : "a timeout");
    return g_string_free(g_string_append(text, text->len > 0 ? "" : "no fault"), FALSE);
}

/* The faults of a yes, or how far the search has looked for a no. */
static char *evidence_words(struct json_object *cell)
{
    if (field_is(cell, "outcome", "found"))
        return counterexample_faults(cell);
    if (is_possible(cell))
        return g_strdup(simulated_failure(cell) != NULL ? simulated_failure(cell) : "no fault");
    if (!field_is(cell, "outcome", "none"))
        return g_strdup("");
    return g_strdup_printf("up to %.0f fault%s", faults_covered(cell), plural_ending(faults_covered(cell)));
}

static enum grid_tone cell_tone_of(struct json_object *cell, const struct table_row *row)
{
    if (is_possible(cell) || field(cell, "counterexample") != NULL)
        return row->tone;
    return field_is(cell, "outcome", "none") ? TONE_GOOD : TONE_UNCOUNTED;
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
    g_autoptr(GPtrArray) losing = g_ptr_array_new(), keeping = g_ptr_array_new();
    struct json_object *design;
    for (guint i = 0; (design = field_item(result, "designs", i)) != NULL; i++)
        if (is_possible(field(design, "lost")))
            g_ptr_array_add(losing, (char *)field_text(design, "name"));
        else if (field_is(design, "lost.outcome", "none"))
            g_ptr_array_add(keeping, (char *)field_text(design, "name"));
    g_autofree char *losers = list_words(losing), *keepers = list_words(keeping);
    if (losing->len > 0)
        report_harm(report, SEVERITY_LOST, "A message can be lost with %s.", losers);
    if (keeping->len > 0)
        report_add(report, BLOCK_ANSWER, "No message was lost with %s, within the bounds below.", keepers);
}

static void row_add(const struct subject *subject, struct page_table *table, const struct table_row *row)
{
    struct json_object *design;
    cell_add(table, row->title);
    for (guint i = 0; (design = field_item(subject->result, "designs", i)) != NULL; i++) {
        cell_add(table, answer_words(cell_of(design, row)));
        cell_tone(table, cell_tone_of(cell_of(design, row), row));
        cell_link_to(table, counterexample_section_add(subject, design, row));
    }
    cell_add(table, "  with");
    for (guint i = 0; (design = field_item(subject->result, "designs", i)) != NULL; i++)
        cell_take(table, evidence_words(cell_of(design, row)));
}

/* A name such as disks-replaced is a standard failure, which this command runs. */
static void simulation_command_add(const struct subject *subject, const struct table_row *row)
{
    struct json_object *design;
    for (guint i = 0; (design = field_item(subject->result, "designs", i)) != NULL; i++) {
        struct json_object *cell = field(design, row->key);
        if (field_count(cell, "simulated") == 0 || report_find(subject->report, "simulate") != NULL ||
            simulated_failure(cell) == NULL)
            continue;
        const char *directory = subject->wishes.directory;
        g_autofree char *file = g_build_filename(directory != NULL ? directory : "", "scenario.yaml", NULL);
        g_autoptr(GString) line = g_string_new("crashq compare");
        command_add(line, "", file);
        command_add(line, "--only", field_text(design, "name"));
        command_add(line, "--faults", simulated_failure(cell));
        command_line_add(subject->report, "simulate", line->str);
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
        report_table(report, "What each design can do to a message, and with which faults.", "k:design");
    for (guint i = 0; (item = field_item(subject->result, "designs", i)) != NULL; i++)
        column_add(table, 'k', field_text(item, "name"));
    for (const struct table_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++)
        if (row_exists(subject->result, row))
            row_add(subject, table, row);
    g_autoptr(GPtrArray) cells = cells_list(subject->result);
    bounds_add(subject, cells);
    for (const struct table_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++)
        simulation_command_add(subject, row);
    for (guint i = 0; i < cells->len; i++)
        if (field(cells->pdata[i], "counterexample") != NULL)
            next_command_add(subject, "trace", field_text(cells->pdata[i], "counterexample"), "");
}
