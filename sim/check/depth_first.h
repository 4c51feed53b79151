/* A walk is a depth-first search with which the model checker cheaply explores the states behind the last fault. A wave
 * is the batch of states that the main search expands next, and a tuple is one state.
 *
 * The search stores a state for two purposes: a later level branches from it, and a trace leads through it. With
 * `check.reorderings: 0` and a fixed number of faults, there is no later level. Most states then lie behind the last
 * fault, and nothing breaks behind them. So when a wave has states in which no fault can follow, the threads first walk
 * through all their futures, depth first. A walk stores no state and no link, and computes no canonical form.
 *
 * The same schedules are covered. A walk computes successors with the code of the search (expand.c). It skips a state
 * only if a walk has met the same tuple before: the same bytes in each part, and the same turn. The walks of that wave
 * have expanded this tuple, or will do so before they end. Tuples are compared by a hash of 128 bits, like states.
 *
 * The traces stay the shortest. Walks count only if they find nothing to report: no broken property that is new or ends
 * the search, no failed CHECK, and no limit. No trace leads through their states then, so the search loses none without
 * them. Otherwise all walks of the wave are undone, and the search expands the wave itself. It begins new walks after
 * its next trace.
 *
 * The result does not depend on the threads. Each tuple that walks remember is expanded once, in whichever thread meets
 * it first, so the counts and the findings of a wave are sums over a fixed set of tuples. */
#ifndef CRASHQ_CHECK_DEPTH_FIRST_H
#define CRASHQ_CHECK_DEPTH_FIRST_H

#include "sim/check/check.h"
#include "sim/check/storage/states.h"
#include "sim/check/storage/visited.h"

struct walks {
    struct visited met; /* hashes of the tuples that walks remember */
    uint64_t states;    /* the number of these tuples, without those of undone walks */
    bool paused;        /* walks were undone, and the search has made no trace since */

    /* the current wave */
    struct wave wave;
    uint64_t next; /* in the wave: the first state that no thread has taken */
    uint64_t transitions, transitions_max;
    bool undone;
    uint64_t exercised_before[PROPERTY_OCTETS][UINT8_MAX + 1];
};

struct wave_work;
struct worker;

void walks_open(struct walks *walks, struct memory *memory);
void walks_close(struct walks *walks);
/* Walks from those states of the source in which no fault can follow. False: the search must expand them. */
bool walks_run(struct wave_work *work);
/* The work of one thread on this. */
void walks_work(struct wave_work *work, struct worker *worker);

#endif
