/* Declares the private steps of the estimate of long-term availability (horizon.h): read the failure rates of a
 * scenario, simulate sampled sequences of failures and repairs (episodes), add up their costs, and write the result. */
#ifndef CRASHQ_HORIZON_INTERNAL_H
#define CRASHQ_HORIZON_INTERNAL_H

#include "analysis/measures/series/missed_downtime.h"
#include "analysis/statistics/episodes.h"
#include "commands/study/horizon/horizon.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

/* ---- inputs.c ---- */

struct backlog_limit { /* a setting that acts only after a long outage */
    const char *key;
    double after_s;
};

struct design { /* the failure model, load and limits of a scenario */
    const struct scenario *scenario;
    struct failure_model model; /* source i is fault i. Quiet gaps are cut to about `settle_s` */
    GArray *sources, *groups;
    GArray *calendar;         /* see calendar_new() */
    GArray *limits;           /* struct backlog_limit */
    double rate;              /* messages per second */
    double buffer_s;          /* after an outage of this length, the producers have their most messages in flight */
    double unseen_s;          /* a bound of the downtime in the period that falls between two messages */
    double delay_s;           /* the time that a message spends in delay queues */
    double unsimulated;       /* the messages in delay queues that are too large for an episode to fill */
    double cycle_s;           /* the longest interval of periodic work, such as batched replication */
    double mixing_s;          /* a healthy system forgets its state within this time; see steady_state_find() */
    bool overloaded;          /* it has no steady state */
    bool measures_exposure;   /* every wipe hits known nodes at a constant rate */
    bool finishes_deliveries; /* see consumers_finish_deliveries() */
};

#define OUTAGE_MESSAGES_MAX 200000 /* no outage is simulated for longer to reach a limit */

struct design design_of(const struct scenario *scenario);
void design_clear(struct design *design);
/* Of a fixed schedule in the period. 0: it has none, or begins too late. */
guint64 fault_times(const struct scenario_fault *fault);
/* How often a source causes a fault in the period, on average. */
double source_times(const struct failure_model *model, const struct failure_source *source);
/* How many more messages per second the consumers could process at this time of an episode: the least of all queues
 * that have any left. */
double consumers_reserve(const struct scenario *scenario, const struct episode *episode, double time_s);
guint fault_entries(const struct scenario *scenario);
const struct tree_node *fault_written(const struct scenario *scenario, guint entry);

/* ---- steady_state.c ---- */

/* Simulates the healthy system, and sets `mixing_s` and `overloaded`. */
void steady_state_find(struct design *design, guint64 seed);

/* ---- loss_modes.c ---- */

enum safety { /* when a confirmed message cannot be lost */
              SAFE_NEVER,
              SAFE_ONCE_REPLICATED,
              SAFE_WITH_A_COPY, /* only the wipe of its last copy loses it */
              SAFE_AS_PROMISED,
};

/* Under the faults from `first_fault` on, with or without their `wipes`. They are `simple` if they are one random
 * failure that leaves a majority up. */
enum safety safety_of(const struct scenario *scenario, guint first_fault, bool wipes, bool simple);
/* The path of a setting that permits a loss even if no disk is wiped, which the caller frees. NULL: there is none. */
char *loss_risk_key(const struct scenario *scenario);
/* Whether a delivered message is processed even if its queue disappears. */
bool consumers_finish_deliveries(const struct scenario *scenario);

/* ---- episode_scenario.c ---- */

enum { GAPS_MAX = 2 * EPISODE_FAILURES_MAX + 1 };

struct script { /* an episode with its gaps cut. Gap i ends with moment i, and the last gap with the load */
    const struct design *design;
    const struct episode *episode;
    guint gaps;
    double moments_s[GAPS_MAX];
    double real_s[GAPS_MAX]; /* INFINITY for the first and the last one */
    double kept_s[GAPS_MAX];
    bool overloaded[GAPS_MAX];               /* the consumers that are left fall behind */
    guint earlier[NODES_MAX], earlier_count; /* sources that fail before the first gap */
};

/* `stretch` multiplies the usual length of the gaps between failures and repairs. */
void script_begin(struct script *script, const struct design *design, const struct episode *episode, double stretch);
double script_gap_end_s(const struct script *script, guint gap);
double script_cut_s(const struct script *script, guint gap);  /* the omitted time */
double script_tail_s(const struct script *script, guint gap); /* its last part, which stands for the omitted time */
/* An ordinary scenario. Unless it is `whole`, it ends before the episode. The caller frees it. */
struct tree_node *script_tree(const struct script *script, bool whole);
struct scenario *script_scenario(const struct script *script, bool whole); /* NULL: it exceeds a limit */

/* ---- episode_run.c ---- */

enum episode_flaw { /* why an episode permits no estimate */
                    FLAW_NONE,
                    FLAW_OVERLOADED,
                    FLAW_GAPS_MATTER,
                    FLAW_STOPPED,
                    FLAW_VIOLATED,
                    FLAW_BUG,
                    FLAWS,
};

enum { COUNT_NOISE = 5 };      /* two runs of an episode can differ by a few messages by chance */
enum { LATE_GROUPS_MAX = 16 }; /* producer groups, with `on-time` */
enum { LOSS_EVENTS, LOSS_MESSAGES, LOSS_UNITS };
G_STATIC_ASSERT(PERIOD_LOSS + LOSS_MESSAGES == PERIOD_LOST);

/* Further costs of an episode, after those in enum period_id. The first seven have one value per loss unit. */
enum {
    TALLY_EXPECTED = PERIOD_COSTS,                    /* the losses that exposure predicts, plus UNEXPLAINED */
    TALLY_UNEXPLAINED = TALLY_EXPECTED + LOSS_UNITS,  /* simulated losses that exposure does not cover */
    TALLY_DELIVERED = TALLY_UNEXPLAINED + LOSS_UNITS, /* the exposure of messages at consumers */
    TALLY_IN_FLIGHT = TALLY_DELIVERED + LOSS_UNITS,   /* ... and of messages with a copy on the network */
    TALLY_SURVIVED = TALLY_IN_FLIGHT + LOSS_UNITS,    /* messages that outlived their last copy */
    TALLY_SCALED = TALLY_SURVIVED + LOSS_UNITS,       /* the part of EXPECTED that comes from an extrapolated backlog */
    TALLY_UNREPLICATED = TALLY_SCALED + LOSS_UNITS,   /* see EXPOSED_UNREPLICATED */
    TALLY_STALL_WIPES = TALLY_UNREPLICATED + LOSS_UNITS, /* expected further wipes while delivery is stalled */
    TALLY_BACKLOG,                                       /* in message-seconds */
    TALLY_STRANDED,                                      /* messages whose fate depends on an operator */
    TALLY_LONGEST,                                       /* its longest outage */
    TALLY_PERHAPS_LATE,                                  /* jobs that no run has decided; see late_jobs.h */
    TALLY_LATE,                                          /* one for each producer group */
    TALLIES = TALLY_LATE + LATE_GROUPS_MAX,
};

struct episode_cost {
    double of[TALLIES];
    enum episode_flaw flaw;
    enum safety safety;
};

/* `probes`: it also tries longer gaps where all seems quiet. `ret_script` is the last one that was simulated. After an
 * interrupt, the cost means nothing. */
struct episode_cost episode_run(const struct design *design, const struct episode *episode, bool probes,
                                struct script *ret_script);

/* ---- period.c ---- */

enum { FIRST_EPISODES = 100, LIMIT_FACTOR = 20 };
#define PRECISION_USUAL 0.2
#define PRECISION_ROUGH 0.5 /* for a choice by verdicts and settings */

struct pick {
    guint stratum, number;
};

struct sample { /* the picks of a stratum */
    struct stratum stratum;
    struct cost_tally tallies[TALLIES];
    guint planned;
    enum safety safety;
    double worst[TALLIES];
    guint worst_number[TALLIES];
    double (*involved)[PERIOD_COSTS]; /* by entry of `faults`: the part of each tally's sum from episodes with it */
};

struct period { /* the estimate for one configuration */
    struct design design;
    struct episode_pool *pool; /* only from period_open() until its examples are made */
    struct sample *samples;    /* by stratum; the last one has the times without a failure */
    guint sample_count;
    GArray *picks; /* struct pick: all that are planned, in their order */
    guint done;
    enum episode_flaw flaw; /* of the last pick that is done */
};

/* Draws the pool, and plans at least so many picks. */
void period_open(struct period *period, guint64 seed, guint picks);
void period_clear(struct period *period);
struct episode_cost period_run(const struct period *period, struct pick pick, struct episode *ret_episode,
                               struct script *ret_script);
void period_accept(struct period *period, const struct episode_cost *cost); /* of the next pick */
/* Plans further picks, unless the expectations are decided and the intervals are precise enough. */
void period_plan(struct period *period, double precision, guint limit);
enum outcome_kind period_judge(const struct period *period, const struct scenario_expectation *expectation);
/* Whether it is open only because the load is too sparse, so that more episodes cannot decide it. */
bool period_needs_rate(const struct period *period, const struct scenario_expectation *expectation);
/* Whether it is open only because of the episodes that need an operator. */
bool period_needs_operator(const struct period *period, const struct scenario_expectation *expectation);
/* The value by which `tune` compares a row. It assumes that no operator comes. A chance of a loss counts with its
 * upper end, so that a candidate cannot win because little is known about it. */
double period_rank(const struct period *period, enum period_id row);
/* False: it demands perfection, which no sample can show. */
bool period_can_show(const struct scenario_expectation *expectation);
enum outcome_kind period_outcome(const struct period *period);

/* ---- totals.c ---- */

/* Only what the picks of `count` samples have shown. */
struct total samples_total(const struct sample *samples, guint count, guint cost);
struct total period_total(const struct period *period, enum period_id row);
/* Without the allowance for outages between two messages. */
struct total period_sampled(const struct period *period, enum period_id row);
/* The same for a row below PERIOD_COSTS, but a chance is given as the mean number of its events. */
struct total period_mean(const struct period *period, enum period_id cost);
/* The cost from which a row follows. For the availability, that is the side which may be worse. For the share on
 * time, it is the TALLY_LATE of such a producer group. */
enum period_id period_row_cost(const struct period *period, enum period_id row);
guint period_hits(const struct period *period, enum period_id row);
double period_loss_by_samples(const struct period *period); /* the upper bound of its chance without any promise */
bool period_is_promised(const struct period *period);       /* in all strata */

/* ---- period_json.c ---- */

struct example_files {
    GArray *files; /* struct result_file */
    GPtrArray *recordings;
    const char *prefix; /* of their names */
};

/* Its variant and its varied values. The caller frees it. */
char *configuration_name(const struct scenario *scenario);
/* Writes the members of an entry of `estimates`, and adds its examples. */
void period_json(struct json *json, const struct period *period, const struct example_files *examples);

#endif
