/* Defines the recorded actions (inputs) of a real client program (the guest), and their form in memory and in the file
 * inputs.bin. They let crashq repeat a run without the program. A wire is one of its connections.
 *
 * An input is a row of unsigned LEB128 numbers: its kind; the time since the previous input, in nanoseconds; a bit for
 * each field that is not 0, in the order of `fields` in guest_input.c; these fields; the queues of its message. Results
 * contain this form, so kinds and fields keep their numbers. No input has a body, property, routing key or password. */
#ifndef CRASHQ_WORLD_GUEST_INPUT_H
#define CRASHQ_WORLD_GUEST_INPUT_H

#include "sim/world/guest.h"

enum guest_input_kind {
    GUEST_OPEN = 1,    /* `wire` to `node` */
    GUEST_END,         /* of `wire`; value: enum wire_end */
    GUEST_HOLD,        /* value 1: the client takes no frames from `wire`; 0: it does again */
    GUEST_TOUCH,       /* the client sends bytes without a frame, such as a heartbeat */
    GUEST_SILENCE,     /* value 1: the client hears nothing on `wire` from now on; 0: it does again */
    GUEST_GIVE_UP,     /* the node has missed the heartbeats of `wire` */
    GUEST_DECLARE,     /* the queue `value` of the scenario begins */
    GUEST_DELETE,      /* ... ends */
    GUEST_FAULT,       /* the fault `value` of the scenario occurs */
    GUEST_HEAL,        /* all faults end */
    GUEST_DEAD_LETTER, /* `node` gets INPUT_DEAD_LETTER with `frame` */
    /* From here on, `frame` is sent on `wire` */
    GUEST_PUBLISH, /* value: enum publish_trait */
    GUEST_CONSUME,
    GUEST_ACK,
    GUEST_CANCEL,
    GUEST_GET,
    GUEST_COUNT,
    GUEST_PURGE,
    GUEST_QOS,
    GUEST_CLOSE,
    /* ... up to here. Stored inputs contain these numbers */
    GUEST_BLOCK, /* value: enum guest_block, which holds for `wire` from now on */
    GUEST_DOWN,  /* the processes that a fault ends are gone; value 1: by SIGKILL */
    GUEST_SIGN,  /* value: enum guest_sign */
    GUEST_KINDS,
};

/* A fact that only the verdict on the program reads. Processes and work are numbered from 1, in the order in which they
 * first appear. Such a number is in `alike`. */
enum guest_sign {
    /* Before GUEST_OPEN: the process of `wire`, or 0 if it is unknown. frame.count: its heartbeat in s. frame.tag: 1 if
     * the connection belongs to the management API, and not to the program */
    SIGN_LOGIN,
    SIGN_ERROR, /* the gateway has closed frame.channel of `wire`, or 0: all. frame.count: code; frame.tag: method */
    SIGN_WANT,  /* the four lines of the ledger, each with its work */
    SIGN_REFUSED,
    SIGN_DONE,
    SIGN_ONCE,
    SIGN_CARRIES,  /* after all lines: frame.message has the id of this work */
    SIGN_BAD_LINE, /* frame.tag: the number of a line of the ledger that has none of these forms */
    SIGN_OVERFLOW, /* there was no room for more lines or ids */
    GUEST_SIGNS,
};

/* Why the gateway takes no publishes from a client. */
enum guest_block {
    GUEST_NOT_BLOCKED,
    GUEST_BLOCKED_BY_ALARM,
    GUEST_BLOCKED_BY_LIMIT, /* of the memory of crashq itself */
};

enum wire_end {
    WIRE_END_ORDERLY,
    WIRE_END_ABRUPT,
    WIRE_END_OF_RUN,
    WIRE_END_TIMED_OUT, /* the client has sent no heartbeats */
};

enum publish_trait {
    PUBLISH_CONFIRMS = 1, /* the client learns the answer */
    PUBLISH_NAMED = 2,    /* it has a message-id */
    PUBLISH_SIMILAR =
        4,              /* `alike` has another message-id or body, but the same body or a field that looks like an id */
    PUBLISH_DIRECT = 8, /* to the default exchange */
    PUBLISH_GUARDED = 16, /* it is mandatory, and that is not the default of its library */
    PUBLISH_CALL = 32,    /* its connection waits for a reply to it */
    PUBLISH_REPLY = 64,   /* it answers a call */
};

struct guest_input {
    enum guest_input_kind kind;
    int64_t after_ns;
    uint16_t wire, node;
    uint32_t value;
    /* Its message has no `body` and no `route`. Each publish has the next sequence, from 1 */
    struct frame frame;
    uint64_t alike;   /* PUBLISH: the first publish with this address and message-id or body; 0: it is the first */
    uint32_t address; /* PUBLISH: a number for its exchange and routing key, from 1; 0: unknown */
    uint32_t queue_count;
    uint32_t queues[QUEUES_MAX]; /* of a message, ascending */
};

#define GUEST_INPUT_BYTES_MAX (256 + 2 * QUEUES_MAX)

/* Clears all but the unused queues, and returns `input`. */
struct guest_input *guest_input_begin(struct guest_input *input, enum guest_input_kind kind);
/* The kind that sends a frame of a client. */
enum guest_input_kind guest_input_kind_of(const struct frame *frame);

/* Both return the number of bytes. Reading returns 0 if the bytes are no input. */
uint32_t guest_input_write(const struct guest_input *input, uint8_t ret_bytes[GUEST_INPUT_BYTES_MAX]);
uint32_t guest_input_read(const uint8_t *bytes, uint32_t count, struct guest_input *ret_input);

/* The length of the inputs that suit the scenario, from the first one on. A simulator needs all of them to do so. */
uint32_t guest_inputs_valid(const struct scenario *scenario);

#endif
