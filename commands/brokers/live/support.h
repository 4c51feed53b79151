/* The parts of a scenario that a real run cannot follow. Both functions return an array that owns its texts. */
#ifndef CRASHQ_LIVE_SUPPORT_H
#define CRASHQ_LIVE_SUPPORT_H

#include "commands/brokers/live/live.h"

/* Faults and kinds of queues without which the run would answer another question. It must not begin. */
GPtrArray *live_obstacles(const struct live_plan *plan);
/* Settings of the file that are not applied, and faults that differ from their simulation. */
GPtrArray *live_notes(const struct live_plan *plan);
/* Whether a run on the broker with this title follows a key, such as "queues.*.election.timeout". */
bool live_applies(const char *title, const char *key);
/* Adds a line to the obstacles or notes, unless they have it. */
void live_line_add(GPtrArray *lines, const char *format, ...) G_GNUC_PRINTF(2, 3);

#endif
