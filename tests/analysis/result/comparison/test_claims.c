/* Laws for the claims of a summary, on generated grids with up to four variants and two varied keys. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "analysis/result/comparison/claims.h"
#include "analysis/result/scorecard/run_groups.h"

enum { GRIDS = 600, AXES = 3, VALUES_MAX = 5, RUNS = 8 };

static const char *const axis_values[AXES][VALUES_MAX] = {
    {"active", "passive", "quorum", "single"}, {"50ms", "200ms", "1s", "4s", "1m"}, {"each", "group", "never"}};
static const enum score_id rows[] = {
    SCORE_LOST,           SCORE_DUPLICATED,     SCORE_PUBLISH_OUTAGE, SCORE_DELIVERY_OUTAGE,
    SCORE_CONFIRM_MEDIAN, SCORE_END_TO_END_P99, SCORE_THROUGHPUT};

/* Few levels, so that ties and plateaus are common. */
static void row_generate(struct grid *grid, enum score_id row, GRand *random)
{
    static const double levels[] = {0, 1, 1.3, 5, 40};
    double usual = levels[g_rand_int_range(random, 0, 4)], noise = 0.3 * g_rand_int_range(random, 0, 3);
    double unusual_share = g_rand_boolean(random) ? 0 : g_rand_double(random);
    for (guint i = 0; i < grid->count; i++) {
        double level = g_rand_double(random) < unusual_share ? levels[g_rand_int_range(random, 0, 5)] : usual;
        double mean = level * (1 + noise * g_rand_double(random)), half = mean * noise * g_rand_double(random);
        grid->cards[i].scores[row] =
            (struct score){{mean, mean - half, .high = mean + half}, mean > 0 ? RUNS : 0, mean + half};
    }
}

static struct grid grid_generate(guint32 seed)
{
    g_autoptr(GRand) random = g_rand_new_with_seed(seed);
    guint lengths[AXES] = {1 + seed % 4, 1 + seed % 5, 1 + seed % 3};
    struct grid grid = grid_new(lengths[0] * lengths[1] * lengths[2], AXES);
    for (guint i = 0; i < grid.count; i++) {
        grid.cards[i] = scorecard_read(NULL);
        grid.cards[i].runs = RUNS;
        for (guint axis = 0, rest = i; axis < AXES; rest /= lengths[axis++])
            grid.values[i * AXES + axis] = axis_values[axis][rest % lengths[axis]];
    }
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        row_generate(&grid, rows[i], random);
    return grid;
}

static double badness(const struct grid *grid, guint entry, enum score_id row)
{
    return grid->cards[entry].scores[row].value.centre * (score_rows[row].more_is_better ? -1 : 1);
}

static void assert_equal_settings(const struct grid *grid, const struct claim *claim, guint one, guint other)
{
    for (guint axis = 0; axis < AXES; axis++)
        if (axis != claim->axis)
            assert_string_equal(grid_value(grid, one, axis), grid_value(grid, other, axis));
}

static void assert_beats(const struct grid *grid, const struct claim *claim, guint winner, guint loser)
{
    assert_equal_settings(grid, claim, winner, loser);
    assert_true(badness(grid, winner, claim->finding.row) < badness(grid, loser, claim->finding.row));
}

static guint position_of(const struct grid *grid, guint entry, guint axis)
{
    guint position = 0;
    while (position + 1 < VALUES_MAX && axis_values[axis][position] != grid_value(grid, entry, axis))
        position++;
    return position;
}

static void assert_is_true(const struct grid *grid, const struct claim *claim)
{
    enum score_id row = claim->finding.row;
    assert_true(claim->worst->len > 0 || claim->kind == CLAIM_NO_EFFECT);
    for (guint i = 0; i < claim->worst->len; i++) {
        guint worst = entry_at(claim->worst, i), first = entry_at(claim->worst, 0);
        if (claim->kind == CLAIM_CONTRAST) {
            assert_true(claim->best->len > 0);
            for (guint at = 0; at < claim->best->len; at++)
                assert_beats(grid, claim, entry_at(claim->best, at), worst);
        } else if (claim->kind == CLAIM_PLATEAU) {
            assert_equal_settings(grid, claim, worst, first);
            assert_int_equal(position_of(grid, worst, claim->axis), position_of(grid, first, claim->axis) + i);
            assert_true(fabs(badness(grid, worst, row) / badness(grid, first, row) - 1) <= 0.1);
        } else if (claim->kind == CLAIM_SHARED || claim->kind == CLAIM_LOSSES) {
            assert_true(badness(grid, worst, row) > 0);
        } else {
            guint best = entry_at(claim->best, i);
            bool reversed = claim->kind == CLAIM_CROSSOVER && i == 1;
            assert_beats(grid, claim, reversed ? worst : best, reversed ? best : worst);
            if (claim->kind != CLAIM_TREND)
                assert_string_equal(grid_value(grid, worst, claim->axis), grid_value(grid, first, claim->axis));
        }
    }
}

static void every_claim_is_true_at_equal_settings(void **state)
{
    (void)state;
    guint seen[CLAIM_NO_EFFECT + 1] = {0};
    for (guint32 seed = 0; seed < GRIDS; seed++) {
        struct grid grid = grid_generate(seed);
        g_autoptr(GArray) claims = claims_find(&grid);
        for (guint i = 0; i < claims->len; i++) {
            assert_is_true(&grid, &g_array_index(claims, struct claim, i));
            seen[g_array_index(claims, struct claim, i).kind]++;
        }
        grid_clear(&grid);
    }
    for (size_t kind = 0; kind < G_N_ELEMENTS(seen); kind++)
        assert_true(seen[kind] >= 10);
}

static guint losers_among(const struct grid *grid, const GArray *entries)
{
    guint losers = 0;
    for (guint i = 0; i < entries->len; i++)
        losers += badness(grid, entry_at(entries, i), SCORE_LOST) > 0;
    return losers;
}

static void the_first_claim_covers_every_loss(void **state)
{
    (void)state;
    for (guint32 seed = 0; seed < GRIDS; seed++) {
        struct grid grid = grid_generate(seed);
        g_autoptr(GArray) claims = claims_find(&grid), all = grid_entries(&grid);
        if (losers_among(&grid, all) > 0) {
            const struct claim *first = &g_array_index(claims, struct claim, 0);
            assert_int_equal(first->finding.row, SCORE_LOST);
            assert_int_equal(losers_among(&grid, all), losers_among(&grid, first->worst) +
                                                           losers_among(&grid, first->middle) +
                                                           losers_among(&grid, first->best));
        }
        grid_clear(&grid);
    }
}

static char *claims_text(const struct grid *grid)
{
    g_autoptr(GArray) claims = claims_find(grid);
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < claims->len; i++) {
        const struct claim *claim = &g_array_index(claims, struct claim, i);
        const GArray *groups[] = {claim->worst, claim->middle, claim->best};
        g_string_append_printf(text, "\n%d %s", (int)claim->kind, score_rows[claim->finding.row].key);
        for (guint group = 0; group < G_N_ELEMENTS(groups); group++)
            for (guint at = 0; at < groups[group]->len; at++)
                for (guint axis = 0; axis < AXES; axis++)
                    g_string_append_printf(text, " %u:%s", group, grid_value(grid, entry_at(groups[group], at), axis));
    }
    return g_string_free(text, FALSE);
}

static void the_order_in_the_file_changes_no_claim(void **state)
{
    (void)state;
    for (guint32 seed = 0; seed < GRIDS; seed++) {
        struct grid grid = grid_generate(seed), reversed = grid_new(grid.count, AXES);
        for (guint i = 0; i < grid.count; i++) {
            reversed.cards[i] = grid.cards[grid.count - 1 - i];
            for (guint axis = 0; axis < AXES; axis++)
                reversed.values[i * AXES + axis] = grid_value(&grid, grid.count - 1 - i, axis);
        }
        g_autofree char *text = claims_text(&grid), *other = claims_text(&reversed);
        assert_string_equal(text, other);
        grid_clear(&grid);
        grid_clear(&reversed);
    }
}

static void two_groups_need_a_wide_gap_and_several_runs_each(void **state)
{
    (void)state;
    struct run_group groups[2];
    assert_true(run_groups_find((double[]){8, 2, 3, 9, 2, 3}, 6, groups));
    assert_true(groups[0].runs == 4 && fabs(groups[0].mean - 2.5) < 1e-9);
    assert_true(groups[1].runs == 2 && fabs(groups[1].mean - 8.5) < 1e-9);
    assert_false(run_groups_find((double[]){1, 2, 4, 5, 7, 8}, 6, groups));
    assert_false(run_groups_find((double[]){2, 2, 2, 2, 2, 9}, 6, groups));
    assert_false(run_groups_find((double[]){10, 10, 10, 11, 11, 11}, 6, groups));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_claim_is_true_at_equal_settings),
        cmocka_unit_test(the_first_claim_covers_every_loss),
        cmocka_unit_test(the_order_in_the_file_changes_no_claim),
        cmocka_unit_test(two_groups_need_a_wide_gap_and_several_runs_each),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
