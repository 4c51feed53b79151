/* chaos: random faults on random nodes, one after the other. Each action becomes a recurring fault of its own with
 * exponential intervals. One that is due too early is omitted. */
#include "models/base/intmath.h"
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

/* clang-format off */
#define CHAOS_WEIGHT(number, action, text)                                                                             \
    {IN_WEIGHTS, action, KEY_COUNT, FAULT_FIELD(weights[number]), .max = 1000, .fallback = "0", .line = text,     \
     .range = "-|<1..4>"}

static const struct key chaos_keys[] = {
    {IN_FAULT, "chaos", KEY_MAP, .inner = IN_CHAOS, .line = "random faults on random nodes, one after the other"},
    {IN_CHAOS, "weights", KEY_MAP, .inner = IN_WEIGHTS, .optional = true,
     .line = "{kill: 2, pause: 1} picks only these, 'kill' twice as often; default: all equally"},
    {IN_CHAOS, "rate", KEY_RATE, FAULT_FIELD(at.a), .fallback = "2/m",
     .line = "average fault rate, including faults that 'quiet' omits", .range = "<1..8>/s"},
    {IN_CHAOS, "duration", KEY_DISTRIBUTION, FAULT_FIELD(length), .fallback = "5s",
     .line = "how long each fault lasts", .range = "exponential(<20..2000>ms)"},
    {IN_CHAOS, "quiet", KEY_DURATION, FAULT_FIELD(gap_ns), .fallback = "10s",
     .line = "minimum time between the end of a fault and the next", .range = "<1..1000>ms"},
    {IN_CHAOS, "keep-majority", KEY_BOOL, FAULT_FIELD(keep_majority), .fallback = "true",
     .line = "true: a fault hits less than half of the nodes (at least one), and only if no other fault hits a node"},
    {IN_CHAOS, "swarm", KEY_BOOL, FAULT_FIELD(swarm), .fallback = "false",
     .line = "true: each seed omits about half of the actions, which finds bugs that need many faults of one kind"},
    CHAOS_WEIGHT(0, "kill", "the process dies"),
    CHAOS_WEIGHT(1, "power-off", "the machine dies"),
    CHAOS_WEIGHT(2, "stop", "graceful shutdown"),
    CHAOS_WEIGHT(3, "pause", "the process stops and later continues"),
    CHAOS_WEIGHT(4, "disconnect", "its connections are reset"),
    CHAOS_WEIGHT(5, "cut", "no packet passes between it and the other nodes; clients reach it"),
    CHAOS_WEIGHT(6, "isolate", "no packet passes to or from it"),
    {.name = NULL},
};
/* clang-format on */

static const struct fault_kind *const chaos_kinds[] = {
    &fault_kill, &fault_power_off, &fault_stop, &fault_pause, &fault_disconnect, &fault_cut, &fault_isolate,
};
#define CHAOS_KINDS (sizeof chaos_kinds / sizeof chaos_kinds[0])
_Static_assert(CHAOS_KINDS <= FAULT_WEIGHTS_MAX, "each action has a weight");

/* Competing exponential times: the sum of these recurring faults has the wanted rate and weights. */
static bool chaos_part(const struct scenario *scenario, const struct scenario_fault *random, uint32_t part,
                       struct scenario_fault *ret)
{
    uint32_t sum = 0, action = 0, minority = (scenario->node_count - 1) / 2;
    for (uint32_t i = 0; i < CHAOS_KINDS; i++)
        sum += random->weights[i];
    for (uint32_t left = part; action < CHAOS_KINDS; action++)
        if ((sum == 0 || random->weights[action] > 0) && left-- == 0)
            break;
    if (action == CHAOS_KINDS)
        return false;
    *ret = *random;
    ret->kind = chaos_kinds[action];
    ret->ends = true;
    ret->at.kind = VARIATE_EXPONENTIAL;
    ret->at.a = intmath_mul_div(random->at.a, sum == 0 ? (int64_t)CHAOS_KINDS : (int64_t)sum,
                                sum == 0 ? 1 : (int64_t)random->weights[action]);
    ret->target = (struct scenario_selector){.kind = SELECT_RANDOM_NODES, .up_to = true};
    ret->target.count = !random->keep_majority ? scenario->node_count : minority > 0 ? minority : 1;
    ret->other = (struct scenario_selector){.kind = SELECT_ALL_NODES};
    return true;
}

static bool chaos_may_begin(const struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    uint64_t swarm = digest_u64(sim->faults[fault].identity, ASK_SWARM);
    if (scenario->swarm && (draw_keyed(sim->options.seed, DRAW_FAULT, swarm, 0) & 1) != 0)
        return false;
    for (uint32_t i = 0; i < sim->scenario->fault_count; i++)
        if (sim->scenario->faults[i].entry == scenario->entry &&
            (sim->faults[i].active > 0 || sim->now_ns < sim->faults[i].quiet_until_ns))
            return false;
    for (uint32_t node = 0; scenario->keep_majority && node < sim->shape->node_count; node++)
        if (!world_actor_up(sim->world, node)) /* after its fault, it is still booting */
            return false;
    for (uint64_t i = 0; scenario->keep_majority && i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if (shape_is_node(sim->shape, target->actor) || shape_is_node(sim->shape, target->other))
            return false;
    }
    return true;
}

const struct fault_kind fault_chaos = {
    .keys = chaos_keys,
    .checked = STANDS_PARTS,
    .part = chaos_part,
    .may_begin = chaos_may_begin,
};
