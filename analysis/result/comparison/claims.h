/* Decides what the summary of a comparison or a sweep says. A claim is one fact about one scorecard row, and becomes
 * one sentence. A claim only compares entries that differ on a single axis of the grid. */
#ifndef CRASHQ_CLAIMS_H
#define CRASHQ_CLAIMS_H

#include "analysis/result/comparison/grid.h"
#include "analysis/result/scorecard/score_ranking.h"

enum claim_kind {
    CLAIM_CONTRAST,  /* `worst` are clearly behind `best`, and `middle` are in neither group */
    CLAIM_SHARED,    /* all entries suffer this, and `worst` lists them */
    CLAIM_LOSSES,    /* `worst` are all entries that lost messages, in a grid with several axes */
    CLAIM_LEAD,      /* best[i] beats worst[i]: the same two values of the axis, in several lines */
    CLAIM_CROSSOVER, /* best[0] beats worst[0], but in another line worst[1] beats best[1] */
    CLAIM_TREND,     /* best[0] beats worst[0] on a numeric axis. A U-shape has two pairs, and `middle` is best */
    CLAIM_PLATEAU,   /* `worst` are neighbours on a numeric axis, with about the same result */
    CLAIM_NO_EFFECT, /* no line along the axis shows a difference */
};

struct claim {
    enum claim_kind kind;
    guint axis;
    struct score_finding finding;  /* the row, and the two entries that show the claim most clearly */
    GArray *worst, *middle, *best; /* guint: entries, sorted by their settings */
    guint lines;                   /* CLAIM_LEAD: how many lines were compared */
    guint rank;                    /* among the claims about its axis */
};

/* Returns struct claim, the most important first. The caller frees the array. */
GArray *claims_find(const struct grid *grid);
/* Moves each claim before those that tell a clearly smaller harm, even if all entries share its own. */
void claims_put_worst_first(GArray *claims, const struct grid *grid);

#endif
