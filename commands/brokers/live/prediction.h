/* The simulator's prediction beside the measurement of real runs.
 *
 * A measurement is the text of measured.json: the broker, the machine, and a few measures of each queue in each run.
 * So a fresh and a stored measurement take the same way to their comparison. */
#ifndef CRASHQ_PREDICTION_H
#define CRASHQ_PREDICTION_H

#include "analysis/measures/agreement.h"
#include "analysis/result/door.h"
#include "commands/brokers/live/live.h"
#include "commands/study/experiment/door.h"

#define MACHINE_MAX_S 1e5 /* a longer time of a measured machine is damage */

struct prediction_row {
    uint32_t queue;
    const struct compared_measure *measure;
    struct spread measured, predicted; /* all runs; 5 to 95 % of the seeds */
    struct spread calm;                /* of a few seeds without the faults */
};

struct prediction {
    const struct scenario *scenario;
    struct json_object *measured; /* see fields.h */
    guint asked;                  /* seeds to simulate; prediction_read() sets the default */
    guint seeds, stopped;         /* simulated; of them, those that ended early */
    GArray *rows;                 /* struct prediction_row, for each measure that has a measured value */
};

/* `machines`: the struct live_machine of each run. The caller frees the text. */
char *measurement_text(const struct live_plan *plan, const struct experiment *experiment, const GArray *machines);

/* Reads a measurement of this scenario. Returns NULL, or a problem that the caller frees. Call prediction_clear() in
 * both cases. */
char *prediction_read(struct prediction *prediction, const struct scenario *scenario, const char *measurement);
/* Simulates the scenario on the measured machine. After an interrupt, there are fewer seeds or none. */
void prediction_simulate(struct prediction *prediction, const struct request *request);
void prediction_clear(struct prediction *prediction);

/* A JSON text with the object `live`. `notes` can be NULL. The caller frees it. */
char *prediction_json(const struct prediction *prediction, const GPtrArray *notes);

#endif
