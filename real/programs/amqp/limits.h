/* The size and time limits of the AMQP server of `crashq serve`. A link is one client connection.
 * docs/reference/limits.md lists the main ones for users. */
#ifndef CRASHQ_AMQP_LIMITS_H
#define CRASHQ_AMQP_LIMITS_H

#define MEBIBYTE (1024U * 1024U)

/* The defaults of RabbitMQ 4.2. */
#define FRAME_BYTES_MAX 131072U
#define CHANNELS_MAX 2047U
#define BODY_BYTES_MAX (16 * MEBIBYTE)
#define HEARTBEAT_S 60
#define HANDSHAKE_S 10
#define EXPIRY_MS_MAX 315360000000LL

#define FRAME_BYTES_MIN 4096U /* of AMQP 0-9-1 */
#define TABLE_DEPTH_MAX 32
#define ROUTING_FIELDS_MAX 256 /* keys of a message with CC and BCC; arguments of a binding */
#define FAREWELL_S 5           /* for a link to end in good order */

/* Of a link. */
#define INPUT_BYTES_MAX (4 * FRAME_BYTES_MAX)
#define OUTPUT_BYTES_MAX (4 * FRAME_BYTES_MAX) /* and one message */
#define STAGED_BYTES_MAX (64 * MEBIBYTE)       /* incomplete and uncommitted messages */
#define UNCONFIRMED_MAX 2048U
#define FRAMES_AHEAD_MAX 1024U /* frames that the node may not have received yet */
#define CONSUMERS_MAX 4096U
#define PROPERTIES_BYTES_MAX 8192U /* of a client, which are kept */

/* Of all links together. */
#define ALL_STAGED_BYTES_MAX (256 * MEBIBYTE)
#define QUEUED_BYTES_MAX (256 * MEBIBYTE)  /* beyond them, publishers are blocked */
#define PAYLOAD_BYTES_MAX (512 * MEBIBYTE) /* including messages that have left their queues */
#define IDLE_PAYLOADS_MAX 100000U
#define DEFINITION_BYTES_MAX (64 * MEBIBYTE)
#define USERS_MAX 1000
#define PERMISSIONS_MAX 10000
#define PATTERN_BYTES_MAX 1024 /* of a permission */

#endif
