/* Reads CSV files of times as exact decimals: 0.001343 under `time_s` is 1,343,000 ns on every machine. Digits beyond
 * the nanosecond are rounded, because the values are measurements. Only regular files of limited size are read, because
 * a device may never end. */
#include "sim/scenario/csv/column.h"

#include <errno.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "models/base/units.h"
#include "sim/scenario/csv/timestamp.h"
#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/csv/rate_file.h"
#include "sim/scenario/csv/csv_cells.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"

enum { SIZE_DECIMALS = 6, SIZE_ONE = 1000000 };

#define NO_COLUMN G_MAXUINT

struct table {
    const char *name;
    struct csv_reader rows; /* after the header */
    guint width, time, size;
    int decimals; /* of a time in nanoseconds */
    char mark;    /* before decimals; 0: no number proves it */
    bool dated;   /* the column of times names no unit, and has dates or Unix times */
    bool rated;   /* the only other column is named like a rate */
};

char *column_file_read(const char *directory, const char *name, char **ret_text)
{
    g_autofree char *path = g_path_is_absolute(name) ? g_strdup(name) : g_build_filename(directory, name, NULL);
    const char *refusal = text_file_refusal(path);
    if (refusal)
        return g_strdup_printf("cannot read '%s': %s", name, refusal);
    struct stat about;
    int failed = stat(path, &about);
    if (failed || !S_ISREG(about.st_mode))
        return g_strdup_printf("cannot read '%s': %s", name, failed ? g_strerror(errno) : "not a regular file");
    gsize length;
    g_autoptr(GError) error = NULL;
    g_autofree char *text = text_file_read(path, &length, &error);
    if (!text)
        return g_strdup_printf("'%s': %s", name, error->message);
    if (!strchr(text, '\n'))
        g_strdelimit(text, "\r", '\n');
    pasted_fence_blank(text);
    struct place first;
    char *repaired = pasted_repaired(text, length, &first);
    *ret_text = repaired ? repaired : g_steal_pointer(&text);
    return NULL;
}

/* ---- the header ---- */

/* Whether the name of a column ends with this unit: time_ms, Time (ms) or time [ms], but not messages/s. */
static bool name_has_unit(const char *name, const char *unit)
{
    size_t end = strlen(name), length = strlen(unit);
    end -= end > 0 && strchr(")]", name[end - 1]);
    return end > length + 1 && g_ascii_strncasecmp(name + end - length, unit, length) == 0 &&
           strchr("_- ([", name[end - length - 1]);
}

/* The digits between the unit of a column and nanoseconds; -1 if it is no column of times. */
static int time_decimals(const char *name)
{
    static const struct {
        const char *unit;
        int decimals;
    } units[] = {{"ns", 0}, {"us", 3}, {"\u00b5s", 3}, {"ms", 6}, {"s", 9}, {"sec", 9}, {"seconds", 9}};
    for (size_t i = 0; i < G_N_ELEMENTS(units); i++)
        if (name_has_unit(name, units[i].unit))
            return units[i].decimals;
    return -1;
}

char **column_widest_row(struct csv_reader *csv)
{
    const struct csv_reader start = *csv;
    size_t length = strcspn(start.next, "\n");
    csv->separator = '\0';
    char **widest = csv_row_split(csv);
    for (const char *separator = ",;\t|"; widest && *separator; separator++) {
        struct csv_reader tried = {.next = start.next, .line = start.line, .separator = *separator};
        g_auto(GStrv) cells = memchr(start.next, *separator, length) ? csv_row_split(&tried) : NULL;
        if (cells && (!csv->separator || g_strv_length(cells) > g_strv_length(widest))) {
            g_strfreev(widest);
            widest = g_steal_pointer(&cells);
            *csv = tried;
        }
    }
    return widest;
}

/* Whether a column is named like timestamp or created_at, and its first cell looks like a date or a Unix time. */
static bool column_is_dated(struct csv_reader rows, char **names, guint column)
{
    g_autofree char *name = g_ascii_strdown(names[column], -1);
    if (!strstr(name, "time") && !strstr(name, "date") && !strstr(name, "epoch") && !g_str_equal(name, "ts") &&
        !name_has_unit(name, "at"))
        return false;
    while (*rows.next) {
        g_auto(GStrv) cells = csv_row_split(&rows);
        if (cells && !cells[0])
            continue;
        const char *cell = cells ? csv_cell_at(cells, column) : "";
        int64_t ns;
        bool zoned;
        return strchr(cell, ':') || timestamp_of_date(cell, &ns, &zoned) || timestamp_of_number(cell, '.', &ns) ||
               timestamp_of_number(cell, ',', &ns);
    }
    return false;
}

static bool column_has_times(const struct csv_reader *rows, char **names, guint column, bool dated)
{
    return dated ? column_is_dated(*rows, names, column) : time_decimals(names[column]) >= 0;
}

/* Skips titles, but no numbers. Returns NULL if there is no header. */
static char **header_find(struct csv_reader *csv, bool dated)
{
    while (*csv->next && csv->line <= COLUMN_TITLE_LINES_MAX) {
        g_auto(GStrv) cells = column_widest_row(csv);
        for (guint i = 0; cells && cells[i]; i++)
            if (column_has_times(csv, cells, i, dated))
                return g_steal_pointer(&cells);
        int64_t number;
        if (!cells || (cells[0] && csv_cell_number(cells[0], '.', 0, &number)))
            break;
    }
    return NULL;
}

static char *header_read(struct table *table, enum column_kind kind, GString *unused)
{
    const struct csv_reader start = table->rows;
    g_auto(GStrv) names = header_find(&table->rows, false);
    table->dated = !names && kind == COLUMN_ARRIVALS;
    if (table->dated) {
        table->rows = start;
        names = header_find(&table->rows, true);
    }
    if (!names)
        return g_strdup_printf("'%s' needs a header line with columns and units, such as time_s, latency_ms "
                               "or time_s,size_bytes%s",
                               table->name, table->dated ? ". Dates and Unix times can be under 'timestamp'" : "");
    table->width = g_strv_length(names);
    for (guint i = 0; names[i]; i++) {
        g_autofree char *shown = problem_shown(names[i]);
        bool time = column_has_times(&table->rows, names, i, table->dated);
        bool size = !time && g_ascii_strncasecmp(names[i], "size", 4) == 0;
        guint *column = time ? &table->time : &table->size;
        if (size && !name_has_unit(names[i], "bytes") && !(table->dated && strlen(names[i]) == strlen("size")))
            return g_strdup_printf("'%s': the column '%s' needs sizes in bytes, and the name size_bytes", table->name,
                                   shown);
        if ((time || size) && *column != NO_COLUMN)
            return g_strdup_printf("'%s': '%s' is a second column of %s: keep only one", table->name, shown,
                                   time ? "times" : "sizes");
        if (time || size)
            *column = i;
        else if (*shown)
            g_string_append_printf(unused, "%s'%s'", unused->len > 0 ? ", " : "", shown);
    }
    table->rated = table->width == 2 && rate_names_column(names[1 - table->time]);
    table->decimals = time_decimals(names[table->time]);
    return NULL;
}

/* ---- rows ---- */

/* A file has one decimal mark. The first number that proves one decides. */
static char mark_find(const struct table *table)
{
    char mark = '\0';
    for (struct csv_reader rows = table->rows; *rows.next && !mark;) {
        g_auto(GStrv) cells = csv_row_split(&rows);
        if (!cells)
            break;
        mark = csv_cell_decimal_mark(csv_cell_at(cells, table->time));
        if (!mark)
            mark = csv_cell_decimal_mark(csv_cell_at(cells, table->size));
    }
    return mark;
}

/* Without a proof, a point is a decimal mark, except where semicolons suggest a country that writes 1.250,5. */
static char *number_read(const struct table *table, const char *cell, bool is_size, int64_t *ret)
{
    bool doubtful = !table->mark && csv_cell_is_ambiguous(cell) &&
                    (is_size || strchr(cell, ',') || table->rows.separator == ';');
    bool read = csv_cell_number(cell, table->mark ? table->mark : '.', is_size ? SIZE_DECIMALS : table->decimals, ret);
    if (read && is_size) {
        read = *ret > 0 && *ret % SIZE_ONE == 0 && *ret / SIZE_ONE <= UINT32_MAX;
        *ret /= SIZE_ONE;
    }
    if (read && !doubtful && *ret <= DURATION_MAX_NS)
        return NULL;
    g_autofree char *shown = problem_shown(cell);
    if (doubtful)
        return g_strdup_printf("'%s' can have decimals or thousands: write no separators of thousands, or more "
                               "decimals",
                               shown);
    if (!*cell)
        return g_strdup_printf("the %s is missing", is_size ? "size" : "time");
    if (is_size)
        return g_strdup_printf("'%s' is not a size: write a whole number of bytes above 0", shown);
    int64_t ns;
    bool zoned;
    if (timestamp_of_date(cell, &ns, &zoned) || (timestamp_of_number(cell, '.', &ns) && ns <= DURATION_MAX_NS))
        return g_strdup_printf("'%s' does not fit the unit of its column. For dates and Unix times of arrivals, name "
                               "the column 'timestamp'",
                               shown);
    return g_strdup_printf("'%s' is not a time: write a number such as 0%c25, from 0 to 100 years", shown,
                           table->mark ? table->mark : '.');
}

/* `zones` has a bit for times with a zone, and one for times without. */
static char *moment_read(const struct table *table, const char *cell, unsigned *zones, int64_t *ret)
{
    bool zoned = true;
    if (!*cell)
        return g_strdup("the time is missing");
    bool read = timestamp_of_date(cell, ret, &zoned) || timestamp_of_number(cell, table->mark ? table->mark : '.', ret);
    *zones |= 1u << zoned;
    if (read && *zones != 3)
        return NULL;
    g_autofree char *shown = problem_shown(cell);
    if (read)
        return g_strdup_printf("'%s' has %s time zone, unlike the rows before it", shown, zoned ? "a" : "no");
    return g_strdup_printf("'%s' is neither a date such as 2026-03-01T10:00:00.25Z nor a Unix time", shown);
}

static char *row_read(const struct table *table, char **cells, unsigned *zones, GArray *times, GArray *sizes)
{
    if (!cells)
        return g_strdup("a closing double quote is missing");
    if (!cells[0])
        return NULL;
    if (g_strv_length(cells) > table->width)
        return g_strdup_printf("the row has %u columns, but the header has %u", g_strv_length(cells), table->width);
    int64_t ns = 0, bytes = 0;
    const char *time = csv_cell_at(cells, table->time);
    char *problem = table->dated ? moment_read(table, time, zones, &ns) : number_read(table, time, false, &ns);
    if (!problem && table->size != NO_COLUMN)
        problem = number_read(table, csv_cell_at(cells, table->size), true, &bytes);
    uint32_t size = (uint32_t)bytes;
    g_array_append_val(times, ns);
    g_array_append_val(sizes, size);
    return problem;
}

static char *rows_read(const struct table *table, struct columns *ret)
{
    g_autoptr(GArray) times = g_array_new(FALSE, FALSE, sizeof(int64_t));
    g_autoptr(GArray) sizes = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    unsigned zones = 0;
    for (struct csv_reader rows = table->rows; *rows.next;) {
        unsigned line = rows.line;
        g_auto(GStrv) cells = csv_row_split(&rows);
        g_autofree char *problem = row_read(table, cells, &zones, times, sizes);
        if (problem)
            return g_strdup_printf("'%s', line %u: %s", table->name, line, problem);
    }
    if (times->len == 0)
        return g_strdup_printf("'%s' has no rows after its header", table->name);
    *ret = (struct columns){.count = times->len};
    ret->times_ns = (int64_t *)(void *)g_array_free(g_steal_pointer(&times), FALSE);
    ret->sizes = table->size != NO_COLUMN ? (uint32_t *)(void *)g_array_free(g_steal_pointer(&sizes), FALSE) : NULL;
    return NULL;
}

/* Dates and Unix times count from the earliest one, which is the first if they ascend. */
static void origin_subtract(const struct table *table, struct columns *columns)
{
    int64_t origin_ns = INT64_MAX;
    for (uint32_t i = 0; i < columns->count; i++)
        origin_ns = MIN(origin_ns, columns->times_ns[i]);
    for (uint32_t i = 0; i < columns->count && (table->dated || origin_ns >= TIMESTAMP_MIN_NS); i++)
        columns->times_ns[i] -= origin_ns;
}

/* Monitoring tools sample at a fixed interval of whole seconds, which recorded messages rarely have. */
static bool times_are_samples(const struct columns *columns)
{
    const int64_t *times_ns = columns->times_ns;
    for (uint32_t i = 2; i < columns->count; i++)
        if (times_ns[i] - times_ns[i - 1] != times_ns[1] - times_ns[0])
            return false;
    return columns->count > 2 && times_ns[1] != times_ns[0] && (times_ns[1] - times_ns[0]) % NS_PER_S == 0;
}

char *columns_read(const char *directory, const char *name, enum column_kind kind, struct columns *ret)
{
    g_autofree char *text = NULL;
    g_autoptr(GString) unused = g_string_new(NULL);
    char *problem = column_file_read(directory, name, &text);
    struct table table = {.name = name, .rows = {.next = text, .line = 1}, .time = NO_COLUMN, .size = NO_COLUMN};
    if (!problem)
        problem = header_read(&table, kind, unused);
    if (problem)
        return problem;
    table.mark = mark_find(&table);
    problem = rows_read(&table, ret);
    if (!problem && kind == COLUMN_ARRIVALS)
        origin_subtract(&table, ret);
    bool sampled = !problem && kind == COLUMN_ARRIVALS && !ret->sizes && times_are_samples(ret);
    ret->has_rates = sampled && table.rated;
    if (!problem && unused->len > 0)
        ret->note = g_strdup_printf("these columns of '%s' have no effect: %s%s", name, unused->str,
                                    sampled ? ". For a file of rates, use 'rate' instead of 'arrivals'" : "");
    else if (!problem && table.mark == ',' && !table.rows.separator)
        ret->note = g_strdup_printf("the header of '%s' has one column, so its commas are decimal marks", name);
    return problem;
}

static int time_compare(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

void columns_sort(struct columns *columns)
{
    qsort(columns->times_ns, columns->count, sizeof columns->times_ns[0], time_compare);
}

bool columns_ascend(const struct columns *columns)
{
    for (uint32_t i = 1; i < columns->count; i++)
        if (columns->times_ns[i] < columns->times_ns[i - 1])
            return false;
    return true;
}
