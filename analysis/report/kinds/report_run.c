/* Builds the report of `crashq run`, `shrink`, `live` and `serve`: the answer (run_summary.h), and then its details.
 * `subject` holds the parsed result.json and the report. */
#include "analysis/report/sections.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/report/sentences/run_summary.h"

/* The reasons share a line if it fits the screen. The last line has all further ones. */
static void reasons_add(const struct subject *subject)
{
    enum { LINE_WIDTH = 92, LINES_MAX = 4 };
    g_auto(GStrv) reasons = verdict_reasons(subject->result);
    g_autoptr(GString) line = g_string_new(NULL);
    if (reasons[0] != NULL && workload_is_command(subject) &&
        field_is(field_item(subject->result, "broken", 0), "property", property_name(PROPERTY_STATE_MACHINE))) {
        g_free(reasons[0]); /* the mistake can be its own */
        reasons[0] = g_strdup("the command of the workload failed");
    }
    for (guint i = 0, lines = 1; reasons[i] != NULL; i++) {
        g_string_append_printf(line, "%s%s", line->len > 0 ? "; " : "", reasons[i]);
        if (reasons[i + 1] != NULL && (lines == LINES_MAX || line->len + strlen(reasons[i + 1]) < LINE_WIDTH))
            continue;
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", line->str);
        g_string_truncate(line, 0);
        lines++;
    }
}

static char *seed_clause(struct json_object *result)
{
    return field_number(result, "runs") > 1 ? g_strconcat(" in seed ", field_text(result, "seed"), NULL) : g_strdup("");
}

/* NULL: no workload has held. */
static char *workload_words(const struct subject *subject)
{
    struct json_object *result = subject->result;
    if (field(result, "real") == NULL || result_outcome(result) != OUTCOME_HELD)
        return NULL;
    if (field(result, "known_defects") != NULL)
        return g_strdup("Known defects explain every error that was found.");
    if (workload_is_command(subject))
        return g_strdup("The workload passed: its command exited with 0.");
    if (field(result, "workload_operations") == NULL)
        return NULL;
    double all = field_number(result, "workload_operations"), open = field_number(result, "workload_unanswered.count");
    g_autofree char *seed = seed_clause(result);
    if (open > 0)
        return g_strdup_printf(
            "Every response matches the model, but %.0f of %.0f operations had no result%s. The first: %s.", open, all,
            seed, field_text(result, "workload_unanswered.first"));
    return g_strdup_printf("The workload passed: the model matches every response to its %.0f operation%s%s.", all,
                           plural_ending(all), seed);
}

/* A command has data of its own, which is not compared. */
static void replicas_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *property;
    if (field(result, "real") == NULL || result_outcome(result) != OUTCOME_HELD || workload_is_command(subject))
        return;
    g_autofree char *seed = seed_clause(result);
    for (guint i = 0; (property = field_item(result, "properties", i)) != NULL; i++) {
        double count = field_number(property, "steps");
        if (field_is(property, "name", property_name(PROPERTY_REPLICAS_AGREE)) && count > 0 &&
            field_number(property, "breaches") == 0)
            report_labelled(subject->report, BLOCK_TEXT, "replicas", "agree on %.0f message%s after the faults%s",
                            count, plural_ending(count), seed);
    }
}

static void known_add(const struct subject *subject, struct json_object *broken)
{
    struct json_object *defect;
    for (guint i = 0; (defect = field_item(subject->result, "known_defects", i)) != NULL; i++)
        report_labelled(subject->report, BLOCK_TEXT, "known", "%s (ignored)", field_text(defect, "name"));
    if (field(broken, "known") != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "known", "%s", field_text(broken, "known"));
    if (field(broken, "draft") != NULL)
        report_labelled(subject->report, BLOCK_CODE, "draft", "%s", field_text(broken, "draft"));
}

/* The first broken promise takes two sentences, and the others may be its consequences. A real program takes one. */
static void answers_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *broken = field_item(result, "broken", 0);
    g_autofree char *mismatch = mismatch_words(field_is(broken, "violation", "true") ? broken : NULL);
    if (program_failures_add != NULL)
        program_failures_add(subject);
    reasons_add(subject);
    g_autofree char *held = workload_words(subject);
    guint taken = (*mismatch != '\0' ? 2U : 0U) + (field(result, "program") != NULL) + (held != NULL);
    if (held != NULL)
        report_add(subject->report, BLOCK_ANSWER, "%s", held)->leads = true;
    if (*mismatch != '\0' && field(result, "real") != NULL) /* the harm of the load says nothing about this defect */
        taken = RUN_SENTENCES_MAX;
    run_answers_add(subject, RUN_SENTENCES_MAX - taken);
    if (*mismatch != '\0')
        report_add(subject->report, BLOCK_ANSWER, "%s", mismatch);
    if (field_number(result, "runs") > summary_runs(result))
        report_labelled(subject->report, BLOCK_ANSWER, "note", "This folder has the measures of only seed %s.",
                        field_text(result, "seed"));
    replicas_add(subject);
    known_add(subject, broken);
    run_notes_add(subject);
    precision_answer_add(subject);
    if (program_notes_add != NULL)
        program_notes_add(subject);
    else
        report_conclude(subject->report);
}

/* A page has room for the stories. On the terminal, the next command tells them. */
static void stories_add(const struct subject *subject, bool live)
{
    const struct replayer *replayer = subject->wishes.replayer;
    guint first = subject->report->blocks->len;
    if (replayer != NULL && live)
        replayer->live(subject);
    else if (replayer != NULL)
        replayer->run(subject, "");
    if (!subject->wishes.figures)
        report_details_from(subject->report, first);
}

/* The caption of the plot begins with the sentence. */
static void time_spent_add(const struct subject *subject)
{
    g_autofree char *sentence = time_spent_sentence(subject->result);
    if (sentence == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "Where the time went")->detail = !subject->wishes.figures;
    if (subject->wishes.figures)
        figure_add(subject, (struct figure_wish){.kind = "jobs", .lead = ""});
    else
        report_add(subject->report, BLOCK_TEXT, "%s", sentence);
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
    if (runs != NULL) {
        g_free(runs->label); /* that of the directory */
        runs->label = g_strdup("all runs");
    }
    seeds_origin_add(subject, field_number(result, "runs") > 1 ? "summary.first_seed" : "seed");
    answers_add(subject);
    if (live != NULL)
        prediction_add(subject);
    node_end_add(subject);
    stories_add(subject, live != NULL);
    if (field(result, "program") == NULL || field_number(result, "messages.attempted") > 0) {
        outage_tables_add(subject);
        time_spent_add(subject);
        measure_tables_add(subject);
    }
    report_add(subject->report, BLOCK_SECTION, "Expectations and properties")->detail = true;
    failure_table_add(subject);
    findings_add(subject);
    property_results_add(subject);
    expectations_add(subject);
    repeat_add(subject, run_command(subject, live));
    struct json_object *first = field_item(result, "broken", 0);
    if (field(result, "real") != NULL && field_is(first, "violation", "true") && field(first, "seen") != NULL &&
        subject->wishes.directory != NULL)
        next_finding_add(subject->report, subject->wishes.directory);
    if (live != NULL)
        live_commands_add(subject);
    else if (*run_telling_message(result) != '\0' || result_outcome(result) == OUTCOME_FAILED)
        next_command_add(subject, "trace", "", run_telling_message(result));
}
