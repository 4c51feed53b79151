/* Recorded traffic as spreadsheets save it gives the exact times, or a problem that names the cause. */
#include "tests/sim_scenario/loaded.h"

#include "sim/scenario/column.h"
#include "tests/fuzz/bytes_file.h"

/* `expected` is a part of the problem, or of the rows as "[NANOSECONDS/BYTES ...] NOTE". */
static void assert_read(const char *text, const char *expected)
{
    struct bytes_file file = bytes_file_open((const uint8_t *)text, strlen(text));
    struct columns columns = {0};
    char *problem = columns_read("/", file.path, &columns);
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_forms_of_a_table_give_the_same_rows),
        cmocka_unit_test(other_rows_decide_between_decimals_and_thousands),
        cmocka_unit_test(no_row_or_column_is_dropped_silently),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
