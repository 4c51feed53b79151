/* Generates the random sets of faults (plans) that `crashq test` tries after its fixed list of standard failures. The
 * first fault occurs at a moment of the program's work, and later ones during its recovery. The seed also orders the
 * threads of the program.
 *
 * A program that crashq has ended gets no further fault, because it may refuse to start without its broker. */
#include "real/programs/test/internal.h"

#include "commands/deployment/audit/audit.h"
#include "models/base/draw.h"
#include "models/base/units.h"

#define RUN_EVENTS 10000.0 /* a run of the search should have no more */
#define USUAL_RUN_S 40.0
#define SLOWED_MAX_S 120.0 /* slow links make a command at most so much longer */
#define RECOVERY_STEPS 12  /* one-way trips from a login to the first delivery; a later fault hits one of them */
#define HEARTBEAT_NS (60 * NS_PER_S) /* for the silences of a program without heartbeats */

enum length { NO_LENGTH, SHORT, SILENT };

static const struct choice {
    const char *action;
    enum aim aim;
    enum length length;
    uint32_t first, later; /* weights */
} choices[] = {
    {"disconnect", AIM_PROGRAM, NO_LENGTH, 6, 8},
    {"isolate", AIM_PROGRAM, SILENT, 3, 1},
    {"pause", AIM_PROGRAM, SILENT, 1, 0},
    {"kill", AIM_PROGRAM, SHORT, 4, 0},
    {"stop", AIM_PROGRAM, SHORT, 1, 0},
    {"kill", AIM_NODE, SHORT, 4, 3},
    {"stop", AIM_NODE, SHORT, 2, 1},
    {"power-off", AIM_NODE, SILENT, 3, 2},
    {"pause", AIM_NODE, SILENT, 1, 0},
    {"alarm", AIM_NODE, SHORT, 1, 0},
    {"kill", AIM_HOME, SHORT, 2, 1},
    {"stop", AIM_HOME, SHORT, 1, 0},
    {"power-off", AIM_HOME, SILENT, 1, 0},
    {"kill", AIM_ALL, SHORT, 1, 0},
};

static uint64_t below(struct stream *rng, uint64_t count)
{
    return draw_below(stream_next(rng), count);
}

/* One digit, times `least_ns`, times one of so many powers of ten. */
static int64_t length_generate(struct stream *rng, int64_t least_ns, uint32_t powers)
{
    static const int64_t digits[] = {1, 2, 3, 5, 7};
    int64_t length_ns = least_ns * digits[below(rng, G_N_ELEMENTS(digits))];
    for (uint64_t power = below(rng, powers); power > 0; power--)
        length_ns *= 10;
    return length_ns;
}

static uint32_t choice_weight(const struct choice *choice, const struct test_setup *setup, bool is_first)
{
    const struct audit_failure alarm = {.nature = NATURE_ALARM};
    if ((choice->aim == AIM_HOME && setup->scenario->node_count == 1) ||
        (g_str_equal(choice->action, "alarm") && !audit_failure_applies(&alarm, setup->scenario)))
        return 0;
    return is_first ? choice->first : choice->later;
}

/* Half of the silences last from a tenth of the heartbeat timeout to three and a half, if the run can afford that. */
static struct planned_fault fault_draw(struct stream *rng, const struct test_setup *setup, const struct traits *traits,
                                       const struct plan *plan)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(choices); i++)
        sum += choice_weight(&choices[i], setup, plan->count == 0);
    const struct choice *choice = choices;
    for (uint64_t left = below(rng, sum); left >= choice_weight(choice, setup, plan->count == 0); choice++)
        left -= choice_weight(choice, setup, plan->count == 0);
    struct planned_fault fault = {.action = choice->action, .aim = choice->aim};
    if (choice->length == NO_LENGTH)
        return fault;
    int64_t heartbeat_ns = traits->heartbeat_ns > 0 ? traits->heartbeat_ns : HEARTBEAT_NS;
    int64_t silence_ns = heartbeat_ns / 10 * (int64_t)(1 + below(rng, 35));
    double events = traits->length_ns > 0 ? 0 : traits->rate * (double)silence_ns / (double)NS_PER_S;
    bool is_long = choice->length == SILENT && below(rng, 2) == 0 && !plan->fast && events < RUN_EVENTS;
    fault.length_ns = is_long ? silence_ns : length_generate(rng, 100 * NS_PER_MS, 2);
    return fault;
}

static struct moment recovery_generate(struct stream *rng, const struct traits *traits, const struct plan *plan)
{
    const struct planned_fault *last = &plan->faults[plan->count - 1];
    struct moment moment = {.event = "reconnected", .nth = plan->count};
    uint64_t kind = below(rng, 8);
    if (kind == 0 && traits->subscriptions > 0) {
        moment = (struct moment){.event = "subscribed", .nth = traits->subscriptions + plan->count};
    } else if (kind == 1 || (last->aim == AIM_HOME && kind < 5)) {
        moment = plan->faults[0].moment;
        moment.nth += plan->count + (uint32_t)below(rng, 4);
    }
    moment.after_ns = below(rng, 3) == 0 ? 0 : length_generate(rng, 10 * NS_PER_US, 5);
    return moment;
}

bool plan_may_be_fast(const struct traits *traits)
{
    return traits->feeds->len > 0 && traits->length_ns == 0 &&
           traits->rate * FEED_FAST_FACTOR * USUAL_RUN_S < RUN_EVENTS;
}

/* Each step of a recovery takes a round trip, so slow links leave more time for a second fault, and for the program's
 * own timers and threads. A command that must end may wait for a round trip with each message. */
static int64_t latency_generate(struct stream *rng, const struct test_setup *setup, const struct traits *traits)
{
    static const int64_t latencies_ms[] = {0, 0, 0, 0, 0, 10, 25, 50};
    int64_t latency_ns = latencies_ms[below(rng, G_N_ELEMENTS(latencies_ms))] * NS_PER_MS;
    double added_s = traits->rate * in_seconds(traits->length_ns) * 2 * in_seconds(latency_ns);
    return latency_ns > (int64_t)variate_mean(&setup->scenario->latency) && added_s < SLOWED_MAX_S ? latency_ns : 0;
}

/* Some faults of the program hit one role or copy, some resets reach one side, and some plans begin when it is idle. */
static void aims_narrow(struct stream *rng, const struct test_setup *setup, const struct traits *traits,
                        struct plan *plan)
{
    const struct scenario_program *program = &setup->scenario->program;
    if (traits->idle.event != NULL && plan->count == 1 && below(rng, 4) == 0)
        plan->faults[0].moment = traits->idle;
    for (struct planned_fault *fault = plan->faults; fault < plan->faults + plan->count; fault++) {
        bool resets = g_str_equal(fault->action, "disconnect");
        if (resets && below(rng, 4) == 0)
            fault->keys = below(rng, 2) == 0 ? SEEN_BY_PROGRAM_KEYS : SEEN_BY_BROKER_KEYS;
        if (resets || fault->aim != AIM_PROGRAM || g_str_equal(fault->action, "isolate") || traits->workers == 0 ||
            scenario_part_role(program, 2) == NULL || below(rng, 4) == 0)
            continue;
        fault->role = 1 + (uint32_t)below(rng, program->role_count);
        if (program->roles[fault->role - 1].copies > 1)
            fault->copy = (uint32_t)below(rng, program->roles[fault->role - 1].copies + 1);
    }
}

struct plan plan_generate(const struct test_setup *setup, const struct traits *traits, uint64_t seed)
{
    struct stream rng;
    stream_seed(&rng, seed, DRAW_PICK, 0);
    struct plan plan = {.seed = seed, .quorum = plans_vary_queues(setup, traits) && below(&rng, 2) == 0};
    plan.fast = plan_may_be_fast(traits) && below(&rng, 4) == 0;
    plan.apart = setup->scenario->node_count > 1 && below(&rng, 4) == 0;
    struct planned_fault *first = plan.faults;
    *first = fault_draw(&rng, setup, traits, &plan);
    first->moment = g_array_index(traits->moments, struct moment, below(&rng, traits->moments->len));
    if (below(&rng, 2) == 0)
        first->moment.after_ns += length_generate(&rng, 100 * NS_PER_US, 4);
    plan.count = 1;
    uint64_t more = below(&rng, 8);
    uint32_t count = fault_ends_program(first) || more < 3 ? 1 : more < 7 ? 2 : PLAN_FAULTS_MAX;
    for (; plan.count < count; plan.count++) {
        plan.faults[plan.count] = fault_draw(&rng, setup, traits, &plan);
        plan.faults[plan.count].moment = recovery_generate(&rng, traits, &plan);
    }
    for (uint32_t i = 0; i < plan.count; i++)
        plan.apart |= plan.faults[i].aim == AIM_HOME;
    plan.latency_ns = latency_generate(&rng, setup, traits);
    for (uint32_t i = 1; i < plan.count && plan.latency_ns > 0; i++)
        plan.faults[i].moment.after_ns = plan.latency_ns / 2 + plan.latency_ns * (int64_t)below(&rng, RECOVERY_STEPS);
    aims_narrow(&rng, setup, traits, &plan);
    return plan;
}

/* All faults move together, so they keep their order. */
struct plan plan_vary(const GArray *plans, uint64_t seed)
{
    struct stream rng;
    stream_seed(&rng, seed, DRAW_PICK, 0);
    struct plan plan = g_array_index(plans, struct plan, below(&rng, plans->len));
    int64_t later_ns = below(&rng, 2) == 0 ? 0 : length_generate(&rng, 100 * NS_PER_US, 4);
    plan.name = plan.description = plan.timing = NULL;
    plan.cell = 0;
    plan.seed = seed;
    for (uint32_t i = 0; i < plan.count; i++)
        plan.faults[i].moment.after_ns += later_ns;
    return plan;
}
