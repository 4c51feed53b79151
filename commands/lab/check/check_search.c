/* Runs the search of a check with its time limit, shows its progress, and prints each round for --verbose. */
#include "analysis/report/report.h"
#include "commands/lab/check/check.h"
#include "commands/lab/replay/replay.h"
#include "sim/scenario/load.h"

/* The context of the callbacks of a check. */
struct searching {
    struct checked *checked;
    const struct search_wishes *wishes;
    struct progress progress;
    bool printed; /* the title and a line */
};

static void check_progress(void *context, uint64_t states, uint64_t transitions, uint64_t frontier, uint32_t depth)
{
    struct searching *searching = context;
    g_autofree char *text =
        g_strdup_printf("%.2f million states, %.2f million transitions, depth %u, %.2f million to go",
                        (double)states / 1e6, (double)transitions / 1e6, depth, (double)frontier / 1e6);
    progress_show(&searching->progress, states, 0, text);
}

static void check_symbolic_progress(void *context, uint64_t states, uint64_t bytes)
{
    struct searching *searching = context;
    g_autofree char *text = g_strdup_printf("searching every order: at least %.2f million states, %.0f MB",
                                            (double)states / 1e6, (double)bytes / 1e6);
    progress_show(&searching->progress, states, 0, text);
}

static void check_walk_progress(void *context, uint64_t walks)
{
    struct searching *searching = context;
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT " random walks", (guint64)walks);
    progress_show(&searching->progress, walks, 0, text);
}

static bool has_enough_rounds(const struct searching *searching)
{
    const struct search_wishes *wishes = searching->wishes;
    const struct check_result *result = &searching->checked->result;
    if (!wishes->only_rounds || result->round_count == 0)
        return false;
    const struct check_round *last = &result->rounds[result->round_count - 1];
    return !last->slow_disks && last->faults >= wishes->faults && last->reorderings >= wishes->reorderings;
}

/* Fixed bounds have no time limit. */
static const char *check_stop(void *context)
{
    const struct searching *searching = context;
    const struct scenario_check *bounds = &searching->checked->scenario->check;
    gint64 elapsed_us = g_get_monotonic_time() - searching->checked->began_us;
    if (cli_interrupted())
        return "interruption";
    if (properties_any(searching->checked->broken_before))
        return "a breach before the start";
    if (has_enough_rounds(searching))
        return "enough rounds";
    return check_has_rounds(bounds) && elapsed_us >= bounds->for_ns / 1000 ? "time" : NULL;
}

static double checked_elapsed(const struct checked *checked)
{
    return (double)(g_get_monotonic_time() - checked->began_us) / 1e6;
}

static double check_time_used(void *context)
{
    const struct checked *checked = ((const struct searching *)context)->checked;
    return checked_elapsed(checked) / ((double)checked->scenario->check.for_ns / 1e9);
}

static bool check_rounds_suffice(void *context)
{
    g_autoptr(GArray) judged = checked_judgements(((const struct searching *)context)->checked);
    return judgements_untested(judged) == NULL;
}

/* The labels of the lines that a check with --verbose prints while it runs. */
static const char *const round_labels[] = {"covered", NULL}, *const trace_labels[] = {"allowed", NULL};

static bool block_is_one_of(const struct page_block *block, const char *const *labels)
{
    return block->label != NULL && g_strv_contains(labels, block->label);
}

bool block_precedes_verdict(const struct page_block *block)
{
    return block_is_one_of(block, round_labels) || block_is_one_of(block, trace_labels);
}

/* Prints the last line with one of these labels in the report of the result so far. */
static void news_print(struct searching *searching, const char *const *labels)
{
    if (!searching->wishes->prints_rounds)
        return;
    g_autofree char *json = checked_json(searching->checked, FALSE);
    struct report *whole = report_of_json(json, (struct page_wishes){0}), *news = report_new();
    for (guint i = whole->blocks->len; i-- > 0 && news->blocks->len == 0;) {
        const struct page_block *block = whole->blocks->pdata[i];
        if (block_is_one_of(block, labels))
            report_labelled(news, BLOCK_TEXT, block->label, "%s (%.1f s)", block->text,
                            checked_elapsed(searching->checked));
    }
    if (!searching->printed) {
        news->title = g_steal_pointer(&whole->title);
        news->origin = g_steal_pointer(&whole->origin);
        news->stamp = g_steal_pointer(&whole->stamp);
        news->verbose = true;
    }
    searching->printed = true;
    progress_end(&searching->progress);
    report_print(news);
    report_free(whole);
}

static void check_covered(void *context, G_GNUC_UNUSED const struct check_round *round)
{
    news_print(context, round_labels);
}

static void check_found(void *context, const struct check_trace *trace)
{
    if (!trace->stops) /* otherwise the verdict follows at once */
        news_print(context, trace_labels);
}

void checked_search(struct checked *checked, const struct search_wishes *wishes)
{
    struct searching searching = {.checked = checked, .wishes = wishes};
    progress_begin(&searching.progress, wishes->quiet);
    checked->has_memory_budget = wishes->memory_bytes != 0;
    struct check_options check = {
        .start = checked->start,
        .jobs = wishes->jobs != 0 ? wishes->jobs : g_get_num_processors(),
        .memory_max_bytes = wishes->memory_bytes != 0 ? wishes->memory_bytes : check_memory_default(),
        .expected = checked->expected,
        .expected_without_faults = properties_without_faults(checked->scenario),
        .random_walks = !wishes->only_rounds,
        .symbolic = wishes->only_rounds ? SYMBOLIC_NEVER : SYMBOLIC_LAST,
        .progress = check_progress,
        .symbolic_progress = check_symbolic_progress,
        .walk_progress = check_walk_progress,
        .time_used = check_time_used,
        .rounds_suffice = check_rounds_suffice,
        .stop = check_stop,
        .covered = check_covered,
        .found = check_found,
        .context = &searching,
    };
    checked->began_us = g_get_monotonic_time();
    checked->running = true;
    check_run(checked->shape, &check, &checked->result);
    checked->running = false;
    checked->seconds = checked_elapsed(checked);
    checked->began_us = g_get_monotonic_time();
    if (!wishes->only_rounds)
        own_faults_prefer(checked, check);
    progress_end(&searching.progress);
}

uint32_t checked_faults_covered(const struct checked *checked)
{
    uint32_t most = checked->result.verdict == CHECK_COMPLETE ? checked->scenario->check.faults : 0;
    for (uint32_t i = 0; i < checked->result.round_count; i++)
        most = MAX(most, checked->result.rounds[i].faults);
    return most;
}

struct checked *checked_new(struct scenario *scenario)
{
    struct checked *checked = g_new0(struct checked, 1);
    bounds_fit(&scenario);
    checked->scenario = scenario;
    checked->shape = shape_new(scenario, SHAPE_CHECK);
    checked->expected = properties_expected(scenario);
    return checked;
}

void checked_free(struct checked *checked)
{
    if (checked == NULL)
        return;
    check_result_clear(&checked->result);
    g_free(checked->sample.repro);
    if (checked->start != NULL)
        world_snapshot_free(checked->start);
    shape_free((struct world_shape *)(guintptr)checked->shape);
    scenario_free((struct scenario *)(guintptr)checked->scenario);
    g_free(checked);
}

char *checked_obstacle(const struct checked *checked)
{
    const struct world_shape *shape = checked->shape;
    if (check_unsupported(shape) != NULL)
        return g_strdup_printf("the model checker does not support %s. Remove it, or use 'crashq hunt'",
                               check_unsupported(shape));
    if (scenario_is_in_memory(checked->scenario))
        return g_strdup("a check cannot lose the replicas of a queue in memory. Use 'crashq hunt'");
    if (!shape_can_be_checked(shape))
        return g_strdup_printf("too large to check: %u nodes, %u queues, %u clients. Reduce them, for example to 3, 1 "
                               "and 2",
                               shape->node_count, checked->scenario->queue_count, shape->client_count);
    return NULL;
}
