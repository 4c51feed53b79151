/* What the plots of a table of failures share. */
#ifndef CRASHQ_FIGURE_MATRIX_H
#define CRASHQ_FIGURE_MATRIX_H

#include "analysis/figure/figure.h"
#include "analysis/result/comparison/matrix.h"

#define FULL_WIDTH_PX (180 / 25.4 * 96)

/* The variants (guint) to show. NULL: the results are no table that a plot can show, and figure_refuse() said so. */
GArray *matrix_columns(const struct drawing *drawing, const struct results *results, const struct fault_matrix *matrix);
/* Writes all measures of these cells as the CSV file of the plot. */
void matrix_data_write(struct drawing *drawing, const struct fault_matrix *matrix, const GArray *columns);
/* The user's label of a row, or its title. */
const char *matrix_row_label(const struct drawing *drawing, const struct fault_matrix *matrix, guint set);
/* Adds the notes on a real broker, and on the words in the cells. */
void matrix_notes_add(struct drawing *drawing, const struct fault_matrix *matrix);

#endif
