/* The kinds of ports that each node of `crashq serve` can have, and the options that ask for them. */
#ifndef CRASHQ_SERVE_SERVICES_H
#define CRASHQ_SERVE_SERVICES_H

#include "commands/cli/door.h"
#include "commands/programs/serve/certificates.h"

enum service { SERVICE_AMQP, SERVICE_AMQPS, SERVICE_HTTP, SERVICE_HTTPS, SERVICES };

struct service_row {
    const char *protocol; /* as RabbitMQ names it */
    const char *scheme, *option;
    const char *first_url, *all_urls; /* variables for the command */
    bool tls, manages;
};
extern const struct service_row service_rows[SERVICES];

struct port_choice {
    bool wanted;
    uint16_t first; /* the port of the first node; 0: free ones */
};

struct service_options {
    struct port_choice ports[SERVICES];
    struct certificate_options certificates;
};

option_parser port_choice_parse;

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTION_SERVICE(member, service) PARSED(port_choice_parse, struct port_choice, member.ports[service])
#define OPTIONS_SERVICES(member)                                                                                       \
    {"management-port", "N", "serve a part of RabbitMQ's management API from this port on (usual: 15672)",             \
     OPTION_SERVICE(member, SERVICE_HTTP)},                                                                            \
    {"management-tls-port", "N", "the same with TLS (usual: 15671)", OPTION_SERVICE(member, SERVICE_HTTPS)},           \
    {"tls-port", "N", "serve AMQP with TLS from this port on (usual: 5671)", OPTION_SERVICE(member, SERVICE_AMQPS)},   \
    {"tls-cert", "FILE", "the certificate for TLS, in PEM (default: a generated one)",                                 \
     STRING(member.certificates.certificate)},                                                                         \
    {"tls-key", "FILE", "its key (default: the file of the certificate)", STRING(member.certificates.key)},            \
    {"tls-ca-out", "FILE", "write the authority of the generated certificate here (default: a temporary file)",        \
     STRING(member.certificates.authority)}
// NOLINTEND(bugprone-macro-parentheses)
/* clang-format on */

bool services_use_tls(const struct service_options *options);
/* False: an error was printed. */
bool services_valid(const struct service_options *options, uint32_t nodes);
/* 0: a free one. */
uint32_t services_port(const struct service_options *options, enum service service, uint32_t node, uint32_t nodes);

#endif
