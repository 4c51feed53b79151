/* The verdict on a real program. */
#ifndef CRASHQ_CONDUCT_DOOR_H
#define CRASHQ_CONDUCT_DOOR_H

#include "real/programs/conduct/conduct.h"

#endif
