/* Reproducers: a YAML file with a scenario, including all defaults, and a seed or a list of actions. */
#ifndef CRASHQ_REPRO_H
#define CRASHQ_REPRO_H

#include <glib.h>

#include "sim/scenario/problem.h"
#include "sim/world/world.h"

enum repro_scheduler { REPRO_UNKNOWN, REPRO_TIMED, REPRO_LISTED };

struct repro {
    char *file; /* the file from which it was loaded */
    char *version;  /* of the program that wrote it; NULL: unknown */
    guint64 format; /* see CRASHQ_FORMAT */
    enum repro_scheduler scheduler;
    gboolean served;   /* TIMED: with the inputs of a real program, which lie beside the file (served.h) */
    guint64 seed;      /* TIMED */
    gboolean seed_given;
    char *fingerprint;  /* 32 hexadecimal digits; TIMED: of the run, LISTED: of the last state */
    char *property;     /* the broken property; NULL: none */
    char *expectation;  /* TIMED: the failed expectation as written; NULL: none */
    guint64 step;       /* TIMED: number of events; LISTED: number of actions */
    GPtrArray *actions; /* LISTED: char*, the names of the actions */
    GArray *places;     /* struct place: the position of each action in the file */
    char *scenario;     /* the text of the scenario */
    struct place begins; /* position of the scenario in the file; line 0: it is not a literal block */
};

char *repro_text(const struct repro *repro);
/* Loads a reproducer from a file or from a directory that contains one. NULL: an error was printed; *ret_status is the
 * exit status. */
struct repro *repro_load(const char *file, int *ret_status);
/* Loads a reproducer from memory. NULL: there are problems, which the caller owns as with scenario_load_bytes(). */
struct repro *repro_load_bytes(const char *file, const char *bytes, gsize length, GPtrArray **ret_problems);
void repro_free(struct repro *repro);
/* Whether another release wrote it. */
gboolean repro_is_foreign(const struct repro *repro);
/* Loads its scenario. NULL: an error was printed. */
struct scenario *repro_scenario(const struct repro *repro);
/* LISTED: parses the names of the actions. NULL: one is invalid; an error was printed. Free them with g_free(). */
struct action *repro_actions(const struct repro *repro, const struct world_shape *shape);

/* Recorded traffic of a scenario, which a result has a copy of. */
struct recording {
    char *source; /* as the scenario named it */
    char *name;   /* of the copy */
    char *text;
};
/* An empty list of struct recording; free with g_ptr_array_unref. */
GPtrArray *recordings_new(void);
/* Reads the files that a tree of the scenario names, once each, and makes the tree name the copies. */
void recordings_take(GPtrArray *recordings, const struct scenario *scenario, struct tree_node *tree);

#endif
