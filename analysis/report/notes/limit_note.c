/* Turns the field `limits` of a result into notes. A comparison or a sweep names each limit once, with the
 * configuration that limits held back the longest. */
#include "analysis/report/notes/limit_note.h"

#include "analysis/report/internal.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/score_rows.h"

static const char *measure_noun(const char *path)
{
    static const char *const nouns[SCORE_ROWS] = {
        [SCORE_CONFIRM_MEDIAN] = "the median latency to confirm",
        [SCORE_CONFIRM_P99] = "the p99 latency to confirm",
        [SCORE_END_TO_END_MEDIAN] = "the median latency end to end",
        [SCORE_END_TO_END_P99] = "the p99 latency end to end",
        [SCORE_PUBLISH_OUTAGE] = "the longest publishing outage",
        [SCORE_DELIVERY_OUTAGE] = "the longest delivery outage",
    };
    const struct score_row *row = score_row_at(path);
    return row != NULL && nouns[row - score_rows] != NULL ? nouns[row - score_rows] : path;
}

/* `where` is "", or names the configuration. */
static void note_add(const struct subject *subject, struct json_object *limit, const char *where)
{
    g_autofree char *held = rounded_words(MEASURE_SECONDS, field_number(limit, "held"));
    if (field(limit, "artefact") != NULL) {
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Latencies and outages may be too long%s: %s held messages back for %s.", where,
                        field_text(limit, "artefact"), held);
        return;
    }
    if (field(limit, "untested") != NULL) {
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "'%s' held messages back for %s%s, which may explain the latencies.", field_text(limit, "key"),
                        held, where);
        return;
    }
    g_autofree char *with = rounded_words(MEASURE_SECONDS, field_number(limit, "explains.value"));
    g_autofree char *without = rounded_words(MEASURE_SECONDS, field_number(limit, "explains.without"));
    report_labelled(subject->report, BLOCK_ANSWER, "note",
                    "'%s' held messages back for %s%s. Without this limit, %s in seed %s is %s instead of "
                    "%s.",
                    field_text(limit, "key"), held, where, measure_noun(field_text(limit, "explains.measure")),
                    field_text(limit, "explains.seed"), without, with);
}

static void notes_add(const struct subject *subject, struct json_object *holder, const char *where, GHashTable *named)
{
    struct json_object *limit;
    for (guint i = 0; (limit = field_item(holder, "limits", i)) != NULL; i++) {
        bool is_artefact = field(limit, "artefact") != NULL;
        const char *name = field_text(limit, is_artefact ? "artefact" : "key");
        bool matters = is_artefact || field(limit, "explains") != NULL || field(limit, "untested") != NULL;
        if (matters && g_hash_table_add(named, g_strdup(name)))
            note_add(subject, limit, where);
    }
}

static double held_longest(struct json_object *entry)
{
    double longest = 0;
    for (guint i = 0; i < field_count(entry, "limits"); i++)
        longest = MAX(longest, field_number(field_item(entry, "limits", i), "held"));
    return longest;
}

static gint most_held_first(gconstpointer a, gconstpointer b)
{
    double one = held_longest(*(struct json_object *const *)a), other = held_longest(*(struct json_object *const *)b);
    return (one < other) - (one > other);
}

/* Only a failure makes the reader look for a limit. */
static void partitions_note_add(const struct subject *subject, const GPtrArray *entries)
{
    const char *scanned = NULL;
    for (guint i = 0; i <= entries->len; i++) {
        struct json_object *holder = i < entries->len ? entries->pdata[i] : subject->result;
        if (field(holder, "partitions_scanned") != NULL)
            scanned = field_text(holder, "partitions_scanned");
    }
    if (scanned != NULL && (subject->wishes.verbose || result_outcome(subject->result) == OUTCOME_FAILED))
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "crashq looked for limits such as 'max-in-flight' only in the first %s partitions of a log.",
                        scanned);
}

void limit_notes_add(const struct subject *subject)
{
    g_autoptr(GHashTable) named = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    notes_add(subject, subject->result, "", named);
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, result_entries_key(subject->result)));
    g_autoptr(GPtrArray) sorted = g_ptr_array_copy(entries, NULL, NULL);
    g_ptr_array_sort(sorted, most_held_first);
    for (guint i = 0; i < sorted->len; i++) {
        if (field(sorted->pdata[i], "limits") == NULL)
            continue;
        g_autofree char *name = entry_words(entries, sorted->pdata[i]), *where = g_strconcat(" with ", name, NULL);
        notes_add(subject, sorted->pdata[i], where, named);
    }
    if (g_hash_table_size(named) == 0)
        partitions_note_add(subject, entries);
}
