/* The verdict without the protocol, on made-up histories. A sender and a worker exchange five messages per second. A
 * fault at 5.1 s breaks both connections, and the run ends after 120 s. */
#include <signal.h>

#include "tests/real/programs/serve/fake_program.h"

#define MS(count) ((int64_t)(count) * NS_PER_MS)

enum { SENDER = 1, WORKER, GAP_MS = 200, FAULT_MS = 5100, BACK_MS = 6100, END_MS = 120000, LAST = 25 };
enum { RESET = AFFECTS_PROGRAM, KILL = AFFECTS_PROGRAM | AFFECTS_DEAD, CRASH = AFFECTS_DEAD };
enum worker { RESUMES, NEVER_DIALS, GIVES_UP, FORGETS, STAYS_DEAF };

/* Message LAST is the last one before the fault. */
struct tale {
    uint32_t fault;
    enum worker worker;
    bool has_no_ledger, awaits_no_answer, sends_blindly, sender_hangs, sender_finishes;
    bool keeps_failing, notices_late, may_lose;
    bool writes_once; /* the worker writes `once` for each job, and `done` only with `writes_both` */
    bool writes_both;
    uint32_t unanswered;  /* crashq sees no answer to this message */
    bool others_serve;    /* the sender goes on during the fault */
    bool reports_late;    /* the sender writes `want` only before its next message */
    bool skips_and_ends;  /* it writes `want` first, skips the messages of the outage, and ends after 8 s */
    uint32_t only;        /* the fault hits only this role */
    int64_t idle_ms;      /* the worker finishes the jobs after the fault only at this time */
    int64_t poll_ms;      /* ... only at multiples of this time */
    const char *settings; /* of the section `program` */
    uint32_t lost, twice; /* the number of a message */
    uint32_t more_lost;   /* so many after it */
    int64_t fault_ms;     /* its length, if it is not 500 ms. The connections then stay */
    bool has_no_fault;    /* the connections break anyway */
    int64_t dies_ms;      /* the worker exits with 1 at this time */
    uint32_t status;      /* ... or with this status */
    const char *error;    /* ... after this line */
    bool quiet;           /* the fault pauses the sender, and the worker is killed as it begins */
    uint32_t late;        /* this message is done only at the next member's time */
    int64_t late_ms;
    const char *broker;
    int64_t first_poll_ms;  /* the worker polls from this time on, also before the fault */
    int64_t polls_until_ms; /* it is prompt again from this time on */
    int64_t behind_ms;      /* it finishes each job after the fault so much later */
    bool wipes;             /* the fault deletes the data of all nodes */
    bool own_fault;         /* the user's scenario does that, and not the standard failure */
    int64_t sender_ends_ms; /* the sender exits at this time */
    uint32_t sender_status;
    uint32_t last_sent;      /* the sender has no messages after this one */
    const char *helper;      /* the name of a process of the worker's role that uses the broker, and ends after 50 ms */
    int64_t helper_again_ms; /* it runs again at this time */
    bool helper_works;       /* it finishes the first job */
    uint32_t sends_every;    /* after the fault, the sender sends only one in so many messages */
    bool slows_disk;         /* the scenario also has a fault that slows a disk */
    bool buffers;            /* the worker buffers its output */
    int64_t exits_ms;        /* the command exits at this time */
    uint32_t exit_status;
    /* From tale_judge() */
    GArray *sightings, *processes;
    GPtrArray *work;
    struct scenario *scenario;
    struct guest_end end;
    struct program_verdict *verdict;
};

static void see(const struct tale *tale, int64_t ms, enum blackbox_event_kind kind, uint32_t process,
                uint32_t connection)
{
    g_array_append_vals(tale->sightings, &(struct blackbox_event){MS(ms), kind, process, connection, .value = 50}, 1);
}

static void note(const struct tale *tale, int64_t ms, uint32_t process, enum guest_sign sign, uint32_t work)
{
    if (!tale->has_no_ledger)
        g_array_append_vals(tale->sightings,
                            &(struct blackbox_event){MS(ms), SEEN_LINE, process, .flags = sign, .value = work}, 1);
}

static void log_on(const struct tale *tale, int64_t ms, uint32_t process, uint32_t connection)
{
    static const enum blackbox_event_kind steps[] = {SEEN_DIALLED, SEEN_OPENED, SEEN_SENT, SEEN_RECEIVED};
    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++)
        see(tale, ms + (int64_t)i, steps[i], process, connection);
}

static void fault_tell(const struct tale *tale)
{
    struct blackbox_event fault = {MS(FAULT_MS), SEEN_FAULT_BEGINS, .flags = tale->fault,
                                   .value = tale->wipes ? 7 : tale->fault == CRASH};
    fault.spared = tale->only != 0 ? ~(1U << tale->only) : 0;
    g_array_append_vals(tale->sightings, &fault, !tale->has_no_fault);
    fault.kind = SEEN_FAULT_ENDS;
    fault.time_ns = MS(FAULT_MS + (tale->fault_ms != 0 ? tale->fault_ms : 500));
    g_array_append_vals(tale->sightings, &fault, !tale->has_no_fault);
    for (uint32_t node = 0; node < 3 && tale->wipes; node++)
        g_array_append_vals(tale->sightings, &(struct blackbox_event){MS(BACK_MS), SEEN_SERVES, .node = node}, 1);
    fault = (struct blackbox_event){MS(FAULT_MS), SEEN_FAULT_BEGINS, .flags = KILL, .spared = ~(1U << WORKER)};
    g_array_append_vals(tale->sightings, &fault, tale->quiet);
    fault.kind = SEEN_FAULT_ENDS;
    fault.time_ns = MS(BACK_MS);
    g_array_append_vals(tale->sightings, &fault, tale->quiet);
    if (tale->fault_ms != 0)
        return;
    int64_t broken_ms = tale->notices_late ? BACK_MS - 1 : FAULT_MS + 1;
    see(tale, broken_ms, SEEN_BROKEN, SENDER, SENDER);
    log_on(tale, BACK_MS, SENDER, 10 + SENDER);
    if (tale->worker != STAYS_DEAF)
        see(tale, broken_ms, SEEN_BROKEN, WORKER, WORKER);
    if (tale->worker == RESUMES || tale->worker == FORGETS)
        log_on(tale, BACK_MS, WORKER, 10 + WORKER);
    for (uint32_t attempt = 1; attempt <= 3 && tale->worker == GIVES_UP; attempt++) {
        see(tale, FAULT_MS + 1 + 100 * attempt, SEEN_DIALLED, WORKER, 20 + attempt);
        see(tale, FAULT_MS + 2 + 100 * attempt, SEEN_REFUSED, WORKER, 20 + attempt);
    }
}

static void message_tell(const struct tale *tale, uint32_t number)
{
    int64_t ms = (int64_t)number * GAP_MS;
    uint32_t offset = ms > FAULT_MS && tale->fault_ms == 0 ? 10 : 0;
    if (ms > FAULT_MS && !tale->others_serve && ms <= MAX(BACK_MS, FAULT_MS + tale->fault_ms)) {
        if (tale->sends_blindly || tale->skips_and_ends)
            note(tale, ms, SENDER, SIGN_WANT, number);
        return;
    }
    if (number > LAST && (tale->sender_hangs || tale->sender_finishes))
        return;
    if (number > LAST && tale->sends_every != 0 && number % tale->sends_every != 0)
        return;
    if (tale->last_sent != 0 && number > tale->last_sent)
        return;
    see(tale, ms, SEEN_SENT, SENDER, offset + SENDER);
    if (number == LAST && tale->sender_hangs)
        return;
    if (!tale->awaits_no_answer && number != tale->unanswered)
        see(tale, ms + 2, SEEN_RECEIVED, SENDER, offset + SENDER);
    note(tale,
         ms + (tale->skips_and_ends ? -1
               : tale->reports_late ? FAULT_MS % GAP_MS - 1
                                    : 2),
         SENDER, SIGN_WANT, number);
    if (number > LAST && tale->keeps_failing)
        see(tale, ms + 3, SEEN_RECEIVED, WORKER, offset + WORKER);
    if (number - tale->lost <= tale->more_lost || (number > LAST && tale->worker != RESUMES))
        return;
    ms = number > LAST ? MAX(ms, tale->idle_ms) : ms;
    ms += number > LAST ? tale->behind_ms : 0;
    if (tale->first_poll_ms != 0)
        ms = (ms + tale->poll_ms - tale->first_poll_ms) / tale->poll_ms * tale->poll_ms + tale->first_poll_ms;
    else if (number > LAST && tale->poll_ms != 0 && (tale->polls_until_ms == 0 || ms < tale->polls_until_ms))
        ms = (ms / tale->poll_ms + 1) * tale->poll_ms;
    ms = number == tale->late ? tale->late_ms : ms;
    if (MS(ms + 4) > tale->end.time_ns)
        return;
    see(tale, ms + 3, SEEN_RECEIVED, WORKER, offset + WORKER);
    note(tale, ms + 4, WORKER, tale->twice != 0 || tale->writes_once ? SIGN_ONCE : SIGN_DONE, number);
    if (tale->writes_both)
        note(tale, ms + 4, WORKER, SIGN_DONE, number);
    if (number == tale->twice)
        note(tale, BACK_MS + 10, WORKER, SIGN_ONCE, number);
}

static void helper_tell(const struct tale *tale, int64_t ms)
{
    struct served_process record = {
        .name = g_strdup(tale->helper), .part = WORKER, .started_ns = MS(ms), .ended_ns = MS(ms + 50)};
    g_array_append_val(tale->processes, record);
    log_on(tale, ms, tale->processes->len, 100 + tale->processes->len);
    see(tale, ms + 40, SEEN_CLOSED, tale->processes->len, 100 + tale->processes->len);
    if (tale->helper_works)
        note(tale, ms + 30, tale->processes->len, SIGN_DONE, 1);
}

static gint time_compare(gconstpointer one, gconstpointer other)
{
    const struct blackbox_event *a = one, *b = other;
    return (a->time_ns > b->time_ns) - (a->time_ns < b->time_ns);
}

static void tale_judge(struct tale *tale)
{
    tale->sightings = g_array_new(FALSE, FALSE, sizeof(struct blackbox_event));
    tale->processes = served_processes_new();
    tale->work = g_ptr_array_new();
    g_autofree char *yaml = g_strdup_printf(
        "{cluster: {nodes: 3}, program: {roles: {sender: {}, worker: {}}, %s}, %s}",
        tale->settings != NULL ? tale->settings : "",
        tale->slows_disk  ? "faults: [{at: 1s, slow-disk: n1, factor: 10, for: 1h}]"
        : !tale->wipes    ? ""
        : tale->own_fault ? "faults: [{at: 5s, kill: all, disk: wipe, restart: 1s}]"
                          : "faults: [{name: broker-empty, at: 5s, kill: all, disk: wipe, restart: 1s}]");
    tale->scenario = scenario_served(yaml);
    tale->scenario->broker.name = g_strdup(tale->broker != NULL ? tale->broker : "nats");
    if (tale->may_lose)
        tale->scenario->program.may_lose = g_strsplit("*", ",", -1);
    tale->end = (struct guest_end){.how = GUEST_OUTLASTED,
                                   .time_ns = MS(END_MS + tale->idle_ms + (tale->quiet ? tale->fault_ms : 0))};
    if (tale->skips_and_ends)
        tale->end = (struct guest_end){.how = GUEST_EXITED, .time_ns = MS(8000)};
    if (tale->exits_ms != 0)
        tale->end = (struct guest_end){.how = GUEST_EXITED, .time_ns = MS(tale->exits_ms), .status = tale->exit_status};
    for (uint32_t process = SENDER; process <= WORKER; process++) {
        struct served_process record = {.name = g_strdup(process == SENDER ? "sender" : "worker"),
                                        .part = process,
                                        .buffers = process == WORKER && tale->buffers,
                                        .ended_ns = tale->skips_and_ends ? tale->end.time_ns : NS_NEVER};
        if (process == WORKER && tale->keeps_failing) {
            record.error = g_strdup("ReadOnlyError");
            record.error_ns = MS(END_MS - GAP_MS);
        }
        if (process == WORKER && tale->dies_ms != 0) {
            record.ended_ns = MS(tale->dies_ms);
            record.status = MAX(tale->status, 1);
            record.error = g_strdup(tale->error);
        }
        if (process == SENDER && tale->sender_ends_ms != 0) {
            record.ended_ns = MS(tale->sender_ends_ms);
            record.status = tale->sender_status;
        }
        g_array_append_val(tale->processes, record);
        log_on(tale, 10, process, process);
    }
    if (tale->helper != NULL)
        helper_tell(tale, 1);
    if (tale->helper_again_ms != 0)
        helper_tell(tale, tale->helper_again_ms);
    fault_tell(tale);
    for (uint32_t number = 1; number < tale->end.time_ns / MS(GAP_MS); number++)
        message_tell(tale, number);
    g_array_sort(tale->sightings, time_compare);
    tale->verdict = verdict_of_blackbox_events(
        &(struct blackbox_run){tale->scenario, tale->sightings, tale->processes, tale->work, &tale->end});
}

static void tale_clear(const struct tale *tale)
{
    verdict_free(tale->verdict);
    scenario_free(tale->scenario);
    g_array_unref(tale->sightings);
    g_array_unref(tale->processes);
    g_ptr_array_unref(tale->work);
}

static struct score tale_score(struct tale tale)
{
    tale_judge(&tale);
    struct score score = tale.verdict->score;
    tale_clear(&tale);
    return score;
}

/* The first remark with this outcome has these words in its text or remedy, and none is worse. */
static void tale_ends(struct tale tale, enum outcome_kind outcome, const char *words)
{
    tale_judge(&tale);
    g_autoptr(GString) all = g_string_new(NULL);
    for (guint i = 0; i < tale.verdict->remarks->len; i++) {
        const struct judgement *remark = &g_array_index(tale.verdict->remarks, struct judgement, i);
        if (remark->outcome >= outcome && (outcome == OUTCOME_HELD || all->len == 0))
            g_string_append_printf(all, "%s. %s\n", remark->text, remark->remedy != NULL ? remark->remedy : "");
    }
    if (judgements_rank(tale.verdict->remarks)->outcome != outcome || strstr(all->str, words) == NULL)
        fail_msg("expected '%s', but: %s", words, all->str);
    tale_clear(&tale);
}

static void a_program_that_resumes_holds(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET}, OUTCOME_HELD, "reconnected 2 times");
    tale_ends((struct tale){.fault = CRASH, .has_no_ledger = true}, OUTCOME_HELD, "losses were not tested");
    tale_ends((struct tale){.fault = RESET, .sender_finishes = true}, OUTCOME_HELD, "reconnected");
}

static void the_connections_tell_why_a_worker_has_stopped(void **state)
{
    (void)state;
    for (int bare = 0; bare <= 1; bare++) {
        tale_ends((struct tale){.fault = CRASH, .worker = NEVER_DIALS, .has_no_ledger = bare}, OUTCOME_FAILED,
                  "role worker). It does not connect again");
        tale_ends((struct tale){.fault = CRASH, .worker = GIVES_UP, .has_no_ledger = bare}, OUTCOME_FAILED,
                  "3 attempts to connect in 0.3 s, only to n1");
        tale_ends((struct tale){.fault = CRASH, .worker = FORGETS, .has_no_ledger = bare}, OUTCOME_FAILED,
                  "needs its subscriptions again. If your client library claims to do this");
        tale_ends((struct tale){.fault = CRASH, .worker = STAYS_DEAF, .has_no_ledger = bare}, OUTCOME_FAILED,
                  "Turn on heartbeats");
    }
}

static void a_silent_worker_is_no_finding_if_its_sender_has_finished(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .worker = FORGETS, .sender_finishes = true}, OUTCOME_HELD, "reconnected");
}

static void a_sender_that_never_gets_its_answer_has_stalled(void **state)
{
    (void)state;
    assert_true(tale_score((struct tale){.fault = RESET, .sender_hangs = true}).delay_ns > MS(END_MS - FAULT_MS));
    tale_ends((struct tale){.fault = RESET, .sender_hangs = true}, OUTCOME_FAILED,
              "role sender). It connects again, but its pub");
}

static void a_want_without_an_answer_is_the_loss_of_the_sender(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = CRASH, .sends_blindly = true}, OUTCOME_FAILED, "Send each message again");
    tale_ends((struct tale){.fault = CRASH, .sends_blindly = true, .awaits_no_answer = true}, OUTCOME_FAILED,
              "5 messages were reported as sent without a response");
    tale_ends((struct tale){.fault = RESET, .sends_blindly = true, .awaits_no_answer = true}, OUTCOME_FAILED,
              "only filled a buffer");
}

static void the_fault_tells_who_has_lost_an_answered_message(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = KILL, .lost = LAST}, OUTCOME_FAILED, "the process that ended had the job");
    tale_ends((struct tale){.fault = RESET, .lost = LAST}, OUTCOME_FAILED,
              "went missing when its consumer's connection failed");
    tale_ends((struct tale){.fault = RESET, .lost = BACK_MS / GAP_MS + 1}, OUTCOME_FAILED,
              "a subscription that outlasts it");
    tale_ends((struct tale){.fault = CRASH, .lost = LAST}, OUTCOME_FAILED, "Ask the broker to keep them");
    tale_ends((struct tale){.fault = CRASH, .lost = LAST, .broker = "/valkey.yaml"}, OUTCOME_UNTESTED,
              "cannot tell whether the program or the broker");
    tale_ends((struct tale){.fault = CRASH, .lost = BACK_MS / GAP_MS + 1, .broker = "/mosquitto.yaml"}, OUTCOME_FAILED,
              "before its consumer was back at work");
    tale_ends((struct tale){.fault = CRASH, .lost = LAST, .broker = "/valkey.yaml", .may_lose = true}, OUTCOME_HELD,
              "lost in a node failure");
    tale_ends((struct tale){.fault = RESET, .lost = 400}, OUTCOME_FAILED, "No fault was active");
}

static void advice_blames_the_program_only_with_evidence(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .worker = NEVER_DIALS, .dies_ms = FAULT_MS + 2}, OUTCOME_FAILED,
              "Catch this error");
    tale_ends((struct tale){.fault = RESET, .worker = FORGETS, .dies_ms = BACK_MS + 500}, OUTCOME_FAILED,
              "does not show whether the program or the broker");
    tale_ends((struct tale){.fault = CRASH, .lost = BACK_MS / GAP_MS + 1, .broker = "/mosquitto.yaml"}, OUTCOME_FAILED,
              "the broker forgot the subscription");
}

static void a_fatal_error_gets_no_advice_to_catch_it(G_GNUC_UNUSED void **state)
{
    struct tale tale = {.fault = RESET, .worker = NEVER_DIALS, .dies_ms = FAULT_MS + 2, .status = 128 + SIGSEGV};
    tale_ends(tale, OUTCOME_FAILED, "an error handler cannot help");
    tale.status = 2;
    tale.error = "fatal error: all goroutines are asleep - deadlock!";
    tale_ends(tale, OUTCOME_FAILED, "an error handler cannot help");
    tale.error = "panic: connection reset";
    tale_ends(tale, OUTCOME_FAILED, "Catch this error");
}

static void a_sender_that_was_only_delayed_has_not_lost_an_answered_job(G_GNUC_UNUSED void **state)
{
    struct tale tale = {.fault = AFFECTS_PROGRAM, .fault_ms = 3000, .only = SENDER, .lost = LAST};
    tale_ends(tale, OUTCOME_FAILED, "1 job was skipped");
    tale.awaits_no_answer = true;
    tale_ends(tale, OUTCOME_FAILED, "without a response");
}

static void a_job_must_return_while_its_queue_is_quiet(G_GNUC_UNUSED void **state)
{
    struct tale tale = {.fault = AFFECTS_PROGRAM, .fault_ms = 200000, .only = SENDER, .quiet = true, .late = LAST};
    tale.late_ms = FAULT_MS + tale.fault_ms + GAP_MS;
    tale_ends(tale, OUTCOME_FAILED, "it waited through 199 s without new jobs");
    tale.settings = "patience: 1m";
    tale_ends(tale, OUTCOME_HELD, "");
    tale.settings = NULL;
    tale.late_ms = tale.fault_ms;
    tale_ends(tale, OUTCOME_HELD, "");
}

static void a_run_without_faults_can_lose_jobs_or_stall(void **state)
{
    (void)state;
    tale_ends((struct tale){.has_no_fault = true, .lost = LAST}, OUTCOME_FAILED, "The broker closed a connection");
    tale_ends((struct tale){.has_no_fault = true, .worker = FORGETS, .idle_ms = END_MS, .settings = "min-length: 1m"},
              OUTCOME_FAILED, "stopped working");
}

static void the_role_that_a_fault_spares_is_not_blamed(void **state)
{
    (void)state;
    struct tale tale = {.fault = KILL, .lost = LAST, .reports_late = true, .broker = "kafka"};
    tale_ends(tale, OUTCOME_FAILED, "does not show which role");
    tale.only = WORKER;
    tale_ends(tale, OUTCOME_FAILED, "role worker); crashq waited 114 s for a redelivery. The worker resumed after");
    tale.only = SENDER;
    tale_ends(tale, OUTCOME_FAILED, "role sender). The message was only in its memory");
    tale = (struct tale){.fault = KILL, .lost = BACK_MS / GAP_MS + 1, .more_lost = LAST};
    tale_ends(tale, OUTCOME_FAILED, "does not show which role");
    tale.only = SENDER;
    tale_ends(tale, OUTCOME_FAILED, "role sender). Only the sender was restarted");
    tale.only = WORKER;
    tale_ends(tale, OUTCOME_FAILED, "role worker). The broker kept no job for the worker");
    tale.awaits_no_answer = tale.others_serve = true;
    tale_ends(tale, OUTCOME_FAILED, "does not show which role");
}

static void a_broker_that_kept_the_next_job_has_not_dropped_the_subscription(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .lost = BACK_MS / GAP_MS + 1, .idle_ms = 9000, .broker = "/redis.yaml"};
    tale_ends(tale, OUTCOME_FAILED, "the fault is in its library");
}

static void a_job_before_the_first_finished_one_is_counted_apart(void **state)
{
    (void)state;
    struct score early = tale_score((struct tale){.fault = RESET, .lost = 1, .more_lost = 1});
    assert_int_equal(early.before_start, 2);
    assert_int_equal(early.lost, 0);
    struct score later = tale_score((struct tale){.fault = KILL, .lost = LAST - 1, .more_lost = 1});
    assert_int_equal(later.before_start, 0);
    assert_int_equal(later.first_lost, LAST - 1);
}

static void a_message_without_an_answer_blames_no_worker(void **state)
{
    (void)state;
    struct tale tale = {.fault = KILL, .lost = LAST - 10, .awaits_no_answer = true, .broker = "kafka"};
    tale_ends(tale, OUTCOME_FAILED,
              "of the ledger); crashq waited 114 s for a redelivery. The run does not show which role");
    tale.only = WORKER;
    tale_ends(tale, OUTCOME_FAILED, "commits too early");
    tale.broker = "/mosquitto.yaml";
    tale_ends(tale, OUTCOME_FAILED, "of the ledger). The run does not show which role");
}

static void a_subscription_that_does_not_last_also_loses_the_job_in_hand(void **state)
{
    (void)state;
    struct tale tale = {.fault = KILL, .only = WORKER, .others_serve = true, .lost = LAST, .more_lost = 3};
    tale_ends(tale, OUTCOME_FAILED, "4 messages arrived before their consumer");
}

static void a_job_behind_a_stopped_worker_is_not_lost_by_its_sender(void **state)
{
    (void)state;
    assert_int_equal(tale_score((struct tale){.fault = RESET, .worker = FORGETS, .unanswered = 3 * LAST}).lost, 0);
}

static void an_answered_job_is_not_lost_by_a_reset_of_its_sender(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .only = SENDER, .lost = 2 * LAST}, OUTCOME_FAILED, "not show which role");
}

static void an_idempotent_worker_needs_both_lines_and_has_no_duplicates(void **state)
{
    (void)state;
    struct tale tale = {.fault = KILL, .only = WORKER, .lost = LAST, .writes_once = true};
    tale_ends(tale, OUTCOME_UNTESTED, "before logging it");
    tale.writes_both = true;
    tale_ends(tale, OUTCOME_FAILED, "the process that ended had the job");
    assert_int_equal(tale_score(tale).duplicated, 0);
}

static void a_job_is_lost_at_once_if_its_sender_has_ended_without_an_answer(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .skips_and_ends = true};
    tale_ends(tale, OUTCOME_FAILED, "role sender). Send each message again");
    assert_int_equal(tale_score(tale).lost, 5);
    tale.broker = "/redis.yaml";
    tale_ends(tale, OUTCOME_FAILED, "role sender). Send each message again");
}

static void a_worker_that_polls_has_returned(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .poll_ms = 31000, .settings = "max-delay: 1m"};
    tale_ends(tale, OUTCOME_HELD, "reconnected");
    struct score score = tale_score(tale);
    assert_int_equal(score.delay_ns, MS(31002));
    assert_int_equal(score.unfinished, (END_MS - 3 * 31000) / GAP_MS);
    assert_int_equal(score.lost, 0);
    tale.lost = LAST;
    tale_ends(tale, OUTCOME_FAILED, "1 message got a response");
}

static void a_delay_must_return_to_normal(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .poll_ms = 15000}, OUTCOME_FAILED, "pauses for up to 15 s");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 35000}, OUTCOME_UNTESTED, "never returned to normal");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 9000}, OUTCOME_HELD, "");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 15000, .settings = "patience: 20s"}, OUTCOME_HELD, "");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 15000, .polls_until_ms = 90000}, OUTCOME_HELD, "");
}

static void a_pause_counts_only_beyond_the_usual_delay_and_while_jobs_wait(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .poll_ms = 10300}, OUTCOME_HELD, "");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 10900}, OUTCOME_FAILED, "never returned to normal");
    tale_ends((struct tale){.fault = RESET, .sends_every = 75}, OUTCOME_HELD, "");
    tale_ends((struct tale){.fault = RESET, .poll_ms = 15000, .slows_disk = true}, OUTCOME_HELD, "");
}

static void a_single_pause_in_a_long_run_is_no_lasting_delay(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .idle_ms = 100000, .poll_ms = 50000}, OUTCOME_HELD, "");
}

static void a_worker_without_spare_capacity_may_stay_behind(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = RESET, .behind_ms = 30000}, OUTCOME_HELD, "");
}

static void a_worker_that_always_polls_is_not_late(void **state)
{
    (void)state;
    for (int64_t first_ms = 400; first_ms < 15000; first_ms += 700)
        tale_ends((struct tale){.fault = RESET, .poll_ms = 15000, .first_poll_ms = first_ms}, OUTCOME_HELD, "");
}

static void a_wipe_in_the_users_own_scenario_reports_the_lost_jobs(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .own_fault = true, .lost = LAST - 2, .more_lost = 100};
    tale_ends(tale, OUTCOME_FAILED, "");
}

/* The run has no finding, and these words say why it is no pass either. NULL: it is a pass. */
static void wipe_is_skipped(struct tale tale, const char *words)
{
    tale_ends(tale, OUTCOME_HELD, "");
    tale_judge(&tale);
    if (words == NULL)
        assert_null(tale.verdict->skip_reason);
    else
        assert_true(tale.verdict->skip_reason != NULL && strstr(tale.verdict->skip_reason, words) != NULL);
    tale_clear(&tale);
}

static void a_program_that_finishes_new_jobs_survives_a_wipe(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .lost = LAST - 2, .more_lost = 100, .twice = 1};
    wipe_is_skipped(tale, NULL);
    tale.more_lost = 1;
    assert_int_equal(tale_score(tale).lost, 0);
    tale.more_lost = 100;
    tale.helper = "create";
    wipe_is_skipped(tale, NULL);
    wipe_is_skipped((struct tale){.fault = CRASH, .wipes = true, .last_sent = LAST + 10}, NULL);
    wipe_is_skipped((struct tale){.fault = CRASH, .wipes = true, .lost = 80, .more_lost = 1, .last_sent = 81}, NULL);
}

static void a_process_that_dies_after_some_new_jobs_fails(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = CRASH, .wipes = true, .dies_ms = 30000}, OUTCOME_FAILED, "'worker' died");
    tale_ends((struct tale){.fault = CRASH, .wipes = true, .exits_ms = 60000, .exit_status = 1}, OUTCOME_FAILED, "");
}

static void new_jobs_that_are_skipped_after_a_wipe_are_shown(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .lost = LAST + 30, .more_lost = 4};
    wipe_is_skipped(tale, NULL);
    assert_int_equal(tale_score(tale).lost, 5);
}

static void a_worker_that_finishes_no_new_jobs_after_a_wipe_fails(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .lost = LAST + 10, .more_lost = 1000};
    tale_ends(tale, OUTCOME_FAILED, "role worker); the program accepts jobs, but finishes none");
    tale.buffers = true;
    tale_ends(tale, OUTCOME_UNTESTED, "");
    tale = (struct tale){.fault = CRASH, .wipes = true, .worker = NEVER_DIALS};
    tale_ends(tale, OUTCOME_FAILED, "It does not connect again");
    tale.dies_ms = BACK_MS;
    tale_ends(tale, OUTCOME_FAILED, "'worker' died");
}

static void an_old_job_is_no_recovery_from_a_wipe(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .worker = FORGETS, .late = LAST, .late_ms = 60000};
    tale_ends(tale, OUTCOME_FAILED, "finishes none");
    tale.late_ms = END_MS - 1000;
    tale_ends(tale, OUTCOME_UNTESTED, "finishes none");
}

static void a_sender_that_accepts_no_jobs_after_a_wipe_fails(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .sender_hangs = true};
    tale_ends(tale, OUTCOME_FAILED, "role sender); the program accepts no more jobs");
    tale.settings = "patience: 2m";
    tale_ends(tale, OUTCOME_UNTESTED, "accepts no more jobs");
    tale =
        (struct tale){.fault = CRASH, .wipes = true, .sender_hangs = true, .sender_ends_ms = 7000, .sender_status = 1};
    tale_ends(tale, OUTCOME_FAILED, "'sender' died");
    tale.sender_status = 0;
    tale.exits_ms = 7000;
    tale.settings = "min-length: 50s";
    tale_ends(tale, OUTCOME_FAILED, "gave up");
}

static void a_wipe_shows_nothing_without_more_jobs(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .worker = FORGETS, .last_sent = 45, .sender_ends_ms = 10000};
    wipe_is_skipped(tale, "no more");
    wipe_is_skipped((struct tale){.fault = CRASH, .wipes = true, .last_sent = LAST, .sender_ends_ms = 7000}, "no more");
    wipe_is_skipped((struct tale){.fault = CRASH, .wipes = true, .last_sent = 5, .settings = "patience: 2s"},
                    "no more");
}

static void a_wipe_shows_nothing_without_the_setup_step(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .sender_hangs = true, .helper = "create"};
    wipe_is_skipped(tale, "setup step 'create'");
    tale = (struct tale){.fault = CRASH, .wipes = true, .worker = FORGETS, .helper = "worker"};
    wipe_is_skipped(tale, "setup step 'worker'");
}

static void a_step_that_runs_again_or_finishes_jobs_is_part_of_the_program(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .wipes = true, .worker = FORGETS, .helper = "child", .helper_again_ms = 9000};
    tale_ends(tale, OUTCOME_FAILED, "finishes none");
    tale.helper_again_ms = 0;
    tale.helper_works = true;
    tale_ends(tale, OUTCOME_FAILED, "finishes none");
}

static void work_must_not_stand_still_for_minutes_while_the_other_nodes_serve(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = CRASH, .idle_ms = 170000}, OUTCOME_HELD, "reconnected");
    tale_ends((struct tale){.fault = CRASH, .idle_ms = 233000}, OUTCOME_FAILED, "1 pause of all work lasted minutes");
    tale_ends((struct tale){.fault = CRASH, .idle_ms = 233000, .settings = "max-delay: 4m"}, OUTCOME_HELD, "recon");
    tale_ends((struct tale){.fault = CRASH, .fault_ms = 200000, .idle_ms = 233000}, OUTCOME_HELD, "");
    tale_ends((struct tale){.fault = CRASH, .fault_ms = 200000, .idle_ms = 233000, .others_serve = true},
              OUTCOME_FAILED, "jobs waited up to 227.8 s while the broker served");
}

static void a_limit_does_not_count_the_time_in_which_the_program_is_stopped(void **state)
{
    (void)state;
    struct tale tale = {
        .fault = CRASH, .fault_ms = 50000, .idle_ms = 64000, .others_serve = true, .settings = "max-delay: 30s"};
    tale_ends(tale, OUTCOME_FAILED, "145 jobs waited longer than program.max-delay");
    tale.fault = KILL;
    tale.only = WORKER;
    tale_ends(tale, OUTCOME_HELD, "");
    assert_int_equal(tale_score(tale).delay_ns, MS(64002 - 5200));
    assert_int_equal(tale_score(tale).wait_ns, MS(64004 - 55100));
}

static void a_sender_that_is_blocked_delays_the_work(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .fault_ms = 64000};
    assert_int_equal(tale_score(tale).wait_ns, MS(64000));
    tale_ends(tale, OUTCOME_HELD, "");
    tale.settings = "max-delay: 1m";
    tale_ends(tale, OUTCOME_FAILED, "1 job waited longer than program.max-delay");
}

static void a_worker_that_keeps_failing_gets_its_error_and_no_cause(void **state)
{
    (void)state;
    struct tale tale = {.fault = CRASH, .worker = FORGETS, .keeps_failing = true};
    tale_ends(tale, OUTCOME_FAILED, "its last error was 'ReadOnlyError'. It has a connection, but still reports this");
}

static void an_absence_begins_with_the_fault_and_not_when_the_program_notices_it(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = CRASH, .notices_late = true}, OUTCOME_HELD, "after at most 1.003 s");
}

static void work_that_is_promised_once_must_not_be_done_twice(void **state)
{
    (void)state;
    tale_ends((struct tale){.fault = KILL, .twice = LAST}, OUTCOME_FAILED, "marked 'once' was done twice");
    assert_int_equal(tale_score((struct tale){.fault = KILL, .twice = LAST}).duplicated, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_program_that_resumes_holds),
        cmocka_unit_test(the_connections_tell_why_a_worker_has_stopped),
        cmocka_unit_test(a_silent_worker_is_no_finding_if_its_sender_has_finished),
        cmocka_unit_test(a_sender_that_never_gets_its_answer_has_stalled),
        cmocka_unit_test(a_want_without_an_answer_is_the_loss_of_the_sender),
        cmocka_unit_test(the_fault_tells_who_has_lost_an_answered_message),
        cmocka_unit_test(advice_blames_the_program_only_with_evidence),
        cmocka_unit_test(a_fatal_error_gets_no_advice_to_catch_it),
        cmocka_unit_test(a_sender_that_was_only_delayed_has_not_lost_an_answered_job),
        cmocka_unit_test(a_job_must_return_while_its_queue_is_quiet),
        cmocka_unit_test(a_run_without_faults_can_lose_jobs_or_stall),
        cmocka_unit_test(the_role_that_a_fault_spares_is_not_blamed),
        cmocka_unit_test(a_broker_that_kept_the_next_job_has_not_dropped_the_subscription),
        cmocka_unit_test(a_job_before_the_first_finished_one_is_counted_apart),
        cmocka_unit_test(a_message_without_an_answer_blames_no_worker),
        cmocka_unit_test(a_subscription_that_does_not_last_also_loses_the_job_in_hand),
        cmocka_unit_test(a_job_behind_a_stopped_worker_is_not_lost_by_its_sender),
        cmocka_unit_test(an_answered_job_is_not_lost_by_a_reset_of_its_sender),
        cmocka_unit_test(an_idempotent_worker_needs_both_lines_and_has_no_duplicates),
        cmocka_unit_test(a_job_is_lost_at_once_if_its_sender_has_ended_without_an_answer),
        cmocka_unit_test(a_worker_that_polls_has_returned),
        cmocka_unit_test(a_delay_must_return_to_normal),
        cmocka_unit_test(a_pause_counts_only_beyond_the_usual_delay_and_while_jobs_wait),
        cmocka_unit_test(a_single_pause_in_a_long_run_is_no_lasting_delay),
        cmocka_unit_test(a_worker_without_spare_capacity_may_stay_behind),
        cmocka_unit_test(a_worker_that_always_polls_is_not_late),
        cmocka_unit_test(a_wipe_in_the_users_own_scenario_reports_the_lost_jobs),
        cmocka_unit_test(a_program_that_finishes_new_jobs_survives_a_wipe),
        cmocka_unit_test(a_process_that_dies_after_some_new_jobs_fails),
        cmocka_unit_test(new_jobs_that_are_skipped_after_a_wipe_are_shown),
        cmocka_unit_test(a_worker_that_finishes_no_new_jobs_after_a_wipe_fails),
        cmocka_unit_test(an_old_job_is_no_recovery_from_a_wipe),
        cmocka_unit_test(a_sender_that_accepts_no_jobs_after_a_wipe_fails),
        cmocka_unit_test(a_wipe_shows_nothing_without_more_jobs),
        cmocka_unit_test(a_wipe_shows_nothing_without_the_setup_step),
        cmocka_unit_test(a_step_that_runs_again_or_finishes_jobs_is_part_of_the_program),
        cmocka_unit_test(work_must_not_stand_still_for_minutes_while_the_other_nodes_serve),
        cmocka_unit_test(a_limit_does_not_count_the_time_in_which_the_program_is_stopped),
        cmocka_unit_test(a_sender_that_is_blocked_delays_the_work),
        cmocka_unit_test(a_worker_that_keeps_failing_gets_its_error_and_no_cause),
        cmocka_unit_test(an_absence_begins_with_the_fault_and_not_when_the_program_notices_it),
        cmocka_unit_test(work_that_is_promised_once_must_not_be_done_twice),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
