/* Lets the loader read scenario files of other releases: it translates older spellings, and refuses a newer format. No
 * other part of the loader knows an old spelling. CHANGELOG.md lists them. */
#ifndef CRASHQ_SCENARIO_FORMATS_H
#define CRASHQ_SCENARIO_FORMATS_H

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/tree.h"

enum { FORMAT_NARROW = 3 }; /* the last one in which a short name in `expect` was one measure */
#define EXPECT_OFF "off"    /* the condition that removes an expectation */
/* The max-outage of such a format with measures.deadline. Unlike the measure's usual name, it is untested if the
 * windows missed an outage. The spelling keeps that difference when the scenario is stored again. */
#define FORMAT_WINDOWED_OUTAGE "availability.publish.\"max-outage\""

/* Removes `schema`, and returns the format. If that is newer than this release, its problem replaces all others.
 * `root` is the tree of `text`, or NULL if this release cannot parse the text. */
guint64 format_take(struct tree_node *root, const char *text, struct problems *problems);
/* The scenario of a reproducer with this format, as a file of its own. The caller frees it. */
char *format_stated(const char *text, guint64 format);

/* The scenario of a reproducer that this release (NULL: unknown) wrote, with the values with which it ran. The caller
 * frees it. */
char *format_reproducer_translate(const char *text, const char *release);

/* Renames a key, if `map` has it. Reports a mapping that has both spellings. */
void format_rename(struct tree_node *map, const char *old, const char *now, struct problems *problems);
/* Translates the tree of a file, but not its variants. Then calls spellings_rename(), as each translation does. */
void format_translate_file(struct tree_node *root, struct problems *problems);
/* Translates each `expect` of a file of FORMAT_NARROW or lower, after its --set. */
void format_translate_expect(struct tree_node *root, struct problems *problems);
/* Fills an empty `expect` of a variant with `off` for each shared expectation. */
void format_variant_expect(struct tree_node *overlay, const struct tree_node *root);
/* Whether a reproducer of this format means the expectation `text` by `stored`. NULL equals only NULL. */
bool format_expectation_is(const char *stored, guint64 format, const char *text);
/* Translates a tree again after a --set, a variant or `vary` has changed it. */
void format_translate_changes(struct tree_node *root, struct problems *problems);

/* Keys that selected the behaviour of an earlier release. The translation drops them with this note. */
extern const char *const format_dropped_keys[]; /* ends with NULL */
#define FORMAT_DROPPED_NOTE "dropped the key '%s', which no longer has an effect"

/* The `rate-unit` that crashq 0.7.0 guessed for this value of `rate`, which the caller frees. NULL: it names no file,
 * the file is clear, or the scenario is not from that release. */
char *format_rate_unit(const struct tree_node *rate, const struct problems *problems);
/* Writes these units into the tree of a file, so that it can be stored again. */
void format_translate_rates(struct tree_node *root, struct problems *problems);

/* For a key with an old spelling: the key of `map` that a new value of `name` replaces. NULL for all other keys. */
const char *format_key(enum key_place place, const struct tree_node *map, const char *name);
/* Whether an older release called this fault `name`. The fault has no name of its own; `number` counts from 1. */
bool format_fault_is(const struct tree_node *fault, guint number, const char *name);

#define DEADLINE_DEFAULT_NS (5 * NS_PER_S) /* `measures.deadline: auto` is at least this */

#endif
