/* Picks the most important differences (findings) between compared configurations, for the summary of a comparison and
 * its default figure. A card (scorecard.h) has the main measures of one configuration, each in a row. */
#ifndef CRASHQ_SCORE_RANKING_H
#define CRASHQ_SCORE_RANKING_H

#include <glib.h>

#include "analysis/result/scorecard.h"

/* How far `own` is behind `other` in a row, on a scale that all rows share. 0: the runs do not show that it is. */
double score_gap(const struct scorecard *own, const struct scorecard *other, enum score_id row);
#define SCORE_AHEAD 0.9 /* a card with this share of the widest gap is about as good as the best */

struct score_finding {
    enum score_id row;
    size_t worse, better; /* indexes of cards */
    double gap;           /* 0: a harm that the cards share, of which these two have the most and the least */
    bool both_outages;    /* the row is the outage of publishing, and that of delivery differs in the same way */
    bool with_failures;   /* the same for the failed publishes */
    bool drawback;        /* of the card that the earlier findings favour */
};
enum { SCORE_FINDINGS_MAX = 4 };
/* Whether a card is nearly as far behind as the worse one. No loss may look safe. */
bool score_is_behind(const struct scorecard *cards, const struct score_finding *finding, size_t index);

/* A loss, the largest difference, the drawback of the card that is ahead in these, and a large harm of all cards.
 * Returns their number, which can be 0. */
size_t score_findings(const struct scorecard *cards, size_t count, struct score_finding ret[SCORE_FINDINGS_MAX]);
/* The rows of these findings, the most important first. */
size_t scores_ranked(const struct scorecard *cards, size_t count, enum score_id ret_rows[SCORE_ROWS]);
/* The largest difference along one axis of a grid, which has `length` values that are `step` cards apart. */
struct score_finding score_trend(const struct scorecard *cards, size_t count, size_t step, size_t length);

/* ---- deciding_words.c ---- */

/* The words around the value of a row. */
extern const struct score_phrase {
    const char *before, *after;
} score_phrases[SCORE_ROWS];
/* "3.9 s", or "3.9 s to 4.2 s", of at least one card. The caller frees it. */
char *scores_span_words(const struct scorecard *cards, size_t count, enum score_id row);
/* What limited overloaded consumers, or NULL. The caller frees it. */
char *backlog_reason(struct json_object *entry);
/* "q.fsync = each", which the caller frees. NULL: the entry has no deciding settings for the row. */
char *deciding_settings(struct json_object *entry, enum score_id row);
/* "each confirm waits for the disk". NULL: it is not known how they act. */
const char *deciding_effect(struct json_object *entry, enum score_id row);
/* Whether the outage of delivery is far longer than that of publishing, so that an election cannot explain it. */
bool delivery_outlasts_failover(struct json_object *entry);
/* A timeout that prolongs the outage, other than these settings; or NULL. The caller frees it. */
char *deciding_timeout(struct json_object *entry, enum score_id row);
/* "For NAME, the cause is ...", of an entry with such settings. `name` can be NULL. The caller frees it. */
char *deciding_sentence(struct json_object *entry, enum score_id row, const char *name, bool with_effect);
/* The deciding settings of several variants, if possible with their effects. NULL: one has none, or it is too long.
 * "": it would only repeat their names. The caller frees it. */
char *causes_sentence(const GPtrArray *variants, enum score_id row, bool with_effects);
struct json_object *deciding_of(struct json_object *entry, enum score_id row);
#define FRAMES_DEFINITION "A frame is one transmission, such as a message, a copy, an ack or a heartbeat."
/* "Fault: power-off leader. Setup: 3 nodes, ...", as far as all configurations agree. The caller frees it. */
char *shared_setup_words(struct json_object *result);

#endif
