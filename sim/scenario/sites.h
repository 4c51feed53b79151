/* The two sites of a scenario with `cluster.standby`. Without one, all nodes are in the first site. */
#ifndef CRASHQ_SCENARIO_SITES_H
#define CRASHQ_SCENARIO_SITES_H

#include "models/contract/sites.h"
#include "sim/scenario/zones.h"

static inline bool scenario_has_standby(const struct scenario *scenario)
{
    return scenario->standby.nodes != 0;
}

static inline enum site scenario_site_of(const struct scenario *scenario, uint32_t node)
{
    return site_of_node(scenario->standby.nodes, node);
}

static inline node_set scenario_site_nodes(const struct scenario *scenario, enum site site)
{
    return (site == SITE_STANDBY ? scenario->standby.nodes : ~scenario->standby.nodes) &
           nodes_below(scenario->node_count);
}

static inline node_set scenario_site_brokers(const struct scenario *scenario, enum site site)
{
    return scenario_site_nodes(scenario, site) & nodes_below(scenario_brokers(scenario));
}

/* The nodes whose majority elects the leaders of passive queues in this site. */
static inline node_set scenario_site_voters(const struct scenario *scenario, enum site site)
{
    node_set others = scenario->controllers != 0 ? nodes_below(scenario_brokers(scenario)) : 0;
    return scenario_site_nodes(scenario, site) & ~others;
}

/* The site that may lead in this term. */
static inline enum site scenario_site_of_term(const struct scenario *scenario, uint64_t term)
{
    return scenario_has_standby(scenario) ? site_of_promotion(promotion_of_term(term)) : SITE_FIRST;
}

static inline node_set queue_site_replicas(const struct scenario_queue *queue, enum site site)
{
    return site == SITE_STANDBY ? queue->mirrors : queue->replicas;
}

/* In both sites. */
static inline node_set queue_all_replicas(const struct scenario_queue *queue)
{
    return queue->replicas | queue->mirrors;
}

/* The first site can span several zones. It has the name of the zone in which the first queue starts. */
static inline const char *scenario_site_name(const struct scenario *scenario, enum site site)
{
    const struct zones *zones = scenario->zones;
    return zones->names[site == SITE_STANDBY ? scenario->standby.zone : zones->of_node[scenario->queues[0].first]];
}

static inline bool fault_promotes(const struct scenario_fault *fault)
{
    return fault->kind != NULL && fault->kind->checked == STANDS_PROMOTION;
}

/* Whether a site can be promoted without waiting for the other one. */
static inline bool scenario_may_fail_over(const struct scenario *scenario)
{
    bool forces = scenario->standby.promote_ns != 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        forces |= scenario->faults[i].forced;
    return forces && scenario_has_standby(scenario);
}

#endif
