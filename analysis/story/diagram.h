/* A space-time diagram of a trace, as SVG.
 *
 * Time runs down. Each node and client has a vertical line, and frames are arrows between the lines. Each event has a
 * row with its time on the left and its text on the right, so texts never overlap. Distances are not to scale, because
 * rows need room and long pauses are cut out. A break in the lines marks a pause. Colours differ in brightness, too, so
 * the diagram can be printed in grey. */
#ifndef CRASHQ_DIAGRAM_H
#define CRASHQ_DIAGRAM_H

#include <stdio.h>

#include "analysis/story/transfers.h"

struct diagram;
struct diagram *diagram_new(const struct world_shape *shape, bool listed);
void diagram_event(struct diagram *diagram, const struct event *event);
void diagram_transfer(struct diagram *diagram, const struct transfer *transfer);
/* Writes the diagram, and frees it. False: there were too many events, and nothing was written. */
bool diagram_end(struct diagram *diagram, FILE *to);

/* The same for a report: appends the SVG, and another one for a narrow screen. Both stay empty if there are no events
 * or too many. */
void diagram_end_both(struct diagram *diagram, GString *wide, GString *narrow);

#endif
