/* What happens around the brokers when a scenario has a standby site: an operator or an automatic failover promotes a
 * site (operator.c), and the clients follow (routes.c). models/replication/passive_sites.c has the brokers' part. */
#ifndef CRASHQ_RUN_SITES_H
#define CRASHQ_RUN_SITES_H

#include "sim/run/simulator_state.h"
#include "sim/scenario/sites.h"

struct site_client {
    uint32_t promotion; /* the last one that it has followed */
    bool hurries;       /* it has just moved, so its next attempt has no back-off */
};

struct sites {
    event_handle review;
    int64_t review_ns;
    int64_t unreached_ns; /* since when the other site has reached no leader of some queue; NS_NEVER: it does */
    int64_t ordered_ns;   /* the last promotion */
    node_set untold;      /* the nodes that must still get its command */
    uint32_t newest;      /* the highest promotion that was ordered, or that a node has reported */
    uint32_t forced;      /* the highest one that was forced; 0: none */
    enum site wanted;
    bool is_planned; /* the last order was */
    bool watches;    /* the other site has reached all leaders since then */
    /* The term of the newest leader of each queue, and then a struct site_client for each client. */
    uint64_t terms[];
};

static inline struct site_client *site_client_of(const struct simulator *sim, uint32_t actor)
{
    struct site_client *clients = (struct site_client *)&sim->sites->terms[scenario_queue_total(sim->scenario)];
    return &clients[actor - sim->shape->node_count];
}

/* The site that has the newest leader of the queue. */
static inline enum site sites_serving(const struct simulator *sim, uint32_t queue)
{
    return sim->sites != NULL ? site_of_promotion(promotion_of_term(sim->sites->terms[queue])) : SITE_FIRST;
}

/* The brokers to which the addresses of this client lead now. */
static inline node_set sites_client_brokers(const struct simulator *sim, uint32_t actor)
{
    enum site site = sim->sites != NULL ? site_of_promotion(site_client_of(sim, actor)->promotion) : SITE_FIRST;
    return scenario_site_brokers(sim->scenario, site);
}

/* operator.c */
bool sites_promote(struct simulator *sim, enum site site, bool forced); /* false: that site serves already */
void sites_review_soon(struct simulator *sim);

/* routes.c */
void routes_review(struct simulator *sim);
void routes_stepped(struct simulator *sim, uint32_t actor, const struct action *action,
                    const struct world_effects *effects);
bool routes_permit(struct simulator *sim, const struct due *due, struct action *action);
void routes_enforce(struct simulator *sim, uint32_t actor); /* the event that routes_stepped() has scheduled */

#endif
