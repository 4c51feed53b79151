/* Computes the verdict: whether the program under test coped with the faults of the simulated broker. It passes each
 * event of the run to the checks in verdict_state.h, and counts AMQP protocol errors. */
#include "models/base/check.h"
#include "real/programs/verdict/verdict_state.h"

#define CODE_PRECONDITION_FAILED 406
#define CODE_FRAME_ERROR 501
#define CODE_CHANNEL_ERROR 504
#define CODE_UNEXPECTED_FRAME 505
/* class << 16 | method */
#define METHOD_CHANNEL_CLOSE 0x00140028
#define METHOD_CHANNEL_CLOSE_OK 0x00140029
#define METHOD_BASIC_ACK 0x003C0050
#define METHOD_BASIC_REJECT 0x003C005A
#define METHOD_BASIC_NACK 0x003C0078

struct owned {
    void *thing;
    GDestroyNotify release;
};

void *follow_own(const struct follow *follow, void *thing, GDestroyNotify release)
{
    g_array_append_vals(follow->owned, &(struct owned){thing, release}, 1);
    return thing;
}

GArray *follow_array(const struct follow *follow, guint element_bytes)
{
    return follow_own(follow, g_array_new(FALSE, TRUE, element_bytes), (GDestroyNotify)g_array_unref);
}

GHashTable *follow_table(const struct follow *follow)
{
    return follow_own(follow, g_hash_table_new(NULL, NULL), (GDestroyNotify)g_hash_table_unref);
}

struct program_verdict *verdict_begin(const struct blackbox_run *run)
{
    struct program_verdict verdict = {
        .scenario = run->scenario, .end = run->end, .work = run->work, .process_table = run->processes};
    verdict.texts = g_ptr_array_new_with_free_func(g_free);
    verdict.outages = g_array_new(FALSE, FALSE, sizeof(struct seen_fault));
    return g_memdup2(&verdict, sizeof verdict);
}

struct program_verdict *verdict_new(const struct world_shape *shape, struct recorder *recorder)
{
    const struct scenario *scenario = shape->scenario;
    const struct served *served = served_of(scenario);
    struct program_verdict *verdict =
        verdict_begin(&(struct blackbox_run){scenario, NULL, served->processes, served->work, &served->guest.end});
    struct follow *follow = verdict->follow = g_new0(struct follow, 1);
    verdict->shape = shape;
    follow->recorder = recorder;
    follow->end = &scenario->guest->end;
    recorder_waits_end_at(recorder, follow->end->time_ns);
    follow->owned = g_array_new(FALSE, FALSE, sizeof(struct owned));
    follow->sessions = follow_own(follow, g_ptr_array_new_with_free_func(g_free), (GDestroyNotify)g_ptr_array_unref);
    follow->processes = follow_array(follow, sizeof(struct process));
    follow->queues = follow_new(follow, struct queue_seen, scenario_queue_room(scenario));
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        follow->queues[queue].leader = scenario->queues[queue].first;
    messages_begin(follow);
    letters_begin(follow);
    habits_begin(follow);
    presence_begin(follow);
    senders_begin(follow);
    workers_begin(verdict);
    work_book_begin(verdict);
    return verdict;
}

static void follow_free(struct follow *follow)
{
    for (guint i = 0; i < follow->owned->len; i++)
        g_array_index(follow->owned, struct owned, i).release(g_array_index(follow->owned, struct owned, i).thing);
    g_array_unref(follow->owned);
    g_free(follow);
}

void verdict_free(struct program_verdict *verdict)
{
    if (verdict == NULL)
        return;
    g_clear_pointer(&verdict->follow, follow_free);
    g_clear_pointer(&verdict->remarks, g_array_unref);
    g_ptr_array_unref(verdict->texts);
    g_array_unref(verdict->jobs);
    g_array_unref(verdict->outages);
    g_free(verdict);
}

const char *verdict_keep(const struct program_verdict *verdict, char *text)
{
    g_ptr_array_add(verdict->texts, text);
    return text;
}

bool ledger_count(struct ledger_summary *ledger, uint32_t sign, uint64_t number)
{
    bool has_work = sign >= SIGN_WANT && sign <= SIGN_ONCE;
    if (has_work) {
        ledger->lines++;
        ledger->by_word[sign]++;
    } else if (sign == SIGN_BAD_LINE && ledger->bad_lines++ == 0) {
        ledger->first_bad_line = number;
    }
    ledger->overflows |= sign == SIGN_OVERFLOW;
    return has_work;
}

void symptom_add(struct program_verdict *verdict, enum symptom symptom, struct instance instance)
{
    CHECK(instance.weight != OUTCOME_SKIPPED);
    struct symptom_count *count = &verdict->symptoms[symptom];
    if (symptom >= SYMPTOM_CONSUMER_AWAY && symptom <= SYMPTOM_POLLER_STALLED && verdict->follow != NULL) {
        const struct process *process = &g_array_index(verdict->follow->processes, struct process, instance.process);
        instance.error = process->refused_ns >= instance.time_ns ? process->refusal : 0;
    }
    count->count++;
    if (instance.weight > count->first.weight) {
        count->gravest = 0;
        count->first = instance;
    }
    if (instance.weight != count->first.weight)
        return;
    count->gravest++;
    if (instance.time_ns < count->first.time_ns)
        count->first = instance;
}

/* SYMPTOMS: a correct program can cause this error, for example by asking for a queue that is down. The closes of a
 * channel by its two ends can cross, so one of them may find it closed. */
static enum symptom error_symptom(uint32_t code, uint64_t method)
{
    if (code == CODE_PRECONDITION_FAILED &&
        (method == METHOD_BASIC_ACK || method == METHOD_BASIC_REJECT || method == METHOD_BASIC_NACK))
        return SYMPTOM_UNKNOWN_TAG;
    if (code == CODE_FRAME_ERROR || code == CODE_UNEXPECTED_FRAME)
        return SYMPTOM_FRAME_ORDER;
    if (code == CODE_CHANNEL_ERROR && method != METHOD_CHANNEL_CLOSE && method != METHOD_CHANNEL_CLOSE_OK)
        return SYMPTOM_CLOSED_CHANNEL;
    return SYMPTOMS;
}

static void input_follow(struct program_verdict *verdict, const struct history_event *event)
{
    struct follow *follow = verdict->follow;
    const struct guest *guest = verdict->shape->scenario->guest;
    struct guest_input *input = &follow->input;
    CHECK(guest_input_read(guest->inputs + event->value, guest->input_bytes - event->value, input) > 0);
    follow->session = follow->by_wire[input->wire];
    follow->channel = input->frame.channel;
    follow->acknowledges |= input->kind == GUEST_ACK;
    if (input->kind == GUEST_SIGN && input->value == SIGN_ERROR && input->frame.count / 100 == 4) {
        verdict->refusals++;
        verdict->refusal = input->frame.count;
    }
    presence_input(verdict, event->time_ns);
    work_input(verdict, event->time_ns);
    letters_input(verdict, event->time_ns);
    if (input->kind == GUEST_DECLARE)
        workers_declared(follow->workers);
    if (follow->session == NULL)
        return;
    habits_input(verdict, event->time_ns);
    senders_input(verdict, event->time_ns);
    workers_input(verdict, event->time_ns);
    bool is_error = input->kind == GUEST_SIGN && input->value == SIGN_ERROR;
    enum symptom symptom = is_error ? error_symptom(input->frame.count, input->frame.tag) : SYMPTOMS;
    if (symptom != SYMPTOMS)
        symptom_add(verdict, symptom, instance_of(OUTCOME_FAILED, event->time_ns, 0, follow->session->process));
}

void verdict_recorded(struct program_verdict *verdict, const struct history_event *event)
{
    struct follow *follow = verdict->follow;
    if (event->kind == HISTORY_GUEST_INPUT) {
        input_follow(verdict, event);
    } else if (event->kind == HISTORY_GUEST_HEARD) {
        follow->session = follow->by_wire[event->value];
        follow->channel = (uint16_t)event->actor;
        if (event->fault != 0 && follow->session != NULL && follow->session->ended_ns == NS_NEVER)
            follow->session->told_ns = event->time_ns;
    } else if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS) {
        presence_fault(verdict, event);
    } else if (event->kind == HISTORY_OBSERVED) {
        messages_observed(verdict, event);
        presence_observed(verdict, event);
        work_observed(verdict, event);
        verdict_workers_observed(verdict, event);
        paces_observed(verdict, event);
        if (event->observation->actor == verdict->shape->guest && follow->session != NULL)
            senders_observed(verdict, event);
    }
}

/* A program may rightly wait for a message that the broker has lost. */
void verdict_end_judge(struct program_verdict *verdict, bool overdue)
{
    const struct scenario *scenario = verdict->scenario;
    const struct guest_end *end = verdict->end;
    if (end->how == GUEST_EXITED && end->status == 0 &&
        end->time_ns < MIN(scenario->program.min_length_ns, scenario->duration_ns))
        symptom_add(verdict, SYMPTOM_QUIT, (struct instance){.weight = OUTCOME_FAILED, .time_ns = end->time_ns});
    if (!scenario->program.must_end || end->how != GUEST_OUTLASTED)
        return;
    bool excused = verdict->symptoms[SYMPTOM_BROKER].count > 0;
    symptom_add(verdict, SYMPTOM_UNFINISHED,
                (struct instance){.weight = excused   ? OUTCOME_HELD
                                            : overdue ? OUTCOME_FAILED
                                                      : OUTCOME_UNTESTED,
                                  .time_ns = end->time_ns});
}

void verdict_end(struct program_verdict *verdict, bool complete)
{
    patience_settle(verdict);
    presence_match(verdict);
    processes_judge(verdict);
    if (complete) {
        work_judge(verdict);
        messages_end(verdict);
        letters_end(verdict);
        jobs_judge(verdict);
    }
    bool progresses = complete && verdict->injected;
    if (progresses) {
        workers_end(verdict);
        paces_end(verdict);
        habits_end(verdict);
        leaks_judge(verdict, presence_resources(verdict));
    }
    presence_end(verdict, progresses && senders_end(verdict));
    const struct follow *follow = verdict->follow;
    verdict_end_judge(verdict, follow->due_ns <= follow->end->time_ns && !verdict->left_down);
    causes_find(verdict);
    verdict->had_no_time = verdict->injected && program_content(follow) &&
                           (follow->active > 0 || follow->end->time_ns - follow->disturbed_ns <= MOMENT_NS);
    g_clear_pointer(&verdict->follow, follow_free);
    verdict_judge(verdict);
}
