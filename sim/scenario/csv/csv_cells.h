/* Parses the cells and numbers of CSV files, with a decimal point or a decimal comma. column.c uses it to read the
 * measured times that a scenario refers to. */
#ifndef CRASHQ_SCENARIO_CSV_CELLS_H
#define CRASHQ_SCENARIO_CSV_CELLS_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct csv_reader {
    const char *next; /* the text of the rows that are not read yet */
    unsigned line;    /* in which the next row begins */
    char separator;   /* 0: each row is one cell */
};

/* Reads the next row, without quotes, blanks around cells, and empty cells at its end. Returns NULL if a quote is not
 * closed. The caller frees it with g_strfreev(). */
char **csv_row_split(struct csv_reader *csv);
/* The same for the next row that is not empty, without moving on. */
char **csv_row_peek(struct csv_reader csv);
/* Returns "" beyond the end of the row. */
const char *csv_cell_at(char **cells, guint column);

/* The "1.5" of "1.5K req/s". The caller frees it. */
char *csv_cell_number_part(const char *cell);
/* If it does, and *mark is 0, sets the decimal mark that the number proves. */
bool csv_cell_begins_with_number(const char *cell, char *mark);
/* Whether the point or comma of a number can separate decimals as well as thousands, as in 1,250. */
bool csv_cell_is_ambiguous(const char *cell);
/* The decimal mark that a number proves, '.' or ','; 0 if it proves none. */
char csv_cell_decimal_mark(const char *cell);
/* Reads a number such as 0.5, 1,250.5 or 5E-05, with this decimal mark. The result is the number times 10^`decimals`,
 * rounded to nearest. Returns false for other text and negative or too large numbers. */
bool csv_cell_number(const char *cell, char mark, int decimals, int64_t *ret);

#endif
