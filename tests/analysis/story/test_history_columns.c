/* Only a real broker produces history.csv, so releases/check_interface cannot compare its columns. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>

#include "analysis/story/story.h"

static void the_header_begins_with_the_released_columns(G_GNUC_UNUSED void **state)
{
    g_autoptr(GArray) no_events = g_array_new(FALSE, FALSE, sizeof(struct event));
    g_autofree char *header = g_strdelimit(live_history_text(NULL, no_events), "\n", ',');
    g_autofree char *folder = NULL;
    assert_true(g_spawn_command_line_sync("tests/releases/unpack", &folder, NULL, NULL, NULL));
    g_autoptr(GDir) releases = g_dir_open(g_strchomp(folder), 0, NULL);
    guint compared = 0;
    for (const char *release; (release = g_dir_read_name(releases)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, release, "results/real/history.csv", NULL);
        g_autofree char *stored = NULL;
        if (!g_file_get_contents(path, &stored, NULL, NULL))
            continue;
        g_autofree char *released = g_strdup_printf("%.*s,", (int)strcspn(stored, "\n"), stored);
        assert_true(g_str_has_prefix(header, released));
        compared++;
    }
    assert_true(compared >= 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_header_begins_with_the_released_columns)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
