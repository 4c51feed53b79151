/* Parses the work log (ledger) of the program under test, so that `crashq serve` and `crashq test` can find lost and
 * repeated jobs. Its lines are `want ID`, `refused ID`, `done ID` and `once ID`. The patterns of program.ledger derive
 * such lines from the program's output. Each line goes to a callback (sink), with a number in place of its id. */
#include "real/programs/serve/serve.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "analysis/result/result.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

#define FOLLOW_NS (10 * NS_PER_MS)
#define READ_BYTES 65536
#define READS_PER_TURN 16 /* so that the sockets are still served */
#define LAST_READS 4096
#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

struct work_ledger {
    struct ledger_sink sink;
    struct stage *stage; /* or NULL */
    GRegex *patterns[SIGN_ONCE + 1];
    char *path;
    int descriptor; /* -1: there is no file */
    bool temporary;
    int64_t due_ns;
    GHashTable *numbers; /* digest of an id -> its work */
    uint64_t lines, matches;
    bool has_bad_line, overflows;
    enum { NO_WANT, WANT_IN_WORD, WANT_AT_WORD } first_want; /* where the first match of `want` began */
    size_t length; /* of the line so far; beyond the room, its bytes are dropped */
    char line[WORK_LEDGER_LINE_BYTES_MAX + 1];
};

bool work_ledger_option(const char *name, const char *text, void *member)
{
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++) {
        g_autofree char *head = g_strconcat(served_ledger_words[sign], "=", NULL);
        if (!g_str_has_prefix(text, head) || !g_utf8_validate(text, -1, NULL))
            continue;
        g_autofree char *quoted = scenario_quoted(text + strlen(head));
        g_autofree char *set = g_strconcat("program.ledger.", head, quoted, NULL);
        return option_append(name, set, member);
    }
    cli_say(stderr,
            "crashq: --%s takes want, refused, done or once, '=' and a pattern, as in 'done=got (\\S+)', not '%s'\n",
            name, text);
    return false;
}

bool work_ledger_has_patterns(const struct scenario *scenario)
{
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++)
        if (served_ledger_pattern(scenario, sign) != NULL)
            return true;
    return false;
}

struct work_ledger *work_ledger_for(const struct scenario *scenario, struct ledger_sink sink)
{
    struct work_ledger *ledger = g_new0(struct work_ledger, 1);
    ledger->sink = sink;
    ledger->descriptor = -1;
    ledger->numbers = g_hash_table_new(NULL, NULL);
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++)
        if (served_ledger_pattern(scenario, sign) != NULL)
            ledger->patterns[sign] = g_regex_new(served_ledger_pattern(scenario, sign), G_REGEX_RAW, 0, NULL);
    return ledger;
}

static void stage_takes(void *stage, enum guest_sign sign, uint64_t number, G_GNUC_UNUSED int32_t process)
{
    bool is_bad = sign == SIGN_BAD_LINE;
    stage_sign(stage, sign, 0, is_bad ? 0 : number, (struct frame){.tag = is_bad ? number : 0});
}

struct work_ledger *work_ledger_new(struct stage *stage)
{
    struct ledger_sink sink = {stage_takes, stage, served_of(stage->scenario)->work};
    struct work_ledger *ledger = work_ledger_for(stage->scenario, sink);
    ledger->stage = stage;
    message_ids_keep(stage->ids);
    return ledger;
}

void work_ledger_free(struct work_ledger *ledger)
{
    if (ledger->descriptor >= 0)
        close(ledger->descriptor);
    if (ledger->temporary)
        unlink(ledger->path);
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++)
        g_clear_pointer(&ledger->patterns[sign], g_regex_unref);
    g_hash_table_unref(ledger->numbers);
    g_free(ledger->path);
    g_free(ledger);
}

const char *work_ledger_open(struct work_ledger *ledger, const char *path)
{
    struct stat file;
    if (path != NULL) {
        ledger->path = g_canonicalize_filename(path, NULL);
        ledger->descriptor = open(ledger->path, O_RDONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0666);
    } else {
        ledger->descriptor = g_file_open_tmp(NULL, &ledger->path, NULL);
        ledger->temporary = ledger->descriptor >= 0;
        if (ledger->temporary)
            fcntl(ledger->descriptor, F_SETFD, FD_CLOEXEC);
    }
    if (ledger->descriptor < 0 || fstat(ledger->descriptor, &file) != 0)
        return NULL;
    errno = EINVAL;
    return S_ISREG(file.st_mode) && lseek(ledger->descriptor, 0, SEEK_END) >= 0 ? ledger->path : NULL;
}

/* ---- lines ---- */

static uint32_t number_of(const struct work_ledger *ledger, uint64_t digest)
{
    guint number = GPOINTER_TO_UINT(g_hash_table_lookup(ledger->numbers, GSIZE_TO_POINTER(digest)));
    if (number == 0) {
        number = g_hash_table_size(ledger->numbers) + 1;
        g_hash_table_insert(ledger->numbers, GSIZE_TO_POINTER(digest), GUINT_TO_POINTER(number));
    }
    return number;
}

static void work_add(const struct work_ledger *ledger, enum guest_sign sign, const char *id, int32_t process)
{
    uint32_t number = number_of(ledger, message_id_digest(id, strlen(id)));
    if (number > ledger->sink.names->len && number <= SERVED_WORK_NAMES_MAX)
        g_ptr_array_add(ledger->sink.names, text_escaped(id, ""));
    ledger->sink.add(ledger->sink.context, sign, number, process);
}

/* `line` has no space at its ends. False: it is invalid. */
static bool line_add(const struct work_ledger *ledger, const char *line)
{
    size_t word_bytes = strcspn(line, " \t");
    const char *id = line + word_bytes + strspn(line + word_bytes, " \t");
    if (*id == '\0' || strlen(id) > MESSAGE_ID_BYTES_MAX)
        return false;
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++) {
        const char *word = served_ledger_words[sign];
        if (word_bytes == strlen(word) && g_ascii_strncasecmp(line, word, word_bytes) == 0) {
            work_add(ledger, sign, id, 0);
            return true;
        }
    }
    return false;
}

/* The first group that has matched; a pattern can have alternatives. The caller frees it. NULL: there is none. */
static char *id_find(const GRegex *pattern, const char *line, bool *ret_in_word)
{
    g_autoptr(GMatchInfo) match = NULL;
    if (pattern == NULL || !g_regex_match(pattern, line, 0, &match))
        return NULL;
    int start = 0;
    g_match_info_fetch_pos(match, 0, &start, NULL);
    *ret_in_word =
        start > 1 && g_ascii_isalpha(line[start]) && g_ascii_isalpha(line[start - 1 - (line[start - 1] == '-')]);
    for (int group = 1; group < g_match_info_get_match_count(match); group++) {
        g_autofree char *id = g_strstrip(g_match_info_fetch(match, group));
        if (*id != '\0')
            return g_strndup(id, MESSAGE_ID_BYTES_MAX);
    }
    return NULL;
}

/* A line has one meaning. "not sent 7" also matches "sent (\S+)", so a refusal is tried first. librdkafka's
 * "1 partially-sent requests" matches it too, and would be a job that is never done. */
bool work_ledger_match(struct work_ledger *ledger, int32_t process, const char *line)
{
    static const enum guest_sign order[] = {SIGN_REFUSED, SIGN_ONCE, SIGN_DONE, SIGN_WANT};
    for (size_t i = 0; i < G_N_ELEMENTS(order); i++) {
        bool in_word = false, wants = order[i] == SIGN_WANT;
        g_autofree char *id = id_find(ledger->patterns[order[i]], line, &in_word);
        if (id == NULL || (wants && in_word && ledger->first_want == WANT_AT_WORD))
            continue;
        if (wants && ledger->first_want == NO_WANT)
            ledger->first_want = in_word ? WANT_IN_WORD : WANT_AT_WORD;
        ledger->overflows |= ++ledger->matches > WORK_LEDGER_LINES_MAX;
        if (!ledger->overflows)
            work_add(ledger, order[i], id, process);
        return true;
    }
    return false;
}

/* Only the first invalid line is reported. */
static void line_end(struct work_ledger *ledger)
{
    size_t length = ledger->length;
    ledger->length = 0;
    ledger->overflows |= ++ledger->lines > WORK_LEDGER_LINES_MAX;
    if (ledger->overflows)
        return;
    bool valid = length <= WORK_LEDGER_LINE_BYTES_MAX && memchr(ledger->line, '\0', length) == NULL;
    ledger->line[valid ? length : 0] = '\0';
    char *line = ledger->line + (g_str_has_prefix(ledger->line, BYTE_ORDER_MARK) ? strlen(BYTE_ORDER_MARK) : 0);
    g_strstrip(line);
    if ((valid && (*line == '\0' || *line == '#' || line_add(ledger, line))) || ledger->has_bad_line)
        return;
    ledger->has_bad_line = true;
    ledger->sink.add(ledger->sink.context, SIGN_BAD_LINE, ledger->lines, 0);
}

/* A line ends with LF, CR LF or CR. The LF after a CR would be an empty line, which would falsify their numbers. */
void work_ledger_take(struct work_ledger *ledger, const char *bytes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        bool after_return = ledger->length > 0 && ledger->length <= WORK_LEDGER_LINE_BYTES_MAX &&
                            ledger->line[ledger->length - 1] == '\r';
        if (bytes[i] == '\n' || after_return)
            line_end(ledger);
        if (bytes[i] != '\n' && ledger->length++ < WORK_LEDGER_LINE_BYTES_MAX)
            ledger->line[ledger->length - 1] = bytes[i];
    }
}

/* Returns whether it has reached the end. A file that a program has emptied begins again. */
static bool file_read(struct work_ledger *ledger, int reads)
{
    char bytes[READ_BYTES];
    struct stat file;
    if (ledger->descriptor < 0)
        return true;
    if (fstat(ledger->descriptor, &file) == 0 && file.st_size < lseek(ledger->descriptor, 0, SEEK_CUR))
        lseek(ledger->descriptor, 0, SEEK_SET);
    for (; reads > 0 && !ledger->overflows; reads--) {
        ssize_t count = read(ledger->descriptor, bytes, sizeof bytes);
        if (count <= 0)
            return true;
        work_ledger_take(ledger, bytes, (size_t)count);
    }
    return false;
}

void work_ledger_follow(struct work_ledger *ledger, int64_t now_ns)
{
    if (now_ns >= ledger->due_ns && file_read(ledger, READS_PER_TURN))
        ledger->due_ns = now_ns + FOLLOW_NS;
}

/* ---- the end ---- */

static void carrier_add(void *context, const struct message *message, uint64_t digest)
{
    const struct work_ledger *ledger = context;
    stage_sign(ledger->stage, SIGN_CARRIES, 0, number_of(ledger, digest), (struct frame){.message = *message});
}

void work_ledger_end(struct work_ledger *ledger, bool finished)
{
    ledger->overflows |= !file_read(ledger, LAST_READS);
    if (finished && ledger->length > 0)
        line_end(ledger);
    g_autoptr(GHashTable) known = g_hash_table_new(NULL, NULL);
    GHashTableIter all;
    g_hash_table_iter_init(&all, ledger->numbers);
    for (gpointer digest; g_hash_table_iter_next(&all, &digest, NULL);)
        g_hash_table_add(known, digest);
    if (ledger->stage != NULL && g_hash_table_size(known) > 0 &&
        !message_ids_match(ledger->stage->ids, known, carrier_add, ledger))
        ledger->overflows = true;
    if (ledger->overflows)
        ledger->sink.add(ledger->sink.context, SIGN_OVERFLOW, 0, 0);
}
