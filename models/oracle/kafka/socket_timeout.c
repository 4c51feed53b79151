/* Checks the property `socket-timeout`, for a Kafka producer with `acks: 0`. If its socket to the leader stays full,
 * the producer must disconnect one request time-out after its last publish, neither earlier nor later. */
#include "models/oracle/kafka/timing.h"

void sockets_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const int64_t *range_ns = judgement->circumstances->socket_ns;
    struct retry_view *view = retry_view(judgement->oracle, seen->actor);
    if (seen->kind == OBSERVE_SENT)
        view->due_ns = judgement->circumstances->now_ns;
    if (!wire_event_is(seen, WIRE_SOCKET_FULL))
        return;
    struct wire_full_socket full = wire_full_socket_decode(seen);
    int64_t waited_ns = full.now_ns - view->due_ns;
    timing_mark(judgement, MARK_SOCKET_TIMES_OUT, full.closed);
    timing_judge(judgement, PROPERTY_SOCKET_TIMEOUT, observer_view(judgement)->config.queue,
                 full.closed ? waited_ns >= range_ns[0] : waited_ns <= range_ns[1],
                 MISMATCH(SOCKET_WAIT, (uint64_t)range_ns[0], full.closed, (uint64_t)waited_ns));
}
