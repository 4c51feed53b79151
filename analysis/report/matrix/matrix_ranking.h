/* Ranks the variants of a table of failures: by their expectations, then by their losses, then by what their settings
 * guarantee, by their other harms, and by the number of rows that fail. A wait decides only among those that are equal
 * in all of these. */
#ifndef CRASHQ_REPORT_MATRIX_RANKING_H
#define CRASHQ_REPORT_MATRIX_RANKING_H

#include "analysis/result/comparison/matrix.h"
#include "analysis/text/loss_gaps.h"

#define DECISIVE_S 1.0 /* variants whose waits differ by less still tie */

enum standing_key { BY_VERDICT, BY_LOSSES, BY_BROKER_RISK, BY_ANY_RISK, BY_HARMS, BY_FAILED_ROWS, STANDING_KEYS };
enum { PASSES, IS_UNSURE, FAILS }; /* keys[BY_VERDICT] */

struct standing {
    guint variant;
    guint keys[STANDING_KEYS]; /* less is better */
    guint tested, untested;    /* failures */
    guint loss_set, harm_set;  /* the first row with a loss, and with another harm */
    enum loss_gap risk;        /* the worst gap that its settings leave open; LOSS_GAPS: none */
    bool chosen;
};

struct decision {
    const struct fault_matrix *matrix;
    GArray *standings; /* struct standing: of the variants that a failure has tested */
    guint main_set;
};

/* NOLINTBEGIN(bugprone-macro-parentheses): `name` is declared here */
#define FOR_STANDINGS(name, decision)                                                                                  \
    for (struct standing *name = (struct standing *)(void *)(decision)->standings->data;                               \
         name < (struct standing *)(void *)(decision)->standings->data + (decision)->standings->len; name++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* If any variant was tested, at least one is chosen. The caller frees `standings`. */
struct decision decision_make(const struct fault_matrix *matrix);

struct lead { /* the row in which one variant waits less than another by the most */
    guint set;
    double own_s, other_s;
};

static inline double lead_s(struct lead lead)
{
    return lead.other_s - lead.own_s;
}

/* Both times are 0 if the variant never waits clearly less. */
struct lead lead_over(const struct fault_matrix *matrix, guint variant, guint other);
/* By how much its median confirm without faults comes sooner. 0: the difference is small, or could be chance. */
double confirm_lead_s(const struct fault_matrix *matrix, guint variant, guint other);

#endif
