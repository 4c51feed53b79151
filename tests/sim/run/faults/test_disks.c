/* Disks that fail, in whole runs: which queues survive, which report a loss, and when a node stops. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"
#include "tests/support/assert_properties.h"

#define S NS_PER_S

/* No consumer takes the messages, which are published each 100 ms for 2 s. */
#define SCENARIO                                                                                                       \
    "{duration: 12s, drain: {for: 12s}, cluster: {nodes: %u}, queues: {q: {%s}}, %s"                                   \
    "producers: {p: {queue: q, every: 100ms, messages: 20}}, faults: [%s]}"
#define QUORUM "replication: quorum"
#define PASSIVE "replication: passive"
#define DAMAGED(time, nodes) "{at: " time ", kill: " nodes ", restart: 1s}, {at: " time ", corrupt: " nodes "}"

struct outcome {
    uint32_t found, losses, errors;
    uint64_t left;                    /* messages in the queue at the end */
    uint64_t lost;                    /* confirmed messages, by the oracle */
    int64_t repaired_ns, stopped_ns;  /* the last report of a repair, and the last crash after a disk error */
    int64_t elected_ns, confirmed_ns; /* the last election, and the last confirm */
};

static void outcome_note(void *context, const struct history_event *event)
{
    struct outcome *outcome = context;
    const struct observation *seen = event->kind == HISTORY_OBSERVED ? event->observation : &(struct observation){0};
    outcome->found += seen->kind == OBSERVE_DAMAGE_FOUND;
    outcome->losses += seen->kind == OBSERVE_LOSS;
    outcome->errors += seen->kind == OBSERVE_DISK_FAILED;
    if (seen->kind == OBSERVE_REPAIRED)
        outcome->repaired_ns = event->time_ns;
    if (seen->kind == OBSERVE_CRASHED && (seen->tag & CRASH_EXITED) != 0)
        outcome->stopped_ns = event->time_ns;
    if (seen->kind == OBSERVE_ROLE && seen->value == ROLE_ELECT)
        outcome->elected_ns = event->time_ns;
    if (seen->kind == OBSERVE_QUEUE)
        outcome->left = seen->value;
    if (seen->kind == OBSERVE_ANSWERED)
        outcome->confirmed_ns = event->time_ns;
}

/* No CHECK and no promised property may fail. */
static struct outcome outcome_with(const char *keys, unsigned nodes, const char *queue, const char *faults)
{
    g_autofree char *yaml = g_strdup_printf(SCENARIO, nodes, queue, keys, faults);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("disks", yaml, strlen(yaml), NULL, &problems);
    if (scenario == NULL)
        fail_msg("%s: %s", yaml, ((const struct scenario_problem *)problems->pdata[0])->message);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct outcome outcome = {0};
    struct simulator *sim =
        simulator_new(shape, &(struct simulator_options){.seed = 1, .sink = outcome_note, .sink_context = &outcome});
    enum simulator_status status = simulator_run(sim, NS_NEVER, 0);
    struct property_set violated = simulator_totals(sim)->violated;
    outcome.lost = simulator_totals(sim)->breaches[PROPERTY_DURABILITY];
    simulator_free(sim);
    shape_free(shape);
    scenario_free(scenario);
    assert_int_equal(status, SIMULATOR_DONE);
    assert_no_properties(violated);
    return outcome;
}

static struct outcome outcome_of(unsigned nodes, const char *queue, const char *faults)
{
    return outcome_with("", nodes, queue, faults);
}

static const char *const repairing[] = {QUORUM, PASSIVE, PASSIVE ", confirm-after: one"};

/* ---- corrupt ---- */

static void a_node_finds_each_kind_of_damage_whether_it_ran_or_not(void **state)
{
    (void)state;
    static const char *const damages[] = {"bit", "block", "end"};
    for (unsigned i = 0; i < 12; i++) {
        g_autofree char *faults =
            g_strdup_printf("{at: 4s, kill: n1, restart: 2s}, {at: %s, corrupt: n1, damage: %s, record: %s}",
                            i % 2 ? "3s" : "5s", damages[i / 4], i / 2 % 2 ? "last" : "drawn");
        struct outcome outcome = outcome_of(1, "", faults);
        assert_true(outcome.found == 1 && outcome.losses == 1 && outcome.lost == 20);
    }
}

static void a_running_node_does_not_notice_damage(void **state)
{
    (void)state;
    struct outcome outcome = outcome_of(1, "", "{at: 3s, corrupt: n1}");
    assert_true(outcome.found == 0 && outcome.lost == 0);
}

static void replicas_survive_any_number_of_damaged_logs_that_are_repaired_in_between(void **state)
{
    (void)state;
    for (unsigned i = 0; i < G_N_ELEMENTS(repairing); i++) {
        struct outcome outcome =
            outcome_of(3, repairing[i], DAMAGED("3s", "n1") ", " DAMAGED("6s", "n2") ", " DAMAGED("9s", "n3"));
        assert_true(outcome.found == 3 && outcome.losses == 0 && outcome.lost == 0);
        assert_in_range(outcome.repaired_ns, 10 * S, 11 * S);
    }
}

/* n2 lacks the newest messages, and only the vote of n1 could elect it before n3 returns at 8 s. */
static void a_damaged_node_does_not_vote_before_it_has_heard_all_nodes(void **state)
{
    (void)state;
    for (unsigned i = 0; i < G_N_ELEMENTS(repairing); i++) {
        struct outcome outcome = outcome_of(
            3, repairing[i], "{at: 1s, kill: n2, restart: 3s}, {at: 3s, kill: n3, restart: 5s}, " DAMAGED("3s", "n1"));
        assert_true(outcome.losses == 0 && outcome.lost == 0 && outcome.elected_ns > 8 * S);
        assert_true(outcome.repaired_ns > 8 * S);
    }
}

static void a_queue_without_a_sound_copy_reports_its_loss_and_serves_again(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 2 * G_N_ELEMENTS(repairing); i++) {
        struct outcome outcome = outcome_of(2 + i % 2, repairing[i / 2], DAMAGED("1050ms", "all"));
        assert_true(outcome.losses > 0 && outcome.lost == 10 && outcome.confirmed_ns > 2 * S);
    }
}

static void a_passive_leader_that_was_alone_in_sync_reports_its_loss(void **state)
{
    (void)state;
    struct outcome outcome =
        outcome_of(3, PASSIVE ", replicas: 2", "{at: 1s, kill: n2, restart: 3s}, " DAMAGED("3s", "n1"));
    assert_true(outcome.losses == 1 && outcome.lost > 0 && outcome.elected_ns > 4 * S);
}

static void a_replica_that_was_not_in_sync_is_better_than_none(void **state)
{
    (void)state;
    struct outcome outcome =
        outcome_of(3, PASSIVE ", replicas: 2", "{at: 1050ms, kill: n2, restart: 3s}, " DAMAGED("3s", "n1"));
    assert_true(outcome.losses == 1 && outcome.left == 10);
}

static void a_quorum_of_five_survives_two_damaged_logs_at_once(void **state)
{
    (void)state;
    struct outcome outcome = outcome_of(5, QUORUM ", replicas: 5", DAMAGED("3s", "[n1, n2]"));
    assert_true(outcome.found == 2 && outcome.losses == 0 && outcome.lost == 0);
    assert_true(outcome_of(5, QUORUM ", replicas: 5", DAMAGED("3s", "[n1, n2, n3]")).losses > 0);
}

static void active_replicas_are_never_repaired(void **state)
{
    (void)state;
    const char *active = "replication: active, confirm-after: majority";
    assert_int_equal(outcome_of(3, active, DAMAGED("3s", "n1")).lost, 0);
    assert_int_equal(outcome_of(3, active, DAMAGED("3s", "n1") ", " DAMAGED("6s", "n2") ", " DAMAGED("9s", "n3")).lost,
                     20);
}

/* ---- disk-error ---- */

static void a_node_stops_at_its_first_failed_write_or_fsync(void **state)
{
    (void)state;
    const char *group = "fsync: {group: 30ms}";
    struct outcome write = outcome_of(1, group, "{at: 1050ms, disk-error: n1, fails: writes, for: 2s}");
    struct outcome fsync = outcome_of(1, group, "{at: 1050ms, disk-error: n1, for: 2s}");
    assert_in_range(write.stopped_ns, 1100 * NS_PER_MS, 1101 * NS_PER_MS);
    assert_in_range(fsync.stopped_ns, 1130 * NS_PER_MS, 1140 * NS_PER_MS);
    assert_true(write.errors == 1 && write.lost == 0 && write.found == 0 && write.confirmed_ns > 3050 * NS_PER_MS);
    assert_true(fsync.errors == 1 && fsync.lost == 0 && fsync.found == 0 && fsync.confirmed_ns > 3050 * NS_PER_MS);
}

static void an_idle_node_outlasts_a_disk_error(void **state)
{
    (void)state;
    assert_int_equal(outcome_of(1, "", "{at: 5s, disk-error: n1, for: 2s}").errors, 0);
}

static void a_failed_write_loses_a_message_that_was_confirmed_without_an_fsync(void **state)
{
    (void)state;
    assert_int_equal(outcome_of(1, "fsync: never", "{at: 1050ms, disk-error: n1, fails: writes, for: 2s}").lost, 1);
}

static void the_host_stops_a_model_that_takes_no_disk_errors(void **state)
{
    (void)state;
    struct outcome outcome = outcome_with("model: journal, ", 3, "", "{at: 1050ms, disk-error: all, for: 2s}");
    assert_true(outcome.errors > 0 && outcome.stopped_ns > 0 && outcome.lost == 0 && outcome.confirmed_ns > 3 * S);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_finds_each_kind_of_damage_whether_it_ran_or_not),
        cmocka_unit_test(a_running_node_does_not_notice_damage),
        cmocka_unit_test(replicas_survive_any_number_of_damaged_logs_that_are_repaired_in_between),
        cmocka_unit_test(a_damaged_node_does_not_vote_before_it_has_heard_all_nodes),
        cmocka_unit_test(a_queue_without_a_sound_copy_reports_its_loss_and_serves_again),
        cmocka_unit_test(a_passive_leader_that_was_alone_in_sync_reports_its_loss),
        cmocka_unit_test(a_replica_that_was_not_in_sync_is_better_than_none),
        cmocka_unit_test(a_quorum_of_five_survives_two_damaged_logs_at_once),
        cmocka_unit_test(active_replicas_are_never_repaired),
        cmocka_unit_test(a_node_stops_at_its_first_failed_write_or_fsync),
        cmocka_unit_test(an_idle_node_outlasts_a_disk_error),
        cmocka_unit_test(a_failed_write_loses_a_message_that_was_confirmed_without_an_fsync),
        cmocka_unit_test(the_host_stops_a_model_that_takes_no_disk_errors),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
