/* The words of a story: the texts of events and frames, and the names of messages. */
#include <string.h>

#include "analysis/story/story.h"
#include "analysis/story/rule_text.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "models/contract/quorum_entry.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"
#include "sim/world/guest.h"
#include "sim/world/real_loss.h"

/* ---- frames ---- */

const struct message *frame_message(const struct frame *frame)
{
    return frame_has_message(frame) && frame->message.sequence > 0 ? &frame->message : NULL;
}

static const char *const frame_texts[FRAME_KINDS] = {
    [FRAME_PUBLISH] = "publishes",
    [FRAME_CONFIRM] = "confirms",
    [FRAME_RETURN] = "returns",
    [FRAME_CONSUME] = "subscribes",
    [FRAME_DELIVER] = "delivers",
    [FRAME_ACK] = "acknowledges",
    [FRAME_NOT_LEADER] = "is not the leader",
    [FRAME_JOIN] = "reports which messages it has",
    [FRAME_ASK_VOTE] = "asks for a vote",
    [FRAME_VOTE] = "votes for it",
    [FRAME_RECORD] = "sends the new set of replicas",
    [FRAME_RECORDED] = "has stored the set of replicas",
    [FRAME_SHIP] = "replicates",
    [FRAME_SHIPPED] = "has all copies so far",
    [FRAME_COPY] = "copies",
    [FRAME_KEEP] = "lists messages that still exist",
    [FRAME_REWIND] = "asks to undo the last changes",
    [FRAME_FENCED] = "knows a newer term",
    [FRAME_RAFT_TERM] = "does not lead",
    [FRAME_RAFT_PRE_VOTE] = "asks whether it would get a vote",
    [FRAME_RAFT_PRE_VOTED] = "would vote for it",
    [FRAME_RAFT_VOTE] = "asks for a vote",
    [FRAME_RAFT_VOTED] = "votes for it",
    [FRAME_RAFT_APPEND] = "reports how far the log is committed",
    [FRAME_RAFT_ENTRY] = "replicates",
    [FRAME_RAFT_APPENDED] = "has all entries so far",
    [FRAME_RAFT_MISMATCH] = "has another log",
    [FRAME_RAFT_TAKE_OVER] = "hands over the leadership",
    [FRAME_FORWARD] = "forwards",
    [FRAME_COMMITTED] = "confirms all messages so far",
    [FRAME_CANCEL] = "ends a subscription",
    [FRAME_FLOW] = "stops or continues the messages",
    [FRAME_HELD] = "reports a message that a consumer has",
    [FRAME_REPORTED] = "has reported the messages of all consumers",
    [FRAME_CANCELLED] = "has ended the subscription",
    [FRAME_RESUME] = "asks which of its publishes have arrived",
    [FRAME_RESUMED] = "reports which publishes have arrived",
    [FRAME_COPY_OFFERED] = "offers a snapshot",
    [FRAME_COPY_WANTED] = "asks for the snapshot",
    [FRAME_COPY_CONSUMER] = "copies a consumer",
    [FRAME_SUBSCRIBED] = "has committed the subscription",
    [FRAME_FULL] = "reports whether the queue is full",
    [FRAME_ALARM] = "reports its alarms",
    [FRAME_GET] = "asks for one message",
    [FRAME_COUNT] = "asks for the length of the queue",
    [FRAME_PURGE] = "purges the queue",
    [FRAME_QOS] = "sets the prefetch",
    [FRAME_CLOSE] = "closes a channel, or announces its stop",
    [FRAME_DONE] = "answers a request",
    [FRAME_SESSIONS] = "reports which nodes it misses, and whether it has crashed",
    [FRAME_COPY_PRODUCER] = "copies the last number of a producer",
    [FRAME_LOOKUP] = "asks whether it leads the queue",
    [FRAME_FETCH] = "asks for the messages of a partition",
    [FRAME_HEARTBEAT] = "sends a heartbeat to its group",
    [FRAME_OWNED] = "names a partition that it keeps reading",
    [FRAME_JOIN_GROUP] = "joins its group",
    [FRAME_COMMIT] = "commits an offset",
    [FRAME_LEAVE_GROUP] = "leaves its group",
    [FRAME_FETCHING] = "names the offset that it sends from",
    [FRAME_FETCHED] = "sends the record",
    [FRAME_MOVED] = "is not the leader",
    [FRAME_GROUP_STATE] = "reports the group's state",
    [FRAME_ASSIGNED] = "assigns partitions",
    [FRAME_STORED] = "answers a commit",
    [FRAME_FILL] = "copies messages that all groups have read",
    [FRAME_FIND] = "asks for leaders, or whether the node answers",
    [FRAME_FOUND] = "answers with the leaders that it knows",
};

char *frame_text(const struct world_shape *shape, const struct frame *frame)
{
    if (frame->kind >= FRAME_KINDS)
        return g_strdup_printf("sends %s", model_frame_name(shape->model, frame->kind));
    bool refuses = frame->kind == FRAME_VOTE && (frame->flags & FRAME_NEGATIVE) != 0;
    if ((frame->kind == FRAME_SHIP || frame->kind == FRAME_COPY) && message_is_note(&frame->message))
        return g_strdup("replicates a note about offsets or members");
    if (frame_quorum_entry(frame) == QUORUM_STATUS)
        return g_strdup("replicates who holds a message");
    if (frame_quorum_entry(frame) == QUORUM_NOTHING)
        return g_strdup("replicates an empty entry");
    if (frame_quorum_entry(frame) > QUORUM_NOTHING)
        return g_strdup("replicates a change of the consumers");
    bool settles =
        (frame->kind == FRAME_SHIP && (frame->flags & FRAME_SETTLE) != 0) || frame_quorum_entry(frame) == QUORUM_LEAVE;
    bool fails = frame->kind == FRAME_SHIP && (frame->flags & FRAME_REQUEUE) != 0;
    bool begins = (frame->kind == FRAME_SHIP && (frame->flags & FRAME_FIRST) != 0) ||
                  (frame->kind == FRAME_RAFT_ENTRY && !(frame->flags & FRAME_COMMAND));
    bool copies = frame->kind == FRAME_COPY && (frame->flags & (FRAME_FIRST | FRAME_LAST)) != 0;
    bool rejects = (frame->kind == FRAME_CONFIRM || frame->kind == FRAME_ACK) && (frame->flags & FRAME_NEGATIVE) != 0;
    const struct message *message = frame_message(frame);
    g_autofree char *name = message != NULL ? message_name(shape, message) : NULL;
    return g_strdup_printf("%s%s%s",
                           refuses   ? "refuses its vote"
                           : rejects ? "rejects"
                           : begins  ? "begins its term"
                           : copies  ? (frame->flags & FRAME_FIRST ? "begins a snapshot" : "has completed the snapshot")
                           : settles ? "replicates the removal of"
                           : fails   ? "replicates the failed delivery of"
                                     : frame_texts[frame->kind],
                           message != NULL    ? " "
                           : settles || fails ? " a message"
                                              : "",
                           message != NULL ? name : "");
}

/* ---- events ---- */

char *message_name(const struct world_shape *shape, const struct message *message)
{
    const char *producer = message->producer < shape->actor_count ? shape->actors[message->producer].name : "?";
    if (message_epoch(message) == 0)
        return g_strdup_printf("%s/%" G_GUINT64_FORMAT, producer, message->sequence);
    return g_strdup_printf("%s+%u/%" G_GUINT64_FORMAT, producer, message->epoch, message->sequence);
}

gboolean message_parse(const struct world_shape *shape, const char *name, struct message *ret_message)
{
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++) {
        const char *producer = shape->actors[actor].name;
        if (!g_str_has_prefix(name, producer))
            continue;
        char *at = (char *)(uintptr_t)name + strlen(producer);
        struct message message = {.producer = actor};
        if (*at == '+')
            message.epoch = (uint32_t)g_ascii_strtoull(at + 1, &at, 10);
        if (*at == '/' && g_ascii_string_to_unsigned(at + 1, 10, 1, G_MAXUINT64, &message.sequence, NULL)) {
            *ret_message = message;
            return TRUE;
        }
    }
    return FALSE;
}

static void put_nodes(GString *text, const struct world_shape *shape, uint64_t nodes)
{
    const char *between = "";
    for (uint32_t node = 0; node < shape->node_count; node++)
        if ((nodes >> node & 1) != 0) {
            g_string_append_printf(text, "%s%s", between, shape->actors[node].name);
            between = ", ";
        }
}

char *nodes_text(const struct world_shape *shape, uint64_t nodes)
{
    GString *text = g_string_new(NULL);
    put_nodes(text, shape, nodes);
    return g_string_free(text, FALSE);
}

char *position_text(uint64_t position)
{
    if ((uint32_t)position == 0)
        return g_strdup("entry 0");
    return g_strdup_printf("entry %u of term %u", (uint32_t)position, (uint32_t)(position >> 32));
}

static void put_fault(GString *text, const struct world_shape *shape, const struct event *event)
{
    if (event->fault == UINT32_MAX)
        return;
    const struct scenario_fault *fault = &shape->scenario->faults[event->fault];
    bool alone = event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_FAULT_ENDED;
    g_string_append_printf(text, alone ? "fault '%s'" : " by fault '%s'", fault->name);
    if (event->kind == EVENT_FAULT_BEGAN && fault->kind->clock == FAULT_CLOCK_JUMPS) {
        g_autofree char *length = duration_text(ABS(fault->jump_ns));
        g_string_append_printf(text, " (by %c%s)", fault->jump_ns < 0 ? '-' : '+', length);
    }
    if (fault->when.given && event->kind != EVENT_FAULT_ENDED)
        g_string_append_printf(text, " (%s)", fault->when.text);
}

static void put_loss(GString *text, const struct world_shape *shape, const struct event *event)
{
    const char *fate = (event->value & LOST_FORGOTTEN) != 0 ? "forgotten by the broker" : "lost";
    if (event->lost > 1)
        g_string_append_printf(text, " and %u more are %s", event->lost - 1, fate);
    else
        g_string_append_printf(text, " is %s", fate);
    if ((event->value & LOST_DEAD_LETTER) != 0)
        g_string_append(text, ": no queue has the dead letter at the end");
    if ((event->value & LOST_SKIPPED) != 0)
        g_string_append(text, ": skipped by a group, although still in the log");
    if ((event->value & LOST_ERASED) != 0)
        g_string_append(text, ": it was processed, but the log of the last leader lacks it");
    if ((event->value & LOST_UNPROCESSED) != 0)
        g_string_append(text, ": its consumer died before it finished, and the group has passed its offset");
    if ((event->value & LOST_NOT_OFFERED) != 0)
        g_string_append(text, ": not processed, and not offered in the final reading of the queue");
    if ((event->value & LOST_DAMAGED) != 0)
        g_string_append(text, ": the queue offered it only with a damaged body");
    if ((event->value & LOST_WITH_QUEUE) != 0)
        g_string_append(text, ": not processed, and the queue no longer existed at the end");
    if ((event->value & LOST_SENT_AWAY) != 0)
        g_string_append(text, ": it was pushed to a worker behind a silent node, and needs no acknowledgement");
    if ((event->value & LOST_NEVER_STORED) != 0)
        g_string_append(text, ": no node has stored it");
    if (event->holders == 0)
        return;
    bool removed = (event->value & LOST_REMOVED) != 0;
    bool all = event->holders == nodes_below(shape->node_count) && shape->node_count > 1;
    g_string_append(text, removed || all ? ": " : ": only ");
    put_nodes(text, shape, event->holders);
    g_string_append(text, removed                             ? " removed it before a consumer received it"
                          : (event->value & LOST_MEMORY) != 0 ? " had it, but not on disk"
                                                              : " had it");
}

static const struct scenario_producer *event_producer(const struct world_shape *shape, const struct event *event)
{
    return &shape->scenario->producers[shape->actors[event->message.producer].group];
}

static void put_exchange(GString *text, const struct world_shape *shape, const struct event *event)
{
    const struct scenario_producer *producer = event_producer(shape, event);
    if (producer->exchange == SCENARIO_NO_EXCHANGE)
        return;
    g_string_append_printf(text, " for exchange %s", shape->scenario->exchanges[producer->exchange].name);
    for (uint32_t i = 0; i < producer->headers.count; i++) {
        const struct scenario_header *header = &producer->headers.list[i];
        g_autofree char *pair = g_strjoin("=", header->name, header->value, NULL), *shown = text_escaped(pair, "");
        g_string_append_printf(text, "%s %s", i == 0 ? ", headers" : "", shown);
    }
    if (producer->routing_key == NULL)
        return;
    g_autofree char *key = text_escaped(producer->routing_key, "");
    g_string_append_printf(text, ", key %s", key);
}

/* The message or the client that a broken property is about, and its queue if there are several. */
static void put_subject(GString *text, const struct world_shape *shape, const struct event *event)
{
    uint32_t client = event->message.producer;
    g_autofree char *name = message_name(shape, &event->message);
    if (scenario_queue_total(shape->scenario) > 1 && event->queue < scenario_queue_total(shape->scenario))
        g_string_append_printf(text, " in %s", shape->scenario->queues[event->queue].name);
    if (event->message.sequence > 0)
        g_string_append_printf(text, " (%s)", name);
    else if (client >= shape->node_count && client < shape->actor_count)
        g_string_append_printf(text, " (%s)", shape->actors[client].name);
}

static const char *disk_after_crash(const struct world_shape *shape, const struct event *event)
{
    if (event->value & (CRASH_WIPED | CRASH_DAMAGED))
        return event->value & CRASH_WIPED ? ", lost its disk" : ", left with a damaged log";
    bool by_fault = (event->value & CRASH_EXITED) && event->fault != UINT32_MAX;
    if (by_fault && shape->scenario->faults[event->fault].fails_writes)
        return ", lost the record that it was writing";
    return event->kind == EVENT_KILLED && event->value == 0 ? ", written data kept"
                                                            : ", lost the data that was not on disk";
}

/* The items of attempts: %A the attempt, %C the cause of its failure, %T a wait, %W the line of a dependency. */
static void put_attempt(GString *text, const struct world_shape *shape, const struct event *event, char item)
{
    static const char *const causes[] = {[ATTEMPT_TIMED_OUT] = "it reached 'job-timeout'",
                                         [ATTEMPT_CALL_FAILED] = "its call failed",
                                         [ATTEMPT_REJECTED] = "it was rejected"};
    g_autofree char *wait = item == 'T' ? duration_text((int64_t)event->value * NS_PER_MS) : NULL;
    bool counts = wait == NULL && shape->scenario->consumers[shape->actors[event->actor].group].job_retry.given;
    if (item == 'T')
        g_string_append(text, wait);
    else if (item == 'A')
        g_string_append_printf(text, counts ? "attempt %u" : "an attempt", (unsigned)event->value);
    else if (item == 'C')
        g_string_append_printf(text, ": %s%s", causes[event->outcome],
                               counts && !event->is_retried ? ", and no attempt is left" : "");
    else if (event->value > 0)
        g_string_append_printf(text, ", as number %u in its line", (unsigned)event->value);
}

static void put_item(GString *text, const struct world_shape *shape, const struct event *event, char item)
{
    if (item == 'm' && event->kind == EVENT_TIMED_OUT && event->message.sequence == 0) {
        g_string_append(text, "a message");
    } else if (item == 'm' && event->kind == EVENT_LOST && event->message.sequence == 0) {
        g_string_append(text, "(already processed)");
    } else if (item == 'm') {
        g_autofree char *name = message_name(shape, &event->message);
        g_string_append(text, name);
    } else if (item == 'q') {
        bool exists = event->queue < scenario_queue_total(shape->scenario);
        g_string_append(text, exists ? shape->scenario->queues[event->queue].name : "no queue");
    } else if (item == 'e') {
        put_exchange(text, shape, event);
    } else if (item == 'i') {
        bool several = event->kind == EVENT_LOST ? scenario_queue_total(shape->scenario) > 1
                                                 : event_producer(shape, event)->further_count > 0;
        if ((several || message_deaths(&event->message) > 0) && event->queue < scenario_queue_total(shape->scenario))
            g_string_append_printf(text, " in %s", shape->scenario->queues[event->queue].name);
    } else if (item == 'p') {
        g_string_append(text, actor_has_name(shape, event->peer) ? shape->actors[event->peer].name : "?");
    } else if (g_ascii_isupper(item)) {
        put_attempt(text, shape, event, item);
    } else if (item == 'n') {
        put_nodes(text, shape, event->value);
    } else if (item == 'v') {
        g_string_append_printf(text, "%" G_GUINT64_FORMAT, event->value);
    } else if (item == 'c') { /* the end of the text: a line may add other peers */
        if (event->peer < shape->actor_count)
            g_string_append_printf(text, " on the link to %s", shape->actors[event->peer].name);
    } else if (item == 'd') {
        g_string_append(text, shape_is_node(shape, event->actor) ? disk_after_crash(shape, event) : "");
    } else if (item == 'g') {
        static const char *const damages[] = {
            [DAMAGE_BIT] = "a flipped bit", [DAMAGE_BLOCK] = "a block of zeros", [DAMAGE_END] = "a lost end"};
        g_string_append(text, damages[event->value]);
    } else if (item == 's') {
        static const char *const claims[] = {[CLAIM_IN_SYNC] = "",
                                             [CLAIM_ELIGIBLE] = ", as an eligible replica",
                                             [CLAIM_UNCLEAN] = ", although it was not in sync",
                                             [CLAIM_PROMOTED] = ", because its site was promoted"};
        g_string_append(text, claims[event->claim]);
    } else if (item == 'k') {
        g_string_append(text, event->value ? ", in memory only" : "");
    } else if (item == 'u') {
        const struct scenario_producer *producer = event_producer(shape, event);
        bool by_headers = producer->exchange < shape->scenario->exchange_count &&
                          shape->scenario->exchanges[producer->exchange].type == EXCHANGE_HEADERS;
        const struct reroute *route = guest_route(shape->scenario, &event->message);
        if (route != NULL ? route->count == 0
                          : producer->queue >= scenario_queue_total(shape->scenario) && producer->further_count == 0)
            g_string_append_printf(text, " and dropped it, because %s",
                                   by_headers ? "no binding matches its headers" : "no queue has its routing key");
    } else if (item == 'a') {
        g_string_append(text, event->value ? " again" : "");
    } else if (item == 'w') { /* said only where both can happen */
        bool of_nodes = shape_is_node(shape, event->actor) && shape_is_node(shape, event->peer);
        if (of_nodes && scenario_keeps_suspects(shape->scenario))
            g_string_append(text, event->value ? ", but keeps the connection" : ", and closes the connection");
    } else if (item == 'r') {
        g_string_append(text, event->value ? "rejected" : "acknowledged");
    } else if (item == 'x' && event->kind != EVENT_REMOVED &&
               scenario_role(shape->scenario, event->queue) == TOPIC_PARTITION) {
        g_string_append_printf(text, " with its segment, because of 'retention.%s'",
                               event->kind == EVENT_EXPIRED ? "time" : "size");
    } else if (strchr(RULE_ITEMS, item) != NULL) {
        rule_put_item(text, event, item);
    } else if (item == 't') {
        protocol_put(text, shape, event);
    } else if (item == 'o') {
        put_subject(text, shape, event);
    } else if (item == 'l') {
        put_loss(text, shape, event);
    } else if (item == 'f') {
        put_fault(text, shape, event);
    } else {
        CHECK(item == 'b');
        g_string_append(text, property_name((enum property)event->value));
    }
}

/* A real program that is killed by a `stop` has ignored its signal. */
static const char *event_pattern(const struct world_shape *shape, const struct event *event)
{
    if (event->kind == EVENT_KILLED && (event->value & CRASH_EXITED) != 0)
        return "stopped%f at its first disk error%d";
    if (event->kind == EVENT_DISCARDED && shape->model->program != NULL) /* only the program knows why */
        return "discarded %m";
    if (event->kind == EVENT_LEADERLESS && event->details.term != 0) /* see step_downs_raise() */
        return "no longer leads %q";
    if ((event->kind == EVENT_KILLED || event->kind == EVENT_RESTARTED) && event->fault == UINT32_MAX &&
        shape->scenario->has_autoscaling && !shape_is_node(shape, event->actor))
        return event->kind == EVENT_KILLED ? "stopped by the autoscaler" : "started";
    bool real = shape->guest != 0 && event->actor == shape->guest;
    if (event->kind == EVENT_KILLED && event->fault != UINT32_MAX && !real) {
        const struct scenario_fault *fault = &shape->scenario->faults[event->fault];
        if (strcmp((fault->kind->ways ? fault->kind->ways[fault->how] : fault->kind)->keys->name, "stop") == 0)
            return "ended%f%d";
    }
    return event_rows[event->kind].text;
}

char *event_text(const struct world_shape *shape, const struct event *event)
{
    GString *text = g_string_new(NULL);
    for (const char *at = event_pattern(shape, event); *at != '\0'; at++) {
        if (*at == '%')
            put_item(text, shape, event, *++at);
        else
            g_string_append_c(text, *at);
    }
    if (event->kind != EVENT_PROTOCOL && event->details.before > 1)
        g_string_append_printf(text, ", after trying to connect for %.1f s", (double)event->details.before / 1e9);
    if (event->kind != EVENT_PROTOCOL && event->details.before == 1) /* see open_waits_raise() */
        g_string_append(text, "; no coordinator removes this session afterwards");
    return g_string_free(text, FALSE);
}
