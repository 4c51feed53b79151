/* Groups equal queues into kinds, so that `crashq audit` simulates each kind once. The algorithm is colour
 * refinement. A queue begins with a number for its own settings and its consumers. Each round then joins this number
 * with those of its neighbours, until no kind splits. */
#include "commands/deployment/audit/trials/queue_kinds.h"

#include <string.h>

enum { ROUNDS_MAX = 4 }; /* queues that are farther apart do not affect each other in an audit */

#define ROUTING_KEYS " queue exchange routing-key headers "
#define TRAFFIC_KEYS " rate rate-unit rate-column every arrivals closed-loop messages service count "

/* ---- the neighbours of queues ---- */

struct graph {
    const struct scenario *scenario;
    GArray **targets;                     /* by producer: queues */
    GArray **producers, **sinks, **roots; /* by queue: its producers; where its dead letters go, and come from */
};

static GArray **lists_new(uint32_t count)
{
    GArray **lists = g_new0(GArray *, count + 1);
    for (uint32_t i = 0; i < count; i++)
        lists[i] = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    return lists;
}

static void lists_free(GArray **lists)
{
    for (GArray **list = lists; *list != NULL; list++)
        g_array_unref(*list);
    g_free(lists);
}

static uint32_t item(const GArray *list, guint index)
{
    return g_array_index(list, uint32_t, index);
}

static void link_add(GArray **forward, GArray **back, uint32_t from, uint32_t to)
{
    g_array_append_val(forward[from], to);
    g_array_append_val(back[to], from);
}

static struct graph graph_new(const struct scenario *scenario)
{
    struct graph graph = {scenario, lists_new(scenario->producer_count), lists_new(scenario->queue_count),
                          lists_new(scenario->queue_count), lists_new(scenario->queue_count)};
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->queue < scenario->queue_count)
            link_add(graph.targets, graph.producers, i, producer->queue);
        for (uint32_t further = 0; further < producer->further_count; further++)
            link_add(graph.targets, graph.producers, i, producer->further[further]);
    }
    for (uint32_t i = 0; i < scenario->turn_count; i++)
        for (uint32_t target = 0; target < scenario->turns[i].target_count; target++)
            link_add(graph.sinks, graph.roots, scenario->turns[i].queue, scenario->turns[i].targets[target]);
    return graph;
}

static void graph_clear(struct graph *graph)
{
    lists_free(graph->targets);
    lists_free(graph->producers);
    lists_free(graph->sinks);
    lists_free(graph->roots);
}

/* ---- texts that are equal for equal things ---- */

static gint texts_compare(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static gint numbers_compare(gconstpointer a, gconstpointer b)
{
    return (*(const uint32_t *)a > *(const uint32_t *)b) - (*(const uint32_t *)a < *(const uint32_t *)b);
}

/* `ignored`: " key key ", at any depth. */
static void settings_append(GString *text, const struct tree_node *node, const char *ignored)
{
    if (node == NULL || tree_null(node))
        return;
    if (node->kind == TREE_TEXT)
        g_string_append_printf(text, "%zu:%s", strlen(node->text), node->text);
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        settings_append(g_string_append_c(text, ','), node->items->pdata[i], ignored);
    g_autoptr(GPtrArray) keys = g_ptr_array_new();
    for (guint i = 0; node->kind == TREE_MAP && i < node->items->len; i += 2)
        g_ptr_array_add(keys, ((struct tree_node *)node->items->pdata[i])->text);
    g_ptr_array_sort(keys, texts_compare);
    for (guint i = 0; i < keys->len; i++) {
        g_autofree char *word = g_strconcat(" ", keys->pdata[i], " ", NULL);
        if (strstr(ignored, word) != NULL)
            continue;
        settings_append(g_string_append(text, word), tree_get(node, keys->pdata[i]), ignored);
        g_string_append_c(text, ';');
    }
}

/* Appends the colours of a list in ascending order; each only once, unless their number `counts`. */
static void colours_append(GString *text, const GArray *list, const uint32_t *colours, bool counts)
{
    g_autoptr(GArray) sorted = g_array_sized_new(FALSE, FALSE, sizeof(uint32_t), list->len);
    for (guint i = 0; i < list->len; i++)
        g_array_append_val(sorted, colours[item(list, i)]);
    g_array_sort(sorted, numbers_compare);
    g_string_append_c(text, '|');
    for (guint i = 0; i < sorted->len; i++)
        if (counts || i == 0 || item(sorted, i) != item(sorted, i - 1))
            g_string_append_printf(text, " %u", item(sorted, i));
}

static GHashTable *palette_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
}

/* Texts are numbered in the order of their first use. Empties `text`. */
static uint32_t colour_take(GHashTable *palette, GString *text)
{
    const uint32_t *known = g_hash_table_lookup(palette, text->str);
    uint32_t colour = known != NULL ? *known : g_hash_table_size(palette);
    if (known == NULL)
        g_hash_table_insert(palette, g_strdup(text->str), g_memdup2(&colour, sizeof colour));
    g_string_truncate(text, 0);
    return colour;
}

/* ---- the kinds ---- */

static const struct tree_node *entry_of(const struct tree_node *tree, const char *section, const char *name)
{
    const struct tree_node *entries = tree_get(tree, section);
    return entries != NULL ? tree_get(entries, name) : NULL;
}

/* The node of a queue follows from its position, and matters to a client that names its own node. */
static bool positions_matter(const struct scenario *scenario, const struct tree_node *tree)
{
    bool pinned = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        pinned |= !scenario->producers[i].access.balanced && tree_get(tree_entry(tree, "producers", i), "connect");
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        pinned |= !scenario->consumers[i].access.balanced && tree_get(tree_entry(tree, "consumers", i), "connect");
    return pinned && scenario->node_count > 1 && scenario->placement == 0;
}

static void colours_begin(struct kinds *kinds, const struct graph *graph, const struct tree_node *tree,
                          const guint64 *marks)
{
    const struct scenario *scenario = graph->scenario;
    const char *ignored = kinds->loose ? ROUTING_KEYS TRAFFIC_KEYS : ROUTING_KEYS;
    g_autoptr(GHashTable) of_clients = palette_new(), of_queues = palette_new();
    g_autoptr(GString) text = g_string_new(NULL);
    g_autofree uint32_t *colours = g_new(uint32_t, scenario->consumer_count + 1);
    GArray **consumers = lists_new(scenario->queue_count);
    bool positions = positions_matter(scenario, tree);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        settings_append(text, entry_of(tree, "producers", scenario->producers[i].name), ignored);
        kinds->producers[i] = colour_take(of_clients, text);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        settings_append(text, entry_of(tree, "consumers", scenario->consumers[i].name), ignored);
        g_string_append(text, scenario->consumers[i].count > 1 ? " several" : "");
        colours[i] = colour_take(of_clients, text);
        g_array_append_val(consumers[scenario->consumers[i].queue], i);
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        /* The audit adds its producer later, so the way of its dead letters is not known yet. */
        bool unknown =
            scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE && graph->producers[queue]->len == 0;
        g_string_printf(text, "%" G_GUINT64_FORMAT " %u ", marks != NULL ? marks[queue] : 0,
                        positions || unknown ? queue + 1 : 0);
        settings_append(text, entry_of(tree, "queues", scenario->queues[queue].name), ROUTING_KEYS);
        colours_append(text, consumers[queue], colours, true);
        kinds->of[queue] = colour_take(of_queues, text);
    }
    kinds->count = g_hash_table_size(of_queues);
    lists_free(consumers);
}

/* False: no kind has split. */
static bool colours_refine(struct kinds *kinds, const struct graph *graph)
{
    const struct scenario *scenario = graph->scenario;
    g_autoptr(GHashTable) of_producers = palette_new(), of_queues = palette_new();
    g_autoptr(GString) text = g_string_new(NULL);
    g_autofree uint32_t *before = g_memdup2(kinds->of, scenario->queue_count * sizeof *before);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        g_string_printf(text, "%u", kinds->producers[i]);
        colours_append(text, graph->targets[i], before, false);
        kinds->producers[i] = colour_take(of_producers, text);
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        g_string_printf(text, "%u", before[queue]);
        colours_append(text, graph->producers[queue], kinds->producers, !kinds->examples && !kinds->loose);
        colours_append(text, graph->sinks[queue], before, false);
        colours_append(text, graph->roots[queue], before, false);
        kinds->of[queue] = colour_take(of_queues, text);
    }
    bool split = g_hash_table_size(of_queues) > kinds->count;
    kinds->count = g_hash_table_size(of_queues);
    return split;
}

static void colours_find(struct kinds *kinds, const struct graph *graph, const struct tree_node *tree,
                         const guint64 *marks)
{
    colours_begin(kinds, graph, tree, marks);
    for (unsigned round = 0; round < ROUNDS_MAX; round++)
        if (!colours_refine(kinds, graph))
            break;
}

static double rate_of(const struct graph *graph, uint32_t queue)
{
    double rate = 0;
    for (guint i = 0; i < graph->producers[queue]->len; i++) {
        const struct scenario_producer *producer = &graph->scenario->producers[item(graph->producers[queue], i)];
        rate += producer->count / (double)MAX(variate_mean(&producer->interval), 1);
    }
    return rate;
}

static void models_choose(struct kinds *kinds, const struct graph *graph)
{
    g_autofree double *highest = g_new0(double, kinds->count);
    kinds->model = g_new0(uint32_t, kinds->count);
    kinds->members = lists_new(kinds->count);
    for (uint32_t queue = 0; queue < graph->scenario->queue_count; queue++) {
        uint32_t kind = kinds->of[queue];
        double rate = kinds->loose ? rate_of(graph, queue) : 0;
        if (kinds->members[kind]->len > 0 && rate <= highest[kind]) {
            g_array_append_val(kinds->members[kind], queue);
            continue;
        }
        g_array_prepend_val(kinds->members[kind], queue);
        kinds->model[kind] = queue;
        highest[kind] = rate;
    }
}

struct kinds *kinds_new(const struct scenario *scenario, const struct tree_node *tree, const guint64 *marks,
                        bool examples)
{
    struct graph graph = graph_new(scenario);
    struct kinds *kinds = g_new(struct kinds, 1);
    *kinds = (struct kinds){.of = g_new(uint32_t, scenario->queue_count),
                            .producers = g_new(uint32_t, scenario->producer_count),
                            .examples = examples};
    colours_find(kinds, &graph, tree, marks);
    uint32_t exact = kinds->count;
    if (exact > KINDS_EXACT_MAX) {
        kinds->loose = true;
        colours_find(kinds, &graph, tree, marks);
        kinds->loose = kinds->count < exact;
    }
    models_choose(kinds, &graph);
    graph_clear(&graph);
    return kinds;
}

void kinds_free(struct kinds *kinds)
{
    lists_free(kinds->members);
    g_free(kinds->of);
    g_free(kinds->model);
    g_free(kinds->producers);
    g_free(kinds);
}

/* ---- the reduced scenario ---- */

struct sample {
    const struct kinds *kinds;
    struct graph graph;
    bool *queues, *producers; /* kept */
    GArray *order;            /* the kept queues */
};

static void queue_keep(struct sample *sample, uint32_t queue)
{
    if (!sample->queues[queue])
        g_array_append_val(sample->order, queue);
    sample->queues[queue] = true;
}

/* One queue of each kind in the list. */
static void kinds_keep(struct sample *sample, const GArray *queues)
{
    g_autofree bool *covered = g_new0(bool, sample->kinds->count);
    for (guint i = 0; i < queues->len; i++)
        covered[sample->kinds->of[item(queues, i)]] |= sample->queues[item(queues, i)];
    for (guint i = 0; i < queues->len; i++) {
        if (!covered[sample->kinds->of[item(queues, i)]])
            queue_keep(sample, item(queues, i));
        covered[sample->kinds->of[item(queues, i)]] = true;
    }
}

static bool enters_only_kept(const struct sample *sample, uint32_t producer)
{
    const GArray *targets = sample->graph.targets[producer];
    for (guint i = 0; i < targets->len; i++)
        if (!sample->queues[item(targets, i)])
            return false;
    return true;
}

/* One of each colour. Those that need no further queue come first, and all of these stay if they are the user's. */
static void producers_keep(struct sample *sample, const GArray *producers)
{
    const uint32_t *colours = sample->kinds->producers;
    g_autofree bool *covered = g_new0(bool, sample->graph.scenario->producer_count);
    for (guint i = 0; i < producers->len; i++)
        covered[colours[item(producers, i)]] |= sample->producers[item(producers, i)];
    for (guint i = 0; i < 2 * producers->len; i++) {
        uint32_t producer = item(producers, i % producers->len);
        bool wanted = i >= producers->len ? !covered[colours[producer]]
                                          : (!covered[colours[producer]] || !sample->kinds->examples) &&
                                                enters_only_kept(sample, producer);
        if (!wanted)
            continue;
        covered[colours[producer]] = sample->producers[producer] = true;
        kinds_keep(sample, sample->graph.targets[producer]);
    }
}

/* For a queue whose producer comes later: all queues that its dead letters could reach. */
static void possible_sinks_keep(struct sample *sample, const struct scenario_queue *queue)
{
    const struct scenario *scenario = sample->graph.scenario;
    for (uint32_t i = 0; queue->dead_letter_exchange != SCENARIO_NO_EXCHANGE && i < scenario->binding_count; i++)
        if (!scenario->bindings[i].to_exchange)
            queue_keep(sample, scenario->bindings[i].to);
    for (uint32_t i = 0; queue->dead_letter_key != NULL && i < scenario->queue_count; i++)
        if (g_str_equal(scenario->queues[i].name, queue->dead_letter_key))
            queue_keep(sample, i);
}

static void sample_choose(struct sample *sample)
{
    const struct scenario *scenario = sample->graph.scenario;
    for (uint32_t kind = 0; kind < sample->kinds->count; kind++)
        queue_keep(sample, sample->kinds->model[kind]);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        sample->producers[i] = sample->graph.targets[i]->len == 0; /* the audit warns of it */
    for (guint i = 0; i < sample->order->len; i++) {
        uint32_t queue = item(sample->order, i);
        producers_keep(sample, sample->graph.producers[queue]);
        kinds_keep(sample, sample->graph.sinks[queue]);
        if (scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE && sample->graph.producers[queue]->len == 0)
            possible_sinks_keep(sample, &scenario->queues[queue]);
    }
}

/* `kept`: by the position of an entry, which is the same in the scenario. */
static void section_reduce(struct tree_node *tree, const char *section, const bool *kept)
{
    const struct tree_node *all = tree_get(tree, section);
    if (all == NULL || all->kind == TREE_TEXT)
        return;
    struct tree_node *some = tree_collection(all->kind, all->at);
    for (guint i = 0; all->kind == TREE_LIST && i < all->items->len; i++)
        if (kept[i])
            g_ptr_array_add(some->items, tree_copy(all->items->pdata[i]));
    for (guint i = 0; all->kind == TREE_MAP && i < all->items->len; i += 2)
        if (kept[i / 2])
            tree_put(some, ((struct tree_node *)all->items->pdata[i])->text, tree_copy(all->items->pdata[i + 1]));
    tree_put(tree, section, some);
}

bool kinds_reduce(struct tree_node *tree, const struct scenario *scenario, const struct kinds *kinds)
{
    if (kinds->count == scenario->queue_count && !kinds->examples)
        return false;
    g_autofree bool *queues = g_new0(bool, scenario->queue_count);
    g_autofree bool *producers = g_new0(bool, scenario->producer_count);
    g_autofree bool *consumers = g_new0(bool, scenario->consumer_count);
    g_autofree bool *bindings = g_new0(bool, scenario->binding_count);
    g_autoptr(GArray) order = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    struct sample sample = {kinds, graph_new(scenario), queues, producers, order};
    sample_choose(&sample);
    graph_clear(&sample.graph);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        consumers[i] = queues[scenario->consumers[i].queue];
    for (uint32_t i = 0; i < scenario->binding_count; i++)
        bindings[i] = scenario->bindings[i].to_exchange || queues[scenario->bindings[i].to];
    section_reduce(tree, "queues", queues);
    section_reduce(tree, "producers", producers);
    section_reduce(tree, "consumers", consumers);
    section_reduce(tree, "bindings", bindings);
    return true;
}
