/* Builds the report of `crashq audit` from its result.json. Its conclusion has this order: the limits of all answers,
 * such as an unknown version; the pass/fail check (the gate); the mistakes in the files; the risks, the worst first;
 * the proposed configuration changes (the plan). */
#include <math.h>
#include <string.h>

#include "analysis/report/audit/audit_figures.h"

enum { STATEMENTS_MAX = 4, NOTES_SHOWN_MAX = 5 };

static struct page_block *leading(struct page_block *block)
{
    block->leads = true;
    return block;
}

/* A part of the audit gives a reason for the verdict if it has the same outcome. */
static void judged_add(const struct subject *subject, enum outcome_kind outcome, const char *text)
{
    if (outcome == result_outcome(subject->result))
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", text);
    else
        leading(report_add(subject->report, BLOCK_ANSWER, "Besides, %s.", text));
}

/* The first texts of a list, with "; " between them. */
static char *texts_words(struct json_object *list, guint most)
{
    GString *text = g_string_new(NULL);
    guint count = field_count(list, "");
    for (guint i = 0; i < MIN(count, most); i++)
        g_string_append_printf(text, "%s%s", i > 0 ? "; " : "", field_text(field_item(list, "", i), ""));
    if (count > most)
        g_string_append_printf(text, "; and %u more", count - most);
    return g_string_free(text, FALSE);
}

/* ---- limits of all answers ---- */

static bool versions_differ(const struct audit_figures *audit, size_t harm)
{
    for (guint i = 0; i < audit->rows->len * audit->failures->len; i++) {
        const struct audit_row *row = audit_row(audit, i / audit->failures->len);
        guint failure = i % audit->failures->len;
        if ((row->figures[SIDE_NOW][failure][harm].finding == FIGURE_RISK) !=
            (row->figures[SIDE_OTHER][failure][harm].finding == FIGURE_RISK))
            return true;
    }
    return false;
}

static void version_answer_add(const struct subject *subject, const struct audit_figures *audit)
{
    const char *own = field_text(subject->result, "profile");
    const char *other = field_text(subject->result, "imported.other.profile");
    g_autoptr(GString) text = g_string_new(NULL);
    if (!field_is(subject->result, "imported.version_guessed", "true"))
        return;
    for (size_t i = 0; audit->has[SIDE_OTHER] && i < AUDIT_HARMS; i++) {
        guint now = audit_tally(audit, SIDE_NOW, &audit_harms[i]).queues;
        guint then = audit_tally(audit, SIDE_OTHER, &audit_harms[i]).queues;
        if (!versions_differ(audit, i))
            continue;
        const char *noun = i == 0 ? "lost messages" : harm_kind_named(audit_harms[i].key)->noun; /* of all kinds */
        g_string_append_printf(text, "%s%s (", text->len > 0 ? ", " : "", noun);
        if (now != then)
            g_string_append_printf(text, "in %u queue%s, but in %u with %s)", now, plural_ending(now), then, other);
        else
            g_string_append_printf(text, "in other failures or queues with %s)", other);
    }
    g_autofree char *answers = !audit->has[SIDE_OTHER] ? g_strdup("Each answer can depend on it")
                               : text->len > 0         ? g_strconcat("These answers depend on it: ", text->str, NULL)
                                                       : g_strdup_printf("The risks are the same with %s", other);
    leading(report_add(subject->report, BLOCK_ANSWER,
                       "The version is unknown, and the audit assumes %s. %s. Name yours with --set profile=NAME.", own,
                       answers));
}

static void limits_answers_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    g_autofree char *unread = texts_words(field(result, "imported.unread"), 2);
    guint problems = field_count(result, "problems");
    guint shown = subject->wishes.all ? problems : MIN(problems, STATEMENTS_MAX);
    if (*unread != '\0')
        leading(report_add(subject->report, BLOCK_ANSWER,
                           "Parts of the files were guessed, not read or not simulated: %s.", unread));
    if (field_is(result, "imported.has_queues", "false"))
        leading(report_add(subject->report, BLOCK_ANSWER, "The files have no queue, so the audit tests an example."));
    for (guint i = 0; i < shown; i++)
        judged_add(subject, verdict_outcome(field_text(field_item(result, "problem_verdicts", i), "")),
                   field_text(field_item(result, "problems", i), ""));
    if (shown < problems)
        leading(report_add(subject->report, BLOCK_ANSWER, "%u more runs have a problem.", problems - shown));
}

/* ---- the gate ---- */

static char *gate_failure_words(struct json_object *failure)
{
    const struct audit_harm *harm = audit_harm_named(field_text(failure, "harm"));
    if (harm == NULL)
        return g_strdup(field_text(failure, "mistake"));
    g_autofree char *words =
        harm_words((struct audit_figure){.value = field_number(failure, "value")}, harm, harm->words);
    return g_strdup_printf("%s in %s (%s%s)", words, field_text(failure, "queue"), field_text(failure, "failure"),
                           field_is(failure, "grown", "true") ? ", more than twice the baseline" : "");
}

static void gate_answer_add(const struct subject *subject)
{
    struct json_object *gate = field(subject->result, "gate"), *failure;
    if (gate == NULL)
        return;
    guint failed = field_count(gate, "failed"), shown = subject->wishes.all ? failed : MIN(failed, 3);
    const char *new = field_is(gate, "baseline", "true") ? "new " : "";
    g_autofree char *harms = texts_words(field(gate, "fail_on"), G_MAXUINT);
    g_autofree char *reasons = texts_words(field(gate, "undecided"), STATEMENTS_MAX);
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "the gate (%s) ", g_strdelimit(harms, ";", ','));
    if (failed > 0)
        g_string_append_printf(text, "found %u %srisk%s: ", failed, new, plural_ending(failed));
    else if (*reasons != '\0')
        g_string_append_printf(text, "cannot decide, because %s", reasons);
    else
        g_string_append_printf(
            text, "found no %srisk%s", new,
            field_is(subject->result, "imported.nodes_guessed", "true") ? " with the assumed number of nodes" : "");
    for (guint i = 0; i < shown && (failure = field_item(gate, "failed", i)) != NULL; i++) {
        g_autofree char *words = gate_failure_words(failure);
        g_string_append_printf(text, "%s%s", i > 0 ? "; " : "", words);
    }
    if (shown < failed)
        g_string_append_printf(text, "; and %u more", failed - shown);
    if (field_number(gate, "known") > 0)
        g_string_append_printf(text, ". The baseline permits %s more", field_text(gate, "known"));
    judged_add(subject, result_outcome(gate), text->str);
    report_case(subject->report, result_outcome(gate), text->str, "gate");
}

/* ---- mistakes ---- */

/* With many mistakes, the conclusion has the first one of each kind. */
static void mistakes_answers_add(const struct subject *subject)
{
    guint count = field_count(subject->result, "mistakes");
    bool each = count <= STATEMENTS_MAX;
    for (guint first = 0, end; first < count; first = end) {
        struct json_object *mistake = field_item(subject->result, "mistakes", first);
        for (end = first + 1; !each && end < count; end++)
            if (!field_is(field_item(subject->result, "mistakes", end), "kind", field_text(mistake, "kind")))
                break;
        g_autofree char *more = g_strdup_printf(" (%u more of this kind)", end - first - 1);
        const char *place = field_text(mistake, "place"), *text = field_text(mistake, "text");
        struct page_block *block = leading(report_add(
            subject->report, BLOCK_ANSWER, "Misconfiguration%s%s%s: %s. To correct it, %s.",
            *place != '\0' ? " in " : "", place, end - first > 1 ? more : "", text, field_text(mistake, "remedy")));
        block->severity = field_is(mistake, "kind", "dead_end") ? SEVERITY_LOST : SEVERITY_NONE;
    }
}

static void mistakes_add(const struct subject *subject)
{
    struct json_object *mistake;
    if (field_count(subject->result, "mistakes") <= STATEMENTS_MAX)
        return;
    report_add(subject->report, BLOCK_SECTION, "Misconfigurations")->page_only = !subject->wishes.all;
    struct page_table *table = report_table(subject->report, "Misconfigurations.", "k:place|t:problem|t:fix");
    for (guint i = 0; (mistake = field_item(subject->result, "mistakes", i)) != NULL; i++) {
        cell_add(table, field_text(mistake, "place"));
        cell_add(table, field_text(mistake, "text"));
        cell_add(table, field_text(mistake, "remedy"));
    }
}

/* ---- risks ---- */

static void harms_answers_add(const struct subject *subject, const struct audit_figures *audit)
{
    for (const struct audit_harm *harm = audit_harms; harm < audit_harms + AUDIT_HARMS; harm++) {
        struct audit_tally tally = audit_tally(audit, SIDE_NOW, harm);
        if (tally.queue == NULL && harm == audit_harms)
            report_add(subject->report, BLOCK_ANSWER, "No queue lost a message in these runs.");
        if (tally.queue == NULL)
            continue;
        g_autofree char *some =
            g_strdup_printf("%u of %u queue%s", tally.queues, audit->queues, plural_ending(audit->queues));
        g_autofree char *worst = figure_words(tally.worst, harm);
        g_autofree char *harmed = harm == audit_harms
                                      ? g_strconcat(some, " lost messages", NULL)
                                      : g_strconcat(harm_kind_named(harm->key)->sentence, " in ", some, NULL);
        report_harm(subject->report, audit_severity(harm), "%s, at worst %s in %s (%s).", harmed, worst, tally.queue,
                    tally.failure);
    }
}

/* A result with a tolerated outage is not green either. */
static void uncounted_answer_add(const struct subject *subject, const struct audit_figures *audit)
{
    bool found[FIGURE_RISK + 1] = {false}, outage = false, letters = false;
    for (guint i = 0; i < audit->rows->len; i++) {
        for (guint at = 0; at < audit->failures->len * AUDIT_HARMS; at++) {
            struct audit_figure figure = audit_row(audit, i)->figures[SIDE_NOW][at / AUDIT_HARMS][at % AUDIT_HARMS];
            bool of_publishes = &audit_harms[at % AUDIT_HARMS] == audit_harm_named("publish_outage");
            if (of_publishes && figure.finding == FIGURE_ASSUMED)
                letters = true;
            else
                found[figure.finding] |= figure.value > 0;
            outage |= figure.value > 0 && audit_harms[at % AUDIT_HARMS].unit == MEASURE_SECONDS;
        }
    }
    g_autofree char *tolerated = value_words(MEASURE_SECONDS, field_number(subject->result, "tolerated_outage"));
    report_harm(subject->report, outage ? SEVERITY_UNAVAILABLE : SEVERITY_NONE,
                "Not counted as risks: outages up to %s%s%s%s.", tolerated,
                found[FIGURE_ONLY_NODE] ? "; outages that only reflect the single node's downtime"
                : found[FIGURE_FAULT]   ? "; outages that only reflect the length of an alarm or a power loss"
                                        : "",
                found[FIGURE_ASSUMED] ? "; duplicates and hanging consumers, where crashq assumes their settings" : "",
                letters ? "; publish outages of dead-letter queues, to which no client publishes" : "");
}

/* ---- the rest ---- */

/* The failures in which a clause of the evidence holds. */
static GPtrArray *clause_owners(struct json_object *failures, const char *clause)
{
    GPtrArray *owners = g_ptr_array_new();
    struct json_object *item;
    for (guint i = 0; (item = field_item(failures, "", i)) != NULL; i++)
        if (!field_is(item, "name", "none") && strstr(field_text(item, "evidence"), clause) != NULL)
            g_ptr_array_add(owners, (char *)field_text(item, "name"));
    return owners;
}

/* One line for all failures. It lacks the lists of keys and rules, which the table of the evidence has. */
static void evidence_add(const struct subject *subject, const struct audit_figures *audit)
{
    struct json_object *failures = field(subject->result, "failures"), *item;
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GString) line = g_string_new(NULL);
    for (guint i = 0; (item = field_item(failures, "", i)) != NULL; i++) {
        g_auto(GStrv) clauses = g_strsplit(field_text(item, "short_evidence"), "; ", -1);
        for (char **clause = clauses; *clause != NULL && !field_is(item, "name", "none"); clause++) {
            if (!g_hash_table_add(told, g_strdup(*clause)))
                continue;
            g_autoptr(GPtrArray) owners = clause_owners(failures, *clause);
            g_autofree char *names = list_words(owners);
            g_string_append_printf(line, "%s%s", line->len > 0 ? "; " : "", *clause);
            if (owners->len + 1 < audit->failures->len)
                g_string_append_printf(line, " (%s)", names);
        }
    }
    if (line->len > 0)
        report_labelled(subject->report, BLOCK_ANSWER, "evidence", "%s", line->str);
}

static void notes_add(const struct subject *subject)
{
    struct report *report = subject->report;
    guint count = field_count(subject->result, "notes");
    guint shown = subject->wishes.all || count <= NOTES_SHOWN_MAX ? count : NOTES_SHOWN_MAX - 1;
    report_add(report, BLOCK_SECTION, "Limits of this audit");
    struct page_table *table = report_table(report, "", "t:notes");
    for (guint i = 0; i < shown; i++)
        cell_add(table, field_text(field_item(subject->result, "notes", i), ""));
    if (shown == count)
        return;
    cell_take(table, g_strdup_printf("and %u more, which 'crashq audit --all' prints", count - shown));
    report_add(report, BLOCK_FOLDED, "Further notes");
    table = report_table(report, "", "t:notes");
    for (guint i = shown; i < count; i++)
        cell_add(table, field_text(field_item(subject->result, "notes", i), ""));
}

static void failures_add(const struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *item;
    report_add(report, BLOCK_SECTION, "The failures")->detail = !subject->wishes.all;
    struct page_table *table = report_table(report, "", "k:failure|t:what happens");
    for (guint i = 0; (item = field_item(subject->result, "failures", i)) != NULL; i++) {
        if (!field_is(item, "simulated", "true")) {
            report_case(report, OUTCOME_SKIPPED, "not simulated", "failure %s", field_text(item, "name"));
        } else if (!field_is(item, "name", "none")) {
            cell_add(table, field_text(item, "name"));
            cell_add(table, field_text(item, "description"));
        }
    }
    report_add(report, subject->wishes.verbose ? BLOCK_SECTION : BLOCK_FOLDED, "The evidence for each failure");
    table = report_table(report, "", "k:failure|t:evidence");
    for (guint i = 0; (item = field_item(subject->result, "failures", i)) != NULL; i++) {
        if (field(item, "evidence") == NULL)
            continue;
        cell_add(table, field_text(item, "name"));
        cell_add(table, field_text(item, "evidence"));
    }
}

static void answers_add(const struct subject *subject, const struct audit_figures *audit)
{
    struct json_object *result = subject->result;
    const char *note = field_text(field_item(result, "notes", 0), "");
    version_answer_add(subject, audit);
    gate_answer_add(subject);
    limits_answers_add(subject);
    mistakes_answers_add(subject);
    harms_answers_add(subject, audit);
    uncounted_answer_add(subject, audit);
    audit_alerts_answer_add(subject);
    audit_plan_answer_add(subject, audit);
    audit_withheld_answers_add(subject);
    if (field_is(result, "plan_interrupted", "true"))
        report_add(subject->report, BLOCK_ANSWER, "%s.", note);
    if (field_count(result, "risks") > 0 && result_outcome(result) == OUTCOME_HELD && field(result, "gate") == NULL)
        report_add(subject->report, BLOCK_ANSWER, "Risks fail the audit only with --fail-on or --baseline.");
    evidence_add(subject, audit);
}

static GString *options_append(const struct subject *subject, GString *line)
{
    g_autofree char *harms = texts_words(field(subject->result, "gate.fail_on"), G_MAXUINT);
    g_autoptr(GString) list = g_string_new(harms);
    g_string_replace(list, "; ", ",", 0);
    if (list->len > 0 && !field_is(subject->result, "gate.baseline", "true"))
        command_add(line, "--fail-on", list->str);
    return g_string_append(line, field_is(subject->result, "planned", "false") ? " --no-plan" : "");
}

/* The stored scenario does not repeat the audit of imported files: it has no policies, and its clients look real. */
static void repetition_add(const struct subject *subject)
{
    struct json_object *words = field(subject->result, "imported.arguments");
    if (words == NULL) {
        repeat_add(subject, options_append(subject, command_begin(subject, "audit", subject_variant(subject))));
        return;
    }
    g_autoptr(GString) line = g_string_new("crashq audit");
    for (guint i = 0; i < field_count(words, ""); i++)
        command_add(line, "", field_text(field_item(words, "", i), ""));
    command_add(line, "--seed", field_text(subject->result, "seed"));
    command_add(line, "--runs", field_text(subject->result, "runs"));
    report_add(subject->report, BLOCK_SECTION, "Repeat it")->page_only = true;
    report_add(subject->report, BLOCK_TEXT,
               "With the same files, and crashq %s:", field_text(subject->result, "crashq"));
    if (subject->directory != NULL)
        report_labelled(subject->report, BLOCK_CODE, "repeat", "%s", options_append(subject, line)->str)->detail = true;
}

void report_of_audit(struct subject *subject)
{
    struct audit_figures audit = audit_figures_read(subject);
    double nodes = field_number(subject->result, "nodes");
    origin_add(subject, "%s",
               field(subject->result, "profile") != NULL ? field_text(subject->result, "profile") : "no profile");
    if (!isnan(nodes))
        origin_add(subject, "%.0f node%s%s", nodes, plural_ending(nodes),
                   field_is(subject->result, "imported.nodes_guessed", "true") ? " (assumed)" : "");
    answers_add(subject, &audit);
    audit_grids_add(subject, &audit);
    audit_plan_add(subject, &audit);
    mistakes_add(subject);
    audit_tables_add(subject, &audit);
    audit_alerts_add(subject);
    notes_add(subject);
    audit_risks_add(subject);
    failures_add(subject);
    repetition_add(subject);
    audit_figures_clear(&audit);
}
