/* The import of a NATS server's configuration. After a zero byte comes the file `second`, which it can include. */
#include "tests/fuzz/imports.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autoptr(GString) text = g_string_new("port: 4222\n"); /* so that most inputs reach the parser */
    g_string_append_len(text, (const char *)data, (gssize)size);
    import_check_files((const uint8_t *)text->str, text->len);
    return 0;
}
