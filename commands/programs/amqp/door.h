/* The public headers of this folder. */
#ifndef CRASHQ_AMQP_DOOR_H
#define CRASHQ_AMQP_DOOR_H

#include "commands/programs/amqp/bodies.h"
#include "commands/programs/amqp/gateway.h"
#include "commands/programs/amqp/operator.h"

#endif
