/* Tracks dead letters, so that a run can count the lost and the waiting ones. A dead letter is a message that its queue
 * has removed (its death), for example after a TTL, and that can move to another queue. It counts for the queue that it
 * was published to. Its journey is its history from the first death on, with one stay for each queue that it enters
 * later, however often it does. */
#ifndef CRASHQ_DEAD_LETTERS_H
#define CRASHQ_DEAD_LETTERS_H

#include "analysis/measures/recorder.h"

/* The last known state of a message. A death is its removal from a queue, for example after a TTL. */
enum letter_fate {
    LETTER_UNDER_WAY, /* it has left a queue, and not entered the next one */
    LETTER_ENTERED,
    LETTER_DELIVERED,
    LETTER_REMOVED, /* a rule ends its journey */
    LETTER_LOST,
    LETTER_KEPT, /* only at the end of the run */
};

/* The queue that a dead letter was published to. */
uint32_t letter_origin(const struct recorder *recorder, const struct producer_record *producer,
                       const struct message *letter);
/* The copies of a dead letter in its present queue. NULL: no client has published it. */
struct ledger_entry *letter_stay(struct recorder *recorder, const struct message *letter);
/* A rule removes it from its present queue. False: this is known already. */
bool letter_leaves(struct recorder *recorder, const struct message *letter);
/* Takes that back. False: the removal was that of another round. */
bool letter_returns(struct recorder *recorder, const struct message *letter);
/* Deletes a journey. False: its letter has got somewhere, so it stays. */
bool letter_forget(const struct producer_record *producer, uint64_t sequence);
/* Returns whether this changes the fate. News from before the latest death of the message does not. */
bool letter_note(struct recorder *recorder, const struct message *message, enum letter_fate fate, int64_t now_ns);
/* It is dropped to end a cycle. False: this is known already, as when a restarted node repeats the death. */
bool letter_cycles(struct recorder *recorder, const struct message *message, int64_t now_ns);
bool letter_is_known(const struct producer_record *producer, const struct message *message); /* it has a journey */
/* Its queue keeps a copy, or no longer does. The ledger may have closed the message. */
void letter_awaits_confirm(struct recorder *recorder, const struct message *message, bool awaits);
/* A consumer has processed it. True: for the first time in this queue, so it is no duplicate. */
bool letter_completes_branch(struct recorder *recorder, const struct message *letter);

/* Calls `visit` for the stays of all journeys, in any order. */
void letters_foreach(const struct producer_record *producer,
                     void (*visit)(void *context, uint64_t sequence, struct ledger_entry *entry), void *context);
void letters_purge(struct recorder *recorder, uint32_t queue);
/* KEPT, DELIVERED, REMOVED or LOST: the end of a journey. */
enum letter_fate letter_end(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence);
/* Counts all journeys, once after the run. `lost` can be NULL, and receives each struct message that was lost. */
void letters_close(struct recorder *recorder, GArray *lost);

/* Dead letters can bring the copies of two queues together. Returns whether a consumer has processed the other copy
 * there. With `dedupe`, it then skips this one. */
bool letter_stood_in(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence);
/* Whether one of its dead letters has long been waiting for a delivery. */
bool letters_wait(const struct recorder *recorder, const struct producer_record *producer, int64_t now_ns);

/* Visits each message whose dead letter is gone. `entered`: the next queue had taken it. */
void letters_foreach_lost(const struct recorder *recorder,
                          void (*visit)(void *context, const struct message *message, bool entered), void *context);

/* A consumer can process a message and then reject it, so that another queue's consumers work on the dead letter. The
 * first call remembers when such a message came due, and the second adds its completion latency in that queue. */
void letter_rejected(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void letter_completed_later(struct recorder *recorder, int64_t now_ns, const struct message *letter);

#endif
