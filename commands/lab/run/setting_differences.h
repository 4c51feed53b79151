/* Lists the settings in which two configurations of a comparison or a sweep differ. */
#ifndef CRASHQ_RUN_SETTING_DIFFERENCES_H
#define CRASHQ_RUN_SETTING_DIFFERENCES_H

#include "commands/study/experiment/experiment.h"
#include "sim/scenario/yaml/tree.h"

/* A mapping of one configuration. Only written values move, because defaults can depend on them. */
struct config {
    struct tree_node *written;
    struct tree_node *filled; /* with the defaults; can be NULL */
};

struct difference {
    char *path, *key;
    struct config worse, better; /* which have the key, or lack it */
    double left;                 /* the share of the difference that stays without it; NAN: unknown */
    bool inseparable;            /* exchanging it alone gives no valid scenario */
    bool proven;                 /* exchanging it changed one of the two */
    const char *other_action;    /* of the better fault, if the key is the action of the worse one */
};

struct config_pair {
    const struct experiment *worse, *better;
    struct config roots[2];
    GArray *differences;
};

/* `base` has the source of the file. The caller frees both trees. */
struct config config_read(const struct scenario *base, const struct scenario *scenario);
struct config config_below(struct config side, const char *key);
/* The written value, or else the default. */
struct tree_node *config_value(struct config side);
/* NULL: the key has no value. */
char *config_text(struct config side, const char *key);

/* A list of struct difference, without these paths. It adds empty mappings to the written trees. */
GArray *differences_find(struct config worse, struct config better, const char *const *no_settings);
struct config_pair config_pair_of(const struct scenario *base, const struct experiment *worse,
                                  const struct experiment *better);
void config_pair_clear(struct config_pair *pair);

#endif
