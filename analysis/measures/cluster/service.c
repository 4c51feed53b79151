/* The share of time in which a queue has a leader that can confirm messages. It follows from the roles of the nodes and
 * from the active faults, so it needs no messages.
 *
 * A leader can confirm if it reaches a majority of the nodes that vote about the queue: the replicas of a quorum queue,
 * or all nodes of its site for other replicated queues.
 * A queue without replication has one voter, its node. If no node reaches a
 * majority, this is the cause of the down time, and otherwise the queue waits for an election.
 *
 * Downtime is the time in which no client could have been served. Unlike availability.service, it does not count slow
 * nodes and links, and it counts an isolated node and an alarm. */
#include "analysis/measures/recorder.h"

/* Bit per node that votes about the queue. */
static node_set service_voters(const struct recorder *recorder, const struct scenario_queue *queue, enum site site)
{
    bool all = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    return all ? recorder_site_nodes(recorder, site) : queue->replicas;
}

static bool service_hears(const struct recorder *recorder, uint32_t speaker, uint32_t listener, bool slowly)
{
    return slowly ? !silence_is_total(recorder, speaker, listener) : silence_cause(recorder, speaker, listener) == NULL;
}

/* With `slowly`, a slow node or link still works. */
static bool service_runs(const struct recorder *recorder, uint32_t node, bool slowly)
{
    return (recorder->serving >> node & 1) != 0 && service_hears(recorder, node, node, slowly);
}

static bool most_of(node_set voters, node_set reached)
{
    return 2 * bits_count(voters & reached) > bits_count(voters);
}

/* Separate controllers can remove any number of brokers from the in-sync set, so a minority can be enough. */
static bool controllers_suffice(const struct scenario *scenario, const struct scenario_queue *queue, enum site site,
                                node_set reached)
{
    node_set controllers = scenario_site_nodes(scenario, site) & ~nodes_below(scenario_brokers(scenario));
    return most_of(controllers, reached) &&
           bits_count(queue_site_replicas(queue, site) & reached) >= queue->min_in_sync;
}

static bool service_reaches_majority(const struct recorder *recorder, const struct scenario_queue *queue, uint32_t node,
                                     bool slowly)
{
    enum site site = scenario_site_of(recorder->scenario, node);
    node_set voters = service_voters(recorder, queue, site), reached = 0;
    for (uint32_t peer = 0; peer < recorder->nodes; peer++)
        if (peer == node || (service_runs(recorder, peer, slowly) && service_hears(recorder, peer, node, slowly) &&
                             service_hears(recorder, node, peer, slowly)))
            reached |= node_bit(peer);
    if (most_of(voters, reached))
        return true;
    return queue->replication == REPLICATION_PASSIVE && !queue->quorum &&
           (recorder->scenario->partition_handling == PARTITION_IGNORE ||
            controllers_suffice(recorder->scenario, queue, site, reached));
}

/* `nodes` has a bit for each node that may lead. */
static enum service_state service_state_of(const struct recorder *recorder, uint32_t index, node_set nodes, bool slowly)
{
    const struct scenario_queue *queue = &recorder->scenario->queues[index];
    enum service_state state = SERVICE_NO_MAJORITY;
    for (uint32_t node = 0; node < recorder->nodes; node++) {
        if ((nodes >> node & 1) == 0 || !service_runs(recorder, node, slowly) ||
            !service_reaches_majority(recorder, queue, node, slowly))
            continue;
        if (queue->replication == REPLICATION_NONE || recorder->watches[index].role[node] == ROLE_PRIMARY)
            return SERVICE_UP;
        state = SERVICE_ELECTION;
    }
    return state;
}

/* ---- downtime ---- */

/* Nodes can confirm messages of a queue that is down: with `unavailable: drop`, or until a leader notices that it is
 * cut off. After this many confirms, the producers count as served. */
enum { CONFIRMS_OF_SERVICE = 10 };

struct down_period {
    uint32_t queue;
    int64_t start_ns, end_ns;
};

/* Bit per node that can accept publishes, as far as isolation and alarms decide it. */
static node_set nodes_open(const struct recorder *recorder)
{
    node_set open = 0;
    for (uint32_t node = 0; node < recorder->nodes && recorder->alarmed.holders == 0; node++)
        open |= (node_set)(recorder->isolations[node] == 0) << node;
    return open;
}

bool service_is_down(const struct recorder *recorder, uint32_t index)
{
    const struct scenario_queue *queue = &recorder->scenario->queues[index];
    node_set nodes = recorder_replicas(recorder, index) & nodes_open(recorder);
    if (queue->replication != REPLICATION_ACTIVE)
        return service_state_of(recorder, index, nodes, true) != SERVICE_UP;
    for (uint32_t node = 0; node < recorder->nodes; node++)
        if ((nodes >> node & 1) != 0 && service_runs(recorder, node, true))
            return false;
    return true;
}

bool service_confirms_anyway(const struct recorder *recorder, uint32_t queue)
{
    return recorder->traffic[queue].counts.acknowledged - recorder->watches[queue].down_confirms >= CONFIRMS_OF_SERVICE;
}

static void down_set(struct recorder *recorder, int64_t now_ns, uint32_t queue, bool down)
{
    struct queue_watch *watch = &recorder->watches[queue];
    if (down == watch->down)
        return;
    struct down_period period = {queue, MAX(watch->down_since_ns, scenario_publish_warm_up_ns(recorder->scenario)),
                                 MIN(now_ns, recorder->scenario->duration_ns)};
    bool served = service_confirms_anyway(recorder, queue);
    bool was_startup = watch->startup.end_ns == now_ns && now_ns <= recorder->scenario->deadline_ns;
    watch->down = down;
    watch->down_confirms = recorder->traffic[queue].counts.acknowledged;
    watch->down_since_ns = now_ns;
    if (down || served || was_startup ||
        period.end_ns - period.start_ns < recorder->traffic[queue].serving.thresholds.min_length_ns)
        return;
    if (recorder->down_periods == NULL)
        recorder->down_periods = g_array_new(FALSE, FALSE, sizeof period);
    g_array_append_val(recorder->down_periods, period);
}

static gint lower_queue_first(gconstpointer a, gconstpointer b)
{
    const struct down_period *one = a, *other = b;
    return one->queue < other->queue ? -1 : one->queue > other->queue;
}

/* The length of the outages that overlap the period. *next is the first outage that no earlier period has passed. */
static int64_t period_shown_ns(const struct down_period *period, const GArray *outages, guint *next)
{
    int64_t shown_ns = 0;
    for (guint i = *next; outages != NULL && i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        if (outage->start_ns > period->end_ns)
            break;
        if (outage->end_ns < period->start_ns)
            *next = i + 1;
        else
            shown_ns += outage->end_ns - outage->start_ns;
    }
    return shown_ns;
}

/* An outage begins only with the next message, so it may be a tenth shorter than the period. */
GArray *service_downtimes(struct recorder *recorder)
{
    GArray *periods = recorder->down_periods, *downtimes = NULL;
    struct downtime *last = NULL;
    if (periods == NULL)
        return NULL;
    g_array_sort(periods, lower_queue_first);
    for (guint i = 0, next = 0; i < periods->len; i++) {
        const struct down_period *period = &g_array_index(periods, struct down_period, i);
        const struct serving *serving = &recorder->traffic[period->queue].serving;
        int64_t length_ns = period->end_ns - period->start_ns;
        next = i > 0 && period[-1].queue == period->queue ? next : 0;
        if (length_ns - period_shown_ns(period, serving->outages[SIDE_PUBLISH], &next) <
            MAX(serving->thresholds.min_length_ns, length_ns / 10))
            continue;
        if (last == NULL || last->queue != period->queue) {
            struct downtime first = {.queue = period->queue,
                                     .has_producers = recorder->watches[period->queue].has_producers};
            downtimes = downtimes != NULL ? downtimes : g_array_new(FALSE, FALSE, sizeof first);
            g_array_append_val(downtimes, first);
            last = &g_array_index(downtimes, struct downtime, downtimes->len - 1);
        }
        last->longest_ns = MAX(last->longest_ns, length_ns);
        last->total_ns += length_ns;
        recorder->downtime_ns = MAX(recorder->downtime_ns, length_ns);
    }
    return downtimes;
}

/* ---- changes ---- */

/* Only the load phase after the warm-up counts. */
static void service_count(struct recorder *recorder, int64_t now_ns, uint32_t queue)
{
    struct queue_watch *watch = &recorder->watches[queue];
    int64_t from_ns = MAX(watch->service_since_ns, recorder->scenario->warm_up_ns);
    int64_t to_ns = MIN(now_ns, recorder->scenario->duration_ns);
    if (recorder->scenario->queues[queue].replication != REPLICATION_ACTIVE && to_ns > from_ns)
        recorder->traffic[scenario_topic(recorder->scenario, queue)].service_ns[watch->service] += to_ns - from_ns;
    watch->service_since_ns = now_ns;
}

void service_role(struct recorder *recorder, int64_t now_ns, uint32_t queue)
{
    struct queue_watch *watch = &recorder->watches[queue];
    bool over = now_ns >= recorder->scenario->duration_ns || (recorder->end_ns > 0 && now_ns >= recorder->end_ns);
    service_count(recorder, now_ns, queue);
    watch->service = service_state_of(recorder, queue, recorder_replicas(recorder, queue), recorder->slowdowns == 0);
    if (recorder->view != VIEW_ALL)
        return;
    bool down = service_is_down(recorder, queue);
    struct serving *serving = &recorder->traffic[scenario_topic(recorder->scenario, queue)].serving;
    serving->strains += down - (watch->blocked.end_ns == NS_NEVER);
    span_track(&serving->strained, serving->strains > 0, now_ns);
    span_track(&watch->blocked, down, now_ns);
    bool starting = down && !recorder->had_fault && recorder->alarmed.holders == 0 &&
                    watch->blocked.start_ns <= serving->thresholds.transit_ns;
    span_track(&watch->startup, starting, now_ns);
    if (queue < recorder->scenario->queue_count && (watch->has_producers || recorder->traffic[queue].consumed))
        down_set(recorder, now_ns, queue, !over && down);
}

void service_changed(struct recorder *recorder, int64_t now_ns)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(recorder->scenario); queue++)
        if (scenario_role(recorder->scenario, queue) != TOPIC_GROUP)
            service_role(recorder, now_ns, queue);
}

/* A fault of a client changes the service of no queue. After the load, any fault ends the open downtimes. */
void service_fault(struct recorder *recorder, const struct history_event *event)
{
    if (event->actor < recorder->nodes && recorder->scenario->faults[event->fault].kind->scope == FAULT_OF_BORDER)
        recorder->isolations[event->actor] += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    if ((fault_effects(fault) & FAULT_DELAYS) != 0 && !fault_is_distance(recorder->scenario, fault))
        recorder->slowdowns += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    bool over = event->time_ns >= recorder->scenario->duration_ns;
    bool of_client = MIN(event->actor, event->value) >= recorder->nodes;
    if (!of_client || (over && !recorder->service_over) || recorder->guest != UINT32_MAX)
        service_changed(recorder, event->time_ns);
    recorder->service_over = over;
}
