/* Joins clauses into a sentence for a report, and leaves out the least useful ones if it would be too long. */
#include "analysis/text/sentence.h"

GString *clause_add(struct sentence *sentence, guint rank)
{
    g_assert(sentence->count < CLAUSES_MAX && rank < CLAUSES_MAX);
    sentence->ranks[sentence->count] = rank;
    return sentence->clauses[sentence->count++] = g_string_new(NULL);
}

char *sentence_finish(struct sentence *sentence)
{
    gsize lengths[CLAUSES_MAX] = {0};
    guint kept = 1;
    for (guint i = 0; i < sentence->count; i++)
        lengths[sentence->ranks[i]] += sentence->clauses[i]->len;
    for (gsize taken = lengths[0]; kept < CLAUSES_MAX && taken + lengths[kept] < SENTENCE_BYTES_MAX; kept++)
        taken += lengths[kept];
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < sentence->count; i++) {
        g_string_append(text, sentence->ranks[i] < kept ? sentence->clauses[i]->str : "");
        g_string_free(sentence->clauses[i], TRUE);
    }
    return g_string_free(g_string_append_c(text, '.'), FALSE);
}
