/* The guard of `crashq explore`. The lines of an input are the path, the host and the origin of a request. */
#include <string.h>

#include "commands/lab/explore/internal.h"
#include "models/base/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup((const char *)data, size);
    g_auto(GStrv) lines = g_strsplit(text != NULL ? text : "", "\n", 3);
    const char *path = lines[0], *host = path != NULL ? lines[1] : NULL, *origin = host != NULL ? lines[2] : NULL;
    if (gate_pass("token", host, origin, path) == NULL)
        return 0;
    CHECK(g_str_has_prefix(path, "/token/"));
    CHECK(g_regex_match_simple("^(127\\.0\\.0\\.1|localhost)(:[0-9]*)?$", host, 0, 0));
    g_autofree char *own = g_strconcat("http://", host, NULL);
    CHECK(origin == NULL || g_str_equal(origin, own));
    return 0;
}
