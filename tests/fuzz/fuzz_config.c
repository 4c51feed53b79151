/* The import of rabbitmq.conf: any input gives problems or a valid scenario. */
#include <string.h>

#include "commands/import/definitions.h"
#include "models/base/check.h"
#include "sim/scenario/load.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char definitions[] =
        "{'rabbit_version': '3.13.7', 'queues': [{'name': 'orders'}, {'name': 'mails', 'type': 'classic'}]}";
    struct import_request request = {.definitions = {"fuzz.json", definitions, strlen(definitions)},
                                     .config = {"fuzz.conf", (const char *)data, size}};
    g_autoptr(GPtrArray) notes = NULL, problems = NULL;
    g_autofree char *text = definitions_import(&request, &notes);
    CHECK(text != NULL || notes->len > 0);
    if (text == NULL)
        return 0;
    struct scenario *scenario = scenario_load_bytes("fuzz.yaml", text, strlen(text), NULL, &problems);
    CHECK(scenario != NULL);
    CHECK(scenario->queue_count == 2);
    scenario_free(scenario);
    return 0;
}
