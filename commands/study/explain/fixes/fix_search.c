/* See fix_search.h. No fix is better than a bad one, and any change shifts the timing, so one seed can pass by chance.
 *
 *   1. A witness is a failing run. The rules' remedy is tried on its seed, then each move that fits its symptoms,
 *      and some of them together. No move may weaken a guarantee.
 *   2. A plan that passes there must hold on all seeds that are known to fail, and in harder scenarios (fix_stress.h).
 *      No run may become overloaded, or do less work than it did before.
 *   3. Each change without which it still holds is dropped, and the rest must pass fresh seeds. A seed that refutes it
 *      is known from then on, and step 2 is repeated, because that seed may need a change that was dropped.
 *   4. If none is confirmed, the search goes on from the closest plan, with its failing run as the witness. */
#include "commands/study/explain/fixes/fix_search.h"

#include "analysis/result/json.h"
#include "commands/study/explain/fixes/fix_stress.h"
#include "commands/study/explain/fixes/symptoms.h"
#include "commands/study/explain/reasons/loss_reasons.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/variants/scale.h"

enum {
    FRESH_EVENTS = 600000, /* for the fresh seeds of one plan, within the next two */
    FRESH_LEAST = 4,
    FRESH_USUAL = 20,
    FRESH_OF_CAPACITY = 50, /* more capacity closes no gap, but only makes a failure less likely */
    FRESH_PER_MARGIN_SEED = 6,
    FRESH_MAX = 1000, /* for a rare failure */
    KNOWN_MAX = 30,
    ROUNDS_MAX = 4,
    CHANGES_MAX = 4, /* a longer plan is a new design, not a fix */
};
#define LEFT_MOST 0.8 /* a plan is a step forward if no more than this is left of the failure */

struct fix {
    GPtrArray *moves;
    GPtrArray *plan; /* NULL: none was confirmed */
    GPtrArray *real; /* char*: its changes as settings of the profile's broker */
    char *software;  /* that broker; NULL: there is no profile */
    GArray *seeds;   /* guint64, on which it passed */
    GArray *worse;   /* struct side_effect, in the first one */
    int64_t longer_ns;
    GPtrArray *unconfirmed; /* a plan that had passed so far when the budget ended; or NULL */
    GPtrArray *untested;    /* plans */
    guint64 tried, runs, events;
};

struct search {
    struct trials *trials;
    const struct experiment *experiment;
    const struct run_result *first; /* the failed run that the summary explains */
    struct fix *fix;
    GArray *known; /* guint64: seeds that failed, with the scenario or with a plan. The seed of `first` leads */
    struct seed_counts counts;
    bool out_of_budget;

    struct symptoms witness;
    struct step {
        GPtrArray *plan; /* NULL: none came closer */
        const struct scenario *scenario;
        const struct run_result *run;
        double left;
    } closest;
};

/* ---- judging a run ---- */

/* The fix for a loss by a fault need not also cure an overload. But a higher limit only postpones an overflow. */
static bool run_holds(const struct search *search, const struct experiment *changed, const struct run_result *run)
{
    if (run_failed_expectation(changed, run) != NULL)
        return false;
    const struct run_result *before = search->witness.run;
    return !run_is_overloaded(run) ||
           (run_is_overloaded(before) && !run_overflowed(before) && run_decides_expectations(changed->scenario, run));
}

/* Only the command's own seeds have a run to compare with. */
static bool cheats(const struct search *search, const GPtrArray *plan, const struct symptoms *after)
{
    const GPtrArray *runs = search->experiment->results;
    guint at = 0;
    while (at < runs->len && ((const struct run_result *)runs->pdata[at])->seed != after->run->seed)
        at++;
    if (at == runs->len)
        return false;
    struct symptoms before = symptoms_of(search->experiment->scenario, runs->pdata[at]);
    bool cheated =
        run_does_less(&before, after) || loss_was_dodged(&before, plan, after) || poison_was_postponed(&before, after);
    symptoms_clear(&before);
    return cheated;
}

static void step_offer(struct search *search, GPtrArray *plan, const struct symptoms *failing, double left)
{
    if (left >= search->closest.left)
        return;
    g_clear_pointer(&search->closest.plan, g_ptr_array_unref);
    search->closest = (struct step){g_ptr_array_ref(plan), failing->scenario, failing->run, left};
}

/* ---- confirming a plan ---- */

struct confirmation {
    struct search *search;
    GPtrArray *plan;
    bool is_whole; /* no change was dropped from it, so the search may go on from it */
    const struct experiment *changed;
    GPtrArray *runs;
    bool refuted;
};

static void seed_remember(struct search *search, guint64 seed)
{
    for (guint i = 0; i < search->known->len; i++)
        if (g_array_index(search->known, guint64, i) == seed)
            return;
    g_array_append_val(search->known, seed);
}

static bool confirmation_judge(void *context, G_GNUC_UNUSED guint index, struct experiment *changed,
                               const struct run_result *run)
{
    struct confirmation *all = context;
    struct search *search = all->search;
    all->refuted =
        !run_is_sound(changed, run) || !plan_is_real(all->plan, search->experiment->scenario, changed->scenario);
    if (all->refuted)
        return false;
    struct symptoms after = symptoms_of(changed->scenario, run);
    bool is_void = cheats(search, all->plan, &after) || !run_decides_expectations(changed->scenario, run);
    all->refuted = is_void || !run_holds(search, changed, run);
    if (all->refuted)
        seed_remember(search, run->seed);
    if (all->is_whole && !is_void && run_failed_expectation(changed, run) != NULL)
        step_offer(search, all->plan, &after, 0);
    symptoms_clear(&after);
    all->changed = changed;
    g_ptr_array_add(all->runs, (gpointer)(guintptr)run);
    return !all->refuted;
}

static void trial_add(GArray *list, const struct search *search, guint64 seed, char **sets)
{
    struct trial_spec trial = {.like = search->first, .later = seed - search->first->seed, .sets = sets};
    g_array_append_val(list, trial);
}

static void fix_keep(struct search *search, const struct confirmation *all)
{
    struct fix *fix = search->fix;
    const struct scenario *changed = all->changed->scenario;
    fix->plan = g_ptr_array_ref(all->plan);
    fix->worse = side_effects_of(search->first, all->runs->pdata[0]);
    for (guint i = 0; i < all->runs->len; i++)
        g_array_append_val(fix->seeds, ((const struct run_result *)all->runs->pdata[i])->seed);
    fix->real = plan_real_settings(fix->plan, changed);
    fix->software = changed->profile != NULL ? g_strdup(changed->profile->title) : NULL;
}

/* A failure that occurs in one of n runs is likely to show in 3 n fresh ones. */
static guint64 fresh_count(const struct search *search, guint64 usual_most)
{
    const struct seed_counts *counts = &search->counts;
    guint64 affordable = events_affordable(search->first, FRESH_EVENTS) / MAX(search->first->totals.events, 1);
    guint64 usual = CLAMP(affordable, FRESH_LEAST, usual_most);
    return MAX(usual, MIN(MIN(3 * counts->runs / counts->failed, counts->runs), FRESH_MAX));
}

static guint stress_seeds(const struct search *search)
{
    return (guint)CLAMP(fresh_count(search, FRESH_USUAL) / FRESH_PER_MARGIN_SEED, 1, STRESS_SEEDS_MAX);
}

static bool adds_capacity(const GPtrArray *plan)
{
    bool adds = false;
    for (guint i = 0; i < plan->len; i++)
        adds |= change_at(plan, i)->choice->role == CHOICE_CAPACITY && change_at(plan, i)->choice->order == NULL;
    return adds;
}

/* Runs the known seeds, and then so many fresh ones. With fresh ones, a plan that holds becomes the fix. */
static enum plan_outcome seeds_test(struct search *search, GPtrArray *plan, bool is_whole, guint64 fresh)
{
    g_auto(GStrv) sets = plan_sets(plan, false);
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
    guint64 fresh_seed = search->counts.first + search->counts.runs;
    for (guint i = 0; i < search->known->len; i++) {
        trial_add(list, search, g_array_index(search->known, guint64, i), sets);
        fresh_seed = MAX(fresh_seed, g_array_index(search->known, guint64, i) + 1);
    }
    for (guint64 i = 0; i < fresh; i++)
        trial_add(list, search, fresh_seed + i, sets);
    g_autoptr(GPtrArray) runs = g_ptr_array_new();
    struct confirmation all = {search, plan, is_whole, .runs = runs};
    if (!trials_judge(search->trials, list, confirmation_judge, &all))
        return all.refuted ? PLAN_REFUTED : PLAN_UNDECIDED;
    if (fresh > 0 && trials_status(all.changed, runs) != EXIT_HELD)
        return PLAN_REFUTED;
    if (fresh > 0)
        fix_keep(search, &all);
    return PLAN_HOLDS;
}

static enum plan_outcome plan_test(struct search *search, GPtrArray *plan, bool is_whole)
{
    enum plan_outcome outcome = seeds_test(search, plan, is_whole, 0);
    return outcome == PLAN_HOLDS
               ? plan_stress(search->trials, search->experiment, search->first, plan, stress_seeds(search))
               : outcome;
}

/* Replaces a plan that holds by a part of it that needs each of its changes. A change can be needed only to make up for
 * another one, so each drop starts the round anew. */
static enum plan_outcome plan_shorten(struct search *search, GPtrArray **plan)
{
    for (guint needed = 0, at = (*plan)->len; needed < (*plan)->len && (*plan)->len > 1;) {
        at = (at + (*plan)->len - 1) % (*plan)->len;
        g_autoptr(GPtrArray) rest = plan_join(*plan, NULL);
        g_ptr_array_remove_index(rest, at);
        enum plan_outcome outcome = plan_test(search, rest, false);
        if (outcome == PLAN_UNDECIDED)
            return outcome;
        needed = outcome == PLAN_HOLDS ? 0 : needed + 1;
        if (outcome == PLAN_HOLDS) {
            g_ptr_array_unref(*plan);
            *plan = g_steal_pointer(&rest);
        }
    }
    return PLAN_HOLDS;
}

/* Steps 2 and 3, once. */
static enum plan_outcome plan_attempt(struct search *search, GPtrArray *whole, bool may_shorten)
{
    g_autoptr(GPtrArray) plan = g_ptr_array_ref(whole);
    enum plan_outcome outcome = plan_test(search, whole, true);
    if (outcome == PLAN_HOLDS && (may_shorten || whole->len > CHANGES_MAX))
        outcome = plan_shorten(search, &plan);
    if (outcome != PLAN_HOLDS)
        return outcome;
    guint64 fresh = fresh_count(search, adds_capacity(plan) ? FRESH_OF_CAPACITY : FRESH_USUAL);
    return plan->len <= CHANGES_MAX ? seeds_test(search, plan, plan == whole, fresh) : PLAN_REFUTED;
}

static void plan_confirm(struct search *search, GPtrArray *plan, bool may_shorten)
{
    enum plan_outcome outcome = PLAN_REFUTED;
    for (guint attempt = 0, known = 0; outcome == PLAN_REFUTED && known < search->known->len && attempt < plan->len;
         attempt++) {
        known = search->known->len;
        outcome = plan_attempt(search, plan, may_shorten);
    }
    search->out_of_budget = outcome == PLAN_UNDECIDED;
    if (search->out_of_budget)
        search->fix->unconfirmed = g_ptr_array_ref(plan);
}

/* ---- one round ---- */

struct screening {
    struct search *search;
    const GPtrArray *plans;
    guint first, next; /* of the plans in this list; the first one that was not judged */
    bool passed;
};

static bool screening_judge(void *context, guint index, struct experiment *changed, const struct run_result *run)
{
    struct screening *all = context;
    struct search *search = all->search;
    GPtrArray *plan = all->plans->pdata[all->first + index];
    all->next = all->first + index + 1;
    search->fix->tried += changed != NULL;
    if (changed == NULL || !run_is_sound(changed, run) ||
        !plan_is_real(plan, search->experiment->scenario, changed->scenario))
        return true;
    struct symptoms after = symptoms_of(changed->scenario, run);
    bool helps = false;
    for (guint i = 0; i < plan->len && !helps; i++)
        helps = symptoms_fit(&search->witness, change_at(plan, i), &after);
    helps = helps && !cheats(search, plan, &after) && !loss_was_dodged(&search->witness, plan, &after);
    all->passed = helps && run_holds(search, changed, run);
    if (helps && run_failed_expectation(changed, run) != NULL)
        step_offer(search, plan, &after, symptoms_left(&search->witness, &after));
    symptoms_clear(&after);
    return !all->passed;
}

static bool search_has_ended(const struct search *search)
{
    return search->fix->plan != NULL || search->out_of_budget || cli_interrupted();
}

static void plans_try(struct search *search, const GPtrArray *plans, bool may_shorten)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    for (guint i = 0; i < plans->len; i++)
        g_ptr_array_add(sets, plan_sets(plans->pdata[i], false));
    struct screening all = {search, plans, .passed = true};
    while (all.passed && all.next < plans->len && !search_has_ended(search)) {
        g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
        for (guint i = all.first = all.next; i < plans->len; i++)
            trial_add(list, search, search->witness.run->seed, sets->pdata[i]);
        all.passed = false;
        search->out_of_budget = !trials_judge(search->trials, list, screening_judge, &all) && !all.passed;
        if (all.passed)
            plan_confirm(search, plans->pdata[all.next - 1], may_shorten);
    }
    for (guint i = all.next; search->fix->plan == NULL && i < plans->len; i++)
        g_ptr_array_add(search->fix->untested, g_ptr_array_ref(plans->pdata[i]));
}

/* The remedy also closes gaps into which no message has fallen yet, so it is kept whole. */
static void remedy_try(struct search *search)
{
    g_autoptr(GPtrArray) remedies = loss_remedies(search->experiment), remedy = g_ptr_array_new();
    for (guint i = 0; i < search->fix->moves->len; i++) {
        const struct change *change = change_at(search->fix->moves->pdata[i], 0);
        g_autofree char *setting = g_strconcat(change->choice->name, ": ", change->to, NULL);
        if (g_ptr_array_find_with_equal_func(remedies, setting, g_str_equal, NULL))
            plan_add(remedy, search->fix->moves->pdata[i]);
    }
    if (remedy->len > 0)
        plans_try(search, &(GPtrArray){(gpointer[]){remedy}, 1}, false);
}

enum family { FAMILY_GUARANTEES, FAMILY_WAITS, FAMILY_OTHERS };

static enum family family_of(const struct change *change)
{
    if (change->choice->role == CHOICE_GUARANTEE)
        return FAMILY_GUARANTEES;
    bool is_wait = durations_longest_ns(change->to) > 0 && change->direction == &change->choice->down;
    return is_wait ? FAMILY_WAITS : FAMILY_OTHERS;
}

/* One gap can hide another, and so can one timeout. So the last move of such a family is followed by all of them at
 * once, each with its largest step. */
static GPtrArray *plans_propose(const struct search *search, const GPtrArray *held)
{
    GPtrArray *plans = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    GPtrArray *joint[FAMILY_OTHERS] = {NULL};
    guint joined[FAMILY_OTHERS] = {0};
    for (guint i = search->fix->moves->len; i-- > 0;) {
        const GPtrArray *move = search->fix->moves->pdata[i];
        const struct change *change = change_at(move, 0);
        bool fits = !change_weakens(change) && symptoms_fit(&search->witness, change, NULL);
        GPtrArray *plan = fits ? plan_join(held, move) : NULL;
        enum family family = plan != NULL ? family_of(change) : FAMILY_OTHERS;
        if (family != FAMILY_OTHERS && joint[family] == NULL)
            g_ptr_array_insert(plans, 0, joint[family] = plan_join(held, NULL));
        if (family != FAMILY_OTHERS)
            joined[family] += plan_add(joint[family], move);
        if (plan != NULL)
            g_ptr_array_insert(plans, 0, plan);
    }
    for (enum family family = 0; family < FAMILY_OTHERS; family++)
        if (joined[family] == 1)
            g_ptr_array_remove(plans, joint[family]);
    return plans;
}

static void rounds_run(struct search *search)
{
    g_autoptr(GPtrArray) held = g_ptr_array_new();
    search->closest = (struct step){NULL, search->experiment->scenario, search->first, LEFT_MOST};
    for (guint round = 0; round < ROUNDS_MAX; round++) {
        symptoms_clear(&search->witness);
        search->witness = symptoms_of(search->closest.scenario, search->closest.run);
        search->closest.left = LEFT_MOST;
        if (round == 0)
            remedy_try(search);
        if (search->fix->plan != NULL)
            break;
        g_autoptr(GPtrArray) plans = plans_propose(search, held);
        plans_try(search, plans, true);
        if (search_has_ended(search) || search->closest.plan == NULL)
            break;
        g_ptr_array_unref(held);
        held = g_steal_pointer(&search->closest.plan);
    }
    g_clear_pointer(&search->closest.plan, g_ptr_array_unref);
    symptoms_clear(&search->witness);
}

/* ---- the search ---- */

struct fix *fix_find(struct trials *trials, const struct experiment *experiment, const struct seed_counts *counts)
{
    const struct scenario *scenario = experiment->scenario;
    if (scenario_is_real(scenario) || scale_factor(scenario->tree) > 1 ||
        experiment_status(experiment) != EXIT_VIOLATED)
        return NULL;
    const struct run_result *first = experiment_telling_run(experiment);
    if (!run_is_sound(experiment, first) || run_failed_expectation(experiment, first) == NULL)
        return NULL;
    g_autoptr(GArray) known = g_array_new(FALSE, FALSE, sizeof(guint64));
    g_array_append_val(known, first->seed);
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        if (run != first && run_failed_expectation(experiment, run) != NULL)
            g_array_append_val(known, run->seed);
    }
    struct seed_counts own = {((const struct run_result *)experiment->results->pdata[0])->seed,
                              experiment->results->len, known->len};
    own = counts != NULL ? *counts : own;
    g_array_set_size(known, MIN(known->len, KNOWN_MAX));
    struct fix *fix = g_new(struct fix, 1);
    *fix = (struct fix){.moves = moves_of(scenario),
                        .seeds = g_array_new(FALSE, FALSE, sizeof(guint64)),
                        .longer_ns = longer_run_ns(scenario),
                        .untested = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref)};
    struct search search = {trials, experiment, first, fix, known, .counts = own};
    guint64 runs = trials->runs, events = trials->events;
    guint64 needed = known->len + LONGER + stress_seeds(&search) + fresh_count(&search, FRESH_USUAL);
    search.out_of_budget =
        !trials_afford(trials, (double)needed * (double)first->totals.events); /* it only lists its plans */
    rounds_run(&search);
    fix->runs = trials->runs - runs;
    fix->events = trials->events - events;
    return fix;
}

GPtrArray *fix_plan(const struct fix *fix)
{
    return fix != NULL ? fix->plan : NULL;
}

void fix_free(struct fix *fix)
{
    if (fix == NULL)
        return;
    g_clear_pointer(&fix->plan, g_ptr_array_unref);
    g_clear_pointer(&fix->real, g_ptr_array_unref);
    g_free(fix->software);
    g_clear_pointer(&fix->unconfirmed, g_ptr_array_unref);
    g_clear_pointer(&fix->worse, g_array_unref);
    g_ptr_array_unref(fix->untested);
    g_array_unref(fix->seeds);
    g_ptr_array_unref(fix->moves);
    g_free(fix);
}

/* ---- result.json ---- */

static void search_json(struct json *json, const struct fix *fix)
{
    json_open(json, "fix_search", '{');
    json_unsigned(json, "tried", fix->tried);
    json_unsigned(json, "runs", fix->runs);
    json_unsigned(json, "events", fix->events);
    json_open(json, "untested", '[');
    for (guint i = fix->unconfirmed != NULL ? 0 : 1; i <= fix->untested->len; i++) {
        json_open(json, NULL, '{');
        plan_json(json, i == 0 ? fix->unconfirmed : fix->untested->pdata[i - 1]);
        json_bool(json, "passed_so_far", i == 0);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_close(json, '}');
}

void fix_json(struct json *json, const struct fix *fix)
{
    if (fix != NULL)
        search_json(json, fix);
    if (fix == NULL || fix->plan == NULL)
        return;
    json_open(json, "fix", '{');
    json_unsigned(json, "first_seed", g_array_index(fix->seeds, guint64, 0));
    json_unsigned(json, "runs", fix->seeds->len);
    plan_json(json, fix->plan);
    if (fix->real->len > 0) {
        json_string(json, "software", fix->software);
        json_texts(json, "settings", fix->real);
    }
    json_open(json, "seeds", '[');
    for (guint i = 0; i < fix->seeds->len; i++)
        json_unsigned(json, NULL, g_array_index(fix->seeds, guint64, i));
    json_close(json, ']');
    json_number(json, "longer_run", in_seconds(fix->longer_ns));
    side_effects_json(json, fix->worse);
    json_close(json, '}');
}
