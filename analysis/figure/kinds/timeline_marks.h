/* Gives access to the events (marks), such as losses and elections, that the timeline figure shows above its curves.
 * timeline_marks.c reads them, and timeline_lanes.c draws them. */
#ifndef CRASHQ_TIMELINE_MARKS_H
#define CRASHQ_TIMELINE_MARKS_H

#include "analysis/figure/figure.h"

static inline const struct lane_mark *mark_at(const struct timeline_column *column, guint index)
{
    return &g_array_index(column->marks, struct lane_mark, index);
}

static inline bool lane_is_recorded(const struct timeline_column *column, enum mark_lane lane)
{
    return (column->recorded >> lane & 1) != 0;
}

int mark_order(gconstpointer left, gconstpointer right); /* by their begin */

#endif
