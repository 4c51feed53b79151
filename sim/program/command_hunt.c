/* crashq hunt: searches seeds for failures, groups them by cause, and reduces one run of each group.
 *
 * Only the number of seeds and the first seed of each cause are kept, so memory does not grow with the number of runs.
 * result.json contains them, and is also the state from which `--resume` continues. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/json.h"
#include "models/base/digest.h"
#include "sim/program/parallel.h"
#include "sim/program/repro.h"
#include "sim/program/shrink.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml_tree.h"

#define SLICE 1000u /* seeds between two possible writes of the state */
#define WRITE_EVERY_US (30 * 1000000)
#define LIMIT "a limit of the simulator was reached"

struct group {
    char *cause;
    guint64 seeds, first;
};

struct hunt {
    const struct world_shape *shape;
    const char *directory;
    char digest[33];            /* of the scenario */
    guint64 from, runs, wanted; /* first seed; finished runs, of so many */
    guint64 began;              /* runs that an earlier hunt has finished */
    gint64 began_us;
    struct progress progress;
    GMutex mutex;   /* protects the groups while runs are in progress */
    GArray *groups; /* struct group */
};

/* ---- groups ---- */

static void group_clear(void *group)
{
    g_free(((struct group *)group)->cause);
}

static void group_add(struct hunt *hunt, const char *cause, guint64 seeds, guint64 first)
{
    guint i = 0;
    while (i < hunt->groups->len && !g_str_equal(g_array_index(hunt->groups, struct group, i).cause, cause))
        i++;
    if (i == hunt->groups->len) {
        struct group group = {.cause = g_strdup(cause), .first = first};
        g_array_append_val(hunt->groups, group);
    }
    struct group *group = &g_array_index(hunt->groups, struct group, i);
    group->seeds += seeds;
    group->first = MIN(group->first, first);
}

/* The most frequent cause first. */
static gint groups_compare(gconstpointer a, gconstpointer b)
{
    const struct group *x = a, *y = b;
    return x->seeds != y->seeds ? (x->seeds < y->seeds ? 1 : -1) : x->first < y->first ? -1 : x->first > y->first;
}

/* The directory of the reduced scenario: "lost-0-failed-after-kill". */
static char *group_directory(const struct hunt *hunt, const struct group *group)
{
    g_autoptr(GString) name = g_string_new(NULL);
    for (const char *at = group->cause; *at != '\0'; at++)
        if (g_ascii_isalnum(*at) || *at == '.')
            g_string_append_c(name, *at);
        else if (name->len > 0 && name->str[name->len - 1] != '-')
            g_string_append_c(name, '-');
    return g_build_filename(hunt->directory, name->str, NULL);
}

static gboolean group_is_failure(const struct group *group)
{
    return !g_str_equal(group->cause, LIMIT);
}

static gboolean group_is_reduced(const struct hunt *hunt, const struct group *group)
{
    g_autofree char *directory = group_directory(hunt, group), *repro = g_build_filename(directory, "repro.yaml", NULL);
    return g_file_test(repro, G_FILE_TEST_EXISTS);
}

/* ---- runs ---- */

static void hunt_run(void *context, guint64 task)
{
    struct hunt *hunt = context;
    guint64 seed = hunt->from + hunt->runs + task;
    int64_t cut_ns;
    struct failure failure = {0};
    struct run_result *result = run_one(hunt->shape, seed, FALSE, &cut_ns);
    g_autofree char *cause = result->failure != NULL && !result->broken           ? g_strdup(LIMIT)
                             : failure_find(hunt->shape, result, FALSE, &failure) ? failure_text(&failure)
                                                                                  : NULL;
    g_mutex_lock(&hunt->mutex);
    if (cause != NULL)
        group_add(hunt, cause, 1, seed);
    g_mutex_unlock(&hunt->mutex);
    failure_clear(&failure);
    run_result_free(result);
}

static guint64 hunt_failures(const struct hunt *hunt)
{
    guint64 failures = 0;
    for (guint i = 0; i < hunt->groups->len; i++)
        failures += g_array_index(hunt->groups, struct group, i).seeds;
    return failures;
}

static void hunt_watch(void *context, guint64 done, gboolean interrupted)
{
    struct hunt *hunt = context;
    g_mutex_lock(&hunt->mutex);
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " seeds, %" G_GUINT64_FORMAT
                                            " failed, causes: %u",
                                            hunt->runs + done, hunt->wanted, hunt_failures(hunt), hunt->groups->len);
    g_mutex_unlock(&hunt->mutex);
    progress_show(&hunt->progress, hunt->runs + done, hunt->wanted, text);
    if (interrupted && !hunt->progress.quiet) {
        progress_end(&hunt->progress);
        fprintf(stderr, "crashq: interrupted: finishing the current runs; press Ctrl-C again to stop at once\n");
    }
}

/* ---- the state ---- */

static char *hunt_json(const struct hunt *hunt)
{
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "scenario", hunt->shape->scenario->name);
    json_string(&json, "digest", hunt->digest);
    json_unsigned(&json, "seed", hunt->from);
    json_unsigned(&json, "runs", hunt->runs);
    json_open(&json, "causes", '[');
    for (guint i = 0; i < hunt->groups->len; i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        json_open(&json, NULL, '{');
        json_string(&json, "cause", group->cause);
        json_unsigned(&json, "seeds", group->seeds);
        json_unsigned(&json, "first", group->first);
        json_close(&json, '}');
    }
    json_close(&json, ']');
    json_close(&json, '}');
    g_string_append_c(json.text, '\n');
    return g_string_free(json.text, FALSE);
}

static gboolean number_get(const struct tree_node *map, const char *key, guint64 *ret)
{
    const struct tree_node *node = tree_get(map, key);
    return node != NULL && node->kind == TREE_TEXT &&
           g_ascii_string_to_unsigned(node->text, 10, 0, G_MAXUINT64, ret, NULL);
}

static gboolean state_take(struct hunt *hunt, const struct tree_node *root)
{
    const struct tree_node *digest = tree_get(root, "digest"), *causes = tree_get(root, "causes");
    gboolean good = digest != NULL && digest->kind == TREE_TEXT && g_str_equal(digest->text, hunt->digest) &&
                    number_get(root, "seed", &hunt->from) && number_get(root, "runs", &hunt->runs) && causes != NULL;
    for (guint i = 0; good && causes->kind == TREE_LIST && i < causes->items->len; i++) {
        const struct tree_node *cause = tree_get(causes->items->pdata[i], "cause");
        guint64 seeds, first;
        good = cause != NULL && cause->kind == TREE_TEXT && number_get(causes->items->pdata[i], "seeds", &seeds) &&
               number_get(causes->items->pdata[i], "first", &first);
        if (good)
            group_add(hunt, cause->text, seeds, first);
    }
    return good;
}

/* Reads the state of an earlier hunt. False: it is of another scenario, or unreadable. JSON is also YAML. */
static gboolean state_read(struct hunt *hunt)
{
    g_autofree char *path = g_build_filename(hunt->directory, "result.json", NULL), *text = NULL;
    gsize length;
    if (!g_file_get_contents(path, &text, &length, NULL))
        return TRUE; /* there is nothing to continue */
    struct problems problems;
    problems_init(&problems, path);
    struct tree_node *root = tree_read(text, length, (struct place){.line = 1, .column = 1}, &problems);
    gboolean good = root != NULL && state_take(hunt, root);
    tree_free(root);
    problems_clear(&problems);
    if (!good)
        fprintf(stderr, "crashq: %s is not a hunt of this scenario: start a new one without --resume\n",
                hunt->directory);
    return good;
}

static gboolean hunt_write(const struct hunt *hunt, const struct options *options)
{
    const struct scenario *scenario = hunt->shape->scenario;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, scenario, scenario->source);
    g_autofree char *json = hunt_json(hunt), *source = scenario_source(scenario, hunt->from);
    const struct result_file files[] = {{.name = "result.json", .text = json},
                                        {.name = "scenario.yaml", .text = source}};
    return result_write(options, hunt->directory, files, G_N_ELEMENTS(files), recordings);
}

/* Searches the seeds that are left. False: an error was printed. */
static gboolean hunt_search(struct hunt *hunt, const struct options *options)
{
    gint64 written_us = hunt->began_us;
    gboolean good = TRUE;
    while (good && hunt->runs < hunt->wanted && !cli_interrupted()) {
        hunt->runs += parallel_run(&(struct parallel){.tasks = MIN(SLICE, hunt->wanted - hunt->runs),
                                                      .jobs = options->jobs,
                                                      .run = hunt_run,
                                                      .context = hunt,
                                                      .watch = hunt_watch});
        if (g_get_monotonic_time() - written_us < WRITE_EVERY_US)
            continue;
        good = hunt_write(hunt, options);
        written_us = g_get_monotonic_time();
    }
    progress_end(&hunt->progress);
    g_array_sort(hunt->groups, groups_compare);
    return good;
}

/* ---- reduced scenarios ---- */

static gboolean group_reduce(const struct hunt *hunt, const struct group *group, const struct options *options)
{
    if (!group_is_failure(group) || group_is_reduced(hunt, group))
        return TRUE;
    g_autofree char *directory = group_directory(hunt, group);
    struct shrunk *shrunk = shrink_run(hunt->shape->scenario, group->first, FALSE, options->jobs, options->quiet);
    struct options inside = *options;
    inside.out = directory;
    gboolean wanted = shrunk != NULL && !cli_interrupted();
    g_autofree char *text = wanted ? shrunk_write(shrunk, hunt->shape->scenario->file, &inside, directory) : NULL;
    shrunk_free(shrunk);
    return !wanted || text != NULL || cli_interrupted();
}

/* Deletes the reduced scenarios of an earlier hunt, which a new one does not continue. */
static void hunt_forget(const struct hunt *hunt, const struct options *options)
{
    g_autofree char *state = g_build_filename(hunt->directory, "result.json", NULL);
    if (!options->quiet && g_file_test(state, G_FILE_TEST_EXISTS))
        fprintf(stderr, "crashq: replacing the earlier hunt in %s; --resume would continue it\n", hunt->directory);
    g_autoptr(GDir) directory = g_dir_open(hunt->directory, 0, NULL);
    for (const char *name; directory != NULL && (name = g_dir_read_name(directory)) != NULL;) {
        g_autofree char *inside = g_build_filename(hunt->directory, name, NULL);
        if (g_file_test(inside, G_FILE_TEST_IS_DIR))
            result_remove(inside);
    }
}

/* ---- the report ---- */

static void hunt_print(const struct hunt *hunt, const struct options *options)
{
    guint64 failures = hunt_failures(hunt);
    double seconds = (double)(g_get_monotonic_time() - hunt->began_us) / 1e6;
    guint jobs = options->jobs != 0 ? options->jobs : g_get_num_processors();
    printf("%s\n\n%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " seeds failed, from seed %" G_GUINT64_FORMAT "\n",
           hunt->shape->scenario->name, failures, hunt->runs, hunt->from);
    if (failures == 0 && hunt->runs > 0)
        printf("with 95 %% confidence, a seed fails with a probability below %.2g %%\n",
               100 * (1 - pow(0.05, 1 / (double)hunt->runs)));
    if (hunt->groups->len > 0)
        printf("\n%8s %10s  %s\n", "seeds", "first", "cause");
    const struct group *reduced = NULL;
    for (guint i = 0; i < hunt->groups->len; i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        printf("%8" G_GUINT64_FORMAT " %10" G_GUINT64_FORMAT "  %s\n", group->seeds, group->first, group->cause);
        reduced = reduced == NULL && group_is_reduced(hunt, group) ? group : reduced;
    }
    printf("\nspeed    %.1f runs per second and core\n", (double)(hunt->runs - hunt->began) / seconds / jobs);
    printf("written  %s%s\n", hunt->directory, reduced != NULL ? ", with a short scenario for each cause" : "");
    g_autofree char *directory = reduced != NULL ? group_directory(hunt, reduced) : NULL;
    if (directory != NULL)
        printf("next     crashq trace %s\n", directory);
}

static int hunt_status(const struct hunt *hunt)
{
    int status = EXIT_HELD;
    for (guint i = 0; i < hunt->groups->len; i++)
        status = exit_worst(status, group_is_failure(&g_array_index(hunt->groups, struct group, i)) ? EXIT_VIOLATED
                                                                                                    : EXIT_VACUOUS);
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

/* ---- the command ---- */

static int hunt_scenario(struct hunt *hunt, const struct options *options)
{
    g_autofree char *explained = scenario_explain(hunt->shape->scenario, 0);
    digest_text(digest_bytes(explained, strlen(explained), 0), hunt->digest);
    if (!result_directory_usable(hunt->directory))
        return EXIT_IO;
    if (options->resume && !state_read(hunt))
        return EXIT_USAGE;
    if (!options->resume)
        hunt_forget(hunt, options);
    hunt->began = hunt->runs;
    hunt->began_us = g_get_monotonic_time();
    progress_begin(&hunt->progress, options->quiet);
    gboolean good = hunt_search(hunt, options) && hunt_write(hunt, options);
    gint64 searched_us = g_get_monotonic_time() - hunt->began_us;
    for (guint i = 0; good && i < hunt->groups->len && !cli_interrupted(); i++)
        good = group_reduce(hunt, &g_array_index(hunt->groups, struct group, i), options);
    hunt->began_us = g_get_monotonic_time() - searched_us; /* the speed is that of the search */
    g_autofree char *json = hunt_json(hunt);
    if (good && options->json)
        fputs(json, stdout);
    else if (good)
        hunt_print(hunt, options);
    return good ? hunt_status(hunt) : EXIT_IO;
}

static int hunt_file(const struct options *options)
{
    int status;
    struct scenario *scenario = cli_load(options->files->pdata[0], options, &status);
    if (scenario == NULL)
        return status;
    struct hunt hunt = {.from = options->seed_given ? options->seed : scenario->seed, .wanted = options->runs};
    struct options naming = *options;
    naming.runs = 1; /* a hunt can be continued with more runs */
    g_autofree char *suffix = g_strdup_printf("hunt-%" G_GUINT64_FORMAT, hunt.from);
    g_autofree char *directory = result_directory(&naming, scenario->name, suffix);
    struct world_shape *shape = failure_shape(scenario);
    hunt.directory = directory;
    hunt.shape = shape;
    hunt.groups = g_array_new(FALSE, FALSE, sizeof(struct group));
    g_array_set_clear_func(hunt.groups, group_clear);
    g_mutex_init(&hunt.mutex);
    status = hunt_scenario(&hunt, options);
    g_mutex_clear(&hunt.mutex);
    g_array_unref(hunt.groups);
    shape_free(shape);
    scenario_free(scenario);
    return status;
}

int command_hunt(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "hunt", argc, argv))
        return EXIT_USAGE;
    int status = EXIT_USAGE;
    if (options.files->len != 1)
        fprintf(stderr, "crashq: hunt takes one scenario. Try: crashq hunt scenarios/nothing-lost.yaml --runs 1000\n");
    else if (options.resume || result_directory_available(&options))
        status = hunt_file(&options);
    options_clear(&options);
    return status;
}
