/* The ledger of a program, a zero byte, and the body of a message. Any bytes give inputs that a result may contain. */
#include <stdlib.h>
#include <string.h>

#include "analysis/result/serve/serve_session.h"
#include "real/programs/serve/serve.h"
#include "sim/scenario/load.h"

/* The same bytes are the arguments and the output of a process that dies. */
static void output_hear(struct work_ledger *ledger, const uint8_t *data, size_t size)
{
    static const enum tracer_event_kind kinds[] = {TRACER_EVENT_EXECUTED, TRACER_EVENT_OUTPUT, TRACER_EVENT_ENDED};
    g_autoptr(GArray) records = served_processes_new();
    struct process_table *process_table = process_table_new(records);
    process_table_use_ledger(process_table, ledger);
    process_table_number(process_table, 1);
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        process_table_hear(process_table,
                           &(struct tracer_event){.kind = kinds[i], .process = 1, .value = 2, .bytes = (uint32_t)size},
                           size > 0 ? (const char *)data : "");
    process_table_end(process_table);
    process_table_free(process_table);
    const struct served_process *record = &g_array_index(records, struct served_process, 0);
    CHECK(record->name == NULL || g_utf8_validate(record->name, -1, NULL));
    CHECK(record->error == NULL || g_utf8_validate(record->error, -1, NULL));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A scenario and its shape take some milliseconds to make, so all inputs share them. */
static struct scenario *shared_scenario;
static struct stage *shared_stage;

static void shared_free(void)
{
    stage_free(shared_stage);
    scenario_free(shared_scenario);
}

static struct stage *stage_emptied(const char *field)
{
    static const char yaml[] = "{queues: {orders: {}}, producers: {program: {queue: orders, rate: 1/s}},"
                               " program: {ledger: {want: 'w(.*)', done: 'd(x)?(.+)'}}}";
    if (shared_stage == NULL) {
        g_autoptr(GPtrArray) notes = NULL;
        shared_scenario = scenario_load_bytes("fuzz.yaml", yaml, strlen(yaml), NULL, &notes);
        CHECK(served_begin(shared_scenario) == NULL);
        shared_stage = stage_new(shared_scenario);
        CHECK(atexit(shared_free) == 0);
    }
    struct stage *stage = shared_stage;
    g_byte_array_set_size(served_of(stage->scenario)->inputs, 0);
    g_ptr_array_set_size(served_of(stage->scenario)->work, 0);
    message_ids_free(stage->ids);
    stage->ids = message_ids_new(field);
    stage->messages = 0;
    return stage;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct stage *stage = stage_emptied(size % 4 < 2 ? "order.number" : NULL);
    const struct scenario *scenario = stage->scenario;
    struct work_ledger *ledger = work_ledger_new(stage);
    const uint8_t *zero = size > 0 ? memchr(data, 0, size) : NULL;
    size_t at = zero != NULL ? (size_t)(zero - data) + 1 : size;
    struct label label = {.name = data + at, .value = data, .name_bytes = size - at, .value_bytes = at};
    struct publication publication = {.virtual_host = "/",
                                      .exchange = "",
                                      .routing_key = "",
                                      .body = data + at,
                                      .body_bytes = size - at,
                                      .labels = &label,
                                      .label_count = 1};
    stage_publish(stage, 0, &(struct frame){.kind = FRAME_PUBLISH}, &publication);
    work_ledger_take(ledger, (const char *)data, size);
    output_hear(ledger, data, size);
    work_ledger_end(ledger, size % 2 == 0);
    CHECK(guest_inputs_valid(scenario) == scenario->guest->input_bytes);
    for (guint i = 0; i < served_of(scenario)->work->len; i++)
        CHECK(g_utf8_validate(served_of(scenario)->work->pdata[i], -1, NULL));
    work_ledger_free(ledger);
    return 0;
}
