/* A study on many machines. Other folders include only this header. */
#ifndef CRASHQ_SHARDS_DOOR_H
#define CRASHQ_SHARDS_DOOR_H

#include "commands/shards/gather.h"
#include "commands/shards/shard.h"
#include "commands/shards/slurm.h"
#include "commands/shards/study.h"

#endif
