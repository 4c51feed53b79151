/* Chooses the moments at which `crashq hunt --swarm`, the random search for failures, saves a run to try extra faults
 * from there. It generates (draws) the faults of each such attempt (a future), and builds the ordinary scenario that
 * repeats one. `struct branches` has all futures of a run; branches.c simulates them. */
#include <string.h>

#include "commands/lab/search/swarm/branches.h"
#include "commands/lab/search/swarm/generator.h"
#include "models/base/units.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/value.h"

enum { MOMENTS = 8, FUTURES_EACH = 3, FAULTS_MOST = 3 };
#define START_NS (50 * NS_PER_MS) /* each step of the start is rare in its run, but all runs have it */

/* Classes of faults. Each voids some guarantees that the run could check, so a seed uses only some classes. */
enum risk_kind { RISK_POWER, RISK_CRASH, RISK_LATENESS, RISK_MEMBER, RISK_KINDS };

/* HERE is the node that has stepped at the moment, and MEMBER the consumer. */
static const struct blow {
    enum risk_kind risk;
    uint32_t weight, nodes_least;
    const char *action, *target;
} blows[] = {
    {RISK_POWER, 7, 1, "power-off", "HERE"},
    {RISK_POWER, 5, 2, "power-off", "all"},
    {RISK_POWER, 3, 2, "power-off", "LEADER"},
    {RISK_POWER, 2, 3, "power-off", "2 random"},
    {RISK_CRASH, 6, 2, "kill", "LEADER"},
    {RISK_CRASH, 5, 1, "kill", "HERE"},
    {RISK_CRASH, 1, 2, "kill", "all"},
    {RISK_CRASH, 2, 1, "stop", "HERE"},
    {RISK_CRASH, 1, 2, "stop", "LEADER"},
    {RISK_MEMBER, 3, 1, "stop", "MEMBER"},
    {RISK_MEMBER, 3, 1, "kill", "MEMBER"},
    {RISK_MEMBER, 2, 1, "pause", "MEMBER"},
    {RISK_MEMBER, 1, 1, "disconnect", "MEMBER"},
    {RISK_MEMBER, 1, 1, "cut", "MEMBER -> all"},
    {RISK_LATENESS, 3, 2, "cut", "HERE -> all"},
    {RISK_LATENESS, 3, 2, "cut", "all -> HERE"},
    {RISK_LATENESS, 2, 2, "cut", "LEADER <-> all"},
    {RISK_LATENESS, 2, 1, "pause", "HERE"},
    {RISK_LATENESS, 3, 1, "disconnect", "HERE"},
};

struct sketch {
    const struct world_shape *shape;
    struct stream rng;
    unsigned risks;           /* bit per enum risk_kind */
    bool shortens;            /* the duration is not fixed */
    struct tree_node *faults; /* of the stem */
    GArray *futures;          /* until the stem is loaded, their `first` counts the entries of `faults` */
};

/* ---- moments ---- */

static uint32_t sort_weight(const struct step_sort *sort)
{
    uint32_t digits = g_bit_storage(sort->steps);
    if (sort->steps == 0 || sort->time_ns < START_NS)
        return 0;
    return (sort->marked ? 768 : 256) / (digits + 1);
}

static gint earlier_first(gconstpointer a, gconstpointer b)
{
    const struct step_sort *one = a, *other = b;
    return one->time_ns < other->time_ns ? -1 : one->time_ns > other->time_ns;
}

/* Each sort is drawn at most once. */
static GArray *moments_generate(struct sketch *sketch, const struct step_sorts *sorts)
{
    GArray *moments = g_array_new(FALSE, FALSE, sizeof(struct step_sort));
    uint32_t weights[STEP_SORTS], sum = 0;
    for (uint32_t i = 0; i < STEP_SORTS; i++)
        sum += weights[i] = sort_weight(&sorts->all[i]);
    while (moments->len < MOMENTS && sum > 0) {
        uint32_t i = 0;
        for (uint32_t pick = rng_below(&sketch->rng, sum); pick >= weights[i]; i++)
            pick -= weights[i];
        g_array_append_val(moments, sorts->all[i]);
        sum -= weights[i];
        weights[i] = 0;
    }
    g_array_sort(moments, earlier_first);
    return moments;
}

/* ---- faults ---- */

static const struct blow *blow_generate(struct sketch *sketch)
{
    const struct blow *chosen = blows;
    uint32_t sum = 0;
    for (const struct blow *blow = blows; blow < blows + G_N_ELEMENTS(blows); blow++) {
        if (!(sketch->risks >> blow->risk & 1) || sketch->shape->node_count < blow->nodes_least)
            continue;
        sum += blow->weight;
        if (rng_below(&sketch->rng, sum) < blow->weight)
            chosen = blow;
    }
    return chosen;
}

/* In a selector, a name with blanks needs quotes. */
static char *selector_text(const char *before, const char *name)
{
    const char *quote = strchr(name, ' ') != NULL ? "\"" : "";
    return g_strconcat(before, quote, name, quote, NULL);
}

/* The partitions and groups of a log have leaders of their own. */
static char *leader_text(struct sketch *sketch)
{
    const struct scenario *scenario = sketch->shape->scenario;
    const struct scenario_queue *queue = &scenario->queues[rng_below(&sketch->rng, scenario_queue_total(scenario))];
    return queue->replication == REPLICATION_PASSIVE ? selector_text("leader of ", queue->name)
                                                     : selector_text("", scenario->nodes[queue->first].name);
}

/* Consumers are the last actors. */
static char *member_text(struct sketch *sketch, uint32_t actor)
{
    const struct world_shape *shape = sketch->shape;
    uint32_t consumers = 0;
    for (uint32_t i = 0; i < shape->scenario->consumer_count; i++)
        consumers += shape->scenario->consumers[i].count;
    if (actor < shape->actor_count - consumers)
        actor = shape->actor_count - 1 - rng_below(&sketch->rng, consumers);
    g_autofree char *group = selector_text("consumer ", shape->scenario->consumers[shape->actors[actor].group].name);
    return g_strdup_printf("%s %u", group, shape->actors[actor].member + 1U);
}

static char *target_text(struct sketch *sketch, const char *target, uint32_t actor)
{
    const char *role = strstr(target, "MEMBER") ? "MEMBER" : strstr(target, "LEADER") ? "LEADER" : "HERE";
    g_autofree char *name = *role == 'M' ? member_text(sketch, actor)
                            : *role == 'H' && shape_is_node(sketch->shape, actor)
                                ? selector_text("", sketch->shape->actors[actor].name)
                                : leader_text(sketch);
    GString *text = g_string_new(target);
    g_string_replace(text, role, name, 1);
    return g_string_free(text, FALSE);
}

/* Takes ownership of `text`. */
static void text_put(struct tree_node *map, const char *key, char *text)
{
    tree_put(map, key, tree_text(text, map->at));
    g_free(text);
}

static int64_t ms_generate(struct sketch *sketch, uint64_t least, uint64_t most)
{
    return (int64_t)range_number(&sketch->rng, least, most) * NS_PER_MS;
}

/* Adds a fault to the stem, and returns its end. The name keys its random numbers, so it must not depend on its place
 * in the list. */
static int64_t fault_draw(struct sketch *sketch, const struct blow *blow, uint32_t actor, int64_t at_ns)
{
    guint number = sketch->faults->items->len + 1;
    struct tree_node *fault = tree_collection(TREE_MAP, generator_place(number));
    bool restarts = !g_str_equal(blow->action, "cut") && !g_str_equal(blow->action, "pause");
    int64_t length_ns =
        restarts && rng_below(&sketch->rng, 3) != 0 ? ms_generate(sketch, 1, 60) : ms_generate(sketch, 60, 2000);
    text_put(fault, "name", g_strdup_printf("%s%u", blow->action, number));
    text_put(fault, "at", duration_text(at_ns));
    text_put(fault, blow->action, target_text(sketch, blow->target, actor));
    g_ptr_array_add(sketch->faults->items, fault);
    if (g_str_equal(blow->action, "disconnect"))
        return at_ns;
    text_put(fault, restarts ? "restart" : "for", duration_text(length_ns));
    return at_ns + length_ns;
}

/* The first fault occurs at once, or when the frames and fsyncs of the moment are under way. Each further one occurs
 * with the one before, during it, or just after its end. */
static void future_add(struct sketch *sketch, const struct step_sort *moment)
{
    const struct scenario *scenario = sketch->shape->scenario;
    struct future future = {.moment_ns = moment->time_ns, .branch.first = sketch->faults->items->len};
    int64_t at_ns = moment->time_ns + 1, end_ns = 0;
    if (rng_below(&sketch->rng, 2) == 0)
        at_ns += (int64_t)range_number(&sketch->rng, 50, 100000) * NS_PER_US;
    for (uint32_t left = 1 + rng_below(&sketch->rng, FAULTS_MOST); left > 0 && at_ns < scenario->duration_ns; left--) {
        int64_t over_ns = fault_draw(sketch, blow_generate(sketch), moment->actor, at_ns);
        uint32_t way = rng_below(&sketch->rng, 4);
        end_ns = MAX(end_ns, over_ns);
        at_ns = way == 0 ? at_ns : (way == 1 ? at_ns : over_ns) + ms_generate(sketch, 1, 500);
        future.branch.count++;
    }
    /* With these nanoseconds, the load does not end together with an event that is pending at the moment. */
    end_ns = MAX(end_ns + ms_generate(sketch, 10, 1000), scenario->warm_up_ns) + 1 + rng_below(&sketch->rng, NS_PER_MS);
    future.branch.load_ns = sketch->shortens ? MIN(end_ns, scenario->duration_ns) : scenario->duration_ns;
    if (future.branch.count > 0)
        g_array_append_val(sketch->futures, future);
}

/* ---- scenarios ---- */

static struct tree_node *section_of(struct tree_node *map, const char *key, enum tree_kind kind)
{
    if (tree_get(map, key) == NULL)
        tree_put(map, key, tree_collection(kind, map->at));
    return tree_get(map, key);
}

struct branches *branches_generate(const struct swarm *swarm, const struct world_shape *trunk,
                                   const struct step_sorts *sorts)
{
    const struct scenario *scenario = trunk->scenario;
    struct tree_node *root = tree_copy(scenario->source);
    g_autoptr(GArray) futures = g_array_new(FALSE, FALSE, sizeof(struct future));
    struct sketch sketch = {.shape = trunk,
                            .shortens = setting(swarm->fixed, "duration") == NULL,
                            .faults = section_of(root, "faults", TREE_LIST),
                            .futures = futures};
    guint entries = sketch.faults->items->len;
    stream_seed(&sketch.rng, scenario->seed, DRAW_PICK, path_below(0, "futures", 0));
    sketch.risks = 1 + rng_below(&sketch.rng, (1U << (scenario->consumer_count > 0 ? RISK_KINDS : RISK_MEMBER)) - 1);
    g_autoptr(GArray) moments = moments_generate(&sketch, sorts);
    for (guint i = 0; i < moments->len * FUTURES_EACH; i++)
        future_add(&sketch, &g_array_index(moments, struct step_sort, i / FUTURES_EACH));
    for (guint i = 0; i < futures->len; i++) /* an entry such as `chaos` stands for several faults */
        g_array_index(futures, struct future, i).branch.first += scenario->fault_count - entries;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *stem = futures->len > 0 ? scenario_load_bare(swarm->file, root, swarm->sets, &problems) : NULL;
    if (stem == NULL) {
        tree_free(root);
        return NULL;
    }
    stem->source = root;
    const struct branches branches = {swarm, scenario, stem, g_steal_pointer(&futures)};
    return g_memdup2(&branches, sizeof branches);
}

void branches_free(struct branches *branches)
{
    if (branches == NULL)
        return;
    scenario_free(branches->stem);
    g_array_unref(branches->futures);
    g_free(branches);
}

/* Adds the entry of a fault of the stem to the list of a future. */
static void entry_add(struct tree_node *list, const struct scenario *stem, uint32_t number, int64_t load_ns)
{
    const struct scenario_fault *fault = &stem->faults[number];
    if (number > 0 && stem->faults[number - 1].entry == fault->entry)
        return;
    struct tree_node *entry = tree_copy(tree_get(stem->source, "faults")->items->pdata[fault->entry]);
    if (fault->entry != list->items->len && tree_get(entry, "name") == NULL)
        text_put(entry, "name", fault_name(fault));
    if (fault->until_ns > load_ns)
        tree_remove(entry, "until");
    g_ptr_array_add(list->items, entry);
}

struct scenario *future_scenario(const struct branches *branches, guint number)
{
    struct run_branch branch = g_array_index(branches->futures, struct future, number).branch;
    const struct scenario *stem = branches->stem;
    struct tree_node *root = tree_copy(stem->source), *list = tree_collection(TREE_LIST, root->at);
    for (uint32_t i = 0; i < stem->fault_count; i++)
        if (i < branches->trunk->fault_count ? !fault_is_after(&stem->faults[i], branch.load_ns)
                                             : i - branch.first < branch.count)
            entry_add(list, stem, i, branch.load_ns);
    tree_put(root, "faults", list);
    if (branch.load_ns < stem->duration_ns)
        text_put(root, "duration", duration_text(branch.load_ns));
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_tree(branches->swarm->file, root, branches->swarm->sets, &problems);
    if (scenario != NULL)
        scenario->source = root;
    else
        tree_free(root);
    return scenario;
}
