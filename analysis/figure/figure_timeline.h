/* The data of a timeline figure: the rows and faults of each variant. */
#ifndef CRASHQ_FIGURE_TIMELINE_H
#define CRASHQ_FIGURE_TIMELINE_H

#include "analysis/figure/figure.h"

enum { ROW_TIME, ROW_OFFERED, ROW_CONFIRMED, ROW_CONSUMED, ROW_P50, ROW_P99, ROW_WAITING, ROW_VALUES };

struct timeline_point {
    double values[ROW_VALUES]; /* NAN: not measured */
};

struct timeline_fault {
    char *name;
    double begin, end;
};

struct timeline_column {
    char *directory, *variant;
    GArray *rows;   /* struct timeline_point */
    GArray *faults; /* struct timeline_fault */
};

/* Writes the variables and data for plots/timeline.gp. `columns` has struct timeline_column. */
void timeline_script(struct drawing *drawing, const GPtrArray *columns, const char *title);

#endif
