/* The messages and records of a Raft group as frames and records of a node. So a model that uses models/raft needs no
 * formats of its own.
 *
 * A frame has 64 bytes, too few for all numbers of a message. Most of them are close to each other, so the frame
 * contains differences: count: from the term of the entry at `index` to the term of the sender; hint: the same for the
 * entry that the message carries (upper half), and from `index` to the commit index (lower half, signed). flags: those
 * of the message, and a bit for the kind of the entry.
 *
 * A record contains:
 *
 *          place      index             flags   message
 *   VOTE   1 + term   1 + node, or 0    lost
 *   ENTRY  index      term              kind    the command
 *   START  1 + index  term                      entry.command */
#ifndef CRASHQ_RAFT_IO_H
#define CRASHQ_RAFT_IO_H

#include "models/contract/contract.h"
#include "models/raft/raft.h"

void raft_frame_write(const struct raft_message *message, uint16_t queue, struct frame *ret_frame);
void raft_frame_read(const struct frame *frame, struct raft_message *ret_message);
static inline bool raft_frame_is(const struct frame *frame)
{
    return frame->kind >= FRAME_RAFT_TERM && frame->kind <= FRAME_RAFT_TAKE_OVER;
}

/* The record must still be numbered and sealed (record.h). */
void raft_record_write(const struct raft_record *record, uint16_t queue, struct record *ret_record);
void raft_record_read(const struct record *record, struct raft_record *ret_record);
static inline bool raft_record_is(const struct record *record)
{
    return record->kind >= RECORD_RAFT_VOTE && record->kind <= RECORD_RAFT_START;
}

static_assert(sizeof(struct message) == sizeof(((struct raft_entry *)0)->command),
              "the command of an entry is a message");

#endif
