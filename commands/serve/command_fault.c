/* crashq fault: injects a fault into the cluster of a running `crashq serve`. */
#include <string.h>

#include "commands/cli/door.h"
#include "commands/serve/door.h"

static int fault_send(const struct options *options)
{
    const char *request = options->files->len == 1 ? options->files->pdata[0] : "";
    const char *given = options->port != NULL ? options->port : g_getenv(SERVER_PORT_VARIABLE);
    guint64 port = SERVER_PORT;
    if (*request == '\0' || strlen(request) > CONTROL_TEXT_MAX) {
        fprintf(stderr, "crashq: fault takes one fault in quotes, of at most %d bytes. Try: crashq fault 'kill: n1'\n",
                CONTROL_TEXT_MAX);
        return EXIT_USAGE;
    }
    if (given != NULL && !g_ascii_string_to_unsigned(given, 10, 1, UINT16_MAX, &port, NULL)) {
        cli_say(stderr, "crashq: %s takes the port of the first node, from 1 to 65535, not '%s'\n",
                options->port != NULL ? "--port" : SERVER_PORT_VARIABLE, given);
        return EXIT_USAGE;
    }
    g_autoptr(GString) line = g_string_new(NULL);
    int status = control_ask((uint16_t)port, request, line);
    if (status != EXIT_HELD)
        cli_say(stderr, "crashq: %s\n", line->str);
    else if (!options->quiet)
        cli_say(stdout, "%s\n", line->str);
    return status;
}

int command_fault(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "fault", argc, argv))
        return EXIT_USAGE;
    int status = fault_send(&options);
    options_clear(&options);
    return status;
}
