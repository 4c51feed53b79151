/* The import of RabbitMQ's definitions: any input gives problems or a valid scenario. */
#include <string.h>

#include "commands/import/definitions.h"
#include "models/base/check.h"
#include "sim/scenario/load.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    GPtrArray *notes, *problems;
    struct import_request request = {.definitions = {"fuzz.json", (const char *)data, size}};
    char *text = definitions_import(&request, &notes);
    CHECK(text != NULL || notes->len > 0);
    for (guint i = 0; i < notes->len; i++)
        CHECK(((const struct scenario_problem *)notes->pdata[i])->is_note == (text != NULL));
    if (text != NULL) {
        struct scenario *scenario = scenario_load_bytes("fuzz.yaml", text, strlen(text), NULL, &problems);
        CHECK(scenario != NULL);
        scenario_free(scenario);
        g_ptr_array_unref(problems);
    }
    g_ptr_array_unref(notes);
    g_free(text);
    request.hosts = (const char *[]){"/", "shop", NULL};
    struct tree_node *served = definitions_convert(&request, &notes);
    CHECK(served != NULL ? tree_get(served, "producers") == NULL : notes->len > 0);
    tree_free(served);
    g_ptr_array_unref(notes);
    return 0;
}
