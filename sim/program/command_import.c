/* crashq import: prints the definitions of a RabbitMQ broker as a scenario. */
#include <stdio.h>

#include "sim/cli/door.h"
#include "sim/import/definitions.h"
#include "sim/program/commands.h"
#include "sim/scenario/text_file.h"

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
    } else if ((bytes = text_file_read(options.files->pdata[0], &length, &error)) == NULL) {
        g_autofree char *shown = text_escaped(options.files->pdata[0], "");
        cli_say(stderr, "crashq: %s: %s\n", shown, error->message);
        status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
    } else {
        const char *file = options.files->pdata[0];
        text = definitions_import(g_str_equal(file, "-") ? "stdin" : file, bytes, length, &notes);
        if (text == NULL || !options.quiet)
            cli_problems_print(notes);
        status = text != NULL ? EXIT_HELD : EXIT_USAGE;
    }
    if (text != NULL)
        fputs(text, stdout);
    options_clear(&options);
    return status;
}
