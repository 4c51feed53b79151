/* Writes the answer of a comparison or a parameter sweep, from result.json alone: the reasons of the verdict, at most
 * three sentences, and the notes that limit them. An entry is one of the compared configurations. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/report/censored_note.h"
#include "analysis/report/internal.h"
#include "analysis/report/reasons.h"

enum { LISTED_MAX = 3, REASONS_MAX = 2, RUNS_FOR_INTERVALS = 6 /* of a median */ };

/* ---- the verdict ---- */

/* Earlier releases stored only a sentence for a point, and nothing for a variant. */
char *entry_reason(struct json_object *entry)
{
    char *reason = verdict_reason(entry);
    const char *stored = field_text(entry, "failure");
    return reason != NULL ? reason : g_strdup(stored + strspn(stored, G_CSET_A_2_Z " "));
}

/* "async and lazy (async: lost: 3 messages, expected 0)". The first entry speaks for those with other words. */
static char *group_reason(const GPtrArray *entries, const GPtrArray *group)
{
    g_autofree char *names = entries_words(entries, group, "and"), *first = entry_words(entries, group->pdata[0]);
    g_autofree char *reason = entry_reason(group->pdata[0]);
    bool alike = true;
    for (guint i = 1; i < group->len; i++) {
        g_autofree char *own = entry_reason(group->pdata[i]);
        alike &= g_str_equal(own, reason);
    }
    if (*reason == '\0')
        return g_steal_pointer(&names);
    if (alike)
        return g_strdup_printf("%s: %s", names, reason);
    return g_strdup_printf("%s. With %s, %s", names, entries_form_grid(group) ? first : "the first", reason);
}

static void verdict_add(struct report *report, const GPtrArray *entries)
{
    enum outcome_kind worst = OUTCOME_HELD;
    for (guint i = 0; i < entries->len; i++)
        if (field(entries->pdata[i], "verdict") != NULL)
            worst = outcome_worst(worst, result_outcome(entries->pdata[i]));
    g_autoptr(GPtrArray) deciding = entries_with_outcome(entries, worst);
    g_autoptr(GPtrArray) unsure = entries_with_outcome(entries, OUTCOME_UNTESTED);
    for (guint i = deciding->len; i-- > 0;)
        if (worst == OUTCOME_HELD && field_count(deciding->pdata[i], "expectations") == 0)
            g_ptr_array_remove_index(deciding, i);
    if (deciding->len == 0 || (worst == OUTCOME_HELD && verdict_outcome(report->verdict) != OUTCOME_HELD))
        return;
    bool apart = worst == OUTCOME_FAILED && deciding->len <= REASONS_MAX;
    for (guint i = 0; i < (apart ? deciding->len : 1); i++) {
        g_autofree char *reason = group_reason(entries, apart ? &(GPtrArray){&deciding->pdata[i], 1} : deciding);
        report_labelled(report, BLOCK_TEXT, "verdict", "%s", reason);
    }
    g_autofree char *doubt = worst != OUTCOME_UNTESTED && unsure->len > 0 ? group_reason(entries, unsure) : NULL;
    if (doubt != NULL)
        report_labelled(report, BLOCK_ANSWER, "unsure", "%s", doubt);
}

/* ---- the sentences ---- */

static bool sets_a_fault(struct json_object *entry, const char *member)
{
    g_autoptr(GPtrArray) paths = field_keys(entry, member);
    bool sets = false;
    for (guint i = 0; i < paths->len; i++)
        sets |= g_str_has_prefix(paths->pdata[i], "faults");
    return sets;
}

/* A milder fault, or one that met no message, would make unsafe settings look best. */
static bool is_fairly_tested(const GPtrArray *entries, struct json_object *entry)
{
    bool fair = result_outcome(entry) == OUTCOME_HELD && !(field_number(entry, "idle.queue_count") > 0) &&
                !(field_number(entry, "struck.counted") < field_number(entry, "struck.of_runs")) &&
                field(entry, "settings") != NULL && field(entry, "harm.erased") == NULL;
    for (guint i = 0; i < entries->len; i++)
        fair &= faults_are_alike(entry, entries->pdata[i]) && !sets_a_fault(entries->pdata[i], "settings");
    return fair && !sets_a_fault(entry, "values");
}

/* A lower bound, or a larger loss that chance may explain, can hide that a card is behind. */
static bool may_be_behind(const struct scorecard *own, const struct scorecard *other)
{
    bool behind = own->scores[SCORE_LOST].value.centre > other->scores[SCORE_LOST].value.centre;
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        struct interval value = own->scores[row].value;
        behind |= score_gap(own, other, row) > 0 || isinf(range_high(value.centre, value.range));
    }
    return behind;
}

static void leaders_add(struct report *report, const GPtrArray *entries, const struct scorecard *cards)
{
    g_autoptr(GPtrArray) leaders = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++) {
        guint other = 0;
        while (other < entries->len && !may_be_behind(&cards[i], &cards[other]))
            other++;
        if (other == entries->len && is_fairly_tested(entries, entries->pdata[i]))
            g_ptr_array_add(leaders, entries->pdata[i]);
    }
    g_autofree char *names = entries_words(entries, leaders, "or");
    if (leaders->len > 0 && entries_form_grid(leaders))
        report_add(report, BLOCK_ANSWER, "No row of the scorecard speaks against %s.", names);
}

size_t entries_findings(const GPtrArray *entries, struct score_finding ret[SCORE_FINDINGS_MAX])
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    size_t count = score_findings(cards, entries->len, ret);
    bool ordered = count > 0 && ret[count - 1].gap == 0 && ret[count - 1].row == SCORE_DELIVERY_OUTAGE &&
                   entry_has_stall(entries->pdata[0]);
    return count - ordered;
}

static void sentences_add(struct report *report, const GPtrArray *entries)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    struct score_finding findings[SCORE_FINDINGS_MAX];
    size_t count = entries_findings(entries, findings);
    bool differ = false;
    for (size_t i = 0; i < count; i++)
        differ |= findings[i].gap > 0;
    contrasts_add(report, entries, findings, count);
    if (entries->len < 2 || count >= SENTENCES_MAX)
        return;
    if (!differ)
        report_add(report, BLOCK_ANSWER, "The scorecards of the %ss show no clear difference%s.", entries_noun(entries),
                   cards->runs < RUNS_FOR_INTERVALS ? "; raise --runs" : "");
    else if (cards->runs >= RUNS_FOR_INTERVALS)
        leaders_add(report, entries, cards);
}

/* ---- notes ---- */

static void lossless_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) safe = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (entry_is_decided(entries->pdata[i]) && field(entries->pdata[i], "harm.erased") == NULL &&
            entry_interval(entries->pdata[i], score_rows[SCORE_LOST].path).centre == 0)
            g_ptr_array_add(safe, entries->pdata[i]);
    if (safe->len == 0)
        return;
    g_autofree char *names = entries_words(entries, safe, "or"), *bound = bound_sentence_of_all(safe, "a loss");
    report_add(report, BLOCK_ANSWER, "No run lost a message%s%s; %c%s", safe->len < entries->len ? " with " : "",
               safe->len < entries->len ? names : "", g_ascii_tolower(*bound), bound + 1)
        ->detail = true;
}

/* One entry speaks for all. A bound of a harm comes before that of a latency, which is a detail. */
static void cut_add(struct report *report, const GPtrArray *entries)
{
    struct json_object *censored = NULL;
    for (guint i = 0; i < entries->len && !entry_harm_is_censored(censored); i++)
        if (field(entries->pdata[i], "cut") != NULL && (censored == NULL || entry_harm_is_censored(entries->pdata[i])))
            censored = entries->pdata[i];
    if (censored == NULL)
        return;
    g_autofree char *words = entry_censored_words(censored), *name = entry_words(entries, censored);
    report_add(report, BLOCK_ANSWER, "With %s, %c%s", name, g_ascii_tolower(*words), words + 1)->detail =
        !entry_harm_is_censored(censored) || !entry_is_decided(censored);
}

void entries_conclude(struct report *report, struct json_object *list)
{
    g_autoptr(GPtrArray) entries = entries_of(list);
    verdict_add(report, entries);
    sentences_add(report, entries);
    report_conclude(report);
    lossless_add(report, entries);
    cut_add(report, entries);
}

/* ---- evidence ---- */

/* Adds an entry to the owners of a text, of which it keeps the first `length` bytes. */
static void owner_add(GPtrArray *texts, GPtrArray *owners, const char *text, size_t length, struct json_object *entry)
{
    g_autofree char *kept = g_strndup(text, length);
    guint at = texts->len;
    if (length > 0 && !g_ptr_array_find_with_equal_func(texts, kept, g_str_equal, &at)) {
        g_ptr_array_add(texts, g_steal_pointer(&kept));
        g_ptr_array_add(owners, g_ptr_array_new());
    }
    if (length > 0 && !g_ptr_array_find(owners->pdata[at], entry, NULL))
        g_ptr_array_add(owners->pdata[at], entry);
}

static void doubts_add(struct report *report, const GPtrArray *entries, const char *path, const char *label)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) owners = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint i = 0; i < entries->len; i++) {
        g_autoptr(GPtrArray) doubts = field_texts(entries->pdata[i], path);
        for (guint n = 0; n < doubts->len; n++)
            owner_add(texts, owners, doubts->pdata[n], strlen(doubts->pdata[n]), entries->pdata[i]);
    }
    for (guint i = 0; i < texts->len; i++) {
        g_autofree char *names = entries_words(entries, owners->pdata[i], "and");
        bool all = ((GPtrArray *)owners->pdata[i])->len == entries->len;
        if (label != NULL)
            report_labelled(report, BLOCK_ANSWER, label, all ? "%s" : "%s (%s)", (char *)texts->pdata[i], names);
        else
            report_statement(report, STATEMENT_DOUBT, all ? "%s" : "%s This concerns %s.", (char *)texts->pdata[i],
                             names);
    }
}

/* The evidence names each varied value that no recording has. Too many different lines end at their first semicolon. */
static void evidence_add(struct report *report, const GPtrArray *entries, const char *ends, guint most)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) owners = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint i = 0; i < entries->len; i++) {
        const char *text = field_text(entries->pdata[i], "evidence");
        owner_add(texts, owners, text, strcspn(text, ends), entries->pdata[i]);
    }
    if (texts->len > most) {
        evidence_add(report, entries, ";", G_MAXUINT);
        return;
    }
    for (guint i = 0; i < texts->len; i++) {
        g_autofree char *names = entries_words(entries, owners->pdata[i], "and");
        report_labelled(report, BLOCK_ANSWER, "evidence", "%s%s%s", texts->len > 1 ? names : "",
                        texts->len > 1 ? ": " : "", (char *)texts->pdata[i])
            ->detail = texts->len > 1;
    }
}

void evidence_answers_add(const struct subject *subject, const char *list)
{
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, list));
    doubts_add(subject->report, entries, "doubts", NULL);
    for (guint i = 0; i < entries->len; i++)
        subject->report->unmodelled |= field_is(entries->pdata[i], "unmodelled", "true");
    doubts_add(subject->report, entries, "real.notes", "note");
    evidence_add(subject->report, entries, "", subject->wishes.verbose ? G_MAXUINT : LISTED_MAX);
}
