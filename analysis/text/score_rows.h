/* Lists the rows of the scorecard: the table of loss, availability and latency that every command shows for its runs.
 * Each row is one measure. */
#ifndef CRASHQ_SCORE_ROWS_H
#define CRASHQ_SCORE_ROWS_H

#include "sim/scenario/measure.h"

enum score_id { /* in the order of CSV files */
                SCORE_LOST,
                SCORE_LOST_BY_RULE, /* a part of SCORE_LOST */
                SCORE_DROPPED,
                SCORE_DUPLICATED,
                SCORE_FAILED,
                SCORE_UNFINISHED,
                SCORE_PUBLISH_AVAILABILITY,
                SCORE_DELIVERY_AVAILABILITY,
                SCORE_PUBLISH_OUTAGE,
                SCORE_DELIVERY_OUTAGE,
                SCORE_CONFIRM_MEDIAN,
                SCORE_CONFIRM_P99,
                SCORE_END_TO_END_MEDIAN,
                SCORE_END_TO_END_P99,
                SCORE_THROUGHPUT,
                SCORE_FRAMES,
                SCORE_OFFERED,
                SCORE_MESSAGES,
                SCORE_PUBLISH_STOP, /* later rows are appended, because CSV files list all rows in this order */
                SCORE_DELIVERY_STOP,
                SCORE_PUBLISH_LATE,
                SCORE_DELIVERY_LATE,
                SCORE_BACKLOG,
                SCORE_CROSS_ZONE, /* this row and the later ones are stored only if they were measured */
                SCORE_ON_TIME,
                SCORE_DEADLINE, /* of SCORE_ON_TIME */
                SCORE_JOBS,
                SCORE_SUCCESS_MEDIAN, /* these two are printed as SCORE_END_TO_END_*; see scorecard_until_success() */
                SCORE_SUCCESS_P99,
                SCORE_SLOWEST,
                SCORE_OUTAGE_DEADLINE,
                SCORE_REORDERED,
                SCORE_DIVERGENT,
                SCORE_BYTES,
                SCORE_WORK_AVAILABILITY, /* these four are printed as SCORE_DELIVERY_*; see score_with_failures() */
                SCORE_WORK_OUTAGE,
                SCORE_WORK_STOP,
                SCORE_WORK_LATE,
                SCORE_FORGOTTEN,
                SCORE_UNMIRRORED,
                SCORE_RPO,
                SCORE_ROWS,
};

enum score_shown {
    SHOWN_ALWAYS,
    SHOWN_IF_ANY,
    SHOWN_IN_COMPARISONS,
    SHOWN_AS_WHOLE, /* only as the whole of which another row is a part: "261 of 992" */
    SHOWN_AS_PART,  /* only with the outage of which it is a part */
    SHOWN_IF_LARGE, /* more messages than arrive in a second */
    SHOWN_IF_MEASURED,
    SHOWN_IF_DIFFERENT, /* between the columns of a comparison */
};

struct score_row {
    const char *key;  /* in the member `scorecard` of result.json */
    const char *name; /* for people */
    const char *path; /* of its measure */
    enum measure_unit unit;
    enum score_shown shown;
    bool more_is_better;
};
extern const struct score_row score_rows[SCORE_ROWS];

/* The row that tables print at this position. */
enum score_id score_printed_at(size_t position);
/* For a row of delivery, the row that also counts attempts that fail or hang. Otherwise the row itself. */
enum score_id score_with_failures(enum score_id row);
/* NULL: the measure is in no row. */
const struct score_row *score_row_at(const char *path);

#endif
