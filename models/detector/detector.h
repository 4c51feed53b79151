/* Failure detectors. A detector watches the peer at the other end of a connection, and suspects it if the peer is
 * silent for too long.
 *
 * The kind `heartbeat` accepts any byte as a sign of life. struct traffic records whether bytes arrived since the last
 * check. This needs no clock, so the model checker can explore it. The other kinds accept only heartbeats, which the
 * peer sends every `interval`. struct arrivals records their times. From these, each kind computes the time at which it
 * will suspect the peer if no further heartbeat arrives.
 *
 * Each kind is a file with a row (kinds.h). The host of a detector reports bytes and heartbeats to it, calls it at the
 * intervals that it requests while the process runs, and delivers its heartbeats. */
#ifndef CRASHQ_DETECTOR_H
#define CRASHQ_DETECTOR_H

#include <stdbool.h>
#include <stdint.h>

/* In the order of the words of `kind` in sim/scenario/keys/keys.c. */
enum detector_kind {
    DETECTOR_HEARTBEAT,
    DETECTOR_PHI,
    DETECTOR_FRESHNESS,
    DETECTOR_MONITOR,
    DETECTOR_LEARNED,
    DETECTOR_KINDS,
};

#define DETECTORS_MAX 4 /* that watch one peer */

struct detector_config { /* filled by the loader; a kind reads its own fields */
    uint8_t kind;        /* enum detector_kind */
    bool only_suspects;  /* it keeps the connection, and trusts the peer when that is heard again */
    uint32_t misses;     /* HEARTBEAT: checks in a row without traffic; at least two are needed */
    int64_t timeout_ns;  /* HEARTBEAT; 0: no detector */
    int64_t interval_ns; /* the others: between two heartbeats */
    uint32_t window;     /* PHI, FRESHNESS, LEARNED: heartbeats from which the next one is estimated */
    uint32_t threshold;  /* PHI: the probability that a living peer is this late is below 10^-threshold */
    int64_t min_deviation_ns, acceptable_pause_ns; /* PHI */
    int64_t alpha_ns;                              /* FRESHNESS */
    int64_t poll_ns;                               /* MONITOR */
    int64_t mistake_every_ns;                      /* LEARNED: the aim; at least interval_ns */
    int64_t margin_ns[2];                          /* LEARNED: the smallest and the largest one */
};

/* True: it uses struct traffic. False: it uses struct arrivals. */
static inline bool detector_counts_bytes(const struct detector_config *config)
{
    return config->kind == DETECTOR_HEARTBEAT;
}

/* Whether there is a detector at all. */
static inline bool detector_watches(const struct detector_config *config)
{
    return !detector_counts_bytes(config) || config->timeout_ns > 0;
}

/* HEARTBEAT: the checks without traffic that it allows beyond the two of AMQP. */
static inline uint8_t detector_spare_misses(const struct detector_config *config)
{
    return config->misses > 2 ? (uint8_t)(config->misses - 2) : 0;
}

/* ---- times for the host ---- */

int64_t detector_send_ns(const struct detector_config *config); /* between two heartbeats of an idle end */
int64_t detector_silence_ns(const struct detector_config *config); /* the longest one of a peer that works */
/* Between two checks. 0: the next check is at detector_suspects_ns(). */
int64_t detector_check_ns(const struct detector_config *config);
/* A heartbeat that is less late than this never makes a living peer suspect. */
int64_t detector_tolerance_ns(const struct detector_config *config);
/* The longest time from the last byte of a peer until it is suspected, on a network that was regular before. */
int64_t detector_slowest_ns(const struct detector_config *config);

/* ---- HEARTBEAT: bytes between two checks ---- */

#define TRAFFIC_MISSES_MAX 2

struct traffic {
    uint8_t sent;   /* bytes were sent since the last heartbeat */
    uint8_t heard;  /* bytes arrived since the last check */
    uint8_t misses; /* consecutive checks without bytes */
    uint8_t spare;  /* detector_spare_misses() */
};

/* The connection has just opened. Opening it sent bytes in both directions. */
void traffic_opened(struct traffic *traffic);
void traffic_sent(struct traffic *traffic);  /* bytes were sent to the peer */
void traffic_heard(struct traffic *traffic); /* bytes of the peer arrived, including heartbeats */
/* Called every detector_send_ns(). Returns whether to send a heartbeat, which then counts as sent. */
bool traffic_beat(struct traffic *traffic);
/* Called every detector_check_ns(). Returns whether the peer is suspected. */
bool traffic_check(struct traffic *traffic);

/* ---- the other kinds: arrivals of heartbeats ---- */

/* The peer opens its end a round trip later than the first end, so its first heartbeat may take this much longer (as
 * expected-response-after in Akka). */
#define DETECTOR_FIRST_NS INT64_C(1000000000)

struct arrivals {
    int64_t heard_ns;     /* the latest heartbeat; before the first one: DETECTOR_FIRST_NS after the opening */
    uint64_t sequence;    /* of the latest heartbeat; 0: there was none */
    uint32_t count;       /* samples in the window */
    uint32_t oldest;      /* its place, once the window is full */
    int64_t sum_ns;       /* of the samples */
    uint64_t squares[2];  /* ... and of their squares, low word first */
    int64_t samples_ns[]; /* PHI, LEARNED: time between heartbeats; FRESHNESS: arrival minus sequence * interval */
};

/* The size of a struct arrivals with its window; 0: the kind has none. */
uint64_t arrivals_bytes(const struct detector_config *config);
void arrivals_opened(struct arrivals *arrivals, const struct detector_config *config, int64_t now_ns);
/* A heartbeat arrived. Sequences count intervals of the sender's clock, from 1. An overtaken one has no effect. */
void arrivals_heard(struct arrivals *arrivals, const struct detector_config *config, uint64_t sequence, int64_t now_ns);
/* The time from which the peer is suspected if no further heartbeat arrives. */
int64_t detector_suspects_ns(const struct detector_config *config, const struct arrivals *arrivals);

#endif
