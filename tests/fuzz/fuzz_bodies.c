/* A file of bodies: any input gives bodies or one problem. A body is not empty, has no end of a line and no mark, and
 * fits into a message. */
#include <string.h>

#include "models/base/check.h"
#include "real/programs/amqp/amqp.h"
#include "real/programs/amqp/limits.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *problem = NULL;
    char *text = g_string_free(g_string_new_len((const char *)data, (gssize)size), FALSE);
    struct bodies *bodies = bodies_parse(text, size, size % 2 == 0 ? "application/json" : NULL, &problem);
    CHECK((bodies == NULL) == (problem != NULL));
    for (uint64_t number = 1; bodies != NULL && number <= 16; number++) {
        g_autoptr(GBytes) body = bodies_make(bodies, "web.1/1", number);
        gsize bytes = 0;
        const char *content = g_bytes_get_data(body, &bytes);
        CHECK(bytes > 0 && bytes <= BODY_BYTES_MAX);
        CHECK(memchr(content, '\n', bytes) == NULL && memchr(content, '\r', bytes) == NULL);
        CHECK(g_strstr_len(content, (gssize)bytes, "{{id}}") == NULL);
    }
    bodies_free(bodies);
    return 0;
}
