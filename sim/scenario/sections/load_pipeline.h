/* Loads pipelines (pipeline.h). Private to this folder. */
#ifndef CRASHQ_SCENARIO_LOAD_PIPELINE_H
#define CRASHQ_SCENARIO_LOAD_PIPELINE_H

#include "sim/scenario/loading.h"

/* Reads `ack`, and checks `dedupe` and `publisher` against the group's other keys. */
void consumer_steps_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer);
/* The producer keys of a consumer group's publisher. NULL: it has none, or there is a problem. The caller frees it. */
struct tree_node *publisher_settings_new(struct loading *loading, const struct tree_node *consumer);
/* "resize-out", or another name if that is taken. The caller frees it. */
char *publisher_name(const struct loading *loading, const char *consumer);
/* The keys that the file has for a producer group. NULL: it is a publisher without settings. */
const struct tree_node *producer_settings(const struct scenario *scenario, const struct tree_node *root,
                                          uint32_t group);
/* Rejects cycles, and estimates each stage's load. It needs the routes of dead letters. */
void load_pipeline(struct loading *loading, const struct tree_node *root);

#endif
