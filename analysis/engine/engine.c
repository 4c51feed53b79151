/* Initialises the simulation library (engine.h). It gives the scenario loader the tables of all faults, measures,
 * events and broker models. */
#include "analysis/engine/engine.h"

#include <gsl/gsl_errno.h>

#include "analysis/text/measure_traits.h"
#include "analysis/text/severity.h"
#include "sim/scenario/tables.h"
#include "sim/world/event.h"
#include "sim/world/models.h"

void engine_init(void)
{
    gsl_set_error_handler_off();
    scenario_tables = (struct scenario_tables){
        .faults = fault_kinds,
        .measures = measure_rows,
        .harms = harm_names(),
        .covers_window = measure_covers_window,
        .events = event_rows,
        .event_count = EVENT_KINDS,
    };
    scenario_tables_set_models(models, model_count);
}
