/* Figures of results. A kind of figure is a row of `figure_kinds`, a function that writes the numbers, and a gnuplot
 * file in plots/ that sets the appearance. */
#ifndef CRASHQ_FIGURE_H
#define CRASHQ_FIGURE_H

#include "analysis/result/door.h"
#include "sim/scenario/measure.h"

struct figure_size {
    double width_px, font_px; /* 96 pixels are an inch, 72 points too; 0: the default of the kind */
};

struct drawing {
    struct figure_size size;
    GStrv measures;  /* paths from --measure; NULL: the default of the kind */
    GString *script; /* for gnuplot: variables and data blocks */
    GString *table;  /* the numbers as CSV */
    GString *caption;
    const char *along, *panels, *against; /* of a sweep, as on the command line; NULL: the default */
    const char *layout;                   /* set by a kind that uses the file of another one in plots/ */
    bool coarse;                          /* a timeline keeps only the windows that a screen can tell apart */
    GString *refusal;                     /* receives the text of figure_refuse(); NULL: it is printed */
};
/* Tells why this kind of figure cannot show the results. */
void figure_refuse(const struct drawing *drawing, const char *format, ...) G_GNUC_PRINTF(2, 3);

struct figure_kind {
    const char *name; /* also of the file in plots/ */
    const char *line;
    /* Returns the exit status. If it is not EXIT_HELD, an error was printed. */
    int (*draw)(struct drawing *drawing, const struct results *results);
    bool runs; /* it shows the events of single runs, which a sweep does not have */
};
extern const struct figure_kind figure_kinds[]; /* ends with a NULL name */
const struct figure_kind *figure_kind_find(const char *name);
/* The kind for results without --kind. */
const struct figure_kind *figure_kind_fitting(const struct results *results);

int figure_timeline(struct drawing *drawing, const struct results *results);
int figure_tradeoff(struct drawing *drawing, const struct results *results);
int figure_compare(struct drawing *drawing, const struct results *results);
int figure_seeds(struct drawing *drawing, const struct results *results);
int figure_failover(struct drawing *drawing, const struct results *results);
int figure_availability(struct drawing *drawing, const struct results *results);
int figure_sweep(struct drawing *drawing, const struct results *results);
int figure_sweep_differences(struct drawing *drawing, const struct results *results);
int figure_detector(struct drawing *drawing, const struct results *results);
int figure_live(struct drawing *drawing, const struct results *results);
int figure_latency(struct drawing *drawing, const struct results *results);

bool variants_all_have(const struct results *results, const char *path);
/* The measure to draw for a default path: results of earlier releases have outages only in whole windows. */
const char *figure_measure(const struct results *results, const char *path);
/* Whether the variants differ in a harm. */
bool tradeoff_has_harm(const struct results *results);

/* The position of a text in a list, which gets a copy if it lacks the text. */
guint text_index(GPtrArray *texts, const char *text);

/* ---- variables of the script ---- */

/* A string in double quotes that gnuplot reads back byte by byte, in a command or in a data block. */
void script_quote(GString *script, const char *bytes);
/* The same for a text to draw: control characters become visible. */
void script_text(GString *script, const char *text);
/* A text as the value of a variable, and a line break. */
void script_string(GString *script, const char *text);
/* An array of strings and its length, in the variable NAME_count. */
void script_strings(GString *script, const char *name, const GPtrArray *texts);
void script_number(GString *script, double number); /* followed by a space */

/* Rows with numbers for gnuplot, and the same rows with names for the CSV file. `head` is the first line of this
 * file. */
void table_begin(struct drawing *drawing, const char *name, const char *head);
void table_text(struct drawing *drawing, const char *text);                    /* only in the CSV file */
void table_position(struct drawing *drawing, guint position);                  /* only for gnuplot */
void table_number(struct drawing *drawing, double number);                     /* NAN: empty */
void table_interval(struct drawing *drawing, const struct interval *interval); /* three numbers */
void table_row_end(struct drawing *drawing);
void table_end(struct drawing *drawing);

/* ---- axes ---- */

/* The range and the ticks of an axis. It is linear, or logarithmic if the values differ much. With a 0 or with negative
 * values, the logarithmic axis has a linear part around 0. */
struct axis {
    enum measure_unit unit;
    double least, most;       /* of all values and ends of intervals */
    double smallest, largest; /* distances of values from 0, except 0 itself */
    bool values;              /* there are some */
    bool floating;            /* it can begin above 0 */
    guint ticks;              /* about this many fit; 0: four */
};
void axis_value(struct axis *axis, double value); /* NAN is ignored */
void axis_interval(struct axis *axis, const struct interval *interval);
/* Appends a string with gnuplot commands for the axis x or y, and a line break. They define the function to_x() or
 * to_y(), which maps a value to its position. tick_x() or tick_y() returns the text to print for the text of a tick. */
void script_axis(GString *script, char letter, const struct axis *axis);
/* The approximate position of a value on the axis, from 0 to 1. */
double axis_place(const struct axis *axis, double value);
/* Such as "lost messages" or "confirm latency, median (ms)". Free it with g_free(). */
char *measure_title(const char *path, const struct axis *axis);

#endif
