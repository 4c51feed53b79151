/* In a simulation, a buffer has the size that the scenario gives it, or the size that real systems use, or no limit at
 * all. So no size that the user cannot see decides a result. docs/reference/limits.md lists them.
 *
 * The model checker has small, fixed sizes, which a few messages can fill. */
#include "sim/world/shape/shape_sizes.h"

#include "models/base/window_sizes.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_risks.h"

#define CHECK_WINDOW_FRAMES 4U       /* a burst fills it */
#define SOCKET_WINDOW_FRAMES 2048U   /* a socket that counts bytes is full before */
#define FETCH_BYTES (1U << 20)       /* max.partition.fetch.bytes */
#define FIXED_FETCH_RECORDS 1024U    /* unless a poll returns more */
#define FETCHED_RECORDS (1U << 19)   /* of all partitions together, for which a consumer has memory */
#define GUEST_SLACK_BYTES (1U << 20) /* the default would grow with the room for queues */
#define KAFKA_SLACK_BYTES (1U << 24)
#define UNLIMITED (1U << 30)

static uint32_t lower(uint32_t one, uint32_t other)
{
    return one < other ? one : other;
}

void shape_size_windows(struct world_shape *shape, bool timed)
{
    const struct scenario *scenario = shape->scenario;
    shape->window_frames = timed ? WINDOW_FRAMES : CHECK_WINDOW_FRAMES;
    for (uint32_t i = 0; i < scenario->producer_count && shape->purpose == SHAPE_RUN; i++)
        if (scenario_asks_metadata(scenario, &scenario->producers[i]) && !scenario->producers[i].confirms)
            shape->window_frames = SOCKET_WINDOW_FRAMES;
    if (scenario->sizes.window_frames != 0)
        shape->window_frames = scenario->sizes.window_frames;
    bool counts_bytes = !shape_has_small_buffers(shape) && scenario->sizes.window_frames == 0;
    shape->window_bytes = counts_bytes ? WINDOW_BYTES : 0;
    shape->connection_frames = (counts_bytes ? WINDOW_SMALL_FRAMES : shape->window_frames) + OUTPUTS_MAX;
}

/* With TRIM_AFTER_FSYNC, a trim makes an fsync that Kafka does not make, and that could hide a power loss. */
static bool trims_could_hide_loss(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if (!shape_has_small_buffers(shape) || !scenario->fencing || !shape_may_crash(shape, true))
        return false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (scenario->queues[queue].is_log && scenario->queues[queue].fsync == FSYNC_NEVER)
            return true;
    return false;
}

/* For a real program, the nodes imitate RabbitMQ, so they keep its limit of forwarded messages. */
struct core_sizes shape_core_sizes(const struct world_shape *shape, bool timed)
{
    const struct scenario *scenario = shape->scenario;
    struct core_sizes sizes = scenario->sizes;
    if (sizes.log_slack_bytes == 0 && scenario->guest != NULL)
        sizes.log_slack_bytes = GUEST_SLACK_BYTES;
    if (sizes.log_slack_bytes == 0 && timed && trims_could_hide_loss(shape))
        sizes.log_slack_bytes = KAFKA_SLACK_BYTES;
    if (sizes.forwarded == 0 && !shape_has_small_buffers(shape) && scenario->guest == NULL)
        sizes.forwarded = UNLIMITED;
    if (sizes.raft_window == 0 && !shape_has_small_buffers(shape))
        sizes.raft_window = UNLIMITED;
    return sizes;
}

/* A real program can be given a power loss at any time. The fault `corrupt` needs synced records, and without a power
 * loss an fsync changes no message's fate. */
enum trim_wait shape_trim_wait(const struct world_shape *shape)
{
    if (shape_has_small_buffers(shape) || shape->scenario->sizes.log_slack_bytes != 0)
        return TRIM_AFTER_FSYNC;
    if (shape_may_crash(shape, true) || shape->scenario->guest != NULL)
        return TRIM_AFTER_WRITE_BACK;
    return shape_may_have_disk_fault(shape, FAULT_DAMAGES_DISK) ? TRIM_AFTER_FSYNC : TRIM_AT_ONCE;
}

uint16_t shape_fetch_records(const struct world_shape *shape, const struct scenario_consumer *consumer)
{
    const struct scenario *scenario = shape->scenario;
    uint32_t bytes = scenario->sizes.fetch_bytes != 0 ? scenario->sizes.fetch_bytes : FETCH_BYTES;
    uint32_t polled = consumer->member.poll_records, most = polled > FIXED_FETCH_RECORDS ? polled : FIXED_FETCH_RECORDS;
    uint32_t records =
        lower(bytes / (clients_max_size(scenario) + 1) + 1, shape_has_small_buffers(shape) ? most : UINT16_MAX);
    return (uint16_t)lower(records, FETCHED_RECORDS / scenario->queues[consumer->queue].partitions);
}
