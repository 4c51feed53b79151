/* crashq audit: runs the standard failures against a scenario, or against the definitions of a RabbitMQ broker. */
#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "commands/deployment/audit/internal.h"
#include "commands/deployment/import/import.h"
#include "commands/study/folder/folder.h"
#include "sim/scenario/load.h"

struct audit_options {
    struct request request;
    const char *config;
    bool all, no_plan;
    struct gate_options gate;
    struct notices_options notices;
};

static void words_add(GPtrArray *words, const char *option, const char *const *values)
{
    for (; *values != NULL; values++)
        g_ptr_array_add(words, g_strconcat(option, *values, NULL));
}

/* The words with which a merge repeats the command. A shard holds no copy of a broker's files, which have secrets. */
static char **words_new(const struct audit_options *options)
{
    const struct input_options *input = &options->request.input;
    GPtrArray *words = g_ptr_array_new();
    for (guint i = 0; i < input->files->len; i++) {
        const char *file = input->files->pdata[i];
        g_ptr_array_add(words, g_strconcat(file[0] == '-' && file[1] != '\0' ? "./" : "", file, NULL));
    }
    words_add(words, "--config=", (const char *[]){options->config, NULL});
    words_add(words, "--set=", input->sets);
    words_add(words, "--", (const char *[]){options->all ? "all" : NULL, NULL});
    words_add(words, "--", (const char *[]){options->no_plan ? "no-plan" : NULL, NULL});
    option_harms_add(words, options->gate.harms);
    words_add(words, "--baseline=", (const char *[]){options->gate.baseline, NULL});
    words_add(words, "--rules=", options->notices.files);
    words_add(words, "--label=", options->notices.labels);
    if (options->notices.every_ns > 0)
        g_ptr_array_add(words, g_strdup_printf("--every=%" G_GINT64_FORMAT "ns", options->notices.every_ns));
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, FALSE);
}

static int audit_finish(struct audit *audit, const struct audit_options *options, const char *directory)
{
    if (!audit_run(audit)) {
        cli_say(stderr, "crashq: interrupted before all failures were simulated: there is no result\n");
        return EXIT_INTERRUPTED;
    }
    g_autofree char *json = audit_json(audit, true);
    bool written = audit_write(audit, json, directory);
    if (options->request.output.json) {
        cli_print(json);
    } else {
        bool verbose = options->request.output.verbose;
        g_autofree char *of_models = audit_json(audit, false);
        struct page_wishes wishes = {.all = options->all || verbose, .verbose = verbose, .directory = directory};
        struct report *report = report_of_json(of_models, wishes);
        if (written)
            report_labelled(report, BLOCK_CODE, "written", "%s", directory);
        report_print(report);
    }
    if (!written)
        return EXIT_IO;
    return cli_interrupted() ? EXIT_INTERRUPTED : audit_status(audit);
}

static int audit_scenario(const struct scenario *scenario, struct audit_input input,
                          const struct audit_options *options)
{
    const struct request *request = &options->request;
    if (scenario->model != MODEL_BROKER) {
        cli_say(stderr, "crashq: %s: audit tests the queues of a broker: remove 'model'\n", scenario->file);
        return EXIT_USAGE;
    }
    input.scenario = scenario;
    input.tree = scenario->source != NULL ? scenario->source : scenario->tree;
    struct audit *audit = audit_new(&input, request);
    if (audit == NULL)
        return EXIT_USAGE;
    g_autofree char *suffix = g_strdup_printf("audit-%" G_GUINT64_FORMAT, request_seed(request, scenario));
    g_autofree char *directory = result_directory(request, scenario->name, suffix);
    struct batches *batches = batches_new(request);
    g_auto(GStrv) words = words_new(options);
    int status = audit_begin(audit, batches, words, directory);
    if (status == EXIT_HELD && request->shards.number == 0)
        status = audit_finish(audit, options, directory);
    batches_free(batches, status);
    audit_free(audit);
    return status;
}

/* `input` lacks only the scenario. An import has applied --set already. */
static int audit_text(const struct import_file *file, struct audit_input input, const struct audit_options *options)
{
    const struct request *request = &options->request;
    const char *const *sets = input.imported == NULL ? request->input.sets : NULL;
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) all = scenario_load_all_bytes(file->name, file->bytes, file->length, sets, &problems);
    if (all == NULL) {
        cli_problems_print(problems);
        return EXIT_USAGE;
    }
    for (guint i = 0; i < all->len; i++) {
        const struct scenario *scenario = all->pdata[i];
        if (request->input.only == NULL || g_str_equal(request->input.only, i == 0 ? SCENARIO_BASE : scenario->variant))
            return cli_simulates(scenario,
                                 "'audit' works only with the simulator, because it needs hundreds of runs") &&
                           cli_suits_real_broker(scenario)
                       ? audit_scenario(scenario, input, options)
                       : EXIT_USAGE;
    }
    cli_say(stderr, "crashq: %s has no variant '%s'\n", file->name, request->input.only);
    return EXIT_USAGE;
}

static int audit_file(const struct audit_options *options, const struct gate *gate, struct notices *notices)
{
    const struct request *request = &options->request;
    int status = EXIT_USAGE;
    struct import_input *input = import_input_open_readable(&request->input, options->config, &status);
    if (input == NULL)
        return status;
    const struct import_file *file = input->request.files;
    struct audit_input wanted = {.gate = gate, .notices = notices, .no_plan = options->no_plan};
    if (!import_input_is_scenario(input)) {
        struct imported *imported = imported_scenario_of_readable(input, &status);
        wanted.files = &input->request;
        wanted.imported = imported;
        wanted.no_plan |= imported != NULL && imported->only_buckets;
        if (imported != NULL)
            status =
                audit_text(&(struct import_file){file->name, imported->text, strlen(imported->text)}, wanted, options);
        imported_free(imported);
    } else if (options->config == NULL) {
        status = audit_text(file, wanted, options);
    } else {
        cli_say(stderr, "crashq: --config needs the definitions of a broker, but %s is a scenario\n", file->name);
    }
    import_input_close(input);
    return status;
}

static int audit_with_rules(const struct audit_options *options, const struct gate *gate)
{
    struct notices *notices;
    int status = notices_open(&options->notices, &notices);
    if (status == EXIT_HELD)
        status = audit_file(options, gate, notices);
    notices_free(notices);
    return status;
}

static int audit_main(const void *parsed)
{
    struct audit_options options = *(const struct audit_options *)parsed;
    options.no_plan |= !cli_explains(); /* the plan is an audit's search for fixes */
    const struct request *request = &options.request;
    int status = EXIT_USAGE;
    struct gate *gate = NULL;
    if (request->input.files->len == 0)
        cli_say(stderr, "crashq: audit takes one scenario, or the files of a broker. Try: crashq audit FILE\n");
    else if (request->shards.number > 0 &&
             (g_ptr_array_find_with_equal_func(request->input.files, "-", g_str_equal, NULL) ||
              g_strcmp0(options.config, "-") == 0))
        cli_say(stderr, "crashq: --shard needs files that the merge can read again, not standard input\n");
    else if (result_directory_available(request) && gate_open(&options.gate, &gate, &status))
        status = audit_with_rules(&options, gate);
    gate_free(gate);
    return status;
}

static const char about[] =
    "Simulates standard failures for a scenario or a broker's configuration files: a process crash, a machine\n"
    "failure, a pause, a partition, a rolling restart, a power loss on all nodes, a stuck consumer and an alarm.\n"
    "\n"
    "Prints any misconfigurations, and the losses, rejections, outages and duplicates for each kind of queue. It\n"
    "then suggests a plan: a few changes that it has simulated together, each with its cost. The saved result\n"
    "contains the plan as broker settings, and a scenario for each run. crashq never changes your broker.\n"
    "\n"
    "Risks affect the exit code only with --fail-on or --baseline.";

#define OPTIONS struct audit_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE...", request.input.files)},
    OPTION_CONFIG(config),
    {"all", NULL, "print a row for every queue and failure, even with many queues", FLAG(all)},
    {"no-plan", NULL, "only find the risks, which is faster", FLAG(no_plan)},
    {"fail-on", "HARM,...", "exit with 1 on: lost, expired, rejected, outage, duplicated, stuck, mistake, or any",
     PARSED(option_harms, unsigned, gate.harms)},
    {"baseline", "RESULT", "fail only on risks that are new since this audit (its directory or JSON file)",
     STRING(gate.baseline)},
    {"rules", "FILE", "report the failures that these Prometheus alert rules miss; can be repeated",
     REPEATED(option_append, notices.files)},
    {"every", "TIME", "with --rules: Prometheus's scrape_interval and evaluation_interval (default: 15s)",
     DURATION(notices.every_ns)},
    OPTION_LABEL(notices.labels),
    OPTIONS_SEEDS(request.seeds, "run each case with N seeds, starting at --seed"),
    OPTIONS_INPUT(request.input),
    OPTION_JOBS(request.jobs),
    OPTION_NO_RERUNS("imply --no-plan"),
    OPTION_SHARD(request.shards),
    {"resume", NULL, "continue an interrupted audit", FLAG(request.output.resume)},
    OPTIONS_OUTPUT(request.output),
};

const struct command command_audit = {
    .name = "audit",
    .line = "test each queue under standard failures, and suggest fixes",
    .about = about,
    OPTION_TABLE(rows),
    .run = audit_main,
    .merge = gather_repeat,
};
