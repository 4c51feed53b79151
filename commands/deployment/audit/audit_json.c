/* Writes the result.json of `crashq audit`. A cell holds the results of one queue in one failure. Equal queues (a
 * kind) are simulated once, but each gets its own cells and risks. */
#include <math.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "commands/study/experiment/experiment.h"
#include "sim/scenario/load.h"

enum { SIBLINGS_MAX = 100 };

static const GArray *kind_members(const struct audit *audit, uint32_t queue)
{
    return audit->table->kinds->members[audit->table->kinds->of[queue]];
}

static void json_queues(struct json *json, const char *key, const struct audit *audit, const GArray *queues)
{
    json_open(json, key, '[');
    for (guint i = 0; i < queues->len; i++)
        json_string(json, NULL, audit_queue_name(audit, g_array_index(queues, uint32_t, i)));
    json_close(json, ']');
}

/* Opens an entry of a list. That of a queue which another one stands for has one line, and needs json_row_close(). */
static void json_row_open(struct json *json, const struct audit *audit, struct audit_row row)
{
    uint32_t model = g_array_index(kind_members(audit, row.queue), uint32_t, 0);
    json_open(json, NULL, '{');
    json->one_line = model != row.queue;
    json_string(json, "queue", audit_queue_name(audit, row.queue));
    json_string(json, "failure", table_trial(audit->table, row.failure)->failure->name);
    if (model != row.queue)
        json_string(json, "same_as", audit_queue_name(audit, model));
}

static void json_row_close(struct json *json)
{
    json_close(json, '}');
    json->one_line = FALSE;
}

static void json_figures(struct json *json, const struct audit *audit, const struct table *table, struct audit_row row)
{
    for (enum harm harm = 0; harm < HARMS; harm++) {
        const struct audit_figure *figure = audit_figure(table, row, harm);
        const char *finding = finding_name(audit_finding(audit, table, row, harm));
        json_open(json, harm_name(harm), '{');
        json_number(json, "value", figure->value);
        json_bool(json, "at_least", figure->at_least);
        json_string(json, "scenario", figure->source != NULL ? figure->source->file : NULL);
        json_unsigned(json, "seed", figure->seed);
        if (finding != NULL)
            json_string(json, "finding", finding);
        json_close(json, '}');
    }
}

static void json_failures(struct json *json, const struct audit *audit)
{
    guint simulated = 0;
    json_open(json, "failures", '[');
    for (const struct audit_failure *failure = audit_failures; failure->name != NULL; failure++) {
        const struct trial *trial =
            audit_failure_applies(failure, audit->input.scenario) ? table_trial(audit->table, simulated++) : NULL;
        json_open(json, NULL, '{');
        json_string(json, "name", failure->name);
        json_string(json, "description", failure->description);
        json_bool(json, "simulated", trial != NULL);
        json_string(json, "short_evidence", trial != NULL ? trial->cases[0].short_evidence : NULL);
        json_string(json, "evidence", trial != NULL ? trial->cases[0].evidence : NULL);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_kinds(struct json *json, const struct audit *audit)
{
    json_open(json, "kinds", '[');
    for (guint i = 0; i < audit->rows->len; i += audit->table->trials->len)
        json_queues(json, NULL, audit, kind_members(audit, g_array_index(audit->rows, struct audit_row, i).queue));
    json_close(json, ']');
}

/* The cells of a queue follow each other. */
static void json_cells(struct json *json, const struct audit *audit, bool twins)
{
    guint failures = audit->table->trials->len;
    json_open(json, "cells", '[');
    for (guint first = 0; first < audit->rows->len; first += failures) {
        const struct audit_row *rows = &g_array_index(audit->rows, struct audit_row, first);
        const GArray *members = kind_members(audit, rows->queue);
        for (guint i = 0; i < (twins ? members->len : 1) * failures; i++) {
            struct audit_row row = {g_array_index(members, uint32_t, i / failures), rows[i % failures].failure};
            json_row_open(json, audit, row);
            json_figures(json, audit, audit->table, row);
            json_row_close(json);
        }
    }
    json_close(json, ']');
}

/* The cells of a changed scenario, which can have finer kinds. Each has the name of the audit's own model. */
static void json_other_cells(struct json *json, const struct audit *audit, const struct table *table)
{
    json_open(json, "cells", '[');
    for (uint32_t kind = 0; kind < table->kinds->count; kind++) {
        uint32_t queue = table->kinds->model[kind];
        for (guint failure = 0; failure < table->trials->len; failure++) {
            json_row_open(json, audit,
                          (struct audit_row){g_array_index(kind_members(audit, queue), uint32_t, 0), failure});
            json_figures(json, audit, table, (struct audit_row){queue, failure});
            json_row_close(json);
        }
    }
    json_close(json, ']');
}

/* ---- risks ---- */

struct advice {
    GString *text;
    GPtrArray *sets, *settings;
};

static void advice_add(struct advice *advice, const struct audit *audit, unsigned remedy, uint32_t queue)
{
    const GArray *changes = audit->plan->intended->changes[queue];
    g_autoptr(GPtrArray) settings = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < changes->len; i++) {
        const struct setup_change *change = &g_array_index(changes, struct setup_change, i);
        if (change->remedy == remedy && !g_ptr_array_find_with_equal_func(advice->sets, change->set, g_str_equal, NULL))
            g_ptr_array_add(advice->sets, change->set);
    }
    plan_settings_add(audit, remedy, queue, settings);
    for (guint i = 0; i < settings->len; i++)
        if (!g_ptr_array_find_with_equal_func(advice->settings, settings->pdata[i], g_str_equal, NULL))
            g_ptr_array_add(advice->settings, g_strdup(settings->pdata[i]));
}

/* The confirms of a producer depend on all its queues. False: no other one of them has this remedy. */
static bool siblings_advise(struct advice *advice, const struct audit *audit, unsigned remedy, uint32_t queue)
{
    const struct plan *plan = audit->plan;
    const struct scenario *scenario = plan->intended->scenario;
    guint found = 0;
    for (uint32_t i = 0; i < scenario->producer_count && found < SIBLINGS_MAX; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->further_count == 0 || !scenario_producer_enters(producer, queue))
            continue;
        for (uint32_t at = 0; at <= producer->further_count && found < SIBLINGS_MAX; at++) {
            uint32_t sibling = at == 0 ? producer->queue : producer->further[at - 1];
            if (sibling == queue || !remedy_is_in(setup_remedies(plan->intended, sibling), remedy))
                continue;
            advice_add(advice, audit, remedy, sibling);
            found++;
        }
    }
    return found > 0;
}

/* The steps of the plan that can affect a risk. */
static void advice_find(struct advice *advice, const struct audit *audit, struct audit_row row, enum harm harm)
{
    const struct plan *plan = audit->plan;
    remedy_set fitting = remedies_against(harm, table_trial(audit->table, row.failure)->failure);
    remedy_set own = setup_remedies(plan->intended, row.queue);
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++) {
        for (guint i = 0; remedy_is_in(fitting, remedy) && i < plan->steps->len; i++) {
            const struct plan_step *step = &g_array_index(plan->steps, struct plan_step, i);
            if (step->remedy != remedy)
                continue;
            bool shared = remedies[remedy].cluster_lacks != NULL, has = shared || remedy_is_in(own, remedy);
            if (has)
                advice_add(advice, audit, remedy, shared ? g_array_index(step->queues, uint32_t, 0) : row.queue);
            bool others = remedies[remedy].queue_lacks != NULL && harm != HARM_LOST && harm != HARM_EXPIRED &&
                          siblings_advise(advice, audit, remedy, row.queue);
            if (has || others)
                g_string_append_printf(advice->text, "%s%s%s", advice->text->len > 0 ? ", and " : "",
                                       remedies[remedy].advice, has ? "" : " for the other queues of its producers");
        }
    }
}

/* A plan that leaves more than half of the harm is no remedy for it. */
static void json_remedy(struct json *json, const struct audit *audit, struct audit_row row, enum harm harm)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GPtrArray) sets = g_ptr_array_new(), settings = g_ptr_array_new_with_free_func(g_free);
    const struct table *table = audit->plan != NULL ? audit->plan->table : NULL;
    const struct audit_figure *after = table != NULL ? audit_figure(table, row, harm) : NULL;
    bool removes = after != NULL && !isnan(after->value) && audit_finding(audit, table, row, harm) != FINDING_RISK;
    if (removes ||
        (after != NULL && !after->at_least && 2 * after->value <= audit_figure(audit->table, row, harm)->value))
        advice_find(&(struct advice){text, sets, settings}, audit, row, harm);
    if (table == NULL || text->len == 0) {
        json_string(json, "remedy", NULL);
        return;
    }
    json_open(json, "remedy", '{');
    json_string(json, "text", text->str);
    json_texts(json, "set", sets);
    json_texts(json, "broker", settings);
    json_bool(json, "removes", removes);
    json_open(json, "after", '{');
    json_figures(json, audit, table, row);
    json_close(json, '}');
    json_close(json, '}');
}

static void json_risks(struct json *json, const struct audit *audit, bool twins)
{
    json_open(json, "risks", '[');
    for (guint i = 0; i < HARMS * audit->rows->len; i++) {
        enum harm harm = i / audit->rows->len;
        struct audit_row row = g_array_index(audit->rows, struct audit_row, i % audit->rows->len);
        const GArray *members = kind_members(audit, row.queue);
        if (audit_finding(audit, audit->table, row, harm) != FINDING_RISK)
            continue;
        for (guint member = 0; member < (twins ? members->len : 1); member++) {
            row.queue = g_array_index(members, uint32_t, member);
            json_row_open(json, audit, row);
            json_string(json, "harm", harm_name(harm));
            json_number(json, "value", audit_figure(audit->table, row, harm)->value);
            json_bool(json, "searched", audit->searched);
            json_remedy(json, audit, row, harm);
            json_row_close(json);
        }
    }
    json_close(json, ']');
}

/* ---- the plan ---- */

static void json_sets(struct json *json, const struct plan *plan, const struct plan_step *step)
{
    g_autoptr(GHashTable) known = g_hash_table_new(g_str_hash, g_str_equal);
    json_open(json, "set", '[');
    for (guint i = 0; i < step->queues->len; i++) {
        const GArray *changes = plan->intended->changes[g_array_index(step->queues, uint32_t, i)];
        for (guint at = 0; at < changes->len; at++) {
            const struct setup_change *change = &g_array_index(changes, struct setup_change, at);
            if (change->remedy == step->remedy && g_hash_table_add(known, change->set))
                json_string(json, NULL, change->set);
        }
    }
    json_close(json, ']');
}

static void json_gain(struct json *json, const struct audit *audit, const struct gain *gain)
{
    if (gain->amount == 0) {
        json_string(json, "gain", NULL);
        return;
    }
    json_open(json, "gain", '{');
    json_string(json, "queue", audit_queue_name(audit, gain->row.queue));
    json_string(json, "failure", table_trial(audit->table, gain->row.failure)->failure->name);
    json_string(json, "harm", harm_name(gain->harm));
    json_number(json, "before", audit_figure(audit->table, gain->row, gain->harm)->value);
    json_number(json, "without", gain->without);
    json_number(json, "after", audit_figure(audit->plan->table, gain->row, gain->harm)->value);
    json_close(json, '}');
}

static void json_step(struct json *json, const struct audit *audit, const struct plan_step *step)
{
    json_open(json, NULL, '{');
    json_string(json, "name", remedies[step->remedy].name);
    json_string(json, "text", remedies[step->remedy].advice);
    if (remedies[step->remedy].cluster_lacks != NULL)
        json_string(json, "queues", NULL);
    else
        json_queues(json, "queues", audit, step->queues);
    json_bool(json, "recommended", remedies[step->remedy].standing == STANDING_RECOMMENDED);
    json_gain(json, audit, &step->gain);
    json_texts(json, "price", step->prices);
    json_texts(json, "broker", step->settings);
    json_sets(json, audit->plan, step);
    json_close(json, '}');
}

static void json_plan(struct json *json, const struct audit *audit)
{
    const struct plan *plan = audit->plan;
    json_bool(json, "planned", !audit->input.no_plan);
    if (!audit->input.no_plan && !audit->searched)
        json_bool(json, "plan_interrupted", true);
    if (audit->withheld->len > 0)
        json_texts(json, "withheld", audit->withheld);
    if (plan == NULL) {
        json_string(json, "plan", NULL);
        return;
    }
    json_open(json, "plan", '{');
    json_unsigned(json, "nodes", plan_setup(plan)->scenario->node_count);
    json_open(json, "steps", '[');
    for (guint i = 0; i < plan->steps->len; i++)
        json_step(json, audit, &g_array_index(plan->steps, struct plan_step, i));
    json_close(json, ']');
    if (plan->rewrite != NULL)
        json_texts(json, "corrections", plan->rewrite->corrections);
    json_unsigned(json, "masked", plan->masked);
    json_open(json, "files", '[');
    for (guint i = 0; i < plan->files->len; i++) {
        const struct plan_file *file = &g_array_index(plan->files, struct plan_file, i);
        json_open(json, NULL, '{');
        json_string(json, "name", file->name);
        bool is_long = g_str_has_suffix(file->name, ".json") || g_str_has_suffix(file->name, ".bash");
        json_string(json, "text", is_long ? NULL : file->text);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_other_cells(json, audit, plan->table);
    json_close(json, '}');
}

/* ---- the rest ---- */

/* The step that adds the third broker of Kafka also replicates the offsets. */
static const char *correcting_step(const struct audit *audit, const struct mistake *mistake)
{
    bool grows = audit->plan != NULL && scenario_brokers(audit->input.scenario) < 3 &&
                 plan_setup(audit->plan)->scenario->offset_replicas > 1;
    return grows && g_strcmp0(mistake->step, "offsets") == 0 ? "followers" : mistake->step;
}

static void json_mistakes(struct json *json, const struct audit *audit)
{
    json_open(json, "mistakes", '[');
    for (guint i = 0; i < audit->mistakes->len; i++) {
        const struct mistake *mistake = audit->mistakes->pdata[i];
        json_open(json, NULL, '{');
        json_string(json, "kind", mistake_kind_name(mistake->kind));
        json_string(json, "identity", mistake->identity);
        json_string(json, "place", mistake->place);
        json_string(json, "text", mistake->text);
        json_string(json, "remedy", mistake->remedy);
        json_string(json, "step", correcting_step(audit, mistake));
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* Without directories, so that equal files give equal results anywhere. */
static void json_arguments(struct json *json, const struct import_request *request)
{
    json_open(json, "arguments", '[');
    for (guint i = 0; i < request->file_count + (request->config.bytes != NULL); i++) {
        g_autofree char *name =
            g_path_get_basename(i < request->file_count ? request->files[i].name : request->config.name);
        if (i == request->file_count)
            json_string(json, NULL, "--config");
        json_string(json, NULL, name);
    }
    for (const char *const *set = request->sets; set != NULL && *set != NULL; set++) {
        json_string(json, NULL, "--set");
        json_string(json, NULL, *set);
    }
    json_close(json, ']');
}

static void json_imported(struct json *json, const struct audit *audit)
{
    const struct imported *imported = audit->input.imported;
    if (imported == NULL)
        return;
    json_open(json, "imported", '{');
    json_arguments(json, audit->input.files);
    json_texts(json, "unread", imported->unread);
    json_bool(json, "version_guessed", imported->version_guessed);
    json_bool(json, "nodes_guessed", imported->nodes_guessed);
    json_bool(json, "has_queues", imported_queue(imported, audit_queue_name(audit, 0)) != NULL);
    if (audit->other_table != NULL) {
        json_open(json, "other", '{');
        json_string(json, "profile", audit->other_table->setup->scenario->profile->name);
        json_other_cells(json, audit, audit->other_table);
        json_close(json, '}');
    }
    json_close(json, '}');
}

static void json_gate(struct json *json, const struct gate_result *gate)
{
    if (gate == NULL)
        return;
    json_open(json, "gate", '{');
    json_string(json, "verdict", outcome_rows[gate->outcome].verdict);
    json_texts(json, "fail_on", gate->harms);
    json_bool(json, "baseline", gate->compares);
    json_unsigned(json, "known", gate->known);
    json_texts(json, "undecided", gate->undecided);
    json_open(json, "failed", '[');
    for (guint i = 0; i < gate->failed->len; i++) {
        const struct gate_failure *failure = &g_array_index(gate->failed, struct gate_failure, i);
        json_open(json, NULL, '{');
        json->one_line = TRUE;
        if (failure->mistake != NULL) {
            json_string(json, "mistake", failure->mistake);
        } else {
            json_string(json, "queue", failure->queue);
            json_string(json, "failure", failure->failure);
            json_string(json, "harm", failure->harm);
            json_number(json, "value", failure->value);
            json_bool(json, "grown", failure->grown);
        }
        json_row_close(json);
    }
    json_close(json, ']');
    json_close(json, '}');
}

static void json_problems(struct json *json, const struct audit *audit)
{
    g_autoptr(GPtrArray) cases = audit_cases(audit), problems = g_ptr_array_new(), verdicts = g_ptr_array_new();
    for (guint i = 0; i < cases->len; i++) {
        const struct audit_case *one = cases->pdata[i];
        if (one->problem.text != NULL) {
            g_ptr_array_add(problems, one->problem.text);
            g_ptr_array_add(verdicts, (char *)outcome_rows[one->problem.outcome].verdict);
        }
    }
    json_texts(json, "problems", problems);
    json_texts(json, "problem_verdicts", verdicts);
}

/* False: the real broker would refuse the case. */
static bool json_case_ask(struct json *json, const struct audit *audit, const struct audit_case *one, guint64 seed)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *tree = audit_case_tree(one);
    struct scenario *scenario = scenario_load_tree(audit->input.scenario->file, tree, NULL, &problems);
    tree_free(tree);
    if (scenario == NULL)
        return false;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    bool accepted = ask_json(json, shape, one->file, seed);
    shape_free(shape);
    scenario_free(scenario);
    return accepted;
}

/* The case of the worst risk that the real broker can run, or else the first one with a fault. Most refusals concern
 * all cases, and a large one loads slowly, so it tries only a few. */
static void json_ask(struct json *json, const struct audit *audit)
{
    enum { TRIES_MAX = 3 };
    g_autoptr(GPtrArray) tried = g_ptr_array_new();
    for (guint i = 0; i < HARMS * audit->rows->len && tried->len < TRIES_MAX; i++) {
        enum harm harm = i / audit->rows->len;
        struct audit_row row = g_array_index(audit->rows, struct audit_row, i % audit->rows->len);
        const struct audit_figure *figure = audit_figure(audit->table, row, harm);
        if (audit_finding(audit, audit->table, row, harm) != FINDING_RISK || figure->source == NULL ||
            g_ptr_array_find(tried, figure->source, NULL))
            continue;
        if (json_case_ask(json, audit, figure->source, figure->seed))
            return;
        g_ptr_array_add(tried, (void *)figure->source);
    }
    if (audit->table->trials->len > 1) /* the first one has no fault */
        json_case_ask(json, audit, table_trial(audit->table, 1)->cases, audit->seed);
}

char *audit_json(const struct audit *audit, bool twins)
{
    const struct scenario *scenario = audit->input.scenario;
    struct json json = json_result(RESULT_AUDIT, scenario->name);
    json_string(&json, "command", "audit");
    json_string(&json, "profile", scenario->profile != NULL ? scenario->profile->name : NULL);
    json_string(&json, "broker", scenario->profile != NULL ? scenario->profile->title : NULL);
    json_unsigned(&json, "nodes", scenario->node_count);
    json_unsigned(&json, "seed", audit->seed);
    json_unsigned(&json, "runs", audit->request->seeds.runs);
    json_string(&json, "verdict", status_verdict(audit_status(audit)));
    json_number(&json, "tolerated_outage", audit->judge.tolerated_s);
    json_gate(&json, audit->gate);
    json_mistakes(&json, audit);
    json_failures(&json, audit);
    json_kinds(&json, audit);
    json_cells(&json, audit, twins);
    json_risks(&json, audit, twins);
    json_plan(&json, audit);
    remaining_outages_json(&json, audit);
    notices_json(&json, audit->input.notices);
    json_imported(&json, audit);
    json_problems(&json, audit);
    if (scenario->profile != NULL)
        json_ask(&json, audit);
    json_texts(&json, "notes", audit->notes);
    return json_finish(&json);
}
