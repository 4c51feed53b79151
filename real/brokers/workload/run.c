/* Runs a workload: sends each operation, lets the checker judge its answer, and reads the stream after each fault.
 *
 * In a cluster, a server that has lost the lead answers reads from its old state. So a read there follows a publish of
 * the run's own, and counts only if it has that message's sequence. A wrong read counts only if a second one, which
 * fetches each message, is wrong too. */
#include "real/brokers/workload/internal.h"

#include "models/base/units.h"

#define RETRY_NS (100 * NS_PER_MS) /* for each replica */

struct run {
    const struct workload_plan *plan;
    const struct workload_target *target;
    struct workload_history *history;
    struct generator generator;
    struct checker *checker;        /* of the present stream; NULL: there is none that can be judged */
    struct stream_operation create; /* ... and its creation */
    bool may_shrink;                /* an update of its replicas had no answer */
    uint32_t own_ids;               /* that the run has published */
    uint32_t starts_read;           /* `starts` before the last read */
    uint32_t starts_right;          /* ... and before the last one that the model has explained */
    uint32_t starts_unanswered;     /* `starts` after the last operation without an answer */
    int64_t closing_ns;             /* since then the cluster has had no fault; NS_NEVER: it may still have one */
    bool is_unanswered;             /* the latest operation, whose effect the next read will show */
    bool has_confirm;               /* of a publish of the plan */
    char failure[120];              /* the error of the last publish that failed; empty: none has failed */
    struct workload_answer answer;
};

static int64_t run_wait(struct run *run, int64_t length_ns)
{
    int64_t now_ns = run->target->wait(run->target->context, MAX(length_ns, 0));
    if (run->history->closes)
        run->closing_ns = MIN(run->closing_ns, now_ns);
    return now_ns;
}

static bool run_has_stopped(const struct run *run)
{
    return run->history->finding.seen[0] != '\0' || run->history->inconclusive[0] != '\0';
}

static void record_add(struct run *run, const struct workload_record *record)
{
    struct workload_history *history = run->history;
    if (history->count == WORKLOAD_RECORDS_MAX)
        g_snprintf(history->inconclusive, sizeof history->inconclusive,
                   "its history is full after %d operations: lower 'duration'", WORKLOAD_RECORDS_MAX);
    else
        history->records[history->count++] = *record;
}

static void operation_place(struct run *run, struct stream_operation *operation)
{
    operation->stream = run->history->streams;
    operation->at_ns = run_wait(run, 0) / NS_PER_MS * NS_PER_MS;
}

static void run_ask(struct run *run, struct stream_operation *operation, bool is_own)
{
    struct workload_answer *answer = &run->answer;
    operation_place(run, operation);
    *answer = (struct workload_answer){0};
    run->target->ask(run->target->context, operation, answer);
    if (answer->kind == ANSWER_UNKNOWN)
        run->starts_unanswered = run->history->starts;
    bool gets = operation->kind == VERB_GET || operation->kind == VERB_FETCH;
    struct workload_record record = {.operation = *operation,
                                     .answer = answer->kind,
                                     .number = gets ? answer->messages[0].id : answer->number,
                                     .is_own = is_own};
    g_strlcpy(record.problem, answer->problem, sizeof record.problem);
    if (!is_own || (answer->kind != ANSWER_UNSENT && (answer->kind == ANSWER_DONE || operation->id != 0)))
        record_add(run, &record);
}

/* ---- findings ---- */

/* Only a single server's plain stream can continue from `seen`: replicas may now differ, and a read does not show a
 * consumer's state. */
static bool state_adopt(struct run *run, const struct stream_model *seen)
{
    if (seen == NULL || run->plan->replicas > 1 || run->create.kind != VERB_CREATE ||
        seen->count == WORKLOAD_MESSAGES_MAX || !checker_adopt(run->checker, seen))
        return false;
    run->history->stream_trails[run->history->streams].removal = LIFECYCLE_EVICTED;
    lifecycle_follow(run->history, seen);
    lifecycle_note(run->history, LIFECYCLE_READ);
    run->starts_right = run->starts_read;
    return true;
}

/* Withdraws the finding if known defects explain it. `read` is the thorough read that shows the error, or NULL. */
static void finding_triage(struct run *run, const struct workload_answer *read)
{
    struct workload_history *history = run->history;
    g_autoptr(GArray) symptoms = g_array_new(FALSE, FALSE, sizeof(struct known_symptom));
    g_autofree char *log = run->plan->log_read != NULL ? run->plan->log_read() : NULL;
    struct stream_model seen;
    if (read != NULL)
        seen = symptoms_find(history, run->checker, read, symptoms);
    const struct known_evidence evidence = {&history->finding, symptoms, run->plan->replicas, history->streams, log};
    if (!known_excuses(&run->plan->known, &evidence, history))
        return;
    history->finding = (struct real_finding){0};
    history->expected = (struct workload_answer){0};
    if (state_adopt(run, read != NULL ? &seen : NULL))
        return;
    g_clear_pointer(&run->checker, checker_free);
    history->is_whole[history->streams] = false;
}

static void finding_set(struct run *run, enum property property, const char *expected, const char *seen)
{
    struct real_finding *finding = &run->history->finding;
    *finding = (struct real_finding){.property = property, .time_ns = run_wait(run, 0)};
    g_strlcpy(finding->expected, expected, sizeof finding->expected);
    g_snprintf(finding->seen, sizeof finding->seen, "%s for %d s", seen, WORKLOAD_PATIENCE_S);
    finding_triage(run, NULL);
}

/* Waits before the next attempt. False: the healed cluster has had its time. */
static bool run_has_patience(struct run *run)
{
    int64_t now_ns = run_wait(run, RETRY_NS * run->plan->replicas);
    return now_ns - MIN(run->closing_ns, now_ns) < WORKLOAD_PATIENCE_S * NS_PER_S;
}

static bool run_retries(struct run *run)
{
    if (!run_has_stopped(run) && !run_has_patience(run)) {
        g_autofree char *seen = g_strdup_printf("\"%s\"", run->answer.problem);
        finding_set(run, PROPERTY_SERVES, "the stream works again after the last fault", seen);
        return false;
    }
    return !run_has_stopped(run);
}

/* False: the answer is wrong. The generator replaces a stream that cannot be judged, but a list cannot. */
static bool answer_judge(struct run *run, const struct stream_operation *operation)
{
    enum verdict_of_answer verdict = checker_judge(run->checker, operation, &run->answer);
    if (verdict == ANSWER_EXCEEDS_LIMITS)
        g_clear_pointer(&run->checker, checker_free);
    if (verdict == ANSWER_EXCEEDS_LIMITS && run->plan->kind == WORKLOAD_LISTED)
        g_strlcpy(run->history->inconclusive,
                  "a stream has too many messages, or operations without an answer: add a 'create' in between",
                  sizeof run->history->inconclusive);
    if (verdict == ANSWER_FITS)
        lifecycle_follow(run->history, checker_model(run->checker));
    return verdict != ANSWER_IS_WRONG;
}

static void answer_explain(struct run *run, const struct stream_operation *operation)
{
    checker_explain(run->checker, operation, &run->answer, &run->history->finding, &run->history->expected);
    run->history->finding.time_ns = run_wait(run, 0);
    run->history->finding.is_late = run->history->starts == run->starts_right;
}

/* ---- reads ---- */

/* The first read shows that there is a leader, so that few publishes stay open. Returns 0 without a confirm. */
static uint64_t fence_publish(struct run *run)
{
    struct stream_operation fence = {.kind = VERB_PUBLISH, .subject = OWN_SUBJECT, .size = WORKLOAD_SIZE_MIN};
    run_ask(run, &(struct stream_operation){.kind = VERB_READ}, true);
    if (run->answer.kind != ANSWER_DONE)
        return 0;
    fence.id = WORKLOAD_RECORDS_MAX + ++run->own_ids;
    if (!run->is_unanswered)
        lifecycle_request(run->history, &fence, checker_model(run->checker));
    run_ask(run, &fence, true);
    if (!answer_judge(run, &fence)) {
        answer_explain(run, &fence);
        finding_triage(run, NULL);
    }
    return run->answer.kind == ANSWER_DONE && run->checker != NULL && !run_has_stopped(run) ? run->answer.number : 0;
}

/* The requests that a single server has not answered end with its process. */
static bool read_try(struct run *run, struct stream_operation *read)
{
    uint32_t starts = run->history->starts;
    uint64_t fence = run->plan->replicas > 1 ? fence_publish(run) : 0;
    if (run->plan->replicas > 1 && fence == 0)
        return false;
    if (run->plan->replicas == 1 && starts > run->starts_unanswered)
        checker_settle(run->checker);
    run_ask(run, read, true);
    if (run->answer.kind == ANSWER_DONE && run->answer.number < fence)
        g_strlcpy(run->answer.problem, "a read lacks a confirmed message", sizeof run->answer.problem);
    if (run->answer.kind != ANSWER_DONE || run->answer.number < fence)
        return false;
    run->starts_read = starts;
    return true;
}

static void stream_read(struct run *run, bool thorough)
{
    struct stream_operation read = {.kind = VERB_READ, .thorough = thorough};
    for (uint32_t chances = run->plan->replicas > 1; run->checker != NULL && !run_has_stopped(run);) {
        if (!read_try(run, &read)) {
            run_retries(run);
        } else if (answer_judge(run, &read)) {
            run->starts_right = run->starts_read;
            lifecycle_note(run->history, LIFECYCLE_READ);
            return;
        } else if (read.thorough && chances-- == 0) {
            answer_explain(run, &read);
            finding_triage(run, &run->answer);
            return;
        } else {
            read.thorough = true;
        }
    }
}

static void restart_follow(struct run *run)
{
    if (run->history->starts != run->starts_read)
        stream_read(run, false);
}

/* ---- operations ---- */

/* A wrong answer often follows from a lost or returned message, which says more. So one read looks for that.
 * Returns that read if it is wrong too, and otherwise NULL. */
static const struct workload_answer *mistake_examine(struct run *run, const struct stream_operation *operation)
{
    struct stream_operation read = {.kind = VERB_READ, .thorough = true};
    struct workload_history *history = run->history;
    uint32_t count = history->count;
    answer_explain(run, operation);
    if (history->finding.property != PROPERTY_STATE_MACHINE ||
        checker_judge(run->checker, operation, &(struct workload_answer){.kind = ANSWER_UNKNOWN}) != ANSWER_FITS)
        return NULL;
    struct real_finding finding = {.time_ns = history->finding.time_ns, .is_late = history->finding.is_late};
    struct workload_answer expected;
    run_ask(run, &read, true);
    bool is_wrong =
        run->answer.kind == ANSWER_DONE && checker_judge(run->checker, &read, &run->answer) == ANSWER_IS_WRONG;
    if (run->plan->replicas == 1 && is_wrong)
        checker_explain(run->checker, &read, &run->answer, &finding, &expected);
    if (finding.property != PROPERTY_DURABILITY && finding.property != PROPERTY_SETTLED_STAYS_SETTLED)
        finding.seen[0] = '\0';
    if (finding.seen[0] != '\0') {
        if (finding.detail[0] == '\0' && operation->kind == VERB_PURGE)
            g_strlcpy(finding.detail, verb_name(operation->kind), sizeof finding.detail);
        history->finding = finding;
        history->expected = expected;
        history->records[count - 1].is_wrong = true;
    } else {
        history->count = count;
    }
    return is_wrong ? &run->answer : NULL;
}

static void stream_create(struct run *run, struct stream_operation *create)
{
    struct workload_history *history = run->history;
    g_clear_pointer(&run->checker, checker_free);
    if (history->streams == WORKLOAD_STREAMS_MAX) {
        g_snprintf(history->inconclusive, sizeof history->inconclusive, "it has used %d streams: lower 'duration'",
                   WORKLOAD_STREAMS_MAX);
        return;
    }
    history->streams++;
    run->starts_read = run->starts_right = history->starts;
    lifecycle_request(history, create, NULL);
    run_ask(run, create, false);
    if (run->answer.kind != ANSWER_DONE)
        lifecycle_note(history, LIFECYCLE_CREATE_RETRY);
    while (run->answer.kind != ANSWER_DONE && run_retries(run))
        run_ask(run, create, true);
    history->needs_all_nodes = run->answer.kind != ANSWER_DONE;
    run->checker = history->needs_all_nodes ? NULL : checker_new(create, run->plan->replicas > 1);
    run->create = *create;
    run->may_shrink = false;
    history->is_whole[history->streams] = !history->needs_all_nodes;
}

static void replicas_note(struct run *run, const struct stream_operation *update)
{
    bool is_whole = update->limits.replicas % run->plan->replicas == 0;
    bool *was_whole = &run->history->is_whole[run->history->streams];
    run->may_shrink |= !is_whole && run->answer.kind == ANSWER_UNKNOWN;
    *was_whole = (run->answer.kind == ANSWER_DONE ? is_whole : *was_whole) && !run->may_shrink;
}

static void operation_perform(struct run *run, struct stream_operation operation, bool is_own)
{
    restart_follow(run);
    if (operation_creates(&operation) && !run_has_stopped(run))
        stream_create(run, &operation);
    if (operation_creates(&operation) || run->checker == NULL || run_has_stopped(run))
        return;
    operation.sequence = checker_sequence(run->checker, operation_target(&operation));
    if (operation_target(&operation) != 0 && operation.sequence == 0) {
        if (run->plan->kind != WORKLOAD_LISTED || is_own)
            return;
        operation_place(run, &operation); /* its author must learn that it was left out */
        record_add(run, &(struct workload_record){.operation = operation, .answer = ANSWER_UNSENT});
        return;
    }
    lifecycle_request(run->history, &operation, checker_model(run->checker));
    run_ask(run, &operation, is_own || operation.id > WORKLOAD_RECORDS_MAX);
    bool is_answered = run->answer.kind == ANSWER_DONE || run->answer.kind == ANSWER_REFUSED;
    run->is_unanswered = run->answer.kind == ANSWER_UNKNOWN;
    run->has_confirm |= operation_publishes(&operation) && run->answer.kind == ANSWER_DONE;
    if (operation_publishes(&operation) && !is_answered)
        g_snprintf(run->failure, sizeof run->failure, "\"%.110s\"", run->answer.problem);
    if (operation.kind == VERB_UPDATE)
        replicas_note(run, &operation);
    if (operation.kind == VERB_FETCH)
        run->generator.fetched = run->answer.messages[0].id;
    if (operation.kind != VERB_READ && !answer_judge(run, &operation))
        finding_triage(run, mistake_examine(run, &operation));
    else if (operation.kind == VERB_READ || !is_answered)
        stream_read(run, false);
}

static void operations_generate(struct run *run)
{
    while (!run_has_stopped(run)) {
        int64_t now_ns = run_wait(run, 0);
        int64_t pause_ns = generator_pause_ns(&run->generator, run->history->fault_ns - now_ns);
        if (run_wait(run, pause_ns + NS_PER_MS - (now_ns + pause_ns) % NS_PER_MS) >= run->plan->duration_ns)
            return;
        bool goes_on = run->checker != NULL && !checker_is_crowded(run->checker);
        operation_perform(run, generator_next(&run->generator, goes_on ? checker_model(run->checker) : NULL), false);
    }
}

static void operations_follow(struct run *run)
{
    for (guint i = 0; i < run->plan->operations->len && !run_has_stopped(run); i++) {
        struct stream_operation operation = g_array_index(run->plan->operations, struct stream_operation, i);
        run_wait(run, operation.at_ns - run_wait(run, 0));
        operation_perform(run, operation, false);
    }
}

/* ---- after the faults ---- */

/* 0: the queue has no message that a consumer must still get. */
static uint32_t owed_find(const struct run *run)
{
    const struct stream_model *model = run->checker != NULL ? checker_model(run->checker) : NULL;
    for (uint32_t i = 0; model != NULL && i < model->count; i++)
        if (model->entries[i].state == ENTRY_HELD && model->entries[i].subject != OWN_SUBJECT)
            return model->entries[i].id;
    return 0;
}

static void queue_drain(struct run *run)
{
    while (owed_find(run) != 0 && !run_has_stopped(run)) {
        run->generator.fetched = 0;
        operation_perform(run, (struct stream_operation){.kind = VERB_FETCH}, true);
        if (run->generator.fetched != 0)
            operation_perform(run, (struct stream_operation){.kind = VERB_ACK, .id = run->generator.fetched}, true);
        if (run_has_stopped(run) || run_has_patience(run) || owed_find(run) == 0)
            continue;
        g_autofree char *expected =
            g_strdup_printf("the consumer gets message %u after the last fault", owed_find(run));
        finding_set(run, PROPERTY_DELIVERED, expected, "the stream has it, but has not delivered it");
    }
}

static void run_close(struct run *run)
{
    while (!run_has_stopped(run) && run->closing_ns == NS_NEVER) {
        run_wait(run, RETRY_NS);
        restart_follow(run);
    }
    if (run->checker != NULL && !run->history->is_whole[run->history->streams]) {
        struct stream_operation update = {.kind = VERB_UPDATE, .limits = checker_model(run->checker)->limits};
        update.limits.replicas = 0;
        operation_perform(run, update, true);
    }
    stream_read(run, true);
    if (run->create.kind == VERB_CREATE_QUEUE)
        queue_drain(run);
    if (!run_has_stopped(run) && !run->has_confirm && run->failure[0] != '\0')
        g_snprintf(run->history->inconclusive, sizeof run->history->inconclusive,
                   "none of its publishes was confirmed: %s", run->failure);
}

void workload_run(const struct workload_plan *plan, const struct workload_target *target,
                  struct workload_history *history)
{
    struct run run = {.plan = plan, .target = target, .history = history, .closing_ns = NS_NEVER};
    generator_init(&run.generator, plan);
    (plan->kind == WORKLOAD_LISTED ? operations_follow : operations_generate)(&run);
    run_close(&run);
    g_clear_pointer(&run.checker, checker_free);
    history->is_over = true;
}
