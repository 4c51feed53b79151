/* Kafka's time-outs that limit each other. Private to setting_names.c. */
#ifndef CRASHQ_SCENARIO_SETTING_NAMES_KAFKA_H
#define CRASHQ_SCENARIO_SETTING_NAMES_KAFKA_H

#include "sim/scenario/scenario.h"

#define NO_VALUE " has no value for " /* between a real setting and a value that it cannot have */

/* As profile_setting_text(), with each further setting that must change too. NULL: the path is no such time-out. */
char *kafka_timeout_text(const struct scenario *scenario, const char *path, const char *value);

#endif
