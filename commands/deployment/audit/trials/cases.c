/* Builds the scenarios (cases) with which `crashq audit` tests one failure: for each node that it can hit, with and
 * without a backlog. */
#include <math.h>
#include <string.h>

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/trials/trial.h"
#include "models/base/check.h"

static bool hits_one_node(const struct audit_failure *failure)
{
    return failure->reach == REACH_NODE || failure->reach == REACH_SPLIT;
}

/* The queues of a node share its log, so the fsync of one also saves the others. A real broker has separate files. */
static bool fsync_hides_losses(const struct audit_failure *failure, const struct scenario *scenario)
{
    uint32_t unsynced = 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        unsynced += queue_is_unsynced(scenario, queue);
    return g_str_equal(failure->action, "power-off") && unsynced > 0 && unsynced < scenario->queue_count;
}

/* A crash empties the whole log of a node that has a replicated queue in memory. So such queues and those in files
 * have separate cases. */
static bool is_mixed(const struct scenario *scenario)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (scenario->queues[queue].durable && !scenario->queues[queue].in_memory)
            return scenario_is_in_memory(scenario);
    return false;
}

bool case_shows(const struct audit_case *one, uint32_t queue)
{
    const struct scenario *scenario = one->trial->setup->scenario;
    return (!one->unsynced || queue_is_unsynced(scenario, queue)) &&
           (scenario->queues[queue].in_memory == one->memory || !is_mixed(scenario));
}

static char *case_file(const struct audit_case *one)
{
    const struct trial *trial = one->trial;
    GString *file = g_string_new(trial->failure->name);
    if (hits_one_node(trial->failure))
        g_string_append_printf(file, "-n%u", one->node + 1);
    g_string_append(file, one->unsynced ? "-unsynced" : one->backlog ? "-backlog" : "");
    g_string_append(file, one->memory ? "-memory" : "");
    g_string_append(file, trial->setup->label);
    return g_string_free(g_string_append(file, ".yaml"), FALSE);
}

static struct trial *trial_with_room(const struct audit_failure *failure, const struct setup *setup, guint cases)
{
    struct trial *trial = g_new(struct trial, 1);
    *trial = (struct trial){.failure = failure, .setup = setup, .sound = true};
    trial->cases = g_new(struct audit_case, cases);
    trial->cells = g_new(struct cell, setup->scenario->queue_count);
    for (uint32_t queue = 0; queue < setup->scenario->queue_count; queue++) {
        trial->cells[queue].confirm_s = NAN;
        for (enum harm harm = 0; harm < HARMS; harm++)
            trial->cells[queue].figures[harm] = (struct audit_figure){.value = NAN};
    }
    return trial;
}

static void case_add(struct trial *trial, uint32_t node, bool backlog, bool unsynced, bool memory)
{
    struct audit_case *one = &trial->cases[trial->case_count++];
    *one =
        (struct audit_case){.trial = trial, .node = node, .backlog = backlog, .unsynced = unsynced, .memory = memory};
    one->file = case_file(one);
}

struct trial *trial_new(const struct audit_failure *failure, const struct setup *setup)
{
    guint nodes = hits_one_node(failure) ? setup->scenario->node_count : 1;
    CHECK(nodes > 0);
    bool backlog = (failure->nature & (NATURE_CRASH | NATURE_SILENCE)) != 0;
    guint ways = fsync_hides_losses(failure, setup->scenario) ? 3 : backlog ? 2 : 1;
    guint in_memory = is_mixed(setup->scenario) ? MIN(ways, 2) * nodes : 0;
    struct trial *trial = trial_with_room(failure, setup, ways * nodes + in_memory);
    for (guint i = 0; i < ways * nodes; i++)
        case_add(trial, i % nodes, i >= nodes, i >= 2 * nodes, false);
    for (guint i = 0; i < in_memory; i++)
        case_add(trial, i % nodes, i >= nodes, false, true);
    return trial;
}

struct trial *trial_like(const struct audit_case *like, const struct setup *setup, uint32_t queue, enum harm harm)
{
    const struct scenario *scenario = setup->scenario;
    struct trial *trial = trial_with_room(like->trial->failure, setup, 1);
    bool memory = scenario->queues[queue].in_memory && is_mixed(scenario);
    bool unsynced = like->backlog && harm == HARM_LOST && !memory && queue_is_unsynced(scenario, queue) &&
                    fsync_hides_losses(trial->failure, scenario);
    case_add(trial, MIN(like->node, scenario->node_count - 1), like->backlog, unsynced, memory);
    return trial;
}

void trial_free(struct trial *trial)
{
    for (guint i = 0; i < trial->case_count; i++) {
        g_free(trial->cases[i].file);
        g_free(trial->cases[i].evidence);
        g_free(trial->cases[i].short_evidence);
        g_free(trial->cases[i].problem.text);
    }
    g_free(trial->cases);
    g_free(trial->cells);
    g_free(trial);
}

static void storage_unify(struct tree_node *tree, const struct scenario *scenario, bool memory)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        if (scenario->queues[i].in_memory == memory)
            continue;
        struct tree_node *queue = edit_map(edit_map(tree, "queues"), scenario->queues[i].name);
        edit_remove(queue, "fsync");
        tree_put(queue, "durable", edit_value("%s", memory ? "false" : "true"));
    }
}

struct tree_node *audit_case_tree(const struct audit_case *one)
{
    const struct setup *setup = one->trial->setup;
    struct tree_node *tree = tree_copy(setup->tree);
    g_autofree char *name = g_strndup(one->file, strlen(one->file) - strlen(".yaml"));
    tree_put(tree, "name", tree_text(name, (struct place){0}));
    tree_put(tree, "description", tree_text(one->trial->failure->description, (struct place){0}));
    audit_failure_put(one->trial->failure, tree, setup->scenario, one->node, one->backlog);
    if (is_mixed(setup->scenario))
        storage_unify(tree, setup->scenario, one->memory);
    for (uint32_t queue = 0; one->unsynced && queue < setup->scenario->queue_count; queue++)
        if (!queue_is_unsynced(setup->scenario, queue))
            tree_put(edit_map(edit_map(tree, "queues"), setup->scenario->queues[queue].name), "fsync",
                     edit_value("never"));
    if (one->unsynced) /* the loss happens at once, at about 10 s */
        tree_put(tree, "duration", edit_value("12s"));
    return tree;
}
