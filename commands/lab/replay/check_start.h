/* The first state and the memory of a check, which its repetition needs too. */
#ifndef CRASHQ_REPLAY_CHECK_START_H
#define CRASHQ_REPLAY_CHECK_START_H

#include <glib.h>

#include "sim/check/check.h"

/* The state in which the check starts if the scenario has `check.from: 12s`: that of a run at this time. NULL: a new
 * world. False: the run reached a limit of the simulator; an error was printed. */
bool check_start(const struct scenario *scenario, struct world_snapshot **ret_start);

/* The memory that a check may use without --memory, in bytes; 0: unknown. */
guint64 check_memory_default(void);

#endif
