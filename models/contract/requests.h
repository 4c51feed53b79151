/* Specifies the frames for the synchronous AMQP requests of a client, such as basic.get and queue.purge, and the errors
 * that close a channel. Only models/broker accepts them, through any node if the queue forwards requests to its leader.
 *
 * Each one names its `channel` and gets exactly one FRAME_DONE, with the kind of the request in `hint`, unless the
 * channel ends first. Requests about a queue follow the earlier publishes and acknowledgements of their node.
 *
 *   GET      `queue`, FRAME_AUTO_ACK. If a message is ready, a DELIVER with FRAME_FIRST precedes the answer.
 *            Answer: count: the ready messages that are left
 *   COUNT    `queue`. Answer: count: its ready messages; tag: its consumers. A quorum queue adds queue_holders()
 *   PURGE    `queue` loses its ready messages. Answer: count: their number
 *   CANCEL   `consumer` gets no message after the answer, which names it. It need not exist. Its unacknowledged
 *            messages stay with the channel
 *   QOS      the consumers of the channel hold at most `count` messages together; 0: any number
 *   CLOSE    the messages of the channel return, and its publishes still enter, without confirms. The answer is its
 *            last frame, and its number is free again
 *
 * FRAME_NEGATIVE in the answer to GET, COUNT or PURGE: the queue does not exist, its only node is away, or it has no
 * leader and does not buffer publishes. basic.recover is an ACK of tag 0 with MULTIPLE, NEGATIVE and REQUEUE.
 *
 * Requeues with FRAME_MORE form a batch with the next answer, which must be for the same consumer. The queue drops and
 * delivers messages only after the whole batch.
 *
 * A CONSUME with FRAME_FIRST continues the cancelled consumer with its number, channel and queue, if that one still
 * holds messages. These count towards the new prefetch in a quorum queue, and raise it in the others.
 *
 * With broker_config.channel_errors, the node sends CLOSE (count: enum channel_error; tag: of the delivery) where it
 * would otherwise close the connection. The messages of the channel return, and the node ignores its frames until the
 * client sends CLOSE, too. A CONSUME of an unknown queue then gets a CANCEL, and an unknown exchange routes nowhere.
 * Channel 0 stands for the connection, as in AMQP, so none of this applies to it. */
#ifndef CRASHQ_CONTRACT_REQUESTS_H
#define CRASHQ_CONTRACT_REQUESTS_H

#include "models/contract/broker_io.h"

enum channel_error {
    CHANNEL_UNKNOWN_TAG = 1,
    CHANNEL_TIMED_OUT, /* queue_rules.consumer_timeout_ns */
};

#endif
