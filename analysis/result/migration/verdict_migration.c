/* Adds the verdicts to a result of release 0.5.0 or earlier, with the fields that a report needs to explain them. A
 * stored PASS that the result's own numbers contradict becomes UNSURE or FAIL. */
#include "analysis/result/migration/migration.h"

#include <json-c/json.h>

static void verdict_put(struct json_object *entry, enum outcome_kind outcome)
{
    member_put(entry, "verdict", json_object_new_string(outcome_rows[outcome].verdict));
}

/* A point of a sweep had its first failure only as a sentence. */
static void failure_migrate(struct json_object *point)
{
    g_auto(GStrv) parts =
        g_regex_split_simple("^(?:FAILED (.*?), got|VIOLATED promised property) (.*) \\(seed ([0-9]+)\\)$",
                             field_text(point, "failure"), G_REGEX_RAW, 0);
    if (g_strv_length(parts) < 4 || field(point, "broken") != NULL)
        return;
    const char *expectation = parts[1], *detail = parts[2], *seed = parts[3];
    struct json_object *failure = json_object_new_object();
    member_put(failure, "seed", json_object_new_uint64(g_ascii_strtoull(seed, NULL, 10)));
    if (*expectation != '\0') {
        member_put(failure, "text", json_object_new_string(expectation));
        member_put(failure, "got", json_object_new_string(detail));
        flag_put(failure, "tested");
    } else {
        member_put(failure, "property", json_object_new_string(detail));
        flag_put(failure, "violation");
    }
    member_put(member_put(point, *expectation != '\0' ? "expectations" : "broken", json_object_new_array()), NULL,
               failure);
}

/* Earlier releases stored no verdict for a hunt. They also marked an untested expectation as held, even if it made the
 * run UNSURE. */
void verdict_migrate(struct json_object *result)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, "expectations", i)) != NULL; i++) {
        g_autofree char *reason = g_strdup_printf("'%s' was not tested", field_text(item, "text"));
        if (field_is(item, "held", "true") && g_str_has_suffix(field_text(result, "vacuous"), reason)) {
            json_object_object_add(item, "held", json_object_new_boolean(false));
            json_object_object_add(item, "tested", json_object_new_boolean(false));
        }
    }
    for (guint i = 0; (item = field_item(result, "points", i)) != NULL; i++)
        failure_migrate(item);
    if (result_kind(result) != RESULT_HUNT || field(result, "verdict") != NULL)
        return;
    bool ran = field_number(result, "runs") > 0 && field(result, "vacuous") == NULL;
    g_autoptr(GArray) judged = judgements_new();
    judgement_add(judged, ran ? OUTCOME_HELD : OUTCOME_UNTESTED, NULL, NULL);
    for (guint i = 0; (item = field_item(result, "causes", i)) != NULL; i++)
        judgement_add(judged, hunt_cause_outcome(field_text(item, "cause")), NULL, NULL);
    verdict_put(result, judgements_rank(judged)->outcome);
}

/* Why a passed expectation missed some harm, which only 0.5.0 lists. NULL: none did. The caller frees the text. */
static char *gap_words(struct json_object *entry)
{
    struct json_object *item =
        field_item(entry, field(entry, "summary") != NULL ? "summary.not_covered" : "not_covered", 0);
    if (item != NULL)
        return g_strdup_printf("'%s' did not count %s", field_text(item, "expectation"), field_text(item, "harm"));
    for (guint i = 0; (item = field_item(entry, "expectations", i)) != NULL; i++)
        if (field_is(item, "text", "messages.lost = 0") && field_number(entry, "scorecard.lost.value") > 0)
            return g_strdup("'messages.lost = 0' did not count these losses");
    return NULL;
}

void verdict_migrate_entry(struct json_object *result, struct json_object *entry, struct json_object *run)
{
    if (result_kind(result) == RESULT_COMPARISON && field(entry, "broken") == NULL) {
        member_copy(entry, "broken", run, "broken");
        member_copy(entry, "expectations", run, "expectations");
    }
    if (field(result, "runs") != NULL) /* with several runs, a reason names its seed */
        member_copy(entry, "runs", result, "runs");
    g_autofree char *gap = gap_words(entry);
    if (gap != NULL && result_outcome(entry) == OUTCOME_HELD) {
        verdict_put(entry, OUTCOME_UNTESTED);
        member_put(entry, "vacuous", json_object_new_string(gap));
    }
    /* These releases failed a comparison only for a failed expectation, and not for a violated guarantee. */
    if (result_outcome(entry) > result_outcome(result) && !field_is(entry, "verdict", LIVE_NOT_JUDGED))
        verdict_put(result, result_outcome(entry));
}
