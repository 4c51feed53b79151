/* A study on many machines. Other folders include only this header. */
#ifndef CRASHQ_SHARDS_DOOR_H
#define CRASHQ_SHARDS_DOOR_H

#include "commands/study/shards/gather.h"
#include "commands/study/shards/shard.h"
#include "commands/study/shards/slurm.h"
#include "commands/study/shards/study.h"

#endif
