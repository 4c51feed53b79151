/* Finds the changes that make a gate fail. It reverts all of them, and then puts them back one at a time. A change that
 * the gate accepts stays, so those that are left over are guilty, and undoing them makes the gate pass. Reverting each
 * change alone would clear two that do the same harm. */
#include "commands/lab/run/baseline.h"

#include "sim/scenario/variants/fault_sets.h"

enum { CHANGES_MAX = 30 }; /* each one takes a run of the failed rows */

/* As an argument of --faults. */
static char *failed_rows(const struct gate *gate, const struct sweep *sweep)
{
    const struct tree_node *sets = tree_get(sweep->base->source, "fault-sets");
    GString *rows = g_string_new(FAULT_SET_NONE);
    for (guint set = 0; set < tree_count(sets); set++) {
        bool has_failed = false;
        for (guint i = 0; i < gate->findings->len; i++) {
            const struct gate_finding *finding = &g_array_index(gate->findings, struct gate_finding, i);
            has_failed |= finding->outcome != OUTCOME_HELD && g_str_equal(finding->subject, tree_name_at(sets, set));
        }
        if (has_failed)
            g_string_append_printf(rows, ",%s", tree_name_at(sets, set));
    }
    return g_string_free(rows, FALSE);
}

static void trial_cells_compare(struct gate *trial, const struct sweep *whole, GPtrArray *scenarios)
{
    g_autoptr(GPtrArray) points = g_ptr_array_new();
    for (enum version_id version = 0; version < VERSIONS; version++) {
        const struct scenario *variant = scenarios->pdata[1 + version];
        for (uint32_t point = 0; point < variant->point_count; point++)
            g_ptr_array_add(points, variant->points[point]);
    }
    g_autoptr(GPtrArray) experiments =
        experiments_run(points, whole->seed, whole->request->seeds.runs, whole->request->jobs, TRUE);
    if (experiments == NULL)
        return;
    struct sweep sweep = {.request = whole->request,
                          .base = scenarios->pdata[0],
                          .seed = whole->seed,
                          .variants = &(GPtrArray){scenarios->pdata + 1, VERSIONS},
                          .experiments = experiments};
    sweep.paths = estimate_paths(experiments, &sweep.expected);
    cells_compare(trial, &sweep);
    g_strfreev(sweep.paths);
}

/* The verdict of the gate if the current version had only these changes. Skipped: they need others to be valid. */
static enum outcome_kind trial_outcome(const struct sweep *sweep, const char *rows, GPtrArray *applied)
{
    const struct gate *gate = sweep->gate;
    struct gate trial = {.baseline = gate->baseline, .file = g_strdup(gate->file), .selection = gate->selection};
    trial.trees[BASELINE] = tree_copy(gate->written[BASELINE]);
    trial.trees[CURRENT] = baseline_with_changes(gate, applied);
    g_autoptr(GPtrArray) scenarios = gate_prepare(&trial, &sweep->request->input, rows, NULL);
    if (scenarios != NULL && gate_outcome(&trial) == OUTCOME_HELD)
        trial_cells_compare(&trial, sweep, scenarios);
    enum outcome_kind outcome = scenarios != NULL ? gate_outcome(&trial) : OUTCOME_SKIPPED;
    gate_clear(&trial);
    return outcome;
}

/* Moves `count` suspects from `first` on to the innocent ones, if the gate passes with them. Returns its verdict. */
static enum outcome_kind suspects_try(const struct sweep *sweep, const char *rows, GPtrArray *innocent,
                                      GPtrArray *suspects, guint first, guint count)
{
    for (guint i = first; i < first + count; i++)
        g_ptr_array_add(innocent, suspects->pdata[i]);
    enum outcome_kind outcome = trial_outcome(sweep, rows, innocent);
    if (outcome == OUTCOME_HELD)
        g_ptr_array_remove_range(suspects, first, count);
    else
        g_ptr_array_set_size(innocent, (gint)(innocent->len - count));
    return outcome;
}

/* A change can need a later one, as a higher load needs more workers, so the suspects get another turn after each
 * success. Changes that are only valid together, such as a new zone and its nodes, are tried together. */
static void suspects_clear(const struct sweep *sweep, GPtrArray *suspects)
{
    g_autofree char *rows = failed_rows(sweep->gate, sweep);
    g_autoptr(GPtrArray) innocent = g_ptr_array_new();
    for (guint untried = suspects->len, invalid = 0; untried > 0 && suspects->len > 1 && !cli_interrupted();) {
        enum outcome_kind outcome = suspects_try(sweep, rows, innocent, suspects, 0, 1);
        if (outcome != OUTCOME_HELD) { /* the invalid ones gather at the end */
            invalid += outcome == OUTCOME_SKIPPED;
            void *suspect = g_ptr_array_steal_index(suspects, 0);
            g_ptr_array_insert(suspects, outcome == OUTCOME_SKIPPED ? -1 : (gint)(suspects->len - invalid), suspect);
            untried--;
        }
        bool has_group = untried == 0 && invalid > 1 && invalid < suspects->len;
        if (outcome == OUTCOME_HELD || (has_group && suspects_try(sweep, rows, innocent, suspects,
                                                                  suspects->len - invalid, invalid) == OUTCOME_HELD)) {
            untried = suspects->len;
            invalid = 0;
        }
    }
}

void changes_blame(const struct sweep *sweep)
{
    GArray *changes = sweep->gate->changes;
    g_autoptr(GPtrArray) suspects = g_ptr_array_new();
    for (guint i = 0; i < changes->len; i++)
        if (change_is_own(sweep->gate, &g_array_index(changes, struct setting_change, i)))
            g_ptr_array_add(suspects, g_array_index(changes, struct setting_change, i).key);
    if (suspects->len > 1 && (suspects->len > CHANGES_MAX || !cli_explains()))
        return;
    suspects_clear(sweep, suspects);
    for (guint i = 0; i < changes->len && !cli_interrupted(); i++) {
        struct setting_change *change = &g_array_index(changes, struct setting_change, i);
        change->guilty = g_ptr_array_find(suspects, change->key, NULL);
    }
}
