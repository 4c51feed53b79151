/* A check and its result. */
#ifndef CRASHQ_CHECKED_H
#define CRASHQ_CHECKED_H

#include <glib.h>

#include "sim/check/check.h"

struct checked {
    const struct scenario *scenario;
    const struct world_shape *shape;
    struct check_result result;
    struct world_snapshot *start; /* the first state; NULL: a new world */
    struct property_set expected; /* see properties_expected() */
    bool running;                 /* `result` has only the rounds and traces so far */
    gint64 began_us;
    double seconds;
};

/* A list of struct judgement. A failed CHECK in a model counts as a violation. */
GArray *checked_judgements(const struct checked *checked);
/* The text of result.json. `wall` adds memory and time, which differ between machines and are therefore not written to
 * files. Free it with g_free(). */
char *checked_json(const struct checked *checked, gboolean wall);
/* Writes the result folder. False: an error was printed. */
struct output_options;
gboolean checked_write(const struct checked *checked, const struct output_options *output, const char *directory);

#endif
