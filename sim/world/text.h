/* Writes and parses text without stdio. Private to this folder. */
#ifndef CRASHQ_WORLD_TEXT_H
#define CRASHQ_WORLD_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct text_writer {
    char *at, *end; /* `end` is behind the last usable byte */
};
/* Text that does not fit is cut off; the result is always NUL-terminated. */
void text_put(struct text_writer *writer, const char *text);
void text_put_number(struct text_writer *writer, uint64_t number);

struct text_reader {
    const char *at;
};
/* Each function moves behind the text that it accepts. If the text does not match, it returns false and does not
 * move. */
bool text_take_word(struct text_reader *reader,
                    const char *word); /* `word`, followed by a blank (skipped too) or the end */
bool text_take_number(struct text_reader *reader, uint64_t max, uint64_t *ret_number);

#endif
