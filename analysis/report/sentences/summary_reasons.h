/* Says why the problem of a run occurred and what to change, for run_summary.c. Each text has no capital and no full
 * stop, and the caller frees it. NULL: nothing is sure. */
#ifndef CRASHQ_REPORT_SUMMARY_REASONS_H
#define CRASHQ_REPORT_SUMMARY_REASONS_H

#include "analysis/report/result_report.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/severity.h"

enum topic_id { /* the worst first */
                LOST,
                LETTERS_LOST,
                ERASED,
                UNFINISHED,
                FORGOTTEN,
                STUCK,
                FAILED,
                DUPLICATED,
                DROPPED,
                PUBLISHING, /* from here on, the amounts are times */
                DELIVERY,
                LATE_CONFIRMS,
                LATE_DELIVERIES,
                DOWNTIME,
                TOPICS,
};

struct answer {
    struct report *report;
    struct json_object *result;
    struct scorecard card;
    struct score scores[TOPICS];
    guint room;             /* for further sentences */
    enum severity severity; /* of the present topic */
    char *cause;            /* of the previous topic, which is not repeated */
    unsigned told;          /* bit per topic that the sentences on a promotion have covered */
    bool has_fix;           /* a tested fix ends the summary, and replaces other advice */
};

bool comes_with_requeues(const struct answer *answer, enum topic_id id);
bool lies_behind_delivery(const struct answer *answer, enum topic_id id);
bool duplicates_are_retries(struct json_object *result);

char *summary_reason_words(const struct answer *answer, enum topic_id id);
char *summary_remedy_words(struct json_object *result);
char *summary_timeout_words(struct json_object *result, enum topic_id id);

#endif
