/* Runs the steps of `crashq audit`, which simulates standard failures against a broker's configuration (audit.h). It
 * also sorts the rows of the result: one for each queue and failure. */
#include "commands/deployment/audit/audit_state.h"

#include <math.h>

#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/profile.h"

enum { PROBES_USUAL = 25 }; /* for the estimate of the progress */

static void note_add(struct audit *audit, const char *text)
{
    g_ptr_array_add(audit->notes, g_strdup(text));
}

static void limits_note(struct audit *audit)
{
    const struct scenario *scenario = audit->input.scenario;
    const struct imported *imported = audit->input.imported;
    if (imported != NULL && !imported->has_clients)
        note_add(audit, "the clients are examples with confirms, persistent messages and manual acks: to audit yours, "
                        "edit the output of 'crashq import'");
    for (const struct audit_failure *failure = audit_failures; failure->name != NULL; failure++)
        if (!audit_failure_applies(failure, scenario))
            g_ptr_array_add(audit->notes, g_strdup_printf("the failure '%s' is not simulated for %s", failure->name,
                                                          scenario->profile->title));
    for (guint i = 0; imported != NULL && i < imported->notes->len; i++)
        note_add(audit, ((const struct scenario_problem *)imported->notes->pdata[i])->message);
    bool confirms = true;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        confirms = confirms && scenario->producers[i].confirms;
    if (!confirms)
        note_add(audit, "without confirms, a publishing outage covers only the time until a message was sent: what "
                        "was sent to a dead node counts as lost");
    if (variate_mean(&scenario->boot_time) == 0)
        note_add(audit, "nodes serve at once after a restart: add your time with --set cluster.boot-time=10s");
}

/* Queues of one kind must also have the same findings and remedies. */
static guint64 *marks_new(const struct audit *audit)
{
    guint64 *marks = g_new(guint64, audit->input.scenario->queue_count);
    for (uint32_t queue = 0; queue < audit->input.scenario->queue_count; queue++)
        marks[queue] = (audit->barred[queue] << HARMS | audit->judge.assumed[queue]) ^
                       notices_mark(audit->input.notices, audit->input.imported, audit_queue_name(audit, queue));
    return marks;
}

struct audit *audit_new(const struct audit_input *input, const struct request *request)
{
    struct audit *audit = g_new(struct audit, 1);
    *audit = (struct audit){.input = *input,
                            .request = request,
                            .seed = request_seed(request, input->scenario),
                            .judge = judge_new(input->scenario, input->tree, input->imported),
                            .mistakes = mistakes_find(input->scenario, input->imported),
                            .rows = g_array_new(FALSE, FALSE, sizeof(struct audit_row)),
                            .setups = g_ptr_array_new_with_free_func((GDestroyNotify)setup_free),
                            .probes = g_ptr_array_new_with_free_func((GDestroyNotify)trial_free),
                            .withheld = g_ptr_array_new_with_free_func(g_free),
                            .notes = g_ptr_array_new_with_free_func(g_free)};
    blocked_remedies_find(audit);
    limits_note(audit);
    g_autofree guint64 *marks = marks_new(audit);
    g_autoptr(GPtrArray) problems = NULL;
    struct table_wishes wishes = {marks, input->imported != NULL, audit->seed, "", audit->notes};
    audit->table = table_new(input->scenario, input->tree, &wishes, &problems);
    if (audit->table == NULL) {
        cli_problems_print(problems);
        audit_free(audit);
        return NULL;
    }
    if (audit->table->kinds->loose)
        note_add(audit, "queues that differ only in the amount of their traffic share the results of the busiest one");
    return audit;
}

void audit_free(struct audit *audit)
{
    gate_result_free(audit->gate);
    g_clear_pointer(&audit->remains, g_array_unref);
    plan_free(audit->plan);
    plan_free(audit->unsound);
    g_ptr_array_unref(audit->probes);
    g_ptr_array_unref(audit->setups);
    table_free(audit->other_table);
    imported_free(audit->other);
    table_free(audit->table);
    g_array_unref(audit->rows);
    g_ptr_array_unref(audit->mistakes);
    g_ptr_array_unref(audit->notes);
    g_ptr_array_unref(audit->unknown);
    g_ptr_array_unref(audit->withheld);
    g_free(audit->barred);
    judge_clear(&audit->judge);
    g_free(audit);
}

/* ---- changed scenarios ---- */

struct table *audit_table_new(const struct audit *audit, const struct setup *whole)
{
    g_autofree guint64 *marks = g_new(guint64, whole->scenario->queue_count);
    g_autoptr(GPtrArray) problems = NULL;
    for (uint32_t queue = 0; queue < whole->scenario->queue_count; queue++)
        marks[queue] = audit->table->kinds->of[queue];
    struct table_wishes wishes = {marks, audit->input.imported != NULL, audit->seed, whole->label, NULL};
    return table_new(whole->scenario, whole->tree, &wishes, &problems);
}

struct imported *audit_import(const struct audit *audit, const struct tree_node *definitions, const char *const *sets,
                              const char *label, struct setup **ret_whole)
{
    struct import_request request = *audit->input.files;
    g_autoptr(GPtrArray) all = g_ptr_array_new(), problems = NULL, notes = NULL;
    for (const char *const *set = request.sets; set != NULL && *set != NULL; set++)
        g_ptr_array_add(all, (char *)*set);
    for (const char *const *set = sets; *set != NULL; set++)
        g_ptr_array_add(all, (char *)*set);
    g_ptr_array_add(all, NULL);
    request.sets = (const char *const *)all->pdata;
    request.definitions = definitions;
    struct imported *imported = import_convert(&request, &problems);
    *ret_whole =
        imported != NULL ? setup_new(audit->input.scenario->file, tree_copy(imported->tree), label, &notes) : NULL;
    if (*ret_whole != NULL && (*ret_whole)->scenario->queue_count == audit->input.scenario->queue_count)
        return imported;
    g_clear_pointer(ret_whole, setup_free);
    imported_free(imported);
    return NULL;
}

/* The importer guesses the newest version that fits the files, so the one before it is the likely alternative. */
static const struct profile *other_version(const struct profile *guessed)
{
    const struct profile *older = NULL, *const *profile = broker_profiles;
    for (; *profile != guessed; profile++)
        older = g_str_equal((*profile)->title, guessed->title) ? *profile : older;
    if (older == NULL && profile[1] != NULL && g_str_equal(profile[1]->title, guessed->title))
        return profile[1];
    return older;
}

static void other_version_import(struct audit *audit)
{
    const struct imported *imported = audit->input.imported;
    const struct profile *other =
        imported != NULL && imported->version_guessed ? other_version(audit->input.scenario->profile) : NULL;
    if (other == NULL)
        return;
    g_autofree char *set = g_strconcat("profile=", other->name, NULL), *label = g_strconcat("+", other->name, NULL);
    struct setup *whole;
    audit->other = audit_import(audit, NULL, (const char *const[]){set, NULL}, label, &whole);
    audit->other_table = audit->other != NULL ? audit_table_new(audit, whole) : NULL;
    setup_free(whole);
}

/* ---- the order of the rows ---- */

struct weight {
    double risks[HARMS], others[HARMS];
};

struct ranking {
    const struct audit *audit;
    struct weight *kinds; /* the worst of all failures */
};

static void weight_add(struct weight *weight, const struct audit *audit, struct audit_row row)
{
    for (enum harm harm = 0; harm < HARMS; harm++) {
        double *worst = audit_finding(audit, audit->table, row, harm) == FINDING_RISK ? weight->risks : weight->others;
        worst[harm] = fmax(worst[harm], audit_figure(audit->table, row, harm)->value);
    }
}

static int weights_compare(const struct weight *one, const struct weight *other)
{
    for (unsigned i = 0; i < 2 * HARMS; i++) {
        double x = (i < HARMS ? one->risks : one->others)[i % HARMS];
        double y = (i < HARMS ? other->risks : other->others)[i % HARMS];
        if (x != y)
            return x > y ? -1 : 1;
    }
    return 0;
}

static gint worse_first(gconstpointer a, gconstpointer b, gpointer context)
{
    const struct ranking *ranking = context;
    const struct audit_row *one = a, *other = b;
    const uint32_t *kind_of = ranking->audit->table->kinds->of;
    if (one->queue != other->queue) {
        int order = weights_compare(&ranking->kinds[kind_of[one->queue]], &ranking->kinds[kind_of[other->queue]]);
        return order != 0 ? order : one->queue < other->queue ? -1 : 1;
    }
    struct weight weights[2] = {0};
    weight_add(&weights[0], ranking->audit, *one);
    weight_add(&weights[1], ranking->audit, *other);
    return weights_compare(&weights[0], &weights[1]);
}

static void rows_list(struct audit *audit)
{
    const struct kinds *kinds = audit->table->kinds;
    g_autofree struct weight *weights = g_new0(struct weight, kinds->count);
    for (uint32_t kind = 0; kind < kinds->count; kind++) {
        for (struct audit_row row = {kinds->model[kind], 0}; row.failure < audit->table->trials->len; row.failure++) {
            g_array_append_val(audit->rows, row);
            weight_add(&weights[kind], audit, row);
        }
    }
    g_array_sort_with_data(audit->rows, worse_first, &(struct ranking){audit, weights});
}

/* ---- the audit ---- */

int audit_begin(struct audit *audit, struct batches *batches, char **words, const char *directory)
{
    audit->batches = batches;
    other_version_import(audit);
    g_autoptr(GPtrArray) trials = g_ptr_array_new();
    g_ptr_array_extend(trials, audit->table->trials, NULL, NULL);
    if (audit->other_table != NULL)
        g_ptr_array_extend(trials, audit->other_table->trials, NULL, NULL);
    struct batch known = trials_batch(trials, "");
    int status = batches_begin(batches, audit->input.scenario, &known, words, directory);
    g_ptr_array_unref(known.context);
    return status;
}

bool audit_run(struct audit *audit)
{
    guint cases = table_cases(audit->table);
    bool twice = audit->other_table != NULL;
    batches_expect(audit->batches, (twice ? 2 : 1) * cases + (audit->input.no_plan ? 0 : PROBES_USUAL + cases));
    if (!trials_run(audit->table->trials, audit->batches, "failures") ||
        (twice && !trials_run(audit->other_table->trials, audit->batches, audit->other->profile)))
        return false;
    rows_list(audit);
    if (audit->input.gate != NULL)
        audit->gate = gate_judge(audit->input.gate, audit);
    audit->searched = !audit->input.no_plan && plan_search(audit);
    if (!audit->input.no_plan && !audit->searched)
        g_ptr_array_insert(audit->notes, 0, g_strdup("INTERRUPTED: the search for fixes is not complete"));
    notices_run(audit->input.notices, audit->table, audit->input.imported, audit->request);
    return true;
}

static void cases_add(GPtrArray *cases, const GPtrArray *trials, bool all)
{
    for (guint i = 0; i < trials->len; i++) {
        const struct trial *trial = trials->pdata[i];
        for (guint one = 0; one < trial->case_count; one++)
            if (all || trial->cases[one].problem.text != NULL)
                g_ptr_array_add(cases, &trial->cases[one]);
    }
}

GPtrArray *audit_cases(const struct audit *audit)
{
    GPtrArray *cases = g_ptr_array_new();
    cases_add(cases, audit->table->trials, true);
    if (audit->other_table != NULL)
        cases_add(cases, audit->other_table->trials, true);
    if (audit->plan != NULL)
        cases_add(cases, audit->plan->table->trials, true);
    if (audit->unsound != NULL)
        cases_add(cases, audit->unsound->table->trials, false);
    cases_add(cases, audit->probes, false);
    return cases;
}

int audit_status(const struct audit *audit)
{
    g_autoptr(GPtrArray) cases = audit_cases(audit);
    enum outcome_kind worst = audit->gate != NULL ? audit->gate->outcome : OUTCOME_HELD;
    for (guint i = 0; i < cases->len; i++)
        worst = outcome_worst(worst, ((const struct audit_case *)cases->pdata[i])->problem.outcome);
    return exit_worst(outcome_rows[worst].status, notices_status(audit->input.notices));
}
