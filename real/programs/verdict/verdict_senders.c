/* Checks for `crashq test` and `crashq serve` whether the program under test resumes publishing, or polling with
 * basic.get, after a fault. A sender is a publisher or such a poller.
 *
 * A `stretch` is the activity of one connection at one queue, and a `habit` is all stretches of one process at that
 * queue. A sender may stop at any time because it has finished. It has stalled only if it stopped with the fault: it
 * was at work when a loss, a nack or an error hit it, and has not resumed. A process that first logs in after the hit
 * can continue the habit, as after a restart. */
#include "real/programs/verdict/verdict_state.h"

#define STEADY_COUNT 3 /* a habit with so many messages over so much time has a rhythm */
#define STEADY_NS (500 * NS_PER_MS)
#define PACED_COUNT 10 /* so has one with so many, at least this far apart. A faster one is a burst */
#define PACED_GAP_NS (3 * NS_PER_MS)
#define RATE_COUNT 5 /* messages that give a rate */
#define JITTER_NS (50 * NS_PER_MS)
#define BRIEF_STRETCHES 3 /* a habit with so many connections opens one when it needs it */
#define METHOD_BASIC_PUBLISH 0x003C0028
#define METHOD_BASIC_GET 0x003C0046

struct stretch {
    const struct session *session;
    uint16_t queue; /* of a message the first one; UINT16_MAX: none */
    bool polls;
    bool abandoned; /* a publish of it was without an answer when the connection was lost */
    uint64_t count;
    uint64_t since_refusal;
    int64_t first_ns, last_ns;
    int64_t confirmed_ns; /* its last confirm; 0: none */
    int64_t gaps_ns[2];   /* the two longest ones, the longest first */
    int64_t refused_ns;   /* its last nack or error after a fault; NS_NEVER: none */
};

struct senders {
    GPtrArray *stretches; /* by their beginnings; at the end by habit */
    GHashTable *by_key;
    GHashTable *latest; /* session and `polls` -> its latest stretch */
};

struct habit {
    struct stretch **stretches;
    guint count;
    /* Up to the hit */
    const struct stretch *hit;
    int64_t hit_ns, gap_ns;
    int64_t slack_ns; /* a longer pause is not part of its rhythm */
    bool steady;
};

void senders_begin(struct follow *follow)
{
    struct senders *senders = follow->senders = follow_new(follow, struct senders, 1);
    senders->stretches = follow_own(follow, g_ptr_array_new_with_free_func(g_free), (GDestroyNotify)g_ptr_array_unref);
    senders->by_key = follow_table(follow);
    senders->latest = follow_table(follow);
}

/* ---- the history ---- */

static void gap_add(int64_t gaps_ns[2], int64_t gap_ns)
{
    gaps_ns[1] = MAX(gaps_ns[1], MIN(gaps_ns[0], gap_ns));
    gaps_ns[0] = MAX(gaps_ns[0], gap_ns);
}

static gpointer stretch_key(const struct session *session, bool polls, uint16_t queue)
{
    return key_of(session->number, (uint64_t)polls << 16 | queue);
}

static void stretch_extend(const struct follow *follow, bool polls, uint16_t queue, int64_t now_ns)
{
    struct senders *senders = follow->senders;
    struct stretch *stretch = g_hash_table_lookup(senders->by_key, stretch_key(follow->session, polls, queue));
    if (stretch == NULL) {
        stretch = g_new(struct stretch, 1);
        *stretch = (struct stretch){.session = follow->session,
                                    .queue = queue,
                                    .polls = polls,
                                    .first_ns = now_ns,
                                    .last_ns = now_ns,
                                    .refused_ns = NS_NEVER};
        g_ptr_array_add(senders->stretches, stretch);
        g_hash_table_insert(senders->by_key, stretch_key(follow->session, polls, queue), stretch);
    }
    g_hash_table_insert(senders->latest, key_of(follow->session->number, polls), stretch);
    gap_add(stretch->gaps_ns, now_ns - stretch->last_ns);
    stretch->last_ns = now_ns;
    stretch->count++;
    stretch->since_refusal++;
}

static struct stretch *stretch_latest(const struct follow *follow, bool polls)
{
    return g_hash_table_lookup(follow->senders->latest, key_of(follow->session->number, polls));
}

static void stretch_refuse(const struct program_verdict *verdict, struct stretch *stretch, int64_t now_ns)
{
    if (stretch == NULL || !verdict->injected)
        return;
    stretch->refused_ns = now_ns;
    stretch->since_refusal = 0;
}

void senders_input(struct program_verdict *verdict, int64_t now_ns)
{
    const struct follow *follow = verdict->follow;
    const struct guest_input *input = &follow->input;
    uint64_t method = input->frame.tag;
    if (input->kind == GUEST_PUBLISH)
        stretch_extend(follow, false, input->queue_count > 0 ? (uint16_t)input->queues[0] : UINT16_MAX, now_ns);
    else if (input->kind == GUEST_GET)
        stretch_extend(follow, true, input->frame.queue, now_ns);
    else if (input->kind == GUEST_SIGN && input->value == SIGN_ERROR &&
             (method == METHOD_BASIC_PUBLISH || method == METHOD_BASIC_GET))
        stretch_refuse(verdict, stretch_latest(follow, method == METHOD_BASIC_GET), now_ns);
}

void senders_observed(struct program_verdict *verdict, const struct history_event *event)
{
    const struct follow *follow = verdict->follow;
    const struct observation *seen = event->observation;
    if (seen->kind != OBSERVE_ANSWERED && seen->kind != OBSERVE_ABANDONED)
        return;
    struct stretch *stretch =
        g_hash_table_lookup(follow->senders->by_key, stretch_key(follow->session, false, seen->queue));
    if (stretch == NULL && seen->kind == OBSERVE_ABANDONED) /* a message for several queues */
        stretch = stretch_latest(follow, false);
    if (stretch == NULL)
        return;
    if (seen->kind == OBSERVE_ABANDONED)
        stretch->abandoned = true;
    else if ((seen->flags & FRAME_NEGATIVE) == 0)
        stretch->confirmed_ns = event->time_ns;
    else if (seen->queue != UINT16_MAX)
        stretch_refuse(verdict, stretch, event->time_ns);
}

/* ---- the hit ---- */

static bool stretch_is_lost(const struct stretch *stretch)
{
    return stretch->session->lost_ns != NS_NEVER;
}

/* Measures the rhythm up to a time. One long gap, such as that of an earlier fault, is not part of it. */
static void rhythm_measure(struct habit *habit, int64_t until_ns)
{
    int64_t gaps_ns[2] = {0}, last_ns = habit->stretches[0]->first_ns;
    uint64_t count = 0;
    bool after_loss = false;
    for (guint i = 0; i < habit->count && habit->stretches[i]->first_ns <= until_ns; i++) {
        const struct stretch *stretch = habit->stretches[i];
        gap_add(gaps_ns, after_loss ? 0 : stretch->first_ns - last_ns);
        gap_add(gaps_ns, stretch->gaps_ns[0]);
        gap_add(gaps_ns, stretch->gaps_ns[1]);
        last_ns = MAX(last_ns, stretch->last_ns);
        count += stretch->count;
        after_loss = stretch_is_lost(stretch);
    }
    habit->gap_ns = gaps_ns[1];
    int64_t span_ns = last_ns - habit->stretches[0]->first_ns;
    habit->slack_ns = habit->gap_ns + habit->gap_ns / 2 + MIN(JITTER_NS, span_ns / 10);
    habit->steady = (count >= STEADY_COUNT && span_ns >= STEADY_NS) ||
                    (count >= PACED_COUNT && span_ns / (int64_t)count >= PACED_GAP_NS);
}

/* A fault can stop a sender without a loss: it keeps one with a connection for each message from its node, or it delays
 * the confirm of the last message. */
static void bar_find(const struct follow *follow, struct habit *habit)
{
    const struct stretch *last = habit->stretches[habit->count - 1];
    node_set nodes = 0;
    for (guint i = 0; i < habit->count; i++) {
        nodes |= node_bit(habit->stretches[i]->session->node);
        last = habit->stretches[i]->last_ns > last->last_ns ? habit->stretches[i] : last;
    }
    rhythm_measure(habit, NS_NEVER);
    int64_t barred_ns = NS_NEVER, paused_ns = last->last_ns + habit->slack_ns;
    if (habit->count >= BRIEF_STRETCHES && last->session->ended_ns <= paused_ns)
        barred_ns = presence_barred_ns(follow->presence, nodes, last->last_ns);
    else if (last->confirmed_ns >= last->last_ns + STEADY_NS && !last->session->orderly)
        barred_ns = presence_barred_ns(follow->presence, UINT64_MAX, last->last_ns - habit->slack_ns);
    if (!habit->steady || barred_ns > paused_ns)
        return;
    habit->hit = last;
    habit->hit_ns = MAX(barred_ns, last->last_ns);
}

static int64_t stretch_hit_ns(const struct stretch *stretch)
{
    if (stretch_is_lost(stretch))
        return MAX(stretch->session->lost_ns, stretch->first_ns);
    return stretch->since_refusal == 0 && !stretch->session->orderly ? stretch->refused_ns : NS_NEVER;
}

/* A frozen program cannot send, so a loss during the freeze counts from its beginning. */
static int64_t running_until_ns(const struct program_verdict *verdict, int64_t lost_ns)
{
    for (guint i = 0; i < verdict->outages->len; i++)
        if (outage_at(verdict, i)->nodes == 0 && outage_at(verdict, i)->ended_ns >= lost_ns)
            return MIN(outage_at(verdict, i)->began_ns, lost_ns);
    return lost_ns;
}

/* Finds the last hit of a sender at work. Sets *ret_idle if it was hit, but not at work. */
static void hit_find(const struct program_verdict *verdict, struct habit *habit, bool *ret_idle)
{
    const struct stretch *hit = NULL;
    int64_t last_ns = 0;
    for (guint i = 0; i < habit->count; i++) {
        const struct stretch *stretch = habit->stretches[i];
        if (stretch_hit_ns(stretch) != NS_NEVER && (hit == NULL || stretch->last_ns > hit->last_ns))
            hit = stretch;
        last_ns = MAX(last_ns, stretch->last_ns);
    }
    bar_find(verdict->follow, habit);
    if (hit == NULL || (habit->hit != NULL && habit->hit != hit))
        return;
    habit->hit = hit;
    habit->hit_ns = stretch_hit_ns(hit);
    rhythm_measure(habit, habit->hit_ns);
    bool recent = habit->steady && hit->last_ns + habit->slack_ns >= running_until_ns(verdict, habit->hit_ns);
    /* Without confirms, it can finish during a silence, before it knows of the loss. */
    bool unaware = !hit->polls && hit->last_ns > habit->hit_ns + habit->slack_ns &&
                   hit->last_ns + habit->slack_ns < MIN(hit->session->told_ns, hit->session->ended_ns) &&
                   !hit->session->killed;
    if ((!recent || unaware) && !hit->abandoned && stretch_is_lost(hit)) {
        habit->hit = NULL;
        *ret_idle |= !hit->polls && last_ns == hit->last_ns;
    }
}

/* ---- the time after it ---- */

static bool queue_is_gone(const struct follow *follow, uint16_t queue)
{
    return queue == UINT16_MAX || follow->queues[queue].deleted;
}

/* A process that only answers its deliveries has nothing to send if it gets none. */
static bool habit_has_answered(const struct follow *follow, const struct habit *habit, int64_t last_ns)
{
    const struct process *process = process_of(follow, habit->hit->session);
    return !habit->hit->polls && process->received_ns <= habit->stretches[0]->first_ns &&
           process->last_received_ns >= habit->hit_ns - 2 * habit->slack_ns &&
           process->last_received_ns <= MAX(habit->hit_ns + JITTER_NS, last_ns);
}

static bool stretch_continues(const struct follow *follow, const struct habit *habit, const struct stretch *stretch)
{
    const struct stretch *hit = habit->hit;
    if (stretch->polls != hit->polls || (stretch->queue != hit->queue && !queue_is_gone(follow, hit->queue)))
        return false;
    if (stretch->session->process != hit->session->process &&
        process_of(follow, stretch->session)->first_ns < habit->hit_ns)
        return false;
    if (stretch->first_ns > habit->hit_ns)
        return stretch->session->lost_ns > stretch->first_ns;
    return stretch->last_ns > habit->hit_ns + STEADY_NS && stretch->session->lost_ns > habit->hit_ns + STEADY_NS;
}

static double stretch_rate(const struct stretch *stretch)
{
    return stretch->last_ns > stretch->first_ns
               ? (double)(stretch->count - 1) / (double)(stretch->last_ns - stretch->first_ns)
               : 0;
}

struct sequel {
    guint connections;
    uint64_t count;
    int64_t last_ns;
    double rate;
    bool rate_is_known, ends_in_order;
};

static struct sequel sequel_find(const struct follow *follow, const struct habit *habit)
{
    struct sequel sequel = {.rate_is_known = true};
    for (guint i = 0; i < follow->senders->stretches->len; i++) {
        const struct stretch *stretch = follow->senders->stretches->pdata[i];
        if (!stretch_continues(follow, habit, stretch))
            continue;
        sequel.connections++;
        sequel.count += stretch->count;
        sequel.last_ns = MAX(sequel.last_ns, stretch->last_ns);
        sequel.rate += stretch_rate(stretch);
        sequel.ends_in_order |= stretch->session->orderly;
        /* The rate of a connection that has survived must stem mostly from the time after the hit. */
        sequel.rate_is_known &=
            stretch->count >= RATE_COUNT && stretch->last_ns - habit->hit_ns >= 2 * (habit->hit_ns - stretch->first_ns);
    }
    return sequel;
}

/* One of several senders of a process has stopped if fewer connections do less work. A pool may do the same work with
 * fewer connections. */
static bool habit_has_shrunk(const struct habit *habit, const struct sequel *sequel)
{
    guint connections = 0;
    double rate = 0;
    for (guint i = 0; i < habit->count; i++) {
        const struct stretch *stretch = habit->stretches[i];
        if (stretch->first_ns + STEADY_NS > habit->hit_ns || stretch->last_ns + habit->slack_ns < habit->hit_ns ||
            stretch->count < RATE_COUNT)
            continue;
        connections++;
        rate += stretch_rate(stretch);
    }
    return sequel->rate_is_known && sequel->connections < connections &&
           sequel->rate < rate * (1 - 0.7 * (connections - sequel->connections) / connections);
}

/* OUTCOME_HELD: there is nothing to say. */
static enum outcome_kind habit_weight(const struct program_verdict *verdict, const struct habit *habit)
{
    const struct follow *follow = verdict->follow;
    const struct session *session = habit->hit->session;
    struct sequel sequel = sequel_find(follow, habit);
    int64_t end_ns = follow->end->time_ns, since_ns = ns_later(habit->hit_ns, 3 * habit->gap_ns);
    if (sequel.count == 1) { /* it may wait for ever for the confirm of this one */
        since_ns = ns_later(sequel.last_ns, 3 * habit->gap_ns);
        if (!habit->steady || sequel.ends_in_order || end_ns < since_ns + MOMENT_NS)
            return OUTCOME_HELD;
    } else if (sequel.count > 1 && !habit_has_shrunk(habit, &sequel)) {
        return OUTCOME_HELD;
    }
    if (work_is_finished(verdict) || (session->killed && verdict->left_down) ||
        (sequel.count <= 1 && habit_has_answered(follow, habit, sequel.last_ns)))
        return OUTCOME_HELD;
    if (patience_due_ns(verdict, session, since_ns) <= end_ns)
        return work_ran_out(verdict, habit->hit_ns, follow->disturbed_ns + MOMENT_NS) ? OUTCOME_UNTESTED
                                                                                      : OUTCOME_FAILED;
    if (follow->end->how == GUEST_DISMISSED || (sequel.count > 0 && program_finished(follow)))
        return OUTCOME_HELD;
    bool gave_up = habit->steady && patience_gave_up(follow, session) && verdict->ledger.lines == 0;
    return gave_up ? OUTCOME_FAILED : OUTCOME_UNTESTED;
}

static gint stretch_compare(gconstpointer one, gconstpointer other)
{
    const struct stretch *a = *(struct stretch *const *)one, *b = *(struct stretch *const *)other;
    if (a->session->process != b->session->process)
        return a->session->process < b->session->process ? -1 : 1;
    return a->polls != b->polls ? a->polls - b->polls : a->queue - b->queue;
}

bool senders_end(struct program_verdict *verdict)
{
    GPtrArray *stretches = verdict->follow->senders->stretches;
    bool idle = false;
    g_ptr_array_sort(stretches, stretch_compare); /* it is stable */
    for (guint first = 0; first < stretches->len;) {
        struct habit habit = {.stretches = (struct stretch **)stretches->pdata + first, .count = 1};
        while (first + habit.count < stretches->len &&
               stretch_compare(habit.stretches, habit.stretches + habit.count) == 0)
            habit.count++;
        first += habit.count;
        hit_find(verdict, &habit, &idle);
        if (habit.hit == NULL || (!habit.steady && queue_is_gone(verdict->follow, habit.hit->queue)))
            continue;
        struct instance stall =
            instance_in(habit_weight(verdict, &habit), habit.hit_ns, habit.hit->queue, habit.hit->session->process);
        if (stall.weight != OUTCOME_HELD)
            symptom_add(verdict, habit.hit->polls ? SYMPTOM_POLLER_STALLED : SYMPTOM_PUBLISHER_STALLED, stall);
        else
            idle |= work_is_finished(verdict);
    }
    return idle;
}
