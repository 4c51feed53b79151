/* The decisions of a process set, with an owner that only keeps a list of processes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glib.h>
#include <signal.h>

#include "models/base/units.h"
#include "real/supervisor/sandbox/process_set.h"
#include "sim/scenario/scenario.h"

enum { FIRST = 1 << 1, SECOND = 1 << 2 };

struct machine {
    struct scenario_role roles[2];
    struct scenario_program program;
    struct process_set process_set;
    struct process_set_state state;
    uint32_t starts[3], pods[3];
    uint32_t asked_all, asked_main; /* the parts that have got SIGTERM in these ways */
};

static int part_start(void *context, uint32_t part, uint32_t pod)
{
    struct machine *machine = context;
    machine->starts[part]++;
    machine->pods[part] = pod;
    machine->state.running |= 1U << part;
    machine->state.populated |= 1U << part;
    return 0;
}

static struct process_set_state parts_signal(void *context, struct process_set_signal signal)
{
    struct machine *machine = context;
    if (signal.number == SIGTERM)
        *(signal.main_only ? &machine->asked_main : &machine->asked_all) |= signal.parts;
    if (signal.number == SIGKILL) {
        machine->state.running &= ~signal.parts;
        machine->state.populated &= ~signal.parts;
    }
    return machine->state;
}

/* The first role is this one, and the second one has no settings. */
static void machine_boot(struct machine *machine, struct scenario_role role)
{
    role.copies = 1;
    *machine = (struct machine){.roles = {role, {.copies = 1}}};
    machine->program = (struct scenario_program){.roles = machine->roles, .role_count = 2};
    g_auto(GStrv) command = g_strsplit("worker " PROCESS_SET_SEPARATOR " sender", " ", -1);
    process_set_init(&machine->process_set, command, &machine->program,
                     (struct process_set_owner){part_start, parts_signal, machine});
    assert_int_equal(process_set_start(&machine->process_set, 0), 0);
}

/* Its children live on. Returns when the process set is due. */
static int64_t main_ends(struct machine *machine, uint32_t part, uint8_t status, int64_t now_ns)
{
    machine->state.running &= ~(1U << part);
    machine->state.statuses[part] = status;
    return process_set_tend(&machine->process_set, now_ns);
}

static void a_stop_replaces_the_pod_and_a_kill_keeps_it(void **state G_GNUC_UNUSED)
{
    struct machine machine;
    machine_boot(&machine, (struct scenario_role){.manager = MANAGER_KUBERNETES, .signals_main = true});
    process_set_inject(&machine.process_set, FIRST, SIGKILL);
    process_set_start(&machine.process_set, NS_PER_S);
    assert_int_equal(machine.pods[1], 0);
    process_set_inject(&machine.process_set, FIRST, SIGTERM);
    process_set_inject(&machine.process_set, FIRST | SECOND, SIGKILL);
    process_set_start(&machine.process_set, 2 * NS_PER_S);
    assert_int_equal(machine.pods[1], 1);
    assert_int_equal(machine.pods[2], 0);
}

static void a_fault_ends_and_restarts_only_its_part(void **state G_GNUC_UNUSED)
{
    struct machine machine;
    machine_boot(&machine, (struct scenario_role){.restart = RESTART_ALWAYS});
    process_set_inject(&machine.process_set, FIRST, SIGKILL);
    assert_int_equal(process_set_tend(&machine.process_set, 0), NS_NEVER);
    assert_true(machine.process_set.is_gone && machine.state.running == SECOND);
    process_set_start(&machine.process_set, NS_PER_S);
    assert_true(machine.starts[1] == 2 && machine.starts[2] == 1);
}

static void the_children_of_a_container_end_with_its_main_process(void **state G_GNUC_UNUSED)
{
    struct machine machine;
    machine_boot(&machine, (struct scenario_role){.signals_main = true});
    process_set_inject(&machine.process_set, PROCESS_SET_ALL, SIGTERM);
    assert_true(machine.asked_main == FIRST && machine.asked_all == SECOND);
    main_ends(&machine, 1, 0, 0);
    main_ends(&machine, 2, 0, 0);
    assert_int_equal(machine.state.populated, SECOND);
    assert_false(machine.process_set.is_gone || machine.process_set.has_ended);
}

static void the_command_ends_with_its_last_part_and_keeps_an_error(void **state G_GNUC_UNUSED)
{
    struct machine machine;
    machine_boot(&machine, (struct scenario_role){0});
    main_ends(&machine, 1, 7, 0);
    assert_false(machine.process_set.has_ended);
    main_ends(&machine, 2, 0, 0);
    assert_true(machine.process_set.has_ended && machine.process_set.status == 7);
}

static void kubernetes_restarts_at_once_and_then_backs_off(void **state G_GNUC_UNUSED)
{
    static const int64_t waits_s[] = {10, 20, 40, 80, 160, 300, 300};
    struct machine machine;
    int64_t now_ns = 0;
    machine_boot(&machine, (struct scenario_role){.manager = MANAGER_KUBERNETES, .restart = RESTART_ALWAYS});
    main_ends(&machine, 1, 0, now_ns);
    assert_int_equal(machine.starts[1], 2);
    for (size_t i = 0; i < G_N_ELEMENTS(waits_s); i++) {
        assert_int_equal(main_ends(&machine, 1, 1, now_ns), now_ns + waits_s[i] * NS_PER_S);
        process_set_tend(&machine.process_set, now_ns += waits_s[i] * NS_PER_S);
    }
    assert_int_equal(main_ends(&machine, 1, 1, now_ns + 600 * NS_PER_S), NS_NEVER);
    assert_int_equal(machine.starts[1], 10);
}

static void systemd_gives_up_after_five_starts_in_ten_seconds(void **state G_GNUC_UNUSED)
{
    for (int64_t life_s = 1; life_s <= 3; life_s += 2) {
        struct machine machine;
        machine_boot(&machine, (struct scenario_role){.manager = MANAGER_SYSTEMD, .restart = RESTART_ON_FAILURE});
        for (int64_t now_ns = 0; machine.starts[1] < 20 && now_ns != NS_NEVER;)
            if ((now_ns = main_ends(&machine, 1, 1, now_ns + life_s * NS_PER_S)) != NS_NEVER)
                process_set_tend(&machine.process_set, now_ns);
        assert_int_equal(machine.starts[1], life_s == 1 ? 5 : 20);
        assert_int_equal(main_ends(&machine, 1, 0, 100 * NS_PER_S), NS_NEVER);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_fault_ends_and_restarts_only_its_part),
        cmocka_unit_test(a_stop_replaces_the_pod_and_a_kill_keeps_it),
        cmocka_unit_test(the_children_of_a_container_end_with_its_main_process),
        cmocka_unit_test(the_command_ends_with_its_last_part_and_keeps_an_error),
        cmocka_unit_test(kubernetes_restarts_at_once_and_then_backs_off),
        cmocka_unit_test(systemd_gives_up_after_five_starts_in_ten_seconds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
