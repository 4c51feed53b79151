/* The cases of a trial, and their scenarios. */
#include <math.h>

#include "commands/audit/edit.h"
#include "commands/audit/trial.h"
#include "models/base/check.h"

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
    for (unsigned rest = trial->setup->remedies; rest != 0; rest &= rest - 1)
        g_string_append_printf(file, "+%s", remedies[__builtin_ctz(rest)].name);
    return g_string_free(g_string_append(file, ".yaml"), FALSE);
}

struct trial *trial_new(const struct standard_failure *failure, const struct setup *setup)
{
    guint nodes = hits_one_node(failure) ? setup->scenario->node_count : 1;
    CHECK(nodes > 0);
    bool backlog = (failure->nature & (NATURE_CRASH | NATURE_SILENCE)) != 0;
    guint kinds = fsync_hides_losses(failure, setup->scenario) ? 3 : backlog ? 2 : 1;
    struct trial *trial = g_new(struct trial, 1);
    *trial = (struct trial){.failure = failure, .setup = setup, .case_count = kinds * nodes, .sound = true};
    trial->cases = g_new(struct audit_case, trial->case_count);
    for (guint i = 0; i < trial->case_count; i++) {
        trial->cases[i] =
            (struct audit_case){.trial = trial, .node = i % nodes, .backlog = i >= nodes, .unsynced = i >= 2 * nodes};
        trial->cases[i].file = case_file(&trial->cases[i]);
    }
    trial->cells = g_new(struct cell, setup->scenario->queue_count);
    for (uint32_t queue = 0; queue < setup->scenario->queue_count; queue++) {
        trial->cells[queue].confirm_s = NAN;
        for (enum harm harm = 0; harm < HARMS; harm++)
            trial->cells[queue].figures[harm] = (struct audit_figure){.value = NAN};
    }
    return trial;
}

void trial_free(struct trial *trial)
{
    for (guint i = 0; i < trial->case_count; i++) {
        g_free(trial->cases[i].file);
        g_free(trial->cases[i].evidence);
        g_free(trial->cases[i].problem);
    }
    g_free(trial->cases);
    g_free(trial->cells);
    g_free(trial);
}

struct tree_node *audit_case_tree(const struct audit_case *one)
{
    const struct setup *setup = one->trial->setup;
    struct tree_node *tree = tree_copy(setup->tree);
    g_autofree char *name = g_strndup(one->file, strcspn(one->file, "."));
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
