/* The table of kinds, and the functions that several kinds share. See detector.h and kinds.h. */
#include <stddef.h>

#include "models/base/check.h"
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "models/detector/kinds.h"

static const struct detector_row *const rows[DETECTOR_KINDS] = {
    [DETECTOR_HEARTBEAT] = &detector_heartbeat,
    [DETECTOR_PHI] = &detector_phi,
    [DETECTOR_FRESHNESS] = &detector_freshness,
    [DETECTOR_MONITOR] = &detector_monitor,
    [DETECTOR_LEARNED] = &detector_learned,
};

static const struct detector_row *row_of(const struct detector_config *config)
{
    CHECK(config->kind < DETECTOR_KINDS);
    return rows[config->kind];
}

int64_t detector_send_ns(const struct detector_config *config)
{
    return row_of(config)->send_ns(config);
}

/* An end that counts bytes sends no heartbeat if it has sent a frame since its last check. */
int64_t detector_silence_ns(const struct detector_config *config)
{
    return (detector_counts_bytes(config) ? 2 : 1) * detector_send_ns(config);
}

int64_t detector_check_ns(const struct detector_config *config)
{
    return row_of(config)->check_ns(config);
}

int64_t detector_tolerance_ns(const struct detector_config *config)
{
    int64_t tolerance_ns = row_of(config)->tolerance_ns(config);
    return detector_counts_bytes(config) || tolerance_ns < DETECTOR_FIRST_NS ? tolerance_ns : DETECTOR_FIRST_NS;
}

int64_t detector_slowest_ns(const struct detector_config *config)
{
    return row_of(config)->slowest_ns(config);
}

int64_t detector_suspects_ns(const struct detector_config *config, const struct arrivals *arrivals)
{
    return row_of(config)->suspects_ns(config, arrivals);
}

int64_t detector_interval_ns(const struct detector_config *config)
{
    return config->interval_ns;
}

int64_t detector_at_deadline(const struct detector_config *config)
{
    (void)config;
    return 0;
}

/* ---- arrivals ---- */

uint64_t arrivals_bytes(const struct detector_config *config)
{
    const struct detector_row *row = row_of(config);
    if (detector_counts_bytes(config))
        return 0;
    return sizeof(struct arrivals) + (row->learn == NULL ? 0 : config->window * sizeof(int64_t)) +
           (row->own_bytes == NULL ? 0 : row->own_bytes(config));
}

void arrivals_opened(struct arrivals *arrivals, const struct detector_config *config, int64_t now_ns)
{
    *arrivals = (struct arrivals){.heard_ns = ns_later(now_ns, DETECTOR_FIRST_NS)};
    if (row_of(config)->learn != NULL)
        row_of(config)->learn(arrivals, config, 0, now_ns);
}

void arrivals_heard(struct arrivals *arrivals, const struct detector_config *config, uint64_t sequence, int64_t now_ns)
{
    if (sequence <= arrivals->sequence)
        return;
    if (row_of(config)->learn != NULL)
        row_of(config)->learn(arrivals, config, sequence, now_ns);
    arrivals->sequence = sequence;
    arrivals->heard_ns = now_ns;
}

/* ---- the window: the latest samples ----
 *
 * Their sum and the sum of their squares are kept as samples come and go, in whole nanoseconds, so no rounding error
 * accumulates. */

__extension__ typedef __int128 int128;
__extension__ typedef unsigned __int128 uint128;

static uint128 squares_load(const struct arrivals *arrivals)
{
    return (uint128)arrivals->squares[1] << 64 | arrivals->squares[0];
}

static void squares_store(struct arrivals *arrivals, uint128 squares)
{
    arrivals->squares[0] = (uint64_t)squares;
    arrivals->squares[1] = (uint64_t)(squares >> 64);
}

void window_add(struct arrivals *arrivals, uint32_t window, int64_t sample_ns)
{
    CHECK(window > 0);
    uint128 squares = squares_load(arrivals) + (uint128)((int128)sample_ns * sample_ns);
    uint32_t place = arrivals->count;
    if (arrivals->count == window) {
        place = arrivals->oldest;
        arrivals->oldest = (place + 1) % window;
        arrivals->sum_ns -= arrivals->samples_ns[place];
        squares -= (uint128)((int128)arrivals->samples_ns[place] * arrivals->samples_ns[place]);
    } else {
        arrivals->count++;
    }
    arrivals->samples_ns[place] = sample_ns;
    arrivals->sum_ns += sample_ns;
    squares_store(arrivals, squares);
}

int64_t window_mean_ns(const struct arrivals *arrivals)
{
    return intmath_mul_div(arrivals->sum_ns, 1, arrivals->count);
}

/* The square root is e^(ln(x) / 2). A variance beyond 64 bits loses its last bits first. */
int64_t window_deviation_ns(const struct arrivals *arrivals)
{
    CHECK(arrivals->count > 0);
    uint128 mean_square = squares_load(arrivals) / arrivals->count;
    uint128 square_of_mean = (uint128)((int128)arrivals->sum_ns * arrivals->sum_ns) / arrivals->count / arrivals->count;
    uint128 variance = mean_square > square_of_mean ? mean_square - square_of_mean : 0;
    int halvings = 0;
    for (; variance > UINT64_MAX; halvings++)
        variance >>= 2;
    return variance == 0 ? 0 : intmath_exp_q56(intmath_ln_q56((uint64_t)variance) / 2, INT64_C(1) << halvings);
}
