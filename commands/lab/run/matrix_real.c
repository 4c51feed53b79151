/* Prepares a table of failures for a real broker: chooses the profile, skips the cells that the broker cannot run, and
 * predicts the cost. */
#include "analysis/text/amounts.h"
#include "commands/lab/run/internal.h"
#include "commands/study/admission/admission.h"
#include "sim/scenario/derived/offered_load.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"

/* ---- the profile ---- */

/* The profile of its broker's version. NULL: it is simulated, or keeps its own. Only the file's can be replaced. */
static const struct profile *profile_wanted(const struct scenario *variant, bool replaces)
{
    const struct tree_node *written = tree_get(variant->tree, "profile");
    if (!scenario_is_real(variant) || (written != NULL && (!replaces || written->at.source > 0)))
        return NULL;
    const struct real_broker *broker = real_engine.find(&variant->broker);
    return profile_of_version(broker->title, broker->version);
}

/* Free only the list. */
static GPtrArray *selected_variants(const GPtrArray *scenarios, const char *only)
{
    const struct scenario *base = scenarios->pdata[0];
    bool takes_all = only == NULL || candidates_listed(base->source) != NULL;
    g_auto(GStrv) names = g_strsplit_set(takes_all ? "" : only, ", ", -1);
    GPtrArray *variants = g_ptr_array_new();
    for (guint i = takes_all && scenarios->len > 1 ? 1 : 0; i < scenarios->len; i++)
        if (takes_all || g_strv_contains((const char **)names, scenario_variant(scenarios->pdata[i])))
            g_ptr_array_add(variants, scenarios->pdata[i]);
    return variants;
}

static int variants_find_brokers(const GPtrArray *variants)
{
    int status = EXIT_HELD;
    for (guint i = 0; i < variants->len && status == EXIT_HELD; i++)
        status = real_brokers_find(variants->pdata[i]);
    return status;
}

static bool files_can_be_read_again(const GPtrArray *files)
{
    for (guint i = 0; i < files->len; i++)
        if (!g_file_test(files->pdata[i], G_FILE_TEST_IS_REGULAR) && !g_file_test(files->pdata[i], G_FILE_TEST_IS_DIR))
            return false;
    return true;
}

int real_profiles_choose(const GPtrArray *scenarios, const struct input_options *input, GPtrArray *sets)
{
    bool generates = input->replication != NULL || input->faults != NULL;
    if (!generates && !(sweep_is_matrix(scenarios->pdata[0]) && files_can_be_read_again(input->files)))
        return EXIT_HELD; /* real_prepare() adds a missing profile */
    g_autoptr(GPtrArray) variants = selected_variants(scenarios, input->only);
    int status = variants_find_brokers(variants);
    if (status != EXIT_HELD)
        return status;
    bool is_shared = true;
    for (guint i = 1; i < variants->len; i++)
        is_shared &= profile_wanted(variants->pdata[i], generates) == profile_wanted(variants->pdata[0], generates);
    for (guint i = 0; i < variants->len && !(is_shared && sets->len > 0); i++) {
        const struct scenario *variant = variants->pdata[i];
        const struct profile *wanted = profile_wanted(variant, generates);
        if (wanted == NULL || wanted == variant->profile)
            continue;
        if (variant->profile != NULL)
            cli_say(stderr, "%s: note: the real broker's 'profile: %s' replaces '%s'\n", variant->file, wanted->name,
                    variant->profile->name);
        g_ptr_array_add(sets, is_shared || variant->variant == NULL
                                  ? g_strconcat("profile=", wanted->name, NULL)
                                  : g_strdup_printf("variants.%s.profile=%s", variant->variant, wanted->name));
    }
    if (sets->len == 0 || files_can_be_read_again(input->files))
        return EXIT_HELD;
    cli_say(stderr, "crashq: a scenario from a pipe must have the real broker's profile: add --set %s\n",
            (const char *)sets->pdata[0]);
    return EXIT_USAGE;
}

/* ---- the cells ---- */

/* The first reason why the broker cannot run this cell, or NULL. */
static char *cell_obstacle(const struct scenario *point)
{
    if (!scenario_is_real(point))
        return NULL;
    struct world_shape *shape = shape_new(point, SHAPE_RUN);
    g_autoptr(GPtrArray) lines =
        real_engine.refusals(shape, point->broker.name, real_engine.find(&point->broker)->version);
    shape_free(shape);
    return lines->len > 0 ? g_strdup(lines->pdata[0]) : NULL;
}

static bool can_run_a_failure(const struct scenario *variant)
{
    for (uint32_t i = 0; i < variant->point_count; i++) {
        g_autofree char *obstacle = cell_obstacle(variant->points[i]);
        if (obstacle == NULL && variant->points[i]->fault_count > 0)
            return true;
    }
    return false;
}

static void variant_skip_cells(struct scenario *variant)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < variant->point_count; i++) {
        struct scenario *point = g_steal_pointer(&variant->points[i]);
        g_autofree char *obstacle = cell_obstacle(point);
        if (obstacle == NULL) {
            variant->points[kept++] = point;
            continue;
        }
        if (variant->skipped == NULL)
            variant->skipped = tree_collection(TREE_MAP, (struct place){0});
        tree_put(variant->skipped, point_fault_set(point), tree_text(obstacle, (struct place){0}));
        scenario_free(point);
    }
    variant->point_count = kept;
}

int real_cells_skip(const GPtrArray *variants)
{
    int status = variants_find_brokers(variants);
    bool any_can_run = false;
    for (guint i = 0; status == EXIT_HELD && i < variants->len; i++)
        any_can_run |= can_run_a_failure(variants->pdata[i]);
    for (guint i = 0; any_can_run && i < variants->len; i++) {
        struct scenario *variant = variants->pdata[i];
        if (variant->variant != NULL || can_run_a_failure(variant)) /* without its points, `base` would be no table */
            variant_skip_cells(variant);
    }
    return status;
}

bool real_cells_all_failed(const GPtrArray *experiments)
{
    for (guint i = 0; i < experiments->len; i++) {
        const GPtrArray *results = ((const struct experiment *)experiments->pdata[i])->results;
        for (guint at = 0; at < results->len; at++)
            if (((const struct run_result *)results->pdata[at])->totals.simulated_ns > 0)
                return false;
    }
    return true;
}

/* ---- the cost ---- */

/* CPU seconds for each node, from runs of a small system on the Xeon in docs/reference/speed.md. */
static const struct {
    const char *broker;
    double boot, per_second, per_message;
} node_costs[] = {{"nats", 0.5, 0.002, 0.0008}, {"rabbitmq", 4, 0.03, 0.001}, {"kafka", 8, 0.08, 0.002}};

static double run_cpu_seconds(const struct scenario *point)
{
    double seconds = in_seconds(point->duration_ns);
    double messages = (double)point->duration_ns * offered_rate(point, (struct load_period){0, point->duration_ns});
    for (size_t i = 0; i < G_N_ELEMENTS(node_costs); i++)
        if (g_str_equal(node_costs[i].broker, point->broker.name))
            return point->node_count *
                   (node_costs[i].boot + node_costs[i].per_second * seconds + node_costs[i].per_message * messages);
    return 0;
}

void real_cost_say(const GPtrArray *points, const struct request *request)
{
    guint cells = 0;
    double seconds = 0;
    for (guint i = 0; i < points->len; i++)
        if (scenario_is_real(points->pdata[i])) {
            cells++;
            seconds += (double)request->seeds.runs * run_cpu_seconds(points->pdata[i]);
        }
    g_autofree char *time = rounded_words(MEASURE_SECONDS, seconds);
    if (cells > 0 && !request->output.quiet)
        cli_say(stderr,
                "crashq: %u real cell%s with %" G_GUINT64_FORMAT " run%s each will take about %s of CPU time. To make "
                "it cheaper, name fewer failures in --faults\n",
                cells, plural_ending(cells), request->seeds.runs, plural_ending((double)request->seeds.runs), time);
}
