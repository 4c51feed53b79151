/* Reads the definitions of a RabbitMQ broker as a scenario. */
#ifndef CRASHQ_IMPORT_DOOR_H
#define CRASHQ_IMPORT_DOOR_H

#include "commands/import/imported.h"
#include "commands/import/json_tree.h"

#endif
