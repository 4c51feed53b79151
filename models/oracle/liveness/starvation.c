/* Checks that no single consumer, producer or replica starves. A review is the oracle's periodic check for progress.
 * liveness.c judges a queue as a whole, so the progress of one client excuses all others there. Here, each of them must
 * make progress within REVIEWS reviews:
 *
 *   delivered           a consumer with room gets a message, if messages wait or the others get many
 *   answered, serves    the oldest publish on a connection enters its queue and gets its answer
 *   serves              a producer with messages to send finds a node
 *   redundancy-returns  a replica that is behind its leader moves on
 *
 * A client that connects again and again is overdue when it has also had enough connections to find the leader. While a
 * replica catches up, the clients of its queue may have to wait for it. */
#include "models/oracle/audit.h"

#define OPENINGS_PER_NODE 4
#define MESSAGES_SEARCHED 256      /* of each producer in a review, so that a review costs little */
#define FAIR_DISPATCH_BY_CHANCE 40 /* a random choice misses a consumer in so many turns with a probability of e^-40 */
#define NO_TURN UINT64_MAX         /* the dispatch may pass a consumer over for ever */

struct review {
    struct judgement *judgement;
    const struct oracle *oracle;
    node_set nodes;
    uint32_t flags;
};

static uint8_t reviews_count(const struct review *review, uint8_t count, bool open)
{
    return open ? (uint8_t)(count + (count < UINT8_MAX && !(review->flags & REVIEW_LAST))) : 0;
}

/* Returns whether the obligation is overdue. One that a single review has found open may be a frame on its way. */
static bool obligation_judge(const struct review *review, uint32_t reviews, enum property property,
                             struct message subject, const struct mismatch *mismatch)
{
    if (reviews >= REVIEWS)
        judge_breach(review->judgement, property, &subject, mismatch);
    else if (reviews > 1)
        properties_add(&review->judgement->verdict->pending, property);
    return reviews >= REVIEWS;
}

/* ---- replicas ---- */

static bool replica_must_follow(const struct review *review, const struct queue_state *state, uint32_t node)
{
    node_set members = state->config.catch_up ? state->config.replicas : state->in_sync;
    if (state->config.fences && !controllers_agree(review->oracle, ~state->site, review->nodes))
        members &= state->site; /* a broker must register with the controller of its own site */
    return ((members & review->nodes) >> node & 1) != 0;
}

/* Returns whether a replica is catching up. */
static bool replicas_review(const struct review *review, uint16_t number, bool served)
{
    const struct oracle *oracle = review->oracle;
    const struct queue_state *state = queue_state(oracle, number);
    struct audit_queue *queue = audit_queue(oracle, number);
    uint64_t newest = audit_replica(oracle, number, state->primary)->operation;
    bool judged = served && audit_judges(oracle, number, PROPERTY_REDUNDANCY_RETURNS) &&
                  audit_judges(oracle, number, PROPERTY_REPLICAS_AGREE);
    bool catches_up = false;
    queue->active = 0;
    for (node_set left = state->config.replicas; left != 0; left &= left - 1) {
        uint32_t node = nodes_first(left);
        struct audit_replica *replica = audit_replica(oracle, number, node);
        bool behind = replica->operation < queue->operation && replica_must_follow(review, state, node);
        catches_up |= replica->moved && (behind || history_views(oracle, number)[node].last == 0);
        replica->overdue = reviews_count(review, replica->overdue, judged && behind && !replica->moved);
        if (obligation_judge(review, replica->overdue, PROPERTY_REDUNDANCY_RETURNS, (struct message){.route = number},
                             MISMATCH(REPLICA_BEHIND, node, newest, replica->operation)))
            replica->overdue = 0;
        if (review->flags & REVIEW_DISTURBED)
            replica->copied = 0;
        replica->moved = 0;
        queue->active |= replica->operation < newest;
    }
    queue->operation = newest;
    return catches_up;
}

static void queue_review(const struct review *review, uint16_t number)
{
    struct audit_queue *queue = audit_queue(review->oracle, number);
    bool served = !(review->flags & (REVIEW_DISTURBED | REVIEW_BUSY | REVIEW_PARTIAL)) &&
                  liveness_leader(review->oracle, number, review->nodes) != NODES_MAX;
    bool catches_up = (queue->active || (review->flags & REVIEW_DISTURBED)) && replicas_review(review, number, served);
    queue->found = served && !catches_up ? FOUND_SERVED : 0;
}

/* ---- clients ---- */

static const struct link_view *client_link(const struct oracle *oracle, uint32_t view)
{
    return link_view(oracle, client_view(oracle, view_client(oracle, view)), 0);
}

static bool client_is_steady(const struct review *review, uint32_t view)
{
    const struct link_view *link = client_link(review->oracle, view);
    return link->open && (review->nodes >> link->slot / 2 & 1) != 0 && !audit_client(review->oracle, view)->reopened;
}

/* Counts a review in which the client waits or not. Returns the number of reviews that count against the broker. */
static uint32_t client_count(const struct review *review, uint32_t view, bool waits)
{
    struct audit_client *client = audit_client(review->oracle, view);
    uint16_t queue = client_view(review->oracle, view)->config.queue;
    waits = waits && !liveness_parked(review->oracle, queue, client_link(review->oracle, view), review->nodes);
    client->overdue = reviews_count(review, client->overdue, waits);
    client->steady = reviews_count(review, client->steady, waits && client_is_steady(review, view));
    client->openings = waits ? client->openings : 0;
    client->served = client->reopened = client->tried = 0;
    return client->openings > OPENINGS_PER_NODE * review->oracle->config.nodes ? client->overdue : client->steady;
}

static void client_judge(const struct review *review, uint32_t view, uint32_t reviews, enum property property)
{
    struct audit_client *client = audit_client(review->oracle, view);
    struct message subject = view_message(review->oracle, view, 0);
    node_set leading = queue_servers(queue_state(review->oracle, subject.route));
    if (obligation_judge(review, reviews, property, subject,
                         property == PROPERTY_DELIVERED ? MISMATCH(CONSUMER_IDLE, review->nodes)
                                                        : MISMATCH(PRODUCER_WAITS, review->nodes, leading)))
        client->overdue = client->steady = client->stuck = 0;
}

/* ---- consumers ---- */

static bool consumer_is_idle(const struct review *review, uint32_t view)
{
    const struct oracle *oracle = review->oracle;
    const struct oracle_client *config = &client_view(oracle, view)->config;
    bool room =
        config->auto_ack || config->prefetch == 0 || client_link(oracle, view)->unacked.count < config->prefetch;
    return room && !audit_client(oracle, view)->served && !(review->flags & REVIEW_CONSUMERS) &&
           (audit_queue(oracle, config->queue)->found & FOUND_SERVED) &&
           audit_judges(oracle, config->queue, PROPERTY_DELIVERED) &&
           liveness_delivers(oracle, config->queue, review->nodes);
}

static void consumer_scan(const struct review *review, uint32_t view)
{
    const struct oracle *oracle = review->oracle;
    uint16_t number = client_view(oracle, view)->config.queue;
    struct audit_queue *queue = audit_queue(oracle, number);
    const struct link_view *link = client_link(oracle, view);
    const struct audit_end *end = audit_end(oracle, link->slot / 2U, 2 * view + link->slot % 2U);
    bool served = audit_client(oracle, view)->served;
    queue->found |= consumer_is_idle(review, view) ? FOUND_IDLE : 0;
    bool holds = end->delivered != end->answered || (end->skipped && link->unacked.count > 0);
    queue->found |= served || (link->open && holds) ? FOUND_HOLDER : 0;
    if (served && end->blocked != 0 && queue_state(oracle, number)->config.confirm_after == CONFIRM_AFTER_MAJORITY)
        queue->found |= FOUND_KEPT;
    if ((queue->found & FOUND_HOLDER) && queue_state(oracle, number)->config.single)
        queue->found |= FOUND_KEPT;
}

/* Whether the leader has the message, and no consumer does. Its confirm does not matter, nor does an acknowledgement:
 * the leader must remove the message or deliver it again. */
static bool message_waits(const struct review *review, uint16_t queue, struct live *live)
{
    const struct oracle *oracle = review->oracle;
    if (live == NULL || live_is_dying(live) || !live_held_by(live, liveness_leader(oracle, queue, review->nodes)))
        return false;
    const struct claim *claim = live_claim(oracle, live);
    if (claim->buffered)
        return false;
    bool has_holder = (audit_queue(oracle, queue)->found & FOUND_HOLDER) != 0;
    if (claim->shared)
        return !has_holder;
    return claim->moment == 0 || (claim->moment < audit_of(oracle)->reviewed && !claim_is_open(oracle, claim) &&
                                  !(has_holder && claim_may_be_overtaken(oracle, claim)));
}

/* The newest message that waits will wait longest. */
static void messages_scan(const struct review *review, uint32_t view)
{
    const struct oracle *oracle = review->oracle;
    const struct client_view *producer = client_view(oracle, view);
    uint16_t number = producer->config.queue;
    struct audit_queue *queue = audit_queue(oracle, number);
    uint64_t *waiting = &audit_client(oracle, view)->producer.waiting;
    bool wanted = (queue->found & (FOUND_IDLE | FOUND_KEPT)) == FOUND_IDLE;
    if (wanted && *waiting != 0 && message_waits(review, number, producer_live(oracle, producer, *waiting)))
        queue->found |= FOUND_WAITING;
    *waiting = 0;
    uint64_t sequence = UINT64_MAX;
    struct live_ref ref;
    for (uint32_t i = 0; wanted && i < MESSAGES_SEARCHED && *waiting == 0; i++) {
        if (!omap_floor(&oracle->arena, &producer->live, sequence - 1, &sequence, &ref.at))
            return;
        *waiting = message_waits(review, number, live_at(oracle, ref)) ? sequence : 0;
    }
}

/* The number of deliveries among which a consumer with room gets one, or NO_TURN. */
static uint64_t consumer_turn(const struct oracle *oracle, uint32_t view)
{
    const struct oracle_queue *queue = &queue_state(oracle, client_view(oracle, view)->config.queue)->config;
    uint64_t consumers = queue->consumers < UINT8_MAX ? queue->consumers : oracle->clients;
    if (queue->single || queue->prefers)
        return NO_TURN;
    switch ((enum dispatch_policy)queue->dispatch) {
    case DISPATCH_ROUND_ROBIN:
    case DISPATCH_RANDOM:
        return FAIR_DISPATCH_BY_CHANCE * consumers;
    case DISPATCH_LEAST_LOADED:
    case DISPATCH_TWO_CHOICES:
        return client_link(oracle, view)->unacked.count == 0 ? FAIR_DISPATCH_BY_CHANCE * consumers : NO_TURN;
    case DISPATCH_WEIGHTED:
        return consumers * 2 * CONSUMER_WEIGHT_MAX;
    case DISPATCH_CONSISTENT_HASH:
        break;
    }
    return NO_TURN;
}

static void consumer_review(const struct review *review, uint32_t view)
{
    const struct oracle *oracle = review->oracle;
    const struct audit_queue *queue = audit_queue(oracle, client_view(oracle, view)->config.queue);
    struct audit_client *client = audit_client(oracle, view);
    bool idle = consumer_is_idle(review, view) && !(queue->found & FOUND_KEPT);
    uint64_t turn = consumer_turn(oracle, view);
    /* The turns count only after the time that recovery may take, because the leader may learn of a consumer late. */
    bool had_turn = client->deliveries != NO_TURN;
    bool passed_over = had_turn && queue->deliveries - client->deliveries > turn;
    uint32_t reviews = client_count(review, view, idle);
    if (turn == NO_TURN)
        client->deliveries = NO_TURN;
    else if (reviews < REVIEWS - 1 || !had_turn)
        client->deliveries = queue->deliveries;
    client->stuck = reviews_count(review, client->stuck, idle && (queue->found & FOUND_WAITING));
    if (passed_over && reviews >= REVIEWS)
        client_judge(review, view, reviews, PROPERTY_DELIVERED);
    else
        client_judge(review, view, reviews < client->stuck ? reviews : client->stuck, PROPERTY_DELIVERED);
}

/* ---- producers ---- */

/* A publish for several queues needs all of them. An early confirm needs no follower. */
static bool producer_is_owed(const struct review *review, const struct client_view *sender)
{
    const struct oracle *oracle = review->oracle;
    for (uint32_t i = 0; i <= sender->config.further_count; i++) {
        uint16_t queue = client_view(oracle, view_of_queue(oracle, sender, i))->config.queue;
        if (!(audit_queue(oracle, queue)->found & FOUND_SERVED) || !audit_judges(oracle, queue, PROPERTY_SERVES) ||
            !(sender->config.early || liveness_confirms(oracle, queue, review->nodes)))
            return false;
    }
    return !(review->flags & REVIEW_PRODUCERS);
}

/* It may try each silent node, and back off before each attempt. */
static void offline_review(const struct review *review, uint32_t view, bool owed)
{
    const struct oracle *oracle = review->oracle;
    struct audit_client *client = audit_client(oracle, view);
    const struct client_view *sender = client_view(oracle, view_client(oracle, view));
    bool seeks =
        owed && !client_link(oracle, view)->open && !client->reopened && sender->attempted > client->producer.sent;
    uint64_t patience = REVIEWS * (1 + (uint64_t)oracle->config.nodes - bits_count(review->nodes)) +
                        review_decode(review->judgement->seen).backoff_reviews;
    client->offline = seeks ? (uint16_t)(client->offline + 1) : 0;
    if (client->offline <= patience)
        return;
    client->offline = 0;
    client_judge(review, view, REVIEWS, PROPERTY_SERVES);
}

static void producer_review(const struct review *review, uint32_t view, bool owed, bool refuses)
{
    const struct oracle *oracle = review->oracle;
    const struct link_view *link = client_link(oracle, view);
    uint16_t queue = client_view(oracle, view)->config.queue;
    struct audit_client *client = audit_client(oracle, view);
    struct audit_producer *producer = &client->producer;
    uint64_t oldest = 0;
    uint32_t length = 0;
    bool same = omap_ceiling(&oracle->arena, &link->unanswered.runs, 0, &oldest, &length) && oldest == producer->oldest;
    client->stuck = reviews_count(review, client->stuck, owed && same && client_is_steady(review, view));
    producer->oldest = oldest;
    bool missing = producer->first != 0 && producer->awaited <= producer->sent;
    bool waits = missing || (link->held_back && oldest == 0) || (client->reopened && client->tried);
    uint32_t reviews = client_count(review, view, owed && waits && !client->served);
    if (refuses) /* so only a queue that refuses new messages in each review is overdue */
        producer->awaited = producer->sent + 1;
    bool whole = (queue_state(oracle, queue)->config.replicas & ~review->nodes) == 0;
    client_judge(review, view, reviews > client->stuck ? reviews : client->stuck,
                 whole && audit_judges(oracle, queue, PROPERTY_ANSWERED) ? PROPERTY_ANSWERED : PROPERTY_SERVES);
}

static void sender_review(const struct review *review, const struct client_view *sender)
{
    const struct oracle *oracle = review->oracle;
    bool owed = producer_is_owed(review, sender);
    bool refuses = false;
    for (uint32_t i = 0; i <= sender->config.further_count; i++) {
        uint16_t number = client_view(oracle, view_of_queue(oracle, sender, i))->config.queue;
        const struct oracle_queue *queue = &queue_state(oracle, number)->config;
        refuses |= queue->rejects || queue->limited || queue->drops || queue->min_in_sync > 1;
    }
    for (uint32_t i = 0; i <= sender->config.further_count; i++) {
        messages_scan(review, view_of_queue(oracle, sender, i));
        offline_review(review, view_of_queue(oracle, sender, i), owed);
        producer_review(review, view_of_queue(oracle, sender, i), owed, refuses);
    }
}

void starvation_review(struct judgement *judgement, node_set nodes)
{
    const struct oracle *oracle = judgement->oracle;
    struct review review = {.judgement = judgement, .oracle = oracle, .nodes = nodes, .flags = judgement->seen->flags};
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++)
        if (properties_has(queue_state(oracle, queue)->config.promised, PROPERTY_SERVES) ||
            properties_has(queue_state(oracle, queue)->config.promised, PROPERTY_DELIVERED))
            queue_review(&review, queue);
    for (uint32_t view = 0; view < oracle->clients; view++)
        if (client_view(oracle, view)->config.kind == ORACLE_CONSUMER)
            consumer_scan(&review, view);
    for (uint32_t view = oracle->clients + oracle->config.further; view < oracle->views; view++)
        messages_scan(&review, view);
    for (uint32_t view = 0; view < oracle->clients; view++) {
        const struct client_view *client = client_view(oracle, view);
        if (client->config.kind == ORACLE_PRODUCER && client->config.queue < oracle->config.queues)
            sender_review(&review, client);
    }
    for (uint32_t view = 0; view < oracle->clients; view++)
        if (client_view(oracle, view)->config.kind == ORACLE_CONSUMER)
            consumer_review(&review, view);
    audit_of(oracle)->together = nodes;
    audit_of(oracle)->reviewed = audit_next_moment(oracle);
}
