/* The workload of Kafka: one producer sends records to two topics in transactions, and commits or aborts them. One
 * reader with `read_committed` follows it, and reads everything again after the faults.
 *
 * A record may be visible only after the producer has asked to commit it. It asks only if each send has a confirm. A
 * commit without an answer leaves both outcomes open, until the reader sees one of its records.
 *
 * Transactions follow each other, and a topic delivers in order. So once each topic has delivered a record of a later
 * transaction, the reader has all that it will get of an earlier one. That needs no timeout, and visits each record
 * once in each of the two readings. */
#include "real/brokers/workload/internal.h"

#include "models/base/units.h"

#define SENDS_MAX 3 /* of one transaction */
#define BODY_MAX_BYTES 2000
#define RETRY_NS (500 * NS_PER_MS)
#define NO_OFFSET UINT64_MAX

enum outcome { OUTCOME_NO_COMMIT, OUTCOME_UNANSWERED, OUTCOME_COMMITTED };

struct transaction {
    enum outcome outcome;
    uint32_t first, count; /* its records */
    bool was_visible;
};

struct sent_record {
    uint32_t transaction, topic;
    uint64_t offset;
    uint32_t reading; /* the last one that has delivered it */
};

struct run {
    const struct workload_target *target;
    struct workload_history *history;
    struct generator generator;
    struct workload_answer answer;
    struct transaction *transactions; /* by number, from 1 */
    struct sent_record *records;      /* by id, from 1 */
    uint32_t transaction_count, record_count;
    GHashTable *owners[TRANSACTION_TOPICS + 1]; /* by topic: the id at each confirmed offset */
    /* The present reading: */
    uint32_t reading;                         /* from 1 */
    uint32_t reached[TRANSACTION_TOPICS + 1]; /* by topic: the latest transaction that it has delivered */
    uint32_t judged;                          /* transactions */
};

static int64_t run_wait(const struct run *run, int64_t length_ns)
{
    return run->target->wait(run->target->context, length_ns);
}

static bool run_has_stopped(const struct run *run)
{
    return run->history->finding.seen[0] != '\0' || run->history->inconclusive[0] != '\0';
}

/* Takes `seen`. */
static void finding_set(const struct run *run, enum property property, const char *detail, const char *expected,
                        char *seen)
{
    struct real_finding *finding = &run->history->finding;
    *finding = (struct real_finding){.property = property, .time_ns = run_wait(run, 0)};
    g_strlcpy(finding->detail, detail, sizeof finding->detail);
    g_strlcpy(finding->expected, expected, sizeof finding->expected);
    g_strlcpy(finding->seen, seen, sizeof finding->seen);
    g_free(seen);
}

/* ---- the checker ---- */

/* False: an earlier confirm has named this offset for another record. */
static bool offset_check(const struct run *run, uint32_t topic, uint64_t offset, uint32_t id)
{
    uint32_t owner = GPOINTER_TO_UINT(g_hash_table_lookup(run->owners[topic], &offset));
    if (owner == 0 || owner == id)
        return true;
    finding_set(run, PROPERTY_STATE_MACHINE, "offset", "an offset keeps its record",
                g_strdup_printf("offset %" G_GUINT64_FORMAT " of " TRANSACTION_TOPIC
                                " was confirmed for record %u, and now has record %u",
                                offset, topic, owner, id));
    return false;
}

static void confirm_judge(struct run *run, uint32_t id, uint64_t offset)
{
    struct sent_record *record = &run->records[id];
    record->offset = offset;
    if (offset_check(run, record->topic, offset, id))
        g_hash_table_insert(run->owners[record->topic], &record->offset, GUINT_TO_POINTER(id));
}

static void delivery_judge(struct run *run, uint32_t topic, uint64_t offset, uint32_t id)
{
    g_autofree char *place = g_strdup_printf("offset %" G_GUINT64_FORMAT " of " TRANSACTION_TOPIC, offset, topic);
    if (id == 0 || id > run->record_count || run->records[id].topic != topic) {
        finding_set(run, PROPERTY_NO_PHANTOM, "", "a topic has only the records that were sent to it",
                    g_strdup_printf("%s has another body", place));
        return;
    }
    struct sent_record *record = &run->records[id];
    struct transaction *transaction = &run->transactions[record->transaction];
    if (transaction->outcome == OUTCOME_NO_COMMIT)
        finding_set(run, PROPERTY_NO_PHANTOM, "aborted read", "read_committed delivers only committed records",
                    g_strdup_printf("it delivers record %u at %s, but the producer has not asked to commit "
                                    "transaction %u",
                                    id, place, record->transaction));
    else if (offset_check(run, topic, offset, id) && record->offset != offset)
        finding_set(run, PROPERTY_STATE_MACHINE, "offset", "a record keeps its offset",
                    g_strdup_printf("record %u was confirmed at offset %" G_GUINT64_FORMAT ", and is now at %s", id,
                                    record->offset, place));
    record->reading = run->reading;
    transaction->was_visible = true;
    run->reached[topic] = MAX(run->reached[topic], record->transaction);
}

/* The reader has passed this transaction in each topic. */
static void transaction_judge(const struct run *run, uint32_t number)
{
    const struct transaction *transaction = &run->transactions[number];
    uint32_t delivered = 0, missing = 0;
    for (uint32_t id = transaction->first + transaction->count; id-- > transaction->first;)
        if (run->records[id].reading == run->reading)
            delivered++;
        else
            missing = id;
    if (missing == 0 || (transaction->outcome != OUTCOME_COMMITTED && !transaction->was_visible))
        return;
    char *seen = g_strdup_printf("the reader gets %u of %u records of transaction %u, which was %s. It skips record %u "
                                 "at offset %" G_GUINT64_FORMAT " of " TRANSACTION_TOPIC,
                                 delivered, transaction->count, number,
                                 transaction->outcome == OUTCOME_COMMITTED ? "committed" : "visible", missing,
                                 run->records[missing].offset, run->records[missing].topic);
    if (delivered == 0)
        finding_set(run, PROPERTY_DURABILITY, "transaction", "a committed transaction keeps its records", seen);
    else
        finding_set(run, PROPERTY_STATE_MACHINE, "torn", "a transaction is visible as a whole, or not at all", seen);
}

static bool reader_has_passed(const struct run *run, uint32_t transaction)
{
    for (uint32_t topic = 1; topic <= TRANSACTION_TOPICS; topic++)
        if (run->reached[topic] <= transaction)
            return false;
    return true;
}

/* ---- operations ---- */

/* False: it has no confirm, or the run has stopped. */
static bool run_ask(struct run *run, struct stream_operation operation)
{
    struct workload_history *history = run->history;
    if (run_has_stopped(run))
        return false;
    operation.at_ns = run_wait(run, 0) / NS_PER_MS * NS_PER_MS;
    operation.stream = run->transaction_count;
    run->answer = (struct workload_answer){0};
    run->target->ask(run->target->context, &operation, &run->answer);
    if (operation.kind == VERB_POLL)
        return run->answer.count > 0;
    history->records[history->count++] = (struct workload_record){.operation = operation,
                                                                  .answer = run->answer.kind,
                                                                  .number = run->answer.number,
                                                                  .is_own = operation.kind == VERB_REWIND};
    if (history->count == WORKLOAD_RECORDS_MAX)
        g_snprintf(history->inconclusive, sizeof history->inconclusive,
                   "its history is full after %d operations: lower 'duration'", WORKLOAD_RECORDS_MAX);
    return run->answer.kind == ANSWER_DONE;
}

/* Waits, and judges all records that the reader has by then. */
static void reader_follow(struct run *run, int64_t pause_ns)
{
    run_wait(run, pause_ns);
    while (run_ask(run, (struct stream_operation){.kind = VERB_POLL})) {
        delivery_judge(run, (uint32_t)run->answer.number, run->answer.messages[0].sequence, run->answer.messages[0].id);
        while (!run_has_stopped(run) && reader_has_passed(run, run->judged + 1))
            transaction_judge(run, ++run->judged);
    }
}

static void run_pause(struct run *run)
{
    reader_follow(run, NS_PER_MS + generator_pause_ns(&run->generator, run->history->fault_ns - run_wait(run, 0)));
}

static uint32_t roll(struct run *run, uint32_t sides)
{
    return (uint32_t)draw_below(stream_next(&run->generator.rng), sides);
}

static bool record_send(struct run *run, uint32_t topic)
{
    uint32_t id = ++run->record_count, size = WORKLOAD_SIZE_MIN + roll(run, BODY_MAX_BYTES);
    run->records[id] = (struct sent_record){.transaction = run->transaction_count, .topic = topic, .offset = NO_OFFSET};
    run->transactions[run->transaction_count].count++;
    if (!run_ask(run, (struct stream_operation){.kind = VERB_SEND, .id = id, .subject = topic, .size = size}))
        return false;
    confirm_judge(run, id, run->answer.number);
    return true;
}

/* A marker commits a record in each topic, so that the reader passes all earlier transactions. */
static bool transaction_perform(struct run *run, bool is_marker)
{
    struct transaction *transaction = &run->transactions[++run->transaction_count];
    transaction->first = run->record_count + 1;
    for (uint32_t left = is_marker ? TRANSACTION_TOPICS : 1 + roll(run, SENDS_MAX); left > 0; left--) {
        if (!record_send(run, is_marker ? left : 1 + roll(run, TRANSACTION_TOPICS)))
            return false;
        run_pause(run);
    }
    if (!is_marker && roll(run, 3) == 0)
        return run_ask(run, (struct stream_operation){.kind = VERB_ABORT});
    bool is_done = run_ask(run, (struct stream_operation){.kind = VERB_COMMIT});
    transaction->outcome = is_done ? OUTCOME_COMMITTED : OUTCOME_UNANSWERED;
    return is_done;
}

static void reading_repeat(struct run *run)
{
    uint32_t last = run->transaction_count;
    int64_t until_ns = run_wait(run, 0) + WORKLOAD_PATIENCE_S * NS_PER_S;
    run_ask(run, (struct stream_operation){.kind = VERB_REWIND});
    run->reading++;
    run->judged = 0;
    memset(run->reached, 0, sizeof run->reached);
    while (!run_has_stopped(run) && !reader_has_passed(run, last)) {
        bool commits = transaction_perform(run, true);
        g_autofree char *problem = g_strdup(run->answer.problem);
        reader_follow(run, RETRY_NS);
        if (run_has_stopped(run) || reader_has_passed(run, last) || run_wait(run, 0) < until_ns)
            continue;
        if (commits)
            finding_set(
                run, PROPERTY_DELIVERED, "", "the reader gets each committed record after the last fault",
                g_strdup_printf("it has not passed transaction %u after %d s", run->judged + 1, WORKLOAD_PATIENCE_S));
        else
            finding_set(run, PROPERTY_SERVES, "", "transactions work again after the last fault",
                        g_strdup_printf("\"%s\" after %d s", problem, WORKLOAD_PATIENCE_S));
    }
}

void transactions_run(const struct workload_plan *plan, const struct workload_target *target,
                      struct workload_history *history)
{
    struct run run = {.target = target,
                      .history = history,
                      .transactions = g_new0(struct transaction, WORKLOAD_RECORDS_MAX + 2),
                      .records = g_new0(struct sent_record, WORKLOAD_RECORDS_MAX + 2),
                      .reading = 1};
    generator_init(&run.generator, plan);
    history->streams = TRANSACTION_TOPICS;
    for (uint32_t topic = 1; topic <= TRANSACTION_TOPICS; topic++) {
        run.owners[topic] = g_hash_table_new(g_int64_hash, g_int64_equal);
        history->is_whole[topic] = true;
    }
    while (!run_has_stopped(&run) && run_wait(&run, 0) < plan->duration_ns)
        if (transaction_perform(&run, false))
            run_pause(&run);
        else
            reader_follow(&run, RETRY_NS);
    while (!run_has_stopped(&run) && !history->closes)
        reader_follow(&run, RETRY_NS);
    reading_repeat(&run);
    for (uint32_t topic = 1; topic <= TRANSACTION_TOPICS; topic++)
        g_hash_table_unref(run.owners[topic]);
    g_free(run.transactions);
    g_free(run.records);
    history->is_over = true;
}

char *transaction_record_text(const struct workload_record *record, const char *answer)
{
    const struct stream_operation *operation = &record->operation;
    if (operation->kind == VERB_REWIND)
        return g_strdup("read again from the beginning");
    if (operation->kind != VERB_SEND)
        return g_strdup_printf("%s transaction %u: %s", verb_name(operation->kind), operation->stream, answer);
    g_autofree char *offset = g_strdup_printf("offset %" G_GUINT64_FORMAT, record->number);
    return g_strdup_printf("send record %u to " TRANSACTION_TOPIC " in transaction %u: %s", operation->id,
                           operation->subject, operation->stream, record->answer == ANSWER_DONE ? offset : answer);
}
