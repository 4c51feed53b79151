/* Reads result.json with json-c, and indexes its values by the paths that measures have. */
#ifndef CRASHQ_STORED_JSON_H
#define CRASHQ_STORED_JSON_H

#include <glib.h>

/* A map from the path of each number, string and word to its text, such as "variants.0.name" -> "sync". Entries of a
 * list are numbered from 0. A null has no entry. Free it with g_hash_table_unref(). NULL: the text is not JSON, and the
 * caller frees *ret_problem. */
GHashTable *stored_json_parse(const char *text, char **ret_problem);
/* The same for the result.json of a directory. NULL: an error was printed, and *ret_status is the exit status. */
GHashTable *stored_json_read(const char *directory, int *ret_status);
/* The same as a tree, for fields.h. Free it with json_object_put(). */
struct json_object *stored_json_tree(const char *directory, int *ret_status);
/* The format of the result. Formats 1 and 2 both give 1. 0: the field is invalid. */
guint64 stored_json_format(GHashTable *values);

/* The value at a path, printed as by printf(). NULL: there is none. */
const char *json_value_at(GHashTable *values, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* NAN: there is no number. */
double json_number_at(GHashTable *values, const char *format, ...) G_GNUC_PRINTF(2, 3);

#endif
