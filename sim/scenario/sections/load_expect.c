/* expect: each key is the path of a measure, and its value a condition. `lost: 0` and `lost: {every-run: 0}` must hold
 * in every run, `{mean: 2 +- 1%}` for the mean of all runs. If the path leads to a list, a word before it selects the
 * entries: `all failover.recovery`, `any ...` or `count ...`. The key `harm` is no measure: it forbids each harm that
 * it does not name. */
#include <math.h>
#include <string.h>

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/loss_chance.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/sections/load_jobs.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/suggestions/key_advice.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/value.h"

/* ---- conditions: `200ms`, `< 200ms`, `2..3`, `2 +- 1%`, `more than 0`, `at least 99.9%` ----
 *
 * The bounds are doubles, because result.json holds doubles. A number is read as a decimal and converted by a single
 * correctly rounded division, so 0.1 gives the same double on every machine.
 *
 * Durations need a unit, because `confirm.p99: < 200` would otherwise mean 200 seconds. The exception is `2 +- 1%`, the
 * form for theoretical values: it is in seconds, as in result.json. */

struct condition {
    uint8_t kind;       /* enum scenario_condition */
    double low, high;   /* NEAR: the value and the half-width allowed */
    bool is_percentage; /* of the messages */
};

static const struct {
    const char *words;
    uint8_t kind;
} comparisons[] = {
    {"<=", CONDITION_AT_MOST},      {">=", CONDITION_AT_LEAST},      {"<", CONDITION_LESS},
    {">", CONDITION_MORE},          {"=", CONDITION_EQUAL},          {"more than ", CONDITION_MORE},
    {"less than ", CONDITION_LESS}, {"at most ", CONDITION_AT_MOST}, {"at least ", CONDITION_AT_LEAST},
    {"below ", CONDITION_LESS},     {"above ", CONDITION_MORE},      {"exactly ", CONDITION_EQUAL},
};

static double ratio(uint64_t digits, unsigned scale)
{
    double divisor = 1;
    while (scale-- > 0)
        divisor *= 10; /* exact up to 10^22 */
    return (double)digits / divisor;
}

static char *share_read(const char *text, double *ret)
{
    const char *at = text;
    struct decimal number;
    if (!decimal_scan(&at, &number) || (*at != '\0' && !g_str_equal(at, "%")))
        return g_strdup_printf("'%s' is not a percentage: write for example 99.9%%", text);
    double share = ratio(number.digits, number.scale + (*at == '%' ? 2 : 0));
    if (share > 1 && *at == '\0' && share <= 100)
        return g_strdup_printf("'%s' needs a percent sign: write %s%%", text, text);
    if (share > 1)
        return g_strdup_printf("'%s' is more than 100%%", text);
    *ret = share;
    return NULL;
}

static char *number_read(const char *text, bool whole, double *ret)
{
    const char *at = text;
    struct decimal number;
    if (!decimal_scan(&at, &number))
        return g_strdup_printf("'%s' is not a number", text);
    if (whole && strchr(at, '%'))
        return g_strdup_printf("'%s': only a count of messages can be a percentage, so write a number", text);
    if (g_str_equal(at, "/s"))
        return g_strdup_printf("'%s': write only a number; a throughput is in messages per second", text);
    if (*at != '\0')
        return g_strdup_printf("'%s': this measure has no unit, so write only a number", text);
    if (whole && number.scale > 0)
        return g_strdup_printf("'%s': this measure is a count, so write a whole number", text);
    *ret = ratio(number.digits, number.scale);
    return NULL;
}

static char *seconds_read(const char *text, double *ret)
{
    int64_t ns;
    char *problem = value_duration(text, &ns);
    if (!problem)
        *ret = ratio((uint64_t)ns, 9);
    return problem;
}

static char *quantity_read(const char *text, enum measure_unit unit, double *ret)
{
    switch (unit) {
    case MEASURE_SECONDS:
        return seconds_read(text, ret);
    case MEASURE_SHARE:
        return share_read(text, ret);
    default:
        return number_read(text, unit == MEASURE_COUNT, ret);
    }
}

/* Reads `2 +- 1%` or `3.7s +- 20ms`: the tolerance is a percentage of the value, or has the unit of the value. */
static char *near_read(const char *value, const char *tolerance, enum measure_unit unit, struct condition *ret)
{
    double middle, half;
    g_autofree char *not_bare = number_read(value, false, &middle);
    if (unit == MEASURE_COUNT || (unit == MEASURE_SECONDS && !not_bare))
        unit = MEASURE_NUMBER;
    char *problem = quantity_read(value, unit, &middle);
    if (problem)
        return problem;
    uint32_t ppm;
    if (g_str_has_suffix(tolerance, "%")) {
        problem = value_share(tolerance, &ppm);
        half = problem ? 0 : middle * (double)ppm / 1e6;
    } else {
        problem = quantity_read(tolerance, unit, &half);
    }
    if (!problem && half <= 0)
        problem = g_strdup("the tolerance after '+-' must be above 0");
    if (!problem)
        *ret = (struct condition){.kind = CONDITION_NEAR, .low = middle, .high = half};
    return problem;
}

static char *between_read(const char *low, const char *high, enum measure_unit unit, struct condition *ret)
{
    struct condition between = {.kind = CONDITION_BETWEEN};
    char *problem = quantity_read(low, unit, &between.low);
    if (!problem)
        problem = quantity_read(high, unit, &between.high);
    if (!problem && between.low > between.high)
        problem = g_strdup("in a..b, write the lower value first");
    if (!problem)
        *ret = between;
    return problem;
}

typedef char *(*pair_read)(const char *left, const char *right, enum measure_unit unit, struct condition *ret);

static char *pair_split(const char *text, const char *sign, const char *at, enum measure_unit unit, pair_read read,
                        struct condition *ret)
{
    g_autofree char *left = g_strstrip(g_strndup(text, (size_t)(at - text)));
    g_autofree char *right = g_strstrip(g_strdup(at + strlen(sign)));
    return read(left, right, unit, ret);
}

/* Reads a condition on a measure with this unit. Returns NULL, or the problem (the caller frees it). `bare` is the
 * comparison for a value without an operator. */
static char *condition_read(const char *text, enum measure_unit unit, enum measure_bare bare, struct condition *ret)
{
    static const uint8_t kinds[] = {
        [BARE_EXACTLY] = CONDITION_EQUAL, [BARE_AT_LEAST] = CONDITION_AT_LEAST, [BARE_AT_MOST] = CONDITION_AT_MOST};
    const char *near = strstr(text, "+-"), *between = strstr(text, "..");
    if (g_str_equal(text, "any")) {
        *ret = (struct condition){.kind = CONDITION_AT_LEAST};
        return NULL;
    }
    if (near)
        return pair_split(text, "+-", near, unit, near_read, ret);
    if (between)
        return pair_split(text, "..", between, unit, between_read, ret);
    struct condition condition = {.kind = kinds[bare]};
    const char *value = text;
    for (size_t i = 0; i < G_N_ELEMENTS(comparisons) && value == text; i++)
        if (g_str_has_prefix(text, comparisons[i].words)) {
            condition.kind = comparisons[i].kind;
            value += strlen(comparisons[i].words);
        }
    value += strspn(value, " ");
    if (!g_ascii_isdigit(*value))
        return g_strdup(
            "invalid condition: write for example 0, < 200ms, 2..3, 2 +- 1%, more than 0, at most 5 or at least 99.9%");
    char *problem = quantity_read(value, unit, &condition.low);
    if (!problem)
        *ret = condition;
    return problem;
}

/* Reads a condition on a count of messages, which can be a percentage. A tolerance after `+-` is relative anyway. */
static char *messages_condition_read(const char *text, enum measure_bare bare, bool more_is_better,
                                     struct condition *ret)
{
    const char *tolerance = strstr(text, "+-");
    g_autoptr(GString) numbers = g_string_new_len(text, tolerance ? tolerance - text : -1);
    if (g_string_replace(numbers, " %", "", 0) + g_string_replace(numbers, "%", "", 0) == 0)
        return condition_read(text, MEASURE_COUNT, bare, ret);
    g_string_append(numbers, tolerance ? tolerance : "");
    char *problem = condition_read(numbers->str, MEASURE_NUMBER, more_is_better ? BARE_AT_LEAST : BARE_AT_MOST, ret);
    ret->is_percentage = ret->low > 0 || ret->high > 0; /* 0% is no message in any run */
    return problem;
}

/* ---- expectations ---- */

/* Reports a path that contains the name of a missing queue or client group. */
static void reference_check(struct loading *loading, const char *path, struct place at)
{
    uint32_t offset;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(path, &offset, &problem);
    const char *kind = path_at(parts, 0)->text;
    bool queue = g_str_equal(kind, "queues"), consumer = g_str_equal(kind, "consumers");
    if (g_str_equal(kind, "partitions"))
        problem_add(&loading->problems, at, "'expect' does not support single partitions: use queues.NAME instead");
    if (g_str_equal(kind, "producers") && loading->served)
        problem_add(&loading->problems, at, "a run with a real program does not measure producer groups");
    if (!queue && !consumer && !g_str_equal(kind, "producers") && !g_str_equal(kind, "dependencies"))
        return;
    const char *name = path_at(parts, 1)->text;
    if (g_str_equal(kind, "dependencies")) {
        dependency_named(loading, name, at);
        return;
    }
    g_autofree char *shown = problem_shown(name);
    uint32_t index = queue ? scenario_queue_find(loading, name)
                           : (consumer ? scenario_consumer_find : scenario_producer_find)(loading->scenario, name);
    if (index == UINT32_MAX || (!queue && !consumer && loading->scenario->producers[index].stage != 0))
        problem_add(&loading->problems, at, "there is no %.*s '%s'", (int)strlen(kind) - 1, kind, shown);
}

/* The key of an expectation, resolved. */
struct subject {
    const struct tree_node *name;
    const char *path; /* full */
    enum measure_unit unit;
    enum measure_bare bare;
    enum scenario_expect_list list;
    bool has_forms; /* `every-run` or `mean` */
};

/* The comparison that reports show for a value that was written without one. */
static const char *condition_sign(const char *wanted, const struct condition *condition)
{
    return !g_ascii_isdigit(*wanted)               ? ""
           : condition->kind == CONDITION_AT_LEAST ? "at least "
           : condition->kind == CONDITION_AT_MOST  ? "at most "
                                                   : "= ";
}

static struct scenario_expectation *expectation_add(struct loading *loading, const struct subject *subject,
                                                    enum scenario_expect_over over, const char *wanted,
                                                    const struct condition *condition)
{
    struct scenario *scenario = loading->scenario;
    const struct tree_node *name = subject->name;
    scenario->expectations =
        g_renew(struct scenario_expectation, scenario->expectations, scenario->expectation_count + 1);
    g_autofree char *full = measure_spelled_out(name->text, false);
    const char *sign = condition_sign(wanted, condition), *mean = over == EXPECT_MEAN ? ", mean over runs" : "";
    scenario->expectations[scenario->expectation_count++] = (struct scenario_expectation){
        .path = g_strdup(subject->path),
        .text = g_strdup_printf("%s %s%s%s", name->text, sign, wanted, mean),
        .over = (uint8_t)over,
        .list = (uint8_t)subject->list,
        .condition = condition->kind,
        .plain = full != NULL && !path_names_equal(name->text + path_owner_length(name->text), PUBLISH_OUTAGE_KEY),
        .bare = !subject->has_forms,
        .low = condition->low,
        .high = condition->high,
        .percentages = condition->is_percentage,
    };
    return &scenario->expectations[scenario->expectation_count - 1];
}

/* ---- on-time: `99% within 30s` ---- */

/* The deadline of the whole run, or of the queue or producer group in this path. NULL: it does not exist. */
static int64_t *deadline_of(struct loading *loading, const char *path)
{
    struct scenario *scenario = loading->scenario;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(path, &(uint32_t){0}, &problem);
    if (g_str_equal(path, ON_TIME_PATH))
        return &scenario->on_time_ns;
    bool of_queue = g_str_equal(path_at(parts, 0)->text, "queues");
    const char *name = path_at(parts, 1)->text;
    uint32_t index = of_queue ? scenario_queue_find(loading, name) : scenario_producer_find(scenario, name);
    if (index == UINT32_MAX)
        return NULL;
    return of_queue ? &scenario->queues[index].on_time_ns : &scenario->producers[index].on_time_ns;
}

/* Stores the deadline, and cuts it off the condition. Returns NULL, or the problem. */
static char *deadline_read(struct loading *loading, const char *path, char *condition)
{
    char *within = strstr(condition, "within");
    int64_t *known_ns = deadline_of(loading, path), deadline_ns = loading->scenario->deadline_ns;
    if (loading->served)
        return g_strdup("'on-time' cannot follow jobs through a real program: expect completion.p99 instead");
    if (within == NULL && !loading->scenario->sets_deadline)
        return g_strdup("'on-time' needs a deadline: write for example 99% within 30s");
    if (within != NULL) {
        *within = '\0';
        g_strchomp(condition);
        char *problem = value_duration(g_strchug(within + strlen("within")), &deadline_ns);
        if (problem != NULL || deadline_ns == 0)
            return problem != NULL ? problem : g_strdup("the deadline after 'within' must be above 0");
    }
    if (known_ns != NULL && *known_ns != 0 && *known_ns != deadline_ns)
        return g_strdup("'on-time' has two deadlines for the same jobs: keep one");
    if (known_ns != NULL)
        *known_ns = deadline_ns;
    return NULL;
}

/* ---- the conditions of an expectation ---- */

/* No measure is negative, and no share is above 100 %. */
static bool condition_accepts_all(const struct condition *condition, enum measure_unit unit)
{
    double top = unit == MEASURE_SHARE ? 1 : INFINITY;
    switch ((enum scenario_condition)condition->kind) {
    case CONDITION_AT_LEAST:
        return condition->low == 0;
    case CONDITION_AT_MOST:
        return condition->low >= top;
    case CONDITION_BETWEEN:
        return condition->low == 0 && condition->high >= top;
    case CONDITION_NEAR:
        return condition->low <= condition->high && condition->low + condition->high >= top;
    default:
        return false;
    }
}

/* `limit` is the condition without a deadline. `any` permits every value on purpose. A stored result must open, and
 * so must the bare scenarios that commands derive from it. */
static bool cannot_fail_report(struct loading *loading, const struct subject *subject, const struct tree_node *node,
                               const char *limit, const struct condition *condition)
{
    bool is_stored = loading->bare || (loading->problems.stored && node->at.source == 0);
    bool needs_entry = subject->list == EXPECT_ANY;
    if (is_stored || needs_entry || g_str_equal(limit, "any") || !condition_accepts_all(condition, subject->unit))
        return false;
    g_autofree char *name = problem_shown(subject->name->text), *shown = problem_shown(limit);
    bool is_bare = g_ascii_isdigit(*limit) && condition->kind != CONDITION_BETWEEN && condition->kind != CONDITION_NEAR;
    g_autofree char *meant = is_bare ? g_strconcat("exactly ", limit, NULL) : g_strdup("any");
    if (is_bare)
        problem_add(&loading->problems, node->at,
                    "'%s: %s' means %s%s, which cannot fail: write 'exactly %s' or a real limit", name, shown,
                    condition_sign(limit, condition), shown, shown);
    else
        problem_add(&loading->problems, node->at,
                    "'%s: %s' cannot fail: write a real limit, or 'any' to permit every value", name, shown);
    problem_edit(&loading->problems, node->at, limit, meant);
    return true;
}

#define MESSAGE_COUNTS "messages.** outage.*.delayed system.divergent_messages divergent_messages"
#define SUCCESS_COUNTS "messages.attempted|acknowledged|delivered|consumed|at_risk"

static char *subject_condition_read(const struct loading *loading, const struct subject *subject, const char *text,
                                    struct condition *ret)
{
    const char *own = subject->path + path_owner_length(subject->path);
    if (subject->unit == MEASURE_COUNT && loading->scenario->horizon_ns > 0) /* a mean for the period */
        return strcspn(text, "%") < strcspn(text, "+")
                   ? g_strdup("with a 'horizon', write the number of messages in that period")
                   : condition_read(text, MEASURE_NUMBER, subject->bare, ret);
    if (subject->unit == MEASURE_COUNT && path_matches(own, MESSAGE_COUNTS))
        return messages_condition_read(text, subject->bare, path_matches(own, SUCCESS_COUNTS), ret);
    return condition_read(text, subject->unit, subject->bare, ret);
}

static void condition_bind(struct loading *loading, const struct subject *subject, enum scenario_expect_over over,
                           const struct tree_node *node)
{
    const char *text = bind_text(loading, node, subject->name->text);
    if (!text)
        return;
    g_autofree char *wanted = g_strstrip(g_strdup(text));
    struct condition condition = {0};
    g_autofree char *limit = g_strdup(wanted);
    char *problem = strlen(wanted) > 200 ? g_strdup("a condition has at most 200 characters") : NULL;
    if (!problem && measure_is_on_time(subject->path))
        problem = deadline_read(loading, subject->path, limit);
    if (!problem)
        problem = subject_condition_read(loading, subject, limit, &condition);
    if (!problem && over == EXPECT_MEAN && condition.kind != CONDITION_NEAR)
        problem = g_strdup("'mean' needs a value and its tolerance, such as 2 +- 1%");
    if (!problem && over == EXPECT_MEAN && (subject->list == EXPECT_ALL || subject->list == EXPECT_ANY))
        problem = g_strdup("'mean' needs one value per run: for a list, write 'count' before the measure");
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    if (problem && subject->unit == MEASURE_SHARE)
        unit_edit(&loading->problems, node, "%");
    if (!problem && (over == EXPECT_MEAN || !cannot_fail_report(loading, subject, node, limit, &condition)))
        expectation_add(loading, subject, over, wanted, &condition);
}

static void judge_read(struct loading *loading, const struct subject *subject, const struct tree_node *map)
{
    static const struct {
        const char *key;
        enum scenario_expect_over over;
    } forms[] = {{"every-run", EXPECT_EVERY_RUN}, {"mean", EXPECT_MEAN}};
    bind_fields(loading, IN_JUDGE, map, NULL);
    g_autofree char *shown = problem_shown(subject->name->text);
    if (map->items->len == 0)
        problem_add(&loading->problems, map->at, "'%s' has no condition: write for example < 5, or {mean: 2 +- 1%%}",
                    shown);
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
        const struct tree_node *node = tree_get(map, forms[i].key);
        if (node)
            condition_bind(loading, subject, forms[i].over, node);
    }
}

/* Reads the word before the path of a list and moves *path past it. */
static enum scenario_expect_list list_read(const char **path)
{
    static const char *const words[] = {[EXPECT_ALL] = "all ", [EXPECT_ANY] = "any ", [EXPECT_COUNT] = "count "};
    for (int word = EXPECT_ALL; word <= EXPECT_COUNT; word++)
        if (g_str_has_prefix(*path, words[word])) {
            *path += strlen(words[word]);
            *path += strspn(*path, " ");
            return (enum scenario_expect_list)word;
        }
    return EXPECT_VALUE;
}

/* `failover: 3s` asks for a time, and `failover: 0` for a count. */
static bool asks_for_time(const char *written, const struct tree_node *condition)
{
    return other_measure_renamed(written) && condition->kind == TREE_TEXT &&
           g_regex_match_simple("[0-9] ?[a-z]+$", condition->text, 0, 0);
}

static void list_edit(struct problems *problems, const struct tree_node *name, const struct tree_node *condition)
{
    g_autofree char *counted = g_strconcat("count ", name->text, NULL);
    problem_edit(problems, name->at, name->text,
                 asks_for_time(name->text, condition) ? other_measure_renamed(name->text) : counted);
}

/* Checks that the word before a path fits the measure. Returns NULL, or the problem. */
static char *list_check(enum scenario_expect_list list, const struct measure_row *row, const char *written,
                        const struct tree_node *condition)
{
    g_autofree char *shown = problem_shown(written);
    enum measure_list kind = measure_list(row);
    if (list == EXPECT_VALUE && kind == MEASURE_ENTRIES && asks_for_time(written, condition))
        return g_strdup_printf("'%s' is not a time: %s", shown, other_measure_advice(written));
    if (list == EXPECT_VALUE && kind == MEASURE_ENTRIES)
        return g_strdup_printf("'%s' is a list: write 'count %s'", shown, shown);
    if (list == EXPECT_VALUE && kind == MEASURE_EACH)
        return g_strdup_printf("'%s' is a list of values: write 'all %s', 'any %s' or 'count %s'", shown, shown, shown,
                               shown);
    if (list != EXPECT_VALUE && kind == MEASURE_ONE)
        return g_strdup_printf(
            "'%s' is a single value: remove 'all', 'any' or 'count', which are for lists such as failover.recovery",
            shown);
    if (list != EXPECT_COUNT && kind == MEASURE_ENTRIES)
        return g_strdup_printf("'%s' can only be counted: add a value of its entries, such as failover.recovery",
                               shown);
    return NULL;
}

/* ---- harm: `none`, or `{duplicates: any, outage: 10s}` ---- */

static void harm_unknown(struct problems *problems, const struct tree_node *name)
{
    struct nearest nearest = {.text = name->text};
    g_autoptr(GString) severities = g_string_new(NULL);
    g_autofree char *shown = problem_shown(name->text);
    for (const struct harm_name *harm = scenario_tables.harms; *harm->name != '\0'; harm++) {
        nearest_offer(&nearest, harm->name);
        if (harm->line == NULL)
            g_string_append_printf(severities, "%s, ", harm->name);
    }
    if (nearest.best)
        problem_misspelt(problems, name->at, "unknown harm", name->text, nearest.best);
    else
        problem_add(problems, name->at, "unknown harm '%s': write %sor a kind from 'crashq list harms'", shown,
                    severities->str);
}

static char *harm_limit_read(const struct harm_name *harm, const char *text, struct scenario_expectation *expectation)
{
    struct condition limit = {.kind = CONDITION_AT_MOST, .low = g_str_equal(text, "any") ? INFINITY : 0};
    bool word = g_str_equal(text, "any") || g_str_equal(text, "none") || g_str_equal(text, "0");
    g_autofree char *problem = NULL;
    if (!word && harm->unit == MEASURE_COUNT)
        problem = messages_condition_read(text, BARE_AT_MOST, false, &limit);
    else if (!word)
        problem = condition_read(text, harm->unit, BARE_AT_MOST, &limit);
    if (problem || (limit.kind != CONDITION_AT_MOST && (limit.kind != CONDITION_LESS || limit.low == 0)))
        return g_strdup_printf("'%s' needs an upper limit: write 'any', 'none' or %s", harm->name,
                               harm->unit == MEASURE_SECONDS ? "a time such as 10s" : "messages such as 5 or 1%");
    if (limit.kind == CONDITION_LESS) /* a percentage is rounded to a millionth of a message */
        limit.low = limit.is_percentage ? limit.low * (1 - 1e-6) : nextafter(limit.low, 0);
    expectation->permits[harm - scenario_tables.harms] = limit.low;
    expectation->percentages |= (uint64_t)limit.is_percentage << (harm - scenario_tables.harms);
    return NULL;
}

static void harm_permit(struct loading *loading, const struct tree_node *name, const struct tree_node *node,
                        struct scenario_expectation *expectation, GString *text)
{
    const struct harm_name *harm = scenario_tables.harms;
    while (*harm->name != '\0' && !path_names_equal(harm->name, name->text))
        harm++;
    if (*harm->name == '\0') {
        harm_unknown(&loading->problems, name);
        return;
    }
    bool is_first = isnan(expectation->permits[harm - scenario_tables.harms]);
    g_autofree char *limit = g_strstrip(g_strndup(node->kind == TREE_TEXT ? node->text : "", 200));
    char *problem = is_first ? harm_limit_read(harm, limit, expectation)
                             : g_strdup_printf("'%s' has two limits: remove one", harm->name);
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    g_string_append_printf(text, "%s%s: %s", text->len > 0 ? ", " : "", harm->name, limit);
}

static void harm_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    if (node->kind != TREE_MAP && (node->kind != TREE_TEXT || !g_str_equal(node->text, "none"))) {
        problem_add(&loading->problems, node->at,
                    "write 'harm: none', or the harm that you permit, such as 'harm: {duplicates: any, outage: 10s}'");
        return;
    }
    g_autoptr(GString) limits = g_string_new(NULL);
    GArray *permits = g_array_new(FALSE, FALSE, sizeof(double));
    for (const struct harm_name *harm = scenario_tables.harms; *harm->name != '\0'; harm++)
        g_array_append_vals(permits, &(double){NAN}, 1);
    struct scenario_expectation *added =
        expectation_add(loading, &(struct subject){name, EXPECT_HARM_KEY, .list = EXPECT_HARM}, EXPECT_EVERY_RUN, "",
                        &(struct condition){.kind = CONDITION_AT_MOST});
    added->plain = g_str_equal(name->text, EXPECT_HARM_KEY);
    added->permits = (double *)(void *)g_array_free(permits, FALSE);
    for (guint i = 0; node->kind == TREE_MAP && i < node->items->len && !problems_full(&loading->problems); i += 2)
        harm_permit(loading, node->items->pdata[i], node->items->pdata[i + 1], added, limits);
    g_free(added->text);
    added->text = limits->len > 0 ? g_strdup_printf("harm: {%s}", limits->str) : g_strdup("harm: none");
}

/* ---- expect ---- */

static void loss_chance_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    const struct subject subject = {name, EXPECT_LOSS_CHANCE_KEY, MEASURE_SHARE, BARE_AT_MOST, .list = EXPECT_VALUE};
    if (loading->scenario->horizon_ns == 0)
        problem_add(&loading->problems, name->at, "'%s' needs a period: add 'horizon: 1y'", EXPECT_LOSS_CHANCE_KEY);
    else
        condition_bind(loading, &subject, EXPECT_EVERY_RUN, node);
}

static void expectation_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    bool off = node->kind == TREE_TEXT && g_str_equal(node->text, EXPECT_OFF);
    bool of_harm = g_str_equal(name->text, EXPECT_HARM_KEY) || g_str_equal(name->text, EXPECT_NARROW_HARM_KEY);
    if (of_harm && scenario_tables.harms) {
        if (!off)
            harm_read(loading, name, node);
        return;
    }
    if (path_names_equal(name->text, EXPECT_LOSS_CHANCE_KEY)) {
        if (!off)
            loss_chance_read(loading, name, node);
        return;
    }
    const char *written = name->text;
    const struct measure_row *row = NULL;
    struct subject subject = {.name = name, .list = list_read(&written)};
    char *problem = strlen(written) > 400 ? g_strdup("the path is too long") : NULL;
    bool windowed = loading->scenario->sets_deadline;
    g_autofree char *path = problem ? NULL : measure_find_as(written, windowed, &row, &problem);
    if (path)
        problem = list_check(subject.list, row, written, node);
    if (problem) {
        problem_take(&loading->problems, name->at, problem);
        if (!path)
            measure_advise(&loading->problems, name, written, node);
        else if (subject.list == EXPECT_VALUE && measure_list(row) == MEASURE_ENTRIES)
            list_edit(&loading->problems, name, node);
        return;
    }
    if (off)
        return;
    subject.path = path;
    subject.unit = subject.list == EXPECT_COUNT ? MEASURE_COUNT : row->unit;
    subject.bare = subject.list == EXPECT_COUNT ? BARE_EXACTLY : row->bare;
    reference_check(loading, path, name->at);
    subject.has_forms = node->kind == TREE_MAP;
    if (subject.has_forms)
        judge_read(loading, &subject, node);
    else
        condition_bind(loading, &subject, EXPECT_EVERY_RUN, node);
}

void load_expect(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *expect = tree_get(root, "expect");
    for (guint i = 0;
         expect && expect->kind == TREE_MAP && i < expect->items->len && !problems_full(&loading->problems); i += 2)
        expectation_read(loading, g_ptr_array_index(expect->items, i), g_ptr_array_index(expect->items, i + 1));
}
