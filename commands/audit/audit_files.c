/* The result of an audit: result.json, and a scenario for each case. */
#include "analysis/result/door.h"
#include "analysis/result/json.h"
#include "commands/audit/auditing.h"
#include "commands/audit/edit.h"
#include "commands/experiment/door.h"
#include "commands/folder/door.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/setting_names.h"
#include "sim/scenario/yaml_tree.h"

static const char *const harm_names[HARMS] = {"lost",       "expired", "rejected", "publish_outage", "delivery_outage",
                                              "duplicated", "stuck"};

static void json_texts(struct json *json, const char *key, const GPtrArray *texts)
{
    json_open(json, key, '[');
    for (guint i = 0; i < texts->len; i++)
        json_string(json, NULL, texts->pdata[i]);
    json_close(json, ']');
}

static void json_figures(struct json *json, const struct trial *trial, uint32_t queue)
{
    for (enum harm harm = 0; harm < HARMS; harm++) {
        const struct audit_figure *figure = figure_of(trial, queue, harm);
        json_open(json, harm_names[harm], '{');
        json_number(json, "value", figure->value);
        json_bool(json, "at_least", figure->at_least);
        json_string(json, "scenario", figure->source != NULL ? figure->source->file : NULL);
        json_unsigned(json, "seed", figure->seed);
        json_close(json, '}');
    }
}

static void json_failures(struct json *json, const struct audit *audit)
{
    guint simulated = 0;
    json_open(json, "failures", '[');
    for (const struct standard_failure *failure = standard_failures; failure->name != NULL; failure++) {
        const struct trial *trial =
            standard_failure_applies(failure, audit->scenario) ? audit->trials->pdata[simulated++] : NULL;
        json_open(json, NULL, '{');
        json_string(json, "name", failure->name);
        json_string(json, "description", failure->description);
        json_bool(json, "simulated", trial != NULL);
        json_string(json, "evidence", trial != NULL ? trial->cases[0].evidence : NULL);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_cells(struct json *json, const struct audit *audit)
{
    json_open(json, "cells", '[');
    for (guint i = 0; i < audit->rows->len; i++) {
        const struct audit_row *row = &g_array_index(audit->rows, struct audit_row, i);
        json_open(json, NULL, '{');
        json_string(json, "queue", audit->scenario->queues[row->queue].name);
        json_string(json, "failure", row->trial->failure->name);
        json_figures(json, row->trial, row->queue);
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* The real broker's words for arguments of --set. */
static void json_real_settings(struct json *json, const struct scenario *scenario, const GPtrArray *sets)
{
    g_autoptr(GHashTable) said = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    json_open(json, "broker", '[');
    for (guint i = 0; i < sets->len; i++) {
        const char *set = sets->pdata[i], *value = strrchr(set, '=') + 1;
        g_autofree char *path = g_strndup(set, (gsize)(value - set - 1));
        char *text = strstr(value, "replication: quorum") != NULL
                         ? profile_setting_text(scenario, "queues.any.replication", "quorum")
                         : profile_setting_text(scenario, path, value);
        if (text != NULL && g_hash_table_add(said, text))
            json_string(json, NULL, text);
    }
    json_close(json, ']');
}

static void json_remedy(struct json *json, const struct audit *audit, const struct audit_risk *risk)
{
    if (risk->remedied == NULL) {
        json_string(json, "remedy", NULL);
        return;
    }
    g_autofree char *advice = setup_advice(risk->remedied->setup, risk->queue);
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    setup_changes(risk->remedied->setup, risk->queue, sets);
    json_open(json, "remedy", '{');
    json_string(json, "text", advice);
    json_texts(json, "set", sets);
    json_real_settings(json, audit->scenario, sets);
    json_bool(json, "removes", !audit_is_risk(audit, risk->remedied, risk->queue, risk->harm));
    json_open(json, "after", '{');
    json_figures(json, risk->remedied, risk->queue);
    json_close(json, '}');
    json_close(json, '}');
}

static void json_risks(struct json *json, const struct audit *audit)
{
    json_open(json, "risks", '[');
    for (guint i = 0; i < audit->risks->len; i++) {
        const struct audit_risk *risk = &g_array_index(audit->risks, struct audit_risk, i);
        json_open(json, NULL, '{');
        json_string(json, "queue", audit->scenario->queues[risk->queue].name);
        json_string(json, "failure", risk->trial->failure->name);
        json_string(json, "harm", harm_names[risk->harm]);
        json_number(json, "value", figure_of(risk->trial, risk->queue, risk->harm)->value);
        json_bool(json, "searched", risk->searched);
        json_remedy(json, audit, risk);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_problems(struct json *json, const struct audit *audit)
{
    g_autoptr(GPtrArray) cases = audit_cases(audit), problems = g_ptr_array_new(), verdicts = g_ptr_array_new();
    for (guint i = 0; i < cases->len; i++) {
        const struct audit_case *one = cases->pdata[i];
        if (one->problem != NULL) {
            g_ptr_array_add(problems, one->problem);
            g_ptr_array_add(verdicts, (char *)status_verdict(one->status));
        }
    }
    json_texts(json, "problems", problems);
    json_texts(json, "problem_verdicts", verdicts);
}

char *audit_json(const struct audit *audit)
{
    struct json json = json_result(audit->scenario->name);
    json_string(&json, "command", "audit");
    json_string(&json, "profile", audit->scenario->profile != NULL ? audit->scenario->profile->name : NULL);
    json_string(&json, "broker", audit->scenario->profile != NULL ? audit->scenario->profile->title : NULL);
    json_unsigned(&json, "nodes", audit->scenario->node_count);
    json_unsigned(&json, "seed", audit->seed);
    json_unsigned(&json, "runs", audit->request->seeds.runs);
    json_string(&json, "verdict", status_verdict(audit_status(audit)));
    json_number(&json, "tolerated_outage", audit->tolerated_s);
    json_failures(&json, audit);
    json_cells(&json, audit);
    json_risks(&json, audit);
    json_problems(&json, audit);
    json_texts(&json, "notes", audit->notes);
    return json_finish(&json);
}

/* Takes ownership of `tree`. */
static char *stored_text(const struct audit *audit, struct tree_node *tree, GPtrArray *recordings)
{
    recordings_take(recordings, audit->scenario, tree);
    tree_put(tree, "schema", edit_value("%d", CRASHQ_FORMAT));
    const struct tree_node *revision = tree_get(audit->scenario->tree, "profile-revision");
    if (revision != NULL)
        tree_put(tree, "profile-revision", edit_value("%s", revision->text));
    char *text = tree_yaml_short(tree);
    tree_free(tree);
    return text;
}

bool audit_write(const struct audit *audit, const char *json, const char *directory)
{
    g_autoptr(GPtrArray) cases = audit_cases(audit), recordings = recordings_new();
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autofree struct result_file *files = g_new0(struct result_file, cases->len + 3);
    for (guint i = 0; i < cases->len; i++) {
        files[i].name = ((const struct audit_case *)cases->pdata[i])->file;
        g_ptr_array_add(texts, stored_text(audit, audit_case_tree(cases->pdata[i]), recordings));
    }
    files[texts->len].name = "scenario.yaml";
    g_ptr_array_add(texts, stored_text(audit, tree_copy(audit->tree), recordings));
    files[texts->len].name = "result.json";
    g_ptr_array_add(texts, g_strdup(json));
    for (guint i = 0; i < texts->len; i++)
        files[i].text = texts->pdata[i];
    files[texts->len] = files[texts->len - 1]; /* result.json stays the last one */
    files[texts->len - 1] = runner_stamp(audit->runner);
    return result_write(&audit->request->output, directory, files, texts->len + 1, recordings);
}
