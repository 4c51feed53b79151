/* Reads a user's text file, and converts UTF-16 to UTF-8. Also escapes text for a terminal or a shell. */
#include "sim/scenario/yaml/text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool begins_with(const char *bytes, gsize length, const char *mark, gsize mark_length)
{
    return length >= mark_length && memcmp(bytes, mark, mark_length) == 0;
}

/* NULL: the text is invalid or contains a zero. g_convert() would load iconv modules, which a statically linked crashq
 * does not have. */
static char *utf16_convert(const char *bytes, gsize length, bool big_endian)
{
    g_autofree gunichar2 *units = g_memdup2(bytes, length);
    glong count = (glong)(length / 2), converted = 0;
    for (glong i = 0; i < count; i++)
        units[i] = big_endian ? GUINT16_FROM_BE(units[i]) : GUINT16_FROM_LE(units[i]);
    g_autofree char *text = g_utf16_to_utf8(units + 1, count - 1, &converted, NULL, NULL);
    return 2 * (gsize)(converted + 1) == length ? g_steal_pointer(&text) : NULL;
}

char *text_decode(const char *bytes, gsize length, gsize *ret_length, GError **error)
{
    char *text = NULL;
    bool big_endian = begins_with(bytes, length, "\xfe\xff", 2);
    gsize mark = begins_with(bytes, length, "\xef\xbb\xbf", 3) ? 3 : 0;
    if (big_endian || begins_with(bytes, length, "\xff\xfe", 2))
        text = utf16_convert(bytes, length, big_endian);
    else if (!memchr(bytes, '\0', length))
        text = g_strndup(bytes + mark, length - mark);
    if (!text)
        g_set_error_literal(error, TEXT_FILE_ERROR, TEXT_FILE_REFUSED,
                            "the file is not UTF-8 text, or is damaged: save it as uncompressed text in UTF-8");
    else if (ret_length)
        *ret_length = strlen(text);
    return text;
}

/* Returns 0 or an errno; EFBIG beyond the limit. */
static int bytes_read(int descriptor, GString *bytes)
{
    struct stat about;
    if (fstat(descriptor, &about) == 0 && S_ISREG(about.st_mode) && about.st_size > TEXT_FILE_MAX_BYTES)
        return EFBIG;
    for (;;) {
        char block[1 << 16];
        ssize_t got = read(descriptor, block, sizeof block);
        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0)
            return got < 0 ? errno : 0;
        if (bytes->len + (gsize)got > TEXT_FILE_MAX_BYTES)
            return EFBIG;
        g_string_append_len(bytes, block, got);
    }
}

static struct {
    bool (*permits)(const char *path, void *context); /* NULL: all files are permitted */
    void *context;
} confinement;

void text_files_confine(bool (*permits)(const char *path, void *context), void *context)
{
    confinement.permits = permits;
    confinement.context = context;
}

const char *text_file_refusal(const char *path)
{
    if (confinement.permits == NULL || confinement.permits(path, confinement.context))
        return NULL;
    return "the scenario that was opened does not name this file: add it there, and open the scenario again";
}

char *text_file_read(const char *path, gsize *ret_length, GError **error)
{
    const char *refusal = text_file_refusal(path);
    if (refusal) {
        g_set_error_literal(error, TEXT_FILE_ERROR, TEXT_FILE_REFUSED, refusal);
        return NULL;
    }
    g_autoptr(GString) bytes = g_string_new(NULL);
    int descriptor = g_str_equal(path, "-") ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC);
    int failure = descriptor < 0 ? errno : bytes_read(descriptor, bytes);
    if (descriptor >= 0)
        close(descriptor);
    if (failure == 0)
        return text_decode(bytes->str, bytes->len, ret_length, error);
    if (failure == EFBIG)
        g_set_error(error, TEXT_FILE_ERROR, TEXT_FILE_REFUSED, "the file is too large: crashq reads at most %d MiB",
                    TEXT_FILE_MAX_MIB);
    else
        g_set_error(error, TEXT_FILE_ERROR, TEXT_FILE_UNREADABLE, "cannot be read: %s", g_strerror(failure));
    return NULL;
}

/* Also separators of lines, characters that reverse the text after them, and the two that XML forbids. */
static bool is_control(gunichar c)
{
    return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069) ||
           c == 0xfffe || c == 0xffff;
}

char *text_escaped(const char *text, const char *kept)
{
    GString *escaped = g_string_new(NULL);
    while (*text) {
        gunichar c = g_utf8_get_char_validated(text, -1);
        if (!g_unichar_validate(c)) {
            g_string_append_printf(escaped, "\\x%02X", (guchar)*text++);
            continue;
        }
        if (is_control(c) && !strchr(kept, *text))
            g_string_append_printf(escaped, "\\u%04X", c);
        else
            g_string_append_unichar(escaped, c);
        text = g_utf8_next_char(text);
    }
    return g_string_free(escaped, FALSE);
}

char *text_shell_quoted(const char *text)
{
    g_autofree char *escaped = text_escaped(text, "");
    if (g_str_equal(escaped, text))
        return g_shell_quote(text);
    GString *quoted = g_string_new("$'");
    for (; *text; text++)
        if (g_ascii_isprint(*text) && *text != '\\' && *text != '\'')
            g_string_append_c(quoted, *text);
        else
            g_string_append_printf(quoted, "\\%03o", (guchar)*text);
    return g_string_free(g_string_append_c(quoted, '\''), FALSE);
}
