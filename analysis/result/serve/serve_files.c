/* Writes and reads program.json, which describes the real client program (the guest) in a result of `crashq serve`. The
 * file has the program's end, queues, faults, work and processes, and a checksum of inputs.bin. Numbers that are 0 are
 * left out. */
#include <string.h>

#include <glib/gstdio.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "analysis/result/serve/serve_session.h"
#include "models/base/units.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/text_file.h"

const char *const served_endings[GUEST_TOO_LONG + 1] = {
    [GUEST_RUNS] = "",
    [GUEST_EXITED] = "command",
    [GUEST_DISMISSED] = "signal",
    [GUEST_OUTLASTED] = "scenario",
    [GUEST_INTERRUPTED] = "interrupt",
    [GUEST_TOO_LONG] = "limit",
};

static const char *const second_runs[] = {
    [SECOND_RUN_NONE] = "none", [SECOND_RUN_SAME] = "same", [SECOND_RUN_DIFFERENT] = "different"};

#define LIMITS_MAX 16
#define MEMBER(member) offsetof(struct served_queue, member), sizeof((struct served_queue *)0)->member
#define RULE(member) #member, MEMBER(rules.member)

static const struct setting {
    const char *key;
    size_t offset, bytes;
    uint64_t most;
} settings[] = {
    {"node", MEMBER(node), NODES_MAX - 1},
    {"quorum", MEMBER(quorum), 1},
    {"durable", MEMBER(durable), 1},
    {"replicas", MEMBER(replicas), UINT16_MAX},
    {"delivery_limit", MEMBER(delivery_limit), DELIVERY_LIMIT_MAX},
    {RULE(ttl_ns), INT64_MAX},
    {RULE(max_length), UINT64_MAX},
    {RULE(max_bytes), UINT64_MAX},
    {RULE(dead_letter_retry_ns), INT64_MAX},
    {RULE(consumer_timeout_ns), INT64_MAX},
    {RULE(consumer_tick_ns), INT64_MAX},
    {RULE(disconnected_timeout_ns), INT64_MAX},
    {RULE(memory_bytes), UINT32_MAX},
    {RULE(has_ttl), 1},
    {RULE(has_max_length), 1},
    {RULE(has_max_bytes), 1},
    {RULE(message_ttls), 1},
    {RULE(overflow), OVERFLOW_REJECT_DEAD_LETTER},
    {RULE(dead_letters), DEAD_LETTERS_AT_LEAST_ONCE},
    {RULE(timeout_redelivers), 1},
    {RULE(counted_requeues), COUNTS_NONE},
    {RULE(max_priority), UINT8_MAX},
    {RULE(fair_priorities), 1},
    {RULE(single_active), 1},
    {RULE(consumer_priorities), 1},
};
static_assert(sizeof(struct queue_rules) == 72, "each rule has a row");

/* The bytes of a number that a narrower member has. */
static void *low_bytes(uint64_t *number, const struct setting *setting)
{
    return (char *)number + (G_BYTE_ORDER == G_BIG_ENDIAN) * (sizeof *number - setting->bytes);
}

static char *inputs_checksum(const GByteArray *inputs)
{
    char text[33];
    digest_text(digest_bytes(inputs->len > 0 ? (const char *)inputs->data : "", inputs->len, 0), text);
    return g_strdup(text);
}

/* ---- writing ---- */

static void queue_write(struct json *json, const struct served_queue *queue)
{
    json_open(json, NULL, '{');
    json_string(json, "name", queue->name);
    for (const struct setting *setting = settings; setting < settings + G_N_ELEMENTS(settings); setting++) {
        uint64_t number = 0;
        memcpy(low_bytes(&number, setting), (const char *)queue + setting->offset, setting->bytes);
        if (number != 0)
            json_unsigned(json, setting->key, number);
    }
    json_close(json, '}');
}

/* The entries with the queues of the file follow from the scenario. */
static void routes_write(struct json *json, const struct reroutes *table)
{
    json_open(json, "routes", '[');
    for (const struct reroute *route = table->list; route < table->list + table->count; route++) {
        if (route->from == 0)
            continue;
        json_open(json, NULL, '{');
        json_unsigned(json, "producer", route->producer);
        json_unsigned(json, "from", route->from);
        json_open(json, "queues", '[');
        for (uint32_t i = 0; i < route->count; i++)
            json_unsigned(json, NULL, route->queues[i]);
        json_close(json, ']');
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void process_write(struct json *json, const struct served_process *process)
{
    json_open(json, NULL, '{');
    json_string(json, "name", process->name);
    json_string(json, "client", process->client);
    json_string(json, "error", process->error);
    json_unsigned(json, "started_ns", (guint64)process->started_ns);
    json_unsigned(json, "error_ns", (guint64)process->error_ns);
    if (process->ended_ns != NS_NEVER)
        json_unsigned(json, "ended_ns", (guint64)process->ended_ns);
    json_unsigned(json, "status", process->status);
    json_unsigned(json, "part", process->part);
    json_bool(json, "dismissed", process->dismissed);
    json_bool(json, "restarted", process->restarted);
    json_bool(json, "shares", process->shares);
    json_bool(json, "buffers", process->buffers);
    json_close(json, '}');
}

void served_virtual_time_json(struct json *json, const struct scenario *scenario)
{
    const struct served_virtual_time *record = &served_of(scenario)->virtual_time;
    if (record->limits == NULL)
        return;
    json_open(json, "virtual_time", '{');
    json_texts(json, "limits", record->limits);
    json_string(json, "network", record->own_network ? "own" : "shared");
    json_string(json, "second_run", second_runs[record->second_run]);
    json_close(json, '}');
}

char *served_json(const struct scenario *scenario)
{
    const struct served *served = served_of(scenario);
    g_autofree char *checksum = inputs_checksum(served->inputs);
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "inputs_checksum", checksum);
    json_string(&json, "ended_by", served_endings[served->guest.end.how]);
    json_unsigned(&json, "end_ns", (guint64)served->guest.end.time_ns);
    json_unsigned(&json, "status", served->guest.end.status);
    json_unsigned(&json, "behind_ns", (guint64)served->guest.end.behind_ns);
    json_open(&json, "queues", '[');
    for (guint i = 0; i < served->queues->len; i++)
        queue_write(&json, &g_array_index(served->queues, struct served_queue, i));
    json_close(&json, ']');
    if (served->guest.reroutes.count > 0)
        routes_write(&json, &served->guest.reroutes);
    json_open(&json, "faults", '[');
    for (guint i = 0; i < served->faults->len; i++) {
        json_open(&json, NULL, '{');
        json_string(&json, "text", g_array_index(served->faults, struct served_fault, i).text);
        json_unsigned(&json, "queues", g_array_index(served->faults, struct served_fault, i).queues);
        json_close(&json, '}');
    }
    json_close(&json, ']');
    json_texts(&json, "work", served->work);
    json_open(&json, "processes", '[');
    for (guint i = 0; i < served->processes->len; i++)
        process_write(&json, &g_array_index(served->processes, struct served_process, i));
    json_close(&json, ']');
    served_virtual_time_json(&json, scenario);
    json_close(&json, '}');
    return g_string_free(json.text, FALSE);
}

/* ---- reading ---- */

struct reading {
    struct scenario *scenario;
    struct json_object *tree, *entry;
    char place[32]; /* the path of the entry, such as "queues.3." */
    char *problem;  /* the first one */
};

static uint64_t number_read(struct reading *reading, const char *key, uint64_t most)
{
    guint64 number = 0;
    if (field(reading->entry, key) != NULL && reading->problem == NULL &&
        !field_whole(reading->entry, key, 0, most, &number))
        reading->problem =
            g_strdup_printf("'%s%s' must be a whole number from 0 to %" G_GUINT64_FORMAT, reading->place, key, most);
    return number;
}

/* Goes to an entry of a list, and returns its text `key`; NULL: there is none. */
static const char *entry_enter(struct reading *reading, const char *list, guint index, const char *key)
{
    g_snprintf(reading->place, sizeof reading->place, "%s.%u.", list, index);
    reading->entry = field_item(reading->tree, list, index);
    return reading->problem != NULL ? NULL : field_text_or_null(reading->entry, key);
}

static void queue_read(struct reading *reading, const char *text)
{
    g_autofree char *name = g_strdup(text);
    struct served_queue queue = {.name = name};
    number_read(reading, "node", reading->scenario->node_count - 1);
    for (const struct setting *setting = settings; setting < settings + G_N_ELEMENTS(settings); setting++) {
        uint64_t number = number_read(reading, setting->key, setting->most);
        memcpy((char *)&queue + setting->offset, low_bytes(&number, setting), setting->bytes);
    }
    if (reading->problem == NULL && !served_add_queue(reading->scenario, &queue))
        reading->problem = g_strdup_printf("there are more than %d queues", QUEUES_MAX);
}

static void fault_read(struct reading *reading, const char *text)
{
    uint32_t queues = (uint32_t)number_read(reading, "queues", reading->scenario->queue_count);
    g_autofree char *problem = reading->problem == NULL ? served_add_fault(reading->scenario, text, queues) : NULL;
    if (problem != NULL)
        reading->problem = g_strdup_printf("'%stext' is not a valid fault: %s", reading->place, problem);
}

static void work_read(const struct reading *reading)
{
    struct json_object *id = NULL;
    for (guint i = 0; i < SERVED_WORK_NAMES_MAX && (id = field_item(reading->tree, "work", i)) != NULL; i++)
        g_ptr_array_add(served_of(reading->scenario)->work, text_escaped(field_text(id, ""), ""));
}

static char *text_read(const struct reading *reading, const char *key)
{
    const char *text = field_text_or_null(reading->entry, key);
    return text != NULL ? text_escaped(text, "") : NULL;
}

static void process_read(struct reading *reading, guint index)
{
    enum { TIME_MAX = 62 }; /* bits; a sum of two times cannot overflow */
    const uint64_t most_ns = UINT64_C(1) << TIME_MAX;
    entry_enter(reading, "processes", index, "name");
    bool ended = field(reading->entry, "ended_ns") != NULL;
    struct served_process process = {.name = text_read(reading, "name"),
                                     .client = text_read(reading, "client"),
                                     .error = text_read(reading, "error"),
                                     .dismissed = field_is(reading->entry, "dismissed", "true"),
                                     .restarted = field_is(reading->entry, "restarted", "true"),
                                     .shares = field_is(reading->entry, "shares", "true"),
                                     .buffers = field_is(reading->entry, "buffers", "true")};
    process.started_ns = (int64_t)number_read(reading, "started_ns", most_ns);
    process.error_ns = (int64_t)number_read(reading, "error_ns", most_ns);
    process.ended_ns = ended ? (int64_t)number_read(reading, "ended_ns", most_ns) : NS_NEVER;
    process.status = (uint32_t)number_read(reading, "status", UINT8_MAX);
    process.part = (uint32_t)number_read(reading, "part", ROLE_COPIES_MAX);
    g_array_append_val(served_of(reading->scenario)->processes, process);
}

static void route_read(struct reading *reading, guint index)
{
    struct scenario *scenario = reading->scenario;
    uint16_t queues[QUEUES_MAX];
    entry_enter(reading, "routes", index, "from");
    struct reroute route = {.producer = (uint32_t)number_read(reading, "producer", guest_actor(scenario) - 1),
                            .from = number_read(reading, "from", INT64_MAX),
                            .queues = queues};
    const struct reroute *last = reroutes_find(&scenario->guest->reroutes, route.producer, UINT64_MAX);
    bool valid = route.producer >= scenario->node_count && route.from > (last != NULL ? last->from : 0);
    for (; valid && field_item(reading->entry, "queues", route.count) != NULL; route.count++) {
        guint64 queue = 0;
        valid =
            route.count < scenario->queue_count &&
            field_whole(field_item(reading->entry, "queues", route.count), "", 0, scenario->queue_count - 1, &queue) &&
            (route.count == 0 || queue > queues[route.count - 1]);
        if (valid)
            queues[route.count] = (uint16_t)queue;
    }
    if (reading->problem == NULL && !(valid && served_add_route(scenario, &route)))
        reading->problem = g_strdup_printf("'routes.%u' does not suit this run", index);
}

static void virtual_time_read(const struct reading *reading)
{
    struct served_virtual_time *record = &served_of(reading->scenario)->virtual_time;
    struct json_object *stored = field(reading->tree, "virtual_time"), *limit = NULL;
    if (stored == NULL)
        return;
    record->limits = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < LIMITS_MAX && (limit = field_item(stored, "limits", i)) != NULL; i++)
        g_ptr_array_add(record->limits, g_strdup(field_text(limit, "")));
    record->own_network = field_is(stored, "network", "own");
    for (enum second_run outcome = 0; outcome < G_N_ELEMENTS(second_runs); outcome++)
        if (field_is(stored, "second_run", second_runs[outcome]))
            record->second_run = outcome;
}

static void end_read(struct reading *reading)
{
    struct guest_end *end = &reading->scenario->guest->end;
    for (enum guest_ending how = GUEST_EXITED; how <= GUEST_TOO_LONG; how++)
        if (field_is(reading->tree, "ended_by", served_endings[how]))
            end->how = how;
    end->time_ns = (int64_t)number_read(reading, "end_ns", (uint64_t)served_of(reading->scenario)->planned_ns);
    end->status = (uint32_t)number_read(reading, "status", UINT8_MAX);
    end->behind_ns = (int64_t)number_read(reading, "behind_ns", INT64_MAX);
    if (reading->problem == NULL && end->how == GUEST_RUNS)
        reading->problem = g_strdup("'ended_by' is missing or invalid");
}

static char *inputs_read(const struct reading *reading, const uint8_t *inputs, size_t bytes)
{
    struct served *served = served_of(reading->scenario);
    g_byte_array_append(served->inputs, inputs, (guint)bytes);
    served->guest.inputs = served->inputs->data;
    served->guest.input_bytes = served->inputs->len;
    g_autofree char *checksum = inputs_checksum(served->inputs);
    if (!field_is(reading->tree, "inputs_checksum", checksum))
        return g_strdup(SERVED_INPUTS_FILE " has another checksum: it is damaged, or belongs to another run");
    uint32_t valid = guest_inputs_valid(reading->scenario);
    return valid == bytes ? NULL : g_strdup_printf("byte %u of " SERVED_INPUTS_FILE " does not suit this run", valid);
}

char *served_read(struct scenario *scenario, const char *json, const uint8_t *inputs, size_t input_bytes)
{
    struct reading reading = {.scenario = scenario};
    g_autoptr(json_object) tree = reading.entry = reading.tree = stored_json_parse(json, &reading.problem);
    const char *text = NULL;
    if (tree == NULL)
        return reading.problem;
    number_read(&reading, "schema", CRASHQ_FORMAT);
    end_read(&reading);
    virtual_time_read(&reading);
    work_read(&reading);
    for (guint i = 0; reading.problem == NULL && field_item(tree, "processes", i) != NULL; i++)
        process_read(&reading, i);
    for (guint i = 0; (text = entry_enter(&reading, "queues", i, "name")) != NULL; i++)
        queue_read(&reading, text);
    for (guint i = 0; (text = entry_enter(&reading, "faults", i, "text")) != NULL; i++)
        fault_read(&reading, text);
    for (guint i = 0; reading.problem == NULL && field_item(tree, "routes", i) != NULL; i++)
        route_read(&reading, i);
    if (reading.problem == NULL)
        reading.problem = inputs_read(&reading, inputs, input_bytes);
    if (reading.problem == NULL)
        served_end(scenario);
    return reading.problem;
}

bool served_load(struct scenario *scenario, const char *directory)
{
    g_autofree char *json_path = g_build_filename(directory, SERVED_PROGRAM_FILE, NULL);
    g_autofree char *inputs_path = g_build_filename(directory, SERVED_INPUTS_FILE, NULL);
    g_autofree char *inputs = NULL, *problem = served_begin(scenario);
    gsize bytes = 0;
    GStatBuf file;
    int status = 0;
    if (problem != NULL) {
        stored_refuse(scenario->file, "%s", problem);
        return false;
    }
    if (g_stat(inputs_path, &file) != 0 || !S_ISREG(file.st_mode) || file.st_size > INT32_MAX ||
        !g_file_get_contents(inputs_path, &inputs, &bytes, NULL)) {
        stored_refuse(inputs_path, "the inputs of the program are missing or unreadable: copy the whole result");
        return false;
    }
    g_autofree char *json = stored_read(json_path, &status);
    problem = json == NULL ? NULL : served_read(scenario, json, (const uint8_t *)inputs, bytes);
    if (problem != NULL)
        stored_refuse(json_path, "%s", problem);
    return json != NULL && problem == NULL;
}
