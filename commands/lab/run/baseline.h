/* `crashq compare FILE --baseline OLD` is a regression gate. It joins both versions into one table of failures, and
 * lists how the current version differs. The baseline defines the test: its failures, its window and its thresholds
 * apply to both, so a change cannot pass by making the test easier.
 *
 * Guarantees and expectations are compared without a run. Cells are compared from the finished table. */
#ifndef CRASHQ_RUN_BASELINE_H
#define CRASHQ_RUN_BASELINE_H

#include "analysis/result/json.h"
#include "commands/lab/run/internal.h"

#define VARIANT_BASELINE "baseline"
#define VARIANT_CURRENT "current"

enum version_id { BASELINE, CURRENT, VERSIONS }; /* also the columns of the table */

struct gate {
    const char *baseline, *accept; /* as on the command line; `accept` can be NULL */
    /* The rest is set by gate_load(). */
    char *file;                          /* relative names in both trees start from its directory */
    struct tree_node *trees[VERSIONS];   /* as written, with their fault sets */
    struct tree_node *written[VERSIONS]; /* the same before placement_share() */
    struct scenario_selection selection;
    GArray *changes;        /* struct setting_change */
    const char *alteration; /* how the baseline runs other than as written, such as "the accepted changes"; or NULL */
    GArray *findings;       /* struct gate_finding */
};

struct setting_change {
    char *key, *from, *to; /* a value is NULL if that version lacks the key */
    bool accepted;
    bool guilty; /* the gate passes without the guilty ones */
};

struct gate_finding {
    const char *kind; /* in result.json */
    enum outcome_kind outcome;
    char *subject, *text; /* the guarantee, expectation or fault set, and a clause about it */
};

/* ---- baseline_load.c ---- */

/* Like scenario_load_selected(), with the two versions as variants. NULL: an error was printed. */
GPtrArray *gate_load(struct gate *gate, const struct input_options *input, struct scenario_selection selection,
                     int *ret_status);
/* The second half of gate_load(), for a gate that has its `trees`. It compares their settings, and loads these `rows`
 * (NULL: all) of the table. Without `ret_status`, it prints no error. */
GPtrArray *gate_prepare(struct gate *gate, const struct input_options *input, const char *rows, int *ret_status);
void gate_clear(struct gate *gate);
/* Loads one version with these faults, which it takes: a list, or the name of a set. NULL: they do not suit it. */
struct scenario *gate_scenario(const struct gate *gate, enum version_id version, struct tree_node *faults);

/* ---- baseline_changes.c ---- */

/* Lists the changes. The baseline's tree takes over new names, and the changes that --accept names. */
void changes_find(struct gate *gate);
/* Whether it is neither accepted nor implied by another change, as `confirm-after` is by `passive-async`. */
bool change_is_own(const struct gate *gate, const struct setting_change *change);
/* The written baseline with the changes of these keys. The caller frees it. */
struct tree_node *baseline_with_changes(const struct gate *gate, const GPtrArray *applied);

/* ---- baseline_blame.c ---- */

/* Marks the guilty changes of a gate that has not passed. */
void changes_blame(const struct sweep *sweep);

/* ---- baseline_impacts.c: `cells` has the two experiments of a row ---- */

struct row_changes {
    char *small, *clear; /* lists such as "slowest job 1 s -> 3 s", which the caller frees; NULL: there are none */
    bool drops_work;
};
/* The measures in which this version is worse than the other. */
struct row_changes row_changes_find(const struct experiment *const *cells, enum version_id worse);
/* The runs in which this count is above 0 for a queue that both versions have. */
guint runs_with_harm(const struct experiment *const *cells, enum version_id version, const char *path);

/* ---- baseline_placement.c ---- */

/* Gives the current tree the baseline's leaders and connections, as far as its settings leave them open. */
void placement_share(struct gate *gate);
/* Removes the `connect` keys that an earlier gate has added, which its `source` lists under this key of `generated`. */
#define GENERATED_PLACED "placed"
void placement_forget(struct tree_node *tree, const struct tree_node *source);

/* ---- baseline_guarantees.c, _safety.c, _expectations.c, _faults.c and _cells.c: these add findings ---- */

void guarantees_compare(struct gate *gate);
void safety_compare(struct gate *gate);
void expectations_compare(struct gate *gate);
void fault_sets_compare(struct gate *gate);
void cells_compare(struct gate *gate, const struct sweep *sweep);

/* ---- baseline_json.c ---- */

enum outcome_kind gate_outcome(const struct gate *gate); /* of its findings */
/* Takes the text. */
void finding_add(struct gate *gate, const char *kind, enum outcome_kind outcome, const char *subject, char *text);

#endif
