/* Checks the property `recovery` for the restart of a Kafka broker. A restarted broker learns its leaders from the
 * controllers, so it follows none before a majority of them has run. The oracle knows only crashes and restarts. It
 * does not demand that these controllers run at the same time, because a broker notices the crash of one only later. */
#include "models/oracle/kafka/timing.h"

static void boot_begins(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    node_set *met = timing_of(oracle)->met;
    uint32_t booted = judgement->seen->actor;
    node_set running = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        running |= (node_set)!node_view(oracle, node)->down << node;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        if (node == booted || met[node] != 0)
            met[node] = controllers_agree(oracle, site_nodes_around(oracle->config.standby, node), met[node] | running)
                            ? 0
                            : (met[node] | running);
    timing_mark(judgement, MARK_BOOT_LACKS_CONTROLLERS, met[booted] != 0);
}

void broker_restarts_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct timing *timing = timing_of(judgement->oracle);
    if (seen->kind == OBSERVE_CRASHED) {
        timing->met[seen->actor] = 0;
    } else if (seen->kind == OBSERVE_STARTED) {
        boot_begins(judgement);
    } else if (seen->kind == OBSERVE_ROLE && role_decode(seen).role == ROLE_BACKUP && timing->met[seen->actor] != 0 &&
               queue_state(judgement->oracle, seen->queue)->config.fences) {
        judge_breach(judgement, PROPERTY_RECOVERY, &(struct message){.route = seen->queue},
                     MISMATCH(FOLLOWS_UNTOLD, timing->met[seen->actor]));
    }
}
