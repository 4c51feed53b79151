/* Says what a promotion has cost, in the terms of a disaster-recovery plan. Each text has no capital and no full stop,
 * and the caller frees it. NULL: there is nothing to say. */
#ifndef CRASHQ_REPORT_SITE_WORDS_H
#define CRASHQ_REPORT_SITE_WORDS_H

#include "analysis/report/sentences/summary_reasons.h"

char *takeover_words(const struct answer *answer);   /* with the RTO */
char *unmirrored_words(const struct answer *answer); /* with the RPO */
char *repeated_words(const struct answer *answer);

#endif
