/* Writes the answer of a comparison or a parameter sweep, from result.json alone: the reasons of the verdict, at most
 * three sentences, and the notes that limit them. An entry is one of the compared configurations.
 *
 * It recommends no entry. Settings that lose data look best in each row until the right fault occurs. */
#include "analysis/report/report.h"

#include "analysis/report/notes/censored_note.h"
#include "analysis/report/notes/majority_note.h"
#include "analysis/report/sentences/claim_text.h"
#include "analysis/report/sentences/fix_sentence.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/report/sentences/reasons.h"
#include "sim/scenario/yaml/path_patterns.h"

enum { LISTED_MAX = 3, REASONS_MAX = 2 };

/* ---- the verdict ---- */

char *entry_reason(struct json_object *entry)
{
    char *reason = verdict_reason(entry);
    return reason != NULL ? reason : g_strdup("");
}

/* "async and lazy: lost: 3 messages, expected 0". The first entry speaks for those with other words. */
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
    if (result_outcome(group->pdata[0]) == OUTCOME_HELD)
        return g_strconcat(names, " met all expectations", NULL);
    return g_strdup_printf("%s. With %s, %s", names, entries_form_grid(group) ? first : "the first", reason);
}

static void verdict_add(struct report *report, const GPtrArray *entries)
{
    enum outcome_kind worst = OUTCOME_HELD;
    for (guint i = 0; i < entries->len; i++)
        if (field(entries->pdata[i], "verdict") != NULL)
            worst = outcome_worst(worst, result_outcome(entries->pdata[i]));
    g_autoptr(GPtrArray) deciding = entries_with_outcome(entries, worst);
    g_autoptr(GPtrArray) unsure = entries_with_outcome(entries, OUTCOME_UNTESTED), unjudged = g_ptr_array_new();
    for (guint i = deciding->len; i-- > 0;)
        if (worst == OUTCOME_HELD && field_count(deciding->pdata[i], "expectations") == 0)
            g_ptr_array_insert(unjudged, 0, g_ptr_array_remove_index(deciding, i));
    if (deciding->len == 0 || (worst == OUTCOME_HELD && verdict_outcome(report->verdict) != OUTCOME_HELD))
        return;
    g_autofree char *others = unjudged->len > 0 ? entries_words(entries, unjudged, "or") : NULL;
    bool apart = worst == OUTCOME_FAILED && deciding->len <= REASONS_MAX;
    for (guint i = 0; i < (apart ? deciding->len : 1); i++) {
        g_autofree char *reason = group_reason(entries, apart ? &(GPtrArray){&deciding->pdata[i], 1} : deciding);
        report_labelled(report, BLOCK_TEXT, "verdict", others != NULL ? "%s; nothing is expected of %s" : "%s", reason,
                        others);
    }
    g_autofree char *unsure_reason =
        worst != OUTCOME_UNTESTED && unsure->len > 0 ? group_reason(entries, unsure) : NULL;
    if (unsure_reason != NULL)
        report_labelled(report, BLOCK_ANSWER, "unsure", "%s", unsure_reason);
}

/* ---- notes ---- */

/* The verdict gives the reason, and the fix. Returns whether there is such an entry. */
static bool missed_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) missed = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (entry_is_missed(entries->pdata[i]))
            g_ptr_array_add(missed, entries->pdata[i]);
    if (missed->len == 0)
        return false;
    const char *lost = score_rows[SCORE_LOST].path;
    bool loses = entry_interval(entries_extreme(missed, lost, +1), lost).centre > 0;
    g_autofree char *names = entries_words(entries, missed, "and");
    report_labelled(report, BLOCK_ANSWER, "note", "The summary does not rank %s, which a fault missed.%s", names,
                    loses ? " Messages were lost there all the same." : "");
    return true;
}

/* A verdict comes as a surprise if the scenario expects nothing. */
static void unasked_verdict_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) unsure = entries_with_outcome(entries, OUTCOME_UNTESTED);
    for (guint i = 0; i < entries->len; i++)
        if (field(entries->pdata[i], "expectations") == NULL || field_count(entries->pdata[i], "expectations") > 0)
            return;
    if (unsure->len > 0)
        report_add(report, BLOCK_ANSWER,
                   "Even without 'expect', crashq checks the broker's guarantees. That check is incomplete for %u of "
                   "%u %ss.",
                   unsure->len, entries->len, entries_noun(entries));
}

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

/* The first entry speaks for all others. */
static void majority_add(struct report *report, const GPtrArray *entries)
{
    for (guint i = 0; i < entries->len; i++) {
        g_autofree char *name = entry_words(entries, entries->pdata[i]);
        if (majority_note_add(report, entries->pdata[i], name))
            return;
    }
}

static struct interval suspicions_at(const struct compared_entries *compared, const GArray *line, guint position)
{
    return entry_interval(compared->entries->pdata[entry_at(line, position)], "detector.mistakes");
}

/* NULL unless one numeric setting varies, and false suspicions clearly fall along it. */
static char *suspicions_sentence(const struct compared_entries *compared)
{
    const struct grid *grid = &compared->grid;
    g_autoptr(GArray) line = grid_entries(grid);
    if (grid->axes != 2 || line->len < 2 || grid_axis_varies(grid, 0) || !grid_axis_is_numeric(grid, 1))
        return NULL;
    guint end = line->len - 1;
    struct interval first = suspicions_at(compared, line, 0), last = suspicions_at(compared, line, end);
    if (!(first.centre > 2 * last.centre) || (last.centre > 0 && first.low <= last.high))
        return NULL;
    while (last.centre == 0 && suspicions_at(compared, line, end - 1).centre == 0)
        end--;
    g_autofree char *from = rounded_words(MEASURE_COUNT, first.centre), *to = rounded_words(MEASURE_COUNT, last.centre);
    return g_strdup_printf("False suspicions fell from %s per run at %s to %s at %s%s.", from,
                           grid_value(grid, entry_at(line, 0), 1), last.centre == 0 ? "none" : to,
                           grid_value(grid, entry_at(line, end), 1), end + 1 < line->len ? " and above" : "");
}

static bool claim_leads(const struct claim *claim)
{
    enum score_id row = claim->finding.row;
    return claim->kind == CLAIM_NO_EFFECT || row == SCORE_LOST || row == SCORE_ON_TIME ||
           score_is_outage(score_topic(row));
}

static gint leading_first(gconstpointer a, gconstpointer b)
{
    return claim_leads(b) - claim_leads(a);
}

/* A detector sweep starts with losses, outages and false suspicions. */
static void summary_claims_add(struct report *report, struct compared_entries *compared)
{
    g_autofree char *suspicions = suspicions_sentence(compared);
    GArray *claims = compared->claims;
    guint room = SENTENCES_MAX;
    if (compared->grid.axes == 2 && path_list_matches(compared->paths->pdata[1], DETECTOR_KEYS))
        g_array_sort(claims, leading_first);
    if (suspicions != NULL && claims->len > 0) {
        guint leading = claims->len > 1 && claim_leads(&g_array_index(claims, struct claim, 1)) ? 2 : 1;
        claims_add(report, compared, leading);
        report_add(report, BLOCK_ANSWER, "%s", suspicions);
        g_array_remove_range(claims, 0, leading);
        room -= leading + 1;
    }
    claims_add(report, compared, room);
}

void entries_conclude(struct report *report, struct json_object *list)
{
    g_autoptr(GPtrArray) entries = entries_of(list);
    verdict_add(report, entries);
    struct compared_entries compared = compared_entries_read(entries);
    overloaded_entries_add(report, entries); /* it must not displace a loss or its cause */
    summary_claims_add(report, &compared);
    report_conclude(report);
    variant_fixes_add(report, entries);
    run_groups_note_add(report, &compared);
    compared_entries_clear(&compared);
    if (!missed_add(report, entries))
        unasked_verdict_add(report, entries);
    lossless_add(report, entries);
    majority_add(report, entries);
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

static void caveats_add(struct report *report, const GPtrArray *entries, const char *path, const char *label)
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

/* Names the configurations whose design the profile's broker lacks. A table of failures marks its columns instead. */
static void unsupported_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) brokers = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) owners = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint i = 0; i < entries->len && report->matrix == NULL; i++) {
        const char *broker = field_text(entries->pdata[i], "unsupported_by");
        if (*broker != '\0')
            owner_add(brokers, owners, broker, strlen(broker), entries->pdata[i]);
    }
    for (guint i = 0; i < brokers->len; i++) {
        g_autofree char *names = entries_words(entries, owners->pdata[i], "or");
        report_labelled(report, BLOCK_ANSWER, "note", "%s does not have the replication design of %s.",
                        (char *)brokers->pdata[i], names);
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

/* Such an entry looks safe in the scorecard only because its consumers were quick. Returns whether there is one. */
static bool near_losses_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) lucky = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if ((field(durability_finding(entries->pdata[i]), "message") != NULL ||
             field(entries->pdata[i], "reasons.risk") != NULL) &&
            field_number(entries->pdata[i], "scorecard.lost.hits") == 0)
            g_ptr_array_add(lucky, entries->pdata[i]);
    if (lucky->len == 0)
        return false;
    bool split = lucky->len == 1 && field_number(lucky->pdata[0], "runs_with.two_primaries.hits") > 0;
    g_autofree char *names = entries_words(entries, lucky, "or");
    report_labelled(report, BLOCK_ANSWER, "note",
                    "With %s, %sthe broker can forget confirmed messages: a slower consumer could lose some.", names,
                    split ? "two leaders worked at once, and " : "");
    return true;
}

void entries_notes_add(const struct subject *subject, const GPtrArray *entries)
{
    bool shows_risks = field(subject->result, "matrix.has_waits") != NULL;
    if (near_losses_add(subject->report, entries) && shows_risks) /* its table has a row for them */
        report_last(subject->report)->detail = true;
    precision_answer_add(subject);
    unsupported_add(subject->report, entries);
    caveats_add(subject->report, entries, "doubts", NULL);
    for (guint i = 0; i < entries->len; i++)
        subject->report->unmodelled |= field_is(entries->pdata[i], "unmodelled", "true");
    caveats_add(subject->report, entries, "mismatches", "note");
    caveats_add(subject->report, entries, "real.notes", "note");
    evidence_add(subject->report, entries, "", subject->wishes.verbose ? G_MAXUINT : LISTED_MAX);
}
