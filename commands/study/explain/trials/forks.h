/* Reruns one seed many times, each time without some of its faults. Two such reruns have the same events until their
 * faults first differ. So each one saves a snapshot (a fork) shortly before its faults, and a later one resumes from
 * the last fork that fits it. Forks only save time: a result never depends on which of them exist. */
#ifndef CRASHQ_EXPLAIN_FORKS_H
#define CRASHQ_EXPLAIN_FORKS_H

#include "commands/study/runs/runs.h"

struct fork_limits {
    guint64 bytes;          /* of all forks, with their measures */
    guint64 events_between; /* the least distance from one fork to the next */
};
#define FORK_LIMITS_USUAL ((struct fork_limits){.bytes = UINT64_C(24) << 20, .events_between = 5000})

struct forks {
    const struct run_result *run;
    struct fork_limits limits;
    struct prefault_snapshot *start; /* of the run, if it has no saved beginning; NULL: there is none yet */
    GList *saved;                    /* struct fork, the latest one first */
    guint64 bytes;
    guint64 skipped_events; /* that the reruns took from snapshots */
};

/* Repeats a seed with these faults (struct occurrence) until a time, or to the end (NS_NEVER). Only `seed`, `totals`,
 * `busy` and `measures` are set. `measures` is NULL if an interrupt, a limit or `events_max` stopped the run before. */
struct run_result *run_repeat(const struct world_shape *shape, guint64 seed, const GArray *occurrences,
                              int64_t until_ns, guint64 events_max);
/* The events that forks_repeat() takes from the saved beginning. They count in its totals, but cost no time. */
guint64 run_saved_events(const struct run_result *run, int64_t until_ns);
/* Like run_repeat(), with the seed of `forks->run`. All calls have its shape and its occurrences. Only messages that
 * are due by `due_ns` matter, so it can end early if none of them waited. NS_NEVER: all matter. */
struct run_result *forks_repeat(struct forks *forks, const struct world_shape *shape, const GArray *occurrences,
                                int64_t due_ns, int64_t until_ns, guint64 events_max);
void forks_clear(struct forks *forks);

#endif
