/* Schedules all runs of one `crashq test` command (a campaign), and merges the results of its shards. It first observes
 * the program without faults, then tries the standard failures (failures.c), and then searches with random faults. Run
 * i has the seed `seed + i`. Its JSON summary (record) depends only on i, so --jobs, --resume and shards do not change
 * a result. */

#include <json-c/json.h>

#include "analysis/report/report.h"
#include "analysis/text/amounts.h"
#include "commands/study/folder/folder.h"
#include "commands/study/runner/runner.h"
#include "models/base/units.h"
#include "real/programs/test/internal.h"
#include "real/programs/verdict/verdict.h"
#include "sim/scenario/load.h"

#define DIGESTED_BYTES_MAX (64 << 20)

struct campaign {
    struct test_setup *setup; /* NULL: a merge */
    const struct request *request;
    struct traits traits;
    GArray *standard; /* struct plan */
    struct study study;
    struct runner runner;
    GPtrArray *records; /* by number */
    guint64 failed;
    bool damaged;       /* a stored record is unreadable */
    GMutex mutex;       /* protects the next member */
    GHashTable *firsts; /* outcome and key -> 1 + the first run with them so far */
};

/* ---- one record ---- */

struct numbered {
    struct campaign *campaign;
    guint64 number;
};

/* The first run of all with a key is also the first one of its thread and its shard, so it is always reduced. */
static bool record_is_first(void *context, struct json_object *record)
{
    const struct numbered *run = context;
    char *key = record_key(record);
    g_mutex_lock(&run->campaign->mutex);
    gsize first = GPOINTER_TO_SIZE(g_hash_table_lookup(run->campaign->firsts, key));
    bool is_first = first == 0 || first > run->number;
    g_hash_table_insert(run->campaign->firsts, key, GSIZE_TO_POINTER(is_first ? run->number + 1 : first));
    g_mutex_unlock(&run->campaign->mutex);
    return is_first;
}

static void *record_make(void *context, const struct task *task)
{
    struct campaign *campaign = context;
    struct numbered run = {campaign, task->number};
    if (campaign->setup == NULL || g_atomic_int_get(&campaign->setup->status) != EXIT_HELD)
        return NULL;
    struct plan plan = run.number < campaign->standard->len ? g_array_index(campaign->standard, struct plan, run.number)
                       : campaign->setup->only->len > 0 ? plan_vary(campaign->standard, task->seed)
                                                        : plan_generate(campaign->setup, &campaign->traits, task->seed);
    g_autoptr(json_object) record = attempt_perform(campaign->setup, &campaign->traits, plan, record_is_first, &run);
    if (record != NULL && run.number == 0)
        json_object_object_add(record, "program",
                               program_described(campaign->setup, &campaign->traits, campaign->standard->len));
    return record != NULL ? g_strdup(json_object_to_json_string_ext(record, JSON_C_TO_STRING_PLAIN)) : NULL;
}

static char *record_write(G_GNUC_UNUSED void *campaign, G_GNUC_UNUSED const struct task *task, const void *text)
{
    return g_strdup(text);
}

static void *record_read(G_GNUC_UNUSED void *campaign, G_GNUC_UNUSED const struct task *task, const char *text)
{
    return g_strdup(text);
}

/* A new record takes the way through its text, too, so that a result does not depend on its origin. */
static bool record_accept(void *context, const struct task *task, void *text)
{
    struct campaign *campaign = context;
    struct json_object *record = record_parse(text);
    g_free(text);
    campaign->damaged = record == NULL;
    if (campaign->damaged)
        return false;
    if (field(record, "key") != NULL)
        record_is_first(&(struct numbered){campaign, task->number}, record);
    g_ptr_array_add(campaign->records, record);
    campaign->failed += field_is(record, "outcome", test_run_word(OUTCOME_FAILED));
    return true;
}

/* ---- all records ---- */

static char *records_progress(void *context, guint64 done, G_GNUC_UNUSED guint64 whole)
{
    const struct campaign *campaign = context;
    GString *text = g_string_new(NULL);
    if (done < campaign->standard->len)
        g_string_printf(text, "%" G_GUINT64_FORMAT " of %u standard failures", done, campaign->standard->len);
    else
        g_string_printf(text, "searching: %" G_GUINT64_FORMAT " runs", done);
    g_string_append_printf(text, ", %" G_GUINT64_FORMAT " failed", campaign->failed);
    if (campaign->setup != NULL && g_atomic_int_get(&campaign->setup->rerunning) > 0)
        g_string_append_printf(text, "; checking a problem, rerun %d", g_atomic_int_get(&campaign->setup->reruns));
    return g_string_free(text, FALSE);
}

/* The standard failures always run. */
static struct work campaign_work(struct campaign *campaign)
{
    return (struct work){.context = campaign,
                         .tasks = campaign->study.seeds,
                         .seed = campaign->study.seed,
                         .perform = record_make,
                         .write = record_write,
                         .read = record_read,
                         .accept = record_accept,
                         .progress = records_progress,
                         .free = g_free,
                         .certain = campaign->standard->len,
                         .punctual = true,
                         .cuts = true};
}

static int campaign_finish(struct campaign *campaign, const char *directory)
{
    const struct request *request = campaign->request;
    struct runner *runner = &campaign->runner;
    int status = runner_open(runner, directory, campaign->study.identity, &request->output);
    if (status == EXIT_HELD)
        status = runner_gather(runner, &campaign->study, directory);
    runner->expected = RUNNER_ENDLESS; /* a run with a finding takes many times longer, so no estimate would hold */
    struct work work = campaign_work(campaign);
    if (status == EXIT_HELD)
        runner_run(runner, &work);
    progress_end(&runner->progress);
    status = exit_worst(status, campaign->setup != NULL ? campaign->setup->status : EXIT_HELD);
    if (campaign->damaged)
        status = exit_worst(status, stored_refuse(directory, "a stored run is unreadable"));
    bool has_result = status == EXIT_HELD && campaign->records->len > 0;
    if (has_result)
        status = test_result_present(campaign->records, request, directory,
                                     campaign->setup != NULL ? campaign->setup->command : NULL);
    runner_close(runner, has_result && status != EXIT_IO && !cli_interrupted());
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static void campaign_init(struct campaign *campaign, struct test_setup *setup, const struct request *request)
{
    *campaign = (struct campaign){.setup = setup,
                                  .request = request,
                                  .study = {.command = "test", .request = request, .parts = 1, .of_program = true},
                                  .firsts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
                                  .records = g_ptr_array_new_with_free_func((GDestroyNotify)stored_json_free)};
    traits_init(&campaign->traits);
    g_mutex_init(&campaign->mutex);
    campaign->runner = runner_new(1, request->output.quiet);
    campaign->runner.keeps_records = true;
}

static void campaign_clear(struct campaign *campaign)
{
    traits_clear(&campaign->traits);
    g_clear_pointer(&campaign->standard, g_array_unref);
    g_hash_table_unref(campaign->firsts);
    g_ptr_array_unref(campaign->records);
    g_mutex_clear(&campaign->mutex);
}

/* ---- the study ---- */

/* A file counts with its content, so it can have another path on another machine. */
static void word_digest(GChecksum *checksum, const char *word)
{
    g_autoptr(GMappedFile) file =
        word != NULL && g_file_test(word, G_FILE_TEST_IS_REGULAR) ? g_mapped_file_new(word, FALSE, NULL) : NULL;
    if (file != NULL && g_mapped_file_get_length(file) > 0)
        g_checksum_update(checksum, (const guchar *)g_mapped_file_get_contents(file),
                          (gssize)MIN(g_mapped_file_get_length(file), DIGESTED_BYTES_MAX));
    else if (word != NULL)
        g_checksum_update(checksum, (const guchar *)word, -1);
    g_checksum_update(checksum, (const guchar *)"", 1);
}

/* The scenario of a shard. It only tells studies apart, and has no password of the command. The caller frees it. */
static struct tree_node *study_source(const struct campaign *campaign)
{
    const struct test_setup *setup = campaign->setup;
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    g_autoptr(json_object) program = program_described(setup, &campaign->traits, campaign->standard->len);
    const GPtrArray *files = campaign->request->input.files;
    const char *const words[] = {files->len > 0 ? files->pdata[0] : NULL,
                                 setup->bodies,
                                 setup->queues,
                                 campaign->request->input.only,
                                 field_text(program, "created"),
                                 field_text(program, "fed"),
                                 field_text(program, "standard")};
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++)
        word_digest(checksum, words[i]);
    for (guint i = 1; i < files->len; i++)
        word_digest(checksum, files->pdata[i]);
    for (const char **set = campaign->request->input.sets; *set != NULL; set++)
        word_digest(checksum, *set);
    if (setup->broker != NULL)
        word_digest(checksum, setup->broker);
    if (setup->recipe != NULL)
        word_digest(checksum, setup->recipe);
    for (char **word = setup->command; *word != NULL; word++)
        word_digest(checksum, *word);
    g_autofree char *description =
        g_strdup_printf("the test of a program with the digest %.8s", g_checksum_get_string(checksum));
    struct tree_node *source = tree_collection(TREE_MAP, (struct place){0});
    tree_put(source, "name", tree_text(setup->scenario->name, source->at));
    tree_put(source, "description", tree_text(description, source->at));
    return source;
}

static char *options_text(const struct test_setup *setup)
{
    const struct input_options *input = &setup->request->input;
    GString *line = g_string_new(NULL);
    g_string_printf(line, "--seed %" G_GUINT64_FORMAT, setup->seed);
    for (guint i = 0; i < input->files->len; i++)
        command_add(line, "", input->files->pdata[i]);
    const char *const pairs[][2] = {{"--bodies", setup->bodies}, {"--queues", setup->queues}, {"--only", input->only}};
    for (size_t i = 0; i < G_N_ELEMENTS(pairs); i++)
        if (pairs[i][1] != NULL)
            command_add(line, pairs[i][0], pairs[i][1]);
    for (const char **set = input->sets; *set != NULL; set++)
        command_add(line, "--set", *set);
    bool discards = false;
    for (guint i = 0; i < setup->serving->len; i++) {
        discards |= g_str_equal(setup->serving->pdata[i], TEST_SETUP_DISCARD_WRITES);
        if (!g_str_equal(setup->serving->pdata[i], TEST_SETUP_DISCARD_WRITES))
            command_add(line, "", setup->serving->pdata[i]);
    }
    g_string_append(line, discards ? "" : " --keep-writes");
    return g_string_free(line, FALSE);
}

/* Runs that share their files must not meet. */
static guint campaign_jobs(const struct campaign *campaign)
{
    if (campaign->request->jobs != 0)
        return campaign->request->jobs;
    return field_is(campaign->traits.answer, "kept_writes", "true") ? 1 : g_get_num_processors();
}

static int campaign_begin(struct campaign *campaign, const char *options)
{
    struct test_setup *setup = campaign->setup;
    const struct request *request = setup->request;
    struct scenario base = {
        .name = setup->scenario->name, .file = setup->scenario->file, .source = study_source(campaign)};
    g_autofree char *identity = scenario_source(&base, setup->seed),
                    *suffix = g_strdup_printf("test-%" G_GUINT64_FORMAT, setup->seed);
    struct request unnumbered = *request; /* a resumed command can have more --runs */
    unnumbered.seeds.runs = 1;
    g_autofree char *directory = result_directory(&unnumbered, base.name, suffix);
    g_autoptr(GString) program = g_string_new(" --");
    words_append(program, setup->command, g_strv_length(setup->command));
    guint64 runs = request->seeds.runs_given ? request->seeds.runs : RUNS_MAX;
    struct study *study = &campaign->study;
    study->base = &base;
    study->identity = identity;
    study->seed = MIN(setup->seed, G_MAXUINT64 - RUNS_MAX);
    study->seeds = campaign->traits.halts ? 1 : MAX(runs, campaign->standard->len);
    study->options = options;
    study->program = program->str;
    campaign->runner.jobs = campaign_jobs(campaign);
    int status = request->shards.number > 0
                     ? runner_shard(study, directory, campaign->runner.jobs, campaign_work(campaign))
                     : campaign_finish(campaign, directory);
    tree_free(base.source);
    *study = (struct study){0};
    return exit_worst(status, setup->status);
}

/* A cell is about as long as the run without faults. */
static void cost_announce(const struct campaign *campaign)
{
    const struct test_setup *setup = campaign->setup;
    if (setup->cells == NULL || setup->request->output.quiet || setup->request->shards.number > 0 ||
        !g_ptr_array_find_with_equal_func(setup->only, EVERY_ROLE_NAME, g_str_equal, NULL))
        return;
    guint runs = campaign->standard->len;
    double total_s =
        (double)campaign->traits.cost_us / G_USEC_PER_SEC * runs / MIN(campaign_jobs(campaign), g_get_num_processors());
    g_autofree char *time = rounded_words(MEASURE_SECONDS, total_s);
    cli_say(stderr, "crashq: every-role makes %u runs, which take about %s. A late or lost job adds longer runs\n",
            runs, time);
}

int campaign_run(struct test_setup *setup, int64_t budget_ns)
{
    struct campaign campaign;
    campaign_init(&campaign, setup, setup->request);
    campaign.runner.deadline_us = budget_ns > 0 ? g_get_monotonic_time() + budget_ns / NS_PER_US : 0;
    g_autofree char *options = options_text(setup);
    progress_show(&campaign.runner.progress, 0, 0, "learning the program");
    int status = EXIT_INTERRUPTED;
    bool learnt = traits_learn(&campaign.traits, setup);
    g_autofree char *problem = learnt ? failures_problem(setup, &campaign.traits) : NULL;
    if (problem != NULL && field_is(campaign.traits.answer, "key", REMARK_OF_PATTERN)) {
        campaign.traits.halts = true; /* the unusable ledger hides the things that the failure needs */
        g_clear_pointer(&problem, g_free);
    }
    if (problem != NULL) {
        progress_end(&campaign.runner.progress);
        cli_say(stderr, "crashq: %s. Remove it from --only\n", problem);
        status = EXIT_USAGE;
    } else if (learnt) {
        if (campaign.traits.is_real && !campaign.traits.halts && !setup->request->output.quiet)
            cli_say(stderr,
                    "crashq: the test runs in real time, because %s. The standard failures can take 20 minutes\n",
                    field_text(field_item(campaign.traits.answer, "limits", 0), ""));
        campaign.standard = plans_standard(setup, &campaign.traits);
        plans_share(setup, &campaign.traits, campaign.standard);
        cost_announce(&campaign);
        status = campaign_begin(&campaign, options);
    } else if (!cli_interrupted()) {
        status = setup->status;
    }
    campaign_clear(&campaign);
    return status;
}

int campaign_merge(const struct request *request)
{
    const struct shard *first = request->shards.merged->pdata[0];
    int status = EXIT_USAGE;
    g_autofree char *identity =
        result_directory_available(request) ? stored_read(request->input.files->pdata[0], &status) : NULL;
    if (identity == NULL)
        return status;
    struct campaign campaign;
    campaign_init(&campaign, NULL, request);
    campaign.standard = g_array_new(FALSE, FALSE, sizeof(struct plan));
    campaign.study.identity = identity;
    campaign.study.seed = first->seed;
    campaign.study.seeds = first->runs;
    g_autofree char *directory = result_directory(request, first->scenario, "test");
    status = campaign_finish(&campaign, directory);
    campaign_clear(&campaign);
    return status;
}
