/* The memory of a node of the journal. Private to this folder.
 *
 *   struct node | groups, one for each queue | connections | peers | Raft groups | lines
 *
 * A line is an object as long as the node needs it for more than its place in the journal:
 *
 *   coming   it was proposed to Raft, or found in the log after a boot, and is not reported yet
 *   waiting  it is in the log of this node, and not committed yet
 *   removed  Raft has replaced it, because it was not committed, and this is not reported yet */
#ifndef CRASHQ_JOURNAL_BLOCK_H
#define CRASHQ_JOURNAL_BLOCK_H

#include <stddef.h>

#include "models/base/arena.h"
#include "models/base/marks.h"
#include "models/journal/journal.h"
#include "models/node/peers.h"
#include "models/node/raft_io.h"
#include "models/node/record.h"

struct line_ref {
    uint32_t at;
};

struct line {
    struct message message; /* sequence 0: an entry without a line, such as the first one of a leader */
    uint64_t index;         /* in the log of Raft */
    uint64_t position;      /* found after a boot: the end of its record */
    uint64_t tag;           /* of the publish that waits for a confirm */
    struct line_ref next;
    uint16_t client; /* 1 + connection of that publish; 0: no publish waits */
    uint16_t reserved;
};

struct line_list {
    struct line_ref first, last;
};

struct group {      /* the journal of one queue */
    uint64_t lines; /* committed ones */
    uint32_t raft;  /* reference */
    struct line_list coming, waiting, removed;
    uint8_t role;    /* enum broker_role, as reported; NONE: it has not started yet */
    uint8_t found;   /* after a boot: the log has a record of it */
    uint16_t voters; /* of a leader, as reported */
    uint8_t reserved[8];
};

struct connection {   /* of a client */
    uint64_t confirm; /* the confirm of this tag waits until the send window has room; 0: none */
    uint16_t queue;   /* 1 + the queue that it publishes to; 0: none yet */
    uint8_t open;
    uint8_t blocked; /* also of a connection to another node */
    uint32_t reserved;
};

enum node_phase {
    PHASE_DOWN,  /* the next input is BOOT */
    PHASE_READS, /* reads its log */
    PHASE_TELLS, /* reports the lines in it */
    PHASE_SERVES,
    PHASE_REFUSED, /* the log is damaged */
};

struct node {
    struct arena arena;
    uint64_t log_end; /* position */
    uint64_t records; /* in the log */
    uint32_t group_table, connection_table, peer_table;
    uint32_t entries_max; /* of a Raft group */
    uint16_t queues, connections, nodes, self;
    uint8_t phase; /* enum node_phase */
    uint8_t first_boot;
    uint8_t continues; /* an OUTPUT_CONTINUE is pending */
    uint8_t full;      /* a line was refused, because the memory is full */
    uint8_t syncing;   /* an fsync is running */
    uint8_t election;  /* BROKER_TIMER_ELECTION is armed */
    uint8_t outputs;   /* the most outputs of a step, except those at its end */
    uint8_t origin;    /* enum log_origin */
};

static_assert(sizeof(struct line) == 64, "no padding in stored structs");
static_assert(sizeof(struct group) == 48, "no padding in stored structs");
static_assert(sizeof(struct connection) == 16, "no padding in stored structs");
static_assert(sizeof(struct node) == 96, "no padding in stored structs");

#define LINE_UNITS ((uint32_t)(sizeof(struct line) / UNIT_BYTES))

static inline struct group *group_at(const struct node *node, uint32_t queue)
{
    CHECK(queue < node->queues);
    return (struct group *)arena_at(&node->arena, node->group_table) + queue;
}

static inline struct raft *group_raft(const struct node *node, const struct group *group)
{
    return raft_at(&node->arena, group->raft);
}

static inline struct connection *connection_at(const struct node *node, uint16_t slot)
{
    CHECK(slot < node->connections);
    return (struct connection *)arena_at(&node->arena, node->connection_table) + slot;
}

static inline struct peers *peers_at(const struct node *node)
{
    return arena_at(&node->arena, node->peer_table);
}

static inline struct line *line_at(const struct node *node, struct line_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

/* journal.c: lays out the tables in a zeroed block. `from` has the numbers that determine their sizes.
 * `window`: of the Raft groups; 0: the default. */
void journal_lay_out(struct node *node, const struct node *from, uint32_t window, uint64_t block_bytes);

/* lines.c */
struct line *journal_line_add(struct node *node, struct line_list *list);                /* a zeroed one, at the end */
void journal_line_move(struct node *node, struct line_list *from, struct line_list *to); /* the first one */
void journal_line_free(struct node *node, struct line_list *list);                       /* the first one */
/* Moves all lines with this index or a higher one. */
void journal_lines_cut(struct node *node, struct line_list *from, uint64_t index, struct line_list *to);

/* ---- a step ---- */

struct step {
    struct node *node;
    const struct broker_input *in;
    struct outputs out;
    struct marks marks;
    bool more; /* work remains for the next step */
};

/* Whether this step has room for more outputs, in addition to those at its end. If not, the next step continues. */
bool journal_has_room(struct step *step, uint32_t outputs);
struct observation *journal_observe(struct step *step, enum observation_kind kind, uint16_t queue);

/* recover.c */
void journal_recover(struct step *step);
void journal_recover_more(struct step *step);

/* group.c: the work that follows from the state of a Raft group */
void journal_group_work(struct step *step, uint16_t queue);
void journal_group_report(struct step *step, uint16_t queue);
/* Proposes a line. False: this node may not add it now. */
bool journal_group_publish(struct step *step, uint16_t slot, const struct frame *frame);

/* clients.c */
void journal_client_frame(struct step *step, uint16_t slot, const struct frame *frame);
void journal_client_confirm(struct step *step, uint16_t slot,
                            uint64_t tag); /* and all earlier publishes on the connection */
void journal_client_writable(struct step *step, uint16_t slot);
void journal_client_forget(struct node *node, uint16_t slot);
void journal_client_close(struct step *step, uint16_t slot);

#endif
