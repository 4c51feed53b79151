/* Reads the files of a broker as a scenario. */
#ifndef CRASHQ_IMPORT_DOOR_H
#define CRASHQ_IMPORT_DOOR_H

#include "commands/import/imported.h"
#include "commands/import/json_tree.h"
#include "commands/import/rulebook.h"

#endif
