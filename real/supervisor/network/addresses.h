/* Declares helpers for socket addresses, options, connects and local routes. The supervisor, which runs real programs
 * under ptrace, uses them to emulate a network between their processes. */
#ifndef CRASHQ_SUPERVISOR_ADDRESSES_H
#define CRASHQ_SUPERVISOR_ADDRESSES_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/un.h>

union address {
    struct sockaddr any;
    struct sockaddr_in four;
    struct sockaddr_in6 six;
    struct sockaddr_un local;
    char bytes[sizeof(struct sockaddr_storage)];
};

/* Numbers and ports are in the byte order of the processor. With AF_INET6, the address is a mapped one. */
union address address_make(sa_family_t family, uint32_t number, uint16_t port);
/* Of the IPv4 address, mapped or not. INADDR_NONE: the address is of another kind. */
uint32_t address_number(const union address *address);
uint16_t address_port(const union address *address);
/* Of an address of IPv4 or IPv6. */
socklen_t address_bytes(const union address *address);
/* The addresses of this machine have one name for each port. The bytes after the address must be 0. */
char *address_name(const union address *address);

/* Both are all 0 if the socket has no such address. */
union address socket_address(int socket);
union address socket_peer(int socket);
/* 0: the socket has no such option. */
int option_get(int socket, int level, int name);
void option_set(int socket, int level, int name, int value);
/* Ends the connection of the socket with a reset. The socket keeps its address, and can connect again. */
void socket_disconnect(int socket);
/* Returns the errno of a connect() that does not wait. */
int socket_dial(int socket, const union address *to, socklen_t bytes);

/* Makes all addresses with the prefix local ones, whose TCP sends each ACK at once and has no small first window. It
 * probes a full window as late as it can, because a probe in real time moves bytes. Only for a network namespace of
 * crashq. False: see errno. */
bool prefix_route(sa_family_t family, const void *prefix, uint8_t bits);

#endif
