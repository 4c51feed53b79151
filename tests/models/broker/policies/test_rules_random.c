/* Seeded mixtures of rules, requests and faults. Each request gets one answer, a channel keeps its prefetch, no
 * confirmed message vanishes without a reason, and nothing is left over. An argument gives the number of seeds. */
#include "models/base/digest.h"
#include "models/broker/policy_state.h"
#include "tests/models/broker/policy_cluster.h"

enum { CHANNELS = 2, MOVES = 400 };

struct played {
    unsigned asked[FRAME_KINDS]; /* requests without an answer */
    unsigned held;               /* messages of its consumers */
    unsigned prefetch;
    uint64_t tags[MOVES];
    bool counts[MOVES];
    unsigned tag_count;
    bool failed;
};

struct game {
    struct lab lab;
    uint64_t seed, draws;
    uint16_t consumers; /* those with a number that 4 divides acknowledge automatically */
    struct played channel[RULE_NODES][CLUSTER_CLIENTS][CHANNELS];
    bool confirmed[MOVES + 1], explained[MOVES + 1];
};

static uint8_t below(struct game *game, unsigned limit)
{
    return (uint8_t)(digest_u64(game->seed, game->draws++) % limit);
}

static struct queue_rules rules_draw(struct game *game)
{
    struct queue_rules rules = {.message_ttls = 1, .dead_letter_retry_ns = 3 * NS_PER_MS};
    if (below(game, 5) == 0)
        return (struct queue_rules){0};
    rules.has_ttl = below(game, 3) == 0;
    rules.ttl_ns = below(game, 8) * NS_PER_MS;
    rules.has_max_length = below(game, 2);
    rules.max_length = 1U + below(game, 6);
    rules.overflow = below(game, 3);
    rules.max_priority = below(game, 3);
    rules.fair_priorities = below(game, 4) == 0;
    rules.single_active = below(game, 3) == 0;
    rules.consumer_timeout_ns = below(game, 3) * (6 * NS_PER_MS);
    rules.timeout_redelivers = below(game, 2);
    rules.disconnected_timeout_ns = below(game, 2) * (4 * NS_PER_MS);
    return rules;
}

/* ---- what the clients see ---- */

static void observed(struct cluster *cluster, uint16_t node, const struct observation *seen)
{
    struct game *game = cluster->judge;
    bool leads = leadership_at(cluster->node[node].node, seen->queue)->stage >= LEAD_ACTIVE;
    if ((seen->kind == OBSERVE_SETTLED && leads) || seen->kind == OBSERVE_EXHAUSTED ||
        (seen->kind == OBSERVE_DROPPED && seen->reason != REMOVAL_PASSED_ON))
        game->explained[seen->message.sequence] = true;
}

static void delivered(struct played *channel, const struct frame *frame)
{
    bool counts = !(frame->flags & FRAME_FIRST);
    assert_int_equal(frame->message.body, host_message(WORK, frame->message.sequence).body);
    if ((counts && frame->consumer % 4 == 0) || channel->tag_count == MOVES)
        return;
    channel->counts[channel->tag_count] = counts;
    channel->tags[channel->tag_count++] = frame->tag;
    channel->held += counts;
    assert_true(!counts || channel->prefetch == 0 || channel->held <= channel->prefetch);
}

static void sent(struct cluster *cluster, uint16_t node, uint16_t slot, const struct frame *frame)
{
    struct game *game = cluster->judge;
    struct played *channel = &game->channel[node][slot][frame->channel];
    cluster->node[node].frame_count = 0;
    if (frame->kind == FRAME_DONE)
        assert_true(channel->asked[frame->hint]-- > 0);
    if (frame->kind == FRAME_DONE && frame->hint == FRAME_CLOSE)
        *channel = (struct played){0};
    if (frame->kind == FRAME_CONFIRM && !(frame->flags & FRAME_NEGATIVE))
        game->confirmed[frame->tag] = true;
    if (frame->kind == FRAME_DELIVER)
        delivered(channel, frame);
    channel->failed |= frame->kind == FRAME_CLOSE;
}

static void closed(struct cluster *cluster, uint16_t node, uint16_t slot)
{
    struct game *game = cluster->judge;
    memset(game->channel[node][slot], 0, sizeof game->channel[node][slot]);
}

/* ---- moves ---- */

static struct frame answer_draw(struct game *game, struct played *channel)
{
    static const uint8_t flags[] = {0, FRAME_NEGATIVE, REQUEUE};
    unsigned i = below(game, channel->tag_count);
    struct frame frame = {.kind = FRAME_ACK, .flags = flags[below(game, 3)], .tag = channel->tags[i]};
    channel->held -= channel->counts[i];
    channel->tags[i] = channel->tags[--channel->tag_count];
    channel->counts[i] = channel->counts[channel->tag_count];
    return frame;
}

static struct frame frame_draw(struct game *game, struct played *channel)
{
    static const uint8_t kinds[] = {FRAME_GET,    FRAME_GET, FRAME_COUNT, FRAME_PURGE,   FRAME_CANCEL,
                                    FRAME_CANCEL, FRAME_QOS, FRAME_CLOSE, FRAME_CONSUME, FRAME_CONSUME};
    struct frame frame = {.kind = channel->failed ? FRAME_CLOSE : kinds[below(game, sizeof kinds)]};
    if (!channel->failed && channel->tag_count > 0 && below(game, 2))
        return answer_draw(game, channel);
    if (!channel->failed && below(game, 2)) {
        frame = next_publish(&game->lab);
        frame.message.priority = below(game, 9);
        frame.hint = below(game, 4) == 0 ? below(game, 9) : 0;
        return frame;
    }
    frame.queue = below(game, 4) == 0;
    frame.count = below(game, 4);
    frame.consumer = (uint16_t)(game->consumers - below(game, 3));
    if (frame.kind == FRAME_CONSUME) {
        frame.consumer = ++game->consumers;
        frame.flags = frame.consumer % 4 == 0 ? FRAME_AUTO_ACK : 0;
        frame.tag = below(game, 2);
        return frame;
    }
    /* In other games, a lost leader or a deleted queue voids deliveries. */
    if (frame.kind == FRAME_QOS && game->lab.mode == QUORUM && game->lab.cluster->config.exchange_bytes == 0)
        channel->prefetch = frame.count;
    channel->asked[frame.kind]++;
    return frame;
}

static void client_moves(struct game *game, uint16_t node)
{
    uint16_t number = below(game, CHANNELS);
    struct played *channel = &game->channel[node][CONSUMER][number];
    if (!game->lab.cluster->node[node].client_open[CONSUMER] || channel->asked[FRAME_CLOSE] > 0)
        return;
    struct frame frame = frame_draw(game, channel);
    frame.channel = number;
    cluster_say(game->lab.cluster, node, CONSUMER, frame);
}

static void dead_is_replaced(struct game *game)
{
    for (uint16_t node = 0; node < RULE_NODES; node++)
        if (!game->lab.cluster->node[node].up || !game->lab.cluster->node[node].serves)
            return;
    is_replaced(&game->lab, DEAD);
    memset(game->explained, true, game->lab.published + 1);
}

static void move(struct game *game)
{
    struct cluster *cluster = game->lab.cluster;
    uint16_t node = below(game, RULE_NODES);
    unsigned kind = below(game, 150);
    if (kind == 0 && cluster->node[node].up) {
        cluster_crash_power(cluster, node, below(game, 4));
    } else if (kind == 1) {
        cluster_break(cluster, node, (uint16_t)((node + 1) % RULE_NODES));
    } else if (kind < 6) {
        all_recover(&game->lab);
    } else if (kind < 10) {
        cluster_ends_wait(cluster, node);
    } else if (kind < 22) {
        cluster->now_ns += NS_PER_MS;
        rule_timers_fire(cluster);
    } else if (kind < 25 && cluster->config.exchange_bytes > 0) {
        dead_is_replaced(game);
    } else {
        client_moves(game, node);
    }
    for (unsigned rounds = below(game, 12); rounds > 0; rounds--)
        cluster_run_node(cluster, below(game, RULE_NODES), true);
}

/* ---- the end ---- */

static void clients_leave(struct game *game)
{
    static const unsigned none[FRAME_KINDS];
    for (uint16_t node = 0; node < RULE_NODES; node++) {
        for (unsigned i = 0; i < CHANNELS; i++)
            if (!game->channel[node][CONSUMER][i].failed)
                assert_memory_equal(game->channel[node][CONSUMER][i].asked, none, sizeof none);
        cluster_step(game->lab.cluster, node, (struct broker_input){.kind = INPUT_LOST, .connection = CONSUMER});
    }
}

static void nothing_is_left(struct game *game)
{
    for (uint16_t queue = WORK; queue < game->lab.cluster->config.queues; queue++)
        says(&game->lab, OTHER,
             (struct frame){
                 .kind = FRAME_CONSUME, .flags = FRAME_AUTO_ACK, .queue = queue, .consumer = (uint16_t)(4 * queue)});
    ms_pass(&game->lab, 100);
    for (unsigned i = 0; i <= MOVES; i++)
        assert_true(!game->confirmed[i] || game->explained[i]);
    for (uint16_t self = 0; self < RULE_NODES; self++) {
        const struct node *node = game->lab.cluster->node[self].node;
        const struct broker *broker = broker_of(node);
        assert_int_equal(broker->buffered + broker->pending_confirms + broker->routed_copies + broker->alarms, 0);
        assert_int_equal(broker->subscriptions, self == game->lab.at ? 2 : 0);
        assert_int_equal(node->pool.memory_bytes | node->pool.disk_bytes, 0);
        assert_true(broker->rulebook_table == 0 || policy_state_of(node)->overdue == 0);
    }
}

static void game_play(struct game *game)
{
    struct broker_config config = lab_config(&game->lab, rules_draw(game));
    config.queue[DEAD].rules = rules_draw(game);
    config.queue[WORK].rules.dead_letters = below(game, 3);
    config.queue[WORK].rules.dead_letter_retry_ns = 3 * NS_PER_MS;
    config.queue[WORK].delivery_limit = below(game, 3);
    config.queue[WORK].dispatch = below(game, DISPATCH_POLICIES);
    config.queue[DEAD].unavailable = below(game, 3);
    config.alarms.memory_bytes = below(game, 3) == 0 ? 500 : 0;
    config.exchange_bytes = below(game, 3) == 0 ? 1024 : 0;
    config.sizes.step_work = below(game, 2) * 2U;
    config.sizes.operations = config.operations_max = below(game, 2) ? 16 : 64;
    struct cluster *cluster = lab_begin(&game->lab, config)->cluster;
    cluster->window = below(game, 2) * 4U;
    cluster->watch = (struct cluster_watch){
        .observed = observed, .sent = sent, .closed = closed, .stepped = game->seed % 8 == 0 ? lab_stepped : NULL};
    for (unsigned i = 0; i < MOVES; i++)
        move(game);
    all_recover(&game->lab);
    clients_leave(game);
    nothing_is_left(game);
}

struct series {
    uint64_t seed, end;
};

static void rules_and_requests_mix_with_faults(void **state)
{
    for (struct series *series = *state; series->seed < series->end; series->seed++) {
        struct game *game = calloc(1, sizeof *game);
        void *lab = &game->lab;
        game->seed = series->seed;
        game->lab.mode = (unsigned)(game->seed % 3);
        game_play(game);
        lab_end(&lab);
        free(game);
    }
}

int main(int argc, char **argv)
{
    struct series series = {.end = argc > 1 ? strtoull(argv[1], NULL, 10) : 120};
    const struct CMUnitTest tests[] = {cmocka_unit_test_prestate(rules_and_requests_mix_with_faults, &series)};
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    if (failed != 0)
        print_error("seed %llu\n", (unsigned long long)series.seed);
    return failed;
}
