/* Builds the scenarios (cases) with which `crashq audit` tests one failure: for each node that it can hit, with and
 * without a backlog. */
#include <math.h>
#include <string.h>

#include "models/base/check.h"
#include "real/brokers/audit/audit.h"
#include "real/brokers/audit/trial.h"

static bool hits_one_node(const struct standard_failure *failure)
{
    return failure->reach == REACH_NODE || failure->reach == REACH_SPLIT;
}

/* The queues of a node share its log, so the fsync of one also saves the others. A real broker has separate files. */
static bool fsync_hides_losses(const struct standard_failure *failure, const struct scenario *scenario)
{
    uint32_t unsynced = 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        unsynced += queue_is_unsynced(scenario, queue);
    return g_str_equal(failure->action, "power-off") && unsynced > 0 && unsynced < scenario->queue_count;
}

static char *case_file(const struct audit_case *one)
{
    const struct trial *trial = one->trial;
    GString *file = g_string_new(trial->failure->name);
    if (hits_one_node(trial->failure))
        g_string_append_printf(file, "-n%u", one->node + 1);
    g_string_append(file, one->unsynced ? "-unsynced" : one->backlog ? "-backlog" : "");
    g_string_append(file, trial->setup->label);
    return g_string_free(g_string_append(file, ".yaml"), FALSE);
}

static struct trial *trial_with_room(const struct standard_failure *failure, const struct setup *setup, guint cases)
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

static void case_add(struct trial *trial, uint32_t node, bool backlog, bool unsynced)
{
    struct audit_case *one = &trial->cases[trial->case_count++];
    *one = (struct audit_case){.trial = trial, .node = node, .backlog = backlog, .unsynced = unsynced};
    one->file = case_file(one);
}

struct trial *trial_new(const struct standard_failure *failure, const struct setup *setup)
{
    guint nodes = hits_one_node(failure) ? setup->scenario->node_count : 1;
    CHECK(nodes > 0);
    bool backlog = (failure->nature & (NATURE_CRASH | NATURE_SILENCE)) != 0;
    guint ways = fsync_hides_losses(failure, setup->scenario) ? 3 : backlog ? 2 : 1;
    struct trial *trial = trial_with_room(failure, setup, ways * nodes);
    for (guint i = 0; i < ways * nodes; i++)
        case_add(trial, i % nodes, i >= nodes, i >= 2 * nodes);
    return trial;
}

struct trial *trial_like(const struct audit_case *like, const struct setup *setup, uint32_t loser)
{
    const struct scenario *scenario = setup->scenario;
    struct trial *trial = trial_with_room(like->trial->failure, setup, 1);
    bool unsynced = like->backlog && loser < scenario->queue_count && queue_is_unsynced(scenario, loser) &&
                    fsync_hides_losses(trial->failure, scenario);
    case_add(trial, MIN(like->node, scenario->node_count - 1), like->backlog, unsynced);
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

struct tree_node *audit_case_tree(const struct audit_case *one)
{
    const struct setup *setup = one->trial->setup;
    struct tree_node *tree = tree_copy(setup->tree);
    g_autofree char *name = g_strndup(one->file, strlen(one->file) - strlen(".yaml"));
    tree_put(tree, "name", tree_text(name, (struct place){0}));
    tree_put(tree, "description", tree_text(one->trial->failure->description, (struct place){0}));
    standard_failure_put(one->trial->failure, tree, setup->scenario, one->node, one->backlog);
    for (uint32_t queue = 0; one->unsynced && queue < setup->scenario->queue_count; queue++)
        if (!queue_is_unsynced(setup->scenario, queue))
            tree_put(edit_map(edit_map(tree, "queues"), setup->scenario->queues[queue].name), "fsync",
                     edit_value("never"));
    if (one->unsynced) /* the loss happens at once, at about 10 s */
        tree_put(tree, "duration", edit_value("12s"));
    return tree;
}
