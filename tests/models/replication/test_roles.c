/* The roles of a passive replica: which changes are allowed, and which state survives them. */
#include "models/base/host.h"
#include "models/replication/passive.h"
#include "tests/models/broker/cluster_host.h"

static const enum broker_role roles[] = {ROLE_NONE,      ROLE_SEEKING, ROLE_FOLLOWER,
                                         ROLE_CANDIDATE, ROLE_ELECT,   ROLE_LEADER};
#define ROLES (sizeof roles / sizeof *roles)
#define NODE 1

static int cluster_set_up(void **state)
{
    *state = cluster_with_messages(cluster_config(3, 3, CONFIRM_AFTER_ALL), 0);
    return 0;
}

static int cluster_tear_down(void **state)
{
    cluster_free(*state);
    return 0;
}

/* Gives the replica a role with an empty state. */
static struct replica *replica_with(struct cluster *cluster, enum broker_role role)
{
    struct replica *replica = replica_at(cluster->node[NODE].node, 0);
    replica->role = (uint8_t)role;
    memset(&replica->as, 0, sizeof replica->as);
    return replica;
}

struct change {
    struct cluster *cluster;
    enum broker_role to;
};

static void change_role(void *context)
{
    const struct change *change = context;
    uint16_t touched[OUTPUTS_MAX];
    struct step step = {.node = change->cluster->node[NODE].node,
                        .out.list = change->cluster->outputs,
                        .room = OUTPUTS_MAX,
                        .touched = touched};
    role_change(&step, 0, change->to);
}

static bool can_become(struct cluster *cluster, enum broker_role to)
{
    struct host_failure failure;
    return host_try(change_role, &(struct change){cluster, to}, &failure);
}

static bool state_is_empty(const struct replica *replica)
{
    static const uint8_t zeros[sizeof replica->as];
    return memcmp((const uint8_t *)&replica->as, zeros, sizeof zeros) == 0;
}

static void only_the_transitions_of_the_protocol_pass(void **state)
{
    static const char *const allowed[ROLES] = {
        /* to: none, seeking, follower, candidate, elect, leader */
        "xx....", /* from none */
        "..xxxx", /* seeking */
        ".x....", /* follower */
        ".x..x.", /* candidate */
        ".x...x", /* elect */
        ".x....", /* leader */
    };
    for (size_t from = 0; from < ROLES; from++) {
        char found[ROLES + 1] = "";
        for (size_t to = 0; to < ROLES; to++) {
            replica_with(*state, roles[from]);
            found[to] = can_become(*state, roles[to]) ? 'x' : '.';
        }
        assert_string_equal(found, allowed[from]);
    }
}

static void a_change_to_another_state_leaves_no_bytes_behind(void **state)
{
    static const enum broker_role changes[][2] = {{ROLE_CANDIDATE, ROLE_SEEKING},
                                                  {ROLE_CANDIDATE, ROLE_ELECT},
                                                  {ROLE_ELECT, ROLE_SEEKING},
                                                  {ROLE_LEADER, ROLE_SEEKING}};
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        struct replica *replica = replica_with(*state, changes[i][0]);
        memset(&replica->as, 1, sizeof replica->as);
        assert_true(can_become(*state, changes[i][1]));
        assert_true(state_is_empty(replica));
    }
    struct replica *replica = replica_with(*state, ROLE_SEEKING);
    as_follower(replica)->acked = 7;
    assert_true(can_become(*state, ROLE_CANDIDATE));
    assert_true(state_is_empty(replica));
}

static void roles_that_share_a_state_keep_it(void **state)
{
    struct replica *replica = replica_with(*state, ROLE_FOLLOWER);
    as_follower(replica)->acked = 7;
    assert_true(can_become(*state, ROLE_SEEKING));
    assert_int_equal(as_follower(replica)->acked, 7);
    as_leader(replica_with(*state, ROLE_ELECT))->recorded = 5;
    assert_true(can_become(*state, ROLE_LEADER));
    assert_int_equal(as_leader(replica)->recorded, 5);
}

static void a_follower_with_a_leader_or_open_work_cannot_become_a_candidate(void **state)
{
    as_follower(replica_with(*state, ROLE_SEEKING))->has_leader = 1;
    assert_false(can_become(*state, ROLE_CANDIDATE));
    as_follower(replica_with(*state, ROLE_SEEKING))->repair.phase = REPAIR_REWINDS;
    assert_false(can_become(*state, ROLE_CANDIDATE));
    as_follower(replica_with(*state, ROLE_SEEKING))->deferred.term = 2;
    assert_false(can_become(*state, ROLE_CANDIDATE));
    replica_with(*state, ROLE_SEEKING)->disk_lost = 1;
    assert_false(can_become(*state, ROLE_CANDIDATE));
}

static void use_follower(void *replica)
{
    as_follower(replica);
}

static void use_candidate(void *replica)
{
    as_candidate(replica);
}

static void use_leader(void *replica)
{
    as_leader(replica);
}

static void each_role_reaches_only_its_own_state(void **state)
{
    static const char owners[ROLES + 1] = "fffcll";
    struct host_failure failure;
    for (size_t i = 0; i < ROLES; i++) {
        struct replica *replica = replica_with(*state, roles[i]);
        assert_int_equal(host_try(use_follower, replica, &failure), owners[i] == 'f');
        assert_int_equal(host_try(use_candidate, replica, &failure), owners[i] == 'c');
        assert_int_equal(host_try(use_leader, replica, &failure), owners[i] == 'l');
    }
}

#define ROLE_TEST(test) cmocka_unit_test_setup_teardown(test, cluster_set_up, cluster_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        ROLE_TEST(only_the_transitions_of_the_protocol_pass),
        ROLE_TEST(a_change_to_another_state_leaves_no_bytes_behind),
        ROLE_TEST(roles_that_share_a_state_keep_it),
        ROLE_TEST(a_follower_with_a_leader_or_open_work_cannot_become_a_candidate),
        ROLE_TEST(each_role_reaches_only_its_own_state),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
