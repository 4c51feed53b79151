/* Gives a gate (baseline.h) its verdict, and writes the member `baseline` of its result.json. */
#include "commands/lab/run/baseline.h"

static void finding_clear(void *data)
{
    struct gate_finding *finding = data;
    g_free(finding->subject);
    g_free(finding->text);
}

void finding_add(struct gate *gate, const char *kind, enum outcome_kind outcome, const char *subject, char *text)
{
    if (gate->findings == NULL) {
        gate->findings = g_array_new(FALSE, FALSE, sizeof(struct gate_finding));
        g_array_set_clear_func(gate->findings, finding_clear);
    }
    g_array_append_vals(gate->findings, &(struct gate_finding){kind, outcome, g_strdup(subject), text}, 1);
}

static guint findings_count(const struct gate *gate)
{
    return gate->findings != NULL ? gate->findings->len : 0;
}

enum outcome_kind gate_outcome(const struct gate *gate)
{
    enum outcome_kind outcome = OUTCOME_HELD;
    for (guint i = 0; i < findings_count(gate); i++)
        outcome = outcome_worst(outcome, g_array_index(gate->findings, struct gate_finding, i).outcome);
    return outcome;
}

static void changes_json(struct json *json, const struct gate *gate)
{
    json_open(json, "changes", '[');
    for (guint i = 0; i < gate->changes->len; i++) {
        const struct setting_change *change = &g_array_index(gate->changes, struct setting_change, i);
        json_open(json, NULL, '{');
        json_string(json, "key", change->key);
        json_string(json, "from", change->from);
        json_string(json, "to", change->to);
        json_bool(json, "accepted", change->accepted);
        json_bool(json, "guilty", change->guilty);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void findings_json(struct json *json, const struct gate *gate)
{
    json_open(json, "findings", '[');
    for (guint i = 0; i < findings_count(gate); i++) {
        const struct gate_finding *finding = &g_array_index(gate->findings, struct gate_finding, i);
        json_open(json, NULL, '{');
        json_string(json, "kind", finding->kind);
        json_string(json, "verdict", outcome_rows[finding->outcome].verdict);
        json_string(json, "subject", finding->subject);
        json_string(json, "text", finding->text);
        json_close(json, '}');
    }
    json_close(json, ']');
}

char *gate_json(const struct sweep *sweep, int *status)
{
    struct gate *gate = sweep->gate;
    cells_compare(gate, sweep);
    enum outcome_kind outcome = gate_outcome(gate);
    if (outcome == OUTCOME_FAILED && !cli_interrupted())
        changes_blame(sweep);
    if (*status == outcome_rows[OUTCOME_BUG].status)
        outcome = OUTCOME_BUG;
    if (cli_interrupted()) /* the missing seeds could have shown a regression */
        outcome = outcome_worst(outcome, OUTCOME_UNTESTED);
    *status = outcome_rows[outcome].status;
    struct json json = json_reopen(sweep_json(sweep, *status));
    json_open(&json, "baseline", '{');
    json_string(&json, "file", gate->baseline);
    json_string(&json, "accept", gate->accept);
    g_autofree char *command = request_command_line(sweep->command, sweep->request, sweep->file, sweep->seed);
    json_string(&json, "command", command);
    json_string(&json, "ran_with", gate->alteration);
    changes_json(&json, gate);
    findings_json(&json, gate);
    json_close(&json, '}');
    return json_finish(&json);
}
