/* The result of a comparison as text and as JSON. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/report/door.h"
#include "analysis/result/json.h"
#include "analysis/text/text_value.h"
#include "commands/experiment/door.h"
#include "commands/terminal/at_risk.h"
#include "commands/terminal/compare.h"
#include "commands/terminal/over_runs.h"
#include "sim/scenario/evidence.h"

#define NAME_WIDTH 32
#define TABLE_WIDTH_MAX 140 /* four variants with intervals */

/* Counts for which the report shows the probability of a value above 0. */
static const char *const rare_paths[] = {"messages.lost", "messages.missing", "messages.duplicated", "two_primaries"};

static const char *variant_name(const struct comparing *comparing, guint variant)
{
    return experiment_variant(comparing->experiments->pdata[variant]);
}

/* ---- the table ---- */

static int paths_width(const struct comparison *comparison)
{
    size_t width = NAME_WIDTH;
    for (size_t i = 0; i < comparison->measures; i++)
        width = MAX(width, strlen(comparison->paths[i]));
    return (int)width;
}

/* Prints one row for each measure, with the columns from `first` to before `end`. */
static void columns_print(const struct comparing *comparing, char **texts, const int *width, guint first, guint end)
{
    const struct comparison *comparison = comparing->comparison;
    printf("%-*s", paths_width(comparison), "");
    for (guint variant = first; variant < end; variant++)
        printf("  %*s", width[variant], variant_name(comparing, variant));
    for (size_t measure = 0; measure < comparison->measures; measure++) {
        printf("\n%-*s", paths_width(comparison), comparison->paths[measure]);
        for (guint variant = first; variant < end; variant++)
            printf("  %*s", width[variant], texts[measure * comparison->variants + variant]);
    }
    printf("\n");
}

/* Prints one column for each variant, beginning with variant `first`. Columns that do not fit follow below. */
static void table_print(const struct comparing *comparing, guint first,
                        char *(*cell_text)(enum measure_unit unit, const struct compared *cell))
{
    const struct comparison *comparison = comparing->comparison;
    size_t cells = comparison->measures * comparison->variants;
    g_auto(GStrv) texts = g_new0(char *, cells + 1);
    g_autofree int *width = g_new0(int, comparison->variants);
    for (guint variant = 0; variant < comparison->variants; variant++)
        width[variant] = (int)strlen(variant_name(comparing, variant));
    for (size_t i = 0; i < cells; i++) {
        size_t variant = i % comparison->variants;
        texts[i] = cell_text(estimate_unit(comparing->experiments, comparison->paths[i / comparison->variants]),
                             &comparison->cells[i]);
        width[variant] = MAX(width[variant], (int)strlen(texts[i]));
    }
    for (guint end = first; first < comparison->variants; first = end) {
        int line = paths_width(comparison);
        while (end < comparison->variants && (end == first || line + 2 + width[end] <= TABLE_WIDTH_MAX))
            line += 2 + width[end++];
        columns_print(comparing, texts, width, first, end);
        if (end < comparison->variants)
            printf("\n");
    }
}

static char *value_text(enum measure_unit unit, const struct compared *cell)
{
    return text_interval(unit, &cell->value, false);
}

static char *difference_text(enum measure_unit unit, const struct compared *cell)
{
    g_autofree char *text = text_interval(unit, &cell->difference, true);
    return g_strdup_printf("%s%s", text, cell->real ? " *" : "  ");
}

static bool some_median_is_bare(const struct comparison *comparison)
{
    for (size_t i = 0; i < comparison->measures * comparison->variants; i++) {
        const struct interval *value = &comparison->cells[i].value;
        if (value->of_median && value->count > 0 && isnan(value->low))
            return true;
    }
    return false;
}

static void table_values(const struct comparing *comparing)
{
    estimate_legend(some_median_is_bare(comparing->comparison));
    printf("\n");
    table_print(comparing, 0, value_text);
}

/* Whether the difference of a median has the same sign in all runs but is not significant. Its p-value, 2 / 2^runs, can
 * only become lower with more runs. */
static bool some_median_needs_runs(const struct comparison *comparison)
{
    for (size_t i = 0; i < comparison->measures * comparison->variants; i++) {
        const struct compared *cell = &comparison->cells[i];
        if (cell->difference.of_median && !cell->real && cell->p_value < ldexp(1.5, 1 - (int)cell->difference.count))
            return true;
    }
    return false;
}

static void table_differences(const struct comparing *comparing)
{
    const struct comparison *comparison = comparing->comparison;
    printf("\ndifferences to %s, seed by seed, with 95 %% intervals; * significant: p < 0.05 after Holm's correction\n"
           "for %zu differences (Student's t test for means, sign test for medians)\n",
           variant_name(comparing, 0), comparison->tests);
    table_print(comparing, 1, difference_text);
    if (some_median_needs_runs(comparison))
        printf("With %zu differences, a difference of medians needs at least %zu runs to be significant.\n",
               comparison->tests, comparison_runs_enough(comparison));
}

/* Of the column with the names of the variants. */
static int names_width(const struct comparing *comparing)
{
    size_t width = 16;
    for (guint variant = 0; variant < comparing->experiments->len; variant++)
        width = MAX(width, strlen(variant_name(comparing, variant)));
    return (int)width;
}

static void table_rarities(const struct comparing *comparing)
{
    int width = names_width(comparing);
    printf("\nshare of runs with ..., and its exact 95 %% interval (Clopper-Pearson)\n");
    for (size_t i = 0; i < G_N_ELEMENTS(rare_paths); i++) {
        if (estimate_unit(comparing->experiments, rare_paths[i]) == MEASURE_NULL)
            continue;
        printf("%s > 0\n", rare_paths[i]);
        for (guint variant = 0; variant < comparing->experiments->len; variant++) {
            struct rarity rarity = comparison_rarity(rare_paths[i], comparing->runs[variant], comparing->seeds);
            g_autofree char *text = rarity_text(&rarity);
            g_autofree char *queues = queues_with(comparing->experiments->pdata[variant], rare_paths[i]);
            printf("  %-*s %6" G_GUINT64_FORMAT " of %-6" G_GUINT64_FORMAT "  %s%s\n", width,
                   variant_name(comparing, variant), rarity.hits, rarity.runs, text, queues);
        }
    }
}

static const char *variant_verdict(const struct experiment *experiment, char **ret_vacuous)
{
    return status_verdict(experiment_status(experiment, ret_vacuous));
}

static void table_verdicts(const struct comparing *comparing)
{
    int width = names_width(comparing);
    printf("\nverdicts\n");
    for (guint variant = 0; variant < comparing->experiments->len; variant++) {
        const struct experiment *experiment = comparing->experiments->pdata[variant];
        g_autofree char *vacuous = NULL;
        const char *verdict = variant_verdict(experiment, &vacuous);
        printf("  %-*s %s%s%s\n", width, variant_name(comparing, variant), verdict, vacuous != NULL ? ": " : "",
               vacuous != NULL ? vacuous : "");
        for (guint i = 0; i < experiment->expectations->len; i++) {
            const struct expectation_result *result =
                &g_array_index(experiment->expectations, struct expectation_result, i);
            if (result->verdict == EXPECTATION_FAILED)
                printf("  %-*s FAILED   %s, got %s (seed %" G_GUINT64_FORMAT ")\n", width, "",
                       result->expectation->text, result->actual, result->seed);
        }
        const struct run_result *telling = experiment_telling_run(experiment);
        if (run_violated(experiment, telling) != 0)
            printf("  %-*s VIOLATED promised property %s (seed %" G_GUINT64_FORMAT ")\n", width, "",
                   run_broken_property(experiment, telling), telling->seed);
    }
}

void compare_table(const struct comparing *comparing, const struct request *request, const char *file)
{
    printf("%s\n%" G_GUINT64_FORMAT " seeds, %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT
           ", the same for each variant\n",
           comparing->base->name, comparing->seeds, comparing->seed, comparing->seed + comparing->seeds - 1);
    if (comparing->seeds < comparing->asked)
        printf("INTERRUPTED after %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " seeds: the results cover only these\n",
               comparing->seeds, comparing->asked);
    estimate_precision(comparing->experiments, request);
    g_autofree char *json = compare_json(comparing, EXIT_HELD);
    conclusion_print(json);
    at_risk_print_all(comparing->experiments);
    printf("\n");
    table_values(comparing);
    table_differences(comparing);
    table_rarities(comparing);
    table_verdicts(comparing);
    conclusion_print_evidence(json);
    g_autofree char *again = request_command_line("compare", request, file, comparing->seed);
    printf("\nrepeat   %s\n", again);
}

/* ---- result.json ---- */

static void json_rarities(struct json *json, const struct comparing *comparing, guint variant)
{
    json_open(json, "runs_with", '{');
    for (size_t i = 0; i < G_N_ELEMENTS(rare_paths); i++) {
        struct rarity rarity = comparison_rarity(rare_paths[i], comparing->runs[variant], comparing->seeds);
        json_open(json, rare_paths[i], '{');
        json_unsigned(json, "hits", rarity.hits);
        json_unsigned(json, "runs", rarity.runs);
        json_number(json, "low", rarity.bounds.low);
        json_number(json, "high", rarity.bounds.high);
        json_close(json, '}');
    }
    json_close(json, '}');
}

static void json_variants(struct json *json, const struct comparing *comparing)
{
    const struct comparison *comparison = comparing->comparison;
    json_open(json, "variants", '[');
    for (guint variant = 0; variant < comparison->variants; variant++) {
        g_autofree char *vacuous = NULL;
        json_open(json, NULL, '{');
        json_string(json, "name", variant_name(comparing, variant));
        json_string(json, "verdict", variant_verdict(comparing->experiments->pdata[variant], &vacuous));
        json_string(json, "vacuous", vacuous);
        g_autofree char *evidence =
            evidence_text(((const struct experiment *)comparing->experiments->pdata[variant])->scenario);
        json_string(json, "evidence", evidence);
        json_open(json, "measures", '{');
        for (size_t measure = 0; measure < comparison->measures; measure++)
            estimate_json(json, comparison->paths[measure], &comparison_cell(comparison, measure, variant)->value);
        json_close(json, '}');
        json_rarities(json, comparing, variant);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_differences(struct json *json, const struct comparing *comparing)
{
    const struct comparison *comparison = comparing->comparison;
    json_open(json, "differences", '[');
    for (size_t measure = 0; measure < comparison->measures; measure++)
        for (guint variant = 1; variant < comparison->variants; variant++) {
            const struct compared *cell = comparison_cell(comparison, measure, variant);
            json_open(json, NULL, '{');
            json_string(json, "measure", comparison->paths[measure]);
            json_string(json, "variant", variant_name(comparing, variant));
            json_string(json, "to", variant_name(comparing, 0));
            estimate_json(json, "difference", &cell->difference);
            json_number(json, "p", cell->p_value);
            json_number(json, "p_holm", cell->p_corrected);
            json_bool(json, "real", cell->real);
            json_close(json, '}');
        }
    json_close(json, ']');
}

char *compare_json(const struct comparing *comparing, int status)
{
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "scenario", comparing->base->name);
    json_unsigned(&json, "seed", comparing->seed);
    json_unsigned(&json, "runs", comparing->seeds);
    json_unsigned(&json, "asked", comparing->asked); /* larger than the number of runs if interrupted */
    json_string(&json, "verdict", status_verdict(status));
    json_number(&json, "confidence", COMPARISON_CONFIDENCE);
    json_unsigned(&json, "differences_tested", comparing->comparison->tests);
    json_variants(&json, comparing);
    json_differences(&json, comparing);
    json_close(&json, '}');
    return g_string_free(json.text, FALSE);
}
