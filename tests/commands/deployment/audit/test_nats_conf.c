/* The configuration of a NATS server means to an import what it means to the server. */
#include "tests/commands/deployment/audit/readings.h"

#define STREAM(more) "stream\n{\"name\": \"S\", \"subjects\": [\"s\"], \"retention\": \"workqueue\"" more "}"
#define ONE STREAM("")
#define THREE STREAM(", \"num_replicas\": 3")
#define STORED(more) "nats.conf\njetstream { store_dir: /data, " more " }\n"
#define ROUTED(name, routes) STORED("") "server_name: " name "\ncluster { name: c, port: 6222, routes: [" routes "] }"

static void the_sync_interval_becomes_the_fsync(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{STORED("sync_interval: always"), ONE}, .has = "S: {fsync: each}"},
        {{STORED("Sync = \"30s\""), ONE}, .has = "fsync: {background: 30s}"},
        {{STORED("sync_interval 500ms"), ONE}, .has = "fsync: {background: 500ms}"},
        {{STORED("sync_interval: 1k"), ONE}, .has = "fsync: {background: 1000s}"},
        {{STORED("sync_interval: 2m"), ONE}, "background", .lacks = "background: 2m}"},
        {{STORED("sync_interval: 0"), ONE}, .lacks = "fsync"},
        {{STORED("sync_interval: $SYNC"), ONE}, .lacks = "fsync", .caveat = "from the environment"},
        {{STORED("sync_interval: hunter2"), ONE}, .problem = "nats.conf:1: 'sync_interval' must be"},
        {{STORED("sync: always"), STREAM(", \"persist_mode\": \"async\"")}, .lacks = "fsync", .caveat = ""},
        {{STORED("sync: always"), STREAM(", \"metadata\": {\"_nats.ver\": \"2.9.10\"}")},
         .lacks = "fsync",
         .caveat = "does not start"},
        {{STORED("sync: always"), "b\njetstream { store_dir: /data }", ONE}, .lacks = "fsync", .caveat = "differ"});
}

static void a_later_block_replaces_an_earlier_one(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{STORED("sync: always") "jetstream { store_dir: /data }", ONE}, .lacks = "fsync"},
                   {{STORED("") "jetstream { sync: always }", ONE}, "fsync: each", .caveat = "temporary directory"},
                   {{STORED("") "jetstream: disabled", ONE}, .caveat = "JetStream is not enabled"},
                   {{STORED("enabled: false"), ONE}, .caveat = "JetStream is not enabled"},
                   {{STORED("max_file: 0"), ONE}, .caveat = "limit of its storage is 0"},
                   {{STORED("max_mem: 0"), ONE}, .has = "S: {}"},
                   {{STORED("") "accounts { A { mappings { a: b } } }", ONE}, .caveat = "'accounts.A.mappings'"});
}

static void variables_and_includes_have_their_scope(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{"a\nS: 5s; S = always\njetstream { store: /d, sync: $S }", ONE}, .has = "fsync: each"},
        {{"a\nx { S: always }\njetstream { store: /d, sync: $S }", ONE}, .caveat = "from the environment"},
        {{STORED("include 'etc/more'"), "conf/more\nsync: always", ONE}, .has = "fsync: each"},
        {{"b\njetstream { sync: always }", "a\ninclude b\njetstream { store: /d }", ONE}, .lacks = "fsync"},
        {{"a\nport: 4222, S: always\ninclude b", "b\njetstream { store: /d, sync: $S }", ONE}, .caveat = "environment"},
        {{STORED("") "include more.conf", ONE}, .caveat = "add it to the command: file 'more.conf'"},
        {{STORED("") "include nats.conf"}, .problem = "cannot include itself"},
        {{"a\n{\n  \"jetstream\": {\"store_dir\": \"/d\", \"sync\": \"always\"}\n}", ONE}, .has = "fsync: each"});
}

static void routes_show_the_least_size_of_the_cluster(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{ROUTED("a", "'nats://b:6222', 'nats://c:6222'"), THREE}, .has = "nodes: 3"},
        {{ROUTED("a", "nats://u:hunter2@a:6222\nnats://b:6222"), ONE}, .has = "nodes: 2"},
        {{ROUTED("a", "$SEED"), THREE}, .has = "replicas: 3"},
        {{ROUTED("$POD", "nats://a:6222, nats://b:6222, nats://c:6222"), ONE}, .has = "nodes: 3"},
        {{STORED(""), THREE}, .lacks = "quorum", .caveat = "too few nodes"},
        {{"compose\nservices: {n: {image: 'nats:2.11', command: '-js -sd /data', volumes: ['v:/data']}}", ONE},
         .has = "S: {}"},
        {{"compose\nservices: {n: {image: 'nats:2.11', command: '-js', volumes: ['v:/data']}}", ONE},
         .caveat = "no volume holds"});
}

/* tests/commands/deployment/import/real_readers asks the server. */
static void a_file_that_the_server_refuses_is_unread(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{STORED("") "sync_interval: always", ONE}, .lacks = "fsync", .caveat = "setting 'sync_interval'"},
        {{STORED("sync_always: true"), ONE}, .caveat = "'jetstream.sync_always'"},
        {{STORED("sync_interval: 1.5s"), ONE}, .caveat = "put it in quotes"},
        {{STORED("sync_interval: '1.5s'") "listen: 127.0.0.1:4222", ONE}, .has = "background"},
        {{STORED("") "store_dir: /data", ONE}, .caveat = "a second 'store_dir'"},
        {{STORED("") "cluster { port: 6222 }", ONE}, .caveat = "'server_name', 'cluster.name', 'cluster.routes'"},
        {{STORED("") "cluster { name: c, port: 6222, routes: [nats://b:6222] }",
          "compose\nservices: {n: {image: 'nats:2.11', command: '-c /nats.conf -n a', volumes: ['v:/data']}}", ONE},
         .has = "S: {}"},
        {{ONE, "c\n{\"durable_name\": \"c\", \"num_replicas\": 3}"}, .caveat = "more replicas than its stream"});
}

static void wrong_syntax_has_its_line_and_quotes_nothing(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{"a\nport: 4222\njetstream {\n  key: hunter2"}, .problem = "a:2: this '{' is never closed"},
                   {{STORED("") "token: \"hunter2\n"}, .problem = "nats.conf:2: this quote"},
                   {{STORED("") "token: my hunter2"}, .problem = "nats.conf:2: expected a new line"},
                   {{STORED("") "token: \"\\hunter2\""}, .problem = "only the escapes"},
                   {{"a\nserver_name:\njetstream: on"}, .problem = "a:1: expected a value"},
                   {{STORED("") "routes: [a,, b]"}, .problem = "expected a value"},
                   {{STORED("") "a: [[[[[[[[[[[[[[[[[[[[[[[[[[[[[["}, .problem = "24 levels"});
}

static void variables_cannot_multiply_a_small_file(G_GNUC_UNUSED void **state)
{
    g_autoptr(GString) text = g_string_new(STORED("") "v: 1\n");
    for (int i = 0; i < 12; i++)
        g_string_append(text, "v: [$v, $v, $v, $v, $v, $v, $v, $v]\n");
    reading_check(&(struct reading){{text->str}, .problem = "more than 500000 values"});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_sync_interval_becomes_the_fsync),
        cmocka_unit_test(a_later_block_replaces_an_earlier_one),
        cmocka_unit_test(variables_and_includes_have_their_scope),
        cmocka_unit_test(routes_show_the_least_size_of_the_cluster),
        cmocka_unit_test(a_file_that_the_server_refuses_is_unread),
        cmocka_unit_test(wrong_syntax_has_its_line_and_quotes_nothing),
        cmocka_unit_test(variables_cannot_multiply_a_small_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
