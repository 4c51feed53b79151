/* Turns a simulated run, or a counterexample of the model checker, into a list of readable events (a story).
 * `crashq trace` and reports show it as text, JSON or a sequence diagram. */
#ifndef CRASHQ_ANALYSIS_STORY_H
#define CRASHQ_ANALYSIS_STORY_H

#include <glib.h>
#include <stdio.h>

#include "sim/world/event.h"
#include "sim/world/history.h"
#include "sim/world/real_finding.h"
#include "sim/world/shape/shape.h"
#include "sim/world/world.h"

/* ---- story.c ---- */

struct story;
typedef void (*story_listener)(void *context, const struct event *event);
struct story *story_new(const struct world_shape *shape, story_listener listener, void *context);
void story_free(struct story *story);
/* From now on, also the events from which a reader can compute the outages. */
void story_tell_waits(struct story *story);
/* From now on, the story also has the steps of replication (protocol.c). */
void story_tell_protocol(struct story *story);
/* After story_tell_protocol(): in this period, also how the nodes of a program of --model change their variables. */
void story_tell_changes(struct story *story, int64_t from_ns, int64_t to_ns);
/* From now on, this listener gets the mismatch of each broken property, before its event. */
typedef void (*mismatch_listener)(void *context, const struct mismatch *mismatch);
void story_tell_mismatches(struct story *story, mismatch_listener listener, void *context);
/* After each action of the world. */
void story_applied(struct story *story, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *effects);
/* The history of a run: its faults, and the properties that the simulator finds broken between two actions. */
void story_recorded(struct story *story, const struct history_event *event);

/* "published web.1/1988 to n1"; the name of the actor comes before it. Free it with g_free(). */
char *event_text(const struct world_shape *shape, const struct event *event);
/* The message that a frame carries; NULL: none. */
const struct message *frame_message(const struct frame *frame);
/* The content of a frame in words, such as "asks for a vote". Free it with g_free(). */
char *frame_text(const struct world_shape *shape, const struct frame *frame);
/* Dependencies have names too, although they are no actors of the world. */
static inline bool actor_has_name(const struct world_shape *shape, uint32_t actor)
{
    return actor < shape->actor_count + shape->scenario->dependency_count;
}
/* "web.1/1988", the 1988th message of this producer; "web.1+2/7" after it was restarted twice. */
char *message_name(const struct world_shape *shape, const struct message *message);
/* "n1, n3" for bits of nodes, and "entry 7 of term 2" for a position (protocol.c). Free them with g_free(). */
char *nodes_text(const struct world_shape *shape, uint64_t nodes);
char *position_text(uint64_t position);
/* False: the text is not the name of a message. */
gboolean message_parse(const struct world_shape *shape, const char *name, struct message *ret_message);
static inline gboolean message_same(const struct message *a, const struct message *b)
{
    return a->producer == b->producer && message_epoch(a) == message_epoch(b) && a->sequence == b->sequence;
}

/* ---- transfers.c ---- */

enum transfer_end { TRANSFER_ARRIVED, TRANSFER_LOST, TRANSFER_UNDER_WAY };

struct transfer {
    int64_t sent_ns, ended_ns;
    uint32_t from, to; /* actors */
    enum transfer_end end;
    bool followed; /* it carries the followed message, or it is the answer to such a frame */
    struct frame frame;
};

typedef void (*transfer_listener)(void *context, const struct transfer *transfer);
struct transfers;
/* `followed` may have the sequence 0: no message. The listener receives each transfer when it ends, except those that
 * are already on their way in `world`. */
struct transfers *transfers_new(const struct world *world, const struct message *followed, transfer_listener listener,
                                void *context);
/* After each action of the world. */
void transfers_applied(struct transfers *transfers, int64_t time_ns, const struct action *action,
                       const struct world *world, const struct world_effects *effects);
/* Reports the frames that are still on their way, and frees everything. */
void transfers_end(struct transfers *transfers, int64_t time_ns);

/* ---- diagram.c ---- */

struct diagram;
struct diagram *diagram_new(const struct world_shape *shape, bool listed);
void diagram_event(struct diagram *diagram, const struct event *event);
void diagram_transfer(struct diagram *diagram, const struct transfer *transfer);
/* Writes the diagram, and frees it. False: there were too many events, and nothing was written. */
bool diagram_end(struct diagram *diagram, FILE *to);

/* The same for a report: appends the SVG, and another one for a narrow screen. Both stay empty if there are no events
 * or too many. */
void diagram_end_both(struct diagram *diagram, GString *wide, GString *narrow);

/* ---- explanation.c ---- */

enum { EXPLANATION_EVENTS = 28 };

struct explanation;
/* Of the first breach of `property` from `from_ns` on. `message` is its subject, if that is known; sequence 0: none. */
struct explanation *explanation_new(const struct world_shape *shape, enum property property, int64_t from_ns,
                                    const struct message *message);
void explanation_event(void *context, const struct event *event);
void explanation_mismatch(void *context, const struct mismatch *mismatch);
/* Frees it, and returns at most EXPLANATION_EVENTS struct event, with the breach last. NULL: there was none. */
GArray *explanation_end(struct explanation *explanation);
/* Whether one of these events sends or receives the frame. */
bool explanation_has_transfer(const GArray *events, const struct transfer *transfer);

/* Whether the event has a lasting effect, such as a crash, and whether `event` ends that of an earlier one. */
bool event_lasts(const struct event *event);
bool event_ends(const struct event *event, const struct event *earlier);

/* ---- live_history.c ---- */

/* The caller frees the text. */
char *live_history_text(const struct world_shape *shape, const GArray *events);
/* Appends each struct event of the run in this directory. Returns the exit status; an error was printed. */
int live_history_read(const char *directory, const struct world_shape *shape, GArray *events);

/* ---- real_history.c ---- */

#define REAL_LOG_BEGAN "crashq: the load began at " /* the first line of each log; the nodes' date and time follow */
#define REAL_REPORT_FILE "finding.md"
#define REAL_SCRIPT_FILE "finding.py"

struct real_history {   /* of a run on a real broker in virtual time */
    GArray *events;     /* struct event */
    GPtrArray *logs;    /* char*, by actor; NULL: it has none */
    GArray *injections; /* struct history_event of the faults; a result does not store them */
    char *death;        /* a node has ended by itself, with its last lines; NULL: none has, or this was read */
    /* A history that was read lacks the rest, too. */
    struct real_finding finding;
    bool refuses_damage;          /* a node has refused its damaged files */
    struct tree_node *operations; /* of a workload, as workload_listed() has them; or NULL */
    uint32_t unanswered;          /* of these */
    char *first_unanswered;       /* in words, or NULL */
    bool was_slowed;              /* a node was in a busy loop */
    char *report, *script;        /* for the broker's maintainers; each can be NULL */
    const char *known;            /* interned name of the known defect that explains `finding`, or NULL */
    char *draft;                  /* a known-defects entry for a new finding, or NULL */
    char *excused;                /* comma-separated known defects that the run continued after, or NULL */
};

struct quote { /* a line of a node */
    int64_t time_ns;
    uint32_t node;
    char *text;
};

/* Takes ownership of the events. */
struct real_history *real_history_new(GArray *events);
/* Of the run in this directory. NULL: an error was printed, and *ret_status is the exit status. */
struct real_history *real_history_read(const char *directory, const struct world_shape *shape, int *ret_status);
void real_history_free(struct real_history *history);
/* Such as "logs/n1.log". The caller frees it. */
char *real_log_name(const struct world_shape *shape, uint32_t actor);
/* The few lines of this period that tell most, in their order (struct quote). Free it with g_array_unref(). */
GArray *real_history_quotes(const struct real_history *history, const struct world_shape *shape, int64_t from_ns,
                            int64_t to_ns);

/* ---- mismatch_text.c ---- */

struct json;

/* NULL: the mismatch has no kind. Free them with g_free(). */
char *mismatch_expected(const struct world_shape *shape, const struct mismatch *mismatch);
char *mismatch_seen(const struct world_shape *shape, const struct mismatch *mismatch);
/* Writes the members `expected` and `seen`. */
void mismatch_json(struct json *json, const struct world_shape *shape, const struct mismatch *mismatch);

/* The things that these texts name. A story selects its events by them. */
struct concern {
    uint64_t messages[2]; /* message_key(); 0: none */
    node_set nodes;       /* a bit for each */
    uint32_t clients[2];  /* actors; 0: none */
    uint64_t terms[2];    /* of elections; 0: none */
    uint64_t index;       /* in the log; 0: none */
};
struct concern mismatch_concern(const struct world_shape *shape, const struct mismatch *mismatch);

/* ---- protocol.c ---- */

/* The `value` of the event. The comments name its `details`, which are otherwise `term` and the end of the log. */
enum protocol_step {
    /* rare */
    STEP_ASKS,
    STEP_VOTES,
    STEP_KNOWS_TERM,      /* after a restart */
    STEP_HAS_LOG,         /* after a restart; before: the end before the crash, if it was another */
    STEP_REPLACES,        /* before: the end until now */
    STEP_REJECTS,         /* position: the last entry that can be equal */
    STEP_UNDO,            /* position: the last entry that stays */
    STEP_SNAPSHOT_BEGINS, /* no details */
    STEP_SNAPSHOT_ENDS,   /* position: its last entry; before: the number of messages in it */
    STEP_INSTALLED,
    STEP_RESUMED, /* before: the number of publishes */
    STEP_RECORDS, /* position: the in-sync set */
    STEP_HANDS_OVER,
    /* rare, between a member and a node. term: the generation; position: an offset */
    STEP_JOINS,
    STEP_ASSIGNS,
    STEP_REBALANCES,
    STEP_FENCES,
    STEP_SEEKS,
    /* for each message or entry */
    STEP_SENDS,   /* position: the entry; before: the one before it, if the frame names it */
    STEP_STORES,  /* before: the end until now */
    STEP_ACKS,    /* position: an index */
    STEP_COMMITS, /* position and before: indexes */
    STEP_COPIES,
    STEP_FORWARDS,
    STEP_RELAYS,
    STEP_HELD,
    /* compaction */
    STEP_MOVES,
    STEP_FOLDS,
    STEP_TRIMS, /* position: the first byte that stays */
    /* models other than the broker. before: the GQuark of a program's text; 0: none */
    STEP_OWN, /* a model's own frame, whose kind is the `position` */
    STEP_CHANGES,
    STEP_CHANGES_OMITTED,
    /* frequent, between a member and a node */
    STEP_BEATS,
    STEP_STABLE,
    STEP_SENDS_COMMIT,
    STEP_STORES_COMMIT,
    STEP_SERVES,
};

static inline bool event_is_step(const struct event *event, enum protocol_step step)
{
    return event->kind == EVENT_PROTOCOL && event->value == step;
}

struct protocol;
struct protocol *protocol_new(const struct world_shape *shape);
void protocol_free(struct protocol *protocol);
/* Both return whether there is an event. They need all observations and frames, in their order. */
bool protocol_observed(struct protocol *protocol, const struct observation *seen, struct event *ret);
bool protocol_sent(struct protocol *protocol, const struct world *world, const struct pending *pending,
                   struct event *ret);

/* After each action, until it returns false: a node has trimmed its log. */
bool protocol_trimmed(struct protocol *protocol, const struct world *world, struct event *ret);
/* The same: a node of a program has changed its variables. */
bool protocol_changed(struct protocol *protocol, const struct world *world, struct event *ret);
/* The body of a frame that a program has sent and not yet received; NULL: it has none. Free it with g_free(). */
char *protocol_body(const struct world *world, const struct frame *frame);
void protocol_put(GString *text, const struct world_shape *shape, const struct event *event);

/* ---- trace_formats.c ---- */

enum trace_format { TRACE_TEXT, TRACE_JSONL, TRACE_SVG, TRACE_PERFETTO, TRACE_FORMATS };
extern const char *const trace_format_names[TRACE_FORMATS];

struct trace_output;
/* `listed`: the time is the number of an action. */
struct trace_output *trace_output_new(FILE *to, const struct world_shape *shape, enum trace_format format, bool listed);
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
