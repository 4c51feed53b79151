/* Writes the opening sentences in the report of a comparison or a parameter sweep, from result.json alone. They name
 * the harms, such as losses and outages, the value at which a sweep changes, and the best configuration with its
 * drawbacks. An entry is one of the compared configurations. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/report/censored_note.h"
#include "analysis/report/internal.h"
#include "analysis/report/sections.h"

enum { LISTED_MAX = 3 };

/* ---- harm ---- */

static GPtrArray *entries_harmed(const GPtrArray *entries, const struct harm_kind *kind)
{
    GPtrArray *harmed = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (entry_harm(entries->pdata[i], kind).centre > 0)
            g_ptr_array_add(harmed, entries->pdata[i]);
    return harmed;
}

/* Whether some value is only a lower bound. Then the highest value may not be the worst. */
static bool some_is_open(const GPtrArray *entries, const struct harm_kind *kind)
{
    for (guint i = 0; i < entries->len; i++)
        if (is_open(entry_harm(entries->pdata[i], kind)))
            return true;
    return false;
}

static char *clause_of(const GPtrArray *harmed, const struct harm_kind *kind, const char *whom)
{
    g_autofree char *sentence = entries_harm_sentence((struct json_object **)harmed->pdata, harmed->len, kind);
    return g_strdup_printf("%c%s with %s", g_ascii_tolower(sentence[0]), sentence + 1, whom);
}

/* "confirmed messages were lost with async (in 27 of 30 runs, 8.667 per run)" */
static char *harm_told(const GPtrArray *entries, const GPtrArray *harmed, const struct harm_kind *kind)
{
    struct json_object *worst = trait_extreme(kind, harmed, +1);
    g_autofree char *most = entry_harm_words(worst, kind), *worst_name = entry_words(entries, worst);
    g_autofree char *least = entry_harm_words(trait_extreme(kind, harmed, -1), kind);
    g_autofree char *names = entries_words(entries, harmed, "and");
    g_autofree char *whom =
        g_str_equal(most, least)
            ? g_strdup_printf("%s (%s)", names, most)
            : g_strdup_printf("%s, %s with %s (%s)", names, some_is_open(harmed, kind) ? "for example" : "worst",
                              worst_name, most);
    return clause_of(harmed, kind, whom);
}

/* Another harm of the same rank is told if it hits further entries, which would otherwise look safe. Of times, the
 * longest comes first. */
static void worst_harm_add(struct report *report, const GPtrArray *entries, const struct aim *aim)
{
    g_autoptr(GHashTable) told = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) clauses = g_ptr_array_new_with_free_func(g_free), kinds = g_ptr_array_new();
    if (aim->of_time)
        g_ptr_array_add(kinds, (gpointer)aim_gap(aim, aim_worst(aim, entries), NULL));
    for (const struct harm_kind *kind = aim->first; kind < aim->end; kind++)
        g_ptr_array_add(kinds, (gpointer)kind);
    for (guint i = 0; i < kinds->len; i++) {
        g_autoptr(GPtrArray) harmed = entries_harmed(entries, kinds->pdata[i]);
        guint before = g_hash_table_size(told);
        for (guint at = 0; at < harmed->len; at++)
            g_hash_table_add(told, harmed->pdata[at]);
        if (g_hash_table_size(told) > before)
            g_ptr_array_add(clauses, harm_told(entries, harmed, kinds->pdata[i]));
    }
    g_ptr_array_add(clauses, NULL);
    g_autofree char *text = g_strjoinv(", and ", (char **)clauses->pdata);
    text[0] = g_ascii_toupper(text[0]);
    report_harm(report, aim->first->severity, "%s.", text);
}

/* "duplicates were processed with active (1600)" */
static char *lesser_harm_told(const GPtrArray *entries, const struct aim *aim)
{
    const struct harm_kind *kind = aim_gap(aim, aim_worst(aim, entries), NULL);
    g_autoptr(GPtrArray) harmed = entries_harmed(entries, kind);
    g_autofree char *names = entries_words(entries, harmed, "and");
    struct json_object *worst = trait_extreme(kind, harmed, +1);
    g_autofree char *most = trait_words(kind, worst), *least = trait_words(kind, trait_extreme(kind, harmed, -1));
    bool mean = field_number(field(field(worst, "harm"), kind->key), "runs") != 1, alike = g_str_equal(most, least);
    const char *before = alike ? "" : some_is_open(harmed, kind) ? "for example " : mean ? "up to " : "at worst ";
    const char *after = !aim->of_time ? " per run" : "";
    g_autofree char *whom = g_strdup_printf("%s (%s%s%s%s)", names, before, most, after,
                                            mean && (aim->of_time || !alike) ? " on average" : "");
    return clause_of(harmed, kind, whom);
}

/* Earlier releases did not store why messages were missing. */
static void missing_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) missing = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (field(entries->pdata[i], "harm") == NULL &&
            entry_interval(entries->pdata[i], "messages.lost").centre == 0 &&
            entry_interval(entries->pdata[i], "messages.missing").centre > 0)
            g_ptr_array_add(missing, entries->pdata[i]);
    g_autofree char *names = entries_words(entries, missing, "and");
    if (missing->len > 0)
        report_harm(report, SEVERITY_UNFINISHED, "Some messages never reached a consumer with %s.", names);
}

/* False: there is no harm. */
static bool harms_add(struct report *report, const GPtrArray *entries, const GArray *aims)
{
    g_autoptr(GPtrArray) lesser = g_ptr_array_new_with_free_func(g_free);
    enum severity second = SEVERITY_NONE;
    bool harmed = false;
    for (guint i = 0; i < aims->len; i++) {
        const struct aim *aim = &g_array_index(aims, struct aim, i);
        if (aim->first->severity == SEVERITY_NONE || aim->is_part ||
            !(aim_value(aim, aim_worst(aim, entries)).centre > 0))
            continue;
        if (harmed) {
            g_ptr_array_add(lesser, lesser_harm_told(entries, aim));
            second = MAX(second, aim->first->severity);
        } else {
            worst_harm_add(report, entries, aim);
        }
        report->severities |= 1U << aim->first->severity;
        harmed = true;
    }
    g_autofree char *list = names_words(lesser, G_MAXUINT);
    if (lesser->len > 0)
        report_harm(report, second, "Besides, %s.", list);
    missing_add(report, entries);
    return harmed;
}

static void lossless_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) safe = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++) {
        struct interval lost = entry_interval(entries->pdata[i], "messages.lost");
        if (entry_is_decided(entries->pdata[i]) && lost.centre == 0 && !entry_has_loss(entries->pdata[i]))
            g_ptr_array_add(safe, entries->pdata[i]);
    }
    if (safe->len == 0)
        return;
    g_autoptr(GPtrArray) removed = entries_harmed(safe, harm_kind_named("expired"));
    g_ptr_array_extend_and_steal(removed, entries_harmed(safe, harm_kind_named("discarded")));
    g_autofree char *names = entries_words(entries, safe, "and"), *bound = bound_sentence_of_all(safe, "a loss");
    report_add(report, BLOCK_ANSWER, "No run lost a confirmed message%s%s%s; %c%s",
               safe->len < entries->len ? " with " : "", safe->len < entries->len ? names : "",
               removed->len > 0 ? ", apart from those that a rule removed" : "", g_ascii_tolower(*bound), bound + 1);
}

/* It names the entries, unless it is true of each one with this outage. */
static void slow_service_add(struct report *report, const GPtrArray *entries, const struct harm_kind *kind)
{
    g_autoptr(GPtrArray) harmed = entries_harmed(entries, kind), slowed = g_ptr_array_new();
    struct json_object *slowest = NULL;
    double most = 0;
    for (guint i = 0; i < harmed->len; i++) {
        double wait = field_number(field(field(harmed->pdata[i], "harm"), kind->key), "slow_service");
        if (isnan(wait))
            continue;
        g_ptr_array_add(slowed, harmed->pdata[i]);
        slowest = wait > most ? harmed->pdata[i] : slowest;
        most = fmax(most, wait);
    }
    g_autofree char *slow = entry_slow_service(slowest, kind);
    if (slow == NULL)
        return;
    g_autofree char *names = slowed->len < harmed->len ? entries_words(entries, slowed, "and") : g_strdup("");
    report_add(report, BLOCK_ANSWER, "%s This concerns the %s%s%s.", slow, kind->noun, *names != '\0' ? " with " : "",
               names);
}

/* ---- verdicts ---- */

static void verdicts_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) failed = entries_with_outcome(entries, OUTCOME_FAILED), open = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (!entry_is_decided(entries->pdata[i]))
            g_ptr_array_add(open, entries->pdata[i]);
    g_autofree char *of_failed = entries_words(entries, failed, "and"), *of_open = entries_words(entries, open, "and");
    g_autoptr(GString) text = g_string_new(NULL);
    if (failed->len > 0)
        g_string_printf(text, " failed with %s%s", of_failed, open->len > 0 ? ", and" : "");
    if (open->len > 0)
        g_string_append_printf(text, " was not fully tested with %s", of_open);
    if (text->len > 0)
        report_add(report, BLOCK_ANSWER, "An expectation or a promised property%s.", text->str);
}

/* One entry speaks for all, and a bound of a harm comes before that of a latency. */
static void cut_add(struct report *report, const GPtrArray *entries)
{
    struct json_object *censored = NULL;
    for (guint i = 0; i < entries->len && !entry_harm_is_censored(censored); i++)
        if (field(entries->pdata[i], "cut") != NULL && (censored == NULL || entry_harm_is_censored(entries->pdata[i])))
            censored = entries->pdata[i];
    g_autofree char *words = entry_censored_words(censored),
                    *name = censored != NULL ? entry_words(entries, censored) : NULL;
    if (censored != NULL &&
        !g_str_has_prefix(field_text(censored, "vacuous"), field_text(censored, "cut.why"))) /* told there */
        report_add(report, BLOCK_ANSWER, "With %s, %c%s", name, g_ascii_tolower(*words), words + 1);
}

/* ---- the point where a sweep changes ---- */

/* From a point to the next value of one parameter. */
struct step {
    struct json_object *from, *to;
    const char *parameter;
    double size; /* INFINITY: the verdict changes, or a harm appears or vanishes */
};

static GArray *steps_of(const GPtrArray *points)
{
    GArray *steps = g_array_new(FALSE, FALSE, sizeof(struct step));
    g_autoptr(GPtrArray) parameters = entries_parameters(points);
    for (guint64 axis = parameters->len, stride = 1; axis-- > 0 && stride < points->len;) {
        g_autoptr(GPtrArray) values = entries_values(points, parameters->pdata[axis]);
        for (guint64 i = 0; i + stride < points->len; i++) {
            struct step step = {points->pdata[i], points->pdata[i + stride], parameters->pdata[axis], 0};
            if ((i / stride + 1) % values->len != 0)
                g_array_append_val(steps, step);
        }
        stride *= values->len;
    }
    return steps;
}

/* `aim` NULL: by the verdict. 0: the runs show no change by this margin. */
static double step_size(const struct step *step, const struct aim *aim, double margin)
{
    if (aim == NULL)
        return (result_outcome(step->from) == OUTCOME_HELD) != (result_outcome(step->to) == OUTCOME_HELD) ? INFINITY
                                                                                                          : 0;
    struct interval from = aim_value(aim, step->from), to = aim_value(aim, step->to);
    struct interval low = from.centre < to.centre ? from : to, high = from.centre < to.centre ? to : from;
    if (low.centre == 0 && !low.range.censored && high.centre > 0)
        return INFINITY;
    bool apart = is_clearly_above(high, low) || (isnan(low.high) && !low.range.censored && margin > 1);
    return apart && high.centre > margin * low.centre ? high.centre - low.centre : 0;
}

static char *side_words(const struct step *step, const struct aim *aim, struct json_object *point)
{
    if (aim == NULL)
        return g_strdup(field_text(point, "verdict"));
    bool rises = aim_value(aim, step->from).centre < aim_value(aim, step->to).centre;
    const struct harm_kind *trait = rises ? aim_gap(aim, step->to, step->from) : aim_gap(aim, step->from, step->to);
    g_autofree char *amount = trait_words(trait, point);
    return point == step->from ? g_strdup_printf("%s: %s", trait->noun, amount) : g_steal_pointer(&amount);
}

/* Tells the first of the largest steps, the settings with which it occurs, and the number of the others. */
static void step_say(struct report *report, const GArray *steps, const struct step *first, const struct aim *aim)
{
    const char *from = entry_value(first->from, first->parameter);
    g_autoptr(GPtrArray) lines = g_ptr_array_new(), changing = g_ptr_array_new();
    guint others = 0;
    for (guint i = 0; i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);
        bool same = step->parameter == first->parameter && g_str_equal(entry_value(step->from, step->parameter), from);
        if (same)
            g_ptr_array_add(lines, step->from);
        if (same && MUCH_MORE * step->size >= first->size)
            g_ptr_array_add(changing, step->from);
        others += !same && isinf(step->size);
    }
    g_autofree char *before = side_words(first, aim, first->from), *after = side_words(first, aim, first->to);
    g_autofree char *where = entries_words(lines, changing, "and");
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "The %s changes%s between %s = %s (%s) and %s (%s)", aim == NULL ? "verdict" : "result",
                    isinf(first->size) ? "" : " most", first->parameter, from, before,
                    entry_value(first->to, first->parameter), after);
    if (changing->len < lines->len)
        g_string_append_printf(text, ", with %s", where);
    if (others > 0)
        g_string_append_printf(text, ", and between %u other pair%s of adjacent values", others, plural_ending(others));
    report_add(report, BLOCK_ANSWER, "%s.", text->str);
}

/* False: no step changes this aim. */
static bool change_add(struct report *report, GArray *steps, const struct aim *aim, double margin)
{
    const struct step *largest = NULL;
    for (guint i = 0; i < steps->len; i++) {
        struct step *step = &g_array_index(steps, struct step, i);
        step->size = step_size(step, aim, margin);
        largest = step->size > (largest != NULL ? largest->size : 0) ? step : largest;
    }
    if (largest != NULL)
        step_say(report, steps, largest, aim);
    return largest != NULL;
}

/* True: it has told where the verdict changes, which the other statements of a sweep then leave out. If only some
 * variants held, their verdicts say more than any step. */
static bool changes_add(struct report *report, const GPtrArray *points, const GArray *aims)
{
    g_autoptr(GArray) steps = steps_of(points);
    if (change_add(report, steps, NULL, 1))
        return true;
    g_autoptr(GPtrArray) held = entries_with_outcome(points, OUTCOME_HELD);
    for (guint i = 0; i < 2 * aims->len && (held->len == 0 || held->len == points->len); i++)
        if (change_add(report, steps, &g_array_index(aims, struct aim, i % aims->len), i < aims->len ? MUCH_MORE : 1))
            break;
    return false;
}

/* ---- the conclusion ---- */

void entries_conclude(struct report *report, struct json_object *list)
{
    g_autoptr(GPtrArray) entries = entries_of(list);
    g_autoptr(GArray) aims = aims_new();
    bool harmed = harms_add(report, entries, aims);
    if (!harmed)
        lossless_add(report, entries);
    if (!changes_add(report, entries, aims))
        verdicts_add(report, entries);
    advice_add(report, entries);
    if (harmed)
        lossless_add(report, entries);
    report_conclude(report);
    cut_add(report, entries);
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        slow_service_add(report, entries, kind);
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
                        texts->len > 1 ? ": " : "", (char *)texts->pdata[i]);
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
