/* The clients of an import get the settings that Spring would give them. */
#include "tests/commands/deployment/audit/readings.h"

#define YAML(text) "application.yml\n" text
#define LINES(text) "application.properties\n" text
#define KAFKA(text) YAML("spring: {kafka: {" text "}}")
#define RABBIT(text) YAML("spring: {rabbitmq: {password: hunter2, " text "}}")
#define LOG TOPICS("")
#define MAILS "definitions\n{" V4 "'queues': [" QUEUE("mails", "") "]}"
#define ACKS "spring.kafka.producer.acks"
#define ON(profile, acks) "\n---\nspring.config.activate.on-profile: " profile "\n" ACKS ": " acks

static void producers_of_kafka_get_acks_and_retries(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{KAFKA("producer: {acks: 1, retries: 0}"), LOG}, .has = "acks: 1, retry: {attempts: 1}"},
        {{KAFKA("producer: {retries: 0}"), LOG}, "attempts: 1", .lacks = "idempotent"},
        {{KAFKA("producer: {acks: -1, retries: 2147483647}"), LOG}, "acks: all", .lacks = "attempts"},
        {{KAFKA("producer: {acks: 0}, properties: {acks: all}"), LOG}, .has = "acks: 0"},
        {{KAFKA("producer: {acks: all, properties: {acks: 1}}"), LOG}, .has = "acks: 1"},
        {{KAFKA("producer: {batch-size: 32KB, properties: {linger: {ms: 7}}}"), LOG},
         .has = "batch: {linger: 7ms, size: 32KiB}"},
        {{LINES("spring.kafka.properties[enable.idempotence]=false"), LOG}, .has = "idempotent: false"},
        {{KAFKA("producer: {acks: 1, properties: {enable.idempotence: true}}")}, .problem = "must be false"},
        {{KAFKA("producer: {acks: hunter2}")}, .problem = "application.yml:1: 'producer.acks' must be one of"},
        {{KAFKA("acks: 1"), LOG}, .lacks = "acks", .caveat = "your code may"},
        {{YAML("shop: {kafka: {acks: 1}}"), LOG}, .caveat = "'shop.kafka.acks'"},
        {{KAFKA("producer: {transaction-id-prefix: tx}"), LOG}, .caveat = "not simulated"});
}

static void listeners_of_kafka_commit_after_each_poll(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{KAFKA("consumer: {group-id: billing}"), LOG}, .has = "commit: manual"},
        {{KAFKA("consumer: {enable-auto-commit: true, auto-commit-interval: 100}"), LOG},
         .has = "commit: auto, commit-interval: 100ms"},
        {{KAFKA("Consumer: {enableAutoCommit: ON, auto_offset_reset: earliest}"), LOG},
         .has = "commit: auto, offset-reset: earliest"},
        {{KAFKA("consumer: {max-poll-interval: PT1M30S}"), LOG}, .has = "poll-timeout: 90s"},
        {{KAFKA("listener: {ack-mode: MANUAL_IMMEDIATE}"), LOG}, .has = "commit: manual"},
        {{KAFKA("properties: {session.timeout.ms: 3000}")}, .problem = "application.yml:1: 'properties.session"},
        {{KAFKA("listener: {ack-mode: count-time}"), LOG}, .caveat = "commits after"},
        {{KAFKA("listener: {ack-mode: manual}, consumer: {enable-auto-commit: true}")}, .problem = "Spring rejects"});
}

static void clients_of_rabbitmq_have_no_confirms_unless_they_ask(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{RABBIT("host: mq"), MAILS}, .has = "client: spring, confirms: false"},
        {{RABBIT("publisher-confirm-type: CORRELATED, publisher-returns: true"), MAILS},
         "confirms: true, mandatory: true",
         .caveat = "--set producers.producer1.retry.attempts=1"},
        {{RABBIT("publisher-confirm-type: simple"), MAILS},
         "attempts: 1",
         .set = "producers.producer1.retry.attempts=1"},
        {{RABBIT("publisher-confirm-type: simple"), MAILS}, .set = "producers.producer1.retry.attempts=unlimited"},
        {{RABBIT("publisher-returns: true, template: {mandatory: false}"), MAILS}, .lacks = "mandatory"},
        {{RABBIT("publisher-confirms: true"), MAILS}, "confirms: false", .caveat = "no effect since"},
        {{RABBIT("listener: {simple: {acknowledge-mode: none}}"), MAILS}, .has = "ack: auto"},
        {{RABBIT("listener: {simple: {acknowledge-mode: none, prefetch: 1}}"), MAILS}, .has = "ack: auto, prefetch: 1"},
        {{RABBIT("listener: {simple: {acknowledge-mode: auto, prefetch: 0}}"), MAILS},
         "prefetch: unlimited",
         .lacks = "ack:"},
        {{RABBIT("listener: {type: direct, direct: {prefetch: 5}, simple: {prefetch: 9}}"), MAILS},
         .has = "prefetch: 5"},
        {{RABBIT("requested-heartbeat: 10"), MAILS}, .has = "heartbeat-timeout: 10s"},
        {{RABBIT("requested-heartbeat: 10m"), MAILS}, .lacks = "heartbeat-timeout"},
        {{YAML("spring: {cloud: {stream: {bindings: {in: {destination: a}}}}}"), MAILS}, .caveat = "cloud.stream"});
}

static void a_rejected_message_without_a_dead_letter_exchange_is_dropped(G_GNUC_UNUSED void **state)
{
#define LETTERS(bindings)                                                                                              \
    "definitions\n{" V4 "'queues': [" QUEUE("mails", "'x-dead-letter-exchange': 'x'") "], 'exchanges': [" EXCHANGE(    \
        "x", "fanout") "], 'bindings': [" bindings "]}"
#define DROPPING RABBIT("listener: {simple: {default-requeue-rejected: false}}")
    READINGS_CHECK({{DROPPING, MAILS}, .caveat = "is dropped if its listener throws"},
                   {{DROPPING, LETTERS("")}, .caveat = "queue 'mails'"},
                   {{DROPPING, LETTERS(BINDING("x", "", "mails"))}, .has = "dead-letter"},
                   {{RABBIT("listener: {type: direct, direct: {retry: {enabled: true}}}"), MAILS},
                    .caveat = "no MessageRecoverer"},
                   {{RABBIT("listener: {simple: {default-requeue-rejected: true, retry: {enabled: false}}}"), MAILS},
                    .has = "client: spring"});
}

static void only_active_profiles_count(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{YAML(ACKS ": 1" ON("live", "all")), LOG}, "acks: 1", .caveat = "profile 'live'"},
        {{YAML("spring.profiles.active: live\n" ACKS ": all" ON("eu | live", "1")), LOG}, .has = "acks: 1"},
        {{YAML(ACKS ": all" ON("'!live'", "0")), LOG}, .has = "acks: 0"},
        {{YAML("spring.profiles: {active: a, group: {a: [b]}}" ON("a & b", "1")), LOG}, .has = "acks: 1"},
        {{YAML("spring.profiles.active: dev" ON("live", "1") ON("dev", "all")), "application-live.yml\n", LOG},
         .has = "acks: 1"},
        {{"application-live.yml\n" ACKS ": 1", LINES(ACKS "=all"), LOG}, .has = "acks: 1"},
        {{LINES(ACKS "=1"), YAML(ACKS ": all"), LOG}, "acks: 1", .caveat = "merged"},
        {{LINES(ACKS "=1\n#---\nspring.profiles=old\n" ACKS "=all"), LOG}, "acks: 1", .caveat = "'old'"},
        {{LINES("spring.profiles.active=live\n" ACKS "=all"), LOG}, .caveat = "add its file"},
        {{LINES("spring.config.import=configserver:\n" ACKS "=all"), LOG}, .caveat = "spring.config.import"});
}

#define FAST "application-fast.yml\n" ACKS ": 0"
#define SAFE "application-safe.properties\n" ACKS "=all"

/* tests/commands/deployment/import/real_readers asks Spring and the client, also for the next test. */
static void the_last_active_profile_wins_in_any_order_of_the_files(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK(
        {{FAST, SAFE, YAML("spring.profiles.active: safe,fast"), LOG}, .has = "acks: 0"},
        {{SAFE, FAST, YAML("spring.profiles.active: safe,fast"), LOG}, .has = "acks: 0"},
        {{SAFE, FAST, YAML("spring.profiles.active: [fast, safe]"), LOG}, .has = "acks: all"},
        {{FAST, SAFE, YAML("spring.profiles: {active: fast, include: safe}"), LOG}, .has = "acks: 0"},
        {{FAST, SAFE, YAML("spring.profiles: {active: safe, group.safe: fast}"), LOG}, .has = "acks: 0"},
        {{SAFE, FAST, LINES("spring.profiles.active[0]=safe\nspring.profiles.active[1]=fast"), LOG}, .has = "acks: 0"},
        {{FAST, "config/" FAST, LOG}, .caveat = "merged"});
}

static void settings_with_which_the_application_does_not_start_are_unread(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{KAFKA("properties: {max.in.flight.requests.per.connection: 10}"), LOG}, .caveat = "write 1 to 5"},
                   {{KAFKA("properties: {max.in.flight.requests.per.connection: 10, enable.idempotence: false}"), LOG},
                    .has = "idempotent: false"},
                   {{KAFKA("properties: {delivery.timeout.ms: 30000}"), LOG}, .caveat = "at least the sum"},
                   {{KAFKA("properties: {linger.ms: 5ms}"), LOG}, .caveat = "without a unit"},
                   {{FAST "\nspring.profiles.include: safe", LOG}, .caveat = "'spring.profiles.include'"});
}

static void a_placeholder_is_a_guess_unless_a_file_has_its_value(G_GNUC_UNUSED void **state)
{
    READINGS_CHECK({{LINES("shop.safe-level=1\n" ACKS "=${shop.safeLevel:all}"), LOG}, .has = "acks: 1"},
                   {{LINES(ACKS "=${A:${B:0}}"), LOG}, "acks: 0", .caveat = "placeholder's default"},
                   {{LINES(ACKS "=${A}"), LOG}, .lacks = "acks", .caveat = "the environment sets it"},
                   {{LINES("a=${a}${a}\n" ACKS "=${a}"), LOG}, .caveat = "the environment sets it"},
                   {{YAML("version: @project.version@\n" ACKS ": 1"), LOG}, .has = "acks: 1"},
                   {{YAML("spring:\n  kafka:\n\tpassword: hunter2")}, .problem = "application.yml:3:"});
}

static void property_check(const char *application, const char *set, const char *usual, const char *expected)
{
    struct import_file file = {"application.properties", application, strlen(application)};
    g_autoptr(GPtrArray) problems = NULL;
    struct imported *imported = import_convert(&(struct import_request){.files = &file, .file_count = 1}, &problems);
    assert_non_null(imported);
    g_autofree char *text = imported_setting_text(imported, set, g_strdup(usual));
    imported_free(imported);
    if (!g_str_has_prefix(text, expected))
        fail_msg("%s gives %s", set, text);
}

static void a_change_names_the_property_that_wins(G_GNUC_UNUSED void **state)
{
    const char *direct = "spring.rabbitmq.listener.type=direct", *all = "acks = all (the producer)";
    property_check(direct, "consumers.c.ack=manual", "no_ack = false",
                   "spring.rabbitmq.listener.direct.acknowledge-mode = auto");
    property_check("spring.rabbitmq.host=mq", "consumers.c.prefetch=1", "",
                   "spring.rabbitmq.listener.simple.prefetch = 1");
    property_check(direct, "producers.p.confirms=true", NULL, "spring.rabbitmq.publisher-confirm-type = correlated");
    property_check(direct, "cluster.client-detector.timeout=5s", "heartbeat = 5", "heartbeat = 5");
    property_check(ACKS "=1", "producers.p.acks=all", all, ACKS " = all");
    property_check("spring.kafka.producer.properties.acks=1", "producers.p.acks=all", all,
                   "spring.kafka.producer.properties.acks = all");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(producers_of_kafka_get_acks_and_retries),
        cmocka_unit_test(listeners_of_kafka_commit_after_each_poll),
        cmocka_unit_test(clients_of_rabbitmq_have_no_confirms_unless_they_ask),
        cmocka_unit_test(a_rejected_message_without_a_dead_letter_exchange_is_dropped),
        cmocka_unit_test(only_active_profiles_count),
        cmocka_unit_test(the_last_active_profile_wins_in_any_order_of_the_files),
        cmocka_unit_test(settings_with_which_the_application_does_not_start_are_unread),
        cmocka_unit_test(a_placeholder_is_a_guess_unless_a_file_has_its_value),
        cmocka_unit_test(a_change_names_the_property_that_wins),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
