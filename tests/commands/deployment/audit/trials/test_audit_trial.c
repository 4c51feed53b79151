/* The figures of a trial, with clients that the steady load of an audit would have changed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "commands/deployment/audit/trials/trial.h"
#include "sim/scenario/source.h"

/* The consumer needs 10 s for a message, so it has most of them at the end of each run. */
static const char slow_consumer[] = "queues: {q: {}}\n"
                                    "producers: {p: {queue: q, every: 500ms}}\n"
                                    "consumers: {c: {queue: q, ack: auto, service: 10s}}\n";

static double lost_in(const char *failure_name)
{
    const struct audit_failure *failure = audit_failures;
    while (strcmp(failure->name, failure_name) != 0)
        failure++;
    g_autoptr(GPtrArray) notes = NULL;
    g_autoptr(GPtrArray) trials = g_ptr_array_new_with_free_func((GDestroyNotify)trial_free);
    struct problems problems;
    problems_init(&problems, "slow.yaml");
    struct setup *setup =
        setup_new("slow.yaml", source_read(slow_consumer, strlen(slow_consumer), NULL, &problems), "", &notes);
    problems_clear(&problems);
    struct trial *trial = trial_new(failure, setup);
    g_ptr_array_add(trials, trial);
    const struct request request = {.seeds.runs = 1, .jobs = 1, .output.quiet = true};
    struct batches *batches = batches_new(&request);
    assert_true(trials_run(trials, batches, ""));
    batches_free(batches, EXIT_HELD);
    double lost = trial->cells[0].figures[HARM_LOST].value;
    g_ptr_array_set_size(trials, 0);
    setup_free(setup);
    return lost;
}

static void messages_that_a_consumer_still_processes_are_not_lost(G_GNUC_UNUSED void **state)
{
    assert_true(lost_in("none") == 0);
}

static void messages_that_die_with_their_consumer_are_lost(G_GNUC_UNUSED void **state)
{
    assert_true(lost_in("stuck-consumer") > 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(messages_that_a_consumer_still_processes_are_not_lost),
        cmocka_unit_test(messages_that_die_with_their_consumer_are_lost),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
