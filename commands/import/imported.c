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

char *imported_scenario(const struct import_file *definitions, const struct input_options *input, const char *config,
                        GPtrArray **ret_notes, int *ret_status)
{
    struct import_request request = {.definitions = *definitions, .sets = input->sets};
    if (g_strcmp0(config, "-") == 0 && g_str_equal(input->files->pdata[0], "-")) {
        cli_say(stderr, "crashq: only one of the definitions and --config can come from standard input\n");
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *bytes = config != NULL ? imported_read(config, &request.config, ret_status) : NULL;
    if (config != NULL && bytes == NULL)
        return NULL;
    char *text = definitions_import(&request, ret_notes);
    if (text == NULL) {
        cli_problems_print(*ret_notes);
        *ret_status = EXIT_USAGE;
    }
    return text;
}
