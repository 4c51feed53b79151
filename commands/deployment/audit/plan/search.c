/* Searches for the configuration changes (remedies) that `crashq audit` proposes as its plan. A kind is a group of
 * equal queues. A figure is one result of a kind in a simulated failure, such as lost messages, and a goal is a harmful
 * figure that the plan should improve. Some goals need several changes, such as a durable queue and persistent
 * messages. So a round first adds all remedies that could help. It then leaves out one after the other, the largest
 * change first, and keeps a remedy for each kind that has a goal which gets worse without it.
 *
 * These comparisons are probes: each repeats only the case that gave the figure of its goal. A probe can miss a case
 * that has become the worst one, and a remedy can bring a new risk. So a round ends with the whole table of its plan,
 * whose harmful figures are the goals of the next round. Only the figures of this table are promised.
 *
 * For the same reason, the table can contradict the gain that a probe found. A table without that step then decides.
 *
 * A plan must make no loss larger. If the rounds end with one that does, they begin again without its cause. */
#include "commands/deployment/audit/internal.h"

#include <math.h>
#include <string.h>

#include "analysis/text/measure_names.h"
#include "commands/deployment/audit/plan/plan.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { ROUNDS_MAX = 3 };
#define REDUCED_MAX 0.5 /* of the harm: a remedy that leaves more is none */
#define AS_GOOD 1.2
#define NEGLIGIBLE 0.1 /* of the harm: a remedy that removes less, and not the risk, is not worth its price */

struct goal {
    struct audit_row row;
    enum harm harm;
    struct audit_figure now;
    double *reached; /* in search.reached */
};

struct search {
    struct audit *audit;
    const struct kinds *kinds;
    remedy_set *wanted;              /* by kind */
    remedy_set *harmful;             /* by kind: they have made a loss larger */
    struct gain gains[REMEDIES_MAX]; /* of the wanted ones */
    double *reached;                 /* by kind, failure and harm: the figure with all remedies; -1: not probed */
    remedy_set corrections;          /* of mistakes: they stay even without a gain */
    GArray **goals;                  /* by kind: struct goal, the worst first */
    const struct setup *widest;      /* of this round */
    GHashTable *setups, *probes;     /* by their texts */
    bool interrupted;
};

/* ---- probes ---- */

static const struct setup *setup_with(struct search *search, const remedy_set *wanted)
{
    const struct table *table = search->audit->table;
    g_autofree char *key = g_base64_encode((const guchar *)wanted, search->kinds->count * sizeof *wanted);
    struct setup *setup = g_hash_table_lookup(search->setups, key);
    if (setup != NULL)
        return setup;
    g_autofree remedy_set *by_queue = g_new(remedy_set, table->setup->scenario->queue_count);
    g_autofree char *label = g_strdup_printf("+try%u", search->audit->setups->len + 1);
    for (uint32_t queue = 0; queue < table->setup->scenario->queue_count; queue++)
        by_queue[queue] = wanted[table->kind_at[queue]];
    struct setup *fresh = setup_remedied(table->setup, by_queue, label);
    char *text = tree_yaml(fresh->tree); /* a remedy without an effect gives no new setup */
    setup = g_hash_table_lookup(search->setups, text);
    if (setup != NULL)
        setup_free(fresh);
    else
        g_ptr_array_add(search->audit->setups, setup = fresh);
    g_hash_table_insert(search->setups, text, setup);
    g_hash_table_insert(search->setups, g_steal_pointer(&key), setup);
    return setup;
}

static uint32_t place_of(const struct search *search, const struct goal *goal)
{
    return search->audit->table->place[search->kinds->of[goal->row.queue]];
}

/* A new probe runs with the next probes_run(). */
static const struct trial *probe_of(struct search *search, const struct setup *setup, const struct goal *goal)
{
    struct trial *probe = trial_like(goal->now.source, setup, place_of(search, goal), goal->harm);
    struct trial *known = g_hash_table_lookup(search->probes, probe->cases[0].file);
    if (known != NULL) {
        trial_free(probe);
        return known;
    }
    g_ptr_array_add(search->audit->probes, probe);
    g_hash_table_insert(search->probes, probe->cases[0].file, probe);
    return probe;
}

static void probes_run(struct search *search)
{
    search->interrupted = search->interrupted || !trials_run(search->audit->probes, search->audit->batches, "remedies");
}

static double value_in(const struct search *search, const struct trial *probe, const struct goal *goal)
{
    return probe->cells[place_of(search, goal)].figures[goal->harm].value;
}

/* The share of the harm that a probe leaves: 0 if it is no risk any more. */
static double harm_left(const struct search *search, const struct trial *probe, const struct goal *goal)
{
    const struct cell *cell = &probe->cells[place_of(search, goal)];
    const struct audit_figure *figure = &cell->figures[goal->harm];
    if (!probe->sound || figure->at_least || isnan(figure->value))
        return INFINITY;
    return finding_is_avoidable(finding_of(&search->audit->judge, probe, cell, goal->row.queue, goal->harm))
               ? figure->value / goal->now.value
               : 0;
}

static bool is_as_good(double left, double best)
{
    return best == 0 ? left == 0 : left <= fmin(fmax(AS_GOOD * best, best + NEGLIGIBLE), REDUCED_MAX);
}

/* ---- goals ---- */

static gint worse_goal_first(gconstpointer a, gconstpointer b)
{
    const struct goal *one = a, *other = b;
    if (harm_rank(one->harm) != harm_rank(other->harm))
        return harm_rank(one->harm) < harm_rank(other->harm) ? -1 : 1;
    return (one->now.value < other->now.value) - (one->now.value > other->now.value);
}

/* A figure that all remedies together have left in an earlier round is no goal again. */
static void goals_find(struct search *search, const struct table *table)
{
    guint failures = table->trials->len;
    for (uint32_t kind = 0; kind < search->kinds->count; kind++) {
        g_array_set_size(search->goals[kind], 0);
        for (guint i = 0; i < failures * HARMS; i++) {
            struct goal goal = {{search->kinds->model[kind], i / HARMS}, .harm = i % HARMS};
            goal.now = *audit_figure(table, goal.row, goal.harm);
            goal.reached = &search->reached[(size_t)kind * failures * HARMS + i];
            if (finding_is_avoidable(audit_finding(search->audit, table, goal.row, goal.harm)) &&
                goal.now.value > AS_GOOD * *goal.reached)
                g_array_append_val(search->goals[kind], goal);
        }
        g_array_sort(search->goals[kind], worse_goal_first);
    }
}

static remedy_set candidates_of(const struct search *search, const struct goal *goal)
{
    const struct audit *audit = search->audit;
    remedy_set candidates = remedies_against(goal->harm, table_trial(audit->table, goal->row.failure)->failure);
    bool has_producers = (audit->judge.assumed[goal->row.queue] >> HARM_PUBLISH_OUTAGE & 1) == 0;
    for (unsigned remedy = 0; !has_producers && remedies[remedy].name != NULL; remedy++)
        if (remedies[remedy].producer_lacks != NULL)
            candidates &= ~remedy_bit(remedy);
    return candidates & ~audit->barred[goal->row.queue];
}

/* The next goal of a kind, from *position on, for which a remedy is a candidate; or NULL. */
static const struct goal *goal_next(const struct search *search, uint32_t kind, unsigned remedy, guint *position)
{
    while (*position < search->goals[kind]->len) {
        const struct goal *goal = &g_array_index(search->goals[kind], struct goal, (*position)++);
        if (remedy_is_in(candidates_of(search, goal), remedy))
            return goal;
    }
    return NULL;
}

/* ---- the need for one remedy ---- */

struct weighing {
    unsigned remedy;
    const struct setup *without;
    const bool *tried; /* by kind: it lacks the remedy in `without` */
    bool *open;        /* by kind: it is tried, and no goal has needed the remedy yet */
    guint *positions;  /* by kind: of its next goal */
};

static void gain_offer(struct search *search, unsigned remedy, const struct goal *goal, double with, double without)
{
    struct gain gain = {goal->row, goal->harm, without, 0};
    gain.amount = (without - with) * search->kinds->members[search->kinds->of[goal->row.queue]]->len;
    if (search->gains[remedy].amount == 0 || gain_compare(&gain, &search->gains[remedy]) < 0)
        search->gains[remedy] = gain;
}

/* A run serves all kinds: it shows a need for each goal in its failure, whichever case gave the figure of that goal. */
static void needs_read(struct search *search, struct weighing *weighing, guint failure, const struct trial *best,
                       const struct trial *fewer)
{
    for (uint32_t kind = 0; kind < search->kinds->count; kind++) {
        const struct goal *goal;
        for (guint at = 0; weighing->tried[kind] && (goal = goal_next(search, kind, weighing->remedy, &at)) != NULL;) {
            if (goal->row.failure != failure || isnan(value_in(search, fewer, goal)))
                continue;
            double left = harm_left(search, best, goal);
            if (left > REDUCED_MAX || is_as_good(harm_left(search, fewer, goal), left))
                continue;
            weighing->open[kind] = false;
            gain_offer(search, weighing->remedy, goal, value_in(search, best, goal), value_in(search, fewer, goal));
        }
    }
}

/* The worst goal of the open kinds that was not probed yet, or NULL. */
static const struct goal *goal_take(const struct search *search, struct weighing *weighing)
{
    const struct goal *worst = NULL;
    for (uint32_t kind = 0; kind < search->kinds->count; kind++) {
        guint position = weighing->positions[kind];
        const struct goal *goal = weighing->open[kind] ? goal_next(search, kind, weighing->remedy, &position) : NULL;
        if (goal != NULL && (worst == NULL || worse_goal_first(goal, worst) < 0))
            worst = goal;
    }
    if (worst != NULL) {
        uint32_t kind = search->kinds->of[worst->row.queue];
        goal_next(search, kind, weighing->remedy, &weighing->positions[kind]);
    }
    return worst;
}

/* False: no open kind has a further goal. */
static bool goal_probe(struct search *search, struct weighing *weighing)
{
    const struct goal *goal = goal_take(search, weighing);
    if (goal == NULL)
        return false;
    const struct trial *best = probe_of(search, search->widest, goal);
    probes_run(search);
    *goal->reached = fmax(value_in(search, best, goal), 0);
    if (harm_left(search, best, goal) <= REDUCED_MAX) {
        const struct trial *fewer = probe_of(search, weighing->without, goal);
        probes_run(search);
        needs_read(search, weighing, goal->row.failure, best, fewer);
    }
    return !search->interrupted;
}

/* Finds out which of the kinds that have a remedy in `added` need it, and removes it from `added` for the others. */
static void remedy_weigh(struct search *search, unsigned remedy, remedy_set *added)
{
    uint32_t count = search->kinds->count;
    g_autofree remedy_set *fewer = g_memdup2(search->wanted, count * sizeof *fewer);
    g_autofree bool *open = g_new(bool, count), *tried = g_new(bool, count);
    g_autofree guint *positions = g_new0(guint, count);
    const struct setup *current = setup_with(search, search->wanted);
    bool any = false;
    for (uint32_t kind = 0; kind < count; kind++) {
        open[kind] = tried[kind] = remedy_is_in(added[kind], remedy) &&
                                   remedy_is_in(setup_remedies(current, search->audit->table->place[kind]), remedy);
        fewer[kind] &= tried[kind] ? ~remedy_bit(remedy) : ~(remedy_set)0;
        any |= tried[kind];
    }
    struct weighing weighing = {remedy, any ? setup_with(search, fewer) : NULL, tried, open, positions};
    bool for_all = false; /* one kind needs a setting of the cluster */
    while (any && !for_all && goal_probe(search, &weighing))
        for_all = remedies[remedy].cluster_lacks != NULL && memcmp(open, tried, count * sizeof *open) != 0;
    for (uint32_t kind = 0; kind < count; kind++)
        if (!tried[kind] || (open[kind] && !for_all && !remedy_is_in(search->corrections, remedy)))
            added[kind] &= ~remedy_bit(remedy);
}

/* ---- rounds ---- */

/* Whether a remedy is a candidate for a worse harm than that of its gain. A smaller change may have hidden its effect
 * there, and may have been left out since. */
static bool gain_can_grow(const struct search *search, unsigned remedy, const remedy_set *added)
{
    for (uint32_t kind = 0; kind < search->kinds->count; kind++) {
        guint position = 0;
        const struct goal *goal = remedy_is_in(added[kind], remedy) ? goal_next(search, kind, remedy, &position) : NULL;
        if (goal != NULL && harm_rank(goal->harm) < harm_rank(search->gains[remedy].harm))
            return true;
    }
    return false;
}

/* False: no further remedy helps. */
static bool remedies_choose(struct search *search)
{
    uint32_t count = search->kinds->count;
    g_autofree remedy_set *before = g_memdup2(search->wanted, count * sizeof *before);
    g_autofree remedy_set *added = g_new0(remedy_set, count);
    for (uint32_t kind = 0; kind < count; kind++) {
        added[kind] = search->corrections & ~before[kind];
        for (guint i = 0; i < search->goals[kind]->len; i++)
            added[kind] |= candidates_of(search, &g_array_index(search->goals[kind], struct goal, i)) & ~before[kind];
        added[kind] &= ~(search->harmful[kind] | search->audit->barred[search->kinds->model[kind]]);
        search->wanted[kind] |= added[kind];
    }
    search->widest = setup_with(search, search->wanted);
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++) {
        remedy_weigh(search, remedy, added);
        for (uint32_t kind = 0; kind < count; kind++)
            search->wanted[kind] = before[kind] | added[kind];
    }
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++) {
        g_autofree remedy_set *kept = g_memdup2(added, count * sizeof *added);
        if (gain_can_grow(search, remedy, added))
            remedy_weigh(search, remedy, kept);
    }
    return !search->interrupted && memcmp(before, search->wanted, count * sizeof *before) != 0;
}

static double worst_loss(const struct table *table, uint32_t queue)
{
    double worst = 0;
    for (struct audit_row row = {queue, 0}; row.failure < table->trials->len; row.failure++)
        worst = fmax(worst, audit_figure(table, row, HARM_LOST)->value);
    return worst;
}

/* By how much a count exceeds the present one; 0 if chance explains it. A crash takes a drawn share of the unsafe
 * messages, so there the wider rule of the gate holds. Other counts may vary by one standard deviation. */
static double excess_of(const struct audit *audit, struct audit_row row, enum harm harm, double after)
{
    double before = audit_figure(audit->table, row, harm)->value;
    if (isnan(before) || isnan(after))
        return 0;
    bool drawn = harm == HARM_LOST && (table_trial(audit->table, row.failure)->failure->nature & NATURE_CRASH) != 0;
    bool grown = drawn ? gate_risk_has_grown(harm, worst_loss(audit->table, row.queue), after)
                       : after - before > sqrt(before + after);
    return before == 0 || after < before || grown ? after - before : 0;
}

/* Sets `losses` to a goal for each kind that loses or removes more messages in a failure than without the plan. */
static void larger_losses_find(const struct audit *audit, const struct table *table, GArray *losses)
{
    g_array_set_size(losses, 0);
    for (uint32_t kind = 0; kind < table->kinds->count; kind++) {
        for (struct audit_row row = {table->kinds->model[kind], 0}; row.failure < table->trials->len; row.failure++) {
            const struct cell *after = table_cell(table, row.failure, row.queue);
            double lost = excess_of(audit, row, HARM_LOST, after->figures[HARM_LOST].value);
            double expired = excess_of(audit, row, HARM_EXPIRED, after->figures[HARM_EXPIRED].value);
            if (lost <= 0 && lost + expired <= 0) /* fewer expired messages do not make up for lost ones */
                continue;
            enum harm harm = expired > lost ? HARM_EXPIRED : HARM_LOST;
            g_array_append_vals(losses, &(struct goal){.row = row, .harm = harm, .now = after->figures[harm]}, 1);
            break;
        }
    }
}

static bool loss_recurs(struct search *search, const struct goal *loss, const remedy_set *wanted)
{
    const struct trial *probe = probe_of(search, setup_with(search, wanted), loss);
    probes_run(search);
    return excess_of(search->audit, loss->row, loss->harm, value_in(search, probe, loss)) > 0;
}

/* What must change before a remedy can no longer make this loss larger. */
static char *cause_words(const struct scenario_queue *queue, enum harm harm)
{
    g_autoptr(GPtrArray) limits = g_ptr_array_new();
    if (queue->rules.has_max_length || queue->rules.has_max_bytes)
        g_ptr_array_add(limits, "length limit");
    if (queue->rules.has_ttl)
        g_ptr_array_add(limits, "TTL");
    if (limits->len == 0 && queue->delivery_limit > 0)
        g_ptr_array_add(limits, "delivery limit");
    if (harm == HARM_LOST || limits->len == 0)
        return g_strdup("First move its clients to a durable queue with replicas");
    g_autofree char *names = names_words(limits, limits->len);
    return g_strconcat("First raise its ", names, NULL);
}

static void loss_tell(struct audit *audit, const struct goal *loss, bool for_all, const char *advice)
{
    const char *queue = audit_queue_name(audit, loss->row.queue);
    g_autofree char *cause = cause_words(&audit->input.scenario->queues[loss->row.queue], loss->harm);
    g_ptr_array_add(
        audit->withheld,
        g_strdup_printf("%s: %s. A plan with it gives %s %.0f %s messages instead of %.0f (%s). %s, and audit again",
                        for_all ? "any queue" : queue, advice, queue, loss->now.value, harm_name(loss->harm),
                        audit_figure(audit->table, loss->row, loss->harm)->value,
                        table_trial(audit->table, loss->row.failure)->failure->name, cause));
}

/* Takes the remedies away until the loss ends, the smallest first, and each from its own kind before all others. The
 * last one is given up. False: the probes do not show the loss. */
static bool cause_drop(struct search *search, const struct goal *loss)
{
    uint32_t count = search->kinds->count, own = search->kinds->of[loss->row.queue];
    g_autofree remedy_set *fewer = g_memdup2(search->wanted, count * sizeof *fewer);
    if (!loss_recurs(search, loss, fewer))
        return false;
    for (unsigned i = 0; i < 2 * REMEDIES_MAX; i++) {
        unsigned remedy = REMEDIES_MAX - 1 - i / 2;
        bool for_all = i % 2 == 1;
        uint32_t first = for_all ? 0 : own, end = for_all ? count : own + 1;
        for (uint32_t kind = first; kind < end; kind++)
            fewer[kind] &= ~remedy_bit(remedy);
        if (loss_recurs(search, loss, fewer) || search->interrupted)
            continue;
        for (uint32_t kind = first; kind < end; kind++) {
            search->harmful[kind] |= remedy_bit(remedy);
            search->wanted[kind] &= ~remedy_bit(remedy);
        }
        loss_tell(search->audit, loss, for_all, remedies[remedy].advice);
        return true;
    }
    return false;
}

/* The plan of the wanted remedies with its figures, or NULL. */
static struct plan *plan_try(struct search *search)
{
    struct audit *audit = search->audit;
    struct plan *plan = plan_new(audit, search->wanted, search->gains);
    if (plan == NULL) {
        g_ptr_array_insert(audit->notes, 0, g_strdup("some fixes help, but crashq cannot apply them to this input"));
        return NULL;
    }
    batches_expect(audit->batches, table_cases(plan->table));
    search->interrupted = !trials_run(plan->table->trials, audit->batches, "the plan");
    if (!search->interrupted && table_is_sound(plan->table))
        return plan;
    g_clear_pointer(&audit->plan, plan_free);
    if (search->interrupted)
        plan_free(plan);
    else
        audit->unsound = plan;
    return NULL;
}

/* The audit gets the last plan that makes no loss larger. The next round may still mend one that does.
 * True: a remedy was given up, so a new search can find a better plan. */
static bool rounds_run(struct search *search)
{
    struct audit *audit = search->audit;
    struct plan *losing = NULL;
    g_autoptr(GArray) losses = g_array_new(FALSE, FALSE, sizeof(struct goal)); /* of `losing` */
    memset(search->wanted, 0, search->kinds->count * sizeof *search->wanted);
    memset(search->gains, 0, sizeof search->gains);
    for (size_t i = 0; i < (size_t)search->kinds->count * audit->table->trials->len * HARMS; i++)
        search->reached[i] = -1;
    goals_find(search, audit->table);
    for (unsigned round = 0; round < ROUNDS_MAX && remedies_choose(search); round++) {
        struct plan *plan = plan_try(search);
        if (plan == NULL)
            break;
        goals_find(search, plan->table);
        g_clear_pointer(&losing, plan_free);
        larger_losses_find(audit, plan->table, losses);
        if (losses->len > 0) {
            losing = plan;
            continue;
        }
        plan_free(audit->plan);
        audit->plan = plan;
    }
    bool again = false;
    for (guint i = 0; audit->unsound == NULL && i < losses->len; i++)
        again |= cause_drop(search, &g_array_index(losses, struct goal, i));
    if (losses->len > 0 && !again)
        loss_tell(audit, &g_array_index(losses, struct goal, 0), true, "further changes");
    plan_free(losing);
    return again;
}

/* ---- gains ---- */

/* Whether the plan's figure is better than this one: clearly, or enough to be no risk any more. */
static bool plan_improves(const struct audit *audit, struct audit_row row, enum harm harm, double without)
{
    double with = audit_figure(audit->plan->table, row, harm)->value;
    bool is_risk = finding_is_avoidable(audit_finding(audit, audit->plan->table, row, harm));
    return (is_risk ? AS_GOOD * with : with) < without;
}

/* Sets the gain of a remedy from the table of a plan without it. */
static void gain_measure(struct search *search, unsigned remedy, const struct table *without)
{
    const struct audit *audit = search->audit;
    g_autoptr(GArray) goals = g_array_new(FALSE, FALSE, sizeof(struct goal));
    larger_losses_find(audit, without, goals);
    for (uint32_t kind = 0; kind < search->kinds->count; kind++) {
        for (guint i = 0; i < without->trials->len * HARMS; i++) {
            struct goal goal = {{search->kinds->model[kind], i / HARMS}, .harm = i % HARMS};
            goal.now = *audit_figure(without, goal.row, goal.harm);
            if (remedy_is_in(candidates_of(search, &goal), remedy) &&
                finding_is_avoidable(audit_finding(audit, without, goal.row, goal.harm)) &&
                plan_improves(audit, goal.row, goal.harm, goal.now.value))
                g_array_append_val(goals, goal);
        }
    }
    search->gains[remedy] = (struct gain){0};
    for (guint i = 0; i < goals->len; i++) {
        const struct goal *goal = &g_array_index(goals, struct goal, i);
        double with = audit_figure(audit->plan->table, goal->row, goal->harm)->value;
        gain_offer(search, remedy, goal, with, goal->now.value);
    }
}

/* Gives a step the gain that it really has. False: it has none, so the audit has a plan without it, or no plan. */
static bool step_confirm(struct search *search, struct plan_step *step)
{
    struct audit *audit = search->audit;
    for (uint32_t kind = 0; kind < search->kinds->count; kind++)
        search->wanted[kind] =
            setup_remedies(audit->plan->intended, search->kinds->model[kind]) & ~remedy_bit(step->remedy);
    bool is_only = audit->plan->steps->len == 1;
    struct plan *smaller = is_only ? NULL : plan_try(search);
    if (smaller == NULL && !is_only)
        return audit->plan != NULL;
    gain_measure(search, step->remedy, is_only ? audit->table : smaller->table);
    step->gain = search->gains[step->remedy];
    bool stays = step->gain.amount != 0 || remedy_is_in(search->corrections, step->remedy);
    plan_free(stays ? smaller : audit->plan);
    if (!stays)
        audit->plan = smaller;
    return stays;
}

static void gains_confirm(struct search *search)
{
    const struct audit *audit = search->audit;
    for (guint i = 0; !search->interrupted && audit->plan != NULL && i < audit->plan->steps->len;) {
        struct plan_step *step = &g_array_index(audit->plan->steps, struct plan_step, i);
        const struct gain *gain = &step->gain;
        bool holds = gain->amount == 0 || plan_improves(audit, gain->row, gain->harm, gain->without);
        i = holds || step_confirm(search, step) ? i + 1 : 0;
    }
}

bool plan_search(struct audit *audit)
{
    const struct kinds *kinds = audit->table->kinds;
    size_t figures = (size_t)kinds->count * audit->table->trials->len * HARMS;
    g_autofree remedy_set *wanted = g_new0(remedy_set, kinds->count), *harmful = g_new0(remedy_set, kinds->count);
    g_autofree double *reached = g_new0(double, figures);
    g_autoptr(GPtrArray) goals = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    g_autoptr(GHashTable) setups = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) probes = g_hash_table_new(g_str_hash, g_str_equal);
    for (uint32_t kind = 0; kind < kinds->count; kind++)
        g_ptr_array_add(goals, g_array_new(FALSE, FALSE, sizeof(struct goal)));
    struct search search = {.audit = audit,
                            .kinds = kinds,
                            .wanted = wanted,
                            .harmful = harmful,
                            .reached = reached,
                            .goals = (GArray **)goals->pdata,
                            .setups = setups,
                            .probes = probes};
    for (guint i = 0; i < audit->mistakes->len; i++) {
        const char *step = ((const struct mistake *)audit->mistakes->pdata[i])->step;
        search.corrections |= step != NULL ? remedies_named(step) : 0;
    }
    while (rounds_run(&search))
        g_clear_pointer(&audit->plan, plan_free); /* it can have the remedy that was given up */
    gains_confirm(&search);
    blocked_remedies_report(audit);
    if (audit->plan != NULL)
        plan_describe(audit->plan, audit);
    return !search.interrupted && remaining_outages_prove(audit);
}
