/* Compares all nodes of a group after each event (group.h includes this file). The four properties are those of Ongaro
 * 2014, figure 3.2, and a breach fails the test with its name:
 *
 *   single-leader        a term has at most one leader
 *   log-matching         two logs that have an entry with the same index and term are equal up to it
 *   leader-completeness  a leader has every entry that was committed in an earlier term
 *   state-machine        no two nodes commit or apply different entries at the same index */
#ifndef CRASHQ_TESTS_RAFT_JUDGE_H
#define CRASHQ_TESTS_RAFT_JUDGE_H

#define JUDGE_INDEXES 4096
#define JUDGE_TERMS 4096
#define JUDGE_LOGS 16384 /* a power of two */

struct judge {
    uint16_t leader[JUDGE_TERMS]; /* 1 + node */
    struct {
        uint64_t index, term, digest;
    } logs[JUDGE_LOGS]; /* that were seen, by their last entry */
    uint64_t committed;
    struct {
        uint64_t term, digest, state; /* the leader's term; of the log; of the state machines, 0: not applied yet */
    } entry[JUDGE_INDEXES];
    unsigned elections;
};

static inline uint64_t judge_digest(struct group *group, uint16_t node, uint64_t index)
{
    return raft_log_start_at(&group->member[node].raft->log, group_block(group, node), index).digest;
}

static inline void judge_log(struct judge *judge, uint16_t node, const struct raft_view *view)
{
    uint64_t slot = digest_u64(view->last, view->last_term) % JUDGE_LOGS;
    while (judge->logs[slot].term != 0 &&
           (judge->logs[slot].index != view->last || judge->logs[slot].term != view->last_term))
        slot = (slot + 1) % JUDGE_LOGS;
    if (judge->logs[slot].term != 0 && judge->logs[slot].digest != view->log_digest)
        fail_msg("log-matching: the log of n%d differs from another one with the entry %lu of term %lu", node + 1,
                 view->last, view->last_term);
    judge->logs[slot].index = view->last;
    judge->logs[slot].term = view->last_term;
    judge->logs[slot].digest = view->log_digest;
}

static inline void judge_leader(struct group *group, uint16_t node, const struct raft_view *view)
{
    struct judge *judge = group->judge;
    assert_true(view->term < JUDGE_TERMS);
    if (judge->leader[view->term] == 1 + node)
        return;
    if (judge->leader[view->term] != 0)
        fail_msg("single-leader: n%d and n%d lead in term %lu", judge->leader[view->term], node + 1, view->term);
    judge->leader[view->term] = (uint16_t)(1 + node);
    judge->elections++;
    uint64_t index = judge->committed;
    while (index > 0 && judge->entry[index].term >= view->term)
        index--;
    if (index > view->last || (index > group->member[node].raft->log.start.index &&
                               judge_digest(group, node, index) != judge->entry[index].digest))
        fail_msg("leader-completeness: n%d leads in term %lu without the committed entry %lu", node + 1, view->term,
                 index);
}

static inline void judge_commits(struct group *group, uint16_t node, const struct raft_view *view)
{
    struct judge *judge = group->judge;
    assert_true(view->committed < JUDGE_INDEXES);
    while (judge->committed < view->committed) {
        judge->committed++;
        judge->entry[judge->committed].term = view->term;
        judge->entry[judge->committed].digest = judge_digest(group, node, judge->committed);
    }
    if (view->committed > 0 && judge_digest(group, node, view->committed) != judge->entry[view->committed].digest)
        fail_msg("state-machine: n%d commits another entry %lu", node + 1, view->committed);
}

static inline void judge_look(struct group *group, uint16_t node)
{
    struct raft_view view = group_view(group, node);
    if (view.last_term != 0)
        judge_log(group->judge, node, &view);
    if (view.role == RAFT_LEADER)
        judge_leader(group, node, &view);
    judge_commits(group, node, &view);
}

static inline void judge_applied(struct group *group, uint16_t node, uint64_t index, uint64_t state)
{
    uint64_t *known = &group->judge->entry[index].state;
    if (*known != 0 && *known != state)
        fail_msg("state-machine: the state of n%d differs after entry %lu", node + 1, index);
    *known = state;
}

#endif
