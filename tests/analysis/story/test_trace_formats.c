/* The formats of a trace: valid JSON, and a diagram in which no text hides another one. */
#include "commands/study/trace/trace.h"
#include "models/base/units.h"
#include "tests/support/json_text.h"
#include "tests/support/recorded_trace.h"

static const struct trace_filter everything = {.scope = TRACE_ALL};

/* ---- JSON ---- */

static void each_event_is_an_object_on_its_own_line(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(late_copies);
    char *text = trace_written(scenario, 1, &everything, TRACE_JSONL);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    guint count = g_strv_length(lines);
    assert_true(count > 1000);
    assert_string_equal(lines[count - 1], ""); /* the last line ends, too */
    for (guint i = 0; i + 1 < count; i++) {
        g_autoptr(GHashTable) json = json_read(lines[i]);
        assert_non_null(json);
        assert_true(g_hash_table_contains(json, "time") && g_hash_table_contains(json, "event"));
    }
    g_free(text);
    scenario_free(scenario);
}

static guint words_count(const char *text, const char *word)
{
    guint count = 0;
    for (const char *at = strstr(text, word); at != NULL; at = strstr(at + 1, word))
        count++;
    return count;
}

static void a_perfetto_trace_is_one_json_object_with_both_ends_of_each_arrow(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(late_copies);
    char *text = trace_written(scenario, 1, &everything, TRACE_PERFETTO);
    g_autoptr(GHashTable) json = json_read(text);
    assert_non_null(json);
    assert_true(words_count(text, "\"flow_out\"") > 1000);
    assert_int_equal(words_count(text, "\"flow_out\""), words_count(text, "\"flow_in\""));
    assert_int_equal(words_count(text, "\"ph\": \"B\""), words_count(text, "\"ph\": \"E\""));
    g_free(text);
    scenario_free(scenario);
}

/* ---- the diagram ---- */

struct box {
    double left, top, right, bottom;
};

/* Until the end of the element; an entity such as &apos; is one letter. */
static guint letters_count(const char *text)
{
    guint count = 0;
    for (const char *at = text; *at != '<'; at++, count++)
        at = *at == '&' ? strchr(at, ';') : at;
    return count;
}

/* The place of a text, whose letters are at most as wide as those of a common font. The halo of a label is left out. */
static gboolean text_box(const char *element, struct box *ret_box)
{
    char style[16];
    double x, y, letter = 6.6, height = 9;
    if (sscanf(element, "<text class=\"%15[^\"]\" x=\"%lf\" y=\"%lf\">", style, &x, &y) != 3)
        return FALSE;
    if (strcmp(style, "halo") == 0)
        return FALSE;
    if (strcmp(style, "label") == 0)
        letter = 5.5;
    if (strcmp(style, "later") == 0)
        letter = 6;
    double width = letter * (double)letters_count(strchr(element, '>') + 1);
    gboolean centred = strcmp(style, "label") == 0 || strcmp(style, "name") == 0;
    gboolean ends = strcmp(style, "time") == 0 || strcmp(style, "later") == 0;
    double left = centred ? x - width / 2 : ends ? x - width : x;
    *ret_box = (struct box){.left = left, .top = y - height, .right = left + width, .bottom = y + 1};
    return TRUE;
}

static void texts_are_apart(const char *svg)
{
    double width, height;
    g_autoptr(GArray) boxes = g_array_new(FALSE, FALSE, sizeof(struct box));
    assert_int_equal(sscanf(strstr(svg, "viewBox"), "viewBox=\"0 0 %lf %lf\"", &width, &height), 2);
    for (const char *at = strstr(svg, "<text"); at != NULL; at = strstr(at + 1, "<text")) {
        struct box box;
        if (!text_box(at, &box))
            continue;
        if (box.left < 0 || box.top < 0 || box.right > width || box.bottom > height)
            fail_msg("outside of the diagram: %.60s", at);
        for (guint i = 0; i < boxes->len; i++) {
            const struct box *other = &g_array_index(boxes, struct box, i);
            if (box.left < other->right && other->left < box.right && box.top < other->bottom &&
                other->top < box.bottom)
                fail_msg("it hides another text: %.60s", at);
        }
        g_array_append_val(boxes, box);
    }
    assert_true(boxes->len > 10);
}

static void no_text_of_a_diagram_hides_another_one(void **state)
{
    (void)state;
    static const char apart[] =
        "name: apart\n"
        "duration: 2s\n"
        "cluster: {nodes: 5, detector: {timeout: 200ms}, client-detector: {timeout: 200ms}}\n"
        "queues: {orders: {replication: passive, replicas: 5}}\n"
        "producers: {a-producer-with-a-long-name: {queue: orders, every: 10ms, messages: 150}}\n"
        "consumers: {worker: {queue: orders, count: 9, service: 30ms, prefetch: 1}}\n"
        "faults: [{name: apart, at: uniform(500ms..1s), partition: [[n1], [n2, n3, n4, n5]], for: 500ms}]\n";
    const char *const scenarios[] = {late_copies, apart};
    for (size_t i = 0; i < G_N_ELEMENTS(scenarios); i++) {
        struct scenario *scenario = scenario_of(scenarios[i]);
        struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
        for (guint64 seed = 1; seed <= 10; seed++) {
            struct trace_filter filters[] = {
                {.scope = TRACE_CLUSTER},
                {.scope = TRACE_PERIOD, .from_ns = 600 * NS_PER_MS, .to_ns = 800 * NS_PER_MS},
                {.scope = TRACE_MESSAGE, .message = {.producer = shape->node_count, .sequence = 60 + 5 * seed}}};
            for (size_t filter = 0; filter < G_N_ELEMENTS(filters); filter++) {
                char *svg = trace_written(scenario, seed, &filters[filter], TRACE_SVG);
                texts_are_apart(svg);
                g_free(svg);
            }
        }
        shape_free(shape);
        scenario_free(scenario);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_event_is_an_object_on_its_own_line),
        cmocka_unit_test(a_perfetto_trace_is_one_json_object_with_both_ends_of_each_arrow),
        cmocka_unit_test(no_text_of_a_diagram_hides_another_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
