/* The part of RabbitMQ's management API that tests and health checks use. */
#ifndef CRASHQ_MANAGEMENT_DOOR_H
#define CRASHQ_MANAGEMENT_DOOR_H

#include "commands/programs/management/entries.h"
#include "commands/programs/management/management.h"

#endif
