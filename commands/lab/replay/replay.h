/* Repeats a stored result for `crashq replay`. Its reproducer (repro.yaml) has a scenario, and either the seed of a
 * simulation or the actions of a counterexample. A check is a search of the model checker. */
#ifndef CRASHQ_LAB_REPLAY_H
#define CRASHQ_LAB_REPLAY_H

#include <glib.h>

#include "analysis/result/result.h"
#include "analysis/text/judgement.h"
#include "sim/check/check.h"

/* ---- check_start.c ----
 * The first state and the memory of a check, which its repetition needs too. */

/* The state in which the check starts if the scenario has `check.from: 12s`: that of a run at this time. NULL: a new
 * world. *ret_broken (may be NULL) gets the promised or expected properties that this run has broken. False: the run
 * reached a limit of the simulator; an error was printed. */
bool check_start(const struct scenario *scenario, struct world_snapshot **ret_start, struct property_set *ret_broken);

/* The memory that a check may use without --memory, in bytes; 0: unknown. */
guint64 check_memory_default(void);

/* ---- check_properties.c ---- */

/* The properties that the scenario names, and those whose breach fails one of its expectations. */
struct property_set properties_expected(const struct scenario *scenario);
/* The text of the expectation that fails if this property breaks; NULL: none, or it is not certain which one. */
const char *expectation_failed_by(const struct scenario *scenario, enum property property);
/* The properties that all queues promise as long as no fault happens. */
struct property_set properties_without_faults(const struct scenario *scenario);
/* The name of the property that a trace breaks, or "check" if a CHECK in the code failed. */
const char *trace_name(const struct check_trace *trace);
/* The texts of its actions (char*); free with g_ptr_array_unref. */
GPtrArray *trace_texts(const struct world_shape *shape, const struct check_trace *trace);

/* ---- recheck.c ---- */

struct new_search {
    GPtrArray *actions;     /* char*, owned: the way to the property, or else to a violation; NULL: there is none */
    const char *stopped_by; /* such as "time"; NULL: it ended by itself */
    guint64 states;
};

/* Checks the scenario within its own bounds. `start` is that of check_start(). */
struct new_search search_again(const struct world_shape *shape, const struct world_snapshot *start,
                               const char *property, gboolean quiet);

/* ---- replay.c ---- */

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
    char *bug;                /* LISTED: the CHECK that failed; NULL: none */
    const GPtrArray *texts;   /* LISTED: char*, the stored actions or those of the search */
    struct action *actions;   /* LISTED: the first `steps` of them were applied */
    const char **broke;       /* LISTED: for each action, the property that it broke, or NULL */
    char *expected, *seen;    /* LISTED: of the broken property */
    char *outdated;           /* LISTED: why the stored actions no longer apply; NULL: there was no search */
    struct new_search search; /* valid with `outdated` */
    /* Of the result that has the reproducer, which can cover more than its one run or trace. SKIPPED: not known */
    enum outcome_kind original;
    bool of_several; /* runs */
};

/* Fills `replay`, which needs replay_clear() in any case. Unless it returns EXIT_HELD, an error was printed. */
int replay_run(struct replay *replay, const struct repro *repro, const struct scenario *scenario, gboolean quiet);
void replay_clear(struct replay *replay);

bool replay_same(const struct replay *replay);      /* outcome */
bool replay_identical(const struct replay *replay); /* events */
/* Whether the reproducer names another broker, version or runtime, or only one of the two runs is real. */
bool replay_has_other_broker(const struct replay *replay);
/* Whether it has the same outcome, or the events of a run that another release may have judged differently. */
bool replay_reproduced(const struct replay *replay);
/* Whether another release wrote the reproducer, and simulated other events. */
bool replay_changed(const struct replay *replay);

/* ---- replay_json.c ---- */

const struct outcome_row *replay_rank(const struct replay *replay);
/* Free it with g_free(). */
char *replay_json(const struct replay *replay);
/* If another release had other events or another outcome, says so on standard error. */
void replay_change_say(const struct replay *replay);
/* Says that the events differ from the reproducer's. `is_text`: as a line of standard output, which must be its first.
 * Any other format is read by programs, so the line goes to standard error. */
void new_run_say(const struct repro *repro, bool is_text);

/* ---- real/programs/test/row_replay.c; NULL in a build without that folder ---- */

struct request;
/* Runs the scenario of a result about a program with this command, and prints the verdict. Returns the exit status. */
__attribute__((weak)) int program_replay(const char *path, char **command, const struct request *request);

#endif
