/* Writes the caveats below the main table (scorecard) in the report of a run, for example that a fault was cut short.
 * The note that is most likely to change the user's decision comes first. */
#include <math.h>

#include "analysis/report/notes/censored_note.h"
#include "analysis/report/notes/majority_note.h"
#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/report/sentences/fix_sentence.h"
#include "analysis/report/sentences/run_summary.h"
#include "analysis/result/scorecard/scorecard.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/stored_tree.h"

#define note_add(subject, ...) report_labelled((subject)->report, BLOCK_ANSWER, "note", __VA_ARGS__)

static void disk_note_add(const struct subject *subject)
{
    g_autofree char *load = rounded_words(MEASURE_NUMBER, field_number(subject->result, "summary.reasons.disk_load"));
    if (field(subject->result, "summary.reasons.disk_load") != NULL)
        note_add(subject,
                 "A disk is overloaded: its node writes %s times 'cluster.disk.bandwidth' on average. Fsyncs and "
                 "elections wait behind these writes.",
                 load);
}

static void warm_up_note_add(const struct subject *subject)
{
    struct json_object *early = field(subject->result, "summary.first_run.fault_in_warm_up");
    if (early == NULL)
        return;
    g_autofree char *fault = injected_fault_words(early);
    note_add(subject, "Outages in the warm-up are not measured, and %s.", fault);
}

static void sample_note_add(const struct subject *subject)
{
    if (isnan(field_number(subject->result, "time.recovered")))
        return;
    g_autofree char *recovered = rounded_words(MEASURE_SECONDS, field_number(subject->result, "time.recovered"));
    g_autofree char *whole = rounded_words(MEASURE_SECONDS, field_number(subject->result, "time.load"));
    note_add(subject,
             "The system had recovered at %s, so the load ended soon after. Shares and percentiles describe all %s. To "
             "send every message, add --set load-ends=duration.",
             recovered, whole);
}

/* If `min-in-sync` stops the only queue too, it would not help to do without a majority. Returns whether it does. */
static bool in_sync_note_add(const struct subject *subject)
{
    struct json_object *majority = field(subject->result, "summary.reasons.majority");
    const struct tree_node *tree = subject->wishes.scenario != NULL ? subject->wishes.scenario->tree : subject->tree;
    const struct tree_node *queues = stored_tree_member(tree, "queues");
    if (tree_count(queues) != 1 || stored_tree_member(tree, "variants") != NULL)
        return false;
    double needed = g_ascii_strtod(stored_tree_text(tree_value_at(queues, 0), "min-in-sync"), NULL);
    double connected = field_number(majority, "connected"), voters = field_number(majority, "voters");
    if (!(connected > 0 && connected < needed))
        return false;
    note_add(subject,
             "Only %.0f of %.0f nodes remained. The queue needs %.0f for 'min-in-sync', and %d for a majority.",
             connected, voters, needed, (int)voters / 2 + 1);
    return true;
}

/* The reason of an UNSURE has a remedy of its own, and a FAIL needs no exact value. */
static void drain_note_add(const struct subject *subject)
{
    struct json_object *summary = field(subject->result, "summary");
    struct json_object *early = field(summary, "fault_cut_short");
    g_autofree char *censored = entry_censored_words(summary);
    g_autofree char *length = rounded_words(MEASURE_SECONDS, field_number(early, "length"));
    if (entry_harm_is_censored(summary))
        note_add(subject, "%s", censored)->detail = result_outcome(subject->result) != OUTCOME_HELD;
    else if (early != NULL)
        note_add(subject, "A fault was cut short after %s, because the load ended. Raise 'duration'.", length);
    else if (field(summary, "fault_without_end") != NULL)
        note_add(subject,
                 "When the load ended, crashq repaired all faults. To make them permanent, set 'drain.heal: none'.");
}

static void near_loss_note_add(const struct subject *subject)
{
    if (field(durability_finding(subject->result), "message") != NULL)
        note_add(subject, "The broker forgot confirmed messages, so a slower consumer could lose some.");
}

static void workload_note_add(const struct subject *subject)
{
    if (workload_is_command(subject))
        note_add(subject, "crashq measures and compares only the scenario's queues, not the data of your program.");
    else
        note_add(subject, "The measures cover the scenario's clients, not the workload.");
}

void run_notes_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    GPtrArray *blocks = subject->report->blocks;
    guint first = blocks->len, shown = 0;
    bool has_workload =
        field(result, "workload_operations") != NULL || (field(result, "real") != NULL && workload_is_command(subject));
    if (field(result, "node_slowed") != NULL)
        note_add(subject, "A node was CPU-bound, so crashq throttled it. That can change the measures, and the run may "
                          "not be reproducible.");
    disk_note_add(subject);
    warm_up_note_add(subject);
    if (!in_sync_note_add(subject))
        majority_note_add(subject->report, result, NULL);
    drain_note_add(subject);
    if (field(result, "untested") != NULL && field(result, "stopped") == NULL)
        note_add(subject, "Besides, %s.", field_text(result, "untested"))->detail = true;
    if (result_outcome(result) == OUTCOME_HELD && !run_has_loss(result)) {
        near_loss_note_add(subject);
        if (has_workload)
            workload_note_add(subject);
    }
    for (guint i = first; i < blocks->len; i++) {
        struct page_block *note = blocks->pdata[i];
        note->detail = note->detail || shown++ > 0;
    }
    sample_note_add(subject);
    if (field(result, "summary.proof.interrupted") != NULL)
        note_add(subject, "The search for causes was interrupted, so a cause or a fix may be missing.");
    else if (field(result, "summary.proof.cut_short") != NULL)
        note_add(subject, "The search for causes was cut short to save time. With '--rerun-budget N', its reruns may "
                          "cost N times as much as one run.");
    else
        untested_fixes_add(subject->report, result, "");
}
