/* Performs one run of `crashq serve` with real clients, from the options to the result. It then replays the recorded
 * inputs to check properties and compute measures, as `crashq run` would, and prints and writes that result. */
#include "real/programs/serve/serve.h"

#include <errno.h>

#include <glib/gstdio.h>

#include "analysis/result/result.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/load.h"

/* ---- before the run ---- */

static void default_put(struct tree_node *root, const char *key, const char *text)
{
    if (tree_get(root, key) == NULL)
        tree_put(root, key, tree_text(text, root->at));
}

/* Notes about settings without effect are left out, because the loader does not know the real clients. */
static struct scenario *tree_load(const char *file, struct tree_node *root, const char *const *sets)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *problem = served_prepare(root);
    struct scenario *scenario = problem == NULL ? scenario_load_served(file, root, sets, &problems) : NULL;
    if (scenario != NULL && !cli_simulates(scenario, "this command serves crashq's own broker"))
        g_clear_pointer(&scenario, scenario_free);
    else if (scenario != NULL)
        problem = served_begin(scenario);
    else if (problems != NULL)
        cli_problems_print(problems);
    if (problem == NULL)
        return scenario;
    cli_say(stderr, "%s: %s\n", file, problem);
    scenario_free(scenario);
    return NULL;
}

static struct scenario *serve_load(const struct serve_options *options, const char *file,
                                   const struct definitions *definitions, const struct logins *logins, int *ret_status)
{
    const struct request *request = &options->request;
    const char *const *sets = request->input.sets;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *root = options->tree != NULL
                                 ? tree_copy(options->tree)
                                 : scenario_read_tree(file, request->input.only, sets, &problems, &io_error);
    if (problems != NULL)
        cli_problems_print(problems);
    *ret_status = io_error ? EXIT_IO : EXIT_USAGE;
    if (root != NULL && definitions != NULL &&
        !definitions_merge(definitions, root, (const char *const *)logins->hosts,
                           request->output.quiet || options->server.watcher != NULL))
        g_clear_pointer(&root, tree_free);
    if (root == NULL)
        return NULL;
    if (file == NULL) {
        default_put(root, "name", "broker");
        default_put(root, "duration", "24h");
        file = "crashq";
    }
    struct scenario *scenario = tree_load(g_str_equal(file, "-") ? "stdin" : file, root, sets);
    tree_free(root);
    return scenario;
}

/* The same command does not give the same run again, so each one gets a new folder. Creating it reserves its number. */
static char *directory_choose(const struct request *request, const struct scenario *scenario)
{
    for (guint number = 1;; number++) {
        g_autofree char *suffix = g_strdup_printf("serve-%u", number);
        g_autofree char *directory = result_directory(request, scenario->name, suffix);
        if (request->output.out != NULL || g_mkdir_with_parents("out", 0755) != 0 || g_mkdir(directory, 0755) == 0 ||
            errno != EEXIST)
            return g_steal_pointer(&directory);
    }
}

/* ---- after the run ---- */

static int result_print(const struct experiment *experiment, const struct request *request, const char *directory)
{
    g_autofree char *json = report_json(experiment, experiment->results->pdata[0], FALSE);
    int status = experiment_status(experiment);
    struct page_wishes wishes = {.verbose = request->output.verbose,
                                 .replayer = &failure_replayer,
                                 .scenario = experiment->scenario,
                                 .directory = directory};
    if (request->output.json)
        cli_print(json);
    else if (!request->output.quiet || status != EXIT_HELD)
        report_print(report_of_json(json, wishes));
    return status;
}

static void inputs_write(FILE *to, const void *content)
{
    const struct guest *guest = content;
    if (guest->input_bytes > 0)
        fwrite(guest->inputs, 1, guest->input_bytes, to);
}

bool serve_files_give(const struct experiment *experiment, GPtrArray *recordings, serve_store *store,
                      const void *context)
{
    const struct scenario *scenario = experiment->scenario;
    recordings_take(recordings, scenario, scenario->tree);
    g_autoptr(GArray) files = result_files_traced(experiment, experiment->results->pdata[0]);
    struct result_file own[] = {{.name = g_strdup(SERVED_PROGRAM_FILE), .text = served_json(scenario)},
                                {g_strdup(SERVED_INPUTS_FILE), .write = inputs_write, .content = scenario->guest}};
    g_array_append_vals(files, own, G_N_ELEMENTS(own));
    return store(context, &g_array_index(files, struct result_file, 0), files->len, recordings);
}

struct destination {
    const struct request *request;
    const char *directory;
};

static bool files_write(const void *context, const struct result_file *files, size_t count, const GPtrArray *recordings)
{
    const struct destination *to = context;
    return result_write(&to->request->output, to->directory, files, count, recordings);
}

static int result_present(const struct experiment *experiment, const struct request *request, const char *directory)
{
    g_autoptr(GPtrArray) recordings = recordings_new();
    int status = result_print(experiment, request, directory);
    if (!serve_files_give(experiment, recordings, files_write, &(struct destination){request, directory}))
        return exit_worst(status, EXIT_IO);
    if (!request->output.json && (!request->output.quiet || status != EXIT_HELD))
        cli_print_line("written  %s", directory);
    return status;
}

static int serve_judge(struct scenario *scenario, const struct server_options *server, const struct request *request,
                       const char *directory)
{
    struct digest served = scenario->guest->fingerprint;
    served_end(scenario);
    struct experiment *experiment = experiment_new(scenario);
    struct run_result *result = run_one_bounded(experiment->shape, server->seed, G_MAXUINT64);
    if (result->failure == NULL && !digest_equal(served, scenario->guest->fingerprint)) {
        result->failure = g_strdup("the repetition differs from the run that the program saw");
        result->broken = TRUE;
    }
    g_ptr_array_add(experiment->results, result);
    experiment->asked = 1;
    experiment_judge(experiment);
    int status = experiment_status(experiment);
    if (server->virtual_run != NULL && status == EXIT_VIOLATED)
        virtual_run_repeat(server->virtual_run, served);
    status = server->watcher != NULL ? server->watcher->judged(server->watcher->context, experiment, status)
                                     : result_present(experiment, request, directory);
    experiment_free(experiment);
    return scenario->guest->end.how == GUEST_INTERRUPTED && cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static int serve_scenario(struct scenario *scenario, const struct request *request, struct server_options *server,
                          struct virtual_run *run)
{
    if (!virtual_run_valid(run, scenario, server) || !server_options_valid(server, scenario))
        return EXIT_USAGE;
    g_autofree char *directory = server->watcher == NULL ? directory_choose(request, scenario) : NULL;
    if (directory != NULL && !result_directory_usable(directory))
        return EXIT_IO;
    server->seed = request_seed(request, scenario);
    int status = !run->wanted || virtual_run_begin(run, scenario, server) ? server_run(scenario, server) : EXIT_IO;
    if (scenario->guest->end.how != GUEST_RUNS)
        return exit_worst(status, serve_judge(scenario, server, request, directory));
    if (directory != NULL && request->output.out == NULL)
        result_remove_tree(directory);
    return status;
}

/* With `ret_scenario`, it only loads. */
static int serve_open(const struct serve_options *options, struct scenario **ret_scenario)
{
    const struct request *request = &options->request;
    struct server_options server = options->server;
    struct virtual_run run = options->virtual_run;
    server.quiet = request->output.quiet;
    server.json = request->output.json;
    g_autoptr(GPtrArray) exported = g_ptr_array_new(), scenarios = g_ptr_array_new();
    for (const char **path = options->logins.definitions; path != NULL && *path != NULL; path++)
        g_ptr_array_add(exported, (char *)*path);
    for (guint i = 0; i < request->input.files->len; i++) {
        char *path = request->input.files->pdata[i];
        g_ptr_array_add(definitions_are_in(path) ? exported : scenarios, path);
    }
    if (scenarios->len > 1 || (server.command != NULL && *server.command == NULL)) {
        cli_say(stderr, "crashq: serve takes at most one scenario, and a command after '--'. Try: crashq serve "
                        "leader-dies.yaml -- python3 worker.py\n");
        return EXIT_USAGE;
    }
    int status = EXIT_USAGE;
    const char *file = scenarios->len > 0 ? scenarios->pdata[0] : NULL;
    struct definitions *definitions = exported->len > 0 ? definitions_open(exported, &status) : NULL;
    if (exported->len > 0 && definitions == NULL)
        return status;
    server.definitions = definitions != NULL ? definitions->root : NULL;
    server.logins = logins_new(
        &options->logins,
        (struct login_wishes){definitions, server_is_public(&server) ? server.address : NULL, server.command != NULL});
    struct scenario *scenario = NULL;
    if (server.logins != NULL && result_directory_available(request))
        scenario = serve_load(options, file, definitions, server.logins, &status);
    if (ret_scenario != NULL)
        *ret_scenario = g_steal_pointer(&scenario);
    if (scenario != NULL)
        status = serve_scenario(scenario, request, &server, &run);
    virtual_run_end(&run);
    scenario_free(scenario);
    g_clear_pointer(&server.logins, logins_free);
    g_clear_pointer(&definitions, definitions_close);
    return status;
}

int serve_perform(const struct serve_options *options)
{
    return serve_open(options, NULL);
}

struct scenario *serve_inspect(const struct serve_options *options, int *ret_status)
{
    struct scenario *scenario = NULL;
    *ret_status = serve_open(options, &scenario);
    return scenario;
}
