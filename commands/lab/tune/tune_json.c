/* Writes the result.json of `crashq tune`: the winning settings, and the ranking of all tried combinations
 * (contenders). */
#include <math.h>

#include "analysis/measures/comparison.h"
#include "analysis/report/report.h"
#include "analysis/result/json.h"
#include "commands/lab/tune/tune.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/setting_names.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const char *const standing_names[] = {"winner", "finalist", "dropped", "refuted", "failed", "untested"};

static int contenders_compare(const void *a, const void *b, void *race)
{
    const struct contender *x = *(const struct contender *const *)a, *y = *(const struct contender *const *)b;
    guint seeds = x->entrant->values->len;
    if (x->standing != y->standing)
        return x->standing < y->standing ? -1 : 1;
    if (seeds != y->entrant->values->len)
        return seeds > y->entrant->values->len ? -1 : 1;
    double own = race_score(race, x->entrant, seeds), other = race_score(race, y->entrant, seeds);
    return (own > other) - (own < other);
}

static GPtrArray *contenders_ranked(const struct tune *tune)
{
    GPtrArray *ranked = g_ptr_array_new();
    for (guint i = 0; i < tune->race->count; i++)
        g_ptr_array_add(ranked, &tune->contenders[i]);
    g_ptr_array_sort_with_data(ranked, contenders_compare, tune->race);
    return ranked;
}

/* ---- the present value of a key ---- */

/* The entries of a list, such as faults, have their name inside. */
static const struct tree_node *node_below(const struct tree_node *node, const char *name)
{
    const char *key = node->kind == TREE_MAP ? tree_spelled(node, name) : NULL;
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++) {
        const struct tree_node *own = node_below(node->items->pdata[i], "name");
        if (own != NULL && own->kind == TREE_TEXT && path_names_equal(own->text, name))
            return node->items->pdata[i];
    }
    return key != NULL ? tree_get(node, key) : NULL;
}

/* NULL: the key has neither a value nor a default. Free it with g_free(). */
static char *present_value(const struct scenario *scenario, const char *path)
{
    uint32_t offset;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(path, &offset, &problem);
    const struct tree_node *node = parts != NULL ? scenario->tree : NULL;
    for (guint i = 0; node != NULL && i < parts->len; i++)
        node = node_below(node, path_at(parts, i)->text);
    return node != NULL ? tree_inline(node) : NULL;
}

/* ---- result.json ---- */

static void json_values(struct json *json, const struct scenario *point)
{
    json_open(json, "values", '{');
    for (uint32_t i = 0; i < point->varied_count; i++)
        json_string(json, point->varied[i].path, point->varied[i].value);
    json_close(json, '}');
}

/* The winner less the unchanged scenario, seed by seed. */
static struct interval tune_difference(const struct tune *tune)
{
    g_autoptr(GArray) differences = g_array_new(FALSE, FALSE, sizeof(struct measure));
    for (guint i = 0; i < tune->seeds; i++) {
        const struct run_result *after = tune->confirmed->results->pdata[i], *before = tune->before->results->pdata[i];
        struct measure difference =
            measure_less(measures_get(after->measures, tune->path), measures_get(before->measures, tune->path));
        if (!isnan(difference.value))
            g_array_append_val(differences, difference);
    }
    return comparison_interval_within(tune->path, differences, NULL);
}

/* The candidates that may be as good as the winner, and the faults of the unchanged scenario. */
static void json_rivals(struct json *json, const struct tune *tune)
{
    const struct race *race = tune->race;
    const struct entrant *winner = tune->winner->entrant;
    g_autofree char *failure = tune_failure(tune->before, TRUE);
    guint finalists = 0, dropped = 0;
    for (const struct contender *rival = tune->contenders; rival < tune->contenders + race->count; rival++) {
        guint seeds = rival->entrant->values->len;
        finalists += rival->standing == STANDING_FINALIST && !race_is_beaten(race, rival->entrant, winner);
        dropped += rival->standing == STANDING_DROPPED &&
                   race_score(race, rival->entrant, seeds) <= race_score(race, winner, seeds);
    }
    g_autoptr(GArray) judged = experiment_judgements(tune->before);
    json_unsigned(json, "equal_finalists", finalists);
    json_unsigned(json, "equal_dropped", dropped);
    json_string(json, "before_failure", failure);
    json_string(json, "before_vacuous", judgements_untested(judged));
}

static void json_winner(struct json *json, const struct tune *tune)
{
    const struct scenario *point = tune->confirmed->scenario;
    struct interval confirmed = estimate_interval(tune->confirmed, tune->path);
    struct interval before = estimate_interval(tune->before, tune->path), difference = tune_difference(tune);
    json_open(json, "winner", '{');
    json_values(json, point);
    estimate_json(json, "confirmed", &confirmed);
    estimate_json(json, "before", &before);
    estimate_json(json, "difference", &difference);
    json_unsigned(json, "expectations", point->expectation_count);
    json_rivals(json, tune);
    experiment_scorecard_json(json, tune->confirmed);
    harm_json(json, tune->confirmed);
    json_open(json, "present", '{');
    experiment_scorecard_json(json, tune->before);
    harm_json(json, tune->before);
    json_close(json, '}');
    struct scenario named = tune_named(tune, point);
    json_open(json, "changes", '[');
    for (const struct scenario_varied *varied = point->varied; varied < point->varied + point->varied_count; varied++) {
        g_autoptr(GArray) paths = path_list_split(varied->path);
        for (guint i = 0; i < paths->len; i++) {
            const char *path = path_at(paths, i)->text;
            g_autofree char *present = present_value(tune->scenario, path);
            g_autofree char *real = profile_setting_text(&named, path, varied->value);
            json_open(json, NULL, '{');
            json_string(json, "path", path);
            json_string(json, "from", present);
            json_string(json, "to", varied->value);
            json_string(json, "broker", real);
            json_close(json, '}');
        }
    }
    json_close(json, ']');
    json_close(json, '}');
}

static void json_contenders(struct json *json, const struct tune *tune)
{
    g_autoptr(GPtrArray) ranked = contenders_ranked(tune);
    json_open(json, "candidates", '[');
    for (guint i = 0; i < ranked->len; i++) {
        const struct contender *contender = ranked->pdata[i];
        struct interval interval = estimate_interval(contender->experiment, tune->path);
        json_open(json, NULL, '{');
        json_values(json, contender->experiment->scenario);
        json_string(json, "outcome", standing_names[contender->standing]);
        json_string(json, "reason", contender->reason);
        json_bool(json, "excluded", contender->excluded);
        json_unsigned(json, "runs", contender->experiment->results->len);
        estimate_json(json, "interval", &interval);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_search(struct json *json, const struct tune *tune, char **conclusion)
{
    json_open(json, "tune", '{');
    json_string(json, "measure", tune->path);
    json_string(json, "goal", tune->maximize ? "maximize" : "minimize");
    json_unsigned(json, "runs_used", tune->runs_used);
    json_unsigned(json, "runs_of_sweep", (guint64)tune->race->count * tune->seeds);
    json_unsigned(json, "fresh_seed", tune->seed + tune->seeds);
    if (tune->winner != NULL)
        expectations_json(json, tune->confirmed);
    json_open(json, "conclusion", '[');
    for (guint i = 0; conclusion != NULL && conclusion[i] != NULL; i++)
        json_string(json, NULL, conclusion[i]);
    json_close(json, ']');
    json_close(json, '}');
}

static char *tune_json_with(const struct tune *tune, char **conclusion)
{
    g_autofree char *evidence = evidence_text(tune->winner != NULL ? tune->confirmed->scenario : tune->scenario);
    struct json json = json_result(RESULT_TUNING, tune->scenario->name);
    json_string(&json, "variant", scenario_variant(tune->scenario));
    json_unsigned(&json, "seed", tune->seed);
    json_unsigned(&json, "runs", tune->seeds);
    json_string(&json, "verdict", judgements_rank(tune->judgements)->verdict);
    json_string(&json, "evidence", evidence);
    if (tune->winner != NULL)
        caveats_json(&json, tune->confirmed);
    json_search(&json, tune, conclusion);
    if (tune->winner != NULL)
        json_winner(&json, tune);
    else
        json_string(&json, "winner", NULL);
    if (tune->winner != NULL) {
        idle_json(&json, tune->confirmed);
        experiment_injected_json(&json, tune->confirmed);
    }
    json_contenders(&json, tune);
    return json_finish(&json);
}

/* The file also stores the sentences that its report derives from the other fields. */
char *tune_json(const struct tune *tune)
{
    g_autofree char *facts = tune_json_with(tune, NULL);
    struct report *report = report_of_json(facts, (struct page_wishes){0});
    g_auto(GStrv) conclusion = report_conclusion(report);
    report_free(report);
    return tune_json_with(tune, conclusion);
}
