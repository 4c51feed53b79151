/* Reads a file of a stored result into memory, for the JSON, CSV and YAML readers. It also words their common errors:
 * the file is missing, is damaged, or comes from a newer crashq. */
#include "analysis/result/result.h"

#include <stdio.h>
#include <string.h>

#include "analysis/text/say.h"
#include "sim/scenario/yaml/text_file.h"

static void unfinished_note(const char *path)
{
    g_autofree char *directory = g_path_get_dirname(path);
    if (directory_has(directory, "shard.json"))
        cli_say(stderr, "crashq: %s is one shard. Join all shards with 'crashq merge' first\n", directory);
    else if (directory_has(directory, SEED_JOURNAL_FILE))
        cli_say(stderr, "crashq: %s is unfinished. If its command has ended, repeat it with --resume\n", directory);
}

char *stored_read(const char *path, int *ret_status)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *bytes = NULL;
    gsize length = 0;
    /* The size of a scenario has a limit, that of a result has none. A pipe or a device may never end. */
    bool regular = g_file_test(path, G_FILE_TEST_IS_REGULAR);
    if (regular && !g_file_get_contents(path, &bytes, &length, &error)) {
        cli_say(stderr, "crashq: %s\n", error->message);
        *ret_status = EXIT_IO;
        return NULL;
    }
    char *text = regular ? text_decode(bytes, length, NULL, &error) : text_file_read(path, NULL, &error);
    if (text == NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, error->message);
        unfinished_note(path);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return NULL;
    }
    return text;
}

int stored_refuse(const char *path, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *reason = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_autofree char *line = g_strdup_printf("%s: %s", path, reason);
    g_autofree char *shown = text_escaped(line, "");
    cli_say(stderr, "crashq: %s. Restore the file, or repeat the command that wrote it\n", shown);
    return EXIT_USAGE;
}

char *stored_writer(const char *version, guint64 format)
{
    /* Two releases had the same number. */
    static const char *const commits[] = {"", "commit 0d22f1b, ", "commit 005aa41, "};
    g_autofree char *shown = text_escaped(version != NULL ? version : "of an unknown version", "");
    bool ambiguous = g_str_equal(shown, "0.1.0") && format < G_N_ELEMENTS(commits);
    return g_strdup_printf("crashq %s (%sformat %" G_GUINT64_FORMAT ")", shown, ambiguous ? commits[format] : "",
                           format);
}

char *stored_too_new(const char *version, guint64 format)
{
    if (format <= CRASHQ_FORMAT)
        return NULL;
    g_autofree char *writer = stored_writer(version, format);
    return g_strdup_printf("%s wrote this file, and crashq %s reads formats up to %d. Install a newer crashq", writer,
                           CRASHQ_VERSION, CRASHQ_FORMAT);
}
