#include "sim/world/event.h"

#include "models/contract/contract.h"
#include "models/contract/observed_nodes.h"
#include "models/contract/pipelines.h"
#include "sim/scenario/sites.h"
#include "sim/world/guest.h"
#include "sim/world/part.h"
#include "sim/world/world.h"

#define CLIENTS (FAULT_PRODUCERS | FAULT_CONSUMERS)

/* clang-format off */
const struct event_row event_rows[EVENT_KINDS] = {
    [EVENT_PUBLISHED] = {"published", ABOUT_MESSAGE, FAULT_PRODUCERS, "published %m to %p%a%e",
                         "a producer sent a message, or sent it again"},
    [EVENT_APPENDED] = {"appended", ABOUT_MESSAGE, FAULT_NODES, "appended %m to %q%j%k",
                        "the leader added a message to its queue"},
    [EVENT_REPLICATED] = {"replicated", ABOUT_MESSAGE, FAULT_NODES, "replicated %m%k",
                          "a follower added a message to its copy of the queue"},
    [EVENT_WRITTEN] = {"written", ABOUT_MESSAGE, 0, "has %m on disk%i",
                       "the message is safe from a power loss; only told if a node can lose power"},
    [EVENT_CONFIRMED] = {"confirmed", ABOUT_MESSAGE, FAULT_NODES, "confirmed %m%u",
                         "a node sent the confirm of a message"},
    [EVENT_REJECTED] = {"rejected", ABOUT_MESSAGE, FAULT_NODES, "rejected %m",
                        "a node sent a negative confirm"},
    [EVENT_RETURNED] = {"returned", ABOUT_MESSAGE, FAULT_PRODUCERS, "got %m back, because no queue took it",
                        "a mandatory message came back to its producer"},
    [EVENT_ANSWERED] = {"answered", ABOUT_MESSAGE, FAULT_PRODUCERS, "received the confirm of %m",
                        "a producer received a confirm"},
    [EVENT_ABANDONED] = {"abandoned", ABOUT_MESSAGE, FAULT_PRODUCERS, "gave up on %m without a confirm",
                         "a producer reached its deadline or its last attempt"},
    [EVENT_DELIVERED] = {"delivered", ABOUT_MESSAGE, FAULT_CONSUMERS, "received %m from %p%a",
                         "a consumer received a message, or received it again"},
    [EVENT_PROCESSED] = {"processed", ABOUT_MESSAGE, FAULT_CONSUMERS, "processed %m",
                         "a consumer finished its work on a message"},
    [EVENT_ACKNOWLEDGED] = {"acknowledged", ABOUT_MESSAGE, FAULT_CONSUMERS, "%r %m to %p",
                            "a consumer acknowledged or rejected a message"},
    [EVENT_REMOVED] = {"removed", ABOUT_MESSAGE, FAULT_NODES, "removed %m from %q%x",
                       "a node removed a message that was acknowledged, rejected, or delivered in vain too often"},
    [EVENT_REQUEUED] = {"requeued", ABOUT_MESSAGE, FAULT_NODES, "put %m back into %q",
                        "a message can be delivered again"},
    [EVENT_RECOVERED] = {"recovered", ABOUT_MESSAGE, FAULT_NODES, "recovered %m from its disk%i",
                         "a restarted node found a message in its log"},
    [EVENT_DISCARDED] = {"discarded", ABOUT_MESSAGE, FAULT_NODES, "discarded %m, which the leader does not have",
                         "a follower replaced its copy with the leader's"},
    [EVENT_LOST] = {"lost", ABOUT_MESSAGE, 0, "message %m%i%l",
                    "a confirmed message is gone: no node that can serve the queue has it"},

    [EVENT_FSYNC_STARTED] = {"fsync-started", ABOUT_ACTOR, FAULT_NODES, "starts an fsync",
                             "a node makes its written data safe from a power loss; only told if a fault waits for it"},
    [EVENT_KILLED] = {"killed", ABOUT_ACTOR, FAULT_NODES | CLIENTS, "killed%f%d",
                      "a node or client was killed"},
    [EVENT_LOST_POWER] = {"powered-off", ABOUT_ACTOR, FAULT_NODES, "powered off%f%d",
                          "a node lost power, and the data that was not on disk"},
    [EVENT_RESTARTED] = {"restarted", ABOUT_ACTOR, FAULT_NODES | CLIENTS, "started again",
                         "a node or client started after a crash"},
    [EVENT_CONNECTED] = {"connected", ABOUT_ACTOR, FAULT_NODES | CLIENTS, "connected to %p", "a connection was opened"},
    [EVENT_DISCONNECTED] = {"disconnected", ABOUT_ACTOR, FAULT_NODES | CLIENTS, "disconnected from %p",
                            "a node or client noticed that a connection is gone"},
    [EVENT_SUSPECTED] = {"suspected", ABOUT_ACTOR, FAULT_NODES | CLIENTS, "considers %p failed%w",
                         "a failure detector considers a peer failed; with 'action: close' it closes the connection"},
    [EVENT_TRUSTED] = {"trusted", ABOUT_ACTOR, FAULT_NODES, "trusts %p again",
                       "the detectors with 'action: suspect' hear a suspected node again"},

    [EVENT_CANDIDATE] = {"candidate", ABOUT_QUEUE, FAULT_NODES, "wants to lead %q (term %v)",
                         "a replica asks for votes"},
    [EVENT_ELECTED] = {"elected", ABOUT_QUEUE, FAULT_NODES, "leads %q (term %v)%s",
                       "a replica became the leader of a queue"},
    [EVENT_FOLLOWS] = {"follows", ABOUT_QUEUE, FAULT_NODES, "follows the leader of %q (term %v)",
                       "a replica follows a leader"},
    [EVENT_CATCH_UP_STARTED] = {"catch-up-started", ABOUT_QUEUE, FAULT_NODES,
                                "asks %p for the messages of %q that it missed",
                                "a replica that is not in sync asks the leader for the messages that it missed"},
    [EVENT_LEADERLESS] = {"leaderless", ABOUT_QUEUE, FAULT_NODES, "knows no leader of %q",
                          "a replica waits for a leader"},
    [EVENT_IN_SYNC] = {"in-sync", ABOUT_QUEUE, FAULT_NODES, "in-sync replicas of %q: %n",
                       "the set of replicas that hold all confirmed messages changed"},

    [EVENT_FAULT_BEGAN] = {"fault", ABOUT_ACTOR, 0, "%f begins%c", "a fault of the scenario begins"},
    [EVENT_FAULT_ENDED] = {"healed", ABOUT_ACTOR, 0, "%f ends%c", "a fault of the scenario ends"},
    [EVENT_BROKEN] = {"broken", ABOUT_ACTOR, 0, "%b is broken%o", "a property is broken"},

    [EVENT_EXPIRED] = {"expired", ABOUT_MESSAGE, FAULT_NODES, "removed %m from %q%x",
                       "the leader removed a message whose TTL is over"},
    [EVENT_DROPPED] = {"dropped", ABOUT_MESSAGE, FAULT_NODES, "dropped %m from %q%x",
                       "the leader removed a message because of a length limit or a purge"},
    [EVENT_REFUSED] = {"refused", ABOUT_MESSAGE, FAULT_NODES, "refused %m, because %q is full",
                       "a full queue did not take a publish or a dead letter"},
    [EVENT_DEAD_LETTERED] = {"dead-lettered", ABOUT_MESSAGE, FAULT_NODES, "published %m as a dead letter of %q",
                             "the leader passed a removed message to the dead-letter exchange"},
    [EVENT_DEAD_END] = {"dead-end", ABOUT_MESSAGE, FAULT_NODES, "cannot pass on the dead letter %m: %y",
                        "a dead letter missed a queue, because of its route, a cycle or an unavailable queue"},
    [EVENT_TIMED_OUT] = {"timed-out", ABOUT_MESSAGE, FAULT_NODES, "consumer timeout: %p has held %m for too long",
                         "a consumer did not answer a delivery within consumer-timeout"},
    [EVENT_ACTIVATED] = {"activated", ABOUT_QUEUE, FAULT_NODES, "makes %p the active consumer of %q",
                         "the leader chose the single active consumer"},
    [EVENT_CANCELLED] = {"cancelled", ABOUT_QUEUE, FAULT_CONSUMERS, "is cancelled by %p, because %q is gone",
                         "the broker ended the subscription of a consumer"},
    [EVENT_FALL_BACK] = {"fall-back", ABOUT_QUEUE, FAULT_NODES, "confirms messages of %q without its followers",
                         "a leader fell back to asynchronous confirms"},
    [EVENT_CAUGHT_UP] = {"caught-up", ABOUT_QUEUE, FAULT_NODES, "is safe again: the followers of %q have caught up",
                         "after a fall-back, followers have all confirmed messages again"},
    [EVENT_ALARM] = {"alarm", ABOUT_ACTOR, FAULT_NODES, "raises a %z alarm, which blocks publishers",
                     "a node is short of memory or disk space"},
    [EVENT_ALARM_CLEARED] = {"alarm-cleared", ABOUT_ACTOR, FAULT_NODES, "clears its %z alarm",
                             "a node has enough memory or disk space again"},

    [EVENT_RETRIED] = {"retriable-error", ABOUT_MESSAGE, FAULT_NODES, "answered %m with a retriable error",
                       "too few replicas were in sync, or an earlier message of an idempotent producer was missing"},
    [EVENT_DEDUPLICATED] = {"deduplicated", ABOUT_MESSAGE, FAULT_NODES, "has %m already, and does not append it again",
                            "the leader recognised a repeated message of an idempotent producer"},
    [EVENT_LAGGING] = {"lagging", ABOUT_QUEUE, FAULT_NODES, "gives up waiting for %n in %q, after its lag-timeout",
                       "a leader removes followers from the in-sync set, because they lag"},
    [EVENT_DOUBTED] = {"doubted", ABOUT_QUEUE, FAULT_NODES, "may have lost messages of %q in its crash",
                       "fencing: a replica cannot be elected while one that has not crashed may return"},
    [EVENT_COMPLETE] = {"complete", ABOUT_QUEUE, FAULT_NODES, "counts as complete in %q again",
                        "fencing: a doubted replica has caught up, or was elected"},
    [EVENT_CONTROLS] = {"controls", ABOUT_ACTOR, 0, "becomes the active controller, and begins all sessions anew",
                        "fencing: the controllers have replaced the active one"},
    [EVENT_FENCED] = {"fenced", ABOUT_ACTOR, 0, "ends the session of %p, and fences it",
                      "fencing: a broker loses its leaderships, and leaves the in-sync sets"},
    [EVENT_ADMITTED] = {"admitted", ABOUT_ACTOR, 0, "admits %p again",
                        "fencing: the active controller hears a fenced broker, which can lead again"},
    [EVENT_BOOT_WAITS] = {"boot-waits", ABOUT_ACTOR, 0, "reaches no active controller, so its boot waits",
                          "fencing: a restarted broker follows no leader without the active controller"},
    [EVENT_PROMOTED] = {"promoted", ABOUT_ACTOR, FAULT_NODES, "is promoted by force, with its site",
                        "two sites: a node is told to take over without waiting for the other site"},
    [EVENT_SWITCHOVER] = {"switchover", ABOUT_ACTOR, FAULT_NODES, "is told to hand its queues over to the other site",
                          "two sites: a leader begins a planned switchover"},
    [EVENT_FAILOVER_DUE] = {"failover-due", ABOUT_ACTOR, 0,
                            "has reached no leader for promote-after, so its site takes over",
                            "two sites: the automatic failover begins"},
    [EVENT_MOVED] = {"moved", ABOUT_ACTOR, 0, "follows the promotion to the site of %p",
                     "two sites: a client uses the other site now. After a failover, a consumer of a log restarts"},
    [EVENT_SOCKET_FULL] = {"socket-full", ABOUT_ACTOR, 0, "has filled its socket to %p, and waits",
                           "a producer with 'acks: 0' can send no more to a silent leader"},

    [EVENT_TRIMMED] = {"trimmed", ABOUT_QUEUE, FAULT_NODES, "removes the messages of %q before offset %v",
                       "retention removed the oldest segment of a partition"},
    [EVENT_EXPELLED] = {"expelled", ABOUT_QUEUE, FAULT_NODES, "removes %p from %q%h",
                        "a coordinator removed a member from its group"},
    [EVENT_REBALANCED] = {"rebalanced", ABOUT_QUEUE, FAULT_NODES, "completes a rebalance of %q (generation %v)",
                          "a coordinator divided the partitions among the members of its group"},
    [EVENT_ASSIGNED] = {"assigned", ABOUT_QUEUE, FAULT_CONSUMERS, "takes %q over at offset %v",
                        "a member begins to read a partition, at the offset that its group has committed"},
    [EVENT_OFFSET_RESET] = {"offset-reset", ABOUT_QUEUE, FAULT_CONSUMERS,
                            "has no valid offset in %q, so offset-reset takes it to %v",
                            "retention or a truncation has removed the position of a member, or it has none"},
    [EVENT_REVOKED] = {"revoked", ABOUT_QUEUE, FAULT_CONSUMERS, "gives %q up", "a member stops reading a partition"},
    [EVENT_COMMITTED] = {"committed", ABOUT_QUEUE, FAULT_CONSUMERS, "has committed offset %v of %q",
                         "a member learned that its offset is stored"},
    [EVENT_POLL_TIMEOUT] = {"poll-timeout", ABOUT_QUEUE, FAULT_CONSUMERS, "leaves %q, because its poll takes too long",
                            "a member did not process the messages of a poll within poll-timeout"},
    [EVENT_SESSION_TIMEOUT] = {"session-timeout", ABOUT_QUEUE, FAULT_CONSUMERS,
                               "ends its session in %q, because no heartbeat succeeds",
                               "a member gave up its partitions after session-timeout, to join with a new id"},

    [EVENT_CORRUPTED] = {"corrupted", ABOUT_ACTOR, FAULT_NODES, "has %g in its log", "the log of a node was damaged"},
    [EVENT_DAMAGE_FOUND] = {"damage-found", ABOUT_ACTOR, FAULT_NODES, "finds its log damaged, and discards it",
                            "a restarted node cannot read a record that had its fsync"},
    [EVENT_LOSS_REPORTED] = {"loss-reported", ABOUT_QUEUE, FAULT_NODES,
                             "reports that it may have lost confirmed messages of %q",
                             "after a damaged log, a node knows of no sound copy of a queue"},
    [EVENT_REPAIRED] = {"repaired", ABOUT_QUEUE, FAULT_NODES, "has repaired its replica of %q",
                        "after a damaged log, a node has the queue on its disk again"},

    [EVENT_DUE] = {"due", ABOUT_MESSAGE, 0, "wants to publish %m",
                   "a message came due at its producer; only in 'trace --all --as jsonl'"},
    [EVENT_DECLINED] = {"declined", ABOUT_MESSAGE, 0, "learned that %m is rejected",
                        "a producer received a rejection; only in 'trace --all --as jsonl'"},
    [EVENT_UNSUBSCRIBED] = {"unsubscribed", ABOUT_ACTOR, 0, "is no longer subscribed",
                            "a consumer lost or closed a connection; only in 'trace --all --as jsonl'"},
    [EVENT_PROTOCOL] = {"protocol", ABOUT_QUEUE, 0, "%t",
                        "a vote, an entry, a snapshot or a repair of a log; only told about a broken property"},

    [EVENT_SUBSCRIBED] = {"subscribed", ABOUT_QUEUE, FAULT_PROGRAM, "subscribed to %q at %p",
                          "a node received a basic.consume of the program of 'crashq serve'"},
    [EVENT_RECONNECTED] = {"reconnected", ABOUT_ACTOR, FAULT_PROGRAM, "has a connection again, to %p",
                           "the program of 'crashq serve' replaced a lost or silent connection"},

    [EVENT_PRODUCED] = {"produced", ABOUT_MESSAGE, FAULT_CONSUMERS, "passes the result of %m to %p",
                        "a consumer with 'publish-to' has done its work, and is about to publish the result"},
    [EVENT_SKIPPED] = {"skipped", ABOUT_MESSAGE, FAULT_CONSUMERS, "skipped %m, because its id is marked as done",
                       "a consumer recognised a duplicate in a shared store, or a repeated result"},
    [EVENT_DEFERRED] = {"deferred", ABOUT_MESSAGE, FAULT_CONSUMERS, "postponed %m, because its id is claimed",
                        "a consumer found another worker's claim in a shared store"},

    [EVENT_CALLED] = {"called", ABOUT_MESSAGE, 0, "called %p for %m%W", "a worker called a dependency"},
    [EVENT_ATTEMPT_FAILED] = {"attempt-failed", ABOUT_MESSAGE, 0, "failed %A at %m%C",
                              "an attempt timed out, its call failed, or 'job-retry' took over a rejection"},
    [EVENT_RETRY_WAITS] = {"retry-waits", ABOUT_MESSAGE, 0, "keeps %m for %T until its next attempt",
                           "a failed job began to wait in its queue"},
    [EVENT_RETRY_DUE] = {"retry-due", ABOUT_MESSAGE, 0, "puts %m behind the ready messages",
                         "the wait of a failed job in its queue is over"},
};
/* clang-format on */

/* ---- actions, and what they make pending ---- */

/* The event of an end of a connection. */
static struct event event_at_end(const struct world_shape *shape, enum event_kind kind, uint32_t connection,
                                 unsigned end)
{
    struct event event = event_new(kind, shape_actor_at(shape, connection, end));
    event.peer = shape_actor_at(shape, connection, 1u - end);
    return event;
}

bool event_of_action(const struct world_shape *shape, const struct action *action, struct event *ret)
{
    if (action->kind == ACTION_CORRUPT) {
        *ret = event_new(EVENT_CORRUPTED, action->actor);
        ret->value = action->argument;
        return true;
    }
    if (action->kind == ACTION_PROMOTE) {
        *ret = event_new(action->argument == PROMOTE_BY_FORCE ? EVENT_PROMOTED : EVENT_SWITCHOVER, action->actor);
        return action->argument != scenario_site_of(shape->scenario, action->actor);
    }
    enum event_kind kind = action->kind == ACTION_NOTICE        ? EVENT_DISCONNECTED
                           : action->kind == ACTION_GIVE_UP     ? EVENT_SUSPECTED
                           : action->kind == ACTION_HANG_UP     ? EVENT_SUSPECTED
                           : action->kind == ACTION_SUSPECT     ? EVENT_SUSPECTED
                           : action->kind == ACTION_TRUST       ? EVENT_TRUSTED
                           : action->kind == ACTION_ESTABLISHED ? EVENT_CONNECTED
                                                                : EVENT_KINDS;
    if (kind == EVENT_KINDS)
        return false;
    *ret = event_at_end(shape, kind, action->connection, action->end);
    ret->value = action->kind == ACTION_SUSPECT;
    return true;
}

/* A confirm does not name its queue, but a producer publishes to only one. */
static uint16_t producer_queue(const struct world_shape *shape, uint32_t producer)
{
    uint32_t queue = producer_filed_queue(shape->scenario, shape->actors[producer].group);
    queue = scenario_partition(shape->scenario, queue, shape->actors[producer].partition);
    return queue < scenario_queue_total(shape->scenario) ? (uint16_t)queue : EVENT_NO_QUEUE;
}

/* All nodes send this frame to a new leader, but only replicas that are not in sync miss something. */
static bool is_catch_up(const struct world *world, const struct frame *frame, uint32_t follower, uint32_t leader)
{
    const struct scenario *scenario = world_shape(world)->scenario;
    if (frame->kind != FRAME_JOIN || join_primary(frame) != leader + 1u ||
        (scenario->queues[frame->queue].replicas >> follower & 1) == 0)
        return false;
    struct queue_view queue = world_queue(world, leader, frame->queue);
    return queue.role == ROLE_PRIMARY && (queue.in_sync >> follower & 1) == 0;
}

bool event_of_pending(const struct world *world, const struct pending *pending, struct event *ret)
{
    const struct world_shape *shape = world_shape(world);
    const struct frame *frame = pending->kind == PENDING_FRAME ? pending->frame : NULL;
    if (pending->kind == PENDING_SYNCED) {
        *ret = event_new(EVENT_FSYNC_STARTED, pending->actor);
        return true;
    }
    if (pending->kind == PENDING_GUEST && pending->frame != NULL && pending->frame->kind == FRAME_CONFIRM) {
        *ret = event_new(EVENT_CONFIRMED, pending->actor);
        return (pending->frame->flags & FRAME_NEGATIVE) == 0; /* see event_of_guest() */
    }
    if (frame == NULL || (frame->kind != FRAME_CONFIRM && frame->kind != FRAME_JOIN))
        return false;
    *ret = event_at_end(shape, EVENT_CATCH_UP_STARTED, pending->connection, 1u - pending->end);
    ret->queue = frame->queue;
    if (frame->kind == FRAME_JOIN)
        return is_catch_up(world, frame, ret->actor, ret->peer);
    ret->kind = (frame->flags & FRAME_RETRIES) != 0    ? EVENT_RETRIED
                : (frame->flags & FRAME_NEGATIVE) != 0 ? EVENT_REJECTED
                                                       : EVENT_CONFIRMED;
    ret->queue = producer_queue(shape, ret->peer);
    ret->peer = UINT32_MAX;
    return true;
}

/* ---- observations ---- */

static enum event_kind event_kind_of_topic(const struct observation *seen)
{
    switch (seen->kind) {
    case OBSERVE_TRIMMED:
        return EVENT_TRIMMED;
    case OBSERVE_EXPELLED:
        return EVENT_EXPELLED;
    case OBSERVE_REBALANCED:
        return EVENT_REBALANCED;
    case OBSERVE_SOUGHT:
        return seen->flags == SEEK_AS_ASKED ? EVENT_ASSIGNED : EVENT_OFFSET_RESET;
    case OBSERVE_RELEASED:
        return EVENT_REVOKED;
    case OBSERVE_COMMITTED:
        return EVENT_COMMITTED;
    case OBSERVE_OVERDUE:
        return EVENT_POLL_TIMEOUT;
    case OBSERVE_ABANDONS:
        return EVENT_SESSION_TIMEOUT;
    default:
        return EVENT_KINDS;
    }
}

/* The events that an observation always is. */
enum event_kind event_kind_of_observation(const struct observation *seen)
{
    bool of_record = seen->kind == OBSERVE_DELIVERED || seen->kind == OBSERVE_COMPLETED || observation_is_of_task(seen);
    if (seen->kind >= OBSERVE_NUMBERED)
        return event_kind_of_topic(seen);
    if (message_is_note(&seen->message) || (of_record && seen->message.sequence == 0))
        return EVENT_KINDS;
    switch (seen->kind) {
    case OBSERVE_SENT:
        return EVENT_PUBLISHED;
    case OBSERVE_APPENDED:
        return EVENT_APPENDED;
    case OBSERVE_RETURNED:
        return EVENT_RETURNED;
    case OBSERVE_ANSWERED:
        return (seen->flags & FRAME_NEGATIVE) != 0 ? EVENT_KINDS : EVENT_ANSWERED;
    case OBSERVE_ABANDONED:
        return EVENT_ABANDONED;
    case OBSERVE_DELIVERED:
        return EVENT_DELIVERED;
    case OBSERVE_COMPLETED:
        return EVENT_PROCESSED;
    case OBSERVE_PRODUCED:
        return EVENT_PRODUCED;
    case OBSERVE_SKIPPED:
        return EVENT_SKIPPED;
    case OBSERVE_DEFERRED:
        return EVENT_DEFERRED;
    case OBSERVE_ACKED:
        return EVENT_ACKNOWLEDGED;
    case OBSERVE_SETTLED:
    case OBSERVE_EXHAUSTED:
        return EVENT_REMOVED;
    case OBSERVE_DROPPED:
    case OBSERVE_DIED:
        return seen->reason == REMOVAL_EXPIRED                                      ? EVENT_EXPIRED
               : seen->reason == REMOVAL_OVERFLOW || seen->reason == REMOVAL_PURGED ? EVENT_DROPPED
                                                                                    : EVENT_REMOVED;
    case OBSERVE_REFUSED:
        return EVENT_REFUSED;
    case OBSERVE_DEAD_LETTERED:
        return EVENT_DEAD_LETTERED;
    case OBSERVE_DEAD_END:
        return EVENT_DEAD_END;
    case OBSERVE_TIMED_OUT:
        return EVENT_TIMED_OUT;
    case OBSERVE_ACTIVATED:
        return EVENT_ACTIVATED;
    case OBSERVE_CANCELLED:
        return EVENT_CANCELLED;
    case OBSERVE_AT_RISK:
        return seen->value == 1 ? EVENT_FALL_BACK : seen->value == 0 ? EVENT_CAUGHT_UP : EVENT_KINDS;
    case OBSERVE_REPEATED:
        return EVENT_DEDUPLICATED;
    case OBSERVE_LAGGING:
        return EVENT_LAGGING;
    case OBSERVE_DOUBTED:
        return seen->value != 0 ? EVENT_DOUBTED : seen->tag != 0 ? EVENT_COMPLETE : EVENT_KINDS;
    case OBSERVE_REQUEUED:
        return EVENT_REQUEUED;
    case OBSERVE_RECOVERED:
        return EVENT_RECOVERED;
    case OBSERVE_DISCARDED:
        return EVENT_DISCARDED;
    case OBSERVE_CRASHED:
        return EVENT_KILLED;
    case OBSERVE_STARTED:
        return EVENT_RESTARTED;
    default:
        return EVENT_KINDS;
    }
}

/* The actor at the other end of a slot of this actor. */
static uint32_t slot_peer(const struct world_shape *shape, uint32_t actor, uint32_t slot)
{
    uint32_t connection = shape_connection_of(shape, actor, slot);
    if (connection == SHAPE_NO_CONNECTION)
        return shape->guest != 0 ? shape->guest : UINT32_MAX;
    return shape_actor_at(shape, connection, 1 - shape_end_of(shape, connection, actor));
}

/* The first attempts of a message in an actively replicated queue go to different nodes. */
static bool is_sent_to_all(const struct scenario *scenario, const struct observation *seen)
{
    return seen->queue < scenario_queue_total(scenario) && queue_writes_all(&scenario->queues[seen->queue]);
}

static uint32_t events_of_role(const struct scenario *scenario, struct role_seen *roles, const struct observation *seen,
                               struct event ret[EVENTS_OF_OBSERVATION])
{
    static const uint8_t kinds[] = {
        [ROLE_NONE] = EVENT_KINDS,      [ROLE_ALONE] = EVENT_KINDS, [ROLE_SEEKING] = EVENT_LEADERLESS,
        [ROLE_BACKUP] = EVENT_FOLLOWS,  [ROLE_ELECT] = EVENT_KINDS, [ROLE_CANDIDATE] = EVENT_CANDIDATE,
        [ROLE_PRIMARY] = EVENT_ELECTED,
    };
    struct role_seen *known = &roles[role_index(scenario, seen->actor, seen->queue)];
    struct event event = event_new((enum event_kind)kinds[seen->value], seen->actor);
    uint32_t count = 0;
    event.queue = seen->queue;
    event.value = seen->tag;
    const struct scenario_queue *queue = &scenario->queues[seen->queue];
    bool of_log = scenario_role(scenario, seen->queue) != TOPIC_NONE;
    if (seen->value == ROLE_CANDIDATE && (queue->unclean || scenario_fences_queue(scenario, queue) || of_log))
        known->claim = seen->position >> seen->actor & 1 ? CLAIM_IN_SYNC
                       : replicas_unpack(queue_all_replicas(queue), seen->connection) >> seen->actor & 1
                           ? CLAIM_ELIGIBLE
                           : CLAIM_UNCLEAN;
    if (seen->value == ROLE_CANDIDATE && scenario_has_standby(scenario)) {
        node_set site = site_nodes_around(scenario->standby.nodes, seen->actor);
        if ((role_decode(seen).in_sync & site) == 0)
            known->claim = CLAIM_PROMOTED;
        else if (known->claim == CLAIM_PROMOTED)
            known->claim = CLAIM_IN_SYNC;
    }
    event.claim = event.kind == EVENT_ELECTED ? known->claim : CLAIM_IN_SYNC;
    if (known->role != seen->value && event.kind != EVENT_KINDS)
        ret[count++] = event;
    if (seen->value == ROLE_PRIMARY && known->in_sync != seen->position) {
        event.kind = EVENT_IN_SYNC;
        event.value = seen->position;
        ret[count++] = event;
    }
    known->role = (uint8_t)seen->value;
    known->in_sync = seen->position;
    return count;
}

/* A node also reports when only the alarms of its peers change. */
static uint32_t events_of_alarm(struct role_seen *known, const struct observation *seen,
                                struct event ret[EVENTS_OF_OBSERVATION])
{
    uint32_t count = 0;
    for (uint32_t alarm = ALARM_MEMORY; alarm <= ALARM_DISK; alarm++) {
        ret[count] = event_new((seen->value & alarm) != 0 ? EVENT_ALARM : EVENT_ALARM_CLEARED, seen->actor);
        ret[count].value = alarm;
        count += ((seen->value ^ known->alarms) & alarm) != 0;
    }
    known->alarms = (uint8_t)seen->value;
    return count;
}

/* Each later start of a node reports its repairs again. */
static uint32_t events_of_damage(const struct scenario *scenario, struct role_seen *roles,
                                 const struct observation *seen, struct event *ret)
{
    if (seen->kind == OBSERVE_DAMAGE_FOUND) {
        for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++)
            roles[role_index(scenario, seen->actor, queue)].damaged = true;
        *ret = event_new(EVENT_DAMAGE_FOUND, seen->actor);
        return 1;
    }
    *ret = event_new(seen->kind == OBSERVE_LOSS ? EVENT_LOSS_REPORTED : EVENT_REPAIRED, seen->actor);
    ret->queue = seen->queue;
    if (seen->kind == OBSERVE_LOSS)
        return 1;
    struct role_seen *known = &roles[role_index(scenario, seen->actor, seen->queue)];
    bool damaged = known->damaged;
    known->damaged = false;
    return damaged;
}

static void rule_describe(const struct world_shape *shape, const struct observation *seen, struct event *event)
{
    if (seen->kind == OBSERVE_EXHAUSTED)
        event->value = 1 + REMOVAL_EXHAUSTED;
    else if (seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DIED || seen->kind == OBSERVE_DEAD_LETTERED)
        event->value = (1u + seen->reason) | (seen->kind == OBSERVE_DIED ? REMOVED_STAYS : 0);
    else if (seen->kind == OBSERVE_DEAD_END)
        event->value = seen->tag;
    else if (seen->kind == OBSERVE_LAGGING || seen->kind >= OBSERVE_NUMBERED)
        event->value = seen->kind == OBSERVE_REBALANCED ? seen->tag : seen->value;
    else if (seen->kind == OBSERVE_TIMED_OUT || seen->kind == OBSERVE_CANCELLED)
        event->peer = slot_peer(shape, seen->actor, seen->connection);
    else if (seen->kind == OBSERVE_ACTIVATED)
        event->peer = slot_peer(shape, (uint32_t)(seen->tag >> 48), (uint16_t)(seen->tag >> 32));
}

/* Real connections are no part of the world, so only the guest tells of them. */
static bool event_of_guest(const struct observation *seen, struct event *ret)
{
    if (seen->kind == OBSERVE_ANSWERED && (seen->flags & FRAME_NEGATIVE) != 0) {
        *ret = event_new(EVENT_REJECTED, seen->connection / 2u);
        ret->message = seen->message;
        ret->queue = seen->message.route;
        return true;
    }
    *ret = event_new(seen->kind == OBSERVE_OPENED ? EVENT_CONNECTED : EVENT_DISCONNECTED, seen->actor);
    ret->peer = seen->connection / 2u;
    return (seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST) && seen->value == 0;
}

uint32_t events_of_observation(const struct world *world, struct role_seen *roles, const struct observation *seen,
                               struct event ret[EVENTS_OF_OBSERVATION])
{
    const struct world_shape *shape = world_shape(world);
    if (seen->kind == OBSERVE_ROLE)
        return events_of_role(shape->scenario, roles, seen, ret);
    if (seen->kind >= OBSERVE_DAMAGE_FOUND && seen->kind <= OBSERVE_REPAIRED)
        return events_of_damage(shape->scenario, roles, seen, ret);
    if (shape->guest != 0 && seen->actor == shape->guest && event_of_guest(seen, ret))
        return 1;
    if (seen->kind == OBSERVE_ALARM && scenario_queue_total(shape->scenario) > 0)
        return events_of_alarm(&roles[role_index(shape->scenario, seen->actor, 0)], seen, ret);
    if (seen->kind == OBSERVE_CRASHED && shape_is_node(shape, seen->actor) && scenario_queue_total(shape->scenario) > 0)
        roles[role_index(shape->scenario, seen->actor, 0)].alarms = 0;
    if (seen->kind == OBSERVE_CRASHED && part_is_program(shape, seen->actor)) /* its first role may be its last one */
        roles[role_index(shape->scenario, seen->actor, 0)].role = ROLE_NONE;
    struct event event = event_new(event_kind_of_observation(seen), seen->actor);
    if (event.kind == EVENT_KINDS ||
        (seen->kind == OBSERVE_SETTLED && scenario_role(shape->scenario, seen->queue) != TOPIC_NONE))
        return 0; /* a folded record is still in its partition */
    if (event.kind == EVENT_CAUGHT_UP && world_queue(world, seen->actor, seen->queue).role != ROLE_PRIMARY)
        return 0; /* it has only stepped down */
    if (event_rows[event.kind].about == ABOUT_MESSAGE)
        event.message = seen->message;
    if (event_rows[event.kind].about != ABOUT_ACTOR)
        event.queue = seen->queue;
    rule_describe(shape, seen, &event);
    if (event.kind == EVENT_PRODUCED)
        event.peer = (uint32_t)seen->position;
    if (event.kind == EVENT_EXPELLED)
        event.peer = seen->connection;
    if (event.kind == EVENT_PUBLISHED || event.kind == EVENT_DELIVERED || event.kind == EVENT_ACKNOWLEDGED)
        event.peer = slot_peer(shape, seen->actor, seen->connection);
    if (event.kind == EVENT_PUBLISHED)
        event.value = seen->value > 1 && !is_sent_to_all(shape->scenario, seen);
    else if (event.kind == EVENT_DELIVERED)
        event.value = (seen->flags & FRAME_REDELIVERED) != 0;
    else if (event.kind == EVENT_ACKNOWLEDGED)
        event.value = (seen->flags & FRAME_NEGATIVE) != 0;
    else if (event.kind == EVENT_APPENDED)
        event.value = seen->position == 0;
    if (event.kind == EVENT_APPENDED && seen->queue < scenario_queue_total(shape->scenario) &&
        world_queue(world, seen->actor, seen->queue).role == ROLE_BACKUP)
        event.kind = EVENT_REPLICATED;
    if (event.kind == EVENT_KILLED && shape_is_node(shape, seen->actor))
        event.value = seen->tag & ((1U << CRASH_DETACHED_SHIFT) - 1);
    if (event.kind == EVENT_KILLED && shape_is_node(shape, seen->actor) && seen->value == 1 &&
        (seen->tag & CRASH_EXITED) == 0)
        event.kind = EVENT_LOST_POWER;
    *ret = event;
    return 1;
}
