/* Builds a sentence of at most about two lines, by leaving out its least useful clauses. */
#ifndef CRASHQ_SENTENCE_H
#define CRASHQ_SENTENCE_H

#include <glib.h>

enum { SENTENCE_BYTES_MAX = 220, CLAUSES_MAX = 16 };

struct sentence {
    GString *clauses[CLAUSES_MAX];
    guint ranks[CLAUSES_MAX], count;
};

/* Adds an empty clause for the caller to fill. The highest ranks go first, and rank 0 always stays. */
GString *clause_add(struct sentence *sentence, guint rank);
/* Frees the clauses. The caller frees the text, which ends with a full stop. */
char *sentence_finish(struct sentence *sentence);

#endif
