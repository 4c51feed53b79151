/* Names the result folder for each cause of failure that `crashq hunt`, the search over random seeds, has found. It
 * also tells whether such a cause counts as failed or as untested, and whether a directory has a given file. */
#include "analysis/result/result.h"

#define NAME_BYTES_MAX 230 /* of a directory; the text of a CHECK can be longer than file systems permit */

enum outcome_kind hunt_cause_outcome(const char *cause)
{
    static const char *const undecided[] = {HUNT_LIMIT,     HUNT_NODE_ENDED, HUNT_REFUSED, HUNT_NO_VERDICT,
                                            HUNT_NOT_DRAWN, HUNT_FORGOTTEN,  NULL};
    return g_strv_contains(undecided, cause) ? OUTCOME_UNTESTED : OUTCOME_FAILED;
}

char *hunt_cause_folder(const char *cause, gboolean swarm)
{
    g_autoptr(GString) name = g_string_new(NULL);
    for (const char *at = cause; *at != '\0'; at++)
        if (g_ascii_isalnum(*at) || *at == '.')
            g_string_append_c(name, *at);
        else if (name->len > 0 && name->str[name->len - 1] != '-')
            g_string_append_c(name, '-');
    if ((swarm || g_str_has_suffix(cause, ")")) && g_str_has_suffix(name->str, "-"))
        g_string_truncate(name, name->len - 1);
    g_string_truncate(name, MIN(name->len, NAME_BYTES_MAX));
    return g_strdup(name->str);
}

bool directory_has(const char *directory, const char *name)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    return g_file_test(path, G_FILE_TEST_EXISTS);
}
