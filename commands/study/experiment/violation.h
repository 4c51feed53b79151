/* The message, client or queue that a broken property or a failed expectation is about. */
#ifndef CRASHQ_VIOLATION_H
#define CRASHQ_VIOLATION_H

#include "commands/study/experiment/experiment.h"

/* The first violation of a property in a run; without one, its first breach. A loss that only the analysis found has
 * no time. */
struct breach violation_first(const struct experiment *experiment, const struct run_result *result,
                              enum property property);
/* Such as "message web.1/7, queue orders" or "consumer worker.2, queue orders"; "" for a property of a node. Free it
 * with g_free(). */
char *violation_subject(const struct world_shape *shape, const struct message *subject);
/* A message or a time that shows why the expectation failed; NULL: there is none. */
const struct witness *report_witness(const struct experiment *experiment, const struct expectation_result *result);
/* Such as "web.1/2013"; NULL: no message. Free it with g_free(). */
char *report_message(const struct experiment *experiment, const struct message *message);

#endif
