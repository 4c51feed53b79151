/* The sessions of Kafka's brokers with the active controller. All functions need shape.keeps_sessions. Private to this
 * folder. */
#ifndef CRASHQ_RUN_SESSIONS_H
#define CRASHQ_RUN_SESSIONS_H

#include "sim/run/simulator_state.h"

void sessions_init(struct simulator *sim);
void sessions_check(struct simulator *sim);                                           /* DUE_SESSIONS */
void sessions_disturbed(struct simulator *sim, bool link_heals);                      /* a fault has begun or ended */
void sessions_link(struct simulator *sim, uint32_t one, uint32_t other, bool is_cut); /* of two actors */
/* A heartbeat of another node has arrived, and its detector has a new deadline. */
void sessions_heard(struct simulator *sim, uint32_t node, uint32_t peer, int64_t deadline_ns);
void sessions_crashed(struct simulator *sim, uint32_t node);
void sessions_woken(struct simulator *sim, uint32_t node); /* its pause has ended */
/* A broker has booted. True: it reaches no active controller, and its ACTION_SERVE is due again when it does. */
bool sessions_boot_waits(struct simulator *sim, uint32_t node);
void sessions_recovered(struct simulator *sim, uint32_t node);
/* A broker asks to stop. Returns the time for which it lives on, or NS_NEVER if it reaches no active controller. */
int64_t sessions_leave(struct simulator *sim, uint32_t node);

/* Completes an ACTION_SESSIONS that is due. False: the node cannot take it. */
bool sessions_due(const struct simulator *sim, struct action *action);
/* How much longer than its detector says a node keeps a silent connection; it then asks again. */
int64_t sessions_patience_ns(const struct simulator *sim, uint32_t connection, int64_t overdue_ns);
/* The time until the next check of a leader for followers that lag. */
int64_t sessions_lag_check_ns(const struct simulator *sim, uint32_t node, int64_t every_ns);

/* A broker opens its port for clients only when it has registered (BrokerServer.scala: startup). */
static inline bool sessions_refuse(const struct simulator *sim, uint32_t node)
{
    return (sim->sessions.unregistered >> node & 1) != 0;
}

#endif
