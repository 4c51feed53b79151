/* Turns the fields `unused_attempts` and `resends_in_order` of a result into notes. A comparison or a sweep has each
 * note once, for the first configuration with the field. */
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

static void attempts_note_add(const struct subject *subject)
{
    g_autofree char *where = NULL;
    struct json_object *unused = first_field(subject, "unused_attempts", &where);
    if (unused == NULL)
        return;
    g_autofree char *outage = rounded_words(MEASURE_SECONDS, field_number(unused, "outage"));
    report_labelled(subject->report, BLOCK_ANSWER, "note",
                    "Producer %s gave up no message in an outage of %s%s, because 'retry.attempts' counts only sends. "
                    "To limit the wait, set 'deadline'.",
                    field_text(unused, "producer"), outage, where);
}

static void order_note_add(const struct subject *subject)
{
    g_autofree char *where = NULL;
    struct json_object *producer = first_field(subject, "resends_in_order", &where);
    if (producer != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Simulated producers resend in order, but a real client that retries each send separately can "
                        "reorder the messages of producer %s%s.",
                        field_text(producer, ""), where);
}

void retry_notes_add(const struct subject *subject)
{
    attempts_note_add(subject);
    order_note_add(subject);
}
