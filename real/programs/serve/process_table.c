/* Keeps the list of the processes of the program under test (the process table), from ptrace events such as fork,
 * output and exit. It follows all of them, and keeps a record of those that get a number: each process that connects to
 * the broker, and each of several commands.
 *
 * Arguments can be passwords, so a name has only the program, its file, and one plain word that tells it from another
 * process. */
#include "real/programs/serve/serve.h"

#include <signal.h>
#include <unistd.h>

#include "models/base/units.h"
#include "sim/scenario/yaml/text_file.h"

#define LINE_BYTES_MAX 8192
#define ERROR_LETTERS_MAX 130
#define FULL_BUFFER_BYTES 4096 /* the smallest usual buffer of an output that is no terminal */
#define SHARED_TURNS 4         /* fewer can be threads that hand a connection over */
#define LAST_WORDS_NS NS_PER_S
#define AT_EXIT_NS (20 * NS_PER_MS)

/* A line that names an error; such a line that only introduces a stack trace; the place that Ruby puts before it. */
#define NAMES_ERROR "error|exception|panic:|fatal|refused|failed|timed? ?out"
#define INTRODUCES "^(Traceback|During handling of|The above exception|Emitted '|Exception ignored)|^\\S+(\\)|:\\d+)$"
#define PLACE "^\\S+:\\d+:in [`'][^']*': "

struct member {
    char **arguments; /* NULL: they are unknown */
    uint32_t number;  /* 0: it has none */
    bool is_command;  /* the main process of its part */
    struct served_process record;
    char *last_words; /* its last line on standard error, apart from stack frames */
    int64_t last_words_ns;
    GHashTable *lines;   /* thread << 1 | stream -> GString: the beginning of a line */
    uint32_t writes;     /* that had lines of the ledger */
    uint32_t last_count; /* ... and their number in the last one */
    int64_t wrote_ns;
    uint32_t socket, turns; /* of its last TRACER_EVENT_WRITER, and their number in a row */
};

struct process_table {
    GArray *records;
    struct work_ledger *ledger;
    GPtrArray *members; /* the living and the numbered ones, the oldest first */
    GPtrArray *dead;    /* those with an error that nothing has started again */
    GHashTable *by_id;
    uint32_t count;
    bool has_several; /* commands */
    GRegex *names_error, *introduces, *place;
};

static void line_free(gpointer line)
{
    g_string_free(line, TRUE);
}

static void member_free(gpointer data)
{
    struct member *member = data;
    g_strfreev(member->arguments);
    served_process_clear(&member->record);
    g_free(member->last_words);
    g_hash_table_unref(member->lines);
    g_free(member);
}

struct process_table *process_table_new(GArray *records)
{
    struct process_table *process_table = g_new(struct process_table, 1);
    *process_table =
        (struct process_table){.records = records,
                               .members = g_ptr_array_new_with_free_func(member_free),
                               .dead = g_ptr_array_new(),
                               .by_id = g_hash_table_new(NULL, NULL),
                               .names_error = g_regex_new(NAMES_ERROR, G_REGEX_CASELESS | G_REGEX_RAW, 0, NULL),
                               .introduces = g_regex_new(INTRODUCES, G_REGEX_RAW, 0, NULL),
                               .place = g_regex_new(PLACE, G_REGEX_RAW, 0, NULL)};
    return process_table;
}

void process_table_free(struct process_table *process_table)
{
    g_ptr_array_unref(process_table->members);
    g_ptr_array_unref(process_table->dead);
    g_hash_table_unref(process_table->by_id);
    g_regex_unref(process_table->names_error);
    g_regex_unref(process_table->introduces);
    g_regex_unref(process_table->place);
    g_free(process_table);
}

void process_table_use_ledger(struct process_table *process_table, struct work_ledger *ledger)
{
    process_table->ledger = ledger;
}

static struct member *member_add(struct process_table *process_table, int32_t id, int64_t now_ns)
{
    struct member *member = g_new(struct member, 1);
    *member = (struct member){.record = {.started_ns = now_ns, .ended_ns = NS_NEVER},
                              .lines = g_hash_table_new_full(NULL, NULL, NULL, line_free)};
    g_ptr_array_add(process_table->members, member);
    g_hash_table_insert(process_table->by_id, GINT_TO_POINTER(id), member);
    return member;
}

static struct member *member_of(struct process_table *process_table, int32_t id, int64_t now_ns)
{
    struct member *member = g_hash_table_lookup(process_table->by_id, GINT_TO_POINTER(id));
    return member != NULL ? member : member_add(process_table, id, now_ns);
}

uint32_t process_table_number(struct process_table *process_table, int32_t id)
{
    if (id == 0)
        return 0;
    struct member *member = member_of(process_table, id, 0);
    if (member->number == 0)
        member->number = ++process_table->count;
    return member->number;
}

uint32_t process_table_part(const struct process_table *process_table, uint32_t number)
{
    for (guint i = process_table->members->len; i-- > 0 && number != 0;)
        if (((const struct member *)process_table->members->pdata[i])->number == number)
            return ((const struct member *)process_table->members->pdata[i])->record.part;
    return 0;
}

void process_table_identify(struct process_table *process_table, int32_t id, const char *client)
{
    struct member *member = member_of(process_table, id, 0);
    if (member->record.client == NULL && client != NULL)
        member->record.client = text_escaped(client, "");
}

/* ---- output ---- */

/* Removes the sequences for a terminal, such as colours. */
static void line_clean(GString *line)
{
    gsize length = 0;
    bool in_escape = false;
    for (gsize i = 0; i < line->len; i++) {
        if (in_escape || line->str[i] == '\033')
            in_escape = !g_ascii_isalpha(line->str[i]);
        else
            line->str[length++] = (char)(line->str[i] == '\0' ? ' ' : line->str[i]);
    }
    g_string_truncate(line, length);
}

static void error_set(const struct process_table *process_table, struct member *member, const char *line,
                      int64_t now_ns)
{
    g_autofree char *bare = g_regex_replace_literal(process_table->place, line, -1, 0, "", 0, NULL);
    g_autofree char *text = text_escaped(g_strchomp(bare), "");
    bool is_long = g_utf8_strlen(text, -1) > ERROR_LETTERS_MAX;
    if (is_long)
        *g_utf8_offset_to_pointer(text, ERROR_LETTERS_MAX) = '\0';
    g_free(member->record.error);
    member->record.error = g_strconcat(text, is_long ? " ..." : "", NULL);
    member->record.error_ns = now_ns;
}

/* Returns whether it is a line of the ledger. The frames of a stack trace are indented. A process that dies
 * flushes the old lines of its standard output after its trace. */
static bool line_end(const struct process_table *process_table, struct member *member, const struct tracer_event *event,
                     GString *line)
{
    line_clean(line);
    bool listed = process_table->ledger != NULL && work_ledger_match(process_table->ledger, event->process, line->str);
    if (line->len > 0 && !g_ascii_isspace(*line->str) && !listed) {
        bool is_stale = event->value != STDERR_FILENO && member->last_words != NULL && member->record.error != NULL &&
                        event->time_ns - member->last_words_ns <= AT_EXIT_NS &&
                        event->time_ns - member->record.error_ns <= AT_EXIT_NS;
        if (!is_stale && g_regex_match(process_table->names_error, line->str, 0, NULL) &&
            !g_regex_match(process_table->introduces, line->str, 0, NULL))
            error_set(process_table, member, line->str, event->time_ns);
        if (event->value == STDERR_FILENO) {
            g_free(member->last_words);
            member->last_words = g_strdup(line->str);
            member->last_words_ns = event->time_ns;
        }
    }
    g_string_truncate(line, 0);
    return listed;
}

/* Python writes the words of one print() one by one, so each thread has its own line. */
static void output_hear(const struct process_table *process_table, struct member *member,
                        const struct tracer_event *event, const char *bytes)
{
    gpointer key = GSIZE_TO_POINTER((gsize)event->thread << 1 | (event->value == STDERR_FILENO));
    GString *line = g_hash_table_lookup(member->lines, key);
    uint32_t listed = 0;
    if (line == NULL)
        g_hash_table_insert(member->lines, key, line = g_string_new(NULL));
    for (const char *at = bytes; at < bytes + event->bytes; at++) {
        if (*at == '\n' || *at == '\r')
            listed += line->len > 0 && line_end(process_table, member, event, line);
        else if (line->len < LINE_BYTES_MAX)
            g_string_append_c(line, *at);
    }
    if (listed > 0) {
        member->record.buffers |= listed > 1 && member->writes == 0 && event->bytes >= FULL_BUFFER_BYTES;
        member->writes++;
        member->last_count = listed;
        member->wrote_ns = event->time_ns;
    }
    if (line->len == 0)
        g_hash_table_remove(member->lines, key);
}

/* ---- the end of a process ---- */

static bool status_is_imposed(uint32_t status)
{
    return status == 128 + SIGKILL || status == 128 + SIGTERM || status == 128 + SIGINT || status == 128 + SIGHUP;
}

/* The last line of a killed process may be cut short, and could then name other work. */
static void member_end(struct process_table *process_table, struct member *member, const struct tracer_event *event)
{
    struct served_process *record = &member->record;
    GHashTableIter lines;
    gpointer key, line;
    g_hash_table_iter_init(&lines, member->lines);
    while (!status_is_imposed(event->value) && g_hash_table_iter_next(&lines, &key, &line)) {
        struct tracer_event last = *event;
        last.value = (GPOINTER_TO_SIZE(key) & 1) != 0 ? STDERR_FILENO : STDOUT_FILENO;
        line_end(process_table, member, &last, line);
    }
    record->ended_ns = event->time_ns;
    record->status = event->value;
    record->dismissed |= status_is_imposed(event->value);
    record->buffers |= member->writes == 1 && member->last_count > 1 && event->time_ns - member->wrote_ns <= AT_EXIT_NS;
    if (member->last_words != NULL && event->time_ns - member->last_words_ns <= LAST_WORDS_NS &&
        (record->error == NULL || event->time_ns - record->error_ns > LAST_WORDS_NS))
        error_set(process_table, member, member->last_words, member->last_words_ns);
    g_hash_table_remove(process_table->by_id, GINT_TO_POINTER(event->process));
    if (member->number == 0 && !member->is_command && !record->buffers)
        g_ptr_array_remove(process_table->members, member);
    else if (record->status != 0 && !record->dismissed && member->arguments != NULL)
        g_ptr_array_add(process_table->dead, member);
}

static void arguments_set(struct member *member, const char *bytes, uint32_t count)
{
    GPtrArray *arguments = g_ptr_array_new();
    for (const char *at = bytes; at < bytes + count; at += strnlen(at, (size_t)(bytes + count - at)) + 1)
        g_ptr_array_add(arguments, g_strndup(at, (gsize)(bytes + count - at)));
    g_ptr_array_add(arguments, NULL);
    g_strfreev(member->arguments);
    member->arguments = (char **)g_ptr_array_free(arguments, FALSE);
}

/* Arguments with digits can count pieces of work, and then differ in each start. */
static bool arguments_continue(char *const *dead, char *const *born)
{
    for (; *dead != NULL && *born != NULL; dead++, born++)
        if (!g_str_equal(*dead, *born) &&
            (strpbrk(*dead, G_CSET_DIGITS) == NULL || strpbrk(*born, G_CSET_DIGITS) == NULL))
            return false;
    return *dead == NULL && *born == NULL;
}

static void restart_note(const struct process_table *process_table, const struct member *born)
{
    for (guint i = 0; i < process_table->dead->len && born->arguments != NULL; i++) {
        struct member *dead = process_table->dead->pdata[i];
        if (dead->record.part != born->record.part || !arguments_continue(dead->arguments, born->arguments))
            continue;
        dead->record.restarted = true;
        g_ptr_array_remove_index(process_table->dead, i);
        return;
    }
}

void process_table_hear(struct process_table *process_table, const struct tracer_event *event, const char *bytes)
{
    if (event->kind > TRACER_EVENT_ENDED)
        return;
    struct member *member = member_of(process_table, event->process, event->time_ns);
    member->record.part = event->part;
    member->is_command = event->is_main;
    process_table->has_several |= event->part > 1;
    if (event->kind == TRACER_EVENT_FORKED) {
        const struct member *parent = g_hash_table_lookup(process_table->by_id, GINT_TO_POINTER(event->value));
        g_strfreev(member->arguments);
        member->arguments = parent != NULL ? g_strdupv(parent->arguments) : NULL;
        restart_note(process_table, member);
    } else if (event->kind == TRACER_EVENT_EXECUTED) {
        arguments_set(member, bytes, event->bytes);
        restart_note(process_table, member);
    } else if (event->kind == TRACER_EVENT_OUTPUT) {
        output_hear(process_table, member, event, bytes);
    } else if (event->kind == TRACER_EVENT_WRITER) {
        member->turns = member->socket == event->value ? member->turns + 1 : 1;
        member->socket = event->value;
        member->record.shares |= member->turns >= SHARED_TURNS;
    } else if (event->kind == TRACER_EVENT_SIGNALLED) {
        member->record.dismissed = true;
    } else {
        member_end(process_table, member, event);
    }
}

/* ---- names ---- */

static bool word_is_plain(const char *word)
{
    enum { LETTERS_MAX = 30 };
    return g_ascii_isalpha(*word) && strlen(word) <= LETTERS_MAX &&
           word[strspn(word, G_CSET_a_2_z G_CSET_A_2_Z "_.-")] == '\0';
}

/* The first argument in which it differs from another process of its program and file. NULL: there is none. */
static const char *difference_find(const GPtrArray *programs, char *const *own)
{
    guint shared = (guint)(command_file(own) - own) + 1;
    for (guint i = 0; i < programs->len; i++) {
        char *const *other = programs->pdata[i];
        guint same = 0;
        while (own[same] != NULL && g_strcmp0(own[same], other[same]) == 0)
            same++;
        if (same >= shared && own[same] != NULL && word_is_plain(own[same]))
            return own[same];
    }
    return NULL;
}

static char *name_new(const GPtrArray *programs, char *const *arguments)
{
    char *const *file = command_file(arguments);
    g_autofree char *program = g_path_get_basename(arguments[0]), *script = g_path_get_basename(*file);
    const char *word = difference_find(programs, arguments);
    g_autoptr(GString) name = g_string_new(program);
    if (file != arguments)
        g_string_append_printf(name, " %s%s", g_str_equal(file[-1], "-m") ? "-m " : "", script);
    if (word != NULL)
        g_string_append_printf(name, " %s", word);
    return text_escaped(name->str, "");
}

static bool member_has_name(const struct member *member)
{
    return member->number != 0 && member->arguments != NULL && *member->arguments != NULL;
}

void process_table_end(struct process_table *process_table)
{
    enum { PROGRAMS_MAX = 64 }; /* with which a name is compared */
    g_autoptr(GPtrArray) programs = g_ptr_array_new();
    for (guint i = 0; i < process_table->members->len; i++) {
        struct member *member = process_table->members->pdata[i];
        if (member->number == 0 && ((member->is_command && process_table->has_several) || member->record.buffers))
            member->number = ++process_table->count;
        if (member_has_name(member) && programs->len < PROGRAMS_MAX)
            g_ptr_array_add(programs, member->arguments);
    }
    g_array_set_size(process_table->records, process_table->count);
    for (guint i = 0; i < process_table->members->len; i++) {
        struct member *member = process_table->members->pdata[i];
        if (member->number == 0)
            continue;
        member->record.name = member_has_name(member) ? name_new(programs, member->arguments) : NULL;
        g_array_index(process_table->records, struct served_process, member->number - 1) = member->record;
        member->record = (struct served_process){0};
    }
}
