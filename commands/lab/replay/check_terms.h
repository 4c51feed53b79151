/* The properties and traces of a check, as its result, its reproducer and its repetition name them. */
#ifndef CRASHQ_REPLAY_CHECK_TERMS_H
#define CRASHQ_REPLAY_CHECK_TERMS_H

#include <glib.h>

#include "sim/check/check.h"

/* The properties that the scenario expects to hold. If it expects that no message is lost, durability is included,
 * even if the configuration does not promise it. */
struct property_set properties_expected(const struct scenario *scenario);
/* The properties that all queues promise as long as no fault happens. */
struct property_set properties_without_faults(const struct scenario *scenario);
bool expectation_forbids_loss(const struct scenario_expectation *expectation); /* in at least one queue */
bool expectation_is_checked(const struct scenario *scenario, const struct scenario_expectation *expectation);
/* The name of the property that a trace breaks, or "check" if a CHECK in the code failed. */
const char *trace_name(const struct check_trace *trace);
/* The texts of its actions (char*); free with g_ptr_array_unref. */
GPtrArray *trace_texts(const struct world_shape *shape, const struct check_trace *trace);

#endif
