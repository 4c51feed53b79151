/* The chapter of `crashq tune`. */
#include "analysis/report/conclusion.h"
#include "analysis/report/parts.h"

static void winner_add(const struct subject *subject, struct json_object *winner, const char *path)
{
    struct json_object *change;
    chapter_add(subject->chapter, BLOCK_SECTION, "The best candidate");
    struct page_table *table = chapter_table(subject->chapter, "Its settings.", "t:setting|k:before|k:candidate");
    for (guint i = 0; (change = field_item(winner, "changes", i)) != NULL; i++) {
        cell_add(table, field_text(change, "path"));
        cell_add(table, field(change, "from") != NULL ? field_text(change, "from") : "not set");
        cell_add(table, field_text(change, "to"));
        if (field(change, "broker") == NULL)
            continue;
        chapter_add(subject->chapter, BLOCK_TEXT, "%s in the real broker:", field_text(change, "path"));
        chapter_add(subject->chapter, BLOCK_CODE, "%s", field_text(change, "broker"));
    }
    table = chapter_table(subject->chapter, "The winner on fresh seeds, with 95 % confidence intervals.",
                          "t:measure|n:before|n:winner|n:difference");
    cell_take(table, measure_name(path));
    cell_take(table, interval_words(path, field_interval(winner, "before"), false));
    cell_take(table, interval_words(path, field_interval(winner, "confirmed"), false));
    cell_take(table, interval_words(path, field_interval(winner, "difference"), true));
}

static void candidates_add(const struct subject *subject, const char *path)
{
    struct json_object *candidate;
    g_autofree char *definition = measure_definition(path);
    g_autofree char *caption = g_strdup_printf("Candidates, the best first. The value is %s: %s.", path, definition);
    chapter_add(subject->chapter, BLOCK_SECTION, "Candidates");
    struct page_table *table = chapter_table(subject->chapter, caption, "t:settings|t:outcome|n:runs|n:value");
    for (guint i = 0; (candidate = field_item(subject->result, "candidates", i)) != NULL; i++) {
        const char *reason = field_text(candidate, "reason");
        cell_take(table, sweep_setting(candidate, NULL));
        cell_take(table, g_strconcat(field_text(candidate, "outcome"), *reason != '\0' ? "\n" : "", reason, NULL));
        cell_add(table, field_text(candidate, "runs"));
        cell_take(table, interval_words(path, field_interval(candidate, "interval"), false));
    }
    chapter_add(subject->chapter, BLOCK_NOTE, "The search used %s runs; a full sweep needs %s.",
                field_text(subject->result, "tune.runs_used"), field_text(subject->result, "tune.runs_of_sweep"));
}

void chapter_of_tuning(struct subject *subject)
{
    const char *path = field_text(subject->result, "tune.measure");
    answers_copy(subject, "tune.conclusion", "");
    if (field(subject->result, "winner") != NULL)
        winner_add(subject, field(subject->result, "winner"), path);
    candidates_add(subject, path);
    GString *line = command_begin(subject, "tune", field_text(subject->result, "variant"));
    command_add(line, field_is(subject->result, "tune.goal", "maximize") ? "--maximize" : "--minimize", path);
    repeat_add(subject, line);
}
