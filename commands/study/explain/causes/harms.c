/* Lists the injected faults (occurrences) of a run and its bad effects (harms), such as losses and outages.
 * cause_proof.c finds the cause of a harm by repeating the run without some faults; this file measures how much of the
 * harm remains. */
#include <math.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/thresholds.h"
#include "analysis/measures/workers/job_measures.h"
#include "analysis/text/severity.h"
#include "commands/study/explain/causes/cause_proof.h"
#include "commands/study/explain/explain.h"
#include "models/base/units.h"

#define LOSS_GAP_NS NS_PER_S /* lost messages that were due within this time belong to the same loss */
enum { HARMS_OF_KIND_MAX = 20 };

/* An occurrence has several spans if it is over at once for each target, or hits its nodes in ascending order. */
static bool span_continues(const struct scenario *scenario, const struct fault_span *span,
                           const struct fault_span *previous)
{
    return span->begin_ns == previous->begin_ns ||
           (scenario->faults[span->fault].kind->in_turn && span->targets[0].actor > previous->targets[0].actor);
}

GArray *occurrences_of(const struct scenario *scenario, const struct measures *measures)
{
    struct latest {
        const struct fault_span *span;
        guint occurrence;
    };
    g_autofree struct latest *by_fault = g_new0(struct latest, scenario->fault_count);
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct occurrence));
    for (guint i = 0; i < measures->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(measures->fault_spans, struct fault_span, i);
        struct latest *latest = &by_fault[span->fault];
        if (latest->span == NULL || !span_continues(scenario, span, latest->span)) {
            struct occurrence first = {.fault = span->fault, .begin_ns = span->begin_ns};
            latest->occurrence = all->len;
            g_array_append_val(all, first);
        }
        latest->span = span;
        g_array_index(all, struct occurrence, latest->occurrence).end_ns = span->end_ns;
    }
    return all;
}

static gint lost_order(gconstpointer a, gconstpointer b)
{
    const struct lost_message *one = a, *other = b;
    if (one->queue != other->queue)
        return one->queue < other->queue ? -1 : 1;
    return one->due_ns < other->due_ns ? -1 : one->due_ns > other->due_ns;
}

static void losses_add(GArray *harms, const struct scenario *scenario, const struct measures *measures)
{
    g_autoptr(GArray) lost = g_array_copy(measures->lost);
    struct harm *loss = NULL;
    g_array_sort(lost, lost_order);
    for (guint i = 0; i < lost->len; i++) {
        const struct lost_message *message = &g_array_index(lost, struct lost_message, i);
        if (message->queue >= scenario->queue_count)
            break;
        if (loss == NULL || loss->queue != message->queue || message->due_ns - loss->end_ns > LOSS_GAP_NS) {
            struct harm first = {.kind = HARM_LOSS, .queue = message->queue, .start_ns = message->due_ns};
            g_array_append_val(harms, first);
            loss = &g_array_index(harms, struct harm, harms->len - 1);
        }
        loss->end_ns = message->due_ns;
        loss->amount++;
    }
}

/* The summary adds these kinds up. A message that only moves from one of them to another is still there. */
static const char *whole_path(const struct harm_kind *kind)
{
    static const char *const unfinished[] = {"unfinished", "in_progress", "kept", "kept_unconfirmed", NULL};
    if (g_strv_contains(unfinished, kind->key))
        return "messages.pending";
    return kind->severity == SEVERITY_REJECTED ? "messages.failed" : NULL;
}

/* The worst kind comes first. */
static void messages_add(GArray *harms, const struct scenario *scenario, const struct run_result *run)
{
    for (size_t row = 0; row < HARM_KINDS && run->measures->fault_spans->len > 0; row++) {
        const struct harm_kind *kind = &harm_kinds[row];
        double amount = run_harm(scenario, run, row);
        if (kind == harm_kind_named("lost") || harm_is_time(kind) || !(amount > 0))
            continue;
        g_autofree char *path = harm_witness_path(kind);
        const struct witness *first = measures_witness(run->measures, path);
        int64_t at_ns = first != NULL ? first->time_ns : 0;
        struct harm harm = {
            .kind = HARM_MESSAGES, .row = row, .start_ns = at_ns, .end_ns = at_ns, .amount = (int64_t)amount};
        harm.path = whole_path(kind);
        harm.whole = harm.path != NULL ? result_value(run, harm.path) : NAN;
        g_array_append_val(harms, harm);
    }
}

static void outages_add(GArray *harms, const struct scenario *scenario, const struct measures *measures,
                        enum harm_scope kind)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        const GArray *outages = measures_outages(measures, queue, kind == HARM_DELIVERY);
        if (outages->len == 0 || (kind == HARM_DELIVERY && !queue_has_consumers(scenario, queue)))
            continue;
        for (guint i = 0; i < outages->len; i++) {
            const struct outage *outage = &g_array_index(outages, struct outage, i);
            struct harm harm = {.kind = kind,
                                .queue = queue,
                                .start_ns = outage->start_ns,
                                .end_ns = outage->end_ns,
                                .amount = outage->end_ns - outage->start_ns};
            g_array_append_val(harms, harm);
        }
    }
}

static gint larger_first(gconstpointer a, gconstpointer b)
{
    const struct harm *one = a, *other = b;
    return one->amount > other->amount ? -1 : one->amount < other->amount;
}

GArray *harms_of(const struct scenario *scenario, const struct run_result *run)
{
    const struct measures *measures = run->measures;
    GArray *harms = g_array_new(FALSE, FALSE, sizeof(struct harm));
    guint largest = 0;
    for (enum harm_scope kind = HARM_LOSS; kind <= HARM_DELIVERY; kind++) {
        g_autoptr(GArray) found = g_array_new(FALSE, FALSE, sizeof(struct harm));
        if (kind == HARM_MESSAGES) {
            messages_add(found, scenario, run);
            g_array_insert_vals(harms, largest, found->data, found->len);
            largest += found->len;
            continue;
        }
        if (kind == HARM_LOSS)
            losses_add(found, scenario, measures);
        else
            outages_add(found, scenario, measures, kind);
        g_array_sort(found, larger_first);
        for (guint i = 0; i < MIN(found->len, HARMS_OF_KIND_MAX); i++)
            g_array_insert_vals(harms, i == 0 ? largest++ : harms->len, &g_array_index(found, struct harm, i), 1);
    }
    return harms;
}

void late_harm_add(GArray *harms, const struct scenario *scenario, const struct run_result *run)
{
    const struct measures *runs[] = {run->measures};
    g_autoptr(GArray) judged = expect_judge(scenario, runs, &run->seed, 1);
    for (guint i = 0; i < judged->len; i++) {
        const struct expectation_result *one = &g_array_index(judged, struct expectation_result, i);
        const struct late_job *late = measures_late_job(run->measures, one->expectation->path);
        if (one->verdict != OUTCOME_FAILED || late == NULL)
            continue;
        struct harm harm = {.kind = HARM_LATE, .path = one->expectation->path, .start_ns = late->job.due_ns};
        for (enum lateness fate = 0; fate < LATENESSES; fate++) {
            harm.row = late->all.counts[fate] > late->all.counts[harm.row] ? fate : harm.row;
            harm.whole += (double)late->all.counts[fate];
        }
        harm.amount = (int64_t)late->all.counts[harm.row];
        harm.end_ns = harm.start_ns;
        harm.source = late->job.source;
        harm.share = result_value(run, harm.path);
        g_array_prepend_val(harms, harm);
        return;
    }
}

/* Jobs that are late in another way are still late. A run counts only the late jobs of its worst producer group, whose
 * share is a bound for each other group. */
static int64_t late_amount_in(const struct harm *harm, const struct run_result *run)
{
    const struct late_job *late = measures_late_job(run->measures, harm->path);
    if (late != NULL && late->job.source != harm->source) {
        double most = ceil(harm->whole * (1 - result_value(run, harm->path)) / (1 - harm->share));
        return most <= (double)harm->amount / 10 ? (int64_t)most : AMOUNT_UNKNOWN;
    }
    double all = 0;
    for (enum lateness fate = 0; late != NULL && fate < LATENESSES; fate++)
        all += (double)late->all.counts[fate];
    double own = late != NULL ? (double)late->all.counts[harm->row] : 0;
    return (int64_t)fmin(fmax(own, (double)harm->amount - (harm->whole - all)), (double)harm->amount);
}

/* A wait for the cluster's start-up is no outage, but any fault ends the start-up, even a harmless one. So an outage
 * can vanish with a fault although its messages wait just as long. */
static bool startup_hides(const struct harm *harm, const struct scenario *scenario, const struct measures *measures,
                          int64_t amount)
{
    g_autofree char *path =
        queue_measure_path(scenario, harm->queue, harm->kind == HARM_DELIVERY ? "startup.delivery" : "startup.publish");
    const struct witness *end = measures_witness(measures, path);
    int64_t hidden_ns = end != NULL ? MIN(end->time_ns, harm->end_ns) - harm->start_ns : 0;
    return amount <= harm->amount / 2 && amount + hidden_ns > harm->amount / 2;
}

int64_t harm_amount_in(const struct harm *harm, const struct scenario *scenario, const struct run_result *run)
{
    const struct measures *measures = run->measures;
    int64_t amount = 0;
    if (harm->kind == HARM_LATE)
        return late_amount_in(harm, run);
    if (harm->kind == HARM_MESSAGES) {
        double gone = harm->path != NULL ? harm->whole - result_value(run, harm->path) : NAN;
        return (int64_t)fmin(fmax(run_harm(scenario, run, harm->row), (double)harm->amount - gone),
                             (double)harm->amount);
    }
    if (harm->kind == HARM_LOSS) {
        for (guint i = 0; i < measures->lost->len; i++) {
            const struct lost_message *message = &g_array_index(measures->lost, struct lost_message, i);
            amount += message->queue == harm->queue && message->due_ns >= harm->start_ns - LOSS_GAP_NS &&
                      message->due_ns <= harm->end_ns + LOSS_GAP_NS;
        }
        return MIN(amount, harm->amount);
    }
    const GArray *outages = measures_outages(measures, harm->queue, harm->kind == HARM_DELIVERY);
    for (guint i = 0; i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        amount += MAX(MIN(outage->end_ns, harm->end_ns) - MAX(outage->start_ns, harm->start_ns), 0);
    }
    if (startup_hides(harm, scenario, measures, amount))
        return AMOUNT_UNKNOWN;
    return outages->len < OUTAGES_LISTED || amount == harm->amount ? amount : AMOUNT_UNKNOWN;
}

struct reach harm_reach_in(const struct harm *harm, const struct scenario *scenario, const struct run_result *run)
{
    bool delivery = harm->kind == HARM_DELIVERY;
    const GArray *outages = measures_outages(run->measures, harm->queue, delivery);
    g_autofree char *path =
        queue_measure_path(scenario, harm->queue, delivery ? "messages.delivered" : "messages.acknowledged");
    struct reach reach = {.served = result_value(run, path)};
    for (guint i = 0; i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        if (outage->start_ns < harm->end_ns && outage->end_ns > harm->start_ns)
            reach.end_ns = outage->end_ns;
    }
    reach.endless = reach.end_ns >= run->totals.simulated_ns;
    return reach;
}

/* A message can be lost long after it was due. A wait counts for an outage once it has lasted long enough. */
int64_t harm_settled_ns(const struct harm *harm, const struct scenario *scenario)
{
    if (!harm_is_period(harm))
        return NS_NEVER;
    struct thresholds thresholds = thresholds_of(scenario, harm->queue);
    int64_t behind_consumers_ns = harm->kind == HARM_DELIVERY ? thresholds.deadline_ns + 1 : 0;
    return ns_later(harm->end_ns, MAX(thresholds.min_length_ns, behind_consumers_ns));
}

double harm_busy_share(const struct harm *harm, const struct scenario *scenario, const struct busy_times *busy)
{
    int64_t period_ns = busy_period_ns(scenario), first = (harm->start_ns + period_ns - 1) / period_ns;
    int64_t end = MIN(harm->end_ns / period_ns, BUSY_PERIODS);
    double worked_ns = 0, available_ns = 0;
    for (uint32_t group = 0; group < scenario->consumer_count; group++)
        for (int64_t period = first; period < end && scenario->consumers[group].queue == harm->queue; period++) {
            worked_ns += (double)busy[group].ns[period];
            available_ns += (double)period_ns * scenario->consumers[group].count - (double)busy[group].off_ns[period];
        }
    return available_ns > 0 ? worked_ns / available_ns : NAN;
}
