#include "commands/tune/tune_report.h"

#include <string.h>

#include "analysis/result/json.h"
#include "analysis/text/text_value.h"
#include "commands/tune/conclusion.h"
#include "sim/scenario/evidence.h"
#include "sim/scenario/load.h"
#include "sim/scenario/path.h"
#include "sim/scenario/setting_names.h"
#include "sim/scenario/text_file.h"
#include "sim/scenario/yaml_tree.h"

#define SHOWN_OF_EACH 4u /* standing, in a long table */
#define SHORT_TABLE_ROWS 16u

static const char *const standing_names[] = {"winner", "finalist", "dropped", "refuted", "failed", "untested"};

static const char *goal_name(const struct tune *tune)
{
    return tune->maximize ? "maximize" : "minimize";
}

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

/* ---- text ---- */

static void changes_print(const struct tune *tune)
{
    const struct scenario *point = tune->confirmed->scenario;
    printf("\nlines to change for the winner\n");
    for (const struct scenario_varied *varied = point->varied; varied < point->varied + point->varied_count; varied++) {
        g_autofree char *present = present_value(tune->scenario, varied->path);
        g_autofree char *real = profile_setting_text(tune->scenario, varied->path, varied->value);
        printf("  %s: %s  # ", varied->path, varied->value);
        if (g_strcmp0(present, varied->value) == 0)
            printf("unchanged\n");
        else
            printf("now %s\n", present != NULL ? present : "not set");
        if (real != NULL)
            printf("    # real broker: %s\n", real);
    }
}

static char **head_new(const struct tune *tune)
{
    const struct scenario *point = tune->scenario->points[0];
    char **row = g_new0(char *, point->varied_count + 4), **cell = row;
    for (uint32_t i = 0; i < point->varied_count; i++)
        *cell++ = g_strdup(point->varied[i].path);
    *cell++ = g_strdup("runs");
    *cell++ = g_strdup("measure");
    *cell = g_strdup("outcome");
    return row;
}

static char **row_new(const struct tune *tune, const struct contender *contender)
{
    const struct scenario *point = contender->experiment->scenario;
    struct interval interval = estimate_interval(contender->experiment, tune->path);
    char **row = g_new0(char *, point->varied_count + 4), **cell = row;
    for (uint32_t i = 0; i < point->varied_count; i++)
        *cell++ = g_strdup(point->varied[i].value);
    *cell++ = g_strdup_printf("%u", contender->experiment->results->len);
    *cell++ = text_interval(tune->unit, &interval, false);
    *cell = g_strjoin(": ", standing_names[contender->standing], contender->reason, NULL);
    return row;
}

static void rows_print(const GPtrArray *rows)
{
    guint last = g_strv_length(rows->pdata[0]) - 1;
    g_autofree int *widths = g_new0(int, last);
    for (guint row = 0; row < rows->len; row++)
        for (guint i = 0; i < last; i++)
            widths[i] = MAX(widths[i], (int)strlen(((char **)rows->pdata[row])[i]));
    for (guint row = 0; row < rows->len; row++) {
        char **cells = rows->pdata[row];
        for (guint i = 0; i < last; i++)
            printf("  %*s", widths[i], cells[i]);
        printf("  %s\n", cells[last]);
    }
}

static void contenders_print(const struct tune *tune)
{
    g_autoptr(GPtrArray) ranked = contenders_ranked(tune),
                         rows = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    guint counts[G_N_ELEMENTS(standing_names)] = {0};
    guint most = ranked->len <= SHORT_TABLE_ROWS ? SHORT_TABLE_ROWS : SHOWN_OF_EACH;
    g_ptr_array_add(rows, head_new(tune));
    for (guint i = 0; i < ranked->len; i++) {
        const struct contender *contender = ranked->pdata[i];
        if (counts[contender->standing]++ < most)
            g_ptr_array_add(rows, row_new(tune, contender));
    }
    printf("\ncandidates on the seeds of the search, with 95 %% intervals\n");
    rows_print(rows);
    for (size_t i = 0; i < G_N_ELEMENTS(counts); i++)
        if (counts[i] > most)
            printf("  %s: %u more in result.json\n", standing_names[i], counts[i] - most);
}

/* --vary with one value changes the scenario exactly as in the search, and --set does not always. */
static void next_print(const struct tune *tune, const char *file)
{
    const struct scenario *point = tune->confirmed->scenario;
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (const char **set = tune->request->input.sets; *set != NULL; set++)
        if (!g_str_has_prefix(*set, SCENARIO_VARY))
            g_ptr_array_add(sets, g_strdup(*set));
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_ptr_array_add(sets, g_strdup_printf(SCENARIO_VARY "%s=%s", point->varied[i].path, point->varied[i].value));
    g_ptr_array_add(sets, NULL);
    struct request request = {.input = {.sets = (const char **)sets->pdata, .only = tune->request->input.only},
                              .seeds.runs = tune->seeds};
    g_autofree char *line = request_command_line("run", &request, file, tune->seed + tune->seeds);
    printf("winner   %s\n", line);
}

void tune_print_answer(const struct tune *tune)
{
    g_autoptr(GPtrArray) sentences = tune_conclusion(tune);
    printf("%s\n%s %s; candidates: %u\n\n", tune->scenario->name, goal_name(tune), tune->path, tune->race->count);
    for (guint i = 0; i < sentences->len; i++)
        printf("%s\n", (const char *)sentences->pdata[i]);
}

void tune_print_details(const struct tune *tune, const char *file)
{
    if (tune->winner != NULL)
        changes_print(tune);
    contenders_print(tune);
    g_autofree char *evidence = evidence_text(tune->winner != NULL ? tune->confirmed->scenario : tune->scenario);
    g_autofree char *line = request_command_line("tune", tune->request, file, tune->seed),
                    *measure = text_shell_quoted(tune->path);
    printf("\nevidence %s\n", evidence);
    printf("runs     %" G_GUINT64_FORMAT "; the full sweep has %" G_GUINT64_FORMAT "\n", tune->runs_used,
           (guint64)tune->race->count * tune->seeds);
    printf("repeat   %s --%s %s\n", line, goal_name(tune), measure);
    if (tune->winner != NULL)
        next_print(tune, file);
}

/* ---- result.json ---- */

static void json_values(struct json *json, const struct scenario *point)
{
    json_open(json, "values", '{');
    for (uint32_t i = 0; i < point->varied_count; i++)
        json_string(json, point->varied[i].path, point->varied[i].value);
    json_close(json, '}');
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
    json_open(json, "changes", '[');
    for (const struct scenario_varied *varied = point->varied; varied < point->varied + point->varied_count; varied++) {
        g_autofree char *present = present_value(tune->scenario, varied->path);
        g_autofree char *real = profile_setting_text(tune->scenario, varied->path, varied->value);
        json_open(json, NULL, '{');
        json_string(json, "path", varied->path);
        json_string(json, "from", present);
        json_string(json, "to", varied->value);
        json_string(json, "broker", real);
        json_close(json, '}');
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
        json_unsigned(json, "runs", contender->experiment->results->len);
        estimate_json(json, "interval", &interval);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_search(struct json *json, const struct tune *tune)
{
    g_autoptr(GPtrArray) sentences = tune_conclusion(tune);
    json_open(json, "tune", '{');
    json_string(json, "measure", tune->path);
    json_string(json, "goal", goal_name(tune));
    json_unsigned(json, "runs_used", tune->runs_used);
    json_unsigned(json, "runs_of_sweep", (guint64)tune->race->count * tune->seeds);
    json_unsigned(json, "fresh_seed", tune->seed + tune->seeds);
    json_open(json, "conclusion", '[');
    for (guint i = 0; i < sentences->len; i++)
        json_string(json, NULL, sentences->pdata[i]);
    json_close(json, ']');
    json_close(json, '}');
}

char *tune_json(const struct tune *tune)
{
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "scenario", tune->scenario->name);
    json_string(&json, "variant", scenario_variant(tune->scenario));
    json_unsigned(&json, "seed", tune->seed);
    json_unsigned(&json, "runs", tune->seeds);
    json_string(&json, "verdict", status_verdict(tune->status));
    json_search(&json, tune);
    if (tune->winner != NULL)
        json_winner(&json, tune);
    else
        json_string(&json, "winner", NULL);
    json_contenders(&json, tune);
    json_close(&json, '}');
    g_string_append_c(json.text, '\n');
    return g_string_free(json.text, FALSE);
}
