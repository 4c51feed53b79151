/* A check tries all kinds of faults, and stops at its first violation. That can be a power loss although the scenario
 * asks about a kill. So shorter searches follow: without faults, and then with the scenario's own kinds. A violation
 * that they find replaces the counterexample. They never change the verdict, and cost nothing if the check passes. */
#include "analysis/result/json.h"
#include "commands/lab/check/check.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/trace/trace.h"
#include "sim/world/actions/action_kinds.h"

/* Each search may have as many states as the check, up to the first limit, and the spare ones. */
enum { STATES_MAX = 1000000, SPARE_WITHOUT_FAULTS = 20000, SPARE_WITH_FAULTS = 300000 };

static const struct {
    enum budget_item item;
    const char *name, *key;
    size_t bound; /* in struct scenario_check */
} kinds[] = {
    {BUDGET_KILLS, "kill", "kills", offsetof(struct scenario_check, kills)},
    {BUDGET_POWER_OFFS, "power-off", "power-offs", offsetof(struct scenario_check, power_offs)},
    {BUDGET_STOPS, "stop", "stops", offsetof(struct scenario_check, stops)},
    {BUDGET_DISCONNECTS, "disconnect", "disconnects", offsetof(struct scenario_check, disconnects)},
    {BUDGET_SUSPICIONS, "suspicion", "suspicions", offsetof(struct scenario_check, suspicions)},
    {BUDGET_DISK_ERRORS, "disk-error", "disk-errors", offsetof(struct scenario_check, disk_errors)},
    {BUDGET_PROMOTIONS, "promotion", "promotions", offsetof(struct scenario_check, promotions)},
    {BUDGET_CORRUPTIONS, "corruption", "corruptions", offsetof(struct scenario_check, corruptions)},
};

/* The sets below have a bit for each row of `kinds`. */

unsigned action_faults(const struct world_shape *shape, const struct action *action)
{
    enum budget_item item = (enum budget_item)action_rows[action->kind].budget;
    if (action->kind == ACTION_CRASH && !shape_is_node(shape, action->actor))
        item = BUDGET_DISCONNECTS;
    else if (action->kind == ACTION_CRASH || action->cut != 0)
        item = action->power ? BUDGET_POWER_OFFS : BUDGET_KILLS;
    unsigned set = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        set |= (unsigned)(kinds[i].item == item) << i;
    return set;
}

static unsigned trace_faults(const struct world_shape *shape, const struct check_trace *trace)
{
    unsigned set = 0;
    for (uint32_t i = 0; i < trace->length; i++)
        set |= action_faults(shape, &trace->actions[i]);
    return set;
}

static unsigned listed_faults(const struct world_shape *shape)
{
    unsigned set = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        set |= (unsigned)bound_is_needed(shape, kinds[i].key) << i;
    return set;
}

uint32_t trace_fault_count(const struct world_shape *shape, const struct check_trace *trace)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < trace->length; i++)
        count += action_faults(shape, &trace->actions[i]) != 0;
    return count;
}

void trace_faults_json(struct json *json, const struct world_shape *shape, const struct check_trace *trace)
{
    json_unsigned(json, "fault_count", trace_fault_count(shape, trace));
    unsigned used = trace_faults(shape, trace), listed = listed_faults(shape);
    json_open(json, "faults", '[');
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if ((used >> i & 1) == 0)
            continue;
        json_open(json, NULL, '{');
        json_string(json, "kind", kinds[i].name);
        json_bool(json, "listed", (listed >> i & 1) != 0);
        json_close(json, '}');
    }
    json_close(json, ']');
}

struct replaying {
    const struct world_shape *shape;
    struct check_trace *trace;
    bool breaks;
};

static void action_note(void *context, int64_t number, const struct action *action, const struct world *world,
                        const struct world_effects *effects)
{
    struct replaying *replaying = context;
    if (action->kind != ACTION_NONE)
        replaying->trace->fingerprints[number - 1] = world_fingerprint(world);
    if (number == replaying->trace->length)
        replaying->breaks |= counterexample_step_breaks(replaying->shape, effects, trace_name(replaying->trace));
}

/* The bounds are part of a world, so the trace gets its fingerprints in the world of the check. False: it does not
 * break its property there. */
static bool trace_replay(const struct checked *checked, struct check_trace *trace)
{
    struct world_shape shape = *checked->shape;
    struct replaying replaying = {&shape, trace, false};
    struct trace_source source = counterexample_source(&shape, checked->start, trace);
    g_autofree char *stopped =
        repetition_run(&(struct repetition){.applied = action_note, .context = &replaying}, &source);
    return stopped == NULL && replaying.breaks;
}

/* A broken guarantee is a bug, which no permitted failure may replace. */
static bool trace_can_replace(const struct checked *checked, struct check_trace *found, const struct check_trace *first)
{
    if (found->property == PROPERTY_COUNT || found->differs != 0 || !trace_replay(checked, found))
        return false;
    if (!counterexample_mismatch(checked->shape, checked->start, first).violated)
        return properties_has(checked->expected, found->property) || found->property == first->property;
    return found->property == first->property &&
           counterexample_mismatch(checked->shape, checked->start, found).violated;
}

static void search_with(struct checked *checked, const struct check_options *options, unsigned allowed)
{
    struct check_trace *first = &checked->result.traces[checked->result.trace_count - 1];
    if ((trace_faults(checked->shape, first) & ~allowed) == 0 && (allowed != 0 || first->early_timeouts == 0))
        return;
    struct scenario narrow = *checked->scenario;
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        if ((allowed >> i & 1) == 0)
            G_STRUCT_MEMBER(uint32_t, &narrow.check, kinds[i].bound) = 0;
    uint64_t spare = allowed == 0 ? SPARE_WITHOUT_FAULTS : SPARE_WITH_FAULTS;
    narrow.check.states_max = MIN(narrow.check.states_max, MIN(checked->result.states, STATES_MAX) + spare);
    struct world_shape *shape = shape_new(&narrow, SHAPE_CHECK);
    struct check_result result;
    check_run(shape, options, &result);
    if (result.verdict == CHECK_VIOLATION &&
        trace_can_replace(checked, &result.traces[result.trace_count - 1], first)) {
        struct check_trace replaced = *first;
        *first = result.traces[result.trace_count - 1];
        result.traces[result.trace_count - 1] = replaced;
        properties_add(&checked->result.found, first->property);
    }
    check_result_clear(&result);
    shape_free(shape);
}

void own_faults_prefer(struct checked *checked, struct check_options options)
{
    const struct check_result *result = &checked->result;
    if (result->verdict != CHECK_VIOLATION || result->traces[result->trace_count - 1].property == PROPERTY_COUNT)
        return;
    options.covered = NULL;
    options.found = NULL;
    options.random_walks = false;
    search_with(checked, &options, 0);
    if (listed_faults(checked->shape) != 0)
        search_with(checked, &options, listed_faults(checked->shape));
}
