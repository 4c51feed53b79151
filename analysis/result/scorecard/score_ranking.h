/* Picks the most important differences (findings) between compared configurations, for the summary of a comparison and
 * its default figure. A card (scorecard.h) has the main measures of one configuration, each in a row. */
#ifndef CRASHQ_SCORE_RANKING_H
#define CRASHQ_SCORE_RANKING_H

#include <glib.h>

#include "analysis/result/scorecard/scorecard.h"

#define SCORE_LEAST_RATIO 1.1      /* a smaller difference can vanish in two digits, however narrow the intervals are */
#define SCORE_LOW_AVAILABILITY 0.9 /* a large harm even if each outage is short */

/* How far `own` is behind `other` in a row, on a scale that all rows share. 0: the runs do not show that it is. */
double score_gap(const struct scorecard *own, const struct scorecard *other, enum score_id row);
#define SCORE_AHEAD 0.9 /* a card with this share of the widest gap is about as good as the best */

/* Rows with the same topic describe the same thing, such as the median and the p99 of a latency. */
enum score_id score_topic(enum score_id row);
bool score_is_outage(enum score_id row);
bool score_is_minor_cost(enum score_id row);
bool score_suffers_from_stalls(enum score_id row);
enum score_id score_stop_of(enum score_id outage);
/* Whether the delivery outage is far longer than the publishing outage, so that a failover cannot explain it. */
bool score_delivery_lags(const struct scorecard *card);

struct score_finding {
    enum score_id row;
    size_t worse, better; /* indexes of cards */
    double gap;           /* 0: a harm that the cards share, of which these two have the most and the least */
    bool both_outages;    /* the row is the outage of publishing, and that of delivery differs in the same way */
    bool with_failures;   /* the same for the failed publishes */
};
enum { SCORE_FINDINGS_MAX = 4 };
/* Whether a card is nearly as far behind as the worse one. No loss may look safe. */
bool score_is_behind(const struct scorecard *cards, const struct score_finding *finding, size_t index);

/* A loss, the largest difference, the drawback of the card that is ahead in these, and a large harm of all cards.
 * Returns their number, which can be 0. */
size_t score_findings(const struct scorecard *cards, size_t count, struct score_finding ret[SCORE_FINDINGS_MAX]);
/* The rows of these findings, the most important first. */
size_t scores_ranked(const struct scorecard *cards, size_t count, enum score_id ret_rows[SCORE_ROWS]);

/* Such as a loss, a wait of a second, or duplicates of 1 % of the messages. */
bool score_is_large_harm(const struct scorecard *card, enum score_id row);
/* Whether a card shows a large harm in a row, which is clearly worse than what `other` shows in `other_row`. */
bool score_is_worse_harm(const struct scorecard *card, enum score_id row, const struct scorecard *other,
                         enum score_id other_row);

/* ---- shared_text.c ---- */

/* "3.9 s", or "3.9 s to 4.2 s", of at least one card. The caller frees it. */
char *scores_span_words(const struct scorecard *cards, size_t count, enum score_id row);
#define FRAMES_DEFINITION "A frame is one transmission, such as a message, a copy, an ack or a heartbeat."
/* "Fault: n1 was killed. Setup: 3 nodes, ...", as far as all configurations agree. The caller frees it. */
char *shared_setup_words(struct json_object *result);

#endif
