/* The contents of a diagram, and the place of each row, line and arrow. */
#ifndef CRASHQ_DIAGRAM_LAYOUT_H
#define CRASHQ_DIAGRAM_LAYOUT_H

#include "analysis/story/story.h"

#define DIAGRAM_EVENTS_MAX 20000u

/* Sizes in pixels. */
#define TIME_WIDTH 92.0  /* column with the times */
#define COLUMN_MIN 72.0  /* between two lines */
#define TEXT_GAP 26.0    /* between the last line and the texts */
#define TOP 52.0         /* first row */
#define LINE_HEIGHT 14.0 /* of text */
#define ROW_GAP 6.0      /* between the texts of two rows */
#define ARROW_GAP 13.0   /* between the ends of arrows with labels */
#define PAUSE_HEIGHT 24.0
#define TIME_GAP 50.0   /* between times without rows */
#define LETTER 6.9       /* average width of a letter in a text */
#define NAME_LETTER 8.2
#define LABEL_LETTER 5.7
#define TEXT_LETTERS 46 /* longer texts are wrapped */
#define NARROW_COLUMN 32.0
#define NARROW_LETTERS 30

struct row {
    struct trace_line line;
    char **text; /* lines */
    double y;    /* of the first line */
};

struct moment {
    int64_t time_ns;
    guint row, rows; /* first row, and how many */
    double y;
    double room;    /* below it, for arrows that do not arrive */
    double pause_y; /* of the pause before it; 0: none */
};

struct box {
    double left, top, right, bottom;
};

struct diagram {
    const struct world_shape *shape;
    bool listed;
    bool narrow;       /* times are a part of the texts, names take two lines, and arrows have no labels */
    GArray *events;    /* struct event */
    GArray *transfers; /* struct transfer */
    GArray *rows;      /* struct row */
    GArray *row_of;    /* guint: the row of each event; G_MAXUINT: none */
    GArray *moments;   /* struct moment, by time */
    GArray *labels;    /* struct box, of the arrows */
    double *x;         /* of each actor; 0: it has no line */
    double text_x, width, bottom;
    int64_t typical_ns; /* duration of a transfer */
    int64_t period_ns;  /* from the first event to the last one, apart from earlier ones */
    bool crowded;       /* messages have no rows, and arrows no labels */
    bool single;        /* the diagram is about one message */
    uint32_t used;      /* bits of the items in the legend */
    GString *svg;
};

static inline struct row *row_at(const struct diagram *diagram, guint i)
{
    return &g_array_index(diagram->rows, struct row, i);
}

static inline struct moment *moment_at(const struct diagram *diagram, guint i)
{
    return &g_array_index(diagram->moments, struct moment, i);
}

static inline struct transfer *transfer_at(const struct diagram *diagram, guint i)
{
    return &g_array_index(diagram->transfers, struct transfer, i);
}

static inline bool event_is_failure(const struct event *event)
{
    return event->kind == EVENT_LOST || event->kind == EVENT_BROKEN;
}

/* Computes the places. False: there are too many events. */
bool diagram_lay_out(struct diagram *diagram);
/* The height of an end of an arrow: at `actor`, where a frame arrives from `peer` or is sent to it. */
double diagram_arrow_y(const struct diagram *diagram, int64_t time_ns, uint32_t actor, uint32_t peer, bool arrives);
/* The height of an arrow that does not arrive. Those from the same step spread like a fan: the shortest is steepest. */
double diagram_lost_height(const struct diagram *diagram, const struct transfer *transfer);

#endif
