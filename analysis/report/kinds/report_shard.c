/* Builds the short report of a command with --shard, which performs only a part of the runs. The verdict comes later,
 * when `crashq merge` joins all parts. */
#include "analysis/report/result_report.h"

struct report *report_of_shard(const char *scenario, guint number, guint shards, guint64 runs, guint64 whole)
{
    struct report *report = report_new();
    report->title = g_strdup(scenario);
    report_add(report, BLOCK_ANSWER,
               "This is shard %u/%u: %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
               " runs. 'crashq merge' gives the verdict.",
               number, shards, runs, whole);
    return report;
}
