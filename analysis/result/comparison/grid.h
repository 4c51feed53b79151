/* Arranges the configurations (entries) of a comparison or a sweep by their settings. Axis 0 is the variant, and each
 * varied key is another axis. A line is a set of entries that differ on one axis only, so they are fair to compare. */
#ifndef CRASHQ_GRID_H
#define CRASHQ_GRID_H

#include <glib.h>

#include "analysis/result/scorecard/scorecard.h"

struct grid {
    guint count, axes;
    struct scorecard *cards; /* one for each entry */
    const char **values;     /* borrowed texts: `axes` of them for each entry */
    bool *missed;            /* by entry: one of its faults occurred in no run, so it is not ranked */
    bool stalled;            /* the scenario stalls a consumer, so it asks for a delivery outage */
};

/* The caller fills in the cards, the values and `missed`. */
struct grid grid_new(guint count, guint axes);
void grid_clear(struct grid *grid);

const char *grid_value(const struct grid *grid, guint entry, guint axis);
bool grid_has_missed(const struct grid *grid);
bool grid_axis_varies(const struct grid *grid, guint axis);
/* Whether its values are numbers or times that can be put in order. */
bool grid_axis_is_numeric(const struct grid *grid, guint axis);

/* Both leave out missed entries. They are sorted by value, so their order does not depend on the scenario file. The
 * caller frees them. */
GArray *grid_entries(const struct grid *grid);              /* guint */
GPtrArray *grid_lines(const struct grid *grid, guint axis); /* a GArray of guint for each line */

static inline guint entry_at(const GArray *entries, guint position)
{
    return g_array_index(entries, guint, position);
}

#endif
