/* Repeats stored runs for their reports. */
#ifndef CRASHQ_RETELL_DOOR_H
#define CRASHQ_RETELL_DOOR_H

#include "commands/lab/report/retell.h"

#endif
