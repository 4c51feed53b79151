/* Collects the data for the animation of a run in an HTML report, which plots/report/report.js plays. Its size
 * does not depend on the number of messages.
 *
 * The JSON has the `nodes`, `clients`, `queues` and `faults` (one for each target), the `outages` of result.json, the
 * `events` in words, and the `changes` in the order of time. A change is [seconds, kind, subject, detail, value]:
 *
 *   down     actor    -                       1 or 0
 *   role     queue    node                    0: none, 1: leader, 2: candidate, 3: follower
 *   link     box      a connection slot       1 or 0: whether any of its clients has this connection
 *   fault    fault    -                       1 or 0
 *   reader   queue    member of a group       1 or 0: it reads this partition
 *   length   queue    with consumers, or -1   waiting messages
 *
 * `clients` lists the boxes of animation_clients.h. A repeated run also has the members of animation_logs.c and
 * animation_flow.h. The player goes from 0 to `end`, and is paused at `start` first, which is the moment that a printed
 * page shows. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/measures/recorder.h"
#include "analysis/report/animation/animation_clients.h"
#include "analysis/report/animation/animation_flow.h"
#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "models/base/units.h"
#include "models/contract/observed_clients.h"
#include "models/oracle/observed_wire.h"
#include "sim/scenario/keys/keys.h"
#include "sim/world/shape/shape_zones.h"

enum { QUEUES_SHOWN = 12, PARTS_SHOWN = 200 };
enum { OUTAGES_SHOWN = 2000, ANIMATION_BYTES_MAX = 1200000, CHANGE_BYTES = 40 };
enum shown_role { SHOWN_NONE, SHOWN_LEADER, SHOWN_CANDIDATE, SHOWN_FOLLOWER };

struct change {
    double time;
    const char *kind; /* NULL: an event */
    double subject, detail, value;
    char *text; /* of an event */
};

struct shown_queue {
    uint32_t queue;
    uint8_t roles[NODES_MAX]; /* enum shown_role */
    uint64_t ready, held;
    double lost, outage;
    bool of_worst; /* a partition or a group of the log with the most harm, or that queue itself */
};

struct animation {
    const struct world_shape *shape; /* NULL: a stored animation */
    const struct recorder *recorder;
    GArray *queues;              /* struct shown_queue */
    uint32_t worst;              /* the queue with the most harm */
    struct client_boxes *boxes;  /* NULL: it shows no clients */
    struct flow *flow;           /* NULL: none */
    struct animation_logs *logs; /* NULL: none */
    GArray *changes;             /* struct change */
    GHashTable *known;           /* text of a fault with its target -> 1 + its index */
    struct json faults;          /* entries of the list */
    uint32_t *stopping;          /* by actor: 1 + the index of the fault that lasts until its restart */
    gsize bytes;
    double full_at; /* later changes did not fit; INFINITY: all did */
};

static void change_clear(void *change)
{
    g_free(((struct change *)change)->text);
}

static void change_add(struct animation *animation, struct change change)
{
    animation->bytes += CHANGE_BYTES + (change.text != NULL ? strlen(change.text) : 0);
    if (animation->bytes + animation->faults.text->len > ANIMATION_BYTES_MAX)
        animation->full_at = fmin(animation->full_at, change.time);
    if (change.time <= animation->full_at)
        g_array_append_val(animation->changes, change);
    else
        g_free(change.text);
}

static gint harm_compare(gconstpointer a, gconstpointer b)
{
    const struct shown_queue *one = a, *other = b;
    if (one->of_worst != other->of_worst)
        return one->of_worst ? -1 : 1;
    if (one->lost != other->lost)
        return one->lost < other->lost ? 1 : -1;
    return (one->outage < other->outage) - (one->outage > other->outage);
}

static void queues_choose(struct animation *animation, struct json_object *queues)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(animation->shape->scenario); queue++) {
        struct json_object *stored = field(queues, animation->shape->scenario->queues[queue].name);
        struct shown_queue shown = {.queue = queue,
                                    .lost = fmax(0, field_number(stored, "messages.lost")),
                                    .outage = fmax(0, field_number(stored, outage_path(stored, false)))};
        g_array_append_val(animation->queues, shown);
        if (harm_compare(&shown, &g_array_index(animation->queues, struct shown_queue, animation->worst)) < 0)
            animation->worst = queue;
    }
    guint parts = 0;
    for (uint32_t queue = 0; queue < animation->queues->len; queue++) {
        bool of_worst = scenario_topic(animation->shape->scenario, queue) ==
                        scenario_topic(animation->shape->scenario, animation->worst);
        g_array_index(animation->queues, struct shown_queue, queue).of_worst = of_worst;
        parts += of_worst;
    }
    if (animation->queues->len > QUEUES_SHOWN) {
        g_array_sort(animation->queues, harm_compare);
        g_array_set_size(animation->queues, CLAMP(parts, QUEUES_SHOWN, PARTS_SHOWN));
    }
}

struct animation *animation_new(const struct subject *subject, const struct world_shape *shape,
                                const struct recorder *recorder)
{
    struct animation *animation = g_new(struct animation, 1);
    uint32_t actors = shape != NULL ? shape->actor_count + shape->scenario->dependency_count : 0;
    *animation = (struct animation){.shape = shape,
                                    .recorder = recorder,
                                    .queues = g_array_new(FALSE, FALSE, sizeof(struct shown_queue)),
                                    .changes = g_array_new(FALSE, FALSE, sizeof(struct change)),
                                    .known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
                                    .faults = {.text = g_string_new(NULL), .depth = 1, .first = TRUE, .one_line = TRUE},
                                    .stopping = g_new0(uint32_t, actors),
                                    .full_at = INFINITY};
    g_array_set_clear_func(animation->changes, change_clear);
    if (shape != NULL && recorder != NULL) {
        queues_choose(animation, field(subject->result, "queues"));
        animation->boxes = client_boxes_new(shape);
        animation->flow = flow_new(shape, recorder, field_number(subject->result, "time.simulated"));
    }
    return animation;
}

void animation_free(struct animation *animation)
{
    g_array_unref(animation->queues);
    g_array_unref(animation->changes);
    g_hash_table_unref(animation->known);
    g_string_free(animation->faults.text, TRUE);
    g_clear_pointer(&animation->logs, animation_logs_free);
    g_free(animation->stopping);
    g_clear_pointer(&animation->boxes, client_boxes_free);
    g_clear_pointer(&animation->flow, flow_free);
    g_free(animation);
}

void animation_sample(struct animation *animation, int64_t time_ns)
{
    if (animation->flow != NULL)
        flow_sample(animation->flow, in_seconds(time_ns));
    for (guint i = 0; i < animation->queues->len; i++) {
        struct shown_queue *shown = &g_array_index(animation->queues, struct shown_queue, i);
        if (shown->queue >= animation->shape->scenario->queue_count) /* its log has the sum */
            continue;
        const struct queue_length *length = &animation->recorder->queues[shown->queue];
        if (shown->ready == length->ready && shown->held == length->held)
            continue;
        shown->ready = length->ready;
        shown->held = length->held;
        double unacked = (double)(length->held - MIN(length->held, length->ready));
        change_add(animation, (struct change){in_seconds(time_ns), "length", i, unacked, (double)length->ready, NULL});
    }
}

static void link_note(struct animation *animation, int64_t time_ns, uint32_t actor, uint32_t slot, bool open)
{
    uint32_t box = client_box_of(animation->boxes, actor);
    if (box != 0 && client_box_connect(animation->boxes, actor, slot, open))
        change_add(animation, (struct change){in_seconds(time_ns), "link", box, slot, open, NULL});
}

/* A member of a group does not report its new connections, but the node does. */
static void member_link_note(struct animation *animation, int64_t time_ns, const struct observation *seen)
{
    const struct world_shape *shape = animation->shape;
    uint32_t actor = shape->node_count + connected_client(seen);
    if (actor < shape->actor_count && shape->actors[actor].kind == CLIENT_CONSUMER &&
        shape->scenario->queues[shape->scenario->consumers[shape->actors[actor].group].queue].is_log)
        link_note(animation, time_ns, actor, 2U * seen->actor + seen->connection % 2U,
                  wire_event_is(seen, WIRE_OPENED));
}

void animation_recorded(struct animation *animation, const struct history_event *event)
{
    if (animation->flow != NULL)
        flow_record(animation->flow, event);
    if (event->kind != HISTORY_OBSERVED)
        return;
    const struct observation *seen = event->observation;
    if (wire_event_is(seen, WIRE_OPENED) || wire_event_is(seen, WIRE_LOST))
        member_link_note(animation, event->time_ns, seen);
    if ((seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST) && !link_decode(seen).is_of_subscription)
        link_note(animation, event->time_ns, seen->actor, seen->connection, seen->kind == OBSERVE_OPENED);
}

/* ---- events ---- */

struct injection {
    const char *name, *text, *word;
    double actor, peer; /* -1: none */
    bool censoring, one_way;
};

static guint injection_index(struct animation *animation, struct injection injection)
{
    guint number = GPOINTER_TO_UINT(g_hash_table_lookup(animation->known, injection.text));
    if (number > 0)
        return number - 1;
    number = g_hash_table_size(animation->known) + 1;
    g_hash_table_insert(animation->known, g_strdup(injection.text), GUINT_TO_POINTER(number));
    json_open(&animation->faults, NULL, '{');
    json_string(&animation->faults, "name", injection.name);
    json_string(&animation->faults, "text", injection.text);
    json_string(&animation->faults, "word", injection.word);
    json_number(&animation->faults, "actor", injection.actor);
    json_number(&animation->faults, "peer", injection.peer);
    json_bool(&animation->faults, "cuts", injection.censoring);
    json_bool(&animation->faults, "one_way", injection.one_way);
    json_close(&animation->faults, '}');
    return number - 1;
}

/* A fault that ends a process has no event for its own end: the restart tells it. */
static void fault_note(struct animation *animation, const struct event *event)
{
    const struct world_shape *shape = animation->shape;
    const struct scenario_fault *fault = &shape->scenario->faults[event->fault];
    const struct fault_kind *kind = fault->kind->ways != NULL ? fault->kind->ways[fault->how] : fault->kind;
    const char *actor = shape->actors[event->actor].name, *word = kind->keys[0].name;
    bool link = event->peer < shape->actor_count, censoring = (fault_effects(fault) & FAULT_SILENCES) != 0;
    g_autofree char *text =
        link ? g_strdup_printf("'%s': link %s %s %s is %s", fault->name, actor, fault->one_way ? "→" : "↔",
                               shape->actors[event->peer].name, censoring ? "cut" : "degraded")
             : g_strdup_printf("'%s': %s of %s", fault->name, word, actor);
    guint index =
        injection_index(animation, (struct injection){fault->name, text, word, event->actor,
                                                      link ? (double)event->peer : -1, censoring, fault->one_way});
    double time = in_seconds(event->time_ns);
    uint32_t *stopping = &animation->stopping[event->actor];
    if ((fault_effects(fault) & FAULT_CRASHES) != 0) {
        if (*stopping != 0 && *stopping != index + 1)
            change_add(animation, (struct change){time, "fault", *stopping - 1, 0, 0, NULL});
        *stopping = index + 1;
    }
    change_add(animation, (struct change){time, "fault", index, 0, event->kind != EVENT_FAULT_ENDED, NULL});
}

static void process_note(struct animation *animation, const struct event *event)
{
    double time = in_seconds(event->time_ns);
    bool down = event->kind != EVENT_RESTARTED;
    if (!down && animation->stopping[event->actor] != 0) {
        change_add(animation, (struct change){time, "fault", animation->stopping[event->actor] - 1, 0, 0, NULL});
        animation->stopping[event->actor] = 0;
    }
    bool node = shape_is_node(animation->shape, event->actor);
    if (node || client_box_of(animation->boxes, event->actor) != 0)
        change_add(animation, (struct change){time, "down", event->actor, 0, down, NULL});
    for (uint32_t slot = 0; slot < CLIENT_SLOTS && down; slot++)
        link_note(animation, event->time_ns, event->actor, slot, false);
    for (guint i = 0; i < animation->queues->len && node && down; i++)
        g_array_index(animation->queues, struct shown_queue, i).roles[event->actor] = SHOWN_NONE;
}

/* Returns whether the role of a node changed in a queue that the animation shows. */
static bool role_note(struct animation *animation, const struct event *event)
{
    enum shown_role role = event->kind == EVENT_ELECTED     ? SHOWN_LEADER
                           : event->kind == EVENT_CANDIDATE ? SHOWN_CANDIDATE
                           : event->kind == EVENT_FOLLOWS   ? SHOWN_FOLLOWER
                                                            : SHOWN_NONE;
    for (guint i = 0; i < animation->queues->len; i++) {
        struct shown_queue *shown = &g_array_index(animation->queues, struct shown_queue, i);
        if (shown->queue != event->queue || shown->roles[event->actor] == role)
            continue;
        shown->roles[event->actor] = (uint8_t)role;
        change_add(animation, (struct change){in_seconds(event->time_ns), "role", i, event->actor, role, NULL});
        return true;
    }
    return false;
}

static void reader_note(struct animation *animation, const struct event *event)
{
    for (guint i = 0; i < animation->queues->len; i++)
        if (g_array_index(animation->queues, struct shown_queue, i).queue == event->queue)
            change_add(animation, (struct change){in_seconds(event->time_ns), "reader", i, event->actor,
                                                  event->kind != EVENT_REVOKED, NULL});
}

/* Returns whether the event is worth a stop of the player. */
static bool event_note(struct animation *animation, const struct event *event)
{
    bool caused = event->fault < animation->shape->scenario->fault_count;
    switch (event->kind) {
    case EVENT_KILLED:
    case EVENT_LOST_POWER:
    case EVENT_RESTARTED:
        process_note(animation, event);
        if (caused && event->kind != EVENT_RESTARTED)
            fault_note(animation, event);
        return true;
    case EVENT_FAULT_BEGAN:
    case EVENT_FAULT_ENDED:
        if (caused)
            fault_note(animation, event);
        return caused;
    case EVENT_ELECTED:
    case EVENT_FOLLOWS:
    case EVENT_LEADERLESS:
    case EVENT_CANDIDATE:
        return role_note(animation, event);
    case EVENT_ASSIGNED:
    case EVENT_OFFSET_RESET:
    case EVENT_REVOKED:
        reader_note(animation, event);
        return false;
    case EVENT_REBALANCED:
        return true;
    case EVENT_SUSPECTED:
        return shape_is_node(animation->shape, event->actor) && shape_is_node(animation->shape, event->peer);
    default:
        return false;
    }
}

void animation_event(void *animation, const struct event *event)
{
    struct animation *own = animation;
    double time = in_seconds(event->time_ns);
    if (!actor_has_name(own->shape, event->actor) || time > own->full_at || !event_note(own, event))
        return;
    g_autofree char *text = event_text(own->shape, event);
    bool own_act = event->kind != EVENT_FAULT_BEGAN && event->kind != EVENT_FAULT_ENDED;
    change_add(own, (struct change){
                        .time = time,
                        .text = g_strconcat(own->shape->actors[event->actor].name, own_act ? " " : ", ", text, NULL)});
    animation_sample(own, event->time_ns);
}

/* ---- JSON ---- */

static void changes_write(struct json *json, const struct animation *animation, bool events)
{
    json_open(json, events ? "events" : "changes", '[');
    for (guint i = 0; i < animation->changes->len; i++) {
        const struct change *change = &g_array_index(animation->changes, struct change, i);
        if ((change->kind == NULL) != events || change->time > animation->full_at)
            continue;
        json_open(json, NULL, '[');
        json_number(json, NULL, change->time);
        json_string(json, NULL, events ? change->text : change->kind);
        if (!events) {
            json_number(json, NULL, change->subject);
            json_number(json, NULL, change->detail);
            json_number(json, NULL, change->value);
        }
        json_close(json, ']');
    }
    json_close(json, ']');
}

/* `leader` stands for the leader while there is none. */
static void queue_write(struct json *json, const char *name, const char *leader, bool has_length)
{
    json_open(json, NULL, '{');
    json_string(json, "name", name);
    json_string(json, "leader", leader);
    if (!has_length)
        json_bool(json, "part", TRUE);
    json_close(json, '}');
}

/* The pairs of nodes without a connection, such as those of an active queue. */
static void unlinked_write(struct json *json, const struct world_shape *shape)
{
    json_open(json, "unlinked", '[');
    for (uint32_t to = 0; shape != NULL && to < shape->node_count; to++)
        for (uint32_t from = 0; from < to; from++) {
            g_autofree char *pair = g_strdup_printf("%u %u", from, to);
            if (shape_connection_between(shape, from, to, 0) == SHAPE_NO_CONNECTION)
                json_string(json, NULL, pair);
        }
    json_close(json, ']');
}

/* Each zone with its nodes and its boxes of clients. */
static void zones_write(struct json *json, const struct animation *animation)
{
    const struct zones *zones = animation->shape->scenario->zones;
    json_open(json, "zones", '{');
    for (uint32_t zone = 0; zone < zones->count; zone++) {
        json_open(json, zones->names[zone], '[');
        for (uint32_t actor = 0; actor < animation->shape->actor_count; actor++)
            if ((shape_is_node(animation->shape, actor) || client_box_of(animation->boxes, actor) == actor) &&
                shape_zone_of(animation->shape, actor) == zone)
                json_number(json, NULL, actor);
        json_close(json, ']');
    }
    json_close(json, '}');
}

static void names_write(struct json *json, const struct animation *animation)
{
    const struct world_shape *shape = animation->shape;
    json_open(json, "nodes", '[');
    for (uint32_t node = 0; shape != NULL && node < shape->node_count; node++)
        json_string(json, NULL, shape->actors[node].name);
    json_close(json, ']');
    unlinked_write(json, shape);
    if (shape != NULL && shape->scenario->zones != NULL)
        zones_write(json, animation);
    json_unsigned(json, "controllers", shape != NULL ? shape->scenario->controllers : 0);
    client_boxes_write(animation->boxes, json);
    json_open(json, "queues", '[');
    if (shape == NULL)
        queue_write(json, "all queues", "unknown", true);
    for (guint i = 0; shape != NULL && i < animation->queues->len; i++) {
        const struct scenario_queue *queue =
            &shape->scenario->queues[g_array_index(animation->queues, struct shown_queue, i).queue];
        g_autofree char *home = g_strconcat("only on ", shape->actors[queue->first].name, NULL);
        queue_write(json, queue->name,
                    queue->replication == REPLICATION_NONE     ? home
                    : queue->replication == REPLICATION_ACTIVE ? "needs none"
                                                               : "none",
                    queue < shape->scenario->queues + shape->scenario->queue_count);
    }
    json_close(json, ']');
}

static void periods_write(struct json *json, const char *key, struct json_object *group, const char *list)
{
    static const char *const sides[] = {"publish", "delivery"};
    struct json_object *outage;
    json_open(json, key, '[');
    for (size_t side = 0; side < G_N_ELEMENTS(sides); side++) {
        struct json_object *stored = field(group, sides[side]);
        for (guint i = 0; i < OUTAGES_SHOWN && (outage = field_item(stored, list, i)) != NULL; i++) {
            json_open(json, NULL, '[');
            json_number(json, NULL, field_number(outage, "start"));
            json_number(json, NULL, field_number(outage, "end"));
            json_string(json, NULL, sides[side]);
            json_close(json, ']');
        }
    }
    json_close(json, ']');
}

static void outages_write(struct json *json, struct json_object *result)
{
    json_bool(json, "exact", outages_are_exact(result));
    periods_write(json, "outages", field(result, "outage"), "periods");
    if (field(result, "outage.publish.stops") != NULL)
        periods_write(json, "stops", field(result, "outage"), "stops");
}

static bool change_elects(const struct change *change)
{
    return g_strcmp0(change->kind, "role") == 0 && change->value == SHOWN_LEADER;
}

double animation_last_election(const struct animation *animation)
{
    guint after = animation->changes->len;
    while (after > 0 && !change_elects(&g_array_index(animation->changes, struct change, after - 1)))
        after--;
    return after > 0 ? g_array_index(animation->changes, struct change, after - 1).time : 0;
}

/* The first failover, or else the first fault. */
static double animation_start(const struct animation *animation)
{
    double start = NAN;
    for (guint i = 0; i < animation->changes->len; i++) {
        const struct change *change = &g_array_index(animation->changes, struct change, i);
        if (isnan(start) && g_strcmp0(change->kind, "fault") == 0)
            start = change->time;
        if (!isnan(start) && change_elects(change))
            return change->time;
    }
    return fmax(start, 0);
}

struct animation_logs *animation_logs_begin(struct animation *animation)
{
    if (animation->queues->len > 0)
        animation->logs = animation_logs_new(animation->shape, animation->worst,
                                             (int64_t)(animation_start(animation) * (double)NS_PER_S));
    return animation->logs;
}

static gint times_compare(gconstpointer a, gconstpointer b)
{
    const struct change *one = a, *other = b;
    return (one->time > other->time) - (one->time < other->time);
}

void animation_add(const struct animation *animation, const struct subject *subject, const char *of)
{
    g_autoptr(GString) text = g_string_new(NULL);
    struct json json = {.text = text, .one_line = TRUE};
    g_array_sort(animation->changes, times_compare); /* stable */
    double last = animation->changes->len > 0
                      ? g_array_index(animation->changes, struct change, animation->changes->len - 1).time
                      : 0;
    double end = fmin(ceil(fmax(last, field_number(subject->result, "time.load"))),
                      fmax(last, field_number(subject->result, "time.simulated")));
    double lost = field_number(subject->result, "messages.lost");
    double moment = animation->logs != NULL ? animation_logs_moment(animation->logs) : NAN;
    end = fmax(fmin(fmax(end, moment), animation->full_at), 1e-9);
    json_open(&json, NULL, '{');
    json_number(&json, "start", moment <= end ? moment : fmin(animation_start(animation), end));
    json_number(&json, "end", end);
    json_number(&json, "lost", lost);
    g_autofree char *run = g_strconcat("Seed ", field_text(subject->result, "seed"), of, NULL);
    json_string(&json, "run", run);
    outages_write(&json, subject->result);
    if (animation->logs != NULL)
        animation_logs_write(animation->logs, &json, lost, end);
    if (animation->flow != NULL)
        flow_write(animation->flow, &json);
    names_write(&json, animation);
    g_string_append_printf(text, ", \"faults\": [%s]", animation->faults.text->str);
    changes_write(&json, animation, false);
    changes_write(&json, animation, true);
    json_close(&json, '}');
    if (moment <= end) {
        g_autofree char *sentence = animation_logs_sentence(animation->logs, lost, of);
        report_add(subject->report, BLOCK_POSTER, "%s", sentence);
    }
    report_add(subject->report, BLOCK_ANIMATION, "%s", text->str);
    if (isfinite(animation->full_at))
        report_add(subject->report, BLOCK_NOTE,
                   "The player ends at %.3f s, because the run has too many events. 'crashq trace' lists all.",
                   animation->full_at);
    if (animation->queues->len > 0 && animation->flow == NULL)
        report_add(subject->report, BLOCK_NOTE,
                   "The flow of messages is not shown, because it has more than %d queues and groups.",
                   FLOW_STATIONS_MAX);
    if (animation->queues->len > 0 && animation->queues->len < scenario_queue_total(animation->shape->scenario))
        report_add(subject->report, BLOCK_NOTE,
                   "Leaders and lengths are shown for %u of the %u queues, with the most losses and longest outages.",
                   animation->queues->len, scenario_queue_total(animation->shape->scenario));
}

/* ---- from stored files ---- */

static const char *stored_fault(void *animation, const struct csv_row *row)
{
    const char *name = row->texts[FAULTS_FAULT];
    guint column;
    bool aimed = g_ptr_array_find_with_equal_func((GPtrArray *)row->names, "targets", g_str_equal, &column) &&
                 column < row->fields->len;
    g_autofree char *text =
        g_strdup_printf("'%s'%s%s", name, aimed ? ": " : "", aimed ? (const char *)row->fields->pdata[column] : "");
    guint index =
        injection_index(animation, (struct injection){.name = name, .text = text, .word = "", .actor = -1, .peer = -1});
    for (int begins = 1; begins >= 0; begins--) {
        double time = row->numbers[begins ? FAULTS_BEGIN : FAULTS_END];
        change_add(animation, (struct change){time, "fault", index, 0, begins, NULL});
        change_add(
            animation,
            (struct change){.time = time, .text = g_strdup_printf("fault '%s' %s", name, begins ? "begins" : "ends")});
    }
    return NULL;
}

struct windows {
    struct animation *animation;
    double waiting, shown; /* at the end of the previous window; in the last change */
};

static const char *stored_window(void *context, const struct csv_row *row)
{
    struct windows *windows = context;
    const double *numbers = &row->numbers[TIMELINE_NUMBERS];
    if (windows->waiting != windows->shown)
        change_add(windows->animation, (struct change){numbers[ROW_TIME], "length", 0, -1, windows->waiting, NULL});
    windows->shown = windows->waiting;
    windows->waiting = fmax(0, numbers[ROW_WAITING]);
    return NULL;
}

void animation_add_stored(const struct subject *subject)
{
    struct animation *animation = animation_new(subject, NULL, NULL);
    guint64 format = g_array_index(subject->results->formats, guint64, 0);
    subject_fail(subject, stored_csv_read(subject->directory, format, &faults_layout, stored_fault, animation));
    animation->bytes /= 2; /* leaves room for the lengths during these faults */
    subject_fail(subject, stored_csv_read(subject->directory, format, &timeline_layout, stored_window,
                                          &(struct windows){.animation = animation, .shown = -1}));
    animation_add(animation, subject, "");
    animation_free(animation);
}
