/* Names the faults that caused a loss, an outage or other harm, for the sentences and tables of a report. A fault is a
 * cause only if a rerun without it, or the run itself, has proved that (`summary.proof` in result.json). */
#include "analysis/report/report.h"
#include "analysis/report/sentences/run_summary.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/fault_clause.h"
#include "analysis/text/loss_kinds.h"
#include "sim/scenario/profiles/setting_names.h"

#include <math.h>

#define HARMS "summary.proof.harms"
#define NO_FAULT "no fault"

static bool is_loss(struct json_object *harm)
{
    return field_is(harm, "of", "loss");
}

static bool is_outage(struct json_object *harm)
{
    return field_is(harm, "of", "publish") || field_is(harm, "of", "delivery");
}

static const char *harm_noun(struct json_object *harm)
{
    return is_loss(harm) ? "loss" : is_outage(harm) ? "outage" : "harm";
}

static bool is_proved(struct json_object *harm)
{
    return harm != NULL && !field_is(harm, "finding", "unproved");
}

/* Without a harmless fault, single messages can still take a little more or less time. */
static bool remains_whole(struct json_object *harm)
{
    return field_number(harm, "remaining") >= 0.99 * field_number(harm, "amount");
}

static char *amount_words(struct json_object *harm, const char *key)
{
    double amount = field_number(harm, key);
    return is_outage(harm) ? value_words(MEASURE_SECONDS, amount)
                           : g_strdup_printf("%.0f message%s", amount, plural_ending(amount));
}

/* ---- faults ---- */

static char *moment_words(double seconds)
{
    double steps = seconds < 1 ? 1000 : 10;
    return g_strdup_printf("at %.10g s", round(seconds * steps) / steps);
}

/* A fault without a known action is told by its name. */
char *injected_fault_words(struct json_object *fault)
{
    g_autofree char *time = moment_words(field_number(fault, "start"));
    const char *targets = field_text(fault, field(fault, "target_group") != NULL ? "target_group" : "targets");
    g_autofree char *clause = fault_clause(field_text(fault, "action"), targets);
    if (clause != NULL)
        return g_strconcat(clause, " ", time, NULL);
    return g_strdup_printf("the fault '%s' began %s",
                           field_text(fault, field(fault, "name") != NULL ? "name" : "fault"), time);
}

/* The words for each of the member `faults`. */
static GPtrArray *faults_words(struct json_object *holder, bool with_stalls)
{
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);
    struct json_object *fault;
    for (guint i = 0; (fault = field_item(holder, "faults", i)) != NULL; i++)
        if (with_stalls || !field_is(fault, "action", "stall"))
            g_ptr_array_add(words, injected_fault_words(fault));
    return words;
}

static guint stalls_count(struct json_object *holder)
{
    guint count = 0;
    for (guint i = 0; i < field_count(holder, "faults"); i++)
        count += field_is(field_item(holder, "faults", i), "action", "stall");
    return count;
}

static bool has_only_stalls(struct json_object *holder)
{
    return stalls_count(holder) == field_count(holder, "faults");
}

/* ---- all that the proof has found, for tables ---- */

static void faults_append(GString *text, struct json_object *harm)
{
    g_autoptr(GPtrArray) names = faults_words(harm, true);
    guint count = names->len;
    g_autofree char *list = list_words(names), *remaining = amount_words(harm, "remaining");
    bool needed = field_is(harm, "finding", "needed");
    g_string_append(text, list);
    if (field_is(harm, "finding", "observed"))
        g_string_append(text, "; observed without a rerun");
    if (count > 1)
        g_string_append(text, needed                               ? ", each of which is needed"
                              : field_is(harm, "finding", "each")  ? ", each of which is enough"
                              : field_is(harm, "finding", "parts") ? ", whose effects add up"
                                                                   : ", each in combination with other faults");
    if (field_number(harm, "remaining") > 0)
        g_string_append_printf(text, "; without %s, the %s shrinks to %s",
                               count == 1 ? "it"
                               : needed   ? "one of them"
                                          : "them",
                               harm_noun(harm), remaining);
    g_autofree char *milder = amount_words(harm, "milder");
    if (field(harm, "aggravating") != NULL)
        g_string_append_printf(text, "; without the fault '%s', the %s is only %s",
                               field_text(harm, "aggravating.name"), harm_noun(harm), milder);
}

static void resources_append(GString *text, struct json_object *harm)
{
    if (field(harm, "busy") != NULL) {
        g_string_append(text, "all consumers were busy");
        return;
    }
    if (field(harm, "limit") != NULL) {
        g_string_append_printf(text, "'%s' held messages back", field_text(harm, "limit"));
        return;
    }
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(harm, "too_slow"); i++) {
        const char *name = field_text(field_item(harm, "too_slow", i), "");
        g_ptr_array_add(names, g_strconcat("the ", g_str_equal(name, "cpu") ? "CPU" : name, NULL));
    }
    g_autofree char *list = list_words(names);
    bool plural = names->len > 1 || field_is(field_item(harm, "too_slow", 0), "", "consumers");
    g_string_append_printf(text, "%s %s too slow%s", list, plural ? "were" : "was", names->len > 1 ? " together" : "");
}

static bool is_faultless(struct json_object *outage)
{
    return field_is(outage, "faultless", "true");
}

/* Such as ", but the queue got full", or "". */
static const char *faultless_hint(struct json_object *outage)
{
    const char *cause = is_faultless(outage) ? field_text(outage, "cause") : "";
    return cause + strcspn(cause, ",");
}

/* `outage` is an entry of `summary.outages`, or NULL. */
static void proved_append(GString *text, struct json_object *harm, struct json_object *outage)
{
    if (!field_is(harm, "finding", "no-fault")) {
        faults_append(text, harm);
        return;
    }
    g_autofree char *remaining = amount_words(harm, "remaining");
    g_string_append_printf(text, NO_FAULT "%s", faultless_hint(outage));
    if (!remains_whole(harm))
        g_string_append_printf(text, " for %s of it", remaining);
    if (field_count(harm, "too_slow") > 0 || field(harm, "limit") != NULL)
        resources_append(g_string_append(text, "; "), harm);
}

static struct json_object *harm_of_outage(struct json_object *result, struct json_object *outage)
{
    struct json_object *harm;
    if (!field_is(result, "summary.proof.seed", field_text(outage, "seed")))
        return NULL;
    for (guint i = 0; (harm = field_item(result, HARMS, i)) != NULL; i++)
        if (field_is(harm, "of", field_text(outage, "of")) && field_is(harm, "queue", field_text(outage, "queue")) &&
            field_number(harm, "start") == field_number(outage, "start"))
            return harm;
    return NULL;
}

/* Whether the stored text is true without a repetition, because the run had no fault. */
static bool needs_no_proof(struct json_object *result, struct json_object *outage)
{
    return field_number(result, "summary.first_run.fault_count") == 0 && is_faultless(outage) &&
           field_is(result, "summary.first_seed", field_text(outage, "seed"));
}

char *outage_cause_words(struct json_object *result, struct json_object *outage)
{
    struct json_object *harm = harm_of_outage(result, outage);
    const char *active = field_text(outage, "cause");
    GString *text = g_string_new(NULL);
    if (is_proved(harm))
        proved_append(text, harm, outage);
    else if (needs_no_proof(result, outage))
        g_string_append(text, active);
    else if (is_faultless(outage))
        g_string_printf(text, "not proved; no fault was active%s", faultless_hint(outage));
    else
        g_string_printf(text, "not proved; during %s", active);
    return g_string_free(text, FALSE);
}

/* ---- the main cause, for sentences ---- */

static struct json_object *largest_harm(struct json_object *result, const char *const *kinds)
{
    struct json_object *harm, *largest = NULL;
    for (guint i = 0; (harm = field_item(result, HARMS, i)) != NULL; i++)
        if (g_strv_contains(kinds, field_text(harm, "of")) &&
            !(field_number(harm, "amount") <= field_number(largest, "amount")))
            largest = harm;
    return largest;
}

bool harm_remains_in_rerun(struct json_object *result, const char *const *kinds)
{
    struct json_object *harm = largest_harm(result, kinds);
    return field_number(harm, "remaining") > 0.01 * field_number(harm, "amount");
}

bool harm_was_ordered(struct json_object *result, const char *const *kinds)
{
    struct json_object *injected = field(result, "struck"), *harm = largest_harm(result, kinds);
    return stalls_count(injected) > 0 && !has_only_stalls(injected) && (!is_proved(harm) || stalls_count(harm) > 0);
}

static char *few_faults_words(const GPtrArray *faults)
{
    if (faults->len <= 3)
        return list_words(faults);
    return g_strdup_printf("%s, combined with %u other faults", (const char *)faults->pdata[0], faults->len - 1);
}

/* A loss can need a much earlier fault only because that fault shifts all later timing. So if each fault is needed, the
 * summary names those that the lost messages lived through. NULL: the sentence names all faults. */
static char *recent_faults_words(struct json_object *harm)
{
    if (!is_loss(harm) || !field_is(harm, "finding", "needed"))
        return NULL;
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    bool omits = false;
    struct json_object *fault;
    for (guint i = 0; (fault = field_item(harm, "faults", i)) != NULL; i++) {
        if (field_is(fault, "action", "stall"))
            continue;
        if (field_number(fault, "end") < field_number(harm, "start"))
            omits = true;
        else
            g_ptr_array_add(words, injected_fault_words(fault));
    }
    return omits && words->len > 0 ? few_faults_words(words) : NULL;
}

/* A stall combined with other faults only builds the backlog that these hit. "": there is no cause to name. */
static char *culprits_words(struct json_object *harm)
{
    /* Several slow resources together can also be a symptom, such as of lost frames. */
    if (field_count(harm, "too_slow") == 1 || field(harm, "limit") != NULL) {
        GString *text = g_string_new(NULL);
        resources_append(text, harm);
        return g_string_free(text, FALSE);
    }
    char *recent = recent_faults_words(harm);
    if (recent != NULL)
        return recent;
    g_autoptr(GPtrArray) words = faults_words(
        harm, has_only_stalls(harm) || (field(harm, "finding") != NULL && !field_is(harm, "finding", "needed")));
    if (field(harm, "aggravating") != NULL && !field_is(harm, "aggravating.action", "stall"))
        g_ptr_array_add(words, injected_fault_words(field(harm, "aggravating")));
    return few_faults_words(words);
}

static double amount_explained(struct json_object *harm)
{
    double remaining = field_is(harm, "finding", "observed") ? 0 : field_number(harm, "remaining");
    return field_is(harm, "finding", "no-fault") ? remaining : field_number(harm, "amount") - remaining;
}

/* Without a proof, the few faults of a single run are named, but not as causes. */
static char *unproved_clause(struct json_object *result)
{
    struct json_object *run = field(result, "summary.first_run");
    g_autofree char *faults = culprits_words(run);
    bool few = field_number(run, "fault_count") - stalls_count(run) <= 2 && summary_runs(result) == 1;
    return few && *faults != '\0' ? g_strconcat(" in a run in which ", faults, NULL) : g_strdup("");
}

/* The proof covers one queue, so a fault can have prolonged the outage in a later stage, or in a consumer's buffer. */
static char *faultless_outage_clause(struct json_object *result, struct json_object *harm)
{
    g_autofree char *length = rounded_words(MEASURE_SECONDS, field_number(harm, "remaining"));
    g_autofree char *seed = g_strdup_printf("in seed %s, ", field_text(result, "summary.proof.seed"));
    return g_strdup_printf("; %san outage of %s remains without the faults", summary_runs(result) > 1 ? seed : "",
                           length);
}

char *cause_clause(struct json_object *result, const char *const *kinds, double whole)
{
    struct json_object *largest = largest_harm(result, kinds), *harm;
    if (largest == NULL && *kinds != NULL && field(result, HARMS) != NULL) /* as for messages to no queue */
        return g_strdup("");
    if (!is_proved(largest))
        return unproved_clause(result);
    g_autofree char *culprits = culprits_words(largest);
    if (*culprits == '\0' && !(field_number(largest, "suspects") > 0))
        return g_strdup("");
    if (*culprits == '\0' && is_outage(largest) && amount_explained(largest) < 0.95 * whole)
        return faultless_outage_clause(result, largest);
    double proved = field_number(largest, "amount"); /* of an outage, it lacks the waits after a first delivery */
    double share = is_outage(largest) ? amount_explained(largest) / (proved < 0.9 * whole ? whole : proved) : 0;
    for (guint i = 0; !is_outage(largest) && (harm = field_item(result, HARMS, i)) != NULL; i++) {
        g_autofree char *own = culprits_words(harm);
        if (is_proved(harm) && g_strv_contains(kinds, field_text(harm, "of")) && g_str_equal(own, culprits))
            share += amount_explained(harm) / whole;
    }
    const char *extent = share >= 0.99 ? "" : share > 0.5 ? "mostly " : "partly ";
    const char *link = *culprits != '\0' ? "because " : "regardless of the faults";
    if (summary_runs(result) > 1)
        return g_strdup_printf("; in seed %s, this happened %s%s%s", field_text(result, "summary.proof.seed"), extent,
                               link, culprits);
    return g_strconcat(*extent != '\0' || *culprits == '\0' ? ", " : " ", extent, link, culprits, NULL);
}

char *trigger_words(struct json_object *result, const char *const *kinds)
{
    struct json_object *harm;
    for (guint i = 0; (harm = field_item(result, HARMS, i)) != NULL; i++)
        if (g_strv_contains(kinds, field_text(harm, "of")) && field_count(harm, "faults") > 0)
            return culprits_words(harm);
    struct json_object *run = field(result, "summary.first_run");
    bool is_only = field(result, "summary.proof.cut_short") != NULL && field_number(run, "fault_count") == 1;
    return is_only ? culprits_words(run) : NULL;
}

char *loss_event_words(struct json_object *result)
{
    struct json_object *event = field(result, "summary.proof.loss_event");
    g_autofree char *time = moment_words(field_number(event, "at"));
    g_autofree char *seed = g_strdup_printf("in seed %s, ", field_text(result, "summary.proof.seed"));
    for (enum loss_kind kind = LOSS_UNKNOWN + 1; kind < LOSS_KINDS; kind++)
        if (field_is(event, "kind", loss_kinds[kind].key))
            return g_strdup_printf("%smessage %s was lost %s, %s", summary_runs(result) > 1 ? seed : "",
                                   field_text(event, "message"), time, loss_kinds[kind].words);
    return NULL;
}

/* ---- details ---- */

char *timeout_words(struct json_object *timeout)
{
    const char *side = field_is(timeout, "of", "delivery") ? "delivery" : "publishing";
    g_autofree char *remaining = value_words(MEASURE_SECONDS, field_number(timeout, "remaining"));
    GString *text = g_string_new(NULL);
    g_autoptr(GPtrArray) keys = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < MAX(field_count(timeout, "keys"), 1); i++)
        g_ptr_array_add(
            keys,
            g_strdup_printf("'%s'", field_text(i > 0 ? field_item(timeout, "keys", i) : field(timeout, "key"), "")));
    g_autofree char *names = names_words(keys, 3);
    g_string_printf(text, "%s (%s) kept the clients waiting; with%s%s%s, ", names, field_text(timeout, "value"),
                    field_is(timeout, "tried", "0s") ? "out" : " ",
                    field_is(timeout, "tried", "0s") ? " it" : field_text(timeout, "tried"),
                    field_is(timeout, "faster_heartbeats", "true") ? " and faster heartbeats" : "");
    if (field_number(timeout, "remaining") > 0)
        g_string_append_printf(text, "the %s outage is %s.", side, remaining);
    else
        g_string_append_printf(text, "the %s outage goes away.", side);
    if (field(timeout, "refusal") != NULL)
        g_string_append(text, " That value is only an experiment, because the real setting does not allow it.");
    else if (field(timeout, "setting") != NULL &&
             setting_has_flag(field_text(timeout, "key"), SETTING_LIMITED_BY_BROKER))
        g_string_append(text, " That value is only an experiment, and a real broker may reject it.");
    if (field(timeout, "adds") != NULL)
        g_string_append_printf(text, " But that change has side effects: %s.", field_text(timeout, "adds"));
    if (field(timeout, "setting") != NULL)
        g_string_append_printf(text, " In %s, the current value is %s.", field_text(timeout, "software"),
                               field_text(timeout, "setting"));
    else if (field(timeout, "source") != NULL)
        g_string_append_printf(text, " In %s, see %s.", field_text(timeout, "software"), field_text(timeout, "source"));
    return g_string_free(text, FALSE);
}

static void harms_add(const struct subject *subject)
{
    struct json_object *harm;
    g_autofree char *caption = g_strdup_printf("Causes of the harm to messages in seed %s.",
                                               field_text(subject->result, "summary.proof.seed"));
    struct page_table *table = report_table(subject->report, caption, "k:harm|k:queue|n:first due|n:messages|t:cause");
    for (guint i = 0; (harm = field_item(subject->result, HARMS, i)) != NULL; i++) {
        if (is_outage(harm))
            continue;
        GString *cause = g_string_new(is_proved(harm) ? "" : "not proved");
        if (is_proved(harm))
            proved_append(cause, harm, NULL);
        cell_take(table, g_strdelimit(g_strdup(field_text(harm, "of")), "_", ' '));
        cell_add(table, field_text(harm, "queue"));
        cell_take(table, is_loss(harm) ? g_strdup_printf(MOMENT, field_number(harm, "start")) : g_strdup(""));
        cell_take(table, value_words(MEASURE_COUNT, field_number(harm, "amount")));
        cell_take(table, g_string_free(cause, FALSE));
    }
}

void causes_add(const struct subject *subject)
{
    struct json_object *timeout = field(subject->result, "summary.proof.timeout");
    double repetitions = field_number(subject->result, "summary.proof.repetitions");
    g_autofree char *held = timeout != NULL ? timeout_words(timeout) : NULL;
    if (held != NULL)
        report_add(subject->report, BLOCK_TEXT, "In seed %s, %s", field_text(timeout, "seed"), held);
    harms_add(subject);
    if (repetitions > 0)
        report_add(subject->report, BLOCK_NOTE,
                   "A fault is reported as a cause only if the impact goes away without it. This took %.0f rerun%s of "
                   "seed %s.",
                   repetitions, plural_ending(repetitions), field_text(subject->result, "summary.proof.seed"));
}
