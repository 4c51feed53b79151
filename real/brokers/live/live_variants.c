/* Loads the variants of a scenario for `crashq live`, and prints and writes their results side by side. Each variant
 * has a directory, as in a comparison. The result.json above them repeats their results in the list `live_variants`, so
 * that it suffices for the table and the figure. */
#include "real/brokers/live/live.h"

#include <json.h>

#include "analysis/report/report.h"
#include "sim/scenario/load.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/tree.h"

const char *live_variant_name(const struct scenario *scenario)
{
    return scenario->variant != NULL ? scenario->variant : SCENARIO_BASE;
}

static bool variant_choose(struct live_variants *variants, const char *name)
{
    const struct scenario *base = variants->loaded->pdata[0];
    for (guint i = 0; i < variants->loaded->len; i++) {
        struct scenario *scenario = variants->loaded->pdata[i];
        if (!g_str_equal(live_variant_name(scenario), name))
            continue;
        if (g_ptr_array_find(variants->chosen, scenario, NULL)) {
            cli_say(stderr, "crashq: --only: given twice: '%s'\n", name);
            return false;
        }
        if (scenario != base)
            scenario->source = tree_copy(base->source);
        g_ptr_array_add(variants->chosen, scenario);
        return true;
    }
    cli_say(stderr, "crashq: --only: there is no variant '%s'\n", name);
    return false;
}

int live_variants_load(struct live_variants *variants, const struct input_options *input)
{
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    *variants =
        (struct live_variants){.loaded = scenario_load_all(input->files->pdata[0], input->sets, &problems, &io_error),
                               .chosen = g_ptr_array_new(),
                               .results = json_object_new_array(),
                               .files = result_files_new()};
    cli_problems_print(problems);
    if (variants->loaded == NULL)
        return io_error ? EXIT_IO : EXIT_USAGE;
    g_auto(GStrv) names = input->only != NULL ? g_strsplit(input->only, ",", -1) : NULL;
    for (guint i = 1; names == NULL && i < variants->loaded->len; i++)
        variant_choose(variants, live_variant_name(variants->loaded->pdata[i]));
    for (guint i = 0; names != NULL && names[i] != NULL; i++)
        if (!variant_choose(variants, g_strstrip(names[i])))
            return EXIT_USAGE;
    for (guint i = 0; i < variants->chosen->len; i++)
        if (!cli_suits_real_broker(variants->chosen->pdata[i]))
            return EXIT_USAGE;
    if (variants->chosen->len > 0)
        return EXIT_HELD;
    cli_say(stderr, "crashq: --variants found none. Add them to the scenario under 'variants:'\n");
    return EXIT_USAGE;
}

void live_variants_clear(struct live_variants *variants)
{
    g_clear_pointer(&variants->loaded, g_ptr_array_unref);
    g_ptr_array_unref(variants->chosen);
    json_object_put(variants->results);
    g_array_unref(variants->files);
}

void live_variants_add(struct live_variants *variants, const char *json)
{
    json_object_array_add(variants->results, json_tokener_parse(json));
}

static void file_add(struct live_variants *variants, const char *folder, struct result_file file)
{
    file.name = g_build_filename(folder, file.name, NULL);
    file.text = g_strdup(file.text);
    g_array_append_val(variants->files, file);
}

void live_variants_add_files(struct live_variants *variants, const struct scenario *scenario, const GArray *files,
                             const GPtrArray *recordings)
{
    for (guint i = 0; i < files->len; i++)
        file_add(variants, live_variant_name(scenario), g_array_index(files, struct result_file, i));
    for (guint i = 0; i < recordings->len; i++) {
        const struct recording *recording = recordings->pdata[i];
        file_add(variants, live_variant_name(scenario),
                 (struct result_file){.name = recording->name, .text = recording->text});
    }
}

static char *variants_json(const struct live_variants *variants, const char *verdict)
{
    const struct scenario *base = variants->loaded->pdata[0];
    json_object *result = json_object_new_object();
    json_object_object_add(result, "schema", json_object_new_int(CRASHQ_FORMAT));
    json_object_object_add(result, "crashq", json_object_new_string(CRASHQ_VERSION));
    json_object_object_add(result, "scenario", json_object_new_string(base->name));
    json_object_object_add(result, "kind", json_object_new_string(result_kind_name(RESULT_LIVE_VARIANTS)));
    json_object_object_add(result, "verdict", json_object_new_string(verdict != NULL ? verdict : LIVE_NOT_JUDGED));
    json_object_object_add(result, "variants_asked", json_object_new_int64(variants->chosen->len));
    json_object_object_add(result, "live_variants", json_object_get(variants->results));
    int style = JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_SPACED | JSON_C_TO_STRING_NOSLASHESCAPE;
    char *whole = g_strconcat(json_object_to_json_string_ext(result, style), "\n", NULL);
    json_object_put(result);
    return whole;
}

bool live_variants_report(struct live_variants *variants, const struct request *request, const char *verdict,
                          const char *directory)
{
    const struct scenario *base = variants->loaded->pdata[0];
    g_autofree char *json = json_object_array_length(variants->results) > 0 ? variants_json(variants, verdict) : NULL;
    if (json != NULL && request->output.json)
        cli_print(json);
    else if (json != NULL)
        report_print(
            report_of_json(json, (struct page_wishes){.verbose = request->output.verbose, .directory = directory}));
    if (directory == NULL)
        return true;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, base, base->source);
    g_autofree char *source = scenario_source(base, request_seed(request, base));
    file_add(variants, "", (struct result_file){.name = "result.json", .text = json});
    file_add(variants, "", (struct result_file){.name = "scenario.yaml", .text = source});
    if (!result_write(&request->output, directory, &g_array_index(variants->files, struct result_file, 0),
                      variants->files->len, recordings))
        return false;
    if (json != NULL && !request->output.json)
        cli_print_line("written  %s", directory);
    return true;
}
