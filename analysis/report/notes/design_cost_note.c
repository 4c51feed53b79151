/* See design_cost_note.h. A rerun has proven each of these causes (commands/study/explain/causes/design_costs.c). */
#include "analysis/report/notes/design_cost_note.h"

#include "analysis/report/internal.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/score_rows.h"

static char *seconds_words(struct json_object *cost, const char *name)
{
    return rounded_words(MEASURE_SECONDS, field_number(cost, name));
}

/* `where` is "", or names the configuration. */
static void notes_add(struct report *report, struct json_object *holder, const char *where, GHashTable *named)
{
    struct json_object *cost;
    for (guint i = 0; (cost = field_item(holder, "design_costs", i)) != NULL; i++) {
        if (!g_hash_table_add(named, g_strdup(field_text(cost, "key"))))
            continue;
        bool of_slowest = score_row_at(field_text(cost, "measure")) == &score_rows[SCORE_SLOWEST];
        g_autofree char *setting = seconds_words(cost, "setting"), *tried = seconds_words(cost, "tried");
        g_autofree char *with = seconds_words(cost, "value"), *without = seconds_words(cost, "without");
        report_labelled(report, BLOCK_ANSWER, "note",
                        "Jobs are delayed%s by the shared store that the workers of an active queue need. If its '%s' "
                        "is %s instead of %s, %s in seed %s falls from %s to %s.",
                        where, field_text(cost, "key"), tried, setting,
                        of_slowest ? "the longest latency" : "the p99 latency", field_text(cost, "seed"), with,
                        without);
    }
}

void design_cost_notes_add(const struct subject *subject)
{
    g_autoptr(GHashTable) named = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    notes_add(subject->report, subject->result, "", named);
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, result_entries_key(subject->result)));
    for (guint i = 0; i < entries->len; i++) {
        if (field(entries->pdata[i], "design_costs") == NULL)
            continue;
        g_autofree char *name = entry_words(entries, entries->pdata[i]), *where = g_strconcat(" with ", name, NULL);
        notes_add(subject->report, entries->pdata[i], where, named);
    }
}
