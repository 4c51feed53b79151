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
    int status = EXIT_HELD;
    if (options->input.files->len == 0) {
        cli_say(stderr, "crashq: import takes the files of a broker. Try: rabbitmqctl export_definitions FILE\n");
        return EXIT_USAGE;
    }
    struct import_input *input = import_input_open(&options->input, options->config, &status);
    struct imported *imported = input != NULL ? imported_scenario(input, &status) : NULL;
    if (imported != NULL && !options->quiet)
        cli_problems_print(imported->notes);
    if (imported != NULL)
        cli_print(imported->text);
    imported_free(imported);
    import_input_close(input);
    return status;
}

static const char about[] =
    "Reads the definitions that 'rabbitmqctl export_definitions FILE' or the management plugin exported, and prints\n"
    "a scenario with the same queues, exchanges and bindings, and the profile of their version. Arguments, policies\n"
    "and defaults apply as in RabbitMQ. Producers and consumers are examples. With - as FILE, it reads\n"
    "standard input.\n"
    "\n"
    "Settings that are not simulated are listed as notes, and as comments in the scenario.";

#define OPTIONS struct import_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE...", input.files)},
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
