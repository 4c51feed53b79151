/* Measures stuck messages. A message is stuck if it waits for longer than the deadline at a consumer that hangs, or in
 * the socket of that consumer. The wait ends when the consumer resumes, or when the broker takes the message back.
 * A message is also stuck while it waits for the claim of a worker that has died or hangs. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"

/* It freezes a consumer or slows it down. The broker notices a dead process or a reset at once. */
static bool fault_hinders(const struct scenario_fault *fault)
{
    return fault->kind->scope == FAULT_OF_ACTORS && fault->kind->ends_with != NULL &&
           (fault_effects(fault) & FAULT_CRASHES) == 0;
}

/* The part of the consumer's latest freeze or slowdown in which healthy consumers kept the queue moving. */
static struct time_span covered_so_far(const struct producer_record *consumer)
{
    return (struct time_span){consumer->hindered_ns, MAX(consumer->hindered_ns, consumer->traffic->completed_ns)};
}

void stuck_fault(struct recorder *recorder, const struct history_event *event)
{
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    if (event->actor < recorder->nodes + recorder->producing || fault->target.kind == SELECT_DEPENDENCY ||
        !fault_hinders(fault))
        return;
    struct producer_record *consumer = &recorder->producers[event->actor - recorder->nodes];
    if (event->kind == HISTORY_FAULT_ENDS) {
        consumer->hindrances--;
        consumer->relieved_ns = event->time_ns;
        consumer->others_completed_ns = consumer->traffic->completed_ns;
        if (consumer->covered == NULL)
            consumer->covered = periods_new();
        struct time_span covered = covered_so_far(consumer);
        if (span_ns(covered) > 0)
            periods_add(consumer->covered, covered.start_ns, covered.end_ns);
    } else if (consumer->hindrances++ == 0) {
        consumer->hindered_ns = event->time_ns;
    }
    if (fault->kind->slows != FAULT_SLOWS_NOTHING)
        return;
    if (event->kind == HISTORY_FAULT_ENDS) {
        consumer->hangs--;
        consumer->resumed_ns = event->time_ns;
    } else if (consumer->hangs++ == 0) {
        consumer->hung_ns = event->time_ns;
    }
    outages_consumer_hangs(consumer, event->time_ns);
}

int64_t stuck_covered_ns(const struct producer_record *consumer, struct time_span span)
{
    struct time_span before = span; /* the part before a fault that is still active */
    int64_t active_ns = 0;
    if (consumer->hindrances > 0) {
        before.end_ns = CLAMP(consumer->hindered_ns, span.start_ns, span.end_ns);
        active_ns = MAX(0, span_ns(span_overlap(covered_so_far(consumer), span)));
    }
    int64_t uncovered_ns = consumer->covered != NULL ? periods_outside_ns(consumer->covered, before) : span_ns(before);
    return span_ns(before) - uncovered_ns + active_ns;
}

/* Whether the consumer has finished nothing for ten times as long as its slowest usual message takes. */
static bool crawls(const struct scenario *scenario, const struct producer_record *consumer, int64_t since_ns,
                   int64_t now_ns)
{
    int64_t idle_ns =
        now_ns - MAX(since_ns, consumer->released_ns) - consumer->traffic->serving.thresholds.min_length_ns;
    return consumer->consumes != NULL &&
           idle_ns / 10 > job_longest_ns(scenario, consumer->consumes, UINT64_MAX / 1000 * 999);
}

/* A wait at a hindered consumer is an outage while no other one finishes a message. If this one is a bit slow, or the
 * others have worked at the same time, a short wait is ordinary. */
static void standstill_judge(const struct recorder *recorder, struct queue_traffic *traffic,
                             const struct producer_record *consumer, int64_t held_ns, int64_t now_ns)
{
    int64_t others_ns = consumer->hindrances > 0 ? consumer->traffic->completed_ns : consumer->others_completed_ns;
    int64_t since_ns = MAX(held_ns, MAX(consumer->hindered_ns, others_ns));
    int64_t until_ns = consumer->hindrances > 0 ? now_ns : consumer->relieved_ns;
    bool alone = others_ns <= consumer->hindered_ns;
    struct time_span wait = {since_ns, until_ns};
    struct time_span hung = {MAX(since_ns, consumer->hung_ns), consumer->hangs > 0 ? now_ns : consumer->resumed_ns};
    if (wait_is_late(traffic, (struct time_span){since_ns, alone ? now_ns : until_ns}) ||
        (alone && crawls(recorder->scenario, consumer, since_ns, now_ns)))
        processing_waited(recorder, traffic, &traffic->serving, wait);
    else if (alone)
        processing_waited(recorder, traffic, &traffic->serving, hung);
}

/* A message counts once, even if it is stuck in several groups of a log. */
static void stuck_count(struct recorder *recorder, struct queue_traffic *traffic, const struct job_delivery *delivery,
                        struct time_span wait)
{
    wait.start_ns = MAX(wait.start_ns, recorder->scenario->warm_up_ns);
    if (span_ns(wait) <= recorder->scenario->deadline_ns)
        return;
    struct job_task *first = delivery->task - delivery->task->branch->group;
    traffic->counts.stuck += !first->stuck;
    first->stuck = true;
    recorder->stuck_max_ns = MAX(recorder->stuck_max_ns, span_ns(wait));
    traffic_witness(traffic, WITNESS_STUCK, wait.start_ns, &delivery->message);
}

/* A dead letter counts for its first queue. */
static struct queue_traffic *traffic_of(const struct recorder *recorder, const struct job_delivery *delivery)
{
    const struct producer_record *producer = recorder_record(recorder, &delivery->message);
    return producer != NULL ? producer->traffic : &recorder->traffic[delivery->task->branch->queue];
}

/* The message no longer waits at this consumer. */
static void hold_judge(struct recorder *recorder, const struct job_delivery *delivery, int64_t now_ns)
{
    struct producer_record *consumer = &recorder->producers[delivery->actor - recorder->nodes];
    int64_t relieved_ns = consumer->hindrances > 0 ? now_ns : consumer->relieved_ns;
    if (relieved_ns <= delivery->received_ns)
        return;
    struct queue_traffic *traffic = traffic_of(recorder, delivery);
    standstill_judge(recorder, traffic, consumer, delivery->received_ns, now_ns);
    consumer->released_ns = now_ns;
    int64_t hindered_ns =
        relieved_ns - MAX(delivery->received_ns, MAX(consumer->hindered_ns, recorder->scenario->warm_up_ns));
    traffic->consumer_wait_ns = MAX(traffic->consumer_wait_ns, hindered_ns);
    struct time_span hung = {MAX(delivery->received_ns, consumer->hung_ns),
                             consumer->hangs > 0 ? now_ns : consumer->resumed_ns};
    stuck_count(recorder, traffic, delivery, hung);
}

/* Whether a worker is getting on with the task, or has already published its result. */
static bool task_advances(const struct recorder *recorder, const struct job_task *task)
{
    for (const struct job_delivery *delivery = task->deliveries; delivery != NULL; delivery = delivery->next)
        if ((delivery->state >= JOB_WORKING || delivery->state == JOB_PUBLISHING) &&
            recorder->producers[delivery->actor - recorder->nodes].hangs == 0)
            return true;
    return task->processed && job_result_next(task, NULL) != NULL;
}

static void claim_judge(struct recorder *recorder, const struct job_delivery *delivery, int64_t now_ns)
{
    struct queue_traffic *traffic = traffic_of(recorder, delivery);
    struct time_span wait = {delivery->task->deferred_ns, now_ns};
    traffic->consumer_wait_ns =
        MAX(traffic->consumer_wait_ns, now_ns - MAX(wait.start_ns, recorder->scenario->warm_up_ns));
    stuck_count(recorder, traffic, delivery, wait);
}

void stuck_changed(struct recorder *recorder, const struct job_delivery *delivery, enum delivery_change change,
                   int64_t now_ns)
{
    struct job_task *task = delivery->task;
    if (change == DELIVERY_REVOKED)
        hold_judge(recorder, delivery, now_ns);
    if (change == DELIVERY_DEFERRED)
        task->deferred_ns = task_advances(recorder, task) ? NS_NEVER : MIN(task->deferred_ns, now_ns);
    if (task->deferred_ns == NS_NEVER || (change != DELIVERY_DEFERRED && change != DELIVERY_BEGUN))
        return;
    claim_judge(recorder, delivery, now_ns);
    if (delivery->state == JOB_WORKING)
        task->deferred_ns = NS_NEVER;
}

void stuck_unfinished(struct recorder *recorder, const struct job_task *task)
{
    for (const struct job_delivery *delivery = task->deliveries; delivery != NULL; delivery = delivery->next) {
        if (!delivery->revoked)
            hold_judge(recorder, delivery, recorder->end_ns);
        if (task->deferred_ns != NS_NEVER) {
            claim_judge(recorder, delivery, recorder->end_ns);
            traffic_of(recorder, delivery)->claim_goes_on = true;
        }
    }
}

double measured_consumer_wait(const struct measured_run *run)
{
    int64_t wait_ns = run->traffic->consumer_wait_ns;
    return wait_ns >= run->traffic->serving.thresholds.min_length_ns ? seconds(wait_ns) : 0;
}
