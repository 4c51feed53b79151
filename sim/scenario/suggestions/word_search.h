/* Ranks short texts by how well they match a user's words. Case, separators and common endings do not matter, so
 * "Fan out" finds "fanout", and "retries" finds "retry". */
#ifndef CRASHQ_SCENARIO_WORD_SEARCH_H
#define CRASHQ_SCENARIO_WORD_SEARCH_H

#include <glib.h>

/* An entry owns its texts. */
struct search_entry {
    char *name;
    char *other_names; /* "a|b", or NULL */
    char *description;
    char *context;       /* or NULL; its words count only if the entry has another of the user's words */
    double weight;       /* 1, or more for an entry that more users want */
    const void *subject; /* for the caller */
    /* search_rank() sets these: */
    double score;
    gboolean has_all; /* of the words */
};

/* An empty array of struct search_entry. */
GArray *search_entries_new(void);
/* Sorts the entries, the best first, and removes those that match much worse than it or not at all.
 * Without words, all stay. */
void search_rank(GArray *entries, const char *words);

#endif
