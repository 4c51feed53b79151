#include "commands/programs/test/campaign.h"

#include <json-c/json.h>

#include "analysis/report/door.h"
#include "commands/programs/test/attempt.h"
#include "commands/programs/test/test_result.h"
#include "commands/programs/trial/door.h"
#include "commands/study/folder/door.h"
#include "commands/study/shards/door.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

#define DIGESTED_BYTES_MAX (64 << 20)

struct campaign {
    struct rig *rig; /* NULL: a merge */
    const struct request *request;
    struct traits traits;
    GArray *standard; /* struct plan */
    struct study study;
    struct seed_journal *journal;
    struct progress progress;
    gint64 deadline_us; /* 0: none */
    gint damaged;       /* a stored record is unreadable; atomic */
    GMutex mutex;       /* protects the following members */
    GHashTable *firsts; /* outcome and key -> 1 + the first run with them so far */
    GPtrArray *records; /* by number; NULL: it is not finished */
    guint64 next, finished, failed;
    gint64 spent_us; /* in so many runs: */
    guint64 timed;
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

static char *record_make(void *context, guint64 seed, guint part)
{
    (void)part;
    struct campaign *campaign = context;
    struct numbered run = {campaign, seed - campaign->study.seed};
    if (g_atomic_int_get(&campaign->rig->status) != EXIT_HELD)
        return NULL;
    struct plan plan = run.number < campaign->standard->len ? g_array_index(campaign->standard, struct plan, run.number)
                                                            : plan_draw(campaign->rig, &campaign->traits, seed);
    g_autoptr(json_object) record = attempt_perform(campaign->rig, &campaign->traits, plan, record_is_first, &run);
    if (record != NULL && run.number == 0)
        json_object_object_add(record, "program",
                               program_described(campaign->rig, &campaign->traits, campaign->standard->len));
    return record != NULL ? g_strdup(json_object_to_json_string_ext(record, JSON_C_TO_STRING_PLAIN)) : NULL;
}

/* ---- all records ---- */

/* The standard failures always run. A run of the search begins only if one of the usual length would end in time. */
static bool number_take(struct campaign *campaign, guint64 *ret_number)
{
    g_mutex_lock(&campaign->mutex);
    gint64 usual_us = 2 * campaign->spent_us / (gint64)MAX(campaign->timed, 1);
    bool late = campaign->deadline_us != 0 && campaign->next >= campaign->standard->len &&
                g_get_monotonic_time() + usual_us >= campaign->deadline_us &&
                !(campaign->request->output.resume &&
                  seed_journal_has(campaign->journal, campaign->study.seed + campaign->next, 0));
    bool more = !late && !cli_interrupted() && campaign->next < campaign->study.seeds;
    *ret_number = campaign->next;
    campaign->next += more;
    g_mutex_unlock(&campaign->mutex);
    return more;
}

static void record_keep(struct campaign *campaign, guint64 number, struct json_object *record, gint64 spent_us)
{
    if (field(record, "key") != NULL)
        record_is_first(&(struct numbered){campaign, number}, record);
    g_mutex_lock(&campaign->mutex);
    if (number >= campaign->records->len)
        g_ptr_array_set_size(campaign->records, (gint)number + 1);
    campaign->records->pdata[number] = record;
    campaign->finished++;
    campaign->failed += field_is(record, "outcome", trial_outcomes[TRIAL_FAILED]);
    campaign->spent_us += spent_us;
    campaign->timed += spent_us > 0;
    g_mutex_unlock(&campaign->mutex);
}

static void records_make(void *context, guint64 task)
{
    (void)task;
    struct campaign *campaign = context;
    for (guint64 number; number_take(campaign, &number);) {
        guint64 seed = campaign->study.seed + number;
        gint64 began_us = g_get_monotonic_time();
        g_autofree char *text = seed_journal_find(campaign->journal, seed, 0);
        bool is_new = text == NULL && campaign->rig != NULL;
        if (is_new && (text = record_make(campaign, seed, 0)) != NULL)
            seed_journal_add(campaign->journal, seed, 0, text);
        struct json_object *record = text != NULL ? record_parse(text) : NULL;
        if (record == NULL) {
            if (text != NULL)
                g_atomic_int_set(&campaign->damaged, true);
            return;
        }
        record_keep(campaign, number, record, is_new ? g_get_monotonic_time() - began_us : 0);
    }
}

static void records_watch(void *context, guint64 done, gboolean interrupted)
{
    (void)done;
    struct campaign *campaign = context;
    g_mutex_lock(&campaign->mutex);
    guint64 finished = campaign->finished, failed = campaign->failed, standard = campaign->standard->len;
    g_mutex_unlock(&campaign->mutex);
    g_autofree char *text =
        finished < standard
            ? g_strdup_printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " standard failures, %" G_GUINT64_FORMAT
                              " failed",
                              finished, standard, failed)
            : g_strdup_printf("searching: %" G_GUINT64_FORMAT " runs, %" G_GUINT64_FORMAT " failed", finished, failed);
    progress_show(&campaign->progress, finished, campaign->deadline_us != 0 ? 0 : campaign->study.seeds, text);
    if (interrupted && !campaign->progress.quiet) {
        progress_end(&campaign->progress);
        cli_say(stderr, "crashq: interrupted. To continue, repeat the command with --resume\n");
    }
}

static int campaign_finish(struct campaign *campaign, const char *directory, guint jobs)
{
    const struct request *request = campaign->request;
    int status;
    if (!result_directory_usable(directory))
        return EXIT_IO;
    if ((campaign->journal = seed_journal_open(directory, campaign->study.identity, &request->output, &status)) == NULL)
        return status;
    status = gather_runs(&campaign->study, directory, campaign->journal);
    if (status == EXIT_HELD)
        parallel_run(&(struct parallel){
            .tasks = jobs, .jobs = jobs, .run = records_make, .context = campaign, .watch = records_watch});
    progress_end(&campaign->progress);
    status = exit_worst(status, campaign->rig != NULL ? campaign->rig->status : EXIT_HELD);
    if (campaign->damaged)
        status = exit_worst(status, stored_refuse(directory, "a stored run is unreadable"));
    bool has_result = status == EXIT_HELD && campaign->records->len > 0 && campaign->records->pdata[0] != NULL;
    if (has_result)
        status = test_result_present(campaign->records, request, directory,
                                     campaign->rig != NULL ? campaign->rig->command : NULL);
    bool complete = has_result && status != EXIT_IO && !cli_interrupted();
    seed_journal_close(campaign->journal, complete);
    if (complete && request->shards.slurm)
        slurm_forget(directory);
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static void campaign_init(struct campaign *campaign, struct rig *rig, const struct request *request)
{
    *campaign = (struct campaign){.rig = rig,
                                  .request = request,
                                  .study = {.command = "test", .request = request, .parts = 1, .of_program = true},
                                  .firsts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
                                  .records = g_ptr_array_new_with_free_func((GDestroyNotify)stored_json_free)};
    traits_init(&campaign->traits);
    g_mutex_init(&campaign->mutex);
    progress_begin(&campaign->progress, request->output.quiet);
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
    const struct rig *rig = campaign->rig;
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    g_autoptr(json_object) program = program_described(rig, &campaign->traits, campaign->standard->len);
    const GPtrArray *files = campaign->request->input.files;
    const char *const words[] = {files->len > 0 ? files->pdata[0] : NULL,
                                 rig->bodies,
                                 rig->queues,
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
    for (char **word = rig->command; *word != NULL; word++)
        word_digest(checksum, *word);
    g_autofree char *description =
        g_strdup_printf("the test of a program with the digest %.8s", g_checksum_get_string(checksum));
    struct tree_node *source = tree_collection(TREE_MAP, (struct place){0});
    tree_put(source, "name", tree_text(rig->scenario->name, source->at));
    tree_put(source, "description", tree_text(description, source->at));
    return source;
}

static char *options_text(const struct rig *rig)
{
    const struct input_options *input = &rig->request->input;
    GString *line = g_string_new(NULL);
    g_string_printf(line, "--seed %" G_GUINT64_FORMAT, rig->seed);
    for (guint i = 0; i < input->files->len; i++)
        command_add(line, "", input->files->pdata[i]);
    const char *const pairs[][2] = {{"--bodies", rig->bodies}, {"--queues", rig->queues}, {"--only", input->only}};
    for (size_t i = 0; i < G_N_ELEMENTS(pairs); i++)
        if (pairs[i][1] != NULL)
            command_add(line, pairs[i][0], pairs[i][1]);
    for (const char **set = input->sets; *set != NULL; set++)
        command_add(line, "--set", *set);
    bool discards = false;
    for (guint i = 0; i < rig->serving->len; i++) {
        discards |= g_str_equal(rig->serving->pdata[i], RIG_DISCARD_WRITES);
        if (!g_str_equal(rig->serving->pdata[i], RIG_DISCARD_WRITES))
            command_add(line, "", rig->serving->pdata[i]);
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
    struct rig *rig = campaign->rig;
    const struct request *request = rig->request;
    struct scenario base = {.name = rig->scenario->name, .file = rig->scenario->file, .source = study_source(campaign)};
    g_autofree char *identity = scenario_source(&base, rig->seed),
                    *suffix = g_strdup_printf("test-%" G_GUINT64_FORMAT, rig->seed);
    struct request unnumbered = *request; /* a resumed command can have more --runs */
    unnumbered.seeds.runs = 1;
    g_autofree char *directory = result_directory(&unnumbered, base.name, suffix);
    g_autoptr(GString) program = g_string_new(" --");
    words_append(program, rig->command, g_strv_length(rig->command));
    guint64 runs = request->seeds.runs_given ? request->seeds.runs : RUNS_MAX;
    struct study *study = &campaign->study;
    study->base = &base;
    study->identity = identity;
    study->seed = MIN(rig->seed, G_MAXUINT64 - RUNS_MAX);
    study->seeds = campaign->traits.halts ? 1 : MAX(runs, campaign->standard->len);
    study->options = options;
    study->program = program->str;
    int status = request->shards.number > 0 ? study_run_shard(study, directory, record_make, campaign)
                                            : campaign_finish(campaign, directory, campaign_jobs(campaign));
    tree_free(base.source);
    *study = (struct study){0};
    return exit_worst(status, rig->status);
}

int campaign_run(struct rig *rig, int64_t budget_ns)
{
    struct campaign campaign;
    campaign_init(&campaign, rig, rig->request);
    campaign.deadline_us = budget_ns > 0 ? g_get_monotonic_time() + budget_ns / NS_PER_US : 0;
    g_autofree char *options = options_text(rig);
    progress_show(&campaign.progress, 0, 0, "learning the program");
    int status = EXIT_INTERRUPTED;
    if (traits_learn(&campaign.traits, rig)) {
        if (campaign.traits.is_real && !campaign.traits.halts && !rig->request->output.quiet)
            cli_say(stderr,
                    "crashq: the clock has the real pace, because %s. The standard failures can take 20 minutes\n",
                    field_text(field_item(campaign.traits.answer, "limits", 0), ""));
        campaign.standard = plans_standard(rig, &campaign.traits);
        status = campaign_begin(&campaign, options);
    } else if (!cli_interrupted()) {
        status = rig->status;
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
    status = campaign_finish(&campaign, directory, 1);
    campaign_clear(&campaign);
    return status;
}
