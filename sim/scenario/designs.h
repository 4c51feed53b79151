/* Defines the replication designs, such as `active` and `passive-sync`. A design means the same in a file, in --set and
 * in --replication, because they share two steps: design_switch() changes the design of a queue, and the loader then
 * fills in the settings that the design needs. */
#ifndef CRASHQ_SCENARIO_DESIGNS_H
#define CRASHQ_SCENARIO_DESIGNS_H

#include "sim/scenario/yaml/tree.h"

enum design {
    DESIGN_ACTIVE,
    DESIGN_PASSIVE_ASYNC,
    DESIGN_PASSIVE_SYNC,
    DESIGN_QUORUM,
    DESIGN_NONE, /* `--replication all` has only the designs before this one */
    DESIGN_FALLBACK,
    DESIGNS,
};
extern const char *const design_names[DESIGNS];

struct loading;

/* The design of a queue in the tree of a scenario. A passive queue is asynchronous if any producer gets its confirms
 * from the leader alone. DESIGNS: its `replication` is invalid. */
enum design design_of_queue(const struct tree_node *root, const char *queue);

/* Gives a queue of `root` the `replication` in `word`, which it takes. A queue that has this design already stays as it
 * is. Any other loses the keys that belong to its old design, with a note for those that the user may miss. */
void design_switch(struct tree_node *root, const char *queue, struct tree_node *word, struct problems *problems);
/* Removes the keys from a variant's mapping of a queue that would turn the design in `word` into another one. */
void design_impose(struct tree_node *queue, const struct tree_node *word);
/* Reports each queue that names one design, but has another because of its further keys. */
struct loading;
void design_conflicts_report(struct loading *loading, const struct tree_node *root);

/* ---- design_defaults.c ---- */

/* A copy of the tree in which each consumer of an active queue has the `dedupe` that it needs. The added values have no
 * place. NULL: there is no active queue. */
struct tree_node *design_defaults_fill(const struct loading *loading, const struct tree_node *root);
/* The default `confirm-after` of an active queue. */
struct scenario_queue;
const char *active_confirm_after(const struct scenario_queue *queue);

/* ---- design_variants.c ---- */

#define SET_OF_VARIANT "variants."

/* Replaces the variants of `root` by one for each design in the list of --replication, and then applies each --set that
 * begins with SET_OF_VARIANT. A result's scenario.yaml therefore needs no option to repeat them. Below `generated`,
 * `designs` gets the settings of each design as a text, `unsupported` the reason for each one that cannot run, and
 * `unsupported-by` the broker for each one that the profile lacks. */
void designs_generate(struct loading *loading, struct tree_node *root, const char *list, bool with_faults);

#endif
