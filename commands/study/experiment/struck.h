/* Counts the runs in which the faults of a scenario struck. A run counts for a bound only if each listed fault struck
 * in it, and if it did not stop early. The parts of a random fault are one fault. */
#ifndef CRASHQ_EXPERIMENT_STRUCK_H
#define CRASHQ_EXPERIMENT_STRUCK_H

#include "commands/study/experiment/experiment.h"

struct json;
struct json_object;

struct struck {
    guint64 runs, any, counted; /* all; those in which a fault struck; those that count */
    GArray *by_fault;           /* guint64: the runs in which each listed fault struck; may end early, or be NULL */
};

void struck_clear(struct struck *struck);

bool run_counts(const struct scenario *scenario, const struct run_result *result);
/* One run as a word, which a journal can hold: a digit for each listed fault, 1 if it struck. Free it with g_free(). */
char *struck_word(const struct scenario *scenario, const struct run_result *result);
void struck_add(struct struck *struck, const char *word, bool counts);
struct struck struck_of(const struct experiment *experiment);
/* The position of the first fault that struck in no run; -1: there is none. */
int struck_never(const struct scenario *scenario, const struct struck *struck);

/* Writes the member `struck`. Without a scenario, each run had its own faults. */
void struck_json(struct json *json, const struct scenario *scenario, const struct struck *struck);
void experiment_struck_json(struct json *json, const struct experiment *experiment);
/* Reads that member, which results of earlier releases lack. False: it is damaged. */
bool struck_read(struct json_object *result, const struct scenario *scenario, struct struck *ret);

#endif
