/* Counts the runs in which a queue had no confirmed message to lose when a fault struck, and those with harm. */
#ifndef CRASHQ_EXPERIMENT_RISK_H
#define CRASHQ_EXPERIMENT_RISK_H

#include "analysis/text/severity.h"
#include "commands/study/experiment/experiment.h"

struct json;

struct queue_risk {
    guint64 struck; /* runs in which it confirmed messages and a fault hit one of its nodes */
    guint64 empty;  /* those of them in which no confirmed message was waiting then */
};

struct risk {
    guint64 runs, runs_with_loss;
    guint64 runs_with_harm[HARM_KINDS];
    uint32_t queue_count;
    struct queue_risk queues[];
};

/* Free it with g_free(). */
struct risk *risk_new(uint32_t queue_count);
/* One run as a word, which a journal can hold. Free it with g_free(). */
char *risk_word(const struct scenario *scenario, const struct run_result *result);
void risk_add(struct risk *risk, const char *word);
/* Writes the member `idle`: the queues that were empty in most runs, unless a run lost a message. */
void risk_json(struct json *json, const struct scenario *scenario, const struct risk *risk);
/* The same for the runs of an experiment. */
void idle_json(struct json *json, const struct experiment *experiment);

#endif
