/* The import of files in JSON. Its seeds lead to the readers of exports, of /api/queues and of NATS. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    import_check_files(data, size);
    return 0;
}
