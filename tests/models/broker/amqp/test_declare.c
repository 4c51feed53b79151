/* Queues, exchanges and bindings come and go in a cluster of three running nodes. */
#include "models/base/draw.h"
#include "models/broker/broker_block.h"
#include "models/broker/routing/exchange.h"
#include "tests/models/broker/cluster_host.h"

enum { NODES = 3, QUEUES = 48, EVENTS = 7, PUBLISHER = 0, CONSUMER = 1 };
enum { SINGLE, PASSIVE, QUORUM, MODES }; /* the mode of a queue is its number modulo MODES */
enum { ORDER = WORD_FIRST, REFUND };

/* All running nodes must give the same answer. */
static uint64_t tell(struct cluster *cluster, struct declaration declaration)
{
    struct broker_config config = cluster->config;
    uint64_t answer = UINT64_MAX;
    declaration.config = &config;
    for (config.node = 0; config.node < (uint16_t)NODES; config.node++) {
        if (!cluster->node[config.node].up)
            continue;
        cluster_step(cluster, config.node, (struct broker_input){.kind = INPUT_DECLARE, .declaration = &declaration});
        const struct observation *seen = &cluster->outputs[0].u.observation;
        assert_int_equal(seen->kind, OBSERVE_DECLARED);
        assert_true(answer == UINT64_MAX || answer == seen->value);
        answer = seen->value;
    }
    return answer;
}

static uint64_t exchange_declare(struct cluster *cluster, uint32_t number, enum exchange_type type)
{
    return tell(cluster,
                (struct declaration){
                    .kind = DECLARE_EXCHANGE, .address.exchange = number, .type = type, .other = EXCHANGE_NONE});
}

static uint64_t binding_set(struct cluster *cluster, uint32_t word, uint16_t queue, bool bound)
{
    return tell(cluster,
                (struct declaration){
                    .kind = DECLARE_BINDING, .deletes = !bound, .address = {EVENTS, 1, &word}, .queue = queue});
}

/* Its first leader is node 0, and it is bound to ORDER. */
static void queue_add(struct cluster *cluster, uint16_t queue)
{
    bool single = queue % MODES == SINGLE;
    cluster->config.queue[queue] = (struct queue_config){
        .durable = 1,
        .replication = single ? REPLICATION_NONE : REPLICATION_PASSIVE,
        .confirm_after = queue % MODES == QUORUM ? CONFIRM_AFTER_MAJORITY : CONFIRM_AFTER_ALL,
        .catch_up = 1,
        .replicas = single ? 1 : 7,
        .forwards = 1,
    };
    assert_int_equal(tell(cluster, (struct declaration){.kind = DECLARE_QUEUE, .queue = queue}), DECLARED);
    assert_int_equal(binding_set(cluster, ORDER, queue, true), DECLARED);
}

static void queue_delete(struct cluster *cluster, uint16_t queue)
{
    cluster->config.queue[queue].undeclared = 1;
    assert_int_equal(tell(cluster, (struct declaration){.kind = DECLARE_QUEUE, .deletes = true, .queue = queue}),
                     DECLARED);
}

static void publish(struct cluster *cluster, uint16_t node, uint32_t word, uint64_t sequence)
{
    struct broker_input in = {
        .kind = INPUT_FRAME,
        .flags = INPUT_ADDRESSED,
        .connection = PUBLISHER,
        .frame = {.kind = FRAME_PUBLISH, .tag = sequence, .message = host_message(0, sequence)},
        .address = &(struct address){EVENTS, 1, &word},
    };
    cluster_step(cluster, node, in);
}

static void publish_confirmed(struct cluster *cluster, uint32_t word, uint64_t sequence)
{
    publish(cluster, 1, word, sequence);
    cluster_run(cluster);
    struct frame frame = cluster_take(cluster, 1, PUBLISHER);
    assert_int_equal(frame.kind, FRAME_CONFIRM);
    assert_int_equal(frame.tag, sequence);
    assert_false(frame.flags & FRAME_NEGATIVE);
}

static uint64_t ready(const struct cluster *cluster, uint16_t node, uint16_t queue)
{
    return broker_queue_view(cluster->node[node].node, queue).ready;
}

static struct cluster *cluster_without_queues(void)
{
    struct broker_config config = cluster_config(NODES, NODES, CONFIRM_AFTER_ALL);
    config.queues = QUEUES;
    config.queue = host_queues(QUEUES);
    config.forwards = 1;
    config.exchange_bytes = 8192;
    for (uint32_t queue = 0; queue < QUEUES; queue++)
        config.queue[queue].undeclared = 1;
    struct cluster *cluster = cluster_new(config);
    assert_int_equal(exchange_declare(cluster, EVENTS, EXCHANGE_TOPIC), DECLARED);
    for (uint32_t i = 0; i < 2 * NODES; i++)
        cluster_open(cluster, (uint16_t)(i / 2), (uint16_t)(i % 2));
    return cluster;
}

static int setup(void **state)
{
    *state = cluster_without_queues();
    return 0;
}

static int teardown(void **state)
{
    cluster_free(*state);
    return 0;
}

static void queues_add(struct cluster *cluster)
{
    queue_add(cluster, SINGLE);
    queue_add(cluster, PASSIVE);
    queue_add(cluster, QUORUM);
}

static void a_message_enters_the_queues_that_are_bound_at_that_time(void **state)
{
    publish_confirmed(*state, ORDER, 1);
    queues_add(*state);
    publish_confirmed(*state, ORDER, 2);
    binding_set(*state, ORDER, SINGLE, false);
    publish_confirmed(*state, ORDER, 3);
    binding_set(*state, WORD_ANY, QUORUM, true);
    publish_confirmed(*state, REFUND, 4);
    assert_int_equal(ready(*state, 0, SINGLE), 1);
    assert_int_equal(ready(*state, 2, PASSIVE), 2);
    assert_int_equal(ready(*state, 2, QUORUM), 3);
}

static void a_repeated_declaration_keeps_the_messages(void **state)
{
    queue_add(*state, QUORUM);
    publish_confirmed(*state, ORDER, 1);
    queue_add(*state, QUORUM);
    publish_confirmed(*state, ORDER, 2);
    assert_int_equal(ready(*state, 0, QUORUM), 2);
}

static void a_message_follows_a_binding_between_exchanges(void **state)
{
    struct declaration between = {
        .kind = DECLARE_EXCHANGE_BINDING, .address = {EVENTS, 1, &(uint32_t){REFUND}}, .other = 1};
    queue_add(*state, QUORUM);
    exchange_declare(*state, 1, EXCHANGE_FANOUT);
    tell(*state, (struct declaration){.kind = DECLARE_BINDING, .address.exchange = 1, .queue = QUORUM});
    tell(*state, between);
    publish_confirmed(*state, REFUND, 1);
    between.deletes = true;
    tell(*state, between);
    publish_confirmed(*state, REFUND, 2);
    assert_int_equal(ready(*state, 0, QUORUM), 1);
}

static void a_refused_declaration_names_its_reason(void **state)
{
    assert_int_equal(binding_set(*state, ORDER, SINGLE, true), DECLARED_UNKNOWN);
    assert_int_equal(binding_set(*state, ORDER, UINT16_MAX, false), DECLARED);
    assert_int_equal(exchange_declare(*state, EVENTS, EXCHANGE_DIRECT), DECLARED_DIFFERS);
    assert_int_equal(tell(*state, (struct declaration){.kind = DECLARE_QUEUE, .queue = QUEUES}), DECLARED_FULL);
    queue_add(*state, SINGLE);
    for (uint32_t word = REFUND; binding_set(*state, word, SINGLE, true) != DECLARED_FULL; word++)
        assert_true(word < 100);
    publish_confirmed(*state, ORDER, 1);
    queue_delete(*state, SINGLE);
    queue_add(*state, PASSIVE);
    assert_int_equal(binding_set(*state, WORD_ANY, PASSIVE, true), DECLARED);
}

static void a_publish_to_a_deleted_exchange_closes_the_connection(void **state)
{
    struct cluster *cluster = *state;
    tell(cluster, (struct declaration){.kind = DECLARE_EXCHANGE, .deletes = true, .address.exchange = EVENTS});
    publish(cluster, 1, ORDER, 1);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 1, PUBLISHER);
    assert_false(cluster->node[1].client_open[PUBLISHER]);
}

static void a_deleted_queue_cancels_its_consumers_and_answers_its_publishes(void **state)
{
    struct cluster *cluster = *state;
    for (uint32_t i = 0; i < 2 * MODES; i++) {
        uint16_t queue = (uint16_t)i, node = i < MODES ? 0 : 2;
        queue_add(cluster, queue);
        cluster_say(cluster, node, CONSUMER, (struct frame){.kind = FRAME_CONSUME, .queue = queue, .count = 1});
        publish_confirmed(cluster, ORDER, 2 * i + 1);
        struct frame delivery = cluster_take(cluster, node, CONSUMER);
        assert_int_equal(delivery.kind, FRAME_DELIVER);
        publish(cluster, 1, ORDER, 2 * i + 2);
        cluster_run_but(cluster, false);
        queue_delete(cluster, queue);
        cluster_say(cluster, node, CONSUMER, (struct frame){.kind = FRAME_ACK, .tag = delivery.tag});
        cluster_run(cluster);
        cluster_expect_confirm(cluster, 1, PUBLISHER, 2 * i + 2);
        assert_int_equal(cluster_take(cluster, node, CONSUMER).kind, FRAME_CANCEL);
        assert_true(cluster->node[node].client_open[CONSUMER]);
    }
}

static void a_restart_recovers_the_declared_queues_and_not_the_deleted_ones(void **state)
{
    struct cluster *cluster = *state;
    for (uint32_t queue = 0; queue < 2 * MODES; queue++)
        queue_add(cluster, (uint16_t)queue);
    publish_confirmed(cluster, ORDER, 1);
    for (uint32_t queue = 0; queue < MODES; queue++)
        queue_delete(cluster, (uint16_t)queue);
    cluster_crash_power(cluster, 0, 0);
    cluster_boot(cluster, 0, false);
    cluster_run(cluster);
    for (uint32_t queue = 0; queue < 2 * MODES; queue++)
        assert_int_equal(ready(cluster, 0, (uint16_t)queue), queue >= MODES);
}

static void a_node_that_was_down_catches_up_with_new_queues(void **state)
{
    struct cluster *cluster = *state;
    cluster_crash(cluster, 2);
    cluster_run(cluster);
    queues_add(cluster);
    cluster_run(cluster);
    cluster_ends_wait(cluster, 0); /* a passive leader waits once for a replica that it has never met */
    publish_confirmed(cluster, ORDER, 1);
    cluster_boot(cluster, 2, false);
    cluster_run(cluster);
    cluster_reconnect(cluster);
    assert_int_equal(ready(cluster, 2, PASSIVE), 1);
    assert_int_equal(ready(cluster, 2, QUORUM), 1);
}

static void a_canonical_node_does_not_show_earlier_exchanges(void **state)
{
    struct cluster *cluster = *state;
    struct node *before = host_reserve(cluster->block_bytes), *after = host_reserve(cluster->block_bytes);
    broker_canonical(cluster->node[0].node, NULL, 0, before, cluster->block_bytes);
    exchange_declare(cluster, 1, EXCHANGE_DIRECT);
    tell(cluster, (struct declaration){.kind = DECLARE_EXCHANGE, .deletes = true, .address.exchange = 1});
    broker_canonical(cluster->node[0].node, NULL, 0, after, cluster->block_bytes);
    assert_memory_equal(before, after, cluster->block_bytes);
    host_release(before, cluster->block_bytes);
    host_release(after, cluster->block_bytes);
}

struct churn {
    uint64_t expected[QUEUES]; /* messages since the declaration */
    uint64_t sequence;
    uint16_t declared;
};

/* Only queues with odd numbers get consumers. */
static void churn_step(struct cluster *cluster, struct churn *churn, uint64_t bits)
{
    uint16_t node = (uint16_t)(bits % NODES), queue = (uint16_t)((bits >> 8) % (churn->declared + 1U) % QUEUES);
    uint64_t percent = (bits >> 32) % 100;
    if (percent < 3 && churn->declared < QUEUES) {
        queue = churn->declared++;
        queue_add(cluster, queue);
        if (queue % 2 == 1)
            cluster_say(cluster, node, CONSUMER,
                        (struct frame){.kind = FRAME_CONSUME, .queue = queue, .consumer = queue, .count = 2});
    } else if (percent < 8) {
        queue_delete(cluster, queue);
    } else if (percent < 16) {
        publish(cluster, node, ORDER, ++churn->sequence);
        for (uint32_t i = 0; i < churn->declared; i++)
            churn->expected[i]++;
    } else {
        cluster_run_node(cluster, node, percent < 50);
        struct frame frame = cluster_take(cluster, node, CONSUMER);
        if (frame.kind == FRAME_DELIVER)
            cluster_say(cluster, node, CONSUMER, (struct frame){.kind = FRAME_ACK, .tag = frame.tag});
    }
}

static void queues_come_and_go_at_any_moment_and_leave_no_message_behind(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct cluster *cluster = cluster_without_queues();
        struct churn churn = {0};
        for (uint64_t i = 0; i < 600; i++)
            churn_step(cluster, &churn, draw_keyed(seed, DRAW_PICK, 0, i));
        cluster_run(cluster);
        for (uint16_t queue = 0; queue < churn.declared; queue++) {
            if (queue % 2 == 0 && !cluster->config.queue[queue].undeclared)
                assert_int_equal(ready(cluster, 0, queue), churn.expected[queue]);
            queue_delete(cluster, queue);
        }
        cluster_run(cluster);
        for (uint32_t node = 0; node < NODES; node++) {
            const struct broker *broker = broker_of(cluster->node[node].node);
            assert_true(cluster->node[node].client_open[PUBLISHER] && cluster->node[node].client_open[CONSUMER]);
            assert_int_equal(broker->node.pool.messages, 0);
            assert_int_equal(
                broker->pending_confirms + broker->routed_copies + broker->buffered + broker->subscriptions, 0);
        }
        cluster_free(cluster);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_message_enters_the_queues_that_are_bound_at_that_time),
        TEST(a_repeated_declaration_keeps_the_messages),
        TEST(a_message_follows_a_binding_between_exchanges),
        TEST(a_refused_declaration_names_its_reason),
        TEST(a_publish_to_a_deleted_exchange_closes_the_connection),
        TEST(a_deleted_queue_cancels_its_consumers_and_answers_its_publishes),
        TEST(a_restart_recovers_the_declared_queues_and_not_the_deleted_ones),
        TEST(a_node_that_was_down_catches_up_with_new_queues),
        TEST(a_canonical_node_does_not_show_earlier_exchanges),
        TEST(queues_come_and_go_at_any_moment_and_leave_no_message_behind),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
