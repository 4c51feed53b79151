/* Builds the list of measures of one run from the table of measures.c: one measure for each queue, for each group of
 * consumers, and for each of the names in a path. */
#include <math.h>
#include <string.h>

#include "analysis/measures/letters.h"
#include "analysis/measures/outages.h"
#include "models/base/check.h"

static const char *const latency_names[LATENCY_KINDS] = {"confirm", "delivery", "completion", "confirm_during_faults",
                                                         "confirm_otherwise"};

/* ---- from rows to paths ---- */

/* A row with one of the names of its last part. */
struct column {
    const struct measure_row *row;
    uint32_t name;
    char *pattern; /* "queues.*.length_max" */
    char **parts;  /* "queues", "*" and "length_max"; the last one can contain further dots */
    bool is_list;
    guint together; /* the first column of a subject: the number of its columns */
    int place[3];  /* in result.json: of its first part, of its first two parts, and of the measure */
};

/* The table has the order of `crashq list measures`. In results, these measures are before the second one instead. */
static const char *const moved[][2] = {
    {"time.", "messages.attempted"},
    {"messages.unprocessed", "messages.duplicated"},
    {"messages.returned", "messages.expired"},
    {"queues.*.length_max", "queues.*.unacked_max"},
    {"system.", "cost."},
    {"detector.mistakes", "detector.mistake_rate"},
};

static void column_clear(void *column)
{
    g_free(((struct column *)column)->pattern);
    g_strfreev(((struct column *)column)->parts);
}

static int column_compare(const void *a, const void *b)
{
    const int *one = ((const struct column *)a)->place, *other = ((const struct column *)b)->place;
    return one[0] != other[0] ? one[0] - other[0] : one[1] != other[1] ? one[1] - other[1] : one[2] - other[2];
}

static bool same_subject(const struct column *one, const struct column *other)
{
    return strcmp(one->parts[0], other->parts[0]) == 0 && g_strcmp0(one->parts[1], other->parts[1]) == 0;
}

/* Measures with the same first parts are one object in result.json, so they follow the first of them. */
static void columns_sort(GArray *columns)
{
    struct column *column = (struct column *)(void *)columns->data;
    for (guint i = 0; i < columns->len; i++)
        column[i].place[2] = 2 * (int)i;
    for (size_t i = 0; i < G_N_ELEMENTS(moved); i++) {
        guint next = 0;
        while (next < columns->len && !g_str_has_prefix(column[next].pattern, moved[i][1]))
            next++;
        for (guint j = 0; j < columns->len; j++)
            if (g_str_has_prefix(column[j].pattern, moved[i][0]))
                column[j].place[2] = 2 * (int)next - 1;
    }
    for (guint i = 0; i < columns->len; i++) {
        column[i].place[0] = column[i].place[1] = column[i].place[2];
        for (guint j = 0; j < columns->len; j++) {
            if (strcmp(column[i].parts[0], column[j].parts[0]) == 0)
                column[i].place[0] = MIN(column[i].place[0], column[j].place[2]);
            if (same_subject(&column[i], &column[j]))
                column[i].place[1] = MIN(column[i].place[1], column[j].place[2]);
        }
    }
    g_array_sort(columns, column_compare);
}

static GArray *columns_new(void)
{
    GArray *columns = g_array_new(FALSE, FALSE, sizeof(struct column));
    g_array_set_clear_func(columns, column_clear);
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++) {
        const char *dot = strrchr(row->pattern, '.'), *last = dot != NULL ? dot + 1 : row->pattern;
        g_auto(GStrv) names = g_strsplit(last, "|", -1);
        for (uint32_t name = 0; names[name] != NULL; name++) {
            struct column column = {.row = row, .name = name};
            column.pattern = g_strdup_printf("%.*s%s", (int)(last - row->pattern), row->pattern, names[name]);
            column.parts = g_strsplit(column.pattern, ".", 3);
            column.is_list = strstr(column.pattern, "[]") != NULL;
            g_array_append_val(columns, column);
        }
    }
    columns_sort(columns);
    struct column *column = (struct column *)(void *)columns->data;
    for (guint first = 0; first < columns->len; first += column[first].together)
        while (first + column[first].together < columns->len &&
               same_subject(&column[first], &column[first + column[first].together]))
            column[first].together++;
    return columns;
}

/* The same for all runs, so it is computed once. */
static const GArray *columns_all(void)
{
    static GArray *columns;
    if (g_once_init_enter(&columns))
        g_once_init_leave(&columns, columns_new());
    return columns;
}

/* Such as queues.orders. Names with other characters than letters, digits, '_' and '-' are quoted. */
char *measures_subject(const char *kind, const char *name)
{
    bool plain = name[strspn(name, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-")] == '\0';
    return g_strdup_printf(plain ? "%s.%s" : "%s.\"%s\"", kind, name);
}

/* The beginnings of the paths of a column: its first two parts, with each of the names that the second one can have. */
static GPtrArray *subject_paths(const struct scenario *scenario, const struct column *column)
{
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    const char *kind = column->parts[0], *names = column->parts[1];
    if (names == NULL) {
        g_ptr_array_add(paths, g_strdup(kind));
    } else if (strpbrk(names, "*|") == NULL) {
        g_ptr_array_add(paths, g_strconcat(kind, ".", names, NULL));
    } else if (strcmp(names, "*") != 0) {
        g_auto(GStrv) each = g_strsplit(names, "|", -1);
        for (guint i = 0; each[i] != NULL; i++)
            g_ptr_array_add(paths, measures_subject(kind, each[i]));
    } else if (strcmp(kind, "queues") == 0) {
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            g_ptr_array_add(paths, measures_subject(kind, scenario->queues[queue].name));
    } else {
        for (uint32_t group = 0; group < scenario->consumer_count; group++)
            g_ptr_array_add(paths, measures_subject(kind, scenario->consumers[group].name));
    }
    return paths;
}

static guint subject_count(const struct scenario *scenario, const struct column *column)
{
    const char *names = column->parts[1] != NULL ? column->parts[1] : "";
    if (strcmp(names, "*") == 0)
        return strcmp(column->parts[0], "queues") == 0 ? scenario->queue_count : scenario->consumer_count;
    guint count = 1;
    for (; *names != '\0'; names++)
        count += *names == '|';
    return count;
}

static bool path_is_of_a_queue(const char *path)
{
    return strncmp(path, "queues.", strlen("queues.")) == 0;
}

/* `path` is in measures->paths, or NULL. */
static void value_add(struct measures *measures, char *path, enum measure_unit unit, double value)
{
    struct measure measure = {.path = path,
                              .unit = isnan(value) ? MEASURE_NULL : unit,
                              .unit_of_row = unit,
                              .value = isnan(value) ? 0 : value};
    g_array_append_val(measures->list, measure);
    if (path != NULL && !path_is_of_a_queue(path))
        g_hash_table_insert(measures->by_path, path, GUINT_TO_POINTER(measures->list->len));
}

static bool row_is_among(const struct measure_row *row, const char *const *beginnings)
{
    while (*beginnings != NULL && !g_str_has_prefix(row->pattern, *beginnings))
        beginnings++;
    return *beginnings != NULL;
}

static bool row_is_visible(const struct measure_row *row, enum recorder_view view)
{
    static const char *const of_clients[] = {"messages.", "error_rate.", "availability.publish", "latency.",
                                             "throughput.", "consumers.", "system.", "time.", "queues.*.wait_",
                                             "outage.", NULL};
    static const char *const of_rest[] = {"messages.lost", "messages.kept", "messages.unprocessed",
                                          "messages.exhausted", "messages.expired", "messages.discarded",
                                          "messages.dead_", "messages.removed", NULL};
    return view == VIEW_ALL || (row_is_among(row, of_clients) && (view != VIEW_CLIENTS || !row_is_among(row, of_rest)));
}

/* `mark` is the "[]" in the path. */
static void entries_add(struct measures *measures, char *path, char *mark, const struct measure_row *row,
                        struct measured_run *run)
{
    struct measure_entries entries = {.path = path, .values = g_array_new(FALSE, FALSE, sizeof(double))};
    memmove(mark, mark + 2, strlen(mark + 2) + 1);
    run->entry = 0;
    for (double value = row->get(run); !isnan(value); value = row->get(run)) {
        g_array_append_val(entries.values, value);
        run->entry++;
    }
    g_array_append_val(measures->lists, entries);
}

static void run_measure(struct measures *measures, struct measured_run *run, const char *beginning);

/* `path` has the subject, and is the same afterwards; NULL: only the value is wanted. */
static void column_measure(struct measures *measures, struct measured_run *run, GString *path,
                           const struct column *column)
{
    bool visible = row_is_visible(column->row, run->recorder->view);
    run->name = column->name;
    if (path == NULL) {
        if (!column->is_list)
            value_add(measures, NULL, column->row->unit, visible ? column->row->get(run) : NAN);
        return;
    }
    gsize subject = path->len;
    if (column->parts[1] != NULL && column->parts[2] != NULL)
        g_string_append(g_string_append_c(path, '.'), column->parts[2]);
    if (!column->is_list) {
        char *stored = g_string_chunk_insert_len(measures->paths, path->str, (gssize)path->len);
        value_add(measures, stored, column->row->unit, visible ? column->row->get(run) : NAN);
    } else if (visible) { /* the name of a queue can contain the mark of a list, too */
        char *own = g_strdup(path->str);
        entries_add(measures, own, g_strrstr(own, "[]"), column->row, run);
    }
    g_string_truncate(path, subject);
}

/* The measures of a queue are together, and so are those of each other subject. `beginning` is "", or such as
 * "queues.orders." for measures that the whole run has, too. */
static void columns_measure(struct measures *measures, struct measured_run *run, const char *beginning,
                            const struct column *columns)
{
    g_autoptr(GPtrArray) subjects = measures->paths != NULL ? subject_paths(run->recorder->scenario, columns) : NULL;
    g_autoptr(GString) path = subjects != NULL ? g_string_new(NULL) : NULL;
    for (guint subject = 0, count = subject_count(run->recorder->scenario, columns); subject < count; subject++) {
        if (path != NULL)
            g_string_append(g_string_assign(path, beginning), subjects->pdata[subject]);
        if (strcmp(columns->parts[0], "queues") == 0) {
            g_autofree char *queue = g_strconcat(path != NULL ? path->str : "queues", ".", NULL);
            struct measured_run of_queue = *run;
            of_queue.traffic = &run->recorder->traffic[subject];
            run_measure(measures, &of_queue, queue);
        }
        run->subject = subject;
        for (guint i = 0; i < columns->together; i++)
            column_measure(measures, run, path, &columns[i]);
    }
}

/* With a beginning, only the measures that each queue has. */
static void run_measure(struct measures *measures, struct measured_run *run, const char *beginning)
{
    const GArray *columns = columns_all();
    const struct column *column = (const struct column *)(const void *)columns->data;
    for (guint first = 0; first < columns->len; first += column[first].together)
        if (beginning[0] == '\0' || measure_is_of_queues(column[first].row))
            columns_measure(measures, run, beginning, &column[first]);
}

/* ---- outages ---- */

static void outages_keep(GArray *kept, struct outages outages)
{
    if (outages.list->len > 0)
        g_array_append_val(kept, outages);
    else
        g_array_unref(outages.list);
}

static void outages_add(struct measures *measures, uint32_t queue, const struct queue_traffic *traffic)
{
    for (int side = 0; side < 2; side++) {
        outages_keep(measures->outages, (struct outages){queue, side == 1, traffic->outage[side].list});
        outages_keep(measures->failed_windows, (struct outages){queue, side == 1, traffic->availability[side].outages});
    }
}

static void measures_add_outages(struct measures *measures, const struct recorder *recorder,
                                 const struct queue_traffic *all)
{
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++)
        outages_add(measures, queue, &recorder->traffic[queue]);
    outages_add(measures, OUTAGES_OF_ALL, all);
}

/* ---- examples ---- */

/* The start of the longest outage. */
static struct witness outages_witness(const GArray *outages)
{
    struct witness witness = {.time_ns = NS_NEVER};
    int64_t longest_ns = -1;
    for (guint i = 0; i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        if (outage->end_ns - outage->start_ns > longest_ns) {
            longest_ns = outage->end_ns - outage->start_ns;
            witness.time_ns = outage->start_ns;
        }
    }
    return witness;
}

static void witness_add(struct measures *measures, const char *beginning, const char *group, const char *name,
                        const struct witness *witness)
{
    if (witness->time_ns != NS_NEVER)
        g_hash_table_insert(measures->witnesses, g_strdup_printf("%s%s.%s", beginning, group, name),
                            g_memdup2(witness, sizeof *witness));
}

static void witnesses_add(struct measures *measures, const char *beginning, const struct queue_traffic *traffic)
{
    static const char *const names[WITNESS_SLOWEST] = {
        [WITNESS_REJECTED] = "rejected",
        [WITNESS_DUPLICATED] = "duplicated",
        [WITNESS_REORDERED] = "reordered",
        [WITNESS_REORDERED_COMPLETION] = "reordered_completion",
        [WITNESS_UNEXPECTED] = "unexpected",
        [WITNESS_RETURNED] = "returned",
        [WITNESS_REMOVED + REMOVED_TTL] = "removed.ttl",
        [WITNESS_REMOVED + REMOVED_MAX_LENGTH] = "removed.max_length",
        [WITNESS_REMOVED + REMOVED_REJECTED] = "removed.rejected",
        [WITNESS_REMOVED + REMOVED_PURGED] = "removed.purged",
        [WITNESS_REMOVED + REMOVED_CYCLE] = "removed.cycle",
        [WITNESS_REMOVED + REMOVED_EXHAUSTED] = "exhausted",
        [WITNESS_LETTER_KEPT] = "dead_letters_kept",
        [WITNESS_LETTER_LOST] = "dead_letters_lost",
        [WITNESS_OVERFLOWED] = "overflowed",
        [WITNESS_TIMED_OUT] = "timed_out",
        [WITNESS_DEAD_LETTERED] = "dead_lettered",
        [WITNESS_EXPIRED] = "expired",
        [WITNESS_DISCARDED] = "discarded",
        [WITNESS_UNROUTABLE] = "unroutable",
        [WITNESS_STUCK] = "stuck",
        [WITNESS_UNANSWERED] = "unanswered",
        [WITNESS_LOST] = "lost",
        [WITNESS_KEPT] = "kept",
        [WITNESS_MISSING] = "missing",
        [WITNESS_RECOVERED] = "recovered",
        [WITNESS_UNPROCESSED] = "unprocessed",
        [WITNESS_IN_PROGRESS] = "in_progress",
        [WITNESS_LOST_AFTER_DELIVERY] = "lost_after_delivery",
        [WITNESS_UNDELIVERED] = "undelivered",
    };
    for (int kind = 0; kind < WITNESS_SLOWEST; kind++)
        witness_add(measures, beginning, "messages", names[kind], &traffic->witness[kind]);
    for (int kind = 0; kind < LATENCY_KINDS; kind++)
        witness_add(measures, beginning, "latency", latency_names[kind], &traffic->witness[WITNESS_SLOWEST + kind]);
    for (int side = 0; side < 2; side++) {
        struct witness witness = outages_witness(traffic->availability[side].outages);
        witness_add(measures, beginning, "availability", side == 1 ? "delivery" : "publish", &witness);
        witness = outages_witness(traffic->outage[side].list);
        witness_add(measures, beginning, "outage", side == 1 ? "delivery" : "publish", &witness);
    }
}

static void measures_add_witnesses(struct measures *measures, const struct recorder *recorder,
                                   const struct queue_traffic *all)
{
    witnesses_add(measures, "", all);
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        g_autofree char *path = measures_subject("queues", recorder->scenario->queues[queue].name);
        g_autofree char *beginning = g_strconcat(path, ".", NULL);
        witnesses_add(measures, beginning, &recorder->traffic[queue]);
    }
}

static void entries_clear(void *entries)
{
    g_free(((struct measure_entries *)entries)->path);
    g_array_unref(((struct measure_entries *)entries)->values);
}

static void outages_clear(void *outages)
{
    g_array_unref(((struct outages *)outages)->list);
}

static struct measures *measures_new(bool named)
{
    struct measures *measures = g_new0(struct measures, 1);
    measures->list = g_array_new(FALSE, TRUE, sizeof(struct measure));
    measures->paths = named ? g_string_chunk_new(4096) : NULL;
    measures->lists = g_array_new(FALSE, TRUE, sizeof(struct measure_entries));
    g_array_set_clear_func(measures->lists, entries_clear);
    measures->outages = g_array_new(FALSE, TRUE, sizeof(struct outages));
    g_array_set_clear_func(measures->outages, outages_clear);
    measures->failed_windows = g_array_new(FALSE, TRUE, sizeof(struct outages));
    g_array_set_clear_func(measures->failed_windows, outages_clear);
    measures->by_path = g_hash_table_new(g_str_hash, g_str_equal);
    measures->witnesses = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    return measures;
}

/* The sum over all queues, and the availability of each queue and of all together. */
static void traffic_judge(const struct recorder *recorder, struct queue_traffic *all)
{
    uint32_t count = recorder->scenario->queue_count + 1;
    g_autofree const struct availability **publish = g_new(const struct availability *, count);
    g_autofree const struct availability **delivery = g_new(const struct availability *, count);
    for (uint32_t queue = 0; queue < count; queue++) {
        struct queue_traffic *traffic = &recorder->traffic[queue];
        publish[queue] = traffic->publish;
        delivery[queue] = traffic->delivery;
        availability_judge(&publish[queue], 1, &traffic->availability[0]);
        availability_judge(&delivery[queue], 1, &traffic->availability[1]);
        traffic_merge(all, traffic);
    }
    availability_judge(publish, count, &all->availability[0]);
    availability_judge(delivery, count, &all->availability[1]);
}


/* Measures that are not named have no paths, lists or witnesses. */
static struct measures *measures_make(struct recorder *recorder, const struct history_totals *totals, bool named)
{
    struct measures *measures = measures_new(named);
    struct queue_traffic all;
    struct measured_run run = {.recorder = recorder, .totals = totals, .traffic = &all};
    traffic_init(&all, recorder->scenario);
    measures->lost_from = g_new0(uint64_t, recorder->scenario->queue_count + 1);
    messages_close(recorder, measures->lost_from);
    letters_close(recorder, NULL);
    service_changed(recorder, recorder->end_ns);
    traffic_judge(recorder, &all);
    outages_judge(recorder, &all, named ? OUTAGES_LISTED : OUTAGES_LISTED_OF_MANY_RUNS);
    all.risk = recorder->risk;
    cluster_watched(recorder, recorder->end_ns);
    run_measure(measures, &run, "");
    if (named)
        measures_add_witnesses(measures, recorder, &all);
    measures_add_outages(measures, recorder, &all);
    measures->lost = g_array_ref(recorder->lost);
    measures->failovers = g_array_ref(recorder->failovers);
    timeline_end(recorder->timeline, recorder->end_ns, &measures->timeline, &measures->fault_spans);
    traffic_clear(&all);
    return measures;
}

struct measures *recorder_measures(struct recorder *recorder, const struct history_totals *totals)
{
    return measures_make(recorder, totals, true);
}

struct measures *recorder_measures_compact(struct recorder *recorder, const struct history_totals *totals,
                                           const struct measure_names *names)
{
    const struct scenario *scenario = recorder->scenario;
    bool lists = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        lists = lists || scenario->expectations[i].list != EXPECT_VALUE;
    return measures_compact(measures_make(recorder, totals, lists), names, scenario);
}

void measures_free(struct measures *measures)
{
    if (measures == NULL)
        return;
    g_clear_pointer(&measures->by_path, g_hash_table_unref);
    g_clear_pointer(&measures->of_queues, g_hash_table_unref);
    g_clear_pointer(&measures->witnesses, g_hash_table_unref);
    g_clear_pointer(&measures->list, g_array_unref);
    g_clear_pointer(&measures->paths, g_string_chunk_free);
    g_clear_pointer(&measures->lists, g_array_unref);
    g_clear_pointer(&measures->outages, g_array_unref);
    g_clear_pointer(&measures->lost, g_array_unref);
    g_clear_pointer(&measures->failed_windows, g_array_unref);
    g_clear_pointer(&measures->failovers, g_array_unref);
    g_clear_pointer(&measures->timeline, g_array_unref);
    g_clear_pointer(&measures->fault_spans, g_array_unref);
    g_free(measures->lost_from);
    g_free(measures->values);
    g_free(measures);
}

static GHashTable *queue_index(const struct measures *measures)
{
    GHashTable **index = (GHashTable **)(guintptr)&measures->of_queues;
    if (g_once_init_enter(index)) {
        GHashTable *table = g_hash_table_new(g_str_hash, g_str_equal);
        for (guint i = 0; i < measures->list->len; i++) {
            char *path = g_array_index(measures->list, struct measure, i).path;
            if (path_is_of_a_queue(path))
                g_hash_table_insert(table, path, GUINT_TO_POINTER(i + 1));
        }
        g_once_init_leave(index, table);
    }
    return *index;
}

const struct measure *measures_find(const struct measures *measures, const char *path)
{
    GHashTable *table = path_is_of_a_queue(path) ? queue_index(measures) : measures->by_path;
    guint index = GPOINTER_TO_UINT(g_hash_table_lookup(table, path));
    return index == 0 ? NULL : &g_array_index(measures->list, struct measure, index - 1);
}

const GArray *measures_entries(const struct measures *measures, const char *path)
{
    for (guint i = 0; i < measures->lists->len; i++) {
        const struct measure_entries *entries = &g_array_index(measures->lists, struct measure_entries, i);
        if (strcmp(entries->path, path) == 0)
            return entries->values;
    }
    return NULL;
}

static const GArray *no_outages(void)
{
    static GArray *none;
    if (g_once_init_enter(&none))
        g_once_init_leave(&none, g_array_new(FALSE, FALSE, sizeof(struct outage)));
    return none;
}

static int outages_compare(const void *a, const void *b)
{
    const struct outages *one = a, *other = b;
    return one->queue != other->queue ? (one->queue > other->queue ? 1 : -1) : one->delivery - other->delivery;
}

static const GArray *outages_find(GArray *all, uint32_t queue, bool delivery)
{
    const struct outages wanted = {.queue = queue, .delivery = delivery};
    guint at;
    if (!g_array_binary_search(all, &wanted, outages_compare, &at))
        return no_outages();
    return g_array_index(all, struct outages, at).list;
}

const GArray *measures_outages(const struct measures *measures, uint32_t queue, bool delivery)
{
    return outages_find(measures->outages, queue, delivery);
}

const GArray *measures_failed_windows(const struct measures *measures, uint32_t queue, bool delivery)
{
    return outages_find(measures->failed_windows, queue, delivery);
}

const struct witness *measures_witness(const struct measures *measures, const char *path)
{
    g_autofree char *beginning = g_strdup(path);
    for (;;) {
        const struct witness *witness = g_hash_table_lookup(measures->witnesses, beginning);
        char *dot = strrchr(beginning, '.');
        if (witness != NULL || dot == NULL)
            return witness;
        *dot = '\0';
    }
}
