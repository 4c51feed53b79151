/* `crashq serve`: the simulated cluster at the pace of the real clock, behind real sockets. */
#ifndef CRASHQ_SERVE_DOOR_H
#define CRASHQ_SERVE_DOOR_H

#include "commands/programs/serve/control.h"
#include "commands/programs/serve/serving.h"
#include "commands/programs/serve/work_ledger.h"

#endif
