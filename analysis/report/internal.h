/* Declares the private helpers with which reports turn result.json into sentences and tables. An entry is one of the
 * compared configurations in that file. A harm is a bad effect on clients, such as lost messages or an outage. */
#ifndef CRASHQ_REPORT_INTERNAL_H
#define CRASHQ_REPORT_INTERNAL_H

#include "analysis/report/sections.h"
#include "analysis/result/result.h"
#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/text/severity.h"

/* ---- entries.c: reads the values of one entry ---- */

bool entry_is_decided(struct json_object *entry);
bool entry_is_missed(struct json_object *entry); /* one of its faults occurred in no run */
/* Of the row, the measure or the harm with this path. The centre is NAN if the result does not record it. */
struct interval entry_interval(struct json_object *entry, const char *path);
bool entry_has_stall(struct json_object *entry);

/* ---- report_check.c: reports on the model checker ---- */

/* A text with actions, in which words replace the notation for a crash within an action. The caller frees it. */
char *actions_words(const char *text);

/* ---- entry_sets.c: lists of struct json_object, and of texts that belong to them. The caller frees each. ---- */

GPtrArray *entries_of(struct json_object *list);
GPtrArray *entries_with_outcome(const GPtrArray *entries, enum outcome_kind outcome);
struct scorecard *entries_cards(const GPtrArray *entries);
/* The first entry with the highest value for the sign +1, or the lowest for -1. NULL: none has a value. */
struct json_object *entries_extreme(const GPtrArray *entries, const char *path, int sign);
GPtrArray *entries_parameters(const GPtrArray *entries);
/* The parameter NULL is the variant. */
const char *entry_value(struct json_object *entry, const char *parameter);
GPtrArray *entries_values(const GPtrArray *entries, const char *parameter); /* the different ones */
const char *entries_noun(const GPtrArray *entries);                         /* "variant" or "combination" */
/* Whether they are all combinations of their values, so that these values name them. */
bool entries_form_grid(const GPtrArray *entries);
/* "async and sync", "sync at cluster.nodes = 3 or 5", "each variant" or "x = 1 and 6 other combinations". */
char *entries_words(const GPtrArray *all, const GPtrArray *some, const char *conjunction);
char *entry_words(const GPtrArray *all, struct json_object *entry);
/* "cluster.nodes = 3, network.latency = 1ms", without the path `except`, which can be NULL. */
char *sweep_setting(struct json_object *point, const char *except);

/* ---- conclusion.c and entry_tables.c: the answer for several entries ---- */

enum { SENTENCES_MAX = 3 };

/* The reason of its verdict, or "". The caller frees it. */
char *entry_reason(struct json_object *entry);
/* What the runs did not test, and how far simulated values apply to the real broker. */
void entries_notes_add(const struct subject *subject, const GPtrArray *entries);
/* Of the first rows that the answer names, and of the expected measures. The caller frees the array. */
GPtrArray *entries_main_paths(const GPtrArray *entries);

#endif
