/* Encodes and decodes the recorded actions of a real client program (the guest), such as a publish or an
 * acknowledgement. A result stores them in inputs.bin, so crashq can repeat the run without the program. guest_input.h
 * describes the format. */
#include "sim/world/guest_input.h"

#include <string.h>

#include "models/base/check.h"

#define FIELD(member) {offsetof(struct guest_input, member), sizeof((struct guest_input *)0)->member}

static const struct field {
    uint16_t offset, bytes;
} fields[] = {
    FIELD(wire),
    FIELD(frame.channel),
    FIELD(frame.tag),
    FIELD(frame.flags),
    FIELD(value),
    FIELD(queue_count),
    FIELD(frame.message.sequence),
    FIELD(frame.message.size_bytes),
    FIELD(frame.message.flags),
    FIELD(frame.message.producer),
    FIELD(alike),
    FIELD(node),
    FIELD(frame.queue),
    FIELD(frame.count),
    FIELD(frame.consumer),
    FIELD(frame.epoch),
    FIELD(frame.hint),
    FIELD(frame.message.priority),
    FIELD(frame.message.epoch),
    FIELD(address),
};
#define FIELDS (sizeof fields / sizeof *fields)

static const uint8_t frame_kinds[GUEST_KINDS] = {
    [GUEST_PUBLISH] = FRAME_PUBLISH, [GUEST_CONSUME] = FRAME_CONSUME, [GUEST_ACK] = FRAME_ACK,
    [GUEST_CANCEL] = FRAME_CANCEL,   [GUEST_GET] = FRAME_GET,         [GUEST_COUNT] = FRAME_COUNT,
    [GUEST_PURGE] = FRAME_PURGE,     [GUEST_QOS] = FRAME_QOS,         [GUEST_CLOSE] = FRAME_CLOSE,
};

struct guest_input *guest_input_begin(struct guest_input *input, enum guest_input_kind kind)
{
    memset(input, 0, offsetof(struct guest_input, queues));
    input->kind = kind;
    return input;
}

enum guest_input_kind guest_input_kind_of(const struct frame *frame)
{
    const uint8_t *found = memchr(frame_kinds + GUEST_PUBLISH, frame->kind, GUEST_KINDS - GUEST_PUBLISH);
    CHECK(found != NULL);
    return (enum guest_input_kind)(found - frame_kinds);
}

/* ---- writing ---- */

static uint64_t field_get(const struct guest_input *input, const struct field *field)
{
    const void *at = (const char *)input + field->offset;
    if (field->bytes <= 2)
        return field->bytes == 1 ? *(const uint8_t *)at : *(const uint16_t *)at;
    return field->bytes == 4 ? *(const uint32_t *)at : *(const uint64_t *)at;
}

static uint8_t *number_write(uint8_t *at, uint64_t number)
{
    for (; number >= 0x80; number >>= 7)
        *at++ = (uint8_t)(number | 0x80);
    *at++ = (uint8_t)number;
    return at;
}

uint32_t guest_input_write(const struct guest_input *input, uint8_t ret_bytes[GUEST_INPUT_BYTES_MAX])
{
    uint32_t given = 0;
    for (uint32_t i = 0; i < FIELDS; i++)
        given |= (uint32_t)(field_get(input, &fields[i]) != 0) << i;
    uint8_t *at = number_write(ret_bytes, input->kind);
    at = number_write(number_write(at, (uint64_t)input->after_ns), given);
    for (; given != 0; given &= given - 1)
        at = number_write(at, field_get(input, &fields[__builtin_ctz(given)]));
    for (uint32_t i = 0; i < input->queue_count; i++)
        at = number_write(at, input->queues[i]);
    return (uint32_t)(at - ret_bytes);
}

/* ---- reading ---- */

struct reader {
    const uint8_t *at, *end;
    bool failed;
};

static uint64_t number_read(struct reader *reader, uint64_t most)
{
    uint64_t number = 0;
    bool complete = false;
    for (unsigned shift = 0; shift < 64 && reader->at < reader->end && !complete; shift += 7) {
        number |= (uint64_t)(*reader->at & 0x7f) << shift;
        complete = *reader->at++ < 0x80;
    }
    reader->failed |= !complete || number > most;
    return reader->failed ? 0 : number;
}

static void field_read(struct reader *reader, const struct field *field, struct guest_input *input)
{
    void *at = (char *)input + field->offset;
    if (field->bytes == 1)
        *(uint8_t *)at = (uint8_t)number_read(reader, UINT8_MAX);
    else if (field->bytes == 2)
        *(uint16_t *)at = (uint16_t)number_read(reader, UINT16_MAX);
    else if (field->bytes == 4)
        *(uint32_t *)at = (uint32_t)number_read(reader, UINT32_MAX);
    else
        *(uint64_t *)at = number_read(reader, UINT64_MAX);
}

uint32_t guest_input_read(const uint8_t *bytes, uint32_t count, struct guest_input *ret_input)
{
    struct reader reader = {.at = bytes, .end = bytes + count};
    guest_input_begin(ret_input, (enum guest_input_kind)number_read(&reader, GUEST_KINDS - 1));
    ret_input->frame.kind = frame_kinds[ret_input->kind];
    ret_input->after_ns = (int64_t)number_read(&reader, INT64_MAX);
    for (uint64_t given = number_read(&reader, (1U << FIELDS) - 1); given != 0; given &= given - 1)
        field_read(&reader, &fields[__builtin_ctzll(given)], ret_input);
    if (ret_input->kind < GUEST_OPEN || ret_input->queue_count > QUEUES_MAX)
        return 0;
    for (uint32_t i = 0; i < ret_input->queue_count; i++)
        ret_input->queues[i] = (uint32_t)number_read(&reader, QUEUES_MAX - 1);
    return reader.failed ? 0 : (uint32_t)(reader.at - bytes);
}

/* ---- inputs from a file ---- */

struct so_far {
    uint32_t guest; /* its actor */
    uint32_t queues, faults;
    uint64_t messages, processes, work;
};

static bool number_suits(uint64_t number, uint64_t *highest)
{
    *highest += number == *highest + 1;
    return number <= *highest;
}

static bool sign_suits(const struct scenario *scenario, const struct guest_input *input, struct so_far *so_far)
{
    const struct message *message = &input->frame.message;
    if (input->value == SIGN_LOGIN)
        return number_suits(input->alike, &so_far->processes) && input->frame.count <= UINT16_MAX;
    if (input->value == SIGN_CARRIES &&
        (message->producer < scenario->node_count || message->producer > so_far->guest || message->sequence == 0 ||
         (message->producer == so_far->guest && message->sequence > so_far->messages)))
        return false;
    if (input->value >= SIGN_WANT && input->value <= SIGN_CARRIES)
        return input->alike > 0 && number_suits(input->alike, &so_far->work);
    return input->value < GUEST_SIGNS;
}

static bool message_suits(const struct guest_input *input, struct so_far *so_far)
{
    const struct message *message = &input->frame.message;
    for (uint32_t i = 0; i < input->queue_count; i++)
        if (input->queues[i] >= so_far->queues || (i > 0 && input->queues[i] <= input->queues[i - 1]))
            return false;
    int flags = message->flags & ~(MESSAGE_PERSISTENT | MESSAGE_MANDATORY);
    if (input->kind == GUEST_DEAD_LETTER)
        return flags == MESSAGE_DEAD_LETTER && message->sequence > 0 && message->producer <= so_far->guest &&
               (message->producer < so_far->guest || message->sequence <= so_far->messages);
    return flags == 0 && message->producer == so_far->guest && message->epoch == 0 &&
           message->sequence == ++so_far->messages && input->alike < message->sequence;
}

static bool input_suits(const struct scenario *scenario, const struct guest_input *input, struct so_far *so_far)
{
    if (input->wire >= GUEST_WIRES || input->node >= scenario->node_count)
        return false;
    switch (input->kind) {
    case GUEST_DECLARE:
        return input->value == so_far->queues++ && input->value < scenario->queue_count;
    case GUEST_DELETE:
        return input->value < so_far->queues;
    case GUEST_FAULT:
        return input->value == so_far->faults++ && input->value < scenario->fault_count;
    case GUEST_PUBLISH:
        return message_suits(input, so_far);
    case GUEST_DEAD_LETTER:
        return message_suits(input, so_far) && input->frame.queue < so_far->queues &&
               input->frame.message.producer >= scenario->node_count;
    case GUEST_SIGN:
        return sign_suits(scenario, input, so_far);
    case GUEST_CONSUME:
    case GUEST_GET:
        return input->frame.queue < so_far->queues;
    default:
        return true;
    }
}

uint32_t guest_inputs_valid(const struct scenario *scenario)
{
    const struct guest *guest = scenario->guest;
    struct so_far so_far = {.guest = guest_actor(scenario), .queues = guest->own_queues, .faults = guest->own_faults};
    struct guest_input input;
    uint32_t at = 0;
    for (int64_t left_ns = guest->end.time_ns; at < guest->input_bytes; left_ns -= input.after_ns) {
        uint32_t bytes = guest_input_read(guest->inputs + at, guest->input_bytes - at, &input);
        if (bytes == 0 || input.after_ns > left_ns || !input_suits(scenario, &input, &so_far))
            break;
        at += bytes;
    }
    return at;
}
