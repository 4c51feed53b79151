/* An audit simulates each different run once, also over an interrupt. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/trials/batch.h"
#include "sim/scenario/load.h"

enum { CASES_MAX = 4 };

struct cases {
    int messages[CASES_MAX];       /* that the producer sends; negative: the scenario is invalid */
    const char *queues[CASES_MAX]; /* the keys of the queue, or NULL */
    double attempted[CASES_MAX];
    guint refused;
};

static struct tree_node *case_tree(void *context, guint index)
{
    const struct cases *cases = context;
    return edit_value("{name: case%u, duration: 2s, queues: {q: {%s}},"
                      " producers: {p: {queue: q, every: 10ms, messages: %d}}}",
                      index, cases->queues[index] != NULL ? cases->queues[index] : "", cases->messages[index]);
}

static void case_read(void *context, guint index, G_GNUC_UNUSED const struct experiment *experiment,
                      const struct run_result *run)
{
    ((struct cases *)context)->attempted[index] += result_value(run, "queues.q.messages.attempted");
}

static void case_refuse(void *context, G_GNUC_UNUSED guint index, G_GNUC_UNUSED const char *problem)
{
    ((struct cases *)context)->refused++;
}

/* Returns the number of simulated runs. The command then ends with `status`. */
static guint64 command_run(struct cases *cases, guint count, const char *directory, bool resumes, int status)
{
    static const char text[] = "queues: {q: {}}\nproducers: {p: {queue: q, rate: 1/s}}\n";
    const struct request request = {.seeds.runs = 2, .jobs = 1, .output = {.quiet = true, .resume = resumes}};
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("audited.yaml", text, strlen(text), NULL, &problems);
    struct batches *batches = batches_new(&request);
    if (directory != NULL)
        assert_int_equal(batches_begin(batches, scenario, &(struct batch){0}, NULL, directory), EXIT_HELD);
    assert_true(
        batches_run(batches, &(struct batch){"", "case.yaml", count, cases, case_tree, case_read, case_refuse}));
    guint64 simulated = batches_simulated(batches);
    batches_free(batches, status);
    scenario_free(scenario);
    return simulated;
}

static void cases_that_differ_only_in_their_names_run_once_for_each_seed(G_GNUC_UNUSED void **state)
{
    struct cases cases = {.messages = {3, 5, 3, -1}};
    assert_int_equal(command_run(&cases, 4, NULL, false, EXIT_HELD), 4);
    assert_true(cases.attempted[0] == 6 && cases.attempted[1] == 10 && cases.attempted[2] == 6);
    assert_int_equal(cases.refused, 2);
}

static void the_order_of_keys_and_written_defaults_make_no_further_run(G_GNUC_UNUSED void **state)
{
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    struct cases cases = {.messages = {3, 3, 3, 3},
                          .queues = {"max-length: 9, ttl: 1s", "ttl: 1s, max-length: 9",
                                     "ttl: 1s, max-length: 9, durable: true", "ttl: 2s, max-length: 9"}};
    assert_int_equal(command_run(&cases, 4, directory, false, EXIT_INTERRUPTED), 4);
    assert_true(cases.attempted[1] == 6 && cases.attempted[2] == 6);
    assert_int_equal(command_run(&cases, 4, directory, true, EXIT_HELD), 0);
    result_remove_tree(directory);
}

static void a_resumed_command_finds_its_runs_in_any_order(G_GNUC_UNUSED void **state)
{
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    struct cases first = {.messages = {3, 5}}, second = {.messages = {7, 5, 3}};
    assert_int_equal(command_run(&first, 2, directory, false, EXIT_INTERRUPTED), 4);
    assert_int_equal(command_run(&second, 3, directory, true, EXIT_INTERRUPTED), 2);
    assert_true(second.attempted[0] == 14 && second.attempted[1] == 10 && second.attempted[2] == 6);
    assert_int_equal(command_run(&second, 3, directory, false, EXIT_HELD), 6);
    assert_int_equal(command_run(&first, 2, directory, true, EXIT_HELD), 0); /* a complete result keeps its runs */
    result_remove_tree(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cases_that_differ_only_in_their_names_run_once_for_each_seed),
        cmocka_unit_test(the_order_of_keys_and_written_defaults_make_no_further_run),
        cmocka_unit_test(a_resumed_command_finds_its_runs_in_any_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
