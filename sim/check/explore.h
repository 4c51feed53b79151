/* The state of a check, shared by explore.c (the searches of a check), search.c (levels and rounds), wave.c (waves and
 * threads), depth_first.c (the ends of the schedules), expand.c (the transitions out of a state) and trace.c (the list
 * of actions that leads to a state).
 *
 * Each transition has a cost. The usual action of a state and all choices inside its step are free, and so are
 * restarts. Actions out of order and faults cost something. The search visits all states of cost 0, then those of cost
 * 1, and so on, and within one cost in the order of their depth. So each state is found at its least cost, and is
 * expanded once for each cost of a transition. If nothing costs anything, this is a breadth-first search. */
#ifndef CRASHQ_CHECK_EXPLORE_H
#define CRASHQ_CHECK_EXPLORE_H

#include "sim/check/check.h"
#include "sim/check/crew.h"
#include "sim/check/steps/cache_prefetch.h"
#include "sim/check/storage/states.h"
#include "sim/check/steps/successor.h"
#include "sim/check/depth_first.h"

/* A schedule is explored with fewer orders after its last fault: there, an action out of order must concern the same
 * node or client as the usual action. All other orders differ only in how the work of different actors is interleaved,
 * which matters if a fault follows. So each state is explored in two modes: a fault will follow (TURN_FAULT_FOLLOWS),
 * or none will. The cost of the fault that will follow is paid in advance. If the number of faults has no limit, this
 * skips no state in the end, because the first mode leads to all of them. */
struct search_rules {
    uint32_t fault_cost, reordering_cost;
    uint32_t cost_max;
    uint32_t reorderings_max; /* counted in the states, if reorderings cost nothing; CHECK_UNLIMITED: not counted */
    uint64_t states_max;
    bool in_order;   /* there is a usual order. Otherwise each action is as usual as any other */
    bool disks_last; /* in the usual order, disks come after messages */
    bool by_groups;  /* see independent_groups.c; only without a usual order */
    bool reduced;    /* fewer orders after the last fault */
    bool takes_turns; /* with random walks */
};

/* A tuple has the content of each part, then the turn, then the summands of the fingerprint (wave.c). */
#define TUPLE_SUMMANDS 8u

/* The turn: the timer that ran last, the number of actions out of order if it is limited, and the
 * mode. */
#define TURN_TIMERS (1u << 24)
#define TURN_REORDERING (1u << 24)
#define TURN_REORDERINGS_MAX 127u
#define TURN_FAULT_FOLLOWS (1u << 31)

/* The last transition of a trace: it breaks a property, or a CHECK fails. */
struct trace_end {
    uint32_t state;    /* before the transition */
    uint32_t action;   /* 0: no transition; the state itself is quiet and breaks a liveness property */
    struct property_set breached;
    struct property_set stopping; /* the subset that ends the search */
    const struct host_failure *failure;
    const uint32_t *cycle; /* actions before the transition, which lead from `state` back to it */
    uint32_t cycle_length;
};

struct candidate {
    struct digest key;
    struct state_link link;
    uint64_t stepped; /* of its struct successor */
};

/* Transitions that tested the same properties, one after the other. */
struct tested {
    struct property_set properties;
    uint32_t times;
};

/* The successors of some states of a wave. One thread computes them, and they are added in the order of the chunks. So
 * the result does not depend on the number of threads. */
struct chunk {
    _Alignas(CACHE_LINE_BYTES) struct chunk *next; /* in the list of free chunks */
    uint32_t expanded;  /* number of states whose successors it has */
    struct candidate *candidates;
    uint32_t *tuples;
    uint32_t candidate_count, candidate_room;
    uint32_t looked_up; /* candidates before this one were not visited when they were looked up */
    struct tested *tested;
    uint32_t tested_count, tested_room;
    struct trace_end *ends;
    uint32_t end_count, end_room;
    uint64_t transitions;
    uint32_t bounds_hit; /* bits of enum part_bound */
    bool stop;           /* an end of a trace ends the search */
};

struct worker { /* a thread */
    _Alignas(CACHE_LINE_BYTES) struct explorer *explorer;
    struct chunk *chunk; /* that it computes */
    struct stepper stepper;
    uint32_t *active; /* buffer for GROUP_STATES lists of parts */
    uint32_t *walked; /* ... and tuples */
    /* buffers for the fingerprint of a state */
    struct part_fingerprint *anchored;                 /* one for each part */
    const struct part_fingerprint **part_fingerprints; /* ... */
    uint64_t *lowest;                                  /* one for each counter space */
};

struct explorer {
    const struct world_shape *shape;
    const struct check_options *options;
    struct memory memory;
    struct catalogue catalogue;
    struct contents contents;
    struct memo memo;
    struct property_set checked, expected;
    struct check_result *result;
    struct property_set on_cycles; /* see cycles.c */
    struct visited paying;
    uint8_t node_groups[NODES_MAX]; /* see independent_groups.c */
    bool has_groups;                /* ... more than one */
    bool symbolic_follows;
    uint32_t rounds_offered; /* the round count at the last call of options.rounds_suffice() */

    /* the current search */
    struct search_rules rules;
    struct visited visited;
    struct states states;
    struct walks walks;
    uint32_t first; /* the first state that is explored; those before it are the start (check.from: settled) */
    bool faultless; /* no fault has happened in the states of this level */
    bool stop;
    const char *stopped_by;                  /* the limit that ended the search; NULL: none did */
    _Alignas(CACHE_LINE_BYTES) uint32_t bounds_hit; /* bits of enum part_bound */
    bool world_full;                         /* the search ended because a limit of the world was reached */
    struct trace_end ends[CHECK_TRACES_MAX]; /* found in the current wave; the first one for each property */
    uint32_t end_count;
    uint64_t expanded;

    struct worker *workers;
    uint32_t worker_count;
    /* Transitions are counted by groups of properties, with one addition for each group. */
    uint64_t exercised_by_octet[PROPERTY_OCTETS][UINT8_MAX + 1];
};

/* The states of the current search: the stored ones, and those that its walks remember. */
static inline uint64_t explorer_states(const struct explorer *explorer)
{
    return explorer->states.count + explorer->walks.states;
}

/* A wave whose successors by transitions of this cost belong to the next wave. */
struct source {
    struct wave wave;
    uint32_t cost;
};
#define SOURCES_MAX 4

struct wave_work {
    struct explorer *explorer;
    struct crew *crew; /* the threads */
    struct source sources[SOURCES_MAX];
    uint32_t source_count, depth;
    uint64_t states, chunks;
    bool walking; /* the threads walk, and do not compute chunks */
    bool walked;  /* walks have covered the futures of the states of the source that pass walk_begins_at() */
    _Alignas(CACHE_LINE_BYTES) pthread_mutex_t lock;
    pthread_cond_t added; /* a chunk is free again */
    uint64_t chunk_next;  /* to be computed */
    uint64_t chunk_added; /* number of chunks that were added */
    bool adding;          /* a thread adds chunks; the others continue to compute */
    struct chunk *free;
    struct chunk **ready; /* [number % chunk_room]: computed, but not added */
    struct chunk *chunks_all;
    uint32_t chunk_room;
};

/* wave.c */
void wave_open(struct wave_work *work, struct explorer *explorer);
void wave_close(struct wave_work *work);
void chunk_clear(struct chunk *chunk);
/* Computes the next wave from the sources. */
void wave_run(struct wave_work *work);
/* Lets all threads, or only the calling one, walk or compute chunks until nothing is left. */
void wave_share(struct wave_work *work, bool walking, bool shared);
void explorer_count_tested(struct explorer *explorer, const struct chunk *chunk);
/* Counts expanded states, and calls options.progress() and options.stop() when they are due. */
void explorer_report_progress(struct explorer *explorer, uint32_t states, uint64_t wave, uint32_t depth);
/* Adds a state to the last wave, unless it was visited. */
void explorer_add(struct explorer *explorer, const struct candidate *candidate, const uint32_t *tuple);
/* Ends the search. `reason` is NULL if it is a trace. */
void explorer_stop(struct explorer *explorer, const char *reason);

/* search.c: searches with these rules. Returns true if no state is left. */
bool search_run(struct wave_work *work, const struct search_rules *rules);
/* The pieces of a search that the symbolic search also uses. */
void search_open(struct explorer *explorer, const struct search_rules *rules);
void search_close(struct explorer *explorer);
void explorer_start(struct explorer *explorer);
void explorer_add_round(struct explorer *explorer, struct check_round round);
void explorer_add_end(struct explorer *explorer, const struct trace_end *end);
void explorer_report_ends(struct explorer *explorer); /* makes the traces for the added ends */
struct trace_end explorer_breach(const struct explorer *explorer, struct memo_breach breach);
const char *explorer_bound_text(uint32_t bounds_hit);
/* The most faults that a schedule can contain; CHECK_UNLIMITED: any number. */
uint32_t faults_most(const struct world_shape *shape);

/* Adds the trace to this end to the result. */
void explorer_report(struct explorer *explorer, const struct trace_end *end);

/* explore.c. An explorer borrows its arguments, and starts with empty tables. */
struct explorer *explorer_new(const struct world_shape *shape, const struct check_options *options,
                              struct check_result *result);
void explorer_free(struct explorer *explorer);
/* Whether the rounds should leave the remaining time to the symbolic search. */
bool explorer_hands_over(struct explorer *explorer);

/* symbolic.c. The search returns true if it has covered every schedule. */
bool symbolic_supports(const struct world_shape *shape, const struct check_options *options);
bool symbolic_run(struct wave_work *work);

/* cycles.c: ends the search if one of these states lies on a cycle that breaks a property of `on_cycles`. */
void cycles_find(struct wave_work *work, struct wave wave);

/* independent_groups.c: sets `node_groups`. */
void groups_find(struct explorer *explorer);

/* depth_first.c: whether no fault can follow. */
bool walk_begins_at(const struct explorer *explorer, const uint32_t *tuple);

/* expand.c */
#define GROUP_STATES PREFETCH_PATHS_MAX
/* Adds the successors of at most GROUP_STATES states by transitions of this cost to the worker's chunk. `numbers`
 * are those of the states; NULL in a walk. */
void worker_expand_tuples(struct worker *worker, const uint32_t *const *tuples, const uint32_t *numbers, uint32_t count,
                          uint32_t cost);
enum pace {
    PACE_BUSY,
    PACE_IDLE,    /* only timers are pending */
    PACE_BOUNDED, /* ... and a bound of the check forbids one of a node that would make progress */
};
enum pace worker_pace(struct worker *worker, const uint32_t *tuple);
/* Makes the next state of the start: the usual one, as long as no client publishes. False: the start is over. */
bool worker_settle(struct worker *worker, uint32_t state, uint32_t *last_timer, uint32_t *ret_tuple,
                   struct state_link *ret_link);

/* world_fingerprint() of a state; also stores its summands in the tuple. */
struct digest worker_fingerprint(struct worker *worker, uint32_t *tuple);
/* Looks up the successors of the chunk that were not looked up yet. */
void worker_look_up(struct worker *worker);
/* state_keys.c: the key of a state in the visited set, from the fingerprint of the world and the turn. */
struct digest worker_key(const struct worker *worker, struct digest fingerprint, const uint32_t *tuple);
/* A world in the first state. */
struct world *explorer_start_world(const struct explorer *explorer);
/* Its tuple. */
void explorer_start_tuple(struct explorer *explorer, uint32_t *ret_tuple);
/* Makes the trace to `end` and executes it again. */
void trace_rebuild(struct explorer *explorer, const struct trace_end *end, struct check_trace *ret_trace);

#endif
