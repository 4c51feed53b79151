/* Handles the command-line options that several commands share, such as --set and --runs (together a request). It
 * parses them, loads the scenario, and builds the command line that repeats a run. */
#include "commands/cli/request.h"

#include <string.h>

#include "analysis/text/say.h"
#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/validation/simulator_only.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"

#define RUNS_FOR_PRECISION 1000u /* the default of --runs with --precision */
#define JOBS_MAX 1024u
#define PLAIN G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "/._-+" /* neither a shell nor YAML needs quotes for these */

struct scenario *cli_load_scalable(const char *file, const struct input_options *input, int *ret_status)
{
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    struct scenario *scenario = scenario_load_variant(file, input->only, input->sets, &problems, &io_error);
    cli_problems_print(problems);
    *ret_status = scenario != NULL ? EXIT_HELD : io_error ? EXIT_IO : EXIT_USAGE;
    return scenario;
}

struct scenario *cli_load(const char *file, const struct input_options *input, int *ret_status)
{
    struct scenario *scenario = cli_load_scalable(file, input, ret_status);
    bool scaled = scenario != NULL && scale_factor(scenario->tree) > 1;
    for (uint32_t i = 0; scenario != NULL && i < scenario->point_count; i++)
        scaled |= scale_factor(scenario->points[i]->tree) > 1;
    if (!scaled)
        return scenario;
    cli_say(stderr, "%s: " SCALE_IS_UNSUPPORTED "\n", scenario->file);
    scenario_free(scenario);
    *ret_status = EXIT_USAGE;
    return NULL;
}

bool cli_has_runs(const struct scenario *scenario)
{
    if (scenario->horizon_ns > 0)
        cli_say(stderr, "%s: " HORIZON_HAS_NO_RUNS "\n", scenario->file);
    return scenario->horizon_ns == 0;
}

bool cli_suits_real_broker(const struct scenario *scenario)
{
    struct place at;
    const char *setting = simulator_only_setting(scenario, NULL, &at);
    if (setting != NULL && at.line != 0)
        cli_say(stderr, "%s:%u:%u: " SIMULATOR_ONLY_ERROR "\n", scenario->file, at.line, at.column, setting);
    else if (setting != NULL)
        cli_say(stderr, "%s: " SIMULATOR_ONLY_ERROR "\n", scenario->file, setting);
    return setting == NULL && cli_has_runs(scenario);
}

bool cli_simulates(const struct scenario *scenario, const char *reason)
{
    for (uint32_t i = 0; i < scenario->point_count; i++)
        if (!cli_simulates(scenario->points[i], reason))
            return false;
    if (scenario->broker.name == NULL)
        return cli_has_runs(scenario);
    cli_say(stderr, "crashq: %s. Use 'crashq %s' with --broker %s, or simulate with --set %snone\n", reason,
            broker_is_built_in(scenario->broker.name) ? "hunt' or 'compare" : "test", scenario->broker.name,
            SET_BROKER);
    return false;
}

guint64 request_seed(const struct request *request, const struct scenario *scenario)
{
    return request->seeds.seed_given ? request->seeds.seed : scenario->seed;
}

static void file_append(GString *line, const char *file)
{
    g_autofree char *quoted_file = text_shell_quoted(file);
    gboolean plain = strspn(file, PLAIN) == strlen(file);
    gboolean option_like = file[0] == '-' && file[1] != '\0';
    g_string_append_printf(line, " %s%s", option_like ? "./" : "", plain ? file : quoted_file);
}

static GString *line_begin(const char *command, const char *file)
{
    GString *line = g_string_append(g_string_new("crashq "), command);
    file_append(line, file);
    return line;
}

static char *line_end(GString *line, const struct request *request, bool with_vary)
{
    for (const char **set = request->input.sets; *set != NULL; set++) {
        gboolean vary = g_str_has_prefix(*set, SCENARIO_VARY);
        g_autofree char *quoted = text_shell_quoted(*set + (vary ? strlen(SCENARIO_VARY) : 0));
        if (g_str_has_prefix(*set, SET_BROKER) && (*set)[strspn(*set, PLAIN "=")] == '\0')
            g_string_append_printf(line, " --broker %s", *set + strlen(SET_BROKER));
        else if (g_str_has_prefix(*set, SET_BROKER_DIR "/") && (*set)[strspn(*set, PLAIN "=")] == '\0')
            g_string_append_printf(line, " --broker-dir %s", *set + strlen(SET_BROKER_DIR));
        else if (g_str_has_prefix(*set, SET_SCALE) && (*set)[strspn(*set, PLAIN "=")] == '\0')
            g_string_append_printf(line, " --scale %s", *set + strlen(SET_SCALE));
        else if (with_vary || !vary)
            g_string_append_printf(line, " --%s %s", vary ? "vary" : "set", quoted);
    }
    return g_string_free(line, FALSE);
}

static void list_append(GString *line, const char *option, const char *list)
{
    if (list == NULL)
        return;
    g_autofree char *quoted = text_shell_quoted(list);
    g_string_append_printf(line, " %s %s", option, list[strspn(list, PLAIN ",")] == '\0' ? list : quoted);
}

char *request_command_line(const char *command, const struct request *request, const char *file, guint64 seed)
{
    GString *line = line_begin(command, file);
    for (guint i = 1; request->input.joined && i < request->input.files->len; i++)
        file_append(line, request->input.files->pdata[i]);
    g_string_append_printf(line, " --seed %" G_GUINT64_FORMAT, seed);
    if (request->seeds.runs > 1)
        g_string_append_printf(line, " --runs %" G_GUINT64_FORMAT, request->seeds.runs);
    if (request->input.only != NULL) /* needs no quotes, because it is the name of a variant */
        g_string_append_printf(line, " --only %s", request->input.only);
    list_append(line, "--replication", request->input.replication);
    list_append(line, "--faults", request->input.faults);
    if (request->seeds.precision > 0)
        g_string_append_printf(line, " --precision %.7g%%", request->seeds.precision * 100);
    return line_end(line, request, true);
}

char *request_point_line(const struct request *request, const char *file)
{
    return line_end(line_begin("run", file), request, false);
}

bool cli_explains(void)
{
    static const char *const unset[] = {"", "0", "false", "no", "off", nullptr};
    const char *skips = g_getenv(NO_RERUNS_VARIABLE);
    return skips == nullptr || g_strv_contains(unset, skips);
}

/* ---- parsers ---- */

bool option_rerun_budget(const char *name, const char *text, void *member)
{
    constexpr guint most = 1000;
    guint64 *multiple = member;
    if (g_ascii_string_to_unsigned(text, 10, 0, most, multiple, nullptr))
        return g_setenv(NO_RERUNS_VARIABLE, *multiple == 0 ? "1" : "0", TRUE);
    cli_say(stderr, "crashq: --%s takes a whole number from 0 to %u, not '%s'\n", name, most, text);
    return false;
}

bool option_no_reruns(const char *name, const char *text, [[maybe_unused]] void *member)
{
    if (g_str_equal(text, "0"))
        return option_rerun_budget(name, text, &(guint64){0});
    cli_say(stderr,
            "crashq: this command takes only --%s 0, not '%s'. Leave it out for the usual budget, or give "
            "'crashq run' another one\n",
            name, text);
    return false;
}

bool option_vary(const char *name, const char *text, void *member)
{
    g_autofree char *set = g_strconcat(SCENARIO_VARY, text, NULL);
    return option_append(name, set, member);
}

bool option_scale(const char *name, const char *text, void *member)
{
    guint64 factor;
    if (!option_number(name, text, SCALE_MAX, &factor))
        return false;
    g_autofree char *set = g_strdup_printf(SET_SCALE "%" G_GUINT64_FORMAT, factor);
    return option_append(name, set, member);
}

/* `key` ends with '='. */
static bool path_append(const char *name, const char *key, const char *text, void *member)
{
    g_autofree char *path = scenario_broker_dir(".", text);
    if (!g_utf8_validate(path, -1, NULL)) {
        cli_say(stderr, "crashq: --%s takes a path in UTF-8: make a link with such a name\n", name);
        return false;
    }
    bool plain = path[strspn(path, PLAIN)] == '\0';
    g_autofree char *quoted = scenario_quoted(path), *set = g_strconcat(key, plain ? path : quoted, NULL);
    return option_append(name, set, member);
}

bool option_broker(const char *name, const char *text, void *member)
{
    g_autofree char *set = g_strconcat(SET_BROKER, text, NULL);
    if (broker_is_built_in(text) || broker_is_shipped(text))
        return option_append(name, set, member);
    if (strpbrk(text, "./") != NULL || g_file_test(text, G_FILE_TEST_IS_REGULAR))
        return path_append(name, SET_BROKER, text, member);
    cli_say(stderr, "crashq: --%s takes " BROKER_NAMES_TEXT ", not '%s'\n", name, text);
    return false;
}

bool option_broker_dir(const char *name, const char *text, void *member)
{
    return path_append(name, SET_BROKER_DIR, text, member);
}

bool option_workload(const char *name, const char *text, void *member)
{
    if (!g_utf8_validate(text, -1, NULL)) {
        cli_say(stderr, "crashq: --%s takes a command in UTF-8: put it into a script\n", name);
        return false;
    }
    static const char *const built_in[] = {"any", "stream", "keys", "queue", "transactions", "none", NULL};
    g_autofree char *quoted = scenario_quoted(text);
    g_autofree char *set = g_strv_contains(built_in, text) ? g_strconcat(SET_WORKLOAD, text, NULL)
                                                           : g_strconcat(SET_WORKLOAD "{command: ", quoted, "}", NULL);
    return option_append(name, set, member);
}

/* A commit hash counts with its first 7 digits, so that a short one is the same seed. Decimal digits are a number. */
bool option_seed(const char *name, const char *text, void *member)
{
    enum { HASH_MIN = 7, HASH_MAX = 40 };
    struct seed_options *seeds = member;
    seeds->seed_given = true;
    size_t length = strlen(text);
    bool digits = length > 0 && strspn(text, G_CSET_DIGITS) == length;
    if (!digits && length >= HASH_MIN && length <= HASH_MAX && strspn(text, G_CSET_DIGITS "abcdefABCDEF") == length) {
        g_autofree char *head = g_strndup(text, HASH_MIN);
        seeds->seed = g_ascii_strtoull(head, NULL, 16);
        return true;
    }
    if (g_ascii_string_to_unsigned(text, 10, 0, G_MAXUINT64, &seeds->seed, NULL))
        return true;
    cli_say(stderr,
            "crashq: --%s takes a whole number from 0 to %" G_GUINT64_FORMAT
            " or a commit hash of %d to %d hexadecimal digits, not '%s'%s\n",
            name, G_MAXUINT64, HASH_MIN, HASH_MAX, text, digits ? ", which is too large" : "");
    return false;
}

bool option_runs(const char *name, const char *text, void *member)
{
    struct seed_options *seeds = member;
    seeds->runs_given = true;
    return option_number(name, text, RUNS_MAX, &seeds->runs);
}

bool option_precision(const char *name, const char *text, void *member)
{
    uint32_t ppm = 0;
    g_autofree char *problem = value_share(text, &ppm);
    *(double *)member = (double)ppm / 1e6;
    if (problem == NULL && ppm > 0)
        return true;
    cli_say(stderr, "crashq: --%s takes a percentage above 0, such as 5%%, not '%s'\n", name, text);
    return false;
}

bool seed_options_finish(void *member)
{
    struct seed_options *seeds = member;
    if (seeds->runs == 0)
        seeds->runs = seeds->precision > 0 ? RUNS_FOR_PRECISION : 1;
    if (seeds->seed <= G_MAXUINT64 - (seeds->runs - 1))
        return true;
    cli_say(stderr, "crashq: --seed plus --runs exceeds the largest seed, %" G_GUINT64_FORMAT "\n", G_MAXUINT64);
    return false;
}

static bool count_read(const char *name, const char *text, guint most, guint *ret_count)
{
    guint64 number;
    if (!option_number(name, text, most, &number))
        return false;
    *ret_count = (guint)number;
    return true;
}

bool option_jobs(const char *name, const char *text, void *member)
{
    return count_read(name, text, JOBS_MAX, member);
}

bool option_tasks(const char *name, const char *text, void *member)
{
    return count_read(name, text, SHARDS_MAX, member);
}

bool option_shard(const char *name, const char *text, void *member)
{
    struct shard_options *shards = member;
    g_auto(GStrv) parts = g_strsplit(text, "/", 2);
    guint64 number, count;
    if (g_strv_length(parts) == 2 && g_ascii_string_to_unsigned(parts[1], 10, 1, SHARDS_MAX, &count, NULL) &&
        g_ascii_string_to_unsigned(parts[0], 10, 1, count, &number, NULL)) {
        shards->number = (guint)number;
        shards->of = (guint)count;
        return true;
    }
    cli_say(stderr, "crashq: --%s takes I/N with I from 1 to N and N up to %u, such as 1/4, not '%s'\n", name,
            SHARDS_MAX, text);
    return false;
}

bool option_scheduler(const char *name, const char *text, void *member)
{
    if (g_str_equal(text, "slurm"))
        return option_flag(name, text, member);
    cli_say(stderr, "crashq: --%s takes 'slurm', not '%s'. With other schedulers, use --shard\n", name, text);
    return false;
}

bool shard_options_finish(void *member)
{
    const struct shard_options *shards = member;
    if ((shards->of == 0 && !shards->slurm) || !scenario_tables_have_programs())
        return true;
    cli_say(stderr, "crashq: a program of --model runs on one machine: remove --shard or --on, and use --jobs\n");
    return false;
}
