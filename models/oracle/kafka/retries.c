/* Checks the property `one-answer`, for a producer that repeats publishes after retriable errors. Such an error is no
 * answer before the last attempt. The producer gives a message up after its deadline or its last attempt, and not
 * before. Afterwards, it sends the message no more. Kafka's Java client adds nothing to a batch that it repeats. */
#include "models/oracle/kafka/timing.h"

static void retry_judge(struct judgement *judgement, bool holds, const struct mismatch *mismatch)
{
    struct message subject = judgement->seen->message;
    subject.route = observer_view(judgement)->config.queue;
    if (!holds)
        judge_breach(judgement, PROPERTY_ONE_ANSWER, &subject, mismatch);
}

static void message_attempted(const struct judgement *judgement, struct retry_view *view)
{
    if (!judgement->oracle->config.reviews)
        return;
    view->arrived_ns = judgement->circumstances->now_ns;
    if (view->sequence != 0)
        return;
    view->sequence = judgement->seen->message.sequence;
    view->due_ns = view->arrived_ns;
    view->late_ns = view->chances = 0;
}

/* After a pause, a producer can send before its overdue timer fires. */
static void message_sent(struct judgement *judgement, struct retry_view *view)
{
    int64_t deadline_ns = judgement->circumstances->deadline_ns, now_ns = judgement->circumstances->now_ns;
    view->chances++;
    if (deadline_ns == 0 || now_ns - view->due_ns <= deadline_ns)
        return;
    retry_judge(judgement, view->late_ns == 0 || view->late_ns == now_ns,
                MISMATCH(SENT_LATE, (uint64_t)deadline_ns, (uint64_t)(now_ns - view->due_ns)));
    view->late_ns = now_ns;
}

static void message_rejected(struct judgement *judgement)
{
    uint32_t most = judgement->circumstances->attempts_max;
    retry_judge(judgement, most != 0 && answered_attempt_decode(judgement->seen) >= most, MISMATCH(ERROR_IS_FINAL, 0));
}

/* A later message is no older than the followed one. A producer without memory gives a new message up at once. */
static void message_abandoned(struct judgement *judgement, const struct retry_view *view)
{
    const struct circumstances *given = judgement->circumstances;
    uint64_t sequence = judgement->seen->message.sequence;
    int64_t age_ns = given->now_ns - view->due_ns;
    if (view->sequence == 0 || sequence < view->sequence ||
        (sequence == observer_view(judgement)->attempted && view->arrived_ns == given->now_ns))
        return;
    bool expired = given->deadline_ns != 0 && age_ns >= given->deadline_ns;
    bool exhausted = given->attempts_max != 0 && (sequence > view->sequence || view->chances >= given->attempts_max);
    timing_mark(judgement, MARK_DEADLINE_ENDS_RETRIES, expired);
    retry_judge(judgement, expired || exhausted, MISMATCH(GIVEN_UP_EARLY, (uint64_t)age_ns));
}

static void batch_sent(struct judgement *judgement, struct retry_view *view)
{
    const struct observation *seen = judgement->seen;
    uint32_t sequence = (uint32_t)seen->message.sequence;
    bool begins = !(seen->flags & FRAME_BATCHED), repeats = publish_decode(seen).attempt > 1;
    bool must_begin = repeats ? sequence == view->batch_head : view->repeated != 0 && sequence == view->repeated + 1;
    retry_judge(judgement, begins || !must_begin, MISMATCH(BATCH_CHANGED, 0));
    timing_mark(judgement, MARK_BATCH_REPEATED, repeats);
    if (!repeats && (begins || sequence == view->batch_head))
        view->batch_head = begins ? sequence : 0;
    view->repeated = repeats ? sequence : 0;
}

static void batch_observed(struct judgement *judgement, struct retry_view *view)
{
    const struct observation *seen = judgement->seen;
    bool finishes = seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED;
    if (seen->kind == OBSERVE_SENT)
        batch_sent(judgement, view);
    if (finishes || seen->kind == OBSERVE_LOST)
        view->repeated = 0;
    if (finishes && (uint32_t)seen->message.sequence == view->batch_head)
        view->batch_head = 0;
}

void retries_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct retry_view *view = retry_view(judgement->oracle, seen->actor);
    bool followed = view->sequence != 0 && seen->message.sequence == view->sequence;
    if (seen->kind == OBSERVE_CRASHED)
        *view = (struct retry_view){0};
    if (judgement->circumstances->keeps_batches)
        batch_observed(judgement, view);
    switch (seen->kind) {
    case OBSERVE_ATTEMPTED:
        message_attempted(judgement, view);
        break;
    case OBSERVE_SENT:
        view->errored = 0;
        if (followed)
            message_sent(judgement, view);
        break;
    case OBSERVE_LOST:
        view->errored = 0;
        view->chances += view->sequence != 0;
        break;
    case OBSERVE_ANSWER: /* any confirm frame */
        view->errored = (seen->flags & FRAME_RETRIES) != 0;
        timing_mark(judgement, MARK_RETRIABLE_ERROR, view->errored);
        break;
    case OBSERVE_ANSWERED: /* the first answer to a message */
        if (view->errored && (seen->flags & FRAME_NEGATIVE) != 0)
            message_rejected(judgement);
        view->sequence = followed ? 0 : view->sequence;
        break;
    case OBSERVE_ABANDONED:
        if (!abandoned_by_crash_decode(seen))
            message_abandoned(judgement, view);
        view->sequence = followed ? 0 : view->sequence;
        break;
    default:
        break;
    }
}
