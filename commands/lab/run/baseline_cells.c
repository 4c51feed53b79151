/* Compares the two columns of a gate's table, row by row. The table has already tested which differences are clear
 * (matrix_json.c). A problem that the baseline has too is no regression, so a file always passes against itself. */
#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "commands/lab/run/baseline.h"

#define COST_RATIO_LEAST 1.1

/* The measures that can fail a cell. Reordering is left out because baseline_guarantees.c covers it, and costs because
 * they are the accepted price of a design. */
static const enum matrix_measure impacts[] = {
    MATRIX_LOST,         MATRIX_FAILED, MATRIX_DROPPED,       MATRIX_UNFINISHED, MATRIX_DUPLICATED,
    MATRIX_AVAILABILITY, MATRIX_STOP,   MATRIX_DELIVERY_STOP, MATRIX_SLOWEST,    MATRIX_FORGOTTEN};

static char *change_words(const struct fault_matrix *matrix, guint set, enum matrix_measure id)
{
    g_autofree char *from = matrix_value_words(matrix, set, BASELINE, id);
    g_autofree char *to = matrix_value_words(matrix, set, CURRENT, id);
    const char *name = id == MATRIX_STOP            ? "publishing stop"
                       : id == MATRIX_DELIVERY_STOP ? "delivery stop"
                                                    : matrix_rows[id].words;
    return g_strdup_printf("%s %s -> %s", name, from, to);
}

static bool is_worse(const struct fault_matrix *matrix, guint set, enum version_id version, enum matrix_measure id)
{
    return field_count(matrix_value(matrix, set, version, id), "worse_than") > 0;
}

/* The factor by which the number of workers has grown; at least 1. */
static double workers_growth(const struct gate *gate)
{
    double workers[VERSIONS];
    for (enum version_id version = 0; version < VERSIONS; version++) {
        struct scenario *scenario = gate_scenario(gate, version, tree_collection(TREE_LIST, (struct place){0}));
        workers[version] = scenario != NULL ? workers_count(scenario) : 0;
        g_clear_pointer(&scenario, scenario_free);
    }
    return workers[BASELINE] > 0 ? fmax(workers[CURRENT] / workers[BASELINE], 1) : 1;
}

/* A failure repeats the jobs that the workers hold, so duplicates may grow in proportion to the number of workers. */
static bool growth_explains_duplicates(const struct fault_matrix *matrix, guint set, double growth)
{
    double allowed = growth * matrix_estimate(matrix, set, BASELINE, MATRIX_DUPLICATED).centre;
    double now = matrix_estimate(matrix, set, CURRENT, MATRIX_DUPLICATED).centre;
    return growth > 1 && (now <= MATRIX_MATERIAL * allowed || now < allowed + matrix_rows[MATRIX_DUPLICATED].minor);
}

/* The impacts in which this version is clearly worse than the other. NULL: there are none. */
static char *impacts_words(const struct fault_matrix *matrix, guint set, enum version_id version, double growth)
{
    g_autoptr(GPtrArray) changes = g_ptr_array_new_with_free_func(g_free);
    for (size_t i = 0; i < G_N_ELEMENTS(impacts); i++) {
        if (impacts[i] == MATRIX_DUPLICATED && growth_explains_duplicates(matrix, set, growth))
            continue;
        bool is_stop = impacts[i] == MATRIX_STOP || impacts[i] == MATRIX_DELIVERY_STOP;
        bool repeats_availability = is_stop && is_worse(matrix, set, version, MATRIX_AVAILABILITY);
        if (is_worse(matrix, set, version, impacts[i]) && !(repeats_availability && impacts[i] != MATRIX_STOP))
            g_ptr_array_add(changes, change_words(matrix, set, impacts[i]));
    }
    return changes->len > 0 ? names_words(changes, G_N_ELEMENTS(impacts)) : NULL;
}

static double runs_with_loss(const struct fault_matrix *matrix, guint set, enum version_id version)
{
    return field_number(matrix_value(matrix, set, version, MATRIX_LOST), "hits");
}

static bool baseline_fails(const struct fault_matrix *matrix, guint set, const char *expectation)
{
    struct json_object *failure;
    for (guint i = 0; (failure = matrix_failure(matrix, set, BASELINE, i)) != NULL; i++)
        if (field_is(failure, "text", expectation))
            return true;
    return false;
}

static bool fails_anew(const struct fault_matrix *matrix, guint set)
{
    if (matrix_outcome(matrix, set, CURRENT) != OUTCOME_FAILED)
        return false;
    bool anew = matrix_outcome(matrix, set, BASELINE) != OUTCOME_FAILED;
    struct json_object *failure;
    for (guint i = 0; (failure = matrix_failure(matrix, set, CURRENT, i)) != NULL; i++)
        anew |= !baseline_fails(matrix, set, field_text(failure, "text"));
    return anew;
}

/* NULL: the cell has a verdict. */
static char *undecided_reason(const struct fault_matrix *matrix, guint set, enum version_id version)
{
    if (matrix_untested(matrix, set, version) != NULL)
        return g_strdup(matrix_untested(matrix, set, version));
    bool is_unsure = matrix_outcome(matrix, set, version) == OUTCOME_UNTESTED;
    return is_unsure ? verdict_reason(matrix_point(matrix, set, version)) : NULL;
}

/* A row cannot be ranked if its failure hit only one version. This can hide a regression only if the failure missed the
 * current version. */
static void verdicts_compare(struct gate *gate, const struct fault_matrix *matrix, guint set, const char *name)
{
    g_autofree char *before = undecided_reason(matrix, set, BASELINE), *now = undecided_reason(matrix, set, CURRENT);
    if (fails_anew(matrix, set))
        finding_add(gate, "failed", OUTCOME_FAILED, name, verdict_reason(matrix_point(matrix, set, CURRENT)));
    else if (matrix_outcome(matrix, set, CURRENT) == OUTCOME_FAILED)
        finding_add(gate, gate->alteration != NULL ? "shared" : "known", OUTCOME_HELD, name,
                    verdict_reason(matrix_point(matrix, set, CURRENT)));
    else if (now != NULL && before == NULL)
        finding_add(gate, "unsure", OUTCOME_UNTESTED, name, g_steal_pointer(&now));
    else if (now != NULL && matrix_untested(matrix, set, CURRENT) == NULL)
        finding_add(gate, "undecided", OUTCOME_HELD, name, g_steal_pointer(&now));
}

static void row_compare(struct gate *gate, const struct fault_matrix *matrix, guint set, double growth)
{
    const char *name = field_text(matrix_set(matrix, set), "name");
    char *worse = impacts_words(matrix, set, CURRENT, growth), *better = impacts_words(matrix, set, BASELINE, 1);
    if (runs_with_loss(matrix, set, CURRENT) > 0 && runs_with_loss(matrix, set, BASELINE) == 0)
        finding_add(gate, "loss", OUTCOME_FAILED, name,
                    g_strdup_printf("messages were lost in %.0f of %s runs, and none before",
                                    runs_with_loss(matrix, set, CURRENT), field_text(matrix->result, "runs")));
    verdicts_compare(gate, matrix, set, name);
    if (worse != NULL)
        finding_add(gate, "worse", OUTCOME_FAILED, name, worse);
    bool drops_work = is_worse(matrix, set, CURRENT, MATRIX_LOST) || is_worse(matrix, set, CURRENT, MATRIX_FAILED) ||
                      is_worse(matrix, set, CURRENT, MATRIX_DROPPED);
    if (better != NULL && !drops_work) /* the remaining jobs are faster only because there are fewer */
        finding_add(gate, "better", OUTCOME_HELD, name, g_steal_pointer(&better));
    g_free(better);
}

static void latency_compare(struct gate *gate, const struct fault_matrix *matrix, enum matrix_measure id)
{
    struct interval before = matrix_estimate(matrix, matrix->calm, BASELINE, id);
    struct interval now = matrix_estimate(matrix, matrix->calm, CURRENT, id);
    bool slower = now.low > before.high && now.centre > COST_RATIO_LEAST * before.centre;
    bool faster = before.low > now.high && before.centre > COST_RATIO_LEAST * now.centre;
    if (slower || faster)
        finding_add(gate, slower ? "slower" : "faster", OUTCOME_HELD,
                    field_text(matrix_set(matrix, matrix->calm), "name"), change_words(matrix, matrix->calm, id));
}

void cells_compare(struct gate *gate, struct json_object *result)
{
    const struct fault_matrix matrix = fault_matrix_read(result);
    if (gate->alteration == NULL && field(result, "generated.time_unit_alone." VARIANT_BASELINE) != NULL)
        gate->alteration = "longer failures than it would meet alone";
    double growth = workers_growth(gate);
    for (guint set = 0; set < matrix.sets; set++)
        row_compare(gate, &matrix, set, growth);
    latency_compare(gate, &matrix, MATRIX_CONFIRM);
    latency_compare(gate, &matrix, MATRIX_END_TO_END);
}
