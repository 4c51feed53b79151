/* crashq serve: opens the simulated cluster to real clients. Afterwards it repeats the run from their recorded inputs
 * with oracle and measures, as `crashq run` would, and prints and writes that result. */
#include <errno.h>
#include <string.h>

#include <glib/gstdio.h>

#include "analysis/result/door.h"
#include "commands/cli/door.h"
#include "commands/experiment/door.h"
#include "commands/folder/door.h"
#include "commands/serve/door.h"
#include "commands/trace/door.h"
#include "sim/scenario/load.h"

struct serve_options {
    struct request request;
    struct server_options server;
    struct login_options logins;
    struct virtual_run virtual_run;
};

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
    if (scenario != NULL)
        problem = served_begin(scenario);
    else if (problems != NULL)
        cli_problems_print(problems);
    if (problem == NULL)
        return scenario;
    cli_say(stderr, "%s: %s\n", file, problem);
    scenario_free(scenario);
    return NULL;
}

static struct scenario *serve_load(const struct request *request, const char *file,
                                   const struct definitions *definitions, const struct logins *logins, int *ret_status)
{
    const char *const *sets = request->input.sets;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *root = scenario_read_tree(file, request->input.only, sets, &problems, &io_error);
    cli_problems_print(problems);
    *ret_status = io_error ? EXIT_IO : EXIT_USAGE;
    if (root != NULL && definitions != NULL &&
        !definitions_merge(definitions, root, (const char *const *)logins->hosts, request->output.quiet))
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
    g_autofree char *json = report_json(experiment, experiment->results->pdata[0], FALSE), *vacuous = NULL;
    int status = experiment_status(experiment, &vacuous);
    struct page_wishes wishes = {.verbose = request->output.verbose,
                                 .retell = &failure_reteller,
                                 .scenario = experiment->scenario,
                                 .directory = directory};
    if (request->output.json)
        cli_print(json);
    else if (!request->output.quiet || status != EXIT_HELD)
        chapter_print(chapter_of_json(json, wishes));
    return status;
}

static void inputs_write(FILE *to, const void *content)
{
    const struct guest *guest = content;
    if (guest->input_bytes > 0)
        fwrite(guest->inputs, 1, guest->input_bytes, to);
}

static bool result_store(const struct experiment *experiment, const struct request *request, const char *directory)
{
    const struct scenario *scenario = experiment->scenario;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, scenario, scenario->tree);
    g_autoptr(GArray) files = result_files_of_run(experiment, experiment->results->pdata[0]);
    struct result_file own[] = {{.name = SERVED_PROGRAM_FILE, .text = served_json(scenario)},
                                {.name = SERVED_INPUTS_FILE, .write = inputs_write, .content = scenario->guest}};
    g_array_append_vals(files, own, G_N_ELEMENTS(own));
    return result_write(&request->output, directory, &g_array_index(files, struct result_file, 0), files->len,
                        recordings);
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
    g_autofree char *vacuous = NULL;
    if (server->virtual_run != NULL && experiment_status(experiment, &vacuous) == EXIT_VIOLATED)
        virtual_run_repeat(server->virtual_run, served);
    int status = result_print(experiment, request, directory);
    if (!result_store(experiment, request, directory))
        status = exit_worst(status, EXIT_IO);
    else if (!request->output.json && (!request->output.quiet || status != EXIT_HELD))
        cli_print_line("written  %s", directory);
    experiment_free(experiment);
    return scenario->guest->end.how == GUEST_INTERRUPTED && cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static int serve_scenario(struct scenario *scenario, const struct request *request, struct server_options *server,
                          struct virtual_run *run)
{
    if (!virtual_run_valid(run, server) || !server_options_valid(server, scenario))
        return EXIT_USAGE;
    g_autofree char *directory = directory_choose(request, scenario);
    if (!result_directory_usable(directory))
        return EXIT_IO;
    server->seed = request_seed(request, scenario);
    int status = !run->wanted || virtual_run_begin(run, scenario, server) ? server_run(scenario, server) : EXIT_IO;
    if (scenario->guest->end.how != GUEST_RUNS)
        return exit_worst(status, serve_judge(scenario, server, request, directory));
    if (request->output.out == NULL)
        result_remove_tree(directory);
    return status;
}

static int serve_main(const void *parsed)
{
    const struct serve_options *options = parsed;
    const struct request *request = &options->request;
    struct server_options server = options->server;
    struct virtual_run run = options->virtual_run;
    server.quiet = request->output.quiet;
    server.json = request->output.json;
    if (request->input.files->len > 1 || (server.command != NULL && *server.command == NULL)) {
        cli_say(stderr, "crashq: serve takes at most one scenario, and a command after '--'. Try: crashq serve "
                        "leader-dies.yaml -- python3 worker.py\n");
        return EXIT_USAGE;
    }
    int status = EXIT_USAGE;
    const char *file = request->input.files->len > 0 ? request->input.files->pdata[0] : NULL;
    const char *exported = options->logins.definitions;
    if (exported == NULL && file != NULL && definitions_are_in(file))
        exported = g_steal_pointer(&file);
    struct definitions *definitions = exported != NULL ? definitions_open(exported, &status) : NULL;
    if (exported != NULL && definitions == NULL)
        return status;
    server.definitions = definitions != NULL ? definitions->root : NULL;
    server.logins = logins_new(
        &options->logins,
        (struct login_wishes){definitions, server_is_public(&server) ? server.address : NULL, server.command != NULL});
    struct scenario *scenario = NULL;
    if (server.logins != NULL && result_directory_available(request))
        scenario = serve_load(request, file, definitions, server.logins, &status);
    if (scenario != NULL)
        status = serve_scenario(scenario, request, &server, &run);
    virtual_run_end(&run);
    scenario_free(scenario);
    g_clear_pointer(&server.logins, logins_free);
    g_clear_pointer(&definitions, definitions_close);
    return status;
}

static const char about[] =
    "Runs a scenario at the pace of the real clock, with an AMQP 0-9-1 port for each node. Its faults reach the\n"
    "sockets. Without FILE there is one node. FILE can also be a definitions.json of RabbitMQ. User and password are\n"
    "'guest', unless --user, RABBITMQ_DEFAULT_USER or the definitions name others. It stores no message.\n"
    "\n"
    "  crashq serve leader-dies.yaml -- python3 worker.py\n"
    "\n"
    "COMMAND finds the nodes in AMQP_URL and AMQP_URLS. The run ends with it, with the scenario, or with Ctrl-C.\n"
    "crashq then says which messages the program lost, and why. The exit status is 1 if the program, the command or\n"
    "an expectation failed. 'crashq replay', 'trace' and 'report' read the result without the program.";

#define OPTIONS struct serve_options
static const struct option_row rows[] = {
    {ARGUMENTS("[FILE] [-- COMMAND...]", request.input.files)},
    {REST(server.command)},
    {"port", "N", "the AMQP port of the first node (default: 5672); the others follow. 0: free ports",
     OPTION_SERVICE(server.services, SERVICE_AMQP)},
    {"metrics-port", "N", "serve /metrics for Prometheus on this port and the following ones. 0: free ports",
     PARSED(port_choice_parse, struct port_choice, server.metrics)},
    {"listen", "ADDRESS", "instead of loopback; needs a password of your own, from CRASHQ_PASSWORD or --user",
     STRING(server.address)},
    {"virtual-time", NULL, "run COMMAND with a virtual clock and its own network: fast, and the same for a seed",
     FLAG(virtual_run.wanted)},
    {"share-network", NULL, "with --virtual-time: let COMMAND reach the network of this machine",
     FLAG(virtual_run.shares_network)},
    OPTIONS_LOGINS(logins),
    OPTIONS_SERVICES(server.services),
    OPTION_SEED(request.seeds),
    OPTIONS_INPUT(request.input),
    OPTIONS_FOLDER(request.output),
    {"json", NULL, "print the result as JSON instead of the table", FLAG(request.output.json)},
    {"quiet", NULL, "print no faults, and the result only if something failed", FLAG(request.output.quiet)},
    OPTION_VERBOSE(request.output.verbose),
};

const struct command command_serve = {
    .name = "serve",
    .line = "crash-test your own program: open the simulated cluster to AMQP clients",
    .about = about,
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.server.services.ports[SERVICE_AMQP] = {true, SERVER_PORT}},
    .run = serve_main,
};
