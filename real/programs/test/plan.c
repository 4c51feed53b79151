/* Converts a plan, the set of faults for one run of `crashq test`, into a scenario. It also proposes simpler versions
 * of a plan, with which attempt.c shrinks a failing run. */
#include "real/programs/test/internal.h"

#include "commands/deployment/audit/audit.h"
#include "models/base/units.h"
#include "real/programs/serve/serve.h"
#include "sim/scenario/yaml/value.h"
#include "sim/world/parts/silent_reset.h"

#define SECONDS(count) ((count) * NS_PER_S)
#define RECOVERY_NS SECONDS(16)    /* the default patience, and one pause of a usual client between two attempts */
#define BACKOFF_MAX_NS SECONDS(30) /* as in the verdict */
#define PATIENT_NS SECONDS(180)
#define PATIENT_MIN_NS SECONDS(40) /* for a busy program, and at the real pace */
#define DRAIN_NS SECONDS(3)
#define PATIENT_DRAIN_NS SECONDS(30)
#define START_UP_TRIPS 40 /* round trips of a start-up and a recovery */
#define LONG_FAULT_NS SECONDS(60)
#define STEP_NS SECONDS(2) /* for each further attempt to reconnect */
#define PATIENT_EVENTS 20000.0

/* ---- simpler plans ---- */

bool fault_ends_program(const struct planned_fault *fault)
{
    return fault->aim == AIM_PROGRAM && (g_str_equal(fault->action, "kill") || g_str_equal(fault->action, "stop"));
}

static bool fault_equal(const struct planned_fault *one, const struct planned_fault *other)
{
    return g_str_equal(one->action, other->action) && one->aim == other->aim && one->length_ns == other->length_ns &&
           one->moment.nth == other->moment.nth && one->moment.after_ns == other->moment.after_ns &&
           one->keys == other->keys && one->role == other->role && one->steps == other->steps;
}

bool plan_equal(const struct plan *one, const struct plan *other)
{
    bool equal = one->count == other->count && one->apart == other->apart && one->fast == other->fast &&
                 one->latency_ns == other->latency_ns && one->faultless_ns == other->faultless_ns;
    for (uint32_t i = 0; i < one->count && equal; i++)
        equal = fault_equal(&one->faults[i], &other->faults[i]);
    return equal;
}

enum fault_step { TO_DISCONNECT, TO_STOP, TO_SECOND, TO_TEN_SECONDS, TO_AT_ONCE, FAULT_STEPS };

static void fault_simplify(struct planned_fault *fault, enum fault_step step)
{
    int64_t length_ns = step == TO_SECOND ? SECONDS(1) : SECONDS(10);
    if (step == TO_DISCONNECT && !fault_ends_program(fault) && fault->aim != AIM_HOME && fault->role == 0 &&
        fault->steps == 0)
        *fault = (struct planned_fault){.action = "disconnect", .moment = fault->moment};
    else if ((step == TO_SECOND || step == TO_TEN_SECONDS) && fault->keys == NULL && fault->length_ns > 2 * length_ns)
        fault->length_ns = length_ns;
    else if (step == TO_STOP && fault->aim != AIM_PROGRAM && fault->keys == NULL &&
             (g_str_equal(fault->action, "kill") || g_str_equal(fault->action, "power-off")))
        fault->action = "stop";
    else if (step == TO_AT_ONCE)
        fault->moment.after_ns = 0;
}

static bool fault_awaits_recovery(const struct planned_fault *fault)
{
    return g_str_equal(fault->moment.event, "reconnected") || g_str_equal(fault->moment.event, "subscribed");
}

/* Drops a fault other than the last one. The later faults then wait for one recovery less, and a new first fault has no
 * recovery to wait for. */
static void fault_drop(struct plan *plan, uint32_t dropped)
{
    struct planned_fault *faults = plan->faults;
    struct moment beginning = faults[0].moment;
    for (uint32_t i = dropped; i + 1 < plan->count; i++) {
        faults[i] = faults[i + 1];
        if (fault_awaits_recovery(&faults[i]) && i == 0)
            faults[i].moment = beginning;
        else if (fault_awaits_recovery(&faults[i]) && faults[i].moment.nth > 1)
            faults[i].moment.nth--;
    }
    faults[0].steps = 0;
    plan->count--;
}

/* A killed program must not start before its node. */
bool plan_simplify(const struct traits *traits, const struct plan *plan, guint step, struct plan *ret_plan)
{
    enum { ONE_FAULT, TWO_FAULTS, NO_MIDDLE, NO_FIRST, TOGETHER, CALM, QUICK_LINKS, USUAL_MOMENT, PLAN_STEPS };
    struct plan simpler = *plan;
    bool needs_home = false;
    for (uint32_t i = 0; i < plan->count; i++)
        needs_home |= plan->faults[i].aim == AIM_HOME;
    if (step >= PLAN_STEPS + plan->count * FAULT_STEPS || plan->count == 0)
        return false;
    if (step == ONE_FAULT || step == TWO_FAULTS)
        simpler.count = MIN(plan->count, step + 1);
    else if (step == NO_MIDDLE && plan->count > 2)
        fault_drop(&simpler, 1);
    else if (step == NO_FIRST && plan->count > 1)
        fault_drop(&simpler, 0);
    else if (step == TOGETHER)
        simpler.apart = needs_home;
    else if (step == CALM)
        simpler.fast = false;
    else if (step == QUICK_LINKS)
        simpler.latency_ns = 0;
    else if (step == USUAL_MOMENT && plan->name == NULL && plan->faults[0].moment.nth > traits->usual.nth)
        simpler.faults[0].moment = traits->usual;
    else if (step >= PLAN_STEPS && (plan->count == 1 || !fault_ends_program(&plan->faults[1])))
        fault_simplify(&simpler.faults[(step - PLAN_STEPS) / FAULT_STEPS], (step - PLAN_STEPS) % FAULT_STEPS);
    *ret_plan = simpler;
    return true;
}

/* ---- the scenario ---- */

static uint32_t home_node(const struct test_setup *setup, const struct traits *traits)
{
    return (traits->node + 1) % setup->scenario->node_count;
}

static struct tree_node *target_new(const struct test_setup *setup, const struct traits *traits, enum aim aim)
{
    const struct scenario *scenario = setup->scenario;
    if (setup->broker != NULL && (aim == AIM_HOME || aim == AIM_SPLIT)) /* a real client chooses its node anew */
        return edit_value(aim == AIM_HOME ? "leader" : "[[node of program], [all]]");
    if (aim == AIM_HOME)
        return tree_text(scenario->nodes[home_node(setup, traits)].name, (struct place){0});
    if (aim != AIM_SPLIT)
        return edit_value(aim == AIM_PROGRAM ? "program" : aim == AIM_NODE ? "node of program" : "all");
    struct tree_node *sides = edit_value("[[], []]");
    for (uint32_t node = 0; node < scenario->node_count; node++)
        g_ptr_array_add(((struct tree_node *)sides->items->pdata[node != traits->node])->items,
                        tree_text(scenario->nodes[node].name, sides->at));
    return sides;
}

static void duration_put(struct tree_node *map, const char *key, int64_t length_ns)
{
    g_autofree char *text = duration_text(length_ns);
    tree_put(map, key, tree_text(text, map->at));
}

/* The longest grace period among the managed roles that a `stop` hits; 0: there are none. */
static int64_t grace_ns(const struct scenario_program *program, const struct planned_fault *fault)
{
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < program->role_count && fault->aim == AIM_PROGRAM && g_str_equal(fault->action, "stop");
         i++)
        if ((fault->role == 0 || fault->role == i + 1) && program->roles[i].manager != MANAGER_NONE)
            longest_ns = MAX(longest_ns, manager_grace_ns(&program->roles[i]));
    return longest_ns;
}

static struct tree_node *fault_new(const struct test_setup *setup, const struct traits *traits,
                                   const struct planned_fault *fault)
{
    bool is_fixed = g_str_equal(fault->moment.event, MOMENT_FIXED);
    struct tree_node *entry = edit_value(is_fixed ? "{}" : "{when: {event: %s, of: program}}", fault->moment.event);
    bool restarts = g_strv_contains((const char *const[]){"kill", "stop", "power-off", NULL}, fault->action);
    if (fault->moment.nth > 1)
        tree_put(tree_get(entry, "when"), "nth", edit_value("%u", fault->moment.nth));
    if (is_fixed)
        duration_put(entry, "at", fault->moment.time_ns + fault->moment.after_ns);
    else if (fault->moment.after_ns > 0)
        duration_put(entry, "after", fault->moment.after_ns);
    const struct scenario_program *program = &setup->scenario->program;
    g_autofree char *role = role_target_name(
        program, &(struct scenario_selector){.role = (uint8_t)fault->role, .copy = (uint8_t)fault->copy});
    tree_put(entry, fault->action, role != NULL ? edit_value("role %s", role) : target_new(setup, traits, fault->aim));
    struct tree_node *keys = edit_value("{%s}", fault->keys != NULL ? fault->keys : "");
    for (guint i = 0; i < keys->items->len; i += 2)
        tree_put(entry, ((const struct tree_node *)keys->items->pdata[i])->text, tree_copy(keys->items->pdata[i + 1]));
    tree_free(keys);
    if (fault->keys == NULL && fault->length_ns > 0)
        duration_put(entry, restarts ? "restart" : "for", fault->length_ns);
    if (grace_ns(program, fault) > 0)
        tree_put(entry, "grace", edit_value("manager"));
    return entry;
}

static bool plan_silences(const struct plan *plan)
{
    return g_strcmp0(plan->faults[0].keys, SILENT_KEYS) == 0;
}

/* The time for noticing a silent connection, and for a backoff. With a real broker, the run extends itself. */
static int64_t silence_length_ns(const struct test_setup *setup, const struct traits *traits, const struct plan *plan)
{
    if (!plan_silences(plan))
        return 0;
    if (setup->broker != NULL)
        return BACKOFF_MAX_NS;
    return MAX(3 * traits->heartbeat_ns, plan->patient ? SILENCE_ALLOWED_NS : 0);
}

/* Messages are most of the cost of a long run, and few of them show a recovery. The search keeps the usual rate. */
static bool feed_is_thin(const struct traits *traits, const struct plan *plan)
{
    bool is_long = plan->soak_ns > 0 || plan_silences(plan) || plan->faults[0].length_ns >= LONG_FAULT_NS;
    return plan->name != NULL && is_long && traits->feeds->len > 0 && traits->length_ns == 0;
}

/* Enough for most programs. A run that is too short is undecided, and is then repeated with `patient`. After a silence,
 * the next heartbeat meets a reset. */
static int64_t plan_length_ns(const struct traits *traits, const struct plan *plan)
{
    int64_t injected_ns = plan->faults[0].moment.time_ns * (feed_is_thin(traits, plan) ? 2 * FEED_THIN_FACTOR : 1);
    int64_t length_ns = MAX(2 * traits->length_ns, injected_ns) + RECOVERY_NS;
    double trips = START_UP_TRIPS + traits->rate * in_seconds(MAX(traits->length_ns, plan->faults[0].moment.time_ns));
    length_ns += plan->watched_ns + (int64_t)trips * 2 * plan->latency_ns;
    bool any_silent = false;
    for (const struct planned_fault *fault = plan->faults; fault < plan->faults + plan->count; fault++) {
        bool silent = g_str_equal(fault->action, "power-off") || g_str_equal(fault->action, "isolate") ||
                      g_strcmp0(fault->keys, SEEN_BY_BROKER_KEYS) == 0;
        int64_t once_ns = fault->moment.after_ns + fault->length_ns + MIN(fault->length_ns, BACKOFF_MAX_NS) +
                          (silent && fault->length_ns < 3 * traits->heartbeat_ns ? traits->heartbeat_ns / 2 : 0);
        once_ns += g_strcmp0(fault->keys, SEEN_BY_PROGRAM_KEYS) == 0 ? SEEN_BY_PROGRAM_NS : 0;
        length_ns += once_ns + fault->steps * STEP_NS + (fault > plan->faults ? RECOVERY_NS / 2 : 0);
        any_silent |= silent;
    }
    double rate = traits->length_ns > 0 ? 0 : traits->rate * (plan->fast ? FEED_FAST_FACTOR : 1);
    int64_t affordable_ns = traits->is_real ? 0 : (int64_t)(PATIENT_EVENTS / MAX(rate, 1)) * NS_PER_S;
    length_ns = MAX(length_ns, plan->soak_ns);
    if (plan->patient) /* a back-off without a limit can be as long as the outage was */
        length_ns += (plan->faults[0].length_ns > PATIENT_NS && !traits->is_real ? plan->faults[0].length_ns / 2 : 0) +
                     CLAMP(affordable_ns, PATIENT_MIN_NS, PATIENT_NS) + (any_silent ? 3 * traits->heartbeat_ns : 0);
    return (length_ns / NS_PER_S + 1) * NS_PER_S;
}

/* The measures of the file's faults do not exist in a run with other faults. */
static void expectations_fit(struct tree_node *tree)
{
    struct tree_node *expect = tree_get(tree, "expect");
    for (guint i = expect != NULL && expect->kind == TREE_MAP ? expect->items->len : 0; i > 0; i -= 2) {
        g_autofree char *path = g_strdup(((const struct tree_node *)expect->items->pdata[i - 2])->text);
        if (g_str_has_prefix(path, "faults"))
            tree_remove(expect, path);
    }
}

static void note_forbid(struct tree_node *tree, const char *path)
{
    if (tree_get(edit_map(tree, "expect"), path) == NULL)
        tree_put(edit_map(tree, "expect"), path, edit_value("0"));
}

/* Each step is a round trip, and the fault occurs early in it. */
static int64_t step_delay_ns(const struct test_setup *setup, const struct plan *plan, uint32_t step)
{
    int64_t latency_ns = plan->latency_ns > 0 ? plan->latency_ns : (int64_t)variate_mean(&setup->scenario->latency);
    return 2 * latency_ns * step + latency_ns / 2;
}

struct plan plan_last_step(const struct test_setup *setup, const struct plan *plan, struct json_object *answer)
{
    struct plan simpler = *plan;
    struct planned_fault *last = &simpler.faults[MAX(plan->count, 1) - 1];
    for (uint32_t step = 0; step < plan->faults[last - simpler.faults].steps; step++)
        if (field_is(field_item(answer, "struck", plan->count - 1 + step), "", "true"))
            last->moment.after_ns = step_delay_ns(setup, plan, step);
    last->steps = 0;
    return simpler;
}

static void faults_put(struct tree_node *tree, const struct test_setup *setup, const struct traits *traits,
                       const struct plan *plan)
{
    tree_put(tree, "faults", edit_value("[]"));
    for (uint32_t i = 0; i < plan->count; i++)
        for (uint32_t step = 0; step < MAX(plan->faults[i].steps, 1); step++) {
            struct planned_fault fault = plan->faults[i];
            fault.moment.nth += step;
            fault.moment.after_ns += fault.steps > 0 ? step_delay_ns(setup, plan, step) : 0;
            g_ptr_array_add(tree_get(tree, "faults")->items, fault_new(setup, traits, &fault));
            if (fault_ends_program(&fault) && g_str_equal(fault.action, "stop"))
                roles_signal_main(setup, tree);
        }
}

/* The usual pauses of a program, such as a poller, add to its patience. */
int64_t plan_patience_ns(const struct test_setup *setup, const struct traits *traits)
{
    int64_t set_ns = setup->scenario->program.patience_ns;
    return traits->pause_ns > DRAIN_NS ? MAX(set_ns, SECONDS(10)) + SECONDS(traits->pause_ns / NS_PER_S + 1) : set_ns;
}

struct tree_node *plan_scenario(const struct test_setup *setup, const struct traits *traits, const struct plan *plan)
{
    struct tree_node *tree = tree_copy(setup->tree);
    tree_put(tree, "seed", edit_value("%" G_GUINT64_FORMAT, plan->seed));
    if (plan->quorum)
        needs_replicate(traits, tree);
    if (plan->of_file && plan->patient)
        duration_put(edit_map(tree, "drain"), "for", setup->scenario->drain_ns + PATIENT_NS);
    if (plan->of_file && plan->faultless_ns == 0)
        return tree;
    edit_remove(tree, plan->of_file ? "faults" : "faults warm-up");
    expectations_fit(tree);
    if (plan->of_file && setup->broker != NULL) { /* `--only none` repeats the run, and ignores a long drain */
        duration_put(tree, "duration", plan->faultless_ns);
        tree_put(tree, "drain", edit_value("{for: 3s}"));
    }
    if (plan->of_file)
        return tree;
    bool is_blind = field_number(traits->answer, "deliveries") > 0 && field_number(traits->answer, "ledger") == 0;
    if (is_blind && !traits->discards)
        note_forbid(tree, "program.discarded");
    if (plan->forbids != NULL)
        note_forbid(tree, plan->forbids);
    if (plan->latency_ns > 0)
        duration_put(edit_map(tree, "network"), "latency", plan->latency_ns);
    for (guint i = 0; i < traits->feeds->len && (plan->fast || feed_is_thin(traits, plan)); i++)
        tree_put(edit_map(edit_map(tree, "producers"), traits->feeds->pdata[i]), "every",
                 edit_value(plan->fast ? FEED_FAST : FEED_THIN));
    if (plan->apart && setup->broker == NULL)
        tree_put(edit_map(tree, "cluster"), "placement", target_new(setup, traits, AIM_HOME));
    if (traits->length_ns > 0 && tree_get(edit_map(tree, "program"), "must-end") == NULL)
        tree_put(edit_map(tree, "program"), "must-end", edit_value("true"));
    if (traits->length_ns == 0 && !plan->fast && tree_get(edit_map(tree, "program"), "min-length") == NULL)
        duration_put(edit_map(tree, "program"), "min-length", MAX(traits->seen_ns * 9 / 10 / NS_PER_S, 1) * NS_PER_S);
    int64_t patience_ns = MAX(plan->patience_ns, plan_patience_ns(setup, traits));
    if (patience_ns > setup->scenario->program.patience_ns)
        duration_put(edit_map(tree, "program"), "patience", patience_ns);
    int64_t drain_ns = tree_get(setup->tree, "drain") != NULL ? setup->scenario->drain_ns : DRAIN_NS;
    int64_t length_ns = plan_length_ns(traits, plan) + silence_length_ns(setup, traits, plan) + patience_ns;
    drain_ns = plan->patient ? MAX(drain_ns, PATIENT_DRAIN_NS) : drain_ns;
    if (plan->patient && plan->faults[MAX(plan->count, 1) - 1].steps > 0) /* its last step can come at the very end */
        drain_ns += traits->is_real ? 0 : PATIENT_NS;
    duration_put(tree, "duration", plan->faultless_ns > 0 ? plan->faultless_ns : length_ns);
    tree_put(tree, "drain", edit_value("{}"));
    duration_put(tree_get(tree, "drain"), "for", drain_ns);
    if (plan->count > 0)
        faults_put(tree, setup, traits, plan);
    return tree;
}
