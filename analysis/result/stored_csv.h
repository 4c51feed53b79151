/* Reads the CSV files of a result. Columns are found by their names, and other columns are ignored. */
#ifndef CRASHQ_STORED_CSV_H
#define CRASHQ_STORED_CSV_H

#include <glib.h>

#define CSV_COLUMNS_MAX 8

enum csv_type { CSV_TEXT, CSV_TEXT_OR_EMPTY, CSV_NUMBER, CSV_NUMBER_OR_EMPTY };

struct csv_layout {
    const char *file;
    struct {
        const char *name;
        enum csv_type type;
    } columns[CSV_COLUMNS_MAX + 1]; /* ends with a NULL name */
    const char *unquoted;           /* the column into which formats 1 and 2 wrote names without quotes */
};

enum { RUNS_VARIANT, RUNS_SEED, RUNS_MEASURE, RUNS_VALUE };
enum { FAULTS_VARIANT, FAULTS_FAULT, FAULTS_BEGIN, FAULTS_END };
enum { TIMELINE_VARIANT, TIMELINE_NUMBERS }; /* the numbers have the order of TIMELINE_CSV_HEAD */
extern const struct csv_layout runs_layout, faults_layout, timeline_layout;

struct csv_row {                        /* valid during the call */
    const char *texts[CSV_COLUMNS_MAX]; /* in the order of the layout */
    double numbers[CSV_COLUMNS_MAX];    /* NAN: a text, or empty */
    const GPtrArray *names, *fields;    /* char*: all columns, in the order of the file */
};

/* Returns NULL, or a constant text that says why the row is wrong. */
typedef const char *csv_reader(void *context, const struct csv_row *row);

/* Calls `reader` for each row of the file in a result of this format. Returns the exit status; an error was printed. */
int stored_csv_read(const char *directory, guint64 format, const struct csv_layout *layout, csv_reader *reader,
                    void *context);

#endif
