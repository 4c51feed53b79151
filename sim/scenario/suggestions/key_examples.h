/* Gives each key of a scenario a line that a user can paste into the file of `crashq init`, and says where it goes. */
#ifndef CRASHQ_SCENARIO_KEY_EXAMPLES_H
#define CRASHQ_SCENARIO_KEY_EXAMPLES_H

#include <glib.h>

#include "sim/scenario/keys/keys.h"

/* The format of a line to paste. */
#define PASTE(where, line) "      " where " | " line "\n"
#define PASTE_EXCHANGE PASTE("at the top level", "exchanges: {events: {type: fanout}}")
#define PASTE_DATABASE PASTE("at the top level", "dependencies: {db: {service: 5ms, concurrency: 10}}")

/* The key whose value contains this one, such as `retry` for `attempts`, or a fault's action for its options. NULL: the
 * key is at the top level, or directly in a section such as a queue. */
const struct key *key_parent(const struct key *key);
/* Its outermost parent, or the key itself. */
const struct key *key_top(const struct key *key);
/* One or more lines in the format of PASTE. NULL: users do not write this key. The caller frees the text. */
char *key_example(const struct key *key);

#define ZONE_NAMES "az|azs|availability-zone|availability-zones|region|regions|rack|racks|site|sites|dc|datacenter"
/* What other systems call this key, as "a|b", or NULL. Such a name is not accepted, but it takes the same value, so an
 * error can correct it. */
const char *key_other_names(const struct key *key);

#endif
