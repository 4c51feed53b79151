/* Prepares the setup that all runs of `crashq test` share (the rig): command, scenario and options. It also starts
 * each run as a child process (real/programs/test_run/test_run.h). */
#include "real/programs/test/internal.h"

#include <errno.h>
#include <glib-unix.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "analysis/launch/launch.h"
#include "analysis/report/report.h"
#include "real/brokers/audit/audit.h"
#include "real/programs/serve/serve.h"
#include "real/programs/test_run/test_run.h"
#include "sim/scenario/load.h"
#include "sim/scenario/text_file.h"
#include "sim/scenario/yaml_tree.h"

#define NODES 3
#define LATENCY "1ms"   /* a threaded client has time for a mistake during a round trip */
#define INTERRUPT_MS 50 /* a run looks for an interrupt this often */
#define ERROR_BYTES_MAX 4096

/* ---- the scenario ---- */

/* The loader reports one that is no mapping. */
static struct tree_node *section_of(struct tree_node *root, const char *key)
{
    return tree_get(root, key) == NULL || tree_null(tree_get(root, key)) ? edit_map(root, key) : tree_get(root, key);
}

static void default_put(struct tree_node *map, const char *key, const char *text)
{
    if (map->kind == TREE_MAP && tree_get(map, key) == NULL)
        tree_put(map, key, tree_text(text, map->at));
}

/* The scenario of a finding lies in another folder, and no result has a copy of the bodies. */
static void bodies_anchor(const struct rig *rig)
{
    g_autofree char *absolute = g_canonicalize_filename(rig->file != NULL ? rig->file : "-", NULL);
    g_autofree char *directory = g_path_get_dirname(absolute);
    for (guint i = 0; i + 1 < rig->scenario->producer_count; i++) {
        const struct scenario_producer *producer = &rig->scenario->producers[i];
        g_autofree char *path = producer->bodies != NULL ? g_canonicalize_filename(producer->bodies, directory) : NULL;
        if (path != NULL)
            tree_put(edit_map(edit_map(rig->tree, "producers"), producer->name), "bodies",
                     tree_text(path, rig->tree->at));
    }
}

/* Sorts the files. Returns the exit status. *ret_nodes: those that the files of the broker name, or else NODES. */
static int files_sort(struct rig *rig, uint32_t *ret_nodes)
{
    const GPtrArray *files = rig->request->input.files;
    g_autoptr(GPtrArray) paths = g_ptr_array_new();
    int status = EXIT_HELD;
    for (guint i = 0; i < files->len; i++) {
        if (definitions_are_in(files->pdata[i])) {
            g_ptr_array_add(paths, files->pdata[i]);
            g_ptr_array_add(rig->definitions, g_strconcat("--definitions=", files->pdata[i], NULL));
        } else if (rig->file == NULL) {
            rig->file = files->pdata[i];
        } else {
            cli_say(stderr, "crashq: test takes at most one scenario, but neither %s nor %s is a file of a broker\n",
                    rig->file, (const char *)files->pdata[i]);
            return EXIT_USAGE;
        }
    }
    struct definitions *definitions = paths->len > 0 ? definitions_open(paths, &status) : NULL;
    *ret_nodes = definitions != NULL && definitions->gathered->nodes > 0 ? definitions->gathered->nodes : NODES;
    g_clear_pointer(&definitions, definitions_close);
    return status;
}

static bool variant_exists(const struct rig *rig, const char *name)
{
    g_autoptr(GPtrArray) problems = NULL;
    if (g_strcmp0(rig->file, "-") == 0) /* it can be read only once */
        return false;
    struct tree_node *tree = scenario_read_tree(rig->file, name, rig->request->input.sets, &problems, &(bool){false});
    bool exists = tree != NULL;
    tree_free(tree);
    return exists;
}

/* --only names failures, and at most one variant of the scenario. A variant hides the failure with its name.
 * False: an error was printed. The caller frees *ret_variant in both cases. */
static bool only_sort(struct rig *rig, char **ret_variant)
{
    const char *only = rig->request->input.only;
    if (only == NULL || variant_exists(rig, only)) {
        *ret_variant = g_strdup(only);
        return true;
    }
    g_auto(GStrv) words = g_strsplit(*only != '\0' ? only : " ", ",", -1);
    for (char **word = words; *word != NULL; word++) {
        bool is_variant = variant_exists(rig, g_strstrip(*word));
        if (!is_variant && failure_is_standard(*word)) {
            g_ptr_array_add(rig->only, g_strdup(*word));
        } else if (*ret_variant == NULL && (is_variant || !variant_exists(rig, NULL))) {
            *ret_variant = g_strdup(*word); /* the loader reports a file that cannot be read */
        } else {
            g_autofree char *names = failures_text();
            cli_say(stderr, "crashq: --only takes one variant of a scenario and these failures, but not '%s': %s\n",
                    *word, names);
            return false;
        }
    }
    return true;
}

int rig_load(struct rig *rig)
{
    const struct input_options *input = &rig->request->input;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    g_mutex_init(&rig->mutex);
    rig->definitions = g_ptr_array_new_with_free_func(g_free);
    rig->only = g_ptr_array_new_with_free_func(g_free);
    uint32_t nodes = 0;
    int status = files_sort(rig, &nodes);
    if (status != EXIT_HELD)
        return status;
    g_autofree char *variant = NULL;
    if (!only_sort(rig, &variant))
        return EXIT_USAGE;
    rig->tree = scenario_read_tree(rig->file, variant, input->sets, &problems, &io_error);
    cli_problems_print(problems);
    if (rig->tree == NULL)
        return io_error ? EXIT_IO : EXIT_USAGE;
    if (!project_load(rig))
        return EXIT_USAGE;
    g_autofree char *name = command_name(rig->command), *count = g_strdup_printf("%u", nodes);
    default_put(rig->tree, "name", name);
    rig->guesses_profile = rig->definitions->len == 0 && tree_get(rig->tree, "profile") == NULL;
    if (rig->guesses_profile)
        default_put(rig->tree, "profile", RIG_PROFILE);
    const struct tree_node *cluster = section_of(rig->tree, "cluster");
    bool has_nodes = cluster->kind != TREE_MAP || tree_get(cluster, "nodes") != NULL;
    default_put(section_of(rig->tree, "cluster"), "nodes", count);
    default_put(section_of(rig->tree, "network"), "latency", LATENCY);
    if (beside_is_wanted(rig->tree))
        return real_load(rig, has_nodes);
    const char *none[] = {NULL};
    struct serve_options options = {.request = {.input = *input, .output.quiet = rig->request->output.quiet},
                                    .server.command = rig->command,
                                    .logins = {.users = none, .hosts = none},
                                    .tree = rig->tree};
    rig->scenario = serve_inspect(&options, &status);
    if (rig->scenario == NULL)
        return status;
    if (g_strcmp0(rig->queues, "quorum") == 0 && rig->scenario->node_count == 1) {
        cli_say(stderr, "crashq: --queues quorum needs several nodes: remove it, or raise cluster.nodes\n");
        return EXIT_USAGE;
    }
    if (!command_fits_roles(rig->command, rig->scenario))
        return EXIT_USAGE;
    bodies_anchor(rig);
    rig->seed = request_seed(rig->request, rig->scenario);
    return EXIT_HELD;
}

void rig_clear(struct rig *rig)
{
    g_mutex_clear(&rig->mutex);
    g_clear_pointer(&rig->tree, tree_free);
    g_clear_pointer(&rig->scenario, scenario_free);
    g_clear_pointer(&rig->only, g_ptr_array_unref);
    g_clear_pointer(&rig->broker, g_free);
    g_clear_pointer(&rig->own_command, g_strfreev);
    g_clear_pointer(&rig->project, g_free);
    g_clear_pointer(&rig->shares, g_ptr_array_unref);
    g_clear_pointer(&rig->serving, g_ptr_array_unref);
    g_clear_pointer(&rig->definitions, g_ptr_array_unref);
}

void words_append(GString *line, char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        command_add(line, "", words[i]);
}

/* ---- a run ---- */

/* Only the first error is printed, because the others repeat it. */
static bool error_is_first(struct rig *rig, int status)
{
    return !cli_interrupted() && g_atomic_int_compare_and_exchange(&rig->status, EXIT_HELD, status);
}

/* A run stays on the core on which it begins. If the runs need all cores, each takes the least used one. Returns
 * 1 + its number; 0: the system chooses. */
static guint core_take(struct rig *rig)
{
    cpu_set_t allowed;
    guint jobs = rig->request->jobs, best = 0;
    if (sched_getaffinity(0, sizeof allowed, &allowed) != 0 || (jobs != 0 && jobs < (guint)CPU_COUNT(&allowed)))
        return 0;
    g_mutex_lock(&rig->mutex);
    for (guint core = 0; core < CPU_SETSIZE; core++)
        if (CPU_ISSET(core, &allowed) && (best == 0 || rig->core_runs[core] < rig->core_runs[best - 1]))
            best = core + 1;
    rig->core_runs[best - 1]++;
    g_mutex_unlock(&rig->mutex);
    return best;
}

static void core_leave(struct rig *rig, guint core)
{
    g_mutex_lock(&rig->mutex);
    if (core != 0)
        rig->core_runs[core - 1]--;
    g_mutex_unlock(&rig->mutex);
}

/* A signal from the terminal reaches only crashq, so no run is judged as if its program had ended by itself. */
static void test_run_detach(gpointer core)
{
    cpu_set_t only;
    CPU_ZERO(&only);
    if (core != NULL) {
        CPU_SET(GPOINTER_TO_UINT(core) - 1, &only);
        sched_setaffinity(0, sizeof only, &only);
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setsid();
}

/* Returns 0 after an error. */
static GPid test_run_start(struct rig *rig, const int files[LAUNCH_FILES], bool learns, guint core)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new();
    g_autofree char *file = rig->file != NULL ? g_canonicalize_filename(rig->file, NULL) : NULL;
    const char *const first[] = {"crashq", "trial", learns ? "--learn" : NULL, file};
    for (size_t i = 0; i < G_N_ELEMENTS(first); i++)
        if (first[i] != NULL)
            g_ptr_array_add(words, (char *)first[i]);
    g_ptr_array_extend(words, rig->serving, NULL, NULL);
    g_ptr_array_extend(words, rig->definitions, NULL, NULL);
    g_ptr_array_add(words, "--");
    for (char **word = rig->command; *word != NULL; word++)
        g_ptr_array_add(words, *word);
    g_ptr_array_add(words, NULL);
    g_autoptr(GError) error = NULL;
    struct launch launch = {.words = (const char *const *)words->pdata,
                            .file = "/proc/self/exe",
                            .prepare = test_run_detach,
                            .context = GUINT_TO_POINTER(core)};
    GPid id = launch_start(&launch, files, &error);
    if (id == 0 && error_is_first(rig, EXIT_IO))
        cli_say(stderr, "crashq: cannot start a run: %s\n", error->message);
    return id;
}

/* Reads to the end. After an interrupt or an error of another run, it ends this one. */
static GString *answer_read(struct rig *rig, int from, GPid test_run)
{
    GString *text = g_string_new(NULL);
    char bytes[BUFSIZ];
    bool told = false;
    for (ssize_t count = -1; count != 0;) {
        if (!told && (told = cli_interrupted() || g_atomic_int_get(&rig->status) != EXIT_HELD))
            kill(test_run, SIGTERM);
        count = poll(&(struct pollfd){.fd = from, .events = POLLIN}, 1, INTERRUPT_MS) > 0
                    ? read(from, bytes, sizeof bytes)
                    : -1;
        g_string_append_len(text, bytes, MAX(count, 0));
    }
    return text;
}

static void test_run_failed(struct rig *rig, int output, int wait_status)
{
    int status =
        WIFEXITED(wait_status) && WEXITSTATUS(wait_status) != EXIT_HELD ? WEXITSTATUS(wait_status) : EXIT_INTERNAL;
    if (!error_is_first(rig, status == EXIT_USAGE || status == EXIT_IO ? status : EXIT_INTERNAL))
        return;
    char bytes[ERROR_BYTES_MAX + 1] = "";
    off_t from = MAX(lseek(output, 0, SEEK_END) - ERROR_BYTES_MAX, 0);
    g_auto(GStrv) lines = g_strsplit(pread(output, bytes, ERROR_BYTES_MAX, from) > 0 ? bytes : "", "\n", -1);
    for (char **line = lines; *line != NULL; line++)
        if (**line != '\0')
            cli_say(stderr, "%s\n", *line);
    if (WIFSIGNALED(wait_status))
        cli_say(stderr, "crashq: signal %d has ended a run\n", WTERMSIG(wait_status));
}

static struct json_object *test_run_await(struct rig *rig, GPid test_run, int answer, int output)
{
    g_autoptr(GString) text = answer_read(rig, answer, test_run);
    g_autofree char *problem = NULL;
    int status = launch_wait(test_run);
    struct json_object *tree = status == 0 ? stored_json_parse(text->str, &problem) : NULL;
    if (tree == NULL)
        test_run_failed(rig, output, status);
    return tree;
}

struct json_object *rig_run(struct rig *rig, const struct tree_node *scenario, bool learns)
{
    g_autofree char *yaml = tree_yaml(scenario);
    int input = memfd_create("scenario", MFD_CLOEXEC), output = memfd_create("output", MFD_CLOEXEC), ends[2] = {-1, -1};
    bool ready = input >= 0 && output >= 0 && pwrite(input, yaml, strlen(yaml), 0) == (ssize_t)strlen(yaml) &&
                 fcntl(output, F_SETFL, O_APPEND) == 0 && pipe2(ends, O_CLOEXEC) == 0;
    if (!ready && error_is_first(rig, EXIT_IO))
        cli_say(stderr, "crashq: cannot prepare a run: %s. Use fewer --jobs\n", g_strerror(errno));
    guint core = learns ? 0 : core_take(rig);
    int files[] = {input, output, output, [TEST_RUN_DESCRIPTOR] = ends[1]};
    GPid test_run = ready ? test_run_start(rig, files, learns, core) : 0;
    close(ends[1]);
    struct json_object *answer = test_run != 0 ? test_run_await(rig, test_run, ends[0], output) : NULL;
    core_leave(rig, core);
    close(ends[0]);
    close(output);
    close(input);
    return answer;
}
