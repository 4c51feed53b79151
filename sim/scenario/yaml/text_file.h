/* Reads the text files of users, whole or not at all, and makes their text safe to print. */
#ifndef CRASHQ_SCENARIO_TEXT_FILE_H
#define CRASHQ_SCENARIO_TEXT_FILE_H

#include <glib.h>
#include <stdbool.h>

enum { TEXT_FILE_MAX_MIB = 256, TEXT_FILE_MAX_BYTES = TEXT_FILE_MAX_MIB << 20 };

#define TEXT_FILE_ERROR g_quark_from_static_string("crashq-text-file")
enum text_file_error {
    TEXT_FILE_UNREADABLE, /* the system cannot open or read it */
    TEXT_FILE_REFUSED,    /* too large, or not a text */
};

/* Reads a file, a pipe or standard input ("-") and decodes it with text_decode(). The message of an error does not
 * name the file. `ret_length` can be NULL. The caller frees the text. */
char *text_file_read(const char *path, gsize *ret_length, GError **error);

/* From now on, this process reads only the files that `permits` accepts. It is for scenarios that come from elsewhere
 * than the user's own command line. Call it before any thread starts. */
void text_files_confine(bool (*permits)(const char *path, void *context), void *context);
/* NULL, or the reason why the file is not permitted. The reason does not tell whether the file exists. */
const char *text_file_refusal(const char *path);

/* Converts UTF-16 with a byte order mark to UTF-8, removes the mark and appends a zero. A zero in the text is an error,
 * which rejects binary files. Invalid UTF-8 stays, so that a parser can report its place. The caller frees the text. */
char *text_decode(const char *bytes, gsize length, gsize *ret_length, GError **error);

/* A copy in valid UTF-8 with control characters as \u001B and invalid bytes as \xFF. The control characters in `kept`
 * stay. The caller frees it. */
char *text_escaped(const char *text, const char *kept);
/* One word for a shell: '...', or $'...' if it has control characters. The caller frees it. */
char *text_shell_quoted(const char *text);

#endif
