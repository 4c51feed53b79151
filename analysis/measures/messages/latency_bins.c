/* Builds histograms.csv: the histograms of the confirm, delivery and completion latencies of all queues together. Each
 * bin also counts the waits that the run cut short (censored), whose true latency can be longer. */
#include "analysis/measures/messages/latency_bins.h"

#include "analysis/measures/censoring.h"
#include "analysis/measures/messages/pipeline.h"
#include "analysis/measures/recorder.h"
#include "analysis/text/digits.h"
#include "models/base/units.h"

static const char *const kinds[] = {[LATENCY_CONFIRM] = "latency.confirm",
                                    [LATENCY_DELIVERY] = "latency.delivery",
                                    [LATENCY_COMPLETION] = "latency.completion"};

enum { BINS = HISTOGRAM_BINS + 1 };

struct counts {
    uint64_t all[BINS], exact[BINS], arrived[BINS];
};

static void traffic_count(struct counts *counts, const struct queue_traffic *traffic, uint32_t kind)
{
    const struct latency_censoring *waits = traffic->censoring != NULL ? &traffic->censoring->latency[kind] : NULL;
    bool whole = waits == NULL || waits->censored == 0;
    histogram_bins_add(whole ? traffic->latency[kind] : waits->least, counts->all);
    histogram_bins_add(whole ? traffic->latency[kind] : waits->exact, counts->exact);
    histogram_bins_add(traffic->latency[kind], counts->arrived);
    counts->all[HISTOGRAM_BINS] += whole ? 0 : waits->gone;
}

GArray *latency_bins_of(const struct recorder *recorder)
{
    GArray *bins = g_array_new(FALSE, FALSE, sizeof(struct latency_bin));
    for (uint32_t kind = 0; kind < G_N_ELEMENTS(kinds); kind++) {
        struct counts counts = {0};
        bool end_to_end = kind == LATENCY_COMPLETION && recorder->pipeline != NULL;
        if (end_to_end)
            pipeline_bins_add(recorder->pipeline, counts.all, counts.exact, counts.arrived);
        for (uint32_t queue = 0; !end_to_end && queue <= recorder->scenario->queue_count; queue++)
            traffic_count(&counts, &recorder->traffic[queue], kind);
        counts.exact[HISTOGRAM_BINS] = counts.arrived[HISTOGRAM_BINS] = counts.all[HISTOGRAM_BINS];
        for (uint32_t index = 0; index < BINS; index++) {
            uint64_t all = counts.all[index];
            struct latency_bin bin = {kind, index, all, all - counts.exact[index], all - counts.arrived[index]};
            if (all > 0)
                g_array_append_val(bins, bin);
        }
    }
    return bins;
}

/* Records come from other machines, so a bin can have any numbers. */
static void sums_add(struct latency_bin sums[BINS], const GArray *bins, uint32_t kind)
{
    for (guint i = 0; bins != NULL && i < bins->len; i++) {
        const struct latency_bin *bin = &g_array_index(bins, struct latency_bin, i);
        if (bin->kind != kind || bin->index >= BINS)
            continue;
        sums[bin->index].count += bin->count;
        sums[bin->index].bounds += bin->bounds;
        sums[bin->index].waiting += bin->waiting;
    }
}

char *latency_bins_csv(const GPtrArray *runs)
{
    GString *text = g_string_new("latency,runs,from,to,count,bounds,waiting\n");
    for (uint32_t kind = 0; kind < G_N_ELEMENTS(kinds); kind++) {
        g_autofree struct latency_bin *sums = g_new0(struct latency_bin, BINS);
        for (guint run = 0; run < runs->len; run++)
            sums_add(sums, runs->pdata[run], kind);
        for (uint32_t index = 0; index < BINS; index++) {
            if (sums[index].count == 0)
                continue;
            g_string_append_printf(text, "%s,%u,", kinds[kind], runs->len);
            digits_append(text, index < HISTOGRAM_BINS ? histogram_bin_ns(index) / (double)NS_PER_S : 0);
            g_string_append_c(text, ',');
            if (index < HISTOGRAM_BINS)
                digits_append(text, histogram_bin_ns(index + 1) / (double)NS_PER_S);
            g_string_append_printf(text, ",%" G_GUINT64_FORMAT ",%" G_GUINT64_FORMAT ",%" G_GUINT64_FORMAT "\n",
                                   sums[index].count, sums[index].bounds, sums[index].waiting);
        }
    }
    return g_string_free(text, FALSE);
}
