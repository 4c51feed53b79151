/* Gives the events of a history to the parts of the verdict (conduct_state.h), and counts protocol errors. */
#include "models/base/check.h"
#include "real/programs/conduct/conduct_state.h"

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

static void session_free(gpointer session)
{
    g_clear_pointer(&((struct session *)session)->subscriptions, g_array_unref);
    g_free(session);
}

struct conduct *conduct_new(const struct world_shape *shape, struct recorder *recorder)
{
    const struct scenario *scenario = shape->scenario;
    struct conduct *conduct = g_new0(struct conduct, 1);
    struct follow *follow = conduct->follow = g_new0(struct follow, 1);
    conduct->shape = shape;
    conduct->scenario = scenario;
    conduct->end = &scenario->guest->end;
    conduct->work = served_of(scenario)->work;
    conduct->roster = served_of(scenario)->processes;
    conduct->texts = g_ptr_array_new_with_free_func(g_free);
    follow->recorder = recorder;
    follow->end = &scenario->guest->end;
    recorder_waits_end_at(recorder, follow->end->time_ns);
    follow->sessions = g_ptr_array_new_with_free_func(session_free);
    follow->processes = g_array_new(FALSE, FALSE, sizeof(struct process));
    follow->queues = g_new0(struct queue_seen, scenario_queue_room(scenario));
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        follow->queues[queue].leader = scenario->queues[queue].first;
    follow->messages = messages_new();
    follow->letters = letters_seen_new();
    follow->paces = paces_new(scenario_queue_room(scenario));
    follow->habits = habits_new();
    follow->presence = presence_new();
    follow->senders = senders_new();
    follow->workers = workers_new(scenario_queue_room(scenario));
    follow->book = work_new();
    return conduct;
}

static void follow_free(struct follow *follow)
{
    messages_free(follow->messages);
    letters_seen_free(follow->letters);
    paces_free(follow->paces);
    habits_free(follow->habits);
    presence_free(follow->presence);
    senders_free(follow->senders);
    workers_free(follow->workers);
    work_free(follow->book);
    g_ptr_array_unref(follow->sessions);
    g_array_unref(follow->processes);
    g_free(follow->queues);
    g_free(follow);
}

void conduct_free(struct conduct *conduct)
{
    if (conduct == NULL)
        return;
    g_clear_pointer(&conduct->follow, follow_free);
    g_clear_pointer(&conduct->remarks, g_array_unref);
    g_ptr_array_unref(conduct->texts);
    g_free(conduct);
}

const char *conduct_keep(const struct conduct *conduct, char *text)
{
    g_ptr_array_add(conduct->texts, text);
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

void deed_add(struct conduct *conduct, enum deed deed, struct instance instance)
{
    CHECK(instance.weight != OUTCOME_SKIPPED);
    struct deed_count *count = &conduct->deeds[deed];
    if (deed >= DEED_CONSUMER_AWAY && deed <= DEED_POLLER_STALLED && conduct->detailed && conduct->follow != NULL) {
        const struct process *process = &g_array_index(conduct->follow->processes, struct process, instance.process);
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

/* DEEDS: a correct program can cause this error, for example by asking for a queue that is down. The closes of a
 * channel by its two ends can cross, so one of them may find it closed. */
static enum deed error_deed(uint32_t code, uint64_t method)
{
    if (code == CODE_PRECONDITION_FAILED &&
        (method == METHOD_BASIC_ACK || method == METHOD_BASIC_REJECT || method == METHOD_BASIC_NACK))
        return DEED_UNKNOWN_TAG;
    if (code == CODE_FRAME_ERROR || code == CODE_UNEXPECTED_FRAME)
        return DEED_FRAME_ORDER;
    if (code == CODE_CHANNEL_ERROR && method != METHOD_CHANNEL_CLOSE && method != METHOD_CHANNEL_CLOSE_OK)
        return DEED_CLOSED_CHANNEL;
    return DEEDS;
}

static void input_follow(struct conduct *conduct, const struct history_event *event)
{
    struct follow *follow = conduct->follow;
    const struct guest *guest = conduct->shape->scenario->guest;
    struct guest_input *input = &follow->input;
    CHECK(guest_input_read(guest->inputs + event->value, guest->input_bytes - event->value, input) > 0);
    conduct->detailed |= input->kind == GUEST_SIGN;
    follow->session = follow->by_wire[input->wire];
    follow->channel = input->frame.channel;
    follow->acknowledges |= input->kind == GUEST_ACK;
    if (input->kind == GUEST_SIGN && input->value == SIGN_ERROR && input->frame.count / 100 == 4) {
        conduct->refusals++;
        conduct->refusal = input->frame.count;
    }
    presence_input(conduct, event->time_ns);
    work_input(conduct, event->time_ns);
    letters_input(conduct, event->time_ns);
    if (input->kind == GUEST_DECLARE)
        workers_declared(follow->workers);
    if (follow->session == NULL)
        return;
    habits_input(conduct, event->time_ns);
    senders_input(conduct, event->time_ns);
    workers_input(conduct, event->time_ns);
    bool is_error = input->kind == GUEST_SIGN && input->value == SIGN_ERROR;
    enum deed deed = is_error ? error_deed(input->frame.count, input->frame.tag) : DEEDS;
    struct instance error = {.weight = OUTCOME_FAILED,
                             .time_ns = event->time_ns,
                             .message.route = UINT16_MAX,
                             .process = follow->session->process};
    if (deed != DEEDS)
        deed_add(conduct, deed, error);
}

void conduct_recorded(struct conduct *conduct, const struct history_event *event)
{
    struct follow *follow = conduct->follow;
    if (event->kind == HISTORY_GUEST_INPUT) {
        input_follow(conduct, event);
    } else if (event->kind == HISTORY_GUEST_HEARD) {
        follow->session = follow->by_wire[event->value];
        follow->channel = (uint16_t)event->actor;
        if (event->fault != 0 && follow->session != NULL && follow->session->ended_ns == NS_NEVER)
            follow->session->told_ns = event->time_ns;
    } else if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS) {
        presence_fault(conduct, event);
        paces_fault(follow->paces, event->time_ns);
    } else if (event->kind == HISTORY_OBSERVED) {
        messages_observed(conduct, event);
        presence_observed(conduct, event);
        work_observed(conduct, event);
        workers_observed(conduct, event);
        paces_observed(conduct, event);
        if (event->observation->actor == conduct->shape->guest && follow->session != NULL)
            senders_observed(conduct, event);
    }
}

/* A program may rightly wait for a message that the broker has lost. */
void conduct_end_judge(struct conduct *conduct, bool overdue)
{
    const struct scenario *scenario = conduct->scenario;
    const struct guest_end *end = conduct->end;
    if (end->how == GUEST_EXITED && end->status == 0 &&
        end->time_ns < MIN(scenario->program.min_length_ns, scenario->duration_ns))
        deed_add(conduct, DEED_QUIT, (struct instance){.weight = OUTCOME_FAILED, .time_ns = end->time_ns});
    if (!scenario->program.must_end || end->how != GUEST_OUTLASTED)
        return;
    bool excused = conduct->deeds[DEED_BROKER].count > 0;
    deed_add(conduct, DEED_UNFINISHED,
             (struct instance){.weight = excused   ? OUTCOME_HELD
                                         : overdue ? OUTCOME_FAILED
                                                   : OUTCOME_UNTESTED,
                               .time_ns = end->time_ns});
}

void conduct_end(struct conduct *conduct, bool complete)
{
    patience_settle(conduct);
    presence_match(conduct);
    processes_judge(conduct);
    if (complete) {
        work_judge(conduct);
        messages_end(conduct);
        letters_end(conduct);
    }
    bool progresses = complete && conduct->detailed && conduct->struck;
    if (progresses) {
        workers_end(conduct);
        paces_end(conduct);
        habits_end(conduct);
        leaks_judge(conduct, presence_holdings(conduct));
    }
    presence_end(conduct, progresses && senders_end(conduct));
    const struct follow *follow = conduct->follow;
    conduct_end_judge(conduct, follow->due_ns <= follow->end->time_ns && !follow->program_down);
    causes_find(conduct);
    conduct->had_no_time = conduct->struck && program_content(follow) &&
                           (follow->active > 0 || follow->end->time_ns - follow->disturbed_ns <= MOMENT_NS);
    conduct->left_down = conduct->follow->program_down;
    g_clear_pointer(&conduct->follow, follow_free);
    conduct_judge(conduct);
}
