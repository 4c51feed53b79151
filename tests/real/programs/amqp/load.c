/* The client of tests/real/programs/amqp/bench, the same for both brokers.
 *
 *   load start PORT COMMAND...        starts it, and logs in at this port and the next two
 *   load rate PORT TYPE SECONDS       persistent messages with confirms, through a queue of this type to a consumer
 *   load idle PORT PROCESS SECONDS    the processor time of that process with 1,000 idle connections */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "models/base/check.h"
#include "real/programs/amqp/encoding/fields.h"
#include "tests/bench/bench.h"

#if __has_include(<rabbitmq-c/tcp_socket.h>)
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp_tcp_socket.h>
#endif

#define IN_FLIGHT 256
#define IDLE_CONNECTIONS 1000

/* Tries for about ten seconds. */
static amqp_connection_state_t client_open(int port)
{
    amqp_connection_state_t client = amqp_new_connection();
    amqp_socket_t *socket = amqp_tcp_socket_new(client);
    for (int tries = 0; amqp_socket_open(socket, "127.0.0.1", port) != 0; g_usleep(1000))
        CHECK(++tries < 10000);
    CHECK(
        amqp_login(client, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 60, AMQP_SASL_METHOD_PLAIN, "guest", "guest").reply_type ==
        AMQP_RESPONSE_NORMAL);
    CHECK(amqp_channel_open(client, 1) != NULL);
    return client;
}

static void client_close(amqp_connection_state_t client)
{
    amqp_connection_close(client, AMQP_REPLY_SUCCESS);
    amqp_destroy_connection(client);
}

static double resident_mb(pid_t process)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/status", process), *text = NULL;
    CHECK(g_file_get_contents(path, &text, NULL, NULL));
    return g_ascii_strtod(strstr(text, "VmRSS:") + strlen("VmRSS:"), NULL) * 1024 / 1e6;
}

static void start_measure(int port, char **command)
{
    double began = bench_elapsed();
    GPid process;
    CHECK(g_spawn_async(NULL, command, NULL, G_SPAWN_DO_NOT_REAP_CHILD | G_SPAWN_STDOUT_TO_DEV_NULL, NULL, NULL,
                        &process, NULL));
    for (int node = 0; node < 3; node++)
        client_close(client_open(port + node));
    printf("%.0f ms, %.1f MB\n", 1000 * (bench_elapsed() - began), resident_mb(process));
    kill(process, SIGTERM);
    waitpid(process, NULL, 0);
}

/* Until the empty message. */
static void *consume(void *client)
{
    for (bool more = true; more;) {
        amqp_envelope_t envelope;
        amqp_maybe_release_buffers(client);
        CHECK(amqp_consume_message(client, &envelope, NULL, 0).reply_type == AMQP_RESPONSE_NORMAL);
        more = envelope.message.body.len > 0;
        if (envelope.delivery_tag % (IN_FLIGHT / 4) == 0 || !more)
            amqp_basic_ack(client, 1, envelope.delivery_tag, true);
        amqp_destroy_envelope(&envelope);
    }
    return NULL;
}

/* One queue confirms in order. */
static uint64_t confirm_await(amqp_connection_state_t client)
{
    amqp_method_t method;
    amqp_maybe_release_buffers(client);
    CHECK(amqp_simple_wait_method(client, 1, AMQP_BASIC_ACK_METHOD, &method) == 0);
    return ((amqp_basic_ack_t *)method.decoded)->delivery_tag;
}

static void rate_measure(int port, const char *type, double seconds)
{
    amqp_connection_state_t producer = client_open(port), consumer = client_open(port);
    amqp_bytes_t queue = amqp_cstring_bytes(type);
    amqp_table_entry_t argument = {amqp_cstring_bytes("x-queue-type"), field_of_text(type)};
    amqp_basic_properties_t persistent = {._flags = AMQP_BASIC_DELIVERY_MODE_FLAG, .delivery_mode = 2};
    CHECK(amqp_queue_declare(producer, 1, queue, false, true, false, false, (amqp_table_t){1, &argument}));
    CHECK(amqp_confirm_select(producer, 1) && amqp_basic_qos(consumer, 1, 0, 4 * IN_FLIGHT, false));
    CHECK(amqp_basic_consume(consumer, 1, queue, amqp_empty_bytes, false, false, false, amqp_empty_table));
    GThread *thread = g_thread_new("consumer", consume, consumer);
    uint64_t sent = 0, confirmed = 0, body[16] = {0};
    double began = bench_elapsed();
    for (bool more = true; more;) {
        more = bench_elapsed() < began + seconds;
        body[0] = ++sent;
        CHECK(amqp_basic_publish(producer, 1, amqp_empty_bytes, queue, false, false, &persistent,
                                 (amqp_bytes_t){more ? sizeof body : 0, body}) == 0);
        while (sent - confirmed >= (more ? IN_FLIGHT : 1))
            confirmed = confirm_await(producer);
    }
    g_thread_join(thread);
    printf("%.0f\n", (double)sent / (bench_elapsed() - began));
    client_close(producer);
    client_close(consumer);
}

static double processor_seconds(pid_t process)
{
    clockid_t clock;
    struct timespec used;
    CHECK(clock_getcpuclockid(process, &clock) == 0 && clock_gettime(clock, &used) == 0);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

/* Each client sends a heartbeat in the period, one after the other. In 30 s, that is their usual rate. */
static void idle_measure(int port, pid_t process, double seconds)
{
    amqp_connection_state_t clients[IDLE_CONNECTIONS];
    for (int i = 0; i < IDLE_CONNECTIONS; i++)
        clients[i] = client_open(port);
    double began = bench_elapsed(), used = processor_seconds(process);
    for (int i = 0; i < IDLE_CONNECTIONS; i++) {
        g_usleep((gulong)(seconds * G_USEC_PER_SEC / IDLE_CONNECTIONS));
        CHECK(amqp_send_frame(clients[i], &(amqp_frame_t){.frame_type = AMQP_FRAME_HEARTBEAT}) == 0);
    }
    printf("%.2f %% of a core, %.1f MB\n", 100 * (processor_seconds(process) - used) / (bench_elapsed() - began),
           resident_mb(process));
    for (int i = 0; i < IDLE_CONNECTIONS; i++)
        client_close(clients[i]);
}

int main(int count, char **arguments)
{
    CHECK(count >= 5);
    int port = (int)strtol(arguments[2], NULL, 10);
    if (strcmp(arguments[1], "start") == 0)
        start_measure(port, arguments + 3);
    else if (strcmp(arguments[1], "rate") == 0)
        rate_measure(port, arguments[3], g_ascii_strtod(arguments[4], NULL));
    else
        idle_measure(port, (pid_t)strtol(arguments[3], NULL, 10), g_ascii_strtod(arguments[4], NULL));
    return 0;
}
