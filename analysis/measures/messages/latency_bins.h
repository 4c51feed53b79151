/* Extracts the latency histograms of a finished run, and formats those of several runs as the histograms.csv of a
 * result. A run keeps only the bins that it has used. */
#ifndef CRASHQ_LATENCY_BINS_H
#define CRASHQ_LATENCY_BINS_H

#include <glib.h>
#include <stdint.h>

#define HISTOGRAMS_FILE "histograms.csv"
/* The file counts this many runs at most, so that very many runs need no more memory. */
enum { HISTOGRAM_RUNS_MAX = 100 };

struct latency_bin {
    uint32_t kind;  /* enum latency_kind */
    uint32_t index; /* HISTOGRAM_BINS: the messages that will never arrive */
    uint64_t count;
    uint64_t bounds;  /* of `count`: those that were cut short, so their true latency can be longer */
    uint64_t waiting; /* of `bounds`: those that had not arrived at the end of the run */
};

struct recorder;
/* After recorder_measures(): each struct latency_bin of all queues together. The caller frees the array. */
GArray *latency_bins_of(const struct recorder *recorder);
/* The text of the file for the bins (GArray, or NULL) of these runs. The caller frees it. */
char *latency_bins_csv(const GPtrArray *runs);

#endif
