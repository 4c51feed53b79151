/* The files and the measures in a result of real runs. */
#ifndef CRASHQ_RESULTS_LIVE_RESULT_H
#define CRASHQ_RESULTS_LIVE_RESULT_H

#include <stdbool.h>

#include "sim/scenario/measure.h"

#define LIVE_HISTORY_FILE "history.csv"
#define LIVE_RUN_DIRECTORY "seed-%" G_GUINT64_FORMAT
#define MEASURED_FILE "measured.json"
#define LIVE_NOT_JUDGED "not judged" /* the verdict of predictions beside stored measurements */

struct compared_measure {
    const char *key, *title;
    const char *path; /* below queues.NAME */
    enum measure_unit unit;
};
#define COMPARED_MEASURES 17
#define COMPARED_MISSING 10 /* only without confirms. Those before: always. Those behind: in a scenario with rules */
extern const struct compared_measure compared_measures[COMPARED_MEASURES];

struct json_object;
/* The variant of a result that has the member `live`. */
const char *live_entry_name(struct json_object *result);

/* Whether this is a live result, or the directory of one of its runs. */
bool live_result_is(const char *directory);
/* Loads its scenario, and sets the directory of the run, which the caller frees. NULL: an error was printed. */
struct scenario *live_result_open(const char *directory, char **ret_run, int *ret_status);

#endif
