/* Computes the deadline by which a process of the program under test must work again after a fault. The permitted
 * delay is the patience. Before that time, crashq cannot tell a dead program from one that waits.
 *
 *   fault begins    fault ends    the process notices        due
 *        |--------------|------------------|---- patience ----|
 *
 * A backoff grows with the outage, so the patience is at least as long as the outage was. A process that has replaced
 * its connections needs no node to return: it has the short patience from its login, even if a fault goes on. */
#include "real/programs/verdict/verdict_state.h"

#define PATIENCE_NS (10 * NS_PER_S)        /* the default of program.patience */
#define LASTING_NS (2 * NS_PER_S)          /* a shorter connection replaces no lost one */
#define HEARTBEAT_SLACK_NS (10 * NS_PER_S) /* pika checks twice, each time 5 s later than the timeout */

/* The connections of a process since the last fault began. */
struct comeback {
    uint32_t lost, replaced;
    int64_t lost_ns;    /* the first loss */
    int64_t noticed_ns; /* when it knew of all losses, or will */
    int64_t back_ns;    /* the last replacement */
    int64_t deaf_ns;    /* the loss of a connection that it cannot notice; 0: none */
};

int64_t patience_ns(const struct program_verdict *verdict)
{
    int64_t set_ns = verdict->scenario->program.patience_ns;
    return set_ns != 0 ? set_ns : PATIENCE_NS;
}

/* By default a little more than the 5 s that most client libraries wait between two attempts. */
int64_t patience_short_ns(const struct program_verdict *verdict)
{
    return patience_ns(verdict) / 5 * 3;
}

static int64_t notice_ns(const struct session *session)
{
    int64_t heartbeat_ns = session->heartbeat_s * NS_PER_S;
    if (session->noticed)
        return MIN(session->told_ns, session->ended_ns);
    if (heartbeat_ns == 0) /* a connection that its node still has continues with the next retransmission */
        return session->may_go_on ? NS_NEVER : session->lost_ns;
    return session->lost_ns + MAX(3 * heartbeat_ns, 2 * heartbeat_ns + HEARTBEAT_SLACK_NS);
}

/* Sessions come in the order of their logins. */
static void comeback_add(struct comeback *comeback, const struct follow *follow, const struct session *session)
{
    if (session->lost_ns == NS_NEVER) {
        bool lasts = MIN(session->ended_ns, follow->end->time_ns) - session->opened_ns >= LASTING_NS;
        if (lasts && comeback->replaced < comeback->lost && session->opened_ns >= comeback->lost_ns) {
            comeback->replaced++;
            comeback->back_ns = session->opened_ns;
        }
        return;
    }
    comeback->noticed_ns = MAX(comeback->noticed_ns, notice_ns(session));
    if (!session->noticed && !session->may_go_on && session->heartbeat_s == 0)
        comeback->deaf_ns = MAX(session->lost_ns, 1);
    if (session->ended_ns < follow->injected_ns)
        return;
    if (comeback->lost++ == 0 || session->lost_ns < comeback->lost_ns)
        comeback->lost_ns = session->lost_ns;
}

static void process_settle(const struct program_verdict *verdict, struct process *process,
                           const struct comeback *comeback)
{
    const struct follow *follow = verdict->follow;
    int64_t outage_ns = comeback->lost > 0 ? MIN(follow->disturbed_ns - comeback->lost_ns, BACKOFF_MAX_NS) : 0;
    int64_t due_ns = MAX(ns_later(follow->disturbed_ns, MAX(patience_ns(verdict), outage_ns)),
                         ns_later(comeback->noticed_ns, patience_ns(verdict)));
    process->due_ns = follow->active > 0 ? NS_NEVER : due_ns;
    process->is_back = comeback->lost > 0 && comeback->replaced == comeback->lost;
    if (process->is_back && process->refused_ns < follow->injected_ns)
        process->due_ns =
            MIN(process->due_ns, ns_later(MAX(comeback->back_ns, follow->injected_ns), patience_short_ns(verdict)));
    if (comeback->deaf_ns != 0 && !verdict->left_down)
        process->due_ns = MIN(process->due_ns, ns_later(comeback->noticed_ns, patience_ns(verdict)));
}

void patience_settle(struct program_verdict *verdict)
{
    struct follow *follow = verdict->follow;
    g_autofree struct comeback *comebacks = g_new0(struct comeback, follow->processes->len + 1);
    for (guint i = 0; i < follow->sessions->len; i++) {
        const struct session *session = follow->sessions->pdata[i];
        comeback_add(&comebacks[session->process], follow, session);
    }
    for (guint i = 0; i < follow->processes->len; i++) {
        struct process *process = &g_array_index(follow->processes, struct process, i);
        process->due_ns = 0;
        if (verdict->injected && process->first_ns != NS_NEVER)
            process_settle(verdict, process, &comebacks[i]);
        follow->due_ns = MAX(follow->due_ns, process->due_ns);
    }
}

int64_t patience_due_ns(const struct program_verdict *verdict, const struct session *session, int64_t since_ns)
{
    const struct follow *follow = verdict->follow;
    int64_t due_ns = session != NULL ? process_of(follow, session)->due_ns : follow->due_ns;
    return MAX(due_ns, ns_later(since_ns, patience_short_ns(verdict)));
}

bool patience_gave_up(const struct follow *follow, const struct session *session)
{
    int64_t told_ns = session->told_ns != NS_NEVER ? session->told_ns : session->troubled_ns;
    return follow->end->how == GUEST_EXITED && !session->killed && told_ns != NS_NEVER &&
           follow->end->time_ns - told_ns <= MOMENT_NS;
}
