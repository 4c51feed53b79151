#include "analysis/measures/latency_bins.h"

#include "analysis/measures/cuts.h"
#include "analysis/measures/recorder.h"
#include "analysis/text/digits.h"
#include "models/base/units.h"

static const char *const kinds[] = {[LATENCY_CONFIRM] = "latency.confirm",
                                    [LATENCY_DELIVERY] = "latency.delivery",
                                    [LATENCY_COMPLETION] = "latency.completion"};

static uint64_t messages_endless(const struct queue_traffic *traffic, uint32_t kind)
{
    const struct latency_cut *cut = traffic->cuts != NULL ? &traffic->cuts->latency[kind] : NULL;
    if (cut == NULL || cut->cut == 0)
        return 0;
    return cut->gone + histogram_count(cut->least) - histogram_count(traffic->latency[kind]);
}

GArray *latency_bins_of(const struct recorder *recorder)
{
    GArray *bins = g_array_new(FALSE, FALSE, sizeof(struct latency_bin));
    for (uint32_t kind = 0; kind < G_N_ELEMENTS(kinds); kind++) {
        uint64_t counts[HISTOGRAM_BINS + 1] = {0};
        for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
            histogram_bins_add(recorder->traffic[queue].latency[kind], counts);
            counts[HISTOGRAM_BINS] += messages_endless(&recorder->traffic[queue], kind);
        }
        for (uint32_t index = 0; index <= HISTOGRAM_BINS; index++)
            if (counts[index] > 0)
                g_array_append_vals(bins, &(struct latency_bin){kind, index, counts[index]}, 1);
    }
    return bins;
}

/* Records come from other machines, so a bin can have any numbers. */
static void counts_add(uint64_t counts[HISTOGRAM_BINS + 1], const GArray *bins, uint32_t kind)
{
    for (guint i = 0; bins != NULL && i < bins->len; i++) {
        const struct latency_bin *bin = &g_array_index(bins, struct latency_bin, i);
        if (bin->kind == kind && bin->index <= HISTOGRAM_BINS)
            counts[bin->index] += bin->count;
    }
}

char *latency_bins_csv(const GPtrArray *runs)
{
    GString *text = g_string_new("latency,runs,from,to,count\n");
    for (uint32_t kind = 0; kind < G_N_ELEMENTS(kinds); kind++) {
        uint64_t counts[HISTOGRAM_BINS + 1] = {0};
        for (guint run = 0; run < runs->len; run++)
            counts_add(counts, runs->pdata[run], kind);
        for (uint32_t index = 0; index <= HISTOGRAM_BINS; index++) {
            if (counts[index] == 0)
                continue;
            g_string_append_printf(text, "%s,%u,", kinds[kind], runs->len);
            digits_append(text, index < HISTOGRAM_BINS ? histogram_bin_ns(index) / (double)NS_PER_S : 0);
            g_string_append_c(text, ',');
            if (index < HISTOGRAM_BINS)
                digits_append(text, histogram_bin_ns(index + 1) / (double)NS_PER_S);
            g_string_append_printf(text, ",%" G_GUINT64_FORMAT "\n", counts[index]);
        }
    }
    return g_string_free(text, FALSE);
}
