/* See fix_stress.h. A harder scenario can fail for reasons of its own: nothing keeps the outage of a single node below
 * the length of its restart. So a plan is asked for two things:
 *
 *   - The expectations that it has fixed still hold. Only those about time may give way to a longer fault.
 *   - Whatever else fails also fails in the harder scenario without the plan, by about as much or more. */
#include "commands/study/explain/fixes/fix_stress.h"

#include "analysis/text/measure_traits.h"
#include "commands/study/explain/fixes/stress_sets.h"
#include "commands/study/explain/fixes/symptoms.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/yaml/value.h"

#define LOAD_MARGIN 1.1
enum {
    WAITS_OUTLASTED = 6, /* a detector waits for several timeouts, and its consequences take further time */
    OUTLAST_MAX = 30,    /* runs of the scenario. A plan that needs a longer trial cannot be confirmed */
};

struct stress {
    GPtrArray *sets; /* char*: they make the scenario harder */
    double length;   /* as a multiple of the scenario's */
    guint seeds;
    bool tight; /* the plan's own values have less margin, too */
    bool longer_faults;
};

struct stress_test {
    struct trials *trials;
    const struct experiment *experiment;
    const struct run_result *first;
    const GPtrArray *plan;
    guint seeds;
    bool gave_way; /* a fixed expectation about time has failed with a longer fault */
};

int64_t longer_run_ns(const struct scenario *scenario)
{
    return MIN(LONGER * scenario->duration_ns, DURATION_MAX_NS);
}

/* ---- judging ---- */

static bool was_fixed(const struct stress_test *test, guint expectation)
{
    return symptoms_judged(test->experiment->expectations, expectation)->verdict == OUTCOME_FAILED;
}

static bool is_about_time(const struct expectation_result *judged)
{
    const trait_set times = TRAIT_NEEDS_CAPACITY | TRAIT_OUTAGE | TRAIT_LATENCY | TRAIT_AVAILABILITY | TRAIT_WAITING;
    return (measure_traits(judged->measure) & times) != 0;
}

/* Whether the expectations that the plan fixed still hold. In an overloaded run, anything but a PASS counts as a
 * failure, because a longer run would exceed any limit. With longer faults, an expectation about time may fail, because
 * these faults can be the cause. */
static bool keeps_its_fixes(struct stress_test *test, const struct stress *stress, const struct symptoms *with)
{
    bool is_overloaded = run_is_overloaded(with->run);
    for (guint i = 0; i < with->judged->len; i++) {
        const struct expectation_result *judged = symptoms_judged(with->judged, i);
        bool fails = judged->verdict == OUTCOME_FAILED || (is_overloaded && judged->verdict != OUTCOME_HELD);
        if (!fails || !was_fixed(test, i))
            continue;
        if (!stress->longer_faults || !is_about_time(judged))
            return false;
        test->gave_way = true;
    }
    return stress->longer_faults || !is_overloaded || !run_overflowed(test->first);
}

/* ---- trials ---- */

struct stressed {               /* the runs of one stress, by seed */
    struct experiment *changed; /* NULL: it is invalid */
    const struct run_result *runs[STRESS_SEEDS_MAX];
};

static bool stressed_keep(void *context, guint index, struct experiment *changed, const struct run_result *run)
{
    struct stressed *all = context;
    all->changed = changed;
    all->runs[index] = run;
    return true;
}

/* With a plan of NULL, it runs the unchanged scenario. False: the trials did not fit the budget. */
static bool stress_run(const struct stress_test *test, const struct stress *stress, const GPtrArray *plan,
                       guint first_seed, guint seeds, struct stressed *ret)
{
    g_auto(GStrv) own = plan != NULL ? plan_sets(plan, stress->tight) : NULL;
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    for (char **set = own; set != NULL && *set != NULL; set++)
        g_ptr_array_add(sets, *set);
    g_ptr_array_extend(sets, stress->sets, NULL, NULL);
    g_ptr_array_add(sets, NULL);
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
    for (guint later = first_seed; later < first_seed + seeds; later++) {
        struct trial_spec trial = {test->first, later, stress->length, .sets = (char **)sets->pdata};
        g_array_append_val(list, trial);
    }
    return trials_judge(test->trials, list, stressed_keep, ret);
}

/* Evaluates a run that failed an expectation with the plan, by repeating it without the plan. */
static enum plan_outcome miss_judge(struct stress_test *test, const struct stress *stress, const struct symptoms *with)
{
    struct stressed unfixed = {0};
    if (!keeps_its_fixes(test, stress, with))
        return PLAN_REFUTED;
    if (!stress_run(test, stress, NULL, (guint)(with->run->seed - test->first->seed), 1, &unfixed))
        return PLAN_UNDECIDED;
    if (unfixed.runs[0] == NULL) /* without the plan, the run does not even finish */
        return PLAN_HOLDS;
    struct symptoms without = symptoms_of(unfixed.changed->scenario, unfixed.runs[0]);
    bool is_worse = run_misses_more(&without, with);
    symptoms_clear(&without);
    return is_worse ? PLAN_REFUTED : PLAN_HOLDS;
}

/* Frees the sets of the stress. A value with less margin can be invalid, which says nothing against the plan. But
 * if the stress itself is invalid, the plan remains untested, and is no fix. */
static enum plan_outcome stress_apply(struct stress_test *test, struct stress stress)
{
    struct stressed all = {0};
    enum plan_outcome outcome =
        stress_run(test, &stress, test->plan, 0, stress.seeds, &all) ? PLAN_HOLDS : PLAN_UNDECIDED;
    if (outcome == PLAN_HOLDS && all.changed == NULL && stress.tight) {
        stress.tight = false;
        outcome = stress_run(test, &stress, test->plan, 0, stress.seeds, &all) ? PLAN_HOLDS : PLAN_UNDECIDED;
    }
    for (guint i = 0; outcome == PLAN_HOLDS && i < stress.seeds; i++) {
        if (!run_is_sound(all.changed, all.runs[i])) {
            outcome = PLAN_REFUTED;
        } else if (run_failed_expectation(all.changed, all.runs[i]) != NULL || run_is_overloaded(all.runs[i])) {
            struct symptoms with = symptoms_of(all.changed->scenario, all.runs[i]);
            outcome = miss_judge(test, &stress, &with);
            symptoms_clear(&with);
        }
    }
    g_ptr_array_unref(stress.sets);
    return outcome;
}

/* ---- the stresses ---- */

static struct stress stress_lasting(const struct stress_test *test, int64_t duration_ns)
{
    struct stress stress = {g_ptr_array_new_with_free_func(g_free),
                            (double)duration_ns / (double)test->experiment->scenario->duration_ns, .seeds = 1};
    g_autofree char *duration = duration_text(duration_ns);
    if (stress.length > 1)
        g_ptr_array_add(stress.sets, g_strconcat("duration=", duration, NULL));
    return stress;
}

static enum plan_outcome margin_test(struct stress_test *test)
{
    struct stress stress = stress_lasting(test, test->experiment->scenario->duration_ns);
    stress.seeds = test->seeds;
    stress.tight = true;
    load_raise(stress.sets, trials_written_tree(test->trials), LOAD_MARGIN);
    return stress_apply(test, stress);
}

/* If an expectation fails with longer faults, it must pass in an equally long run with the original faults. */
static enum plan_outcome length_test(struct stress_test *test)
{
    int64_t duration_ns = longer_run_ns(test->experiment->scenario);
    struct stress stress = stress_lasting(test, duration_ns);
    stress.longer_faults = test->experiment->scenario->fault_count > 0;
    faults_lengthen(stress.sets, trials_written_tree(test->trials), LONGER);
    enum plan_outcome outcome = stress_apply(test, stress);
    return outcome == PLAN_HOLDS && test->gave_way ? stress_apply(test, stress_lasting(test, duration_ns)) : outcome;
}

/* The longest timeout or delay that the plan raises; 0: none. A limit such as `ttl` does not count: a long enough fault
 * exceeds any value, and the stated cost of the change says so. */
static int64_t raised_wait_ns(const GPtrArray *plan)
{
    int64_t longest_ns = 0;
    for (guint i = 0; i < plan->len; i++) {
        const struct change *change = change_at(plan, i);
        if (change->choice->role == CHOICE_DESIGN && change->direction == &change->choice->up)
            longest_ns = MAX(longest_ns, durations_longest_ns(change->to));
    }
    return longest_ns;
}

/* If the scenario also fails without faults, the timeout really is too short, and raising it does more than outwait the
 * faults. */
static enum plan_outcome faults_excuse(const struct stress_test *test)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    g_ptr_array_add(sets, "faults=[]");
    struct stressed calm = {0};
    if (!stress_run(test, &(struct stress){.sets = sets}, NULL, 0, 1, &calm))
        return PLAN_UNDECIDED;
    return calm.runs[0] != NULL && run_failed_expectation(calm.changed, calm.runs[0]) != NULL ? PLAN_HOLDS
                                                                                              : PLAN_REFUTED;
}

static enum plan_outcome outlast_test(struct stress_test *test)
{
    int64_t wait_ns = MIN(raised_wait_ns(test->plan), DURATION_MAX_NS / WAITS_OUTLASTED);
    int64_t length_ns = WAITS_OUTLASTED * wait_ns;
    struct stress stress =
        stress_lasting(test, MIN(test->experiment->scenario->duration_ns + length_ns, DURATION_MAX_NS));
    stress.longer_faults = true;
    stress.seeds = test->seeds;
    bool applies = wait_ns > 0 && faults_outlast(stress.sets, trials_written_tree(test->trials), length_ns);
    enum plan_outcome excuse = applies ? faults_excuse(test) : PLAN_HOLDS;
    if (excuse == PLAN_REFUTED && stress.length <= OUTLAST_MAX)
        return stress_apply(test, stress);
    g_ptr_array_unref(stress.sets);
    return excuse;
}

enum plan_outcome plan_stress(struct trials *trials, const struct experiment *experiment,
                              const struct run_result *first, const GPtrArray *plan, guint seeds)
{
    struct stress_test test = {trials, experiment, first, plan, .seeds = seeds};
    enum plan_outcome outcome = length_test(&test);
    outcome = outcome == PLAN_HOLDS ? margin_test(&test) : outcome;
    return outcome == PLAN_HOLDS ? outlast_test(&test) : outcome;
}
