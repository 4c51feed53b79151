/* Says in at most three sentences which variant of a table of failures to use: which one loses nothing and how long it
 * stops, when another one is better, and what separates those that tie. */
#include <math.h>

#include "analysis/report/matrix/matrix_ranking.h"
#include "analysis/report/matrix/report_matrix.h"

/* ---- words ---- */

/* The ending of a verb with so many subjects. */
static const char *verb_ending(guint subjects)
{
    return subjects == 1 ? "s" : "";
}

static const char *name_of(const struct decision *decision, const struct standing *standing)
{
    const char *name = matrix_variant(decision->matrix, standing->variant);
    return g_str_equal(name, "base") && decision->matrix->variants == 1 ? "the system" : name;
}

static void names_append(GString *text, const GPtrArray *names, const char *conjunction)
{
    for (guint i = 0; i < names->len; i++) {
        if (i > 0)
            g_string_append(text, i + 1 < names->len ? ", " : conjunction);
        g_string_append(text, names->pdata[i]);
    }
}

static void seconds_append(GString *text, const char *before, double seconds)
{
    g_autofree char *number = matrix_seconds_words(seconds);
    g_string_append_printf(text, "%s%s s", before, number);
}

static void set_append(GString *text, const struct fault_matrix *matrix, guint set)
{
    g_autofree char *clause = matrix_set_clause(matrix, set);
    g_string_append_printf(text, " %s%s", set == matrix->calm ? "even " : "", clause);
}

static void sentence_add(struct report *report, GString *text)
{
    *text->str = g_ascii_toupper(*text->str);
    if (text->len > 0)
        report_add(report, BLOCK_ANSWER, "%s.", text->str);
    g_string_truncate(text, 0);
}

/* ---- the first sentence ---- */

struct span { /* of the means of the chosen variants; NAN: they have none */
    double least, most;
    bool is_bound;
};

static struct span chosen_span(const struct decision *decision, guint set, enum matrix_measure measure)
{
    struct span span = {NAN, NAN, false};
    FOR_STANDINGS(one, decision) {
        struct interval value = matrix_estimate(decision->matrix, set, one->variant, measure);
        if (one->chosen && matrix_untested(decision->matrix, set, one->variant) == NULL)
            span = (struct span){fmin(span.least, value.centre), fmax(span.most, value.centre),
                                 span.is_bound || estimate_is_bound(value)};
    }
    return span;
}

static void stop_append(GString *text, struct span stop, guint subjects)
{
    if (stop.most == 0) {
        g_string_append(text, subjects == 1 ? "does not stop" : "do not stop");
        return;
    }
    g_string_append_printf(text, "stop%s for ", verb_ending(subjects));
    if (stop.is_bound) {
        seconds_append(text, "at least ", stop.least);
    } else if (stop.least == 0) {
        seconds_append(text, "up to ", stop.most);
    } else if (stop.most > MATRIX_MATERIAL * stop.least) {
        seconds_append(text, "", stop.least);
        seconds_append(text, " to ", stop.most);
    } else {
        seconds_append(text, "", (stop.least + stop.most) / 2);
    }
}

/* Returns whether it has named exactly the chosen variants, so that a pronoun can follow. */
static bool verdict_append(GString *text, const struct decision *decision, const struct standing *best, guint chosen)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    FOR_STANDINGS(one, decision)
        if (one->keys[BY_VERDICT] == best->keys[BY_VERDICT])
            g_ptr_array_add(names, (char *)name_of(decision, one));
    if (best->keys[BY_VERDICT] == FAILS && decision->standings->len > 1) {
        g_string_append(text, "none meets your expectations in every failure; ");
        return false;
    }
    static const char *const verbs[][2] = {[PASSES] = {"meet", "your expectations"},
                                           [IS_UNSURE] = {"fail", "no expectation, but some cells are undecided"},
                                           [FAILS] = {"fail", "your expectations"}};
    if (names->len < decision->standings->len)
        g_string_append(text, "only ");
    names_append(text, names, " and ");
    g_string_append_printf(text, " %s%s %s; ", verbs[best->keys[BY_VERDICT]][0], verb_ending(names->len),
                           verbs[best->keys[BY_VERDICT]][1]);
    return names->len == chosen;
}

static void loss_append(GString *text, const struct decision *decision, const struct standing *best, guint subjects)
{
    guint losses = best->keys[BY_LOSSES];
    if (losses == 1 || (losses > 0 && best->loss_set == decision->matrix->calm)) {
        g_string_append_printf(text, "lose%s messages", verb_ending(subjects));
        set_append(text, decision->matrix, best->loss_set);
    } else if (losses > 0) {
        g_string_append_printf(text, "lose%s messages in %u of %u failures", verb_ending(subjects), losses,
                               best->tested + best->untested);
    } else if (best->risk != LOSS_GAPS) {
        g_string_append_printf(text, "lost nothing in these runs, but can lose messages %s",
                               loss_gaps[best->risk].risk);
    } else if (!matrix_has_waits(decision->matrix) || best->untested > 0) {
        g_string_append_printf(text, "lost nothing in the %u tested failure%s", best->tested,
                               plural_ending(best->tested));
    } else {
        g_string_append_printf(text, "lose%s nothing", verb_ending(subjects));
    }
}

/* Chosen variants can lose messages in different rows, and then share no statement about one. */
static bool chosen_lose_alike(const struct decision *decision, const struct standing *best)
{
    bool alike = true;
    FOR_STANDINGS(one, decision)
        alike &= !one->chosen || (one->loss_set == best->loss_set && one->risk == best->risk);
    return alike;
}

static void choice_append(GString *text, const struct decision *decision, const struct standing *best)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    bool all_lose = true, is_safe = matrix_has_waits(decision->matrix);
    FOR_STANDINGS(one, decision) {
        all_lose &= one->keys[BY_LOSSES] > 0;
        if (!one->chosen)
            continue;
        g_ptr_array_add(names, (char *)name_of(decision, one));
        is_safe &= one->keys[BY_LOSSES] == 0 && one->risk == LOSS_GAPS && one->untested == 0;
    }
    bool is_named = matrix_has_expectations(decision->matrix) && verdict_append(text, decision, best, names->len);
    bool advises = is_safe && !is_named && decision->standings->len > names->len;
    bool is_safest = all_lose && !is_named && decision->standings->len > names->len;
    if (is_safest)
        g_string_append_printf(text, "all lose messages; the safest %s ", names->len == 1 ? "is" : "are");
    if (advises)
        g_string_append(text, "to lose nothing, use ");
    if (is_named)
        g_string_append(text, names->len == 1 ? "it" : "they");
    else
        names_append(text, names, advises ? " or " : " and ");
    if (is_safest)
        g_string_append(text, ", which");
    if (!advises && chosen_lose_alike(decision, best))
        loss_append(g_string_append_c(text, ' '), decision, best, names->len);
    else if (!advises)
        g_string_append(text, best->keys[BY_LOSSES] > 0 ? " lose messages" : " lost nothing, but guarantee nothing");
    struct span stop = chosen_span(decision, decision->main_set, MATRIX_ANY_STOP);
    if (isnan(stop.most))
        return;
    if (is_safe)
        g_string_append(text, advises ? ", which " : ", and ");
    else
        g_string_append(text, names->len == 1 ? "; it " : "; they ");
    stop_append(text, stop, names->len);
    set_append(text, decision->matrix, decision->main_set);
}

/* ---- the second sentence: when another variant is better ---- */

static void lead_append(GString *text, const struct fault_matrix *matrix, struct lead lead, guint subjects)
{
    g_string_append_printf(text, "wait%s less", verb_ending(subjects));
    set_append(text, matrix, lead.set);
    seconds_append(text, " (", lead.own_s);
    seconds_append(text, " against ", lead.other_s);
    g_string_append_c(text, ')');
}

static void confirm_lead_append(GString *text, double seconds, guint subjects)
{
    g_autofree char *amount = rounded_words(MEASURE_SECONDS, seconds);
    g_string_append_printf(text, "confirm%s %s sooner", verb_ending(subjects), amount);
}

static void advantage_append(GString *text, const struct decision *decision, const struct standing *one,
                             const struct standing *best, guint subjects)
{
    const struct fault_matrix *matrix = decision->matrix;
    double stop_s = matrix_estimate(matrix, decision->main_set, one->variant, MATRIX_ANY_STOP).centre;
    double chosen_s = chosen_span(decision, decision->main_set, MATRIX_ANY_STOP).least;
    double sooner_s = confirm_lead_s(matrix, one->variant, best->variant);
    struct lead lead = lead_over(matrix, one->variant, best->variant);
    bool stops_less = chosen_s > MATRIX_MATERIAL * stop_s && chosen_s - stop_s >= matrix_rows[MATRIX_WAIT].minor &&
                      matrix_untested(matrix, decision->main_set, one->variant) == NULL;
    if (one->keys[BY_LOSSES] == 0 && best->keys[BY_LOSSES] > 0) {
        g_string_append(text, "lost nothing");
    } else if (stops_less) {
        stop_append(text, (struct span){stop_s, stop_s, false}, subjects);
        g_string_append(text, " then");
    } else if (sooner_s > 0) {
        confirm_lead_append(text, sooner_s, subjects);
    } else if (lead_s(lead) >= DECISIVE_S) {
        lead_append(text, matrix, lead, subjects);
    } else {
        return;
    }
    g_string_append(text, ", but ");
}

static void drawback_append(GString *text, const struct decision *decision, const struct standing *one,
                            const struct standing *best, guint subjects)
{
    const struct fault_matrix *matrix = decision->matrix;
    const char *ending = verb_ending(subjects);
    bool risks_more = one->keys[BY_BROKER_RISK] > best->keys[BY_BROKER_RISK] ||
                      (one->keys[BY_LOSSES] == 0 && one->keys[BY_ANY_RISK] > best->keys[BY_ANY_RISK]);
    if (risks_more) {
        g_string_append_printf(text, "can lose messages %s", loss_gaps[one->risk].risk);
    } else if (one->keys[BY_LOSSES] > best->keys[BY_LOSSES]) {
        loss_append(text, decision, one, subjects);
    } else if (one->keys[BY_VERDICT] > best->keys[BY_VERDICT]) {
        g_string_append_printf(text, one->keys[BY_VERDICT] == FAILS ? "fail%s an expectation" : "remain%s undecided",
                               ending);
    } else if (one->keys[BY_HARMS] > best->keys[BY_HARMS]) {
        g_string_append_printf(text, "leave%s messages unserved", ending);
        set_append(text, matrix, one->harm_set);
    } else if (one->keys[BY_FAILED_ROWS] > best->keys[BY_FAILED_ROWS]) {
        g_string_append_printf(text, "fail%s in more rows (%u against %u)", ending, one->keys[BY_FAILED_ROWS],
                               best->keys[BY_FAILED_ROWS]);
    } else {
        struct lead lead = lead_over(matrix, best->variant, one->variant);
        g_string_append_printf(text, "wait%s longer", ending);
        if (lead_s(lead) == 0) /* another chosen variant has beaten it */
            return;
        set_append(text, matrix, lead.set);
        seconds_append(text, " (", lead.other_s);
        seconds_append(text, " against ", lead.own_s);
        g_string_append_c(text, ')');
    }
}

static char *balance_words(const struct decision *decision, const struct standing *one, const struct standing *best,
                           guint subjects)
{
    GString *text = g_string_new(" ");
    advantage_append(text, decision, one, best, subjects);
    drawback_append(text, decision, one, best, subjects);
    return g_string_free(text, FALSE);
}

/* Variants with the same balance share a clause. The table has those beyond the first few. */
static void others_append(GString *text, const struct decision *decision, const struct standing *best)
{
    enum { CLAUSES_MAX = 4 };
    g_autoptr(GPtrArray) told = g_ptr_array_new_with_free_func(g_free);
    FOR_STANDINGS(one, decision) {
        g_autofree char *own = one->chosen ? NULL : balance_words(decision, one, best, 1);
        if (own == NULL || told->len == CLAUSES_MAX || g_ptr_array_find_with_equal_func(told, own, g_str_equal, NULL))
            continue;
        g_autoptr(GPtrArray) names = g_ptr_array_new();
        FOR_STANDINGS(other, decision) {
            g_autofree char *theirs = other->chosen ? NULL : balance_words(decision, other, best, 1);
            if (g_strcmp0(own, theirs) == 0)
                g_ptr_array_add(names, (char *)name_of(decision, other));
        }
        g_autofree char *shared = balance_words(decision, one, best, names->len);
        names_append(g_string_append(text, told->len > 0 ? "; " : ""), names, " and ");
        g_string_append(text, shared);
        g_ptr_array_add(told, g_steal_pointer(&own));
    }
}

static void lacking_designs_append(GString *text, const struct fault_matrix *matrix)
{
    g_autofree char *clause = matrix_lacking_words(matrix);
    if (clause != NULL)
        g_string_append_printf(text, "%s%s", text->len > 0 ? "; " : "", clause);
}

/* ---- the third sentence: what separates the chosen variants ---- */

static void tie_append(GString *text, const struct decision *decision)
{
    enum { CLAUSES_MAX = 2 };
    const struct fault_matrix *matrix = decision->matrix;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    g_autoptr(GString) leads = g_string_new(NULL);
    guint clauses = 0;
    double largest_s = 0;
    FOR_STANDINGS(one, decision) {
        if (!one->chosen)
            continue;
        struct lead best = {0};
        double sooner_s = 0;
        FOR_STANDINGS(other, decision) {
            if (!other->chosen)
                continue;
            struct lead lead = lead_over(matrix, one->variant, other->variant);
            best = lead_s(lead) > lead_s(best) ? lead : best;
            sooner_s = fmax(sooner_s, confirm_lead_s(matrix, one->variant, other->variant));
        }
        g_ptr_array_add(names, (char *)name_of(decision, one));
        if ((lead_s(best) == 0 && sooner_s == 0) || clauses == CLAUSES_MAX)
            continue;
        g_string_append_printf(leads, "%s%s ", clauses++ > 0 ? ", and " : "", name_of(decision, one));
        if (lead_s(best) > 0)
            lead_append(leads, matrix, best, 1);
        else
            confirm_lead_append(leads, sooner_s, 1);
        largest_s = fmax(largest_s, lead_s(best));
    }
    if (names->len < 2)
        return;
    names_append(text, names, " and ");
    if (clauses == 0)
        g_string_append(text, " tie: the runs show no clear difference in their waits or latencies");
    else
        g_string_append_printf(text, largest_s < DECISIVE_S ? " tie, but %s" : " differ: %s", leads->str);
}

void matrix_decision_add(struct report *report, const struct fault_matrix *matrix)
{
    const struct decision decision = decision_make(matrix);
    g_autoptr(GArray) standings = decision.standings;
    if (standings->len == 0)
        return;
    const struct standing *best = (const struct standing *)(void *)standings->data;
    while (!best->chosen)
        best++;
    g_autoptr(GString) text = g_string_new(NULL);
    choice_append(text, &decision, best);
    sentence_add(report, text);
    others_append(text, &decision, best);
    lacking_designs_append(text, matrix);
    sentence_add(report, text);
    tie_append(text, &decision);
    sentence_add(report, text);
}
