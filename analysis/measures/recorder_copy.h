/* Declares the deep copies of the recorder, which collects the measures of a run from its events. A run that resumes
 * from a snapshot (commands/study/runs/prefault_snapshot.h) needs a copy to have its own measures. Each function
 * is in the file of its type, and its result is freed like the original. */
#ifndef CRASHQ_MEASURES_RECORDER_COPY_H
#define CRASHQ_MEASURES_RECORDER_COPY_H

#include <glib.h>

#include "sim/scenario/scenario.h"

struct availability;
struct histogram;
struct ledger;
struct recorder;
struct timeline;

/* NULL: it follows dead letters, logs, a pipeline or a real program, or the load phase is over. */
struct recorder *recorder_copy(const struct recorder *recorder);

/* Its parts. The last two give NULL for NULL. */
struct availability *availability_copy(const struct availability *availability);
struct timeline *timeline_copy(const struct timeline *timeline, const struct scenario *scenario);
struct histogram *histogram_copy(const struct histogram *histogram);
struct ledger *ledger_copy(const struct ledger *ledger);

/* These replace a pointer that a copy still shares with its original. */
#define OWN(items, count) ((items) = g_memdup2(items, (count) * sizeof *(items)))

static inline void array_own(GArray **array)
{
    if (*array != NULL)
        *array = g_array_copy(*array);
}

/* About the memory of a copy. It counts all parts that grow with the run or with its queues and producers. */
size_t recorder_bytes(const struct recorder *recorder);
size_t availability_bytes(const struct availability *availability);
size_t timeline_bytes(const struct timeline *timeline);
size_t histogram_bytes(const struct histogram *histogram);
size_t ledger_bytes(const struct ledger *ledger);

static inline size_t array_bytes(GArray *array)
{
    return array != NULL ? (size_t)array->len * g_array_get_element_size(array) : 0;
}

#endif
