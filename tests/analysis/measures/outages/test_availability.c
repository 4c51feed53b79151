/* Availability in windows of intended send times. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "analysis/measures/outages/availability.h"
#include "models/base/units.h"

/* Ten requests a second for `seconds`; those of seconds [from, until) fail. */
static struct availability *service(int seconds, int from, int until)
{
    struct availability *availability = availability_new(NS_PER_S, 990000, NS_PER_S, NS_NEVER);
    for (int second = 0; second < seconds; second++)
        for (int i = 0; i < 10; i++) {
            int64_t intended_ns = second * NS_PER_S + i * 100 * NS_PER_MS;
            availability_attempt(availability, intended_ns);
            if (second < from || second >= until)
                availability_answer(availability, intended_ns, NS_PER_S);
            else if (i % 2 == 0)
                availability_answer(availability, intended_ns, NS_PER_S + 1);
            else
                availability_failure(availability, intended_ns);
        }
    return availability;
}

static struct availability_report judged(const struct availability *availability)
{
    struct availability_report report;
    availability_judge(&availability, 1, &report);
    return report;
}

static void an_outage_of_three_seconds_in_a_hundred(void **state)
{
    (void)state;
    struct availability *availability = service(100, 40, 43);
    struct cause kill = {.fault = "kill", .since_ns = 40 * NS_PER_S};
    availability_cause(availability, kill.since_ns, kill);
    struct availability_report report = judged(availability);
    assert_true(fabs(report.requests - 0.97) < 1e-12);
    assert_true(fabs(report.time - 0.97) < 1e-12);
    assert_true(fabs(report.max_outage_s - 3) < 1e-12);
    assert_true(fabs(report.worst_minute - 57.0 / 60) < 1e-12);
    assert_true(report.worst_second == 0);
    assert_true(isnan(report.worst_hour));
    assert_int_equal(report.outages->len, 1);
    const struct outage *outage = &g_array_index(report.outages, struct outage, 0);
    assert_int_equal(outage->start_ns, 40 * NS_PER_S);
    assert_int_equal(outage->end_ns, 43 * NS_PER_S);
    assert_string_equal(outage->cause, "kill");
    g_array_unref(report.outages);
    availability_free(availability);
}

static void a_service_without_failures_has_no_nines_and_no_outage(void **state)
{
    (void)state;
    struct availability *availability = service(10, 10, 10);
    struct availability_report report = judged(availability);
    assert_true(report.requests == 1);
    assert_true(isnan(report.nines));
    assert_true(report.max_outage_s == 0);
    assert_int_equal(report.outages->len, 0);
    g_array_unref(report.outages);
    availability_free(availability);
}

static void a_window_just_at_the_threshold_is_up(void **state)
{
    (void)state;
    struct availability *availability = availability_new(NS_PER_S, 990000, NS_PER_S, NS_NEVER);
    for (int i = 0; i < 200; i++) {
        availability_attempt(availability, i);
        if (i >= 2)
            availability_answer(availability, i, 0);
        else
            availability_failure(availability, i);
    }
    struct availability_report report = judged(availability);
    assert_true(report.time == 1);
    g_array_unref(report.outages);
    availability_free(availability);
}

/* The cause of an outage of one second whose first request fails at 10.3 s. Each cause is valid until the next one. */
static const char *cause_of_an_outage(const struct cause *faults, size_t count)
{
    static char found[16];
    struct availability *availability = availability_new(NS_PER_S, 990000, 5 * NS_PER_S, NS_NEVER);
    struct availability_report report;
    for (size_t i = 0; i < count; i++)
        availability_cause(availability, faults[i].since_ns, faults[i]);
    for (int64_t sent_ns = 10 * NS_PER_S; sent_ns < 11 * NS_PER_S; sent_ns += 50 * NS_PER_MS) {
        availability_attempt(availability, sent_ns);
        availability_answer(availability, sent_ns, sent_ns < 10300 * NS_PER_MS ? NS_PER_MS : 6 * NS_PER_S);
    }
    report = judged(availability);
    assert_int_equal(report.outages->len, 1);
    g_strlcpy(found, g_array_index(report.outages, struct outage, 0).cause, sizeof found);
    g_array_unref(report.outages);
    availability_free(availability);
    return found;
}

#define CAUSE(...)                                                                                                     \
    cause_of_an_outage((const struct cause[]){__VA_ARGS__},                                                            \
                       sizeof((const struct cause[]){__VA_ARGS__}) / sizeof(struct cause))

static void an_outage_is_put_down_to_the_latest_fault_at_its_first_failure(void **state)
{
    (void)state;
    struct cause before = {"before", 3 * NS_PER_S};
    struct cause at = {"at", 10280 * NS_PER_MS}, after = {"after", 10600 * NS_PER_MS};
    assert_string_equal(CAUSE(before), "before");
    assert_string_equal(CAUSE(before, at, after), "at");
    assert_string_equal(CAUSE(before, after), "before");
}

static void a_request_under_way_fails_by_the_fault_that_begins(void **state)
{
    (void)state;
    struct cause before = {"before", 3 * NS_PER_S}, over = {NULL, 4 * NS_PER_S};
    struct cause strikes = {"strikes", 10302 * NS_PER_MS};
    struct cause in_time = {"in time", 13 * NS_PER_S}, too_late = {"too late", 16 * NS_PER_S};
    assert_string_equal(CAUSE(before, strikes), "strikes");
    assert_string_equal(CAUSE(before, over, in_time), "in time"); /* the deadline is 5 s */
    assert_string_equal(CAUSE(before, over, too_late), "none");
}

/* A producer that was paused attempts its messages after later ones of other producers. */
static void late_requests_count_in_their_own_windows(void **state)
{
    (void)state;
    static const int seconds[] = {50, 7, 90, 8, 0, 49, 7, 20, 51, 9};
    struct availability *availability = availability_new(NS_PER_S, 990000, NS_PER_S, NS_NEVER);
    for (size_t i = 0; i < G_N_ELEMENTS(seconds); i++)
        availability_attempt(availability, seconds[i] * NS_PER_S);
    for (size_t i = 0; i < G_N_ELEMENTS(seconds); i++)
        availability_answer(availability, seconds[i] * NS_PER_S, seconds[i] >= 8 && seconds[i] <= 49 ? NS_NEVER : 0);
    struct availability_report report = judged(availability);
    assert_true(fabs(report.time - 5.0 / 9) < 1e-12);
    assert_int_equal(report.outages->len, 1);
    assert_true(report.max_outage_s == 42);
    g_array_unref(report.outages);
    availability_free(availability);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_outage_of_three_seconds_in_a_hundred),
        cmocka_unit_test(a_service_without_failures_has_no_nines_and_no_outage),
        cmocka_unit_test(a_window_just_at_the_threshold_is_up),
        cmocka_unit_test(an_outage_is_put_down_to_the_latest_fault_at_its_first_failure),
        cmocka_unit_test(late_requests_count_in_their_own_windows),
        cmocka_unit_test(a_request_under_way_fails_by_the_fault_that_begins),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
