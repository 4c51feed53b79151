/* Diagnoses the mistake (cause, see causes.h) behind each kind of harm (symptom) in the program under test, so that the
 * report can advise a fix. It examines the first case of each symptom, with the connections that the simulated broker
 * has seen. */
#include "real/programs/verdict/verdict_state.h"

#define CODE_RESOURCE_LOCKED 405

/* The connections of a process around a time at which one of its activities stopped. */
struct course {
    const struct session *lost; /* the last one that it lost; NULL: none since that time */
    bool is_back;               /* it has logged in since then */
    bool was_back;              /* it had done so after an earlier loss */
};

static struct course course_of(const struct follow *follow, uint32_t process, int64_t time_ns)
{
    struct course course = {0};
    int64_t first_lost_ns = NS_NEVER;
    for (guint i = 0; i < follow->sessions->len; i++) {
        const struct session *session = follow->sessions->pdata[i];
        if (session->process != process || session->lost_ns == NS_NEVER)
            continue;
        first_lost_ns = MIN(first_lost_ns, session->lost_ns);
        if (session->ended_ns >= time_ns && (course.lost == NULL || session->lost_ns >= course.lost->lost_ns))
            course.lost = session;
    }
    for (guint i = 0; i < follow->sessions->len && course.lost != NULL; i++) {
        const struct session *session = follow->sessions->pdata[i];
        course.is_back |=
            session->opened_ns >= course.lost->lost_ns && session != course.lost &&
            (session->process == process || process_of(follow, session)->first_ns >= course.lost->lost_ns);
    }
    course.is_back |= course.lost != NULL && course.lost->replaced_early;
    course.was_back = course.lost != NULL && course.lost->opened_ns > first_lost_ns;
    return course;
}

/* crashq does not see an attempt to connect to a node that is down, so only the length of the outage hints at them. */
static enum symptom_cause absence_cause(const struct follow *follow, const struct course *course)
{
    if (!course->lost->noticed && course->lost->heartbeat_s == 0)
        return CAUSE_DEAF;
    if (follow->disturbed_ns - course->lost->lost_ns > MOMENT_NS / 2 && follow->disturbed_ns > follow->injected_ns)
        return CAUSE_GIVES_UP;
    return course->was_back ? CAUSE_SECOND_LOSS : CAUSE_NEVER_DIALS;
}

/* For a process that has lost no connection since the halt. It may have closed one by itself. */
static enum symptom_cause connected_halt_cause(const struct follow *follow, const struct instance *halt, bool consumes)
{
    bool has_kept = false, has_closed = false, has_reopened = false;
    for (guint i = 0; i < follow->sessions->len; i++) {
        const struct session *session = follow->sessions->pdata[i];
        if (session->process != halt->process || session->ended_ns < halt->time_ns)
            continue;
        if (session->opened_ns > halt->time_ns)
            has_reopened = true;
        else if (follow->end->time_ns - session->ended_ns > MOMENT_NS)
            has_closed = true;
        else
            has_kept = true;
    }
    if (has_kept || !has_closed)
        return halt->error != 0 ? CAUSE_CHANNEL_CLOSED : consumes ? CAUSE_CANCELLED : CAUSE_WAITS_FOR_ANSWER;
    return !has_reopened ? CAUSE_HANGS_UP : consumes ? CAUSE_NOT_SUBSCRIBED : CAUSE_WAITS_ON_OLD;
}

static enum symptom_cause halt_cause(const struct program_verdict *verdict, const struct instance *halt, bool consumes)
{
    const struct follow *follow = verdict->follow;
    struct course course = course_of(follow, halt->process, halt->time_ns);
    if (halt->error == CODE_NOT_FOUND || halt->error == CODE_RESOURCE_LOCKED)
        return halt->error == CODE_NOT_FOUND ? CAUSE_NOT_FOUND : CAUSE_LOCKED;
    if (course.lost == NULL)
        return connected_halt_cause(follow, halt, consumes);
    if (course.lost->killed)
        return CAUSE_UNKNOWN;
    if (!course.is_back)
        return absence_cause(follow, &course);
    bool has_resubscribed = course.was_back && verdict->consumer.returns > 0;
    return !consumes ? CAUSE_WAITS_ON_OLD : has_resubscribed ? CAUSE_SECOND_LOSS : CAUSE_NOT_SUBSCRIBED;
}

/* pika's BlockingConnection permits one thread, and the other adapters write from one. */
static bool threads_collide(const struct program_verdict *verdict, enum symptom symptom)
{
    uint32_t process = verdict->symptoms[symptom].first.process;
    const struct served_process *record = process_record(verdict, verdict->processes == 1 ? 1 : process);
    bool can_follow = symptom == SYMPTOM_UNANSWERED || symptom == SYMPTOM_NACKED ||
                      symptom == SYMPTOM_PUBLISHER_STALLED || symptom == SYMPTOM_CLOSED_CHANNEL ||
                      symptom == SYMPTOM_UNFINISHED || symptom == SYMPTOM_WANTED || symptom == SYMPTOM_ARRIVED;
    bool is_pika = record->client != NULL && g_str_has_prefix(record->client, "Pika ");
    return record->shares && (symptom == SYMPTOM_FRAME_ORDER || (can_follow && is_pika));
}

/* A loss for lack of a setting is the same mistake as dropping that setting. */
static bool drop_explains(const struct program_verdict *verdict, const struct instance *loss)
{
    const struct instance *drop = &verdict->symptoms[SYMPTOM_SETTING_DROPPED].first;
    enum client_setting setting = cause_rows[drop->cause].setting;
    return setting != SETTING_NONE && setting == cause_rows[loss->cause].setting &&
           (loss->process == drop->process || loss->process == 0);
}

void causes_find(struct program_verdict *verdict)
{
    const struct follow *follow = verdict->follow;
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++) {
        struct instance *first = &verdict->symptoms[symptom].first;
        if (verdict->symptoms[symptom].count == 0 || symptom == SYMPTOM_DIED)
            continue;
        if (threads_collide(verdict, symptom))
            first->cause = CAUSE_SHARED_CHANNEL;
        else if (drop_explains(verdict, first))
            first->cause = verdict->symptoms[SYMPTOM_SETTING_DROPPED].first.cause;
        else if (first->cause != CAUSE_UNKNOWN)
            continue;
        else if (symptom == SYMPTOM_CONSUMER_AWAY || symptom == SYMPTOM_CONNECTION_AWAY ||
                 symptom == SYMPTOM_PUBLISHER_STALLED)
            first->cause = halt_cause(verdict, first, symptom == SYMPTOM_CONSUMER_AWAY);
        else if (first->error == CODE_NOT_FOUND)
            first->cause = CAUSE_NOT_FOUND;
        else if (symptom == SYMPTOM_UNANSWERED && verdict->sent_again > 0)
            first->cause = CAUSE_RESENDS_SOME;
        else if (symptom == SYMPTOM_ACKNOWLEDGED)
            first->cause = follow->acknowledges ? CAUSE_EARLY_ACK : CAUSE_AUTO_ACK;
    }
}
