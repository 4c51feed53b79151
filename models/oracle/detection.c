/* Detection: a failure detector of the kind `heartbeat` must follow AMQP 0-9-1 (4.2.7). Its decisions are compared with
 * the traffic that the host counts separately. Other kinds are not judged.
 *
 * The detector must act at the third check after the last byte. The first check still counts this byte, and the next
 * two find no traffic: "If a peer detects no incoming traffic for two heartbeat intervals or longer, it should close
 * the connection." */
#include "models/oracle/oracle_block.h"

#define CHECKS_AFTER_THE_LAST_BYTE 3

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

void detection_check(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    detection_judge(judgement, (seen->tag >= CHECKS_AFTER_THE_LAST_BYTE) == (seen->value == 1),
                    seen->value == 1 ? MISMATCH(GIVES_UP, CHECKS_AFTER_THE_LAST_BYTE, seen->tag)
                                     : MISMATCH(HOLDS_ON, CHECKS_AFTER_THE_LAST_BYTE, seen->tag));
}
