/* crashq import: prints the files of a broker as a scenario. */
#include "real/brokers/import/import.h"
#include "commands/cli/cli.h"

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
    "Reads the files of one broker, and prints a scenario with the same queues and nodes, and the profile of its\n"
    "version. It recognises each file by its content:\n"
    "\n"
    "  RabbitMQ, LavinMQ  exported definitions, /api/queues, rabbitmq.conf, resources of RabbitMQ's operators\n"
    "  NATS               streams and consumers in JSON, the configuration of a server\n"
    "  Kafka              'kafka-topics.sh --describe', server.properties, resources of Strimzi\n"
    "  Kafka, RabbitMQ    the clients in Spring's application.yml and .properties\n"
    "  all                Docker Compose, values of Helm\n"
    "\n"
    "Clients are examples, unless a file describes them. Notes list the parts that are left out or assumed, also as\n"
    "comments in the scenario. With - as FILE, it reads standard input.";

#define OPTIONS struct import_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE...", input.files)},
    OPTION_CONFIG(config),
    OPTION_SET(input),
    {"quiet", NULL, "print no notes", FLAG(quiet)},
};

const struct command command_import = {
    .name = "import",
    .line = "print the files of a broker as a scenario",
    .about = about,
    OPTION_TABLE(rows),
    .run = import_main,
};
