/* Results of runs and comparisons, read from their files. */
#include "analysis/result/result.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/measures/comparison.h"
#include "analysis/result/migration/migration.h"
#include "analysis/result/stored_rows.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/say.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/path_patterns.h"

static void variant_free(gpointer data)
{
    struct result_variant *variant = data;
    g_free(variant->name);
    g_free(variant->label);
    g_free(variant->directory);
    g_strfreev(variant->texts);
    g_strfreev(variant->numbers);
    g_hash_table_unref(variant->measures);
    g_free(variant);
}

void results_free(struct results *results)
{
    if (results == NULL)
        return;
    g_ptr_array_unref(results->variants);
    g_ptr_array_unref(results->comparisons);
    g_ptr_array_unref(results->directories);
    g_ptr_array_unref(results->trees);
    g_array_unref(results->formats);
    g_strfreev(results->only);
    g_strfreev(results->varied);
    g_free(results);
}

/* ---- runs.csv ---- */

void result_value_add(struct result_variant *variant, const char *path, guint64 seed, double value)
{
    GArray *list = g_hash_table_lookup(variant->measures, path);
    if (list == NULL) {
        list = g_array_new(FALSE, FALSE, sizeof(struct run_value));
        g_hash_table_insert(variant->measures, g_strdup(path), list);
    }
    struct run_value entry = {.seed = seed, .value = value};
    g_array_append_val(list, entry);
}

/* A variant of NULL is not wanted. */
static const char *run_row(void *variant, const struct csv_row *row)
{
    guint64 seed;
    if (!g_ascii_string_to_unsigned(row->texts[RUNS_SEED], 10, 0, G_MAXUINT64, &seed, NULL))
        return "has a seed that is not a whole number";
    if (variant != NULL && !isnan(row->numbers[RUNS_VALUE]))
        result_value_add(variant, row->texts[RUNS_MEASURE], seed, row->numbers[RUNS_VALUE]);
    return NULL;
}

static const char *comparison_row(void *variants, const struct csv_row *row)
{
    gpointer variant;
    if (!g_hash_table_lookup_extended(variants, row->texts[RUNS_VARIANT], NULL, &variant))
        return "has a variant that result.json does not list";
    return run_row(variant, row);
}

static int lower_seed_first(const void *a, const void *b)
{
    const struct run_value *one = a, *other = b;
    return one->seed < other->seed ? -1 : one->seed > other->seed;
}

/* A spreadsheet may have saved the rows in another order. */
static void bounds_sort(gpointer path, gpointer list, G_GNUC_UNUSED gpointer unused)
{
    if (path_matches(path, "bounded.**"))
        g_array_sort(list, lower_seed_first);
}

/* Reads runs.csv for the variants from number `first` on. A file that has lost rows would give other means. */
static int runs_read(struct results *results, guint first, const char *directory, struct json_object *tree,
                     csv_reader *reader, void *context)
{
    g_autofree char *path = g_build_filename(directory, runs_layout.file, NULL);
    int status = stored_csv_read(directory, stored_json_format(tree), &runs_layout, reader, context);
    for (guint i = first; i < results->variants->len && status == EXIT_HELD && field(tree, "runs") != NULL; i++) {
        double runs = field(tree, "matrix.runs_vary") != NULL
                          ? field_number(field_item(tree, "points", i - first), "scorecard.runs")
                          : field_number(tree, "runs");
        const struct result_variant *variant = results->variants->pdata[i];
        bool real = result_kind(tree) == RESULT_LIVE || result_is_real(tree);
        const char *last = real ? "system.length_mean" : "cost.frames";
        const GArray *list = g_hash_table_lookup(variant->measures, last); /* each run has it, near its end */
        g_hash_table_foreach(variant->measures, bounds_sort, NULL);
        guint found = list != NULL ? list->len : 0;
        if (found != runs)
            status = stored_refuse(path, "it has %u of the %.0f runs of %s", found, runs, variant->name);
    }
    return status;
}

/* ---- result.json ---- */

static struct json_object *tree_read(struct results *results, const char *directory, int *ret_status)
{
    struct json_object *tree = stored_json_tree(directory, ret_status);
    g_ptr_array_add(results->trees, tree);
    return tree;
}

static struct result_variant *variant_new(struct results *results, const char *name, const char *directory,
                                          struct json_object *tree)
{
    struct result_variant *variant = g_new0(struct result_variant, 1);
    variant->name = g_strdup(name);
    variant->label = g_strdup(name);
    variant->directory = g_strdup(directory);
    variant->result = tree;
    variant->measures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    g_ptr_array_add(results->variants, variant);
    return variant;
}

/* A single run has no runs.csv. Its numbers in result.json have the same paths. json-c limits the depth. */
static void run_measures(struct result_variant *variant, guint64 seed, const char *path, struct json_object *value)
{
    if (!isnan(field_number(value, ""))) {
        result_value_add(variant, path, seed, field_number(value, ""));
        return;
    }
    for (guint i = 0; i < field_count(value, ""); i++) {
        g_autofree char *inner = g_strdup_printf("%s.%u", path, i);
        run_measures(variant, seed, inner, field_item(value, "", i));
    }
    g_autoptr(GPtrArray) members = field_keys(value, "");
    bool of_names = g_str_equal(path, "queues") || g_str_equal(path, "consumers") || g_str_equal(path, "partitions") ||
                    g_str_equal(path, "dependencies");
    for (guint i = 0; i < members->len; i++) {
        const char *key = members->pdata[i];
        g_autofree char *inner =
            of_names ? measures_subject(path, key) : g_strconcat(path, *path != '\0' ? "." : "", key, NULL);
        if (*key != '\0') /* field() takes it for the object itself */
            run_measures(variant, seed, inner, field(value, key));
    }
}

static int run_read(struct results *results, const char *directory, struct json_object *tree)
{
    g_autofree char *whole = g_canonicalize_filename(directory, NULL), *name = g_path_get_basename(whole);
    g_autofree char *runs = g_build_filename(directory, "runs.csv", NULL);
    struct result_variant *variant = variant_new(results, name, directory, tree);
    int status = stored_rows_check(directory, results->variants, results->variants->len - 1, NULL);
    if (status != EXIT_HELD)
        return status;
    if (g_file_test(runs, G_FILE_TEST_EXISTS))
        return runs_read(results, results->variants->len - 1, directory, tree, run_row, variant);
    guint64 seed = 0;
    field_whole(tree, "seed", 0, G_MAXUINT64, &seed);
    run_measures(variant, seed, "", tree);
    return EXIT_HELD;
}

/* NULL: after the last one. */
static const char *variant_name(struct json_object *comparison, guint index)
{
    return field_text_or_null(field_item(comparison, "variants", index), "name");
}

static bool variant_wanted(const struct results *results, const char *name)
{
    return results->only == NULL || g_strv_contains((const char *const *)results->only, name);
}

static int comparison_read(struct results *results, const char *directory, struct json_object *tree)
{
    const char *name;
    int status = EXIT_HELD;
    g_autoptr(GHashTable) variants = g_hash_table_new(g_str_hash, g_str_equal);
    guint first = results->variants->len;
    g_ptr_array_add(results->comparisons, tree);
    for (guint i = 0; (name = variant_name(tree, i)) != NULL; i++) {
        g_autofree char *own = g_build_filename(directory, name, NULL);
        struct json_object *run = variant_wanted(results, name) ? tree_read(results, own, &status) : NULL;
        if (status != EXIT_HELD)
            return status;
        g_hash_table_insert(variants, (char *)(guintptr)name,
                            run != NULL ? variant_new(results, name, own, run) : NULL);
        if (run != NULL)
            status = stored_rows_check(own, results->variants, results->variants->len - 1, NULL);
        if (status != EXIT_HELD)
            return status;
    }
    status = stored_rows_check(directory, results->variants, first, field_text(tree, "seed"));
    return status == EXIT_HELD ? runs_read(results, first, directory, tree, comparison_row, variants) : status;
}

static void directory_add(struct results *results, const char *directory, struct json_object *tree)
{
    guint64 format = stored_json_format(tree);
    g_ptr_array_add(results->directories, g_strdup(directory));
    g_array_append_val(results->formats, format);
}

/* The variants of `crashq live` count as if their directories were given. A prediction beside a stored measurement has
 * no files and no measures. */
static int live_variants_read(struct results *results, const char *directory, struct json_object *tree)
{
    struct json_object *entry;
    int status = EXIT_HELD;
    for (guint i = 0; status == EXIT_HELD && (entry = field_item(tree, "live_variants", i)) != NULL; i++) {
        const char *name = live_entry_name(entry);
        g_autofree char *own = g_build_filename(directory, name, NULL);
        if (strchr(name, '/') != NULL || g_str_equal(name, ".."))
            return stored_refuse(directory, "result.json names '%s', which lies outside", name);
        if (!variant_wanted(results, name))
            continue;
        directory_add(results, own, tree);
        if (result_kind(entry) == RESULT_LIVE)
            status = run_read(results, own, entry);
        else
            variant_new(results, name, own, entry);
    }
    return status;
}

/* ---- sweeps ---- */

struct sweep_reading {
    struct results *results;
    struct json_object *tree; /* of result.json */
    GHashTable *points; /* varied fields of a row -> struct result_variant; NULL: not wanted */
    GArray *columns;    /* guint: the position of each varied path */
};

static const char *point_value(const struct sweep_reading *reading, guint index, const char *path)
{
    return field_text_or_null(field(field_item(reading->tree, "points", index), "values"), path);
}

/* Such as "round-robin, 500ms", and with the name of the variant if there is one. */
static char *point_name(char **texts)
{
    return g_strjoinv(", ", strcmp(texts[0], "base") == 0 && texts[1] != NULL ? texts + 1 : texts);
}

/* runs.csv and result.json list the points in the same order. */
static struct result_variant *point_new(struct sweep_reading *reading, char **fields)
{
    struct results *results = reading->results;
    guint count = g_strv_length(results->varied), index = g_hash_table_size(reading->points);
    if (!variant_wanted(results, fields[0]))
        return NULL;
    GStrv texts = g_new0(char *, count + 1), numbers = g_new0(char *, count + 1);
    for (guint i = 0; i < count; i++) {
        const char *path = results->varied[i];
        bool known = point_value(reading, index, path) != NULL;
        texts[i] = g_strdup(known ? point_label(field_item(reading->tree, "points", index), path) : fields[i]);
        numbers[i] = g_strdup(fields[i]);
    }
    g_autofree char *name = point_name(texts);
    struct result_variant *point = variant_new(results, name, NULL, reading->tree);
    point->texts = texts;
    point->numbers = numbers;
    point->point = field_item(reading->tree, "points", index);
    point->sweep = results->directories->pdata[results->directories->len - 1];
    return point;
}

/* The varied paths are the columns that result.json knows. Later sweeps take their order from the first one. */
static void sweep_head(struct sweep_reading *reading, const GPtrArray *names)
{
    struct results *results = reading->results;
    if (results->varied == NULL) {
        GStrv varied = results->varied = g_new0(char *, names->len + 2);
        *varied++ = g_strdup("variant");
        for (guint i = 0; i < names->len; i++)
            if (point_value(reading, 0, names->pdata[i]) != NULL)
                *varied++ = g_strdup(names->pdata[i]);
    }
    for (guint i = 1, column; results->varied[i] != NULL; i++)
        if (g_ptr_array_find_with_equal_func((GPtrArray *)(guintptr)names, results->varied[i], g_str_equal, &column))
            g_array_append_val(reading->columns, column);
}

/* A point gets its name from its position, so a file in another order must be refused. result.json has the values as
 * YAML, where a text can have quotes and escapes. */
static bool point_is_next(const struct sweep_reading *reading, char **fields)
{
    guint index = g_hash_table_size(reading->points);
    for (guint i = 1; fields[i] != NULL; i++) {
        const char *value = point_value(reading, index, reading->results->varied[i]);
        if (value == NULL)
            return false;
        g_autofree char *bare = g_strdup(value + (value[0] == '"'));
        if (value[0] == '"')
            g_strdelimit(bare, "\"", '\0');
        if (strchr(value, '\\') == NULL && !vary_number_is_of(fields[i], bare))
            return false;
    }
    return field_is(field_item(reading->tree, "points", index), "variant", fields[0]);
}

static const char *sweep_row(void *context, const struct csv_row *row)
{
    struct sweep_reading *reading = context;
    if (g_hash_table_size(reading->points) == 0)
        sweep_head(reading, row->names);
    if (reading->columns->len + 1 != g_strv_length(reading->results->varied))
        return "lacks the column of a varied key";
    g_autofree char **fields = g_new0(char *, reading->columns->len + 2);
    fields[0] = (char *)(guintptr)row->texts[RUNS_VARIANT];
    for (guint i = 0; i < reading->columns->len; i++)
        fields[i + 1] = row->fields->pdata[g_array_index(reading->columns, guint, i)];
    g_autofree char *key = g_strjoinv("\n", fields);
    gpointer point;
    if (!g_hash_table_lookup_extended(reading->points, key, NULL, &point)) {
        if (!point_is_next(reading, fields))
            return "is not the next combination of result.json";
        point = point_new(reading, fields);
        g_hash_table_insert(reading->points, g_steal_pointer(&key), point);
    }
    return run_row(point, row);
}

/* Whether a sweep varies each key that the other one does. False: an error was printed. */
static bool keys_are_varied(struct json_object *sweep, struct json_object *other)
{
    g_autoptr(GPtrArray) varied = field_keys(field_item(other, "points", 0), "values");
    for (guint i = 0; i < varied->len; i++) {
        const char *key = varied->pdata[i];
        if (field_member(field(field_item(sweep, "points", 0), "values"), key) != NULL)
            continue;
        cli_say(stderr,
                "crashq: the sweeps of one plot must vary the same keys, but only some vary %s. Rerun the others with "
                "--vary %s=VALUE; one value is enough\n",
                key, key);
        return false;
    }
    return true;
}

static int sweep_read(struct results *results, const char *directory, struct json_object *tree)
{
    g_autofree char *runs = g_build_filename(directory, runs_layout.file, NULL);
    g_autoptr(GHashTable) points = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GArray) columns = g_array_new(FALSE, FALSE, sizeof(guint));
    struct sweep_reading reading = {.results = results, .tree = tree, .points = points, .columns = columns};
    if (results->first_sweep == NULL)
        results->first_sweep = tree;
    if (!keys_are_varied(tree, results->first_sweep) || !keys_are_varied(results->first_sweep, tree))
        return EXIT_USAGE;
    int status = runs_read(results, results->variants->len, directory, tree, sweep_row, &reading);
    if (status == EXIT_HELD && field_count(tree, "points") > g_hash_table_size(points))
        return stored_refuse(runs, "it has only %u of the combinations of result.json", g_hash_table_size(points));
    return status;
}

/* ---- results ---- */

static int result_read(struct results *results, const char *directory)
{
    int status = EXIT_HELD;
    struct json_object *tree = tree_read(results, directory, &status);
    if (tree == NULL)
        return status;
    enum result_kind kind = result_kind(tree);
    if (kind == RESULT_LIVE_VARIANTS && field_count(tree, "live_variants") > 0)
        return live_variants_read(results, directory, tree);
    directory_add(results, directory, tree);
    if (kind == RESULT_COMPARISON && variant_name(tree, 0) != NULL)
        return comparison_read(results, directory, tree);
    if ((kind == RESULT_RUN || kind == RESULT_LIVE) && field(tree, "messages.attempted") != NULL)
        return run_read(results, directory, tree);
    if (kind == RESULT_TUNING || kind == RESULT_HORIZON) /* their entries have no runs, so they are no variants */
        return EXIT_HELD;
    if (kind == RESULT_AUDIT)
        cli_say(stderr, "crashq: to plot a case from this audit, run it first: crashq run %s/CASE.yaml\n", directory);
    if (kind == RESULT_SWEEP && field(field_item(tree, "points", 0), "variant") != NULL)
        return sweep_read(results, directory, tree);
    cli_say(stderr,
            "crashq: %s has no measures to plot. Give the results directory of 'crashq run' or 'crashq compare'\n",
            directory);
    return EXIT_USAGE;
}

static bool variant_is(const struct result_variant *variant, const char *name)
{
    return strcmp(variant->texts != NULL ? variant->texts[0] : variant->name, name) == 0;
}

/* An error for each name that no variant has. */
static int only_check(const struct results *results)
{
    GStrv only = results->only;
    int status = EXIT_HELD;
    for (guint i = 0; only != NULL && only[i] != NULL; i++) {
        struct nearest nearest = {.text = only[i]};
        bool found = false;
        struct json_object *estimate;
        for (guint at = 0; (estimate = field_item(results->trees->pdata[0], "estimates", at)) != NULL; at++)
            found = found || field_is(estimate, "variant", only[i]);
        for (guint at = 0; at < results->variants->len; at++)
            found = found || variant_is(results->variants->pdata[at], only[i]);
        for (guint at = 0; at < results->comparisons->len; at++) {
            const char *name;
            for (guint row = 0; (name = variant_name(results->comparisons->pdata[at], row)); row++)
                nearest_offer(&nearest, name);
        }
        if (found)
            continue;
        cli_say(stderr, "crashq: --only: the results have no variant '%s'%s%s%s\n", only[i],
                nearest.best != NULL ? ", did you mean '" : "", nearest.best != NULL ? nearest.best : "",
                nearest.best != NULL ? "'?" : "");
        status = EXIT_USAGE;
    }
    return status;
}

struct results *results_read(const GPtrArray *directories, const char *only, int *ret_status)
{
    struct results *results = g_new0(struct results, 1);
    results->only = only != NULL ? g_strsplit(only, ",", -1) : NULL;
    results->variants = g_ptr_array_new_with_free_func(variant_free);
    results->comparisons = g_ptr_array_new();
    results->trees = g_ptr_array_new_with_free_func((GDestroyNotify)stored_json_free);
    results->directories = g_ptr_array_new_with_free_func(g_free);
    results->formats = g_array_new(FALSE, FALSE, sizeof(guint64));
    *ret_status = EXIT_HELD;
    for (guint i = 0; i < directories->len && *ret_status == EXIT_HELD; i++) {
        guint tree = results->trees->len, first = results->variants->len;
        *ret_status = result_read(results, directories->pdata[i]);
        if (*ret_status == EXIT_HELD)
            runs_migrate(results->trees->pdata[tree], results, first);
    }
    if (*ret_status == EXIT_HELD)
        *ret_status = only_check(results);
    sweeps_join(results);
    results_label(results);
    if (*ret_status == EXIT_HELD)
        return results;
    results_free(results);
    return NULL;
}

/* ---- measures ---- */

double *result_values(const struct result_variant *variant, const char *path, size_t *ret_count)
{
    const GArray *list = g_hash_table_lookup(variant->measures, path);
    *ret_count = list != NULL ? list->len : 0;
    double *values = g_new(double, *ret_count + 1);
    for (size_t i = 0; i < *ret_count; i++)
        values[i] = g_array_index(list, struct run_value, i).value;
    return values;
}

/* NAN: the measure is exact in this run, or has no limit on this side. */
static double result_bound(const struct result_variant *variant, const char *path, const char *end, guint64 seed)
{
    g_autofree char *name = g_strconcat("bounded.", path, ".", end, NULL);
    GArray *list = g_hash_table_lookup(variant->measures, name);
    guint at;
    return list != NULL && g_array_binary_search(list, &(struct run_value){.seed = seed}, lower_seed_first, &at)
               ? g_array_index(list, struct run_value, at).value
               : NAN;
}

struct value_range result_range(const struct result_variant *variant, const char *path, guint64 seed)
{
    double at_least = result_bound(variant, path, "at_least", seed);
    if (isnan(at_least))
        return (struct value_range){0};
    return (struct value_range){true, at_least, fmin(result_bound(variant, path, "at_most", seed), INFINITY)};
}

struct interval result_interval(const struct result_variant *variant, const char *path)
{
    const GArray *list = g_hash_table_lookup(variant->measures, path);
    g_autoptr(GArray) values = g_array_new(FALSE, FALSE, sizeof(struct measure));
    for (guint i = 0; list != NULL && i < list->len; i++) {
        struct run_value run = g_array_index(list, struct run_value, i);
        struct measure measure = {.value = run.value, .range = result_range(variant, path, run.seed)};
        g_array_append_val(values, measure);
    }
    return interval_possible(measure_unit_at(path), comparison_interval_within(path, values, NULL));
}

size_t results_seeds(const struct results *results)
{
    size_t seeds = 0;
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        const GArray *list = g_hash_table_lookup(variant->measures, "messages.attempted");
        seeds = MAX(seeds, list != NULL ? list->len : 0);
    }
    return seeds;
}
