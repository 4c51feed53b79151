/* Lays out the table of a matrix (page.h) as plain text, with a column for each variant. */
#ifndef CRASHQ_REPORT_MATRIX_TEXT_H
#define CRASHQ_REPORT_MATRIX_TEXT_H

#include "analysis/report/page.h"

struct matrix_screen {
    gsize columns; /* 0: 100 */
    bool colours;
    bool verbose; /* each row gets its remark, and each failed cell its reason */
};

void matrix_text_write(GString *out, const struct page_table *table, struct matrix_screen screen);
/* The columns that a text takes on a terminal. */
gsize text_width(const char *text);

#endif
