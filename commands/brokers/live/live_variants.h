/* Several variants of a scenario as one result. Each variant has a directory, as in a comparison. The result.json above
 * them repeats their results in the list `live_variants`, so that it suffices for the table and the figure. */
#ifndef CRASHQ_LIVE_VARIANTS_H
#define CRASHQ_LIVE_VARIANTS_H

#include "commands/study/folder/door.h"

struct live_variants {
    GPtrArray *loaded;           /* struct scenario: the scenario itself, then its variants */
    GPtrArray *chosen;           /* some of them, each with its `source` */
    struct json_object *results; /* a list */
    GArray *files;               /* struct result_file, with owned names and texts */
};

/* Loads the variants that input->only lists, or all. Returns the exit status; an error was printed. Call
 * live_variants_clear() in both cases. */
int live_variants_load(struct live_variants *variants, const struct input_options *input);
void live_variants_clear(struct live_variants *variants);

const char *live_variant_name(const struct scenario *scenario);
/* Adds the JSON text of one variant's result, or of its prediction alone. */
void live_variants_add(struct live_variants *variants, const char *json);
/* Copies files into the directory of a variant. Their `content` must live until live_variants_write(). */
void live_variants_add_files(struct live_variants *variants, const struct scenario *scenario, const GArray *files,
                             const GPtrArray *recordings);
/* Prints the variants side by side, and writes them unless `directory` is NULL. `verdict` is NULL for predictions of
 * stored measurements. False: an error was printed. */
bool live_variants_tell(struct live_variants *variants, const struct request *request, const char *verdict,
                        const char *directory);

#endif
