/* Random messages of replication as frames, and back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/host.h"
#include "models/replication/messages.h"

#define ROUNDS 2000
#define MEMBERS_MAX 16
#define ANY UINT64_MAX

/* The members of one message, as offsets, so that the same list serves to draw a message and to compare two. */
struct members {
    const void *message;
    unsigned count;
    struct member {
        size_t offset, size;
        uint64_t max; /* ANY for members of more than 8 bytes */
    } member[MEMBERS_MAX];
};

static void member_add(struct members *list, const void *at, size_t size, uint64_t max)
{
    assert_true(list->count < MEMBERS_MAX);
    list->member[list->count++] = (struct member){(uintptr_t)at - (uintptr_t)list->message, size, max};
}
#define MEMBER(list, member, max) member_add(list, &(member), sizeof(member), max)

static void position_members(struct members *list, const struct position *position, uint64_t term_max)
{
    MEMBER(list, position->term, term_max);
    MEMBER(list, position->index, ANY);
}

static void report_members(struct members *list, const struct replica_report *report)
{
    MEMBER(list, report->view.term, ANY);
    MEMBER(list, report->view.version, ANY);
    MEMBER(list, report->view.leader, ANY);
    MEMBER(list, report->view.in_sync, UINT16_MAX);
    MEMBER(list, report->view.eligible, UINT16_MAX);
    position_members(list, &report->last, UINT32_MAX);
}

static struct members passive_members(const struct passive_message *message)
{
    struct members list = {.message = message};
    MEMBER(&list, message->term, UINT32_MAX);
    switch (message->kind) {
    case PASSIVE_JOIN:
        report_members(&list, &message->join.sender);
        MEMBER(&list, message->join.last_place, (UINT64_C(1) << 48) - 1);
        MEMBER(&list, message->join.bytes, UINT64_MAX);
        MEMBER(&list, message->join.follows, ANY);
        MEMBER(&list, message->join.unplaced, 1);
        MEMBER(&list, message->join.disk_lost, 1);
        MEMBER(&list, message->join.hands_over, 1);
        break;
    case PASSIVE_VOTE_REQUEST:
        report_members(&list, &message->vote_request.candidate);
        break;
    case PASSIVE_VOTE_REPLY:
        report_members(&list, &message->vote_reply.voter);
        MEMBER(&list, message->vote_reply.granted, 1);
        break;
    case PASSIVE_VIEW_REQUEST:
        report_members(&list, &message->view_request.leader);
        break;
    case PASSIVE_VIEW_REPLY:
        report_members(&list, &message->view_reply.sender);
        break;
    case PASSIVE_FENCED:
        report_members(&list, &message->fenced.sender);
        break;
    case PASSIVE_OPERATION:
        position_members(&list, &message->operation.position, UINT32_MAX);
        MEMBER(&list, message->operation.kind, OPERATION_FAIL);
        MEMBER(&list, message->operation.hidden, UINT16_MAX);
        MEMBER(&list, message->operation.place, (UINT64_C(1) << 48) - 1);
        MEMBER(&list, message->operation.message, ANY);
        break;
    case PASSIVE_ACK:
        report_members(&list, &message->ack.sender);
        position_members(&list, &message->ack.safe, ANY);
        break;
    case PASSIVE_REWIND:
        position_members(&list, &message->rewind.target, ANY);
        break;
    case PASSIVE_COPY_BEGIN:
        break;
    case PASSIVE_COPY_KEEP:
        MEMBER(&list, message->copy_keep, ANY);
        break;
    case PASSIVE_COPY_MESSAGE:
        MEMBER(&list, message->copy_message, ANY);
        break;
    case PASSIVE_COPY_FILL:
        MEMBER(&list, message->copy_fill_bytes, UINT32_MAX);
        break;
    case PASSIVE_COPY_END:
        MEMBER(&list, message->copy_end, ANY);
        break;
    case PASSIVE_COPY_PRODUCER:
        MEMBER(&list, message->copy_producer, ANY);
        break;
    case PASSIVE_SESSIONS:
        MEMBER(&list, message->sessions.missed, ANY);
        MEMBER(&list, message->sessions.unmet, ANY);
        MEMBER(&list, message->sessions.others_doubted, ANY);
        MEMBER(&list, message->sessions.doubted, 1);
        MEMBER(&list, message->sessions.discarded, 1);
        MEMBER(&list, message->sessions.order, ANY);
        break;
    }
    return list;
}

static struct members quorum_members(const struct quorum_message *message)
{
    struct members list = {.message = message};
    MEMBER(&list, message->term, UINT32_MAX);
    switch (message->kind) {
    case QUORUM_RAFT:
    case QUORUM_COPY_BEGIN:
        break;
    case QUORUM_COPY_OFFER:
        position_members(&list, &message->copy_offer.start, ANY);
        break;
    case QUORUM_COPY_REQUEST:
        MEMBER(&list, message->copy_request, ANY);
        break;
    case QUORUM_COPY_KEEP:
        MEMBER(&list, message->copy_keep, ANY);
        break;
    case QUORUM_COPY_MESSAGE:
        MEMBER(&list, message->copy_message.place, ANY);
        MEMBER(&list, message->copy_message.status, ANY);
        MEMBER(&list, message->copy_message.message, ANY);
        break;
    case QUORUM_COPY_CHANGE:
        MEMBER(&list, message->copy_change.place, ANY);
        MEMBER(&list, message->copy_change.status, ANY);
        MEMBER(&list, message->copy_change.removed, 1);
        break;
    case QUORUM_COPY_CONSUMER:
        MEMBER(&list, message->copy_consumer, ANY);
        break;
    case QUORUM_COPY_SENDERS:
        MEMBER(&list, message->copy_senders, ANY);
        break;
    case QUORUM_COPY_END:
        position_members(&list, &message->copy_end.last, UINT32_MAX);
        MEMBER(&list, message->copy_end.senders, ANY);
        break;
    }
    return list;
}

static uint64_t draw_next(void)
{
    static uint64_t draws;
    return draw_keyed(1, DRAW_PICK, 0, draws++);
}

/* A quarter of the values are 0, and a quarter are the maximum. */
static uint64_t draw_up_to(uint64_t max)
{
    uint64_t kind = draw_next() % 4;
    return kind == 0 ? 0 : kind == 1 ? max : draw_below(draw_next(), max);
}

/* Takes the low bytes of each value first, as the supported machines store them. */
static void members_draw(const struct members *list, void *message)
{
    for (const struct member *member = list->member; member < list->member + list->count; member++)
        for (size_t done = 0; done < member->size; done += sizeof(uint64_t)) {
            uint64_t value = draw_up_to(member->max);
            size_t left = member->size - done;
            memcpy((char *)message + member->offset + done, &value, left < sizeof value ? left : sizeof value);
        }
}

static void members_expect_equal(const struct members *list, const void *other)
{
    for (const struct member *member = list->member; member < list->member + list->count; member++)
        assert_memory_equal((const char *)other + member->offset, (const char *)list->message + member->offset,
                            member->size);
}

/* Bytes that are no members are not 0, so an encoder that reads them is noticed. */
static void passive_draw(enum passive_message_kind kind, struct passive_message *ret_message)
{
    memset(ret_message, 0xa5, sizeof *ret_message);
    ret_message->kind = kind;
    struct members list = passive_members(ret_message);
    members_draw(&list, ret_message);
    if (kind == PASSIVE_OPERATION)
        ret_message->operation.position.term = draw_up_to(ret_message->term);
}

static void quorum_draw(enum quorum_message_kind kind, struct quorum_message *ret_message)
{
    memset(ret_message, 0xa5, sizeof *ret_message);
    ret_message->kind = kind;
    struct members list = quorum_members(ret_message);
    members_draw(&list, ret_message);
}

static void each_passive_message_survives_as_a_frame(void **state)
{
    (void)state;
    for (unsigned round = 0; round < ROUNDS * (PASSIVE_SESSIONS + 1); round++) {
        struct passive_message sent, received;
        struct frame frame, again;
        passive_draw((enum passive_message_kind)(round / ROUNDS), &sent);
        memset(&received, 0x5a, sizeof received);
        passive_encode(&sent, (uint16_t)round, UINT16_MAX, &frame);
        assert_true(passive_decode(&frame, UINT16_MAX, &received));
        assert_int_equal(addressed_queue(&frame), round);
        assert_int_equal(received.kind, sent.kind);
        struct members list = passive_members(&sent);
        members_expect_equal(&list, &received);
        passive_encode(&received, (uint16_t)round, UINT16_MAX, &again);
        assert_memory_equal(&again, &frame, sizeof frame);
    }
}

static void each_message_of_a_quorum_copy_survives_as_a_frame(void **state)
{
    (void)state;
    for (unsigned round = ROUNDS * QUORUM_COPY_OFFER; round < ROUNDS * (QUORUM_COPY_END + 1); round++) {
        struct quorum_message sent, received;
        struct frame frame, again;
        quorum_draw((enum quorum_message_kind)(round / ROUNDS), &sent);
        memset(&received, 0x5a, sizeof received);
        quorum_encode(&sent, (uint16_t)round, &frame);
        assert_true(quorum_decode(&frame, &received));
        assert_int_equal(addressed_queue(&frame), round);
        assert_int_equal(received.kind, sent.kind);
        struct members list = quorum_members(&sent);
        members_expect_equal(&list, &received);
        quorum_encode(&received, (uint16_t)round, &again);
        assert_memory_equal(&again, &frame, sizeof frame);
    }
}

static void each_message_of_raft_survives_as_a_frame(void **state)
{
    (void)state;
    for (unsigned round = ROUNDS * RAFT_TERM; round < ROUNDS * (RAFT_TAKE_OVER + 1); round++) {
        struct quorum_message sent = {.kind = QUORUM_RAFT}, received;
        struct frame frame;
        sent.raft.kind = (uint8_t)(round / ROUNDS);
        sent.raft.flags = (uint8_t)draw_up_to(15);
        sent.raft.term = draw_up_to(UINT32_MAX);
        sent.raft.entry_term = draw_up_to(sent.raft.term);
        sent.raft.index = draw_up_to(INT32_MAX);
        sent.raft.commit = draw_up_to(INT32_MAX);
        sent.raft.entry.term = draw_up_to(sent.raft.term);
        sent.raft.entry.kind = (uint8_t)(draw_next() % (RAFT_ENTRY_TERM + 1));
        for (unsigned word = 0; word < 4; word++)
            sent.raft.entry.command[word] = draw_next();
        quorum_encode(&sent, 7, &frame);
        assert_true(quorum_decode(&frame, &received));
        assert_int_equal(received.kind, QUORUM_RAFT);
        assert_memory_equal(&received.raft, &sent.raft, sizeof sent.raft);
    }
}

/* The host charges the size of a published message to the connection that carries it. */
static void only_frames_with_a_published_message_claim_to_have_one(void **state)
{
    (void)state;
    struct frame frame;
    for (unsigned round = 0; round < ROUNDS; round++) {
        struct passive_message passive;
        passive_draw((enum passive_message_kind)(round % (PASSIVE_SESSIONS + 1)), &passive);
        passive_encode(&passive, 0, UINT16_MAX, &frame);
        bool enters = passive.kind == PASSIVE_OPERATION && passive.operation.kind == OPERATION_ENTER;
        assert_int_equal(frame_has_message(&frame),
                         (enters || passive.kind == PASSIVE_COPY_MESSAGE) && !message_is_note(&frame.message));
        struct quorum_message quorum;
        quorum_draw((enum quorum_message_kind)(QUORUM_COPY_OFFER + round % QUORUM_COPY_END), &quorum);
        quorum_encode(&quorum, 0, &frame);
        assert_int_equal(frame_has_message(&frame),
                         quorum.kind == QUORUM_COPY_MESSAGE && !message_is_note(&frame.message));
    }
}

static void frames_of_other_protocols_are_refused(void **state)
{
    (void)state;
    for (unsigned kind = 0; kind <= UINT8_MAX; kind++) {
        struct frame frame = {.kind = (uint8_t)kind};
        struct passive_message passive;
        struct quorum_message quorum;
        bool shared = kind == FRAME_SHIP || kind == FRAME_COPY || kind == FRAME_KEEP;
        bool of_copy = kind >= FRAME_COPY_OFFERED && kind <= FRAME_COPY_CONSUMER;
        shared |= kind == FRAME_COPY_PRODUCER;
        bool of_kafka = kind == FRAME_SESSIONS || kind == FRAME_COPY_PRODUCER || kind == FRAME_FILL;
        assert_int_equal(passive_decode(&frame, UINT16_MAX, &passive),
                         (kind >= FRAME_JOIN && kind <= FRAME_FENCED) || of_kafka);
        assert_int_equal(quorum_decode(&frame, &quorum), shared || of_copy || raft_frame_is(&frame));
    }
}

static void encode_passive(void *message)
{
    passive_encode(message, 0, UINT16_MAX, &(struct frame){0});
}

static void encode_quorum(void *message)
{
    quorum_encode(message, 0, &(struct frame){0});
}

static void a_value_that_does_not_fit_into_a_frame_fails_a_check(void **state)
{
    (void)state;
    struct host_failure failure;
    struct passive_message join = {.kind = PASSIVE_JOIN, .join.last_place = UINT64_C(1) << 48};
    struct passive_message operation = {.kind = PASSIVE_OPERATION, .term = 1, .operation.position.term = 2};
    struct quorum_message end = {.kind = QUORUM_COPY_END, .copy_end.last.term = UINT64_C(1) << 32};
    assert_false(host_try(encode_passive, &join, &failure));
    assert_false(host_try(encode_passive, &operation, &failure));
    assert_false(host_try(encode_quorum, &end, &failure));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_passive_message_survives_as_a_frame),
        cmocka_unit_test(each_message_of_a_quorum_copy_survives_as_a_frame),
        cmocka_unit_test(each_message_of_raft_survives_as_a_frame),
        cmocka_unit_test(only_frames_with_a_published_message_claim_to_have_one),
        cmocka_unit_test(frames_of_other_protocols_are_refused),
        cmocka_unit_test(a_value_that_does_not_fit_into_a_frame_fails_a_check),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
