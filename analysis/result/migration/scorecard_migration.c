/* Derives the table of loss, availability and latency (the scorecard) in memory for an older result, of format 3 or
 * lower, which stores none. The missing measures follow from the stored ones of each run. Where these do not determine
 * a value, it becomes a range. */
#include "analysis/result/migration/migration.h"

#include <math.h>

#include <json-c/json.h>

#include "analysis/result/scorecard/scorecard.h"
#include "analysis/result/stored_rows.h"
#include "analysis/text/severity.h"

struct old_run {
    struct result_variant *variant;
    guint64 seed;
};

static int seed_compare(const void *a, const void *b)
{
    const struct run_value *one = a, *other = b;
    return one->seed < other->seed ? -1 : one->seed > other->seed;
}

static void seeds_sort(G_GNUC_UNUSED gpointer path, gpointer list, G_GNUC_UNUSED gpointer unused)
{
    g_array_sort(list, seed_compare);
}

static double old_value(const void *source, const char *path)
{
    const struct old_run *run = source;
    GArray *list = g_hash_table_lookup(run->variant->measures, path);
    guint at;
    return list != NULL && g_array_binary_search(list, &(struct run_value){.seed = run->seed}, seed_compare, &at)
               ? g_array_index(list, struct run_value, at).value
               : NAN;
}

static double side_value(const struct old_run *run, const char *group, bool delivery, const char *name)
{
    g_autofree char *path = g_strconcat(group, delivery ? ".delivery." : ".publish.", name, NULL);
    return old_value(run, path);
}

/* A release that lacks a measure had no such harm. */
static double old_harm(const struct old_run *run, const char *key)
{
    return fmax(0, harm_amount(harm_kind_named(key), old_value, run));
}

static void derive(const struct old_run *run, enum score_id row, double at_least, double at_most)
{
    const char *path = score_rows[row].path;
    if (isnan(at_least) || isnan(at_most) || !isnan(old_value(run, path)))
        return;
    result_value_add(run->variant, path, run->seed, at_least);
    g_autofree char *low = g_strdup_printf("bounded.%s.at_least", path);
    g_autofree char *high = g_strdup_printf("bounded.%s.at_most", path);
    if (at_most > at_least)
        result_value_add(run->variant, low, run->seed, at_least);
    if (at_most > at_least && isfinite(at_most))
        result_value_add(run->variant, high, run->seed, at_most);
}

/* A rejection that made a dead letter has not dropped its message. */
static void counts_derive(const struct old_run *run)
{
    double failed = old_harm(run, "rejected") + old_harm(run, "unanswered");
    derive(run, SCORE_FAILED, failed, failed);
    if (isnan(old_value(run, "messages.lost")))
        return;
    double rejections = fmax(0, old_value(run, "messages.removed.rejected"));
    double letters = fmax(0, old_value(run, "messages.dead_lettered"));
    double most = fmin(old_harm(run, "discarded"), rejections), least = letters > 0 ? 0 : most;
    double removed = old_harm(run, "expired") + old_harm(run, "discarded");
    double gone = removed + old_harm(run, "lost") + old_harm(run, "lost_after_delivery") + old_harm(run, "undelivered");
    double pending = old_harm(run, "kept") + old_harm(run, "kept_unconfirmed") + old_harm(run, "unfinished") +
                     old_harm(run, "in_progress");
    pending = field_is(run->variant->result, "summary.settings.keeps_messages", "true") ? 0 : pending;
    derive(run, SCORE_LOST, gone - most, gone - least);
    derive(run, SCORE_LOST_BY_RULE, removed - most, removed - least);
    derive(run, SCORE_DROPPED, fmax(0, rejections - letters), fmax(most, rejections - letters));
    derive(run, SCORE_UNFINISHED, pending, pending);
}

/* The time of the outages after the load. NAN: the run does not list them all. */
static double time_after_load(const struct old_run *run, bool delivery)
{
    double sum = 0, load = old_value(run, "time.load");
    for (guint i = 0; i < side_value(run, "outage", delivery, "count"); i++) {
        g_autofree char *start = g_strdup_printf("periods.%u.start", i), *end = g_strdup_printf("periods.%u.end", i);
        double until = side_value(run, "outage", delivery, end);
        if (isnan(until))
            return NAN;
        sum += fmax(0, until - fmax(load, side_value(run, "outage", delivery, start)));
    }
    return sum;
}

/* Releases up to 5a858b3 saw only outages beyond the deadline. A sweep does not store its warm-up, but the load was
 * long enough to offer the messages that have a latency. */
static void side_derive(const struct old_run *run, bool delivery)
{
    enum score_id availability = delivery ? SCORE_DELIVERY_AVAILABILITY : SCORE_PUBLISH_AVAILABILITY;
    double total = side_value(run, "outage", delivery, "total"), after = time_after_load(run, delivery);
    double load = old_value(run, "time.load") - field_number(run->variant->result, "summary.settings.warm_up");
    if (isnan(load))
        load = old_value(run, "latency.delivery.count") / old_value(run, "throughput.offered");
    double uptime = total == 0 ? 1 : fmax(0, 1 - (total - fmax(0, after)) / load);
    if (!isnan(total)) {
        derive(run, availability, uptime, isnan(after) ? 1 : uptime);
        double longest = old_value(run, "outage.delivery.longest");
        bool open = result_range(run->variant, "outage.delivery.longest", run->seed).censored != 0;
        derive(run, SCORE_DELIVERY_OUTAGE, longest, open ? INFINITY : longest);
    } else if (!outages_are_exact(run->variant->result)) {
        derive(run, availability, 0, side_value(run, "availability", delivery, "time"));
        derive(run, delivery ? SCORE_DELIVERY_OUTAGE : SCORE_PUBLISH_OUTAGE,
               side_value(run, "availability", delivery, "max_outage"), INFINITY);
    }
}

static void scorecard_put(struct json_object *entry, const struct scorecard *card)
{
    g_autofree char *text = scorecard_text(card);
    g_autoptr(json_object) parsed = json_tokener_parse(text);
    if (field_type(entry) == FIELD_OBJECT)
        json_object_object_add(entry, "scorecard", json_object_get(field(parsed, "scorecard")));
}

void scorecard_migrate(struct json_object *entry, struct result_variant *variant)
{
    const GArray *runs = g_hash_table_lookup(variant->measures, score_rows[SCORE_MESSAGES].path);
    if (runs == NULL)
        return;
    g_hash_table_foreach(variant->measures, seeds_sort, NULL);
    for (guint i = 0; i < runs->len; i++) {
        const struct old_run run = {variant, g_array_index(runs, struct run_value, i).seed};
        counts_derive(&run);
        side_derive(&run, false);
        side_derive(&run, true);
    }
    struct scorecard card = {.runs = runs->len};
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        const char *path = score_rows[row].path;
        const GArray *list = g_hash_table_lookup(variant->measures, path);
        size_t count;
        g_autofree double *values = result_values(variant, path, &count);
        g_autofree struct value_range *ranges = g_new(struct value_range, count + 1);
        for (size_t i = 0; i < count; i++)
            ranges[i] = result_range(variant, path, g_array_index(list, struct run_value, i).seed);
        card.scores[row] = score_of_runs(row, values, ranges, count);
    }
    scorecard_put(entry, &card);
    if (variant->directory != NULL)
        scorecard_put(variant->result, &card);
}

void scorecard_migrate_harms(struct json_object *entry, double runs)
{
    static const struct {
        enum score_id row;
        const char *harms[5];
    } sums[] = {{SCORE_LOST, {"lost", "lost_after_delivery", "undelivered", "expired"}},
                {SCORE_DUPLICATED, {"duplicated"}},
                {SCORE_FAILED, {"rejected", "unanswered"}},
                {SCORE_UNFINISHED, {"kept", "kept_unconfirmed", "unfinished", "in_progress"}},
                {SCORE_PUBLISH_OUTAGE, {"publish_outage"}},
                {SCORE_DELIVERY_OUTAGE, {"delivery_outage"}}};
    struct json_object *harms = field(entry, "harm");
    struct scorecard card = scorecard_read(NULL);
    card.runs = runs;
    for (size_t i = 0; i < G_N_ELEMENTS(sums) && harms != NULL; i++) {
        struct score *score = &card.scores[sums[i].row];
        double sum = 0;
        bool open = sums[i].row == SCORE_LOST && field(harms, "discarded") != NULL;
        for (const char *const *key = sums[i].harms; *key != NULL; key++) {
            struct json_object *harm = field(harms, *key);
            sum += harm != NULL ? field_number(harm, "mean") : 0;
            open = open || field(harm, "bounds") != NULL;
            score->hits = fmax(score->hits, field_number(harm, "hits"));
        }
        if (!isnan(sum))
            score->value = score_of_runs(sums[i].row, &sum, &(struct value_range){open, sum, INFINITY}, 1).value;
    }
    scorecard_put(entry, &card);
}
