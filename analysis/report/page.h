/* Defines a report independently of its output format: a list of blocks, such as sentences, tables and figures, with
 * the test cases that CI sees. Commands fill it from their results, and the files write_*.c render it.
 *
 * The terminal is one of the formats. It leaves out headings, notes, figures and definitions, and shows details only
 * with --verbose, but it states the same conclusion. A new format is a file write_NAME.c and a row in formats.c.
 *
 * All texts are plain and may come from users. Only the writers know markup, and they escape every text. A report
 * copies or takes its texts, and owns its blocks. */
#ifndef CRASHQ_PAGE_H
#define CRASHQ_PAGE_H

#include <glib.h>
#include <stdbool.h>

#include "analysis/text/judgement.h"
#include "analysis/text/severity.h"

enum block_kind {
    BLOCK_ANSWER,  /* a statement of the conclusion, which is written first */
    BLOCK_SECTION, /* a heading */
    BLOCK_FOLDED,  /* the heading of a section that the reader opens */
    BLOCK_TEXT,
    BLOCK_NOTE, /* explains the block before it, or why one is missing */
    BLOCK_CODE,
    BLOCK_TABLE,
    BLOCK_FIGURE,
    BLOCK_ANIMATION, /* the JSON of animation.c */
    BLOCK_POSTER,    /* a sentence about the start of the animation, which a page shows with that picture at its top */
};

enum { TABLE_ROWS_MAX = 200 };

/* The colours of a grid. Each cell also tells its state in words. */
enum grid_tone {
    TONE_NONE = '-',
    TONE_GOOD = 'g',
    TONE_UNCOUNTED = 'u',
    TONE_RISK = 'r',
    TONE_LOSS = 'l',
    TONE_SHADES = '0', /* a matrix adds its enum matrix_shade */
};

struct page_table {
    GPtrArray *cells; /* char*: row by row, the head first. A second line is a remark, such as an interval */
    GString *aligns;  /* a letter for each column: t for text, n for numbers, k for short keys, d for definitions */
    GArray *marked;   /* guint: rows that show harm; the head is row 0 */
    guint64 omitted;  /* cells after TABLE_ROWS_MAX rows */
    bool folds;       /* a name and a number in each row: the terminal puts several rows on a line */
    bool whole;       /* it omits no rows */
    bool extremes;    /* the lowest and highest values of a sweep, which HTML folds if it has a main figure */
    bool overview;    /* HTML shows it next to the main figure */
    bool flush;       /* the terminal does not indent it */
    /* A grid: a letter of enum grid_tone for each cell. HTML shows it above the conclusion. NULL: a plain table */
    GString *tones;
    /* SVG of the same events, for wide and narrow screens. HTML shows it, and folds the table. NULL or empty: none */
    GString *diagram, *narrow_diagram;
    GArray *scorecards; /* struct scorecard_column: the values behind the cells. NULL: it is no scorecard */
    guint64 minor_rows; /* of a scorecard, a bit for each row that the terminal may fold; the head is row 0 */
    /* A matrix, which has a column for each variant: for each cell, the struct report that it opens in HTML, or NULL */
    GPtrArray *details;
    GPtrArray *links; /* for each cell, the heading (a block) to which HTML links it, or NULL; can be NULL itself */
};

enum statement_role {
    STATEMENT_PLAIN,
    STATEMENT_CAVEAT, /* it limits the verdict */
    /* The first word of these names their role. A label replaces it: that of a doubt in report_conclude(). */
    STATEMENT_NOTE,
    STATEMENT_DOUBT,
};

struct page_block {
    enum block_kind kind;
    char *text; /* of a table or figure: the caption */
    /* A word such as "repeat", for a statement, text or code of one line. The terminal ends with these lines.
     * A text with the label "verdict" is a reason for the verdict, and all formats begin with it. */
    const char *label;
    enum severity severity; /* of the harm that a statement tells */
    enum statement_role role;
    bool leads;           /* a statement that comes even before the worst harm */
    bool explains_bounds; /* a note that says how its table marks them */
    bool counts_runs;     /* a caption that gives the number of runs */
    /* The flags of a heading apply to its section, except for the blocks with a label. */
    bool detail;    /* the terminal shows it only with --verbose */
    bool page_only; /* the terminal never shows it */
    union {
        struct page_table table;
        struct {
            GString *narrow, *wide; /* SVG; wide NULL: the figure needs only half of the page */
            const char *about;      /* for readers who cannot see it */
            bool main;              /* the default plot of a comparison or sweep, which HTML shows first */
        } figure;
    };
};

struct report {
    char *title, *origin; /* the scenario; the kind of result, and its runs */
    char *stamp;          /* continues the origin in pages and with --verbose: fingerprint and version */
    char *runs;           /* "8 runs of each variant", as in the origin; NULL: the result counts none */
    char *verdict;        /* "held", "violated", "vacuous" ... */
    GPtrArray *blocks;    /* struct page_block */
    GArray *cases;        /* struct judgement: the name of each case is its key */
    bool continues;       /* the terminal has already shown title and origin */
    bool verdict_shown;   /* ... and the verdict; see report_print_verdict() */
    bool verbose;         /* the terminal shows the details */
    bool concluded;       /* see report_conclude() */
    bool unmodelled;      /* a run met a rule of the real broker that crashq lacks */

    struct json_object *estimates; /* of a horizon: the values behind its tables; otherwise NULL */
    struct json_object *matrix;    /* the same for a result with a matrix */
};

struct report *report_new(void);
void report_free(void *report);
struct page_block *report_add(struct report *report, enum block_kind kind, const char *format, ...) G_GNUC_PRINTF(3, 4);
struct page_block *report_labelled(struct report *report, enum block_kind kind, const char *label, const char *format,
                                   ...) G_GNUC_PRINTF(4, 5);
void report_statement(struct report *report, enum statement_role role, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Adds a statement of the conclusion that tells harm. With SEVERITY_NONE, it is like any other statement. */
void report_harm(struct report *report, enum severity severity, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Ends a conclusion that must fit a screen. Its doubts, its statements after the fifth, and all that follow become
 * lines with the label "doubtful" or "note". */
void report_conclude(struct report *report);
/* Moves the leading statements before all others, and then those that tell harm, the worst first, and the notes. */
void report_rank(struct report *report);
enum severity report_severity(const struct report *report);
/* NULL: the report shows no verdict, because it has none, or has held without giving a reason. */
const struct outcome_row *report_verdict(const struct report *report);
/* The reasons (char*) of that verdict, of which each gets a line. Without a reason, there is one empty text. */
GPtrArray *report_reasons(const struct report *report);
bool block_is_matrix(const struct page_block *block);
bool block_is_reason(const struct page_block *block);
/* Whether it is a scorecard that belongs below the conclusion. */
bool block_is_scorecard(const struct page_block *block);
#define SCORECARD_CAPTION "Message loss, availability and latency."
/* For pages, in which each table needs a caption. Without one of its own, it gets its heads. The caller frees it. */
char *table_caption(const struct page_block *block);
/* The longest list of struct scorecard_column in its tables. NULL: it has none. */
const GArray *report_scorecards(const struct report *report);
/* The first block with this label, or NULL. */
struct page_block *report_find(const struct report *report, const char *label);
struct page_block *report_last(const struct report *report);
/* Makes details of the blocks from this index on, except for the statements of the conclusion. */
void report_details_from(struct report *report, guint first);
/* `format` gives the name. */
void report_case(struct report *report, enum outcome_kind outcome, const char *message, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
/* The statements that are details, or the others, as sentences; those with a label last. The caller frees them. */
char **report_statements(const struct report *report, bool details);
/* The lines of the verdict, such as "FAIL: REASON", and then all statements. The caller frees them. */
char **report_conclusion(const struct report *report);
bool report_says(const struct report *report, const char *text); /* in that conclusion */
/* The first reason of the verdict, or else the first statement. */
const char *report_headline(const struct report *report);

/* `columns` is such as "k:time|t:event", or "". Writers leave out a table without rows, and the terminal leaves out a
 * head without words. */
struct page_table *report_table(struct report *report, const char *caption, const char *columns);
void column_add(struct page_table *table, char align, const char *head); /* before the first cell */
void cell_add(struct page_table *table, const char *text);
void cell_take(struct page_table *table, char *text);
/* Counts rows that the result does not list. The writers give their number. */
void table_omit(struct page_table *table, double rows);
/* Makes the table a grid, and gives the last cell a colour. */
void cell_tone(struct page_table *table, enum grid_tone tone);
/* Makes the table a matrix, and takes the details of the last cell. */
void cell_open_to(struct page_table *table, struct report *details);
/* Links the last cell to a section of the same report. `heading` can be NULL. */
void cell_link_to(struct page_table *table, const struct page_block *heading);
void row_mark(struct page_table *table, bool harmed); /* after its last cell */
bool row_is_marked(const struct page_table *table, guint row);
bool table_has_head(const struct page_table *table);   /* with any word in it */
guint page_table_rows(const struct page_table *table); /* with the head */

/* Appends a text for an element or an attribute of HTML or XML. */
void markup_append(GString *out, const char *text);
/* "Evidence: TEXT." for a block with a label, otherwise its text. The caller frees it. */
char *block_sentence(const struct page_block *block);

/* The writers append struct report to a text. False: an error was printed. */
bool page_text(GString *out, const GPtrArray *reports);
bool page_html(GString *out, const GPtrArray *reports);
bool page_markdown(GString *out, const GPtrArray *reports);
bool page_latex(GString *out, const GPtrArray *reports);
bool page_junit(GString *out, const GPtrArray *reports);
bool page_csv(GString *out, const GPtrArray *reports); /* each has scorecards, `estimates` or a `matrix` */
/* Prints a report as page_text() writes it, and frees it. A terminal also gets colours and wrapped lines. Title, origin
 * and verdict can be NULL. */
void report_print(struct report *report);
/* Prints only its title, origin and verdict, and frees it. The complete report follows with `verdict_shown`. */
void report_print_verdict(struct report *report);
/* Prints only its table of failures, below a warning, as far as the terminal has room. Frees it, and returns the number
 * of lines. */
guint report_print_provisional(struct report *report);
void report_erase(guint lines); /* the last ones on the terminal */
/* Whether a person watches standard output. */
bool report_has_terminal(void);

#endif
