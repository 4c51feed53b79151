/* A rate file gives the rates that its author meant, or an error that says what to set. */
#include "tests/sim/scenario/loaded.h"

#include <math.h>

#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/csv/rate_file.h"
#include "tests/fuzz/bytes_file.h"

/* Returns the problem, or the notes. */
static char *file_read(const char *text, const char *unit_text, const char *column, GArray *points)
{
    struct rate_unit unit;
    char *problem = unit_text ? rate_unit_parse(unit_text, &unit) : NULL;
    if (problem)
        return problem;
    struct bytes_file bytes = bytes_file_open((const uint8_t *)text, strlen(text));
    const struct rate_file file = {"/", bytes.path, column, unit_text ? &unit : NULL};
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    problem = rate_file_read(&file, points, notes);
    bytes_file_close(&bytes);
    g_ptr_array_add(notes, NULL);
    g_array_set_size(points, problem ? 0 : points->len);
    return problem ? problem : g_strjoinv("\n", (char **)notes->pdata);
}

/* `expected` is a part of the problem, or of "[SECONDS=RATE ...] NOTES". */
static bool reads_as(const char *text, const char *unit, const char *column, const char *expected)
{
    g_autoptr(GArray) points = g_array_new(FALSE, FALSE, sizeof(struct rate_point));
    g_autofree char *said = file_read(text, unit, column, points);
    g_autoptr(GString) read = g_string_new("[");
    for (guint i = 0; i < points->len; i++) {
        struct rate_point point = g_array_index(points, struct rate_point, i);
        g_string_append_printf(read, "%s%g=%g", i > 0 ? " " : "", (double)point.time_ns / 1e9, point.rate);
    }
    g_string_append_printf(read, "]%s %s", strstr(said, "assumes") ? " assumed" : " ", said);
    if (!strstr(read->str, expected))
        print_error("%s\ngives %s\nnot %s\n", text, read->str, expected);
    return strstr(read->str, expected) != NULL;
}

#define PER_SECOND "300=7200]  "
#define PER_MINUTE "300=120]  "
#define PER_HOUR "300=2]  "
#define BARE "300=7200] assumed"
#define COUNTED "300=24] assumed"
#define ASKS "Set the producer's 'rate-unit'"

static void a_header_has_its_unit_or_asks_for_one(void **state)
{
    (void)state;
    static const struct {
        const char *expected, *names; /* separated by ; */
    } shapes[] = {
        {PER_SECOND, "per_second;rps;QPS;api_rps;jobs_per_s;messages per second;Publish (msg/s);Rate [1/s];req / sec;"
                     "RequestsPerSecond;MessagesInPerSec;Count/Second;keys/s;kafka msgs/s;5xx/s;Rate (/s);rate(...)"},
        {PER_SECOND, "rate(jobs_total[5m]);irate(x[$__rate_interval]);sum by (job) (rate(x_total[1m]));"
                     "sum(rate(x[5m] offset 1d)) by (a, b);sum(rate(x[5m])) or vector(0);rate(x_seconds_count[1m]);"
                     "rate(x{path=\"/hr/leave\"}[5m]);rate(x{a=\"per_minute\",b=~\".*}\\\"k\"}[5m]);"
                     "job:jobs_total:rate5m;sum(job:x:rate1h{a=\"/d\"});sum:jobs.sent{env:prod}.as_rate()"},
        {PER_MINUTE, "per_minute;rpm;jobs/min;ops/m;Requests (per minute);total requests per min;jobs/min{a=\"/s\"}"},
        {PER_HOUR, "per_hour;jobs/h;Jobs/hr;orders-per-hour;Aufträge/h"},
        {BARE, "Value;rate;orders;b;Value #A;Publish;k8s-prod;api (eu);10.0.0.1:9090;{path=\"/hr/x\"};"
               "message_stats.publish_details.rate;perm"},
        {COUNTED, "count;Sum;NumberOfMessagesSent;NumberOfMessagesPublished"},
        {"arithmetic",
         "sum(rate(x[5m]) * 60);rate(x[5m])*60;60 * rate(x[5m]);rate(x[5m]) / 1000;rate(a[1m])/rate(b[1m]);"
         "rate(a[1m]) + rate(b[1m]);rate(a[1m]) - rate(b[1m]);job:x:rate5m * 3600;req/s × 10"},
        {"multiplier", "k req/s;kreq/s;krps;Kmsg/s;M msg/s;thousands per second;jobs (k);Rate(k);x1000;10 req/s;"
                       "req/s (x1000);Orders ('000);rps_k;mreq/s"},
        {"a count", "count(*);RequestCount;requests;increase(x_total[5m]);sum(increase(x[1h]));job:x:increase5m;"
                    "sum:jobs{a:b}.as_count();ApproximateNumberOfMessagesVisible;jobs.sum;non_negative_derivative"},
        {"running counter", "jobs_total;sum(jobs_total);{__name__=\"jobs_total\", a=\"b\"}"},
        {ASKS, "bytes/s;kB/s;MiB/s;rate(x_bytes_total[5m]);rate(x_seconds_sum[5m]);job:x:ratio_rate5m;errors %;"
               "per_5m;jobs/5min;jobs per 10 s;/hr/leave;GET /hr;api/hr/leave;hourly;Nachrichten pro Minute;RATE(m1);"
               "req/s per pod;perminute;jobs_per_week;job:jobs_per_minute:rate5m;round(rate(x[5m]));sum(jobs)"},
    };
    unsigned wrong = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(shapes); i++) {
        g_auto(GStrv) names = g_strsplit(shapes[i].names, ";", -1);
        for (char **name = names; *name; name++) {
            g_auto(GStrv) pieces = g_strsplit(*name, "\"", -1);
            g_autofree char *quoted = g_strjoinv("\"\"", pieces);
            g_autofree char *text = g_strdup_printf("Time,\"%s\"\n9:00,7200\n9:05,7200\n", quoted);
            wrong += !reads_as(text, NULL, NULL, shapes[i].expected);
            wrong += !reads_as(text, "10/h", NULL, "300=20]");
        }
    }
    assert_int_equal(wrong, 0);
}

struct example {
    const char *text, *expected, *unit, *column;
};

static void assert_examples(const struct example *examples)
{
    unsigned wrong = 0;
    for (const struct example *it = examples; it->text; it++)
        wrong += !reads_as(it->text, it->unit, it->column, it->expected);
    assert_int_equal(wrong, 0);
}

#define EXAMPLES(...) assert_examples((const struct example[]){__VA_ARGS__, {0}})
#define SIXTY "time_s,x\n0,60\n120,60\n"

static void the_setting_says_what_one_means(void **state)
{
    (void)state;
    EXAMPLES({SIXTY, "=1]", .unit = "1/min"}, {SIXTY, "=1]", .unit = "Per Minute"}, {SIXTY, "=1]", .unit = "msg/m"},
             {SIXTY, "=60000]", .unit = "1000/s"}, {SIXTY, "=60000]", .unit = "k/s"}, {SIXTY, "=0.2]", .unit = "1/5m"},
             {SIXTY, "=0.5]", .unit = "1/row"}, {SIXTY, "as 1000 messages per 2min: mean 500/s", .unit = "1000/row"},
             {SIXTY, "not a unit", .unit = "min"}, {SIXTY, "not a unit", .unit = "0/s"},
             {SIXTY, "not a unit", .unit = "1/0s"}, {SIXTY, "not a unit", .unit = "M/s"},
             {SIXTY, "not a unit", .unit = ""}, {SIXTY, "exceeds", .unit = "1000000000/s"},
             {"time_s,rps\n0,1\n9,1\n", "overrides the messages per second", .unit = "1/h"});
}

static void cells_titles_and_queries_can_state_the_unit(void **state)
{
    (void)state;
    EXAMPLES({"time_s,GET /hr\n0,1.2K req/s\n9,0\n", .expected = "[0=1200 9=0]  "},
             {"time_s,a\n0,60 ops/m\n9,120\n", .expected = "[0=1 9=2]"},
             {"time_s,a\n0,20/s\n9,12 keys/s\n", .expected = "[0=20 9=12]"},
             {"time_s,a\n0,1 req/s\n9,500 mreq/s\n", .expected = "line 3: '500 mreq/s' is not a message rate"},
             {"time_s,a\n0,1 req/s\n9,5 req/m\n", .expected = "line 3: '5 req/m' has a different unit"},
             {"time_s,rpm\n0,1 req/s\n9,5 req/s\n", .expected = "different unit than its cells"},
             {"time_s,rate(x[1m])*60\n0,1 req/s\n9,5 req/s\n", .expected = "arithmetic"},
             {"Jobs per minute\nTime,Value\n9:00,1\n9:01,1\n", .expected = "line 2: column 'Value' has no unit"},
             {"Report\nExported,2026-03-02\nTime,Value\n9:00,1\n9:01,1\n", .expected = "[0=1 60=1] assumed"},
             {"Full label,NumberOfMessagesSent Sum\nLabel,orders\n9:00,1\n9:01,1\n", .expected = ASKS},
             {"query,time,value\nsum:a{*}.as_count(),9:00,1\nsum:a{*}.as_count(),9:01,1\n", .expected = ASKS},
             {"Series;Time;Value\nrpm;9:00;60\nrpm;9:01;60\n", .expected = "[0=1 60=1]"},
             {"path,Time,Value\n/hr,9:00,1\n/hr,9:01,1\n", .expected = "[0=1 60=1]"});
}

static void a_count_covers_the_usual_interval_between_rows(void **state)
{
    (void)state;
    EXAMPLES({"time_s,count\n0,60\n60,\n120,60\n", .expected = "[0=1 120=1]"},
             {"time_s,count\n0,60\n59,60\n119,60\n179,60\n", .expected = "[0=1 59=1"},
             {"time_s,count\n0,60\n60,60\n120,60\n121,1\n", .expected = "unevenly spaced"});
}

#define TWO_SERIES "time_s,in,out\n0,1,2\n9,1,2\n"

static void an_ambiguous_column_must_be_chosen(void **state)
{
    (void)state;
    EXAMPLES({TWO_SERIES, .expected = "'rate-column' to one of 2 ('in'), 3 ('out')"},
             {TWO_SERIES, "9=2]", .column = "out"}, {TWO_SERIES, "9=1]", .column = "2"},
             {TWO_SERIES, "no such column", .column = "time_s"},
             {"time_s,a,a\n0,1,2\n9,1,2\n", "several columns", .column = "a"},
             {"time_s,,code\n0,1,200\n9,1,200\n", .expected = "several columns"},
             {",time_s,rps\n0,0,5\n1,9,5\n", .expected = "[0=5 9=5]"},
             {"min,Time,avg\n1,9:00,5\n2,9:05,6\n", "[0=5 300=6]", .column = "avg"},
             {"latency_ms,time_s,rps\n1,0,5\n2,9,6\n", "[0=5 9=6]", .column = "rps"});
}

static void dates_are_read_unless_their_order_matters_and_is_unknown(void **state)
{
    (void)state;
    EXAMPLES({"Time,rps\n3/4/2026 9:00,1\n3/4/2026 9:01,2\n", .expected = "[0=1 60=2]"},
             {"Time,rps\n3/4/2026 9:00,1\n3/5/2026 9:00,2\n", .expected = "line 3: '3/5/2026 9:00' is ambiguous"},
             {"Time,rps\n3/12/2026,1\n3/13/2026,2\n", .expected = "[0=1 86400=2]"},
             {"Time;rps\n3.4.26 9:00;1\n4.4.26 9:00;2\n", .expected = "[0=1 86400=2]"},
             {"Time,rps\n3/14/26 11:59 PM,1\n3/15/26 12:00 AM,2\n", .expected = "[0=1 60=2]"},
             {"Date,Time,rps\n2026-03-02,23:00,1\n2026-03-03,0:00,2\n", .expected = "[0=1 3600=2]"},
             {"Time,rps\n23:00,1\n0:00,2\n", .expected = "line 3: '0:00' may be on the next day"},
             {"Time,rps\n13/3/2026,1\n3/14/2026,2\n", .expected = "line 3: '3/14/2026' is not a time"},
             {"Time,rps\n2026-03-02 09:00 CET,1\n9:01,2\n", .expected = "line 2: '2026-03-02 09:00 CET' is not a time"},
             {"Time,rps\n2026-03-02 09:00Z,1\n2026-03-02 09:01,2\n", .expected = "different form"});
}

/* ---- the same curve in any notation ---- */

#define PICK(random, array) ((array)[g_rand_int_range(random, 0, G_N_ELEMENTS(array))])

static const struct notation {
    const char *before, *after; /* the labels */
    const char *cell_unit, *setting;
    double factor; /* from messages per second to the file's numbers; 0: the interval between rows */
    bool needs_setting;
} notations[] = {
    {"per_second", "", "", "1/s", 1, false},
    {"jobs/min", "", "", "1/min", 60, false},
    {"JobsPerHour", "", "", "1/h", 3600, false},
    {"jobs per day", "", "", "1/d", 86400, false},
    {"sum(rate(jobs_total", "[5m]))", "", "1/s", 1, false},
    {"job:jobs_total:rate5m", "", "", "1/s", 1, false},
    {"api", "", "", "1/s", 1, false},
    {"api", "", " req/m", "1/min", 60, false},
    {"api", "", "K req/s", "1/s", 1e-3, false},
    {"Sum", "", "", "1/row", 0, false},
    {"count(*)", "", "", "1/row", 0, true},
    {"increase(jobs_total", "[10m])", "", "1/10m", 600, true},
    {"60 * rate(jobs_total", "[5m])", "", "1/min", 60, true},
    {"k req/s", "", "", "1000/s", 1e-3, true},
};

static void assert_random_curve_reads(GRand *random)
{
    static const char *const labels[] = {"", "{path=\"\"/hr/leave\"\"}", "{a=\"\"per_minute\"\",b=~\"\".*\"\"}",
                                         "{unit=\"\"k rpm}\"\"}", "{queue:count}"};
    static const struct {
        const char *format;
        bool has_orders;
    } dates[] = {{"%FT%TZ", false},      {"%Y/%-m/%-d %-H:%M", false},   {"%s", false},
                 {"%s000", false},       {"%d.%m.%Y %T", false},         {"%b %-d, %Y @ %T.000", false},
                 {"%d-%b-%Y %R", false}, {"%a, %d %b %Y %T GMT", false}, {"%-m/%-d/%Y %-I:%M:%S %p", true},
                 {"%d/%m/%Y %R", true},  {"%-m/%-d/%y %-H:%M", true}};
    static const int steps_s[] = {60, 300, 3600, 86400};
    const struct notation *notation = &PICK(random, notations);
    int date = g_rand_int_range(random, 0, G_N_ELEMENTS(dates)), step_s = PICK(random, steps_s);
    int64_t start_s = 1767225600 + 3600 * g_rand_int_range(random, 0, 365 * 24);
    bool newest_first = g_rand_boolean(random), is_set = g_rand_boolean(random);
    double rates[8], size = pow(10, g_rand_int_range(random, -2, 5));
    int count = G_N_ELEMENTS(rates), empty = g_rand_int_range(random, 0, 3);
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "Time,\"%s%s%s\"\n", notation->before, PICK(random, labels), notation->after);
    for (int row = 0; row < count; row++) {
        int i = newest_first ? count - 1 - row : row;
        g_autoptr(GDateTime) time = g_date_time_new_from_unix_utc(start_s + i * step_s);
        g_autofree char *written = g_date_time_format(time, dates[date].format);
        rates[i] = size * g_rand_double_range(random, 1, 9);
        g_string_append_printf(text, "\"%s\",", written);
        if (i >= empty)
            g_string_append_printf(text, "%.10f%s", rates[i] * (notation->factor > 0 ? notation->factor : step_s),
                                   notation->cell_unit);
        g_string_append_c(text, '\n');
    }
    g_autoptr(GArray) points = g_array_new(FALSE, FALSE, sizeof(struct rate_point));
    g_autofree char *said = file_read(text->str, is_set ? notation->setting : NULL, NULL, points);
    bool spans_days = start_s / 86400 != (start_s + (count - 1) * step_s) / 86400;
    if (points->len == 0 && ((dates[date].has_orders && spans_days && strstr(said, "is ambiguous")) ||
                             (notation->needs_setting && !is_set && strstr(said, ASKS))))
        return;
    bool same = (int)points->len == count - empty;
    for (int i = empty; same && i < count; i++) {
        struct rate_point point = g_array_index(points, struct rate_point, i - empty);
        same = point.time_ns == i * step_s * NS_PER_S && fabs(point.rate / rates[i] - 1) < 1e-4;
    }
    if (!same)
        fail_msg("%s\ngives: %s", text->str, said);
}

static void a_curve_reads_the_same_in_every_notation(void **state)
{
    (void)state;
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    for (int i = 0; i < 1000; i++)
        assert_random_curve_reads(random);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_header_has_its_unit_or_asks_for_one),
        cmocka_unit_test(the_setting_says_what_one_means),
        cmocka_unit_test(cells_titles_and_queries_can_state_the_unit),
        cmocka_unit_test(a_count_covers_the_usual_interval_between_rows),
        cmocka_unit_test(an_ambiguous_column_must_be_chosen),
        cmocka_unit_test(dates_are_read_unless_their_order_matters_and_is_unknown),
        cmocka_unit_test(a_curve_reads_the_same_in_every_notation),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
