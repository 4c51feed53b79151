#include "sim/scenario/tables.h"

struct scenario_tables scenario_tables;
