/* Reads and checks a list of known defects, matches findings against it, and drafts entries for new findings.
 *
 * A finding consists of symptoms, usually one per affected message. It is known only if every symptom matches a
 * pattern, so a known defect cannot hide a new defect in the same read. */
#include "real/brokers/workload/internal.h"

#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define FIELD_NAMES "symptom|servers|message|stream|seen|log"
#define SERVERS "single|cluster"
#define SYMPTOMS                                                                                                       \
    KNOWN_LOST "|" KNOWN_RETURNED "|settled-stays-settled|no-phantom|state-machine|serves|delivered|recovery|"         \
               "replicas-agree|redundancy-returns"

/* The fields from FIELD_MESSAGE on are regular expressions. */
enum field { FIELD_SYMPTOM, FIELD_SERVERS, FIELD_MESSAGE, FIELD_STREAM, FIELD_SEEN, FIELD_LOG, FIELDS };

extern const char steps_known_nats[]; /* the text of known_nats.yaml, without its first line */

static const struct tree_node *item_at(const struct tree_node *collection, guint index)
{
    return collection->items->pdata[index];
}

const char *known_name(const struct tree_node *list, uint32_t index)
{
    return item_at(list, 2 * index)->text;
}

/* A match cannot begin or end inside a word, so "create" does not match "create-retry". */
static GRegex *expression_compile(const char *expression, GError **error)
{
    g_autofree char *bounded = g_strdup_printf("(?<![\\w-])(?:%s)(?![\\w-])", expression);
    return g_regex_new(bounded, G_REGEX_RAW | G_REGEX_MULTILINE, 0, error);
}

static bool expression_matches(const char *expression, const char *text)
{
    g_autoptr(GRegex) regex = expression_compile(expression, NULL);
    return g_regex_match(regex, text, 0, NULL);
}

static bool pattern_matches(const struct tree_node *pattern, const char *const facts[FIELDS])
{
    for (guint i = 0; i < pattern->items->len; i += 2) {
        uint8_t field = 0;
        g_free(value_word(item_at(pattern, i)->text, FIELD_NAMES, &field));
        if (!expression_matches(item_at(pattern, i + 1)->text, facts[field]))
            return false;
    }
    return true;
}

/* ---- reading ---- */

static char *field_problem(enum field field, const struct tree_node *value)
{
    if (value->kind != TREE_TEXT)
        return g_strdup("expected text: put the value in single quotes");
    if (field < FIELD_MESSAGE)
        return value_word(value->text, field == FIELD_SYMPTOM ? SYMPTOMS : SERVERS, &(uint8_t){0});
    g_autoptr(GError) error = NULL;
    g_autoptr(GRegex) regex = g_regex_new(value->text, G_REGEX_RAW, 0, &error);
    g_autoptr(GRegex) bounded = regex != NULL ? expression_compile(value->text, &error) : NULL;
    if (bounded == NULL)
        return text_escaped(error->message, "");
    if (expression_matches(value->text, "") || expression_matches(value->text, "unrelated"))
        return g_strdup("this expression is so broad that it would hide new defects: name an event or some text");
    return NULL;
}

/* Whether the pattern fits a message and a stream that were only written, read and restarted. Each line of a fact is
 * an alternative. */
static bool pattern_is_ordinary(const struct tree_node *pattern)
{
#define WITH_FAULT(start, fault) start " " fault "\n" start " read " fault "\n" start " " fault " read\n"
#define HISTORIES(start)                                                                                               \
    start "\n" start " read\n" WITH_FAULT(start, "stop") WITH_FAULT(start, "kill") WITH_FAULT(start, "power-off")
    const char *const facts[FIELDS] = {tree_get(pattern, "symptom")->text,
                                       "single\ncluster",
                                       HISTORIES("published"),
                                       HISTORIES("create") HISTORIES("create-queue"),
                                       "it lacks that message\nthe stream has it\nat position 1,",
                                       ""};
    return pattern_matches(pattern, facts);
}

static void pattern_check(const struct tree_node *pattern, struct problems *problems)
{
    bool has_expression = false, is_valid = true;
    for (guint i = 0; pattern->kind == TREE_MAP && i < pattern->items->len; i += 2) {
        uint8_t field = 0;
        char *problem = value_word(item_at(pattern, i)->text, FIELD_NAMES, &field);
        if (problem == NULL)
            problem = field_problem(field, item_at(pattern, i + 1));
        is_valid &= problem == NULL;
        if (problem != NULL)
            problem_take(problems, item_at(pattern, i)->at, problem);
        has_expression |= field >= FIELD_MESSAGE;
    }
    if (!has_expression || tree_get(pattern, "symptom") == NULL)
        problem_add(problems, pattern->at,
                    "a pattern needs 'symptom', and one of 'message', 'stream', 'seen' or 'log'");
    else if (is_valid && !problems->stored && pattern_is_ordinary(pattern))
        problem_add(problems, pattern->at,
                    "this pattern matches an ordinary history, such as 'published read kill', so it would hide new "
                    "defects: add an event or a 'log' line that the defect needs");
}

void known_check(const struct tree_node *list, struct problems *problems)
{
    if (list->kind != TREE_MAP || list->items->len > 2 * KNOWN_DEFECTS_MAX) {
        problem_add(problems, list->at, "list up to %d known defects, each as 'NAME: [PATTERN, ...]'",
                    KNOWN_DEFECTS_MAX);
        return;
    }
    for (guint i = 0; i < list->items->len; i += 2) {
        const struct tree_node *name = item_at(list, i), *patterns = item_at(list, i + 1);
        if (!g_regex_match_simple("^[a-z][a-z0-9-]{0,39}\\z", name->text, G_REGEX_RAW, 0))
            problem_add(problems, name->at,
                        "name a defect with up to 40 lowercase letters, digits and hyphens, "
                        "starting with a letter");
        if (patterns->kind != TREE_LIST || patterns->items->len == 0)
            problem_add(problems, name->at,
                        "a defect needs a list of patterns, such as [{symptom: lost, message: ...}]");
        for (guint at = 0; patterns->kind == TREE_LIST && at < patterns->items->len; at++)
            pattern_check(item_at(patterns, at), problems);
    }
}

struct tree_node *known_load(const char *source, struct problems *problems)
{
    g_autoptr(GError) error = NULL;
    gsize length = strlen(steps_known_nats);
    g_autofree char *text =
        g_str_equal(source, KNOWN_SHIPPED) ? g_strdup(steps_known_nats) : text_file_read(source, &length, &error);
    if (error != NULL) {
        problem_add(problems, (struct place){0}, "%s. Pass a file, or the built-in list " KNOWN_SHIPPED,
                    error->message);
        return NULL;
    }
    struct tree_node *list = tree_read(text, length, (struct place){.line = 1, .column = 1}, problems);
    if (list != NULL)
        known_check(list, problems);
    if (problems_any(problems))
        g_clear_pointer(&list, tree_free);
    return list;
}

/* ---- matching ---- */

/* Returns the bit of the first defect that matches, or 0. */
static uint64_t defect_find(const struct tree_node *list, const char *const facts[FIELDS])
{
    for (guint defect = 0; list != NULL && defect < list->items->len / 2; defect++) {
        const struct tree_node *patterns = item_at(list, 2 * defect + 1);
        for (guint i = 0; i < patterns->items->len; i++)
            if (pattern_matches(item_at(patterns, i), facts))
                return UINT64_C(1) << defect;
    }
    return 0;
}

/* The draft matches only these exact facts. Its author decides which of them matter. */
static void draft_write(struct known_label *label, const char *const facts[FIELDS])
{
    struct tree_node *pattern = tree_collection(TREE_MAP, (struct place){0});
    for (enum field field = 0; field < (*facts[FIELD_MESSAGE] != '\0' ? FIELD_SEEN : FIELD_LOG); field++) {
        g_autofree char *key = word_text(FIELD_NAMES, (uint8_t)field), *valid = g_utf8_make_valid(facts[field], -1);
        g_autofree char *escaped = g_regex_escape_string(valid, -1), *exact = g_strconcat("^", escaped, "$", NULL);
        if (*valid != '\0')
            tree_put(pattern, key, tree_text(field < FIELD_MESSAGE ? valid : exact, pattern->at));
    }
    g_autofree char *text = tree_inline(pattern);
    g_snprintf(label->draft, sizeof label->draft, "new-defect: [%s]", text);
    tree_free(pattern);
}

/* Another stream's trouble must not explain this finding, so only lines that name its stream count. */
static char *log_lines(const struct known_evidence *evidence)
{
    if (evidence->log == NULL || evidence->stream == 0)
        return g_strdup(evidence->log != NULL ? evidence->log : "");
    g_autofree char *expression = g_strdup_printf("^.*\\b" JETSTREAM_NAME "\\b.*\n", evidence->stream);
    g_autoptr(GRegex) regex = g_regex_new(expression, G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    GString *lines = g_string_new(NULL);
    for (g_regex_match(regex, evidence->log, 0, &match); g_match_info_matches(match); g_match_info_next(match, NULL)) {
        g_autofree char *line = g_match_info_fetch(match, 0);
        g_string_append(lines, line);
    }
    return g_string_free(lines, FALSE);
}

bool known_excuses(const struct known_defects *known, const struct known_evidence *evidence,
                   struct workload_history *history)
{
    const struct known_symptom whole = {.name = property_name(evidence->finding->property)};
    guint count = evidence->symptoms != NULL ? evidence->symptoms->len : 0;
    g_autofree char *stream = lifecycle_text(history, evidence->stream, NULL), *log = log_lines(evidence);
    g_autofree char *servers = word_text(SERVERS, evidence->nodes > 1);
    struct known_label label = {.finding = *evidence->finding};
    for (guint i = 0; i < MAX(count, 1) && label.draft[0] == '\0'; i++) {
        const struct known_symptom *symptom =
            count > 0 ? &g_array_index(evidence->symptoms, struct known_symptom, i) : &whole;
        const struct message_lifecycle *lifecycle = lifecycle_message(history, evidence->stream, symptom->sequence);
        g_autofree char *message =
            lifecycle != NULL ? lifecycle_text(history, evidence->stream, lifecycle) : g_strdup("");
        const char *const facts[FIELDS] = {symptom->name, servers, message, stream, evidence->finding->seen, log};
        uint64_t defect = defect_find(known->list, facts);
        label.defects = defect != 0 ? label.defects | defect : 0;
        if (defect == 0)
            draft_write(&label, facts);
    }
    bool is_excused = known->is_accepted && label.defects != 0;
    if (is_excused)
        history->excused |= label.defects;
    else
        history->label = label;
    return is_excused;
}
