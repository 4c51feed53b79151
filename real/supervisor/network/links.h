/* Emulates the network between simulated machines (hosts.h), so that a test can delay or cut the traffic of a real
 * broker. All hosts share one namespace with only a loopback device, but each behaves as if it had its own: the tracer
 * puts its address in place of the wildcard and of localhost. A connection within a host is the kernel's. One between
 * two hosts is a wire (tcp_emulation.h), and connections.c makes its handshake.
 *
 * `tree->links` is NULL until the first order, and always in a network that crashq does not own. */
#ifndef CRASHQ_SUPERVISOR_LINKS_H
#define CRASHQ_SUPERVISOR_LINKS_H

#include "real/supervisor/network/tcp_emulation.h"

/* Creates `tree->links` if necessary. False: the run has no network of its own, or see errno. */
bool links_need(struct tree *tree);
/* Advances all wires. Returns when one is due again. */
int64_t links_advance(struct tree *tree);
/* Before the processes of the host die, and after `tree->hosts` has changed. */
void links_power(struct tree *tree, uint32_t host);

/* ---- addresses ---- */

/* Whether it is an address of a host, or one that the hub or the tracer uses for their connections. */
bool links_include(const union address *address);
/* The host that has the address, or HOST_ANY. */
uint32_t links_host_at(const union address *address);
/* Puts the host's address in place of the wildcard or localhost. Returns whether it is now an address of a host. */
bool links_translate(uint32_t host, int copy, union address *address);
/* Binds the socket to a translated address, and chooses the same free port in each run. Returns an errno, or 0. */
int links_bind(struct links *links, uint32_t host, int copy, union address address);
/* Gives a socket the address of its host, unless it has one. */
void links_bind_source(struct links *links, uint32_t host, int copy, const union address *to);

/* ---- wires ---- */

/* A socket that connects to this address stays in its handshake. */
union address links_void(sa_family_t family);
/* Draws the fate of a SYN and its answer. Returns the time that both take, or NS_NEVER. */
int64_t links_round_trip_ns(struct links *links, uint32_t from, uint32_t to);
/* Ends the handshake of a socket that links_void() has kept waiting: the socket is then connected or refused. False:
 * the server does not answer, and the socket still waits. */
bool links_open(struct tree *tree, uint32_t from, uint32_t part, int copy, const union address *to);
/* The end whose program has this socket, or NULL. */
struct wire_end *links_find(const struct links *links, int copy);
/* See `silenced` in struct host_traffic. */
uint32_t links_count_silenced(const struct links *links);

#endif
