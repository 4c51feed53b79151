/* The import of files in YAML. Its seeds lead to the readers of RabbitMQ's operators, Strimzi, Compose and Helm. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    import_check_files(data, size);
    return 0;
}
