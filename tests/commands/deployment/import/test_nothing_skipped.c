/* No reader skips a setting in silence. Each value of the sample files is changed, also to -1 and 0, and gets an
 * unknown key as its neighbour. The scenario, a note or a problem must show it, unless the sample lists the key. */
#include "tests/commands/deployment/audit/readings.h"

#define SEEDS "tests/fuzz/seeds/"
#define OWN "tests/commands/deployment/import/samples/"
#define OTHER_SERVICES "image=kbudde.*|build|AMQP_URL"
#define ACCESS "(?i:.*(pass|cookie|user|token|jaas|listen).*)"

/* The last three are regular expressions for KEY, or for KEY=VALUE. */
struct sample {
    const char *path, *companion;
    const char
        *irrelevant;   /* with the old value: a name, a statistic, or one that is overridden or left out with a note */
    const char *usual; /* with the new value, which means the same as a missing key */
    const char *free;  /* with the old value: its neighbours are no settings of the broker */
};

static const struct sample samples[] = {
    {SEEDS "definitions/api-queues.json", .irrelevant = "type|rate=176.0|vhost|durable=false|node=rabbit@a",
     .usual = "message_bytes=(0|-1)|(prefetch_count|consumers|messages)=-1", .free = "\\w+"},
    {SEEDS "definitions/lavinmq.json",
     .irrelevant = "name=(app|/|full)|hashing_algorithm|x-overflow|priority|vhost|src-uri",
     .usual = "(x-)?delivery-limit=-1", .free = "name=(app|copy)|hashing_algorithm|component|vhost|src-uri"},
    {SEEDS "definitions/nats-consumer.json", SEEDS "definitions/nats-stream.json", .irrelevant = "(durable_)?name",
     .usual = "(ack_wait|max_\\w+)=0|max_deliver=-1|num_replicas=3", .free = "(stream_)?name"},
    {SEEDS "definitions/nats-stream.json", .usual = "max_\\w+=0|max_msgs=-1", .free = "_nats.ver"},
    {SEEDS "manifests/compose-kafka.yaml", .free = "image|command"},
    {SEEDS "manifests/compose-rabbitmq.yaml", .irrelevant = OTHER_SERVICES, .free = OTHER_SERVICES},
    {SEEDS "manifests/helm-rabbitmq.yaml", .irrelevant = "repository|heartbeat=600|enabled=true|name=app|vhost",
     .free = "repository|tag|heartbeat=600|enabled=true|name=app"},
    {SEEDS "manifests/operator.yaml", .irrelevant = "apiVersion=v1|name|x-max-length",
     .usual = "(delivery-limit|max-length)=-1", .free = "apiVersion=v1|kind=Secret|name"},
    {SEEDS "manifests/strimzi.yaml", .irrelevant = "name|size", .free = "name|strimzi.io/cluster"},
    {SEEDS "lines/describe.txt", .irrelevant = "TopicId|Partition", .usual = "Leader=\\d", .free = "Topic"},
    {SEEDS "lines/server.properties", .irrelevant = "node.id|controller.quorum.voters"},
    {SEEDS "nats_conf/nats-server.conf", .irrelevant = "server_name|DATA|port|max_\\w+_store",
     .usual = "sync_interval=0"},
    {SEEDS "spring/application.yml", .irrelevant = "bootstrap-servers", .usual = "enableAutoCommit=0",
     .free = "acks=1|active|config.*|kafka.producer.retries"},
    {SEEDS "spring/application.properties", .usual = ".*(returns|heartbeat)=0", .free = "spring.config.*"},
    {SEEDS "config/rabbitmq.conf", OWN "plain.json", .irrelevant = ".*nodes.1"},
    {OWN "kafka-chart.yaml", .free = NULL},
    {OWN "nats-chart.yaml", .free = "tag"},
    {OWN "node.properties", .irrelevant = "log.dirs", .usual = "log.retention.bytes=-1"},
    {OWN "limits.json", .irrelevant = "internal|name=full", .usual = "x-max-priority=0"},
};

/* A KEY: VALUE or KEY=VALUE in a text. */
struct setting {
    const char *text;
    int start, key_end, value_start, end;
    char *key, *value;
};

typedef struct outcome {
    char *scenario; /* with all defaults; NULL after a problem */
    char *notes;
} outcome_t;

static void outcome_clear(outcome_t *outcome)
{
    g_free(outcome->scenario);
    g_free(outcome->notes);
}
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(outcome_t, outcome_clear)

static char *contents_of(const char *path)
{
    char *text = NULL;
    CHECK(g_file_get_contents(path, &text, NULL, NULL));
    return text;
}

/* The import of a text in which `middle` replaces the bytes from `start` to `end`. */
static outcome_t outcome_of(const struct sample *sample, const char *text, int start, int end, const char *middle)
{
    g_autofree char *changed = g_strdup_printf("%.*s%s%s", start, text, middle, text + end);
    g_autofree char *companion = sample->companion != NULL ? contents_of(sample->companion) : g_strdup("");
    struct import_file files[] = {{sample->path, changed, strlen(changed)},
                                  {sample->companion, companion, strlen(companion)}};
    g_autoptr(GPtrArray) problems = NULL;
    struct imported *imported =
        import_convert(&(struct import_request){files, .file_count = sample->companion ? 2 : 1}, &problems);
    if (imported == NULL)
        return (outcome_t){NULL, g_strdup(((const struct scenario_problem *)problems->pdata[0])->message)};
    g_auto(audited_t) audited = {imported, scenario_load_tree("sample", imported->tree, NULL, &problems)};
    GString *notes = g_string_new(NULL);
    for (guint i = 0; i < imported->notes->len; i++)
        g_string_append_printf(notes, "%s\n", ((const struct scenario_problem *)imported->notes->pdata[i])->message);
    GString *scenario = g_string_new(NULL);
    g_autofree char *filled = tree_inline(audited.scenario->tree);
    g_string_replace(g_string_append(scenario, filled), "168h", "7d", 0); /* as the import spells it */
    return (outcome_t){g_string_free(scenario, FALSE), g_string_free(notes, FALSE)};
}

static bool is_listed(const char *list, const char *key, const char *value)
{
    g_autofree char *pattern = g_strdup_printf("\\A(%s)(=|\\z)", list != NULL ? list : "");
    g_autofree char *line = g_strconcat(key, "=", value, NULL);
    return g_regex_match_simple(pattern, line, 0, 0);
}

static bool is_named(const outcome_t *outcome, const char *key)
{
    g_autofree char *name = g_strconcat(key, "'", NULL);
    return strstr(outcome->notes, name) != NULL;
}

static bool is_default(const struct sample *sample, const struct setting *setting, const outcome_t *outcome)
{
    g_auto(outcome_t) without = outcome_of(sample, setting->text, setting->key_end, setting->key_end, "ZEBRA");
    return g_strcmp0(outcome->scenario, without.scenario) == 0;
}

/* A special value that only brings back the default is skipped, too. */
static bool values_show(const struct sample *sample, const struct setting *setting, const outcome_t *before)
{
    const char *old = setting->value;
    if (is_listed(sample->irrelevant, setting->key, old) || is_named(before, setting->key))
        return true;
    g_autofree char *next = g_strdup_printf("%" G_GINT64_FORMAT, 2 * g_ascii_strtoll(old, NULL, 10) + 3);
    const char *other = g_str_equal(old, "true")            ? "false"
                        : g_str_equal(old, "false")         ? "true"
                        : g_ascii_isdigit(old[*old == '-']) ? next
                                                            : "zebra";
    const char *values[] = {other, "-1", "0"};
    bool all = true;
    for (size_t i = 0; i < G_N_ELEMENTS(values); i++) {
        if (g_str_equal(values[i], old) || is_listed(sample->usual, setting->key, values[i]))
            continue;
        g_auto(outcome_t) after = outcome_of(sample, setting->text, setting->value_start, setting->end, values[i]);
        if (g_str_equal(after.notes, before->notes) &&
            (g_strcmp0(after.scenario, before->scenario) == 0 || (i > 0 && is_default(sample, setting, &after)))) {
            print_error("%s: %s=%s, instead of %s, is skipped\n", sample->path, setting->key, values[i], old);
            all = false;
        }
    }
    return all;
}

/* The text between two settings in this place of the file. */
static char *separator_of(const struct setting *setting)
{
    const char *start = setting->text + setting->start, *line = start;
    while (line > setting->text && line[-1] != '\n')
        line--;
    bool begins_line = line + strspn(line, " -") == start;
    if (g_str_has_prefix(setting->text, "Topic:"))
        return g_strdup(setting->text[setting->key_end] == '=' ? "," : "\t");
    if (!begins_line || (*start == '"' && strchr("{[", *setting->text) != NULL))
        return g_strdup(", ");
    return g_strdup_printf("\n%.*s", (int)(start - line), line);
}

static bool neighbour_shows(const struct sample *sample, const struct setting *setting,
                            G_GNUC_UNUSED const outcome_t *before)
{
    if (is_listed(sample->free, setting->key, setting->value))
        return true;
    const char *text = setting->text, *key = setting->key;
    int kept = g_str_has_prefix(key, "spring.") ? (int)(strrchr(key, '.') + 1 - key) : 0;
    const char *name = strchr(key, '.') != NULL ? "zebra.zebra" : g_ascii_isupper(key[1]) ? "ZEBRA" : "zebra";
    g_autofree char *separator = separator_of(setting);
    g_autofree char *sign = g_strndup(text + setting->key_end, (gsize)(setting->value_start - setting->key_end));
    g_autofree char *added = g_strdup_printf("%s%.*s%s%s7%s%s", text[setting->start] == '"' ? "\"" : "", kept, key,
                                             name, sign, g_str_has_suffix(sign, "\"") ? "\"" : "", separator);
    g_auto(outcome_t) after = outcome_of(sample, text, setting->start, setting->start, added);
    if (!is_named(&after, name))
        print_error("%s: a key beside %s=%s is skipped. %s\n", sample->path, key, setting->value,
                    after.scenario ? "" : after.notes);
    return is_named(&after, name);
}

static void settings_check(bool (*shows)(const struct sample *, const struct setting *, const outcome_t *))
{
    g_autoptr(GRegex) pattern = g_regex_new("(?<![^\\s{,])\"?([\\w./-]+)\"?(?:: +| *= "
                                            "*)\"?(?![\\w.]+=)(\\$\\{.*?\\}|[\\w/^.$-](?:\\$\\{.*?\\}|[^\\s,;}\"])*)",
                                            0, 0, NULL);
    guint skipped = 0;
    for (const struct sample *sample = samples; sample < samples + G_N_ELEMENTS(samples); sample++) {
        g_autofree char *text = contents_of(sample->path);
        g_auto(outcome_t) before = outcome_of(sample, text, 0, 0, "");
        g_autoptr(GMatchInfo) match = NULL;
        assert_non_null(before.scenario);
        assert_true(g_regex_match(pattern, text, 0, &match));
        for (; g_match_info_matches(match); g_match_info_next(match, NULL)) {
            g_autofree char *key = g_match_info_fetch(match, 1), *value = g_match_info_fetch(match, 2);
            struct setting setting = {text, .key = key, .value = value};
            g_match_info_fetch_pos(match, 0, &setting.start, NULL);
            g_match_info_fetch_pos(match, 1, NULL, &setting.key_end);
            g_match_info_fetch_pos(match, 2, &setting.value_start, &setting.end);
            skipped += !is_listed(ACCESS, key, "") && !shows(sample, &setting, &before);
        }
    }
    assert_int_equal(skipped, 0);
}

static void each_changed_value_changes_the_scenario_or_a_note(G_GNUC_UNUSED void **state)
{
    settings_check(values_show);
}

static void each_unknown_key_is_named(G_GNUC_UNUSED void **state)
{
    settings_check(neighbour_shows);
}

static void a_topic_without_a_time_limit_keeps_its_records(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{TOPICS("retention.ms=-1")}, .has = "retention: {time: unlimited}"},
                   {{TOPICS("retention.ms=9223372036854775807")}, .has = "retention: {time: unlimited}"},
                   {{TOPICS(""), "node\nlog.dirs=/d\nlog.retention.hours=-1"}, .has = "retention: {time: unlimited}"},
                   {{TOPICS("cleanup.policy=compact")}, "retention: {time: unlimited}", .caveat = "compaction"});
}

static void an_unknown_block_is_unread_under_one_name(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{"values\nimage: {repository: confluentinc/cp-kafka, tag: 7.5.0}\n"
          "environment: [{name: KAFKA_LOG_RETENTION_HOURS, value: '1'}, {name: KAFKA_SSL_KEY, value: hunter2}]"},
         .caveat = "not read: value 'environment'\n"},
        {{"values\nclustering: {forceBoot: true}\nresources: {limits: {cpu: 1}}\nsidecars: []"},
         .caveat = "not read: value 'clustering.forceBoot'\n"},
        {{"compose\nservices: {n: {image: cloudamqp/lavinmq, command: --bind a --no-sync}}"},
         .caveat = "not read: option 'no-sync'\n"});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_changed_value_changes_the_scenario_or_a_note),
        cmocka_unit_test(each_unknown_key_is_named),
        cmocka_unit_test(a_topic_without_a_time_limit_keeps_its_records),
        cmocka_unit_test(an_unknown_block_is_unread_under_one_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
