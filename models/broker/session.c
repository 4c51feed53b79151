/* Opens and closes sessions, and passes on their requests and replies. A session is the ordered stream in which a node
 * forwards the requests of its clients to the leader of a queue (session.h). It ends when the leader changes.
 *
 * A node that stops serving a queue disconnects the clients of that queue, so that they look for the next leader. With
 * `keeps_clients`, they stay and wait like the clients of any other node. */
#include "models/broker/session.h"

#include "models/broker/kafka/topics.h"
#include "models/broker/policy_state.h"

void session_request(struct step *step, struct request *request)
{
    struct node *node = step->node;
    const struct session *session = session_at(node, request->queue);
    request->term = session->term;
    if (session->leader == 1 + node->node) {
        leader_receive(step, node->node, request);
        return;
    }
    struct frame frame = request_encode(&node->pool, request);
    if (session->leader != 0 && peer_is_open(node, (uint16_t)(session->leader - 1)))
        connection_send(step, peer_slot(node, (uint16_t)(session->leader - 1)), &frame);
}

void session_receive(struct step *step, uint16_t leader, const struct reply *reply)
{
    struct node *node = step->node;
    const struct session *session = session_at(node, reply->queue);
    if (session->leader != 1 + leader || session->term != reply->term)
        return; /* that session is over */
    switch ((enum reply_kind)reply->kind) {
    case REPLY_COMMITTED:
        routed_copies_answered(step, reply);
        return;
    case REPLY_RESUMED:
        routed_copies_resumed(step, reply);
        return;
    case REPLY_FULL:
        admission_hear(node, reply);
        return;
    case REPLY_DELIVER:
        subscription_delivered(step, reply);
        return;
    case REPLY_SUBSCRIBED:
        subscription_at(node, subscription_find(node, reply->queue, reply->consumer))->known = 1;
        return;
    case REPLY_CANCELLED:
        subscription_free(node, reply->queue, reply->consumer);
        return;
    case REPLY_DONE:
        sync_request_answered(step, subscription_find(node, reply->queue, reply->consumer), reply->done);
        return;
    case REPLY_DEAD_LETTER:
        dead_letter_defer(node, reply);
        return;
    case REPLY_STORED:
    case REPLY_ASSIGNED:
        coordinator_replied(step, reply);
        return;
    case REPLY_NONE:
        break;
    }
    check_failed(__FILE__, __LINE__, "a kind of reply");
}

void session_end(struct step *step, uint16_t queue)
{
    struct session *session = session_at(step->node, queue);
    session->full = 0;
    session->leader = session->asked = 0;
    session->term = 0;
    if (session->resumes && session->sent_count > 0)
        session->count = COUNT_DOUBTED;
    if (queue_at(step->node, queue)->continues && session->unavailable == UNAVAILABLE_BUFFER)
        routed_copies_take_back(step->node, queue);
    else if (!session->resumes || session->unavailable == UNAVAILABLE_NO_RESPONDERS)
        routed_copies_abandon(step, queue);
    subscriptions_interrupt(step, queue);
}

/* While no leader is known, the session with another node goes on: it may only be suspected. */
static void session_review(struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    const struct leadership *leadership = leadership_at(node, queue);
    struct session *session = session_at(node, queue);
    session->served = leadership->stage == LEAD_SERVING;
    if (session->leader == leadership->leader && session->term == leadership->term)
        return;
    if (session->leader != 0 && (leadership->leader != 0 || session->leader == 1 + node->node))
        session_end(step, queue);
    if (leadership->leader == 0 || (leadership->stage == LEAD_NONE && !session->forwards))
        return;
    session->leader = leadership->leader;
    session->term = leadership->term;
    subscriptions_report(step, queue);
    routed_copies_send(step, queue);
}

/* ---- clients of queues that this node does not serve any more ---- */

static bool queue_evicts(const struct node *node, uint16_t queue)
{
    const struct session *session = session_at(node, queue);
    const struct leadership *leadership = leadership_at(node, queue);
    return session->served && (leadership->stage != LEAD_SERVING || leadership->term != session->term) &&
           (session->redirects || !broker_of(node)->keeps_clients);
}

static bool client_is_evicted(const struct node *node, uint16_t slot)
{
    for (uint32_t at = connection_at(node, slot)->channels; at != 0; at = channel_at(node, at)->next) {
        const struct channel *channel = channel_at(node, at);
        if (channel->published != 0 && queue_evicts(node, (uint16_t)(channel->published - 1)))
            return true;
        for (uint32_t of = channel->subscriptions; of != 0; of = subscription_at(node, of)->next)
            if (queue_evicts(node, subscription_at(node, of)->queue))
                return true;
    }
    return false;
}

void sessions_review(struct step *step)
{
    struct node *node = step->node;
    bool evicts = false;
    for (uint16_t queue = 0; (queue = work_next(node, WORK_LEADER, queue)) != QUEUE_NONE; queue++) {
        leader_review(node, queue);
        if (queue_at(node, queue)->keeps)
            topic_review(step, queue);
        evicts |= queue_evicts(node, queue);
    }
    for (uint16_t slot = 0; evicts && slot < broker_of(node)->peer_slots; slot++)
        if (client_is_evicted(node, slot))
            connection_close(step, slot);
    for (uint16_t queue; (queue = work_next(node, WORK_LEADER, 0)) != QUEUE_NONE;) {
        work_done(node, WORK_LEADER, queue);
        session_review(step, queue);
    }
}
