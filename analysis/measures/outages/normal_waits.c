/* Decides whether a wait is normal. It is not if it is too long for this system (thresholds.h), or if it contains a
 * standstill that no threshold may hide: a fault caused it, or it exceeded the user's limit. */
#include "analysis/measures/outages.h"

/* ---- faults ---- */

static int64_t latency_so_far_ns(const struct queue_traffic *traffic, enum latency_kind kind, uint32_t per_100000)
{
    struct histogram *latencies = traffic->latency[kind];
    return latencies != NULL ? histogram_percentile_among_ns(latencies, per_100000, histogram_count(latencies))
                             : traffic->serving.thresholds.typical_ns;
}

/* The estimated transit time is generous. By the first fault, the run has measured the real latencies. A delivery
 * without queueing takes less than two confirms. */
static void thresholds_calibrate(struct queue_traffic *traffic)
{
    struct thresholds *thresholds = &traffic->serving.thresholds;
    for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
        int64_t p99_ns = latency_so_far_ns(traffic, side == SIDE_PUBLISH ? LATENCY_CONFIRM : LATENCY_DELIVERY, 99000);
        traffic->serving.noticeable_ns[side] = MIN(p99_ns, thresholds->typical_ns) + thresholds->jitter_ns;
    }
    thresholds->typical_ns = MIN(thresholds->typical_ns, 2 * latency_so_far_ns(traffic, LATENCY_CONFIRM, 50000));
}

static bool fault_blocks_its_target(const struct scenario_fault *fault)
{
    return fault->kind->scope == FAULT_OF_BORDER ||
           (fault->kind->scope == FAULT_OF_ACTORS && fault->kind->slows == FAULT_SLOWS_NOTHING);
}

void waits_client_blocked(struct producer_record *client, int change, int64_t now_ns)
{
    struct serving *serving = &client->traffic->serving;
    bool was_blocked = client->blocks > 0;
    client->blocks += change;
    span_track(&client->blocked, client->blocks > 0, now_ns);
    if (client->consumes != NULL) {
        serving->able_consumers += was_blocked - (client->blocks > 0);
        span_track(&serving->deserted, serving->able_consumers == 0, now_ns);
    }
}

void waits_fault(struct recorder *recorder, const struct history_event *event)
{
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    if (fault_is_distance(recorder->scenario, fault))
        return;
    for (uint32_t queue = 0; !recorder->had_fault && queue <= recorder->scenario->queue_count; queue++)
        thresholds_calibrate(&recorder->traffic[queue]);
    recorder->had_fault = true;
    if (!fault->latency.given) /* messages on a slower link still move */
        recorder->fault_changed_ns = event->time_ns;
    uint32_t actor = fault->kind->scope == FAULT_OF_BORDER ? event->actor : MAX(event->actor, event->value);
    if (actor < recorder->nodes || fault->target.kind == SELECT_DEPENDENCY)
        return;
    struct producer_record *client = &recorder->producers[actor - recorder->nodes];
    struct serving *serving = &client->traffic->serving;
    int change = event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    if (client->consumes != NULL || fault->kind->slows == FAULT_SPEEDS_ARRIVALS) {
        serving->strains += change;
        span_track(&serving->strained, serving->strains > 0, event->time_ns);
    }
    if (fault_blocks_its_target(fault))
        waits_client_blocked(client, change, event->time_ns);
}

/* ---- standstills ---- */

static bool exceeds_limit(const struct thresholds *thresholds, int64_t stop_ns)
{
    return stop_ns >= MAX(thresholds->stop_limit_ns, thresholds->typical_ns);
}

static const struct queue_watch *watch_of(const struct recorder *recorder, const struct producer_record *producer)
{
    return &recorder->watches[MIN(producer->partition, scenario_queue_total(recorder->scenario))];
}

/* Whether messages stood still for unusually long just as a fault began or ended. Later standstills may be jitter,
 * unless a slowdown has already caused such a stop. */
static bool fault_explains(const struct recorder *recorder, const struct message_wait *wait, struct time_span stop)
{
    struct serving *serving = &wait->producer->traffic->serving;
    int64_t noticeable_ns = serving->noticeable_ns[wait->side], moved_ns = wait->producer->moved_ns[wait->side];
    int64_t fault_ns = recorder->fault_changed_ns;
    if (fault_ns == 0 || moved_ns == 0 || span_ns(stop) <= noticeable_ns || stop.end_ns < fault_ns)
        return false;
    if (recorder->slowdowns > 0 && moved_ns <= fault_ns + noticeable_ns)
        serving->slowed_ns = stop.end_ns;
    return moved_ns <= fault_ns + noticeable_ns || serving->slowed_ns > fault_ns;
}

static bool must_count(const struct recorder *recorder, const struct message_wait *wait, struct time_span stop)
{
    const struct producer_record *producer = wait->producer;
    const struct serving *serving = &producer->traffic->serving;
    int64_t least_ns = serving->thresholds.least_ns;
    if (span_ns(stop) < least_ns)
        return false;
    return fault_explains(recorder, wait, stop) || exceeds_limit(&serving->thresholds, span_ns(stop)) ||
           span_ns(span_overlap(stop, watch_of(recorder, producer)->blocked)) >= least_ns ||
           span_ns(span_overlap(stop, producer->blocked)) >= least_ns ||
           (wait->side == SIDE_DELIVERY && span_ns(span_overlap(stop, serving->deserted)) >= least_ns);
}

/* The period without work that overlaps the wait most. */
static struct time_span idle_during(const struct spare_time *spare, bool works, struct time_span wait)
{
    struct time_span best = {works ? wait.end_ns : spare->idle_since_ns, wait.end_ns};
    if (span_ns(span_overlap(spare->longest_idle, wait)) > span_ns(span_overlap(best, wait)))
        best = spare->longest_idle;
    return best;
}

/* Whether the wait contains a period of the minimum length without work. Only the last such period can overlap a wait
 * that ends now by that much, or the present one. */
static bool was_idle(const struct serving *serving, const struct spare_time *spare, bool works, struct time_span wait)
{
    int64_t length_ns = serving->thresholds.min_length_ns;
    bool idle = !works && wait.end_ns - MAX(wait.start_ns, spare->idle_since_ns) >= length_ns;
    return idle || spare->long_idle_end_ns - wait.start_ns >= length_ns;
}

/* Whether a message that came due a minimum length later was delivered without a wait. */
static bool was_bypassed(const struct serving *serving, const struct spare_time *spare, int64_t since_ns)
{
    return spare->prompt_since_ns - since_ns >= serving->thresholds.min_length_ns;
}

/* The time since the producer's messages last moved. A producer that gives up has a series of overlapping waits. */
static struct time_span producer_standstill(const struct recorder *recorder, const struct message_wait *wait)
{
    struct producer_record *producer = &recorder->producers[wait->producer - recorder->producers];
    struct time_span *last = &producer->standstill[wait->side];
    int64_t moved_ns = producer->moved_ns[wait->side], start_ns = MAX(wait->since_ns, moved_ns);
    bool continues = last->start_ns >= moved_ns && last->end_ns >= start_ns;
    *last = (struct time_span){continues ? MIN(last->start_ns, start_ns) : start_ns, wait->until_ns};
    return *last;
}

bool wait_stood_still(struct queue_traffic *traffic, const struct serving *consumers, struct time_span wait)
{
    const struct thresholds *thresholds = &consumers->thresholds;
    struct time_span idle = idle_during(&consumers->spare, consumers->working > 0, wait);
    struct time_span stop = span_overlap(idle, wait);
    bool counts = exceeds_limit(thresholds, span_ns(stop)) ||
                  span_ns(span_overlap(stop, consumers->deserted)) >= thresholds->least_ns;
    if (counts || span_ns(stop) >= thresholds->min_length_ns)
        stops_add(&traffic->serving.stops[SIDE_DELIVERY], idle);
    return counts;
}

/* ---- waits ---- */

/* Whether the wait began at most `slack_ns` after a disturbance that lasted long enough to build a backlog. */
static bool follows(const struct thresholds *thresholds, struct time_span wait, struct time_span disturbance,
                    int64_t slack_ns)
{
    return disturbance.end_ns >= wait.start_ns - slack_ns &&
           MIN(disturbance.end_ns, wait.end_ns) - disturbance.start_ns > thresholds->usual_ns;
}

static bool follows_last(const struct thresholds *thresholds, struct time_span wait, const GArray *outages)
{
    return outages != NULL && outages->len > 0 && follows(thresholds, wait, periods_at(outages, outages->len - 1), 0);
}

bool wait_is_late(const struct queue_traffic *traffic, struct time_span wait)
{
    const struct serving *serving = &traffic->serving;
    const struct thresholds *thresholds = &serving->thresholds;
    if (span_ns(wait) <= thresholds->recovered_ns)
        return false;
    return span_ns(wait) > thresholds->deadline_ns ||
           follows(thresholds, wait, serving->strained, thresholds->recovered_ns) ||
           follows_last(thresholds, wait, serving->outages[SIDE_DELIVERY]) ||
           follows_last(thresholds, wait, traffic->processing.waits);
}

/* Passes the standstill on if it is long enough. Returns whether it makes its wait count. */
static bool standstill_report(const struct recorder *recorder, const struct message_wait *wait, struct time_span still)
{
    struct serving *serving = &wait->producer->traffic->serving;
    struct time_span stop = span_overlap(still, (struct time_span){wait->since_ns, wait->until_ns});
    bool counts = must_count(recorder, wait, stop);
    if (wait->member != NULL) /* the partition's previous owner may have worked while this member was idle */
        still.start_ns = MAX(still.start_ns, wait->producer->moved_ns[SIDE_DELIVERY]);
    if (span_ns(still) > 0 && (counts || span_ns(stop) >= serving->thresholds.min_length_ns))
        stops_add(&serving->stops[wait->side], still);
    return counts;
}

/* Consumers without acks always have room for a message, so a gap between deliveries counts like idle time. */
static void delivery_gap_note(struct queue_traffic *traffic, struct time_span wait)
{
    int64_t gap_ns = wait.end_ns - MAX(wait.start_ns, traffic->continuity[SIDE_DELIVERY].answered_ns);
    if (gap_ns >= traffic->serving.thresholds.min_length_ns)
        traffic->serving.spare.long_idle_end_ns = wait.end_ns;
}

/* In a log, other partitions go on while one stands still. So only the member that polls the message matters. */
static bool delivery_wait_counts(const struct recorder *recorder, struct message_wait *wait, bool is_long)
{
    const struct serving *serving = &wait->producer->traffic->serving;
    const struct spare_time *spare = wait->member != NULL ? &wait->member->spare : &serving->spare;
    bool works = wait->member != NULL ? wait->member->works : serving->working > 0;
    struct time_span span = {wait->since_ns, wait->until_ns}, still = idle_during(spare, works, span);
    bool queues_long = serving->thresholds.recovered_ns > recorder->scenario->deadline_ns;
    bool is_log = recorder->topics != NULL && wait->producer->traffic->counts.logs;
    bool others_moved = was_bypassed(serving, spare, wait->since_ns);
    bool bypassed = others_moved && is_log && (wait->member != NULL || (!wait->served && !queues_long));
    bool outranked = wait->producer->traffic->ranked && !was_idle(serving, spare, works, span);
    if (others_moved && !is_log && !outranked && wait->sequence > wait->producer->served_max[SIDE_DELIVERY])
        stops_add(&wait->producer->traffic->serving.stops[SIDE_DELIVERY], producer_standstill(recorder, wait));
    if (bypassed)
        still = producer_standstill(recorder, wait);
    else if (wait->member != NULL)
        still = span_overlap(still, span);
    bool stopped = standstill_report(recorder, wait, still);
    if (!serving->paced && recorder->guest == UINT32_MAX)
        delivery_gap_note(wait->producer->traffic, span);
    if (is_long && wait->member == NULL && wait_is_late(wait->producer->traffic, span))
        return true;
    if (!stopped && !(is_long && (bypassed || was_idle(serving, spare, works, span))))
        return false;
    if (queues_long && span_ns(span) > recorder->scenario->deadline_ns) { /* the rest is normal queueing */
        span = span_overlap(still, span);
        wait->since_ns = span.start_ns;
        wait->until_ns = span.end_ns;
    }
    return span_ns(span) >= serving->thresholds.least_ns;
}

/* A prompt first delivery shows that the consumers had found the leader in time, unless it can overtake others. */
bool first_delivery_may_be_late(const struct queue_traffic *traffic, int64_t wait_ns)
{
    return wait_ns >= traffic->serving.thresholds.least_ns || traffic->ranked || traffic->counts.logs;
}

/* Consumers that first try another node back off before they find the leader. The cold start of an autoscaler is not
 * part of the start-up, because it recurs. */
static bool awaits_first_consumer(const struct recorder *recorder, const struct message_wait *wait)
{
    const struct scenario *scenario = recorder->scenario;
    int64_t found_ns = wait->producer->traffic->serving.first_delivery_ns;
    return wait->side == SIDE_DELIVERY && wait->since_ns < found_ns && found_ns <= scenario->deadline_ns &&
           scenario->node_count > 1 && !scenario->has_autoscaling;
}

/* The first leader of a quorum queue serves at once, but its followers turn clients away until they hear of it. */
static int64_t leader_known_ns(const struct recorder *recorder, const struct producer_record *producer)
{
    const struct scenario *scenario = recorder->scenario;
    bool redirects = producer->partition < scenario->queue_count && scenario->queues[producer->partition].quorum &&
                     !scenario->queues[producer->partition].forwards;
    int64_t announced_ns = redirects ? producer->traffic->serving.thresholds.transit_ns : 0;
    return MAX(watch_of(recorder, producer)->startup.end_ns, announced_ns);
}

/* Start-up is warm-up: the first election until the clients have found the leader, and the first join of a consumer
 * group. That takes up to one transit time each to elect its coordinator, to join and to fetch. A start-up that also
 * misses the deadline is an outage. */
static bool is_warm_up(const struct recorder *recorder, const struct message_wait *wait)
{
    struct producer_record *producer = &recorder->producers[wait->producer - recorder->producers];
    int64_t joined_ns = 3 * producer->traffic->serving.thresholds.transit_ns;
    if (recorder->had_fault || !wait->served || recorder->scenario->min_outage_ns > 0 ||
        wait->until_ns - wait->since_ns > MAX(recorder->scenario->deadline_ns, joined_ns))
        return false;
    bool joins = producer->traffic->counts.logs && wait->side == SIDE_DELIVERY && wait->until_ns <= joined_ns;
    if (joins || awaits_first_consumer(recorder, wait) || wait->since_ns < leader_known_ns(recorder, producer))
        producer->warm_ns[wait->side] = wait->until_ns;
    return wait->since_ns < producer->warm_ns[wait->side];
}

bool wait_counts(const struct recorder *recorder, struct message_wait *wait)
{
    const struct queue_traffic *traffic = wait->producer->traffic;
    const struct thresholds *thresholds = &traffic->serving.thresholds;
    wait->until_ns = wait_end_ns(recorder, wait->until_ns);
    if (wait->side == SIDE_DELIVERY)
        wait->since_ns = MAX(wait->since_ns, traffic->serving.subscribed_ns);
    int64_t length_ns = wait->until_ns - wait->since_ns;
    if (length_ns < thresholds->least_ns || is_warm_up(recorder, wait))
        return false;
    bool accepted = wait->is_delay && length_ns <= thresholds->accepted_ns[wait->side];
    bool is_long = length_ns >= thresholds->min_length_ns && !accepted;
    if (wait->side == SIDE_DELIVERY)
        return delivery_is_measured(recorder, traffic) && delivery_wait_counts(recorder, wait, is_long);
    bool overtaken = wait->sequence < wait->producer->served_max[SIDE_PUBLISH];
    bool stopped = !overtaken && standstill_report(recorder, wait, producer_standstill(recorder, wait));
    return stopped || is_long;
}

void outages_letter_waited(const struct recorder *recorder, struct queue_traffic *first, uint32_t queue,
                           int64_t since_ns, int64_t now_ns)
{
    struct queue_traffic *present = &recorder->traffic[queue];
    const struct serving *serving = &present->serving;
    if (!delivery_is_measured(recorder, present))
        return;
    first->processing.of_letters = present->processing.of_letters = true;
    struct time_span wait = {MAX(since_ns, serving->subscribed_ns), now_ns};
    if (wait_stood_still(present, serving, wait) || wait_is_late(present, wait) ||
        was_idle(serving, &serving->spare, serving->working > 0, wait)) {
        processing_waited(recorder, first, serving, wait);
        processing_waited(recorder, present, serving, wait);
    }
}

void outages_redelivery_waited(const struct recorder *recorder, struct queue_traffic *traffic, struct time_span wait)
{
    const struct serving *serving = &traffic->serving;
    struct time_span stop = span_overlap(idle_during(&serving->spare, serving->working > 0, wait), wait);
    if (exceeds_limit(&serving->thresholds, span_ns(stop)))
        processing_waited(recorder, traffic, serving, stop);
}
