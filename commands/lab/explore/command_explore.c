/* crashq explore: serves a local web page on which the user edits a scenario by clicks and sees the simulated result.
 * It runs until it is interrupted. internal.h describes the design. */
#include "commands/lab/explore/internal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/launch/launch.h"
#include "commands/cli/cli.h"
#include "commands/study/folder/folder.h"
#include "models/base/host/host_system.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

struct explore_options {
    GPtrArray *files;
    guint port;
    bool no_browser;
};

static bool file_note(const char *path, void *readable)
{
    char *real = realpath(path, NULL);
    if (real != NULL)
        g_hash_table_add(readable, real);
    return true;
}

/* Loads the user's scenario once, to report its problems and to learn the files that it names. */
static int desk_open(struct desk *desk, const char *file)
{
    struct stat about;
    if (g_str_equal(file, "-") || (stat(file, &about) == 0 && !S_ISREG(about.st_mode))) {
        cli_say(stderr, "crashq: explore needs a regular file, not '%s': save the scenario first\n", file);
        return EXIT_USAGE;
    }
    int status;
    text_files_confine(file_note, desk->readable);
    struct scenario *scenario = cli_load(file, &(struct input_options){0}, &status);
    text_files_confine(NULL, NULL);
    if (scenario == NULL)
        return status;
    bool has_runs = cli_has_runs(scenario);
    scenario_free(scenario);
    if (!has_runs)
        return EXIT_USAGE;
    if (about.st_size > PAGE_REQUEST_BYTES_MAX / 4) { /* an order has the text twice, with the escapes of JSON */
        cli_say(stderr, "crashq: %s is too large for a page: use 'crashq run'\n", file);
        return EXIT_USAGE;
    }
    g_autofree char *directory = g_path_get_dirname(file);
    desk->file = realpath(file, NULL);
    desk->directory = realpath(directory, NULL);
    return EXIT_HELD;
}

static void session_leave(G_GNUC_UNUSED void *context)
{
    setsid(); /* Ctrl-C must not end the user's browser */
}

/* Returns the process, or 0. */
static pid_t browser_open(const struct site *site, const char *fragment)
{
    const char *chosen = g_getenv("BROWSER");
    g_autofree char *page = site_address(site, true), *address = g_strconcat(page, fragment, NULL);
    const char *words[] = {chosen != NULL && *chosen != '\0' ? chosen : SYSTEM_OPENER, address, NULL};
    int nothing = open("/dev/null", O_WRONLY | O_CLOEXEC);
    struct launch launch = {.words = words, .prepare = session_leave};
    pid_t child = launch_start(&launch, (int[]){-1, nothing, nothing, -1}, NULL);
    close(nothing);
    if (child == 0)
        cli_say(stderr, "crashq: cannot start %s. Open the address in a browser\n", words[0]);
    return child;
}

static int desk_serve(struct desk *desk, const struct explore_options *options, const char *fragment)
{
    process_catch_interrupts();
    struct site *site = site_open(desk, (uint16_t)options->port);
    if (site == NULL)
        return EXIT_IO;
    g_autofree char *address = site_address(site, false);
    cli_print_line("%s%s", address, fragment);
    int status = cli_finish(EXIT_HELD); /* flushes, so that no worker inherits the line */
    pid_t browser = options->no_browser ? 0 : browser_open(site, fragment);
    if (!options->no_browser)
        cli_say(stderr, "crashq: the page works until you press Ctrl-C here\n");
    while (status == EXIT_HELD && !cli_interrupted()) {
        site_wait(site);
        if (browser != 0 && waitpid(browser, NULL, WNOHANG) != 0)
            browser = 0;
    }
    site_close(site);
    return status;
}

/* The part of another crashq's address that has its picture, or NULL. Only the page reads it (address.js), and the
 * host of that address is never asked. */
static const char *fragment_find(const char *word)
{
    return g_file_test(word, G_FILE_TEST_EXISTS) ? NULL : strstr(word, "#scenario=");
}

static int explore_main(const void *parsed)
{
    const struct explore_options *options = parsed;
    if (options->files->len > 1) {
        cli_say(stderr, "crashq: explore takes at most one scenario\n");
        return EXIT_USAGE;
    }
    g_autoptr(GHashTable) readable = g_hash_table_new_full(g_str_hash, g_str_equal, free, NULL);
    g_autoptr(GError) error = NULL;
    struct desk desk = {.readable = readable};
    const char *word = options->files->len == 1 ? options->files->pdata[0] : NULL;
    const char *fragment = word != NULL ? fragment_find(word) : NULL;
    int status = word != NULL && fragment == NULL ? desk_open(&desk, word) : EXIT_HELD;
    g_autofree char *folder = status == EXIT_HELD ? g_dir_make_tmp(NULL, &error) : NULL;
    if (error != NULL) {
        cli_say(stderr, "crashq: %s\n", error->message);
        status = EXIT_IO;
    } else if (folder != NULL) {
        desk.folder = realpath(folder, NULL);
        desk.directory = desk.directory != NULL ? desk.directory : realpath(folder, NULL);
        status = desk_serve(&desk, options, fragment != NULL ? fragment : "");
        result_remove_tree(folder);
    }
    free(desk.file);
    free(desk.directory);
    free(desk.folder);
    return status;
}

static bool option_port(const char *name, const char *text, void *member)
{
    guint64 number;
    if (!g_ascii_string_to_unsigned(text, 10, 0, UINT16_MAX, &number, NULL)) {
        cli_say(stderr, "crashq: --%s takes a number from 0 to %d, not '%s'\n", name, UINT16_MAX, text);
        return false;
    }
    *(guint *)member = (guint)number;
    return true;
}

static const char about[] =
    "Opens a web page on which you inject faults by clicking, and see the resulting losses and outages. Each click\n"
    "edits the scenario and reruns it, with two variants side by side. Without FILE, the page starts with six\n"
    "short lessons. The URL contains the scenario and seed: pass it as FILE to open the same view elsewhere.\n"
    "\n"
    "The page works offline. The server listens only on 127.0.0.1, requires the token in the URL, and runs until\n"
    "you press Ctrl-C. FILE is modified only if you click Save. BROWSER overrides " SYSTEM_OPENER ".";

#define OPTIONS struct explore_options
static const struct option_row rows[] = {
    {ARGUMENTS("[FILE]", files)},
    {"port", "N", "listen on this port (default: 0, which picks a free port)", PARSED(option_port, guint, port)},
    {"no-browser", NULL, "print the URL without opening a browser", FLAG(no_browser)},
};

const struct command command_explore = {
    .name = "explore",
    .line = "inject faults in a browser, and watch their effects",
    .about = about,
    OPTION_TABLE(rows),
    .run = explore_main,
};
