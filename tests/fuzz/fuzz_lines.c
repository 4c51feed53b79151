/* The import of Kafka's files of lines: the output of kafka-topics.sh, and server.properties. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    import_check_files(data, size);
    return 0;
}
