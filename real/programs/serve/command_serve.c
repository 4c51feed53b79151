/* crashq serve: opens the simulated cluster to real clients. */
#include "real/programs/amqp/amqp.h"
#include "real/programs/serve/serve.h"

static int serve_main(const void *parsed)
{
    return serve_perform(parsed);
}

static const char about[] =
    "Runs a scenario at the pace of the real clock, with an AMQP 0-9-1 port for each node. Its faults reach the\n"
    "sockets. Without FILE there is one node. FILE can also be a definitions.json of RabbitMQ. User and password are\n"
    "'guest', unless --user, RABBITMQ_DEFAULT_USER or the definitions name others. It stores no message.\n"
    "\n"
    "  crashq serve leader-dies.yaml -- python3 worker.py\n"
    "\n"
    "COMMAND finds the nodes in AMQP_URL and AMQP_URLS. The run ends with it, with the scenario, or with Ctrl-C.\n"
    "crashq then says which messages the program lost, and why. The exit status is 1 if the program, the command or\n"
    "an expectation failed. 'crashq replay', 'trace' and 'report' read the result without the program.";

#define OPTIONS struct serve_options
static const struct option_row rows[] = {
    {ARGUMENTS("[FILE...] [-- COMMAND...]", request.input.files)},
    {REST(server.command)},
    {"port", "N", "the AMQP port of the first node (default: 5672); the others follow. 0: free ports",
     OPTION_SERVICE(server.services, SERVICE_AMQP)},
    {"metrics-port", "N", "serve /metrics for Prometheus on this port and the following ones. 0: free ports",
     PARSED(port_choice_parse, struct port_choice, server.metrics)},
    {"listen", "ADDRESS", "instead of loopback; needs a password of your own, from CRASHQ_PASSWORD or --user",
     STRING(server.address)},
    {"virtual-time", NULL, "run COMMAND with a virtual clock and its own network: fast, and the same for a seed",
     FLAG(virtual_run.wanted)},
    {"share-network", NULL, "with --virtual-time: let COMMAND reach the network of this machine",
     FLAG(virtual_run.shares_network)},
    {"discard-writes", NULL, "with --virtual-time: the changes of COMMAND in /tmp and this directory end with the run",
     FLAG(virtual_run.isolation.discards_writes)},
    OPTION_LEDGER(request.input.sets),
    OPTIONS_LOGINS(logins),
    OPTIONS_SERVICES(server.services),
    OPTION_SEED(request.seeds),
    OPTIONS_INPUT(request.input),
    OPTIONS_FOLDER(request.output),
    {"json", NULL, "print the result as JSON instead of the table", FLAG(request.output.json)},
    {"quiet", NULL, "print no faults, and the result only if something failed", FLAG(request.output.quiet)},
    OPTION_VERBOSE(request.output.verbose),
};

const struct command command_serve = {
    .name = "serve",
    .line = "open the simulated cluster to AMQP clients, with the faults of a scenario",
    .about = about,
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.server.services.ports[SERVICE_AMQP] = {true, SERVER_PORT}},
    .run = serve_main,
    .file_problem = bodies_problem,
};
