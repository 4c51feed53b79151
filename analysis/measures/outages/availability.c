/* Windows, outages and their causes. An outage is a maximal sequence of windows that are down. Windows without requests
 * neither end nor prolong it. */
#include "analysis/measures/outages/availability.h"

#include <math.h>

#include "analysis/measures/recorder_copy.h"
#include "models/base/units.h"

/* Requests that were sent up to this long before a fault may fail because of it. */
#define UNDER_WAY_NS (100 * NS_PER_MS)

struct window {
    guint index; /* from time 0 */
    uint32_t attempted, succeeded;
    int64_t failed_ns; /* intended time of the first request that failed; NS_NEVER: none did */
};

struct reason { /* valid until the next reason begins */
    int64_t from_ns;
    struct cause cause;
};

struct availability {
    int64_t window_ns, deadline_ns, end_ns;
    uint32_t threshold_ppm;
    uint64_t inner_attempts, repeated_failures;
    GArray *windows; /* struct window: those with requests, in ascending order */
    GArray *reasons; /* struct reason, the first from time 0 */
};

struct availability *availability_new(int64_t window_ns, uint32_t threshold_ppm, int64_t deadline_ns, int64_t end_ns)
{
    struct availability *availability = g_new0(struct availability, 1);
    availability->window_ns = window_ns;
    availability->threshold_ppm = threshold_ppm;
    availability->deadline_ns = deadline_ns;
    availability->end_ns = end_ns;
    availability->windows = g_array_new(FALSE, FALSE, sizeof(struct window));
    availability->reasons = g_array_new(FALSE, TRUE, sizeof(struct reason));
    g_array_set_size(availability->reasons, 1);
    return availability;
}

struct availability *availability_copy(const struct availability *availability)
{
    struct availability *copy = g_memdup2(availability, sizeof *copy);
    copy->windows = g_array_copy(copy->windows);
    copy->reasons = g_array_copy(copy->reasons);
    return copy;
}

size_t availability_bytes(const struct availability *availability)
{
    return sizeof *availability + array_bytes(availability->windows) + array_bytes(availability->reasons);
}

void availability_free(struct availability *availability)
{
    if (availability == NULL)
        return;
    g_array_unref(availability->windows);
    g_array_unref(availability->reasons);
    g_free(availability);
}

/* The position of the first window with this index or a higher one. */
static guint window_position(const GArray *windows, guint index)
{
    const struct window *all = (const struct window *)(const void *)windows->data;
    if (windows->len == 0 || all[windows->len - 1].index < index)
        return windows->len;
    guint high = windows->len - 1, low = high - MIN(high, all[high].index - index);
    while (all[low].index < index) { /* without gaps, `low` is right at once */
        guint middle = low + (high - low) / 2;
        if (all[middle].index < index)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Not inlined, because nearly all requests are in the latest window. */
static __attribute__((noinline)) struct window *window_find(const struct availability *availability, guint index)
{
    guint at = window_position(availability->windows, index);
    if (at == availability->windows->len || g_array_index(availability->windows, struct window, at).index != index)
        g_array_insert_vals(availability->windows, at, &(struct window){.index = index, .failed_ns = NS_NEVER}, 1);
    return &g_array_index(availability->windows, struct window, at);
}

static inline struct window *availability_window(const struct availability *availability, int64_t intended_ns)
{
    guint index = (guint)(MIN(intended_ns, availability->end_ns - 1) / availability->window_ns);
    guint count = availability->windows->len;
    if (count > 0 && g_array_index(availability->windows, struct window, count - 1).index == index)
        return &g_array_index(availability->windows, struct window, count - 1);
    return window_find(availability, index);
}

void availability_attempt(struct availability *availability, int64_t intended_ns)
{
    availability_window(availability, intended_ns)->attempted++;
}

bool availability_answer(struct availability *availability, int64_t intended_ns, int64_t latency_ns)
{
    if (latency_ns <= availability->deadline_ns)
        availability_window(availability, intended_ns)->succeeded++;
    else
        availability_failure(availability, intended_ns);
    return latency_ns <= availability->deadline_ns;
}

void availability_failure(struct availability *availability, int64_t intended_ns)
{
    struct window *window = availability_window(availability, intended_ns);
    window->failed_ns = MIN(window->failed_ns, intended_ns);
}

void availability_mark_inner(struct availability *availability)
{
    availability->inner_attempts++;
}

void availability_mark_repeated(struct availability *availability)
{
    availability->repeated_failures++;
}

void availability_cause(struct availability *availability, int64_t now_ns, struct cause cause)
{
    const struct reason *last = &g_array_index(availability->reasons, struct reason, availability->reasons->len - 1);
    struct reason reason = {.from_ns = now_ns, .cause = cause};
    if (cause.fault != last->cause.fault || cause.since_ns != last->cause.since_ns)
        g_array_append_val(availability->reasons, reason);
}

static bool window_is_down(const struct availability *queue, const struct window *window)
{
    return (uint64_t)window->succeeded * 1000000 < (uint64_t)window->attempted * queue->threshold_ppm;
}

/* The same window of several queues. */
struct common_window {
    uint64_t attempted, succeeded;
    bool down; /* a queue is below the threshold */
};

struct common {                         /* queues that are judged together */
    const struct availability **queues; /* those with requests */
    size_t count;
    int64_t window_ns, end_ns;
    guint windows;
    struct common_window *sums; /* by index */
};

/* The caller frees them. */
static struct common_window *common_sums(const struct common *common)
{
    struct common_window *sums = g_new0(struct common_window, common->windows);
    for (size_t i = 0; i < common->count; i++) {
        const struct availability *queue = common->queues[i];
        for (guint at = 0; at < queue->windows->len; at++) {
            const struct window *window = &g_array_index(queue->windows, struct window, at);
            sums[window->index].attempted += window->attempted;
            sums[window->index].succeeded += window->succeeded;
            sums[window->index].down |= window_is_down(queue, window);
        }
    }
    return sums;
}

/* The lowest success share in any period of `length_ns`, which slides by one window. */
static double common_worst(const struct common *common, int64_t length_ns)
{
    guint stretch = (guint)(length_ns / common->window_ns);
    if (stretch == 0 || stretch > common->windows || length_ns % common->window_ns != 0)
        return NAN;
    uint64_t attempted = 0, succeeded = 0;
    double worst = NAN;
    for (guint i = 0; i < common->windows; i++) {
        struct common_window last = common->sums[i], before = {0};
        if (i >= stretch)
            before = common->sums[i - stretch];
        attempted += last.attempted - before.attempted;
        succeeded += last.succeeded - before.succeeded;
        bool changed = i + 1 == stretch || last.attempted + last.succeeded + before.attempted + before.succeeded > 0;
        if (i + 1 >= stretch && attempted > 0 && changed) {
            double share = (double)succeeded / (double)attempted;
            worst = isnan(worst) ? share : fmin(worst, share);
        }
    }
    return worst;
}

/* Index of the last reason that began at that time or earlier. */
static guint reason_at(const GArray *reasons, int64_t time_ns)
{
    guint low = 0, high = reasons->len;
    while (high - low > 1) {
        guint middle = low + (high - low) / 2;
        if (g_array_index(reasons, struct reason, middle).from_ns <= time_ns)
            low = middle;
        else
            high = middle;
    }
    return low;
}

/* The cause is a fault that was active around the first failed request; of several, the one that began last. If there
 * was none, the cause is the first fault that began before the deadline of that request. */
static struct cause outage_cause(const struct availability *availability, int64_t failed_ns)
{
    struct cause found = {0};
    for (guint i = reason_at(availability->reasons, failed_ns - UNDER_WAY_NS); i < availability->reasons->len; i++) {
        const struct reason *reason = &g_array_index(availability->reasons, struct reason, i);
        bool late = reason->from_ns > failed_ns + UNDER_WAY_NS;
        if (reason->from_ns > failed_ns + availability->deadline_ns || (late && found.fault != NULL))
            break;
        if (reason->cause.fault != NULL && (found.fault == NULL || reason->cause.since_ns > found.since_ns))
            found = reason->cause;
    }
    return found;
}

void availability_blame(const struct availability *availability, struct outage *outage)
{
    struct cause cause = outage_cause(availability, outage->start_ns);
    outage->cause = cause.fault == NULL ? "none" : cause.fault;
    outage->cause_since_ns = cause.since_ns;
}

static void queue_outages(const struct availability *queue, GArray *outages)
{
    struct outage *open = NULL;
    for (guint i = 0; i < queue->windows->len; i++) {
        struct window window = g_array_index(queue->windows, struct window, i);
        if (window.attempted == 0)
            continue;
        if (!window_is_down(queue, &window)) {
            open = NULL;
            continue;
        }
        if (open == NULL) {
            /* Before the end of the run, a window can be down only by requests that still wait. */
            struct cause cause =
                window.failed_ns == NS_NEVER ? (struct cause){0} : outage_cause(queue, window.failed_ns);
            struct outage outage = {.start_ns = (int64_t)window.index * queue->window_ns,
                                    .cause = cause.fault == NULL ? "none" : cause.fault,
                                    .cause_since_ns = cause.since_ns};
            g_array_append_val(outages, outage);
            open = &g_array_index(outages, struct outage, outages->len - 1);
        }
        open->end_ns = MIN((int64_t)(window.index + 1) * queue->window_ns, queue->end_ns);
    }
}

static gint earlier_then_longer(gconstpointer a, gconstpointer b)
{
    const struct outage *one = a, *other = b;
    if (one->start_ns != other->start_ns)
        return one->start_ns < other->start_ns ? -1 : 1;
    return one->end_ns > other->end_ns ? -1 : one->end_ns < other->end_ns;
}

/* Each outage is that of one queue: no client waits for two outages that follow each other in different queues. An
 * outage within another one is left out, so that a node with many queues counts once. */
static void common_outages(const struct common *common, GArray *outages)
{
    guint kept = 0;
    for (size_t i = 0; i < common->count; i++)
        queue_outages(common->queues[i], outages);
    g_array_sort(outages, earlier_then_longer);
    for (guint i = 0; i < outages->len; i++) {
        struct outage outage = g_array_index(outages, struct outage, i);
        if (kept == 0 || outage.end_ns > g_array_index(outages, struct outage, kept - 1).end_ns)
            g_array_index(outages, struct outage, kept++) = outage;
    }
    g_array_set_size(outages, kept);
}

static void common_up_time(const struct common *common, struct availability_report *report)
{
    guint counted = 0, up = 0;
    int64_t up_ns = 0;
    for (guint i = 0; i < common->windows; i++) {
        struct common_window window = common->sums[i];
        counted += window.attempted > 0;
        if (window.attempted == 0 || window.down)
            continue;
        up++;
        up_ns += MIN(common->window_ns, common->end_ns - (int64_t)i * common->window_ns);
    }
    report->time = counted == 0 ? NAN : (double)up / counted;
    if (report->outages->len > 0)
        report->mttf_s = (double)up_ns / (double)NS_PER_S / report->outages->len;
}

static void report_lengths(struct availability_report *report)
{
    double sum = 0;
    for (guint i = 0; i < report->outages->len; i++) {
        const struct outage *outage = &g_array_index(report->outages, struct outage, i);
        double length = (double)(outage->end_ns - outage->start_ns) / (double)NS_PER_S;
        sum += length;
        report->max_outage_s = fmax(report->max_outage_s, length);
    }
    report->mttr_s = report->outages->len == 0 ? NAN : sum / report->outages->len;
}

/* Healthy stages must not dilute the failures of another stage. */
static void stages_combine(const struct common *common, struct availability_report *report)
{
    uint64_t attempted = report->attempted, failed = report->attempted - report->succeeded;
    for (size_t i = 0; i < common->count; i++) {
        attempted -= common->queues[i]->inner_attempts;
        failed -= MIN(failed, common->queues[i]->repeated_failures);
    }
    report->attempted = attempted;
    report->succeeded = attempted - MIN(attempted, failed);
}

void availability_judge(const struct availability *const *queues, size_t count, struct availability_report *ret_report)
{
    struct availability_report report = {.mttf_s = NAN, .outages = g_array_new(FALSE, FALSE, sizeof(struct outage))};
    g_autofree const struct availability **busy = g_new(const struct availability *, count);
    struct common common = {.queues = busy, .window_ns = queues[0]->window_ns, .end_ns = queues[0]->end_ns};
    for (size_t i = 0; i < count; i++) {
        const GArray *windows = queues[i]->windows;
        if (windows->len == 0)
            continue;
        busy[common.count++] = queues[i];
        common.windows = MAX(common.windows, g_array_index(windows, struct window, windows->len - 1).index + 1);
    }
    g_autofree struct common_window *sums = common.sums = common_sums(&common);
    for (guint i = 0; i < common.windows; i++) {
        report.attempted += sums[i].attempted;
        report.succeeded += sums[i].succeeded;
    }
    if (count > 1)
        stages_combine(&common, &report);
    report.requests = report.attempted == 0 ? NAN : (double)report.succeeded / (double)report.attempted;
    report.nines = report.succeeded == report.attempted ? NAN : -log10(1 - report.requests);
    report.worst_second = common_worst(&common, NS_PER_S);
    report.worst_minute = common_worst(&common, 60 * NS_PER_S);
    report.worst_hour = common_worst(&common, 3600 * NS_PER_S);
    common_outages(&common, report.outages);
    common_up_time(&common, &report);
    report_lengths(&report);
    *ret_report = report;
}
