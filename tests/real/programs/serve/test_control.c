/* Only the user of `crashq serve` can inject faults. A test cannot become another user, so this one replaces geteuid():
 * the code then takes itself for another user than the one that the kernel reports for its peer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

#include "commands/cli/cli.h"
#include "real/programs/serve/internal.h"
#include "real/programs/serve/serve.h"

static uid_t disguise;

uid_t geteuid(void)
{
    return getuid() + disguise;
}

static int answer(void *requests, const char *request, GString *ret_line)
{
    g_string_assign(ret_line, request);
    return ++*(int *)requests;
}

/* Sends a request without checking the server, and returns how many were performed. */
static int requests_performed(void)
{
    int requests = 0, caller = socket(AF_UNIX, SOCK_SEQPACKET, 0);
    struct port port = {0}; /* reserves a number */
    assert_true(port_address_read("127.0.0.1", &port.address) && port_open(&port));
    struct control_port *control = control_open(port.number, answer, &requests);
    assert_non_null(control);
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int length = g_snprintf(address.sun_path + 1, 100, "crashq-serve/%u/%u", geteuid(), port.number);
    socklen_t bytes = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length);
    assert_int_equal(connect(caller, (struct sockaddr *)&address, bytes), 0);
    assert_int_equal(send(caller, "heal", 4, 0), 4);
    while (g_main_context_pending(NULL))
        g_main_context_iteration(NULL, FALSE);
    close(caller);
    control_close(control);
    g_autoptr(GString) line = g_string_new(NULL);
    assert_int_equal(control_ask(port.number, "heal", line), EXIT_IO);
    port_close(&port);
    return requests;
}

static void the_server_obeys_only_its_own_user(void **state)
{
    (void)state;
    assert_int_equal(requests_performed(), 1);
    disguise = 1;
    assert_int_equal(requests_performed(), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_server_obeys_only_its_own_user)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
