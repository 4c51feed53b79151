/* The answers to publishes while no node serves a queue: `unavailable`. */
#include "cluster_host.h"

/* Node 0 has the only copy of the queue, unless it is replicated. */
static struct cluster *cluster_that_answers(enum unavailable unavailable, enum replication replication)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_ALL);
    config.queue[0].replication = (uint8_t)replication;
    config.queue[0].unavailable = (uint8_t)unavailable;
    return cluster_new(config);
}

static struct frame answer_of(struct cluster *cluster, uint16_t self)
{
    cluster_open(cluster, self, 2);
    cluster_publish(cluster, self, 2, 1);
    struct frame answer = cluster_take(cluster, self, 2);
    if (cluster->node[self].client_open[2])
        cluster_step(cluster, self, (struct broker_input){.kind = INPUT_LOST, .connection = 2});
    cluster->node[self].client_open[2] = false;
    return answer;
}

static void expect_answer(struct cluster *cluster, uint16_t self, enum unavailable unavailable)
{
    struct frame answer = answer_of(cluster, self);
    assert_int_equal(answer.kind, unavailable == UNAVAILABLE_BUFFER ? FRAME_NOT_LEADER : FRAME_CONFIRM);
    assert_int_equal(answer.flags, unavailable == UNAVAILABLE_REJECT ? FRAME_NEGATIVE : 0);
    assert_int_equal(answer.tag, 1);
    assert_int_equal(cluster->node[self].held[1], 0);
}

static void other_nodes_answer_for_a_queue_whose_node_is_down(void **state)
{
    (void)state;
    for (enum unavailable answer = UNAVAILABLE_BUFFER; answer <= UNAVAILABLE_DROP; answer++) {
        struct cluster *cluster = cluster_that_answers(answer, REPLICATION_NONE);
        assert_int_equal(answer_of(cluster, 1).kind, FRAME_NOT_LEADER);
        cluster_crash(cluster, 0);
        cluster_run(cluster);
        expect_answer(cluster, 1, answer);
        cluster_boot(cluster, 0, false);
        cluster_reconnect(cluster);
        assert_int_equal(answer_of(cluster, 1).hint, 1);
        cluster_free(cluster);
    }
}

static void a_node_without_a_leader_answers_for_the_queue(void **state)
{
    (void)state;
    for (enum unavailable answer = UNAVAILABLE_BUFFER; answer <= UNAVAILABLE_DROP; answer++) {
        struct cluster *cluster = cluster_that_answers(answer, REPLICATION_PASSIVE);
        cluster_crash(cluster, 0);
        cluster_crash(cluster, 1);
        cluster_run(cluster);
        expect_answer(cluster, 2, answer);
        cluster_boot(cluster, 0, false);
        cluster_reconnect(cluster);
        assert_true(answer_of(cluster, 0).kind == FRAME_NOT_LEADER || answer_of(cluster, 2).kind == FRAME_NOT_LEADER);
        cluster_free(cluster);
    }
}

static void a_node_that_never_met_another_does_not_consider_it_down(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_ALL);
    config.queue[0].replication = REPLICATION_NONE;
    config.queue[0].unavailable = UNAVAILABLE_DROP;
    struct cluster *cluster = cluster_bare(config);
    cluster_boot(cluster, 1, true);
    cluster_run(cluster);
    expect_answer(cluster, 1, UNAVAILABLE_BUFFER);
    cluster_free(cluster);
}

/* The message is for queues 0 and 1, on nodes 0 and 1. */
static void a_dropped_message_still_enters_the_other_queues(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_ALL);
    config.queues = 2;
    config.routes = 1;
    config.route = &(struct route_config){.count = 2};
    config.queue_number = (const uint16_t[]){0, 1};
    config.queue[0].replication = REPLICATION_NONE;
    config.queue[0].unavailable = UNAVAILABLE_DROP;
    config.queue[1] = (struct queue_config){.durable = 1, .first = 1};
    struct cluster *cluster = cluster_new(config);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_open(cluster, 1, 0);
    cluster_say(cluster, 1, 0, (struct frame){.kind = FRAME_PUBLISH, .tag = 1, .message = host_message(2, 1)});
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 1, 0, 1);
    assert_int_equal(broker_queue_view(cluster->node[1].node, 1).ready, 1);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(other_nodes_answer_for_a_queue_whose_node_is_down),
        cmocka_unit_test(a_node_without_a_leader_answers_for_the_queue),
        cmocka_unit_test(a_node_that_never_met_another_does_not_consider_it_down),
        cmocka_unit_test(a_dropped_message_still_enters_the_other_queues),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
