/* Checks for `crashq test` and `crashq serve` whether a process of the program under test keeps its settings, such as
 * prefetch or persistence, when it replaces a connection or a channel. A habit is its use of one setting for one
 * address or queue.
 *
 * It has dropped a setting if it always used that setting for an address or a queue until a fault, and never does
 * afterwards. A process that mixes both ways chooses between them, and is not judged. */
#include "real/programs/verdict/verdict_state.h"

#define PREFETCH_OF_NONE 2000 /* a consumer of a quorum queue gets this prefetch if it asks for none */
#define TRANSIENT_MIN 3       /* persistence is chosen for each message, so a few of them prove nothing */

/* One setting of one process for one address or queue. */
struct habit {
    enum symptom_cause cause;
    uint16_t queue;
    const struct session *keeper; /* of the last use with the setting; NULL: none */
    int64_t kept_ns, dropped_ns;  /* this use, and the first one without the setting */
    uint32_t drops;
    bool mixed;
    bool renewed;   /* the first use without it had a new connection, or followed an error of the old one */
    bool disturbed; /* ... and a fault came between these two uses */
};

struct habits {
    GArray *all;
    GHashTable *index; /* process, cause and place -> 1 + its place in `all` */
};

void habits_begin(struct follow *follow)
{
    struct habits *habits = follow->habits = follow_new(follow, struct habits, 1);
    habits->all = follow_array(follow, sizeof(struct habit));
    habits->index = follow_table(follow);
}

static struct habit *habit_of(const struct follow *follow, enum symptom_cause cause, uint32_t place, uint16_t queue)
{
    const struct habits *habits = follow->habits;
    gpointer key = key_of((uint64_t)follow->session->process << 32 | cause, place);
    guint known = GPOINTER_TO_UINT(g_hash_table_lookup(habits->index, key));
    if (known == 0) {
        g_array_append_vals(habits->all, &(struct habit){.cause = cause, .queue = queue}, 1);
        known = habits->all->len;
        g_hash_table_insert(habits->index, key, GUINT_TO_POINTER(known));
    }
    return &g_array_index(habits->all, struct habit, known - 1);
}

static void habit_use(const struct follow *follow, struct habit *habit, bool has_setting, int64_t now_ns)
{
    if (has_setting) {
        habit->mixed |= habit->drops > 0;
        habit->keeper = follow->session;
        habit->kept_ns = now_ns;
    } else if (habit->drops++ == 0 && habit->keeper != NULL) {
        int64_t troubled_ns = habit->keeper->troubled_ns;
        habit->dropped_ns = now_ns;
        habit->renewed = follow->session != habit->keeper || (troubled_ns != NS_NEVER && troubled_ns >= habit->kept_ns);
        habit->disturbed = follow->active > 0 || follow->disturbed_ns >= habit->kept_ns;
    }
}

/* Process 0 can be several ones. */
void habits_input(struct program_verdict *verdict, int64_t now_ns)
{
    const struct follow *follow = verdict->follow;
    const struct guest_input *input = &follow->input;
    const struct frame *frame = &input->frame;
    if (follow->session->process == 0)
        return;
    if (input->kind == GUEST_PUBLISH && input->address != 0) {
        uint16_t queue = input->queue_count > 0 ? (uint16_t)input->queues[0] : UINT16_MAX;
        habit_use(follow, habit_of(follow, CAUSE_DROPS_CONFIRMS, input->address, queue),
                  (input->value & PUBLISH_CONFIRMS) != 0, now_ns);
        habit_use(follow, habit_of(follow, CAUSE_DROPS_PERSISTENCE, input->address, queue),
                  (frame->message.flags & MESSAGE_PERSISTENT) != 0, now_ns);
    } else if (input->kind == GUEST_CONSUME) {
        habit_use(follow, habit_of(follow, CAUSE_DROPS_MANUAL_ACK, frame->queue, frame->queue),
                  (frame->flags & FRAME_AUTO_ACK) == 0, now_ns);
        habit_use(follow, habit_of(follow, CAUSE_DROPS_PREFETCH, frame->queue, frame->queue),
                  frame->count != 0 && frame->count != PREFETCH_OF_NONE, now_ns);
    }
}

/* A quorum queue stores each message, and a queue that is not durable stores none. */
static bool habit_is_dropped(const struct scenario *scenario, const struct habit *habit)
{
    if (!habit->renewed || habit->mixed || habit->queue >= scenario->queue_count ||
        (!habit->disturbed && habit->keeper->lost_ns > habit->dropped_ns))
        return false;
    const struct scenario_queue *queue = &scenario->queues[habit->queue];
    if (habit->cause == CAUSE_DROPS_PERSISTENCE && (queue->quorum || !queue->durable || habit->drops < TRANSIENT_MIN))
        return false;
    return habit->cause == CAUSE_DROPS_PREFETCH || !queue_may_lose(scenario, habit->queue);
}

/* The finding has the words of one setting, so it counts only the gravest one. */
void habits_end(struct program_verdict *verdict)
{
    const GArray *all = verdict->follow->habits->all;
    for (enum symptom_cause cause = CAUSE_DROPS_CONFIRMS;
         cause <= CAUSE_DROPS_PREFETCH && verdict->symptoms[SYMPTOM_SETTING_DROPPED].count == 0; cause++) {
        for (guint i = 0; i < all->len; i++) {
            const struct habit *habit = &g_array_index(all, struct habit, i);
            if (habit->cause == cause && habit_is_dropped(verdict->scenario, habit))
                symptom_add(verdict, SYMPTOM_SETTING_DROPPED,
                            (struct instance){.weight = OUTCOME_FAILED,
                                              .time_ns = habit->dropped_ns,
                                              .message.route = habit->queue,
                                              .process = habit->keeper->process,
                                              .cause = cause});
        }
    }
}
