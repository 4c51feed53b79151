/* Explains the wrong guesses whose correction depends on the other keys of their mapping. term_suggestions.h has the
 * advice that is always the same. */
#ifndef CRASHQ_SCENARIO_KEY_ADVICE_H
#define CRASHQ_SCENARIO_KEY_ADVICE_H

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/tree.h"

/* Reports an unknown key, with the keys that it may stand for. */
void unknown_name_report(struct problems *problems, struct place at, enum key_place place, const char *name);
/* The same for a key that `map` has, whose value and neighbours may give better advice. */
void unknown_key_report(struct problems *problems, enum key_place place, const struct tree_node *map,
                        const struct tree_node *name);

/* These add edits or lines to paste to the latest problem (line_edits.h), if they recognise the mistake. */

/* A producer's list of queues needs a fanout exchange. */
void fanout_advise(struct problems *problems, const struct tree_node *queues);
/* A share of failing jobs that changes over time needs a dependency. */
void outage_advise(struct problems *problems);
/* The first number of a value gets this unit, "/s" or "%", if it has none. */
void unit_edit(struct problems *problems, const struct tree_node *value, const char *unit);
/* A misspelt word, such as `round_robin`, becomes the nearest one of `words` ("a|b"). */
void word_edit(struct problems *problems, const char *key, const struct tree_node *value, const char *words);
/* `confirm-after: majority` in a passive queue becomes a quorum queue. */
void majority_edit(struct problems *problems, const struct tree_node *queue);
/* A heartbeat's `interval: 1s, timeout: 3s` becomes `timeout: 1s, misses: 3`. */
void misses_edit(struct problems *problems, const struct tree_node *detector);
/* Corrects the unknown measure `written` in the expectation `name`, or searches for it. `p99: 1s`, `latency.p99: 1s`
 * and `latency: {p99: 1s}` become `completion.p99: 1s`, and the mean and the maximum likewise. */
void measure_advise(struct problems *problems, const struct tree_node *name, const char *written,
                    const struct tree_node *condition);

#endif
