/* Writes the sentences of a report that name the fault behind a loss or an outage. A fault is a cause only if repeating
 * the run without it has proved that (`summary.proof` in result.json). Otherwise the text names the active fault, and
 * says that the cause was not proved. */
#include "analysis/report/report.h"
#include "sim/scenario/setting_names.h"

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

/* ---- proved ---- */

/* The only cause of an outage needs no time if both begin together. */
static void faults_append(GString *text, struct json_object *harm)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    guint count = field_count(harm, "faults");
    for (guint i = 0; i < count; i++) {
        struct json_object *fault = field_item(harm, "faults", i);
        double start = field_number(fault, "start");
        bool evident = count == 1 && is_outage(harm) && fabs(start - field_number(harm, "start")) < 1;
        g_ptr_array_add(names, evident ? g_strdup(field_text(fault, "fault"))
                                       : g_strdup_printf("%s at %.6g s", field_text(fault, "fault"), start));
    }
    g_autofree char *list = list_words(names), *remaining = amount_words(harm, "remaining");
    bool needed = field_is(harm, "finding", "needed");
    g_string_append(text, list);
    if (count > 1)
        g_string_append(text, needed                               ? " together"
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
        g_string_append_printf(text, "; without %s at %.6g s, the %s is only %s", field_text(harm, "aggravating.fault"),
                               field_number(harm, "aggravating.start"), harm_noun(harm), milder);
}

static void resources_append(GString *text, struct json_object *harm)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(harm, "too_slow"); i++) {
        const char *name = field_text(field_item(harm, "too_slow", i), "");
        g_ptr_array_add(names, g_strconcat("the ", g_str_equal(name, "cpu") ? "CPU" : name, NULL));
    }
    g_autofree char *list = list_words(names), *busy = value_words(MEASURE_SHARE, field_number(harm, "busy"));
    bool plural = names->len > 1 || field_is(field_item(harm, "too_slow", 0), "", "consumers");
    g_string_append_printf(text, "%s %s too slow%s", list, plural ? "are" : "is", names->len > 1 ? " together" : "");
    if (field(harm, "busy") != NULL)
        g_string_append_printf(text, " (busy %s of the time)", busy);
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
    if (field_count(harm, "too_slow") > 0)
        resources_append(g_string_append(text, "; "), harm);
}

/* `which` follows the word "Cause", as in " in seed 3". */
static void proved_sentences_append(GString *text, struct json_object *harm, struct json_object *outage,
                                    const char *which)
{
    if (!field_is(harm, "finding", "no-fault") || !(field_number(harm, "suspects") > 0)) {
        g_string_append_printf(text, " Cause%s: ", which);
        proved_append(text, harm, outage);
        g_string_append_c(text, '.');
        return;
    }
    g_autofree char *remaining = amount_words(harm, "remaining");
    const char *noun = harm_noun(harm);
    if (*which != '\0')
        g_string_append_printf(text, " Cause%s: " NO_FAULT ".", which);
    if (!remains_whole(harm))
        g_string_append_printf(text, " Most of this %s (%s) also occurs without any fault", noun, remaining);
    else
        g_string_append_printf(text, " The same %s occurs without any fault", noun);
    if (field_count(harm, "too_slow") > 0)
        resources_append(g_string_append(text, ": "), harm);
    g_string_append_c(text, '.');
}

/* ---- outages ---- */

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

/* A wait begins with its message, so an outage can begin before its cause. A few milliseconds puzzle no reader. */
static void early_start_append(GString *text, struct json_object *harm)
{
    const double noticeable_s = 0.025;
    double struck = NAN;
    for (guint i = 0; i < field_count(harm, "faults"); i++)
        struck = fmin(struck, field_number(field_item(harm, "faults", i), "start"));
    if (is_proved(harm) && field_number(harm, "remaining") == 0 && struck > field_number(harm, "start") + noticeable_s)
        g_string_append_printf(
            text, " It counts from the publish of a message that still waited at the fault (%.6g s).", struck);
}

void outage_cause_append(GString *text, struct json_object *result, struct json_object *outage)
{
    struct json_object *harm = harm_of_outage(result, outage);
    const char *active = field_text(outage, "cause");
    if (is_proved(harm))
        proved_sentences_append(text, harm, outage, "");
    else if (needs_no_proof(result, outage))
        g_string_append_printf(text, " Cause: %s.", active);
    else if (is_faultless(outage))
        g_string_append_printf(text, " It began while no fault was active%s; the cause was not proved.",
                               faultless_hint(outage));
    else
        g_string_append_printf(text, " It overlaps %s; the cause was not proved.", active);
    early_start_append(text, harm);
}

/* ---- the run that the proof is about ---- */

static struct json_object *largest_harm(struct json_object *result, const char *of, guint *ret_count)
{
    struct json_object *harm, *largest = NULL;
    *ret_count = 0;
    for (guint i = 0; (harm = field_item(result, HARMS, i)) != NULL; i++)
        if (field_is(harm, "of", of) && (*ret_count)++ == 0)
            largest = harm;
    return largest;
}

void largest_cause_append(GString *text, struct json_object *result, const char *of)
{
    guint count;
    struct json_object *harm = largest_harm(result, of, &count);
    if (harm == NULL)
        return;
    g_autoptr(GString) which = g_string_new(NULL);
    g_autofree char *amount = amount_words(harm, "amount");
    if (is_loss(harm) && field_number(harm, "amount") < field_number(result, "messages.lost"))
        g_string_printf(which, " of the largest loss (%s)", amount);
    else if (is_outage(harm) && count > 1)
        g_string_assign(which, " of the longest one");
    if (summary_runs(result) > 1)
        g_string_append_printf(which, " in seed %s", field_text(result, "summary.proof.seed"));
    if (is_proved(harm))
        proved_sentences_append(text, harm, NULL, which->str);
    else
        g_string_append_printf(text, " The cause%s was not proved.", which->str);
}

char *timeout_words(struct json_object *timeout)
{
    const char *side = field_is(timeout, "of", "delivery") ? "delivery" : "publishing";
    g_autofree char *remaining = value_words(MEASURE_SECONDS, field_number(timeout, "remaining"));
    GString *text = g_string_new(NULL);
    g_string_printf(text, "'%s' (%s) held the clients; with%s%s%s, ", field_text(timeout, "key"),
                    field_text(timeout, "value"), field_is(timeout, "tried", "0s") ? "out" : " ",
                    field_is(timeout, "tried", "0s") ? " it" : field_text(timeout, "tried"),
                    field_is(timeout, "faster_heartbeats", "true") ? " and faster heartbeats" : "");
    if (field_number(timeout, "remaining") > 0)
        g_string_append_printf(text, "the outage of %s is %s.", side, remaining);
    else
        g_string_append_printf(text, "the outage of %s goes away.", side);
    if (field(timeout, "refusal") != NULL)
        g_string_append(text, " That value is only an experiment, because the real setting cannot have it.");
    else if (field(timeout, "setting") != NULL &&
             setting_has_flag(field_text(timeout, "key"), SETTING_LIMITED_BY_BROKER))
        g_string_append(text, " That value is only an experiment, and a real broker may refuse it.");
    if (field(timeout, "adds") != NULL)
        g_string_append_printf(text, " But that change adds harm: %s.", field_text(timeout, "adds"));
    if (field(timeout, "setting") != NULL)
        g_string_append_printf(text, " In %s, the present value is %s.", field_text(timeout, "software"),
                               field_text(timeout, "setting"));
    else if (field(timeout, "source") != NULL)
        g_string_append_printf(text, " In %s, see %s.", field_text(timeout, "software"), field_text(timeout, "source"));
    return g_string_free(text, FALSE);
}

void timeout_answer_add(const struct subject *subject)
{
    struct json_object *timeout = field(subject->result, "summary.proof.timeout");
    if (timeout == NULL)
        return;
    g_autofree char *words = timeout_words(timeout);
    if (summary_runs(subject->result) > 1)
        report_add(subject->report, BLOCK_ANSWER, "In seed %s, %s", field_text(timeout, "seed"), words);
    else
        report_add(subject->report, BLOCK_ANSWER, "%s", words);
}

static void losses_add(const struct subject *subject)
{
    struct json_object *harm;
    g_autofree char *caption =
        g_strdup_printf("The largest losses in seed %s.", field_text(subject->result, "summary.proof.seed"));
    struct page_table *table = report_table(subject->report, caption, "k:queue|n:first due|n:messages|t:cause");
    for (guint i = 0; (harm = field_item(subject->result, HARMS, i)) != NULL; i++) {
        if (!is_loss(harm))
            continue;
        GString *cause = g_string_new(is_proved(harm) ? "" : "not proved");
        if (is_proved(harm))
            proved_append(cause, harm, NULL);
        cell_add(table, field_text(harm, "queue"));
        cell_take(table, g_strdup_printf(MOMENT, field_number(harm, "start")));
        cell_take(table, value_words(MEASURE_COUNT, field_number(harm, "amount")));
        cell_take(table, g_string_free(cause, FALSE));
    }
}

void causes_add(const struct subject *subject)
{
    guint losses;
    double repetitions = field_number(subject->result, "summary.proof.repetitions");
    largest_harm(subject->result, "loss", &losses);
    if (losses > 1)
        losses_add(subject);
    if (repetitions > 0)
        report_add(subject->report, BLOCK_NOTE,
                   "A fault is named as a cause only if the harm goes away without it. To find out, crashq made %.0f "
                   "repetition%s of seed %s.",
                   repetitions, plural_ending(repetitions), field_text(subject->result, "summary.proof.seed"));
}
