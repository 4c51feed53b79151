/* Reads the `summary` in the result.json of `crashq run` for reports. The other measures in that file are those of one
 * run. The summary covers all runs: it has an entry for each measure that differs between them, their longest outages,
 * and the number of tests of each property (a guarantee of the broker). */
#include "analysis/result/result.h"

#include <math.h>

#include <json-c/json.h>

#include "analysis/measures/measures.h"

double summary_runs(struct json_object *result)
{
    return fmax(1, field_number(result, "summary.runs"));
}

struct over_runs summary_entry(struct json_object *result, struct json_object *entry)
{
    return (struct over_runs){.runs = summary_runs(result),
                              .measured = fmax(0, field_number(entry, "measured")),
                              .hits = fmax(0, field_number(entry, "above_zero")),
                              .sum = field_number(entry, "sum"),
                              .least = field_number(entry, "least"),
                              .most = field_number(entry, "most"),
                              .seed = g_ascii_strtoull(field_text(entry, "most_in_seed"), NULL, 10),
                              .range = field_range(field(entry, "bounds")),
                              .sum_range = field_range(field(entry, "sum_bounds"))};
}

/* A measure without an entry has the value of the stored run in all runs. */
static struct over_runs over_find(struct json_object *result, const char *path, double value)
{
    struct json_object *entry = field(field(result, "summary.measures"), path);
    double runs = summary_runs(result);
    if (entry != NULL)
        return summary_entry(result, entry);
    if (isnan(value))
        return (struct over_runs){.runs = runs};
    guint64 seed = g_ascii_strtoull(field_text(result, "seed"), NULL, 10);
    struct value_range range = field_range(field_member(field(result, "bounded"), path));
    return (struct over_runs){runs,         runs,  value > 0 ? runs : 0,
                              runs * value, value, value,
                              seed,         range, {range.censored, runs * range.at_least, runs * range.at_most}};
}

struct over_runs summary_over(struct json_object *result, const char *path)
{
    return over_find(result, path, field_number(result, path));
}

struct over_runs summary_of_queue(struct json_object *result, const char *queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", queue), *path = g_strconcat(subject, ".", measure, NULL);
    return over_find(result, path, field_number(field(field(result, "queues"), queue), measure));
}

bool outages_are_exact(struct json_object *result)
{
    struct json_object *entry = field_item(result, result_entries_key(result), 0);
    return (field(result, "outage") != NULL && field(result, "outage.windowed") == NULL) ||
           json_object_object_get_ex(field(entry, "measures"), "outage.publish.longest", NULL);
}

const char *outage_path(struct json_object *result, bool delivery)
{
    static const char *const paths[2][2] = {{"availability.publish.max_outage", "availability.delivery.max_outage"},
                                            {"outage.publish.longest", "outage.delivery.longest"}};
    return paths[outages_are_exact(result)][delivery];
}
