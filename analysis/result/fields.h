/* Reads the tree of a result.json. Every function accepts NULL and values of another type, because releases differ in
 * their fields. A path is a key, or keys separated by dots; "" is the value itself. Results belong to the tree. */
#ifndef CRASHQ_FIELDS_H
#define CRASHQ_FIELDS_H

#include <glib.h>

#include "analysis/statistics/statistics.h"

struct json_object;

struct json_object *field(struct json_object *object, const char *path);
struct json_object *field_member(struct json_object *object, const char *key); /* which can have dots */
enum field_type { FIELD_NULL, FIELD_BOOL, FIELD_NUMBER, FIELD_TEXT, FIELD_LIST, FIELD_OBJECT };
enum field_type field_type(struct json_object *value);
const char *field_text(struct json_object *object, const char *path); /* "": there is none */
const char *field_text_or_null(struct json_object *object, const char *path);
bool field_is(struct json_object *object, const char *path, const char *text);
double field_number(struct json_object *object, const char *path); /* NAN: there is none */
/* Exact also above 2^53, as seeds are. False: there is no whole number from `least` to `most`. */
bool field_whole(struct json_object *object, const char *path, guint64 least, guint64 most, guint64 *ret_number);
struct interval field_interval(struct json_object *object, const char *path);
/* Entries of a list. NULL: after the last one. */
struct json_object *field_item(struct json_object *object, const char *path, guint index);
guint field_count(struct json_object *object, const char *path);
/* The keys (const char*) in the order of the file. The caller frees the array. */
GPtrArray *field_keys(struct json_object *object, const char *path);

#endif
