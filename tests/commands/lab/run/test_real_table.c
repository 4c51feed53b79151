/* The table of failures on a real broker, without one: the mock lets the simulator make the runs, and each test changes
 * some of them. test_table_setup.py has the cases in which no run finishes. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <glib/gstdio.h>

#include "analysis/result/comparison/matrix.h"
#include "commands/cli/cli.h"
#include "commands/study/runs/runs.h"
#include "commands/study/trace/trace.h"

enum { CALM, KILL, PAUSE }; /* the rows */
enum { ODD_SEED = 2 };

static enum { HONEST, PAUSES_BRIEFLY, WIPES_ONCE, MISSES_KILL_ONCE, FAILS_KILL_ONCE, REFUSES_KILL } mock;

static bool kills(const struct scenario *scenario)
{
    return scenario->fault_count == 2;
}

static const struct real_broker *mock_find(G_GNUC_UNUSED const struct scenario_broker *wanted)
{
    static const struct real_broker broker = {.title = "NATS", .version = "2.15.3", .server = "/mock"};
    return &broker;
}

static GPtrArray *mock_notes(G_GNUC_UNUSED const struct world_shape *shape)
{
    return g_ptr_array_new();
}

static GPtrArray *mock_refusals(const struct world_shape *shape, G_GNUC_UNUSED const char *broker,
                                G_GNUC_UNUSED const char *version)
{
    GPtrArray *lines = g_ptr_array_new();
    if (mock == REFUSES_KILL && kills(shape->scenario))
        g_ptr_array_add(lines, "the mock cannot be killed");
    return lines;
}

static char *mock_probe(G_GNUC_UNUSED const struct world_shape *shape)
{
    return NULL;
}

static struct real_outcome *mock_perform(const struct world_shape *shape, guint64 seed,
                                         G_GNUC_UNUSED real_watcher *watcher, G_GNUC_UNUSED void *context,
                                         char **ret_problem)
{
    if (mock != FAILS_KILL_ONCE || !kills(shape->scenario) || seed != ODD_SEED)
        return g_malloc(1);
    *ret_problem = g_strdup("n1 did not boot");
    return NULL;
}

static struct run_result *mock_judge(const struct world_shape *shape, guint64 seed,
                                     G_GNUC_UNUSED const struct real_outcome *outcome)
{
    struct scenario simulated = *shape->scenario;
    g_autofree struct scenario_fault *faults = g_memdup2(simulated.faults, simulated.fault_count * sizeof *faults);
    bool is_odd = kills(&simulated) && seed == ODD_SEED;
    simulated.broker.name = NULL;
    simulated.faults = faults;
    if (mock == PAUSES_BRIEFLY && simulated.fault_count == 1)
        faults[0].length = variate_constant(2 * NS_PER_S);
    if (mock == WIPES_ONCE && is_odd)
        faults[1].wipe = true;
    struct world_shape *own = shape_new(&simulated, SHAPE_RUN);
    struct run_result *result = run_one_bounded(own, seed, G_MAXUINT64);
    shape_free(own);
    result->history = real_history_new(g_array_new(FALSE, FALSE, sizeof(struct event)));
    if (mock == MISSES_KILL_ONCE && is_odd)
        result->faults[1].injected = 0;
    return result;
}

static void mock_free(struct real_outcome *outcome)
{
    g_free(outcome);
}

const struct real_engine real_engine = {mock_find,  mock_refusals, mock_notes, mock_probe, mock_perform,
                                        mock_judge, mock_free,     NULL,       NULL};

/* ---- the commands ---- */

static int crashq(const char *line)
{
    g_auto(GStrv) words = g_strsplit(line, " ", -1);
    return command_perform(command_find(words[0]), (int)g_strv_length(words) - 1, words + 1);
}

static char *file_text(const char *name)
{
    char *text = NULL;
    assert_true(g_file_get_contents(name, &text, NULL, NULL));
    return text;
}

/* Each mock gets its own size of messages, so that it meets no cached run of another one. */
static struct fault_matrix table_run(int status)
{
    g_autofree char *text = g_strdup_printf(
        "duration: 30s\nqueues: {q: {fsync: each}}\nproducers: {p: {queue: q, every: 200ms, size: %dB}}\n"
        "consumers: {c: {queue: q}}\nexpect: {max-outage: 1m}\nvary: {faults: [none, kill, pause]}\nfault-sets:\n"
        "  kill: [{at: 2s, stall: consumer c, for: 8s}, {at: 6s, kill: n1, restart: 1s}]\n"
        "  pause: [{at: 5s, pause: n1, for: 10s}]\n",
        100 + (int)mock);
    assert_true(g_file_set_contents("s.yaml", text, -1, NULL));
    assert_int_equal(crashq("compare s.yaml --broker nats --quiet --force --out r"), status);
    g_autofree char *json = file_text("r/result.json"), *problem = NULL;
    return fault_matrix_read(stored_json_parse(json, &problem));
}

static void assert_agreement(const struct fault_matrix *table, int agreeing, int compared)
{
    assert_int_equal(field_number(table->result, "matrix.agreement.agreeing"), agreeing);
    assert_int_equal(field_number(table->result, "matrix.agreement.compared"), compared);
    assert_int_equal(lround(compared * field_number(table->result, "matrix.agreement.share")), agreeing);
}

static bool differs(const struct fault_matrix *table, guint set, enum matrix_measure measure)
{
    return field_is(matrix_prediction(table, set, 0, measure), "agrees", "false");
}

static void assert_report_has(const char *format, const char *words)
{
    g_autofree char *line = g_strconcat("report r -o report.", format, NULL);
    assert_int_equal(crashq(line), EXIT_HELD);
    g_autofree char *text = file_text(strrchr(line, ' ') + 1);
    if (strstr(text, words) == NULL)
        fail_msg("report.%s lacks '%s'", format, words);
}

/* ---- the cases ---- */

static void a_broker_that_behaves_like_the_simulator_agrees_in_every_cell(G_GNUC_UNUSED void **state)
{
    mock = HONEST;
    struct fault_matrix table = table_run(EXIT_HELD);
    assert_agreement(&table, 3, 3);
    assert_int_equal(matrix_runs(&table, KILL, 0), 3);
    stored_json_free(table.result);
}

static void a_shorter_outage_is_marked_in_the_reports(G_GNUC_UNUSED void **state)
{
    mock = PAUSES_BRIEFLY;
    struct fault_matrix table = table_run(EXIT_HELD);
    assert_agreement(&table, 2, 3);
    assert_true(differs(&table, PAUSE, MATRIX_AVAILABILITY) && differs(&table, PAUSE, MATRIX_SLOWEST));
    assert_false(differs(&table, PAUSE, MATRIX_LOST));
    for (const char *const *format = (const char *const[]){"txt", "md", "xml", NULL}; *format; format++) {
        assert_report_has(*format, "≠ 10");
        assert_report_has(*format, "agrees in 2 of 3");
    }
    assert_report_has("tex", "\\ensuremath{\\neq}~10");
    assert_report_has("csv", "faults = pause\",simulator,,differs");
    stored_json_free(table.result);
}

static void an_unpredicted_loss_in_one_run_disagrees(G_GNUC_UNUSED void **state)
{
    mock = WIPES_ONCE;
    struct fault_matrix table = table_run(EXIT_HELD);
    assert_int_equal(field_number(matrix_value(&table, KILL, 0, MATRIX_LOST), "hits"), 1);
    assert_true(differs(&table, KILL, MATRIX_LOST));
    stored_json_free(table.result);
}

static void assert_only_kill_is_undecided(const char *words, const char *reason)
{
    struct fault_matrix table = table_run(EXIT_VACUOUS);
    g_autofree char *shown = matrix_cell_words(&table, KILL, 0);
    assert_string_equal(shown, words);
    assert_non_null(strstr(matrix_untested(&table, KILL, 0), reason));
    assert_string_not_equal(field_text(matrix_cell(&table, KILL, 0), "verdict"), "held");
    assert_string_equal(field_text(matrix_cell(&table, PAUSE, 0), "verdict"), "held");
    assert_agreement(&table, 2, 2);
    assert_report_has("txt", reason);
    stored_json_free(table.result);
}

static void a_cell_with_one_missed_fault_shows_no_good_value(G_GNUC_UNUSED void **state)
{
    mock = MISSES_KILL_ONCE;
    assert_only_kill_is_undecided("not tested", "a fault did not occur in seed 2");
}

static void a_run_without_a_result_stops_no_other_cell(G_GNUC_UNUSED void **state)
{
    mock = FAILS_KILL_ONCE;
    assert_only_kill_is_undecided("not tested", "n1 did not boot");
}

static void a_rejected_cell_stops_no_other(G_GNUC_UNUSED void **state)
{
    mock = REFUSES_KILL;
    assert_only_kill_is_undecided("cannot run", "the mock cannot be killed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_broker_that_behaves_like_the_simulator_agrees_in_every_cell),
        cmocka_unit_test(a_shorter_outage_is_marked_in_the_reports),
        cmocka_unit_test(an_unpredicted_loss_in_one_run_disagrees),
        cmocka_unit_test(a_cell_with_one_missed_fault_shows_no_good_value),
        cmocka_unit_test(a_run_without_a_result_stops_no_other_cell),
        cmocka_unit_test(a_rejected_cell_stops_no_other),
    };
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    if (directory == NULL || g_chdir(directory) != 0)
        return 1;
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    g_spawn_sync("/", (char *[]){"rm", "-r", directory, NULL}, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, NULL, NULL, NULL,
                 NULL);
    return failed;
}
