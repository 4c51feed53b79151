/* Suggests crashq's term when a scenario has an unknown word from RabbitMQ, Kafka or NATS. Such words only improve
 * error messages and are not accepted, unlike the few in spellings.h. Case, and the difference between '-', '_' and
 * '.', do not matter. A lookup returns NULL for any other word. */
#ifndef CRASHQ_SCENARIO_TERM_SUGGESTIONS_H
#define CRASHQ_SCENARIO_TERM_SUGGESTIONS_H

#include "sim/scenario/keys/keys.h"

const char *other_key_advice(enum key_place place, const char *name);
/* The key that has this among its other names (key_examples.h), or NULL. */
const struct key *other_key_renamed(enum key_place place, const char *name);
const char *other_measure_advice(const char *name);
const char *other_measure_renamed(const char *name);
const char *measure_other_names(const char *measure); /* "a|b" */
const char *other_value_renamed(const char *key, const char *value);
/* Takes the problem with a value, or NULL, and returns it with any advice appended. */
char *other_value_advise(char *problem, const char *key, const char *value);

#endif
