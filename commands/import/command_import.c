/* crashq import: prints the definitions of a RabbitMQ broker as a scenario. */
#include <stdio.h>

#include "commands/cli/door.h"
#include "commands/import/imported.h"

int command_import(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "import", argc, argv))
        return EXIT_USAGE;
    g_autofree char *bytes = NULL, *text = NULL;
    g_autoptr(GPtrArray) notes = NULL;
    struct import_file file;
    int status = EXIT_HELD;
    if (options.files->len != 1) {
        fprintf(stderr, "crashq: import takes one file. Try: rabbitmqctl export_definitions definitions.json\n");
        status = EXIT_USAGE;
    } else if ((bytes = imported_read(options.files->pdata[0], &file, &status)) != NULL) {
        text = imported_scenario(&file, &options, &notes, &status);
    }
    if (text != NULL && !options.quiet)
        cli_problems_print(notes);
    if (text != NULL)
        fputs(text, stdout);
    options_clear(&options);
    return status;
}
