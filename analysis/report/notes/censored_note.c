/* Writes the note of a report that some values are only bounds (censored), because the run ended too early. An entry is
 * one configuration in result.json, and its member `cut` has the reason. */
#include "analysis/report/notes/censored_note.h"

#include "analysis/text/measure_traits.h"

bool entry_harm_is_censored(struct json_object *entry)
{
    return field(entry, "cut") != NULL && !measure_has(field_text(entry, "cut.measure"), TRAIT_LATENCY);
}

char *entry_censored_words(struct json_object *entry)
{
    if (field(entry, "cut") == NULL)
        return NULL;
    const char *advice = field_text(entry, "cut.advice");
    if (field(entry, "reasons.capacity") != NULL && field_is(entry, "cut.measure", "outage.delivery.longest"))
        advice = "At this average load, the consumers never catch up";
    if (field_is(entry, "reasons.majority.permanent", "true"))
        advice = "Without a majority, a longer run would not recover either";
    return g_strdup_printf("Some %s are only bounds, because %s%s%s.",
                           entry_harm_is_censored(entry) ? "values" : "latencies", field_text(entry, "cut.why"),
                           *advice != '\0' ? ". " : "", advice);
}
