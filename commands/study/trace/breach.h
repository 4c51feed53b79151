/* Repeats a run or a counterexample for the events that explain a broken property (analysis/story/explanation.h). */
#ifndef CRASHQ_TRACE_BREACH_H
#define CRASHQ_TRACE_BREACH_H

#include "analysis/report/door.h"
#include "commands/study/trace/trace.h"

/* The first breach of the property that fits the other members, each of which can be 0. */
struct sought_breach {
    enum property property;
    int64_t from_ns;
    struct message message;
    uint32_t queue; /* 1 + its number */
};

/* Returns struct event. NULL: the repetition has no such breach. */
GArray *breach_explain(const struct trace_source *source, const struct sought_breach *breach);
/* Repeats it again for the frames of these events, and gives the table their diagram. */
void breach_draw(struct page_table *table, const struct trace_source *source, const struct sought_breach *breach,
                 const GArray *events);
/* Ends the diagram, and gives it to the table. */
void table_take_diagram(struct page_table *table, struct diagram *diagram);

#endif
