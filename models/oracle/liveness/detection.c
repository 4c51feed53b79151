/* Detection: a failure detector of the kind `heartbeat` must follow AMQP 0-9-1 (4.2.7). Its decisions are compared with
 * the traffic that the host counts separately.
 *
 * The detector must act at the third check after the last byte. The first check still counts this byte, and the next
 * two find no traffic: "If a peer detects no incoming traffic for two heartbeat intervals or longer, it should close
 * the connection."
 *
 * The other kinds name the time from which they suspect the peer. The host of a run computes this time again, from the
 * definition of the kind and its own account of the heartbeats. It also reports the periods of each detector. */
#include "models/oracle/oracle_block.h"

#define CHECKS_AFTER_THE_LAST_BYTE 3
/* Two computations of a time round differently. */
#define ROUNDING_NS_MIN 100
#define ROUNDING_SHIFT 20

static void detection_judge(struct judgement *judgement, bool as_it_should, const struct mismatch *mismatch)
{
    judge_exercise(judgement, PROPERTY_DETECTION);
    if (!as_it_should)
        judge_breach(judgement, PROPERTY_DETECTION, &(struct message){.route = UINT16_MAX}, mismatch);
}

/* Heartbeats on a busy connection are allowed. */
void detection_heartbeat(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    detection_judge(judgement, seen->tag == 0 || seen->value == 1, MISMATCH(NO_HEARTBEAT, 0));
}

static void traffic_judge(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    detection_judge(judgement, (seen->tag >= CHECKS_AFTER_THE_LAST_BYTE) == (seen->value == 1),
                    seen->value == 1 ? MISMATCH(GIVES_UP, CHECKS_AFTER_THE_LAST_BYTE, seen->tag)
                                     : MISMATCH(HOLDS_ON, CHECKS_AFTER_THE_LAST_BYTE, seen->tag));
}

void detection_check(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    uint64_t difference_ns = seen->value > seen->tag ? seen->value - seen->tag : seen->tag - seen->value;
    if (seen->flags == CHECKED_TRAFFIC)
        traffic_judge(judgement);
    else if (seen->flags == CHECKED_SILENCE)
        detection_judge(judgement, difference_ns <= ROUNDING_NS_MIN + (seen->tag >> ROUNDING_SHIFT),
                        MISMATCH(DEADLINE, seen->tag, seen->value, seen->position));
    else if (difference_ns != 0) /* a right period alone does not test a detector */
        detection_judge(judgement, false,
                        MISMATCH(PERIOD, seen->tag, seen->value, seen->flags == CHECKED_CHECK_PERIOD));
}
