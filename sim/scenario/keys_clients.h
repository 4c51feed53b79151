/* Rows of the table in keys.c: how clients connect, and how they behave when a connection fails. */
#ifndef CRASHQ_SCENARIO_KEYS_CLIENTS_H
#define CRASHQ_SCENARIO_KEYS_CLIENTS_H

/* clang-format off */
#define ACCESS_KEYS(in, group)                                                                                         \
    {in, "connect", KEY_OWN, .range = "4*-|8*<node>|only <node>|2*balancer",                                           \
     .line = "n1: this node first, then the others; only n1, or [n2, n1]: just these; balancer: any healthy node"},    \
    {in, "connect-timeout", KEY_DURATION, FIELD(group, connect_timeout_ns), .min = MS, .max = INTERVAL_MAX,            \
     .fallback = "5s", .range = "6*-|<1000..9000>ms",                                                                  \
     .line = "the client gives up a connection attempt after this time"},                                              \
    {in, "tcp-timeout", KEY_DURATION, FIELD(group, access.tcp_timeout_ns), .min = MS, .max = INT64_C(900000) * MS,     \
     .zero = "never", .fallback = "never", .range = "8*-|<100..3000>ms",                                               \
     .line = "the client gives up a connection whose packets it has retransmitted for so long (TCP_USER_TIMEOUT)"},    \
    {in, "heartbeat-timers", KEY_WORD, FIELD(group, access.timers), .words = "periodic|idle|pika|java|celery",         \
     .fallback = "periodic", .range = "16*-|2*idle|pika|java|celery",                                                  \
     .line = "when the client sends heartbeats and gives up: as RabbitMQ (periodic), librabbitmq (idle) or the "       \
             "named library"},                                                                                         \
    {in, "heartbeat-timeout", KEY_DURATION, FIELD(group, access.detector.timeout_ns), .min = MS, .zero = "never",      \
     .max = INTERVAL_MAX, .range = "12*-|<300..3000>ms",                                                               \
     .line = "heartbeats with this timeout replace cluster.client-detector for these clients"}

#define BACKOFF_KEYS(in, group)                                                                                        \
    {in, "backoff", KEY_RANGE, .offset = offsetof(struct group, backoff_min_ns), .bytes = 16, .min = 1,                \
     .fallback = "100ms..5s", .line = "wait before reconnecting; doubles from the first value to the second",          \
     .range = "-|2*<5..100>ms..<200..1000>ms"},                                                                        \
    {in, "jitter", KEY_SHARE, FIELD(group, access.jitter_ppm), .max = 900000, .fallback = "0%",                        \
     .range = "6*-|<5..50>%", .line = "each wait is longer or shorter by a random share up to this one"},              \
    {in, "order", KEY_WORD, FIELD(group, access.order), .words = "next|first|random", .fallback = "next",              \
     .range = "8*-|first|random", .line = "the address with which a round begins, also after a broken connection"},    \
    {in, "wait", KEY_WORD, FIELD(group, access.wait), .words = "before-attempt|before-round|after-round",              \
     .fallback = "before-attempt", .range = "6*-|before-round|after-round",                                            \
     .line = "when the backoff applies; a round tries each address once, without waiting"}

#define BUFFER_KEYS                                                                                                    \
    {IN_PRODUCER, "socket-buffer", KEY_SIZE, FIELD(scenario_producer, socket_bytes), .min = 1, .max = 1 << 30,         \
     .zero = "none", .fallback = "4MiB", .range = "2*-|none|<1..64>KiB",                                               \
     .line = "publishes that the socket takes while the node reads none; a broken connection loses them"},             \
    {IN_PRODUCER, "batch", KEY_MAP, .inner = IN_BATCH, .range = "8*-|{}",                                              \
     .line = "the client collects messages before it sends them"},                                                     \
    {IN_BATCH, "linger", KEY_DURATION, FIELD(scenario_producer, linger_ns), .max = INTERVAL_MAX, .fallback = "0s",     \
     .range = "<1..200>ms", .line = "longest time that a message waits for others; 0s: no batches"},                   \
    {IN_BATCH, "size", KEY_SIZE, FIELD(scenario_producer, batch_bytes), .min = 1, .max = 1 << 30,                      \
     .fallback = "16KiB", .range = "-|<1..64>KiB", .line = "a batch of this size is sent at once"}

#define TASK_KEYS                                                                                                      \
    {IN_CONSUMER, "after-disconnect", KEY_WORD, FIELD(scenario_consumer, after_disconnect),                            \
     .words = "interrupt|abandon|continue|give-up", .fallback = "abandon",                                             \
     .range = "20*-|6*interrupt|6*continue|give-up",                                                                   \
     .line = "the client still processes the running task (abandon), also prefetched messages (continue) or "          \
             "nothing (interrupt). give-up: as abandon, and it never consumes again"},                                 \
    {IN_CONSUMER, "after-cancel", KEY_WORD, FIELD(scenario_consumer, after_cancel),                                    \
     .words = "resubscribe|reconnect|ignore", .fallback = "resubscribe", .range = "12*-|4*reconnect|ignore",           \
     .line = "when the broker cancels it, the client subscribes again on the same connection, on a new one, or "       \
             "only after its connection has broken (ignore)"},                                                         \
    {IN_CONSUMER, "lost-prefetch", KEY_WORD, FIELD(scenario_consumer, stays_pending), .words = "freed|pending",        \
     .fallback = "freed", .range = "5*-|pending",                                                                      \
     .line = "pending: the messages of a lost connection return only after their consumer-timeout, and count "         \
             "against the prefetch until then"},                                                                       \
    {IN_CONSUMER, "heartbeats", KEY_WORD, FIELD(scenario_consumer, shares_thread), .words = "separate|shared",         \
     .fallback = "separate", .range = "8*-|shared",                                                                    \
     .line = "shared: the client sends no heartbeats during a task, so a long one breaks the connection"},             \
    {IN_CONSUMER, "retry", KEY_MAP, .inner = IN_RECONNECT, .range = "-|{}",                                            \
     .line = "when the client connects or subscribes again"}

/* The defaults are those of HAProxy 2.6. */
#define BALANCER_KEYS                                                                                                  \
    {IN_CLUSTER, "balancer", KEY_MAP, .offset = offsetof(struct scenario, balancer), .inner = IN_BALANCER,             \
     .range = "-|{}", .line = "health check of the load balancer, for clients with 'connect: balancer'"},              \
    {IN_BALANCER, "probe", KEY_WORD, FIELD(scenario_balancer, needs_answer), .words = "tcp|answer",                    \
     .fallback = "tcp",                                                                                                \
     .line = "tcp: the port must be open, as it is in a paused process; answer: the node must answer"},                \
    {IN_BALANCER, "interval", KEY_DURATION, FIELD(scenario_balancer, interval_ns), .min = MS, .max = INTERVAL_MAX,     \
     .fallback = "2s", .range = "-|3*<100..1000>ms", .line = "time between two checks of a node, and their timeout"},  \
    {IN_BALANCER, "fall", KEY_COUNT, FIELD(scenario_balancer, fall), .min = 1, .max = 1000, .fallback = "3",           \
     .range = "-|<1..3>", .line = "a node gets no new connections after so many failed checks in a row"},              \
    {IN_BALANCER, "rise", KEY_COUNT, FIELD(scenario_balancer, rise), .min = 1, .max = 1000, .fallback = "2",           \
     .range = "-|<1..3>", .line = "it gets them again after so many successful checks in a row"},                      \
    {IN_BALANCER, "on-down", KEY_WORD, FIELD(scenario_balancer, closes), .words = "keep|close", .fallback = "keep",    \
     .line = "whether the balancer closes the existing connections of a node that has failed its checks"}
/* clang-format on */

#endif
