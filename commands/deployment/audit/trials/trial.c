/* Runs one standard failure of `crashq audit` against one configuration (a trial). For each queue, it keeps the
 * worst values (figures), such as lost messages. */
#include "commands/deployment/audit/trials/trial.h"

#include <math.h>

#include "analysis/text/severity.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/evidence.h"

/* ---- the figures of one run ---- */

struct reading {
    struct audit_case *source;
    const struct scenario *scenario;
    const struct run_result *run;
    uint32_t queue;
};

static struct measure queue_measure(const struct reading *reading, const char *name)
{
    g_autofree char *path = queue_measure_path(reading->scenario, reading->queue, name);
    return measures_get(reading->run->measures, path);
}

static double measure_of(const void *source, const char *name)
{
    return queue_measure(source, name).value;
}

/* Of equal figures, the first case and seed stay, in whichever order the runs finish. */
static void figure_offer(const struct reading *reading, enum harm harm, double value)
{
    struct audit_figure *worst = &reading->source->trial->cells[reading->queue].figures[harm];
    if (isnan(value))
        return;
    if (value < worst->value)
        return;
    if (value == worst->value &&
        (reading->source != worst->source ? reading->source > worst->source : reading->run->seed > worst->seed))
        return;
    *worst = (struct audit_figure){value, worst->at_least, reading->source, reading->run->seed};
}

/* Messages that wait on after the service is back count too, or a remedy would seem complete while they still wait. */
static void outage_offer(const struct reading *reading, enum harm harm, const char *name)
{
    struct measure outage = queue_measure(reading, name);
    reading->source->trial->cells[reading->queue].figures[harm].at_least |= outage.range.censored != 0;
    figure_offer(reading, harm, outage.value);
}

static bool all_use_confirms(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (!scenario->producers[i].confirms && scenario_producer_enters(&scenario->producers[i], queue))
            return false;
    return true;
}

static double removed_for_good(const struct reading *reading)
{
    return measure_of(reading, "messages.removed.ttl") + measure_of(reading, "messages.removed.max_length") -
           measure_of(reading, "messages.dead_lettered");
}

/* Without confirms, a producer takes each message as accepted. The stopped consumers of a backlog are no outage. */
static void figures_read(const struct reading *reading)
{
    double lost = measure_of(reading, "messages.lost"), rejected = measure_of(reading, "messages.rejected");
    double expired = measure_of(reading, "messages.expired"), discarded = measure_of(reading, "messages.discarded");
    if (all_use_confirms(reading->scenario, reading->queue)) {
        rejected += measure_of(reading, "messages.unanswered");
    } else {
        expired = fmax(expired, removed_for_good(reading) - discarded);
        lost = fmax(lost, measure_of(reading, "messages.missing") - measure_of(reading, "messages.kept") -
                              measure_of(reading, "messages.kept_unconfirmed") - rejected - expired);
    }
    figure_offer(reading, HARM_LOST, lost + harm_amount(harm_kind_named("lost_after_delivery"), measure_of, reading));
    if (reading->source->unsynced)
        return;
    figure_offer(reading, HARM_REJECTED, rejected);
    figure_offer(reading, HARM_DUPLICATED, measure_of(reading, "messages.duplicated"));
    outage_offer(reading, HARM_PUBLISH_OUTAGE, "outage.publish.longest");
    outage_offer(reading, HARM_PUBLISH_OUTAGE, "outage.publish.longest_delay");
    if (reading->source->backlog)
        return;
    struct cell *cell = &reading->source->trial->cells[reading->queue];
    cell->confirm_s = fmax(cell->confirm_s, measure_of(reading, "latency.confirm.p50"));
    figure_offer(reading, HARM_EXPIRED, expired + discarded);
    outage_offer(reading, HARM_DELIVERY_OUTAGE, "outage.delivery.longest");
    outage_offer(reading, HARM_DELIVERY_OUTAGE, "outage.delivery.longest_delay");
    figure_offer(reading, HARM_STUCK, measure_of(reading, "messages.stuck"));
}

/* Keeps the worst problem, and of equal ones that of the first seed. Takes ownership of `text`. */
static void problem_offer(struct audit_case *one, guint64 seed, enum outcome_kind outcome, char *text)
{
    g_autofree char *problem = text;
    one->trial->sound = false;
    if (outcome == one->problem.outcome ? seed >= one->problem_seed : outcome < one->problem.outcome)
        return;
    g_free(one->problem.text);
    one->problem.text = g_strdup_printf("%s, seed %" G_GUINT64_FORMAT ": %s", one->file, seed, problem);
    one->problem_seed = seed;
    one->problem.outcome = outcome;
}

static void run_read(struct audit_case *one, const struct experiment *experiment, const struct run_result *run)
{
    const struct scenario *scenario = experiment->scenario;
    if (properties_any(run_violated(experiment, run)))
        problem_offer(one, run->seed, OUTCOME_FAILED,
                      g_strdup_printf("the %s guarantee was violated", run_broken_property(experiment, run)));
    if (run->failure != NULL) {
        problem_offer(one, run->seed, run->broken ? OUTCOME_BUG : OUTCOME_UNTESTED,
                      g_strdup_printf("the run stopped, so the table lacks it: %s", run->failure));
        return;
    }
    if (scenario->fault_count > 0 && !run->faults[0].injected) {
        problem_offer(one, run->seed, OUTCOME_UNTESTED,
                      g_strdup("the failure never occurred, so the table lacks this run"));
        return;
    }
    for (struct reading reading = {one, scenario, run, 0}; reading.queue < scenario->queue_count; reading.queue++) {
        if (one->backlog && all_use_confirms(scenario, reading.queue) && measure_of(&reading, "messages.at_risk") == 0)
            problem_offer(one, run->seed, OUTCOME_UNTESTED,
                          g_strdup_printf("%s had no backlog at the failure", scenario->queues[reading.queue].name));
        if (case_shows(one, reading.queue))
            figures_read(&reading);
    }
}

/* ---- running ---- */

static struct tree_node *case_tree(void *cases, guint index)
{
    return audit_case_tree(((GPtrArray *)cases)->pdata[index]);
}

/* The scenario of a run is loaded without its evidence. */
static void case_evidence_find(struct audit_case *one)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *tree = audit_case_tree(one);
    struct scenario *scenario = scenario_load_tree(one->trial->setup->scenario->file, tree, NULL, &problems);
    one->evidence = scenario != NULL ? evidence_text(scenario) : NULL;
    one->short_evidence = scenario != NULL ? evidence_short_text(scenario) : NULL;
    scenario_free(scenario);
    tree_free(tree);
}

static void case_read(void *cases, guint index, const struct experiment *experiment, const struct run_result *run)
{
    struct audit_case *one = ((GPtrArray *)cases)->pdata[index];
    if (one->evidence == NULL && one == one->trial->cases && *one->trial->setup->label == '\0') /* no other is told */
        case_evidence_find(one);
    run_read(one, experiment, run);
}

static void case_refuse(void *cases, guint index, const char *problem)
{
    struct audit_case *one = ((GPtrArray *)cases)->pdata[index];
    problem_offer(one, one->trial->setup->scenario->seed, OUTCOME_UNTESTED, g_strdup(problem));
}

struct batch trials_batch(const GPtrArray *trials, const char *title)
{
    GPtrArray *cases = g_ptr_array_new();
    struct batch batch = {
        .title = title, .context = cases, .tree = case_tree, .read = case_read, .refuse = case_refuse};
    for (guint i = 0; i < trials->len; i++) {
        struct trial *trial = trials->pdata[i];
        batch.file = trial->setup->scenario->file;
        for (guint one = 0; !trial->finished && one < trial->case_count; one++)
            g_ptr_array_add(cases, &trial->cases[one]);
    }
    batch.cases = cases->len;
    return batch;
}

bool trials_run(const GPtrArray *trials, struct batches *batches, const char *title)
{
    struct batch batch = trials_batch(trials, title);
    bool finished = batches_run(batches, &batch);
    g_ptr_array_unref(batch.context);
    for (guint i = 0; finished && i < trials->len; i++)
        ((struct trial *)trials->pdata[i])->finished = true;
    return finished;
}
