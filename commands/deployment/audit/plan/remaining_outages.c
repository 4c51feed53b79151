/* Explains the outages that remain after the changes that `crashq audit` proposes. For each failure, it finds the
 * longest risky outage and the timeout behind it. */
#include "commands/deployment/audit/internal.h"

#include "commands/deployment/audit/plan/plan.h"
#include "sim/scenario/load.h"
#include "sim/world/shape/shape.h"

enum { REPETITIONS_MAX = 3 }; /* of the whole run, to find its timeout */

struct remainder {
    struct audit_row row;
    enum harm harm;
    const struct audit_figure *figure; /* NULL: the failure leaves no outage */
    struct scenario *scenario;         /* of its case */
    struct timeout_proof *proof;       /* NULL: no timeout was found */
};

static void remainder_clear(void *data)
{
    struct remainder *left = data;
    timeout_proof_free(left->proof);
    scenario_free(left->scenario);
}

static struct remainder longest_outage(const struct audit *audit, const struct table *table, guint failure)
{
    struct remainder longest = {0};
    for (uint32_t i = 0; i < table->kinds->count * HARMS; i++) {
        struct audit_row row = {table->kinds->model[i / HARMS], failure};
        const struct audit_figure *figure = audit_figure(table, row, i % HARMS);
        if (harm_is_outage(i % HARMS) && audit_finding(audit, table, row, i % HARMS) == FINDING_RISK &&
            (longest.figure == NULL || figure->value > longest.figure->value))
            longest = (struct remainder){.row = row, .harm = i % HARMS, .figure = figure};
    }
    return longest;
}

/* The table has only the compact measures of the run, so it is repeated. */
static void remainder_prove(struct remainder *left, const char *file)
{
    g_autoptr(GPtrArray) notes = NULL;
    struct tree_node *tree = audit_case_tree(left->figure->source);
    left->scenario = scenario_load_tree(file, tree, NULL, &notes);
    struct world_shape *shape = shape_new(left->scenario, SHAPE_RUN);
    gint64 cut_ns;
    struct run_result *run = run_one(shape, left->figure->seed, TRUE, &cut_ns);
    if (run != NULL) {
        struct trials trials = {left->scenario, tree, .left = REPETITIONS_MAX * run->totals.events};
        left->proof = timeout_prove(&trials, run, NULL, OF_BOTH_SIDES);
        trials_clear(&trials);
        run_result_free(run);
    }
    shape_free(shape);
    tree_free(tree);
}

bool remaining_outages_prove(struct audit *audit)
{
    const struct table *table = audit->plan != NULL ? audit->plan->table : audit->table;
    audit->remains = g_array_new(FALSE, FALSE, sizeof(struct remainder));
    g_array_set_clear_func(audit->remains, remainder_clear);
    for (guint failure = 0; failure < table->trials->len && !cli_interrupted(); failure++) {
        struct remainder left = longest_outage(audit, table, failure);
        if (left.figure == NULL)
            continue;
        remainder_prove(&left, audit->input.scenario->file);
        g_array_append_val(audit->remains, left);
    }
    return !cli_interrupted();
}

void remaining_outages_json(struct json *json, const struct audit *audit)
{
    if (!audit->searched)
        return;
    json_open(json, "remaining_outages", '[');
    for (guint i = 0; i < audit->remains->len; i++) {
        const struct remainder *left = &g_array_index(audit->remains, struct remainder, i);
        const struct audit_failure *failure = table_trial(audit->table, left->row.failure)->failure;
        json_open(json, NULL, '{');
        json_string(json, "queue", audit_queue_name(audit, left->row.queue));
        json_string(json, "failure", failure->name);
        json_string(json, "harm", harm_name(left->harm));
        json_number(json, "value", left->figure->value);
        json_bool(json, "at_least", left->figure->at_least);
        json_bool(json, "outlasts", failure->reach != REACH_IN_TURN && left->figure->value >= failure->length_s);
        timeout_json(json, left->scenario, left->proof);
        json_close(json, '}');
    }
    json_close(json, ']');
}
