/* crashq import: prints the definitions of a RabbitMQ broker as a scenario. */
#include <stdio.h>

#include "sim/program/cli.h"
#include "sim/import/definitions.h"

int command_import(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "import", argc, argv))
        return EXIT_USAGE;
    g_autofree char *bytes = NULL, *text = NULL;
    g_autoptr(GError) error = NULL;
    g_autoptr(GPtrArray) notes = NULL;
    gsize length;
    int status = EXIT_HELD;
    if (options.files->len != 1) {
        fprintf(stderr, "crashq: import takes one file. Try: rabbitmqctl export_definitions definitions.json\n");
        status = EXIT_USAGE;
    } else if (!g_file_get_contents(options.files->pdata[0], &bytes, &length, &error)) {
        fprintf(stderr, "crashq: %s\n", error->message);
        status = EXIT_IO;
    } else {
        text = definitions_import(options.files->pdata[0], bytes, length, &notes);
        if (text == NULL || !options.quiet)
            cli_problems_print(notes);
        status = text != NULL ? EXIT_HELD : EXIT_USAGE;
    }
    if (text != NULL)
        fputs(text, stdout);
    options_clear(&options);
    return status;
}
