/* A report before it has a format. Each result becomes a chapter of blocks, with the test cases that CI sees.
 *
 * All texts are plain and may come from users. Only the writers know markup, and they escape every text. A chapter
 * copies or takes its texts, and owns its blocks. */
#ifndef CRASHQ_PAGE_H
#define CRASHQ_PAGE_H

#include <glib.h>
#include <stdbool.h>

enum block_kind {
    BLOCK_ANSWER,  /* a statement of the conclusion, which is written first */
    BLOCK_SECTION, /* a heading */
    BLOCK_FOLDED,  /* the heading of a section that the reader opens */
    BLOCK_TEXT,
    BLOCK_NOTE, /* explains the block before it, or why one is missing */
    BLOCK_CODE,
    BLOCK_TABLE,
    BLOCK_FIGURE,
    BLOCK_FILM, /* the JSON of film.h */
};

enum { TABLE_ROWS_MAX = 200 };

struct page_table {
    GPtrArray *cells; /* char*: row by row, the head first. A second line is a remark, such as an interval */
    GString *aligns;  /* a letter for each column: t for text, n for numbers, k for short keys */
    GArray *marked;   /* guint: rows that show harm; the head is row 0 */
    guint64 omitted;  /* cells after TABLE_ROWS_MAX rows */
};

struct page_block {
    enum block_kind kind;
    char *text; /* of a table or figure: the caption */
    union {
        struct page_table table;
        struct {
            GString *narrow, *wide; /* SVG; wide NULL: the figure needs only half of the page */
            const char *about;      /* for readers who cannot see it */
        } figure;
    };
};

enum case_outcome { CASE_PASSED, CASE_SKIPPED, CASE_FAILED, CASE_UNDECIDED, CASE_OUTCOMES };

struct page_case {
    enum case_outcome outcome;
    char *name, *message;
};

struct chapter {
    char *title, *origin; /* the scenario; the kind of result and its writer */
    char *verdict;        /* "held", "violated", "vacuous" ... */
    GPtrArray *blocks;    /* struct page_block */
    GPtrArray *cases;     /* struct page_case */
};

struct chapter *chapter_new(void);
void chapter_free(void *chapter);
struct page_block *chapter_add(struct chapter *chapter, enum block_kind kind, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
/* `format` gives the name. */
void chapter_case(struct chapter *chapter, enum case_outcome outcome, const char *message, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
enum case_outcome verdict_outcome(const char *verdict);
/* The first statement of the conclusion. */
const char *chapter_headline(const struct chapter *chapter);

/* `columns` is such as "k:time|t:event", or "". Writers leave out a table without rows. */
struct page_table *chapter_table(struct chapter *chapter, const char *caption, const char *columns);
void column_add(struct page_table *table, char align, const char *head); /* before the first cell */
void cell_add(struct page_table *table, const char *text);
void cell_take(struct page_table *table, char *text);
void row_mark(struct page_table *table, bool harmed); /* after its last cell */
bool row_is_marked(const struct page_table *table, guint row);
guint page_table_rows(const struct page_table *table); /* with the head */

/* Appends a text for an element or an attribute of HTML or XML. */
void markup_append(GString *out, const char *text);
void page_html(GString *out, const GPtrArray *chapters, const char *style, const char *script);
void page_markdown(GString *out, const GPtrArray *chapters);
void page_junit(GString *out, const GPtrArray *chapters);

#endif
