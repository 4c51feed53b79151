/* Recorded traffic: any input gives columns or one problem. In valid files, there are fewer rows than lines, no
 * time is negative, no size is zero, and arrivals do not begin at a Unix time. */
#include <string.h>

#include "sim/scenario/column.h"
#include "sim/scenario/moment.h"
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
        CHECK(kind == COLUMN_DURATIONS || columns.times_ns[0] < MOMENT_MIN_NS);
    }
    g_free(columns.times_ns);
    g_free(columns.sizes);
    g_free(columns.note);
    g_free(problem);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    read_as(COLUMN_DURATIONS, data, size);
    read_as(COLUMN_ARRIVALS, data, size);
    return 0;
}
