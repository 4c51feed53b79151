/* Decides before the first boot whether a real broker can run a scenario, and names that broker in results. */
#include "commands/study/admission/admission.h"

#include "analysis/result/json.h"
#include "analysis/text/real_support.h"
#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* A sweep runs its points, and not itself. */
static uint32_t parts_count(const struct scenario *scenario)
{
    return MAX(scenario->point_count, 1);
}

static const struct scenario *part_at(const struct scenario *scenario, uint32_t index)
{
    return scenario->point_count > 0 ? scenario->points[index] : scenario;
}

/* For --explain, which starts no program. Only NATS must be started to learn its version, so a preview assumes the
 * current release. */
static const struct real_broker *broker_of(const struct scenario *scenario, bool previews)
{
    static const struct real_broker assumed = {.title = "NATS", .version = "2.15"};
    return previews && g_str_equal(scenario->broker.name, "nats") ? &assumed : real_engine.find(&scenario->broker);
}

/* Checks the file before anything starts. Returns the exit status. */
static int parts_screen(const struct scenario *scenario, bool is_stored, bool previews)
{
    for (uint32_t i = 0; i < parts_count(scenario); i++) {
        const struct scenario *part = part_at(scenario, i);
        if (scenario_is_real(part) && !broker_is_built_in(part->broker.name)) {
            cli_say(stderr,
                    "crashq: %s is a recipe, and crashq has no clients for its protocol. This command needs nats, "
                    "kafka or rabbitmq. To test a program against a recipe: crashq test --broker RECIPE -- COMMAND\n",
                    part->broker.name);
            return EXIT_USAGE;
        }
        if (scenario_is_real(part) && !real_command_is_trusted(part, is_stored))
            return EXIT_USAGE;
        if (scenario_is_real(part) && &real_engine == NULL) {
            real_support_report_missing("this run");
            return EXIT_IO;
        }
        int status = scenario_is_real(part) && !previews ? real_paths_admit(part, is_stored) : EXIT_HELD;
        if (status != EXIT_HELD)
            return status;
    }
    return EXIT_HELD;
}

static void commands_show(const struct scenario *scenario, bool previews)
{
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t i = 0; i < parts_count(scenario); i++)
        if (previews || scenario_is_real(part_at(scenario, i)))
            real_commands_list(lines, scenario->file, part_at(scenario, i)->tree);
    real_commands_print(lines, scenario->file);
}

/* Unless it previews, a search starts the server to ask for its version. */
static int brokers_find(const struct scenario *scenario, bool is_stored, bool previews)
{
    int status = parts_screen(scenario, is_stored, previews);
    if (status == EXIT_HELD && !is_stored)
        commands_show(scenario, previews);
    for (uint32_t i = 0; status == EXIT_HELD && i < parts_count(scenario); i++) {
        const struct scenario *part = part_at(scenario, i);
        if (!scenario_is_real(part))
            continue;
        if (!previews)
            status = real_command_exists(part) ? real_config_admit(part, part->broker.name, is_stored) : EXIT_USAGE;
        if (status == EXIT_HELD && broker_of(part, previews) == NULL)
            status = EXIT_IO;
    }
    return status;
}

int real_brokers_find(const struct scenario *scenario)
{
    return brokers_find(scenario, false, false);
}

/* ---- the profile ---- */

/* The profile that suits all parts; NULL: there is none. */
static const struct profile *profile_needed(const struct scenario *scenario, bool previews)
{
    const struct profile *common = NULL;
    for (uint32_t i = 0; i < parts_count(scenario); i++) {
        const struct scenario *part = part_at(scenario, i);
        if (!scenario_is_real(part) || tree_get(part->tree, "profile") != NULL)
            return NULL;
        const struct real_broker *broker = broker_of(part, previews);
        const struct profile *own = profile_of_version(broker->title, broker->version);
        if (i > 0 && own != common)
            return NULL;
        common = own;
    }
    return common;
}

/* It reads the file again if it can, so that later errors still have their places. NULL: an error was printed. */
static struct scenario *scenario_profiled(const struct scenario *scenario, const struct tree_node *source,
                                          const struct input_options *input, const struct profile *profile)
{
    g_autofree char *set = scenario->variant != NULL
                               ? g_strdup_printf("variants.%s.profile=%s", scenario->variant, profile->name)
                               : g_strconcat("profile=", profile->name, NULL);
    g_autoptr(GPtrArray) problems = NULL, sets = g_ptr_array_new();
    for (const char **given = input->sets; *given != NULL; given++)
        g_ptr_array_add(sets, (char *)*given);
    g_ptr_array_add(sets, set);
    g_ptr_array_add(sets, NULL);
    struct scenario whole = *scenario;
    whole.source = (struct tree_node *)source;
    bool is_file = g_ptr_array_find_with_equal_func(input->files, scenario->file, g_str_equal, NULL) &&
                   g_file_test(scenario->file, G_FILE_TEST_IS_REGULAR) && !g_str_has_prefix(scenario->file, "/dev/");
    struct scenario *changed = is_file ? scenario_load_variant(scenario->file, scenario->variant,
                                                               (const char *const *)sets->pdata, &problems, &(bool){0})
                                       : scenario_load_changed(&whole, set, &problems);
    for (guint i = 0; changed == NULL && i < problems->len; i++)
        cli_say(stderr, "%s: with 'profile: %s': %s\n", scenario->file, profile->name,
                ((const struct scenario_problem *)problems->pdata[i])->message);
    return changed;
}

/* ---- refusals ---- */

bool real_refuses(const struct world_shape *shape)
{
    const struct scenario_broker *wanted = &shape->scenario->broker;
    g_autoptr(GPtrArray) lines = real_engine.refusals(shape, wanted->name, real_engine.find(wanted)->version);
    return lines->len > 0;
}

/* The value of --broker that accepts a simulated scenario; NULL: there is none. */
static const char *counterpart_of(const struct world_shape *shape)
{
    static const char *const names[] = {"nats", "kafka", "rabbitmq"};
    const struct scenario *scenario = shape->scenario;
    const struct profile *profile = scenario->profile;
    for (size_t i = 0; i < G_N_ELEMENTS(names) && &real_engine != NULL && profile != NULL; i++) {
        if (g_ascii_strcasecmp(profile->title, names[i]) != 0 || scenario->guest != NULL || scenario->tree == NULL)
            continue;
        g_autoptr(GPtrArray) lines = real_engine.refusals(shape, names[i], profile->version);
        return lines->len == 0 ? names[i] : NULL;
    }
    return NULL;
}

bool ask_json(struct json *json, const struct world_shape *shape, const char *file, guint64 seed)
{
    const char *broker = counterpart_of(shape);
    if (broker == NULL || scale_factor(shape->scenario->tree) > 1)
        return false;
    json_open(json, "ask", '{');
    json_string(json, "broker", broker);
    json_string(json, "scenario", file);
    json_string(json, "only", shape->scenario->variant);
    json_unsigned(json, "seed", seed);
    json_close(json, '}');
    return true;
}

static int shape_admit(const struct world_shape *shape, const struct real_broker *broker, bool probes)
{
    const struct scenario *scenario = shape->scenario;
    g_autoptr(GPtrArray) lines = real_engine.refusals(shape, scenario->broker.name, broker->version);
    g_autofree char *file = g_strconcat(scenario->file, ":", NULL);
    for (guint i = 0; i < lines->len; i++) {
        const char *line = lines->pdata[i];
        if (g_str_has_prefix(line, file) || g_str_has_prefix(line, "--set:"))
            cli_say(stderr, "%s\n", line);
        else
            cli_say(stderr, "%s %s\n", file, line);
    }
    const struct profile *profile = scenario->profile;
    const char *title = broker->title;
    if (lines->len > 0 && profile != NULL && !g_str_equal(profile->title, title))
        cli_say(stderr, "%s 'profile: %s' sets keys for %s, not for %s. Remove 'profile' to use the profile for %s\n",
                file, profile->name, profile->title, title, title);
    if (lines->len > 0 && scenario->variant != NULL)
        cli_say(stderr, "crashq: the variant '%s' cannot run, so none was started. --only chooses others\n",
                scenario->variant);
    if (lines->len > 0)
        return EXIT_USAGE;
    g_autofree char *problem = probes ? real_engine.probe(shape) : NULL;
    if (problem != NULL)
        cli_say(stderr, "crashq: %s\n", problem);
    return problem != NULL ? EXIT_IO : EXIT_HELD;
}

static int real_admit(const struct scenario *scenario, bool quiet, bool previews)
{
    int status = EXIT_HELD;
    g_autoptr(GPtrArray) told = g_ptr_array_new();
    for (uint32_t i = 0; status == EXIT_HELD && i < parts_count(scenario); i++) {
        const struct scenario *part = part_at(scenario, i);
        if (!scenario_is_real(part))
            continue;
        const struct real_broker *broker = broker_of(part, previews);
        bool is_new = !previews && !g_ptr_array_find(told, broker, NULL);
        struct world_shape *shape = shape_new(part, SHAPE_RUN);
        status = shape_admit(shape, broker, is_new);
        shape_free(shape);
        g_ptr_array_add(told, (void *)broker);
        if (status == EXIT_HELD && is_new && !quiet)
            cli_say(stderr, "crashq: %s%s%s %s runs in virtual time (%s)\n", part->variant != NULL ? part->variant : "",
                    part->variant != NULL ? ": " : "", broker->title, broker->version, broker->server);
    }
    return status;
}

/* Counts the values in a tree that the profile also has: those that differ from it, and those that equal it. */
static void supplied_count(const struct tree_node *node, guint counts[2])
{
    g_autofree char *text = node->row == NULL ? NULL : node->text != NULL ? g_strdup(node->text) : tree_inline(node);
    if (text != NULL)
        counts[g_str_equal(text, node->row->value)]++;
    for (guint i = 0; text == NULL && node->items != NULL && i < node->items->len; i++)
        supplied_count(node->items->pdata[i], counts);
}

/* Removes the values that equal those of the profile. A list, such as that of the detectors, stays or goes whole. */
static void supplied_remove(struct tree_node *map)
{
    for (guint i = map->items->len; i > 0; i -= 2) {
        struct tree_node *value = map->items->pdata[i - 1];
        guint counts[2] = {0, 0};
        if (value->kind == TREE_MAP && value->row == NULL)
            supplied_remove(value);
        else
            supplied_count(value, counts);
        if (counts[false] == 0 && counts[true] > 0)
            tree_remove(map, ((const struct tree_node *)map->items->pdata[i - 2])->text);
    }
}

int real_readmit(struct scenario **scenario, bool quiet)
{
    const struct scenario *stored = *scenario;
    int status = brokers_find(stored, true, false);
    if (status != EXIT_HELD || !scenario_is_real(stored))
        return status;
    const struct real_broker *broker = real_engine.find(&stored->broker);
    const struct profile *own = profile_of_version(broker->title, broker->version);
    struct world_shape *shape = shape_new(stored, SHAPE_RUN);
    bool changes = own != NULL && stored->profile != NULL && own != stored->profile && real_refuses(shape);
    shape_free(shape);
    if (!changes)
        return real_admit(stored, quiet, false);
    struct tree_node *tree = tree_copy(stored->tree);
    g_autoptr(GPtrArray) problems = NULL;
    supplied_remove(tree);
    tree_put(tree, "profile", tree_text(own->name, tree->at));
    struct scenario *changed = scenario_load_tree(stored->file, tree, NULL, &problems);
    tree_free(tree);
    if (changed != NULL) {
        cli_say(stderr, "crashq: note: %s %s lacks a setting of the profile %s, so the run has the defaults of %s\n",
                broker->title, broker->version, stored->profile->name, own->name);
        scenario_free(*scenario);
        *scenario = changed;
    }
    return real_admit(*scenario, quiet, false);
}

/* Whether the simulator would ignore a value of --set with this beginning. */
static bool option_is_idle(const struct scenario *scenario, const struct input_options *input, const char *beginning)
{
    for (const char **set = input->sets; *set != NULL; set++)
        if (g_str_has_prefix(*set, beginning) && tree_get(tree_get(scenario->tree, "broker"), "name") == NULL &&
            !scenario_is_real(part_at(scenario, 0)))
            return true;
    return false;
}

static int scenario_prepare(const struct scenario *scenario, const struct tree_node *source,
                            const struct request *request, bool previews, struct scenario **ret_changed)
{
    const char *idle = option_is_idle(scenario, &request->input, SET_BROKER_DIR) ? "broker-dir"
                       : option_is_idle(scenario, &request->input, SET_WORKLOAD) ? "workload"
                       : option_is_idle(scenario, &request->input, SET_KNOWN)    ? "known"
                                                                                 : NULL;
    if (idle != NULL) {
        cli_say(stderr, "crashq: --%s needs --broker nats, kafka or rabbitmq\n", idle);
        return EXIT_USAGE;
    }
    int status = brokers_find(scenario, false, previews);
    const struct profile *profile = status == EXIT_HELD ? profile_needed(scenario, previews) : NULL;
    if (profile != NULL && (*ret_changed = scenario_profiled(scenario, source, &request->input, profile)) == NULL)
        return EXIT_USAGE;
    const struct scenario *complete = profile != NULL ? *ret_changed : scenario;
    return status == EXIT_HELD ? real_admit(complete, request->output.quiet, previews) : status;
}

int real_prepare(const struct scenario *scenario, const struct tree_node *source, const struct request *request,
                 struct scenario **ret_changed)
{
    return scenario_prepare(scenario, source, request, false, ret_changed);
}

int real_adopt(struct scenario **scenario, const struct request *request, bool previews)
{
    struct scenario *changed = NULL;
    int status = scenario_prepare(*scenario, (*scenario)->source, request, previews, &changed);
    if (changed != NULL) {
        scenario_free(*scenario);
        *scenario = changed;
    }
    return status;
}

/* ---- in results ---- */

char *real_identity(const struct scenario *scenario)
{
    if (!scenario_is_real(scenario))
        return NULL;
    const struct real_broker *broker = real_engine.find(&scenario->broker);
    return g_strconcat(broker->title, " ", broker->version, broker->runtime != NULL ? " with " : NULL, broker->runtime,
                       NULL);
}

const char *real_sha256(const struct scenario *scenario)
{
    return scenario_is_real(scenario) ? real_engine.find(&scenario->broker)->sha256 : NULL;
}

char *real_build_identity(const struct scenario *scenario)
{
    g_autofree char *identity = real_identity(scenario);
    const char *hash = real_sha256(scenario);
    return hash != NULL ? g_strdup_printf("%s (SHA-256 %.16s)", identity, hash) : g_steal_pointer(&identity);
}

static void notes_json(struct json *json, const struct world_shape *shape, const struct real_broker *broker)
{
    const struct profile *own = profile_of_version(broker->title, broker->version), *used = shape->scenario->profile;
    g_autoptr(GPtrArray) notes = real_engine.notes(shape);
    if (own != NULL && own != used)
        g_ptr_array_add(notes, g_strdup_printf("the keys that the scenario leaves out have the defaults of %s%s. For "
                                               "this version's defaults, add --set profile=%s",
                                               used != NULL ? "the profile " : "crashq's own broker",
                                               used != NULL ? used->name : "", own->name));
    json_open(json, "notes", '[');
    for (guint i = 0; i < notes->len; i++)
        json_string(json, NULL, notes->pdata[i]);
    json_close(json, ']');
}

void engine_json(struct json *json, const struct world_shape *shape, bool notes)
{
    const struct scenario *scenario = shape->scenario;
    g_autofree char *identity = real_identity(scenario);
    g_autofree char *evidence =
        identity != NULL ? g_strdup_printf("measured on %s, in virtual time", identity) : evidence_text(scenario);
    json_string(json, "evidence", evidence);
    if (identity == NULL)
        return;
    const struct real_broker *broker = real_engine.find(&scenario->broker);
    json_open(json, "real", '{');
    json_string(json, "broker", broker->title);
    json_string(json, "version", broker->version);
    json_string(json, "runtime", broker->runtime);
    json_string(json, "sha256", broker->sha256);
    if (notes)
        notes_json(json, shape, broker);
    json_close(json, '}');
}
