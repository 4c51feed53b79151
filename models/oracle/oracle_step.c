/* One step of the judge: it passes the observation to the properties that it concerns. */
#include <string.h>

#include "models/oracle/delivery/fates.h"
#include "models/oracle/kafka/timing.h"
#include "models/oracle/kafka/topics.h"
#include "models/oracle/policies/shadow_queue.h"

/* Each round of a retry cycle leaves gaps in the sequence numbers, however few the messages are. */
#define CIRCLING_MESSAGES (UINT64_C(1) << 20)
#define BLOCK_BYTES_MAX (UINT64_C(63) << 30) /* a reference reaches 64 GiB */

static uint64_t live_bytes(const struct oracle_config *config)
{
    return sizeof(struct live) + config->nodes * sizeof(struct live_copies) + config->audits * sizeof(struct claim) +
           config->shadows * sizeof(struct age);
}

uint64_t oracle_block_bytes(const struct oracle_config *config, uint64_t messages_max)
{
    uint64_t clients = (uint64_t)config->actors - config->nodes, views = views_max(config);
    uint64_t live = (live_bytes(config) + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
    /* memory for the map entries of a message; a copy from each node may be unacknowledged */
    uint64_t message = live + config->nodes * (sizeof(struct unacked_delivery) + 2 * UNIT_BYTES) + 8 * UNIT_BYTES;
    message += (config->nodes + UINT64_C(1)) * 2 * UNIT_BYTES; /* its publishes and confirms in an active queue */
    if (config->tracks_log) /* each copy may be added, removed, and added again by a full copy of the queue */
        message += config->nodes * 4 * sizeof(struct log_event);
    if (config->rules) /* an item and a timed delivery in their maps, and gaps in `sent` */
        message += config->shadows * config->nodes * (sizeof(struct item) + 8 * UNIT_BYTES) + 8 * UNIT_BYTES;
    if (config->fates) /* an entry in each map of struct fates, and room for that struct */
        message += 4 * UNIT_BYTES + sizeof(struct fates);
    if (config->shadows && config->spare != 0)
        messages_max += CIRCLING_MESSAGES;
    uint64_t subscribers = config->shadows * clients * config->nodes * 16 * UNIT_BYTES;
    uint64_t rules = config->rules ? rules_bytes(config) + subscribers + (2 * config->spare + 1) * UNIT_BYTES : 0;
    uint64_t links = clients * config->nodes * sizeof(struct link_view);
    uint64_t entry = sizeof(struct log_entry) + 2 * UNIT_BYTES; /* and its place in the map */
    uint64_t logs = config->groups == 0 ? 0 : config->queues * (log_view_bytes(config) + LOG_ENTRIES_MAX * entry);
    uint64_t histories = config->histories == 0 ? 0 : config->queues * config->nodes * sizeof(struct history_view);
    uint64_t pairs = clients * clients * 3 * UNIT_BYTES; /* pairs of a deduplicating consumer and a producer */
    uint64_t audit = config->audits == 0 ? 0 : audit_bytes(config) + UNIT_BYTES;
    uint64_t bytes = sizeof(struct oracle) + UNIT_BYTES + audit + rules + config->nodes * sizeof(struct node_view) +
                     config->queues * sizeof(struct queue_state) + logs + histories + links + pairs +
                     topics_bytes(config) + timing_bytes(config) +
                     views * (sizeof(struct client_view) + 4 * UNIT_BYTES) + messages_max * message;
    return bytes < BLOCK_BYTES_MAX ? bytes : BLOCK_BYTES_MAX;
}

static uint32_t units_of(uint64_t bytes)
{
    return (uint32_t)((bytes + UNIT_BYTES - 1) / UNIT_BYTES);
}

uint32_t live_units(const struct oracle *oracle)
{
    return units_of(live_bytes(&oracle->config));
}

uint32_t live_take(struct oracle *oracle)
{
    uint32_t units = live_units(oracle), at = oracle->free_lives;
    if (at == 0)
        return units <= ARENA_SIZES ? arena_take(&oracle->arena, units) : arena_reserve(&oracle->arena, units);
    memcpy(&oracle->free_lives, arena_at(&oracle->arena, at), sizeof at);
    memset(arena_at(&oracle->arena, at), 0, (size_t)units * UNIT_BYTES);
    return at;
}

static void live_give(struct oracle *oracle, uint32_t at)
{
    uint32_t units = live_units(oracle);
    if (units <= ARENA_SIZES) {
        arena_give(&oracle->arena, at, units);
        return;
    }
    memcpy(arena_at(&oracle->arena, at), &oracle->free_lives, sizeof at);
    oracle->free_lives = at;
}

void oracle_lay_out(struct oracle *oracle, const struct oracle_config *config, uint32_t clients, uint64_t block_bytes)
{
    arena_init(&oracle->arena, sizeof *oracle, block_bytes);
    oracle->config = *config;
    oracle->clients = (uint16_t)clients;
    oracle->views = clients + config->further;
    if (config->fates != 0)
        arena_reserve(&oracle->arena, units_of(sizeof(struct fates)));
    oracle->node_table = arena_reserve(&oracle->arena, units_of(config->nodes * sizeof(struct node_view)));
    oracle->queue_table =
        config->queues == 0 ? 0 : arena_reserve(&oracle->arena, units_of(config->queues * sizeof(struct queue_state)));
    oracle->client_table =
        clients == 0 ? 0 : arena_reserve(&oracle->arena, units_of(views_max(config) * sizeof(struct client_view)));
    if (config->groups != 0)
        oracle->log_table = arena_reserve(&oracle->arena, units_of(config->queues * log_view_bytes(config)));
    if (config->histories != 0)
        oracle->history_table = arena_reserve(
            &oracle->arena, units_of((uint64_t)config->queues * config->nodes * sizeof(struct history_view)));
    if (config->audits != 0)
        oracle->audit_table = arena_reserve(&oracle->arena, units_of(audit_bytes(config)));
    if (config->rules != 0)
        oracle->rules_table = arena_reserve(&oracle->arena, units_of(rules_bytes(config)));
    oracle->topics_table = config->topics == 0 ? 0 : arena_reserve(&oracle->arena, units_of(topics_bytes(config)));
    oracle->timing_table = config->timing == 0 ? 0 : arena_reserve(&oracle->arena, units_of(timing_bytes(config)));
    CHECK(oracle->node_table != 0 && (config->queues == 0 || oracle->queue_table != 0));
    CHECK((config->groups == 0 || oracle->log_table != 0) && (config->audits == 0 || oracle->audit_table != 0));
    CHECK(clients == 0 || oracle->client_table != 0);
}

void client_lay_out_links(struct oracle *oracle, struct client_view *client)
{
    CHECK(client->config.links == 1 || client->config.links == oracle->config.nodes);
    client->link_table = arena_reserve(&oracle->arena, units_of(client->config.links * sizeof(struct link_view)));
    CHECK(client->link_table != 0);
}

void oracle_init(struct oracle *oracle, const struct oracle_config *config, const struct oracle_queue *queues,
                 const struct oracle_client *clients, uint64_t block_bytes)
{
    CHECK(config->nodes >= 1 && config->nodes <= NODES_MAX && config->actors >= config->nodes);
    oracle_lay_out(oracle, config, (uint32_t)config->actors - config->nodes, block_bytes);
    for (uint16_t queue = 0; queue < config->queues; queue++) {
        struct queue_state *state = queue_state(oracle, queue);
        state->config = queues[queue];
        state->site = site_nodes(config->standby, SITE_FIRST);
        state->in_sync = state->proposed = queue_members(state);
        if (queues[queue].forwards && queues[queue].replication == REPLICATION_NONE)
            state->primary = nodes_first(queues[queue].replicas);
    }
    for (uint32_t view = 0; view < oracle->views; view++)
        client_view(oracle, view)->config = clients[view];
    for (uint32_t client = 0; client < oracle->clients; client++)
        client_lay_out_links(oracle, client_view(oracle, client));
    if (config->audits)
        fair_dispatch_init(oracle);
}

uint8_t *oracle_monitor_state(struct oracle *oracle)
{
    return oracle->monitor_state;
}

/* ---- messages ---- */

/* Binary search among the further queues of a producer. Not inlined, because message_producer() is called for each
 * observation, and most producers have one queue. */
static __attribute__((noinline)) struct client_view *producer_at(const struct oracle *oracle,
                                                                 struct client_view *producer, uint16_t queue)
{
    if (producer->config.queue == queue)
        return producer;
    uint32_t low = producer->config.further, high = low + producer->config.further_count;
    uint32_t guess = low + (uint16_t)(queue - producer->config.queue - 1); /* its queues often follow each other */
    if (guess < high && client_view(oracle, guess)->config.queue == queue)
        return client_view(oracle, guess);
    while (low < high) {
        uint32_t middle = (low + high) / 2;
        if (client_view(oracle, middle)->config.queue < queue)
            low = middle + 1;
        else
            high = middle;
    }
    bool found = low < producer->config.further + producer->config.further_count &&
                 client_view(oracle, low)->config.queue == queue;
    return found ? client_view(oracle, low) : NULL;
}

struct client_view *message_producer(const struct oracle *oracle, const struct message *message)
{
    uint32_t client = message->producer - oracle->config.nodes;
    if (message->producer < oracle->config.nodes || client >= oracle->clients)
        return NULL;
    struct client_view *view = client_view(oracle, client);
    if (view->config.kind != ORACLE_PRODUCER || message->sequence >= ONE_DEATH)
        return oracle->config.rules ? spare_view(oracle, message) : NULL;
    return view->config.bound ? producer_at(oracle, view, message->route) : view;
}

struct live *message_live(const struct oracle *oracle, const struct message *message)
{
    const struct client_view *producer = message_producer(oracle, message);
    return producer == NULL ? NULL : producer_live(oracle, producer, message->sequence);
}

void live_end(struct oracle *oracle, struct client_view *producer, uint64_t sequence)
{
    uint32_t at = omap_remove(&oracle->arena, &producer->live, sequence);
    if (at != 0)
        live_give(oracle, at);
}

static void view_foreach_live(struct judgement *judgement, uint32_t view, live_visitor visit)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *producer = client_view(oracle, view);
    uint64_t sequence = 0;
    uint32_t at;
    while (omap_ceiling(&oracle->arena, &producer->live, sequence, &sequence, &at)) {
        struct message message = view_message(oracle, view, sequence);
        visit(judgement, live_at(oracle, (struct live_ref){at}), &message);
        sequence++;
    }
}

void live_foreach(struct judgement *judgement, live_visitor visit)
{
    for (uint32_t view = 0; view < judgement->oracle->views; view++)
        view_foreach_live(judgement, view, visit);
}

void live_foreach_in(struct judgement *judgement, uint16_t queue, live_visitor visit)
{
    for (uint32_t view = 0; view < judgement->oracle->views; view++)
        if (client_view(judgement->oracle, view)->config.queue == queue)
            view_foreach_live(judgement, view, visit);
}

/* ---- the observations ---- */

static void step_attempted(struct judgement *judgement)
{
    struct client_view *view = observer_view(judgement);
    if (judgement->seen->message.sequence > view->attempted)
        view->attempted = judgement->seen->message.sequence;
    if (judgement->oracle->config.reviews && view->config.links == 1 && !view->config.lingers)
        link_view(judgement->oracle, view, 0)->held_back = 1;
}

static void step_answered(struct judgement *judgement)
{
    if (routing_answered(judgement))
        durability_answered(judgement);
    liveness_progress(judgement, judgement->seen->message.route, PROGRESS_ANSWERS);
}

/* An answer to a message for several queues is judged as an answer from each of them. */
static void step_answered_all(struct judgement *judgement)
{
    const struct client_view *producer = observer_view(judgement);
    struct observation one = *judgement->seen;
    struct judgement each = {.oracle = judgement->oracle, .seen = &one, .verdict = judgement->verdict};
    const struct circumstances *given = judgement->circumstances;
    bool rerouted = given != NULL && given->rerouted;
    for (uint32_t i = 0; rerouted && i < given->queue_count; i++) {
        one.message.route = given->queues[i];
        step_answered(&each);
    }
    if (rerouted && given->queue_count > 0)
        return;
    one.message.route = producer->config.queue;
    step_answered(&each);
    for (uint32_t i = 0; !rerouted && i < producer->config.further_count; i++) {
        one.message.route = client_view(judgement->oracle, producer->config.further + i)->config.queue;
        step_answered(&each);
    }
}

static void step_opened(struct judgement *judgement)
{
    struct link_view *link = observer_link(judgement);
    link->open = 1;
    link->slot = judgement->seen->connection;
}

static void step_lost(struct judgement *judgement)
{
    struct link_view *link = observer_link(judgement);
    one_answer_forget(judgement);
    seqset_clear(&judgement->oracle->arena, &link->unreturned);
    prefetch_forget(judgement, link);
    link->open = 0;
    link->slot = 0;
}

/* The client has lost its connections, and a consumer its memory of processed messages. */
static void step_client_crashed(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *client = observer_view(judgement);
    for (uint32_t link = 0; link < client->config.links; link++) {
        struct link_view *view = link_view(oracle, client, link);
        seqset_clear(&oracle->arena, &view->unanswered);
        seqset_clear(&oracle->arena, &view->unreturned);
        omap_clear(&oracle->arena, &view->flying);
        prefetch_forget(judgement, view);
        view->open = 0;
        view->slot = 0;
    }
    omap_clear(&oracle->arena, &client->confirms);
    if (client->config.kind == ORACLE_CONSUMER)
        no_duplicate_forget(judgement);
}

static void step_crashed(struct judgement *judgement)
{
    if (judgement->seen->actor >= judgement->oracle->config.nodes) {
        step_client_crashed(judgement);
        return;
    }
    damage_crashed(judgement);
    recovery_crashed(judgement);
    single_leader_crashed(judgement);
    histories_crashed(judgement);
    durability_crashed(judgement);
}

static void step_delivered(struct judgement *judgement)
{
    no_phantom_delivered(judgement);
    redelivered_delivered(judgement);
    delivery_limit_delivered(judgement);
    replicas_agree_delivered(judgement);
    fifo_delivered(judgement);
    prefetch_delivered(judgement);
    durability_delivered(judgement);
    liveness_progress(judgement, judgement->seen->message.route, PROGRESS_DELIVERIES);
}

static void step_acked_one(struct judgement *judgement)
{
    no_duplicate_acked(judgement);
    prefetch_acked(judgement);
    durability_ack_sent(judgement);
    durability_acked(judgement);
}

/* A multiple ack is judged as one ack for each message that it covers. */
static void step_acked(struct judgement *judgement)
{
    struct observation one = *judgement->seen;
    struct judgement each = {.oracle = judgement->oracle, .seen = &one, .verdict = judgement->verdict};
    if ((judgement->seen->flags & FRAME_MULTIPLE) == 0)
        step_acked_one(judgement);
    while ((judgement->seen->flags & FRAME_MULTIPLE) != 0 && prefetch_held(judgement, &one.tag, &one.message))
        step_acked_one(&each);
}

/* Observations of nodes and clients alike, and of their host. */
static void seen_at_any(struct judgement *judgement)
{
    switch ((enum observation_kind)judgement->seen->kind) {
    case OBSERVE_CRASHED:
        step_crashed(judgement);
        break;
    case OBSERVE_STARTED:
        if (judgement->seen->actor < judgement->oracle->config.nodes)
            recovery_started(judgement);
        break;
    case OBSERVE_HEARTBEAT:
        detection_heartbeat(judgement);
        break;
    case OBSERVE_CHECK:
        detection_check(judgement);
        break;
    case OBSERVE_WIRE:
    case OBSERVE_DECLARED:
        if (judgement->seen->value == WIRE_BACKLOG)
            liveness_backlog(judgement);
        else if (wire_event_is(judgement->seen, WIRE_GROUP))
            liveness_group(judgement);
        break;
    case OBSERVE_REVIEW:
        confirms_review(judgement);
        damage_overdue(judgement);
        liveness_review(judgement);
        break;
    case OBSERVE_QUIET:
        confirms_review(judgement);
        damage_overdue(judgement);
        liveness_quiet(judgement);
        break;
    /* OBSERVE_MOVED needs no action: the old record is removed only when the new one is safe, so the node always holds
     * the copy. */
    default:
        if (judgement->seen->kind >= OBSERVE_DAMAGED)
            damage_observed(judgement);
        else if (judgement->seen->kind == OBSERVE_FLUSHED)
            durability_removed(judgement);
        else if (judgement->seen->kind == OBSERVE_DOUBTED)
            single_leader_doubted(judgement);
        else if (judgement->seen->kind == OBSERVE_REPEATED)
            durability_repeated(judgement);
        break;
    }
}

/* A failed delivery that counts is an operation of a replicated queue. */
static void step_requeued(struct judgement *judgement)
{
    if ((judgement->seen->flags & FRAME_NEGATIVE) == 0)
        return;
    delivery_limit_failed(judgement);
    histories_performed(judgement);
}

static void seen_at_node(struct judgement *judgement)
{
    switch ((enum observation_kind)judgement->seen->kind) {
    case OBSERVE_APPENDED:
        histories_performed(judgement);
        routing_appended(judgement);
        durability_appended(judgement);
        idempotence_entered(judgement);
        liveness_copied(judgement);
        break;
    case OBSERVE_DISPATCHED:
        durability_dispatched(judgement);
        break;
    case OBSERVE_REQUEUED:
        step_requeued(judgement);
        break;
    case OBSERVE_FAILED:
        histories_performed(judgement);
        break;
    case OBSERVE_EXHAUSTED:
        delivery_limit_failed(judgement);
        fifo_exhausted(judgement);
        durability_exhausted(judgement);
        histories_performed(judgement);
        durability_removed(judgement);
        liveness_copied(judgement);
        break;
    case OBSERVE_SETTLED:
    case OBSERVE_DROPPED:
    case OBSERVE_DISCARDED:
        histories_performed(judgement);
        durability_removed(judgement);
        liveness_copied(judgement);
        break;
    case OBSERVE_RECOVERED:
        recovery_recovered(judgement);
        durability_recovered(judgement);
        break;
    case OBSERVE_RECOVERY_DONE:
        damage_recovery_done(judgement);
        recovery_done(judgement);
        durability_recovery_done(judgement);
        break;
    case OBSERVE_PLACED:
        histories_performed(judgement);
        break;
    case OBSERVE_ROLE:
        damage_role(judgement);
        single_leader_role(judgement);
        break;
    case OBSERVE_LOGGED:
        consensus_logged(judgement);
        break;
    case OBSERVE_APPLIED:
        consensus_applied(judgement);
        break;
    case OBSERVE_PROPOSED:
        single_leader_proposed(judgement);
        break;
    case OBSERVE_SYNCED:
        durability_synced(judgement);
        break;
    case OBSERVE_LOG:
        bounded_disk_log(judgement);
        break;
    default:
        seen_at_any(judgement);
        break;
    }
}

static void seen_at_client(struct judgement *judgement)
{
    switch ((enum observation_kind)judgement->seen->kind) {
    case OBSERVE_ATTEMPTED:
        step_attempted(judgement);
        break;
    case OBSERVE_SENT:
        observer_link(judgement)->held_back = 0;
        one_answer_sent(judgement);
        routing_sent(judgement);
        break;
    case OBSERVE_ANSWER:
        one_answer_answer(judgement);
        break;
    case OBSERVE_RETURNED:
        routing_returned(judgement);
        break;
    case OBSERVE_ANSWERED:
        if (client_counts_confirms(observer_view(judgement)))
            confirms_answered(judgement);
        if (observer_view(judgement)->config.bound)
            step_answered_all(judgement);
        else
            step_answered(judgement);
        break;
    case OBSERVE_ABANDONED: /* the producer waits no more */
        if (client_counts_confirms(observer_view(judgement)))
            confirms_abandoned(judgement);
        link_view(judgement->oracle, observer_view(judgement), 0)->held_back = 0;
        liveness_progress(judgement, observer_view(judgement)->config.queue, PROGRESS_ANSWERS);
        break;
    case OBSERVE_DELIVERED:
        step_delivered(judgement);
        break;
    case OBSERVE_COMPLETED:
        no_duplicate_completed(judgement);
        break;
    case OBSERVE_ACKED:
        step_acked(judgement);
        break;
    case OBSERVE_OPENED:
        step_opened(judgement);
        break;
    case OBSERVE_LOST:
        step_lost(judgement);
        break;
    default:
        seen_at_node(judgement);
        break;
    }
}

void judge_observation(struct judgement *judgement)
{
    seen_at_client(judgement);
    if (judgement->oracle->config.audits)
        audit_step(judgement);
}

bool oracle_step(struct oracle *oracle, const struct observation *seen, struct verdict *ret_verdict)
{
    struct judgement judgement = {.oracle = oracle, .seen = seen, .verdict = ret_verdict};
    verdict_clear(ret_verdict);
    judge_observation(&judgement);
    return !oracle->full;
}
