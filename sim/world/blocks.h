/* The contents of each kind of part, and its step function. Private to this folder: everywhere else a part is just
 * bytes.
 *
 * A block that is all zero is a part in its first state, so 0 must be a valid value of every field. That is why budgets
 * count the faults that were spent, and why the monitor initialises its block at the first observation. */
#ifndef CRASHQ_WORLD_BLOCKS_H
#define CRASHQ_WORLD_BLOCKS_H

#include "sim/world/part.h"
#include "sim/world/parts/watch.h"

/* An actor: the host's state, then the core's own block. When the process is down, only `booted` and `crashes` are
 * set, except in a producer. A node that is starting is down for all others: it refuses connections. */
struct actor {
    uint8_t up;
    uint8_t booted;     /* it was started at least once */
    uint8_t continues;  /* the core asked for a CONTINUE that has not come yet */
    uint8_t recovering; /* a node that has not reported OBSERVE_RECOVERY_DONE yet: it reads its disk on CONTINUE */
    uint16_t armed;     /* bit per timer */
    uint8_t starting;   /* its process runs, but the node does not serve yet (cluster.boot-time) */
    uint8_t keeps_core; /* a producer that is down, and still counts its messages (models/client/downtime.c) */
    uint64_t crashes; /* of a node, with shape.counts_crashes */
};
static_assert(sizeof(struct actor) == UNIT_BYTES, "the core's block lies on a unit");
static_assert(TIMERS_MAX <= 16, "a bit per timer");

static inline void *actor_core(const struct actor *actor)
{
    return (char *)(uintptr_t)actor + sizeof *actor;
}
/* The size of the core's own block. */
static inline uint64_t actor_core_bytes(const struct world_shape *shape, uint32_t part)
{
    return shape->actors[part].block_bytes - sizeof(struct actor);
}

/* See disk_damage.c. */
struct disk_damage {
    uint64_t from, to; /* hidden damage: the positions that it covers, from the start of a record; 0, 0: none */
    uint32_t bit;      /* ... DAMAGE_BIT: counted from `from` */
    uint8_t kind;      /* ... enum damage_kind */
    uint8_t exposed;   /* the bytes of the log are damaged, from `whole` on */
    uint8_t discarded; /* see struct disk_view */
    uint8_t reserved;
};

/* A disk: one log. Positions count bytes since the log was created. */
struct disk {
    uint64_t start, end; /* the log's bytes are [start, end) */
    uint64_t synced;     /* everything before this position survives a power loss */
    uint64_t whole;      /* end of the whole records; less than `end` until a torn record is truncated */
    uint64_t offset;     /* index in bytes[] of position `start` */
    uint64_t fsync;      /* the end of the log that the fsync in flight covers; 0: no fsync is in flight */
    uint64_t views : 56; /* behind `synced`, the VIEW records up to here survive a power loss, too; 0: none do */
    uint64_t views_only : 8; /* the fsync in flight has OUTPUT_VIEWS */
    struct disk_damage damage;
    uint8_t bytes[];
};
static_assert(sizeof(struct disk) == 80, "no padding in stored structs");

enum end_state {
    END_NONE,
    END_OPENING, /* the opener asked for it and has no answer yet */
    END_OPEN,
};

enum { BLOCKED_BY_STALL = 2 };

/* A connection: two ends, and the frames on their way to each. The frames of both directions are interleaved, so that
 * the used part of the block is short: slot i of inbound[e] is frames[2 * i + e]. */
struct connection {
    uint8_t end[2]; /* enum end_state */
    /* this end is disconnected but has not received its NOTICE yet; frames that it sends do not arrive */
    uint8_t disconnected[2];
    uint8_t blocked[2];  /* this end has been told that its send window is full: 1, or BLOCKED_BY_STALL */
    uint8_t established; /* the acceptor is connected, and the answer to the opener is on its way */
    /* the opener has reopened it, but the acceptor has not noticed the end of the old connection yet: it opens when the
     * slot is free */
    uint8_t reopens;
    struct {
        uint32_t head, count;
    } inbound[2];          /* frames on their way to each end */
    uint64_t inbound_bytes[2]; /* their size; counted only if the shape has window_bytes */
    struct watch watch[2]; /* all but `suspects` only in a check that explores detectors, else 0 */
    uint8_t heartbeats[2]; /* heartbeats on their way to each end */
    uint8_t reserved[6];
    struct frame frames[];
};
static_assert(sizeof(struct connection) == 64, "no padding in stored structs");
#define CONNECTION_WATCH_BYTES (sizeof(struct connection) - offsetof(struct connection, watch))

/* Whether the frames on their way to an end are so many that their sender must wait. */
static inline bool connection_is_crowded(const struct world_shape *shape, const struct connection *connection,
                                         unsigned end)
{
    uint32_t count = connection->inbound[end].count;
    return count > shape->window_frames &&
           (connection->inbound_bytes[end] >= shape->window_bytes || count > shape->connection_frames - OUTPUTS_MAX);
}

/* ... or so few that it may continue: half of the window has drained. */
static inline bool connection_is_drained(const struct world_shape *shape, const struct connection *connection,
                                         unsigned end)
{
    uint32_t count = connection->inbound[end].count;
    return count <= shape->window_frames / 2 || (connection->inbound_bytes[end] < shape->window_bytes / 2 &&
                                                 count <= (shape->connection_frames - OUTPUTS_MAX) / 2);
}

/* In the browser, a connection gets only a share of the cap of a block, because there are many connections. */
#define CONNECTIONS_PER_BLOCK_CAP 16

/* The faults and other actions that `check:` limits; struct budget counts how many happened. */
enum budget_item {
    BUDGET_KILLS,
    BUDGET_POWER_OFFS,
    BUDGET_RESTARTS,
    BUDGET_DISCONNECTS,
    BUDGET_TIMEOUTS,
    BUDGET_SUSPICIONS,
    BUDGET_RECONNECTS,
    BUDGET_TICKS,
    BUDGET_FAULTS,   /* kills, power-offs, disk errors, stops, disconnects and suspicions together */
    BUDGET_ARRIVALS, /* messages of producers, if the check starts with the state of a run */
    BUDGET_STOPS,
    BUDGET_DISK_ERRORS,
    BUDGET_CORRUPTIONS,
    BUDGET_STALLS,
    BUDGET_EXPIRIES, /* of the timers of goals, before their turn */
    BUDGET_PROMOTIONS,
    BUDGET_ITEMS
};
#define BUDGET_NOTHING BUDGET_ITEMS

struct budget {
    uint8_t spent[16]; /* by enum budget_item; only limited items are counted */
};
static_assert(sizeof(struct budget) == 16 && BUDGET_ITEMS <= 16, "no padding in stored structs");

/* 128-bit addition. */
static inline struct digest digest_sum(struct digest a, struct digest b)
{
    struct digest sum = {.low = a.low + b.low, .high = a.high + b.high};
    sum.high += sum.low < a.low;
    return sum;
}

/* Clears the input and sets its part and kind. */
void part_input_begin(struct part_input *ret_input, uint32_t part, enum part_input_kind kind);
/* Step functions add their effects with these two. The new input is zero except for its part and kind. */
struct part_input *effect_input(struct part_effects *effects, uint32_t part, enum part_input_kind kind);
struct pending *effect_pending(struct part_effects *effects, enum pending_kind kind);

void actor_step(const struct part_context *context, struct actor *actor, const struct part_input *in,
                struct part_effects *effects);
bool actor_reads_disk(const struct actor *actor, const struct part_input *in);

void disk_step(const struct part_context *context, struct disk *disk, const struct part_input *in,
               struct part_effects *effects);
/* Copies the record at `position`, as far as its bytes exist; the rest is zero. Returns the number of bytes, which is
 * less than the record's length when it is torn. */
uint64_t disk_record(const struct disk *disk, uint64_t position, struct record *ret_record);
uint32_t disk_unsynced_records(const struct disk *disk);
uint64_t disk_used_bytes(const struct disk *disk);
/* disk_damage.c */
uint32_t disk_sound_records(const struct disk *disk); /* synced ones; 0 if the bytes are damaged already */
void disk_corrupt(const struct world_shape *shape, struct disk *disk, const struct part_input *in,
                  struct part_effects *effects);
void disk_expose_damage(struct disk *disk); /* hidden damage reaches the bytes */
void disk_trim_damage(struct disk *disk);

void connection_step(const struct part_context *context, struct connection *connection, const struct part_input *in,
                     struct part_effects *effects);
struct frame *connection_frame(const struct world_shape *shape, const struct connection *connection, unsigned end,
                               uint32_t index);
uint64_t connection_used_bytes(const struct world_shape *shape, const struct connection *connection);

void suspicion_step(const struct part_context *context, struct connection *connection, const struct part_input *in,
                    struct part_effects *effects);

/* Pieces of these steps, which shortcut.c calls too. Those that add to a part return false when it is full. */
uint32_t actor_run(const struct world_shape *shape, struct actor *actor, bool is_node, const struct broker_input *input,
                   struct broker_output ret_outputs[OUTPUTS_MAX]); /* steps the core; returns its number of outputs */
bool core_is_full(const struct world_shape *shape, const struct actor *actor, bool is_node);
void output_perform(const struct part_context *context, struct actor *actor, uint32_t self,
                    const struct broker_output *output, struct part_effects *effects);
struct part_input *output_to_connection(const struct part_context *context, uint32_t self, uint16_t slot,
                                        enum part_input_kind kind, struct part_effects *effects);
bool disk_append(const struct world_shape *shape, struct disk *disk, uint32_t node, const struct record *record,
                 struct part_effects *effects);
void disk_fsync(struct disk *disk, uint32_t node, uint8_t flags, struct part_effects *effects);
uint64_t disk_complete(struct disk *disk); /* returns the position that the fsync has covered */
void disk_report_synced(const struct world_shape *shape, uint32_t node, uint64_t position,
                        struct part_effects *effects);
bool connection_push(const struct world_shape *shape, struct connection *connection, uint32_t number, unsigned end,
                     const struct frame *frame, struct part_effects *effects);
void connection_pop(const struct world_shape *shape, struct connection *connection, uint32_t number, unsigned end,
                    struct frame *ret_frame, struct part_effects *effects);

void budget_step(struct budget *budget, const struct part_input *in);
/* The limited budgets that an action uses, without its cut, as bits of enum budget_item. A SHAPE_RUN has none. */
uint32_t budget_items_of(const struct world_shape *shape, const struct action *action);
bool budget_allows(const struct world_shape *shape, const struct budget *budget, uint32_t items);

/* actions.c: whether the part that action_part() names offers this action, apart from its cut and the budgets */
bool part_offers_action(const struct world_shape *shape, const void *block, const struct action *action);
/* The part that offers an action; UINT32_MAX: it does not exist. */
uint32_t action_part(const struct world_shape *shape, const struct action *action);

#endif
