/* See majority_note.h. */
#include "analysis/report/notes/majority_note.h"

#include "analysis/report/internal.h"
#include "analysis/report/sentences/reasons.h"
#include "models/base/limits.h"

bool majority_note_add(struct report *report, struct json_object *entry, const char *name)
{
    struct json_object *majority = field(entry_summary(entry), "reasons.majority");
    double voters = field_number(majority, "voters"), connected = field_number(majority, "connected");
    if (!(connected > 0)) /* if all nodes fail, more of them would not help */
        return false;
    bool is_passive = field_is(majority, "replication", "passive");
    bool is_active = field_is(majority, "replication", "active");
    const char *noun = is_passive ? "nodes" : "replicas";
    double failed = voters - connected, needed = 2 * failed + 1;
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, name != NULL ? "With %s, only" : "Only", name);
    g_string_append_printf(text, " %.0f of %.0f %s remained, and the queue needs %d.", connected, voters, noun,
                           (int)voters / 2 + 1);
    if (needed <= (is_active ? ACTIVE_REPLICAS_MAX : REPLICAS_MAX))
        g_string_append_printf(text, " It takes %.0f %s to survive the loss of %.0f.", needed, noun, failed);
    if (is_passive)
        g_string_append(text, " 'cluster.partition-handling: ignore' needs no majority, but risks split brain.");
    if (is_active)
        g_string_append(text, " 'confirm-after: one' needs no majority, but confirms a single copy.");
    report_labelled(report, BLOCK_ANSWER, "note", "%s", text->str);
    return true;
}
