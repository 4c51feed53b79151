/* The detector that learns, with drawn delays. Heartbeats leave every 100 ms, and one in 200 may be a false alarm. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "models/detector/detector.h"

#define MS NS_PER_MS

static const struct detector_config config = {.kind = DETECTOR_LEARNED,
                                              .interval_ns = 100 * MS,
                                              .window = 500,
                                              .mistake_every_ns = 20 * NS_PER_S,
                                              .margin_ns = {MS, 10 * NS_PER_S}};

static int64_t calm_ns(uint64_t bits)
{
    return (int64_t)draw_below(bits, MS);
}

static int64_t uniform_ns(uint64_t bits)
{
    return (int64_t)draw_below(bits, 50 * MS);
}

static int64_t exponential_ns(uint64_t bits)
{
    return intmath_mul_q56(20 * MS, intmath_neg_ln_q56(bits));
}

static int64_t pareto_ns(uint64_t bits)
{
    return intmath_exp_q56(intmath_neg_ln_q56(bits) / 2, 5 * MS);
}

static int64_t retransmitted_ns(uint64_t bits)
{
    return calm_ns(bits) + (bits % 50 == 0 ? 200 * MS : 0);
}

/* Returns the number of false alarms. */
static unsigned hear(struct arrivals *arrivals, unsigned heartbeats, int64_t (*delay_ns)(uint64_t bits))
{
    unsigned alarms = 0;
    for (unsigned i = 0; i < heartbeats; i++) {
        uint64_t sequence = arrivals->sequence + 1;
        int64_t now_ns = (int64_t)sequence * config.interval_ns + delay_ns(draw_keyed(1, DRAW_LATENCY, 0, sequence));
        if (sequence > 1 && now_ns < arrivals->heard_ns)
            now_ns = arrivals->heard_ns;
        alarms += detector_suspects_ns(&config, arrivals) <= now_ns;
        arrivals_heard(arrivals, &config, sequence, now_ns);
    }
    return alarms;
}

static int64_t margin_ns(const struct arrivals *arrivals)
{
    return detector_suspects_ns(&config, arrivals) - arrivals->heard_ns - config.interval_ns;
}

static void it_meets_its_rate_whatever_the_distribution_is(void **state)
{
    int64_t (*const delays[])(uint64_t) = {uniform_ns, exponential_ns, pareto_ns, retransmitted_ns};
    for (size_t i = 0; i < sizeof delays / sizeof *delays; i++) {
        arrivals_opened(*state, &config, 0);
        assert_in_range(hear(*state, 100000, delays[i]), 475, 525);
    }
}

/* The difference of two exponential delays exceeds 20 ms * ln(100) = 92 ms once in 200 times. */
static void its_margin_is_near_the_true_quantile(void **state)
{
    int64_t sum_ns = 0;
    for (unsigned i = 0; i < 100; i++) {
        hear(*state, 500, exponential_ns);
        sum_ns += margin_ns(*state);
    }
    assert_in_range(sum_ns / 100, 92 * MS, 106 * MS);
}

static void it_follows_the_network_within_a_window_and_saves_up_no_mistakes(void **state)
{
    assert_int_equal(hear(*state, 20000, calm_ns), 0);
    assert_int_equal(margin_ns(*state), detector_tolerance_ns(&config));
    assert_in_range(hear(*state, 500, exponential_ns), 1, 20);
    assert_true(margin_ns(*state) > 50 * MS);
    hear(*state, 501, calm_ns);
    assert_true(margin_ns(*state) < 30 * MS);
}

static void a_false_alarm_teaches_it_and_an_outage_does_not(void **state)
{
    struct arrivals *arrivals = *state;
    hear(arrivals, 1000, exponential_ns);
    int64_t before_ns = margin_ns(arrivals);
    arrivals_heard(arrivals, &config, arrivals->sequence + 30, arrivals->heard_ns + 3 * NS_PER_S);
    arrivals_heard(arrivals, &config, arrivals->sequence + 1, arrivals->heard_ns + 11 * NS_PER_S);
    assert_int_equal(margin_ns(arrivals), before_ns);
    arrivals_heard(arrivals, &config, arrivals->sequence + 1, arrivals->heard_ns + 3 * NS_PER_S);
    assert_in_range(margin_ns(arrivals), before_ns * 5 / 4, before_ns * 3 / 2);
}

static void its_margin_never_exceeds_the_largest_one(void **state)
{
    struct arrivals *arrivals = *state;
    for (int64_t i = 1; i <= 100; i++)
        arrivals_heard(arrivals, &config, (uint64_t)i, i * 9 * NS_PER_S);
    assert_int_equal(margin_ns(arrivals), config.margin_ns[1]);
    assert_true(margin_ns(arrivals) + config.interval_ns <= detector_slowest_ns(&config));
}

static int open_one(void **state)
{
    *state = test_calloc(1, arrivals_bytes(&config));
    arrivals_opened(*state, &config, 0);
    return 0;
}

static int close_one(void **state)
{
    test_free(*state);
    return 0;
}
#define OPENED(test) cmocka_unit_test_setup_teardown(test, open_one, close_one)

int main(void)
{
    const struct CMUnitTest tests[] = {
        OPENED(it_meets_its_rate_whatever_the_distribution_is),
        OPENED(its_margin_is_near_the_true_quantile),
        OPENED(it_follows_the_network_within_a_window_and_saves_up_no_mistakes),
        OPENED(a_false_alarm_teaches_it_and_an_outage_does_not),
        OPENED(its_margin_never_exceeds_the_largest_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
