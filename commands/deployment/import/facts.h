/* Lets the file readers of `crashq import` record facts about a broker, such as its version or number of nodes.
 *
 * Files hold passwords, in any place. So a message can name a key, a queue or a file, but it quotes no line, and no
 * value of a key that the reader does not know. */
#ifndef CRASHQ_IMPORT_FACTS_H
#define CRASHQ_IMPORT_FACTS_H

#include "commands/deployment/import/import_state.h"
#include "sim/scenario/keys/keys.h"

/* A file names the version. A text that begins with no number does not count. */
void import_version_put(struct import *import, const char *text, struct place at);
/* A file names the number of nodes. The last one counts. */
void import_nodes_put(struct import *import, gint64 nodes, struct place at);
/* A part of a file can change an answer, and was not read. `import->gaps` groups such notes. */
void import_unread(struct import *import, struct place at, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Turns `gaps` and `notes` into notes of the problems. */
void import_notes_finish(struct import *import);

/* The whole number at a path. Another value is a problem. */
gint64 import_number(struct import *import, const struct tree_node *node, const char *path, gint64 otherwise);
/* The same for true and false, also as in YAML 1.1. */
bool import_flag(struct import *import, const struct tree_node *node, const char *path, bool otherwise);

/* The collection under a key, which is added if it is missing or has another kind. */
struct tree_node *collection_in(struct tree_node *map, const char *key, enum tree_kind kind);
/* Appends an empty mapping to a list of the description. */
struct tree_node *import_entry_add(struct import *import, const char *section, struct place at);
/* Copies the node at a path, if there is one. */
void put_from(struct tree_node *map, const char *key, const struct tree_node *node, const char *path);
void put_text_at(struct tree_node *map, const char *key, const char *text, struct place at);

struct amount {
    guint64 value;           /* a count, bytes or nanoseconds, as the key demands */
    const char *kind, *name; /* of its owner, for the note */
    struct place at;
};

/* Writes the nearest value that a key of the scenario can have, with a note if it differs. */
void import_amount_put(struct import *import, struct tree_node *map, const struct key *key, struct amount amount);
/* A product that stops at G_MAXINT64. */
guint64 product_of(guint64 count, guint64 unit);

#endif
