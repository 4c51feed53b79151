/* The workload of transactions on a mock: a correct broker passes although requests and answers are lost, and each
 * planted mistake breaks its rule. */
#include "tests/sim/scenario/loaded.h"

#include "models/base/draw.h"
#include "models/base/units.h"
#include "real/brokers/workload/workload.h"

enum { SEEDS = 20, LOSS_ONE_IN = 12 };

#define DURATION_NS (10 * NS_PER_S)

enum mistake {
    CORRECT,
    SHOWS_ABORTED,
    SHOWS_OPEN,
    COMMITS_ABANDONED, /* for a new producer */
    ABORTS_COMMITTED,
    COMMITS_HALF,
    COMMITS_HALF_WITHOUT_ANSWER,
    CONFIRMS_OFFSET_TWICE,
    /* These begin with the second reading. */
    FORGETS_TRANSACTION,
    FORGETS_UNANSWERED,
    SHIFTS_OFFSETS,
    SWAPS_RECORDS,
    DAMAGES_BODY,
    MIXES_TOPICS,
    HANGS,
    REFUSES,
};

enum state { OPEN, COMMITTED, ABORTED };

struct entry {
    uint32_t id, transaction;
    enum state state;
    bool is_unanswered; /* its commit */
};

struct mock {
    enum mistake mistake;
    struct workload_history *history;
    struct stream rng;
    int64_t now_ns, closes_ns;
    GArray *logs[TRANSACTION_TOPICS]; /* struct entry, by offset */
    guint positions[TRANSACTION_TOPICS], settled[TRANSACTION_TOPICS];
    bool is_rewound, is_abandoned;
    uint32_t unanswered[2]; /* commits that have not happened, and that have */
};

static bool one_in(struct mock *mock, uint32_t sides)
{
    return draw_below(stream_next(&mock->rng), sides) == 0;
}

static struct entry *entry_at(const struct mock *mock, uint32_t topic, guint offset)
{
    return offset < mock->logs[topic]->len ? &g_array_index(mock->logs[topic], struct entry, offset) : NULL;
}

static void mock_end(struct mock *mock, enum state state, bool is_unanswered)
{
    bool tears = mock->mistake == (is_unanswered ? COMMITS_HALF_WITHOUT_ANSWER : COMMITS_HALF);
    uint32_t count = 0;
    for (uint32_t topic = 0; topic < TRANSACTION_TOPICS; topic++)
        for (struct entry *entry; (entry = entry_at(mock, topic, mock->settled[topic])); mock->settled[topic]++) {
            entry->state = tears && count++ > 0 ? ABORTED : state;
            entry->is_unanswered = is_unanswered;
        }
}

static void mock_send(struct mock *mock, const struct stream_operation *send, struct workload_answer *answer)
{
    GArray *log = mock->logs[send->subject - 1];
    if (mock->is_abandoned)
        mock_end(mock, mock->mistake == COMMITS_ABANDONED ? COMMITTED : ABORTED, false);
    mock->is_abandoned = false;
    answer->number = log->len - (mock->mistake == CONFIRMS_OFFSET_TWICE && log->len == 5);
    g_array_append_vals(log, &(struct entry){.id = send->id, .transaction = send->stream}, 1);
}

static bool mock_shows(const struct mock *mock, const struct entry *entry)
{
    if (mock->is_rewound && mock->mistake == FORGETS_TRANSACTION && entry->transaction % 5 == 0)
        return false;
    if (mock->is_rewound && mock->mistake == FORGETS_UNANSWERED && entry->is_unanswered)
        return false;
    return entry->state != ABORTED || mock->mistake == SHOWS_ABORTED;
}

/* A topic often falls behind the other one, and sometimes repeats its records. */
static void mock_poll(struct mock *mock, struct workload_answer *answer)
{
    enum mistake late = mock->is_rewound ? mock->mistake : CORRECT;
    uint32_t topic = one_in(mock, 2);
    guint *position = &mock->positions[topic];
    *position -= one_in(mock, 50) ? MIN(*position, 3U) : 0;
    for (struct entry *entry; answer->count == 0 && (entry = entry_at(mock, topic, *position)); ++*position) {
        if ((entry->state == OPEN && mock->mistake != SHOWS_OPEN) || (late == HANGS && topic == 1))
            return;
        answer->count = mock_shows(mock, entry);
        answer->number = 1 + (late == MIXES_TOPICS ? 1 - topic : topic);
        answer->messages[0].id = late == DAMAGES_BODY ? WORKLOAD_DAMAGED : entry->id;
        answer->messages[0].sequence = late == SHIFTS_OFFSETS  ? *position + 100000
                                       : late == SWAPS_RECORDS ? *position ^ 1
                                                               : *position;
    }
}

static void mock_ask(void *context, const struct stream_operation *operation, struct workload_answer *answer)
{
    struct mock *mock = context;
    bool is_of_reader = operation->kind == VERB_POLL || operation->kind == VERB_REWIND;
    bool is_refused = mock->mistake == REFUSES && mock->is_rewound;
    bool is_lost = !is_of_reader && (is_refused || (mock->mistake != HANGS && one_in(mock, LOSS_ONE_IN)));
    bool happens = !is_lost || (!is_refused && one_in(mock, 2));
    answer->kind = is_lost ? ANSWER_UNKNOWN : ANSWER_DONE;
    mock->unanswered[happens] += is_lost && operation->kind == VERB_COMMIT;
    if (operation->kind == VERB_POLL) {
        mock_poll(mock, answer);
    } else if (operation->kind == VERB_REWIND) {
        mock->is_rewound = true;
        memset(mock->positions, 0, sizeof mock->positions);
    } else if (happens && operation->kind == VERB_SEND) {
        mock_send(mock, operation, answer);
    } else if (happens) {
        bool commits = operation->kind == VERB_COMMIT && !(mock->mistake == ABORTS_COMMITTED && one_in(mock, 10));
        mock_end(mock, commits ? COMMITTED : ABORTED, is_lost);
    }
    mock->is_abandoned |= is_lost;
}

static int64_t mock_wait(void *context, int64_t length_ns)
{
    struct mock *mock = context;
    mock->now_ns += length_ns;
    mock->history->closes = mock->now_ns >= mock->closes_ns;
    return mock->now_ns;
}

/* The caller frees the history. */
static struct workload_history *mock_run(struct mock *mock, uint64_t seed, int64_t duration_ns)
{
    struct workload_plan plan = {
        .kind = WORKLOAD_TRANSACTIONS, .seed = seed, .duration_ns = duration_ns, .replicas = 1};
    mock->history = g_new0(struct workload_history, 1);
    mock->history->fault_ns = NS_NEVER;
    mock->closes_ns = duration_ns + NS_PER_S;
    stream_seed(&mock->rng, seed, DRAW_FAULT, 0);
    for (uint32_t topic = 0; topic < TRANSACTION_TOPICS; topic++)
        mock->logs[topic] = g_array_new(FALSE, FALSE, sizeof(struct entry));
    transactions_run(&plan, &(struct workload_target){mock, mock_ask, mock_wait}, mock->history);
    for (uint32_t topic = 0; topic < TRANSACTION_TOPICS; topic++)
        g_array_unref(mock->logs[topic]);
    assert_true(mock->history->is_over);
    return mock->history;
}

static void a_correct_broker_passes_although_requests_and_answers_are_lost(G_GNUC_UNUSED void **state)
{
    uint32_t unanswered[2] = {0};
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct mock mock = {0};
        g_autofree struct workload_history *history = mock_run(&mock, seed, DURATION_NS);
        assert_string_equal(history->finding.seen, "");
        assert_string_equal(history->inconclusive, "");
        assert_true(mock.is_rewound);
        unanswered[0] += mock.unanswered[0];
        unanswered[1] += mock.unanswered[1];
    }
    assert_true(unanswered[0] > 100 && unanswered[1] > 100);
}

static void each_planted_mistake_breaks_its_rule(G_GNUC_UNUSED void **state)
{
    static const struct {
        enum mistake mistake;
        enum property property;
        const char *expected;
    } cases[] = {
        {SHOWS_ABORTED, PROPERTY_NO_PHANTOM, "only committed records"},
        {SHOWS_OPEN, PROPERTY_NO_PHANTOM, "only committed records"},
        {COMMITS_ABANDONED, PROPERTY_NO_PHANTOM, "only committed records"},
        {ABORTS_COMMITTED, PROPERTY_DURABILITY, "keeps its records"},
        {FORGETS_TRANSACTION, PROPERTY_DURABILITY, "keeps its records"},
        {FORGETS_UNANSWERED, PROPERTY_DURABILITY, "keeps its records"},
        {COMMITS_HALF, PROPERTY_STATE_MACHINE, "as a whole"},
        {COMMITS_HALF_WITHOUT_ANSWER, PROPERTY_STATE_MACHINE, "as a whole"},
        {CONFIRMS_OFFSET_TWICE, PROPERTY_STATE_MACHINE, "an offset keeps its record"},
        {SWAPS_RECORDS, PROPERTY_STATE_MACHINE, "an offset keeps its record"},
        {SHIFTS_OFFSETS, PROPERTY_STATE_MACHINE, "a record keeps its offset"},
        {DAMAGES_BODY, PROPERTY_NO_PHANTOM, "sent to it"},
        {MIXES_TOPICS, PROPERTY_NO_PHANTOM, "sent to it"},
        {HANGS, PROPERTY_DELIVERED, "the reader gets"},
        {REFUSES, PROPERTY_SERVES, "work again"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        uint32_t found = 0;
        for (uint64_t seed = 1; seed <= SEEDS; seed++) {
            g_autofree struct workload_history *history =
                mock_run(&(struct mock){.mistake = cases[i].mistake}, seed, DURATION_NS);
            found += history->finding.property == cases[i].property &&
                     strstr(history->finding.expected, cases[i].expected) != NULL;
        }
        if (found < SEEDS / 2)
            fail_msg("only %u seeds find the mistake %d", found, cases[i].mistake);
    }
}

static void a_full_history_gives_no_verdict(G_GNUC_UNUSED void **state)
{
    g_autofree struct workload_history *history = mock_run(&(struct mock){0}, 1, 36000 * NS_PER_S);
    assert_int_equal(history->count, WORKLOAD_RECORDS_MAX);
    assert_non_null(strstr(history->inconclusive, "its history is full"));
    assert_string_equal(history->finding.seen, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_correct_broker_passes_although_requests_and_answers_are_lost),
        cmocka_unit_test(each_planted_mistake_breaks_its_rule),
        cmocka_unit_test(a_full_history_gives_no_verdict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
