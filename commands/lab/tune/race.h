/* A race decides which candidate settings (entrants) of `crashq tune` get more runs, each with its own seed.
 *
 * It sees only numbers, of which the lower one is better. All entrants
 * take the same seeds in the same order, so two of them are compared on the seeds that both have.
 *
 * First comes successive halving: all entrants get a twelfth of the seeds, the best third of them twice as many, and so
 * on, until at least three have all seeds. If one drops out, the next best takes its place. So there is a leader unless
 * all entrants are out.
 *
 * A few seeds can mislead. The rest of the budget therefore goes to the dropped entrants that are nearest to the
 * leader, until they are clearly worse or take the lead. The budget is a fifth of all runs, but at least those of ten
 * entrants, less two series for the confirmation. Only replacements and very few seeds exceed it. */
#ifndef CRASHQ_TUNE_RACE_H
#define CRASHQ_TUNE_RACE_H

#include <glib.h>

struct entrant {
    GArray *values; /* double, one for each seed so far; NAN: not measured. The caller appends them */
    gboolean out;   /* the caller sets it if the entrant cannot win */
    guint wanted;   /* number of values; race_plan() raises it */
};

struct race {
    const char *path; /* of the measure, which decides between mean and median */
    double ideal;     /* no value is lower */
    guint seeds, count;
    struct entrant *entrants;
};

struct race *race_new(const char *path, double ideal, guint seeds, guint count);
void race_free(struct race *race);

/* The seeds that each entrant gets in the first round. */
guint race_first_seeds(const struct race *race);
/* Raises `wanted` of some entrants. The caller adds their values before the next call. False: the race is over, unless
 * the caller puts another entrant out. */
gboolean race_plan(struct race *race);
/* The best entrant with all seeds, and of equal ones the first. NULL: there is none. */
struct entrant *race_leader(const struct race *race);
/* The mean or median of the first values; INFINITY: none was measured. */
double race_score(const struct race *race, const struct entrant *entrant, guint seeds);
/* Whether the 95 % interval of the paired differences shows that the entrant is worse than the leader. */
gboolean race_is_beaten(const struct race *race, const struct entrant *entrant, const struct entrant *leader);

#endif
