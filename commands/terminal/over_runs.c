#include "commands/terminal/over_runs.h"

#include <math.h>

#include "analysis/measures/comparison.h"
#include "analysis/text/text_value.h"

struct old_over over_runs(const double *values, guint count)
{
    struct old_over over = {0};
    g_autofree double *positive = g_new(double, count);
    for (guint i = 0; i < count; i++) {
        if (!(values[i] > 0))
            continue;
        positive[over.hits++] = values[i];
        over.sum += values[i];
        if (values[i] > over.most) {
            over.most = values[i];
            over.most_run = i;
        }
    }
    over.mean = statistics_mean(positive, over.hits, COMPARISON_CONFIDENCE);
    return over;
}

struct old_over measure_over_runs(const struct experiment *experiment, const char *path)
{
    g_autofree double *values = g_new0(double, experiment->results->len);
    bool of_queues = strchr(path, '.') == NULL;
    for (uint32_t queue = 0; queue < (of_queues ? experiment->scenario->queue_count : 1); queue++) {
        g_autofree char *part = of_queues ? queue_path(experiment, queue, path) : g_strdup(path);
        for (guint i = 0; i < experiment->results->len; i++) {
            const struct run_result *run = experiment->results->pdata[i];
            values[i] += fmax(0, measures_get(run->measures, part).value);
        }
    }
    return over_runs(values, experiment->results->len);
}

char *over_runs_text(const struct experiment *experiment, const struct old_over *over, enum measure_unit unit)
{
    struct interval interval = over->mean;
    if (interval.high - interval.centre > interval.centre) /* two or three runs: the interval says nothing */
        interval.low = interval.high = NAN;
    g_autofree char *most = text_value(unit, over->most), *mean = text_interval(unit, &interval, false);
    guint64 seed = ((const struct run_result *)experiment->results->pdata[over->most_run])->seed;
    if (over->hits == 1)
        return g_strdup_printf("%s (seed %" G_GUINT64_FORMAT ")", most, seed);
    if (over->mean.high - over->mean.low <= over->most * 1e-9)
        return g_strdup_printf("%s each", most);
    return g_strdup_printf("%s on average and %s at most (seed %" G_GUINT64_FORMAT ")", mean, most, seed);
}

char *queue_path(const struct experiment *experiment, uint32_t queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", experiment->scenario->queues[queue].name);
    return g_strconcat(subject, ".", measure, NULL);
}

struct share {
    const char *queue;
    double sum;
};

static gint higher_first(gconstpointer a, gconstpointer b)
{
    const struct share *one = a, *other = b;
    return one->sum > other->sum ? -1 : one->sum < other->sum;
}

char *queues_with(const struct experiment *experiment, const char *measure)
{
    enum { SHOWN_MAX = 3 };
    const struct scenario *scenario = experiment->scenario;
    g_autoptr(GArray) shares = g_array_new(FALSE, FALSE, sizeof(struct share));
    double unrouted = measure_over_runs(experiment, measure).sum;
    for (uint32_t queue = 0; scenario->queue_count > 1 && queue < scenario->queue_count && unrouted > 0; queue++) {
        g_autofree char *path = queue_path(experiment, queue, measure);
        struct share share = {scenario->queues[queue].name, measure_over_runs(experiment, path).sum};
        if (share.sum > 0)
            g_array_append_val(shares, share);
        unrouted -= share.sum;
    }
    if (shares->len == 0)
        return g_strdup("");
    g_array_sort(shares, higher_first);
    bool left = g_str_has_prefix(measure, "messages.dead_") && !g_str_has_suffix(measure, "received");
    GString *text = g_string_new(unrouted > 0 ? " (unroutable, and in " : left ? " (from " : " (in ");
    for (guint i = 0; i < MIN(shares->len, SHOWN_MAX); i++)
        g_string_append_printf(text, "%s%s", i > 0 ? ", " : "", g_array_index(shares, struct share, i).queue);
    if (shares->len > SHOWN_MAX)
        g_string_append_printf(text, " and %u more", shares->len - SHOWN_MAX);
    return g_string_free(g_string_append_c(text, ')'), FALSE);
}
