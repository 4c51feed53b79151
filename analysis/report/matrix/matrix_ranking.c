/* See matrix_ranking.h. */
#include "analysis/report/matrix/matrix_ranking.h"

/* 2: the failure of any one leader is enough. 1: the broker needs a rarer failure. 0: the gap is not the broker's. */
static guint broker_risk_of(enum loss_gap gap)
{
    if (gap == GAP_TRANSIENT_QUEUE || gap == GAP_TRANSIENT_MESSAGES || gap == GAP_EARLY_CONFIRM)
        return 2;
    return gap < GAP_NO_CONFIRMS || gap == GAP_UNKNOWN;
}

/* No setting outlasts the loss of all disks, so only the runs can judge that failure. */
static void risk_note(struct standing *standing, const char *key)
{
    enum loss_gap gap = key != NULL ? loss_gap_named(key) : LOSS_GAPS;
    if (gap == LOSS_GAPS || gap == GAP_WIPED)
        return;
    if (standing->risk == LOSS_GAPS || broker_risk_of(gap) > broker_risk_of(standing->risk))
        standing->risk = gap;
    standing->keys[BY_ANY_RISK] = 1;
    standing->keys[BY_BROKER_RISK] = broker_risk_of(standing->risk);
}

static void cell_note(struct standing *standing, const struct fault_matrix *matrix, guint set)
{
    enum outcome_kind outcome = matrix_outcome(matrix, set, standing->variant);
    struct cell_reading reading = matrix_reading(matrix, set, standing->variant);
    standing->keys[BY_FAILED_ROWS] += outcome >= OUTCOME_FAILED;
    if (outcome >= OUTCOME_FAILED)
        standing->keys[BY_VERDICT] = FAILS;
    else if (outcome != OUTCOME_HELD && matrix_has_expectations(matrix))
        standing->keys[BY_VERDICT] = MAX(standing->keys[BY_VERDICT], IS_UNSURE);
    if (measure_is_loss(reading.measure) && standing->keys[BY_LOSSES]++ == 0)
        standing->loss_set = set;
    if (!measure_is_loss(reading.measure) && !reading_is_time(reading) && standing->keys[BY_HARMS]++ == 0)
        standing->harm_set = set;
    if (set != matrix->calm)
        ++*(matrix_untested(matrix, set, standing->variant) == NULL ? &standing->tested : &standing->untested);
    risk_note(standing, field_text_or_null(matrix_cell(matrix, set, standing->variant), "risk"));
}

/* The first key in which they differ; STANDING_KEYS: none. */
static enum standing_key first_difference(const struct standing *one, const struct standing *other)
{
    enum standing_key key = 0;
    while (key < STANDING_KEYS && one->keys[key] == other->keys[key])
        key++;
    return key;
}

static bool ranks_before(const struct standing *one, const struct standing *other)
{
    enum standing_key key = first_difference(one, other);
    return key < STANDING_KEYS && one->keys[key] < other->keys[key];
}

static bool is_significantly_worse(const struct fault_matrix *matrix, struct json_object *value, guint other)
{
    g_autoptr(GPtrArray) better = field_texts(value, "worse_than");
    return g_ptr_array_find_with_equal_func(better, matrix_variant(matrix, other), g_str_equal, NULL);
}

double confirm_lead_s(const struct fault_matrix *matrix, guint variant, guint other)
{
    if (!is_significantly_worse(matrix, matrix_value(matrix, matrix->calm, other, MATRIX_CONFIRM), variant))
        return 0;
    return matrix_estimate(matrix, matrix->calm, other, MATRIX_CONFIRM).centre -
           matrix_estimate(matrix, matrix->calm, variant, MATRIX_CONFIRM).centre;
}

/* A few runs allow no test, but their ranges can still be apart. */
static bool is_clearly_longer(const struct fault_matrix *matrix, guint set, guint variant, guint other,
                              enum matrix_measure measure)
{
    enum matrix_measure stored = matrix_has_waits(matrix) ? measure : MATRIX_SLOWEST;
    struct json_object *value = matrix_value(matrix, set, variant, stored);
    double long_s = matrix_estimate(matrix, set, variant, measure).centre;
    double short_s = matrix_estimate(matrix, set, other, measure).centre;
    bool is_apart = field_number(value, "least") > field_number(matrix_value(matrix, set, other, stored), "most");
    return long_s > MATRIX_MATERIAL * short_s && long_s - short_s >= matrix_rows[MATRIX_WAIT].minor &&
           (is_apart || is_significantly_worse(matrix, value, other));
}

struct lead lead_over(const struct fault_matrix *matrix, guint variant, guint other)
{
    struct lead best = {0};
    for (guint set = 0; set < matrix->sets; set++) {
        struct cell_reading own = matrix_reading(matrix, set, variant), theirs = matrix_reading(matrix, set, other);
        if (!reading_is_time(own) || !reading_is_time(theirs) || matrix_untested(matrix, set, variant) != NULL ||
            !is_clearly_longer(matrix, set, other, variant, theirs.measure))
            continue;
        struct lead lead = {set, matrix_estimate(matrix, set, variant, theirs.measure).centre, theirs.value.centre};
        best = lead_s(lead) > lead_s(best) ? lead : best;
    }
    return best;
}

static bool beats(const struct fault_matrix *matrix, const struct standing *one, const struct standing *other)
{
    if (first_difference(one, other) < STANDING_KEYS)
        return ranks_before(one, other);
    return lead_s(lead_over(matrix, one->variant, other->variant)) >= DECISIVE_S &&
           lead_s(lead_over(matrix, other->variant, one->variant)) < DECISIVE_S;
}

/* If their waits beat each other in a circle, all that rank first are chosen. */
static void choose(const struct decision *decision)
{
    bool any = false;
    FOR_STANDINGS(one, decision) {
        one->chosen = true;
        FOR_STANDINGS(other, decision)
            one->chosen &= other == one || !beats(decision->matrix, other, one);
        any |= one->chosen;
    }
    FOR_STANDINGS(one, decision) {
        one->chosen |= !any;
        FOR_STANDINGS(other, decision)
            one->chosen &= !ranks_before(other, one);
    }
}

/* A design that the profile's broker lacks is no choice, unless there is no other. */
static void lacking_designs_remove(const struct decision *decision)
{
    bool any_exists = false;
    FOR_STANDINGS(one, decision)
        any_exists |= matrix_unsupported_by(decision->matrix, one->variant) == NULL;
    for (guint i = decision->standings->len; any_exists && i-- > 0;)
        if (matrix_unsupported_by(decision->matrix, g_array_index(decision->standings, struct standing, i).variant))
            g_array_remove_index(decision->standings, i);
}

struct decision decision_make(const struct fault_matrix *matrix)
{
    struct decision decision = {matrix, g_array_new(FALSE, FALSE, sizeof(struct standing)), matrix_main_set(matrix)};
    for (guint variant = 0; variant < matrix->variants; variant++) {
        struct standing standing = {.variant = variant, .risk = LOSS_GAPS};
        for (guint set = 0; set < matrix->sets; set++)
            cell_note(&standing, matrix, set);
        if (standing.tested > 0 || standing.keys[BY_LOSSES] > 0)
            g_array_append_val(decision.standings, standing);
    }
    lacking_designs_remove(&decision);
    choose(&decision);
    return decision;
}
