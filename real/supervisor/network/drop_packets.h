/* Makes a TCP socket drop incoming packets, like a machine without power. This needs no privileges, unlike a socket
 * filter, for which recent kernels require CAP_NET_ADMIN.
 *
 * The socket demands the highest possible TTL (RFC 5082), and the kernel discards packets with a lower one without
 * replying. Only a sender on the same link that raises its TTL to 255 gets through. */
#ifndef CRASHQ_SUPERVISOR_DROP_PACKETS_H
#define CRASHQ_SUPERVISOR_DROP_PACKETS_H

#include <stdbool.h>

/* Returns false and sets errno if packets may still arrive. ENOTSUP means that the socket's own TTL is 255, which
 * suggests that this is the machine's default. */
bool silence_begin(int socket);
/* Also call this for an accepted socket, which inherits the setting from its listener. */
void silence_end(int socket);

#endif
