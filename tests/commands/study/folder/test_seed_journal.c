/* The journal of finished seeds, and the records of runs in it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"
#include "sim/scenario/load.h"

static const struct output_options resuming = {.resume = TRUE, .quiet = TRUE};

struct fixture {
    char *directory, *path;
};

static int fixture_new(void **state)
{
    struct fixture *fixture = *state = g_new(struct fixture, 1);
    fixture->directory = g_dir_make_tmp(NULL, NULL);
    fixture->path = g_build_filename(fixture->directory, SEED_JOURNAL_FILE, NULL);
    return 0;
}

static int fixture_free(void **state)
{
    struct fixture *fixture = *state;
    unlink(fixture->path);
    rmdir(fixture->directory);
    g_free(fixture->path);
    g_free(fixture->directory);
    g_free(fixture);
    return 0;
}

static struct seed_journal *opened(const struct fixture *fixture)
{
    int status;
    struct seed_journal *journal = seed_journal_open(fixture->directory, "work", &resuming, &status);
    assert_int_equal(status, journal != NULL ? EXIT_HELD : EXIT_USAGE);
    return journal;
}

static void add(const struct fixture *fixture, guint64 seed, const char *text)
{
    struct seed_journal *journal = opened(fixture);
    seed_journal_add(journal, seed, 0, text);
    seed_journal_close(journal, FALSE);
}

static gboolean holds(const struct fixture *fixture, guint64 seed, const char *text)
{
    struct seed_journal *journal = opened(fixture);
    g_autofree char *found = seed_journal_find(journal, seed, 0);
    seed_journal_close(journal, FALSE);
    return g_strcmp0(found, text) == 0;
}

static char *contents(const struct fixture *fixture)
{
    char *text;
    assert_true(g_file_get_contents(fixture->path, &text, NULL, NULL));
    return text;
}

static void any_text_returns_unchanged(void **state)
{
    const char *const texts[] = {"", " 7 ", "two\nlines", "\\n \"\xc3\xa4\" \\"};
    for (guint i = 0; i < G_N_ELEMENTS(texts); i++)
        add(*state, G_MAXUINT64 - i, texts[i]);
    for (guint i = 0; i < G_N_ELEMENTS(texts); i++)
        assert_true(holds(*state, G_MAXUINT64 - i, texts[i]));
    assert_true(holds(*state, 1, NULL));
}

static void a_journal_torn_at_any_byte_keeps_its_whole_records_and_takes_new_ones(void **state)
{
    const struct fixture *fixture = *state;
    add(fixture, 1, "one");
    g_autofree char *first = contents(fixture);
    add(fixture, 2, "two");
    g_autofree char *both = contents(fixture);
    for (size_t length = 0; length < strlen(both); length++) {
        assert_true(g_file_set_contents_full(fixture->path, both, (gssize)length, 0, 0600, NULL));
        assert_int_equal(truncate(fixture->path, (off_t)length), 0);
        add(fixture, 3, "three");
        assert_true(holds(fixture, 1, length >= strlen(first) ? "one" : NULL));
        assert_true(holds(fixture, 2, NULL));
        assert_true(holds(fixture, 3, "three"));
    }
}

static void a_journal_of_another_format_version_or_build_is_refused_and_kept(void **state)
{
    const struct fixture *fixture = *state;
    add(fixture, 1, "one");
    g_autofree char *ours = contents(fixture);
    g_auto(GStrv) lines = g_strsplit(ours, "\n", 2);
    for (guint word = 2; word <= 4; word++) {
        g_auto(GStrv) words = g_strsplit(lines[0], " ", -1);
        assert_string_not_equal(words[word], "unknown");
        words[word][0] ^= 1;
        g_autofree char *head = g_strjoinv(" ", words + 1);
        guint64 checksum = digest_bytes(head, strlen(head), 0).low;
        g_autofree char *theirs = g_strdup_printf("%016" G_GINT64_MODIFIER "x %s\n%s", checksum, head, lines[1]);
        assert_true(g_file_set_contents(fixture->path, theirs, -1, NULL));
        assert_null(opened(fixture));
        g_autofree char *after = contents(fixture);
        assert_string_equal(after, theirs);
    }
}

/* The record of another seed shows whether the run was repeated. */
static void an_experiment_takes_a_recorded_run_and_repeats_an_unreadable_one(void **state)
{
    static const char text[] = "{duration: 4s, measures: {deadline: 200ms},"
                               " queues: {q: {}}, producers: {p: {queue: q, rate: 50/s}},"
                               " consumers: {c: {queue: q}}, faults: [{at: 1s, kill: n1, restart: 2s}],"
                               " expect: {all availability.publish.outages.start: < 1h}}";
    g_autoptr(GPtrArray) problems = NULL, scenarios = g_ptr_array_new();
    struct scenario *scenario = scenario_load_bytes("test.yaml", text, strlen(text), NULL, &problems);
    cli_problems_print(problems);
    assert_non_null(scenario);
    g_ptr_array_add(scenarios, scenario);
    struct experiment *plain = experiment_run(scenario, 1, 4, 1, TRUE);
    struct run_result **fresh = (struct run_result **)plain->results->pdata;
    assert_true(fresh[3]->measures->outages->len > 0 && fresh[3]->measures->lists->len > 0);
    g_autofree char *record = run_record_text(plain, fresh[3]), *half = g_strndup(record, strlen(record) / 2);
    add(*state, 2, record);
    add(*state, 3, half);

    struct runner runner = runner_new(1, true);
    assert_int_equal(runner_open(&runner, ((struct fixture *)*state)->directory, "work", &resuming), EXIT_HELD);
    GPtrArray *experiments = experiments_run_precisely(scenarios, 1, &(struct seed_options){.runs = 3}, &runner);
    runner_close(&runner, true);
    const struct experiment *resumed = experiments->pdata[0];
    g_autofree char *again = run_record_text(resumed, resumed->results->pdata[1]);
    assert_string_equal(again, record);
    const struct run_result *third = resumed->results->pdata[2];
    assert_true(digest_equal(third->totals.fingerprint, fresh[2]->totals.fingerprint));
    g_ptr_array_unref(experiments);
    experiment_free(plain);
    scenario_free(scenario);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_new, fixture_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(any_text_returns_unchanged),
        TEST(a_journal_torn_at_any_byte_keeps_its_whole_records_and_takes_new_ones),
        TEST(a_journal_of_another_format_version_or_build_is_refused_and_kept),
        TEST(an_experiment_takes_a_recorded_run_and_repeats_an_unreadable_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
