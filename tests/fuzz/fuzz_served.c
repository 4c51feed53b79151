/* The stored additions of a real program: program.json with its faults, a zero byte, and inputs.bin. Any bytes give a
 * problem or a scenario, and each input that can be read is written in a form that reads as the same input. */
#include <string.h>

#include "analysis/result/serve/serve_session.h"
#include "sim/scenario/load.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void inputs_repeat(const uint8_t *data, uint32_t size)
{
    static struct guest_input input, again;
    uint8_t written[GUEST_INPUT_BYTES_MAX];
    for (uint32_t at = 0, bytes; (bytes = guest_input_read(data + at, size - at, &input)) > 0; at += bytes) {
        uint32_t count = guest_input_write(&input, written);
        CHECK(count <= bytes && guest_input_read(written, count, &again) == count);
        CHECK(memcmp(&input, &again, offsetof(struct guest_input, queues) + sizeof(uint32_t) * input.queue_count) == 0);
    }
}

static void result_read(const char *yaml, const uint8_t *data, size_t size)
{
    g_autoptr(GPtrArray) notes = NULL;
    struct scenario *scenario = scenario_load_served_bytes("fuzz.yaml", yaml, &notes);
    CHECK(served_begin(scenario) == NULL);
    g_autofree char *json = g_strndup((const char *)data, size);
    size_t at = MIN(strlen(json) + 1, size);
    g_free(served_read(scenario, json, data + at, size - at));
    CHECK(guest_inputs_valid(scenario) <= size - at); /* also after a wrong checksum */
    g_free(served_json(scenario));
    inputs_repeat(data + at, (uint32_t)(size - at));
    scenario_free(scenario);
}

#define CLUSTER "{cluster: {nodes: 3}, queues: {orders: {replication: quorum}}, producers: {"
#define PROGRAM "program: {queue: orders, rate: 1/s}}}"

/* Only a simulated producer can have routes. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    bool routed = size > 0 && g_strstr_len((const char *)data, (gssize)size, "routes") != NULL;
    result_read(routed ? CLUSTER "web: {queue: orders, rate: 1/s, count: 2}, " PROGRAM : CLUSTER PROGRAM, data, size);
    return 0;
}
