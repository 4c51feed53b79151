/* The chapter of `crashq run`, `shrink` and `live`. */
#include <math.h>

#include "analysis/measures/agreement.h"
#include "analysis/report/parts.h"
#include "analysis/report/run_answers.h"

/* An earlier release kept only the intervals and one run in the folder of a variant. */
static void stored_run_answer_add(const struct subject *subject)
{
    g_autofree char *lost =
        value_words(MEASURE_COUNT, field_interval(subject->result, "intervals.messages.lost").centre);
    chapter_add(subject->chapter, BLOCK_ANSWER,
                "On average, a run lost %s confirmed messages. The other statements cover only seed %s.", lost,
                field_text(subject->result, "seed"));
}

static void answers_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    g_autofree char *failures = run_failures(result);
    answers_copy(subject, "program.failures", "The program failed: ");
    if (*failures != '\0')
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s", failures);
    if (field_number(result, "runs") > summary_runs(result))
        stored_run_answer_add(subject);
    loss_answer_add(subject);
    outage_answers_add(subject);
    effect_answers_add(subject);
    if (field(result, "untested") != NULL && field(result, "stopped") == NULL)
        chapter_add(subject->chapter, BLOCK_ANSWER, "Note: %s.", field_text(result, "untested"));
    if (summary_over(result, "messages.dead_letters_lost").hits == 0)
        idle_answer_add(subject);
    precision_answer_add(subject);
    answers_copy(subject, "program.notes", "Note: ");
}

/* ---- a real broker ---- */

static char *spread_cell(struct json_object *row, const char *side)
{
    struct json_object *spread = field(row, side);
    struct interval range = {.centre = field_number(spread, "median"),
                             .low = field_number(spread, "low"),
                             .high = field_number(spread, "high")};
    return interval_words(field_text(row, "measure"), range, false);
}

static void prediction_add(const struct subject *subject, struct json_object *live)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *row;
    guint agreeing = 0, zeros = 0, count = field_count(live, "comparison");
    chapter_add(chapter, BLOCK_SECTION, "Predicted beside measured");
    figure_add(subject, (struct figure_wish){.kind = "live", .lead = "Simulation and real broker.", .wide = true});
    struct page_table *table =
        chapter_table(chapter, "Medians, with the range of 5 to 95 % of the simulated seeds and that of all real runs.",
                      "k:queue|t:measure|n:predicted|n:measured|k:outcome");
    for (guint i = 0; (row = field_item(live, "comparison", i)) != NULL; i++) {
        if (field_number(row, "predicted.high") == 0 && field_number(row, "measured.high") == 0) {
            zeros++;
            continue;
        }
        agreeing += field_is(row, "verdict", "agrees");
        cell_add(table, field_text(row, "queue"));
        cell_take(table, measure_name(field_text(row, "measure")));
        cell_take(table, spread_cell(row, "predicted"));
        cell_take(table, spread_cell(row, "measured"));
        cell_add(table, field_text(row, "verdict"));
        row_mark(table, !field_is(row, "verdict", "agrees"));
    }
    chapter_add(chapter, BLOCK_NOTE, "They agree if %s. All further sections are measured.", AGREEMENT_RULE);
    chapter_add(chapter, BLOCK_ANSWER, "The simulation agrees with %s %s in %u of %u values; %u more are 0 in both.",
                field_text(live, "broker"), field_text(live, "version"), agreeing, count - zeros, zeros);
    if (field_number(live, "machine.busy_runs") > 0)
        chapter_add(chapter, BLOCK_ANSWER, "The machine was too busy for exact times in %s of %s runs.",
                    field_text(live, "machine.busy_runs"), field_text(live, "runs"));
    answers_copy(subject, "live.notes", "Note: ");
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

void chapter_of_run(struct subject *subject)
{
    struct json_object *result = subject->result, *live = field(result, "live");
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
        prediction_add(subject, live);
    g_autofree char *failures = run_failures(result);
    if (*failures != '\0') {
        chapter_add(subject->chapter, BLOCK_SECTION, "Failures");
        failure_table_add(subject);
    }
    if (retell != NULL && live != NULL)
        retell->live(subject);
    else if (retell != NULL)
        retell->run(subject, "");
    outage_tables_add(subject);
    measure_tables_add(subject);
    chapter_add(subject->chapter, BLOCK_SECTION, "Expectations and properties");
    findings_add(subject);
    properties_add(subject);
    expectations_add(subject);
    repeat_add(subject, run_command(subject, live));
}
