/* Adds the failures and notes about the user's program to the report of a `crashq serve` run (report_run.c). They come
 * from the member `program` of the result. */
#include "analysis/report/sections.h"
#include "real/programs/report/report.h"

void undecided_add(const struct subject *subject, const char *text)
{
    if (result_outcome(subject->result) == OUTCOME_UNTESTED)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", text);
    else
        report_labelled(subject->report, BLOCK_ANSWER, "note", "%s", text);
}

void program_failures_add(const struct subject *subject)
{
    struct json_object *program = field(subject->result, "program");
    struct json_object *failure = field_item(program, "failures", 0), *undecided = field_item(program, "undecided", 0);
    if (program == NULL)
        return;
    struct json_object *item;
    for (guint i = 0; (item = field_item(program, "failures", i)) != NULL; i++)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", field_text(item, ""));
    for (guint i = 0; (item = field_item(program, "undecided", i)) != NULL; i++)
        undecided_add(subject, field_text(item, ""));
    if (result_outcome(subject->result) == OUTCOME_HELD && field_number(program, "connections") > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "the run shows no bug in the program");
    enum outcome_kind outcome = failure != NULL ? OUTCOME_FAILED : undecided != NULL ? OUTCOME_UNTESTED : OUTCOME_HELD;
    if (outcome != OUTCOME_HELD || field_number(program, "connections") > 0)
        report_case(subject->report, outcome, field_text(failure != NULL ? failure : undecided, ""),
                    "the program copes");
}

static void virtual_time_add(const struct subject *subject, struct json_object *record)
{
    struct json_object *limit = NULL;
    for (guint i = 0; (limit = field_item(record, "limits", i)) != NULL; i++)
        report_statement(subject->report, STATEMENT_NOTE,
                         "Note: the clock fell back to real time, because %s. Another run can differ.",
                         field_text(limit, ""));
    if (field_is(record, "second_run", "same"))
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "The failure is repeatable: a second run had the same fingerprint.");
    if (field_is(record, "second_run", "different"))
        report_statement(subject->report, STATEMENT_NOTE,
                         "Note: a second run had a different fingerprint, so the failure may not be reproducible. "
                         "Files of an earlier run are the usual cause: keep them in $TMPDIR.");
}

void program_notes_add(const struct subject *subject)
{
    struct json_object *program = field(subject->result, "program");
    double connections = field_number(program, "connections"), messages = field_number(program, "messages");
    double deliveries = field_number(program, "deliveries");
    if (connections > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "The program opened %.0f connection%s, published %.0f message%s, sent %s again, and got %.0f %s.",
                   connections, plural_ending(connections), messages, plural_ending(messages),
                   field_text(program, "sent_again"), deliveries, deliveries == 1 ? "delivery" : "deliveries");
    report_conclude(subject->report);
    answers_copy(subject, "program.notes", STATEMENT_NOTE, "Note: ");
    virtual_time_add(subject, field(program, "virtual_time"));
}
