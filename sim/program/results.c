#include "sim/program/results.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/comparison.h"
#include "sim/program/json_values.h"
#include "sim/scenario/keys.h"

static void variant_free(gpointer data)
{
    struct result_variant *variant = data;
    g_free(variant->name);
    g_free(variant->directory);
    g_strfreev(variant->texts);
    g_strfreev(variant->numbers);
    g_hash_table_unref(variant->values);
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
    g_strfreev(results->only);
    g_strfreev(results->varied);
    g_free(results);
}

static int foreign_file(const char *path)
{
    fprintf(stderr, "crashq: %s was not written by this version of crashq\n", path);
    return EXIT_USAGE;
}

/* ---- CSV ---- */

/* Splits a line in place and returns its end. Quotes around a field are removed; "" in it becomes ". */
static char *csv_split(char *line, char **fields, guint most, guint *ret_count)
{
    char *at = line;
    *ret_count = 0;
    for (;;) {
        char *to = at, *field = at;
        bool quoted = *at == '"';
        for (at += quoted; *at != '\0' && (quoted || (*at != ',' && *at != '\n')); at++) {
            if (quoted && *at == '"' && *++at != '"')
                quoted = false;
            if (!quoted && (*at == ',' || *at == '\n' || *at == '\0'))
                break;
            *to++ = *at;
        }
        char end = *at;
        *to = '\0';
        if (*ret_count < most)
            fields[(*ret_count)++] = field;
        if (end != ',')
            return end == '\n' ? at + 1 : at;
        at++;
    }
}

int csv_read(const char *path, const char *head, csv_row *row, void *context)
{
    enum { FIELDS_MAX = 64 };
    g_autofree char *text = NULL;
    g_autoptr(GError) error = NULL;
    char *fields[FIELDS_MAX];
    guint count;
    if (!g_file_get_contents(path, &text, NULL, &error)) {
        fprintf(stderr, "crashq: %s\n", error->message);
        return EXIT_IO;
    }
    if (head != NULL && !g_str_has_prefix(text, head))
        return foreign_file(path);
    char *line = text + (head != NULL ? strlen(head) : 0);
    while (*line != '\0') {
        line = csv_split(line, fields, FIELDS_MAX, &count);
        if (!row(context, fields, count))
            return foreign_file(path);
    }
    return EXIT_HELD;
}

/* ---- runs.csv ---- */

static void measure_add(struct result_variant *variant, const char *path, guint64 seed, double value)
{
    GArray *list = g_hash_table_lookup(variant->measures, path);
    if (list == NULL) {
        list = g_array_new(FALSE, FALSE, sizeof(struct run_value));
        g_hash_table_insert(variant->measures, g_strdup(path), list);
    }
    struct run_value entry = {.seed = seed, .value = value};
    g_array_append_val(list, entry);
}

enum { RUNS_VARIANT, RUNS_SEED, RUNS_MEASURE, RUNS_VALUE, RUNS_COLUMNS };

/* Finds the columns by their names, because a sweep adds columns of its own. */
static bool runs_head(char **names, guint count, guint column[RUNS_COLUMNS])
{
    static const char *const wanted[] = {"variant", "seed", "measure", "value"};
    for (guint i = 0; i < RUNS_COLUMNS; i++) {
        for (column[i] = 0; column[i] < count && strcmp(names[column[i]], wanted[i]) != 0;)
            column[i]++;
        if (column[i] == count)
            return false;
    }
    return true;
}

struct runs_reading {
    struct result_variant *single; /* the only variant; its name in runs.csv can differ */
    GHashTable *variants;          /* by name */
    guint column[RUNS_COLUMNS];
    bool begun;
};

static bool runs_row(void *context, char **fields, guint count)
{
    struct runs_reading *reading = context;
    const guint *column = reading->column;
    if (!reading->begun) {
        reading->begun = true;
        return runs_head(fields, count, reading->column);
    }
    if (count <= MAX(column[RUNS_VALUE], column[RUNS_MEASURE]))
        return false;
    struct result_variant *variant = reading->single != NULL
                                         ? reading->single
                                         : g_hash_table_lookup(reading->variants, fields[column[RUNS_VARIANT]]);
    const char *value = fields[column[RUNS_VALUE]];
    if (variant != NULL && *value != '\0')
        measure_add(variant, fields[column[RUNS_MEASURE]], g_ascii_strtoull(fields[column[RUNS_SEED]], NULL, 10),
                    g_ascii_strtod(value, NULL));
    return true;
}

/* ---- result.json ---- */

/* NULL: an error was printed. */
static GHashTable *result_json(const char *directory, int *ret_status)
{
    g_autofree char *path = g_build_filename(directory, "result.json", NULL), *text = NULL;
    g_autoptr(GError) error = NULL;
    if (!g_file_get_contents(path, &text, NULL, &error)) {
        fprintf(stderr, "crashq: %s\n", error->message);
        *ret_status = EXIT_IO;
        return NULL;
    }
    GHashTable *values = json_values(text);
    if (values != NULL && json_value_at(values, "scenario") != NULL)
        return values;
    *ret_status = foreign_file(path);
    if (values != NULL)
        g_hash_table_unref(values);
    return NULL;
}

static struct result_variant *variant_new(struct results *results, const char *name, const char *directory,
                                          GHashTable *values)
{
    struct result_variant *variant = g_new0(struct result_variant, 1);
    variant->name = g_strdup(name);
    variant->directory = g_strdup(directory);
    variant->values = values;
    variant->measures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    g_ptr_array_add(results->variants, variant);
    return variant;
}

/* A single run has no runs.csv. Its numbers in result.json have the same paths. */
static void run_measures(struct result_variant *variant)
{
    GHashTableIter iter;
    gpointer path, text;
    const char *seed = json_value_at(variant->values, "seed");
    g_hash_table_iter_init(&iter, variant->values);
    while (g_hash_table_iter_next(&iter, &path, &text)) {
        double value = json_number_at(variant->values, "%s", (const char *)path);
        if (!isnan(value))
            measure_add(variant, path, seed != NULL ? g_ascii_strtoull(seed, NULL, 10) : 0, value);
    }
}

static int run_read(struct results *results, const char *directory, GHashTable *values)
{
    g_autofree char *whole = g_canonicalize_filename(directory, NULL), *name = g_path_get_basename(whole);
    g_autofree char *runs = g_build_filename(directory, "runs.csv", NULL);
    struct result_variant *variant = variant_new(results, name, directory, values);
    if (g_file_test(runs, G_FILE_TEST_EXISTS))
        return csv_read(runs, NULL, runs_row, &(struct runs_reading){.single = variant});
    run_measures(variant);
    return EXIT_HELD;
}

static bool variant_wanted(const struct results *results, const char *name)
{
    return results->only == NULL || g_strv_contains((const char *const *)results->only, name);
}

static int comparison_read(struct results *results, const char *directory, GHashTable *values)
{
    const char *name;
    int status = EXIT_HELD;
    g_autoptr(GHashTable) variants = g_hash_table_new(g_str_hash, g_str_equal);
    g_ptr_array_add(results->comparisons, values);
    for (guint i = 0; (name = json_value_at(values, "variants.%u.name", i)) != NULL; i++) {
        g_autofree char *own = g_build_filename(directory, name, NULL);
        GHashTable *run = variant_wanted(results, name) ? result_json(own, &status) : NULL;
        if (status != EXIT_HELD)
            return status;
        if (run != NULL)
            g_hash_table_insert(variants, (char *)(guintptr)name, variant_new(results, name, own, run));
    }
    g_autofree char *runs = g_build_filename(directory, "runs.csv", NULL);
    return csv_read(runs, NULL, runs_row, &(struct runs_reading){.variants = variants});
}

/* ---- sweeps ---- */

struct sweep_reading {
    struct results *results;
    GHashTable *values; /* of result.json */
    GHashTable *points; /* first fields of a row -> struct result_variant; NULL: not wanted */
    struct runs_reading runs;
};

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
        const char *text = json_value_at(reading->values, "points.%u.values.%s", index, results->varied[i]);
        texts[i] = g_strdup(text != NULL ? text : fields[i]);
        numbers[i] = g_strdup(fields[i]);
    }
    g_autofree char *name = point_name(texts);
    struct result_variant *point = variant_new(results, name, NULL, g_hash_table_ref(reading->values));
    point->texts = texts;
    point->numbers = numbers;
    return point;
}

static bool sweep_row(void *context, char **fields, guint count)
{
    struct sweep_reading *reading = context;
    struct results *results = reading->results;
    if (!reading->runs.begun) {
        if (!runs_row(&reading->runs, fields, count))
            return false;
        guint varied = reading->runs.column[RUNS_SEED];
        g_strfreev(results->varied);
        results->varied = g_new0(char *, varied + 1);
        for (guint i = 0; i < varied; i++)
            results->varied[i] = g_strdup(fields[i]);
        return varied > 0 && reading->runs.column[RUNS_VARIANT] == 0;
    }
    if (count <= reading->runs.column[RUNS_VALUE])
        return false;
    g_autoptr(GString) key = g_string_new(NULL);
    for (guint i = 0; results->varied[i] != NULL; i++)
        g_string_append_printf(key, "%s\n", fields[i]);
    gpointer point;
    if (!g_hash_table_lookup_extended(reading->points, key->str, NULL, &point)) {
        point = point_new(reading, fields);
        g_hash_table_insert(reading->points, g_strdup(key->str), point);
    }
    reading->runs.single = point;
    return point == NULL || runs_row(&reading->runs, fields, count);
}

static int sweep_read(struct results *results, const char *directory, GHashTable *values)
{
    g_autofree char *runs = g_build_filename(directory, "runs.csv", NULL);
    struct sweep_reading reading = {.results = results, .values = values};
    if (results->varied != NULL) {
        fprintf(stderr, "crashq: a figure shows only one sweep\n");
        return EXIT_USAGE;
    }
    reading.points = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    int status = csv_read(runs, NULL, sweep_row, &reading);
    g_hash_table_unref(reading.points);
    return status;
}

/* ---- results ---- */

static int result_read(struct results *results, const char *directory)
{
    int status = EXIT_HELD;
    GHashTable *values = result_json(directory, &status);
    if (values == NULL)
        return status;
    if (json_value_at(values, "variants.0.name") != NULL)
        return comparison_read(results, directory, values);
    if (json_value_at(values, "messages.attempted") != NULL)
        return run_read(results, directory, values);
    bool swept = json_value_at(values, "points.0.variant") != NULL;
    if (swept)
        status = sweep_read(results, directory, values);
    g_hash_table_unref(values);
    if (swept)
        return status;
    fprintf(stderr,
            "crashq: %s has no measures to draw. Give the results directory of 'crashq run' or 'crashq compare'\n",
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
        for (guint at = 0; at < results->variants->len; at++)
            found = found || variant_is(results->variants->pdata[at], only[i]);
        for (guint at = 0; at < results->comparisons->len; at++) {
            const char *name;
            for (guint row = 0; (name = json_value_at(results->comparisons->pdata[at], "variants.%u.name", row)); row++)
                nearest_offer(&nearest, name);
        }
        if (found)
            continue;
        fprintf(stderr, "crashq: --only: the results have no variant '%s'%s%s%s\n", only[i],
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
    results->comparisons = g_ptr_array_new_with_free_func((GDestroyNotify)g_hash_table_unref);
    results->directories = g_ptr_array_new_with_free_func(g_free);
    *ret_status = EXIT_HELD;
    for (guint i = 0; i < directories->len && *ret_status == EXIT_HELD; i++) {
        g_ptr_array_add(results->directories, g_strdup(directories->pdata[i]));
        *ret_status = result_read(results, directories->pdata[i]);
    }
    if (*ret_status == EXIT_HELD)
        *ret_status = only_check(results);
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

struct interval result_interval(const struct result_variant *variant, const char *path)
{
    size_t count;
    g_autofree double *values = result_values(variant, path, &count);
    return comparison_interval_of(path, values, count);
}

bool results_differ(const struct results *results, const char *path)
{
    double first = NAN;
    for (guint i = 0; i < results->variants->len; i++) {
        double value = result_interval(results->variants->pdata[i], path).centre;
        if (value < first || value > first)
            return true;
        first = isnan(first) ? value : first;
    }
    return false;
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
