/* Splits the results of runs at a gap that takes up much of their range, and reads such groups from result.json. */
#include "analysis/result/scorecard/run_groups.h"

#include <math.h>
#include <stdlib.h>

#include "analysis/result/result.h"

enum { RUNS_MIN = 6, GROUP_RUNS_MIN = 2 };
#define GAP_RATIO 1.5

static int lower_first(const void *a, const void *b)
{
    double one = *(const double *)a, other = *(const double *)b;
    return (one > other) - (one < other);
}

static struct run_group group_of(const double *values, size_t count)
{
    return (struct run_group){(double)count, statistics_mean(values, count, REPORT_CONFIDENCE).centre};
}

bool run_groups_find(double *values, size_t count, struct run_group ret[2])
{
    if (count < RUNS_MIN)
        return false;
    qsort(values, count, sizeof *values, lower_first);
    double share = fmax(0.4, 0.6 - 0.02 * (double)(count - RUNS_MIN)); /* few runs leave wide gaps by chance */
    double gap = share * (values[count - 1] - values[0]);
    for (size_t i = GROUP_RUNS_MIN; i + GROUP_RUNS_MIN <= count; i++)
        if (values[i] - values[i - 1] > gap && values[i] > GAP_RATIO * values[i - 1]) {
            ret[0] = group_of(values, i);
            ret[1] = group_of(values + i, count - i);
            return true;
        }
    return false;
}

bool run_groups_read(struct json_object *entry, enum score_id row, struct run_group ret[2])
{
    for (guint i = 0; i < 2; i++) {
        struct json_object *group = field_item(field(entry, "run_groups"), score_rows[row].key, i);
        ret[i] = (struct run_group){field_number(group, "runs"), field_number(group, "mean")};
    }
    return ret[0].runs > 0 && ret[1].runs > 0;
}
