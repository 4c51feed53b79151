/* Builds the report tables for an estimate of long-term availability (the scenario key `horizon`): downtime and losses
 * in the period, and their causes. A single configuration gets a line for each measure, and several get a line each. */
#include "analysis/report/tables/period_tables.h"

#include <math.h>

#include "analysis/result/scorecard/scorecard.h"

enum { BRIEF_ESTIMATES_MAX = 6 };
#define DAY_S 86400.0
#define LEAST_SHOWN 0.000001
#define USELESS_LOW 0.01 /* a smaller estimate of a chance says nothing if its bound is at least the next one */
#define USELESS_HIGH 0.5
#define NINES_MAX 9 /* result.json has no more digits */

double period_number(struct json_object *estimate, enum period_id row, const char *part)
{
    return field_number(field(field(estimate, "period"), period_rows[row].key), part);
}

static struct unit_scale scale_of(enum period_id row, double size)
{
    enum measure_unit unit = period_rows[row].unit;
    return unit == MEASURE_SECONDS ? duration_scale(fmax(size, 1)) : unit_scale_of(unit, size);
}

/* Two significant digits; of an availability, those of its rest. A tiny number is rounded up. */
static char *digits_words(enum period_id row, double number)
{
    if (!isfinite(number))
        return g_strdup("unknown");
    if (row >= PERIOD_COSTS)
        number = fmin(number, 100 - pow(10, 2 - NINES_MAX));
    double telling = row >= PERIOD_COSTS ? 100 - number : number;
    if (row < PERIOD_COSTS && number <= LEAST_SHOWN)
        return g_strdup(number > 0 ? G_STRINGIFY(LEAST_SHOWN) : "0");
    double decimals = fmin(1 - floor(log10(telling / 0.995)), NINES_MAX - 2), step = pow(10, -decimals);
    return g_strdup_printf("%.*f", (int)fmax(0, decimals), round(number / step) * step);
}

static bool is_tiny(enum period_id row, double number)
{
    return row < PERIOD_COSTS && number > 0 && number < LEAST_SHOWN;
}

char *period_limit_words(enum period_id row, double number)
{
    struct unit_scale scale = scale_of(row, number);
    g_autofree char *digits = digits_words(row, number * scale.factor);
    return g_strconcat(digits, *scale.name != '\0' ? " " : "", scale.name, NULL);
}

char *odds_words(double chance)
{
    static const char *const names[] = {"", " thousand", " million", " billion", " trillion"};
    if (!(chance > 0 && chance <= 1))
        return g_strdup(chance == 0 ? "0" : "unknown");
    double power = floor(-log10(chance * 0.995)), thousands = floor(power / 3); /* 996 rounds to the next power */
    if (thousands >= (double)G_N_ELEMENTS(names))
        return g_strdup_printf("1 in 10^%.0f", -log10(chance));
    g_autofree char *digits = digits_words(PERIOD_LOST, 1 / chance / pow(1000, thousands));
    return g_strconcat("1 in ", digits, names[(int)thousands], NULL);
}

char *period_number_words(enum period_id row, double number)
{
    if (!is_tiny(row, number))
        return period_limit_words(row, number);
    enum measure_unit unit = period_rows[row].unit;
    return unit == MEASURE_SHARE ? odds_words(number)
                                 : g_strdup_printf("%.1e%s", number, unit == MEASURE_SECONDS ? " s" : "");
}

/* An end of the interval around `value` shares its unit, unless the value is tiny. */
static char *end_words(enum period_id row, double value, double end)
{
    double scaled = end * scale_of(row, value).factor;
    if (is_tiny(row, value) && end > 0)
        return period_rows[row].unit == MEASURE_SHARE ? odds_words(end) : period_number_words(row, end);
    return digits_words(row, is_tiny(row, scaled) ? 0 : scaled);
}

static char *total_cell(struct json_object *total, enum period_id row)
{
    double mean = field_number(total, "value");
    if (mean == 0 && row < PERIOD_COSTS)
        return g_strdup("none seen");
    bool sampled = field(total, "sampled_low") != NULL;
    g_autofree char *value = period_number_words(row, mean);
    g_autofree char *low = end_words(row, mean, field_number(total, sampled ? "sampled_low" : "low"));
    g_autofree char *high = end_words(row, mean, field_number(total, sampled ? "sampled_high" : "high"));
    return g_str_equal(low, high) ? g_steal_pointer(&value) : g_strdup_printf("%s (%s to %s)", value, low, high);
}

const char *period_unknown_loss_key(struct json_object *estimate)
{
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(estimate, "expectations", i)) != NULL; i++)
        if (field_is(expectation, "row", period_rows[PERIOD_LOSS].key) &&
            result_outcome(expectation) != OUTCOME_UNTESTED)
            return NULL; /* the interval has decided it */
    bool useless = period_number(estimate, PERIOD_LOSS, "value") < USELESS_LOW &&
                   period_number(estimate, PERIOD_LOSS, "high") >= USELESS_HIGH;
    return useless ? field_text_or_null(estimate, "loss_promise.prevented_by") : NULL;
}

char *period_cell(struct json_object *estimate, enum period_id row)
{
    if (field(estimate, "period") == NULL || (row == PERIOD_ON_TIME && isnan(period_number(estimate, row, "value"))))
        return g_strdup("no figure");
    if ((row == PERIOD_LOSS || row == PERIOD_LOST) && field_is(estimate, "loss_promise.complete", "true"))
        return g_strdup("none (guaranteed)");
    if (row == PERIOD_LOSS && period_unknown_loss_key(estimate) != NULL)
        return g_strdup_printf("unknown (%s)", period_unknown_loss_key(estimate));
    bool rises = row >= PERIOD_COSTS;
    double bound = period_number(estimate, row, rises ? "low" : "high");
    if (period_number(estimate, row, "value") != rises)
        return total_cell(field(field(estimate, "period"), period_rows[row].key), row);
    if (row == PERIOD_OPERATOR)
        return g_strdup("none seen");
    if (!rises && period_rows[row].unit == MEASURE_SHARE && bound >= 0.995) /* it would read "up to 100 %" */
        return g_strdup("unknown: raise --runs");
    g_autofree char *words = period_number_words(row, bound);
    return g_strconcat(rises ? "at least " : "none seen, up to ", words, NULL);
}

char *horizon_words(struct json_object *estimate)
{
    double horizon_s = field_number(estimate, "horizon"), years = horizon_s / DAY_S / 365;
    if (years == floor(years))
        return years == 1 ? g_strdup("a year") : g_strdup_printf("%.0f years", years);
    return horizon_s > DAY_S ? g_strdup_printf("%g days", horizon_s / DAY_S)
                             : g_strdup_printf("%g h", horizon_s / 3600);
}

/* Rounded down, so that 99.989 % has no four nines. */
static char *nines_cell(struct json_object *estimate)
{
    double share = period_number(estimate, PERIOD_AVAILABILITY, "value");
    double shown = share == 1 ? period_number(estimate, PERIOD_AVAILABILITY, "low") : share;
    double nines = floor(10 * fmin(fabs(log10(1 - shown)), NINES_MAX)) / 10;
    return isnan(share) ? g_strdup("") : g_strdup_printf("%s%.1f", share == 1 ? "> " : "", nines);
}

static bool row_is_shown(struct json_object *result, enum period_id row)
{
    struct json_object *estimate;
    bool shown = row < PERIOD_FAILED;
    for (guint i = 0; (estimate = field_item(result, "estimates", i)) != NULL; i++)
        shown |= period_number(estimate, row, "hits") > 0;
    return shown;
}

/* The part of a downtime in which work moved. 0: it is below a tenth, or this is another row. */
static double late_s(struct json_object *estimate, enum period_id row)
{
    if (row > PERIOD_DELIVERY_DOWNTIME)
        return 0;
    double downtime_s = period_number(estimate, row, "value");
    double moving_s = downtime_s - period_number(estimate, PERIOD_PUBLISH_STOPPED + row, "value");
    return moving_s > downtime_s / 10 ? moving_s : 0;
}

/* "4.0 h (3.5 to 4.5): 3.0 h stopped, 60 min running late" */
static char *cell_with_parts(struct json_object *estimate, enum period_id row)
{
    g_autofree char *whole = period_cell(estimate, row);
    if (late_s(estimate, row) == 0)
        return g_steal_pointer(&whole);
    g_autofree char *stopped = period_number_words(row, period_number(estimate, PERIOD_PUBLISH_STOPPED + row, "value"));
    g_autofree char *late = period_number_words(row, late_s(estimate, row));
    return g_strdup_printf("%s: %s stopped, %s running late", whole, stopped, late);
}

static bool any_ran_late(struct json_object *result)
{
    struct json_object *estimate;
    for (guint i = 0; (estimate = field_item(result, "estimates", i)) != NULL; i++)
        if (late_s(estimate, PERIOD_PUBLISH_DOWNTIME) + late_s(estimate, PERIOD_DELIVERY_DOWNTIME) > 0)
            return true;
    return false;
}

static bool has_on_time(struct json_object *result)
{
    struct json_object *estimate;
    for (guint i = 0; (estimate = field_item(result, "estimates", i)) != NULL; i++)
        if (!isnan(period_number(estimate, PERIOD_ON_TIME, "value")))
            return true;
    return false;
}

static void single_add(const struct subject *subject, struct json_object *estimate)
{
    g_autofree char *span = horizon_words(estimate), *head = g_strdup_printf("k:in %s|t:mean (95 %% interval)", span);
    g_autofree char *share = period_cell(estimate, PERIOD_AVAILABILITY), *nines = nines_cell(estimate);
    struct page_table *table = report_table(subject->report, "", head);
    if (has_on_time(subject->result)) {
        cell_add(table, period_rows[PERIOD_ON_TIME].name);
        cell_take(table, period_cell(estimate, PERIOD_ON_TIME));
    }
    cell_add(table, period_rows[PERIOD_AVAILABILITY].name);
    cell_take(table, g_strdup_printf("%s, %s nines", share, nines));
    for (enum period_id row = 0; row <= PERIOD_OPERATOR; row++) {
        if (row == PERIOD_PUBLISH_STOPPED || row == PERIOD_DELIVERY_STOPPED || !row_is_shown(subject->result, row))
            continue;
        cell_add(table, period_rows[row].name);
        cell_take(table, cell_with_parts(estimate, row));
    }
}

static bool cause_matters(struct json_object *estimate, struct json_object *cause, double least_share)
{
    bool matters = false;
    for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++)
        matters |= field_number(field(cause, period_rows[row].key), "value") >
                   least_share * period_number(estimate, row, "value");
    return matters;
}

/* The short answer leaves out the causes below a hundredth of the downtime. */
static void causes_table_add(const struct subject *subject, struct json_object *estimate, const char *caption)
{
    struct page_table *table =
        report_table(subject->report, caption, "k:downtime by cause|n:times|n:publishing|n:delivery|t:example");
    bool brief = !subject->wishes.verbose && !subject->wishes.stories;
    struct json_object *cause;
    for (guint i = 0; (cause = field_item(estimate, "causes", i)) != NULL; i++) {
        if (!cause_matters(estimate, cause, brief ? 0.01 : 0))
            continue;
        double times = field_number(cause, "episodes");
        cell_add(table, field_text(cause, "name"));
        cell_take(table, isnan(times) ? g_strdup("") : period_number_words(PERIOD_LOST, times));
        for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++)
            cell_take(table, total_cell(field(cause, period_rows[row].key), row));
        cell_add(table, field_text(cause, "example"));
    }
}

static struct page_table *lines_begin(const struct subject *subject, const char *caption)
{
    struct page_table *table = report_table(subject->report, caption, "");
    column_add(table, 'k', "");
    return table;
}

static void downtimes_add(const struct subject *subject)
{
    struct json_object *estimate = field_item(subject->result, "estimates", 0);
    g_autoptr(GPtrArray) paths = field_keys(estimate, "values");
    g_autofree char *varied = list_words(paths);
    g_autofree char *caption = g_strconcat("Means with 95 % intervals", paths->len > 0 ? ", by " : "", varied, NULL);
    struct page_table *table = lines_begin(subject, caption);
    bool judged = report_find(subject->report, "verdict") != NULL;
    if (judged)
        column_add(table, 't', "verdict");
    column_add(table, 'n', period_rows[PERIOD_AVAILABILITY].name);
    column_add(table, 'n', "nines");
    column_add(table, 'n', period_rows[PERIOD_PUBLISH_DOWNTIME].name);
    column_add(table, 'n', period_rows[PERIOD_DELIVERY_DOWNTIME].name);
    for (guint i = 0; (estimate = field_item(subject->result, "estimates", i)) != NULL; i++) {
        double share = period_number(estimate, PERIOD_AVAILABILITY, "value");
        cell_add(table, field_text(estimate, "name"));
        if (judged)
            cell_add(table,
                     field(estimate, "excluded") != NULL ? "excluded" : outcome_rows[result_outcome(estimate)].shown);
        cell_take(table, share < 1 ? period_number_words(PERIOD_AVAILABILITY, share)
                                   : period_cell(estimate, PERIOD_AVAILABILITY));
        cell_take(table, nines_cell(estimate));
        cell_take(table, period_cell(estimate, PERIOD_PUBLISH_DOWNTIME));
        cell_take(table, period_cell(estimate, PERIOD_DELIVERY_DOWNTIME));
        row_mark(table, result_outcome(estimate) == OUTCOME_FAILED);
    }
}

static void rows_add(const struct subject *subject, enum period_id first, enum period_id last)
{
    struct page_table *table = lines_begin(subject, "");
    struct json_object *estimate;
    report_last(subject->report)->detail = field_count(subject->result, "estimates") > BRIEF_ESTIMATES_MAX;
    for (enum period_id row = first; row <= last; row++)
        column_add(table, 'n', period_rows[row].name);
    for (guint i = 0; (estimate = field_item(subject->result, "estimates", i)) != NULL; i++) {
        if (field(estimate, "period") == NULL)
            continue;
        cell_add(table, field_text(estimate, "name"));
        for (enum period_id row = first; row <= last; row++)
            cell_take(table, period_cell(estimate, row));
    }
}

void period_tables_add(const struct subject *subject)
{
    struct json_object *estimate = field_item(subject->result, "estimates", 0);
    bool single = field_count(subject->result, "estimates") == 1;
    if (single && field(estimate, "period") == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "Scorecard of the period");
    if (single) {
        single_add(subject, estimate);
    } else {
        downtimes_add(subject);
        if (has_on_time(subject->result))
            rows_add(subject, PERIOD_ON_TIME, PERIOD_ON_TIME);
        if (any_ran_late(subject->result))
            rows_add(subject, PERIOD_PUBLISH_STOPPED, PERIOD_DELIVERY_STOPPED);
        rows_add(subject, PERIOD_LONG_OUTAGE, PERIOD_LOSS);
        rows_add(subject, PERIOD_LOST,
                 row_is_shown(subject->result, PERIOD_FAILED) ? PERIOD_FAILED : PERIOD_DUPLICATED);
        if (row_is_shown(subject->result, PERIOD_OPERATOR))
            rows_add(subject, PERIOD_OPERATOR, PERIOD_OPERATOR);
    }
    report_add(subject->report, BLOCK_SECTION, "Causes")->detail = !single;
    for (guint i = 0; (estimate = field_item(subject->result, "estimates", i)) != NULL; i++)
        causes_table_add(subject, estimate, single ? "" : field_text(estimate, "name"));
}
