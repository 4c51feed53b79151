/* Shows how to correct a line of a scenario. A problem can come with edits of the text. They are applied to a copy of
 * the file, which is then loaded again, so a line is shown only if its correction brings no new problem. */
#ifndef CRASHQ_SCENARIO_LINE_EDITS_H
#define CRASHQ_SCENARIO_LINE_EDITS_H

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

/* The text from `at` to the next comma or the end of its mapping is an entry, or the rest of one. */
struct line_edit {
    struct place at;
    char *old; /* its first occurrence in the entry is replaced; NULL: the whole entry */
    char *now; /* "" in place of a whole entry also removes its comma */
};

/* Each struct scenario_problem in a list of problem.h is the beginning of one of these. */
struct listed_problem {
    struct scenario_problem problem;
    GArray *edits;    /* struct line_edit */
    GString *excerpt; /* lines to print below the message, with control characters escaped: its help, or corrections */
};

/* Adds an edit to the latest problem. */
void problem_edit(struct problems *problems, struct place at, const char *old, const char *now);

/* Adds the problem "COMPLAINT 'WRITTEN', did you mean 'MEANT'?" with its edit. */
void problem_misspelt(struct problems *problems, struct place at, const char *complaint, const char *written,
                      const char *meant);
/* Adds the problem "'KEY' COMPLAINT write 'MEANT'" with its edit. */
void problem_rename(struct problems *problems, const struct tree_node *key, const char *complaint, const char *meant);
/* Adds an edit that makes `entry` the first one of a mapping, which must not be empty. */
void problem_insert(struct problems *problems, const struct tree_node *map, const char *entry);
/* Takes lines to print below the latest problem, unless its own line can be corrected. */
void problem_help(struct problems *problems, char *lines);

/* Loads a corrected text. Returns its problems, which the caller frees, or NULL if it is valid. */
typedef GPtrArray *text_problems(void *context, const char *text);
/* Fills in the excerpts of the problems of `text`. */
void excerpts_add(GPtrArray *problems, const char *text, text_problems *load, void *context);

#endif
