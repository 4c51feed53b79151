/* Parses a JSON file that crashq has stored, such as result.json, and checks the version of its format. Commands that
 * open a result get a tree, which they query through fields.c. It also reads the stored verdict from such a tree. */
#include "analysis/result/result.h"

#include <string.h>

#include <json-c/json.h>

#include "analysis/text/say.h"
#include "sim/scenario/yaml/text_file.h"

void stored_json_free(struct json_object *tree)
{
    json_object_put(tree);
}

static size_t line_at(const char *text, size_t offset)
{
    size_t line = 1;
    for (size_t i = 0; i < offset && text[i] != '\0'; i++)
        line += text[i] == '\n';
    return line;
}

struct json_object *stored_json_parse(const char *text, char **ret_problem)
{
    struct json_tokener *tokener = json_tokener_new();
    g_autoptr(json_object) tree = json_tokener_parse_ex(tokener, text, -1);
    enum json_tokener_error error = json_tokener_get_error(tokener);
    size_t end = json_tokener_get_parse_end(tokener);
    json_tokener_free(tokener);
    if (error == json_tokener_success && end >= strlen(text))
        return tree != NULL ? g_steal_pointer(&tree) : json_object_new_object(); /* json-c reads `null` as NULL */
    const char *reason = error != json_tokener_success ? json_tokener_error_desc(error) : "text after the end";
    *ret_problem = g_strdup_printf("line %zu is not JSON: %s", line_at(text, end), reason);
    return NULL;
}

guint64 stored_json_format(struct json_object *tree)
{
    guint64 format = CRASHQ_FORMAT;
    return field(tree, "schema") == NULL || field_whole(tree, "schema", 1, G_MAXUINT64, &format) ? format : 0;
}

char *stored_json_too_new(struct json_object *tree)
{
    return stored_too_new(field_text_or_null(tree, "crashq"), stored_json_format(tree));
}

static int head_check(const char *path, struct json_object *tree)
{
    g_autofree char *too_new = stored_json_too_new(tree);
    if (too_new != NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, too_new);
        return EXIT_USAGE;
    }
    if (stored_json_format(tree) == 0)
        return stored_refuse(path, "'schema' is not the number of a format");
    if (field_text_or_null(tree, "scenario") == NULL)
        return stored_refuse(path, "there is no field 'scenario'");
    if (field(tree, "kind") != NULL && result_kind(tree) == RESULT_UNKNOWN) {
        g_autofree char *kind = text_escaped(field_text(tree, "kind"), "");
        cli_say(stderr, "crashq: %s: unknown kind of result '%s'. Install a newer crashq, or restore the file\n", path,
                kind);
        return EXIT_USAGE;
    }
    return EXIT_HELD;
}

enum outcome_kind result_outcome(struct json_object *result)
{
    return verdict_outcome(field_text(result, "verdict"));
}

const struct test_run_row *test_run_row_of(struct json_object *run)
{
    return test_run_row_named(field_text(run, "outcome"));
}

struct json_object *stored_json_tree(const char *directory, int *ret_status)
{
    if (real_finding_is(directory)) {
        cli_say(stderr, "crashq: %s is one finding of a test. Give the folder above it\n", directory);
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *path = g_build_filename(directory, "result.json", NULL);
    g_autofree char *text = stored_read(path, ret_status);
    g_autofree char *problem = NULL;
    if (text == NULL)
        return NULL;
    g_autoptr(json_object) tree = stored_json_parse(text, &problem);
    *ret_status = tree != NULL ? head_check(path, tree) : stored_refuse(path, "%s", problem);
    if (*ret_status != EXIT_HELD)
        return NULL;
    result_migrate(tree, directory);
    return g_steal_pointer(&tree);
}

struct json_object *stored_json_peek(const char *directory, const char *name)
{
    g_autofree char *path = g_build_filename(directory, name, NULL), *problem = NULL;
    g_autofree char *text = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? text_file_read(path, NULL, NULL) : NULL;
    return text != NULL ? stored_json_parse(text, &problem) : NULL;
}

bool stored_json_blocks_resume(const char *directory, const char *name)
{
    g_autoptr(json_object) tree = stored_json_peek(directory, name);
    if (field(tree, "crashq") == NULL || field_is(tree, "crashq", CRASHQ_VERSION))
        return false;
    cli_say(stderr,
            "crashq: cannot resume: crashq %s wrote %s, and a seed can give other events in each release. Resume "
            "with that version, choose another --out, or start again with --force instead of --resume\n",
            field_text(tree, "crashq"), directory);
    return true;
}
