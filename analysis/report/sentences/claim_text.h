/* Puts the claims of a comparison, a sweep or a tuning (claims.h) into words. The caller frees each char*. */
#ifndef CRASHQ_CLAIM_TEXT_H
#define CRASHQ_CLAIM_TEXT_H

#include "analysis/report/internal.h"
#include "analysis/result/comparison/claims.h"

struct compared_entries {
    const GPtrArray *entries; /* struct json_object */
    GPtrArray *keys;          /* char*: the name of each axis, and NULL for the variant */
    GPtrArray *paths;         /* char*: the same as paths of keys */
    struct grid grid;
    GArray *claims;
    struct unit_scale period; /* of the rates */
};

/* ---- claim_sentences.c ---- */

struct compared_entries compared_entries_read(const GPtrArray *entries);
void compared_entries_clear(struct compared_entries *compared);
/* The name of a measure within a sentence, such as "the publishing outage". */
char *measure_noun(const char *path);
/* Adds a sentence for each claim, at most `room`. Explanations get the room that is left. */
void claims_add(struct report *report, const struct compared_entries *compared, guint room);
/* Adds a note on two groups of runs that a setting separates, unless the report already names it. */
void run_groups_note_add(struct report *report, const struct compared_entries *compared);

/* ---- setting_names.c ---- */

struct drawing;
/* "publish rate", or the path if the words would be unclear. `drawing` has the user's labels, and can be NULL. */
char *setting_name(const struct drawing *drawing, struct json_object *entry, const char *path);
bool setting_takes_adjectives(const char *name, const char *values);
char *setting_phrase(const char *name, const char *values); /* "random dispatch" or "prefetch = 1 and 5" */

/* ---- claim_causes.c. NULL: the result establishes no such cause ---- */

struct json_object *deciding_of(struct json_object *entry, enum score_id row);
/* What every affected run of the worst entries showed. It can follow "because". */
char *claim_reason(const struct compared_entries *compared, const struct claim *claim);
/* "w.prefetch = 100", unless the name of the variant already says so. */
char *claim_settings(const struct compared_entries *compared, const struct claim *claim);
/* The member `timeout` that separates the two groups of runs in this row. */
struct json_object *separating_timeout(struct json_object *entry, enum score_id row);
/* "producers waited for their 10s retry timeout", for such a member or NULL. */
char *waiting_words(struct json_object *timeout);
char *plateau_timeout(struct json_object *first, struct json_object *last, enum score_id row);
/* Each returns a sentence. The first explains a setting, and the second reports a rerun with a shorter timeout. */
char *effect_sentence(struct json_object *entry, enum score_id row);
char *rerun_sentence(struct json_object *entry, enum score_id row, const char *name);

#endif
