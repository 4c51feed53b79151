/* Passes the input and the outputs of a step to the rules, in their order. */
#include <string.h>

#include "models/inspector/inside.h"
#include "models/node/record.h"

#define OBJECTS_BYTES (UINT64_C(64) << 20)
#define OBJECT_UNITS (OBJECT_BYTES / UNIT_BYTES)
#define TABLES 5

/* ---- memory ---- */

static void tables_measure(const struct inspector_config *config, uint64_t ret_bytes[TABLES])
{
    uint64_t replicas = (uint64_t)config->nodes * config->queues;
    ret_bytes[0] = config->nodes * sizeof(struct inspected_node);
    ret_bytes[1] = replicas * sizeof(struct inspected_replica);
    ret_bytes[2] = replicas * config->nodes * sizeof(struct inspected_peer);
    ret_bytes[3] = config->queues * sizeof(struct lineage);
    ret_bytes[4] = config->clients * sizeof(struct inspected_member);
}

uint64_t inspector_block_bytes(const struct inspector_config *config)
{
    uint64_t bytes[TABLES], sum = OBJECTS_BYTES;
    tables_measure(config, bytes);
    for (uint32_t i = 0; i < TABLES; i++)
        sum += bytes[i] / UNIT_BYTES * UNIT_BYTES;
    return sum;
}

void inspector_init(struct inspector *inspector, const struct inspector_config *config)
{
    uint32_t *tables[TABLES] = {&inspector->node_table, &inspector->replica_table, &inspector->peer_table,
                                &inspector->lineage_table, &inspector->member_table};
    uint64_t bytes[TABLES];
    arena_init(&inspector->arena, sizeof *inspector, inspector_block_bytes(config));
    inspector->config = *config;
    tables_measure(config, bytes);
    for (uint32_t i = 0; i < TABLES; i++)
        *tables[i] = arena_reserve(&inspector->arena, (uint32_t)(bytes[i] / UNIT_BYTES + 1));
}

void inspector_add_member(struct inspector *inspector, uint32_t actor, const struct member_config *config,
                          uint16_t first, bool auto_ack)
{
    *member_of(inspector, actor) = (struct inspected_member){.session_ns = config->session_ns,
                                                             .poll_ns = config->poll_ns,
                                                             .first = first,
                                                             .further = config->further,
                                                             .auto_ack = auto_ack};
}

void map_put(const struct inspection *inspection, struct omap *map, uint64_t key, uint32_t value)
{
    inspection->inspector->full |= !omap_put(&inspection->inspector->arena, map, key, value);
}

void *object_find(const struct inspection *inspection, const struct omap *map, uint64_t key)
{
    uint32_t at = omap_get(&inspection->inspector->arena, map, key);
    return at == 0 ? NULL : arena_at(&inspection->inspector->arena, at);
}

void *object_next(const struct inspection *inspection, const struct omap *map, uint64_t *key)
{
    const struct arena *arena = &inspection->inspector->arena;
    uint32_t at;
    return omap_ceiling(arena, map, *key, key, &at) ? arena_at(arena, at) : NULL;
}

void *object_make(const struct inspection *inspection, struct omap *map, uint64_t key)
{
    struct arena *arena = &inspection->inspector->arena;
    uint32_t at = omap_get(arena, map, key);
    if (at == 0 && ((at = arena_take(arena, OBJECT_UNITS)) == 0 || !omap_put(arena, map, key, at))) {
        inspection->inspector->full = 1;
        return NULL;
    }
    return arena_at(arena, at);
}

void object_remove(const struct inspection *inspection, struct omap *map, uint64_t key)
{
    uint32_t at = omap_remove(&inspection->inspector->arena, map, key);
    if (at != 0)
        arena_give(&inspection->inspector->arena, at, OBJECT_UNITS);
}

void objects_clear(const struct inspection *inspection, struct omap *map)
{
    for (uint64_t key = 0; object_next(inspection, map, &key) != NULL;)
        object_remove(inspection, map, key);
}

void inspection_select(struct inspection *inspection, uint16_t queue)
{
    const struct inspector *inspector = inspection->inspector;
    CHECK(queue < inspector->config.queues);
    inspection->queue = queue;
    inspection->config = &inspection->step->broker->queue[queue];
    inspection->replica = (struct inspected_replica *)arena_table(&inspector->arena, inspector->replica_table) +
                          (size_t)inspection->actor * inspector->config.queues + queue;
}

/* ---- records and boots ---- */

static void record_inspect(struct inspection *inspection, const struct record *record, uint64_t end)
{
    inspection_select(inspection, record->queue);
    records_written(inspection, record, spot_of(end));
    if (record->kind == RECORD_VIEW || record->kind == RECORD_RAFT_VOTE)
        ballots_written(inspection, record, spot_of(end));
    else if (inspection->config->topic.role == TOPIC_GROUP)
        groups_written(inspection, record, spot_of(end));
}

/* `forgot`: its log is gone, too. */
static void node_forget(struct inspection *inspection, bool forgot)
{
    struct inspector *inspector = inspection->inspector;
    for (uint16_t queue = 0; queue < inspector->config.queues; queue++) {
        inspection_select(inspection, queue);
        if (inspection->config->topic.role == TOPIC_GROUP)
            groups_forget(inspection);
        omap_clear(&inspector->arena, &inspection->replica->places);
        omap_clear(&inspector->arena, &inspection->replica->unsafe);
        omap_clear(&inspector->arena, &inspection->replica->letters);
        *inspection->replica = (struct inspected_replica){.forgot = forgot};
        memset(peer_of(inspection, 0), 0, inspector->config.nodes * sizeof(struct inspected_peer));
    }
    leaders_forget(inspection);
    omap_clear(&inspector->arena, &inspection->node->needed);
    omap_clear(&inspector->arena, &inspection->node->blocked);
    *inspection->node = (struct inspected_node){0};
    inspector->amnesia |= (uint16_t)((uint32_t)forgot << inspection->actor);
}

static void node_boot(struct inspection *inspection)
{
    const struct broker_input *in = inspection->step->in;
    struct record record;
    bool empty = !record_read(in->disk, in->disk->start, &record);
    node_forget(inspection, empty && !(in->flags & INPUT_FIRST_BOOT));
    inspection->replays = true;
    for (uint64_t at = in->disk->start; at < in->disk->end && record_read(in->disk, at, &record);) {
        at += record.length;
        record_inspect(inspection, &record, at);
    }
    inspection->replays = false;
}

/* ---- frames and observations ---- */

static bool is_of_replication(const struct frame *frame)
{
    return frame->kind >= FRAME_JOIN && frame->kind <= FRAME_RAFT_TAKE_OVER;
}

static uint16_t slot_peer(const struct inspection *inspection, uint16_t slot)
{
    return (uint16_t)(slot / 2U - inspection->inspector->config.clients);
}

static bool is_of_client(const struct inspection *inspection, uint16_t slot)
{
    return slot / 2U < inspection->inspector->config.clients;
}

static void frame_received(struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    if (is_of_replication(frame)) {
        inspection_select(inspection, frame->queue);
        ballots_received(inspection, slot_peer(inspection, slot), frame);
        records_received(inspection, frame);
        leaders_received(inspection, slot_peer(inspection, slot), frame);
    } else if (frame->kind == FRAME_PUBLISH) {
        leaders_published(inspection, slot, frame);
    } else if (frame->kind >= FRAME_HEARTBEAT && frame->kind <= FRAME_LEAVE_GROUP) {
        inspection_select(inspection, frame->queue);
        groups_received(inspection, slot, frame);
    }
}

static void frame_sent(struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    if (is_of_replication(frame)) {
        inspection_select(inspection, frame->queue);
        ballots_sent(inspection, slot_peer(inspection, slot), frame);
        records_sent(inspection, slot_peer(inspection, slot), frame);
        leaders_sent(inspection, slot_peer(inspection, slot), frame);
    } else if (frame->kind == FRAME_CONFIRM) {
        leaders_confirmed(inspection, slot, frame);
    } else if (frame->kind >= FRAME_FETCHING && frame->kind <= FRAME_STORED && inspection->prompt) {
        inspection_select(inspection, frame->queue);
        inspection->subject = frame->kind == FRAME_FETCHED ? message_key(&frame->message) : 0;
        (inspection->config->topic.role == TOPIC_GROUP ? groups_sent : offsets_sent)(inspection, slot, frame);
    }
}

/* A queue without replication reports no role. */
static void node_serves(struct inspection *inspection)
{
    for (uint16_t queue = 0; queue < inspection->inspector->config.queues; queue++) {
        inspection_select(inspection, queue);
        inspection->replica->was_flushed = inspection->replica->flushed;
        inspection->replica->forgot |= inspection->replica->ballot.lost;
        inspection->replica->leads = !is_replicated(inspection);
        if (inspection->replica->leads && inspection->config->topic.role == TOPIC_GROUP)
            groups_role(inspection, true);
    }
}

static void observation_inspect(struct inspection *inspection, const struct observation *seen)
{
    if (seen->kind == OBSERVE_RECOVERY_DONE)
        node_serves(inspection);
    if (seen->kind == OBSERVE_QUEUE || seen->queue >= inspection->inspector->config.queues)
        return;
    inspection_select(inspection, seen->queue);
    uint64_t term = inspection->replica->term;
    if (seen->kind == OBSERVE_ROLE)
        ballots_role(inspection, seen);
    records_observed(inspection, seen);
    leaders_observed(inspection, seen);
    if (inspection->config->topic.role == TOPIC_PARTITION)
        offsets_observed(inspection, seen);
    else if (inspection->config->topic.role == TOPIC_GROUP && seen->kind == OBSERVE_ROLE)
        groups_role(inspection, inspection->replica->term != term);
    else if (seen->kind == OBSERVE_EXPELLED)
        groups_expelled(inspection, seen);
}

/* ---- the step ---- */

static void input_inspect(struct inspection *inspection, const struct broker_input *in)
{
    struct inspected_node *node = inspection->node;
    if (in->kind == INPUT_BOOT)
        node_boot(inspection);
    node->drains &= node->continues || node->blocked.count > 0;
    if (in->kind == INPUT_BLOCKED && is_of_client(inspection, in->connection)) {
        map_put(inspection, &node->blocked, in->connection, 1);
        node->drains = 1;
    } else if (in->kind == INPUT_WRITABLE || in->kind == INPUT_LOST || in->kind == INPUT_OPENED) {
        omap_remove(&inspection->inspector->arena, &node->blocked, in->connection);
    }
    inspection->behind = node->continues;
    inspection->prompt = !node->continues && !node->drains;
    node->continues &= in->kind != INPUT_CONTINUE;
    node->stops |= in->kind == INPUT_HAND_OVER;
    if (in->kind == INPUT_OPENED)
        leaders_slot_opened(inspection, in->connection);
    else if (in->kind == INPUT_FRAME)
        frame_received(inspection, in->connection, &in->frame);
}

static void node_step(struct inspection *inspection)
{
    const struct inspected_step *step = inspection->step;
    uint64_t end = step->end;
    input_inspect(inspection, step->in);
    for (const struct broker_output *output = step->outputs; output < step->outputs + step->count; output++) {
        inspection->subject = 0;
        if (output->kind == OUTPUT_OBSERVE) {
            observation_inspect(inspection, &output->u.observation);
        } else if (output->kind == OUTPUT_SEND) {
            frame_sent(inspection, output->connection, &output->u.frame);
        } else if (output->kind == OUTPUT_APPEND) {
            end += output->u.record.length;
            record_inspect(inspection, &output->u.record, end);
        } else if (output->kind == OUTPUT_TRIM) {
            records_trimmed(inspection, spot_of(output->position));
        } else if (output->kind == OUTPUT_TRUNCATE) {
            end = output->position;
            if (output->flags & OUTPUT_DAMAGED)
                node_forget(inspection, true);
        } else if (output->kind == OUTPUT_CONTINUE) {
            inspection->node->continues = 1;
        }
    }
    records_stepped(inspection);
}

bool inspector_step(struct inspector *inspector, const struct inspected_step *step, struct mismatch *ret_mismatch)
{
    struct inspection inspection = {
        .inspector = inspector, .step = step, .mismatch = ret_mismatch, .actor = (uint16_t)step->actor};
    ret_mismatch->kind = MISMATCH_NONE;
    if (inspector->full)
        return true;
    if (step->actor < inspector->config.nodes) {
        inspection.node = (struct inspected_node *)arena_table(&inspector->arena, inspector->node_table) + step->actor;
        node_step(&inspection);
    } else {
        readings_step(&inspection);
    }
    return ret_mismatch->kind == MISMATCH_NONE || inspector->full;
}
