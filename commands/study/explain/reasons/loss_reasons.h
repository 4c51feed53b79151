/* Finds why messages were lost, from the settings and the injected faults. It repeats no run. */
#ifndef CRASHQ_EXPERIMENT_LOSS_REASONS_H
#define CRASHQ_EXPERIMENT_LOSS_REASONS_H

#include <glib.h>

struct experiment;
struct json;
struct run_result;
struct scenario;

/* Bit per enum loss_gap that fits a lost message of the run, or that the faults opened in its queue. */
unsigned run_loss_gaps(const struct scenario *scenario, const struct run_result *run);
/* The settings, such as "fsync: each", that together close all gaps. Empty: none are sure. */
GPtrArray *loss_remedies(const struct experiment *experiment);
/* Writes the members `loss`, `remedies` and `risk` of `reasons`, if they are known. */
void loss_reasons_json(struct json *json, const struct experiment *experiment);
/* Writes the member `risk` of a cell: the gap that the settings leave open under its faults, whether or not a run has
 * fallen into it. It is missing if they guarantee that no message is lost. */
void loss_risk_json(struct json *json, const struct experiment *experiment);

#endif
