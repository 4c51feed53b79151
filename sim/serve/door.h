/* `crashq serve`: the simulated cluster at the pace of the real clock, behind real sockets. */
#ifndef CRASHQ_SERVE_DOOR_H
#define CRASHQ_SERVE_DOOR_H

#include "sim/serve/control.h"
#include "sim/serve/server.h"

#endif
