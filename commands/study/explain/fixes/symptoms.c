/* See symptoms.h. */
#include "commands/study/explain/fixes/symptoms.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/text/loss_gaps.h"
#include "analysis/text/measure_traits.h"
#include "commands/study/explain/reasons/loss_reasons.h"
#include "commands/study/explain/reasons/reasons_json.h"

#define WEAKER 0.9
#define STATE_SHARE_LEAST 0.1 /* of the time of the slowest jobs */
#define WORSE 1.5

struct symptoms symptoms_of(const struct scenario *scenario, const struct run_result *run)
{
    const struct measures *runs[] = {run->measures};
    return (struct symptoms){scenario, run, expect_judge(scenario, runs, &run->seed, 1), run_loss_gaps(scenario, run)};
}

void symptoms_clear(struct symptoms *symptoms)
{
    g_clear_pointer(&symptoms->judged, g_array_unref);
}

static const struct expectation_result *judged_at(const struct symptoms *symptoms, guint index)
{
    return symptoms_judged(symptoms->judged, index);
}

bool run_is_sound(const struct experiment *changed, const struct run_result *run)
{
    return run != NULL && run->failure == NULL && !properties_any(run_violated(changed, run));
}

bool run_is_overloaded(const struct run_result *run)
{
    return result_value(run, "jobs.overload") > 0;
}

bool run_overflowed(const struct run_result *run)
{
    return result_value(run, "messages.lost_by_rule") > 0 || result_value(run, "messages.failed") > 0;
}

/* ---- the moves that fit ---- */

/* A faster system loses or repeats fewer messages only because fewer are under way when a fault strikes. So a wait is
 * no symptom of such a failure. Duplicates and a changed order are symptoms only if they are the failure. */
static bool symptom_matters(const struct expectation_result *judged, const char *name)
{
    const trait_set disorders = TRAIT_DUPLICATES | TRAIT_ORDER;
    trait_set failure = measure_traits(judged->measure), symptom = measure_traits(name);
    if ((symptom & disorders) != 0)
        return (symptom & disorders & failure) != 0;
    return (symptom & TRAIT_WAITING) == 0 || (failure & (TRAIT_LOSS | disorders)) == 0;
}

static double measures_sum(const struct run_result *run, const char *pattern)
{
    if (strchr(pattern, '*') == NULL)
        return fmax(0, result_value(run, pattern));
    double sum = 0;
    for (guint i = 0; i < measures_count(run->measures); i++) {
        struct measure measure = measures_at(run->measures, i);
        sum += measure.value > 0 && path_matches(measure.path, pattern) ? measure.value : 0;
    }
    return sum;
}

static double lost_or_erased(const struct run_result *run)
{
    return measures_sum(run, "messages.lost_total") + measures_sum(run, "messages.erased");
}

static double symptom_amount(const struct symptoms *symptoms, const char *name)
{
    if (g_str_equal(name, "poison"))
        return only_poison_loops(symptoms->scenario) ? measures_sum(symptoms->run, "jobs.failed_attempts") : 0;
    for (enum loss_gap gap = 0; gap < LOSS_GAPS; gap++)
        if (g_str_equal(name, gap == GAP_UNKNOWN ? "other-loss" : loss_gaps[gap].key))
            return (symptoms->gaps >> gap & 1) != 0 ? lost_or_erased(symptoms->run) : 0;
    return measures_sum(symptoms->run, name);
}

static bool change_fits(const struct symptoms *symptoms, const struct expectation_result *judged,
                        const struct change *change, const struct symptoms *after)
{
    g_auto(GStrv) names = g_strsplit(change->direction->symptoms != NULL ? change->direction->symptoms : "", " ", -1);
    for (char **name = names; *name != NULL; name++) {
        double amount =
            judged->verdict == OUTCOME_FAILED && symptom_matters(judged, *name) ? symptom_amount(symptoms, *name) : 0;
        bool is_state = amount > 0 && path_matches(*name, "jobs.slowest.*");
        double least = is_state ? STATE_SHARE_LEAST * measures_sum(symptoms->run, "jobs.slowest.*") : 0;
        if (amount > least && (after == NULL || symptom_amount(after, *name) < WEAKER * amount))
            return true;
    }
    return false;
}

bool symptoms_fit(const struct symptoms *symptoms, const struct change *change, const struct symptoms *after)
{
    for (guint i = 0; i < symptoms->judged->len; i++)
        if (change_fits(symptoms, judged_at(symptoms, i), change, after))
            return true;
    return false;
}

bool loss_was_dodged(const struct symptoms *before, const GPtrArray *plan, const struct symptoms *after)
{
    for (guint i = 0; i < before->judged->len; i++) {
        const struct expectation_result *old = judged_at(before, i);
        bool dodged = measure_has(old->measure, TRAIT_LOSS) && old->verdict == OUTCOME_FAILED &&
                      judged_at(after, i)->verdict != OUTCOME_FAILED;
        for (guint at = 0; dodged && at < plan->len; at++)
            dodged = !change_fits(before, old, change_at(plan, at), NULL);
        if (dodged)
            return true;
    }
    return false;
}

static bool was_late(const struct symptoms *of)
{
    for (guint i = 0; i < of->judged->len; i++)
        if (judged_at(of, i)->verdict == OUTCOME_FAILED && measure_has(judged_at(of, i)->measure, TRAIT_NEEDS_CAPACITY))
            return true;
    return false;
}

bool poison_was_postponed(const struct symptoms *before, const struct symptoms *after)
{
    return was_late(before) && symptom_amount(before, "poison") > 0 && symptom_amount(after, "poison") > 0;
}

/* ---- two runs of one seed ---- */

static double expectation_miss(const struct expectation_result *judged)
{
    bool is_above = judged->expectation->condition == CONDITION_BETWEEN && judged->value > judged->high;
    return fabs(judged->value - (is_above ? judged->high : judged->low));
}

bool run_misses_more(const struct symptoms *before, const struct symptoms *after)
{
    for (guint i = 0; i < before->judged->len; i++) {
        const struct expectation_result *old = judged_at(before, i), *now = judged_at(after, i);
        if (now->verdict == OUTCOME_FAILED &&
            (old->verdict == OUTCOME_HELD || expectation_miss(now) > WORSE * expectation_miss(old)))
            return true;
    }
    return run_is_overloaded(after->run) && !run_is_overloaded(before->run) && !was_late(before);
}

double symptoms_left(const struct symptoms *symptoms, const struct symptoms *after)
{
    double failed = 0, left = 0, further = 0;
    for (guint i = 0; i < symptoms->judged->len; i++) {
        const struct expectation_result *old = judged_at(symptoms, i), *now = judged_at(after, i);
        double share = expectation_miss(now) / expectation_miss(old);
        failed += old->verdict == OUTCOME_FAILED;
        if (old->verdict == OUTCOME_FAILED && now->verdict != OUTCOME_HELD)
            left += isfinite(share) && now->verdict == OUTCOME_FAILED ? share : 1;
        else
            further += now->verdict == OUTCOME_FAILED;
    }
    return left / failed + further / 2;
}

/* A poison message can never succeed, so it may be removed. */
static double lost_jobs(const struct symptoms *of, bool has_poison)
{
    double lost = result_value(of->run, "messages.lost_total");
    return has_poison ? lost - fmin(lost, result_value(of->run, "messages.exhausted")) : lost;
}

/* Jobs that fail by chance vary with the timing by about the square root of their number. */
bool run_does_less(const struct symptoms *before, const struct symptoms *after)
{
    for (guint i = 0; i < before->judged->len; i++) {
        const struct expectation_result *old = judged_at(before, i), *now = judged_at(after, i);
        bool is_laxer = (old->deadline_s > 0 && now->deadline_s > WORSE * old->deadline_s) ||
                        (old->min_length_s > 0 && now->min_length_s > WORSE * old->min_length_s);
        if (old->verdict == OUTCOME_FAILED && is_laxer)
            return true;
    }
    double succeeded = result_value(before->run, "jobs.succeeded");
    double undone = result_value(before->run, "jobs.count") - succeeded;
    bool has_poison = only_poison_loops(before->scenario);
    return lost_jobs(after, has_poison) > lost_jobs(before, has_poison) ||
           result_value(after->run, "jobs.count") - result_value(after->run, "jobs.succeeded") >
               undone + sqrt(undone) ||
           result_value(after->run, "jobs.succeeded") < WEAKER * succeeded; /* a closed loop can offer less */
}

/* A difference below `least` is not worth a mention. */
GArray *side_effects_of(const struct run_result *before, const struct run_result *after)
{
    static const struct {
        enum score_id row;
        double least;
    } rows[] = {{SCORE_LOST, 0},
                {SCORE_DROPPED, 0},
                {SCORE_FAILED, 0},
                {SCORE_UNFINISHED, 0},
                {SCORE_DUPLICATED, 0},
                {SCORE_PUBLISH_OUTAGE, 0.5},
                {SCORE_SLOWEST, 0.5},
                {SCORE_DELIVERY_OUTAGE, 0.5},
                {SCORE_CONFIRM_MEDIAN, 0.001},
                {SCORE_SUCCESS_MEDIAN, 0.01}};
    GArray *effects = g_array_new(FALSE, FALSE, sizeof(struct side_effect));
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const char *path = score_rows[rows[i].row].path;
        struct side_effect effect = {rows[i].row, result_value(before, path), result_value(after, path)};
        bool is_exact = measures_get(before->measures, path).range.censored == 0; /* a lost job has no time */
        is_exact &= rows[i].row != SCORE_DELIVERY_OUTAGE || !(result_value(before, "messages.lost_total") > 0);
        if (is_exact && effect.after > WORSE * effect.before && effect.after > effect.before + rows[i].least)
            g_array_append_val(effects, effect);
    }
    return effects;
}

void side_effects_json(struct json *json, const GArray *effects)
{
    json_open(json, "worse", '[');
    for (guint i = 0; i < effects->len; i++) {
        const struct side_effect *effect = &g_array_index(effects, struct side_effect, i);
        json_open(json, NULL, '{');
        json_string(json, "measure", score_rows[effect->row].path);
        json_number(json, "before", effect->before);
        json_number(json, "after", effect->after);
        json_close(json, '}');
    }
    json_close(json, ']');
}
