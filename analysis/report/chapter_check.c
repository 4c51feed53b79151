/* The chapter of `crashq check`. */
#include "analysis/report/parts.h"

static void trace_add(const struct subject *subject, struct json_object *trace, bool violation)
{
    struct chapter *chapter = subject->chapter;
    const char *property = field_text(trace, "property");
    guint count = field_count(trace, "actions"), first = count > TABLE_ROWS_MAX ? count - TABLE_ROWS_MAX : 0;
    g_auto(GStrv) events = subject->wishes.retell->actions(subject, trace);
    chapter_add(chapter, BLOCK_ANSWER, "The property %s can break, after %u actions. %s", property, count,
                violation ? "This is a violation."
                          : "This is a finding, because the configuration does not promise it there.");
    chapter_add(chapter, BLOCK_SECTION, "How %s breaks", property);
    struct page_table *table =
        chapter_table(chapter, "The counterexample.", events != NULL ? "n:step|k:action|t:events" : "n:step|t:action");
    for (guint i = first; i < count; i++) {
        cell_take(table, g_strdup_printf("%u", i + 1));
        cell_add(table, field_text(field_item(trace, "actions", i), ""));
        if (events != NULL)
            cell_add(table, events[i]);
        row_mark(table, i + 1 == count);
    }
    if (events == NULL)
        chapter_add(chapter, BLOCK_NOTE,
                    "These are the stored actions. Their events are left out, because crashq %s "
                    "does not reach the stored state with them.",
                    CRASHQ_VERSION);
}

/* Format 1 has one trace. */
static void traces_add(const struct subject *subject)
{
    struct json_object *trace = field(subject->result, "trace");
    if (field(subject->result, "traces") == NULL && trace != NULL)
        trace_add(subject, trace, field_is(subject->result, "verdict", "violated"));
    for (int violations = 1; violations >= 0; violations--)
        for (guint i = 0; (trace = field_item(subject->result, "traces", i)) != NULL; i++)
            if (field_is(trace, "violation", "true") == violations)
                trace_add(subject, trace, violations);
}

static void coverage_add(const struct subject *subject)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *round;
    chapter_add(chapter, BLOCK_SECTION, "Coverage");
    struct page_table *table = chapter_table(
        chapter,
        "Finished rounds. Each tries its faults at every moment. With check.reduced, an action out of order "
        "after the last fault concerns the same node or client as the usual one.",
        "n:faults|n:actions out of order|k:disks|n:states");
    for (guint i = 0; (round = field_item(subject->result, "covered", i)) != NULL; i++) {
        cell_add(table, field_text(round, "faults"));
        cell_add(table, field_text(round, "reorderings"));
        cell_add(table, field_is(round, "slow_disks", "true") ? "slow" : "usual");
        cell_add(table, field_text(round, "states"));
    }
    struct json_object *bounds = field(subject->result, "bounds");
    g_autoptr(GPtrArray) keys = field_keys(bounds, "");
    g_autoptr(GString) text = g_string_new(NULL);
    for (guint i = 0; i < keys->len; i++) {
        const char *key = keys->pdata[i];
        bool alias =
            field(bounds, "kills") != NULL && (g_str_equal(key, "crashes") || g_str_equal(key, "power_losses"));
        if (!alias)
            g_string_append_printf(text, "%s%s: %s", text->len > 0 ? ", " : "", key, field_text(bounds, key));
    }
    chapter_add(chapter, BLOCK_TEXT, "The bounds of the search were %s.", text->str);
    properties_add(subject);
}

void chapter_of_check(struct subject *subject)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *result = subject->result;
    traces_add(subject);
    if (field_is(result, "verdict", "held"))
        chapter_add(chapter, BLOCK_ANSWER, "No promised property breaks in %s.",
                    field_is(result, "complete", "true") ? "any schedule within the bounds"
                                                         : "the covered schedules. Others are not ruled out");
    chapter_add(chapter, BLOCK_ANSWER, "The search visited %s states, with %s transitions.",
                field_text(result, "states"), field_text(result, "transitions"));
    if (field(result, "truncated_by") != NULL)
        chapter_add(chapter, BLOCK_ANSWER, "A limit ended the search early: %s.", field_text(result, "truncated_by"));
    if (field_count(result, "faults_left_out") > 0)
        chapter_add(chapter, BLOCK_ANSWER,
                    "The faults of the check come from its bounds. It did not apply the list of "
                    "faults in the scenario.");
    coverage_add(subject);
    repeat_add(subject, subject->source != NULL ? command_begin(subject, "check", subject_variant(subject))
                                                : g_string_new("crashq replay ."));
}
