/* The result of a sweep as text and as JSON.
 *
 * The table has one block for each measure. The last two axes are the rows and columns of a grid, and there is a grid
 * for each combination of the others. A grid that is too wide has no intervals, and is continued below if necessary. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/report/door.h"
#include "analysis/result/json.h"
#include "analysis/text/text_value.h"
#include "commands/experiment/door.h"
#include "commands/terminal/at_risk.h"
#include "commands/terminal/sweep.h"
#include "sim/scenario/evidence.h"
#include "sim/scenario/load.h"

enum {
    WIDTH_MAX = 120,
    LINES_MAX = 100, /* for measures that are not in `expect` */
    VERDICTS_MAX = 5,
};

/* ---- axes ---- */

struct axis {
    const char *name;
    GPtrArray *labels; /* const char* */
    guint step;        /* between experiments with neighbouring values */
};

static void axis_clear(void *axis)
{
    g_ptr_array_unref(((struct axis *)axis)->labels);
}

static void axis_add(GArray *axes, const char *name, GPtrArray *labels)
{
    struct axis axis = {.name = name, .labels = labels};
    g_array_append_val(axes, axis);
}

static GPtrArray *values_of(const struct scenario *variant, uint32_t path)
{
    GPtrArray *values = g_ptr_array_new();
    for (uint32_t point = 0; point < variant->point_count; point++) {
        const char *value = variant->points[point]->varied[path].value;
        if (!g_ptr_array_find_with_equal_func(values, value, g_str_equal, NULL))
            g_ptr_array_add(values, (gpointer)(guintptr)value);
    }
    return values;
}

/* The variants and the varied paths, in the order in which the experiments are nested. */
static GArray *axes_new(const struct sweep *sweep)
{
    GArray *axes = g_array_new(FALSE, FALSE, sizeof(struct axis));
    g_array_set_clear_func(axes, axis_clear);
    const struct scenario *first = sweep->variants->pdata[0];
    GPtrArray *names = g_ptr_array_new();
    for (guint i = 0; i < sweep->variants->len; i++)
        g_ptr_array_add(names, (gpointer)(guintptr)scenario_variant(sweep->variants->pdata[i]));
    axis_add(axes, "variant", names);
    for (uint32_t path = 0; path < first->points[0]->varied_count; path++)
        axis_add(axes, first->points[0]->varied[path].path, values_of(first, path));
    guint step = 1;
    for (guint i = axes->len; i-- > 0;) {
        struct axis *axis = &g_array_index(axes, struct axis, i);
        axis->step = step;
        step *= axis->labels->len;
    }
    for (guint i = axes->len; i-- > 0;) /* an axis with one value needs no rows */
        if (g_array_index(axes, struct axis, i).labels->len == 1)
            g_array_remove_index(axes, i);
    return axes;
}

/* ---- a grid ---- */

struct grid {
    const struct axis *down, *across; /* NULL: a single row or column */
    char **texts;                     /* one for each experiment */
};

static guint axis_length(const struct axis *axis)
{
    return axis != NULL ? axis->labels->len : 1;
}

static const char *axis_label(const struct axis *axis, guint index)
{
    return axis != NULL ? axis->labels->pdata[index] : "";
}

static const char *grid_text(const struct grid *grid, guint row, guint column)
{
    guint down = grid->down != NULL ? row * grid->down->step : 0;
    return grid->texts[down + (grid->across != NULL ? column * grid->across->step : 0)];
}

static int text_width(const char *text)
{
    return (int)g_utf8_strlen(text, -1);
}

static int heads_width(const struct grid *grid)
{
    int width = grid->down != NULL ? text_width(grid->down->name) : 0;
    for (guint row = 0; row < axis_length(grid->down); row++)
        width = MAX(width, text_width(axis_label(grid->down, row)));
    return width + 2;
}

static int column_width(const struct grid *grid, guint column)
{
    int width = text_width(axis_label(grid->across, column));
    for (guint row = 0; row < axis_length(grid->down); row++)
        width = MAX(width, text_width(grid_text(grid, row, column)));
    return width + 2;
}

/* The number of columns from `first` on that fit into one line; at least one. */
static guint columns_fit(const struct grid *grid, guint first)
{
    int width = heads_width(grid);
    guint next = first;
    while (next < axis_length(grid->across) && (next == first || width + column_width(grid, next) <= WIDTH_MAX))
        width += column_width(grid, next++);
    return next - first;
}

/* The number of parts of a grid that is too wide. */
static guint grid_parts(const struct grid *grid)
{
    guint parts = 0;
    for (guint first = 0; first < axis_length(grid->across); first += columns_fit(grid, first))
        parts++;
    return parts;
}

static void append_left(GString *out, const char *text, int width)
{
    g_string_append_printf(out, "%s%*s", text, width - text_width(text), "");
}

static void append_right(GString *out, const char *text, int width)
{
    g_string_append_printf(out, "%*s%s", width - text_width(text), "", text);
}

static void end_line(GString *out)
{
    while (out->len > 0 && out->str[out->len - 1] == ' ')
        g_string_truncate(out, out->len - 1);
    g_string_append_c(out, '\n');
}

static void columns_write(GString *out, const struct grid *grid, guint first, guint end)
{
    int heads = heads_width(grid);
    if (grid->across != NULL) {
        append_left(out, "", heads + 2);
        g_string_append(out, grid->across->name);
        end_line(out);
        append_left(out, grid->down != NULL ? grid->down->name : "", heads);
        for (guint column = first; column < end; column++)
            append_right(out, axis_label(grid->across, column), column_width(grid, column));
        end_line(out);
    } else if (grid->down != NULL) {
        g_string_append_printf(out, "%s\n", grid->down->name);
    }
    for (guint row = 0; row < axis_length(grid->down); row++) {
        append_left(out, axis_label(grid->down, row), heads);
        for (guint column = first; column < end; column++)
            append_right(out, grid_text(grid, row, column), column_width(grid, column));
        end_line(out);
    }
}

/* Exchanges rows and columns if the grid then has fewer parts. Returns whether it has only one. */
static gboolean grid_write(GString *out, struct grid grid)
{
    struct grid turned = {.down = grid.across, .across = grid.down, .texts = grid.texts};
    if (grid_parts(&turned) < grid_parts(&grid))
        grid = turned;
    for (guint first = 0, count; first < axis_length(grid.across); first += count) {
        count = columns_fit(&grid, first);
        columns_write(out, &grid, first, first + count);
    }
    return grid_parts(&grid) == 1;
}

/* ---- the block of a measure ---- */

/* The unit suits a value between the smallest and the largest one. */
static double typical_value(const struct interval *intervals, guint count)
{
    double least = INFINITY, most = 0;
    for (guint i = 0; i < count; i++) {
        double size = fabs(intervals[i].centre);
        if (size > 0) { /* not if NAN */
            least = fmin(least, size);
            most = fmax(most, size);
        }
    }
    return most > 0 ? sqrt(least * most) : 1;
}

struct block {
    const GArray *axes;
    struct interval *intervals; /* one for each experiment */
    guint count;
    enum measure_unit unit;
    double typical;
};

static char **block_texts(const struct block *block, gboolean with_intervals)
{
    char **texts = g_new0(char *, block->count + 1);
    for (guint i = 0; i < block->count; i++) {
        struct interval interval = block->intervals[i];
        if (!with_intervals)
            interval.low = interval.high = NAN;
        texts[i] = text_interval_bare(block->unit, &interval, block->typical);
    }
    return texts;
}

static gboolean texts_are_equal(char **texts)
{
    while (texts[1] != NULL && g_str_equal(texts[0], texts[1]))
        texts++;
    return texts[1] == NULL;
}

/* Writes the grids for all values of the axes before the last two. `texts` begins with the first experiment of these
 * grids, and `title` names the values that they have in common. Returns whether all of them fit into the width. */
static gboolean grids_write(GString *out, const GArray *axes, guint axis, const char *title, char **texts)
{
    const struct axis *own = axis < axes->len ? &g_array_index(axes, struct axis, axis) : NULL;
    gboolean fit = TRUE;
    for (guint i = 0; axis + 2 < axes->len && i < own->labels->len; i++) {
        g_autofree char *longer =
            g_strdup_printf("%s%s%s = %s", title, title[0] != '\0' ? ", " : "", own->name, axis_label(own, i));
        fit = grids_write(out, axes, axis + 1, longer, texts + i * own->step) && fit;
    }
    if (axis + 2 < axes->len)
        return fit;
    if (title[0] != '\0')
        g_string_append_printf(out, "%s\n", title);
    if (axis + 1 < axes->len)
        return grid_write(out, (struct grid){.down = own, .across = own + 1, .texts = texts});
    return grid_write(out, (struct grid){.across = own, .texts = texts});
}

/* Explains values that are shown without their intervals. */
static void widest_write(GString *out, const struct block *block)
{
    double widest = 0;
    for (guint i = 0; i < block->count; i++)
        if (block->intervals[i].count > 0)
            widest = fmax(widest, estimate_share(&block->intervals[i]));
    if (isfinite(widest))
        g_string_append_printf(out, "95 %% intervals are in result.json; the widest is +- %.2g %% of its value\n",
                               widest * 100);
    else
        g_string_append(out, "95 % intervals are in result.json\n");
}

/* Omits the intervals if the grids become too wide. */
static void block_write(GString *out, const struct block *block)
{
    g_auto(GStrv) texts = block_texts(block, TRUE);
    gsize begin = out->len;
    if (grids_write(out, block->axes, 0, "", texts) || block->intervals[0].count < 2)
        return;
    g_auto(GStrv) short_texts = block_texts(block, FALSE);
    g_string_truncate(out, begin);
    grids_write(out, block->axes, 0, "", short_texts);
    widest_write(out, block);
}

/* One line for a measure that is equal everywhere. A count of 0 does not prove that it is always 0. */
static void uniform_write(GString *out, const struct block *block, const char *path, const char *value)
{
    const char *unit = text_unit(block->unit, block->typical);
    const struct interval *first = &block->intervals[0];
    g_string_append_printf(out, "%-36s %s%s%s in all combinations", path, first->count == 0 ? "not measured" : value,
                           unit[0] != '\0' ? " " : "", unit);
    if (block->unit == MEASURE_COUNT && first->centre <= 0)
        g_string_append_printf(out, "; above 0 in less than %.2g %% of runs (95 %% confidence)",
                               statistics_clopper_pearson(0, first->count, 0.95).high * 100);
    g_string_append_c(out, '\n');
}

static char *block_text(const struct sweep *sweep, const GArray *axes, const char *path)
{
    guint count = sweep->experiments->len;
    g_autofree struct interval *intervals = g_new(struct interval, count);
    for (guint i = 0; i < count; i++)
        intervals[i] = estimate_interval(sweep->experiments->pdata[i], path);
    struct block block = {.axes = axes,
                          .intervals = intervals,
                          .count = count,
                          .unit = estimate_unit(sweep->experiments, path),
                          .typical = typical_value(intervals, count)};
    const char *unit = text_unit(block.unit, block.typical);
    g_auto(GStrv) texts = block_texts(&block, TRUE);
    GString *out = g_string_new(NULL);
    if (texts_are_equal(texts)) {
        uniform_write(out, &block, path, texts[0]);
    } else {
        g_string_append_printf(out, "%s%s%s\n", path, unit[0] != '\0' ? " in " : "", unit);
        block_write(out, &block);
    }
    return g_string_free(out, FALSE);
}

static void table_measures(const struct sweep *sweep)
{
    g_autoptr(GArray) axes = axes_new(sweep);
    guint lines = 0, shown = 0, count = g_strv_length(sweep->paths);
    gboolean after_grid = TRUE;
    for (; shown < count; shown++) {
        g_autofree char *block = block_text(sweep, axes, sweep->paths[shown]);
        guint before = lines;
        for (const char *at = block; *at != '\0'; at++)
            lines += *at == '\n';
        if (shown >= MAX(sweep->expected, 1) && lines > LINES_MAX)
            break;
        gboolean grid = lines - before > 1;
        printf("%s%s", grid || after_grid ? "\n" : "", block);
        after_grid = grid;
    }
    if (shown < count)
        printf("\n%u more measures are in result.json, and all measures of each run in runs.csv\n", count - shown);
}

/* ---- verdicts ---- */

/* "cluster.nodes = 3, network.latency = 1ms" */
static char *point_text(const struct sweep *sweep, const struct scenario *point)
{
    GString *text = g_string_new(NULL);
    if (sweep->variants->len > 1)
        g_string_append_printf(text, "variant = %s", scenario_variant(point));
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_string_append_printf(text, "%s%s = %s", text->len > 0 ? ", " : "", point->varied[i].path,
                               point->varied[i].value);
    return g_string_free(text, FALSE);
}

/* The command that runs one seed of this point. */
static char *point_command(const struct sweep *sweep, const struct scenario *point, guint64 seed)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (const char **set = sweep->request->input.sets; *set != NULL; set++)
        if (!g_str_has_prefix(*set, SCENARIO_VARY))
            g_ptr_array_add(sets, g_strdup(*set));
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_ptr_array_add(sets, g_strdup_printf("%s=%s", point->varied[i].path, point->varied[i].value));
    g_ptr_array_add(sets, NULL);
    struct request one = {.input = {.sets = (const char **)sets->pdata, .only = point->variant}};
    return request_command_line("run", &one, sweep->file, seed);
}

/* Why a point did not hold, and the seed that shows it. */
static char *reason_text(const struct experiment *experiment, const char *vacuous, guint64 *ret_seed)
{
    const struct run_result *telling = experiment_telling_run(experiment);
    *ret_seed = telling->seed;
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        if (result->verdict != EXPECTATION_FAILED)
            continue;
        if (result->expectation->over == EXPECT_EVERY_RUN)
            *ret_seed = result->seed;
        return g_strdup_printf("FAILED %s, got %s", result->expectation->text, result->actual);
    }
    if (run_violated(experiment, telling) != 0)
        return g_strdup_printf("VIOLATED promised property %s", run_broken_property(experiment, telling));
    return g_strdup_printf("VACUOUS %s", vacuous);
}

static void table_verdicts(const struct sweep *sweep)
{
    guint held = 0, shown = 0;
    g_autoptr(GString) others = g_string_new(NULL);
    for (guint i = 0; i < sweep->experiments->len; i++) {
        const struct experiment *experiment = sweep->experiments->pdata[i];
        g_autofree char *vacuous = NULL;
        if (experiment_status(experiment, &vacuous) == EXIT_HELD) {
            held++;
        } else if (shown++ < VERDICTS_MAX) {
            guint64 seed;
            g_autofree char *reason = reason_text(experiment, vacuous, &seed);
            g_autofree char *point = point_text(sweep, experiment->scenario);
            g_autofree char *command = point_command(sweep, experiment->scenario, seed);
            g_string_append_printf(others, "  %s\n    %s\n    %s\n", point, reason, command);
        }
    }
    printf("\nverdicts %u of %u combinations held\n%s", held, sweep->experiments->len, others->str);
    if (shown > VERDICTS_MAX)
        printf("  and %u more combinations; result.json lists them\n", shown - VERDICTS_MAX);
}

void sweep_table(const struct sweep *sweep)
{
    const struct experiment *first = sweep->experiments->pdata[0];
    guint seeds = first->results->len;
    printf("%s\n%u combinations, each with %u %s from %" G_GUINT64_FORMAT "\n", sweep->base->name,
           sweep->experiments->len, seeds, seeds == 1 ? "seed" : "seeds", sweep->seed);
    if (seeds < first->asked)
        printf("INTERRUPTED after %u of %" G_GUINT64_FORMAT " seeds: the results cover only these\n", seeds,
               first->asked);
    estimate_precision(sweep->experiments, sweep->request);
    g_autofree char *json = sweep_json(sweep, EXIT_HELD);
    conclusion_print(json);
    at_risk_print_all(sweep->experiments);
    if (seeds > 1) {
        printf("\n");
        estimate_legend(seeds < 6);
    }
    table_measures(sweep);
    table_verdicts(sweep);
    conclusion_print_evidence(json);
    g_autofree char *again = request_command_line(sweep->command, sweep->request, sweep->file, sweep->seed);
    printf("\nrepeat   %s\n", again);
}

/* ---- result.json ---- */

static void json_point(struct json *json, const struct sweep *sweep, const struct experiment *experiment)
{
    const struct scenario *point = experiment->scenario;
    g_autofree char *vacuous = NULL;
    int status = experiment_status(experiment, &vacuous);
    json_open(json, NULL, '{');
    json_string(json, "variant", scenario_variant(point));
    json_open(json, "values", '{');
    for (uint32_t i = 0; i < point->varied_count; i++)
        json_string(json, point->varied[i].path, point->varied[i].value); /* runs.csv has the numbers */
    json_close(json, '}');
    json_string(json, "verdict", status_verdict(status));
    json_string(json, "vacuous", vacuous);
    guint64 seed = 0;
    g_autofree char *reason = status == EXIT_VIOLATED ? reason_text(experiment, vacuous, &seed) : NULL;
    g_autofree char *failure = reason != NULL ? g_strdup_printf("%s (seed %" G_GUINT64_FORMAT ")", reason, seed) : NULL;
    json_string(json, "failure", failure);
    g_autofree char *evidence = evidence_text(point);
    json_string(json, "evidence", evidence);
    json_open(json, "measures", '{');
    for (char **path = sweep->paths; *path != NULL; path++) {
        struct interval interval = estimate_interval(experiment, *path);
        estimate_json(json, *path, &interval);
    }
    json_close(json, '}');
    json_close(json, '}');
}

char *sweep_json(const struct sweep *sweep, int status)
{
    const struct experiment *first = sweep->experiments->pdata[0];
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "scenario", sweep->base->name);
    json_unsigned(&json, "seed", sweep->seed);
    json_unsigned(&json, "runs", first->results->len); /* of each combination */
    json_unsigned(&json, "asked", first->asked);
    json_string(&json, "verdict", status_verdict(status));
    json_number(&json, "confidence", 0.95);
    json_open(&json, "points", '[');
    for (guint i = 0; i < sweep->experiments->len; i++)
        json_point(&json, sweep, sweep->experiments->pdata[i]);
    json_close(&json, ']');
    json_close(&json, '}');
    return g_string_free(json.text, FALSE);
}
