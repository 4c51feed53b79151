/* The outer loop of the symbolic search. It handles everything that depends on the whole state: timeouts, quiet states,
 * budgets and faults. It finishes all states with n faults before it injects another fault. */
#include "sim/check/symbolic/symbolic.h"

#include "sim/check/expansion.h"

#define POLL_EVERY 64u
#define PROGRESS_EVERY 4096u

bool symbolic_supports(const struct world_shape *shape, const struct check_options *options)
{
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (consumers_requeue(shape->scenario, queue)) /* delivery tags can grow without end */
            return false;
    return shape->part_count <= SYMBOLIC_PARTS_MAX && options->start == NULL && !shape->scenario->has_pipelines &&
           !properties_any(properties_and(options->expected, PROPERTIES_OF_LIVENESS));
}

void symbolic_stop(struct symbolic *search, const char *reason)
{
    explorer_stop(search->explorer, reason);
    longjmp(search->stopped, 1);
}

void symbolic_poll(struct symbolic *search)
{
    struct explorer *explorer = search->explorer;
    const struct check_options *options = explorer->options;
    if (++search->polls % POLL_EVERY != 0)
        return;
    memory_settle(&explorer->memory);
    if (explorer->result->bytes < explorer->memory.bytes)
        explorer->result->bytes = explorer->memory.bytes;
    if (options->symbolic_progress != NULL && search->polls % PROGRESS_EVERY == 0)
        options->symbolic_progress(options->context, search->states, explorer->memory.bytes);
    const char *reason = options->stop != NULL ? options->stop(options->context) : NULL;
    uint64_t ids = search->values.units.count + search->works.units.count + search->outcomes.count;
    uint64_t slots = search->outcome_of.table->mask; /* the largest table doubles when it is half full */
    uint64_t growth = search->outcome_of.count + POLL_EVERY >= slots / 2 ? 2 * slots * sizeof(struct pairs_slot) : 0;
    if (reason != NULL || !memory_fits(&explorer->memory, growth) || ids > INTERN_UNITS_MAX / 2)
        symbolic_stop(search, reason != NULL ? reason : "memory");
}

static void bytes_reserve(void *context, uint64_t bytes)
{
    struct symbolic *search = context;
    if (bytes == UINT64_MAX || !memory_fits(&search->explorer->memory, bytes))
        symbolic_stop(search, "memory");
    symbolic_poll(search);
}

static struct phase *phase_at(const struct symbolic *search, uint64_t index)
{
    return steady_at(&search->phases, index);
}

void symbolic_count(struct symbolic *search)
{
    saturation_publish(search);
    search->counted = search->store.used;
    search->states = 0;
    for (uint32_t i = 0; i < search->phases.count; i++)
        search->states += diagram_size(&search->store, phase_at(search, i)->reached);
}

static void phase_enter(struct symbolic *search, uint32_t budget, uint32_t faults, uint32_t set)
{
    struct phase *phase = phase_at(search, 0), *end = phase_at(search, search->phases.count);
    while (phase < end && (phase->budget != budget || phase->faults != faults))
        phase++;
    if (phase == end)
        *phase_at(search, steady_append(&search->phases, 1)) = (struct phase){.budget = budget, .faults = faults};
    phase->pending = diagram_union(&search->store, phase->pending, set);
    if (phase != search->phase)
        phase->entries = diagram_union(&search->store, phase->entries, set);
}

void symbolic_receive(struct symbolic *search, uint32_t work, uint32_t set, uint32_t faults)
{
    const struct memo *memo = &search->explorer->memo;
    struct tasks tasks = work_tasks(search, work);
    struct memo_query spend = {.content = search->phase->budget};
    for (const struct task *task = tasks.list; task < tasks.list + tasks.count; task++) {
        if (task->kind == TASK_REPORT) {
            trace_from_step(search, memo_at(memo, task->input), set);
            return;
        }
        spend.input = task->input;
        const struct memo_step *step = memo_at(memo, memo_find(&search->worker->stepper, &spend, &(uint32_t){0}));
        if (task->kind != TASK_SILENT || step->kind != STEP_DONE || step->truncated || step->effect_count > 0)
            symbolic_stop(search, UNSUPPORTED_STEP);
        spend.content = step->content;
    }
    phase_enter(search, spend.content, search->phase->faults + faults, set);
}

static void phase_fire(struct symbolic *search, uint32_t set, uint32_t selection)
{
    selection |= contents_offers(&search->explorer->contents, search->phase->budget)->exhausted;
    search->store.passes++;
    const struct diagram *exits = diagram_at(&search->store, image_exits(search, LEVEL_TOP, set, selection));
    for (uint32_t i = 0; i < exits->count; i++)
        symbolic_receive(search, exits->arcs[i].value, exits->arcs[i].child, (selection & SELECT_FAULTS) != 0);
}

static bool value_is_idle(void *context, uint32_t value)
{
    const struct symbolic *search = context;
    const uint32_t *contents = intern_item(&search->values, value);
    for (size_t i = 0; i < intern_key_bytes(&search->values, value) / sizeof *contents; i++)
        if (content_order(contents[i]) < ORDER_TIMER)
            return false;
    return true;
}

static bool value_may_be_quiet(void *context, uint32_t value)
{
    const struct symbolic *search = context;
    const uint32_t *contents = intern_item(&search->values, value);
    for (size_t i = 0; i < intern_key_bytes(&search->values, value) / sizeof *contents; i++)
        if (!content_may_be_quiet(search->explorer, contents[i]))
            return false;
    return true;
}

static void phase_explore(struct symbolic *search, struct phase *phase)
{
    struct diagrams *store = &search->store;
    search->phase = phase;
    while (phase->pending != SET_EMPTY) {
        saturation_run(search);
        uint32_t idle = diagram_filter(store, phase->reached, value_is_idle, search);
        uint32_t fresh = diagram_minus(store, idle, phase->idle);
        phase->idle = idle;
        levels_visit(search, phase, diagram_filter(store, fresh, value_may_be_quiet, search), trace_judge);
        phase_fire(search, fresh, SELECT_IDLE);
    }
    phase_fire(search, phase->reached, SELECT_PAID);
    phase_fire(search, diagram_minus(store, phase->reached, phase->idle), SELECT_BUSY);
    phase->pending = diagram_minus(store, phase->pending, phase->reached);
}

static void phase_inject(struct symbolic *search, struct phase *phase)
{
    const struct explorer *explorer = search->explorer;
    const uint32_t *start = states_tuple(&explorer->states, explorer->first);
    const struct offers *disk = contents_offers(&explorer->contents, start[shape_part_disk(explorer->shape, 0)]);
    uint32_t flags = SELECT_FAULTS;
    for (uint32_t i = disk->faults; i < disk->count; i++) /* every disk always offers both kinds of crash */
        if ((disk->list[i].budgets & contents_offers(&explorer->contents, phase->budget)->exhausted) == 0)
            flags |= SELECT_CUTS;
    search->phase = phase;
    phase_fire(search, phase->reached, SELECT_PAID | flags);
    phase_fire(search, phase->idle, SELECT_IDLE | flags);
    phase_fire(search, diagram_minus(&search->store, phase->reached, phase->idle), SELECT_BUSY | flags);
}

static struct phase *phase_waiting(const struct symbolic *search)
{
    for (uint32_t i = 0; i < search->phases.count; i++)
        if (phase_at(search, i)->pending != SET_EMPTY)
            return phase_at(search, i);
    return NULL;
}

static bool state_announce(struct symbolic *search, const struct symbolic_state *state)
{
    const struct check_options *options = search->explorer->options;
    struct symbolic_state copy = *state;
    options->visited(options->context, worker_fingerprint(search->worker, copy.tuple));
    return false;
}

/* Only a finished round counts as having tested a property. With a fixed number of faults, there is just one round. */
static void round_finish(struct symbolic *search, uint64_t earlier_states)
{
    struct check_result *result = search->explorer->result;
    symbolic_count(search);
    result->states = earlier_states + search->states;
    result->unfinished.states = search->states;
    while (properties_any(search->exercised))
        result->exercised[properties_take(&search->exercised)]++;
    if (search->omits_elections)
        elections_note_cut(search->explorer);
    explorer_add_round(search->explorer, result->unfinished);
}

static void rounds_run(struct symbolic *search)
{
    struct explorer *explorer = search->explorer;
    const struct world_shape *shape = explorer->shape;
    bool in_rounds = shape->scenario->check.faults == CHECK_IN_ROUNDS;
    uint64_t earlier_states = explorer->result->states;
    struct check_round *round = &explorer->result->unfinished;
    *round = (struct check_round){.faults = in_rounds ? 0 : faults_most(shape), .reorderings = CHECK_UNLIMITED};
    round->transitions = explorer->result->transitions; /* this search counts none */
    struct symbolic_state start = {0};
    memcpy(start.tuple, states_tuple(&explorer->states, explorer->first), shape->part_count * sizeof *start.tuple);
    phase_enter(search, start.tuple[shape_part_budget(shape)], 0, levels_set_of(search, &start));
    for (uint64_t injected = 0; phase_waiting(search) != NULL;) {
        while (phase_waiting(search) != NULL)
            phase_explore(search, phase_waiting(search));
        if (in_rounds)
            round_finish(search, earlier_states);
        round->faults += in_rounds;
        for (uint64_t end = search->phases.count; injected < end; injected++)
            if (!contents_offers(&explorer->contents, phase_at(search, injected)->budget)->faultless)
                phase_inject(search, phase_at(search, injected));
    }
    if (!in_rounds)
        round_finish(search, earlier_states);
    for (uint32_t i = 0; explorer->options->visited != NULL && i < search->phases.count; i++)
        levels_visit(search, phase_at(search, i), phase_at(search, i)->reached, state_announce);
}

static void rounds_try(struct symbolic *search)
{
    if (setjmp(search->stopped) == 0)
        rounds_run(search);
}

bool symbolic_run(struct wave_work *work)
{
    struct explorer *explorer = work->explorer;
    struct symbolic search = {.explorer = explorer, .worker = &explorer->workers[0]};
    struct intern *lists[] = {&search.values, &search.works, &search.connections};
    struct pairs *maps[] = {&search.outcome_of, &search.plan_of, &search.joined};
    struct steady *arrays[] = {&search.notes, &search.outcomes, &search.plans, &search.moves,
                               &search.rows,  &search.queues,   &search.phases};
    const size_t sizes[] = {sizeof(struct value_note), sizeof(struct level_outcome),  sizeof(struct plan),
                            sizeof(struct move),       sizeof(struct saturation_row), sizeof(uint64_t),
                            sizeof(struct phase)};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        intern_init(lists[i], &explorer->memory);
        pairs_init(maps[i], &explorer->memory);
    }
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++)
        steady_init(arrays[i], &explorer->memory, sizes[i], INTERN_UNITS_MAX);
    search.store = (struct diagrams){.reserve = bytes_reserve, .context = &search};
    diagrams_init(&search.store, &explorer->memory);
    levels_arrange(&search);

    /* With these rules, expand.c lists the ordinary transitions at cost 0, and the faults at cost 1. */
    search_open(explorer,
                &(struct search_rules){.fault_cost = 1, .reorderings_max = CHECK_UNLIMITED, .states_max = UINT64_MAX});
    explorer_start(explorer);
    search.worker->chunk = &work->chunks_all[0];
    search.worker->stepper.writer.walks = true; /* no fingerprints, and no lookups in the visited set */
    if (!explorer->stop)
        rounds_try(&search);
    search_close(explorer);

    trace_close(&search);
    diagrams_clear(&search.store);
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        intern_clear(lists[i]);
        pairs_clear(maps[i]);
    }
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++)
        steady_clear(arrays[i]);
    return !explorer->stop;
}
