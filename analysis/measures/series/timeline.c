#include "analysis/measures/series/timeline.h"

#include "analysis/measures/recorder_copy.h"
#include "analysis/measures/measures.h"
#include "analysis/measures/thresholds.h"
#include "analysis/statistics/select.h"
#include "analysis/text/csv.h"
#include "analysis/text/digits.h"
#include "models/base/units.h"

enum { ROWS_MAX = 10000, LOAD_ROWS_MIN = 10, ROW_MESSAGES_MIN = 25 };

struct timeline {
    int64_t row_ns, ends_ns; /* of the open window */
    struct timeline_row open;
    uint64_t under_way;
    GArray *spans;     /* struct fault_span; end_ns is NS_NEVER while the fault is active */
    guint *latest;     /* by fault: 1 + its latest span; 0: it has none */
    GArray *confirms, *completions; /* int64_t: the latencies of the open window */
    GArray *rows;
};

static double messages_within(const struct scenario *scenario, int64_t time_ns)
{
    double messages = 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        messages += queue_steady_rate(scenario, queue) * (double)time_ns;
    return messages;
}

/* A row spans measures.window. A long run gets multiples of it, and a short one tenths, if its load fills them. */
int64_t timeline_row_ns(const struct scenario *scenario)
{
    int64_t row_ns = scenario->window_ns;
    while (scenario->duration_ns / row_ns < LOAD_ROWS_MIN && row_ns % 10 == 0 &&
           messages_within(scenario, row_ns / 10) >= ROW_MESSAGES_MIN)
        row_ns /= 10;
    int64_t rows = (scenario->duration_ns + scenario->drain_ns) / row_ns + 1;
    return row_ns * ((rows + ROWS_MAX - 1) / ROWS_MAX);
}

struct timeline *timeline_new(const struct scenario *scenario)
{
    struct timeline *timeline = g_new0(struct timeline, 1);
    timeline->row_ns = timeline->ends_ns = timeline_row_ns(scenario);
    timeline->spans = g_array_new(FALSE, FALSE, sizeof(struct fault_span));
    timeline->latest = g_new0(guint, scenario->fault_count + 1);
    timeline->confirms = g_array_new(FALSE, FALSE, sizeof(int64_t));
    timeline->completions = g_array_new(FALSE, FALSE, sizeof(int64_t));
    timeline->rows = g_array_new(FALSE, FALSE, sizeof(struct timeline_row));
    return timeline;
}

struct timeline *timeline_copy(const struct timeline *timeline, const struct scenario *scenario)
{
    struct timeline *copy = g_memdup2(timeline, sizeof *copy);
    copy->spans = g_array_copy(copy->spans);
    copy->latest = g_memdup2(copy->latest, (scenario->fault_count + 1) * sizeof *copy->latest);
    copy->confirms = g_array_copy(copy->confirms);
    copy->completions = g_array_copy(copy->completions);
    copy->rows = g_array_copy(copy->rows);
    return copy;
}

size_t timeline_bytes(const struct timeline *timeline)
{
    return array_bytes(timeline->spans) + array_bytes(timeline->confirms) + array_bytes(timeline->completions) +
           array_bytes(timeline->rows);
}

void timeline_free(struct timeline *timeline)
{
    if (timeline == NULL)
        return;
    g_array_unref(timeline->spans);
    g_free(timeline->latest);
    g_array_unref(timeline->confirms);
    g_array_unref(timeline->completions);
    g_array_unref(timeline->rows);
    g_free(timeline);
}

/* The lowest value that at least this percentage of the values does not exceed. */
static int64_t latency_percentile(GArray *latencies, guint percent)
{
    if (latencies->len == 0)
        return -1;
    return select_rank(&g_array_index(latencies, int64_t, 0), latencies->len,
                       (latencies->len * (guint64)percent + 99) / 100 - 1);
}

static void timeline_close(struct timeline *timeline)
{
    timeline->open.confirm_p50_ns = latency_percentile(timeline->confirms, 50);
    timeline->open.confirm_p99_ns = latency_percentile(timeline->confirms, 99);
    timeline->open.completion_p50_ns = latency_percentile(timeline->completions, 50);
    timeline->open.completion_p99_ns = latency_percentile(timeline->completions, 99);
    g_array_append_val(timeline->rows, timeline->open);
    g_array_set_size(timeline->confirms, 0);
    g_array_set_size(timeline->completions, 0);
    timeline->open = (struct timeline_row){.waiting = timeline->open.waiting, .faults = timeline->under_way};
    timeline->ends_ns += timeline->row_ns;
}

static void timeline_advance(struct timeline *timeline, int64_t now_ns)
{
    while (now_ns >= timeline->ends_ns)
        timeline_close(timeline);
}

void timeline_offered(struct timeline *timeline, int64_t now_ns)
{
    timeline_advance(timeline, now_ns);
    timeline->open.offered++;
}

void timeline_confirmed(struct timeline *timeline, int64_t now_ns, int64_t latency_ns)
{
    timeline_advance(timeline, now_ns);
    timeline->open.confirmed++;
    g_array_append_val(timeline->confirms, latency_ns);
}

void timeline_consumed(struct timeline *timeline, int64_t now_ns, int64_t latency_ns)
{
    timeline_advance(timeline, now_ns);
    timeline->open.consumed++;
    g_array_append_val(timeline->completions, latency_ns);
}

void timeline_delivered(struct timeline *timeline, int64_t now_ns)
{
    timeline_advance(timeline, now_ns);
    timeline->open.delivered++;
}

void timeline_mark(struct timeline *timeline, int64_t time_ns, enum timeline_mark mark)
{
    timeline_advance(timeline, time_ns);
    guint index = (guint)(MAX(time_ns, 0) / timeline->row_ns);
    struct timeline_row *row =
        index < timeline->rows->len ? &g_array_index(timeline->rows, struct timeline_row, index) : &timeline->open;
    row->first_mark_ns[mark] = row->marks[mark] == 0 ? time_ns : MIN(row->first_mark_ns[mark], time_ns);
    row->marks[mark]++;
}

void timeline_waiting(struct timeline *timeline, int64_t now_ns, uint64_t messages)
{
    timeline_advance(timeline, now_ns);
    timeline->open.waiting = messages;
}

/* The latest span of a fault; NULL: there were too many spans before it. */
static struct fault_span *span_latest(const struct timeline *timeline, uint32_t fault)
{
    guint latest = timeline->latest[fault];
    return latest == 0 ? NULL : &g_array_index(timeline->spans, struct fault_span, latest - 1);
}

void timeline_fault(struct timeline *timeline, int64_t now_ns, uint32_t fault, bool begins)
{
    timeline_advance(timeline, now_ns);
    uint64_t bit = fault < 64 ? UINT64_C(1) << fault : 0;
    timeline->under_way = begins ? timeline->under_way | bit : timeline->under_way & ~bit;
    timeline->open.faults |= timeline->under_way;
    if (!begins) {
        if (span_latest(timeline, fault) != NULL)
            span_latest(timeline, fault)->end_ns = now_ns;
        return;
    }
    timeline->latest[fault] = 0;
    if (timeline->spans->len == SPANS_MAX)
        return;
    struct fault_span span = {.fault = fault, .begin_ns = now_ns, .end_ns = NS_NEVER};
    g_array_append_val(timeline->spans, span);
    timeline->latest[fault] = timeline->spans->len;
}

void timeline_target(struct timeline *timeline, uint32_t fault, struct fault_target target)
{
    struct fault_span *span = span_latest(timeline, fault);
    if (span == NULL)
        return;
    for (uint32_t known = 0; known < MIN(span->target_count, SPAN_TARGETS); known++)
        if (span->targets[known].actor == target.actor && span->targets[known].other == target.other)
            return;
    if (span->target_count < SPAN_TARGETS)
        span->targets[span->target_count] = target;
    span->target_count++;
}

void timeline_holding(struct timeline *timeline, uint32_t fault, uint32_t queue)
{
    if (span_latest(timeline, fault) != NULL)
        span_latest(timeline, fault)->holding |= 1U << queue % 32;
}

void timeline_job_met(struct timeline *timeline)
{
    if (timeline->spans->len > 0)
        g_array_index(timeline->spans, struct fault_span, timeline->spans->len - 1).met_job = 1;
}

void timeline_end(struct timeline *timeline, int64_t now_ns, GArray **ret_rows, GArray **ret_spans)
{
    timeline_advance(timeline, now_ns);
    bool marked = false;
    for (guint mark = 0; mark < TIMELINE_MARKS; mark++)
        marked = marked || timeline->open.marks[mark] > 0;
    if (marked || now_ns > timeline->ends_ns - timeline->row_ns)
        timeline_close(timeline);
    for (guint i = 0; i < timeline->spans->len; i++) {
        struct fault_span *span = &g_array_index(timeline->spans, struct fault_span, i);
        span->end_ns = MIN(span->end_ns, now_ns);
    }
    *ret_rows = g_array_ref(timeline->rows);
    *ret_spans = g_array_ref(timeline->spans);
}

/* ---- as text ---- */

static void csv_number(GString *text, double number)
{
    digits_append(g_string_append_c(text, ','), number);
}

/* Empty for a negative time. */
static void csv_seconds(GString *text, int64_t time_ns)
{
    if (time_ns < 0)
        g_string_append_c(text, ',');
    else
        csv_number(text, (double)time_ns / (double)NS_PER_S);
}

static void csv_mark(GString *text, const struct timeline_row *row, enum timeline_mark mark)
{
    csv_number(text, row->marks[mark]);
    csv_seconds(text, row->marks[mark] > 0 ? row->first_mark_ns[mark] : -1);
}

/* The names of the active faults, separated by spaces. Names can contain spaces: faults.csv has one in a row. */
static void csv_faults(GString *text, const struct scenario *scenario, uint64_t faults)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (uint32_t fault = 0; fault < scenario->fault_count && fault < 64; fault++)
        if ((faults >> fault & 1) != 0)
            g_string_append_printf(names, "%s%s", names->len > 0 ? " " : "", scenario->faults[fault].name);
    g_string_append_c(text, ',');
    csv_append(text, names->str);
}

/* Those that begin in this period, such as "10..10.25 10.5..12". */
static void csv_outages(GString *text, const GArray *outages, int64_t from_ns, int64_t to_ns)
{
    const char *separator = "";
    g_string_append_c(text, ',');
    for (guint i = 0; i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        if (outage->start_ns < from_ns || outage->start_ns >= to_ns)
            continue;
        digits_append(g_string_append(text, separator), (double)outage->start_ns / (double)NS_PER_S);
        digits_append(g_string_append(text, ".."), (double)outage->end_ns / (double)NS_PER_S);
        separator = " ";
    }
}

void timeline_csv(GString *text, const char *variant, const struct scenario *scenario, const GArray *rows,
                  const GArray *const outages[3], const GArray *const stops[3])
{
    int64_t row_ns = timeline_row_ns(scenario);
    double row_s = (double)row_ns / (double)NS_PER_S;
    for (guint i = 0; i < rows->len; i++) {
        const struct timeline_row *row = &g_array_index(rows, struct timeline_row, i);
        int64_t end_ns = i + 1 < rows->len ? (i + 1) * row_ns : INT64_MAX;
        csv_append(text, variant);
        csv_number(text, i * row_s);
        csv_number(text, row->offered / row_s);
        csv_number(text, row->confirmed / row_s);
        csv_number(text, row->consumed / row_s);
        csv_seconds(text, row->confirm_p50_ns);
        csv_seconds(text, row->confirm_p99_ns);
        csv_number(text, (double)row->waiting);
        csv_faults(text, scenario, row->faults);
        csv_number(text, row->delivered / row_s);
        for (enum timeline_mark mark = 0; mark <= MARK_ELECTION; mark++)
            csv_mark(text, row, mark);
        for (guint side = 0; side < 2; side++)
            csv_outages(text, outages[side], i * row_ns, end_ns);
        csv_mark(text, row, MARK_LOST_TOTAL);
        csv_seconds(text, row->completion_p50_ns);
        csv_seconds(text, row->completion_p99_ns);
        for (guint side = 0; side < 2; side++)
            csv_outages(text, stops[side], i * row_ns, end_ns);
        csv_outages(text, outages[2], i * row_ns, end_ns);
        csv_outages(text, stops[2], i * row_ns, end_ns);
        g_string_append_c(text, '\n');
    }
}

void faults_csv(GString *text, const char *variant, const struct scenario *scenario, const GArray *spans)
{
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        csv_append(text, variant);
        g_string_append_c(text, ',');
        csv_append(text, scenario->faults[span->fault].name);
        csv_number(text, (double)span->begin_ns / (double)NS_PER_S);
        csv_number(text, (double)span->end_ns / (double)NS_PER_S);
        g_string_append_c(text, ',');
        g_autoptr(GString) targets = g_string_new(NULL);
        fault_targets_text(targets, scenario, span, " ");
        csv_append(text, targets->str);
        g_string_append_c(text, '\n');
    }
}

const struct fault_span *fault_span_in_warm_up(const struct scenario *scenario, const GArray *spans)
{
    int64_t warm_up_ns = scenario_publish_warm_up_ns(scenario);
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        bool again = false;
        for (guint next = i + 1; next < spans->len && span->begin_ns < warm_up_ns && !again; next++)
            again = g_array_index(spans, struct fault_span, next).fault == span->fault;
        if (span->begin_ns < warm_up_ns && !again)
            return span;
    }
    return NULL;
}
