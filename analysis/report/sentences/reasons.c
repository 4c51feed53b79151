/* Writes the clauses with which a report explains a verdict, an outage, a loss or duplicates. It reads the
 * expectations, the broken guarantees (promises) and the member `reasons` of one configuration (entry) in
 * result.json. */
#include "analysis/report/sentences/reasons.h"

#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/loss_gaps.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/measure_traits.h"

/* ---- the verdict ---- */

static GString *clause_begin(GString *text)
{
    return g_string_append(text, text->len > 0 ? "\n" : "");
}

static void seed_append(GString *text, struct json_object *entry, struct json_object *failure)
{
    if (fmax(field_number(entry, "runs"), field_number(entry, "struck.of_runs")) > 1 && field(failure, "seed") != NULL)
        g_string_append_printf(text, " in seed %s", field_text(failure, "seed"));
}

/* A time or a share gets the digits of the scorecard. */
static char *short_value_words(struct json_object *entry, struct json_object *expectation)
{
    enum measure_unit unit = measure_unit_at(field_text(expectation, "measure"));
    double actual = field_number(expectation, "actual");
    g_autofree char *got = g_strdup(field_text(expectation, "got")), *precise = value_words_precise(unit, actual);
    g_autofree char *rounded = entry_amount_words(entry, unit, actual);
    if ((unit != MEASURE_SECONDS && unit != MEASURE_SHARE) || isnan(field_number(expectation, "limit")) ||
        !g_str_has_prefix(got, precise) || field(expectation, "half_width") != NULL)
        return g_steal_pointer(&got);
    return g_strconcat(rounded, got + strlen(precise), NULL);
}

/* The text of an expectation is its measure, as the user named it, and then its condition. */
static void failed_append(GString *text, struct json_object *entry, struct json_object *expectation)
{
    const char *written = field_text(expectation, "text"), *condition = written + written_measure_length(written);
    g_autofree char *got = short_value_words(entry, expectation);
    g_string_append_printf(text, "%.*s: %s", (int)(condition - written), written, got);
    if (measure_is(field_text(expectation, "measure"), "messages.**") && got[strspn(got, G_CSET_DIGITS)] == '\0')
        g_string_append_printf(text, " message%s", plural_ending(field_number(expectation, "actual")));
    seed_append(text, entry, expectation);
    const char *wanted = condition + strspn(condition, " :=");
    bool is_one_value = g_str_has_prefix(condition, " = ") && strstr(wanted, "..") == NULL;
    bool is_exact = is_one_value && g_ascii_strtod(wanted, NULL) > 0; /* it may be meant as a limit */
    g_string_append_printf(text, ", expected %s%s", is_exact ? "exactly " : "", wanted);
    double failed = field_number(expectation, "failed_runs"), runs = field_number(entry, "runs");
    if (failed > 0 && runs > 1)
        g_string_append_printf(text, " (%.0f of %.0f runs failed%s)", failed, runs,
                               failed > 1 ? ", and this is the worst" : "");
}

static void failures_append(GString *text, struct json_object *entry)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(entry, "broken", i)) != NULL; i++) {
        if (!field_is(item, "violation", "true"))
            continue;
        g_string_append_printf(clause_begin(text), "the %s guarantee was violated", field_text(item, "property"));
        seed_append(text, entry, item);
    }
    if ((item = field(entry, "model_assertion")) != NULL) {
        g_string_append(clause_begin(text), field_text(item, "text"));
        seed_append(text, entry, item);
    }
    for (guint i = 0; (item = field_item(entry, "expectations", i)) != NULL; i++)
        if (expectation_outcome(item) == OUTCOME_FAILED)
            failed_append(clause_begin(text), entry, item);
}

/* program_failures_add() gives the reasons that concern a real program. */
static void caveats_append(GString *text, struct json_object *entry)
{
    const char *vacuous = field_text(entry, "vacuous");
    if (!g_str_has_prefix(field_text(field_item(entry, "program.undecided", 0), ""), vacuous))
        g_string_append(text, vacuous);
    struct json_object *item;
    for (guint i = 0; (item = field_item(entry, "expectations", i)) != NULL; i++)
        if (expectation_outcome(item) == OUTCOME_UNTESTED) {
            g_autofree char *untested = g_strdup_printf("'%s' was not tested", field_text(item, "text"));
            const char *because = strstr(field_text(item, "got"), ", because ");
            if (field(item, "why") == NULL && because != NULL && g_str_equal(text->str, untested))
                g_string_append(text, because);
            else if (field(item, "why") == NULL && field(item, "got") != NULL) /* then its value has the reason */
                g_string_append_printf(clause_begin(text), "%.*s: %s", (int)strcspn(field_text(item, "text"), " :"),
                                       field_text(item, "text"), field_text(item, "got"));
            return;
        }
}

/* A scaled run can never pass a limit on a count, so its first reason must not hide the other expectations. */
static void other_expectations_append(GString *text, struct json_object *entry)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(entry, "expectations", i)) != NULL; i++) {
        g_autofree char *quoted = g_strdup_printf("'%s'", field_text(item, "text"));
        if (field_is(item, "held", "true"))
            g_string_append_printf(clause_begin(text), "%s passed", quoted);
        else if (field(item, "why") != NULL && strstr(text->str, quoted) == NULL)
            g_string_append_printf(clause_begin(text), "%s is undecided too: %s", quoted, field_text(item, "why"));
    }
}

#define WINDOWED_SHARE "only waits beyond 'measures.deadline'; 'availability' counts each outage"
#define WINDOWED_OUTAGE "only waits beyond 'measures.deadline'; 'max-outage' counts each outage"

/* A narrow measure states its scope if the wider one would not have passed. */
static const struct scope {
    const char *measures, *wider, *words; /* the first has patterns for path_matches() */
} scopes[] = {
    {"messages.lost_total", "scorecard.lost.value", "apart from losses that another expectation permits"},
    {"messages.lost", "scorecard.lost.value", "only between confirm and delivery; 'lost' counts all losses"},
    {"messages.expired", "messages.removed.ttl", "only for good; 'messages.removed.ttl' counts each expiry"},
    {"messages.reordered", "messages.reordered_completion", "only at delivery; see 'messages.reordered_completion'"},
    {"outage.delivery.longest|total", "outage.processing",
     "only until a first delivery; 'max-outage' counts each wait"},
    {"availability.publish.requests|time|windowed.**", "availability.publish.uptime", WINDOWED_SHARE},
    {"availability.delivery.requests|time|windowed.**", "availability.delivery.uptime", WINDOWED_SHARE},
    {"availability.publish.max_outage", "outage.publish.longest", WINDOWED_OUTAGE},
    {"availability.delivery.max_outage", "outage.processing", WINDOWED_OUTAGE},
};

static void passes_append(GString *text, struct json_object *entry)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(entry, "expectations", i)) != NULL; i++) {
        if (!field_is(item, "held", "true"))
            continue;
        g_string_append(clause_begin(text), field_text(item, "text"));
        if (field(item, "evidence_runs") != NULL)
            g_string_append_printf(text, " (no loss in %s runs in which a fault met messages, but no guarantee)",
                                   field_text(item, "evidence_runs"));
        double limit = field_number(item, "limit"), actual = field_number(item, "actual");
        for (const struct scope *scope = scopes; scope < scopes + G_N_ELEMENTS(scopes); scope++) {
            double wider = field_number(entry, scope->wider);
            bool fails = measure_has(scope->wider, TRAIT_SUCCESS) ? actual >= limit && wider < limit
                                                                  : actual <= limit && wider > limit;
            if (fails && path_matches(field_text(item, "measure"), scope->measures))
                g_string_append_printf(text, " (%s)", scope->words);
        }
    }
}

char **verdict_reasons(struct json_object *entry)
{
    g_autoptr(GString) text = g_string_new(NULL);
    if (result_outcome(entry) == OUTCOME_HELD)
        passes_append(text, entry);
    else if (result_outcome(entry) == OUTCOME_UNTESTED)
        caveats_append(text, entry);
    else
        failures_append(text, entry);
    if (result_outcome(entry) == OUTCOME_UNTESTED && field(entry, "scale") != NULL)
        other_expectations_append(text, entry);
    return g_strsplit(text->str, "\n", -1);
}

char *verdict_reason(struct json_object *entry)
{
    g_auto(GStrv) reasons = verdict_reasons(entry);
    return *reasons != NULL ? g_strjoinv("; ", reasons) : NULL;
}

/* ---- harm ---- */

struct json_object *entry_summary(struct json_object *entry)
{
    return field(entry, "summary") != NULL ? field(entry, "summary") : entry;
}

/* It rounds the ends of the parts to the last digit of their sum, so that the parts add up. */
char *failover_parts_words(struct json_object *entry)
{
    static const char *const parts[][2] = {{"detection", "to detect the failure"},
                                           {"election", "to get a new leader"},
                                           {"resumption", "for the producers to resume"}};
    struct json_object *failover = field(entry_summary(entry), "reasons.failover");
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    double whole = 0, end = 0, told = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++)
        whole += field_number(failover, parts[i][0]);
    if (!(whole > 0))
        return NULL;
    double digit = pow(10, floor(log10(whole)) - 1);
    struct unit_scale scale = unit_scale_of(MEASURE_SECONDS, whole);
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        end += field_number(failover, parts[i][0]);
        double digits = round(end / digit) - told;
        told += digits;
        if (digits > 0)
            g_ptr_array_add(words, g_strdup_printf("%g %s %s", digits * digit * scale.factor, scale.name, parts[i][1]));
    }
    return list_words(words);
}

char *loss_reason_words(struct json_object *entry)
{
    for (enum loss_gap gap = 0; gap < GAP_UNKNOWN; gap++)
        if (field_is(entry_summary(entry), "reasons.loss", loss_gaps[gap].key))
            return g_strdup(loss_gaps[gap].words);
    return NULL;
}

static char *stored_reason_words(struct json_object *entry, const char *path)
{
    static const char *const reasons[][2] = {
        {"no-dedupe", "each replica delivers a copy, and the consumers' 'dedupe' is off"},
        {"private-dedupe", "each replica delivers a copy, and workers do not share their memory ('dedupe.shared')"},
        {"deposed", "a leader that was still running was replaced"},
        {"redelivered", "a consumer lost its connection before it had acknowledged processed messages"},
        {"uncommitted", "the group read the messages since its last automatic commit again ('commit-interval')"},
        {"old-offsets", "the promoted site resumed from the offsets that were last mirrored ('standby.offsets')"},
        {"mirrored-commit", "the promoted site resumed from the last commit that was mirrored"},
        {"unmirrored-progress", "the promoted site did not know what the workers had finished last"},
        {"promotion", "the standby site serves only after it has been promoted"},
        {"retry-timeout", "the producer resent messages whose confirms took longer than 'retry.timeout'"},
        {"resent", "a producer resent its unconfirmed messages after losing its connection"},
        {"no-majority", "too many nodes were down or cut off to form a majority"},
        {"min-in-sync", "fewer replicas were in sync than 'min-in-sync' demands, so the leader accepted no publishes"},
        {"follower", "confirms waited for a follower that had stopped ('confirm-after: all')"},
        {"false-suspicion", "failure detectors deposed a healthy leader"}};
    for (size_t i = 0; i < G_N_ELEMENTS(reasons); i++)
        if (field_is(entry_summary(entry), path, reasons[i][0]))
            return g_strdup(reasons[i][1]);
    return NULL;
}

char *duplicate_reason_words(struct json_object *entry)
{
    return stored_reason_words(entry, "reasons.duplicates");
}

char *publishing_reason_words(struct json_object *entry)
{
    return stored_reason_words(entry, "reasons.publishing");
}

void detector_note_add(struct report *report, struct json_object *result)
{
    const char *entries = result_entries_key(result);
    bool bypassed = field(entry_summary(result), "reasons.detector") != NULL;
    for (guint i = 0; i < field_count(result, entries); i++)
        bypassed |= field(field_item(result, entries, i), "reasons.detector") != NULL;
    if (bypassed)
        report_labelled(report, BLOCK_ANSWER, "note",
                        "A kill closes connections, so it bypasses heartbeats. To test them, use 'power-off'.");
}

bool outage_was_slow(struct json_object *entry, enum score_id row)
{
    return row == SCORE_DELIVERY_OUTAGE && field_is(entry_summary(entry), "reasons.delivery", "backlog");
}
