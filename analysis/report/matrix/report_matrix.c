/* See report_matrix.h. */
#include "analysis/report/matrix/report_matrix.h"

#include <json-c/json.h>
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/matrix/report_choice.h"
#include "analysis/report/notes/majority_note.h"
#include "analysis/report/sentences/overload_words.h"

/* ---- the verdict and the notes ---- */

static void verdict_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    guint cells = matrix->sets * matrix->variants, deciding = 0;
    enum outcome_kind verdict = result_outcome(matrix->result);
    g_autofree char *example = NULL;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++) {
            g_autofree char *name = matrix_cell_name(matrix, set, variant),
                            *reason = matrix_cell_reason(matrix, set, variant);
            report_case(subject->report, matrix_outcome(matrix, set, variant), reason, "%s with %s",
                        matrix_variant(matrix, variant), matrix_set_name(matrix, set));
            if (matrix_outcome(matrix, set, variant) == verdict && deciding++ == 0)
                example = g_strconcat(name, ": ", reason, NULL);
        }
    if (verdict != OUTCOME_HELD && example != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%u of %u cells, %s%s", deciding, cells,
                        deciding > 1 ? "such as " : "", example);
    else if (field_number(matrix->result, "runs") < field_number(matrix->result, "asked") && verdict != OUTCOME_HELD)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "this table is provisional, and can miss a loss");
    else if (verdict == OUTCOME_HELD && matrix_has_expectations(matrix))
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "every %scell met its expectations",
                        deciding < cells ? "tested " : "");
}

/* One note for each reason why cells are untested or UNSURE. */
static void gaps_add(struct report *report, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) reasons = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++) {
            guint at = reasons->len;
            const char *untested = matrix_untested(matrix, set, variant);
            bool unsupported =
                field_member(field(matrix->result, "generated.unsupported"), matrix_variant(matrix, variant)) != NULL;
            if (unsupported || (untested == NULL && matrix_outcome(matrix, set, variant) != OUTCOME_UNTESTED))
                continue;
            g_autofree char *reason = untested != NULL ? g_strdup(untested) : matrix_cell_reason(matrix, set, variant);
            if (!g_ptr_array_find_with_equal_func(reasons, reason, g_str_equal, &at)) {
                g_ptr_array_add(reasons, g_steal_pointer(&reason));
                g_ptr_array_add(names, g_ptr_array_new_with_free_func(g_free));
            }
            g_ptr_array_add(names->pdata[at], matrix_cell_name(matrix, set, variant));
        }
    for (guint i = 0; i < reasons->len; i++) {
        g_autofree char *list = list_words(names->pdata[i]), *text = g_strconcat(list, ": ", reasons->pdata[i], NULL);
        if (!report_says(report, text))
            report_labelled(report, BLOCK_ANSWER, "unsure", "%s", text);
    }
}

/* The first cell speaks for all others. A missing majority is news only if a single failure causes it. */
static void majority_cell_add(struct report *report, const struct fault_matrix *matrix)
{
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++) {
            struct json_object *point = matrix_point(matrix, set, variant);
            g_autofree char *name =
                g_strdup_printf("%s in the row '%s'", matrix_variant(matrix, variant), matrix_set_title(matrix, set));
            if (field_number(point, "reasons.majority.voters") == 2 && majority_note_add(report, point, name))
                return;
        }
}

/* The order of the colours: a failed cell, then by the harmed messages, and then by the wait. 0: it shows no impact. */
static double cell_rank(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct cell_reading reading = matrix_reading(matrix, set, variant);
    if (matrix_outcome(matrix, set, variant) == OUTCOME_FAILED)
        return INFINITY;
    if (!reading.is_worse)
        return 0;
    double below_one = reading.value.centre / (1 + reading.value.centre);
    return below_one + !reading_is_time(reading) + measure_is_loss(reading.measure);
}

static void gate_cell_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    guint set = baseline_worst_row(matrix), current = matrix->variants - 1;
    if (set == matrix->sets || matrix_point(matrix, set, current) == NULL)
        return;
    g_autofree char *command = matrix_cell_command(subject, matrix, set, current);
    command_line_add(subject->report, "explain", command);
}

static void worst_cell_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    g_autofree char *command = NULL;
    double worst = 0;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++) {
            if (cell_rank(matrix, set, variant) <= worst)
                continue;
            worst = cell_rank(matrix, set, variant);
            g_free(command);
            command = matrix_cell_command(subject, matrix, set, variant);
        }
    if (command != NULL)
        command_line_add(subject->report, "explain", command);
}

static bool is_footer_note(const struct page_block *block)
{
    return block->kind == BLOCK_ANSWER && block->label != NULL && !block->detail;
}

/* An undecided cell limits the verdict, so its note goes first. */
void matrix_footer_fit(struct report *report)
{
    enum { NOTES_MAX = 2 };
    struct page_block *last = NULL;
    guint notes = 0;
    for (int pass = 0; pass < 2; pass++)
        for (guint i = 0; i < report->blocks->len; i++) {
            struct page_block *block = report->blocks->pdata[i];
            block->detail |= g_strcmp0(block->label, "design") == 0 || g_strcmp0(block->label, "faults") == 0;
            if (!is_footer_note(block) || g_str_equal(block->label, "unsure") != (pass == 0))
                continue;
            block->detail = ++notes > NOTES_MAX;
            last = block->detail ? last : block;
        }
    if (notes <= NOTES_MAX || report->verbose)
        return;
    g_autofree char *text = last->text;
    last->text = g_strdup_printf("%s%s See --verbose for %u more note%s.", text, g_str_has_suffix(text, ".") ? "" : ".",
                                 notes - NOTES_MAX, plural_ending(notes - NOTES_MAX));
}

static void files_note_add(const struct subject *subject)
{
    bool load = field_is(subject->result, "files.load_differs", "true"),
         faults = field_is(subject->result, "files.faults_differ", "true");
    if ((load || faults) && field(subject->result, "baseline") == NULL) /* a gate lists its changes */
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "These files differ in their %s, so the results do not compare only their settings. %s",
                        !faults ? "load"
                        : load  ? "load and their faults"
                                : "faults",
                        load ? "Give them the same producers and duration."
                             : "To give them the same faults, add --faults standard.");
}

void generated_notes_add(const struct subject *subject)
{
    files_note_add(subject);
    struct json_object *generated = field(subject->result, "generated");
    g_autoptr(GPtrArray) designs = field_keys(generated, "designs"), unsupported = field_keys(generated, "unsupported");
    bool lacks_reason =
        result_outcome(subject->result) == OUTCOME_UNTESTED && report_find(subject->report, "verdict") == NULL;
    for (guint i = 0; i < unsupported->len; i++)
        report_labelled(subject->report, lacks_reason ? BLOCK_TEXT : BLOCK_ANSWER, lacks_reason ? "verdict" : "unsure",
                        "%s cannot run: %s", (char *)unsupported->pdata[i],
                        field_text(field(generated, "unsupported"), unsupported->pdata[i]));
    if (designs->len > 1 && strstr(field_text(generated, "designs.active"), "dedupe") != NULL)
        report_labelled(
            subject->report, BLOCK_ANSWER, "note",
            "Only active gets the shared 'dedupe' that it needs, which also removes a failover's duplicates. To "
            "compare duplicates fairly, give it to your consumers.");
    if (field(generated, "follower_leads") != NULL && result_kind(subject->result) == RESULT_SWEEP)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Every node leads a queue, so a failure of the follower also hits the leader of %s.",
                        field_text(generated, "follower_leads"));
    for (guint i = 0; i < designs->len; i++)
        report_labelled(subject->report, BLOCK_ANSWER, "design", "%s has %s", (char *)designs->pdata[i],
                        field_text(field(generated, "designs"), designs->pdata[i]))
            ->detail = result_kind(subject->result) == RESULT_CHECK_TABLE;
    if (field(generated, "time_unit") != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "faults",
                        "their usual length is at most %s, %sand a run is at least four times as long. They hit "
                        "the %s, or one active replica",
                        field_text(generated, "time_unit"),
                        field(generated, "time_unit_full") == NULL ? "which outlasts a failover, " : "",
                        field_text(generated, "leader"));
}

static void shortening_say(const struct subject *subject)
{
    const char *full = field_text_or_null(subject->result, "generated.time_unit_full");
    if (full != NULL)
        report_add(subject->report, BLOCK_ANSWER,
                   "Failures were shortened from %s to %s%s, so they can end before a timeout expires. For the full "
                   "length, run your scenario with --set broker.fault-length=%s.",
                   full, field_text(subject->result, "generated.time_unit"),
                   field(subject->result, "matrix.agreement") != NULL ? " in both engines" : "", full);
}

void lengthening_say(const struct subject *subject, const GPtrArray *failed)
{
    enum { NAMES_MAX = 3 };
    struct json_object *generated = field(subject->result, "generated");
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < failed->len; i++) {
        struct json_object *unit = field_member(field(generated, "time_unit_alone"), failed->pdata[i]);
        if (unit != NULL)
            g_ptr_array_add(names, g_strdup_printf("%s (%s)", (char *)failed->pdata[i], field_text(unit, "")));
    }
    if (names->len == 0)
        return;
    g_autofree char *list = names_words(names, NAMES_MAX);
    report_add(subject->report, BLOCK_ANSWER,
               "The failures were lengthened to %s for %s. Tested alone, %s would meet shorter ones.",
               field_text(generated, "time_unit"), field_text(generated, "time_unit_for"), list);
}

/* The names of the variants that fail under some fault. Free only the list. */
static GPtrArray *failed_variants(const struct fault_matrix *matrix)
{
    GPtrArray *names = g_ptr_array_new();
    for (guint variant = 0; variant < matrix->variants; variant++) {
        bool fails = false;
        for (guint set = 0; set < matrix->sets; set++)
            fails |= set != matrix->calm && matrix_outcome(matrix, set, variant) == OUTCOME_FAILED;
        if (fails)
            g_ptr_array_add(names, (char *)matrix_variant(matrix, variant));
    }
    return names;
}

/* The plot and the tables go first, where no heading can hide them. A choice has a table of candidates instead. */
static void tables_add(struct subject *subject, const struct fault_matrix *matrix, bool is_choice)
{
    GPtrArray *blocks = subject->report->blocks;
    guint first = blocks->len;
    if (!is_choice)
        figure_add(subject, (struct figure_wish){.kind = "waits", .lead = "", .wide = true});
    matrix_overview_add(subject->report, matrix);
    matrix_cells_add(subject, matrix);
    if (is_choice)
        report_details_from(subject->report, first);
    for (guint i = first; i < blocks->len; i++)
        g_ptr_array_insert(blocks, 0, g_ptr_array_steal_index(blocks, blocks->len - 1));
}

void report_of_matrix(struct subject *subject)
{
    const struct fault_matrix matrix = fault_matrix_read(subject->result);
    g_autoptr(GPtrArray) points = entries_of(field(subject->result, "points")), variants = entries_values(points, NULL);
    subject->report->matrix = json_object_get(subject->result);
    seeds_origin_add(subject, "seed");
    bool is_gate = field(subject->result, "baseline") != NULL;
    (is_gate ? baseline_summary_add : verdict_add)(subject, &matrix);
    bool is_choice = field(subject->result, "choice") != NULL;
    overloaded_entries_add(subject->report, points);
    if (is_choice)
        choice_add(subject);
    else if (!is_gate)
        matrix_decision_add(subject->report, &matrix);
    g_autoptr(GPtrArray) failed = failed_variants(&matrix);
    if (!is_choice)
        lengthening_say(subject, failed);
    g_autofree char *agreement = matrix_agreement_words(&matrix);
    if (agreement != NULL)
        report_add(subject->report, BLOCK_ANSWER, "%s", agreement);
    shortening_say(subject);
    subject->report->concluded = true; /* unlike report_conclude(), it keeps all findings of a gate */
    tables_add(subject, &matrix, is_choice);
    if (!is_choice && !is_gate)
        matrix_timeouts_say(subject->report, &matrix);
    gaps_add(subject->report, &matrix);
    majority_cell_add(subject->report, &matrix);
    entries_notes_add(subject, points);
    generated_notes_add(subject);
    g_ptr_array_add(variants, NULL);
    g_autofree char *only = g_strjoinv(",", (char **)variants->pdata);
    repeat_add(subject, command_begin(subject, "compare", only));
    baseline_repeat_complete(subject);
    (is_gate ? gate_cell_add : worst_cell_add)(subject, &matrix);
}
