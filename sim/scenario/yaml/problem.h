/* Problems of a scenario. Loading continues after a problem, so that the user sees all of them at once. A place
 * includes its source, because values can come from --set as well as from the file. */
#ifndef CRASHQ_SCENARIO_PROBLEM_H
#define CRASHQ_SCENARIO_PROBLEM_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* Line and column count characters from 1. They are 0 for defaults, which no file contains. Source 0 is the file, 1 the
 * first --set, and so on. */
struct place {
    uint32_t source, line, column;
};

struct scenario;
struct problems {
    const char *file;
    const char *variant; /* being loaded, or NULL; its problems name it, except those of the scenario itself */
    const struct scenario *point; /* combination of `vary` that is being loaded, or NULL; repeats no problems */
    const GArray *varied;         /* struct place: of its paths and values; their problems do not name it */
    const char *const *sets;      /* arguments of the command line, see load.h */
    bool stored;                  /* the file has a format number, like every scenario in a result */
    bool guesses_units;           /* it asked for the rate files of crashq 0.7.0; see formats_rates.c */
    GArray *items;       /* in the order in which they were found */
    GHashTable *notes;   /* settings that may have no effect */
};

void problems_init(struct problems *problems, const char *file);
void problems_clear(struct problems *problems);
/* Starts again without problems and notes, for the same file. */
void problems_forget(struct problems *problems);
void problem_add(struct problems *problems, struct place at, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* The same, but takes ownership of `message`. */
void problem_take(struct problems *problems, struct place at, char *message);
/* Records whether the setting at `at` has no effect (`idle`) in the scenario or variant that is being loaded. A note is
 * reported if it has no effect in the scenario and in all variants. */
void problem_note(struct problems *problems, struct place at, bool idle, const char *format, ...) G_GNUC_PRINTF(4, 5);
bool problems_any(const struct problems *problems);
/* Removes the problems of a combination, which begin with number `from`, that follow from an invalid value in it. */
void problems_drop_consequences(struct problems *problems, guint from);
/* Whether the list is full, so that long loops can stop. */
bool problems_full(const struct problems *problems);
/* The problems, or the notes, as struct scenario_problem (load.h), sorted by place. The caller frees the array with
 * g_ptr_array_unref. */
GPtrArray *problems_list(struct problems *problems);
GPtrArray *problems_notes(const struct problems *problems);

/* Text from a user, made safe for messages: control characters are escaped, and only 40 characters are kept. The caller
 * frees it. */
char *problem_shown(const char *text);

#endif
