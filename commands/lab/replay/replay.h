/* Repeats a reproducer, and compares the outcome with the stored one.
 *
 * The release that wrote a reproducer repeats it event by event. Another release may simulate differently, so there
 * only the failure counts, and a list of actions that no longer leads to it is replaced by a new search. */
#ifndef CRASHQ_REPLAY_H
#define CRASHQ_REPLAY_H

#include "analysis/result/door.h"
#include "commands/lab/replay/search_again.h"

struct replay {
    const struct repro *recorded;
    const struct scenario *scenario;
    struct experiment *experiment; /* TIMED: the one run */
    const char *property;          /* the broken property; NULL: none */
    char *expectation;             /* TIMED: the failed expectation; NULL: none */
    char fingerprint[33];
    guint64 steps;
    gboolean violated;        /* the broken property was promised or expected; otherwise it is a finding */
    char *stopped;            /* why the repetition stopped early; NULL: it did not */
    const GPtrArray *texts;   /* LISTED: char*, the stored actions or those of the search */
    struct action *actions;   /* LISTED: the first `steps` of them were applied */
    const char **broke;       /* LISTED: for each action, the property that it broke, or NULL */
    char *expected, *seen;    /* LISTED: of the broken property */
    char *outdated;           /* LISTED: why the stored actions no longer apply; NULL: there was no search */
    struct new_search search; /* valid with `outdated` */
};

/* Fills `replay`, which needs replay_clear() in any case. Unless it returns EXIT_HELD, an error was printed. */
int replay_run(struct replay *replay, const struct repro *repro, const struct scenario *scenario, gboolean quiet);
void replay_clear(struct replay *replay);

bool replay_same(const struct replay *replay);      /* outcome */
bool replay_identical(const struct replay *replay); /* events */
/* Whether another release wrote the reproducer, and simulated other events. */
bool replay_changed(const struct replay *replay);

/* ---- replay_json.c ---- */

const struct outcome_row *replay_rank(const struct replay *replay);
/* Free it with g_free(). */
char *replay_json(const struct replay *replay);
/* After replay_changed(), names that release on standard error, and says whether the same failure still occurs. */
void replay_change_say(const struct replay *replay);

#endif
