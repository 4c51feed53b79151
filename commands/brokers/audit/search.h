/* Chooses the remedies of the plan. */
#ifndef CRASHQ_AUDIT_SEARCH_H
#define CRASHQ_AUDIT_SEARCH_H

#include "commands/brokers/audit/auditing.h"

/* Sets the plan of an audit that has its table, unless no remedy helps. False: interrupted. */
bool plan_search(struct audit *audit);

#endif
