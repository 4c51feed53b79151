/* Results on disk: writes their directories, and reads those of any release. */
#ifndef CRASHQ_RESULTS_DOOR_H
#define CRASHQ_RESULTS_DOOR_H

#include "analysis/results/fields.h"
#include "analysis/results/live_result.h"
#include "analysis/results/parameters.h"
#include "analysis/results/repro.h"
#include "analysis/results/result_directory.h"
#include "analysis/results/results.h"
#include "analysis/results/seed_journal.h"
#include "analysis/results/served.h"
#include "analysis/results/stored.h"
#include "analysis/results/stored_csv.h"
#include "analysis/results/stored_json.h"
#include "analysis/results/words.h"

#endif
