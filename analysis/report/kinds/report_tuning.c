/* Builds the report of `crashq tune`, which searches for the settings with the best value of a measure. It compares the
 * winner with the unchanged scenario (`before`), and lists the other candidates. */
#include <math.h>

#include <json-c/json.h>

#include "analysis/report/kinds/report_survey.h"
#include "analysis/report/matrix/report_choice.h"
#include "analysis/report/notes/censored_note.h"
#include "analysis/report/report.h"
#include "analysis/report/scorecard_table.h"
#include "analysis/report/sections.h"
#include "analysis/report/sentences/claim_text.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/text/measure_traits.h"

enum { SHORT_TABLE_ROWS = 16, SHOWN_OF_EACH_OUTCOME = 4 /* in a longer table */ };

#define SAY(subject, ...) report_add((subject)->report, BLOCK_ANSWER, __VA_ARGS__)

/* ---- the conclusion ---- */

static guint candidates_count(const struct subject *subject, const char *key, const char *value)
{
    struct json_object *candidate;
    guint count = 0;
    for (guint i = 0; (candidate = field_item(subject->result, "candidates", i)) != NULL; i++)
        count += field_is(candidate, key, value);
    return count;
}

/* A difference to a bound is a bound, even if the result has stored it without one. */
static struct interval winner_difference(struct json_object *winner)
{
    struct interval difference = field_interval(winner, "difference"), before = field_interval(winner, "before");
    if (difference.range.censored == 0 && before.range.censored != 0 && isinf(before.range.at_most)) {
        difference.range = (struct value_range){before.range.censored, -INFINITY, difference.centre};
        difference.low = -INFINITY;
    }
    return difference;
}

static bool present_is_comparable(struct json_object *winner, const char *path)
{
    struct scorecard own = scorecard_read(winner), present = scorecard_read(field(winner, "present"));
    return !deadlines_distort(&own, &present, path);
}

static bool present_is_better(const struct subject *subject, struct json_object *winner)
{
    struct interval difference = winner_difference(winner);
    return field(winner, "before_failure") == NULL && field(winner, "before_vacuous") == NULL &&
           (field_is(subject->result, "tune.goal", "maximize") ? difference.high < 0 : difference.low > 0);
}

static char *present_words(struct json_object *winner, const char *path)
{
    struct interval difference = winner_difference(winner);
    g_autofree char *figure = estimate_cell(NULL, measure_unit_at(path), field_interval(winner, "before"));
    if (field_number(winner, "before.count") == 0)
        return g_strdup("a measure that the current settings lack");
    if (field(winner, "before_failure") != NULL)
        return g_strdup_printf("compared with %s for the current settings, which fail (%s)", figure,
                               field_text(winner, "before_failure"));
    if (field(winner, "before_vacuous") != NULL)
        return g_strdup_printf("compared with %s for the current settings, where %s", figure,
                               field_text(winner, "before_vacuous"));
    if (!present_is_comparable(winner, path))
        return g_strdup("but with the current settings, a different wait counts as normal queueing");
    if (!(difference.low > 0) && !(difference.high < 0))
        return g_strdup_printf("which is not clearly better than %s for the current settings", figure);
    return g_strdup_printf("compared with %s for the current settings", figure);
}

static void winner_say(const struct subject *subject, struct json_object *winner, const char *path)
{
    g_autofree char *values = sweep_setting(winner, NULL), *name = measure_noun(path);
    g_autofree char *figure = estimate_cell(NULL, measure_unit_at(path), field_interval(winner, "confirmed"));
    g_autofree char *present = present_words(winner, path);
    g_autofree char *owned = g_str_equal(path, ON_TIME_PATH)
                                 ? on_time_owner_add(name, &(GPtrArray){(gpointer[]){winner}, 1})
                                 : g_strdup(name);
    bool keep = present_is_comparable(winner, path) && present_is_better(subject, winner);
    SAY(subject, "%she best candidate is %s, with %s at %s, %s.", keep ? "Keep the current settings: t" : "T", values,
        owned, figure, present);
}

/* Apart from the goal, it reports only the harm that the winner adds or keeps. `sides` has the winner last. */
static void drawbacks_say(const struct subject *subject, const GPtrArray *sides, const char *path)
{
    struct compared_entries compared = compared_entries_read(sides);
    for (guint i = compared.claims->len; i-- > 0;) {
        const struct claim *claim = &g_array_index(compared.claims, struct claim, i);
        enum score_id row = claim->finding.row;
        bool remains =
            (row == SCORE_LOST || row == SCORE_DELIVERY_OUTAGE) && compared.grid.cards[1].scores[row].value.centre > 0;
        bool harms = claim->kind == CLAIM_SHARED || claim->finding.worse == 1 || remains;
        if (!harms || claim->kind == CLAIM_NO_EFFECT || g_str_equal(score_rows[row].path, path))
            g_array_remove_index(compared.claims, i);
    }
    claims_add(subject->report, &compared, MIN(compared.claims->len, SENTENCES_MAX - 1));
    compared_entries_clear(&compared);
}

/* In `expect`, 'max-outage' and 'availability' cover publishing and delivery, but a goal is one row. */
static void one_side_say(const struct subject *subject, const char *path)
{
    static const enum score_id sides[][2] = {{SCORE_PUBLISH_OUTAGE, SCORE_DELIVERY_OUTAGE},
                                             {SCORE_PUBLISH_AVAILABILITY, SCORE_DELIVERY_AVAILABILITY}};
    for (size_t i = 0; i < G_N_ELEMENTS(sides); i++) {
        const char *publishing = score_rows[sides[i][0]].path, *delivery = score_rows[sides[i][1]].path;
        if (measure_is(path, publishing))
            SAY(subject, "The goal covers only publishing. For delivery, use --%s %.*s%s.",
                field_text(subject->result, "tune.goal"), (int)(strlen(path) - strlen(publishing)), path, delivery);
    }
}

/* The candidates that the real broker or client refuses, with the first few reasons. */
static void excluded_say(const struct subject *subject)
{
    g_autoptr(GPtrArray) reasons = g_ptr_array_new();
    struct json_object *candidate;
    guint count = candidates_count(subject, "excluded", "true");
    for (guint i = 0; (candidate = field_item(subject->result, "candidates", i)) != NULL; i++) {
        const char *reason = field_text(candidate, "reason");
        if (field_is(candidate, "excluded", "true") &&
            !g_ptr_array_find_with_equal_func(reasons, reason, g_str_equal, NULL))
            g_ptr_array_add(reasons, (char *)reason);
    }
    g_autofree char *list = names_words(reasons, 3);
    if (count > 0)
        SAY(subject, "%u candidate%s excluded, because %s.", count, count > 1 ? "s are" : " is", list);
}

static void limits_say(const struct subject *subject, struct json_object *winner)
{
    double measured = field_number(winner, "confirmed.count");
    g_autofree char *bound = bound_sentence(subject->result, "a failure"), *censored = entry_censored_words(winner);
    if (censored != NULL)
        SAY(subject, "%s", censored)->detail = !entry_harm_is_censored(winner);
    if (measured < field_number(subject->result, "runs"))
        SAY(subject, "Only %.0f of the fresh runs have this measure.", measured);
    if (field_number(winner, "expectations") > 0)
        SAY(subject, "%s", bound)->detail = true;
}

/* The untested candidates whose value is not clearly worse than that of the winner. */
static void untested_say(const struct subject *subject, struct json_object *winner)
{
    struct interval best = field_interval(winner, "confirmed");
    bool maximize = field_is(subject->result, "tune.goal", "maximize");
    struct json_object *candidate;
    guint count = 0;
    for (guint i = 0; (candidate = field_item(subject->result, "candidates", i)) != NULL; i++) {
        struct interval own = field_interval(candidate, "interval");
        bool worse = maximize ? best.low > own.high : own.low > best.high;
        count += field_is(candidate, "outcome", "untested") && !worse;
    }
    if (count > 0)
        SAY(subject, "%u candidate%s could not be tested, and may be better.", count, plural_ending(count));
}

static void rivals_say(const struct subject *subject, struct json_object *winner)
{
    double finalists = field_number(winner, "equal_finalists"), dropped = field_number(winner, "equal_dropped");
    if (finalists > 0)
        SAY(subject, "The search cannot tell the winner from %.0f other finalist%s.", finalists,
            plural_ending(finalists));
    if (dropped > 0)
        SAY(subject,
            "%.0f dropped candidate%s at least as good as the winner on the first seeds; a sweep would decide.",
            dropped, dropped > 1 ? "s were" : " was");
}

#define VERDICT(subject, ...) report_labelled((subject)->report, BLOCK_TEXT, "verdict", __VA_ARGS__)

/* An excluded candidate is stored as failed, although it may have met the expectations. */
static void no_winner_add(const struct subject *subject)
{
    guint count = field_count(subject->result, "candidates");
    guint untested = candidates_count(subject, "outcome", "untested");
    guint excluded = candidates_count(subject, "excluded", "true"), failed = count - untested - excluded;
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "%u of %u failed", failed, count);
    if (excluded > 0)
        g_string_append_printf(text, ", %s%u %s excluded", untested > 0 ? "" : "and ", excluded,
                               excluded > 1 ? "are" : "is");
    if (untested > 0)
        g_string_append_printf(text, ", and %u could not be tested", untested);
    else
        g_string_append_printf(text, ". Try other values%s", failed > 0 ? ", or relax the expectations" : "");
    VERDICT(subject, "no candidate qualifies: %s", text->str);
}

static void verdict_add(const struct subject *subject, struct json_object *winner)
{
    if (result_outcome(subject->result) == OUTCOME_BUG)
        VERDICT(subject, "an assertion in crashq failed in an untested candidate. Please report it");
    else if (winner == NULL)
        no_winner_add(subject);
    else if (field_number(winner, "expectations") > 0)
        VERDICT(subject, "the winner met all expectations on %s fresh seeds", field_text(subject->result, "runs"));
}

static void answers_add(const struct subject *subject, struct json_object *winner, const char *path)
{
    g_autoptr(json_object) list = json_object_new_array();
    entry_append_as(list, field(winner, "present"), "the current settings");
    entry_append_as(list, winner, "the winner");
    for (guint i = 0; i < 2; i++)
        json_object_object_add(field_item(list, "", i), "struck", json_object_get(field(subject->result, "struck")));
    g_autoptr(GPtrArray) sides = entries_of(list);
    winner_say(subject, winner, path);
    g_autofree char *overloaded = overloaded_words(winner);
    if (overloaded != NULL)
        SAY(subject, "With this candidate, %s. To exclude such candidates, expect 'jobs.overload: 0'.", overloaded);
    drawbacks_say(subject, sides, path);
    report_conclude(subject->report);
    one_side_say(subject, path);
    untested_say(subject, winner);
    limits_say(subject, winner);
    rivals_say(subject, winner);
    entries_scorecard_add(subject, list);
}

/* ---- the rest ---- */

static void winner_add(const struct subject *subject, struct json_object *winner, const char *path)
{
    struct report *report = subject->report;
    struct json_object *change;
    g_autoptr(GString) lines = g_string_new(NULL);
    for (guint i = 0; (change = field_item(winner, "changes", i)) != NULL; i++) {
        const char *from = field(change, "from") != NULL ? field_text(change, "from") : "not set";
        bool same = field_is(change, "to", from);
        g_string_append_printf(lines, "%s: %s  # %s%s\n", field_text(change, "path"), field_text(change, "to"),
                               same ? "unchanged" : "now ", same ? "" : from);
        if (field(change, "broker") != NULL)
            g_string_append_printf(lines, "  # real broker: %s\n", field_text(change, "broker"));
    }
    report_add(report, BLOCK_SECTION, "The best candidate");
    report_add(report, BLOCK_TEXT, "The lines to change for the winner:");
    report_add(report, BLOCK_CODE, "%s", lines->str);
    struct page_table *table = report_table(report, "The winner on fresh seeds, with 95 % confidence intervals.",
                                            "t:measure|n:before|n:winner|n:difference");
    report_last(report)->detail = true;
    cell_take(table, measure_name(path));
    cell_take(table, interval_words(path, field_interval(winner, "before"), false));
    cell_take(table, interval_words(path, field_interval(winner, "confirmed"), false));
    cell_take(table, present_is_comparable(winner, path) ? interval_words(path, winner_difference(winner), true)
                                                         : g_strdup("deadlines differ"));
}

static struct page_table *candidates_table(struct report *report, const char *caption, const GPtrArray *keys)
{
    struct page_table *table = report_table(report, caption, "");
    for (guint i = 0; i < keys->len; i++)
        column_add(table, 't', keys->pdata[i]);
    column_add(table, 'n', "runs");
    column_add(table, 'n', "value");
    column_add(table, 't', "outcome");
    return table;
}

/* Candidates with the same outcome follow each other. */
static void candidates_add(const struct subject *subject, const char *path)
{
    struct report *report = subject->report;
    struct json_object *candidate, *result = subject->result;
    g_autoptr(GPtrArray) keys = field_keys(field_item(result, "candidates", 0), "values");
    g_autofree char *definition = measure_definition(path), *measure = measure_name(path);
    guint most = field_count(result, "candidates") <= SHORT_TABLE_ROWS ? SHORT_TABLE_ROWS : SHOWN_OF_EACH_OUTCOME;
    report_add(report, BLOCK_SECTION, "Candidates");
    figure_add(subject, (struct figure_wish){.kind = "tune", .lead = "The result of the search."});
    guint details = report->blocks->len;
    struct page_table *best =
        candidates_table(report, "Candidates on the search seeds, with 95 % confidence intervals.", keys);
    report_add(report, BLOCK_NOTE, "Value: %s (%s).", measure, definition);
    struct page_table *others = candidates_table(report, "The other candidates.", keys);
    report_last(report)->detail = true;
    for (guint i = 0, alike = 0; (candidate = field_item(result, "candidates", i)) != NULL; i++) {
        const char *outcome = field_text(candidate, "outcome"), *reason = field_text(candidate, "reason");
        bool bound = g_str_equal(outcome, "untested") && field_interval(candidate, "interval").range.censored != 0;
        const char *shown = field_is(candidate, "excluded", "true") ? "excluded" : bound ? "only a bound" : outcome;
        struct page_table *table = ++alike <= most ? best : others;
        for (guint key = 0; key < keys->len; key++)
            cell_add(table, field_text(field(candidate, "values"), keys->pdata[key]));
        cell_add(table, field_text(candidate, "runs"));
        cell_take(table, interval_words(path, field_interval(candidate, "interval"), false));
        cell_take(table, g_strconcat(shown, *reason != '\0' ? ": " : "", reason, NULL));
        if (!field_is(field_item(result, "candidates", i + 1), "outcome", outcome))
            alike = 0;
    }
    report_labelled(report, BLOCK_TEXT, "runs", "%s; the full sweep has %s", field_text(result, "tune.runs_used"),
                    field_text(result, "tune.runs_of_sweep"));
    if (field(result, "winner") != NULL) /* otherwise their reasons are the answer */
        report_details_from(report, details);
}

void report_of_tuning(struct subject *subject)
{
    if (field(subject->result, "choice") != NULL) {
        report_of_choice(subject);
        return;
    }
    if (field(subject->result, "survey") != NULL) {
        report_of_survey(subject);
        return;
    }
    struct json_object *winner = field(subject->result, "winner");
    const char *path = field_text(subject->result, "tune.measure");
    guint count = field_count(subject->result, "candidates");
    bool maximize = field_is(subject->result, "tune.goal", "maximize");
    origin_add(subject, "%u candidate%s", count, plural_ending(count));
    origin_add(subject, "%s %s", maximize ? "maximize" : "minimize", path);
    if (winner != NULL && field(winner, "expectations") == NULL) /* without its details, the stored sentences serve */
        answers_copy(subject, "tune.conclusion", STATEMENT_PLAIN, "");
    else if (winner != NULL)
        answers_add(subject, winner, path);
    verdict_add(subject, winner);
    excluded_say(subject);
    if (winner != NULL)
        winner_add(subject, winner, path);
    candidates_add(subject, path);
    GString *line = command_begin(subject, "tune", field_text(subject->result, "variant"));
    command_add(line, maximize ? "--maximize" : "--minimize", path);
    repeat_add(subject, line);
}
