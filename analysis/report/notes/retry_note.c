/* Turns the field `unused_attempts` of a result into a note. A comparison or a sweep has it
 * once, for the first configuration with the field. */
#include "analysis/report/notes/retry_note.h"

#include "analysis/report/internal.h"
#include "analysis/result/scorecard/scorecard.h"

/* Returns NULL if no configuration has the field. *ret_where is "", or names the configuration. */
static struct json_object *first_field(const struct subject *subject, const char *name, char **ret_where)
{
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, result_entries_key(subject->result)));
    for (guint i = 0; i < entries->len; i++) {
        if (field(entries->pdata[i], name) == NULL)
            continue;
        g_autofree char *words = entry_words(entries, entries->pdata[i]);
        *ret_where = g_strconcat(" with ", words, NULL);
        return field(entries->pdata[i], name);
    }
    *ret_where = g_strdup("");
    return field(subject->result, name);
}

void retry_notes_add(const struct subject *subject)
{
    g_autofree char *where = NULL;
    struct json_object *unused = first_field(subject, "unused_attempts", &where);
    if (unused == NULL)
        return;
    g_autofree char *outage = rounded_words(MEASURE_SECONDS, field_number(unused, "outage"));
    report_labelled(
        subject->report, BLOCK_ANSWER, "note",
        "Producer %s gave up no message in an outage of %s%s, because its client counts only sends as attempts. "
        "To limit the wait, set 'deadline'.",
        field_text(unused, "producer"), outage, where);
}
