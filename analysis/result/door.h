/* Results on disk: the names of their files, and the reader for any release. */
#ifndef CRASHQ_RESULTS_DOOR_H
#define CRASHQ_RESULTS_DOOR_H

#include "analysis/result/fields.h"
#include "analysis/result/file_names.h"
#include "analysis/result/live_result.h"
#include "analysis/result/parameters.h"
#include "analysis/result/repro.h"
#include "analysis/result/results.h"
#include "analysis/result/served.h"
#include "analysis/result/stored.h"
#include "analysis/result/stored_csv.h"
#include "analysis/result/stored_json.h"
#include "analysis/result/summary.h"
#include "analysis/text/say.h"
#include "analysis/text/words.h"

#endif
