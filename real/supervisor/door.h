/* The supervisor: runs an unchanged program in virtual time and in namespaces. It knows no broker. */
#ifndef CRASHQ_SUPERVISOR_DOOR_H
#define CRASHQ_SUPERVISOR_DOOR_H

#include "real/supervisor/hosts.h"
#include "real/supervisor/isolation.h"
#include "real/supervisor/supervisor.h"

#endif
