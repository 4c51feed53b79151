/* Heartbeats of AMQP 0-9-1 (4.2.7), as RabbitMQ has them (rabbit_heartbeat). Any byte counts as a heartbeat, so a busy
 * connection needs none.
 *
 * With a timeout T the sender checks every T/2, and sends a heartbeat if it sent nothing since its last check. The
 * receiver checks every T, and suspects the peer at the second check in a row that finds nothing. That is 2 T to 3 T
 * after the last byte, depending on where that fell between two checks. Each further one of `misses` adds T. */
#include "models/base/units.h"
#include "models/detector/kinds.h"

void traffic_opened(struct traffic *traffic)
{
    *traffic = (struct traffic){.sent = 1, .heard = 1};
}

void traffic_sent(struct traffic *traffic)
{
    traffic->sent = 1;
}

void traffic_heard(struct traffic *traffic)
{
    traffic->heard = 1;
}

bool traffic_beat(struct traffic *traffic)
{
    bool idle = !traffic->sent;
    traffic->sent = 0;
    return idle;
}

bool traffic_check(struct traffic *traffic)
{
    traffic->misses = traffic->heard ? 0 : (uint8_t)(traffic->misses + (traffic->misses < UINT8_MAX));
    traffic->heard = 0;
    return traffic->misses >= TRAFFIC_MISSES_MAX + traffic->spare;
}

static int64_t heartbeat_half_timeout_ns(const struct detector_config *config)
{
    return config->timeout_ns / 2;
}

static int64_t heartbeat_timeout_ns(const struct detector_config *config)
{
    return config->timeout_ns;
}

static int64_t heartbeat_slowest_ns(const struct detector_config *config)
{
    int64_t checks = 3 + detector_spare_misses(config);
    return config->timeout_ns > NS_NEVER / checks ? NS_NEVER : checks * config->timeout_ns;
}

/* An end that just opened and has nothing to send is first heard a round trip and half a timeout later. */
const struct detector_row detector_heartbeat = {
    .send_ns = heartbeat_half_timeout_ns,
    .check_ns = heartbeat_timeout_ns,
    .tolerance_ns = heartbeat_half_timeout_ns,
    .slowest_ns = heartbeat_slowest_ns,
};
