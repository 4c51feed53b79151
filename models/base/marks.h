/* Marks are coverage points: names for rare situations in a simulated broker, such as the recovery of a half-written
 * record. The random search for bugs, `crashq hunt`, reports the marks that it never reached.
 *
 * A step collects its marks in a set, and adds them to the tape of its input before it returns (choice.h). Marks are
 * neither outputs nor state, so they change no fingerprint and no state of a check. No decision of a model may depend
 * on them. A model need not set any. */
#ifndef CRASHQ_BASE_MARKS_H
#define CRASHQ_BASE_MARKS_H

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "models/base/bits.h"

/* marks.c describes each one. Journals of hunts store their numbers, so a new mark follows those of its source. */
enum mark {
    MARK_LOG_TRIMMED,
    MARK_RECORD_MOVED,
    MARK_TORN_RECORD_CUT,
    MARK_MOVED_RECORD_RECOVERED,
    MARK_FAILURE_RECOVERED,
    MARK_RECOVERED_WITHOUT_POSITION,
    MARK_DISK_LOST,
    MARK_LOST_DISK_REGAINED,
    MARK_DAMAGE_FOUND,
    MARK_FRAME_WAITS,
    MARK_WAITING_FRAMES_LOST,
    MARK_ROUTING_WAITS,
    MARK_LOST_WHILE_SETTLING,
    MARK_DELIVERY_LIMIT_REACHED,
    MARK_TOO_FEW_IN_SYNC,
    MARK_LEADER_PAUSES,
    MARK_LEADER_RESUMES,
    MARK_LEADER_FENCED,
    MARK_DEPOSED_BEFORE_SERVING,
    MARK_DEPOSED_WHILE_PROPOSING,
    MARK_LEADERSHIP_HANDED_OVER,
    MARK_VOTE_DEFERRED,
    MARK_CANDIDATE_BEHIND,
    MARK_CANDIDACY_REPEATED,
    MARK_ELECTED_WITHOUT_POSITION,
    MARK_FOLLOWER_OVERTAKEN,
    MARK_PUBLISH_UNDONE,
    MARK_SETTLEMENT_UNDONE,
    MARK_FAILURE_UNDONE,
    MARK_UNDO_TOO_LONG,
    MARK_COPY_BEGINS,
    MARK_COPY_KEEPS,
    MARK_COPY_REPLACES,
    MARK_COPY_OVERTAKEN,
    MARK_COPY_INTERRUPTED,
    MARK_CHANGE_DURING_COPY,
    MARK_CHANGE_AFTER_COPY,
    MARK_PUBLISHER_STOPPED,
    MARK_FORWARD_REPEATED,
    MARK_FORWARD_UNDONE,
    MARK_FORWARD_ABANDONED,
    MARK_FORWARD_FORGOTTEN,
    MARK_FORWARD_REFUSED,
    MARK_FORWARDER_ELECTED,
    MARK_HELD_MESSAGE_REPORTED,
    MARK_HELD_MESSAGE_GONE,
    MARK_ANSWER_REPORTED,
    MARK_ANSWER_DURING_REPORT,
    MARK_DELIVERY_AFTER_CANCEL,
    MARK_RELAY_SLOT_REUSED,
    MARK_RAFT_ENTRY_REPLACED,
    MARK_RAFT_MISMATCH,
    MARK_RAFT_OLD_TERM_WAITS,
    MARK_RAFT_WINDOW_FULL,
    MARK_RAFT_VOTE_TAKEN,
    MARK_RAFT_LEADER_STEPS_DOWN,
    MARK_RAFT_HANDED_OVER,
    MARK_RAFT_MEMBER_RENEWED,
    MARK_RAFT_BEGUN_ANEW,
    MARK_RAFT_REPLACEMENT_RECOVERED,
    MARK_JOURNAL_TORN_RECORD_CUT,
    MARK_JOURNAL_CONFIRM_WAITS,
    MARKS_OF_STEPS,
    /* Only the oracle sets these, in a set of its own. */
    MARK_EXPIRED = MARKS_OF_STEPS,
    MARK_EXPIRED_AFTER_RETURN,
    MARK_EXPIRED_AT_SUCCESSOR,
    MARK_HEAD_DROPPED,
    MARK_PUBLISH_REFUSED,
    MARK_DEAD_LETTER_REFUSED,
    MARK_DEAD_LETTER_REPEATED,
    MARK_DEAD_LETTER_CONFIRMED,
    MARK_DEAD_LETTER_DIES,
    MARK_DEAD_LETTER_CYCLE,
    MARK_DEAD_LETTER_STRANDED,
    MARK_DELIVERY_TIMED_OUT,
    MARK_PRIORITY_OVERTAKES,
    MARK_STANDBY_ACTIVATED,
    MARK_ALARM_SPREADS,
    MARK_ALARM_ENDS,
    MARK_LEADER_FALLS_BACK,
    MARK_RETRIABLE_ERROR,
    MARK_DEADLINE_ENDS_RETRIES,
    MARK_PUBLISH_DEDUPLICATED,
    MARK_FOLLOWER_LAGS,
    MARK_FOLLOWER_FENCED,
    MARK_ELIGIBLE_ELECTED,
    MARK_UNCLEAN_ELECTED,
    MARK_SEGMENT_EXPIRED,
    MARK_SEGMENT_DROPPED,
    MARK_MEMBER_SILENT,
    MARK_MEMBER_OVERDUE,
    MARK_POLL_TIMED_OUT,
    MARK_OFFSET_REMOVED,
    MARK_OFFSET_BEYOND_END,
    MARK_TRUNCATION_DETECTED,
    MARK_BOOT_LACKS_CONTROLLERS,
    MARK_FETCH_CUT,
    MARK_STOP_FORCED,
    MARK_CONTROLLER_RESIGNS,
    MARK_SOCKET_TIMES_OUT,
    MARK_BATCH_REPEATED,
    MARK_RETURN_TO_FULL_QUEUE,
    MARK_CLAIM_CONTESTED,
    MARK_CLAIM_TAKEN_OVER,
    MARK_REJECTED_WITHOUT_CLAIM,
    MARK_JOB_SKIPPED,
    MARK_EVICTED_JOB_RETURNS,
    MARK_JOB_OUTLIVES_CONNECTION,
    MARK_RESULT_REJECTED,
    MARK_RESULT_ABANDONED,
    MARK_CRASH_BEFORE_CONFIRM,
    MARK_CRASH_BEFORE_MARK,
    MARK_COUNT
};

#define MARKS_OF_RULES (MARK_COUNT - MARKS_OF_STEPS)
#define MARK_WORDS BITS_WORDS(MARKS_OF_STEPS > MARKS_OF_RULES ? MARKS_OF_STEPS : MARKS_OF_RULES)

/* The marks of one source: either of steps, or of the oracle. {0} is the empty set. */
struct marks {
    uint64_t words[MARK_WORDS];
};

struct mark_set {
    struct marks of_steps, of_rules;
};

static inline unsigned mark_place(unsigned mark)
{
    return mark < MARKS_OF_STEPS ? mark : mark - MARKS_OF_STEPS;
}

static inline bool mark_set_has(struct mark_set set, unsigned mark)
{
    return bits_has(mark < MARKS_OF_STEPS ? set.of_steps.words : set.of_rules.words, MARK_WORDS, mark_place(mark));
}

static inline void marks_join(struct marks *marks, struct marks other)
{
    for (unsigned i = 0; i < MARK_WORDS; i++)
        marks->words[i] |= other.words[i];
}

static inline void marks_add_if(struct marks *marks, enum mark mark, bool reached)
{
    if (reached)
        bits_add(marks->words, MARK_WORDS, mark_place(mark));
}

/* A model may also collect its marks in one uint64_t, which has room for the first 64. */
static inline void marks_word_add_if(uint64_t *word, enum mark mark, bool reached)
{
    if (reached && mark_place(mark) < 64)
        bits_add(word, 1, mark_place(mark));
}
static_assert(MARK_JOURNAL_CONFIRM_WAITS == 61, "the marks of released models stay in the first word");

#define mark_if(marks, mark, reached)                                                                                  \
    _Generic(marks, uint64_t *: marks_word_add_if, default: marks_add_if)(marks, mark, reached)
#define mark_hit(marks, mark) mark_if(marks, mark, true)

/* The model that can reach a mark. Quorum queues reach most marks of Raft, too. */
enum mark_area { MARK_AREA_BROKER, MARK_AREA_JOURNAL };

struct mark_row {
    const char *name;
    enum mark_area area;
    const char *help;
};
extern const struct mark_row mark_rows[MARK_COUNT];

#endif
