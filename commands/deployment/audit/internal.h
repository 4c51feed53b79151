/* Declares the private parts of `crashq audit`, which simulates standard failures against the configuration of a
 * broker. They set the traffic, find configuration errors (mistakes), test alert rules (notices), choose and export
 * fixes (remedies), and decide the exit status for CI (the gate). */
#ifndef CRASHQ_AUDIT_INTERNAL_H
#define CRASHQ_AUDIT_INTERNAL_H

#include "analysis/result/json.h"
#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/audit_state.h"
#include "commands/deployment/audit/harm.h"
#include "commands/deployment/audit/remedies.h"
#include "commands/deployment/audit/trials/table.h"
#include "commands/deployment/audit/trials/trial.h"
#include "commands/deployment/import/import.h"
#include "commands/deployment/monitor/monitor.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* Reads the entries of RabbitMQ's definitions. Each function accepts NULL, and values of another type. */

/* An entry of a section such as `queues`; NULL after the last one. */
static inline struct tree_node *entry_at(const struct tree_node *root, const char *section, guint index)
{
    const struct tree_node *list = entry_member(root, section);
    return list != NULL && list->kind == TREE_LIST && index < list->items->len ? list->items->pdata[index] : NULL;
}

/* A key of a mapping; NULL after the last one. */
static inline const char *entry_key(const struct tree_node *map, guint index)
{
    bool exists = map != NULL && map->kind == TREE_MAP && index < map->items->len / 2;
    return exists ? ((const struct tree_node *)map->items->pdata[2 * (size_t)index])->text : NULL;
}

/* ---- blocked_remedies.c: remedies that a queue must not get ---- */

/* Sets audit.unknown and audit.barred. */
void blocked_remedies_find(struct audit *audit);
/* After the search: adds to audit.withheld. */
void blocked_remedies_report(struct audit *audit);

/* ---- known.c: finds unknown settings and plugins ---- */

/* See audit.unknown. `imported` can be NULL. The caller frees the list. */
GPtrArray *unknown_parts_find(const struct scenario *scenario, const struct imported *imported);

/* ---- export.c: writes definitions as JSON ---- */

#define EXPORT_MASK "***"

/* Replaces each password in a URI, and each value whose key names a secret, by EXPORT_MASK, and counts them in
 * *ret_masked. The caller frees the text. */
char *export_text(const struct tree_node *definitions, guint *ret_masked);

/* A unified diff, which is empty for equal texts. Both end with a newline. The caller frees it. */
char *export_diff(const char *before, const char *before_name, const char *after, const char *after_name);

/* ---- ci_gate.c: the exit status for CI ---- */

struct gate_options {
    unsigned harms;       /* of --fail-on; see option_harms() */
    const char *baseline; /* NULL: each risk is new */
};

struct gate_result {
    enum outcome_kind outcome;
    GPtrArray *harms;     /* char*: the names of those that it judges */
    bool compares;        /* with a baseline */
    GArray *failed;       /* struct gate_failure */
    guint known;          /* risks and mistakes that would fail it, but that the baseline has */
    GPtrArray *undecided; /* char*: why it cannot pass */
};

struct gate_failure {
    const char *queue, *failure, *harm; /* NULL for a mistake */
    double value;
    bool grown;          /* the baseline has it, but clearly smaller */
    const char *mistake; /* its text */
};

option_parser option_harms;
/* Adds the options that give these harms, as words that the array owns. */
void option_harms_add(GPtrArray *words, unsigned harms);

/* *ret_gate is NULL without an option. False: a problem was printed, and *ret_status is the exit status. */
bool gate_open(const struct gate_options *options, struct gate **ret_gate, int *ret_status);
void gate_free(struct gate *gate);

/* Whether a risk of the baseline counts as new. */
bool gate_risk_has_grown(enum harm harm, double before, double now);

/* The audit has its table, and must outlive the result. */
struct gate_result *gate_judge(const struct gate *gate, const struct audit *audit);
void gate_result_free(struct gate_result *result);

/* ---- load.c: the simulated traffic ---- */

/* The queues that an audit leaves out, because equal ones stand for them. */
struct load_others {
    const struct scenario *whole;
    const uint32_t *stand_ins; /* by queue of `whole`: the queue of the reduced scenario that is like it */
};

/* Changes the tree of `scenario`, removes its faults and expectations, and adds notes (char *) about the changes.
 * `others` is NULL if no queue is left out. */
void audit_load_put(struct tree_node *tree, const struct scenario *scenario, const struct load_others *others,
                    GPtrArray *notes);

/* ---- config_errors.c: configuration errors ----
 * Mistakes in the files of a broker: settings that do not have the effect for which they were written. No simulation is
 * needed to find them. */

/* The worst comes first. */
enum mistake_kind {
    MISTAKE_DEAD_END,
    MISTAKE_LOOP,
    MISTAKE_REPLICAS,
    MISTAKE_BINDING,
    MISTAKE_IGNORED,
    MISTAKE_DROPPED
};

struct mistake {
    enum mistake_kind kind;
    char *identity; /* the same in each audit that finds this mistake */
    uint32_t queue; /* of a dead end: in the scenario */
    char *place;    /* "FILE:LINE", or NULL */
    char *text, *remedy;
    const char *step; /* the name of the remedy that corrects it, or NULL */
};

const char *mistake_kind_name(enum mistake_kind kind);

/* Returns struct mistake, the worst first. `imported` is NULL for a scenario of the user. */
GPtrArray *mistakes_find(const struct scenario *scenario, const struct imported *imported);

/* Whether this version of RabbitMQ refuses a policy with this key. */
bool policy_key_is_refused(const struct profile *profile, const char *key);
/* Whether RabbitMQ refuses to declare a queue of this type with this argument. */
bool argument_is_refused(const char *type, const char *key);

/* ---- for the files that find them ---- */

struct inspection {
    const struct scenario *scenario;
    const struct imported *imported;
    struct rulebook *book;
    GPtrArray *mistakes;
    GHashTable *identities;
};

/* `entry` is the place in the definitions, and has the virtual host. `subject` and `detail` complete the identity.
 * Takes ownership of `text` and `remedy`. NULL: this mistake is known already. */
struct mistake *mistake_add(struct inspection *inspection, enum mistake_kind kind, const struct tree_node *entry,
                            const char *subject, const char *detail, char *text, char *remedy);
/* routing_errors.c: dead letters and bindings of the definitions. */
void routes_inspect(struct inspection *inspection);

/* ---- alert_coverage.c: tests alert rules ---- */

struct notices_options {
    const char **files, **labels; /* of --rules and --label; both end with NULL */
    gint64 every_ns;              /* 0: not given */
};

struct notices;

/* Reads and checks the rules. *ret_notices is NULL if there are none. Returns the exit status, after it has printed an
 * error. The options must outlive the notices. */
int notices_open(const struct notices_options *options, struct notices **ret_notices);
/* All of the following functions accept NULL. */
void notices_free(struct notices *notices);

/* Queues that a rule tells apart have different marks, and so are of different kinds. `imported` can be NULL. */
guint64 notices_mark(const struct notices *notices, const struct imported *imported, const char *queue);
/* The table and `imported` must outlive the last call of notices_json(). */
void notices_run(struct notices *notices, const struct table *table, const struct imported *imported,
                 const struct request *request);
/* Not EXIT_HELD if promtool or a run has failed. Missed failures do not change it. */
int notices_status(const struct notices *notices);
/* The member `alerts` of result.json. */
void notices_json(struct json *json, const struct notices *notices);

/* ---- remaining_outages.c: outages that the plan leaves ----
 * The outages that the plan leaves, and the timeouts behind them. */

/* Fills audit.remains. False: interrupted. */
bool remaining_outages_prove(struct audit *audit);
/* The member `remaining_outages` of result.json. */
void remaining_outages_json(struct json *json, const struct audit *audit);

/* ---- rewrite.c: edits definitions ----
 * Gives the queues of RabbitMQ's or LavinMQ's definitions their remedies, and keeps all their other settings. */

/* One change of the definitions for one queue, such as "remove x-max-length (argument of the queue)". */
struct rewrite_line {
    unsigned remedy;
    char *text;
    bool declares; /* it changes the declaration */
};

struct rewritten_queue {
    const struct imported_queue *origin;
    GArray *lines; /* struct rewrite_line */
    bool anew;     /* its declaration has changed */
};

struct rewrite {
    /* Only the sections that a plan can change or depends on: no users, and no parameters but operator policies. */
    struct tree_node *before, *after;
    remedy_set remedies; /* those that belong into the definitions of this broker */
    struct rewritten_queue *queues;
    uint32_t queue_count;
    GPtrArray *corrections; /* char*: settings that are removed because the broker refuses them */
    GPtrArray *cleared;     /* the entries of `before` whose policies `after` lacks */
};

/* `imported` can be NULL. */
bool rewrite_is_possible(const struct scenario *scenario, const struct imported *imported);
/* By queue: the remedies that its definitions do not permit, or that would only hide a mistake. The caller frees it. */
remedy_set *rewrite_blocked_remedies(const struct scenario *scenario, const struct imported *imported,
                                     const GPtrArray *mistakes);
/* The name of the operator policy that bars a remedy, which the caller frees; or NULL. */
char *rewrite_barring_policy(struct rulebook *book, const struct tree_node *definitions,
                             const struct imported_queue *queue, unsigned remedy);

/* `wanted` is by queue of the imported scenario. `imported` must outlive the result. */
struct rewrite *rewrite_new(const struct scenario *scenario, const struct imported *imported, const remedy_set *wanted);
void rewrite_free(struct rewrite *rewrite);

/* ---- search.c: chooses remedies ----
 * Chooses the remedies of the plan. */

/* Sets the plan of an audit that has its table, unless no remedy helps. False: interrupted. */
bool plan_search(struct audit *audit);

/* ---- metrics_run.c: collects metrics ---- */

enum { TIMINGS = 3 };

struct watching {
    int64_t every_ns;
    const char *const *labels;
    int64_t lead_ns, tail_ns;        /* of load before and after that of the case; whole seconds */
    const struct imported *imported; /* has the real names of the queues; or NULL */
};

struct watched {
    struct series series[TIMINGS];
    guint before[TIMINGS];      /* the last scrape before the failure */
    int64_t inject_ns[TIMINGS]; /* the begin of the failure, in the time of the series */
    char *problem;              /* why the series are unusable; NULL: they are not */
};

#define EACH_QUEUE UINT32_MAX
#define NO_QUEUE (UINT32_MAX - 1)

/* The first timing has a scrape just before the failure, and so the fewest during it. Nothing fails with NO_QUEUE, and
 * with the number of a queue only its own consumers do. Any thread may call it. */
struct watched watched_run(const struct audit_case *one, const struct watching *watching, uint32_t queue);
void watched_clear(struct watched *watched);

struct queue_labels {
    const char *host, *name;
};
/* The labels of a queue with this name in the scenario. They belong to the arguments. */
struct queue_labels watched_queue(const struct imported *imported, const char *queue);

#endif
