/* The sockets of the clients. Each joins a link of the gateway, which speaks AMQP, to a wire of the simulator. */
#ifndef CRASHQ_SERVE_SOCKETS_H
#define CRASHQ_SERVE_SOCKETS_H

#include "commands/programs/management/door.h"
#include "commands/programs/serve/certificates.h"
#include "commands/programs/serve/stage.h"

struct sockets;

/* The stage must have its simulator. The other arguments are those of the gateway. NULL: see errno. */
struct sockets *sockets_new(struct stage *stage, struct accounts *accounts, const char *const *hosts);
/* Ends all connections, with the last inputs for the stage. */
void sockets_end(struct sockets *sockets);
void sockets_free(struct sockets *sockets);

struct gateway *sockets_gateway(const struct sockets *sockets);
/* `socket` is that of a link. */
struct endpoints sockets_endpoints(const void *socket);
/* Prints a line for the user, unless there were too many. */
void sockets_note(struct sockets *sockets, const char *text);

/* These take the descriptor. The second one needs sockets_use_tls(). The verdict ignores a connection of the third. */
void sockets_accept(void *context, uint16_t node, int descriptor);
void sockets_accept_tls(void *context, uint16_t node, int descriptor);
void sockets_accept_management(struct sockets *sockets, uint16_t node, int descriptor);
void sockets_use_tls(struct sockets *sockets, const struct certificates *certificates);
/* A listener of the simulator. */
void sockets_recorded(struct sockets *sockets, const struct history_event *event);

/* Reads, performs and writes as much as is possible at the time of the stage. Returns when it has work again. A socket
 * that becomes ready before then ends the wait of GLib's default main context. */
int64_t sockets_run(struct sockets *sockets);
/* Whether sockets_run() would have nothing to do before the time that it has returned, unless a client sends bytes. */
bool sockets_rest(const struct sockets *sockets);
/* Whether a client has closed its socket, and its last commands are not performed yet. */
bool sockets_finishing(const struct sockets *sockets);

#endif
