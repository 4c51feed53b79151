/* Decides whether a search of `crashq check`, the model checker, has covered the scenario: each of its faults, and each
 * setting that can decide an expectation, such as a TTL (sim/world/shape/coverage_goals.h). Only then can an
 * expectation pass. */
#include "analysis/text/measure_names.h"
#include "commands/lab/check/check.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/load.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/scenario/zones.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_risks.h"

#define ONE_IN_A_MILLION (UINT64_MAX << (64 - 20)) /* a draw that is exceeded about so often */
#define FITTED_MESSAGES_MAX 5                      /* with more, the first round of a cluster takes minutes */

/* What stands for a fault of the scenario. */
struct need {
    const char *key; /* below `check`; NULL: no bound limits it */
    uint32_t bound;
    uint32_t faults; /* of the search; CHECK_IN_ROUNDS: any number */
};

/* A zone fault can hit both nodes and clients. The search must then cover both sides in one schedule. */
static bool hits_side(const struct scenario *scenario, const struct scenario_fault *fault, bool clients)
{
    if (fault->kind->scope == FAULT_OF_ACTORS || fault->kind->scope == FAULT_OF_BORDER)
        return clients ? fault_hits_any_client(scenario, fault) : fault_hits_any_node(fault);
    bool has_zone = fault->target.zone != 0 || fault->other.zone != 0;
    for (uint32_t group = 0; group < fault->group_count; group++)
        for (uint32_t i = 0; i < fault->groups[group].count; i++)
            has_zone |= fault->groups[group].members[i].zone != 0;
    return !clients || has_zone;
}

/* This is a lower bound. The sample runs measure how many nodes and connections the fault really hits. */
static struct need fault_need(const struct world_shape *shape, const struct scenario_fault *fault, bool clients)
{
    const struct scenario_check *bounds = &shape->scenario->check;
    if (!hits_side(shape->scenario, fault, clients))
        return (struct need){0};
    uint32_t cost = fault->recurring ? CHECK_IN_ROUNDS : 1;
    const struct need disconnects = {"disconnects", bounds->disconnects, cost};
    switch (fault_treatment(fault)) {
    case STANDS_KILL:
        return clients ? disconnects : (struct need){"kills", bounds->kills, cost};
    case STANDS_POWER_OFF:
        return clients ? disconnects : (struct need){"power-offs", bounds->power_offs, cost};
    case STANDS_DISK_ERROR:
        return (struct need){"disk-errors", bounds->disk_errors, cost};
    case STANDS_CORRUPTION:
        return (struct need){"corruptions", bounds->corruptions, cost};
    case STANDS_DISCONNECT:
        return disconnects;
    case STANDS_PROMOTION:
        return (struct need){"promotions", bounds->promotions, cost};
    case STANDS_SILENCE:
        return clients || shape->pair_count == 0 ? disconnects : (struct need){"suspicions", bounds->suspicions, cost};
    default:
        return (struct need){0};
    }
}

/* Whether all queues promise what is asked, under all faults of the scenario together. */
static bool is_promised(const struct world_shape *shape, const struct world_shape *of_run)
{
    struct property_set asked = properties_without(scenario_named_properties(shape->scenario), of_run->oracle.promised);
    if (shape->goals.fates & (fate_bit(PROPERTY_NONE_DUPLICATED) | fate_bit(PROPERTY_NONE_FAILED)))
        return false;
    if (shape->goals.fates != 0)
        properties_add(&asked, PROPERTY_DURABILITY);
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++) {
        const struct oracle_queue *judged = &of_run->oracle_queue[queue];
        if (shape->goals.fates != 0 && shape->oracle_queue[queue].fates == 0 && !shape->scenario->has_dead_letters &&
            !properties_any(scenario_named_properties(shape->scenario)))
            continue;
        if (judged->risks_early || properties_any(properties_without(asked, judged->promised)))
            return false;
    }
    return true;
}

/* The faults of the search that the first `count` faults need together: of one bound, or with NULL of check.faults. */
static uint64_t needs_sum(const struct world_shape *shape, uint32_t count, const char *key)
{
    uint64_t sum = 0;
    for (const struct scenario_fault *fault = shape->scenario->faults; count-- > 0; fault++) {
        for (int clients = 0; clients <= 1; clients++) {
            struct need need = fault_need(shape, fault, clients);
            bool counts = key != NULL ? g_strcmp0(key, need.key) == 0 : fault_treatment(fault) != STANDS_CORRUPTION;
            sum += counts && !fault_precedes_check(shape->scenario, fault) ? need.faults : 0;
        }
    }
    return MIN(sum, CHECK_IN_ROUNDS);
}

bool lacks_stand_in(const struct scenario_fault *fault)
{
    return fault_treatment(fault) <= STANDS_NOTHING || fault->wipe || fault_crashes_producer(fault);
}

const struct scenario_fault *fault_preventing_pass(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    for (uint32_t i = 0; shape->goals.asked && i < scenario->fault_count; i++)
        if (lacks_stand_in(&scenario->faults[i]) && !fault_precedes_check(scenario, &scenario->faults[i]))
            return &scenario->faults[i];
    return NULL;
}

/* The value that the bound `key` needs to cover the scenario's first `count` faults. A NULL key means check.faults. A
 * guarantee holds for any number of faults, so one of each kind tests it. Otherwise one schedule must have them all. */
static uint32_t listed_need(const struct world_shape *shape, uint32_t count, const char *key, bool promised)
{
    uint32_t sum = (uint32_t)needs_sum(shape, count, key);
    if (!promised)
        return sum;
    return sum > 0 || (key == NULL && needs_sum(shape, count, "corruptions") > 0); /* only a restart reads the damage */
}

/* The same for check.restarts, which limits each kind of crash. */
static uint32_t restarts_need(const struct world_shape *shape, uint32_t count, bool promised)
{
    uint32_t most = 0;
    for (uint32_t i = 0; !promised && i < count; i++) {
        const struct scenario_fault *fault = &shape->scenario->faults[i];
        const char *key = fault_need(shape, fault, false).key;
        if (key != NULL && (fault_effects(fault) & FAULT_CRASHES) != 0 && !fault_precedes_check(shape->scenario, fault))
            most = MAX(most, listed_need(shape, i + 1, key, false));
    }
    return most;
}

/* The bounds that are too low for the first `count` faults, or for a run of `sample` (which can be NULL), each with the
 * value that it needs. A graceful stop runs code that no other fault reaches, so even a guarantee needs one. */
static GArray *bounds_lacking(const struct checked *checked, uint32_t count, const struct sample *sample, bool promised)
{
    const struct world_shape *shape = checked->shape;
    const struct scenario_check *bounds = &checked->scenario->check;
    const struct {
        const char *key;
        uint32_t bound;
        enum sampled_kind kind;
    } rows[] = {
        {"stops", bounds->stops, SAMPLED_STOPS},
        {"faults", checked_faults_covered(checked), SAMPLED_FAULTS},
        {"kills", bounds->kills, SAMPLED_KILLS},
        {"power-offs", bounds->power_offs, SAMPLED_POWER_OFFS},
        {"disk-errors", bounds->disk_errors, SAMPLED_DISK_ERRORS},
        {"disconnects", bounds->disconnects, SAMPLED_DISCONNECTS},
        {"suspicions", bounds->suspicions, SAMPLED_SUSPICIONS},
        {"promotions", bounds->promotions, SAMPLED_PROMOTIONS},
        {"restarts", bounds->restarts, SAMPLED_RESTARTS},
        {"corruptions", bounds->corruptions, SAMPLED_CORRUPTIONS},
    };
    GArray *lacking = g_array_new(FALSE, FALSE, sizeof(struct need));
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        enum sampled_kind kind = rows[i].kind;
        uint32_t sampled = sample != NULL ? MIN(sample->most[kind], !promised ? UINT32_MAX : kind == SAMPLED_STOPS) : 0;
        uint32_t listed = kind == SAMPLED_RESTARTS
                              ? restarts_need(shape, count, promised)
                              : listed_need(shape, count, kind == SAMPLED_FAULTS ? NULL : rows[i].key, promised);
        struct need need = {rows[i].key, rows[i].bound, MAX(listed, sampled)};
        if (need.faults > need.bound)
            g_array_append_val(lacking, need);
    }
    return lacking;
}

/* Names every bound that is too low, so that one more search suffices. */
static char *bounds_advice(const struct checked *checked, bool promised)
{
    g_autoptr(GArray) lacking = bounds_lacking(checked, checked->scenario->fault_count, &checked->sample, promised);
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < lacking->len; i++) {
        const struct need *need = &g_array_index(lacking, struct need, i);
        if (need->faults == CHECK_IN_ROUNDS)
            return g_strdup("A recurring fault exceeds every bound, so use 'crashq hunt'");
        g_ptr_array_add(sets, g_strdup_printf("check.%s=%u", need->key, need->faults));
    }
    g_autofree char *list = list_words(sets);
    return g_strdup_printf("That needs a finished search with %s, or 'crashq hunt'", list);
}

static char *fault_unexercised(const struct checked *checked, uint32_t number, bool promised)
{
    const struct scenario_fault *fault = &checked->scenario->faults[number];
    if (fault_precedes_check(checked->scenario, fault))
        return NULL;
    if (lacks_stand_in(fault))
        return g_strdup_printf("the fault '%s' was not tested, because a check %s. Test it with 'crashq hunt', and "
                               "check without it",
                               fault->name,
                               fault->wipe                     ? "never wipes a disk"
                               : fault_crashes_producer(fault) ? "never crashes a producer"
                                                               : "has none like it");
    g_autoptr(GArray) lacking = bounds_lacking(checked, number + 1, NULL, promised);
    if (lacking->len == 0)
        return NULL;
    uint32_t needed = g_array_index(lacking, struct need, 0).faults;
    if (needed == CHECK_IN_ROUNDS)
        return g_strdup_printf("the fault '%s' was not tested as often as it can occur. Test it with 'crashq hunt', "
                               "and check without it",
                               fault->name);
    g_autofree char *advice = bounds_advice(checked, promised);
    return g_strdup_printf("the fault '%s' was not tested%s. %s", fault->name,
                           number > 0 && needed > 1 ? " together with those before it" : "", advice);
}

/* A node has one file for all its queues, unlike Kafka. */
static bool fsyncs_hide_power_loss(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool differ = false, exposed = false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        exposed |= shape->oracle_queue[queue].fates != 0 && !fsync_before_confirm(scenario->queues[queue].fsync);
        differ |= scenario->queues[queue].fsync != scenario->queues[0].fsync;
    }
    return differ && exposed && scenario->has_logs && scenario->check.power_offs > 0;
}

/* Whether a confirm can take so long without a fault that its producer reconnects and sends the message again. */
static bool producer_may_time_out(const struct world_shape *of_run)
{
    const struct scenario *scenario = of_run->scenario;
    int64_t step_ns = ns_later(shape_slowest_ns(of_run), variate_at(&scenario->disk_fsync, ONE_IN_A_MILLION));
    for (uint32_t i = 0; i < scenario->producer_count && scenario->check.timeouts == 0; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->confirms && producer->retry_timeout_ns != 0 && producer->retry_timeout_ns / 2 <= step_ns)
            return true;
    }
    return false;
}

static char *sample_uncovered(const struct checked *checked, bool promised)
{
    if (checked->sample.runs == 0)
        return g_strdup("no sample run finished, so the scenario's timing was not tested. Shorten 'duration'");
    g_autoptr(GArray) lacking = bounds_lacking(checked, 0, &checked->sample, promised);
    if (lacking->len == 0)
        return NULL;
    g_autofree char *advice = bounds_advice(checked, promised);
    return g_strdup_printf("a run has more %s than the search covered. %s", g_array_index(lacking, struct need, 0).key,
                           advice);
}

/* The search tells both ends about each lost connection. After a power loss, only a failure detector does that. */
static char *silence_undetected(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool waits = properties_any(properties_and(scenario_named_properties(scenario), PROPERTIES_OF_LIVENESS)) ||
                 (shape->goals.fates & fate_bit(PROPERTY_NONE_FAILED)) != 0;
    bool clients = shape->client_count > 0 && !detector_watches(clients_slowest_detector(shape));
    bool nodes = shape->pair_count > 0 && !detector_watches(&scenario->detector);
    if (!waits || scenario->check.power_offs == 0 || !(clients || nodes))
        return NULL;
    return g_strdup_printf("a power loss can leave a dead connection that nothing detects, and a check cannot test "
                           "that. Set a timeout in cluster.%s, or set check.power-offs=0",
                           clients ? "client-detector" : "detector");
}

/* Settings can cause faults, too: a lossy network breaks connections, and `minority: stop` ends processes. */
static char *faults_unexercised(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    struct world_shape *of_run = shape_new(scenario, SHAPE_RUN);
    bool promised = is_promised(checked->shape, of_run);
    bool disconnects = shape_may_disconnect(of_run) || producer_may_time_out(of_run);
    const char *lacking = disconnects && scenario->check.disconnects == 0                ? "disconnects"
                          : shape_may_crash(of_run, false) && scenario->check.kills == 0 ? "kills"
                                                                                         : NULL;
    shape_free(of_run);
    char *reason = NULL;
    for (uint32_t i = 0; reason == NULL && i < scenario->fault_count; i++)
        reason = fault_unexercised(checked, i, promised);
    if (reason == NULL && checked->sample.taken)
        reason = sample_uncovered(checked, promised);
    if (reason == NULL && checked->sample.taken)
        reason = silence_undetected(checked->shape);
    if (reason != NULL || lacking == NULL || promised || scenario->check.from == CHECK_FROM_RUN)
        return reason;
    return g_strdup_printf("a run can have %s, and that was not tested. Set check.%s and check.faults to 1 or more",
                           lacking, lacking);
}

/* Many queues have a default delivery limit that no run comes near. */
static bool goal_matters(const struct checked *checked, uint32_t number)
{
    struct check_goal goal = checked->shape->goals.list[number];
    return goal.rule != GOAL_DELIVERY_LIMIT || consumers_requeue(checked->scenario, goal.subject) ||
           properties_has(checked->sample.goals, goal_bit(number));
}

static char *goal_unreached(const struct checked *checked)
{
    const struct goals *goals = &checked->shape->goals;
    for (uint32_t i = 0; i < goals->count; i++) {
        if (checked->result.exercised[goal_bit(i)] > 0 || !goal_matters(checked, i))
            continue;
        const struct key *key = keys;
        while (key->checked != goals->list[i].rule)
            key++;
        uint64_t needed = goal_messages(checked->scenario, goals->list[i]);
        g_autofree char *remedy = needed > checked->scenario->check.messages && key->checked != GOAL_DEDUPE_WINDOW
                                      ? g_strdup_printf("Lower it, or set check.messages=%" G_GUINT64_FORMAT, needed)
                                      : g_strdup(goal_remedy(goals->list[i]));
        return g_strdup_printf("'%s' of %s was not tested, because the search never reached it. %s; 'crashq hunt' "
                               "tests it as it is",
                               key->name, goal_subject_name(checked->scenario, goals->list[i]), remedy);
    }
    return goals->too_many ? g_strdup_printf("a check follows at most %d rules. Check fewer queues", GOALS_MAX) : NULL;
}

bool checked_lacks_bounds(const struct checked *checked)
{
    struct world_shape *of_run = shape_new(checked->scenario, SHAPE_RUN);
    bool promised = is_promised(checked->shape, of_run);
    shape_free(of_run);
    g_autoptr(GArray) lacking = bounds_lacking(checked, checked->scenario->fault_count, NULL, promised);
    return lacking->len > 0;
}

char *checked_unexercised(const struct checked *checked)
{
    if (!checked->shape->goals.asked)
        return NULL;
    if (fsyncs_hide_power_loss(checked->shape))
        return g_strdup("a power loss was not tested, because the fsyncs of one queue also save another. That needs a "
                        "check of each queue alone");
    char *reason = faults_unexercised(checked);
    return reason != NULL ? reason : goal_unreached(checked);
}

/* Replaces the scenario by one with this bound, unless the user has written it. */
static void bound_raise(struct scenario **scenario, const char *key, uint64_t value)
{
    const struct tree_node *check = tree_get((*scenario)->source, "check");
    if (check != NULL && check->kind == TREE_MAP && tree_get(check, key) != NULL)
        return;
    g_autofree char *set = value == CHECK_UNLIMITED ? g_strdup_printf("check.%s=any", key)
                                                    : g_strdup_printf("check.%s=%" G_GUINT64_FORMAT, key, value);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *changed = scenario_load_changed(*scenario, set, &problems);
    if (changed == NULL)
        return;
    scenario_free(*scenario);
    *scenario = changed;
}

static bool stops_nodes(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if ((fault->kind->ways ? fault->kind->ways[fault->how] : fault->kind) == &fault_stop &&
            hits_side(scenario, fault, false) && !fault_precedes_check(scenario, fault))
            return true;
    }
    return false;
}

/* A silent node also loses its clients. */
bool bound_is_needed(const struct world_shape *shape, const char *key)
{
    const struct scenario *scenario = shape->scenario;
    if (g_str_equal(key, "stops"))
        return stops_nodes(scenario);
    return needs_sum(shape, scenario->fault_count, key) > 0 ||
           (g_str_equal(key, "disconnects") && needs_sum(shape, scenario->fault_count, "suspicions") > 0);
}

/* An active queue gives its workers a shared store, which a check cannot explore. Without it they can only process more
 * duplicates, so every other answer holds. */
static void default_stores_remove(struct scenario **scenario)
{
    g_autoptr(GArray) settings = settings_of((*scenario)->tree);
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free), problems = NULL;
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        if (one->key == key_find(IN_DEDUPE, "shared") && one->node != NULL && one->node->at.line == 0)
            g_ptr_array_add(sets, g_strconcat(one->path, "=false", NULL));
    }
    g_ptr_array_add(sets, NULL);
    struct scenario *changed = scenario_load_changed_all(*scenario, (const char *const *)sets->pdata, &problems);
    if (changed == NULL)
        return;
    struct world_shape *shape = shape_new(changed, SHAPE_CHECK);
    bool asks_for_duplicates = (shape->goals.fates & fate_bit(PROPERTY_NONE_DUPLICATED)) != 0;
    shape_free(shape);
    scenario_free(asks_for_duplicates ? changed : *scenario);
    if (!asks_for_duplicates)
        *scenario = changed;
}

void bounds_fit(struct scenario **scenario)
{
    if ((*scenario)->has_shared_stores)
        default_stores_remove(scenario);
    struct world_shape *shape = shape_new(*scenario, SHAPE_CHECK);
    uint64_t messages = 0;
    bool pairs = false;
    for (const struct check_goal *goal = shape->goals.list; goal < shape->goals.list + shape->goals.count; goal++) {
        uint64_t needed = goal_messages(*scenario, *goal);
        messages = needed <= FITTED_MESSAGES_MAX ? MAX(messages, needed) : messages;
        pairs |= goal->rule == GOAL_CONSUMER_COUNT;
    }
    shape_free(shape);
    if (stops_nodes(*scenario))
        bound_raise(scenario, "stops", CHECK_UNLIMITED);
    if (messages > (*scenario)->check.messages)
        bound_raise(scenario, "messages", messages);
    if (pairs && (*scenario)->check.clients < 2)
        bound_raise(scenario, "clients", 2);
}

/* A check has no clock and no deduplication stores. Without its private store, a worker can only process more
 * duplicates. */
const char *check_unsupported(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if (scenario->has_autoscaling)
        return "'autoscale'";
    if (scenario_has_curves(scenario))
        return "a rate curve";
    if (scenario->has_shared_stores)
        return "'dedupe.shared' (several workers on an active queue have it unless it is false)";
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (consumer_uses_store(scenario, &scenario->consumers[i]) &&
            (shape->goals.fates & fate_bit(PROPERTY_NONE_DUPLICATED)) != 0)
            return "an expectation on duplicates when a later pipeline stage has 'dedupe'";
    return NULL;
}
