/* The summary of `compare --baseline`: the changed settings, and the differences (findings) that decide the verdict.
 * Its JUnit test cases follow that verdict, so a cell that also fails in the baseline does not fail in CI. */
#include "analysis/report/matrix/report_matrix.h"
#include "analysis/report/report.h"

enum { SHOWN_OF_A_KIND = 3, VALUE_CHARACTERS_MAX = 60 };

/* In the order of the report. Those that decide the verdict come first. */
static const struct finding_kind {
    const char *name;
    const char *opening;
    const char *noun; /* for the reason of the verdict; NULL: it does not decide */
    bool of_row;      /* its subject is a fault set */
} kinds[] = {
    {"guarantee", "Guarantee gone", "lost guarantee", false},
    {"setting", "Less safe", "weaker setting", false},
    {"expectation", "Weaker expectation", "weaker expectation", false},
    {"test", "Weaker test", "weaker test", false},
    {"loss", "New loss", "new loss", true},
    {"drop", "First dropped job", "new drop", true},
    {"failed", "Now fails", "newly failed cell", true},
    {"worse", "Worse", "worse cell", true},
    {"unsure", "No longer tested", "untested cell", true},
    {"files", "Not compared", "baseline without its files", false},
    {"slightly-worse", "Slightly worse", NULL, true},
    {"order", "Order ends, which no expectation tests", NULL, false},
    {"luck", "Both versions can lose messages", NULL, true},
    {"known", "Still fails", NULL, true},
    {"undecided", "Still undecided", NULL, true},
    {"shared", "Fails", NULL, true},
    {"placement", "Placement", NULL, false},
    {"better", "Better", NULL, true},
    {"slower", "Slower", NULL, true},
    {"faster", "Faster", NULL, true},
};

static GPtrArray *findings_of(struct json_object *gate, const struct finding_kind *kind)
{
    GPtrArray *found = g_ptr_array_new();
    for (guint i = 0; i < field_count(gate, "findings"); i++)
        if (field_is(field_item(gate, "findings", i), "kind", kind->name))
            g_ptr_array_add(found, field_item(gate, "findings", i));
    return found;
}

/* Names the row of a finding as the table does. */
static char *row_clause(const struct report *report, struct json_object *finding)
{
    const struct fault_matrix matrix = fault_matrix_read(report->matrix);
    for (guint set = 0; set < matrix.sets; set++)
        if (field_is(finding, "subject", field_text(matrix_set(&matrix, set), "name")))
            return matrix_set_clause(&matrix, set);
    return g_strconcat("with ", field_text(finding, "subject"), NULL);
}

static char *finding_sentence(const struct report *report, const struct finding_kind *kind, struct json_object *finding)
{
    if (!kind->of_row)
        return g_strdup_printf("%s: %s.", kind->opening, field_text(finding, "text"));
    g_autofree char *clause = row_clause(report, finding);
    return g_strdup_printf("%s %s: %s.", kind->opening, clause, field_text(finding, "text"));
}

static void findings_say(struct report *report, const struct finding_kind *kind, const GPtrArray *findings)
{
    g_autoptr(GPtrArray) folded = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < findings->len; i++) {
        g_autofree char *sentence = finding_sentence(report, kind, findings->pdata[i]);
        bool folds = kind->of_row && i >= SHOWN_OF_A_KIND && findings->len > SHOWN_OF_A_KIND + 1;
        report_add(report, BLOCK_ANSWER, "%s", sentence)->detail = folds;
        if (folds)
            g_ptr_array_add(folded, row_clause(report, findings->pdata[i]));
    }
    g_autofree char *others = list_words(folded);
    if (folded->len > 0 && !report->verbose)
        report_add(report, BLOCK_ANSWER, "Likewise %s.", others);
}

/* A whole list of faults would bury the other changes. */
static char *short_value(struct json_object *change, const char *side)
{
    const char *value = field_text_or_null(change, side);
    if (value == NULL || g_utf8_strlen(value, -1) <= VALUE_CHARACTERS_MAX)
        return g_strdup(value != NULL ? value : "not set");
    g_autofree char *start = g_utf8_substring(value, 0, VALUE_CHARACTERS_MAX);
    return g_strconcat(start, " ...", NULL);
}

/* Returns the keys of these changes, as --accept takes them. */
static char *changes_say(struct report *report, struct json_object *gate, bool accepted)
{
    g_autoptr(GString) text = g_string_new(NULL);
    GString *keys = g_string_new(NULL);
    struct json_object *change;
    for (guint i = 0; (change = field_item(gate, "changes", i)) != NULL; i++) {
        g_autofree char *from = short_value(change, "from"), *to = short_value(change, "to");
        if (field_is(change, "accepted", "true") != accepted)
            continue;
        g_string_append_printf(text, "%s%s: %s -> %s", text->len > 0 ? "; " : "", field_text(change, "key"), from, to);
        g_string_append_printf(keys, "%s%s", keys->len > 0 ? "," : "", field_text(change, "key"));
    }
    const char *shared =
        *field_text(gate, "accept") != '\0' ? "Accepted" : "Followed the new"; /* a rename needs no --accept */
    if (text->len > 0)
        report_add(report, BLOCK_ANSWER, "%s %s.", accepted ? shared : "Changed", text->str);
    return g_string_free(keys, FALSE);
}

static void undoing_append(GString *text, struct json_object *change)
{
    g_autofree char *from = short_value(change, "from");
    g_string_append(text, text->len > 0 ? ", and " : "");
    if (field_text_or_null(change, "from") == NULL)
        g_string_append_printf(text, "remove %s", field_text(change, "key"));
    else
        g_string_append_printf(text, "set %s back to %s", field_text(change, "key"), from);
}

/* `changed` has the keys of all changes, for a gate that has not looked for the guilty ones. */
static void guilty_say(struct report *report, struct json_object *gate, const char *changed)
{
    g_autoptr(GPtrArray) guilty = g_ptr_array_new();
    g_autoptr(GString) undoing = g_string_new(NULL), option = g_string_new(NULL);
    g_autoptr(GString) keys = g_string_new(field_text(gate, "accept"));
    struct json_object *change;
    for (guint i = 0; (change = field_item(gate, "changes", i)) != NULL; i++) {
        if (!field_is(change, "guilty", "true"))
            continue;
        g_ptr_array_add(guilty, (char *)field_text(change, "key"));
        g_string_append_printf(keys, "%s%s", keys->len > 0 ? "," : "", field_text(change, "key"));
        undoing_append(undoing, change);
    }
    command_add(option, "--accept", guilty->len > 0 ? keys->str : changed);
    g_autofree char *names = names_words(guilty, G_MAXUINT);
    const char *them = guilty->len > 1 ? "them" : "it";
    if (guilty->len == 0)
        report_add(report, BLOCK_ANSWER, "If a change is intended, name its key, as in%s.", option->str);
    else
        report_add(report, BLOCK_ANSWER, "The cause is the change of %s. To undo %s, %s. To accept %s, add%s.", names,
                   them, undoing->str, them, option->str);
}

/* One test case for all findings of this kind, or else for those about this fault set. */
static void case_add(struct report *report, struct json_object *gate, const char *name, const char *kind_name,
                     const char *set)
{
    g_autoptr(GString) message = g_string_new(NULL);
    enum outcome_kind outcome = OUTCOME_HELD;
    for (const struct finding_kind *kind = kinds; kind < kinds + G_N_ELEMENTS(kinds); kind++) {
        g_autoptr(GPtrArray) findings = findings_of(gate, kind);
        for (guint i = 0; i < findings->len; i++) {
            if (kind->of_row ? set == NULL || !field_is(findings->pdata[i], "subject", set)
                             : g_strcmp0(kind->name, kind_name) != 0)
                continue;
            g_autofree char *sentence = finding_sentence(report, kind, findings->pdata[i]);
            g_string_append_printf(message, "%s%s", message->len > 0 ? " " : "", sentence);
            outcome = outcome_worst(outcome, result_outcome(findings->pdata[i]));
        }
    }
    report_case(report, outcome, message->str, "%s", name);
}

static void verdict_add(const struct subject *subject, const GPtrArray *reasons, guint undecided)
{
    enum outcome_kind outcome = result_outcome(subject->result);
    g_autofree char *list = names_words(reasons, G_N_ELEMENTS(kinds));
    if (outcome == OUTCOME_HELD && undecided > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict",
                        "no worse than the baseline, but both versions are undecided in %u row%s", undecided,
                        plural_ending(undecided));
    else if (outcome == OUTCOME_HELD)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "no worse than the baseline");
    else if (reasons->len > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%sworse than the baseline: %s",
                        outcome == OUTCOME_FAILED ? "" : "it could be ", list);
}

void baseline_summary_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    struct report *report = subject->report;
    struct json_object *gate = field(subject->result, "baseline");
    g_autofree char *changed = changes_say(report, gate, false), *accepted = changes_say(report, gate, true);
    if (*changed == '\0' && *accepted == '\0')
        report_add(report, BLOCK_ANSWER, "No setting has changed.");
    g_autoptr(GPtrArray) reasons = g_ptr_array_new_with_free_func(g_free);
    guint undecided = 0;
    for (const struct finding_kind *kind = kinds; kind < kinds + G_N_ELEMENTS(kinds); kind++) {
        g_autoptr(GPtrArray) findings = findings_of(gate, kind);
        bool ends_reasons = kind->noun == NULL && kind[-1].noun != NULL;
        if (ends_reasons && result_outcome(subject->result) != OUTCOME_HELD && *changed != '\0')
            guilty_say(report, gate, changed);
        findings_say(report, kind, findings);
        undecided += g_str_equal(kind->name, "undecided") ? findings->len : 0;
        if (g_str_equal(kind->name, "shared") && findings->len > 0)
            report_add(report, BLOCK_ANSWER,
                       "This change may be the cause: the baseline fails there too, but it ran with %s.",
                       field_text(gate, "ran_with"));
        if (kind->noun == NULL || findings->len == 0)
            continue;
        const char *ending =
            findings->len > 1 && g_str_has_suffix(kind->noun, "s") ? "es" : plural_ending(findings->len);
        g_ptr_array_add(reasons, g_strdup_printf("%u %s%s", findings->len, kind->noun, ending));
    }
    verdict_add(subject, reasons, undecided);
    if (matrix->sets == 1)
        report_add(report, BLOCK_ANSWER,
                   "Neither version has a fault. To compare them under failures, add --faults standard.");
    case_add(report, gate, "guarantees", "guarantee", NULL);
    case_add(report, gate, "safety settings", "setting", NULL);
    case_add(report, gate, "expectations", "expectation", NULL);
    case_add(report, gate, "fault sets", "test", NULL);
    for (guint set = 0; set < matrix->sets; set++)
        case_add(report, gate, matrix_set_name(matrix, set), NULL, field_text(matrix_set(matrix, set), "name"));
}

guint baseline_worst_row(const struct fault_matrix *matrix)
{
    struct json_object *gate = field(matrix->result, "baseline");
    for (const struct finding_kind *kind = kinds; kind < kinds + G_N_ELEMENTS(kinds); kind++) {
        g_autoptr(GPtrArray) findings = findings_of(gate, kind);
        for (guint set = 0; set < matrix->sets && kind->of_row && findings->len > 0; set++)
            if (field_is(findings->pdata[0], "subject", field_text(matrix_set(matrix, set), "name")) &&
                (kind->noun != NULL || matrix_outcome(matrix, set, matrix->variants - 1) == OUTCOME_FAILED))
                return set;
    }
    return matrix->sets;
}

/* The stored scenario has both versions as variants, and would repeat the table without its verdict. */
void baseline_repeat_complete(const struct subject *subject)
{
    struct json_object *gate = field(subject->result, "baseline");
    struct page_block *repeat = report_find(subject->report, "repeat");
    if (field(gate, "command") == NULL || repeat == NULL)
        return;
    GString *line = g_string_new(field_text(gate, "command"));
    command_add(line, "--baseline", field_text(gate, "file"));
    if (*field_text(gate, "accept") != '\0')
        command_add(line, "--accept", field_text(gate, "accept"));
    g_free(repeat->text);
    repeat->text = g_string_free(line, FALSE);
}
