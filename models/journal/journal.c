/* The memory of a node, and its steps. */
#include "models/journal/journal.h"

#include "models/base/units.h"
#include "models/journal/journal_block.h"

#define ELECTION_NS_MIN (150 * NS_PER_MS)
#define ELECTION_NS_MAX (300 * NS_PER_MS)
#define STEP_TAIL_OUTPUTS 5 /* an fsync, three timers, and the request to continue */

/* ---- memory ---- */

#define LINES_MAX (UINT32_C(1) << 27) /* of all queues together: a block must stay below 2^32 units */
#define WINDOW 64                     /* unacknowledged entries on their way to a node */
#define SPARE_UNITS (2 * ARENA_SIZES) /* the host considers a block with less free space than ARENA_SIZES full */
#define ENTRY_BYTES (2 * sizeof(struct raft_entry) + sizeof(struct line)) /* see raft_units() */

static uint32_t units_for(uint64_t bytes)
{
    return (uint32_t)((bytes + UNIT_BYTES - 1) / UNIT_BYTES);
}

static struct raft_config raft_config(uint16_t node, uint16_t nodes, uint32_t entries_max)
{
    return (struct raft_config){
        .node = node,
        .nodes = nodes,
        .members = (uint16_t)((1u << nodes) - 1),
        .pre_vote = 1,
        .grows = 1,
        .entries_max = entries_max,
        .window = WINDOW,
    };
}

/* Without the entries and lines. */
static uint64_t fixed_bytes(uint16_t queues, uint16_t connections, uint16_t nodes)
{
    struct raft_config raft = raft_config(0, nodes, 0);
    uint64_t group = sizeof(struct group) + UNIT_BYTES * (uint64_t)(raft_units(&raft) + LINE_UNITS);
    return sizeof(struct node) + queues * group + connections * sizeof(struct connection) + peers_bytes(nodes) +
           SPARE_UNITS * UNIT_BYTES;
}

/* Lines can fill half of the entries. The others are for the first entries of new leaders. */
uint64_t journal_block_bytes(const struct broker_config *config, uint64_t messages_max)
{
    uint64_t share = LINES_MAX / config->queues, entries = 2 * (messages_max < share ? messages_max : share) + 4;
    return fixed_bytes(config->queues, config->connections, config->nodes) + config->queues * entries * ENTRY_BYTES;
}

/* The log is never trimmed. */
uint32_t journal_log_slack_bytes(uint64_t block_bytes, uint32_t queues)
{
    (void)block_bytes;
    (void)queues;
    return UINT32_MAX;
}

static uint32_t table_reserve(struct node *node, uint64_t bytes)
{
    uint32_t at = arena_reserve(&node->arena, units_for(bytes));
    CHECK(at != 0);
    return at;
}

void journal_lay_out(struct node *node, const struct node *from, uint32_t window, uint64_t block_bytes)
{
    uint64_t fixed = fixed_bytes(from->queues, from->connections, from->nodes);
    CHECK(from->queues >= 1 && block_bytes > fixed);
    arena_init(&node->arena, sizeof *node, block_bytes);
    node->queues = from->queues;
    node->connections = from->connections;
    node->nodes = from->nodes;
    node->self = from->self;
    node->entries_max = (uint32_t)((block_bytes - fixed) / (from->queues * ENTRY_BYTES));
    node->group_table = table_reserve(node, from->queues * sizeof(struct group));
    node->connection_table = table_reserve(node, from->connections * sizeof(struct connection));
    node->peer_table = table_reserve(node, peers_bytes(from->nodes));
    struct raft_config raft = raft_config(node->self, node->nodes, node->entries_max);
    if (window != 0)
        raft.window = window;
    for (uint16_t queue = 0; queue < from->queues; queue++) {
        group_at(node, queue)->raft = raft_init(&node->arena, &raft);
        CHECK(group_at(node, queue)->raft != 0);
    }
}

void journal_init(struct node *node, const struct broker_config *config, uint64_t block_bytes)
{
    struct node numbers = {
        .queues = config->queues, .connections = config->connections, .nodes = config->nodes, .self = config->node};
    journal_lay_out(node, &numbers, config->sizes.raft_window, block_bytes);
    uint32_t outputs = config->sizes.step_work * (OUTPUTS_MAX / STEP_WORK_MAX), most = OUTPUTS_MAX - STEP_TAIL_OUTPUTS;
    node->outputs = (uint8_t)(outputs != 0 && outputs < most ? outputs : most);
    struct peers *peers = peers_at(node);
    peers->self = config->node;
    peers->nodes = config->nodes > 1 ? config->nodes : 0;
    peers->first_slot = config->nodes > 1 ? config->peer_slots : config->connections;
}

/* ---- connections to other nodes ---- */

static void peer_lost(struct node *node, uint16_t slot)
{
    struct peers *peers = peers_at(node);
    uint16_t peer = peers_node_of(peers, slot);
    if (peers->peer[peer].open == slot + 1)
        for (uint16_t queue = 0; queue < node->queues; queue++)
            raft_disconnected(group_raft(node, group_at(node, queue)), peer);
    peers_lost(peers, slot);
    *connection_at(node, slot) = (struct connection){0};
}

static void peer_opened(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    struct peers *peers = peers_at(node);
    uint16_t peer = peers_node_of(peers, slot), old = peers->peer[peer].open;
    if (old != 0) {
        peer_lost(node, (uint16_t)(old - 1));
        outputs_add(&step->out, OUTPUT_CLOSE)->connection = (uint16_t)(old - 1);
    }
    peers_opened(peers, slot);
    for (uint16_t queue = 0; queue < node->queues; queue++)
        raft_connected(group_raft(node, group_at(node, queue)), peer);
}

static void peer_frame(struct node *node, uint16_t slot, const struct frame *frame)
{
    struct raft_message message;
    raft_frame_read(frame, &message);
    struct raft *raft = group_raft(node, group_at(node, frame->queue));
    raft_receive(raft, &node->arena, peers_node_of(peers_at(node), slot), &message);
}

/* ---- inputs ---- */

static bool is_peer(const struct node *node, uint16_t slot)
{
    return slot >= peers_at(node)->first_slot;
}

static void recv_opened(struct step *step, uint16_t slot)
{
    if (step->node->phase != PHASE_SERVES) {
        outputs_add(&step->out, OUTPUT_CLOSE)->connection = slot;
        return;
    }
    connection_at(step->node, slot)->open = 1;
    if (is_peer(step->node, slot))
        peer_opened(step, slot);
}

static void recv_lost(struct node *node, uint16_t slot)
{
    if (is_peer(node, slot))
        peer_lost(node, slot);
    else
        journal_client_forget(node, slot);
}

static void recv_window(struct step *step, uint16_t slot, bool blocked)
{
    struct connection *connection = connection_at(step->node, slot);
    if (!connection->open) /* closed by the step that filled the window */
        return;
    connection->blocked = blocked;
    if (!blocked && !is_peer(step->node, slot))
        journal_client_writable(step, slot);
}

static void recv_timer(struct step *step, uint16_t timer)
{
    struct node *node = step->node;
    if (timer != BROKER_TIMER_ELECTION) {
        peers_timer(peers_at(node), timer, &step->out);
        return;
    }
    CHECK(node->election);
    node->election = 0;
    for (uint16_t queue = 0; queue < node->queues; queue++)
        raft_timeout(group_raft(node, group_at(node, queue)), &node->arena);
}

static void recv_synced(struct node *node)
{
    CHECK(node->syncing);
    node->syncing = 0;
    for (uint16_t queue = 0; queue < node->queues; queue++)
        raft_synced(group_raft(node, group_at(node, queue)), &node->arena);
}

static void recv_input(struct step *step, const struct broker_input *in)
{
    struct node *node = step->node;
    switch ((enum input_kind)in->kind) {
    case INPUT_BOOT:
        journal_recover(step);
        return;
    case INPUT_CONTINUE:
        node->continues = 0;
        journal_recover_more(step);
        return;
    case INPUT_FRAME:
        if (is_peer(node, in->connection))
            peer_frame(node, in->connection, &in->frame);
        else
            journal_client_frame(step, in->connection, &in->frame);
        return;
    case INPUT_OPENED:
        recv_opened(step, in->connection);
        return;
    case INPUT_LOST:
        recv_lost(node, in->connection);
        return;
    case INPUT_BLOCKED:
    case INPUT_WRITABLE:
        recv_window(step, in->connection, in->kind == INPUT_BLOCKED);
        return;
    case INPUT_TIMER:
        recv_timer(step, in->timer);
        return;
    case INPUT_SYNCED:
        recv_synced(node);
        return;
    case INPUT_HAND_OVER:
        for (uint16_t queue = 0; queue < node->queues; queue++)
            raft_hand_over(group_raft(node, group_at(node, queue)));
        return;
    case INPUT_NONE:
        break;
    }
    check_failed(__FILE__, __LINE__, "an input of a node");
}

/* ---- the end of a step ---- */

/* One fsync covers the records of all queues. */
static void fsync_start(struct step *step)
{
    struct node *node = step->node;
    bool wanted = false;
    for (uint16_t queue = 0; queue < node->queues; queue++)
        wanted |= raft_wants_sync(group_raft(node, group_at(node, queue)));
    if (!wanted || node->syncing)
        return;
    for (uint16_t queue = 0; queue < node->queues; queue++)
        raft_syncing(group_raft(node, group_at(node, queue)));
    node->syncing = 1;
    outputs_add(&step->out, OUTPUT_FSYNC);
}

static void election_arm(struct step *step)
{
    struct node *node = step->node;
    bool wanted = false, anew = false, again;
    for (uint16_t queue = 0; queue < node->queues; queue++) {
        wanted |= raft_wants_timer(group_raft(node, group_at(node, queue)), &again);
        anew |= again;
    }
    if (wanted && (!node->election || anew)) {
        struct broker_output *output = outputs_add(&step->out, OUTPUT_ARM);
        output->flags = OUTPUT_TIMEOUT;
        output->timer = BROKER_TIMER_ELECTION;
        output->u.arm.min_ns = ELECTION_NS_MIN;
        output->u.arm.max_ns = ELECTION_NS_MAX;
    } else if (!wanted && node->election) {
        outputs_add(&step->out, OUTPUT_CANCEL)->timer = BROKER_TIMER_ELECTION;
    }
    node->election = wanted;
}

bool journal_has_room(struct step *step, uint32_t outputs)
{
    bool room = step->out.count == 0 || step->out.count + outputs <= step->node->outputs;
    step->more |= !room;
    return room;
}

struct observation *journal_observe(struct step *step, enum observation_kind kind, uint16_t queue)
{
    struct observation *seen = &outputs_add(&step->out, OUTPUT_OBSERVE)->u.observation;
    seen->kind = (uint8_t)kind;
    seen->queue = queue;
    return seen;
}

static void marks_report(struct step *step)
{
    for (uint16_t queue = 0; queue < step->node->queues; queue++)
        raft_move_marks(group_raft(step->node, group_at(step->node, queue)), &step->marks);
    if (step->in->tape != NULL)
        marks_join(&step->in->tape->reached, step->marks);
}

int journal_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs)
{
    struct step step = {.node = node, .in = in, .out.list = ret_outputs};
    recv_input(&step, in);
    /* The step before a BLOCKED may have filled other windows, too, and their BLOCKED is still to come. */
    if (node->phase == PHASE_SERVES && in->kind != INPUT_BLOCKED) {
        for (uint16_t queue = 0; queue < node->queues; queue++)
            journal_group_work(&step, queue);
        fsync_start(&step);
        election_arm(&step);
        peers_arm(peers_at(node), &step.out);
    }
    if (step.more && !node->continues) {
        node->continues = 1;
        outputs_add(&step.out, OUTPUT_CONTINUE);
    }
    marks_report(&step);
    return (int)step.out.count;
}

/* ---- questions ---- */

struct queue_view journal_queue_view(const struct node *node, uint16_t queue)
{
    const struct group *group = group_at(node, queue);
    struct raft_view view = raft_view(group_raft(node, group), &node->arena);
    return (struct queue_view){.ready = group->lines,
                               .epoch = view.term,
                               .in_sync = view.voters,
                               .role = group->role,
                               .leaves = view.leaves,
                               .stored = view.last,
                               .committed = view.committed};
}

bool journal_was_full(const struct node *node)
{
    return node->full;
}
