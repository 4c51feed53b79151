/* Lists the services that a node of `crashq serve` can offer, such as AMQP and the management API, and parses and
 * checks their port options. */
#include "real/programs/serve/serve.h"

const struct service_row service_rows[SERVICES] = {
    [SERVICE_AMQP] = {"amqp", "amqp", "port", "AMQP_URL", "AMQP_URLS", .tls = false},
    [SERVICE_AMQPS] = {"amqp/ssl", "amqps", "tls-port", "AMQPS_URL", "AMQPS_URLS", .tls = true},
    [SERVICE_HTTP] = {"http", "http", "management-port", "CRASHQ_MANAGEMENT_URL", "CRASHQ_MANAGEMENT_URLS",
                      .manages = true},
    [SERVICE_HTTPS] = {"https", "https", "management-tls-port", "CRASHQ_MANAGEMENT_TLS_URL",
                       "CRASHQ_MANAGEMENT_TLS_URLS", .tls = true, .manages = true},
};

bool port_choice_parse(const char *name, const char *text, void *member)
{
    guint64 number = 0;
    bool valid = g_ascii_string_to_unsigned(text, 10, 0, UINT16_MAX, &number, NULL);
    if (!valid)
        cli_say(stderr, "crashq: --%s takes a port from 1 to 65535, or 0 for free ones, not '%s'\n", name, text);
    *(struct port_choice *)member = (struct port_choice){.wanted = true, .first = (uint16_t)number};
    return valid;
}

bool services_use_tls(const struct service_options *options)
{
    return options->ports[SERVICE_AMQPS].wanted || options->ports[SERVICE_HTTPS].wanted;
}

bool services_valid(const struct service_options *options, uint32_t nodes)
{
    const struct certificate_options *files = &options->certificates;
    uint32_t most = UINT16_MAX + 1 - nodes, highest = 0;
    for (enum service service = 0; service < SERVICES; service++)
        highest = MAX(highest, options->ports[service].first);
    if (highest > most)
        cli_say(stderr, "crashq: each of the %u nodes needs a port: begin at %u or lower\n", nodes, most);
    else if (!services_use_tls(options) &&
             (files->certificate != NULL || files->key != NULL || files->authority != NULL))
        cli_say(stderr, "crashq: no port speaks TLS: add --tls-port 5671\n");
    else if (files->certificate == NULL && files->key != NULL)
        cli_say(stderr, "crashq: --tls-key needs its certificate: add --tls-cert FILE\n");
    else if (files->certificate != NULL && files->authority != NULL)
        cli_say(stderr, "crashq: with --tls-cert, crashq does not generate a CA: remove --tls-ca-out\n");
    else
        return true;
    return false;
}

/* The usual ports for TLS lie directly below the plain ones, so further nodes count downwards from there. */
uint32_t services_port(const struct service_options *options, enum service service, uint32_t node, uint32_t nodes)
{
    uint32_t first = options->ports[service].first;
    uint32_t plain = options->ports[service_rows[service].manages ? SERVICE_HTTP : SERVICE_AMQP].first;
    if (first == 0)
        return 0;
    return first < plain && first + nodes > plain && first >= nodes ? first - node : first + node;
}
