/* crashq serve: opens the simulated cluster to real clients. Afterwards it repeats the run from their recorded inputs
 * with oracle and measures, as `crashq run` would, and prints and writes that result. */
#include <errno.h>
#include <string.h>

#include <glib/gstdio.h>

#include "analysis/result/door.h"
#include "analysis/story/door.h"
#include "commands/cli/door.h"
#include "commands/folder/door.h"
#include "commands/serve/door.h"
#include "commands/terminal/door.h"
#include "commands/trace/door.h"
#include "sim/scenario/evidence.h"
#include "sim/scenario/load.h"

/* ---- before the run ---- */

static bool port_read(const char *option, const char *text, uint16_t *port)
{
    guint64 number = *port;
    bool valid = text == NULL || g_ascii_string_to_unsigned(text, 10, 0, UINT16_MAX, &number, NULL);
    if (!valid)
        cli_say(stderr, "crashq: --%s takes a port from 1 to 65535, or 0 for free ones, not '%s'\n", option, text);
    *port = (uint16_t)number;
    return valid;
}

static bool words_read(const struct options *options, char **command, struct server_options *ret_server)
{
    const char *password = g_getenv(SERVER_PASSWORD_VARIABLE);
    bool own = password != NULL && *password != '\0' && !g_str_equal(password, "guest");
    *ret_server = (struct server_options){.address = options->listen,
                                          .password = own ? password : NULL,
                                          .port = SERVER_PORT,
                                          .metrics = options->metrics_port != NULL,
                                          .quiet = options->quiet,
                                          .json = options->json,
                                          .command = command};
    if (options->files->len > 1 || (command != NULL && *command == NULL)) {
        fprintf(stderr, "crashq: serve takes at most one scenario, and a command after '--'. Try: crashq serve "
                        "leader-dies.yaml -- python3 worker.py\n");
        return false;
    }
    return port_read("port", options->port, &ret_server->port) &&
           port_read("metrics-port", options->metrics_port, &ret_server->metrics_port) &&
           result_directory_available(options);
}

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
    struct scenario *scenario = problem == NULL ? scenario_load_tree(file, root, sets, &problems) : NULL;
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

static struct scenario *serve_load(const struct options *options, int *ret_status)
{
    const char *file = options->files->len > 0 ? options->files->pdata[0] : NULL;
    const char *const *sets = (const char *const *)options->sets->pdata;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *root = scenario_read_tree(file, options->only, sets, &problems, &io_error);
    cli_problems_print(problems);
    *ret_status = io_error ? EXIT_IO : EXIT_USAGE;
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
static char *directory_choose(const struct options *options, const struct scenario *scenario)
{
    for (guint number = 1;; number++) {
        g_autofree char *suffix = g_strdup_printf("serve-%u", number);
        g_autofree char *directory = result_directory(options, scenario->name, suffix);
        if (options->out != NULL || g_mkdir_with_parents("out", 0755) != 0 || g_mkdir(directory, 0755) == 0 ||
            errno != EEXIST)
            return g_steal_pointer(&directory);
    }
}

/* ---- after the run ---- */

static void conduct_print(const struct experiment *experiment, const struct run_result *result)
{
    const struct conduct *conduct = result->conduct;
    g_autofree char *remarks = conduct_text(conduct, REMARK_NOTE);
    const struct remark *failure = conduct_remark(conduct, REMARK_FAILED);
    printf("\nprogram  connections: %" G_GUINT64_FORMAT ", messages published: %" G_GUINT64_FORMAT
           ", sent again: %" G_GUINT64_FORMAT ", deliveries: %" G_GUINT64_FORMAT "\n%s",
           conduct->connections, conduct->messages, conduct->sent_again, conduct->deliveries, remarks);
    if (failure == NULL || failure->example.sequence == 0)
        return;
    struct trace *trace = trace_message(experiment->scenario, result->seed, &failure->example);
    printf("\nthe first lost message\n");
    trace_print(trace, 2);
    trace_free(trace);
}

static int result_print(const struct experiment *experiment, const struct options *options)
{
    const struct run_result *result = experiment->results->pdata[0];
    g_autofree char *vacuous = NULL;
    int status = experiment_status(experiment, &vacuous);
    if (options->json) {
        g_autofree char *json = report_json(experiment, result, FALSE);
        fputs(json, stdout);
    } else if (!options->quiet || status != EXIT_HELD) {
        g_autofree char *failed = g_ascii_strup(status_verdict(status), -1);
        g_autofree char *evidence = evidence_text(experiment->scenario);
        if (result_value(result, "messages.attempted") > 0 || run_violated(experiment, result) != 0 ||
            experiment->expectations->len > 0) {
            putchar('\n');
            report_table(experiment, options, NULL);
        }
        conduct_print(experiment, result);
        bool reason = vacuous != NULL && status != EXIT_VIOLATED;
        printf("\nverdict  %s%s%s\nevidence %s\n", status == EXIT_HELD ? "held" : failed, reason ? ": " : "",
               reason ? vacuous : "", evidence);
    }
    return status;
}

static void inputs_write(FILE *to, const void *content)
{
    const struct guest *guest = content;
    if (guest->input_bytes > 0)
        fwrite(guest->inputs, 1, guest->input_bytes, to);
}

static bool result_store(const struct experiment *experiment, const struct options *options, const char *directory)
{
    const struct scenario *scenario = experiment->scenario;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, scenario, scenario->tree);
    g_autoptr(GArray) files = result_files_of_run(experiment, experiment->results->pdata[0]);
    struct result_file own[] = {{.name = SERVED_PROGRAM_FILE, .text = served_json(scenario)},
                                {.name = SERVED_INPUTS_FILE, .write = inputs_write, .content = scenario->guest}};
    g_array_append_vals(files, own, G_N_ELEMENTS(own));
    return result_write(options, directory, &g_array_index(files, struct result_file, 0), files->len, recordings);
}

static int serve_judge(struct scenario *scenario, guint64 seed, const struct options *options, const char *directory)
{
    struct digest served = scenario->guest->fingerprint;
    served_end(scenario);
    struct experiment *experiment = experiment_new(scenario);
    struct run_result *result = run_one_bounded(experiment->shape, seed, G_MAXUINT64);
    if (result->failure == NULL && !digest_equal(served, scenario->guest->fingerprint)) {
        result->failure = g_strdup("the repetition differs from the run that the program saw");
        result->broken = TRUE;
    }
    g_ptr_array_add(experiment->results, result);
    experiment->asked = 1;
    experiment_judge(experiment);
    int status = result_print(experiment, options);
    if (!result_store(experiment, options, directory))
        status = exit_worst(status, EXIT_IO);
    else if (!options->json && (!options->quiet || status != EXIT_HELD))
        cli_say(stdout, "written  %s\n", directory);
    experiment_free(experiment);
    return scenario->guest->end.how == GUEST_INTERRUPTED && cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static int serve_scenario(struct scenario *scenario, const struct options *options, struct server_options *server)
{
    if (!server_options_valid(server, scenario))
        return EXIT_USAGE;
    g_autofree char *directory = directory_choose(options, scenario);
    if (!result_directory_usable(directory))
        return EXIT_IO;
    server->seed = options->seed_given ? options->seed : scenario->seed;
    int status = server_run(scenario, server);
    if (scenario->guest->end.how != GUEST_RUNS)
        return exit_worst(status, serve_judge(scenario, server->seed, options, directory));
    if (options->out == NULL)
        result_remove_tree(directory);
    return status;
}

int command_serve(int argc, char **argv)
{
    int own = 0, status = EXIT_USAGE;
    while (own < argc && strcmp(argv[own], "--") != 0)
        own++;
    struct options options;
    struct server_options server;
    if (!options_parse(&options, "serve", own, argv))
        return EXIT_USAGE;
    bool valid = words_read(&options, own < argc ? argv + own + 1 : NULL, &server);
    struct scenario *scenario = valid ? serve_load(&options, &status) : NULL;
    if (scenario != NULL)
        status = serve_scenario(scenario, &options, &server);
    scenario_free(scenario);
    options_clear(&options);
    return status;
}
