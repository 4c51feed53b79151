/* Reads the files of a broker as a scenario. */
#ifndef CRASHQ_IMPORT_DOOR_H
#define CRASHQ_IMPORT_DOOR_H

#include "commands/brokers/import/imported.h"
#include "commands/brokers/import/json_tree.h"
#include "commands/brokers/import/rulebook.h"

#endif
