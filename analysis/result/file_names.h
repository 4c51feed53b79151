/* Names of files and folders in a result. */
#ifndef CRASHQ_FILE_NAMES_H
#define CRASHQ_FILE_NAMES_H

#include "analysis/text/judgement.h"

#define RESULT_SHARD_FILE "shard.json"      /* a directory with this file is a shard */
#define RESULT_SLURM_FOLDER ".crashq-slurm" /* holds the shards of --on slurm until the result is written */
#define SEED_JOURNAL_FILE ".crashq-seeds"

/* Causes of a hunt that have no folder, because they are no failures. */
#define HUNT_LIMIT "a limit of the simulator was reached"
#define HUNT_NOT_DRAWN "no drawn scenario suited the fixed keys"
enum outcome_kind hunt_cause_outcome(const char *cause);
/* The end of each cause that a check of a swarm has found. Its folder has the result of a check. */
#define HUNT_IN_CHECKER " in the model checker"
#define HUNT_CHECK_EVERY 64 /* the default of --check-every */

/* The name of the folder with the reduced run of a cause. Free it with g_free(). */
char *hunt_cause_folder(const char *cause, gboolean swarm);

#endif
