/* Rewrites the spellings that newcomers guess into the standard ones, so that the rest of the loader knows only one.
 *
 * A spelling is accepted only if it has exactly one meaning, and was an error before. There are two steps. Keys are
 * renamed as soon as they enter the tree, so that a file, its variants and --set can mix spellings. Values, and
 * the times and targets of faults, are resolved after the last change: if --set moves the `at` of a fault, its `until`
 * stays where it is. */
#ifndef CRASHQ_SCENARIO_SPELLINGS_H
#define CRASHQ_SCENARIO_SPELLINGS_H

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/tree.h"

struct loading;

struct fault_kind;

struct spelling {
    enum key_place place;
    const char *name;
    const char *standard; /* the key that it usually stands for; NULL: it changes the form of a fault */
};
extern const struct spelling spellings[]; /* ends with a NULL name */

struct value_spelling {
    enum key_place place;
    const char *key;
    const char *guess;    /* a regular expression for the whole value */
    const char *standard; /* can refer to its groups. NULL: an empty mapping */
    struct {
        const char *key, *value;
    } implies;         /* a default for another key of the same mapping */
    const char *inner; /* the standard value is a mapping with this key */
};
extern const struct value_spelling value_spellings[]; /* ends with a NULL key */

/* The mappings of a file or an overlay at a place, which is a section or an entry of one. Free only the list. */
GPtrArray *spelled_maps(const struct tree_node *root, enum key_place place);
/* The standard key for this spelling, or `name` itself. */
const char *spelling_standard(enum key_place place, const char *name);
/* A part of a path (path.h) in a form that is the same for all its spellings. */
const char *spelled_path_part(const GArray *parts, guint index);
/* The kind whose action is a key of this entry of `faults`, or NULL. */
const struct fault_kind *spelled_fault_kind(const struct tree_node *fault);
/* The key that ends this fault after a time: `for` or `restart`. NULL: it has no single length. */
const char *fault_length_key(const struct fault_kind *kind);
/* Whether this entry of `faults` only ends earlier ones, as {at: 20s, heal: all} does. It has no position in the names
 * of faults, such as kill2, because these names seed their random choices. */
bool fault_is_ending(const struct tree_node *entry);

/* Renames the keys of a file or an overlay. */
void spellings_rename(struct tree_node *root, struct problems *problems);
/* Prepares a fault for a path that ends with `name`: a key with the same purpose gets that name, so that the new value
 * replaces it. Returns whether `name` is a valid key there. `of_variant`: the path is meant for the scenario's own
 * fault, and this one only has the same name. As in earlier releases, `for` then leaves its `restart` alone. */
bool spelling_adopt(struct tree_node *fault, const char *name, bool of_variant);
/* Resolves the values of one mapping at this place. */
void spelled_map_resolve(enum key_place place, struct tree_node *map);
/* Both return a copy that the caller frees, or NULL if the tree is standard already. The second includes the first. */
struct tree_node *spelled_values_resolve(const struct tree_node *root);
struct tree_node *spellings_resolve(struct loading *loading, const struct tree_node *root);

#endif
