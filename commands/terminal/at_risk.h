/* A run without a loss proves little if the queues were empty when the faults struck. Reports say so. */
#ifndef CRASHQ_AT_RISK_H
#define CRASHQ_AT_RISK_H

#include "commands/experiment/door.h"

/* Prints a note if no run lost a message, and most runs had none waiting in some queue that a fault struck. */
void at_risk_print(const struct experiment *experiment);
/* The same for a hunt, which keeps only the counts. */
void at_risk_print_counted(const struct scenario *scenario, const struct risk *risk);
/* The same for the variants of a comparison or the combinations of a sweep (struct experiment), after an empty line. */
void at_risk_print_all(const GPtrArray *experiments);

#endif
