/* Runs one set of faults (a plan) for `crashq test`, and shrinks a failing plan to the simplest one that still fails.
 * It returns a JSON summary (a record), the only data about the plan that the report, --resume and shards use. An
 * answer is the JSON result of a single run.
 *
 * A record is the answer of a run (real/programs/test_run/test_run.h) without story and files, and with these members:
 *
 *     name, description, queues   of a standard failure; `queues` is classic or quorum if both are tried
 *     reduced                     of some runs that did not hold: the answer of the simplest plan with its mistake,
 *                                 its `faults`, `queues`, `apart`, `second_run`, and perhaps its outcome `with_quorum`
 *     further                     the same for other mistakes of the run, each as the first problem of its answer
 *     step                        of a cell of a table of steps, which also keeps its story and files
 *     missed                      the run has not repeated the timing at which its fault was aimed
 *
 * Later releases merge these records, so their members keep their meanings. */
#include "real/programs/test/internal.h"
#include "real/programs/verdict/verdict.h"

#include <json-c/json.h>

#include "commands/study/experiment/experiment.h"
#include "real/programs/test_run/test_run.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define REDUCTIONS_MAX 10
#define REDELIVERY_EXTRA_NS (130 * NS_PER_S) /* with it, a patient run outlasts a redelivery timer of five minutes */
#define CHEAP_RATE 50                        /* messages per second */

struct json_object *plan_run(struct test_setup *setup, const struct traits *traits, const struct plan *plan)
{
    struct json_object *answer = share_answer(setup, traits, plan);
    if (answer != NULL || cli_interrupted() || g_atomic_int_get(&setup->status) != EXIT_HELD)
        return answer;
    struct tree_node *scenario = plan_scenario(setup, traits, plan);
    answer = plan->has_run ? test_setup_rerun(setup, scenario) : test_setup_run(setup, scenario, false);
    tree_free(scenario);
    answer_check_timing(answer, plan->timing);
    return answer;
}

bool answer_is(struct json_object *answer, enum outcome_kind outcome)
{
    return field_is(answer, "outcome", test_run_word(outcome));
}

/* Any problem of the run can be one that only needs time. A command that has failed gains nothing from it. */
static bool more_time_may_help(struct json_object *answer)
{
    struct json_object *problem;
    if (answer_is(answer, OUTCOME_UNTESTED))
        return !field_is(answer, "key", TEST_RUN_TOO_BUSY);
    for (guint i = 0; (problem = field_item(answer, "problems", i)) != NULL; i++)
        if (verdict_may_mend(field_text(problem, "key")) && (i == 0 || !field_is(answer, "exited", "true")))
            return true;
    return false;
}

/* A real broker may still hold the message of a lost consumer, and only a timer brings it back. */
static bool redelivery_may_come(const struct test_setup *setup, const struct traits *traits, struct json_object *answer)
{
    return setup->broker != NULL && !traits->is_real && traits->rate <= CHEAP_RATE &&
           !field_is(answer, "exited", "true") &&
           (field_is(answer, "key", "acknowledged_not_done") || field_is(answer, "key", "lost_by_auto_ack"));
}

/* ---- reduction ---- */

void answer_put(struct json_object *answer, const char *key, const char *text)
{
    json_object_object_add(answer, key, text != NULL ? json_object_new_string(text) : NULL);
}

static bool problems_agree(struct json_object *one, struct json_object *other)
{
    return field_is(one, "mistake", field_text(other, "mistake")) &&
           field_is(one, "accepted", "true") == field_is(other, "accepted", "true");
}

/* Makes the failure with this mistake the first problem of an answer. False: it has none, or only as a consequence. */
static bool answer_focus(struct json_object *answer, struct json_object *like)
{
    struct json_object *problems = field(answer, "problems"), *problem;
    for (guint i = 0; (problem = field_item(problems, "", i)) != NULL; i++) {
        if (!answer_is(problem, OUTCOME_FAILED) || !problems_agree(problem, like) ||
            field_is(problem, "follows", "true"))
            continue;
        if (i > 0) { /* the consequences belong to a graver one */
            struct json_object *alone = json_object_new_array();
            json_object_array_add(alone, json_object_get(problem));
            answer_put(answer, "key", field_text(problem, "key"));
            json_object_object_add(answer, "problems", alone);
        }
        return true;
    }
    return false;
}

/* The same run without its faults. Returns the plan unchanged if the first, fault-free run has already covered that. */
static struct plan plan_faultless(const struct traits *traits, struct plan plan, struct json_object *answer)
{
    int64_t length_ns = ((int64_t)field_number(answer, "ended") + 1) * NS_PER_S;
    bool is_usual = plan.name != NULL && !plan.of_file && !plan.fast && plan.latency_ns == 0;
    if ((plan.count == 0 && !plan.of_file) || (is_usual && (length_ns <= traits->seen_ns || traits->length_ns > 0)))
        return plan;
    plan.faultless_ns = MAX(length_ns, 2 * traits->length_ns);
    plan.count = 0;
    plan.share = NULL;
    return plan;
}

/* Sets the simpler plan to try in this step. False: there are no more steps. */
static bool reduction_at(const struct test_setup *setup, const struct traits *traits, const struct plan *plan,
                         struct json_object *answer, guint step, struct plan *ret_plan)
{
    if (step >= 2)
        return plan_simplify(traits, plan, step - 2, ret_plan);
    *ret_plan = step == 0 ? plan_faultless(traits, *plan, answer) : plan_last_step(setup, plan, answer);
    return true;
}

/* Changes the plan, and takes the answer. NULL: see test_setup_run(). */
static struct json_object *plan_reduce(struct test_setup *setup, const struct traits *traits, struct plan *plan,
                                       struct json_object *answer)
{
    struct plan simpler;
    for (guint step = 0, runs = 0; runs < REDUCTIONS_MAX && reduction_at(setup, traits, plan, answer, step, &simpler);
         step++) {
        if (plan_equal(plan, &simpler))
            continue;
        runs += step > 0;
        g_autoptr(json_object) other = plan_run(setup, traits, &simpler);
        if (other == NULL) {
            json_object_put(answer);
            return NULL;
        }
        if (!answer_focus(other, field_item(answer, "problems", 0)))
            continue;
        json_object_put(answer);
        answer = g_steal_pointer(&other);
        *plan = simpler;
    }
    return answer;
}

static const char *queues_word(const struct test_setup *setup, const struct traits *traits, const struct plan *plan)
{
    return !plans_vary_queues(setup, traits) ? NULL : plan->quorum ? "quorum" : "classic";
}

void answer_describe_faults(struct json_object *answer, const struct tree_node *scenario)
{
    const struct tree_node *faults = tree_get(scenario, "faults");
    struct json_object *texts = json_object_new_array();
    for (guint i = 0; faults != NULL && i < faults->items->len; i++) {
        g_autofree char *text = tree_inline(faults->items->pdata[i]);
        json_object_array_add(texts, json_object_new_string(text));
    }
    json_object_object_add(answer, "faults", texts);
}

static void plan_describe(struct json_object *answer, const struct test_setup *setup, const struct traits *traits,
                          const struct plan *plan)
{
    struct tree_node *scenario = plan_scenario(setup, traits, plan);
    answer_describe_faults(answer, scenario);
    tree_free(scenario);
    json_object_object_add(answer, "apart", json_object_new_boolean(plan->apart && setup->broker == NULL));
    answer_put(answer, "queues", queues_word(setup, traits, plan));
}

/* Takes the answer. At the real pace, a run neither repeats nor is cheap. A cell is already minimal. NULL: see
 * test_setup_run(). */
static struct json_object *answer_explain(struct test_setup *setup, const struct traits *traits, struct plan plan,
                                          struct json_object *answer)
{
    bool repeats = answer_is(answer, OUTCOME_FAILED) && field_count(answer, "limits") == 0 && plan.cell == 0;
    g_autoptr(json_object) reduced = repeats && !traits->halts ? plan_reduce(setup, traits, &plan, answer) : answer;
    g_autoptr(json_object) second = NULL;
    if (reduced != NULL && repeats)
        second = traits->halts ? traits_survey(setup) : plan_run(setup, traits, &plan);
    if (reduced == NULL || (repeats && second == NULL) || !long_wait_perform(setup, traits, &plan, reduced))
        return NULL;
    json_object_object_del(reduced, "overdue");
    bool same = field_is(second, "fingerprint", field_text(reduced, "fingerprint")) &&
                field_count(reduced, "limits") + field_count(second, "limits") == 0;
    answer_put(reduced, "second_run", !repeats ? "none" : same ? "same" : "different");
    plan_describe(reduced, setup, traits, &plan);
    if (!same || plan.quorum || plan.timing != NULL || !plans_vary_queues(setup, traits) || traits->halts)
        return g_steal_pointer(&reduced);
    plan.quorum = true;
    g_autoptr(json_object) replicated = plan_run(setup, traits, &plan);
    if (replicated == NULL)
        return NULL;
    answer_put(reduced, "with_quorum", field_text(replicated, "outcome"));
    return g_steal_pointer(&reduced);
}

/* ---- the record ---- */

static struct json_object *answer_copy(struct json_object *object)
{
    struct json_object *copy = NULL;
    CHECK(json_object_deep_copy(object, &copy, NULL) == 0);
    return copy;
}

void answer_undecide(struct json_object *answer, const char *key, const char *text, const char *remedy)
{
    struct json_object *problem = json_object_new_object(), *problems = json_object_new_array();
    answer_put(problem, "outcome", test_run_word(OUTCOME_UNTESTED));
    answer_put(problem, "key", key);
    answer_put(problem, "text", text);
    answer_put(problem, "remedy", remedy);
    json_object_array_add(problems, problem);
    json_object_object_add(answer, "problems", problems);
    answer_put(answer, "outcome", test_run_word(OUTCOME_UNTESTED));
    answer_put(answer, "key", key);
}

/* The crash of a program on a message that it cannot know is no finding. */
static struct json_object *halt_answer(const struct test_setup *setup, const struct traits *traits)
{
    struct json_object *answer = answer_copy(traits->answer);
    if (!traits->rejects_feed)
        return answer;
    bool crashed = field_is(answer, "key", REMARK_OF_STATUS);
    g_autofree char *text =
        g_strconcat(crashed ? "the command failed after it got " : "the program acknowledged none of ",
                    setup->bodies != NULL ? "the messages of --bodies" : "the messages that crashq made up", NULL);
    answer_undecide(answer, "feed_refused", text,
                    "Give it messages that it can use: write their bodies into a file for --bodies, or start "
                    "their sender in the same command.");
    return answer;
}

/* Adds the member `further`. False: see test_setup_run(). */
static bool others_explain(struct test_setup *setup, const struct traits *traits, const struct plan *plan,
                           struct json_object *answer, attempt_is_new *is_new, void *context)
{
    g_autoptr(json_object) further = json_object_new_array();
    struct json_object *problem;
    for (guint i = 1; (problem = field_item(answer, "problems", i)) != NULL; i++) {
        if (!answer_is(problem, OUTCOME_FAILED) || !field_is(problem, "follows", "false"))
            continue;
        g_autoptr(json_object) focused = answer_copy(answer);
        if (problems_agree(field_item(answer, "problems", 0), problem) || !answer_focus(focused, problem) ||
            !is_new(context, focused))
            continue;
        struct json_object *reduced = answer_explain(setup, traits, *plan, g_steal_pointer(&focused));
        if (reduced == NULL)
            return false;
        json_object_array_add(further, reduced);
    }
    if (field_count(further, "") > 0)
        json_object_object_add(answer, "further", g_steal_pointer(&further));
    return true;
}

static bool answer_lacks_role(struct json_object *answer)
{
    return field_is(answer, "key", "wanted_not_done") && field(field_item(answer, "problems", 0), "role") == NULL;
}

/* Whether the run of one role alone tells more. A worker that loses the job in hand may also lose those of its absence,
 * which shows another cause. */
static bool answer_improves(struct json_object *answer, struct json_object *narrow)
{
    const char *role = field_text(field_item(answer, "problems", 0), "role");
    return answer_is(narrow, OUTCOME_FAILED) && !answer_lacks_role(narrow) &&
           (answer_lacks_role(answer) || field_is(field_item(narrow, "problems", 0), "role", role));
}

/* With a real broker, the end of all roles does not show how a job was lost. So each is ended alone, first
 * without the other faults, and the first plan that tells more replaces this one. Takes the answer. NULL: see
 * test_setup_run(). */
static struct json_object *plan_narrow(struct test_setup *setup, const struct traits *traits, struct plan *plan,
                                       struct json_object *answer)
{
    uint32_t roles = setup->scenario->program.role_count, last = MAX(plan->count, 1) - 1;
    if (setup->broker == NULL || roles < 2 || plan->count == 0 || !fault_ends_program(&plan->faults[last]) ||
        plan->faults[last].role != 0 || !answer_is(answer, OUTCOME_FAILED) ||
        !(answer_lacks_role(answer) || field_is(answer, "key", "acknowledged_not_done")))
        return answer;
    for (uint32_t turn = 0; turn < (last > 0 ? 2 : 1) * roles; turn++) {
        struct plan narrow = *plan;
        narrow.faults[last].role = turn % roles + 1;
        narrow.faults[0] = narrow.faults[turn < roles ? last : 0];
        narrow.count = turn < roles ? 1 : plan->count;
        struct json_object *other = plan_run(setup, traits, &narrow);
        if (other == NULL || answer_improves(answer, other)) {
            json_object_put(answer);
            *plan = narrow;
            return other;
        }
        json_object_put(other);
    }
    return answer;
}

/* Repeats the run with a longer plan if more time may change its outcome. NULL: see test_setup_run(). */
static struct json_object *plan_decide(struct test_setup *setup, const struct traits *traits, struct plan *plan)
{
    if (plan->cell != 0 && setup->broker != NULL)
        return cell_run(setup, traits, plan);
    g_autoptr(json_object) answer = plan_run(setup, traits, plan);
    plan->has_run = true;
    if (answer == NULL || (!more_time_may_help(answer) && !redelivery_may_come(setup, traits, answer)))
        return g_steal_pointer(&answer);
    plan->watched_ns += redelivery_may_come(setup, traits, answer) ? REDELIVERY_EXTRA_NS : 0;
    plan->patient = true;
    return plan_run(setup, traits, plan);
}

struct json_object *attempt_perform(struct test_setup *setup, const struct traits *traits, struct plan plan,
                                    attempt_is_new *is_new, void *context)
{
    g_autoptr(json_object) answer = traits->halts ? halt_answer(setup, traits) : plan_decide(setup, traits, &plan);
    if (answer == NULL || (answer = plan_narrow(setup, traits, &plan, g_steal_pointer(&answer))) == NULL)
        return NULL;
    bool is_chosen = setup->only->len > 0 && plan.name != NULL && plan.cell == 0;
    if (is_chosen && !long_wait_perform(setup, traits, &plan, answer))
        return NULL;
    json_object_object_del(answer, "survey");
    json_object_object_del(answer, "job");
    json_object_object_del(answer, "path");
    struct json_object *reduced = NULL;
    if (field(answer, "key") != NULL && is_new(context, answer) &&
        (reduced = answer_explain(setup, traits, plan, answer_copy(answer))) == NULL)
        return NULL;
    if (!others_explain(setup, traits, &plan, answer, is_new, context)) {
        json_object_put(reduced);
        return NULL;
    }
    if (plan.cell != 0) {
        plan_describe(answer, setup, traits, &plan);
        cell_describe(answer, setup, traits, &plan);
    } else {
        json_object_object_del(answer, "story");
        json_object_object_del(answer, "files");
    }
    json_object_object_del(answer, "overdue");
    json_object_object_add(answer, "reduced", reduced);
    answer_put(answer, "name", plan.name);
    answer_put(answer, "description", plan.description);
    answer_put(answer, "queues", queues_word(setup, traits, &plan));
    return g_steal_pointer(&answer);
}
