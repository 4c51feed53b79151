/* Decides which candidate settings (entrants) of `crashq tune` get more runs. It uses successive halving: all start
 * with a few seeds, and the best ones get more. race.h has the rules. */
#include "commands/lab/tune/race.h"

#include <math.h>

#include "analysis/measures/comparison.h"

#define FINALISTS_MIN 3u
#define CHALLENGERS_MAX 4u /* in one step */
#define VERDICT_SEEDS_MIN 4u

struct race *race_new(const char *path, double ideal, guint seeds, guint count)
{
    struct race *race = g_new(struct race, 1);
    *race = (struct race){
        .path = path, .ideal = ideal, .seeds = seeds, .count = count, .entrants = g_new0(struct entrant, count)};
    for (guint i = 0; i < count; i++)
        race->entrants[i].values = g_array_new(FALSE, FALSE, sizeof(double));
    return race;
}

void race_free(struct race *race)
{
    for (guint i = 0; i < race->count; i++)
        g_array_unref(race->entrants[i].values);
    g_free(race->entrants);
    g_free(race);
}

/* Of the first values, less those of `other` unless it is NULL. */
static struct interval values_interval(const struct race *race, const struct entrant *entrant,
                                       const struct entrant *other, guint seeds)
{
    g_autofree double *measured = g_new(double, seeds + 1);
    size_t count = 0;
    for (guint i = 0; i < seeds; i++) {
        double value =
            g_array_index(entrant->values, double, i) - (other != NULL ? g_array_index(other->values, double, i) : 0);
        if (!isnan(value))
            measured[count++] = value;
    }
    return comparison_interval_of(race->path, measured, count);
}

double race_score(const struct race *race, const struct entrant *entrant, guint seeds)
{
    double centre = values_interval(race, entrant, NULL, seeds).centre;
    return isnan(centre) ? INFINITY : centre;
}

gboolean race_is_beaten(const struct race *race, const struct entrant *entrant, const struct entrant *leader)
{
    struct interval difference = values_interval(race, entrant, leader, entrant->values->len);
    return difference.count >= VERDICT_SEEDS_MIN && difference.low > 0;
}

struct ranked {
    struct entrant *entrant;
    double score;
};

static int ranked_compare(const void *a, const void *b)
{
    const struct ranked *x = a, *y = b;
    if (x->score != y->score)
        return x->score < y->score ? -1 : 1;
    return (x->entrant > y->entrant) - (x->entrant < y->entrant);
}

/* The entrants with exactly this many values, the best one first. */
static GArray *round_ranking(const struct race *race, guint seeds)
{
    GArray *ranking = g_array_new(FALSE, FALSE, sizeof(struct ranked));
    for (struct entrant *entrant = race->entrants; entrant < race->entrants + race->count; entrant++)
        if (!entrant->out && entrant->values->len == seeds)
            g_array_append_vals(ranking, &(struct ranked){entrant, race_score(race, entrant, seeds)}, 1);
    g_array_sort(ranking, ranked_compare);
    return ranking;
}

struct entrant *race_leader(const struct race *race)
{
    g_autoptr(GArray) ranking = round_ranking(race, race->seeds);
    return ranking->len > 0 ? g_array_index(ranking, struct ranked, 0).entrant : NULL;
}

guint race_first_seeds(const struct race *race)
{
    return MAX(race->seeds / 12, 1);
}

static guint seeds_after(const struct race *race, guint seeds)
{
    return seeds == 0 ? race_first_seeds(race) : MIN(2 * seeds, race->seeds);
}

static guint entrants_with(const struct race *race, guint seeds)
{
    guint count = 0;
    for (guint i = 0; i < race->count; i++)
        count += !race->entrants[i].out && race->entrants[i].values->len >= seeds;
    return count;
}

/* Fills the first round that has free places. */
static gboolean halving_plan(struct race *race)
{
    guint places = entrants_with(race, 0);
    for (guint seeds = 0; seeds < race->seeds; seeds = seeds_after(race, seeds)) {
        guint taken = entrants_with(race, seeds_after(race, seeds));
        if (taken < places) {
            g_autoptr(GArray) ranking = round_ranking(race, seeds);
            for (guint i = 0; i < places - taken; i++)
                g_array_index(ranking, struct ranked, i).entrant->wanted = seeds_after(race, seeds);
            return TRUE;
        }
        places = MAX((places + 2) / 3, MIN(places, FINALISTS_MIN));
    }
    return FALSE;
}

static gint64 budget_left(const struct race *race)
{
    gint64 left = (gint64)MAX(race->count, 50) * race->seeds / 5 - 2 * (gint64)race->seeds;
    for (guint i = 0; i < race->count; i++)
        left -= race->entrants[i].wanted;
    return left;
}

/* Only an entrant that the budget can take through all seeds can still win. */
static gboolean challenge_plan(struct race *race, const struct entrant *leader)
{
    g_autoptr(GArray) ranking = g_array_new(FALSE, FALSE, sizeof(struct ranked));
    for (struct entrant *entrant = race->entrants; entrant < race->entrants + race->count; entrant++) {
        guint seeds = entrant->values->len;
        if (entrant->out || seeds == race->seeds || race_is_beaten(race, entrant, leader))
            continue;
        double lag = race_score(race, entrant, seeds) - race_score(race, leader, seeds);
        g_array_append_vals(ranking, &(struct ranked){entrant, isnan(lag) ? 0 : lag}, 1);
    }
    g_array_sort(ranking, ranked_compare);
    gint64 left = budget_left(race);
    guint chosen = 0;
    for (guint i = 0; i < ranking->len && chosen < CHALLENGERS_MAX; i++) {
        struct entrant *entrant = g_array_index(ranking, struct ranked, i).entrant;
        if (race->seeds - entrant->wanted > left)
            continue;
        left -= race->seeds - entrant->wanted;
        entrant->wanted = seeds_after(race, entrant->wanted);
        chosen++;
    }
    return chosen > 0;
}

gboolean race_plan(struct race *race)
{
    if (halving_plan(race))
        return TRUE;
    const struct entrant *leader = race_leader(race);
    return leader != NULL && race_score(race, leader, race->seeds) > race->ideal && challenge_plan(race, leader);
}
