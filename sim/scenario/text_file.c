/* Reads a user's text file, and converts UTF-16 and UTF-32 to UTF-8. Also escapes text for a terminal or a shell. */
#include "sim/scenario/text_file.h"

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

/* Without a byte order mark, UTF-16 shows in the zeros next to its first letters. `low`: the index of the first one. */
static bool alternates_with_zeros(const char *bytes, gsize length, gsize low)
{
    bool alternates = length >= 4 && length % 2 == 0;
    for (gsize i = 0; alternates && i < 4; i += 2)
        alternates = (g_ascii_isprint(bytes[i + low]) || g_ascii_isspace(bytes[i + low])) && bytes[i + 1 - low] == 0;
    return alternates;
}

/* NULL: UTF-8 */
static const char *encoding_find(const char *bytes, gsize length)
{
    if (begins_with(bytes, length, "\xff\xfe\0\0", 4))
        return "UTF-32LE";
    if (begins_with(bytes, length, "\0\0\xfe\xff", 4))
        return "UTF-32BE";
    if (begins_with(bytes, length, "\xff\xfe", 2) || alternates_with_zeros(bytes, length, 0))
        return "UTF-16LE";
    if (begins_with(bytes, length, "\xfe\xff", 2) || alternates_with_zeros(bytes, length, 1))
        return "UTF-16BE";
    return NULL;
}

static gunichar code_unit_read(const char *bytes, gsize width, bool big_endian)
{
    gunichar unit = 0;
    for (gsize i = 0; i < width; i++)
        unit = unit << 8 | (guchar)bytes[big_endian ? i : width - 1 - i];
    return unit;
}

/* Converts UTF-16 or UTF-32 to UTF-8, or returns NULL if the text is invalid. g_convert() would load iconv modules,
 * which a statically linked crashq does not have. */
static char *unicode_convert(const char *bytes, gsize length, const char *encoding, gsize *ret_length)
{
    gsize width = g_str_has_prefix(encoding, "UTF-16") ? 2 : 4;
    bool big_endian = g_str_has_suffix(encoding, "BE");
    if (length % width != 0)
        return NULL;
    g_autoptr(GString) text = g_string_new(NULL);
    for (gsize at = 0; at < length; at += width) {
        gunichar character = code_unit_read(bytes + at, width, big_endian);
        gunichar next = width == 2 && at + width < length ? code_unit_read(bytes + at + width, width, big_endian) : 0;
        if ((character & 0xfc00) == 0xd800 && (next & 0xfc00) == 0xdc00) { /* a surrogate pair */
            character = 0x10000 + ((character & 0x3ff) << 10) + (next & 0x3ff);
            at += width;
        }
        if (!g_unichar_validate(character))
            return NULL;
        g_string_append_unichar(text, character);
    }
    *ret_length = text->len;
    return g_string_free(g_steal_pointer(&text), FALSE);
}

/* The problem of a file that only contains its text, or NULL. */
static const char *container_find(const char *bytes, gsize length)
{
    if (begins_with(bytes, length, "\x1f\x8b", 2))
        return "the file is compressed with gzip: unpack it first";
    if (begins_with(bytes, length, "PK\3\4", 4) || begins_with(bytes, length, "\xd0\xcf\x11\xe0", 4))
        return "the file is an archive, a workbook or a document: save its content as plain text or CSV";
    return NULL;
}

char *text_decode(const char *bytes, gsize length, gsize *ret_length, GError **error)
{
    const char *encoding = encoding_find(bytes, length), *container = container_find(bytes, length);
    g_autofree char *converted = NULL;
    if (container) {
        g_set_error_literal(error, TEXT_FILE_ERROR, TEXT_FILE_REFUSED, container);
        return NULL;
    }
    if (encoding) {
        converted = unicode_convert(bytes, length, encoding, &length);
        if (!converted) {
            g_set_error(error, TEXT_FILE_ERROR, TEXT_FILE_REFUSED,
                        "the file begins as %s, but is damaged or incomplete: save it again as UTF-8", encoding);
            return NULL;
        }
        bytes = converted;
    }
    gsize mark = begins_with(bytes, length, "\xef\xbb\xbf", 3) ? 3 : 0;
    if (ret_length)
        *ret_length = length - mark;
    return g_string_free(g_string_new_len(bytes + mark, (gssize)(length - mark)), FALSE);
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
