/* Lists the problems of one run of `crashq test`, with any broker: the checks that have not held, the gravest first. */
#include <math.h>

#include "real/programs/test_run/internal.h"
#include "real/programs/test_run/test_run.h"

#define AFTER_NO_LOGIN                                                                                                 \
    "Read its output in the trace. It must connect to localhost:5672 or to $AMQP_URL; other hosts, and servers that "  \
    "the command does not start, need --share-network."

void problems_add(GArray *problems, enum outcome_kind outcome, const char *key, const char *text, const char *remedy)
{
    judgement_add(problems, outcome, key, g_strdup(text))->remedy = remedy;
}

void problems_add_too_busy(GArray *problems)
{
    problems_add(problems, OUTCOME_UNTESTED, TEST_RUN_TOO_BUSY,
                 "the program handles too many messages for a run through a failure",
                 "Computation takes no virtual time. Let it pause between messages, or end after some thousand.");
}

static void remarks_take(GArray *problems, const struct program_verdict *verdict, enum outcome_kind outcome)
{
    for (guint i = 0; i < verdict->remarks->len; i++) {
        const struct judgement *remark = &g_array_index(verdict->remarks, struct judgement, i);
        g_autofree char *beginning = g_strndup(remark->text, strcspn(remark->text, G_CSET_DIGITS));
        const char *key = remark->key != NULL ? remark->key : beginning;
        if (remark->outcome == outcome && !g_str_equal(key, "untouched") &&
            !(outcome == OUTCOME_UNTESTED && remark->too_soon && verdict->had_no_time))
            problems_add(problems, outcome, key, remark->text, remark->remedy);
    }
}

GArray *problems_of_verdict(const struct program_verdict *verdict)
{
    GArray *problems = judgements_new();
    if (verdict->connections == 0) {
        g_autofree char *text =
            verdict->end->status != 0
                ? g_strdup_printf("the command ended with status %u, and did not log in", verdict->end->status)
                : g_strdup("the program did not log in");
        problems_add(problems, OUTCOME_UNTESTED, TEST_RUN_NO_LOGIN, text, AFTER_NO_LOGIN);
        return problems;
    }
    remarks_take(problems, verdict, OUTCOME_FAILED);
    remarks_take(problems, verdict, OUTCOME_UNTESTED);
    return problems;
}

const char *problems_outcome(const GArray *problems, const struct program_verdict *verdict, bool has_faults)
{
    if (problems->len > 0)
        return test_run_word(judgements_rank(problems)->outcome);
    if (has_faults && (!verdict->injected || verdict->symptoms[SYMPTOM_UNTOUCHED].count > 0))
        return TEST_RUN_UNTOUCHED;
    if (verdict->skip_reason != NULL || judgements_first(verdict->remarks, OUTCOME_UNTESTED) != NULL)
        return TEST_RUN_ENDED_FIRST;
    return test_run_word(OUTCOME_HELD);
}

struct ranked {
    const struct judgement *problem;
    struct mistake mistake;
    bool is_named, is_accepted;
};

/* The run that `learns` must pass, or no failure is tried. So its problems have no names for program.accept. */
static struct ranked ranked_of(const struct judgement *problem, const struct program_verdict *verdict, bool learns)
{
    const char *const *accepted = (const char *const *)verdict->scenario->program.accepted;
    struct ranked it = {.problem = problem, .mistake = verdict_mistake(verdict, problem->key)};
    g_autofree char *name = g_strjoin(" of ", problem->key, it.mistake.role, NULL);
    it.is_named = !learns && g_regex_match_simple("^[\\w.]+$", problem->key, G_REGEX_RAW, 0);
    it.is_accepted =
        it.is_named && accepted != NULL && (g_strv_contains(accepted, name) || g_strv_contains(accepted, problem->key));
    return it;
}

/* A run that is too busy has ended early, which explains all its other doubts. Only the first doubt of a run is told,
 * so an accepted one must not hide another. */
static gint ranked_compare(gconstpointer one, gconstpointer other)
{
    const struct ranked *a = one, *b = other;
    if (a->problem->outcome != b->problem->outcome)
        return (int)b->problem->outcome - (int)a->problem->outcome;
    if (a->problem->outcome == OUTCOME_UNTESTED && a->is_accepted != b->is_accepted)
        return a->is_accepted - b->is_accepted;
    int busy = g_str_equal(b->problem->key, TEST_RUN_TOO_BUSY) - g_str_equal(a->problem->key, TEST_RUN_TOO_BUSY);
    return busy != 0 ? busy : (int)a->mistake.rank - (int)b->mistake.rank;
}

static void score_json(struct json *json, const struct score *score)
{
    json_open(json, "scorecard", '{');
    json_unsigned(json, "lost", score->lost);
    json_unsigned(json, "duplicated", score->duplicated);
    json_unsigned(json, "unfinished", score->unfinished);
    json_unsigned(json, "before_start", score->before_start);
    json_decimal(json, "longest_delay", score->delay_ns, 9);
    json_decimal(json, "longest_wait", score->wait_ns, 9);
    json_close(json, '}');
    json_decimal(json, "longest_pause", score->pause_ns, 9);
}

void problems_json(struct json *json, const GArray *problems, const struct program_verdict *verdict, bool learns)
{
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(struct ranked));
    for (guint i = 0; i < problems->len; i++) {
        const struct judgement *problem = &g_array_index(problems, struct judgement, i);
        g_array_append_vals(all, (struct ranked[]){ranked_of(problem, verdict, learns)}, 1);
    }
    g_array_sort(all, ranked_compare); /* it is stable */
    json_string(json, "key", g_array_index(all, struct ranked, 0).problem->key);
    json_open(json, "problems", '[');
    for (guint i = 0; i < all->len; i++) {
        const struct ranked *it = &g_array_index(all, struct ranked, i);
        json_open(json, NULL, '{');
        json_string(json, "outcome", test_run_word(it->problem->outcome));
        json_string(json, "key", it->problem->key);
        json_string(json, "text", it->problem->text);
        json_string(json, "remedy", it->problem->remedy);
        json_string(json, "mistake", it->mistake.name);
        g_autofree char *name = g_strjoin(" of ", it->problem->key, it->mistake.role, NULL);
        json_string(json, "role", it->mistake.role);
        json_string(json, "name", it->is_named ? name : NULL);
        json_bool(json, "accepted", it->is_accepted);
        json_unsigned(json, "rank", it->mistake.rank);
        json_bool(json, "follows", i > 0 && it->mistake.follows);
        json_close(json, '}');
    }
    json_close(json, ']');
}

void verdict_numbers_json(struct json *json, const struct program_verdict *verdict)
{
    bool returned = verdict->connection.returns + verdict->consumer.returns > 0;
    json_bool(json, "exited", verdict->end->how == GUEST_EXITED);
    json_decimal(json, "ended", verdict->end->time_ns, 9);
    json_unsigned(json, "connections", verdict->connections);
    json_unsigned(json, "ledger", verdict->ledger.lines);
    json_unsigned(json, "unroutable", verdict->symptoms[SYMPTOM_UNROUTABLE].count);
    json_unsigned(json, "permitted", verdict->symptoms[SYMPTOM_PERMITTED].count);
    json_unsigned(json, "discarded", verdict->symptoms[SYMPTOM_DISCARDED].count);
    json_unsigned(json, "wanted", verdict->ledger.wanted);
    json_unsigned(json, "done", verdict->ledger.done);
    json_unsigned(json, "twice", verdict->symptoms[SYMPTOM_TWICE].count);
    json_number(json, "back",
                returned ? (double)MAX(verdict->connection.longest_ns, verdict->consumer.longest_ns) / 1e9 : NAN);
    bool sigkill = false;
    for (uint32_t process = 1; process <= verdict->process_table->len; process++)
        sigkill |= process_outlasted_sigterm(verdict, process);
    json_bool(json, "sigkill", sigkill);
    json_unsigned(json, "workers", verdict->workers);
    json_unsigned(json, "senders", verdict->senders);
    if (verdict->score.is_known)
        score_json(json, &verdict->score);
    if (verdict->shape != NULL)
        return;
    json_unsigned(json, "lost", verdict->symptoms[SYMPTOM_BROKER].count);
    json_string(json, "skip_reason", verdict->skip_reason);
    json_bool(json, "blame_open", verdict->symptoms[SYMPTOM_BROKER].count > 0);
}
