/* Tells how far a simulated result applies to a real broker. Either measurements of that broker (recordings) cover the
 * scenario, or its settings come from the broker's source code (a profile), or it describes only crashq's own broker.
 * In doubt, the weaker statement is made. */
#ifndef CRASHQ_SCENARIO_EVIDENCE_H
#define CRASHQ_SCENARIO_EVIDENCE_H

#include <glib.h>

#include "sim/scenario/scenario.h"

#define EVIDENCE_OWN_BROKER "describes only crashq's own broker"
#define EVIDENCE_NO_PROFILE EVIDENCE_OWN_BROKER "; 'profile:' chooses a real one"
/* Begins the stored line if the profile's broker lacks a setting. evidence_lack() follows. */
#define EVIDENCE_PROFILE_DENIED EVIDENCE_OWN_BROKER ", because "

/* One line without a label or a full stop. It begins with "measured", "recorded", "read" or "describes". The caller
 * frees it. */
char *evidence_text(const struct scenario *scenario);
/* The same without the lists of changed keys, borrowed rules and values outside the recordings. */
char *evidence_short_text(const struct scenario *scenario);
/* Removes these lists from a stored line. The caller frees the result. */
char *evidence_shortened(const char *line);
/* Names a setting that the profile's broker lacks: "RabbitMQ 4.2.5 has no 'replication: passive'". NULL: the
 * broker has everything, or there is no profile. */
const char *evidence_lack(const struct scenario *scenario);
/* Whether that is the design of a queue. */
bool evidence_lacks_design(const struct scenario *scenario);

/* A sentence (char*) for each figure that runs have made doubtful: they met a rule that crashq lacks, or a fault of a
 * recording that differs from its prediction. `injected` is by fault. `unmet`: bits of enum profile_situation that the
 * runs rule out. The caller frees the array. */
GPtrArray *evidence_caveats(const struct scenario *scenario, const bool *injected, unsigned unmet);
/* The same for the rules that are fixed limits of the broker, so that a run which reaches one is certain to differ. */
GPtrArray *evidence_limits_reached(const struct scenario *scenario, const bool *injected, unsigned unmet);
/* Whether one of these doubts is about a rule that crashq lacks. */
bool evidence_has_gap(const struct scenario *scenario, const bool *injected, unsigned unmet);

/* For the loader, of a valid scenario with a profile. `root` is its tree with the values of the profile, and `tree` has
 * every default. `served`: its clients include a real program. */
struct evidence *evidence_find(const struct scenario *scenario, const struct tree_node *root,
                               const struct tree_node *tree, bool served);
void evidence_free(struct evidence *evidence);

#endif
