/* Describes where the time of jobs went (job_times.h). */
#include "analysis/result/scorecard/job_times.h"

#include <glib.h>
#include <math.h>

#include "analysis/result/scorecard/scorecard.h"

static const char *const phrases[JOB_STATES] = {
    [JOB_PUBLISHING] = "being published",       [JOB_DELAYED] = "in a delay queue",     [JOB_QUEUED] = "in a queue",
    [JOB_BUFFERED] = "in a consumer's buffer",  [JOB_CLAIMING] = "waiting for a claim", [JOB_WORKING] = "in work",
    [JOB_CALLING] = "waiting for a dependency", [JOB_RETRYING] = "waiting for a retry",
};

struct job_times job_times_read(double (*mean_of)(void *source, const char *path), void *source)
{
    g_auto(GStrv) names = g_strsplit(JOB_STATE_NAMES, "|", -1);
    struct job_times times;
    for (enum job_sample sample = 0; sample < JOB_SAMPLES; sample++)
        for (enum job_state state = 0; state < JOB_STATES; state++) {
            g_autofree char *path =
                g_strconcat(sample == JOBS_TYPICAL ? "jobs.typical." : "jobs.slowest.", names[state], NULL);
            times.spent_s[sample][state] = mean_of(source, path);
        }
    return times;
}

/* The longest state, and the next one if it took at least a quarter as long. */
static char *states_words(const double spent_s[JOB_STATES])
{
    enum job_state first = 0, second = 1;
    for (enum job_state state = 1; state < JOB_STATES; state++) {
        if (spent_s[state] > spent_s[first]) {
            second = first;
            first = state;
        } else if (spent_s[state] > spent_s[second]) {
            second = state;
        }
    }
    g_autofree char *longest = rounded_words(MEASURE_SECONDS, spent_s[first]);
    g_autofree char *next = rounded_words(MEASURE_SECONDS, spent_s[second]);
    if (spent_s[second] > spent_s[first] / 4)
        return g_strdup_printf("%s %s and %s %s", longest, phrases[first], next, phrases[second]);
    return g_strdup_printf("%s %s", longest, phrases[first]);
}

char *job_times_sentence(const struct job_times *times)
{
    if (isnan(times->spent_s[JOBS_TYPICAL][0]) || isnan(times->spent_s[JOBS_SLOWEST][0]))
        return NULL;
    g_autofree char *typical = states_words(times->spent_s[JOBS_TYPICAL]);
    g_autofree char *slowest = states_words(times->spent_s[JOBS_SLOWEST]);
    return g_strdup_printf("Typical jobs spent %s; the slowest 1 %% spent %s.", typical, slowest);
}
