/* Builds the report of `crashq replay`, which repeats a stored run. It reads the command's JSON output, and says
 * whether the outcome equals the stored one. */
#include "analysis/report/internal.h"
#include "analysis/report/sections.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/report/sentences/run_summary.h"
#include "sim/scenario/tables.h"

#define AS_FINDING " (these settings do not guarantee it)"

static bool is_finding(struct json_object *result, const char *property)
{
    struct json_object *breach;
    for (guint i = 0; (breach = field_item(result, "breaches", i)) != NULL; i++)
        if (field_is(breach, "property", property))
            return !field_is(breach, "violation", "true");
    return false;
}

/* Such as "durability broken, expectation 'lost = 0' failed", or "nothing broken". */
static char *outcome_words(struct json_object *result, const char *key)
{
    struct json_object *outcome = field(result, key);
    const char *property = field_text(outcome, "property"), *expectation = field_text(outcome, "expectation");
    if (g_str_equal(property, "check") || (*property == '\0' && field(result, "model_assertion") != NULL))
        return g_strdup("an assertion failed");
    if (*expectation == '\0')
        return g_strdup_printf("%s broken", *property != '\0' ? property : "nothing");
    if (*property == '\0')
        return g_strdup_printf("expectation '%s' failed", expectation);
    return g_strdup_printf("%s broken%s, expectation '%s' failed", property,
                           is_finding(result, property) ? AS_FINDING : "", expectation);
}

static char *writer_words(struct json_object *result)
{
    return stored_writer(field_text(result, "written_by.version"),
                         g_ascii_strtoull(field_text(result, "written_by.format"), NULL, 10));
}

/* Whether the release that wrote the result evaluated the same events differently. */
static bool verdict_has_changed(struct json_object *result, const char *before, const char *now)
{
    if (!field_is(result, "identical", "true") || !field_is(result, "reproduced", "true") ||
        field_is(result, "written_by.version", field_text(result, "crashq")))
        return false;
    if (field(result, "stored_verdict") != NULL)
        return !field_is(result, "stored_verdict", field_text(result, "verdict"));
    return !g_str_equal(before, now);
}

/* A reproducer without its result has no verdict. */
static void changed_verdict_add(const struct subject *subject, const char *before, const char *now)
{
    struct json_object *result = subject->result;
    g_autofree char *writer = writer_words(result);
    const char *stored = outcome_rows[verdict_outcome(field_text(result, "stored_verdict"))].shown;
    report_add(subject->report, BLOCK_ANSWER, "Reproduced, with identical events, for which crashq %s gives %s (%s).",
               field_text(result, "crashq"), outcome_rows[result_outcome(result)].shown, now);
    report_add(subject->report, BLOCK_ANSWER, "The verdict of %s was %s (%s).", writer,
               field(result, "stored_verdict") != NULL ? stored : "not stored", before);
}

static void change_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    g_autofree char *writer = writer_words(result);
    report_add(subject->report, BLOCK_ANSWER,
               "Written by %s; the simulation has changed since, and this replay uses %s.", writer,
               field_text(result, "crashq"));
    if (field(result, "search") == NULL)
        return;
    g_autofree char *reason = actions_words(field_text(result, "search.reason"));
    report_add(subject->report, BLOCK_ANSWER, "The stored actions no longer apply (%s).", reason);
    report_add(subject->report, BLOCK_ANSWER, "crashq searched again within the stored bounds: %s states.",
               field_text(result, "search.states"));
}

static void other_broker_add(const struct subject *subject, const char *before, const char *now, bool failed)
{
    struct json_object *result = subject->result;
    report_add(subject->report, BLOCK_ANSWER, "The result was made with %s, but this replay with %s.",
               field_text(result, "other_broker.recorded"), field_text(result, "other_broker.replayed"));
    report_add(subject->report, BLOCK_ANSWER, "Before: %s; now: %s.%s", before, now,
               failed && !field_is(result, "violated", "true")
                   ? " One seed does not rule the failure out; 'crashq hunt' tries others."
                   : "");
}

static void outcome_add(const struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *result = subject->result;
    g_autofree char *before = outcome_words(result, "recorded"), *now = outcome_words(result, "replayed");
    bool changed = field_is(result, "changed", "true"), stopped = field(result, "stopped") != NULL;
    bool failed = field(result, "recorded.property") != NULL || field(result, "recorded.expectation") != NULL;
    const char *finding =
        field(result, "replayed.property") != NULL && !field_is(result, "violated", "true") ? AS_FINDING : "";
    if (field(result, "other_broker") != NULL) {
        other_broker_add(subject, before, now, failed);
    } else if (verdict_has_changed(result, before, now)) {
        changed_verdict_add(subject, before, now);
    } else if (!field_is(result, "reproduced", "true")) {
        g_autofree char *why = actions_words(field_text(result, "stopped"));
        report_add(report, BLOCK_ANSWER, "NOT reproduced: before: %s; now: %s.", before, stopped ? why : now);
        if (changed && failed && !stopped && field(result, "search.stopped_by") != NULL)
            report_add(report, BLOCK_ANSWER, "The search ended early (%s), so the same failure is not ruled out.",
                       field_text(result, "search.stopped_by"));
        else if (changed && failed && !stopped)
            report_add(report, BLOCK_ANSWER, "The same failure no longer occurs %s.",
                       field(result, "search") != NULL ? "within these bounds"
                                                       : "with this seed; 'crashq hunt' tries others");
    } else if (changed && !failed) {
        report_add(report, BLOCK_ANSWER, "Reproduced: nothing broken, as before.");
    } else if (changed) {
        report_add(report, BLOCK_ANSWER, "Reproduced: %s%s; the same failure still occurs.", now, finding);
    } else if (field_is(result, "identical", "true")) {
        report_add(report, BLOCK_ANSWER, "Reproduced: %s%s, with identical events.", now, finding);
    } else {
        report_add(report, BLOCK_ANSWER, "The outcome is the same (%s), but the events differ.", now);
        report_add(report, BLOCK_ANSWER, "The file may have been edited, or another build%s may have written it.",
                   result_is_real(result) ? " or machine" : "");
    }
}

/* NULL: the verdict needs no further reason. */
static char *reason_words(const struct subject *subject)
{
    struct json_object *result = subject->result;
    if (field(result, "original_verdict") != NULL)
        return g_strdup("for the whole result, of which this is one part; 'crashq report' says why");
    char *reason = verdict_reason(result);
    if (reason != NULL || result_outcome(result) == OUTCOME_HELD || report_find(subject->report, "verdict") != NULL)
        return reason;
    if (result_outcome(result) == OUTCOME_UNTESTED && workload_is_command(subject))
        return g_strdup("the replay differs from the stored run; 'crashq hunt' can test a changed workload");
    g_autofree char *programs = scenario_tables_model_options();
    if (result_outcome(result) == OUTCOME_UNTESTED && *programs != '\0')
        return g_strdup("the replay differs from the stored run; if you changed your program, search again to test it");
    if (result_outcome(result) == OUTCOME_UNTESTED)
        return g_strdup("the replay differs from the stored run; the build that wrote it would decide");
    return field(result, "stopped") != NULL ? actions_words(field_text(result, "stopped"))
                                            : outcome_words(result, "replayed");
}

/* The statements about the replay itself come first, and leave the rest of the room to the harm. */
static void answers_add(const struct subject *subject)
{
    struct report *report = subject->report;
    struct property_harm broken = property_harm(field_text(subject->result, "replayed.property"));
    if (program_failures_add != NULL)
        program_failures_add(subject);
    g_autofree char *reason = reason_words(subject);
    if (reason != NULL)
        report_labelled(report, BLOCK_TEXT, "verdict", "%s", reason);
    guint first = report->blocks->len;
    outcome_add(subject);
    if (field_is(subject->result, "changed", "true"))
        change_add(subject);
    for (guint i = first; i < report->blocks->len; i++)
        ((struct page_block *)report->blocks->pdata[i])->leads = true;
    struct json_object *found =
        field(subject->result, "real") != NULL ? field_item(subject->result, "broken", 0) : NULL;
    g_autofree char *mismatch = mismatch_words(field_is(found, "violation", "true") ? found : NULL);
    if (*mismatch != '\0')
        report_add(report, BLOCK_ANSWER, "%s", mismatch);
    guint taken = *mismatch != '\0' ? RUN_SENTENCES_MAX : report->blocks->len - first; /* as in the report of a run */
    if (field(subject->result, "harm") != NULL)
        run_answers_add(subject, RUN_SENTENCES_MAX - MIN(taken, RUN_SENTENCES_MAX));
    else if (broken.severity != SEVERITY_NONE)
        report_harm(report, broken.severity, "%s.", broken.sentence);
}

static void actions_add(const struct subject *subject)
{
    guint count = field_count(subject->result, "actions");
    struct page_table *table = NULL;
    for (guint i = 0; i < count; i++) {
        struct json_object *action = field_item(subject->result, "actions", i);
        if (i % TABLE_ROWS_MAX == 0)
            table = report_table(subject->report, "", "n:step|k:action|t:effect");
        cell_take(table, g_strdup_printf("%u", i + 1));
        cell_take(table, actions_words(field_text(action, "action")));
        cell_take(table,
                  g_strconcat(field(action, "breaks") != NULL ? "breaks " : "", field_text(action, "breaks"), NULL));
        row_mark(table, field(action, "breaks") != NULL);
    }
    mismatch_add(subject->report, subject->result);
}

static void run_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *item;
    origin_add(subject, "seed %s", field_text(result, "seed"));
    guint first = subject->report->blocks->len;
    struct page_table *table = report_table(subject->report, "", "k:property|n:first broken at|t:concerns");
    for (guint i = 0; (item = field_item(result, "breaches", i)) != NULL; i++) {
        cell_add(table, field_text(item, "property"));
        cell_take(table, g_strdup_printf(EVENT_MOMENT, field_number(item, "time")));
        cell_add(table, field_text(item, "subject"));
    }
    for (guint i = 0; (item = field_item(result, "breaches", i)) != NULL; i++)
        if (field(result, "real") != NULL && field_is(item, "property", "durability"))
            report_add(subject->report, BLOCK_TEXT,
                       "On a real broker, a loss is shown when a consumer processed a later message from the same "
                       "producer, or else at the end of the run.");
    for (guint i = 0; (item = field_item(result, "breaches", i)) != NULL; i++)
        if (field_is(item, "property", field_text(result, "replayed.property")))
            mismatch_add(subject->report, item);
    if (subject->wishes.replayer != NULL)
        subject->wishes.replayer->run(subject, "");
    if (!field_is(field_item(result, "broken", 0), "violation", "true"))
        report_details_from(subject->report, first);
    if (field(result, "ended_early") != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "note", "The run stopped at " EVENT_MOMENT ": %s.",
                        field_number(result, "ended_early.time"), field_text(result, "ended_early.reason"));
    for (guint i = 0; (item = field_item(result, "program.notes", i)) != NULL; i++)
        report_labelled(subject->report, BLOCK_TEXT, "note", "%s", field_text(item, ""));
}

/* A replay that stopped has no fingerprint. */
static void events_add(const struct subject *subject, const char *outcome)
{
    struct json_object *events = field(subject->result, outcome);
    const char *fingerprint = field_text(events, "fingerprint");
    report_labelled(subject->report, BLOCK_TEXT, outcome, "%s %s%s%s", field_text(events, "steps"),
                    field_is(subject->result, "scheduler", "timed") ? "events" : "actions",
                    *fingerprint != '\0' ? ", fingerprint " : "", fingerprint);
}

void report_of_replay(struct subject *subject)
{
    answers_add(subject);
    if (field_is(subject->result, "scheduler", "timed"))
        run_add(subject);
    else
        actions_add(subject);
    if (!field_is(subject->result, "identical", "true"))
        events_add(subject, "recorded");
    events_add(subject, "replayed");
    /* The trace of a real broker tells the stored run. */
    if (field(subject->result, "real") == NULL || field_is(subject->result, "identical", "true"))
        next_command_add(subject, "trace", "", run_telling_message(subject->result));
}
