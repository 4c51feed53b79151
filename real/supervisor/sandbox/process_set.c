/* Starts, signals and restarts the parts of a user's program (process_set.h). The times are the defaults of the kubelet
 * and of systemd.service(5). */
#include "real/supervisor/sandbox/process_set.h"

#include <glib.h>
#include <signal.h>

#include "models/base/units.h"
#include "sim/run/faults/kinds.h"

static_assert(PROCESS_SET_PARTS_MAX == ROLE_COPIES_MAX, "each copy is a part");

#define PLAIN_RESTART_NS NS_PER_S
#define SYSTEMD_RESTART_NS (100 * NS_PER_MS)
#define SYSTEMD_INTERVAL_NS (10 * NS_PER_S)
#define SYSTEMD_BURST 5
#define KUBERNETES_FIRST_NS (10 * NS_PER_S)
#define KUBERNETES_MAX_NS (300 * NS_PER_S)
#define KUBERNETES_RESET_NS (600 * NS_PER_S)

char **process_set_words(char *const *command, uint32_t part)
{
    for (; part > 1; command++)
        part -= g_str_equal(*command, PROCESS_SET_SEPARATOR);
    size_t count = 0;
    while (command[count] != NULL && !g_str_equal(command[count], PROCESS_SET_SEPARATOR))
        count++;
    return memcpy(g_new0(char *, count + 1), command, count * sizeof *command);
}

const struct scenario_role *process_set_role(const struct scenario_program *program, uint32_t part)
{
    return program != NULL ? scenario_part_role(program, part) : NULL;
}

int64_t process_set_fault_ns(const struct scenario *scenario, int64_t after_ns)
{
    int64_t first_ns = NS_NEVER;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->target.program && !fault->when.given && !fault->recurring && fault->at.kind == VARIATE_CONSTANT &&
            fault->at.a > after_ns)
            first_ns = MIN(first_ns, fault->at.a);
    }
    return first_ns;
}

void process_set_init(struct process_set *process_set, char *const *command, const struct scenario_program *program,
                      struct process_set_owner owner)
{
    *process_set = (struct process_set){.program = program, .owner = owner, .count = 1};
    for (; *command != NULL; command++)
        process_set->count += g_str_equal(*command, PROCESS_SET_SEPARATOR);
    process_set->down = ((1U << process_set->count) - 1) << 1;
}

static struct process_set_state signal_send(const struct process_set *process_set, uint32_t parts, int number,
                                            bool main_only)
{
    struct process_set_signal signal = {parts, number, main_only, .old_pods = process_set->replaced};
    return process_set->owner.signal(process_set->owner.context, signal);
}

static bool processes_are_gone(const struct process_set *process_set, struct process_set_state state)
{
    return (state.populated & process_set->down & ~process_set->replaced) == 0 && state.old_pods == 0;
}

static int part_start(struct process_set *process_set, uint32_t part, int64_t now_ns)
{
    struct process_set_part *it = &process_set->parts[part];
    it->burst_ns = it->starts++ == 0 ? now_ns : it->burst_ns;
    it->started_ns = now_ns;
    it->due_ns = it->kill_ns = NS_NEVER;
    process_set->running |= 1U << part;
    return process_set->owner.start(process_set->owner.context, part, it->pod);
}

int process_set_start(struct process_set *process_set, int64_t now_ns)
{
    int error = 0;
    for (uint32_t part = 1; part <= process_set->count && error == 0; part++) {
        if (((process_set->down & ~process_set->replaced) >> part & 1) == 0)
            continue;
        process_set->parts[part].starts = 0;
        error = part_start(process_set, part, now_ns);
    }
    process_set->down = process_set->replaced = 0;
    process_set->is_gone = false;
    return error;
}

void process_set_inject(struct process_set *process_set, uint32_t parts, int number)
{
    uint32_t spared = 0; /* only their main processes get the signal */
    parts &= ((1U << process_set->count) - 1) << 1;
    for (uint32_t part = 1; part <= process_set->count && number == SIGTERM; part++) {
        const struct scenario_role *role = scenario_part_role(process_set->program, part);
        spared |= (uint32_t)(role != NULL && role->signals_main) << part;
        process_set->parts[part].pod += (parts & ~process_set->replaced) >> part & 1;
    }
    process_set->down |= parts;
    if ((parts & spared) != 0)
        signal_send(process_set, parts & spared, number, true);
    process_set->is_gone = processes_are_gone(process_set, signal_send(process_set, parts & ~spared, number, false));
}

static int64_t grace_begin(struct process_set *process_set, uint32_t parts, int64_t grace_ns, int64_t now_ns)
{
    if (grace_ns != NS_NEVER)
        return now_ns + grace_ns;
    int64_t last_ns = now_ns + manager_grace_ns(NULL);
    for (uint32_t part = 1; part <= process_set->count; part++) {
        if ((parts >> part & 1) == 0)
            continue;
        process_set->parts[part].kill_ns = now_ns + manager_grace_ns(scenario_part_role(process_set->program, part));
        last_ns = MAX(last_ns, process_set->parts[part].kill_ns);
    }
    for (uint32_t part = 1; part <= process_set->count; part++)
        if (process_set->parts[part].kill_ns == last_ns)
            process_set->parts[part].kill_ns = NS_NEVER;
    return last_ns;
}

/* The old pods go on working until process_set_tend() sends them SIGTERM. */
static void rollout_begin(struct process_set *process_set, uint32_t parts, int64_t now_ns)
{
    process_set->owner.signal(process_set->owner.context,
                              (struct process_set_signal){parts, SIGCONT, .makes_old = true});
    process_set->down |= parts;
    process_set->replaced = parts;
    for (uint32_t part = 1; part <= process_set->count; part++) {
        if ((parts >> part & 1) == 0)
            continue;
        process_set->parts[part].pod++;
        process_set->parts[part].starts = 0;
        part_start(process_set, part, now_ns);
    }
}

int64_t process_set_end(struct process_set *process_set, const struct scenario_fault *fault, int64_t now_ns)
{
    uint32_t parts = scenario_parts(process_set->program, &fault->target);
    if (fault->kind != &fault_stop) {
        process_set_inject(process_set, parts, SIGKILL);
        return NS_NEVER;
    }
    int64_t overlap_ns = fault->random == NULL ? fault->gap_ns : 0;
    process_set->sigterm_ns = now_ns + overlap_ns;
    if (overlap_ns > 0)
        rollout_begin(process_set, parts, now_ns);
    else
        process_set_inject(process_set, parts, SIGTERM);
    return grace_begin(process_set, parts, fault->grace_ns, process_set->sigterm_ns);
}

void process_set_pause(struct process_set *process_set, uint32_t parts, bool begins)
{
    uint32_t changed = 0;
    for (uint32_t part = 1; part <= process_set->count; part++)
        if ((parts >> part & 1) != 0 &&
            (begins ? process_set->parts[part].pauses++ : --process_set->parts[part].pauses) == 0)
            changed |= 1U << part;
    signal_send(process_set, changed & ~process_set->down, begins ? SIGSTOP : SIGCONT, false);
}

/* The kubelet restarts a container at once, and then waits twice as long each time. systemd gives a service up after
 * five starts in ten seconds. */
static int64_t restart_due_ns(const struct scenario_role *role, struct process_set_part *part, uint32_t status,
                              int64_t now_ns)
{
    if (role == NULL || role->restart == RESTART_NEVER || (role->restart == RESTART_ON_FAILURE && status == 0))
        return NS_NEVER;
    if (role->manager == MANAGER_NONE)
        return now_ns + PLAIN_RESTART_NS;
    if (role->manager == MANAGER_SYSTEMD) {
        part->starts = now_ns + SYSTEMD_RESTART_NS - part->burst_ns > SYSTEMD_INTERVAL_NS ? 0 : part->starts;
        return part->starts < SYSTEMD_BURST ? now_ns + SYSTEMD_RESTART_NS : NS_NEVER;
    }
    part->starts = now_ns - part->started_ns >= KUBERNETES_RESET_NS ? 1 : part->starts;
    return now_ns + (part->starts == 1 ? 0 : MIN(KUBERNETES_FIRST_NS << MIN(part->starts - 2, 5), KUBERNETES_MAX_NS));
}

/* The other processes of a container end with its main one, and no manager restarts a part while some of its processes
 * remain. */
int64_t process_set_tend(struct process_set *process_set, int64_t now_ns)
{
    if (process_set->replaced != 0 && process_set->sigterm_ns <= now_ns) {
        process_set->sigterm_ns = NS_NEVER;
        process_set_inject(process_set, process_set->replaced, SIGTERM);
    }
    struct process_set_state state = signal_send(process_set, 0, 0, false);
    int64_t due_ns = process_set->replaced != 0 ? process_set->sigterm_ns : NS_NEVER;
    bool waits = false;
    process_set->status = 0;
    for (uint32_t part = 1, bit = 2; part <= process_set->count; part++, bit <<= 1) {
        const struct scenario_role *role = scenario_part_role(process_set->program, part);
        struct process_set_part *it = &process_set->parts[part];
        bool ends = (process_set->running & ~state.running & bit) != 0;
        bool is_down = (process_set->down & ~process_set->replaced & bit) != 0;
        process_set->running &= ends ? ~bit : PROCESS_SET_ALL;
        bool is_clean = state.signalled[part] && manager_accepts_signal(role, state.statuses[part]);
        bool is_overdue = it->kill_ns <= now_ns;
        it->kill_ns = is_overdue ? NS_NEVER : it->kill_ns;
        if (ends || is_down)
            it->due_ns = is_down || is_clean ? NS_NEVER : restart_due_ns(role, it, state.statuses[part], now_ns);
        bool kills_rest = is_down ? role != NULL && role->signals_main : it->due_ns != NS_NEVER || is_clean;
        if (is_overdue || (ends && kills_rest))
            state = process_set->owner.signal(process_set->owner.context,
                                              (struct process_set_signal){.parts = bit, .number = SIGKILL});
        if (it->due_ns <= now_ns && it->pauses == 0 && part_start(process_set, part, now_ns) != 0)
            process_set->running &= ~bit;
        waits |= it->due_ns != NS_NEVER;
        due_ns = MIN(MIN(due_ns, it->kill_ns), it->pauses == 0 ? it->due_ns : NS_NEVER);
        process_set->status = state.statuses[part] != 0 ? state.statuses[part] : process_set->status;
    }
    process_set->is_gone = process_set->down != 0 && processes_are_gone(process_set, state);
    process_set->has_ended = process_set->running == 0 && process_set->down == 0 && !waits;
    return due_ns;
}
