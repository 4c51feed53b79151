/* See report_matrix.h. */
#include "analysis/report/report_matrix.h"

#include <json-c/json.h>
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/majority_note.h"
#include "analysis/report/overload_words.h"
#include "analysis/report/scorecard_table.h"

static enum outcome_kind cell_outcome(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *point = matrix_point(matrix, set, variant);
    return point != NULL ? result_outcome(point) : OUTCOME_UNTESTED;
}

static char *cell_name(const struct fault_matrix *matrix, guint set, guint variant)
{
    const char *faults = set == matrix->calm ? "no fault" : field_text(matrix_set(matrix, set), "name");
    return g_strconcat(matrix_variant(matrix, variant), " with ", faults, NULL);
}

static char *cell_reason(const struct fault_matrix *matrix, guint set, guint variant)
{
    const char *untested = field_text_or_null(matrix_cell(matrix, set, variant), "untested");
    bool failed = cell_outcome(matrix, set, variant) == OUTCOME_FAILED;
    return untested != NULL && !failed ? g_strdup(untested) : entry_reason(matrix_point(matrix, set, variant));
}

static char *seed_command(const struct subject *subject, const struct fault_matrix *matrix, guint set, guint variant,
                          const char *seed)
{
    GString *line =
        g_string_new(subject->wishes.repeat_one != NULL ? subject->wishes.repeat_one : "crashq run scenario.yaml");
    g_autofree char *faults = g_strconcat("faults=", field_text(matrix_set(matrix, set), "name"), NULL);
    if (!g_str_equal(matrix_variant(matrix, variant), "base"))
        command_add(line, "--only", matrix_variant(matrix, variant));
    command_add(line, "--set", faults);
    command_add(line, "--seed", seed);
    return g_string_free(line, FALSE);
}

/* Runs the seed that failed, or else the one with the most of the cell's worst impact. */
static char *cell_command(const struct subject *subject, const struct fault_matrix *matrix, guint set, guint variant)
{
    enum matrix_measure worst;
    g_free(matrix_cell_words(matrix, set, variant, &(enum matrix_grade){0}, &worst));
    const char *seed =
        field_text(matrix_value(matrix, set, variant, worst < MATRIX_IMPACTS ? worst : MATRIX_LOST), "worst_seed");
    if (cell_outcome(matrix, set, variant) == OUTCOME_FAILED)
        seed = field_text(matrix_point(matrix, set, variant), "seed");
    return seed_command(subject, matrix, set, variant, seed);
}

/* ---- the tables ---- */

static struct report *cell_details(const struct subject *subject, const struct fault_matrix *matrix, guint set,
                                   guint variant)
{
    struct report *details = report_new();
    g_autofree char *reason = cell_reason(matrix, set, variant);
    details->title = cell_name(matrix, set, variant);
    if (*reason != '\0')
        report_add(details, BLOCK_TEXT, "%s: %s", outcome_rows[cell_outcome(matrix, set, variant)].shown, reason);
    if (matrix_point(matrix, set, variant) == NULL)
        return details;
    struct page_table *table = report_table(details, "", "k:per run (95 % interval)|n:");
    for (enum matrix_measure measure = 0; measure < MATRIX_MEASURES; measure++) {
        struct json_object *value = matrix_value(matrix, set, variant, measure);
        if (value == NULL || (measure > MATRIX_LOST && measure < MATRIX_DUPLICATED && field_number(value, "hits") == 0))
            continue;
        cell_add(table, measure == MATRIX_STOP ? "publishing stop" : matrix_rows[measure].words);
        cell_take(table, estimate_cell(NULL, matrix_rows[measure].unit, field_interval(value, "estimate")));
    }
    struct scorecard card = scorecard_read(matrix_point(matrix, set, variant));
    static const enum score_id further[] = {SCORE_PUBLISH_AVAILABILITY, SCORE_CONFIRM_P99, SCORE_END_TO_END_P99,
                                            SCORE_BACKLOG};
    for (size_t i = 0; i < G_N_ELEMENTS(further); i++) {
        cell_add(table, score_rows[further[i]].name);
        cell_take(table, score_cell(&card, further[i]));
    }
    g_autofree char *command = cell_command(subject, matrix, set, variant);
    report_add(details, BLOCK_TEXT, "To reproduce its worst seed, run this in the folder of the result:");
    report_add(details, BLOCK_CODE, "%s", command);
    return details;
}

static void impact_add(const struct subject *subject, struct page_table *table, const struct fault_matrix *matrix,
                       guint set, guint variant)
{
    static const enum grid_tone tones[] = {TONE_GOOD, TONE_RISK, TONE_ANOMALY, TONE_LOSS, TONE_UNCOUNTED};
    enum matrix_grade grade;
    enum outcome_kind outcome = cell_outcome(matrix, set, variant);
    g_autofree char *words = matrix_cell_words(matrix, set, variant, &grade, &(enum matrix_measure){0});
    const char *joint = strchr(words, '\n') != NULL ? ", " : "\n";
    cell_take(table, g_strconcat(words, outcome != OUTCOME_HELD ? joint : NULL, outcome_rows[outcome].shown, NULL));
    cell_tone(table, tones[grade]);
    cell_open_to(table, cell_details(subject, matrix, set, variant));
}

static bool is_expected(const struct fault_matrix *matrix, guint set, guint variant)
{
    return field_count(matrix_point(matrix, set, variant), "expectations") > 0;
}

static guint expected_count(const struct fault_matrix *matrix)
{
    guint count = 0;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++)
            count += is_expected(matrix, set, variant);
    return count;
}

/* A cell without expectations has nothing to pass, but it can still violate a guarantee or be UNSURE. */
static char *passes_words(const struct fault_matrix *matrix, guint variant)
{
    guint judged = 0, passed = 0;
    for (guint set = 0; set < matrix->sets; set++) {
        bool held = cell_outcome(matrix, set, variant) == OUTCOME_HELD;
        judged += !held || is_expected(matrix, set, variant);
        passed += held && is_expected(matrix, set, variant);
    }
    return g_strdup_printf("%u of %u", passed, judged);
}

static void grid_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) setup = field_texts(matrix->result, "shared_setup");
    g_autofree char *list = list_words(setup), *legend = matrix_legend(matrix);
    g_autofree char *caption =
        g_strconcat("The impact of each failure", setup->len > 0 ? ", with " : "", list, ".", NULL);
    struct page_table *table = report_table(subject->report, caption, "k:failure");
    table->whole = true;
    for (guint variant = 0; variant < matrix->variants; variant++)
        column_add(table, 't', matrix_variant(matrix, variant));
    for (guint set = 0; set < matrix->sets; set++) {
        cell_take(table, matrix_set_words(matrix, set));
        for (guint variant = 0; variant < matrix->variants; variant++)
            impact_add(subject, table, matrix, set, variant);
    }
    if (expected_count(matrix) > 0) {
        cell_add(table, "cells that pass");
        for (guint variant = 0; variant < matrix->variants; variant++)
            cell_take(table, passes_words(matrix, variant));
    }
    table->second_head = matrix->calm < matrix->sets ? page_table_rows(table) : 0;
    for (guint column = 0; table->second_head > 0 && column <= matrix->variants; column++)
        cell_add(table, column > 0 ? matrix_variant(matrix, column - 1) : "cost without faults");
    for (enum matrix_measure cost = MATRIX_IMPACTS; table->second_head > 0 && cost < MATRIX_COSTS_END; cost++) {
        cell_add(table, matrix_rows[cost].words);
        for (guint variant = 0; variant < matrix->variants; variant++)
            cell_take(table, matrix_value_words(matrix, matrix->calm, variant, cost));
    }
    report_add(subject->report, BLOCK_NOTE, "%s", legend);
    for (int i = 0; i < 2; i++) { /* both go first, where no heading can hide them */
        GPtrArray *blocks = subject->report->blocks;
        g_ptr_array_insert(blocks, 0, g_ptr_array_steal_index(blocks, blocks->len - 1));
    }
}

/* ---- the verdict and the notes ---- */

static void verdict_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    guint cells = matrix->sets * matrix->variants, deciding = 0;
    enum outcome_kind verdict = result_outcome(matrix->result);
    g_autofree char *example = NULL;
    for (guint i = 0; i < cells; i++) {
        guint set = i / matrix->variants, variant = i % matrix->variants;
        g_autofree char *name = cell_name(matrix, set, variant), *reason = cell_reason(matrix, set, variant);
        report_case(subject->report, cell_outcome(matrix, set, variant), reason, "%s", name);
        if (cell_outcome(matrix, set, variant) == verdict && deciding++ == 0)
            example = g_strconcat(name, ": ", reason, NULL);
    }
    if (verdict != OUTCOME_HELD && example != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%u of %u cells, %s%s", deciding, cells,
                        deciding > 1 ? "such as " : "", example);
    else if (verdict == OUTCOME_HELD && expected_count(matrix) > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "every cell met its expectations");
}

/* One note for each reason why cells are untested or UNSURE. */
static void gaps_add(struct report *report, const struct fault_matrix *matrix)
{
    g_autoptr(GPtrArray) reasons = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint i = 0; i < matrix->sets * matrix->variants; i++) {
        guint set = i / matrix->variants, variant = i % matrix->variants, at = reasons->len;
        const char *untested = field_text_or_null(matrix_cell(matrix, set, variant), "untested");
        bool unsupported =
            field_member(field(matrix->result, "generated.unsupported"), matrix_variant(matrix, variant)) != NULL;
        if (unsupported || (untested == NULL && cell_outcome(matrix, set, variant) != OUTCOME_UNTESTED))
            continue;
        g_autofree char *reason = untested != NULL ? g_strdup(untested) : cell_reason(matrix, set, variant);
        if (!g_ptr_array_find_with_equal_func(reasons, reason, g_str_equal, &at)) {
            g_ptr_array_add(reasons, g_steal_pointer(&reason));
            g_ptr_array_add(names, g_ptr_array_new_with_free_func(g_free));
        }
        g_ptr_array_add(names->pdata[at], cell_name(matrix, set, variant));
    }
    for (guint i = 0; i < reasons->len; i++) {
        g_autofree char *list = list_words(names->pdata[i]), *text = g_strconcat(list, ": ", reasons->pdata[i], NULL);
        if (!report_says(report, text))
            report_labelled(report, BLOCK_ANSWER, "unsure", "%s", text);
    }
}

/* No client notices a missing copy, so no cell shows it. Returns whether the cell got the note. */
static bool divergence_note_add(struct report *report, struct json_object *point, const char *name)
{
    struct scorecard card = scorecard_read(point);
    if (!(card.scores[SCORE_DIVERGENT].value.centre >= matrix_rows[MATRIX_DIVERGENT].minor))
        return false;
    g_autofree char *missing = score_words(&card, SCORE_DIVERGENT), *all = score_words(&card, SCORE_MESSAGES);
    struct interval total = card.scores[SCORE_MESSAGES].value;
    bool has_total = !isnan(total.centre) && !estimate_is_unknown(MEASURE_COUNT, total);
    g_autofree char *amount = has_total ? g_strconcat(missing, " of ", all, NULL) : g_strdup(missing);
    report_labelled(report, BLOCK_ANSWER, "note",
                    "With %s, %s messages never reached one of the replicas, so they have fewer copies.", name, amount);
    return true;
}

/* The first cell speaks for all others. A missing majority is news only if a single failure causes it. */
static void design_notes_add(struct report *report, const struct fault_matrix *matrix)
{
    bool told_majority = false, told_divergence = false;
    for (guint i = 0; i < matrix->sets * matrix->variants; i++) {
        guint set = i / matrix->variants, variant = i % matrix->variants;
        struct json_object *point = matrix_point(matrix, set, variant);
        g_autofree char *name =
            g_strdup_printf("%s in '%s'", matrix_variant(matrix, variant), field_text(matrix_set(matrix, set), "name"));
        if (!told_majority && field_number(point, "reasons.majority.voters") == 2)
            told_majority = majority_note_add(report, point, name);
        told_divergence = told_divergence || divergence_note_add(report, point, name);
    }
}

/* The first cell that failed, or else the one with the most of the worst impact. */
static void worst_cell_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    g_autofree char *command = NULL;
    double worst = 0;
    for (guint i = 0; i < matrix->sets * matrix->variants; i++) {
        guint set = i / matrix->variants, variant = i % matrix->variants;
        enum matrix_grade grade;
        enum matrix_measure measure;
        g_free(matrix_cell_words(matrix, set, variant, &grade, &measure));
        double rank = cell_outcome(matrix, set, variant) == OUTCOME_FAILED ? INFINITY : 0;
        if (rank == 0 && grade != GRADE_MINOR && grade != GRADE_UNSURE) {
            double amount = field_number(matrix_value(matrix, set, variant, measure), "blamed");
            rank = MATRIX_IMPACTS - measure + amount / (amount + 1);
        }
        if (rank <= worst)
            continue;
        worst = rank;
        g_free(command);
        command = cell_command(subject, matrix, set, variant);
    }
    if (command != NULL)
        command_line_add(subject->report, "explain", command);
}

/* Default timeouts often decide how long a failover takes, and a run of its cell names them. This offers the first
 * failover that had to wait for a failure detector. */
static void failover_cell_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    for (guint i = 0; i < matrix->sets * matrix->variants; i++) {
        guint set = i / matrix->variants, variant = i % matrix->variants;
        double detection_s = field_number(matrix_point(matrix, set, variant), "reasons.failover.detection");
        if (!(detection_s >= matrix_rows[MATRIX_STOP].minor))
            continue;
        const char *seed = field_text(matrix_value(matrix, set, variant, MATRIX_STOP), "worst_seed");
        g_autofree char *command = seed_command(subject, matrix, set, variant, seed);
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Timeouts decide how long a failover takes, including the clients' defaults. To see which "
                        "one, run that cell alone.");
        command_line_add(subject->report, "failover", command);
        return;
    }
}

static void files_note_add(const struct subject *subject)
{
    bool load = field_is(subject->result, "files.load_differs", "true"),
         faults = field_is(subject->result, "files.faults_differ", "true");
    if (load || faults)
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
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Only active gets the 'dedupe' below, which also removes the duplicates of a failover. To "
                        "compare duplicates fairly, add it to your consumers.");
    for (guint i = 0; i < designs->len; i++)
        report_labelled(subject->report, BLOCK_ANSWER, "design", "%s has %s", (char *)designs->pdata[i],
                        field_text(field(generated, "designs"), designs->pdata[i]));
    if (field(generated, "time_unit") != NULL)
        report_labelled(
            subject->report, BLOCK_ANSWER, "faults",
            "their usual length is %s, which outlasts a failover, and a run is at least four times as long. They hit "
            "the %s, or one active replica",
            field_text(generated, "time_unit"), field_text(generated, "leader"));
}

void report_of_matrix(struct subject *subject)
{
    const struct fault_matrix matrix = fault_matrix_read(subject->result);
    g_autoptr(GPtrArray) points = entries_of(field(subject->result, "points")), variants = entries_values(points, NULL);
    subject->report->matrix = json_object_get(subject->result);
    seeds_origin_add(subject, "seed");
    verdict_add(subject, &matrix);
    overloaded_entries_add(subject->report, points);
    matrix_summary_add(subject->report, &matrix);
    report_conclude(subject->report);
    grid_add(subject, &matrix);
    gaps_add(subject->report, &matrix);
    design_notes_add(subject->report, &matrix);
    entries_notes_add(subject, points);
    generated_notes_add(subject);
    g_ptr_array_add(variants, NULL);
    g_autofree char *only = g_strjoinv(",", (char **)variants->pdata);
    repeat_add(subject, command_begin(subject, "compare", only));
    worst_cell_add(subject, &matrix);
    failover_cell_add(subject, &matrix);
}
