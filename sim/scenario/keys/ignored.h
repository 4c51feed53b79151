/* A setting that the scenario overrides or ignores, such as `partitions` on a queue that is no log, would make a run
 * answer another question than the user asked. So it is an error, but only once all variants are known: they, --set and
 * --replication may switch a feature off, and leave its settings in place.
 *
 * A text is therefore loaded twice (load_file.c). The first pass only takes notes, and the second one reports those
 * that are errors. A stored result must open, so its settings stay notes. */
#ifndef CRASHQ_SCENARIO_IGNORED_H
#define CRASHQ_SCENARIO_IGNORED_H

#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/line_edits.h"

struct ignored {
    GHashTable *sources; /* the key of a note -> 1 + the source of its place; in the second pass, only the errors */
    GHashTable *edits;   /* the keys that corrections have set, because several errors can need the same one */
    bool runs_variants;  /* the command runs those that `loading->only` selects */
    bool reports;        /* the second pass */
};

/* The caller frees it. */
char *ignored_key(uint32_t line, uint32_t column, const char *message);

/* Whether a user has written the text at this place for today's release. */
bool place_is_users(const struct loading *loading, struct place at);

/* As problem_note(). True: it has reported an error, and the caller can add the edits that correct it. */
bool ignored_report(struct loading *loading, struct place at, bool is_ignored, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/* The queue of a producer, of a consumer, or the queue itself. */
uint32_t entry_queue(const struct scenario *scenario, enum key_place place, uint32_t index);

/* Add an edit to the latest error, which removes a key from a mapping, or gives it a value. */
void problem_remove_key(struct problems *problems, const struct tree_node *map, const char *key);
void ignored_correct(struct loading *loading, const struct tree_node *map, const char *key, const char *value);

#endif
