/* Finds the few bindings of an exchange that can match a routing key, without a look at all the others. */
#ifndef CRASHQ_SCENARIO_BINDING_INDEX_H
#define CRASHQ_SCENARIO_BINDING_INDEX_H

#include <glib.h>

#include "sim/scenario/scenario.h"

/* Points into the bindings of the scenario. Free it with g_hash_table_unref(). */
GHashTable *binding_index_new(const struct scenario *scenario);
/* All bindings of the exchange that match the key, and maybe some others. The caller frees the array. */
GPtrArray *binding_index_find(GHashTable *index, uint32_t exchange, const char *key);

#endif
