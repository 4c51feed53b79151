/* Writes definitions for review: JSON with one entry on each line, and the diff of two such texts. */
#ifndef CRASHQ_AUDIT_EXPORT_H
#define CRASHQ_AUDIT_EXPORT_H

#include "sim/scenario/tree.h"

#define EXPORT_MASK "***"

/* Replaces each password in a URI, and each value whose key names a secret, by EXPORT_MASK, and counts them in
 * *ret_masked. The caller frees the text. */
char *export_text(const struct tree_node *definitions, guint *ret_masked);

/* A unified diff, which is empty for equal texts. Both end with a newline. The caller frees it. */
char *export_diff(const char *before, const char *before_name, const char *after, const char *after_name);

#endif
