/* Defines the state of `crashq hunt`, which runs many random seeds and groups their failures by cause. All seeds run
 * one scenario, or with --swarm each generates (draws) its own. If such a run passes, it can be retried with extra
 * faults (branches.h), and every `check_every`th seed also gives a small scenario to the model checker (small_check.c).
 * A program of --model can get a second run with harsher faults instead (stress.c).
 *
 * Only the number of seeds and the first seed of each cause are kept, so memory does not grow with the number of runs.
 * Seeds count in their order, so a hunt that ends after N seeds has the counts of one with --runs N. */
#ifndef CRASHQ_HUNT_H
#define CRASHQ_HUNT_H

#include "commands/cli/cli.h"
#include "commands/lab/search/swarm/coverage_guide.h"
#include "commands/lab/search/swarm/swarm.h"
#include "commands/study/experiment/experiment.h"
#include "sim/world/shape/shape.h"

#define HUNT_IN_CLUSTER " in a cluster" /* ends a cause, if other seeds can have a single server */

struct group {
    char *cause;
    guint64 seeds, first;
    struct recipe recipe;  /* --swarm: of the first seed */
    guint64 future;        /* 1 + the number of its future that has failed; 0: its own run has */
    char *expected, *seen; /* of the property that it broke, after hunt_mismatches_find() */
    bool was_rerun;
    char *known, *draft; /* for the first seed, as in struct real_history */
};

struct hunt_checks {
    guint64 seeds, states;
    guint64 with_a_round; /* seeds whose check finished at least one round */
    guint64 skipped;      /* further seeds, whose scenario could not be drawn or checked */
};

struct hunt_branches {
    guint64 seeds, futures, events;
};

struct hunt {
    const struct request *request;
    bool first;          /* --first */
    gint64 for_ns;       /* --for; 0: not given */
    guint64 check_every; /* 0: no seed draws a check */
    guint64 rounds; /* that each seed draws for a real broker (fault_cycles.c); 0: the scenario has its own faults */
    char **words;   /* for its shards: --rounds and its value; NULL: none */
    const char *options; /* the same for a shell */
    const char *name, *directory;
    const struct world_shape *shape; /* NULL with --swarm */
    const struct swarm *swarm;       /* NULL without it */
    char digest[33];                 /* of the scenario, or of the fixed keys */
    struct risk *risk;               /* with --swarm, it has no queues */
    struct injected_faults injected;
    guint64 testing;    /* of these, the seeds that tested all promises and expectations */
    char *untested;     /* if none did: the reason, once the search has ended */
    guint64 from, runs; /* first seed; finished runs */
    bool unfinished;    /* it still runs, or a signal has ended it */
    GArray *groups;     /* struct group */
    GArray *excused;    /* struct group, with a known defect's name as its cause */
    struct fix *fix;    /* NULL: none was sought */
    struct hunt_checks checks;
    struct hunt_branches branches;
    guint64 fingerprint; /* with --swarm: of the events of all runs */
    struct guide guide;  /* counts the marks also without --swarm */
};

/* ---- hunt_state.c: result.json, from which --resume continues ---- */

GArray *hunt_groups_new(void);
/* Adds seeds to the group of their cause, which is copied. */
void hunt_group_add(GArray *groups, const struct group *seeds);
/* Whether a step did not end. Such a seed cannot be repeated or reduced. */
bool cause_is_endless(const char *cause);
/* Whether its first seed failed, and ends if it runs again. */
bool group_can_rerun(const struct group *group);
bool group_is_of_check(const struct group *group);
static inline bool hunt_generates(const struct hunt *hunt)
{
    return hunt->swarm != NULL || hunt->rounds > 0;
}
/* Whether its first seed failed in another scenario than the user's. */
static inline bool group_is_generated(const struct hunt *hunt, const struct group *group)
{
    return hunt_generates(hunt) || group->future > 0;
}
static inline bool hunt_is_real(const struct hunt *hunt)
{
    return hunt->swarm == NULL && scenario_is_real(hunt->shape->scenario);
}
static inline bool scenario_accepts_known(const struct scenario *scenario)
{
    return tree_get(tree_get(scenario->tree, "broker"), "known") != NULL;
}
/* If it is generated: the scenario in which the first seed of a group has failed. NULL: it cannot be drawn. */
struct scenario *group_generate(const struct hunt *hunt, const struct group *group);
guint64 hunt_failures(const struct hunt *hunt);
/* A list of struct judgement for the seeds so far. */
GArray *hunt_judgements(const struct hunt *hunt);
/* Free it with g_free(). */
char *hunt_json(const struct hunt *hunt);
/* Reads the state of an earlier hunt, if there is one. False: an error was printed, and *ret_status is the exit
 * status. */
gboolean hunt_read(struct hunt *hunt, int *ret_status);
/* False: an error was printed. */
gboolean hunt_write(const struct hunt *hunt);
/* Deletes the reduced scenarios of an earlier hunt, which a new one does not continue. */
void hunt_forget(const struct hunt *hunt);

/* ---- hunt_mismatch.c ---- */

/* Reruns the first seed of each new group, to set its `expected` and `seen`. */
void hunt_mismatches_find(struct hunt *hunt);

/* ---- hunt_search.c ---- */

/* If so many seeds all fail for one cause, other causes together have a share below 10 %, with 95 % confidence. */
#define HUNT_ALIKE_SEEDS 30

/* Whether that has happened, and the user has left the length of the search to crashq. */
bool hunt_ends_early(const struct hunt *hunt);
/* Runs the seeds that are left, and writes the state. Returns EXIT_HELD, or the status of a printed error. */
int hunt_search(struct hunt *hunt);
/* Runs and writes only the shard that --shard names. Returns the exit status. */
int hunt_shard(struct hunt *hunt);

#endif
