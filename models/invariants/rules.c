/* Lists the protocol rules that the invariant checker tests on the outputs of simulated nodes and Kafka consumers, and
 * records the details of a broken rule (a mismatch) for the report. README.md names a mutant, a deliberate bug, for
 * each rule. */
#include "models/invariants/internal.h"

#define SAME_STATE "%A and %a1 have the same state at entry %n0 of %Q"
#define RECOVERS "%A can recover its state at entry %n0 of %Q from its disk"
#define ROW(rule, property, ...) [RULE_##rule] = {PROPERTY_##property, __VA_ARGS__}
static const struct invariants_rule rules[RULE_COUNT] = {
    ROW(VOTE_ON_DISK, SINGLE_LEADER, "%A has its vote for %a1 in term %t0 on its disk before it uses it",
        "a power loss could still take this vote"),
    ROW(VIEW_ON_DISK, SINGLE_LEADER, "%A has the in-sync set of term %t0 (%s1) on its disk before it says so",
        "it answered %a2 while a power loss could still take this set"),
    ROW(TERM_KEPT, SINGLE_LEADER, "%A keeps term %t0 of %Q, and its vote in it, which its log has",
        "it went on in term %t1 without them"),
    ROW(VIEW_KEPT, SINGLE_LEADER, "%A keeps the in-sync set of term %t0 (%s1), which its log has",
        "it went back to an older one of term %t2 (%s3)"),
    ROW(CANDIDATE_VIEW, LEADER_COMPLETENESS, "%A votes only for a candidate that knows its newest in-sync set (%s2)",
        "it voted for %a1 in term %t0, which knows an older one (%s3)"),
    ROW(CANDIDATE_LOG, LEADER_COMPLETENESS, "%A votes only for a candidate whose log reaches %p2",
        "it voted for %a1 in term %t0, whose log ends at %p3"),
    ROW(ROLL_CALL, SINGLE_LEADER,
        "%A has lost its log, so it takes no part in %Q until all nodes have told their terms",
        "it took part in term %t0 without %s1"),
    ROW(VOTES_ELECT, SINGLE_LEADER, "%A needs the votes of a majority of %s1 to lead %Q in term %t0",
        "it has only those of %s2"),
    ROW(MEMBER_ELECTED, LEADER_COMPLETENESS, "the leader of %Q in term %t0 and its in-sync set come from %s1",
        "%A was elected with the set %s2"),
    ROW(SET_RECORDED, SINGLE_LEADER, "%A relies on the in-sync set %s1 in term %t0 when a majority has it on disk",
        "it knows that only of %s2"),
    ROW(ACK_ON_DISK, RECOVERY, "%A acknowledges only what is on its disk",
        "it told %a1 that it has entry %i0 of %Q, which a power loss could still take"),
    ROW(COPY_LOGGED, RECOVERY, "the log of %A says that %Q has no position before a copy or an undo changes it",
        "after a crash, it would claim its last position with other messages"),
    ROW(TRIM_SAFE, RECOVERY, "%A trims a record of %Q only when a later one on its disk takes its place",
        "it trimmed the record that ends at byte %n0 without one"),
    ROW(CRASH_DOUBTED, RECOVERY, "%A counts as complete in %Q after a boot only if it was complete at an orderly stop",
        "it made that claim after a crash"),
    ROW(DOUBT_ENDS, RECOVERY, "after its crash, %A counts as complete in %Q when it has %p0 of its leader",
        "it did so at entry %n1"),
    ROW(STOP_WRITES, SETTLED_STAYS_SETTLED, "%A writes all acknowledgements before it stops in good order",
        "it keeps %n0 of them in its memory"),
    ROW(ANSWER_ON_DISK, RECOVERY, "%A answers a client of %Q when the record of the request is on its disk",
        "it answered while a power loss could still take the record that ends at byte %n0"),
    ROW(ANSWER_REPLICATED, REPLICAS_AGREE, "%A answers a client of %Q when enough replicas of %s1 have %p0",
        "it answered while it knew that only of %s2"),
    ROW(COMMIT_MAJORITY, LEADER_COMPLETENESS, "%A commits %p0 of %Q when a majority has it on disk",
        "it knows that only of %s1"),
    ROW(COMMIT_OWN_TERM, LEADER_COMPLETENESS, "%A commits older entries of %Q only with one of its own term %t0",
        "it committed entry %i1 alone"),
    ROW(JOINS_COMPLETE, REPLICAS_AGREE, "a replica joins the in-sync set of %Q with all confirmed entries, up to %p0",
        "%A proposed %s1 before that"),
    ROW(SUCCESSOR_COMPLETE, HAND_OVER, "%A hands %Q over to a replica that has all entries, up to %p0",
        "it chose %a1, which has not acknowledged them"),
    ROW(LETTERS_RESUMED, DEAD_LETTER, "%A publishes the unconfirmed dead letters of %Q again in term %t0, in order",
        "it published %M before an older one, which it last published in term %t1"),
    ROW(OFFSET_KEPT, LOG_MATCHING, "offset %n0 of %Q stays the message %m1 of term %t2",
        "%A sent another message or term at this offset to %a3"),
    ROW(WATERMARK, REPLICAS_AGREE, "a member gets %M when all replicas in sync (%s1) have %p0",
        "%A sent it while it knew that only of %s2"),
    ROW(SEEK, DELIVERED, "%a0 asks for offset %n1 of %Q, so it goes on at offset %n2", "%A sent it to offset %n3"),
    ROW(RETENTION_TIME, TTL, "%Q keeps %m3 for %d0, under any leader", "%A removed its offset %n2 after %d1"),
    ROW(RETENTION_SIZE, MAX_LENGTH, "%Q keeps %n0 bytes, under any leader", "%A kept %n1, from offset %n2 on"),
    ROW(COMMIT_CURRENT, SINGLE_ACTIVE_CONSUMER, "%Q stores only the commits of the members of its generation %n1",
        "%A stored offset %n3 for %a0, which is not a member and named generation %n2"),
    ROW(GENERATION_STORED, SINGLE_ACTIVE_CONSUMER,
        "a member of %Q gets partitions in a new generation that is stored with its members",
        "%A gave them to %a0 in generation %n1; it has stored generation %n2, and began with %n3"),
    ROW(ASSIGNED_COMMIT, REDELIVERY_CAUSE, "%a0 takes %q1 over at the stored commit of %Q: offset %n2, with its term",
        "%A named offset %n3, or another term"),
    ROW(ASSIGNED_ONCE, SINGLE_ACTIVE_CONSUMER, "%q1 has one owner in generation %n2 of %Q",
        "%A gave it to %a3, and then to %a0"),
    ROW(STABLE, SINGLE_ACTIVE_CONSUMER, "%a0 learns from its heartbeat that %Q rebalances, or has left it behind",
        "%A told it that generation %n1 is stable"),
    ROW(WHOLE_SESSION, CONSUMER_TIMEOUT, "%Q keeps a silent member for %d0, also under a new coordinator",
        "%A removed %a2 after %d1"),
    ROW(WHOLE_REBALANCE, CONSUMER_TIMEOUT, "a member has %d0 to join a rebalance of %Q", "%A removed %a2 after %d1"),
    ROW(COMMITS_PROCESSED, DELIVERED, "%A commits no more of %Q than it has processed, up to offset %n0",
        "it sent a commit of offset %n1"),
    ROW(COMMITS_BEFORE_RELEASE, REDELIVERY_CAUSE, "%A commits offset %n0 before it gives %Q up in good order",
        "its last commit was offset %n1"),
    ROW(NOTHING_OMITTED, ANSWERED, "%A sends %M in its turn, until it has an answer or gives the message up",
        "it passed the message over"),
    ROW(SAME_MESSAGES, REPLICAS_AGREE, SAME_STATE, "their messages or delivery counts differ"),
    ROW(SAME_PRODUCERS, REPLICAS_AGREE, SAME_STATE, "their publish sequence numbers differ"),
    ROW(SAME_CONSUMERS, REPLICAS_AGREE, SAME_STATE, "their consumer lists differ"),
    ROW(MESSAGES_RECOVER, RECOVERY, RECOVERS, "a restart would change its messages or delivery counts"),
    ROW(PRODUCERS_RECOVER, RECOVERY, RECOVERS, "a restart would change its publish sequence numbers"),
    ROW(CONSUMERS_RECOVER, RECOVERY, RECOVERS, "a restart would change its consumer list"),
    ROW(JOINER_TIMES_OUT, LAG_TIMEOUT, "%A stops waiting for a joining follower of %Q after the lag timeout",
        "its confirms kept waiting for %s0"),
};
#undef ROW

const struct invariants_rule *invariants_rule(uint64_t kind)
{
    return kind >= MISMATCH_KINDS && kind - MISMATCH_KINDS < RULE_COUNT ? &rules[kind - MISMATCH_KINDS] : NULL;
}

struct mismatch invariants_omission(const struct message *message)
{
    return (struct mismatch){.kind = MISMATCH_KINDS + (uint64_t)RULE_NOTHING_OMITTED,
                             .message = message_key(message),
                             .queue = message->route,
                             .actor = (uint16_t)message->producer,
                             .property = (uint8_t)rules[RULE_NOTHING_OMITTED].property};
}

static struct mismatch state_mismatch(uint32_t rule, uint32_t node, uint16_t queue, uint64_t first, uint64_t second)
{
    return (struct mismatch){.kind = MISMATCH_KINDS + (uint64_t)rule,
                             .values = {first, second},
                             .queue = queue,
                             .actor = (uint16_t)node,
                             .property = (uint8_t)rules[rule].property};
}

struct mismatch invariants_divergence(uint32_t node, uint16_t queue, uint32_t part, uint64_t index, uint32_t other)
{
    uint32_t first = other == node ? RULE_MESSAGES_RECOVER : RULE_SAME_MESSAGES;
    return state_mismatch(first + part, node, queue, index, other);
}

struct mismatch invariants_overdue(uint32_t node, uint16_t queue, node_set followers)
{
    return state_mismatch(RULE_JOINER_TIMES_OUT, node, queue, followers, 0);
}

void check_fail(const struct step_check *check, enum rule rule, const uint64_t values[MISMATCH_VALUES])
{
    struct mismatch *mismatch = check->mismatch;
    if (check->replays || mismatch->kind != MISMATCH_NONE)
        return;
    *mismatch = (struct mismatch){.kind = MISMATCH_KINDS + (uint64_t)rule,
                                  .message = check->subject,
                                  .queue = check->queue,
                                  .actor = check->actor,
                                  .property = (uint8_t)rules[rule].property};
    for (uint32_t i = 0; i < MISMATCH_VALUES; i++)
        mismatch->values[i] = values[i];
}
