/* Users, permissions and virtual hosts, and the behaviour that a profile chooses. */
#include "sim/scenario/load.h"
#include "tests/real/programs/amqp/text_client.h"

#define LOGIN(user, password) ((amqp_bytes_t){sizeof(user) + sizeof(password), "\0" user "\0" password})
#define ENTERED "connection_start; connection_tune; connection_open_ok; channel_open_ok"

static const amqp_bytes_t plain = {2, "\0"};

/* The user `app` speaks from now on, in the virtual host `shop`. `patterns` can be NULL. */
static void enter_shop(const char *const *patterns)
{
    struct directory *directory = &fixture->gateway->directory;
    struct password_hash hash = password_hash_of("secret");
    assert_true(directory_add_standard_exchanges(directory, directory_add_host(directory, "shop")));
    struct user *user = accounts_put_user(fixture->accounts, "app", &hash, (const char *[]){NULL});
    assert_null(accounts_permit(fixture->accounts, user, "shop", patterns));
    fixture_enter(fixture, me = 2, LOGIN("app", "secret"), "shop", 0);
    assert_hears(ENTERED);
}

static void equal_names_in_two_virtual_hosts_are_different_things(void **state G_GNUC_UNUSED)
{
    enter_shop(NULL);
    for (me = 0; me <= 2; me += 2) {
        DECLARE("q", );
        SAY(EXCHANGE_DECLARE, exchange_declare, .exchange = B("x"), .type = B(me ? "fanout" : "topic"), .nowait = 1);
        SAY(QUEUE_BIND, queue_bind, .queue = B("q"), .exchange = B("x"), .routing_key = B("#"));
        assert_hears("queue_bind_ok");
    }
    me = 2;
    publish("q", "direct");
    publish_bytes("x", "k", plain, B("routed"));
    COUNT("q");
    assert_hears("queue_declare_ok 2 0");
    me = 0;
    COUNT("q");
    SAY(QUEUE_DELETE, queue_delete, .queue = B("q"));
    assert_hears("queue_declare_ok 0 0; queue_delete_ok");
    me = 2;
    GET("q");
    COUNT("other");
    assert_hears("basic_get_ok direct; channel_close 404 NOT_FOUND - no queue 'other' in vhost 'shop'");
}

static void a_dead_letter_stays_in_its_virtual_host(void **state G_GNUC_UNUSED)
{
    DECLARE("dead", );
    assert_hears("");
    enter_shop(NULL);
    DECLARE("dead", );
    DECLARE("q", .arguments = TABLE(NUMBER("x-max-length", 0), TEXT("x-dead-letter-exchange", ""),
                                    TEXT("x-dead-letter-routing-key", "dead")));
    publish("q", "m");
    assert_hears("");
    COUNT("dead");
    assert_hears("queue_declare_ok 1 0");
    me = 0;
    COUNT("dead");
    assert_hears("queue_declare_ok 0 0");
}

static void a_refused_login_tells_how_to_permit_it(void **state G_GNUC_UNUSED)
{
    fixture_enter(fixture, me = 2, LOGIN("app", "secret"), "/", 0);
    assert_hears("connection_start");
    assert_noted("there is no user 'app'. To permit this login, add --user app:PASSWORD\n*");
    fixture_enter(fixture, me, LOGIN("guest", "secret"), "/", 0);
    assert_hears("connection_start");
    assert_noted("*the password of the user 'guest' is wrong*");
    assert_null(strstr(fixture->notes->str, "secret"));
    fixture_enter(fixture, me, LOGIN("guest", "guest"), "shop", 0);
    assert_hears("*connection_close 530 NOT_ALLOWED - vhost shop not found");
    assert_noted("*add --vhost shop\n");
}

static void a_malformed_login_gets_no_answer(void **state G_GNUC_UNUSED)
{
    fixture_enter(fixture, me = 2, B(""), "/", 0);
    assert_hears("connection_start");
    assert_int_equal(fixture->sockets[me].end, LINK_LIVES);
    fixture_wait(fixture, INT64_C(1000) * FAREWELL_S);
    assert_int_equal(fixture->sockets[me].end, LINK_REFUSED);
}

static void a_user_enters_only_virtual_hosts_with_a_permission(void **state G_GNUC_UNUSED)
{
    directory_add_host(&fixture->gateway->directory, "shop");
    fixture_enter(fixture, me = 2, LOGIN("guest", "guest"), "shop", 0);
    assert_hears("*connection_close 530 NOT_ALLOWED - access to vhost 'shop' refused for user 'guest'");
}

static void assert_denied(const char *words)
{
    g_autofree char *error =
        g_strdup_printf("channel_close 403 ACCESS_REFUSED - %s in vhost 'shop' refused for user 'app'", words);
    assert_hears(error);
    reopen();
}

static void each_command_needs_its_rights(void **state G_GNUC_UNUSED)
{
    enter_shop((const char *[]){"^c", "w", "r$"});
    DECLARE("cwr", );
    DECLARE("cw", );
    DECLARE("cr", );
    GET("cr");
    assert_hears("basic_get_empty");
    DECLARE("wr", );
    assert_denied("configure access to queue 'wr'");
    SAY(QUEUE_DELETE, queue_delete, .queue = B("wr"));
    assert_denied("configure access to queue 'wr'");
    DECLARE("c2r", .arguments = TABLE(TEXT("x-dead-letter-exchange", "x")));
    assert_denied("write access to exchange 'x'");
    GET("cw");
    assert_denied("read access to queue 'cw'");
    CONSUME("cw", );
    assert_denied("read access to queue 'cw'");
    SAY(QUEUE_PURGE, queue_purge, .queue = B("cw"));
    assert_denied("read access to queue 'cw'");
    publish("cwr", "m");
    assert_denied("write access to exchange 'amq.default'");
    SAY(EXCHANGE_DECLARE, exchange_declare, .exchange = B("wr"), .type = B("topic"));
    assert_denied("configure access to exchange 'wr'");
    SAY(EXCHANGE_DELETE, exchange_delete, .exchange = B("wr"));
    assert_denied("configure access to exchange 'wr'");
    SAY(QUEUE_BIND, queue_bind, .queue = B("cr"), .exchange = B("r"));
    assert_denied("write access to queue 'cr'");
    SAY(QUEUE_BIND, queue_bind, .queue = B("cw"), .exchange = B("amq.topic"));
    assert_denied("read access to exchange 'amq.topic'");
}

static void a_change_of_permissions_reaches_an_open_connection(void **state G_GNUC_UNUSED)
{
    enter_shop(NULL);
    DECLARE("q", );
    assert_hears("");
    accounts_forbid(fixture->accounts, NULL, "shop");
    GET("q");
    assert_denied("read access to queue 'q'");
}

/* The first hash is the example of https://www.rabbitmq.com/docs/passwords. Python's hashlib made the others. */
static void hashes_of_rabbitmq_accept_only_their_password(void **state G_GNUC_UNUSED)
{
    static const char *const rows[][2] = {
        {"rabbit_password_hashing_sha256", "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR"},
        {"rabbit_password_hashing_md5", "c2FsdNx76ggKI4dTMW+A9Ya+WjY="},
        {"rabbit_password_hashing_sha512",
         "c2FsdPag9wkKIC5LCZbCc/EFFTlYm3n4cZgXJZNxqVzUrXGfZvnfclvoe/oEeRUwp3tDktmGTHu7xqqYqziRkVmy3xo="}};
    struct password_hash hash;
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        assert_null(password_hash_read(rows[i][1], rows[i][0], &hash));
        assert_true(password_hash_matches(&hash, B("test12")));
        assert_false(password_hash_matches(&hash, B("test1")));
        assert_non_null(password_hash_read(rows[i][1], rows[(i + 1) % G_N_ELEMENTS(rows)][0], &hash));
    }
    assert_non_null(password_hash_read(rows[0][1], "bcrypt", &hash));
    assert_null(password_hash_read("", rows[0][0], &hash));
    assert_false(password_hash_matches(&hash, B("")));
}

/* ---- profiles ---- */

static struct dialect dialect_with(const char *settings)
{
    g_autofree char *text = g_strdup_printf("{queues: {q: {}}, producers: {p: {queue: q, rate: 1/s}}, %s}", settings);
    g_autoptr(GPtrArray) trees = scenario_read_trees(text, strlen(text), NULL), problems = NULL;
    struct scenario *scenario = scenario_load_tree("test", trees->pdata[0], NULL, &problems);
    assert_non_null(scenario);
    struct dialect dialect = dialect_of(scenario);
    scenario_free(scenario);
    return dialect;
}

static void the_scenario_chooses_the_heartbeat_and_the_version(void **state G_GNUC_UNUSED)
{
    assert_int_equal(dialect_with("").heartbeat_s, 60);
    assert_int_equal(dialect_with("profile: lavinmq").heartbeat_s, 300);
    assert_int_equal(dialect_with("cluster: {client-detector: {timeout: 4500ms}}").heartbeat_s, 5);
    assert_int_equal(dialect_with("cluster: {client-detector: {timeout: never}}").heartbeat_s, 0);
    assert_string_equal(dialect_with("").version, "4.2.5");
    assert_string_equal(dialect_with("profile: rabbitmq-3.13").version, "3.13.7");
    assert_int_equal(dialect_with("").frame_bytes_min, 4096);
    assert_int_equal(dialect_with("profile: rabbitmq-3.13").frame_bytes_min, 4096);
    assert_int_equal(dialect_with("profile: rabbitmq-4.2").frame_bytes_min, 8192);
}

static void the_profiles_of_version_3_take_larger_messages(void **state G_GNUC_UNUSED)
{
    g_autofree char *body = g_strnfill(BODY_BYTES_MAX + 1, 'x');
    fixture->gateway->dialect = dialect_with("profile: rabbitmq-3.13");
    DECLARE("q", );
    publish("q", body);
    COUNT("q");
    assert_hears("queue_declare_ok 1 0");
    fixture->gateway->dialect = dialect_with("profile: rabbitmq-4.2");
    publish("q", body);
    assert_hears("channel_close 406 *larger than configured max size 16777216");
}

static void the_profile_of_4_3_denies_deprecated_features(void **state G_GNUC_UNUSED)
{
    fixture->gateway->dialect = dialect_with("profile: rabbitmq-4.3");
    DECLARE("own", .exclusive = 1);
    DECLARE("q", .durable = 1, .arguments = TABLE(TEXT("x-queue-type", "quorum")));
    SAY(BASIC_QOS, basic_qos, .prefetch_count = 1, .global = 1);
    fixture_settle(fixture);
    fixture_wait(fixture, 10);
    CONSUME("q", );
    DECLARE("shared", );
    assert_hears("basic_qos_ok; basic_consume_ok; "
                 "connection_close 541 INTERNAL_ERROR - Feature `transient_nonexcl_queues` is deprecated.*...");
    me = 1;
    DECLARE("located", .durable = 1, .arguments = TABLE(TEXT("x-queue-master-locator", "random")));
    assert_hears("connection_close 541 INTERNAL_ERROR - Feature `queue_master_locator` is deprecated.*");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TALK(equal_names_in_two_virtual_hosts_are_different_things),
        TALK(a_dead_letter_stays_in_its_virtual_host),
        TALK(a_refused_login_tells_how_to_permit_it),
        TALK(a_malformed_login_gets_no_answer),
        TALK(a_user_enters_only_virtual_hosts_with_a_permission),
        TALK(each_command_needs_its_rights),
        TALK(a_change_of_permissions_reaches_an_open_connection),
        TALK(hashes_of_rabbitmq_accept_only_their_password),
        TALK(the_scenario_chooses_the_heartbeat_and_the_version),
        TALK(the_profiles_of_version_3_take_larger_messages),
        TALK(the_profile_of_4_3_denies_deprecated_features),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
