/* The key `model`: the protocol that the nodes run. The broker uses all keys. The facts of another model can rule out
 * consumers, or fix the settings of the queues as in a replicated journal: all nodes keep all lines, and a majority has
 * each line on disk before its confirm. */
#include "models/contract/contract.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/load_model_program.h"
#include "sim/scenario/tables.h"

static const struct {
    enum key_place place;
    const char *key; /* NULL: all keys */
    const char *why;  /* for the journal */
    const char *deed; /* for another model, after its name */
} unused_by_journal[] = {
    {IN_CLUSTER, "partition-handling", "a journal always needs a majority of the nodes", "handles partitions itself"},
    {IN_QUEUE, NULL, "a journal is on all nodes, and each line on the disks of a majority before its confirm",
     "does not read the settings of queues"},
    {IN_PRODUCER, "persistent", "a journal writes all lines to disk", "treats all messages as persistent"},
    {IN_PRODUCER, "ttl", "a journal keeps all lines", "lets no message expire"},
};

/* Defaults are not noted. With another model, a key has an effect, so a variant can need it. */
static void unused_note(struct loading *loading, enum key_place place, const struct tree_node *map)
{
    const struct model *model = &scenario_tables.models[loading->scenario->model];
    bool fixed = model->facts.fixed_queues, named = fixed && model->name && !g_str_equal(model->name, "journal");
    for (guint i = 0; map && map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i), *value = g_ptr_array_index(map->items, i + 1);
        const struct key *key = key_find(place, name->text);
        bool fallback = key && value->kind == TREE_TEXT && g_strcmp0(value->text, key->fallback) == 0;
        for (size_t row = 0; key && !fallback && row < G_N_ELEMENTS(unused_by_journal); row++)
            if (unused_by_journal[row].place == place &&
                (!unused_by_journal[row].key || g_str_equal(unused_by_journal[row].key, key->name))) {
                g_autofree char *why =
                    named ? g_strdup_printf("the model '%s' %s", model->name, unused_by_journal[row].deed)
                          : g_strdup(unused_by_journal[row].why);
                problem_note(&loading->problems, value->at, fixed, "'%s' has no effect: %s", key->name, why);
            }
    }
}

static void unused_note_named(struct loading *loading, enum key_place place, const struct tree_node *named)
{
    for (guint i = 0; named && named->kind == TREE_MAP && i < named->items->len; i += 2)
        unused_note(loading, place, g_ptr_array_index(named->items, i + 1));
}

static void journal_producers(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        scenario->producers[i].persistent = true;
        if (scenario->producers[i].routing_key)
            problem_add(&loading->problems, tree_key(root, "producers")->at,
                        "the journal does not route messages: write 'queue' instead of 'routing-key' for producer '%s'",
                        scenario->producers[i].name);
    }
}

static void journal_queue(const struct scenario *scenario, struct scenario_queue *queue)
{
    const struct program *program = scenario_tables.models[scenario->model].program;
    g_free(queue->dead_letter_key);
    *queue = (struct scenario_queue){
        .name = queue->name,
        .durable = true,
        .fsync = FSYNC_EACH,
        .replication = REPLICATION_PASSIVE,
        .confirm_after = program && !program->confirms_after_majority ? CONFIRM_AFTER_PRIMARY : CONFIRM_AFTER_MAJORITY,
        .catch_up = true,
        .replicas = nodes_below(scenario->node_count),
    };
}

static const char *function_missing(const struct model *model)
{
    bool steps = model->step || model->program;
    return !model->block_bytes  ? "block_bytes"
           : !model->init       ? "init"
           : !steps             ? "step"
           : !model->queue_view ? "queue_view"
                                : NULL;
}

static bool queues_stay_on_their_nodes(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].replication != REPLICATION_NONE)
            return false;
    return scenario->node_count > 1;
}

/* Compares the scenario with the row of a model other than the broker. */
static void row_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const struct model *model = &scenario_tables.models[scenario->model];
    const struct tree_node *word = tree_get(root, "model");
    if (function_missing(model))
        problem_add(&loading->problems, word->at, "the row of '%s' in sim/world/models.c lacks the function .%s",
                    word->text, function_missing(model));
    if (scenario->node_count > MODEL_NODES_MAX)
        problem_add(&loading->problems, word->at,
                    "the model '%s' can have at most %d nodes: lower cluster.nodes, or use 'model: broker'", word->text,
                    MODEL_NODES_MAX);
    if (model->facts.keeps_messages && scenario->consumer_count > 0)
        problem_add(&loading->problems, tree_key(root, "consumers")->at,
                    "the model '%s' has no consumers: remove them, or use 'model: broker'", word->text);
    if (!model->facts.fixed_queues && queues_stay_on_their_nodes(scenario))
        problem_note(&loading->problems, word->at, true,
                     "no queue is replicated, so each one is on a single node: set 'replication', or "
                     ".facts.fixed_queues in the row of '%s' in sim/world/models.c",
                     word->text);
}

void damage_check(struct loading *loading, struct place at)
{
    const struct model *model = &scenario_tables.models[loading->scenario->model];
    if (!model->facts.finds_damage)
        problem_add(&loading->problems, at,
                    "the model '%s' does not handle a damaged log: use 'disk: wipe' with 'kill', or 'model: broker'",
                    model->name);
}

void load_model(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    if (!loading->bare) {
        unused_note(loading, IN_CLUSTER, tree_get(root, "cluster"));
        unused_note_named(loading, IN_QUEUE, tree_get(root, "queues"));
        unused_note_named(loading, IN_PRODUCER, tree_get(root, "producers"));
    }
    load_model_program(loading, root);
    if (scenario->model != MODEL_BROKER)
        row_check(loading, root);
    if (!scenario_tables.models[scenario->model].facts.fixed_queues)
        return;
    journal_producers(loading, root);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        journal_queue(scenario, &scenario->queues[i]);
}
