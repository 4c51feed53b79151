/* See partition_groups.h. */
#include "sim/scenario/sections/partition_groups.h"

#include "models/base/bits.h"
#include "sim/scenario/keys/ignored.h"

/* The nodes that a group names. Sets *ret_follows for a role, a zone or `all`, which follow the size of the cluster. */
static node_set group_nodes(const struct scenario_group *group, bool *ret_follows)
{
    node_set nodes = 0;
    for (const struct scenario_selector *member = group->members; member < group->members + group->count; member++)
        if (member->kind == SELECT_NODES && member->zone == 0)
            nodes |= member->nodes;
        else
            *ret_follows |= !selector_is_client(member) || member->zone != 0;
    return nodes;
}

static node_set nodes_left_out(const struct scenario *scenario, const struct scenario_fault *fault,
                               uint32_t *ret_largest)
{
    node_set left_out = nodes_below(scenario->node_count);
    uint32_t sides = 0, most = 0;
    bool follows = false;
    for (uint32_t i = 0; i < fault->group_count; i++) {
        node_set nodes = group_nodes(&fault->groups[i], &follows);
        left_out &= ~nodes;
        sides += nodes != 0;
        if (bits_count(nodes) >= most) {
            most = bits_count(nodes);
            *ret_largest = i;
        }
    }
    return follows || sides < 2 ? 0 : left_out;
}

node_set scenario_nodes_left_out(const struct scenario *scenario)
{
    node_set left_out = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        left_out |= nodes_left_out(scenario, &scenario->faults[i], &(uint32_t){0});
    return left_out;
}

/* The corrected groups: the largest one gets `all` and comes last, because a node belongs to the first group that lists
 * it. */
static char *groups_completed(const struct tree_node *groups, uint32_t largest)
{
    struct tree_node *copy = tree_copy(groups), *last = g_ptr_array_steal_index(copy->items, largest);
    if (last->kind != TREE_LIST) {
        struct tree_node *list = tree_collection(TREE_LIST, last->at);
        g_ptr_array_add(list->items, last);
        last = list;
    }
    g_ptr_array_add(last->items, tree_text("all", last->at));
    g_ptr_array_add(copy->items, last);
    char *text = tree_inline(copy);
    tree_free(copy);
    return text;
}

void partition_check(struct loading *loading, const struct tree_node *root, const struct tree_node *groups,
                     const struct scenario_fault *fault)
{
    const struct tree_node *nodes = tree_get(tree_get(root, "cluster"), "nodes");
    uint32_t largest = 0;
    node_set left_out = nodes_left_out(loading->scenario, fault, &largest);
    if (left_out == 0 || !(place_is_users(loading, groups->at) || (nodes && place_is_users(loading, nodes->at))))
        return;
    g_autofree char *message =
        g_strdup_printf("this partition leaves out %s, which would still reach every group: end the last group with "
                        "'all' for the remaining nodes. To cut only some links, use 'cut'",
                        loading->scenario->nodes[nodes_first(left_out)].name);
    const char *variant = loading->problems.variant;
    if (variant != NULL && (!loading->ignored->runs_variants || loading->unselected)) { /* the others can still run */
        problem_note(&loading->problems, groups->at, true, "in variant '%s', %s", variant, message);
        return;
    }
    g_autofree char *completed = groups_completed(groups, largest);
    problem_add(&loading->problems, groups->at, "%s", message);
    if (((const struct tree_node *)groups->items->pdata[groups->items->len - 1])->at.line == groups->at.line)
        problem_edit(&loading->problems, groups->at, NULL, completed);
}
