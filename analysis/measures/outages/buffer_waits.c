/* Measures how long a delivered message waits until a consumer starts work on it. The wait continues across
 * redeliveries, or frequent timeouts and crashes would hide any backlog. Late waits go into `outage.processing`.
 *
 * A task's `buffered_ns` is the start of its wait, moved forward by the time that other measures cover. */
#include "analysis/measures/outages.h"

/* Leaves out the time that the consumer was frozen or slowed while others kept the queue moving. That is no outage,
 * and stuck_messages.c measures it. */
static void wait_skip_faults(const struct recorder *recorder, const struct job_delivery *delivery, int64_t now_ns)
{
    const struct producer_record *consumer = &recorder->producers[delivery->actor - recorder->nodes];
    struct time_span held = {MAX(delivery->task->buffered_ns, delivery->received_ns), now_ns};
    if (held.start_ns < held.end_ns && !delivery->revoked && !delivery->unread)
        delivery->task->buffered_ns += stuck_covered_ns(consumer, held);
}

/* Returns whether the wait was late. */
static bool wait_end(const struct recorder *recorder, struct job_task *task, int64_t until_ns)
{
    struct queue_traffic *traffic = &recorder->traffic[task->branch->queue];
    if (until_ns - task->buffered_ns > recorder->scenario->deadline_ns)
        for (const struct job_delivery *delivery = task->deliveries; delivery != NULL; delivery = delivery->next)
            wait_skip_faults(recorder, delivery, until_ns);
    struct time_span wait = {task->buffered_ns, until_ns};
    task->buffered_ns = NS_NEVER;
    bool late = span_ns(wait) > recorder->scenario->deadline_ns && wait_is_late(traffic, wait);
    if (late)
        processing_waited(recorder, traffic, &traffic->serving, wait);
    return late;
}

/* A long wait for the redelivery itself is a delay (delays.c) for as long as other messages are processed. */
static void wait_resume(const struct recorder *recorder, const struct job_delivery *delivery, int64_t now_ns)
{
    struct job_task *task = delivery->task;
    int64_t covered_ns = recorder->traffic[task->branch->queue].completed_ns - task->since_ns;
    if (task->buffered_ns == NS_NEVER || message_deaths(&delivery->message) > 0)
        task->buffered_ns = now_ns;
    else if (task->state == JOB_QUEUED && covered_ns > recorder->scenario->deadline_ns)
        task->buffered_ns += covered_ns;
}

void buffer_changed(const struct recorder *recorder, const struct job_delivery *delivery, enum delivery_change change,
                    int64_t now_ns)
{
    struct job_task *task = delivery->task;
    bool waits = task->buffered_ns != NS_NEVER;
    if (change == DELIVERY_RECEIVED)
        wait_resume(recorder, delivery, now_ns);
    else if (change == DELIVERY_BEGUN && waits)
        wait_end(recorder, task, now_ns);
    else if (change == DELIVERY_REVOKED && waits)
        wait_skip_faults(recorder, delivery, now_ns);
    else if (change == DELIVERY_DEFERRED || (change == DELIVERY_ENDED && waits && delivery->state >= JOB_WORKING))
        task->buffered_ns = now_ns; /* neither a claim nor the work on another copy is a backlog */
}

/* If no consumer has the message any more, delays.c has the wait for its redelivery. */
void buffer_unfinished(const struct recorder *recorder, struct job_task *task)
{
    if (task->buffered_ns == NS_NEVER || task->removal != JOB_OPEN)
        return;
    if (task->state == JOB_BUFFERED)
        recorder->traffic[task->branch->queue].processing.goes_on |= wait_end(recorder, task, recorder->end_ns);
    else if (task->state == JOB_QUEUED)
        wait_end(recorder, task, task->since_ns);
}
