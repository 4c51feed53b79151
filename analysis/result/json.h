/* A small JSON writer. Objects and arrays can be nested. Numbers do not depend on the locale. */
#ifndef CRASHQ_JSON_H
#define CRASHQ_JSON_H

#include <glib.h>

#include "analysis/measures/measures.h"
#include "analysis/result/kind.h"

struct json {
    GString *text;
    guint depth;
    gboolean first; /* nothing written at this depth yet */
    gboolean one_line;
};
/* Begins a stored file: opens its object, and writes `schema`, `crashq` and, unless it is NULL, `scenario`. */
struct json json_stored(const char *scenario);
/* The same for a result, which also has its `kind`. */
struct json json_result(enum result_kind kind, const char *scenario);
/* Closes that object, and returns the text. Free it with g_free(). */
char *json_finish(struct json *json);
/* Takes such a text, and opens its object again for further members. */
struct json json_reopen(char *text);
void json_open(struct json *json, const char *key, char bracket); /* key NULL inside an array; bracket '{' or '[' */
void json_close(struct json *json, char bracket);                 /* '}' or ']' */
void json_string(struct json *json, const char *key, const char *value); /* value NULL: null */
void json_unsigned(struct json *json, const char *key, guint64 value);
void json_number(struct json *json, const char *key, double value); /* NAN: null */
/* value / 10^digits without rounding, for example nanoseconds as seconds. */
void json_decimal(struct json *json, const char *key, gint64 value, guint digits);
/* Nothing for an exact value. */
void json_range(struct json *json, const char *key, struct value_range range);
/* The member `bounds` of an estimate. Nothing for an exact one. */
void json_interval_range(struct json *json, const struct interval *interval);
void json_bool(struct json *json, const char *key, gboolean value);
void json_texts(struct json *json, const char *key, const GPtrArray *texts); /* texts NULL: an empty list */
struct json_object;
/* Writes a value that was read (fields.c), with all that it contains. */
void json_copy(struct json *json, const char *key, struct json_object *value);
/* Writes all measures. Dotted paths become nested objects. The object `availability` also contains the lists of
 * outages. Unless wall_s is NAN, the object `time` also contains `wall` and `events_per_second`. The object `bounded`
 * has the range of each measure that was cut short. */
void json_measures(struct json *json, const struct measures *measures, double wall_s);
/* Only their list `failover`. */
void json_failovers(struct json *json, const struct measures *measures);

#endif
