/* A table of quantiles returns exactly the values of its variate. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/quantiles.h"

/* From 1 to 2^octaves, with as many small numbers as large ones. */
static int64_t any_size(struct stream *chance, uint64_t octaves)
{
    uint64_t limit = UINT64_C(2) << draw_below(stream_next(chance), octaves);
    return 1 + (int64_t)draw_below(stream_next(chance), limit);
}

static void agrees(struct quantiles *table, const struct variate *variate, struct stream *chance)
{
    for (int i = 0; i < 12000; i++) {
        uint64_t bits = stream_next(chance);
        if (i % 8 == 0) /* both sides of the borders between rows */
            bits = (bits >> 53 << 53) - (bits & 1);
        assert_int_equal(quantiles_at(table, variate, bits), variate_at(variate, bits));
    }
}

static void values_of_every_size_and_spread_are_exact(void **state)
{
    (void)state;
    struct stream chance;
    stream_seed(&chance, 1, DRAW_LATENCY, 0);
    for (int i = 0; i < 200; i++) {
        struct variate variate = {.kind = i % 3 == 0 ? VARIATE_EXPONENTIAL : VARIATE_LOGNORMAL};
        variate.a = any_size(&chance, 40);
        variate.b = variate.a + variate.a * any_size(&chance, 20) / 16;
        agrees(&(struct quantiles){0}, &variate, &chance);
    }
}

static void a_usual_latency_rarely_needs_the_exact_function(void **state)
{
    (void)state;
    struct stream chance;
    struct quantiles table = {0};
    stream_seed(&chance, 2, DRAW_LATENCY, 0);
    agrees(&table, &(struct variate){.kind = VARIATE_LOGNORMAL, .a = 400000, .b = 1500000}, &chance);
    for (int octave = 0; octave < 4; octave++)
        for (int row = 0; row < 2 * QUANTILES_STEPS; row++)
            assert_in_range(table.rows[octave][row % 2][row / 2].error_q16, 1, 65536 / 100);
}

static void a_table_keeps_its_rows_only_for_an_equal_variate(void **state)
{
    (void)state;
    const struct variate variates[] = {{.kind = VARIATE_LOGNORMAL, .a = 400000, .b = 1500000},
                                       {.kind = VARIATE_LOGNORMAL, .a = 400000, .b = 900000},
                                       {.kind = VARIATE_LOGNORMAL, .a = 300000, .b = 900000},
                                       {.kind = VARIATE_EXPONENTIAL, .a = 300000, .b = 900000}};
    struct stream chance;
    struct quantiles table = {0};
    stream_seed(&chance, 3, DRAW_LATENCY, 0);
    for (int i = 0; i < 4; i++) {
        quantiles_serve(&table, &variates[i]);
        agrees(&table, &variates[i], &chance);
        quantiles_serve(&table, &variates[i]);
        assert_int_not_equal(table.rows[0][0][0].error_q16, 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_of_every_size_and_spread_are_exact),
        cmocka_unit_test(a_usual_latency_rarely_needs_the_exact_function),
        cmocka_unit_test(a_table_keeps_its_rows_only_for_an_equal_variate),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
