/* Builds and inspects socket addresses, sets socket options and local routes, and connects or resets sockets. The
 * supervisor uses these helpers to emulate a network between traced processes. */
#include "real/supervisor/network/addresses.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <unistd.h>

#define MAPPED_AT 12 /* the place of an IPv4 address in one of IPv6 */
#define LOOPBACK_INDEX 1
#define FIRST_WINDOW_PACKETS 1024
#define TIMER_MS 120000 /* TCP_RTO_MAX */

union address address_make(sa_family_t family, uint32_t number, uint16_t port)
{
    union address address = {.bytes = {0}};
    address.any.sa_family = family;
    address.four.sin_port = htons(port);
    if (family == AF_INET) {
        address.four.sin_addr.s_addr = htonl(number);
    } else {
        address.six.sin6_addr.s6_addr32[2] = htonl(UINT16_MAX);
        address.six.sin6_addr.s6_addr32[3] = htonl(number);
    }
    return address;
}

uint32_t address_number(const union address *address)
{
    if (address->any.sa_family == AF_INET)
        return ntohl(address->four.sin_addr.s_addr);
    bool mapped = address->any.sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&address->six.sin6_addr);
    return mapped ? ntohl(address->six.sin6_addr.s6_addr32[3]) : INADDR_NONE;
}

uint16_t address_port(const union address *address)
{
    return ntohs(address->four.sin_port); /* both families have the port at the same place */
}

socklen_t address_bytes(const union address *address)
{
    return address->any.sa_family == AF_INET ? sizeof address->four : sizeof address->six;
}

char *address_name(const union address *address)
{
    const struct in6_addr *six = &address->six.sin6_addr;
    char text[INET6_ADDRSTRLEN] = "";
    if (address->any.sa_family == AF_UNIX)
        return g_strdup_printf("%s%.107s", *address->local.sun_path == '\0' ? "@" : "",
                               address->local.sun_path + (*address->local.sun_path == '\0'));
    bool is_four = address->any.sa_family == AF_INET || IN6_IS_ADDR_V4MAPPED(six);
    const uint8_t *four =
        address->any.sa_family == AF_INET ? (const uint8_t *)&address->four.sin_addr : six->s6_addr + MAPPED_AT;
    bool here =
        is_four ? *four == IN_LOOPBACKNET || *four == 0 : IN6_IS_ADDR_LOOPBACK(six) || IN6_IS_ADDR_UNSPECIFIED(six);
    inet_ntop(is_four ? AF_INET : AF_INET6, is_four ? four : six->s6_addr, text, sizeof text);
    return g_strdup_printf("port %u of %s", address_port(address), here ? "localhost" : text);
}

union address socket_address(int socket)
{
    union address own = {.bytes = {0}};
    (void)getsockname(socket, &own.any, &(socklen_t){sizeof own});
    return own;
}

union address socket_peer(int socket)
{
    union address peer = {.bytes = {0}};
    (void)getpeername(socket, &peer.any, &(socklen_t){sizeof peer});
    return peer;
}

int option_get(int socket, int level, int name)
{
    int value = 0;
    getsockopt(socket, level, name, &value, &(socklen_t){sizeof value});
    return value;
}

void option_set(int socket, int level, int name, int value)
{
    setsockopt(socket, level, name, &value, sizeof value);
}

void socket_disconnect(int socket)
{
    (void)!connect(socket, &(struct sockaddr){.sa_family = AF_UNSPEC}, sizeof(struct sockaddr));
}

int socket_dial(int socket, const union address *to, socklen_t bytes)
{
    int flags = fcntl(socket, F_GETFL);
    fcntl(socket, F_SETFL, flags | O_NONBLOCK);
    int error = connect(socket, &to->any, bytes) == 0 ? 0 : errno;
    fcntl(socket, F_SETFL, flags);
    return error;
}

static void attribute_append(GByteArray *message, uint16_t type, const void *value, guint bytes)
{
    struct rtattr head = {.rta_len = (uint16_t)RTA_LENGTH(bytes), .rta_type = type};
    g_byte_array_append(g_byte_array_append(message, (const guint8 *)&head, sizeof head), value, bytes);
}

bool prefix_route(sa_family_t family, const void *prefix, uint8_t bits)
{
    struct {
        struct nlmsghdr head;
        struct rtmsg route;
    } request = {{.nlmsg_type = RTM_NEWROUTE, .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE},
                 {.rtm_family = (uint8_t)family,
                  .rtm_dst_len = bits,
                  .rtm_table = RT_TABLE_LOCAL,
                  .rtm_protocol = RTPROT_STATIC,
                  .rtm_scope = RT_SCOPE_HOST,
                  .rtm_type = RTN_LOCAL}};
    struct {
        struct nlmsghdr head;
        struct nlmsgerr result;
    } answer;
    g_autoptr(GByteArray) metrics = g_byte_array_new();
    g_autoptr(GByteArray) attributes = g_byte_array_new();
    attribute_append(metrics, RTAX_QUICKACK, &(uint32_t){1}, sizeof(uint32_t));
    attribute_append(metrics, RTAX_INITCWND, &(uint32_t){FIRST_WINDOW_PACKETS}, sizeof(uint32_t));
    attribute_append(metrics, RTAX_RTO_MIN, &(uint32_t){TIMER_MS}, sizeof(uint32_t));
    attribute_append(metrics, RTAX_LOCK, &(uint32_t){1U << RTAX_RTO_MIN}, sizeof(uint32_t));
    attribute_append(attributes, RTA_DST, prefix, family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr));
    attribute_append(attributes, RTA_OIF, &(uint32_t){LOOPBACK_INDEX}, sizeof(uint32_t));
    attribute_append(attributes, RTA_METRICS, metrics->data, metrics->len);
    request.head.nlmsg_len = (uint32_t)sizeof request + attributes->len;
    g_byte_array_prepend(attributes, (const guint8 *)&request, sizeof request);
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (kernel < 0)
        return false;
    bool answered = send(kernel, attributes->data, attributes->len, 0) > 0 &&
                    recv(kernel, &answer, sizeof answer, 0) == sizeof answer;
    int error = answered ? -answer.result.error : errno;
    close(kernel);
    errno = error;
    return answered && error == 0;
}
