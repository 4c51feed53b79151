/* The import of rabbitmq.conf: any input gives problems or a valid scenario. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char definitions[] =
        "{'rabbit_version': '3.13.7', 'queues': [{'name': 'orders'}, {'name': 'mails', 'type': 'classic'}]}";
    struct import_file file = {"fuzz.json", definitions, strlen(definitions)};
    uint32_t queues = import_check(
        (struct import_request){.files = &file, .file_count = 1, .config = {"fuzz.conf", (const char *)data, size}});
    CHECK(queues != 1);
    return 0;
}
