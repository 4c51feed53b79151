/* Paths of keys, joined by dots: `queues."orders.eu".fsync`. Names with characters other than letters, digits, `_` and
 * `-` need double quotes, but a space between two words does not. */
#ifndef CRASHQ_SCENARIO_PATH_H
#define CRASHQ_SCENARIO_PATH_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct path_part {
    char *text;
    uint32_t offset; /* of its first character in the path, counted in characters */
    bool quoted;
};

/* Splits a path into struct path_part (the caller frees the array with g_array_unref). After a problem returns NULL and
 * sets the problem and its position, counted in characters. */
GArray *path_split(const char *path, uint32_t *ret_offset, char **ret_problem);
static inline const struct path_part *path_at(const GArray *parts, guint index)
{
    return &g_array_index(parts, struct path_part, index);
}

/* Splits "a.b + c.d", which gives several keys the same value, into one struct path_part for each path. There is at
 * least one, and none has been checked. The caller frees the array. */
GArray *path_list_split(const char *list);
/* Joins them without spaces, as results name them. The caller frees the text. */
char *path_list_join(const GArray *paths);

/* Whether a name needs no quotes in a path. */
bool path_name_is_plain(const char *name);
/* Whether two names are equal, apart from `-` and `_`. */
bool path_names_equal(const char *a, const char *b);

#endif
