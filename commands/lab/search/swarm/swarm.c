/* Generates a random scenario for `crashq hunt --swarm` as a YAML tree, and loads it. If the loader refuses
 * random values, only those are drawn again. If it refuses a value that the user has fixed, such as `kill: n5` with
 * three nodes, everything is drawn again. */
#include "commands/lab/search/swarm/swarm.h"

#include <string.h>

#include "commands/lab/search/swarm/generator.h"
#include "models/base/digest.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"
#include "sim/world/shape/shape.h"

enum {
    ATTEMPTS_MAX = 1000,
    REPAIRS_MAX = 8,  /* in one attempt */
    REFUSALS_MAX = 2, /* of one decision */
    GENERATED_LINES_FROM = 1 << 30,
    DRAIN_S_MAX = 200,
    EVENTS_SPARE = 5000000,
    EVENTS_PER_MESSAGE = 1000,
};

uint64_t path_below(uint64_t path, const char *name, uint32_t number)
{
    return digest_u64(digest_bytes(name, strlen(name), path).low, number);
}

struct place generator_place(uint64_t path)
{
    return (struct place){.line = GENERATED_LINES_FROM + (uint32_t)(path % GENERATED_LINES_FROM), .column = 1};
}

bool value_is_fixed(const struct tree_node *value)
{
    return value != NULL && value->at.line < GENERATED_LINES_FROM;
}

static uint32_t refusals(const struct generator *generator, uint64_t path)
{
    uint32_t count = 0;
    for (guint i = 0; i < generator->refused->len; i++)
        count += g_array_index(generator->refused, uint32_t, i) == generator_place(path).line;
    return count;
}

bool generator_gave_up(const struct generator *generator, uint64_t path)
{
    return refusals(generator, path) >= REFUSALS_MAX;
}

struct stream generator_rng(const struct generator *generator, uint64_t path)
{
    struct stream rng;
    uint64_t again = (uint64_t)generator->attempt << 32 | refusals(generator, path);
    stream_seed(&rng, recipe_decider(generator->recipe, path), DRAW_PICK, digest_u64(path, again));
    return rng;
}

/* Moves the problems of drawn values to `refused`. False: there is none. */
static bool problems_learn(struct generator *generator, GPtrArray *problems)
{
    guint before = generator->refused->len;
    for (guint i = problems->len; i-- > 0;) {
        const struct scenario_problem *problem = problems->pdata[i];
        if (problem->line < GENERATED_LINES_FROM)
            continue;
        g_array_append_val(generator->refused, problem->line);
        g_ptr_array_remove_index(problems, i);
    }
    return generator->refused->len > before;
}

/* The oracle judges liveness only after the time that recovery may take, and each dead node can delay a client. So a
 * drawn drain grows with that time. A group gets even more patience, which begins with the first calm review. */
static void drain_extend(struct tree_node *root, struct scenario *scenario)
{
    const struct tree_node *length = setting(setting(root, "drain"), "for");
    if (length == NULL || value_is_fixed(length))
        return;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    int64_t down = scenario->heal ? 0 : (scenario->node_count - 1) / 2;
    int64_t recovery_s = shape->recovery_ns / NS_PER_S + 1, needed_s = recovery_s * (1 + down) * 5 / 2;
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++)
        if (shape->queue[queue].topic.role == TOPIC_GROUP)
            needed_s = MAX(needed_s, shape->queue[queue].topic.patience_ns / NS_PER_S + 2 * recovery_s);
    needed_s = MIN(needed_s, DRAIN_S_MAX);
    shape_free(shape);
    if (needed_s * NS_PER_S <= scenario->drain_ns)
        return;
    scenario->drain_ns = needed_s * NS_PER_S;
    g_autofree char *text = duration_text(scenario->drain_ns);
    tree_put(tree_get(root, "drain"), "for", tree_text(text, length->at));
}

/* *fewest keeps the shortest list of problems of fixed keys, because a longer one has problems that a better draw
 * avoids. */
static struct scenario *attempt_generate(const struct swarm *swarm, struct generator *generator, GPtrArray **fewest)
{
    for (uint32_t repairs = 0; repairs <= REPAIRS_MAX; repairs++) {
        g_autoptr(GPtrArray) problems = NULL;
        generator->root = tree_copy(swarm->fixed);
        if (generator->root->kind == TREE_MAP)
            keys_generate(generator, IN_SCENARIO, generator->root, 0);
        sites_generate(generator);
        zones_generate(generator);
        large_cluster_generate(generator);
        struct scenario *scenario = scenario_load_bare(swarm->file, generator->root, swarm->sets, &problems);
        if (scenario != NULL)
            drain_extend(generator->root, scenario);
        if (scenario != NULL && !generator->bare) {
            scenario_free(scenario);
            g_ptr_array_unref(problems);
            scenario = scenario_load_tree(swarm->file, generator->root, swarm->sets, &problems);
        }
        if (scenario != NULL) {
            scenario->source = generator->root;
            return scenario;
        }
        tree_free(generator->root);
        if (problems_learn(generator, problems) && problems->len == 0)
            continue;
        if ((*fewest)->len == 0 || problems->len < (*fewest)->len) {
            g_ptr_array_unref(*fewest);
            *fewest = g_steal_pointer(&problems);
        }
        break;
    }
    return NULL;
}

static struct scenario *attempts_generate(const struct swarm *swarm, struct generator generator,
                                          GPtrArray **ret_problems)
{
    g_autoptr(GPtrArray) fewest = g_ptr_array_new();
    for (uint32_t attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        g_autoptr(GArray) refused = g_array_new(FALSE, FALSE, sizeof(uint32_t));
        generator.attempt = attempt;
        generator.refused = refused;
        generator.theme = theme_generate(&generator);
        struct scenario *scenario = attempt_generate(swarm, &generator, &fewest);
        if (scenario != NULL)
            return scenario;
    }
    if (ret_problems != NULL)
        *ret_problems = g_steal_pointer(&fewest);
    return NULL;
}

static struct scenario *seeded_generate(const struct swarm *swarm, struct generator generator)
{
    const struct recipe *recipe = generator.recipe;
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, recipe->seeds[recipe->count - 1]);
    struct tree_node *fixed = tree_copy(swarm->fixed);
    tree_put(fixed, "seed", tree_text(seed, fixed->at));
    const struct swarm seeded = {.fixed = fixed, .file = swarm->file, .sets = swarm->sets};
    struct scenario *scenario = attempts_generate(&seeded, generator, NULL);
    tree_free(fixed);
    return scenario;
}

struct scenario *swarm_generate(const struct swarm *swarm, const struct recipe *recipe)
{
    return seeded_generate(swarm, (struct generator){.recipe = recipe});
}

struct scenario *swarm_generate_bare(const struct swarm *swarm, const struct recipe *recipe)
{
    return seeded_generate(swarm, (struct generator){.recipe = recipe, .bare = true});
}

struct scenario *swarm_generate_check(const struct swarm *swarm, uint64_t seed)
{
    const struct recipe recipe = recipe_of_seed(seed);
    return seeded_generate(swarm, (struct generator){.recipe = &recipe, .check = true});
}

bool swarm_generates_faults(const struct swarm *swarm)
{
    return setting(swarm->fixed, "faults") == NULL;
}

struct scenario *swarm_sample(const struct swarm *swarm, GPtrArray **ret_problems)
{
    const struct recipe recipe = recipe_of_seed(1);
    return attempts_generate(swarm, (struct generator){.recipe = &recipe}, ret_problems);
}

static double producer_messages(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->messages > 0)
        return (double)producer->messages;
    if (producer->arrivals == ARRIVALS_TRACE)
        return (double)producer->trace_count;
    int64_t interval_ns = variate_mean(&producer->interval); /* 0 in a closed loop */
    return (double)scenario->duration_ns / (double)MAX(interval_ns, NS_PER_US);
}

uint64_t swarm_events_max(const struct scenario *scenario)
{
    int64_t minutes = scenario->duration_ns / (60 * NS_PER_S);
    double events = EVENTS_SPARE * (double)(1 + minutes);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        events += producer_messages(scenario, producer) * producer->count * EVENTS_PER_MESSAGE;
    }
    return (uint64_t)MIN(events, 1e18);
}
