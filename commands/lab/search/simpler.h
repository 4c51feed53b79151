/* Simpler values for the keys of a scenario, with which a failing run is reduced. */
#ifndef CRASHQ_SIMPLER_H
#define CRASHQ_SIMPLER_H

#include <glib.h>

/* Simpler values (char *) for a key with this value, the simplest first: smaller counts and rates, shorter times, fewer
 * digits. */
GPtrArray *values_simpler(const char *key, const char *text);

#endif
