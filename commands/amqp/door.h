/* The public headers of this folder. */
#ifndef CRASHQ_AMQP_DOOR_H
#define CRASHQ_AMQP_DOOR_H

#include "commands/amqp/bodies.h"
#include "commands/amqp/gateway.h"
#include "commands/amqp/operator.h"

#endif
