/* Turns the ranked differences within each line of a grid into claims. Named values, such as variants, are contrasted
 * with each other. Numeric values form a curve, which is described by its plateau and its slopes. */
#include "analysis/result/comparison/claims.h"

#include <math.h>

#define GROUP_RATIO 2.0 /* results within this factor are reported as one range */
#define FLAT_RATIO 1.1
enum { PLATEAU_POINTS_MIN = 3, LEADS_MAX = 2 };

struct search {
    const struct grid *grid;
    GArray *claims;
    guint axis, rank;
};

static void claim_clear(void *data)
{
    struct claim *claim = data;
    g_array_unref(claim->worst);
    g_array_unref(claim->middle);
    g_array_unref(claim->best);
}

/* The result is valid until the next call. */
static struct claim *claim_add(struct search *search, enum claim_kind kind, struct score_finding finding)
{
    struct claim claim = {kind, search->axis, finding, .rank = search->rank++};
    claim.worst = g_array_new(FALSE, FALSE, sizeof(guint));
    claim.middle = g_array_new(FALSE, FALSE, sizeof(guint));
    claim.best = g_array_new(FALSE, FALSE, sizeof(guint));
    g_array_append_val(search->claims, claim);
    return &g_array_index(search->claims, struct claim, search->claims->len - 1);
}

static void entry_add(GArray *entries, size_t entry)
{
    g_array_append_vals(entries, &(guint){(guint)entry}, 1);
}

static void pair_add(struct claim *claim, struct score_finding pair)
{
    entry_add(claim->worst, pair.worse);
    entry_add(claim->best, pair.better);
}

static struct interval value_of(const struct search *search, size_t entry, enum score_id row)
{
    return search->grid->cards[entry].scores[row].value;
}

static double gap_of(const struct search *search, size_t worse, size_t better, enum score_id row)
{
    return score_gap(&search->grid->cards[worse], &search->grid->cards[better], row);
}

/* Availabilities are compared by their downtime. */
static bool are_within(const struct search *search, size_t one, size_t other, enum score_id row, double ratio)
{
    double origin = score_rows[row].unit == MEASURE_SHARE ? 1 : 0;
    double a = fabs(value_of(search, one, row).centre - origin), b = fabs(value_of(search, other, row).centre - origin);
    return a <= ratio * b && b <= ratio * a;
}

/* score_findings() for some entries, with indexes into the whole grid. */
static size_t findings_among(const struct search *search, const GArray *entries,
                             struct score_finding ret[SCORE_FINDINGS_MAX])
{
    g_autofree struct scorecard *cards = g_new(struct scorecard, entries->len);
    for (guint i = 0; i < entries->len; i++)
        cards[i] = search->grid->cards[entry_at(entries, i)];
    size_t kept = 0;
    for (size_t i = 0, count = score_findings(cards, entries->len, ret); i < count; i++) {
        struct score_finding finding = ret[i];
        if (score_is_minor_cost(finding.row) && i > 0 && entries->len < search->grid->count)
            continue; /* with several axes, the summary has no room for minor costs */
        if (finding.both_outages && score_delivery_lags(&cards[finding.worse]))
            finding.row = SCORE_DELIVERY_OUTAGE;
        finding.worse = entry_at(entries, (guint)finding.worse);
        finding.better = entry_at(entries, (guint)finding.better);
        if (finding.gap > 0 || !score_suffers_from_stalls(finding.row) || !search->grid->stalled)
            ret[kept++] = finding;
    }
    return kept;
}

/* ---- groups of entries ---- */

/* Only a loss is reported if some entries are spared. Any other harm is shared by all, and its value can be 0. */
static void affected_add(struct search *search, enum claim_kind kind, const GArray *entries,
                         struct score_finding finding)
{
    finding.gap = 0; /* it compares nothing */
    struct claim *claim = claim_add(search, kind, finding);
    for (guint i = 0; i < entries->len; i++)
        if (finding.row != SCORE_LOST || value_of(search, entry_at(entries, i), finding.row).centre > 0)
            entry_add(claim->worst, entry_at(entries, i));
}

/* A problem that all entries share is still a contrast if one has far less of it. */
static struct score_finding with_mildest(const struct search *search, const GArray *line, struct score_finding shared)
{
    for (guint i = 0; i < line->len; i++) {
        double gap = gap_of(search, shared.worse, entry_at(line, i), shared.row);
        if (gap > shared.gap && !are_within(search, shared.worse, entry_at(line, i), shared.row, GROUP_RATIO)) {
            shared.better = entry_at(line, i);
            shared.gap = gap;
        }
    }
    return shared;
}

/* An entry that belongs to neither end, and does not lie clearly between them, is left out unless it lost messages. */
static void contrast_add(struct search *search, const GArray *line, struct score_finding finding)
{
    if (finding.gap == 0)
        finding = with_mildest(search, line, finding);
    if (finding.gap == 0) {
        affected_add(search, CLAIM_SHARED, line, finding);
        return;
    }
    struct claim *claim = claim_add(search, CLAIM_CONTRAST, finding);
    enum score_id row = finding.row;
    for (guint i = 0; i < line->len; i++) {
        guint entry = entry_at(line, i);
        bool behind = gap_of(search, entry, finding.better, row) > 0;
        bool ahead = gap_of(search, finding.worse, entry, row) > 0;
        bool beyond = gap_of(search, entry, finding.better, row) > gap_of(search, finding.worse, finding.better, row);
        if (behind && !ahead && are_within(search, entry, finding.worse, row, GROUP_RATIO))
            entry_add(claim->worst, entry);
        else if (ahead && !behind && are_within(search, entry, finding.better, row, GROUP_RATIO))
            entry_add(claim->best, entry);
        else if ((behind && !beyond) || ahead || (row == SCORE_LOST && value_of(search, entry, row).centre > 0))
            entry_add(claim->middle, entry);
    }
}

/* ---- two named values in several lines ---- */

/* Moves a pair to the entries of a line that have the same values on the axis. False: the line lacks one. */
static bool pair_move(const struct search *search, const GArray *line, struct score_finding *pair)
{
    const char *worse = grid_value(search->grid, (guint)pair->worse, search->axis);
    const char *better = grid_value(search->grid, (guint)pair->better, search->axis);
    guint found = 0;
    for (guint i = 0; i < line->len; i++) {
        const char *value = grid_value(search->grid, entry_at(line, i), search->axis);
        if (g_str_equal(value, worse))
            pair->worse = entry_at(line, i);
        if (g_str_equal(value, better))
            pair->better = entry_at(line, i);
        found += g_str_equal(value, worse) || g_str_equal(value, better);
    }
    pair->gap = gap_of(search, pair->worse, pair->better, pair->row);
    return found == 2;
}

/* Whether the better entry measured better, even if only by chance. */
static bool pair_is_in_order(const struct search *search, struct score_finding pair)
{
    bool more = score_rows[pair.row].more_is_better;
    struct interval low = value_of(search, more ? pair.worse : pair.better, pair.row);
    struct interval high = value_of(search, more ? pair.better : pair.worse, pair.row);
    return range_high(low.centre, low.range) < range_low(high.centre, high.range) &&
           !are_within(search, pair.worse, pair.better, pair.row, FLAT_RATIO);
}

/* A lead holds everywhere if all lines measured it, and at least half of them show it clearly. */
static void lead_add(struct search *search, const GPtrArray *lines, struct score_finding finding)
{
    struct score_finding reverse = {0};
    guint clear = 0, in_order = 0;
    for (guint i = 0; i < lines->len; i++) {
        struct score_finding pair = finding;
        if (!pair_move(search, lines->pdata[i], &pair))
            continue;
        clear += pair.gap > 0;
        in_order += pair_is_in_order(search, pair);
        pair.gap = gap_of(search, pair.better, pair.worse, pair.row);
        if (pair.gap > reverse.gap)
            reverse = pair;
    }
    if (clear == 0)
        return;
    struct claim *claim = claim_add(search, reverse.gap > 0 ? CLAIM_CROSSOVER : CLAIM_LEAD, finding);
    if (reverse.gap > 0) {
        pair_add(claim, finding);
        pair_add(claim, reverse);
        return;
    }
    claim->lines = lines->len;
    bool everywhere = in_order == lines->len && 2 * clear >= lines->len;
    for (guint i = 0; i < lines->len; i++) {
        struct score_finding pair = finding;
        if (pair_move(search, lines->pdata[i], &pair) && (everywhere || pair.gap > 0))
            pair_add(claim, pair);
    }
}

/* The lines vote for the rows that matter most. A loss against none is left to CLAIM_LOSSES. */
static void leads_add(struct search *search, const GPtrArray *lines)
{
    struct score_finding widest[SCORE_ROWS] = {0}, found[SCORE_FINDINGS_MAX];
    double votes[SCORE_ROWS] = {0};
    for (guint i = 0; i < lines->len; i++)
        for (size_t at = 0, count = findings_among(search, lines->pdata[i], found); at < count; at++) {
            enum score_id row = found[at].row;
            if (search->axis == 0 && row == SCORE_LOST && value_of(search, found[at].better, row).centre == 0)
                continue;
            votes[row] += found[at].gap / (double)(at + 1);
            if (found[at].gap > widest[row].gap)
                widest[row] = found[at];
        }
    for (guint i = 0; i < LEADS_MAX; i++) {
        enum score_id chosen = 0;
        for (enum score_id row = 0; row < SCORE_ROWS; row++)
            chosen = votes[row] > votes[chosen] ? row : chosen;
        if (votes[chosen] > 0)
            lead_add(search, lines, widest[chosen]);
        for (enum score_id row = 0; row < SCORE_ROWS; row++)
            votes[row] = score_topic(row) == score_topic(chosen) ? 0 : votes[row];
    }
}

/* ---- the shape of a curve ---- */

/* The number of points from `first` on that have about the same exact result, other than 0. */
static guint flat_length(const struct search *search, const GArray *line, guint first, enum score_id row)
{
    double least = INFINITY, most = 0;
    for (guint i = first; i < line->len; i++) {
        struct interval value = value_of(search, entry_at(line, i), row);
        least = fmin(least, value.centre);
        most = fmax(most, value.centre);
        if (!(value.centre > 0) || value.range.censored != 0 || most > FLAT_RATIO * least)
            return i - first;
    }
    return line->len - first;
}

static void plateau_add(struct search *search, const GArray *line, enum score_id row)
{
    if (score_rows[row].unit == MEASURE_SHARE)
        row = score_topic(row); /* the outage, which a timeout can explain */
    guint first = 0, length = 0;
    for (guint i = 0; i + length < line->len; i++)
        if (flat_length(search, line, i, row) > length) {
            first = i;
            length = flat_length(search, line, i, row);
        }
    if (length < PLATEAU_POINTS_MIN || 2 * length < line->len || score_rows[row].unit == MEASURE_COUNT ||
        score_is_minor_cost(row))
        return;
    struct score_finding ends = {row, entry_at(line, first), .better = entry_at(line, first + length - 1)};
    g_array_append_vals(claim_add(search, CLAIM_PLATEAU, ends)->worst, &g_array_index(line, guint, first), length);
}

/* The climb from the best point to the worst one on one side of it, without the flat parts at its ends. */
static struct score_finding slope_from(const struct search *search, const GArray *line, guint best, int step,
                                       enum score_id row)
{
    struct score_finding slope = {.row = row};
    guint foot = entry_at(line, best);
    for (int i = (int)best + step; i >= 0 && i < (int)line->len; i += step) {
        guint entry = entry_at(line, (guint)i);
        double gap = gap_of(search, entry, entry_at(line, best), row);
        if (are_within(search, entry, entry_at(line, best), row, FLAT_RATIO))
            foot = entry;
        if (gap <= slope.gap || (slope.gap > 0 && are_within(search, entry, slope.worse, row, FLAT_RATIO)))
            continue;
        slope.worse = entry;
        slope.better = gap_of(search, entry, foot, row) > 0 ? foot : entry_at(line, best);
        slope.gap = gap;
    }
    return slope;
}

/* Joins the slopes on both sides of `best` into one claim. False: the best results do not all lie between them. */
static bool valley_add(struct search *search, const GArray *line, guint best, struct score_finding left,
                       struct score_finding right)
{
    g_autoptr(GArray) bottom = g_array_new(FALSE, FALSE, sizeof(guint));
    bool inside = false;
    for (guint i = 0; i < line->len; i++) {
        guint entry = entry_at(line, i);
        bool level = are_within(search, entry, best, left.row, FLAT_RATIO);
        bool higher = value_of(search, entry, left.row).centre > value_of(search, best, left.row).centre;
        inside &= entry != right.worse;
        if (level ? !inside : higher == score_rows[left.row].more_is_better)
            return false;
        if (level && bottom->len > 0 && entry_at(bottom, bottom->len - 1) != entry_at(line, i - 1))
            return false; /* the sentence gives them as one range */
        if (level)
            entry_add(bottom, entry);
        inside |= entry == left.worse;
    }
    struct claim *claim = claim_add(search, CLAIM_TREND, left.gap > right.gap ? left : right);
    pair_add(claim, left);
    pair_add(claim, right);
    g_array_append_vals(claim->middle, bottom->data, bottom->len);
    return true;
}

/* A difference begins with its steeper slope, and a problem that all points share begins with its plateau. */
static void shape_add(struct search *search, const GArray *line, struct score_finding finding)
{
    guint best = 0;
    for (guint i = 0; i < line->len; i++) {
        bool lower = value_of(search, entry_at(line, i), finding.row).centre <
                     value_of(search, entry_at(line, best), finding.row).centre;
        if (finding.gap > 0 ? entry_at(line, i) == finding.better : lower)
            best = i;
    }
    struct score_finding left = slope_from(search, line, best, -1, finding.row);
    struct score_finding right = slope_from(search, line, best, +1, finding.row);
    struct score_finding slopes[] = {left.gap > right.gap ? left : right, left.gap > right.gap ? right : left};
    if (finding.gap == 0)
        plateau_add(search, line, finding.row);
    bool joined = left.gap > 0 && right.gap > 0 && valley_add(search, line, entry_at(line, best), left, right);
    for (size_t i = 0; i < G_N_ELEMENTS(slopes); i++) {
        if (slopes[i].gap > 0 && !joined)
            pair_add(claim_add(search, CLAIM_TREND, slopes[i]), slopes[i]);
        if (i == 0 && finding.gap > 0)
            plateau_add(search, line, finding.row);
    }
}

/* ---- all axes ---- */

/* The line with the largest difference, or else one with a shared problem. */
static const GArray *line_choose(const struct search *search, const GPtrArray *lines, bool *ret_differs)
{
    const GArray *chosen = lines->pdata[0];
    struct score_finding found[SCORE_FINDINGS_MAX];
    double widest = -1;
    for (guint i = 0; i < lines->len; i++)
        for (size_t at = 0, count = findings_among(search, lines->pdata[i], found); at < count; at++)
            if (found[at].gap > widest) {
                widest = found[at].gap;
                chosen = lines->pdata[i];
            }
    *ret_differs = widest > 0;
    return chosen;
}

static void axis_describe(struct search *search)
{
    g_autoptr(GPtrArray) lines = grid_lines(search->grid, search->axis);
    bool differs = false, numeric = grid_axis_is_numeric(search->grid, search->axis);
    const GArray *line = line_choose(search, lines, &differs);
    struct score_finding found[SCORE_FINDINGS_MAX];
    for (size_t i = 0, count = findings_among(search, line, found); i < count; i++) {
        search->rank = (guint)i; /* so that the details of one curve do not displace another row */
        if (lines->len == 1 && (!numeric || found[i].row == SCORE_LOST))
            contrast_add(search, line, found[i]);
        else if (numeric)
            shape_add(search, line, found[i]);
    }
    search->rank = 0;
    if (!numeric && lines->len > 1)
        leads_add(search, lines);
    if (!differs && line->len > 1 && !grid_has_missed(search->grid))
        claim_add(search, CLAIM_NO_EFFECT, (struct score_finding){0})->rank = search->axis > 0;
}

static bool row_is_claimed(const GArray *claims, enum score_id row)
{
    for (guint i = 0; i < claims->len; i++)
        if (g_array_index(claims, struct claim, i).finding.row == row)
            return true;
    return false;
}

static gint lower_rank_first(gconstpointer a, gconstpointer b)
{
    return (gint)((const struct claim *)a)->rank - (gint)((const struct claim *)b)->rank;
}

GArray *claims_find(const struct grid *grid)
{
    struct search search = {grid, .claims = g_array_new(FALSE, FALSE, sizeof(struct claim))};
    g_array_set_clear_func(search.claims, claim_clear);
    g_autoptr(GArray) all = grid_entries(grid);
    if (all->len == 0)
        return search.claims;
    struct score_finding overall[SCORE_FINDINGS_MAX];
    size_t count = findings_among(&search, all, overall);
    guint varied = 0;
    for (guint axis = 0; axis < grid->axes; axis++)
        varied += grid_axis_varies(grid, axis);
    if (varied > 1 && count > 0 && overall[0].row == SCORE_LOST)
        affected_add(&search, CLAIM_LOSSES, all, overall[0]);
    for (search.axis = 0; search.axis < grid->axes; search.axis++)
        if (grid_axis_varies(grid, search.axis))
            axis_describe(&search);
    g_array_sort(search.claims, lower_rank_first); /* stable: each axis gets a claim before any gets a second one */
    search.axis = 0;
    for (size_t i = 0; i < count; i++)
        if (overall[i].gap == 0 && !row_is_claimed(search.claims, overall[i].row))
            affected_add(&search, CLAIM_SHARED, all, overall[i]);
    return search.claims;
}

static bool tells_worse_harm(const struct grid *grid, const struct claim *claim, const struct claim *other)
{
    const struct scorecard *card = &grid->cards[claim->finding.worse];
    if (claim->kind == CLAIM_NO_EFFECT || !score_is_large_harm(card, claim->finding.row))
        return false;
    return other->kind == CLAIM_NO_EFFECT ||
           score_is_worse_harm(card, claim->finding.row, &grid->cards[other->finding.worse], other->finding.row);
}

void claims_put_worst_first(GArray *claims, const struct grid *grid)
{
    struct claim *all = (struct claim *)(void *)claims->data;
    for (guint i = 1; i < claims->len; i++) {
        struct claim moved = all[i];
        guint at = i;
        for (; at > 0 && tells_worse_harm(grid, &moved, &all[at - 1]); at--)
            all[at] = all[at - 1];
        all[at] = moved;
    }
}
