/* Prepares the setup that all runs of `crashq test` share: command, scenario and options. It also starts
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
#include "commands/deployment/audit/audit.h"
#include "real/programs/serve/serve.h"
#include "real/programs/test_run/test_run.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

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
static void bodies_anchor(const struct test_setup *setup)
{
    g_autofree char *absolute = g_canonicalize_filename(setup->file != NULL ? setup->file : "-", NULL);
    g_autofree char *directory = g_path_get_dirname(absolute);
    for (guint i = 0; i + 1 < setup->scenario->producer_count; i++) {
        const struct scenario_producer *producer = &setup->scenario->producers[i];
        g_autofree char *path = producer->bodies != NULL ? g_canonicalize_filename(producer->bodies, directory) : NULL;
        if (path != NULL)
            tree_put(edit_map(edit_map(setup->tree, "producers"), producer->name), "bodies",
                     tree_text(path, setup->tree->at));
    }
}

/* Sorts the files. Returns the exit status. *ret_nodes: those that the files of the broker name, or else NODES. */
static int files_sort(struct test_setup *setup, uint32_t *ret_nodes)
{
    const GPtrArray *files = setup->request->input.files;
    g_autoptr(GPtrArray) paths = g_ptr_array_new();
    int status = EXIT_HELD;
    for (guint i = 0; i < files->len; i++) {
        if (definitions_are_in(files->pdata[i])) {
            g_ptr_array_add(paths, files->pdata[i]);
            g_ptr_array_add(setup->definitions, g_strconcat("--definitions=", files->pdata[i], NULL));
        } else if (setup->file == NULL) {
            setup->file = files->pdata[i];
        } else {
            cli_say(stderr, "crashq: test takes at most one scenario, but neither %s nor %s is a file of a broker\n",
                    setup->file, (const char *)files->pdata[i]);
            return EXIT_USAGE;
        }
    }
    struct definitions *definitions = paths->len > 0 ? definitions_open(paths, &status) : NULL;
    *ret_nodes = definitions != NULL && definitions->gathered->nodes > 0 ? definitions->gathered->nodes : NODES;
    g_clear_pointer(&definitions, definitions_close);
    return status;
}

static bool variant_exists(const struct test_setup *setup, const char *name)
{
    g_autoptr(GPtrArray) problems = NULL;
    if (g_strcmp0(setup->file, "-") == 0) /* it can be read only once */
        return false;
    struct tree_node *tree =
        scenario_read_tree(setup->file, name, setup->request->input.sets, &problems, &(bool){false});
    bool exists = tree != NULL;
    tree_free(tree);
    return exists;
}

/* --only names failures, and at most one variant of the scenario. A variant hides the failure with its name.
 * False: an error was printed. The caller frees *ret_variant in both cases. */
static bool only_sort(struct test_setup *setup, char **ret_variant)
{
    const char *only = setup->request->input.only;
    if (only == NULL || variant_exists(setup, only)) {
        *ret_variant = g_strdup(only);
        return true;
    }
    g_auto(GStrv) words = g_strsplit(*only != '\0' ? only : " ", ",", -1);
    for (char **word = words; *word != NULL; word++) {
        bool is_variant = variant_exists(setup, g_strstrip(*word));
        if (!is_variant && failure_is_standard(*word)) {
            g_ptr_array_add(setup->only, g_strdup(*word));
        } else if (*ret_variant == NULL && (is_variant || !variant_exists(setup, NULL))) {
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

static void defaults_put(struct test_setup *setup, uint32_t nodes)
{
    g_autofree char *name = command_name(setup->command), *count = g_strdup_printf("%u", nodes);
    default_put(setup->tree, "name", name);
    setup->guesses_profile = setup->definitions->len == 0 && tree_get(setup->tree, "profile") == NULL;
    if (setup->guesses_profile)
        default_put(setup->tree, "profile", TEST_SETUP_PROFILE);
    default_put(section_of(setup->tree, "cluster"), "nodes", count);
    default_put(section_of(setup->tree, "network"), "latency", LATENCY);
}

int test_setup_load(struct test_setup *setup)
{
    const struct input_options *input = &setup->request->input;
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    g_mutex_init(&setup->mutex);
    setup->definitions = g_ptr_array_new_with_free_func(g_free);
    setup->only = g_ptr_array_new_with_free_func(g_free);
    uint32_t nodes = 0;
    int status = files_sort(setup, &nodes);
    if (status != EXIT_HELD)
        return status;
    g_autofree char *variant = NULL;
    if (!only_sort(setup, &variant))
        return EXIT_USAGE;
    setup->tree = scenario_read_tree(setup->file, variant, input->sets, &problems, &io_error);
    cli_problems_print(problems);
    if (setup->tree == NULL)
        return io_error ? EXIT_IO : EXIT_USAGE;
    if (!project_load(setup))
        return EXIT_USAGE;
    const struct tree_node *cluster = section_of(setup->tree, "cluster");
    bool has_nodes = cluster->kind != TREE_MAP || tree_get(cluster, "nodes") != NULL;
    if (!setup->is_stored)
        defaults_put(setup, nodes);
    if (real_trial_is_wanted(setup->tree))
        return real_load(setup, has_nodes);
    const char *none[] = {NULL};
    struct serve_options options = {.request = {.input = *input, .output.quiet = setup->request->output.quiet},
                                    .server.command = setup->command,
                                    .logins = {.users = none, .hosts = none},
                                    .tree = setup->tree};
    setup->scenario = serve_inspect(&options, &status);
    if (setup->scenario == NULL)
        return status;
    if (g_strcmp0(setup->queues, "quorum") == 0 && setup->scenario->node_count == 1) {
        cli_say(stderr, "crashq: --queues quorum needs several nodes: remove it, or raise cluster.nodes\n");
        return EXIT_USAGE;
    }
    if (!command_fits_roles(setup->command, setup->scenario))
        return EXIT_USAGE;
    bodies_anchor(setup);
    setup->seed = request_seed(setup->request, setup->scenario);
    return EXIT_HELD;
}

void test_setup_clear(struct test_setup *setup)
{
    g_mutex_clear(&setup->mutex);
    g_clear_pointer(&setup->tree, tree_free);
    g_clear_pointer(&setup->scenario, scenario_free);
    g_clear_pointer(&setup->only, g_ptr_array_unref);
    g_clear_pointer(&setup->broker, g_free);
    g_clear_pointer(&setup->own_command, g_strfreev);
    g_clear_pointer(&setup->project, g_free);
    g_clear_pointer(&setup->shares, g_ptr_array_unref);
    g_clear_pointer(&setup->cells, g_ptr_array_unref);
    g_clear_pointer(&setup->serving, g_ptr_array_unref);
    g_clear_pointer(&setup->definitions, g_ptr_array_unref);
}

void words_append(GString *line, char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        command_add(line, "", words[i]);
}

/* ---- a run ---- */

/* Only the first error is printed, because the others repeat it. */
static bool error_is_first(struct test_setup *setup, int status)
{
    return !cli_interrupted() && g_atomic_int_compare_and_exchange(&setup->status, EXIT_HELD, status);
}

/* A run stays on the core on which it begins. If the runs need all cores, each takes the least used one. Returns
 * 1 + its number; 0: the system chooses. */
static guint core_take(struct test_setup *setup)
{
    cpu_set_t allowed;
    guint jobs = setup->request->jobs, best = 0;
    if (sched_getaffinity(0, sizeof allowed, &allowed) != 0 || (jobs != 0 && jobs < (guint)CPU_COUNT(&allowed)))
        return 0;
    g_mutex_lock(&setup->mutex);
    for (guint core = 0; core < CPU_SETSIZE; core++)
        if (CPU_ISSET(core, &allowed) && (best == 0 || setup->core_runs[core] < setup->core_runs[best - 1]))
            best = core + 1;
    setup->core_runs[best - 1]++;
    g_mutex_unlock(&setup->mutex);
    return best;
}

static void core_leave(struct test_setup *setup, guint core)
{
    g_mutex_lock(&setup->mutex);
    if (core != 0)
        setup->core_runs[core - 1]--;
    g_mutex_unlock(&setup->mutex);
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
static GPid test_run_start(struct test_setup *setup, const int files[LAUNCH_FILES], bool learns, guint core)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new();
    g_autofree char *file = setup->file != NULL ? g_canonicalize_filename(setup->file, NULL) : NULL;
    const char *const first[] = {"crashq", "trial", learns ? "--learn" : NULL, file};
    for (size_t i = 0; i < G_N_ELEMENTS(first); i++)
        if (first[i] != NULL)
            g_ptr_array_add(words, (char *)first[i]);
    g_ptr_array_extend(words, setup->serving, NULL, NULL);
    g_ptr_array_extend(words, setup->definitions, NULL, NULL);
    g_ptr_array_add(words, "--");
    for (char **word = setup->command; *word != NULL; word++)
        g_ptr_array_add(words, *word);
    g_ptr_array_add(words, NULL);
    g_autoptr(GError) error = NULL;
    struct launch launch = {.words = (const char *const *)words->pdata,
                            .file = "/proc/self/exe",
                            .prepare = test_run_detach,
                            .context = GUINT_TO_POINTER(core)};
    GPid id = launch_start(&launch, files, &error);
    if (id == 0 && error_is_first(setup, EXIT_IO))
        cli_say(stderr, "crashq: cannot start a run: %s\n", error->message);
    return id;
}

/* Reads to the end. After an interrupt or an error of another run, it ends this one. */
static GString *answer_read(struct test_setup *setup, int from, GPid test_run)
{
    GString *text = g_string_new(NULL);
    char bytes[BUFSIZ];
    bool told = false;
    for (ssize_t count = -1; count != 0;) {
        if (!told && (told = cli_interrupted() || g_atomic_int_get(&setup->status) != EXIT_HELD))
            kill(test_run, SIGTERM);
        count = poll(&(struct pollfd){.fd = from, .events = POLLIN}, 1, INTERRUPT_MS) > 0
                    ? read(from, bytes, sizeof bytes)
                    : -1;
        g_string_append_len(text, bytes, MAX(count, 0));
    }
    return text;
}

static void test_run_failed(struct test_setup *setup, int output, int wait_status)
{
    int status =
        WIFEXITED(wait_status) && WEXITSTATUS(wait_status) != EXIT_HELD ? WEXITSTATUS(wait_status) : EXIT_INTERNAL;
    if (!error_is_first(setup, status == EXIT_USAGE || status == EXIT_IO ? status : EXIT_INTERNAL))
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

static struct json_object *test_run_await(struct test_setup *setup, GPid test_run, int answer, int output)
{
    g_autoptr(GString) text = answer_read(setup, answer, test_run);
    g_autofree char *problem = NULL;
    int status = launch_wait(test_run);
    struct json_object *tree = status == 0 ? stored_json_parse(text->str, &problem) : NULL;
    if (tree == NULL)
        test_run_failed(setup, output, status);
    return tree;
}

struct json_object *test_setup_run(struct test_setup *setup, const struct tree_node *scenario, bool learns)
{
    g_autofree char *yaml = tree_yaml(scenario);
    int input = memfd_create("scenario", MFD_CLOEXEC), output = memfd_create("output", MFD_CLOEXEC), ends[2] = {-1, -1};
    bool ready = input >= 0 && output >= 0 && pwrite(input, yaml, strlen(yaml), 0) == (ssize_t)strlen(yaml) &&
                 fcntl(output, F_SETFL, O_APPEND) == 0 && pipe2(ends, O_CLOEXEC) == 0;
    if (!ready && error_is_first(setup, EXIT_IO))
        cli_say(stderr, "crashq: cannot prepare a run: %s. Use fewer --jobs\n", g_strerror(errno));
    guint core = learns ? 0 : core_take(setup);
    int files[] = {input, output, output, [TEST_RUN_DESCRIPTOR] = ends[1]};
    GPid test_run = ready ? test_run_start(setup, files, learns, core) : 0;
    close(ends[1]);
    struct json_object *answer = test_run != 0 ? test_run_await(setup, test_run, ends[0], output) : NULL;
    core_leave(setup, core);
    close(ends[0]);
    close(output);
    close(input);
    return answer;
}

struct json_object *test_setup_rerun(struct test_setup *setup, const struct tree_node *scenario)
{
    g_atomic_int_inc(&setup->reruns);
    g_atomic_int_inc(&setup->rerunning);
    struct json_object *answer = test_setup_run(setup, scenario, false);
    g_atomic_int_add(&setup->rerunning, -1);
    return answer;
}
