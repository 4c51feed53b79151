/* Declares the tables in which the scenario loader looks up the names of faults, measures, harms, events and broker
 * implementations (models). Higher layers implement these, so the program fills the tables before it loads a
 * scenario. */
#ifndef CRASHQ_SCENARIO_TABLES_H
#define CRASHQ_SCENARIO_TABLES_H

#include "models/contract/model.h"
#include "sim/scenario/event_row.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/scenario.h"

struct scenario_tables {
    const struct fault_kind *const *faults;  /* ends with NULL */
    const struct measure_row *measures;      /* ends with a row whose pattern is NULL */
    const struct harm_name *harms;           /* ends with an empty name; NULL: none */
    bool (*covers_window)(const char *path); /* the measure stays the same if the load ends after a recovery */
    const struct event_row *events;
    uint32_t event_count;
    const struct model *models; /* by scenario.model */
    uint32_t model_count;
    char model_words[1024]; /* their names, as the words of the key `model` */
};

/* Set it once, before the first call of a function of this folder. */
extern struct scenario_tables scenario_tables;

/* Sets `models`, `model_count` and `model_words`, after the other members. */
void scenario_tables_set_models(const struct model *models, uint32_t count);
bool scenario_tables_have_programs(void); /* --model has added one */
/* The options that add the programs among these models, as in " --model 'chain=./chain'". The caller frees them. */
char *scenario_tables_model_options(void);

#endif
