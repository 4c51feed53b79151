/* crashq hunt: searches seeds for failures (hunt.h), reduces one run of each cause, and prints the report. */
#include <stdio.h>
#include <string.h>

#include <json-c/json.h>

#include "analysis/report/door.h"
#include "analysis/result/door.h"
#include "commands/cli/door.h"
#include "commands/study/folder/door.h"
#include "commands/lab/search/parts.h"
#include "commands/study/shards/door.h"
#include "commands/study/trace/door.h"
#include "models/base/digest.h"
#include "sim/scenario/yaml_tree.h"

struct hunt_options {
    struct request request;
    bool swarm, first;
    gint64 for_ns;
    guint64 check_every; /* CHECK_EVERY_UNSET: not given */
};
#define CHECK_EVERY_UNSET G_MAXUINT64

/* ---- reduced scenarios ---- */

/* The directory of the reduced scenario: "lost-0-failed-after-kill". */
static char *group_directory(const struct hunt *hunt, const struct group *group)
{
    g_autofree char *name = hunt_cause_folder(group->cause, hunt->swarm != NULL);
    return g_build_filename(hunt->directory, name, NULL);
}

static gboolean group_is_reduced(const struct hunt *hunt, const struct group *group)
{
    g_autofree char *directory = group_directory(hunt, group);
    return directory_has(directory, "repro.yaml");
}

static gboolean group_reduce(const struct hunt *hunt, const struct group *group, const struct request *request)
{
    if (hunt_cause_outcome(group->cause) != OUTCOME_FAILED || cause_is_endless(group->cause) ||
        group_is_reduced(hunt, group))
        return TRUE;
    g_autofree char *directory = group_directory(hunt, group);
    struct scenario *drawn = hunt->swarm != NULL ? group_draw(hunt, group) : NULL;
    const struct scenario *scenario = hunt->swarm != NULL ? drawn : hunt->shape->scenario;
    if (scenario == NULL)
        return TRUE;
    struct output_options inside = request->output;
    inside.out = directory;
    if (drawn != NULL && group_is_of_check(group)) {
        gboolean good = small_check_reduce(drawn, hunt->swarm->fixed, request->jobs, &inside);
        scenario_free(drawn);
        return good;
    }
    struct shrunk *shrunk = drawn != NULL
                                ? shrink_drawn(drawn, hunt->swarm->fixed, request->jobs, request->output.quiet)
                                : shrink_run(scenario, group->first, FALSE, request->jobs, request->output.quiet);
    gboolean wanted = shrunk != NULL && !cli_interrupted();
    g_autofree char *text = wanted ? shrunk_write(shrunk, scenario->file, &inside, directory) : NULL;
    shrunk_free(shrunk);
    scenario_free(drawn);
    return !wanted || text != NULL || cli_interrupted();
}

/* ---- the report ---- */

/* The trace of a whole run shows losses and broken properties. A duplicate is only in the story of its message. */
static void message_add(GString *line, const char *directory)
{
    g_autofree char *file = g_build_filename(directory, "result.json", NULL);
    struct json_object *result = json_object_from_file(file);
    if (result_outcome(result) == OUTCOME_FAILED && field_count(result, "expectations") > 0 &&
        !(field_number(result, "messages.lost") > 0) && *run_telling_message(result) != '\0')
        command_add(line, "", run_telling_message(result));
    json_object_put(result);
}

/* Suggests a look at the most frequent cause that has a scenario. */
static void next_add(struct chapter *chapter, const struct hunt *hunt, const struct group *reduced)
{
    if (reduced == NULL && (hunt->swarm == NULL || hunt->groups->len == 0)) {
        struct subject subject = {.chapter = chapter, .wishes.directory = hunt->directory};
        next_command_add(&subject, "report", "", "report.html");
        return;
    }
    const struct group *first = &g_array_index(hunt->groups, struct group, 0);
    const char *repeats = group_is_of_check(first) ? "crashq check" : "crashq run";
    g_autoptr(GString) line = g_string_new(reduced != NULL ? "crashq trace" : repeats);
    g_autofree char *path = reduced != NULL ? group_directory(hunt, reduced)
                                            : g_strdup_printf("%s/seed-%" G_GUINT64_FORMAT ".yaml", hunt->directory,
                                                              first->first);
    command_add(line, "", path);
    if (reduced != NULL && !group_is_of_check(reduced))
        message_add(line, path);
    chapter_labelled(chapter, BLOCK_CODE, "next", "%s", line->str);
}

/* The story of the promise that the reduced scenario of a group breaks. */
static void story_of_group_add(struct chapter *chapter, const struct hunt *hunt, const struct group *group)
{
    int status = EXIT_HELD;
    g_autofree char *directory = group_directory(hunt, group);
    g_autofree char *parent = g_path_get_dirname(directory), *name = g_path_get_basename(directory);
    struct stored_run run = {0};
    if (group->expected != NULL)
        status = stored_run_open(&run, directory);
    if (run.repro == NULL)
        return;
    struct subject subject =
        subject_inside(&(struct subject){.chapter = chapter, .directory = parent, .status = &status}, name);
    g_autofree char *failures = group_is_of_check(group) ? NULL : run_failures(subject.result);
    if (failures == NULL) {
        check_story_add(&subject);
    } else if (run.scenario != NULL && *failures != '\0') {
        chapter_add(chapter, BLOCK_SECTION, "The reduced scenario");
        chapter_add(chapter, BLOCK_TEXT, "Seed %" G_GUINT64_FORMAT " was reduced. %s", group->first, failures);
        failure_stories_add(&subject, run.scenario, "");
    }
    subject_close(&subject);
    stored_run_close(&run);
}

static void hunt_print(const struct hunt *hunt, const char *json, double runs_per_s)
{
    const struct request *request = hunt->request;
    struct chapter *chapter = chapter_of_json(json, (struct page_wishes){.verbose = request->output.verbose});
    const struct group *reduced = NULL;
    for (guint i = 0; i < hunt->groups->len && reduced == NULL; i++)
        if (group_is_reduced(hunt, &g_array_index(hunt->groups, struct group, i)))
            reduced = &g_array_index(hunt->groups, struct group, i);
    if (reduced != NULL)
        story_of_group_add(chapter, hunt, reduced);
    if (request->shards.merged == NULL && !request->shards.slurm)
        chapter_labelled(chapter, BLOCK_TEXT, "speed", "%.1f runs per second and core",
                         runs_per_s / (request->jobs != 0 ? request->jobs : g_get_num_processors()))
            ->detail = true;
    if (hunt->for_ns > 0)
        chapter_labelled(chapter, BLOCK_TEXT, "repeat", "with --runs %" G_GUINT64_FORMAT " instead of --for",
                         hunt->runs);
    chapter_labelled(chapter, BLOCK_CODE, "written", "%s%s", hunt->directory,
                     reduced != NULL ? ", with a short scenario for each cause" : "");
    next_add(chapter, hunt, reduced);
    chapter_print(chapter);
}

/* ---- the command ---- */

static int hunt_in_directory(struct hunt *hunt, const struct request *request)
{
    if (!result_directory_usable(hunt->directory))
        return EXIT_IO;
    int status;
    if (request->output.resume && !hunt_read(hunt, &status))
        return status;
    guint64 began = hunt->runs;
    gint64 began_us = g_get_monotonic_time();
    status = hunt_search(hunt);
    if (status != EXIT_HELD)
        return status;
    double runs_per_s = (double)(hunt->runs - began) * 1e6 / (double)MAX(g_get_monotonic_time() - began_us, 1);
    for (guint i = 0; !hunt->first && i < hunt->groups->len && !cli_interrupted(); i++)
        if (!group_reduce(hunt, &g_array_index(hunt->groups, struct group, i), request))
            return EXIT_IO;
    g_autofree char *json = hunt_json(hunt);
    if (request->output.json)
        cli_print(json);
    else
        hunt_print(hunt, json, runs_per_s);
    g_autoptr(GArray) judged = hunt_judgements(hunt);
    return cli_interrupted() ? EXIT_INTERRUPTED : judgements_rank(judged)->status;
}

/* `subject` is a text that decides the outcome of each seed. */
static int hunt_start(struct hunt *hunt, const char *subject)
{
    struct request naming = *hunt->request;
    naming.seeds.runs = 1; /* a hunt can be continued with more runs */
    gboolean around_file = hunt->swarm != NULL && naming.input.files->len > 0;
    g_autofree char *suffix = g_strdup_printf("%shunt-%" G_GUINT64_FORMAT, around_file ? "swarm-" : "", hunt->from);
    g_autofree char *directory = result_directory(&naming, hunt->name, suffix);
    g_autoptr(GArray) groups = hunt_groups_new();
    digest_text(digest_bytes(subject, strlen(subject), 0), hunt->digest);
    hunt->directory = directory;
    hunt->groups = groups;
    hunt->risk = risk_new(hunt->swarm == NULL ? hunt->shape->scenario->queue_count : 0);
    int status = hunt->request->shards.number > 0 ? hunt_shard(hunt) : hunt_in_directory(hunt, hunt->request);
    g_free(hunt->untested);
    g_free(hunt->risk);
    struck_clear(&hunt->struck);
    return status;
}

static int hunt_file(const struct hunt_options *options)
{
    const struct request *request = &options->request;
    int status;
    struct scenario *scenario = cli_load(request->input.files->pdata[0], &request->input, &status);
    if (scenario == NULL)
        return status;
    struct world_shape *shape = failure_shape(scenario);
    struct hunt hunt = {.request = request,
                        .first = options->first,
                        .for_ns = options->for_ns,
                        .name = scenario->name,
                        .shape = shape,
                        .from = request_seed(request, scenario)};
    g_autofree char *explained = scenario_explain(scenario, 0);
    g_autoptr(GPtrArray) recordings = resume_recordings(scenario);
    g_autofree char *subject = recordings->len > 0 ? resume_scenario_digest(scenario) : g_strdup(explained);
    status = hunt_start(&hunt, subject);
    shape_free(shape);
    scenario_free(scenario);
    return status;
}

/* A first scenario shows whether the fixed keys are valid, and has their name and seed. Another release draws other
 * scenarios, so it cannot continue this hunt. */
static int hunt_swarm(const struct hunt_options *options, const struct swarm *swarm)
{
    const struct request *request = &options->request;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *sample = swarm_sample(swarm, &problems);
    if (sample == NULL) {
        cli_problems_print(problems);
        return EXIT_USAGE;
    }
    g_autofree char *name = request->input.only != NULL ? g_strdup_printf("%s (%s)", sample->name, request->input.only)
                                                        : g_strdup(sample->name);
    guint64 usual = swarm_has_checks(swarm) ? HUNT_CHECK_EVERY : 0;
    struct hunt hunt = {.request = request,
                        .first = options->first,
                        .for_ns = options->for_ns,
                        .check_every = options->check_every != CHECK_EVERY_UNSET ? options->check_every : usual,
                        .name = name,
                        .swarm = swarm,
                        .from = request_seed(request, sample)};
    g_autofree char *fixed = tree_inline(swarm->fixed), *drawn = scenario_explain(sample, 0);
    g_autofree char *subject =
        g_strdup_printf("swarm " CRASHQ_VERSION " %" G_GUINT64_FORMAT " %s%s", hunt.check_every, fixed, drawn);
    scenario_free(sample);
    return hunt_start(&hunt, subject);
}

static int hunt_fixed_keys(const struct hunt_options *options)
{
    const struct request *request = &options->request;
    const char *file = request->input.files->len > 0 ? request->input.files->pdata[0] : NULL;
    const char *const *sets = request->input.sets;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct tree_node *fixed = scenario_read_tree(file, request->input.only, sets, &problems, &io_error);
    cli_problems_print(problems);
    if (fixed == NULL)
        return io_error ? EXIT_IO : EXIT_USAGE;
    const struct swarm swarm = {.fixed = fixed, .file = file != NULL ? file : "swarm", .sets = sets};
    int status = hunt_swarm(options, &swarm);
    tree_free(fixed);
    return status;
}

static int hunt_perform(const struct hunt_options *options)
{
    const struct request *request = &options->request;
    if (request->input.files->len > 1 || (request->input.files->len == 0 && !options->swarm))
        cli_say(stderr, "crashq: hunt takes one scenario, or draws its own. Try: crashq hunt --swarm --for 60s\n");
    else if (!options->swarm && options->check_every != CHECK_EVERY_UNSET)
        cli_say(stderr, "crashq: --check-every needs --swarm. To check one scenario, use: crashq check FILE\n");
    else if (result_directory_available(request))
        return options->swarm ? hunt_fixed_keys(options) : hunt_file(options);
    return EXIT_USAGE;
}

static int hunt_request(const struct request *request)
{
    return hunt_perform(&(struct hunt_options){.request = *request, .check_every = CHECK_EVERY_UNSET});
}

static int hunt_main(const void *parsed)
{
    const struct hunt_options *options = parsed;
    const char *conflict = options->for_ns > 0 ? "needs a fixed number of seeds: replace --for with --runs"
                           : options->first    ? "needs a fixed number of seeds: remove --first"
                           : options->swarm    ? "cannot divide a swarm, whose seeds learn from earlier ones: "
                                                 "give each machine its own --seed"
                                               : NULL;
    return study_options_valid(&options->request, conflict) ? hunt_perform(options) : EXIT_USAGE;
}

static bool every_parse(const char *name, const char *text, void *member)
{
    if (!g_str_equal(text, "0"))
        return option_number(name, text, G_MAXINT64, member);
    *(guint64 *)member = 0;
    return true;
}

static const char about[] =
    "Runs the scenario with many seeds, and groups the failures by their cause: the broken property or the failed\n"
    "expectation, and the action of the last fault before it. Prints how many seeds failed for each cause, and\n"
    "reduces the first one to a short scenario, as 'crashq shrink' does. Random faults are useful here: 'faults:\n"
    "[{chaos: {}}]'.\n"
    "\n"
    "With --swarm, each seed also draws the faults and all keys that FILE leaves out: crashq hunt --swarm --for 60s\n"
    "Some seeds then also draw a small scenario for the model checker, as in 'crashq check'.\n"
    "\n"
    "The results are written to out/NAME-hunt-SEED: result.json, and a directory for each cause. After Ctrl-C,\n"
    "--resume continues the search.";

#define OPTIONS struct hunt_options
static const struct option_row rows[] = {
    {ARGUMENTS("[FILE]", request.input.files)},
    OPTIONS_SEEDS(request.seeds, "search N seeds, starting at --seed (default: 1000)"),
    {"for", "TIME", "search for this long, such as 60s, or until --runs seeds are done", DURATION(for_ns)},
    {"first", NULL, "stop at the first seed that breaks a property or an expectation, and do not reduce it",
     FLAG(first)},
    {"swarm", NULL, "draw a whole scenario from each seed; FILE is optional, and its keys stay fixed", FLAG(swarm)},
    {"check-every", "N",
     "with --swarm: every Nth seed also draws a check; 0: none (default: 64, or 0 with fixed faults)",
     PARSED(every_parse, guint64, check_every)},
    OPTIONS_INPUT(request.input),
    OPTION_JOBS(request.jobs),
    OPTIONS_SHARDS(request.shards),
    OPTION_RESUME(request.output),
    OPTIONS_OUTPUT(request.output),
};

const struct command command_hunt = {
    .name = "hunt",
    .line = "search many seeds for failures, and reduce one of each cause",
    .about = about,
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.request.seeds.runs = 1000, .check_every = CHECK_EVERY_UNSET},
    .run = hunt_main,
    .merge = hunt_request,
};
