/* The faults of a run as a list for `faults:`, each with a fixed time, fixed targets and a fixed duration. A fault that
 * waited for an event (`when`) still does, and then strikes after a fixed time. */
#include "commands/lab/search/search.h"

#include <string.h>

#include "commands/study/trace/trace.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/scenario/yaml/value.h"

static const struct place nowhere;

/* ---- recording ---- */

struct strike { /* one occurrence of a fault */
    uint32_t fault;
    int64_t begin_ns, end_ns; /* end: of the last target; -1: none has ended */
    int64_t event_ns;         /* `when`: time of its event */
    uint64_t nodes, others;   /* bit per node: targets; far ends of their links */
    uint32_t actor, other;    /* the first target, and the far end of its link */
    uint32_t targets;         /* number of actors, or of links */
};

struct strikes {
    const struct world_shape *shape;
    GArray *list;          /* struct strike */
    int64_t *triggered_ns; /* by fault: time of the event that it waited for */
};

static struct strike *strike_of(const struct strikes *strikes, uint32_t fault)
{
    for (guint i = strikes->list->len; i-- > 0;) {
        struct strike *strike = &g_array_index(strikes->list, struct strike, i);
        if (strike->fault == fault)
            return strike;
    }
    return NULL;
}

static void strikes_add(void *context, const struct history_event *event)
{
    struct strikes *strikes = context;
    if (event->kind == HISTORY_FAULT_TRIGGERED)
        strikes->triggered_ns[event->fault] = event->time_ns;
    if (event->kind != HISTORY_FAULT_BEGINS && event->kind != HISTORY_FAULT_ENDS)
        return;
    struct strike *strike = strike_of(strikes, event->fault);
    if (event->kind == HISTORY_FAULT_ENDS) {
        strike->end_ns = event->time_ns;
        return;
    }
    if (strike == NULL || strike->begin_ns != event->time_ns) {
        struct strike first = {.fault = event->fault,
                               .begin_ns = event->time_ns,
                               .event_ns = strikes->triggered_ns[event->fault],
                               .end_ns = -1,
                               .actor = event->actor,
                               .other = event->value};
        g_array_append_val(strikes->list, first);
        strike = &g_array_index(strikes->list, struct strike, strikes->list->len - 1);
    }
    if (shape_is_node(strikes->shape, event->actor))
        strike->nodes |= UINT64_C(1) << event->actor;
    if (shape_is_node(strikes->shape, event->value))
        strike->others |= UINT64_C(1) << event->value;
    strike->targets++;
}

static void strikes_recall(struct strikes *strikes, guint64 seed)
{
    struct run_result *result = real_run(strikes->shape, seed, REAL_MAY_CUT);
    for (guint i = 0; result != NULL && i < result->history->injections->len; i++)
        strikes_add(strikes, &g_array_index(result->history->injections, struct history_event, i));
    run_result_free(result);
}

/* ---- writing ---- */

/* "n1", or [n1, n2] */
static struct tree_node *nodes_node(const struct world_shape *shape, uint64_t nodes)
{
    struct tree_node *list = tree_collection(TREE_LIST, nowhere);
    for (uint32_t node = 0; node < shape->node_count; node++)
        if ((nodes >> node & 1) != 0)
            g_ptr_array_add(list->items, tree_text(shape->actors[node].name, nowhere));
    if (list->items->len != 1)
        return list;
    struct tree_node *only = tree_copy(list->items->pdata[0]);
    tree_free(list);
    return only;
}

/* "n1", or "consumer worker 2" */
static char *actor_selector(const struct world_shape *shape, uint32_t index)
{
    const struct shape_actor *actor = &shape->actors[index];
    const struct scenario *scenario = shape->scenario;
    if (actor->is_node)
        return g_strdup(actor->name);
    if (index >= shape->actor_count)
        return g_strconcat("dependency ", actor->name, NULL);
    return actor->kind == CLIENT_PRODUCER
               ? g_strdup_printf("producer %s %u", scenario->producers[actor->group].name, actor->member + 1)
               : g_strdup_printf("consumer %s %u", scenario->consumers[actor->group].name, actor->member + 1);
}

/* [[n1], [n2], [n3, n4, n5]]: the targets lose their connections to all other nodes. */
static struct tree_node *partition_node(const struct world_shape *shape, const struct strike *strike)
{
    struct tree_node *groups = tree_collection(TREE_LIST, nowhere);
    for (uint32_t node = 0; node < shape->node_count; node++)
        if ((strike->nodes >> node & 1) != 0)
            g_ptr_array_add(groups->items, tree_text(shape->actors[node].name, nowhere));
    if ((strike->others & ~strike->nodes) != 0)
        g_ptr_array_add(groups->items, nodes_node(shape, strike->others & ~strike->nodes));
    return groups;
}

static gboolean selector_draws(const struct scenario_selector *selector)
{
    return selector->kind < SELECT_PRODUCER && selector->count > 0;
}

/* The value of the action, or of `of`. `written` is its value in the scenario, and is kept unless it is random. */
static struct tree_node *targets_node(const struct world_shape *shape, const struct strike *strike,
                                      const struct fault_kind *kind, const struct tree_node *written)
{
    const struct scenario_fault *fault = &shape->scenario->faults[strike->fault];
    gboolean links = kind->scope == FAULT_OF_LINK && !fault->any_peer;
    gboolean random = selector_draws(&fault->target) || selector_draws(&fault->other);
    if (written != NULL && (!random || (links && strike->targets > 1)))
        return tree_copy(written);
    if (kind == &fault_partition)
        return partition_node(shape, strike);
    if (shape_is_node(shape, strike->actor) && !links)
        return nodes_node(shape, strike->nodes);
    g_autofree char *target = actor_selector(shape, strike->actor), *other = actor_selector(shape, strike->other);
    g_autofree char *link = g_strdup_printf("%s %s %s", target, fault->one_way ? "->" : "<->", other);
    return tree_text(links ? link : target, nowhere);
}

/* The same for a part of `failures`. Only its key `of` can name several links, or several clients. */
static struct tree_node *failed_node(const struct world_shape *shape, const struct strike *strike,
                                     const struct tree_node *of)
{
    const struct scenario_fault *fault = &shape->scenario->faults[strike->fault];
    gboolean links = fault->kind->scope == FAULT_OF_LINK && strike->targets > 1;
    if (links && g_strcmp0(of->text, "all") == 0)
        return tree_text("all <-> all", nowhere);
    gboolean clients = fault->target.zone != 0 || (fault->together && !shape_is_node(shape, strike->actor));
    return targets_node(shape, strike, fault->kind, links || clients ? of : NULL);
}

/* A `delay` or `packet-loss` keeps its amount, and has its targets under `of`. */
static void impairment_add(struct tree_node *map, const struct world_shape *shape, const struct strike *strike,
                           const struct tree_node *written)
{
    const struct scenario_fault *fault = &shape->scenario->faults[strike->fault];
    const char *action = fault->kind->keys[0].name;
    tree_put(map, action, tree_copy(tree_get(written, action)));
    if (!fault_hits_every_link(fault))
        tree_put(map, "of", targets_node(shape, strike, fault->kind, tree_get(written, "of")));
}

/* Adds the keys that the fault has in the scenario, except its name, its times, its action and its targets. */
static void others_add(struct tree_node *map, const struct tree_node *written, const char *action)
{
    static const char *const own[] = {"name", "at", "every", "when", "after", "from", "until", "of", NULL};
    for (guint i = 0; i < written->items->len; i += 2) {
        const struct tree_node *name = written->items->pdata[i];
        if (!g_strv_contains(own, name->text) && !g_str_equal(name->text, action))
            tree_put(map, name->text, tree_copy(written->items->pdata[i + 1]));
    }
}

/* A fault that waits for an event still does: at the same time as its event, it could strike before it. */
static void time_add(struct tree_node *map, const struct strike *strike, const struct tree_node *written)
{
    const struct tree_node *when = tree_get(written, "when");
    int64_t since_ns = when != NULL ? strike->event_ns : 0;
    g_autofree char *time = duration_text(strike->begin_ns - since_ns);
    if (when != NULL)
        tree_put(map, "when", tree_copy(when));
    if (when == NULL || strike->begin_ns > since_ns)
        tree_put(map, when != NULL ? "after" : "at", tree_text(time, nowhere));
}

const struct fault_kind *explicit_kind(const struct scenario_fault *fault)
{
    const struct fault_kind *kind = fault->kind->ways != NULL ? fault->kind->ways[fault->how] : fault->kind;
    gboolean cuts_off = fault->random == &fault_chaos && kind == &fault_cut; /* a node from all others */
    return cuts_off ? &fault_partition : kind;
}

static struct tree_node *strike_node(const struct world_shape *shape, guint64 seed, const struct strike *strike)
{
    const struct scenario_fault *fault = &shape->scenario->faults[strike->fault];
    const struct tree_node *list = tree_get(shape->scenario->tree, "faults");
    const struct tree_node *written = list->items->pdata[fault->entry];
    const struct fault_kind *kind = explicit_kind(fault);
    gboolean as_written = fault->random == NULL && kind == fault->kind;
    const char *action = kind->keys[0].name;
    struct tree_node *map = tree_collection(TREE_MAP, nowhere);
    time_add(map, strike, written);
    if (fault->renews)
        tree_put(map, action, failed_node(shape, strike, tree_get(tree_get(written, "failures"), "of")));
    else if (kind->impairs)
        impairment_add(map, shape, strike, written);
    else
        tree_put(map, action, targets_node(shape, strike, kind, as_written ? tree_get(written, action) : NULL));
    if (as_written)
        others_add(map, written, action);
    else if (fault_wipes(fault, seed, strike->begin_ns))
        tree_put(map, "disk", tree_text("wipe", nowhere));
    if (fault->ends && kind->ends_with != NULL && strike->end_ns >= 0 &&
        (!as_written || fault->length.kind != VARIATE_CONSTANT)) {
        g_autofree char *length = duration_text(strike->end_ns - strike->begin_ns);
        tree_put(map, kind->ends_with, tree_text(length, nowhere));
    }
    return map;
}

static void node_unref(gpointer node)
{
    tree_free(node);
}

GPtrArray *explicit_faults(struct world_shape *shape, guint64 seed, int64_t until_ns)
{
    struct strikes strikes = {.shape = shape,
                              .list = g_array_new(FALSE, FALSE, sizeof(struct strike)),
                              .triggered_ns = g_new0(int64_t, shape->scenario->fault_count)};
    if (scenario_is_real(shape->scenario))
        strikes_recall(&strikes, seed);
    else
        g_free(repetition_run(&(struct repetition){.recorded = strikes_add, .context = &strikes},
                              &(struct trace_source){.shape = shape, .seed = seed}));
    GPtrArray *faults = g_ptr_array_new_with_free_func(node_unref);
    for (guint i = 0; i < strikes.list->len; i++) {
        const struct strike *strike = &g_array_index(strikes.list, struct strike, i);
        if (strike->begin_ns <= until_ns)
            g_ptr_array_add(faults, strike_node(shape, seed, strike));
    }
    g_array_unref(strikes.list);
    g_free(strikes.triggered_ns);
    return faults;
}
