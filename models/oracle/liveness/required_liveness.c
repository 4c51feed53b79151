/* Judges liveness that the user demands in a check: see required_liveness.h. */
#include "models/oracle/liveness/required_liveness.h"

#include "models/oracle/liveness/quorum_available.h"

bool liveness_is_demanded(const struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    return queue_state(oracle, queue)->config.no_excuses && !quiet_decode(judgement->seen).timeout_pending &&
           2 * bits_count(nodes_up(oracle)) > oracle->config.nodes;
}

void required_liveness_at_rest(struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_state *state = queue_state(oracle, queue);
    node_set nodes = nodes_up(oracle), replicas = state->config.replicas, leaders = queue_leaders(state, nodes);
    struct message message = {.route = queue};
    if (!liveness_is_demanded(judgement, queue))
        return;
    bool passive = state->config.replication == REPLICATION_PASSIVE;
    uint32_t confirming = bits_count(passive ? state->in_sync & nodes : replicas & nodes);
    if (passive && leaders == 0)
        judge_finding(judgement, PROPERTY_LEADER_RETURNS, &message, MISMATCH(NO_LEADER, nodes, state->epoch));
    if (!queue_works(oracle, state, nodes) || !queue_confirms(state, nodes) || confirming < state->config.min_in_sync)
        judge_finding(judgement, PROPERTY_SERVES, &message, MISMATCH(TOO_FEW, nodes, leaders));
    if (passive && (replicas & ~nodes) == 0 && state->in_sync != replicas)
        judge_finding(judgement, PROPERTY_REDUNDANCY_RETURNS, &message, MISMATCH(NOT_IN_SYNC, nodes, state->in_sync));
}
