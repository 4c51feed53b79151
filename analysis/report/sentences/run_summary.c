/* Writes the sentences above the scorecard of a run or a replay: what happened, why, and what to change.
 *
 * Each kind of harm is a topic. The one that failed an expectation comes first, and otherwise the worst. A second topic
 * follows if there is room. An overload precedes them, unless the first is a loss. All other facts are in the scorecard
 * or in the details. */
#include "analysis/report/sentences/run_summary.h"

#include <math.h>

#include "analysis/report/report.h"
#include "analysis/report/scorecard_table.h"
#include "analysis/report/sentences/dependency_words.h"
#include "analysis/report/sentences/fix_sentence.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/report/sentences/site_words.h"
#include "analysis/report/sentences/summary_reasons.h"
#include "analysis/result/scorecard/job_times.h"
#include "analysis/text/measure_traits.h"

#define NO_ROW SCORE_ROWS

static const struct topic {
    enum score_id row;
    const char *harm;         /* the key of harm_kinds that has its severity, and without a row its amount */
    const char *noun, *words; /* of a count: "3 NOUNs were WORDS"; of a time: "NOUN WORDS 3 s" */
    trait_set traits;         /* a failed measure with all of them makes it the first topic; none: only its own */
    const char *proofs[6];    /* its kinds in the proof of causes */
} topics[TOPICS] = {
    {SCORE_LOST, "lost", "message", "lost", TRAIT_NEVER_PROCESSED,
     .proofs = {"loss", "lost_after_delivery", "undelivered", "expired", "discarded"}},
    {NO_ROW, "dead_letters_lost", "dead letter", "lost", NO_TRAITS, {"dead_letters_lost"}},
    {NO_ROW, "erased", "processed message", "erased from a log", NO_TRAITS, {"erased"}},
    {SCORE_UNFINISHED, "unfinished", "message", "unfinished at the end", TRAIT_UNFINISHED,
     .proofs = {"unfinished", "in_progress", "kept", "kept_unconfirmed"}},
    {SCORE_FORGOTTEN, "unfinished", "confirmed message", "forgotten by the broker", NO_TRAITS, {"forgotten"}},
    {NO_ROW, "stuck", "message", "stuck at a consumer", TRAIT_STUCK, {"stuck"}},
    {SCORE_FAILED, "rejected", "message", "rejected or never confirmed", TRAIT_FAILED_REQUESTS,
     .proofs = {"rejected", "unanswered"}},
    {SCORE_DUPLICATED, "duplicated", "duplicate", "processed", TRAIT_DUPLICATES, {"duplicated"}},
    {SCORE_DROPPED, "discarded", "message", "rejected for good by a consumer", TRAIT_DROPPED, {"discarded"}},
    {SCORE_PUBLISH_OUTAGE, "publish_outage", "publishing", "had an outage of", TRAIT_PUBLISHING, .proofs = {"publish"}},
    {SCORE_DELIVERY_OUTAGE, "delivery_outage", "delivery", "had an outage of", TRAIT_DELIVERY, .proofs = {"delivery"}},
    {NO_ROW, "publish_delay", "a publish", "waited for", TRAIT_PUBLISHING | TRAIT_DELAY, {NULL}},
    {NO_ROW, "delivery_delay", "a delivery", "was late by", TRAIT_DELIVERY | TRAIT_DELAY, .proofs = {NULL}},
    {NO_ROW, "downtime", "a queue", "had unnoticed downtime of", NO_TRAITS, {NULL}},
};

/* Takes the text, which can be NULL, and gives it a capital and a full stop. */
static void sentence_take(struct answer *answer, char *text)
{
    if (text != NULL && answer->room > 0) {
        answer->room--;
        struct page_block *block = report_add(answer->report, BLOCK_ANSWER, "%c%s%s", g_ascii_toupper(*text), text + 1,
                                              g_str_has_suffix(text, ".") ? "" : ".");
        block->severity = answer->severity;
        block->leads = true;
    }
    g_free(text);
}

/* ---- choosing ---- */

static const char *topic_path(enum topic_id id)
{
    return topics[id].row != NO_ROW ? score_rows[topics[id].row].path : harm_kind_named(topics[id].harm)->path;
}

static struct json_object *topic_harm(const struct answer *answer, enum topic_id id)
{
    return field(field(entry_summary(answer->result), "harm"), topics[id].harm);
}

static struct score topic_score(const struct answer *answer, enum topic_id id)
{
    if (topics[id].row != NO_ROW)
        return answer->card.scores[topics[id].row];
    struct interval value = field_interval(topic_harm(answer, id), "");
    return (struct score){value, fmax(0, field_number(topic_harm(answer, id), "hits")),
                          answer->card.runs > 1 ? summary_over(answer->result, topic_path(id)).most : value.centre};
}

static bool topic_covers(enum topic_id id, const char *path)
{
    return topics[id].traits != NO_TRAITS ? measure_has(path, topics[id].traits) : measure_is(path, topic_path(id));
}

static bool topic_has_failed(const struct answer *answer, enum topic_id id)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(answer->result, "expectations", i)) != NULL; i++)
        if (expectation_outcome(item) == OUTCOME_FAILED && topic_covers(id, field_text(item, "measure")))
            return true;
    return false;
}

/* Whether delivery only ran late, and by the user's own deadline did not. */
static bool lateness_is_harmless(const struct answer *answer)
{
    return score_is_replaced(&answer->card, SCORE_DELIVERY_OUTAGE) && answer->card.scores[SCORE_ON_TIME].worst == 1 &&
           answer->card.scores[SCORE_DELIVERY_STOP].hits == 0;
}

enum rank { RANK_NONE, RANK_FEW_MESSAGES, RANK_TIME, RANK_MESSAGES, RANK_LONG_TIME, RANK_FAILED };

/* After a harm to messages, a long outage says more than another count. */
static enum rank topic_rank(const struct answer *answer, enum topic_id id, enum topic_id told)
{
    const struct score *score = &answer->scores[id];
    if (!(score->hits > 0))
        return RANK_NONE;
    if (topic_has_failed(answer, id))
        return RANK_FAILED;
    if ((answer->told >> id & 1) != 0)
        return RANK_NONE;
    if ((id == STUCK || id == DELIVERY || id == LATE_DELIVERIES) && harm_was_ordered(answer->result, topics[id].proofs))
        return RANK_NONE;
    if (id == DELIVERY && lateness_is_harmless(answer))
        return RANK_NONE;
    bool is_long = score->value.centre > field_number(answer->result, "time.load") / 10;
    if (id >= PUBLISHING)
        return told < PUBLISHING && is_long ? RANK_LONG_TIME : RANK_TIME;
    bool few = id >= UNFINISHED && topics[id].row != NO_ROW &&
               score->value.centre < answer->card.scores[SCORE_MESSAGES].value.centre / 100;
    return few ? RANK_FEW_MESSAGES : RANK_MESSAGES;
}

/* Whether the summary can omit the topic `id`, because it mostly repeats the reported topic `told` or is much shorter.
 * For example, a publishing outage also stops delivery. */
static bool topic_is_covered(const struct answer *answer, enum topic_id id, enum topic_id told)
{
    double amount = answer->scores[id].value.centre, other = answer->scores[told].value.centre;
    if (id >= PUBLISHING && told >= PUBLISHING)
        return id == told || amount < other * (told == PUBLISHING || id == DOWNTIME ? 2 : 0.1);
    if (told == STUCK && (id == LATE_DELIVERIES || id == DELIVERY))
        return !(amount > 2 * summary_over(answer->result, "system.stuck_max").most);
    return id == told || (told == LOST && id == LETTERS_LOST && amount <= other);
}

/* TOPICS stands for none. A time displaces an earlier one only if it is twice as long. */
static enum topic_id topic_after(const struct answer *answer, enum topic_id told)
{
    enum topic_id best = TOPICS;
    enum rank best_rank = RANK_NONE;
    for (enum topic_id id = 0; id < TOPICS; id++) {
        enum rank rank = topic_rank(answer, id, told);
        if (rank == RANK_NONE || rank < best_rank || (told != TOPICS && topic_is_covered(answer, id, told)))
            continue;
        if (rank > best_rank ||
            (best >= PUBLISHING && answer->scores[id].value.centre > 2 * answer->scores[best].value.centre)) {
            best = id;
            best_rank = rank;
        }
    }
    return best;
}

/* ---- what happened ---- */

static void count_append(GString *text, const struct answer *answer, enum topic_id id)
{
    const struct score *score = &answer->scores[id];
    bool varies = round(score->value.centre * answer->card.runs) < score->worst * score->hits;
    bool gave_up = id == DROPPED && field(answer->result, "summary.settings.attempts_fail") != NULL;
    g_string_append_printf(text, "%s%.0f %s%s %s", varies ? "up to " : "", score->worst, topics[id].noun,
                           score->worst == 1 ? " was" : "s were",
                           gave_up ? "dropped after the last attempt had failed" : topics[id].words);
}

static const struct score *stop_score(const struct answer *answer, enum topic_id id)
{
    return &answer->card.scores[id == DELIVERY ? SCORE_DELIVERY_STOP : SCORE_PUBLISH_STOP];
}

/* The phases of a failover add up to the whole outage, so the stop must round to it. */
static bool outage_is_one_stop(const struct answer *answer, enum topic_id id)
{
    const struct score *stop = stop_score(answer, id), *outage = &answer->scores[id];
    double share = id == PUBLISHING && field(entry_summary(answer->result), "reasons.failover") != NULL ? 0.99 : 0.9;
    return stop->hits == outage->hits && stop->value.centre > share * outage->value.centre &&
           (stop->value.range.censored != 0) == (outage->value.range.censored != 0);
}

/* Whether other producers, queues or partitions went on during the stop. */
static bool stop_is_partial(const struct answer *answer, enum topic_id id, double stop)
{
    const char *path = id == DELIVERY ? "availability.delivery.max_gap" : "availability.publish.max_gap";
    struct over_runs gap = summary_over(answer->result, path);
    return gap.hits > 0 && gap.range.censored == 0 && gap.most < stop / 2 && !lies_behind_delivery(answer, id);
}

/* A message that is lost or rejected is not merely late. */
static bool outage_is_lateness(const struct answer *answer, enum topic_id id)
{
    double late = answer->card.scores[id == DELIVERY ? SCORE_DELIVERY_LATE : SCORE_PUBLISH_LATE].value.centre;
    bool kept_moving = stop_score(answer, id)->value.centre == 0 || late > 0.9 * answer->scores[id].value.centre;
    return kept_moving && answer->scores[LOST].hits + answer->scores[FAILED].hits == 0;
}

/* Whether the only fault of a single run stopped delivery once, and the rest of the outage went into clearing the
 * backlog. Saying so takes two sentences. */
static bool outage_is_stop_and_backlog(const struct answer *answer, enum topic_id id)
{
    struct json_object *result = answer->result;
    if (id != DELIVERY || answer->room < 2 || answer->card.runs > 1 || !score_ran_late(&answer->card, topics[id].row))
        return false;
    g_autoptr(GPtrArray) queues = field_keys(result, "queues");
    struct json_object *stop = field_item(result, "outage.delivery.stops", 0);
    double cleared = field_number(field_item(result, "outage.delivery.periods", 0), "end") - field_number(stop, "end");
    double late = answer->card.scores[SCORE_DELIVERY_LATE].worst;
    bool all_waited_in_queue = answer->scores[LOST].hits + answer->scores[PUBLISHING].hits == 0;
    return queues->len == 1 && field_count(result, "outage.delivery.stops") == 1 && fabs(cleared - late) < late / 20 &&
           all_waited_in_queue && answer->scores[id].value.range.censored == 0 &&
           field_number(result, "summary.first_run.fault_count") == 1 &&
           !harm_remains_in_rerun(result, topics[id].proofs);
}

static char *backlog_words(const struct answer *answer)
{
    g_autofree char *late = score_words(&answer->card, SCORE_DELIVERY_LATE);
    double backlog = answer->card.scores[SCORE_BACKLOG].worst;
    return backlog > 1 ? g_strdup_printf("the backlog of %.0f messages took another %s to clear", backlog, late)
                       : g_strdup_printf("the backlog took another %s to clear", late);
}

/* The mean if each run had the harm, and otherwise the longest. */
static void time_append(GString *text, const struct answer *answer, enum topic_id id)
{
    bool is_outage = topics[id].row != NO_ROW, in_parts = outage_is_stop_and_backlog(answer, id);
    double count = field_number(answer->result, id == DELIVERY ? "outage.delivery.count" : "outage.publish.count");
    bool several = is_outage && !in_parts && answer->card.runs == 1 && count > 1 && !lies_behind_delivery(answer, id);
    bool stopped = in_parts || (is_outage && !several && outage_is_one_stop(answer, id));
    if (!stopped && id == DELIVERY && score_is_replaced(&answer->card, SCORE_DELIVERY_OUTAGE)) {
        g_string_append(text, "delivery fell behind"); /* the table has no such time */
        return;
    }
    const struct score *score = stopped ? stop_score(answer, id) : &answer->scores[id];
    struct scorecard alone = {
        .runs = answer->card.runs, .scores[SCORE_PUBLISH_OUTAGE] = *score, .entry = answer->result};
    alone.scores[SCORE_PUBLISH_OUTAGE].value.low = NAN; /* two digits, like the parts of a failover */
    g_autofree char *mean = score_words(&alone, SCORE_PUBLISH_OUTAGE);
    g_autofree char *longest = entry_amount_words(answer->result, MEASURE_SECONDS, score->worst);
    if (several)
        g_string_append_printf(text, "the %s of %.0f %s outages lasted", count == 2 ? "longer" : "longest", count,
                               topics[id].noun);
    else if (stopped)
        g_string_append_printf(text, "%s%s stopped for", topics[id].noun,
                               stop_is_partial(answer, id, score->worst) ? " of some messages" : "");
    else if (is_outage && outage_is_lateness(answer, id))
        g_string_append_printf(text, "%s ran late for", topics[id].noun);
    else
        g_string_append_printf(text, "%s %s", topics[id].noun, topics[id].words);
    if (score->hits < answer->card.runs)
        g_string_append_printf(text, " up to %s%s", longest, score->value.range.censored != 0 ? " or more" : "");
    else
        g_string_append_printf(text, " %s%s", mean, answer->card.runs > 1 ? " on average" : "");
}

/* Names the queue if it is the only one of several that has the harm. Its dead letters can suffer elsewhere. */
static void queue_append(GString *text, struct json_object *result, const char *path)
{
    g_autoptr(GPtrArray) names = field_keys(result, "queues"), harmed = g_ptr_array_new();
    for (guint i = 0; i < names->len; i++)
        if (summary_of_queue(result, names->pdata[i], path).hits > 0)
            g_ptr_array_add(harmed, names->pdata[i]);
    if (names->len > 1 && harmed->len == 1 &&
        summary_of_queue(result, harmed->pdata[0], "messages.dead_lettered").hits == 0 &&
        summary_of_queue(result, harmed->pdata[0], path).sum == summary_over(result, path).sum)
        g_string_append_printf(text, " in queue %s", (const char *)harmed->pdata[0]);
}

static char *event_words(struct answer *answer, enum topic_id id)
{
    GString *text = g_string_new(NULL);
    double hits = answer->scores[id].hits, runs = answer->card.runs;
    if (runs > 1 && (id < PUBLISHING || hits < runs))
        g_string_printf(text, "in %.0f of %.0f runs, ", hits, runs);
    (id < PUBLISHING ? count_append : time_append)(text, answer, id);
    queue_append(text, answer->result,
                 id == DELIVERY ? score_path(&answer->card, 1, SCORE_DELIVERY_OUTAGE) : topic_path(id));
    double whole = runs > 1 ? field_number(answer->result, topic_path(id)) : answer->scores[id].worst;
    if (comes_with_requeues(answer, id) || lies_behind_delivery(answer, id))
        return g_string_free(text, FALSE);
    char *cause = cause_clause(answer->result, topics[id].proofs, whole);
    if (g_strcmp0(cause, answer->cause) != 0)
        g_string_append(text, cause);
    g_free(answer->cause);
    answer->cause = cause;
    return g_string_free(text, FALSE);
}

/* ---- the sentences ---- */

static void topic_report(struct answer *answer, enum topic_id id)
{
    if (id == TOPICS)
        return;
    answer->severity = harm_kind_named(topics[id].harm)->severity;
    char *backlog = outage_is_stop_and_backlog(answer, id) ? backlog_words(answer) : NULL;
    sentence_take(answer, event_words(answer, id));
    sentence_take(answer, backlog);
    sentence_take(answer, summary_reason_words(answer, id));
    if (!answer->has_fix)
        sentence_take(answer,
                      id == LOST ? summary_remedy_words(answer->result) : summary_timeout_words(answer->result, id));
    g_autofree char *event = id == LOST ? loss_event_words(answer->result) : NULL;
    if (event != NULL && answer->has_fix && answer->room == 0) /* the fix has taken its place */
        report_add(answer->report, BLOCK_ANSWER, "%c%s.", g_ascii_toupper(*event), event + 1)->detail = true;
    else
        sentence_take(answer, g_steal_pointer(&event));
}

/* ---- late jobs ---- */

static const struct fate {
    const char *key, *words; /* "3 jobs were WORDS" */
    enum topic_id topic;
} fates[] = {{"slow", "late", DELIVERY},
             {"lost", "lost", LOST},
             {"dropped", "given up by the workers", DROPPED},
             {"unpublished", "failed publishes", FAILED},
             {"unfinished", "unfinished at the end", UNFINISHED},
             {"unserved", "routed to no consumer", UNFINISHED}};

/* The group that the proof has chosen. NULL: there is none, or another harm to messages has failed an expectation. */
static struct json_object *late_group(const struct answer *answer, enum topic_id first)
{
    struct json_object *late = field_item(answer->result, "summary.proof.harms", 0);
    return field_is(late, "of", "late") && !(first < PUBLISHING && topic_has_failed(answer, first)) ? late : NULL;
}

static const struct fate *fate_of(struct json_object *late)
{
    for (const struct fate *fate = fates; fate < fates + G_N_ELEMENTS(fates); fate++)
        if (field_is(late, "fate", fate->key))
            return fate;
    return fates;
}

static char *late_words(struct answer *answer, struct json_object *late)
{
    static const char *const proofs[] = {"late", NULL};
    double amount = field_number(late, "amount"), all = field_number(late, "late");
    bool is_slow = fate_of(late) == fates;
    GString *text = g_string_new(NULL);
    if (answer->card.runs > 1)
        g_string_printf(text, "in seed %s, ", field_text(answer->result, "summary.proof.seed"));
    g_string_append_printf(text, amount < all ? "%.0f of the %.0f late job" : "%.0f job", amount, all);
    g_string_append(text, plural_ending(all));
    if (field(late, "producer") != NULL)
        g_string_append_printf(text, " of producer %s", field_text(late, "producer"));
    g_string_append_printf(text, " %s %s", amount == 1 ? "was" : "were",
                           is_slow && amount < all ? "slow" : fate_of(late)->words);
    answer->cause = cause_clause(answer->result, proofs, amount);
    g_autofree char *again =
        g_strdup_printf("; in seed %s, this happened", field_text(answer->result, "summary.proof.seed"));
    bool repeats_seed = g_str_has_prefix(answer->cause, again);
    g_string_append(text, answer->cause + (repeats_seed ? strlen(again) : 0));
    return g_string_free(text, FALSE);
}

/* Reports the group, and why it had that fate. Returns the topic that this has covered, or TOPICS. */
static enum topic_id late_report(struct answer *answer, struct json_object *late)
{
    bool after_failover = fate_of(late) == fates && field(answer->result, "summary.reasons.failover") != NULL &&
                          answer->scores[PUBLISHING].worst > answer->card.scores[SCORE_DEADLINE].value.centre;
    enum topic_id id = after_failover || field_is(late, "state", "publishing") ? PUBLISHING : fate_of(late)->topic;
    answer->severity = harm_kind_named(topics[id].harm)->severity;
    sentence_take(answer, late_words(answer, late));
    bool is_of_queue = path_matches(field_text(late, "measure"), "queues.**") && id == DELIVERY; /* times follow */
    g_autofree char *work = rounded_words(MEASURE_SECONDS, field_number(late, "long_job.work"));
    if (field(late, "long_job") != NULL)
        sentence_take(answer, g_strdup_printf("they waited while a job of producer %s held a worker for %s",
                                              field_text(late, "long_job.producer"), work));
    else if (id == DELIVERY && answer->scores[UNFINISHED].hits > 0 && comes_with_requeues(answer, UNFINISHED))
        sentence_take(answer, summary_reason_words(answer, UNFINISHED));
    else if (answer->scores[id].hits > 0 && !is_of_queue && !(id == DROPPED && field_is(late, "finding", "no-fault")))
        sentence_take(answer, summary_reason_words(answer, id));
    if (id == FAILED && answer->room > 0)
        sentence_take(answer, publishing_reason_words(answer->result));
    return id;
}

/* The storm explains the late and the unfinished messages, so only the worst other count follows it. */
static void storm_report(struct answer *answer)
{
    answer->severity = harm_kind_named(topics[UNFINISHED].harm)->severity;
    sentence_take(answer, storm_words(answer->result));
    sentence_take(answer, storm_reason_words(answer->result));
    enum topic_id id = answer->scores[LOST].hits > 0 ? LOST : answer->scores[DROPPED].hits > 0 ? DROPPED : UNFINISHED;
    answer->severity = harm_kind_named(topics[id].harm)->severity;
    if (answer->scores[id].hits > 0)
        sentence_take(answer, event_words(answer, id));
}

/* Takes the text, which can be NULL. */
static void overload_report(struct answer *answer, char *text)
{
    answer->severity = harm_kind_named(topics[UNFINISHED].harm)->severity;
    sentence_take(answer, text);
}

/* Jobs are optional: a real program has none. */
static double slowest_s(struct json_object *result)
{
    struct over_runs until_success = summary_over(result, score_rows[SCORE_SLOWEST].path);
    return until_success.measured > 0 ? until_success.most : summary_over(result, "latency.completion.max").most;
}

/* The first failed `on-time` whose measure matches this pattern. NULL: there is none. */
static struct json_object *failed_on_time(struct json_object *result, const char *pattern)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, "expectations", i)) != NULL; i++)
        if (expectation_outcome(item) == OUTCOME_FAILED && measure_is_on_time(field_text(item, "measure")) &&
            path_matches(field_text(item, "measure"), pattern))
            return item;
    return NULL;
}

static bool was_late(struct json_object *result)
{
    struct over_runs deadline = summary_over(result, score_rows[SCORE_DEADLINE].path);
    return slowest_s(result) >
           (deadline.measured > 0 ? deadline.least : field_number(result, "summary.settings.deadline"));
}

static double result_mean(void *result, const char *path)
{
    struct over_runs over = summary_over(result, path);
    return over_runs_mean(&over);
}

char *time_spent_sentence(struct json_object *result)
{
    struct job_times times = job_times_read(result_mean, result);
    return job_times_sentence(&times);
}

static char *branch_words(struct json_object *expectation)
{
    const char *queue = field_text_or_null(expectation, "slowest_branch");
    return queue != NULL ? g_strdup_printf("the first late job waited for its slowest branch, queue %s", queue) : NULL;
}

static char *harmless_words(const struct answer *answer)
{
    if (answer->card.scores[SCORE_MESSAGES].value.centre == 0)
        return g_strdup("no message was published");
    if (isnan(answer->scores[LOST].value.centre))
        return g_strdup("losses were not measured");
    double held = summary_over(answer->result, "outage.consumer_wait").most;
    g_autofree char *wait = entry_amount_words(answer->result, MEASURE_SECONDS, held);
    if (held > 0 && result_outcome(answer->result) == OUTCOME_FAILED)
        return g_strdup_printf("messages waited for up to %s at a consumer that a fault had frozen or slowed", wait);
    g_autofree char *time = entry_amount_words(answer->result, MEASURE_SECONDS, slowest_s(answer->result));
    return was_late(answer->result)
               ? g_strdup_printf("no message was lost, but the slowest took %s from end to end", time)
               : g_strdup("no message was lost");
}

/* `max-outage` also limits how long single messages wait while others move. The row of outages leaves that out. */
static void single_wait_append(struct page_table *table, struct json_object *result)
{
    struct json_object *item;
    double wait_s = 0;
    for (guint i = 0; (item = field_item(result, "expectations", i)) != NULL; i++) {
        const char *path = field_text(item, "measure");
        if (expectation_outcome(item) == OUTCOME_FAILED && measure_has(path, TRAIT_SINGLE_WAIT))
            wait_s = fmax(wait_s, summary_over(result, path).most);
    }
    g_autofree char *wait = entry_amount_words(result, MEASURE_SECONDS, wait_s);
    guint at;
    if (wait_s > 0 && g_ptr_array_find_with_equal_func(table->cells, "longest outage", g_str_equal, &at)) {
        g_autofree char *outage = table->cells->pdata[at + 1];
        table->cells->pdata[at + 1] = g_strdup_printf("%s, but single messages waited for %s", outage, wait);
    }
}

/* A promotion comes first, with sentences of its own. Topics that fail an expectation still follow with their cause. */
static void promotion_report(struct answer *answer)
{
    char *takeover = takeover_words(answer);
    if (takeover == NULL)
        return;
    guint room = answer->room;
    answer->room = 3;
    answer->told = 1 << ERASED | 1 << FORGOTTEN | 1 << DUPLICATED | 1 << PUBLISHING | 1 << DELIVERY |
                   1 << LATE_CONFIRMS | 1 << LATE_DELIVERIES;
    answer->severity = harm_kind_named(topics[PUBLISHING].harm)->severity;
    sentence_take(answer, takeover);
    sentence_take(answer, unmirrored_words(answer));
    if (!topic_has_failed(answer, DUPLICATED))
        sentence_take(answer, repeated_words(answer));
    answer->room = room;
}

void run_answers_add(const struct subject *subject, guint room)
{
    struct json_object *result = subject->result;
    struct answer answer = {.report = subject->report, .result = result, .card = scorecard_read(result), .room = room};
    for (enum topic_id id = 0; id < TOPICS; id++)
        answer.scores[id] = topic_score(&answer, id);
    promotion_report(&answer);
    enum topic_id first = topic_after(&answer, TOPICS);
    char *fix = room > 1 ? fix_sentence(result) : NULL;
    answer.has_fix = fix != NULL;
    answer.room = room - answer.has_fix;
    bool storm = field(entry_summary(result), "reasons.storm") != NULL;
    char *overloaded = storm ? NULL : overloaded_words(result);
    bool keeps_up = overloaded == NULL;
    struct json_object *late = storm ? NULL : late_group(&answer, first);
    bool begins_with_loss = late != NULL ? fate_of(late)->topic == LOST : first < UNFINISHED;
    if (!begins_with_loss)
        overload_report(&answer, g_steal_pointer(&overloaded));
    guint kept_for_overload = overloaded != NULL && answer.room > 1;
    answer.room -= kept_for_overload;
    enum topic_id told = late != NULL ? late_report(&answer, late) : TOPICS;
    room = answer.room;
    bool unexplained = first == TOPICS || duplicates_are_retries(result) || field(result, "jobs.on_time") != NULL;
    struct json_object *of_queue = failed_on_time(result, "queues.**");
    bool of_some_jobs = path_matches(field_text(failed_on_time(result, "**"), "text"), "producers.**");
    unexplained &= late == NULL || fate_of(late) == fates;
    unexplained &= answer.told == 0;
    unexplained &= !of_some_jobs; /* the times of all jobs would point to other ones */
    char *time_spent = of_queue != NULL || (unexplained && was_late(result)) ? time_spent_sentence(result) : NULL;
    char *branch = branch_words(of_queue);
    char *bottleneck = bottleneck_words(result);
    int last = (bottleneck != NULL) + (time_spent != NULL && failed_on_time(result, "**") != NULL) + (branch != NULL);
    bool has_other_reason = bottleneck != NULL && (first == LOST || first == DUPLICATED);
    guint own = has_other_reason || answer.has_fix ? 2 : 1; /* sentences that the first topic keeps */
    own = late != NULL ? 0 : own;
    guint reserved = storm || room < own ? 0 : MIN((guint)last, room - own);
    answer.room -= reserved;
    if (storm) {
        storm_report(&answer);
    } else if (late != NULL) {
        topic_report(&answer, topic_after(&answer, told));
    } else {
        topic_report(&answer, first == LOST ? LOST : TOPICS);
        answer.severity = harm_kind_named(topics[UNFINISHED].harm)->severity;
        sentence_take(&answer, failing_jobs_words(result));
        topic_report(&answer, first == LOST ? TOPICS : first);
        if (!answer.has_fix || last == 0)
            topic_report(&answer, topic_after(&answer, first));
    }
    g_free(answer.cause);
    answer.room += kept_for_overload;
    if (overloaded != NULL)
        overload_report(&answer, overloaded);
    bool waited = was_late(result) || summary_over(result, "outage.consumer_wait").hits > 0;
    if (first == TOPICS && keeps_up && late == NULL && (result_outcome(result) != OUTCOME_FAILED || waited) &&
        answer.told == 0 && result_kind(result) != RESULT_REPLAY)
        sentence_take(&answer, harmless_words(&answer));
    answer.room += reserved;
    sentence_take(&answer, bottleneck);
    sentence_take(&answer, time_spent);
    sentence_take(&answer, branch);
    answer.room += answer.has_fix;
    sentence_take(&answer, fix);
    if (answer.card.runs > 1 && answer.scores[LOST].value.centre == 0 && answer.card.scores[SCORE_MESSAGES].hits > 0 &&
        !(field_number(result, "summary.harm.erased.hits") > 0)) {
        g_autofree char *bound = bound_sentence(result, "a loss");
        report_add(answer.report, BLOCK_ANSWER, "%s", bound)->detail = answer.room == 0;
    }
    g_autoptr(GArray) columns = scorecard_columns_new();
    scorecard_column_add(columns, field_text(result, "scenario"), result);
    if (field(result, "program") == NULL || answer.card.scores[SCORE_MESSAGES].hits > 0)
        single_wait_append(&scorecard_add(subject->report, columns)->table, result);
    breakdown_add(subject->report, columns);
}
