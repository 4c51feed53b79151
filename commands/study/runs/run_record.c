/* Serialises the result of one run as a record, for --resume and for shards. A record is a list of hexadecimal 64-bit
 * words, each followed by a space. Structs without pointers are stored as they lie in memory, so a new counter needs no
 * change here. Texts and arrays begin with their length.
 *
 * The head of a record has places for 32 properties. Each later one that the run has touched follows at the end. */
#include "commands/study/runs/runs.h"

#include <string.h>

#include "analysis/measures/messages/latency_bins.h"
#include "analysis/measures/series/timeline.h"

#define WORD_BYTES sizeof(guint64)
#define HEAD_PROPERTIES 32

enum { LATER_VIOLATED = 1, LATER_PENDING = 2, LATER_BREACHED = 4 };

/* The totals as a record has them. Only a hunt reads marks, and it has records of its own. */
struct head {
    char counts[offsetof(struct history_totals, exercised)];
    guint64 exercised[HEAD_PROPERTIES], breaches[HEAD_PROPERTIES];
    guint32 violated, pending;
    gint64 disturbed_ns;
    guint64 marks, rule_marks;
    struct digest fingerprint;
    gint64 simulated_ns;
    guint32 breached, reserved;
};

/* ---- writing ---- */

/* With printf(), a record would cost as much as a short run. */
static void word_put(GString *text, guint64 word)
{
    for (int shift = (63 - __builtin_clzll(word | 1)) / 4 * 4; shift >= 0; shift -= 4)
        g_string_append_c(text, "0123456789abcdef"[word >> shift & 15]);
    g_string_append_c(text, ' ');
}

static void bytes_put(GString *text, const void *bytes, size_t count)
{
    for (size_t at = 0; at < count; at += WORD_BYTES) {
        guint64 word = 0;
        memcpy(&word, (const char *)bytes + at, MIN(WORD_BYTES, count - at));
        word_put(text, word);
    }
}

static void string_put(GString *text, const char *string)
{
    size_t length = string != NULL ? strlen(string) : 0;
    word_put(text, length);
    bytes_put(text, string, length);
}

static void array_put(GString *text, GArray *array)
{
    word_put(text, array != NULL ? array->len : 0);
    if (array != NULL)
        bytes_put(text, array->data, (size_t)array->len * g_array_get_element_size(array));
}

static void outages_put(GString *text, const struct outages *outages)
{
    word_put(text, outages->queue);
    word_put(text, outages->delivery);
    word_put(text, outages->list->len);
    for (guint i = 0; i < outages->list->len; i++) {
        struct outage outage = g_array_index(outages->list, struct outage, i);
        string_put(text, outage.cause);
        outage.cause = NULL;
        bytes_put(text, &outage, sizeof outage);
    }
}

static void failovers_put(GString *text, const GArray *failovers)
{
    word_put(text, failovers != NULL ? failovers->len : 0);
    for (guint i = 0; failovers != NULL && i < failovers->len; i++) {
        struct failover failover = g_array_index(failovers, struct failover, i);
        string_put(text, failover.fault);
        failover.fault = NULL;
        bytes_put(text, &failover, sizeof failover);
    }
}

static void censoring_put(GString *text, const GArray *censoring)
{
    word_put(text, censoring != NULL ? censoring->len : 0);
    for (guint i = 0; censoring != NULL && i < censoring->len; i++) {
        const struct censored_measure *censored = &g_array_index(censoring, struct censored_measure, i);
        bytes_put(text, (guint64[]){censored->index, censored->range.censored}, 2 * WORD_BYTES);
        bytes_put(text, (double[]){censored->range.at_least, censored->range.at_most}, 2 * WORD_BYTES);
    }
}

static void measures_put(GString *text, const struct measures *measures, const struct scenario *scenario)
{
    bytes_put(text, measures->values, measures_count(measures) * sizeof *measures->values);
    bytes_put(text, measures->lost_from, (scenario->queue_count + 1) * sizeof *measures->lost_from);
    array_put(text, measures->fault_spans);
    array_put(text, measures->downtimes);
    censoring_put(text, measures->censoring);
    word_put(text, measures->lists->len);
    for (guint i = 0; i < measures->lists->len; i++) {
        const struct measure_entries *entries = &g_array_index(measures->lists, struct measure_entries, i);
        string_put(text, entries->path);
        array_put(text, entries->values);
        censoring_put(text, entries->censoring);
    }
    word_put(text, measures->outages->len);
    for (guint i = 0; i < measures->outages->len; i++)
        outages_put(text, &g_array_index(measures->outages, struct outages, i));
    failovers_put(text, measures->failovers);
}

static void head_put(GString *text, const struct run_result *result)
{
    const struct history_totals *totals = &result->totals;
    struct head head = {.violated = (guint32)totals->violated.words[0],
                        .pending = (guint32)totals->pending.words[0],
                        .disturbed_ns = totals->disturbed_ns,
                        .marks = totals->marks.of_steps.words[0],
                        .rule_marks = totals->marks.of_rules.words[0],
                        .fingerprint = totals->fingerprint,
                        .simulated_ns = totals->simulated_ns,
                        .breached = (guint32)result->breached.words[0]};
    memcpy(head.counts, totals, sizeof head.counts);
    memcpy(head.exercised, totals->exercised, sizeof head.exercised);
    memcpy(head.breaches, totals->breaches, sizeof head.breaches);
    bytes_put(text, &head, sizeof head);
    bytes_put(text, result->breaches, bits_count(head.breached) * sizeof *result->breaches);
}

static void later_property_put(GString *text, const struct run_result *result, enum property property)
{
    const struct history_totals *totals = &result->totals;
    guint64 flags = (properties_has(totals->violated, property) ? LATER_VIOLATED : 0U) |
                    (properties_has(totals->pending, property) ? LATER_PENDING : 0U) |
                    (properties_has(result->breached, property) ? LATER_BREACHED : 0U);
    guint64 words[] = {property, totals->exercised[property], totals->breaches[property], flags};
    if (totals->exercised[property] != 0 || flags != 0)
        bytes_put(text, words, sizeof words);
    if (flags & LATER_BREACHED)
        bytes_put(text, run_breach(result, property), sizeof *result->breaches);
}

char *run_record_text(const struct experiment *experiment, const struct run_result *result)
{
    GString *text = g_string_new(NULL);
    head_put(text, result);
    bytes_put(text, result->faults, experiment->scenario->fault_count * sizeof *result->faults);
    string_put(text, result->failure);
    word_put(text, (guint64)result->broken);
    measures_put(text, result->measures, experiment->scenario);
    array_put(text, result->latencies);
    for (enum property property = HEAD_PROPERTIES; property < PROPERTY_COUNT; property++)
        later_property_put(text, result, property);
    return g_string_free(text, FALSE);
}

/* ---- reading ---- */

struct reader {
    const char *at, *end;
    gboolean bad; /* from then on, all words are 0 */
};

static guint64 word_take(struct reader *reader)
{
    const char *after = reader->at;
    guint64 word = 0;
    for (; g_ascii_isxdigit(*after); after++) /* strtoull() is too slow for a merge */
        word = word << 4 | (guint64)((*after & 15) + 9 * (*after >> 6));
    reader->bad = reader->bad || after == reader->at || *after != ' ';
    if (reader->bad)
        return 0;
    reader->at = after + 1;
    return word;
}

/* A number of items, for which the rest of the text must be long enough. */
static guint count_take(struct reader *reader, size_t item_bytes)
{
    guint64 count = word_take(reader);
    reader->bad = reader->bad || count > (guint64)(reader->end - reader->at) * WORD_BYTES / item_bytes;
    return reader->bad ? 0 : (guint)count;
}

static void bytes_take(struct reader *reader, void *ret_bytes, size_t count)
{
    for (size_t at = 0; at < count; at += WORD_BYTES) {
        guint64 word = word_take(reader);
        memcpy((char *)ret_bytes + at, &word, MIN(WORD_BYTES, count - at));
    }
}

/* The allocation ends with an additional zero byte. */
static void *block_take(struct reader *reader, size_t bytes)
{
    void *block = g_malloc0(bytes + 1);
    bytes_take(reader, block, bytes);
    return block;
}

static char *string_take(struct reader *reader)
{
    return block_take(reader, count_take(reader, 1));
}

static GArray *array_take(struct reader *reader, guint item_bytes)
{
    GArray *array = g_array_set_size(g_array_new(FALSE, FALSE, item_bytes), count_take(reader, item_bytes));
    bytes_take(reader, array->data, (size_t)array->len * item_bytes);
    return array;
}

/* An outage does not own the name of its cause. */
static const char *cause_take(struct reader *reader, const struct scenario *scenario)
{
    g_autofree char *name = string_take(reader);
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (g_str_equal(scenario->faults[i].name, name))
            return scenario->faults[i].name;
    reader->bad = reader->bad || !g_str_equal(name, "none");
    return "none";
}

static struct outages outages_take(struct reader *reader, const struct scenario *scenario)
{
    struct outages outages = {.list = g_array_new(FALSE, FALSE, sizeof(struct outage))};
    outages.queue = (uint32_t)word_take(reader);
    outages.delivery = word_take(reader) != 0;
    for (guint left = count_take(reader, sizeof(struct outage)); left > 0; left--) {
        const char *cause = cause_take(reader, scenario);
        struct outage outage;
        bytes_take(reader, &outage, sizeof outage);
        outage.cause = cause;
        g_array_append_val(outages.list, outage);
    }
    return outages;
}

/* NULL: there are none. */
static GArray *failovers_take(struct reader *reader, const struct scenario *scenario)
{
    guint count = count_take(reader, sizeof(struct failover));
    GArray *failovers = count > 0 ? g_array_new(FALSE, FALSE, sizeof(struct failover)) : NULL;
    for (guint i = 0; i < count; i++) {
        const char *fault = cause_take(reader, scenario);
        struct failover failover;
        bytes_take(reader, &failover, sizeof failover);
        failover.fault = fault;
        g_array_append_val(failovers, failover);
    }
    return failovers;
}

static guint names_count(const struct measure_names *names)
{
    return measures_count(&(struct measures){.names = names, .values = &(double){0}});
}

/* NULL: there are none. */
static GArray *censoring_take(struct reader *reader, guint measure_count)
{
    guint count = count_take(reader, sizeof(struct censored_measure));
    GArray *censoring = count > 0 ? g_array_new(FALSE, FALSE, sizeof(struct censored_measure)) : NULL;
    for (guint i = 0; i < count; i++) {
        struct censored_measure censored = {.index = (guint)word_take(reader)};
        censored.range.censored = (unsigned)word_take(reader);
        bytes_take(reader, &censored.range.at_least, sizeof(double));
        bytes_take(reader, &censored.range.at_most, sizeof(double));
        reader->bad = reader->bad || censored.index >= measure_count;
        g_array_append_val(censoring, censored);
    }
    return censoring;
}

static struct measures *measures_take(struct reader *reader, const struct experiment *experiment)
{
    struct measures *measures = g_new0(struct measures, 1);
    measures->names = experiment->names;
    measures->values = block_take(reader, names_count(experiment->names) * sizeof *measures->values);
    measures->lost_from = block_take(reader, (experiment->scenario->queue_count + 1) * sizeof *measures->lost_from);
    measures->fault_spans = array_take(reader, sizeof(struct fault_span));
    measures->downtimes = array_take(reader, sizeof(struct downtime));
    if (measures->downtimes->len == 0)
        g_clear_pointer(&measures->downtimes, g_array_unref);
    measures->censoring = censoring_take(reader, names_count(experiment->names));
    measures->lists = measure_lists_new();
    for (guint left = count_take(reader, WORD_BYTES); left > 0; left--) {
        struct measure_entries entries = {.path = string_take(reader)};
        entries.values = array_take(reader, sizeof(double));
        entries.censoring = censoring_take(reader, entries.values->len + 1);
        g_array_append_val(measures->lists, entries);
    }
    measures->outages = outage_lists_new();
    for (guint left = count_take(reader, WORD_BYTES); left > 0; left--) {
        struct outages outages = outages_take(reader, experiment->scenario);
        g_array_append_val(measures->outages, outages);
    }
    measures->failovers = failovers_take(reader, experiment->scenario);
    return measures;
}

static void head_take(struct reader *reader, struct run_result *result)
{
    struct head head;
    bytes_take(reader, &head, sizeof head);
    result->totals = (struct history_totals){.violated = {{head.violated}},
                                             .pending = {{head.pending}},
                                             .disturbed_ns = head.disturbed_ns,
                                             .marks = {{{head.marks}}, {{head.rule_marks}}},
                                             .fingerprint = head.fingerprint,
                                             .simulated_ns = head.simulated_ns};
    memcpy(&result->totals, head.counts, sizeof head.counts);
    memcpy(result->totals.exercised, head.exercised, sizeof head.exercised);
    memcpy(result->totals.breaches, head.breaches, sizeof head.breaches);
    result->breached = (struct property_set){{head.breached}};
    result->breaches = block_take(reader, bits_count(head.breached) * sizeof *result->breaches);
}

static void later_property_take(struct reader *reader, struct run_result *result)
{
    guint64 number = word_take(reader);
    reader->bad = reader->bad || number < HEAD_PROPERTIES || number >= PROPERTY_COUNT;
    if (reader->bad)
        return;
    enum property property = (enum property)number;
    result->totals.exercised[property] = word_take(reader);
    result->totals.breaches[property] = word_take(reader);
    guint64 flags = word_take(reader);
    if (flags & LATER_VIOLATED)
        properties_add(&result->totals.violated, property);
    if (flags & LATER_PENDING)
        properties_add(&result->totals.pending, property);
    if (flags & LATER_BREACHED)
        bytes_take(reader, run_breach_entry(result, property), sizeof *result->breaches);
}

/* Records come from other machines, and reports use these numbers as indexes. */
static gboolean indexes_fit(const struct experiment *experiment, const struct run_result *result)
{
    const struct scenario *scenario = experiment->scenario;
    const struct measures *measures = result->measures;
    gboolean fit = TRUE;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fit =
            fit && result->faults[i].reason <= SKIP_UNUSED && result->faults[i].actor < experiment->shape->actor_count;
    for (guint i = 0; i < measures->fault_spans->len; i++)
        fit = fit && g_array_index(measures->fault_spans, struct fault_span, i).fault < scenario->fault_count;
    for (guint i = 0; measures->downtimes != NULL && i < measures->downtimes->len; i++)
        fit = fit && g_array_index(measures->downtimes, struct downtime, i).queue < scenario->queue_count;
    for (guint i = 0; i < measures->outages->len; i++) {
        uint32_t queue = g_array_index(measures->outages, struct outages, i).queue;
        fit = fit && (queue <= scenario->queue_count || queue == OUTAGES_OF_ALL);
    }
    return fit;
}

struct run_result *run_record_read(struct experiment *experiment, guint64 seed, const char *text)
{
    experiment_name_measures(experiment);
    struct reader reader = {.at = text, .end = text + strlen(text)};
    struct run_result *result = g_new0(struct run_result, 1);
    result->seed = seed;
    head_take(&reader, result);
    result->faults = block_take(&reader, experiment->scenario->fault_count * sizeof *result->faults);
    result->failure = string_take(&reader);
    if (*result->failure == '\0')
        g_clear_pointer(&result->failure, g_free);
    result->broken = word_take(&reader) != 0;
    result->measures = measures_take(&reader, experiment);
    result->latencies = array_take(&reader, sizeof(struct latency_bin));
    while (!reader.bad && reader.at != reader.end)
        later_property_take(&reader, result);
    if (reader.bad || !indexes_fit(experiment, result))
        g_clear_pointer(&result, run_result_free);
    return result;
}
