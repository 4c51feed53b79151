/* An import gives the cluster that the files make, or has a doubt. It never gives a safer one. */
#include "tests/commands/deployment/audit/readings.h"

#define VOTERS "controller.quorum.voters=7@a:9093,8@b:9093,9@c:9093\nlog.dirs=/data\n"
#define BROKER(more) "broker\nprocess.roles=broker\nnode.id=1\noffsets.topic.replication.factor=3\n" VOTERS more
#define CONTROLLER(more) "controller\nprocess.roles=controller\nnode.id=7\n" VOTERS more
#define NODE(id, more) "node" #id "\nprocess.roles=broker,controller\nnode.id=" #id "\n" VOTERS more
#define VERSIONED(version) "image\nservices: {k: {image: 'apache/kafka:" version "', scale: 0}}"
#define LABELLED(labels)                                                                                               \
    "topic\n{\"apiVersion\": \"kafka.strimzi.io/v1\", \"kind\": \"KafkaTopic\", \"metadata\": {\"name\": \"t\", "      \
    "\"labels\": {" labels "}}, \"spec\": {\"replicas\": 3}}"
#define RESOURCE LABELLED("\"strimzi.io/cluster\": \"shop\"")
#define SERVICE(name, source, target, node) name ": {volumes: ['" source ":" target "'], " node "}, "
#define SERVICES(target, node)                                                                                         \
    "compose\nservices: {" SERVICE("a", "a", target, node) SERVICE("b", "b", target, node)                             \
        SERVICE("c", "c", target, node) "}"
#define KAFKA(image, volume, variables) SERVICES(volume, "image: '" image "', environment: {" variables "}")
#define RABBIT(more) SERVICES("/var/lib/rabbitmq", "image: 'rabbitmq:4.2.5', " more)
#define QUORUM_QUEUE "definitions\n{" V4 "'queues': [" QUEUE("q", QUORUM) "]}"

static void separate_controllers_decide_their_settings(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{BROKER("min.insync.replicas=2"), CONTROLLER(""), RESOURCE}, .lacks = "min-in-sync", .caveat = "controllers'"},
        {{BROKER("default.replication.factor=3"), CONTROLLER("")}, .lacks = "replicas: 3", .caveat = "no topics"},
        {{CONTROLLER("num.partitions=4"), BROKER("num.partitions=2")}, "partitions: 4", .caveat = "no topics"},
        {{CONTROLLER("unclean.leader.election.enable=true"), BROKER(""), RESOURCE}, .has = "kind: unclean"},
        {{BROKER("unclean.leader.election.enable=true"), CONTROLLER(""), RESOURCE}, .lacks = "unclean"},
        {{BROKER("broker.session.timeout.ms=4000"), CONTROLLER(""), RESOURCE}, "controllers: 3", .lacks = "alpha"},
        {{CONTROLLER("log.flush.interval.messages=1"), BROKER(""), RESOURCE}, .lacks = "fsync"},
        {{BROKER("min.insync.replicas=2"), RESOURCE}, .caveat = "add a controller's settings"},
        {{CONTROLLER("min.insync.replicas=2"), RESOURCE}, .caveat = "add a broker's settings"},
        {{BROKER(""), CONTROLLER("min.insync.replicas=2"), RESOURCE, VERSIONED("3.8.0")},
         .lacks = "min-in",
         .caveat = ""},
        {{"values\nkraft: {enabled: true}\ncontroller: {replicaCount: 3}\nbroker: {extraConfig: min.insync.replicas=2}",
          RESOURCE},
         .lacks = "min-in-sync"});
}

static void a_setting_of_one_node_is_not_that_of_all(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{NODE(7, "min.insync.replicas=2"), NODE(8, ""), RESOURCE}, .caveat = "the nodes differ"},
                   {{NODE(7, ""), NODE(8, "min.insync.replicas=2"), RESOURCE}, .caveat = "the nodes differ"},
                   {{NODE(7, "min.insync.replicas=2"), NODE(8, "min.insync.replicas=2"), RESOURCE}, .has = "sync: 2"},
                   {{NODE(7, "log.flush.interval.messages=1"), TOPICS("")}, .lacks = "fsync"});
}

static void segments_and_checks_count_for_retention(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{TOPICS("retention.ms=20000,segment.ms=5000"), NODE(7, "log.retention.check.interval.ms=1000")},
         .has = "retention: {time: 20s, segment-time: 5s, check: 1s}"},
        {{TOPICS("retention.ms=-1,retention.bytes=4096"), NODE(7, "log.segment.bytes=1024\nlog.roll.hours=1")},
         .has = "retention: {time: unlimited, size: 4KiB, segment-time: 1h, segment-size: 1KiB}"},
        {{TOPICS("retention.ms=0")}, .caveat = "the nearest 'time'"},
        {{TOPICS("segment.index.bytes=1024")}, .caveat = "segment.index.bytes"},
        {{TOPICS("segment.jitter.ms=0")}, .has = "time: 7d"},
        {{TOPICS(""), NODE(7, "controlled.shutdown.enable=false")}, .caveat = "controlled.shutdown"},
        {{TOPICS(""), NODE(7, "log.dirs=/data,/tmp/kafka")}, .caveat = "temporary directory"});
}

static void groups_have_the_replicas_and_the_minimum_of_their_offsets(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{"topics\n" TOPIC("t", 3, "1,2,3", "") TOPIC("__consumer_offsets", 1, "2", "")}, .has = "offset-replicas: 1"},
        {{"topics\n" TOPIC("t", 3, "1,2,3", "")
              TOPIC("__consumer_offsets", 3, "1,2,3", "min.insync.replicas=3,cleanup.policy=compact")},
         .has = "offset-min-in-sync: 3"},
        {{NODE(7, "min.insync.replicas=2"), RESOURCE}, .has = "offset-min-in-sync: 2"},
        {{RESOURCE}, .caveat = "no file names the replicas of __consumer_offsets"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami", ""), RESOURCE}, .has = "offset-replicas: 1"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami", "KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: 5"), RESOURCE},
         .caveat = "no group can begin"});
}

static void each_image_has_its_own_prefix(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{KAFKA("apache/kafka:4.0.0", "/tmp", "KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: 3, KAFKA_CREATE_TOPICS: 'o:1:3'")},
         "queues: {example: {kind: log, retention",
         .caveat = "no topics"},
        {{KAFKA("confluentinc/cp-kafka:7.8.0", "/var/lib/kafka/data", "KAFKA_CFG_MIN_INSYNC_REPLICAS: 2"), RESOURCE},
         .lacks = "min-in-sync"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami", "KAFKA_MIN_INSYNC_REPLICAS: 2"), RESOURCE}, .lacks = "min-in-sync"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami", "KAFKA_DEFAULT_REPLICATION_FACTOR: 3")}, "replicas: 3", .caveat = ""},
        {{KAFKA("wurstmeister/kafka:2.13-2.8.1", "/kafka", "KAFKA_CREATE_TOPICS: 'o:1:3'")},
         "o: {kind: log, replication: passive, replicas: 3",
         .caveat = "without 'hostname'"},
        {{KAFKA("shop/kafka:3.8.0", "/data", "KAFKA_MIN_INSYNC_REPLICAS: 2"), RESOURCE}, .caveat = "image of Kafka"},
        {{KAFKA("apache/kafka:4.0.0", "/tmp", "KAFKA_MIN_INSYNC_REPLICAS: '${ISR:-2}'"), RESOURCE},
         .caveat = "the environment can set it"});
}

static void a_volume_must_hold_the_messages(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{KAFKA("apache/kafka:4.0.0", "/kafka/logs", "KAFKA_LOG_DIRS: /kafka/logs"), RESOURCE}, .has = "nodes: 3"},
        {{KAFKA("apache/kafka:4.0.0", "/kafka/log", "KAFKA_LOG_DIRS: /kafka/logs"), RESOURCE},
         .caveat = "no volume holds"},
        {{KAFKA("apache/kafka:4.0.0", "/var/lib/kafka/data", "KAFKA_NODE_ID: 1"), RESOURCE},
         .caveat = "(/tmp/kafka-logs)"},
        {{KAFKA("apache/kafka:4.0.0", "/tmp:ro", ""), RESOURCE}, .caveat = "without a volume"},
        {{RABBIT("scale: 1")}, .caveat = "without 'hostname'"});
}

#define ONE(image, more) "compose\nservices: {mq: {image: '" image "', " more "}}"
#define NAMED(volume, more) ONE("rabbitmq:4.2.5", "hostname: mq.shop, volumes: ['" volume "'], " more)
#define CLASSIC_QUEUE "definitions\n{" V4 "'queues': [" QUEUE("q", "") "]}"
#define NODES "/var/lib/rabbitmq/mnesia"

static void a_node_of_rabbitmq_has_the_directory_of_its_name(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{NAMED("v:" NODES "/rabbit@other", ""), CLASSIC_QUEUE}, .caveat = "(" NODES "/rabbit@mq)"},
        {{NAMED("v:" NODES "/rabbit@mq", ""), CLASSIC_QUEUE}, .has = "q:"},
        {{NAMED("v:" NODES "/rabbit@mq/quorum", ""), CLASSIC_QUEUE}, .caveat = "no volume holds"},
        {{NAMED("v:" NODES "/rabbit@mq", "environment: [RABBITMQ_USE_LONGNAME=true]"), CLASSIC_QUEUE},
         .caveat = "no volume holds"},
        {{NAMED("v:" NODES "/rabbit@mq", "environment: [RABBITMQ_NODENAME=hare]"), CLASSIC_QUEUE},
         .caveat = "no volume holds"},
        {{NAMED("v:" NODES, "environment: [RABBITMQ_MNESIA_BASE=/data]"), CLASSIC_QUEUE},
         .caveat = "(/data/rabbit@mq)"},
        {{NAMED("v:/data", "environment: [RABBITMQ_MNESIA_DIR=/data/one]"), CLASSIC_QUEUE}, .has = "q:"},
        {{ONE("bitnami/rabbitmq:4.1", "volumes: ['v:/bitnami']"), CLASSIC_QUEUE}, .has = "q:"},
        {{ONE("bitnami/rabbitmq:4.1", "volumes: ['v:/bitnami/rabbitmq/mnesia/x']"), CLASSIC_QUEUE},
         .caveat = "no volume holds"},
        {{ONE("shop/rabbitmq:4.1", "hostname: h, volumes: ['v:" NODES "']"), CLASSIC_QUEUE}, .caveat = "is unknown"});
}

static void the_deepest_mount_must_outlive_the_container(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{NAMED(NODES, ""), CLASSIC_QUEUE}, .caveat = "without a volume"},
        {{NAMED("/tmp/mq:" NODES, ""), CLASSIC_QUEUE}, .caveat = "without a volume"},
        {{NAMED("C:/mq:" NODES, ""), CLASSIC_QUEUE}, .has = "q:"},
        {{NAMED("v:" NODES, "") "\nvolumes: {v: {driver_opts: {type: tmpfs}}}", CLASSIC_QUEUE},
         .caveat = "without a volume"},
        {{NAMED("v:/var/lib/rabbitmq", "tmpfs: ['" NODES ":size=1g']"), CLASSIC_QUEUE}, .caveat = "no volume holds"},
        {{NAMED("v:/var/lib", ""), CLASSIC_QUEUE}, .caveat = "no volume holds"},
        {{KAFKA("confluentinc/cp-kafka:7.8.0", "/var/lib/kafka", ""), RESOURCE}, .caveat = "no volume holds"},
        {{KAFKA("confluentinc/cp-kafka:7.8.0", "/data", "KAFKA_LOG_DIR: /data"), RESOURCE},
         .caveat = "no volume holds"},
        {{KAFKA("apache/kafka:3.8.0", "/tmp/kafka-logs", ""), RESOURCE}, .caveat = "kraft-combined-logs"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami/kafka/data/t-0", ""), RESOURCE}, .caveat = "no volume holds"},
        {{KAFKA("bitnami/kafka:3.7", "/bitnami", "KAFKA_LOGS_DIRS: /logs"), RESOURCE}, .caveat = "(/logs)"},
        {{KAFKA("bitnami/kafka:3.7", "/a", "KAFKA_LOG_DIRS: /b, KAFKA_CFG_LOG_DIRS: /a"), RESOURCE}, .caveat = "(/b)"},
        {{ONE("apache/kafka:4.0.0", "volumes: ['v:/a', './k.properties:/mnt/shared/config/server.properties']"),
          "k.properties\nnode.id=1\nlog.dirs=/b", RESOURCE},
         .caveat = "its image decides"},
        {{ONE("nats:2.11", "command: -js -sd /data, volumes: ['v:/data/streams']")}, .caveat = "(/data/jetstream)"},
        {{ONE("cloudamqp/lavinmq:2.4.0", "volumes: ['v:/data']"), CLASSIC_QUEUE}, .caveat = "(/var/lib/lavinmq)"});
}

static void each_node_needs_its_own_volume(G_GNUC_UNUSED void **state)
{
#define PAIR(one, other, target, node)                                                                                 \
    "compose\nservices: {" SERVICE("a", one, target, node) SERVICE("b", other, target, node) "}"
#define BITNAMI "image: 'bitnami/kafka:3.7'"
    READINGS_CHECK(
        {{PAIR("v", "v", "/bitnami", BITNAMI), RESOURCE}, .caveat = "its own disk: volume 'v'"},
        {{PAIR("v", "w", "/bitnami", BITNAMI) "\nvolumes: {w: {name: v}}", RESOURCE}, .caveat = "on one volume"},
        {{PAIR("./d", "./d/", "/data", "image: 'nats:2.11', command: -js -sd /data")}, .caveat = "on one volume"},
        {{PAIR("v", "v", "/var/lib/lavinmq", "image: 'cloudamqp/lavinmq:2.4.0'"), CLASSIC_QUEUE},
         .caveat = "on one volume"},
        {{NAMED("v:" NODES, "deploy: {replicas: 3}"), QUORUM_QUEUE}, .caveat = "on one volume"},
        {{KAFKA("apache/kafka:4.0.0", "/d", "KAFKA_LOG_DIRS: '/d/1,/d/2'"), RESOURCE}, .has = "nodes: 3"});
}

static void what_a_file_of_kafka_leaves_out_is_a_caveat(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{TOPICS(""), "node\nnode.id=1"}, .caveat = "Kafka uses /tmp/kafka-logs"},
        {{TOPICS(""), "node\nnode.id=1\nlog.dir=/data"}, .has = "replicas: 3"},
        {{BROKER(""), CONTROLLER("metadata.log.dir=/tmp/m"), RESOURCE}, .caveat = "temporary directory"},
        {{NODE(7, ""), LABELLED("")}, .caveat = "the operator ignores it, so the broker may differ: topic 't'"});
}

static void a_mounted_directory_is_given_with_its_settings(G_GNUC_UNUSED void **state)
{
#define MOUNTING NAMED("v:" NODES "', './mq/etc:/etc/rabbitmq", "")
    READINGS_CHECK({{MOUNTING, "mq/etc/rabbitmq.conf\nheartbeat = 7", CLASSIC_QUEUE}, .has = "timeout: 7s"},
                   {{MOUNTING, "mq/etc/conf.d/10.conf\nheartbeat = 7", CLASSIC_QUEUE}, .has = "timeout: 7s"},
                   {{MOUNTING, "other/rabbitmq.conf\nheartbeat = 7", CLASSIC_QUEUE}, .caveat = "add the files in it"},
                   {{MOUNTING, "mq/etc/" CLASSIC_QUEUE}, .caveat = "add the files in it"});
}

static void a_key_counts_only_for_the_chart_that_reads_it(G_GNUC_UNUSED void **state)
{
#define PODS(tag, more) "values\nimage: {repository: bitnami/kafka, tag: " tag "}\ncontroller: {replicaCount: 3}\n" more
#define TWO "{min.insync.replicas: 2}"
    READINGS_CHECK(
        {{PODS("3.7.1", "configurationOverrides: " TWO), RESOURCE},
         .lacks = "min-in",
         .caveat = "'configurationOverrides'"},
        {{PODS("3.7.1", "overrideConfiguration: " TWO), RESOURCE}, .lacks = "min-in", .caveat = "no such key"},
        {{PODS("3.7.1", "extraConfigYaml: " TWO), RESOURCE}, .has = "min-in-sync: 2"},
        {{PODS("4.0.0", "overrideConfiguration: " TWO), RESOURCE}, .has = "min-in-sync: 2"},
        {{PODS("4.0.0", "extraConfigYaml: " TWO), RESOURCE}, .lacks = "min-in", .caveat = "no such key"},
        {{PODS("latest", "extraConfigYaml: " TWO), RESOURCE}, .caveat = "only some versions"},
        {{PODS("3.7.1", "defaultReplicationFactor: 3")}, .lacks = " replicas: 3", .caveat = "no such key"},
        {{PODS("3.7.1", "settings: " TWO), RESOURCE}, .caveat = "'settings.min.insync.replicas'"},
        {{PODS("3.7.1", "config: min.insync.replicas=2"), RESOURCE}, .caveat = "replaces the chart's settings"},
        {{PODS("3.7.1", "extraConfig: log.dirs=/data"), RESOURCE}, .caveat = "outside the volume"},
        {{"values\nimage: bitnami/kafka:3.4.0\nreplicaCount: 3", RESOURCE}, .caveat = "do not show their chart"},
        {{"values\nauth: {erlangCookie: c}\nreplicas: 3", QUORUM_QUEUE}, .lacks = "nodes: 3", .caveat = "'replicas'"},
        {{"values\nauth: {erlangCookie: c}\nextraConfig: heartbeat = 7", CLASSIC_QUEUE},
         .lacks = "7s",
         .caveat = "no such key"},
        {{"values\nauth: {erlangCookie: c}\npersistence: {mountPath: /data}", CLASSIC_QUEUE},
         .caveat = "outside the volume"},
        {{"values\nrabbitmqErlangCookie: c\nreplicaCount: 3", QUORUM_QUEUE}, .caveat = "do not show their chart"},
        {{"values\nconfig: {jetstream: {enabled: true}}\ncluster: {enabled: true}"},
         .lacks = "nodes",
         .caveat = "'cluster.enabled'"},
        {{"values\nnats: {jetstream: {enabled: true}, cluster: {replicas: 3}}"},
         .lacks = "nodes",
         .caveat = "'nats.cluster.replicas'"});
}

static void containers_are_a_cluster_only_if_a_file_joins_them(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{RABBIT("hostname: h, command: 'sh -c \"start; rabbitmqctl join_cluster rabbit@a\"'"), QUORUM_QUEUE},
         .has = "nodes: 3"},
        {{RABBIT("hostname: h"), QUORUM_QUEUE}, "nodes: 3", .caveat = "no file joins the 3 containers"},
        {{RABBIT("hostname: h"), QUORUM_QUEUE, "conf\ncluster_formation.peer_discovery_backend = dns"},
         .has = "nodes: 3"},
        {{QUORUM_QUEUE}, "nodes: 3", .caveat = "definitions name no nodes"},
        {{QUORUM_QUEUE, "conf\ncluster_formation.node_type = ram"}, .caveat = "node_type"},
        {{"definitions\n{" V4 "'queues': [" QUEUE("q", QUORUM ", 'x-quorum-initial-group-size': 0") "]}"},
         .problem = "must be at least 1"});
}

static void a_chart_with_keys_of_its_own_is_refused(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{"values\nkafka:\n  replicas: 3\n  config:\n    defaultReplicationFactor: 3"},
                    .problem = "values:4: crashq does not know the chart that has 'config.defaultReplicationFactor'"},
                   {{"values\nkafka: {replicas: 3, storage: {persistent: false}}"}, .problem = "'storage.persistent'"},
                   {{"values\nkraft: true\nminInsyncReplicas: 2"}, .problem = "'minInsyncReplicas'"},
                   {{"values\nimage: rabbitmq:4.2.5\nreplicas: 3\nmirrorQueues: true"}, .problem = "'mirrorQueues'"},
                   {{"values\nimage: rabbitmq:4.2.5\nreplicas: 1"}, .caveat = "do not show their chart"},
                   {{"values\nkraft: {enabled: true}", RESOURCE}, .caveat = "the chart's usual 3"});
}

static void a_consumer_of_nats_has_replicas_and_times_of_its_own(G_GNUC_UNUSED void **state)
{
#define CONSUMED(more)                                                                                                 \
    "[{\"name\": \"S\", \"retention\": \"workqueue\", \"num_replicas\": 3}, {\"ack_policy\": \"explicit\", " more "}]"
    READINGS_CHECK({{"s\n" CONSUMED("\"durable_name\": \"c\", \"ack_wait\": 5000000000, \"backoff\": [60000000000]")},
                    .has = "consumer-timeout: 60s"},
                   {{"s\n" CONSUMED("\"durable_name\": \"c\", \"num_replicas\": 1")}, .caveat = "fewer replicas"},
                   {{"s\n" CONSUMED("\"durable_name\": \"c\", \"num_replicas\": 0")}, .has = "replicas: 3"},
                   {{"s\n" CONSUMED("\"name\": \"c\"")}, .caveat = "is not durable"});
    g_auto(audited_t) audited = audited_text(CONSUMED("\"durable_name\": \"c\", \"num_replicas\": 1"));
    assert_string_equal(imported_queue(audited.imported, "S")->consumer, "c");
    assert_int_equal(imported_queue(audited.imported, "S")->consumer_replicas, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(separate_controllers_decide_their_settings),
        cmocka_unit_test(a_setting_of_one_node_is_not_that_of_all),
        cmocka_unit_test(segments_and_checks_count_for_retention),
        cmocka_unit_test(groups_have_the_replicas_and_the_minimum_of_their_offsets),
        cmocka_unit_test(each_image_has_its_own_prefix),
        cmocka_unit_test(a_volume_must_hold_the_messages),
        cmocka_unit_test(a_node_of_rabbitmq_has_the_directory_of_its_name),
        cmocka_unit_test(the_deepest_mount_must_outlive_the_container),
        cmocka_unit_test(each_node_needs_its_own_volume),
        cmocka_unit_test(what_a_file_of_kafka_leaves_out_is_a_caveat),
        cmocka_unit_test(a_mounted_directory_is_given_with_its_settings),
        cmocka_unit_test(a_key_counts_only_for_the_chart_that_reads_it),
        cmocka_unit_test(containers_are_a_cluster_only_if_a_file_joins_them),
        cmocka_unit_test(a_chart_with_keys_of_its_own_is_refused),
        cmocka_unit_test(a_consumer_of_nats_has_replicas_and_times_of_its_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
