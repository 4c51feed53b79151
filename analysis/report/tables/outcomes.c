/* Reports whether each expectation and property passed (held), as sentences, tables and test cases for CI. An
 * expectation is the user's assertion, such as `lost: 0`. A property is a built-in guarantee, such as durability. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/report/sentences/reasons.h"

enum outcome_kind expectation_outcome(struct json_object *expectation)
{
    return field_is(expectation, "held", "true")     ? OUTCOME_HELD
           : field_is(expectation, "tested", "true") ? OUTCOME_FAILED
                                                     : OUTCOME_UNTESTED;
}

/* "got 15 (seed 1)" */
static char *expectation_got(struct json_object *expectation)
{
    const char *seed = field_text(expectation, "seed"), *got = field_text(expectation, "got");
    return *seed != '\0' ? g_strdup_printf("got %s (seed %s)", got, seed) : g_strconcat("got ", got, NULL);
}

const char *property_meaning(const char *name)
{
    if (properties_any(properties_named(name)))
        return property_description(properties_first(properties_named(name)));
    return "";
}

char *mismatch_words(struct json_object *broken)
{
    if (field(broken, "expected") == NULL)
        return g_strdup("");
    return g_strdup_printf("Expected: %s. Seen: %s.", field_text(broken, "expected"), field_text(broken, "seen"));
}

void mismatch_add(struct report *report, struct json_object *broken)
{
    if (field(broken, "expected") == NULL)
        return;
    report_add(report, BLOCK_TEXT, "Expected: %s.", field_text(broken, "expected"));
    report_add(report, BLOCK_TEXT, "Seen: %s.", field_text(broken, "seen"));
}

char *run_failures(struct json_object *run)
{
    struct json_object *first = field_item(run, "broken", 0); /* the others may be its consequences */
    g_autofree char *reason = result_outcome(run) == OUTCOME_FAILED ? verdict_reason(run) : NULL;
    g_autofree char *mismatch = mismatch_words(field_is(first, "violation", "true") ? first : NULL);
    if (reason == NULL)
        return g_strdup("");
    return g_strchomp(g_strdup_printf("Seed %s failed (%s). %s", field_text(run, "seed"), reason, mismatch));
}

/* "in 2 of 30 runs, first in seed 4, at 10.000625 s, message web.1/1988, queue orders (3 violations)" */
static char *breach_words(struct json_object *result, struct json_object *broken)
{
    static const char *const subjects[] = {"message", "producer", "consumer", "queue"};
    GString *text = g_string_new(NULL);
    if (field_number(result, "runs") > 1 && field(broken, "in_runs") != NULL)
        g_string_printf(text, ", in %s of %s runs, first in seed %s", field_text(broken, "in_runs"),
                        field_text(result, "runs"), field_text(broken, "seed"));
    else if (field_number(result, "runs") > 1)
        g_string_printf(text, ", in seed %s", field_text(broken, "seed"));
    if (!isnan(field_number(broken, "at")))
        g_string_append_printf(text, ", at " EVENT_MOMENT, field_number(broken, "at"));
    for (size_t i = 0; i < G_N_ELEMENTS(subjects); i++)
        if (field(broken, subjects[i]) != NULL)
            g_string_append_printf(text, ", %s %s", subjects[i], field_text(broken, subjects[i]));
    g_string_erase(text, 0, (gssize)MIN(text->len, strlen(", ")));
    if (field_number(broken, "breaches") > 1)
        g_string_append_printf(text, " (%s violations)", field_text(broken, "breaches"));
    return g_string_free(text, FALSE);
}

static void broken_fill(struct page_table *table, struct json_object *result, bool violations)
{
    struct json_object *broken;
    for (guint i = 0; (broken = field_item(result, "broken", i)) != NULL; i++) {
        if (field_is(broken, "violation", "true") != violations)
            continue;
        cell_add(table, violations ? outcome_rows[OUTCOME_FAILED].shown : "allowed");
        cell_add(table, field_text(broken, "property"));
        cell_take(table, breach_words(result, broken));
        cell_add(table, property_meaning(field_text(broken, "property")));
        row_mark(table, true);
    }
}

void failure_table_add(const struct subject *subject)
{
    struct json_object *expectation;
    struct page_table *table = report_table(subject->report, "Violated guarantees and failed expectations.",
                                            "k:outcome|k:condition|t:first failure|d:definition");
    broken_fill(table, subject->result, true);
    for (guint i = 0; (expectation = field_item(subject->result, "expectations", i)) != NULL; i++) {
        if (expectation_outcome(expectation) != OUTCOME_FAILED)
            continue;
        const char *message = field_text(field_item(expectation, "messages", 0), "");
        double at = field_number(expectation, "at");
        g_autofree char *got = expectation_got(expectation);
        cell_add(table, outcome_rows[OUTCOME_FAILED].shown);
        cell_add(table, field_text(expectation, "text"));
        cell_take(table, isnan(at) ? g_strdup(got)
                                   : g_strdup_printf("%s, see %s%s" EVENT_MOMENT, got, message,
                                                     *message != '\0' ? " at " : "", at));
        cell_add(table, "a condition under 'expect' in the scenario");
        row_mark(table, true);
    }
}

struct json_object *durability_finding(struct json_object *run)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(run, "broken", i)) != NULL; i++)
        if (field_is(item, "property", property_name(PROPERTY_DURABILITY)) && !field_is(item, "violation", "true"))
            return item;
    return NULL;
}

bool run_has_loss(struct json_object *run)
{
    for (const struct harm_kind *kind = harm_kinds; kind->severity == SEVERITY_LOST; kind++)
        if (field_number(field(field(run, "summary.harm"), kind->key), "hits") > 0)
            return true;
    return field_number(run, "scorecard.lost.hits") > 0;
}

/* A message of the loss that the conclusion states first; "": none is known. */
static const char *lost_message(struct json_object *run)
{
    static const char *const paths[] = {"program.first_lost", "first_lost.lost", "first_lost.lost_after_delivery",
                                        "first_lost.undelivered", "first_lost.dead_letters_lost"};
    if (field(run, "error_rate.publish") == NULL && field(run, "first_lost.undelivered") != NULL)
        return field_text(run, "first_lost.undelivered"); /* no producer uses confirms */
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++)
        if (*field_text(run, paths[i]) != '\0')
            return field_text(run, paths[i]);
    return "";
}

const char *run_telling_message(struct json_object *run)
{
    const char *seed = field_text(run, "seed"), *lost = lost_message(run);
    struct json_object *item, *finding = durability_finding(run);
    for (guint i = 0; (item = field_item(run, "broken", i)) != NULL; i++)
        if (field_is(item, "seed", seed) && field_is(item, "violation", "true"))
            return field_text(item, "message");
    for (guint i = 0; *lost == '\0' && (item = field_item(run, "expectations", i)) != NULL; i++)
        if (field_is(item, "seed", seed) && field_count(item, "messages") > 0)
            return field_text(field_item(item, "messages", 0), "");
    /* A consumer may have processed the message of the finding, so it is no example of a loss. */
    bool of_finding = *lost == '\0' && field_is(finding, "seed", seed) && !run_has_loss(run);
    return of_finding ? field_text(finding, "message") : lost;
}

void findings_add(const struct subject *subject)
{
    broken_fill(report_table(subject->report,
                             "Allowed violations: this configuration does not guarantee these properties.",
                             "k:outcome|k:property|t:first breach|d:definition"),
                subject->result, false);
    report_last(subject->report)->detail = true;
    struct json_object *broken;
    for (guint i = 0; (broken = field_item(subject->result, "broken", i)) != NULL; i++) {
        g_autofree char *mismatch = mismatch_words(broken);
        if (!field_is(broken, "violation", "true") && *mismatch != '\0')
            report_add(subject->report, BLOCK_NOTE, "The first violation of %s. %s", field_text(broken, "property"),
                       mismatch);
    }
}

/* Why an expectation is untested, and its remedy unless the first lines have that; or "". The caller frees it. */
static char *untested_words(struct json_object *result, struct json_object *expectation)
{
    const char *advice = field_text(expectation, "advice");
    bool told = strstr(field_text(result, "vacuous"), advice) != NULL;
    return field(expectation, "why") == NULL
               ? g_strdup("")
               : g_strconcat(", but ", field_text(expectation, "why"), told ? "" : ". ", told ? "" : advice, NULL);
}

void expectations_add(const struct subject *subject)
{
    struct page_table *table =
        report_table(subject->report, "Expectations that did not fail.", "k:outcome|t:expectation|t:value");
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(subject->result, "expectations", i)) != NULL; i++) {
        enum outcome_kind outcome = expectation_outcome(expectation);
        g_autofree char *got = expectation_got(expectation), *why = untested_words(subject->result, expectation);
        report_case(subject->report, outcome, got, "expect %s", field_text(expectation, "text"));
        if (outcome == OUTCOME_FAILED)
            continue;
        cell_add(table, outcome_rows[outcome].shown);
        cell_add(table, field_text(expectation, "text"));
        cell_take(table, g_strconcat(got, why, NULL));
        row_mark(table, outcome != OUTCOME_HELD);
    }
}

/* Of the first breach; "" if it is unknown. The caller frees it. */
static char *property_mismatch(struct json_object *result, const char *name)
{
    bool of_run = field(result, "broken") != NULL;
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, of_run ? "broken" : "traces", i)) != NULL; i++)
        if (property_name_covers(name, field_text(item, "property")) && field_is(item, "violation", "true"))
            return mismatch_words(of_run ? item : field(item, "story"));
    return g_strdup("");
}

/* A run lists it in `broken`, and a check in `traces`. */
static bool property_is_violated(struct json_object *result, struct json_object *property)
{
    const char *list = field(result, "broken") != NULL ? "broken" : "traces";
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, list, i)) != NULL; i++)
        if (property_name_covers(field_text(property, "name"), field_text(item, "property")) &&
            field_is(item, "violation", "true"))
            return true;
    return false;
}

void property_results_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *property;
    bool of_one = field_is(result, "summary.lists_of_one_run", "true");
    g_autoptr(GString) untested = g_string_new(NULL);
    struct page_table *table =
        report_table(subject->report,
                     of_one ? "Guarantees that held in the saved run, and how often each was checked."
                            : "Guarantees that held, and how often each was checked.",
                     "k:property|n:tests|d:definition");
    report_last(subject->report)->detail = true;
    table->folds = true;
    for (guint i = 0; (property = field_item(result, "properties", i)) != NULL; i++) {
        const char *name = field_text(property, "name");
        struct json_object *tests =
            field(result, "summary") != NULL ? field(field(result, "summary.tests"), name) : field(property, "steps");
        bool violated = property_is_violated(result, property), tested = field_number(tests, "") > 0;
        if (!field_is(property, "promised", "true") && !violated)
            continue;
        g_autofree char *mismatch = property_mismatch(result, name);
        g_autofree char *message = g_strconcat(violated ? "violated: " : "untested: ", property_meaning(name),
                                               *mismatch != '\0' ? ". " : "", mismatch, NULL);
        enum outcome_kind outcome = violated ? OUTCOME_FAILED : tested ? OUTCOME_HELD : OUTCOME_SKIPPED;
        report_case(subject->report, outcome, message, "property %s", name);
        if (outcome == OUTCOME_SKIPPED)
            g_string_append_printf(untested, "%s%s", untested->len > 0 ? ", " : "", name);
        if (outcome != OUTCOME_HELD)
            continue;
        cell_add(table, name);
        cell_add(table, field_text(tests, ""));
        cell_add(table, property_meaning(name));
    }
    if (untested->len > 0)
        report_add(subject->report, BLOCK_TEXT, "Guaranteed, but not tested: %s.", untested->str)->detail = true;
}
