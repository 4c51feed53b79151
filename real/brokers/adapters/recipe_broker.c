/* Runs a broker from a recipe: a YAML file with shell commands (recipe.h). Its nodes are the commands of the recipe,
 * and other commands tell their state.
 *
 * A node can have several commands, but the cluster knows one process for each node. So a warden starts them. It leads
 * their process group, and ends when they all have ended. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/launch/launch.h"
#include "commands/cli/cli.h"
#include "real/brokers/adapters/internal.h"
#include "real/brokers/adapters/recipe.h"
#include "real/supervisor/supervisor.h"
#include "sim/scenario/yaml/text_file.h"

#define SHELL "/bin/sh"
#define NOT_FOUND 127 /* the status of a shell for a missing program, and of the loader for a missing library */
#define VERSION_PATIENCE_MS 60000
#define QUERY_TIMEOUT "3" /* seconds. The driver injects no fault while it waits */
#define ANSWER_BYTES 300

/* ---- the installation ---- */

/* The caller frees it. */
static char *search_path(const char *directory)
{
    static const char *const places[] = {".", "bin", "sbin", "usr/bin", "usr/sbin"};
    GString *path = g_string_new(NULL);
    for (size_t i = 0; directory != NULL && i < G_N_ELEMENTS(places); i++) {
        g_autofree char *place = g_canonicalize_filename(places[i], directory);
        g_string_append_printf(path, "%s:", place);
    }
    g_auto(GStrv) usual = g_strsplit(g_getenv("PATH") != NULL ? g_getenv("PATH") : "", ":", -1);
    for (char **place = usual; *place != NULL; place++)
        if (g_path_is_absolute(*place) && path->len + strlen(*place) < PATH_MAX / 2)
            g_string_append_printf(path, "%s:", *place);
    return g_string_free(g_string_append(path, "/usr/bin:/bin:/usr/sbin:/sbin"), FALSE);
}

/* Unpacked packages of Debian do not find their own libraries. The caller frees the list. */
static GStrv environment_of(const struct installation *installation, const char *home)
{
    const char *directory = installation->server;
    GStrv environment =
        g_environ_setenv(g_strsplit("TZ=UTC LANG=C.UTF-8", " ", -1), "PATH", installation->runtime, TRUE);
    environment = g_environ_setenv(environment, "HOME", home, TRUE);
    if (!g_path_is_absolute(directory))
        return environment;
    g_autofree char *libraries =
        g_strdup_printf("%s/usr/lib/x86_64-linux-gnu:%s/lib/x86_64-linux-gnu", directory, directory);
    return g_environ_setenv(environment, "LD_LIBRARY_PATH", libraries, TRUE);
}

bool broker_recipe_find(const struct live_broker *broker, const char *directory, struct installation *installation)
{
    installation->server = g_strdup(directory != NULL ? directory : "on PATH");
    installation->runtime = search_path(directory);
    g_auto(GStrv) environment = environment_of(installation, "/");
    g_autoptr(GString) output = g_string_new(NULL);
    g_autoptr(GRegex) number = g_regex_new("[0-9]+(\\.[0-9]+)+", G_REGEX_RAW, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    struct launch launch = {.words = (const char *[]){SHELL, "-c", broker->recipe->version, NULL},
                            .directory = "/",
                            .environment = environment,
                            .prepare = confinement_enter,
                            .patience_ms = VERSION_PATIENCE_MS};
    int status = launch_run(&launch, output, NULL, NULL);
    /* Many servers print their version with a usage text and an error status. */
    bool has_run = status >= 0 && WIFEXITED(status) && WEXITSTATUS(status) < NOT_FOUND - 1;
    if (has_run && g_regex_match(number, output->str, 0, &match)) {
        installation->version = g_match_info_fetch(match, 0);
        return true;
    }
    g_autofree char *line = g_strndup(output->str, MIN(strcspn(output->str, "\n"), ANSWER_BYTES));
    cli_say(stderr, "crashq: the command 'version' of the recipe %s%s%s\n",
            has_run ? "printed no number such as 1.2" : "failed", *line != '\0' ? ": " : "", line);
    return false;
}

/* ---- commands ---- */

/* The caller frees it. */
static char *text_for(const struct cluster *cluster, uint32_t node, const char *text)
{
    g_autofree char *home = cluster_home(node);
    return broker_recipe_fill(cluster->plan->broker->recipe, text, node, cluster->lan.address, home);
}

/* Runs a command on the host of a node, with the output of the node since its last start as its input. Returns its
 * status, as a shell would. The caller frees *ret_output. */
static int query_run(const struct cluster *cluster, uint32_t node, const char *question, char **ret_output)
{
    g_autofree char *home = cluster_home(node), *command = text_for(cluster, node, question);
    g_autofree char *log = g_strdup_printf(CLUSTER_LOG, node + 1), *printed = NULL;
    g_auto(GStrv) environment = environment_of(&cluster->plan->installation, home);
    gsize length = 0;
    g_file_get_contents(log, &printed, &length, NULL);
    struct launch launch = {
        .words = (const char *[]){"timeout", "-s", "KILL", QUERY_TIMEOUT, SHELL, "-c", command, NULL},
        .directory = home,
        .environment = environment,
        .prepare = confinement_enter,
        .context = &(struct confinement){cluster, .directory = home},
        .input = printed != NULL ? printed + MIN(length, cluster->members[node].output_from) : NULL};
    GString *output = g_string_new(NULL);
    lan_enter(&cluster->lan, node);
    int status = launch_run(&launch, output, NULL, NULL);
    lan_enter(&cluster->lan, LAN_HUB);
    *ret_output = g_strstrip(g_string_free(g_string_truncate(output, ANSWER_BYTES), FALSE));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Both questions may fail while a node starts. A missing program will not appear. */
static bool program_is_missing(const struct cluster *cluster, const char *key, int status, const char *output)
{
    return status == NOT_FOUND && !live_fail(cluster->log, "the command '%s' of the recipe lacks a program: %s\n%s",
                                             key, output, cluster->plan->broker->remedy);
}

static char *recipe_unready(const struct cluster *cluster, uint32_t node)
{
    const struct broker_recipe *recipe = cluster->plan->broker->recipe;
    for (const uint16_t *port = recipe->ports; recipe->ready == NULL && *port != 0; port++)
        if (!lan_accepts(&cluster->lan, node, *port))
            return g_strdup_printf("it does not listen on port %u", *port);
    g_autofree char *output = NULL;
    int status = recipe->ready != NULL ? query_run(cluster, node, recipe->ready, &output) : 0;
    if (status == 0 || program_is_missing(cluster, "ready", status, output))
        return NULL;
    if (status == 128 + SIGKILL)
        return g_strdup("the command 'ready' takes more than " QUERY_TIMEOUT " s");
    g_autofree char *shown = text_escaped(g_strdelimit(output, "\r\n", ' '), "");
    return g_strdup_printf("the command 'ready' ends with status %d%s%s", status, *shown != '\0' ? ": " : "", shown);
}

static bool recipe_leads(const struct cluster *cluster, uint32_t node)
{
    const char *question = cluster->plan->broker->recipe->leader;
    g_autofree char *output = NULL;
    int status = question != NULL ? query_run(cluster, node, question, &output) : 0;
    return !program_is_missing(cluster, "leader", status, output) && status == 0;
}

static char **recipe_variables(const struct cluster *cluster)
{
    const struct broker_recipe *recipe = cluster->plan->broker->recipe;
    GStrv variables = g_new0(char *, 1);
    for (guint i = 0; recipe->environment != NULL && i < recipe->environment->items->len; i += 2) {
        struct tree_node **pair = (struct tree_node **)recipe->environment->items->pdata + i;
        g_autofree char *value = broker_recipe_fill(recipe, pair[1]->text, LIVE_NO_NODE, cluster->lan.address, NULL);
        variables = g_environ_setenv(variables, pair[0]->text, value, TRUE);
    }
    return variables;
}

/* ---- a node ---- */

/* A server may rewrite its files, so only missing ones are written. */
static bool files_write(const struct cluster *cluster, uint32_t node, const char *home)
{
    const struct tree_node *files = cluster->plan->broker->recipe->files;
    for (guint i = 0; files != NULL && i < files->items->len; i += 2) {
        struct tree_node **pair = (struct tree_node **)files->items->pdata + i;
        g_autofree char *path = g_build_filename(home, pair[0]->text, NULL), *folder = g_path_get_dirname(path);
        g_autofree char *text = text_for(cluster, node, pair[1]->text);
        g_mkdir_with_parents(folder, 0700);
        if (!g_file_test(path, G_FILE_TEST_EXISTS) && !isolation_write(path, text))
            return live_fail(cluster->log, "cannot write the file '%s' of the recipe: %s", pair[0]->text,
                             g_strerror(errno));
    }
    return true;
}

/* The signal that stops a node reaches the whole group. The warden only notes it, and waits for all descendants. */
static _Noreturn void warden_wait(const struct live_broker *broker, GArray *commands)
{
    int status = 0;
    sigset_t pending;
    for (pid_t ended; (ended = wait(&status)) > 0;) {
        bool is_command = false;
        for (guint i = 0; i < commands->len; i++)
            is_command |= g_array_index(commands, pid_t, i) == ended;
        if (is_command && sigpending(&pending) == 0 && !sigismember(&pending, broker->stop_signal))
            break;
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == NOT_FOUND)
        dprintf(STDERR_FILENO, "%s\n", broker->remedy);
    if (WIFSIGNALED(status)) {
        program_signals_reset(NULL);
        raise(WTERMSIG(status));
    }
    _exit(WEXITSTATUS(status));
}

static _Noreturn void warden_run(const struct cluster *cluster, uint32_t node, const char *home, int output)
{
    const struct live_broker *broker = cluster->plan->broker;
    GStrv environment = environment_of(&cluster->plan->installation, home);
    GArray *commands = g_array_new(FALSE, FALSE, sizeof(pid_t));
    sigset_t stop;
    sigemptyset(&stop);
    sigaddset(&stop, broker->stop_signal);
    sigprocmask(SIG_BLOCK, &stop, NULL);
    setpgid(0, 0);
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
    closefrom(STDERR_FILENO + 1);
    for (guint i = 0; i < broker->recipe->start->len; i++) {
        g_autofree char *command = text_for(cluster, node, broker->recipe->start->pdata[i]);
        g_autoptr(GError) error = NULL;
        struct launch launch = {.words = (const char *[]){SHELL, "-c", command, NULL},
                                .directory = home,
                                .environment = environment,
                                .prepare = confinement_enter,
                                .context = &(struct confinement){cluster, .directory = home}};
        pid_t pid = launch_start(&launch, (int[]){-1, -1, -1, -1}, &error);
        if (pid == 0) {
            dprintf(STDERR_FILENO, "%s\n", error->message);
            _exit(EXIT_FAILURE);
        }
        g_array_append_val(commands, pid);
    }
    warden_wait(broker, commands);
}

static bool recipe_start(struct cluster *cluster, uint32_t node, const char *home)
{
    if (!files_write(cluster, node, home))
        return false;
    g_autofree char *log = g_strdup_printf(CLUSTER_LOG, node + 1);
    int output = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (output < 0)
        return live_fail(cluster->log, "cannot open the log of a node: %s", g_strerror(errno));
    cluster->members[node].output_from = (size_t)lseek(output, 0, SEEK_END);
    lan_enter(&cluster->lan, node);
    pid_t pid = fork();
    if (pid == 0)
        warden_run(cluster, node, home, output);
    bool started = pid > 0 || live_fail(cluster->log, "cannot start a node: %s", g_strerror(errno));
    lan_enter(&cluster->lan, LAN_HUB);
    close(output);
    if (started)
        setpgid(pid, pid);
    cluster->members[node].pid = MAX(pid, 0);
    return started;
}

const struct live_broker *broker_of_recipe(struct broker_recipe *recipe, const char *name)
{
    g_autofree char *file = g_path_get_basename(name);
    g_autofree char *title =
        recipe->name != NULL ? g_strdup(recipe->name) : g_strndup(file, strcspn(file + 1, ".") + 1);
    const char *install =
        recipe->install != NULL ? recipe->install : "Install it, or name its folder with --broker-dir";
    struct live_broker broker = {.name = g_strdup(name),
                                 .title = text_escaped(g_strstrip(title), ""),
                                 .remedy = g_strchomp(text_escaped(install, "\n")),
                                 .recipe = recipe,
                                 .recipe_text = recipe->text,
                                 .node_count = recipe->node_count,
                                 .ports = recipe->ports,
                                 .port = recipe->ports[0],
                                 .stop_signal = recipe->stop_signal,
                                 .start = recipe_start,
                                 .unready = recipe_unready,
                                 .leads = recipe_leads,
                                 .variables = recipe_variables};
    return g_memdup2(&broker, sizeof broker);
}
