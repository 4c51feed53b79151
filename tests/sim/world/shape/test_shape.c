/* The shape of a world: its actors, their configuration, and the memory of a large world. */
#include "tests/sim/world/worlds.h"

static int shape_setup(void **state)
{
    *state = small_world_new();
    return 0;
}

static int shape_teardown(void **state)
{
    small_world_free(*state);
    return 0;
}

static void actors_are_nodes_then_producers_then_consumers(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.node_count = 2;
    small->small.scenario.producer_count = 2;
    small->small.producers[0].count = 2;
    small_world_begin(small, SHAPE_RUN);
    static const char *const names[] = {"n1", "n2", "web.1", "web.2", "shop.1", "worker.1"};
    assert_int_equal(small->shape->actor_count, 6);
    for (uint32_t actor = 0; actor < 6; actor++) {
        assert_string_equal(small->shape->actors[actor].name, names[actor]);
        assert_int_equal(small->shape->actors[actor].is_node, actor < 2);
    }
    assert_int_equal(small->shape->actors[4].group, 1);
    assert_int_equal(small->shape->actors[3].member, 1);
}

static void what_the_scenario_says_reaches_clients_and_monitor(void **state)
{
    struct small_world *small = *state;
    small->small.consumers[0].prefetch = 7;
    small->small.consumers[0].ack_every = 5;
    small->small.consumers[0].dedupe_window = 9;
    small->small.consumers[0].auto_ack = true;
    small->small.producers[0].in_flight_max = 3;
    small->small.producers[0].mandatory = true;
    small->small.producers[0].queue = SCENARIO_UNROUTABLE;
    small_world_begin(small, SHAPE_RUN);
    const struct client_config *producer = &small->shape->client[0], *consumer = &small->shape->client[1];
    assert_int_equal(consumer->prefetch, 7);
    assert_int_equal(consumer->ack_every, 5);
    assert_int_equal(consumer->dedupe_window, 9);
    assert_int_equal(consumer->auto_ack, 1);
    assert_int_equal(small->shape->oracle_client[1].prefetch, 7);
    assert_int_equal(producer->in_flight_max, 3);
    assert_int_equal(producer->message_flags, MESSAGE_PERSISTENT | MESSAGE_MANDATORY);
    assert_true(producer->queue >= small->shape->broker[0].queues);
    assert_int_equal(small->shape->oracle_queue[0].consumers, 1);
}

static void a_consumer_tells_the_broker_only_what_the_dispatch_of_its_queue_uses(void **state)
{
    static const uint64_t hints[DISPATCH_POLICIES] = {[DISPATCH_WEIGHTED] = 7, [DISPATCH_CONSISTENT_HASH] = 2};
    struct small_world *small = *state;
    small->small.consumers[0].weight = 7;
    for (unsigned policy = 0; policy < DISPATCH_POLICIES; policy++) {
        small->small.queues[0].dispatch = (uint8_t)policy;
        struct world_shape *shape = shape_new(&small->small.scenario, SHAPE_RUN);
        assert_int_equal(shape->client[1].dispatch_hint, hints[policy]); /* actor 2, behind a node and a producer */
        shape_free(shape);
    }
    small_world_begin(small, SHAPE_RUN);
}

static void a_check_bounds_the_messages_of_each_producer(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.check.messages = 3;
    small->small.producers[0].messages = 0;
    small->small.scenario.producer_count = 2;
    small->small.producers[1].messages = 2;
    small_world_begin(small, SHAPE_CHECK);
    assert_int_equal(small->shape->client[0].messages_max, 3);
    assert_int_equal(small->shape->client[1].messages_max, 2);
}

static void a_check_tells_no_attempts_apart_and_arms_no_time_out_that_cannot_fire(void **state)
{
    struct small_world *small = *state;
    struct scenario_producer *scenario = &small->small.producers[0];
    scenario->retry_timeout_ns = scenario->deadline_ns = scenario->connect_timeout_ns = NS_PER_S;
    scenario->backoff_min_ns = 10;
    scenario->backoff_max_ns = 1000;
    for (uint32_t timeouts = 0; timeouts <= 1; timeouts++) {
        small->small.scenario.check.timeouts = timeouts;
        struct world_shape *shape = shape_new(&small->small.scenario, SHAPE_CHECK);
        const struct client_config *producer = &shape->client[0];
        int64_t expected_ns = timeouts > 0 ? NS_PER_S : 0;
        assert_int_equal(producer->backoff_max_ns, 10);
        assert_int_equal(producer->retry_timeout_ns, expected_ns);
        assert_int_equal(producer->deadline_ns, expected_ns);
        assert_int_equal(producer->connect_timeout_ns, expected_ns);
        shape_free(shape);
    }
}

static void a_check_without_messages_is_one_of_nodes_alone(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.check.messages = 0;
    small_world_begin(small, SHAPE_CHECK);
    assert_int_equal(small->shape->client_count, 0);
    assert_int_equal(small->shape->actor_count, small->shape->node_count);
    assert_int_equal(small->shape->client_connections, 0);
}

static void what_the_scenario_says_of_a_replicated_queue_reaches_every_node(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.node_count = 3;
    small->small.scenario.partition_handling = PARTITION_IGNORE;
    struct scenario_queue *scenario = &small->small.queues[0];
    scenario->replication = REPLICATION_PASSIVE;
    scenario->confirm_after = CONFIRM_AFTER_ALL;
    scenario->catch_up = true;
    scenario->replicas = 6;
    scenario->first = 2;
    scenario->ship_every_ns = 5;
    scenario->ship_delay_ns = 7;
    small_world_begin(small, SHAPE_CHECK);
    for (uint32_t node = 0; node < 3; node++) {
        const struct broker_config *config = &small->shape->broker[node];
        const struct queue_config *queue = &config->queue[0];
        assert_int_equal(config->node, node);
        assert_int_equal(config->nodes, 3);
        assert_int_equal(config->peer_slots, 4);
        assert_int_equal(config->connections, 10);
        assert_int_equal(config->partition_handling, PARTITION_IGNORE);
        assert_int_equal(config->operations_max, 8);
        assert_int_equal(queue->replication, REPLICATION_PASSIVE);
        assert_int_equal(queue->confirm_after, CONFIRM_AFTER_ALL);
        assert_int_equal(queue->catch_up, 1);
        assert_int_equal(queue->replicas, 6);
        assert_int_equal(queue->first, 2);
        assert_int_equal(queue->ship_every_ns, 5);
        assert_int_equal(queue->ship_delay_ns, 7);
    }
}

static void only_some_detectors_make_followers_wait_before_an_election(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.node_count = 3;
    struct scenario_queue *scenario = &small->small.queues[0];
    scenario->replication = REPLICATION_PASSIVE;
    scenario->replicas = 7;
    scenario->on_disconnect = variate_constant(3);
    scenario->on_suspect = (struct variate){.kind = VARIATE_UNIFORM, .a = 5, .b = 9};
    for (enum detector_kind kind = DETECTOR_HEARTBEAT; kind <= DETECTOR_MONITOR; kind++) {
        small->small.scenario.detector.kind = (uint8_t)kind;
        struct world_shape *shape = shape_new(&small->small.scenario, SHAPE_RUN);
        const struct queue_config *queue = &shape->broker[0].queue[0];
        assert_int_equal(queue->election_min_ns, 3);
        assert_int_equal(queue->election_max_ns, 3);
        assert_int_equal(queue->suspicion_min_ns, kind == DETECTOR_HEARTBEAT ? 3 : 5);
        assert_int_equal(queue->suspicion_max_ns, kind == DETECTOR_HEARTBEAT ? 3 : 9);
        shape_free(shape);
    }
}

static void a_follower_waits_for_the_rest_of_its_timeout_after_its_node_gave_up_the_leader(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.node_count = 3;
    small->small.scenario.queue_count = 2;
    small->small.queues[1] = small->small.queues[0];
    small->small.queues[0].timeout = (struct variate){.kind = VARIATE_UNIFORM, .a = 5, .b = 9};
    small->small.queues[1].timeout = variate_constant(3);
    small_world_begin(small, SHAPE_RUN);
    const struct queue_config *queue = small->shape->broker[0].queue;
    assert_int_equal(small->shape->silence_ns, 3);
    assert_int_equal(queue[0].suspicion_min_ns, 2);
    assert_int_equal(queue[0].suspicion_max_ns, 6);
    assert_int_equal(queue[1].suspicion_min_ns, 0);
    assert_int_equal(queue[1].suspicion_max_ns, 0);
}

static void a_timeout_adds_no_wait_to_a_check(void **state)
{
    struct small_world *small = *state;
    small->small.scenario.node_count = 3;
    small->small.queues[0].on_disconnect = variate_constant(4);
    small->small.queues[0].timeout = (struct variate){.kind = VARIATE_UNIFORM, .a = 5, .b = 9};
    small_world_begin(small, SHAPE_CHECK);
    const struct queue_config *queue = small->shape->broker[0].queue;
    assert_int_equal(queue->suspicion_min_ns, queue->election_min_ns);
    assert_int_equal(queue->suspicion_max_ns, queue->election_max_ns);
}

static void clients_without_a_named_node_are_spread_over_all(void **state)
{
    struct small_world *small = *state;
    small_scenario_cluster(&small->small, 3);
    small->small.producers[0].first_node = SCENARIO_ANY_NODE;
    small->small.producers[0].count = 4;
    small->small.scenario.check.clients = 4;
    small_world_begin(small, SHAPE_CHECK);
    for (uint32_t client = 0; client < 4; client++)
        assert_int_equal(small->shape->client[client].first_node, client % 3);
}

static void of_a_nodes_timers_elections_and_attempts_to_connect_are_time_outs(void **state)
{
    struct small_world *small = *state;
    small_world_begin(small, SHAPE_CHECK);
    for (uint32_t timer = 0; timer < TIMERS_MAX; timer++)
        assert_int_equal(shape_timer_is_timeout(small->shape, 0, timer),
                         timer == BROKER_TIMER_ELECTION || timer == BROKER_TIMER_ATTEMPT ||
                             (timer >= BROKER_TIMER_SUSPICION && timer <= BROKER_TIMER_WRITE_BACK &&
                              timer != BROKER_TIMER_ALARM));
}

static void every_slot_leads_to_its_connection_and_back(void **state)
{
    struct small_world *small = *state;
    small_scenario_cluster(&small->small, 4);
    small->small.consumers[0].count = 4;
    small_world_begin(small, SHAPE_CHECK);
    for (uint32_t connection = 0; connection < small->shape->connection_count; connection++)
        for (unsigned end = 0; end < 2; end++) {
            uint32_t actor = shape_actor_at(small->shape, connection, end);
            uint16_t slot = shape_slot_at(small->shape, connection, end);
            assert_true(slot < shape_slots(small->shape, actor));
            assert_int_equal(shape_end_of(small->shape, connection, actor), end);
            assert_int_equal(shape_connection_of(small->shape, actor, slot), connection);
        }
}

static void a_nodes_peer_slots_are_its_last_and_those_to_itself_lead_nowhere(void **state)
{
    struct small_world *small = *state;
    small_scenario_cluster(&small->small, 3);
    small_world_begin(small, SHAPE_CHECK);
    const struct world_shape *shape = small->shape;
    for (uint32_t node = 0; node < 3; node++)
        for (uint32_t peer = 0; peer < 3; peer++)
            for (uint32_t turn = 0; turn < 2; turn++) {
                uint32_t slot = shape->broker[node].peer_slots + 2 * peer + turn;
                uint32_t connection = shape_connection_of(shape, node, slot);
                assert_int_equal(connection, shape_connection_between(shape, node, peer, turn));
                if (node == peer)
                    assert_int_equal(connection, SHAPE_NO_CONNECTION);
                else
                    assert_int_equal(shape_end_of(shape, connection, node), node < peer);
            }
}

static void a_world_of_two_thousand_clients_starts_and_runs(void **state)
{
    struct small_world *small = *state;
    small->small.producers[0].count = 1000;
    small->small.consumers[0].count = 1000;
    small->small.producers[0].messages = 1;
    small_world_begin(small, SHAPE_RUN);
    happens(small, "boot n1");
    for (uint32_t actor = 1; actor < small->shape->actor_count; actor++) {
        struct action boot = {.kind = ACTION_BOOT, .actor = (uint16_t)actor};
        apply(small, &boot);
    }
    happens(small, "accept worker.1000 -> n1");
    happens(small, "established worker.1000 -> n1");
    assert_true(world_connection_open(small->world, shape_connection_of(small->shape, 2000, 0)));
}

static void the_largest_world_that_can_be_checked_has_a_fingerprint_with_everybody_connected(void **state)
{
    struct small_world *small = *state;
    small->small.producers[0].count = small->small.consumers[0].count = 31;
    small_world_begin(small, SHAPE_CHECK);
    assert_true(shape_can_be_checked(small->shape));
    happens(small, "boot n1");
    for (uint16_t actor = 1; actor < small->shape->actor_count; actor++) {
        apply(small, &(struct action){.kind = ACTION_BOOT, .actor = actor});
        uint32_t connection = shape_connection_of(small->shape, actor, 0);
        apply(small, &(struct action){.kind = ACTION_ACCEPT, .connection = connection});
        apply(small, &(struct action){.kind = ACTION_ESTABLISHED, .connection = connection});
        if (small->shape->actors[actor].kind == CLIENT_PRODUCER)
            apply(small, &(struct action){.kind = ACTION_TIMER, .actor = actor, .argument = TIMER_ARRIVAL});
        apply(small, &(struct action){.kind = ACTION_DELIVER, .connection = connection, .end = 1});
    }
    struct digest before = world_fingerprint(small->world);
    happens(small, "fsync n1");
    assert_false(digest_equal(before, world_fingerprint(small->world)));
}

static bool can_be_checked(uint32_t nodes, uint32_t queues, uint32_t clients)
{
    struct small_scenario small;
    struct scenario_queue many[QUEUES_MAX];
    small_scenario_init(&small);
    for (uint32_t i = 0; i < QUEUES_MAX; i++)
        many[i] = small.queues[0];
    small.scenario.queues = many;
    small.scenario.queue_count = queues;
    small.scenario.node_count = nodes;
    small.producers[0].count = clients - 1;
    struct world_shape *shape = shape_new(&small.scenario, SHAPE_CHECK);
    bool can = shape_can_be_checked(shape);
    shape_free(shape);
    return can;
}

static void a_world_with_more_counters_than_there_is_room_for_is_none_to_check(void **state)
{
    (void)state;
    assert_true(can_be_checked(1, 1, 62));
    assert_false(can_be_checked(1, 1, 63));
    assert_true(can_be_checked(1, 64, 31));
    assert_false(can_be_checked(1, 64, 32));
    assert_true(can_be_checked(9, 1, 62));
    assert_false(can_be_checked(9, 1, 63));
}

static uint64_t node_bytes_for(uint64_t messages)
{
    struct small_scenario small;
    small_scenario_init(&small);
    small.producers[0].messages = messages;
    struct world_shape *shape = shape_new(&small.scenario, SHAPE_RUN);
    uint64_t bytes = shape->actors[0].block_bytes;
    shape_free(shape);
    return bytes;
}

static void a_run_with_few_messages_has_small_nodes(void **state)
{
    (void)state;
    assert_true(node_bytes_for(10) < node_bytes_for(1000));
    assert_true(1000 * node_bytes_for(10) < node_bytes_for(0)); /* no limit */
}

#define TEST(behaviour) cmocka_unit_test_setup_teardown(behaviour, shape_setup, shape_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(actors_are_nodes_then_producers_then_consumers),
        TEST(what_the_scenario_says_reaches_clients_and_monitor),
        TEST(a_consumer_tells_the_broker_only_what_the_dispatch_of_its_queue_uses),
        TEST(a_check_bounds_the_messages_of_each_producer),
        TEST(a_check_tells_no_attempts_apart_and_arms_no_time_out_that_cannot_fire),
        TEST(a_check_without_messages_is_one_of_nodes_alone),
        TEST(what_the_scenario_says_of_a_replicated_queue_reaches_every_node),
        TEST(only_some_detectors_make_followers_wait_before_an_election),
        TEST(a_follower_waits_for_the_rest_of_its_timeout_after_its_node_gave_up_the_leader),
        TEST(a_timeout_adds_no_wait_to_a_check),
        TEST(clients_without_a_named_node_are_spread_over_all),
        TEST(of_a_nodes_timers_elections_and_attempts_to_connect_are_time_outs),
        TEST(every_slot_leads_to_its_connection_and_back),
        TEST(a_nodes_peer_slots_are_its_last_and_those_to_itself_lead_nowhere),
        TEST(a_world_of_two_thousand_clients_starts_and_runs),
        TEST(the_largest_world_that_can_be_checked_has_a_fingerprint_with_everybody_connected),
        TEST(a_world_with_more_counters_than_there_is_room_for_is_none_to_check),
        TEST(a_run_with_few_messages_has_small_nodes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
