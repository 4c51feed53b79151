/* Checks each replicated queue of a scenario alone, with one fault. The states of several queues multiply, although
 * most failures need only one of them. A queue that fails alone replaces the scenario in the check. */
#include "commands/lab/check/check.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* Keeps the entries of a section that are this queue, or its clients. */
static void section_narrow(struct tree_node *root, const char *section, const char *queue)
{
    struct tree_node *map = tree_get(root, section);
    for (guint i = tree_count(map); i-- > 0;) {
        g_autofree char *name = g_strdup(tree_name_at(map, i));
        const char *own = g_str_equal(section, "queues") ? name : stored_tree_text(tree_value_at(map, i), "queue");
        if (!g_str_equal(own, queue))
            tree_remove(map, name);
    }
}

static struct scenario *tree_load_quietly(const char *file, const struct tree_node *root)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = tree_yaml(root);
    return scenario_load_bytes(file, text, strlen(text), NULL, &problems);
}

/* NULL: the queue cannot stand alone, for example because it sends dead letters to another one. */
static struct scenario *queue_alone(const struct scenario *whole, const char *queue)
{
    struct tree_node *root = scenario_written_tree(whole->source, whole);
    section_narrow(root, "queues", queue);
    section_narrow(root, "producers", queue);
    section_narrow(root, "consumers", queue);
    struct scenario *alone = tree_load_quietly(whole->file, root);
    if (alone == NULL) { /* a fault may name another queue, and the search has its own faults */
        tree_remove(root, "faults");
        alone = tree_load_quietly(whole->file, root);
    }
    tree_free(root);
    return alone;
}

/* The queues of a node share a log, so a stricter `fsync` of another queue protects this one, too. */
static bool is_protected_by_others(const struct scenario *scenario, uint32_t queue)
{
    const struct scenario_queue *own = &scenario->queues[queue];
    for (const struct scenario_queue *other = scenario->queues; other < scenario->queues + scenario->queue_count;
         other++)
        if (other->durable && other->fsync < own->fsync && (other->replicas & own->replicas) != 0)
            return true;
    return false;
}

struct checked *failing_queue_find(const struct checked *whole, const struct search_wishes *wishes)
{
    const struct scenario *scenario = whole->scenario;
    const struct tree_node *queues = tree_get(scenario->tree, "queues");
    if (tree_count(queues) < 2 || whole->shape->pair_count == 0 || whole->start != NULL ||
        scenario->check.faults != CHECK_IN_ROUNDS)
        return NULL;
    struct search_wishes brief = *wishes;
    brief.only_rounds = true;
    brief.faults = 1;
    brief.prints_rounds = false;
    for (guint i = 0; i < tree_count(queues) && !cli_interrupted(); i++) {
        if (is_protected_by_others(scenario, i))
            continue;
        struct scenario *alone = queue_alone(scenario, tree_name_at(queues, i));
        g_autoptr(checked_t) checked = alone != NULL ? checked_new(alone) : NULL;
        if (checked == NULL)
            continue;
        checked_search(checked, &brief);
        if (checked->result.verdict == CHECK_VIOLATION) {
            check_result_clear(&checked->result);
            checked->is_one_queue = true;
            return g_steal_pointer(&checked);
        }
    }
    return NULL;
}
