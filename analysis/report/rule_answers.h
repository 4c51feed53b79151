/* The effects of rules and alarms in the conclusion of a run. */
#ifndef CRASHQ_PAGE_RULE_ANSWERS_H
#define CRASHQ_PAGE_RULE_ANSWERS_H

#include "analysis/report/chapters.h"

/* Each statement begins with `scope`. */
void rule_answers_add(const struct subject *subject, const char *scope);

#endif
