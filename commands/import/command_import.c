/* crashq import: prints the definitions of a RabbitMQ broker as a scenario. */
#include "commands/cli/door.h"
#include "commands/import/imported.h"

struct import_options {
    struct input_options input;
    const char *config;
    bool quiet;
};

static int import_main(const void *parsed)
{
    const struct import_options *options = parsed;
    g_autofree char *bytes = NULL, *text = NULL;
    g_autoptr(GPtrArray) notes = NULL;
    struct import_file file;
    int status = EXIT_HELD;
    if (options->input.files->len != 1) {
        cli_say(stderr, "crashq: import takes one file. Try: rabbitmqctl export_definitions definitions.json\n");
        status = EXIT_USAGE;
    } else if ((bytes = imported_read(options->input.files->pdata[0], &file, &status)) != NULL) {
        text = imported_scenario(&file, &options->input, options->config, &notes, &status);
    }
    if (text != NULL && !options->quiet)
        cli_problems_print(notes);
    if (text != NULL)
        cli_print(text);
    return status;
}

static const char about[] =
    "Reads the definitions that 'rabbitmqctl export_definitions FILE' or the management plugin exported, and prints\n"
    "a scenario with the same queues, exchanges and bindings, and the profile of their version. Arguments, policies\n"
    "and defaults apply as in RabbitMQ. Producers and consumers are examples. With - as DEFINITIONS, it reads\n"
    "standard input.\n"
    "\n"
    "Settings that are not simulated are listed as notes, and as comments in the scenario.";

#define OPTIONS struct import_options
static const struct option_row rows[] = {
    {ARGUMENTS("DEFINITIONS", input.files)},
    OPTION_CONFIG(config),
    OPTION_SET(input),
    {"quiet", NULL, "print no notes", FLAG(quiet)},
};

const struct command command_import = {
    .name = "import",
    .line = "print the definitions of a RabbitMQ broker as a scenario",
    .about = about,
    OPTION_TABLE(rows),
    .run = import_main,
};
