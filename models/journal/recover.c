/* A boot: reads the log, then reports the lines in it, a limited number in each step.
 *
 * A record that cannot be read ends the log if no valid one follows: a power loss has torn it. Otherwise the log is
 * damaged, and the node refuses to start, because it would lose lines silently. */
#include "models/journal/journal_block.h"

#define READS_MAX 256 /* records in one step */

static void recover_end(struct step *step, enum node_phase phase, enum refuse_reason reason)
{
    step->node->phase = (uint8_t)phase;
    struct observation *seen = journal_observe(step, OBSERVE_RECOVERY_DONE, 0);
    seen->position = step->node->log_end;
    seen->value = reason;
}

void journal_recover(struct step *step)
{
    CHECK(step->in->disk->start == 0); /* the journal never trims its log */
    step->node->phase = PHASE_READS;
    step->node->first_boot = (step->in->flags & INPUT_FIRST_BOOT) != 0;
    if (!step->node->first_boot && step->node->queues > 1)
        step->node->origin = ORIGIN_REPLACED; /* until it finds a record */
    journal_recover_more(step);
}

/* ---- reading ---- */

static void recover_record(struct node *node, const struct record *record)
{
    struct group *group = group_at(node, record->queue);
    struct raft_record raft_record;
    raft_record_read(record, &raft_record);
    raft_recover(group_raft(node, group), &node->arena, &raft_record);
    group->found = 1;
    if (record->kind != RECORD_RAFT_ENTRY)
        return;
    struct line_list replaced = {0};
    journal_lines_cut(node, &group->coming, raft_record.index, &replaced);
    while (replaced.first.at != 0)
        journal_line_free(node, &replaced);
    struct line *line = journal_line_add(node, &group->coming);
    line->index = raft_record.index;
    line->position = node->log_end;
    if (raft_record.entry.kind == RAFT_ENTRY_COMMAND)
        line->message = record->message;
}

static bool record_follows(const struct disk_view *disk, uint64_t position, uint64_t sequence)
{
    struct record record;
    for (; position < disk->end; position += RECORD_SETTLE_BYTES)
        if (record_read(disk, position, &record) && record.sequence >= sequence)
            return true;
    return false;
}

static void recover_read(struct step *step)
{
    struct node *node = step->node;
    const struct disk_view *disk = step->in->disk;
    struct record record;
    for (uint32_t reads = 0; node->log_end < disk->end; reads++) {
        if (reads == READS_MAX) {
            step->more = true;
            return;
        }
        if (!record_read(disk, node->log_end, &record) || record.sequence != node->records + 1) {
            if (record_follows(disk, node->log_end, node->records + 1)) {
                recover_end(step, PHASE_REFUSED, REFUSE_CORRUPT);
                return;
            }
            mark_hit(&step->marks, MARK_JOURNAL_TORN_RECORD_CUT);
            outputs_add(&step->out, OUTPUT_TRUNCATE)->position = node->log_end;
            break;
        }
        origin_read(&node->origin, node->log_end, &record);
        node->log_end += record.length;
        node->records++;
        CHECK(raft_record_is(&record) && record.queue < node->queues);
        recover_record(node, &record);
    }
    node->phase = PHASE_TELLS;
}

/* ---- reporting ---- */

static bool recover_tell(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    for (; group->coming.first.at != 0; journal_line_move(node, &group->coming, &group->waiting)) {
        struct line *line = line_at(node, group->coming.first);
        if (line->message.sequence == 0)
            continue;
        if (!journal_has_room(step, 1))
            return false;
        struct observation *seen = journal_observe(step, OBSERVE_RECOVERED, queue);
        seen->position = line->position;
        seen->value = line->index;
        seen->message = line->message;
        line->position = 0;
    }
    return true;
}

/* A group without a record is new, or an early crash has cut its first record from the log, or its disk was lost. It
 * writes down that it exists. */
static void recover_start(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    struct raft *raft = group_raft(node, group);
    raft_recovered(raft, !group->found && !node->first_boot && node->origin != ORIGIN_FIRST_BOOT);
    if (!group->found)
        raft_record_all(raft);
    group->found = 0;
    group->role = ROLE_SEEKING;
    journal_group_report(step, queue);
}

static void recover_report(struct step *step)
{
    struct node *node = step->node;
    for (uint16_t queue = 0; queue < node->queues; queue++) {
        if (group_at(node, queue)->role != ROLE_NONE)
            continue; /* started by an earlier step */
        if (!recover_tell(step, queue) || !journal_has_room(step, 1))
            return;
        recover_start(step, queue);
    }
    if (!journal_has_room(step, 1u + node->nodes))
        return;
    recover_end(step, PHASE_SERVES, REFUSE_NOTHING);
    peers_open(peers_at(node), &step->out);
}

void journal_recover_more(struct step *step)
{
    if (step->node->phase == PHASE_READS)
        recover_read(step);
    if (step->node->phase == PHASE_TELLS)
        recover_report(step);
}
