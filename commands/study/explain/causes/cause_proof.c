/* Finds the faults that caused each loss or outage (harm) of a run, by repeating the run without some of them. The
 * suspects are the occurrences of faults that began before the harm was over.
 *
 *   1. Omit all suspects. If most of the harm remains, no fault is its cause, and a slow resource is sought instead.
 *      Otherwise, the part that went away is to be explained.
 *   2. Omit each of the nearest suspects alone. Those whose absence removes this part are needed together.
 *   3. If there is none, omit more and more suspects until this part is gone, and then put back each one that does not
 *      bring it back.
 *   4. If each of the rest brings it back, try each as the only fault, because it can need one that was put back.
 *
 * One repetition answers for all harms that are settled when it stops. The searches for a timeout and a limit follow,
 * because they share the budget (trials.h) and matter less. */
#include "commands/study/explain/causes/cause_proof.h"

#include <math.h>
#include <string.h>

#include "analysis/measures/series/timeline.h"
#include "commands/study/explain/explain.h"
#include "commands/study/explain/reasons/dependency_reasons.h"
#include "models/base/units.h"
#include "sim/run/limits.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/zones.h"

enum {
    REPETITIONS_MAX = 32,
    SINGLES_MAX = 6,  /* suspects of step 2 */
    BUDGET_SHARE = 5, /* the faults get this fraction of the usual budget, so that the later searches have the rest, */
    RUNS_LEAST = 4,   /* or the events of so many runs */
};
#define BUSY_SATURATED 0.95

enum pace { PACE_INSTANT, PACE_HALF, PACE_LOSSLESS /* only the network: no packet is lost */ };

struct repetition {
    bool *omitted;          /* by occurrence */
    enum resource resource; /* the one that had another pace; RESOURCES: none */
    enum pace pace;
    int64_t until_ns;
    int64_t *amounts;      /* by harm */
    double *busy;          /* by harm */
    struct reach *reaches; /* by harm */
};

struct inquiry {
    struct experiment *experiment;
    struct proof *proof;
    GArray *repetitions; /* struct repetition */
    struct trials *trials;
    guint64 events_max; /* of the repetitions */
    /* of the current harm */
    guint harm;
    bool *omitted; /* by occurrence: in the next repetition */
    int64_t gone;  /* the amount up to which the harm counts as gone */
};

static struct harm *harm_at(const struct inquiry *inquiry, guint index)
{
    return &g_array_index(inquiry->proof->harms, struct harm, index);
}

static struct occurrence *occurrence_at(const struct inquiry *inquiry, guint index)
{
    return &g_array_index(inquiry->proof->occurrences, struct occurrence, index);
}

/* ---- repetitions ---- */

/* These functions change a copy of a scenario. They return false if the resource takes no time anyway. */

static bool variate_pace(struct variate *variate, enum pace pace, GPtrArray *tables)
{
    bool changes = variate->kind != VARIATE_CONSTANT || variate->a > 0;
    if (pace == PACE_INSTANT) {
        *variate = variate_constant(0);
        return changes;
    }
    variate->a = ns_later(variate->a, variate->a);
    variate->b = ns_later(variate->b, variate->b);
    if (variate->kind == VARIATE_EMPIRICAL) {
        int64_t *table = g_new(int64_t, variate->count);
        for (uint32_t i = 0; i < variate->count; i++)
            table[i] = ns_later(variate->table[i], variate->table[i]);
        variate->table = table;
        g_ptr_array_add(tables, table);
    }
    return changes;
}

/* A bandwidth of 0 is unlimited. */
static bool bandwidth_pace(uint64_t *bandwidth, enum pace pace)
{
    bool changes = *bandwidth > 0;
    *bandwidth = pace == PACE_INSTANT ? 0 : *bandwidth - *bandwidth / 2;
    return changes;
}

static bool zones_pace(struct scenario *scenario, enum pace pace, GPtrArray *tables)
{
    struct zones *zones = scenario->zones = g_memdup2(scenario->zones, sizeof *zones);
    bool changes = false;
    g_ptr_array_add(tables, zones);
    for (uint32_t from = 0; zones != NULL && from < zones->count; from++)
        for (uint32_t to = 0; to < zones->count; to++)
            changes |= variate_pace(&zones->latency[from][to], pace, tables);
    return changes;
}

static bool resource_pace(struct scenario *scenario, enum resource resource, enum pace pace, GPtrArray *tables)
{
    bool changes = false;
    if (resource == RESOURCE_CONSUMERS) {
        for (uint32_t group = 0; group < scenario->consumer_count; group++)
            changes |= variate_pace(&scenario->consumers[group].service, pace, tables);
    } else if (resource == RESOURCE_CPU) {
        changes = variate_pace(&scenario->cpu, pace, tables) || scenario->connect_ns > 0;
        scenario->connect_ns = pace == PACE_INSTANT ? 0 : ns_later(scenario->connect_ns, scenario->connect_ns);
    } else if (resource == RESOURCE_DISK) {
        changes = variate_pace(&scenario->disk_append, pace, tables);
        changes |= variate_pace(&scenario->disk_fsync, pace, tables);
        changes |= bandwidth_pace(&scenario->disk_bandwidth, pace);
    } else {
        changes = pace != PACE_HALF && scenario->loss_ppm > 0;
        scenario->loss_ppm = pace == PACE_HALF ? scenario->loss_ppm : 0;
        changes |= pace != PACE_LOSSLESS && variate_pace(&scenario->latency, pace, tables);
        changes |= pace != PACE_LOSSLESS && zones_pace(scenario, pace, tables);
        changes |= pace != PACE_LOSSLESS && bandwidth_pace(&scenario->bandwidth, pace);
    }
    return changes;
}

/* The end of the last outage to explain. NS_NEVER: there is other harm, which can happen at any later time. */
static int64_t outages_end_ns(const struct inquiry *inquiry)
{
    int64_t end_ns = 0;
    for (guint i = 0; i < inquiry->proof->harms->len; i++)
        end_ns = MAX(end_ns, harm_is_period(harm_at(inquiry, i)) ? harm_at(inquiry, i)->end_ns : NS_NEVER);
    return end_ns;
}

/* NULL: the resource takes no time anyway, or the trial gave no answer. */
static const struct run_result *repetition_run(const struct inquiry *inquiry, const struct repetition *repetition)
{
    const struct proof *proof = inquiry->proof;
    g_autoptr(GArray) occurrences = g_array_copy(proof->occurrences);
    for (guint i = 0; i < occurrences->len; i++)
        g_array_index(occurrences, struct occurrence, i).omitted = repetition->omitted[i];
    struct trial_spec trial = {
        .like = proof->run, .faults = occurrences, .due_ns = outages_end_ns(inquiry), .until_ns = repetition->until_ns};
    if (repetition->resource == RESOURCES)
        return trial_measure(inquiry->trials, trial);
    struct scenario changed = *inquiry->experiment->scenario;
    G_GNUC_UNUSED g_autofree struct scenario_consumer *consumers = changed.consumers =
        g_memdup2(changed.consumers, changed.consumer_count * sizeof *changed.consumers);
    g_autoptr(GPtrArray) tables = g_ptr_array_new_with_free_func(g_free);
    if (repetition->pace == PACE_HALF) /* a slower resource would raise the default */
        changed.min_outage_ns = outage_min_length_ns(&changed, harm_at(inquiry, inquiry->harm)->queue);
    trial.scenario = &changed;
    bool changes = resource_pace(&changed, repetition->resource, repetition->pace, tables);
    return changes ? trial_measure(inquiry->trials, trial) : NULL;
}

/* When the current harm is settled, and the later ones that have begun by then. */
static int64_t repetition_end_ns(const struct inquiry *inquiry)
{
    const struct scenario *scenario = inquiry->experiment->scenario;
    int64_t own_ns = harm_settled_ns(harm_at(inquiry, inquiry->harm), scenario), end_ns = own_ns;
    for (guint i = inquiry->harm; i < inquiry->proof->harms->len; i++)
        if (harm_at(inquiry, i)->start_ns < own_ns && harm_is_period(harm_at(inquiry, i)))
            end_ns = MAX(end_ns, harm_settled_ns(harm_at(inquiry, i), scenario));
    return end_ns;
}

static void repetition_clear(void *data)
{
    struct repetition *repetition = data;
    g_free(repetition->omitted);
    g_free(repetition->amounts);
    g_free(repetition->busy);
    g_free(repetition->reaches);
}

/* The repetition without the faults in `omitted`, made now or earlier. NULL: there is none. */
static const struct repetition *repetition_get(struct inquiry *inquiry, enum resource resource, enum pace pace)
{
    struct proof *proof = inquiry->proof;
    const struct scenario *scenario = inquiry->experiment->scenario;
    const struct harm *harm = harm_at(inquiry, inquiry->harm);
    int64_t longer_ns = pace == PACE_HALF ? harm->amount / 4 : 0; /* the outage is expected to grow */
    int64_t needed_ns = ns_later(harm_settled_ns(harm, scenario), longer_ns);
    for (guint i = 0; i < inquiry->repetitions->len; i++) {
        const struct repetition *made = &g_array_index(inquiry->repetitions, struct repetition, i);
        if (made->resource == resource && made->pace == pace && made->until_ns >= needed_ns &&
            memcmp(made->omitted, inquiry->omitted, harm->suspects * sizeof(bool)) == 0)
            return made;
    }
    struct repetition made = {.omitted = inquiry->omitted,
                              .resource = resource,
                              .pace = pace,
                              .until_ns = MAX(repetition_end_ns(inquiry), needed_ns)};
    bool may_repeat =
        proof->repetitions < REPETITIONS_MAX && proof->events + proof->run->totals.events <= inquiry->events_max;
    const struct run_result *result = may_repeat ? repetition_run(inquiry, &made) : NULL;
    if (result == NULL)
        return NULL;
    proof->repetitions++;
    proof->events += result->totals.events;
    made.omitted = g_memdup2(inquiry->omitted, (proof->occurrences->len + 1) * sizeof(bool));
    made.amounts = g_new(int64_t, proof->harms->len);
    made.busy = g_new(double, proof->harms->len);
    made.reaches = g_new0(struct reach, proof->harms->len);
    for (guint i = 0; i < proof->harms->len; i++) {
        const struct harm *each = harm_at(inquiry, i);
        made.amounts[i] = harm_amount_in(each, scenario, result);
        made.busy[i] = harm_busy_share(each, scenario, result->busy);
        if (harm_is_period(each))
            made.reaches[i] = harm_reach_in(each, scenario, result);
    }
    g_array_append_val(inquiry->repetitions, made);
    return &g_array_index(inquiry->repetitions, struct repetition, inquiry->repetitions->len - 1);
}

/* The amount of the current harm that remains without the faults in `omitted`, or AMOUNT_UNKNOWN. */
static int64_t remaining(struct inquiry *inquiry)
{
    const struct harm *harm = harm_at(inquiry, inquiry->harm);
    if (memchr(inquiry->omitted, true, harm->suspects) == NULL)
        return harm->amount;
    const struct repetition *repetition = repetition_get(inquiry, RESOURCES, PACE_INSTANT);
    return repetition != NULL ? repetition->amounts[inquiry->harm] : AMOUNT_UNKNOWN;
}

static void omit_all(const struct inquiry *inquiry, bool omitted)
{
    memset(inquiry->omitted, omitted, inquiry->proof->occurrences->len * sizeof(bool));
}

/* ---- findings ---- */

static bool pace_removes(struct inquiry *inquiry, enum resource resource, enum pace pace)
{
    const struct repetition *repetition = repetition_get(inquiry, resource, pace);
    int64_t left = repetition != NULL ? repetition->amounts[inquiry->harm] : AMOUNT_UNKNOWN;
    return left != AMOUNT_UNKNOWN && left <= harm_at(inquiry, inquiry->harm)->remaining / 10;
}

/* A faster resource can also remove an outage by winning a race, after which a client would have waited for a timer. So
 * the outage must also grow at half the speed, or serve fewer messages if it cannot grow. */
static bool resource_is_too_slow(struct inquiry *inquiry, enum resource resource, struct reach usual)
{
    if (!pace_removes(inquiry, resource, PACE_INSTANT))
        return false;
    if (resource == RESOURCE_NETWORK && pace_removes(inquiry, resource, PACE_LOSSLESS))
        return true;
    const struct repetition *repetition = repetition_get(inquiry, resource, PACE_HALF);
    struct reach slower = repetition != NULL ? repetition->reaches[inquiry->harm] : (struct reach){0};
    return slower.end_ns - usual.end_ns >= harm_at(inquiry, inquiry->harm)->remaining / 10 ||
           (slower.endless && slower.served < 0.9 * usual.served);
}

/* All faults are omitted. Consumers that never rest need no further repetition. */
static void resources_find(struct inquiry *inquiry, struct harm *harm)
{
    const struct scenario *scenario = inquiry->experiment->scenario;
    const struct run_result *run = inquiry->proof->run;
    if (!harm_is_period(harm))
        return;
    if (harm->kind == HARM_DELIVERY && (bottleneck_find(inquiry->experiment, harm->queue) != NULL ||
                                        rate_limit_find(inquiry->experiment, &(double){0}) != NULL))
        return; /* its workers are busy, but only with waiting */
    const struct repetition *faultless = harm->suspects > 0 ? repetition_get(inquiry, RESOURCES, PACE_INSTANT) : NULL;
    double busy = faultless != NULL ? faultless->busy[inquiry->harm] : harm_busy_share(harm, scenario, run->busy);
    struct reach usual = faultless != NULL ? faultless->reaches[inquiry->harm] : harm_reach_in(harm, scenario, run);
    if (harm->kind == HARM_DELIVERY && busy >= BUSY_SATURATED) {
        harm->resources = 1u << RESOURCE_CONSUMERS;
        harm->busy = busy;
        return;
    }
    experiment_find_limit(inquiry->experiment);
    const struct limiting *limiting = &inquiry->experiment->explanation->limiting;
    int64_t unlimited = limiting->row != NULL ? harm_amount_in(harm, scenario, limiting->lifted) : AMOUNT_UNKNOWN;
    if (unlimited != AMOUNT_UNKNOWN && unlimited <= harm->remaining / 10)
        harm->limit = limiting->row->name;
    for (enum resource resource = RESOURCE_CONSUMERS; resource < RESOURCES; resource++)
        if (resource_is_too_slow(inquiry, resource, usual))
            harm->resources |= 1u << resource;
}

/* Suspects that were active during the harm come first, then those that ended before it, then the later ones. */
static gint nearer_first(gconstpointer a, gconstpointer b, gpointer context)
{
    const struct inquiry *inquiry = context;
    const struct harm *harm = harm_at(inquiry, inquiry->harm);
    const guint indexes[] = {*(const guint *)a, *(const guint *)b};
    int64_t distances_ns[2];
    for (size_t i = 0; i < 2; i++) {
        const struct occurrence *suspect = occurrence_at(inquiry, indexes[i]);
        distances_ns[i] = MAX(MAX(harm->start_ns - suspect->end_ns, suspect->begin_ns - harm->end_ns), 0);
    }
    return distances_ns[0] < distances_ns[1] ? -1 : distances_ns[0] > distances_ns[1];
}

/* Step 2. Returns how many suspects were tried: fewer if a repetition was not possible. */
static guint needed_find(struct inquiry *inquiry, struct harm *harm, const GArray *nearest)
{
    for (guint i = 0; i < MIN(nearest->len, SINGLES_MAX); i++) {
        guint suspect = g_array_index(nearest, guint, i);
        omit_all(inquiry, false);
        inquiry->omitted[suspect] = true;
        int64_t left = remaining(inquiry);
        if (left == AMOUNT_UNKNOWN)
            return i;
        if (left <= inquiry->gone) {
            g_array_append_val(harm->faults, suspect);
            harm->remaining = MAX(harm->remaining, left);
        }
    }
    return MIN(nearest->len, SINGLES_MAX);
}

static bool is_whole(const struct harm *harm, int64_t amount)
{
    return amount != AMOUNT_UNKNOWN && amount >= harm->amount - harm->amount / 10;
}

/* Step 4. */
static bool each_suffices_alone(struct inquiry *inquiry, const struct harm *harm)
{
    for (guint i = 0; i < harm->faults->len; i++) {
        omit_all(inquiry, true);
        inquiry->omitted[g_array_index(harm->faults, guint, i)] = false;
        if (!is_whole(harm, remaining(inquiry)))
            return false;
    }
    return true;
}

/* Step 3. It ends, because the harm is gone without all suspects. */
static enum finding group_find(struct inquiry *inquiry, struct harm *harm, const GArray *nearest)
{
    guint count = 0;
    omit_all(inquiry, false);
    for (harm->remaining = harm->amount; harm->remaining > inquiry->gone;) {
        for (guint end = MIN(MAX(2 * count, 2), nearest->len); count < end; count++)
            inquiry->omitted[g_array_index(nearest, guint, count)] = true;
        harm->remaining = remaining(inquiry);
    }
    if (harm->remaining == AMOUNT_UNKNOWN)
        return FINDING_UNPROVED;
    enum finding finding = FINDING_EACH;
    while (count-- > 0) {
        guint suspect = g_array_index(nearest, guint, count);
        inquiry->omitted[suspect] = false;
        int64_t left = remaining(inquiry);
        if (left == AMOUNT_UNKNOWN)
            return FINDING_UNPROVED;
        if (left <= inquiry->gone) {
            harm->remaining = left;
            continue;
        }
        inquiry->omitted[suspect] = true;
        g_array_append_val(harm->faults, suspect);
        if (!is_whole(harm, left))
            finding = FINDING_PARTS;
    }
    if (harm->faults->len == 1)
        return FINDING_NEEDED;
    return finding == FINDING_EACH && !each_suffices_alone(inquiry, harm) ? FINDING_HELPED : finding;
}

static bool is_cause(const struct harm *harm, guint suspect)
{
    for (guint i = 0; i < harm->faults->len; i++)
        if (g_array_index(harm->faults, guint, i) == suspect)
            return true;
    return false;
}

/* The causes suffice to remove the harm, but most of it can need a further fault. Step 2 has made the repetitions. */
static void aggravating_find(struct inquiry *inquiry, struct harm *harm, const GArray *nearest, guint tried)
{
    for (guint i = 0; i < tried; i++) {
        guint suspect = g_array_index(nearest, guint, i);
        omit_all(inquiry, false);
        inquiry->omitted[suspect] = true;
        int64_t left = remaining(inquiry);
        if (!is_cause(harm, suspect) && left <= harm->amount / 2 && (harm->aggravating == 0 || left < harm->milder)) {
            harm->aggravating = 1 + suspect;
            harm->milder = left;
        }
    }
}

static gint index_order(gconstpointer a, gconstpointer b)
{
    return *(const guint *)a < *(const guint *)b ? -1 : *(const guint *)a > *(const guint *)b;
}

static enum finding cause_find(struct inquiry *inquiry, struct harm *harm)
{
    omit_all(inquiry, true);
    int64_t faultless = remaining(inquiry);
    if (faultless == AMOUNT_UNKNOWN)
        return FINDING_UNPROVED;
    if (faultless > harm->amount / 2) {
        harm->remaining = faultless;
        resources_find(inquiry, harm);
        return FINDING_NO_FAULT;
    }
    inquiry->gone = faultless + (harm->amount - faultless) / 10;
    g_autoptr(GArray) nearest = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint suspect = 0; suspect < harm->suspects; suspect++)
        g_array_append_val(nearest, suspect);
    g_array_sort_with_data(nearest, nearer_first, inquiry);
    guint tried = needed_find(inquiry, harm, nearest);
    enum finding finding = harm->faults->len > 0                     ? FINDING_NEEDED
                           : tried == MIN(nearest->len, SINGLES_MAX) ? group_find(inquiry, harm, nearest)
                                                                     : FINDING_UNPROVED;
    if (finding != FINDING_UNPROVED)
        aggravating_find(inquiry, harm, nearest, tried);
    return finding;
}

/* Finds the suspects. With the smallest budget, it also takes a cause from the run itself. */
static void harm_examine(const struct inquiry *inquiry, struct harm *harm)
{
    int64_t over_ns = harm_is_period(harm) ? harm->end_ns : NS_NEVER;
    const GArray *occurrences = inquiry->proof->occurrences;
    while (harm->suspects < occurrences->len && occurrence_at(inquiry, harm->suspects)->begin_ns <= over_ns)
        harm->suspects++;
    harm->faults = g_array_new(FALSE, FALSE, sizeof(guint));
    harm->busy = NAN;
    if (inquiry->trials->multiple == 1 && harm_cause_is_observed(harm, inquiry->experiment->scenario, inquiry->proof)) {
        harm->finding = FINDING_OBSERVED;
        g_array_append_vals(harm->faults, &(guint){0}, 1);
    }
}

static void harm_prove(struct inquiry *inquiry, guint index)
{
    struct harm *harm = harm_at(inquiry, index);
    inquiry->harm = index;
    if (inquiry->proof->run->measures->fault_spans->len < SPANS_MAX) /* otherwise, later faults are not known */
        harm->finding = cause_find(inquiry, harm);
    if (harm->finding == FINDING_UNPROVED)
        g_array_set_size(harm->faults, 0);
    g_array_sort(harm->faults, index_order);
}

static void loss_explain(struct trials *trials, struct proof *proof)
{
    if (proof->loss.kind != LOSS_UNKNOWN)
        return;
    const struct witness *lost = measures_witness(proof->run->measures, "messages.lost");
    if (lost == NULL)
        lost = measures_witness(proof->run->measures, "messages.lost_total");
    guint64 events = properties_any(proof->run->breached) ? proof->run->totals.events : 0; /* of its repetition */
    if (lost == NULL || (events > 0 && trials->multiple > 0 && !trials_afford(trials, (double)events)))
        return;
    proof->loss = loss_event_find(trials->shape, proof->run, &lost->message);
    trials_charge(trials, events);
}

void experiment_explain_loss(struct experiment *experiment)
{
    struct explanation *explanation = explanation_open(experiment);
    if (explanation->proof != NULL)
        loss_explain(&explanation->trials, explanation->proof);
}

/* A single fault explains a loss well enough, and a stall only builds a backlog. */
static bool loss_is_worth_a_run(const struct experiment *experiment, const struct proof *proof)
{
    guint faults = 0;
    for (guint i = 0; i < proof->occurrences->len; i++) {
        uint32_t fault = g_array_index(proof->occurrences, struct occurrence, i).fault;
        faults += !g_str_equal(experiment->scenario->faults[fault].kind->keys[0].name, "stall");
    }
    return faults > 1;
}

static void harms_prove(struct inquiry *inquiry)
{
    int64_t observed_ns = 0; /* the longest such outage */
    for (guint i = 0; i < inquiry->proof->harms->len; i++) {
        struct harm *harm = harm_at(inquiry, i);
        harm_examine(inquiry, harm);
        observed_ns = MAX(observed_ns, harm->finding == FINDING_OBSERVED ? harm->amount : 0);
    }
    for (guint i = 0; i < inquiry->proof->harms->len; i++) {
        const struct harm *harm = harm_at(inquiry, i);
        if (harm->finding == FINDING_OBSERVED)
            continue;
        if (harm_is_period(harm) && harm->amount < observed_ns / 10) /* it is not worth a rerun of a long run */
            inquiry->trials->cut_short = true;
        else
            harm_prove(inquiry, i);
    }
}

/* Whether the measures show what keeps the longest outage going, so that no timeout or limit need be tried. */
static bool outage_explains_itself(const struct inquiry *inquiry)
{
    const struct harm *longest = NULL;
    for (guint i = 0; i < inquiry->proof->harms->len; i++)
        if (harm_is_period(harm_at(inquiry, i)) && (longest == NULL || harm_at(inquiry, i)->amount > longest->amount))
            longest = harm_at(inquiry, i);
    if (longest == NULL || longest->kind != HARM_DELIVERY)
        return false;
    bool saturated = !isnan(longest->busy) || bottleneck_find(inquiry->experiment, longest->queue) != NULL;
    guint64 multiple = inquiry->trials->multiple;
    return (multiple <= 1 && result_value(inquiry->proof->run, "storm.count") > 0) ||
           (multiple == 1 && (saturated || longest->finding == FINDING_OBSERVED));
}

static void waits_explain(const struct inquiry *inquiry)
{
    struct proof *proof = inquiry->proof;
    bool waits = false; /* an overload has nothing to do with timeouts */
    for (guint i = 0; i < proof->harms->len; i++)
        waits |= harm_is_period(harm_at(inquiry, i)) && harm_at(inquiry, i)->finding != FINDING_NO_FAULT;
    if (waits)
        proof->timeout = timeout_prove(inquiry->trials, proof->run, NULL, OF_BOTH_SIDES);
    experiment_find_limit(inquiry->experiment);
}

void experiment_prove(struct experiment *experiment)
{
    if (scenario_is_real(experiment->scenario)) /* it would cost many runs, and each omitted fault changes all times */
        return;
    if (!cli_explains())
        return;
    struct trials *trials = &explanation_open(experiment)->trials;
    struct proof *proof = experiment->explanation->proof = g_new0(struct proof, 1);
    proof->run = experiment_telling_run(experiment);
    proof->occurrences = occurrences_of(experiment->scenario, proof->run->measures);
    proof->harms = harms_of(experiment->scenario, proof->run);
    late_harm_add(proof->harms, experiment->scenario, proof->run);
    g_autoptr(GArray) repetitions = g_array_new(FALSE, FALSE, sizeof(struct repetition));
    g_array_set_clear_func(repetitions, repetition_clear);
    g_autofree bool *omitted = g_new0(bool, proof->occurrences->len + 1);
    struct inquiry inquiry = {
        .experiment = experiment, .proof = proof, .repetitions = repetitions, .trials = trials, .omitted = omitted};
    inquiry.events_max =
        trials->multiple > 0 ? G_MAXUINT64 : MAX(trials->left / BUDGET_SHARE, RUNS_LEAST * proof->run->totals.events);
    harms_prove(&inquiry);
    forks_clear(&trials->forks);
    if (loss_is_worth_a_run(experiment, proof))
        loss_explain(trials, proof);
    if (!outage_explains_itself(&inquiry))
        waits_explain(&inquiry);
    proof->cut_short = trials->multiple > 0 && trials->cut_short;
}

void proof_free(struct proof *proof)
{
    if (proof == NULL)
        return;
    for (guint i = 0; i < proof->harms->len; i++)
        g_array_unref(g_array_index(proof->harms, struct harm, i).faults);
    g_array_unref(proof->harms);
    g_array_unref(proof->occurrences);
    timeout_proof_free(proof->timeout);
    g_free(proof);
}
