/* A study on many machines. Other folders include only this header. */
#ifndef CRASHQ_SHARDS_DOOR_H
#define CRASHQ_SHARDS_DOOR_H

#include "sim/shards/gather.h"
#include "sim/shards/shard.h"
#include "sim/shards/slurm.h"
#include "sim/shards/study.h"

#endif
