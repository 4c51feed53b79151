/* The ledger of a program: a file to which it appends the lines `want ID`, `refused ID`, `done ID` and `once ID`. Each
 * line becomes an input of the stage, in which a number stands for the id. */
#include "commands/programs/serve/door.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "analysis/result/door.h"
#include "models/base/units.h"
#include "sim/scenario/text_file.h"

#define FOLLOW_NS (10 * NS_PER_MS)
#define READ_BYTES 65536
#define READS_PER_TURN 16 /* so that the sockets are still served */
#define LAST_READS 4096
#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

struct work_ledger {
    struct stage *stage;
    char *path;
    int descriptor; /* -1: there is no file */
    bool temporary;
    int64_t due_ns;
    GHashTable *numbers; /* digest of an id -> its work */
    uint64_t lines;
    bool has_bad_line, overflows;
    size_t length; /* of the line so far; beyond the room, its bytes are dropped */
    char line[WORK_LEDGER_LINE_BYTES_MAX + 1];
};

struct work_ledger *work_ledger_new(struct stage *stage)
{
    struct work_ledger *ledger = g_new0(struct work_ledger, 1);
    ledger->stage = stage;
    ledger->descriptor = -1;
    ledger->numbers = g_hash_table_new(NULL, NULL);
    message_ids_keep(stage->ids);
    return ledger;
}

void work_ledger_free(struct work_ledger *ledger)
{
    if (ledger->descriptor >= 0)
        close(ledger->descriptor);
    if (ledger->temporary)
        unlink(ledger->path);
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

/* `line` has no space at its ends. False: it is invalid. */
static bool line_add(const struct work_ledger *ledger, const char *line)
{
    static const char *const words[] = {
        [SIGN_WANT] = "want", [SIGN_REFUSED] = "refused", [SIGN_DONE] = "done", [SIGN_ONCE] = "once"};
    GPtrArray *names = served_of(ledger->stage->scenario)->work;
    size_t word_bytes = strcspn(line, " \t");
    const char *id = line + word_bytes + strspn(line + word_bytes, " \t");
    if (*id == '\0' || strlen(id) > MESSAGE_ID_BYTES_MAX)
        return false;
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++) {
        if (word_bytes != strlen(words[sign]) || g_ascii_strncasecmp(line, words[sign], word_bytes) != 0)
            continue;
        uint32_t number = number_of(ledger, message_id_digest(id, strlen(id)));
        if (number > names->len && number <= SERVED_WORK_NAMES_MAX)
            g_ptr_array_add(names, text_escaped(id, ""));
        stage_sign(ledger->stage, sign, 0, number, (struct frame){0});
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
    stage_sign(ledger->stage, SIGN_BAD_LINE, 0, 0, (struct frame){.tag = ledger->lines});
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

void work_ledger_follow(struct work_ledger *ledger)
{
    if (ledger->stage->now_ns >= ledger->due_ns && file_read(ledger, READS_PER_TURN))
        ledger->due_ns = ledger->stage->now_ns + FOLLOW_NS;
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
    if (g_hash_table_size(known) > 0 && !message_ids_match(ledger->stage->ids, known, carrier_add, ledger))
        ledger->overflows = true;
    if (ledger->overflows)
        stage_sign(ledger->stage, SIGN_OVERFLOW, 0, 0, (struct frame){0});
}
