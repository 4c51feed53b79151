/* Builds the report of `crashq run`, `shrink`, `live` and `serve`. It begins with summary sentences (answers) about
 * failures, losses and outages. `subject` holds the parsed result.json and the report. */

#include "analysis/report/internal.h"
#include "analysis/report/sections.h"

/* An earlier release kept only the intervals and one run in the folder of a variant. */
static void stored_run_answer_add(const struct subject *subject)
{
    g_autofree char *lost =
        value_words(MEASURE_COUNT, field_interval(subject->result, "intervals.messages.lost").centre);
    report_add(subject->report, BLOCK_ANSWER,
               "On average, a run lost %s confirmed messages. The other statements cover only seed %s.", lost,
               field_text(subject->result, "seed"));
}

static void answers_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    g_autofree char *failures = run_failures(result);
    if (program_failures_add != NULL)
        program_failures_add(subject);
    if (*failures != '\0')
        report_add(subject->report, BLOCK_ANSWER, "%s", failures);
    if (field_number(result, "runs") > summary_runs(result))
        stored_run_answer_add(subject);
    loss_answer_add(subject);
    outage_answers_add(subject);
    timeout_answer_add(subject);
    effect_answers_add(subject);
    if (field(result, "untested") != NULL && field(result, "stopped") == NULL)
        report_statement(subject->report, STATEMENT_NOTE, "Note: %s.", field_text(result, "untested"));
    later_losses_answer_add(subject);
    if (summary_over(result, "messages.dead_letters_lost").hits == 0)
        idle_answer_add(subject);
    precision_answer_add(subject);
    if (program_notes_add != NULL)
        program_notes_add(subject);
}

/* The first line is the reason, and the others are the last lines of the node. */
static void node_end_add(const struct subject *subject)
{
    const char *lines = strchr(field_text(subject->result, "node_ended"), '\n');
    if (lines == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "A node ended by itself");
    report_add(subject->report, BLOCK_CODE, "%s", lines + 1);
}

static GString *run_command(const struct subject *subject, struct json_object *live)
{
    if (subject->source == NULL)
        return g_string_new("crashq replay .");
    GString *line = command_begin(subject, live != NULL ? "live" : "run", subject_variant(subject));
    g_autofree char *broker = g_ascii_strdown(field_text(live, "broker"), -1);
    if (live != NULL)
        command_add(line, "--broker", broker);
    return line;
}

void report_of_run(struct subject *subject)
{
    struct json_object *result = subject->result,
                       *live = result_kind(result) == RESULT_LIVE ? field(result, "live") : NULL;
    struct result_variant *runs = subject->results != NULL ? subject->results->variants->pdata[0] : NULL;
    const struct reteller *retell = subject->wishes.retell;
    if (runs != NULL) {
        g_free(runs->label); /* that of the directory */
        runs->label = g_strdup("all runs");
    }
    summary_migrate(result, runs);
    seeds_origin_add(subject, field_number(result, "runs") > 1 ? "summary.first_seed" : "seed");
    if (field_number(result, "runs") == 1 && field(result, "fingerprint") != NULL)
        origin_add(subject, "fingerprint %s", field_text(result, "fingerprint"));
    answers_add(subject);
    if (live != NULL)
        prediction_add(subject);
    g_autofree char *failures = run_failures(result);
    if (*failures != '\0') {
        report_add(subject->report, BLOCK_SECTION, "Failures");
        failure_table_add(subject);
    }
    node_end_add(subject);
    if (retell != NULL && live != NULL)
        retell->live(subject);
    else if (retell != NULL)
        retell->run(subject, "");
    if (field(result, "program") == NULL || field_number(result, "messages.attempted") > 0) {
        outage_tables_add(subject);
        measure_tables_add(subject);
    }
    report_add(subject->report, BLOCK_SECTION, "Expectations and properties");
    findings_add(subject);
    property_results_add(subject);
    expectations_add(subject);
    repeat_add(subject, run_command(subject, live));
    if (live != NULL)
        live_commands_add(subject);
    else if (*run_telling_message(result) != '\0' || result_outcome(result) == OUTCOME_FAILED)
        next_command_add(subject, "trace", "", run_telling_message(result));
}
