/* A check, and the functions that report it. */
#ifndef CRASHQ_CHECKED_H
#define CRASHQ_CHECKED_H

#include <glib.h>

#include "sim/check/check.h"

struct checked {
    const struct scenario *scenario;
    const struct world_shape *shape;
    struct check_result result;
    struct world_snapshot *start; /* the first state; NULL: a new world */
    uint32_t expected;            /* see properties_expected() */
    gint64 began_us;
    double seconds;
};

/* The properties that the scenario expects to hold, as bits of enum property. If it expects that no message is lost,
 * durability is included, even if the configuration does not promise it. */
uint32_t properties_expected(const struct scenario *scenario);
/* The properties that all queues promise as long as no fault happens. */
uint32_t properties_without_faults(const struct scenario *scenario);
/* The reason why the check tested nothing; NULL: it did test something. A property must have been tested only if the
 * scenario lists it by name or expects it, because a scenario without a crash cannot test recovery. Free it with
 * g_free(). */
char *checked_vacuous(const struct checked *checked);
/* The name of the property that a trace breaks, or "check" if a CHECK in the code failed. */
const char *trace_name(const struct check_trace *trace);
/* The texts of its actions (char*); free with g_ptr_array_unref. */
GPtrArray *trace_texts(const struct world_shape *shape, const struct check_trace *trace);

/* Printed during the check. */
void checked_print_begin(const struct checked *checked);
void checked_print_round(const struct checked *checked, const struct check_round *round);
void checked_print_found(const struct checked *checked, const struct check_trace *trace);
/* Prints the actions that lead to a broken property, with their effects (counterexample.c). */
void counterexample_print(const struct checked *checked, const struct check_trace *trace);
/* Printed at its end. */
void checked_print_end(const struct checked *checked);
/* The text of result.json. `wall` adds memory and time, which differ between machines and are therefore not written to
 * files. Free it with g_free(). */
char *checked_json(const struct checked *checked, gboolean wall);

#endif
