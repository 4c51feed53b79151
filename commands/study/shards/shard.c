/* Reads, serialises and compares the descriptions of shards, so that `crashq merge` joins only matching ones. A study
 * is all runs of one command (study.c), and a shard is a directory with the part that one `--shard I/N` has performed:
 *
 *     shard.json      the study, and the number of this shard; the members of struct shard
 *     scenario.yaml   the scenario with every --set and --vary, and copies of its recordings
 *     shard.runs      a journal of seeds (seed_journal.c). It comes last, so a shard without it is unfinished
 *
 * A merge is the study's own command, whose journal knows all runs already. Its files therefore equal those of one
 * process. Every later release reads the first two files. The third one serves only the build that wrote it: a result
 * also has runs that the merge repeats for their details, and it must not mix two simulators. */
#include "commands/study/shards/shards.h"

#include <string.h>

#include "analysis/result/json.h"
#include "commands/cli/cli.h"

void shard_free(struct shard *shard)
{
    if (shard == NULL)
        return;
    g_free(shard->directory);
    g_free(shard->version);
    g_free(shard->build);
    g_free(shard->scenario);
    g_free(shard->digest);
    g_free(shard->command);
    g_free(shard->only);
    g_strfreev(shard->words);
    g_free(shard);
}

char *shard_json(const struct shard *shard)
{
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", shard->version);
    json_string(&json, "build", shard->build);
    json_string(&json, "scenario", shard->scenario);
    json_string(&json, "digest", shard->digest);
    json_string(&json, "command", shard->command);
    json_string(&json, "only", shard->only);
    if (shard->words != NULL) {
        json_open(&json, "words", '[');
        for (char **word = shard->words; *word != NULL; word++)
            json_string(&json, NULL, *word);
        json_close(&json, ']');
    }
    json_unsigned(&json, "seed", shard->seed);
    json_unsigned(&json, "runs", shard->runs);
    json_unsigned(&json, "shard", shard->number);
    json_unsigned(&json, "shards", shard->count);
    json_close(&json, '}');
    g_string_append_c(json.text, '\n');
    return g_string_free(json.text, FALSE);
}

/* A shard comes from another machine, so it must not choose what the merge writes. False: a word is invalid. */
static bool words_take(struct shard *shard, struct json_object *tree)
{
    guint count = field_count(tree, "words");
    shard->words = count > 0 ? g_new0(char *, count + 1) : NULL;
    for (guint i = 0; i < count; i++) {
        const char *word = shard->words[i] = g_strdup(field_text_or_null(field_item(tree, "words", i), ""));
        if (word == NULL || g_regex_match_simple("^-(h|-help|-out|-force|-resume|-shard)", word, 0, 0))
            return false;
    }
    return true;
}

/* Returns the first field that is missing or invalid, or NULL. */
static const char *fields_take(struct shard *shard, struct json_object *tree)
{
    static const char *const commands[] = {"run", "compare", "hunt", "test", "tune", "audit", NULL};
    const struct {
        const char *key;
        char **member;
    } texts[] = {{"crashq", &shard->version},
                 {"build", &shard->build},
                 {"scenario", &shard->scenario},
                 {"digest", &shard->digest},
                 {"command", &shard->command}};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        *texts[i].member = g_strdup(field_text_or_null(tree, texts[i].key));
        if (*texts[i].member == NULL)
            return texts[i].key;
    }
    shard->only = g_strdup(field_text_or_null(tree, "only"));
    if (stored_json_format(tree) == 0)
        return "schema";
    if (!g_strv_contains(commands, shard->command))
        return "command";
    if (!words_take(shard, tree))
        return "words";
    if (shard->digest[strspn(shard->digest, G_CSET_DIGITS "abcdef")] != '\0')
        return "digest";
    if (!field_whole(tree, "runs", 1, RUNS_MAX, &shard->runs))
        return "runs";
    if (!field_whole(tree, "seed", 0, G_MAXUINT64 - (shard->runs - 1), &shard->seed))
        return "seed";
    if (!field_whole(tree, "shards", 1, SHARDS_MAX, &shard->count))
        return "shards";
    return field_whole(tree, "shard", 1, shard->count, &shard->number) ? NULL : "shard";
}

static int shard_parse(struct shard *shard, const char *path, const char *text)
{
    g_autofree char *problem = NULL;
    g_autoptr(json_object) tree = stored_json_parse(text, &problem);
    if (tree == NULL)
        return stored_refuse(path, "%s", problem);
    g_autofree char *too_new = stored_json_too_new(tree);
    if (too_new != NULL) {
        cli_say(stderr, "crashq: %s: %s\n", path, too_new);
        return EXIT_USAGE;
    }
    const char *invalid = fields_take(shard, tree);
    return invalid == NULL ? EXIT_HELD : stored_refuse(path, "the field '%s' is missing or invalid", invalid);
}

struct shard *shard_read(const char *directory, int *ret_status)
{
    g_autofree char *path = g_build_filename(directory, RESULT_SHARD_FILE, NULL);
    if (g_file_test(directory, G_FILE_TEST_EXISTS) && !g_file_test(path, G_FILE_TEST_EXISTS)) {
        cli_say(stderr,
                "crashq: %s is not a shard: it has no " RESULT_SHARD_FILE ". Give the directories that --shard wrote\n",
                directory);
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *text = stored_read(path, ret_status);
    if (text == NULL)
        return NULL;
    struct shard *shard = g_new0(struct shard, 1);
    shard->directory = g_strdup(directory);
    *ret_status = shard_parse(shard, path, text);
    if (*ret_status != EXIT_HELD)
        g_clear_pointer(&shard, shard_free);
    return shard;
}

static char *numbers_difference(const char *name, guint64 own, guint64 usual)
{
    return g_strdup_printf("its %s is %" G_GUINT64_FORMAT ", not %" G_GUINT64_FORMAT, name, own, usual);
}

char *shard_difference(const struct shard *shard, const struct shard *usual)
{
    if (!g_str_equal(shard->command, usual->command))
        return g_strdup_printf("its command is '%s', not '%s'", shard->command, usual->command);
    if (!g_str_equal(shard->scenario, usual->scenario))
        return g_strdup_printf("its scenario is '%s', not '%s'", shard->scenario, usual->scenario);
    if (shard->seed != usual->seed)
        return numbers_difference("--seed", shard->seed, usual->seed);
    if (shard->runs != usual->runs)
        return numbers_difference("--runs", shard->runs, usual->runs);
    if (shard->count != usual->count)
        return numbers_difference("number of shards", shard->count, usual->count);
    if (g_strcmp0(shard->only, usual->only) != 0)
        return g_strdup("its --only differs");
    if (shard->words != usual->words &&
        (shard->words == NULL || usual->words == NULL ||
         !g_strv_equal((const char *const *)shard->words, (const char *const *)usual->words)))
        return g_strdup("its files or options differ");
    if (!g_str_equal(shard->digest, usual->digest))
        return g_strdup("its scenario, a recording, --set or --vary differs");
    return NULL;
}

/* Lists the directory, because NFS may remember that a file was missing. */
gboolean shard_is_finished(const char *directory)
{
    g_autoptr(GDir) files = g_dir_open(directory, 0, NULL);
    for (const char *name; files != NULL && (name = g_dir_read_name(files)) != NULL;)
        if (g_str_equal(name, SHARD_RUNS_FILE))
            return TRUE;
    return FALSE;
}

gboolean shard_is_of_this_build(const struct shard *shard)
{
    g_autofree char *build = build_id();
    return g_str_equal(shard->version, CRASHQ_VERSION) && g_str_equal(shard->build, build);
}

char *shard_numbers_text(const GArray *numbers)
{
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < numbers->len; i++) {
        guint first = g_array_index(numbers, guint, i), last = first;
        for (; i + 1 < numbers->len && g_array_index(numbers, guint, i + 1) == last + 1; i++)
            last++;
        g_string_append_printf(text, "%s%u", text->len > 0 ? "," : "", first);
        if (last > first)
            g_string_append_printf(text, "-%u", last);
    }
    return g_string_free(text, FALSE);
}
