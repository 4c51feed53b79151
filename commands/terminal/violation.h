/* What a broken property of a run is about, and its story. */
#ifndef CRASHQ_VIOLATION_H
#define CRASHQ_VIOLATION_H

#include "commands/experiment/door.h"

/* The first violation of a property in a run; without one, its first breach. A loss that only the analysis found has
 * no time. */
struct breach violation_first(const struct experiment *experiment, const struct run_result *result,
                              enum property property);
/* Such as "message web.1/7, queue orders" or "consumer worker.2, queue orders"; "" for a property of a node. Free it
 * with g_free(). */
char *violation_subject(const struct world_shape *shape, const struct message *subject);
/* Repeats the run, and prints what happened to the message in its queue. Without a message, it prints the last events
 * of the cluster and the queue before the breach. */
void violation_print_story(const struct scenario *scenario, guint64 seed, enum property property,
                           const struct message *subject);

#endif
