/* Combines the outcomes of single checks (judgements) into a command's exit status and its verdict in result.json. A
 * command lists one judgement for each thing that it has checked, such as an expectation of the scenario or a guarantee
 * of the broker. The worst outcome decides. "Held" means passed. A list holds only if something in it has held, so an
 * empty list and a forgotten outcome never hold. */
#ifndef CRASHQ_JUDGEMENT_H
#define CRASHQ_JUDGEMENT_H

#include "analysis/text/say.h"

/* The worst comes last. */
enum outcome_kind {
    OUTCOME_SKIPPED, /* not tested, and the verdict does not need it */
    OUTCOME_HELD,
    OUTCOME_UNTESTED, /* not tested, or not decided, although the verdict needs it */
    OUTCOME_FAILED,
    OUTCOME_BUG, /* a CHECK of crashq has failed */
    OUTCOME_KINDS,
};

struct judgement {
    enum outcome_kind outcome;
    char *key, *text;   /* what was judged, and the reason for its outcome; each can be NULL */
    const char *remedy; /* static; NULL: none */
    bool too_soon;      /* it is untested only because the run ended */
};

/* A list of struct judgement, which owns their keys and texts. */
GArray *judgements_new(void);
/* The same with a first judgement: held, or untested unless this reason is NULL. It takes the reason. */
GArray *judgements_begin(char *untested);
/* Copies the key, and takes the text. The result is valid until the next call. */
struct judgement *judgement_add(GArray *list, enum outcome_kind outcome, const char *key, char *text);
/* The first judgement with this outcome or key. NULL: there is none, or no list. */
const struct judgement *judgements_first(const GArray *list, enum outcome_kind outcome);
const struct judgement *judgements_find(const GArray *list, const char *key);
/* The text of the first untested judgement, or NULL. */
const char *judgements_untested(const GArray *list);

enum outcome_kind outcome_worst(enum outcome_kind a, enum outcome_kind b);

struct outcome_row {
    enum outcome_kind outcome;
    int status;          /* enum exit_status */
    const char *verdict; /* in result.json */
    const char *shown;   /* to a person: PASS, FAIL or UNSURE */
    const char *tone;    /* the class of its colour in a page */
    int colour;          /* the SGR code of the same colour on a terminal */
    const char *junit;   /* the element in a test case; NULL: none */
};
extern const struct outcome_row outcome_rows[OUTCOME_KINDS];

/* The verdict on a list: the row of its worst outcome. */
const struct outcome_row *judgements_rank(const GArray *list);
/* NULL and unknown words are untested. */
enum outcome_kind verdict_outcome(const char *verdict);
/* The stored word for an exit status. An error of the system counts as a violation. */
const char *status_verdict(int status);

/* One run of `crashq test` has words of its own, because it can be skipped for two reasons. */
#define TEST_RUN_UNTOUCHED "untouched"
#define TEST_RUN_ENDED_FIRST "ended_first" /* it did no harm, and succeeded before it could show its recovery */
enum { TEST_RUN_ROWS = 5 };
struct test_run_row {
    enum outcome_kind outcome;
    const char *word, *shown; /* in result.json, and in a report */
    const char *skipped;      /* the reason; NULL: it was not skipped */
};
extern const struct test_run_row test_run_rows[TEST_RUN_ROWS];
/* An unknown word gives the last row, which has failed. */
const struct test_run_row *test_run_row_named(const char *word);
/* For an outcome that is held, untested or failed. */
const char *test_run_word(enum outcome_kind outcome);

#endif
