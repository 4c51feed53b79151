/* A check: it tries to explore the whole world first, then searches in rounds, and finally symbolically. */
#include "sim/check/explore.h"

#include <stdlib.h>
#include <string.h>

#include "models/base/check.h"
#include "sim/check/random_walks/random_walk.h"

/* In the rounds, a fault is as unusual as this many actions out of order. */
#define FAULT_COST 3
/* Worlds with fewer states are explored completely before the rounds begin, because the traces are then the shortest.
 * */
#define SMALL_STATES 50000u
/* With unlimited reorderings, the explicit search gets this many states before the symbolic search takes over. */
#define EXPLICIT_STATES 1000000u

static struct search_rules rules_of(const struct explorer *explorer)
{
    const struct scenario_check *check = &explorer->shape->scenario->check;
    bool fault_rounds = check->faults == CHECK_IN_ROUNDS, reordering_rounds = check->reorderings == CHECK_IN_ROUNDS;
    bool limited = check->reorderings < CHECK_IN_ROUNDS;
    return (struct search_rules){
        .fault_cost = !fault_rounds       ? 0
                      : reordering_rounds ? FAULT_COST
                                          : 1,
        .reordering_cost = reordering_rounds || (limited && !fault_rounds),
        .cost_max = !fault_rounds && !reordering_rounds ? (limited ? check->reorderings : 0) : UINT32_MAX,
        .reorderings_max = limited && fault_rounds ? check->reorderings : CHECK_UNLIMITED,
        .states_max = check->states_max < STATES_LIMIT ? check->states_max : STATES_LIMIT,
        .in_order = check->reorderings != CHECK_UNLIMITED,
        .by_groups = check->reorderings == CHECK_UNLIMITED && explorer->has_groups,
        .reduced = check->reduced && check->reorderings != CHECK_UNLIMITED && faults_most(explorer->shape) > 0,
        .takes_turns = true,
    };
}

/* Whether a search with other rules may follow: the last one reached its own limit, or one of the world, which rounds
 * with fewer faults do not reach. */
static bool goes_on(const struct explorer *explorer)
{
    return !explorer->stop || explorer->world_full ||
           (explorer->stopped_by != NULL && strcmp(explorer->stopped_by, "states") == 0);
}

static bool explorer_run(struct explorer *explorer, struct wave_work *work)
{
    struct search_rules rules = rules_of(explorer), first = rules;
    bool rounds = rules.cost_max == UINT32_MAX;
    bool small = explorer->options->start == NULL && /* runs do not end */
                 rules.reorderings_max == CHECK_UNLIMITED && rules.states_max > SMALL_STATES;
    if (rounds && small && !explorer->options->rounds_only) {
        first.fault_cost = first.reordering_cost = first.cost_max = 0;
        first.in_order = first.reduced = first.takes_turns = false;
        first.by_groups = explorer->has_groups;
        first.states_max = SMALL_STATES;
        if (search_run(work, &first))
            return true;
        if (!goes_on(explorer))
            return false;
    }
    if (rounds && rules.in_order && !explorer->options->rounds_only) {
        first = rules;
        first.disks_last = true;
        first.cost_max = rules.fault_cost;
        if (search_run(work, &first))
            return true;
        if (!goes_on(explorer) || explorer->stopped_by != NULL)
            return false;
    }
    if (explorer->symbolic_follows && !rules.in_order)
        rules.states_max = EXPLICIT_STATES;
    return search_run(work, &rules);
}

/* The probability that two of n states have equal fingerprints is about n^2 / 2^(bits + 1). */
static double omission_probability(uint64_t states, unsigned bits)
{
    double probability = (double)states * (double)states;
    for (unsigned i = 0; i <= bits; i++)
        probability /= 2;
    return probability < 1 ? probability : 1;
}

static void explorer_sum_exercised(struct explorer *explorer, struct check_result *result)
{
    for (uint32_t property = 0; property < PROPERTY_BITS; property++)
        for (uint32_t octet = 0; octet <= UINT8_MAX; octet++)
            if ((octet & properties_octet(PROPERTIES(property), property / 8)) != 0)
                result->exercised[property] += explorer->exercised_by_octet[property / 8][octet];
    memset(explorer->exercised_by_octet, 0, sizeof explorer->exercised_by_octet);
}

/* On several nodes, the symbolic search rarely finishes a second message, so the rounds keep their time. */
bool explorer_hands_over(struct explorer *explorer)
{
    const struct check_options *options = explorer->options;
    if (explorer->shape->node_count > 1 && explorer->shape->scenario->check.messages > 1)
        return false;
    if (!explorer->symbolic_follows || explorer->rounds_offered == explorer->result->round_count ||
        options->rounds_suffice == NULL || options->time_used(options->context) < 0.5)
        return false;
    explorer->rounds_offered = explorer->result->round_count;
    explorer->result->verdict = CHECK_TRUNCATED;
    explorer_sum_exercised(explorer, explorer->result);
    return options->rounds_suffice(options->context);
}

static void explorer_conclude(struct explorer *explorer, bool complete, struct check_result *result)
{
    const struct check_trace *last = result->trace_count > 0 ? &result->traces[result->trace_count - 1] : NULL;
    result->truncated_by = explorer->stopped_by;
    result->world_full = explorer->world_full;
    result->verdict = last != NULL && last->stops ? CHECK_VIOLATION : complete ? CHECK_COMPLETE : CHECK_TRUNCATED;
    for (uint32_t i = 0; i < explorer->worker_count; i++) {
        result->steps_executed += explorer->workers[i].stepper.executed;
        result->parts_interned += explorer->workers[i].stepper.writer.created;
    }
    unsigned bits = explorer->options->fingerprint_bits;
    result->omission_probability = omission_probability(result->states, bits ? bits : 128);
    explorer_sum_exercised(explorer, result);
}

static size_t group_bytes(const struct world_shape *shape)
{
    return (shape->part_count + 1 + TUPLE_SUMMANDS) * sizeof(uint32_t) * GROUP_STATES;
}

struct explorer *explorer_new(const struct world_shape *shape, const struct check_options *options,
                              struct check_result *result)
{
    struct explorer *explorer = host_reserve(sizeof *explorer);
    struct memory *memory = &explorer->memory;
    memory_limit(memory, options->memory_max_bytes);
    explorer->shape = shape;
    explorer->options = options;
    explorer->result = result;
    explorer->checked = shape_checked_properties(shape);
    explorer->expected = options->expected;
    explorer->on_cycles = properties_and(options->expected, PROPERTIES_OF_LIVENESS);
    if (properties_any(explorer->on_cycles))
        visited_init(&explorer->paying, memory, 128, false);
    groups_find(explorer);
    catalogue_init(&explorer->catalogue, shape, memory);
    contents_init(&explorer->contents, &explorer->catalogue);
    memo_init(&explorer->memo, &explorer->contents, options->memo_off);
    explorer->memo.forms_off = options->forms_off;
    explorer->memo.cuts_off = options->cuts_off;
    explorer->worker_count = options->exact ? 1 : host_threads(options->jobs);
    explorer->workers = host_reserve(explorer->worker_count * sizeof *explorer->workers);
    for (uint32_t i = 0; i < explorer->worker_count; i++) {
        struct worker *worker = &explorer->workers[i];
        worker->explorer = explorer;
        stepper_init(&worker->stepper, &explorer->memo);
        worker->active = memory_allocate(memory, shape->part_count * sizeof *worker->active * GROUP_STATES);
        worker->walked = memory_allocate(memory, group_bytes(shape));
        worker->anchored = memory_allocate(memory, shape->part_count * sizeof *worker->anchored);
        worker->part_fingerprints = memory_allocate(memory, shape->part_count * sizeof *worker->part_fingerprints);
        worker->lowest = memory_allocate(memory, shape_space_count(shape) * sizeof *worker->lowest);
    }
    return explorer;
}

static void worker_close(struct worker *worker)
{
    struct memory *memory = &worker->explorer->memory;
    memory_free(memory, worker->part_fingerprints,
                worker->explorer->shape->part_count * sizeof *worker->part_fingerprints);
    memory_free(memory, worker->anchored, worker->explorer->shape->part_count * sizeof *worker->anchored);
    memory_free(memory, worker->active, worker->explorer->shape->part_count * sizeof *worker->active * GROUP_STATES);
    memory_free(memory, worker->walked, group_bytes(worker->explorer->shape));
    stepper_clear(&worker->stepper);
    memory_free(memory, worker->lowest, shape_space_count(worker->explorer->shape) * sizeof *worker->lowest);
}

void explorer_free(struct explorer *explorer)
{
    for (uint32_t i = 0; i < explorer->worker_count; i++)
        worker_close(&explorer->workers[i]);
    host_release(explorer->workers, explorer->worker_count * sizeof *explorer->workers);
    if (properties_any(explorer->on_cycles))
        visited_clear(&explorer->paying);
    memo_clear(&explorer->memo);
    contents_clear(&explorer->contents);
    catalogue_clear(&explorer->catalogue);
    memory_settle(&explorer->memory);
    CHECK(explorer->memory.bytes == 0);
    host_release(explorer, sizeof *explorer);
}

/* The symbolic search has many arrays. Under a tighter limit, their first pages would exhaust the address space. */
#define SYMBOLIC_ADDRESS_BYTES (UINT64_C(256) << 20)

enum stage { STAGE_EXPLICIT, STAGE_BEFORE_SYMBOLIC, STAGE_SYMBOLIC };

/* Each stage starts with empty tables, so it can use all the memory. Returns whether another stage could add to it. */
static bool stage_run(const struct world_shape *shape, struct check_options options, enum stage stage,
                      struct check_result *result)
{
    options.jobs = stage == STAGE_SYMBOLIC ? 1 : options.jobs;
    struct explorer *explorer = explorer_new(shape, &options, result);
    explorer->symbolic_follows = stage == STAGE_BEFORE_SYMBOLIC;
    struct wave_work work;
    wave_open(&work, explorer);
    bool complete = stage == STAGE_SYMBOLIC ? symbolic_run(&work) : explorer_run(explorer, &work);
    wave_close(&work);
    explorer_conclude(explorer, complete, result);
    explorer_free(explorer);
    return stage != STAGE_EXPLICIT && result->verdict == CHECK_TRUNCATED && !properties_any(result->broken_at_start) &&
           (options.stop == NULL || options.stop(options.context) == NULL);
}

void check_run(const struct world_shape *shape, const struct check_options *options, struct check_result *ret_result)
{
    CHECK(shape->purpose == SHAPE_CHECK);
    memset(ret_result, 0, sizeof *ret_result);
    const struct scenario_check *check = &shape->scenario->check;
    bool bounded = check->reorderings < CHECK_IN_ROUNDS || check->states_max < STATES_LIMIT;
    bool fits = host_limit_bytes() == HOST_UNLIMITED || host_limit_bytes() >= SYMBOLIC_ADDRESS_BYTES;
    if (options->symbolic == SYMBOLIC_NEVER || bounded || !fits || !symbolic_supports(shape, options)) {
        stage_run(shape, *options, STAGE_EXPLICIT, ret_result);
    } else if (options->symbolic == SYMBOLIC_ONLY) {
        stage_run(shape, *options, STAGE_SYMBOLIC, ret_result);
    } else if (stage_run(shape, *options, STAGE_BEFORE_SYMBOLIC, ret_result) && !ret_result->world_full) {
        /* Only the explicit search merges states whose counters have shifted, so it may still finish. */
        if (stage_run(shape, *options, STAGE_SYMBOLIC, ret_result) && check->reorderings == CHECK_UNLIMITED)
            stage_run(shape, *options, STAGE_EXPLICIT, ret_result);
    }
    random_walks_finish(shape, options, ret_result);
}

void check_result_clear(struct check_result *result)
{
    for (uint32_t i = 0; i < result->trace_count; i++) {
        free(result->traces[i].actions);
        free(result->traces[i].fingerprints);
    }
    free(result->rounds);
    memset(result, 0, sizeof *result);
}
