/* Collects data for the animation in an HTML report: the messages in each replica of one queue or topic over
 * time, and the network frames in flight.
 *
 * Only the end of a run shows which messages are lost. So this part of an animation hears the events after that end. It
 * keeps a bounded number of messages around the first loss, or around a given time. Its members in the JSON of the
 * animation:
 *
 *   logs      {queue, parts, groups, until, more, followed, messages}. A part is a partition, or the whole queue:
 *             [name, its replica nodes]. A message is [name, lost, steps, part], in the order in which the first
 *             replica appended it. A step is [seconds, row, enum cell]. The rows are the nodes, then the confirm, then
 *             the delivery. `more`: later messages are left out. `until`: later steps are, or null
 *   flights   [sent, ended, from, to, arrived, followed, text]: votes, and the frames of the followed message
 *   losses    [from, to, messages] */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/text/measure_names.h"
#include "models/base/units.h"
#include "sim/scenario/sites.h"

enum { COLUMNS_MAX = 1000, STEPS_MAX = 20000, FLIGHTS_MAX = 600, LOSSES_MAX = 200 };
enum cell { CELL_EMPTY, CELL_HELD, CELL_REMOVED, CELL_DISCARDED };

struct step {
    int64_t time_ns;
    uint32_t row;
    enum cell cell;
};

/* A message in the logs. */
struct column {
    uint64_t key;
    struct message message;
    uint32_t queue;
    uint32_t copies[NODES_MAX]; /* a message that was sent again is in the queue twice */
    GArray *steps;              /* struct step */
};

/* A message that is in no queue at the end of the run, and was never delivered. It is lost if it has a confirm. */
struct gone {
    uint64_t key;
    struct gone *next; /* the same message in another queue */
    uint32_t queue;
    node_set holders, ever; /* bits of the running nodes that have it; of all that had it */
    bool answered, reachable;
    bool passed_over;   /* the last leader did not have it */
    struct event turn;  /* since then, it is not reachable; if it never was, its confirm; EVENT_KINDS: none */
    int64_t crashed_ns; /* the last crash of a holder */
    enum event_kind crash;
    node_set crashed;    /* bits of the holders that crashed in the same way at that time */
    uint32_t successor;  /* the first leader after `turn`; UINT32_MAX: none */
    bool turn_of_leader; /* the actor of `turn` was the newest leader */
};

struct animation_logs {
    const struct world_shape *shape;
    uint32_t queue;
    int64_t around_ns, full_ns; /* NS_NEVER: the followed message decides; all steps fit */
    GQueue columns;             /* struct column, oldest first */
    GHashTable *column_of;      /* by key */
    uint64_t *dropped;          /* by producer: the highest sequence whose column made room for a newer one */
    guint columns_max, later;   /* `later`: messages after the middle */
    guint steps, copies;        /* in all columns */
    bool centred;               /* the middle has been reached */
    uint64_t (*newest)[2];      /* by queue: the newest term, and the bit of its leader while it runs */
    GPtrArray *gone;            /* struct gone */
    GHashTable *gone_of;        /* by key */
    struct gone *followed;      /* NULL: none */
    struct message message;     /* the followed one */
    GArray *flights;            /* struct transfer */
};

static uint64_t animation_key(const struct message *message)
{
    return message->sequence << 16 | (uint16_t)message->producer;
}

static void column_free(void *column)
{
    g_array_unref(((struct column *)column)->steps);
    g_free(column);
}

struct animation_logs *animation_logs_new(const struct world_shape *shape, uint32_t queue, int64_t around_ns)
{
    struct animation_logs *logs = g_new(struct animation_logs, 1);
    *logs = (struct animation_logs){.shape = shape,
                                    .queue = queue,
                                    .around_ns = around_ns,
                                    .full_ns = NS_NEVER,
                                    .column_of = g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, column_free),
                                    .columns_max = MIN(COLUMNS_MAX, STEPS_MAX / (4 * shape->node_count + 4)),
                                    .newest = g_malloc0_n(scenario_queue_total(shape->scenario), sizeof *logs->newest),
                                    .dropped = g_new0(uint64_t, shape->actor_count),
                                    .gone = g_ptr_array_new_with_free_func(g_free),
                                    .gone_of = g_hash_table_new(g_int64_hash, g_int64_equal),
                                    .flights = g_array_new(FALSE, FALSE, sizeof(struct transfer))};
    return logs;
}

void animation_logs_free(struct animation_logs *logs)
{
    g_queue_clear(&logs->columns);
    g_hash_table_unref(logs->column_of);
    g_hash_table_unref(logs->gone_of);
    g_ptr_array_unref(logs->gone);
    g_array_unref(logs->flights);
    g_free(logs->newest);
    g_free(logs->dropped);
    g_free(logs);
}

/* ---- the moment of a loss ---- */

void animation_logs_gone(void *logs, const struct message *message)
{
    struct animation_logs *own = logs;
    uint32_t queue = message->route < scenario_queue_total(own->shape->scenario) ? message->route : own->queue;
    struct gone *gone = g_new(struct gone, 1);
    *gone = (struct gone){.key = animation_key(message), .queue = queue, .turn.kind = EVENT_KINDS};
    gone->next = g_hash_table_lookup(own->gone_of, &gone->key);
    g_hash_table_replace(own->gone_of, &gone->key, gone);
    g_ptr_array_add(own->gone, gone);
}

void animation_logs_follow(struct animation_logs *logs, const struct message *message)
{
    uint64_t key = animation_key(message);
    logs->followed = g_hash_table_lookup(logs->gone_of, &key);
    if (logs->followed == NULL)
        return;
    logs->message = *message;
    logs->queue = logs->followed->queue;
    logs->around_ns = NS_NEVER;
}

static struct gone *gone_find(const struct animation_logs *logs, uint64_t key, uint32_t queue)
{
    struct gone *gone = g_hash_table_lookup(logs->gone_of, &key);
    while (gone != NULL && gone->queue != queue)
        gone = gone->next;
    return gone;
}

/* Whether the logs show this queue. */
static bool logs_show(const struct animation_logs *logs, uint32_t queue)
{
    const struct scenario *scenario = logs->shape->scenario;
    return scenario_topic(scenario, queue) == scenario_topic(scenario, logs->queue) &&
           scenario_role(scenario, queue) != TOPIC_GROUP;
}

static struct gone *gone_shown(const struct animation_logs *logs, uint64_t key)
{
    struct gone *gone = g_hash_table_lookup(logs->gone_of, &key);
    while (gone != NULL && !logs_show(logs, gone->queue))
        gone = gone->next;
    return gone;
}

static bool event_adds(const struct event *event)
{
    return event->kind == EVENT_APPENDED || event->kind == EVENT_REPLICATED || event->kind == EVENT_RECOVERED;
}

static bool event_crashes(const struct event *event)
{
    return event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER;
}

/* A message is reachable while the newest leader has it. Without a running leader, any running node may have it,
 * unless a leader has already served without it. */
static void gone_note(const struct animation_logs *logs, struct gone *gone, const struct event *event)
{
    node_set node = node_bit(event->actor), leader = logs->newest[gone->queue][1];
    if (event_crashes(event) && (gone->holders & node) != 0) {
        bool together = gone->crashed_ns == event->time_ns && gone->crash == event->kind;
        gone->crashed = gone->reachable ? node | (together ? gone->crashed : 0) : gone->crashed;
        gone->crashed_ns = event->time_ns;
        gone->crash = event->kind;
    }
    if (event_adds(event))
        gone->holders |= node;
    else if (event->kind != EVENT_ELECTED)
        gone->holders &= ~node;
    gone->ever |= gone->holders;
    bool was = gone->reachable, leads = leader == node;
    if (event_crashes(event) && !was)
        return;
    if (leader != 0 && !(leads && event_crashes(event)))
        gone->passed_over = gone->ever != 0 && (gone->holders & leader) == 0;
    gone->reachable = gone->holders != 0 && !gone->passed_over;
    if (was && !gone->reachable) {
        gone->turn = *event;
        gone->turn_of_leader = leads;
        gone->successor = UINT32_MAX;
    } else if (event->kind == EVENT_ELECTED && leads && gone->successor == UINT32_MAX) {
        gone->successor = event->actor;
    }
}

/* A message that is sent again begins anew. */
static void producer_note(struct gone *gone, const struct event *event)
{
    if (event->kind == EVENT_ANSWERED)
        gone->answered = true;
    else if (event->kind == EVENT_PUBLISHED && !gone->reachable)
        gone->turn.kind = EVENT_KINDS;
    else if (event->kind == EVENT_CONFIRMED && !gone->reachable && gone->turn.kind == EVENT_KINDS)
        gone->turn = *event;
}

static void cluster_note(struct animation_logs *logs, const struct event *event)
{
    if (event->kind == EVENT_ELECTED && event->value >= logs->newest[event->queue][0]) {
        logs->newest[event->queue][0] = event->value;
        logs->newest[event->queue][1] = node_bit(event->actor);
    }
    for (guint i = 0; i < logs->gone->len; i++) {
        struct gone *gone = logs->gone->pdata[i];
        if (event_crashes(event) || gone->queue == event->queue)
            gone_note(logs, gone, event);
    }
    for (uint32_t queue = 0; queue < scenario_queue_total(logs->shape->scenario) && event_crashes(event); queue++)
        logs->newest[queue][1] &= ~node_bit(event->actor);
}

static bool gone_has_moment(const struct gone *gone)
{
    return gone != NULL && gone->answered && !gone->reachable && gone->turn.kind != EVENT_KINDS;
}

double animation_logs_moment(const struct animation_logs *logs)
{
    bool shown = gone_has_moment(logs->followed) && logs->followed->turn.time_ns < logs->full_ns;
    return shown ? in_seconds(logs->followed->turn.time_ns) : NAN;
}

/* The messages that are lost in the same way as an example. */
struct loss {
    guint count;
    node_set ever, crashed;   /* of all of them */
    const struct gone *other; /* the first one that is lost in another way; NULL: none */
};

static struct loss loss_of(const struct animation_logs *logs, const struct gone *example)
{
    struct loss loss = {0};
    for (guint i = 0; i < logs->gone->len; i++) {
        const struct gone *gone = logs->gone->pdata[i];
        if (!gone_has_moment(gone))
            continue;
        if (gone->queue == example->queue && gone->turn.kind == example->turn.kind &&
            (gone->turn.kind == EVENT_CONFIRMED
                 ? (gone->ever == 0) == (example->ever == 0)
                 : gone->turn.time_ns == example->turn.time_ns && gone->turn.actor == example->turn.actor))
            loss = (struct loss){loss.count + 1, loss.ever | gone->ever, loss.crashed | gone->crashed, loss.other};
        else if (loss.other == NULL)
            loss.other = gone;
    }
    return loss;
}

static void crash_word(GString *text, const struct animation_logs *logs, const struct gone *gone, struct loss loss)
{
    const struct shape_actor *actors = logs->shape->actors;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (uint32_t node = 0; node < logs->shape->node_count; node++)
        if ((loss.crashed >> node & 1) != 0)
            g_ptr_array_add(names, actors[node].name);
    g_autofree char *nodes = list_words(names);
    bool one = names->len == 1;
    const char *crashed = gone->turn.kind == EVENT_LOST_POWER ? "lost power" : one ? "was killed" : "were killed";
    const char *them = loss.count == 1 ? "it" : "them";
    if (loss.ever == node_bit(gone->turn.actor) && gone->turn_of_leader &&
        logs->shape->scenario->queues[gone->queue].replication == REPLICATION_PASSIVE)
        g_string_append_printf(text, "%s leader %s %s after it had confirmed %u message%s that no follower had yet",
                               text->len > 0 ? "the" : "The", nodes, crashed, loss.count, plural_ending(loss.count));
    else
        g_string_append_printf(text, "%s %s with %u confirmed message%s that no other running node could deliver",
                               nodes, crashed, loss.count, plural_ending(loss.count));
    if (gone->successor != UINT32_MAX && (loss.crashed >> gone->successor & 1) == 0)
        g_string_append_printf(text, "; %s took over without %s", actors[gone->successor].name, them);
    else
        g_string_append_printf(text, "; the queue did not get %s back", them);
}

static struct loss loss_word(GString *text, const struct animation_logs *logs, const struct gone *example)
{
    const struct event *turn = &example->turn;
    struct loss loss = loss_of(logs, example);
    const char *node = logs->shape->actors[turn->actor].name, *ending = plural_ending(loss.count);
    if (event_crashes(turn))
        crash_word(text, logs, example, loss);
    else if (turn->kind == EVENT_CONFIRMED)
        g_string_append_printf(text, "%s broker confirmed %u message%s that %s", text->len > 0 ? "the" : "The",
                               loss.count, ending,
                               loss.ever == 0 ? "no node had stored" : "the newest leader did not have");
    else if (turn->kind == EVENT_ELECTED)
        g_string_append_printf(text, "%s became the leader without %u confirmed message%s", node, loss.count, ending);
    else
        g_string_append_printf(text, "%s removed %u confirmed message%s that no consumer received", node, loss.count,
                               ending);
    return loss;
}

char *animation_logs_sentence(const struct animation_logs *logs, double lost, const char *of)
{
    GString *text = g_string_new(NULL);
    if (*of != '\0')
        g_string_printf(text, "%c%s, ", g_ascii_toupper(of[1]), of + 2);
    struct loss first = loss_word(text, logs, logs->followed);
    double rest = lost - first.count;
    g_string_append(text, first.count == 1 ? ", so it is lost" : ", so they are lost");
    if (rest > 0 && first.other != NULL)
        rest -= loss_word(g_string_append(text, ". Besides, "), logs, first.other).count;
    if (rest > 0)
        g_string_append_printf(text, ". The run loses %.0f more", rest);
    return g_string_free(g_string_append_c(text, '.'), FALSE);
}

/* ---- the logs ---- */

static void step_add(struct animation_logs *logs, struct column *column, struct step step)
{
    if (logs->steps >= STEPS_MAX)
        logs->full_ns = MIN(logs->full_ns, step.time_ns);
    if (step.time_ns >= logs->full_ns)
        return;
    g_array_append_val(column->steps, step);
    logs->steps++;
}

static void copies_set(struct animation_logs *logs, struct column *column, const struct event *event, uint32_t copies)
{
    uint32_t *own = &column->copies[event->actor];
    enum cell cell = copies > 0                       ? CELL_HELD
                     : event->kind == EVENT_DISCARDED ? CELL_DISCARDED
                     : event->kind == EVENT_RESTARTED ? CELL_EMPTY
                                                      : CELL_REMOVED;
    if ((*own > 0) != (copies > 0))
        step_add(logs, column, (struct step){event->time_ns, event->actor, cell});
    logs->copies += copies - *own;
    *own = copies;
}

static bool logs_are_closed(const struct animation_logs *logs)
{
    return logs->later > logs->columns_max / 2;
}

/* NULL: it comes too late. The messages that are lost together with the followed one still belong to the middle. */
static struct column *log_column_add(struct animation_logs *logs, const struct event *event, const struct gone *gone)
{
    if (event->message.sequence <= logs->dropped[event->message.producer])
        return NULL;
    logs->centred |= event->time_ns >= logs->around_ns || (gone != NULL && gone == logs->followed);
    logs->later += logs->centred && !(gone != NULL && logs->followed != NULL && logs->followed->reachable);
    if (logs_are_closed(logs) || logs->full_ns != NS_NEVER)
        return NULL;
    if (logs->columns.length == logs->columns_max) {
        struct column *oldest = g_queue_pop_head(&logs->columns);
        for (uint32_t node = 0; node < logs->shape->node_count; node++)
            logs->copies -= oldest->copies[node];
        logs->dropped[oldest->message.producer] =
            MAX(logs->dropped[oldest->message.producer], oldest->message.sequence);
        logs->steps -= oldest->steps->len;
        g_hash_table_remove(logs->column_of, &oldest->key);
    }
    struct column *column = g_new(struct column, 1);
    *column = (struct column){.key = animation_key(&event->message),
                              .message = event->message,
                              .queue = gone != NULL ? gone->queue : event->queue,
                              .steps = g_array_new(FALSE, FALSE, sizeof(struct step))};
    g_queue_push_tail(&logs->columns, column);
    g_hash_table_insert(logs->column_of, &column->key, column);
    return column;
}

static void message_note(struct animation_logs *logs, const struct event *event)
{
    uint64_t key = animation_key(&event->message);
    bool adds = event_adds(event), removes = event_removes(event) || event->kind == EVENT_DISCARDED;
    struct gone *gone = gone_find(logs, key, event->queue);
    if (gone != NULL && (adds || removes))
        gone_note(logs, gone, event);
    for (struct gone *each = g_hash_table_lookup(logs->gone_of, &key); each != NULL; each = each->next)
        producer_note(each, event);
    if (event->kind == EVENT_CONFIRMED)
        gone = gone_shown(logs, key);
    if (!logs_show(logs, event->queue) && event->kind != EVENT_CONFIRMED)
        return;
    struct column *column = g_hash_table_lookup(logs->column_of, &key);
    if (column == NULL &&
        (event->kind == EVENT_APPENDED || (gone != NULL && gone->ever == 0 && event->kind == EVENT_CONFIRMED)))
        column = log_column_add(logs, event, gone);
    if (column == NULL)
        return;
    if (adds || (removes && column->copies[event->actor] > 0))
        copies_set(logs, column, event, column->copies[event->actor] + (adds ? 1 : -1U));
    else if (event->kind == EVENT_CONFIRMED || event->kind == EVENT_DELIVERED)
        step_add(logs, column,
                 (struct step){event->time_ns, logs->shape->node_count + (event->kind == EVENT_DELIVERED), CELL_HELD});
}

void animation_logs_event(void *logs, const struct event *event)
{
    struct animation_logs *own = logs;
    bool of_node = shape_is_node(own->shape, event->actor);
    if (event_rows[event->kind].about == ABOUT_MESSAGE && message_deaths(&event->message) == 0)
        message_note(own, event);
    else if (of_node && (event_crashes(event) || event->kind == EVENT_ELECTED))
        cluster_note(own, event);
    else if (of_node && event->kind == EVENT_RESTARTED)
        for (GList *link = own->columns.head; link != NULL; link = link->next)
            copies_set(own, link->data, event, 0);
}

bool animation_logs_may_show(const struct transfer *transfer)
{
    uint8_t kind = transfer->frame.kind;
    return transfer->followed || kind == FRAME_ASK_VOTE || kind == FRAME_VOTE || kind == FRAME_RAFT_VOTE ||
           kind == FRAME_RAFT_VOTED;
}

void animation_logs_transfer(void *logs, const struct transfer *transfer)
{
    struct animation_logs *own = logs;
    if (animation_logs_may_show(transfer) && (transfer->followed || transfer->frame.queue == own->queue) &&
        own->flights->len < (transfer->followed ? FLIGHTS_MAX : FLIGHTS_MAX / 2))
        g_array_append_val(own->flights, *transfer);
}

bool animation_logs_are_complete(const struct animation_logs *logs)
{
    return logs->gone->len == 0 && logs_are_closed(logs) && logs->copies == 0;
}

/* ---- JSON ---- */

static void column_write(const struct animation_logs *logs, struct json *json, const struct column *column)
{
    const struct gone *gone = gone_shown(logs, column->key);
    g_autofree char *name = message_name(logs->shape, &column->message);
    json_open(json, NULL, '[');
    json_string(json, NULL, name);
    json_number(json, NULL, gone != NULL && gone->answered);
    json_open(json, NULL, '[');
    for (guint i = 0; i < column->steps->len; i++) {
        const struct step *step = &g_array_index(column->steps, struct step, i);
        json_open(json, NULL, '[');
        json_number(json, NULL, in_seconds(step->time_ns));
        json_number(json, NULL, step->row);
        json_number(json, NULL, step->cell);
        json_close(json, ']');
    }
    json_close(json, ']');
    json_number(json, NULL, logs->shape->scenario->queues[column->queue].topic.number);
    json_close(json, ']');
}

static void parts_write(const struct animation_logs *logs, struct json *json)
{
    const struct scenario *scenario = logs->shape->scenario;
    uint32_t topic = scenario_topic(scenario, logs->queue);
    json_open(json, "parts", '[');
    for (uint32_t part = 0; part < queue_partitions(&scenario->queues[topic]); part++) {
        const struct scenario_queue *queue = &scenario->queues[scenario_partition(scenario, topic, part)];
        json_open(json, NULL, '[');
        json_string(json, NULL, queue->name);
        json_open(json, NULL, '[');
        for (node_set left = queue_all_replicas(queue); left != 0; left &= left - 1)
            json_unsigned(json, NULL, nodes_first(left));
        json_close(json, ']');
        json_close(json, ']');
    }
    json_close(json, ']');
    json_open(json, "groups", '[');
    for (uint32_t queue = scenario->queue_count; queue < scenario_queue_total(scenario); queue++)
        if (scenario_role(scenario, queue) == TOPIC_GROUP && scenario_topic(scenario, queue) == topic)
            json_string(json, NULL, scenario->queues[queue].name);
    json_close(json, ']');
}

static void flights_write(const struct animation_logs *logs, struct json *json)
{
    json_open(json, "flights", '[');
    for (guint i = 0; i < logs->flights->len; i++) {
        const struct transfer *flight = &g_array_index(logs->flights, struct transfer, i);
        g_autofree char *text = frame_text(logs->shape, &flight->frame);
        json_open(json, NULL, '[');
        json_number(json, NULL, in_seconds(flight->sent_ns));
        json_number(json, NULL, in_seconds(flight->ended_ns));
        json_number(json, NULL, flight->from);
        json_number(json, NULL, flight->to);
        json_bool(json, NULL, flight->end == TRANSFER_ARRIVED);
        json_bool(json, NULL, flight->followed);
        json_string(json, NULL, text);
        json_close(json, ']');
    }
    json_close(json, ']');
}

static void loss_write(struct json *json, double from, double to, double count)
{
    json_open(json, NULL, '[');
    json_number(json, NULL, from);
    json_number(json, NULL, to);
    json_number(json, NULL, count);
    json_close(json, ']');
}

static gint times_compare(gconstpointer a, gconstpointer b)
{
    return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

/* Losses that follow each other closely are one mark. The loss of the first sentence has its own, with its number. */
static void losses_write(const struct animation_logs *logs, struct json *json, double lost, double end)
{
    g_autoptr(GArray) turns = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < logs->gone->len; i++) {
        const struct gone *gone = logs->gone->pdata[i];
        if (gone_has_moment(gone) && in_seconds(gone->turn.time_ns) <= end)
            g_array_append_val(turns, gone->turn.time_ns);
    }
    g_array_sort(turns, times_compare);
    double moment = animation_logs_moment(logs);
    json_open(json, "losses", '[');
    for (guint first = 0, next = 0; first < turns->len; first = next) {
        double from = in_seconds(g_array_index(turns, int64_t, first)), to = from;
        while (next < turns->len && in_seconds(g_array_index(turns, int64_t, next)) <= to + end / LOSSES_MAX &&
               (in_seconds(g_array_index(turns, int64_t, next)) == moment) == (from == moment))
            to = in_seconds(g_array_index(turns, int64_t, next++));
        loss_write(json, from, to, next - first);
    }
    if (lost > turns->len)
        loss_write(json, end, end, lost - turns->len);
    json_close(json, ']');
}

void animation_logs_write(const struct animation_logs *logs, struct json *json, double lost, double end)
{
    const struct scenario_queue *queue = &logs->shape->scenario->queues[logs->queue];
    g_autofree char *followed = logs->followed != NULL ? message_name(logs->shape, &logs->message) : NULL;
    json_open(json, "logs", '{');
    json_string(json, "queue", queue->name);
    parts_write(logs, json);
    json_number(json, "until", logs->full_ns != NS_NEVER ? in_seconds(logs->full_ns) : NAN);
    json_bool(json, "more", logs_are_closed(logs));
    json_string(json, "followed", followed);
    json_open(json, "messages", '[');
    for (const GList *link = logs->columns.head; link != NULL; link = link->next)
        column_write(logs, json, link->data);
    json_close(json, ']');
    json_close(json, '}');
    flights_write(logs, json);
    losses_write(logs, json, lost, end);
}
