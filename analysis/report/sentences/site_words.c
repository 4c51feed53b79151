/* See site_words.h. Of several runs, the sentences give the worst. */
#include "analysis/report/sentences/site_words.h"

#include <math.h>

#include "analysis/report/report.h"
#include "analysis/report/sentences/reasons.h"

static const char *up_to(const struct over_runs *over)
{
    return over->least < over->most ? "up to " : "";
}

static const char *site_name(const struct answer *answer, const char *site)
{
    return field_text(field(entry_summary(answer->result), "reasons.sites"), site);
}

static void stop_append(GString *text, const struct answer *answer)
{
    struct over_runs stop = summary_over(answer->result, "outage.overall.stopped");
    g_autofree char *time = entry_amount_words(answer->result, MEASURE_SECONDS, stop.most);
    if (stop.range.censored != 0)
        g_string_append_printf(text, ". The service stopped for at least %s (RTO)", time);
    else if (stop.most > 0)
        g_string_append_printf(text, ". The service stopped for %s%s (RTO)", up_to(&stop), time);
    else
        g_string_append(text, ". The service did not stop");
}

char *takeover_words(const struct answer *answer)
{
    struct over_runs takeover = summary_over(answer->result, "sites.takeover");
    double failovers = summary_over(answer->result, "sites.failovers").sum;
    double promotions = failovers + summary_over(answer->result, "sites.switchovers").sum;
    if (takeover.measured == 0)
        return NULL;
    GString *text = g_string_new(NULL);
    if (takeover.measured < answer->card.runs)
        g_string_printf(text, "in %.0f of %.0f runs, ", takeover.measured, (double)answer->card.runs);
    g_autofree char *time = entry_amount_words(answer->result, MEASURE_SECONDS, over_runs_mean(&takeover));
    g_string_append_printf(text, "zone %s took over at %s%s", site_name(answer, "standby"), time,
                           takeover.most - takeover.least > takeover.most / 100 ? " on average" : "");
    if (failovers == 0)
        g_string_append(text, " in a planned switchover");
    struct over_runs failback = summary_over(answer->result, "sites.failback");
    if (failback.measured == takeover.measured && promotions == 2 * takeover.measured) {
        g_autofree char *later = entry_amount_words(answer->result, MEASURE_SECONDS, over_runs_mean(&failback));
        g_string_append_printf(text, ", and zone %s took the queues back at %s", site_name(answer, "first"), later);
    } else if (promotions > takeover.measured) {
        g_string_append_printf(text, ", the first of %.0f promotions", ceil(promotions / takeover.measured));
    }
    stop_append(text, answer);
    return g_string_free(text, FALSE);
}

char *unmirrored_words(const struct answer *answer)
{
    struct over_runs count = summary_over(answer->result, "messages.unmirrored");
    g_autofree char *rpo =
        entry_amount_words(answer->result, MEASURE_SECONDS, summary_over(answer->result, "rpo").most);
    if (count.measured < answer->card.runs)
        return NULL;
    if (count.most == 0 && summary_over(answer->result, "rpo").most == 0)
        return g_strdup("every confirmed message was mirrored (RPO 0)");
    if (count.most == 0)
        return g_strdup_printf("no message happened to be unmirrored, but the standby lags by %s (RPO)", rpo);
    bool is_harmless = answer->scores[LOST].hits + answer->scores[UNFINISHED].hits == 0 &&
                       summary_over(answer->result, "sites.failovers").most == 1; /* a second one can bring them back */
    return g_strdup_printf("%s%.0f confirmed message%s, from a period of %s, %s not mirrored (RPO)%s", up_to(&count),
                           count.most, plural_ending(count.most), rpo, count.most == 1 ? "was" : "were",
                           is_harmless ? ". None was lost, because workers had already received them" : "");
}

char *repeated_words(const struct answer *answer)
{
    struct over_runs count = summary_over(answer->result, "messages.duplicated");
    g_autofree char *reason = duplicate_reason_words(answer->result);
    if (!(count.most > 0))
        return NULL;
    return g_strdup_printf("%s%.0f message%s processed again%s%s", up_to(&count), count.most,
                           count.most == 1 ? " was" : "s were", reason != NULL ? ", because " : "",
                           reason != NULL ? reason : "");
}
