/* Sorts the findings (symptoms) about the program under test by severity, and decides which of them only follow from
 * another one. Reports can then name the root mistake first.
 *
 * One mistake has several effects: a process that dies also stops consuming, and leaves a message unconfirmed. A
 * failure follows from a graver one of the same process and the same side, publishing or consuming. With the simulated
 * broker, a setting that loses messages is always a mistake of its own. */
#include "real/programs/verdict/verdict_state.h"

enum side { CONSUMING = 1, PUBLISHING = 2, BOTH = CONSUMING | PUBLISHING, OWN = 4 };

static const struct {
    enum symptom symptom;
    enum side side;
} ranks[] = {
    {SYMPTOM_DIED, BOTH},
    {SYMPTOM_QUIT, BOTH},
    {SYMPTOM_FRAME_ORDER, BOTH},
    {SYMPTOM_CLOSED_CHANNEL, BOTH},
    {SYMPTOM_UNKNOWN_TAG, CONSUMING},
    {SYMPTOM_CONSUMER_AWAY, BOTH},
    {SYMPTOM_NOT_ROUTED, BOTH},
    {SYMPTOM_QUEUE_MISSING, BOTH},
    {SYMPTOM_PUBLISHER_STALLED, BOTH},
    {SYMPTOM_POLLER_STALLED, BOTH},
    {SYMPTOM_CONNECTION_AWAY, BOTH},
    {SYMPTOM_CONSUMER_STALLED, BOTH},
    {SYMPTOM_EXHAUSTED, BOTH},
    {SYMPTOM_UNFINISHED, BOTH},
    {SYMPTOM_ENDLESS_WAIT, PUBLISHING},
    {SYMPTOM_SETTING_DROPPED, OWN}, /* its side is that of its setting */
    {SYMPTOM_LETTER_LOST, OWN | CONSUMING},
    {SYMPTOM_TRANSIENT, OWN | BOTH},
    {SYMPTOM_AUTO_ACK, OWN | CONSUMING},
    {SYMPTOM_NO_CONFIRM, OWN | PUBLISHING},
    {SYMPTOM_RETURNED, PUBLISHING},
    {SYMPTOM_NACKED, PUBLISHING},
    {SYMPTOM_UNANSWERED, PUBLISHING},
    {SYMPTOM_DISCARDED, CONSUMING},
    {SYMPTOM_ACKNOWLEDGED, CONSUMING},
    {SYMPTOM_DONE_TWICE, OWN},
    {SYMPTOM_SLOWED, CONSUMING},
    {SYMPTOM_LEAKS, OWN},
};

/* Any other failure explains lost work, so that comes last. */
static uint32_t symptom_rank(enum symptom symptom)
{
    for (uint32_t rank = 0; rank < G_N_ELEMENTS(ranks); rank++)
        if (ranks[rank].symptom == symptom)
            return rank;
    return (uint32_t)G_N_ELEMENTS(ranks) + (symptom == SYMPTOM_WANTED ? SYMPTOMS : symptom);
}

static int symptom_compare(const void *one, const void *other)
{
    return (int)symptom_rank(*(const enum symptom *)one) - (int)symptom_rank(*(const enum symptom *)other);
}

void symptoms_order(enum symptom ret_symptoms[SYMPTOMS])
{
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++)
        ret_symptoms[symptom] = symptom;
    qsort(ret_symptoms, SYMPTOMS, sizeof *ret_symptoms, symptom_compare);
}

static enum side symptom_side(const struct program_verdict *verdict, enum symptom symptom)
{
    enum symptom_cause cause = verdict->symptoms[symptom].first.cause;
    if (symptom == SYMPTOM_SETTING_DROPPED && cause != CAUSE_DROPS_PREFETCH)
        return OWN | (cause == CAUSE_DROPS_MANUAL_ACK ? CONSUMING : PUBLISHING);
    return symptom_rank(symptom) < G_N_ELEMENTS(ranks) ? ranks[symptom_rank(symptom)].side : BOTH;
}

/* The end of the command ends all its processes. With a real broker, a loss is explained from less, so any graver
 * failure can be its cause. */
static bool symptom_follows(const struct program_verdict *verdict, enum symptom symptom)
{
    const struct instance *effect = &verdict->symptoms[symptom].first;
    if ((symptom_side(verdict, symptom) & OWN) != 0 && verdict->shape != NULL)
        return false;
    if (verdict->end->status != 0)
        return true;
    for (enum symptom graver = 0; graver < SYMPTOMS; graver++) {
        const struct instance *cause = &verdict->symptoms[graver].first;
        bool is_related = cause->process == effect->process || cause->process == 0 || effect->process == 0;
        if (symptom_rank(graver) < symptom_rank(symptom) && cause->weight == OUTCOME_FAILED && is_related &&
            (symptom_side(verdict, graver) & symptom_side(verdict, symptom) & BOTH) != 0)
            return true;
    }
    return false;
}

struct mistake verdict_mistake(const struct program_verdict *verdict, const char *key)
{
    const char *death = verdict->symptoms[SYMPTOM_DIED].mistake;
    if (g_str_equal(key, REMARK_OF_STATUS))
        return (struct mistake){death != NULL ? death : key, symptom_rank(SYMPTOM_DIED),
                                process_role(verdict, verdict->symptoms[SYMPTOM_DIED].first.process), false};
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++)
        if (g_str_equal(key, symptom_key(symptom)) && verdict->symptoms[symptom].mistake != NULL)
            return (struct mistake){verdict->symptoms[symptom].mistake, symptom_rank(symptom),
                                    process_role(verdict, verdict->symptoms[symptom].first.process),
                                    symptom_follows(verdict, symptom)};
    return (struct mistake){key, symptom_rank(SYMPTOM_WANTED) + 1, NULL, false};
}
