/* Writes the gnuplot data for the figure `failover` of `crashq plot`. It shows the outages after each fault, and the
 * phases of each change of the leader. An episode is a group of injected faults whose outages overlap. */
#include <math.h>

#include "analysis/figure/kinds/lanes.h"
#include "analysis/measures/measures.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/yaml/path_patterns.h"

enum { FAILOVERS_MAX = 50 }; /* the rows that fit on a page */

static const struct {
    const char *field, *words;
} phases[] = {
    {"detected", "detected"}, {"elected", "new leader"}, {"first_confirm", "first confirm"}, {"recovery", "in sync"}};

/* An outage begins with the first request that waits, which can be on its way this long before the fault. */
#define OUTAGE_LEAD_S 0.1

/* Injected faults whose outages overlap, so that no outage belongs to only one of them. */
struct episode {
    double at, next; /* when this episode and the next episode begin */
    double origin;   /* the time 0 of its row. NAN: it lacks the chosen fault */
    char *names;     /* "stall + crash" */
    double longest[G_N_ELEMENTS(sides)];
    bool censored[G_N_ELEMENTS(sides)]; /* one of the outages is a bound */
    guint count;                        /* of outages of publishing */
};

struct failover_row {
    const char *variant, *remark; /* the remark stands in place of the phases */
    GArray *injections;           /* struct bar: the first one of each fault, in the time of the row */
    struct episode episode;
};

struct failovers {
    struct drawing *drawing;
    struct lanes lanes;
    GArray *rows;
    GPtrArray *unreached; /* "in sync (async)" */
    GPtrArray *crowded;   /* the variants with more outages than a result lists */
    GString *bars;        /* for gnuplot */
    struct axis axis;
    bool repeated; /* a row stands for several episodes */
    bool confirms; /* the present variant asks for them */
};

/* A phase that was cut short has its lower bound. `shift` is the time of the fault in its row. NAN: it has no row. */
static void phases_write(struct failovers *failovers, struct json_object *failover, double shift)
{
    struct drawing *drawing = failovers->drawing;
    g_autoptr(GString) bounded = g_string_new(NULL);
    guint bits = 0;
    script_number(drawing->script, shift);
    for (size_t phase = 0; phase < G_N_ELEMENTS(phases); phase++) {
        bool exists = failovers->confirms || !g_str_equal(phases[phase].field, "first_confirm");
        struct value_range range = field_range(field(exists ? field(failover, "bounds") : NULL, phases[phase].field));
        double seconds = range.censored != 0 ? range.at_least : field_number(failover, phases[phase].field);
        g_autofree char *where = g_strdup_printf("%s (%s)", figure_label(drawing, phases[phase].words),
                                                 figure_label(drawing, failovers->lanes.variant));
        table_number(drawing, seconds);
        axis_value(&failovers->axis, shift + seconds);
        if (exists && isnan(seconds) && !isnan(shift))
            text_index(failovers->unreached, where);
        if (range.censored != 0)
            g_string_append_printf(bounded, "%s%s", bits != 0 ? " " : "", phases[phase].field);
        bits |= (guint)(range.censored != 0) << phase;
    }
    table_position(drawing, bits);
    table_text(drawing, bounded->str);
    drawing->bounded = drawing->bounded || (bits != 0 && !isnan(shift));
}

/* Whether a queue got another leader in a run. A result that does not tell counts as if one did. */
static bool leader_changed(const struct result_variant *variant, guint64 seed)
{
    g_autoptr(GList) paths = g_hash_table_get_keys(variant->measures);
    double changes = NAN;
    for (const GList *path = paths; path != NULL; path = path->next)
        if (path_matches(path->data, "queues.*.leader_changes"))
            changes = fmax(changes, run_measure(variant, path->data, seed));
    return changes != 0;
}

static bool episode_has(const struct episode *episode, const struct bar *bar)
{
    if (bar->lane == 0)
        return bar->begin >= episode->at && bar->begin < episode->next;
    return bar->end > episode->at && fmin(bar->begin + OUTAGE_LEAD_S, bar->end) <= episode->next;
}

/* The first injection after `at` that comes neither right after another one, nor during an outage. The bars are
 * sorted. */
static double episode_next(const struct lanes *lanes, double at)
{
    for (guint i = 0; i < lanes->bars->len; i++) {
        const struct bar *injection = bar_at(lanes, i);
        if (injection->lane != 0 || injection->begin <= at)
            continue;
        bool joins = injection->begin <= at + 2 * OUTAGE_LEAD_S;
        for (guint k = 0; k < i && !joins && isfinite(at); k++)
            joins = bar_at(lanes, k)->lane != 0 && bar_at(lanes, k)->begin + OUTAGE_LEAD_S < injection->begin &&
                    bar_at(lanes, k)->end > injection->begin;
        if (!joins)
            return injection->begin;
        at = injection->begin;
    }
    return INFINITY;
}

/* The caller frees its names. */
static struct episode episode_at(const struct lanes *lanes, double at, const char *chosen)
{
    struct episode episode = {.at = at, .next = episode_next(lanes, at), .origin = chosen == NULL ? at : NAN};
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < lanes->bars->len; i++) {
        const struct bar *bar = bar_at(lanes, i);
        if (!episode_has(&episode, bar))
            continue;
        if (bar->lane == 0) {
            text_index(names, bar->cause);
            episode.origin = fmin(episode.origin, g_strcmp0(bar->cause, chosen) == 0 ? bar->begin : NAN);
            continue;
        }
        episode.longest[bar->lane - 1] = fmax(episode.longest[bar->lane - 1], bar->end - bar->begin);
        episode.censored[bar->lane - 1] |= bar->censored;
        episode.count += bar->lane == 1;
    }
    g_ptr_array_add(names, NULL);
    episode.names = g_strjoinv(" + ", (char **)names->pdata);
    return episode;
}

static guint lane_count(const struct lanes *lanes, guint lane)
{
    guint count = 0;
    for (guint i = 0; i < lanes->bars->len; i++)
        count += bar_at(lanes, i)->lane == lane;
    return count;
}

/* A result counts the elections of a whole run, so only an episode with all of its outages can claim them. */
static const char *no_failover_words(const struct lanes *lanes, const struct result_variant *variant,
                                     const struct episode *episode)
{
    if (episode->censored[0])
        return "none within the run";
    bool elected = run_measure(variant, "elections.held", lanes->run.seed) > 0;
    bool alone = episode->count > 0 && episode->count == lane_count(lanes, 1);
    return elected && alone && !leader_changed(variant, lanes->run.seed) ? "old leader re-elected" : "none";
}

/* The object with the optional list `failover`. */
static struct json_object *run_object(const struct result_variant *variant, const struct shown_run *run)
{
    return run->entry != NULL ? run->entry : variant->result;
}

/* `failover` is NULL for an episode without one. `drawn`: the last row shows this episode. */
static void failover_write(struct failovers *failovers, const struct episode *episode, struct json_object *failover,
                           bool drawn)
{
    struct drawing *drawing = failovers->drawing;
    double at = field_number(failover, "at");
    table_text(drawing, failovers->lanes.variant);
    table_text(drawing, failover != NULL ? field_text(failover, "fault") : episode->names);
    table_position(drawing, failovers->rows->len);
    table_number(drawing, failover != NULL ? at : episode->at);
    phases_write(failovers, failover, drawn ? at - episode->origin : NAN);
    for (guint side = 0; side < G_N_ELEMENTS(sides); side++)
        table_number(drawing, episode->longest[side]);
    table_text(drawing, episode->names);
    table_row_end(drawing);
}

static struct failover_row *row_add(struct failovers *failovers, const char *variant, const char *remark)
{
    struct failover_row row = {variant, remark, g_array_new(FALSE, FALSE, sizeof(struct bar)), {.at = NAN}};
    g_array_append_val(failovers->rows, row);
    return &g_array_index(failovers->rows, struct failover_row, failovers->rows->len - 1);
}

static void row_clear(void *row)
{
    g_array_unref(((struct failover_row *)row)->injections);
}

static void row_fill(struct failovers *failovers, struct failover_row *row, const struct episode *episode)
{
    g_autoptr(GPtrArray) named = g_ptr_array_new_with_free_func(g_free);
    row->episode = *episode;
    for (guint i = 0; i < failovers->lanes.bars->len; i++) {
        struct bar bar = *bar_at(&failovers->lanes, i);
        if (!episode_has(episode, &bar))
            continue;
        bar.end = (bar.lane == 0 ? bar.begin : bar.end) - episode->origin;
        bar.begin -= episode->origin;
        if (bar.lane == 0 && text_index(named, bar.cause) == row->injections->len)
            g_array_append_val(row->injections, bar);
        g_string_append_printf(failovers->bars, "%u %u %d ", failovers->rows->len, bar.lane, bar.censored);
        script_number(failovers->bars, bar.begin);
        script_number(failovers->bars, bar.end);
        g_string_append_c(failovers->bars, '\n');
        axis_value(&failovers->axis, bar.lane != 0 || bar.begin != 0 ? bar.begin : NAN);
        axis_value(&failovers->axis, bar.lane != 0 ? bar.end : NAN);
        failovers->drawing->bounded = failovers->drawing->bounded || bar.censored;
    }
}

/* Of the episodes with the same faults, only the first one with the longest outage has a row. */
static bool episode_is_drawn(const GArray *episodes, guint index)
{
    const struct episode *all = (const struct episode *)(void *)episodes->data;
    for (guint i = 0; i < episodes->len; i++) {
        double lead = fmax(all[i].longest[0], all[i].longest[1]) - fmax(all[index].longest[0], all[index].longest[1]);
        if ((lead > 0 || (lead == 0 && i < index)) && g_str_equal(all[i].names, all[index].names))
            return false;
    }
    return true;
}

static void episode_write(struct failovers *failovers, const struct result_variant *variant,
                          const struct episode *episode, bool drawn)
{
    struct json_object *failover, *run = run_object(variant, &failovers->lanes.run);
    struct failover_row *row = drawn ? row_add(failovers, variant->label, "") : NULL;
    bool any = false;
    for (guint i = 0; (failover = field_item(run, "failover", i)) != NULL; i++)
        if (episode_has(episode, &(struct bar){.begin = field_number(failover, "at")})) {
            failover_write(failovers, episode, failover, drawn);
            any = true;
        }
    if (!any)
        failover_write(failovers, episode, NULL, drawn);
    failovers->repeated = failovers->repeated || !drawn;
    if (drawn)
        row_fill(failovers, row, episode);
    if (drawn && !any)
        row->remark = field(run, "failover") == NULL ? "not stored for this seed"
                                                     : no_failover_words(&failovers->lanes, variant, episode);
}

static int bar_compare(const void *one, const void *other)
{
    double lead = ((const struct bar *)one)->begin - ((const struct bar *)other)->begin;
    return (lead > 0) - (lead < 0);
}

/* A variant without a fault has a row that says so. */
static void variant_write(struct failovers *failovers, const struct result_variant *variant)
{
    struct lanes *lanes = &failovers->lanes;
    g_autoptr(GArray) episodes = g_array_new(FALSE, FALSE, sizeof(struct episode));
    struct json_object *failover;
    for (guint i = 0; (failover = field_item(run_object(variant, &lanes->run), "failover", i)) != NULL; i++)
        lane_bar(lanes, 0, field_text(failover, "fault"), field_number(failover, "at"), NAN);
    g_array_sort(lanes->bars, bar_compare);
    for (double at = episode_next(lanes, -INFINITY); isfinite(at); at = episode_next(lanes, at)) {
        struct episode episode = episode_at(lanes, at, failovers->drawing->fault);
        if (isnan(episode.origin))
            g_free(episode.names);
        else
            g_array_append_val(episodes, episode);
    }
    for (guint i = 0; i < episodes->len; i++)
        episode_write(failovers, variant, &g_array_index(episodes, struct episode, i), episode_is_drawn(episodes, i));
    for (guint i = 0; i < episodes->len; i++)
        g_free(g_array_index(episodes, struct episode, i).names);
    if (episodes->len == 0)
        row_add(failovers, variant->label, failovers->drawing->fault != NULL ? "not this fault" : "no fault");
    if (MAX(lane_count(lanes, 1), lane_count(lanes, 2)) == OUTAGES_LISTED)
        g_ptr_array_add(failovers->crowded, variant->label);
}

/* A time in the unit that the user's label gives to the axis, if any. The caller frees the text. */
static char *time_words(const struct axis *axis, const char *lead, double seconds)
{
    struct unit_scale scale = unit_scale_of(MEASURE_SECONDS, axis->factor > 0 ? 2 / axis->factor : 1);
    g_autofree char *words = axis->factor > 0 ? value_words(MEASURE_NUMBER, seconds * scale.factor)
                             : *lead != '\0'  ? value_words(MEASURE_SECONDS, seconds)
                                              : rounded_words(MEASURE_SECONDS, seconds);
    return g_strconcat(lead, words, axis->factor > 0 ? " " : NULL, scale.name, NULL);
}

/* "stall + crash at 1.2 s". The caller frees the text. */
static char *injections_text(const struct failovers *failovers, const GArray *injections)
{
    GString *words = g_string_new(NULL);
    for (guint i = 0; i < injections->len; i++) {
        const struct bar *injection = &g_array_index(injections, struct bar, i);
        g_autofree char *time = time_words(&failovers->axis, " at ", injection->begin);
        g_string_append_printf(words, "%s%s%s", i > 0 ? " + " : "", figure_label(failovers->drawing, injection->cause),
                               injections->len > 1 ? time : "");
    }
    return g_string_free(words, FALSE);
}

/* Faults that all rows share are named once, above them. `named`: there are several variants. */
static void rows_script(struct failovers *failovers, bool named)
{
    const struct failover_row *rows = (const struct failover_row *)(void *)failovers->rows->data;
    g_autoptr(GPtrArray) faults = g_ptr_array_new_with_free_func(g_free), remarks = g_ptr_array_new();
    g_autoptr(GPtrArray) heads = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) lengths = g_ptr_array_new_with_free_func(g_free);
    bool shared = named;
    for (guint i = 0; i < failovers->rows->len; i++) {
        g_ptr_array_add(faults, injections_text(failovers, rows[i].injections));
        shared = shared && g_str_equal(faults->pdata[i], faults->pdata[0]);
    }
    for (guint i = 0; i < failovers->rows->len; i++) {
        const char *own = shared ? "" : faults->pdata[i];
        g_ptr_array_add(heads, g_strconcat(named ? rows[i].variant : "", named && *own != '\0' ? ": " : "", own, NULL));
        g_ptr_array_add(remarks, (char *)(guintptr)rows[i].remark);
        for (guint side = 0; side < G_N_ELEMENTS(sides); side++)
            g_ptr_array_add(lengths, isnan(rows[i].episode.at)
                                         ? g_strdup("")
                                         : time_words(&failovers->axis, rows[i].episode.censored[side] ? "≥ " : "",
                                                      rows[i].episode.longest[side]));
    }
    script_string(g_string_append(failovers->drawing->script, "heading = "), shared ? faults->pdata[0] : "");
    script_names(failovers->drawing, "row", heads);
    script_names(failovers->drawing, "remark", remarks);
    script_names(&(struct drawing){.script = failovers->drawing->script}, "length", lengths); /* without labels */
}

static void failovers_script(struct failovers *failovers, bool named)
{
    struct drawing *drawing = failovers->drawing;
    g_autoptr(GPtrArray) entries = g_ptr_array_new_with_free_func(g_free), titles = g_ptr_array_new();
    bool joined = false;
    for (guint i = 0; i < failovers->rows->len && drawing->fault == NULL; i++)
        joined = joined || g_array_index(failovers->rows, struct failover_row, i).injections->len > 1;
    for (size_t phase = 0; phase < G_N_ELEMENTS(phases); phase++)
        text_index(entries, phases[phase].words);
    text_index(entries, "fault");
    text_index(entries, "outage");
    for (const char *const *title = (const char *[]){"publishing", "delivery", "failover", NULL}; *title; title++)
        g_ptr_array_add(titles, (char *)(guintptr)*title);
    script_names(drawing, "entry", entries);
    script_names(drawing, "lane", titles);
    g_string_append_printf(drawing->script, "$bars << END_OF_DATA\n0 -1 0 0 0\n%sEND_OF_DATA\n", failovers->bars->str);
    axis_value(&failovers->axis, 0);
    failovers->axis.smallest = 0; /* linear, so that the lengths of bars can be compared */
    failovers->axis.arrows[1] = drawing->bounded;
    const char *words = figure_label(drawing, joined ? "time since the first fault" : "time since the fault");
    script_take(drawing->script, "x_text", axis_title(drawing, 'x', words, &failovers->axis));
    script_axis(g_string_append(drawing->script, "axis = "), 'x', &failovers->axis);
    rows_script(failovers, named);
    g_autofree char *list = names_words(failovers->unreached, 4), *crowded = figure_list(drawing, failovers->crowded);
    if (failovers->repeated)
        figure_note(drawing, "For a repeated fault, a row shows the occurrence with the longest outage.");
    if (failovers->unreached->len > 0)
        figure_note(drawing, "Not reached before the run ended: %s.", list);
    if (failovers->crowded->len > 0)
        figure_note(drawing, "With %s, only the %d longest outages are stored.", crowded, OUTAGES_LISTED);
    figure_method(drawing,
                  "Bars show the outages after a fault, with the length of the longest one, and marks show the "
                  "end of each phase of a failover.");
}

/* A comparison stores the events of only one seed for all variants, which need not be a typical one. */
static void untypical_note(struct drawing *drawing, const struct results *results, const struct shown_run *runs)
{
    const char *path = score_rows[SCORE_PUBLISH_OUTAGE].path;
    g_autoptr(GPtrArray) means = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->variants->len && drawing->fault == NULL; i++) {
        const struct result_variant *variant = variant_at(results, i);
        struct interval all = result_interval(variant, path);
        g_autofree char *mean = rounded_words(MEASURE_SECONDS, all.centre);
        if (all.range.censored == 0 && fabs(run_measure(variant, path, runs[i].seed) - all.centre) > all.centre / 3)
            g_ptr_array_add(means, g_strconcat(mean, results->variants->len > 1 ? " with " : NULL,
                                               figure_label(drawing, variant->label), NULL));
    }
    g_autofree char *list = names_words(means, 4);
    if (means->len > 0)
        figure_note(drawing, "Over all runs, the longest publishing outage averages %s.", list);
}

int figure_failover(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) unreached = g_ptr_array_new_with_free_func(g_free), crowded = g_ptr_array_new();
    g_autoptr(GPtrArray) causes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) bars = g_array_new(FALSE, FALSE, sizeof(struct bar));
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(struct failover_row));
    g_autoptr(GString) drawn = g_string_new(NULL);
    g_autofree struct shown_run *runs = g_new0(struct shown_run, results->variants->len + 1);
    struct failovers failovers = {.drawing = drawing,
                                  .lanes = {.drawing = drawing, .bars = bars, .causes = causes},
                                  .rows = rows,
                                  .unreached = unreached,
                                  .crowded = crowded,
                                  .bars = drawn,
                                  .axis = {.unit = MEASURE_SECONDS, .ticks = 6}};
    g_array_set_clear_func(rows, row_clear);
    table_begin(
        drawing, "failovers",
        "variant,fault,at,detected,elected,first_confirm,recovery,bounds,publish_outage,delivery_outage,faults");
    for (guint i = 0; i < results->variants->len; i++) {
        failovers.lanes.variant = variant_at(results, i)->name;
        failovers.lanes.run = shown_run_of(results, variant_at(results, i));
        int status = lanes_read(&failovers.lanes, variant_at(results, i));
        if (status != EXIT_HELD)
            return status;
        runs[i] = failovers.lanes.run;
        failovers.confirms = !run_lacks_confirms(variant_at(results, i), runs[i].seed);
        variant_write(&failovers, variant_at(results, i));
    }
    table_end(drawing);
    if (!failovers.axis.values) {
        figure_refuse(drawing,
                      "the results have no failover, and no outage after a fault%s%s, in the runs that this kind "
                      "shows. --kind timeline shows their faults",
                      drawing->fault != NULL ? " named " : "", drawing->fault != NULL ? drawing->fault : "");
        return EXIT_USAGE;
    }
    failovers_script(&failovers, results->variants->len > 1);
    shown_runs_report(drawing, results, runs);
    untypical_note(drawing, results, runs);
    return rows_check(drawing, rows->len, FAILOVERS_MAX);
}
