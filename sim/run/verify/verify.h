/* Declares the self-checks that the setting `cluster.verify` adds to a simulation, which are too slow for ordinary
 * runs. They change no event. Private to this folder.
 *
 * The invariant checker judges the steps of nodes and members, and its rules break properties (models/invariants). No
 * property covers the other tests, so a failed one ends the run like any other CHECK:
 *
 * - A node counts its objects again from time to time (`verify` of its model).
 * - Each step of another client must follow its settings (verify_client.h). A message that a producer passes over
 *   gets no answer, so this one failure breaks a property.
 * - An actor that asks to continue must get somewhere. */
#ifndef CRASHQ_VERIFY_H
#define CRASHQ_VERIFY_H

#include "sim/run/snapshot.h"
#include "sim/world/world.h"

struct verifier;

struct verifier *verifier_new(const struct world_shape *shape, struct world *world); /* which it then watches */
void verifier_free(struct verifier *verifier);                                       /* NULL: no effect */
void verifier_pass(struct verifier *verifier, struct state_pass *pass);

/* After an action. True: it has broken a rule of the invariant checker, and the effects have the verdict. */
bool verifier_report(struct verifier *verifier, struct world *world, const struct world_effects **ret_effects);
/* The same at the end of a run, for wrong replicated state. It is reported only now, because the oracle stops at the
 * first violation, and a lost message says more about a bug than a difference between replicas. */
bool verifier_end(struct verifier *verifier, struct world *world, const struct world_effects **ret_effects);

#endif
