/* See overload_words.h. */
#include "analysis/report/sentences/overload_words.h"

#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/measure_names.h"

#define SATURATED 0.95
#define NEARLY_SATURATED 0.9

static struct json_object *overloaded_of(struct json_object *entry)
{
    return field(entry_summary(entry), "reasons.overloaded");
}

char *overloaded_words(struct json_object *entry)
{
    struct json_object *reason = overloaded_of(entry);
    if (reason == NULL)
        return NULL;
    double finished = field_number(reason, "finished"), offered = field_number(reason, "offered");
    struct unit_scale period = rate_period(offered);
    struct amount_style style = {.unit = MEASURE_NUMBER, .period_s = period.factor};
    struct amount_style lower = style, upper = style;
    lower.above = upper.below = (finished + offered) / 2; /* so that rounding cannot make them equal */
    g_autofree char *some = amount_text(lower, finished), *all = amount_text(upper, offered);
    g_autofree char *subject =
        field(reason, "queue") != NULL ? g_strconcat("queue ", field_text(reason, "queue"), NULL) : NULL;
    g_autofree char *words = g_strdup_printf("%s is overloaded: it can finish only %s of %s jobs/%s",
                                             subject != NULL ? subject : "the system", some, all, period.name);
    if (field(reason, "late_after") == NULL)
        return g_steal_pointer(&words);
    g_autofree char *deadline = rounded_words(MEASURE_SECONDS, field_number(reason, "deadline"));
    g_autofree char *late_after = rounded_words(MEASURE_SECONDS, field_number(reason, "late_after"));
    return g_strdup_printf("%s, so after about %s of this load, jobs wait for longer than %s", words, late_after,
                           deadline);
}

void overloaded_entries_add(struct report *report, const GPtrArray *entries)
{
    g_autoptr(GPtrArray) overloaded = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (overloaded_of(entries->pdata[i]) != NULL)
            g_ptr_array_add(overloaded, entries->pdata[i]);
    if (overloaded->len == 0)
        return;
    g_autofree char *first = entry_words(entries, overloaded->pdata[0]),
                    *words = overloaded_words(overloaded->pdata[0]);
    g_autofree char *others = g_strdup_printf(" (and %u more)", overloaded->len - 1);
    report_add(report, BLOCK_ANSWER, "With %s%s, %s.", first, overloaded->len > 1 ? others : "", words);
}

struct json_object *entry_worker_groups(struct json_object *entry)
{
    return field(entry, field_count(entry, "breakdown.groups") > 0 ? "breakdown.groups" : "breakdown.workers");
}

char *overloaded_group_words(struct json_object *entry)
{
    struct scorecard card = scorecard_read(entry);
    struct json_object *group, *saturated = NULL;
    guint count = 0;
    for (guint i = 0; (group = field_item(entry_worker_groups(entry), "", i)) != NULL; i++) {
        double busy = fmax(field_number(group, "busy_share.value"), field_number(group, "utilisation.value"));
        saturated = busy >= SATURATED ? group : saturated;
        count += busy >= NEARLY_SATURATED;
    }
    bool faultless = field(entry, "struck.faults") != NULL && field_count(entry, "struck.faults") == 0;
    if (!faultless || count != 1 || field(saturated, "work_share") == NULL ||
        card.scores[SCORE_DELIVERY_OUTAGE].hits < card.runs || !score_ran_late(&card, SCORE_DELIVERY_OUTAGE))
        return NULL;
    return g_strdup_printf("consumer %s was overloaded while other workers had time to spare",
                           field_text(saturated, "name"));
}
