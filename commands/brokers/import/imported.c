/* The input files of the commands that import. A function that returns NULL has printed the problem, and has set the
 * exit status. */
#include "commands/brokers/import/door.h"

#include "sim/scenario/text_file.h"

static bool file_read(const char *path, struct import_file *ret_file, int *ret_status)
{
    g_autoptr(GError) error = NULL;
    gsize length;
    char *bytes = text_file_read(path, &length, &error);
    if (bytes == NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, error->message);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return false;
    }
    *ret_file = (struct import_file){.name = g_str_equal(path, "-") ? "stdin" : path, .bytes = bytes, .length = length};
    return true;
}

struct import_input *import_input_open(const struct input_options *input, const char *config, int *ret_status)
{
    guint piped = g_strcmp0(config, "-") == 0;
    for (guint i = 0; i < input->files->len; i++)
        piped += g_str_equal(input->files->pdata[i], "-") ? 1 : 0;
    if (piped > 1) {
        cli_say(stderr, "crashq: only one of the files can come from standard input\n");
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    struct import_file *files = g_new0(struct import_file, input->files->len);
    struct import_input *opened = g_new(struct import_input, 1);
    opened->request = (struct import_request){.files = files, .file_count = input->files->len, .sets = input->sets};
    bool read = true;
    for (guint i = 0; read && i < input->files->len; i++)
        read = file_read(input->files->pdata[i], &files[i], ret_status);
    if (!read || (config != NULL && !file_read(config, &opened->request.config, ret_status)))
        g_clear_pointer(&opened, import_input_close);
    return opened;
}

void import_input_close(struct import_input *input)
{
    if (input == NULL)
        return;
    for (guint i = 0; i < input->request.file_count; i++)
        g_free((char *)input->request.files[i].bytes);
    g_free((char *)input->request.config.bytes);
    g_free((struct import_file *)input->request.files);
    g_free(input);
}

bool import_input_is_scenario(const struct import_input *input)
{
    return input->request.file_count == 1 && file_kind_of(input->request.files) == FILE_OTHER;
}

struct imported *imported_scenario(const struct import_input *input, int *ret_status)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct imported *imported = import_convert(&input->request, &problems);
    if (imported == NULL) {
        cli_problems_print(problems);
        *ret_status = EXIT_USAGE;
    }
    return imported;
}
