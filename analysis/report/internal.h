/* Declares the private helpers with which reports turn result.json into sentences and tables. An entry is one of the
 * compared configurations in that file. A harm is a bad effect on clients, such as lost messages or an outage. Traits
 * and aims are criteria for comparing entries (traits.c). */
#ifndef CRASHQ_REPORT_INTERNAL_H
#define CRASHQ_REPORT_INTERNAL_H

#include "analysis/report/sections.h"
#include "analysis/result/result.h"
#include "analysis/text/severity.h"

/* ---- entries.c: reads the values of one entry ---- */

bool entry_is_decided(struct json_object *entry);
/* Of a measure, or of a harm that has this path. The centre is NAN if the result does not record it. */
struct interval entry_interval(struct json_object *entry, const char *path);
struct interval entry_harm(struct json_object *entry, const struct harm_kind *kind);
/* Whether it has any harm of the rank of lost messages. */
bool entry_has_loss(struct json_object *entry);
/* "in 3 of 10 runs, 2.5 per run". The caller frees it. */
char *entry_harm_words(struct json_object *entry, const struct harm_kind *kind);
/* The sentence of a harm that these entries have, as precise as they all allow. The caller frees it. */
char *entries_harm_sentence(struct json_object *const *entries, guint count, const struct harm_kind *kind);
/* "Service was slow, but did not stop: no message waited for more than 1.6 s." NULL: the outage was of another kind. */
char *entry_slow_service(struct json_object *entry, const struct harm_kind *kind);
/* The intervals are apart, and the values differ by over 2 %. */
bool is_clearly_above(struct interval upper, struct interval lower);

/* ---- report_check.c: reports on the model checker ---- */

/* A text with actions, in which words replace the notation for a crash within an action. The caller frees it. */
char *actions_words(const char *text);

/* ---- entry_sets.c: lists of struct json_object, and of texts that belong to them. The caller frees each. ---- */

GPtrArray *entries_of(struct json_object *list);
GPtrArray *entries_with_outcome(const GPtrArray *entries, enum outcome_kind outcome);
GPtrArray *entries_parameters(const GPtrArray *entries);
/* The parameter NULL is the variant. */
const char *entry_value(struct json_object *entry, const char *parameter);
GPtrArray *entries_values(const GPtrArray *entries, const char *parameter); /* the different ones */
const char *entries_noun(const GPtrArray *entries);                         /* "variant" or "combination" */
/* Whether they are all combinations of their values, so that these values name them. */
bool entries_form_grid(const GPtrArray *entries);
/* "async and sync", "sync at cluster.nodes = 3 or 5", "each variant" or "7 of 12 combinations". */
char *entries_words(const GPtrArray *all, const GPtrArray *some, const char *conjunction);
char *entry_words(const GPtrArray *all, struct json_object *entry);
/* "cluster.nodes = 3, network.latency = 1ms", without the path `except`, which can be NULL. */
char *sweep_setting(struct json_object *point, const char *except);

/* ---- traits.c: a trait is a harm, or without a key the measure at its path. The caller frees texts and lists. ---- */

#define MUCH_MORE 1.25 /* a difference by this factor matters even if chance may explain it */

struct interval trait_value(const struct harm_kind *trait, struct json_object *entry);
char *trait_words(const struct harm_kind *trait, struct json_object *entry); /* the value with its bounds */
/* Whether the value was cut short, and may be much higher. */
bool is_open(struct interval value);
char *trait_name(const struct harm_kind *trait);
/* The first entry with the highest value for the sign +1, or the lowest for -1. NULL: none has a value. */
struct json_object *trait_extreme(const struct harm_kind *trait, const GPtrArray *entries, int sign);
/* False: the entries agree, apart from 2 %, or from a little more within their intervals. */
bool trait_differs(const struct harm_kind *trait, const GPtrArray *entries);
/* struct harm_kind: the stored measures, and the harms that occurred and are none of these. */
GArray *traits_of(const GPtrArray *entries);

/* The harms of one rank and unit, or a latency. Counts add up, and of times the longest counts. Otherwise a producer
 * without confirms would lose the fewest messages. */
struct aim {
    const struct harm_kind *first, *end;
    bool of_time;
    bool is_part; /* one time of an earlier aim, which decides if a longer one is alike in all entries */
};
GArray *aims_new(void); /* the worst harm first */
/* Of its range, only `cut` is valid. It tells whether a part is open. */
struct interval aim_value(const struct aim *aim, struct json_object *entry);
struct json_object *aim_worst(const struct aim *aim, const GPtrArray *entries); /* NULL: none has a value */
/* The trait in which `worse` exceeds `better` most. `better` can be NULL. */
const struct harm_kind *aim_gap(const struct aim *aim, struct json_object *worse, struct json_object *better);

/* ---- advice.c: recommends a configuration ---- */

/* Two statements: which entries to choose and why, and the price. */
void advice_add(struct report *report, const GPtrArray *entries);
/* Each trait in which a chosen entry is behind a rival; "": none. `all` NULL: the rival is the unchanged scenario. */
char *price_words(const GPtrArray *all, const GPtrArray *chosen, const GPtrArray *rivals);

#endif
