/* crashq init: writes a commented scenario to start from, and the JSON Schema with which an editor checks it. */
#include <errno.h>
#include <string.h>

#include "analysis/report/report.h"
#include "analysis/text/data_files.h"
#include "commands/cli/describe/describe.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/profile_limits.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define TEMPLATE "scenarios/template.yml"
#define SCHEMA "scenario.schema.json"

struct init_options {
    GPtrArray *files;
    const char *profile;
};

static void line_replace(GString *text, const char *old, const char *now)
{
    guint count = g_string_replace(text, old, now, 1);
    CHECK(count == 1);
}

/* Turns the profile on. Comments out the template's detectors, because they would override the profile's, and selects
 * quorum replication if the broker has it. Returns false after an error. */
static bool profile_apply(GString *text, const char *name)
{
    struct tree_node *value = tree_text(name, (struct place){0});
    g_autofree char *quoted = tree_inline(value), *line = g_strdup_printf("profile: %-28s", quoted);
    tree_free(value);
    line_replace(text, "#profile: kafka                      ", line);
    line_replace(text, "  detector: {timeout: 1s, misses: 2} ", "  #detector: {timeout: 1s, misses: 2}");
    line_replace(text, "  client-detector: {timeout: 1s} ", "  #client-detector: {timeout: 1s}");
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes(TEMPLATE, text->str, text->len, NULL, &problems);
    if (scenario == NULL) {
        cli_say(stderr, "crashq: %s\n", ((const struct scenario_problem *)problems->pdata[0])->message);
        return false;
    }
    if (profile_has_design(scenario->profile, DESIGN_QUORUM))
        line_replace(text, "replication: passive-sync ", "replication: quorum       ");
    if (scenario->queues[0].is_log) /* a partition has one reader, and one worker cannot keep up */
        line_replace(text, "#partitions: 6                    # needs 'kind'; only if passive",
                     "partitions: 6                     # each has one reader");
    scenario_free(scenario);
    return true;
}

/* Returns 0, or the errno. It never replaces a file, and leaves no partial one. */
static int file_create(const char *path, const char *text)
{
    FILE *file = fopen(path, "wx");
    if (file == NULL)
        return errno;
    bool written = fputs(text, file) >= 0;
    if (fclose(file) == 0 && written)
        return 0;
    int error = errno;
    remove(path);
    return error;
}

/* Writes the schema into the scenario's folder, so that the scenario can refer to it by a relative path. */
static int files_write(const char *path, GString *text)
{
    g_autofree char *folder = g_path_get_dirname(path), *schema = scenario_schema();
    g_autofree char *schema_path = g_build_filename(g_str_equal(folder, ".") ? "" : folder, SCHEMA, NULL);
    g_string_prepend(text, "# yaml-language-server: $schema=./" SCHEMA "\n");
    int error = file_create(path, text->str);
    if (error == EEXIST) {
        cli_say(stderr, "crashq: %s exists already. Choose another name: crashq init PATH\n", path);
        return EXIT_USAGE;
    }
    int schema_error = error == 0 ? file_create(schema_path, schema) : 0;
    if (error != 0 || (schema_error != 0 && schema_error != EEXIST)) {
        cli_say(stderr, "crashq: cannot write %s: %s\n", error != 0 ? path : schema_path,
                g_strerror(error != 0 ? error : schema_error));
        return EXIT_IO;
    }
    struct report *report = report_new();
    g_autoptr(GString) next = g_string_new("crashq run");
    command_add(next, "", path);
    g_autofree char *kept = NULL;
    if (schema_error == EEXIST && g_file_get_contents(schema_path, &kept, NULL, NULL) && !g_str_equal(kept, schema))
        report_add(report, BLOCK_TEXT, "%s is not this version's schema; 'crashq describe schema' prints that.",
                   schema_path);
    report_labelled(report, BLOCK_TEXT, "written", schema_error == 0 ? "%s, and %s for your editor" : "%s", path,
                    schema_path);
    report_labelled(report, BLOCK_CODE, "next", "%s", next->str);
    report_print(report);
    return EXIT_HELD;
}

static int init_main(const void *parsed)
{
    const struct init_options *options = parsed;
    if (options->files->len > 1) {
        cli_say(stderr, "crashq: init takes one file; for a broker's defaults: crashq init PATH --profile NAME\n");
        return EXIT_USAGE;
    }
    g_autofree char *template = shipped_path(TEMPLATE), *bytes = NULL;
    g_autoptr(GError) error = NULL;
    if (template == NULL || !g_file_get_contents(template, &bytes, NULL, &error)) {
        if (error != NULL)
            cli_say(stderr, "crashq: %s\n", error->message);
        return EXIT_IO;
    }
    g_autoptr(GString) text = g_string_new(bytes);
    if (options->profile != NULL && !profile_apply(text, options->profile))
        return EXIT_USAGE;
    const char *path = options->files->len > 0 ? options->files->pdata[0] : "scenario.yaml";
    if (!g_str_equal(path, "-"))
        return files_write(path, text);
    cli_print(text->str);
    return EXIT_HELD;
}

static const char *profile_at(size_t index)
{
    return broker_profiles[index] != NULL ? broker_profiles[index]->name : NULL;
}

static const char about[] =
    "Writes a scenario that runs as it is, with the most common keys as comments. PATH is scenario.yaml by\n"
    "default, and - prints it. It also writes " SCHEMA ", with which an editor completes and checks\n"
    "the keys. It never overwrites a file.";

#define OPTIONS struct init_options
static const struct option_row rows[] = {
    {ARGUMENTS("[PATH]", files)},
    {"profile", "NAME", "use the defaults of a real broker; see 'crashq list profiles'", STRING(profile),
     .word_at = profile_at},
};

const struct command command_init = {
    .name = "init",
    .line = "write a commented scenario to start from",
    .about = about,
    OPTION_TABLE(rows),
    .run = init_main,
};
