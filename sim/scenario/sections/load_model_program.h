/* The part of the loader for a model that is another program, which `--model NAME=COMMAND` adds. */
#ifndef CRASHQ_SCENARIO_LOAD_MODEL_PROGRAM_H
#define CRASHQ_SCENARIO_LOAD_MODEL_PROGRAM_H

#include "sim/scenario/loading.h"

/* Sets `added_model` and `model_settings`, and rejects the settings that the program does not support. */
void load_model_program(struct loading *loading, const struct tree_node *root);
/* Extends the problem of an unknown model by the way to add one. It takes the problem. */
char *model_advise(char *problem, const char *name);

#endif
