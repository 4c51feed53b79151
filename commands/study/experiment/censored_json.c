/* Writes the member `cut` of result.json. It says why some values are only bounds (censored), for example because a run
 * ended during an outage, and how to measure them fully. */
#include <string.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/result/json.h"
#include "commands/study/experiment/experiment.h"

/* The first run in which this measure was cut short; NULL: there is none. */
static const struct run_result *run_cut_short(const struct experiment *experiment, const char *path)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        if (run->measures != NULL && measures_get(run->measures, path).range.censored != 0)
            return run;
    }
    return NULL;
}

static char *run_cut_reason(const struct experiment *experiment, const struct run_result *run, const char *path)
{
    g_autofree char *why = cut_reason(experiment->scenario, run->measures, path);
    return reason_of_run(why, run->seed, experiment->results->len);
}

char *experiment_censored_words(const struct experiment *experiment, const char *path)
{
    const struct run_result *run = run_cut_short(experiment, path);
    if (run == NULL)
        return NULL;
    g_autofree char *why = run_cut_reason(experiment, run, path);
    g_autofree char *advice = censored_advice(experiment->scenario, run->measures, path);
    return g_strdup_printf("%s, so %s is only a bound%s", why, path, advice);
}

void censored_json(struct json *json, const struct experiment *experiment)
{
    static const char *const latencies[] = {"latency.confirm.max", "latency.completion.max"};
    for (size_t i = 0; i < HARM_KINDS + G_N_ELEMENTS(latencies); i++) {
        const char *path = i < HARM_KINDS ? harm_kinds[i].path : latencies[i - HARM_KINDS];
        const struct run_result *run = run_cut_short(experiment, path);
        if (run == NULL)
            continue;
        g_autofree char *why = run_cut_reason(experiment, run, path);
        g_autofree char *remedy = censored_remedy(experiment->scenario, run->measures, path);
        g_autofree char *advice = censored_advice(experiment->scenario, run->measures, path);
        json_open(json, "cut", '{');
        json_string(json, "measure", path);
        json_string(json, "why", why);
        json_string(json, "remedy", remedy);
        json_string(json, "advice", *advice != '\0' ? advice + strlen(". ") : NULL);
        json_close(json, '}');
        return;
    }
}
