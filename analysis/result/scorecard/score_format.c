/* Formats the values in the main table of a report (the scorecard), such as "3.9 ± 0.6 s". The expectations of a
 * configuration supply the targets that no value may be rounded across. */
#include "analysis/result/scorecard/scorecard.h"

#include <math.h>

#include "analysis/result/result.h"
#include "analysis/text/measure_names.h"

#define LONG_LATENCY_S 1.0
#define VAGUE_RATIO 10

/* Only the text of an expectation has a deadline, the ends of a range, or the limits of a `harm`. */
static void written_targets_add(struct amount_style *style, double value, const char *text)
{
    static const struct unit_scale units[] = {{0.01, "%"}, {1e-6, "us"}, {1e-3, "ms"}, {1, "s"},
                                              {60, "m"},   {3600, "h"},  {86400, "d"}};
    while (*(text += strcspn(text, G_CSET_DIGITS)) != '\0') {
        char *end;
        double number = g_ascii_strtod(text, &end);
        g_autofree char *name = g_strndup(end, strspn(end, G_CSET_a_2_z "%"));
        for (size_t i = 0; i < G_N_ELEMENTS(units); i++)
            if (g_str_equal(name, units[i].name) && style->unit == (*name == '%' ? MEASURE_SHARE : MEASURE_SECONDS))
                amount_style_target(style, value, number * units[i].factor);
        text = end;
    }
}

static struct amount_style entry_style(struct json_object *entry, enum measure_unit unit, double value)
{
    struct amount_style style = {.unit = unit};
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(entry, "expectations", i)) != NULL; i++) {
        if (measure_unit_at(field_text(expectation, "measure")) == unit)
            amount_style_target(&style, value, field_number(expectation, "limit"));
        written_targets_add(&style, value, field_text(expectation, "text"));
    }
    return style;
}

char *entry_amount_words(struct json_object *entry, enum measure_unit unit, double value)
{
    return amount_text(entry_style(entry, unit, value), value);
}

static bool is_rate(enum score_id row)
{
    return row == SCORE_THROUGHPUT || row == SCORE_OFFERED;
}

static struct amount_style row_style(const struct scorecard *card, enum score_id row)
{
    struct amount_style style = entry_style(card->entry, score_rows[row].unit, card->scores[row].value.centre);
    style.period_s = is_rate(row) ? card->rate_period_s : 0;
    return style;
}

struct unit_scale scores_share_period(struct scorecard *cards, size_t count)
{
    double fastest = 0;
    for (size_t i = 0; i < count; i++)
        fastest = fmax(
            fastest, fmax(cards[i].scores[SCORE_OFFERED].value.centre, cards[i].scores[SCORE_THROUGHPUT].value.centre));
    struct unit_scale period = rate_period(fastest);
    for (size_t i = 0; i < count; i++)
        cards[i].rate_period_s = period.factor;
    return period;
}

char *score_row_name(enum score_id row, struct unit_scale period)
{
    const char *name = score_rows[row].name;
    return is_rate(row) ? g_strdup_printf("%.*s/%s", (int)strcspn(name, "/"), name, period.name) : g_strdup(name);
}

char *estimate_cell(struct json_object *entry, enum measure_unit unit, struct interval value)
{
    return estimate_text(entry_style(entry, unit, value.centre), value, true);
}

char *score_words(const struct scorecard *card, enum score_id row)
{
    return estimate_text(row_style(card, row), card->scores[row].value, false);
}

static bool is_outage(enum score_id row)
{
    return row == SCORE_PUBLISH_OUTAGE || row == SCORE_DELIVERY_OUTAGE;
}

/* Whether the bounds of a latency allow both a short and a far longer time, and decide no expectation. */
static bool latency_is_vague(const struct scorecard *card, enum score_id row)
{
    struct interval value = card->scores[row].value;
    struct value_range range = value.range;
    bool is_latency = (row >= SCORE_CONFIRM_MEDIAN && row <= SCORE_END_TO_END_P99) ||
                      (row >= SCORE_SUCCESS_MEDIAN && row <= SCORE_SLOWEST);
    if (!is_latency || !estimate_is_bound(value) || isnan(value.centre))
        return false;
    struct amount_style style = entry_style(card->entry, MEASURE_SECONDS, range.at_least);
    return range.at_least < LONG_LATENCY_S && range.at_most > VAGUE_RATIO * range.at_least && style.below == 0 &&
           range.at_most > fmax(LONG_LATENCY_S, style.above);
}

char *score_cell(const struct scorecard *card, enum score_id row)
{
    struct interval value = card->scores[row].value;
    if (row == SCORE_DEADLINE && isfinite(value.centre)) /* the runs can have different worst groups */
        return fabs(card->scores[row].worst - value.centre) <= 1e-6 * value.centre
                   ? value_words(MEASURE_SECONDS, value.centre)
                   : g_strdup("each group's deadline");
    if (row == SCORE_ON_TIME && value.range.censored != 0 && value.range.at_most == 1 && value.range.at_least < 1)
        return amount_bounds_text(row_style(card, row),
                                  value.range); /* a plain number would claim that jobs were late */
    if ((is_outage(row) || score_rows[row].shown == SHOWN_AS_PART) && value.centre == 0 && !estimate_is_bound(value))
        return g_strdup("none");
    if (latency_is_vague(card, row))
        return g_strdup("unknown");
    return estimate_text(row_style(card, row), value, true);
}

/* The measured value, even if it is only a bound. */
static double measured_value(const struct scorecard *card, enum score_id row)
{
    struct interval value = card->scores[row].value;
    return value.range.censored != 0 ? value.measured.centre : value.centre;
}

static double late_part_s(const struct scorecard *card, enum score_id row)
{
    return measured_value(card, row == SCORE_PUBLISH_OUTAGE ? SCORE_PUBLISH_LATE : SCORE_DELIVERY_LATE);
}

bool score_ran_late(const struct scorecard *card, enum score_id row)
{
    return is_outage(row) && late_part_s(card, row) > measured_value(card, row) / 10;
}

char *score_cell_with_parts(const struct scorecard *card, enum score_id row)
{
    g_autofree char *whole = score_cell(card, row);
    if (!score_ran_late(card, row))
        return g_steal_pointer(&whole);
    double late_s = late_part_s(card, row), stopped_s = measured_value(card, row) - late_s;
    bool of_publishing = row == SCORE_PUBLISH_OUTAGE;
    if (stopped_s < 1e-6)
        return g_strconcat(whole, of_publishing ? " (slow confirms, no stop)" : " (waiting for busy consumers)", NULL);
    if (stopped_s < late_s / 10)
        return g_strconcat(whole, of_publishing ? " (mostly slow confirms)" : " (mostly running late)", NULL);
    g_autofree char *stopped = entry_amount_words(card->entry, MEASURE_SECONDS, stopped_s);
    g_autofree char *late = rounded_words(MEASURE_SECONDS, late_s);
    bool caught_up = stopped_s > late_s && card->scores[row].value.range.censored == 0;
    return g_strdup_printf("%s (%s stopped, %s %s)", whole, stopped, late, caught_up ? "catching up" : "running late");
}
