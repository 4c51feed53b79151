/* Figures of results. A kind of figure is a row of `figure_kinds`, a function that writes the numbers, and a gnuplot
 * file in plots/ that sets the appearance. */
#ifndef CRASHQ_ANALYSIS_FIGURE_H
#define CRASHQ_ANALYSIS_FIGURE_H

#include "analysis/result/result.h"
#include "analysis/text/severity.h"
#include "sim/scenario/measure.h"

struct figure_size {
    double width_px, font_px; /* 96 pixels are an inch, 72 points too; 0: the default of the kind */
};

/* The texts that the user has set. */
struct figure_texts {
    char *title, *axes[2]; /* the labels of x and y; NULL: the default */
    GHashTable *labels;    /* name -> text */
    GHashTable *faults;    /* the same for faults that the user has neither named nor labelled; may be NULL */
    GPtrArray *variants;   /* their names, in the order of the scenario file */
    GPtrArray *shown;      /* after drawing: the names that the figure has looked up */
    bool labelled[2];      /* ... and whether it has one label for this axis */
};

struct drawing {
    struct figure_size size;
    struct figure_texts *texts;           /* NULL: none */
    GStrv measures;                       /* paths from --measure; NULL: the default of the kind */
    GString *script;                      /* for gnuplot: variables and data blocks */
    GString *table;                       /* the numbers as CSV */
    GString *caption;                     /* see figure_method() */
    guint methods;                        /* its sentences on the method */
    GPtrArray *notes;                     /* receives the notes; may be NULL */
    GPtrArray *plotted;                   /* receives the path of each measure with an axis; may be NULL */
    bool notes_moved;                     /* to the caption, instead of standing below the picture */
    const char *along, *panels, *against; /* of a sweep, as on the command line; NULL: the default */
    const char *fault;                    /* the failover figure shows only the rows with this fault; NULL: all */
    double window_s;                      /* of a timeline; 0: it fits the load */
    const char *layout;                   /* set by a kind that uses the file of another one in plots/ */
    bool bounded;                         /* set when an arrow marks a bound */
    bool dotted;                          /* set when a dotted curve does */
    bool banded;                          /* set when a shaded band does */
    bool bare;                            /* set when a value has too few runs for an interval */
    bool nested;                          /* set when a mark is larger because others lie on it */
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
/* After `kind` has drawn its default measures into a table with a column `measure`, appends the rows of the other
 * measures of the scorecard. It needs `drawing->plotted`. */
void figure_table_complete(struct drawing *drawing, const struct figure_kind *kind, const struct results *results);

int figure_timeline(struct drawing *drawing, const struct results *results);
int figure_tradeoff(struct drawing *drawing, const struct results *results);
int figure_compare(struct drawing *drawing, const struct results *results);
int figure_seeds(struct drawing *drawing, const struct results *results);
int figure_failover(struct drawing *drawing, const struct results *results);
int figure_availability(struct drawing *drawing, const struct results *results);
int figure_sweep(struct drawing *drawing, const struct results *results);
int figure_sweep_differences(struct drawing *drawing, const struct results *results);
int figure_map(struct drawing *drawing, const struct results *results);
int figure_matrix(struct drawing *drawing, const struct results *results);
int figure_waits(struct drawing *drawing, const struct results *results);
int figure_detector(struct drawing *drawing, const struct results *results);
int figure_live(struct drawing *drawing, const struct results *results);
int figure_latency(struct drawing *drawing, const struct results *results);
int figure_cdf(struct drawing *drawing, const struct results *results);
int figure_seed_cdf(struct drawing *drawing, const struct results *results);
int figure_jobs(struct drawing *drawing, const struct results *results);
int figure_tune(struct drawing *drawing, const struct results *results);
int figure_tornado(struct drawing *drawing, const struct results *results);
int figure_nines(struct drawing *drawing, const struct results *results);
/* Names these varied keys above the rows of plots/tune.gp. */
void settings_heading_write(struct drawing *drawing, const GPtrArray *keys);

/* The point of a combination of a sweep; otherwise the result of the variant. */
struct json_object *variant_entry(const struct result_variant *variant);
bool results_are_sweeps(const struct results *results); /* all of them */
bool variants_all_have(const struct results *results, const char *path);
/* The measure to draw for a default path: without exact outages, it is the longest series of failed windows. */
const char *figure_measure(const struct results *results, const char *path);
/* As measure_find_as(), but for one value of each run: a short name such as `lost` is its row of the scorecard, and a
 * phase of a failover is its longest time. */
char *figure_measure_find(const char *written, bool windowed, char **ret_problem);
/* The full paths of the measures of --measure. NULL: one does not exist; an error was printed. */
GStrv figure_measures_parse(const char *written, bool windowed);
/* The same for these results. One from before 0.11 has no overall measures, so it shows those of publishing. */
GStrv figure_measures_of(const char *written, const struct results *results);

/* The position of a text in a list, which gets a copy if it lacks the text. */
guint text_index(GPtrArray *texts, const char *text);

/* ---- variables of the script ---- */

/* A string in double quotes that gnuplot reads back byte by byte, in a command or in a data block. */
void script_quote(GString *script, const char *bytes);
/* The same for a text to draw: control characters become visible. */
void script_text(GString *script, const char *text);
/* A text as the value of a variable, and a line break. */
void script_string(GString *script, const char *text);
/* Sets a variable to a text, and frees the text. */
void script_take(GString *script, const char *variable, char *text);
/* An array of names as figure_phrase() shows them, and its length in the variable NAME_count. */
void script_names(struct drawing *drawing, const char *variable, const GPtrArray *names);
/* Gives each of these variants the colour and the mark of its place in the scenario file. */
void script_styles(struct drawing *drawing, const struct results *results, const GPtrArray *names);
const char *number_text(double number, char digits[G_ASCII_DTOSTR_BUF_SIZE]);
void script_number(GString *script, double number); /* followed by a space */

/* Rows with numbers for gnuplot, and the same rows with names for the CSV file. `head` is the first line of this
 * file. */
void table_begin(struct drawing *drawing, const char *name, const char *head);
void table_text(struct drawing *drawing, const char *text);                    /* only in the CSV file */
void table_position(struct drawing *drawing, guint position);                  /* only for gnuplot */
void table_number(struct drawing *drawing, double number);                     /* NAN: empty */
void table_interval(struct drawing *drawing, const struct interval *interval); /* three numbers, perhaps infinite */
void table_estimate(struct drawing *drawing, const struct interval *interval); /* the same; no value if unknown */
void table_row_end(struct drawing *drawing);
void table_end(struct drawing *drawing);

/* ---- axes ---- */

/* The range and the ticks of an axis. It is linear and includes 0, except for shares, or it is logarithmic if the
 * values differ much. With a 0 or with negative values, the logarithmic axis has a linear part around 0. */
struct axis {
    enum measure_unit unit;
    double least, most;       /* of all values and ends of intervals */
    double smallest, largest; /* distances of values from 0, except 0 itself */
    bool values;              /* there are some */
    bool arrows[2];           /* it needs room for an arrow below; above */
    guint ticks;              /* about this many fit; 0: four */
    bool linear;              /* whatever the values are */
    bool rate, bytes;         /* the values are per second; are bytes */
    double factor;            /* from a value to the unit that the user's label names; 0: it names none */
};
void axis_value(struct axis *axis, double value); /* NAN is ignored */
/* Makes room for a minor mark, after the first value. Unlike a value, it may be too close to 0 to be told apart. */
void axis_widen(struct axis *axis, double value);
void axis_interval(struct axis *axis, const struct interval *interval);
/* The difference of two bounds can have any value. It gets no mark, and axis_estimate() keeps no room for it. */
bool interval_is_unknown(const struct interval *interval);
#define UNKNOWN_RANGE ((struct value_range){.censored = 1, .at_least = -INFINITY, .at_most = INFINITY})
void axis_estimate(struct axis *axis, const struct interval *interval);
/* Opens the interval of a value or difference that is only a range, so that it gets an arrow towards the true value. */
struct interval interval_opened(struct interval interval);
/* The same for a value, which gets no mark if it can be anything. */
struct interval interval_marked(enum measure_unit unit, struct interval interval);
struct interval result_mark(const struct result_variant *variant, const char *path); /* ... from result_interval() */
/* Appends a string with gnuplot commands for the axis x or y, and a line break. They define the function to_x() or
 * to_y(), which maps a value to its position. tick_x() or tick_y() returns the text to print for the text of a tick. */
void script_axis(GString *script, char letter, const struct axis *axis);
/* The approximate position of a value on the axis, from 0 to 1. */
double axis_place(const struct axis *axis, double value);
/* For its label: such as "ms", "per run", "log scale" if each tick has a unit, or "". */
const char *axis_unit(const struct axis *axis);
/* From seconds to the minutes, hours or days of a long linear time axis. 0: it is no such axis. */
double axis_long_time_factor(const struct axis *axis);
const char *axis_scale_words(const struct axis *axis); /* "": it is linear */

/* ---- label_texts.c. The caller frees each char*. ---- */

struct figure_texts *figure_texts_new(void);
void figure_texts_free(struct figure_texts *texts);
/* These two never replace a text that is already set. The second one reads the scenario of a result. */
void figure_label_add(struct figure_texts *texts, const char *name, const char *text);
void figure_texts_read(struct figure_texts *texts, const char *directory);
/* After drawing: whether this is a measure, or a name that the figure has looked up. */
bool figure_label_is_known(const struct figure_texts *texts, const char *name);

/* The user's label for a name, or the name. */
const char *figure_label(const struct drawing *drawing, const char *name);
/* The same for each name in a phrase such as "sync, timeout = 2s". */
char *figure_phrase(const struct drawing *drawing, const char *phrase);
char *measure_words(const struct drawing *drawing, const char *path);
/* Words for one of these varied keys, such as "detector timeout". The list ends with NULL. */
char *setting_words(const struct drawing *drawing, const char *const *paths, guint index);

/* ---- fault_labels.c ---- */

/* Lets figure_label() tell the fault of a row of faults.csv in plain words, with its targets if all rows agree. */
void fault_label_learn(const struct drawing *drawing, const struct csv_row *row);

/* ---- axis_labels.c. The caller frees each char*. ---- */

/* The words with their unit. If the figure has only this label for the axis x or y, `letter` names the axis, and the
 * user's label for it replaces the words. Otherwise it is 0. */
char *axis_label(const struct drawing *drawing, char letter, const char *words, const char *unit);
/* The same with the unit of an axis. The axis takes the unit of a time or a rate that the label names, so call these
 * two before script_axis(). The second one gives "confirm latency, median (ms)". */
char *axis_title(const struct drawing *drawing, char letter, const char *words, struct axis *axis);
char *measure_title(const struct drawing *drawing, char letter, const char *path, struct axis *axis);
/* A rate per second in the unit of an axis with this `factor`, such as "600/min". */
char *rate_axis_words(double rate, double factor);
/* For a column of a table, whose cells have their own units. */
char *measure_head(const struct drawing *drawing, const char *path);
/* For the x axis of a sweep with values such as "2s". *ret_factor is as `factor` of an axis. */
char *setting_title(const struct drawing *drawing, const char *words, const char *value, const char *scale,
                    double *ret_factor);

/* ---- widths, in label_texts.c ---- */

/* The room for a text, in units of its size. It suffices for Helvetica and for the fonts that stand in for it. */
double text_ems(const char *text);
/* Gives the same widths to wide() in plots/style.gp. */
void script_glyphs(GString *script);

/* ---- footnotes.c ---- */

enum { METHODS_MAX = 2 };
#define NOTES_LABEL "notes" /* the label with this name replaces the notes, which go to the caption */
/* A stored value does not have the cause of its own bound, so these words cover all causes. */
#define BOUND_CAUSES "messages never arrived, or the measurement ended too early"
/* Adds a sentence below the figure. Not between table_begin() and table_end(). */
void figure_note(struct drawing *drawing, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Adds a sentence on the method to the caption, which has room for two after the finding. A third becomes a note. */
void figure_method(struct drawing *drawing, const char *format, ...) G_GNUC_PRINTF(2, 3);
size_t variant_runs(const struct result_variant *variant, const char *path); /* that have a value */
/* "8 runs", or "6 to 10 runs" if the variants differ. The caller frees it. */
char *runs_words(const struct results *results);
/* Adds to the caption what the values are, such as "Means of 8 runs ...". */
void means_caption(struct drawing *drawing, const struct results *results, const char *const *paths, guint count);
/* "a, b and c" with the user's labels. The caller frees it. */
char *figure_list(const struct drawing *drawing, const GPtrArray *names);
/* Names the variants that have no value of a measure that others have. */
void missing_note(struct drawing *drawing, const struct results *results, const char *path);
/* Names the variants that lack any of these measures, as "a or with b". The list ends with NULL. The caller
 * frees the text. NULL: none or all of them do. */
char *missing_words(const struct drawing *drawing, const struct results *results, const char *const *paths);

/* Whether a run ended with unanswered publishes or with messages in a queue. Its count of losses can then seem safe. */
bool variant_is_unfinished(const struct result_variant *variant);
/* Explains the marks of such points of a sweep, and names the points. */
void unfinished_note(struct drawing *drawing, const struct results *results);

/* Whether two variants or points of a result had the same kinds of faults. */
bool faults_are_alike(struct json_object *entry, struct json_object *other);
/* The first of the entries with the most common faults. NULL: there are no entries. */
struct json_object *faults_most_common(const GPtrArray *entries);
/* A sentence about the entries with other faults; `names` has one for each. The caller frees it. NULL: none has. */
char *faults_difference(const struct drawing *drawing, const GPtrArray *entries, const GPtrArray *names);
/* After drawing: notes on what makes variants hard to compare, such as other faults. It needs `drawing->plotted`. */
void caveats_note(struct drawing *drawing, const struct results *results);
void deadlines_note(struct drawing *drawing, const char *path);

/* ---- main_measures.c: whether different automatic deadlines can decide which variant is better ---- */

bool deadlines_distort_pair(const struct result_variant *one, const struct result_variant *other, const char *path);
bool deadlines_distort_any(const struct results *results, const char *path);

/* ---- footnotes.c: marks that overlap ---- */

/* The place of a mark in its panel, from 0 to 1, and the variant or line that it belongs to. */
struct spot {
    double x, y;
    guint series;
};
/* The size of a mark, from 1 on. It grows for each later series that has a mark there, so all of them can be seen. */
double spot_size(struct drawing *drawing, const GArray *spots, guint index);

/* ---- shown_run.c ---- */

/* The run of a variant that a figure of events shows. In a comparison, it has the first seed. The folder of the variant
 * keeps the first run with a finding instead, which cannot be compared with those of the other variants. */
struct shown_run {
    guint64 seed;
    struct json_object *entry; /* of the variant in the comparison; NULL: the folder of the variant has this run */
    const char *directory;     /* has its timeline.csv and faults.csv */
    guint64 format;
    bool typical;
};
struct shown_run shown_run_of(const struct results *results, const struct result_variant *variant);
/* The same for a timeline, which shows the `typical_seed` of a comparison if that has one. */
struct shown_run shown_run_typical(const struct results *results, const struct result_variant *variant);
/* The run in the folder of the variant, which can have another seed than its comparison. */
struct shown_run shown_run_stored(const struct result_variant *variant);
/* Names the seed in the caption. `runs` has one for each variant. */
void shown_runs_report(struct drawing *drawing, const struct results *results, const struct shown_run *runs);
/* NAN: this run has no value of the measure. */
double run_measure(const struct result_variant *variant, const char *path, guint64 seed);
/* Whether the run has publishes, but none of them asked for a confirm. */
bool run_lacks_confirms(const struct result_variant *variant, guint64 seed);
/* Whether a measure is only a lower bound in this run. */
bool run_is_cut(const struct result_variant *variant, const char *path, guint64 seed);

/* ---- gnuplot.c ---- */

#define GNUPLOT_OUTPUT "" /* plots/style.gp then draws to standard output */

/* The path of a gnuplot that can write this format, or NULL. The caller frees it. */
char *gnuplot_find(const char *format);
/* Runs a script that draws to GNUPLOT_OUTPUT. The caller frees the figure. NULL: an error was printed. */
GString *gnuplot_draw(const char *script, const char *format);

/* ---- figure_files.c ---- */

struct figure_file {
    const char *path;
    const char *bytes;
    size_t size;
};
/* Replaces no file before all of them are on the disk. False: an error was printed. */
bool figure_files_write(const struct figure_file *files, size_t count);

/* Whether the file belongs to a result, as the timeline.csv beside a figure timeline.svg does. */
bool figure_file_is_of_result(const char *path);
/* False: the directory of the file does not exist; an error was printed. */
bool figure_directory_exists(const char *file);

/* The text of a file in plots/. The caller frees it. NULL: an error was printed. */
char *figure_template(const char *name);
/* The same for the complete gnuplot script: the common style, variables and data, and the file of the kind. */
char *figure_script_whole(const struct drawing *drawing, const struct figure_kind *kind, const char *format,
                          const char *file);

/* ---- figure_timeline.c ----
 * The data of a timeline figure: the rows, faults and marks of each variant. */

enum {
    ROW_TIME,
    ROW_OFFERED,
    ROW_CONFIRMED,
    ROW_CONSUMED,
    ROW_P50,
    ROW_P99,
    ROW_WAITING,
    ROW_DELIVERED,
    ROW_COMPLETION_P50,
    ROW_COMPLETION_P99,
    ROW_VALUES,
};

struct timeline_point {
    double values[ROW_VALUES]; /* NAN: not measured */
};

struct timeline_fault {
    char *name;
    double begin, end;
};

struct timeline_column {
    char *directory, *variant;
    GArray *rows;     /* struct timeline_point */
    GArray *faults;   /* struct timeline_fault */
    GArray *marks;    /* struct lane_mark; those of a lane are in the order of time */
    guint recorded;   /* bit per lane that the result records */
    guint censored;   /* bit per lane of outages whose last one was cut short */
    double lost;      /* the row of the scorecard in this run; NAN: unknown */
    double delivery_outage; /* the same */
    bool names_stop;  /* the scorecard has the share on time and the longest delivery stop instead of that outage */
    bool unprocessed; /* some unprocessed messages have no mark as lost ones */
    bool unconfirmed; /* no publish asks for a confirm, so the rows have no rate of confirms */
    double load_end, window;
    double repair;            /* later latencies are only lower bounds; INFINITY: all are exact */
    double completion_repair; /* the same from end to end */
};

/* The number in an optional column of timeline.csv. NAN: there is none. */
double row_added_number(const struct csv_row *row, const char *name);
const char *row_added_text(const struct csv_row *row, const char *name); /* NULL: there is none */
/* Adds the marks of a row of timeline.csv. Returns NULL, or why the row is wrong. */
const char *marks_read(struct timeline_column *column, const struct csv_row *row);
/* Adds what result.json records about the run of the column, after its rows were read. */
void marks_complete(struct timeline_column *column, const struct results *results);
/* Replaces the delivery marks by the work marks, if there are any. The scorecard prints the same rows. */
void marks_include_failing_work(struct timeline_column *column);
/* Writes the lanes for plots/timeline.gp, and explains them in notes. `ems` is the width of the figure, in units
 * of the size of its text. Returns the time that is as wide as this unit. */
double lanes_script(struct drawing *drawing, const GPtrArray *columns, const GPtrArray *names, GArray *limits,
                    double time_max, double ems);
/* The columns of the marks in the CSV file of the figure: their names, and the values of the marks from the index
 * *next until the time `to`. *next advances past them. */
void marks_table_head(GString *table);
void marks_table_row(GString *table, const struct timeline_column *column, double to, guint *next);

/* Writes the data for plots/timeline.gp. `columns` has struct timeline_column, in the order of `names`. */
void timeline_script(struct drawing *drawing, const GPtrArray *columns, const GPtrArray *names, GArray *limits);

#endif
