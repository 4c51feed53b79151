/* The CSV table that `crashq plot --data` writes for a trade-off. */
#ifndef CRASHQ_FIGURE_TRADEOFF_TABLE_H
#define CRASHQ_FIGURE_TRADEOFF_TABLE_H

#include "analysis/figure/figure.h"

/* The first columns are `named`: the measures that the summary mentions, or that --measure lists. `plotted` lists the
 * measures in the plot. */
void tradeoff_table_write(struct drawing *drawing, const struct results *results, const GPtrArray *named,
                          GPtrArray *plotted);

#endif
