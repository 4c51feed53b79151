/* Reads a failing run for the searches that change settings: which moves fit it, how far it is from passing, and which
 * figures a change has made worse. */
#ifndef CRASHQ_EXPLAIN_SYMPTOMS_H
#define CRASHQ_EXPLAIN_SYMPTOMS_H

#include "analysis/text/score_rows.h"
#include "commands/study/explain/fixes/moves.h"

struct symptoms {
    const struct scenario *scenario;
    const struct run_result *run;
    GArray *judged; /* struct expectation_result, of this run alone */
    unsigned gaps;  /* see run_loss_gaps() */
};

struct symptoms symptoms_of(const struct scenario *scenario, const struct run_result *run);
void symptoms_clear(struct symptoms *symptoms);

static inline const struct expectation_result *symptoms_judged(const GArray *judged, guint index)
{
    return &g_array_index(judged, struct expectation_result, index);
}

/* Whether a trial has reached its end without breaking a promise. The run can be NULL. */
bool run_is_sound(const struct experiment *changed, const struct run_result *run);
bool run_is_overloaded(const struct run_result *run);
/* Whether a limit has removed or rejected messages. */
bool run_overflowed(const struct run_result *run);

/* Whether the run has a symptom of this change that bears on a failed expectation. Unless `after` is NULL, that symptom
 * must be weaker there. */
bool symptoms_fit(const struct symptoms *symptoms, const struct change *change, const struct symptoms *after);
/* Whether a loss that failed an expectation went away although no change of the plan acts on its reason. It is then a
 * matter of timing. */
bool loss_was_dodged(const struct symptoms *before, const GPtrArray *plan, const struct symptoms *after);
/* Whether poison messages made the run late, and still loop afterwards. More room for them only postpones that. */
bool poison_was_postponed(const struct symptoms *before, const struct symptoms *after);
/* Whether `after` misses an expectation that `before` meets, misses one by clearly more, or is overloaded
 * although `before` keeps up. */
bool run_misses_more(const struct symptoms *before, const struct symptoms *after);
/* 1: `after` misses the failed expectations by as much; 0: it meets them. Each further failure adds a half. */
double symptoms_left(const struct symptoms *symptoms, const struct symptoms *after);
/* Whether the same seed loses more messages or finishes fewer jobs afterwards, or is judged by a laxer automatic
 * deadline. */
bool run_does_less(const struct symptoms *before, const struct symptoms *after);

struct side_effect {
    enum score_id row;
    double before, after;
};
/* The figures of the scorecard that are clearly worse in the second run, the most severe first. */
GArray *side_effects_of(const struct run_result *before, const struct run_result *after);
/* Writes the member `worse`. */
void side_effects_json(struct json *json, const GArray *effects);

#endif
