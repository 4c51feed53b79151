/* The programs of check_test. Usage: subject ROLE [HABIT...]
 *
 *   worker       consumes the queue `orders`, which it expects to exist
 *   subscriber   binds a temporary queue to the exchange `news`, which it expects to exist
 *   sender       publishes 30 messages to the exchange `shop`, which it declares, and ends
 *
 * All are correct without a habit:
 *
 *   forgets      subscribes only on its first connection    deaf      ignores basic.cancel
 *   slow         waits 100 s before it connects again       picky     ends if a body lacks the word "order"
 *   hasty        acknowledges before its work               unbound   binds only its first queue
 *   fragile      gives up if a recovery is disturbed        careless  does not repeat an unconfirmed message
 *   hangs        waits for ever for a lost confirm          refuses   rejects each message
 *   ledger       writes one, which is no mistake           old       needs RabbitMQ 3 for its small frames
 *   quits        ends with status 0 after its first connection
 *   skips        takes a redelivered message for done     drops     rejects a message after its first reconnect
 *   marks        counts a message as sent, in a file, before its confirm
 *   once         fails if the file `seen` exists, and creates it */
#include <amqp.h>
#include <amqp_tcp_socket.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MESSAGES 30

static char **habits;
static amqp_connection_state_t connection;
static int logins, sent;

static bool has(const char *habit)
{
    for (char **at = habits; *at != NULL; at++)
        if (strcmp(*at, habit) == 0)
            return true;
    return false;
}

static bool replied(void)
{
    return amqp_get_rpc_reply(connection).reply_type == AMQP_RESPONSE_NORMAL;
}

static bool log_in(int port)
{
    const char *host = getenv("VHOST");
    connection = amqp_new_connection();
    return amqp_socket_open_noblock(amqp_tcp_socket_new(connection), "127.0.0.1", port,
                                    &(struct timeval){.tv_sec = 3}) == 0 &&
           amqp_login_with_properties(
               connection, host != NULL ? host : "/", 0, has("old") ? 4096 : 131072, 10,
               &(amqp_table_t){
                   1,
                   &(amqp_table_entry_t){
                       amqp_cstring_bytes("capabilities"),
                       {AMQP_FIELD_KIND_TABLE,
                        .value.table = {1, &(amqp_table_entry_t){amqp_cstring_bytes("consumer_cancel_notify"),
                                                                 {AMQP_FIELD_KIND_BOOLEAN, .value.boolean = 1}}}}}},
               AMQP_SASL_METHOD_PLAIN, "app", "secret")
                   .reply_type == AMQP_RESPONSE_NORMAL &&
           amqp_channel_open(connection, 1) != NULL;
}

static void work(const amqp_message_t *message)
{
    const char *path = getenv("CRASHQ_LEDGER");
    if (has("picky") && memmem(message->body.bytes, message->body.len, "order", strlen("order")) == NULL) {
        fputs("\033[31mthis is <no> order\033[0m\n", stderr);
        exit(1);
    }
    usleep(50000);
    FILE *ledger = has("ledger") && path != NULL ? fopen(path, "a") : NULL;
    if (ledger == NULL)
        return;
    fprintf(ledger, "done %.*s\n", (int)message->properties.message_id.len,
            (char *)message->properties.message_id.bytes);
    fclose(ledger);
}

static void consume(amqp_bytes_t queue)
{
    amqp_frame_t frame;
    amqp_message_t message;
    amqp_basic_qos(connection, 1, 0, 5, 0);
    if (replied() && (logins == 1 || !has("forgets")))
        amqp_basic_consume(connection, 1, queue, amqp_empty_bytes, 0, 0, 0, amqp_empty_table);
    if (!replied() && has("fragile") && amqp_get_rpc_reply(connection).reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION)
        pause();
    while (replied() && amqp_simple_wait_frame(connection, &frame) == AMQP_STATUS_OK) {
        if (frame.payload.method.id == AMQP_BASIC_CANCEL_METHOD && has("deaf"))
            continue;
        if (frame.payload.method.id != AMQP_BASIC_DELIVER_METHOD)
            return;
        uint64_t tag = ((amqp_basic_deliver_t *)frame.payload.method.decoded)->delivery_tag;
        bool redelivered = ((amqp_basic_deliver_t *)frame.payload.method.decoded)->redelivered;
        if (amqp_read_message(connection, 1, &message, 0).reply_type != AMQP_RESPONSE_NORMAL)
            return;
        if (!has("hasty") && !(has("skips") && redelivered))
            work(&message);
        if (has("refuses") || (has("drops") && logins == 2 && tag == 3))
            amqp_basic_reject(connection, 1, tag, 0);
        else
            amqp_basic_ack(connection, 1, tag, 0);
        if (has("hasty"))
            work(&message);
        amqp_destroy_message(&message);
    }
}

static void subscribe(void)
{
    const amqp_queue_declare_ok_t *queue =
        amqp_queue_declare(connection, 1, amqp_empty_bytes, 0, 0, 1, 0, amqp_empty_table);
    if (queue != NULL && (logins == 1 || !has("unbound")))
        amqp_queue_bind(connection, 1, queue->queue, amqp_cstring_bytes("news"), amqp_cstring_bytes("sport.*"),
                        amqp_empty_table);
    if (queue != NULL && replied())
        consume(queue->queue);
}

static void sent_store(int count)
{
    FILE *file = fopen("sent", "w");
    fwrite(&count, sizeof count, 1, file);
    fclose(file);
}

static void sent_load(void)
{
    const char *path = getenv("CRASHQ_LEDGER");
    FILE *file = fopen("sent", "r"), *ledger = path != NULL ? fopen(path, "a") : NULL;
    if (file != NULL && fread(&sent, sizeof sent, 1, file) == 1)
        printf("%d were sent\n", sent);
    for (int id = 0; id < MESSAGES && ledger != NULL; id++)
        fprintf(ledger, "want %d\n", id);
    if (file != NULL)
        fclose(file);
    if (ledger != NULL)
        fclose(ledger);
}

static void send_all(void)
{
    amqp_bytes_t shop = amqp_cstring_bytes("shop");
    amqp_exchange_declare(connection, 1, shop, amqp_cstring_bytes("direct"), 0, 1, 0, 0, amqp_empty_table);
    if (!replied() || amqp_confirm_select(connection, 1) == NULL)
        return;
    for (; sent < MESSAGES; sent++, usleep(100000)) {
        char id[20];
        amqp_frame_t frame;
        snprintf(id, sizeof id, "%d", sent);
        amqp_basic_properties_t properties = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG,
                                              .message_id = amqp_cstring_bytes(id),
                                              .delivery_mode = 2};
        if (has("marks"))
            sent_store(sent + 1);
        if (amqp_basic_publish(connection, 1, shop, amqp_cstring_bytes("new"), 0, 0, &properties, shop) == 0 &&
            amqp_simple_wait_frame(connection, &frame) == AMQP_STATUS_OK &&
            frame.payload.method.id == AMQP_BASIC_ACK_METHOD)
            continue;
        if (has("hangs"))
            pause();
        sent += has("careless");
        return;
    }
    amqp_connection_close(connection, AMQP_REPLY_SUCCESS);
    exit(0);
}

int main(int count, char **arguments)
{
    habits = arguments;
    if (count < 2 || (has("once") && open("seen", O_WRONLY | O_CREAT | O_EXCL, 0600) < 0))
        return 2;
    if (has("marks"))
        sent_load();
    for (int attempt = 0;; attempt++) {
        if (log_in(5672 + attempt % 3)) {
            logins++;
            if (has("worker"))
                consume(amqp_cstring_bytes("orders"));
            else if (has("subscriber"))
                subscribe();
            else
                send_all();
        }
        if (has("quits") && logins > 0)
            return 0;
        fprintf(stderr, "attempt %d is over\n", attempt);
        amqp_destroy_connection(connection);
        sleep(has("slow") ? 100 : 1);
    }
}
