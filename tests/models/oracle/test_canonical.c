/* Canonical forms: equal monitors must have equal bytes, or a check would visit a state twice. Random histories,
 * lawful and not, and the differences that must disappear. */
#include "cluster.h"
#include "models/base/draw.h"
#include "tests/support/same_block.h"

#define SEEDS 60
#define STEPS 400
#define MESSAGES 200

struct canonical_bench {
    struct oracle_host *host;
    struct stream stream;
    struct oracle *stepped, *left, *right; /* spare blocks */
    struct anchor anchors[ANCHORS_MAX];
    int count;
    uint64_t log_end[NODES], attempted, published[2], delivered[3], epoch; /* by producer, by consumer */
};

static struct canonical_bench *bench_new(uint64_t seed)
{
    struct canonical_bench *bench = calloc(1, sizeof *bench);
    bench->host = seed % 3 == 1   ? cluster_prepare(CONFIRM_AFTER_ALL)
                  : seed % 6 == 2 ? cluster_prepare(CONFIRM_AFTER_MAJORITY)
                                  : host_prepare(PROPERTIES_NONE);
    bench->host->config.promised = seed % 4 == 0 ? PROPERTIES_ALL : PROPERTIES_NONE;
    bench->host->config.tracks_log = seed % 7 != 0;
    host_client(bench->host, HELPER)->auto_ack = seed % 2 == 0;
    host_client(bench->host, WORKER)->once = 1;
    host_client(bench->host, WEB)->confirms = seed % 3 != 0;
    bench->host->queues[ORDERS].consumers = seed % 5 < 2 ? 1 : 2; /* with one, requeued messages must come first */
    host_open_session(bench->host, MESSAGES);
    struct oracle **spares[] = {&bench->stepped, &bench->left, &bench->right};
    for (unsigned i = 0; i < 3; i++)
        *spares[i] = host_reserve(bench->host->block_bytes);
    stream_seed(&bench->stream, seed, DRAW_PICK, 0);
    return bench;
}

static void bench_free(struct canonical_bench *bench)
{
    struct oracle *spares[] = {bench->stepped, bench->left, bench->right};
    for (unsigned i = 0; i < 3; i++)
        host_release(spares[i], bench->host->block_bytes);
    host_free(bench->host);
    free(bench);
}

/* ---- random observations ---- */

static uint64_t below(struct canonical_bench *bench, uint64_t n)
{
    return draw_below(stream_next(&bench->stream), n);
}

/* One of the latest numbers up to `last`, or sometimes one that was not used yet. */
static uint64_t recent(struct canonical_bench *bench, uint64_t last)
{
    uint64_t back = below(bench, 12);
    return back < last ? last - back : last + 1;
}

/* The end of another record, or the position at which a crash truncates the log. */
static uint64_t draw_position(struct canonical_bench *bench, const struct observation *seen)
{
    uint64_t *end = &bench->log_end[seen->actor];
    if (seen->kind == OBSERVE_CRASHED) /* seldom the whole log */
        return *end -= below(bench, 8) == 0 ? *end : 32 * below(bench, 6) % (*end + 1);
    if (seen->kind == OBSERVE_SYNCED)
        return *end - 32 * below(bench, 6) % (*end + 1);
    if (seen->kind == OBSERVE_RECOVERED || seen->kind == OBSERVE_RECOVERY_DONE)
        return *end;
    return below(bench, 4) == 0 ? 0 : (*end += seen->kind == OBSERVE_APPENDED ? 64 : 32);
}

static void draw_node(struct canonical_bench *bench, struct observation *seen)
{
    static const uint8_t kinds[] = {OBSERVE_APPENDED, OBSERVE_APPENDED,  OBSERVE_APPENDED,  OBSERVE_SETTLED,
                                    OBSERVE_DROPPED,  OBSERVE_DISCARDED, OBSERVE_CRASHED,   OBSERVE_STARTED,
                                    OBSERVE_SYNCED,   OBSERVE_RECOVERED, OBSERVE_RECOVERED, OBSERVE_RECOVERY_DONE};
    seen->kind = kinds[below(bench, sizeof kinds)];
    seen->actor = (uint16_t)below(bench, NODES);
    seen->message = host_message(WEB + (uint32_t)below(bench, 2), recent(bench, bench->attempted));
    if (seen->kind != OBSERVE_STARTED)
        seen->position = draw_position(bench, seen);
    if (seen->kind == OBSERVE_RECOVERY_DONE)
        seen->value = below(bench, 8) == 0 ? REFUSE_CORRUPT : REFUSE_NOTHING;
}

static void draw_role(struct canonical_bench *bench, struct observation *seen)
{
    static const uint8_t roles[] = {ROLE_SEEKING, ROLE_BACKUP, ROLE_ELECT, ROLE_PRIMARY, ROLE_PRIMARY};
    seen->kind = below(bench, 4) == 0 ? OBSERVE_PROPOSED : OBSERVE_ROLE;
    seen->actor = (uint16_t)below(bench, NODES);
    seen->value = seen->kind == OBSERVE_ROLE ? roles[below(bench, sizeof roles)] : 0;
    seen->tag = bench->epoch += below(bench, 2);
    seen->position = 1u << seen->actor | below(bench, 1u << NODES);
}

/* The digest is that of one of two logs. */
static void draw_log(struct canonical_bench *bench, struct observation *seen)
{
    seen->kind = below(bench, 3) == 0 ? OBSERVE_APPLIED : OBSERVE_LOGGED;
    seen->actor = (uint16_t)below(bench, NODES);
    seen->value = below(bench, 8);
    seen->tag = 1 + below(bench, 3);
    seen->position = 1 + 2 * seen->value + (below(bench, 16) == 0);
}

static void draw_dispatched(struct canonical_bench *bench, struct observation *seen)
{
    *seen = (struct observation){.kind = OBSERVE_DISPATCHED,
                                 .actor = N1,
                                 .connection = (uint16_t)(2 * (HELPER - NODES) + below(bench, 2)),
                                 .tag = ++bench->delivered[HELPER - WORKER],
                                 .message = host_message(WEB, recent(bench, bench->attempted))};
}

static void draw_host(struct canonical_bench *bench, struct observation *seen)
{
    static const uint8_t kinds[] = {OBSERVE_QUIET, OBSERVE_REVIEW, OBSERVE_REVIEW, OBSERVE_LOG};
    seen->kind = kinds[below(bench, sizeof kinds)];
    seen->value = seen->kind == OBSERVE_LOG ? below(bench, 4096) : below(bench, 2);
    if (seen->kind == OBSERVE_REVIEW)
        seen->position = below(bench, 1u << NODES);
}

static void draw_producer(struct canonical_bench *bench, struct observation *seen)
{
    static const uint8_t kinds[] = {OBSERVE_ATTEMPTED, OBSERVE_ATTEMPTED, OBSERVE_SENT, OBSERVE_SENT,    OBSERVE_ANSWER,
                                    OBSERVE_ANSWERED,  OBSERVE_OPENED,    OBSERVE_LOST, OBSERVE_RETURNED};
    unsigned producer = (unsigned)below(bench, 2);
    seen->kind = kinds[below(bench, sizeof kinds)];
    seen->actor = (uint16_t)(WEB + producer);
    seen->flags = below(bench, 4) == 0 ? FRAME_MULTIPLE : below(bench, 4) == 0 ? FRAME_NEGATIVE : 0;
    if (seen->kind == OBSERVE_ATTEMPTED)
        bench->attempted++;
    if (seen->kind == OBSERVE_SENT)
        seen->tag = ++bench->published[producer];
    if (seen->kind == OBSERVE_ANSWER)
        seen->tag = recent(bench, bench->published[producer]);
    if (seen->kind == OBSERVE_LOST && below(bench, 3) == 0)
        bench->published[producer] = 0;
    seen->message =
        host_message(seen->actor, seen->kind == OBSERVE_ATTEMPTED ? bench->attempted : recent(bench, bench->attempted));
    if (producer == 1 && below(bench, 2) == 0) { /* no queue takes it */
        seen->message.route = QUEUES;
        seen->message.flags = MESSAGE_MANDATORY;
    }
}

static void draw_consumer(struct canonical_bench *bench, struct observation *seen)
{
    static const uint8_t kinds[] = {OBSERVE_DELIVERED, OBSERVE_DELIVERED, OBSERVE_COMPLETED, OBSERVE_ACKED,
                                    OBSERVE_ACKED,     OBSERVE_OPENED,    OBSERVE_LOST};
    unsigned consumer = (unsigned)below(bench, 3);
    seen->kind = kinds[below(bench, sizeof kinds)];
    seen->actor = (uint16_t)(WORKER + consumer);
    seen->connection = (uint16_t)below(bench, 2);
    bool dispatched = host_client(bench->host, seen->actor)->auto_ack;
    if (seen->kind == OBSERVE_DELIVERED)
        seen->tag = dispatched ? recent(bench, bench->delivered[consumer]) : ++bench->delivered[consumer];
    if (seen->kind == OBSERVE_ACKED) {
        seen->tag = recent(bench, bench->delivered[consumer]);
        seen->flags = below(bench, 4) == 0 ? FRAME_NEGATIVE | FRAME_REQUEUE : 0;
        seen->flags |= below(bench, 4) == 0 ? FRAME_MULTIPLE : 0;
    }
    seen->message = host_message(WEB + (uint32_t)below(bench, 2), recent(bench, bench->attempted));
    seen->message.route = below(bench, 8) == 0;
}

static struct observation bench_draw(struct canonical_bench *bench)
{
    struct observation seen = {0};
    uint64_t chance = below(bench, 32);
    if (chance < 2)
        draw_host(bench, &seen);
    else if (chance < 14 && chance % 2 == 0 && bench->host->config.groups != 0)
        draw_log(bench, &seen);
    else if (chance < 4 && bench->host->queues[ORDERS].replication == REPLICATION_PASSIVE)
        draw_role(bench, &seen);
    else if (chance < 7 && host_client(bench->host, HELPER)->auto_ack)
        draw_dispatched(bench, &seen);
    else if (chance < 16)
        draw_node(bench, &seen);
    else if (chance < 24)
        draw_producer(bench, &seen);
    else
        draw_consumer(bench, &seen);
    return seen;
}

/* ---- canonical forms ---- */

static void canonical_of(struct canonical_bench *bench, const struct oracle *oracle, struct oracle *ret_oracle)
{
    block_clear(ret_oracle);
    bench->count = oracle_anchors(oracle, bench->anchors);
    oracle_canonical(oracle, bench->anchors, bench->count, ret_oracle, bench->host->block_bytes);
}

/* The number that the canonical form subtracts from values of this space. The value of the observation counts too,
 * because in a world another part also has it. */
static uint64_t anchored_below(struct canonical_bench *bench, enum anchor_space space, uint16_t actor, uint64_t value)
{
    for (int i = 0; i < bench->count && value != 0; i++) {
        struct anchor *anchor = &bench->anchors[i];
        if (anchor->space != space || anchor->actor != actor)
            continue;
        anchor->lowest = value < anchor->lowest ? value : anchor->lowest;
        return anchor->lowest - 1;
    }
    return 0;
}

/* Writes the canonical form of the monitor, and returns the observation relative to its anchors. */
static struct observation canonical_with(struct canonical_bench *bench, struct observation seen,
                                         struct oracle *ret_oracle)
{
    bench->count = oracle_anchors(bench->host->oracle, bench->anchors);
    bool publish = seen.kind == OBSERVE_SENT || seen.kind == OBSERVE_ANSWER;
    bool view = seen.kind == OBSERVE_ROLE || seen.kind == OBSERVE_PROPOSED || seen.kind == OBSERVE_LOGGED ||
                seen.kind == OBSERVE_APPLIED; /* epochs, sets of nodes and digests are absolute */
    uint16_t client = seen.kind == OBSERVE_DISPATCHED ? HELPER : seen.actor;
    if (!view && seen.kind != OBSERVE_REVIEW)
        seen.position -= anchored_below(bench, ANCHOR_LOG, seen.actor, seen.position);
    if (!view)
        seen.tag -= anchored_below(bench, publish ? ANCHOR_PUBLISH_TAG : ANCHOR_DELIVERY_TAG, client, seen.tag);
    block_clear(ret_oracle);
    oracle_canonical(bench->host->oracle, bench->anchors, bench->count, ret_oracle, bench->host->block_bytes);
    return seen;
}

static void the_canonical_form_of_a_canonical_form_is_itself(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct canonical_bench *bench = bench_new(seed);
        for (unsigned i = 0; i < STEPS; i++) {
            host_observe(bench->host, bench_draw(bench));
            canonical_of(bench, bench->host->oracle, bench->left);
            struct canonical_bench before = *bench; /* its anchors */
            canonical_of(bench, bench->left, bench->right);
            assert_same_block(bench->left, bench->right);
            assert_int_equal(bench->count, before.count);
            for (int a = 0; a < bench->count; a++) { /* the same spaces, from their first values on */
                before.anchors[a].lowest = 1;
                assert_memory_equal(&bench->anchors[a], &before.anchors[a], sizeof before.anchors[a]);
            }
        }
        bench_free(bench);
    }
}

/* Without the places for mismatches that it does not use. */
static size_t verdict_bytes(const struct verdict *verdict)
{
    return offsetof(struct verdict, mismatches) + verdict->mismatch_count * sizeof(struct mismatch);
}

static void a_step_commutes_with_the_canonical_form(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct canonical_bench *bench = bench_new(seed);
        for (unsigned i = 0; i < STEPS; i++) {
            struct observation seen = bench_draw(bench);
            struct observation canonical = canonical_with(bench, seen, bench->stepped);
            struct verdict verdict;
            host_observe(bench->host, seen);
            assert_false(bench->host->full);
            assert_true(oracle_step(bench->stepped, &canonical, &verdict));
            for (uint64_t nth = 0; nth < verdict.mismatch_count; nth++) /* the canonical form renumbers counters */
                memcpy(verdict.mismatches[nth].values, bench->host->verdict.mismatches[nth].values,
                       sizeof verdict.mismatches[nth].values);
            assert_memory_equal(&verdict, &bench->host->verdict, verdict_bytes(&verdict));
            canonical_of(bench, bench->stepped, bench->left);
            canonical_of(bench, bench->host->oracle, bench->right);
            assert_same_block(bench->left, bench->right);
        }
        bench_free(bench);
    }
}

static void one_observation_judged_at_two_addresses_gives_equal_bytes(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct canonical_bench *bench = bench_new(seed);
        for (unsigned i = 0; i < STEPS; i++) {
            struct observation seen = bench_draw(bench);
            struct verdict verdict;
            memset(&verdict, 0x77, sizeof verdict);
            block_copy(bench->left, bench->host->oracle);
            host_observe(bench->host, seen);
            oracle_step(bench->left, &seen, &verdict);
            assert_memory_equal(&verdict, &bench->host->verdict, verdict_bytes(&verdict));
            assert_same_block(bench->left, bench->host->oracle);
        }
        bench_free(bench);
    }
}

static void a_canonical_form_is_no_bigger_and_has_no_free_list(void **state)
{
    (void)state;
    struct canonical_bench *bench = bench_new(1);
    for (unsigned i = 0; i < STEPS; i++)
        host_observe(bench->host, bench_draw(bench));
    canonical_of(bench, bench->host->oracle, bench->left);
    assert_int_equal(((struct arena *)bench->left)->freed_units, 0);
    assert_true(((struct arena *)bench->host->oracle)->freed_units > 0);
    assert_true(block_used(bench->left) < block_used(bench->host->oracle));
    bench_free(bench);
}

/* ---- differences that disappear, and others that stay ---- */

static bool equal_monitors(const struct oracle_host *one, const struct oracle_host *other)
{
    const struct oracle_host *hosts[] = {one, other};
    struct oracle *canonical[2];
    for (unsigned i = 0; i < 2; i++) {
        struct anchor anchors[ANCHORS_MAX];
        int count = oracle_anchors(hosts[i]->oracle, anchors);
        canonical[i] = host_reserve(hosts[i]->block_bytes);
        oracle_canonical(hosts[i]->oracle, anchors, count, canonical[i], hosts[i]->block_bytes);
    }
    bool equal = block_used(canonical[0]) == block_used(canonical[1]) &&
                 memcmp(canonical[0], canonical[1], block_used(canonical[0])) == 0;
    host_release(canonical[0], one->block_bytes);
    host_release(canonical[1], other->block_bytes);
    return equal;
}

/* A copy and a settlement behind the last fsync, `gap` bytes apart. */
static struct oracle_host *host_with_a_log(uint64_t start, uint64_t gap)
{
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, start + 64);
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, start + 64 + gap);
    return host;
}

static void the_start_of_a_log_makes_no_difference(void **state)
{
    (void)state;
    for (unsigned crashed = 0; crashed < 2; crashed++) {
        struct oracle_host *one = host_with_a_log(0, 32), *other = host_with_a_log(4096, 32);
        if (crashed) {
            see_crashed(one, 96);
            see_crashed(other, 4096 + 96);
        }
        assert_true(equal_monitors(one, other));
        host_free(one);
        host_free(other);
    }
}

static void the_distance_of_two_records_makes_a_difference(void **state)
{
    (void)state;
    struct oracle_host *one = host_with_a_log(0, 32), *other = host_with_a_log(0, 96);
    assert_false(equal_monitors(one, other));
    see_synced(one, 96);
    see_synced(other, 160);
    assert_true(equal_monitors(one, other)); /* a crash cannot separate them any more */
    host_free(one);
    host_free(other);
}

static void delivery_tags_of_automatic_acknowledgements_make_no_difference(void **state)
{
    (void)state;
    struct oracle_host *hosts[2];
    for (unsigned i = 0; i < 2; i++) {
        hosts[i] = host_prepare(PROPERTIES_NONE);
        host_client(hosts[i], HELPER)->auto_ack = 1;
        host_open_session(hosts[i], 10);
        see_opened(hosts[i], HELPER, 2 * N1);
        see_confirmed(hosts[i], 1, 0);
        host_observe(hosts[i], (struct observation){.kind = OBSERVE_DISPATCHED,
                                                    .actor = N1,
                                                    .connection = 2 * (HELPER - NODES),
                                                    .tag = 1 + 10 * i,
                                                    .message = host_message(WEB, 1)});
    }
    assert_true(equal_monitors(hosts[0], hosts[1]));
    see_lost(hosts[0], HELPER);
    assert_false(equal_monitors(hosts[0], hosts[1]));
    host_free(hosts[0]);
    host_free(hosts[1]);
}

static void publish_numbers_make_no_difference_on_any_connection(void **state)
{
    (void)state;
    struct oracle_host *hosts[2];
    for (unsigned i = 0; i < 2; i++) {
        hosts[i] = host_prepare(PROPERTIES_NONE);
        host_client(hosts[i], WEB)->links = NODES;
        host_open_session(hosts[i], 10);
        for (uint16_t slot = 0; slot < 2 * NODES; slot += 2) {
            see_opened(hosts[i], WEB, slot);
            host_observe(hosts[i], (struct observation){
                                       .kind = OBSERVE_SENT, .actor = WEB, .connection = slot, .tag = 1 + i * slot});
        }
    }
    assert_true(equal_monitors(hosts[0], hosts[1]));
    see_sent(hosts[0], WEB, 2);
    assert_false(equal_monitors(hosts[0], hosts[1]));
    host_free(hosts[0]);
    host_free(hosts[1]);
}

static void progress_makes_a_difference_only_where_reviews_ask_for_it(void **state)
{
    (void)state;
    for (uint8_t reviews = 0; reviews < 2; reviews++) {
        struct oracle_host *hosts[2];
        for (unsigned i = 0; i < 2; i++) {
            hosts[i] = cluster_prepare(CONFIRM_AFTER_ALL);
            hosts[i]->config.reviews = reviews;
            host_open_session(hosts[i], 10);
        }
        see_answered(hosts[0], 1, FRAME_NEGATIVE);
        see_copy_discarded(hosts[0], N1, 1);
        assert_int_equal(equal_monitors(hosts[0], hosts[1]), !reviews);
        host_free(hosts[0]);
        host_free(hosts[1]);
    }
}

static void the_number_of_requeues_makes_no_difference(void **state)
{
    (void)state;
    struct oracle_host *hosts[3];
    for (uint64_t i = 0; i < 3; i++) {
        hosts[i] = host_prepare(PROPERTIES_NONE);
        hosts[i]->queues[ORDERS].consumers = 1;
        host_open_session(hosts[i], 10);
        see_attempted(hosts[i], WEB, 1);
        for (uint64_t tag = 1; tag <= 1 + i; tag++) {
            see_delivered(hosts[i], WORKER, tag, 1);
            see_acked(hosts[i], WORKER, tag, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
        }
    }
    see_delivered(hosts[2], WORKER, 4, 1); /* it holds the message */
    assert_true(equal_monitors(hosts[0], hosts[1]));
    assert_false(equal_monitors(hosts[0], hosts[2]));
    see_lost(hosts[1], WORKER);
    assert_false(equal_monitors(hosts[0], hosts[1]));
    for (unsigned i = 0; i < 3; i++)
        host_free(hosts[i]);
}

static void the_number_of_deliveries_after_a_requeue_makes_no_difference(void **state)
{
    (void)state;
    struct oracle_host *hosts[2];
    for (uint64_t i = 0; i < 2; i++) {
        hosts[i] = host_prepare(PROPERTIES_NONE);
        hosts[i]->queues[ORDERS].consumers = 1;
        host_open_session(hosts[i], 10);
        see_attempted(hosts[i], WEB, 2);
        for (uint64_t tag = 1; tag <= 4 + i; tag++) {
            see_delivered(hosts[i], WORKER, tag, tag == 1 ? 1 : 2);
            see_acked(hosts[i], WORKER, tag, tag == 1 ? 1 : 2, FRAME_NEGATIVE | FRAME_REQUEUE);
        }
    }
    assert_true(equal_monitors(hosts[0], hosts[1]));
    host_free(hosts[0]);
    host_free(hosts[1]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_canonical_form_of_a_canonical_form_is_itself),
        cmocka_unit_test(a_step_commutes_with_the_canonical_form),
        cmocka_unit_test(one_observation_judged_at_two_addresses_gives_equal_bytes),
        cmocka_unit_test(a_canonical_form_is_no_bigger_and_has_no_free_list),
        cmocka_unit_test(the_start_of_a_log_makes_no_difference),
        cmocka_unit_test(the_distance_of_two_records_makes_a_difference),
        cmocka_unit_test(delivery_tags_of_automatic_acknowledgements_make_no_difference),
        cmocka_unit_test(publish_numbers_make_no_difference_on_any_connection),
        cmocka_unit_test(progress_makes_a_difference_only_where_reviews_ask_for_it),
        cmocka_unit_test(the_number_of_requeues_makes_no_difference),
        cmocka_unit_test(the_number_of_deliveries_after_a_requeue_makes_no_difference),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
