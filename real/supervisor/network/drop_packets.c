/* Makes a TCP socket drop incoming packets by raising its minimum TTL. */
#include "real/supervisor/network/drop_packets.h"

#include <errno.h>

#include "real/supervisor/network/addresses.h"

#define TTL_MAX 255

/* An IPv6 socket can also receive IPv4 packets, so it needs both options. */
static bool minimum_ttl_set(int socket, int ttl)
{
    if (setsockopt(socket, IPPROTO_IP, IP_MINTTL, &ttl, sizeof ttl) != 0)
        return false;
    return option_get(socket, SOL_SOCKET, SO_DOMAIN) != AF_INET6 ||
           setsockopt(socket, IPPROTO_IPV6, IPV6_MINHOPCOUNT, &ttl, sizeof ttl) == 0;
}

bool silence_begin(int socket)
{
    if (!minimum_ttl_set(socket, TTL_MAX))
        return false;
    if (option_get(socket, IPPROTO_IP, IP_TTL) == TTL_MAX ||
        option_get(socket, IPPROTO_IPV6, IPV6_UNICAST_HOPS) == TTL_MAX) {
        errno = ENOTSUP;
        return false;
    }
    return true;
}

/* If the kernel rejects the option, the socket was never silent. */
void silence_end(int socket)
{
    minimum_ttl_set(socket, 0);
}
