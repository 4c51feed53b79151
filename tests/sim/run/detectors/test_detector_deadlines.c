/* The host's account of heartbeats, from which the oracle learns when a detector must suspect its peer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/units.h"
#include "sim/run/detectors/detector_deadlines.h"

#define MS NS_PER_MS

static struct detector_config config_of(enum detector_kind kind, uint32_t window, bool only_suspects)
{
    return (struct detector_config){.kind = (uint8_t)kind,
                                    .only_suspects = only_suspects,
                                    .interval_ns = 100 * MS,
                                    .window = window,
                                    .threshold = 8,
                                    .min_deviation_ns = MS,
                                    .acceptable_pause_ns = 7 * MS,
                                    .alpha_ns = 30 * MS,
                                    .mistake_every_ns = 5000 * MS,
                                    .margin_ns = {5 * MS, 400 * MS}};
}

/* Heartbeats are late by up to 80 ms, and one in 20 begins an outage. */
static void expect_equal_deadlines(const struct detector_config *config, uint64_t seed)
{
    struct account *account = calloc(1, account_bytes(config));
    struct arrivals *arrivals = calloc(1, arrivals_bytes(config));
    account_open(account, config, 0);
    arrivals_opened(arrivals, config, 0);
    for (uint64_t sequence = 1; sequence < 600; sequence++) {
        int64_t deadline_ns = detector_suspects_ns(config, arrivals);
        int64_t due_ns = deadline_ns > account->heard_ns ? deadline_ns : account->heard_ns;
        assert_in_range(account_deadline_ns(account, config), due_ns - 100, due_ns + 100);
        uint64_t bits = draw_keyed(seed, DRAW_DETECTOR, 0, sequence);
        sequence += bits % 20 == 0 ? bits / 20 % 30 : 0;
        int64_t now_ns = (int64_t)sequence * config->interval_ns + (int64_t)draw_below(bits, 80) * MS;
        account_add(account, config, sequence, now_ns, deadline_ns);
        arrivals_heard(arrivals, config, sequence, now_ns);
    }
    free(account);
    free(arrivals);
}

static void the_account_and_each_detector_agree_after_each_heartbeat(void **state)
{
    (void)state;
    static const uint32_t windows[] = {1, 2, 19, 20, 100};
    for (unsigned kind = DETECTOR_PHI; kind < DETECTOR_KINDS; kind++)
        for (uint64_t seed = 0; seed < 20; seed++) {
            struct detector_config config = config_of((enum detector_kind)kind, windows[seed % 5], seed % 2 == 0);
            expect_equal_deadlines(&config, seed);
        }
}

static void a_comparison_is_due_once_in_a_window_and_after_each_outage(void **state)
{
    (void)state;
    struct detector_config config = config_of(DETECTOR_PHI, 100, true);
    struct account *account = calloc(1, account_bytes(&config));
    uint32_t late_comparisons = 0;
    account_open(account, &config, 0);
    assert_true(account_is_due(account));
    for (uint64_t sequence = 1; sequence <= 2010; sequence++) {
        account_add(account, &config, sequence, (int64_t)sequence * 100 * MS, 0);
        late_comparisons += sequence > 1000 && account_is_due(account);
        if (account_is_due(account))
            account_deadline_ns(account, &config);
    }
    assert_int_equal(late_comparisons, 10);
    account_add(account, &config, 2012, INT64_C(201200) * MS, 0);
    assert_true(account_is_due(account));
    free(account);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_account_and_each_detector_agree_after_each_heartbeat),
        cmocka_unit_test(a_comparison_is_due_once_in_a_window_and_after_each_outage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
