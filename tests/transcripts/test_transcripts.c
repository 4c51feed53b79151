/* Protocol tests as lists of actions with their transcripts, after the testdata of etcd-io/raft. Each NAME.txt in this
 * folder is a test. It begins with a scenario that has one queue and one producer. The nodes boot and connect; after
 * that, nothing happens without a command, and no time passes. Commands begin with "> ":
 *
 *   ACTION [x5]      an action of sim/world/actions/action_text.c, such as "timer n2 election"; five times
 *   settle           delivers frames, opens and closes connections and completes fsyncs, until nothing is pending
 *     ... quietly      and writes nothing
 *     ... watching n3  and writes only the frames from and to n3, and all changes of roles
 *     ... until FRAME  and stops after this frame has arrived, such as "n1 -> n3 COPY m4"
 *   hold LINK        settle leaves these alone: "n1 -> n2", "n1" (all its links to other nodes), or "fsync n1"
 *   release [LINK]   ends one hold, or all
 *   reconnect        the actors that wait to open a connection try it now
 *   state            writes the role of each node, and the messages that it has
 *
 * The indented lines below a command are its transcript. The test fails if they differ from the actual ones, or if the
 * oracle finds a broken promise. Usage: test_transcripts [--update] [FILE...]; --update rewrites the transcripts. */
#include <glib/gstdio.h>
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "frame_names.h"
#include "sim/scenario/load.h"
#include "sim/world/world.h"

#define COLUMNS 120
#define SEQUENCES 256
#define GROUPS 4 /* of the pattern of a command */
#define ROUNDS_MAX 1000

static bool updates;

struct script {
    const char *file;
    unsigned line;
    struct scenario *scenario;
    struct world_shape *shape;
    struct world *world;
    GString *text;                        /* the file, with the actual transcripts */
    GPtrArray *arrived;                   /* names of the frames that have arrived on `link`, not written yet */
    char link[2 * SHAPE_NAME_MAX + 8];    /* "n1 -> n2" */
    GHashTable *holds;                    /* the arguments of `hold` */
    uint8_t copies[NODES_MAX][SEQUENCES]; /* of each message in the queue of each node, as observed */
    char role[NODES_MAX][COLUMNS];        /* after the last action */
    bool quiet;                           /* these three are options of the running `settle` */
    const char *watched, *until;
};

/* cmocka does not declare that a failure never returns. */
#define REFUSE(script, format, ...)                                                                                    \
    do {                                                                                                               \
        fail_msg("%s:%u: " format, (script)->file, (script)->line, __VA_ARGS__);                                       \
        abort();                                                                                                       \
    } while (0)

/* ---- the transcript ---- */

/* Whether `name` is `first` with its final number raised by `by`. */
static bool counts_on(const char *first, const char *name, unsigned by)
{
    size_t stem = strlen(first);
    while (stem > 0 && g_ascii_isdigit(first[stem - 1]))
        stem--;
    g_autofree char *next = NAME("%.*s%" PRIu64, (int)stem, first, g_ascii_strtoull(first + stem, NULL, 10) + by);
    return first[stem] != '\0' && strcmp(next, name) == 0;
}

/* Joins the names from `*at` on that are equal ("RECORDED x2") or count up ("COPY m4..9"), and moves behind them. */
static char *run_take(const GPtrArray *names, unsigned *at)
{
    char *const *name = (char *const *)names->pdata + *at;
    unsigned left = names->len - *at, equal = 1, rising = 1;
    while (equal < left && strcmp(name[0], name[equal]) == 0)
        equal++;
    while (rising < left && counts_on(name[0], name[rising], rising))
        rising++;
    *at += MAX(equal, rising);
    if (rising == 1)
        return equal == 1 ? g_strdup(name[0]) : NAME("%s x%u", name[0], equal);
    const char *number = strrchr(name[rising - 1], '\0');
    while (g_ascii_isdigit(number[-1]))
        number--;
    return NAME("%s..%s", name[0], number);
}

static char *runs_join(const GPtrArray *names, size_t column)
{
    GString *text = g_string_new(NULL);
    size_t indent = column;
    for (unsigned at = 0; at < names->len;) {
        g_autofree char *run = run_take(names, &at);
        bool wraps = text->len > 0 && column + strlen(run) + 3 > COLUMNS;
        if (wraps)
            g_string_append_printf(text, ",\n%*s%s", (int)indent, "", run);
        else
            g_string_append_printf(text, "%s%s", word_if(text->len > 0, ", "), run);
        column = (wraps ? indent : column + 2) + strlen(run);
    }
    return g_string_free(text, FALSE);
}

static void arrivals_write(struct script *script)
{
    if (script->arrived->len == 0)
        return;
    g_autofree char *list = runs_join(script->arrived, strlen(script->link) + 6);
    g_string_append_printf(script->text, "    %s  %s\n", script->link, list);
    g_ptr_array_set_size(script->arrived, 0);
}

static const char *actor_name(const struct script *script, uint32_t actor)
{
    return script->shape->actors[actor].name;
}

static char *role_name(const struct script *script, uint32_t node)
{
    static const char *const roles[] = {
        [ROLE_NONE] = "has no role", [ROLE_ALONE] = "serves alone",  [ROLE_SEEKING] = "has no leader",
        [ROLE_BACKUP] = "follows",   [ROLE_CANDIDATE] = "campaigns", [ROLE_ELECT] = "is elected",
        [ROLE_PRIMARY] = "leads",
    };
    if (!world_actor_up(script->world, node))
        return g_strdup("is down");
    struct queue_view view = world_queue(script->world, node, 0);
    bool has_set = view.role == ROLE_PRIMARY && !script->scenario->queues[0].quorum;
    g_autofree char *in_sync = node_names(has_set ? view.in_sync : 0);
    return NAME("%s in term %" PRIu64 "%s%s%s", roles[view.role], view.epoch, word_if(has_set, ", in sync:"), in_sync,
                word_if(view.paused, ", paused"));
}

static void roles_write(struct script *script)
{
    for (uint32_t node = 0; node < script->shape->node_count; node++) {
        g_autofree char *role = role_name(script, node);
        if (strcmp(role, script->role[node]) == 0)
            continue;
        g_strlcpy(script->role[node], role, sizeof script->role[node]);
        arrivals_write(script);
        if (!script->quiet)
            g_string_append_printf(script->text, "    %s %s\n", actor_name(script, node), role);
    }
}

static void state_write(struct script *script)
{
    for (uint32_t node = 0; node < script->shape->node_count; node++) {
        g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
        for (unsigned sequence = 0; sequence < SEQUENCES; sequence++)
            for (unsigned i = 0; i < script->copies[node][sequence]; i++)
                g_ptr_array_add(names, NAME("m%u", sequence));
        g_autofree char *list = runs_join(names, 0);
        struct queue_view view = world_queue(script->world, node, 0);
        g_string_append_printf(script->text, "    %s %s", actor_name(script, node), script->role[node]);
        if (world_actor_up(script->world, node))
            g_string_append_printf(script->text, "; has %s", names->len > 0 ? list : "nothing");
        if (view.role == ROLE_PRIMARY)
            g_string_append_printf(script->text, "; %" PRIu64 " ready, %" PRIu64 " unacknowledged", view.ready,
                                   view.unacknowledged);
        g_string_append_c(script->text, '\n');
    }
}

/* ---- actions ---- */

static void observation_note(struct script *script, const struct observation *seen)
{
    if (!shape_is_node(script->shape, seen->actor))
        return;
    uint8_t *copies = script->copies[seen->actor];
    if (seen->kind == OBSERVE_CRASHED)
        memset(copies, 0, SEQUENCES);
    bool enters = seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_RECOVERED;
    bool leaves = seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DISCARDED ||
                  seen->kind == OBSERVE_EXHAUSTED;
    if (!enters && !leaves)
        return;
    assert_in_range(seen->message.sequence, 1, SEQUENCES - 1);
    assert_true(enters || copies[seen->message.sequence] > 0);
    copies[seen->message.sequence] = (uint8_t)(copies[seen->message.sequence] + (enters ? 1 : -1));
}

/* The actors that an action on a connection comes from and goes to. False: it is an action of one actor. */
static bool action_link(const struct script *script, const struct action *action, uint32_t *ret_from, uint32_t *ret_to)
{
    uint8_t kind = action->kind;
    bool names_end = kind == ACTION_DELIVER || kind == ACTION_NOTICE || kind == ACTION_WRITABLE;
    if (!names_end && kind != ACTION_ACCEPT && kind != ACTION_REFUSE && kind != ACTION_ESTABLISHED)
        return false;
    unsigned end = names_end ? action->end : kind != ACTION_ESTABLISHED;
    *ret_to = shape_actor_at(script->shape, action->connection, end);
    *ret_from = shape_actor_at(script->shape, action->connection, 1 - end);
    return true;
}

/* Notes the frame or the end of a connection that the action brings. True: `until` names it. */
static bool arrival_note(struct script *script, const struct action *action)
{
    uint32_t from, to;
    if (!action_link(script, action, &from, &to) || (action->kind != ACTION_DELIVER && action->kind != ACTION_NOTICE))
        return false;
    const struct frame *frame = world_next_frame(script->world, action->connection, action->end);
    g_autofree char *name =
        frame == NULL ? g_strdup("closed") : frame_name(frame, shape_joins_nodes(script->shape, action->connection));
    if (frame != NULL && name == NULL)
        name = NAME("frame of kind %u", frame->kind);
    g_autofree char *link = NAME("%s -> %s", actor_name(script, from), actor_name(script, to));
    g_autofree char *both = NAME("%s %s", link, name);
    if (!script->quiet && (script->watched == NULL || strcmp(script->watched, actor_name(script, from)) == 0 ||
                           strcmp(script->watched, actor_name(script, to)) == 0)) {
        if (strcmp(link, script->link) != 0)
            arrivals_write(script);
        g_strlcpy(script->link, link, sizeof script->link);
        g_ptr_array_add(script->arrived, g_steal_pointer(&name));
    }
    return g_strcmp0(both, script->until) == 0;
}

/* True: `until` names its frame. */
static bool perform(struct script *script, const struct action *action)
{
    const struct world_effects *effects;
    char name[ACTION_TEXT_MAX];
    action_text(script->shape, action, name);
    if (!world_is_enabled(script->world, action))
        REFUSE(script, "'%s' cannot happen here", name);
    bool awaited = arrival_note(script, action);
    if (!world_apply(script->world, action, 0, NULL, NULL, &effects))
        REFUSE(script, "'%s' reaches a limit of the world", name);
    for (uint32_t i = 0; i < effects->observation_count; i++) {
        struct property_set violated = effects->verdicts[i].violated;
        if (properties_any(violated))
            REFUSE(script, "'%s' breaks %s", name, property_name(properties_first(violated)));
        observation_note(script, &effects->observations[i]);
    }
    roles_write(script);
    return awaited;
}

static GArray *enabled_actions(const struct script *script)
{
    size_t count = world_enabled(script->world, NULL, 0);
    GArray *actions = g_array_set_size(g_array_new(FALSE, FALSE, sizeof(struct action)), (unsigned)count);
    world_enabled(script->world, (struct action *)(void *)actions->data, count);
    return actions;
}

static bool is_held(const struct script *script, const char *first, const char *between, const char *second)
{
    g_autofree char *hold = g_strconcat(first, between, second, NULL);
    return g_hash_table_contains(script->holds, hold);
}

static bool settle_performs(const struct script *script, const struct action *action)
{
    uint32_t from, to;
    if (action->kind == ACTION_SYNCED)
        return !is_held(script, "fsync", " ", actor_name(script, action->actor));
    if (!action_link(script, action, &from, &to))
        return action->kind == ACTION_CONTINUE ||
               (action->kind == ACTION_BOOT && shape_is_node(script->shape, action->actor));
    if (shape_joins_nodes(script->shape, action->connection) &&
        (is_held(script, actor_name(script, from), "", "") || is_held(script, actor_name(script, to), "", "")))
        return false;
    return !is_held(script, actor_name(script, from), " -> ", actor_name(script, to));
}

/* Each round repeats each enabled action as long as it can, so a link delivers all its frames at once. */
static void settle(struct script *script)
{
    for (unsigned round = 0, performed = 1; performed > 0; round++) {
        g_autoptr(GArray) actions = enabled_actions(script);
        if (round == ROUNDS_MAX)
            REFUSE(script, "the nodes are still busy after %u rounds", round);
        performed = 0;
        for (unsigned i = 0; i < actions->len; i++) {
            const struct action *action = &g_array_index(actions, struct action, i);
            for (; settle_performs(script, action) && world_is_enabled(script->world, action); performed++)
                if (perform(script, action))
                    return;
        }
    }
    if (script->until != NULL)
        REFUSE(script, "'%s' does not arrive", script->until);
}

static void reconnect(struct script *script)
{
    g_autoptr(GArray) actions = enabled_actions(script);
    for (unsigned i = 0; i < actions->len; i++) {
        const struct action *action = &g_array_index(actions, struct action, i);
        if (action->kind == ACTION_TIMER &&
            g_str_has_prefix(shape_timer_name(script->shape, action->actor, action->argument),
                             shape_is_node(script->shape, action->actor) ? "connect" : "reconnect"))
            perform(script, action);
    }
}

/* ---- commands ---- */

/* A group of the pattern that takes no part in the match is "". */
static bool command_match(const char *command, const char *pattern, char ret_groups[GROUPS][COLUMNS])
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, 0, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    bool matches = g_regex_match(regex, command, 0, &match);
    for (int i = 0; i < GROUPS; i++) {
        g_autofree char *group = matches ? g_match_info_fetch(match, i + 1) : NULL;
        g_strlcpy(ret_groups[i], group != NULL ? group : "", COLUMNS);
    }
    return matches;
}

static const char *actor_named(const struct script *script, const char *name)
{
    for (uint32_t actor = 0; actor < script->shape->actor_count; actor++)
        if (strcmp(name, actor_name(script, actor)) == 0)
            return name;
    REFUSE(script, "there is no actor '%s'", name);
}

static void command_run(struct script *script, const char *command)
{
    char part[GROUPS][COLUMNS];
    if (command_match(command, "^settle( quietly)?(?: watching (\\S+))?(?: until (.+))?$", part)) {
        script->quiet = *part[0] != '\0';
        script->watched = *part[1] != '\0' ? actor_named(script, part[1]) : NULL;
        script->until = *part[2] != '\0' ? part[2] : NULL;
        settle(script);
    } else if (command_match(command, "^hold (fsync (\\S+)|(\\S+)(?: -> (\\S+))?)$", part)) {
        for (unsigned i = 1; i < GROUPS; i++)
            if (*part[i] != '\0')
                actor_named(script, part[i]);
        g_hash_table_add(script->holds, g_strdup(part[0]));
    } else if (command_match(command, "^release(?: (.+))?$", part)) {
        if (*part[0] == '\0')
            g_hash_table_remove_all(script->holds);
        else if (!g_hash_table_remove(script->holds, part[0]))
            REFUSE(script, "'%s' is not held", part[0]);
    } else if (strcmp(command, "reconnect") == 0) {
        reconnect(script);
    } else if (strcmp(command, "state") == 0) {
        state_write(script);
    } else {
        struct action action;
        size_t at;
        command_match(command, "^(.*?)(?: x([1-9][0-9]*))?$", part);
        if (!action_parse(script->shape, part[0], &action, &at))
            REFUSE(script, "'%s' is neither a command nor an action, from '%s' on", command, part[0] + at);
        for (uint64_t times = MAX(g_ascii_strtoull(part[1], NULL, 10), 1); times > 0; times--)
            perform(script, &action);
    }
    arrivals_write(script);
    script->quiet = false;
    script->watched = script->until = NULL;
}

/* ---- files ---- */

/* The text so far is the scenario. */
static void world_begin(struct script *script)
{
    g_autoptr(GPtrArray) problems = NULL;
    script->scenario = scenario_load_bytes(script->file, script->text->str, script->text->len, NULL, &problems);
    if (script->scenario == NULL)
        REFUSE(script, "the scenario above has a problem: %s",
               ((struct scenario_problem *)problems->pdata[0])->message);
    assert_int_equal(script->scenario->queue_count, 1);
    assert_true(script->scenario->producer_count == 1 && script->scenario->producers[0].count == 1);
    script->shape = shape_new(script->scenario, SHAPE_RUN);
    script->world = world_new(script->shape);
    command_run(script, "settle quietly");
}

static void difference_print(const struct script *script)
{
    g_autofree char *actual = NULL, *difference = NULL;
    g_close(g_file_open_tmp(NULL, &actual, NULL), NULL);
    assert_true(g_file_set_contents(actual, script->text->str, -1, NULL));
    const char *diff[] = {"diff", "-u", "--label", script->file, "--label", "actual", script->file, actual, NULL};
    assert_true(
        g_spawn_sync(NULL, (char **)diff, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, &difference, NULL, NULL, NULL));
    g_remove(actual);
    g_printerr("%s", difference);
}

static void the_transcript_is_as_written(void **state)
{
    struct script *script = *state;
    g_autofree char *written = NULL;
    if (!g_file_get_contents(script->file, &written, NULL, NULL))
        fail_msg("%s cannot be read", script->file);
    g_auto(GStrv) lines = g_strsplit(written, "\n", -1);
    for (char **line = lines; *line != NULL && (line[1] != NULL || **line != '\0'); line++) {
        bool commands = g_str_has_prefix(*line, "> ");
        script->line++;
        if (commands && script->world == NULL)
            world_begin(script);
        if (script->world != NULL && **line == ' ')
            continue;
        if (script->world != NULL && !commands && **line != '#' && **line != '\0')
            REFUSE(script, "'%s' is no command, comment or transcript", *line);
        g_string_append_printf(script->text, "%s\n", *line);
        if (commands)
            command_run(script, *line + 2);
    }
    if (script->world == NULL)
        fail_msg("%s has no command", script->file);
    if (strcmp(written, script->text->str) == 0)
        return;
    difference_print(script);
    if (!updates)
        fail_msg("%s differs. If the new behaviour is right, run `make transcripts`", script->file);
    assert_true(g_file_set_contents(script->file, script->text->str, -1, NULL));
}

/* The state of a test begins as the name of its file. */
static int script_new(void **state)
{
    struct script *script = g_new0(struct script, 1);
    script->file = *state;
    script->text = g_string_new(NULL);
    script->arrived = g_ptr_array_new_with_free_func(g_free);
    script->holds = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    *state = script;
    return 0;
}

static int script_free(void **state)
{
    struct script *script = *state;
    if (script->world != NULL) {
        world_free(script->world);
        shape_free(script->shape);
        scenario_free(script->scenario);
    }
    g_string_free(script->text, TRUE);
    g_ptr_array_unref(script->arrived);
    g_hash_table_unref(script->holds);
    g_free(script);
    return 0;
}

int main(int argc, char **argv)
{
    glob_t all;
    updates = argc > 1 && strcmp(argv[1], "--update") == 0;
    if (glob("tests/transcripts/*.txt", 0, NULL, &all) != 0) {
        g_printerr("test_transcripts: run it in the top folder of the project\n");
        return 1;
    }
    char **files = argc > 1 + updates ? argv + 1 + updates : all.gl_pathv;
    unsigned count = g_strv_length(files);
    g_autofree struct CMUnitTest *tests = g_new(struct CMUnitTest, count);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (unsigned i = 0; i < count; i++) {
        g_ptr_array_add(names, g_strdelimit(g_path_get_basename(files[i]), ".", '\0'));
        tests[i] =
            (struct CMUnitTest){names->pdata[i], the_transcript_is_as_written, script_new, script_free, files[i]};
    }
    int failed = _cmocka_run_group_tests("transcripts", tests, count, NULL, NULL);
    globfree(&all);
    return failed;
}
