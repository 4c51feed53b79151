/* Words the expected and the observed values of a broken property. */
#ifndef CRASHQ_STORY_MISMATCH_TEXT_H
#define CRASHQ_STORY_MISMATCH_TEXT_H

#include "sim/world/shape.h"

struct json;

/* NULL: the mismatch has no kind. Free them with g_free(). */
char *mismatch_expected(const struct world_shape *shape, const struct mismatch *mismatch);
char *mismatch_seen(const struct world_shape *shape, const struct mismatch *mismatch);
/* Writes the members `expected` and `seen`. */
void mismatch_json(struct json *json, const struct world_shape *shape, const struct mismatch *mismatch);

/* The things that these texts name. A story selects its events by them. */
struct concern {
    uint64_t messages[2]; /* message_key(); 0: none */
    uint32_t nodes;       /* a bit for each */
    uint32_t clients[2];  /* actors; 0: none */
    uint64_t terms[2];    /* of elections; 0: none */
    uint64_t index;       /* in the log; 0: none */
};
struct concern mismatch_concern(const struct world_shape *shape, const struct mismatch *mismatch);

#endif
