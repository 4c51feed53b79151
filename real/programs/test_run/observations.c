/* Converts the tracer events of one scenario of `crashq test --broker` into sightings: observations such as
 * "connection opened" or "20 bytes sent". The verdict judges the program by them. This file also fills the timeline
 * for the report (the story).
 *
 * Earlier scenarios of the same run leave only their processes and open connections, which then count from the time
 * 0. */
#include "real/programs/test_run/internal.h"

#include "models/base/digest.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/world/parts/silent_reset.h"

#define FAULT_AT_NS (2 * NS_PER_MS) /* the targets of one fault are told within this time */
#define TARGETS_SHOWN 8

struct reading {
    struct observations *observed;
    const struct scenario *scenario;
    struct process_table *process_table;
    struct work_ledger *ledger;
    int64_t began_ns, now_ns; /* NS_NEVER: its scenario has not begun */
    GHashTable *connections;  /* the program's port -> the struct blackbox_event of its SEEN_DIALLED or SEEN_OPENED */
    GHashTable *finished;     /* the numbers of jobs */
    uint32_t dials;
    int32_t writer; /* of the last bytes in the file of the ledger */
    /* The last fault, while more targets can follow */
    struct live_note injection;
    guint sighting, targets;
    int64_t inject_ns;
    GString *line;
};

static struct blackbox_event *blackbox_event_at(const struct reading *reading, guint index)
{
    return &g_array_index(reading->observed->sightings, struct blackbox_event, index);
}

static void blackbox_event_add(const struct reading *reading, struct blackbox_event sighting)
{
    sighting.time_ns = reading->now_ns;
    if (reading->began_ns != NS_NEVER)
        g_array_append_val(reading->observed->sightings, sighting);
}

static G_GNUC_PRINTF(2, 3) void story_report(const struct reading *reading, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (reading->began_ns != NS_NEVER)
        run_story_noted(reading->observed->story, reading->now_ns, text, false);
}

static const char *actor_name(const struct reading *reading, uint32_t actor)
{
    return actor < reading->scenario->node_count ? reading->scenario->nodes[actor].name : SERVED_GUEST;
}

static void line_take(void *context, enum guest_sign sign, uint64_t number, int32_t process)
{
    const struct reading *reading = context;
    blackbox_event_add(
        reading, (struct blackbox_event){
                     .kind = SEEN_LINE,
                     .process = process_table_number(reading->process_table, process != 0 ? process : reading->writer),
                     .flags = sign,
                     .value = number});
    if (sign == SIGN_WANT ||
        ((sign == SIGN_DONE || sign == SIGN_ONCE) && g_hash_table_add(reading->finished, GSIZE_TO_POINTER(number))))
        run_story_listed(reading->observed->story, reading->now_ns, sign);
}

/* ---- connections ---- */

static void traffic_read(struct reading *reading, const struct tracer_event *event, const struct traffic_event *traffic)
{
    static const struct {
        enum blackbox_event_kind kind;
        const char *words; /* before the node */
    } rows[] = {[TRAFFIC_DIALLED] = {SEEN_DIALLED, NULL},
                [TRAFFIC_REFUSED] = {SEEN_REFUSED, "is refused by"},
                [TRAFFIC_OPENED] = {SEEN_OPENED, "connects to"},
                [TRAFFIC_SENT] = {SEEN_SENT, NULL},
                [TRAFFIC_RECEIVED] = {SEEN_RECEIVED, NULL},
                [TRAFFIC_CLOSED] = {SEEN_CLOSED, "closes a connection to"},
                [TRAFFIC_BROKEN] = {SEEN_BROKEN, "loses a connection to"}};
    gpointer port = GUINT_TO_POINTER(traffic->own_port);
    if (traffic->peer == reading->scenario->node_count) /* its own localhost */
        protocol_dialled(&reading->observed->protocol, traffic->port);
    if (traffic->peer >= reading->scenario->node_count)
        return;
    if (traffic->kind == TRAFFIC_DIALLED) {
        struct blackbox_event dial = {.process = process_table_number(reading->process_table, event->process),
                                      .connection = ++reading->dials,
                                      .node = traffic->peer};
        g_hash_table_insert(reading->connections, port, g_memdup2(&dial, sizeof dial));
    }
    struct blackbox_event *connection = g_hash_table_lookup(reading->connections, port);
    if (connection == NULL)
        return;
    struct blackbox_event sighting = *connection;
    sighting.kind = rows[traffic->kind].kind;
    sighting.value = traffic->bytes;
    blackbox_event_add(reading, sighting);
    if (rows[traffic->kind].words != NULL && reading->began_ns != NS_NEVER)
        run_story_acted(reading->observed->story, reading->now_ns,
                        process_table_part(reading->process_table, sighting.process), rows[traffic->kind].words,
                        actor_name(reading, sighting.node));
    if (traffic->kind <= TRAFFIC_OPENED)
        connection->kind = sighting.kind;
    if (traffic->kind == TRAFFIC_REFUSED || traffic->kind >= TRAFFIC_CLOSED)
        g_hash_table_remove(reading->connections, port);
}

static gint connection_compare(gconstpointer one, gconstpointer other)
{
    return (int)((const struct blackbox_event *)one)->connection -
           (int)((const struct blackbox_event *)other)->connection;
}

static void scenario_begin(struct reading *reading, int64_t time_ns)
{
    g_autoptr(GList) open = g_list_sort(g_hash_table_get_values(reading->connections), connection_compare);
    reading->began_ns = time_ns;
    process_table_use_ledger(reading->process_table, reading->ledger);
    for (const GList *at = open; at != NULL; at = at->next) {
        struct blackbox_event dial = *(const struct blackbox_event *)at->data;
        dial.kind = SEEN_DIALLED;
        blackbox_event_add(reading, dial);
        if (((const struct blackbox_event *)at->data)->kind == SEEN_OPENED)
            blackbox_event_add(reading, *(const struct blackbox_event *)at->data);
    }
}

/* ---- faults ---- */

static void injection_end(struct reading *reading)
{
    if (reading->line->len > 0)
        run_story_noted(reading->observed->story, reading->inject_ns, reading->line->str, true);
    g_string_truncate(reading->line, 0);
    reading->targets = 0;
}

/* The driver learns whether a reset has hit anything only afterwards, but the cause must precede its effects. */
static void injection_begin(struct reading *reading, const struct live_note *note, const struct scenario_fault *fault)
{
    GArray *sightings = reading->observed->sightings;
    bool begins = note->history == HISTORY_FAULT_BEGINS;
    struct blackbox_event sighting = {.time_ns = reading->now_ns, .kind = begins ? SEEN_FAULT_BEGINS : SEEN_FAULT_ENDS};
    guint at = sightings->len;
    for (; begins && fault->kind == &fault_disconnect && at > 0 &&
           blackbox_event_at(reading, at - 1)->kind == SEEN_BROKEN &&
           reading->now_ns - blackbox_event_at(reading, at - 1)->time_ns < FAULT_AT_NS;
         at--)
        sighting.time_ns = blackbox_event_at(reading, at - 1)->time_ns;
    sighting.flags = ((fault_effects(fault) & FAULT_CRASHES) != 0 ? AFFECTS_DEAD : 0) |
                     ((fault_effects(fault) & ~FAULT_DELAYS) == 0 ? AFFECTS_SLOW : 0);
    sighting.flags |= fault->target.copy != 0 ? AFFECTS_COPY : 0;
    sighting.flags |= fault->seen_by == SEEN_BY_BROKER_ONLY ? AFFECTS_SILENT : 0;
    sighting.spared = ~scenario_parts(&reading->scenario->program, &fault->target);
    g_array_insert_val(sightings, at, sighting);
    reading->injection = *note;
    reading->sighting = at;
    reading->inject_ns = sighting.time_ns;
    if (begins)
        run_story_injected(reading->observed->story, sighting.time_ns);
    if (begins || fault->kind->ends_with != NULL)
        g_string_printf(reading->line, "%s %s", fault->name, begins ? "hits" : "ends for");
}

static void fault_read(struct reading *reading, const struct live_note *note)
{
    const struct scenario_fault *fault = &reading->scenario->faults[note->fault];
    uint32_t program = reading->scenario->node_count;
    if (note->history != HISTORY_FAULT_BEGINS && note->history != HISTORY_FAULT_ENDS)
        return;
    if (note->fault != reading->injection.fault || note->history != reading->injection.history ||
        reading->now_ns - reading->inject_ns >= FAULT_AT_NS)
        injection_end(reading);
    if (reading->targets++ == 0)
        injection_begin(reading, note, fault);
    reading->observed->injected[note->fault] = true;
    if (MAX(note->actor, note->value) == program)
        blackbox_event_at(reading, reading->sighting)->flags |= AFFECTS_PROGRAM;
    else
        blackbox_event_at(reading, reading->sighting)->value |= UINT64_C(1) << note->actor | UINT64_C(1) << note->value;
    if (reading->line->len == 0 || reading->targets > TARGETS_SHOWN)
        return;
    g_autofree char *role = role_target_name(&reading->scenario->program, &fault->target);
    g_string_append_printf(reading->line, "%s %s", reading->targets > 1 ? "," : "",
                           role != NULL ? role : actor_name(reading, note->actor));
    if (note->value != note->actor)
        g_string_append_printf(reading->line, " %s %s", fault->one_way ? "->" : "<->",
                               actor_name(reading, note->value));
}

/* ---- all events ---- */

static void node_serves(const struct reading *reading, uint32_t node)
{
    blackbox_event_add(reading, (struct blackbox_event){.kind = SEEN_SERVES, .node = node});
    story_report(reading, "%s accepts connections again", actor_name(reading, node));
}

static void note_read(struct reading *reading, const struct live_note *note)
{
    struct observations *observed = reading->observed;
    reading->writer = note->kind == NOTE_LEDGER ? (int32_t)note->actor : reading->writer;
    if (note->kind == NOTE_FAULT)
        fault_read(reading, note);
    else if (note->kind == NOTE_LEDGER)
        work_ledger_take(reading->ledger, note->text, note->value);
    else if (note->kind == NOTE_SERVES)
        node_serves(reading, note->actor);
    else if (note->kind == NOTE_KILLED)
        story_report(reading, "the program has not ended within its grace time, and gets SIGKILL");
    else if (note->kind == NOTE_EXITED)
        observed->end = (struct guest_end){.how = GUEST_EXITED, .time_ns = reading->now_ns, .status = note->value};
}

size_t tracer_event_at(const struct live_log *log, size_t at, struct tracer_event *ret_event,
                       struct live_note *ret_note)
{
    memcpy(ret_event, log->tracer_events + at, sizeof *ret_event);
    if (ret_event->kind == TRACER_EVENT_TOLD)
        memcpy(ret_note, log->tracer_events + at + sizeof *ret_event, MIN(ret_event->bytes, sizeof *ret_note));
    return at + sizeof *ret_event + ret_event->bytes;
}

static void tracer_event_read(struct reading *reading, struct tracer_event event, const struct live_note *note,
                              const char *bytes)
{
    bool has_begun = reading->began_ns != NS_NEVER;
    struct traffic_event traffic;
    reading->now_ns = event.time_ns = has_begun ? event.time_ns - reading->began_ns : 0;
    if (event.kind == TRACER_EVENT_TRAFFIC)
        traffic_read(reading, &event, memcpy(&traffic, bytes, sizeof traffic));
    else if (event.kind == TRACER_EVENT_TOLD && has_begun)
        note_read(reading, note);
    else if (event.kind != TRACER_EVENT_OUTPUT || has_begun)
        process_table_hear(reading->process_table, &event, bytes);
    if (has_begun)
        run_story_hear(reading->observed->story, &event, bytes);
}

struct observations observations_read(const struct scenario *scenario, const struct live_log *log, size_t from,
                                      size_t to)
{
    struct observations observed = {.sightings = g_array_new(FALSE, FALSE, sizeof(struct blackbox_event)),
                                    .processes = served_processes_new(),
                                    .work = g_ptr_array_new_with_free_func(g_free),
                                    .story = run_story_new(-1),
                                    .injected = g_new0(bool, scenario->fault_count + 1),
                                    .end.how = GUEST_OUTLASTED};
    struct reading reading = {.observed = &observed,
                              .scenario = scenario,
                              .process_table = process_table_new(observed.processes),
                              .began_ns = NS_NEVER,
                              .connections = g_hash_table_new_full(NULL, NULL, NULL, g_free),
                              .finished = g_hash_table_new(NULL, NULL),
                              .line = g_string_new(NULL)};
    run_story_cast(observed.story, &scenario->program);
    reading.ledger = work_ledger_for(scenario, (struct ledger_sink){line_take, &reading, observed.work});
    struct tracer_event event;
    struct live_note note;
    for (size_t at = 0, next; at < to && observed.end.how != GUEST_EXITED; at = next) {
        next = tracer_event_at(log, at, &event, &note);
        if (at == from)
            scenario_begin(&reading, event.time_ns);
        tracer_event_read(&reading, event, &note, log->tracer_events + at + sizeof event);
    }
    observed.end.time_ns = reading.now_ns;
    injection_end(&reading);
    work_ledger_end(reading.ledger, observed.end.how == GUEST_EXITED);
    process_table_end(reading.process_table);
    work_ledger_free(reading.ledger);
    process_table_free(reading.process_table);
    g_hash_table_unref(reading.connections);
    g_hash_table_unref(reading.finished);
    g_string_free(reading.line, TRUE);
    return observed;
}

void observations_clear(struct observations *observed)
{
    g_array_unref(observed->sightings);
    g_array_unref(observed->processes);
    g_ptr_array_unref(observed->work);
    run_story_free(observed->story);
    g_free(observed->injected);
}

struct digest observations_fingerprint(const struct observations *observed)
{
    struct digest running = digest_fold_u64((struct digest){0}, observed->end.status);
    for (guint i = 0; i < observed->sightings->len; i++) {
        const struct blackbox_event *it = &g_array_index(observed->sightings, struct blackbox_event, i);
        const uint64_t words[] = {(uint64_t)it->time_ns, it->kind, it->connection, it->node, it->flags, it->value};
        running = digest_fold(running, digest_bytes(words, sizeof words, 0));
    }
    return running;
}
