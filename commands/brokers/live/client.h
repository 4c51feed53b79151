/* The process of a producer or consumer: steps models/client by the real clock, over sessions with real nodes. */
#ifndef CRASHQ_LIVE_CLIENT_H
#define CRASHQ_LIVE_CLIENT_H

#include "commands/brokers/live/cluster.h"

/* Runs until the process is killed. */
_Noreturn void live_client_run(const struct cluster *cluster, uint32_t actor);

#endif
