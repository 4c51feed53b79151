/* Defines the state of one attempt to generate a random scenario for `crashq hunt --swarm`. A theme is a
 * template for such scenarios, and a storm is a repeated fault. Private to commands/lab/search.
 *
 * Each decision has a path, the digest of the names that lead to it, and its own random numbers. So one decision can be
 * made anew while all others stay. */
#ifndef CRASHQ_SEARCH_GENERATOR_H
#define CRASHQ_SEARCH_GENERATOR_H

#include "commands/lab/search/swarm/swarm.h"
#include "commands/lab/search/swarm/value_range.h"

struct theme_range {
    enum key_place place;
    const char *key, *range; /* the key "*" stands for all keys of the place that no earlier row names */
};
struct theme_storm {
    /* Ranges. No action: no storm. No targets: any. The action can also be a pattern, see theme_storm_generate(). */
    const char *action, *targets;
};
struct theme {
    uint32_t weight;
    const struct theme_range *ranges; /* NULL, or ends with a NULL key */
    struct theme_storm storms[2];
    const struct theme_range *common; /* NULL, or for the keys that `ranges` does not name */
};

struct generator {
    const struct theme *theme;
    bool check; /* the scenario is for the model checker */
    bool bare;  /* see scenario_load_bare() */
    const struct recipe *recipe;
    uint32_t attempt;
    GArray *refused;        /* uint32_t: the line of a drawn value, each time that the loader refused it */
    struct tree_node *root; /* the scenario so far */
    uint32_t entry;         /* position of the current queue, binding or group of clients */
    int64_t calm_ns;        /* the last part of the load phase, in which no fault begins */
};

/* ---- swarm.c ---- */

uint64_t path_below(uint64_t path, const char *name, uint32_t number);
struct stream generator_rng(const struct generator *generator, uint64_t path);
/* A place that no file has. By it, a problem leads back to its decision. */
struct place generator_place(uint64_t path);
/* False: it is drawn, or NULL. */
bool value_is_fixed(const struct tree_node *value);
/* Whether the loader refused this decision so often that its key is left out. */
bool generator_gave_up(const struct generator *generator, uint64_t path);

/* ---- generate_names.c: what the scenario has so far ---- */

/* range_generate() with the names of this scenario. */
char *generator_text(const struct generator *generator, const char *range, struct stream *rng);
/* The same for a range of numbers. */
uint32_t generator_count(const struct generator *generator, const char *range, struct stream *rng);
/* The value of a key. NULL: there is no mapping or no such key. */
const struct tree_node *setting(const struct tree_node *map, const char *key);
const char *setting_text(const struct tree_node *map, const char *key); /* "": it is missing, or no text */
bool setting_is(const struct tree_node *map, const char *key, const char *text);
uint8_t generator_model(const struct generator *generator); /* as in struct scenario */
uint32_t generator_nodes(const struct generator *generator);
uint32_t generator_replicas(const struct generator *generator); /* of the first queue; without that key, all nodes */
char *generator_node_name(const struct generator *generator, uint32_t node);
/* The number of entries under "queues", "consumers", ... */
uint32_t generator_entries(const struct generator *generator, const char *section);
/* Whether the key stands somewhere below this node, which can be NULL. */
bool setting_occurs(const struct tree_node *node, const char *key);
/* Of the load phase, without its calm part. */
int64_t generator_duration_ns(const struct generator *generator);

/* ---- generate_themes.c ---- */

const struct theme *theme_generate(const struct generator *generator);
/* generate_kafka.c */
extern const struct theme_range kafka_fences[], kafka_logs[], plain_log[], kafka_groups[], kafka_retention[],
    kafka_truncations[], kafka_sessions[], kafka_shortages[], brief_shortages[], kafka_absences[], kafka_failovers[];
/* generate_pipelines.c */
extern const struct theme_range pipelines[], contested_claims[], log_claims[], backpressure[], full_queues[];
/* generate_jobs.c */
extern const struct theme_range failing_jobs[];
/* generate_checks.c: they end with the weight 0 */
extern const struct theme check_themes[];
/* The ranges of all these themes, for the keys that they do not name. */
extern const struct theme_range check_ranges[];
/* The theme's range for a key, which the caller frees. NULL: it has none. */
char *theme_range(const struct generator *generator, const struct key *key);

/* ---- generate_constraints.c ---- */

/* Returns the range of values for a key, given the settings so far, or NULL if the key must be left out. The caller
 * frees it. `path` identifies `map` in the scenario. */
char *rules_range(const struct generator *generator, const struct key *key, const struct tree_node *map, uint64_t path);

/* ---- generate_keys.c: add one or all of the keys that a mapping lacks; `path` is that of the mapping ---- */

void key_draw(struct generator *generator, const struct key *key, struct tree_node *map, uint64_t path);
void keys_generate(struct generator *generator, enum key_place place, struct tree_node *map, uint64_t path);

/* ---- generate_sites.c ---- */

/* Call it after the keys. It invents a standby only if the user has described no cluster, queue or network. */
void sites_generate(const struct generator *generator);

/* ---- generate_zones.c ---- */

/* Draws the value of a key from a range. False: the key is left out. */
bool text_generate(const struct generator *generator, struct tree_node *map, const char *key, const char *range,
                   uint64_t path);
/* Call it after sites_generate(). It invents zones only if the user has described no cluster and no network. */
void zones_generate(const struct generator *generator);

/* ---- generate_large_cluster.c ---- */

/* Call it after zones_generate(). It leaves a cluster or queues alone that the user has described. */
void large_cluster_generate(const struct generator *generator);

/* ---- generate_faults.c ---- */

/* Adds so many patterns of faults to a list. */
void faults_generate(struct generator *generator, struct tree_node *list, uint32_t patterns, uint64_t path);

#endif
