/* crashq audit: runs the standard failures against a scenario, or against the definitions of a RabbitMQ broker. */
#include "analysis/result/door.h"
#include "commands/audit/door.h"
#include "commands/cli/door.h"
#include "commands/folder/door.h"
#include "commands/import/door.h"
#include "sim/scenario/load.h"

static int audit_finish(struct audit *audit, const struct options *options, const char *directory)
{
    if (!result_directory_usable(directory))
        return EXIT_IO;
    if (!audit_run(audit)) {
        fprintf(stderr, "crashq: interrupted before all failures were simulated: there is no result\n");
        return EXIT_INTERRUPTED;
    }
    g_autofree char *json = options->json ? audit_json(audit) : NULL;
    if (json != NULL)
        fputs(json, stdout);
    else
        audit_print(audit, directory);
    if (!audit_write(audit, directory))
        return EXIT_IO;
    if (json == NULL)
        cli_say(stdout, "written  %s\n", directory);
    return cli_interrupted() ? EXIT_INTERRUPTED : audit_status(audit);
}

static int audit_scenario(const struct scenario *scenario, const GPtrArray *notes, const struct options *options)
{
    if (scenario->model != MODEL_BROKER) {
        cli_say(stderr, "crashq: %s: audit tests the queues of a broker: remove 'model'\n", scenario->file);
        return EXIT_USAGE;
    }
    struct audit *audit =
        audit_new(scenario, scenario->source != NULL ? scenario->source : scenario->tree, notes, options);
    if (audit == NULL)
        return EXIT_USAGE;
    g_autofree char *suffix =
        g_strdup_printf("audit-%" G_GUINT64_FORMAT, options->seed_given ? options->seed : scenario->seed);
    g_autofree char *directory = result_directory(options, scenario->name, suffix);
    int status = audit_finish(audit, options, directory);
    audit_free(audit);
    return status;
}

/* `notes`: of the import, which has applied --set; NULL: the file is a scenario. */
static int audit_text(const struct import_file *file, const GPtrArray *notes, const struct options *options)
{
    const char *const *sets = notes == NULL ? (const char *const *)options->sets->pdata : NULL;
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) all = scenario_load_all_bytes(file->name, file->bytes, file->length, sets, &problems);
    if (all == NULL) {
        cli_problems_print(problems);
        return EXIT_USAGE;
    }
    for (guint i = 0; i < all->len; i++) {
        const struct scenario *scenario = all->pdata[i];
        if (options->only == NULL || g_str_equal(options->only, i == 0 ? SCENARIO_BASE : scenario->variant))
            return audit_scenario(scenario, notes, options);
    }
    cli_say(stderr, "crashq: %s has no variant '%s'\n", file->name, options->only);
    return EXIT_USAGE;
}

static int audit_file(const struct options *options)
{
    int status = EXIT_USAGE;
    struct import_file file;
    g_autofree char *bytes = imported_read(options->files->pdata[0], &file, &status);
    if (bytes == NULL)
        return status;
    if (definitions_recognize(&file)) {
        g_autoptr(GPtrArray) notes = NULL;
        g_autofree char *text = imported_scenario(&file, options, &notes, &status);
        return text != NULL ? audit_text(&(struct import_file){file.name, text, strlen(text)}, notes, options) : status;
    }
    if (options->config == NULL)
        return audit_text(&file, NULL, options);
    cli_say(stderr, "crashq: --config needs the definitions of a broker, but %s is a scenario\n", file.name);
    return EXIT_USAGE;
}

int command_audit(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "audit", argc, argv))
        return EXIT_USAGE;
    int status = EXIT_USAGE;
    if (options.files->len != 1)
        fprintf(stderr, "crashq: audit takes one scenario or definitions file. Try: crashq audit definitions.json\n");
    else if (result_directory_available(&options))
        status = audit_file(&options);
    options_clear(&options);
    return status;
}
