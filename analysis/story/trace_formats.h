/* The formats in which `crashq trace` prints events. All except the diagram are written event by event. */
#ifndef CRASHQ_TRACE_FORMATS_H
#define CRASHQ_TRACE_FORMATS_H

#include <stdio.h>

#include "analysis/story/story.h"
#include "analysis/story/transfers.h"

enum trace_format { TRACE_TEXT, TRACE_JSONL, TRACE_SVG, TRACE_PERFETTO, TRACE_FORMATS };
extern const char *const trace_format_names[TRACE_FORMATS];

struct trace_output;
/* `listed`: the time is the number of an action. TEXT begins each line with `indent` spaces. */
struct trace_output *trace_output_new(FILE *to, const struct world_shape *shape, enum trace_format format, bool listed,
                                      int indent);
void trace_output_event(void *output, const struct event *event);
void trace_output_transfer(void *output, const struct transfer *transfer); /* only SVG and PERFETTO need them */
/* Writes the rest, and frees the output. False: SVG had too many events, and nothing was written. */
bool trace_output_end(struct trace_output *output);

/* A line of the text or a row of the diagram: an event, or several that differ only in the actor. A fault of several
 * links has one line for each actor, with all its peers. */
#define LINE_ACTORS_MAX 32
struct trace_line {
    struct event event;               /* the first one */
    uint32_t actors[LINE_ACTORS_MAX]; /* the first ones */
    guint count;                      /* 0: no event yet */
    uint32_t peers[LINE_ACTORS_MAX];
    guint peer_count;
};
/* False: the event belongs to another line. The times in a line are equal, or differ by less than `apart_ns`. */
bool trace_line_add(struct trace_line *line, const struct event *event, int64_t apart_ns);
/* "n1, n2 and 3 more". Free it with g_free(). */
char *trace_line_actors(const struct trace_line *line, const struct world_shape *shape);
/* What they did. Free it with g_free(). */
char *trace_line_text(const struct trace_line *line, const struct world_shape *shape);
/* Whether the actor is one of them. */
bool trace_line_has(const struct trace_line *line, uint32_t actor);

#endif
