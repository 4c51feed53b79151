/* Lists the ways in which a configuration can lose messages (gaps), with their words and their remedies. */
#ifndef CRASHQ_LOSS_GAPS_H
#define CRASHQ_LOSS_GAPS_H

enum loss_gap {
    GAP_TRANSIENT_QUEUE,
    GAP_TRANSIENT_MESSAGES,
    GAP_NO_FSYNC,
    GAP_WIPED,
    GAP_UNMIRRORED,
    GAP_ONE_COPY,
    GAP_EARLY_CONFIRM,
    GAP_TWO_LEADERS,
    GAP_UNCLEAN,
    GAP_DROPS,
    GAP_NO_CONFIRMS,
    GAP_NO_ROUTE,
    GAP_AUTO_ACK,
    GAP_ACK_FIRST,
    GAP_EARLY_COMMIT,
    GAP_TTL,
    GAP_LENGTH,
    GAP_RETENTION,
    GAP_DELIVERY_LIMIT,
    GAP_DEAD_LETTER,
    GAP_UNKNOWN, /* it has only a key and a risk */
    LOSS_GAPS,
};

struct loss_gap_row {
    const char *key;    /* `reasons.loss` in result.json */
    const char *words;  /* they can follow "because" */
    const char *remedy; /* a setting of the scenario; NULL: none is sure */
    const char *risk;   /* it can follow "can lose messages" */
};
extern const struct loss_gap_row loss_gaps[LOSS_GAPS];
/* The gap with this key; LOSS_GAPS: there is none. */
enum loss_gap loss_gap_named(const char *key);

#endif
