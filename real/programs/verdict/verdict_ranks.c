/* Ranks the findings about a real program (deeds), and decides which of them only follow from another one.
 *
 * One mistake has several effects: a process that dies also stops consuming, and leaves a message unconfirmed. A
 * failure follows from a graver one of the same process and the same side. A setting that loses messages is a mistake
 * of its own in any run. */
#include "real/programs/verdict/verdict_state.h"

enum side { CONSUMING = 1, PUBLISHING = 2, BOTH = CONSUMING | PUBLISHING, OWN = 4 };

static const struct {
    enum deed deed;
    enum side side;
} ranks[] = {
    {DEED_DIED, BOTH},
    {DEED_QUIT, BOTH},
    {DEED_FRAME_ORDER, BOTH},
    {DEED_CLOSED_CHANNEL, BOTH},
    {DEED_UNKNOWN_TAG, CONSUMING},
    {DEED_CONSUMER_AWAY, BOTH},
    {DEED_NOT_ROUTED, BOTH},
    {DEED_QUEUE_MISSING, BOTH},
    {DEED_PUBLISHER_STALLED, BOTH},
    {DEED_POLLER_STALLED, BOTH},
    {DEED_CONNECTION_AWAY, BOTH},
    {DEED_CONSUMER_STALLED, BOTH},
    {DEED_EXHAUSTED, BOTH},
    {DEED_UNFINISHED, BOTH},
    {DEED_ENDLESS_WAIT, PUBLISHING},
    {DEED_SETTING_DROPPED, OWN}, /* its side is that of its setting */
    {DEED_LETTER_LOST, OWN | CONSUMING},
    {DEED_TRANSIENT, OWN | BOTH},
    {DEED_AUTO_ACK, OWN | CONSUMING},
    {DEED_NO_CONFIRM, OWN | PUBLISHING},
    {DEED_RETURNED, PUBLISHING},
    {DEED_NACKED, PUBLISHING},
    {DEED_UNANSWERED, PUBLISHING},
    {DEED_DISCARDED, CONSUMING},
    {DEED_ACKNOWLEDGED, CONSUMING},
    {DEED_DONE_TWICE, OWN},
    {DEED_SLOWED, CONSUMING},
    {DEED_LEAKS, OWN},
};

/* Any other failure explains lost work, so that comes last. */
static uint32_t deed_rank(enum deed deed)
{
    for (uint32_t rank = 0; rank < G_N_ELEMENTS(ranks); rank++)
        if (ranks[rank].deed == deed)
            return rank;
    return (uint32_t)G_N_ELEMENTS(ranks) + (deed == DEED_WANTED ? DEEDS : deed);
}

static int deed_compare(const void *one, const void *other)
{
    return (int)deed_rank(*(const enum deed *)one) - (int)deed_rank(*(const enum deed *)other);
}

void deeds_order(enum deed ret_deeds[DEEDS])
{
    for (enum deed deed = 0; deed < DEEDS; deed++)
        ret_deeds[deed] = deed;
    qsort(ret_deeds, DEEDS, sizeof *ret_deeds, deed_compare);
}

static enum side deed_side(const struct program_verdict *verdict, enum deed deed)
{
    enum deed_cause cause = verdict->deeds[deed].first.cause;
    if (deed == DEED_SETTING_DROPPED && cause != CAUSE_DROPS_PREFETCH)
        return OWN | (cause == CAUSE_DROPS_MANUAL_ACK ? CONSUMING : PUBLISHING);
    return deed_rank(deed) < G_N_ELEMENTS(ranks) ? ranks[deed_rank(deed)].side : BOTH;
}

/* The end of the command ends all its processes. Beside a real broker, a loss is explained from less, so any graver
 * failure can be its cause. */
static bool deed_follows(const struct program_verdict *verdict, enum deed deed)
{
    const struct instance *effect = &verdict->deeds[deed].first;
    if ((deed_side(verdict, deed) & OWN) != 0 && verdict->shape != NULL)
        return false;
    if (verdict->end->status != 0)
        return true;
    for (enum deed graver = 0; graver < DEEDS; graver++) {
        const struct instance *cause = &verdict->deeds[graver].first;
        bool is_related = cause->process == effect->process || cause->process == 0 || effect->process == 0;
        if (deed_rank(graver) < deed_rank(deed) && cause->weight == OUTCOME_FAILED && is_related &&
            (deed_side(verdict, graver) & deed_side(verdict, deed) & BOTH) != 0)
            return true;
    }
    return false;
}

struct mistake verdict_mistake(const struct program_verdict *verdict, const char *key)
{
    const char *death = verdict->deeds[DEED_DIED].mistake;
    if (g_str_equal(key, REMARK_OF_STATUS))
        return (struct mistake){death != NULL ? death : key, deed_rank(DEED_DIED), false};
    for (enum deed deed = 0; deed < DEEDS; deed++)
        if (g_str_equal(key, deed_key(deed)) && verdict->deeds[deed].mistake != NULL)
            return (struct mistake){verdict->deeds[deed].mistake, deed_rank(deed), deed_follows(verdict, deed)};
    return (struct mistake){key, deed_rank(DEED_WANTED) + 1, false};
}
