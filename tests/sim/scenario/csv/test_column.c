/* Recorded traffic as spreadsheets save it gives the exact times, or a problem that names the cause. */
#include "tests/sim/scenario/loaded.h"

#include "sim/scenario/csv/column.h"
#include "tests/fuzz/bytes_file.h"

/* `expected` is a part of the problem, or of the rows as "[NANOSECONDS/BYTES ...] NOTE". */
static void assert_read(const char *text, const char *expected)
{
    struct bytes_file file = bytes_file_open((const uint8_t *)text, strlen(text));
    struct columns columns = {0};
    char *problem = columns_read("/", file.path, COLUMN_ARRIVALS, &columns);
    bytes_file_close(&file);
    GString *read = g_string_new(problem ? problem : "[");
    for (uint32_t i = 0; i < columns.count; i++)
        g_string_append_printf(read, "%s%" G_GINT64_FORMAT "/%u", i > 0 ? " " : "", columns.times_ns[i],
                               columns.sizes ? columns.sizes[i] : 0);
    g_string_append_printf(read, "] %s", columns.note ? columns.note : "");
    if (!strstr(read->str, expected))
        fail_msg("%s\ngives %s, not %s", text, read->str, expected);
    g_string_free(read, TRUE);
    g_free(columns.times_ns);
    g_free(columns.sizes);
    g_free(columns.note);
    g_free(problem);
}

static void all_forms_of_a_table_give_the_same_rows(void **state)
{
    (void)state;
    static const char *const forms[] = {
        "time_s,size_bytes\n0.05,1024\n1.25,7",
        "\xef\xbb\xbf\"time_s\",\"size_bytes\"\r\n\"0.05\",\"1,024\"\r\n\"1.25\",\"7\"\r\n",
        "sep=;\ntime_s;size_bytes\n0,05;1.024\n1,250;7\n",
        "Monday,,\n,,\nTime (ms), Size [bytes],\n50, 1024.0,\n,,\n1250, 7,\n\n",
        "size_bytes\ttime_s\r1024\t5.00E-02\r7\t1.2499999999999999999999\r",
        ",time_s,remark,size_bytes\n0,.05,\"a,\n\"\"b\"\"\",1024\n1,1.25,caf\xe9,7\n",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++)
        assert_read(forms[i], "[50000000/1024 1250000000/7]");
}

static void other_rows_decide_between_decimals_and_thousands(void **state)
{
    (void)state;
    assert_read("time_us\n1,250\n2,5\n", "[1250/0 2500/0]");
    assert_read("time_us\n\"1,250\"\n2.5\n", "[1250000/0 2500/0]");
    assert_read("time_us\n1.250\n", "[1250/0]");
    assert_read("time_us\n1,250\n", "line 2: '1,250' can have decimals or thousands");
    assert_read("time_us;size_bytes\n1.250;1\n", "line 2: '1.250' can have decimals or thousands");
    assert_read("time_us\n0.5\n0,6\n", "line 3: '0,6' is not a time");
}

static void no_row_or_column_is_dropped_silently(void **state)
{
    (void)state;
    assert_read("latency_ms,count\n1,500\n", "have no effect: 'count'");
    assert_read("time_s\n1,64\n", "its commas are decimal marks");
    assert_read("time_s,latency_ms\n1,2\n", "'latency_ms' is a second column of times");
    assert_read("time_s,size_kb\n1,2\n", "needs sizes in bytes");
    assert_read("time_s,size_bytes\n1,5,256\n", "line 2: the row has 3 columns, but the header has 2");
    assert_read("time_s,size_bytes\n1\n", "line 2: the size is missing");
    assert_read("time_s,remark\n1,\"a\n2,b\n", "line 2: a closing double quote is missing");
    assert_read("1\ntime_s\n2\n", "needs a header line");
    assert_read("time_s\n1\nTotal\n", "line 3: 'Total' is not a time");
    assert_read("time_s\n1e30\n", "line 2: '1e30' is not a time");
}

static void dates_and_unix_times_count_from_the_first_row(void **state)
{
    (void)state;
    static const char *const forms[] = {
        "time_s,size_bytes\n1772359200.120,256\n1772359201.500,300\n",
        "time_ms,size_bytes\n1772359200120,256\n1772359201500,300\n",
        "ts,size\n1772359200.12,256\n1772359201.5,300\n",
        "Timestamp,size\n1772359200120000,256\n1772359201500000,300\n",
        "timestamp,size\n2026-03-01T10:00:00.120Z,256\n2026-03-01T10:00:01.500Z,300\n",
        "Export of times\n\nsize;created_at\n256;2026-03-01 10:00:00,12\n300;2026-03-01 10:00:01,5\n",
        "time,size\n2026-02-28T23:59:59.62Z,256\n2026-03-01 01:30:01 +01:30,300\n",
        "time,size\n20241231T235958.62-0500,256\n2025-01-01 05:00 UTC,300\n",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++)
        assert_read(forms[i], "[0/256 1380000000/300]");
    assert_read("time\n2026-03-01T10:00:00.000001Z\n2026-03-01T10:00:00.000003999Z\n", "[0/0 2000/0]");
    assert_read("timestamp,time_s\n2026-03-01T10:00:00Z,7\n", "[7000000000/0]");
}

static void the_dates_of_exports_are_read(void **state)
{
    (void)state;
    static const char *const dates[] = {
        "2026-03-01 10:00Z",      "2026/03/01 10:00:00 UTC",
        "2026-03-01 10:00 GMT",   "2026-03-01 11:00:00 +01",
        "2026-03-01t10:00:00z",   "20260301T1000Z",
        "2026-03-01 04:30-05:30", "2026-03-01T10:00:00.0000000+00:00",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(dates); i++) {
        g_autofree char *text = g_strdup_printf("time\n2026-03-01T09:59:59Z\n%s\n", dates[i]);
        assert_read(text, "[0/0 1000000000/0]");
    }
    assert_read("time\n2026-03-01 10:00\n2026/03/01 10:00:01\n", "[0/0 1000000000/0]");
}

static void a_doubtful_date_is_refused(void **state)
{
    (void)state;
    assert_read("time\n01/03/2026 10:00:00\n", "line 2: '01/03/2026 10:00:00' is neither a date such as 2026-03-01T");
    assert_read("time\n2026-02-29T10:00:00Z\n", "is neither a date");
    assert_read("time\n2026-03-01 10:00:00.5 12\n", "is neither a date");
    assert_read("time\n2026-03-01T10:00/11:00\n", "is neither a date");
    assert_read("time\n2026-03-01 10:00:00 PM\n", "is neither a date");
    assert_read("time\n2026-03-01T10:00:00Z\n2026-03-01T10:00:01\n", "has no time zone, unlike the rows before it");
    assert_read("time\n1772359200\n5\n", "line 3: '5' is neither");
    assert_read("time_s\n1772359200120\n", "does not fit the unit of its column");
    assert_read("time\n5\n", "needs a header line with columns and units");
    assert_read("created_at,sent_at\n1772359200,1772359201\n", "'sent_at' is a second column of times");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_forms_of_a_table_give_the_same_rows),
        cmocka_unit_test(other_rows_decide_between_decimals_and_thousands),
        cmocka_unit_test(no_row_or_column_is_dropped_silently),
        cmocka_unit_test(dates_and_unix_times_count_from_the_first_row),
        cmocka_unit_test(the_dates_of_exports_are_read),
        cmocka_unit_test(a_doubtful_date_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
