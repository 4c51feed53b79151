/* The chapter of a command with --shard. A shard has no verdict, so it is no kind of result. */
#include "analysis/report/chapters.h"

struct chapter *chapter_of_shard(const char *scenario, guint number, guint shards, guint64 runs, guint64 whole)
{
    struct chapter *chapter = chapter_new();
    chapter->title = g_strdup(scenario);
    chapter_add(chapter, BLOCK_ANSWER,
                "This is shard %u/%u: %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
                " runs. 'crashq merge' gives the verdict.",
                number, shards, runs, whole);
    return chapter;
}
