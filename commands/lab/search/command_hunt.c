/* crashq hunt: searches seeds for failures (hunt.h), reduces one run of each cause, and prints the report. */
#include <stdio.h>
#include <string.h>

#include <json-c/json.h>

#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "analysis/text/real_support.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/lab/search/internal.h"
#include "commands/study/folder/folder.h"
#include "commands/study/shards/shards.h"
#include "commands/study/trace/trace.h"
#include "models/base/digest.h"
#include "sim/scenario/load.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct hunt_options {
    struct request request;
    bool swarm, first;
    gint64 for_ns;
    guint64 rounds;      /* 0: not given */
    guint64 check_every; /* CHECK_EVERY_UNSET: not given */
};
#define SET_NODES "cluster.nodes="
#define CHECK_EVERY_UNSET G_MAXUINT64

enum { REAL_RUNS = 5, ROUNDS_USUAL = 10, ROUNDS_MAX = 200 };

/* For --broker without a file: the name, the keys of the queue, the rate, and further keys. */
#define USUAL_CLUSTER                                                                                                  \
    "name: %s\n"                                                                                                       \
    "cluster: {nodes: 3}\n"                                                                                            \
    "queues: {orders: {%s}}\n"                                                                                         \
    "producers: {web: {queue: orders, rate: %s}}\n"                                                                    \
    "consumers: {worker: {queue: orders}}\n%s"

/* ---- reduced scenarios ---- */

/* The directory of the reduced scenario: "lost-0-failed-after-kill". */
static char *group_directory(const struct hunt *hunt, const struct group *group)
{
    g_autofree char *name = hunt_cause_folder(group->cause, hunt->swarm != NULL);
    return g_build_filename(hunt->directory, name, NULL);
}

static gboolean group_is_reduced(const struct hunt *hunt, const struct group *group)
{
    g_autofree char *directory = group_directory(hunt, group);
    return directory_has(directory, "repro.yaml");
}

static gboolean group_reduce(const struct hunt *hunt, const struct group *group, const struct request *request)
{
    if (!group_can_rerun(group) || group_is_reduced(hunt, group))
        return TRUE;
    g_autofree char *directory = group_directory(hunt, group);
    struct scenario *drawn = group_is_generated(hunt, group) ? group_generate(hunt, group) : NULL;
    const struct scenario *scenario = group_is_generated(hunt, group) ? drawn : hunt->shape->scenario;
    if (scenario == NULL)
        return TRUE;
    struct output_options inside = request->output;
    inside.out = directory;
    if (drawn != NULL && group_is_of_check(group)) {
        gboolean good = small_check_reduce(drawn, hunt->swarm->fixed, request->jobs, &inside);
        scenario_free(drawn);
        return good;
    }
    const struct tree_node *fixed = hunt->swarm != NULL ? hunt->swarm->fixed : NULL;
    unsigned flags = scenario_is_real(scenario) ? 0 : SHRINK_KEEP_DESIGN; /* a workload needs no consumers */
    struct shrunk *shrunk = drawn != NULL
                                ? shrink_drawn(drawn, fixed, request->jobs, request->output.quiet)
                                : shrink_run(scenario, group->first, flags, request->jobs, request->output.quiet);
    gboolean wanted = shrunk != NULL && !cli_interrupted();
    g_autofree char *text = wanted ? shrunk_write(shrunk, scenario->file, &inside, directory) : NULL;
    shrunk_free(shrunk);
    scenario_free(drawn);
    return !wanted || text != NULL || cli_interrupted();
}

static bool groups_reduce(const struct hunt *hunt, bool of_clusters)
{
    for (guint i = 0; i < hunt->groups->len && !cli_interrupted(); i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        if (g_str_has_suffix(group->cause, HUNT_IN_CLUSTER) == of_clusters && !group_reduce(hunt, group, hunt->request))
            return false;
    }
    return true;
}

/* ---- a fix ---- */

/* A hunt keeps only the first seed of each cause, so these are the known failures. Generated scenarios have no settings
 * in common. False: an error was printed. */
static bool fix_seek(struct hunt *hunt)
{
    if (!cli_explains() || hunt_generates(hunt) || hunt_is_real(hunt) || cli_interrupted())
        return true;
    const struct scenario *scenario = hunt->shape->scenario;
    struct experiment *failed = experiment_new(scenario);
    for (guint i = 0; i < hunt->groups->len; i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        if (group_can_rerun(group) && !group_is_generated(hunt, group))
            g_ptr_array_add(failed->results, experiment_run_compact(failed, group->first));
    }
    if (failed->results->len > 0) {
        struct trials trials = {scenario, scenario->source,
                                .runner = runner_new(hunt->request->jobs, hunt->request->output.quiet)};
        experiment_judge(failed);
        trials_budget(&trials, failed);
        hunt->fix = fix_find(&trials, failed, &(struct seed_counts){hunt->from, hunt->runs, hunt_failures(hunt)});
        trials_clear(&trials);
    }
    experiment_free(failed);
    return hunt->fix == NULL || hunt_write(hunt);
}

/* ---- the report ---- */

/* The trace of a whole run shows the losses of queues, and broken properties. A duplicate, or a message without a
 * route, is only in its own story. */
static void message_add(GString *line, const char *directory)
{
    g_autofree char *file = g_build_filename(directory, "result.json", NULL);
    struct json_object *result = json_object_from_file(file);
    if (result_outcome(result) == OUTCOME_FAILED && field_count(result, "expectations") > 0 &&
        !(field_number(result, "messages.lost") > 0 && durability_finding(result) != NULL) &&
        *run_telling_message(result) != '\0')
        command_add(line, "", run_telling_message(result));
    json_object_put(result);
}

/* Suggests a look at the most frequent cause that has a reduced scenario, or else a run of the first failed seed. */
static void next_add(struct report *report, const struct hunt *hunt, const struct group *reduced)
{
    const GPtrArray *files = hunt->request->input.files;
    if (reduced == NULL && (hunt->groups->len == 0 || (!hunt_generates(hunt) && files->len == 0))) {
        struct subject subject = {.report = report, .wishes.directory = hunt->directory};
        next_command_add(&subject, "report", "", "report.html");
        return;
    }
    const struct group *first = &g_array_index(hunt->groups, struct group, 0);
    for (guint i = hunt->groups->len; i-- > 0;)
        if (hunt_cause_outcome(g_array_index(hunt->groups, struct group, i).cause) == OUTCOME_FAILED)
            first = &g_array_index(hunt->groups, struct group, i);
    bool generated = group_is_generated(hunt, first);
    bool has_known = false; /* as an option, the list would fill the screen */
    for (const char **set = hunt->request->input.sets; *set != NULL; set++)
        has_known |= g_str_has_prefix(*set, SET_KNOWN);
    if (reduced == NULL && !generated && !has_known) {
        struct request one = *hunt->request;
        one.seeds.runs = 1;
        g_autofree char *command = request_command_line("run", &one, files->pdata[0], first->first);
        command_line_add(report, "next", command);
        return;
    }
    const char *repeats = group_is_of_check(first) ? "crashq check" : "crashq run";
    g_autoptr(GString) line = g_string_new(reduced != NULL ? "crashq trace" : repeats);
    g_autofree char *path = reduced != NULL ? group_directory(hunt, reduced)
                            : !generated
                                ? g_strconcat(hunt->directory, "/scenario.yaml", NULL)
                                : g_strdup_printf("%s/seed-%" G_GUINT64_FORMAT ".yaml", hunt->directory, first->first);
    if (reduced != NULL && directory_has(path, REAL_REPORT_FILE)) {
        next_finding_add(report, path);
        return;
    }
    command_add(line, "", path);
    if (reduced == NULL && !generated)
        g_string_append_printf(line, " --seed %" G_GUINT64_FORMAT, first->first);
    if (reduced == NULL && hunt_is_real(hunt) && real_workload_command(hunt->shape->scenario) != NULL)
        command_add(line, "--workload", real_workload_command(hunt->shape->scenario));
    if (reduced != NULL && !group_is_of_check(reduced))
        message_add(line, path);
    command_line_add(report, "next", line->str);
}

/* Adds "PATH: VALUE" for each key below `drawn` that is not fixed. */
static void drawn_keys_collect(GPtrArray *keys, const struct tree_node *drawn, const struct tree_node *fixed,
                               const char *path)
{
    if (drawn->kind != TREE_MAP && fixed == NULL) {
        g_autofree char *value = tree_inline(drawn);
        g_ptr_array_add(keys, g_strdup_printf("'%s: %s'", path, value));
    }
    for (guint i = 0; drawn->kind == TREE_MAP && i + 1 < drawn->items->len; i += 2) {
        const char *key = ((const struct tree_node *)drawn->items->pdata[i])->text;
        g_autofree char *below = g_strconcat(path, ".", key, NULL);
        drawn_keys_collect(keys, drawn->items->pdata[i + 1], tree_get(fixed, key), below);
    }
}

/* An expectation can fail because of a drawn setting. The reduction has removed those that make no difference. */
static void drawn_keys_add(struct report *report, const char *directory, const struct tree_node *fixed)
{
    static const char *const parts[] = {"queues", "exchanges", "producers", "consumers", "cluster", "network"};
    g_autofree char *file = g_build_filename(directory, "scenario.yaml", NULL);
    g_autoptr(GPtrArray) problems = NULL, keys = g_ptr_array_new_with_free_func(g_free);
    bool io_error = false;
    struct tree_node *reduced = scenario_read_tree(file, NULL, NULL, &problems, &io_error);
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++)
        if (tree_get(reduced, parts[i]) != NULL)
            drawn_keys_collect(keys, tree_get(reduced, parts[i]), tree_get(fixed, parts[i]), parts[i]);
    tree_free(reduced);
    g_autofree char *list = list_words(keys);
    if (keys->len > 0)
        report_add(report, BLOCK_TEXT,
                   "The reduced scenario keeps the generated setting%s %s. If your system has other values, add them "
                   "to your file.",
                   plural_ending(keys->len), list);
}

/* The story of the promise that the reduced scenario of a group breaks. In a swarm, also that of an expectation. */
static void story_of_group_add(struct report *report, const struct hunt *hunt, const struct group *group)
{
    int status = EXIT_HELD;
    g_autofree char *directory = group_directory(hunt, group);
    g_autofree char *parent = g_path_get_dirname(directory), *name = g_path_get_basename(directory);
    struct stored_run run = {0};
    bool of_swarm = group->expected == NULL && hunt->swarm != NULL && !group_is_of_check(group);
    if (group->expected != NULL || hunt_is_real(hunt) || of_swarm)
        status = stored_run_open(&run, directory);
    if (run.repro == NULL)
        return;
    struct subject subject =
        subject_inside(&(struct subject){.report = report, .directory = parent, .status = &status}, name);
    g_autofree char *failures = group_is_of_check(group) ? NULL : run_failures(subject.result);
    if (failures == NULL) {
        check_story_add(&subject);
    } else if (run.scenario != NULL && *failures != '\0' &&
               (!of_swarm || result_outcome(subject.result) == OUTCOME_FAILED)) {
        report_add(report, BLOCK_SECTION, "The reduced scenario");
        *failures = g_ascii_tolower(*failures); /* it names the seed of the reduced scenario, which can be another */
        report_add(report, BLOCK_TEXT, "Seed %" G_GUINT64_FORMAT " was reduced to a shorter scenario. In it, %s",
                   group->first, failures);
        if (of_swarm)
            drawn_keys_add(report, directory, hunt->swarm->fixed);
        failure_stories_add(&subject, run.scenario, "");
    }
    subject_close(&subject);
    stored_run_close(&run);
}

static void written_add(struct report *report, const struct hunt *hunt)
{
    guint failed = 0, reduced = 0;
    for (guint i = 0; i < hunt->groups->len; i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        failed += hunt_cause_outcome(group->cause) == OUTCOME_FAILED;
        reduced += group_is_reduced(hunt, group) != 0;
    }
    if (reduced > 0 && reduced < failed)
        report_labelled(report, BLOCK_CODE, "written", "%s, with a short scenario for %u of %u causes", hunt->directory,
                        reduced, failed);
    else
        report_labelled(report, BLOCK_CODE, "written", "%s%s", hunt->directory,
                        reduced > 0 ? ", with a short scenario for each cause" : "");
    if (reduced < failed && !hunt->first && !hunt->unfinished && cli_interrupted())
        report_labelled(report, BLOCK_TEXT, "note",
                        "The reductions were interrupted. To finish them, add --resume --runs %" G_GUINT64_FORMAT ".",
                        hunt->runs);
}

/* A cause names the last fault of its seed, but the reduction may have found that less is enough. */
static const char *faults_remark(const struct tree_node *faults)
{
    if (faults == NULL || faults->kind != TREE_LIST)
        return "";
    for (guint i = 0; i < faults->items->len; i++)
        if (tree_get(faults->items->pdata[i], "kill") == NULL)
            return "";
    return faults->items->len == 0 ? " (it needs no fault)" : " (a kill is enough)";
}

static void finding_add(struct report *report, const struct hunt *hunt, const struct group *group)
{
    g_autofree char *directory = group_directory(hunt, group);
    g_autofree char *file = g_build_filename(directory, "scenario.yaml", NULL);
    if (!directory_has(directory, REAL_REPORT_FILE))
        return;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *reduced = scenario_read_tree(file, NULL, NULL, &problems, &io_error);
    report_labelled(report, BLOCK_CODE, "finding", "%s/" REAL_REPORT_FILE "%s", directory,
                    faults_remark(tree_get(reduced, "faults")));
    tree_free(reduced);
}

static void stress_note_add(struct report *report, const struct hunt *hunt)
{
    for (guint i = 0; i < hunt->groups->len && !hunt_generates(hunt); i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        if (group->future > 0)
            report_labelled(report, BLOCK_TEXT, "note",
                            "Seed %" G_GUINT64_FORMAT " failed in its second run, whose faults overlap. They are in "
                            "seed-%" G_GUINT64_FORMAT ".yaml.",
                            group->first, group->first);
    }
}

static void hunt_print(const struct hunt *hunt, const char *json, double runs_per_s)
{
    const struct request *request = hunt->request;
    const struct page_wishes wishes = {.verbose = request->output.verbose,
                                       .scenario = hunt->swarm == NULL ? hunt->shape->scenario : NULL};
    struct report *report = report_of_json(json, wishes);
    const struct group *reduced = NULL;
    for (guint i = 0; i < hunt->groups->len && reduced == NULL; i++)
        if (group_is_reduced(hunt, &g_array_index(hunt->groups, struct group, i)))
            reduced = &g_array_index(hunt->groups, struct group, i);
    if (reduced != NULL)
        story_of_group_add(report, hunt, reduced);
    if (request->shards.merged == NULL && !request->shards.slurm && !hunt_is_real(hunt))
        report_labelled(report, BLOCK_TEXT, "speed", "%.1f runs per second and core",
                        runs_per_s / (request->jobs != 0 ? request->jobs : g_get_num_processors()))
            ->detail = true;
    if (hunt->for_ns > 0)
        report_labelled(report, BLOCK_TEXT, "repeat", "with --runs %" G_GUINT64_FORMAT " instead of --for", hunt->runs);
    if (hunt_ends_early(hunt))
        report_labelled(report, BLOCK_TEXT, "note",
                        "The search ended early, because every seed failed in the same way. To look for rarer causes, "
                        "add --resume --runs %" G_GUINT64_FORMAT ".",
                        request->seeds.runs);
    stress_note_add(report, hunt);
    written_add(report, hunt);
    for (guint i = 0; i < hunt->groups->len; i++)
        finding_add(report, hunt, &g_array_index(hunt->groups, struct group, i));
    next_add(report, hunt, reduced);
    report_print(report);
}

/* ---- the command ---- */

static int hunt_in_directory(struct hunt *hunt, const struct request *request)
{
    if (!result_directory_usable(hunt->directory))
        return EXIT_IO;
    int status;
    if (request->output.resume && !hunt_read(hunt, &status))
        return status;
    guint64 began = hunt->runs;
    gint64 began_us = g_get_monotonic_time();
    status = hunt_search(hunt);
    if (status != EXIT_HELD)
        return status;
    double runs_per_s = (double)(hunt->runs - began) * 1e6 / (double)MAX(g_get_monotonic_time() - began_us, 1);
    if (!hunt->first &&
        !(groups_reduce(hunt, false) && groups_reduce(hunt, true) && fix_seek(hunt))) /* the cheap ones first */
        return EXIT_IO;
    g_autofree char *json = hunt_json(hunt);
    if (request->output.json)
        cli_print(json);
    else
        hunt_print(hunt, json, runs_per_s);
    g_autoptr(GArray) judged = hunt_judgements(hunt);
    return cli_interrupted() ? EXIT_INTERRUPTED : judgements_rank(judged)->status;
}

/* `subject` is a text that decides the outcome of each seed. */
static int hunt_start(struct hunt *hunt, const char *subject)
{
    struct request naming = *hunt->request;
    naming.seeds.runs = 1; /* a hunt can be continued with more runs */
    gboolean around_file = hunt->swarm != NULL && naming.input.files->len > 0;
    g_autofree char *suffix = g_strdup_printf("%shunt-%" G_GUINT64_FORMAT, around_file ? "swarm-" : "", hunt->from);
    g_autofree char *directory = result_directory(&naming, hunt->name, suffix);
    g_autoptr(GArray) groups = hunt_groups_new(), excused = hunt_groups_new();
    digest_text(digest_bytes(subject, strlen(subject), 0), hunt->digest);
    hunt->directory = directory;
    hunt->groups = groups;
    hunt->excused = excused;
    hunt->risk = risk_new(hunt->swarm == NULL ? hunt->shape->scenario->queue_count : 0);
    int status = hunt->request->shards.number > 0 ? hunt_shard(hunt) : hunt_in_directory(hunt, hunt->request);
    fix_free(hunt->fix);
    g_free(hunt->untested);
    g_free(hunt->risk);
    injected_clear(&hunt->injected);
    return status;
}

static int hunt_scenario(const struct scenario *scenario, const struct hunt_options *options)
{
    struct request request = options->request;
    bool real = scenario_is_real(scenario);
    if (real && !request.seeds.runs_given)
        request.seeds.runs = REAL_RUNS;
    struct world_shape *shape = failure_shape(scenario);
    struct hunt hunt = {.request = &request,
                        .first = options->first,
                        .for_ns = options->for_ns,
                        .name = scenario->name,
                        .shape = shape,
                        .from = request_seed(&request, scenario)};
    if (real && scenario->fault_count == 0)
        hunt.rounds = options->rounds > 0 ? options->rounds : ROUNDS_USUAL;
    g_autofree char *rounds = g_strdup_printf("%" G_GUINT64_FORMAT, hunt.rounds), *broker = real_identity(scenario);
    char *words[] = {"--rounds", rounds, NULL};
    g_autofree char *joined = g_strconcat(" --rounds ", rounds, NULL);
    hunt.words = hunt.rounds > 0 ? words : NULL;
    hunt.options = hunt.rounds > 0 ? joined : NULL;
    g_autofree char *explained = scenario_explain(scenario, 0);
    g_autoptr(GPtrArray) recordings = resume_recordings(scenario);
    g_autofree char *settings = recordings->len > 0 || real ? resume_scenario_digest(scenario) : g_strdup(explained);
    g_autofree char *subject = g_strconcat(settings, broker, rounds, NULL); /* it ends without a broker */
    int status = hunt_start(&hunt, subject);
    shape_free(shape);
    return status;
}

static struct scenario *scenario_open(const struct request *request, int *ret_status)
{
    if (request->input.files->len > 0)
        return cli_load(request->input.files->pdata[0], &request->input, ret_status);
    g_autoptr(GPtrArray) problems = NULL;
    const char *broker = "", *nodes = "3";
    for (const char **set = request->input.sets; *set != NULL; set++) {
        broker = g_str_has_prefix(*set, SET_BROKER) ? *set + strlen(SET_BROKER) : broker;
        nodes = g_str_has_prefix(*set, SET_NODES) ? *set + strlen(SET_NODES) : nodes;
    }
    bool is_kafka = g_str_equal(broker, "kafka"), is_nats = g_str_equal(broker, "nats");
    bool is_alone = g_str_equal(nodes, "1");
    const char *queue = is_kafka ? "a replicated topic" : is_nats ? "streams of NATS" : "a quorum queue";
    g_autofree char *name = g_strconcat(queue, g_str_equal(nodes, "3") && !is_nats ? " on three nodes" : "", NULL);
    const char *replication = is_kafka ? "replication: passive" : "replication: quorum";
    g_autofree char *text =
        g_strdup_printf(USUAL_CLUSTER, is_alone ? "one node" : name, is_alone ? "" : replication,
                        is_nats ? "1/s" : "20/s", is_kafka || is_nats ? "broker: {workload: any}\n" : "");
    struct scenario *scenario = scenario_load_bytes("crashq", text, strlen(text), request->input.sets, &problems);
    cli_problems_print(problems);
    *ret_status = scenario != NULL ? EXIT_HELD : EXIT_USAGE;
    return scenario;
}

static int hunt_file(const struct hunt_options *options)
{
    int status;
    struct scenario *scenario = scenario_open(&options->request, &status);
    if (scenario == NULL)
        return status;
    if (options->rounds > 0 && (!scenario_is_real(scenario) || scenario->fault_count > 0)) {
        cli_say(stderr, "crashq: --rounds generates faults for a real broker: %s\n",
                scenario_is_real(scenario) ? "remove the scenario's faults with --set 'faults=[]'"
                                           : "add --broker NAME, or use --swarm");
        status = EXIT_USAGE;
    } else if (scenario->point_count > 0 && scenario_is_real(scenario->points[0])) {
        cli_say(stderr, "crashq: a hunt on a real broker has no 'vary': choose each value with --set PATH=VALUE\n");
        status = EXIT_USAGE;
    } else {
        status = cli_has_runs(scenario) ? real_adopt(&scenario, &options->request, false) : EXIT_USAGE;
    }
    if (status == EXIT_HELD)
        status = hunt_scenario(scenario, options);
    scenario_free(scenario);
    return status;
}

/* A first scenario shows whether the fixed keys are valid, and has their name and seed. */
static int hunt_swarm(const struct hunt_options *options, const struct swarm *swarm)
{
    const struct request *request = &options->request;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *sample = swarm_sample(swarm, &problems);
    if (sample == NULL) {
        cli_problems_print(problems);
        return EXIT_USAGE;
    }
    g_autofree char *name = request->input.only != NULL ? g_strdup_printf("%s (%s)", sample->name, request->input.only)
                                                        : g_strdup(sample->name);
    guint64 usual = swarm_generates_faults(swarm) ? HUNT_CHECK_EVERY : 0;
    struct hunt hunt = {.request = request,
                        .first = options->first,
                        .for_ns = options->for_ns,
                        .check_every = options->check_every != CHECK_EVERY_UNSET ? options->check_every : usual,
                        .name = name,
                        .swarm = swarm,
                        .from = request_seed(request, sample)};
    g_autofree char *fixed = tree_inline(swarm->fixed), *drawn = scenario_explain(sample, 0);
    g_autofree char *subject = g_strdup_printf("swarm %" G_GUINT64_FORMAT " %s%s", hunt.check_every, fixed, drawn);
    scenario_free(sample);
    return hunt_start(&hunt, subject);
}

static int hunt_fixed_keys(const struct hunt_options *options)
{
    const struct request *request = &options->request;
    const char *file = request->input.files->len > 0 ? request->input.files->pdata[0] : NULL;
    const char *const *sets = request->input.sets;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *fixed = scenario_read_tree(file, request->input.only, sets, &problems, &io_error);
    cli_problems_print(problems);
    if (fixed == NULL)
        return io_error ? EXIT_IO : EXIT_USAGE;
    const struct swarm swarm = {.fixed = fixed, .file = file != NULL ? file : "swarm", .sets = sets};
    const struct tree_node *broker = tree_get(tree_get(fixed, "broker"), "name");
    bool simulates = options->rounds == 0 && (broker == NULL || g_strcmp0(broker->text, "none") == 0);
    if (!simulates)
        cli_say(stderr, "crashq: --swarm generates settings that only the simulator has. Remove it: with --broker, a "
                        "hunt generates the faults if the scenario has none\n");
    bool has_runs = tree_get(fixed, "horizon") == NULL;
    if (!has_runs)
        cli_say(stderr, "%s: " HORIZON_HAS_NO_RUNS "\n", swarm.file);
    bool scaled = tree_get(fixed, "scale") != NULL && g_strcmp0(tree_get(fixed, "scale")->text, "1") != 0;
    if (scaled)
        cli_say(stderr, "%s: " SCALE_IS_UNSUPPORTED "\n", swarm.file);
    int status = simulates && has_runs && !scaled ? hunt_swarm(options, &swarm) : EXIT_USAGE;
    tree_free(fixed);
    return status;
}

static int hunt_perform(const struct hunt_options *options)
{
    const struct request *request = &options->request;
    bool draws = options->swarm;
    for (const char **set = request->input.sets; *set != NULL; set++)
        draws |= g_str_has_prefix(*set, SET_BROKER) && !g_str_equal(*set, SET_BROKER "none");
    if (request->input.files->len > 1 || (request->input.files->len == 0 && !draws))
        cli_say(stderr, "crashq: hunt takes one scenario, or generates its own. Try: crashq hunt --swarm --for 60s\n");
    else if (!options->swarm && options->check_every != CHECK_EVERY_UNSET)
        cli_say(stderr, "crashq: --check-every needs --swarm. To check one scenario, use: crashq check FILE\n");
    else if (options->swarm && scenario_tables_have_programs())
        cli_say(stderr, "crashq: --swarm generates settings that a program of --model lacks. Remove --swarm, and add a "
                        "'chaos' fault to the scenario\n");
    else if (result_directory_available(request))
        return options->swarm ? hunt_fixed_keys(options) : hunt_file(options);
    return EXIT_USAGE;
}

static bool rounds_parse(const char *name, const char *text, void *member)
{
    return option_number(name, text, ROUNDS_MAX, member);
}

static int hunt_request(const struct request *request)
{
    struct hunt_options options = {.request = *request, .check_every = CHECK_EVERY_UNSET};
    char **words = ((const struct shard *)request->shards.merged->pdata[0])->words;
    if (words != NULL && g_strv_length(words) == 2 && !rounds_parse("rounds", words[1], &options.rounds))
        return EXIT_USAGE;
    return hunt_perform(&options);
}

static int hunt_main(const void *parsed)
{
    const struct hunt_options *options = parsed;
    const char *conflict = options->for_ns > 0 ? "needs a fixed number of seeds: replace --for with --runs"
                           : options->first    ? "needs a fixed number of seeds: remove --first"
                           : options->swarm    ? "cannot divide a swarm, whose seeds learn from earlier ones: "
                                                 "give each machine its own --seed"
                                               : NULL;
    return study_options_valid(&options->request, conflict) ? hunt_perform(options) : EXIT_USAGE;
}

static bool every_parse(const char *name, const char *text, void *member)
{
    if (!g_str_equal(text, "0"))
        return option_number(name, text, G_MAXINT64, member);
    *(guint64 *)member = 0;
    return true;
}

/* Adds the entries from earlier --known options, unless `list` redefines them. */
static void known_merge(struct tree_node *list, const char *const *sets, struct problems *problems)
{
    const char *yaml = "{}";
    for (; *sets != NULL; sets++)
        yaml = g_str_has_prefix(*sets, SET_KNOWN) ? *sets + strlen(SET_KNOWN) : yaml;
    struct tree_node *earlier = tree_read(yaml, strlen(yaml), list->at, problems);
    for (guint i = 0; earlier != NULL && earlier->kind == TREE_MAP && i < earlier->items->len; i += 2) {
        const struct tree_node *defect = earlier->items->pdata[i];
        if (tree_get(list, defect->text) == NULL)
            tree_put(list, defect->text, tree_copy(earlier->items->pdata[i + 1]));
    }
    tree_free(earlier);
}

/* The entries become part of the scenario, so a result can be replayed without the file. */
static bool known_parse(const char *name, const char *text, void *member)
{
    if (&real_engine == NULL) {
        real_support_report_missing("--known");
        return false;
    }
    struct problems problems;
    problems_init(&problems, text);
    struct tree_node *list = real_engine.known_load(text, &problems);
    if (list != NULL) {
        known_merge(list, *(const char ***)member, &problems);
        g_autofree char *yaml = tree_inline(list), *set = g_strconcat(SET_KNOWN, yaml, NULL);
        option_append(name, set, member);
    }
    g_autoptr(GPtrArray) errors = problems_list(&problems);
    cli_problems_print(errors);
    problems_clear(&problems);
    tree_free(list);
    return errors->len == 0;
}

static const char about[] =
    "Runs the scenario with many seeds, and groups the failures by cause. A cause is the failed property or\n"
    "expectation, together with the type of the last fault before it. Prints how many seeds failed for each cause,\n"
    "and reduces the first to a short scenario, like 'crashq shrink --keep-design'.\n"
    "Without --runs or --for, the search ends after 30 seeds if they all fail for the same cause.\n"
    "To add random faults, use 'faults: [{chaos: {}}]'. With a program of --model, each seed then gets a second\n"
    "run with many overlapping faults, in which only guarantees and assertions can fail.\n"
    "\n"
    "With --swarm, each seed also randomizes the faults and keys that FILE omits: crashq hunt --swarm --for 60s\n"
    "Some seeds also generate a small scenario and model-check it, like 'crashq check'.\n"
    "\n"
    "With --broker, each seed starts a real cluster in virtual time. If the scenario has no faults, crashq injects\n"
    "cycles of random faults, and reads back all messages after each. FILE is optional: crashq hunt --broker nats\n"
    "Without FILE, a NATS hunt also checks random operations against a reference model, on one server and on three,\n"
    "and a Kafka hunt uses transactions in every other seed.\n"
    "\n"
    "Results are saved in out/NAME-hunt-SEED, with a subdirectory per cause. After Ctrl-C, continue with --resume.";

#define OPTIONS struct hunt_options
static const struct option_row rows[] = {
    {ARGUMENTS("[FILE]", request.input.files)},
    OPTIONS_SEEDS(request.seeds, "search N seeds, starting at --seed (default: 1000, or 5 with --broker)"),
    {"for", "TIME", "search for this long, such as 60s, or until --runs seeds are done", DURATION(for_ns)},
    {"first", NULL, "stop at the first failing seed, without shrinking it", FLAG(first)},
    {"swarm", NULL, "generate a random scenario from each seed; FILE is optional, and its keys stay fixed",
     FLAG(swarm)},
    {"check-every", "N", "with --swarm: model-check every Nth seed; 0 disables (default: 64, or 0 with fixed faults)",
     PARSED(every_parse, guint64, check_every)},
    OPTIONS_INPUT(request.input),
    OPTION_MODEL,
    OPTIONS_BROKER(request.input.sets),
    OPTION_WORKLOAD(request.input.sets),
    {"known", "FILE", "with --broker: count these known defects instead of failing; nats-2.15.3 is built in",
     REPEATED(known_parse, request.input.sets)},
    {"rounds", "N", "with --broker: inject N cycles of random faults per seed (default: 10)",
     PARSED(rounds_parse, guint64, rounds)},
    OPTION_JOBS(request.jobs),
    OPTION_NO_RERUNS("skip the search for causes and fixes"),
    OPTIONS_SHARDS(request.shards),
    OPTION_RESUME(request.output),
    OPTIONS_OUTPUT(request.output),
};

const struct command command_hunt = {
    .name = "hunt",
    .line = "search many seeds for failures, and shrink one per cause",
    .about = about,
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.request.seeds.runs = 1000, .check_every = CHECK_EVERY_UNSET},
    .run = hunt_main,
    .merge = hunt_request,
};
