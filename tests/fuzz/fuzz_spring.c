/* The import of Spring's settings: any input, as YAML and as properties, gives problems or a valid scenario. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const names[] = {"application.yml", "application-live.properties"};
    static const char *const brokers[] = {"default.replication.factor=3\n", "{\"queues\": [{\"name\": \"orders\"}]}"};
    for (size_t i = 0; i < G_N_ELEMENTS(names) * G_N_ELEMENTS(brokers); i++) {
        const char *broker = brokers[i / G_N_ELEMENTS(names)];
        struct import_file files[] = {{"broker", broker, strlen(broker)},
                                      {names[i % G_N_ELEMENTS(names)], (const char *)data, size}};
        import_check((struct import_request){.files = files, .file_count = G_N_ELEMENTS(files)});
    }
    return 0;
}
