/* The profile with which a real broker is predicted. */
#ifndef CRASHQ_LIVE_PROFILE_H
#define CRASHQ_LIVE_PROFILE_H

#include "sim/scenario/scenario.h"

/* If the scenario has no `profile`, sets *ret_changed to a copy with that of this broker, which the caller frees.
 * Prints a note if it has another one. False: an error was printed. */
bool live_profile_choose(const struct scenario *scenario, const char *title, const char *version,
                         struct scenario **ret_changed);

#endif
