/* Prints the final report of `crashq test` and writes its result folder. It groups the JSON summaries of the runs
 * (records, see attempt.c) into findings. docs/reference/results.md describes the files. */
#include "real/programs/test/internal.h"

#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/json.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"
#include "models/base/units.h"
#include "real/programs/report/report.h"
#include "real/programs/verdict/verdict.h"
#include "sim/scenario/profiles/profile.h"

#define RECORD_DEPTH_MAX 16

/* The runs with one outcome and mistake. */
struct finding {
    char *key, *folder;
    struct json_object *reduced;
    enum outcome_kind outcome;
    guint number; /* among those with its outcome, from 1 */
    guint first, last, runs;
    GPtrArray *names;  /* borrowed texts for program.accept */
    bool only_classic; /* all these runs had classic queues, and the reduced one holds with quorum queues */
};

struct summary {
    const GPtrArray *records;
    struct json_object *program;
    GArray *findings;
    guint runs, standard, outcomes[TEST_RUN_ROWS]; /* the last ones: of the search */
    guint touched;                                 /* runs in which a fault has reached the program */
    guint faulty;                                  /* runs that have faults */
    guint missed;                                  /* cells and replays whose fault has missed its step */
    bool needs_no_fault;
};

/* ---- the program ---- */

static void texts_json(struct json *json, const char *key, const GPtrArray *texts, const GPtrArray *more)
{
    json_open(json, key, '[');
    for (guint i = 0; texts != NULL && i < texts->len; i++)
        json_string(json, NULL, texts->pdata[i]);
    for (guint i = 0; more != NULL && i < more->len; i++)
        json_string(json, NULL, more->pdata[i]);
    json_close(json, ']');
}

/* NULL: the run has no such problem. */
static const char *problem_text(struct json_object *answer, const char *key)
{
    struct json_object *problem;
    for (guint i = 0; (problem = field_item(answer, "problems", i)) != NULL; i++)
        if (field_is(problem, "key", key))
            return field_text(problem, "text");
    return NULL;
}

/* The Kubernetes roles whose settings can hide a bug: the default host name, and SIGTERM for all processes. */
static void assumptions_json(struct json *json, const struct test_setup *setup)
{
    const struct scenario_program *program = &setup->scenario->program;
    g_autoptr(GPtrArray) named = g_ptr_array_new(), signalled = g_ptr_array_new();
    for (uint32_t i = 0; i < program->role_count; i++) {
        const struct scenario_role *role = &program->roles[i];
        if (role->manager != MANAGER_KUBERNETES)
            continue;
        const struct tree_node *keys = tree_get(tree_get(tree_get(setup->tree, "program"), "roles"), role->name);
        if (tree_get(keys, "host-name") == NULL)
            g_ptr_array_add(named, role->name);
        if (!role->signals_main)
            g_ptr_array_add(signalled, role->name);
    }
    json_open(json, "assumed", '{');
    json_texts(json, "stable_host_name", named);
    json_texts(json, "signal_all", signalled);
    json_close(json, '}');
}

struct json_object *program_described(const struct test_setup *setup, const struct traits *traits, guint standard)
{
    struct json_object *answer = traits->answer;
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_string(&json, "name", setup->scenario->name);
    json_unsigned(&json, "seed", setup->seed);
    json_unsigned(&json, "standard", standard);
    json_unsigned(&json, "nodes", setup->scenario->node_count);
    json_string(&json, "profile",
                traits->is_old                     ? TEST_SETUP_OLDER_PROFILE
                : setup->scenario->profile != NULL ? setup->scenario->profile->name
                                                   : NULL);
    texts_json(&json, "only", traits->halts ? NULL : setup->only, NULL);
    json_string(&json, "broker", setup->broker);
    json_string(&json, "recipe", setup->recipe);
    json_bool(&json, "older_profile", traits->is_old);
    texts_json(&json, "created", traits->queues, NULL);
    json_string(&json, "created_as", setup->queues);
    texts_json(&json, "exchanges", traits->exchanges, NULL);
    texts_json(&json, "fed", traits->fed, NULL);
    texts_json(&json, "unfed", traits->unfed, NULL);
    json_bool(&json, "made_up", traits->fed->len > 0 && setup->bodies == NULL);
    json_bool(&json, "bodies_unused", traits->fed->len == 0 && setup->bodies != NULL);
    json_bool(&json, "publishes", field_number(answer, "published") > field_number(answer, "unroutable"));
    json_bool(&json, "receives", field_number(answer, "deliveries") > 0);
    json_bool(&json, "kept_writes", field_is(answer, "kept_writes", "true"));
    json_bool(&json, "ledger", field_number(answer, "ledger") > 0);
    json_string(&json, "ledger_problem", problem_text(answer, REMARK_OF_PATTERN));
    json_bool(&json, "losses_tested",
              setup->scenario->broker.name == NULL ||
                  (field_number(answer, "wanted") > 0 && field_number(answer, "done") > 0));
    json_copy(&json, "scorecard", field(answer, "scorecard"));
    json_number(&json, "max_delay",
                setup->scenario->program.max_delay_ns > 0 ? in_seconds(setup->scenario->program.max_delay_ns) : NAN);
    json_number(&json, "heartbeat", field_number(answer, "survey.heartbeat"));
    json_number(&json, "ends_after", traits->length_ns > 0 ? field_number(answer, "ended") : NAN);
    assumptions_json(&json, setup);
    failures_omitted_json(&json, setup, traits);
    g_autoptr(GPtrArray) missing = cells_missing_roles(setup);
    json_texts(&json, "roles_without_steps", missing);
    texts_json(&json, "serve_options", setup->serving, setup->definitions);
    g_autofree char *text = json_finish(&json), *problem = NULL;
    return stored_json_parse(text, &problem);
}

/* ---- findings ---- */

/* A result nests parts of a record a little deeper, and must still be readable. */
static guint value_depth(struct json_object *value)
{
    guint depth = 0;
    g_autoptr(GPtrArray) keys = field_keys(value, "");
    for (guint i = 0; i < keys->len; i++)
        depth = MAX(depth, value_depth(field_member(value, keys->pdata[i])));
    for (guint i = 0; field_type(value) == FIELD_LIST && i < field_count(value, ""); i++)
        depth = MAX(depth, value_depth(field_item(value, "", i)));
    return depth + 1;
}

struct json_object *record_parse(const char *text)
{
    g_autofree char *problem = NULL;
    g_autoptr(json_object) record = stored_json_parse(text, &problem);
    bool valid = field_text_or_null(record, "outcome") != NULL && value_depth(record) <= RECORD_DEPTH_MAX;
    return valid ? g_steal_pointer(&record) : NULL;
}

/* A record without problems has a key, but names no mistake. */
static char *problem_key(struct json_object *problem)
{
    return g_strconcat(field_is(problem, "accepted", "true") ? "accepted " : "", field_text(problem, "outcome"), " ",
                       field_text(problem, field(problem, "mistake") != NULL ? "mistake" : "key"), NULL);
}

char *record_key(struct json_object *record)
{
    return problem_key(field_count(record, "problems") > 0 ? field_item(record, "problems", 0) : record);
}

/* Takes the key. NULL: there is none, or it is not listed yet. */
static struct finding *finding_find(const struct summary *summary, char *taken)
{
    g_autofree char *key = taken;
    for (guint i = 0; i < summary->findings->len; i++)
        if (g_str_equal(g_array_index(summary->findings, struct finding, i).key, key))
            return &g_array_index(summary->findings, struct finding, i);
    return NULL;
}

static void finding_clear(gpointer finding)
{
    g_free(((struct finding *)finding)->key);
    g_free(((struct finding *)finding)->folder);
    g_ptr_array_unref(((struct finding *)finding)->names);
}

/* The answer of the record that has this mistake as its first problem. NULL: there is none. */
static struct json_object *answer_find(struct json_object *record, const char *key)
{
    g_autofree char *first = record_key(record);
    if (g_str_equal(first, key))
        return field(record, "reduced") != NULL ? field(record, "reduced") : record;
    struct json_object *answer;
    for (guint i = 0; (answer = field_item(record, "further", i)) != NULL; i++) {
        g_autofree char *own = record_key(answer);
        if (g_str_equal(own, key))
            return answer;
    }
    return NULL;
}

static void name_add(const struct finding *finding, struct json_object *problem)
{
    const char *name = field_text_or_null(problem, "name");
    if (name != NULL && !g_ptr_array_find_with_equal_func(finding->names, name, g_str_equal, NULL))
        g_ptr_array_add(finding->names, (char *)name);
}

/* After an interrupt, the run that was being reduced is missing. A later one then stands for it, without a story. */
static void finding_count(struct summary *summary, struct json_object *record, guint run, struct json_object *problem)
{
    struct finding *known = finding_find(summary, problem_key(problem));
    if (known != NULL) {
        known->runs += known->last != run;
        known->last = run;
        name_add(known, problem);
        known->only_classic &= field_is(record, "queues", "classic");
        return;
    }
    g_autofree char *key = problem_key(problem);
    struct json_object *reduced = answer_find(record, key);
    if (reduced == NULL)
        return;
    struct finding finding = {.key = g_steal_pointer(&key),
                              .reduced = reduced,
                              .outcome = field_is(problem, "accepted", "true") ? OUTCOME_HELD
                                                                               : test_run_row_of(record)->outcome,
                              .names = g_ptr_array_new(),
                              .first = run,
                              .last = run,
                              .runs = 1,
                              .only_classic = field_is(reduced, "with_quorum", test_run_word(OUTCOME_HELD))};
    name_add(&finding, problem);
    g_array_append_val(summary->findings, finding);
}

static void findings_count(struct summary *summary, struct json_object *record, guint run)
{
    struct json_object *problem = field_item(record, "problems", 0);
    finding_count(summary, record, run, problem != NULL ? problem : record);
    for (guint i = 1; (problem = field_item(record, "problems", i)) != NULL; i++)
        if (test_run_row_of(problem)->outcome == OUTCOME_FAILED && field_is(problem, "follows", "false"))
            finding_count(summary, record, run, problem);
}

static gint finding_compare(gconstpointer one, gconstpointer other)
{
    double a = field_number(field_item(((const struct finding *)one)->reduced, "problems", 0), "rank");
    double b = field_number(field_item(((const struct finding *)other)->reduced, "problems", 0), "rank");
    return (a > b) - (a < b);
}

/* The gravest one comes first. */
static void findings_number(GArray *findings)
{
    guint counts[OUTCOME_KINDS] = {0};
    g_array_sort(findings, finding_compare); /* it is stable */
    for (guint i = 0; i < findings->len; i++) {
        struct finding *finding = &g_array_index(findings, struct finding, i);
        finding->number = ++counts[finding->outcome];
        if (field(finding->reduced, "files") != NULL && finding->outcome != OUTCOME_HELD)
            finding->folder =
                g_strdup_printf("%s-%u", finding->outcome == OUTCOME_FAILED ? "finding" : "undecided", finding->number);
    }
}

static struct summary summary_new(const GPtrArray *records)
{
    struct summary summary = {.records = records,
                              .program = field(records->pdata[0], "program"),
                              .findings = g_array_new(FALSE, FALSE, sizeof(struct finding))};
    g_array_set_clear_func(summary.findings, finding_clear);
    for (guint run = 0; run < records->len; run++) {
        struct json_object *record = records->pdata[run];
        if (record == NULL)
            continue;
        const struct test_run_row *row = test_run_row_of(record);
        summary.runs++;
        summary.standard += field(record, "name") != NULL;
        summary.outcomes[row - test_run_rows] += field(record, "name") == NULL;
        bool is_replay = field_is(record, "name", TEST_REPLAY_NAME);
        summary.needs_no_fault |= field_is(record, "name", SOAK_NAME) || is_replay;
        summary.missed += field_is(record, "missed", "true") && field_is(record, "outcome", TEST_RUN_UNTOUCHED) &&
                          (is_replay || field(record, "step") != NULL);
        summary.faulty += field_count(record, "struck") > 0;
        summary.touched += row->outcome != OUTCOME_SKIPPED && field_count(record, "struck") > 0;
        if (row->outcome > OUTCOME_HELD)
            findings_count(&summary, record, run);
    }
    findings_number(summary.findings);
    return summary;
}

/* The different texts of this list in all records, in their order. The caller frees the array. */
static GPtrArray *texts_of_all(const struct summary *summary, const char *key)
{
    GPtrArray *texts = g_ptr_array_new();
    struct json_object *text;
    for (guint run = 0; run < summary->records->len; run++)
        for (guint i = 0; (text = field_item(summary->records->pdata[run], key, i)) != NULL; i++)
            if (!g_ptr_array_find_with_equal_func(texts, field_text(text, ""), g_str_equal, NULL))
                g_ptr_array_add(texts, (char *)field_text(text, ""));
    return texts;
}

static bool summary_has_news(const struct summary *summary)
{
    for (guint i = 0; i < summary->findings->len; i++)
        if (g_array_index(summary->findings, struct finding, i).outcome != OUTCOME_HELD)
            return true;
    return false;
}

/* Why runs that all held would still not show that the program copes. The caller frees it. NULL: they would. */
static char *summary_gap(const struct summary *summary)
{
    g_autoptr(GPtrArray) held = texts_of_all(summary, "held"), untested = texts_of_all(summary, "untested");
    if (summary->standard < field_number(summary->program, "standard"))
        return g_strdup("some standard failures did not run");
    if (field_number(summary->program, "standard") == 1 && field_count(summary->program, "only") == 0)
        return NULL; /* the run without faults has a finding */
    if (!field_is(summary->program, "publishes", "true") && !field_is(summary->program, "receives", "true"))
        return g_strdup("no message of the program reached a queue, and it received none. Start its counterpart in the "
                        "same command, or give it a scenario with its queues and producers");
    if (field(summary->program, "max_delay") != NULL && field(summary->program, "scorecard") == NULL)
        return g_strdup("program.max-delay was not tested, because it needs a ledger with both 'want' and 'done'");
    if (field_count(summary->program, "only") == 1 && field_is(field_item(summary->program, "only", 0), "", "none"))
        return g_strdup("--only none tries no fault");
    if (summary->missed > 0)
        return g_strdup(
            "a fault missed its step of the job, because the program's timing differs from the run in "
            "which crashq aimed it. After a change of the program, aim again with 'crashq test --only NAME'");
    if (summary->touched == 0 && field(summary->records->pdata[0], "skip_reason") != NULL)
        return g_strdup("no run has tested the program's recovery");
    if (summary->touched == 0 && !(summary->needs_no_fault && summary->faulty == 0))
        return g_strdup("no fault reached the program. Let it work for some seconds");
    for (guint i = 0; i < untested->len; i++)
        if (!g_ptr_array_find_with_equal_func(held, untested->pdata[i], g_str_equal, NULL) &&
            !summary_has_news(summary))
            return g_strdup_printf("no run tested the expectation '%s'", (const char *)untested->pdata[i]);
    return NULL;
}

/* ---- result.json ---- */

/* `keys` are separated by spaces. */
static void members_copy(struct json *json, struct json_object *object, const char *keys)
{
    g_auto(GStrv) each = g_strsplit(keys, " ", -1);
    for (char **key = each; *key != NULL; key++)
        json_copy(json, *key, field(object, *key));
}

/* An accepted finding stands for a run only if that has no other one. NULL: it has none. */
static const struct finding *record_finding(const struct summary *summary, struct json_object *record)
{
    const struct finding *first = finding_find(summary, record_key(record));
    struct json_object *problem;
    for (guint i = 1;
         first != NULL && first->outcome == OUTCOME_HELD && (problem = field_item(record, "problems", i)) != NULL;
         i++) {
        const struct finding *other = finding_find(summary, problem_key(problem));
        first =
            other != NULL && other->outcome == OUTCOME_FAILED && field_is(problem, "follows", "false") ? other : first;
    }
    return first;
}

/* Such as "step-3-kill". The caller frees it. NULL: the record is no cell. */
static char *cell_folder(struct json_object *record)
{
    char *name = g_strjoin("-", "step", field_text(record, "step.number"), field_text(record, "step.fault"), NULL);
    if (field(record, "step") == NULL)
        g_clear_pointer(&name, g_free);
    return name != NULL ? g_strcanon(name, G_CSET_a_2_z G_CSET_DIGITS, '-') : NULL;
}

static void rows_json(struct json *json, const struct summary *summary)
{
    json_open(json, "failures", '[');
    for (guint run = 0; run < summary->records->len; run++) {
        struct json_object *record = summary->records->pdata[run];
        if (field(record, "name") == NULL)
            continue;
        const struct finding *finding = record_finding(summary, record);
        json_open(json, NULL, '{');
        members_copy(json, record, "name description queues outcome");
        json_number(json, "finding",
                    finding != NULL && finding->outcome != OUTCOME_HELD ? (double)finding->number : NAN);
        json_copy(json, "problem", field(field_item(record, "problems", 0), "text"));
        json_copy(json, "long_wait", field(field_item(record, "problems", 0), "long_wait"));
        json_bool(json, "accepted", finding != NULL && finding->outcome == OUTCOME_HELD);
        members_copy(json, record, "back lost twice scorecard skip_reason");
        g_autofree char *folder = cell_folder(record);
        if (folder != NULL) {
            json_string(json, "folder", field(record, "ended") != NULL ? folder : NULL); /* it was not tried */
            members_copy(json, record, "step faults timing story");
        }
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void findings_json(struct json *json, const char *key, const struct summary *summary, enum outcome_kind outcome)
{
    json_open(json, key, '[');
    for (guint i = 0; i < summary->findings->len; i++) {
        const struct finding *finding = &g_array_index(summary->findings, struct finding, i);
        if (finding->outcome != outcome)
            continue;
        json_open(json, NULL, '{');
        json_unsigned(json, "runs", finding->runs);
        json_unsigned(json, "first_run", finding->first + 1);
        json_bool(json, "only_classic", finding->only_classic);
        json_string(json, "folder", finding->folder);
        texts_json(json, "names", finding->names, NULL);
        members_copy(json, finding->reduced, "key problems faults queues apart second_run limits story timing");
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* The failures that only ever followed another one, without those after the end of the command. */
static void others_json(struct json *json, const struct summary *summary)
{
    g_autoptr(GHashTable) known = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < summary->findings->len; i++)
        if (g_array_index(summary->findings, struct finding, i).outcome == OUTCOME_FAILED)
            g_hash_table_add(known,
                             (char *)field_text(g_array_index(summary->findings, struct finding, i).reduced, "key"));
    json_open(json, "others", '[');
    for (guint run = 0; run < summary->records->len; run++) {
        struct json_object *record = summary->records->pdata[run], *problem;
        for (guint i = 1; !field_is(record, "exited", "true") && (problem = field_item(record, "problems", i)) != NULL;
             i++)
            if (test_run_row_of(problem)->outcome == OUTCOME_FAILED &&
                g_hash_table_add(known, (char *)field_text(problem, "key")))
                json_copy(json, NULL, problem);
    }
    json_close(json, ']');
}

/* The runs in which the program did not fail, and the harm still occurred. `sigkill` counts failed runs too. */
static void runs_with_json(struct json *json, const struct summary *summary)
{
    guint lost = 0, unexplained = 0, permitted = 0, twice = 0, sigkill = 0;
    for (guint run = 0; run < summary->records->len; run++) {
        struct json_object *record = summary->records->pdata[run];
        sigkill += field_is(record, "sigkill", "true");
        if (record == NULL || test_run_row_of(record)->outcome == OUTCOME_FAILED)
            continue;
        bool is_open = field_is(record, "blame_open", "true");
        lost += field_number(record, "lost") > 0 && !is_open;
        unexplained += is_open && test_run_row_of(record)->outcome == OUTCOME_HELD;
        permitted += field_number(record, "permitted") > 0;
        twice += field_number(record, "twice") > 0;
    }
    json_open(json, "runs_with", '{');
    json_unsigned(json, "lost", lost);
    json_unsigned(json, "unexplained_loss", unexplained);
    json_unsigned(json, "permitted_loss", permitted);
    json_unsigned(json, "twice", twice);
    json_unsigned(json, "sigkill", sigkill);
    json_close(json, '}');
}

static char *summary_text(const struct summary *summary, bool unfinished, int *ret_status)
{
    g_autoptr(GArray) judged = judgements_begin(summary_gap(summary));
    g_autoptr(GPtrArray) limits = texts_of_all(summary, "limits");
    for (guint i = 0; i < summary->findings->len; i++)
        judgement_add(judged, g_array_index(summary->findings, struct finding, i).outcome, NULL, NULL);
    *ret_status = judgements_rank(judged)->status;
    struct json json = json_result(RESULT_TEST, field_text(summary->program, "name"));
    json_string(&json, "verdict", judgements_rank(judged)->verdict);
    members_copy(&json, summary->program, "seed");
    json_unsigned(&json, "runs", summary->runs);
    if (unfinished)
        json_bool(&json, "unfinished", true);
    json_string(&json, "vacuous", judgements_untested(judged));
    json_open(&json, "test", '{');
    findings_json(&json, "findings", summary, OUTCOME_FAILED);
    findings_json(&json, "undecided", summary, OUTCOME_UNTESTED);
    findings_json(&json, "accepted", summary, OUTCOME_HELD);
    others_json(&json, summary);
    rows_json(&json, summary);
    json_open(&json, "search", '{');
    json_unsigned(&json, "runs", summary->runs - summary->standard);
    for (size_t i = 0; i < TEST_RUN_ROWS; i++)
        json_unsigned(&json, test_run_rows[i].word, summary->outcomes[i]);
    json_close(&json, '}');
    runs_with_json(&json, summary);
    texts_json(&json, "limits", limits, NULL);
    members_copy(&json, summary->program,
                 "nodes profile older_profile created created_as exchanges fed unfed made_up bodies_unused publishes "
                 "receives scorecard max_delay ledger ledger_problem losses_tested broker heartbeat ends_after only "
                 "kept_writes serve_options assumed roles_without_steps omitted");
    json_close(&json, '}');
    return json_finish(&json);
}

char *test_result_json(const GPtrArray *records, bool unfinished, int *ret_status)
{
    struct summary summary = summary_new(records);
    char *json = summary_text(&summary, unfinished, ret_status);
    g_array_unref(summary.findings);
    return json;
}

/* ---- the folder ---- */

static void decoded_write(FILE *to, const void *encoded)
{
    gsize count = 0;
    g_autofree guchar *bytes = g_base64_decode(encoded, &count);
    fwrite(bytes, 1, count, to);
}

/* A shard can come from anywhere, so its names must stay inside the folder. */
static void files_add(GArray *files, GPtrArray *paths, struct json_object *answer, const char *folder)
{
    struct json_object *stored = field(answer, "files");
    g_autoptr(GPtrArray) names = field_keys(stored, "");
    for (guint i = 0; i < names->len && folder != NULL; i++) {
        if (strstr(names->pdata[i], "..") != NULL)
            continue;
        g_ptr_array_add(paths, g_build_filename(folder, names->pdata[i], NULL));
        struct result_file file = {.name = paths->pdata[paths->len - 1],
                                   .write = decoded_write,
                                   .content = field_text(field_member(stored, names->pdata[i]), "")};
        g_array_append_val(files, file);
    }
}

static bool folder_write(const GPtrArray *records, const char *json, const struct request *request,
                         const char *directory)
{
    struct summary summary = summary_new(records);
    g_autoptr(GArray) files = g_array_new(FALSE, FALSE, sizeof(struct result_file));
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free), recordings = recordings_new();
    g_array_append_vals(files, &(struct result_file){.name = "result.json", .text = json}, 1);
    const char *recipe = field_text_or_null(summary.program, "recipe");
    if (recipe != NULL)
        g_array_append_vals(files, &(struct result_file){.name = "broker.yaml", .text = recipe}, 1);
    for (guint i = 0; i < summary.findings->len; i++) {
        const struct finding *finding = &g_array_index(summary.findings, struct finding, i);
        files_add(files, paths, finding->reduced, finding->folder);
    }
    for (guint run = 0; run < records->len; run++) {
        g_autofree char *folder = cell_folder(records->pdata[run]);
        files_add(files, paths, records->pdata[run], folder);
    }
    struct output_options output = request->output;
    output.quiet = true; /* a test replaces the result of the last one */
    bool written =
        result_write(&output, directory, &g_array_index(files, struct result_file, 0), files->len, recordings);
    g_array_unref(summary.findings);
    return written;
}

int test_result_present(const GPtrArray *records, const struct request *request, const char *directory, char **command)
{
    int status;
    g_autofree char *json = test_result_json(records, cli_interrupted(), &status);
    g_autoptr(GString) program = g_string_new(NULL);
    words_append(program, command, command != NULL ? g_strv_length(command) : 0);
    if (request->output.json)
        cli_print(json);
    else
        report_print(report_of_json(json, (struct page_wishes){.verbose = request->output.verbose,
                                                               .program = command != NULL ? program->str : NULL,
                                                               .directory = directory}));
    if (!folder_write(records, json, request, directory))
        return exit_worst(status, EXIT_IO);
    if (!request->output.json)
        cli_print_line("written  %s", directory);
    return status;
}
