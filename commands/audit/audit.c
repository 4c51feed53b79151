/* The table, its risks, and the search for their remedies.
 *
 * Some risks need several changes, such as a durable queue and persistent messages. So the search first tries all
 * remedies that could help together. If they do, it leaves out one after the other, the largest change first, as long
 * as the result stays as good. All risks share their trials, which run in rounds. */
#include "commands/audit/auditing.h"

#include <math.h>

#include "commands/audit/edit.h"
#include "commands/audit/load.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profile.h"

#define TOLERATED_S 20.0 /* three heartbeats of 5 s, and a reconnect */
#define REDUCED_MAX 0.5  /* of the harm: a remedy that leaves more is none */
#define AS_GOOD 1.2

static double tolerated_s(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        bool of_outage = g_str_equal(expectation->path, "outage.publish.longest") ||
                         g_str_equal(expectation->path, "availability.publish.max_outage");
        if (of_outage && (expectation->condition == CONDITION_AT_MOST || expectation->condition == CONDITION_LESS))
            return expectation->low;
    }
    return TOLERATED_S;
}

static void limits_note(struct audit *audit, const GPtrArray *notes)
{
    for (const struct standard_failure *failure = standard_failures; failure->name != NULL; failure++)
        if (!standard_failure_applies(failure, audit->scenario))
            g_ptr_array_add(audit->notes, g_strdup_printf("the failure '%s' is not simulated for %s", failure->name,
                                                          audit->scenario->profile->title));
    for (guint i = 0; notes != NULL && i < notes->len; i++)
        g_ptr_array_add(audit->notes, g_strdup(((const struct scenario_problem *)notes->pdata[i])->message));
    if (notes != NULL)
        g_ptr_array_add(audit->notes, g_strdup("the clients are examples with confirms, persistent messages and manual "
                                               "acks: to audit yours, edit the output of 'crashq import'"));
    bool confirms = true;
    for (uint32_t i = 0; i < audit->scenario->producer_count; i++)
        confirms = confirms && audit->scenario->producers[i].confirms;
    if (!confirms)
        g_ptr_array_add(audit->notes, g_strdup("without confirms, an outage of publishing covers only the time until a "
                                               "message was sent: what was sent to a dead node counts as lost"));
    if (variate_mean(&audit->scenario->boot_time) == 0)
        g_ptr_array_add(
            audit->notes,
            g_strdup("nodes serve at once after a restart: add your time with --set cluster.boot-time=10s"));
}

struct audit *audit_new(const struct scenario *scenario, const struct tree_node *tree, const GPtrArray *notes,
                        const struct request *request)
{
    struct audit *audit = g_new(struct audit, 1);
    *audit = (struct audit){.request = request,
                            .scenario = scenario,
                            .tree = tree,
                            .seed = request_seed(request, scenario),
                            .tolerated_s = tolerated_s(scenario),
                            .setups = g_ptr_array_new_with_free_func((GDestroyNotify)setup_free),
                            .trials = g_ptr_array_new_with_free_func((GDestroyNotify)trial_free),
                            .rows = g_array_new(FALSE, FALSE, sizeof(struct audit_row)),
                            .risks = g_array_new(FALSE, FALSE, sizeof(struct audit_risk)),
                            .notes = g_ptr_array_new_with_free_func(g_free)};
    limits_note(audit, notes);
    struct tree_node *steady = tree_copy(tree);
    audit_load_put(steady, scenario, audit->notes);
    tree_put(steady, "seed", edit_value("%" G_GUINT64_FORMAT, audit->seed));
    g_autoptr(GPtrArray) problems = NULL;
    struct setup *setup = setup_new(scenario->file, steady, &problems);
    if (setup == NULL) {
        cli_problems_print(problems);
        audit_free(audit);
        return NULL;
    }
    g_ptr_array_add(audit->setups, setup);
    return audit;
}

void audit_free(struct audit *audit)
{
    g_ptr_array_unref(audit->trials);
    g_ptr_array_unref(audit->setups);
    g_array_unref(audit->rows);
    g_array_unref(audit->risks);
    g_ptr_array_unref(audit->notes);
    g_free(audit);
}

static const struct setup *setup_with(struct audit *audit, unsigned wanted)
{
    for (guint i = 0; i < audit->setups->len; i++)
        if (((const struct setup *)audit->setups->pdata[i])->remedies == wanted)
            return audit->setups->pdata[i];
    struct setup *setup = setup_remedied(audit->setups->pdata[0], wanted);
    g_ptr_array_add(audit->setups, setup);
    return setup;
}

/* A new trial runs in the next round. */
static const struct trial *trial_with(struct audit *audit, const struct standard_failure *failure, unsigned wanted)
{
    for (guint i = 0; i < audit->trials->len; i++) {
        const struct trial *trial = audit->trials->pdata[i];
        if (trial->failure == failure && trial->setup->remedies == wanted)
            return trial;
    }
    struct trial *trial = trial_new(failure, setup_with(audit, wanted));
    g_ptr_array_add(audit->trials, trial);
    return trial;
}

/* ---- the table ---- */

static bool figure_is_risk(const struct audit *audit, const struct audit_figure *figure, enum harm harm)
{
    return figure->at_least || figure->value > (harm_is_outage(harm) ? audit->tolerated_s : 0);
}

bool audit_is_risk(const struct audit *audit, const struct trial *trial, uint32_t queue, enum harm harm)
{
    return figure_is_risk(audit, figure_of(trial, queue, harm), harm);
}

/* The worst figures of a queue in all failures. */
static struct cell audit_worst(const struct audit *audit, uint32_t queue)
{
    struct cell worst = ((const struct trial *)audit->trials->pdata[0])->cells[queue];
    for (guint i = 1; i < audit->failures; i++) {
        for (enum harm harm = 0; harm < HARMS; harm++) {
            const struct audit_figure *figure = figure_of(audit->trials->pdata[i], queue, harm);
            bool at_least = worst.figures[harm].at_least || figure->at_least;
            if (figure->value > worst.figures[harm].value || isnan(worst.figures[harm].value))
                worst.figures[harm] = *figure;
            worst.figures[harm].at_least = at_least;
        }
    }
    return worst;
}

/* Risks decide first, and then the tolerated outages. */
static int cells_compare(const struct audit *audit, const struct cell *one, const struct cell *other)
{
    for (unsigned i = 0; i < 2 * HARMS; i++) {
        const struct audit_figure *a = &one->figures[i % HARMS], *b = &other->figures[i % HARMS];
        double x = i >= HARMS || figure_is_risk(audit, a, i) ? fmax(a->value, 0) : 0;
        double y = i >= HARMS || figure_is_risk(audit, b, i) ? fmax(b->value, 0) : 0;
        if (x != y)
            return x > y ? -1 : 1;
    }
    return 0;
}

static gint worse_first(gconstpointer a, gconstpointer b, gpointer audit)
{
    const struct audit_row *one = a, *other = b;
    if (one->queue == other->queue)
        return cells_compare(audit, &one->trial->cells[one->queue], &other->trial->cells[one->queue]);
    const struct cell worst[] = {audit_worst(audit, one->queue), audit_worst(audit, other->queue)};
    int order = cells_compare(audit, &worst[0], &worst[1]);
    return order != 0 ? order : one->queue < other->queue ? -1 : 1;
}

static void risks_list(struct audit *audit)
{
    for (uint32_t queue = 0; queue < audit->scenario->queue_count; queue++)
        for (guint i = 0; i < audit->failures; i++)
            g_array_append_vals(audit->rows, &(struct audit_row){audit->trials->pdata[i], queue}, 1);
    g_array_sort_with_data(audit->rows, worse_first, audit);
    for (enum harm harm = 0; harm < HARMS; harm++) {
        for (guint i = 0; i < audit->rows->len; i++) {
            const struct audit_row *row = &g_array_index(audit->rows, struct audit_row, i);
            struct audit_risk risk = {.trial = row->trial, .queue = row->queue, .harm = harm};
            if (audit_is_risk(audit, row->trial, row->queue, harm))
                g_array_append_val(audit->risks, risk);
        }
    }
}

/* ---- remedies ---- */

static unsigned candidates_of(struct audit *audit, const struct audit_risk *risk)
{
    unsigned candidates = 0;
    for (unsigned i = 0; remedies[i].name != NULL; i++)
        if ((remedies[i].harms >> risk->harm & 1) != 0 && (remedies[i].natures & risk->trial->failure->nature) != 0)
            candidates |= setup_changes(setup_with(audit, 1u << i), risk->queue, NULL);
    return candidates;
}

/* The share of the harm that a trial leaves: 0 if it is no risk any more. No remedy may cause a loss. */
static double harm_left(const struct audit *audit, const struct audit_risk *risk, const struct trial *trial)
{
    const struct audit_figure *after = figure_of(trial, risk->queue, risk->harm);
    bool loses = audit_is_risk(audit, trial, risk->queue, HARM_LOST) &&
                 !audit_is_risk(audit, risk->trial, risk->queue, HARM_LOST);
    if (!trial->sound || after->at_least || loses)
        return INFINITY;
    return figure_is_risk(audit, after, risk->harm)
               ? after->value / figure_of(risk->trial, risk->queue, risk->harm)->value
               : 0;
}

/* False: it needs a trial that has not run yet. */
static bool remedy_search(struct audit *audit, struct audit_risk *risk)
{
    unsigned candidates = candidates_of(audit, risk);
    const struct trial *best = trial_with(audit, risk->trial->failure, candidates);
    if (!best->finished)
        return false;
    double left = harm_left(audit, risk, best);
    if (left > REDUCED_MAX)
        return true;
    for (unsigned rest = candidates; rest != 0; rest &= rest - 1) {
        const struct trial *fewer = trial_with(audit, best->failure, best->setup->remedies & ~(rest & -rest));
        if (!fewer->finished)
            return false;
        if (harm_left(audit, risk, fewer) <= fmin(AS_GOOD * left, REDUCED_MAX))
            best = fewer;
    }
    risk->remedied = best;
    return true;
}

static bool remedies_search(struct audit *audit)
{
    bool complete = true;
    for (guint i = 0; i < audit->risks->len; i++) {
        struct audit_risk *risk = &g_array_index(audit->risks, struct audit_risk, i);
        risk->searched = risk->searched || remedy_search(audit, risk);
        complete &= risk->searched;
    }
    return complete;
}

bool audit_run(struct audit *audit, struct runner *runner)
{
    audit->runner = runner;
    for (const struct standard_failure *failure = standard_failures; failure->name != NULL; failure++)
        if (standard_failure_applies(failure, audit->scenario))
            trial_with(audit, failure, 0);
    audit->failures = audit->trials->len;
    if (!trials_run(audit->trials, runner, "failures"))
        return false;
    risks_list(audit);
    for (unsigned round = 1; !audit->interrupted && !remedies_search(audit); round++) {
        g_autofree char *title = g_strdup_printf("remedies, round %u", round);
        audit->interrupted = !trials_run(audit->trials, runner, title);
    }
    if (audit->interrupted)
        g_ptr_array_insert(audit->notes, 0, g_strdup("INTERRUPTED: the search for remedies is not complete"));
    return true;
}

GPtrArray *audit_cases(const struct audit *audit)
{
    GPtrArray *cases = g_ptr_array_new();
    for (guint i = 0; i < audit->trials->len; i++) {
        const struct trial *trial = audit->trials->pdata[i];
        bool shown = i < audit->failures;
        for (guint risk = 0; risk < audit->risks->len; risk++)
            shown |= g_array_index(audit->risks, struct audit_risk, risk).remedied == trial;
        for (guint one = 0; one < trial->case_count; one++)
            if (shown || trial->cases[one].problem != NULL)
                g_ptr_array_add(cases, &trial->cases[one]);
    }
    return cases;
}

int audit_status(const struct audit *audit)
{
    g_autoptr(GPtrArray) cases = audit_cases(audit);
    int status = EXIT_HELD;
    for (guint i = 0; i < cases->len; i++)
        status = exit_worst(status, ((const struct audit_case *)cases->pdata[i])->status);
    return status;
}
