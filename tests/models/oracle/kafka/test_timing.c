/* The times of retries, of the lag of followers, and of the sessions of brokers. */
#include "tests/models/oracle/rules_host.h"

enum { DEADLINE_MS = 1000, LAG_MS = 2000, SPARED_MS = 700 };
#define IN_TERM_1 (UINT64_C(1) << 32)

/* ---- retries ---- */

static struct oracle_host *producer_new(uint32_t attempts_max)
{
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_ONE_ANSWER));
    host->config.timing = TIMING_RETRIES;
    host->circumstances = (struct circumstances){
        .now_ns = NS_PER_S, .retries = true, .attempts_max = attempts_max, .deadline_ns = DEADLINE_MS * NS_PER_MS};
    host_open_session(host, 100);
    see_attempted(host, WEB, 1);
    return host;
}

static struct oracle_host *later(struct oracle_host *host, int64_t ms, enum observation_kind kind, uint64_t tag)
{
    time_passes(host, ms);
    host_observe(host, (struct observation){.kind = (uint8_t)kind,
                                            .flags = kind == OBSERVE_ANSWERED ? FRAME_NEGATIVE : 0,
                                            .actor = WEB,
                                            .tag = tag,
                                            .message = host_message(WEB, 1)});
    return host;
}

static struct oracle_host *refused(struct oracle_host *host, uint64_t attempt)
{
    see_answer(later(host, 0, OBSERVE_SENT, attempt), WEB, attempt, FRAME_NEGATIVE | FRAME_RETRIES);
    return host;
}

static void a_retriable_error_is_final_only_after_the_last_attempt(void **state)
{
    (void)state;
    end_broken(later(refused(producer_new(0), 1), 0, OBSERVE_ANSWERED, 1), PROPERTY_ONE_ANSWER, 1);
    end_broken(later(refused(producer_new(2), 1), 0, OBSERVE_ANSWERED, 1), PROPERTY_ONE_ANSWER, 1);
    end_held(later(refused(refused(producer_new(2), 1), 2), 0, OBSERVE_ANSWERED, 2), PROPERTY_ONE_ANSWER);
}

static void a_message_is_given_up_after_its_deadline_or_its_last_attempt(void **state)
{
    (void)state;
    end_held(later(refused(producer_new(0), 1), DEADLINE_MS, OBSERVE_ABANDONED, 0), PROPERTY_ONE_ANSWER);
    end_broken(later(refused(producer_new(0), 1), DEADLINE_MS - 1, OBSERVE_ABANDONED, 0), PROPERTY_ONE_ANSWER, 1);
    end_broken(later(refused(producer_new(2), 1), 1, OBSERVE_ABANDONED, 0), PROPERTY_ONE_ANSWER, 1);
    end_held(later(refused(refused(producer_new(2), 1), 2), 1, OBSERVE_ABANDONED, 0), PROPERTY_ONE_ANSWER);
}

static void a_message_is_not_repeated_after_its_deadline(void **state)
{
    (void)state;
    struct oracle_host *host = later(refused(producer_new(0), 1), DEADLINE_MS + 1, OBSERVE_SENT, 2);
    expect_no_breach(host); /* its timer may be late */
    end_broken(later(host, 1, OBSERVE_SENT, 3), PROPERTY_ONE_ANSWER, 1);
}

/* ---- in-sync sets: N1 leads, and has just appended an operation that N2 has acknowledged ---- */

static void see_host(struct oracle_host *host, enum wire_event event, uint64_t position, uint64_t tag)
{
    host_observe(host, (struct observation){.kind = OBSERVE_WIRE, .value = event, .position = position, .tag = tag});
}

static struct oracle_host *set_new(int64_t lag_ms)
{
    struct oracle_host *host = audit_prepare();
    host->config.timing = TIMING_SETS | TIMING_SESSIONS;
    host->queues[ORDERS].confirm_after = CONFIRM_AFTER_ALL;
    host->queues[ORDERS].fences = 1;
    host->queues[ORDERS].promised = properties_or(PROPERTIES_OF_TIMING, PROPERTIES(PROPERTY_LEADER_RETURNS));
    host->settings[ORDERS] = (struct queue_config){.lag_ns = lag_ms * NS_PER_MS, .session_ns = NS_PER_S};
    host->broker = (struct broker_config){.queues = QUEUES, .queue = host->settings};
    host->circumstances = (struct circumstances){.broker = &host->broker, .now_ns = 10 * NS_PER_S};
    audit_open(host);
    host_observe(host, (struct observation){.kind = OBSERVE_PLACED, .actor = N1, .tag = IN_TERM_1 | 1});
    see_host(host, WIRE_ACKNOWLEDGED, N2, IN_TERM_1 | 1);
    return host;
}

static struct oracle_host *lags(struct oracle_host *host, int64_t ms, unsigned node)
{
    time_passes(host, ms);
    host_observe(host, (struct observation){.kind = OBSERVE_LAGGING, .actor = N1, .value = 1U << node});
    return host;
}

/* Reviews each second, until one finds a breach. */
static struct oracle_host *reviewed(struct oracle_host *host, struct control control)
{
    for (unsigned i = 0; i < 20 && !properties_any(properties_and(host->verdict.breached, PROPERTIES_OF_TIMING)); i++) {
        time_passes(host, 1000);
        struct observation seen = {.kind = OBSERVE_WIRE, .value = WIRE_CONTROL};
        memcpy(&seen.message, &control, sizeof control);
        host_observe(host, seen);
        host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .flags = REVIEW_PARTIAL, .position = ALL});
    }
    return host;
}

/* The last observation has violated this property by this mismatch, or nothing of timing.h is broken. */
static void end_with(struct oracle_host *host, enum property property, enum mismatch_kind kind)
{
    assert_no_properties(properties_and(host->breached_before, PROPERTIES_OF_TIMING));
    assert_properties(properties_and(host->verdict.breached, property_covers(PROPERTY_DETECTION)),
                      kind == MISMATCH_NONE ? PROPERTIES_NONE : PROPERTIES(property));
    assert_int_equal(verdict_mismatch(&host->verdict, property, true).kind, kind);
    host_free(host);
}

static void a_follower_lags_only_after_the_time_out(void **state)
{
    (void)state;
    end_with(lags(set_new(LAG_MS), LAG_MS, N3), PROPERTY_LAG_TIMEOUT, MISMATCH_NONE);
    end_with(lags(set_new(LAG_MS), LAG_MS - 10, N3), PROPERTY_LAG_TIMEOUT, MISMATCH_LAGS_BRIEFLY);
    end_with(lags(set_new(LAG_MS), LAG_MS, N2), PROPERTY_LAG_TIMEOUT, MISMATCH_LAGS_BRIEFLY);
}

static void a_leader_that_reaches_the_controllers_removes_a_lagging_follower(void **state)
{
    (void)state;
    end_with(reviewed(set_new(LAG_MS), (struct control){.able = SET(N1, N2)}), PROPERTY_LAG_TIMEOUT,
             MISMATCH_LAGS_LONG);
    end_with(reviewed(set_new(LAG_MS), (struct control){.able = SET(N2, N3)}), PROPERTY_LAG_TIMEOUT, MISMATCH_NONE);
}

static struct oracle_host *after_fault(struct oracle_host *host, int64_t ms)
{
    int64_t now_ns = host->circumstances.now_ns;
    see_host(host, WIRE_FAULT, (uint64_t)now_ns, (uint64_t)(now_ns + SPARED_MS * NS_PER_MS));
    time_passes(host, ms);
    return host;
}

static struct oracle_host *without_n2(struct oracle_host *host)
{
    host_observe(host, (struct observation){.kind = OBSERVE_PROPOSED, .actor = N1, .tag = 1, .position = SET(N1, N3)});
    return host;
}

static struct oracle_host *contested(struct oracle_host *host)
{
    see_role(host, N2, ROLE_CANDIDATE, 2, ALL);
    return host;
}

static void a_broker_is_fenced_only_a_session_after_a_fault(void **state)
{
    (void)state;
    end_with(without_n2(set_new(LAG_MS)), PROPERTY_FENCING, MISMATCH_FENCED_IN_VAIN);
    end_with(without_n2(after_fault(set_new(LAG_MS), SPARED_MS - 1)), PROPERTY_FENCING, MISMATCH_FENCED_EARLY);
    end_with(without_n2(after_fault(set_new(LAG_MS), SPARED_MS)), PROPERTY_FENCING, MISMATCH_NONE);
    end_with(contested(after_fault(set_new(LAG_MS), SPARED_MS - 1)), PROPERTY_FENCING, MISMATCH_FENCED_EARLY);
    end_with(contested(after_fault(set_new(LAG_MS), SPARED_MS)), PROPERTY_FENCING, MISMATCH_NONE);
}

static void a_broker_that_no_controller_reaches_is_fenced(void **state)
{
    (void)state;
    const struct control follower = {.heard = SET(N1, N3), .lost = 1U << N2};
    end_with(reviewed(set_new(0), follower), PROPERTY_FENCING, MISMATCH_NOT_FENCED);
    end_with(reviewed(without_n2(set_new(0)), follower), PROPERTY_FENCING, MISMATCH_NONE);
    end_with(reviewed(set_new(0), (struct control){.heard = SET(N2, N3), .lost = 1U << N1}), PROPERTY_FENCING,
             MISMATCH_NOT_FENCED);
    end_with(reviewed(set_new(0), (struct control){.lost = 1U << N1}), PROPERTY_FENCING, MISMATCH_NONE);
}

static struct oracle_host *elected(struct oracle_host *host, uint16_t node, unsigned fenced)
{
    host->broker.gets_sessions = 1;
    see_host(host, WIRE_FENCED, fenced, 0);
    see_role(host, node, ROLE_ELECT, 2, ALL);
    return host;
}

static void an_election_passes_over_only_fenced_replicas(void **state)
{
    (void)state;
    end_with(elected(set_new(LAG_MS), N2, 1U << N1), PROPERTY_FENCING, MISMATCH_NONE);
    end_with(elected(set_new(LAG_MS), N3, 1U << N1), PROPERTY_FENCING, MISMATCH_PASSED_OVER);
    end_with(elected(set_new(LAG_MS), N3, SET(N1, N2)), PROPERTY_FENCING, MISMATCH_NONE);
}

static struct oracle_host *shipped(struct oracle_host *host, uint64_t index, bool acknowledged)
{
    host_observe(host, (struct observation){.kind = OBSERVE_PLACED, .actor = N1, .tag = IN_TERM_1 | index});
    see_host(host, WIRE_SHIPPED, N2, IN_TERM_1 | index);
    if (acknowledged)
        see_host(host, WIRE_ACKNOWLEDGED, N2, IN_TERM_1 | index);
    return host;
}

static void a_new_operation_waits_for_the_next_fetch(void **state)
{
    (void)state;
    end_with(shipped(shipped(shipped(set_new(LAG_MS), 2, true), 3, true), 4, false), PROPERTY_FETCHING, MISMATCH_NONE);
    end_with(shipped(shipped(shipped(set_new(LAG_MS), 2, true), 3, false), 4, false), PROPERTY_FETCHING,
             MISMATCH_NOT_FETCHED);
}

static struct oracle_host *healed(struct oracle_host *host, uint64_t cut_ms, bool retransmits)
{
    host_observe(
        host,
        (struct observation){
            .kind = OBSERVE_WIRE, .flags = retransmits, .actor = N2, .value = WIRE_HEALED, .tag = cut_ms * NS_PER_MS});
    return host;
}

static void a_cut_that_outlasts_a_fetch_holds_up_a_packet(void **state)
{
    (void)state;
    end_with(healed(set_new(LAG_MS), 500, false), PROPERTY_FETCHING, MISMATCH_NONE);
    end_with(healed(set_new(LAG_MS), 501, false), PROPERTY_FETCHING, MISMATCH_LINK_IDLE);
    end_with(healed(set_new(LAG_MS), 501, true), PROPERTY_FETCHING, MISMATCH_NONE);
}

static struct oracle_host *told(enum wire_event event, unsigned nodes, bool active)
{
    struct oracle_host *host = set_new(LAG_MS);
    host_observe(host, (struct observation){.kind = OBSERVE_WIRE, .flags = active, .value = event, .position = nodes});
    return host;
}

static void only_a_broker_without_controllers_is_killed_in_its_stop(void **state)
{
    (void)state;
    end_with(told(WIRE_STOP_FORCED, SET(N1, N2), false), PROPERTY_HAND_OVER, MISMATCH_STOP_FORCED);
    end_with(told(WIRE_STOP_FORCED, SET(N2, N3), false), PROPERTY_HAND_OVER, MISMATCH_NONE);
    end_with(told(WIRE_STOP_FORCED, 1U << N1, false), PROPERTY_HAND_OVER, MISMATCH_NONE);
}

static void a_controller_that_returns_to_a_majority_ends_the_failover(void **state)
{
    (void)state;
    end_with(told(WIRE_RETURNED, SET(N1, N2), false), PROPERTY_HAND_OVER, MISMATCH_NOT_RESIGNED);
    end_with(told(WIRE_RETURNED, SET(N1, N2), true), PROPERTY_HAND_OVER, MISMATCH_NONE);
    end_with(told(WIRE_RETURNED, 1U << N1, false), PROPERTY_HAND_OVER, MISMATCH_NONE);
}

/* ---- sockets and batches ---- */

static struct oracle_host *socket_full(int64_t ms, bool left)
{
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_SOCKET_TIMEOUT));
    host->config.timing = TIMING_RETRIES;
    host->circumstances = (struct circumstances){.now_ns = NS_PER_S};
    host_open_session(host, 100);
    see_attempted(host, WEB, 1);
    host->circumstances.socket_ns[0] = 2 * NS_PER_S;
    host->circumstances.socket_ns[1] = 3 * NS_PER_S;
    host_observe(later(host, 0, OBSERVE_SENT, 1),
                 (struct observation){.kind = OBSERVE_WIRE,
                                      .flags = left,
                                      .actor = WEB,
                                      .value = WIRE_SOCKET_FULL,
                                      .position = (uint64_t)(NS_PER_S + ms * NS_PER_MS)});
    return host;
}

static void a_producer_leaves_a_full_socket_after_its_time_out(void **state)
{
    (void)state;
    end_with(socket_full(1999, true), PROPERTY_SOCKET_TIMEOUT, MISMATCH_SOCKET_WAIT);
    end_with(socket_full(2000, true), PROPERTY_SOCKET_TIMEOUT, MISMATCH_NONE);
    end_with(socket_full(3000, false), PROPERTY_SOCKET_TIMEOUT, MISMATCH_NONE);
    end_with(socket_full(3001, false), PROPERTY_SOCKET_TIMEOUT, MISMATCH_SOCKET_WAIT);
}

/* `publishes` has the sequence of each one, after a '+' if it continues a batch. */
static enum mismatch_kind batches_sent(const char *publishes)
{
    struct oracle_host *host = producer_new(0);
    uint64_t attempts[3] = {0}, tag = 0;
    host->circumstances.keeps_batches = true;
    see_attempted(host, WEB, 2);
    for (const char *at = publishes; *at != 0; at++) {
        uint8_t flags = *at == '+' ? FRAME_BATCHED : 0;
        at += flags != 0;
        host_observe(host, (struct observation){.kind = OBSERVE_SENT,
                                                .flags = flags,
                                                .actor = WEB,
                                                .tag = ++tag,
                                                .value = ++attempts[*at - '0'],
                                                .message = host_message(WEB, (uint64_t)(*at - '0'))});
    }
    enum mismatch_kind kind = (enum mismatch_kind)verdict_mismatch(&host->verdict, PROPERTY_ONE_ANSWER, true).kind;
    host_free(host);
    return kind;
}

static void a_repeated_batch_gains_no_message(void **state)
{
    (void)state;
    assert_int_equal(batches_sent("1+21+2"), MISMATCH_NONE);
    assert_int_equal(batches_sent("1212"), MISMATCH_NONE);
    assert_int_equal(batches_sent("121+2"), MISMATCH_BATCH_CHANGED);
    assert_int_equal(batches_sent("11+2"), MISMATCH_BATCH_CHANGED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_retriable_error_is_final_only_after_the_last_attempt),
        cmocka_unit_test(a_message_is_given_up_after_its_deadline_or_its_last_attempt),
        cmocka_unit_test(a_message_is_not_repeated_after_its_deadline),
        cmocka_unit_test(a_follower_lags_only_after_the_time_out),
        cmocka_unit_test(a_leader_that_reaches_the_controllers_removes_a_lagging_follower),
        cmocka_unit_test(a_broker_is_fenced_only_a_session_after_a_fault),
        cmocka_unit_test(a_broker_that_no_controller_reaches_is_fenced),
        cmocka_unit_test(an_election_passes_over_only_fenced_replicas),
        cmocka_unit_test(a_new_operation_waits_for_the_next_fetch),
        cmocka_unit_test(a_cut_that_outlasts_a_fetch_holds_up_a_packet),
        cmocka_unit_test(only_a_broker_without_controllers_is_killed_in_its_stop),
        cmocka_unit_test(a_controller_that_returns_to_a_majority_ends_the_failover),
        cmocka_unit_test(a_producer_leaves_a_full_socket_after_its_time_out),
        cmocka_unit_test(a_repeated_batch_gains_no_message),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
