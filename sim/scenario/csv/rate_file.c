/* Reads the CSV files that monitoring tools and spreadsheets export. Their headers have little in common, so columns
 * are recognised by their cells. The unit comes from `rate-unit`, the cell ("12 req/s") or the column name. */
#include "sim/scenario/csv/rate_file.h"

#include <math.h>

#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/csv/column.h"
#include "sim/scenario/csv/csv_cells.h"
#include "sim/scenario/csv/rate_times.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/yaml/value.h"

#define NO_COLUMN G_MAXUINT
#define GAP "^(nan|null|undefined|-)$"
#define UNIT_ADVICE "the producer's 'rate-unit' to what 1 in the file means: 1/s, 1/min, 1000/s, or 1/row for a count"

struct rate_table {
    const struct rate_file *file;
    struct csv_reader rows; /* after the header */
    GPtrArray *titles;      /* the cells of each line above the header */
    char **names;
    guint time, clock, rate; /* columns; `clock` has the time of day if `time` has only the date */
    int64_t unit_ns;         /* of offsets in the time column; 0: it contains timestamps */
    char mark;               /* before decimals; 0: no number proves it */
    GPtrArray *notes;
};

bool rate_names_file(const char *value)
{
    return strchr(value, '.') != NULL && rate_text_matches("\\.(csv|tsv|txt)$", value);
}

bool rate_names_column(const char *name)
{
    return rate_text_matches("(/ ?|per[ _-]?)(s|sec|second|m|min|minute|h|hr|hour|d|day)\\b|(\\b|_)[rqtm]p[sm]\\b|"
                             "rate\\(|^rate$",
                             name);
}

/* ---- columns ---- */

/* Other quantities can look like offsets or Unix times, so a date ranks higher, and time_s beats latency_ms. An
 * unreadable time ranks last, for the sake of its error. */
static bool time_column_find(struct rate_table *table, char **names, char **cells)
{
    int best = 0;
    guint clock = NO_COLUMN;
    for (guint i = 0; names[i] && cells[i]; i++) {
        int64_t unit_ns = rate_names_column(names[i]) ? 0 : offset_unit_ns(names[i]);
        enum time_form form = time_form_of(cells[i], unit_ns);
        bool named =
            rate_text_matches("^(time|timestamp|date|datetime|elapsed|offset)([ _([]+\\w{1,3}[])]?)?$", names[i]);
        int rank = form == TIME_NONE     ? named && strpbrk(cells[i], G_CSET_DIGITS)
                   : form == TIME_OFFSET ? 2 + 2 * named
                   : form == TIME_UNIX   ? 3 + named
                                         : 5 + (form != TIME_OF_DAY);
        clock = form == TIME_OF_DAY ? MIN(clock, i) : clock;
        if (rank > best) {
            best = rank;
            table->time = i;
            table->unit_ns = form == TIME_OFFSET ? unit_ns : 0;
        }
    }
    g_autofree char *joined = g_strjoin(" ", csv_cell_at(cells, table->time), csv_cell_at(cells, clock), NULL);
    table->clock = time_form_of(joined, 0) >= TIME_LOCAL_DATE ? clock : NO_COLUMN;
    return best > 0;
}

/* "Exported,2026-03-02" contains a time, but no number. */
static bool row_is_title(const struct rate_table *table, char **cells)
{
    char mark = '\0';
    return table->time == 1 && !cells[2] && *cells[0] && !csv_cell_begins_with_number(cells[0], &mark) &&
           !rate_text_matches(GAP, cells[0]);
}

/* The header is the line before the first row that contains a time. */
static bool header_find(struct rate_table *table)
{
    while (*table->rows.next && table->rows.line <= COLUMN_TITLE_LINES_MAX) {
        char **names = column_widest_row(&table->rows);
        if (names == NULL)
            return false;
        g_auto(GStrv) cells = names[0] && names[1] ? csv_row_peek(table->rows) : NULL;
        bool found = cells && time_column_find(table, names, cells);
        if (found && !row_is_title(table, cells)) {
            table->names = names;
            return time_form_of(names[table->time], 0) == TIME_NONE;
        }
        g_ptr_array_add(table->titles, names);
    }
    return false;
}

/* Chooses among the columns with numbers, and finds the decimal mark. An unnamed first column numbers the rows. */
static char *rate_column_find(struct rate_table *table)
{
    guint width = g_strv_length(table->names), found = 0;
    g_autofree bool *numeric = g_new0(bool, width);
    for (struct csv_reader rows = table->rows; *rows.next;) {
        unsigned line = rows.line;
        g_auto(GStrv) cells = csv_row_split(&rows);
        if (cells == NULL || g_strv_length(cells) > width)
            return g_strdup_printf("line %u: %s", line,
                                   cells ? "the row has more columns than the header: name every column"
                                         : "a closing double quote is missing");
        for (guint i = 0; cells[i]; i++)
            numeric[i] |= csv_cell_begins_with_number(cells[i], &table->mark);
    }
    const char *wanted = table->file->column;
    bool by_name = wanted && g_strv_contains((const char *const *)table->names, wanted);
    g_autoptr(GString) choices = g_string_new(NULL);
    for (guint i = 0, listed = 0; i < width; i++) {
        if (!numeric[i] || i == table->time || i == table->clock || (i == 0 && *table->names[i] == '\0'))
            continue;
        g_autofree char *number = g_strdup_printf("%u", i + 1), *shown = problem_shown(table->names[i]);
        if (++listed <= 8)
            g_string_append_printf(choices, "%s%s ('%s')", listed > 1 ? ", " : "", number, shown);
        g_string_append(choices, listed == 9 ? ", ..." : "");
        if (!wanted || g_str_equal(wanted, by_name ? table->names[i] : number)) {
            table->rate = i;
            found++;
        }
    }
    if (choices->len == 0)
        return g_strdup("no column contains rates: add one with numbers from 0 up");
    return found == 1 ? NULL
                      : g_strdup_printf("%s: set the producer's 'rate-column' to one of %s",
                                        found ? "several columns could be the rate" : "no such column of numbers",
                                        choices->str);
}

/* ---- units ---- */

/* A bare name such as Value can be explained by the lines above it, or by a column that repeats the query. */
static struct rate_unit column_unit(const struct rate_table *table)
{
    struct rate_unit unit = rate_unit_of_name(table->names[table->rate]), stated = unit;
    if (unit.kind != UNIT_ASSUMED || unit.period_ns == 0)
        return unit;
    g_auto(GStrv) first = csv_row_peek(table->rows);
    for (guint line = 0; line <= table->titles->len; line++) {
        bool is_title = line < table->titles->len;
        char **cells = is_title ? table->titles->pdata[line] : first;
        for (guint i = 0; cells[i]; i++) {
            if (!is_title && !rate_text_matches("^(query|expr|series|metric|__name__|unit)$", table->names[i]))
                continue;
            struct rate_unit other = rate_unit_of_name(cells[i]);
            if (other.kind == UNIT_STATED && (!is_title || i == table->rate) &&
                (stated.kind != UNIT_STATED || stated.period_ns == other.period_ns))
                stated = other;
            else if (other.kind == UNIT_STATED ? other.period_ns != NS_PER_S : rate_unit_is_mentioned(cells[i]))
                return (struct rate_unit){UNIT_UNKNOWN, .reason = "has no unit, and a title or query suggests one"};
        }
    }
    return stated;
}

/* The text after the last number that had one. It rarely changes, and is slow to read. */
struct suffix {
    char *text;
    bool thousands, valid;
    int64_t period_ns; /* 0: it names none */
};

static void suffix_read(struct suffix *suffix, const char *text)
{
    if (g_strcmp0(suffix->text, text) == 0)
        return;
    g_free(suffix->text);
    *suffix = (struct suffix){g_strdup(text), .thousands = rate_text_matches("^k(\\b|req|msg|ops|[rqtm]p[sm])", text)};
    const char *rest = text + suffix->thousands + strspn(text + suffix->thousands, " ");
    g_autofree char *name = g_strconcat(*rest == '/' ? "messages" : "", rest, NULL);
    struct rate_unit unit = rate_unit_of_name(name);
    suffix->period_ns = unit.kind == UNIT_STATED ? unit.period_ns : 0;
    suffix->valid = *rest == '\0' || unit.kind == UNIT_STATED;
}

/* Appends the number of each row to `points`. Sets the period that the cells name, or 0. */
static char *numbers_read(const struct rate_table *table, const GArray *rows, GArray *points, int64_t *ret_period_ns)
{
    struct suffix suffix = {0};
    char *problem = NULL;
    *ret_period_ns = 0;
    for (guint i = 0; i < rows->len && !problem; i++) {
        const struct rate_row *row = &g_array_index(rows, struct rate_row, i);
        if (row->rate == NULL)
            continue;
        g_autofree char *number = csv_cell_number_part(row->rate);
        suffix_read(&suffix, row->rate + strlen(number) + strspn(row->rate + strlen(number), " "));
        int64_t billionths = 0;
        const char *reason = NULL;
        if (!table->mark && csv_cell_is_ambiguous(number) && (strchr(number, ',') || table->rows.separator == ';'))
            reason = "is ambiguous: remove the thousands separator, or add a decimal";
        else if (!csv_cell_number(number, (char)(table->mark ? table->mark : '.'), suffix.thousands ? 12 : 9,
                                  &billionths) ||
                 !suffix.valid)
            reason = "is not a message rate: write a number from 0 up, such as 12.5";
        else if (suffix.period_ns > 0 && *ret_period_ns > 0 && suffix.period_ns != *ret_period_ns)
            reason = "has a different unit than the other rows: use one unit";
        *ret_period_ns = MAX(*ret_period_ns, suffix.period_ns);
        g_array_append_val(points, ((struct rate_point){row->time_ns, (double)billionths / 1e9}));
        g_autofree char *shown = reason ? problem_shown(row->rate) : NULL;
        problem = reason ? g_strdup_printf("line %u: '%s' %s", row->line, shown, reason) : NULL;
    }
    g_free(suffix.text);
    return problem;
}

/* The median interval between rows; 0: another one is much shorter, so it is unclear what a count covers. */
static int64_t row_interval_ns(const GArray *rows)
{
    g_autofree int64_t *steps_ns = g_new(int64_t, rows->len);
    const struct rate_row *all = (const struct rate_row *)(void *)rows->data;
    for (guint i = 1; i < rows->len; i++)
        steps_ns[i - 1] = all[i].time_ns - all[i - 1].time_ns;
    qsort(steps_ns, rows->len - 1, sizeof *steps_ns, rate_time_compare);
    int64_t median_ns = steps_ns[(rows->len - 2) / 2];
    return steps_ns[0] >= median_ns - median_ns / 10 ? median_ns : 0;
}

/* Three significant digits, or all of the whole part. */
static char *number_text(double number)
{
    char text[G_ASCII_DTOSTR_BUF_SIZE];
    return g_strdup(g_ascii_formatd(text, sizeof text, number >= 100 ? "%.0f" : "%.3g", number));
}

/* Such as "mean 20/s, peak 35/s". */
static char *rate_points_summary(const GArray *points)
{
    const struct rate_curve curve = {(struct rate_point *)(void *)points->data, points->len};
    int64_t from_ns = curve.points[0].time_ns, until_ns = curve.points[curve.count - 1].time_ns;
    double most = 0;
    for (uint32_t i = 0; i < curve.count; i++)
        most = fmax(most, curve.points[i].rate);
    g_autofree char *peak = number_text(most), *mean = number_text(rate_curve_messages(&curve, from_ns, until_ns) *
                                                                   NS_PER_S / (double)(until_ns - from_ns));
    return g_strdup_printf("mean %s/s, peak %s/s", mean, peak);
}

static char *unit_text(struct rate_unit unit)
{
    int64_t minutes = unit.period_ns % (60 * NS_PER_S) == 0 ? unit.period_ns / (60 * NS_PER_S) : 0;
    g_autofree char *number = number_text(unit.messages);
    g_autofree char *period =
        minutes % 60 ? g_strdup_printf("%" G_GINT64_FORMAT "min", minutes) : duration_text(unit.period_ns);
    return g_strdup_printf("%s%smessages per %s", unit.messages == 1 ? "" : number, unit.messages == 1 ? "" : " ",
                           unit.period_ns == NS_PER_S ? "second"
                           : minutes == 1             ? "minute"
                           : minutes == 60            ? "hour"
                                                      : period);
}

static bool points_only_rise(const GArray *points)
{
    const struct rate_point *all = (const struct rate_point *)(void *)points->data;
    for (guint i = 1; i < points->len; i++)
        if (all[i].rate < all[i - 1].rate)
            return false;
    return all[points->len - 1].rate > all[0].rate;
}

/* Why a column that passes for a message rate may be none; NULL: there is no sign of it. This is no error, because a
 * ramp also only rises. Kafka calls its meters MessagesInPerSec even where they are exported as counters. */
static const char *column_suspicion(const char *name, struct rate_unit unit, const GArray *points)
{
    if (rate_name_matches("bytes", name))
        return "may count bytes instead of messages. If so, export a message rate";
    if ((unit.kind == UNIT_ASSUMED || rate_name_matches("persec$", name)) && points_only_rise(points))
        return "never falls, so it may be a running counter. If so, export its rate()";
    return NULL;
}

/* Converts the numbers to messages per second, and says how. */
static char *points_convert(const struct rate_table *table, const GArray *rows, int64_t cell_period_ns, GArray *points)
{
    struct rate_unit own = column_unit(table);
    if (cell_period_ns > 0 && own.kind == UNIT_STATED && own.period_ns != cell_period_ns)
        own = (struct rate_unit){UNIT_UNKNOWN, .reason = "names a different unit than its cells"};
    else if (cell_period_ns > 0 && own.kind != UNIT_SCALED)
        own = (struct rate_unit){UNIT_STATED, 1, cell_period_ns, NULL};
    struct rate_unit unit = table->file->unit ? *table->file->unit : own;
    g_autofree char *column = problem_shown(table->names[table->rate]);
    if (unit.reason)
        return g_strdup_printf("column '%s' %s. Set " UNIT_ADVICE, column, unit.reason);
    unit.period_ns = unit.period_ns > 0 ? unit.period_ns : row_interval_ns(rows);
    if (unit.period_ns == 0)
        return g_strdup_printf("column '%s' has counts, but its rows are unevenly spaced. Set the producer's "
                               "'rate-unit' to the time that a count covers, such as 1/5m",
                               column);
    for (guint i = 0; i < points->len; i++) {
        double *rate = &g_array_index(points, struct rate_point, i).rate;
        *rate = *rate * unit.messages / ((double)unit.period_ns / NS_PER_S);
        if (*rate > 1e9)
            return g_strdup_printf("column '%s' exceeds 1000000000/s. Set " UNIT_ADVICE, column);
    }
    const char *name = table->file->name;
    g_autofree char *used = unit_text(unit), *summary = rate_points_summary(points);
    g_ptr_array_add(table->notes, g_strdup_printf("read column '%s' of '%s' as %s: %s", column, name, used, summary));
    if (unit.kind == UNIT_ASSUMED)
        g_ptr_array_add(table->notes,
                        g_strdup_printf("'%s' has no unit, so crashq assumes %s. Set " UNIT_ADVICE, name, used));
    const char *suspicion = table->file->unit ? NULL : column_suspicion(table->names[table->rate], unit, points);
    if (suspicion)
        g_ptr_array_add(table->notes, g_strdup_printf("column '%s' %s. Otherwise, set the producer's 'rate-unit'",
                                                      column, suspicion));
    g_autofree char *stated = own.kind == UNIT_STATED ? unit_text(own) : NULL;
    if (stated && !g_str_equal(stated, used))
        g_ptr_array_add(table->notes, g_strdup_printf("'rate-unit' overrides the %s that '%s' states", stated, name));
    return NULL;
}

/* ---- rows ---- */

static void row_clear(void *row)
{
    g_free(((struct rate_row *)row)->time);
    g_free(((struct rate_row *)row)->rate);
}

/* Skips a line that has neither a rate nor a time. */
static char *rows_read(const struct rate_table *table, GArray *points)
{
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(struct rate_row));
    g_array_set_clear_func(rows, row_clear);
    guint samples = 0;
    for (struct csv_reader csv = table->rows; *csv.next;) {
        struct rate_row row = {.line = csv.line};
        g_auto(GStrv) cells = csv_row_split(&csv);
        const char *rate = csv_cell_at(cells, table->rate);
        bool is_gap = !*rate || (!g_ascii_isdigit(*rate) && rate_text_matches(GAP, rate));
        row.time = g_strchomp(g_strjoin(" ", csv_cell_at(cells, table->time), csv_cell_at(cells, table->clock), NULL));
        row.rate = is_gap ? NULL : g_strdup(rate);
        samples += !is_gap;
        if (is_gap && time_form_of(row.time, table->unit_ns) == TIME_NONE)
            row_clear(&row);
        else
            g_array_append_val(rows, row);
    }
    if (samples < 2)
        return g_strdup("at least two rows with a rate must follow");
    int64_t cell_period_ns;
    char *problem = rate_rows_time(rows, (char)(table->mark ? table->mark : '.'), table->unit_ns);
    problem = problem ? problem : numbers_read(table, rows, points, &cell_period_ns);
    return problem ? problem : points_convert(table, rows, cell_period_ns, points);
}

static void cells_free(void *cells)
{
    g_strfreev(cells);
}

char *rate_file_read(const struct rate_file *file, GArray *points, GPtrArray *notes)
{
    g_autofree char *text = NULL, *problem = column_file_read(file->directory, file->name, &text);
    if (problem)
        return g_steal_pointer(&problem);
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(cells_free);
    struct rate_table table = {file, {.next = text, .line = 1}, titles, .notes = notes};
    bool found = header_find(&table);
    G_GNUC_UNUSED g_auto(GStrv) names = table.names; /* frees them */
    if (!found)
        return g_strdup_printf("'%s' needs a header such as timestamp,per_second and times such as 2026-03-01 10:00, "
                               "or offsets in a column named time_s",
                               file->name);
    problem = rate_column_find(&table);
    problem = problem ? problem : rows_read(&table, points);
    if (problem && !g_str_has_prefix(problem, "line ")) /* it concerns the header */
        return g_strdup_printf("'%s', line %u: %s", file->name, table.rows.line - 1, problem);
    return problem ? g_strdup_printf("'%s', %s", file->name, problem) : NULL;
}

char **rate_file_labels(const struct rate_file *file)
{
    g_autofree char *text = NULL, *unreadable = column_file_read(file->directory, file->name, &text);
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(cells_free);
    struct rate_table table = {file, {.next = text, .line = 1}, .titles = titles};
    bool found = !unreadable && header_find(&table);
    G_GNUC_UNUSED g_auto(GStrv) names = table.names; /* frees them */
    g_autofree char *problem = found ? rate_column_find(&table) : NULL;
    if (!found || problem)
        return NULL;
    g_autoptr(GStrvBuilder) labels = g_strv_builder_new();
    for (guint line = 0; line < titles->len; line++)
        for (char **cell = titles->pdata[line]; cell[0] && cell[1]; cell++)
            g_strv_builder_add(labels, cell[1]);
    g_strv_builder_add(labels, table.names[table.rate]);
    return g_strv_builder_end(labels);
}
