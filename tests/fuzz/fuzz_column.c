/* Recorded traffic: any input gives columns or one problem. In valid files, there are fewer rows than lines, no
 * time is negative, no size is zero, and arrivals do not begin at a Unix time. */
#include <string.h>

#include "models/base/rate_curve.h"
#include "sim/scenario/csv/column.h"
#include "sim/scenario/csv/timestamp.h"
#include "sim/scenario/csv/rate_file.h"
#include "tests/fuzz/bytes_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static uint32_t lines_of(const uint8_t *data, size_t size)
{
    uint32_t lines = size > 0 && data[size - 1] != '\n';
    for (size_t i = 0; i < size; i++)
        lines += data[i] == '\n' || data[i] == '\r';
    return lines;
}

static void read_as(enum column_kind kind, const uint8_t *data, size_t size)
{
    struct bytes_file file = bytes_file_open(data, size);
    struct columns columns = {0};
    char *problem = columns_read("/", file.path, kind, &columns);
    bytes_file_close(&file);
    CHECK((problem == NULL) == (columns.count > 0));
    CHECK(problem != NULL || columns.count < lines_of(data, size));
    for (uint32_t i = 0; i < columns.count; i++)
        CHECK(columns.times_ns[i] >= 0 && (columns.sizes == NULL || columns.sizes[i] > 0));
    if (columns.count > 0) {
        columns_sort(&columns);
        CHECK(columns_ascend(&columns));
        CHECK(kind == COLUMN_DURATIONS || columns.times_ns[0] < TIMESTAMP_MIN_NS);
    }
    g_free(columns.times_ns);
    g_free(columns.sizes);
    g_free(columns.note);
    g_free(problem);
}

/* A valid curve ascends in time, has finite rates, and never schedules a message in the past. */
static void read_as_rates(const struct rate_unit *unit, const uint8_t *data, size_t size)
{
    struct bytes_file file = bytes_file_open(data, size);
    g_autoptr(GArray) points = g_array_new(FALSE, FALSE, sizeof(struct rate_point));
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    const struct rate_file rates = {"/", file.path, unit ? "2" : NULL, unit};
    g_autofree char *problem = rate_file_read(&rates, points, notes);
    g_auto(GStrv) labels = rate_file_labels(&rates);
    bytes_file_close(&file);
    CHECK(problem != NULL || labels != NULL);
    CHECK((problem == NULL) == (notes->len > 0));
    struct rate_curve curve = {(struct rate_point *)(void *)points->data, points->len};
    for (uint32_t i = 0; problem == NULL && i < curve.count; i++) {
        struct rate_point point = curve.points[i];
        CHECK(point.time_ns > (i == 0 ? -1 : curve.points[i - 1].time_ns));
        CHECK(point.rate >= 0 && point.rate < 1e20);
        CHECK(rate_curve_reach_ns(&curve, point.time_ns, 1) >= point.time_ns);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    read_as_rates(NULL, data, size);
    read_as_rates(&(struct rate_unit){UNIT_STATED, .messages = 1000}, data, size);
    read_as(COLUMN_DURATIONS, data, size);
    read_as(COLUMN_ARRIVALS, data, size);
    return 0;
}
