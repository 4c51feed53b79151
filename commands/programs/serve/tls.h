/* TLS between a socket and its link. It only converts bytes, so that a silent node can also withhold the handshake. */
#ifndef CRASHQ_SERVE_TLS_H
#define CRASHQ_SERVE_TLS_H

#include "commands/programs/amqp/door.h"
#include "commands/programs/serve/certificates.h"

struct tls;
struct tls *tls_new(SSL_CTX *context);
void tls_free(struct tls *tls);

/* Decrypts bytes of the socket for the link. False: the stream has ended; *ret_flaw then tells why, or is NULL after an
 * orderly end. */
bool tls_receive(struct tls *tls, struct link *link, const void *bytes, size_t count, const char **ret_flaw);
/* As link_output() and link_written(). It takes further output from the link when its own is written. */
const uint8_t *tls_output(struct tls *tls, struct link *link, size_t *ret_count);
void tls_written(struct tls *tls, size_t count);
/* Adds the alert close_notify to the output. */
void tls_close(struct tls *tls);

#endif
