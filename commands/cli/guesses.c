/* See guesses.h. */
#include "commands/cli/guesses.h"

#include <string.h>

#include "commands/cli/cli.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/load.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"

#define PLAIN G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "/._-+=,:%@" /* a shell needs no quotes for these */
#define LATEST "out/latest"

struct synonym {
    const char *guess, *meant;
};

static const struct synonym command_synonyms[] = {
    {"sweep", "compare"}, {"diff", "compare"}, {"simulate", "run"},      {"sim", "run"},          {"search", "list"},
    {"new", "init"},      {"fuzz", "hunt"},    {"minimize", "shrink"},   {"lint", "validate"},    {"graph", "plot"},
    {"chart", "plot"},    {"verify", "check"}, {"model-check", "check"}, {"reproduce", "replay"}, {NULL, NULL},
};

/* An option can have several rows. The first one that suits the command counts. */
static const struct synonym option_synonyms[] = {
    {"--variant", "--only"},
    {"--variants", "--only"},
    {"--seeds", "--runs"},
    {"--repeat", "--runs"},
    {"--iterations", "--runs"},
    {"--trials", "--runs"},
    {"-n", "--runs"},
    {"--sweep", "--vary"},
    {"--threads", "--jobs"},
    {"-j", "--jobs"},
    {"-v", "--verbose"},
    {"-q", "--quiet"},
    {"--metric", "--measure"},
    {"--metrics", "--measure"},
    {"--type", "--kind"},
    {"--format", "--as"},
    {"--out", "--output"},
    {"--output", "--out"},
    {"-o", "--out"},
    {"--reruns", "--rerun-budget"},
    {NULL, NULL},
};

/* These options ask a simulation for a file that `plot` or `report` writes. `meant` is the command without a file. */
static const struct synonym output_options[] = {
    {"--plot", "plot " LATEST},
    {"--report", "report " LATEST " -o report.html"},
    {"--html", "report " LATEST " -o report.html"},
    {"--csv", "report " LATEST " --as csv"},
    {"--junit", "report " LATEST " --as junit"},
    {NULL, NULL},
};

static const struct synonym measure_synonyms[] = {
    {"latency", "completion.p99"},
    {"p99", "completion.p99"},
    {"loss", "lost"},
    {"duplicates", "duplicated"},
    {"outage", "max-outage"},
    {"throughput", "throughput.consumed"},
    {NULL, NULL},
};

struct corrected_line {
    const struct command *command;
    GString *arguments, *options; /* quoted words, each after a space */
    GString *before, *after;      /* the arguments of a `run` that must come first; later commands, with semicolons */
    GPtrArray *variants;          /* names that stood among the files */
    const char *scenario;         /* the first one among the words; NULL: none */
    guint files;
    bool runs_first; /* the command reads results, but got a scenario */
    bool changed, hopeless;
};

static const char *synonym_find(const struct synonym *rows, const char *guess)
{
    while (rows->guess != NULL && !g_str_equal(rows->guess, guess))
        rows++;
    return rows->meant;
}

const char *guess_command(const char *word)
{
    return synonym_find(command_synonyms, word);
}

bool guess_knows_option(const char *word)
{
    return synonym_find(option_synonyms, word) != NULL || synonym_find(output_options, word) != NULL;
}

static void word_append(GString *text, const char *word)
{
    g_autofree char *quoted = text_shell_quoted(word);
    g_string_append_printf(text, " %s", *word != '\0' && word[strspn(word, PLAIN)] == '\0' ? word : quoted);
}

static bool ends_with_one(const char *file, const char *const *endings)
{
    while (*endings != NULL && !g_str_has_suffix(file, *endings))
        endings++;
    return *endings != NULL;
}

static bool is_scenario(const char *word)
{
    return ends_with_one(word, (const char *[]){".yaml", ".yml", NULL}) && !g_str_has_suffix(word, "repro.yaml");
}

/* The command that writes such a file. NULL: none. */
static const char *writer_of(const char *file)
{
    if (ends_with_one(file, (const char *[]){".svg", ".png", ".pdf", NULL}))
        return "plot";
    return ends_with_one(file, (const char *[]){".html", ".md", ".xml", ".tex", ".csv", ".txt", NULL}) ? "report"
                                                                                                       : NULL;
}

static bool command_is(const struct corrected_line *line, const char *name)
{
    return g_str_equal(line->command->name, name);
}

static bool command_simulates(const struct corrected_line *line)
{
    return command_is(line, "run") || command_is(line, "compare");
}

/* ---- options ---- */

/* The row of which `word` is a value, as "--timeline" is of --kind. */
static const struct option_row *row_with_value(const struct command *command, const char *word)
{
    for (const struct option_row *row = command->rows; row < command->rows + command->row_count; row++)
        for (size_t i = 0; row->word_at != NULL && row->word_at(i) != NULL; i++)
            if (g_str_has_prefix(word, "--") && g_str_equal(word + 2, row->word_at(i)))
                return row;
    return NULL;
}

static const struct option_row *row_meant(const struct command *command, const char *word)
{
    const struct option_row *row = NULL;
    for (const struct synonym *synonym = option_synonyms; synonym->guess != NULL && row == NULL; synonym++)
        if (g_str_equal(synonym->guess, word))
            row = option_row_find(command, synonym->meant);
    g_autofree char *nearest = row == NULL && !guess_knows_option(word) ? option_nearest(command, word) : NULL;
    return nearest != NULL ? option_row_find(command, nearest) : row;
}

/* "1..10" or "1-10" becomes a first seed and a number of runs. */
static bool seed_range_add(struct corrected_line *line, const char *value)
{
    g_auto(GStrv) ends = g_strsplit(value, strstr(value, "..") != NULL ? ".." : "-", 2);
    guint64 first, last;
    if (g_strv_length(ends) != 2 || !g_ascii_string_to_unsigned(ends[0], 10, 0, G_MAXINT64, &first, NULL) ||
        !g_ascii_string_to_unsigned(ends[1], 10, first, first + RUNS_MAX - 1, &last, NULL))
        return false;
    g_string_append_printf(line->options, " --seed %" G_GUINT64_FORMAT " --runs %" G_GUINT64_FORMAT, first,
                           last - first + 1);
    return line->changed = true;
}

/* Whether this value of --set is several values. One value with a comma would have brackets, quotes or spaces. */
static bool lists_values(const char *set)
{
    return strchr(set, ',') != NULL && strpbrk(set, "[{(\"' ") == NULL;
}

/* The ends of "200ms..5s" or "3..9", with 1, 2 and 5 times each power of ten between them. NULL: no such range. */
static char *range_listed(const char *range)
{
    g_auto(GStrv) ends = g_strsplit(range, "..", 2);
    char *unit, *high_unit;
    if (g_strv_length(ends) != 2)
        return NULL;
    int64_t low = g_ascii_strtoll(ends[0], &unit, 10), high = g_ascii_strtoll(ends[1], &high_unit, 10);
    bool in_ns = !g_str_equal(unit, high_unit) || *unit == '.';
    g_autofree char *low_problem = in_ns ? value_duration(ends[0], &low) : NULL;
    g_autofree char *high_problem = in_ns ? value_duration(ends[1], &high) : NULL;
    if (low_problem != NULL || high_problem != NULL || low < 0 || low >= high || high > G_MAXINT64 / 10)
        return NULL;
    GString *list = g_string_new(ends[0]);
    for (int64_t value = 1, step = 0; value < high; value = step++ % 3 == 1 ? value / 2 * 5 : value * 2) {
        g_autofree char *text = in_ns ? duration_text(value) : g_strdup_printf("%" G_GINT64_FORMAT "%s", value, unit);
        if (value > MAX(low, high / 100))
            g_string_append_printf(list, ",%s", text);
    }
    g_string_append_printf(list, ",%s", ends[1]);
    return g_string_free(list, FALSE);
}

/* "KEY=1s..5s" with a list of values instead. NULL: it has no range, or the key takes one, as `backoff` does. */
static char *range_correct(const char *file, const char *set)
{
    const char *equals = strchr(set, '=');
    g_autofree char *list = file != NULL && equals != NULL && !strchr(set, ',') ? range_listed(equals + 1) : NULL;
    if (list == NULL)
        return NULL;
    g_autoptr(GPtrArray) problems = NULL;
    bool unreadable;
    struct scenario *scenario = scenario_load(file, (const char *[]){set, NULL}, &problems, &unreadable);
    if (scenario == NULL)
        return g_strdup_printf("%.*s=%s", (int)(equals - set), set, list);
    scenario_free(scenario);
    return NULL;
}

static char *measures_correct(const char *list)
{
    g_auto(GStrv) names = g_strsplit(list, ",", -1);
    for (char **name = names; *name != NULL; name++) {
        const char *meant = synonym_find(measure_synonyms, *name);
        if (meant != NULL) {
            g_free(*name);
            *name = g_strdup(meant);
        }
    }
    return g_strjoinv(",", names);
}

static void option_add(struct corrected_line *line, const struct option_row *row, const char *value)
{
    const struct command *command = line->command;
    bool counts_seeds = g_str_equal(row->name, "seed") || g_str_equal(row->name, "runs");
    if (value != NULL && counts_seeds && option_row_find(command, "--runs") != NULL && seed_range_add(line, value))
        return;
    bool varies = g_str_equal(row->name, "vary") || (g_str_equal(row->name, "set") && command_is(line, "compare"));
    g_autofree char *listed = value != NULL && varies ? range_correct(line->scenario, value) : NULL;
    line->changed |= listed != NULL;
    value = listed != NULL ? listed : value;
    if (value != NULL && g_str_equal(row->name, "set") && lists_values(value) && option_row_find(command, "--vary")) {
        row = option_row_find(command, "--vary");
        line->changed = true;
    }
    if (row->letter != 0)
        g_string_append_printf(line->options, " -%c", row->letter);
    else
        g_string_append_printf(line->options, " --%s", row->name);
    g_autofree char *page = NULL, *measures = NULL;
    if (value != NULL && g_str_equal(row->name, "measure")) {
        measures = measures_correct(value);
        line->changed |= !g_str_equal(measures, value);
        value = measures;
    }
    if (value != NULL && row->letter == 'o' && command_is(line, "report") && g_str_has_suffix(value, ".pdf")) {
        value = page = g_strdup_printf("%.*s.html", (int)(strlen(value) - strlen(".pdf")), value);
        line->changed = true;
    }
    if (value != NULL)
        word_append(line->options, value);
    line->hopeless |= (row->value != NULL) != (value != NULL);
}

/* An unknown option of a simulation that asks for a plot or a report. `file` is NULL if it names none. */
static void output_add(struct corrected_line *line, const char *word, const char *file)
{
    if (file == NULL) {
        g_string_append_printf(line->after, "; crashq %s", synonym_find(output_options, word));
        return;
    }
    g_string_append_printf(line->after, "; crashq %s " LATEST " -o", writer_of(file));
    word_append(line->after, file);
}

/* The name itself if it is a path. Otherwise the path of the only setting with this key, or NULL. */
static char *setting_path(const char *file, const char *name)
{
    g_autofree char *first = g_strndup(name, strcspn(name, "."));
    const struct key *top = key_find(IN_SCENARIO, first);
    if (top != NULL && (top->inner == IN_SCENARIO) == g_str_equal(first, name))
        return g_strdup(name);
    g_autoptr(GPtrArray) problems = NULL;
    bool unreadable;
    struct scenario *scenario = scenario_load(file, NULL, &problems, &unreadable);
    if (scenario == NULL)
        return NULL;
    g_autoptr(GArray) settings = settings_of(scenario->tree);
    char *path = NULL;
    guint found = 0;
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        bool matches = g_str_equal(one->key->name, spelling_standard(one->key->place, name));
        if (matches && found++ == 0)
            path = g_strdup(one->path);
    }
    scenario_free(scenario);
    if (found > 1)
        g_clear_pointer(&path, g_free);
    return path;
}

/* "--duration 40s" or "network.latency 1ms,2ms" becomes --set or --vary. False: the name is no setting. */
static bool setting_add(struct corrected_line *line, const char *name, const char *value)
{
    const struct option_row *row = option_row_find(line->command, "--set");
    g_autofree char *path =
        row != NULL && value != NULL && line->scenario != NULL ? setting_path(line->scenario, name) : NULL;
    if (path == NULL)
        return false;
    g_autofree char *set = g_strconcat(path, "=", value, NULL);
    option_add(line, row, set);
    return line->changed = true;
}

/* Returns how many words the option has. */
static guint option_correct(struct corrected_line *line, char *const *words)
{
    const char *equals = strchr(words[0], '='), *next = equals != NULL ? equals + 1 : words[1];
    g_autofree char *word = g_strndup(words[0], strcspn(words[0], "="));
    const struct option_row *row = option_row_find(line->command, word);
    guint with_value = equals != NULL || next == NULL ? 1 : 2;
    line->changed |= row == NULL;
    if (line->runs_first && next != NULL &&
        g_strv_contains((const char *[]){"--seed", "--set", "--runs", NULL}, word)) {
        word_append(line->before, word);
        word_append(line->before, next);
        return with_value;
    }
    if (command_is(line, "trace") && (g_str_equal(word, "--lost") || g_str_equal(word, "--losses")))
        return 1; /* a trace shows losses by default */
    bool names_file = next != NULL && writer_of(next) != NULL;
    if (row == NULL && command_simulates(line) &&
        (synonym_find(output_options, word) != NULL || (names_file && guess_knows_option(word)))) {
        output_add(line, word, names_file ? next : NULL);
        return names_file ? with_value : 1;
    }
    if (row == NULL && names_file && command_is(line, writer_of(next))) { /* as in `report --csv FILE` */
        option_add(line, option_row_find(line->command, "--output"), next);
        return with_value;
    }
    if (row == NULL && row_with_value(line->command, word) != NULL) {
        option_add(line, row_with_value(line->command, word), word + 2);
        return 1;
    }
    if (row == NULL && !guess_knows_option(word) && setting_add(line, word + strspn(word, "-"), next))
        return with_value;
    row = row != NULL ? row : row_meant(line->command, word);
    line->hopeless |= row == NULL;
    if (row != NULL)
        option_add(line, row, row->value != NULL || equals != NULL ? next : NULL);
    return row != NULL && row->value != NULL ? with_value : 1;
}

/* ---- the other words ---- */

static bool is_result(const char *word)
{
    g_autofree char *file = g_build_filename(word, "result.json", NULL);
    return g_file_test(file, G_FILE_TEST_EXISTS);
}

/* Returns how many words the argument has. */
static guint argument_correct(struct corrected_line *line, char *const *words)
{
    char *word = words[0];
    g_autofree char *key = g_strndup(word, strcspn(word, "="));
    if (!g_file_test(word, G_FILE_TEST_EXISTS) && strchr(word, '=') && setting_add(line, key, strchr(word, '=') + 1))
        return 1;
    if (!g_file_test(word, G_FILE_TEST_EXISTS) && words[1] != NULL && *words[1] != '-' &&
        setting_add(line, word, words[1]))
        return 2;
    bool is_name = strpbrk(word, "./") == NULL && !g_str_equal(word, "-") && !g_file_test(word, G_FILE_TEST_EXISTS);
    if (is_name && command_simulates(line) && line->files == 1) {
        g_ptr_array_add(line->variants, word);
        line->changed = true;
    } else if (line->runs_first && is_scenario(word) && line->files == 0) {
        word_append(line->before, word);
        word_append(line->arguments, LATEST);
        line->changed = true;
        line->files++;
    } else if (command_simulates(line) && is_result(word)) {
        g_autofree char *stored = g_build_filename(word, "scenario.yaml", NULL);
        word_append(line->arguments, stored);
        line->changed = true;
        line->files++;
    } else {
        line->hopeless |= line->runs_first && is_scenario(word);
        word_append(line->arguments, word);
        line->files++;
    }
    return 1;
}

/* A seed and a scenario are all that a rerun needs, so `replay FILE` means `run`. `export RESULT` means `report`. */
static const struct command *command_meant(char *const *words)
{
    const struct command *command = command_find(words[0]);
    if (command == NULL && command_nearest(words[0]) != NULL)
        command = command_find(command_nearest(words[0]));
    if (command != NULL && g_str_equal(command->name, "export") && words[1] != NULL && is_result(words[1]))
        return command_find("report");
    bool replays = command != NULL && g_str_equal(command->name, "replay");
    for (char *const *word = words; (command == NULL || replays) && *word != NULL; word++)
        if (is_scenario(*word) && (replays || word == words))
            return command_find("run");
    return command;
}

char *guess_corrected(char *const *words)
{
    const struct command *command = command_meant(words);
    if (command == NULL || command->line == NULL)
        return NULL;
    g_autoptr(GString) arguments = g_string_new(NULL), options = g_string_new(NULL), before = g_string_new(NULL),
                       after = g_string_new(NULL);
    g_autoptr(GPtrArray) variants = g_ptr_array_new();
    struct corrected_line line = {
        command, arguments, options, before, after, variants, .changed = !g_str_equal(command->name, words[0])};
    for (char *const *word = words; *word != NULL && !g_str_equal(*word, "--") && line.scenario == NULL; word++)
        line.scenario = is_scenario(*word) ? *word : NULL;
    line.runs_first = line.scenario != NULL && g_str_has_prefix(command->rows[0].value, "RESULT");
    for (words += !is_scenario(words[0]); *words != NULL && !g_str_equal(*words, "--");)
        if (**words == '-' && (*words)[1] != '\0')
            words += option_correct(&line, words);
        else
            words += argument_correct(&line, words);
    if (variants->len > 0) {
        g_ptr_array_add(variants, NULL);
        g_autofree char *names = g_strjoinv(",", (char **)variants->pdata);
        word_append(g_string_append(arguments, " --only"), names);
    }
    for (; *words != NULL; words++)
        word_append(options, *words);
    if (!line.changed || line.hopeless)
        return NULL;
    const char *name = variants->len > 2 ? "compare" : command->name; /* the NULL counts too */
    if (before->len > 0)
        g_string_append(g_string_prepend(before, "crashq run"), "; ");
    return g_strconcat(before->str, "crashq ", name, arguments->str, options->str, after->str, NULL);
}
