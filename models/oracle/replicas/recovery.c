/* Recovery: a restarted node accepts exactly the whole records that survived the crash: all of them, and no torn one.
 * It must not refuse to start as long as these records are undamaged. Its log must end with them, because records
 * behind a torn one would be unreadable.
 *
 * Bounded disk: a log shrinks when its messages are gone. Some dead records may remain, because a node trims its log in
 * batches. A trim also waits for an fsync, and a whole backlog can leave meanwhile. So in a run, the log of a node may
 * keep the size that its backlog permitted, for as long as a recovery may take. */
#include "models/oracle/oracle_block.h"

/* A breach by a node does not belong to a queue. */
static struct message no_message(void)
{
    return (struct message){.route = UINT16_MAX};
}

void recovery_crashed(struct judgement *judgement)
{
    struct node_view *node = node_view(judgement->oracle, judgement->seen->actor);
    node->down = node->crashed = 1;
    node->refused = 0;
    node->log_end = judgement->seen->position + (judgement->seen->tag >> CRASH_DETACHED_SHIFT) * RECORD_MESSAGE_BYTES;
    node->blank |= node->log_end == 0 && judgement->oracle->config.nodes > 1; /* alone, it needs no vote */
}

void recovery_started(struct judgement *judgement)
{
    node_view(judgement->oracle, judgement->seen->actor)->down = 0;
}

void recovery_recovered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    judge_exercise(judgement, PROPERTY_RECOVERY);
    if (seen->position > node_view(judgement->oracle, seen->actor)->log_end)
        judge_breach(judgement, PROPERTY_RECOVERY, &seen->message,
                     MISMATCH(TORN_RECORD, node_view(judgement->oracle, seen->actor)->log_end, seen->position));
}

void recovery_done(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct node_view *node = node_view(judgement->oracle, seen->actor);
    struct message none = no_message();
    node->refused = seen->value != REFUSE_NOTHING;
    if (node->crashed) {
        judge_exercise(judgement, PROPERTY_RECOVERY);
        judge_exercise(judgement, PROPERTY_SETTLED_STAYS_SETTLED);
    }
    if (node->refused || seen->position != node->log_end || seen->tag != 0)
        judge_breach(judgement, PROPERTY_RECOVERY, &none,
                     node->refused                     ? MISMATCH(REFUSES, node->log_end)
                     : seen->position != node->log_end ? MISMATCH(LOG_END, node->log_end, seen->position)
                                                       : MISMATCH(TORN_END, node->log_end));
    node->log_end = 0;
    node->crashed = 0;
}

/* ---- bounded disk ---- */

/* The limits of models/store/log.c. Dead records behind the oldest live one may take four times the space of the live
 * ones. Dead records before it, and old views of replicated queues, may take one slack each. */
#define LOG_BYTES_PER_LIVE (5 * RECORD_MESSAGE_BYTES)
#define LOG_SLACKS 3
#define LOG_VIEWS_PER_QUEUE 2
#define LOG_AT_WORK_BYTES (UINT64_C(1) << 20) /* written while a trim waits for its fsync */

#define PEAK_MAX ((1U << 28) - 1)

void bounded_disk_removing(struct judgement *judgement)
{
    struct node_view *node = node_view(judgement->oracle, judgement->seen->actor);
    if (node->written > node->peak && judgement->oracle->config.reviews)
        node->peak = (node->written < PEAK_MAX ? node->written : PEAK_MAX) & PEAK_MAX;
}

/* The messages that have left, and that a log beyond its bound may still contain. */
static uint64_t messages_awaiting_trim(struct node_view *node, const struct observation *seen, bool beyond)
{
    if ((seen->flags & (REVIEW_DISTURBED | REVIEW_BUSY)) != 0)
        node->swollen = 0;
    if (!beyond || node->swollen == REVIEWS)
        node->peak = node->swollen = 0;
    else
        node->swollen++;
    return node->peak > node->written ? node->peak - node->written : 0;
}

void bounded_disk_log(struct judgement *judgement)
{
    const struct oracle_config *config = &judgement->oracle->config;
    struct node_view *node = node_view(judgement->oracle, judgement->seen->actor);
    if (config->log_slack_bytes == UINT32_MAX && !properties_has(config->promised, PROPERTY_BOUNDED_DISK))
        return; /* the model states no limit */
    uint64_t views = (uint64_t)config->queues * LOG_VIEWS_PER_QUEUE * RECORD_MESSAGE_BYTES;
    uint64_t most = node->written * LOG_BYTES_PER_LIVE + LOG_SLACKS * (uint64_t)config->log_slack_bytes + views;
    /* An uncommitted entry counts like a view, and can keep the message that it removes. */
    most += judgement->seen->position * (LOG_VIEWS_PER_QUEUE * RECORD_MESSAGE_BYTES + LOG_BYTES_PER_LIVE);
    if (judgement->seen->tag != 0)
        most += LOG_AT_WORK_BYTES;
    if (config->reviews)
        most += LOG_BYTES_PER_LIVE * messages_awaiting_trim(node, judgement->seen, judgement->seen->value > most);
    struct message none = no_message();
    judge_exercise(judgement, PROPERTY_BOUNDED_DISK);
    if (judgement->seen->value > most)
        judge_breach(judgement, PROPERTY_BOUNDED_DISK, &none,
                     MISMATCH(LOG_SIZE, most, node->written, judgement->seen->value));
}
