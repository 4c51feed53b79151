/* The payload of an entry in the Raft log of a quorum queue: one change, such as "this message enters". The field
 * `place` is the sequence number of a message in its queue. The payload has the size of a message, which it replaces in
 * frames and records. */
#ifndef CRASHQ_QUORUM_ENTRY_H
#define CRASHQ_QUORUM_ENTRY_H

#include "models/contract/broker_io.h"

enum quorum_entry_kind {
    QUORUM_ENTER = 1, /* `message` enters the queue */
    QUORUM_STATUS,    /* a consumer gets the message at `place`, or the message returns */
    QUORUM_LEAVE,     /* it leaves the queue */
    QUORUM_NOTHING,
    QUORUM_SUBSCRIBE, /* a consumer comes. place: QUORUM_CONSUMER + its name; status: its priority */
    QUORUM_CANCEL,    /* ... or goes */
};

#define QUORUM_CONSUMER (UINT64_C(1) << 63) /* no message has such a place */

union quorum_entry {
    struct message message; /* ENTER. The last three members of `change` replace `failures` */
    struct {
        uint64_t place;
        uint64_t zero[2]; /* the sequence number and size of a message */
        uint32_t before;  /* the status that an undo restores */
        uint16_t status;  /* see queue_status() */
        uint8_t sender;   /* ENTER: the node whose client has published it. LEAVE: 1: its commit is awaited */
        uint8_t kind;     /* enum quorum_entry_kind */
    } change;
};
static_assert(sizeof(union quorum_entry) == sizeof(struct message), "no padding in stored structs");

/* The kind of the entry that a frame carries instead of a message; 0: none. */
static inline uint8_t frame_quorum_entry(const struct frame *frame)
{
    bool carries = frame->kind == FRAME_RAFT_ENTRY && (frame->flags & FRAME_COMMAND) && !frame_has_message(frame);
    return carries ? (union quorum_entry){.message = frame->message}.change.kind : 0;
}

#endif
