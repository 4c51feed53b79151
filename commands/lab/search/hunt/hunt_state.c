/* Keeps the findings of `crashq hunt`, which searches random seeds for failures, decides its verdict, and writes and
 * reads its files. result.json has the whole state, so a hunt can continue from it. A group counts the seeds that
 * failed for the same cause. */
#include <stdio.h>
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/lab/search/hunt/hunt.h"
#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/branches.h"
#include "commands/study/folder/folder.h"
#include "commands/study/runs/runs.h"
#include "models/base/host/host_guard.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/world/models.h"

/* ---- groups ---- */

static void group_clear(void *group)
{
    g_free(((struct group *)group)->cause);
    g_free(((struct group *)group)->expected);
    g_free(((struct group *)group)->seen);
    g_free(((struct group *)group)->known);
    g_free(((struct group *)group)->draft);
}

GArray *hunt_groups_new(void)
{
    GArray *groups = g_array_new(FALSE, FALSE, sizeof(struct group));
    g_array_set_clear_func(groups, group_clear);
    return groups;
}

/* The most frequent cause first. */
static gint groups_compare(gconstpointer a, gconstpointer b)
{
    const struct group *x = a, *y = b;
    return x->seeds != y->seeds ? (x->seeds < y->seeds ? 1 : -1) : x->first < y->first ? -1 : x->first > y->first;
}

void hunt_group_add(GArray *groups, const struct group *seeds)
{
    guint i = 0;
    while (i < groups->len && !g_str_equal(g_array_index(groups, struct group, i).cause, seeds->cause))
        i++;
    if (i == groups->len) {
        struct group group = {
            .cause = g_strdup(seeds->cause), .first = seeds->first, .recipe = seeds->recipe, .future = seeds->future};
        group.known = g_strdup(seeds->known);
        group.draft = g_strdup(seeds->draft);
        g_array_append_val(groups, group);
    }
    g_array_index(groups, struct group, i).seeds += seeds->seeds;
    g_array_sort(groups, groups_compare);
}

bool cause_is_endless(const char *cause)
{
    return strstr(cause, "'" GUARD_STEP_ENDS "'") != NULL;
}

bool group_can_rerun(const struct group *group)
{
    return hunt_cause_outcome(group->cause) == OUTCOME_FAILED && !cause_is_endless(group->cause);
}

bool group_is_of_check(const struct group *group)
{
    return g_str_has_suffix(group->cause, HUNT_IN_CHECKER);
}

struct scenario *group_generate(const struct hunt *hunt, const struct group *group)
{
    if (hunt->rounds > 0)
        return rounds_generate(hunt->shape->scenario, hunt->rounds, group->first);
    if (hunt->swarm == NULL)
        return stress_generate(hunt->shape->scenario, group->first);
    if (group_is_of_check(group))
        return swarm_generate_check(hunt->swarm, group->first);
    struct scenario *trunk = swarm_generate(hunt->swarm, &group->recipe);
    if (trunk == NULL || group->future == 0)
        return trunk;
    struct scenario *future = future_generate(hunt->swarm, trunk, (guint)group->future - 1);
    scenario_free(trunk);
    return future;
}

guint64 hunt_failures(const struct hunt *hunt)
{
    guint64 failures = 0;
    for (guint i = 0; i < hunt->groups->len; i++)
        failures += g_array_index(hunt->groups, struct group, i).seeds;
    return failures;
}

static const struct scenario *hunt_scenario(const struct hunt *hunt)
{
    return hunt->swarm == NULL ? hunt->shape->scenario : NULL;
}

/* The scenario whose faults all seeds have; NULL: each seed draws its own. */
static const struct scenario *hunt_faults(const struct hunt *hunt)
{
    return hunt_generates(hunt) ? NULL : hunt->shape->scenario;
}

static char *evidence_lack_of(const struct hunt *hunt)
{
    g_autofree guint64 *met = g_new0(guint64, hunt->risk->queue_count);
    for (uint32_t queue = 0; queue < hunt->risk->queue_count; queue++)
        met[queue] = hunt->risk->queues[queue].injected - hunt->risk->queues[queue].empty;
    return loss_evidence_lack(hunt->shape, met, hunt->risk->runs);
}

/* What no seed has tested, or NULL. Free it with g_free(). */
static char *hunt_vacuous(const struct hunt *hunt)
{
    int fault = injected_never(hunt_scenario(hunt), &hunt->injected);
    if (hunt->runs == 0)
        return NULL;
    if (fault >= 0)
        return g_strdup_printf("the fault '%s' never occurred. 'crashq run' shows why",
                               hunt_scenario(hunt)->faults[fault].name);
    if (hunt->testing > 0)
        return hunt_faults(hunt) != NULL ? evidence_lack_of(hunt) : NULL;
    return g_strdup(hunt->untested != NULL ? hunt->untested
                    : hunt->swarm != NULL  ? "no fault occurred"
                                           : "no seed tested all guarantees and expectations");
}

GArray *hunt_judgements(const struct hunt *hunt)
{
    GArray *list = hunt->runs > 0 ? judgements_begin(hunt_vacuous(hunt)) : judgements_new();
    for (guint i = 0; i < hunt->groups->len; i++) {
        const char *cause = g_array_index(hunt->groups, struct group, i).cause;
        judgement_add(list, hunt_cause_outcome(cause), cause, NULL);
    }
    return list;
}

/* ---- writing ---- */

static void json_recipe(struct json *json, const struct recipe *recipe)
{
    g_autofree char *text = recipe_text(recipe);
    if (recipe->count > 0)
        json_string(json, "recipe", text);
}

static void json_marks(struct json *json, const char *key, const struct guide_mark *marks)
{
    json_open(json, key, '{');
    for (guint mark = 0; mark < MARK_COUNT; mark++) {
        json_open(json, mark_rows[mark].name, '{');
        json_unsigned(json, "seeds", marks[mark].seeds);
        json_recipe(json, &marks[mark].recipe);
        json_close(json, '}');
    }
    json_close(json, '}');
}

/* Without --swarm, only the marks of the scenario's model count. */
static void json_marks_missed(struct json *json, const struct hunt *hunt)
{
    json_open(json, "marks_missed", '[');
    for (guint mark = 0; mark < MARK_COUNT; mark++)
        if (hunt->guide.now[mark].seeds == 0 &&
            (hunt->swarm != NULL || model_aims_at_mark(hunt->shape->scenario->model, mark)))
            json_string(json, NULL, mark_rows[mark].name);
    json_close(json, ']');
}

static void json_risk(struct json *json, const struct scenario *scenario, const struct risk *risk)
{
    json_open(json, "at_risk", '{');
    json_unsigned(json, "runs", risk->runs);
    json_unsigned(json, "runs_with_loss", risk->runs_with_loss);
    json_unsigned(json, "runs_with_forgotten", risk->runs_with_forgotten);
    json_unsigned(json, "runs_not_covered", 0); /* a released field */
    json_open(json, "runs_with_harm", '{');
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        json_unsigned(json, harm_kinds[kind].key, risk->runs_with_harm[kind]);
    json_close(json, '}');
    json_open(json, "queues", '[');
    for (uint32_t queue = 0; scenario != NULL && queue < risk->queue_count; queue++) {
        json_open(json, NULL, '{');
        json_string(json, "name", scenario->queues[queue].name);
        json_unsigned(json, "struck", risk->queues[queue].injected);
        json_unsigned(json, "empty", risk->queues[queue].empty);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_close(json, '}');
    if (scenario != NULL)
        risk_json(json, scenario, risk);
}

static void json_swarm(struct json *json, const struct hunt *hunt)
{
    g_autofree char *fingerprint = g_strdup_printf("%016" G_GINT64_MODIFIER "x", hunt->fingerprint);
    json_string(json, "fingerprint_of_runs", fingerprint);
    json_open(json, "checks", '{');
    json_unsigned(json, "every", hunt->check_every);
    json_unsigned(json, "seeds", hunt->checks.seeds);
    json_unsigned(json, "states", hunt->checks.states);
    json_unsigned(json, "with_a_round", hunt->checks.with_a_round);
    json_unsigned(json, "skipped", hunt->checks.skipped);
    json_close(json, '}');
    json_open(json, "branches", '{');
    json_unsigned(json, "seeds", hunt->branches.seeds);
    json_unsigned(json, "futures", hunt->branches.futures);
    json_unsigned(json, "events", hunt->branches.events);
    json_close(json, '}');
}

/* NATS findings are labelled with the built-in list if the scenario has no list. */
static bool hunt_labels(const struct hunt *hunt)
{
    return hunt_is_real(hunt) &&
           (scenario_accepts_known(hunt_scenario(hunt)) || g_str_equal(hunt_scenario(hunt)->broker.name, "nats"));
}

static void json_excused(struct json *json, const GArray *excused)
{
    json_open(json, "known_defects", '[');
    for (guint i = 0; i < excused->len; i++) {
        const struct group *group = &g_array_index(excused, struct group, i);
        json_open(json, NULL, '{');
        json_string(json, "name", group->cause);
        json_unsigned(json, "seeds", group->seeds);
        json_unsigned(json, "first", group->first);
        json_close(json, '}');
    }
    json_close(json, ']');
}

char *hunt_json(const struct hunt *hunt)
{
    struct json json = json_result(RESULT_HUNT, hunt->name);
    g_autoptr(GArray) judged = hunt_judgements(hunt);
    const struct outcome_row *rank = judgements_rank(judged);
    json_string(&json, "verdict", rank->verdict);
    json_string(&json, "vacuous", rank->outcome == OUTCOME_UNTESTED ? judgements_untested(judged) : NULL);
    if (hunt->swarm == NULL)
        engine_json(&json, hunt->shape, true);
    else
        json_string(&json, "evidence", NULL);
    if (hunt->rounds > 0)
        json_unsigned(&json, "rounds", hunt->rounds);
    json_string(&json, "digest", hunt->digest);
    json_unsigned(&json, "seed", hunt->from);
    json_unsigned(&json, "runs", hunt->runs);
    if (hunt->unfinished)
        json_bool(&json, "unfinished", TRUE);
    json_open(&json, "causes", '[');
    for (guint i = 0; i < hunt->groups->len; i++) {
        const struct group *group = &g_array_index(hunt->groups, struct group, i);
        json_open(&json, NULL, '{');
        json_string(&json, "cause", group->cause);
        json_unsigned(&json, "seeds", group->seeds);
        json_unsigned(&json, "first", group->first);
        json_string(&json, "expected", group->expected);
        json_string(&json, "seen", group->seen);
        if (hunt_is_real(hunt)) {
            json_string(&json, "known", group->known);
            json_string(&json, "draft", group->draft);
        }
        json_recipe(&json, &group->recipe);
        if (group->future > 0)
            json_unsigned(&json, "future", group->future);
        json_close(&json, '}');
    }
    json_close(&json, ']');
    fix_json(&json, hunt->fix);
    if (!hunt_generates(hunt))
        reruns_skipped_json(&json, hunt_scenario(hunt));
    if (hunt_labels(hunt))
        json_excused(&json, hunt->excused);
    json_risk(&json, hunt_scenario(hunt), hunt->risk);
    injected_json(&json, hunt_faults(hunt), &hunt->injected);
    json_unsigned(&json, "runs_testing_all", hunt->testing);
    if (hunt->swarm != NULL)
        json_swarm(&json, hunt);
    if (hunt_is_real(hunt)) /* marks lie inside the simulated broker */
        return json_finish(&json);
    json_marks_missed(&json, hunt);
    json_marks(&json, "marks", hunt->guide.now);
    if (hunt->swarm != NULL)
        json_marks(&json, "marks_before_round", hunt->guide.before);
    return json_finish(&json);
}

/* Adds the name and the text of a file with the whole scenario of a group's first seed. */
static void generated_add(const struct hunt *hunt, const struct group *group, GPtrArray *texts, GPtrArray *recordings)
{
    struct scenario *scenario = group_is_generated(hunt, group) ? group_generate(hunt, group) : NULL;
    if (scenario == NULL)
        return;
    recordings_take(recordings, scenario, scenario->source);
    g_ptr_array_add(texts, g_strdup_printf("seed-%" G_GUINT64_FORMAT ".yaml", group->first));
    g_ptr_array_add(texts, tree_yaml_short(scenario->source));
    scenario_free(scenario);
}

/* recordings_take() renames the recordings in its tree, and a hunt writes several times. So it gets a copy. */
static void scenario_add(const struct hunt *hunt, GPtrArray *texts, GPtrArray *recordings)
{
    struct scenario scenario = *hunt->shape->scenario;
    scenario.source = tree_copy(scenario.source != NULL ? scenario.source : scenario.tree);
    recordings_take(recordings, &scenario, scenario.source);
    g_ptr_array_add(texts, g_strdup("scenario.yaml"));
    g_ptr_array_add(texts, scenario_source(&scenario, hunt->from));
    tree_free(scenario.source);
}

static void fixed_add(const struct hunt *hunt, GPtrArray *texts, GPtrArray *recordings)
{
    g_autofree char *file = g_strdup(hunt->swarm->file);
    struct tree_node *fixed = tree_copy(hunt->swarm->fixed);
    recordings_take(recordings, &(struct scenario){.file = file}, fixed);
    tree_put(fixed, "name", tree_text(hunt->name, fixed->at));
    g_ptr_array_add(texts, g_strdup("fixed.yaml"));
    g_ptr_array_add(texts, tree_yaml_short(fixed));
    tree_free(fixed);
}

gboolean hunt_write(const struct hunt *hunt)
{
    g_autoptr(GPtrArray) recordings = recordings_new();
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free); /* name, text, name, text, ... */
    g_ptr_array_add(texts, g_strdup("result.json"));
    g_ptr_array_add(texts, hunt_json(hunt));
    if (hunt->swarm == NULL)
        scenario_add(hunt, texts, recordings);
    else
        fixed_add(hunt, texts, recordings);
    for (guint i = 0; i < hunt->groups->len; i++)
        generated_add(hunt, &g_array_index(hunt->groups, struct group, i), texts, recordings);
    g_autofree struct result_file *files = g_new0(struct result_file, texts->len / 2);
    for (guint i = 0; i < texts->len / 2; i++)
        files[i] = (struct result_file){.name = texts->pdata[2 * i], .text = texts->pdata[2 * i + 1]};
    return result_write(&hunt->request->output, hunt->directory, files, texts->len / 2, recordings);
}

void hunt_forget(const struct hunt *hunt)
{
    g_autoptr(json_object) earlier = stored_json_peek(hunt->directory, "result.json");
    bool can_continue = field_is(earlier, "crashq", CRASHQ_VERSION) && field_is(earlier, "digest", hunt->digest);
    if (!hunt->request->output.quiet && directory_has(hunt->directory, "result.json"))
        cli_say(stderr, "crashq: replacing the earlier result in %s%s\n", hunt->directory,
                can_continue ? "; --resume would continue it" : "");
    g_autoptr(GDir) directory = g_dir_open(hunt->directory, 0, NULL);
    for (const char *name; directory != NULL && (name = g_dir_read_name(directory)) != NULL;) {
        g_autofree char *inside = g_build_filename(hunt->directory, name, NULL);
        if (g_file_test(inside, G_FILE_TEST_IS_DIR) && !directory_has(inside, RESULT_SHARD_FILE))
            result_remove(inside);
    }
}

/* ---- reading ---- */

static bool number_read(struct json_object *object, const char *path, guint64 *ret)
{
    return field_whole(object, path, 0, G_MAXUINT64, ret);
}

static gboolean groups_read(const struct hunt *hunt, struct json_object *list, const char *name_key, GArray *groups)
{
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(list, "", i)) != NULL; i++) {
        g_autofree char *cause = g_strdup(field_text_or_null(entry, name_key));
        g_autofree char *known = g_strdup(field_text_or_null(entry, "known"));
        g_autofree char *draft = g_strdup(field_text_or_null(entry, "draft"));
        const char *recipe = field_text_or_null(entry, "recipe");
        struct group group = {.cause = cause, .known = known, .draft = draft};
        if (cause == NULL || !number_read(entry, "seeds", &group.seeds) || !number_read(entry, "first", &group.first) ||
            (recipe != NULL && !recipe_read(recipe, &group.recipe)) || (hunt->swarm != NULL && group.recipe.count == 0))
            return FALSE;
        if (field(entry, "future") != NULL && !field_whole(entry, "future", 1, G_MAXUINT, &group.future))
            return FALSE;
        hunt_group_add(groups, &group);
    }
    return TRUE;
}

static gboolean marks_read(const struct hunt *hunt, struct json_object *tree, const char *key, struct guide_mark *ret)
{
    for (guint mark = 0; mark < MARK_COUNT; mark++) {
        struct json_object *entry = field(field(tree, key), mark_rows[mark].name);
        const char *recipe = field_text_or_null(entry, "recipe");
        if ((field(entry, "seeds") != NULL && !field_whole(entry, "seeds", 0, hunt->runs, &ret[mark].seeds)) ||
            (recipe != NULL && !recipe_read(recipe, &ret[mark].recipe)) || ret[mark].recipe.count == RECIPE_SEEDS_MAX)
            return FALSE;
    }
    return TRUE;
}

static gboolean risk_read(struct risk *risk, struct json_object *tree)
{
    for (uint32_t queue = 0; queue < risk->queue_count; queue++) {
        struct json_object *entry = field_item(tree, "at_risk.queues", queue);
        if (!number_read(entry, "struck", &risk->queues[queue].injected) ||
            !number_read(entry, "empty", &risk->queues[queue].empty))
            return FALSE;
    }
    struct json_object *harms = field(tree, "at_risk.runs_with_harm");
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        if (!number_read(harms, harm_kinds[kind].key, &risk->runs_with_harm[kind]))
            return FALSE;
    return number_read(tree, "at_risk.runs", &risk->runs) &&
           number_read(tree, "at_risk.runs_with_forgotten", &risk->runs_with_forgotten) &&
           number_read(tree, "at_risk.runs_with_loss", &risk->runs_with_loss);
}

static gboolean swarm_read(struct hunt *hunt, struct json_object *tree)
{
    return g_ascii_string_to_unsigned(field_text(tree, "fingerprint_of_runs"), 16, 0, G_MAXUINT64, &hunt->fingerprint,
                                      NULL) &&
           field_whole(tree, "checks.seeds", 0, hunt->runs, &hunt->checks.seeds) &&
           field_whole(tree, "checks.states", 0, G_MAXINT64, &hunt->checks.states) &&
           field_whole(tree, "checks.with_a_round", 0, hunt->checks.seeds, &hunt->checks.with_a_round) &&
           field_whole(tree, "checks.skipped", 0, hunt->runs, &hunt->checks.skipped) &&
           field_whole(tree, "branches.seeds", 0, hunt->runs, &hunt->branches.seeds) &&
           field_whole(tree, "branches.futures", 0, G_MAXINT64, &hunt->branches.futures) &&
           field_whole(tree, "branches.events", 0, G_MAXINT64, &hunt->branches.events);
}

static gboolean state_take(struct hunt *hunt, struct json_object *tree)
{
    if (!field_is(tree, "digest", hunt->digest) || !number_read(tree, "seed", &hunt->from) ||
        !field_whole(tree, "runs", 0, G_MAXINT64, &hunt->runs))
        return FALSE;
    if (!injected_read(tree, hunt_faults(hunt), &hunt->injected) || hunt->injected.runs != hunt->runs ||
        !field_whole(tree, "runs_testing_all", 0, hunt->runs, &hunt->testing))
        return FALSE;
    if (hunt->swarm != NULL && !swarm_read(hunt, tree))
        return FALSE;
    hunt->guide.runs = hunt->runs;
    return groups_read(hunt, field(tree, "causes"), "cause", hunt->groups) &&
           groups_read(hunt, field(tree, "known_defects"), "name", hunt->excused) && risk_read(hunt->risk, tree) &&
           marks_read(hunt, tree, "marks", hunt->guide.now) &&
           marks_read(hunt, tree, "marks_before_round", hunt->guide.before);
}

gboolean hunt_read(struct hunt *hunt, int *ret_status)
{
    g_autofree char *path = g_build_filename(hunt->directory, "result.json", NULL);
    if (!g_file_test(path, G_FILE_TEST_EXISTS))
        return TRUE; /* there is nothing to continue */
    g_autoptr(json_object) tree = stored_json_tree(hunt->directory, ret_status);
    if (tree == NULL)
        return FALSE;
    const char *hash = field_text_or_null(tree, "real.sha256");
    if (hash != NULL && hunt_is_real(hunt) && g_strcmp0(hash, real_sha256(hunt_scenario(hunt))) != 0) {
        cli_say(stderr, "crashq: the hunt in %s used another server binary: start a new hunt without --resume\n",
                hunt->directory);
        *ret_status = EXIT_USAGE;
        return FALSE;
    }
    if (stored_json_blocks_resume(hunt->directory, "result.json")) {
        *ret_status = EXIT_USAGE;
        return FALSE;
    }
    guint64 asked = hunt->from;
    bool taken = state_take(hunt, tree);
    if (taken && hunt->request->seeds.seed_given && hunt->from != asked) {
        cli_say(stderr,
                "crashq: the hunt in %s began with seed %" G_GUINT64_FORMAT ": resume it without --seed, or start a "
                "new one with another --out\n",
                hunt->directory, hunt->from);
        *ret_status = EXIT_USAGE;
        return FALSE;
    }
    if (taken)
        return TRUE;
    cli_say(stderr, "crashq: %s is not a hunt of this scenario: start a new one without --resume\n", hunt->directory);
    *ret_status = EXIT_USAGE;
    return FALSE;
}
