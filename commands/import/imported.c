#include "commands/import/imported.h"

#include "sim/scenario/text_file.h"

char *imported_read(const char *path, struct import_file *ret_file, int *ret_status)
{
    g_autoptr(GError) error = NULL;
    gsize length;
    char *bytes = text_file_read(path, &length, &error);
    if (bytes == NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, error->message);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return NULL;
    }
    *ret_file = (struct import_file){.name = g_str_equal(path, "-") ? "stdin" : path, .bytes = bytes, .length = length};
    return bytes;
}

char *imported_scenario(const struct import_file *definitions, const struct options *options, GPtrArray **ret_notes,
                        int *ret_status)
{
    struct import_request request = {.definitions = *definitions, .sets = (const char *const *)options->sets->pdata};
    if (g_strcmp0(options->config, "-") == 0 && g_str_equal(options->files->pdata[0], "-")) {
        fprintf(stderr, "crashq: only one of the definitions and --config can come from standard input\n");
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *config =
        options->config != NULL ? imported_read(options->config, &request.config, ret_status) : NULL;
    if (options->config != NULL && config == NULL)
        return NULL;
    char *text = definitions_import(&request, ret_notes);
    if (text == NULL) {
        cli_problems_print(*ret_notes);
        *ret_status = EXIT_USAGE;
    }
    return text;
}
