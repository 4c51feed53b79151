/* Decides when a check takes random walks, and takes them on all threads.
 *
 * From the second fault on, rounds and walks take turns, so neither has to wait long for a bug that it finds easily.
 * The turns are measured in work and not in time, and the failing walk with the lowest number counts. So a check finds
 * the same counterexample on every machine and with any number of threads, unless it is short of time. */
#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "sim/check/election_bound.h"
#include "sim/check/random_walks/random_walk.h"

#define TRANSITIONS_PER_WALK 5000u /* take about as long as one walk */
#define TURN_WALKS_MIN 200u
#define BATCH_WALKS 16u             /* per thread, between two checks of the time and the memory */
#define TABLE_BYTES_MAX (64u << 20) /* of memoised steps for each thread; then the walks start with empty tables */
#define TIME_SHARE 0.5              /* of the walks */
#define NO_WALK UINT64_MAX

/* Consecutive walks, which the threads divide. */
struct batch {
    struct explorer *explorer;
    uint64_t next, end;
    uint64_t failed; /* the lowest failing walk, or NO_WALK */
};

static void batch_work_on(void *context, uint32_t member)
{
    struct batch *batch = context;
    struct random_walker walker;
    struct walk_path path;
    random_walker_open(&walker, &batch->explorer->workers[member]);
    for (uint64_t number; (number = __atomic_fetch_add(&batch->next, 1, __ATOMIC_RELAXED)) < batch->end;) {
        uint64_t failed = __atomic_load_n(&batch->failed, __ATOMIC_RELAXED);
        if (number > failed)
            break;
        random_walk_take(&walker, number, &path);
        while (walk_path_fails(&path) && number < failed &&
               !__atomic_compare_exchange_n(&batch->failed, &failed, number, true, __ATOMIC_RELAXED, __ATOMIC_RELAXED))
            continue;
    }
    random_walker_close(&walker);
}

/* Takes the failing walk again, reduces it, and adds its trace to the result of the check. */
static void failure_report(struct explorer *explorer, uint64_t number, struct check_result *result)
{
    struct random_walker walker;
    struct walk_path path;
    random_walker_open(&walker, &explorer->workers[0]);
    random_walk_take(&walker, number, &path);
    CHECK(walk_path_fails(&path));
    random_walk_reduce(&walker, &path);
    uint32_t early_timeouts = 0;
    path.end.state = explorer->first;
    for (uint32_t i = 0; i < path.length; i++) { /* a trace needs only the links between its states */
        early_timeouts += path.moves[i].early;
        if (i + 1 < path.length || path.end.action == 0)
            path.end.state =
                states_add(&explorer->states, walker.tuple, (struct state_link){path.end.state, path.moves[i].applied});
    }
    CHECK(result->trace_count < CHECK_TRACES_MAX);
    struct check_trace *trace = &result->traces[result->trace_count++];
    trace_rebuild(explorer, &path.end, trace);
    trace->walk = number + 1;
    trace->early_timeouts = early_timeouts;
    properties_join(&result->found, path.end.breached);
    result->verdict = CHECK_VIOLATION;
    result->truncated_by = NULL;
    random_walker_close(&walker);
}

static double time_used(const struct check_options *options)
{
    return options->time_used != NULL ? options->time_used(options->context) : 0;
}

/* One turn of the walks. */
struct turn {
    const struct world_shape *shape;
    const struct check_options *options;
    struct check_result *result;
    uint64_t walks_wanted;
    double began; /* see time_used() */
};

static bool turn_continues(const struct turn *turn)
{
    const struct check_options *options = turn->options;
    const char *stopped = options->stop != NULL ? options->stop(options->context) : NULL;
    if (turn->result->verdict == CHECK_VIOLATION || turn->result->walks >= turn->walks_wanted)
        return false;
    if (turn->shape->scenario->check.walks != CHECK_WALKS_AUTO) /* a fixed number has no time limit */
        return stopped == NULL || strcmp(stopped, "time") == 0;
    return stopped == NULL && turn->result->walk_time + time_used(options) - turn->began < TIME_SHARE;
}

/* The lower of --memory and `ulimit -v`. */
static uint64_t memory_bytes_max(const struct check_options *options)
{
    uint64_t allowed = host_limit_bytes();
    return options->memory_max_bytes != 0 && options->memory_max_bytes < allowed ? options->memory_max_bytes : allowed;
}

/* The tables of the rounds stay in memory meanwhile, so the walks take little of a tight limit. */
static uint64_t table_bytes_max(const struct check_options *options, uint32_t threads)
{
    uint64_t usual = (uint64_t)TABLE_BYTES_MAX * threads, spare = memory_bytes_max(options) / 16 + 1;
    return spare < usual ? spare : usual;
}

static uint64_t tables_bytes(const struct explorer *explorer)
{
    const struct program *program = explorer->shape->program.program;
    return explorer->memory.bytes + (program != NULL ? program->walks_bytes(program) : 0);
}

/* Walks with tables of their own, until these are full. Returns false if the world has no start. */
static bool batches_run(const struct turn *turn)
{
    struct check_result *result = turn->result, uncounted = {0};
    const struct check_options options = {.start = turn->options->start,
                                          .jobs = turn->options->jobs,
                                          .expected = turn->options->expected,
                                          .stop_at_finding = turn->options->stop_at_finding};
    const struct program *program = turn->shape->program.program;
    if (program != NULL)
        program->walks_began(program);
    struct explorer *explorer = explorer_new(turn->shape, &options, &uncounted);
    search_open(explorer, &(struct search_rules){.in_order = true, .states_max = STATES_LIMIT});
    elections_limit(explorer, CHECK_UNLIMITED);
    explorer_start(explorer);
    bool started = !explorer->stop;
    uint64_t bytes_max = tables_bytes(explorer) + table_bytes_max(turn->options, explorer->worker_count);
    struct batch batch = {.explorer = explorer, .failed = NO_WALK};
    struct crew *crew = crew_new(explorer->worker_count, batch_work_on, &batch);
    while (started && tables_bytes(explorer) < bytes_max && turn_continues(turn)) {
        batch.next = result->walks;
        batch.end = batch.next + (uint64_t)BATCH_WALKS * explorer->worker_count;
        batch.end = batch.end < turn->walks_wanted ? batch.end : turn->walks_wanted;
        crew_work(crew);
        memory_settle(&explorer->memory);
        result->walks = batch.failed != NO_WALK ? batch.failed + 1 : batch.end;
        if (batch.failed != NO_WALK)
            failure_report(explorer, batch.failed, result);
        else if (turn->options->walk_progress != NULL)
            turn->options->walk_progress(turn->options->context, result->walks);
    }
    crew_free(crew);
    search_close(explorer);
    explorer_free(explorer);
    if (program != NULL)
        program->walks_ended(program);
    return started;
}

static void turn_take(const struct world_shape *shape, const struct check_options *options, struct check_result *result,
                      uint64_t walks_wanted)
{
    const struct turn turn = {shape, options, result, walks_wanted, time_used(options)};
    while (turn_continues(&turn) && batches_run(&turn))
        continue;
    result->walk_time += time_used(options) - turn.began;
}

/* A walk cannot keep to a number of reorderings or states, and a single fault is covered better by the rounds. */
static bool walks_share_time(const struct world_shape *shape, const struct check_options *options)
{
    const struct scenario_check *bounds = &shape->scenario->check;
    /* Even their first batch needs tables of its own, which must fit next to those of the rounds. */
    bool has_room = memory_bytes_max(options) >= UINT64_C(2) * TABLE_BYTES_MAX;
    return options->random_walks && has_room && bounds->walks == CHECK_WALKS_AUTO && check_has_rounds(bounds) &&
           bounds->reorderings >= CHECK_IN_ROUNDS && bounds->states_max >= STATES_LIMIT && faults_most(shape) > 1;
}

void random_walks_take_turn(struct explorer *explorer)
{
    const struct check_options *options = explorer->options;
    struct check_result *result = explorer->result;
    if (explorer->stop || !walks_share_time(explorer->shape, options))
        return;
    uint64_t due = result->unfinished.faults >= 2 ? result->transitions / TRANSITIONS_PER_WALK : 0;
    /* Without a finished round there could be no PASS, so the first round keeps all the time that it needs. */
    if (result->round_count > 0 && time_used(options) - result->walk_time >= 1 - TIME_SHARE)
        due = NO_WALK;
    if (due >= result->walks + TURN_WALKS_MIN)
        turn_take(explorer->shape, options, result, due);
    if (result->verdict == CHECK_VIOLATION)
        explorer_stop(explorer, NULL);
}

void random_walks_finish(const struct world_shape *shape, const struct check_options *options,
                         struct check_result *result)
{
    uint32_t walks = shape->scenario->check.walks;
    if (options->random_walks && walks != CHECK_WALKS_AUTO)
        turn_take(shape, options, result, walks);
    else if (walks_share_time(shape, options) && result->truncated_by != NULL)
        turn_take(shape, options, result, NO_WALK);
}
