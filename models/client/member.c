/* The main loop of a simulated Kafka consumer, a member of a consumer group: it polls, processes records and commits
 * offsets (ClassicKafkaConsumer.java: poll; ConsumerCoordinator.java: poll, onJoinPrepare, onJoinComplete). The names
 * in brackets are those of Kafka 4.1.0.
 *
 * An automatic commit happens at a poll, or with `commits_by_timer` at any time, as in librdkafka. It covers only
 * processed records. With `auto_ack`, a record counts as processed when it is polled, as with enable.auto.offset.store
 * of librdkafka 2.0.2. */
#include <string.h>

#include "models/client/member_discovery.h"

#define WORK_OUTPUTS 3
#define TAIL_OUTPUTS 6 /* timers, and the request to continue */

uint64_t member_bytes(const struct member_config *config)
{
    uint64_t sets = (uint64_t)SHARE_SETS * bitset_words(config->partitions) * sizeof(uint64_t);
    uint64_t bytes = sizeof(struct member) + (config->partitions + UINT64_C(1)) * sizeof(struct share) + sets;
    if (config->surveys)
        bytes += sizeof(struct discovery) + (config->brokers + UINT64_C(1)) * sizeof(struct handle);
    return config->partitions == 0 ? 0 : (bytes + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
}

bool member_afford(struct step *step)
{
    bool affords = step->work > 0 && step->count + WORK_OUTPUTS + TAIL_OUTPUTS <= OUTPUTS_MAX;
    step->work = affords ? step->work - 1 : 0;
    return affords;
}

static struct observation *partition_observe(struct step *step, enum observation_kind kind, uint32_t partition)
{
    struct observation *seen = client_observe(step, NULL, kind);
    seen->queue = share_queue(step->client, partition);
    seen->connection = member_slot(member_of(step->client), share_at(step->client, partition)->node);
    return seen;
}

struct observation *member_observe(struct step *step, enum observation_kind kind, uint32_t partition)
{
    struct observation *seen = partition_observe(step, kind, partition);
    generation_encode(seen, member_of(step->client)->generation);
    return seen;
}

uint32_t record_partition(const struct client *client, const struct held *record)
{
    uint16_t queue = record->message.route;
    return queue == client->config.queue ? 0 : queue + 1U - member_config(client)->further;
}

struct observation *record_observe(struct step *step, enum observation_kind kind, const struct held *record)
{
    struct observation *seen = partition_observe(step, kind, record_partition(step->client, record));
    record_offset_encode(seen, record->tag);
    seen->message = record->message;
    return seen;
}

/* ---- polls ---- */

static void commit_and_wait(struct client *client)
{
    commits_begin(client);
    member_of(client)->syncs = 1;
}

static void poll_take(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    struct held_ref ref = held_take(client, &member->buffer);
    const struct held *record = held_at(client, ref);
    uint32_t partition = record_partition(client, record);
    struct share *share = share_at(client, partition);
    share_mark(client, SET_POLLED, partition, true);
    if (message_is_note(&record->message)) {
        seek_encode(member_observe(step, (enum observation_kind)OBSERVE_SOUGHT, partition),
                    (struct observed_seek){.cause = (enum seek_cause)record->message.priority,
                                           .offset = record->tag,
                                           .from_offset = share->polled.offset});
        share->polled = (struct bookmark){record->tag, record->delivered_ms};
        held_give(client, ref);
        return;
    }
    struct observation *seen = record_observe(step, OBSERVE_DELIVERED, record);
    poll_encode(seen, (struct observed_poll){.number_in_poll = member->taken++,
                                             .record_term = record->delivered_ms,
                                             .in_dedupe_window = dedupe_knows(client, &record->message)});
    share->polled = (struct bookmark){record->tag + 1, record->delivered_ms};
    share->buffered--;
    member->buffered--;
    if (2 * ++share->credit >= member_config(client)->window)
        share_mark(client, SET_FETCH, partition, true);
    held_put(client, &member->batch, ref);
}

/* False: this step can do no more. */
static bool poll_continue(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    const struct member_config *config = member_config(client);
    while (member->taken <= config->poll_records && member->buffer.first.at != 0) {
        if (!member_afford(step))
            return false;
        poll_take(step);
    }
    member->taken = 0;
    member->ready = member->buffer.first.at != 0;
    if (client->config.auto_ack && config->commits_manually)
        commit_and_wait(client);
    return true;
}

static void batch_pop(struct client *client)
{
    struct member *member = member_of(client);
    held_give(client, held_take(client, &member->batch));
    if (member->batch.first.at == 0 && member_config(client)->commits_manually)
        commit_and_wait(client);
}

static void record_begin(struct step *step)
{
    struct client *client = step->client;
    const struct held *record = held_at(client, member_of(client)->batch.first);
    if (dedupe_knows(client, &record->message)) {
        record_observe(step, (enum observation_kind)OBSERVE_IGNORED, record);
        client_transition(step, TRANSITION_RELEASE, &record->message);
        batch_pop(client);
        return;
    }
    client->serving = 1;
    task_begin(step);
}

void member_task_end(struct step *step, enum task_outcome outcome)
{
    struct client *client = step->client;
    client->serving = 0;
    if (outcome != TASK_DONE) {
        const struct held *record = held_at(client, member_of(client)->batch.first);
        record_observe(step, (enum observation_kind)OBSERVE_IGNORED, record)->flags =
            outcome == TASK_FAILED ? FRAME_NEGATIVE : 0;
    }
    batch_pop(client);
}

/* ---- partitions come and go ---- */

/* The members of a new group begin at offset 0 in its first generation. A failover restarts all members. */
static bool may_lack_commit(const struct client *client)
{
    const struct member_config *config = member_config(client);
    bool has_restarted = member_of(client)->id != member_id(client->config.actor, 0);
    return (config->is_new && member_of(client)->generation > 1) || (config->is_mirrored && has_restarted);
}

static void share_change(struct step *step, uint32_t partition)
{
    struct client *client = step->client;
    struct share *share = share_at(client, partition);
    share_mark(client, SET_CHANGES, partition, false);
    share->owned = share->granted;
    if (share->owned) {
        seek_encode(member_observe(step, (enum observation_kind)OBSERVE_SOUGHT, partition),
                    (struct observed_seek){.cause = SEEK_AS_ASKED, .offset = share->polled.offset});
        share->fetched = share->polled;
        share->committed = share->polled.offset;
        if (member_config(client)->begins_at_end)
            share->resets = share->polled.offset == 0 && may_lack_commit(client);
        share_ask(client, partition);
        return;
    }
    member_observe(step, (enum observation_kind)OBSERVE_RELEASED, partition);
    member_of(client)->revoked = 1;
    commit_forget(client, partition);
    share_stop(client, partition);
}

static void buffer_clear_revoked(struct client *client)
{
    struct member *member = member_of(client);
    struct held_list kept = {0};
    while (member->buffer.first.at != 0) {
        struct held_ref ref = held_take(client, &member->buffer);
        if (share_at(client, record_partition(client, held_at(client, ref)))->owned) {
            held_put(client, &kept, ref);
            continue;
        }
        member->buffered -= !message_is_note(&held_at(client, ref)->message);
        held_give(client, ref);
    }
    member->buffer = kept;
    member->ready = kept.first.at != 0;
    member->revoked = 0;
}

static bool gives_partitions_up(const struct client *client)
{
    for (uint32_t partition = 0; partition < member_config(client)->partitions; partition++)
        if (share_at(client, partition)->owned && !share_at(client, partition)->granted)
            return true;
    return false;
}

static void changes_begin(struct client *client, bool loses_all)
{
    for (uint32_t partition = 0; partition < member_config(client)->partitions; partition++) {
        struct share *share = share_at(client, partition);
        share->granted &= !loses_all;
        share_mark(client, SET_CHANGES, partition, share->owned != share->granted);
    }
}

/* An automatic commit precedes each rebalance. False: the application waits for it. */
static bool commits_flush(struct client *client)
{
    struct member *member = member_of(client);
    member->flushed = !member->flushed && !member_config(client)->commits_manually;
    if (member->flushed)
        commit_and_wait(client);
    return !member->flushed;
}

static void assignment_take(struct client *client)
{
    struct member *member = member_of(client);
    bool revokes = gives_partitions_up(client);
    if (revokes && !commits_flush(client))
        return;
    member->assigned = 0;
    changes_begin(client, false);
    if (revokes)
        member->phase = MEMBER_MUST_JOIN;
}

static void join_prepare(struct client *client)
{
    struct member *member = member_of(client);
    if (!commits_flush(client))
        return;
    if (!member_config(client)->cooperative)
        changes_begin(client, true);
    member->phase = MEMBER_CLAIMS;
    member->claimed = 0;
}

/* Without a clock, two ids take turns. The old one needs a closed connection then, to fall silent. */
static void id_renew(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    bool timed = member_config(client)->timed;
    member->id = timed ? member_id(client->config.actor, step->in->now_ns) : member->id ^ 1;
    if (!timed && (member->open >> coordinator_of(client)->node & 1))
        member_disconnect(step, coordinator_of(client)->node);
}

/* False: the commits of a session that it has ended are still open. They need its old id. */
static bool loss_take(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    if (member->commits > 0)
        return false;
    if (member->expired != 0)
        id_renew(step);
    member->expired = member->lost = 0;
    changes_begin(client, true);
    return true;
}

/* ---- the application ---- */

/* False: it has nothing to do, or this step can do no more. */
static bool between_polls(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    uint32_t changing = share_first(client, SET_CHANGES);
    if (changing != BITSET_NONE) {
        if (!member_afford(step))
            return false;
        share_change(step, changing);
    } else if (member->revoked) {
        buffer_clear_revoked(client);
    } else if (member->lost) {
        return loss_take(step);
    } else if (member->assigned) {
        assignment_take(client);
    } else if (member->phase == MEMBER_MUST_JOIN) {
        join_prepare(client);
    } else if (member->commit_due) {
        member->commit_due = 0;
        commits_begin(client);
    } else if (member->ready) {
        member->taken = 1;
        member->polled_ns = step->in->now_ns;
    } else {
        return false;
    }
    return true;
}

/* A member that stops leaves the rest of its poll to its successor (KafkaConsumer.java: close). */
static void stop_continue(struct client *client)
{
    struct member *member = member_of(client);
    if (member->stops == STOP_ASKED) {
        member->stops = STOP_COMMITS;
        commits_begin(client);
    }
    if (member->stops == STOP_COMMITS && member->commits == 0) {
        member->stops = STOP_LEAVES;
        group_leave(client);
    }
}

bool member_stays(const struct client *client)
{
    return member_of(client)->stops != STOP_LEAVES || member_of(client)->leave_due;
}

static void application_run(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    while (!client->serving && (member->taken == 0 || poll_continue(step))) {
        member->syncs &= member->commits > 0;
        if (member->stops != STOP_NONE && (member->batch.first.at == 0 || !client->config.auto_ack)) {
            stop_continue(client);
            return;
        }
        if (member->syncs)
            return;
        if (member->batch.first.at == 0 ? !between_polls(step) : !member_afford(step))
            return;
        if (member->batch.first.at != 0)
            record_begin(step);
    }
}

/* ---- timers ---- */

void member_arm(struct step *step, uint32_t timer, int64_t ns, bool begins)
{
    client_arm(step, timer, 0, ns);
    step->outputs[step->count - 1].u.arm.min_ns = begins ? 1 : ns;
}

static void session_watch(struct step *step)
{
    struct client *client = step->client;
    bool ends = group_has_session(client) && coordinator_of(client)->state != SHARE_SERVED;
    if (ends && !member_of(client)->session_armed)
        client_arm(step, TIMER_SESSION, OUTPUT_TIMEOUT, member_config(client)->session_ns);
    else if (!ends && member_of(client)->session_armed)
        client_cancel(step, TIMER_SESSION);
    member_of(client)->session_armed = ends;
}

/* In a run, the poll timer stays armed across polls, and the commit timer runs all the time. A check arms them only
 * while they can have an effect. */
static void timers_arm(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    const struct member_config *config = member_config(client);
    bool at_work = client->serving && member->generation != 0 && config->watches_polls;
    if (at_work && !member->poll_armed)
        client_arm(step, TIMER_POLL, OUTPUT_TIMEOUT, member->polled_ns + config->poll_ns - step->in->now_ns);
    else if (!at_work && member->poll_armed && !config->timed)
        client_cancel(step, TIMER_POLL);
    member->poll_armed = at_work || (member->poll_armed && config->timed);
    if (member->commit_armed || member->commit_due || config->commits_manually ||
        (!config->timed && share_first(client, SET_POLLED) == BITSET_NONE))
        return;
    member->commit_armed = 1;
    member_arm(step, TIMER_COMMIT, config->commit_ns, config->timed && !config->is_new && step->in->now_ns == 0);
}

static void timer_fired(struct step *step)
{
    struct client *client = step->client;
    struct member *member = member_of(client);
    const struct member_config *config = member_config(client);
    switch (step->in->timer) {
    case TIMER_SERVICE:
        task_worked(step);
        break;
    case TIMER_TASK:
        task_continue(step);
        break;
    case TIMER_RECHECK:
        task_recheck(step);
        break;
    case TIMER_POLL:
        member->poll_armed = 0;
        if (client->serving && member->generation != 0 &&
            (!config->timed || step->in->now_ns - member->polled_ns >= config->poll_ns)) {
            member_observe(step, (enum observation_kind)OBSERVE_OVERDUE, coordinator_index(client));
            group_leave(client);
        }
        break;
    case TIMER_COMMIT:
        member->commit_armed = 0;
        member->commit_due = !config->commits_by_timer;
        if (config->commits_by_timer && config->surveys && discovery_of(client)->search != SEARCH_DONE)
            discovery_of(client)->deferred = 1;
        else if (config->commits_by_timer)
            commits_begin(client);
        break;
    case TIMER_TICK:
        discovery_tick(step);
        break;
    case TIMER_SESSION:
        member->session_armed = 0;
        group_abandon(step);
        break;
    case TIMER_HEARTBEAT:
        group_heartbeat(step);
        break;
    default:
        links_input(step);
        break;
    }
}

/* ---- the step ---- */

static void member_boot(struct step *step)
{
    struct client *client = step->client;
    const struct member_config *config = member_config(client);
    member_of(client)->id = member_id(client->config.actor, step->in->now_ns);
    member_of(client)->phase = MEMBER_MUST_JOIN;
    for (uint32_t partition = 0; partition < config->partitions; partition++)
        share_at(client, partition)->node = (uint8_t)((config->first_leader + partition) % config->brokers);
    coordinator_of(client)->node = config->first_coordinator;
    if (config->surveys)
        discovery_boot(step);
    else
        share_ask(client, config->partitions);
}

void member_step(struct step *step)
{
    struct client *client = step->client;
    bool surveys = member_config(client)->surveys;
    if (surveys)
        discovery_wake(step);
    if (step->in->kind == INPUT_FRAME)
        links_receive(step, &step->in->frame);
    else if (step->in->kind == INPUT_TIMER)
        timer_fired(step);
    else if (step->in->kind == INPUT_BOOT)
        member_boot(step);
    else if (step->in->kind == INPUT_HAND_OVER)
        member_of(client)->stops = STOP_ASKED;
    else if (step->in->kind == INPUT_CONTINUE)
        client->continues = 0;
    else
        links_input(step);
    application_run(step);
    if (surveys)
        discovery_pump(step);
    group_send(step);
    links_pump(step);
    timers_arm(step);
    if (member_config(client)->abandons)
        session_watch(step);
    if (step->work == 0 && !client->continues) {
        client_output(step, OUTPUT_CONTINUE);
        client->continues = 1;
    }
}

/* ---- equal states ---- */

static void records_copy(const struct client *client, const struct held_list *list, struct client *ret_client,
                         struct held_list *ret_list)
{
    *ret_list = (struct held_list){0};
    for (struct held_ref ref = list->first; ref.at != 0; ref = held_at(client, ref)->after) {
        struct held *copy = held_at(ret_client, held_append(ret_client, ret_list));
        *copy = *held_at(client, ref);
        copy->after.at = 0;
    }
}

void member_canonical(const struct client *client, struct client *ret_client)
{
    memcpy(member_of(ret_client), member_of(client), member_bytes(member_config(client)));
    records_copy(client, &member_of(client)->batch, ret_client, &member_of(ret_client)->batch);
    records_copy(client, &member_of(client)->buffer, ret_client, &member_of(ret_client)->buffer);
}
