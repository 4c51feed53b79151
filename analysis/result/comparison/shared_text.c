/* Words what several compared configurations have in common: the range of a measure, their faults and their setup. */
#include "analysis/result/scorecard/score_ranking.h"

#include <math.h>

#include "analysis/result/result.h"
#include "analysis/text/fault_clause.h"
#include "analysis/text/measure_names.h"

enum { FAULTS_NAMED_MAX = 3 };

/* "3.0 s" and "3 s" differ only in their precision. */
static bool amounts_are_equal(const char *one, const char *other)
{
    char *one_unit, *other_unit;
    return g_ascii_strtod(one, &one_unit) == g_ascii_strtod(other, &other_unit) && g_str_equal(one_unit, other_unit);
}

char *scores_span_words(const struct scorecard *cards, size_t count, enum score_id row)
{
    const struct scorecard *least = cards, *most = cards;
    double top = 0;
    for (const struct scorecard *card = cards; card < cards + count; card++) {
        struct interval value = card->scores[row].value;
        bool first = isnan(least->scores[row].value.centre);
        least = first || value.centre < least->scores[row].value.centre ? card : least;
        most = first || value.centre > most->scores[row].value.centre ? card : most;
        top = fmax(top, range_high(value.centre, value.range));
    }
    g_autofree char *low = score_words(least, row), *high = score_words(most, row);
    if (amounts_are_equal(low, high))
        return g_strdup(strlen(low) < strlen(high) ? low : high);
    double centre = most->scores[row].value.centre;
    if (top == centre && least->scores[row].value.range.censored == 0)
        return g_strconcat(low, " to ", high, NULL);
    g_autofree char *from = rounded_words(score_rows[row].unit, least->scores[row].value.centre);
    g_autofree char *to = rounded_words(score_rows[row].unit, isinf(top) ? centre : top);
    if (amounts_are_equal(from, to))
        return g_strconcat(isinf(top) ? "at least " : "", from, NULL);
    return g_strconcat(from, " to ", to, isinf(top) ? " or more" : "", NULL);
}

/* Turns "power-off leader" into "the leader lost power". Complex targets keep the scenario's notation. */
static char *shared_fault_words(const char *fault, bool occurred)
{
    g_auto(GStrv) parts = g_strsplit(fault, " ", 2);
    const char *target = g_strv_length(parts) == 2 ? parts[1] : "";
    const char *simple = "^(?!replicas|any|random)((leader of|followers of|producer|consumer) )?[\\w-]+( \\d+)?$";
    const char *article = g_regex_match_simple("^leader( |$)", target, G_REGEX_RAW, 0)      ? "the "
                          : g_regex_match_simple("^followers( |$)", target, G_REGEX_RAW, 0) ? "all "
                                                                                            : "";
    g_autofree char *who = g_strconcat(article, g_str_equal(target, "all") ? "all nodes" : target, NULL);
    bool is_simple =
        *target != '\0' && !fault_action_has_amount(parts[0]) && g_regex_match_simple(simple, target, G_REGEX_RAW, 0);
    char *clause = occurred && is_simple ? fault_clause(parts[0], who) : NULL;
    return clause != NULL ? clause : g_strdup_printf("'%s'", fault);
}

/* "the leader was killed twice" */
static char *repeated_fault_words(const GPtrArray *faults, const char *fault, bool occurred)
{
    g_autofree char *words = shared_fault_words(fault, occurred);
    guint times = 0;
    for (guint i = 0; i < faults->len; i++)
        times += g_str_equal(faults->pdata[i], fault);
    return times > 2 ? g_strdup_printf("%s %u times", words, times)
                     : g_strconcat(words, times == 2 ? " twice" : "", NULL);
}

char *shared_setup_words(struct json_object *result)
{
    g_autoptr(GPtrArray) faults = field_texts(result, "shared_faults"), setup = field_texts(result, "shared_setup");
    GString *text = g_string_new(field(result, "shared_faults") != NULL ? "Without faults." : "");
    g_autoptr(GPtrArray) clauses = g_ptr_array_new_with_free_func(g_free);
    bool occurred = field_number(field_item(result, result_entries_key(result), 0), "struck.counted") > 0;
    for (guint i = 0, first; i < faults->len; i++) {
        g_ptr_array_find_with_equal_func(faults, faults->pdata[i], g_str_equal, &first);
        if (first == i)
            g_ptr_array_add(clauses, repeated_fault_words(faults, faults->pdata[i], occurred));
    }
    if (faults->len > 0) {
        g_autofree char *names = names_words(clauses, FAULTS_NAMED_MAX);
        g_string_printf(text, "Fault%s: %s.", plural_ending(faults->len), names);
    }
    if (setup->len > 0) {
        g_autofree char *parts = list_words(setup);
        g_string_append_printf(text, "%sSetup: %s.", text->len > 0 ? " " : "", parts);
    }
    return g_string_free(text, FALSE);
}
