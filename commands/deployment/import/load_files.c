/* Loads the broker files named on the command line of `crashq import`, `audit` and `serve`, and passes them to
 * convert.c to get a scenario. A function that returns NULL has printed the problem, and has set the exit status. */
#include "commands/deployment/import/import.h"

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

/* `ret_refusal`: NULL, or the place for the reason why the content is unfit. */
static bool file_read(const char *path, struct import_file *ret_file, char **ret_refusal, int *ret_status)
{
    g_autoptr(GError) error = NULL;
    gsize length = 0;
    char *bytes = text_file_read(path, &length, &error);
    if (bytes == NULL && ret_refusal != NULL && error->code == TEXT_FILE_REFUSED) {
        *ret_refusal = g_strdup(error->message);
        bytes = g_strdup("");
    } else if (bytes == NULL && g_file_test(path, G_FILE_TEST_IS_DIR)) {
        cli_say(stderr, "crashq: %s: is a directory: name the files in it, as in %s%s*\n", path, path,
                g_str_has_suffix(path, "/") ? "" : "/");
        *ret_status = EXIT_IO;
        return false;
    } else if (bytes == NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, error->message);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return false;
    }
    *ret_file = (struct import_file){.name = g_str_equal(path, "-") ? "stdin" : path, .bytes = bytes, .length = length};
    return true;
}

static struct import_input *input_open(const struct input_options *input, const char *config, bool lenient,
                                       int *ret_status)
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
    char **refusals = opened->request.refusals = g_new0(char *, input->files->len + 1);
    bool read = true;
    for (guint i = 0; read && i < input->files->len; i++)
        read = file_read(input->files->pdata[i], &files[i], lenient ? &refusals[i] : NULL, ret_status);
    if (!read || (config != NULL && !file_read(config, &opened->request.config, NULL, ret_status)))
        g_clear_pointer(&opened, import_input_close);
    return opened;
}

struct import_input *import_input_open(const struct input_options *input, const char *config, int *ret_status)
{
    return input_open(input, config, false, ret_status);
}

struct import_input *import_input_open_readable(const struct input_options *input, const char *config, int *ret_status)
{
    return input_open(input, config, input->files->len > 1, ret_status);
}

void import_input_close(struct import_input *input)
{
    if (input == NULL)
        return;
    for (guint i = 0; i < input->request.file_count; i++)
        g_free((char *)input->request.files[i].bytes);
    for (guint i = 0; i <= input->request.file_count; i++)
        g_free(input->request.refusals[i]);
    g_free(input->request.refusals);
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

/* Gives each file with a problem its refusal. False: no file has one, or no file is left. */
static bool refusals_add(struct import_request *request, const GPtrArray *problems)
{
    bool added = false, any_left = false;
    for (guint i = 0; i < request->file_count + (request->config.bytes != NULL); i++) {
        g_autofree char *name =
            text_escaped(i < request->file_count ? request->files[i].name : request->config.name, "");
        for (guint at = 0; at < problems->len && request->refusals[i] == NULL; at++) {
            const struct scenario_problem *problem = problems->pdata[at];
            if (problem->line == 0 || !g_str_equal(problem->file, name))
                continue;
            request->refusals[i] = g_strdup_printf("line %u: %s", problem->line, problem->message);
            added = true;
        }
        any_left |= i < request->file_count && request->refusals[i] == NULL;
    }
    return added && any_left;
}

struct imported *imported_scenario_of_readable(struct import_input *input, int *ret_status)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    GPtrArray *problems = NULL;
    struct imported *imported;
    while ((imported = import_convert(&input->request, &problems)) == NULL) {
        g_ptr_array_add(all, problems);
        if (!refusals_add(&input->request, problems))
            break;
    }
    for (guint i = 0; imported == NULL && i < all->len; i++) {
        cli_problems_print(all->pdata[i]);
        *ret_status = EXIT_USAGE;
    }
    return imported;
}
