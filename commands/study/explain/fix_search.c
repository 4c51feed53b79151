/* See fix_search.h. No fix is better than a bad one, and any change shifts the timing, so one seed can pass by chance.
 *
 *   1. A witness is a failing run. The rules' remedy is tried on its seed, then each move that fits its symptoms,
 *      and some of them together. No move may weaken a guarantee.
 *   2. A plan that passes there is confirmed: on all seeds that are known to fail, with less margin, in a longer run,
 *      and on fresh seeds. No run may become overloaded, or do less work than it did before.
 *   3. If none is confirmed, the search goes on from the plan that came closest, with its failing run as the witness.
 *   4. Changes are dropped from a confirmed plan as long as the rest is confirmed, too. */
#include "commands/study/explain/fix_search.h"

#include "analysis/result/json.h"
#include "commands/study/explain/loss_reasons.h"
#include "commands/study/explain/symptoms.h"
#include "sim/scenario/scale.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/value.h"

enum {
    FRESH_EVENTS = 600000, /* for the fresh seeds of one plan, within the next two */
    FRESH_LEAST = 4,
    FRESH_USUAL = 20,
    FRESH_MAX = 1000, /* for a rare failure */
    KNOWN_MAX = 30,
    ROUNDS_MAX = 4,
    LONGER = 2,
    DROPS_MAX = 12, /* a longer plan keeps all its changes */
};
#define LEFT_MOST 0.8 /* a plan is a step forward if no more than this is left of the failure */

struct fix {
    GPtrArray *moves;
    GPtrArray *plan; /* NULL: none was confirmed */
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
    const struct run_result *first; /* that failed */
    struct fix *fix;
    GArray *known; /* guint64: seeds that failed, with the scenario or with a plan */
    guint64 fresh_seed, fresh_count;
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

static bool run_is_sound(const struct experiment *changed, const struct run_result *run)
{
    return run != NULL && run->failure == NULL && !properties_any(run_violated(changed, run));
}

/* The fix for a loss by a fault need not also cure an overload. But a higher limit only postpones an overflow. */
static bool run_holds(const struct search *search, const struct experiment *changed, const struct run_result *run)
{
    if (run_failed_expectation(changed, run) != NULL)
        return false;
    if (!(result_value(run, "jobs.overload") > 0))
        return true;
    const struct run_result *before = search->witness.run;
    bool overflowed = result_value(before, "messages.lost_by_rule") > 0 || result_value(before, "messages.failed") > 0;
    return result_value(before, "jobs.overload") > 0 && !overflowed && run_decides_expectations(changed->scenario, run);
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
    bool cheated = run_does_less(&before, after) || loss_was_dodged(&before, plan, after);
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
    char **sets;
    const GArray *list;
    const struct experiment *changed;
    GPtrArray *runs; /* with exactly these sets */
    bool refuted;
};

static void seed_remember(struct search *search, guint64 seed)
{
    for (guint i = 0; i < search->known->len; i++)
        if (g_array_index(search->known, guint64, i) == seed)
            return;
    g_array_append_val(search->known, seed);
}

/* A value with less margin can be invalid, which says nothing against the plan. */
static bool confirmation_judge(void *context, guint index, struct experiment *changed, const struct run_result *run)
{
    struct confirmation *all = context;
    bool is_stress = g_array_index(all->list, struct trial_spec, index).sets != all->sets;
    all->refuted =
        !(is_stress && changed == NULL) && !(run_is_sound(changed, run) && run_holds(all->search, changed, run));
    if (is_stress || !run_is_sound(changed, run))
        return !all->refuted;
    struct symptoms after = symptoms_of(changed->scenario, run);
    if (cheats(all->search, all->plan, &after) || !run_decides_expectations(changed->scenario, run)) {
        all->refuted = true;
    } else if (run_failed_expectation(changed, run) != NULL) {
        seed_remember(all->search, run->seed);
        step_offer(all->search, all->plan, &after, 0);
    }
    symptoms_clear(&after);
    all->changed = changed;
    g_ptr_array_add(all->runs, (gpointer)(guintptr)run);
    return !all->refuted;
}

static void trial_add(GArray *list, const struct search *search, guint64 seed, char **sets, double length)
{
    struct trial_spec trial = {
        .like = search->first, .later = seed - search->first->seed, .length = length, .sets = sets};
    g_array_append_val(list, trial);
}

static char **longer_sets(const struct search *search, const GPtrArray *plan)
{
    char **sets = g_renew(char *, plan_sets(plan, false), plan->len + 2);
    g_autofree char *duration = duration_text(search->fix->longer_ns);
    sets[plan->len] = g_strconcat("duration=", duration, NULL);
    sets[plan->len + 1] = NULL;
    return sets;
}

static void fix_keep(struct search *search, GPtrArray *plan, const GPtrArray *runs)
{
    struct fix *fix = search->fix;
    g_clear_pointer(&fix->plan, g_ptr_array_unref);
    g_clear_pointer(&fix->worse, g_array_unref);
    fix->plan = g_ptr_array_ref(plan);
    fix->worse = side_effects_of(search->first, runs->pdata[0]);
    g_array_set_size(fix->seeds, 0);
    for (guint i = 0; i < runs->len; i++)
        g_array_append_val(fix->seeds, ((const struct run_result *)runs->pdata[i])->seed);
}

/* A fresh seed that has refuted a plan is known from then on, and another one takes its place. */
static bool plan_confirm(struct search *search, GPtrArray *plan)
{
    g_auto(GStrv) sets = plan_sets(plan, false), tight = plan_sets(plan, true), longer = longer_sets(search, plan);
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
    guint64 fresh_seed = search->fresh_seed;
    for (guint i = 0; i < search->known->len; i++) {
        trial_add(list, search, g_array_index(search->known, guint64, i), sets, 1);
        fresh_seed = MAX(fresh_seed, g_array_index(search->known, guint64, i) + 1);
    }
    if (g_strv_length(tight) > plan->len)
        trial_add(list, search, search->first->seed, tight, 1);
    trial_add(list, search, search->first->seed, longer, LONGER);
    for (guint64 i = 0; i < search->fresh_count; i++)
        trial_add(list, search, fresh_seed + i, sets, 1);
    g_autoptr(GPtrArray) runs = g_ptr_array_new();
    struct confirmation all = {search, plan, sets, list, .runs = runs};
    bool complete = trials_judge(search->trials, list, confirmation_judge, &all);
    search->out_of_budget |= !complete && !all.refuted;
    if (!complete && !all.refuted && search->fix->plan == NULL)
        search->fix->unconfirmed = g_ptr_array_ref(plan);
    bool holds = complete && trials_status(all.changed, runs) == EXIT_HELD;
    if (holds)
        fix_keep(search, plan, runs);
    return holds;
}

static void plan_shorten(struct search *search)
{
    for (guint i = search->fix->plan->len;
         i-- > 0 && search->fix->plan->len > 1 && search->fix->plan->len <= DROPS_MAX;) {
        g_autoptr(GPtrArray) rest = plan_join(search->fix->plan, NULL);
        g_ptr_array_remove_index(rest, i);
        plan_confirm(search, rest);
    }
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

static void plans_try(struct search *search, const GPtrArray *plans)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    for (guint i = 0; i < plans->len; i++)
        g_ptr_array_add(sets, plan_sets(plans->pdata[i], false));
    struct screening all = {search, plans, .passed = true};
    while (all.passed && all.next < plans->len && !search_has_ended(search)) {
        g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
        for (guint i = all.first = all.next; i < plans->len; i++)
            trial_add(list, search, search->witness.run->seed, sets->pdata[i], 1);
        all.passed = false;
        search->out_of_budget = !trials_judge(search->trials, list, screening_judge, &all) && !all.passed;
        if (all.passed)
            plan_confirm(search, plans->pdata[all.next - 1]);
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
        plans_try(search, &(GPtrArray){(gpointer[]){remedy}, 1});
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
        plans_try(search, plans);
        if (search->fix->plan != NULL)
            plan_shorten(search);
        if (search_has_ended(search) || search->closest.plan == NULL)
            break;
        g_ptr_array_unref(held);
        held = g_steal_pointer(&search->closest.plan);
    }
    g_clear_pointer(&search->closest.plan, g_ptr_array_unref);
    symptoms_clear(&search->witness);
}

/* ---- the search ---- */

/* A failure that occurs in one of n runs is likely to show in 3 n fresh ones. */
static guint64 fresh_count(const struct run_result *first, struct seed_counts counts)
{
    guint64 usual =
        CLAMP(events_affordable(first, FRESH_EVENTS) / MAX(first->totals.events, 1), FRESH_LEAST, FRESH_USUAL);
    return MAX(usual, MIN(MIN(3 * counts.runs / counts.failed, counts.runs), FRESH_MAX));
}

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
    for (guint i = 0; i < experiment->results->len; i++)
        if (run_failed_expectation(experiment, experiment->results->pdata[i]) != NULL)
            g_array_append_val(known, ((const struct run_result *)experiment->results->pdata[i])->seed);
    struct seed_counts own = {((const struct run_result *)experiment->results->pdata[0])->seed,
                              experiment->results->len, known->len};
    own = counts != NULL ? *counts : own;
    g_array_set_size(known, MIN(known->len, KNOWN_MAX));
    struct fix *fix = g_new(struct fix, 1);
    *fix = (struct fix){.moves = moves_of(scenario),
                        .seeds = g_array_new(FALSE, FALSE, sizeof(guint64)),
                        .longer_ns = MIN(LONGER * scenario->duration_ns, DURATION_MAX_NS),
                        .untested = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref)};
    struct search search = {
        trials, experiment, first, fix, known, own.first + own.runs, .fresh_count = fresh_count(first, own)};
    guint64 runs = trials->runs, events = trials->events, needed = known->len + LONGER + search.fresh_count;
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
    json_open(json, "seeds", '[');
    for (guint i = 0; i < fix->seeds->len; i++)
        json_unsigned(json, NULL, g_array_index(fix->seeds, guint64, i));
    json_close(json, ']');
    json_number(json, "longer_run", in_seconds(fix->longer_ns));
    side_effects_json(json, fix->worse);
    json_close(json, '}');
}
