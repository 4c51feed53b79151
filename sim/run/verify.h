/* The key `cluster.verify`: tests that are too slow for an ordinary run, and that no property covers. They change no
 * event, and a failed one ends the run like any other CHECK. Private to this folder.
 *
 * - A node counts its objects again from time to time (`verify` of its model).
 * - Each step of a client must follow its settings (verify_client.h).
 * - An actor that asks to continue must get somewhere. */
#ifndef CRASHQ_VERIFY_H
#define CRASHQ_VERIFY_H

#include "sim/run/saved.h"
#include "sim/world/world.h"

struct verifier;

struct verifier *verifier_new(const struct world_shape *shape, struct world *world); /* which it then watches */
void verifier_free(struct verifier *verifier);                                       /* NULL: no effect */
void verifier_pass(struct verifier *verifier, struct state_pass *pass);

#endif
